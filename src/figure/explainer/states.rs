//! The explainer of an ingester's states: a state diagram that follows one pod through a run.

use super::SettingsError;
use super::drawing::Drawing;
use super::memo::memoized;
use super::query::Query;
use crate::base::time::Instant;
use crate::draw::geometry::{Point, Size};
use crate::draw::palette::Role;
use crate::draw::ring::Rect;
use crate::draw::scene::{Anchor, Label, Scene, Style};
use crate::draw::space_time::band::{paint_death, paint_pod_disc, paint_tinted_box};
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::InstanceState;
use crate::sim::{Command, GoDuration, Options, PodGroup, Simulation, TimedCommand};

const POD: &str = "ingester-4";
/// When the pod is stopped or killed, and when the run ends, in seconds after the pod's start.
const END_SECS: u64 = 30;
const LAST_SECS: u64 = 110;
const ROW_SPACING: f64 = 72.0;
const BOX_HEIGHT: f64 = 38.0;

/// What the pod writes, in order, each with the step that leads on from it. `None` is the removed entry.
const STATES: [(Option<InstanceState>, &str); 5] = [
    (Some(InstanceState::Pending), "picks its tokens"),
    (Some(InstanceState::Joining), "checks its tokens"),
    (Some(InstanceState::Active), "is asked to stop"),
    (Some(InstanceState::Leaving), "removes its entry"),
    (None, ""),
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum End {
    Stop,
    /// It stops with `unregister_on_shutdown: false`.
    Stay,
    Kill,
}

/// The pod's entry, as another pod reads it.
#[derive(Clone, Copy)]
struct Entry {
    state: InstanceState,
    age_secs: u64,
    is_unhealthy: bool,
    is_pod_up: bool,
}

pub(super) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let end = query.choice("end", &[("stop", End::Stop), ("stay", End::Stay), ("kill", End::Kill)])?;
    let now = query.number("time", 0..=LAST_SECS)?.unwrap_or(LAST_SECS);
    let run = memoized(&format!("states {end:?}"), || simulate(end));
    let entry = run.as_deref().ok_or_else(|| query.invalid("end"))?[now as usize];
    let (size, mut scene) = (Size { width: width.min(480.0), height: 368.0 }, Scene::default());
    paint(entry, now > END_SECS, size.width, &mut scene);
    Ok(Drawing::from_scene(&scene, size, format!("At {now} s, {}.", describe(entry, now > END_SECS))))
}

/// The pod's entry at each second. Its start and stop are slowed down, or most states would last under a second.
fn simulate(end: End) -> Option<Vec<Option<Entry>>> {
    let group = PodGroup { name: "ingester".into(), count: 4, ..PodGroup::default() };
    let mut options = Options { groups: vec![group], settled: true, ..Options::default() };
    options.deployment.start_spread = GoDuration::ZERO;
    options.deployment.restart_backoff = GoDuration::ZERO;
    options.lifecycler.join_after = GoDuration::secs(5);
    options.lifecycler.observe_period = GoDuration::secs(10);
    options.lifecycler.final_sleep = GoDuration::secs(15);
    options.lifecycler.unregister_on_shutdown = end != End::Stay;
    let mut simulation = Simulation::new(options, 1).ok()?;
    let last_command = match end {
        End::Stop | End::Stay => Command::Terminate { pod: POD.into() },
        End::Kill => Command::Kill { pod: POD.into(), dark: false },
    };
    let first_command = Command::Scale { group: "ingester".into(), count: 5 };
    // The end comes just after a heartbeat, so that the heartbeat's age is also the time since the end.
    for (at, command) in [(0, first_command), (END_SECS * 1_000 + 900, last_command)] {
        let step = TimedCommand { at: GoDuration::millis(at), command, note: String::new() };
        simulation.schedule_command(step).ok()?;
    }
    let read_entry = |secs| {
        simulation.run_until(Instant::START + GoDuration::secs(secs).0);
        let (reader, world) = (simulation.pods[0].process.as_ref()?, &simulation.world);
        let instance = reader.ring_view(RingKind::Ingester)?.get_cloned(POD)?;
        Some(Entry {
            state: instance.state,
            age_secs: reader.wall_time(world).unix_secs().abs_diff(instance.timestamp),
            is_unhealthy: !reader.heartbeat_health(world).is_recent(instance.timestamp),
            is_pod_up: simulation.pod(POD)?.is_up(),
        })
    };
    Some((0..=LAST_SECS).map(read_entry).collect())
}

fn describe(entry: Option<Entry>, has_ended: bool) -> String {
    match entry {
        None if has_ended => format!("{POD} has stopped, and its entry is gone"),
        None => format!("{POD} is starting, and has no entry yet"),
        Some(Entry { state, is_pod_up: true, .. }) => format!("{POD} is running, and its entry says {state}"),
        Some(Entry { state, age_secs, is_unhealthy, .. }) => {
            let verdict = if is_unhealthy { "conclude UNHEALTHY" } else { "believe it" };
            format!(
                "{POD} is dead, but its entry says {state}. The heartbeat is {age_secs}\u{a0}s old, so readers {verdict}"
            )
        }
    }
}

fn paint(entry: Option<Entry>, has_ended: bool, width: f64, scene: &mut Scene) {
    let box_width = (width * 0.43).min(180.0);
    let top_left = Point::new(width - box_width - 1.0, 30.0);
    let verdict = Rect::new(top_left, box_width, ROW_SPACING * 3.0 + BOX_HEIGHT);
    let Point { x, y } = verdict.center();
    add_text(Point::new(box_width / 2.0, 12.0), "The ingester writes", scene);
    add_text(Point::new(x, 12.0), "Readers conclude", scene);
    let alarm = entry.filter(|entry| entry.is_unhealthy).map(|_| Role::Bad);
    paint_box(verdict, "UNHEALTHY", alarm, scene);
    add_text(Point::new(x, y + 20.0), "if heartbeats stop", scene);
    for (row, (state, step)) in STATES.into_iter().enumerate() {
        let bounds = Rect::new(Point::new(1.0, top_left.y + row as f64 * ROW_SPACING), box_width, BOX_HEIGHT);
        let marker = Point::new(21.0, bounds.center().y);
        let is_current = entry.map(|entry| entry.state) == state && (state.is_some() || has_ended);
        let role = if state == Some(InstanceState::Active) { Role::Good } else { Role::Ink };
        let name = state.map_or("gone", InstanceState::name);
        paint_box(bounds, name, is_current.then_some(role), scene);
        if state.is_some() {
            let (below, gap) = (Point::new(marker.x, bounds.to.y), ROW_SPACING - BOX_HEIGHT);
            paint_arrow(below, below.offset(0.0, gap), Role::LineStrong, scene);
            add_text(below.offset(12.0, gap / 2.0), step, scene).anchor = Anchor::Start;
            let role = alarm.filter(|_| is_current).unwrap_or(Role::Mute);
            paint_arrow(Point::new(bounds.to.x, marker.y), Point::new(top_left.x, marker.y), role, scene);
        }
        if let Some(entry) = entry.filter(|_| is_current) {
            if entry.is_pod_up {
                paint_pod_disc(marker, 12.0, 4, POD, scene);
            } else {
                paint_death(marker, scene);
            }
            let age = format!("heartbeat: {} s old", entry.age_secs);
            add_text(Point::new(x, verdict.to.y - 20.0), &age, scene).role = alarm.unwrap_or(Role::Ink);
        }
    }
}

/// Draws a state. The one that the pod is in has a `highlight`.
fn paint_box(bounds: Rect, name: &str, highlight: Option<Role>, scene: &mut Scene) {
    paint_tinted_box(&bounds, highlight.unwrap_or(Role::Mute), scene);
    let label = add_text(bounds.center(), name, scene);
    (label.role, label.size, label.strong) = (highlight.unwrap_or(Role::InkSoft), 14.0, true);
}

fn paint_arrow(from: Point, tip: Point, role: Role, scene: &mut Scene) {
    let (dx, dy) = ((tip.x - from.x) / from.distance(tip), (tip.y - from.y) / from.distance(tip));
    let head = |side: f64| Point::new(tip.x - dx * 8.0 - dy * side, tip.y - dy * 8.0 + dx * side);
    scene.add_layer(role, Style::Stroke(1.5)).line(from, head(0.0));
    scene.add_layer(role, Style::Fill).outline([tip, head(4.0), head(-4.0)]);
}

fn add_text<'s>(center: Point, text: &str, scene: &'s mut Scene) -> &'s mut Label {
    let label = scene.add_text(center, Role::InkSoft, Anchor::Middle, text);
    label.size = 13.0;
    label
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown_states(end: End) -> Vec<&'static str> {
        let name = |entry: Entry| if entry.is_unhealthy { "UNHEALTHY" } else { entry.state.name() };
        let mut names: Vec<_> =
            simulate(end).unwrap().iter().map(|entry| entry.map_or("none", name)).collect();
        names.dedup();
        names
    }

    #[test]
    fn the_pod_passes_through_every_state_and_is_unhealthy_only_if_its_entry_stays() {
        let start = ["none", "PENDING", "JOINING", "ACTIVE"];
        assert_eq!(shown_states(End::Stop), [&start[..], &["LEAVING", "none"]].concat());
        assert_eq!(shown_states(End::Stay), [&start[..], &["LEAVING", "UNHEALTHY"]].concat());
        assert_eq!(shown_states(End::Kill), [&start[..], &["UNHEALTHY"]].concat());
    }

    #[test]
    fn the_picture_and_the_caption_count_the_heartbeats_age_from_the_kill() {
        let age = format!("{} s old", 100 - END_SECS);
        let drawing = draw(&Query::parse("end=kill&time=100"), 280.0).unwrap().explanation;
        assert!(
            drawing.caption.starts_with("At 100 s") && drawing.caption.replace('\u{a0}', " ").contains(&age),
            "{}",
            drawing.caption
        );
        assert!(drawing.svg.contains(&format!("{age}</text>")), "{}", drawing.svg);
    }
}
