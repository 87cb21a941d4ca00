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

/// How a lane shows a state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Look {
    pub tone: Tone,
    pub word: &'static str,
    /// Whether a failure only affects some requests or lines.
    is_partial: bool,
}

/// A part of a lane in which nothing changes.
pub struct Stretch {
    pub seconds: Range<u64>,
    pub look: Look,
}

/// A run whose lanes are drawn beside another run's.
#[derive(Clone, Copy)]
pub struct ComparedRun<'a> {
    pub summary: &'a RunSummary,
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

impl Look {
    const fn new(tone: Tone, word: &'static str) -> Self {
        Self { tone, word, is_partial: false }
    }

    const fn partial_failure(word: &'static str) -> Self {
        Self { tone: Tone::Fails, word, is_partial: true }
    }

    /// A cluster that never has a spare would be amber all the time, so it only shows “no spare” with `has_spare`.
    pub const fn of_requests(level: RequestLevel, has_spare: bool) -> Self {
        match level {
            RequestLevel::NoSpare if has_spare => Self::new(Tone::NoSpare, "no spare"),
            RequestLevel::Work | RequestLevel::NoSpare => Self::new(Tone::Works, "work"),
            RequestLevel::Retried => Self::new(Tone::Warns, "retried"),
            RequestLevel::Incomplete => Self::new(Tone::Warns, "lack flushed logs"),
            RequestLevel::Unknown => Self::new(Tone::Warns, "may fail"),
            RequestLevel::SomeFail => Self::partial_failure("some fail"),
            RequestLevel::Fail => Self::new(Tone::Fails, "fail"),
        }
    }

    const fn of_lines(lines: LineOutcome) -> Self {
        match lines {
            LineOutcome::Safe => Self::new(Tone::Works, "safe"),
            LineOutcome::Hidden | LineOutcome::NewHidden => Self::new(Tone::Warns, "hidden"),
            LineOutcome::Unknown => Self::new(Tone::Warns, "unknown"),
            LineOutcome::Dropped => Self::partial_failure("some dropped"),
            LineOutcome::SomeLost => Self::partial_failure("some lost"),
            LineOutcome::UnflushedLost | LineOutcome::AllLost => Self::new(Tone::Fails, "lost"),
        }
    }

    pub const fn class(self) -> &'static str {
        if self.is_partial { "fails partly" } else { class_of(self.tone) }
    }
}

impl ComparedRun<'_> {
    pub const fn look_at(self, state: State, column: Column) -> Look {
        match column {
            Column::Pushes => Look::of_requests(state.pushes, self.has_spare),
            Column::Queries => Look::of_requests(state.queries, self.has_spare),
            Column::Lines => Look::of_lines(state.lines),
        }
    }

    /// They reach up to the second `end`.
    pub fn list_stretches(self, column: Column, end: u64) -> Vec<Stretch> {
        let mut stretches: Vec<Stretch> = Vec::new();
        for state in self.summary.states.iter().filter(|state| state.second < end) {
            let look = self.look_at(*state, column);
            match stretches.last_mut() {
                Some(last) if last.look == look => continue,
                Some(last) => last.seconds.end = state.second,
                None => {}
            }
            stretches.push(Stretch { seconds: state.second..end, look });
        }
        stretches
    }

    pub fn render_lanes(self, title: &str, end: u64) -> Markup {
        let to_bar = |Stretch { seconds, look }| Bar {
            positions: seconds.start as i64..seconds.end as i64,
            tone: look.class(),
            word: look.word,
            is_failure: look.tone == Tone::Fails,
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
