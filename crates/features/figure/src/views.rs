//! The pictures that a figure can show in place of the ring. They are behind a trait, so that the WASM module of
//! the ring doesn't contain them.

use std::time::Duration;

use ringside_draw::Interaction;
use ringside_draw::beliefs::{BeliefMatrix, describe_matrix};
use ringside_draw::copies::streams::Stream;
use ringside_draw::copies::view::{CopiesPicture, StreamChoice};
use ringside_draw::geometry::{Point, Size};
use ringside_draw::pods::PodParts;
use ringside_draw::pods::flow::lines::FlowPicture;
use ringside_draw::pods::flow::motion::Pace;
use ringside_draw::pods::flow::paint::PaintedFlow;
use ringside_draw::pods::flow::short::MAX_SHORT_WIDTH;
use ringside_draw::scene::Scene;
use ringside_draw::snapshot::Snapshot;
use ringside_draw::wave::{self, Wave};
use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::sim::experiment::convergence::spread::Arrival;
use ringside_engine::sim::lines::{LineAccount, LineWatcher};
use ringside_simulator::messages::{MessageReplay, MessageStory};
use ringside_simulator::pods::PodsWatcher;
use ringside_simulator::pods::flow::{paint_motion, picture_number};
use ringside_simulator::share::lanes::paint_lanes;
use ringside_simulator::view::heartbeat_spread::{arrivals, is_spread_over};
use ringside_simulator::view::ring_view::next_heartbeat;
use ringside_simulator::view::snapshot::{SnapshotBuilder, SnapshotRequest};

use super::Figure;
use super::block::BlockError;

/// Smaller labels can't be read, so the short picture of the pods stands in.
pub(crate) const MIN_SCALE: f64 = 0.75;

pub trait View {
    /// Catches up with the figure, and returns a caption. `None` if the budget ends first.
    fn update(&mut self, figure: &mut Figure, has_budget: &mut dyn FnMut() -> bool) -> Option<String>;

    /// Returns the size that it took.
    fn paint(&mut self, figure: &Figure, size: Size, scene: &mut Scene) -> Size;

    /// A text alternative, if the caption doesn't say enough.
    fn describe(&self) -> Option<String> {
        None
    }

    /// The index of the pod that was last painted at a point.
    fn pod_at(&self, _point: Point) -> Option<u32> {
        None
    }
}

/// `None` for the ring.
pub fn find_view(name: &str) -> Result<Option<Box<dyn View>>, BlockError> {
    Ok(Some(match name {
        "ring" | "streams" | "modulo" => return Ok(None),
        "pods" => Box::<Pods>::default(),
        "copies" => Box::<Copies>::default(),
        "messages" => Box::<Messages>::default(),
        "beliefs" => Box::<Beliefs>::default(),
        "wave" => Box::<Heartbeat>::default(),
        "lanes" | "outage" => Box::new(Lanes),
        _ => {
            let reason =
                "Enter ring, pods, copies, messages, beliefs, wave, lanes, outage or survives.".to_owned();
            return Err(BlockError::Value { key: "view", value: name.to_owned(), reason });
        }
    }))
}

/// The Pods view of the figure's instant, with the labels that its block gives.
pub(super) fn make_flow(watcher: &mut PodsWatcher, figure: &Figure, pace: Pace) -> FlowPicture {
    let mut picture = watcher.flow(figure.branch(), figure.stream_labels(), figure.look.node, pace);
    let workloads = picture.pods.areas.iter_mut().flat_map(|area| &mut area.workloads);
    for tile in workloads.flat_map(|workload| &mut workload.tiles) {
        tile.unwrap_lone_pod();
        figure.annotations().relabel([tile], figure.now());
    }
    picture.lines.hides_amounts = figure.annotations().hides_ages;
    picture
}

/// Falls back on the short picture if `paint_wide` has none for `room`, or its picture would have to shrink too much.
pub(super) fn paint_wide_or_short(
    picture: &FlowPicture,
    parts: Option<PodParts>,
    room: Size,
    paint_wide: impl FnOnce(&mut Scene) -> Option<PaintedFlow>,
) -> (Scene, PaintedFlow) {
    let mut scene = Scene::default();
    if let Some(wide) = paint_wide(&mut scene)
        && scale_to_fit(wide.pods.size, room) >= MIN_SCALE
    {
        return (scene, wide);
    }

    let mut scene = Scene::default();
    let short = picture.paint_short(room, parts, &mut scene);
    (scene, short)
}

pub(super) fn scale_to_fit(size: Size, room: Size) -> f64 {
    (room.width / size.width).min(room.height / size.height)
}

#[derive(Default)]
struct Pods {
    /// The time, the number of steps, the stream and the selected pod for which the picture was made.
    made_for: Option<(u64, usize, Labels, Option<u32>)>,
    watcher: PodsWatcher,
    picture: Option<FlowPicture>,
    /// Until then it is an image, on which nothing is under way.
    has_played: bool,
    /// The room for which `scene` was painted; `None` if the picture has changed since.
    painted_for: Option<Size>,
    scene: Scene,
    painted: PaintedFlow,
    scale: f64,
}

impl Pods {
    fn pace(&self, figure: &Figure) -> Pace {
        if self.has_played && !figure.look.reduced_motion {
            Pace::Speed(figure.simulator.speed().factor())
        } else {
            Pace::Still
        }
    }

    /// Paints what stands still, at the scale at which it fits.
    fn paint_backdrop(&mut self, room: Size) {
        let Some(picture) = &self.picture else { return };
        (self.scene, self.painted) = paint_wide_or_short(picture, None, room, |scene| {
            (room.width >= MAX_SHORT_WIDTH).then(|| picture.paint(room.width, scene))
        });
        self.scale = scale_to_fit(self.painted.pods.size, room);
        self.scene.scale(self.scale);
    }

    /// Where the scaled picture starts.
    fn left(&self) -> f64 {
        (self.painted_for.unwrap_or_default().width - self.painted.pods.size.width * self.scale) / 2.0
    }
}

impl View for Pods {
    fn update(&mut self, figure: &mut Figure, _: &mut dyn FnMut() -> bool) -> Option<String> {
        self.has_played |= figure.is_playing();
        let pace = self.pace(figure);
        let branch = figure.branch();
        let labels = figure.stream_labels();
        let time = if figure.is_playing() {
            picture_number(branch, pace, figure.simulator.speed().factor())
        } else {
            figure.now().nanos()
        };
        let wanted = Some((time, branch.steps().len(), labels.clone(), figure.look.node));
        if self.made_for != wanted && !figure.is_busy() {
            self.made_for = wanted;
            self.picture = Some(make_flow(&mut self.watcher, figure, pace));
            self.painted_for = None;
        }
        self.picture.as_ref().map(|picture| picture.pods.caption())
    }

    fn paint(&mut self, figure: &Figure, size: Size, scene: &mut Scene) -> Size {
        if self.picture.is_none() {
            return size;
        }
        if self.painted_for.replace(size) != Some(size) {
            self.paint_backdrop(size);
        }
        scene.ground = self.scene.ground;
        let mut moving = Scene::default();
        paint_motion(
            &self.painted.motion,
            figure.simulation(),
            figure.look.node,
            self.pace(figure),
            &mut moving,
        );
        moving.scale(self.scale);
        for part in [&self.scene, &moving] {
            scene.insert(part, Point::new(self.left(), 0.0), Size::default());
        }
        Size { height: (self.painted.pods.size.height * self.scale).round(), ..size }
    }

    fn describe(&self) -> Option<String> {
        let cards = self.painted.pods.cards.iter().map(|(card, _)| format!(" {}.", card.describe()));
        Some(self.picture.as_ref()?.describe() + &cards.collect::<String>())
    }

    fn pod_at(&self, point: Point) -> Option<u32> {
        let point = Point::new((point.x - self.left()) / self.scale, point.y / self.scale);
        self.painted.pods.cards.iter().find(|(_, rect)| rect.distance(point) == 0.0)?.0.pod
    }
}

#[derive(Default)]
struct Copies {
    /// The second, the number of steps and the stream for which the picture was made.
    made_for: Option<(u64, usize, Labels)>,
    watcher: LineWatcher,
    picture: Option<CopiesPicture>,
}

impl View for Copies {
    fn update(&mut self, figure: &mut Figure, _: &mut dyn FnMut() -> bool) -> Option<String> {
        let labels = figure.stream_labels();
        let wanted = Some((
            figure.now().since(Instant::START).as_secs(),
            figure.branch().steps().len(),
            labels.clone(),
        ));
        if self.made_for != wanted {
            self.made_for = wanted;
            let account = LineAccount::new(figure.simulation());
            let stream = Stream::new(&account, labels);
            let is_chosen = figure.options.is_stream_chosen || *labels != figure.options.stream;
            let choice = if is_chosen { StreamChoice::Fixed(stream) } else { StreamChoice::Worst(stream) };
            self.picture =
                Some(CopiesPicture::new(figure.simulation(), &mut self.watcher, choice, figure.ring_view()));
        }
        self.picture.as_ref().map(|picture| {
            format!("The columns are sample log lines of {}. {}", picture.stream.name, picture.caption)
        })
    }

    fn paint(&mut self, _: &Figure, size: Size, scene: &mut Scene) -> Size {
        const MARGIN: f64 = 8.0;

        let Some(picture) = &self.picture else { return size };
        let mut inner = Scene::default();
        let room = Size { width: size.width - 2.0 * MARGIN, ..size };
        let (mut taken, _) = picture.paint(room, &mut inner);
        if taken.height > size.height + MARGIN {
            // A canvas doesn't scroll, so it does without the dots.
            inner.clear();
            (taken, _) = CopiesPicture { groups: Vec::new(), ..picture.clone() }.paint(room, &mut inner);
        }
        scene.ground = inner.ground;
        scene.insert(&inner, Point::new((size.width - taken.width) / 2.0, 0.0), taken);
        Size { height: taken.height, ..size }
    }

    fn describe(&self) -> Option<String> {
        self.picture.as_ref().map(CopiesPicture::describe)
    }
}

#[derive(Default)]
struct Messages {
    replay: Option<MessageReplay>,
    story: Option<MessageStory>,
}

impl View for Messages {
    fn update(&mut self, figure: &mut Figure, has_budget: &mut dyn FnMut() -> bool) -> Option<String> {
        let story = MessageReplay::story_of_latest_fault(
            &mut self.replay,
            figure.simulator.current_mut(),
            has_budget,
        )?;
        Some(self.story.insert(story).caption.clone())
    }

    fn paint(&mut self, _: &Figure, size: Size, scene: &mut Scene) -> Size {
        let diagram = self.story.as_ref().and_then(|story| story.diagram.as_ref());
        diagram.map_or(size, |(diagram, now)| diagram.paint(*now, size.width, scene).0)
    }
}

#[derive(Default)]
struct Beliefs {
    builder: SnapshotBuilder,
    snapshot: Snapshot,
    matrix: BeliefMatrix,
}

impl View for Beliefs {
    fn update(&mut self, figure: &mut Figure, _: &mut dyn FnMut() -> bool) -> Option<String> {
        let request = SnapshotRequest { observer: None, messages: Duration::ZERO, beliefs: true };
        self.builder.updates_all_rows = !figure.is_playing();
        self.builder.update(figure.simulation(), request, &mut self.snapshot);
        Some(describe_matrix(&self.snapshot))
    }

    fn paint(&mut self, _: &Figure, size: Size, scene: &mut Scene) -> Size {
        self.matrix.paint(&self.snapshot, &Interaction::default(), size, scene);
        size
    }
}

/// The whole way of one heartbeat. Another one is followed after each fault.
#[derive(Default)]
struct Heartbeat {
    step_count: Option<usize>,
    sender: String,
    arrivals: Vec<Arrival>,
}

impl View for Heartbeat {
    fn update(&mut self, figure: &mut Figure, _: &mut dyn FnMut() -> bool) -> Option<String> {
        let steps = figure.branch().steps().iter();
        let step_count = steps.filter(|step| step.instant() <= figure.now()).count();
        if self.step_count.replace(step_count) != Some(step_count) || self.sender.is_empty() {
            let mut copy = figure.simulation().clone();
            copy.world.followed = copy.pods.iter().filter(|pod| !pod.paused).find_map(next_heartbeat);
            copy.world.news.clear();
            self.sender = copy.world.followed.as_ref().map(|it| it.id.to_string()).unwrap_or_default();
            let deadline = copy.now() + Duration::from_secs(60);
            while !self.sender.is_empty() && !is_spread_over(&copy) && copy.now() < deadline {
                copy.run_until(copy.now() + Duration::from_millis(200));
            }
            self.arrivals = arrivals(&copy);
        }
        let (reached, total) = (self.arrivals.len(), figure.ring_view().ingesters.len());
        Some(match reached {
            0 | 1 => "No heartbeat spreads by gossip.".to_owned(),
            _ => format!(
                "A heartbeat of {} reaches {reached} of {total} ingesters in its first seconds.",
                self.sender
            ),
        })
    }

    fn paint(&mut self, figure: &Figure, size: Size, scene: &mut Scene) -> Size {
        let (reached, total) = (self.arrivals.len(), figure.ring_view().ingesters.len());
        if reached > 1 {
            let wave = Wave { name: &self.sender, arrivals: &self.arrivals, pod_count: total.max(reached) };
            wave::paint_alone(wave, reached, size, scene);
        }
        size
    }
}

struct Lanes;

impl View for Lanes {
    fn update(&mut self, figure: &mut Figure, _: &mut dyn FnMut() -> bool) -> Option<String> {
        Some(figure.narration())
    }

    fn paint(&mut self, figure: &Figure, size: Size, scene: &mut Scene) -> Size {
        let end = figure.now().max(Instant::START + Duration::from_secs(1));
        *scene = paint_lanes(figure.branch(), Instant::START, end, size);
        size
    }
}
