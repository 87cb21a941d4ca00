//! The `figure` command: renders a simulated cluster at a given time as SVG.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use clap::Args;
use ringside::base::time::Instant;
use ringside::draw::geometry::Size;
use ringside::draw::palette;
use ringside::draw::svg::{self, SvgColours};
use ringside::figure::Figure;
use ringside::internal::{
    FigureSpec, RunLink, RunSpec, paint_still, parse_block, render_adaptive_svg, resolve_options,
    scenario_from_ring_page,
};
use ringside::loki::Labels;
use ringside::simulator::share::MAX_FILE_BYTES;

use crate::CommandOutcome;
use crate::input::{self, InputError};
use crate::simulator::run::{load_permalink, parse_instant, parse_permalink};
use crate::terminal::Progress;

const DEFAULT_STREAM: &str = r#"{app="api"}"#;

/// Draw a simulated cluster at a given time, as SVG.
#[derive(Args)]
pub(crate) struct FigureCommand {
    /// A file with a `ringside` block or a scenario, or the name of a built-in one (see `scenarios`).
    scenario: String,
    /// The time to draw, such as 2m35s. By default, the time in a shared file, or else 1m.
    #[arg(long, value_parser = parse_instant)]
    at: Option<Duration>,
    /// The log stream to trace. By default, that of a block, or else {app="api"}.
    #[arg(long)]
    stream: Option<String>,
    /// The picture: ring, messages, beliefs, wave, lanes or outage.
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
    /// Width in pixels.
    #[arg(long, default_value_t = 560)]
    width: u32,
    /// Height in pixels.
    #[arg(long, default_value_t = 520)]
    height: u32,
    /// Use the colours of the dark theme. Without it, the picture of a block follows the reader's theme.
    #[arg(long)]
    dark: bool,
    /// Take the colours from the CSS custom properties of the page that embeds the SVG.
    #[arg(long, conflicts_with = "dark")]
    inline: bool,
}

impl FigureCommand {
    /// Also returns the attributes, if the input is a block.
    fn read(&self) -> Result<(FigureSpec, BTreeMap<String, String>), InputError> {
        let path = Path::new(&self.scenario);
        let mut permalink =
            if RunSpec::built_in(&self.scenario).is_none() && (self.scenario == "-" || path.exists()) {
                let text = input::read(path, MAX_FILE_BYTES)?;
                if !text.trim_start().starts_with('{') && text.contains(':') {
                    return read_block(path, &text);
                }
                parse_permalink(path, &text)?
            } else {
                load_permalink(&self.scenario)?
            };
        if permalink.at == Instant::START {
            permalink.at = Instant::START + Duration::from_secs(60);
        }
        let RunLink { scenario, at, picture, .. } = permalink;
        let permalink =
            RunLink { at, picture, stream: Some(DEFAULT_STREAM.into()), ..RunLink::new(scenario) };
        Ok((FigureSpec::from_permalink(permalink, |_| None).map_err(InputError::scenario)?, BTreeMap::new()))
    }

    pub(crate) fn run(self) -> Result<(String, CommandOutcome), InputError> {
        let (mut options, block) = self.read()?;
        let at = self.at.map_or(options.shared.at, |at| Instant::START + at);
        options.shared.at = at;
        options.shared.picture = self.show.unwrap_or(options.shared.picture);
        options.follow = self.follow.or(options.follow);
        if let Some(stream) = &self.stream {
            options.stream = Labels::parse(stream).map_err(InputError::scenario)?;
        }
        let _progress = Progress::showing("Simulating the cluster");
        let mut figure = options.start().map_err(InputError::scenario)?;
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
        let size = Size { width: f64::from(self.width), height: f64::from(self.height) };
        let view = self.view.as_ref().or(block.get("view")).map_or("ring", String::as_str);
        let picture = paint_still(view, &mut figure, size).map_err(InputError::scenario)?;
        let theme = if self.dark { Some("dark") } else { block.get("theme").map(String::as_str) };
        let svg = if theme.is_none() && !self.inline && !block.is_empty() {
            render_adaptive_svg(&picture.scene, picture.size, &picture.title)
        } else {
            let theme_colours = palette::theme_colours(theme == Some("dark"));
            let colours = if self.inline { SvgColours::OfPage } else { SvgColours::Table(&theme_colours) };
            svg::render_svg(&picture.scene, picture.size, &picture.title, colours)
        };
        Ok((svg + "\n", CommandOutcome::Healthy))
    }
}

fn read_block(path: &Path, text: &str) -> Result<(FigureSpec, BTreeMap<String, String>), InputError> {
    let block = BTreeMap::from_iter(parse_block(text).map_err(|error| InputError::in_file(path, error))?);
    let read_beside = |name| input::read(&path.with_file_name(name), MAX_FILE_BYTES);
    let file = match (block.get("ring"), block.get("scenario")) {
        (Some(ring), _) => Some(
            scenario_from_ring_page(&read_beside(ring)?)
                .map_err(|error| InputError::scenario(format!("{ring}: {error}")))?,
        ),
        (_, Some(name)) if name.contains(['.', '/']) => Some(read_beside(name)?),
        _ => None,
    };
    let options = resolve_options(&|key| block.get(key).cloned(), file.as_deref());
    Ok((options.map_err(|error| InputError::in_file(path, error))?, block))
}
