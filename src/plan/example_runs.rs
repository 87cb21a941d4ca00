//! Runs to watch that need no simulation beforehand: some ingesters stop, and the simulator shows what that breaks.

use std::time::Duration;

use super::deployment::{Deployed, company};
use crate::base::time::Instant;
use crate::sim::{Command, Options, Scenario, Span, TimedCommand, WorkloadChange};
use crate::simulator::share::Shared;

/// More are slow to watch.
const MOST: usize = 60;
const BEGINS: u64 = 5;

/// The loss of so many ingesters, or zones where they count.
pub(super) fn losing(side: &Deployed, count: usize) -> Option<String> {
    let zones = side.sets().flat_map(|set| &set.zones).map(|zone| format!("zone:{zone}"));
    let pods = side.members().into_iter().map(|member| member.name);
    let lost = if side.is_zoned() { Vec::from_iter(zones) } else { Vec::from_iter(pods) };
    let lost = lost.get(..count).filter(|lost| !lost.is_empty())?;
    let title = if side.is_zoned() { "zones" } else { "ingesters" };
    run(side, format!("Before you merge: losing {title}"), lost, 5)
}

/// The loss of a zone.
pub(super) fn zone(side: &Deployed) -> Option<String> {
    side.is_zoned().then(|| losing(side, 1)).flatten()
}

/// The moment at which the others mark a dead ingester.
pub(super) fn noticed(side: &Deployed, timeout: Duration) -> Option<String> {
    let pod = side.members().pop()?.name;
    run(side, "Before you merge: a dead ingester".into(), &[pod], timeout.as_secs().min(3_600) + 2)
}

fn run(side: &Deployed, title: String, lost: &[String], after: u64) -> Option<String> {
    if side.ingesters() > MOST {
        return None;
    }
    let mut options = Options { settled: true, ..side.options.clone() };
    options.groups.retain(|group| group.target.has_ingester());
    options.groups.extend(company(side));
    options.lifecycler.rings.clear();
    // What was lost stays away.
    options.deployment.restart_backoff = Span::ZERO;
    let clients = WorkloadChange {
        pushes_per_second: Some(5),
        queries_per_second: Some(2),
        ..WorkloadChange::default()
    };
    let step = |at, command| TimedCommand { at: Span::secs(at), command, note: String::new() };
    let kill = |pod: &String| step(BEGINS, Command::Kill { pod: pod.clone(), dark: false });
    let scenario = Scenario {
        name: "before-you-merge".into(),
        title,
        about: String::new(),
        seed: 1,
        until: Span::secs(BEGINS + after + 60),
        options,
        steps: std::iter::once(step(1, Command::Workload(clients))).chain(lost.iter().map(kill)).collect(),
        watch: Vec::new(),
        expect: Vec::new(),
    };
    scenario.options.check().ok()?;
    let at = Instant::START + Duration::from_secs(BEGINS + after);
    Shared { at, ..Shared::new(scenario) }.to_link().ok()
}
