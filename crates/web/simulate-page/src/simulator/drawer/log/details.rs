//! Details of the selected log line: the node and component that wrote it, and all its fields.

use leptos::prelude::*;
use ringside_simulator::actions::menu::MenuTarget;
use ringside_simulator::run::log_store::StoredLogLine;

use crate::simulator::session::SimulatorSession;

#[component]
pub(super) fn LogLineDetails(
    selected_line: RwSignal<Option<(u64, StoredLogLine)>>,
    node_names: Memo<Vec<String>>,
) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    view! {
        <div aria-live="polite">
            {move || selected_line.get().map(|(_, line)| {
                let name = node_names.with_untracked(|node_names| node_names.get(line.pod as usize).cloned()).unwrap_or_default();
                let pod = line.pod;
                let text = line.text();
                let select_node = move |_| session.select(MenuTarget::Node(pod));
                let copy = move |_| session.copy_to_clipboard(text.clone(), "Select the text and copy it.");
                let field_row = |label: String, value: String| view! {
                    <div><dt>{label}</dt><dd class="mono">{value}</dd></div>
                };
                let fields = line.line.context.iter().chain(&line.line.fields);
                let fields = fields.map(|(key, value)| field_row((*key).to_owned(), value.to_string())).collect::<Vec<_>>();
                view! {
                    <section class="lab-log-about" data-testid="log-about">
                        <div class="row spread">
                            <h3>{line.line.message.to_string()}</h3>
                            <button type="button" class="quiet icon" aria-label="Close"
                                on:click=move |_| selected_line.set(None)>
                                "×"
                            </button>
                        </div>
                        <dl class="lab-log-fields">
                            {field_row("pod".into(), name.clone())}
                            {field_row("part".into(), line.component_label().to_owned())}
                            {field_row("written at".into(), format!("{} of the run", line.at.format_stopwatch(3)))}
                            {field_row("its own clock".into(), line.clock.to_rfc3339())}
                            {field_row("level".into(), line.level().name().to_owned())}
                            {field_row("caller".into(), line.line.caller.to_owned())}
                            {fields}
                        </dl>
                        <div class="row">
                            <button type="button" on:click=select_node data-testid="log-select">{format!("Select {name}")}</button>
                            <button type="button" on:click=copy>"Copy the line"</button>
                        </div>
                    </section>
                }
            })}
        </div>
    }
}
