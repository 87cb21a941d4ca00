use std::fmt::Write as _;
use std::path::PathBuf;

use clap::Args;
use ringside::doctor::case::report::{counts, origin};
use ringside::doctor::config;
use ringside::doctor::config::{EffectiveValue, Examined, Finding, MAX_BYTES, Origin, Severity, Value};
use ringside::doctor::input::kind;
use ringside::doctor::input::kind::Kind;
use serde::Serialize;
use serde_json::Value as Json;

use crate::Outcome;
use crate::input::{self, InputError};
use crate::terminal::table;

/// Check a Loki configuration: what is wrong, why, and how to fix it.
#[derive(Args)]
pub(crate) struct ConfigCommand {
    /// Loki's configuration, the output of /config, or values of its Helm chart; `-` reads standard input
    #[arg(value_name = "FILE", required = true)]
    paths: Vec<PathBuf>,
    /// Print one JSON object
    #[arg(long)]
    json: bool,
    /// Show all values, including Loki's defaults
    #[arg(long)]
    all: bool,
}

/// Rows of the table of values: what fits on a screen beside the findings.
const MOST_ROWS: usize = 20;

#[derive(Serialize)]
struct Report<'a> {
    findings: Vec<ShownFinding<'a>>,
    effective: Vec<ShownValue<'a>>,
}

#[derive(Serialize)]
struct ShownFinding<'a> {
    rule: &'static str,
    severity: &'static str,
    file: &'a str,
    line: Option<usize>,
    what: &'a str,
    why: &'a str,
    #[serde(rename = "do")]
    advice: &'a str,
    source: &'static str,
    fix: Option<String>,
    scenario: Option<String>,
}

#[derive(Serialize)]
struct ShownValue<'a> {
    file: &'a str,
    key: &'a str,
    value: Json,
    origin: &'static str,
    from: Option<&'a str>,
    line: Option<usize>,
    note: &'a str,
}

impl ConfigCommand {
    pub(crate) fn run(&self) -> Result<(String, Outcome), InputError> {
        let mut files = Vec::new();
        let mut failed = Vec::new();
        for path in &self.paths {
            let text = input::read(path, MAX_BYTES)?;
            match config::examine(&text) {
                Ok(examined) => files.push((input::name(path), examined)),
                Err(error) => {
                    let name = input::name(path);
                    let is_page = kind::detect(text.as_bytes(), true) == Kind::Page;
                    // With a single file, the reader rarely cares which command reads it.
                    if is_page && self.paths.len() == 1 && !self.json {
                        return super::check::of_page(&name, &text);
                    }
                    let error = InputError::unusable(name, error);
                    failed.push(input::misplaced(path, &text, Ok(Kind::Config), error));
                }
            }
        }
        // Among several files one may be something else.
        if files.is_empty() || self.json {
            failed.drain(..).next().map_or(Ok(()), Err)?;
        }
        let folder = shared_folder(files.iter().map(|(name, _)| name.as_str()));
        let named = Vec::from_iter(files.iter().map(|(name, examined)| (&name[folder..], examined)));
        let between = config::compare(&named);
        let is_act = |finding: &Finding| finding.severity == Severity::Act;
        let all = files.iter().flat_map(|(_, examined)| &examined.findings).chain(&between);
        let outcome = match all.into_iter().any(is_act) || !failed.is_empty() {
            true => Outcome::Unhealthy,
            false => Outcome::Healthy,
        };
        let text = if self.json { json(&files, &between) } else { self.text(&files, &between, &failed) };
        Ok((text, outcome))
    }

    fn text(&self, files: &[(String, Examined)], between: &[Finding], failed: &[InputError]) -> String {
        let mut text = String::new();
        for error in failed {
            let _ = writeln!(text, "{error}\n");
        }
        if !between.is_empty() {
            let _ = writeln!(text, "Between the files: {}.", counts(between));
            for finding in between {
                show(&mut text, "", finding);
            }
            text.push('\n');
        }
        for (index, (name, examined)) in files.iter().enumerate() {
            if index > 0 {
                text.push('\n');
            }
            let place =
                if examined.place.is_empty() { String::new() } else { format!(", {}", examined.place) };
            let _ = writeln!(text, "{name}{place}: {}.", counts(&examined.findings));
            for finding in &examined.findings {
                show(&mut text, name, finding);
            }
            text.push_str(&self.values(examined));
        }
        text
    }

    /// The table of values: those that differ from Loki's defaults, or all.
    fn values(&self, examined: &Examined) -> String {
        let shown = |value: &&EffectiveValue| self.all || !value.is_usual();
        let mut rows: Vec<([String; 3], usize)> = Vec::new();
        for value in examined.effective.iter().filter(shown) {
            let row = row(value);
            // A value that all rings get from the same place is shown once.
            let field = |key: &str| key.rsplit('.').next().map(str::to_owned);
            let is_same = |(known, _): &&mut ([String; 3], usize)| {
                known[1..] == row[1..] && field(&known[0]) == field(&row[0]) && !value.is_given()
            };
            match rows.iter_mut().find(is_same).filter(|_| !self.all) {
                Some((_, more)) => *more += 1,
                None => rows.push((row, 0)),
            }
        }
        if rows.is_empty() {
            return String::new();
        }
        let most = if self.all { usize::MAX } else { MOST_ROWS };
        let hidden = rows.len().saturating_sub(most);
        let shown = rows.into_iter().take(most).map(|([key, value, from], more)| match more {
            0 => [key, value, from],
            more => [format!("{key} (and {more} more)"), value, from],
        });
        let header = ["KEY", "VALUE", "FROM"].map(str::to_owned);
        let mut text = format!("\n{}", table(&Vec::from_iter(std::iter::once(header).chain(shown))));
        if hidden > 0 {
            let _ = writeln!(text, "{hidden} more with --all");
        }
        text
    }
}

/// The report about one text, for commands that expect something else.
pub(crate) fn of_text(name: &str, text: &str) -> Result<(String, Outcome), InputError> {
    let examined = config::examine(text).map_err(|error| InputError::unusable(name, error))?;
    let is_act = examined.worst() == Some(Severity::Act);
    let command = ConfigCommand { paths: Vec::new(), json: false, all: false };
    let text = command.text(&[(name.to_owned(), examined)], &[], &[]);
    Ok((text, if is_act { Outcome::Unhealthy } else { Outcome::Healthy }))
}

/// The length of the folder that all names begin with.
fn shared_folder<'a>(mut names: impl Iterator<Item = &'a str>) -> usize {
    let first = names.next().unwrap_or_default();
    let shared = names.fold(first.len(), |most, name| {
        let same = first.bytes().zip(name.bytes()).take(most).take_while(|(a, b)| a == b).count();
        same.min(most)
    });
    first.as_bytes()[..shared].iter().rposition(|byte| *byte == b'/').map_or(0, |slash| slash + 1)
}

fn show(text: &mut String, name: &str, finding: &Finding) {
    let Finding { rule, severity, line, what, why, advice, source, fix } = finding;
    let place = match line {
        Some(line) => format!(" {name}:{line}"),
        None if name.is_empty() => String::new(),
        None => format!(" {name}"),
    };
    let _ = writeln!(
        text,
        "\n[{}]{place} {what}\n  why   {why}\n  do    {advice}\n  see   {rule}; {source}",
        severity.name()
    );
    if let Some(scenario) = finding.scenario() {
        let _ = writeln!(text, "  try   ringside run {scenario}");
    }
    // People pipe all of this into `patch`, and what is only good to know needs no change.
    if let Some(fix) = fix.as_ref().filter(|_| *severity > Severity::Note) {
        let _ = write!(text, "\n{}", fix.diff(name));
    }
}

fn row(value: &EffectiveValue) -> [String; 3] {
    [value.key.clone(), value.value.to_string(), origin(value)]
}

fn json(files: &[(String, Examined)], between: &[Finding]) -> String {
    let own = files
        .iter()
        .flat_map(|(name, examined)| examined.findings.iter().map(|finding| (name.as_str(), finding)));
    let findings =
        between.iter().map(|finding| ("", finding)).chain(own).map(|(name, finding)| ShownFinding {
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
        });
    let effective = files.iter().flat_map(|(name, examined)| {
        examined.effective.iter().map(move |value| ShownValue {
            file: name,
            key: &value.key,
            value: match &value.value {
                Value::Unknown => Json::Null,
                Value::Bool(value) => (*value).into(),
                Value::Int(value) => (*value).into(),
                Value::List(items) => items.iter().map(|item| config::without_password(item)).collect(),
                other => other.to_string().into(),
            },
            origin: match value.origin {
                Origin::Given { .. } => "given",
                Origin::Default => "default",
                Origin::Derived { .. } => "derived",
            },
            from: match &value.origin {
                Origin::Derived { from, .. } => Some(from),
                _ => None,
            },
            line: value.line(),
            note: &value.note,
        })
    });
    let report = Report { findings: findings.collect(), effective: effective.collect() };
    let mut text = serde_json::to_string(&report).unwrap_or_default();
    text.push('\n');
    text
}
