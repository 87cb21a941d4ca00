//! The tracks are the replica sets that Loki finds.

use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{Desc, InstanceDesc, InstanceState, Operation, RingConfig};

use super::*;
use crate::RealRingDiagram;
use crate::geometry::{KEY_COUNT, Point};
use crate::palette::Role;
use crate::ring::{Rect, RingInteraction, RingLayout, RingPainter};
use crate::scene::{Scene, Style};

const NOW: WallTime = WallTime::from_unix_secs(1_800_000_000);

fn instance(prng: &mut Prng, token_count: u64, zone: &str, is_dead: bool) -> InstanceDesc {
    let mut tokens: Vec<_> = (0..token_count).map(|_| prng.next_u64() as u32).collect();
    tokens.sort_unstable();
    InstanceDesc {
        zone: zone.into(),
        state: InstanceState::Active,
        timestamp: NOW.unix_secs() - if is_dead { 300 } else { 2 },
        tokens: tokens.into(),
        ..InstanceDesc::default()
    }
}

fn diagram_of(instances: Vec<InstanceDesc>, config: RingConfig) -> RealRingDiagram {
    let desc: Desc = (0..).map(|index| format!("ingester-{index}")).zip(instances).collect();
    RealRingDiagram::new(Ring::new(&desc, config), NOW)
}

/// Some instances are dead or leaving, have no zone or no tokens, or have the first and the last key as tokens.
fn random_diagram(prng: &mut Prng) -> RealRingDiagram {
    let zone_count = 1 + prng.below(8);
    let mut instances = vec![instance(prng, 20, "zone-0", false)];
    for _ in 0..prng.below(14) {
        let zone = format!("zone-{}", prng.below(zone_count));
        let is_dead = prng.below(5) == 0;
        let mut instance = instance(prng, 20, &zone, is_dead);
        match prng.below(20) {
            0 => instance.zone = "".into(),
            1 => instance.tokens = Vec::new().into(),
            2 => instance.tokens = vec![0, u32::MAX].into(),
            3 => instance.state = InstanceState::Leaving,
            _ => {}
        }
        instances.push(instance);
    }
    let config = RingConfig {
        replication_factor: 1 + prng.below(5) as usize,
        zone_awareness_enabled: prng.below(2) == 0,
        ..RingConfig::default()
    };
    diagram_of(instances, config)
}

/// Ingesters with 128 tokens in three zones, of which the first `dead_count` are dead.
fn usual_diagram(count: usize, zone_awareness_enabled: bool, dead_count: usize) -> RealRingDiagram {
    let mut prng = Prng::stream(2, "tracks", 0);
    let instances =
        (0..count).map(|index| instance(&mut prng, 128, ["a", "b", "c"][index % 3], index < dead_count));
    diagram_of(instances.collect(), RingConfig { zone_awareness_enabled, ..RingConfig::default() })
}

fn paint(diagram: &RealRingDiagram, selected: Option<u32>) -> (RingLayout, Scene) {
    let interaction = RingInteraction { selected, ..RingInteraction::default() };
    let painter = RingPainter { interaction, ..diagram.painter() };
    let mut scene = Scene::default();
    (painter.paint(Rect::new(Point::default(), 900.0, 600.0), None, &mut scene).layout, scene)
}

#[test]
fn the_tracks_equal_the_replica_sets_on_both_sides_of_every_token_in_300_random_rings() {
    let mut prng = Prng::stream(1, "tracks", 0);
    let mut buffer = LookupBuffer::default();
    for case in 0..300 {
        let diagram = random_diagram(&mut prng);
        let ring = diagram.ring();
        let painter = diagram.painter();
        let tracks = painter.overlays.tracks.as_ref().unwrap();
        let coverage = tracks.coverage(painter.parts());
        let keys =
            ring.topology().tokens().iter().chain(&[0]).flat_map(|token| [token.wrapping_sub(1), *token]);
        for key in keys {
            let crossed = tracks.ranges().iter().filter_map(|ranges| range_at(ranges, key));
            let mut shown: Vec<_> =
                crossed.map(|range| &painter.view.ingesters[range.ingester as usize].name).collect();
            let replicas = ring.trace(key, Operation::WRITE_NO_EXTEND, &mut buffer).taken;
            let mut expected: Vec<_> = replicas.iter().map(|instance| ring.id(*instance)).collect();
            shown.sort();
            expected.sort();
            assert_eq!(shown, expected, "case {case}, key {key}");

            let push = ring.get(key, Operation::WRITE_NO_EXTEND, ring.health_at(NOW), &mut buffer);
            assert_eq!(range_at(&coverage.failing, key).is_some(), push.is_err(), "case {case}, key {key}");
            if let Ok(healthy) = push {
                let hole_count = coverage.holes.iter().filter_map(|holes| range_at(holes, key)).count();
                assert_eq!(hole_count, replicas.len() - healthy.instances.len(), "case {case}, key {key}");
            }
        }
    }
}

#[test]
fn a_selected_ingester_is_painted_where_it_is_a_replica_and_at_least_a_pixel_wide() {
    for (count, is_zone_aware) in [(6, false), (9, true), (100, false)] {
        let diagram = usual_diagram(count, is_zone_aware, 0);
        let (layout, scene) = paint(&diagram, Some(0));
        let strong = scene.layers().filter(|layer| {
            layer.role == Role::owner(0) && layer.opacity >= 1.0 && matches!(layer.style, Style::Stroke(_))
        });
        let arcs: Vec<_> = strong
            .flat_map(|layer| layer.lines())
            .filter(|line| line[0].distance(layout.center) > layout.inner_radius())
            .map(|line| (layout.key_at(line[0]), layout.key_at(line[line.len() - 1])))
            .collect();
        let pixels = |from: u32, to: u32| f64::from(to.wrapping_sub(from)) * layout.pixels_per_key();
        assert!(arcs.iter().all(|(from, to)| pixels(*from, *to) >= 1.0), "{count}");

        for key in (1..2_000).map(|step| (f64::from(step) / 2_000.0 * KEY_COUNT) as u32) {
            let mut here = arcs.iter().filter(|(from, to)| pixels(*from, key) <= pixels(*from, *to));
            if diagram.ring().push_replicas(key, &mut LookupBuffer::default()).contains(&0) {
                assert!(here.next().is_some(), "{count}: {key} isn't painted");
            } else {
                assert!(here.all(|(from, to)| pixels(*from, *to) < 1.25), "{count}: {key} is painted");
            }
        }
    }
}

#[test]
fn the_centre_counts_the_copies_and_only_failing_pushes_make_the_band_red() {
    for (dead_count, selected, caption) in [
        (0, None, "384 tokens 3 copies one in each zone"),
        (0, Some(2), "ingester-2 keeps every stream"),
        (1, None, "Only 2 copies of every stream"),
        (2, None, "Pushes fail for every stream"),
    ] {
        let (layout, scene) = paint(&usual_diagram(3, true, dead_count), selected);
        let text = scene.labels().map(|(_, text)| text).collect::<Vec<_>>().join(" ");
        assert!(text.contains(caption), "{text}");
        let is_red =
            scene.layers().any(|layer| layer.role == Role::Bad && layer.style == Style::Stroke(layout.band));
        assert_eq!(is_red, dead_count == 2);
    }
}
