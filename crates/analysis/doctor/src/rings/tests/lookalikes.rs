//! Tests situations that are easily confused: clock skew and isolation, duplicates and restarts, and lasting
//! and temporary conflicts over addresses and tokens.

use ringside_engine::dskit::ring::InstanceMap;

use super::situations::{
    FORGET_KEY, HEALTHY_RING, NOW, assert_diagnosis, finding_keys, process_with_ring, ring_entries_mut,
    with_members,
};
use crate::rings::tests::diagnose;
use crate::rings::{ProcessEvidence, RingAssumptions, Verdict};

fn diagnosed_keys(processes: &[ProcessEvidence]) -> Vec<&'static str> {
    finding_keys(&diagnose(processes, &RingAssumptions::default()))
}

/// `loki-1` and `loki-2`, with `change` applied to the ring of each.
fn two_processes(change: impl Fn(usize, &mut InstanceMap)) -> Vec<ProcessEvidence> {
    let mut pair = ["loki-1", "loki-2"].map(|name| process_with_ring(name, &HEALTHY_RING));
    pair.iter_mut().enumerate().for_each(|(index, process)| change(index, ring_entries_mut(process)));
    pair.into()
}

#[test]
fn memberlist_distinguishes_clock_skew_from_isolation() {
    let process = || {
        process_with_ring(
            "loki-3",
            &[("loki-1", "UNHEALTHY", 95), ("loki-2", "UNHEALTHY", 98), ("loki-3", "ACTIVE", 1)],
        )
    };
    let diagnosis = assert_diagnosis(&[process()], Verdict::Act, ("clock", &["loki-3"]), &[FORGET_KEY]);
    assert!(diagnosis.headline.contains("95 s"), "{diagnosis:#?}");
    let unnamed = ProcessEvidence { name: "your paste".into(), host: None, ..process() };
    assert_diagnosis(&[unnamed], Verdict::Act, ("clock", &["loki-3"]), &[FORGET_KEY]);
    let with_all_members = with_members(process(), &["loki-1", "loki-2", "loki-3"]);
    assert_diagnosis(&[with_all_members], Verdict::Act, ("clock", &["loki-3"]), &[FORGET_KEY]);
    let alone = with_members(process(), &["loki-3"]);
    assert_diagnosis(&[alone], Verdict::Act, ("alone", &["loki-3"]), &["clock", FORGET_KEY]);
    let one_left = with_members(process(), &["loki-1", "loki-3"]);
    assert_diagnosis(&[one_left], Verdict::Act, ("service", &["loki-1", "loki-2"]), &["clock", FORGET_KEY]);
}

#[test]
fn memberlist_name_is_a_duplicate_if_both_addresses_respond() {
    let with_shared_name = |name: &str, other: &str| {
        let mut process = with_members(process_with_ring(name, &HEALTHY_RING), &[name, other]);
        let memberlist = process.answer.as_mut().unwrap().memberlist.as_mut().unwrap();
        memberlist.members.iter_mut().for_each(|member| member.name = "loki".into());
        process
    };
    assert!(
        diagnosed_keys(&[with_shared_name("loki-1", "loki-2"), with_shared_name("loki-2", "loki-1")])
            .contains(&"duplicate-name")
    );
    // No process responds at 10.0.0.9.
    assert!(!diagnosed_keys(&[with_shared_name("loki-1", "loki-9")]).contains(&"duplicate-name"));
}

#[test]
fn an_entry_that_is_fresh_under_two_addresses_has_two_writers() {
    let with_two_addresses = |heartbeat_gap_secs: i64| {
        two_processes(|index, ingesters| {
            let entry = ingesters.get_mut("loki-3").unwrap();
            entry.addr = format!("10.0.0.{}:9095", index + 3).into();
            entry.timestamp = NOW - 5 - heartbeat_gap_secs * index as i64;
        })
    };
    let period_secs = RingAssumptions::default().heartbeat_period.as_secs() as i64;
    assert!(diagnosed_keys(&with_two_addresses(2 * period_secs - 1)).contains(&"duplicate-id"));
    assert!(
        !diagnosed_keys(&with_two_addresses(2 * period_secs)).contains(&"duplicate-id"),
        "after a restart the old address is old news"
    );
}

#[test]
fn shared_address_is_urgent_only_if_both_entries_get_heartbeats() {
    let verdict_for = |heartbeat_age: i64, registration_age: i64| {
        let processes = two_processes(|_, ingesters| {
            ingesters.get_mut("loki-3").unwrap().timestamp = NOW - 5 - heartbeat_age;
            let addr = ingesters["loki-3"].addr.clone();
            let other = ingesters.get_mut("loki-2").unwrap();
            (other.addr, other.timestamp, other.registered_timestamp) =
                (addr, NOW - 5, NOW - registration_age);
        });
        let diagnosis = diagnose(&processes, &RingAssumptions::default());
        let finding = diagnosis.findings.iter().find(|finding| finding.key == "shared-address").unwrap();
        finding.verdict
    };
    let period_secs = RingAssumptions::default().heartbeat_period.as_secs() as i64;
    let verdicts =
        [verdict_for(2 * period_secs, 900), verdict_for(2 * period_secs + 1, 900), verdict_for(20, 15)];
    assert_eq!(verdicts, [Verdict::Act, Verdict::Wait, Verdict::Wait]);
}

#[test]
fn contested_tokens_settle_if_one_owner_is_new() {
    let verdict_for = |registration_ages: [i64; 2]| {
        let processes = two_processes(|_, ingesters| {
            let tokens = ingesters["loki-1"].tokens.clone();
            ingesters.get_mut("loki-2").unwrap().tokens = tokens;
            for (id, age) in ["loki-1", "loki-2"].into_iter().zip(registration_ages) {
                ingesters.get_mut(id).unwrap().registered_timestamp = NOW - age;
            }
        });
        let diagnosis = diagnose(&processes, &RingAssumptions::default());
        diagnosis.findings.iter().find(|finding| finding.key == "contested-tokens").unwrap().verdict.key()
    };
    assert_eq!([[900, 900], [5, 900], [900, 5]].map(verdict_for), ["harmless", "wait", "wait"]);
}
