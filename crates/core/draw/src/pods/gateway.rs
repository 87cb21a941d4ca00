//! Paints the gateway on the client's wire. The wire of queries would cross all others on its way there, so it gets an icon.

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
    pub(super) fn describe_absent_gateways(&self) -> impl Iterator<Item = String> {
        (0..=u8::MAX).zip(&self.gateways).filter_map(|(index, state)| match state {
            GatewayState::Ready => None,
            GatewayState::Starting => Some(format!("{} is starting.", gateway_name(index))),
            GatewayState::Silent | GatewayState::Unlisted => {
                Some(format!("The node of {} is lost.", gateway_name(index)))
            }
        })
    }

    /// One line for all of them, with its colour.
    pub(super) fn summarize_gateways(&self) -> Option<(String, Role)> {
        let (index, state) = *self.shown_gateways().first()?;
        let count = self.gateways.len();
        let all = if count == 1 { "gateway-0".to_owned() } else { format!("{count} gateways") };
        let (status, _) = describe(state);
        Some(match self.gateways.iter().filter(|state| **state == GatewayState::Ready).count() {
            0 => (format!("{all}: {status}"), Role::Bad),
            up if up < count => (format!("gateway-{index}: {status} · {up} Ready"), Role::Warn),
            _ => (all, Role::Ink),
        })
    }

    /// Each one's index and state. Those that are down come first, and are never left out.
    fn shown_gateways(&self) -> Vec<(u8, GatewayState)> {
        let all = (0..=u8::MAX).zip(self.gateways.iter().copied());
        let (up, down): (Vec<_>, Vec<_>) = all.partition(is_up);
        let down_count = down.len().min(MAX_CARDS - usize::from(!up.is_empty()));
        down[..down_count].iter().chain(&up).take(MAX_CARDS).copied().collect()
    }
}

impl Grid {
    pub(super) fn gateway_look(&self, picture: &PodsPicture) -> Option<GatewayLook> {
        if picture.gateways.is_empty() || self.parts.is_some_and(|parts| !parts.pushes) {
            return None;
        }
        match self.arrangement {
            Arrangement::Wide if self.width >= WIDTH_WITH_GATEWAYS => Some(GatewayLook::Cards),
            Arrangement::Wide => Some(GatewayLook::Icon),
            // A tall picture only spends the height once a gateway is down.
            Arrangement::Compact | Arrangement::Rows => {
                picture.gateways.iter().any(|state| *state != GatewayState::Ready).then_some(GatewayLook::Row)
            }
        }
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

fn is_up((_, state): &(u8, GatewayState)) -> bool {
    *state == GatewayState::Ready
}

const fn describe(state: GatewayState) -> (&'static str, Font) {
    const DOWN: Font = Font { role: Role::Bad, ..NOTE };
    match state {
        GatewayState::Ready => ("Ready", NOTE),
        GatewayState::Starting => ("Starting", DOWN),
        GatewayState::Silent | GatewayState::Unlisted => ("Node lost", DOWN),
    }
}

pub(super) fn paint_same_gateway(picture: &PodsPicture, center: Point, scene: &mut Scene) {
    paint_icon(&picture.shown_gateways(), center, scene);
    NOTE.centred().write("same", center.offset(0.0, -37.0), scene);
}

fn paint_cards(gateways: &[(u8, GatewayState)], center: Point, scene: &mut Scene) {
    let height = gateways.len() as f64 * (CARD_HEIGHT + GAP) - GAP;
    // The heading above the cards has to stay in the picture.
    let corner = Point::new(center.x - CARD_WIDTH / 2.0, (center.y - height / 2.0).max(31.0));
    paint_tint(
        Rect::new(corner.offset(-GAP, -30.0), CARD_WIDTH + 2.0 * GAP, height + 30.0 + GAP),
        14.0,
        scene,
    );
    NAME.centred().write("loki-gateway", Point::new(center.x, corner.y - 15.0), scene);

    for (place, (index, state)) in gateways.iter().enumerate() {
        let frame =
            Rect::new(corner.offset(0.0, place as f64 * (CARD_HEIGHT + GAP)), CARD_WIDTH, CARD_HEIGHT);
        let (status, font) = describe(*state);
        paint_frame(*state == GatewayState::Ready, frame, scene);
        NAME.centred().write(&format!("gateway-{index}"), frame.center().offset(0.0, -8.0), scene);
        font.centred().write(status, frame.center().offset(0.0, 9.0), scene);
    }
}

fn paint_icon(gateways: &[(u8, GatewayState)], center: Point, scene: &mut Scene) {
    let is_any_up = gateways.iter().any(is_up);
    paint_frame(is_any_up, Rect::new(center.offset(-14.0, -14.0), 28.0, 28.0), scene);
    if is_any_up {
        paint_strokes(FORK, center, Role::Ink, scene);
    } else {
        scene.add_layer(Role::Bad, Style::Stroke(1.5)).cross(center, 4.0);
    }
    NOTE.centred().write("gateway", center.offset(0.0, -23.0), scene);
}

fn paint_row(gateways: &[(u8, GatewayState)], corner: Point, scene: &mut Scene) {
    let mut left = corner;
    // The client's wire passes through the first box, so that one has to be a gateway that is up.
    let (up, lost): (Vec<_>, Vec<_>) = gateways.iter().copied().partition(is_up);
    for (index, state) in up.iter().chain(&lost) {
        let (status, font) = describe(*state);
        let text = if *state == GatewayState::Ready {
            format!("gateway-{index}")
        } else {
            format!("gateway-{index}: {status}")
        };
        let frame = Rect::new(left, font.width(&text) + 16.0, 26.0);
        paint_frame(*state == GatewayState::Ready, frame, scene);
        font.centred().write(&text, frame.center(), scene);
        left.x = frame.to.x + GAP;
    }
}
