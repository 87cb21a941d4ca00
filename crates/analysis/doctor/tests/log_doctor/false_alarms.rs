//! Logs that look worse, or better, than they are.

use ringside_finding::Urgency;

use crate::{analyze_log, assert_report, assert_wording, entry_id_of, incidents_with_id, only_incident};

const OWN_ENTRY: &str = r#"level=warn ts=2026-03-02T08:00:05Z msg="POST /loki/api/v1/push (500) 1ms Response: \"at least 1 live replicas required, could only find 0 - unhealthy instances: 127.0.0.1:9095\\n\"""#;

#[test]
fn an_unhealthy_own_entry_may_be_a_stop() {
    assert_report(&analyze_log(OWN_ENTRY), Urgency::Look, "stalled", &[]);
    assert_wording("stop-or-stall", &analyze_log(OWN_ENTRY));
}

#[test]
fn a_stop_is_no_stall() {
    for stop in [
        "level=info ts=2026-03-02T08:00:04Z msg=\"=== received SIGINT/SIGTERM ===\"\n",
        "level=info ts=2026-03-02T08:00:04Z msg=\"changing instance state from\" old_state=ACTIVE new_state=LEAVING\n",
        "Mar 02 08:00:04 a systemd[1]: Stopping loki.service...\nMar 02 08:00:05 a loki[7]: ",
    ] {
        assert_report(&analyze_log(&[stop, OWN_ENTRY].concat()), Urgency::Look, "stopped", &[]);
    }
}

#[test]
fn the_retries_of_a_client_are_over_once_its_log_goes_on_without_them() {
    let retries = "ts=2026-03-02T08:00:00Z level=warn msg=\"error sending batch, will retry\" error=\"502\"\n\
                   ts=2026-03-02T08:01:00Z level=warn msg=\"error sending batch, will retry\" error=\"empty ring\"\n";
    assert_eq!(analyze_log(retries).verdict, Urgency::Wait);
    let report = analyze_log(&format!("{retries}ts=2026-03-02T11:00:00Z level=info msg=tailing\n"));
    let verdicts: Vec<_> =
        incidents_with_id(&report, "H71").iter().map(|incident| incident.verdict).collect();
    assert_eq!(verdicts, [Urgency::Harmless]);
}

#[test]
fn the_uptime_of_a_unit_shows_that_a_line_at_its_start_is_over() {
    for (clock, zone, age, verdict) in [
        ("08:00:00", "UTC", "2 days", Urgency::Harmless),
        ("03:00:00", "EST", "1h 5min", Urgency::Harmless),
        ("09:00:00", "CET", "4s", Urgency::Wait),
    ] {
        let status = format!(
            "   Active: active (running) since Mon 2026-03-02 {clock} {zone}; {age} ago\n\n\
             Mar 02 {clock} a loki[7]: level=error ts=2026-03-02T08:00:00.5Z msg=\"error getting ingester clients\" err=\"empty ring\"\n"
        );
        assert_eq!(only_incident(&analyze_log(&status), "G07").verdict, verdict, "{status}");
    }
}

#[test]
fn a_missing_address_is_blamed_on_the_boot_only_if_the_network_came_later() {
    let exit = "Mar 02 08:00:01 a loki[7]: level=error ts=2026-03-02T08:00:01Z msg=\"error running loki\" err=\"no useable address found for interfaces [eth0]\"\n";
    let online = "Mar 02 08:00:01 a systemd[1]: Reached target Network is Online.\n";
    assert!(analyze_log(&[exit, online].concat()).fix().contains("After=network-online.target"));
    assert!(analyze_log(&[online, exit].concat()).fix().contains("instance_interface_names"));
}

#[test]
fn network_errors_are_known_in_the_words_of_windows() {
    for error in [
        "No connection could be made because the target machine actively refused it.",
        "A socket operation was attempted to an unreachable host.",
    ] {
        let line = format!(
            "level=error msg=a err=\"code = Unavailable desc = dial tcp 10.0.0.2:9095: connectex: {error}\""
        );
        assert_eq!(entry_id_of(&line).as_deref(), Some("G36"), "{line}");
    }
}

#[test]
fn lines_are_read_inside_strings() {
    let later = OWN_ENTRY.replace(":05Z", ":06Z");
    let lines = [OWN_ENTRY, &later];
    for text in [
        format!("{lines:?}"),
        format!("Output:\n{lines:#?}"),
        format!("stdout_lines: {lines:?}"),
        format!("stdout: {:?}", lines.join("\n")),
        format!("['{}']", lines.join("', '").replace('\\', "\\\\")),
    ] {
        let totals = analyze_log(&text).totals;
        assert_eq!((totals.matched, totals.unknown), (2, 0), "{text}");
    }
}
