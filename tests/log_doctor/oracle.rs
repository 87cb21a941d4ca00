//! Uses the simulator as an oracle: it knows which faults were injected, while the doctor sees only the logs.
//!
//! Only clusters in which the faults affected a push, a query or readiness are scored. Naming any one of the
//! faults counts as right. Set `RINGSIDE_SEEDS` for more random clusters, and run with `--nocapture` to see
//! the score.

use std::collections::BTreeSet;
use std::env;
use std::net::Ipv4Addr;

use ringside::doctor::finding::Urgency;
use ringside::doctor::logs::catalogue::{Catalogue, LifecycleMark};
use ringside::doctor::logs::{Incident, LogReport};
use ringside::dskit::lifecycle::RingKind;
use ringside::sim::experiment::{ScenarioReport, catalog, swarm};
use ringside::sim::{Command, JournalEvent, MemberlistOptions, Scenario, Simulation, StoreKind};

use crate::read_log;

/// The default number of random clusters; each takes a second or two.
const DEFAULT_SEED_COUNT: u64 = 12;

const MIN_RIGHT_PERCENT: usize = 80;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Score {
    Right,
    /// The doctor sees trouble, but names none of its causes.
    Symptom,
    /// The doctor sees no trouble.
    Wrong,
    /// The logs don't show the fault: each pod only logs lines that it also logs without it.
    NotLogged,
}

/// The number of failed requests, and of times that a pod became unready.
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
    let rings = simulation.pods.iter().filter_map(|pod| pod.process.as_ref()?.view(RingKind::Ingester));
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

/// Whether a command injects no fault.
const fn is_harmless(command: &Command) -> bool {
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

/// The faults that were injected into a cluster. Naming any one of them is right.
#[derive(Default)]
struct Culprits {
    /// Pod names, IP addresses and the names of ring stores.
    names: BTreeSet<String>,
    by_join_list: bool,
    by_loss: bool,
    by_settings: bool,
}

impl Culprits {
    fn are_named_by(&self, incident: &Incident) -> bool {
        let id = incident.id.as_str();
        // A process that never joined runs alone.
        let is_alone = incident.verdict == Urgency::Act && ["A01", "A09"].contains(&id);
        let is_joining = JOIN_ENTRY_IDS.contains(&id) || is_alone;
        let entry = Catalogue::embedded().index_of(id).map(|entry| &Catalogue::embedded().entries[entry]);
        let exits = id == "exit" || entry.is_some_and(|entry| entry.mark == Some(LifecycleMark::Crashed));
        // A title that only names the pod that logged the line doesn't accuse it.
        !incident.names_pod && self.names.iter().any(|name| incident.title.contains(name))
            || (self.by_join_list || self.by_settings) && is_joining
            || self.by_loss && PACKET_LOSS_IDS.contains(&id)
            || self.by_settings && (id == "few" || exits)
    }
}

fn find_culprits(scenario: &Scenario, simulation: &Simulation, by_settings: bool) -> Culprits {
    let mut culprits = Culprits { by_settings, ..Culprits::default() };
    let names = &mut culprits.names;
    let mut add_pods = |name: &str| {
        let chosen = simulation.pods.iter().filter(|pod| match name.split_once(':') {
            Some(("zone", zone)) => *pod.zone == *zone,
            Some(("group", group)) => pod.name.starts_with(group),
            _ => *pod.name == *name,
        });
        names.extend(chosen.flat_map(|pod| {
            [pod.name.to_string(), Ipv4Addr::from(simulation.world.hosts[pod.index as usize].ip).to_string()]
        }));
    };
    let mut stores = Vec::new();
    for timed in &scenario.steps {
        match &timed.command {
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
            Command::Dns { .. } => culprits.by_join_list = true,
            Command::Loss { .. } => culprits.by_loss = true,
            _ => {}
        }
    }
    // With such an entry in its join list, a process never joins.
    let lacks_port = |member: &String| member.starts_with("dns") && !member.contains(':');
    culprits.by_join_list |= scenario.options.memberlist.join_members.iter().any(lacks_port);
    culprits.names.extend(stores.into_iter().map(str::to_owned));
    culprits
}

fn score(log_report: &LogReport, culprits: &Culprits) -> Score {
    match log_report.verdict {
        _ if log_report.incidents.first().is_some_and(|first| culprits.are_named_by(first)) => Score::Right,
        Urgency::Unknown | Urgency::NothingFound => Score::Wrong,
        _ => Score::Symptom,
    }
}

/// The pods that the report says have stopped, although their first process is still running.
fn falsely_reported_dead<'s>(log_report: &LogReport, simulation: &'s Simulation) -> Vec<&'s str> {
    let lost = log_report.incidents.iter().filter(|incident| incident.id == "lost");
    let titles: String = lost.map(|incident| incident.title.as_str()).collect();
    let alive = simulation.pods.iter().filter(|pod| pod.epoch == 1 && pod.is_up() && !pod.paused);
    let is_reported_dead =
        |name: &&str| ["", "("].iter().any(|gap| titles.contains(&format!("{name} {gap}stopped without")));
    alive.map(|pod| &*pod.name).filter(is_reported_dead).collect()
}

/// Runs and scores a scenario, up to the final repair if it has one. `None` if the faults had no effect.
fn run_and_score(mut scenario: Scenario, ends_with_repair: bool) -> Option<(Score, String)> {
    scenario.options.journal = usize::MAX;
    scenario.expect.clear();
    if ends_with_repair && let Some(repair) = scenario.steps.last().map(|step| step.at) {
        scenario.steps.retain(|step| step.at < repair);
        scenario.until = repair;
    }
    let report = ScenarioReport::run(&scenario).ok()?;
    let mut baseline = scenario.clone();
    baseline.steps.retain(|step| is_harmless(&step.command));
    let has_no_faults = baseline.steps.len() == scenario.steps.len();
    let baseline_report = ScenarioReport::run(&baseline).ok()?;
    let (before, after) = (impact(&baseline_report.simulation), impact(&report.simulation));
    // A cluster without faults only counts if it is a built-in scenario about a mistake in the settings.
    let matters = if has_no_faults {
        !ends_with_repair && after.0 > 0
    } else {
        after.0 > before.0 || after.1 > before.1
    };
    if !matters {
        return None;
    }
    let log_report = read_log(&combined_log(&report.simulation));
    // In a random cluster, a quiet pod that is cut off may look just like a dead one.
    let false_deaths = falsely_reported_dead(&log_report, &report.simulation);
    assert!(ends_with_repair || false_deaths.is_empty(), "{}: {}", scenario.name, log_report.headline);
    let by_settings = before.0 > 0 || isolated_count(&baseline_report.simulation) > 1;
    let culprits = find_culprits(&scenario, &report.simulation, by_settings);
    let score = match score(&log_report, &culprits) {
        Score::Right => Score::Right,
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
    let seeds =
        env::var("RINGSIDE_SEEDS").ok().and_then(|seeds| seeds.parse().ok()).unwrap_or(DEFAULT_SEED_COUNT);
    let built_in = catalog::all().map(|scenario| (scenario, false));
    let random = (0..seeds).map(|seed| (swarm::scenario(seed), true));
    let results: Vec<_> = built_in
        .chain(random)
        .filter_map(|(scenario, ends_with_repair)| run_and_score(scenario, ends_with_repair))
        .collect();
    let count = |score: Score| results.iter().filter(|(actual, _)| *actual == score).count();
    let (right, symptom, wrong) = (count(Score::Right), count(Score::Symptom), count(Score::Wrong));
    let scored = right + symptom + wrong;
    for (score, description) in &results {
        if *score != Score::Right {
            println!("{description}");
        }
    }
    println!(
        "{scored} clusters in which it mattered: cause right {right}, symptom only {symptom}, wrong {wrong}; {} more of which \
         no log tells",
        results.len() - scored
    );
    assert!(right * 100 >= scored * MIN_RIGHT_PERCENT, "{right} of {scored}");
}

#[test]
fn a_cluster_without_faults_needs_no_action() {
    let seeds = env::var("RINGSIDE_SEEDS")
        .ok()
        .and_then(|seeds| seeds.parse().ok())
        .unwrap_or(DEFAULT_SEED_COUNT / 2);
    let mut false_alarms = Vec::new();
    for seed in 0..seeds {
        let mut scenario = swarm::scenario(seed);
        scenario.options.journal = usize::MAX;
        let options = &mut scenario.options;
        // Generated join lists may have mistakes, so use the default one.
        options.memberlist.join_members = MemberlistOptions::default().join_members;
        options.memberlist.abort_if_cluster_join_fails = false;
        options.memberlist.abort_if_cluster_fast_join_fails = false;
        let is_plain =
            options.store == StoreKind::Memberlist && options.groups.len() < 2 && options.network.loss == 0;
        scenario.steps.clear();
        let report = ScenarioReport::run(&scenario).unwrap();
        // Some of these clusters can't work, for example if each pod waits for one whose readiness is never
        // probed.
        let all_run = report.simulation.pods.iter().all(|pod| pod.process.is_some());
        if !is_plain || !all_run || impact(&report.simulation).0 > 0 || isolated_count(&report.simulation) > 1
        {
            continue;
        }
        let log_report = read_log(&combined_log(&report.simulation));
        if log_report.verdict == Urgency::Act {
            false_alarms.push(format!("{seed}: {}", log_report.headline));
        }
    }
    assert!(false_alarms.is_empty(), "{}", false_alarms.join("\n"));
}
