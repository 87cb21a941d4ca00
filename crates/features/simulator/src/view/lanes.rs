//! The lanes of pushes, queries and log lines. They are drawn in percentages, so that one picture fits every width.

use std::ops::Range;

use maud::{Markup, html};
use ringside_change::experiment::run::{RunSummary, State};
use ringside_change::outcome::{Column, LineOutcome, RequestLevel};
use ringside_draw::sheet::Tone;
use ringside_draw::text_width::text_width;

/// A label's class says from which width of the lane it fits its bar.
const LABEL_CLASSES: [(f64, &str); 3] =
    [(245.0, "from-small"), (420.0, "from-medium"), (860.0, "from-large")];

pub struct Bar {
    pub positions: Range<i64>,
    /// A class of the style sheet.
    pub tone: &'static str,
    pub word: &'static str,
    /// Whether requests fail, or lines are lost.
    pub is_failure: bool,
}

/// A part of a lane in which nothing changes.
pub struct Stretch {
    pub seconds: Range<u64>,
    pub tone: Tone,
    pub word: &'static str,
}

/// A run whose lanes are drawn beside another run's.
#[derive(Clone, Copy)]
pub struct ComparedRun<'a> {
    pub summary: &'a RunSummary,
    /// A cluster that never has a spare would be amber all the time.
    pub has_spare: bool,
}

pub const fn class_of(tone: Tone) -> &'static str {
    match tone {
        Tone::Works => "works",
        Tone::NoSpare => "works thin",
        Tone::Warns => "warns",
        Tone::Fails => "fails",
    }
}

impl ComparedRun<'_> {
    pub const fn look_at(self, state: State, column: Column) -> (Tone, &'static str) {
        let level = match column {
            Column::Pushes => state.pushes,
            Column::Queries => state.queries,
            Column::Lines => {
                return match state.lines {
                    LineOutcome::Safe => (Tone::Works, "safe"),
                    LineOutcome::Hidden | LineOutcome::NewHidden => (Tone::Warns, "hidden"),
                    LineOutcome::Unknown => (Tone::Warns, "unknown"),
                    LineOutcome::Dropped => (Tone::Fails, "some dropped"),
                    LineOutcome::SomeLost => (Tone::Fails, "some lost"),
                    LineOutcome::UnflushedLost | LineOutcome::AllLost => (Tone::Fails, "lost"),
                };
            }
        };
        match level {
            RequestLevel::NoSpare if self.has_spare => (Tone::NoSpare, "no spare"),
            RequestLevel::Work | RequestLevel::NoSpare => (Tone::Works, "work"),
            RequestLevel::Retried => (Tone::Warns, "retry"),
            RequestLevel::Incomplete => (Tone::Warns, "lack flushed logs"),
            RequestLevel::Unknown => (Tone::Warns, "may fail"),
            RequestLevel::SomeFail => (Tone::Fails, "some fail"),
            RequestLevel::Fail => (Tone::Fails, "fail"),
        }
    }

    /// They reach up to the second `end`.
    pub fn list_stretches(self, column: Column, end: u64) -> Vec<Stretch> {
        let mut stretches: Vec<Stretch> = Vec::new();
        for state in self.summary.states.iter().filter(|state| state.second < end) {
            let (tone, word) = self.look_at(*state, column);
            match stretches.last_mut() {
                Some(last) if last.word == word => continue,
                Some(last) => last.seconds.end = state.second,
                None => {}
            }
            stretches.push(Stretch { seconds: state.second..end, tone, word });
        }
        stretches
    }

    pub fn render_lanes(self, title: &str, end: u64) -> Markup {
        let to_bar = |Stretch { seconds, tone, word }| Bar {
            positions: seconds.start as i64..seconds.end as i64,
            tone: if word.starts_with("some") { "fails partly" } else { class_of(tone) },
            word,
            is_failure: tone == Tone::Fails,
        };
        html! {
            strong { (title) }
            div class="tracks" {
                @for column in Column::ALL {
                    @let bars: Vec<_> = self.list_stretches(column, end).into_iter().map(to_bar).collect();
                    (render_lane(column.title(), &bars, 0..end as i64))
                }
            }
        }
    }
}

/// `axis` has the positions at the lane's two ends.
pub fn render_lane(name: &str, bars: &[Bar], axis: Range<i64>) -> Markup {
    let percent = |length: i64| 100.0 * length as f64 / (axis.end - axis.start) as f64;
    let words: Vec<_> = bars.iter().map(|bar| bar.word).collect();
    html! {
        span { (name) }
        svg class="lane" role="img" aria-label=(words.join(", then ")) {
            @for Bar { positions, tone, word, .. } in bars {
                @let width = percent(positions.end - positions.start);
                @let needed_width = (text_width(word, 12.0, false) + 8.0) * 100.0 / width;
                svg class=(tone) x=(format!("{:.1}%", percent(positions.start - axis.start))) width=(format!("{width:.1}%")) {
                    rect width="100%" height="100%" rx="4" {}
                    @if let Some((_, class)) = LABEL_CLASSES.iter().find(|(width, _)| *width >= needed_width) {
                        text class=(class) x="7" y="15" { (word) }
                    }
                }
            }
        }
    }
}
