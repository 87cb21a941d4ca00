//! The Share menu: the report, the recording, and a simulated copy of the cluster.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_doctor::case::report::{InputsReport, render_markdown};
use ringside_doctor::logs::LogReport;

use crate::loss_panel::ShownCluster;
use crate::loss_panel::share::{DocsForm, ShareForm};
use crate::session::ClusterSession;
use crate::verdict::diagnosis::DiagnosisMemo;
use crate::verdict::steps::guess_names;
use crate::widgets::command::with_own_names;
use crate::widgets::menu::Menu;

fn report_text(session: ClusterSession, diagnosis: DiagnosisMemo) -> String {
    let Some(result) = diagnosis.get_untracked() else { return String::new() };
    let log =
        if result.skips_logs { None } else { session.log_report.get_untracked().map(Arc::unwrap_or_clone) };
    let configs = Arc::unwrap_or_clone(session.configs.get_untracked());
    let mut diagnosis = result.diagnosis.clone();
    let guesses = guess_names(&result.steps);
    diagnosis.first.command = diagnosis.first.command.map(|command| with_own_names(&command, &guesses));
    let report = InputsReport {
        log: log.map(|log| with_names_in_commands(log, &guesses)),
        configs,
        together: result.contradictions.clone(),
    };
    render_markdown(&diagnosis, &report)
}

fn with_names_in_commands(mut log: LogReport, guesses: &[(&'static str, String)]) -> LogReport {
    for text in log.incidents.iter_mut().flat_map(|incident| [&mut incident.check, &mut incident.fix]) {
        // Every second part is between backticks.
        let parts = text.split('`').enumerate();
        let parts = parts.map(
            |(index, part)| if index % 2 == 1 { with_own_names(part, guesses) } else { part.to_owned() },
        );
        *text = parts.collect::<Vec<_>>().join("`");
    }
    log
}

fn save_recording(session: ClusterSession, diagnosis: DiagnosisMemo) {
    let settings =
        diagnosis.get_untracked().map(|result| result.assumptions.to_recorded()).unwrap_or_default();
    let now = browser::wall_clock().to_rfc3339();
    let timestamp: String = now.chars().filter(|c| c.is_ascii_digit() || *c == 'T').take(15).collect();
    browser::download(
        &format!("ringside-recording-{timestamp}.json"),
        &session.to_recording(settings),
        "application/json",
    );
}

#[component]
pub(super) fn ShareMenu() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let diagnosis = expect_context::<DiagnosisMemo>();
    let card = expect_context::<ShownCluster>();
    let has_diagnosis = diagnosis.is_available();
    let has_ring = Memo::new(move |_| session.has_ring());
    let copy_report = move |_| {
        let hint = "Save the report instead, or select the text and copy it.";
        session.page.copy_to_clipboard(report_text(session, diagnosis), hint);
    };
    let save_report =
        move |_| browser::download("ringside-report.md", &report_text(session, diagnosis), "text/markdown");
    let is_disabled = move || !has_diagnosis.get();
    view! {
        <Menu id="share" label=|| "Share">
            <div class="menu-part">
                <div class="row">
                    <button type="button" id="copy-report" disabled=is_disabled on:click=copy_report>"Copy the report"</button>
                    <button type="button" class="quiet" id="save-report" disabled=is_disabled on:click=save_report>"Save as .md"</button>
                </div>
                <p class="note">"The verdict and the steps, as Markdown for a ticket"</p>
            </div>
            <Show when=move || has_ring.get()>
                <div class="menu-part">
                    <button type="button" id="save-recording" on:click=move |_| save_recording(session, diagnosis)>"Save the recording"</button>
                    <p class="note">"Drop it on this page to replay it"</p>
                </div>
            </Show>
            <Show when=move || card.cluster.with(Option::is_some)>
                <CopyPart id="share-copy" title="Copy a link" note="A simulated copy, without your names"><ShareForm /></CopyPart>
                <CopyPart id="share-figure" title="Copy as a figure" note="For your own docs, with your names"><DocsForm /></CopyPart>
            </Show>
        </Menu>
    }
}

/// Its form is only made once it is opened, because a link takes long to pack.
#[component]
fn CopyPart(
    id: &'static str,
    title: &'static str,
    note: &'static str,
    children: ChildrenFn,
) -> impl IntoView {
    let is_open = RwSignal::new(false);
    view! {
        <div class="menu-part">
            <button type="button" id=id aria-expanded=move || is_open.get().to_string()
                on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)>{title}</button>
            <p class="note">{note}</p>
            {move || is_open.get().then(|| children())}
        </div>
    }
}
