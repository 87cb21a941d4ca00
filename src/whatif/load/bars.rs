//! Draws the load of each ingester as a bar.

use maud::{Markup, html};

use crate::draw::palette::OWNER_HUE_COUNT;
use crate::draw::rollout::short_name;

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
    let total = |bar: &LoadBar| bar.load + bar.stale;
    let tallest = groups.iter().flat_map(|group| &group.bars).map(total).fold(f64::MIN_POSITIVE, f64::max);
    let lines =
        groups.iter().filter_map(|group| group.line).map(|(Line::Limit(value) | Line::Mean(value))| value);
    // A distant limit would flatten the bars.
    let top = lines.fold(tallest, f64::max).min(4.0 * tallest);
    let percent = |value: f64| format!("{:.1}%", 100.0 * (value / top).min(1.0));
    html! {
        div class="load" {
            h2 { (title) }
            p { (explanation) }
            @for group in groups {
                @let loads = || group.bars.iter().map(|bar| bar.load);
                @let range = [loads().fold(f64::MAX, f64::min), loads().fold(0.0, f64::max)].map(format);
                @let summary = if range[0] == range[1] { format!("{} each", range[0]) } else { range.join(" to ") };
                figure style={ "flex-grow:" (group.bars.len()) } {
                    div class="bars" {
                        @for bar in &group.bars {
                            @let hue = 1 + bar.zone % usize::from(OWNER_HUE_COUNT);
                            @let is_full = matches!(group.line, Some(Line::Limit(limit)) if total(bar) >= limit);
                            @let name = short_name(&bar.pod);
                            div aria-hidden="true" title={ (name) ": " (format(bar.load)) } style={ "--bar:var(--owner-" (hue) ");--on-bar:var(--on-owner-" (hue) ")" } {
                                @if bar.stale > 0.0 { i class=[is_full.then_some("full")] style={ "height:" (percent(bar.stale)) } {} }
                                b style={ "height:" (percent(bar.load)) } { @if bar.load > 0.15 * top { span { (format(bar.load)) } } }
                                small { (name.split_once('-').map_or(name, |(_, rest)| rest)) }
                            }
                        }
                        @match group.line {
                            Some(Line::Limit(limit)) => p style={ "bottom:" (percent(limit)) } { span { "limit " (format(limit)) @if limit > top { " ↑" } } },
                            Some(Line::Mean(mean)) => p style={ "bottom:" (percent(mean)) } { span { "mean " (format(mean)) } },
                            None => {}
                        }
                    }
                    figcaption { strong { (group.caption) } (summary) }
                }
            }
        }
    }
}
