//! The "Run until" menu.

use leptos::html::Div;
use leptos::prelude::*;

use crate::base::go::duration;
use crate::base::time::Instant;
use crate::simulator::StopCondition;
use crate::web::simulator::session::SimulatorSession;
use crate::web::simulator::widgets::panel::is_focus_leaving;

/// The "run until" button and its popover.
#[component]
pub(crate) fn RunUntilMenu() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let is_open = RwSignal::new(false);
    let log_text = RwSignal::new(String::new());
    let time_text = RwSignal::new(String::new());
    let error_message = RwSignal::new(None::<String>);
    let run_until = move |condition: StopCondition| {
        is_open.set(false);
        session.apply_change(|simulator| simulator.run_until(condition));
    };
    let submit_log_text = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        let text = log_text.get_untracked();
        if !text.trim().is_empty() {
            run_until(StopCondition::LogLine { text });
        }
    };
    let submit_time = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        match duration::parse(time_text.get_untracked().trim()) {
            Ok(offset) => {
                error_message.set(None);
                is_open.set(false);
                session.seek_and_pause(Instant::START + offset);
            }
            Err(error) => error_message.set(Some(error.to_string())),
        }
    };
    let container_ref = NodeRef::<Div>::new();
    let is_busy = move || session.with_tracked(|state| state.simulator.is_busy()).unwrap_or(false);
    view! {
        <div class="lab-until" node_ref=container_ref
            on:focusout=move |event| if is_focus_leaving(container_ref, &event) { is_open.set(false) }
            on:keydown=move |event| if event.key() == "Escape" && is_open.get_untracked() {
                is_open.set(false); event.stop_propagation();
            }>
            <Show when=move || !is_busy() fallback=move || view! {
                <button type="button" data-testid="until-stop"
                    on:click=move |_| session.apply_change(|simulator| simulator.stop())>
                    "stop"
                </button>
            }>
                <button type="button" data-testid="until" aria-expanded=move || is_open.get().to_string()
                    on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)>"run until…"</button>
            </Show>
            <Show when=move || is_open.get()>
                <div class="lab-popover" role="group" aria-label="Run until" tabindex="-1">
                    <h2>"Run until"</h2>
                    <ConditionList run_until />
                    <form on:submit=submit_log_text class="field">
                        <label>"a log line contains "
                            <input type="text" data-testid="until-text" prop:value=move || log_text.get()
                                on:input=move |event| log_text.set(event_target_value(&event)) />
                        </label>
                        <button type="submit">"Run"</button>
                    </form>
                    <form on:submit=submit_time class="field">
                        <label>"a time, such as 2m30s "
                            <input type="text" data-testid="until-time" prop:value=move || time_text.get()
                                on:input=move |event| time_text.set(event_target_value(&event)) />
                        </label>
                        <button type="submit">"Go there"</button>
                    </form>
                    <p class="error" role="alert">{move || error_message.get()}</p>
                </div>
            </Show>
        </div>
    }
}

/// Buttons for the stop conditions that don't need any text input.
#[component]
fn ConditionList(run_until: impl Fn(StopCondition) + Copy + Send + Sync + 'static) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let condition_button = move |condition: StopCondition, test_id: &'static str| {
        let label = condition.to_string();
        view! {
            <li>
                <button type="button" class="quiet" data-testid=test_id on:click=move |_| run_until(condition.clone())>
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
        <ul>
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
