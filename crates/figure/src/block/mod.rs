//! The language of figures. Fenced blocks, attributes, quizzes, lessons and `ringside figure` are all read here.
//!
//! A block's lines become the attributes of an element, and those become a `FigureSpec`.

pub(super) mod actions;
mod cluster;
mod error;
pub mod log;
mod markdown;
pub mod quiz;
mod syntax;
#[cfg(test)]
mod tests;

pub use actions::schedule_actions;
pub use cluster::scenario_from_ring_page;
pub use error::BlockError;
use ringside_engine::base::go::duration;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::Command;
use ringside_simulator::share::RunLink;
use syntax::{Entry, Line};

use super::spec::FigureSpec;

const KEYS: &str = "ingesters, zones, zone-awareness, replication-factor, volumes, flush-on-shutdown, \
names, ring, view, do, wait, scenario, state, seed, t, tokens, stream, observer, follow, speed, \
play, controls, caption, hint, show, goal, idle, theme, height";

/// The lines of a block that describes a figure.
#[derive(Debug, Clone)]
pub struct FigureBlock {
    /// All but the actions. Each key is there once.
    entries: Vec<Entry>,
    /// The value of the attribute `do`. Each action is on the line on which the text has it, so that an error can
    /// name that line.
    actions: String,
}

impl FigureBlock {
    pub fn parse(text: &str) -> Result<Self, BlockError> {
        Self::from_lines(&syntax::numbered_lines(text), KEYS)
    }

    /// The first `ringside` block of a Markdown page, or lines without a fence.
    pub fn find_in(page: &str) -> Result<Self, BlockError> {
        Self::from_lines(&markdown::find_block(page)?, KEYS)
    }

    fn from_lines(lines: &[Line<'_>], keys: &str) -> Result<Self, BlockError> {
        match syntax::read_entries(lines)? {
            (entries, []) => Self::from_entries(entries, keys),
            (_, [item, ..]) => {
                Err(BlockError::in_line(*item, "A list belongs below a key without a value, such as “do:”."))
            }
        }
    }

    fn from_entries(entries: Vec<Entry>, keys: &str) -> Result<Self, BlockError> {
        let mut block = Self { entries: Vec::new(), actions: String::new() };
        let mut last_line = 1;
        for entry in entries {
            if !keys.split(", ").any(|key| key == entry.key) {
                return Err(entry.error(format!("There is no such key. These are: {keys}.")));
            }
            if block.entry(&entry.key).is_some() {
                return Err(entry.error(format!("{} is there twice.", entry.key)));
            }
            let actions = match entry.key.as_str() {
                "do" => entry.items,
                "wait" => vec![(entry.line, format!("wait {}", entry.value()))],
                _ => {
                    check_look(&entry)?;
                    block.entries.push(entry);
                    continue;
                }
            };
            for (line, action) in actions {
                if line == last_line && !block.actions.is_empty() {
                    block.actions += "; ";
                }
                block.actions += &"\n".repeat(line - last_line);
                block.actions += &action;
                last_line = line;
            }
        }
        Ok(block)
    }

    fn entry(&self, key: &str) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.key == key)
    }

    /// Gives a key a value, unless the block has one.
    pub fn set_default(&mut self, key: &str, value: &str) {
        if self.entry(key).is_none() {
            self.entries.push(Entry { line: 0, key: key.into(), items: vec![(0, value.into())] });
        }
    }

    /// The attributes of the element that shows this block.
    pub fn attributes(&self) -> Vec<(String, String)> {
        let actions = (!self.actions.is_empty()).then(|| ("do".to_owned(), self.actions.clone()));
        self.entries.iter().map(|entry| (entry.key.clone(), entry.value())).chain(actions).collect()
    }

    pub fn get(&self, key: &str) -> Option<String> {
        if key == "do" { Some(self.actions.clone()) } else { self.entry(key).map(Entry::value) }
    }

    /// The address in `scenario`, unless that names a built-in one.
    pub fn scenario_file(&self) -> Option<String> {
        self.get("scenario").filter(|name| name.contains(['.', '/']))
    }

    /// See [`resolve_options`].
    pub fn resolve(&self, file: Option<&str>) -> Result<FigureSpec, BlockError> {
        resolve_options(&|key| self.get(key), file).map_err(|error| self.locate(error))
    }

    /// Adds the line to an error about one of the block's attributes.
    pub fn locate(&self, error: BlockError) -> BlockError {
        match (error.suspected_keys().into_iter().find_map(|key| self.entry(key)), error) {
            (Some(entry), BlockError::Value { reason, .. }) => entry.error(reason),
            (Some(entry), error) => entry.error(error.to_string()),
            (None, error) => error,
        }
    }
}

/// Checks the values that an element would pass over in silence.
fn check_look(entry: &Entry) -> Result<(), BlockError> {
    let value = entry.value();
    match entry.key.as_str() {
        "theme" if !matches!(&*value, "light" | "dark" | "auto" | "system") => {
            Err(entry.error("Enter light or dark."))
        }
        "height" if !value.starts_with(|letter: char| letter.is_ascii_digit()) => {
            Err(entry.error("Enter a number of pixels."))
        }
        "ring" | "state" if value.is_empty() => Err(entry.error("Enter an address.")),
        _ => Ok(()),
    }
}

#[derive(Clone, Copy)]
struct Attributes<'a>(&'a dyn Fn(&str) -> Option<String>);

impl Attributes<'_> {
    fn get(self, key: &str) -> Option<String> {
        self.0(key)
    }

    fn error(self, key: &'static str, reason: &str) -> BlockError {
        BlockError::Value { key, value: self.get(key).unwrap_or_default(), reason: reason.to_owned() }
    }

    fn parse<T>(
        self,
        key: &'static str,
        advice: &str,
        parse: fn(&str) -> Option<T>,
    ) -> Result<Option<T>, BlockError> {
        self.get(key).map(|value| parse(&value).ok_or_else(|| self.error(key, advice))).transpose()
    }
}

/// `file` is the scenario that the attribute `scenario` or `ring` leads to.
pub fn resolve_options(
    attribute: &dyn Fn(&str) -> Option<String>,
    file: Option<&str>,
) -> Result<FigureSpec, BlockError> {
    let attributes = Attributes(attribute);
    let own = match (cluster::from_attributes(attributes)?, file) {
        (None, Some(text)) => Some(RunLink::from_file(text)?),
        (cluster, _) => cluster,
    };
    let mut options = match own {
        Some(mut permalink) => {
            let at =
                attributes.parse("t", "Enter a time such as 1m30s.", |text| duration::parse(text).ok())?;
            let seed = attributes.parse("seed", "Enter a whole number.", |text| text.parse().ok())?;
            permalink.at = at.map_or(permalink.at, |at| Instant::START + at);
            permalink.scenario.seed = seed.unwrap_or(permalink.scenario.seed);
            permalink.observer = attribute("observer").or(permalink.observer);
            FigureSpec::from_permalink(permalink, attribute)?
        }
        None => FigureSpec::from_attributes(attribute)?,
    };
    cluster::apply_settings(attributes, &mut options.shared.scenario)?;
    actions::schedule(&attribute("do").unwrap_or_default(), &mut options.shared)?;
    for key in ["observer", "follow"] {
        if let Some(pod) = attribute(key).filter(|pod| !pod.is_empty())
            && let Ok(simulation) = options.shared.scenario.start()
        {
            simulation
                .check(&Command::Ready { pod })
                .map_err(|error| attributes.error(key, &error.to_string()))?;
        }
    }
    if let Some(view) = attribute("view").filter(|view| matches!(view.as_str(), "streams" | "modulo")) {
        options.shared.picture = view;
    }
    Ok(options)
}
