//! Two clocks: memberlist and the ring each find out by themselves that a pod is dead, at different times.

use std::time::Duration;

use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::ring::Rect;
use ringside_draw::scene::{Anchor, Scene, Style};
use ringside_draw::space_time::axis::Axis;
use ringside_draw::space_time::band::{
    BAND_HEIGHT, Segment, label_width, member_role, paint_band, paint_death, paint_pod_disc, paint_tinted_box,
};
use ringside_engine::base::time::{DurationStyle, Instant};
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::memberlist::{MemberState, NodeName};
use ringside_engine::dskit::ring::{DisplayedState, Operation};
use ringside_engine::loki::trace::trace_key;
use ringside_engine::sim::{Command, GoDuration, Simulation, member_state_label};

use super::probe::{FAULT_AT, VICTIM, apply, cluster};
use crate::explainer::SettingsError;
use crate::explainer::drawing::Drawing;
use crate::explainer::memo::memoized;
use crate::explainer::query::Query;

const LEAD: Duration = Duration::from_secs(14);
const LENGTH: Duration = Duration::from_secs(100);
const SAMPLE_PERIOD: Duration = Duration::from_millis(250);

/// What ingester-0 believes about the victim at one moment.
struct Sample {
    at: Instant,
    member: MemberState,
    entry: DisplayedState,
    /// The timestamp of its last heartbeat, in Unix seconds.
    heartbeat: i64,
    /// Whether a push of one of its streams is sent to it.
    gets_pushes: bool,
    /// To how many other ingesters that push goes.
    other_copies: usize,
}

fn record(seed: u64, timeout: u64) -> Vec<Sample> {
    let mut simulation = cluster(seed, GoDuration::secs(timeout));
    let process = simulation.pods[VICTIM.0 as usize].process.as_ref();
    let name = process.and_then(|process| process.swim.as_ref()).expect("the victim gossips").name();
    let (mut samples, mut at) = (Vec::new(), FAULT_AT.saturating_sub(LEAD));
    while at <= FAULT_AT + LENGTH {
        simulation.run_until(at);
        if at == FAULT_AT {
            apply(&mut simulation, Command::Kill { pod: VICTIM.1.into(), dark: false });
        }
        samples.extend(sample(&mut simulation, name));
        at = at + SAMPLE_PERIOD;
    }
    samples
}

fn sample(simulation: &mut Simulation, name: NodeName) -> Option<Sample> {
    let (process, world) = (simulation.pods[0].process.as_mut()?, &simulation.world);
    // Memberlist drops a member some time after its death.
    let member = process.swim.as_ref()?.member(name).map_or(MemberState::Dead, |member| member.state);
    let now = process.wall_time(world);
    let ring = process.ring(RingKind::Ingester, world)?;
    let (_, instance) = ring.instances().iter().find(|(id, _)| **id == *VICTIM.1)?;
    let key = instance.tokens.first()?.wrapping_sub(1);
    let replicas = trace_key(ring, key, Operation::WRITE_NO_EXTEND, now).outcome.ok()?.instances;
    let other_copies = replicas.iter().filter(|index| **ring.id(**index) != *VICTIM.1).count();
    Some(Sample {
        at: world.now,
        member,
        entry: DisplayedState::from_instance(instance, ring.health_at(now)),
        heartbeat: instance.timestamp,
        gets_pushes: other_copies < replicas.len(),
        other_copies,
    })
}

/// A segment for each change of a state.
fn segments(samples: &[Sample], state_of: impl Fn(&Sample) -> (Role, &'static str)) -> Vec<Segment> {
    let to_segment = |run: &[Sample]| {
        let ((role, name), from) = (state_of(&run[0]), run[0].at);
        let timed =
            (from > FAULT_AT).then(|| format!("{name} at {}\u{202f}s", from.since(FAULT_AT).as_secs()));
        Segment { from, role, texts: timed.into_iter().chain([name.to_owned()]).collect() }
    };
    samples.chunk_by(|a, b| state_of(a) == state_of(b)).map(to_segment).collect()
}

pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let seed = query.number("seed", 0..=1_000_000)?.unwrap_or(1);
    let timeout = query.number("timeout", 10..=90)?.unwrap_or(60);
    let seconds = query.number("time", 0..=LENGTH.as_secs())?.unwrap_or(0);
    let samples = memoized(&format!("clocks {seed} {timeout}"), || record(seed, timeout));
    let now = FAULT_AT + Duration::from_secs(seconds);
    let current = &samples[samples.partition_point(|sample| sample.at < now)];
    let mut scene = Scene::default();
    let size = paint(&samples, timeout, now, width, &mut scene);
    let outcome = if current.gets_pushes {
        "The ring only looks at the age of the last heartbeat, so pushes still go to the dead ingester"
    } else {
        "The last heartbeat is too old, so the dead ingester’s copy of a push is left out, and goes to no other"
    };
    let caption = format!(
        "At {seconds}\u{202f}s, memberlist says {} and the ring says {}. {outcome}. Pushes succeed on the other {} copies.",
        member_state_label(current.member),
        current.entry.name(),
        current.other_copies
    );
    let mut drawing = Drawing::from_scene(&scene, size, caption);
    drawing.explanation.answer = current.entry.name().to_owned();
    Ok(drawing)
}

fn paint(samples: &[Sample], timeout: u64, now: Instant, width: f64, scene: &mut Scene) -> Size {
    let is_wide = width >= 640.0;
    let (start, end) = (samples[0].at, samples[samples.len() - 1].at);
    let axis = Axis::new([start, end].into_iter(), if is_wide { 150.0 } else { 32.0 }, width - 8.0);
    // On a phone, each row's title stands above it.
    let pitch = if is_wide { 66.0 } else { 84.0 };
    let [pod_y, member_top, ring_top, request_top] =
        [36.0, 4.0 + pitch, 4.0 + 2.0 * pitch, if is_wide { 188.0 } else { 4.0 + 3.0 * pitch }];
    let axis_y = request_top + 66.0;
    scene.ground = Role::Ground;
    axis.paint(FAULT_AT, (pod_y, axis_y), scene);
    let titles = [
        (member_top, "memberlist", "picks gossip peers"),
        (ring_top, "The ring", "routes requests"),
        (request_top, "Pushes", "sent to ingester-2"),
    ];
    for (top, title, role) in titles {
        let [title_at, role_at] = match is_wide {
            true => [Point::new(0.0, top + 6.0), Point::new(0.0, top + 23.0)],
            false => [Point::new(0.0, top - 11.0), Point::new(label_width(title) + 26.0, top - 11.0)],
        };
        let label = scene.add_text(title_at, Role::Ink, Anchor::Start, title);
        (label.size, label.strong, label.halo) = (13.0, true, true);
        scene.add_text(role_at, Role::InkSoft, Anchor::Start, role).halo = true;
    }
    let member_state = |sample: &Sample| (member_role(sample.member), member_state_label(sample.member));
    paint_band(&segments(samples, member_state), end, &axis, member_top, scene);
    let entry_state = |sample: &Sample| {
        (if sample.entry == DisplayedState::Unhealthy { Role::Bad } else { Role::Good }, sample.entry.name())
    };
    paint_band(&segments(samples, entry_state), end, &axis, ring_top, scene);

    let last_heartbeat_x = paint_victim(samples, &axis, pod_y, is_wide, scene);
    let skipped_at = samples.iter().find(|sample| !sample.gets_pushes).map_or(end, |sample| sample.at);
    let (timer_y, skipped_x) =
        (ring_top + if is_wide { -10.0 } else { BAND_HEIGHT + 8.0 }, axis.x(skipped_at));
    let timer = scene.add_layer(Role::InkSoft, Style::Stroke(1.2));
    timer.line(Point::new(last_heartbeat_x, timer_y), Point::new(skipped_x, timer_y));
    for x in [last_heartbeat_x, skipped_x] {
        timer.line(Point::new(x, timer_y - 4.0), Point::new(x, timer_y + 4.0));
    }
    let timeout = DurationStyle::Short.format(Duration::from_secs(timeout));
    let at = Point::new(last_heartbeat_x + 6.0, timer_y + if is_wide { -10.0 } else { 11.0 });
    scene
        .add_label(at, Role::InkSoft, Anchor::Start, format_args!("{timeout} from the last heartbeat"))
        .halo = true;
    paint_pushes(samples, &axis, skipped_at, request_top, scene);

    let x = axis.x(now);
    scene.add_layer(Role::Ink, Style::Stroke(1.6)).line(Point::new(x, pod_y - 8.0), Point::new(x, axis_y));
    scene.add_layer(Role::Ink, Style::Fill).disc(Point::new(x, axis_y), 4.5);
    Size { width, height: axis_y + 30.0 }
}

/// Paints the victim's lane, with its heartbeats as they arrive. Returns the position of the last one.
fn paint_victim(samples: &[Sample], axis: &Axis, y: f64, is_wide: bool, scene: &mut Scene) -> f64 {
    let point = |at: Instant| Point::new(axis.x(at), y);
    let (start, death) = (point(samples[0].at), point(FAULT_AT));
    scene.add_layer(Role::Mute, Style::Dotted(1.5)).line(death, point(Instant::NEVER));
    scene.add_layer(Role::Mute, Style::Stroke(2.5)).line(start, death);
    paint_pod_disc(Point::new(13.0, y), 12.0, VICTIM.0, VICTIM.1, scene);
    let heartbeats = samples.array_windows().filter(|[before, after]| before.heartbeat != after.heartbeat);
    let heartbeats: Vec<_> = heartbeats.map(|[_, after]| point(after.at)).collect();
    let layer = scene.add_layer(Role::owner(VICTIM.0), Style::Fill);
    heartbeats.iter().for_each(|at| layer.disc(*at, 4.0));
    paint_death(death, scene);
    if is_wide {
        let label = scene.add_text(Point::new(34.0, y), Role::Ink, Anchor::Start, VICTIM.1);
        (label.size, label.strong) = (13.0, true);
        scene.add_text(Point::new(death.x - 8.0, y - 18.0), Role::InkSoft, Anchor::End, "heartbeats");
    }
    scene.add_text(Point::new(death.x, y - 18.0), Role::Bad, Anchor::Start, "killed").strong = true;
    heartbeats.last().unwrap_or(&start).x
}

fn paint_pushes(samples: &[Sample], axis: &Axis, skipped_at: Instant, top: f64, scene: &mut Scene) {
    let (death_x, skipped_x) = (axis.x(FAULT_AT), axis.x(skipped_at));
    paint_tinted_box(
        &Rect::new(Point::new(death_x, top), skipped_x - death_x, BAND_HEIGHT),
        Role::Bad,
        scene,
    );
    let mut free_x = 0.0;
    for sample in samples.iter().filter(|sample| sample.gets_pushes) {
        let at = Point::new(axis.x(sample.at) + 6.0, top + BAND_HEIGHT / 2.0);
        if at.x < free_x || at.x > skipped_x - 7.0 || (at.x - death_x).abs() < 7.0 {
            continue;
        }
        free_x = at.x + 15.0;
        if at.x < death_x {
            scene.add_layer(Role::Good, Style::Fill).disc(at, 3.5);
        } else {
            scene.add_layer(Role::Bad, Style::Stroke(1.6)).cross(at, 3.5);
        }
    }
    let text =
        format_args!("For {}\u{202f}s, they go to a dead ingester", skipped_at.since(FAULT_AT).as_secs());
    let label =
        scene.add_label(Point::new(death_x, top + BAND_HEIGHT + 14.0), Role::Bad, Anchor::Start, text);
    (label.strong, label.halo) = (true, true);
    if axis.x(Instant::NEVER) - skipped_x > 70.0 {
        let at = Point::new(skipped_x + 10.0, top + BAND_HEIGHT / 2.0);
        scene.add_text(at, Role::InkSoft, Anchor::Start, "skipped");
    }
}
