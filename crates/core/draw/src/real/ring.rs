//! Diagram of a real cluster's ring, zoomable down to single tokens, with hit testing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{ReplicationStrategy, Ring, token_distance};
use ringside_engine::loki::trace::KeyTrace;

use crate::camera::Camera;
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::ring::{
    IngesterView, Outlook, Overlays, PaintedRing, Rect, RingEntry, RingInteraction, RingPainter, RingView,
    StreamInteraction, TracedStream, Tracks, Walk,
};
use crate::scene::Scene;
use crate::snapshot::ProcessState;
use crate::table::natural_cmp;
use crate::{ring, step_around};

/// The keys that a token owns: from the previous token up to, but excluding, the token itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct TokenArc {
    /// The token's index in the ring's sorted tokens.
    pub position: usize,
    pub token: u32,
    /// The first key, which equals the previous token.
    pub from: u32,
    /// Number of keys; 2³² in a ring with one token.
    pub keys: u64,
    /// The index of the instance that owns the token.
    pub owner: u32,
}

/// An element of the diagram that can be under the pointer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RealRingTarget {
    /// An instance, by its index in the ring.
    Instance(u32),
    /// A token's arc, by the token's position.
    Token(usize),
}

/// The user's selection, and the element under the pointer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct RealRingFocus {
    pub hover: Option<RealRingTarget>,
    /// The selected instance's index.
    pub instance: Option<u32>,
    /// The selected token's position.
    pub token: Option<usize>,
}

/// A ring, prepared for painting.
#[derive(Debug)]
pub struct RealRingDiagram {
    ring: Ring,
    view: RingView,
    overlays: Overlays,
    /// Instance indices in display order around the ring.
    display_order: Vec<u32>,
    /// Each instance's colour index, which stays stable when other instances join or leave.
    colour_indices: BTreeMap<Arc<str>, u32>,
}

impl RealRingDiagram {
    /// Prepares `ring` for painting, with heartbeats evaluated at `now`.
    pub fn new(ring: Ring, now: WallTime) -> Self {
        let mut diagram = Self {
            ring,
            view: RingView::default(),
            overlays: Overlays::default(),
            display_order: Vec::new(),
            colour_indices: BTreeMap::new(),
        };
        diagram.update_tokens();
        diagram.update_ingesters(now);
        diagram
    }

    /// Replaces the ring with a newer one. Data that depends only on the tokens is recomputed only if they
    /// changed.
    pub fn with_ring(mut self, ring: Ring, now: WallTime) -> Self {
        let has_same_tokens = Arc::ptr_eq(self.ring.topology(), ring.topology());
        self.ring = ring;
        if !has_same_tokens {
            self.update_tokens();
        }
        self.update_ingesters(now);
        self
    }

    fn update_tokens(&mut self) {
        let (instances, topology) = (self.ring.instances(), self.ring.topology());
        let mut order: Vec<_> = (0..instances.len() as u32).collect();
        let sort_key = |instance: &u32| (topology.zone_of(*instance), &*instances[*instance as usize].0);
        sort::by(&mut order, |a, b| RingView::cmp_display_order(sort_key(a), sort_key(b)));
        let mut display_indices = vec![0; order.len()];
        order
            .iter()
            .zip(0..)
            .for_each(|(instance, display_index)| display_indices[*instance as usize] = display_index);
        self.view.set_tokens(topology, &display_indices);
        self.view.places = display_indices.into_iter().map(Some).collect();
        self.view.zones = topology.zones().iter().map(Arc::clone).collect();
        self.clear_traced_stream();
        self.overlays.tracks = None;
        self.display_order = order;
        self.assign_colours();
    }

    /// Gives new instances the lowest unused colour indices.
    fn assign_colours(&mut self) {
        let instances = self.ring.instances();
        self.colour_indices.retain(|id, _| self.ring.index_of(id).is_some());
        let used_indices: BTreeSet<_> = self.colour_indices.values().copied().collect();
        let mut new_ids: Vec<_> = instances.iter().map(|(id, _)| id).collect();
        new_ids.retain(|id| !self.colour_indices.contains_key(*id));
        sort::by(&mut new_ids, |a, b| natural_cmp(a, b));
        let free_indices = (0..).filter(|index| !used_indices.contains(index));
        self.colour_indices.extend(new_ids.into_iter().cloned().zip(free_indices));
        let colour_of = |instance: &u32| self.colour_indices.get(&instances[*instance as usize].0).copied();
        self.view.colours = self.display_order.iter().filter_map(colour_of).collect();
    }

    /// Overrides the process state of each instance that is listed in `processes`.
    pub fn set_process_states(&mut self, processes: &BTreeMap<Arc<str>, ProcessState>) {
        for ingester in &mut self.view.ingesters {
            if let Some(process) = processes.get(&ingester.name) {
                ingester.process = *process;
            }
        }
    }

    /// A text alternative for the diagram, with a sentence for each instance.
    pub fn descriptions(&self) -> Vec<String> {
        self.view.descriptions()
    }

    fn update_ingesters(&mut self, now: WallTime) {
        let ring = &self.ring;
        let to_ingester_view = |&instance: &u32| {
            let entry = RingEntry::new(ring, instance, now);
            IngesterView {
                name: Arc::clone(ring.id(instance)),
                zone: ring.topology().zone_of(instance) as u16,
                // A `/ring` response reveals the state of a process only through its heartbeats.
                process: if entry.is_unhealthy() { ProcessState::Unknown } else { ProcessState::Up },
                entry: Some(entry),
            }
        };
        self.view.ingesters = self.display_order.iter().map(to_ingester_view).collect();
        self.set_outlook(None);
    }

    /// Marks what a loss would do. `ring` has the same instances as this one, and the settings of that answer.
    pub fn set_outlook(&mut self, answer: Option<(Arc<Ring>, Outlook)>) {
        let (ring, outlook) = answer.unzip();
        // The answer may still be about the previous ring.
        let is_current = |ring: &Arc<Ring>| {
            ring.instances().len() == self.ring.instances().len()
                && ring.topology().tokens() == self.ring.topology().tokens()
        };
        let ring = ring.filter(is_current).unwrap_or_else(|| self.ring.clone().into());
        // Other rings than that of the ingesters have no quorum.
        let takes_pushes = ring.config().strategy == ReplicationStrategy::Default;
        if self.overlays.tracks.as_ref().is_none_or(|tracks| tracks.ring.config() != ring.config()) {
            let places = self.view.places.iter().flatten().copied().collect();
            self.overlays.tracks = takes_pushes.then(|| Arc::new(Tracks::new(ring, places)));
        }
        self.overlays.outlook = outlook;
    }

    /// Marks a stream's key and its replicas. Each replica is an instance index and whether that instance can
    /// serve the stream.
    pub fn set_traced_stream(&mut self, labels: &str, key: u32, replicas: impl Iterator<Item = (u32, bool)>) {
        let display_index = |instance: u32| self.view.places[instance as usize].unwrap_or_default();
        let stream_replicas =
            replicas.map(|(instance, is_available)| (display_index(instance), is_available)).collect();
        self.view.stream = Some(TracedStream { labels: labels.into(), key, copies: stream_replicas });
        self.overlays.walk = None;
    }

    /// Shows a stream with the walk in `trace`. `labels` is empty for a bare position on the ring.
    pub fn set_walk(&mut self, labels: &str, key: u32, trace: &KeyTrace) {
        let display_index = |instance: u32| self.view.ingester_index(instance).unwrap_or_default();
        // A ring page doesn’t say whether a process answers.
        let walk = Walk::new(&self.ring, trace, display_index, |_| true);
        self.view.stream = Some(TracedStream { labels: labels.into(), key, copies: walk.copies() });
        self.overlays.walk = Some(walk);
    }

    pub fn clear_traced_stream(&mut self) {
        (self.view.stream, self.overlays.walk) = (None, None);
    }

    pub fn painter(&self) -> RingPainter<'_> {
        RingPainter::new(&self.view, &self.overlays)
    }

    /// The ring key of the traced stream.
    pub fn traced_key(&self) -> Option<u32> {
        self.view.stream.as_ref().map(|stream| stream.key)
    }

    /// A camera that shows the whole ring on a canvas of this size.
    pub fn home_camera(&self, size: Size) -> Camera {
        let layout = self.painter().layout(canvas_rect(size));
        Camera::home(size, layout.center, layout.radius)
    }

    pub fn ring(&self) -> &Ring {
        &self.ring
    }

    /// An instance's colour, or its zone’s; `None` without zones if there are more instances than colours.
    pub fn colour(&self, instance: u32) -> Option<Role> {
        let display_index = self.view.ingester_index(instance)?;
        let is_distinctive = self.view.has_zones() || self.display_order.len() <= ring::MAX_COLOURED;
        is_distinctive.then(|| self.view.colour(display_index))
    }

    /// The arc of the token at a position.
    pub fn arc_at(&self, position: usize) -> Option<TokenArc> {
        let topology = self.ring.topology();
        let tokens = topology.tokens();
        let &token = tokens.get(position)?;
        let from = tokens[(position + tokens.len() - 1) % tokens.len()];
        let owner = topology.owners()[position];
        Some(TokenArc { position, token, from, keys: token_distance(from, token), owner })
    }

    /// Position of an instance's token; `None` if another instance owns it.
    pub fn position_of(&self, instance: u32, token: u32) -> Option<usize> {
        let topology = self.ring.topology();
        let position = topology.search(token.wrapping_sub(1));
        let is_owner =
            topology.tokens().get(position) == Some(&token) && topology.owners()[position] == instance;
        is_owner.then_some(position)
    }

    /// The element under `point`. `tolerance` enlarges the targets for touch input.
    pub fn hit_test(&self, camera: &Camera, point: Point, tolerance: f64) -> Option<RealRingTarget> {
        let layout = self.painter().layout(canvas_rect(camera.size())).with_camera(camera);
        match layout.hit_test(&self.view, point, tolerance)? {
            ring::RingTarget::Ingester(display_index) => {
                Some(RealRingTarget::Instance(self.display_order[display_index as usize]))
            }
            ring::RingTarget::Key(key) if !self.view.tokens.is_empty() => {
                Some(RealRingTarget::Token(self.ring.topology().search(key)))
            }
            _ => None,
        }
    }

    /// Moves `delta` tokens from `position`, clockwise if positive. With an `instance`, only that instance's
    /// tokens count.
    pub fn step_token(&self, position: Option<usize>, instance: Option<u32>, delta: isize) -> Option<usize> {
        let topology = self.ring.topology();
        let Some(instance) = instance else { return step_around(position, delta, topology.tokens().len()) };
        let own_tokens = self.ring.instance(instance).tokens.as_slice();
        let current_token = position.map(|position| topology.tokens()[position]);
        let start_index = match current_token {
            Some(token) => own_tokens.partition_point(|&other| other < token) as isize,
            None if delta > 0 => -1,
            None => 0,
        };
        // If the current token isn't the instance's, `start_index` already points at the instance's next
        // token.
        let is_one_step_ahead = current_token
            .is_some_and(|token| own_tokens.get(start_index as usize) != Some(&token))
            && delta > 0;
        let next_index = start_index + delta - isize::from(is_one_step_ahead);
        let next_token = (!own_tokens.is_empty())
            .then(|| own_tokens[next_index.rem_euclid(own_tokens.len() as isize) as usize])?;
        self.position_of(instance, next_token)
    }

    /// Position of an instance's token nearest to a key, in either direction.
    pub fn nearest_token(&self, instance: u32, key: u32) -> Option<usize> {
        let tokens = self.ring.instances().get(instance as usize)?.1.tokens.as_slice();
        let distance = |token: u32| token.wrapping_sub(key).min(key.wrapping_sub(token));
        let nearest = tokens.iter().copied().min_by_key(|&token| distance(token))?;
        self.position_of(instance, nearest)
    }

    /// Draws the part of the ring that `camera` shows.
    pub fn paint(&self, camera: &Camera, focus: RealRingFocus, scene: &mut Scene) {
        self.paint_with_stream(camera, focus, StreamInteraction::default(), scene);
    }

    /// Like `paint`, while the user handles the stream.
    pub fn paint_with_stream(
        &self,
        camera: &Camera,
        focus: RealRingFocus,
        stream: StreamInteraction,
        scene: &mut Scene,
    ) -> PaintedRing {
        let display_index = |instance: u32| self.view.ingester_index(instance);
        // Any key of a token's arc identifies the arc, and its last key always exists.
        let key_of = |position: usize| Some(self.arc_at(position)?.token.wrapping_sub(1));
        let hovered = match focus.hover {
            Some(RealRingTarget::Instance(instance)) => {
                display_index(instance).map(ring::RingTarget::Ingester)
            }
            Some(RealRingTarget::Token(position)) => key_of(position).map(ring::RingTarget::Key),
            None => None,
        };
        let interaction = RingInteraction {
            pointed: hovered,
            selected: focus.instance.and_then(display_index),
            key: focus.token.and_then(key_of),
            ..RingInteraction::default()
        };
        scene.clear();
        RingPainter { interaction, stream, ..self.painter() }.paint(
            canvas_rect(camera.size()),
            Some(camera),
            scene,
        )
    }
}

const fn canvas_rect(size: Size) -> Rect {
    Rect::new(Point::new(0.0, 0.0), size.width, size.height)
}

#[cfg(test)]
mod tests {
    use ringside_engine::dskit::ring::{Desc, InstanceDesc, InstanceState, RingConfig};

    use super::*;

    const SIZE: Size = Size { width: 800.0, height: 700.0 };

    /// Builds a diagram of `count` healthy instances in `zone_count` zones, with tokens spread by a
    /// multiplicative hash.
    fn test_diagram(count: u32, tokens_per_instance: u32, zone_count: u32) -> RealRingDiagram {
        let instance = |index: u32| {
            let tokens = (0..tokens_per_instance)
                .map(|i| (index * tokens_per_instance + i).wrapping_mul(2_654_435_761));
            let desc = InstanceDesc {
                addr: Arc::from(format!("10.0.0.{index}:9095")),
                zone: Arc::from(if zone_count > 1 {
                    format!("zone-{}", index % zone_count)
                } else {
                    String::new()
                }),
                state: InstanceState::Active,
                timestamp: 1_000,
                tokens: tokens.into_iter().collect::<Vec<_>>().into(),
                ..Default::default()
            };
            (format!("ingester-{index}"), desc)
        };
        let desc: Desc = (0..count).map(instance).collect();
        RealRingDiagram::new(Ring::new(&desc, RingConfig::default()), WallTime::from_unix_secs(1_002))
    }

    fn painted_labels(diagram: &RealRingDiagram, camera: &Camera, focus: RealRingFocus) -> Vec<String> {
        let mut scene = Scene::default();
        diagram.paint(camera, focus, &mut scene);
        scene.labels().map(|(_, text)| text.to_owned()).collect()
    }

    #[test]
    fn a_point_on_the_band_hits_the_first_token_above_its_key() {
        let diagram = test_diagram(3, 128, 1);
        let camera = diagram.home_camera(SIZE);
        for position in [0, 1, 200, 383] {
            let arc = diagram.arc_at(position).unwrap();
            let middle = f64::from(arc.from) + arc.keys as f64 / 2.0;
            assert_eq!(
                diagram.hit_test(&camera, camera.point_at(middle, -8.0), 0.0),
                Some(RealRingTarget::Token(position))
            );
        }
        assert_eq!(diagram.hit_test(&camera, camera.center(), 0.0), None);
    }

    #[test]
    fn hit_test_finds_every_instance_in_display_order() {
        for zone_count in [1, 3] {
            let diagram = test_diagram(12, 8, zone_count);
            let camera = diagram.home_camera(SIZE);
            let layout = diagram.painter().layout(canvas_rect(SIZE));
            let mut hit_ids = Vec::new();
            for disc in &layout.discs {
                let Some(RealRingTarget::Instance(instance)) = diagram.hit_test(&camera, *disc, 0.0) else {
                    panic!("no instance is hit")
                };
                hit_ids.push(diagram.ring().id(instance).to_string());
            }
            let first_four = hit_ids[..4].join(" ");
            let expected = if zone_count == 1 {
                "ingester-0 ingester-1 ingester-2 ingester-3"
            } else {
                "ingester-0 ingester-3 ingester-6 ingester-9"
            };
            assert_eq!(first_four, expected);
        }
    }

    #[test]
    fn an_instance_keeps_its_colour_when_another_joins_before_it() {
        let ring_of = |names: &[&str]| {
            let instance = |(index, name): (u32, &&str)| {
                let desc = InstanceDesc {
                    state: InstanceState::Active,
                    timestamp: 1_000,
                    tokens: vec![index * 1_000 + 1].into(),
                    ..Default::default()
                };
                ((*name).to_owned(), desc)
            };
            let desc: Desc = (0..).zip(names).map(instance).collect();
            Ring::new(&desc, RingConfig::default())
        };
        let now = WallTime::from_unix_secs(1_002);
        let colour =
            |diagram: &RealRingDiagram, name: &str| diagram.colour(diagram.ring().index_of(name).unwrap());
        let diagram = RealRingDiagram::new(ring_of(&["b", "c"]), now);
        let colours_before = [colour(&diagram, "b"), colour(&diagram, "c")];
        let diagram = diagram.with_ring(ring_of(&["a", "b", "c"]), now);
        assert_eq!([colour(&diagram, "b"), colour(&diagram, "c")], colours_before);
        assert!(!colours_before.contains(&colour(&diagram, "a")));
        let diagram = diagram.with_ring(ring_of(&["a", "c", "d"]), now);
        assert_eq!(colour(&diagram, "d"), colours_before[0], "b's colour is free again");
    }

    #[test]
    fn arcs_follow_each_other_and_cover_the_ring() {
        let diagram = test_diagram(3, 128, 1);
        let total: u64 = (0..384).map(|position| diagram.arc_at(position).unwrap().keys).sum();
        assert_eq!(total, 1 << 32);
        assert_eq!(diagram.arc_at(384), None);
    }

    #[test]
    fn stepping_wraps_around_the_ring_and_an_instances_tokens() {
        let diagram = test_diagram(3, 4, 1);
        assert_eq!(diagram.step_token(None, None, 1), Some(0));
        assert_eq!(diagram.step_token(Some(11), None, 1), Some(0));
        assert_eq!(diagram.step_token(Some(0), None, -1), Some(11));
        let mut position = None;
        for _ in 0..4 {
            position = diagram.step_token(position, Some(1), 1);
            assert_eq!(diagram.arc_at(position.unwrap()).unwrap().owner, 1);
        }
        let first = diagram.step_token(None, Some(1), 1);
        assert_eq!(diagram.step_token(position, Some(1), 1), first, "four steps are once round");
    }

    #[test]
    fn the_nearest_token_is_found_across_key_zero() {
        let diagram = test_diagram(3, 4, 1);
        let token = |position: Option<usize>| diagram.arc_at(position.unwrap()).unwrap().token;
        let own_tokens: Vec<u32> = diagram.ring().instance(1).tokens.as_slice().to_vec();
        for &expected in &own_tokens {
            assert_eq!(token(diagram.nearest_token(1, expected.wrapping_add(3))), expected);
        }
        let distance_to_zero = |token: u32| token.min(token.wrapping_neg());
        let nearest = own_tokens.iter().copied().min_by_key(|&token| distance_to_zero(token)).unwrap();
        assert_eq!(token(diagram.nearest_token(1, 0)), nearest);
        assert_eq!(diagram.nearest_token(9, 0), None);
    }

    #[test]
    fn zoomed_in_slices_are_labelled_with_owner_and_token() {
        let mut diagram = test_diagram(1000, 512, 1);
        diagram.set_traced_stream("{app=\"api\"}", 1_000_000_000, [(3, true), (4, false)].into_iter());
        let mut camera = diagram.home_camera(SIZE);
        camera.look_at(1e9, 50_000.0);
        let arc = diagram.arc_at(diagram.ring().topology().search(1_000_000_000)).unwrap();
        let texts = painted_labels(&diagram, &camera, RealRingFocus::default());
        assert!(texts.contains(&diagram.ring().id(arc.owner).to_string()), "{texts:?}");
        assert!(texts.contains(&arc.token.to_string()), "{texts:?}");
    }

    #[test]
    fn a_traced_stream_shows_its_labels_until_cleared() {
        let mut diagram = test_diagram(3, 16, 1);
        diagram.set_traced_stream("{app=\"api\"}", 7, [(0, true), (1, true), (2, false)].into_iter());
        assert_eq!(diagram.traced_key(), Some(7));
        assert!(
            painted_labels(&diagram, &diagram.home_camera(SIZE), RealRingFocus::default())
                .contains(&"{app=\"api\"}".into())
        );
        diagram.clear_traced_stream();
        assert_eq!(diagram.traced_key(), None);
    }

    #[test]
    fn an_empty_ring_can_be_drawn_and_hit_tested() {
        let diagram = test_diagram(0, 0, 1);
        let camera = diagram.home_camera(SIZE);
        assert!(painted_labels(&diagram, &camera, RealRingFocus::default()).is_empty());
        assert_eq!(diagram.hit_test(&camera, camera.point_at(5.0, -8.0), 4.0), None);
    }
}
