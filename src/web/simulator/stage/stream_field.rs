//! The field in which the user types the stream’s labels. It lies over the box that the diagram paints, and
//! is transparent until it has the focus.

use leptos::html::Input;
use leptos::prelude::*;

use crate::draw::ring::Rect;
use crate::simulator::view::traced_stream::{key_in_adjacent_slice, parse_typed_labels};
use crate::web::simulator::session::SimulatorSession;
use crate::web::simulator::session::pane::cluster_pane;

/// What was there when the field got the focus.
#[derive(Debug, Clone, PartialEq)]
struct Editing {
    /// The field stays here, although the painted box follows the stream.
    bounds: Rect,
    labels: String,
    position: Option<u32>,
}

#[component]
pub(super) fn StreamField() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let input_ref = NodeRef::<Input>::new();
    let editing = RwSignal::new(None::<Editing>);
    let error = RwSignal::new(None::<String>);
    let painted_bounds = Memo::new(move |_| {
        session.with_tracked(|state| cluster_pane(&state.panes, false)?.diagram().stream_label()).flatten()
    });
    let bounds =
        Memo::new(move |_| editing.with(|editing| Some(editing.as_ref()?.bounds)).or(painted_bounds.get()));
    let show_stream = move || {
        if let Some(input) = input_ref.get_untracked() {
            let has_labels = session.stream_position.get_untracked().is_none();
            input.set_value(&if has_labels { session.traced_labels.get_untracked() } else { String::new() });
        }
    };
    // The field’s text is the user’s while they type.
    Effect::new(move || {
        input_ref.track();
        session.traced_labels.track();
        session.stream_position.track();
        if editing.with(Option::is_none) {
            show_stream();
        }
    });
    let on_focus = move |_| {
        let (labels, position) =
            (session.traced_labels.get_untracked(), session.stream_position.get_untracked());
        editing.set(painted_bounds.get_untracked().map(|bounds| Editing { bounds, labels, position }));
        input_ref.get_untracked().inspect(|input| input.select());
    };
    let on_input = move |event: leptos::ev::Event| {
        error.set(None);
        if let Ok(labels) = parse_typed_labels(&event_target_value(&event)) {
            session.trace_stream(labels.to_string(), None);
        }
    };
    let on_key_down = move |event: leptos::ev::KeyboardEvent| {
        let Some(input) = input_ref.get_untracked() else { return };
        match event.key().as_str() {
            "Enter" if input.value().is_empty() && session.stream_position.get_untracked().is_some() => {
                leave(&input)
            }
            "Enter" => match parse_typed_labels(&input.value()) {
                Ok(_) => leave(&input),
                Err(reason) => error.set(Some(format!("{reason}. Labels look like {{app=\"api\"}}."))),
            },
            "Escape" => {
                if let Some(Editing { labels, position, .. }) = editing.get_untracked() {
                    session.trace_stream(labels, position);
                }
                leave(&input);
            }
            key @ ("ArrowUp" | "ArrowDown") => {
                session.step_stream(if key == "ArrowDown" { 1 } else { -1 });
                show_stream();
            }
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    };
    let pixels =
        move |length: fn(&Rect) -> f64| move || format!("{:.0}px", bounds.get().as_ref().map_or(0.0, length));
    view! {
        <div class="lab-stream" class:gone=move || bounds.get().is_none()
            style=("--left", pixels(|bounds| bounds.from.x)) style=("--width", pixels(Rect::width))
            style:top=pixels(|bounds| bounds.from.y)>
            <input type="text" node_ref=input_ref data-testid="stream" autocomplete="off" autocapitalize="off"
                spellcheck="false" placeholder="{app=\"api\"}" aria-label="Stream labels" title="Type other labels"
                aria-describedby="lab-stream-help" aria-invalid=move || error.with(Option::is_some).to_string()
                on:focus=on_focus on:input=on_input on:keydown=on_key_down
                on:blur=move |_| { editing.try_set(None); error.try_set(None); } />
            <p id="lab-stream-help" class:error=move || error.with(Option::is_some) role="status">
                {move || error.get().unwrap_or_else(|| "Type labels, or press ↑ or ↓".into())}
            </p>
        </div>
    }
}

/// Gives the focus back to the diagram.
fn leave(input: &web_sys::HtmlInputElement) {
    if let Ok(Some(pane)) = input.closest(".lab-canvas-box") {
        crate::web::simulator::widgets::panel::focus_first(&pane, "canvas");
    }
}

impl SimulatorSession {
    /// Traces other labels, or the bare `position` if there is one.
    fn trace_stream(self, labels: String, position: Option<u32>) {
        self.traced_labels.set(labels);
        self.stream_position.set(position);
        self.mark_changed();
    }

    /// Moves the stream to a position on the ring, where it has no labels.
    pub(super) fn move_stream(self, key: u32) {
        self.stream_position.set(Some(key));
        self.mark_changed();
    }

    fn step_stream(self, step: isize) {
        let key = self
            .with(|state| key_in_adjacent_slice(cluster_pane(&state.panes, false)?.diagram().view(), step));
        if let Some(key) = key.flatten() {
            self.move_stream(key);
        }
    }
}
