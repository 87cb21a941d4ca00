//! The *Share* dialog, which offers the current instant as a link, as a picture, and as an embedded figure.

use leptos::ev;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_engine::base::query;
use ringside_simulator::Series;
use ringside_simulator::share::RunLink;
use wasm_bindgen::JsCast;

use super::embed::EmbedTab;
use super::fields::{CopyField, segments};
use super::picture::PictureTab;
use super::{RestoreContext, current_permalink, open_dropped_files, open_file};
use crate::simulator::playback::commands::safe_file_name;
use crate::simulator::session::SimulatorSession;

#[derive(Clone, Copy, PartialEq)]
enum Tab {
    Link,
    Picture,
    Embed,
}

const TABS: &[(Tab, &str, &str)] = &[
    (Tab::Link, "Link", "share-as-link"),
    (Tab::Picture, "Picture", "share-picture"),
    (Tab::Embed, "Embed", "share-embed"),
];

/// Shows the share dialog while it is open. Also opens files dropped anywhere on the page.
#[component]
pub(crate) fn SharePanel() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    open_dropped_files(session, expect_context::<RestoreContext>());
    // The caption is created outside the dialog, so that the user's input is kept when the dialog closes.
    let caption = RwSignal::new(String::new());
    view! { <Show when=move || session.is_share_open.get()><ShareDialog caption /></Show> }
}

#[component]
fn ShareDialog(caption: RwSignal<String>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let (tab, anonymize) = (RwSignal::new(Tab::Link), RwSignal::new(false));
    let dialog_ref = NodeRef::<leptos::html::Dialog>::new();
    // Pause while the dialog is open, so that everything in it refers to the same instant.
    let was_playing = session.with(|state| std::mem::take(&mut state.simulator.clock.playing)) == Some(true);
    Effect::new(move || {
        if let Some(dialog) = dialog_ref.get() {
            let _ = dialog.show_modal();
            session.mark_changed();
        }
    });
    let close_dialog = move || _ = dialog_ref.get_untracked().inspect(|dialog| dialog.close());
    let on_close = move |_| {
        session.is_share_open.set(false);
        if was_playing {
            session.apply_change(|simulator| simulator.clock.playing = true);
        }
    };
    // Child elements cover the whole dialog, so an event whose target is the dialog itself comes from the
    // backdrop. This isn't `click`, because dragging a text selection can end in a click there.
    let on_mouse_down = move |event: ev::MouseEvent| {
        if event.target().is_some_and(|target| target.has_type::<web_sys::HtmlDialogElement>()) {
            close_dialog();
        }
    };
    let is_seeking = session.tick_memo(|state| state.simulator.is_busy());
    let permalink = Memo::new(move |_| if is_seeking.get() { None } else { current_permalink(session) });
    let real_name =
        move || permalink.with(|permalink| permalink.as_ref()?.custom_pod_names().next().map(str::to_owned));
    let content = move || {
        let Some(permalink) = permalink.get() else {
            return warning("Wait until the run has reached its time.");
        };
        let permalink = if anonymize.get() { permalink.anonymized() } else { Some(permalink) };
        match (tab.get(), permalink) {
            (_, None) => warning("The names in this run can’t be replaced."),
            (Tab::Link, Some(permalink)) => view! { <LinkTab permalink /> }.into_any(),
            // Pictures are drawn from the run on screen.
            (Tab::Picture, _) if anonymize.get() => warning("A picture would show the real names."),
            (Tab::Picture, Some(permalink)) => view! { <PictureTab caption permalink /> }.into_any(),
            (Tab::Embed, Some(permalink)) => view! { <EmbedTab permalink /> }.into_any(),
        }
    };
    view! {
        <dialog class="share" node_ref=dialog_ref aria-labelledby="share-title" data-testid="share"
            on:close=on_close on:mousedown=on_mouse_down on:keydown=|event| event.stop_propagation()>
            <div class="share-sheet">
                <header>
                    <h2 id="share-title">"Share"</h2>
                    {segments("Share as", tab, TABS)}
                    <button type="button" class="quiet" data-testid="share-close" on:click=move |_| close_dialog()>"Close"</button>
                </header>
                {move || real_name().map(|name| view! {
                    <label class="check warn" data-testid="share-rename">
                        <input type="checkbox" on:change=move |event| anonymize.set(event_target_checked(&event)) />
                        {format!("Replace the names from your cluster, such as {name}")}
                    </label>
                })}
                {content}
            </div>
        </dialog>
    }
}

fn warning(text: impl Into<String>) -> AnyView {
    let text = text.into();
    view! { <p class="warn" role="alert" data-testid="share-warning">{text}</p> }.into_any()
}

/// The link, and below it the run as a file and the way to What if.
#[component]
fn LinkTab(permalink: RunLink) -> impl IntoView {
    let (session, restore) = (expect_context::<SimulatorSession>(), expect_context::<RestoreContext>());
    let (site, link) = (browser::site_url(), permalink.to_query_string());
    let whatif_url = link
        .as_ref()
        .ok()
        .map(|link| format!("{site}whatif/custom.html?{}", query::encode([("scenario", &**link)])));
    let is_too_long = link.is_err();
    let trial =
        restore.linked_trial(session).map_or_else(String::new, |it| format!("&{}", it.to_query_string()));
    let observer =
        permalink.observer.as_ref().map_or_else(String::new, |name| format!(", as {name} sees it"));
    let about = format!(
        "Opens this run at {}{observer}. Nothing is uploaded: the link holds it all.",
        permalink.at.format_stopwatch(0)
    );
    let save = move |_| {
        let name = format!("{}.ringside.json", safe_file_name(&permalink.scenario.name));
        browser::download(&name, &permalink.to_file(), "application/json");
    };
    let save_counts = move |extension: &str, mime_type: &str, format: fn(&Series) -> String| {
        session.with(|state| {
            let run = state.simulator.current();
            let name = run.name.replace(|c: char| !c.is_ascii_alphanumeric(), "-");
            browser::download(
                &format!("ringside-{name}-series.{extension}"),
                &format(&run.record().series),
                mime_type,
            );
        });
    };
    let on_file_chosen = move |event: ev::Event| {
        let input = event_target::<web_sys::HtmlInputElement>(&event);
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            open_file(session, restore, file);
        }
        // Reset the input, so that choosing the same file again fires another `change` event.
        input.set_value("");
    };
    view! {
        {match link {
            Ok(link) => view! {
                <CopyField label="link" id="share-link" text=format!("{site}#/simulate?{link}{trial}") rows=1 />
                <p class="note" data-testid="share-about">{about}</p>
            }.into_any(),
            Err(error) => warning(format!("This run is too long: {error}.")),
        }}
        <details class="fold" open=is_too_long>
            <summary data-testid="share-more">"Save or open a file"</summary>
            <div class="row">
                <button type="button" data-testid="share-save" on:click=save>"Save this run"</button>
                <label class="button" for="share-open">"Open a saved run…"</label>
                <input id="share-open" class="unseen" type="file" accept=".json,application/json"
                    data-testid="share-open" on:change=on_file_chosen />
                {whatif_url.map(|url| view! { <a href=url data-testid="share-whatif">"What if one of its settings were different?"</a> })}
            </div>
            <p class="note">"The whole cluster’s requests, messages and ownership over time:"</p>
            <div class="row">
                <button type="button" data-testid="share-csv" on:click=move |_| save_counts("csv", "text/csv", Series::to_csv)>"Save CSV"</button>
                <button type="button" data-testid="share-json" on:click=move |_| save_counts("json", "application/json", Series::to_json)>"Save JSON"</button>
            </div>
        </details>
    }
}
