//! The field in which the user types the stream’s labels.

use std::rc::Rc;

use leptos::html::Div;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_browser::label_editor::{EVENTS, EditedStream, LabelEditor};
use ringside_draw::ring::Rect;
use ringside_simulator::view::traced_stream::key_in_adjacent_slice;

use crate::simulator::session::SimulatorSession;

#[component]
pub(super) fn StreamField() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let container_ref = NodeRef::<Div>::new();
    let label_box = session.tick_memo(|state| state.diagram()?.stream_label());
    container_ref.on_load(move |container| {
        let Some(editor) = LabelEditor::new(container.into()).map(Rc::new) else { return };
        let weak = Rc::downgrade(&editor);
        browser::listen(&editor.input, &EVENTS, move |event| {
            weak.upgrade().inspect(|editor| editor.dispatch(event, &mut { session }));
        });
        Effect::new(move || {
            label_box.track();
            session.traced_labels.track();
            session.stream_position.track();
            editor.update(&session);
        });
    });
    view! {
        <div class="lab-stream" class:gone=move || label_box.with(Option::is_none) node_ref=container_ref>
            <input data-testid="stream" />
            <p id="lab-stream-help">"Type labels, or press ↑ or ↓"</p>
        </div>
    }
}

impl EditedStream for SimulatorSession {
    fn label_box(&self) -> Option<Rect> {
        self.with(|state| state.diagram()?.stream_label())?
    }

    fn selection(&self) -> (String, Option<u32>) {
        (self.traced_labels.get_untracked(), self.stream_position.get_untracked())
    }

    fn trace(&mut self, labels: String, position: Option<u32>) {
        self.traced_labels.set(labels);
        self.stream_position.set(position);
        self.mark_changed();
    }

    fn step(&mut self, step: isize) {
        let key = self.with(|state| key_in_adjacent_slice(state.diagram()?.view(), step));
        if let Some(key) = key.flatten() {
            self.move_stream(key);
        }
    }
}

impl SimulatorSession {
    /// Moves the stream to a position on the ring, where it has no labels.
    pub(super) fn move_stream(self, key: u32) {
        self.stream_position.set(Some(key));
        self.mark_changed();
    }
}
