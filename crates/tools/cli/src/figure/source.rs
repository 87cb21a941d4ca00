//! Finds out what an argument of `figure` or `run` is: a scenario, a block, or the files of a cluster.

use std::path::{Path, PathBuf};

use ringside_doctor::input::kind::{self, DETECTION_BYTES, InputKind};
use ringside_doctor::input::unsupported::UnsupportedInput;
use ringside_engine::base::text::plural;
use ringside_engine::sim::experiment::catalog;
use ringside_figure::block::page::Page;
use ringside_figure::block::{BlockError, Draft, FigureBlock, scenario_from_ring_page};
use ringside_simulator::share::run_link::RunLink;

use crate::files::ClusterFiles;
use crate::files::walk::Walk;
use crate::input::{self, InputError, Limit};
use crate::remote::is_address;
use crate::suggest::did_you_mean;
use crate::terminal::print_notice;

pub(crate) enum Source {
    Run(Box<RunLink>),
    /// With the file that it is in.
    Block(PathBuf, FigureBlock),
    Cluster(Box<ClusterFiles>),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Expected {
    Block,
    Scenario,
}

impl Source {
    /// `expected` decides the error for a file that is none of them.
    pub(crate) fn read(name: &str, expected: Expected) -> Result<Self, InputError> {
        let path = Path::new(name);
        if catalog::find(name).is_some() || name != "-" && !path.exists() {
            return Ok(Self::Run(load_permalink(name)?.into()));
        }
        if path.is_dir() {
            return Ok(Self::Cluster(ClusterFiles::read(&[path.to_owned()])?.into()));
        }

        let text = input::read(path, Limit::ClusterFiles)?;
        // Large manifests would take long to fail as a block, line by line.
        if text.len() >= DETECTION_BYTES
            && Page::read(&text).blocks.is_empty()
            && let Some(cluster) = Self::read_cluster(path, &text)
        {
            return Ok(cluster);
        }
        if text.len() > Limit::Scenario.bytes() {
            return Err(Limit::Scenario.refuse(path));
        }
        if is_json(&text) {
            return match parse_permalink(path, &text) {
                Ok(link) => Ok(Self::Run(link.into())),
                Err(error) => Self::read_cluster(path, &text).ok_or(error),
            };
        }
        let error = match FigureBlock::find_in(&text) {
            Ok(block) => {
                let is_sound =
                    read_named_file(path, &block).is_ok_and(|file| block.resolve(file.as_deref()).is_ok());
                if !is_sound {
                    report_several_errors(path, &text)?;
                }
                return Ok(Self::Block(path.to_owned(), block));
            }
            Err(error) => error,
        };

        if matches!(error, BlockError::NoBlock | BlockError::Unfenced { .. }) {
            if let Some(cluster) = Self::read_cluster(path, &text) {
                return Ok(cluster);
            }
            if let Some(hint) = kind::wrong_input_hint(&text, Err(UnsupportedInput::Simulation)) {
                return Err(InputError::in_file(path, hint));
            }
        }
        let is_markdown = path.extension().is_some_and(|extension| extension == "md");
        match error {
            BlockError::NoBlock if expected == Expected::Scenario && !is_markdown => {
                return Ok(Self::Run(parse_permalink(path, &text)?.into()));
            }
            BlockError::NoBlock => {}
            _ => report_several_errors(path, &text)?,
        }
        Err(InputError::in_file(path, error))
    }

    fn read_cluster(path: &Path, text: &str) -> Option<Self> {
        if kind::detect(text.as_bytes(), true) != InputKind::Config {
            return None;
        }
        let mut walk = Walk::default();
        walk.add_named(path, text.to_owned()).ok()?;
        let files = ClusterFiles::find(walk);
        if files.found.installations.is_empty() { None } else { Some(Self::Cluster(files.into())) }
    }
}

/// If the file's block has more than one error, prints them all and fails.
fn report_several_errors(path: &Path, text: &str) -> Result<(), InputError> {
    let page = Page::read(text);
    let (first_line, offset, text) =
        page.first_figure().map_or((1, 0, text), |found| (found.line, found.offset, &found.text));
    let draft = Draft::parse(text);
    // Without a fence or any key of a block, the text is something else.
    if page.blocks.is_empty() && draft.block.attributes().is_empty() && draft.block.steps().is_empty() {
        return Ok(());
    }
    let file = read_named_file(path, &draft.block);
    let errors = draft.review(file.as_ref().map(Option::as_deref).map_err(ToString::to_string)).errors;
    let count = errors.len();
    if count < 2 {
        return Ok(());
    }

    for (line, reason) in errors.into_iter().map(BlockError::into_parts) {
        print_notice(&format!("{}: {reason}", place_of(path, line.map_or(first_line, |line| offset + line))));
    }
    Err(InputError::in_file(path, format!("its block has {}.", plural(count as u64, "error"))))
}

pub(super) fn place_of(path: &Path, line: usize) -> String {
    format!("{}:{line}", input::display_name(path))
}

/// A page may also begin with a brace, as in Hugo’s `{{< toc >}}` or MDX’s `{/* … */}`.
fn is_json(text: &str) -> bool {
    let after_brace = text.trim_start().strip_prefix('{').map(str::trim_start);
    after_brace.is_some_and(|rest| {
        !rest.starts_with(['{', '%', '/', '#', ':']) && Page::read(text).blocks.is_empty()
    })
}

/// Loads a built-in scenario by name, or a file. A file saved by the simulator's Share function also has a
/// start time.
pub(crate) fn load_permalink(name: &str) -> Result<RunLink, InputError> {
    if let Some(scenario) = catalog::find(name) {
        return Ok(RunLink::new(scenario));
    }
    let path = Path::new(name);
    if name != "-" && !path.exists() && path.extension().is_none() && !is_address(name) {
        return Err(InputError::scenario(format!(
            "there is no scenario or file {:?}.{} For the scenarios, run `ringside scenarios`",
            input::display_name(path),
            did_you_mean(name, catalog::names())
        )));
    }
    parse_permalink(path, &input::read(path, Limit::Scenario)?)
}

fn parse_permalink(path: &Path, text: &str) -> Result<RunLink, InputError> {
    RunLink::from_file(text).map_err(|error| {
        // The parser's message would quote the first item, which may be a secret.
        let error = if text.trim_start().starts_with('[') {
            InputError::in_file(path, "this isn’t a scenario, which begins with {")
        } else {
            InputError::in_file(path, error)
        };
        input::wrong_command_or(path, text, Err(UnsupportedInput::Simulation), error)
    })
}

pub(super) fn read_page(path: &Path) -> Result<String, InputError> {
    input::read(path, Limit::Scenario)
}

/// The scenario that a block's line `ring` or `scenario` leads to. `page` is the file with the block.
pub(crate) fn read_named_file(page: &Path, block: &FigureBlock) -> Result<Option<String>, InputError> {
    let read_beside = |name: &str| {
        // MkDocs publishes a page as a folder, so a file beside its source is one level up in the page's address.
        let as_written = page.with_file_name(name);
        let in_mkdocs = page.with_file_name(name.strip_prefix("../").unwrap_or(name));
        input::read(
            if !as_written.exists() && in_mkdocs.exists() { &in_mkdocs } else { &as_written },
            Limit::Scenario,
        )
    };
    match (block.get("ring"), block.scenario_file()) {
        (Some(ring), _) => scenario_from_ring_page(&read_beside(&ring)?)
            .map(Some)
            .map_err(|error| InputError::scenario(format!("{ring}: {error}"))),
        (_, Some(name)) => read_beside(&name).map(Some),
        _ => Ok(None),
    }
}
