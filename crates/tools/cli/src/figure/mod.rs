//! The `figure` command: renders a simulated cluster, a story or the blocks of whole pages as SVG.

mod blocks;
mod check;
mod output;
mod pages;
pub(crate) mod source;

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use ringside_cluster::command::quote;
use ringside_draw::geometry::Size;
use ringside_engine::base::document::{Document, DocumentWriter as _};
use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_figure::Figure;
use ringside_figure::block::{BlockKind, FigureBlock};
use ringside_figure::spec::FigureSpec;
use ringside_figure::still::{default_size, paint_captioned, paint_still};
use ringside_figure::storyboard::Storyboard;
use ringside_simulator::share::run_link::RunLink;

use self::blocks::{Colours, block_of_values, paint_experiment, render, render_table};
use self::check::print_warnings;
use self::output::OutputFile;
use self::source::{Expected, Source, read_named_file};
use crate::CommandOutcome;
use crate::files::ClusterFiles;
use crate::input::InputError;
use crate::instant::parse_instant;
use crate::terminal::{Progress, is_stdout_terminal, to_paragraphs};

const DEFAULT_STREAM: &str = r#"{app="api"}"#;
const SINGLE_FIGURE_FLAGS: [&str; 8] = ["at", "stream", "view", "show", "follow", "heard", "width", "height"];

#[derive(Args)]
pub(crate) struct FigureCommand {
    /// The folder or the files of a cluster, a page with a `ringside` block, or a scenario (see `ringside scenarios`).
    /// With --out DIR or --check, you can give any number of pages, or folders that contain pages.
    #[arg(value_name = "FILE|DIR|SCENARIO", required_unless_present = "values")]
    scenario: Vec<String>,
    /// A folder or a file of the cluster to draw. If you repeat this option, later files override earlier files.
    #[arg(short = 'f', long = "values", value_name = "FILE|DIR", conflicts_with_all = ["scenario", "check"])]
    values: Vec<PathBuf>,
    /// For a cluster's files, print a `ringside` block to paste into your docs, instead of the picture.
    #[arg(long, conflicts_with_all = ["out", "check"])]
    block: bool,
    /// Save the picture as this file. If you name a folder, each block of the pages is saved there as PAGE-1.svg, or as
    /// PAGE-ID.svg if the block has an `id` line.
    #[arg(long, value_name = "FILE.svg|DIR")]
    out: Option<PathBuf>,
    /// Only check every block of the pages, and write nothing. With --out, also check that the saved pictures are up to date.
    #[arg(long, conflicts_with_all = SINGLE_FIGURE_FLAGS)]
    check: bool,
    /// The time to draw, such as 2m35s. By default, the time in a shared file, or else 1m.
    #[arg(long, value_parser = parse_instant)]
    at: Option<Duration>,
    /// The log stream to trace. By default, the block's stream, or else {app="api"}.
    #[arg(long)]
    stream: Option<String>,
    /// The picture: ring, pods, copies, messages, beliefs, wave, lanes or outage. A cluster's files have three more views:
    /// `survives` is the table of what the cluster survives, `story` plays the table's worst row, and `tour` explains the ring, gossip and the best change too.
    #[arg(long)]
    view: Option<String>,
    /// Draw 60 streams and which of them the last scaling step moved; `modulo` adds `hash mod N` beside the ring.
    #[arg(long, value_parser = ["streams", "modulo"])]
    show: Option<String>,
    /// Follow this ingester's next heartbeat after `--at`, until it has reached as many ingesters as `--heard` says.
    #[arg(long, value_name = "NAME", requires = "heard")]
    follow: Option<String>,
    /// With `--follow`, how many ingesters the heartbeat must reach.
    #[arg(long)]
    heard: Option<usize>,
    /// Width in pixels. By default 560, 700 for a story, 1000 for pods, and 800 for copies and messages.
    #[arg(long)]
    width: Option<u32>,
    /// Height in pixels, without a block's verdict and caption. By default 520, and 130 for lanes.
    #[arg(long)]
    height: Option<u32>,
    /// Use the colours of the dark theme. Without this option, the picture of a block follows the reader's theme.
    #[arg(long)]
    dark: bool,
    /// Take the colours from the CSS custom properties of the page that embeds the SVG.
    #[arg(long, conflicts_with = "dark")]
    inline: bool,
}

enum Drawing {
    Svg(String),
    Table(Document),
    /// A block with its fence.
    Block(String),
}

impl FigureCommand {
    const fn colours(&self) -> Colours {
        match (self.inline, self.dark) {
            (true, _) => Colours::OfPage,
            (_, true) => Colours::Dark,
            _ => Colours::Usual,
        }
    }

    /// A folder of such a name is still taken for one.
    fn output_file(&self) -> Option<&Path> {
        let is_svg = |path: &Path| path.extension().is_some_and(|it| it.eq_ignore_ascii_case("svg"));
        self.out.as_deref().filter(|path| is_svg(path) && !path.is_dir())
    }

    pub(crate) fn run(self) -> Result<(Document, CommandOutcome), InputError> {
        let document = match (self.output_file(), &self.out) {
            (Some(_), _) if self.check => {
                return Err(InputError::scenario("--check compares a folder of images: give that to --out"));
            }
            (Some(path), _) => save(self.draw()?, path)?,
            (None, Some(path)) if is_other_image(path) => {
                return Err(InputError::in_file(path, "figure only writes SVG: end the name with .svg"));
            }
            (None, None) if !self.check => show(self.draw()?),
            (None, folder) => return self.run_on_pages(folder.as_deref()),
        };
        Ok((document, CommandOutcome::Healthy))
    }

    fn run_on_pages(&self, folder: Option<&Path>) -> Result<(Document, CommandOutcome), InputError> {
        let has_size_or_time =
            self.width.or(self.height).is_some() || self.at.is_some() || self.heard.is_some();
        let has_content = [&self.stream, &self.view, &self.show].iter().any(|option| option.is_some());
        if has_size_or_time || has_content || !self.values.is_empty() {
            return Err(InputError::scenario(
                "these options are for one picture: end --out with .svg, as in `--out loki.svg`",
            ));
        }
        let pages = pages::list(&self.scenario, folder)?;
        let (text, outcome) = match folder {
            Some(folder) if !self.check => {
                (pages::write(&pages, folder, self.colours())?, CommandOutcome::Healthy)
            }
            _ => pages::check(&pages, folder, self.colours())?,
        };
        Ok((to_paragraphs(&text), outcome))
    }

    fn command_without_files(&self) -> String {
        let mut words = vec!["figure".to_owned()];
        words.extend(self.view.as_deref().map(|view| format!("--view {}", quote(view))));
        words.extend(self.out.as_deref().map(|path| format!("--out {}", quote(&path.to_string_lossy()))));
        words.extend(self.block.then(|| "--block".to_owned()));
        words.join(" ")
    }

    fn read_source(&self) -> Result<Source, InputError> {
        let Some((first, others)) = self.scenario.split_first() else {
            return Ok(Source::Cluster(ClusterFiles::read(&self.values)?.into()));
        };
        match Source::read(first, Expected::Block)? {
            source if others.is_empty() => Ok(source),
            Source::Cluster(_) => {
                let paths: Vec<_> = self.scenario.iter().map(PathBuf::from).collect();
                Ok(Source::Cluster(ClusterFiles::read(&paths)?.into()))
            }
            _ => Err(InputError::scenario("several files need --out DIR or --check")),
        }
    }

    fn draw(&self) -> Result<Drawing, InputError> {
        let source = self.read_source()?;
        let _progress = Progress::showing("Simulating the cluster");
        match source {
            Source::Cluster(files) => {
                let text = block_of_values(
                    &files,
                    self.view.as_deref().unwrap_or("pods"),
                    &self.command_without_files(),
                )?;
                let block = FigureBlock::parse(&text).map_err(InputError::scenario)?;
                if self.block {
                    return Ok(Drawing::Block(format!("```ringside\n{text}```")));
                }
                let path = self.values.first().map_or_else(|| Path::new(&self.scenario[0]), PathBuf::as_path);
                self.draw_block(path, &block, None)
            }
            _ if self.block => Err(InputError::scenario(
                "--block needs a cluster’s files, as in `ringside figure . --block`",
            )),
            Source::Block(path, block) => {
                let file = read_named_file(&path, &block)?;
                print_warnings(&path, 0, &block.list_warnings(file.as_deref()));
                self.draw_block(&path, &block, file.as_deref())
            }
            Source::Run(link) => {
                let RunLink { scenario, at, picture, .. } = *link;
                let at = if at == Instant::START { at + Duration::from_secs(60) } else { at };
                let link =
                    RunLink { at, picture, stream: Some(DEFAULT_STREAM.into()), ..RunLink::new(scenario) };
                let spec = FigureSpec::from_permalink(link, |_| None).map_err(InputError::scenario)?;
                self.draw_moment(spec, None).map(Drawing::Svg)
            }
        }
    }

    /// `file` is the scenario that the block names.
    fn draw_block(
        &self,
        path: &Path,
        block: &FigureBlock,
        file: Option<&str>,
    ) -> Result<Drawing, InputError> {
        let in_file = |error| InputError::in_file(path, error);
        match block.kind() {
            BlockKind::Table => render_table(block).map(Drawing::Table).map_err(in_file),
            BlockKind::Experiment => {
                Ok(Drawing::Svg(render(&paint_experiment(block)?, self.colours(), Some(block))))
            }
            // With a time or a view, it is one moment of the story.
            BlockKind::Story
                if self.at.is_none()
                    && self.view.as_deref().is_none_or(|view| matches!(view, "story" | "tour")) =>
            {
                let storyboard = Storyboard::new(block, file).and_then(Storyboard::finish);
                let picture =
                    storyboard.and_then(|mut it| it.paint(self.width.map(f64::from))).map_err(in_file)?;
                Ok(Drawing::Svg(render(&picture, self.colours(), Some(block))))
            }
            _ => self.draw_moment(block.resolve(file).map_err(in_file)?, Some(block)).map(Drawing::Svg),
        }
    }

    fn draw_moment(
        &self,
        mut options: FigureSpec,
        block: Option<&FigureBlock>,
    ) -> Result<String, InputError> {
        let at = self.at.map_or(options.shared.at, |at| Instant::START + at);
        options.shared.at = at;
        options.shared.picture = self.show.clone().unwrap_or(options.shared.picture);
        options.follow = self.follow.clone().or(options.follow);
        if let Some(stream) = &self.stream {
            options.stream = Labels::parse(stream).map_err(InputError::scenario)?;
            options.is_stream_chosen = true;
        }
        let mut figure = Figure::new(options).map_err(InputError::scenario)?;
        figure.finish_pending_work();
        if let Some(target_count) = self.heard {
            figure.set_playing(true);
            let received_count = |figure: &Figure| {
                figure.ring_view().followed.as_ref().map_or(usize::MAX, |followed| followed.received_count())
            };
            let deadline = at + Duration::from_secs(60);
            while received_count(&figure) < target_count && figure.now() < deadline {
                figure.advance_frame(Duration::from_millis(10), || true);
            }
        }
        let from_block = |key| block?.get(key);
        let view = self.view.clone().or_else(|| from_block("view")).unwrap_or_else(|| "ring".into());
        let usual = default_size(&view);
        let size = Size {
            width: self.width.map_or(usual.width, f64::from),
            height: self.height.map_or(usual.height, f64::from),
        };
        let picture = match block {
            Some(_) => paint_captioned(&view, &mut figure, size, &from_block("caption").unwrap_or_default()),
            None => paint_still(&view, &mut figure, size),
        };
        let picture = picture.map_err(|error| match block {
            Some(block) if self.view.is_none() => InputError::scenario(block.locate(error)),
            _ => InputError::scenario(error),
        })?;
        Ok(render(&picture, self.colours(), block))
    }
}

fn is_other_image(path: &Path) -> bool {
    const EXTENSIONS: &str = "avif bmp eps gif htm html jpeg jpg mp4 pdf png svgz tif tiff webp";

    let extension = path.extension().unwrap_or_default();
    EXTENSIONS.split(' ').any(|other| extension.eq_ignore_ascii_case(other)) && !path.is_dir()
}

fn show(drawing: Drawing) -> Document {
    let mut document = Document::default();
    match drawing {
        Drawing::Block(block) => document.add_listing("markdown", &block),
        Drawing::Table(table) if is_stdout_terminal() => return table,
        Drawing::Table(table) => document.verbatim(table.to_markdown()),
        Drawing::Svg(_) if is_stdout_terminal() => {
            let words: Vec<_> = crate::typed_words().iter().map(|word| quote(word).to_string()).collect();
            document.paragraph("The picture is an SVG, which a terminal can’t show. To save it, run:");
            document.command(2, format!("ringside {} --out loki.svg", words.join(" ")));
        }
        Drawing::Svg(svg) => document.verbatim(svg),
    }
    document
}

/// Returns the file's path, as for a folder of images.
fn save(drawing: Drawing, path: &Path) -> Result<Document, InputError> {
    let Drawing::Svg(svg) = drawing else {
        return Err(InputError::in_file(
            path,
            "a table is Markdown, and no picture: save it with `> table.md`",
        ));
    };
    let write = || {
        let file = OutputFile::claim(path)?;
        path.parent().map_or(Ok(()), std::fs::create_dir_all)?;
        file.write(&svg)
    };
    write().map_err(|error| InputError::in_file(path, error))?;
    Ok(format!("{}\n", path.display()).into())
}
