//! A few words of a message, typed by hand.

use crate::{entry_id_of, read_log};

#[test]
fn a_distinctive_fragment_is_recognised_as_its_message() {
    for typed in [
        "failed to fast-join",
        "\n  “Failed to fast join…”\r\n",
        "failed to fast-join the memberlist cluster\n",
        "level=error msg=\"failed to fast-join",
        "level=error … msg=\"failed to fast-join the memberlist cluster at startup\" …",
    ] {
        assert_eq!(entry_id_of(typed).as_deref(), Some("A01"), "{typed}");
    }
    for (typed, whole) in [
        ("suspect timeout reached", "Marking a as failed, suspect timeout reached (2 peer confirmations)"),
        ("too many unhealthy instances", "too many unhealthy instances in the ring"),
        ("live replicas required", "at least 2 live replicas required, could only find 1"),
    ] {
        assert_eq!(entry_id_of(typed).unwrap(), entry_id_of(whole).unwrap(), "{typed}");
    }
}

#[test]
fn common_or_ambiguous_words_and_lines_of_a_real_log_are_not_completed() {
    for text in [
        "failed to",
        "at startup",
        "memberlist cluster",
        "level=error caller=a.go:1 msg=\"failed to fast-join\"",
        "failed to fast-join\nand more\n",
    ] {
        assert_eq!(read_log(text).totals.matched, 0, "{text}");
    }
}
