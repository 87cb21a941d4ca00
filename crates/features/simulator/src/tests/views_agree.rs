//! The pictures agree with each other, and with the sentence beside them.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use ringside_draw::geometry::Size;
use ringside_draw::pods::flow::motion::Pace;
use ringside_draw::pods::picture::{Mark, RequestKind};
use ringside_engine::base::prng::Prng;
use ringside_engine::loki::Labels;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::lines::{Acceptance, CopyPlace, LineAccount};
use ringside_engine::sim::{PodGroup, Scenario, Target};

use super::{at_second, go_to};
use crate::Simulator;
use crate::actions::parts::PartAction;
use crate::narration::caption;
use crate::pods::PodsWatcher;
use crate::setup::own_cluster::default_run;
use crate::view::cluster_picture::ClusterDiagram;
use crate::view::ring_view::StreamSelection;

type Names = BTreeSet<Arc<str>>;

fn ring(simulator: &Simulator, labels: &Labels) -> ClusterDiagram {
    let mut diagram = ClusterDiagram::new(StreamSelection { tenant: "fake".into(), labels: labels.clone() });
    diagram.update(simulator.simulation(), None, Duration::ZERO);
    diagram
}

fn receivers_in_ring(simulator: &Simulator, labels: &Labels) -> Names {
    let diagram = ring(simulator, labels);
    let copies =
        diagram.walk().map(|walk| walk.copies()).unwrap_or_default().into_iter().filter(|(_, gets)| *gets);

    copies.map(|(index, _)| Arc::clone(&diagram.shown_view().ingesters[index as usize].name)).collect()
}

fn receivers_in_pods(simulator: &Simulator, labels: &Labels) -> Names {
    let picture = PodsWatcher::default().flow(simulator.current(), labels, None, Pace::Still).pods;
    let cards = picture.areas[0]
        .cards()
        .filter(|card| card.marks[RequestKind::Push as usize] == Some(Mark::Answered));

    cards.map(|card| Arc::clone(&card.name)).collect()
}

/// `None` if the newest line was refused, which Copies shows at the client.
fn receivers_in_copies(simulator: &Simulator, labels: &Labels) -> Option<Names> {
    let account = LineAccount::new(simulator.simulation());
    let Acceptance::Accepted(fate) = account.stream(account.key_of(labels)).pop()?.outcome else {
        return None;
    };
    let copies = fate.copies.iter().filter(|copy| copy.place != CopyPlace::Gone);

    Some(copies.map(|copy| Arc::clone(&simulator.simulation().pods[copy.pod as usize].name)).collect())
}

fn simple_scalable(read_count: usize, backend_count: usize) -> Scenario {
    let group = |target: Target, count| PodGroup {
        name: format!("loki-{}", target.name()),
        count,
        target,
        ..PodGroup::default()
    };
    let mut spec = default_run().unwrap();
    spec.options.groups =
        vec![group(Target::Write, 3), group(Target::Read, read_count), group(Target::Backend, backend_count)];
    spec
}

#[test]
fn after_random_faults_ring_pods_and_copies_agree_on_who_gets_a_stream() {
    use PartAction::{FillDisk, Forget, FreeDisk, Kill, LoseDisk, ShutDown, Start};

    let mut refusal_count = 0;
    for seed in 0..16 {
        let mut random = Prng::stream(seed, "faults", 0);
        let spec = if seed % 2 == 0 { default_run().unwrap() } else { simple_scalable(2, 1) };
        let ingester_count = spec.options.groups[0].count as u64;
        let mut simulator = Simulator::new(spec).unwrap();
        let mut done = Vec::new();

        for _ in 0..5 {
            let faults = [Kill, Kill, Kill, ShutDown, Start, Forget, FillDisk, FreeDisk, LoseDisk];
            let fault = faults[(random.next_u64() % 9) as usize]((random.next_u64() % ingester_count) as u32);
            let Some(action) = fault.to_action(simulator.simulation()) else { continue };
            if simulator.apply_commands(vec![action]).is_err() {
                continue;
            }
            done.push(fault);

            // Before the heartbeat times out, and after. In between, the pods' own rings differ for a moment.
            for wait in [40, 50] {
                let later = simulator.now() + Duration::from_secs(wait);
                go_to(&mut simulator, later);
                let labels = &Labels::parse(&format!(r#"{{app="{}"}}"#, random.next_u64() % 100)).unwrap();
                let context = format!("seed {seed}, {labels}, {wait} s into {done:?}");

                let in_ring = receivers_in_ring(&simulator, labels);
                assert_eq!(in_ring, receivers_in_pods(&simulator, labels), "{context}");
                match receivers_in_copies(&simulator, labels) {
                    Some(in_copies) => assert_eq!(in_ring, in_copies, "{context}"),
                    None => assert!(in_ring.len() < 2, "{context}: {in_ring:?}"),
                }
                refusal_count += usize::from(in_ring.is_empty());
            }
        }
    }
    assert!(refusal_count > 10, "{refusal_count}");
}

#[test]
fn when_the_caption_blames_one_pods_ring_that_ring_is_drawn() {
    let mut simulator = Simulator::new(catalog::find("mixed-heartbeat-timeouts").unwrap()).unwrap();
    let labels = Labels::parse(r#"{app="a"}"#).unwrap();

    let mut blame_count = 0;
    for second in (30..150).step_by(3) {
        go_to(&mut simulator, at_second(second));
        let diagram = ring(&simulator, &labels);
        let (sentence, picture) =
            (caption(simulator.current(), &diagram, "").to_string(), diagram.descriptions());
        let Some((before, _)) = sentence.split_once(" counts ").filter(|_| sentence.contains("its own copy"))
        else {
            continue;
        };

        assert_eq!(picture[0], format!("As {} sees it:", before.rsplit(' ').next().unwrap()), "{sentence}");
        assert!(picture.iter().any(|line| line.contains("UNHEALTHY")), "{picture:?}");
        blame_count += 1;
    }
    assert!(blame_count > 0);
}

#[test]
fn the_default_cluster_has_flushed_lines_from_its_first_moment() {
    let simulator = Simulator::new(default_run().unwrap()).unwrap();
    let labels = Labels::parse(r#"{app="a"}"#).unwrap();

    assert!(PodsWatcher::default().flow(simulator.current(), &labels, None, Pace::Still).lines.flushed > 0);
}

#[test]
fn pods_that_no_request_passes_never_shrink_the_picture_much_and_stay_clickable() {
    let fit = |backend_count| {
        let simulator = Simulator::new(simple_scalable(3, backend_count)).unwrap();
        let labels = Labels::parse(r#"{app="a"}"#).unwrap();
        PodsWatcher::default()
            .flow(simulator.current(), &labels, None, Pace::Still)
            .fit(Size { width: 990.0, height: 400.0 })
            .painted
    };
    let (one, three) = (fit(1), fit(3));

    assert!(three.bottom <= one.bottom + 24.0, "{} against {}", three.bottom, one.bottom);
    assert_eq!(three.pods.cards.len(), 9);
}
