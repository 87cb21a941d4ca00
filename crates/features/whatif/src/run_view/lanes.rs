//! The lanes of pushes, queries and log lines, in percentages, so that one picture fits every width.

use std::ops::Range;

use maud::{Markup, html};
use ringside_change::driver::ChangeRun;
use ringside_change::event::Event;
use ringside_change::judge::JudgedEvent;
use ringside_change::outcome::{Column, LineOutcome, RequestLevel};
use ringside_draw::text_width::text_width;
use ringside_draw::timeline::LineLevel;
use ringside_engine::sim::experiment::rolling_update::RequestKind;

use super::axis::Axis;

/// A label's class says from which width of the lane it fits its bar.
const LABEL_CLASSES: [(f64, &str); 3] =
    [(245.0, "from-small"), (420.0, "from-medium"), (860.0, "from-large")];

pub(super) struct Bar {
    pub(super) positions: Range<i64>,
    /// A class of the style sheet.
    pub(super) tone: &'static str,
    pub(super) word: &'static str,
    /// Whether requests fail, or lines are lost.
    pub(super) is_failure: bool,
}

/// They cover the whole axis.
pub(super) fn list_bars(column: Column, judged: &JudgedEvent, axis: &Axis) -> Vec<Bar> {
    let lanes = &judged.recorded.lanes;
    let mut bars: Vec<Bar> = Vec::new();
    let mut add = |second, (tone, word), is_failure| {
        let start = if bars.is_empty() { axis.start } else { axis.position(second) };
        match bars.last_mut() {
            Some(last) if last.word == word => return,
            Some(last) => last.positions.end = start,
            None => {}
        }
        bars.push(Bar { positions: start..axis.end, tone, word, is_failure });
    };
    if column == Column::Lines {
        for (seconds, mark) in lanes.lines.spans(lanes.end + 1) {
            add(seconds.start, describe_lines(mark.level, judged), mark.level == LineLevel::Lost);
        }
        return bars;
    }

    let kind = if column == Column::Pushes { RequestKind::Pushes } else { RequestKind::Queries };
    let ChangeRun { course, stretch, .. } = &judged.recorded.run;
    for (time, moment) in course.spans(stretch.clone()) {
        let level = moment.level(kind);
        let look = match level {
            RequestLevel::Work => ("works", "work"),
            RequestLevel::Incomplete => ("warns", "lack flushed logs"),
            RequestLevel::Unknown => ("warns", "may fail"),
            // A cluster that never has a spare would be amber all the time.
            RequestLevel::NoSpare if judged.shape.spare() == Some(0) => ("works", "work"),
            RequestLevel::NoSpare => ("works thin", "no spare"),
            RequestLevel::Retried => ("warns", "retried"),
            RequestLevel::SomeFail => ("fails partly", "some fail"),
            RequestLevel::Fail => ("fails", "fail"),
        };
        add(time.start.since(*stretch.start()).as_secs(), look, level.has_failures());
    }
    bars
}

fn describe_lines(level: LineLevel, judged: &JudgedEvent) -> (&'static str, &'static str) {
    match level {
        LineLevel::Lost if judged.outcome.lines == LineOutcome::AllLost => ("fails", "all stored ones lost"),
        LineLevel::Lost => ("fails", "recent ones lost"),
        LineLevel::Dropped => ("fails partly", "some dropped"),
        LineLevel::Hidden => ("warns", "some hidden"),
        LineLevel::Unknown => ("warns", "unknown"),
        _ if judged.outcome.lines == LineOutcome::Unknown => ("warns", "unknown"),
        // Clients give up on refused lines some minutes after this run ends.
        _ if matches!(judged.event, Event::Death { .. }) && judged.outcome.pushes.has_failures() => {
            ("works", "none lost yet")
        }
        LineLevel::Offline => ("works", "none lost"),
        LineLevel::Safe | LineLevel::NoneAccepted => ("works", "safe"),
    }
}

pub(super) fn render_lane(name: &str, bars: &[Bar], axis: &Axis) -> Markup {
    let words: Vec<_> = bars.iter().map(|bar| bar.word).collect();
    html! {
        span { (name) }
        svg class="lane" role="img" aria-label=(words.join(", then ")) {
            @for Bar { positions, tone, word, .. } in bars {
                @let percent = axis.percent(positions.end as f64) - axis.percent(positions.start as f64);
                @let needed_width = (text_width(word, 12.0, false) + 8.0) * 100.0 / percent;
                svg class=(tone) x=(axis.x(positions.start)) width=(format!("{percent:.1}%")) {
                    rect width="100%" height="100%" rx="4" {}
                    @if let Some((_, class)) = LABEL_CLASSES.iter().find(|(width, _)| *width >= needed_width) {
                        text class=(class) x="7" y="15" { (word) }
                    }
                }
            }
        }
    }
}
