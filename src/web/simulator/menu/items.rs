//! Actions as a list of buttons, with their keys, or with the reason why they are not possible.

use std::collections::BTreeSet;

use leptos::ev::KeyboardEvent;
use leptos::html::{Div, Input};
use leptos::prelude::*;
use wasm_bindgen::JsCast;

use crate::simulator::actions::menu::{Act, Group, MenuItem, Question, Target, menu_for, why_not};
use crate::web::browser;
use crate::web::simulator::session::LabSession;
use crate::web::simulator::widgets::panel::Part;

/// The actions for a target. `done` is called after each.
#[component]
pub(crate) fn MenuItems(target: Target, done: Callback<()>) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let list = NodeRef::<Div>::new();
    let asking = RwSignal::new(None::<(usize, Question)>);
    let items = Memo::new(move |_| {
        let observer = session.observer.get();
        session.read(|state| menu_for(target, observer, state.lab.simulation())).unwrap_or_default()
    });
    let groups = Memo::new(move |_| items.with(|items| grouped(items)));
    let pointed = RwSignal::new(None::<usize>);
    let act = move |place: usize| {
        // While the clock runs, the list may be slightly out of date.
        let observer = session.observer.get_untracked();
        let now = session.with(|state| menu_for(target, observer, state.lab.simulation()));
        let Some(item) = now.and_then(|mut items| (place < items.len()).then(|| items.swap_remove(place)))
        else {
            return;
        };
        match (item.disabled_reason, item.act) {
            (Some(disabled_reason), _) => session.say(format!("Not possible: {disabled_reason}.")),
            (None, Act::Ask(question)) => asking.set(Some((place, question))),
            (None, Act::Follow(name)) => {
                if !session.unfollow() || name.is_some() {
                    session.follow(name.as_deref());
                }
                done.run(());
            }
            (None, Act::Do(commands)) => {
                asking.set(None);
                session.command(commands);
                done.run(());
            }
        }
    };
    let keys = move |event: KeyboardEvent| {
        let on = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        let is_typing = on.is_some_and(|element| element.tag_name() == "INPUT");
        if is_typing || event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let key = event.key();
        match key.as_str() {
            "ArrowDown" => step(list, 1),
            "ArrowUp" => step(list, -1),
            _ => {
                let mut letters = key.chars();
                let (Some(letter), None) = (letters.next(), letters.next()) else { return };
                let place = items.with_untracked(|items| items.iter().position(|item| item.key == letter));
                let Some(place) = place else { return };
                act(place);
            }
        }
        event.prevent_default();
        event.stop_propagation();
    };
    let answered = Callback::new(move |is_done: bool| {
        if let (Some(list), Some((place, _))) = (list.get_untracked(), asking.get_untracked()) {
            focus_first(&list, &format!("[data-place='{place}']"));
        }
        asking.set(None);
        if is_done {
            done.run(());
        }
    });
    view! {
        <div class="lab-menu-items" node_ref=list on:keydown=keys data-testid="menu-items">
            <For each=move || groups.get() key=Clone::clone children=move |(group, places)| view! {
                <section class="lab-menu-group">
                    <h4>{group.name()}</h4>
                    <ul>
                        {places.into_iter().map(|place| view! {
                            <li>
                                <MenuButton items place pointed on_act=Callback::new(act) />
                                {move || asking.get().filter(|(asked, _)| *asked == place).map(|(_, question)| view! {
                                    <Answer question answered />
                                })}
                            </li>
                        }).collect_view()}
                    </ul>
                </section>
            } />
            <p class="lab-menu-about" data-testid="menu-about">{move || items.with(|items| about(items, pointed.get()))}</p>
        </div>
    }
}

/// The groups of a menu, each with the places of its items.
fn grouped(items: &[MenuItem]) -> Vec<(Group, Vec<usize>)> {
    let places = Vec::from_iter(0..items.len());
    let groups = places.chunk_by(|one, next| items[*one].group == items[*next].group);
    groups.map(|places| (items[places[0]].group, places.to_vec())).collect()
}

/// What the item under the pointer does, or why it can't; without one, why most of what can't be done can't.
fn about(items: &[MenuItem], pointed: Option<usize>) -> String {
    let not_now = |why: &str| format!("Not now: {why}.");
    match pointed.and_then(|place| items.get(place)) {
        Some(MenuItem { disabled_reason: Some(why), .. }) => not_now(why),
        Some(item) => item.about.clone(),
        None => why_not(items).map(not_now).unwrap_or_default(),
    }
}

/// A button. Its action may change, as from pause to resume.
#[component]
fn MenuButton(
    items: Memo<Vec<MenuItem>>,
    place: usize,
    pointed: RwSignal<Option<usize>>,
    on_act: Callback<usize>,
) -> impl IntoView {
    let part = move |part: fn(&MenuItem) -> String| {
        Memo::new(move |_| items.with(|items| items.get(place).map(part).unwrap_or_default()))
    };
    let label = part(|item| item.label.clone());
    let key = part(|item| item.key.to_string());
    let about = Memo::new(move |_| items.with(|items| about(items, Some(place))));
    let is = move |question: fn(&MenuItem) -> bool| {
        Memo::new(move |_| items.with(|items| items.get(place).is_some_and(question)))
    };
    let (is_danger, is_off) = (is(|item| item.danger), is(|item| item.disabled_reason.is_some()));
    view! {
        <button type="button" class="lab-menu-item" data-place=place.to_string() class:danger=move || is_danger.get()
            aria-disabled=move || is_off.get().to_string()
            aria-keyshortcuts=move || key.get() aria-description=move || about.get()
            title=move || format!("{} ({})", about.get(), key.get())
            data-testid=move || format!("menu-item-{}", key.get())
            on:pointerenter=move |_| pointed.set(Some(place)) on:focus=move |_| pointed.set(Some(place))
            on:pointerleave=move |_| pointed.set(None)
            on:click=move |_| { pointed.set(Some(place)); on_act.run(place) }>
            {move || label.get()}
        </button>
    }
}

/// Asks a question first.
#[component]
fn Answer(question: Question, answered: Callback<bool>) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let input = NodeRef::<Input>::new();
    let text = RwSignal::new(question.proposal().to_owned());
    let wrong = RwSignal::new(None::<String>);
    input.on_load(|input| {
        request_animation_frame(move || {
            let _ = input.focus();
            input.select();
        });
    });
    let prompt = question.prompt();
    let submit = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        match question.answer(&text.get_untracked()) {
            Ok(command) => {
                if session.command(vec![command]) {
                    answered.run(true);
                }
            }
            Err(why) => wrong.set(Some(why)),
        }
    };
    let escape = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.prevent_default();
            event.stop_propagation();
            answered.run(false);
        }
    };
    view! {
        <form class="lab-answer" data-testid="menu-item-question" on:submit=submit on:keydown=escape>
            <label>{prompt}
                <input type="text" class="mono" node_ref=input data-testid="menu-item-answer" autocomplete="off"
                    aria-invalid=move || wrong.with(Option::is_some).to_string()
                    prop:value=move || text.get()
                    on:input=move |event| { text.set(event_target_value(&event)); wrong.set(None); } />
            </label>
            <p class="error" role="alert">{move || wrong.get()}</p>
            <div class="row">
                <button type="submit" class="primary" data-testid="menu-item-do">"Do it"</button>
                <button type="button" on:click=move |_| answered.run(false)>"Cancel"</button>
            </div>
        </form>
    }
}

/// Actions for the network, DNS, the ring store and zones.
#[component]
pub(crate) fn FaultPanel() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let done = Callback::new(|()| ());
    let zones = Memo::new(move |_| {
        let zones = session.read(|state| {
            let numbered = state.snapshot.zones.iter().zip(0_u16..);
            Vec::from_iter(
                numbered
                    .filter(|(zone, _)| !zone.is_empty())
                    .map(|(zone, number)| (number, zone.to_string())),
            )
        });
        zones.unwrap_or_default()
    });
    let opened = RwSignal::new(BTreeSet::new());
    let group = move |title: String, target: Target| {
        view! { <Part opened title><MenuItems target done /></Part> }
    };
    view! {
        <details class="panel lab-panel" data-testid="faults">
            <summary><h2>"Faults"</h2></summary>
            <p class="note">"For a node, link or message, click it in a picture or select it below."</p>
            {group("Network".into(), Target::Network)}
            {group("DNS server".into(), Target::Dns)}
            {group("Ring store".into(), Target::Store)}
            <For each=move || zones.get() key=Clone::clone children=move |(number, name)| {
                group(format!("Zone {name}"), Target::Zone(number))
            } />
        </details>
    }
}

/// Moves the focus to the first button.
pub(crate) fn focus_first(within: &web_sys::Element, selector: &str) {
    if let Ok(Some(found)) = within.query_selector(selector)
        && let Ok(found) = found.dyn_into::<web_sys::HtmlElement>()
    {
        let _ = found.focus();
    }
}

/// Moves the focus by this many buttons.
fn step(list: NodeRef<Div>, by: i32) {
    let Some(list) = list.get_untracked() else { return };
    let active = browser::window().and_then(|window| window.document()?.active_element());
    let buttons = list.get_elements_by_tag_name("button");
    let count = buttons.length() as i32;
    let at = (0..count).find(|place| buttons.item(*place as u32) == active);
    let next = at.map_or(0, |at| (at + by).rem_euclid(count.max(1)));
    if let Some(next) =
        buttons.item(next as u32).and_then(|next| next.dyn_into::<web_sys::HtmlElement>().ok())
    {
        let _ = next.focus();
    }
}
