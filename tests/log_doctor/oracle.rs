//! The simulator as an oracle: it knows what was done to a cluster, and the doctor has only its logs.
//!
//! Counted are clusters in which that changed a push, a query or readiness. Naming any of what was done is right. Set
//! `RINGSIDE_SEEDS` for more random clusters, and run with `--nocapture` to see the score.

use std::collections::BTreeSet;
use std::env;
use std::net::Ipv4Addr;

use ringside::doctor::logs::catalogue::{Catalogue, Mark};
use ringside::doctor::logs::{Incident, Reading, Verdict};
use ringside::dskit::lifecycle::RingKind;
use ringside::sim::experiment::{Report, catalog, swarm};
use ringside::sim::{Command, JournalEvent, MemberlistOptions, Scenario, Simulation, StoreKind};

use crate::read;

/// Random clusters by default; each takes a second or two.
const SEEDS: u64 = 12;

/// At least so many of a hundred causes have to be named.
const FLOOR: usize = 80;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Score {
    Right,
    /// Trouble is seen, and none of its causes named.
    Symptom,
    /// Nothing is seen.
    Wrong,
    /// The logs don't show it: each pod logs what it also logs if nothing is done.
    NotLogged,
}

/// What users and the orchestrator met.
fn harm(simulation: &Simulation) -> (u64, usize) {
    let tally = simulation.world.ledger.tally;
    let unready = simulation
        .world
        .journal
        .entries()
        .filter(|entry| matches!(entry.what, JournalEvent::Readiness { ready: false, .. }));
    (tally.pushes_failed + tally.queries_failed, unready.count())
}

/// How many processes are alone in their ring.
fn alone(simulation: &Simulation) -> usize {
    let rings = simulation.pods.iter().filter_map(|pod| pod.process.as_ref()?.view(RingKind::Ingester));
    rings.filter(|ring| ring.iter().count() < 2).count()
}

/// All logs in one stream, as `kubectl logs --prefix` has them.
fn logs(simulation: &Simulation) -> String {
    let mut log = String::new();
    for entry in simulation.world.journal.entries() {
        if let (JournalEvent::Log { line, clock }, Some(pod)) = (&entry.what, entry.pod) {
            let pod = &simulation.pods[pod as usize].name;
            log.push_str(&format!("[pod/{pod}/loki] {}\n", line.logfmt(*clock)));
        }
    }
    log
}

/// What each pod logs, without what differs from line to line.
fn kinds(simulation: &Simulation) -> BTreeSet<(u32, String)> {
    let entries = simulation.world.journal.entries();
    let lines = entries.filter_map(|entry| match &entry.what {
        JournalEvent::Log { line, clock } => {
            let text = line.logfmt(*clock);
            let text = text.split_once("caller=").map_or(text.as_str(), |(_, text)| text);
            let words = text.split(' ').filter(|word| !word.contains(|c: char| c.is_ascii_digit()));
            Some((entry.pod?, words.collect::<Vec<_>>().join(" ")))
        }
        _ => None,
    });
    lines.collect()
}

/// What only asks a cluster, and does nothing to it.
const fn is_question(command: &Command) -> bool {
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

/// Entries about the join list and DNS.
const JOINING: [&str; 11] = ["A11", "A15", "A16", "A17", "A18", "A19", "A20", "A51", "A52", "A58", "A60"];

/// Causes and entries that name members that can't be heard, or lost packets.
const UNHEARD: [&str; 3] = ["lost", "B03", "G51"];

/// What was done to a cluster. Naming any of it is right.
#[derive(Default)]
struct Culprits {
    /// Pods, addresses and programs.
    names: BTreeSet<String>,
    by_join_list: bool,
    by_loss: bool,
    by_settings: bool,
}

impl Culprits {
    fn are_named(&self, first: &Incident) -> bool {
        let id = first.id.as_str();
        // A process that never joined runs alone.
        let is_alone = first.verdict == Verdict::Act && ["A01", "A09"].contains(&id);
        let is_joining = JOINING.contains(&id) || is_alone;
        let entry = Catalogue::embedded().index(id).map(|entry| &Catalogue::embedded().entries[entry]);
        let exits = id == "exit" || entry.is_some_and(|entry| entry.mark == Some(Mark::Crashed));
        // The pod that only logged it is not accused.
        !first.names_pod && self.names.iter().any(|name| first.title.contains(name))
            || (self.by_join_list || self.by_settings) && is_joining
            || self.by_loss && UNHEARD.contains(&id)
            || self.by_settings && (id == "few" || exits)
    }
}

fn culprits(scenario: &Scenario, simulation: &Simulation, by_settings: bool) -> Culprits {
    let mut culprits = Culprits { by_settings, ..Culprits::default() };
    let names = &mut culprits.names;
    let mut pod = |name: &str| {
        let chosen = simulation.pods.iter().filter(|pod| match name.split_once(':') {
            Some(("zone", zone)) => *pod.zone == *zone,
            Some(("group", group)) => pod.name.starts_with(group),
            _ => *pod.name == *name,
        });
        names.extend(chosen.flat_map(|pod| {
            [pod.name.to_string(), Ipv4Addr::from(simulation.world.hosts[pod.index as usize].ip).to_string()]
        }));
    };
    let mut programs = Vec::new();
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
            | Command::Bind { pod: name, .. } => pod(name),
            Command::Cut { from, to } | Command::Clog { from, to, .. } => {
                [from, to].into_iter().for_each(|name| pod(name))
            }
            Command::Rollout { group } | Command::Scale { group, .. } => pod(&format!("group:{group}")),
            Command::Partition { parts } => parts.iter().flatten().for_each(|name| pod(name)),
            Command::Store { .. } => programs.extend(["Consul", "etcd"]),
            Command::Dns { .. } => culprits.by_join_list = true,
            Command::Loss { .. } => culprits.by_loss = true,
            _ => {}
        }
    }
    // A process that needs such a member never joins.
    let lacks_port = |member: &String| member.starts_with("dns") && !member.contains(':');
    culprits.by_join_list |= scenario.options.memberlist.join_members.iter().any(lacks_port);
    culprits.names.extend(programs.into_iter().map(str::to_owned));
    culprits
}

fn score(reading: &Reading, culprits: &Culprits) -> Score {
    match reading.verdict {
        _ if reading.incidents.first().is_some_and(|first| culprits.are_named(first)) => Score::Right,
        Verdict::Unknown | Verdict::NothingFound => Score::Wrong,
        _ => Score::Symptom,
    }
}

/// The pods that are said to have stopped, although their first process still runs.
fn buried_alive<'s>(reading: &Reading, simulation: &'s Simulation) -> Vec<&'s str> {
    let lost = reading.incidents.iter().filter(|incident| incident.id == "lost");
    let told = String::from_iter(lost.map(|incident| incident.title.as_str()));
    let alive = simulation.pods.iter().filter(|pod| pod.epoch == 1 && pod.is_up() && !pod.paused);
    let is_buried =
        |name: &&str| ["", "("].iter().any(|gap| told.contains(&format!("{name} {gap}stopped without")));
    alive.map(|pod| &*pod.name).filter(is_buried).collect()
}

/// Runs a scenario up to the repair at its end, if it has one. `None` if nothing came of what was done.
fn examine(mut scenario: Scenario, is_repaired: bool) -> Option<(Score, String)> {
    scenario.options.journal = usize::MAX;
    scenario.expect.clear();
    if is_repaired && let Some(repair) = scenario.steps.last().map(|step| step.at) {
        scenario.steps.retain(|step| step.at < repair);
        scenario.until = repair;
    }
    let report = Report::of(&scenario).ok()?;
    let mut quiet = scenario.clone();
    quiet.steps.retain(|step| is_question(&step.command));
    let nothing_done = quiet.steps.len() == scenario.steps.len();
    let quiet_report = Report::of(&quiet).ok()?;
    let (before, after) = (harm(&quiet_report.simulation), harm(&report.simulation));
    // Of clusters to which nothing is done, only those count that were made to show a mistake in their settings.
    let matters = match nothing_done {
        true => !is_repaired && after.0 > 0,
        false => after.0 > before.0 || after.1 > before.1,
    };
    if !matters {
        return None;
    }
    let reading = read(&logs(&report.simulation));
    // In a drawn cluster, a quiet pod that is cut off may look just like a dead one.
    let buried = buried_alive(&reading, &report.simulation);
    assert!(is_repaired || buried.is_empty(), "{}: {}", scenario.name, reading.headline);
    let by_settings = before.0 > 0 || alone(&quiet_report.simulation) > 1;
    let culprits = culprits(&scenario, &report.simulation, by_settings);
    let score = match score(&reading, &culprits) {
        Score::Right => Score::Right,
        _ if !nothing_done && kinds(&report.simulation).is_subset(&kinds(&quiet_report.simulation)) => {
            Score::NotLogged
        }
        other => other,
    };
    let done =
        Vec::from_iter(scenario.steps.iter().map(|step| format!("{:?} {:?}", step.at.0, step.command)));
    Some((
        score,
        format!(
            "{score:?}: {}: {:?}: {}\n    {}",
            scenario.name,
            reading.verdict,
            reading.headline,
            done.join("; ")
        ),
    ))
}

#[test]
fn the_cause_of_what_users_meet_is_named() {
    let seeds = env::var("RINGSIDE_SEEDS").ok().and_then(|seeds| seeds.parse().ok()).unwrap_or(SEEDS);
    let built_in = catalog::all().map(|scenario| (scenario, false));
    let random = (0..seeds).map(|seed| (swarm::scenario(seed), true));
    let counted =
        Vec::from_iter(built_in.chain(random).filter_map(|(scenario, repaired)| examine(scenario, repaired)));
    let count = |score: Score| counted.iter().filter(|(one, _)| *one == score).count();
    let (right, symptom, wrong) = (count(Score::Right), count(Score::Symptom), count(Score::Wrong));
    let told = right + symptom + wrong;
    for (score, told) in &counted {
        if *score != Score::Right {
            println!("{told}");
        }
    }
    println!(
        "{told} clusters in which it mattered: cause right {right}, symptom only {symptom}, wrong {wrong}; {} more of which \
         no log tells",
        counted.len() - told
    );
    assert!(right * 100 >= told * FLOOR, "{right} of {told}");
}

#[test]
fn a_cluster_to_which_nothing_was_done_needs_no_action() {
    let seeds = env::var("RINGSIDE_SEEDS").ok().and_then(|seeds| seeds.parse().ok()).unwrap_or(SEEDS / 2);
    let mut wrong = Vec::new();
    for seed in 0..seeds {
        let mut scenario = swarm::scenario(seed);
        scenario.options.journal = usize::MAX;
        let options = &mut scenario.options;
        // Join lists with mistakes are no healthy settings.
        options.memberlist.join_members = MemberlistOptions::default().join_members;
        options.memberlist.abort_if_cluster_join_fails = false;
        options.memberlist.abort_if_cluster_fast_join_fails = false;
        let is_plain =
            options.store == StoreKind::Memberlist && options.groups.len() < 2 && options.network.loss == 0;
        scenario.steps.clear();
        let report = Report::of(&scenario).unwrap();
        // Some of these clusters are set up in ways that cannot work, for example if each pod waits for one that is never
        // asked whether it is ready.
        let all_run = report.simulation.pods.iter().all(|pod| pod.process.is_some());
        if !is_plain || !all_run || harm(&report.simulation).0 > 0 || alone(&report.simulation) > 1 {
            continue;
        }
        let reading = read(&logs(&report.simulation));
        if reading.verdict == Verdict::Act {
            wrong.push(format!("{seed}: {}", reading.headline));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
