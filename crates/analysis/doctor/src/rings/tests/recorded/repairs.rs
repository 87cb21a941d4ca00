//! Replays faults of a real Loki and their repairs, as a page that polls every process sees them.

use ringside_engine::base::time::WallTime;
use ringside_testing::snapshots::assert_snapshots;

use super::page::{Page, read_entries};
use crate::rings::{ClusterDiagnosis, Verdict};

/// From a fault or a repair until the next one.
#[derive(Default)]
struct Phase {
    title: String,
    /// Each new headline, with the seconds since the phase began.
    shown: Vec<(i64, ClusterDiagnosis)>,
}

impl Phase {
    fn last_verdict(&self) -> Verdict {
        self.shown.last().unwrap().1.verdict
    }
}

/// A single process is read at an address that its ring doesn't have.
fn replay(name: &str) -> Vec<Phase> {
    let mut page = Page::default();
    let mut phases = vec![Phase { title: "start".into(), ..Phase::default() }];
    let mut began = None;
    for entry in read_entries(name) {
        let seconds = entry["at"].as_i64().unwrap();
        for key in ["fault", "repair"] {
            if let Some(fault) = entry[key].as_str() {
                phases.push(Phase { title: format!("{key} {fault}"), ..Phase::default() });
                began = Some(seconds);
            }
        }
        let Some(url) = entry["url"].as_str() else { continue };

        let at = WallTime::from_unix_secs(seconds);
        page.record(if name.starts_with("one") { "http://localhost:3100" } else { url }, &entry, at);
        let diagnosis = page.show(at).diagnosis;
        let shown = &mut phases.last_mut().unwrap().shown;
        if shown.last().is_none_or(|(_, last)| {
            (last.verdict, &last.headline) != (diagnosis.verdict, &diagnosis.headline)
        }) {
            shown.push((seconds - *began.get_or_insert(seconds), diagnosis));
        }
    }
    phases
}

fn transcribe(phases: &[Phase]) -> String {
    let mut text = String::new();
    for phase in phases {
        text += &format!("{}\n", phase.title);
        for (seconds, diagnosis) in &phase.shown {
            text += &format!("{seconds:>5} s  {}: {}\n", diagnosis.verdict.title(), diagnosis.headline);
        }
    }
    text
}

#[test]
fn each_fault_is_named_within_30_seconds_and_no_repair_makes_the_verdict_worse() {
    let runs = [
        ("one-process", &["disk", "silence", "silence"][..]),
        ("three-processes", &["disk", "service", "hanging"]),
        ("one-store", &["flushes", "flushes"]),
        ("three-store", &["flushes", "flushes"]),
    ];
    let runs = runs.map(|(name, keys)| (name, keys, replay(name)));
    assert_snapshots(
        "doctor/repairs",
        runs.iter().map(|(name, _, phases)| ((*name).to_owned(), transcribe(phases))),
    );

    for (name, keys, phases) in runs {
        assert_eq!(phases.len(), 1 + 2 * keys.len());
        for (pair, key) in phases[1..].chunks(2).zip(keys) {
            let [fault, repair] = pair else { unreachable!() };
            let names_it = |it: &ClusterDiagnosis| it.findings[0].key == *key && it.verdict.needs_attention();
            let is_worse = |it: &ClusterDiagnosis| it.verdict.is_more_urgent_than(fault.last_verdict());

            assert!(
                fault.shown.iter().any(|(seconds, it)| *seconds <= 30 && names_it(it)),
                "{name}, {}",
                fault.title
            );
            assert!(!repair.shown.iter().any(|(_, it)| is_worse(it)), "{name}, {}", repair.title);
            assert!(
                repair.shown.iter().any(|(_, it)| it.verdict == Verdict::Healthy),
                "{name}, {}",
                repair.title
            );
        }
    }
}
