//! Tests that a fragment of a log message, such as a user types by hand, is matched to its catalogue entry.

use crate::{analyze_log, entry_id_of};

#[test]
fn a_distinctive_fragment_is_recognised_as_its_message() {
    for fragment in [
        "failed to fast-join",
        "\n  “Failed to fast join…”\r\n",
        "failed to fast-join the memberlist cluster\n",
        "level=error msg=\"failed to fast-join",
        "Hello,\nfailed to fast-join\nand more\n",
        "My pods say \"failed to fast-join\" at times",
        "We see failed to fast-join the memberlist cluster on every pod",
        "level=error caller=a.go:1 msg=\"failed to fast-join the…\"",
        "level=error … msg=\"failed to fast-join the memberlist cluster at startup\" …",
    ] {
        assert_eq!(entry_id_of(fragment).as_deref(), Some("A01"), "{fragment}");
    }
    for (fragment, full_message) in [
        ("suspect timeout reached", "Marking a as failed, suspect timeout reached (2 peer confirmations)"),
        ("failed to resolve gossip.loki.svc", "failed to resolve a: lookup a"),
        ("Marking loki-2 as failed", "Marking a as failed, suspect timeout reached (2 peer confirmations)"),
        ("too many unhealthy instances", "too many unhealthy instances in the ring"),
        ("live replicas required", "at least 2 live replicas required, could only find 1"),
    ] {
        assert_eq!(entry_id_of(fragment).unwrap(), entry_id_of(full_message).unwrap(), "{fragment}");
    }
}

#[test]
fn ambiguous_fragments_and_real_log_lines_are_not_matched_as_fragments() {
    for text in [
        "failed to",
        "at startup",
        "memberlist cluster",
        "level=error caller=a.go:1 msg=\"failed to fast-join\"",
        "our memberlist cluster has three pods",
    ] {
        assert_eq!(analyze_log(text).totals.matched, 0, "{text}");
    }
}
