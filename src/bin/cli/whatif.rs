use std::io::{IsTerminal as _, Write as _};
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

use clap::Args;
use ringside::cluster::endpoints::ring;
use ringside::cluster::endpoints::ring::MAX_PAGE_BYTES;
use ringside::doctor::input::kind::Kind;
use ringside::doctor::input::unsupported::Foreign;
use ringside::whatif::{Asked, QUESTIONS, Samples, WhatifError};

use crate::Outcome;
use crate::input::{self, InputError};
use crate::simulator::run::setting;

/// The size limit of a file in bytes, far above that of any question or saved answer.
const MOST_BYTES: usize = 4 << 20;

/// Answer a question about a ring in numbers: counted, or from many runs of the real protocol.
#[derive(Args)]
pub(crate) struct Whatif {
    /// The question, such as lose-ingesters, the address of its page, or a JSON file with one. Without it, all questions are listed
    #[arg(value_name = "NAME|LINK|FILE.json")]
    question: Option<String>,
    /// Change a setting of the question; repeatable
    #[arg(long = "set", value_name = "KEY=VALUE", value_parser = setting)]
    settings: Vec<(String, String)>,
    /// Start from the ring of this /ring page, saved as JSON; for lose-ingesters
    #[arg(long, value_name = "PAGE", requires = "question")]
    ring: Option<PathBuf>,
    /// Number of runs for each point, if the answer comes from runs
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    runs: Option<u32>,
    /// Seed for everything random [default: 1]
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// Number of threads [default: one per processor]; the answer does not depend on it
    #[arg(long, value_name = "T")]
    threads: Option<NonZero<usize>>,
    /// Print a line for each point and metric
    #[arg(long, conflicts_with = "json")]
    csv: bool,
    /// Print one JSON object
    #[arg(long)]
    json: bool,
}

impl Whatif {
    pub(crate) fn run(&self) -> Result<(String, Outcome), InputError> {
        let Some(question) = &self.question else {
            let line = |question: &&ringside::whatif::Question| {
                let knobs = Vec::from_iter(
                    question.knobs.iter().map(|knob| format!("{}={}", knob.name, knob.default)),
                );
                format!("{:20} What if {}\n{:20}   {}\n", question.name, question.title, "", knobs.join(" "))
            };
            return Ok((QUESTIONS.iter().map(line).collect(), Outcome::Healthy));
        };
        let mut asked = self.asked(question)?;
        if let Some(path) = &self.ring {
            let text = input::read(path, MAX_PAGE_BYTES)?;
            let page = ring::parse(&text).map_err(|error| {
                let error = InputError::unusable(input::name(path), error);
                input::misplaced(path, &text, Ok(Kind::Page), error)
            })?;
            asked.start_from(page).map_err(InputError::scenario)?;
        }
        for (name, value) in &self.settings {
            asked.set(name, value).map_err(InputError::scenario)?;
        }
        asked.seed = self.seed.unwrap_or(asked.seed);
        asked.runs = self.runs.unwrap_or(asked.runs);
        let samples = self.samples(&asked).map_err(InputError::scenario)?;
        let answer = asked.conclude(&samples);
        let text = if self.json {
            format!("{}\n", answer.to_json(&asked))
        } else if self.csv {
            answer.to_csv()
        } else {
            let mut text = format!("{}\n{}\n\n", answer.headline, answer.detail);
            for point in &answer.points {
                let metrics =
                    point.metrics.iter().map(|(name, estimate)| format!("{name} {:.4}", estimate.value));
                text += &format!("{} {:>6}  {}\n", answer.axis, point.at, Vec::from_iter(metrics).join("  "));
            }
            format!("{text}\n{}\n", answer.method)
        };
        Ok((text, Outcome::Healthy))
    }

    fn asked(&self, question: &str) -> Result<Asked, InputError> {
        if question.contains(".html") {
            return Asked::from_link(question).map_err(InputError::scenario);
        }
        let path = Path::new(question);
        if question != "-" && path.extension().is_none() {
            return Asked::new(question).map_err(InputError::scenario);
        }
        let text = input::read(path, MOST_BYTES)?;
        Asked::from_json(&text).map_err(|error| {
            let error = InputError::scenario(format!("{}: {error}", input::name(path)));
            input::misplaced(path, &text, Err(Foreign::Whatif), error)
        })
    }

    /// All runs of all points, each thread taking the next one that is left; in the order of points and runs.
    fn samples(&self, asked: &Asked) -> Result<Vec<Samples>, WhatifError> {
        let jobs = asked.jobs()?;
        let runs = asked.runs as usize;
        let all = jobs.len() * runs;
        let next = AtomicUsize::new(0);
        let done = Mutex::new(vec![vec![Vec::new(); runs]; jobs.len()]);
        let shows = std::io::stderr().is_terminal() && all > 0;
        let work = || -> Result<(), WhatifError> {
            loop {
                let place = next.fetch_add(1, Ordering::Relaxed);
                let Some(job) = jobs.get(place / runs.max(1)).filter(|_| place < all) else { return Ok(()) };
                let run = (place % runs) as u32;
                let sample = job.run(asked.seed, run..run + 1)?.pop().unwrap_or_default();
                done.lock().unwrap_or_else(PoisonError::into_inner)[place / runs][run as usize] = sample;
                if shows {
                    // If the progress can't be written, the answer still can.
                    let _ = write!(std::io::stderr(), "\r{} of {all} runs", (place + 1).min(all));
                }
            }
        };
        let threads =
            self.threads.or_else(|| std::thread::available_parallelism().ok()).map_or(1, NonZero::get);
        let result = std::thread::scope(|scope| {
            let threads = Vec::from_iter((0..threads).map(|_| scope.spawn(work)));
            threads
                .into_iter()
                .try_for_each(|thread| thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
        });
        if shows {
            let _ = write!(std::io::stderr(), "\r{:30}\r", "");
        }
        result?;
        Ok(done.into_inner().unwrap_or_else(PoisonError::into_inner))
    }
}
