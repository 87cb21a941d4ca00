//! Draws ingesters as discs. The fill shows the state of the process, and the rim shows its entry in the
//! ring.

use std::f64::consts::TAU;

use super::band::draw_arc;
use super::layout::{DetailLevel, RingLayout};
use super::view::{IngesterView, RingEntry, RingView};
use crate::draw::geometry::Point;
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene, Style};
use crate::draw::snapshot::ProcessState;
use crate::draw::text_width::font_size_in_disc;
use crate::dskit::ring::InstanceState;

/// The dial turns to the warning colour when less than this fraction of the heartbeat timeout remains.
const DIAL_WARN_FRACTION: f64 = 0.6;
/// Outline width of a grey disc.
const OUTLINE_WIDTH: f64 = 1.5;
/// With more ingesters than this, discs of the same colour share a layer.
const SHARED_LAYER_THRESHOLD: usize = 300;

/// Draws all discs. The hovered and the selected disc get an extra outline.
pub(super) fn paint(
    view: &RingView,
    layout: &RingLayout,
    selected: Option<u32>,
    hovered: Option<u32>,
    scene: &mut Scene,
) {
    let radius = layout.disc;
    let background_layer = scene.add_layer(Role::Ground, Style::Fill);
    for disc in &layout.discs {
        background_layer.disc(*disc, radius + layout.rim_margin());
    }
    let roles = disc_roles(view, layout, selected);
    // In a large cluster, one draw call per disc would be half of an animation frame's work. So the grey
    // discs share a layer, as do the discs of ingesters that have received the followed heartbeat.
    let received_role = view.followed.as_ref().map_or(Role::Mute, |followed| view.colour(followed.of));
    let first_shared_layer = (view.ingesters.len() > SHARED_LAYER_THRESHOLD).then(|| {
        let first_layer = scene.add_layers([Role::Mute, received_role].into_iter(), Style::Fill);
        scene.add_layer(Role::LineStrong, Style::Stroke(OUTLINE_WIDTH));
        first_layer
    });
    for (index, (ingester, &role)) in view.ingesters.iter().zip(&roles).enumerate() {
        let (index, center) = (index as u32, layout.discs[index]);
        match ingester.process {
            ProcessState::Up | ProcessState::Paused => match first_shared_layer {
                Some(mute_layer) if role == Role::Mute => scene.layer_at(mute_layer).disc(center, radius),
                Some(mute_layer) if role == received_role => {
                    scene.layer_at(mute_layer + 1).disc(center, radius)
                }
                _ => scene.add_layer(role, Style::Fill).disc(center, radius),
            },
            ProcessState::Waiting => {
                scene.add_layer(Role::LineStrong, Style::Dashed(1.5)).disc(center, radius - 1.0)
            }
            ProcessState::Down | ProcessState::Unknown => {
                let width = (radius * 0.1).clamp(1.2, 2.5);
                let role = if role == Role::Mute { Role::LineStrong } else { role };
                scene.add_layer(role, Style::Stroke(width)).disc(center, radius - width / 2.0);
            }
        }
        // A grey fill alone has too little contrast with the background.
        if role == Role::Mute && matches!(ingester.process, ProcessState::Up | ProcessState::Paused) {
            let outline_layer = match first_shared_layer {
                Some(mute_layer) => scene.layer_at(mute_layer + 2),
                None => scene.add_layer(Role::LineStrong, Style::Stroke(OUTLINE_WIDTH)),
            };
            outline_layer.disc(center, radius - OUTLINE_WIDTH / 2.0);
        }
        match ingester.entry {
            Some(entry) if layout.scale == DetailLevel::Few => paint_dial(entry, center, radius, role, scene),
            Some(entry) => paint_rim(entry, center, radius, scene),
            None => {}
        }
        if selected == Some(index) || hovered == Some(index) {
            let focus_outline = scene.add_layer(Role::Ink, Style::Stroke(2.0));
            focus_outline.disc(center, radius + layout.rim_margin() + 2.0);
            if selected != Some(index) {
                focus_outline.with_opacity(0.4);
            }
        }
        paint_badge(ingester, center, radius, scene);
    }
    paint_disc_labels(view, layout, &roles, scene);
}

/// The colour of each disc. An ingester keeps its colour whether it is dead or alive. In a large cluster,
/// only highlighted ingesters are coloured, and the rest are grey.
fn disc_roles(view: &RingView, layout: &RingLayout, selected: Option<u32>) -> Vec<Role> {
    let highlighted: Vec<_> = view.highlighted_ingesters(selected).collect();
    let role_of = |index: u32| match &view.followed {
        Some(followed) if followed.heard.get(index as usize) == Some(&true) => view.colour(followed.of),
        Some(_) => Role::Mute,
        None if layout.scale == DetailLevel::Few => view.colour(index),
        None => highlighted.iter().find(|(other, _)| *other == index).map_or(Role::Mute, |(_, role)| *role),
    };
    (0..view.ingesters.len() as u32).map(role_of).collect()
}

/// Draws a dial that shows how much of the heartbeat timeout remains.
fn paint_dial(entry: RingEntry, center: Point, radius: f64, role: Role, scene: &mut Scene) {
    const WIDTH: f64 = 3.5;

    let dial_radius = radius + 5.5;
    match entry.state {
        _ if entry.is_unhealthy() => {
            scene.add_layer(Role::Bad, Style::Stroke(WIDTH)).disc(center, dial_radius)
        }
        InstanceState::Joining | InstanceState::Pending => {
            scene.add_layer(role, Style::Dashed(WIDTH)).disc(center, dial_radius);
        }
        InstanceState::Leaving => scene.add_layer(role, Style::Dotted(WIDTH)).disc(center, dial_radius),
        _ => {
            scene.add_layer(Role::Line, Style::Stroke(WIDTH)).disc(center, dial_radius);
            let role = if entry.left < DIAL_WARN_FRACTION { Role::Warn } else { role };
            draw_arc(scene.add_layer(role, Style::Stroke(WIDTH)), center, dial_radius, 0.0, entry.left * TAU);
        }
    }
}

/// Draws a small disc's rim, which only shows states other than ACTIVE.
fn paint_rim(entry: RingEntry, center: Point, radius: f64, scene: &mut Scene) {
    let rim_radius = radius + 1.8;
    match entry.state {
        _ if entry.is_unhealthy() => scene.add_layer(Role::Bad, Style::Stroke(2.0)).disc(center, rim_radius),
        InstanceState::Joining | InstanceState::Pending => {
            scene.add_layer(Role::Ink, Style::Dashed(1.4)).disc(center, rim_radius);
        }
        InstanceState::Leaving => scene.add_layer(Role::Ink, Style::Dotted(1.4)).disc(center, rim_radius),
        _ => {}
    }
}

/// Draws a badge on a process that is down, paused or in an unknown state.
fn paint_badge(ingester: &IngesterView, center: Point, radius: f64, scene: &mut Scene) {
    let role = match ingester.process {
        ProcessState::Up | ProcessState::Waiting => return,
        ProcessState::Down => Role::Bad,
        ProcessState::Paused | ProcessState::Unknown => Role::InkSoft,
    };
    if radius < 8.0 {
        return;
    }
    let badge_radius = (radius * 0.36).max(6.0);
    let badge_center = Point::new(center.x + radius * 0.86, center.y - radius * 0.86);
    scene.add_layer(Role::Ground, Style::Fill).disc(badge_center, badge_radius + 2.0);
    scene.add_layer(role, Style::Fill).disc(badge_center, badge_radius);
    let symbol_radius = badge_radius * 0.42;
    let symbol_point =
        |x: f64, y: f64| Point::new(badge_center.x + x * symbol_radius, badge_center.y + y * symbol_radius);
    let symbol_layer = scene.add_layer(Role::Ground, Style::Stroke((badge_radius * 0.28).max(1.6)));
    match ingester.process {
        ProcessState::Down => symbol_layer.cross(badge_center, symbol_radius),
        ProcessState::Paused => {
            symbol_layer.line(symbol_point(-0.7, -1.1), symbol_point(-0.7, 1.1));
            symbol_layer.line(symbol_point(0.7, -1.1), symbol_point(0.7, 1.1));
        }
        _ => {
            let label = scene.add_label(
                Point::new(badge_center.x, badge_center.y + 0.5),
                Role::Ground,
                Anchor::Middle,
                format_args!("?"),
            );
            (label.size, label.strong) = (badge_radius * 1.5, true);
        }
    }
}

/// Labels each disc with the part of its ingester's name that differs from the others.
fn paint_disc_labels(view: &RingView, layout: &RingLayout, roles: &[Role], scene: &mut Scene) {
    let prefix_len = view.common_name_prefix().len();
    for (index, ingester) in view.ingesters.iter().enumerate() {
        let name = &ingester.name[prefix_len..];
        let Some(font_size) = font_size_in_disc(name, layout.disc) else { continue };
        let is_filled = matches!(ingester.process, ProcessState::Up | ProcessState::Paused);
        let role = if is_filled { roles[index].text_role() } else { Role::InkSoft };
        let center = layout.discs[index];
        let label = scene.add_label(
            Point::new(center.x, center.y + 1.0),
            role,
            Anchor::Middle,
            format_args!("{name}"),
        );
        (label.size, label.strong) = (font_size, true);
    }
}
