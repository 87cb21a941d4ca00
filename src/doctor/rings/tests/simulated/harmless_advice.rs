//! Advice that can't do harm: simulated clusters in which processes come, go and hang are asked for their pages, as a reader could,
//! and what is said is held against what then happens.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::{LASTING, Met, ask, assumed, meet};
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::doctor::rings::facts::overview::Overview;
use crate::doctor::rings::{Readiness, Situation, Verdict, Witness, judge};
use crate::dskit::ring::ShownState;
use crate::sim::experiment::swarm;
use crate::sim::{Command, NetworkOptions, Pod, Scenario, Simulation};

/// How long after a death requests may still be under way.
const UNDER_WAY: u64 = 2;
/// How long it may take until what is to be waited for is over.
const PATIENCE: u64 = 180;
/// How long news takes to reach all processes.
const SPREAD: u64 = 5;
/// How long it takes until every process has exchanged all that it knows with another one.
const EXCHANGED: u64 = 60;

/// A random cluster in which processes come and go. What happens to the network is none of a ring's business, so with that only
/// some of what is said can be held against it.
pub(crate) fn scenario(seed: u64, has_network: bool) -> Scenario {
    let mut scenario = swarm::scenario(seed);
    scenario.options.groups.retain(|group| !group.foreign);
    scenario.options.workload.pushes_per_second = 10;
    scenario.options.workload.streams_per_push = 10;
    scenario.options.workload.queries_per_second = 5;
    let is_life = |command: &Command| {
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
    if !has_network {
        scenario.options.network = NetworkOptions::default();
        scenario.steps.retain(|step| is_life(&step.command));
    }
    scenario
}

/// Whether it says without an "if" that requests fail, all of which work through the processes that were asked. This reads the
/// sentences themselves, because they are what must not say too much.
fn fears_too_much(situation: &Situation, met: &Met, was_asked: impl Fn(&str) -> bool) -> bool {
    let sentences = situation.findings.iter().flat_map(|finding| finding.what.split(". "));
    // "Its pushes" are those of one process, which may get none; and what lasts "until" something may be over at once.
    let is_sure =
        |sentence: &&str| !["If ", "Until ", "its pushes"].iter().any(|doubt| sentence.contains(doubt));
    // The clients may not have the streams that fail.
    let is_all = |clause: &&str| clause.contains(" fail") && !clause.contains("of the streams");
    let clauses = sentences.filter(is_sure).flat_map(|sentence| sentence.split([',', ';'])).filter(is_all);
    clauses.into_iter().any(|clause| {
        let names = Vec::from_iter(clause.split(' '));
        let is_meant = |via: &str| was_asked(via) && (!clause.contains(" through ") || names.contains(&via));
        clause.contains("ushes") && met.pushes_work(is_meant)
            || clause.contains("ueries") && met.queries_work(&was_asked)
    })
}

/// Whether an instance comes into the ring, out of it or back to life between two looks, which only the second one shows.
fn has_newcomer(before: &[Witness], after: &[Witness]) -> bool {
    let mut silent = before.iter().filter(|witness| witness.answer.is_err());
    let answers = |name: &str| after.iter().any(|witness| witness.name == name && witness.answer.is_ok());
    if silent.any(|witness| answers(&witness.name)) {
        return true;
    }
    let shown = |witnesses: &[Witness]| {
        let pages = witnesses.iter().filter_map(|witness| witness.answer.as_ref().ok()?.ring.clone());
        let states = pages.flat_map(|page| {
            Vec::from_iter(page.desc.ingesters.keys().map(|id| (id.to_string(), page.shown_state(id))))
        });
        BTreeSet::from_iter(states)
    };
    let (before, after) = (shown(before), shown(after));
    // An ingester may forget the others by itself.
    let is_forgotten = |id: &String| after.iter().all(|(known, _)| known != id);
    // A PENDING ingester gets its streams in a moment, and takes them a moment later.
    before.iter().any(|(id, state)| *state == ShownState::PENDING || is_forgotten(id))
        || after.iter().any(|(id, state)| {
            before.iter().all(|(known, _)| known != id)
                || [ShownState::JOINING, ShownState::PENDING].contains(state)
        })
}

/// Forgets the entries that it advises to forget if their pods don't come back, and looks whether requests through the processes that
/// were asked work then.
fn forget(told: &Situation, simulation: &Simulation, was_asked: impl Fn(&str) -> bool) -> Result<(), String> {
    let advice = told.findings.iter().filter(|finding| finding.key == "forget");
    let ids = Vec::from_iter(advice.flat_map(|finding| &finding.about));
    let named = simulation.pods.iter().filter(|pod| ids.iter().any(|id| **id == *pod.name));
    let named = Vec::from_iter(named);
    let lives = |pod: &&&Pod| pod.process.as_ref().is_some_and(|process| pod.paused || process.serves_http());
    if let Some(pod) = named.iter().find(lives) {
        return Err(format!("{} lives", pod.name));
    }
    let Some(via) = simulation.pods.iter().find(|pod| pod.ready).filter(|_| !named.is_empty()) else {
        return Ok(());
    };
    let ids = names(&named);
    let mut then = simulation.clone();
    for id in ids.clone() {
        let command = Command::Forget { via: via.name.to_string(), ring: "ingester".into(), id };
        then.apply(command).map_err(|error| error.to_string())?;
    }
    let is_back = |pod: &Pod| pod.process.is_some() && ids.iter().any(|id| **id == *pod.name);
    let mut error = None;
    // Gossip may be slow, and the rest comes with the next full exchange of state.
    for _ in 0..EXCHANGED / (SPREAD + LASTING) {
        then.run_until(then.now() + Duration::from_secs(SPREAD));
        error = meet(&mut then).lasting(&was_asked).map(str::to_owned);
        if error.is_none() || then.pods.iter().any(is_back) {
            return Ok(());
        }
    }
    Err(format!("with {ids:?} forgotten: {}", error.unwrap_or_default()))
}

/// Whether requests through the processes that were asked go on after any one more has died: one is tried.
fn bears_a_loss(
    simulation: &Simulation,
    prng: &mut Prng,
    was_asked: impl Fn(&str) -> bool,
) -> Result<(), String> {
    let living = simulation.pods.iter().filter(|pod| pod.process.is_some());
    let living = Vec::from_iter(living.map(|pod| pod.name.to_string()));
    let mut then = simulation.clone();
    let pod = living[prng.index(living.len())].clone();
    then.apply(Command::Kill { pod: pod.clone(), dark: false }).map_err(|error| error.to_string())?;
    then.run_until(then.now() + Duration::from_secs(UNDER_WAY));
    let met = meet(&mut then);
    met.lasting(was_asked).map_or(Ok(()), |error| Err(format!("without {pod}: {error}")))
}

/// Whether "wait" is true: what it says is over after a while in which nothing is done.
fn recovers(simulation: &Simulation, scenario: &Scenario, told: &Situation) -> Result<(), String> {
    let mut then = simulation.clone();
    then.run_until(then.now() + Duration::from_secs(PATIENCE));
    let after = judge(&ask(&mut then, |_| true), &assumed(scenario));
    // A process that was restarted in the meantime is starting again: one look can't show that it always will.
    let started = |simulation: &Simulation| Vec::from_iter(simulation.pods.iter().map(|pod| pod.epoch));
    let is_over = after.verdict != Verdict::Wait
        || after.headline != told.headline
        || started(&then) != started(simulation);
    if is_over { Ok(()) } else { Err(format!("{PATIENCE} s later it is the same")) }
}

/// Commands that only look.
const LOOKS: [&str; 7] = [
    "curl -s ",
    "kubectl get --raw ",
    "kubectl -n loki describe ",
    "kubectl -n loki get ",
    "kubectl -n loki logs ",
    "nc -vz ",
    "ns=loki; for pod in ",
];

/// A command to copy that would change anything.
fn changes(told: &Situation) -> Option<&str> {
    let commands = told.findings.iter().filter_map(|finding| finding.first.command.as_deref());
    let only_looks = |command: &&str| LOOKS.iter().any(|look| command.starts_with(look));
    commands.into_iter().find(|command| !only_looks(command))
}

/// Whether the smaller side of a split cluster may restart if it says so: requests through all others go on meanwhile.
fn bears_a_restart(simulation: &Simulation, overview: &Overview<'_>) -> Result<(), String> {
    let sides = overview.sides();
    let [whole, side] = &sides[..] else { return Ok(()) };
    if !overview.bears_restarts(whole) {
        return Ok(());
    }
    let mut then = simulation.clone();
    let is_of_side = |pod: &&Pod| side.iter().any(|view| *view.name == *pod.name);
    let (smaller, others) = then.pods.iter().partition::<Vec<_>, _>(is_of_side);
    let (smaller, others) = (names(&smaller), names(&others));
    let works = |met: &Met| met.takes_pushes(|via| others.iter().any(|pod| pod == via));
    let mut left_alone = then.clone();
    left_alone.run_until(then.now() + Duration::from_secs(SPREAD));
    let before = works(&meet(&mut left_alone));
    for pod in smaller.clone() {
        then.apply(Command::Terminate { pod }).map_err(|error| error.to_string())?;
    }
    then.run_until(then.now() + Duration::from_secs(SPREAD));
    if before && !works(&meet(&mut then)) {
        Err(format!("with {smaller:?} restarting, no process takes pushes"))
    } else {
        Ok(())
    }
}

fn names(pods: &[&Pod]) -> Vec<String> {
    pods.iter().map(|pod| pod.name.to_string()).collect()
}

#[test]
fn advice_cannot_harm() {
    /// `RINGSIDE_SEEDS=5000` for more, or `95..96` for some.
    const SEEDS: &str = "24";

    let seeds = std::env::var("RINGSIDE_SEEDS").unwrap_or(SEEDS.to_owned());
    let (from, to) = seeds.split_once("..").unwrap_or(("0", &seeds));
    let seeds = from.parse::<u64>().unwrap()..to.parse().unwrap();
    let mut said = BTreeMap::<(Verdict, &str), u32>::new();
    let mut wrong = Vec::new();
    for seed in seeds {
        let has_network = seed % 4 == 3;
        let scenario = scenario(seed, has_network);
        let Ok(mut simulation) = Simulation::of(&scenario) else { continue };
        let mut prng = Prng::stream(seed, "harm", 0);
        for at in (60..scenario.until.0.as_secs()).step_by(17) {
            simulation.run_until(Instant::START + Duration::from_secs(at));
            // What will be done can't be known.
            let soon = at..=at + SPREAD + LASTING;
            if scenario.steps.iter().any(|step| soon.contains(&step.at.0.as_secs())) {
                continue;
            }
            // Which pod a rollout stops next, and when, isn't known either. Requests to a pod that was away time out after it is back.
            let is_back = scenario.steps.iter().any(|step| {
                let is_start = matches!(step.command, Command::Start { .. } | Command::Resume { .. });
                is_start && (at.saturating_sub(LASTING)..=at).contains(&step.at.0.as_secs())
            });
            let witnesses = ask(&mut simulation, |_| true);
            let has_started = witnesses.iter().any(|witness| witness.readiness == Some(Readiness::NotYet));
            let is_steady = !has_network && !is_back && !has_started && !simulation.is_rolling();
            let is_asked = Vec::from_iter(simulation.pods.iter().map(|_| prng.below(3) > 0));
            let all = judge(&witnesses, &assumed(&scenario));
            let of_some = ask(&mut simulation, |pod| is_asked[pod as usize]);
            let some = judge(&of_some, &assumed(&scenario));
            if !has_network {
                *said
                    .entry((all.verdict, all.findings.first().map_or("", |worst| worst.key)))
                    .or_default() += 1;
            }
            let is_well = |told: &Situation| told.verdict == Verdict::Healthy && is_steady;
            let asked = simulation.pods.iter().zip(&is_asked).filter(|(_, is_asked)| **is_asked);
            let asked = Vec::from_iter(asked.map(|(pod, _)| pod.name.to_string()));
            // A process that wasn't asked may have a ring of its own.
            let was_asked = |via: &str| asked.iter().any(|pod| pod == via);
            let loss = match is_well(&all) || is_well(&some) {
                true => bears_a_loss(&simulation, &mut prng, |via| is_well(&all) || was_asked(via)),
                false => Ok(()),
            };
            // A network that loses messages still does.
            let followed = [(&all, true), (&some, false)].map(|(told, is_all)| {
                forget(told, &simulation, |via| !has_network && (is_all || was_asked(via)))
            });
            let is_left_alone =
                !scenario.steps.iter().any(|step| (at..=at + PATIENCE).contains(&step.at.0.as_secs()));
            let waited = match all.verdict == Verdict::Wait && is_left_alone && is_steady {
                true => recovers(&simulation, &scenario, &all),
                false => Ok(()),
            };
            let is_split =
                all.findings.iter().any(|finding| finding.key == "split" && finding.verdict == Verdict::Act);
            let restarted = match is_split && !has_network {
                true => bears_a_restart(&simulation, &Overview::of(&witnesses, &assumed(&scenario), None)),
                false => Ok(()),
            };
            let met = meet(&mut simulation);
            for error in [waited, restarted].into_iter().filter_map(Result::err) {
                wrong.push(format!("seed {seed}, {at} s, all asked: {} But {error}", all.headline));
            }
            // A process that isn't in any ring yet and changes it in a moment can't be known.
            let after = ask(&mut simulation, |_| true);
            for (told, before, followed, whom) in
                [(&all, &witnesses, &followed[0], "all"), (&some, &of_some, &followed[1], "some")]
            {
                let has_newcomer = has_newcomer(before, &after);
                let is_steady = is_steady && !has_newcomer;
                let mut fault = |why: String| {
                    wrong.push(format!("seed {seed}, {at} s, {whom} asked: {} {why}", told.headline));
                };
                let is_calm = match told.verdict {
                    Verdict::Healthy | Verdict::Harmless => true,
                    Verdict::NoSpare => whom == "all",
                    _ => false,
                };
                let is_heard = |via: &str| whom == "all" || was_asked(via);
                let error = met.lasting(is_heard);
                if let Some(error) = error.filter(|_| is_calm && is_steady) {
                    fault(format!("But: {error}"));
                }
                if let Some(error) = loss.as_ref().err().filter(|_| is_well(told) && is_steady) {
                    fault(format!("But {error}"));
                }
                if !has_newcomer && fears_too_much(told, &met, is_heard) {
                    fault(format!("But requests work: {met:?}"));
                }
                if let Some(command) = changes(told) {
                    fault(format!("But {command} changes something"));
                }
                if let Err(error) = followed {
                    fault(format!("But {error}"));
                }
            }
        }
    }
    let all = said.values().sum::<u32>();
    let open = said.iter().filter(|((verdict, _), _)| *verdict == Verdict::CantTell);
    let open = open.map(|(_, count)| count).sum::<u32>();
    println!("{all} instants with all asked: {said:?}");
    assert!(wrong.is_empty(), "{said:?}, {} wrong\n{}", wrong.len(), wrong.join("\n"));
    assert!(open * 20 <= all, "{open} of {all} can't be told: {said:?}");
}
