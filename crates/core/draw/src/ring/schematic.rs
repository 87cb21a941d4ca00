//! A small ring that only shows who is in it and who is in trouble. Each entry has four equal arcs.

use std::f64::consts::TAU;

use ringside_engine::sim::lines::IngesterPhase;

use super::{
    DetailLevel, IngesterView, Overlays, Rect, RingInteraction, RingLayout, RingView, band, discs, polar,
};
use crate::palette::Role;
use crate::scene::{Anchor, Scene};
use crate::snapshot::ProcessState;

const ARCS_PER_ENTRY: usize = 4;
/// More discs leave no room for their labels.
pub const MAX_DISCS: usize = 6;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SchematicPod {
    pub name: String,
    pub process: ProcessState,
    pub is_starting: bool,
    pub has_entry: bool,
    /// Its arcs are hatched if it has one.
    pub label: Option<&'static str>,
    pub has_disc: bool,
}

pub fn paint_schematic(pods: &[SchematicPod], viewport: Rect, scene: &mut Scene) {
    let to_view = |pod: &SchematicPod, process| IngesterView {
        name: pod.name.as_str().into(),
        zone: 0,
        process,
        entry: None,
    };
    let owners: Vec<_> = (0..).zip(pods).filter(|(_, pod)| pod.has_entry).map(|(index, _)| index).collect();
    let arc_count = (owners.len() * ARCS_PER_ENTRY) as u64;
    let ends = (1..=arc_count).map(|arc| (u64::from(u32::MAX) * arc / arc_count) as u32);
    let of_band = |pod| to_view(pod, if pod.label.is_some() { ProcessState::Down } else { ProcessState::Up });
    let whole = RingView {
        ingesters: pods.iter().map(of_band).collect(),
        zones: vec!["".into()],
        tokens: ends.zip(owners.iter().copied().cycle()).collect(),
        ..RingView::default()
    };
    let shades = whole.shades();

    let mut layout = RingLayout::new(&whole, viewport);
    layout.radius = viewport.width().min(viewport.height()) / 2.0 - 2.0;
    layout.band = layout.radius * 0.1;
    if owners.is_empty() {
        band::paint_plain(&layout, scene);
    } else {
        band::paint((&whole, &shades), &layout, &RingInteraction::default(), scene);
    }

    let (shown, shades): (Vec<_>, Vec<_>) =
        pods.iter().zip(shades).filter(|(pod, _)| pod.has_disc).take(MAX_DISCS).unzip();
    let count = shown.len() as f64;
    let distance = layout.radius
        * if shown.len() == 1 {
            0.0
        } else if shown.len() > 4 {
            0.55
        } else {
            0.47
        };
    layout.scale = DetailLevel::Few;
    layout.disc = layout.radius * if shown.len() > 4 { 0.135 } else { 0.17 };
    // The labels hang below the discs, so those stand a little above the centre.
    let center = layout.center.offset(0.0, -layout.radius * 0.06);
    layout.discs =
        (0..shown.len()).map(|index| polar(center, (index as f64 + 0.5) / count * TAU, distance)).collect();

    let prefix_len = whole.common_name_prefix().len();
    let of_disc = |pod: &&SchematicPod| IngesterView {
        name: pod.name[prefix_len..].into(),
        ..to_view(pod, pod.process)
    };
    let view = RingView { ingesters: shown.iter().map(of_disc).collect(), ..RingView::default() };

    let starting = (0..)
        .zip(&shown)
        .filter(|(_, pod)| pod.is_starting)
        .map(|(index, _)| (index, IngesterPhase::Replaying));
    let overlays =
        Overlays { unready: starting.collect(), is_bare: true, has_short_names: true, ..Overlays::default() };
    discs::paint((&view, &shades), &overlays, &layout, None, None, scene);

    for (pod, disc) in shown.iter().zip(&layout.discs) {
        let Some(word) = pod.label else { continue };
        let role = if pod.has_entry { Role::Bad } else { Role::InkSoft };
        let label = scene.add_text(disc.offset(0.0, layout.disc + 11.0), role, Anchor::Middle, word);
        (label.size, label.strong) = ((layout.radius * 0.11).clamp(9.0, 12.0), true);
    }
}
