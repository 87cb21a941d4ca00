//! Draws ingesters as discs. The inside shows the process, the rim its entry in the ring.

use std::f64::consts::TAU;

use super::band::arc_around;
use super::layout::{Layout, Scale};
use super::view::{Ingester, RingEntry, RingView};
use crate::draw::geometry::Point;
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene, Style};
use crate::draw::snapshot::ProcessState;
use crate::draw::text_width::size_in_disc;
use crate::dskit::ring::InstanceState;

/// Below this share of the time-out the dial warns.
const LOW: f64 = 0.6;
/// How wide the edge of a grey disc is.
const EDGE: f64 = 1.5;
/// More ingesters than that are a crowd.
const CROWD: usize = 300;

/// Draws all discs. `pointed` gets a ring of ink, as `selected` does.
pub(super) fn paint(
    view: &RingView,
    layout: &Layout,
    selected: Option<u32>,
    pointed: Option<u32>,
    scene: &mut Scene,
) {
    let radius = layout.disc;
    let gap = scene.layer(Role::Ground, Style::Fill);
    for disc in &layout.discs {
        gap.disc(*disc, radius + layout.rim());
    }
    let roles = roles(view, layout, selected);
    // A call for each disc of a crowd would be half of a frame's work, so its grey ones and those that have heard share layers.
    let heard = view.followed.as_ref().map_or(Role::Mute, |followed| view.colour(followed.of));
    let shared = (view.ingesters.len() > CROWD).then(|| {
        let first = scene.layers_for([Role::Mute, heard].into_iter(), Style::Fill);
        scene.layer(Role::LineStrong, Style::Stroke(EDGE));
        first
    });
    for (place, (ingester, &role)) in view.ingesters.iter().zip(&roles).enumerate() {
        let (place, at) = (place as u32, layout.discs[place]);
        match ingester.process {
            ProcessState::Up | ProcessState::Paused => match shared {
                Some(first) if role == Role::Mute => scene.layer_at(first).disc(at, radius),
                Some(first) if role == heard => scene.layer_at(first + 1).disc(at, radius),
                _ => scene.layer(role, Style::Fill).disc(at, radius),
            },
            ProcessState::Waiting => scene.layer(Role::LineStrong, Style::Dashed(1.5)).disc(at, radius - 1.0),
            ProcessState::Down | ProcessState::Unknown => {
                let width = (radius * 0.1).clamp(1.2, 2.5);
                let role = if role == Role::Mute { Role::LineStrong } else { role };
                scene.layer(role, Style::Stroke(width)).disc(at, radius - width / 2.0);
            }
        }
        // Grey alone hardly stands out from the ground.
        if role == Role::Mute && matches!(ingester.process, ProcessState::Up | ProcessState::Paused) {
            let edges = match shared {
                Some(first) => scene.layer_at(first + 2),
                None => scene.layer(Role::LineStrong, Style::Stroke(EDGE)),
            };
            edges.disc(at, radius - EDGE / 2.0);
        }
        match ingester.entry {
            Some(entry) if layout.scale == Scale::Few => dial(entry, at, radius, role, scene),
            Some(entry) => rim(entry, at, radius, scene),
            None => {}
        }
        if selected == Some(place) || pointed == Some(place) {
            let ring = scene.layer(Role::Ink, Style::Stroke(2.0));
            ring.disc(at, radius + layout.rim() + 2.0);
            if selected != Some(place) {
                ring.faint(0.4);
            }
        }
        badge(ingester, at, radius, scene);
    }
    numbers(view, layout, &roles, scene);
}

/// An owner's colour stays with it, dead or alive; where there are many, only those that matter have one.
fn roles(view: &RingView, layout: &Layout, selected: Option<u32>) -> Vec<Role> {
    let coloured = Vec::from_iter(view.coloured(selected));
    let role = |place: u32| match &view.followed {
        Some(followed) if followed.heard.get(place as usize) == Some(&true) => view.colour(followed.of),
        Some(_) => Role::Mute,
        None if layout.scale == Scale::Few => view.colour(place),
        None => coloured.iter().find(|(one, _)| *one == place).map_or(Role::Mute, |(_, role)| *role),
    };
    (0..view.ingesters.len() as u32).map(role).collect()
}

/// What is left of the heartbeat's time-out.
fn dial(entry: RingEntry, at: Point, radius: f64, role: Role, scene: &mut Scene) {
    const WIDTH: f64 = 3.5;

    let around = radius + 5.5;
    match entry.state {
        _ if entry.is_unhealthy() => scene.layer(Role::Bad, Style::Stroke(WIDTH)).disc(at, around),
        InstanceState::Joining | InstanceState::Pending => {
            scene.layer(role, Style::Dashed(WIDTH)).disc(at, around);
        }
        InstanceState::Leaving => scene.layer(role, Style::Dotted(WIDTH)).disc(at, around),
        _ => {
            scene.layer(Role::Line, Style::Stroke(WIDTH)).disc(at, around);
            let role = if entry.left < LOW { Role::Warn } else { role };
            arc_around(scene.layer(role, Style::Stroke(WIDTH)), at, around, 0.0, entry.left * TAU);
        }
    }
}

/// A small disc's rim: only what differs from ACTIVE.
fn rim(entry: RingEntry, at: Point, radius: f64, scene: &mut Scene) {
    let around = radius + 1.8;
    match entry.state {
        _ if entry.is_unhealthy() => scene.layer(Role::Bad, Style::Stroke(2.0)).disc(at, around),
        InstanceState::Joining | InstanceState::Pending => {
            scene.layer(Role::Ink, Style::Dashed(1.4)).disc(at, around);
        }
        InstanceState::Leaving => scene.layer(Role::Ink, Style::Dotted(1.4)).disc(at, around),
        _ => {}
    }
}

/// A sign for a process that does not run as it should.
fn badge(ingester: &Ingester, at: Point, radius: f64, scene: &mut Scene) {
    let role = match ingester.process {
        ProcessState::Up | ProcessState::Waiting => return,
        ProcessState::Down => Role::Bad,
        ProcessState::Paused | ProcessState::Unknown => Role::InkSoft,
    };
    if radius < 8.0 {
        return;
    }
    let size = (radius * 0.36).max(6.0);
    let at = Point::new(at.x + radius * 0.86, at.y - radius * 0.86);
    scene.layer(Role::Ground, Style::Fill).disc(at, size + 2.0);
    scene.layer(role, Style::Fill).disc(at, size);
    let arm = size * 0.42;
    let point = |x: f64, y: f64| Point::new(at.x + x * arm, at.y + y * arm);
    let sign = scene.layer(Role::Ground, Style::Stroke((size * 0.28).max(1.6)));
    match ingester.process {
        ProcessState::Down => sign.cross(at, arm),
        ProcessState::Paused => {
            sign.line(point(-0.7, -1.1), point(-0.7, 1.1));
            sign.line(point(0.7, -1.1), point(0.7, 1.1));
        }
        _ => {
            let label =
                scene.label(Point::new(at.x, at.y + 0.5), Role::Ground, Anchor::Middle, format_args!("?"));
            (label.size, label.strong) = (size * 1.5, true);
        }
    }
}

/// What tells an ingester from the others, in its disc.
fn numbers(view: &RingView, layout: &Layout, roles: &[Role], scene: &mut Scene) {
    let common = view.common_name().len();
    for (place, ingester) in view.ingesters.iter().enumerate() {
        let name = &ingester.name[common..];
        let Some(size) = size_in_disc(name, layout.disc) else { continue };
        let is_filled = matches!(ingester.process, ProcessState::Up | ProcessState::Paused);
        let role = match is_filled {
            true => roles[place].of_letters(),
            false => Role::InkSoft,
        };
        let at = layout.discs[place];
        let label = scene.label(Point::new(at.x, at.y + 1.0), role, Anchor::Middle, format_args!("{name}"));
        (label.size, label.strong) = (size, true);
    }
}
