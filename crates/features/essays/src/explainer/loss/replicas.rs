//! Three copies: the hole that a restart leaves, and what queries do when the other two holders are down.

use ringside_draw::copies::grid::{Answer, Cell};
use ringside_engine::base::text::plural;
use ringside_engine::sim::Command;
use ringside_engine::sim::lines::LineState;
use serde_json::json;

use super::run::{
    LINE_COUNT, QUERIER, Run, STORED_COUNT, draw, draw_with_two_answers, kill, name_restarts, start,
};
use crate::explainer::drawing::Drawing;
use crate::explainer::query::Query;
use crate::explainer::{SettingsError, ingester_name};

const STOP_LINE: u64 = 12;
const BACK_LINE: u64 = 17;
/// By then, the ring shows the ingesters that died after the last line as UNHEALTHY.
const UNHEALTHY_LINE: u64 = LINE_COUNT + 7;

fn run_with_hole(ingester_count: usize) -> Run {
    let mut run = Run::new(ingester_count, json!({}), true);
    run.schedule(STOP_LINE, 1, Command::Terminate { pod: ingester_name(1) });
    run.schedule(BACK_LINE, 1, start(1));
    run
}

pub(in crate::explainer) fn hole(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let line = query.number("sent", STORED_COUNT + 1..=LINE_COUNT)?.unwrap_or(STOP_LINE);
    let mut run = run_with_hole(3);
    run.mark(STOP_LINE, "stop");
    run.mark(BACK_LINE, "start");
    let mut copies = run.copies_at(line);
    copies.add_totals();
    let missed = plural(copies.rows[1].count(Cell::Missed) as u64, "line");
    let caption = if line <= STOP_LINE {
        "Each line has three copies, one on each ingester.".to_owned()
    } else if line <= BACK_LINE {
        format!("ingester-1 has missed {missed} so far. Two copies are enough for Loki to accept a line.")
    } else {
        copies.rows[1].note = format!("missed {missed}");
        format!(
            "ingester-1 replayed its own WAL, but it never catches up: the hole stays. Those {missed} are safe, \
             because two other ingesters have them."
        )
    };
    Ok(draw(&copies, width, caption, |_, height, _| height))
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Remedy {
    Wait,
    Forget,
    ForgetAndStart,
}

pub(in crate::explainer) fn quorum(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let dead = &[0, 2][..query.number("down", 0..=2)?.unwrap_or(0) as usize];
    let remedy = query.choice(
        "then",
        &[("wait", Remedy::Wait), ("forget", Remedy::Forget), ("start", Remedy::ForgetAndStart)],
    )?;
    let forgets = remedy != Remedy::Wait && !dead.is_empty();
    let restarts = remedy == Remedy::ForgetAndStart && !dead.is_empty();
    let mut run = run_with_hole(6);
    dead.iter().for_each(|pod| run.schedule(LINE_COUNT, 1, kill(*pod)));
    run.schedule(UNHEALTHY_LINE - 1, 5, Command::Query { via: QUERIER.into() });
    let mut copies = run.copies_at(UNHEALTHY_LINE);
    if let Some(error) = run.simulation.world.ledger.errors.keys().next() {
        copies.answers[0].result = Err(error.clone());
    }
    let mut act = |line: u64, [before, after]: [&'static str; 2], action: fn(usize) -> Command| {
        dead.iter().for_each(|pod| run.after(1, action(*pod)));
        let earlier = copies.answers.pop().map(|answer| Answer { when: before, ..answer });
        copies = run.copies_at(line);
        copies.answers[0].when = after;
        copies.answers.splice(..0, earlier);
    };
    if forgets {
        let forget =
            |pod| Command::Forget { via: QUERIER.into(), ring: "ingester".into(), id: ingester_name(pod) };
        act(UNHEALTHY_LINE + 1, ["before Forget", "after Forget"], forget);
    }
    if restarts {
        act(UNHEALTHY_LINE + 3, ["after Forget", "after the start"], start);
    }
    name_restarts(&mut copies.rows[1..2]);
    let hidden = copies.count(LineState::Hidden);
    let sometimes = copies.count(LineState::SometimesHidden);
    let caption = match dead.len() {
        0 => "Of 6 ingesters, 3 have this stream. A query leaves out one of the 6, and still \
              finds every line.".to_owned(),
        _ if restarts => "An ingester that starts with its old disk replays its WAL, and queries ask it again. Every line is back.".to_owned(),
        1 if forgets => format!(
            "After Forget, a query leaves out one of the 5, and it varies which. When that is ingester-2, the {sometimes} \
             lines in the hole are missing."
        ),
        1 => "A query can do without one ingester. It waits for all 5 others, so it finds every line.".to_owned(),
        _ if forgets => format!(
            "Forget ended the error, but no running ingester has the {hidden} lines in the hole. A query also leaves \
             out one ingester, and when that is ingester-1, {sometimes} more go missing."
        ),
        _ => format!("{hidden} lines are only on the disks of the two dead ingesters. Loki can’t know that, so with two \
             down it fails every query."),
    };
    Ok(draw_with_two_answers(&copies, width, caption))
}
