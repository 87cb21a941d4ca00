//! Keeps a live verdict from flapping: it gets worse at once, and better only once that has lasted.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use ringside_cluster::traffic::RequestCounts;
use ringside_engine::base::time::WallTime;
use ringside_finding::{Finding, FindingKind};

use crate::rings::{ClusterDiagnosis, Verdict};

/// Bridges the time between two heartbeats, and usually that between two pods of a rollout.
pub const HOLD: Duration = Duration::from_secs(30);
/// The first responses arrive one by one, and a verdict on some of them isn't worth keeping.
const WARM_UP: Duration = Duration::from_secs(10);
/// So do those of each later round, and each of them can change the headline.
const REWORDING_DELAY: Duration = Duration::from_secs(2);

/// More is worse, and the first field counts most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Gravity {
    verdict: Reverse<Verdict>,
    is_about_flushes: bool,
    failing_request_kinds: usize,
}

#[derive(Debug)]
struct Sighting {
    diagnosis: ClusterDiagnosis,
    last_at: WallTime,
    reworded_at: Option<WallTime>,
}

#[derive(Debug, Default)]
pub struct SteadyVerdict {
    started_at: Option<WallTime>,
    recent: BTreeMap<Gravity, Sighting>,
}

impl SteadyVerdict {
    /// Returns the diagnosis to show.
    pub fn update(
        &mut self,
        latest: ClusterDiagnosis,
        requests: [RequestCounts; 2],
        now: WallTime,
    ) -> ClusterDiagnosis {
        let is_within = |at: WallTime, limit| now.since(at).is_some_and(|age| age < limit);
        self.recent.retain(|_, sighting| is_within(sighting.last_at, HOLD));

        let top = latest.findings.first().map(Finding::kind);
        let gravity = Gravity {
            verdict: Reverse(latest.verdict),
            is_about_flushes: top == Some(FindingKind::Flushes),
            failing_request_kinds: requests.iter().filter(|counts| counts.fails()).count(),
        };
        let is_incomplete = is_within(*self.started_at.get_or_insert(now), WARM_UP)
            || matches!(top, None | Some(FindingKind::Uncounted));

        if let Some(known) = self.recent.get_mut(&gravity)
            && known.diagnosis.headline != latest.headline
            && is_within(*known.reworded_at.get_or_insert(now), REWORDING_DELAY)
        {
            known.last_at = now;
        } else if !is_incomplete {
            self.recent
                .insert(gravity, Sighting { diagnosis: latest.clone(), last_at: now, reworded_at: None });
        }

        let worst = self.recent.range(gravity..).next_back();
        worst.map_or(latest, |(_, sighting)| sighting.diagnosis.clone())
    }
}
