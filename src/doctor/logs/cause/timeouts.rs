//! A heartbeat_timeout shorter than the time between heartbeats: the process sees all entries as UNHEALTHY, even its own.

use super::template::{Cause, called, clock};
use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::analysis::process::host;

/// After a pause, a process also sees its own entry as UNHEALTHY, but only until its next heartbeat.
const LASTS: i64 = 45;

pub(super) fn find(analysis: &Analysis<'_>) -> Option<Cause> {
    let (name, since) = analysis.signs.listed.iter().find_map(|((process, address), listed)| {
        let own = analysis.processes.get(*process as usize)?;
        let lasts = listed.last?.seconds_since(listed.first?) >= LASTS;
        let is_own = own.addresses.iter().any(|known| host(known) == address);
        (lasts && is_own).then(|| (called(analysis, own), listed.first))
    })?;
    let cause = Cause::new("time-out", &[("name", &name), ("since", &clock("since", since))]);
    Some(cause.about([name]).at(since, None).with_lines(analysis, None))
}
