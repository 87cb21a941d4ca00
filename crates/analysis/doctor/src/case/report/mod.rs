//! A report on logs and configs, cross-checked with the current rings, and its Markdown form for a ticket.
//!
//! The verdict itself comes from `doctor::rings`.

mod ticket;

pub use ringside_config::NamedConfigReport;
use ringside_config::{ConfigFinding, Severity};
pub use ringside_finding::Urgency;
pub use ticket::{describe_origin, render_markdown};

use crate::logs::LogReport;

/// The analysed logs and configs of a cluster, and the contradictions between them and the rings.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct InputsReport {
    /// The combined report on all logs.
    pub log: Option<LogReport>,
    pub configs: Vec<NamedConfigReport>,
    /// Contradictions between endpoint responses, logs and configs, most severe first.
    pub together: Vec<ConfigFinding>,
}

/// Summarizes how many findings there are of each severity, such as
/// `1 to act on, 0 to look at, 2 good to know`.
pub fn format_finding_counts(findings: &[ConfigFinding]) -> String {
    let count = |severity| findings.iter().filter(|finding| finding.severity == severity).count();
    match (count(Severity::Act), count(Severity::Look), count(Severity::Note)) {
        (0, 0, 0) => "nothing to report".to_owned(),
        (0, 0, note_count) => format!("nothing to do; {note_count} good to know"),
        (act_count, look_count, note_count) => {
            format!("{act_count} to act on, {look_count} to look at, {note_count} good to know")
        }
    }
}

#[cfg(test)]
mod tests {
    use ringside_config::examine;
    use ringside_engine::base::time::WallTime;

    use super::*;
    use crate::case::ClusterInputs;
    use crate::logs::LogAnalyzer;
    use crate::rings::facts::gather;

    const SINGLE_INGESTER_PAGE: &str =
        include_str!("../../../../../../tests/fixtures/pages/05_single_rf3/loki-1.ring.json.http");
    pub(super) const DEAD_JOIN_LIST_LOG: &str =
        include_str!("../../../../../../public/samples/doctor/dead-join-list.log");
    pub(super) const FAULTY_CONFIG: &str =
        include_str!("../../../../../../public/samples/doctor/mistakes.yaml");

    pub(super) fn build_report(logs: &[&str], pages: &[&str], configs: &[&str]) -> InputsReport {
        let log = (!logs.is_empty()).then(|| {
            let mut analyzer = LogAnalyzer::new();
            for (index, log) in logs.iter().enumerate() {
                analyzer.begin_file(&format!("log-{index}"));
                analyzer.feed(log.as_bytes());
            }
            analyzer.finish()
        });
        let mut processes = Vec::new();
        for (index, page) in pages.iter().enumerate() {
            assert!(gather::add_pages(&mut processes, &format!("pod-{index}"), page));
        }
        let configs = configs
            .iter()
            .map(|config| NamedConfigReport { name: "config".into(), examined: examine(config).unwrap() });
        let configs: Vec<_> = configs.collect();
        ClusterInputs::new(processes, &configs, log.as_ref()).diagnose_in_full(WallTime::from_unix_secs(0)).1
    }

    #[test]
    fn a_contradiction_between_two_pages_and_a_configuration_counts_once() {
        let rf3_config = "common: {replication_factor: 3}\nmemberlist: {join_members: [a]}\n";
        let report = build_report(&[], &[SINGLE_INGESTER_PAGE, SINGLE_INGESTER_PAGE], &[rf3_config]);
        assert_eq!(report.together.iter().map(|finding| finding.rule).collect::<Vec<_>>(), ["RING-FACTOR"]);
        assert_eq!(build_report(&[], &[SINGLE_INGESTER_PAGE], &[&rf3_config.replace('3', "1")]).together, []);
    }

    #[test]
    fn urgency_look_ranks_between_harmless_and_wait() {
        assert!(Urgency::Harmless < Urgency::Look && Urgency::Look < Urgency::Wait);
        assert_eq!(Urgency::from(Severity::Look), Urgency::Look);
    }
}
