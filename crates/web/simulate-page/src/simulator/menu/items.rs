//! Renders a target's actions as buttons, each with its shortcut key or the reason why it is disabled.

use leptos::ev::KeyboardEvent;
use leptos::html::{Div, Input};
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_engine::sim::StoreKind;
use ringside_simulator::actions::menu::{
    MenuAction, MenuGroup, MenuItem, MenuPrompt, MenuTarget, common_disabled_reason, menu_for,
};
use wasm_bindgen::JsCast;

use crate::simulator::session::SimulatorSession;
use crate::simulator::widgets::panel::focus_first;

/// The menu of actions for a target. `on_done` is called after each action.
#[component]
pub(crate) fn MenuItems(target: MenuTarget, on_done: Callback<()>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let list_ref = NodeRef::<Div>::new();
    let open_prompt = RwSignal::new(None::<(usize, MenuPrompt)>);
    let items = session
        .tick_memo(move |state| menu_for(target, session.observer.get(), state.simulator.simulation()));
    let groups = Memo::new(move |_| items.with(|items| group_items(items)));
    let hovered_index = RwSignal::new(None::<usize>);
    let run_item = move |index: usize| {
        // Rebuild the items, because the rendered list may be slightly out of date during playback.
        let observer = session.observer.get_untracked();
        let current_items = session.with(|state| menu_for(target, observer, state.simulator.simulation()));
        let Some(item) = current_items.and_then(|items| items.into_iter().nth(index)) else {
            return;
        };
        match (item.disabled_reason, item.act) {
            (Some(disabled_reason), _) => session.announce(format!("Not possible: {disabled_reason}.")),
            (None, MenuAction::Ask(prompt)) => open_prompt.set(Some((index, prompt))),
            (None, MenuAction::Follow(name)) => {
                if !session.unfollow() || name.is_some() {
                    session.follow(name.as_deref());
                }
                on_done.run(());
            }
            (None, MenuAction::Do(commands)) => {
                open_prompt.set(None);
                session.send_commands(commands);
                on_done.run(());
            }
        }
    };
    let on_key_down = move |event: KeyboardEvent| handle_key(&event, list_ref, items, run_item);
    let on_close = Callback::new(move |was_submitted: bool| {
        if let (Some(list_element), Some((index, _))) =
            (list_ref.get_untracked(), open_prompt.get_untracked())
        {
            focus_first(&list_element, &format!("[data-place='{index}']"));
        }
        open_prompt.set(None);
        if was_submitted {
            on_done.run(());
        }
    });
    view! {
        <div class="lab-menu-items" node_ref=list_ref on:keydown=on_key_down data-testid="menu-items">
            <For each=move || groups.get() key=Clone::clone children=move |(group, indices)| view! {
                <section class="lab-menu-group">
                    <h4>{group.heading()}</h4>
                    <ul>
                        {indices.into_iter().map(|index| view! {
                            <li>
                                <MenuButton items index hovered_index on_activate=Callback::new(run_item) />
                                {move || open_prompt.get().filter(|(prompt_index, _)| *prompt_index == index).map(|(_, prompt)| view! {
                                    <PromptForm question=prompt on_close />
                                })}
                            </li>
                        }).collect_view()}
                    </ul>
                </section>
            } />
            <p class="lab-menu-about" data-testid="menu-about">{move || items.with(|items| hint_text(items, hovered_index.get()))}</p>
        </div>
    }
}

/// Handles a key press in the menu: the arrow keys move the focus, and an item’s shortcut letter runs the
/// item.
fn handle_key(
    event: &KeyboardEvent,
    list_ref: NodeRef<Div>,
    items: Memo<Vec<MenuItem>>,
    run_item: impl Fn(usize),
) {
    let event_target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    let is_typing = event_target.is_some_and(|element| element.tag_name() == "INPUT");
    if is_typing || event.ctrl_key() || event.meta_key() || event.alt_key() {
        return;
    }
    let key = event.key();
    match key.as_str() {
        "ArrowDown" => move_focus(list_ref, 1),
        "ArrowUp" => move_focus(list_ref, -1),
        _ => {
            let Ok(letter) = key.parse::<char>() else { return };
            let index = items.with_untracked(|items| items.iter().position(|item| item.key == letter));
            let Some(index) = index else { return };
            run_item(index);
        }
    }
    event.prevent_default();
    event.stop_propagation();
}

/// The groups of a menu, each with the indices of its items.
fn group_items(items: &[MenuItem]) -> Vec<(MenuGroup, Vec<usize>)> {
    let indices: Vec<_> = (0..items.len()).collect();
    let groups = indices.chunk_by(|a, b| items[*a].group == items[*b].group);
    groups.map(|indices| (items[indices[0]].group, indices.to_vec())).collect()
}

/// The hint below the menu: what the hovered item does, or why it is disabled. If no item is hovered, the
/// hint gives the most common reason why items are disabled.
fn hint_text(items: &[MenuItem], hovered_index: Option<usize>) -> String {
    let disabled_hint = |reason: &str| format!("Not now: {reason}.");
    match hovered_index.and_then(|index| items.get(index)) {
        Some(MenuItem { disabled_reason: Some(reason), .. }) => disabled_hint(reason),
        Some(item) => item.about.clone(),
        None => common_disabled_reason(items).map(disabled_hint).unwrap_or_default(),
    }
}

/// The button for the item at `index`. The item may change, for example from pause to resume.
#[component]
fn MenuButton(
    items: Memo<Vec<MenuItem>>,
    index: usize,
    hovered_index: RwSignal<Option<usize>>,
    on_activate: Callback<usize>,
) -> impl IntoView {
    let text_memo = move |selector: fn(&MenuItem) -> String| {
        Memo::new(move |_| items.with(|items| items.get(index).map(selector).unwrap_or_default()))
    };
    let label = text_memo(|item| item.label.clone());
    let key = text_memo(|item| item.key.to_string());
    let hint = Memo::new(move |_| items.with(|items| hint_text(items, Some(index))));
    let flag_memo = move |predicate: fn(&MenuItem) -> bool| {
        Memo::new(move |_| items.with(|items| items.get(index).is_some_and(predicate)))
    };
    let (is_danger, is_disabled) =
        (flag_memo(|item| item.danger), flag_memo(|item| item.disabled_reason.is_some()));
    view! {
        <button type="button" class="lab-menu-item" data-place=index.to_string() class:danger=move || is_danger.get()
            aria-disabled=move || is_disabled.get().to_string()
            aria-keyshortcuts=move || key.get() aria-description=move || hint.get()
            title=move || format!("{} ({})", hint.get(), key.get())
            data-testid=move || format!("menu-item-{}", key.get())
            on:pointerenter=move |_| hovered_index.set(Some(index)) on:focus=move |_| hovered_index.set(Some(index))
            on:pointerleave=move |_| hovered_index.set(None)
            on:click=move |_| { hovered_index.set(Some(index)); on_activate.run(index) }>
            {move || label.get()}
        </button>
    }
}

/// Asks for the value that an action needs. `on_close` gets `true` if the action ran, and `false` if it was
/// cancelled.
#[component]
fn PromptForm(question: MenuPrompt, on_close: Callback<bool>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let input_ref = NodeRef::<Input>::new();
    let text = RwSignal::new(question.default_answer().to_owned());
    let error_message = RwSignal::new(None::<String>);
    input_ref.on_load(|input| {
        request_animation_frame(move || {
            let _ = input.focus();
            input.select();
        });
    });
    let prompt = question.text();
    let submit = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        match question.parse_answer(&text.get_untracked()) {
            Ok(command) => {
                if session.send_commands(vec![command]) {
                    on_close.run(true);
                }
            }
            Err(message) => error_message.set(Some(message)),
        }
    };
    let close_on_escape = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.prevent_default();
            event.stop_propagation();
            on_close.run(false);
        }
    };
    view! {
        <form class="lab-answer" data-testid="menu-item-question" on:submit=submit on:keydown=close_on_escape>
            <label>{prompt}
                <input type="text" class="mono" node_ref=input_ref data-testid="menu-item-answer" autocomplete="off"
                    aria-invalid=move || error_message.with(Option::is_some).to_string()
                    prop:value=move || text.get()
                    on:input=move |event| { text.set(event_target_value(&event)); error_message.set(None); } />
            </label>
            <p class="error" role="alert">{move || error_message.get()}</p>
            <div class="row">
                <button type="submit" class="primary" data-testid="menu-item-do">"Do it"</button>
                <button type="button" on:click=move |_| on_close.run(false)>"Cancel"</button>
            </div>
        </form>
    }
}

/// Actions for the network, DNS, the ring store and zones.
#[component]
pub(crate) fn FaultPanel() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    // On a narrow screen the panel covers the picture, where the effect is to be seen.
    let on_done = Callback::new(move |()| {
        if browser::matches_media("(max-width: 999px)") {
            session.side_tab.set(None);
        }
    });
    let zones = session.tick_memo(|state| {
        let named = state.snapshot.zones.iter().zip(0_u16..).filter(|(zone, _)| !zone.is_empty());
        named.map(|(_, index)| (index, state.snapshot.format_zone(index))).collect::<Vec<_>>()
    });
    let has_store = session.edit_memo(|state| {
        matches!(state.simulator.simulation().world.options.store, StoreKind::Consul | StoreKind::Etcd)
    });
    let render_section = move |title: String, target: MenuTarget| {
        view! { <section><h3>{title}</h3><MenuItems target on_done /></section> }
    };
    view! {
        <div class="lab-faults" data-testid="faults">
            <p class="note">"For one ingester, click it in the picture. For a link, drag from one ingester to another."</p>
            <For each=move || zones.get() key=Clone::clone children=move |(index, name)| render_section(name, MenuTarget::Zone(index)) />
            {render_section("Network".into(), MenuTarget::Network)}
            {move || has_store.get().then(|| render_section("Ring store".into(), MenuTarget::Store))}
            {render_section("DNS".into(), MenuTarget::Dns)}
        </div>
    }
}

/// Moves the focus by `offset` buttons, wrapping around.
fn move_focus(list_ref: NodeRef<Div>, offset: i32) {
    let Some(list_element) = list_ref.get_untracked() else { return };
    let focused_element = browser::focused_element();
    let buttons = list_element.get_elements_by_tag_name("button");
    let count = buttons.length() as i32;
    let current = (0..count).find(|index| buttons.item(*index as u32) == focused_element);
    let next = current.map_or(0, |current| (current + offset).rem_euclid(count.max(1)));
    if let Some(next) =
        buttons.item(next as u32).and_then(|next| next.dyn_into::<web_sys::HtmlElement>().ok())
    {
        let _ = next.focus();
    }
}
