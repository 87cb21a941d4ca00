//! Records who owns a fixed set of streams as ingesters join and leave: on the ring, and by `hash mod N`.

use std::sync::Arc;
use std::time::Duration;

use ringside_draw::ring::{Assignment, RingView, StreamCloud};
use ringside_draw::table::natural_cmp;
use ringside_engine::base::sort;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::Desc;
use ringside_engine::loki::{Labels, token_for, with_service_name};
use ringside_engine::sim::{Simulation, StoreKind, TimedCommand};

use crate::view::snapshot::ring_seen_by;

const APPS: [&str; 12] =
    ["api", "auth", "billing", "blog", "cart", "checkout", "db", "mail", "nginx", "queue", "search", "web"];
const ENVIRONMENTS: [&str; 5] = ["dev", "test", "staging", "canary", "prod"];

pub const STREAM_COUNT: usize = APPS.len() * ENVIRONMENTS.len();

/// Joins or leaves this close together are one scaling step.
const STEP_GAP: Duration = Duration::from_secs(5);
/// So are those this close together, unless a command came between them: pods may wait for each other.
const UNPROMPTED_STEP_GAP: Duration = Duration::from_secs(25);

/// Which assignments the cloud of streams shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CloudMode {
    Ring,
    /// `hash mod N` beside the ring.
    Modulo,
}

impl CloudMode {
    /// The mode that a link’s `view` parameter names.
    pub fn from_view_name(name: &str) -> Option<Self> {
        [Self::Ring, Self::Modulo].into_iter().find(|mode| mode.view_name() == name)
    }

    pub fn view_name(self) -> &'static str {
        match self {
            Self::Ring => "streams",
            Self::Modulo => "modulo",
        }
    }
}

/// The owners of the streams after each change in the set of ingesters that have tokens.
#[derive(Debug, Clone, Default)]
pub(super) struct OwnershipHistory {
    changes: Vec<Ownership>,
}

#[derive(Debug, Clone)]
struct Ownership {
    since: Instant,
    /// The ingesters that have tokens, in natural order.
    members: Arc<[Arc<str>]>,
    /// Empty if there are no members.
    streams: Arc<[OwnedStream]>,
    /// `None` if some ingesters joined and others left.
    direction: Option<Direction>,
    /// The index of the last change before this scaling step; `None` during the first start-up.
    baseline: Option<usize>,
}

#[derive(Debug, Clone)]
struct OwnedStream {
    key: u32,
    on_ring: Arc<str>,
    by_modulo: Arc<str>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Direction {
    Join,
    Leave,
}

impl OwnershipHistory {
    /// Records the owners in the true ring, if its members have changed. `has_state_changed` is whether the
    /// journal has reported an instance’s new state since the last call, which it does only for memberlist.
    pub(super) fn record(&mut self, simulation: &Simulation, has_state_changed: bool) {
        if !has_state_changed && simulation.world.options.store == StoreKind::Memberlist {
            return;
        }
        let now = simulation.now();
        let command_times = simulation.steps().iter().map(TimedCommand::instant);
        let last_command_at = command_times.filter(|at| *at <= now).max();
        self.record_ring(now, &ring_seen_by(simulation, None).unwrap_or_default(), last_command_at);
    }

    fn record_ring(&mut self, now: Instant, ring: &Desc, last_command_at: Option<Instant>) {
        let tokens = ring.ingesters.iter().map(|(id, instance)| (id, instance.tokens.as_slice()));
        let mut tokens: Vec<_> = tokens.filter(|(_, tokens)| !tokens.is_empty()).collect();
        sort::by(&mut tokens, |a, b| natural_cmp(a.0, b.0));
        let members: Arc<[_]> = tokens.iter().map(|(id, _)| Arc::clone(id)).collect();
        let previous = self.changes.last();
        let old_members = previous.map_or(&[][..], |previous| &previous.members);
        if *members == *old_members {
            return;
        }
        let direction = if is_subsequence(old_members, &members) {
            Some(Direction::Join)
        } else {
            is_subsequence(&members, old_members).then_some(Direction::Leave)
        };
        let baseline = previous.and_then(|previous| {
            let is_prompted = last_command_at.is_some_and(|at| at >= previous.since);
            let max_gap = if is_prompted { STEP_GAP } else { UNPROMPTED_STEP_GAP };
            let is_same_step = direction.is_some()
                && direction == previous.direction
                && now.since(previous.since) <= max_gap;
            if is_same_step { previous.baseline } else { Some(self.changes.len() - 1) }
        });
        let streams = stream_keys().filter_map(|key| assign(key, &tokens)).collect();
        self.changes.push(Ownership { since: now, members, streams, direction, baseline });
    }

    /// Drops the changes after `now`.
    pub(super) fn truncate(&mut self, now: Instant) {
        self.changes.retain(|change| change.since <= now);
    }

    /// The streams at `now`, with their owners as indices in `view`; `None` while no ingester has tokens.
    pub(super) fn cloud(&self, now: Instant, view: &RingView, mode: CloudMode) -> Option<StreamCloud> {
        let current = self.changes.iter().rfind(|change| change.since <= now)?;
        let before = current.baseline.map_or(&[][..], |index| &self.changes[index].streams);
        let assignments = |owner_of: fn(&OwnedStream) -> &Arc<str>| {
            let to_assignment = |(index, stream): (usize, &OwnedStream)| {
                let name = owner_of(stream);
                let owner = view.ingesters.iter().position(|ingester| ingester.name == *name)? as u32;
                let has_moved = before.get(index).is_some_and(|old| owner_of(old) != name);
                Some(Assignment { key: stream.key, owner, has_moved })
            };
            current.streams.iter().enumerate().filter_map(to_assignment).collect()
        };
        let counts =
            [current.members.len(), current.baseline.map_or(0, |index| self.changes[index].members.len())];
        (!current.streams.is_empty()).then(|| StreamCloud {
            on_ring: assignments(|stream| &stream.on_ring),
            by_modulo: assignments(|stream| &stream.by_modulo),
            has_changed: !before.is_empty(),
            is_whole_factor: counts[0].is_multiple_of(counts[1]) || counts[1].is_multiple_of(counts[0]),
            shows_modulo: mode == CloudMode::Modulo,
        })
    }
}

pub fn sample_streams() -> impl Iterator<Item = Labels> {
    (0..STREAM_COUNT).map(|index| {
        Labels::from_pairs([("app", APPS[index % APPS.len()]), ("env", ENVIRONMENTS[index / APPS.len()])])
    })
}

/// The ring keys of those streams, as a distributor computes them.
pub fn stream_keys() -> impl Iterator<Item = u32> {
    sample_streams().map(|labels| token_for("fake", with_service_name(&labels).to_string()))
}

/// Finds the owners of `key` among `members`, each of which has sorted tokens and at least one. One search for
/// each member costs less than sorting the tokens of a large ring.
fn assign(key: u32, members: &[(&Arc<str>, &[u32])]) -> Option<OwnedStream> {
    // A token doesn’t own the key that equals it.
    let distance = |tokens: &[u32]| {
        let next = tokens[tokens.partition_point(|token| *token <= key) % tokens.len()];
        next.wrapping_sub(key).wrapping_sub(1)
    };
    let (on_ring, _) = members.iter().min_by_key(|(_, tokens)| distance(tokens))?;
    let (by_modulo, _) = members[key as usize % members.len()];
    Some(OwnedStream { key, on_ring: Arc::clone(on_ring), by_modulo: Arc::clone(by_modulo) })
}

fn is_subsequence(part: &[Arc<str>], whole: &[Arc<str>]) -> bool {
    let mut rest = whole.iter();
    part.iter().all(|name| rest.any(|other| other == name))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use ringside_draw::ring::IngesterView;
    use ringside_draw::snapshot::ProcessState;
    use ringside_engine::dskit::ring::{InstanceDesc, RandomTokenGenerator, Ring, RingConfig};

    use super::*;

    fn at(seconds: u64) -> Instant {
        Instant::START + Duration::from_secs(seconds)
    }

    fn ring_of(members: &[i64]) -> Desc {
        let instance = |number: &i64| {
            let tokens = RandomTokenGenerator::new(*number + 1).generate_tokens(128, &BTreeSet::new());
            (format!("ingester-{number}"), InstanceDesc { tokens, ..InstanceDesc::default() })
        };
        members.iter().map(instance).collect()
    }

    /// Each change is a second, and the ingesters that have tokens from then on.
    fn history_of(changes: &[(u64, &[i64])]) -> OwnershipHistory {
        let mut history = OwnershipHistory::default();
        changes
            .iter()
            .for_each(|(second, members)| history.record_ring(at(*second), &ring_of(members), None));
        history
    }

    fn cloud_at(history: &OwnershipHistory, second: u64) -> Option<StreamCloud> {
        let ingester = |number| IngesterView {
            name: format!("ingester-{number}").into(),
            zone: 0,
            process: ProcessState::Up,
            entry: None,
        };
        let view = RingView { ingesters: (0..5).map(ingester).collect(), ..RingView::default() };
        history.cloud(at(second), &view, CloudMode::Modulo)
    }

    fn new_owners(streams: &[Assignment]) -> Vec<u32> {
        streams.iter().filter(|stream| stream.has_moved).map(|stream| stream.owner).collect()
    }

    #[test]
    fn a_fourth_ingester_takes_a_quarter_on_the_ring_but_modulo_moves_three_quarters() {
        let cloud = cloud_at(&history_of(&[(1, &[0, 1, 2]), (60, &[0, 1, 2, 3])]), 60).unwrap();
        let (on_ring, by_modulo) = (new_owners(&cloud.on_ring), new_owners(&cloud.by_modulo));
        assert_eq!((cloud.on_ring.len(), cloud.has_changed), (60, true));
        assert!((7..=23).contains(&on_ring.len()) && on_ring.iter().all(|owner| *owner == 3), "{on_ring:?}");
        assert!((37..=53).contains(&by_modulo.len()), "{by_modulo:?}");
    }

    #[test]
    fn a_leave_moves_only_the_streams_of_the_leaver() {
        let history = history_of(&[(1, &[0, 1, 2, 3]), (3, &[0, 2, 3])]);
        let [before, after] = [2, 3].map(|second| cloud_at(&history, second).unwrap().on_ring);
        assert!(before.iter().zip(&after).all(|(old, new)| new.has_moved == (old.owner == 1)));
        assert!(!new_owners(&after).is_empty());
    }

    #[test]
    fn the_owner_on_the_ring_is_the_one_that_dskit_finds() {
        let ring = Ring::new(&ring_of(&[0, 1, 2]), RingConfig::default());
        for stream in cloud_at(&history_of(&[(1, &[0, 1, 2])]), 1).unwrap().on_ring {
            assert_eq!(stream.owner, ring.topology().owners()[ring.topology().search(stream.key)]);
        }
    }

    #[test]
    fn the_start_up_is_no_change_and_a_scaling_step_is_one() {
        let history = history_of(&[(1, &[0]), (2, &[0, 1, 2]), (60, &[0, 1, 2, 3]), (75, &[0, 1, 2, 3, 4])]);
        assert_eq!(cloud_at(&history, 0), None);
        assert!(!cloud_at(&history, 59).unwrap().has_changed);
        let at_once = history_of(&[(1, &[0, 1, 2]), (60, &[0, 1, 2, 3, 4])]);
        assert_eq!(cloud_at(&history, 75), cloud_at(&at_once, 75));
    }

    #[test]
    fn a_command_begins_another_step_and_truncating_forgets_it() {
        let mut history = history_of(&[(1, &[0, 1, 2])]);
        history.record_ring(at(12), &ring_of(&[0, 1, 2, 3]), Some(at(10)));
        assert!(cloud_at(&history, 12).unwrap().has_changed);
        history.truncate(at(9));
        assert!(!cloud_at(&history, 12).unwrap().has_changed);
    }
}
