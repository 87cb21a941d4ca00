//! The `figure` command: renders a simulated cluster at a given time as SVG.

use std::time::Duration;

use clap::Args;
use ringside::base::time::Instant;
use ringside::draw::geometry::Size;
use ringside::draw::palette;
use ringside::draw::scene::Scene;
use ringside::draw::svg::{self, SvgColours};
use ringside::figure::{Figure, FigureOptions};
use ringside::loki::Labels;
use ringside::simulator::share::Permalink;

use crate::CommandOutcome;
use crate::input::InputError;
use crate::simulator::run::{load_permalink, parse_instant};
use crate::terminal::Progress;

/// Draw a simulated cluster at a given time, as SVG.
#[derive(Args)]
pub(crate) struct FigureCommand {
    /// A file with a scenario, or the name of a built-in one (see `scenarios`).
    scenario: String,
    /// The time to draw, such as 2m35s. By default, the time in a shared file, or else 1m.
    #[arg(long, value_parser = parse_instant)]
    at: Option<Duration>,
    /// The log stream to trace.
    #[arg(long, default_value = "{app=\"api\"}")]
    stream: String,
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
    /// Use the colours of the dark theme.
    #[arg(long)]
    dark: bool,
    /// Take the colours from the CSS custom properties of the page that embeds the SVG.
    #[arg(long, conflicts_with = "dark")]
    inline: bool,
}

impl FigureCommand {
    pub(crate) fn run(self) -> Result<(String, CommandOutcome), InputError> {
        let labels = Labels::parse(&self.stream).map_err(InputError::scenario)?;
        let Permalink { scenario, at, picture, .. } = load_permalink(&self.scenario)?;
        let at = match self.at {
            Some(at) => Instant::START + at,
            None if at == Instant::START => at + Duration::from_secs(60),
            None => at,
        };
        let permalink = Permalink { at, picture: self.show.unwrap_or(picture), ..Permalink::new(scenario) };
        let options = FigureOptions {
            stream: labels,
            follow: self.follow,
            ..FigureOptions::from_permalink(permalink, |_| None).map_err(InputError::scenario)?
        };
        let _progress = Progress::showing("Simulating the cluster");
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
        let size = Size { width: f64::from(self.width), height: f64::from(self.height) };
        let mut scene = Scene::default();
        figure.paint(size, &mut scene);
        let theme_colours = palette::theme_colours(self.dark);
        let colours = if self.inline { SvgColours::OfPage } else { SvgColours::Table(&theme_colours) };
        Ok((svg::render_svg(&scene, size, &figure.narration(), colours) + "\n", CommandOutcome::Healthy))
    }
}
