//! Turns what a mouse, a pen or fingers do on a diagram into gestures: hover, click, drag, pan and zoom.

use super::geometry::Point;

/// How far from its target a finger may land, in pixels.
pub const TOUCH_TOLERANCE: f64 = 14.0;

/// One report of a pointing device.
#[derive(Debug, Clone, Copy, Default)]
pub struct Pointer {
    pub id: i32,
    pub at: Point,
    /// Whether it is a finger or a pen, which is less exact than a mouse.
    pub is_coarse: bool,
    pub has_shift: bool,
}

impl Pointer {
    fn tolerance(self) -> f64 {
        if self.is_coarse { TOUCH_TOLERANCE } else { 0.0 }
    }

    /// A press becomes a drag once it is this many pixels from where it began.
    fn drag_threshold(self) -> f64 {
        if self.is_coarse { 10.0 } else { 5.0 }
    }
}

/// What a press has taken hold of. Only a finger on the background may scroll the page.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Grip {
    Background,
    Node(u32),
    Stream,
}

/// One step of a drag.
#[derive(Debug, Clone, Copy)]
pub struct Drag {
    pub grip: Grip,
    pub start: Point,
    pub at: Point,
    /// The movement since the previous step.
    pub delta: Point,
    pub has_shift: bool,
}

/// Whether a pinch and the wheel zoom a diagram.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Zooming {
    Never,
    /// The wheel scrolls the page, unless the diagram has the focus or Ctrl or ⌘ is held.
    OnRequest,
    Always,
}

/// A turn of the wheel, or a pinch on a touchpad.
#[derive(Debug, Clone, Copy, Default)]
pub struct Wheel {
    pub at: Point,
    /// Positive towards the user, which zooms out.
    pub pixels: f64,
    pub has_ctrl: bool,
    /// See [`Zooming::OnRequest`].
    pub is_request: bool,
}

/// What a diagram does with gestures. A `tolerance` is how many pixels the pointer may be off its target.
pub trait GestureHandler {
    /// `None` means that the pointer has left.
    fn hover(&mut self, at: Option<Point>);

    fn press(&mut self, _at: Point, _tolerance: f64) -> Grip {
        Grip::Background
    }

    fn drag(&mut self, _drag: Drag) {}

    /// Ends every press. `dropped_at` is `None` unless a drag was completed.
    fn release(&mut self, _grip: Grip, _dropped_at: Option<Point>) {}

    /// Follows the release of a press that hardly moved.
    fn click(&mut self, _grip: Grip, _at: Point, _tolerance: f64) {}

    fn zooming(&self) -> Zooming {
        Zooming::Never
    }

    fn zoom(&mut self, _at: Point, _factor: f64) {}

    fn pan(&mut self, _delta: Point) {}

    fn reset_zoom(&mut self) {}
}

/// What the pointers on one diagram are doing.
#[derive(Debug, Clone, Copy, Default)]
pub enum PointerState {
    #[default]
    Idle,
    Pressed {
        pointer: Pointer,
        start: Point,
        grip: Grip,
        is_drag: bool,
    },
    /// A press on the background has ended without moving. The browser moves the focus after a tap, so the click
    /// waits for the browser's own, and can then open a menu or focus a field.
    Tapped(Pointer),
    /// Two fingers zoom and pan. When one is lifted, the other goes on panning.
    Pinching(Pointer, Option<Pointer>),
}

impl PointerState {
    /// Whether a finger that is down has to be kept from scrolling the page.
    pub fn holds_touch(&self) -> bool {
        matches!(self, Self::Pressed { grip, .. } if *grip != Grip::Background)
    }

    pub fn on_down(&mut self, new: Pointer, handler: &mut impl GestureHandler) {
        // If this pointer seems to be down already, its release was lost.
        self.on_cancel(new, handler);
        match *self {
            Self::Idle | Self::Tapped(_) => {
                let grip = handler.press(new.at, new.tolerance());
                *self = Self::Pressed { pointer: new, start: new.at, grip, is_drag: false };
            }
            Self::Pressed { pointer, grip, .. } if handler.zooming() != Zooming::Never => {
                handler.release(grip, None);
                *self = Self::Pinching(pointer, Some(new));
            }
            Self::Pinching(first, None) => *self = Self::Pinching(first, Some(new)),
            Self::Pressed { .. } | Self::Pinching(..) => {}
        }
    }

    pub fn on_move(&mut self, moved: Pointer, handler: &mut impl GestureHandler) {
        match *self {
            Self::Idle | Self::Tapped(_) => handler.hover(Some(moved.at)),
            Self::Pressed { pointer, start, grip, is_drag } if pointer.id == moved.id => {
                let is_drag = is_drag || start.distance(moved.at) >= moved.drag_threshold();
                *self = Self::Pressed { pointer: moved, start, grip, is_drag };
                if is_drag {
                    let delta = movement(pointer.at, moved.at);
                    handler.drag(Drag { grip, start, at: moved.at, delta, has_shift: moved.has_shift });
                }
            }
            Self::Pinching(old, Some(fixed)) | Self::Pinching(fixed, Some(old)) if old.id == moved.id => {
                *self = Self::Pinching(moved, Some(fixed));
                let factor = moved.at.distance(fixed.at) / old.at.distance(fixed.at).max(1.0);
                handler.zoom(midpoint(old.at, fixed.at), factor.clamp(0.2, 5.0));
                handler.pan(movement(midpoint(old.at, fixed.at), midpoint(moved.at, fixed.at)));
            }
            Self::Pinching(old, None) if old.id == moved.id => {
                *self = Self::Pinching(moved, None);
                handler.pan(movement(old.at, moved.at));
            }
            Self::Pressed { .. } | Self::Pinching(..) => {}
        }
    }

    pub fn on_up(&mut self, lifted: Pointer, handler: &mut impl GestureHandler) {
        match *self {
            Self::Pressed { pointer, start, grip, is_drag } if pointer.id == lifted.id => {
                *self = Self::Idle;
                handler.release(grip, is_drag.then_some(lifted.at));
                match (is_drag, grip) {
                    (true, _) => {}
                    (false, Grip::Background) => *self = Self::Tapped(Pointer { at: start, ..pointer }),
                    // The browser sends no click for a touch that was held.
                    (false, _) => handler.click(grip, start, pointer.tolerance()),
                }
            }
            _ => self.on_cancel(lifted, handler),
        }
    }

    /// The browser has taken the pointer over, usually to scroll.
    pub fn on_cancel(&mut self, lost: Pointer, handler: &mut impl GestureHandler) {
        match *self {
            Self::Pressed { pointer, grip, .. } if pointer.id == lost.id => {
                *self = Self::Idle;
                handler.release(grip, None);
            }
            Self::Pinching(gone, Some(other)) | Self::Pinching(other, Some(gone)) if gone.id == lost.id => {
                *self = Self::Pinching(other, None);
            }
            Self::Pinching(gone, None) if gone.id == lost.id => *self = Self::Idle,
            _ => {}
        }
    }

    /// The browser's click, which it also sends after a drag.
    pub fn on_click(&mut self, handler: &mut impl GestureHandler) {
        if let Self::Tapped(pointer) = *self {
            *self = Self::Idle;
            handler.click(Grip::Background, pointer.at, pointer.tolerance());
        }
    }
}

impl Wheel {
    /// Returns whether the diagram has used the wheel, so that the page must not scroll.
    pub fn apply(self, handler: &mut impl GestureHandler) -> bool {
        let zooms = match handler.zooming() {
            Zooming::Never => false,
            Zooming::OnRequest => self.is_request,
            Zooming::Always => true,
        };
        if zooms {
            // Browsers report a pinch on a touchpad as small steps with Ctrl held.
            let pixels_per_doubling = if self.has_ctrl { 60.0 } else { 260.0 };
            handler.zoom(self.at, (-self.pixels / pixels_per_doubling).clamp(-2.0, 2.0).exp2());
            handler.hover(Some(self.at));
        }
        zooms
    }
}

fn movement(from: Point, to: Point) -> Point {
    to.offset(-from.x, -from.y)
}

fn midpoint(a: Point, b: Point) -> Point {
    Point::new((a.x + b.x) / 2.0, (a.y + b.y) / 2.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A diagram with the stream at x = 100, which notes the gestures that it gets.
    struct Recorder {
        zooming: Zooming,
        gestures: Vec<String>,
    }

    impl GestureHandler for Recorder {
        fn hover(&mut self, at: Option<Point>) {
            self.gestures.push(format!("hover {}", at.unwrap().x));
        }

        fn press(&mut self, at: Point, tolerance: f64) -> Grip {
            self.gestures.push(format!("press {}", at.x));
            if (at.x - 100.0).abs() <= tolerance { Grip::Stream } else { Grip::Background }
        }

        fn drag(&mut self, drag: Drag) {
            self.gestures.push(format!("drag {} to {} by {}", drag.start.x, drag.at.x, drag.delta.x));
        }

        fn release(&mut self, _: Grip, dropped_at: Option<Point>) {
            self.gestures.push(dropped_at.map_or("release".into(), |at| format!("drop {}", at.x)));
        }

        fn click(&mut self, grip: Grip, at: Point, _: f64) {
            self.gestures.push(format!("click {grip:?} {}", at.x));
        }

        fn zooming(&self) -> Zooming {
            self.zooming
        }

        fn zoom(&mut self, at: Point, factor: f64) {
            self.gestures.push(format!("zoom {factor} at {}", at.x));
        }

        fn pan(&mut self, delta: Point) {
            self.gestures.push(format!("pan {}", delta.x));
        }
    }

    /// Plays events such as `down 1 40`: the pointer's ID, where 0 is the mouse, and its x.
    fn play(zooming: Zooming, events: &str) -> (PointerState, String) {
        let mut state = PointerState::default();
        let mut recorder = Recorder { zooming, gestures: Vec::new() };
        for event in events.split(", ") {
            let words: Vec<_> = event.split(' ').collect();
            let number = |index: usize| words.get(index).map_or(0, |word| word.parse::<i32>().unwrap());
            let at = Point::new(number(2).into(), 0.0);
            let pointer = Pointer { id: number(1), at, is_coarse: number(1) > 0, has_shift: false };
            match words[0] {
                "down" => state.on_down(pointer, &mut recorder),
                "move" => state.on_move(pointer, &mut recorder),
                "up" => state.on_up(pointer, &mut recorder),
                "cancel" => state.on_cancel(pointer, &mut recorder),
                _ => state.on_click(&mut recorder),
            }
        }
        (state, recorder.gestures.join(", "))
    }

    fn gestures(events: &str) -> String {
        play(Zooming::Never, events).1
    }

    #[test]
    fn a_press_that_hardly_moves_is_one_click_where_it_began() {
        assert_eq!(
            gestures("move 0 9, down 0 10, move 0 14, up 0 14, click, click, move 0 20"),
            "hover 9, press 10, release, click Background 10, hover 20"
        );
        assert_eq!(
            gestures("down 1 10, move 1 19, up 1 19, click"),
            "press 10, release, click Background 10"
        );
    }

    #[test]
    fn a_drag_is_no_click_even_if_it_returns_to_its_start() {
        assert_eq!(
            gestures("down 0 10, move 0 15, move 0 11, up 0 10, click"),
            "press 10, drag 10 to 15 by 5, drag 10 to 11 by -4, drop 10"
        );
    }

    #[test]
    fn a_finger_near_the_stream_holds_the_page_still_and_clicks_without_the_browser() {
        let holds = |events| play(Zooming::Never, events).0.holds_touch();
        assert_eq!(["down 1 110", "down 0 110", "down 1 110, up 1 110"].map(holds), [true, false, false]);
        assert_eq!(gestures("down 1 110, up 1 110"), "press 110, release, click Stream 110");
        assert_eq!(gestures("down 0 100, up 0 100, click"), "press 100, release, click Stream 100");
    }

    #[test]
    fn a_cancelled_drag_drops_nothing() {
        assert_eq!(
            gestures("down 1 10, move 1 40, cancel 1, up 1 40, click"),
            "press 10, drag 10 to 40 by 30, release"
        );
    }

    #[test]
    fn a_press_whose_release_was_lost_ends_with_the_next_one() {
        assert_eq!(gestures("down 0 10, down 0 50"), "press 10, release, press 50");
    }

    #[test]
    fn a_second_finger_does_not_disturb_a_diagram_that_never_zooms() {
        assert_eq!(
            gestures("down 1 100, down 2 10, move 2 50, up 2 50, move 1 130, up 1 130"),
            "press 100, drag 100 to 130 by 30, drop 130"
        );
    }

    #[test]
    fn two_fingers_zoom_around_their_middle_and_the_last_one_pans() {
        let events = "down 1 100, down 2 200, move 2 300, move 1 200, up 2 300, move 1 207, up 1 207, click";
        let (state, gestures) = play(Zooming::OnRequest, events);
        assert_eq!(gestures, "press 100, release, zoom 2 at 150, pan 50, zoom 0.5 at 200, pan 50, pan 7");
        assert!(matches!(state, PointerState::Idle));
    }

    #[test]
    fn the_wheel_scrolls_the_page_unless_it_is_meant_for_the_diagram() {
        let turn = |zooming, wheel: Wheel| {
            let mut recorder = Recorder { zooming, gestures: Vec::new() };
            wheel.apply(&mut recorder).then(|| recorder.gestures.join(", "))
        };
        let wheel = Wheel { pixels: -260.0, ..Wheel::default() };
        let touchpad = Wheel { pixels: 900.0, has_ctrl: true, is_request: true, ..wheel };
        assert_eq!([turn(Zooming::OnRequest, wheel), turn(Zooming::Never, touchpad)], [None, None]);
        assert_eq!(turn(Zooming::Always, wheel).unwrap(), "zoom 2 at 0, hover 0");
        assert_eq!(turn(Zooming::OnRequest, touchpad).unwrap(), "zoom 0.25 at 0, hover 0");
    }
}
