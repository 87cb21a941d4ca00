//! The rows of a simulated run's timeline: what users meet and, once they are unfolded, the pods.

use ringside_engine::base::sort;
use ringside_engine::base::time::Instant;
use ringside_engine::loki::service::ServiceLevel;

use super::{MIN_LABELLED_HEIGHT, Row, TimelineDiagram};
use crate::geometry::Point;
use crate::snapshot::History;

/// The heights of the markers above the lanes, of a lane, and of the axis below the lanes.
pub(super) const MARKERS_HEIGHT: f64 = 31.0;
pub(super) const ROW_HEIGHT: f64 = 21.0;
pub(super) const FOOTER_HEIGHT: f64 = 27.0;
const MAX_POD_LANES: usize = 12;

/// The kind of the pods that get their lanes first.
pub const INGESTER: &str = "ingester";

/// How one kind of request fares.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RequestState {
    pub level: ServiceLevel,
    /// What is said of requests that get through, but not as usual, such as `need a retry`.
    pub hindrance: Option<&'static str>,
}

impl From<ServiceLevel> for RequestState {
    fn from(level: ServiceLevel) -> Self {
        Self { level, hindrance: None }
    }
}

/// What the timeline shows of a simulated run, besides its history.
#[derive(Debug, Clone, Default)]
pub struct RunOverview {
    /// For `[pushes, queries]`: the changes in how well they work, oldest first.
    pub levels: [Vec<(Instant, RequestState)>; 2],
    /// Faults that last, sorted by their start.
    pub faults: Vec<FaultSpan>,
    /// What each node is, such as `querier`; `None` for a pod that was removed on purpose.
    pub kinds: Vec<Option<&'static str>>,
}

/// A fault with a beginning and an end, such as a cut network.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FaultSpan {
    pub from: Instant,
    /// `None` if no command ends it.
    pub to: Option<Instant>,
    pub label: String,
}

impl TimelineDiagram {
    pub fn set_overview(&mut self, overview: RunOverview) {
        self.overview = overview;
    }

    /// Folds or unfolds the pods if the name of a lane is at `point`. Returns whether it is.
    pub fn toggle_fold(&mut self, point: Point) -> bool {
        let is_on_name = point.x < self.area.left && self.area.lane_at(point.y).is_some();
        self.shows_pods ^= is_on_name;
        is_on_name
    }

    /// The canvas height, in pixels, at which all rows are legible.
    pub fn preferred_height(&self) -> f64 {
        let pod_count = self.unfolded_pods().take(MAX_POD_LANES).count();
        MARKERS_HEIGHT + (self.status_rows().count() + pod_count) as f64 * ROW_HEIGHT + FOOTER_HEIGHT
    }

    fn status_rows(&self) -> impl Iterator<Item = Row> {
        [Row::Requests(0), Row::Requests(1)]
            .into_iter()
            .chain(self.log_lines.is_some().then_some(Row::LogLines))
    }

    /// The index and the kind of each pod, if the pods are unfolded.
    fn unfolded_pods(&self) -> impl Iterator<Item = (u32, &'static str)> {
        let kinds = self.overview.kinds.iter().filter(|_| self.shows_pods);
        (0..self.node_count).zip(kinds).filter_map(|(node, kind)| Some((node, (*kind)?)))
    }

    /// The rows in a canvas of this height. The selected pod and those with problems get their lanes first.
    pub(super) fn overview_rows(&self, history: &History, selected: Option<u32>, height: f64) -> Vec<Row> {
        let max_rows = ((height - MARKERS_HEIGHT - FOOTER_HEIGHT) / MIN_LABELLED_HEIGHT) as usize;
        let mut pods: Vec<_> = self.unfolded_pods().collect();
        sort::by_key(&mut pods, |&(node, kind)| {
            (selected != Some(node), !history.lanes[node as usize].has_had_problem(), kind != INGESTER)
        });
        pods.truncate(MAX_POD_LANES.min(max_rows.saturating_sub(self.status_rows().count())));
        sort::by_key(&mut pods, |(node, _)| *node);
        let pods = pods.into_iter().map(|(node, _)| Row::Node(node));
        self.status_rows().chain(pods).collect()
    }
}
