//! Tests for the context menus and their prompts.

use std::collections::BTreeSet;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Scenario, Timeline};
use ringside_testing::snapshots::assert_snapshots;

use super::*;

fn healthy_timeline() -> Timeline {
    let json = r#"{"name": "t", "until": "5m", "options": {"groups": [{"zones": ["a", "b", "c"]}]}}"#;
    let mut timeline = Timeline::new(Scenario::parse(json).unwrap()).unwrap();
    timeline.seek(Instant::START + std::time::Duration::from_secs(40));
    timeline
}

fn pod_menu(timeline: &Timeline, pod: u32) -> Vec<MenuItem> {
    menu_for(MenuTarget::Node(pod), Some(0), timeline.simulation())
}

fn find_item(items: &[MenuItem], key: char) -> MenuItem {
    items.iter().find(|item| item.key == key).unwrap().clone()
}

fn item_commands(item: &MenuItem) -> Vec<Command> {
    match &item.act {
        MenuAction::Do(commands) => commands.clone(),
        MenuAction::Follow(_) => Vec::new(),
        MenuAction::Ask(prompt) => vec![prompt.parse_answer(prompt.default_answer()).unwrap()],
    }
}

fn run_item(item: &MenuItem, timeline: &mut Timeline) {
    assert_eq!(item.disabled_reason, None, "{}", item.label);
    item_commands(item).into_iter().for_each(|command| timeline.apply(command).unwrap());
    let next_instant = timeline.now() + std::time::Duration::from_nanos(1);
    timeline.seek(next_instant);
}

fn sample_targets() -> Vec<MenuTarget> {
    let links = [MenuTarget::Link { from: 0, to: 1 }, MenuTarget::Link { from: 2, to: 0 }];
    let others =
        [MenuTarget::Zone(1), MenuTarget::Zone(3), MenuTarget::Dns, MenuTarget::Store, MenuTarget::Network];
    (0..3).map(MenuTarget::Node).chain(links).chain(others).collect()
}

#[test]
fn menu_texts_match_their_snapshots() {
    let mut faulty = healthy_timeline();
    run_item(&find_item(&pod_menu(&faulty, 1), 'k'), &mut faulty);
    run_item(&find_item(&pod_menu(&faulty, 2), 'p'), &mut faulty);
    for (target, key) in [(MenuTarget::Link { from: 0, to: 1 }, 'x'), (MenuTarget::Dns, 'd')] {
        let items = menu_for(target, None, faulty.simulation());
        let item = items.iter().find(|item| item.key == key).unwrap_or(&items[0]).clone();
        run_item(&item, &mut faulty);
    }
    let (healthy, mut cases) = (healthy_timeline(), Vec::new());
    for target in sample_targets() {
        let mut snapshot = String::new();
        for (condition, timeline) in [("healthy", &healthy), ("with faults", &faulty)] {
            snapshot += &format!("{target:?}, {condition}\n");
            for item in menu_for(target, Some(0), timeline.simulation()) {
                let reason =
                    item.disabled_reason.map_or(String::new(), |reason| format!(" (disabled: {reason})"));
                let prompt_text = match &item.act {
                    MenuAction::Ask(prompt) => format!(" {}", prompt.text()),
                    MenuAction::Do(_) | MenuAction::Follow(_) => String::new(),
                };
                snapshot += &format!("  {}: {}{prompt_text}{reason}\n", item.label, item.about);
            }
        }
        cases.push((format!("{target:?}"), snapshot));
    }
    assert_snapshots("simulator/menus", cases);
}

#[test]
fn every_enabled_action_works_and_shortcuts_are_unique() {
    for target in sample_targets() {
        let timeline = healthy_timeline();
        let items = menu_for(target, None, timeline.simulation());
        assert!(!items.is_empty());
        let keys: Vec<_> = items.iter().map(|item| item.key).collect();
        assert_eq!(keys.iter().collect::<BTreeSet<_>>().len(), keys.len(), "{target:?}: {keys:?}");
        for item in &items {
            let word_count = item.label.split([' ', '\u{a0}']).count();
            assert!(word_count <= 3 && item.label.len() <= 20, "{:?} is too long for a label", item.label);
            assert!(item.about.ends_with('.'), "{:?}", item.about);
        }
        for item in items.iter().filter(|item| item.disabled_reason.is_none()) {
            run_item(item, &mut timeline.fork());
        }
    }
}

#[test]
fn disabled_items_give_a_reason() {
    let mut timeline = healthy_timeline();
    let disabled_reason = |timeline: &Timeline, key| find_item(&pod_menu(timeline, 1), key).disabled_reason;
    assert_eq!(disabled_reason(&timeline, 's').unwrap(), "loki-1 is running");
    run_item(&find_item(&pod_menu(&timeline, 1), 'p'), &mut timeline);
    assert_eq!(disabled_reason(&timeline, 'q').unwrap(), "loki-1 is paused");
    run_item(&find_item(&pod_menu(&timeline, 1), 'k'), &mut timeline);
    for key in ['k', 'g', 't', 'r', 'p', 'h', 'u', 'q'] {
        assert_eq!(disabled_reason(&timeline, key).unwrap(), "loki-1 is down", "{key}");
    }
    assert_eq!((disabled_reason(&timeline, 's'), disabled_reason(&timeline, 'f')), (None, None));
    assert_eq!(
        common_disabled_reason(&pod_menu(&timeline, 1)),
        Some("loki-1 is down"),
        "disabled items share one reason"
    );
    let store = menu_for(MenuTarget::Store, None, timeline.simulation());
    assert!(store[0].disabled_reason.as_deref().is_some_and(|reason| reason.contains("memberlist")));
}

#[test]
fn restart_starts_a_new_process_immediately() {
    let mut timeline = healthy_timeline();
    let epoch_before = timeline.simulation().pods[1].epoch;
    run_item(&find_item(&pod_menu(&timeline, 1), 'r'), &mut timeline);
    let pod = &timeline.simulation().pods[1];
    assert!(pod.is_up() && pod.epoch == epoch_before + 1);
}

#[test]
fn each_fault_offers_its_reverse_action() {
    let mut timeline = healthy_timeline();
    let pause = find_item(&pod_menu(&timeline, 1), 'p');
    run_item(&pause, &mut timeline);
    let resume = find_item(&pod_menu(&timeline, 1), 'p');
    assert!(pause.danger && !resume.danger && pause.label == "Pause", "{resume:?}");
    run_item(&resume, &mut timeline);
    assert!(!timeline.simulation().pods[1].paused);
    let cut_item = |timeline: &Timeline| {
        find_item(&menu_for(MenuTarget::Link { from: 0, to: 1 }, None, timeline.simulation()), 'x')
    };
    run_item(&cut_item(&timeline), &mut timeline);
    assert!(cut_item(&timeline).disabled_reason.is_some());
    let network_menu = menu_for(MenuTarget::Network, None, timeline.simulation());
    run_item(&find_item(&network_menu, 'm'), &mut timeline);
    assert_eq!(cut_item(&timeline).disabled_reason, None);
    let dns_toggle = |timeline: &Timeline| menu_for(MenuTarget::Dns, None, timeline.simulation())[0].clone();
    run_item(&dns_toggle(&timeline), &mut timeline);
    assert!(!dns_toggle(&timeline).danger, "it is down, so it can be brought back");
}

#[test]
fn forget_uses_the_observers_endpoint_and_warns_that_a_running_pod_registers_again() {
    let mut timeline = healthy_timeline();
    let item = find_item(&menu_for(MenuTarget::Node(1), Some(2), timeline.simulation()), 'f');
    assert!(item.about.contains(" loki-2.") && item.about.ends_with(" 5s."), "{}", item.about);
    run_item(&find_item(&pod_menu(&timeline, 2), 'k'), &mut timeline);
    let item = find_item(&menu_for(MenuTarget::Node(1), Some(2), timeline.simulation()), 'f');
    assert_eq!(item.disabled_reason.as_deref(), Some("loki-2 is down"));
    let item = find_item(&menu_for(MenuTarget::Node(2), None, timeline.simulation()), 'f');
    assert!(item.about.ends_with(" loki-0."), "{}", item.about);
}

#[test]
fn a_message_can_only_be_dropped_or_delayed_in_flight() {
    let mut timeline = healthy_timeline();
    let first_in_flight = |timeline: &Timeline| {
        timeline
            .simulation()
            .world
            .scheduler
            .iter()
            .find_map(|(at, event)| Some((at, event.what.message_id()?)))
    };
    let (original_arrival, message) = loop {
        match first_in_flight(&timeline) {
            Some(found) => break found,
            None => timeline.step(),
        }
    };
    let items = |timeline: &Timeline| menu_for(MenuTarget::Message(message), None, timeline.simulation());
    let arrival_time = |timeline: &Timeline| {
        let mut scheduled = timeline.simulation().world.scheduler.iter();
        scheduled.find(|(_, event)| event.what.message_id() == Some(message)).map(|(at, _)| at)
    };
    let mut delayed = timeline.fork();
    run_item(&find_item(&items(&delayed), '1'), &mut delayed);
    assert_eq!(arrival_time(&delayed), Some(original_arrival + std::time::Duration::from_secs(1)));
    run_item(&find_item(&items(&timeline), 'x'), &mut timeline);
    assert_eq!(arrival_time(&timeline), None);
    for item in items(&timeline) {
        assert!(item.disabled_reason.is_some(), "{}", item.label);
    }
}

#[test]
fn a_link_is_healed_both_ways() {
    let mut timeline = healthy_timeline();
    let link_menu =
        |timeline: &Timeline| menu_for(MenuTarget::Link { from: 0, to: 1 }, None, timeline.simulation());
    assert!(find_item(&link_menu(&timeline), 'm').disabled_reason.is_some());
    for key in ['x', 'd', 'l'] {
        run_item(&find_item(&link_menu(&timeline), key), &mut timeline);
        run_item(&find_item(&link_menu(&timeline), 'm'), &mut timeline);
        assert!(timeline.simulation().world.network.is_healthy(), "{key}");
    }
}

#[test]
fn an_invalid_answer_explains_the_expected_format() {
    let clock = MenuPrompt::Clock { pod: "loki-1".into() };
    assert_eq!(clock.parse_answer("-1m30s"), Ok(Command::Clock { pod: "loki-1".into(), step_ms: -90_000 }));
    assert!(clock.parse_answer("soon").unwrap_err().ends_with("; write it like 1m30s or 500ms"));
    assert!(MenuPrompt::Push { pod: "loki-1".into() }.parse_answer("app=").is_err());
    let parse_loss = |text| MenuPrompt::NetworkLoss.parse_answer(text).map_err(|_| text);
    for (text, millionths) in [("5 %", 50_000), ("0.1%", 1_000), ("100", 1_000_000), ("0 %", 0)] {
        assert_eq!(parse_loss(text), Ok(Command::Loss { millionths }));
    }
    for text in ["", "%", "101 %", "-1", "1e2", "0.00001 %", "five"] {
        assert_eq!(parse_loss(text), Err(text));
    }
}
