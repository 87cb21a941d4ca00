use std::collections::BTreeSet;

use super::*;
use crate::base::kept::assert_kept;
use crate::base::time::Instant;
use crate::sim::{Scenario, Timeline};

fn timeline() -> Timeline {
    let json = r#"{"name": "t", "until": "5m", "options": {"groups": [{"zones": ["a", "b", "c"]}]}}"#;
    let mut timeline = Timeline::new(Scenario::parse(json).unwrap()).unwrap();
    timeline.seek(Instant::START + std::time::Duration::from_secs(40));
    timeline
}

fn node(timeline: &Timeline, pod: u32) -> Vec<MenuItem> {
    menu_for(Target::Node(pod), Some(0), timeline.present())
}

fn find(items: &[MenuItem], key: char) -> MenuItem {
    items.iter().find(|item| item.key == key).unwrap().clone()
}

fn commands(item: &MenuItem) -> Vec<Command> {
    match &item.act {
        Act::Do(commands) => commands.clone(),
        Act::Follow(_) => Vec::new(),
        Act::Ask(question) => vec![question.answer(question.proposal()).unwrap()],
    }
}

fn act(item: &MenuItem, timeline: &mut Timeline) {
    assert_eq!(item.disabled_reason, None, "{}", item.label);
    commands(item).into_iter().for_each(|command| timeline.apply(command).unwrap());
    let soon = timeline.now() + std::time::Duration::from_nanos(1);
    timeline.seek(soon);
}

fn targets() -> Vec<Target> {
    let links = [Target::Link { from: 0, to: 1 }, Target::Link { from: 2, to: 0 }];
    let others = [Target::Zone(1), Target::Zone(3), Target::Dns, Target::Store, Target::Network];
    (0..3).map(Target::Node).chain(links).chain(others).collect()
}

#[test]
fn of_menus_the_same_is_said_as_before() {
    let mut ill = timeline();
    act(&find(&node(&ill, 1), 'k'), &mut ill);
    act(&find(&node(&ill, 2), 'p'), &mut ill);
    for (target, key) in [(Target::Link { from: 0, to: 1 }, 'x'), (Target::Dns, 'd')] {
        let items = menu_for(target, None, ill.present());
        let item = items.iter().find(|item| item.key == key).unwrap_or(&items[0]).clone();
        act(&item, &mut ill);
    }
    let mut told = String::new();
    for (state, timeline) in [("healthy", &timeline()), ("with faults", &ill)] {
        for target in targets() {
            told += &format!("{target:?}, {state}\n");
            for item in menu_for(target, Some(0), timeline.present()) {
                let reason =
                    item.disabled_reason.map_or(String::new(), |reason| format!(" (disabled: {reason})"));
                let asks = match &item.act {
                    Act::Ask(question) => format!(" {}", question.prompt()),
                    Act::Do(_) | Act::Follow(_) => String::new(),
                };
                told += &format!("  {}: {}{asks}{reason}\n", item.label, item.about);
            }
        }
    }
    assert_kept(&told, "said/menus", "RINGSIDE_WRITE_SAID", "same_is_said");
}

#[test]
fn every_offered_action_works_and_no_key_does_two_things() {
    for target in targets() {
        let timeline = timeline();
        let items = menu_for(target, None, timeline.present());
        assert!(!items.is_empty());
        let keys = Vec::from_iter(items.iter().map(|item| item.key));
        assert_eq!(BTreeSet::from_iter(&keys).len(), keys.len(), "{target:?}: {keys:?}");
        for item in &items {
            let words = item.label.split([' ', '\u{a0}']).count();
            assert!(words <= 3 && item.label.len() <= 20, "{:?} is no label", item.label);
            assert!(item.about.ends_with('.'), "{:?}", item.about);
        }
        for item in items.iter().filter(|item| item.disabled_reason.is_none()) {
            act(item, &mut timeline.fork());
        }
    }
}

#[test]
fn what_makes_no_sense_says_why() {
    let mut timeline = timeline();
    let disabled_reason = |timeline: &Timeline, key| find(&node(timeline, 1), key).disabled_reason;
    assert_eq!(disabled_reason(&timeline, 's').unwrap(), "loki-1 is running");
    act(&find(&node(&timeline, 1), 'p'), &mut timeline);
    assert_eq!(disabled_reason(&timeline, 'q').unwrap(), "loki-1 is paused");
    act(&find(&node(&timeline, 1), 'k'), &mut timeline);
    for key in ['k', 'g', 't', 'r', 'p', 'h', 'u', 'q'] {
        assert_eq!(disabled_reason(&timeline, key).unwrap(), "loki-1 is down", "{key}");
    }
    assert_eq!((disabled_reason(&timeline, 's'), disabled_reason(&timeline, 'f')), (None, None));
    assert_eq!(why_not(&node(&timeline, 1)), Some("loki-1 is down"), "one reason stands for all");
    let store = menu_for(Target::Store, None, timeline.present());
    assert!(store[0].disabled_reason.as_deref().is_some_and(|why| why.contains("memberlist")));
}

#[test]
fn a_restart_is_a_new_process_at_once() {
    let mut timeline = timeline();
    let before = timeline.present().pods[1].epoch;
    act(&find(&node(&timeline, 1), 'r'), &mut timeline);
    let pod = &timeline.present().pods[1];
    assert!(pod.is_up() && pod.epoch == before + 1);
}

#[test]
fn what_was_done_is_offered_to_be_undone() {
    let mut timeline = timeline();
    let pause = find(&node(&timeline, 1), 'p');
    act(&pause, &mut timeline);
    let go_on = find(&node(&timeline, 1), 'p');
    assert!(pause.danger && !go_on.danger && pause.label == "Pause", "{go_on:?}");
    act(&go_on, &mut timeline);
    assert!(!timeline.present().pods[1].paused);
    let cut =
        |timeline: &Timeline| find(&menu_for(Target::Link { from: 0, to: 1 }, None, timeline.present()), 'x');
    act(&cut(&timeline), &mut timeline);
    assert!(cut(&timeline).disabled_reason.is_some());
    let network = menu_for(Target::Network, None, timeline.present());
    act(&find(&network, 'm'), &mut timeline);
    assert_eq!(cut(&timeline).disabled_reason, None);
    let dns = |timeline: &Timeline| menu_for(Target::Dns, None, timeline.present())[0].clone();
    act(&dns(&timeline), &mut timeline);
    assert!(!dns(&timeline).danger, "it is down, so it can be brought back");
}

#[test]
fn forgetting_a_running_pod_warns_that_it_returns_and_uses_the_observers_page() {
    let mut timeline = timeline();
    let item = find(&menu_for(Target::Node(1), Some(2), timeline.present()), 'f');
    assert!(item.about.contains(" loki-2.") && item.about.ends_with(" 5s."), "{}", item.about);
    act(&find(&node(&timeline, 2), 'k'), &mut timeline);
    let item = find(&menu_for(Target::Node(1), Some(2), timeline.present()), 'f');
    assert_eq!(item.disabled_reason.as_deref(), Some("loki-2 is down"));
    let item = find(&menu_for(Target::Node(2), None, timeline.present()), 'f');
    assert!(item.about.ends_with(" loki-0."), "{}", item.about);
}

#[test]
fn a_message_can_only_be_dropped_or_delayed_in_flight() {
    let mut timeline = timeline();
    let under_way = |timeline: &Timeline| {
        timeline.present().world.scheduler.iter().find_map(|(at, event)| Some((at, event.what.message()?)))
    };
    let (arrives, message) = loop {
        match under_way(&timeline) {
            Some(found) => break found,
            None => timeline.step(),
        }
    };
    let items = |timeline: &Timeline| menu_for(Target::Message(message), None, timeline.present());
    let arrival = |timeline: &Timeline| {
        let mut planned = timeline.present().world.scheduler.iter();
        planned.find(|(_, event)| event.what.message() == Some(message)).map(|(at, _)| at)
    };
    let mut late = timeline.fork();
    act(&find(&items(&late), '1'), &mut late);
    assert_eq!(arrival(&late), Some(arrives + std::time::Duration::from_secs(1)));
    act(&find(&items(&timeline), 'x'), &mut timeline);
    assert_eq!(arrival(&timeline), None);
    for item in items(&timeline) {
        assert!(item.disabled_reason.is_some(), "{}", item.label);
    }
}

#[test]
fn a_link_is_healed_both_ways() {
    let mut timeline = timeline();
    let link = |timeline: &Timeline| menu_for(Target::Link { from: 0, to: 1 }, None, timeline.present());
    assert!(find(&link(&timeline), 'm').disabled_reason.is_some());
    for key in ['x', 'd', 'l'] {
        act(&find(&link(&timeline), key), &mut timeline);
        act(&find(&link(&timeline), 'm'), &mut timeline);
        assert!(timeline.present().world.network.is_healthy(), "{key}");
    }
}

#[test]
fn an_answer_that_makes_no_command_says_how_to_write_it() {
    let clock = Question::Clock { pod: "loki-1".into() };
    assert_eq!(clock.answer("-1m30s"), Ok(Command::Clock { pod: "loki-1".into(), step_ms: -90_000 }));
    assert!(clock.answer("soon").unwrap_err().ends_with("; write it like 1m30s or 500ms"));
    assert!(Question::Push { pod: "loki-1".into() }.answer("app=").is_err());
    let share = |text| Question::NetworkLoss.answer(text).map_err(|_| text);
    for (text, millionths) in [("5 %", 50_000), ("0.1%", 1_000), ("100", 1_000_000), ("0 %", 0)] {
        assert_eq!(share(text), Ok(Command::Loss { millionths }));
    }
    for text in ["", "%", "101 %", "-1", "1e2", "0.00001 %", "five"] {
        assert_eq!(share(text), Err(text));
    }
}

#[test]
fn a_running_pod_is_usually_stopped_a_paused_one_resumed_and_a_dead_one_started() {
    let mut timeline = timeline();
    let labels = |timeline: &Timeline| {
        let items = node(timeline, 1);
        Vec::from_iter(usual(&items).into_iter().map(|place| items[place].label.clone()))
    };
    assert_eq!(labels(&timeline), ["Kill", "Shut down"]);
    act(&find(&node(&timeline, 1), 'p'), &mut timeline);
    assert_eq!(labels(&timeline), ["Resume", "Kill"]);
    act(&find(&node(&timeline, 1), 'k'), &mut timeline);
    assert_eq!(labels(&timeline), ["Start", "Forget its entry"]);
}
