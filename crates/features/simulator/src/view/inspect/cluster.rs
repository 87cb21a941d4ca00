//! The inspector's sections for the whole cluster and for a zone.

use std::borrow::Cow;

use ringside_draw::pods::unit::Unit;
use ringside_draw::snapshot::ProcessState;
use ringside_engine::base::text::format_bytes;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::sim::{GoDuration, ObjectStoreFault, Pod, Simulation};

use super::{InspectorSection, RowTone, format_counts, pod_name};
use crate::Sample;
use crate::setup::settings::millionths_as_percent;
use crate::view::snapshot::process_state;

const MAX_ROWS: usize = 10;
/// The number of samples that rates are averaged over.
const RATE_SAMPLES: usize = 10;

/// The inspector's sections for the whole cluster. `samples` are the run's measurements so far, oldest first.
pub fn inspect_cluster(simulation: &Simulation, samples: &[Sample]) -> Vec<InspectorSection> {
    let now = simulation.now().nanos();
    let past_samples = &samples[..samples.partition_point(|sample| sample.at_nanos <= now)];
    vec![
        overview_section(simulation, past_samples),
        faults_section(simulation),
        traffic_section(simulation, past_samples),
    ]
}

/// The inspector's section that lists a zone's pods; empty if there is no such zone.
pub fn inspect_zone(simulation: &Simulation, zone: u16) -> Vec<InspectorSection> {
    if usize::from(zone) >= simulation.world.zones.len() {
        return Vec::new();
    }
    let pods: Vec<_> = simulation.pods.iter().filter(|pod| pod.zone_number == zone).collect();
    let mut section = InspectorSection::new("Zone");
    section.add_row(format!("{}s", Unit::of(simulation).title()), pods.len().to_string());
    let ready_count = pods.iter().filter(|pod| pod.ready).count();
    section.add_row("Ready", format!("{ready_count} of {}", pods.len()));
    let pod_row = |pod: &&Pod| {
        let state = process_state(pod);
        (Cow::from(pod.name.to_string()), state.name().to_owned(), process_tone(state))
    };
    section.add_rows(pods.iter().map(pod_row), MAX_ROWS);
    vec![section]
}

const fn process_tone(process: ProcessState) -> RowTone {
    match process {
        ProcessState::Up => RowTone::Good,
        ProcessState::Waiting | ProcessState::Unknown => RowTone::Warn,
        ProcessState::Paused | ProcessState::Down => RowTone::Bad,
    }
}

fn overview_section(simulation: &Simulation, samples: &[Sample]) -> InspectorSection {
    let mut section = InspectorSection::new("Cluster");
    let pods = || simulation.pods.iter().filter(|pod| !pod.foreign);
    let count_in = |state: ProcessState| pods().filter(|pod| process_state(pod) == state).count();
    let states = [ProcessState::Up, ProcessState::Paused, ProcessState::Down, ProcessState::Waiting];
    let tone = pods().map(|pod| process_tone(process_state(pod))).max().unwrap_or_default();
    section
        .add_row("Processes", format_counts(states.map(|state| (state.name(), count_in(state)))))
        .set_tone(tone);
    let ready_count = pods().filter(|pod| pod.ready).count();
    section.add_row("Ready", format!("{ready_count} of {}", pods().count())).set_help(
        match Unit::of(simulation) {
            Unit::Pod => "Pods that Kubernetes considers ready. Clients, and DNS names that list only ready pods, go by that.",
            Unit::Container => "Containers whose last check of /ready succeeded.",
        }
    );
    let lifecyclers =
        pods().filter_map(|pod| pod.process.as_ref()?.ring_slot(RingKind::Ingester)?.lifecycler.as_ref());
    let own_states: Vec<_> = lifecyclers.filter(|own| own.is_running()).map(|own| own.state()).collect();
    let states =
        [InstanceState::Active, InstanceState::Pending, InstanceState::Joining, InstanceState::Leaving];
    let text = format_counts(
        states.map(|state| (state.name(), own_states.iter().filter(|own| **own == state).count())),
    );
    section
        .add_row("Ingesters", if text.is_empty() { "none in the ring".into() } else { text })
        .set_help("The state each instance has for itself.");
    let zone_count = simulation.world.zones.iter().filter(|zone| !zone.is_empty()).count();
    section.add_row("Zones", if zone_count == 0 { "none".into() } else { zone_count.to_string() });
    if let Some(last) = samples.last() {
        let (agreeing, observers) = (last.agreeing, last.observers);
        let at = Instant::from_nanos(last.at_nanos).format_compact();
        section
            .add_row("Correct copies", format!("{agreeing} of {observers}, at {at}"))
            .set_tone(if agreeing == observers { RowTone::Good } else { RowTone::Warn })
            .set_help("Processes whose copy of the ingesters' ring is correct, ignoring heartbeats.");
    }
    section
}

fn faults_section(simulation: &Simulation) -> InspectorSection {
    let mut section = InspectorSection::new("Active faults");
    let world = &simulation.world;
    let describe_pods = |fault_of: fn(&Pod) -> Option<&'static str>| {
        let rows = simulation.pods.iter().filter_map(move |pod| Some((pod, fault_of(pod)?)));
        rows.map(|(pod, fault)| format!("{} {fault}.", pod.name))
    };
    let mut rows: Vec<_> =
        describe_pods(|pod| (!pod.is_up() && pod.epoch > 0).then_some("is down")).collect();
    rows.extend(describe_pods(|pod| (pod.is_up() && pod.paused).then_some("is paused")));
    rows.extend(describe_pods(|pod| pod.disk_full.then_some("has a full disk")));
    rows.extend(describe_pods(|pod| (pod.clock_offset != 0).then_some("has a wrong clock")));
    let slow_pods = simulation.pods.iter().filter(|pod| !simulation.response_delay(pod.index).is_zero());
    rows.extend(slow_pods.map(|pod| format!("{} is slow.", pod.name)));
    if simulation.object_store_fault().is_some_and(|fault| fault != ObjectStoreFault::Nothing) {
        rows.push("The object store fails.".into());
    }
    let network = &world.network;
    if network.is_partitioned() {
        rows.push("The network is partitioned.".into());
    }
    let describe_link =
        |from: u32, to: u32| format!("from {} to {}", pod_name(simulation, from), pod_name(simulation, to));
    rows.extend(
        network.cuts().map(|(from, to)| format!("No traffic gets through {}.", describe_link(from, to))),
    );
    let describe_delay = |(from, to, delay): (u32, u32, _)| {
        format!("Traffic takes {} longer {}.", GoDuration(delay), describe_link(from, to))
    };
    rows.extend(network.link_delays().map(describe_delay));
    let describe_loss = |millionths: u32, packets: &str| {
        format!("{}\u{202f}% of {packets} are lost.", millionths_as_percent(millionths))
    };
    for (from, to, loss) in network.link_losses() {
        rows.push(describe_loss(loss.millionths(), &format!("the packets {}", describe_link(from, to))));
    }
    for host in network.hosts_with_blocked_port() {
        rows.push(format!("The memberlist port of {} is blocked.", pod_name(simulation, host)));
    }
    if network.loss().millionths() > 0 {
        rows.push(describe_loss(network.loss().millionths(), "all packets"));
    }
    if world.dns.is_down() {
        rows.push("DNS is down.".into());
    }
    if world.is_store_down() {
        rows.push("The ring store is down.".into());
    }
    if rows.is_empty() {
        section.add_text_row("No active faults.", RowTone::Good);
    }
    section.add_text_rows(rows, RowTone::Bad, MAX_ROWS);
    section
}

fn traffic_section(simulation: &Simulation, samples: &[Sample]) -> InspectorSection {
    let mut section = InspectorSection::new("Traffic since the start");
    let totals = &simulation.world.ledger.tally;
    for (label, ok, failed) in [
        ("Pushes", totals.pushes_ok, totals.pushes_failed),
        ("Queries", totals.queries_ok, totals.queries_failed),
    ] {
        let text = match ok + failed {
            0 => "none yet".to_owned(),
            _ => format!("{ok} ok, {failed} failed"),
        };
        let tone = match (ok, failed) {
            (0, 0) => RowTone::Plain,
            (_, 0) => RowTone::Good,
            _ => RowTone::Warn,
        };
        section.add_row(label, text).set_tone(tone).set_help("Since the start.");
    }
    let recent = &samples[samples.len().saturating_sub(RATE_SAMPLES + 1)..];
    if let [first, .., last] = recent {
        let seconds = last.at_nanos.saturating_sub(first.at_nanos).max(1) as f64 / 1e9;
        let rate = |total: fn(&Sample) -> u64| total(last).saturating_sub(total(first)) as f64 / seconds;
        let message_rate = rate(|sample| sample.messages.iter().sum());
        let byte_rate = rate(|sample| sample.bytes.iter().sum());
        section
            .add_row(
                "Gossip",
                format!("{message_rate:.1} messages/s, {}/s", format_bytes(byte_rate as usize)),
            )
            .set_help(
                "Sent by all processes together, averaged over the last ten samples (at first one per second).",
            );
    }
    section
}
