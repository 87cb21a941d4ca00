//! The walk that is drawn is the walk that Loki takes.

use std::sync::Arc;

use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{
    Desc, InstanceDesc, InstanceState, LookupBuffer, Operation, Ring, RingConfig,
};
use ringside_engine::loki::trace::trace_key;

use super::walk::StopOutcome;
use super::*;
use crate::RealRingDiagram;
use crate::geometry::{Point, Size};
use crate::ring::RingPainter;

const NOW: WallTime = WallTime::from_unix_secs(1_800_000_000);
const SIZES: [Size; 3] = [
    Size { width: 874.0, height: 660.0 },
    Size { width: 640.0, height: 440.0 },
    Size { width: 390.0, height: 500.0 },
];

/// A ring with any number of zones and tokens, in which some instances are leaving, joining or silent.
fn random_ring(prng: &mut Prng) -> Ring {
    let (count, zone_count) = (1 + prng.below(14), prng.below(5));
    let token_count = [1, 4, 8, 128][prng.below(4) as usize];
    let mut instances = Vec::new();
    for index in 0..count {
        let mut tokens: Vec<_> = (0..token_count).map(|_| prng.next_u64() as u32).collect();
        tokens.sort_unstable();
        let instance = InstanceDesc {
            zone: index.checked_rem(zone_count).map_or(String::new(), |zone| format!("zone-{zone}")).into(),
            state: match prng.below(10) {
                0 => InstanceState::Leaving,
                1 => InstanceState::Joining,
                _ => InstanceState::Active,
            },
            timestamp: NOW.unix_secs() - if prng.below(10) == 0 { 300 } else { 2 },
            tokens: tokens.into(),
            ..InstanceDesc::default()
        };
        instances.push((Arc::from(format!("ingester-{index}")), instance));
    }
    let config = RingConfig {
        replication_factor: 1 + prng.below(5) as usize,
        zone_awareness_enabled: prng.below(2) == 0,
        ..RingConfig::default()
    };
    Ring::new(&instances.into_iter().collect::<Desc>(), config)
}

fn traced(ring: &Ring, key: u32) -> RealRingDiagram {
    let mut diagram = RealRingDiagram::new(ring.clone(), NOW);
    diagram.set_walk("{app=\"api\"}", key, &trace_key(ring, key, Operation::WRITE_NO_EXTEND, NOW));
    diagram
}

/// The stops as they are laid out, and the scene.
fn paint(painter: RingPainter<'_>, size: Size) -> (Vec<Stop>, Scene) {
    let viewport = Rect::new(Point::default(), size.width, size.height);
    let mut scene = Scene::default();
    painter.paint(viewport, None, &mut scene);
    let stream = painter.stream_painter(&painter.regions(viewport)).unwrap();
    (stream.reached().to_vec(), scene)
}

#[test]
fn the_drawn_walk_equals_the_answer_of_the_ring_for_1000_random_rings() {
    let mut prng = Prng::stream(1, "walks", 0);
    for case in 0..1_000 {
        let (ring, key) = (random_ring(&mut prng), prng.next_u64() as u32);
        let diagram = traced(&ring, key);
        let painter = diagram.painter();
        let (stops, scene) = paint(painter, SIZES[case % SIZES.len()]);
        let name_of = |stop: &Stop| &painter.view.ingesters[stop.ingester as usize].name;

        // Counted independently of the trace: the stops are the tokens after the key, with none left out.
        let (tokens, owners) = (ring.topology().tokens(), ring.topology().owners());
        let mut position = tokens.partition_point(|token| *token <= key) + tokens.len() - 1;
        for stop in &stops {
            position += if let StopOutcome::SkippedRun(count) = stop.outcome { count } else { 1 };
            assert_eq!(stop.token, tokens[position % tokens.len()], "case {case}");
            assert_eq!(name_of(stop), ring.id(owners[position % tokens.len()]), "case {case}");
        }

        let mut buffer = LookupBuffer::default();
        let picked = ring.trace(key, Operation::WRITE_NO_EXTEND, &mut buffer).taken;
        let replicas: Vec<_> = stops.iter().filter(|stop| stop.is_replica()).collect();
        assert!(
            replicas.iter().map(|stop| name_of(stop)).eq(picked.iter().map(|index| ring.id(*index))),
            "case {case}"
        );
        if let Ok(set) = ring.get(key, Operation::WRITE_NO_EXTEND, ring.health_at(NOW), &mut buffer) {
            let with_copy = replicas.iter().filter(|stop| !stop.is_refused()).map(|stop| name_of(stop));
            assert!(with_copy.eq(set.instances.iter().map(|index| ring.id(*index))), "case {case}");
        }

        let badges = if replicas.len() == 1 { &["owner"][..] } else { &["1st", "2nd", "3rd", "4th", "5th"] };
        for badge in &badges[..replicas.len()] {
            assert!(scene.labels().any(|(_, text)| text == *badge), "case {case}: {badge}");
        }
        assert!(scene.labels().any(|(_, text)| text.starts_with("hash ")), "case {case}: no hash");
    }
}

#[test]
fn the_arrow_reaches_the_stops_one_after_the_other() {
    let mut prng = Prng::stream(2, "walks", 0);
    let ring = std::iter::repeat_with(|| random_ring(&mut prng))
        .find(|ring| ring.config().replication_factor == 3 && ring.instances().len() > 5)
        .unwrap();
    let diagram = traced(&ring, 7);
    let reached_after = |elapsed| {
        let stream = StreamInteraction { is_held: false, elapsed };
        paint(RingPainter { stream, ..diagram.painter() }, SIZES[0]).0
    };
    let all = reached_after(None);
    for count in 0..=all.len() {
        assert_eq!(reached_after(Some(Walk::STOP_TIME * count as u32)), all[..count]);
    }
}

#[test]
fn the_ring_stays_in_place_wherever_the_stream_is() {
    let mut prng = Prng::stream(3, "walks", 0);
    for size in SIZES.repeat(10) {
        let ring = random_ring(&mut prng);
        let camera_at = |key| traced(&ring, key).home_camera(size);
        assert_eq!(camera_at(1 << 30), camera_at(3 << 30));
    }
}
