//! What *Share* opens: the present moment as a link, in a page of others, and as a file.

use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen::JsCast;

use super::copy_field::Copied;
use super::editor::{Draft, Editor};
use super::{Arrivals, accept_drops, open_file, shown};
use crate::base::query;
use crate::base::text::plain_plural;
use crate::simulator::share::Shared;
use crate::web::browser;
use crate::web::simulator::playback::commands::file_name;
use crate::web::simulator::session::LabSession;

/// What is shared.
#[derive(Debug, Clone, PartialEq)]
struct Moment {
    shared: Shared,
    /// A name of a real cluster in it.
    real_name: Option<String>,
}

impl Moment {
    fn now(session: LabSession, renames: bool) -> Option<Self> {
        let shared = shown(session)?;
        let real_name = shared.given_names().next().map(str::to_owned);
        let shared = if renames && real_name.is_some() { shared.renamed()? } else { shared };
        Some(Self { shared, real_name })
    }

    fn about(&self) -> String {
        let Shared { scenario, observer, at, .. } = &self.shared;
        let title = if scenario.title.is_empty() { &scenario.name } else { &scenario.title };
        let view = observer.as_ref().map_or_else(String::new, |name| format!(", as {name} sees it"));
        let commands = plain_plural(scenario.steps.len(), "command");
        format!("{title}, at {}{view}. Seed {}, {commands}.", at.on_watch(3), scenario.seed)
    }
}

/// The panel. Files dropped anywhere on the page are opened as well.
#[component]
pub(crate) fn SharePanel() -> impl IntoView {
    let session = expect_context::<LabSession>();
    accept_drops(session, expect_context::<Arrivals>());
    // What was typed is there again when the panel is opened again.
    let draft = Draft::default();
    view! { <Show when=move || session.sharing.get()><Panel draft /></Show> }
}

#[component]
fn Panel(draft: Draft) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let arrivals = expect_context::<Arrivals>();
    let renames = RwSignal::new(false);
    let dialog = NodeRef::<leptos::html::Dialog>::new();
    // Meanwhile the run stands still, so that everything here is about one moment.
    let was_playing = session.with(|state| std::mem::take(&mut state.lab.clock.playing)) == Some(true);
    Effect::new(move || {
        if let Some(dialog) = dialog.get() {
            let _ = dialog.show_modal();
            session.changed();
        }
    });
    let leave = move || {
        if let Some(dialog) = dialog.get_untracked() {
            dialog.close();
        }
    };
    let left = move |_| {
        session.sharing.set(false);
        if was_playing {
            session.change(|lab| lab.clock.playing = true);
        }
    };
    // A click may also end here after a text was selected.
    let press = move |event: ev::MouseEvent| {
        let on = event.target().and_then(|target| target.dyn_into::<web_sys::HtmlDialogElement>().ok());
        // Everything inside has an element of its own, so this is beside the panel.
        if on.is_some() {
            leave();
        }
    };
    let moment = Memo::new(move |before: Option<&Option<Moment>>| {
        session.labels.track();
        session.edits.track();
        let renames = renames.get();
        // On the way to another instant, nothing is to be shared.
        match session.read(|state| state.lab.is_busy()) {
            Some(true) => before.cloned().flatten(),
            _ => Moment::now(session, renames),
        }
    });
    let shared =
        Memo::new(move |_| moment.with(|moment| moment.as_ref().map(|moment| moment.shared.clone())));
    let with =
        move |ask: fn(&Moment) -> String| moment.with(|moment| moment.as_ref().map_or_else(String::new, ask));
    let real_name = Memo::new(move |_| moment.with(|moment| moment.as_ref()?.real_name.clone()));
    let link = Memo::new(move |_| shared.with(|shared| shared.as_ref().map(Shared::to_link)));
    let is_too_long = Memo::new(move |_| link.with(|link| matches!(link, Some(Err(_)))));
    let query = Signal::derive(move || link.get().and_then(Result::ok).unwrap_or_default());
    let address = Signal::derive(move || format!("{}#/simulate?{}", browser::site(), query.get()));
    let whatif = move || {
        format!("{}whatif/custom.html?{}", browser::site(), query::write([("scenario", &*query.get())]))
    };
    let save = move |_| {
        if let Some(shared) = shared.get_untracked() {
            let name = format!("{}.ringside.json", file_name(&shared.scenario.name));
            browser::download(&name, &shared.to_file(), "application/json");
        }
    };
    let choose = move |event: ev::Event| {
        let input = event.target().and_then(|target| target.dyn_into::<web_sys::HtmlInputElement>().ok());
        let Some(input) = input else { return };
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            open_file(session, arrivals, file);
        }
        // Otherwise choosing the same file again would not be a change.
        input.set_value("");
    };
    // The picture is that of the run on the screen, which has the real names.
    let has_picture = Signal::derive(move || !renames.get() || real_name.with(Option::is_none));
    view! {
        <dialog class="share" node_ref=dialog aria-labelledby="share-title" data-testid="share"
            on:close=left on:mousedown=press on:keydown=|event| event.stop_propagation()>
            <div class="share-sheet">
                <header class="row">
                    <div>
                        <h2 id="share-title">"Share this moment"</h2>
                        <p class="note" data-testid="share-about">{move || with(Moment::about)}</p>
                    </div>
                    <button type="button" data-testid="share-close" on:click=move |_| leave()>"Close"</button>
                </header>
                {move || real_name.get().map(|name| view! {
                    <label class="check warn" data-testid="share-rename">
                        <input type="checkbox" prop:checked=move || renames.get() on:change=move |event| renames.set(event_target_checked(&event)) />
                        {format!("This carries names of your cluster, such as {name}. Replace them")}
                    </label>
                })}
                <Show when=move || !is_too_long.get() fallback=move || {
                    let why = move || link.get().and_then(Result::err).map(|why| why.to_string());
                    view! { <p class="warn" role="alert" data-testid="share-too-long">{why}</p> }
                }>
                    <Copied label="Link" id="share-link" text=address rows=1 is_first=true />
                </Show>
                <Editor draft shared has_picture />
                <footer>
                    <div class="row">
                        <button type="button" data-testid="share-save" on:click=save>"Save for the simulator"</button>
                        <label class="button" for="share-file">"Open a saved file\u{2026}"</label>
                        <input id="share-file" class="unseen" type="file" accept=".json,application/json" data-testid="share-open" on:change=choose />
                        <Show when=move || !is_too_long.get()>
                            <a href=whatif data-testid="share-whatif">"What if one of its settings were different?"</a>
                        </Show>
                    </div>
                    <p class="note">"Nothing is uploaded: a link holds everything. You can also drop a saved file on the page."</p>
                </footer>
            </div>
        </dialog>
    }
}
