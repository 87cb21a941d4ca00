//! The first moments of a copy of a real ring, which only bring it into the real ring's state.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{GoDuration, Options, Simulation, TimedCommand};

pub(crate) const KILLED_AT: GoDuration = GoDuration::secs(1);
pub(crate) const LEAVES_AT: GoDuration = GoDuration::secs(8);
/// The simulator replays this wait before it shows anything, so a longer heartbeat timeout isn't waited for.
const MAX_WAIT_FOR_TIMEOUT: Duration = Duration::from_secs(300);

/// Saved files have no field for this, and only a copy has these settings together.
fn is_copy(options: &Options) -> bool {
    options.settled
        && options.lifecycler.persist_tokens
        && options.groups.iter().all(|group| !group.names.is_empty())
}

pub(crate) fn duration(options: &Options) -> Duration {
    KILLED_AT.0 + options.lifecycler.heartbeat_timeout.0.min(MAX_WAIT_FOR_TIMEOUT) + Duration::from_secs(20)
}

/// When the story begins. A command that isn't part of the prelude ends it early.
pub(crate) fn end(simulation: &Simulation) -> Instant {
    let options = &simulation.world.options;
    let steps = simulation.steps();
    if !is_copy(options) || steps.iter().all(|step| step.at != KILLED_AT) {
        return Instant::START;
    }
    let others =
        steps.iter().filter(|step| step.at > GoDuration::ZERO && ![KILLED_AT, LEAVES_AT].contains(&step.at));
    others.map(TimedCommand::instant).fold(Instant::START + duration(options), Instant::min)
}

/// What a reader of a copy has to know. Empty for any other cluster.
pub fn describe_assumptions(simulation: &Simulation) -> String {
    let options = &simulation.world.options;
    if !is_copy(options) {
        return String::new();
    }
    let awareness = if options.zone_awareness_enabled { "on" } else { "off" };
    let states = if end(simulation) > Instant::START {
        " LEAVING ingesters stay so, and others that aren’t ACTIVE count as down."
    } else {
        ""
    };
    format!(
        "From a saved ring, assuming replication factor {} and zone awareness {awareness}.{states}",
        options.replication_factor
    )
}
