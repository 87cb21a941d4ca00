//! Draws the load of each ingester as a bar.

use maud::{Markup, html};
use ringside_draw::palette::OWNER_HUE_COUNT;
use ringside_draw::rollout::short_name;

/// The ingesters of one cluster.
pub(crate) struct BarGroup {
    pub(crate) caption: String,
    pub(crate) bars: Vec<LoadBar>,
    pub(crate) line: Option<Line>,
}

pub(crate) struct LoadBar {
    pub(crate) pod: String,
    pub(crate) zone: usize,
    pub(crate) load: f64,
    /// What it still counts of an earlier load.
    pub(crate) stale: f64,
}

impl LoadBar {
    fn total(&self) -> f64 {
        self.load + self.stale
    }
}

#[derive(Clone, Copy)]
pub(crate) enum Line {
    Limit(f64),
    Mean(f64),
}

/// All groups share one scale.
pub(crate) fn draw_bars(
    title: &str,
    explanation: &str,
    groups: &[BarGroup],
    format: fn(f64) -> String,
) -> Markup {
    let tallest =
        groups.iter().flat_map(|group| &group.bars).map(LoadBar::total).fold(f64::MIN_POSITIVE, f64::max);
    let lines =
        groups.iter().filter_map(|group| group.line).map(|(Line::Limit(value) | Line::Mean(value))| value);
    // A distant limit would flatten the bars.
    let top = lines.fold(tallest, f64::max).min(4.0 * tallest);
    let scale = Scale { top, format };
    html! {
        div class="load" {
            h2 { (title) }
            p { (explanation) }
            div { @for group in groups { (scale.draw_group(group)) } }
        }
    }
}

/// Sizes are attributes of SVG, because the site's content security policy forbids inline styles.
struct Scale {
    top: f64,
    format: fn(f64) -> String,
}

impl Scale {
    fn percent(&self, value: f64) -> String {
        format!("{:.1}%", 100.0 * (value / self.top).clamp(0.0, 1.0))
    }

    fn draw_group(&self, group: &BarGroup) -> Markup {
        let loads = || group.bars.iter().map(|bar| bar.load);
        let range = [loads().fold(f64::MAX, f64::min), loads().fold(0.0, f64::max)].map(self.format);
        let summary = if range[0] == range[1] { format!("{} each", range[0]) } else { range.join(" to ") };
        html! {
            figure {
                div class="bars" {
                    @for bar in &group.bars { (self.draw_bar(bar, group.line)) }
                    @if let Some(line) = group.line { (self.draw_line(line)) }
                }
                figcaption { strong { (group.caption) } (summary) }
            }
        }
    }

    fn draw_bar(&self, bar: &LoadBar, line: Option<Line>) -> Markup {
        let hue = 1 + bar.zone % usize::from(OWNER_HUE_COUNT);
        let color = format!("var(--owner-{hue})");
        let is_full = matches!(line, Some(Line::Limit(limit)) if bar.total() >= limit);
        let stale_color = if is_full { "var(--bad)" } else { &color };
        let name = short_name(&bar.pod);
        let load = (self.format)(bar.load);
        html! {
            div aria-hidden="true" title={ (name) ": " (load) } {
                @if bar.stale > 0.0 { svg class="stale" color=(stale_color) height=(self.percent(bar.stale)) {} }
                svg color=(color) height=(self.percent(bar.load)) {
                    @if bar.load > 0.15 * self.top {
                        text x="50%" y="100%" dy="-8" fill={ "var(--on-owner-" (hue) ")" } { (load) }
                    }
                }
                small { (name.split_once('-').map_or(name, |(_, rest)| rest)) }
            }
        }
    }

    fn draw_line(&self, line: Line) -> Markup {
        let (label, value) = match line {
            Line::Limit(limit) => ("limit", limit),
            Line::Mean(mean) => ("mean", mean),
        };
        let y = self.percent(self.top - value);
        html! {
            svg {
                text x="100%" y=(y) dy="-6" { (label) " " ((self.format)(value)) @if value > self.top { " ↑" } }
                line x2="100%" y1=(y) y2=(y) {}
            }
        }
    }
}
