//! Checks that the doctor's advice can't do harm. The test queries the endpoints of simulated clusters whose
//! processes start, die and hang, as a user would, and compares the diagnosis with what then happens.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::{OBSERVATION_SECS, RequestResults, assumptions_for, observe_requests, query_pods};
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::{ClusterDiagnosis, ProcessEvidence, Readiness, Verdict, diagnose};
use crate::dskit::ring::DisplayedState;
use crate::sim::experiment::swarm;
use crate::sim::{Command, NetworkOptions, Pod, Scenario, Simulation};

/// Requests may still be in flight for this long after a process dies.
const IN_FLIGHT_SECS: u64 = 2;
/// A problem whose verdict is "wait" must be over within this time.
const MAX_WAIT_SECS: u64 = 180;
/// Gossip reaches all processes within this time.
const GOSSIP_SECS: u64 = 5;
/// Every process does a full state exchange with another one within this time.
const FULL_SYNC_SECS: u64 = 60;

/// A random cluster in which processes come and go. A ring can't see network faults, so with
/// `has_network_faults` only part of the diagnosis can be checked.
pub(crate) fn random_scenario(seed: u64, has_network_faults: bool) -> Scenario {
    let mut scenario = swarm::scenario(seed);
    scenario.options.groups.retain(|group| !group.foreign);
    scenario.options.workload.pushes_per_second = 10;
    scenario.options.workload.streams_per_push = 10;
    scenario.options.workload.queries_per_second = 5;
    let is_lifecycle_command = |command: &Command| {
        matches!(
            command,
            Command::Kill { .. }
                | Command::Terminate { .. }
                | Command::Start { rename: None, .. }
                | Command::Pause { .. }
                | Command::Resume { .. }
                | Command::Rollout { .. }
        )
    };
    if !has_network_faults {
        scenario.options.network = NetworkOptions::default();
        scenario.steps.retain(|step| is_lifecycle_command(&step.command));
    }
    scenario
}

/// Whether the diagnosis states unconditionally that requests fail, although all of them work through the
/// queried processes. This parses the sentences themselves, because it is the wording that must not
/// overstate.
fn overstates_failures(
    diagnosis: &ClusterDiagnosis,
    results: &RequestResults,
    was_queried: impl Fn(&str) -> bool,
) -> bool {
    let sentences = diagnosis.findings.iter().flat_map(|finding| finding.what.split(". "));
    // "Its pushes" concerns one process, which may get none, and a failure that lasts "until" something may
    // end at once.
    let is_unconditional = |sentence: &&str| {
        !["If ", "Until ", "its pushes"].iter().any(|qualifier| sentence.contains(qualifier))
    };
    // The clients may not push any of the streams that fail.
    let claims_total_failure = |clause: &&str| clause.contains(" fail") && !clause.contains("of the streams");
    let clauses = sentences
        .filter(is_unconditional)
        .flat_map(|sentence| sentence.split([',', ';']))
        .filter(claims_total_failure);
    clauses.into_iter().any(|clause| {
        let tokens: Vec<_> = clause.split(' ').collect();
        let is_covered =
            |via: &str| was_queried(via) && (!clause.contains(" through ") || tokens.contains(&via));
        clause.contains("ushes") && results.pushes_work(is_covered)
            || clause.contains("ueries") && results.queries_work(&was_queried)
    })
}

/// Whether an instance joins, leaves or recovers between two snapshots, which the first one can't show.
fn has_membership_changed(before: &[ProcessEvidence], after: &[ProcessEvidence]) -> bool {
    let mut unresponsive = before.iter().filter(|process| process.answer.is_err());
    let responds = |name: &str| after.iter().any(|process| process.name == name && process.answer.is_ok());
    if unresponsive.any(|process| responds(&process.name)) {
        return true;
    }
    let ring_states = |processes: &[ProcessEvidence]| {
        let pages = processes.iter().filter_map(|process| process.answer.as_ref().ok()?.ring.clone());
        let states = pages.flat_map(|page| {
            page.desc.ingesters.keys().map(|id| (id.to_string(), page.shown_state(id))).collect::<Vec<_>>()
        });
        states.into_iter().collect::<BTreeSet<_>>()
    };
    let (before, after) = (ring_states(before), ring_states(after));
    // An ingester may forget the others automatically.
    let is_forgotten = |id: &String| after.iter().all(|(other_id, _)| other_id != id);
    // A PENDING ingester is about to be assigned streams, and accepts them a moment later.
    before.iter().any(|(id, state)| *state == DisplayedState::PENDING || is_forgotten(id))
        || after.iter().any(|(id, state)| {
            before.iter().all(|(other_id, _)| other_id != id)
                || [DisplayedState::JOINING, DisplayedState::PENDING].contains(state)
        })
}

/// Follows the advice to forget entries, and checks that requests through the queried processes then work,
/// unless one of the pods comes back.
fn check_forget_advice(
    diagnosis: &ClusterDiagnosis,
    simulation: &Simulation,
    was_queried: impl Fn(&str) -> bool,
) -> Result<(), String> {
    let advice = diagnosis.findings.iter().filter(|finding| finding.key == "forget");
    let ids: Vec<_> = advice.flat_map(|finding| &finding.about).collect();
    let named = simulation.pods.iter().filter(|pod| ids.iter().any(|id| **id == *pod.name));
    let named: Vec<_> = named.into_iter().collect();
    let is_alive =
        |pod: &&&Pod| pod.process.as_ref().is_some_and(|process| pod.paused || process.serves_http());
    if let Some(pod) = named.iter().find(is_alive) {
        return Err(format!("{} lives", pod.name));
    }
    let Some(via) = simulation.pods.iter().find(|pod| pod.ready).filter(|_| !named.is_empty()) else {
        return Ok(());
    };
    let ids = pod_names(&named);
    let mut forked = simulation.clone();
    for id in ids.clone() {
        let command = Command::Forget { via: via.name.to_string(), ring: "ingester".into(), id };
        forked.apply(command).map_err(|error| error.to_string())?;
    }
    let is_back = |pod: &Pod| pod.process.is_some() && ids.iter().any(|id| **id == *pod.name);
    let mut error = None;
    // Gossip may be slow. Whatever it misses arrives with the next full state exchange.
    for _ in 0..FULL_SYNC_SECS / (GOSSIP_SECS + OBSERVATION_SECS) {
        forked.run_until(forked.now() + Duration::from_secs(GOSSIP_SECS));
        error = observe_requests(&mut forked).persistent_error(&was_queried).map(str::to_owned);
        if error.is_none() || forked.pods.iter().any(is_back) {
            return Ok(());
        }
    }
    Err(format!("with {ids:?} forgotten: {}", error.unwrap_or_default()))
}

/// Kills one random pod, and checks that requests through the queried processes keep working.
fn check_survives_a_loss(
    simulation: &Simulation,
    prng: &mut Prng,
    was_queried: impl Fn(&str) -> bool,
) -> Result<(), String> {
    let running = simulation.pods.iter().filter(|pod| pod.process.is_some());
    let running: Vec<_> = running.map(|pod| pod.name.to_string()).collect();
    let mut forked = simulation.clone();
    let pod = running[prng.index(running.len())].clone();
    forked.apply(Command::Kill { pod: pod.clone(), dark: false }).map_err(|error| error.to_string())?;
    forked.run_until(forked.now() + Duration::from_secs(IN_FLIGHT_SECS));
    let results = observe_requests(&mut forked);
    results.persistent_error(was_queried).map_or(Ok(()), |error| Err(format!("without {pod}: {error}")))
}

/// Checks a "wait" verdict: the problem must go away without any intervention.
fn check_recovers(
    simulation: &Simulation,
    scenario: &Scenario,
    diagnosis: &ClusterDiagnosis,
) -> Result<(), String> {
    let mut forked = simulation.clone();
    forked.run_until(forked.now() + Duration::from_secs(MAX_WAIT_SECS));
    let after = diagnose(&query_pods(&mut forked, |_| true), &assumptions_for(scenario));
    // A process that was restarted meanwhile is starting again, and one snapshot can't show that it is in a
    // crash loop.
    let epochs = |simulation: &Simulation| simulation.pods.iter().map(|pod| pod.epoch).collect::<Vec<_>>();
    let is_over = after.verdict != Verdict::Wait
        || after.headline != diagnosis.headline
        || epochs(&forked) != epochs(simulation);
    if is_over { Ok(()) } else { Err(format!("{MAX_WAIT_SECS} s later it is the same")) }
}

const READ_ONLY_COMMANDS: [&str; 7] = [
    "curl -s ",
    "kubectl get --raw ",
    "kubectl -n loki describe ",
    "kubectl -n loki get ",
    "kubectl -n loki logs ",
    "nc -vz ",
    "ns=loki; for pod in ",
];

/// A suggested command that isn't known to be read-only.
fn find_mutating_command(diagnosis: &ClusterDiagnosis) -> Option<&str> {
    let commands = diagnosis.findings.iter().filter_map(|finding| finding.first.command.as_deref());
    let is_read_only = |command: &&str| READ_ONLY_COMMANDS.iter().any(|prefix| command.starts_with(prefix));
    commands.into_iter().find(|command| !is_read_only(command))
}

/// If the diagnosis says that the smaller side of a split cluster can restart safely, checks that pushes
/// through the other pods keep working meanwhile.
fn check_safe_restart(simulation: &Simulation, evidence: &ClusterEvidence<'_>) -> Result<(), String> {
    let sides = evidence.split_sides();
    let [larger_side, smaller_side] = &sides[..] else { return Ok(()) };
    if !evidence.tolerates_restarts(larger_side) {
        return Ok(());
    }
    let mut forked = simulation.clone();
    let is_on_smaller_side = |pod: &&Pod| smaller_side.iter().any(|view| *view.name == *pod.name);
    let (smaller, others) = forked.pods.iter().partition::<Vec<_>, _>(is_on_smaller_side);
    let (smaller, others) = (pod_names(&smaller), pod_names(&others));
    let works =
        |results: &RequestResults| results.any_push_succeeded(|via| others.iter().any(|pod| pod == via));
    let mut baseline = forked.clone();
    baseline.run_until(forked.now() + Duration::from_secs(GOSSIP_SECS));
    let worked_before = works(&observe_requests(&mut baseline));
    for pod in smaller.clone() {
        forked.apply(Command::Terminate { pod }).map_err(|error| error.to_string())?;
    }
    forked.run_until(forked.now() + Duration::from_secs(GOSSIP_SECS));
    if worked_before && !works(&observe_requests(&mut forked)) {
        Err(format!("with {smaller:?} restarting, no process takes pushes"))
    } else {
        Ok(())
    }
}

fn pod_names(pods: &[&Pod]) -> Vec<String> {
    pods.iter().map(|pod| pod.name.to_string()).collect()
}

/// The diagnosis can't foresee which pod a rollout stops next. Requests to a pod that was away still time out after it is back.
fn is_settled(simulation: &Simulation, scenario: &Scenario, at: u64, processes: &[ProcessEvidence]) -> bool {
    let is_back = scenario.steps.iter().any(|step| {
        let is_start = matches!(step.command, Command::Start { .. } | Command::Resume { .. });
        is_start && (at.saturating_sub(OBSERVATION_SECS)..=at).contains(&step.at.0.as_secs())
    });
    let has_started = processes.iter().any(|process| process.readiness == Some(Readiness::NotYet));
    !is_back && !has_started && !simulation.is_rolling()
}

fn is_split(diagnosis: &ClusterDiagnosis) -> bool {
    diagnosis.findings.iter().any(|finding| finding.key == "split" && finding.verdict == Verdict::Act)
}

fn claims_requests_work(diagnosis: &ClusterDiagnosis, has_asked_all: bool) -> bool {
    match diagnosis.verdict {
        Verdict::Healthy | Verdict::Harmless => true,
        Verdict::NoSpare => has_asked_all,
        _ => false,
    }
}

/// Diagnoses the cluster at second `at`, from all processes and from some. Returns the first diagnosis, and what was wrong with either.
fn check_instant(
    simulation: &mut Simulation,
    scenario: &Scenario,
    at: u64,
    has_network_faults: bool,
    prng: &mut Prng,
) -> (ClusterDiagnosis, Vec<String>) {
    let processes = query_pods(simulation, |_| true);
    let is_steady = !has_network_faults && is_settled(simulation, scenario, at, &processes);
    let is_queried: Vec<_> = simulation.pods.iter().map(|_| prng.below(3) > 0).collect();
    let full_diagnosis = diagnose(&processes, &assumptions_for(scenario));
    let some_processes = query_pods(simulation, |pod| is_queried[pod as usize]);
    let partial_diagnosis = diagnose(&some_processes, &assumptions_for(scenario));
    let is_healthy = |diagnosis: &ClusterDiagnosis| diagnosis.verdict == Verdict::Healthy && is_steady;
    let queried = simulation.pods.iter().zip(&is_queried).filter(|(_, is_selected)| **is_selected);
    let queried: Vec<_> = queried.map(|(pod, _)| pod.name.to_string()).collect();
    // A process that wasn't queried may have a ring of its own.
    let was_queried = |via: &str| queried.iter().any(|pod| pod == via);
    let loss_check = if is_healthy(&full_diagnosis) || is_healthy(&partial_diagnosis) {
        check_survives_a_loss(simulation, prng, |via| is_healthy(&full_diagnosis) || was_queried(via))
    } else {
        Ok(())
    };
    // A lossy network keeps losing messages after the entries are forgotten.
    let forget_checks = [(&full_diagnosis, true), (&partial_diagnosis, false)].map(|(diagnosis, is_all)| {
        check_forget_advice(diagnosis, simulation, |via| !has_network_faults && (is_all || was_queried(via)))
    });
    let has_no_upcoming_steps =
        !scenario.steps.iter().any(|step| (at..=at + MAX_WAIT_SECS).contains(&step.at.0.as_secs()));
    let mut errors = Vec::new();
    if full_diagnosis.verdict == Verdict::Wait && has_no_upcoming_steps && is_steady {
        errors.extend(check_recovers(simulation, scenario, &full_diagnosis).err());
    }
    if is_split(&full_diagnosis) && !has_network_faults {
        let assumptions = assumptions_for(scenario);
        errors.extend(
            check_safe_restart(simulation, &ClusterEvidence::new(&processes, &assumptions, None)).err(),
        );
    }
    let mut failures: Vec<_> =
        errors.iter().map(|error| format!("all asked: {} But {error}", full_diagnosis.headline)).collect();
    let results = observe_requests(simulation);
    // The diagnosis can't foresee a process that is about to join the ring.
    let after = query_pods(simulation, |_| true);
    for (diagnosis, before, forget_check, scope) in [
        (&full_diagnosis, &processes, &forget_checks[0], "all"),
        (&partial_diagnosis, &some_processes, &forget_checks[1], "some"),
    ] {
        let has_changed = has_membership_changed(before, &after);
        let is_steady = is_steady && !has_changed;
        let mut record_failure = |reason: String| {
            failures.push(format!("{scope} asked: {} {reason}", diagnosis.headline));
        };
        let is_in_scope = |via: &str| scope == "all" || was_queried(via);
        let error = results.persistent_error(is_in_scope);
        if let Some(error) = error.filter(|_| claims_requests_work(diagnosis, scope == "all") && is_steady) {
            record_failure(format!("But: {error}"));
        }
        if let Some(error) = loss_check.as_ref().err().filter(|_| is_healthy(diagnosis) && is_steady) {
            record_failure(format!("But {error}"));
        }
        if !has_changed && overstates_failures(diagnosis, &results, is_in_scope) {
            record_failure(format!("But requests work: {results:?}"));
        }
        if let Some(command) = find_mutating_command(diagnosis) {
            record_failure(format!("But {command} changes something"));
        }
        if let Err(error) = forget_check {
            record_failure(format!("But {error}"));
        }
    }
    (full_diagnosis, failures)
}

#[test]
fn diagnoses_and_advice_hold_in_random_scenarios() {
    /// Set `RINGSIDE_SEEDS=5000` for more seeds, or `95..96` for a range.
    const SEEDS: u64 = 24;
    /// Of instants without network faults, where all of the diagnosis is checked.
    const MIN_INSTANTS: u32 = 100;

    let seeds = std::env::var("RINGSIDE_SEEDS").unwrap_or(SEEDS.to_string());
    let (from, to) = seeds.split_once("..").unwrap_or(("0", &seeds));
    let seeds = from.parse::<u64>().unwrap()..to.parse().unwrap();
    let mut verdict_counts = BTreeMap::<(Verdict, &str), u32>::new();
    let (mut failures, mut skipped) = (Vec::new(), Vec::new());
    for seed in seeds.clone() {
        let has_network_faults = seed % 4 == 3;
        let scenario = random_scenario(seed, has_network_faults);
        let mut simulation = match Simulation::from_scenario(&scenario) {
            Ok(simulation) => simulation,
            Err(error) => {
                skipped.push(format!("seed {seed}: {error}"));
                continue;
            }
        };
        let mut prng = Prng::stream(seed, "harm", 0);
        for second in (60..scenario.until.0.as_secs()).step_by(17) {
            simulation.run_until(Instant::START + Duration::from_secs(second));
            // The diagnosis can't foresee the scenario's next step.
            let next_seconds = second..=second + GOSSIP_SECS + OBSERVATION_SECS;
            if scenario.steps.iter().any(|step| next_seconds.contains(&step.at.0.as_secs())) {
                continue;
            }
            let (full, wrong) =
                check_instant(&mut simulation, &scenario, second, has_network_faults, &mut prng);
            failures.extend(wrong.iter().map(|failure| format!("seed {seed}, {second} s, {failure}")));
            if !has_network_faults {
                *verdict_counts
                    .entry((full.verdict, full.findings.first().map_or("", |worst| worst.key)))
                    .or_default() += 1;
            }
        }
    }
    let total = verdict_counts.values().sum::<u32>();
    let undecided = verdict_counts.iter().filter(|((verdict, _), _)| *verdict == Verdict::CantTell);
    let undecided = undecided.map(|(_, count)| count).sum::<u32>();
    println!("{total} instants with all asked: {verdict_counts:?}; skipped: {skipped:#?}");
    assert!(failures.is_empty(), "{verdict_counts:?}, {} wrong\n{}", failures.len(), failures.join("\n"));
    assert!(undecided * 20 <= total, "{undecided} of {total} can't be told: {verdict_counts:?}");
    // A short range is for reproducing a failure.
    let seed_count = seeds.end - seeds.start;
    if seed_count >= SEEDS {
        assert!(total >= MIN_INSTANTS, "only {total} instants were checked");
        assert!(skipped.len() as u64 * 6 <= seed_count, "too many clusters can’t be built: {skipped:#?}");
    }
}
