//! The old names of renamed methods.

use std::io;
use std::io::Read;

use ringside_cluster::watch::Source;
use ringside_config::{ConfigReport, NamedConfigReport};
use ringside_engine::base::time::WallTime;
use ringside_finding::{Finding, Urgency};

use crate::case::cross_check::LogFacts;
use crate::case::{CheckResult, ClusterInputs, DetectedInput, UnusableInput};
use crate::input::file::OpenedFile;
use crate::input::kind::InputKind;
use crate::logs::catalogue::Catalogue;
use crate::logs::{LineVerdicts, LogAnalyzer, LogReport, LogTime, ObservedLine};
use crate::rings::{ClusterDiagnosis, ProcessEvidence, RingAssumptions};

renamed_methods! {
    impl Catalogue {
        fn decides(&self, entry: usize) -> bool = overrides_outer_verdict;
        fn index(&self, id: &str) -> Option<usize> = index_of;
        fn canonical(&self, entry: usize) -> usize = canonical_index;
    }
    impl ClusterDiagnosis {
        fn parts(&self) -> (&str, &str) = headline_parts;
        fn then(&self) -> Option<(&'static str, &str)> = follow_up;
        fn is_calm(&self) -> bool = is_all_clear;
        fn reason(&self, finding: &Finding) -> String = explanation_for;
    }
    impl InputKind {
        fn of_key(key: &str) -> Option<Self> = from_key;
    }
    impl LineVerdicts {
        fn of(&self, line: ObservedLine) -> Urgency = for_line;
    }
    impl LogFacts {
        fn of(report: &LogReport) -> Self = from_report;
    }
    impl LogReport {
        fn reason(&self) -> String = explanation_and_advice;
    }
    impl LogTime {
        const fn plus(self, seconds: i64) -> Self = plus_secs;
        fn clock(self) -> String = time_of_day;
        fn to_text(self) -> String = to_rfc3339;
    }
    impl OpenedFile<'a> {
        fn text(&mut self) -> io::Result<String> = read_text;
        fn feed(self, analyzer: &mut LogAnalyzer<'_>) -> io::Result<()> = feed_to;
    }
    impl ProcessEvidence {
        fn of_source(source: &Source, at: WallTime) -> Option<Self> = from_source;
    }
    impl ClusterInputs<'a> {
        fn assumed(&self) -> RingAssumptions = assumptions;
        fn of(
            processes: Vec<ProcessEvidence>,
            configs: &'a [NamedConfigReport],
            log_report: Option<&'a LogReport>
        ) -> Self = new;
        fn judge(self, now: WallTime) -> CheckResult = diagnose;
        fn judge_as(self, assumptions: &RingAssumptions, now: WallTime) -> CheckResult = diagnose_with;
    }
    impl LogAnalyzer<'o> {
        fn lines(&self) -> u64 = line_count;
    }
}

impl RingAssumptions {
    #[deprecated = "use `from_evidence`"]
    pub fn of<'e>(
        configs: impl Iterator<Item = &'e ConfigReport> + Clone,
        processes: &[ProcessEvidence],
    ) -> Self {
        Self::from_evidence(configs, processes)
    }
}

impl ClusterInputs<'static> {
    #[deprecated = "use `add_input`"]
    pub fn take(&mut self, name: &str, content: impl Read) -> Result<DetectedInput, UnusableInput> {
        self.add_input(name, content)
    }

    #[deprecated = "use `add_page`"]
    pub fn take_page(&mut self, name: &str, text: &str) -> Result<(), UnusableInput> {
        self.add_page(name, text)
    }

    #[deprecated = "use `add_config`"]
    pub fn take_config(&mut self, name: String, config_report: ConfigReport) {
        self.add_config(name, config_report)
    }
}
