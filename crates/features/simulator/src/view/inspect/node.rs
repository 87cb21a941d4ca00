//! The inspector's sections for one pod and its process.

use ringside_draw::pods::unit::Unit;
use ringside_engine::base::text::plural_without_separators;
use ringside_engine::base::time::format_age;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::{InstanceState, Ring};
use ringside_engine::sim::{GoDuration, Pod, Process, ServiceState, Simulation};

use super::{InspectorSection, RowTone, gossip, instance, timers, wrong_beliefs};

/// All sections for a pod and its process; empty if the pod doesn't exist. `ring` is needed for the pod's
/// share of the token space.
pub fn inspect_node(simulation: &Simulation, pod: u32, ring: Option<&Ring>) -> Vec<InspectorSection> {
    let Some(pod) = simulation.pods.get(pod as usize) else { return Vec::new() };
    let mut sections = vec![pod_section(pod, simulation)];
    if let Some(process) = pod.process.as_deref() {
        sections.push(own_entry_section(pod, process, ring, simulation));
        sections.extend(gossip::memberlist_section(process, simulation));
    }
    sections.push(timers::timers_section(pod, simulation));
    if let Some(process) = pod.process.as_deref() {
        sections.extend(wrong_beliefs::differences_section(pod, process, simulation));
        sections.extend(other_rings_section(process));
        sections.push(services_section(process));
    }
    sections.push(storage_section(pod));
    sections
}

fn pod_section(pod: &Pod, simulation: &Simulation) -> InspectorSection {
    let world = &simulation.world;
    let unit = Unit::of(simulation);
    let mut section = InspectorSection::new(unit.title());
    let (state, tone) = match &pod.process {
        None if pod.epoch == 0 => ("not started".into(), RowTone::Plain),
        None if world.hosts[pod.index as usize].dark => {
            ("down; nothing answers at its address".into(), RowTone::Bad)
        }
        None => ("down; its address refuses connections".into(), RowTone::Bad),
        Some(process) => {
            let uptime = process.uptime(simulation.now());
            let predates_run = uptime > simulation.now().since(process.began);
            let start_text =
                if predates_run { "before the run".into() } else { process.began.format_compact() };
            let uptime_text = format!("{}, since {start_text}", format_age(uptime));
            match (pod.paused, process.stop_received) {
                (true, _) => (format!("paused; runs for {uptime_text}"), RowTone::Bad),
                (_, true) => (format!("stopping; runs for {uptime_text}"), RowTone::Warn),
                _ => (format!("runs for {uptime_text}"), RowTone::Good),
            }
        }
    };
    section.add_row("Process", state).set_tone(tone);
    let start_count = pod.epoch;
    section
        .add_row("Started", plural_without_separators(start_count as usize, "time"))
        .set_tone(if start_count > 1 { RowTone::Warn } else { RowTone::Plain });
    let readiness = if pod.ready { "ready" } else { "not ready" };
    let tone = if pod.ready { RowTone::Good } else { RowTone::Warn };
    section.add_row("Readiness", readiness).set_tone(tone).set_help(match unit {
        Unit::Pod => {
            "What Kubernetes concluded from its last readiness probe. Clients and DNS names go by that."
        }
        Unit::Container => "The result of the last check of /ready.",
    });
    if let Some(process) = pod.process.as_deref() {
        let (tone, response) = if pod.paused {
            (RowTone::Bad, "no answer: the process is paused".to_owned())
        } else {
            let (status, body) = process.peek_ready(world);
            let tone = if status == 200 { RowTone::Good } else { RowTone::Warn };
            (tone, format!("{status} {}", body.trim_end().replace('\n', " ")))
        };
        section.add_row("/ready", response).set_tone(tone).set_help(
            "What /ready would return now. A real request starts min_ready_duration; this display does not.",
        );
    }
    section.add_row("Target", pod.target.name());
    section.add_row("Group", world.options.groups[pod.group as usize].name.clone());
    section.add_row("Zone", if pod.zone.is_empty() { "none" } else { &pod.zone });
    section.add_row("Address", std::net::Ipv4Addr::from(world.hosts[pod.index as usize].ip).to_string());
    if pod.foreign {
        section.add_row("Cluster", "another cluster on the same network");
    }
    if pod.clock_offset != 0 {
        let offset = GoDuration(std::time::Duration::from_nanos(pod.clock_offset.unsigned_abs()));
        let direction = if pod.clock_offset > 0 { "ahead" } else { "behind" };
        section.add_row("Clock", format!("{offset} {direction}")).set_tone(RowTone::Warn);
    }
    section
}

/// The section on the process's own entry in the ingesters' ring, as the process itself sees it.
fn own_entry_section(
    pod: &Pod,
    process: &Process,
    ring: Option<&Ring>,
    simulation: &Simulation,
) -> InspectorSection {
    let mut section = InspectorSection::new("Its own instance, as it sees it");
    let slot = process.ring_slot(RingKind::Ingester);
    let lifecycler = slot.and_then(|slot| slot.lifecycler.as_ref());
    let Some(lifecycler) = lifecycler else {
        section.add_text_row("It is not an ingester, so it is not in the ingesters' ring.", RowTone::Plain);
        return section;
    };
    let entry = process.ring_desc(RingKind::Ingester).and_then(|desc| desc.ingesters.get(&pod.name));
    match entry {
        None => {
            let reason =
                if lifecycler.is_running() { "It has not registered yet." } else { "It has not joined yet." };
            section.add_text_row(reason, RowTone::Warn);
        }
        Some(entry) if entry.state == InstanceState::Left => {
            section.add_text_row(
                "It has left the ring. Only a tombstone remains, which readers do not see.",
                RowTone::Plain,
            );
        }
        Some(entry) => {
            let now = process.wall_time(&simulation.world);
            instance::add_entry_rows(&mut section, entry, now, process.heartbeat_timeout);
            if let Some((ring, index)) = ring.and_then(|ring| Some((ring, ring.index_of(&pod.name)?))) {
                instance::add_ownership_row(&mut section, ring, index);
            }
            if lifecycler.is_running() && lifecycler.state() != entry.state {
                let text =
                    format!("It considers itself {}; the ring shows {}.", lifecycler.state(), entry.state);
                section.add_text_row(text, RowTone::Warn);
            }
            if lifecycler.is_running() && lifecycler.tokens() != &entry.tokens {
                let tokens = plural_without_separators(lifecycler.tokens().len(), "token");
                let text = format!("It thinks it owns {tokens}; the ring shows {}.", entry.tokens.len());
                section.add_text_row(text, RowTone::Warn);
            }
        }
    }
    section.add_row("Heartbeats", lifecycler.heartbeat_count().to_string());
    section
}

/// The section on the process's instances in other rings.
fn other_rings_section(process: &Process) -> Option<InspectorSection> {
    let mut section = InspectorSection::new("Other rings");
    for slot in process.rings.iter().filter(|slot| slot.kind != RingKind::Ingester) {
        let Some(lifecycler) = &slot.lifecycler else { continue };
        let state = match (lifecycler.is_running(), lifecycler.is_done()) {
            (true, _) => lifecycler.state().to_string(),
            (_, true) => "over".into(),
            _ => "not in the ring yet".into(),
        };
        section.add_row(slot.kind.name(), state);
    }
    (!section.rows.is_empty()).then_some(section)
}

fn services_section(process: &Process) -> InspectorSection {
    let mut section = InspectorSection::new("Services");
    for module_instance in &process.modules {
        let tone = match module_instance.state {
            ServiceState::Running => RowTone::Good,
            ServiceState::Failed => RowTone::Bad,
            ServiceState::Terminated => RowTone::Plain,
            _ => RowTone::Warn,
        };
        section.add_row(module_instance.module.name, module_instance.state.name()).set_tone(tone);
    }
    section
}

/// The section on the log data that the pod holds: in memory, in its WAL, and its tokens files.
fn storage_section(pod: &Pod) -> InspectorSection {
    let mut section = InspectorSection::new("Data");
    let in_memory_count = pod.process.as_ref().map_or(0, |process| process.requests.in_memory_count());
    section
        .add_row("In memory", plural_without_separators(in_memory_count, "record"))
        .set_help("One record is one stream of one push. The next flush writes it to the object store.");
    section.add_row(
        "In its write-ahead log",
        format!("{} to be replayed", plural_without_separators(pod.wal_record_count(), "record")),
    );
    for (kind, tokens) in &pod.tokens {
        section.add_row(
            format!("{} tokens file", kind.name()),
            plural_without_separators(tokens.len(), "token"),
        );
    }
    if pod.disk_full {
        section.add_row("Disk", "full: no room for tokens or more of the WAL").set_tone(RowTone::Bad);
    }
    section
}
