//! Checks that the doctor's advice can't do harm. The test queries the endpoints of simulated clusters whose
//! processes start, die and hang, as a user would, and compares the diagnosis with what then happens.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::experiment::swarm;
use ringside_engine::sim::{Command, NetworkOptions, Pod, Scenario, Simulation};
use ringside_testing::sweep;

use super::{OBSERVATION_SECS, RequestResults, assumptions_for, observe_requests, query_pods};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::tests::diagnose;
use crate::rings::{ClusterDiagnosis, ProcessEvidence, Readiness, Verdict};

/// Requests may still be in flight for this long after a process dies.
const IN_FLIGHT_SECS: u64 = 2;
/// A problem whose verdict is "wait" must be over within this time.
const MAX_WAIT_SECS: u64 = 180;
/// Gossip reaches all processes within this time.
const GOSSIP_SECS: u64 = 5;
/// Every process does a full state exchange with another one within this time.
const FULL_SYNC_SECS: u64 = 60;

/// A random scenario in which processes start, stop and hang. Network faults don't show in a ring, so with
/// `has_network_faults` only part of the diagnosis can be checked.
pub(crate) fn random_scenario(seed: u64, has_network_faults: bool) -> Scenario {
    let mut scenario = swarm::generate_scenario(seed);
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
    // Skip qualified claims. A claim about "its pushes" concerns one process, which may receive no pushes,
    // and a failure that lasts "until" some event may end at once.
    let is_unconditional = |sentence: &&str| {
        !["If ", "Until ", "its pushes"].iter().any(|qualifier| sentence.contains(qualifier))
    };
    // A claim about some "of the streams" can't be checked, because the clients may not push to any of those
    // streams.
    let claims_total_failure = |clause: &&str| clause.contains(" fail") && !clause.contains("of the streams");
    let clauses = sentences
        .filter(is_unconditional)
        .flat_map(|sentence| sentence.split([',', ';']))
        .filter(claims_total_failure);
    clauses.into_iter().any(|clause| {
        let clause_words: Vec<_> = clause.split(' ').collect();
        let is_claim_about =
            |via: &str| was_queried(via) && (!clause.contains(" through ") || clause_words.contains(&via));
        clause.contains("ushes") && results.pushes_work(is_claim_about)
            || clause.contains("ueries") && results.queries_work(&was_queried)
    })
}

/// Whether an instance joins, leaves or recovers between two snapshots. A diagnosis of the first snapshot
/// can't foresee such a change.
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
    // With autoforget, an ingester may remove the entries of other ingesters.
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
    let forget_findings = diagnosis.findings.iter().filter(|finding| finding.key == "forget");
    let ids: Vec<_> = forget_findings.flat_map(|finding| &finding.about).collect();
    let pods_to_forget = simulation.pods.iter().filter(|pod| ids.iter().any(|id| **id == *pod.name));
    let pods_to_forget: Vec<_> = pods_to_forget.into_iter().collect();
    let is_alive =
        |pod: &&&Pod| pod.process.as_ref().is_some_and(|process| pod.paused || process.serves_http());
    if let Some(pod) = pods_to_forget.iter().find(is_alive) {
        return Err(format!("{} lives", pod.name));
    }
    let Some(via) = simulation.pods.iter().find(|pod| pod.ready).filter(|_| !pods_to_forget.is_empty())
    else {
        return Ok(());
    };
    let ids = pod_names(&pods_to_forget);
    let mut forked = simulation.clone();
    for id in ids.clone() {
        let command = Command::Forget { via: via.name.to_string(), ring: "ingester".into(), id };
        forked.apply(command).map_err(|error| error.to_string())?;
    }
    let has_restarted = |pod: &Pod| pod.process.is_some() && ids.iter().any(|id| **id == *pod.name);
    let mut error = None;
    // Gossip may be slow. An update that it fails to deliver arrives with the next full state exchange.
    for _ in 0..FULL_SYNC_SECS / (GOSSIP_SECS + OBSERVATION_SECS) {
        forked.run_until(forked.now() + Duration::from_secs(GOSSIP_SECS));
        error = observe_requests(&mut forked).persistent_error(&was_queried).map(str::to_owned);
        if error.is_none() || forked.pods.iter().any(has_restarted) {
            return Ok(());
        }
    }
    Err(format!("with {ids:?} forgotten: {}", error.unwrap_or_default()))
}

/// Kills one random pod, and checks that requests through the queried processes keep working.
fn check_survives_pod_loss(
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
    let has_changed = after.verdict != Verdict::Wait
        || after.headline != diagnosis.headline
        || epochs(&forked) != epochs(simulation);
    if has_changed { Ok(()) } else { Err(format!("{MAX_WAIT_SECS} s later it is the same")) }
}

const READ_ONLY_PREFIXES: [&str; 9] = [
    "curl -sS -m 5 -H ",
    "curl -sS -m 5 http",
    "kubectl get ",
    "kubectl -n NAMESPACE get ",
    "kubectl -n NAMESPACE describe ",
    "kubectl -n NAMESPACE logs ",
    "nc -vz ",
    "for pod in ",
    "ns=NAMESPACE; for pod in ",
];

/// A suggested command that isn't known to be read-only.
fn find_mutating_command(diagnosis: &ClusterDiagnosis) -> Option<&str> {
    let commands = diagnosis.findings.iter().filter_map(|finding| finding.first.command.as_deref());
    let is_read_only = |command: &&str| READ_ONLY_PREFIXES.iter().any(|prefix| command.starts_with(prefix));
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
    let (smaller_side_pods, other_pods) = forked.pods.iter().partition::<Vec<_>, _>(is_on_smaller_side);
    let (smaller_side_pods, other_pods) = (pod_names(&smaller_side_pods), pod_names(&other_pods));
    let others_accept_pushes =
        |results: &RequestResults| results.any_push_succeeded(|via| other_pods.iter().any(|pod| pod == via));
    let mut baseline = forked.clone();
    baseline.run_until(forked.now() + Duration::from_secs(GOSSIP_SECS));
    let worked_before = others_accept_pushes(&observe_requests(&mut baseline));
    for pod in smaller_side_pods.clone() {
        forked.apply(Command::Terminate { pod }).map_err(|error| error.to_string())?;
    }
    forked.run_until(forked.now() + Duration::from_secs(GOSSIP_SECS));
    if worked_before && !others_accept_pushes(&observe_requests(&mut forked)) {
        Err(format!("with {smaller_side_pods:?} restarting, no process takes pushes"))
    } else {
        Ok(())
    }
}

fn pod_names(pods: &[&Pod]) -> Vec<String> {
    pods.iter().map(|pod| pod.name.to_string()).collect()
}

/// Whether no rollout is in progress, no pod is still starting, and none was started or resumed just before
/// second `at`. The diagnosis can't foresee which pod a rollout stops next, and requests to a pod that was
/// down still time out shortly after it is back.
fn is_in_steady_state(
    simulation: &Simulation,
    scenario: &Scenario,
    at: u64,
    processes: &[ProcessEvidence],
) -> bool {
    let has_recent_start = scenario.steps.iter().any(|step| {
        let is_start = matches!(step.command, Command::Start { .. } | Command::Resume { .. });
        is_start && (at.saturating_sub(OBSERVATION_SECS)..=at).contains(&step.at.0.as_secs())
    });
    let is_any_starting = processes.iter().any(|process| process.readiness == Some(Readiness::NotYet));
    !has_recent_start && !is_any_starting && !simulation.is_rollout_in_progress()
}

fn is_split(diagnosis: &ClusterDiagnosis) -> bool {
    diagnosis.findings.iter().any(|finding| finding.key == "split" && finding.verdict == Verdict::Act)
}

fn claims_requests_work(diagnosis: &ClusterDiagnosis, were_all_queried: bool) -> bool {
    match diagnosis.verdict {
        Verdict::Healthy | Verdict::Harmless => true,
        Verdict::NoSpare => were_all_queried,
        _ => false,
    }
}

/// Diagnoses the cluster at second `at` twice: from all processes, and from a random subset. Returns the
/// diagnosis from all processes, and a message for each check that either diagnosis failed.
fn check_diagnoses_at(
    simulation: &mut Simulation,
    scenario: &Scenario,
    at: u64,
    has_network_faults: bool,
    prng: &mut Prng,
) -> (ClusterDiagnosis, Vec<String>) {
    let processes = query_pods(simulation, |_| true);
    let is_steady = !has_network_faults && is_in_steady_state(simulation, scenario, at, &processes);
    let is_queried: Vec<_> = simulation.pods.iter().map(|_| prng.below(3) > 0).collect();
    let full_diagnosis = diagnose(&processes, &assumptions_for(scenario));
    let sampled_processes = query_pods(simulation, |pod| is_queried[pod as usize]);
    let partial_diagnosis = diagnose(&sampled_processes, &assumptions_for(scenario));
    let is_healthy = |diagnosis: &ClusterDiagnosis| diagnosis.verdict == Verdict::Healthy && is_steady;
    let queried_pods = simulation.pods.iter().zip(&is_queried).filter(|(_, is_selected)| **is_selected);
    let queried_pods: Vec<_> = queried_pods.map(|(pod, _)| pod.name.to_string()).collect();
    // A process that wasn't queried may have a ring of its own.
    let was_queried = |via: &str| queried_pods.iter().any(|pod| pod == via);
    let loss_check = if is_healthy(&full_diagnosis) || is_healthy(&partial_diagnosis) {
        check_survives_pod_loss(simulation, prng, |via| is_healthy(&full_diagnosis) || was_queried(via))
    } else {
        Ok(())
    };
    // With network faults, requests may keep failing after the entries are forgotten, so their results are
    // ignored.
    let forget_checks =
        [(&full_diagnosis, true), (&partial_diagnosis, false)].map(|(diagnosis, were_all_queried)| {
            check_forget_advice(diagnosis, simulation, |via| {
                !has_network_faults && (were_all_queried || was_queried(via))
            })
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
        (&partial_diagnosis, &sampled_processes, &forget_checks[1], "some"),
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
    const FULL_SEED_COUNT: u64 = 24;
    /// The minimum number of points in time to check in scenarios without network faults, where the whole
    /// diagnosis can be checked.
    const MIN_CHECKED_INSTANTS: u32 = 100;

    let seeds = sweep::seeds(4, FULL_SEED_COUNT);
    let mut verdict_counts = BTreeMap::<(Verdict, &str), u32>::new();
    let (mut failures, mut skipped_seeds) = (Vec::new(), Vec::new());
    for seed in seeds.clone() {
        let has_network_faults = seed % 4 == 3;
        let scenario = random_scenario(seed, has_network_faults);
        let mut simulation = match scenario.start() {
            Ok(simulation) => simulation,
            Err(error) => {
                skipped_seeds.push(format!("seed {seed}: {error}"));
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
            let (full_diagnosis, new_failures) =
                check_diagnoses_at(&mut simulation, &scenario, second, has_network_faults, &mut prng);
            failures.extend(new_failures.iter().map(|failure| format!("seed {seed}, {second} s, {failure}")));
            if !has_network_faults {
                *verdict_counts
                    .entry((
                        full_diagnosis.verdict,
                        full_diagnosis.findings.first().map_or("", |top_finding| top_finding.key),
                    ))
                    .or_default() += 1;
            }
        }
    }
    let total = verdict_counts.values().sum::<u32>();
    let undecided_entries = verdict_counts.iter().filter(|((verdict, _), _)| *verdict == Verdict::CantTell);
    let undecided_count = undecided_entries.map(|(_, count)| count).sum::<u32>();
    println!("{total} instants with all asked: {verdict_counts:?}; skipped: {skipped_seeds:#?}");
    assert!(failures.is_empty(), "{verdict_counts:?}, {} wrong\n{}", failures.len(), failures.join("\n"));
    assert!(undecided_count * 20 <= total, "{undecided_count} of {total} can't be told: {verdict_counts:?}");
    // A short range of seeds is used to reproduce a failure, so it is exempt from the coverage checks.
    let seed_count = seeds.end - seeds.start;
    if seed_count >= FULL_SEED_COUNT {
        assert!(total >= MIN_CHECKED_INSTANTS, "only {total} instants were checked");
        assert!(
            skipped_seeds.len() as u64 * 6 <= seed_count,
            "too many clusters can’t be built: {skipped_seeds:#?}"
        );
    }
}
