use super::WhatifError;
use crate::simulator::share::LONGEST_LINK;

/// A setting of a question.
#[derive(Debug)]
pub struct Knob {
    /// As on a command line, where possible as in Loki's configuration: `replication_factor`.
    pub name: &'static str,
    /// Its label.
    pub label: &'static str,
    /// The allowed values.
    pub choice: Choice,
    /// The values that a page offers, if not all of them.
    pub offered: &'static [&'static str],
    /// The default.
    pub default: &'static str,
}

/// The values of a knob.
#[derive(Debug)]
pub enum Choice {
    /// A whole number in a range.
    Number(usize, usize),
    /// One of a few.
    OneOf(&'static [&'static str]),
    /// Any text; the question itself checks it.
    Text {
        /// The texts that a page offers.
        offers: fn() -> Vec<Offer>,
    },
}

/// A text that a page offers.
#[derive(Debug)]
pub struct Offer {
    /// The value.
    pub value: String,
    /// Its label.
    pub words: String,
    /// For the name of a setting that varies: values that show a difference.
    pub values: &'static str,
}

/// New logs of the whole cluster, in questions about load.
pub(super) const MEGABYTES: Knob =
    Knob::new("megabytes", "MB/s of new logs", Choice::Number(1, 100_000), "10")
        .offering(&["1", "10", "100", "1000"]);

impl Knob {
    pub(super) const fn new(
        name: &'static str,
        label: &'static str,
        choice: Choice,
        default: &'static str,
    ) -> Self {
        Self { name, label, choice, offered: &[], default }
    }

    /// The same where a page offers only a few of the values.
    pub(super) const fn offering(self, offered: &'static [&'static str]) -> Self {
        Self { offered, ..self }
    }

    /// Checks a value that a reader typed.
    pub(super) fn read(&self, text: &str) -> Result<String, WhatifError> {
        let text = text.trim();
        let allowed = match self.choice {
            Choice::Number(from, to) => {
                let number = text.parse::<usize>().ok().filter(|number| (from..=to).contains(number));
                if let Some(number) = number {
                    return Ok(number.to_string());
                }
                format!("a whole number from {from} to {to}")
            }
            Choice::OneOf(values) if values.contains(&text) => return Ok(text.to_owned()),
            Choice::OneOf(values) => crate::base::text::list(values),
            Choice::Text { .. } if text.len() <= LONGEST_LINK => return Ok(text.to_owned()),
            Choice::Text { .. } => format!("at most {LONGEST_LINK} characters"),
        };
        let value = text.chars().take(40).collect();
        Err(WhatifError::Value { name: self.name.to_owned(), value, allowed })
    }
}
