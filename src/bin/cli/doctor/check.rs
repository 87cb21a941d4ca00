use std::fmt::Write as _;
use std::path::Path;
use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use clap::Args;
use ringside::base::redact::{redact, split_user_info};
use ringside::base::text::short_list;
use ringside::base::time::WallTime;
use ringside::cluster::access::address::without_scheme;
use ringside::cluster::endpoints::ring::MAX_PAGE_BYTES;
use ringside::cluster::pasted::{self, Pages};
use ringside::doctor::case::report::ConfigPart;
use ringside::doctor::case::{Case, Judged, TakenFor, Unusable};
use ringside::doctor::config;
use ringside::doctor::config::Severity;
use ringside::doctor::rings::facts::gather;
use ringside::doctor::rings::{Finding, First, Situation, Verdict, Witness};
use serde_json::{Value, json};

use super::metrics;
use crate::Outcome;
use crate::input::{self, InputError};

/// Check whether a cluster is healthy, from its pages, logs and configurations (files or folders), or by asking its
/// processes.
#[derive(Args)]
pub(crate) struct Check {
    /// Saved pages (with or without HTTP headers), logs, configurations, folders and archives of these, the output of
    /// `kubectl cluster-info dump`, addresses such as http://loki-0:3100, or `-` for standard input
    #[arg(value_name = "FILE|DIR|URL", required = true)]
    inputs: Vec<String>,
    /// Print one JSON object: verdict, headline, since, do_first, findings, and contradictions between the inputs
    #[arg(long)]
    json: bool,
}

/// All inputs, read.
#[derive(Default)]
struct Given {
    case: Case<'static>,
    /// Files in folders and archives that are not pages, logs or configurations.
    passed_over: Vec<String>,
    unusable: Vec<InputError>,
    /// Pages that a process did not show although it shows others, with the reason.
    unanswered: Vec<String>,
}

/// How long a process may take for a page.
const PATIENCE: Duration = Duration::from_secs(3);
/// The pages that a process is asked for.
const PAGES: [&str; 5] = ["/ring", "/ready", "/memberlist", "/metrics", "/partition-ring"];

/// The status and body of each page, or why there is none.
type Answers = Vec<(&'static str, Result<(u16, String), String>)>;

impl Check {
    pub(crate) fn run(&self) -> Result<(String, Outcome), InputError> {
        let mut given = Given::default();
        let is_address = |input: &&String| input.starts_with("http://") || input.starts_with("https://");
        let (addresses, files) = self.inputs.iter().partition::<Vec<_>, _>(is_address);
        given.ask(&Vec::from_iter(addresses.into_iter().map(|address| address.trim_end_matches('/'))));
        for input in files {
            if Path::new(input).is_dir() {
                for path in input::files_in(Path::new(input))? {
                    given.open(&path, false)?;
                }
            } else {
                given.open(Path::new(input), true)?;
            }
        }
        let Given { case, passed_over, mut unusable, unanswered } = given;
        if case.is_empty() && !unusable.is_empty() {
            return Err(unusable.swap_remove(0));
        }
        let notes = notes(case.configs());
        let judged = case.judge(input::this_machines_clock());
        let situation = &judged.situation;
        if self.json {
            let mut told = json(situation);
            told["compared"] = judged.together.iter().map(contradiction).collect();
            return Ok((format!("{told}\n"), outcome(situation)));
        }
        let mut told = text(situation) + &compared(&judged);
        if situation.verdict == Verdict::CantTell {
            told.push_str(&notes);
        }
        if !passed_over.is_empty() {
            let _ = writeln!(
                told,
                "Skipped, as they are not pages, logs or configurations of Loki: {}",
                short_list(&passed_over, 5)
            );
        }
        if !unanswered.is_empty() {
            let _ = writeln!(told, "Not shown: {}", unanswered.join("; "));
        }
        for error in unusable {
            let _ = writeln!(told, "Not used: {error}");
        }
        Ok((told, outcome(situation)))
    }
}

/// Contradictions between the inputs that are worth a look, unless they are among the findings.
fn compared(Judged { situation, together }: &Judged) -> String {
    let is_news = |found: &&config::Finding| {
        found.severity > Severity::Note && situation.findings.iter().all(|finding| finding.key != found.rule)
    };
    let told = together.iter().filter(is_news);
    told.map(|config::Finding { what, why, advice, .. }| format!("\n{what}\n  {why} {advice}\n")).collect()
}

fn contradiction(config::Finding { rule, severity, what, why, advice, .. }: &config::Finding) -> Value {
    json!({ "rule": rule, "severity": severity.name(), "what": what, "why": why, "do_first": advice })
}

/// Findings in configurations that may matter, although nothing has to be done at once.
fn notes(configs: &[ConfigPart]) -> String {
    let mut notes = String::new();
    for ConfigPart { name, examined } in configs {
        for finding in examined.findings.iter().filter(|finding| finding.severity == Severity::Look) {
            let line = finding.line.map_or_else(String::new, |line| format!(":{line}"));
            let _ = writeln!(notes, "\n{name}{line} {}\n  {} {}", finding.what, finding.why, finding.advice);
        }
    }
    notes
}

impl Given {
    /// Takes a file. A file that was named must be usable; a folder may hold anything.
    fn open(&mut self, path: &Path, is_named: bool) -> Result<(), InputError> {
        let name = input::name(path);
        match self.case.take(&name, input::open(path)?) {
            Ok(TakenFor::One(_)) => {}
            Ok(TakenFor::Archive { passed_over }) => self.passed_over.extend(passed_over),
            Err(error @ Unusable::Read(_)) => return Err(InputError::unusable(name, error)),
            Err(error) if is_named || matches!(error, Unusable::Archive(_)) => self.refuse(name, error),
            Err(_) => self.passed_over.push(name),
        }
        Ok(())
    }

    /// Loki also refuses a configuration that can't be read, which is worth a finding.
    fn refuse(&mut self, name: String, error: Unusable) {
        let refused = match &error {
            Unusable::Config(error) => config::refused(&name, error),
            _ => None,
        };
        match refused {
            Some(examined) => self.case.take_config(name, examined),
            None => self.unusable.push(InputError::unusable(name, error)),
        }
    }

    /// Asks processes for their pages, all at once, so that their clocks can be compared.
    fn ask(&mut self, addresses: &[&str]) {
        let answers = std::thread::scope(|scope| {
            let asked = Vec::from_iter(addresses.iter().map(|address| scope.spawn(|| pages_of(address))));
            Vec::from_iter(asked.into_iter().map(|one| one.join().unwrap_or_default()))
        });
        for (address, pages) in addresses.iter().zip(answers) {
            let address = redact(&split_user_info(address).1).into_owned();
            let host = without_scheme(&address);
            let is_there = pages.iter().any(|(_, answer)| answer.is_ok());
            let witnesses = &mut self.case.witnesses;
            for (page, answer) in pages {
                match answer {
                    Ok((status, body)) => {
                        let page = format!(
                            "### request\nGET {page} HTTP/1.1\nHost: {host}\n### response\nHTTP/1.1 {status}\n\n{body}"
                        );
                        gather::add(witnesses, host, &page);
                    }
                    Err(why) if is_there => self.unanswered.push(format!("{host}{page} ({why})")),
                    // One reason is enough for a process that shows nothing.
                    Err(_) if witnesses.iter().any(|witness| witness.host.as_deref() == Some(host)) => {}
                    Err(why) => witnesses.push(Witness {
                        name: host.to_owned(),
                        host: Some(host.to_owned()),
                        answer: Err(why),
                        readiness: None,
                        over_time: Vec::new(),
                    }),
                }
            }
        }
    }
}

/// Asks a process for its pages, but gives up when the first two fail.
fn pages_of(address: &str) -> Answers {
    let config = ureq::Agent::config_builder().max_redirects(0).max_redirects_will_error(false);
    let agent = config.http_status_as_error(false).timeout_global(Some(PATIENCE)).build().new_agent();
    // The client would take a password with a slash for a host and a path, and quote it in errors.
    let (user_info, address) = split_user_info(address);
    let get = |page: &str| {
        let mut request = agent.get(format!("{address}{page}")).header("Accept", "application/json");
        if let Some(user_info) = user_info {
            let colon = if user_info.contains(':') { "" } else { ":" };
            let credentials = BASE64_STANDARD.encode(format!("{user_info}{colon}"));
            request = request.header("Authorization", format!("Basic {credentials}"));
        }
        let mut response = request.call().map_err(|error| error.to_string())?;
        let body = response.body_mut().with_config().limit(MAX_PAGE_BYTES as u64).read_to_string();
        body.map(|body| (response.status().as_u16(), body)).map_err(|error| error.to_string())
    };
    let mut answers = Answers::new();
    for page in PAGES {
        answers.push((page, get(page)));
        // A single page may fail. After two failures, the process shows none.
        if answers.len() == 2 && answers.iter().all(|(_, answer)| answer.is_err()) {
            break;
        }
    }
    answers
}

/// The report on a saved page, for commands that expect something else.
pub(crate) fn of_page(name: &str, page: &str) -> Result<(String, Outcome), InputError> {
    if let Ok(Pages { ring: None, memberlist: None, metrics: Some(metrics), .. }) = pasted::parse(page)
        && let Some(report) = metrics::report(&metrics)
    {
        return Ok(report);
    }
    let mut case = Case::default();
    case.take_page(name, page).map_err(|error| InputError::unusable(name, error))?;
    let Judged { situation, .. } = case.judge(input::this_machines_clock());
    Ok((text(&situation), outcome(&situation)))
}

pub(crate) fn outcome(situation: &Situation) -> Outcome {
    match situation.verdict {
        Verdict::Healthy | Verdict::Harmless => Outcome::Healthy,
        _ => Outcome::Unhealthy,
    }
}

fn first(First { what, command }: &First) -> String {
    match command {
        Some(command) => format!("{what}: {command}"),
        None => what.clone(),
    }
}

pub(crate) fn json(situation: &Situation) -> Value {
    let since = |since: Option<WallTime>| since.map(|since| since.to_rfc3339());
    let finding = |finding: &Finding| -> Value {
        json!({
            "key": finding.key,
            "verdict": finding.verdict.key(),
            "what": finding.what,
            "why": finding.reason(),
            "since": since(finding.since),
            "do_first": first(&finding.first),
            "scenario": finding.scenario,
        })
    };
    json!({
        "verdict": situation.verdict.key(),
        "headline": situation.headline,
        "since": since(situation.since),
        "do_first": first(&situation.first),
        "avoid": situation.avoid,
        "findings": Vec::from_iter(situation.findings.iter().map(finding)),
        "rests_on": situation.rests_on,
    })
}

pub(crate) fn text(situation: &Situation) -> String {
    let mut out = format!("{}\n{}\n", situation.verdict.title().to_uppercase(), situation.headline);
    if let Some(since) = situation.since {
        // Writing to a String cannot fail.
        let _ = writeln!(out, "Since about {}.", since.to_rfc3339());
    }
    if !situation.first.what.is_empty() {
        let _ = writeln!(out, "\nFirst: {}", situation.first.what);
        if let Some(command) = &situation.first.command {
            let _ = writeln!(out, "  {command}");
        }
    }
    if let Some((word, fix)) = situation.then() {
        let _ = writeln!(out, "{word}: {fix}");
    }
    if let Some(avoid) = &situation.avoid {
        let _ = writeln!(out, "{avoid}");
    }
    for (place, finding) in situation.findings.iter().enumerate() {
        let what = if place == 0 { "Why" } else { &finding.what };
        let _ = writeln!(out, "\n{what}\n  {}", situation.reason(finding));
        for (word, text) in finding.steps().filter(|_| place > 0) {
            let _ = writeln!(out, "  {word}: {text}");
        }
        if let Some(scenario) = &finding.scenario {
            let _ = writeln!(out, "  See it happen: ringside run {scenario}");
        }
    }
    let _ = writeln!(out, "\n{}", situation.rests_on);
    out
}
