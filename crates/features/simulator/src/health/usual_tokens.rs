//! What a share of streams would be with Loki's number of tokens. Small clusters have fewer so that their ranges
//! can be seen, and that makes shares uneven.

use ringside_draw::timeline::format_share;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{Operation, Ring, push_quorum};
use ringside_engine::loki::odds::failed_push_fraction;
use ringside_engine::sim::Simulation;

pub(super) const USUAL_TOKENS: usize = 128;

pub(crate) fn has_few_tokens(simulation: &Simulation) -> bool {
    simulation.world.options.lifecycler.num_tokens <= USUAL_TOKENS / 4
}

pub(crate) fn describe_usual_share(share: f64) -> String {
    let about = if share < 0.0095 { "" } else { "about " };
    format!("{about}{} with Loki’s {USUAL_TOKENS} tokens", format_share(share))
}

/// The mean share of streams whose pushes fail, over all placements of the tokens. `None` if it has no formula.
pub(crate) fn mean_failing_share(ring: &Ring, now: WallTime, responding: &[bool]) -> Option<f64> {
    let factor = ring.config().replication_factor;
    let health = ring.health_at(now);
    let mut owners = Vec::new();
    for ((_, entry), responds) in ring.instances().iter().zip(responding) {
        if !entry.tokens.is_empty() {
            owners.push((&*entry.zone, !responds || !entry.is_healthy(Operation::WRITE_NO_EXTEND, health)));
        }
    }
    let count_lost = |owners: &[(&str, bool)]| owners.iter().filter(|(_, is_lost)| *is_lost).count();
    if !ring.config().zone_awareness_enabled {
        return Some(failed_push_fraction(owners.len(), count_lost(&owners), factor));
    }

    owners.sort_unstable();
    // By number of zones: the chance that just so many take their copy.
    let mut chances = vec![1.0];
    for zone in owners.chunk_by(|a, b| a.0 == b.0) {
        let lost = count_lost(zone) as f64 / zone.len() as f64;
        let if_lost = chances.iter().chain(&[0.0]);
        let if_taken = [0.0].iter().chain(&chances);
        chances = if_lost.zip(if_taken).map(|(same, fewer)| same * lost + fewer * (1.0 - lost)).collect();
    }
    (chances.len() == factor + 1).then(|| chances[..push_quorum(factor)].iter().sum())
}
