use super::*;
use crate::endpoints::ring;
use crate::watch::SourceKind;

const START: i64 = 1_000_000;

/// Polls every 5 seconds. Each answer is `!` for a failure, or has a letter for each entry: a capital if its
/// heartbeats have stopped at the start. After `+`, the pod's clock is 3 minutes ahead, and after `~` it has just
/// started. After `=`, its copy hasn't changed since the start.
fn watch(answers: &str) -> Source {
    let mut source = Source::new("gateway", "http://gateway/ring", SourceKind::Polled);
    for (at, answer) in (START..).step_by(5).zip(answers.split(' ')) {
        if answer == "!" {
            source.history.record_failure(WallTime::from_unix_secs(at), "502");
            continue;
        }
        let now = if answer.starts_with('+') { at + 180 } else { at };
        let registered = if answer.starts_with('~') { at } else { 1000 };
        let entries = answer.trim_start_matches(['+', '~', '=']).chars().map(|letter| {
            let heartbeat = if letter.is_uppercase() { START - 60 } else if answer.starts_with('=') { START } else { now };
            let id = letter.to_ascii_lowercase();
            format!(r#"{{"id":"{id}","state":"ACTIVE","timestamp":{heartbeat},"registered_timestamp":{registered}}}"#)
        });
        let text = format!(r#"{{"shards":[{}],"now":{now}}}"#, entries.collect::<Vec<_>>().join(","));
        source.history.record(WallTime::from_unix_secs(at), &ring::parse(&text).unwrap(), Duration::MAX);
    }
    source
}

fn at_end<T>(answers: &str, read: impl Fn(&Answers<'_>) -> T) -> T {
    let source = watch(answers);
    read(&Answers::at(&source, source.history.last_poll_at().unwrap()).unwrap())
}

fn sides(answers: &str) -> String {
    at_end(answers, |it| it.copies.iter().map(|copy| copy.members.concat()).collect::<Vec<_>>().join("|"))
}

#[test]
fn answers_that_alternate_are_separate_copies() {
    for (answers, expected) in [
        ("ab c ab", "ab|c"),
        ("c ab c", "ab|c"),
        ("abC ABc abC ABc", "ab|c"),
        ("abc ABc abc ABc", "ab|c"),
        ("abC ABc abC abC", "ab|c"),
        ("abc ABC abc", "abc|"),
        ("abc abc abc =abc =abc =abc =abc abc", "abc|"),
        ("abc ~ abc ~ ~ abc ~", "abc|"),
        ("a b c a b c", "a|b|c"),
        ("abc ABC abc abc ABC", "abc|"),
    ] {
        assert_eq!(sides(answers), expected, "{answers}");
    }
}

#[test]
fn what_one_ring_can_go_through_is_one_copy() {
    for answers in [
        "abc ab abc ac abc bc abc",
        "abc ABc abc abc",
        "abc ! ABC abc",
        "abc ! ~ abc abc ! ~ abc",
        "abc abc ~c abc",
        "abC abC abc",
    ] {
        assert_eq!(sides(answers), "abc", "{answers}");
    }
}

#[test]
fn copies_that_have_merged_are_one_at_once() {
    assert_eq!(sides("ab c ab c ab abc"), "abc");
    assert_eq!(sides("abC ABc abC ABc abc"), "abc");
}

#[test]
fn an_odd_answer_only_replaces_the_majority_once_no_other_comes() {
    assert_eq!(sides("abc c c c"), "abc");
    assert_eq!(sides("abc c c c c c c c"), "c");
}

#[test]
fn one_answer_of_a_pod_that_is_cut_off_lends_the_majority_no_heartbeat() {
    assert_eq!(at_end("abC ABc abC", |it| it.majority_frame().heartbeat(2)), START - 60);
}

#[test]
fn a_copy_with_another_clock_has_its_offset() {
    let offsets =
        at_end("abC +ABc abC", |it| it.copies.iter().map(|it| it.clock_offset_secs).collect::<Vec<_>>());

    assert_eq!(offsets, [0, 180]);
}

#[test]
fn failures_between_good_answers_are_those_of_one_pod() {
    let judge = |answers| at_end(answers, |it| (it.may_hide_other_pods(), it.has_silent_pod(None)));

    assert_eq!(judge("abc abc !"), (true, false));
    assert_eq!(judge("abc ! abc"), (true, false));
    assert_eq!(judge("abc ! abc ! ! ! !"), (true, true));
    assert_eq!(judge("abc ! ! ! !"), (false, false));
    assert_eq!(judge("abc ! ! ! ! abc"), (true, false));
    assert_eq!(judge("a a !"), (false, false));
}

#[test]
fn heartbeats_only_advance_if_all_of_them_do() {
    let advances = ["abc", "abc abc", "abC abC", "abC ABc abC"]
        .map(|it| at_end(it, |answers| answers.do_heartbeats_advance()));

    assert_eq!(advances, [false, true, false, false]);
}

#[test]
fn an_address_leads_to_several_processes_once_its_answers_show_that() {
    let kinds = ["abc abc", "abc ! ! abc", "abc ! abc !", "ab c ab"].map(|it| at_end(it, |it| it.address));

    assert_eq!(
        kinds,
        [AddressKind::Unknown, AddressKind::Unknown, AddressKind::Several, AddressKind::Several]
    );
}

#[test]
fn an_address_is_one_process_by_its_path_or_while_its_metrics_agree() {
    let kind = |address: &str, start_times: &[f64]| {
        let at = WallTime::from_unix_secs(START);
        let mut source =
            Source { address: crate::access::masked::MaskedAddress::new(address), ..watch("abc") };
        for time in start_times {
            source.history.record_metrics(at, &format!("process_start_time_seconds {time}"), Duration::ZERO);
        }
        Answers::at(&source, at).unwrap().address
    };

    assert_eq!(kind("/relay/gateway/ring", &[]), AddressKind::Unknown);
    assert_eq!(kind("/api/v1/namespaces/loki/pods/read:3100/proxy/ring", &[]), AddressKind::OneProcess);
    assert_eq!(kind("/ring", &[7.5, 7.5]), AddressKind::OneProcess);
    assert_eq!(kind("/ring", &[7.5, 7.25]), AddressKind::Several);
}

#[test]
fn a_slow_heartbeat_does_not_hide_a_separate_ring_from_quick_polls() {
    let entry = |id, age| {
        format!(r#"{{"id":"{id}","state":"ACTIVE","timestamp":{},"registered_timestamp":1000}}"#, START - age)
    };
    let rings = [[entry("a", 1), entry("b", 5)].join(","), entry("c", 29)];
    let mut source = Source::new("gateway", "http://gateway/ring", SourceKind::Polled);
    for (ring, nanos) in rings.iter().cycle().zip(0..6) {
        let page = ring::parse(&format!(r#"{{"shards":[{ring}],"now":{START}}}"#)).unwrap();
        source.history.record(WallTime::from_unix_secs(START).add_nanos(nanos), &page, Duration::MAX);
    }

    let answers = Answers::at(&source, WallTime::from_unix_secs(START + 1)).unwrap();

    assert_eq!(answers.copies.iter().map(|copy| copy.members.concat()).collect::<Vec<_>>(), ["ab", "c"]);
}
