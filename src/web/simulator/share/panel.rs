//! The *Share* dialog, which offers the current instant as a link, as an embedded figure, and as a file.

use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen::JsCast;

use super::copy_field::CopyField;
use super::editor::{EmbedDraft, EmbedEditor};
use super::{RestoreContext, current_permalink, open_dropped_files, open_file};
use crate::base::query;
use crate::base::text::plural_without_separators;
use crate::simulator::share::Permalink;
use crate::web::browser;
use crate::web::simulator::playback::commands::safe_file_name;
use crate::web::simulator::session::SimulatorSession;

#[derive(Debug, Clone, PartialEq)]
struct ShareContent {
    permalink: Permalink,
    /// An example of a pod name in the run that comes from a real cluster; `None` if there is no such name.
    real_pod_name: Option<String>,
}

impl ShareContent {
    fn capture(session: SimulatorSession, anonymize: bool) -> Option<Self> {
        let permalink = current_permalink(session)?;
        let real_pod_name = permalink.custom_pod_names().next().map(str::to_owned);
        let permalink =
            if anonymize && real_pod_name.is_some() { permalink.anonymized()? } else { permalink };
        Some(Self { permalink, real_pod_name })
    }

    fn description(&self) -> String {
        let Permalink { scenario, observer, at, .. } = &self.permalink;
        let title = if scenario.title.is_empty() { &scenario.name } else { &scenario.title };
        let observer_note = observer.as_ref().map_or_else(String::new, |name| format!(", as {name} sees it"));
        let commands = plural_without_separators(scenario.steps.len(), "command");
        format!("“{title}” at {}{observer_note}. Seed {}, {commands}.", at.format_stopwatch(0), scenario.seed)
    }
}

/// Shows the share dialog while it is open. Also opens files dropped anywhere on the page.
#[component]
pub(crate) fn SharePanel() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    open_dropped_files(session, expect_context::<RestoreContext>());
    // The draft is created outside the dialog, so that the user's input is kept when the dialog closes.
    let draft = EmbedDraft::default();
    view! { <Show when=move || session.is_share_open.get()><ShareDialog draft /></Show> }
}

#[component]
fn ShareDialog(draft: EmbedDraft) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let anonymize = RwSignal::new(false);
    let dialog_ref = NodeRef::<leptos::html::Dialog>::new();
    // Pause while the dialog is open, so that everything in it refers to the same instant.
    let was_playing = session.with(|state| std::mem::take(&mut state.simulator.clock.playing)) == Some(true);
    Effect::new(move || {
        if let Some(dialog) = dialog_ref.get() {
            let _ = dialog.show_modal();
            session.mark_changed();
        }
    });
    let close_dialog = move || {
        if let Some(dialog) = dialog_ref.get_untracked() {
            dialog.close();
        }
    };
    let on_close = move |_| {
        session.is_share_open.set(false);
        if was_playing {
            session.apply_change(|simulator| simulator.clock.playing = true);
        }
    };
    // Close on `mousedown` rather than `click`, because dragging a text selection can end in a click on the
    // backdrop.
    let on_mouse_down = move |event: ev::MouseEvent| {
        let dialog_target =
            event.target().and_then(|target| target.dyn_into::<web_sys::HtmlDialogElement>().ok());
        // Child elements cover the whole dialog, so an event whose target is the dialog itself comes from the
        // backdrop.
        if dialog_target.is_some() {
            close_dialog();
        }
    };
    let content = Memo::new(move |previous: Option<&Option<ShareContent>>| {
        session.traced_labels.track();
        session.edit_count.track();
        let anonymize = anonymize.get();
        // Keep the previous content during a seek.
        match session.with_tracked(|state| state.simulator.is_busy()) {
            Some(true) => previous.cloned().flatten(),
            _ => ShareContent::capture(session, anonymize),
        }
    });
    let permalink_memo =
        Memo::new(move |_| content.with(|content| content.as_ref().map(|content| content.permalink.clone())));
    let content_text = move |get_text: fn(&ShareContent) -> String| {
        content.with(|content| content.as_ref().map_or_else(String::new, get_text))
    };
    let real_pod_name = Memo::new(move |_| content.with(|content| content.as_ref()?.real_pod_name.clone()));
    let link = Memo::new(move |_| {
        permalink_memo.with(|permalink_memo| permalink_memo.as_ref().map(Permalink::to_query_string))
    });
    let is_too_long = Memo::new(move |_| link.with(|link| matches!(link, Some(Err(_)))));
    let query = Signal::derive(move || link.get().and_then(Result::ok).unwrap_or_default());
    let url = Signal::derive(move || format!("{}#/simulate?{}", browser::site_url(), query.get()));
    // An anonymized run can't be exported as an image, because the image is drawn from the run on screen,
    // which has the real names.
    let can_export_image = Signal::derive(move || !anonymize.get() || real_pod_name.with(Option::is_none));
    view! {
        <dialog class="share" node_ref=dialog_ref aria-labelledby="share-title" data-testid="share"
            on:close=on_close on:mousedown=on_mouse_down on:keydown=|event| event.stop_propagation()>
            <div class="share-sheet">
                <header class="row">
                    <div>
                        <h2 id="share-title">"Share this moment"</h2>
                        <p class="note" data-testid="share-about">{move || content_text(ShareContent::description)}</p>
                    </div>
                    <button type="button" data-testid="share-close" on:click=move |_| close_dialog()>"Close"</button>
                </header>
                {move || real_pod_name.get().map(|name| view! {
                    <label class="check warn" data-testid="share-rename">
                        <input type="checkbox" prop:checked=move || anonymize.get()
                            on:change=move |event| anonymize.set(event_target_checked(&event)) />
                        {format!("This carries names of your cluster, such as {name}. Replace them")}
                    </label>
                })}
                <Show when=move || !is_too_long.get() fallback=move || {
                    let reason = move || link.get().and_then(Result::err).map(|error| error.to_string());
                    view! { <p class="warn" role="alert" data-testid="share-too-long">{reason}</p> }
                }>
                    <CopyField label="Link" id="share-link" text=url rows=1 is_primary=true />
                </Show>
                <EmbedEditor draft permalink_memo can_export_image />
                <ShareFooter permalink_memo query is_too_long />
            </div>
        </dialog>
    }
}

/// The dialog's footer: buttons to save and open a run's file, and a link to the What if page.
#[component]
fn ShareFooter(
    permalink_memo: Memo<Option<Permalink>>,
    query: Signal<String>,
    is_too_long: Memo<bool>,
) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let restore = expect_context::<RestoreContext>();
    let whatif_url = move || {
        format!("{}whatif/custom.html?{}", browser::site_url(), query::encode([("scenario", &*query.get())]))
    };
    let save = move |_| {
        if let Some(permalink) = permalink_memo.get_untracked() {
            let name = format!("{}.ringside.json", safe_file_name(&permalink.scenario.name));
            browser::download(&name, &permalink.to_file(), "application/json");
        }
    };
    let on_file_chosen = move |event: ev::Event| {
        let input = event.target().and_then(|target| target.dyn_into::<web_sys::HtmlInputElement>().ok());
        let Some(input) = input else { return };
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            open_file(session, restore, file);
        }
        // Reset the input, so that choosing the same file again fires another `change` event.
        input.set_value("");
    };
    view! {
        <footer>
            <div class="row">
                <button type="button" data-testid="share-save" on:click=save>"Save for the simulator"</button>
                <label class="button" for="share-file">"Open a saved file…"</label>
                <input id="share-file" class="unseen" type="file" accept=".json,application/json"
                    data-testid="share-open" on:change=on_file_chosen />
                <Show when=move || !is_too_long.get()>
                    <a href=whatif_url data-testid="share-whatif">"What if one of its settings were different?"</a>
                </Show>
            </div>
            <p class="note">"Nothing is uploaded: a link holds everything. You can also drop a saved file on the page."</p>
        </footer>
    }
}
