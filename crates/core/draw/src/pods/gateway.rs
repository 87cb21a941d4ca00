//! Paints the gateway on the client's wire. Queries pass it too, but their wire would cross all others on its way.

use ringside_engine::sim::{GatewayState, gateway_name};

use super::layout::{Arrangement, Grid};
use super::picture::{PodStatus, PodsPicture};
use super::shapes::{FORK, Font, NAME, NOTE, paint_strokes, paint_tint};
use crate::geometry::Point;
use crate::palette::Role;
use crate::ring::Rect;
use crate::scene::{Scene, Style};

/// From this width, the cards of the gateways fit between the client and the pods.
pub const WIDTH_WITH_GATEWAYS: f64 = 1_260.0;
/// How far the client moves outwards for those cards.
const SIDE_ROOM: f64 = 85.0;
/// What they add above the pods in a narrow picture.
const ROW_HEIGHT: f64 = 36.0;
const CARD_WIDTH: f64 = 92.0;
const CARD_HEIGHT: f64 = 44.0;
const GAP: f64 = 6.0;
const MAX_CARDS: usize = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum GatewayLook {
    Cards,
    /// One small box, where the margin has no room for cards.
    Icon,
    /// A line between the client and the pods.
    Row,
}

impl PodsPicture {
    /// A picture with every detail has enough boxes, so it only shows the gateway once that matters.
    pub fn shows_gateways(&self, has_details: bool) -> bool {
        self.gateways.iter().any(|state| !has_details || *state != GatewayState::Ready)
    }

    pub(super) fn describe_lost_gateways(&self) -> impl Iterator<Item = String> {
        let lost = (0..=u8::MAX).zip(&self.gateways).filter(|(_, state)| **state != GatewayState::Ready);
        lost.map(|(index, _)| format!("The node of {} is lost.", gateway_name(index)))
    }

    /// Each one's index and whether it is up. Lost ones are never left out.
    fn shown_gateways(&self) -> Vec<(u8, bool)> {
        let all = (0..=u8::MAX).zip(self.gateways.iter().map(|state| *state == GatewayState::Ready));
        let (up, lost): (Vec<_>, Vec<_>) = all.partition(|(_, is_up)| *is_up);
        let lost_count = lost.len().min(MAX_CARDS - usize::from(!up.is_empty()));
        lost[..lost_count].iter().chain(&up).take(MAX_CARDS).copied().collect()
    }
}

impl Grid {
    pub(super) fn gateway_look(&self, picture: &PodsPicture) -> Option<GatewayLook> {
        let is_shown = picture.shows_gateways(self.has_details()) && self.parts.is_none_or(|it| it.pushes);
        is_shown.then_some(match self.arrangement {
            Arrangement::Wide if self.width >= WIDTH_WITH_GATEWAYS => GatewayLook::Cards,
            Arrangement::Wide => GatewayLook::Icon,
            Arrangement::Compact | Arrangement::Rows => GatewayLook::Row,
        })
    }
}

impl GatewayLook {
    pub(super) const fn side_room(self) -> f64 {
        if let Self::Cards = self { SIDE_ROOM } else { 0.0 }
    }

    pub(super) const fn room_above(self) -> f64 {
        if let Self::Row = self { ROW_HEIGHT } else { 0.0 }
    }

    /// Where the client's wire ends while no gateway is up. `client` is where that wire starts.
    pub(super) fn entrance(self, client: Point) -> Point {
        match self {
            Self::Cards => client.offset(20.0, 0.0),
            Self::Icon => client.offset(4.0, 0.0),
            Self::Row => client.offset(0.0, 26.0),
        }
    }

    pub(super) fn paint(self, picture: &PodsPicture, client: Point, margin: f64, scene: &mut Scene) {
        let gateways = picture.shown_gateways();
        match self {
            Self::Cards => paint_cards(&gateways, Point::new(margin - 104.0, client.y), scene),
            Self::Icon => paint_icon(&gateways, Point::new(margin - 38.0, client.y), scene),
            Self::Row => paint_row(&gateways, Point::new(0.0, client.y + 38.0), scene),
        }
    }
}

fn paint_frame(is_up: bool, frame: Rect, scene: &mut Scene) {
    let status = if is_up { PodStatus::Ready } else { PodStatus::CrashLoop };
    status.paint_frame(frame, scene);
}

const fn describe(is_up: bool) -> (&'static str, Font) {
    if is_up { ("Ready", NOTE) } else { ("Node lost", Font { role: Role::Bad, ..NOTE }) }
}

fn paint_cards(gateways: &[(u8, bool)], center: Point, scene: &mut Scene) {
    let height = gateways.len() as f64 * (CARD_HEIGHT + GAP) - GAP;
    let corner = center.offset(-CARD_WIDTH / 2.0, -height / 2.0);
    paint_tint(
        Rect::new(corner.offset(-GAP, -30.0), CARD_WIDTH + 2.0 * GAP, height + 30.0 + GAP),
        14.0,
        scene,
    );
    NAME.centred().write("loki-gateway", Point::new(center.x, corner.y - 15.0), scene);

    for (place, (index, is_up)) in gateways.iter().enumerate() {
        let frame =
            Rect::new(corner.offset(0.0, place as f64 * (CARD_HEIGHT + GAP)), CARD_WIDTH, CARD_HEIGHT);
        let (status, font) = describe(*is_up);
        paint_frame(*is_up, frame, scene);
        NAME.centred().write(&format!("gateway-{index}"), frame.center().offset(0.0, -8.0), scene);
        font.centred().write(status, frame.center().offset(0.0, 9.0), scene);
    }
}

fn paint_icon(gateways: &[(u8, bool)], center: Point, scene: &mut Scene) {
    let is_any_up = gateways.iter().any(|(_, is_up)| *is_up);
    paint_frame(is_any_up, Rect::new(center.offset(-14.0, -14.0), 28.0, 28.0), scene);
    if is_any_up {
        paint_strokes(FORK, center, Role::Ink, scene);
    } else {
        scene.add_layer(Role::Bad, Style::Stroke(1.5)).cross(center, 4.0);
    }
    NOTE.centred().write("gateway", center.offset(0.0, -23.0), scene);
}

fn paint_row(gateways: &[(u8, bool)], corner: Point, scene: &mut Scene) {
    let mut left = corner;
    // The client's wire passes through the first box, so that one has to be a gateway that is up.
    let (up, lost): (Vec<_>, Vec<_>) = gateways.iter().copied().partition(|(_, is_up)| *is_up);
    for (index, is_up) in up.iter().chain(&lost) {
        let (status, font) = describe(*is_up);
        let text = if *is_up { format!("gateway-{index}") } else { format!("gateway-{index}: {status}") };
        let frame = Rect::new(left, font.width(&text) + 16.0, 26.0);
        paint_frame(*is_up, frame, scene);
        font.centred().write(&text, frame.center(), scene);
        left.x = frame.to.x + GAP;
    }
}
