//! The marks that move above a ring whose time stands still: a log line goes to its owners, and a heartbeat spreads.

use std::time::Duration;

use super::{DetailLevel, RingLayout, RingView, Walk, polar};
use crate::geometry::{Point, angle_of};
use crate::heartbeat::{ArrowLook, Hop, Spread};
use crate::palette::Role;
use crate::scene::{Scene, Style};

pub const ROUND_TIME: Duration = Duration::from_secs(9);
const WALK_SECS: f64 = 1.5;
const FLIGHT_SECS: f64 = 0.8;
const HEARTBEAT_START_SECS: f64 = 3.0;
const FADE_START_SECS: f64 = 8.0;
const LINE_SIZE: f64 = 10.0;

/// One round, on a ring as it was painted.
pub struct Round<'a> {
    pub layout: &'a RingLayout,
    pub view: &'a RingView,
    pub walk: Option<&'a Walk>,
}

impl Round<'_> {
    /// `origin` and `hops` have indices of the simulation.
    pub fn paint(&self, elapsed: Duration, origin: Option<u32>, hops: &[Hop], scene: &mut Scene) {
        let secs = elapsed.as_secs_f64();
        if secs < HEARTBEAT_START_SECS {
            self.paint_line(secs, scene);
        } else if let Some(origin) = origin.and_then(|pod| self.view.ingester_index(pod)) {
            let spread =
                Spread { origin, hops: self.view.locate_hops(hops), progress: secs - HEARTBEAT_START_SECS };
            let look = ArrowLook {
                colour: self.view.colour(origin),
                opacity: 1.0 - (secs - FADE_START_SECS).clamp(0.0, 1.0),
                clearance: self.layout.rim_radius() + 3.0,
                head_length: if self.layout.scale == DetailLevel::Few { 11.0 } else { 6.0 },
            };
            spread.paint_arrows(&|index| self.layout.discs[index as usize], look, scene);
        }
    }

    fn paint_line(&self, secs: f64, scene: &mut Scene) {
        let (Some(stream), Some(walk)) = (&self.view.stream, self.walk) else { return };
        let layout = self.layout;
        let sweep_to = |token: u32| angle_of(f64::from(token.wrapping_sub(stream.key)));
        let Some(whole_sweep) = walk.stops.last().map(|stop| sweep_to(stop.token)) else { return };
        let on_lane =
            |sweep| polar(layout.center, angle_of(f64::from(stream.key)) + sweep, layout.lane_radius());

        if secs < WALK_SECS {
            paint_square(on_lane(whole_sweep * secs / WALK_SECS), Role::Ink, scene);
        }
        for stop in walk.stops.iter().filter(|stop| stop.is_replica() && !stop.is_refused()) {
            let sweep = sweep_to(stop.token);
            let flown = (secs - WALK_SECS * sweep / whole_sweep) / FLIGHT_SECS;
            if (0.0..1.0).contains(&flown) {
                let at = on_lane(sweep).lerp(layout.discs[stop.ingester as usize], flown);
                paint_square(at, self.view.colour(stop.ingester), scene);
            }
        }
    }
}

/// Its outline sets a copy off from the band, which has the same colour.
fn paint_square(center: Point, colour: Role, scene: &mut Scene) {
    let corner = center.offset(-LINE_SIZE / 2.0, -LINE_SIZE / 2.0);
    for (role, style) in [(Role::Ground, Style::Stroke(3.0)), (colour, Style::Fill)] {
        scene.add_layer(role, style).rect(corner, LINE_SIZE, LINE_SIZE);
    }
}
