//! Decides which logged errors a healthy ring ends. Rings and log lines are ordered by their own times. Only lines
//! without a time go by when they were added.

use std::collections::BTreeSet;

use ringside_finding::Verdict;

use super::earlier_ring::EarlierRing;
use super::recent_logs::unix_secs;
use crate::logs::catalogue::Catalogue;
use crate::logs::{CauseKind, ConfigClue, Incident, LogReport, LogTime};
use crate::role;
use crate::runbook::Runbook;

/// All rings are the same, and have enough ingesters, which are all ACTIVE.
pub(crate) struct WholeRing {
    /// It ends the errors that were logged up to this time, in Unix seconds.
    pub(crate) since: i64,
    pub(crate) earlier: Option<EarlierRing>,
    pub(crate) later_logs: BTreeSet<String>,
    /// The pods that are known to share it.
    pub(crate) members: BTreeSet<String>,
}

impl WholeRing {
    /// A ring can't refute other errors, such as a rate limit.
    pub(crate) fn ends(&self, incident: &Incident) -> bool {
        if self.earlier.is_some() {
            let is_older = match incident.last {
                Some(last) => unix_secs(last) <= self.since,
                None => incident.evidence.iter().all(|line| !self.later_logs.contains(&line.file)),
            };
            return is_older && is_about_missing_ingesters(incident);
        }
        // A pod that has a ring of its own goes on failing, however healthy this one is.
        let is_shared = |pod: &String| !role::is_loki_pod_name(pod) || self.members.contains(pod);
        is_about_quorum(incident)
            && incident.last.is_some_and(|last| unix_secs(last) <= self.since)
            && incident.pods.iter().all(is_shared)
    }

    /// `None` if the log stands as it is.
    pub(crate) fn without_ended_failures(&self, log: &LogReport) -> Option<LogReport> {
        let (ended, open): (Vec<_>, Vec<_>) = log.incidents.iter().partition(|incident| self.ends(incident));
        // The failed requests of another urgent error are still unexplained.
        if ended.is_empty() || open.iter().any(|incident| incident.verdict() == Verdict::Act) {
            return None;
        }
        let is_later = |time: LogTime| unix_secs(time) > self.since;
        let failing = log.failing.iter().filter(|failure| failure.last.is_some_and(is_later));
        Some(LogReport { failing: failing.cloned().collect(), ..log.clone() })
    }
}

/// Whether the incident's own message, or every reason that it gives, has such a runbook.
fn has_runbook(incident: &Incident, predicate: fn(&Runbook) -> bool) -> bool {
    let catalogue = Catalogue::embedded();
    let matches = |id: &str| {
        catalogue.index_of(id).and_then(|entry| catalogue.runbook_of(entry)).is_some_and(predicate)
    };
    matches(&incident.id) || !incident.reasons.is_empty() && incident.reasons.iter().all(|it| matches(&it.id))
}

/// Whether ingesters that are down would explain the incident.
fn is_about_missing_ingesters(incident: &Incident) -> bool {
    matches!(CauseKind::of(incident), Some(CauseKind::Lost | CauseKind::TooFew))
        || has_runbook(incident, Runbook::is_about_missing_ingesters)
}

/// Whether the incident says that a ring had ingesters, but too few healthy ones.
pub(crate) fn is_about_quorum(incident: &Incident) -> bool {
    CauseKind::of(incident) == Some(CauseKind::TooFew) && incident.clue != Some(ConfigClue::EmptyRing)
        || has_runbook(incident, Runbook::is_about_quorum)
}
