//! Sorts the engine's account of one stream by where the lines are.

use ringside_draw::pods::flow::lines::{DiskState, Pile, Scale, StreamLines, to_squares};
use ringside_draw::pods::flow::motion::seconds_at;
use ringside_engine::loki::Labels;
use ringside_engine::sim::Simulation;
use ringside_engine::sim::lines::{Acceptance, Cause, CopyPlace, LineAccount, LineSpan, LineState, Refusal};

use super::requests::MAX_UNFOLDED;

/// After many changes of the ring, the pods with the newest lines stand for all holders.
const MAX_PILES: usize = 9;

pub(super) fn read_lines(simulation: &Simulation, labels: &Labels) -> StreamLines {
    let account = LineAccount::new(simulation);
    let spans = account.stream(account.key_of(labels));
    let options = &simulation.world.options.ingester;
    let mut lines = StreamLines {
        now: account.seconds().end - 1,
        flush_after: options.flush_after.0.as_secs() as i64,
        has_wal: options.wal,
        piles: find_holders(simulation, &spans)
            .into_iter()
            .map(|pod| Pile { pod, ..Pile::default() })
            .collect(),
        ..StreamLines::default()
    };
    spans.into_iter().for_each(|span| add_span(&mut lines, span));

    for pile in &mut lines.piles {
        let pod = &simulation.pods[pile.pod as usize];
        pile.replay = account.replay(pod).map(|replay| seconds_at(replay.start)..seconds_at(replay.end));
        pile.flush_times = Scale::ALL.map(|scale| flush_times(&account, pile, scale, lines.flush_after));
        if !pod.is_up() && account.has_lost_disk(pile.pod) {
            pile.disk = DiskState::Lost;
        } else if pod.disk_full {
            pile.disk = DiskState::Full;
        }
    }
    lines
}

fn is_flushed(place: CopyPlace) -> bool {
    matches!(place, CopyPlace::Flushed | CopyPlace::Stored)
}

fn find_holders(simulation: &Simulation, spans: &[LineSpan]) -> Vec<u32> {
    let ingesters = simulation.pods.iter().filter(|pod| pod.is_ingester());
    if ingesters.clone().count() <= MAX_UNFOLDED {
        return ingesters.map(|pod| pod.index).collect();
    }
    let has_own_storage = simulation.object_store_fault().is_none();
    let mut holders = Vec::new();
    for span in spans.iter().rev() {
        let Acceptance::Accepted(fate) = &span.outcome else { continue };
        let is_newest = holders.is_empty();
        for copy in &fate.copies {
            if (is_newest || has_own_storage || !is_flushed(copy.place)) && !holders.contains(&copy.pod) {
                holders.push(copy.pod);
            }
        }
    }
    holders.truncate(MAX_PILES);
    holders
}

fn add_span(lines: &mut StreamLines, LineSpan { seconds, outcome }: LineSpan) {
    let count = seconds.end - seconds.start;
    match outcome {
        Acceptance::Refused(Refusal::Waiting) => lines.waiting += count,
        Acceptance::Refused(Refusal::Dropped) => lines.dropped += count,
        Acceptance::Refused(Refusal::Resent { .. }) => lines.resent = seconds,
        Acceptance::Accepted(fate) => {
            // Lines that were sent again share the fate of the line with which they got through.
            let has_resent = !lines.resent.is_empty() && lines.resent.end == seconds.start;
            let seconds = if has_resent { lines.resent.start..seconds.end } else { seconds };
            if fate.state == LineState::Lost {
                lines.are_all_lost |= fate.cause == Some(Cause::ChunksLost) && lines.flushed == 0;
                lines.lost += seconds.end - seconds.start;
            } else if fate.copies.is_empty() || fate.copies.iter().any(|copy| is_flushed(copy.place)) {
                lines.flushed += seconds.end - seconds.start;
            }
            for pile in &mut lines.piles {
                let Some(copy) = fate.copies.iter().find(|copy| copy.pod == pile.pod) else { continue };
                let list = match copy.place {
                    CopyPlace::Memory => &mut pile.memory,
                    CopyPlace::Wal => &mut pile.only_in_wal,
                    CopyPlace::Flushed | CopyPlace::Stored => &mut pile.flushed,
                    CopyPlace::Gone => &mut pile.gone,
                };
                list.push(seconds.clone());
                if copy.place == CopyPlace::Memory && seconds.end - count + lines.flush_after < lines.now {
                    pile.is_backed_up = true;
                }
            }
        }
    }
}

fn flush_times(account: &LineAccount<'_>, pile: &Pile, scale: Scale, flush_after: i64) -> Vec<i64> {
    let size = scale.lines_per_square(flush_after);
    let mut times = Vec::new();
    for square in to_squares(&pile.flushed, size, scale.slots()) {
        let Some(at) = account.flush_second(pile.pod, square.last_line) else { continue };
        // Lines come of age one by one, and their square waits for the last of them.
        let mut kept = pile.memory.iter().chain(&pile.only_in_wal);
        let has_more = kept.any(|span| span.start.div_euclid(size) == square.last_line.div_euclid(size));
        if !has_more || at < square.last_line + flush_after {
            times.push(at);
        }
    }
    times
}
