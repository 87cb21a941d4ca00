//! The old names of renamed methods.
//! `compat` in the crate `ringside` explains the rest.

#![allow(deprecated, reason = "this module is made of deprecated names")]

#[macro_use]
#[path = "../../engine/src/compat/macros.rs"]
mod macros;

use std::sync::Arc;
use std::time::Duration;

use ringside_draw::Hover;
use ringside_draw::geometry::Point;
use ringside_draw::ring::RingView;
use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::loki::service::Availability;
use ringside_simulator::share::Permalink;
use ringside_simulator::view::ring_view::RequestStatus;
use ringside_simulator::{Branch, FrameResult, SimulatorError};

use crate::{
    Figure, FigureOptions, FigureOptionsError, FigureProbe, Goal, GoalError, GoalProgress, StatusBadge,
};

renamed_methods! {
    impl Figure {
        fn run(&self) -> &Branch = branch;
        fn play(&mut self, playing: bool) = set_playing;
        fn searches(&self) -> bool = is_searching;
        fn jumps(&self) -> bool = is_seeking;
        fn toggle(&mut self, name: &str) -> Result<(), SimulatorError> = kill_or_start;
        fn freeze(&mut self, name: &str) -> Result<(), SimulatorError> = toggle_freeze;
        fn cut_link(&mut self, from: &str, to: &str) -> Result<(), SimulatorError> = toggle_link;
        fn cut_in_two(&mut self) -> Result<(), SimulatorError> = toggle_partition;
        fn is_cut(&self) -> bool = is_partitioned;
        fn rings(&self) -> usize = ring_count;
        fn sentence(&self) -> String = narration;
        fn verdicts(&self) -> Vec<StatusBadge> = badges;
        fn worst(&self) -> Option<Availability> = worst_availability;
        fn pursuit(&self) -> Option<&GoalProgress> = goal_progress;
        fn aim(&mut self, goal: Option<Goal>) = set_goal;
        fn goal(&self, text: &str) -> Result<Goal, GoalError> = parse_goal;
        fn ask(&self, probe: &FigureProbe) -> Option<String> = evaluate;
        fn logged(&self, pod: &str) -> Option<impl Iterator<Item = (Duration, String)>> = log_lines;
        fn replay(&mut self) -> Result<(), SimulatorError> = restart;
        fn trace(&mut self, labels: Labels) = trace_stream;
        fn finish(&mut self) = finish_pending_work;
        fn victim(&self) -> Option<Arc<str>> = pod_to_kill;
        fn services(&self) -> impl Iterator<Item = &RequestStatus> = request_statuses;
        fn hit(&self, point: Point, radius: f64) -> Option<Hover> = hit_test;
        fn facts(&self) -> Vec<String> = text_alternative;
        fn worst_services(&self) -> (Availability, Availability) = worst_push_and_query;
        fn end(&self) -> Instant = end_time;
        fn frame(&mut self, elapsed: Duration, has_budget: impl FnMut()
            -> bool) -> FrameResult = advance_frame;
        fn follow(&mut self, name: &str) = follow_heartbeat;
        fn follow_now(&mut self, name: Option<&str>) = follow_heartbeat_now;
        fn unfollow(&mut self) = unfollow_heartbeat;
        fn selected(&self) -> Option<&Arc<str>> = selected_pod_name;
        fn view(&self) -> &RingView = ring_view;
        fn link(&self) -> Option<String> = permalink_query;
    }
    impl FigureOptions {
        fn read(attribute: impl Fn(&str)
            -> Option<String>) -> Result<Self, FigureOptionsError> = from_attributes;
        fn of(permalink: Permalink, attribute: impl Fn(&str)
            -> Option<String>) -> Result<Self, FigureOptionsError> = from_permalink;
    }
    impl GoalProgress {
        fn sentence(&self) -> String = summary;
        fn is_missed(&self) -> bool = is_over_step_limit;
    }
}
