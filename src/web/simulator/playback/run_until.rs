//! The "Run until" menu.

use leptos::html::Div;
use leptos::prelude::*;

use crate::base::go::duration;
use crate::base::time::Instant;
use crate::simulator::Until;
use crate::web::simulator::session::LabSession;
use crate::web::simulator::widgets::panel::is_left;

/// The button with its list.
#[component]
pub(crate) fn UntilMenu() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let open = RwSignal::new(false);
    let text = RwSignal::new(String::new());
    let time = RwSignal::new(String::new());
    let wrong = RwSignal::new(None::<String>);
    let until = move |until: Until| {
        open.set(false);
        session.change(|lab| lab.run_until(until));
    };
    let entry = move |condition: Until, id: &'static str| {
        let words = condition.to_string();
        view! {
            <li><button type="button" class="quiet" data-testid=id on:click=move |_| until(condition.clone())>{words}</button></li>
        }
    };
    let line = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        let text = text.get_untracked();
        if !text.trim().is_empty() {
            until(Until::LogLine { text });
        }
    };
    let at = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        match duration::parse(time.get_untracked().trim()) {
            Ok(span) => {
                wrong.set(None);
                open.set(false);
                session.go_to(Instant::START + span);
            }
            Err(error) => wrong.set(Some(error.to_string())),
        }
    };
    let selected = move || {
        let node = session.selection.get().node()?;
        session.read(|state| state.name(node))?
    };
    let whole = NodeRef::<Div>::new();
    let running = move || session.read(|state| state.lab.is_busy()).unwrap_or(false);
    view! {
        <div class="lab-until" node_ref=whole on:focusout=move |event| if is_left(whole, &event) { open.set(false) }
            on:keydown=move |event| if event.key() == "Escape" && open.get_untracked() { open.set(false); event.stop_propagation(); }>
            <Show when=move || !running() fallback=move || view! {
                <button type="button" data-testid="until-stop" on:click=move |_| session.change(|lab| lab.stop())>"stop"</button>
            }>
                <button type="button" data-testid="until" aria-expanded=move || open.get().to_string()
                    on:click=move |_| open.update(|open| *open = !*open)>"run until\u{2026}"</button>
            </Show>
            <Show when=move || open.get()>
                <div class="lab-popover" role="group" aria-label="Run until" tabindex="-1">
                    <h2>"Run until"</h2>
                    <ul>
                        {entry(Until::FirstFailedPush, "until-push")}
                        {entry(Until::FirstFailedQuery, "until-query")}
                        {entry(Until::Served, "until-served")}
                        {entry(Until::ViewsAgree, "until-agree")}
                        {entry(Until::NextMilestone, "until-next")}
                        {move || selected().map(|name| view! {
                            {entry(Until::Unhealthy { id: name.clone() }, "until-unhealthy")}
                            {entry(Until::Suspected { pod: name }, "until-suspected")}
                        })}
                    </ul>
                    <form on:submit=line class="field">
                        <label>"a log line contains "
                            <input type="text" data-testid="until-text" prop:value=move || text.get()
                                on:input=move |event| text.set(event_target_value(&event)) />
                        </label>
                        <button type="submit">"Run"</button>
                    </form>
                    <form on:submit=at class="field">
                        <label>"a time, such as 2m30s "
                            <input type="text" data-testid="until-time" prop:value=move || time.get()
                                on:input=move |event| time.set(event_target_value(&event)) />
                        </label>
                        <button type="submit">"Go there"</button>
                    </form>
                    <p class="error" role="alert">{move || wrong.get()}</p>
                </div>
            </Show>
        </div>
    }
}
