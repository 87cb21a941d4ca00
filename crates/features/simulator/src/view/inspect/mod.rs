//! The inspector's content for a node, an instance, a link, a message or the whole cluster, as rows of text
//! with units.
//!
//! This module only formats. States, ages and responses are the same as on the process's own endpoints.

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

pub use cluster::{inspect_cluster, inspect_zone};
pub use link::inspect_link;
pub(crate) use message::messages_between;
pub use message::{InFlightMessage, inspect_message};
pub use node::inspect_node;
use ringside_engine::base::time::{WallTime, format_heartbeat_age};
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::sim::member_state_label;
pub use summary::summary_section;

use crate::health::reachability::pod_name;

/// A group of rows under a heading.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InspectorSection {
    pub title: String,
    pub rows: Vec<InspectorRow>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InspectorRow {
    /// The label; empty if the value is a whole sentence.
    pub label: Cow<'static, str>,
    pub value: String,
    pub tone: RowTone,
    /// A tooltip that explains the label.
    pub help: Option<&'static str>,
}

/// Whether a row shows something good or bad.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum RowTone {
    /// Neutral.
    #[default]
    Plain,
    Good,
    Warn,
    Bad,
}

impl InspectorSection {
    fn new(title: impl Into<String>) -> Self {
        Self { title: title.into(), rows: Vec::new() }
    }

    fn add_row(
        &mut self,
        label: impl Into<Cow<'static, str>>,
        value: impl Into<String>,
    ) -> &mut InspectorRow {
        let row = InspectorRow { label: label.into(), value: value.into(), tone: RowTone::Plain, help: None };
        self.rows.push_mut(row)
    }

    /// Adds a row that has no label.
    fn add_text_row(&mut self, value: impl Into<String>, tone: RowTone) {
        self.add_row("", value).set_tone(tone);
    }

    /// Adds up to `max_rows` rows without labels, followed by a count of the remaining ones.
    fn add_text_rows(&mut self, texts: impl IntoIterator<Item = String>, tone: RowTone, max_rows: usize) {
        self.add_rows(texts.into_iter().map(|text| (Cow::from(""), text, tone)), max_rows);
    }

    /// Adds up to `max_rows` rows, followed by a count of the remaining ones.
    fn add_rows(
        &mut self,
        rows: impl IntoIterator<Item = (Cow<'static, str>, String, RowTone)>,
        max_rows: usize,
    ) {
        let mut rows = rows.into_iter();
        for (label, value, tone) in rows.by_ref().take(max_rows) {
            self.add_row(label, value).set_tone(tone);
        }
        if let count @ 1.. = rows.count() {
            self.add_text_row(format!("and {count} more"), RowTone::Plain);
        }
    }
}

impl InspectorRow {
    fn set_tone(&mut self, tone: RowTone) -> &mut Self {
        self.tone = tone;
        self
    }

    fn set_help(&mut self, help: &'static str) -> &mut Self {
        self.help = Some(help);
        self
    }
}

/// For example, `2 alive, 1 suspect`.
fn count_members(states: &[MemberState]) -> String {
    let all = [MemberState::Alive, MemberState::Suspect, MemberState::Dead, MemberState::Left];
    format_counts(
        all.map(|state| (member_state_label(state), states.iter().filter(|other| **other == state).count())),
    )
}

/// Lists the counts that aren't zero, each before its label.
fn format_counts(counts: impl IntoIterator<Item = (&'static str, usize)>) -> String {
    let counts = counts.into_iter().filter(|(_, count)| *count > 0);
    counts.map(|(label, count)| format!("{count} {label}")).collect::<Vec<_>>().join(", ")
}

/// Formats a Unix timestamp relative to `now`, ending in `ago` or `ahead`.
fn format_relative_time(unix_secs: i64, now: WallTime) -> String {
    let at = WallTime::from_unix_secs(unix_secs);
    match now.since(at) {
        Some(age) => format!("{} ago", format_heartbeat_age(age)),
        None => format!("{} ahead", format_heartbeat_age(at.since(now).unwrap_or_default())),
    }
}

#[cfg(test)]
mod tests;
