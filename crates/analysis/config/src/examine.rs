//! Checks a pasted configuration in any form: plain YAML, YAML with broken indentation, a document that
//! embeds one, or command-line flags.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use ringside_cluster::facts::Leftover;
use ringside_cluster::version::Version;
use ringside_engine::base::redact::redact;
use ringside_engine::base::sort;
use ringside_engine::base::text::plural_without_separators;
use ringside_finding::templates::TemplateArgs;

use super::edit::YamlEditor;
use super::facts::effective::Settings;
use super::facts::{find_unwritable, read_facts, read_settings};
use super::helm::versions;
use super::rules::{self, build_finding};
use super::source::file::ConfigFile;
use super::source::flags::{self, CommandLine};
use super::source::helm_command::{find_installs, find_names};
use super::source::service::{LokiService, find_services};
use super::source::startup::Startup;
use super::source::wrapper::ChartRef;
use super::source::{helm_set, recognise};
use super::syntax::{encoded, indent};
use super::value::display_value;
use super::{
    ConfigError, ConfigFinding, ConfigFlavour, ConfigReport, Fix, Severity, ValueOrigin, assumed_version,
    leftovers,
};
use ringside_engine::base::collect::CollectTree;

/// The maximum number of fixes that are verified. Any further fix is dropped, but real configurations have
/// fewer findings than this. The limit keeps the time linear in the size of the text.
const MAX_FIXES_TO_VERIFY: usize = 40;

/// What it takes for a finding to be urgent.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Certainty {
    /// It holds for the likeliest version, in a cluster. A gate must not pass what it can't rule out.
    Likely,
    /// It holds for every version and number of processes that the files allow.
    Proven,
}

/// Checks a pasted text, and returns its findings and effective values. The text may be a configuration, a
/// document that wraps one, or the flags of a command line.
pub fn examine(text: &str) -> Result<ConfigReport, ConfigError> {
    examine_for_chart(text, None)
}

/// Like [`examine`], for this version of the chart unless the text names another.
pub fn examine_for_chart(text: &str, chart_version: Option<Version>) -> Result<ConfigReport, ConfigError> {
    examine_alone(text, &Startup { chart_version, ..Startup::default() })
}

/// Like [`examine_for_chart`], but faster.
pub fn examine_without_fixes(
    text: &str,
    chart_version: Option<Version>,
) -> Result<ConfigReport, ConfigError> {
    examine_alone(text, &Startup { chart_version, omits_fixes: true, ..Startup::default() })
}

fn examine_alone(text: &str, startup: &Startup) -> Result<ConfigReport, ConfigError> {
    let result = examine_with(text, startup, Certainty::Likely);
    let findings =
        if text.contains("healthcheck") { rules::health::check(&find_services(text)) } else { Vec::new() };
    if findings.is_empty() {
        return result;
    }
    let mut examined = result.or_else(|_| unknown_config_report())?;
    examined.findings.splice(..0, findings);
    sort::by_key(&mut examined.findings, |finding| Reverse(finding.severity));
    Ok(examined)
}

pub(super) fn examine_with(
    text: &str,
    startup: &Startup,
    certainty: Certainty,
) -> Result<ConfigReport, ConfigError> {
    let examine_copy = |copy: &str| {
        let file = ConfigFile::read(copy, startup).ok()?;
        let mut report = examine_file(&file);
        clear_fixes(&mut report);
        Some(conclude(file, report, certainty))
    };
    let parse_error = match ConfigFile::read(text, startup) {
        Ok(mut file) => {
            let mut report = examine_file(&file);
            // What `/config` returns isn't a file that the user can edit.
            if file.is_dump() || startup.omits_fixes {
                clear_fixes(&mut report);
            }
            verify_fixes(text, startup, &mut report);
            let assumed_version = file.chart_version;
            if !startup.omits_other_charts
                && let Some(finding) = check_other_chart_versions(&mut file, &report)
            {
                let index = report.findings.partition_point(|existing| existing.severity >= finding.severity);
                report.findings.insert(index, finding);
            }
            if file.chart_version != assumed_version {
                file.set_chart_version(assumed_version);
            }
            return Ok(conclude(file, report, certainty));
        }
        Err(ConfigError::TooLarge { bytes }) => return Err(ConfigError::TooLarge { bytes }),
        // A configuration within another chart's values may be for any of its programs.
        Err(error @ ConfigError::OldChart { .. }) => return Err(error),
        Err(error) if startup.files.len() > 1 => return Err(error),
        Err(error) => error,
    };
    if parse_error.is_syntax() {
        let reindented =
            indent::reindent_first_line(text).filter(|_| matches!(parse_error, ConfigError::Indent { .. }));
        if let Some((text, line, indent)) = reindented
            && let Some(mut examined) = examine_copy(&text)
        {
            let spaces = plural_without_separators(indent, "space");
            examined.findings.insert(0, build_finding("FIRST-LINE", Some(line), &[("spaces", &spaces)]));
            return Ok(examined);
        }
        // If the text looks like a configuration, report its syntax error. Parsing it as a command line could
        // pick up flags from its comments.
        if text.lines().any(recognise::opens_section) {
            return Err(parse_error);
        }
    } else if let Some((key, embedded)) = encoded::find(text)
        && let Some(mut examined) = examine_copy(&embedded)
    {
        examined.place = key;
        return Ok(examined);
    }
    if let Some(values) = helm_set::parse(text) {
        let startup =
            Startup { chart: Some(ChartRef::from_text(text)), names: find_names(text), ..startup.clone() };
        let mut examined = examine_generated_yaml(&values, &startup, false, certainty)?;
        if let Some(facts) = &mut examined.facts {
            let unread = find_installs(text).into_iter().flat_map(|install| install.arguments.unread);
            facts.add_leftovers(unread.map(Leftover::Input));
        }
        return Ok(examined);
    }
    // A file that starts Loki may also start Prometheus or Tempo, which have flags of the same names.
    let command = match &find_services(text)[..] {
        [] => flags::parse(text),
        services => flags::to_settings(services.iter().flat_map(|service| &service.flags)),
    };
    examine_flags(&command.ok_or(parse_error)?, certainty)
}

/// Reads the facts, adds their findings, and lowers the urgent findings that are less certain than required.
fn conclude(mut file: ConfigFile<'_>, mut report: ConfigReport, certainty: Certainty) -> ConfigReport {
    let mut facts = read_facts(&file);
    if certainty == Certainty::Proven {
        assumed_version::qualify(&mut file, &mut report, examine_file);
        // The versions that were tried may deploy other pods.
        file.topology.clone_from(&report.topology);
        let values = report.effective.iter().map(|value| (value.key.as_str(), value)).collect_tree();
        let context = rules::RuleContext { values, file: &file, invalid_values: Vec::new() };
        rules::chart_doubts::qualify(&context, &mut report.findings);
        rules::peers::qualify(&context, &mut report.findings);
    }
    // What stops Loki in the values that were read still replaces an answer, which then names its condition.
    if let Some(facts) = &mut facts {
        leftovers::add_unused_findings(facts, &report);
        if let Some(folder) = find_unwritable(&file, facts) {
            report
                .findings
                .insert(0, rules::cluster::report_unwritable(&folder, &facts.files, file.retired_chart));
        }
        if let Some(finding) = rules::variables::check(&file, facts) {
            let index = report.findings.partition_point(|other| other.severity >= finding.severity);
            report.findings.insert(index, finding);
        }
        facts.stopped_by = rules::stopping::find(&file, &report);
    }
    if certainty == Certainty::Proven {
        rules::cluster::qualify(&file, &mut report.findings);
    }
    if let Some(facts) = &facts {
        // Lost logs matter more than the other findings of their severity.
        for finding in rules::cluster::check(&file, facts).into_iter().rev() {
            let index = report.findings.iter().position(|other| other.severity <= finding.severity);
            report.findings.insert(index.unwrap_or(report.findings.len()), finding);
        }
    }
    ConfigReport { facts, ..report }
}

/// Returns a fix that sets `key` to `value`. The key may belong to Loki's configuration or to the Helm chart.
pub fn build_setting_fix(text: &str, key: &str, value: &str) -> Option<Fix> {
    let file = ConfigFile::parse(text).ok().filter(|file| !file.is_dump())?;
    let path = if file.entry_at(key).is_some() { key.to_owned() } else { file.path_for_key(key) };
    let editor = YamlEditor { text, tree: &file.tree };
    let edit = editor.set(file.root, &path.split('.').collect::<Vec<_>>(), value)?;
    Fix::new(text, vec![edit], "")
        .filter(|fix| recheck(&fix.apply(text), &file.startup, &examine_file(&file)).is_some())
}

/// Returns a report in which all values are unknown, for a configuration whose content isn't available.
pub(super) fn unknown_config_report() -> Result<ConfigReport, ConfigError> {
    let mut file = ConfigFile::parse("common: {}\n")?;
    file.is_partial = true;
    Ok(examine_file(&file))
}

/// Returns a report whose only finding is that this file isn't valid YAML. `None` unless `error` is a
/// syntax error.
pub fn syntax_error_report(name: &str, error: &ConfigError) -> Option<ConfigReport> {
    let finding = build_finding("YAML", None, &[("name", &name), ("error", error)]);
    let report = unknown_config_report().ok().filter(|_| error.is_syntax())?;
    Some(ConfigReport { findings: vec![finding], ..report })
}

fn examine_file(file: &ConfigFile<'_>) -> ConfigReport {
    let Settings { mut values, invalid_values, .. } = read_settings(file);
    let by_key = values.iter().map(|value| (value.key.as_str(), value)).collect_tree();
    let mut findings = rules::check_all(&rules::RuleContext { values: by_key, file, invalid_values });
    mention_removed_lines(&mut findings);
    if let ConfigFlavour::Sibling(_) = file.flavour {
        // Loki's sibling projects have defaults of their own.
        values.retain(|value| value.is_explicit() && value.key.starts_with("memberlist."));
    }
    let (topology, location) = (file.topology.clone(), file.root_path.clone());
    ConfigReport {
        flavour: file.flavour,
        findings,
        effective: values,
        topology,
        place: location,
        facts: None,
    }
}

/// If lines were removed from the text and the first finding needs action, mentions the removal in that
/// finding.
fn mention_removed_lines(findings: &mut [ConfigFinding]) {
    let Some(removal) = findings.iter().find(|finding| finding.rule == "TEXT-TAKEN-OUT") else { return };
    let note = format!(" {}", removal.what);
    if findings[0].severity == Severity::Act {
        findings[0].why += &note;
    }
}

/// Returns the rule IDs of all findings that need action.
fn actionable_rules(report: &ConfigReport) -> Vec<&'static str> {
    let actionable = report.findings.iter().filter(|finding| finding.severity == Severity::Act);
    actionable.map(|finding| finding.rule).collect_tree()
}

/// If the Helm values name no chart version, and another version than the assumed one would give different
/// findings, returns a finding that says which version was assumed.
fn check_other_chart_versions(file: &mut ConfigFile<'_>, report: &ConfigReport) -> Option<ConfigFinding> {
    if file.flavour != ConfigFlavour::Helm || file.chart.version.is_some() {
        return None;
    }
    let (assumed_version, assumed_rules) = (file.chart_version, actionable_rules(report));
    // The nearest version with another answer is the one to name, and an upgrade comes before a downgrade.
    let changes: Vec<_> = versions::versions_with_changes().collect();
    let newer = changes.iter().rev().filter(|version| assumed_version < **version);
    let newer = newer.map(|version| (*version, format!("From chart {version} on")));
    // Each version stands for the range from itself up to, but excluding, the next change.
    let older = changes.array_windows().filter(|[next_change, _]| *next_change <= assumed_version);
    let older = older.map(|[next_change, version]| (*version, format!("Before chart {next_change}")));

    for (version, when) in newer.chain(older) {
        file.set_chart_version(version);
        let other_report = examine_file(file);
        let other_rules = actionable_rules(&other_report);
        let mut actionable = other_report.findings.iter().filter(|it| it.severity == Severity::Act);
        let outcome = match actionable.find(|finding| !assumed_rules.contains(&finding.rule)) {
            Some(additional) => additional.what.as_str(),
            None if other_rules == assumed_rules => continue,
            None if other_rules.is_empty() => "these values work.",
            None => "there are fewer problems.",
        };
        let args: &TemplateArgs<'_> = &[("release", &assumed_version), ("when", &when), ("there", &outcome)];
        return Some(build_finding("CHART-RELEASE", None, args));
    }
    None
}

/// Removes the fixes, because their lines refer to a transformed text instead of the user's.
fn clear_fixes(report: &mut ConfigReport) {
    report.findings.iter_mut().for_each(|finding| finding.fix = None);
}

/// Examines an edited text. `None` if it doesn't parse, or if a rule has more urgent findings than before.
fn recheck(edited: &str, startup: &Startup, before: &ConfigReport) -> Option<ConfigReport> {
    let after = examine_file(&ConfigFile::read(edited, startup).ok()?);
    let mut growth = BTreeMap::<&str, isize>::new();
    for (report, step) in [(before, -1), (&after, 1)] {
        actionable_rules(report).into_iter().for_each(|rule| *growth.entry(rule).or_default() += step);
    }
    growth.values().all(|growth| *growth <= 0).then_some(after)
}

/// Whether a fix removes its finding without bringing an urgent one.
pub(super) fn resolves(
    fix: &Fix,
    finding: &ConfigFinding,
    text: &str,
    startup: &Startup,
    before: &ConfigReport,
) -> bool {
    let edited = fix.apply(text);
    let mut startup = startup.clone();
    startup.files.iter_mut().for_each(|file| file.range = fix.moved(&file.range));
    let Some(after) = recheck(&edited, &startup, before) else { return false };
    let has_same_rule = |other: &&ConfigFinding| other.rule == finding.rule;
    match after.findings.iter().filter(has_same_rule).collect::<Vec<_>>()[..] {
        ref left if left.len() < before.findings.iter().filter(has_same_rule).count() => true,
        // Some rules only report their first finding, so the next one shows now, on a line that was there.
        [ConfigFinding { line: Some(line), .. }] => {
            let next = edited.lines().nth(line.saturating_sub(1));
            text.lines().zip(1..).any(|(old, number)| Some(old) == next && Some(number) != finding.line)
        }
        _ => false,
    }
}

fn verify_fixes(text: &str, startup: &Startup, report: &mut ConfigReport) {
    let fixes =
        report.findings.iter_mut().enumerate().filter_map(|(index, it)| Some((index, it.fix.take()?)));
    for (index, fix) in fixes.collect::<Vec<_>>().into_iter().take(MAX_FIXES_TO_VERIFY) {
        if resolves(&fix, &report.findings[index], text, startup, report) {
            report.findings[index].fix = Some(fix);
        }
    }
}

/// Checks the settings on a command line. Any setting that isn't a flag may be in a configuration file, if
/// the command names one.
fn examine_flags(command: &CommandLine, certainty: Certainty) -> Result<ConfigReport, ConfigError> {
    if let Some((path, line)) = command.config_file.clone().filter(|_| command.yaml.is_empty()) {
        return Err(ConfigError::Named { path: redact(&path).chars().take(80).collect(), line });
    }
    let mut examined =
        examine_generated_yaml(command, &Startup::default(), command.config_file.is_some(), certainty)?;
    examined.findings.push(match &command.config_file {
        Some((path, line)) => {
            build_finding("FLAGS-ONLY/file", Some(*line), &[("path", &display_value(path))])
        }
        None => build_finding("FLAGS-ONLY", None, &[]),
    });
    Ok(examined)
}

/// Checks the flags of services, whose other settings are in a file.
pub(super) fn examine_service_flags(services: &[LokiService]) -> Result<ConfigReport, ConfigError> {
    let command = flags::to_settings(services.iter().flat_map(|service| &service.flags)).unwrap_or_default();
    let is_cluster = services.len() > 1 || services.iter().any(|service| service.replicas > Some(1));
    let certainty = if is_cluster { Certainty::Likely } else { Certainty::Proven };
    examine_generated_yaml(&command, &Startup::default(), true, certainty)
        .or_else(|_| unknown_config_report())
}

/// Examines settings that were converted to YAML, and maps line numbers back to the original text.
fn examine_generated_yaml(
    command: &CommandLine,
    startup: &Startup,
    is_partial: bool,
    certainty: Certainty,
) -> Result<ConfigReport, ConfigError> {
    let mut file = ConfigFile::read(&command.yaml, startup)?;
    file.is_partial |= is_partial;
    let report = examine_file(&file);
    let mut report = conclude(file, report, certainty);
    clear_fixes(&mut report);
    let original_line = |line: usize| command.source_lines.get(line.wrapping_sub(1)).copied().unwrap_or(line);
    for finding in &mut report.findings {
        finding.line = finding.line.map(original_line);
    }
    for value in &mut report.effective {
        if let ValueOrigin::Given { line } | ValueOrigin::Derived { line: Some(line), .. } = &mut value.origin
        {
            *line = original_line(*line);
        }
    }
    Ok(report)
}
