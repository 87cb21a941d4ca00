use super::{Section, Tone, gossip, instance, timers, wrong_beliefs};
use crate::base::text::plain_plural;
use crate::base::time::age_text;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::{InstanceState, Ring};
use crate::sim::{Pod, Process, ServiceState, Simulation, Span};

/// Everything about a pod and its process. `ring` is needed for its share of the token space. Empty if there is no
/// such pod.
pub fn node(simulation: &Simulation, pod: u32, ring: Option<&Ring>) -> Vec<Section> {
    let Some(pod) = simulation.pods.get(pod as usize) else { return Vec::new() };
    let mut sections = vec![about(pod, simulation)];
    if let Some(process) = pod.process.as_deref() {
        sections.push(own_entry(pod, process, ring, simulation));
        sections.extend(gossip::memberlist(process, simulation));
    }
    sections.push(timers::section(pod, simulation));
    if let Some(process) = pod.process.as_deref() {
        sections.extend(wrong_beliefs::section(pod, process, simulation));
        sections.extend(rings(process));
        sections.push(services(process));
    }
    sections.push(data(pod));
    sections
}

fn about(pod: &Pod, simulation: &Simulation) -> Section {
    let world = &simulation.world;
    let mut section = Section::new("Pod");
    let (state, tone) = match &pod.process {
        None if pod.epoch == 0 => ("not started".into(), Tone::Plain),
        None if world.hosts[pod.index as usize].dark => {
            ("down; nothing answers at its address".into(), Tone::Bad)
        }
        None => ("down; its address refuses connections".into(), Tone::Bad),
        Some(process) => {
            let age = process.age(simulation.now());
            let is_older = age > simulation.now().since(process.began);
            let began = if is_older { "before the run".into() } else { process.began.in_short() };
            let since = format!("{}, since {began}", age_text(age));
            match (pod.paused, process.stop_received) {
                (true, _) => (format!("paused; runs for {since}"), Tone::Bad),
                (_, true) => (format!("stopping; runs for {since}"), Tone::Warn),
                _ => (format!("runs for {since}"), Tone::Good),
            }
        }
    };
    section.fact("Process", state).tone(tone);
    let starts = pod.epoch;
    section.fact("Started", plain_plural(starts as usize, "time")).tone(if starts > 1 {
        Tone::Warn
    } else {
        Tone::Plain
    });
    let orchestrator = if pod.ready { "ready" } else { "not ready" };
    let tone = if pod.ready { Tone::Good } else { Tone::Warn };
    section
        .fact("Readiness", orchestrator)
        .tone(tone)
        .help("What Kubernetes concluded from its last readiness probe. Clients and DNS names go by that.");
    if let Some(process) = pod.process.as_deref() {
        let (tone, answer) = if pod.paused {
            (Tone::Bad, "no answer: the process is paused".to_owned())
        } else {
            let (status, body) = process.copy_ready(world);
            let tone = if status == 200 { Tone::Good } else { Tone::Warn };
            (tone, format!("{status} {}", body.trim_end().replace('\n', " ")))
        };
        section.fact("/ready", answer).tone(tone).help(
            "What /ready would return now. A real request starts min_ready_duration; this display does not.",
        );
    }
    section.fact("Target", pod.target.name());
    section.fact("Group", world.options.groups[pod.group as usize].name.clone());
    section.fact("Zone", if pod.zone.is_empty() { "none" } else { &pod.zone });
    section.fact("Address", std::net::Ipv4Addr::from(world.hosts[pod.index as usize].ip).to_string());
    if pod.foreign {
        section.fact("Cluster", "another cluster on the same network");
    }
    if pod.clock_offset != 0 {
        let by = Span(std::time::Duration::from_nanos(pod.clock_offset.unsigned_abs()));
        let way = if pod.clock_offset > 0 { "ahead" } else { "behind" };
        section.fact("Clock", format!("{by} {way}")).tone(Tone::Warn);
    }
    section
}

/// Its instance in the ingesters' ring, as the process itself sees it.
fn own_entry(pod: &Pod, process: &Process, ring: Option<&Ring>, simulation: &Simulation) -> Section {
    let mut section = Section::new("Its own instance, as it sees it");
    let slot = process.slot(RingKind::Ingester);
    let lifecycler = slot.and_then(|slot| slot.lifecycler.as_ref());
    let Some(lifecycler) = lifecycler else {
        section.sentence("It is not an ingester, so it is not in the ingesters' ring.");
        return section;
    };
    let entry = process.desc(RingKind::Ingester).and_then(|desc| desc.ingesters.get(&pod.name));
    match entry {
        None => {
            let why =
                if lifecycler.is_running() { "It has not registered yet." } else { "It has not joined yet." };
            section.sentence(why).tone(Tone::Warn);
        }
        Some(entry) if entry.state == InstanceState::Left => {
            section.sentence("It has left the ring. Only a tombstone remains, which readers do not see.");
        }
        Some(entry) => {
            instance::entry(&mut section, entry, process.wall(&simulation.world), process.heartbeat_timeout);
            if let Some((ring, index)) = ring.and_then(|ring| Some((ring, ring.index_of(&pod.name)?))) {
                instance::owns(&mut section, ring, index);
            }
            if lifecycler.is_running() && lifecycler.state() != entry.state {
                let state = lifecycler.state();
                section
                    .sentence(format!("It considers itself {state}; the ring shows {}.", entry.state))
                    .tone(Tone::Warn);
            }
            if lifecycler.is_running() && lifecycler.tokens() != &entry.tokens {
                let (own, there) = (lifecycler.tokens().len(), entry.tokens.len());
                section
                    .sentence(format!(
                        "It thinks it owns {}; the ring shows {there}.",
                        plain_plural(own, "token")
                    ))
                    .tone(Tone::Warn);
            }
        }
    }
    section.fact("Heartbeats", lifecycler.heartbeats().to_string());
    section
}

/// Its instances in other rings.
fn rings(process: &Process) -> Option<Section> {
    let mut section = Section::new("Other rings");
    for slot in process.rings.iter().filter(|slot| slot.kind != RingKind::Ingester) {
        let Some(lifecycler) = &slot.lifecycler else { continue };
        let state = match (lifecycler.is_running(), lifecycler.is_done()) {
            (true, _) => lifecycler.state().to_string(),
            (_, true) => "over".into(),
            _ => "not in the ring yet".into(),
        };
        section.fact(slot.kind.name(), state);
    }
    (!section.rows.is_empty()).then_some(section)
}

fn services(process: &Process) -> Section {
    let mut section = Section::new("Services");
    for running in &process.modules {
        let tone = match running.state {
            ServiceState::Running => Tone::Good,
            ServiceState::Failed => Tone::Bad,
            ServiceState::Terminated => Tone::Plain,
            _ => Tone::Warn,
        };
        section.fact(running.module.name, running.state.name()).tone(tone);
    }
    section
}

fn data(pod: &Pod) -> Section {
    let mut section = Section::new("Data");
    let in_memory = pod.process.as_ref().map_or(0, |process| process.requests.in_memory());
    section
        .fact("In memory", plain_plural(in_memory, "record"))
        .help("One record is one stream of one push. The next flush writes it to the object store.");
    section
        .fact("In its write-ahead log", format!("{} to be replayed", plain_plural(pod.in_wal(), "record")));
    for (kind, tokens) in &pod.tokens {
        section.fact(format!("{} tokens file", kind.name()), plain_plural(tokens.len(), "token"));
    }
    if pod.disk_full {
        section.fact("Disk", "full: it cannot write its WAL or tokens").tone(Tone::Bad);
    }
    section
}
