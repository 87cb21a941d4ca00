//! Passes the browser's pointer events on a canvas to the gestures of [`ringside_draw::pointer`].

use ringside_draw::pointer::{GestureHandler, Pointer, PointerState, Wheel};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, PointerEvent, WheelEvent};

use super::browser;
use super::surface::{capture_pointer, pointer_position};

/// The events that [`dispatch`] needs.
pub const EVENTS: [&str; 7] =
    ["pointerdown", "pointermove", "pointerup", "pointercancel", "pointerleave", "touchstart", "click"];

/// Returns the state after the event.
pub fn dispatch(event: &Event, mut state: PointerState, handler: &mut impl GestureHandler) -> PointerState {
    let pointer = |event: &PointerEvent| Pointer {
        id: event.pointer_id(),
        at: pointer_position(event),
        is_coarse: event.pointer_type() != "mouse",
        has_shift: event.shift_key(),
    };
    match (event.type_().as_str(), event.dyn_ref::<PointerEvent>()) {
        ("pointerdown", Some(event)) if event.button() == 0 => {
            capture_pointer(event);
            state.on_down(pointer(event), handler);
        }
        ("pointermove", Some(event)) => state.on_move(pointer(event), handler),
        ("pointerup", Some(event)) => state.on_up(pointer(event), handler),
        ("pointercancel", Some(event)) => state.on_cancel(pointer(event), handler),
        ("pointerleave", _) => handler.hover(None),
        ("click", _) => state.on_click(handler),
        // This follows `pointerdown`, and is the only way to keep a finger that is already down from scrolling.
        ("touchstart", _) if state.holds_touch() && event.cancelable() => event.prevent_default(),
        _ => {}
    }
    state
}

pub fn on_wheel(event: &WheelEvent, mut handler: impl GestureHandler) {
    let pixels_per_unit = match event.delta_mode() {
        WheelEvent::DOM_DELTA_LINE => 16.0,
        WheelEvent::DOM_DELTA_PAGE => 400.0,
        _ => 1.0,
    };
    let has_focus = browser::focused_element() == event.target().map(JsCast::unchecked_into::<Element>);
    let wheel = Wheel {
        at: pointer_position(event),
        pixels: event.delta_y() * pixels_per_unit,
        has_ctrl: event.ctrl_key(),
        is_request: has_focus || event.ctrl_key() || event.meta_key(),
    };
    if wheel.apply(&mut handler) {
        event.prevent_default();
    }
}
