use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use ringside_draw::pods::picture::{Mark, Request, RequestOutcome};
use ringside_draw::scene::Scene;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::experiment::swarm::changes::generate_run;
use ringside_engine::sim::{
    Command, GoDuration, IngesterOutcome, PodGroup, Target, TimedCommand, TracedRequest,
};
use ringside_testing::sweep;

use super::*;

fn stream() -> Labels {
    Labels::parse(r#"{app="blog"}"#).unwrap()
}

fn run(scenario: &str, seconds: u64) -> Simulation {
    let mut spec = catalog::find(scenario).unwrap();
    // Killed pods stay down.
    spec.options.deployment.restart_backoff = GoDuration::secs(0);
    let mut simulation = spec.start().unwrap();
    wait(&mut simulation, seconds);
    simulation
}

fn wait(simulation: &mut Simulation, seconds: u64) {
    simulation.run_until(simulation.now() + Duration::from_secs(seconds));
}

fn kill(simulation: &mut Simulation, pods: impl IntoIterator<Item = usize>) {
    let at = simulation.now() + Duration::from_millis(1);
    for pod in pods {
        let command = Command::Kill { pod: simulation.pods[pod].name.to_string(), dark: true };
        let step = TimedCommand::new(GoDuration(at.since(Instant::START)), command);
        simulation.schedule_command(step).unwrap();
    }
    simulation.run_until(at);
}

fn picture_of(simulation: &Simulation) -> PodsPicture {
    PodsWatcher::default().picture(simulation, None, &stream(), None)
}

fn assert_equals_record(request: &Request, area: &Area, record: &TracedRequest, context: &str) {
    let marked = |wanted: &[Mark]| -> BTreeSet<_> {
        let cards = area
            .cards()
            .filter(|card| card.marks[request.kind as usize].is_some_and(|mark| wanted.contains(&mark)));
        cards.map(|card| &card.name).collect()
    };
    let recorded = |is_wanted: fn(&IngesterOutcome) -> bool| -> BTreeSet<_> {
        record.ingesters.iter().filter(|(_, outcome)| is_wanted(outcome)).map(|(id, _)| id).collect()
    };
    let successes = recorded(|outcome| matches!(outcome, IngesterOutcome::Succeeded(_)));
    let failures =
        recorded(|outcome| matches!(outcome, IngesterOutcome::Refused(_) | IngesterOutcome::TimedOut(_)));
    assert_eq!(marked(&[Mark::Answered, Mark::NotAwaited]), successes, "{context}");
    assert_eq!(marked(&[Mark::Failed]), failures, "{context}");
    assert_eq!(matches!(request.outcome, RequestOutcome::Succeeded(_)), record.error.is_none(), "{context}");
    if let RequestOutcome::Succeeded(quorum) | RequestOutcome::Failed(quorum) = request.outcome {
        assert_eq!(quorum.available >= quorum.needed, record.error.is_none(), "{context}");
    }
}

fn assert_cards_fit(picture: &PodsPicture, context: &str) {
    for width in [320.0, 600.0, 1000.0] {
        let painted = picture.paint(width, &mut Scene::default());
        for (index, (card, rect)) in painted.cards.iter().enumerate() {
            let is_inside = painted.size.contains(rect.from, 0.0) && painted.size.contains(rect.to, 0.0);
            let overlaps = painted.cards[..index].iter().any(|(_, other)| other.overlaps(rect));
            assert!(is_inside && !overlaps, "{context}: {} at {width} px", card.name);
        }
    }
}

#[test]
fn in_random_runs_the_ticks_and_crosses_equal_the_engines_record_of_the_request() {
    let mut painted_marks = BTreeSet::new();
    // In run 605, tokens change while no state does.
    for seed in sweep::seeds(30, 300).chain([605]) {
        let spec = generate_run(seed);
        let mut simulation = spec.start().unwrap();
        // One watcher for the whole run, so that a trace that it keeps for too long is caught.
        let mut watcher = PodsWatcher::default();
        for round in 0..40 {
            wait(&mut simulation, 5);
            let selected = Some(round / 10 % simulation.pods.len() as u32);
            let picture = watcher.picture(&simulation, None, &stream(), selected);
            let context = format!("seed {seed}, round {round}");
            for area in &picture.areas {
                for request in &area.requests {
                    let Some(via) = request.via else { continue };
                    let record = match request.kind {
                        RequestKind::Push => TracedRequest::push(&simulation, via, &stream()),
                        RequestKind::Query => TracedRequest::query(&simulation, via),
                    };
                    let Some(record) = record else {
                        assert_eq!(request.outcome, RequestOutcome::NoResponse, "{context}");
                        continue;
                    };
                    assert_equals_record(
                        request,
                        area,
                        &record,
                        &format!("{context}: {request:?} {record:?}"),
                    );
                }
            }
            if round % 4 == 0 {
                assert_cards_fit(&picture, &context);
                let wires = picture.paint(1000.0, &mut Scene::default()).wires.concat();
                painted_marks.extend(wires.iter().filter_map(|wire| wire.mark));
            }
        }
    }
    assert_eq!(painted_marks.len(), 4, "the runs have every kind of mark");
}

#[test]
fn a_dead_ingester_gets_a_cross_while_active_and_a_dash_once_unhealthy() {
    let mut simulation = run("healthy-3", 60);
    kill(&mut simulation, [2]);
    for mark in [Mark::Failed, Mark::NotAsked] {
        for wires in picture_of(&simulation).paint(1000.0, &mut Scene::default()).wires {
            let marks: Vec<_> = wires.iter().filter_map(|wire| wire.mark).collect();
            assert_eq!(marks, [Mark::Answered, Mark::Answered, mark]);
        }
        wait(&mut simulation, 70);
    }
}

#[test]
fn a_split_keeps_its_areas_after_the_heal_unless_the_pods_rejoin() {
    for (scenario, area_count) in [("split-that-stays", 2), ("split-and-rejoin", 1)] {
        let end = catalog::find(scenario).unwrap().until.0.as_secs();
        let areas = picture_of(&run(scenario, end)).areas;
        assert_eq!(areas.len(), area_count, "{scenario}");
        assert!(areas.iter().all(|area| !area.is_cut_off));
    }
}

#[test]
fn a_query_gets_no_response_without_a_backend_pod() {
    let mut simulation = run("simple-scalable", 60);
    kill(&mut simulation, 5..8);
    assert_eq!(picture_of(&simulation).areas[0].requests[1].outcome, RequestOutcome::NoScheduler);
}

#[test]
fn a_thousand_ingesters_fold_except_for_the_traced_selected_and_dead_ones() {
    let mut spec = catalog::find("healthy-1000").unwrap();
    for target in [Target::Distributor, Target::Querier] {
        spec.options.groups.push(PodGroup {
            name: target.name().into(),
            target,
            count: 4,
            ..PodGroup::default()
        });
    }
    let mut simulation = spec.start().unwrap();
    kill(&mut simulation, [57, 400, 998]);
    let picture = PodsWatcher::default().picture(&simulation, None, &stream(), Some(700));
    assert_eq!(picture.areas[0].cards().count(), simulation.pods.len());
    let cards = picture.paint(1000.0, &mut Scene::default()).cards;
    assert!([57, 400, 700, 998].iter().all(|pod| cards.iter().any(|(card, _)| card.pod == Some(*pod))));
    assert_eq!(cards.iter().filter(|(card, _)| card.marks[RequestKind::Push as usize].is_some()).count(), 3);
    assert!(cards.len() <= 13, "{}", cards.len());
    assert_cards_fit(&picture, "1,000 ingesters");
}

#[test]
fn a_request_is_only_traced_again_after_a_change() {
    let mut tracer = RequestTracer::default();
    let mut trace = |simulation: &Simulation| {
        tracer.drop_outdated(simulation, &stream());
        tracer.trace(simulation, RequestKind::Push, &[&simulation.pods[0]], Focus::default())
    };
    let mut simulation = run("healthy-3", 600);
    let first = trace(&simulation);
    wait(&mut simulation, 30);
    assert!(Arc::ptr_eq(&first, &trace(&simulation)));
    kill(&mut simulation, [1]);
    assert!(!Arc::ptr_eq(&first, &trace(&simulation)));
}
