//! Only clusters in which the faults affected a push, a query or readiness are scored. Naming any one of the
//! faults counts as correct. Set `RINGSIDE_SEEDS` for more random clusters, and run with `--nocapture` to see
//! the score.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;

use ringside_doctor::logs::catalogue::{Catalogue, LifecycleMark};
use ringside_doctor::logs::{Incident, LogReport};
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::sim::experiment::{catalog, swarm};
use ringside_engine::sim::{Command, JournalEvent, MemberlistOptions, Scenario, Simulation, StoreKind};
use ringside_finding::Urgency;

use crate::{analyze_log, seeds};

/// The default number of random clusters; each takes a second or two.
const DEFAULT_SEED_COUNT: u64 = 12;

const MIN_CORRECT_PERCENT: usize = 80;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Score {
    /// The doctor names one of the injected faults.
    Correct,
    /// The doctor sees trouble, but names none of its causes.
    SymptomOnly,
    /// The doctor sees no trouble.
    Missed,
    /// The logs don't show the fault: each pod only logs kinds of lines that it also logs without the fault.
    NotLogged,
}

/// The number of failed requests, and the number of times that a pod became unready.
fn impact(simulation: &Simulation) -> (u64, usize) {
    let tally = simulation.world.ledger.tally;
    let unready = simulation
        .world
        .journal
        .entries()
        .filter(|entry| matches!(entry.what, JournalEvent::Readiness { ready: false, .. }));
    (tally.pushes_failed + tally.queries_failed, unready.count())
}

/// How many processes are alone in their ring.
fn isolated_count(simulation: &Simulation) -> usize {
    let rings = simulation.pods.iter().filter_map(|pod| pod.process.as_ref()?.ring_view(RingKind::Ingester));
    rings.filter(|ring| ring.iter().count() < 2).count()
}

/// All logs in one stream, as `kubectl logs --prefix` prints them.
fn combined_log(simulation: &Simulation) -> String {
    let mut log = String::new();
    for entry in simulation.world.journal.entries() {
        if let (JournalEvent::Log { line, clock }, Some(pod)) = (&entry.what, entry.pod) {
            let pod = &simulation.pods[pod as usize].name;
            log.push_str(&format!("[pod/{pod}/loki] {}\n", line.to_logfmt(*clock)));
        }
    }
    log
}

/// The distinct lines of each pod, without the words that contain digits.
fn line_kinds(simulation: &Simulation) -> BTreeSet<(u32, String)> {
    let entries = simulation.world.journal.entries();
    let lines = entries.filter_map(|entry| match &entry.what {
        JournalEvent::Log { line, clock } => {
            let text = line.to_logfmt(*clock);
            let text = text.split_once("caller=").map_or(text.as_str(), |(_, text)| text);
            let words = text.split(' ').filter(|word| !word.contains(|c: char| c.is_ascii_digit()));
            Some((entry.pod?, words.collect::<Vec<_>>().join(" ")))
        }
        _ => None,
    });
    lines.collect()
}

const fn injects_no_fault(command: &Command) -> bool {
    matches!(
        command,
        Command::Push { .. }
            | Command::Query { .. }
            | Command::Ready { .. }
            | Command::Workload(_)
            | Command::Heal {}
            | Command::Resume { .. }
    )
}

/// Catalogue entries about the join list and DNS.
const JOIN_ENTRY_IDS: [&str; 11] =
    ["A11", "A15", "A16", "A17", "A18", "A19", "A20", "A51", "A52", "A58", "A60"];

/// Causes and entries that name unreachable members, or lost packets.
const PACKET_LOSS_IDS: [&str; 3] = ["lost", "B03", "G51"];

/// The faults that were injected into a cluster. Naming any one of them is correct.
#[derive(Default)]
struct InjectedFaults {
    /// Pod names, IP addresses and the names of ring stores.
    names: BTreeSet<String>,
    has_join_list_fault: bool,
    has_packet_loss: bool,
    has_settings_fault: bool,
}

impl InjectedFaults {
    fn are_named_by(&self, incident: &Incident) -> bool {
        let id = incident.id.as_str();
        // A process that never joined runs alone.
        let is_alone = incident.verdict == Urgency::Act && ["A01", "A09"].contains(&id);
        let is_about_joining = id == "join" || JOIN_ENTRY_IDS.contains(&id) || is_alone;
        let entry = Catalogue::embedded().index_of(id).map(|entry| &Catalogue::embedded().entries[entry]);
        let is_exit = id == "exit" || entry.is_some_and(|entry| entry.mark == Some(LifecycleMark::Crashed));
        // A title that only names the pod that logged the line doesn't identify that pod as the cause.
        !incident.names_pod && self.names.iter().any(|name| incident.title.contains(name))
            || (self.has_join_list_fault || self.has_settings_fault) && is_about_joining
            || self.has_packet_loss && PACKET_LOSS_IDS.contains(&id)
            || self.has_settings_fault && (["few", "time-out"].contains(&id) || is_exit)
    }
}

fn find_injected_faults(
    scenario: &Scenario,
    simulation: &Simulation,
    has_settings_fault: bool,
) -> InjectedFaults {
    let mut faults = InjectedFaults { has_settings_fault, ..InjectedFaults::default() };
    let names = &mut faults.names;
    let mut add_pods = |name: &str| {
        let selected_pods = simulation.pods.iter().filter(|pod| match name.split_once(':') {
            Some(("zone", zone)) => *pod.zone == *zone,
            Some(("group", group)) => pod.name.starts_with(group),
            _ => *pod.name == *name,
        });
        names.extend(selected_pods.flat_map(|pod| {
            [pod.name.to_string(), Ipv4Addr::from(simulation.world.hosts[pod.index as usize].ip).to_string()]
        }));
    };
    let mut stores = Vec::new();
    for step in &scenario.steps {
        match &step.command {
            Command::Kill { pod: name, .. }
            | Command::Terminate { pod: name }
            | Command::Start { pod: name, .. }
            | Command::Pause { pod: name }
            | Command::Clock { pod: name, .. }
            | Command::BlockPort { pod: name, .. }
            | Command::Disk { pod: name, .. }
            | Command::WalReplay { pod: name, .. }
            | Command::Init { pod: name, .. }
            | Command::FinalSleep { pod: name, .. }
            | Command::Forget { id: name, .. }
            | Command::Bind { pod: name, .. } => add_pods(name),
            Command::Cut { from, to } | Command::Clog { from, to, .. } => {
                [from, to].into_iter().for_each(|name| add_pods(name))
            }
            Command::Rollout { group } | Command::Scale { group, .. } => add_pods(&format!("group:{group}")),
            Command::Partition { parts } => parts.iter().flatten().for_each(|name| add_pods(name)),
            Command::Store { .. } => stores.extend(["Consul", "etcd"]),
            Command::Dns { .. } => faults.has_join_list_fault = true,
            Command::Loss { .. } => faults.has_packet_loss = true,
            _ => {}
        }
    }
    // A process never joins if its join list has a DNS entry without a port.
    let lacks_port = |member: &String| member.starts_with("dns") && !member.contains(':');
    faults.has_join_list_fault |= scenario.options.memberlist.join_members.iter().any(lacks_port);
    faults.names.extend(stores.into_iter().map(str::to_owned));
    faults
}

fn score(log_report: &LogReport, faults: &InjectedFaults) -> Score {
    match log_report.verdict {
        _ if log_report.incidents.first().is_some_and(|first| faults.are_named_by(first)) => Score::Correct,
        Urgency::Unknown | Urgency::NothingFound => Score::Missed,
        _ => Score::SymptomOnly,
    }
}

/// The pods that the report says have stopped, although their first process is still running.
fn falsely_reported_dead<'s>(log_report: &LogReport, simulation: &'s Simulation) -> Vec<&'s str> {
    let lost = log_report.incidents.iter().filter(|incident| incident.id == "lost");
    let titles: String = lost.map(|incident| incident.title.as_str()).collect();
    let alive = simulation.pods.iter().filter(|pod| pod.epoch == 1 && pod.is_up() && !pod.paused);
    let is_reported_dead = |name: &&str| {
        ["", "("].iter().any(|separator| titles.contains(&format!("{name} {separator}stopped without")))
    };
    alive.map(|pod| &*pod.name).filter(is_reported_dead).collect()
}

/// Runs and scores a scenario, up to the final repair if it has one. `None` if the faults had no effect.
fn run_and_score(mut scenario: Scenario, ends_with_repair: bool) -> Option<(Score, String)> {
    scenario.options.journal = usize::MAX;
    scenario.expect.clear();
    if ends_with_repair && let Some(repair_at) = scenario.steps.last().map(|step| step.at) {
        scenario.steps.retain(|step| step.at < repair_at);
        scenario.until = repair_at;
    }
    let report = scenario.run().ok()?;
    let mut baseline = scenario.clone();
    baseline.steps.retain(|step| injects_no_fault(&step.command));
    let has_no_faults = baseline.steps.len() == scenario.steps.len();
    let baseline_report = baseline.run().ok()?;
    let (baseline_impact, faulty_impact) = (impact(&baseline_report.simulation), impact(&report.simulation));
    // A cluster without faults only counts if it is a built-in scenario about a mistake in the settings.
    let had_effect = if has_no_faults {
        !ends_with_repair && faulty_impact.0 > 0
    } else {
        faulty_impact.0 > baseline_impact.0 || faulty_impact.1 > baseline_impact.1
    };
    if !had_effect {
        return None;
    }
    let log_report = analyze_log(&combined_log(&report.simulation));
    // In a random cluster, a quiet pod that is cut off may look just like a dead one.
    let false_deaths = falsely_reported_dead(&log_report, &report.simulation);
    assert!(ends_with_repair || false_deaths.is_empty(), "{}: {}", scenario.name, log_report.headline);
    let has_settings_fault = baseline_impact.0 > 0 || isolated_count(&baseline_report.simulation) > 1;
    let faults = find_injected_faults(&scenario, &report.simulation, has_settings_fault);
    let score = match score(&log_report, &faults) {
        Score::Correct => Score::Correct,
        _ if !has_no_faults
            && line_kinds(&report.simulation).is_subset(&line_kinds(&baseline_report.simulation)) =>
        {
            Score::NotLogged
        }
        other => other,
    };
    let steps: Vec<_> =
        scenario.steps.iter().map(|step| format!("{:?} {:?}", step.at.0, step.command)).collect();
    Some((
        score,
        format!(
            "{score:?}: {}: {:?}: {}\n    {}",
            scenario.name,
            log_report.verdict,
            log_report.headline,
            steps.join("; ")
        ),
    ))
}

#[test]
fn the_cause_of_user_visible_failures_is_named() {
    let built_in = catalog::all().map(|scenario| (scenario, false));
    let random = ringside_testing::sweep::seeds(DEFAULT_SEED_COUNT / 4, DEFAULT_SEED_COUNT)
        .map(|seed| (swarm::generate_scenario(seed), true));
    let results: Vec<_> = built_in
        .chain(random)
        .filter_map(|(scenario, ends_with_repair)| run_and_score(scenario, ends_with_repair))
        .collect();
    let count = |score: Score| results.iter().filter(|(actual, _)| *actual == score).count();
    let (right, symptom, wrong) = (count(Score::Correct), count(Score::SymptomOnly), count(Score::Missed));
    let scored = right + symptom + wrong;
    for (score, description) in &results {
        if *score != Score::Correct {
            println!("{description}");
        }
    }
    println!(
        "{scored} clusters in which it mattered: cause right {right}, symptom only {symptom}, wrong {wrong}; {} more of which \
         no log tells",
        results.len() - scored
    );
    assert!(right * 100 >= scored * MIN_CORRECT_PERCENT, "{right} of {scored}");
}

#[test]
fn a_cluster_without_faults_needs_no_action() {
    let mut false_alarms = Vec::new();
    for seed in seeds(DEFAULT_SEED_COUNT / 2) {
        let mut scenario = swarm::generate_scenario(seed);
        scenario.options.journal = usize::MAX;
        let options = &mut scenario.options;
        // Generated join lists may have mistakes, so use the default one.
        options.memberlist.join_members = MemberlistOptions::default().join_members;
        options.memberlist.abort_if_cluster_join_fails = false;
        options.memberlist.abort_if_cluster_fast_join_fails = false;
        let is_simple_cluster =
            options.store == StoreKind::Memberlist && options.groups.len() < 2 && options.network.loss == 0;
        scenario.steps.clear();
        let report = scenario.run().unwrap();
        // Some of these clusters can't work, for example if each pod waits for one whose readiness is never
        // probed.
        let are_all_running = report.simulation.pods.iter().all(|pod| pod.process.is_some());
        if !is_simple_cluster
            || !are_all_running
            || impact(&report.simulation).0 > 0
            || isolated_count(&report.simulation) > 1
        {
            continue;
        }
        let log_report = analyze_log(&combined_log(&report.simulation));
        if log_report.verdict == Urgency::Act {
            false_alarms.push(format!("{seed}: {}", log_report.headline));
        }
    }
    assert!(false_alarms.is_empty(), "{}", false_alarms.join("\n"));
}
