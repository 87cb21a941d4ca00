//! The command palette and the help sheet, from the same table.

use leptos::html::Input;
use leptos::prelude::*;

use super::{Action, SHORTCUTS, Shortcut, key_name};
use crate::base::time::Instant;
use crate::web::simulator::session::LabSession;
use crate::web::simulator::session::open_panels::Side;

/// What is found for a text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Found {
    /// A row of the table.
    Command(usize),
    /// The text is a time, such as `0:50`.
    Time(Instant),
}

/// What people also type when they mean a command, beside the words of its row.
const ALSO: &[(Action, &str)] = &[
    (Action::Heal, "repair mend"),
    (Action::Kill, "sigkill crash"),
    (Action::Follow, "gossip message"),
    (Action::Side(Side::Commands), "partition split"),
    (Action::Side(Side::Settings), "zone awareness replication factor tokens scale"),
];

/// Finds a command by its words.
#[component]
pub(crate) fn Palette() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let text = RwSignal::new(String::new());
    let at = RwSignal::new(0_usize);
    let input = NodeRef::<Input>::new();
    let found = Memo::new(move |_| text.with(|text| matching(text)));
    Effect::new(move || {
        if session.palette.get() {
            text.set(String::new());
            at.set(0);
            if let Some(input) = input.get() {
                let _ = input.focus();
            }
        }
    });
    let run = move |place: usize| {
        let chosen = found.with_untracked(|found| found.get(place).copied());
        session.palette.set(false);
        match chosen {
            Some(Found::Command(place)) => session.run(SHORTCUTS[place].action),
            Some(Found::Time(at)) => session.go_to(at),
            None => {}
        }
    };
    let keys = move |event: leptos::ev::KeyboardEvent| {
        let count = found.with_untracked(Vec::len).max(1);
        match event.key().as_str() {
            "ArrowDown" => at.update(|at| *at = (*at + 1) % count),
            "ArrowUp" => at.update(|at| *at = (*at + count - 1) % count),
            "Enter" => run(at.get_untracked()),
            "Escape" => session.palette.set(false),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    };
    view! {
        <Show when=move || session.palette.get()>
            <div class="veil" on:click=move |_| session.palette.set(false)></div>
            <div class="lab-palette" role="dialog" aria-modal="true" aria-label="Find a command">
                <input type="text" node_ref=input data-testid="palette" role="combobox" aria-expanded="true" aria-autocomplete="list"
                    aria-controls="lab-palette-list" aria-label="Command"
                    aria-activedescendant=move || format!("lab-palette-{}", at.get())
                    placeholder="Type what you want to do"
                    prop:value=move || text.get()
                    on:input=move |event| { text.set(event_target_value(&event)); at.set(0); }
                    on:keydown=keys />
                <ul role="listbox" id="lab-palette-list" aria-label="Commands">
                    {move || found.get().into_iter().zip(0..).map(|(found, row)| {
                        let (group, what, key) = match found {
                            Found::Command(place) => {
                                let Shortcut { key, what, group, .. } = &SHORTCUTS[place];
                                (*group, (*what).to_owned(), *key)
                            }
                            Found::Time(at) => ("Time", format!("Go to {}", at.on_watch(0)), ""),
                        };
                        view! {
                            <li role="option" id=format!("lab-palette-{row}") aria-selected=move || (at.get() == row).to_string()
                                on:click=move |_| run(row)>
                                <span class="soft">{group}" "</span>{what}{(!key.is_empty()).then(|| view! { <kbd>{key_name(key)}</kbd> })}
                            </li>
                        }
                    }).collect_view()}
                </ul>
            </div>
        </Show>
    }
}

/// The time that a text names, and the rows that have all its words.
fn matching(text: &str) -> Vec<Found> {
    let words = Vec::from_iter(text.split_whitespace().map(str::to_lowercase));
    let fits = |shortcut: &Shortcut| {
        let also = ALSO.iter().filter(|(action, _)| *action == shortcut.action).map(|(_, also)| *also);
        let line = [shortcut.group, shortcut.what]
            .into_iter()
            .chain(also)
            .collect::<Vec<_>>()
            .join(" ")
            .to_lowercase();
        words.iter().all(|word| line.contains(word.as_str())) && shortcut.action != Action::Palette
    };
    let commands = SHORTCUTS.iter().enumerate().filter(|(_, shortcut)| fits(shortcut));
    let time = Instant::read(text).map(Found::Time);
    time.into_iter().chain(commands.map(|(place, _)| Found::Command(place))).collect()
}

#[component]
pub(crate) fn Sheet() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let close = NodeRef::<leptos::html::Button>::new();
    Effect::new(move || {
        if session.sheet.get()
            && let Some(close) = close.get()
        {
            let _ = close.focus();
        }
    });
    let keys = Vec::from_iter(SHORTCUTS.iter().filter(|shortcut| !shortcut.key.is_empty()));
    let groups = keys.chunk_by(|one, next| one.group == next.group);
    let groups = StoredValue::new(Vec::from_iter(groups.map(|lines| (lines[0].group, lines.to_vec()))));
    view! {
        <Show when=move || session.sheet.get()>
            <div class="veil" on:click=move |_| session.sheet.set(false)></div>
            <div class="lab-sheet" role="dialog" aria-modal="true" aria-label="Shortcuts" data-testid="sheet"
                on:keydown=move |event| if event.key() == "Escape" { session.sheet.set(false); event.stop_propagation(); }>
                <div class="row spread">
                    <h2>"Shortcuts"</h2>
                    <button type="button" node_ref=close on:click=move |_| session.sheet.set(false)>"Close"</button>
                </div>
                <div class="lab-sheet-groups">
                    {groups.get_value().into_iter().map(|(group, lines)| view! {
                        <section>
                            <h3>{group}</h3>
                            <dl>
                                {lines.into_iter().map(|line| view! {
                                    <div><dt><kbd>{key_name(line.key)}</kbd></dt><dd>{line.what}</dd></div>
                                }).collect_view()}
                            </dl>
                        </section>
                    }).collect_view()}
                </div>
                <p class="note">"In a picture: arrow keys select nodes, Enter opens the actions, + and \u{2212} \
                                 zoom, 0 fits everything."</p>
            </div>
        </Show>
    }
}
