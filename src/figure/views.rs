//! The pictures that a figure can show in place of the ring. They are behind a trait, so that the WASM module of
//! the ring doesn't contain them.

use std::time::Duration;

use ringside_engine::internal::{Arrival, LineAccount, LineWatcher};

use super::Figure;
use super::block::BlockError;
use crate::base::time::Instant;
use crate::draw::Interaction;
use crate::draw::beliefs::{BeliefMatrix, describe_matrix};
use crate::draw::copies::streams::Stream;
use crate::draw::copies::view::{CopiesPicture, StreamChoice};
use crate::draw::geometry::{Point, Size};
use crate::draw::scene::Scene;
use crate::draw::snapshot::Snapshot;
use crate::draw::wave::{self, Wave};
use crate::loki::Labels;
use crate::simulator::messages::{MessageReplay, MessageStory};
use crate::simulator::share::outage_picture::paint_lanes;
use crate::simulator::view::heartbeat_spread::{arrivals, is_spread_over};
use crate::simulator::view::ring_view::next_heartbeat;
use crate::simulator::view::snapshot::{SnapshotBuilder, SnapshotRequest};

pub trait View {
    /// Catches up with the figure, and returns a caption. `None` if the budget ends first.
    fn update(&mut self, figure: &mut Figure, has_budget: &mut dyn FnMut() -> bool) -> Option<String>;

    /// Returns the size that it took.
    fn paint(&mut self, figure: &Figure, size: Size, scene: &mut Scene) -> Size;

    /// A text alternative, if the caption doesn't say enough.
    fn describe(&self) -> Option<String> {
        None
    }
}

/// `None` for the ring.
pub fn find_view(name: &str) -> Result<Option<Box<dyn View>>, BlockError> {
    Ok(Some(match name {
        "ring" | "streams" | "modulo" => return Ok(None),
        "copies" => Box::<Copies>::default(),
        "messages" => Box::<Messages>::default(),
        "beliefs" => Box::<Beliefs>::default(),
        "wave" => Box::<Heartbeat>::default(),
        "lanes" | "outage" => Box::new(Lanes),
        _ => {
            let reason = "Enter ring, copies, messages, beliefs, wave, lanes or outage.".to_owned();
            return Err(BlockError::Value { key: "view", value: name.to_owned(), reason });
        }
    }))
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
            figure.branch().run_steps().len(),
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
        let steps = figure.branch().run_steps().iter();
        let step_count = steps.filter(|step| Instant::START + step.at.0 <= figure.now()).count();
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
