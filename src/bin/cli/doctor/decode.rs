use std::fmt::Write as _;
use std::fs::File;
use std::io::{Read, Seek as _, Write};
use std::path::PathBuf;

use clap::Args;
use ringside::base::text::plain_plural;
use ringside::doctor::input::file::Opened;
use ringside::doctor::input::kind::Kind;
use ringside::doctor::input::unsupported::Foreign;
use ringside::doctor::input::{file, kind};
use ringside::doctor::logs::catalogue::Catalogue;
use ringside::doctor::logs::report::markdown;
use ringside::doctor::logs::{Decoder, Incident, LeftOut, Reading, Related, Seen, Verdict, Verdicts};
use serde::Serialize;

use crate::Outcome;
use crate::input::{self, InputError};
use crate::terminal::{self, Output};

/// Chunk size in bytes.
const CHUNK: usize = 256 << 10;

/// Size of a line's record until its verdict is known: file, line, entry, group.
const RECORD: usize = 20;

/// Stands for a missing entry or group in a record.
const NONE: u32 = u32::MAX;

/// Maximum number of events and unknown lines in the text output.
const MOST_SHOWN: usize = 10;

/// Read logs and say whether to ignore, check, wait or act.
#[derive(Args)]
pub(crate) struct Decode {
    /// Log files, plain or gzip; `-` or no file reads standard input
    #[arg(value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Print one JSON object per line that was recognised or is at warn or error, then a summary
    #[arg(long)]
    json: bool,
    /// Print Markdown, for a ticket
    #[arg(long, conflicts_with = "json")]
    markdown: bool,
}

/// One line of `--json`.
#[derive(Serialize)]
struct Line<'a> {
    file: &'a str,
    line: u64,
    id: Option<&'a str>,
    verdict: Verdict,
}

/// The last line of `--json`.
#[derive(Serialize)]
struct Last<'a> {
    summary: Summary<'a>,
}

#[derive(Serialize)]
struct Summary<'a> {
    verdict: Verdict,
    headline: &'a str,
    why: String,
    incidents: Vec<Incident>,
    lines: u64,
    matched: u64,
    errors: u64,
    warnings: u64,
    unknown: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    left_out: Option<&'a LeftOut>,
}

impl Decode {
    pub(crate) fn run(&self) -> Result<(String, Outcome), InputError> {
        let mut records = self.json.then(Records::new).transpose()?;
        let is_plain = !self.json && !self.markdown;
        let mut others = String::new();
        let mut outcome = Outcome::Healthy;
        let mut has_log = false;
        let (reading, verdicts) = {
            let mut decoder = Decoder::with_observer(|seen| {
                if let Some(records) = &mut records {
                    records.put(seen);
                }
            });
            let standard_input = [PathBuf::from("-")];
            let files = if self.files.is_empty() { &standard_input[..] } else { &self.files };
            let mut unusable = Vec::new();
            for path in files {
                let name = input::name(path);
                let opened = file::open(&name, input::open(path)?);
                for file in opened.map_err(|error| InputError::unusable(name, error))? {
                    match read(&mut decoder, file, is_plain) {
                        Ok(None) => has_log = true,
                        Ok(Some((text, other))) => {
                            others.push_str(&text);
                            others.push('\n');
                            outcome = outcome.worst(other);
                        }
                        Err(error) => unusable.push(error),
                    }
                }
            }
            if !has_log && others.is_empty() && !unusable.is_empty() {
                return Err(unusable.swap_remove(0));
            }
            unusable.iter().for_each(|error| terminal::complain(&format!("not used: {error}")));
            decoder.finish_with_verdicts()
        };
        if !has_log && !others.is_empty() {
            return Ok((others.trim_end().to_owned() + "\n", outcome));
        }
        if reading.verdict == Verdict::Act {
            outcome = Outcome::Unhealthy;
        }
        let text = match records {
            Some(records) => {
                records.print(&reading, &verdicts)?;
                last_line(&reading)
            }
            None if self.markdown => markdown::markdown(&reading),
            None => others + &text(&reading),
        };
        Ok((text, outcome))
    }
}

/// Hands a file to the decoder. If it is a configuration or a page instead of a log, returns the report about it.
fn read(
    decoder: &mut Decoder<'_>,
    mut file: Opened<'_>,
    may_be_other: bool,
) -> Result<Option<(String, Outcome)>, InputError> {
    let path = file.name.clone();
    let unread = |error: std::io::Error| InputError::unusable(&path, error);
    match file.kind() {
        // A log of a quiet hour has no lines, and that must not stop a script.
        Err(foreign @ Foreign::Nothing) => {
            terminal::complain(&InputError::unusable(&path, foreign).to_string());
        }
        Err(foreign) => return Err(InputError::unusable(path, foreign)),
        Ok(Kind::Log) => {}
        Ok(other) => {
            let text = file.text().map_err(unread)?;
            match other {
                Kind::Page if may_be_other => return super::check::of_page(&path, &text).map(Some),
                Kind::Config if may_be_other => return super::config::of_text(&path, &text).map(Some),
                _ => {}
            }
            if let Some(what) = kind::elsewhere(&text, Ok(Kind::Log)) {
                return Err(InputError::Elsewhere { path, what });
            }
        }
    }
    file.feed(decoder).map_err(unread).map(|()| None)
}

/// Records of the lines, kept on disk until their verdicts are known, so that memory use does not grow with the log.
struct Records {
    file: File,
    buffer: Vec<u8>,
    failed: Option<std::io::Error>,
}

impl Records {
    fn new() -> Result<Self, InputError> {
        let path = std::env::temp_dir().join(format!("ringside-decode-{}", std::process::id()));
        let fault = |error: std::io::Error| InputError::unusable(path.display().to_string(), error);
        let mut options = File::options();
        let file = options.read(true).write(true).create_new(true).open(&path).map_err(fault)?;
        // The name is not needed, as the file disappears with the process.
        let _ = std::fs::remove_file(&path);
        Ok(Self { file, buffer: Vec::new(), failed: None })
    }

    fn put(&mut self, seen: Seen) {
        self.buffer.extend_from_slice(&seen.file.to_le_bytes());
        self.buffer.extend_from_slice(&seen.line.to_le_bytes());
        self.buffer.extend_from_slice(&seen.entry.unwrap_or(NONE).to_le_bytes());
        self.buffer.extend_from_slice(&seen.group.unwrap_or(NONE).to_le_bytes());
        if self.buffer.len() >= 4096 * RECORD {
            self.flush();
        }
    }

    fn flush(&mut self) {
        if let Err(error) = self.file.write_all(&self.buffer) {
            self.failed.get_or_insert(error);
        }
        self.buffer.clear();
    }

    /// Prints all lines, now that the verdicts are known.
    fn print(mut self, reading: &Reading, verdicts: &Verdicts) -> Result<(), InputError> {
        self.flush();
        let fault = |error: std::io::Error| InputError::unusable("the temporary file of records", error);
        if let Some(error) = self.failed {
            return Err(fault(error));
        }
        self.file.rewind().map_err(fault)?;
        let mut input = std::io::BufReader::with_capacity(CHUNK, self.file);
        let mut output = Output::new();
        let catalogue = Catalogue::embedded();
        let mut record = [0; RECORD];
        while input.read_exact(&mut record).is_ok() {
            let number =
                |at: usize| u32::from_le_bytes([record[at], record[at + 1], record[at + 2], record[at + 3]]);
            let some = |number: u32| (number != NONE).then_some(number);
            let line = u64::from(number(4)) | u64::from(number(8)) << 32;
            let seen = Seen { file: number(0), line, entry: some(number(12)), group: some(number(16)) };
            let entry = seen.entry.and_then(|entry| catalogue.entries.get(entry as usize));
            let line = Line {
                file: reading.totals.files.get(seen.file as usize).map_or("", String::as_str),
                line,
                id: entry.map(|entry| entry.id.as_str()),
                verdict: verdicts.of(seen),
            };
            let mut text = serde_json::to_string(&line).unwrap_or_default();
            text.push('\n');
            // The receiver, such as `head`, may have exited.
            if output.write(&text).is_err() {
                return Ok(());
            }
        }
        let _ = output.flush();
        Ok(())
    }
}

/// An incident in the form that scripts know: the advice ends with what not to do.
fn shown(incident: &Incident) -> Incident {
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

fn last_line(reading: &Reading) -> String {
    let totals = &reading.totals;
    let summary = Summary {
        verdict: reading.verdict,
        headline: &reading.headline,
        why: reading.reason(),
        incidents: reading.incidents.iter().map(shown).collect(),
        lines: totals.lines,
        matched: totals.matched,
        errors: totals.errors,
        warnings: totals.warnings,
        unknown: totals.unknown,
        left_out: Some(&totals.left_out).filter(|left_out| **left_out != LeftOut::default()),
    };
    let mut text = serde_json::to_string(&Last { summary }).unwrap_or_default();
    text.push('\n');
    text
}

fn text(reading: &Reading) -> String {
    let mut out = String::new();
    let _ = writeln!(out, "{}: {}", reading.verdict.name().to_uppercase(), reading.headline);
    let is_open = matches!(reading.verdict, Verdict::Act | Verdict::Look);
    if let Some(first) = reading.incidents.first().filter(|first| is_open && !first.check.is_empty()) {
        let _ = writeln!(out, "First: {}", first.check);
    }
    if !reading.fix().is_empty() {
        let _ = writeln!(out, "Then: {}", reading.fix());
    }
    let _ = writeln!(out, "{}", reading.why);
    reading.avoid.iter().for_each(|avoid| _ = writeln!(out, "{avoid}"));
    let (routine, incidents): (Vec<_>, Vec<_>) =
        reading.incidents.iter().partition(|incident| incident.routine);
    for incident in incidents {
        one(&mut out, incident);
    }
    if !routine.is_empty() {
        let count: u64 = routine.iter().map(|incident| incident.count).sum();
        let ids = routine.iter().map(|incident| incident.id.as_str()).collect::<Vec<_>>().join(" ");
        let _ = writeln!(out, "\n[harmless] {}: {ids}", plain_plural(count as usize, "routine line"));
    }
    if !reading.unknown.is_empty() {
        let _ = writeln!(out, "\nNot in the catalogue:");
        for line in reading.unknown.iter().take(MOST_SHOWN) {
            let _ = writeln!(out, "  {}× {} {}", line.count, line.level, line.text);
        }
        let hidden = reading.unknown.iter().skip(MOST_SHOWN).map(|line| line.count).sum::<u64>()
            + reading.unknown_others;
        if hidden > 0 {
            let _ = writeln!(out, "  and {hidden} more lines");
        }
    }
    let totals = &reading.totals;
    let _ = writeln!(
        out,
        "\n{}: {} recognised, {}, {}.",
        plain_plural(totals.lines as usize, "line"),
        totals.matched,
        plain_plural(totals.errors as usize, "error"),
        plain_plural(totals.warnings as usize, "warning")
    );
    totals.left_out.notes().iter().for_each(|note| _ = writeln!(out, "{note}"));
    out
}

fn one(out: &mut String, incident: &Incident) {
    let Incident { id, title, happened, why, until, check, .. } = incident;
    let _ = writeln!(out, "\n[{}] {title}\n  {happened}", incident.verdict.name());
    let mut row = |name: &str, text: &str| {
        if !text.is_empty() {
            let _ = writeln!(out, "  {name:5} {text}");
        }
    };
    row("why", why);
    row("until", until.as_deref().unwrap_or_default());
    if incident.verdict > Verdict::Harmless {
        row("check", check);
        row("do", &incident.advice());
    }
    row("says", &said(&incident.reasons));
    row("so", &said(&incident.symptoms));
    // The ID is what `--json` and docs/extending.md call it.
    match incident.links.first().filter(|_| incident.verdict > Verdict::Harmless) {
        Some(link) => row("see", &format!("{id}; {link}")),
        None => row("see", id),
    }
    if let Some(scenario) = &incident.scenario {
        row("try", &format!("ringside run {scenario}"));
    }
    for evidence in incident.evidence.iter().take(2) {
        row("line", &format!("{}:{} {}", evidence.file, evidence.line, evidence.text));
    }
}

fn said(related: &[Related]) -> String {
    let texts = related.iter().map(|related| format!("{} ({}×)", related.title, related.count));
    texts.collect::<Vec<_>>().join("; ")
}
