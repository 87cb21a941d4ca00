//! What only shows while rings are watched: the pods behind one address, a rollout, and heartbeats that advance.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use ringside_cluster::answers::Answers;
use ringside_cluster::rollout::{self, Rollout};
use ringside_cluster::silences::Silences;
use ringside_cluster::watch::Source;
use ringside_engine::base::time::WallTime;

/// With Loki's defaults, every querier has the index of a flushed chunk within this time.
pub(crate) const INDEX_DELAY: Duration = Duration::from_secs(25 * 60);

/// A little more than the usual time between two polls.
const MAX_WAIT_FOR_RINGS: Duration = Duration::from_secs(6);

/// The pods behind a gateway that share a copy of the ring.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Side {
    /// Empty if they hear no ingester.
    pub(crate) members: Vec<Arc<str>>,
    pub(crate) clock_offset_secs: i64,
}

/// An address that responds, and isn't known to be one process.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Gateway {
    pub(crate) name: String,
    /// The majority's first.
    pub(crate) sides: Vec<Side>,
    pub(crate) has_silent_pod: bool,
    /// They may only be missing in the copy of one pod.
    pub(crate) unconfirmed_losses: Option<Vec<Arc<str>>>,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Watched {
    pub(crate) gateways: Vec<Gateway>,
    /// Whether our own requests through such an address fail repeatedly.
    pub(crate) do_polls_fail: bool,
    /// The ingesters that keep stopping and coming back.
    pub(crate) looping: BTreeSet<Arc<str>>,
    pub(crate) rollout: Option<Rollout>,
    pub(crate) do_heartbeats_advance: bool,
    /// Whether a process has just gone silent, and no ring has shown yet if it left cleanly.
    pub(crate) awaits_rings: bool,
    /// The ingesters that have left the ring lately, and may have taken lines with them.
    pub(crate) departed: BTreeSet<Arc<str>>,
}

impl Watched {
    pub(crate) fn add(&mut self, sources: &[&Source], at: WallTime) {
        self.rollout = self.rollout.take().or_else(|| Rollout::at(sources, at));
        self.departed.extend(rollout::departed_with_lines(sources, at, INDEX_DELAY));

        let Silences { looping, resumed_at } = Silences::at(sources, at);
        self.looping.extend(looping);

        let read_at = sources.iter().filter_map(|source| Some(source.history.frame_at(at)?.at)).max();
        let silent_since = sources.iter().filter_map(|source| Some(source.history.failure_at(at)?.at)).max();
        self.awaits_rings |= silent_since
            .is_some_and(|since| read_at < Some(since) && at.since(since) < Some(MAX_WAIT_FOR_RINGS));

        for source in sources.iter().filter(|source| !source.has_other_ring()) {
            let Some(answers) = Answers::at(source, at) else { continue };
            self.do_heartbeats_advance = self.do_heartbeats_advance || answers.do_heartbeats_advance();

            if answers.address.is_one_process() {
                continue;
            }

            let has_silent_pod = answers.has_silent_pod(resumed_at);
            self.do_polls_fail |= has_silent_pod || answers.do_polls_fail();
            let is_responding = source.history.failure_at(at).is_none() || answers.may_hide_other_pods();
            if is_responding {
                let unconfirmed_losses = answers.unconfirmed_losses();
                let copies = answers.copies.into_iter();
                let sides =
                    copies.map(|it| Side { members: it.members, clock_offset_secs: it.clock_offset_secs });
                self.gateways.push(Gateway {
                    name: source.name.to_string(),
                    sides: sides.collect(),
                    has_silent_pod,
                    unconfirmed_losses,
                });
            }
        }
    }

    pub(crate) fn has_separate_copies(&self) -> bool {
        self.gateways.iter().any(|gateway| gateway.sides.len() > 1)
    }
}
