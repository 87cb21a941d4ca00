//! The editable list of a run's commands, both executed and scheduled.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_draw::pods::unit::Unit;
use ringside_engine::base::go::duration;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, TimedCommand};
use ringside_simulator::actions::script;
use ringside_simulator::story::phrases::command_label;

use crate::simulator::session::SimulatorSession;

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct CommandRow {
    /// The index in the run's steps, which aren't sorted by time.
    step_index: usize,
    at: Instant,
    description: String,
    note: String,
    json: String,
}

/// Which command is being edited.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum EditTarget {
    Nothing,
    New,
    Row(usize),
}

#[component]
pub(crate) fn CommandList() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let editing = RwSignal::new(EditTarget::Nothing);
    let rows = session.edit_memo(|state| command_rows(state.simulator.current().steps(), state.unit()));
    let executed_count = session.memo(|state| {
        state.simulator.current().steps().iter().filter(|step| step.instant() <= state.now()).count()
    });
    let numbered_rows = move || rows.with(|rows| rows.iter().cloned().enumerate().collect::<Vec<_>>());
    let summary = move || match (rows.with(Vec::len), executed_count.get()) {
        (0, _) => "No commands yet. Everything you do to this cluster is listed here.".to_owned(),
        (total, executed) if total == executed => format!("{total} done"),
        (total, executed) => format!("{executed} done, {} to come", total - executed),
    };
    let save = move |_| {
        if let Some(scenario) = session.with(|state| state.simulator.current().scenario()) {
            let name = format!("{}.json", safe_file_name(&scenario.name));
            browser::download(&name, &scenario.to_json(), "application/json");
        }
    };
    let copy = move |_| {
        let text = session.with(|state| serde_json::to_string_pretty(state.simulator.current().steps()));
        if let Some(Ok(text)) = text {
            session.copy_to_clipboard(text, "Save the file instead.");
        }
    };
    view! {
        <section class="panel lab-commands" aria-labelledby="lab-commands-title" data-testid="commands">
            <h2 id="lab-commands-title">"Commands"</h2>
            <p class="note" data-testid="commands-summary">{summary}</p>
            <ol>
                <For each=numbered_rows key=|row| row.clone() let:row>
                    <CommandRowView position=row.0 row=row.1 executed_count editing />
                </For>
            </ol>
            <Show when=move || editing.get() == EditTarget::New fallback=move || view! {
                <button type="button" data-testid="command-add" on:click=move |_| editing.set(EditTarget::New)>
                    "Add a command"
                </button>
            }>
                <CommandEditor row=None editing />
            </Show>
            <Show when=move || rows.with(|rows| !rows.is_empty())>
                <div class="row">
                    <button type="button" class="quiet" data-testid="commands-copy" on:click=copy>"Copy as JSON"</button>
                    <button type="button" class="quiet" data-testid="commands-save" on:click=save>"Save scenario"</button>
                </div>
            </Show>
        </section>
    }
}

/// A file name that works on every system.
pub(crate) fn safe_file_name(name: &str) -> String {
    let sanitize = |c: char| if c.is_ascii_alphanumeric() || c == '-' { c } else { '-' };
    let name: String = name.chars().take(60).map(sanitize).collect();
    if name.is_empty() { "scenario".to_owned() } else { name }
}

fn command_rows(steps: &[TimedCommand], unit: Unit) -> Vec<CommandRow> {
    let to_row = |step_index: usize| {
        let TimedCommand { at, command, note } = &steps[step_index];
        let (description, json) = (command_label(command, unit), script::to_json(command));
        CommandRow { step_index, at: Instant::START + at.0, description, note: note.clone(), json }
    };
    TimedCommand::execution_order(steps).into_iter().map(to_row).collect()
}

#[component]
fn CommandRowView(
    /// The row's index in execution order.
    position: usize,
    row: CommandRow,
    /// The number of commands that have run.
    executed_count: Memo<usize>,
    editing: RwSignal<EditTarget>,
) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let has_executed = Memo::new(move |_| position < executed_count.get());
    let CommandRow { step_index, at, description, note, .. } = row.clone();
    let row = StoredValue::new(row);
    let go_to_command = move |_| session.seek_and_pause(at);
    let is_editing = move || editing.get() == EditTarget::Row(step_index);
    let time_text = at.format_stopwatch(3);
    let go_label = format!("Go to {time_text}: {description}");
    let edit_label = format!("Edit: {description}");
    view! {
        <li class:past=move || has_executed.get() data-testid="command">
            <div class="lab-command">
                <button type="button" class="lab-when" aria-label=go_label title="Go there" data-testid="command-go"
                    on:click=go_to_command>
                    {time_text}
                </button>
                <span class="lab-words">
                    {description}
                    <span class="unseen">{move || if has_executed.get() { ", done" } else { ", to come" }}</span>
                    {(!note.is_empty()).then(|| view! { <span class="soft">" – "{note}</span> })}
                </span>
                <button type="button" class="quiet" aria-label=edit_label aria-expanded=move || is_editing().to_string()
                    data-testid="command-edit"
                    on:click=move |_| editing.set(if untrack(is_editing) {
                        EditTarget::Nothing
                    } else { EditTarget::Row(step_index) })>
                    "Edit"
                </button>
            </div>
            <Show when=is_editing><CommandEditor row=Some(row.get_value()) editing /></Show>
        </li>
    }
}

/// Edits a command, or adds one.
#[component]
fn CommandEditor(row: Option<CommandRow>, editing: RwSignal<EditTarget>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let step_index = row.as_ref().map(|row| row.step_index);
    let templates = session.with(|state| script::templates(state.simulator.simulation())).unwrap_or_default();
    let first_template =
        || templates.first().map(|(_, command)| script::to_json(command)).unwrap_or_default();
    let now = session.with(|state| state.now()).unwrap_or_default();
    // Schedule a new command 5 seconds ahead by default, so that it doesn't change the recorded history.
    let at = row.as_ref().map_or(now + std::time::Duration::from_secs(5), |row| row.at);
    let time_text = RwSignal::new(format_editable_time(at));
    let note = RwSignal::new(row.as_ref().map(|row| row.note.clone()).unwrap_or_default());
    let json = RwSignal::new(row.map_or_else(first_template, |row| row.json));
    let error_message = RwSignal::new(None::<String>);
    let field_names = Memo::new(move |_| {
        json.with(|json| script::scalar_fields(json)).into_iter().map(|(name, _)| name).collect::<Vec<_>>()
    });
    let apply_steps = move |steps: Vec<TimedCommand>| {
        let result = session.with(|state| state.simulator.replace_steps(steps)).unwrap_or(Ok(()));
        error_message.set(result.as_ref().err().map(ToString::to_string));
        if result.is_ok() {
            editing.set(EditTarget::Nothing);
            session.mark_changed();
        }
    };
    let current_steps =
        move || session.with(|state| state.simulator.current().steps().to_vec()).unwrap_or_default();
    let save = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        let parsed =
            script::parse(time_text.get_untracked().trim(), &json.get_untracked(), &note.get_untracked());
        match parsed {
            Err(error) => error_message.set(Some(error.to_string())),
            Ok(new_step) => {
                let mut steps = current_steps();
                match step_index.and_then(|step_index| steps.get_mut(step_index)) {
                    Some(step) => *step = new_step,
                    None => steps.push(new_step),
                }
                apply_steps(steps);
            }
        }
    };
    let delete = move |_| {
        let mut steps = current_steps();
        if let Some(step_index) = step_index.filter(|step_index| *step_index < steps.len()) {
            steps.remove(step_index);
            apply_steps(steps);
        }
    };
    view! {
        <form class="lab-editor" on:submit=save data-testid="command-editor"
            on:keydown=move |event| if event.key() == "Escape" { editing.set(EditTarget::Nothing); event.stop_propagation(); }>
            {step_index.is_none().then(|| view! { <TemplateSelect templates json /> })}
            <label>"When, from the start"
                <input type="text" class="mono" autocomplete="off" data-testid="command-at" bind:value=time_text />
            </label>
            <For each=move || field_names.get() key=|name| name.clone()
                children=move |name| view! { <CommandField name json /> } />
            <label>"Note"
                <input type="text" data-testid="command-note" bind:value=note />
            </label>
            <details>
                <summary>"As JSON"</summary>
                <textarea rows="4" spellcheck="false" aria-label="The command as JSON" data-testid="command-json"
                    bind:value=json></textarea>
            </details>
            <p class="error" role="alert" data-testid="command-error">{move || error_message.get()}</p>
            <div class="row">
                <button type="submit" class="primary" data-testid="command-save">
                    {if step_index.is_some() { "Change" } else { "Add" }}
                </button>
                <button type="button" class="quiet" on:click=move |_| editing.set(EditTarget::Nothing)>"Cancel"</button>
                {step_index.map(|_| view! {
                    <button type="button" class="quiet bad" data-testid="command-delete" on:click=delete>"Delete"</button>
                })}
            </div>
        </form>
    }
}

/// Formats a time for the editor: in the clock's compact format if that is exact, and otherwise as a Go
/// duration.
fn format_editable_time(at: Instant) -> String {
    match at.format_compact() {
        short if Instant::parse(&short) == Some(at) => short,
        _ => duration::format(at.since(Instant::START)),
    }
}

/// Replaces `json` with the chosen template.
#[component]
fn TemplateSelect(templates: Vec<(&'static str, Command)>, json: RwSignal<String>) -> impl IntoView {
    let labels: Vec<_> = templates.iter().map(|(label, _)| *label).collect();
    let choose_template = move |event: leptos::ev::Event| {
        let index = event_target_value(&event).parse::<usize>().ok();
        if let Some((_, command)) = index.and_then(|index| templates.get(index)) {
            json.set(script::to_json(command));
        }
    };
    view! {
        <label>"What"
            <select data-testid="command-kind" on:change=choose_template>
                {labels.into_iter().enumerate().map(|(index, label)| view! {
                    <option value=index.to_string()>{label}</option>
                }).collect_view()}
            </select>
        </label>
    }
}

/// Edits one field of the command in `json`.
#[component]
fn CommandField(name: String, json: RwSignal<String>) -> impl IntoView {
    let field_name = name.clone();
    let value = Memo::new(move |_| {
        json.with(|json| script::scalar_fields(json))
            .into_iter()
            .find(|(name, _)| *name == field_name)
            .map(|(_, text)| text)
            .unwrap_or_default()
    });
    let key = name.clone();
    let set_field = move |text: String| json.update(|json| *json = script::with_field(json, &key, &text));
    let is_bool = value.with_untracked(|value| value == "true" || value == "false");
    if is_bool {
        view! {
            <label class="check">
                <input type="checkbox" prop:checked=move || value.with(|value| value == "true")
                    on:change=move |event| set_field(event_target_checked(&event).to_string()) />
                {name}
            </label>
        }
        .into_any()
    } else {
        view! {
            <label>{name}
                <input type="text" class="mono" autocomplete="off" spellcheck="false" prop:value=move || value.get()
                    on:change=move |event| set_field(event_target_value(&event)) />
            </label>
        }
        .into_any()
    }
}
