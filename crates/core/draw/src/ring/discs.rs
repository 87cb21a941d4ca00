//! Draws ingesters as discs. The fill shows the state of the process, and the rim shows its entry in the
//! ring.

use std::f64::consts::TAU;

use ringside_engine::base::text::common_prefix;
use ringside_engine::dskit::ring::InstanceState;

use super::Overlays;
use super::band::draw_arc;
use super::colours::{LayerCache, Shade};
use super::layout::{DetailLevel, RingLayout};
use super::view::{IngesterView, RingEntry, RingView, Unready};
use crate::geometry::Point;
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};
use crate::snapshot::ProcessState;
use crate::text_width::font_size_in_disc;

/// The dial turns to the warning colour when less than this fraction of the heartbeat timeout remains.
const DIAL_WARN_FRACTION: f64 = 0.6;
/// A smaller disc has no room for a badge in its corner.
const MIN_BADGED_RADIUS: f64 = 8.0;
/// So few lost dots would be overlooked, so a badge covers each.
const MAX_BADGED_DOTS: usize = 8;

/// Draws all discs. The hovered and the selected disc get an extra outline.
pub(super) fn paint(
    (view, shades): (&RingView, &[Shade]),
    overlays @ Overlays { unreachable, unready, .. }: &Overlays,
    layout: &RingLayout,
    selected: Option<u32>,
    hovered: Option<u32>,
    scene: &mut Scene,
) {
    let radius = layout.disc;
    // Dots stand so close that a margin around each would hide their zone’s area.
    if layout.scale != DetailLevel::Dots {
        let background_layer = scene.add_layer(Role::Ground, Style::Fill);
        layout.discs.iter().for_each(|disc| background_layer.disc(*disc, radius + layout.rim_margin()));
    }
    let mut shades = disc_shades(view, layout, shades);
    for index in unreachable {
        shades[*index as usize] = Shade::solid(Role::Mute);
    }
    paint_fills(view, layout, &shades, scene);
    paint_unready(unready, layout, &shades, scene);
    let down_count = view.ingesters.iter().filter(|ingester| ingester.process == ProcessState::Down).count();
    for (index, (ingester, shade)) in view.ingesters.iter().zip(&shades).enumerate() {
        let (index, center) = (index as u32, layout.discs[index]);
        match (ingester.entry, layout.scale) {
            (Some(entry), DetailLevel::Dots) => paint_rim(entry, center, radius, scene),
            (Some(entry), _) => paint_dial(entry, center, layout, shade.role, scene),
            (None, _) => {}
        }
        if selected == Some(index) || hovered == Some(index) {
            let focus_outline = scene.add_layer(Role::Ink, Style::Stroke(2.0));
            focus_outline.disc(center, radius + layout.rim_margin() + 2.0);
            if selected != Some(index) {
                focus_outline.with_opacity(0.4);
            }
        }
        if radius >= MIN_BADGED_RADIUS {
            let corner = center.offset(radius * 0.86, -radius * 0.86);
            paint_badge(ingester, corner, (radius * 0.36).max(6.0), scene);
        } else if ingester.process == ProcessState::Down && down_count <= MAX_BADGED_DOTS {
            paint_badge(ingester, center, MIN_BADGED_RADIUS, scene);
        }
    }
    paint_disc_labels(view, overlays, layout, &shades, scene);
}

/// The shade of each disc. While a heartbeat is followed, only the ingesters that have it are in colour.
fn disc_shades(view: &RingView, layout: &RingLayout, shades: &[Shade]) -> Vec<Shade> {
    let shade_of = |(index, shade): (usize, &Shade)| match &view.followed {
        Some(followed) if followed.heard.get(index) == Some(&true) => Shade::solid(view.colour(followed.of)),
        Some(_) => Shade::solid(Role::Mute),
        // A light dot would look as if it were fading.
        None if layout.scale == DetailLevel::Dots => Shade::solid(shade.role),
        None => shade.saturated(),
    };
    shades.iter().enumerate().map(shade_of).collect()
}

/// Draws the inside of each disc: filled if its process runs, and otherwise hollow.
fn paint_fills(view: &RingView, layout: &RingLayout, shades: &[Shade], scene: &mut Scene) {
    let outline_width = (layout.disc * 0.1).clamp(1.2, 2.5);
    let mut layers = LayerCache::default();
    for ((ingester, shade), center) in view.ingesters.iter().zip(shades).zip(&layout.discs) {
        let (shade, style) = match ingester.process {
            ProcessState::Up | ProcessState::Paused => (*shade, Style::Fill),
            ProcessState::Waiting => (Shade::solid(Role::LineStrong), Style::Dashed(outline_width)),
            // A dot has no room for the badge that says so.
            ProcessState::Down if layout.disc < MIN_BADGED_RADIUS => {
                (Shade::solid(Role::Bad), Style::Stroke(outline_width))
            }
            ProcessState::Down | ProcessState::Unknown => {
                (Shade::solid(shade.role), Style::Stroke(outline_width))
            }
        };
        let inset = if style == Style::Fill { 0.0 } else { outline_width / 2.0 };
        layers.get(shade, style, scene).disc(*center, (layout.disc - inset).max(0.5));
    }
}

/// Makes their discs pale, with the dashes that their lanes have too.
fn paint_unready(unready: &Unready, layout: &RingLayout, shades: &[Shade], scene: &mut Scene) {
    let indices = || unready.keys().map(|index| *index as usize);
    let veil = scene.add_layer(Role::Ground, Style::Fill).with_opacity(0.8);
    indices().for_each(|index| veil.disc(layout.discs[index], layout.disc + 0.5));
    let width = (layout.disc * 0.14).clamp(1.2, 3.5);
    let mut layers = LayerCache::default();
    for index in indices() {
        layers
            .get(shades[index], Style::Dashed(width), scene)
            .disc(layout.discs[index], (layout.disc - width / 2.0).max(0.5));
    }
}

/// Draws a dial that shows how much of the heartbeat timeout remains.
fn paint_dial(entry: RingEntry, center: Point, layout: &RingLayout, role: Role, scene: &mut Scene) {
    let width = layout.rim_margin() * 0.38;
    let dial_radius = layout.disc + layout.rim_margin() * 0.75;
    match entry.state {
        _ if entry.is_unhealthy() => {
            scene.add_layer(Role::Bad, Style::Stroke(width)).disc(center, dial_radius)
        }
        InstanceState::Joining | InstanceState::Pending => {
            scene.add_layer(role, Style::Dashed(width)).disc(center, dial_radius);
        }
        InstanceState::Leaving => scene.add_layer(role, Style::Dotted(width)).disc(center, dial_radius),
        _ => {
            scene.add_layer(Role::Line, Style::Stroke(width)).disc(center, dial_radius);
            let role = if entry.left < DIAL_WARN_FRACTION { Role::Warn } else { role };
            draw_arc(scene.add_layer(role, Style::Stroke(width)), center, dial_radius, 0.0, entry.left * TAU);
        }
    }
}

/// Draws a dot’s rim, which only shows states other than ACTIVE.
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
pub(super) fn paint_badge(
    ingester: &IngesterView,
    badge_center: Point,
    badge_radius: f64,
    scene: &mut Scene,
) {
    let role = match ingester.process {
        ProcessState::Up | ProcessState::Waiting => return,
        ProcessState::Down => Role::Bad,
        ProcessState::Paused | ProcessState::Unknown => Role::InkSoft,
    };
    scene.add_layer(Role::Ground, Style::Fill).disc(badge_center, badge_radius + 2.0);
    scene.add_layer(role, Style::Fill).disc(badge_center, badge_radius);
    let symbol_radius = badge_radius * 0.42;
    let symbol_point = |x: f64, y: f64| badge_center.offset(x * symbol_radius, y * symbol_radius);
    let symbol_layer = scene.add_layer(Role::Ground, Style::Stroke((badge_radius * 0.28).max(1.6)));
    match ingester.process {
        ProcessState::Down => symbol_layer.cross(badge_center, symbol_radius),
        ProcessState::Paused => {
            symbol_layer.line(symbol_point(-0.7, -1.1), symbol_point(-0.7, 1.1));
            symbol_layer.line(symbol_point(0.7, -1.1), symbol_point(0.7, 1.1));
        }
        _ => {
            let label = scene.add_text(badge_center.offset(0.0, 0.5), Role::Ground, Anchor::Middle, "?");
            (label.size, label.strong) = (badge_radius * 1.5, true);
        }
    }
}

/// Labels each disc with the part of its ingester's name that differs from the others.
fn paint_disc_labels(
    view: &RingView,
    Overlays { unready, is_bare, has_short_names, .. }: &Overlays,
    layout: &RingLayout,
    shades: &[Shade],
    scene: &mut Scene,
) {
    let prefix_len = if *has_short_names { 0 } else { view.common_name_prefix().len() };
    let zoned_names = if *is_bare { None } else { names_with_zones(view, prefix_len, layout) };
    for (index, ingester) in view.ingesters.iter().enumerate() {
        let name = zoned_names.as_ref().map_or(&ingester.name[prefix_len..], |names| &names[index]);
        let Some(font_size) = font_size_in_disc(name, layout.disc) else { continue };
        let is_filled = matches!(ingester.process, ProcessState::Up | ProcessState::Paused);
        let role = if unready.contains_key(&(index as u32)) {
            Role::Ink
        } else if is_filled {
            shades[index].role.text_role()
        } else {
            Role::InkSoft
        };
        let center = layout.discs[index];
        let label = scene.add_text(center.offset(0.0, 1.0), role, Anchor::Middle, name);
        (label.size, label.strong) = (font_size, true);
    }
}

/// Names such as `a-1` for ingesters that only differ in a number, if all of those fit.
fn names_with_zones(view: &RingView, prefix_len: usize, layout: &RingLayout) -> Option<Vec<String>> {
    if !view.has_zones() {
        return None;
    }
    let zone_prefix = common_prefix(view.zones.iter().map(|zone| &**zone).filter(|zone| !zone.is_empty()));
    let name_of = |ingester: &IngesterView| {
        let number: u32 = ingester.name[prefix_len..].parse().ok()?;
        let zone = view.zones.get(usize::from(ingester.zone))?.strip_prefix(zone_prefix)?;
        let name = format!("{zone}-{number}");
        (!zone.is_empty() && font_size_in_disc(&name, layout.disc).is_some()).then_some(name)
    };
    view.ingesters.iter().map(name_of).collect()
}
