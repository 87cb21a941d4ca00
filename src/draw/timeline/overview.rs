//! The rows of a simulated run's timeline: what users meet, the faults, and the pods folded into groups.

use super::{AXIS_HEIGHT, OVERVIEW_MARGIN, Row, TimelineDiagram};
use crate::base::text::plural;
use crate::base::time::Instant;
use crate::draw::geometry::Point;
use crate::draw::snapshot::{History, Snapshot};
use crate::loki::service::ServiceLevel;

/// More groups than this don't fit into the strip.
const MAX_GROUPS: usize = 4;
/// An unfolded group shows at most this many pods, those with problems first.
const MAX_UNFOLDED_PODS: usize = 12;
/// The lowest row that holds a line of text.
const MIN_ROW_HEIGHT: f64 = 14.0;
/// The height of a row if there is room.
const ROOMY_ROW_HEIGHT: f64 = 16.0;
const FOLDED_HEIGHT: f64 = 112.0;
const MAX_HEIGHT: f64 = 320.0;
/// Pushes, queries and one row of faults.
const FIXED_ROW_COUNT: usize = 3;

/// What the timeline shows of a simulated run, besides its history.
#[derive(Debug, Clone, Default)]
pub struct RunOverview {
    /// For `[pushes, queries]`: the changes in how well they work, oldest first.
    pub levels: [Vec<(Instant, ServiceLevel)>; 2],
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

/// Pods that share a lane.
#[derive(Debug, Clone)]
pub(super) struct PodGroup {
    key: GroupKey,
    pub(super) label: String,
    /// In ascending order.
    pub(super) nodes: Vec<u32>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum GroupKey {
    /// The ingesters of a zone.
    Zone(u16),
    Ingesters,
    Kind(&'static str),
    Others,
}

impl TimelineDiagram {
    /// Puts requests and faults first, and folds the pods. Without an overview, as for a real cluster, the
    /// timeline has a lane for each node.
    pub fn set_overview(&mut self, overview: RunOverview) {
        self.overview = Some(overview);
    }

    /// Folds or unfolds the group whose label is at `point`. Returns whether there is one.
    pub fn toggle_fold(&mut self, point: Point) -> bool {
        let row = self.area.lane_at(point.y).filter(|_| point.x < self.area.left);
        let Some(Row::Group(index)) = row.and_then(|row| self.rows.get(row)) else { return false };
        let key = self.groups[*index].key;
        match self.unfolded.iter().position(|unfolded| *unfolded == key) {
            Some(position) => _ = self.unfolded.remove(position),
            None => self.unfolded.push(key),
        }
        true
    }

    /// The canvas height, in pixels, at which all rows are legible. It follows `toggle_fold` at once, and the
    /// pods and the selection as of the last `paint`.
    pub fn preferred_height(&self) -> f64 {
        let unfolded = self.groups.iter().filter(|group| self.is_unfolded(group));
        let unfolded_count: usize = unfolded.map(|group| group.nodes.len().min(MAX_UNFOLDED_PODS)).sum();
        let (pod_rows, row_height) = match unfolded_count {
            0 => (usize::from(self.has_selection), MIN_ROW_HEIGHT),
            count => (count + usize::from(self.has_selection), ROOMY_ROW_HEIGHT),
        };
        let row_count = FIXED_ROW_COUNT + self.groups.len() + pod_rows;
        (AXIS_HEIGHT + OVERVIEW_MARGIN + row_count as f64 * row_height).clamp(FOLDED_HEIGHT, MAX_HEIGHT)
    }

    pub(super) fn is_unfolded(&self, group: &PodGroup) -> bool {
        self.unfolded.contains(&group.key)
    }

    /// Decides which rows there are in a canvas of this height.
    pub(super) fn arrange_overview(
        &mut self,
        history: &History,
        snapshot: &Snapshot,
        selected: Option<u32>,
        height: f64,
    ) {
        let Some(overview) = &self.overview else { return };
        self.groups =
            group_pods(&overview.kinds[..overview.kinds.len().min(self.node_count as usize)], snapshot);
        let selected = selected.filter(|node| *node < self.node_count);
        self.has_selection = selected.is_some();
        let available = height - AXIS_HEIGHT - OVERVIEW_MARGIN;
        let fixed_count = FIXED_ROW_COUNT + self.groups.len() + usize::from(self.has_selection);
        let free_count = ((available / MIN_ROW_HEIGHT) as usize).saturating_sub(fixed_count);
        let unfolded_count = self.groups.iter().filter(|group| self.is_unfolded(group)).count();
        let mut rows = vec![Row::Requests(0), Row::Requests(1), Row::Faults];
        for (index, group) in self.groups.iter().enumerate() {
            let is_selected = |node: &u32| selected == Some(*node);
            let mut nodes = Vec::new();
            if self.is_unfolded(group) {
                nodes.extend(group.nodes.iter().filter(|node| !is_selected(node)));
                nodes.sort_by_key(|node: &u32| !history.lanes[*node as usize].has_had_problem());
                nodes.truncate(MAX_UNFOLDED_PODS.min(free_count / unfolded_count));
            }
            nodes.extend(selected.filter(|node| group.nodes.binary_search(node).is_ok()));
            nodes.sort_unstable();
            rows.push(Row::Group(index));
            rows.extend(nodes.into_iter().map(Row::Node));
        }
        // A pod that was removed is in no group.
        let stray = selected.map(Row::Node).filter(|row| !rows.contains(row));
        rows.extend(stray);
        if available / (rows.len() + 1) as f64 >= ROOMY_ROW_HEIGHT - 1.0 && self.has_several_faults(history) {
            rows.insert(FIXED_ROW_COUNT, Row::Faults);
        }
        self.rows = rows;
    }
}

/// Groups the ingesters by zone, and all pods without zones by kind.
fn group_pods(kinds: &[Option<&'static str>], snapshot: &Snapshot) -> Vec<PodGroup> {
    let pods = || {
        kinds
            .iter()
            .zip(&snapshot.nodes)
            .zip(0..)
            .filter_map(|((kind, node), index)| Some(((*kind)?, node.zone, index)))
    };
    let mut zones = Vec::new();
    for (_, zone, _) in pods().filter(|(kind, ..)| *kind == INGESTER) {
        if !zones.contains(&zone) {
            zones.push(zone);
        }
    }
    let is_by_zone = (2..=MAX_GROUPS).contains(&zones.len());
    let mut groups = Vec::<PodGroup>::new();
    for (kind, zone, index) in pods() {
        let key = match kind {
            INGESTER if is_by_zone => GroupKey::Zone(zone),
            INGESTER => GroupKey::Ingesters,
            kind => GroupKey::Kind(kind),
        };
        match groups.iter_mut().find(|group| group.key == key) {
            Some(group) => group.nodes.push(index),
            None => groups.push(PodGroup { key, label: String::new(), nodes: vec![index] }),
        }
    }
    groups.sort_by_key(|group| group.key);
    let kept_count = (MAX_GROUPS - 1).max(if is_by_zone { zones.len() } else { 0 });
    if groups.len() > kept_count + 1 {
        let mut nodes: Vec<_> = groups.drain(kept_count..).flat_map(|group| group.nodes).collect();
        nodes.sort_unstable();
        groups.push(PodGroup { key: GroupKey::Others, label: String::new(), nodes });
    }
    for group in &mut groups {
        let count = group.nodes.len() as u64;
        group.label = match group.key {
            GroupKey::Zone(zone) => match snapshot.zones.get(usize::from(zone)) {
                Some(name) if name.contains("zone") => name.to_string(),
                _ => snapshot.format_zone(zone),
            },
            GroupKey::Ingesters => plural(count, INGESTER),
            GroupKey::Kind(kind) => plural(count, kind),
            GroupKey::Others => plural(count, "other pod"),
        };
    }
    groups
}

/// The kind of the pods that are grouped by zone.
pub const INGESTER: &str = "ingester";
