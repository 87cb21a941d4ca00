//! The Messages tab: the cause of the selected log line while the clock is at that line, and otherwise the messages
//! that matter at the current time.

use leptos::html::Div;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::observe;
use ringside_draw::scene::Scene;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::base::time::Instant;
use ringside_simulator::messages::{MessageReplay, MessageStory};
use ringside_simulator::run::log_store::StoredLogLine;

use super::drawer::log::{LINES_ID, LogPanelState};
use super::session::SimulatorSession;
use super::session::open_panels::StageTab;

/// The time that the replay may take of an animation frame.
const FRAME_BUDGET_MILLIS: f64 = 6.0;
/// During playback, the diagram changes at most this often.
const REFRESH_MILLIS: f64 = 500.0;
const BACK_ID: &str = "lab-messages-back";

#[component]
pub(super) fn MessagesPanel() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let selected_line = expect_context::<LogPanelState>().selected_line;
    let line = Signal::derive(move || {
        let now =
            session.with_tracked(|state| state.simulator.seek_progress().map_or(state.now(), |(to, _)| to));
        selected_line
            .get()
            .map(|(_, line)| line)
            .filter(|line| Some(line.at) == now && line.is_caused_by_messages())
    });
    let line_text = Memo::new(move |_| line.get().map(|line| line.message()));
    let (story, pending) = (RwSignal::new(None::<MessageStory>), RwSignal::new(None::<Instant>));
    keep_story_current(line, story, pending);
    let caption = Memo::new(move |_| story.with(|story| story.as_ref().map(|story| story.caption.clone())));
    let (box_ref, size) = (NodeRef::<Div>::new(), RwSignal::new((0, 0)));
    box_ref.on_load(move |element| {
        browser::focus(BACK_ID);
        let observed = element.clone();
        observe::watch_size(&observed, move || size.set((element.client_width(), element.client_height())));
    });
    let svg = Memo::new(move |_| {
        let (width, height) = size.get();
        let MessageStory { caption, diagram } = story.get().filter(|_| width > 200)?;
        let (mut diagram, now) = diagram?;
        diagram.stage_height = Some(f64::from(height));
        session.with(|state| state.diagram().map(|cluster| diagram.use_colours_of(cluster.view())));
        let mut scene = Scene::default();
        let (size, _) = diagram.paint(now, f64::from(width), &mut scene);
        Some(render_svg(&scene, size, &caption, SvgColours::OfPage))
    });
    let back_to_logs = move |_| {
        session.open_tab(StageTab::Logs);
        request_animation_frame(|| browser::focus(LINES_ID));
    };
    view! {
        <div class="lab-messages" data-testid="messages" aria-busy=move || pending.get().is_some().to_string()>
            <div class="lab-messages-head">
                <p data-testid="messages-caption">
                    {move || caption.get().unwrap_or_else(|| "Replaying the messages…".to_owned())}
                </p>
                {move || line_text.get().map(|text| view! {
                    <button type="button" class="quiet" id=BACK_ID data-testid="messages-back" on:click=back_to_logs>
                        "Back to the logs"
                    </button>
                    <code>{text}</code>
                })}
            </div>
            <div class="lab-messages-diagram" node_ref=box_ref tabindex="0" role="group" aria-label="Diagram of the messages"
                inner_html=move || svg.get().unwrap_or_default()></div>
        </div>
    }
}

/// Replays a little in each animation frame until `story` is current. `pending` is the instant that it works on.
fn keep_story_current(
    line: Signal<Option<StoredLogLine>>,
    story: RwSignal<Option<MessageStory>>,
    pending: RwSignal<Option<Instant>>,
) {
    let session = expect_context::<SimulatorSession>();
    let is_frame_scheduled = RwSignal::new(false);
    let (mut replay, mut shown_at) = (None, f64::MIN);
    Effect::new(move || {
        let (is_playing, line, started_at) =
            (session.is_playing.get(), line.get(), browser::performance_now());
        let is_seeking = session.with_tracked(|state| state.simulator.is_busy()) != Some(false);
        if is_frame_scheduled.get() || is_seeking || (is_playing && started_at - shown_at < REFRESH_MILLIS) {
            return;
        }
        let outcome = session.with(|state| {
            // The replay of a large cluster might never catch up with a running clock.
            let at =
                pending.get_untracked().filter(|at| is_playing && *at < state.now()).unwrap_or(state.now());
            let has_budget = || browser::performance_now() - started_at < FRAME_BUDGET_MILLIS;
            (
                at,
                MessageReplay::story(
                    &mut replay,
                    state.simulator.current_mut(),
                    (at, line.as_ref()),
                    has_budget,
                ),
            )
        });
        let Some((at, new_story)) = outcome else { return };
        pending.set(new_story.is_none().then_some(at));
        if new_story.is_some() {
            story.set(new_story);
            shown_at = started_at;
        } else {
            is_frame_scheduled.set(true);
            request_animation_frame(move || {
                is_frame_scheduled.try_set(false);
            });
        }
    });
}
