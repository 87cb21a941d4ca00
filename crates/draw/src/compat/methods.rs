//! The old names of renamed methods.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::Arc;

use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::dskit::ring::{DisplayedState, Ring, Topology};

use crate::beliefs::BeliefMatrix;
use crate::camera::Camera;
use crate::geometry::{KeySpan, Point, Size};
use crate::palette::{Rgb, Role};
use crate::real::partitions::PartitionsView;
use crate::ring::{
    ButtonPlacer, FollowedHeartbeat, IngesterView, Newcomer, Rect, RingLayout, RingTarget, RingView,
};
use crate::scene::{Anchor, Image, Label, Layer, Scene, Style};
use crate::snapshot::{Belief, Beliefs, Lane, Milestone, Node, Phase, ProcessState, Snapshot};
use crate::table::{InstanceColumn, InstanceRow, RowWindow, SortOrder};
use crate::timeline::{TimeWindow, TimelineDiagram};
use crate::{BeliefCell, Hover, Interaction, RealRingDiagram, RealRingTarget, TokenArc};

renamed_methods! {
    impl Belief {
        fn instance(self) -> Option<DisplayedState> = visible_ring_state;
    }
    impl BeliefMatrix {
        fn hit(&self, point: Point) -> Option<BeliefCell> = hit_test;
        fn place_of(&self, cell: BeliefCell) -> (Point, Size) = cell_bounds;
    }
    impl Beliefs {
        fn observers(&self) -> usize = observer_count;
        fn nodes(&self) -> usize = node_count;
        fn silence(&mut self, observer: u32) = clear_row;
        fn truth_name(&self) -> &'static str = top_row_label;
        fn truth(&self) -> &[Belief] = true_states;
        fn truth_mut(&mut self) -> &mut [Belief] = true_states_mut;
        fn agreement(&self) -> (usize, usize) = agreement_counts;
    }
    impl ButtonPlacer {
        fn beside(&self, layout: &RingLayout, ingester_index: u32, text: &str)
            -> Option<Point> = place_beside;
        fn between(&self, a: Point, b: Point, text: &str) -> Option<Point> = place_between;
    }
    impl Camera {
        const fn at_home(&self) -> Self = to_home;
        fn at(&self, key: f64, offset: f64) -> Point = point_at;
        fn place(&self, point: Point) -> (f64, f64) = to_polar;
        fn look_there(&mut self, key: f64) = pan_to;
        fn toward(&self, target: &Self, progress: f64) -> Self = interpolate;
        fn visible(&self, margin: f64) -> KeySpan = visible_span;
    }
    impl FollowedHeartbeat {
        fn count(&self) -> usize = received_count;
        fn took(&self) -> Option<String> = format_elapsed;
    }
    impl IngesterView {
        fn is_in_trouble(&self) -> bool = has_problem;
        fn condition(&self) -> String = status_text;
    }
    impl InstanceColumn {
        const fn is_number(self) -> bool = is_numeric;
    }
    impl InstanceRow {
        fn deviation(&self) -> f64 = deviation_percent;
    }
    impl Interaction {
        fn points_at(&self, node: u32) -> bool = highlights_node;
        fn points_at_message(&self, id: u64) -> bool = highlights_message;
    }
    impl KeySpan {
        fn to(self) -> f64 = end;
        fn parts(self, from: f64, len: f64) -> impl Iterator<Item = (f64, f64)> = clip;
        fn holds(self, key: f64) -> bool = contains;
    }
    impl Lane {
        fn at(&self, at: Instant) -> Phase = phase_at;
        fn has_trouble(&self) -> bool = has_had_problem;
        fn enter(&mut self, at: Instant, phase: Phase) = enter_phase;
    }
    impl Layer {
        fn faint(&mut self, opacity: f64) -> &mut Self = with_opacity;
        fn start(&mut self, point: Point) = move_to;
        fn to(&mut self, point: Point) = line_to;
    }
    impl Milestone {
        fn concerns(&self, node: u32) -> bool = involves;
    }
    impl Newcomer {
        fn of(ring: &Ring, view_indices: &[u32], now: WallTime) -> Vec<Self> = find_all;
    }
    impl Node {
        fn heard_of(name: &Arc<str>) -> Self = from_name;
    }
    impl PartitionsView {
        fn sentence(&self) -> String = summary;
        fn facts(&self) -> Vec<String> = descriptions;
        fn trace(&mut self, labels: &str, partition_id: i32) = set_traced_stream;
    }
    impl RealRingDiagram {
        fn renewed(self, ring: Ring, now: WallTime) -> Self = with_ring;
        fn tell(&mut self, processes: &BTreeMap<Arc<str>, ProcessState>) = set_process_states;
        fn facts(&self) -> Vec<String> = descriptions;
        fn untrace(&mut self) = clear_traced_stream;
        fn home(&self, size: Size) -> Camera = home_camera;
        fn hit(&self, camera: &Camera, point: Point, tolerance: f64) -> Option<RealRingTarget> = hit_test;
        fn step(&self, position: Option<usize>, instance: Option<u32>, delta: isize)
            -> Option<usize> = step_token;
        fn trace(&mut self, labels: &str, key: u32, replicas: impl Iterator<Item = (u32, bool)>)
            = set_traced_stream;
        fn arc(&self, position: usize) -> Option<TokenArc> = arc_at;
    }
    impl Rect {
        fn middle(&self) -> Point = center;
        fn of_text(position: Point, anchor: Anchor, width: f64, font_size: f64) -> Self = from_text;
        fn meets(&self, other: &Self) -> bool = overlaps;
    }
    impl Rgb {
        fn mixed(self, other: Self, percent: u32) -> Self = mix;
        fn contrast(self, other: Self) -> f64 = contrast_ratio;
    }
    impl RingLayout {
        fn through(self, camera: &Camera) -> Self = with_camera;
        fn rim(&self) -> f64 = rim_margin;
        fn inner(&self) -> f64 = inner_radius;
        fn hit(&self, view: &RingView, point: Point, tolerance: f64) -> Option<RingTarget> = hit_test;
        fn at_key(&self, key: u32, distance: f64) -> Point = point_at_key;
    }
    impl RingView {
        fn order(a: (usize, &str), b: (usize, &str)) -> Ordering = cmp_display_order;
        fn place_of(&self, node: u32) -> Option<u32> = ingester_index;
        fn place_tokens(&mut self, topology: &Topology, view_indices: &[u32]) = set_tokens;
        fn owned(&self) -> Vec<f64> = ownership_fractions;
        fn common_name(&self) -> &str = common_name_prefix;
        fn facts(&self) -> Vec<String> = descriptions;
    }
    impl Role {
        const fn of_letters(self) -> Self = text_role;
        fn property(self) -> String = css_property;
    }
    impl RowWindow {
        fn at(row_count: usize, scroll_top: f64, viewport_height: f64, row_height: f64) -> Self = for_scroll;
    }
    impl Scene {
        fn image(&mut self, top_left: Point, columns: usize, rows: usize) -> &mut Image = new_image;
        fn shown_image(&self) -> Option<&Image> = current_image;
        fn layers_for(&mut self, roles: impl Iterator<Item = Role>, style: Style) -> usize = add_layers;
        fn layer(&mut self, role: Role, style: Style) -> &mut Layer = add_layer;
        fn label(
            &mut self, anchor_point: Point, role: Role, anchor: Anchor, text: std::fmt::Arguments<'_>
        ) -> &mut Label = add_label;
    }
    impl Size {
        fn middle(self) -> Point = center;
        fn holds(self, point: Point, margin: f64) -> bool = contains;
    }
    impl Snapshot {
        fn zone_text(&self, zone: u16) -> String = format_zone;
        fn name(&self, node: u32) -> &str = node_name;
    }
    impl SortOrder {
        fn clicked(self, column: InstanceColumn) -> Self = after_click;
    }
    impl TimeWindow {
        fn holds(self, at: Instant) -> bool = contains;
    }
    impl TimelineDiagram {
        fn hit(&self, point: Point, tolerance: f64) -> Option<Hover> = hit_test;
    }
}
