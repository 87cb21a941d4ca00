//! Collects all inputs about a real cluster and diagnoses them. `ClusterInputs` is the entry point for the
//! web UI, the CLI and the tests.

mod already_set;
pub mod assessment;
pub mod config_causes;
pub mod cross_check;
pub(crate) mod diagnosis;
pub mod followed;
pub mod live;
mod outdated;
mod push_flow;
pub mod report;
pub mod steady;
mod steps;
mod unknown_lines;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::io::Read;

pub use diagnosis::CheckResult;
use ringside_cluster::{pasted, recording};
use ringside_config::setup::{SetupFile, examine_setup};
use ringside_config::{ConfigReport, NamedConfigReport};
use ringside_engine::base::time::WallTime;

use super::input::excerpt::Excerpt;
use super::input::file::OpenedFile;
pub use super::input::file::UnusableInput;
use super::input::kind::{InputKind, as_excerpt};
use super::input::unsupported::UnsupportedInput;
use super::input::{archive, file};
use super::logs::{LineVerdicts, LogAnalyzer, LogReport, LoggedFault, ObservedLine};
use super::rings::facts::background::PodCensus;
use super::rings::facts::gather;
use super::rings::{ProcessEvidence, RingAssumptions, detect_environment};
use super::runbook::Steps;

/// The endpoint responses, logs and configs of one cluster.
#[derive(Default)]
pub struct ClusterInputs<'a> {
    /// The Loki processes, each with the responses of its endpoints.
    pub witnesses: Vec<ProcessEvidence>,
    configs: Cow<'a, [NamedConfigReport]>,
    /// The files behind `configs`, each with its index there. Their reports depend on each other.
    setup: Vec<(usize, SetupFile)>,
    /// The analyzer for the logs that `add_input` receives. It is only finished at diagnosis, because more
    /// logs may be added until then.
    log_analyzer: Option<LogAnalyzer<'static>>,
    /// The report on logs that the caller has already analyzed.
    log_report: Option<&'a LogReport>,
    /// The runbooks of the logs' incidents. A caller with its own report sets them.
    pub faults: Vec<LoggedFault>,
    census: PodCensus,
    /// The names of the inputs that may matter, but couldn't be read.
    pub unread: Vec<String>,
    /// Files in folders and archives that are only tried as logs because they look like nothing else.
    possibly_unrelated: BTreeSet<String>,
    /// Whether all logs are such files, and none has a line of a log.
    pub are_logs_unrelated: bool,
}

/// What an input was recognised as.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DetectedInput {
    /// A single file of this kind.
    One(InputKind),
    /// An archive. `passed_over` lists the files in it that were skipped because they aren't usable inputs.
    Archive { passed_over: Vec<String> },
}

/// These methods need `'static`, which rules out a borrowed log report: such a report can't be extended with
/// more logs.
impl ClusterInputs<'static> {
    /// Inputs whose logs report to `observer` each line that is recognised or is at level warn or above.
    pub fn with_line_observer(observer: impl FnMut(ObservedLine) + 'static) -> Self {
        Self { log_analyzer: Some(LogAnalyzer::with_observer(observer)), ..Self::default() }
    }

    /// Adds a file of any kind, or all files in an archive. A log is read in chunks.
    pub fn add_input(&mut self, name: &str, content: impl Read) -> Result<DetectedInput, UnusableInput> {
        self.add_files(name, content, false)
    }

    /// A file that `is_found` in a folder, and wasn't named by the user, may be about something else.
    pub(crate) fn add_files(
        &mut self,
        name: &str,
        content: impl Read,
        is_found: bool,
    ) -> Result<DetectedInput, UnusableInput> {
        let (mut skipped_files, mut kinds) = (Vec::new(), Vec::new());
        for file in file::open(name, content).inspect_err(|_| self.unread.push(name.to_owned()))? {
            let (name, is_packed) = (file.name.clone(), file.is_packed);
            // An archive inside an archive isn't unpacked.
            let may_be_unrelated = (is_found || is_packed)
                && !archive::is_archive(&file.buffer)
                && !file::is_named_like_log(&name);
            if may_be_unrelated {
                self.possibly_unrelated.insert(name.clone());
            } else if file.is_damaged() {
                self.unread.push(name.clone());
            }
            let is_dump = file::is_named_like_dump(&name) && file.buffer.starts_with(b"target:");
            let result = self.add_file(file, is_dump);
            match &result {
                Ok(_) => {}
                Err(_) if is_dump || file::is_named_like_page(&name) => self.unread.push(name.clone()),
                // A quiet process has an empty log.
                Err(UnusableInput::Foreign(UnsupportedInput::Nothing)) => {}
                Err(UnusableInput::Config(error)) if error.is_harmless() => {}
                Err(error) if may_be_unrelated && error.is_unrelated() => {}
                Err(_) => self.unread.push(name.clone()),
            }
            match result {
                _ if !is_packed => kinds.push(result),
                Ok(_) => {}
                Err(_) => skipped_files.push(name),
            }
        }
        let kind = kinds.into_iter().reduce(Result::and).transpose()?;
        Ok(kind.map_or(DetectedInput::Archive { passed_over: skipped_files }, DetectedInput::One))
    }

    fn add_file(&mut self, mut file: OpenedFile<'_>, is_dump: bool) -> Result<InputKind, UnusableInput> {
        let kind = file.kind()?;
        match kind {
            InputKind::Log => self.add_log(file)?,
            InputKind::Config => {
                // What a running Loki returned can only have been damaged on the way.
                let read = if is_dump { SetupFile::read } else { SetupFile::read_leniently };
                let text = file.read_text()?;
                let setup_file = read(&file.name, &text)?.decoded_from(&file.buffer);
                self.add_config(file.name, setup_file.report().clone());
                self.setup.push((self.configs.len() - 1, setup_file));
            }
            InputKind::Page => {
                let text = file.read_text()?;
                self.add_page(&file.name, &text)?;
            }
        }
        Ok(kind)
    }

    /// Adds a file as a log, whatever it looks like.
    pub fn add_log(&mut self, file: OpenedFile<'_>) -> std::io::Result<()> {
        file.feed_to(self.log_analyzer.get_or_insert_with(LogAnalyzer::new))
    }

    /// Adds text that is known to hold one or more endpoint responses, or a recording.
    pub fn add_page(&mut self, name: &str, text: &str) -> Result<(), UnusableInput> {
        if recording::looks_like_recording(text) {
            let (sources, end) = gather::add_recorded_sources(&mut self.witnesses, text)?;
            self.census.add_histories(&sources.iter().collect::<Vec<_>>(), end);
        } else if let Some(excerpt) = as_excerpt(text) {
            self.add_excerpt(excerpt);
        } else if !gather::add_pages(&mut self.witnesses, name, text) {
            // Nothing could be added. Parsing the text again yields the error to report.
            pasted::parse(text)?;
        } else {
            self.census.add(name, text);
        }
        Ok(())
    }

    /// Adds a config that has already been checked.
    pub fn add_config(&mut self, name: String, config_report: ConfigReport) {
        self.configs.to_mut().push(NamedConfigReport { name, examined: config_report });
    }
}

impl<'a> ClusterInputs<'a> {
    /// Builds the inputs from parts that are already analyzed. `log_report` must have been linked to these
    /// configs with `report::link_to_configs`.
    pub fn new(
        processes: Vec<ProcessEvidence>,
        configs: &'a [NamedConfigReport],
        log_report: Option<&'a LogReport>,
    ) -> Self {
        Self { witnesses: processes, configs: configs.into(), log_report, ..Self::default() }
    }

    /// Sets the pods of lists whose processes the caller has already parsed.
    pub fn with_census(self, census: PodCensus) -> Self {
        Self { census, ..self }
    }

    pub fn add_excerpt(&mut self, excerpt: Excerpt) {
        if !self.census.excerpts.contains(&excerpt) {
            self.census.excerpts.push(excerpt);
        }
    }

    pub fn is_empty(&self) -> bool {
        self.configs.is_empty() && self.has_only_configs()
    }

    /// Whether there are no responses and no logs. Otherwise only the findings about configs that need action
    /// are part of the diagnosis.
    pub fn has_only_configs(&self) -> bool {
        let has_log = self.log_analyzer.is_some() || self.log_report.is_some();
        self.witnesses.is_empty() && self.census.excerpts.is_empty() && !has_log
    }

    /// The names and texts of the configurations. Empty if one of them isn't valid YAML.
    pub fn config_sources(&self) -> Vec<(&str, &str)> {
        self.setup.iter().map(|(_, file)| file.source()).collect::<Option<_>>().unwrap_or_default()
    }

    pub fn configs(&self) -> &[NamedConfigReport] {
        &self.configs
    }

    /// The ring settings that `/ring` doesn't show. They are taken from the configs and metrics, or else from
    /// Loki's defaults.
    pub fn assumptions(&self) -> RingAssumptions {
        let configs = self.configs.iter().map(|config| &config.examined);
        let mut assumptions = RingAssumptions::from_evidence(configs, &self.witnesses);
        assumptions.add_recorded(&self.census.recorded_settings, !self.configs.is_empty());
        if let Some(period) = self.census.heartbeat_period {
            assumptions.heartbeat_period = period;
        }
        assumptions
    }

    /// Diagnoses the cluster. A ring is evaluated at its own time, and never at `now`.
    pub fn diagnose(self, now: WallTime) -> CheckResult {
        self.diagnose_in_full(now).0
    }

    /// Like `diagnose`, and also returns the reports on the logs and the configs. They hold the findings that
    /// don't affect the verdict.
    pub(crate) fn diagnose_in_full(self, now: WallTime) -> (CheckResult, report::InputsReport) {
        let (result, report, _) = self.diagnose_with_steps(now);
        (result, report)
    }

    pub fn diagnose_with_steps(mut self, now: WallTime) -> (CheckResult, report::InputsReport, Steps) {
        for pages in self.witnesses.iter_mut().filter_map(|process| process.answer.as_mut().ok()) {
            pages.note_local_time(now);
        }
        self.identify_processes();
        self.drop_outdated_rings();
        self.finish_configs();
        let log = self.finish_logs().or_else(|| self.log_report.cloned());
        let log = if self.skips_logs() { None } else { log };
        let (result, steps) = diagnosis::check_all(&self, &self.assumptions(), log.as_ref());
        let report = report::InputsReport {
            log,
            configs: self.configs.into_owned(),
            together: result.together.clone(),
        };
        (result, report, steps)
    }

    /// Diagnoses the cluster with explicit ring settings, such as those the user entered. Unlike `diagnose`,
    /// it doesn't compare the processes' clocks with the reader's.
    pub fn check(mut self, assumptions: &RingAssumptions) -> (CheckResult, Steps) {
        self.identify_processes();
        self.drop_outdated_rings();
        self.finish_configs();
        let new_log_report = self.finish_logs();
        let log = if self.skips_logs() { None } else { new_log_report.as_ref().or(self.log_report) };
        diagnosis::check_all(&self, assumptions, log)
    }

    /// The report on the added logs, in the light of the other inputs, and the verdicts on observed lines.
    pub fn decode(&mut self) -> (LogReport, LineVerdicts) {
        self.finish_configs();
        let (draft, verdicts) = self.log_analyzer.take().unwrap_or_default().finish_draft();
        let known = detect_environment(&self.witnesses, &self.census, None);
        self.census.add_environment(&draft.environment);
        self.unread.extend(
            draft.unread_files.iter().filter(|name| !self.possibly_unrelated.contains(*name)).cloned(),
        );
        self.are_logs_unrelated = draft.is_unrelated(|name| self.possibly_unrelated.contains(name));

        let environment = known.clone().or(&draft.environment);
        let report = config_causes::render_with_configs(draft.clone(), &known, &self.configs);
        self.faults = draft.faults(&report, &environment, &self.configs);
        (report, verdicts)
    }

    /// The steps for the report that `decode` has returned.
    pub fn steps_for(&self, report: &LogReport) -> Steps {
        diagnosis::check_all(self, &self.assumptions(), Some(report)).1
    }

    /// A project's folder gets the same answer as its configurations alone.
    pub fn skips_logs(&self) -> bool {
        self.are_logs_unrelated && self.witnesses.is_empty() && !self.configs.is_empty()
    }

    fn finish_configs(&mut self) {
        let (indexes, files): (Vec<_>, Vec<_>) = std::mem::take(&mut self.setup).into_iter().unzip();
        for (index, report) in indexes.into_iter().zip(examine_setup(&files)) {
            self.configs.to_mut()[index] = report;
        }
    }

    fn finish_logs(&mut self) -> Option<LogReport> {
        self.log_analyzer.is_some().then(|| self.decode().0)
    }
}

#[cfg(test)]
mod tests {
    use ringside_config as config;

    use super::*;
    use crate::rings::Verdict;
    use ringside_finding::FindingKind;

    const SINGLE_INGESTER_PAGE: &str =
        include_str!("../../../../../tests/fixtures/pages/05_single_rf3/loki-1.ring.json.http");
    const DEAD_JOIN_LIST_LOG: &str = include_str!("../../../../../public/samples/doctor/dead-join-list.log");
    const RF3_CONFIG: &str = "common: {replication_factor: 3}\nmemberlist: {join_members: [a]}\n";

    fn now() -> WallTime {
        WallTime::from_unix_secs(1_800_000_000)
    }

    #[test]
    fn inputs_of_every_kind_are_recognised_diagnosed_and_compared() {
        let mut inputs = ClusterInputs::default();
        assert!(inputs.is_empty());
        for (name, text, kind) in [
            ("loki-1", SINGLE_INGESTER_PAGE, InputKind::Page),
            ("loki.yaml", RF3_CONFIG, InputKind::Config),
            ("a.log", DEAD_JOIN_LIST_LOG, InputKind::Log),
        ] {
            assert_eq!(inputs.add_input(name, text.as_bytes()).unwrap(), DetectedInput::One(kind), "{name}");
        }
        assert!(matches!(inputs.add_input("shot.png", &b"\x89PNG\r\n"[..]), Err(UnusableInput::Foreign(_))));
        assert!(matches!(inputs.add_input("cut.json", &b"{\"shards\":["[..]), Err(UnusableInput::Page(_))));
        let CheckResult { situation: diagnosis, together: contradictions } = inputs.diagnose(now());
        assert_eq!(diagnosis.verdict, Verdict::Act);
        assert!(diagnosis.rests_on.contains("loki-1"), "{diagnosis:?}");
        assert!(contradictions.iter().any(|finding| finding.rule == "RING-FACTOR"), "{contradictions:?}");
    }

    #[test]
    fn a_cause_that_the_values_prove_comes_before_its_error() {
        let first_key = |replicas: usize| {
            let values = format!(
                "# helm.sh/chart: loki-6.55.0\ndeploymentMode: SingleBinary\nsingleBinary: {{replicas: {replicas}}}\n\
                 write: {{replicas: 0}}\nread: {{replicas: 0}}\nbackend: {{replicas: 0}}\n\
                 loki: {{useTestSchema: true, storage: {{type: s3, bucketNames: {{chunks: a, ruler: a, admin: a}}}}}}\n"
            );
            let mut inputs = ClusterInputs::default();
            inputs.add_input("error.txt", &b"too many unhealthy instances in the ring\n"[..]).unwrap();
            inputs.add_input("values.yaml", values.as_bytes()).unwrap();
            inputs.diagnose_in_full(now()).0.situation.findings[0].kind()
        };

        assert_eq!([1, 3].map(first_key), [FindingKind::Config, FindingKind::Log]);
    }

    #[test]
    fn an_error_of_the_operating_system_is_not_taken_for_one_message_that_quotes_it() {
        let mut inputs = ClusterInputs::default();
        let log = "mkdir : no such file or directory\nerror initialising module: compactor\n";
        inputs.add_input("start.log", log.as_bytes()).unwrap();

        assert_eq!(inputs.diagnose_in_full(now()).1.log.unwrap().incidents.len(), 1);
    }

    #[test]
    fn a_loki_that_never_had_a_folder_has_no_logs_to_copy() {
        let values = "# helm.sh/chart: loki-6.55.0\ndeploymentMode: SingleBinary\n\
            singleBinary: {replicas: 1, persistence: {enabled: false}}\n\
            write: {replicas: 0}\nread: {replicas: 0}\nbackend: {replicas: 0}\n\
            loki: {useTestSchema: true, commonConfig: {replication_factor: 1}, storage: {type: filesystem}}\n";
        let rules: Vec<_> = config::examine(values).unwrap().findings.iter().map(|it| it.rule).collect();

        assert!(rules.contains(&"READ-ONLY") && !rules.contains(&"RESTART-LOSS"), "{rules:?}");
    }

    #[test]
    fn every_configuration_is_compared_with_the_others_and_with_the_ring() {
        let config = |replication_factor: usize, label: &str| {
            format!(
                "common: {{replication_factor: {replication_factor}}}\nmemberlist: {{join_members: [a], cluster_label: {label}}}\n"
            )
        };
        let mut inputs = ClusterInputs::default();
        inputs.add_input("a.yaml", config(1, "x").as_bytes()).unwrap();
        inputs.add_input("b.yaml", config(1, "y").as_bytes()).unwrap();
        let CheckResult { situation: diagnosis, .. } = inputs.diagnose(now());
        assert_eq!(diagnosis.verdict, Verdict::Act);
        assert_eq!(diagnosis.findings[0].key, "FILES-LABEL");

        let mut inputs = ClusterInputs::default();
        inputs.add_input("loki-1", SINGLE_INGESTER_PAGE.as_bytes()).unwrap();
        inputs.add_input("a.yaml", config(1, "x").as_bytes()).unwrap();
        inputs.add_input("b.yaml", config(3, "x").as_bytes()).unwrap();
        let contradictions = inputs.diagnose(now()).together;
        let is_factor_finding_for_b = |finding: &config::ConfigFinding| {
            finding.rule == "RING-FACTOR" && finding.what.starts_with("b.yaml ")
        };
        assert!(contradictions.iter().any(is_factor_finding_for_b), "{contradictions:?}");

        // The log may be from before the label was set.
        let mut inputs = ClusterInputs::default();
        inputs.add_input("a.yaml", config(1, "x").as_bytes()).unwrap();
        inputs.add_input("a.log", DEAD_JOIN_LIST_LOG.as_bytes()).unwrap();
        let CheckResult { situation: diagnosis, together: contradictions } = inputs.diagnose(now());
        assert_eq!((diagnosis.findings[0].key, contradictions[0].rule), ("log", "LOG-LABEL"));
    }

    #[test]
    fn only_files_can_have_the_same_id_while_processes_respond() {
        for (names, expected) in
            [(["a/config", "b/config", "a.yaml"], false), (["a/config", "a.yaml", "b.yaml"], true)]
        {
            let mut inputs = ClusterInputs::default();
            inputs.add_input("loki-1", SINGLE_INGESTER_PAGE.as_bytes()).unwrap();
            for name in names {
                let text = format!("{RF3_CONFIG}ingester:\n lifecycler:\n  id: host\n");
                inputs.add_input(name, text.as_bytes()).unwrap();
            }
            let contradictions = inputs.diagnose(now()).together;
            assert_eq!(contradictions.iter().any(|finding| finding.rule == "FILES-SAME"), expected);
        }
    }

    #[test]
    fn a_mistake_in_a_watched_configuration_is_less_urgent_than_in_a_file() {
        for (name, expected) in [("a/config", Verdict::CantTell), ("a.yaml", Verdict::Act)] {
            let mut inputs = ClusterInputs::default();
            inputs.census.is_polled = true;
            inputs.add_input("loki-1", SINGLE_INGESTER_PAGE.as_bytes()).unwrap();
            let text = format!("{RF3_CONFIG}ingester:\n lifecycler:\n  heartbeat_period: 5m\n");
            inputs.add_input(name, text.as_bytes()).unwrap();
            let findings = inputs.diagnose(now()).situation.findings;
            let finding = findings.iter().find(|finding| finding.key == "config").unwrap();
            assert_eq!(finding.verdict, expected);
        }
    }

    #[test]
    fn config_of_another_product_is_the_headline_only_if_it_is_the_sole_input() {
        let mimir = "activity_tracker:\n  filepath: /a\nmemberlist:\n  join_members: [mimir:7946]\n";
        let mut inputs = ClusterInputs::default();
        inputs.add_input("mimir.yaml", mimir.as_bytes()).unwrap();
        let (processes, configs) = (Vec::new(), inputs.configs().to_vec());
        let CheckResult { situation: diagnosis, .. } =
            ClusterInputs::new(processes, &configs, None).diagnose(now());
        assert_eq!(diagnosis.verdict, Verdict::CantTell);
        assert!(diagnosis.headline.contains("Mimir"), "{diagnosis:?}");
        inputs.add_input("loki-1", SINGLE_INGESTER_PAGE.as_bytes()).unwrap();
        assert!(!inputs.diagnose(now()).situation.headline.contains("Mimir"));
    }

    /// The commands for a ring in which one of three ingesters was killed.
    fn commands_for(prompt: &str, log: &str) -> String {
        let page = include_str!("../../../../../public/samples/one-unhealthy.json");
        let mut inputs = ClusterInputs::default();
        inputs.add_input("loki-1", [prompt, page].concat().as_bytes()).unwrap();
        if !log.is_empty() {
            inputs.add_input("a.log", log.as_bytes()).unwrap();
        }
        inputs.diagnose_with_steps(now()).2.to_checklist("")
    }

    #[test]
    fn steps_about_a_ring_are_for_the_platform_of_a_prompt_or_a_log() {
        let line = "level=info ts=2026-11-22T10:16:50Z caller=loki.go:1 msg=\"Loki started\"\n";
        let prompt = "$ kubectl get --raw /api/v1/namespaces/obs/pods/loki-1:3100/proxy/ring\n";
        for (prompt, log, expected) in [
            (prompt, String::new(), "kubectl -n obs describe pod loki-"),
            ("", format!("$ docker compose logs\n{line}"), "$(docker ps -lq -f 'name=loki-"),
            ("", format!("$ journalctl -u loki-write\n{line}"), "systemctl status loki-write"),
        ] {
            let command = commands_for(prompt, &log);
            assert!(command.contains(expected), "{command}");
        }
    }

    #[test]
    fn only_the_finding_that_explains_a_rejected_config_is_left_to_the_log() {
        let log =
            "level=error msg=\"validating config\" err=\"CONFIG ERROR: invalid query_scheduler config\"";
        let config = "query_scheduler:\n  scheduler_ring:\n    replication_factor: 1\n";
        let mut inputs = ClusterInputs::default();
        for (name, text) in [("a.yaml", config), ("b.yaml", config), ("a.log", log)] {
            inputs.add_input(name, text.as_bytes()).unwrap();
        }
        let findings = inputs.configs().iter().flat_map(|config| &config.examined.findings);
        let mistake_count = findings.filter(|finding| finding.severity == config::Severity::Act).count();
        let findings = inputs.diagnose(now()).situation.findings;
        assert_eq!(findings.iter().filter(|finding| finding.key == "config").count(), mistake_count - 1);
    }

    fn diagnose_paste(text: &str) -> crate::rings::ClusterDiagnosis {
        let mut inputs = ClusterInputs::default();
        inputs.add_input("paste", text.as_bytes()).unwrap();
        inputs.diagnose(now()).situation
    }

    #[test]
    fn an_unknown_error_without_its_log_line_is_quoted_and_counts_as_read() {
        for error in ["rpc error: code = Unavailable desc = the upstream went away", "502 Bad Gateway"] {
            let findings = diagnose_paste(&format!("\n{error}\n")).findings;
            assert!(matches!(&findings[..], [only] if only.what.contains(error)), "{findings:?}");
        }
    }

    #[test]
    fn a_known_cause_is_recognised_in_an_unknown_message_unless_it_is_too_general() {
        let diagnose = |error: &str| {
            diagnose_paste(&format!("level=error msg=\"unable to map rule files\" err=\"{error}\""))
        };

        let diagnosis = diagnose("mkdir /scratch: read-only file system");
        assert_eq!(diagnosis.verdict, Verdict::CantTell);
        assert!(diagnosis.headline.contains("no writable volume at /scratch"), "{diagnosis:?}");
        assert!(diagnosis.first.what.contains("path_prefix") && !diagnosis.headline.contains("start"));
        assert!(diagnose("mkdir rules: permission denied").headline.contains("allowed to write to rules"));
        assert_eq!(diagnose("cannot unmarshal string into Go value").first.what, "");
    }

    #[test]
    fn a_message_of_several_lines_does_not_hide_the_fatal_error_after_it() {
        for end in ["\"", "\" retries=0"] {
            let log = format!(
                "level=warn msg=retrying err=\"1 error occurred:\n\t* i/o timeout\n{end}\n\
                 failed to init delete store: failed to get s3 object\n"
            );
            assert_eq!(diagnose_paste(&log).verdict, Verdict::Act, "{log}");
        }
    }

    #[test]
    fn the_first_step_after_a_failed_start_fits_the_folder_and_the_fault() {
        for (error, advice) in [
            ("mkdir /var/loki: read-only file system", "persistence.enabled"),
            ("mkdir /srv/lines: read-only file system", "path_prefix"),
            ("get segment range: segments are not sequential", "missing file"),
        ] {
            let step =
                diagnose_paste(&format!("level=error msg=\"error running loki\" err=\"{error}\"")).first;
            assert!(step.what.contains(advice), "{step:?}");
        }
    }

    #[test]
    fn analyzed_and_raw_logs_give_the_same_diagnosis() {
        let mut from_raw = ClusterInputs::default();
        from_raw.add_input("loki-1", SINGLE_INGESTER_PAGE.as_bytes()).unwrap();
        from_raw.add_input("loki.yaml", RF3_CONFIG.as_bytes()).unwrap();
        let (processes, configs) = (from_raw.witnesses.clone(), from_raw.configs().to_vec());
        from_raw.add_input("a.log", DEAD_JOIN_LIST_LOG.as_bytes()).unwrap();

        let mut analyzer = LogAnalyzer::new();
        analyzer.begin_file("a.log");
        analyzer.feed(DEAD_JOIN_LIST_LOG.as_bytes());
        let log_report =
            config_causes::render_with_configs(analyzer.finish_draft().0, &Default::default(), &configs);
        let from_analyzed = ClusterInputs::new(processes, &configs, Some(&log_report));
        assert_eq!(from_analyzed.diagnose(now()), from_raw.diagnose(now()));
    }
}
