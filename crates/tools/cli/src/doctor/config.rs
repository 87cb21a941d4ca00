//! `ringside config`: checks Loki configuration files and prints the findings and effective values.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use clap::Args;
use ringside_config::finder::{FileQuestion, FileRole, Installation, UsedFile};
use ringside_config::setup::{Setup, SetupFile, read_setup};
use ringside_config::upgrade_loss::is_upgrade_loss;
use ringside_config::{
    ConfigError, ConfigFinding, ConfigReport, ConfigValue, EffectiveValue, Fix, Severity, SitePage,
    ValueOrigin, check_on_day,
};
use ringside_doctor::case::ClusterInputs;
use ringside_doctor::case::report::{describe_origin, format_finding_counts};
use ringside_doctor::input::kind::{self, InputKind};
use ringside_engine::base::document::{Document, DocumentWriter as _, Style};
use ringside_engine::base::table::Table;
use ringside_finding::Verdict;
use ringside_whatif::cluster::reading::read_manifests_of;
use ringside_whatif::survives::summary::Summary;
use serde::Serialize;
use serde_json::Value as Json;

use super::blocks::{add_row, add_scenario, add_title, row_prefix, verdict_style};
use crate::CommandOutcome;
use crate::clock::{self, today};
use crate::files::walk::Walk;
use crate::files::{ClusterFiles, Usage};
use crate::input::{self, InputError, Limit};
use crate::question::FilesQuestion;
use crate::terminal::{is_stdout_terminal, json_line, print_warning};

/// Check a Loki configuration: what is wrong, why, and how to fix it.
#[derive(Args)]
pub(crate) struct ConfigCommand {
    /// A folder, Loki's configuration, the output of /config, or values of its Helm chart; `-` reads standard input
    #[arg(value_name = "FILE|DIR", required = true)]
    paths: Vec<PathBuf>,
    /// Print one JSON object
    #[arg(long)]
    json: bool,
    /// Also show what is only good to know, and the values that differ from Loki's defaults
    #[arg(short, long)]
    verbose: bool,
    /// Like --verbose, with all values
    #[arg(long)]
    all: bool,
}

const USAGE: Usage<'_> = Usage { command: "config", flag: None };

const NOT_VALIDATED: &str = "Loki’s own validation wasn’t run. To see whether it accepts the rendered configuration, \
    run `loki -config.file=FILE -verify-config`.";

/// The maximum number of rows in the table of values, chosen so that it fits on a screen together with the
/// findings.
const MAX_ROWS: usize = 20;

/// Their notes say what wasn't checked, so those are named even without `--verbose`.
const GAP_RULES: [&str; 9] = [
    "CHART-RELEASE",
    "CONFIG-PART",
    "CONFIG-TEXT",
    "DOCUMENTS",
    "FLAGS-ONLY",
    "OTHER-PRODUCT",
    "TEXT-REPAIRED",
    "TEXT-TAKEN-OUT",
    "VALUES-UNREAD",
];

#[derive(Serialize)]
struct ConfigReportJson<'a> {
    findings: Vec<FindingJson<'a>>,
    effective: Vec<ValueJson<'a>>,
}

#[derive(Serialize)]
struct FindingJson<'a> {
    rule: &'static str,
    severity: &'static str,
    file: &'a str,
    line: Option<usize>,
    /// A summary of the problem.
    what: &'a str,
    /// The explanation of the problem.
    why: &'a str,
    #[serde(rename = "do")]
    advice: &'a str,
    source: &'static str,
    fix: Option<String>,
    scenario: Option<String>,
}

#[derive(Serialize)]
struct ValueJson<'a> {
    file: &'a str,
    key: &'a str,
    value: Json,
    origin: &'static str,
    /// For a derived value, where it is derived from.
    from: Option<&'a str>,
    line: Option<usize>,
    note: &'a str,
}

impl ConfigCommand {
    pub(crate) fn run(&self) -> Result<(Document, CommandOutcome), InputError> {
        let mut walk = Walk::default();
        let mut originals = BTreeMap::new();
        for path in &self.paths {
            if path.is_dir() {
                walk.add_folder(path)?;
            } else {
                let (text, bytes) = input::read_with_bytes(path, input::open(path)?, Limit::ClusterFiles)?;
                walk.add_named(path, text)?;
                originals.insert(input::display_name(path), bytes);
            }
        }
        let found = ClusterFiles::find(walk);
        let (installation, open) = match (found.choose(USAGE), &found.found.installations[..]) {
            (Ok(installation), _) => (installation, None),
            // What starts Loki may have findings of its own.
            (Err(open), [only @ Installation { question: Some(FileQuestion::Missing { .. }), .. }]) => {
                (only, Some(open))
            }
            (Err(open), _) => return Err(open.into()),
        };

        let is_alone = installation.files.len() == 1;
        let mut files = Vec::new();
        let mut errors = Vec::new();
        let mut skipped = Vec::new();
        for UsedFile { path: name, text, role } in &installation.files {
            match SetupFile::read(name, text) {
                // Alone, a file that only names its configuration leaves nothing to check.
                Ok(file)
                    if is_alone
                        && (file.needs_config() || file.needs_values())
                        && let Err(error) = ringside_config::examine(text)
                        && (file.needs_values() || matches!(error, ConfigError::Named { .. })) =>
                {
                    return Err(open.map_or_else(|| InputError::unusable(name, error), InputError::from));
                }
                Ok(file) => {
                    files.push(file.decoded_from(originals.get(name).map_or(text.as_bytes(), Vec::as_slice)))
                }
                // Such a file only counts together with the others.
                Err(ConfigError::Wrapped { .. } | ConfigError::Other { .. } | ConfigError::Named { .. })
                    if !found.is_named(name) && !matches!(role, FileRole::Config { .. }) && !is_alone => {}
                Err(_) if !found.is_named(name) && *role == FileRole::Supports => {}
                Err(error) if error.is_harmless() => skipped.push(InputError::unusable(name, error)),
                Err(error) => {
                    let is_page = kind::detect(text.as_bytes(), true) == InputKind::Page;
                    // The only input is an endpoint response, so diagnose it as `ringside check` would
                    // instead of failing.
                    if is_page && is_alone && !self.json {
                        return super::report::report_for_page(name, text);
                    }
                    let error = InputError::unusable(name, error);
                    errors.push(input::wrong_command_or(Path::new(name), text, Ok(InputKind::Config), error));
                }
            }
        }
        // A file that isn't a configuration only fails the command if no file is usable, or with `--json`.
        if files.is_empty() {
            errors.append(&mut skipped);
        }
        if files.is_empty() || self.json {
            errors.drain(..).next().map_or(Ok(()), Err)?;
        }
        let files = named_reports(&files);
        let prefix_len = common_dir_len(files.iter().map(|(name, _)| name.as_str()));
        let mut inputs = ClusterInputs::default();
        files
            .iter()
            .for_each(|(name, report)| inputs.add_config(name[prefix_len..].to_owned(), report.clone()));
        let cross_file_findings = inputs.diagnose(clock::system_now()).together;
        let needs_action = |finding: &ConfigFinding| finding.severity == Severity::Act;
        let all_findings = files.iter().flat_map(|(_, report)| &report.findings).chain(&cross_file_findings);
        let outcome = if all_findings.into_iter().any(needs_action) || !errors.is_empty() {
            CommandOutcome::Unhealthy
        } else {
            CommandOutcome::Healthy
        };
        let text = if self.json {
            format_json(&files, &cross_file_findings).into()
        } else {
            if !is_stdout_terminal() {
                repeat_advice_for_diffs(&files);
            }
            errors.append(&mut skipped);
            let mut findings =
                files.iter().flat_map(|(_, report)| &report.findings).chain(&cross_file_findings);
            let is_brief = !self.is_verbose() && !findings.any(|finding| self.shows(finding));
            let note = if is_brief { found.describe_briefly() } else { found.describe() };
            let mut document = introduce(installation, open, &note);
            document.append(self.format_report(&files, &cross_file_findings, &errors));
            document
        };
        Ok((text, outcome))
    }

    fn format_report(
        &self,
        files: &[(String, ConfigReport)],
        cross_file_findings: &[ConfigFinding],
        errors: &[InputError],
    ) -> Document {
        let mut document = Document::default();
        for error in errors {
            document.paragraph(error.to_string());
            document.blank_line();
        }
        let mut files: Vec<_> = files.iter().collect();
        files.sort_by_key(|(_, report)| !report.findings.iter().any(is_upgrade_loss));
        if !cross_file_findings.is_empty() {
            for loss in files.iter().flat_map(|(_, report)| &report.findings).filter(|it| is_upgrade_loss(it))
            {
                document.paragraph(format!("{} {}", loss.what, loss.advice));
                document.blank_line();
            }
            self.add_findings(&mut document, "Between the files", "", cross_file_findings);
            document.blank_line();
        }
        for (index, (name, report)) in files.iter().enumerate() {
            if index > 0 && files[index - 1].1.findings.iter().any(|finding| self.shows(finding)) {
                document.blank_line();
            }
            let subject =
                if report.place.is_empty() { name.clone() } else { format!("{name}, {}", report.place) };
            self.add_findings(&mut document, &subject, name, &report.findings);
            if self.is_verbose() {
                self.add_values(&mut document, report);
                if index + 1 < files.len() && report.findings.is_empty() {
                    document.blank_line();
                }
            }
        }
        if self.is_verbose()
            || files.iter().flat_map(|(_, report)| &report.findings).any(|finding| self.shows(finding))
        {
            document.blank_line();
        }
        document.paragraph(NOT_VALIDATED);
        if !self.is_verbose() {
            let hint = "Add --verbose to see what is good to know, and the values that Loki uses.";
            document.styled([], [Style::Faint.span(hint)]);
        }
        document
    }

    const fn is_verbose(&self) -> bool {
        self.verbose || self.all
    }

    fn shows(&self, finding: &ConfigFinding) -> bool {
        self.is_verbose() || Verdict::from(finding.severity).needs_attention()
    }

    /// Adds how many findings `subject` has, in the colour of the worst, and then each of them.
    fn add_findings(&self, document: &mut Document, subject: &str, name: &str, findings: &[ConfigFinding]) {
        let worst = findings.iter().map(|finding| finding.severity).max().unwrap_or_default();
        let counts = verdict_style(worst.into()).span(format!("{}.", format_finding_counts(findings)));
        document.styled([], [Style::Strong.span(format!("{subject}: ")), counts]);

        for gap in findings.iter().filter(|it| !self.shows(it) && GAP_RULES.contains(&it.rule)) {
            document.item("  ", format!("{} ({})", gap.what, gap.rule));
        }

        // Deploying any of the fixes is an upgrade.
        let mut findings: Vec<_> = findings.iter().filter(|finding| self.shows(finding)).collect();
        findings.sort_by_key(|finding| !is_upgrade_loss(finding));
        for finding in findings {
            add_finding(document, name, finding);
        }
    }

    /// Adds the table of effective values. Without `--all`, values that equal Loki's defaults are left out.
    fn add_values(&self, document: &mut Document, report: &ConfigReport) {
        let is_shown = |value: &&EffectiveValue| self.all || !value.is_default();
        let mut rows: Vec<([String; 3], usize)> = Vec::new();
        for value in report.effective.iter().filter(is_shown) {
            let cells = [value.key.clone(), value.value.to_string(), describe_origin(value)];
            // A value that all rings get from the same setting is shown once.
            let last_key_segment = |key: &str| key.rsplit('.').next().map(str::to_owned);
            let is_duplicate = |(existing, _): &&mut ([String; 3], usize)| {
                existing[1..] == cells[1..]
                    && last_key_segment(&existing[0]) == last_key_segment(&cells[0])
                    && !value.is_explicit()
            };
            match rows.iter_mut().find(is_duplicate).filter(|_| !self.all) {
                Some((_, duplicate_count)) => *duplicate_count += 1,
                None => rows.push((cells, 0)),
            }
        }
        if rows.is_empty() {
            return;
        }
        let max_rows = if self.all { usize::MAX } else { MAX_ROWS };
        let hidden_count = rows.len().saturating_sub(max_rows);
        let visible_rows =
            rows.into_iter().take(max_rows).map(
                |([key, value, from], duplicate_count)| match duplicate_count {
                    0 => [key, value, from],
                    duplicate_count => [format!("{key} (and {duplicate_count} more)"), value, from],
                },
            );
        let mut table = Table::new(&["KEY", "VALUE", "FROM"]);
        visible_rows.for_each(|row| table.add_row(row));
        document.add_table(table);
        if hidden_count > 0 {
            document.paragraph(format!("{hidden_count} more with --all"));
        }
    }
}

/// Starts with the table's headline, or with what that needs.
fn introduce(installation: &Installation, open: Option<FilesQuestion>, note: &str) -> Document {
    let mut document = Document::default();
    let headline =
        open.map(|open| open.headline).or_else(|| Some(Summary::of_files(&installation.texts())?.headline));
    if let Some(headline) = headline {
        document.heading(headline);
    }
    if !note.is_empty() {
        document.paragraph(note);
    }
    if !document.is_empty() {
        document.blank_line();
    }
    document
}

/// Checks one configuration. Other commands call this when the user passes them one by mistake.
pub(crate) fn report_for_config(name: &str, text: &str) -> Result<(Document, CommandOutcome), InputError> {
    let file = SetupFile::read(name, text).map_err(|error| InputError::unusable(name, error))?;
    let files = named_reports(&[file]);
    let needs_action = files.iter().any(|(_, report)| report.max_severity() == Some(Severity::Act));
    let command = ConfigCommand { paths: Vec::new(), json: false, verbose: false, all: false };
    let text = command.format_report(&files, &[], &[]);
    Ok((text, if needs_action { CommandOutcome::Unhealthy } else { CommandOutcome::Healthy }))
}

fn named_reports(files: &[SetupFile]) -> Vec<(String, ConfigReport)> {
    let Setup { reports, facts } = read_setup(files);
    let mut reports: Vec<_> = reports.into_iter().map(|report| (report.name, report.examined)).collect();
    // Only the manifests together show the volumes.
    let sources: Vec<_> = files.iter().filter_map(SetupFile::source).collect();
    let of_manifests = read_manifests_of(&sources);
    let mut findings = of_manifests.as_ref().map(ringside_config::check_manifests).unwrap_or_default();
    findings.extend(of_manifests.or(facts).and_then(|facts| check_on_day(&facts, &today())));
    let reported = || reports.iter().flat_map(|(_, report)| &report.findings);
    findings.retain(|new| reported().all(|other| (other.rule, &other.what) != (new.rule, &new.what)));
    if let Some((_, report)) = reports.first_mut() {
        report.findings.extend(findings);
        report.findings.sort_by_key(|finding| Verdict::from(finding.severity));
    }
    reports
}

/// The length of the directory prefix that all names share.
fn common_dir_len<'a>(mut names: impl Iterator<Item = &'a str>) -> usize {
    let first = names.next().unwrap_or_default();
    let shared_len = names.fold(first.len(), |limit, name| {
        first.bytes().zip(name.bytes()).take(limit).take_while(|(a, b)| a == b).count()
    });
    first.as_bytes()[..shared_len].iter().rposition(|byte| *byte == b'/').map_or(0, |slash| slash + 1)
}

fn add_finding(document: &mut Document, name: &str, finding: &ConfigFinding) {
    let ConfigFinding { rule, severity, line, what: summary, why: reason, advice, source, fix: _ } = finding;
    let location = match line {
        Some(line) => format!("{name}:{line} "),
        None if name.is_empty() => String::new(),
        None => format!("{name} "),
    };
    let verdict = Verdict::from(*severity);
    let label = if verdict.needs_attention() { verdict.title() } else { "Good to know" };
    add_title(document, verdict, label, &format!("{location}{summary}"));
    add_row(document, "why", reason);
    add_row(document, "do", advice);
    add_row(document, "see", &format!("{rule}; {source}"));
    if let Some(page) = SitePage::of_rule(rule) {
        add_row(document, "read", &page.describe());
    }
    if let Some(scenario) = finding.scenario() {
        add_scenario(document, &row_prefix("try"), &scenario);
    }
    if let Some(fix) = shown_fix(finding) {
        document.blank_line();
        document.diff(fix.diff(name));
    }
}

/// Users pipe the whole output into `patch`, so notes, which need no change, get no diff.
fn shown_fix(finding: &ConfigFinding) -> Option<&Fix> {
    if Verdict::from(finding.severity).needs_attention() { finding.fix.as_ref() } else { None }
}

/// `patch` drops the text around a diff, which may say what has to be done first, or when the diff doesn't apply.
/// Standard error bypasses the pipe.
fn repeat_advice_for_diffs(files: &[(String, ConfigReport)]) {
    let findings = files.iter().flat_map(|(_, report)| &report.findings);
    if findings.clone().any(|finding| shown_fix(finding).is_some()) {
        for ConfigFinding { rule, what, advice, .. } in findings.filter(|it| is_upgrade_loss(it)) {
            print_warning(&format!("read this before you deploy any diff ({rule}): {what} {advice}"));
        }
    }

    for (name, report) in files {
        for finding in report.findings.iter().filter(|finding| shown_fix(finding).is_some()) {
            let ConfigFinding { rule, what, advice, .. } = finding;
            print_warning(&format!(
                "read this before you deploy the diff for {name} ({rule}): {what} {advice}"
            ));
        }
    }
}

fn format_json(files: &[(String, ConfigReport)], cross_file_findings: &[ConfigFinding]) -> String {
    let per_file = files
        .iter()
        .flat_map(|(name, report)| report.findings.iter().map(|finding| (name.as_str(), finding)));
    let findings =
        cross_file_findings.iter().map(|finding| ("", finding)).chain(per_file).map(|(name, finding)| {
            FindingJson {
                rule: finding.rule,
                severity: finding.severity.name(),
                file: name,
                line: finding.line,
                what: &finding.what,
                why: &finding.why,
                advice: &finding.advice,
                source: finding.source,
                fix: finding.fix.as_ref().map(|fix| fix.diff(name)),
                scenario: finding.scenario(),
            }
        });
    let effective = files.iter().flat_map(|(name, report)| {
        report.effective.iter().map(move |value| ValueJson {
            file: name,
            key: &value.key,
            value: match &value.value {
                ConfigValue::Unknown => Json::Null,
                ConfigValue::Bool(value) => (*value).into(),
                ConfigValue::Int(value) => (*value).into(),
                ConfigValue::List(items) => {
                    items.iter().map(|item| ringside_config::without_password(item)).collect()
                }
                other => other.to_string().into(),
            },
            origin: match value.origin {
                ValueOrigin::Given { .. } => "given",
                ValueOrigin::Default => "default",
                ValueOrigin::Derived { .. } => "derived",
            },
            from: match &value.origin {
                ValueOrigin::Derived { from, .. } => Some(from),
                _ => None,
            },
            line: value.line(),
            note: &value.note,
        })
    });
    let json_report = ConfigReportJson { findings: findings.collect(), effective: effective.collect() };
    json_line(&json_report)
}
