//! `ringside decode`: analyzes logs and prints the incidents as text, Markdown or JSON.

use std::cell::RefCell;
use std::fs::File;
use std::io::{BufWriter, Read, Seek as _, Write};
use std::path::PathBuf;
use std::rc::Rc;

use clap::Args;
use ringside_doctor::case::ClusterInputs;
use ringside_doctor::case::live::has_unread_input;
use ringside_doctor::input::file::{self, OpenedFile};
use ringside_doctor::input::kind::{self, InputKind};
use ringside_doctor::input::unsupported::UnsupportedInput;
use ringside_doctor::logs::catalogue::Catalogue;
use ringside_doctor::logs::report::markdown;
use ringside_doctor::logs::{Incident, LineVerdicts, LogReport, ObservedLine, Omissions, RelatedLines};
use ringside_doctor::runbook::Steps;
use ringside_engine::base::document::{Document, Style};
use ringside_engine::base::text::plural_without_separators;
use ringside_finding::{Urgency, Verdict};
use serde::Serialize;

use super::blocks::{add_advice, add_row, add_scenario, add_title, join_reports, row_prefix, verdict_style};
use super::report::{format_diagnosis, to_outcome};
use super::screen::Detail;
use super::steps::{add_first_step, add_steps};
use crate::input::{self, InputError};
use crate::terminal::{self, BufferedStdout, json_line};
use crate::{CommandOutcome, clock};

const BUFFER_BYTES: usize = 256 << 10;

/// What is kept for a line until its verdict is known: the file index, the low and high half of the line
/// number, the catalogue entry index and the group index.
type Record = [[u8; 4]; 5];

/// Encodes a missing catalogue entry or group in a record.
const NO_INDEX: u32 = u32::MAX;

/// The maximum number of unrecognised log lines that the text output lists.
const MAX_UNKNOWN_LINES: usize = 10;

/// The maximum number of further incidents that a terminal lists.
const MAX_TITLES: usize = 4;

/// Read logs and say whether to ignore, check, wait or act.
#[derive(Args)]
pub(crate) struct DecodeCommand {
    /// Log files, plain or gzip, or folders with them; `-` or no file reads standard input
    #[arg(value_name = "FILE|DIR")]
    files: Vec<PathBuf>,
    /// Print one JSON object per line that was recognised or is at warn or error, then a summary
    #[arg(long)]
    json: bool,
    /// Print Markdown, for a ticket
    #[arg(long, conflicts_with = "json")]
    markdown: bool,
}

/// The `--json` output for one log line.
#[derive(Serialize)]
struct LineJson<'a> {
    file: &'a str,
    line: u64,
    /// The ID of the catalogue entry that matches the line.
    id: Option<&'a str>,
    verdict: Urgency,
}

/// The last line of the `--json` output.
#[derive(Serialize)]
struct SummaryLineJson<'a> {
    summary: SummaryJson<'a>,
}

#[derive(Serialize)]
struct SummaryJson<'a> {
    verdict: Urgency,
    headline: &'a str,
    /// The explanation of the verdict.
    why: String,
    incidents: Vec<Incident>,
    lines: u64,
    matched: u64,
    errors: u64,
    warnings: u64,
    unknown: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    left_out: Option<&'a Omissions>,
}

impl DecodeCommand {
    fn list_files(&self) -> Result<Vec<PathBuf>, InputError> {
        if self.files.is_empty() {
            return Ok(vec![PathBuf::from("-")]);
        }
        let mut files = Vec::new();
        for path in &self.files {
            let found = if path.is_dir() { input::list_files(path)? } else { vec![path.clone()] };
            if found.is_empty() {
                return Err(InputError::in_file(path, "this folder has no files: give one with Loki’s logs"));
            }
            files.extend(found);
        }
        Ok(files)
    }

    pub(crate) fn run(&self) -> Result<(Document, CommandOutcome), InputError> {
        let spool = Rc::new(RefCell::new(self.json.then(RecordSpool::new).transpose()?));
        let observed_spool = Rc::clone(&spool);
        let mut inputs = ClusterInputs::with_line_observer(move |line| {
            if let Some(spool) = &mut *observed_spool.borrow_mut() {
                spool.push(line);
            }
        });
        let is_text_output = !self.json && !self.markdown;
        let (mut reports, mut unusable_inputs) = (Vec::new(), Vec::new());
        let (mut has_log, mut outcome) = (false, CommandOutcome::Healthy);
        for path in &self.list_files()? {
            let name = input::display_name(path);
            let opened = file::open(&name, input::open(path)?);
            for file in opened.map_err(|error| InputError::unusable(name, error))? {
                match add_file(&mut inputs, file, is_text_output) {
                    Ok(None) => has_log = true,
                    Ok(Some((report, other_outcome))) => {
                        reports.push(report);
                        outcome = outcome.worst(other_outcome);
                    }
                    Err(error) => unusable_inputs.push(error),
                }
            }
        }
        let has_pages = !inputs.witnesses.is_empty();
        if !has_log && !has_pages && reports.is_empty() && !unusable_inputs.is_empty() {
            return Err(unusable_inputs.swap_remove(0));
        }
        unusable_inputs.iter().for_each(|error| terminal::print_warning(&format!("not used: {error}")));
        // What the processes answer decides whether the logs' problems are over, so there is one verdict on all.
        if has_pages {
            let (result, report, steps) = inputs.diagnose_with_steps(clock::system_now());
            let mut document = format_diagnosis(&result.situation, &steps);
            let incidents = report.log.iter().flat_map(|log| &log.incidents).filter(|it| !it.routine);
            if terminal::is_stdout_terminal() {
                add_titles(&mut document, "In the log", incidents);
            } else {
                incidents.for_each(|incident| add_incident(&mut document, incident, &[]));
            }
            return Ok((document, to_outcome(&result.situation)));
        }
        if !has_log && !reports.is_empty() {
            return Ok((join_reports(reports), outcome));
        }
        let (log_report, verdicts) = inputs.decode();
        if log_report.verdict == Urgency::Act || has_unread_input(&inputs) {
            outcome = CommandOutcome::Unhealthy;
        }
        let text = match spool.take() {
            Some(spool) => {
                spool.print(&log_report, &verdicts)?;
                format_summary_line(&log_report).into()
            }
            None if self.markdown => markdown::render_markdown(&log_report).into(),
            None => {
                let report = format_report(&log_report, &inputs.steps_for(&log_report));
                join_reports(reports.into_iter().chain([report]))
            }
        };
        Ok((text, outcome))
    }
}

/// Adds a file to the inputs. If the file is a configuration instead, and
/// `allow_other_kinds` is set, returns the report that `ringside config` would print.
fn add_file(
    inputs: &mut ClusterInputs<'static>,
    mut file: OpenedFile<'_>,
    allow_other_kinds: bool,
) -> Result<Option<(Document, CommandOutcome)>, InputError> {
    let path = file.name.clone();
    let read_error = |error: std::io::Error| InputError::unusable(&path, error);
    match file.kind() {
        // A log from a quiet period may be empty, which must not make a script fail.
        Err(unsupported @ UnsupportedInput::Nothing) => {
            terminal::print_warning(&InputError::unusable(&path, unsupported).to_string());
        }
        Err(unsupported) => return Err(InputError::unusable(path, unsupported)),
        Ok(InputKind::Log) => {}
        Ok(other) => {
            let text = file.read_text().map_err(read_error)?;
            match other {
                InputKind::Page if allow_other_kinds => {
                    return inputs
                        .add_page(&path, &text)
                        .map(|()| None)
                        .map_err(|error| InputError::unusable(&path, error));
                }
                InputKind::Config if allow_other_kinds => {
                    // It may hold the cause of what the logs show.
                    inputs
                        .add_input(&path, text.as_bytes())
                        .map_err(|error| InputError::unusable(&path, error))?;
                    return super::config::report_for_config(&path, &text).map(Some);
                }
                _ => {}
            }
            if let Some(hint) = kind::wrong_input_hint(&text, Ok(InputKind::Log)) {
                return Err(InputError::scenario(format!("{path}: {hint}")));
            }
        }
    }
    inputs.add_log(file).map_err(read_error).map(|()| None)
}

/// One record for each log line, kept in a temporary file until the verdicts are known, so that memory use
/// does not grow with the log.
struct RecordSpool {
    file: BufWriter<File>,
    write_error: Option<std::io::Error>,
}

impl RecordSpool {
    fn new() -> Result<Self, InputError> {
        let path = std::env::temp_dir().join(format!("ringside-decode-{}", std::process::id()));
        let to_input_error = |error: std::io::Error| InputError::unusable(path.display().to_string(), error);
        let mut options = File::options();
        let file = options.read(true).write(true).create_new(true).open(&path).map_err(to_input_error)?;
        // Unlink the file right away, so that it disappears when the process exits.
        let _ = std::fs::remove_file(&path);
        Ok(Self { file: BufWriter::with_capacity(BUFFER_BYTES, file), write_error: None })
    }

    fn push(&mut self, observed: ObservedLine) {
        let ObservedLine { file, line, entry, group } = observed;
        let words =
            [file, line as u32, (line >> 32) as u32, entry.unwrap_or(NO_INDEX), group.unwrap_or(NO_INDEX)];
        if let Err(error) = self.file.write_all(words.map(u32::to_le_bytes).as_flattened()) {
            self.write_error.get_or_insert(error);
        }
    }

    /// Prints one JSON object for each record. Call this once the verdicts are known.
    fn print(mut self, log_report: &LogReport, verdicts: &LineVerdicts) -> Result<(), InputError> {
        let to_input_error =
            |error: std::io::Error| InputError::unusable("the temporary file of records", error);
        if let Some(error) = self.write_error {
            return Err(to_input_error(error));
        }
        self.file.rewind().map_err(to_input_error)?;
        let mut input = std::io::BufReader::with_capacity(BUFFER_BYTES, self.file.get_ref());
        let mut output = BufferedStdout::new();
        let catalogue = Catalogue::embedded();
        let mut record = Record::default();
        while input.read_exact(record.as_flattened_mut()).is_ok() {
            let [file, line_low, line_high, entry, group] = record.map(u32::from_le_bytes);
            let to_option = |number: u32| (number != NO_INDEX).then_some(number);
            let line = u64::from(line_low) | u64::from(line_high) << 32;
            let observed = ObservedLine { file, line, entry: to_option(entry), group: to_option(group) };
            let entry = observed.entry.and_then(|entry| catalogue.entries.get(entry as usize));
            let line = LineJson {
                file: log_report.totals.files.get(observed.file as usize).map_or("", String::as_str),
                line,
                id: entry.map(|entry| entry.id.as_str()),
                verdict: verdicts.for_line(observed),
            };
            if let Err(error) = output.write(&json_line(&line)) {
                return terminal::ignore_closed_pipe(Err(error)).map_err(InputError::scenario);
            }
        }
        terminal::ignore_closed_pipe(output.flush()).map_err(InputError::scenario)
    }
}

/// Converts an incident to the stable JSON form that scripts rely on: `fix` also includes what to avoid, and
/// the internal flags are cleared.
fn for_json_output(incident: &Incident) -> Incident {
    Incident {
        fix: incident.advice(),
        avoid: None,
        clue: None,
        names_pod: false,
        asks_rings: false,
        waits_for_rings: false,
        ..incident.clone()
    }
}

fn format_summary_line(log_report: &LogReport) -> String {
    let totals = &log_report.totals;
    let summary = SummaryJson {
        verdict: log_report.verdict,
        headline: &log_report.headline,
        why: log_report.explanation_and_advice(),
        incidents: log_report.incidents.iter().map(for_json_output).collect(),
        lines: totals.lines,
        matched: totals.matched,
        errors: totals.errors,
        warnings: totals.warnings,
        unknown: totals.unknown,
        left_out: Some(&totals.left_out).filter(|left_out| **left_out != Omissions::default()),
    };
    json_line(&SummaryLineJson { summary })
}

fn format_headline(log_report: &LogReport) -> Document {
    let mut document = Document::default();
    let title = format!("{}: ", log_report.verdict.title().to_uppercase());
    let title = verdict_style(log_report.verdict.into()).span(title);
    document.styled([], [title, Style::Strong.span(&log_report.headline)]);
    document
}

/// A whole runbook would push the verdict and the first step out of a terminal's screen.
fn format_report(log_report: &LogReport, steps: &Steps) -> Document {
    let whole = format_whole_report(log_report, steps);
    if steps.runbook.is_none() || !terminal::is_stdout_terminal() || terminal::fits_screen(&whole) {
        return whole;
    }

    let forms = Detail::ALL.map(|detail| {
        let mut document = format_headline(log_report);
        document.blank_line();
        add_first_step(&mut document, steps, detail >= Detail::LaterSteps);
        if detail >= Detail::Reason {
            document.item("Why: ", &steps.reason);
        }
        if detail >= Detail::OtherFindings {
            let others = log_report.incidents.iter().skip(1).filter(|it| it.verdict().needs_attention());
            add_titles(&mut document, "Also in the log", others);
        }
        document.blank_line();
        log_report.totals.left_out.notes().into_iter().for_each(|note| document.paragraph(note));
        document
    });
    terminal::fit_screen(forms.into(), "Add `| less` for all steps and findings.")
}

fn format_whole_report(log_report: &LogReport, steps: &Steps) -> Document {
    let mut document = format_headline(log_report);
    if terminal::is_stdout_terminal() {
        add_summary(&mut document, log_report, steps);
    } else {
        add_details(&mut document, log_report, steps);
    }
    if !log_report.unknown.is_empty() {
        document.blank_line();
        document.heading("Not in the catalogue:");
        for line in log_report.unknown.iter().take(MAX_UNKNOWN_LINES) {
            document.verbatim(format!("  {}× {} {}\n", line.count, line.level, line.text));
        }
        let hidden_count =
            log_report.unknown.iter().skip(MAX_UNKNOWN_LINES).map(|line| line.count).sum::<u64>()
                + log_report.unknown_others;
        if hidden_count > 0 {
            document.item("  ", format!("and {hidden_count} more lines"));
        }
    }
    let totals = &log_report.totals;
    document.blank_line();
    document.paragraph(format!(
        "{}: {} recognised, {}, {}.",
        plural_without_separators(totals.lines as usize, "line"),
        totals.matched,
        plural_without_separators(totals.errors as usize, "error"),
        plural_without_separators(totals.warnings as usize, "warning")
    ));
    totals.left_out.notes().into_iter().for_each(|note| document.paragraph(note));
    document
}

/// What a person needs first: the steps, the reason, and a line for each other incident.
fn add_summary(document: &mut Document, log_report: &LogReport, steps: &Steps) {
    document.blank_line();
    if steps.runbook.is_some() {
        add_steps(document, steps);
    } else if let Some(top) = log_report.incidents.first().filter(|top| top.verdict().needs_attention()) {
        add_advice(document, "First: ", &top.check);
        add_advice(document, "Then: ", log_report.fix());
        log_report.avoid.iter().for_each(|avoid| document.paragraph(avoid));
    }
    document.item("Why: ", if steps.runbook.is_some() { &steps.reason } else { &log_report.why });

    add_titles(document, "Also in the log", log_report.incidents.iter().skip(1).filter(|it| !it.routine));
}

fn add_titles<'i>(document: &mut Document, heading: &str, incidents: impl Iterator<Item = &'i Incident>) {
    let incidents: Vec<_> = incidents.collect();
    if incidents.is_empty() {
        return;
    }

    document.blank_line();
    document.heading(heading);
    for incident in incidents.iter().take(MAX_TITLES) {
        let label = format!("  [{}] ", incident.verdict.title().to_lowercase());
        document
            .styled([verdict_style(incident.verdict()).span(label)], [Style::Plain.span(&incident.title)]);
    }
    if let Some(count @ 1..) = incidents.len().checked_sub(MAX_TITLES) {
        document.item("  ", format!("and {count} more"));
    }
    document.paragraph("Add `| less` for the lines and the advice of each.");
}

fn add_details(document: &mut Document, log_report: &LogReport, steps: &Steps) {
    let top = log_report.incidents.first();
    let needs_attention = matches!(log_report.verdict, Urgency::Act | Urgency::Look);
    let mut shown = [top.filter(|_| needs_attention).map_or("", |top| &top.check), log_report.fix()];
    if let Some(top) = top.filter(|_| steps.runbook.is_some()) {
        // The explanation and the warning below say the same.
        add_steps(document, &Steps { wait: None, avoid: None, ..steps.clone() });
        shown = [&top.check, &top.fix];
    } else {
        add_advice(document, "First: ", shown[0]);
        add_advice(document, "Then: ", shown[1]);
    }
    document.paragraph(&log_report.why);
    log_report.avoid.iter().for_each(|avoid| document.paragraph(avoid));

    let (routine_incidents, incidents): (Vec<_>, Vec<_>) =
        log_report.incidents.iter().partition(|incident| incident.routine);
    for incident in incidents {
        add_incident(document, incident, &[shown[0], shown[1], &log_report.why]);
    }
    if !routine_incidents.is_empty() {
        let count: u64 = routine_incidents.iter().map(|incident| incident.count).sum();
        let title = plural_without_separators(count as usize, "routine line");
        add_title(document, Verdict::Harmless, Verdict::Harmless.title(), &title);
    }
}

/// Leaves out the texts that are `shown` above it.
fn add_incident(document: &mut Document, incident: &Incident, shown: &[&str]) {
    let unless_shown = |text: &str| if shown.contains(&text) { String::new() } else { text.to_owned() };
    let Incident { id, title, happened: description, why: reason, until: wait_until, check, .. } = incident;
    add_title(document, incident.verdict.into(), incident.verdict.title(), title);
    document.item("  ", description);
    add_row(document, "why", &unless_shown(reason));
    add_advice(document, &row_prefix("until"), wait_until.as_deref().unwrap_or_default());
    if incident.verdict > Urgency::Harmless {
        add_advice(document, &row_prefix("check"), &unless_shown(check));
        add_advice(document, &row_prefix("do"), &unless_shown(&incident.advice()));
    }
    add_row(document, "says", &format_related_lines(&incident.reasons));
    add_row(document, "so", &format_related_lines(&incident.symptoms));
    // `--json` and docs/dev/extending.md refer to the incident by this ID.
    match incident.links.first().filter(|_| incident.verdict > Urgency::Harmless) {
        Some(link) => add_row(document, "see", &format!("{id}; {link}")),
        None => add_row(document, "see", id),
    }
    if let Some(scenario) = &incident.scenario {
        add_scenario(document, &row_prefix("try"), scenario);
    }
    for evidence in incident.evidence.iter().take(2) {
        document.verbatim(format!(
            "{}{}:{} {}\n",
            row_prefix("line"),
            evidence.file,
            evidence.line,
            evidence.text
        ));
    }
}

fn format_related_lines(related: &[RelatedLines]) -> String {
    let texts = related.iter().map(|related| format!("{} ({}×)", related.title, related.count));
    texts.collect::<Vec<_>>().join("; ")
}
