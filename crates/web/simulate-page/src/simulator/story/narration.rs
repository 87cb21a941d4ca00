//! The story's headline and text. It describes the cluster's current state, the effect of the network cut
//! that the user is dragging, or the conclusion at the end of a scenario.

use leptos::prelude::*;
use ringside_components::text::render_prose;
use ringside_engine::base::time::Instant;
use ringside_simulator::actions::suggestions::Stage;
use ringside_simulator::narration::column::tell;
use ringside_simulator::narration::ending::{description, for_finished_run};
use ringside_simulator::narration::{describe_remaining_faults, idle_hint_for};
use ringside_simulator::setup::own_cluster::is_plain_cluster;
use ringside_simulator::story::sentences::Sentences;
use ringside_simulator::story::{is_by_user, main_step_times};

use crate::simulator::session::open_panels::StageTab;
use crate::simulator::session::{SimulatorSession, SimulatorState};

/// A longer headline is set in smaller type.
const MAX_HEADLINE_CHARS: usize = 70;

#[component]
pub(super) fn Narration(stage: Memo<Stage>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let caption =
        Memo::new(move |_| {
            let is_paused = !session.is_playing.get();
            let stage = stage.get();
            let tab = session.stage_tab.get();
            session.drag_hint.get().map(Sentences::new).or_else(|| {
                session.with_tracked(|state| caption_text(state, stage, tab, is_paused)).flatten()
            })
        });
    let is_over = session.tick_memo(|state| state.simulator.current().is_over());
    let ending = Memo::new(move |_| {
        session.edit_count.track();
        if is_over.get() { session.with(|state| for_finished_run(state.simulator.current()))? } else { None }
    });
    let remaining_faults = session.tick_memo(|state| {
        state
            .diagram()
            .map(|diagram| describe_remaining_faults(state.simulator.current(), diagram))
            .unwrap_or_default()
    });
    move || {
        match ending.get().filter(|_| session.drag_hint.with(Option::is_none)) {
        Some(scenario_ending) => view! {
            <div data-testid="ending">
                <h2 class:long={scenario_ending.shown.chars().count() > MAX_HEADLINE_CHARS}>{render_prose(scenario_ending.shown)}</h2>
                <p>
                    {scenario_ending.lesson.map(|lesson| view! { <a href=format!("learn/{lesson}.html")>"The lesson about it"</a> })}
                </p>
                // The scenario is over, but its faults may remain.
                <p data-testid="damage">{move || render_prose(&remaining_faults.get())}</p>
            </div>
        }
        .into_any(),
        // The first sentence says what happened; the consequences follow.
        None => view! {
            <div data-testid="caption">{move || caption.get().map(|text| {
                let whole = text.to_string();
                let (lead, rest) = text.split_lead().unwrap_or((&whole, String::new()));
                view! { <h2 class:long={lead.chars().count() > MAX_HEADLINE_CHARS}>{render_prose(lead)}</h2>" "<p>{render_prose(&rest)}</p> }
            })}</div>
        }
        .into_any(),
    }
    }
}

/// Names the scenario, or the run that the story is about if there are two. Until the user acts, it also says what
/// the scenario is about.
#[component]
pub(super) fn Introduction() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let texts = session.edit_memo(|state| {
        let run = state.simulator.current();
        let spec = run.scenario();
        let has_acted = main_step_times(&spec.steps).any(is_by_user);
        let title = match state.compared_titles() {
            Some([current, _]) => format!("In the run “{current}”"),
            // The scenario's question isn't about the user's own faults.
            None if has_acted => String::new(),
            None => spec.title,
        };
        let about = if has_acted || is_plain_cluster(&spec.name) { String::new() } else { description(run) };
        (title, about)
    });
    // The description has the answer.
    let is_kept_back = session
        .memo(|state| state.is_guided && state.featured.is_some() && !state.simulator.current().is_over());
    let about =
        Memo::new(move |_| Some(texts.get().1).filter(|about| !about.is_empty() && !is_kept_back.get()));
    view! {
        <p class="lab-kicker" class:gone=move || texts.read().0.is_empty() data-testid="scenario-title">{move || texts.get().0}</p>
        {move || about.get().map(|about| view! { <p class="lab-about">{render_prose(&about)}</p> })}
    }
}

/// The caption for the cluster diagram; `None` while the diagram has no ingesters, as before it is first
/// drawn.
fn caption_text(
    state: &mut SimulatorState,
    stage: Stage,
    tab: StageTab,
    is_paused: bool,
) -> Option<Sentences> {
    let diagram = state.diagram()?;
    if diagram.view().ingesters.is_empty() {
        return None;
    }
    // Opening a cluster can be undone as well, but nothing has been done to it yet.
    let has_acted =
        state.simulator.can_undo() && main_step_times(state.simulator.current().steps()).next().is_some();
    let hint = if tab == StageTab::Ring { idle_hint_for(diagram.view(), has_acted) } else { "" };
    let text = tell(state.simulator.current(), diagram, stage, hint);
    let is_at_start = is_paused && state.now() == Instant::START;
    Some(if is_at_start { text.then("Press Play, or Space.") } else { text })
}
