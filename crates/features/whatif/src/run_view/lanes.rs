//! The bars in the lanes of one of the table's runs.

use ringside_change::driver::ChangeRun;
use ringside_change::event::Event;
use ringside_change::judge::JudgedEvent;
use ringside_change::outcome::{Column, LineOutcome};
use ringside_draw::timeline::LineLevel;
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_simulator::view::lanes::{Bar, Look};

use super::axis::Axis;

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
        let look = Look::of_requests(level, judged.shape.spare() != Some(0));
        add(time.start.since(*stretch.start()).as_secs(), (look.class(), look.word), level.has_failures());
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
