//! Detects a `heartbeat_timeout` that is shorter than the heartbeat period. The process then sees all entries
//! as UNHEALTHY, including its own.

use super::template::{Cause, subject_name, time_phrase};
use crate::doctor::logs::analysis::LogAnalysis;
use crate::doctor::logs::analysis::process::host_of;

/// How long a process must see its own entry as UNHEALTHY. A process that was paused also sees that, but only
/// until its next heartbeat.
const MIN_PERSISTENT_SECS: i64 = 45;

pub(super) fn find_cause(analysis: &LogAnalysis<'_>) -> Option<Cause> {
    let (name, since) =
        analysis.observations.unhealthy_instances.iter().find_map(|((process, address), instance)| {
            let reporter = analysis.processes.get(*process as usize)?;
            let is_persistent =
                instance.last_time?.seconds_since(instance.first_time?) >= MIN_PERSISTENT_SECS;
            let is_own = reporter.addresses.iter().any(|own_address| host_of(own_address) == address);
            (is_persistent && is_own).then(|| (subject_name(analysis, reporter), instance.first_time))
        })?;
    let cause = Cause::new("time-out", &[("name", &name), ("since", &time_phrase("since", since))]);
    Some(cause.with_pods([name]).with_times(since, None).with_evidence(analysis, None))
}
