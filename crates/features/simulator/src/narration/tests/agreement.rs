//! Random runs with several faults, in which all that Simulate shows must agree with the engine.

use std::time::Duration;

use ringside_cluster::shape::ClusterShape;
use ringside_draw::copies::grid::Line;
use ringside_draw::copies::streams::Stream;
use ringside_draw::copies::view::{CopiesPicture, StreamChoice};
use ringside_draw::ring::RingView;
use ringside_draw::timeline::LineLevel;
use ringside_engine::base::prng::Prng;
use ringside_engine::sim::lines::{LineAccount, LineGap, LineState, LineWatcher};
use ringside_engine::sim::{Command, GoDuration, ObjectStoreFault, Scenario};
use ringside_testing::sweep;

use super::{diagram_of, seek_secs};
use crate::actions::partition::partition_command;
use crate::actions::remedy::offers::offers;
use crate::narration::events::{Event, EventKind};
use crate::narration::forecast::Forecast;
use crate::run::pod_events::PodChange;
use crate::tests::{finish_pending_work, go_to};
use crate::{Branch, Simulator};

fn random_cluster(prng: &mut Prng) -> Scenario {
    let (ingesters, zones) = [(3, 1), (6, 1), (6, 3)][prng.index(3)];
    let shape = ClusterShape { is_zone_aware: zones > 1, ..ClusterShape::new(ingesters, zones) };
    let mut spec = shape.preset().unwrap();
    spec.seed = prng.below(1_000);
    spec.settings.volumes = prng.index(3) > 0;
    spec.options.ingester.flush_on_shutdown = prng.index(2) == 0;
    // These let a line pass through its whole life during the run.
    if prng.index(2) == 0 {
        spec.options.ingester.flush_after = GoDuration::secs(25);
        spec.settings.index.cut_period = GoDuration::secs(15);
        spec.settings.index.upload_interval = GoDuration::secs(4);
        spec.settings.index.resync_interval = GoDuration::secs(20);
    }
    spec
}

fn random_actions(simulator: &Simulator, prng: &mut Prng) -> Vec<Command> {
    let simulation = simulator.simulation();
    let target = &simulation.pods[prng.index(simulation.pods.len())];
    let pod = target.name.to_string();
    let mut offers = offers(simulator.current(), &diagram_of(simulator));
    vec![match prng.index(17) {
        0..4 if !offers.is_empty() => return offers.swap_remove(prng.index(offers.len())).actions,
        4 => Command::LoseDisk { pod },
        5 => {
            let neighbours = simulation.pods.iter().skip(target.index as usize).take(3);
            return neighbours.map(|pod| Command::LoseDisk { pod: pod.name.to_string() }).collect();
        }
        6 => Command::Flush { pod },
        7 | 8 => Command::Terminate { pod },
        9 => Command::Pause { pod },
        10 => partition_command(simulation, &[target.index]),
        11 => Command::Disk { pod, full: true },
        12 => Command::Slow { pod, delay: GoDuration::secs(8) },
        13 => Command::ObjectStore { fails: ObjectStoreFault::Everything },
        _ => Command::Kill { pod, dark: false },
    }]
}

fn assert_lines_agree(run: &Branch, events: &[Event], context: &str) -> LineLevel {
    let account = LineAccount::new(run.simulation());
    let shares = account.shares();
    let status = run.line_status().unwrap();
    // The end of a gap that still grows moves with every line.
    let timeless = |gaps: &[LineGap]| -> Vec<_> {
        gaps.iter().map(|gap| LineGap { safe_at: None, ..gap.clone() }).collect()
    };
    assert_eq!(timeless(&status.gaps), timeless(&shares.gaps), "{context}");
    assert_eq!(status.has_refused, shares.waiting > 0.0, "{context}");
    assert_eq!(status.level == LineLevel::Safe, shares.gaps.is_empty(), "{context}");
    assert_eq!(status.level == LineLevel::Lost, shares.of(LineState::Lost) > 0.0, "{context}");
    for state in (0..8).filter_map(|eighth| account.stream_state(eighth << 29)) {
        assert!(shares.of(state) > 0.0, "a stream is {state:?}, {context}");
    }

    let bar = run.record().lines.bars().into_iter().rfind(|bar| bar.from <= run.now()).unwrap();
    assert!(bar.level == status.level && bar.peak_share >= status.share, "{context}");
    let told =
        events.iter().rfind(|event| event.at <= run.now() && matches!(event.kind, EventKind::Lines(_)));
    match told {
        Some(event) => {
            assert_eq!((event.at, &event.kind), (bar.from, &EventKind::Lines(bar.level)), "{context}")
        }
        None => assert_eq!(status.level, LineLevel::Safe, "{context}"),
    }
    status.level
}

fn assert_copies_agree(run: &Branch, context: &str) {
    let choice = StreamChoice::Worst(Stream { name: String::new(), key: 0 });
    let picture =
        CopiesPicture::new(run.simulation(), &mut LineWatcher::default(), choice, &RingView::default());
    let drawn_level = match picture.copies.lines.iter().filter_map(Line::state).max().unwrap() {
        LineState::Safe => LineLevel::Safe,
        LineState::Lost => LineLevel::Lost,
        _ if picture.copies.answers[0].result.is_ok() => LineLevel::Hidden,
        _ => LineLevel::Offline,
    };
    assert_eq!(drawn_level, run.line_status().unwrap().level, "{context}");
    let account = LineAccount::new(run.simulation());
    for group in picture.groups {
        assert_eq!(account.stream_state(group.streams.last().unwrap().key), Some(group.state), "{context}");
    }
}

fn assert_nothing_announced_has_happened(simulator: &Simulator, events: &[Event], context: &str) {
    let now = simulator.now();
    let diagram = diagram_of(simulator);
    for event in events {
        assert_eq!(event.at <= now, event.last_at <= now, "{event:?}, {context}");
        let EventKind::Pods(change) = event.kind else { continue };
        for pod in &event.pods {
            let mut recorded = simulator.current().record().pod_events.iter();
            let has_happened = recorded.any(|past| {
                past.change == change
                    && past.pod.as_ref() == Some(pod)
                    && past.began_at() <= event.last_at
                    && (past.began_at() >= event.at || change == PodChange::Ready)
            });
            assert!(has_happened || event.last_at + Duration::from_secs(1) > now, "{event:?}, {context}");
            if change == PodChange::Unhealthy && event.at > now && diagram.ring_count() == 1 {
                let drawn = diagram.view().ingesters.iter().find(|ingester| ingester.name == *pod).unwrap();
                assert!(drawn.entry.is_none_or(|entry| !entry.is_unhealthy()), "{event:?}, {context}");
            }
        }
    }
}

#[test]
fn status_lanes_events_and_copies_agree_with_the_engine_after_several_faults() {
    let mut levels = Vec::new();
    for seed in sweep::seeds(12, 100) {
        let mut prng = Prng::stream(seed, "faults", 0);
        let mut simulator = Simulator::new(random_cluster(&mut prng)).unwrap();
        let mut forecast = Forecast::default();
        for second in 1..110 {
            let context = format!("seed {seed} at {second} s");
            seek_secs(&mut simulator, second);
            if second < 45 && prng.index(7) == 0 {
                simulator.apply_commands(random_actions(&simulator, &mut prng)).unwrap();
                finish_pending_work(&mut simulator);
            }
            forecast.follow(simulator.current());
            let mut slices = 0..4;
            forecast.look_ahead(simulator.current_mut(), || slices.next().is_some());
            forecast.update_events(simulator.current());
            levels.push(assert_lines_agree(simulator.current(), forecast.events(), &context));
            if second % 5 == 0 {
                assert_copies_agree(simulator.current(), &context);
            }

            let between_samples = simulator.now() + Duration::from_millis(500);
            go_to(&mut simulator, between_samples);
            forecast.update_events(simulator.current());
            assert_nothing_announced_has_happened(&simulator, forecast.events(), &context);
        }
    }
    for level in [LineLevel::Safe, LineLevel::Offline, LineLevel::Hidden, LineLevel::Lost] {
        assert!(levels.contains(&level), "no run was {level:?}");
    }
}
