//! A canvas with one picture of the current instant.

use std::time::Duration;

use crate::base::time::Instant;
use crate::draw::beliefs::BeliefPicture;
use crate::draw::geometry::Point;
use crate::draw::snapshot::{History, Snapshot};
use crate::draw::timeline::{TimeWindow, TimelinePicture};
use crate::draw::{Hover, Interaction};
use crate::dskit::ring::{Desc, Ring};
use crate::loki::Labels;
use crate::loki::service::Service;
use crate::sim::{Simulation, TimedCommand};
use crate::simulator::actions::menu::Target;
use crate::simulator::actions::remedy::{Adviser, Remedy};
use crate::simulator::health::verdicts::{push_word, query_word};
use crate::simulator::narration::event_list::coming;
use crate::simulator::view::cluster_picture::{ClusterPicture, Parted};
use crate::simulator::view::ring_view::{Traced, colours};
use crate::web::browser;
use crate::web::surface::Surface;

/// What a pane can show.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PictureKind {
    Cluster,
    Beliefs,
    Timeline,
}

impl PictureKind {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Cluster => "Cluster",
            Self::Beliefs => "Beliefs",
            Self::Timeline => "Timeline",
        }
    }

    /// Its name in tests.
    pub(crate) const fn key(self) -> &'static str {
        match self {
            Self::Cluster => "cluster",
            Self::Beliefs => "beliefs",
            Self::Timeline => "timeline",
        }
    }
}

/// A canvas and its picture.
pub(crate) struct Pane {
    /// Distinguishes the panes.
    pub(crate) id: u32,
    pub(crate) kind: PictureKind,
    /// Whether it shows the compared branch.
    pub(crate) is_other: bool,
    surface: Surface,
    cluster: ClusterPicture,
    beliefs: BeliefPicture,
    strip: TimelinePicture,
    /// The time range of the timeline, if the reader has chosen one.
    pub(crate) window: Option<TimeWindow>,
    /// What is under the pointer.
    pub(crate) hover: Option<Hover>,
    /// A line being dragged from a node.
    pub(crate) drag: Option<(u32, Point)>,
    /// A line being dragged through the picture.
    pub(crate) cut: Option<(Point, Point)>,
    /// What takes damage back, and where its button has room.
    pub(crate) remedy: Option<(Remedy, Point)>,
    adviser: Adviser,
    reduced_motion: bool,
}

/// The picture of the cluster: of the run itself, or of the one beside it.
pub(crate) fn cluster(panes: &[Pane], is_other: bool) -> Option<&Pane> {
    panes.iter().find(|pane| pane.kind == PictureKind::Cluster && pane.is_other == is_other)
}

/// What a pane shows: a branch at its instant, as the observer sees it.
#[derive(Clone, Copy)]
pub(crate) struct PaneContent<'a> {
    pub(crate) snapshot: &'a Snapshot,
    pub(crate) history: &'a History,
    pub(crate) ring: Option<&'a Ring>,
    /// For how much virtual time a message is drawn at least.
    pub(crate) window: Duration,
    /// The cluster itself, and the newest entries of its ring.
    pub(crate) shown: &'a Simulation,
    pub(crate) newest: &'a Desc,
    /// What has been done to it, and will be.
    pub(crate) steps: &'a [TimedCommand],
    /// From when on it differs from the run beside it.
    pub(crate) parts_at: Option<Instant>,
}

impl Pane {
    pub(crate) fn new(id: u32, kind: PictureKind, is_other: bool, surface: Surface) -> Self {
        Self {
            id,
            kind,
            is_other,
            surface,
            cluster: ClusterPicture::new(Traced { tenant: String::new(), labels: Labels::default() }),
            beliefs: BeliefPicture::new(),
            strip: TimelinePicture::new(),
            window: None,
            hover: None,
            drag: None,
            cut: None,
            remedy: None,
            adviser: Adviser::default(),
            reduced_motion: browser::wants_less_motion(),
        }
    }

    /// Reads the colours of the theme.
    pub(crate) fn restyle(&mut self) {
        self.surface.restyle();
    }

    /// The picture of the cluster, as it was last observed.
    pub(crate) fn picture(&self) -> &ClusterPicture {
        &self.cluster
    }

    /// Looks at the present instant.
    pub(crate) fn observe(&mut self, content: PaneContent<'_>, tenant: &str, labels: Option<&Labels>) {
        if self.kind != PictureKind::Cluster {
            return;
        }
        if let Some(labels) = labels.filter(|labels| **labels != self.cluster.traced.labels) {
            self.cluster.traced.labels = labels.clone();
        }
        tenant.clone_into(&mut self.cluster.traced.tenant);
        let PaneContent { newest, shown, snapshot, window, .. } = content;
        self.cluster.observe_from(newest, shown, snapshot.observer, window);
    }

    /// Looks only at the messages of the present instant. Returns whether that is enough for its picture.
    pub(crate) fn observe_traffic(&mut self, content: PaneContent<'_>) -> bool {
        match self.kind {
            PictureKind::Cluster => self.cluster.observe_traffic(content.shown, content.window),
            PictureKind::Beliefs => false,
            PictureKind::Timeline => true,
        }
    }

    /// Paints what was seen last.
    pub(crate) fn paint(&mut self, content: PaneContent<'_>, selection: Target) {
        let Some(size) = self.surface.fit() else { return };
        let PaneContent { snapshot, history, shown, steps, parts_at, .. } = content;
        let look = Interaction {
            node: selection.node(),
            hover: self.hover,
            message: match selection {
                Target::Message(message) => Some(message),
                _ => None,
            },
            drag: self.drag,
            cut: self.cut,
            reduced_motion: self.reduced_motion,
        };
        match self.kind {
            PictureKind::Cluster => {
                let cluster = &mut self.cluster;
                let remedy = match self.is_other {
                    true => None,
                    false => self.adviser.advise(cluster, shown, steps, look.node).cloned(),
                };
                let mut place = None;
                self.surface.paint(|scene| {
                    cluster.paint(&look, size, scene);
                    place =
                        remedy.as_ref().and_then(|one| cluster.room_for(&one.words, one.pod, size, scene));
                });
                self.remedy = remedy.zip(place);
            }
            PictureKind::Beliefs => {
                let beliefs = &mut self.beliefs;
                self.surface.paint(|scene| beliefs.paint(snapshot, &look, size, scene));
            }
            PictureKind::Timeline => {
                let window = self.window.unwrap_or_else(|| whole(content));
                let strip = &mut self.strip;
                strip.parts_at = parts_at;
                strip.owners = colours(shown);
                strip.coming.clear();
                let coming = coming(shown, steps, history.explored);
                strip.coming.extend(coming.map(|(moment, _)| (moment.at, moment.words.to_string())));
                self.surface.paint(|scene| strip.paint(history, snapshot, window, &look, size, scene));
            }
        }
    }

    /// What is under a point.
    pub(crate) fn hit(&self, at: Point, slack: f64) -> Option<Hover> {
        match self.kind {
            PictureKind::Cluster => self.cluster.hit(at, slack),
            PictureKind::Beliefs => self.beliefs.hit(at).map(Hover::from),
            PictureKind::Timeline => self.strip.hit(at, slack),
        }
    }

    /// Whether it will know more about what helps.
    pub(crate) fn is_looking(&self) -> bool {
        self.kind == PictureKind::Cluster && !self.is_other && self.adviser.is_looking()
    }

    /// Whether it shows a cluster that has fallen apart.
    pub(crate) fn is_parted(&self) -> bool {
        self.kind == PictureKind::Cluster && self.cluster.rings() > 1
    }

    /// What comes of pushes and queries in a few words each; of a cluster that has fallen apart, on the side where it is worse.
    pub(crate) fn outlook(&self) -> Option<[(Service, String); 2]> {
        let (push, query) = self.cluster.worst()?;
        Some([(push.service, push_word(push)), (query.service, query_word(query).to_owned())])
    }

    /// Whom the line that is being dragged parts from the others.
    pub(crate) fn parted(&self) -> Option<Parted> {
        let (from, to) = self.cut?;
        self.cluster.cut(from, to)
    }

    /// The instant at a place of the timeline.
    pub(crate) fn instant_at(&self, x: f64) -> Instant {
        self.strip.instant_at(x)
    }

    /// Zooms at a point.
    pub(crate) fn zoom(&mut self, content: PaneContent<'_>, at: Point, factor: f64) {
        if self.kind == PictureKind::Timeline {
            let instant = self.strip.instant_at(at.x);
            let mut window = self.window.unwrap_or_else(|| whole(content));
            window.zoom_at(instant, factor);
            self.window = Some(window);
        }
    }

    /// Pans, if the picture can.
    pub(crate) fn pan(&mut self, content: PaneContent<'_>, by: Point) {
        if self.kind == PictureKind::Timeline {
            let mut window = self.window.unwrap_or_else(|| whole(content));
            window.pan(-by.x / self.strip.width().max(1.0));
            self.window = Some(window);
        }
    }

    /// Resets the zoom.
    pub(crate) fn go_home(&mut self) {
        self.window = None;
    }
}

/// Everything seen so far and what is planned, to a round minute: the scale should stand still most of the time.
fn whole(PaneContent { history, snapshot, steps, .. }: PaneContent<'_>) -> TimeWindow {
    const MINUTES: [u64; 12] = [1, 2, 3, 5, 10, 15, 20, 30, 60, 120, 240, 600];
    /// Later plans don't make the present small.
    const AHEAD: Duration = Duration::from_secs(600);

    let seen = history.explored.max(snapshot.now);
    let planned = steps.iter().map(|step| Instant::START + step.at.0).filter(|at| *at <= seen + AHEAD).max();
    let end = planned.map_or(seen, |planned| planned.max(seen));
    let end = end + end.since(Instant::START) / 20;
    let round = MINUTES.map(|minutes| Instant::START + Duration::from_secs(minutes * 60));
    TimeWindow { from: Instant::START, to: round.into_iter().find(|round| *round >= end).unwrap_or(end) }
}
