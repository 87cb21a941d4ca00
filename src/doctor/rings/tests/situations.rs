//! What is said in the situations that people meet at night. Each is as few pages as show it.

use serde_json::json;

use crate::base::time::WallTime;
use crate::cluster::endpoints::metrics::MetricsPage;
use crate::doctor::case::Case;
use crate::doctor::rings::facts::gather;
use crate::doctor::rings::facts::instances::Known;
use crate::doctor::rings::facts::overview::Overview;
use crate::doctor::rings::{Assumed, Finding, Readiness, Situation, Verdict, Witness, ask_all, judge};
use crate::draw::snapshot::ProcessState;
use crate::dskit::ring::InstanceMap;
use crate::loki::service::Service;

/// A line of a ring page: the instance, its state, and the seconds since its heartbeat by the reader's clock.
pub(super) type Row = (&'static str, &'static str, i64);

/// When all this happens.
pub(super) const NOW: i64 = 1_800_000_000;

pub(super) const WELL: [Row; 3] =
    [("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 8), ("loki-3", "ACTIVE", 12)];

/// `loki-2` is at `10.0.0.2`.
fn address(name: &str) -> String {
    format!("10.0.0.{}", name.trim_start_matches(|c: char| !c.is_ascii_digit()))
}

pub(super) fn answer(name: &str, path: &str, status: &str, body: &str) -> Witness {
    let host = format!("{}:3100", address(name));
    let text =
        format!("### request\nGET {path} HTTP/1.1\nHost: {host}\n### response\nHTTP/1.1 {status}\n\n{body}");
    let mut witnesses = Vec::new();
    assert!(gather::add(&mut witnesses, name, &text));
    witnesses.remove(0)
}

pub(super) fn silent(name: &str, why: &str) -> Witness {
    answer(name, "/ring", &format!("502 {why}"), "")
}

/// A process whose clock is so many seconds ahead, and its ring.
pub(super) fn shows_at(name: &str, ahead: i64, rows: &[Row]) -> Witness {
    shows_ring(name, "/ring", ahead, rows)
}

/// The same with the page of any ring.
pub(super) fn shows_ring(name: &str, path: &str, ahead: i64, rows: &[Row]) -> Witness {
    let time = |seconds: i64| WallTime::from_unix_secs(seconds).to_rfc3339();
    let now = NOW + ahead;
    let shard = |(place, (id, state, age)): (u32, &Row)| {
        let tokens = Vec::from_iter((0..64).map(|token| token * 60_000_000 + place * 7_000_001));
        json!({
            "id": id, "state": state, "address": format!("{}:9095", address(id)), "zone": "", "tokens": tokens,
            "timestamp": time(now - age), "registered_timestamp": time(NOW - 9_000),
        })
    };
    let shards = Vec::from_iter((0..).zip(rows).map(shard));
    answer(name, path, "200 OK", &json!({ "shards": shards, "now": time(now) }).to_string())
}

pub(super) fn shows(name: &str, rows: &[Row]) -> Witness {
    shows_at(name, 0, rows)
}

/// The instances on its page.
pub(super) fn instances(witness: &mut Witness) -> &mut InstanceMap {
    &mut witness.answer.as_mut().unwrap().ring.as_mut().unwrap().desc.ingesters
}

/// The same process, whose ring has an instance that registered so many seconds ago.
fn registered(name: &str, rows: &[Row], id: &str, ago: i64) -> Witness {
    let mut witness = shows(name, rows);
    instances(&mut witness).get_mut(id).unwrap().registered_timestamp = NOW - ago;
    witness
}

/// The same process with its list of members.
pub(super) fn with_members(mut witness: Witness, members: &[&str]) -> Witness {
    let members = members.iter().map(|name| json!({ "Name": name, "Addr": address(name), "Port": 7946 }));
    let list = json!({ "SortedMembers": Vec::from_iter(members) }).to_string();
    let more = answer(&witness.name, "/memberlist", "200 OK", &list);
    witness.answer.as_mut().unwrap().memberlist = more.answer.unwrap().memberlist;
    witness
}

pub(super) fn told(witnesses: &[Witness]) -> Situation {
    judge(witnesses, &Assumed::of([].iter(), witnesses))
}

/// What is said of these processes and a log, a day later.
pub(super) fn with_log(witnesses: &[Witness], name: &str, lines: &str) -> Situation {
    let mut case = Case::of(witnesses.to_vec(), &[], None);
    case.take(name, lines.as_bytes()).unwrap();
    case.judge(WallTime::from_unix_secs(NOW + 86_400)).situation
}

/// The keys of all findings.
pub(super) fn keys(situation: &Situation) -> Vec<&'static str> {
    situation.findings.iter().map(|finding| finding.key).collect()
}

/// The finding with this key.
fn finding<'s>(situation: &'s Situation, key: &str) -> &'s Finding {
    situation.findings.iter().find(|finding| finding.key == key).unwrap_or_else(|| panic!("{situation:#?}"))
}

/// Sees which finding comes first and which instances it names, and that none of the others is there.
#[track_caller]
pub(super) fn assert_first(
    situation: &Situation,
    verdict: Verdict,
    (key, about): (&str, &[&str]),
    never: &[&str],
) {
    let first = situation.findings.first();
    let names = first.map_or(&[][..], |first| &first.about[..]);
    let is_first = first.map_or("", |first| first.key) == key && names == about;
    assert!(situation.verdict == verdict && is_first, "no {verdict:?}, {key}, {about:?} in {situation:#?}");
    assert!(keys(situation).iter().all(|key| !never.contains(key)), "{never:?} in {situation:#?}");
}

/// The same of these processes.
#[track_caller]
pub(super) fn expect(
    witnesses: &[Witness],
    verdict: Verdict,
    first: (&str, &[&str]),
    never: &[&str],
) -> Situation {
    let situation = told(witnesses);
    assert_first(&situation, verdict, first, never);
    situation
}

/// What is known of the processes of `loki-1`, `loki-2` and so on.
fn processes(witnesses: &[Witness]) -> Vec<ProcessState> {
    crate::doctor::rings::processes(witnesses, &Assumed::of([].iter(), witnesses)).into_values().collect()
}

const REFUSED: &str = "connection refused";
const HANGS: &str = "timed out";
pub(super) const FORGET: &str = "forget";

#[test]
fn two_silent_ingesters_are_a_worry_at_once_and_certain_with_a_second_sign() {
    use ProcessState::{Down, Unknown, Up};

    let late = [("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 48), ("loki-3", "ACTIVE", 41)];
    let old = [("loki-1", "ACTIVE", 3), ("loki-2", "UNHEALTHY", 70), ("loki-3", "UNHEALTHY", 75)];
    for (first, state) in [
        (shows("loki-1", &WELL), Unknown),
        (with_members(shows("loki-1", &WELL), &["loki-1"]), Down),
        (shows("loki-1", &late), Down),
        (shows("loki-1", &old), Down),
    ] {
        let all = [first, silent("loki-2", REFUSED), silent("loki-3", REFUSED)];
        expect(&all, Verdict::Act, ("service", &["loki-2", "loki-3"]), &[FORGET]);
        assert_eq!(processes(&all), [Up, state, state]);
    }
}

#[test]
fn one_lost_ingester_leaves_no_spare_and_a_hung_one_stops_queries() {
    let without = |name| with_members(shows(name, &WELL), &["loki-1", "loki-2"]);
    let two = [without("loki-1"), without("loki-2")];
    let dead = [two.as_slice(), &[silent("loki-3", REFUSED)]].concat();
    expect(&dead, Verdict::NoSpare, ("service", &["loki-3"]), &[FORGET]);
    let hangs = [two.as_slice(), &[silent("loki-3", HANGS)]].concat();
    expect(&hangs, Verdict::Act, ("hanging", &["loki-3"]), &[FORGET]);
}

#[test]
fn one_page_alone_is_never_enough_for_healthy() {
    let one = expect(&[shows("loki-1", &WELL)], Verdict::CantTell, ("unasked", &[]), &["service"]);
    assert!(one.first.command.as_ref().unwrap().contains("get pods"), "{:?}", one.first);
    let all = Vec::from_iter(["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &WELL)));
    expect(&all, Verdict::Healthy, ("service", &[]), &[]);
}

#[test]
fn rings_that_do_not_hear_each_other_are_both_named() {
    let witnesses = [shows("loki-1", &WELL[..2]), shows("loki-2", &WELL[..2]), shows("loki-3", &WELL[2..])];
    expect(&witnesses, Verdict::Act, ("split", &["loki-1", "loki-2", "loki-3"]), &[FORGET]);
    let assumed = Assumed::default();
    let overview = Overview::of(&witnesses, &assumed, None);
    assert!(overview.bears_restarts(&overview.sides()[0]), "the smaller side may restart");
    let queriers = ["querier-8", "querier-9"].map(|name| shows(name, &WELL));
    assert!(!keys(&told(&queriers)).contains(&"split"), "a process that is in no ring can't be heard");
}

#[test]
fn rings_that_have_just_begun_may_still_find_each_other() {
    let young = |name: &'static str, rows: &[Row]| {
        let mut witness = shows(name, rows);
        witness.readiness = Some(Readiness::Ready);
        instances(&mut witness).values_mut().for_each(|own| own.registered_timestamp = NOW - 20);
        witness
    };
    let witnesses = [young("loki-1", &WELL[..2]), young("loki-2", &WELL[..2]), young("loki-3", &WELL[2..])];
    expect(&witnesses, Verdict::Wait, ("split", &["loki-1", "loki-2", "loki-3"]), &[FORGET]);
}

#[test]
fn a_paused_process_is_not_cut_off_and_memberlists_tell_which_it_is() {
    let told = |members: &[&str]| {
        let others = [("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 8), ("loki-3", "UNHEALTHY", 90)];
        let own = [("loki-1", "UNHEALTHY", 91), ("loki-2", "UNHEALTHY", 95), ("loki-3", "ACTIVE", 1)];
        let two = ["loki-1", "loki-2"].map(|name| with_members(shows(name, &others), &["loki-1", "loki-2"]));
        let mut witnesses = [&two[..], &[with_members(shows("loki-3", &own), members)]].concat();
        witnesses.iter_mut().for_each(|witness| witness.readiness = Some(Readiness::Ready));
        keys(&told(&witnesses))
    };
    let (paused, cut) = (told(&["loki-1", "loki-2", "loki-3"]), told(&["loki-3"]));
    assert!(!paused.contains(&"split") && paused.contains(&"unheard"), "{paused:?}");
    assert!(cut.contains(&"split"), "{cut:?}");
}

#[test]
fn a_silent_process_beside_a_healthy_ring_is_no_news() {
    let mut witnesses = Vec::from_iter(["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &WELL)));
    witnesses.push(silent("loki-4", REFUSED));
    expect(&witnesses, Verdict::Healthy, ("service", &[]), &["absent"]);
}

#[test]
fn a_reader_with_a_shorter_timeout_is_named_and_not_the_ingesters_it_gives_up() {
    let early = [("loki-1", "UNHEALTHY", 22), ("loki-2", "UNHEALTHY", 21), ("loki-3", "ACTIVE", 4)];
    let others = [("loki-1", "ACTIVE", 22), ("loki-2", "ACTIVE", 21), ("loki-3", "ACTIVE", 4)];
    let witnesses = [shows("loki-1", &others), shows("loki-2", &others), shows("loki-3", &early)];
    expect(&witnesses, Verdict::Act, ("time-out", &["loki-3"]), &[FORGET, "service"]);
    let alike = ["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &early));
    expect(&alike, Verdict::Act, ("time-out", &["loki-1"]), &[FORGET]);
}

#[test]
fn a_wrong_clock_is_named_before_its_consequences_and_no_entry_is_to_be_forgotten() {
    for ahead in [90, -90, 700] {
        let state = |age: i64| if age > 60 { "UNHEALTHY" } else { "ACTIVE" };
        let seen = |age| ("loki-3", state(age - ahead), age - ahead);
        let others = |name| shows(name, &[WELL[0], WELL[1], seen(12)]);
        let own = [
            ("loki-1", state(3 + ahead), 3 + ahead),
            ("loki-2", state(8 + ahead), 8 + ahead),
            ("loki-3", "ACTIVE", 12),
        ];
        let own = shows_at("loki-3", ahead, &own);
        let all = [others("loki-1"), others("loki-2"), own.clone()];
        expect(&all, Verdict::Act, ("clock", &["loki-3"]), &[FORGET]);
        let assumed = Assumed::default();
        assert_eq!(Overview::of(&all, &assumed, None).skews[0].seconds, ahead);
        // Pages that were saved under any name tell the same.
        let nameless = all.clone().map(|page| Witness { name: "page".into(), host: None, ..page });
        expect(&nameless, Verdict::Act, ("clock", &["loki-3"]), &[FORGET]);
        assert_eq!(Overview::of(&nameless, &assumed, None).skews[0].seconds.signum(), ahead.signum());
        // Alone, it can't know whether it is itself; the others' heartbeats tell only one from the future.
        let alone = told(&[own]);
        assert!(alone.verdict != Verdict::Healthy && !keys(&alone).contains(&FORGET), "{alone:#?}");
    }
}

#[test]
fn forgetting_is_for_processes_that_are_gone_and_only_if_it_helps() {
    let four = |states: [&'static str; 4]| {
        let ids = ["loki-1", "loki-2", "loki-3", "loki-4"];
        let row = |(id, state)| (id, state, if state == "UNHEALTHY" { 100 } else { 5 });
        Vec::from_iter(ids.into_iter().zip(states).map(row))
    };
    let two_gone = four(["ACTIVE", "ACTIVE", "UNHEALTHY", "UNHEALTHY"]);
    let with = |why: &str| {
        [shows("loki-1", &two_gone), shows("loki-2", &two_gone), silent("loki-3", why), silent("loki-4", why)]
    };
    let gone = expect(&with(REFUSED), Verdict::Act, ("service", &["loki-3", "loki-4"]), &[]);
    assert_eq!(finding(&gone, FORGET).about, ["loki-3", "loki-4"]);
    // A hung process may come back.
    expect(&with(HANGS), Verdict::Act, ("service", &["loki-3", "loki-4"]), &[FORGET]);
    // With one of them gone, there is no need.
    let one_gone = four(["ACTIVE", "ACTIVE", "ACTIVE", "UNHEALTHY"]);
    let three = ["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &one_gone));
    let witnesses = [three.as_slice(), &[silent("loki-4", REFUSED)]].concat();
    expect(&witnesses, Verdict::NoSpare, ("service", &["loki-4"]), &[FORGET]);
}

#[test]
fn two_processes_with_one_name_are_found_by_their_addresses() {
    let mut second = shows("loki-2", &WELL);
    second.host = Some("10.0.0.9:3100".into());
    let witnesses = [shows("loki-1", &WELL), shows("loki-2", &WELL), shows("loki-3", &WELL), second];
    let told = expect(&witnesses, Verdict::Act, ("duplicate-id", &["loki-2"]), &[FORGET]);
    assert!(["10.0.0.2", "10.0.0.9"].iter().all(|address| told.headline.contains(address)), "{told:#?}");
}

#[test]
fn different_replication_factors_are_told_and_counted_with() {
    let with_factor = |name: &str, factor: u32| {
        let mut witness = shows(name, &WELL);
        let metrics =
            answer(name, "/metrics", "200 OK", &format!("loki_distributor_replication_factor {factor}"));
        witness.answer.as_mut().unwrap().metrics = metrics.answer.unwrap().metrics;
        witness
    };
    let witnesses = [with_factor("loki-1", 3), with_factor("loki-2", 3), with_factor("loki-3", 1)];
    expect(&witnesses, Verdict::Act, ("factors", &["loki-3", "loki-1", "loki-2"]), &[FORGET]);
    expect(&[with_factor("loki-1", 3)], Verdict::CantTell, ("unasked", &[]), &["factors"]);
}

#[test]
fn an_ingester_with_a_wrong_address_is_named() {
    let with_address = |addr: &str| {
        let mut witnesses = ["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &WELL));
        for witness in &mut witnesses {
            instances(witness).get_mut("loki-3").unwrap().addr = addr.into();
        }
        witnesses
    };
    for addr in ["10.9.9.9", "127.0.0.1"] {
        let all = with_address(&format!("{addr}:9095"));
        let told = expect(&all, Verdict::Act, ("address", &["loki-3"]), &[FORGET]);
        let finding = finding(&told, "address");
        assert!(finding.what.contains(addr) && finding.why.contains("10.0.0.3"), "{finding:#?}");
    }
    expect(&with_address("10.0.0.3:9096"), Verdict::Healthy, ("service", &[]), &["address"]);
}

#[test]
fn an_entry_that_stays_leaving_counts_as_lost() {
    let leaving = |count: usize| {
        let rows = [("loki-1", "ACTIVE", 3), ("loki-2", "LEAVING", 20), ("loki-3", "LEAVING", 25)];
        let rows = [&rows[..1], &WELL[1..3 - count], &rows[3 - count..]].concat();
        let gone = rows.iter().filter(|row| row.1 == "LEAVING").map(|row| silent(row.0, REFUSED));
        let living = rows.iter().filter(|row| row.1 == "ACTIVE").map(|row| shows(row.0, &rows));
        Vec::from_iter(living.chain(gone))
    };
    let one = expect(&leaving(1), Verdict::NoSpare, ("service", &["loki-3"]), &[FORGET]);
    assert!(one.findings[0].why.contains("unregister_on_shutdown"), "{one:#?}");
    expect(&leaving(2), Verdict::Act, ("service", &["loki-2", "loki-3"]), &[FORGET]);
}

#[test]
fn heartbeats_that_come_too_rarely_are_named_at_the_first_flap() {
    let rows = [("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 8), ("loki-3", "UNHEALTHY", 62)];
    let witnesses = ["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &rows));
    let told = expect(&witnesses, Verdict::Act, ("unheard", &["loki-3"]), &[FORGET]);
    assert!(told.findings[0].why.contains("heartbeat_period"), "{told:#?}");
}

#[test]
fn lists_of_members_and_metrics_alone_say_what_they_can() {
    let members = |names: &[&str]| {
        let mut alone = with_members(shows("loki-1", &WELL), names);
        alone.answer.as_mut().unwrap().ring = None;
        alone
    };
    let silent = [silent("loki-2", REFUSED), silent("loki-3", REFUSED)];
    let alone = [&[members(&["loki-1"])], silent.as_slice()].concat();
    expect(&alone, Verdict::Act, ("no-ring", &[]), &[]);
    expect(&[members(&["loki-1", "loki-2", "loki-3"])], Verdict::CantTell, ("no-ring", &[]), &[]);
    let counted = "loki_ring_members{name=\"ingester\",state=\"ACTIVE\"} 1\nloki_ring_members{name=\"ingester\",state=\"Unhealthy\"} 2\n";
    let counted = answer("loki-1", "/metrics", "200 OK", counted);
    expect(&[counted], Verdict::Act, ("counted", &[]), &[]);
    for uncounted in [
        "loki_memberlist_client_cluster_members_count 3",
        "loki_ring_members{name=\"compactor\",state=\"ACTIVE\"} 1",
    ] {
        expect(&[answer("loki-1", "/metrics", "200 OK", uncounted)], Verdict::CantTell, ("", &[]), &[]);
    }
}

#[test]
fn a_blocked_port_for_requests_is_known_from_a_log_beside_healthy_pages() {
    let told = |ago| {
        let at = WallTime::from_unix_secs(NOW - ago).to_rfc3339();
        let line = format!(
            "level=warn ts={at} caller=pool.go:282 component=distributor msg=\"removing ingester failing healthcheck\" \
             addr=10.0.0.3:9095 reason=\"rpc error: code = DeadlineExceeded desc = context deadline exceeded\"\n"
        );
        with_log(&["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &WELL)), "loki-1.log", &line)
    };
    assert!(!keys(&told(900)).contains(&"unreached"), "that was a quarter of an hour ago");
    assert_first(&told(20), Verdict::Act, ("unreached", &["loki-3"]), &["service", FORGET]);
}

#[test]
fn a_process_that_is_in_no_ring_gives_a_first_step_to_a_cluster_without_one_and_takes_none_from_a_log() {
    let two = ["loki-1", "loki-2"].map(|name| shows(name, &WELL[..2]));
    let witnesses = [&two[..], &[silent("loki-3", "connection refused")]].concat();
    let asks_for_log =
        |situation: &Situation| situation.first.command.as_ref().unwrap().contains("logs loki-3 --previous");
    assert_eq!([asks_for_log(&told(&witnesses)), asks_for_log(&told(&two))], [true, false]);
    let at = WallTime::from_unix_secs(NOW - 20).to_rfc3339();
    let line =
        format!("level=error ts={at} msg=\"error running loki\" err=\"mkdir : no such file or directory\"\n");
    let with_log = with_log(&witnesses, "loki-3.log", &line);
    assert!(with_log.first.what.contains("path_prefix"), "{with_log:#?}");
}

#[test]
fn a_process_that_takes_no_pushes_says_nothing_of_them() {
    let rows = [("ingester-1", "ACTIVE", 3), ("ingester-2", "ACTIVE", 8), ("ingester-3", "ACTIVE", 12)];
    let early =
        [("ingester-1", "ACTIVE", 3), ("ingester-2", "UNHEALTHY", 8), ("ingester-3", "UNHEALTHY", 12)];
    let ingesters = rows.map(|(id, ..)| shows(id, &rows));
    let queriers = [shows("querier-8", &rows), shows("querier-9", &early)];
    let all = [&ingesters[..], &queriers].concat();
    expect(&all, Verdict::Act, ("time-out", &["querier-9"]), &[FORGET]);
    let assumed = Assumed::default();
    let worst = Overview::of(&all, &assumed, None).worst(Known::is_missed).unwrap().outcome;
    assert_eq!(worst.push, Service::Works);
}

#[test]
fn a_reader_that_does_not_know_yet_that_an_ingester_has_joined_knows_it_in_a_moment() {
    let heard = |name: &'static str, state: &'static str| {
        let age = if state == "ACTIVE" { 1 } else { 3 };
        registered(name, &[WELL[0], WELL[1], ("loki-3", state, age)], "loki-3", 5)
    };
    let witnesses = [heard("loki-1", "JOINING"), heard("loki-2", "ACTIVE"), heard("loki-3", "ACTIVE")];
    // Queries that land on it go without the new one until then.
    expect(&witnesses, Verdict::NoSpare, ("service", &[]), &["passing"]);
}

#[test]
fn pushes_do_not_fail_because_one_reader_does_not_know_a_new_ingester_yet() {
    let heard = |name: &'static str, state: &'static str, age: i64| {
        registered(name, &[WELL[0], ("loki-2", state, age)], "loki-2", 5)
    };
    let witnesses = [heard("loki-1", "JOINING", 3), heard("loki-2", "ACTIVE", 1)];
    expect(&witnesses, Verdict::NoSpare, ("service", &[]), &[FORGET]);
}

#[test]
fn a_new_ingester_is_no_bridge_between_two_rings() {
    let (one, other) = ([("loki-1", "ACTIVE", 2), ("loki-3", "ACTIVE", 6)], [("loki-2", "ACTIVE", 12)]);
    let mut witnesses = [
        registered("loki-1", &one, "loki-3", 7),
        registered("loki-2", &other, "loki-2", 42),
        registered("loki-3", &one, "loki-3", 7),
    ];
    let readiness = [Readiness::Ready, Readiness::Ready, Readiness::NotYet];
    witnesses.iter_mut().zip(readiness).for_each(|(witness, readiness)| witness.readiness = Some(readiness));
    expect(&witnesses, Verdict::Wait, ("split", &["loki-1", "loki-3", "loki-2"]), &[FORGET]);
}

#[test]
fn a_clock_that_is_ahead_is_known_before_any_heartbeat_tells_it() {
    let early = [("loki-1", "UNHEALTHY", 93), ("loki-2", "UNHEALTHY", 98), ("loki-3", "ACTIVE", 95)];
    let witnesses = [shows("loki-1", &WELL), shows("loki-2", &WELL), shows_at("loki-3", 90, &early)];
    expect(&witnesses, Verdict::Act, ("clock", &["loki-3"]), &[FORGET]);
}

#[test]
fn an_ingester_that_is_back_elsewhere_has_not_told_the_ring_yet() {
    let rows = [WELL[0], WELL[1], ("loki-3", "UNHEALTHY", 300)];
    let mut back = shows("loki-3", &rows);
    back.host = Some("10.0.0.33:3100".to_owned());
    back.readiness = Some(Readiness::NotYet);
    let situation = told(&[shows("loki-1", &rows), shows("loki-2", &rows), back]);
    assert!(!keys(&situation).contains(&"address"), "{situation:#?}");
}

#[test]
fn a_joining_ingester_is_soon_there_unless_it_has_been_joining_for_long() {
    let rows = [WELL[0], ("loki-2", "ACTIVE", 8), ("loki-3", "JOINING", 2)];
    let situation = told(&[shows("loki-1", &rows), shows("loki-2", &rows), shows("loki-3", &rows)]);
    assert_eq!(finding(&situation, "passing").about, ["loki-3"]);
    let alone = [("loki-1", "JOINING", 2)];
    let mut assumed = Assumed { is_factor_known: true, ..Assumed::default() };
    assumed.ring.replication_factor = 1;
    let verdict = |ago| judge(&[registered("loki-1", &alone, "loki-1", ago)], &assumed).verdict;
    assert_eq!([verdict(5), verdict(900)], [Verdict::Wait, Verdict::Act]);
}

#[test]
fn a_starting_process_may_take_no_requests_yet() {
    let mut starts = shows("loki-3", &WELL);
    starts.readiness = Some(Readiness::Starting);
    let witnesses = [shows("loki-1", &WELL), shows("loki-2", &WELL), starts];
    expect(&witnesses, Verdict::Wait, ("service", &["loki-3"]), &[FORGET]);
}

#[test]
fn if_as_many_members_as_answer_are_left_the_silent_one_is_down() {
    let counts = |name, members| {
        let mut witness = shows(name, &WELL);
        let metrics = MetricsPage { cluster_members: Some(members), ..MetricsPage::default() };
        witness.answer.as_mut().unwrap().metrics = Some(metrics);
        witness
    };
    let last = |members| {
        processes(&[counts("loki-1", members), counts("loki-2", members), silent("loki-3", "no answer")])[2]
    };
    assert_eq!([last(2), last(3)], [ProcessState::Down, ProcessState::Unknown]);
}

#[test]
fn a_heartbeat_that_never_came_is_told_from_one_that_stopped() {
    let rows = [WELL[0], WELL[1], ("loki-3", "UNHEALTHY", 300)];
    let why = |ago| {
        let witnesses = ["loki-1", "loki-2", "loki-3"].map(|name| registered(name, &rows, "loki-3", ago));
        finding(&told(&witnesses), "unheard").why.clone()
    };
    assert_ne!(why(300), why(900));
}

#[test]
fn an_entry_is_only_forgotten_if_nothing_listens_at_its_address() {
    let rows = [WELL[0], WELL[1], WELL[2], ("loki-4", "UNHEALTHY", 300), ("loki-5", "UNHEALTHY", 300)];
    let offered = |why| {
        let living = ["loki-1", "loki-2", "loki-3"].map(|name| shows(name, &rows));
        let dead = ["loki-4", "loki-5"].map(|name| silent(name, why));
        keys(&told(&[&living[..], &dead].concat())).contains(&FORGET)
    };
    assert_eq!([offered("connection refused"), offered("timed out")], [true, false]);
}

#[test]
fn the_first_step_asks_for_the_reason_of_a_loss_and_whether_it_is_one() {
    let first =
        |rows: &[Row]| told(&["loki-1", "loki-2"].map(|name| shows(name, rows))).first.command.unwrap();
    let gone = [WELL[0], WELL[1], ("loki-3", "UNHEALTHY", 300)];
    assert_eq!(first(&gone), "kubectl -n loki describe pod loki-3");
    assert_eq!(Some(first(&[WELL[0], WELL[1], ("loki-3", "ACTIVE", 45)])), ask_all().command);
}

#[test]
fn what_a_loss_means_is_told_with_and_without_zones_only_where_that_differs() {
    let first = |zones: [&str; 5], lost: &[usize]| {
        let ids = ["loki-1", "loki-2", "loki-3", "loki-4", "loki-5"];
        let row = |place: usize| match lost.contains(&place) {
            true => (ids[place], "UNHEALTHY", 300),
            false => (ids[place], "ACTIVE", 3),
        };
        let rows = [0, 1, 2, 3, 4].map(row);
        let living = (0..5).filter(|place| !lost.contains(place)).map(|place| {
            let mut witness = shows(ids[place], &rows);
            instances(&mut witness).values_mut().zip(zones).for_each(|(desc, zone)| desc.zone = zone.into());
            witness
        });
        told(&Vec::from_iter(living)).findings[0].key
    };
    assert_eq!(first(["a", "b", "b", "c", "c"], &[1, 2]), "zones-or-not");
    assert_eq!(first(["a", "b", "b", "c", "c"], &[1]), "service");
}

#[test]
fn a_fault_of_all_ingesters_comes_from_what_they_share() {
    let silent_for = |ages: [i64; 3]| {
        let state = |age| if age > 60 { "UNHEALTHY" } else { "ACTIVE" };
        let row = |(id, age)| (id, state(age), age);
        let ids = ["loki-1", "loki-2", "loki-3"];
        let rows = Vec::from_iter(ids.into_iter().zip(ages).map(row));
        finding(&told(&ids.map(|name| shows(name, &rows))), "unheard").why.contains("Consul")
    };
    assert_eq!([silent_for([300, 310, 320]), silent_for([3, 8, 320])], [true, false]);
}

#[test]
fn a_process_without_such_a_page_is_running() {
    let odd =
        |status| [shows("loki-1", &WELL), shows("loki-2", &WELL), answer("loki-3", "/ring", status, "")];
    expect(&odd("404 Not Found"), Verdict::CantTell, ("unasked", &[]), &["service"]);
    expect(&odd("503 Service Unavailable"), Verdict::NoSpare, ("service", &["loki-3"]), &[]);
}
