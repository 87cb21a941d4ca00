//! The `whatif` command: answers a "What if" question by calculation or from many simulation runs.

mod arguments;
pub(crate) mod experiment;
pub(crate) mod questions;

use std::path::PathBuf;
use std::sync::atomic::{AtomicUsize, Ordering};

use clap::Args;
use ringside_cluster::command::quote;
use ringside_cluster::facts::ClusterFacts;
use ringside_engine::base::document::{Document, DocumentWriter as _, Inline};
use ringside_engine::base::text::join_sentences;
use ringside_whatif::cluster::open::{CHART_VERSION, OpenQuestion};
use ringside_whatif::cluster::reading::{
    ClusterReading, ReadingError, describe_sources, set_time, state_setting,
};
use ringside_whatif::compare::{brief_comparison_documents, comparison_document};
use ringside_whatif::experiment::Study;
use ringside_whatif::supplement::{AnswerTable, Supplement};
use ringside_whatif::survives::report::SurvivalReport;
use ringside_whatif::{AllowedValues, QUESTIONS, Samples, WhatIfAnswer, WhatIfQuery, WhatifError};

use self::arguments::{Request, quote_path, refuse_namespace, suggest_plan};
use self::questions::{COMPARE, SURVIVES};
use crate::clock::system_now;
use crate::files::{ClusterFiles, Usage};
use crate::input::{self, InputError, Limit};
use crate::settings::{self, Setting, parse_setting, reference};
use crate::terminal::{Progress, fit_screen, is_stdout_terminal, print_warning};
use crate::{CommandOutcome, parallel};

const NOT_TWO_SIDES: &str = "`whatif compare` reads all its files as one cluster, and needs a change such as \
    `--set after_ingesters=3`. To compare old files with new ones, run:";

#[derive(Args)]
pub(crate) struct WhatifCommand {
    /// Give a folder, Helm values, manifests or Compose files to get a table of what that Loki survives. To ask another
    /// question, put its name, link or JSON file first. `try PAGE.md` runs an experiment. Without arguments, the command lists the questions. Add --help after a question's name to see its settings
    #[arg(value_name = "QUESTION|FILE|DIR")]
    inputs: Vec<String>,
    /// Change a setting of the cluster or the question; repeatable
    #[arg(long = "set", value_name = "KEY=VALUE", value_parser = parse_setting)]
    settings: Vec<Setting>,
    /// List all settings, with their values and meanings
    #[arg(long = "settings", conflicts_with_all = ["inputs", "values", "json", "csv"])]
    lists_settings: bool,
    /// A folder or a file of the cluster, even if it is named like a question. If you repeat this option, later files override earlier files
    #[arg(short = 'f', long = "values", value_name = "FILE|DIR")]
    values: Vec<PathBuf>,
    /// Print a command that you can run to get the table for a Helm release in this namespace
    #[arg(short, long, value_name = "NAME")]
    namespace: Option<String>,
    /// Show the whole answer in a terminal: all notes, all steps, and which files were read
    #[arg(short, long)]
    verbose: bool,
    /// Start from this ring, saved from /ring as JSON. Applies to the questions `lose-ingesters` and `compare`
    #[arg(long, value_name = "PAGE", requires = "inputs")]
    ring: Option<PathBuf>,
    /// Number of simulation runs for each data point, if the question is answered by simulation
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    runs: Option<u32>,
    /// Seed for everything random [default: 1]
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// Number of threads [default: one per processor]; the answer does not depend on it
    #[arg(long, value_name = "T", value_parser = clap::value_parser!(u16).range(1..=1_024))]
    threads: Option<u16>,
    /// Print CSV, with a line for each data point and metric
    #[arg(long, conflicts_with = "json")]
    csv: bool,
    /// Print one JSON object
    #[arg(long)]
    json: bool,
    /// Print Markdown. The table and the steps are always Markdown if the output goes to a pipe or a file
    #[arg(long, conflicts_with_all = ["json", "csv"])]
    markdown: bool,
}

/// A question that is ready to be answered.
struct Asked {
    query: WhatIfQuery,
    files: Option<ClusterFiles>,
    reading: Option<ClusterReading>,
    /// They give the next command the same files, so that its steps are checked against them.
    flags: Option<String>,
}

impl WhatifCommand {
    pub(crate) fn run(&self) -> Result<(Document, CommandOutcome), InputError> {
        let document = match &self.namespace {
            Some(namespace) => return Err(refuse_namespace(namespace).into()),
            None if self.lists_settings => self.in_format(reference::describe_all(&QUESTIONS)),
            None if self.inputs.is_empty() && self.values.is_empty() && !self.settings.is_empty() => {
                return Err(InputError::scenario(
                    "--set needs a cluster or a question, as in `ringside whatif . --set ingesters=5`",
                ));
            }
            None if self.inputs.is_empty() && self.values.is_empty() => questions::list(),
            None if let Some(study) = experiment::read(&self.inputs) => self.try_change(study?)?,
            None => self.respond()?,
        };
        Ok((document, CommandOutcome::Healthy))
    }

    fn in_format(&self, document: Document) -> Document {
        if self.markdown { document.to_markdown().into() } else { document }
    }

    fn try_change(&self, study: Study) -> Result<Document, InputError> {
        let has_other_options = self.csv || self.ring.is_some() || self.runs.is_some() || self.seed.is_some();
        if has_other_options || !self.settings.is_empty() || !self.values.is_empty() {
            return Err(InputError::scenario(
                "an experiment has all its settings in its block. It only takes --json, --markdown and --threads",
            ));
        }
        let study = experiment::finish(study, self.threads.map(usize::from))?;
        Ok(if self.json {
            format!("{}\n", study.to_json()).into()
        } else {
            self.in_format(study.to_document())
        })
    }

    fn respond(&self) -> Result<Document, InputError> {
        let request = Request::read(&self.inputs, &self.values)?;
        let has_change = self.settings.iter().any(|setting| {
            settings::for_question(&request.query, setting).is_ok_and(|(name, _)| name.starts_with("after_"))
        });
        if request.question != COMPARE || request.paths.len() < 2 || has_change {
            return self.answer(self.ask(request)?);
        }

        let plan = suggest_plan(&request.paths);
        match self.ask(request) {
            Ok(_) if !self.json && !self.csv && self.values.is_empty() => {
                let mut document = Document::default();
                document.paragraph(NOT_TWO_SIDES);
                document.command(2, plan);
                Ok(self.in_format(document))
            }
            // Scripts keep their answer, and `-f` asks for layers as it does in Helm.
            asked => {
                print_warning(&format!("{NOT_TWO_SIDES} `{plan}`"));
                self.answer(asked?)
            }
        }
    }

    fn ask(&self, Request { mut query, question, paths, files }: Request) -> Result<Asked, InputError> {
        let settings = self.settings.iter().map(|setting| settings::for_question(&query, setting));
        let mut settings = settings.collect::<Result<Vec<_>, _>>()?;
        let setting_flags: Vec<_> = settings
            .iter()
            .map(|(name, value)| format!("--set {}", quote(&format!("{name}={value}"))))
            .collect();

        // The chart's version only decides how the files are read.
        let chart = settings.extract_if(.., |(name, _)| name == CHART_VERSION).last().map(|(_, chart)| chart);
        let mut reading = None;
        if let Some(files) = &files {
            let start = if question == SURVIVES {
                "whatif".to_owned()
            } else {
                format!("whatif {}", quote(&question))
            };
            let command = [vec![start], setting_flags.clone()].concat().join(" ");
            let mut found = files.read_cluster(Usage { command: &command, flag: None })?;
            if let Some(chart) = chart {
                found = found.with_chart(&chart).map_err(InputError::scenario)?;
            }
            found.apply(&mut query, &settings).map_err(|error| explain_refusal(&error, &found, &query))?;
            reading = Some(found);
        } else if chart.is_some() {
            return Err(InputError::scenario(format!(
                "{CHART_VERSION} says how to read your values, so give those too: `ringside whatif values.yaml`"
            )));
        }

        if let Some(path) = &self.ring {
            let page = input::parse_ring_page(path, &input::read(path, Limit::Ring)?)?;
            query.use_real_ring(page).map_err(InputError::scenario)?;
        }
        for (name, value) in &settings {
            state_setting(&mut query, name, value).map_err(InputError::scenario)?;
        }
        set_time(&mut query, system_now());
        query.seed = self.seed.unwrap_or(query.seed);
        query.runs = self.runs.unwrap_or(query.runs);

        let flags =
            paths.iter().map(|path| quote_path(path)).chain(setting_flags).collect::<Vec<_>>().join(" ");
        let flags = (files.is_some() && question == SURVIVES).then_some(flags);
        Ok(Asked { query, files, reading, flags })
    }

    fn answer(&self, asked: Asked) -> Result<Document, InputError> {
        let Asked { query, files, reading, flags } = &asked;
        let _progress = Progress::showing("Simulating the cluster");
        let report = SurvivalReport::of(query);
        let (sources, mut questions) = describe_sources(query);
        if let Some(report) = &report {
            questions = report.open_question().into_iter().collect();
        }
        let note = join_sentences([
            &*files.as_ref().map(ClusterFiles::describe).unwrap_or_default(),
            reading.as_ref().map_or("", |reading| &reading.note),
            &sources,
        ]);
        let mut document = introduce(&note, &questions);

        if !self.json && !self.csv {
            let is_markdown = self.markdown || !is_stdout_terminal();
            let body = match &report {
                Some(report) if !is_markdown && !self.verbose => return Ok(self.abridge(report, &asked)),
                Some(report) => Some(report.to_document(flags.as_deref())),
                None if !is_markdown
                    && !self.verbose
                    && let Some(forms) = brief_comparison_documents(query) =>
                {
                    return Ok(abridge_comparison(forms, &asked, &questions));
                }
                None => comparison_document(query),
            };
            if let Some(body) = body {
                document.append(body);
                return Ok(if is_markdown { document.to_markdown().into() } else { document });
            }
        }

        let samples = self.run_all(query).map_err(InputError::scenario)?;
        let answer = report.as_ref().map_or_else(|| query.build_answer(&samples), SurvivalReport::to_answer);
        if self.json {
            let mut json = answer.to_json(query);
            if let Some(report) = &report {
                report.extend_json(&mut json);
            }
            if let Some(facts) = reading.as_ref().and_then(|reading| reading.facts.as_ref()) {
                json["cluster"] =
                    serde_json::json!({ "facts": facts.to_json(), "note": note, "unknown": questions });
            }
            return Ok(format!("{json}\n").into());
        }
        if self.csv {
            return Ok(answer.to_csv().into());
        }
        add_answer(&mut document, query, &answer);
        Ok(self.in_format(document))
    }

    /// The table on one screen.
    fn abridge(&self, report: &SurvivalReport, Asked { files, reading, flags, .. }: &Asked) -> Document {
        let facts = reading.as_ref().and_then(|reading| reading.facts.as_ref());
        let source = match (files, facts) {
            (Some(files), Some(facts)) if !facts.unread.is_empty() => {
                join_sentences([&*files.describe_briefly(), &facts.describe_leftovers()])
            }
            (Some(files), _) => files.describe_briefly(),
            (None, _) if self.settings.is_empty() && self.inputs == [SURVIVES] => {
                "This cluster is an example. For yours, run `ringside whatif .`".to_owned()
            }
            (None, _) => String::new(),
        };
        let mut document = report.to_brief_document(&source);
        report.add_next_steps(
            &mut document,
            report.open_question().as_ref().map(ask_briefly),
            flags.as_deref(),
        );
        document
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

/// The verdict, the trade and the titles of the steps, on one screen.
fn abridge_comparison(mut forms: Vec<Document>, asked: &Asked, questions: &[OpenQuestion]) -> Document {
    let facts = asked.reading.as_ref().and_then(|reading| reading.facts.as_ref());
    let leftovers = facts.map(ClusterFacts::describe_leftovers).unwrap_or_default();
    for form in &mut forms {
        if let Some(question) = questions.first() {
            form.item("Open:  ", ask_briefly(question));
        }
        if !leftovers.is_empty() {
            form.paragraph(&leftovers);
        }
    }
    fit_screen(forms, "Add `--verbose` for the whole steps, the load and the assumptions.")
}

fn add_answer(document: &mut Document, query: &WhatIfQuery, answer: &WhatIfAnswer) {
    document.heading(&answer.headline);
    document.paragraph(&answer.detail);
    for note in Supplement::of(query).notes_text() {
        document.add_paragraph(&note);
    }
    document.add_table(AnswerTable::of(answer).to_table());
    document.add_paragraph(&answer.method);
}

/// A page goes on with its own number instead, but a command has to name the limit.
fn explain_refusal(error: &ReadingError, reading: &ClusterReading, query: &WhatIfQuery) -> InputError {
    let limit = query.question.knobs.iter().find_map(|parameter| {
        let AllowedValues::Number(min, max) = parameter.choice else { return None };
        let name = parameter.name;
        let value: usize = reading.facts.as_ref()?.get(name).assumed()?.parse().ok()?;
        let nearest = value.clamp(min, max);
        (nearest != value).then(|| {
            format!(
                "your files have {name}={value}, but this question takes {min} to {max}. Add `--set {name}={nearest}`"
            )
        })
    });
    InputError::scenario(limit.unwrap_or_else(|| error.to_string()))
}

/// How to answer a question that has no choices.
fn describe_free_answer(setting: &str) -> String {
    if setting == CHART_VERSION {
        // Unlike a flag, the comment works for every command, and it lasts.
        "Add it to your values as a comment, such as `# helm.sh/chart: loki-6.55.0`".to_owned()
    } else {
        format!("Add `--set {setting}=NUMBER`")
    }
}

fn ask_briefly(OpenQuestion { setting, text, outcomes }: &OpenQuestion) -> String {
    let mut choices: Vec<_> = outcomes
        .iter()
        .map(|outcome| format!("{} `--set {setting}={}`", outcome.text, outcome.value))
        .collect();
    if choices.is_empty() {
        choices.push(describe_free_answer(setting));
    }
    format!("{text} {}", choices.join(". "))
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
            let choice = format!("{} Add --set {setting}={}", outcome.text, outcome.value);
            document.add_to_list([Inline::words(&choice)]);
        }
        if outcomes.is_empty() {
            document.add_to_list([Inline::words(&describe_free_answer(setting))]);
        }
        document.blank_line();
    }
    document
}
