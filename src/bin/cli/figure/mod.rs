//! The `figure` command: renders a simulated cluster, a story or the blocks of whole pages as SVG.

mod blocks;
mod check;
mod output;
mod pages;

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use ringside::base::time::Instant;
use ringside::draw::geometry::Size;
use ringside::figure::Figure;
use ringside::loki::Labels;
use ringside_engine::internal::RunSpec;
use ringside_figure::block::page::Page;
use ringside_figure::block::{BlockKind, FigureBlock};
use ringside_figure::spec::FigureSpec;
use ringside_figure::still::{default_size, paint_captioned, paint_still};
use ringside_figure::storyboard::Storyboard;
use ringside_simulator::share::run_link::RunLink;

use self::blocks::{Colours, block_of_values, read_named_file, read_page, render, render_table};
use self::check::print_warnings;
use crate::CommandOutcome;
use crate::input::InputError;
use crate::simulator::run::{load_permalink, parse_instant, parse_permalink};
use crate::terminal::Progress;

const DEFAULT_STREAM: &str = r#"{app="api"}"#;
const SINGLE_FIGURE_FLAGS: [&str; 8] = ["at", "stream", "view", "show", "follow", "heard", "width", "height"];

/// Draw a simulated cluster, a story or the blocks of your docs, as SVG.
#[derive(Args)]
pub(crate) struct FigureCommand {
    /// A file with a `ringside` block or a scenario, or the name of a built-in one (see `scenarios`). With
    /// --out or --check, any number of pages.
    #[arg(required_unless_present = "values")]
    scenario: Vec<String>,
    /// Draw the pods of the cluster in this folder or these files; repeatable, and later files win.
    #[arg(short = 'f', long = "values", value_name = "FILE|DIR", conflicts_with_all = ["scenario", "out", "check"])]
    values: Vec<PathBuf>,
    /// With -f, print the block instead of its picture.
    #[arg(long, conflicts_with = "scenario")]
    block: bool,
    /// Write every block of the pages into this folder, as PAGE-1.svg, or as PAGE-ID.svg if it has a line `id`.
    #[arg(long, value_name = "DIR", conflicts_with_all = SINGLE_FIGURE_FLAGS)]
    out: Option<PathBuf>,
    /// Only check every block of the pages, and write nothing. With --out, also check that its files are up to date.
    #[arg(long, conflicts_with_all = SINGLE_FIGURE_FLAGS)]
    check: bool,
    /// The time to draw, such as 2m35s. By default, the time in a shared file, or else 1m.
    #[arg(long, value_parser = parse_instant)]
    at: Option<Duration>,
    /// The log stream to trace. By default, that of a block, or else {app="api"}.
    #[arg(long)]
    stream: Option<String>,
    /// The picture: ring, pods, copies, messages, beliefs, wave, lanes or outage. With -f, also survives,
    /// or story for that table's worst row.
    #[arg(long)]
    view: Option<String>,
    /// Draw 60 streams and which of them the last scaling step moved; `modulo` adds `hash mod N` beside the ring.
    #[arg(long, value_parser = ["streams", "modulo"])]
    show: Option<String>,
    /// Follow this ingester's next heartbeat after `--at`, until `--heard` ingesters have it.
    #[arg(long, value_name = "NAME", requires = "heard")]
    follow: Option<String>,
    /// How many ingesters must have the heartbeat.
    #[arg(long)]
    heard: Option<usize>,
    /// Width in pixels. By default 560, 700 for a story, 1000 for pods, and 800 for copies and messages.
    #[arg(long)]
    width: Option<u32>,
    /// Height in pixels, without a block's verdict and caption. By default 520, and 130 for lanes.
    #[arg(long)]
    height: Option<u32>,
    /// Use the colours of the dark theme. Without it, the picture of a block follows the reader's theme.
    #[arg(long)]
    dark: bool,
    /// Take the colours from the CSS custom properties of the page that embeds the SVG.
    #[arg(long, conflicts_with = "dark")]
    inline: bool,
}

enum Source {
    Run(Box<FigureSpec>),
    /// With the file that it is in.
    Block(PathBuf, FigureBlock),
}

/// A page may also begin with a brace, as in Hugo’s `{{< toc >}}` or MDX’s `{/* … */}`.
fn is_json(text: &str) -> bool {
    let after_brace = text.trim_start().strip_prefix('{').map(str::trim_start);
    after_brace.is_some_and(|rest| {
        !rest.starts_with(['{', '%', '/', '#', ':']) && Page::read(text).blocks.is_empty()
    })
}

impl FigureCommand {
    fn read(name: &str) -> Result<Source, InputError> {
        let path = Path::new(name);
        let mut permalink = if RunSpec::built_in(name).is_none() && (name == "-" || path.exists()) {
            let text = read_page(path)?;
            if !is_json(&text) {
                let block = FigureBlock::find_in(&text).map_err(|error| InputError::in_file(path, error))?;
                return Ok(Source::Block(path.to_owned(), block));
            }
            parse_permalink(path, &text)?
        } else {
            load_permalink(name)?
        };
        if permalink.at == Instant::START {
            permalink.at = Instant::START + Duration::from_secs(60);
        }
        let RunLink { scenario, at, picture, .. } = permalink;
        let permalink =
            RunLink { at, picture, stream: Some(DEFAULT_STREAM.into()), ..RunLink::new(scenario) };
        Ok(Source::Run(FigureSpec::from_permalink(permalink, |_| None).map_err(InputError::scenario)?.into()))
    }

    const fn colours(&self) -> Colours {
        match (self.inline, self.dark) {
            (true, _) => Colours::OfPage,
            (_, true) => Colours::Dark,
            _ => Colours::Usual,
        }
    }

    pub(crate) fn run(self) -> Result<(String, CommandOutcome), InputError> {
        let text = match &self.scenario[..] {
            pages if self.check => return pages::check(pages, self.out.as_deref(), self.colours()),
            pages if let Some(folder) = &self.out => pages::write(pages, folder, self.colours())?,
            [] => {
                let text = block_of_values(&self.values, self.view.as_deref().unwrap_or("pods"))?;
                let block = FigureBlock::parse(&text).map_err(InputError::scenario)?;
                if self.block {
                    format!("```ringside\n{text}```\n")
                } else {
                    self.draw(Source::Block(self.values[0].clone(), block))?
                }
            }
            [name] => self.draw(Self::read(name)?)?,
            _ => return Err(InputError::scenario("several files need --out DIR or --check")),
        };
        Ok((text, CommandOutcome::Healthy))
    }

    fn draw(&self, source: Source) -> Result<String, InputError> {
        let _progress = Progress::showing("Simulating the cluster");
        let (path, block) = match source {
            Source::Run(spec) => return self.draw_moment(*spec, None),
            Source::Block(path, block) => (path, block),
        };
        let in_file = |error| InputError::in_file(&path, error);
        let file = read_named_file(&path, &block)?;
        // The lines of a block that was written for values aren't in any file.
        if self.values.is_empty() {
            print_warnings(&path, 0, &block.list_warnings(file.as_deref()));
        }
        match block.kind() {
            BlockKind::Table => render_table(&block).map_err(in_file),
            // With a time or a view, it is one moment of the story.
            BlockKind::Story
                if self.at.is_none() && self.view.as_deref().is_none_or(|view| view == "story") =>
            {
                let storyboard = Storyboard::new(&block, file.as_deref()).and_then(Storyboard::finish);
                let picture =
                    storyboard.and_then(|mut it| it.paint(self.width.map(f64::from))).map_err(in_file)?;
                Ok(render(&picture, self.colours(), Some(&block)))
            }
            _ => self.draw_moment(block.resolve(file.as_deref()).map_err(in_file)?, Some(&block)),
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
        let mut figure = Figure::from_spec(options).map_err(InputError::scenario)?;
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
