//! The conditions until which the simulation can run.

use leptos::prelude::*;
use ringside_engine::base::go::duration;
use ringside_engine::base::time::Instant;
use ringside_simulator::StopCondition;

use crate::simulator::session::SimulatorSession;

#[component]
pub(super) fn RunUntil() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let log_text = RwSignal::new(String::new());
    let time_text = RwSignal::new(String::new());
    let error_message = RwSignal::new(None::<String>);
    let submit_log_text = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        let text = log_text.get_untracked();
        if !text.trim().is_empty() {
            session.run_until(StopCondition::LogLine { text });
        }
    };
    let submit_time = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        match duration::parse(time_text.get_untracked().trim()) {
            Ok(offset) => {
                error_message.set(None);
                session.seek_and_pause(Instant::START + offset);
            }
            Err(error) => error_message.set(Some(error.to_string())),
        }
    };
    view! {
        <section class="lab-time">
            <h3>"Run until"</h3>
            <ConditionList />
            <form on:submit=submit_log_text class="field">
                <label>"a log line contains "
                    <input type="text" data-testid="until-text" bind:value=log_text />
                </label>
                <button type="submit">"Run"</button>
            </form>
            <form on:submit=submit_time class="field">
                <label>"a time, such as 2m30s "
                    <input type="text" data-testid="until-time" bind:value=time_text />
                </label>
                <button type="submit">"Go there"</button>
            </form>
            <p class="error" role="alert">{move || error_message.get()}</p>
        </section>
    }
}

/// Buttons for the stop conditions that don't need any text input.
#[component]
fn ConditionList() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let condition_button = move |condition: StopCondition, test_id: &'static str| {
        let label = condition.to_string();
        view! {
            <li>
                <button type="button" class="quiet" data-testid=test_id on:click=move |_| session.run_until(condition.clone())>
                    {label}
                </button>
            </li>
        }
    };
    let selected_name = move || {
        let node = session.selection.get().pod_index()?;
        session.with_tracked(|state| state.pod_name(node))?
    };
    view! {
        <ul class="lab-choices">
            {condition_button(StopCondition::FirstFailedPush, "until-push")}
            {condition_button(StopCondition::FirstFailedQuery, "until-query")}
            {condition_button(StopCondition::Served, "until-served")}
            {condition_button(StopCondition::ViewsAgree, "until-agree")}
            {condition_button(StopCondition::NextMilestone, "until-next")}
            {move || selected_name().map(|name| view! {
                {condition_button(StopCondition::Unhealthy { id: name.clone() }, "until-unhealthy")}
                {condition_button(StopCondition::Suspected { pod: name }, "until-suspected")}
            })}
        </ul>
    }
}
