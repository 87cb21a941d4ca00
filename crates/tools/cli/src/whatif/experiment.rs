//! `whatif try`: runs the experiment in a page or a link.

use std::path::Path;

use ringside_engine::base::document::Document;
use ringside_figure::block::page::Page;
use ringside_figure::block::{BlockError, BlockKind, FigureBlock};
use ringside_whatif::experiment::presets::Preset;
use ringside_whatif::experiment::{Depth, PAGE, Study, block_in_link};

use crate::input::{self, InputError, Limit};
use crate::parallel;
use crate::terminal::Progress;

const USAGE: &str =
    "give one page that has a `ringside` block with a line “event”, as in `ringside whatif try PAGE.md`";

/// `None` unless the arguments ask for an experiment.
pub(super) fn read(inputs: &[String]) -> Option<Result<Study, InputError>> {
    let of_text = |text: &str| {
        FigureBlock::parse(text).and_then(|block| to_study(&block)).map_err(InputError::scenario)
    };
    let of_link = |link: &str| {
        let preset =
            link.split_once(&format!("{PAGE}.html?preset=")).and_then(|(_, name)| Preset::named(name));
        block_in_link(link).or(preset.map(Preset::on_example)).map(|text| of_text(&text))
    };
    match inputs {
        [link] if let Some(study) = of_link(link) => Some(study),
        [name, source] if name == PAGE => {
            Some(of_link(source).unwrap_or_else(|| read_page(Path::new(source))))
        }
        // A folder of that name keeps its table.
        [name, ..] if name == PAGE && !Path::new(name).exists() => Some(Err(InputError::scenario(USAGE))),
        _ => None,
    }
}

fn to_study(block: &FigureBlock) -> Result<Study, BlockError> {
    if block.kind() == BlockKind::Experiment {
        Study::new(block)
    } else {
        Err(BlockError::Missing("a line such as “event: crash”"))
    }
}

fn read_page(path: &Path) -> Result<Study, InputError> {
    if path.is_dir() {
        return Err(InputError::scenario(USAGE));
    }
    let text = input::read(path, Limit::ClusterFiles)?;
    let block = Page::read(&text).first_experiment().unwrap_or_else(|| FigureBlock::find_in(&text));
    block.and_then(|block| to_study(&block)).map_err(|error| InputError::in_file(path, error))
}

/// Makes all its runs, by default on all processors.
pub(crate) fn finish(mut study: Study, threads: Option<usize>) -> Result<Study, InputError> {
    let _progress = Progress::showing("Simulating both clusters");
    loop {
        let jobs = study.jobs(Depth::Cost);
        if jobs.is_empty() {
            return Ok(study);
        }
        let runs = parallel::try_map(jobs.len(), threads, |index| study.run(&jobs[index]))
            .map_err(InputError::scenario)?;
        jobs.into_iter().zip(runs).for_each(|(job, run)| study.hand_in(job, run));
    }
}

pub(super) fn explain() -> Document {
    let mut document = Document::default();
    document.heading("What if I try a change?");
    document.blank_line();
    document.command(2, "ringside whatif try PAGE.md");
    document.blank_line();
    document.paragraph(
        "This runs the page’s first block with lines such as “event: crash” and “compare: gateway=2”.",
    );
    document
}
