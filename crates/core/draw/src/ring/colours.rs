//! The colour of each ingester: a hue of its own in a small cluster, and otherwise a shade of its zone’s hue.

use super::layout::MAX_COLOURED;
use super::view::RingView;
use crate::palette::{OWNER_HUE_COUNT, Role};
use crate::scene::{Layer, Scene, Style};

/// The opacities that tell the slices of one hue’s ingesters apart, from the first ingesters to the last.
const SHADES: [f64; 4] = [1.0, 0.86, 0.72, 0.58];
/// With more newcomers than this, none gets a hue of its own, because that wouldn’t single it out.
const MAX_COLOURED_NEWCOMERS: usize = 3;

/// A hue, lightened by letting the background show through.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Shade {
    pub role: Role,
    pub opacity: f64,
}

impl Shade {
    pub(super) const fn solid(role: Role) -> Self {
        Self { role, opacity: 1.0 }
    }

    /// A stronger version for discs, because a pale disc looks as if its process had stopped.
    pub(super) fn saturated(self) -> Self {
        Self { opacity: 1.0 - (1.0 - self.opacity) * 0.55, ..self }
    }
}

/// Shapes that look the same share a layer, because a draw call for each of a thousand would be half of a
/// frame’s work.
#[derive(Default)]
pub(super) struct LayerCache(Vec<((Shade, Style), usize)>);

impl LayerCache {
    pub(super) fn get<'s>(&mut self, shade: Shade, style: Style, scene: &'s mut Scene) -> &'s mut Layer {
        let known = self.0.iter().find(|(look, _)| *look == (shade, style)).map(|(_, index)| *index);
        let index = known.unwrap_or_else(|| {
            let index = scene.reserve_layer(shade.role, style);
            self.0.push(((shade, style), index));
            index
        });
        scene.layer_at(index).with_opacity(shade.opacity)
    }
}

impl RingView {
    /// Whether the ingesters are in more than one zone.
    pub fn has_zones(&self) -> bool {
        self.ingesters.first().map(|first| first.zone) != self.ingesters.last().map(|last| last.zone)
    }

    /// A zone’s hue. Ingesters without a zone get the last one, so that the first zone is always blue.
    pub(super) fn zone_colour(&self, zone: u16) -> Role {
        let zone = usize::from(zone);
        if self.zones.get(zone).is_none_or(|name| name.is_empty()) {
            return Role::owner(u32::from(OWNER_HUE_COUNT) - 1);
        }
        Role::owner(self.zones[..zone].iter().filter(|name| !name.is_empty()).count() as u32)
    }

    /// An ingester’s hue, which stays the same whether it is dead or alive.
    pub(crate) fn colour(&self, index: u32) -> Role {
        if self.has_zones() {
            return self.zone_colour(self.ingesters[index as usize].zone);
        }
        if self.ingesters.len() <= MAX_COLOURED {
            return Role::owner(self.colours.get(index as usize).copied().unwrap_or(index));
        }
        let newcomers =
            if self.newcomers.len() <= MAX_COLOURED_NEWCOMERS { &self.newcomers[..] } else { &[] };
        let rank = newcomers.iter().position(|newcomer| newcomer.place == index);
        Role::owner(rank.map_or(0, |rank| rank as u32 + 1))
    }

    /// The shade of every ingester, by index.
    pub(super) fn shades(&self) -> Vec<Shade> {
        let shares_hues = self.has_zones() || self.ingesters.len() > MAX_COLOURED;
        let mut shades = Vec::with_capacity(self.ingesters.len());
        for zone in self.ingesters.chunk_by(|a, b| a.zone == b.zone) {
            for position in 0..zone.len() {
                let opacity = if shares_hues { SHADES[position * SHADES.len() / zone.len()] } else { 1.0 };
                shades.push(Shade { role: self.colour(shades.len() as u32), opacity });
            }
        }
        shades
    }
}
