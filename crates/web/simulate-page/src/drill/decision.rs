//! The user's decision in a drill: harmless, wait or act, and, if they act, which action to take first.

use leptos::prelude::*;
use ringside_drill::action::ActionKind;
use ringside_drill::{Action, Assessment};

use super::session::{DrillSession, DrillStage, Offer};

#[component]
pub(super) fn DecisionPanel(offer: Offer) -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let is_choosing = move || session.stage.with(|stage| *stage == DrillStage::ChoosingAction);
    let assessment_button = move |assessment: Assessment| {
        let explanation = match assessment {
            Assessment::Harmless => "nothing is wrong",
            Assessment::Wait => "it needs no help now",
            Assessment::Act => "choose a first step",
        };
        let on_click = move |_| match assessment {
            // A second click closes the action form, which covers the evidence on a phone.
            Assessment::Act if untrack(is_choosing) => session.stage.set(DrillStage::Deciding),
            Assessment::Act => session.stage.set(DrillStage::ChoosingAction),
            assessment => session.decide(assessment, Action::Leave),
        };
        view! {
            <button type="button" on:click=on_click data-call=assessment.label()
                aria-expanded=move || (assessment == Assessment::Act).then(|| is_choosing().to_string())>
                <strong>{assessment.label()}</strong><span class="note">{explanation}</span>
            </button>
        }
    };
    let (assessments, actions) = (offer.assessments, StoredValue::new(offer.actions));
    let is_deciding = move || {
        session.stage.with(|stage| matches!(stage, DrillStage::Deciding | DrillStage::ChoosingAction))
    };
    view! {
        <Show when=is_deciding>
            <section class="drill-decision" aria-label="Your decision">
                <h2>"What do you do?"</h2>
                <div class="drill-calls">{assessments.map(assessment_button)}</div>
                <Show when=is_choosing><ActionForm actions /></Show>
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

/// The kinds of first step, each with its label and an explanation.
const STEPS: [(ActionKind, &str, &str); 5] = [
    (ActionKind::Restart, "Restart a pod", "kubectl delete pod"),
    (ActionKind::Forget, "Forget an entry", "Forget on /ring"),
    (ActionKind::Heal, "Heal the network", "routes, firewalls, network policies"),
    (ActionKind::Configure, "Change a setting", "memberlist.bind_addr: back to its default"),
    (ActionKind::RestartAll, "Restart all pods", "kubectl delete pod --all"),
];

#[component]
fn ActionForm(actions: StoredValue<Vec<Action>>) -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let chosen_kind = RwSignal::new(None::<ActionKind>);
    let chosen_target = RwSignal::new(None::<String>);
    let actions_of = move |kind| actions.get_value().into_iter().filter(move |action| action.kind() == kind);
    let radio_option = move |(kind, name, explanation): (ActionKind, &'static str, &'static str)| {
        let targets: Vec<_> = actions_of(kind).filter_map(|action| action.target()).collect();
        let select_kind = move |_| {
            chosen_kind.set(Some(kind));
            chosen_target.set(None);
        };
        view! {
            <label>
                <input type="radio" name="deed" on:change=select_kind />
                <span><strong>{name}</strong><span class="note">{explanation}</span></span>
            </label>
            {move || (chosen_kind.get() == Some(kind) && !targets.is_empty()).then(|| view! {
                <select aria-label=format!("{name}: which one")
                    on:change=move |event| chosen_target.set(Some(event_target_value(&event)))>
                    <option value="">"Which one?"</option>
                    {targets.iter().map(|name| view! { <option value=name.clone()>{name.clone()}</option> }).collect_view()}
                </select>
            })}
        }
    };
    let chosen_action =
        move || actions_of(chosen_kind.get()?).find(|action| action.target() == chosen_target.get());
    let submit = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        if let Some(action) = chosen_action() {
            session.decide(Assessment::Act, action);
        }
    };
    let offered_steps = STEPS.into_iter().filter(|(kind, ..)| actions_of(*kind).next().is_some());
    view! {
        <form class="drill-deeds" on:submit=submit>
            <fieldset><legend>"Your first step"</legend>{offered_steps.map(radio_option).collect_view()}</fieldset>
            <button type="submit" class="primary" disabled=move || chosen_action().is_none()>"Do it, and see"</button>
        </form>
    }
}
