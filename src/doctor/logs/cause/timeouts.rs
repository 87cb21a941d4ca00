//! Detects a `heartbeat_timeout` that is shorter than the heartbeat period. The process then sees all entries
//! as UNHEALTHY, including its own.

use super::template::{Cause, subject_name, time_phrase};
use crate::doctor::logs::analysis::LogAnalysis;
use crate::doctor::logs::analysis::process::host;

/// After a pause, a process also sees its own entry as UNHEALTHY, but only until its next heartbeat.
const MIN_PERSISTENT_SECS: i64 = 45;

pub(super) fn find(analysis: &LogAnalysis<'_>) -> Option<Cause> {
    let (name, since) = analysis.signs.unhealthy.iter().find_map(|((process, address), listed)| {
        let reporter = analysis.processes.get(*process as usize)?;
        let is_persistent = listed.last?.seconds_since(listed.first?) >= MIN_PERSISTENT_SECS;
        let is_own = reporter.addresses.iter().any(|own_address| host(own_address) == address);
        (is_persistent && is_own).then(|| (subject_name(analysis, reporter), listed.first))
    })?;
    let cause = Cause::new("time-out", &[("name", &name), ("since", &time_phrase("since", since))]);
    Some(cause.with_pods([name]).with_times(since, None).with_evidence(analysis, None))
}
