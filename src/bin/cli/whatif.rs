//! The `whatif` command: answers a "What if" question by calculation or from many simulation runs.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};

use clap::Args;
use ringside::base::document::Document;
use ringside::base::text::join_sentences;
use ringside::cluster::endpoints::ring::MAX_PAGE_BYTES;
use ringside::doctor::input::unsupported::UnsupportedInput;
use ringside::whatif::{QUESTIONS, Question, Samples, WhatIfQuery, WhatifError};
use ringside_cluster::command::quote;
use ringside_whatif::cluster::open::{CHART_VERSION, OpenQuestion};
use ringside_whatif::cluster::reading::{ClusterReading, describe_sources, set_time, state_setting};
use ringside_whatif::compare::comparison_as_markdown;
use ringside_whatif::supplement::{AnswerTable, Supplement};
use ringside_whatif::survives::report::SurvivalReport;

use crate::clock::system_now;
use crate::files::{ClusterFiles, Usage};
use crate::input::{self, InputError};
use crate::simulator::run::parse_setting;
use crate::terminal::Progress;
use crate::{CommandOutcome, parallel};

/// The size limit for a query file. Any real query or saved answer is far smaller.
const MAX_FILE_BYTES: usize = 4 << 20;

/// Answer a question about a ring in numbers: counted, or from many runs of the real protocol.
#[derive(Args)]
pub(crate) struct WhatifCommand {
    /// The question, such as lose-ingesters, a link to it, or a JSON file with one. Without it, all questions are listed
    #[arg(value_name = "NAME|LINK|FILE.json")]
    question: Option<String>,
    /// Change a setting of the question; repeatable
    #[arg(long = "set", value_name = "KEY=VALUE", value_parser = parse_setting)]
    settings: Vec<(String, String)>,
    /// Start from the cluster in this folder, or in these Helm values, manifests or Compose files; repeatable, and later files win
    #[arg(short = 'f', long = "values", value_name = "FILE|DIR", requires = "question")]
    values: Vec<PathBuf>,
    /// Start from this ring, saved from /ring as JSON; for lose-ingesters and compare
    #[arg(long, value_name = "PAGE", requires = "question")]
    ring: Option<PathBuf>,
    /// Number of runs for each point, if the answer comes from runs
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    runs: Option<u32>,
    /// Seed for everything random [default: 1]
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// Number of threads [default: one per processor]; the answer does not depend on it
    #[arg(long, value_name = "T", value_parser = clap::value_parser!(u16).range(1..=1_024))]
    threads: Option<u16>,
    /// Print a line for each point and metric
    #[arg(long, conflicts_with = "json")]
    csv: bool,
    /// Print one JSON object
    #[arg(long)]
    json: bool,
}

impl WhatifCommand {
    pub(crate) fn run(&self) -> Result<(Document, CommandOutcome), InputError> {
        let Some(question) = &self.question else {
            let format_question = |question: &Question| {
                let defaults: Vec<_> =
                    question.knobs.iter().map(|knob| format!("{}={}", knob.name, knob.default)).collect();
                format!(
                    "{:20} What if {}\n{:20}   {}\n",
                    question.name,
                    question.title,
                    "",
                    defaults.join(" ")
                )
            };
            let first =
                ["survives", "compare"].into_iter().flat_map(WhatIfQuery::new).map(|query| query.question);
            let list: String = first.chain(QUESTIONS).map(format_question).collect();
            return Ok((list.into(), CommandOutcome::Healthy));
        };
        let mut query = self.load_query(question)?;
        let reading = self.read_values(&mut query)?;
        if let Some(path) = &self.ring {
            let page = input::parse_ring_page(path, &input::read(path, MAX_PAGE_BYTES)?)?;
            query.use_real_ring(page).map_err(InputError::scenario)?;
        }
        for (name, value) in &self.cluster_settings() {
            state_setting(&mut query, name, value).map_err(InputError::scenario)?;
        }
        set_time(&mut query, system_now());
        query.seed = self.seed.unwrap_or(query.seed);
        query.runs = self.runs.unwrap_or(query.runs);
        let report = SurvivalReport::of(&query);
        let (sources, mut questions) = describe_sources(&query);
        if let Some(report) = &report {
            questions = report.open_question().into_iter().collect();
        }
        let note = join_sentences([reading.as_ref().map_or("", |reading| &reading.note), &sources]);
        let mut document = introduce(&note, &questions);
        if !self.json
            && !self.csv
            && let Some(markdown) = report
                .as_ref()
                .map(|report| self.describe_table(question, report))
                .or_else(|| comparison_as_markdown(&query))
        {
            document.verbatim(markdown);
            return Ok((document, CommandOutcome::Healthy));
        }
        let samples = self.run_all(&query).map_err(InputError::scenario)?;
        let answer = report.as_ref().map_or_else(|| query.build_answer(&samples), SurvivalReport::to_answer);
        let text = if self.json {
            let mut json = answer.to_json(&query);
            if let Some(report) = &report {
                report.extend_json(&mut json);
            }
            if let Some(facts) = reading.and_then(|reading| reading.facts) {
                json["cluster"] =
                    serde_json::json!({ "facts": facts.to_json(), "note": note, "unknown": questions });
            }
            format!("{json}\n").into()
        } else if self.csv {
            answer.to_csv().into()
        } else {
            document.heading(&answer.headline);
            document.paragraph(&answer.detail);
            for note in Supplement::of(&query).notes_text() {
                document.blank_line();
                document.paragraph(note);
            }
            document.blank_line();
            document.verbatim(AnswerTable::of(&answer).to_text());
            document.blank_line();
            document.paragraph(&answer.method);
            document
        };
        Ok((text, CommandOutcome::Healthy))
    }

    /// With files, the chart's version only decides how those are read.
    fn cluster_settings(&self) -> Vec<(String, String)> {
        let mut settings = self.settings.clone();
        settings.retain(|(name, _)| name != CHART_VERSION || self.values.is_empty());
        settings
    }

    /// The next command reads the same files, so that its steps are checked against them.
    fn describe_table(&self, question: &str, report: &SurvivalReport) -> String {
        if self.values.is_empty() || question != "survives" {
            return report.to_markdown();
        }
        let files = self.values.iter().map(|path| format!("-f {}", quote(&path.to_string_lossy())));
        report.to_markdown_for_flags(&files.chain(self.setting_flags()).collect::<Vec<_>>().join(" "))
    }

    fn setting_flags(&self) -> impl Iterator<Item = String> {
        self.settings.iter().map(|(name, value)| format!("--set {}", quote(&format!("{name}={value}"))))
    }

    fn read_values(&self, query: &mut WhatIfQuery) -> Result<Option<ClusterReading>, InputError> {
        if self.values.is_empty() {
            return Ok(None);
        }
        let files = ClusterFiles::read(&self.values)?;
        let mut words = vec![format!("whatif {}", quote(self.question.as_deref().unwrap_or_default()))];
        words.extend(self.setting_flags());
        let mut reading = files.read_cluster(Usage { command: &words.join(" "), flag: Some("-f") })?;
        if let Some((_, chart)) = self.settings.iter().rfind(|(name, _)| name == CHART_VERSION) {
            reading = reading.with_chart(chart).map_err(InputError::scenario)?;
        }
        reading.apply(query, &self.cluster_settings()).map_err(InputError::scenario)?;
        reading.note = join_sentences([&*files.describe(), &reading.note]);
        Ok(Some(reading))
    }

    fn load_query(&self, question: &str) -> Result<WhatIfQuery, InputError> {
        if question.contains(".html") {
            return WhatIfQuery::from_link(question).map_err(InputError::scenario);
        }
        let path = Path::new(question);
        if question != "-" && path.extension().is_none() {
            return WhatIfQuery::new(question).map_err(InputError::scenario);
        }
        let text = input::read(path, MAX_FILE_BYTES)?;
        WhatIfQuery::from_json(&text).map_err(|error| {
            let error = InputError::in_file(path, error);
            input::wrong_command_or(path, &text, Err(UnsupportedInput::Whatif), error)
        })
    }

    /// Executes every simulation run of the query on a pool of threads. Returns one `Samples` per data point,
    /// each in the order of its runs.
    fn run_all(&self, query: &WhatIfQuery) -> Result<Vec<Samples>, WhatifError> {
        let jobs = query.jobs()?;
        let runs_per_job = query.runs as usize;
        let total_runs = jobs.len() * runs_per_job;
        let (progress, finished_runs) = (Progress::new(), AtomicUsize::new(0));
        let run = |index: usize| -> Result<Vec<f64>, WhatifError> {
            let run_index = (index % runs_per_job) as u32;
            let mut samples = jobs[index / runs_per_job].run(query.seed, run_index..run_index + 1)?;
            let finished = finished_runs.fetch_add(1, Ordering::Relaxed) + 1;
            progress.set(&format!("{finished} of {total_runs} runs"));
            Ok(samples.pop().unwrap_or_default())
        };
        let mut samples = parallel::try_map(total_runs, self.threads.map(usize::from), run)?.into_iter();
        Ok(jobs.iter().map(|_| samples.by_ref().take(runs_per_job).collect()).collect())
    }
}

/// Says what was read, and gives each outcome of what is unknown with the flag that settles it.
fn introduce(note: &str, questions: &[OpenQuestion]) -> Document {
    let mut document = Document::default();
    if !note.is_empty() {
        document.paragraph(note);
        document.blank_line();
    }
    for OpenQuestion { setting, text, outcomes } in questions {
        document.paragraph(text);
        for outcome in outcomes {
            document.paragraph(format!("- {} Add --set {setting}={}", outcome.text, outcome.value));
        }
        if outcomes.is_empty() {
            let value = if *setting == CHART_VERSION { "CHART" } else { "NUMBER" };
            document.paragraph(format!("- Add --set {setting}={value}"));
        }
        document.blank_line();
    }
    document
}
