//! Tests for the inspector's sections.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::{Ring, RingConfig};
use ringside_engine::sim::{Command, EventKind, GoDuration, Scenario, Simulation, Timeline};

use super::*;
use crate::view::snapshot::observe_ring;

fn timeline_at(secs: u64) -> Timeline {
    let json = r#"{"name": "t", "until": "5m", "options": {"deployment": {"restart_backoff": "0s"}}}"#;
    let mut timeline = Timeline::new(Scenario::parse(json).unwrap()).unwrap();
    timeline.seek(at_secs(secs));
    timeline
}

fn at_secs(secs: u64) -> Instant {
    Instant::START + Duration::from_secs(secs)
}

fn kill_with_node(timeline: &mut Timeline, pod: &str) {
    timeline.apply(Command::Kill { pod: pod.into(), dark: true }).unwrap();
    let next_instant = timeline.now() + Duration::from_nanos(1);
    timeline.seek(next_instant);
}

fn ring_of_pod(simulation: &Simulation, pod: usize) -> Ring {
    let desc = simulation.pods[pod].process.as_ref().unwrap().ring_desc(RingKind::Ingester).unwrap();
    Ring::new(desc, RingConfig::default())
}

fn find_section<'a>(sections: &'a [InspectorSection], title: &str) -> &'a InspectorSection {
    sections
        .iter()
        .find(|section| section.title.starts_with(title))
        .unwrap_or_else(|| panic!("{sections:#?}"))
}

fn find_row<'a>(sections: &'a [InspectorSection], title: &str, label: &str) -> &'a InspectorRow {
    let section = find_section(sections, title);
    section.rows.iter().find(|row| row.label == label).unwrap_or_else(|| panic!("{section:#?}"))
}

fn text_rows(section: &InspectorSection) -> Vec<&str> {
    section.rows.iter().filter(|row| row.label.is_empty()).map(|row| &*row.value).collect()
}

#[test]
fn a_node_of_a_healthy_cluster_has_no_warnings() {
    let timeline = timeline_at(60);
    let simulation = timeline.simulation();
    let sections = inspect_node(simulation, 0, Some(&ring_of_pod(simulation, 0)));
    let rows = sections.iter().flat_map(|section| &section.rows);
    assert_eq!(rows.filter(|row| row.tone > RowTone::Good).collect::<Vec<_>>(), Vec::<&InspectorRow>::new());
    let row_value = |title, label| find_row(&sections, title, label).value.clone();
    assert_eq!(row_value("Pod", "/ready"), "200 ready");
    assert_eq!(row_value("Pod", "Target"), "all");
    assert_eq!(row_value("Its own instance", "State"), "ACTIVE");
    assert!(row_value("Its own instance", "Owns").ends_with("\u{202f}% if tokens were spread evenly"));
    assert_eq!(row_value("Memberlist", "Members"), "3 alive");
    assert_eq!(row_value("Memberlist", "Health score"), "0: healthy");
    let view_rows = text_rows(find_section(&sections, "Its view"));
    assert_eq!(view_rows, ["Everything it believes is correct."]);
    assert_eq!(row_value("Services", "ingester"), "Running");
    assert_eq!(row_value("Other rings", "distributor"), "ACTIVE");
}

#[test]
fn timers_are_listed_in_order_and_disappear_when_they_fire() {
    let mut timeline = timeline_at(60);
    let sections = inspect_node(timeline.simulation(), 0, None);
    let timers = find_section(&sections, "Due next");
    let text = timers.rows.iter().map(|row| &*row.value).collect::<Vec<_>>().join("; ");
    for expected in ["it gossips", "it probes the next member", "a heartbeat in the ingester ring"] {
        assert!(text.contains(expected), "{text}");
    }
    assert!(timers.rows[0].value.starts_with("it gossips, at 1:00."), "{text}");
    timeline.seek(timeline.now() + Duration::from_millis(250));
    assert!(
        !find_section(&inspect_node(timeline.simulation(), 0, None), "Due next")
            .rows
            .contains(&timers.rows[0])
    );
}

#[test]
fn a_killed_peer_shows_as_alive_then_suspect_then_dead() {
    let mut timeline = timeline_at(60);
    kill_with_node(&mut timeline, "loki-1");
    let dead_pod = inspect_node(timeline.simulation(), 1, None);
    assert_eq!(find_row(&dead_pod, "Pod", "Process").value, "down; nothing answers at its address");
    let after_kill = inspect_node(timeline.simulation(), 0, None);
    let view_rows = text_rows(find_section(&after_kill, "Its view"));
    assert_eq!(view_rows[0], "Its ring shows loki-1 as ACTIVE, but loki-1 is down.");
    assert!(
        view_rows[1].starts_with("Its memberlist has loki-1-")
            && view_rows[1].ends_with("as alive, but that process is gone.")
    );

    let suspected = (61..80).find_map(|secs| {
        timeline.seek(at_secs(secs));
        let sections = inspect_node(timeline.simulation(), 0, None);
        let rows = &find_section(&sections, "Memberlist").rows;
        rows.iter().find(|row| row.label == "Suspect").map(|row| (row.value.clone(), sections.clone()))
    });
    let (suspect, sections) = suspected.unwrap();
    assert!(suspect.contains("loki-1-") && suspect.ends_with(" unless it refutes"), "{suspect}");
    assert_eq!(find_row(&sections, "Memberlist", "Members").value, "2 alive, 1 suspect");
    let swim = timeline.simulation().pods[0].process.as_ref().unwrap().swim.as_ref().unwrap();
    let suspicion_end =
        swim.members().iter().find_map(|member| swim.suspicion_deadline(member.name)).unwrap();
    timeline.seek(suspicion_end);
    let after_suspicion = inspect_node(timeline.simulation(), 0, None);
    assert_eq!(find_row(&after_suspicion, "Memberlist", "Members").value, "2 alive, 1 dead");

    timeline.seek(at_secs(125));
    let sections = inspect_node(timeline.simulation(), 0, None);
    assert_eq!(
        text_rows(find_section(&sections, "Its view")),
        ["Its ring shows loki-1 as UNHEALTHY, but loki-1 is down."]
    );
}

#[test]
fn a_wrong_clock_a_full_disk_and_a_pause_are_shown() {
    let mut timeline = timeline_at(60);
    for command in [
        Command::Clock { pod: "loki-2".into(), step_ms: -90_000 },
        Command::Disk { pod: "loki-2".into(), full: true },
        Command::Pause { pod: "loki-2".into() },
    ] {
        timeline.apply(command).unwrap();
    }
    timeline.seek(at_secs(61));
    let sections = inspect_node(timeline.simulation(), 2, None);
    assert_eq!(find_row(&sections, "Pod", "Clock").value, "1m30s behind");
    assert!(find_row(&sections, "Pod", "Process").value.starts_with("paused; runs for "));
    assert_eq!(find_row(&sections, "Pod", "/ready").tone, RowTone::Bad);
    assert!(find_row(&sections, "Data", "Disk").value.starts_with("full"));
}

#[test]
fn inspecting_does_not_affect_the_run() {
    let mut timeline = timeline_at(20);
    let mut untouched = timeline.fork();
    for pod in 0..3 {
        inspect_node(timeline.simulation(), pod, None);
    }
    timeline.seek(at_secs(40));
    untouched.seek(at_secs(40));
    assert_eq!(timeline.simulation().fingerprint(), untouched.simulation().fingerprint());
}

/// Steps until a message that matches `predicate` is in flight. Returns its ID, its arrival time and its
/// receiver.
fn next_in_flight(timeline: &mut Timeline, predicate: impl Fn(&EventKind) -> bool) -> (u64, Instant, u32) {
    for _ in 0..100_000 {
        timeline.step();
        let mut scheduled = timeline.simulation().world.scheduler.iter();
        if let Some((arrives, event)) = scheduled.find(|(_, event)| predicate(&event.what)) {
            return (event.what.message_id().unwrap(), arrives, event.pod);
        }
    }
    panic!("no such message");
}

#[test]
fn message_contents_are_only_shown_while_in_flight() {
    let mut timeline = timeline_at(60);
    timeline.simulation_mut().world.watch_packets = true;
    kill_with_node(&mut timeline, "loki-1");
    let (id, arrives, to) = next_in_flight(&mut timeline, |event| match event {
        EventKind::Packet(arrival) => arrival.packet.head.is_some() && !arrival.packet.rumours.is_empty(),
        _ => false,
    });
    let sections = inspect_message(timeline.simulation(), id);
    let updates = text_rows(find_section(&sections, "Member updates")).join("; ");
    assert!(updates.contains("suspect: loki-1-") && updates.contains(", says loki-"), "{updates}");
    let from = find_row(&sections, "Message", "From").value.clone();
    assert_eq!(find_row(&sections, "Message", "To").value, pod_name(timeline.simulation(), to));
    assert!(find_row(&sections, "Message", "Arrives").value.starts_with("in "));
    assert!(!find_section(&sections, "When it arrives").rows.is_empty());
    let from = timeline.simulation().find_pod(&from).unwrap();
    let between = messages_between(timeline.simulation(), from, to);
    assert!(
        between.iter().any(|in_flight| (in_flight.id, in_flight.arrives) == (id, arrives)),
        "{between:?}"
    );
    timeline.seek(arrives);
    let sections = inspect_message(timeline.simulation(), id);
    assert!(find_row(&sections, "Message", "Arrived").value.starts_with("0s ago, after "));
    assert_eq!(sections.len(), 1);
}

#[test]
fn a_link_shows_both_directions() {
    let mut timeline = timeline_at(60);
    let link_state = |timeline: &Timeline, title| {
        find_row(&inspect_link(timeline.simulation(), 0, 1), title, "State").value.clone()
    };
    let titles = ["From loki-0 to loki-1", "From loki-1 to loki-0"];
    assert_eq!(titles.map(|title| link_state(&timeline, title)), ["open", "open"]);
    timeline.apply(Command::Cut { from: "loki-0".into(), to: "loki-1".into() }).unwrap();
    let slow_down = Command::Clog { from: "loki-1".into(), to: "loki-0".into(), delay: GoDuration::secs(2) };
    timeline.apply(slow_down).unwrap();
    timeline.seek(at_secs(61));
    assert_eq!(
        titles.map(|title| link_state(&timeline, title)),
        ["cut: nothing gets through", "open; 2s slower"]
    );
}

#[test]
fn the_cluster_overview_counts_processes_and_lists_faults() {
    let mut timeline = timeline_at(60);
    let sections = inspect_cluster(timeline.simulation(), &[]);
    assert_eq!(find_row(&sections, "Cluster", "Processes").value, "3 up");
    assert_eq!(text_rows(find_section(&sections, "Active faults")), ["No active faults."]);
    timeline.apply(Command::Pause { pod: "loki-2".into() }).unwrap();
    timeline.apply(Command::Dns { down: true }).unwrap();
    kill_with_node(&mut timeline, "loki-1");
    let sections = inspect_cluster(timeline.simulation(), &[]);
    assert_eq!(find_row(&sections, "Cluster", "Processes").value, "1 up, 1 paused, 1 down");
    let faults = text_rows(find_section(&sections, "Active faults"));
    assert_eq!(faults, ["loki-1 is down.", "loki-2 is paused.", "DNS is down."]);
}

#[test]
fn a_heartbeat_in_flight_shows_its_instance_and_whether_it_is_new() {
    let mut timeline = timeline_at(60);
    let (id, ..) = next_in_flight(&mut timeline, |event| match event {
        EventKind::Packet(arrival) => arrival.packet.batch.is_some(),
        _ => false,
    });
    let sections = inspect_message(timeline.simulation(), id);
    let rows = &find_section(&sections, "Ring updates").rows;
    assert!(rows[0].value.contains(" of them new to loki-"), "{rows:?}");
    let has_row_with = |text: &str| rows.iter().any(|row| row.value.contains(text));
    assert!(has_row_with(" ACTIVE, heartbeat 00:01:0"), "{rows:?}");
    assert!(rows.iter().any(|row| row.value.ends_with("; new") && row.tone == RowTone::Good), "{rows:?}");
}

#[test]
fn a_push_pull_request_and_its_response_are_described() {
    let mut timeline = timeline_at(60);
    let (request_id, ..) = next_in_flight(&mut timeline, |event| matches!(event, EventKind::StreamIn(_)));
    let sections = inspect_message(timeline.simulation(), request_id);
    assert_eq!(find_row(&sections, "Message", "Kind").value, "push/pull: request for a full state exchange");
    assert_eq!(find_row(&sections, "Members", "Members the sender knows").value, "3 alive");
    assert!(find_section(&sections, "Ring updates").rows.len() > 3);
    let (response_id, ..) = next_in_flight(&mut timeline, |event| matches!(event, EventKind::StreamBack(_)));
    let sections = inspect_message(timeline.simulation(), response_id);
    assert_eq!(find_row(&sections, "Message", "Kind").value, "push/pull: response of a full state exchange");
}

#[test]
fn the_summary_of_a_dead_pod_follows_the_ring_and_memberlist() {
    let mut timeline = timeline_at(60);
    let summary_rows = |timeline: &Timeline| {
        let simulation = timeline.simulation();
        let mut ring = None;
        let now = observe_ring(simulation, Some(0), &mut ring);
        let section = summary_section(simulation, 1, ring.as_ref().map(|ring| (ring, now)));
        section.rows.into_iter().map(|row| (row.label, row.value, row.tone)).collect::<Vec<_>>()
    };
    let value_and_tone = |rows: &[(Cow<'static, str>, String, RowTone)], label: &str| {
        let (_, value, tone) = rows.iter().find(|(name, ..)| name == label).unwrap();
        (value.clone(), *tone)
    };
    let healthy = summary_rows(&timeline);
    assert_eq!(value_and_tone(&healthy, "the ring says"), ("ACTIVE".into(), RowTone::Plain));
    assert_eq!(value_and_tone(&healthy, "memberlist says"), ("alive".into(), RowTone::Plain));
    kill_with_node(&mut timeline, "loki-1");
    timeline.seek(at_secs(90));
    let after_kill = summary_rows(&timeline);
    let (text, tone) = value_and_tone(&after_kill, "the ring says");
    assert!(text.starts_with("ACTIVE, UNHEALTHY in ") && tone == RowTone::Warn, "{text}");
    assert_eq!(value_and_tone(&after_kill, "memberlist says"), ("suspect".into(), RowTone::Warn));
    timeline.seek(at_secs(100));
    assert_eq!(value_and_tone(&summary_rows(&timeline), "memberlist says"), ("dead".into(), RowTone::Bad));
    timeline.seek(at_secs(150));
    assert_eq!(value_and_tone(&summary_rows(&timeline), "the ring says"), ("UNHEALTHY".into(), RowTone::Bad));
}
