//! A figure from the lines of a fenced block, or from the same attributes of an element.

mod actions;
mod cluster;
#[cfg(test)]
mod tests;

#[cfg(feature = "web")]
pub(crate) use actions::parse_commands;
pub use cluster::scenario_from_ring_page;

use super::FigureOptionsError;
use super::spec::FigureSpec;
use crate::base::go::duration;
use crate::base::time::Instant;
use crate::simulator::share::{LinkError, RunLink};

const KEYS: &str = "ingesters, zones, zone-awareness, replication-factor, names, ring, view, do, wait, scenario, \
state, seed, t, tokens, stream, observer, follow, speed, play, controls, caption, hint, show, goal, idle, \
theme, height";

#[derive(Debug, thiserror::Error)]
pub enum BlockError {
    #[error(transparent)]
    Options(#[from] FigureOptionsError),
    #[error(transparent)]
    File(#[from] LinkError),
    #[error("“{key}: {value}”: {reason}")]
    Value { key: &'static str, value: String, reason: String },
    #[error("Line {number}, “{text}”: {reason}")]
    Line { number: usize, text: String, reason: String },
}

/// The attributes that the first `ringside` block in Markdown stands for, or lines without a fence. The attribute
/// `do` has each action on the line on which the text has it, so that an error can name that line.
pub fn parse_block(text: &str) -> Result<Vec<(String, String)>, BlockError> {
    let is_fence = |line: &str| line.starts_with("```") || line.starts_with("~~~");
    let lines = text.lines().map(str::trim);
    let fence = lines.clone().position(|line| is_fence(line) && line.ends_with("ringside"));
    let start = fence.map_or(0, |index| index + 1);
    let (mut attributes, mut actions) = (Vec::<(String, String)>::new(), "\n".repeat(start));
    for (index, line) in lines.enumerate().skip(start).take_while(|(_, line)| !is_fence(line)) {
        let error = |reason| BlockError::Line { number: index + 1, text: line.to_owned(), reason };
        match line.split_once(':').map(|(key, value)| (key.trim(), value.trim())) {
            None if line.is_empty() => {}
            Some(("do", action)) => actions += action,
            Some(("wait", time)) => actions += &format!("wait {time}"),
            Some((key, _)) if attributes.iter().any(|(other, _)| other == key) => {
                return Err(error(format!("{key} is there twice")));
            }
            Some((key, value)) if KEYS.split(", ").any(|known| known == key) => {
                attributes.push((key.to_owned(), value.to_owned()))
            }
            _ => return Err(error(format!("expected KEY: VALUE, with one of these keys: {KEYS}"))),
        }
        actions.push('\n');
    }
    attributes.push(("do".to_owned(), actions));
    Ok(attributes)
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
    cluster::set_replication(attributes, &mut options.shared.scenario.options)?;
    actions::schedule(&attribute("do").unwrap_or_default(), &mut options.shared)?;
    if let Some(view) = attribute("view").filter(|view| matches!(view.as_str(), "streams" | "modulo")) {
        options.shared.picture = view;
    }
    Ok(options)
}
