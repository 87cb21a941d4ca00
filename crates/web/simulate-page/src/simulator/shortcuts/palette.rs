//! The command palette and the help sheet, both built from `SHORTCUTS`.

use leptos::html::Input;
use leptos::prelude::*;
use ringside_engine::base::time::Instant;

use super::{SHORTCUTS, Shortcut, UiAction, key_label};
use crate::simulator::session::SimulatorSession;
use crate::simulator::session::open_panels::{SideTab, StageTab};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PaletteMatch {
    /// An index into `SHORTCUTS`.
    Command(usize),
    /// A time to seek to, if the search text parses as one, such as `0:50`.
    Time(Instant),
}

/// Extra search keywords for some actions, besides their descriptions.
const EXTRA_KEYWORDS: &[(UiAction, &str)] = &[
    (UiAction::AddIngester, "scale up replicas"),
    (UiAction::RemoveIngester, "scale down replicas"),
    (UiAction::Upgrade, "restart roll out rollout helm"),
    (UiAction::Heal, "repair mend"),
    (UiAction::Kill, "sigkill crash pod container"),
    (UiAction::OpenTab(StageTab::Pods), "pods containers"),
    (UiAction::OpenTab(StageTab::Nodes), "pods containers"),
    (UiAction::OpenTab(StageTab::Logs), "pods containers"),
    (UiAction::ToggleFollow, "gossip message"),
    (UiAction::OpenSidePanel(SideTab::Commands), "partition split"),
    (UiAction::OpenSidePanel(SideTab::Settings), "zone awareness replication factor tokens"),
];

/// The dialog that finds a command by keywords.
#[component]
pub(crate) fn CommandPalette() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let search_text = RwSignal::new(String::new());
    let highlighted_row = RwSignal::new(0_usize);
    let input_ref = NodeRef::<Input>::new();
    let results = Memo::new(move |_| search_text.with(|query| find_matches(query)));
    Effect::new(move || {
        if session.is_palette_open.get() {
            search_text.set(String::new());
            highlighted_row.set(0);
            if let Some(input) = input_ref.get() {
                let _ = input.focus();
            }
        }
    });
    let run_match = move |row: usize| {
        let chosen = results.with_untracked(|results| results.get(row).copied());
        session.is_palette_open.set(false);
        match chosen {
            Some(PaletteMatch::Command(index)) => session.run_action(SHORTCUTS[index].action),
            Some(PaletteMatch::Time(at)) => session.seek_and_pause(at),
            None => {}
        }
    };
    let on_key_down = move |event: leptos::ev::KeyboardEvent| {
        let count = results.with_untracked(Vec::len).max(1);
        match event.key().as_str() {
            "ArrowDown" => highlighted_row.update(|row| *row = (*row + 1) % count),
            "ArrowUp" => highlighted_row.update(|row| *row = (*row + count - 1) % count),
            "Enter" => run_match(highlighted_row.get_untracked()),
            "Escape" => session.is_palette_open.set(false),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    };
    view! {
        <Show when=move || session.is_palette_open.get()>
            <div class="veil" on:click=move |_| session.is_palette_open.set(false)></div>
            <div class="lab-palette" role="dialog" aria-modal="true" aria-label="Find a command">
                <input type="text" node_ref=input_ref data-testid="palette" role="combobox" aria-expanded="true"
                    aria-autocomplete="list"
                    aria-controls="lab-palette-list" aria-label="Command"
                    aria-activedescendant=move || format!("lab-palette-{}", highlighted_row.get())
                    placeholder="Type what you want to do"
                    prop:value=move || search_text.get()
                    on:input=move |event| { search_text.set(event_target_value(&event)); highlighted_row.set(0); }
                    on:keydown=on_key_down />
                <ul role="listbox" id="lab-palette-list" aria-label="Commands">
                    {move || results.get().into_iter().zip(0..).map(|(result, row)| {
                        let (group, description, key) = match result {
                            PaletteMatch::Command(index) => {
                                let Shortcut { key, description, group, .. } = &SHORTCUTS[index];
                                (*group, (*description).to_owned(), *key)
                            }
                            PaletteMatch::Time(at) => ("Time", format!("Go to {}", at.format_stopwatch(0)), ""),
                        };
                        view! {
                            <li role="option" id=format!("lab-palette-{row}")
                                aria-selected=move || (highlighted_row.get() == row).to_string()
                                on:click=move |_| run_match(row)>
                                <span class="soft">{group}" "</span>{description}
                                {(!key.is_empty()).then(|| view! { <kbd>{key_label(key)}</kbd> })}
                            </li>
                        }
                    }).collect_view()}
                </ul>
                <Show when=move || results.with(Vec::is_empty)>
                    <p class="note" role="status">"No command has these words. Try “zone”, “logs” or a time such as 2:30."</p>
                </Show>
            </div>
        </Show>
    }
}

/// The palette's results for `text`: a time if `text` parses as one, then the shortcuts that match every
/// word.
fn find_matches(text: &str) -> Vec<PaletteMatch> {
    let terms: Vec<_> = text.split_whitespace().map(str::to_lowercase).collect();
    let is_match = |shortcut: &Shortcut| {
        let extra = EXTRA_KEYWORDS.iter().find(|(action, _)| *action == shortcut.action);
        let keywords = extra.map_or("", |(_, keywords)| *keywords);
        let haystack = [shortcut.group, shortcut.description, keywords].join(" ").to_lowercase();
        terms.iter().all(|term| haystack.contains(term.as_str())) && shortcut.action != UiAction::OpenPalette
    };
    let commands = SHORTCUTS.iter().enumerate().filter(|(_, shortcut)| is_match(shortcut));
    let time = Instant::parse(text).map(PaletteMatch::Time);
    time.into_iter().chain(commands.map(|(index, _)| PaletteMatch::Command(index))).collect()
}

#[component]
pub(crate) fn HelpSheet() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let close_button_ref = NodeRef::<leptos::html::Button>::new();
    Effect::new(move || {
        if session.is_help_open.get()
            && let Some(close_button) = close_button_ref.get()
        {
            let _ = close_button.focus();
        }
    });
    let bound_shortcuts: Vec<_> = SHORTCUTS.iter().filter(|shortcut| !shortcut.key.is_empty()).collect();
    let groups = bound_shortcuts.chunk_by(|a, b| a.group == b.group);
    let groups = StoredValue::new(
        groups.map(|shortcuts| (shortcuts[0].group, shortcuts.to_vec())).collect::<Vec<_>>(),
    );
    view! {
        <Show when=move || session.is_help_open.get()>
            <div class="veil" on:click=move |_| session.is_help_open.set(false)></div>
            <div class="lab-sheet" role="dialog" aria-modal="true" aria-label="Shortcuts" data-testid="sheet"
                on:keydown=move |event| if event.key() == "Escape" { session.is_help_open.set(false); event.stop_propagation(); }>
                <div class="row spread">
                    <h2>"Shortcuts"</h2>
                    <button type="button" node_ref=close_button_ref on:click=move |_| session.is_help_open.set(false)>"Close"</button>
                </div>
                <div class="lab-sheet-groups">
                    {groups.get_value().into_iter().map(|(group, shortcuts)| view! {
                        <section>
                            <h3>{group}</h3>
                            <dl>
                                {shortcuts.into_iter().map(|shortcut| view! {
                                    <div><dt><kbd>{key_label(shortcut.key)}</kbd></dt><dd>{shortcut.description}</dd></div>
                                }).collect_view()}
                            </dl>
                        </section>
                    }).collect_view()}
                </div>
                <p class="note">"In a picture: arrow keys select ingesters, Enter opens the actions, + and − \
                                 zoom, 0 fits everything."</p>
            </div>
        </Show>
    }
}
