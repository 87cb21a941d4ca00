//! The user's decision in a drill: harmless, wait or act, and, if they act, which action to take first.

use leptos::prelude::*;

use super::session::{DrillSession, DrillStage};
use crate::drill::{Action, Assessment};

#[component]
pub(super) fn DecisionPanel() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let assessment_button = move |assessment: Assessment| {
        let explanation = match assessment {
            Assessment::Harmless => "nothing is wrong",
            Assessment::Wait => "it needs no help now",
            Assessment::Act => "choose a first step",
        };
        let on_click = move |_| match assessment {
            // A second click closes the action form, which covers the evidence on a phone.
            Assessment::Act => session.stage.update(|stage| {
                *stage = if *stage == DrillStage::ChoosingAction {
                    DrillStage::Deciding
                } else {
                    DrillStage::ChoosingAction
                };
            }),
            assessment => session.decide(assessment, Action::Leave),
        };
        let is_expanded = move || {
            assessment == Assessment::Act && session.stage.with(|stage| *stage == DrillStage::ChoosingAction)
        };
        view! {
            <button type="button" on:click=on_click data-call=assessment.label()
                aria-expanded=move || (assessment == Assessment::Act).then(|| is_expanded().to_string())>
                <strong>{assessment.label()}</strong><span class="note">{explanation}</span>
            </button>
        }
    };
    let assessments =
        Memo::new(move |_| session.snapshot.with(|snapshot| Some(snapshot.as_ref()?.assessments)));
    let is_deciding = move || {
        session.stage.with(|stage| matches!(stage, DrillStage::Deciding | DrillStage::ChoosingAction))
    };
    view! {
        <Show when=is_deciding>
            <section class="drill-decision" aria-label="Your decision">
                <h2>"What do you do?"</h2>
                <div class="drill-calls">
                    {move || assessments.get().map(|offered| offered.map(assessment_button))}
                </div>
                <Show when=move || session.stage.with(|stage| *stage == DrillStage::ChoosingAction)><ActionForm /></Show>
            </section>
        </Show>
        {move || session.stage.with(|stage| matches!(stage, DrillStage::Running { .. })).then(|| view! {
            <section class="drill-decision" role="status">
                <h2>"The cluster runs on…"</h2>
                <progress max=move || session.trial_progress.get().1.to_string()
                    value=move || session.trial_progress.get().0.to_string()></progress>
            </section>
        })}
    }
}

/// A kind of action. `Restart` and `Forget` also need a target.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ActionKind {
    Restart,
    Forget,
    Heal,
    Configure,
    RestartAll,
}

impl ActionKind {
    const ALL: [Self; 5] = [Self::Restart, Self::Forget, Self::Heal, Self::Configure, Self::RestartAll];

    const fn from_action(action: &Action) -> Option<Self> {
        match action {
            Action::Leave => None,
            Action::Restart(_) => Some(Self::Restart),
            Action::Forget { .. } => Some(Self::Forget),
            Action::Heal => Some(Self::Heal),
            Action::Configure => Some(Self::Configure),
            Action::RestartAll => Some(Self::RestartAll),
        }
    }

    const fn label_and_explanation(self) -> (&'static str, &'static str) {
        match self {
            Self::Restart => ("Restart a pod", "kubectl delete pod"),
            Self::Forget => ("Forget an entry", "Forget on /ring"),
            Self::Heal => ("Heal the network", "routes, firewalls, network policies"),
            Self::Configure => ("Change a setting", "memberlist.bind_addr: back to its default"),
            Self::RestartAll => ("Restart all pods", "kubectl delete pod --all"),
        }
    }
}

#[component]
fn ActionForm() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let kind = RwSignal::new(None::<ActionKind>);
    // The index of the chosen pod or ring entry. It starts as `None`, so that no target is preselected.
    let target_index = RwSignal::new(None::<usize>);
    let actions = session.snapshot.with_untracked(|snapshot| {
        snapshot.as_ref().map(|snapshot| snapshot.actions.clone()).unwrap_or_default()
    });
    let collect_actions = move |kind: ActionKind| {
        actions
            .iter()
            .filter(|action| ActionKind::from_action(action) == Some(kind))
            .cloned()
            .collect::<Vec<_>>()
    };
    let actions_by_kind = StoredValue::new(ActionKind::ALL.map(collect_actions));
    let actions_of = move |kind: ActionKind| actions_by_kind.with_value(|lists| lists[kind as usize].clone());
    let radio_option = move |option_kind: ActionKind| {
        let (name, explanation) = option_kind.label_and_explanation();
        let select_kind = move |_| {
            kind.set(Some(option_kind));
            target_index.set(None);
        };
        let target_names = move || {
            let names = actions_of(option_kind).into_iter().filter_map(|action| match action {
                Action::Restart(name) | Action::Forget { id: name, .. } => Some(name),
                _ => None,
            });
            names.into_iter().collect::<Vec<_>>()
        };
        let is_selected = move || kind.get() == Some(option_kind);
        view! {
            <label>
                <input type="radio" name="deed" on:change=select_kind prop:checked=is_selected />
                <span><strong>{name}</strong><span class="note">{explanation}</span></span>
            </label>
            {move || (is_selected() && matches!(option_kind, ActionKind::Restart | ActionKind::Forget)).then(|| view! {
                <select aria-label=format!("{name}: which one")
                    on:change=move |event| target_index.set(event_target_value(&event).parse().ok())>
                    <option value="">"Which one?"</option>
                    {target_names().into_iter().enumerate().map(|(index, name)| view! {
                        <option value=index.to_string()>{name}</option>
                    }).collect_view()}
                </select>
            })}
        }
    };
    let chosen_action = move || {
        let kind = kind.get()?;
        let has_target = matches!(kind, ActionKind::Restart | ActionKind::Forget);
        actions_of(kind).into_iter().nth(if has_target { target_index.get()? } else { 0 })
    };
    let submit = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        if let Some(action) = chosen_action() {
            session.decide(Assessment::Act, action);
        }
    };
    let available_kinds = ActionKind::ALL.into_iter().filter(|kind| !actions_of(*kind).is_empty());
    view! {
        <form class="drill-deeds" on:submit=submit>
            <fieldset><legend>"Your first step"</legend>{available_kinds.map(radio_option).collect_view()}</fieldset>
            <button type="submit" class="primary" disabled=move || chosen_action().is_none()>"Do it, and see"</button>
        </form>
    }
}
