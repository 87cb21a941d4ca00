//! What configurations and logs add, and when nothing is left to look at.

use std::fmt::Write as _;

use super::situations::{NOW, Row, WELL, assert_first, shows, silent, with_log};
use crate::base::time::WallTime;
use crate::doctor::config;
use crate::doctor::rings::{Assumed, Situation, Verdict, Witness, judge, judge_all};

#[test]
fn a_configuration_is_worth_a_word_if_something_has_to_be_done() {
    let says = |yaml: &str| {
        let config = config::examine(yaml).unwrap();
        let told = judge_all(&[], &Assumed::default(), None, &[&config]);
        (told.verdict, Vec::from_iter(told.findings.iter().map(|finding| finding.key)))
    };
    let memberlist = "common:\n  ring:\n    kvstore: {store: memberlist}\nmemberlist:\n  join_members: [dns+gossip:7946]\n";
    assert_eq!(says(memberlist), (Verdict::CantTell, vec![]));
    let silent = format!("{memberlist}ingester:\n  lifecycler:\n    heartbeat_period: 0s\n");
    assert_eq!(says(&silent), (Verdict::Act, vec!["config"]));
}

#[test]
fn a_log_without_news_says_nothing_beside_pages() {
    let keys = |witnesses: &[Witness]| {
        let told = with_log(witnesses, "log", "hello\n");
        Vec::from_iter(told.findings.iter().map(|finding| finding.key))
    };
    assert_eq!(keys(&[]), ["log"]);
    assert!(!keys(&[shows("loki-1", &WELL)]).contains(&"log"));
}

#[test]
fn a_join_that_failed_at_first_is_over_once_all_are_in_one_ring() {
    let line = "level=info caller=memberlist_client.go:782 msg=\"fast-joining node failed\" node=10.0.0.2:7946 \
                err=\"failed to join 10.0.0.2:7946: dial tcp 10.0.0.2:7946: connect: connection refused\"\n";
    let told = |witnesses: &[Witness]| {
        let told = with_log(witnesses, "log", line);
        let of_log = told.findings.iter().find(|finding| finding.key == "log").unwrap();
        (told.verdict, told.first.command.is_some(), of_log.verdict)
    };
    assert_eq!(told(&[]), (Verdict::Wait, true, Verdict::Wait));
    let three = ["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &WELL));
    assert_eq!(told(&three), (Verdict::Healthy, false, Verdict::Healthy));
}

#[test]
fn a_process_that_is_named_like_ingesters_and_has_no_entry_may_use_that_of_another() {
    let keys = |last: &str| {
        let all = ["loki-1", "loki-2", "loki-3", last].map(|name| shows(name, &WELL));
        let told = judge(&all, &Assumed::default());
        (told.verdict, told.findings[0].key)
    };
    assert_eq!(keys("loki-2b"), (Verdict::CantTell, "unlisted"));
    assert_eq!(keys("distributor-7d9c"), (Verdict::Healthy, "service"));
}

#[test]
fn a_cluster_is_calm_if_at_most_some_processes_are_left_to_ask() {
    let is_calm = |witnesses: &[Witness]| judge(witnesses, &Assumed::default()).is_calm();
    let three = ["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &WELL));
    assert!(is_calm(&three) && is_calm(&three[..1]));
    assert!(!is_calm(&[]) && !is_calm(&[shows("loki-1", &WELL), silent("loki-2", "connection refused")]));
}

#[test]
fn what_no_page_shows_is_assumed_as_the_configuration_has_it() {
    let text = "common:\n  replication_factor: 5\ningester:\n  lifecycler:\n    heartbeat_period: 20s\n    ring:\n      \
                heartbeat_timeout: 2m\n      zone_awareness_enabled: true\n";
    let config = config::examine(text).unwrap();
    let assumed = Assumed::of([&config].into_iter(), &[]);
    let (ring, unknown) = (&assumed.ring, Assumed::of([].iter(), &[]));
    assert_eq!((ring.replication_factor, assumed.is_factor_known), (5, true));
    assert_eq!((ring.zone_awareness_enabled, assumed.is_awareness_known), (true, true));
    assert_eq!([ring.heartbeat_timeout, assumed.heartbeat_period].map(|time| time.as_secs()), [120, 20]);
    assert_eq!((unknown.is_factor_known, unknown.is_awareness_known), (false, false));
}

#[test]
fn a_verdict_has_a_word_for_programs_that_stays() {
    let all = [
        Verdict::Act,
        Verdict::NoSpare,
        Verdict::Wait,
        Verdict::CantTell,
        Verdict::Harmless,
        Verdict::Healthy,
    ];
    assert_eq!(all.map(Verdict::key), ["act", "no-spare", "wait", "cant-tell", "harmless", "healthy"]);
}

/// What is said of these pages with lines of a distributor that can't reach these pods, so many seconds after the pages.
fn refused(witnesses: &[Witness], after: std::ops::Range<i64>, pods: &[&str]) -> Situation {
    let mut lines = String::new();
    for second in after {
        for pod in pods {
            let at = WallTime::from_unix_secs(NOW + second).to_rfc3339();
            let address = format!("10.0.0.{}:9095", pod.trim_start_matches("loki-"));
            let _ = writeln!(
                lines,
                "level=error ts={at} caller=ratestore.go:306 msg=\"unable to get stream rates from ingester\" ingester={address} \
                 err=\"rpc error: code = Unavailable desc = connection error: desc = \\\"transport: Error while dialing: dial tcp \
                 {address}: connect: connection refused\\\"\""
            );
        }
    }
    with_log(witnesses, "distributor.log", &lines)
}

#[test]
fn an_ingester_that_refuses_connections_after_its_last_sign_of_life_is_lost_although_all_pages_show_it_as_active()
 {
    let three = ["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &WELL));
    let told = refused(&three, 4..9, &["loki-2", "loki-3"]);
    assert_first(&told, Verdict::Act, ("service", &["loki-2", "loki-3"]), &[]);
    let one = refused(&three, 4..9, &["loki-3"]);
    assert_first(&one, Verdict::NoSpare, ("service", &["loki-3"]), &[]);
}

#[test]
fn a_running_ingester_that_refused_connections_for_a_moment_has_started_again() {
    let three = ["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &WELL));
    let told = refused(&three, -60..-45, &["loki-2", "loki-3"]);
    assert_eq!(told.verdict, Verdict::Healthy, "{told:#?}");
    // It has written heartbeats while it refused.
    let told = refused(&three, -40..0, &["loki-2", "loki-3"]);
    assert_first(&told, Verdict::Act, ("unreached", &["loki-2", "loki-3"]), &[]);
}

#[test]
fn of_two_clocks_that_differ_a_third_one_tells_which_is_wrong() {
    let rows: [Row; 2] = [("loki-1", "ACTIVE", 5), ("loki-2", "ACTIVE", 97)];
    // The page of a process whose clock is 90 seconds behind.
    let behind: [Row; 2] = [("loki-1", "ACTIVE", -85), ("loki-2", "ACTIVE", 7)];
    let two = [shows("loki-1", &rows), super::situations::shows_at("loki-2", -90, &behind)];
    let wrong = |witnesses: &[Witness]| judge(witnesses, &Assumed::default()).findings[0].about.join(" ");
    assert_eq!(wrong(&two).split(' ').count(), 2, "it may be either");
    let with_distributor = [&two[..], &[shows("distributor-7", &rows)]].concat();
    assert_eq!(wrong(&with_distributor), "loki-2");
    // Pages that were fetched just now tell what the reader's clock showed.
    let mut live = two.clone();
    live.iter_mut().for_each(|one| one.answer.as_mut().unwrap().at = Some(WallTime::from_unix_secs(NOW)));
    assert_eq!(wrong(&live), "loki-2");
}
