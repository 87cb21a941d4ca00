//! What logs and configurations say, compared with the current rings, and all of it as a note for a ticket.
//!
//! The verdict is not made here but in [`crate::doctor::rings`].

pub(crate) mod markdown;

pub use markdown::{markdown, origin};

use super::config_causes;
use super::diagnosis::{Judged, judge};
use crate::base::time::WallTime;
pub use crate::doctor::config::ConfigPart;
use crate::doctor::config::{Finding, Severity};
pub use crate::doctor::finding::Urgency;
use crate::doctor::logs::Reading;
use crate::doctor::rings::{Assumed, Witness};

/// All of it.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Report {
    /// All logs, read together.
    pub log: Option<Reading>,
    pub configs: Vec<ConfigPart>,
    /// What contradicts, most severe first.
    pub together: Vec<Finding>,
}

impl Report {
    /// Compares logs and configurations with what these processes show. Rings without a time of their own are read at `now`.
    pub fn new(log: Option<Reading>, witnesses: &[Witness], configs: Vec<ConfigPart>, now: WallTime) -> Self {
        let log = log.map(|log| explained(log, &configs));
        let assumed = Assumed::of(configs.iter().map(|part| &part.examined), witnesses);
        let Judged { together, .. } = judge(witnesses, &assumed, log.as_ref(), &configs, now);
        Self { log, configs, together }
    }
}

/// Says in a log where in these configurations its cause is.
pub fn explained(log: Reading, configs: &[ConfigPart]) -> Reading {
    let named = Vec::from_iter(configs.iter().map(|part| (part.name.as_str(), &part.examined)));
    config_causes::explained(log, &named)
}

/// The number of findings per severity, in words.
pub fn counts(findings: &[Finding]) -> String {
    let count = |severity| findings.iter().filter(|finding| finding.severity == severity).count();
    match (count(Severity::Act), count(Severity::Look), count(Severity::Note)) {
        (0, 0, 0) => "nothing to report".to_owned(),
        (0, 0, notes) => format!("nothing to do; {notes} good to know"),
        (acts, looks, notes) => format!("{acts} to act on, {looks} to look at, {notes} good to know"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::config::examine;
    use crate::doctor::logs::Decoder;
    use crate::doctor::rings::facts::gather;

    const ALONE: &str = include_str!("../../../../tests/fixtures/pages/05_single_rf3/loki-1.ring.json.http");
    pub(super) const DEAD_LIST: &str = include_str!("../../../../public/samples/doctor/dead-join-list.log");
    pub(super) const MISTAKES: &str = include_str!("../../../../public/samples/doctor/mistakes.yaml");

    pub(super) fn report(logs: &[&str], pages: &[&str], configs: &[&str]) -> Report {
        let log = (!logs.is_empty()).then(|| {
            let mut decoder = Decoder::new();
            for (place, log) in logs.iter().enumerate() {
                decoder.begin_file(&format!("log-{place}"));
                decoder.feed(log.as_bytes());
            }
            decoder.finish()
        });
        let mut witnesses = Vec::new();
        for (place, page) in pages.iter().enumerate() {
            assert!(gather::add(&mut witnesses, &format!("pod-{place}"), page));
        }
        let configs = configs
            .iter()
            .map(|config| ConfigPart { name: "config".into(), examined: examine(config).unwrap() });
        Report::new(log, &witnesses, configs.collect(), WallTime::from_unix_secs(0))
    }

    #[test]
    fn a_contradiction_between_two_pages_and_a_configuration_counts_once() {
        let three = "common: {replication_factor: 3}\nmemberlist: {join_members: [a]}\n";
        let both = report(&[], &[ALONE, ALONE], &[three]);
        assert_eq!(Vec::from_iter(both.together.iter().map(|found| found.rule)), ["RING-FACTOR"]);
        assert_eq!(report(&[], &[ALONE], &[&three.replace('3', "1")]).together, []);
    }

    #[test]
    fn a_look_is_less_urgent_than_waiting() {
        assert!(Urgency::Harmless < Urgency::Look && Urgency::Look < Urgency::Wait);
        assert_eq!(Urgency::from(Severity::Look), Urgency::Look);
        assert_eq!(counts(&[]), "nothing to report");
    }
}
