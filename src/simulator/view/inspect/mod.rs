//! The content of the inspector for a node, instance, link, message or the whole cluster: rows of text with units.
//!
//! Nothing is decided here. States, ages and answers are the same as on the process's own pages.

mod cluster;
pub mod endpoints;
mod gossip;
mod instance;
mod link;
mod message;
mod node;
mod summary;
mod timers;
mod wrong_beliefs;

use std::borrow::Cow;

pub use cluster::{cluster, zone};
pub use instance::instance;
pub use link::link;
pub use message::{InFlight, message, messages_between};
pub use node::node;
pub use summary::brief;

use crate::base::time::{WallTime, age_text};
use crate::sim::Simulation;

/// Rows with a heading.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Section {
    pub title: String,
    pub rows: Vec<Fact>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fact {
    /// The label; empty if the value is a whole sentence.
    pub label: Cow<'static, str>,
    /// The value.
    pub value: String,
    pub tone: Tone,
    /// Explains the label.
    pub help: Option<&'static str>,
}

/// How good or bad a fact is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Tone {
    /// Neutral.
    #[default]
    Plain,
    /// As it should be.
    Good,
    Warn,
    Bad,
}

impl Section {
    fn new(title: impl Into<String>) -> Self {
        Self { title: title.into(), rows: Vec::new() }
    }

    fn fact(&mut self, label: impl Into<Cow<'static, str>>, value: impl Into<String>) -> &mut Fact {
        let fact = Fact { label: label.into(), value: value.into(), tone: Tone::Plain, help: None };
        self.rows.push(fact);
        let last = self.rows.len() - 1;
        &mut self.rows[last]
    }

    /// Adds a row with a whole sentence.
    fn sentence(&mut self, value: impl Into<String>) -> &mut Fact {
        self.fact("", value)
    }

    /// Adds up to `most` of these sentences, and the number of the others.
    fn sentences(&mut self, texts: impl IntoIterator<Item = String>, tone: Tone, most: usize) {
        self.some(texts.into_iter().map(|text| (Cow::from(""), text, tone)), most);
    }

    /// Adds up to `most` of these rows, and the number of the others.
    fn some(&mut self, rows: impl IntoIterator<Item = (Cow<'static, str>, String, Tone)>, most: usize) {
        let mut more = 0_usize;
        for (number, (label, value, tone)) in rows.into_iter().enumerate() {
            if number < most {
                self.fact(label, value).tone(tone);
            } else {
                more += 1;
            }
        }
        if more > 0 {
            self.sentence(format!("and {more} more"));
        }
    }
}

impl Fact {
    fn tone(&mut self, tone: Tone) -> &mut Self {
        self.tone = tone;
        self
    }

    fn help(&mut self, help: &'static str) -> &mut Self {
        self.help = Some(help);
        self
    }
}

fn name(simulation: &Simulation, pod: u32) -> &str {
    simulation.pods.get(pod as usize).map_or("an unknown pod", |pod| &pod.name)
}

/// How long ago a Unix second was, in words.
fn ago(unix_secs: i64, now: WallTime) -> String {
    let at = WallTime::from_unix_secs(unix_secs);
    match now.since(at) {
        Some(age) => format!("{} ago", age_text(age)),
        None => format!("{} ahead", age_text(at.since(now).unwrap_or_default())),
    }
}

#[cfg(test)]
mod tests;
