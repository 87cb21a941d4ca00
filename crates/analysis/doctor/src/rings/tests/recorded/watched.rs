//! Tests the diagnosis on recordings of real clusters by polling them every few seconds, as the "My cluster"
//! view does.

use std::time::Duration;

use ringside_cluster::watch::{Source, SourceKind};
use ringside_engine::base::time::WallTime;

use super::capture::read_replay;
use super::replay::responses_at;
use crate::rings::tests::diagnose;
use crate::rings::tests::snapshots::{fixtures_path, without_digits};
use crate::rings::{ClusterDiagnosis, ProcessEvidence, RingAssumptions};

/// Polls a recorded cluster every two seconds between `from` and `to`, and returns the diagnosis after each
/// poll.
fn diagnose_while_polling(name: &str, from: u32, to: u32) -> Vec<ClusterDiagnosis> {
    const START_UNIX_SECS: i64 = 1_796_000_000;

    let replay = read_replay(&fixtures_path().join("replays").join(name).with_extension("txt"));
    let mut sources = Vec::<Source>::new();
    let time_at = |second: u32| WallTime::from_unix_secs(START_UNIX_SECS + i64::from(second));
    let mut diagnoses = Vec::new();
    for second in (from..to).step_by(2) {
        for ProcessEvidence { name, host, answer: result, .. } in responses_at(&replay, second.into()) {
            let address = format!("http://{}/ring", host.unwrap_or_default());
            if sources.iter().all(|source| *source.address != *address) {
                sources.push(Source::new(&name, &address, SourceKind::Polled));
            }
            let source = sources.iter_mut().find(|source| *source.address == *address).unwrap();
            match result {
                Ok(pages) => {
                    source.history.record(time_at(second), &pages.ring.unwrap(), Duration::from_secs(30));
                    (source.memberlist, source.metrics) = (pages.memberlist, pages.metrics);
                }
                Err(error) => source.history.record_failure(time_at(second), &error),
            }
        }
        let processes =
            sources.iter().filter_map(|source| ProcessEvidence::from_source(source, time_at(second)));
        let processes: Vec<_> = processes.into_iter().collect();
        diagnoses.push(diagnose(&processes, &RingAssumptions::from_evidence([].iter(), &processes)));
    }
    diagnoses
}

#[test]
fn oscillating_responses_get_a_stable_headline() {
    for (name, from, stable_from, to, finding_key) in [
        ("24_heartbeat", 222, 262, 290, "time-out"),
        ("24b_heartbeat_0", 13, 60, 134, "time-out"),
        ("27_duplicate_id", 60, 80, 136, "duplicate-id"),
    ] {
        let diagnoses = diagnose_while_polling(name, from, to);
        let mut headlines = diagnoses[((stable_from - from) / 2) as usize..]
            .iter()
            .map(|diagnosis| without_digits(&diagnosis.headline));
        let first_headline = headlines.next().unwrap();
        let different = headlines.find(|different| *different != first_headline);
        assert!(different.is_none(), "{name}: {first_headline}\n{}", different.unwrap_or_default());
        assert_eq!(diagnoses.last().unwrap().findings[0].key, finding_key, "{name}");
    }
}
