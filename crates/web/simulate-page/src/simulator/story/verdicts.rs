//! What users meet: whether pushes and queries work, what has become of the log lines, and whether a new pod would
//! get ready. A row that warns or fails unfolds its explanation.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_components::text::render_prose;
use ringside_draw::pods::unit::Unit;
use ringside_draw::timeline::LineLevel;
use ringside_engine::base::text::capitalize_ascii;
use ringside_engine::loki::service::{Availability, ServiceLevel};
use ringside_simulator::Branch;
use ringside_simulator::actions::menu::MenuTarget;
use ringside_simulator::health::faults::lacks_flushed_logs;
use ringside_simulator::health::lines::REPLAY_PAGE;
use ringside_simulator::health::status::ClientRequest;
use ringside_simulator::narration::chips::{Chip, readiness_chip, request_chips, usual_push_share};
use ringside_simulator::narration::column::fails_while_starting;

use crate::simulator::session::open_panels::StageTab;
use crate::simulator::session::pane::{Pane, cluster_pane};
use crate::simulator::session::{SimulatorSession, SimulatorState};
use crate::simulator::shortcuts::UiAction;

#[derive(Debug, Clone, PartialEq)]
struct Row {
    severity: Availability,
    label: String,
    /// Beside the icon, this is enough for a phone.
    short_label: &'static str,
    /// Small print below the label.
    note: Option<String>,
    /// Whether the row says that requests work, beside the tag "no spare".
    has_no_spare: bool,
    explanation: String,
    next_step: Option<NextStep>,
}

#[derive(Debug, Clone, PartialEq)]
enum NextStep {
    RunUntilRecovered,
    ShowPod(u32, Arc<str>),
    ShowCopies,
    ReadAboutReplay,
}

impl Row {
    fn from_chip(Chip { verdict, culprit }: Chip, short_label: &'static str) -> Self {
        let next_step = match verdict.service {
            Availability::Fails => Some(NextStep::RunUntilRecovered),
            _ => culprit.map(|(pod, name)| NextStep::ShowPod(pod, name)),
        };
        Self {
            severity: verdict.service,
            label: verdict.word,
            short_label,
            note: None,
            has_no_spare: false,
            explanation: verdict.sentence,
            next_step,
        }
    }

    fn needs_explanation(&self) -> bool {
        self.severity != Availability::Works || self.next_step == Some(NextStep::ReadAboutReplay)
    }

    fn for_lines(run: &Branch) -> Option<Self> {
        let lines = run.line_status()?;
        let is_retried = lines.has_refused && lines.level != LineLevel::Dropped;
        let short_label = match lines.level {
            _ if lines.rests_on_replay => "Log lines replayed",
            LineLevel::Safe | LineLevel::Offline if lines.has_refused => "Accepted lines kept",
            LineLevel::Safe => "Log lines safe",
            LineLevel::Offline => "No log lines lost",
            LineLevel::Hidden => "Log lines hidden",
            LineLevel::Lost => "Log lines lost",
            LineLevel::NoneAccepted | LineLevel::Dropped => "Log lines refused",
            LineLevel::Unknown => "Log lines unknown",
        };
        let note = match lines.extent() {
            None if is_retried => Some("refused ones need clients that retry".to_owned()),
            None if lines.rests_on_replay => Some("with one exception".to_owned()),
            extent => extent,
        };
        Some(Self {
            severity: lines.severity(),
            label: lines.label().to_owned(),
            short_label,
            note,
            has_no_spare: false,
            explanation: lines.explanation(run.simulation()),
            next_step: Some(if lines.rests_on_replay {
                NextStep::ReadAboutReplay
            } else {
                NextStep::ShowCopies
            }),
        })
    }
}

/// The rows for pushes, queries, log lines and readiness. The diagram knows the observer and the traced stream, so
/// those of requests are always about what it shows.
fn rows(state: &SimulatorState, is_compared: bool) -> Option<[Option<Row>; 4]> {
    let run = if is_compared { state.simulator.compared()? } else { state.simulator.current() };
    let diagram = &cluster_pane(&state.panes, is_compared)?.diagram;
    // The diagram is empty until it is first updated.
    diagram.view().ingesters.first()?;
    let status = run.record().with_observed_failures(diagram.service_status(), run.simulation());
    let request_row = |request: ClientRequest, mut chip: Chip, short_label| {
        let health = status.of(request);
        let has_no_spare = health.level == ServiceLevel::NoSpare
            && health.cause.is_none()
            && !lacks_flushed_logs(run.simulation(), request);
        if has_no_spare {
            chip.verdict.word = format!("{} work", request.plural());
            chip.verdict.service = Availability::NoSpare;
        }
        Row { has_no_spare, ..Row::from_chip(chip, short_label) }
    };
    let [pushes, queries] = request_chips(run, diagram);
    let pushes =
        Row { note: usual_push_share(run, diagram), ..request_row(ClientRequest::Push, pushes, "Pushes") };
    let queries = request_row(ClientRequest::Query, queries, "Queries");
    // Failing readiness doesn't affect requests yet, so it is a warning, and gives way to an outage.
    let mut readiness = None;
    if !is_compared
        && !status.has_failures()
        && let Some(mut chip) = readiness_chip(run, diagram)
    {
        chip.verdict.service = Availability::NoSpare;
        let short_label = match state.unit() {
            Unit::Pod => "New pods wouldn’t get ready",
            Unit::Container => "New containers wouldn’t get ready",
        };
        readiness = Some(Row::from_chip(chip, short_label));
    }
    Some([Some(pushes), Some(queries), Row::for_lines(run), readiness])
}

/// A cluster that is still starting isn't shown as failing.
fn is_starting(state: &SimulatorState) -> bool {
    let (now, record) = (state.now(), state.simulator.current().record());
    record.history.lanes.iter().all(|lane| lane.is_starting(now))
        || state.panes.iter().any(Pane::is_split) && record.is_starting(now)
        || state.diagram().is_some_and(|diagram| fails_while_starting(state.simulator.current(), diagram))
}

#[component]
pub(crate) fn Verdicts(#[prop(optional)] is_compared: bool) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let rows = session.tick_memo(move |state| rows(state, is_compared));
    let is_starting = session.tick_memo(|state| is_starting(state));
    let render_row = move |index: usize| {
        let row = Memo::new(move |_| rows.with(|rows| rows.as_ref()?[index].clone()));
        let test_id = format!("{}verdict-{index}", if is_compared { "other-" } else { "" });
        view! { <VerdictRow row test_id is_compared /> }
    };
    view! {
        <div class="lab-verdicts">
            <Show when=move || !is_starting.get()
                fallback=|| view! { <p class="lab-verdict starting" data-testid="starting">"The cluster is starting"</p> }>
                {[0, 1, 2, 3].map(render_row)}
            </Show>
        </div>
    }
}

#[component]
fn VerdictRow(row: Memo<Option<Row>>, test_id: String, is_compared: bool) -> impl IntoView {
    let test_id = StoredValue::new(test_id);
    let availability = Memo::new(move |_| row.with(|row| Some(row.as_ref()?.severity)));
    let has_no_spare = move || row.with(|row| row.as_ref().is_some_and(|row| row.has_no_spare));
    let class = move || match availability.get() {
        Some(Availability::Fails) => "lab-verdict fails",
        Some(Availability::NoSpare) if !has_no_spare() => "lab-verdict warns",
        _ => "lab-verdict",
    };
    let content = move || {
        view! {
            <span class="lab-verdict-text" data-short=move || row.with(|row| Some(row.as_ref()?.short_label))>
                {move || row.with(|row| Some(capitalize_ascii(&row.as_ref()?.label)))}
                {move || row.with(|row| row.as_ref()?.note.clone()).map(|note| view! { " "<small>{note}</small> })}
            </span>
            {move || has_no_spare().then(|| view! { " "<span class="lab-tag">"no spare"</span> })}
        }
    };
    let can_unfold =
        Memo::new(move |_| row.with(|row| Some(row.as_ref()?.needs_explanation() && !is_compared)));
    move || {
        Some(if can_unfold.get()? {
            view! {
                <details>
                    <summary class=class data-testid=test_id.get_value()>{content()}</summary>
                    <Explanation row />
                </details>
            }
            .into_any()
        } else {
            view! { <p class=class data-testid=test_id.get_value()>{content()}</p> }.into_any()
        })
    }
}

/// The reason for the verdict, and a way to see more.
#[component]
fn Explanation(row: Memo<Option<Row>>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let text = Memo::new(move |_| row.with(|row| Some(row.as_ref()?.explanation.clone())));
    let next_step = Memo::new(move |_| row.with(|row| row.as_ref()?.next_step.clone()));
    let render_step = move |step: NextStep| {
        let button = |test_id: &'static str, label: String, action: Box<dyn Fn()>| {
            view! { <button type="button" class="chip" data-testid=test_id on:click=move |_| action()>{label}</button> }.into_any()
        };
        match step {
            NextStep::RunUntilRecovered => {
                let run = move || session.run_action(UiAction::UntilRecovered);
                button("when-over", "Run until it works again".to_owned(), Box::new(run))
            }
            NextStep::ShowPod(pod, name) => {
                let select = move || session.select(MenuTarget::Node(pod));
                button("show-culprit", format!("Show {name}"), Box::new(select))
            }
            NextStep::ShowCopies => {
                let open = move || session.open_tab(StageTab::Copies);
                button("show-copies", "Show the copies".to_owned(), Box::new(open))
            }
            NextStep::ReadAboutReplay => {
                view! { <a href=REPLAY_PAGE data-testid="replay-exception">"See when that happens"</a> }
                    .into_any()
            }
        }
    };
    view! {
        <div class="lab-explained" data-testid="explained">
            <p>{move || text.get().map(|text| render_prose(&text))}</p>
            {move || next_step.get().map(render_step)}
        </div>
    }
}
