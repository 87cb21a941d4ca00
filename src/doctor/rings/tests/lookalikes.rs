//! Processes, clocks, addresses and tokens that are mistaken for something else, and when that is only old news.

use super::situations::{FORGET, NOW, WELL, expect, instances, keys, shows, with_members};
use crate::doctor::rings::{Assumed, Verdict, Witness, judge};
use crate::dskit::ring::InstanceMap;

/// The keys of all findings.
fn found(witnesses: &[Witness]) -> Vec<&'static str> {
    keys(&judge(witnesses, &Assumed::default()))
}

/// `loki-1` and `loki-2`, on both of whose pages this has been done to the instances.
fn both(change: impl Fn(usize, &mut InstanceMap)) -> Vec<Witness> {
    let mut two = ["loki-1", "loki-2"].map(|name| shows(name, &WELL));
    two.iter_mut().enumerate().for_each(|(place, witness)| change(place, instances(witness)));
    two.into()
}

#[test]
fn a_process_that_has_lost_all_others_is_ahead_or_alone_and_its_memberlist_tells_which() {
    let page = || {
        shows("loki-3", &[("loki-1", "UNHEALTHY", 95), ("loki-2", "UNHEALTHY", 98), ("loki-3", "ACTIVE", 1)])
    };
    let told = expect(&[page()], Verdict::Act, ("clock", &["loki-3"]), &[FORGET]);
    assert!(told.headline.contains("1m35s"), "{told:#?}");
    let unnamed = Witness { name: "your paste".into(), host: None, ..page() };
    expect(&[unnamed], Verdict::Act, ("clock", &["loki-3"]), &[FORGET]);
    let all = with_members(page(), &["loki-1", "loki-2", "loki-3"]);
    expect(&[all], Verdict::Act, ("clock", &["loki-3"]), &[FORGET]);
    let alone = with_members(page(), &["loki-3"]);
    expect(&[alone], Verdict::Act, ("alone", &["loki-3"]), &["clock", FORGET]);
    let one_left = with_members(page(), &["loki-1", "loki-3"]);
    expect(&[one_left], Verdict::Act, ("service", &["loki-1", "loki-2"]), &["clock", FORGET]);
}

#[test]
fn a_memberlist_name_at_two_addresses_is_one_too_many_if_processes_answer_at_both() {
    let listed = |name: &str, other: &str| {
        let mut witness = with_members(shows(name, &WELL), &[name, other]);
        let list = witness.answer.as_mut().unwrap().memberlist.as_mut().unwrap();
        list.members.iter_mut().for_each(|member| member.name = "loki".into());
        witness
    };
    assert!(found(&[listed("loki-1", "loki-2"), listed("loki-2", "loki-1")]).contains(&"duplicate-name"));
    // No process answers at 10.0.0.9.
    assert!(!found(&[listed("loki-1", "loki-9")]).contains(&"duplicate-name"));
}

#[test]
fn an_entry_that_is_fresh_under_two_addresses_has_two_writers() {
    let flips = |seconds: i64| {
        both(|place, ingesters| {
            let entry = ingesters.get_mut("loki-3").unwrap();
            entry.addr = format!("10.0.0.{}:9095", place + 3).into();
            entry.timestamp = NOW - 5 - seconds * place as i64;
        })
    };
    let period = Assumed::default().heartbeat_period.as_secs() as i64;
    assert!(found(&flips(2 * period - 1)).contains(&"duplicate-id"));
    assert!(
        !found(&flips(2 * period)).contains(&"duplicate-id"),
        "after a restart the old address is old news"
    );
}

#[test]
fn two_entries_with_one_address_both_write_or_one_took_over() {
    let said = |age: i64, registered: i64| {
        let witnesses = both(|_, ingesters| {
            ingesters.get_mut("loki-3").unwrap().timestamp = NOW - 5 - age;
            let addr = ingesters["loki-3"].addr.clone();
            let other = ingesters.get_mut("loki-2").unwrap();
            (other.addr, other.timestamp, other.registered_timestamp) = (addr, NOW - 5, NOW - registered);
        });
        let told = judge(&witnesses, &Assumed::default());
        let shared = told.findings.iter().find(|finding| finding.key == "shared-address").unwrap();
        shared.verdict
    };
    let period = Assumed::default().heartbeat_period.as_secs() as i64;
    let verdicts = [said(2 * period, 900), said(2 * period + 1, 900), said(20, 15)];
    assert_eq!(verdicts, [Verdict::Act, Verdict::Wait, Verdict::Wait]);
}

#[test]
fn tokens_that_two_claim_settle_if_one_of_them_is_new() {
    let verdict = |ages: [i64; 2]| {
        let witnesses = both(|_, ingesters| {
            let tokens = ingesters["loki-1"].tokens.clone();
            ingesters.get_mut("loki-2").unwrap().tokens = tokens;
            for (id, age) in ["loki-1", "loki-2"].into_iter().zip(ages) {
                ingesters.get_mut(id).unwrap().registered_timestamp = NOW - age;
            }
        });
        let told = judge(&witnesses, &Assumed::default());
        told.findings.iter().find(|finding| finding.key == "contested-tokens").unwrap().verdict.key()
    };
    assert_eq!([[900, 900], [5, 900], [900, 5]].map(verdict), ["harmless", "wait", "wait"]);
}
