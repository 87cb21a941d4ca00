//! "What you gain" and "What it costs", on the page and in a document.

use maud::{Markup, html};
use ringside_change::cell::Cell;
use ringside_change::outcome::LineOutcome;
use ringside_cluster::facts::{InstallMethod, Mode};
use ringside_engine::base::document::{BlockRole, DocumentWriter, Inline, Style};
use ringside_engine::base::text::capitalize;

use super::changes::CellChange;
use super::model::{Comparison, Metric, Trend};
use super::verdict::{Cost, CostKind};
use crate::notes::describe_unflushed_time;

/// The table has the rest.
const MAX_GAINS: usize = 3;
/// The rows of "Load and size" that no event shows.
const FURTHER_METRICS: [Metric; 3] = [Metric::SpareZones, Metric::Load, Metric::HeartbeatTimeout];

fn describe_setback(CellChange { columns, is_of_lines, now, after, .. }: &CellChange) -> String {
    match now {
        Some(now) if now.text == after.text => format!("{columns}: {} → {}.", now.to_text(), after.to_text()),
        Some(now) => format!("{columns}: {} → {}.", now.text, after.text),
        None if *is_of_lines => format!("{columns}: {}.", after.to_text()),
        None => format!("{columns}: {}.", after.text),
    }
}

impl Comparison {
    /// The label and the two values of each further number with this trend.
    pub(super) fn further_changes(&self, trend: Trend) -> Vec<[String; 3]> {
        let rows = self.rows.iter().filter(|row| row.trend == trend && FURTHER_METRICS.contains(&row.metric));
        let mut changes: Vec<_> = rows
            .map(|row| {
                let [now, after, _] = row.cells(true);
                let basis = if row.metric == Metric::Load { ", at the assumed traffic" } else { "" };
                [format!("{}{basis}", row.metric.label().0), now, after]
            })
            .collect();
        let [now, after] = self.shapes.map(|shape| shape.ingesters);
        if trend == Trend::Better && after < now || trend == Trend::Worse && after > now {
            changes.push(["Ingesters to run".to_owned(), now.to_string(), after.to_string()]);
        }
        changes
    }

    /// The main one of each event.
    pub(super) fn gains(&self) -> Vec<&CellChange> {
        let gains = self.changes.as_ref().map_or(&[][..], |changes| &changes.gains);
        gains.chunk_by(|a, b| a.event == b.event).map(|cells| &cells[0]).take(MAX_GAINS).collect()
    }

    pub(super) fn costs(&self) -> Vec<Cost> {
        let mut costs = self.costs_of_steps();
        if self.shapes[0].platform == InstallMethod::Helm
            && self.shapes[0].mode() != Mode::Distributed
            && self.shapes[1].zones > 1
        {
            let note = "The chart only has zones in Distributed mode. Follow Loki’s migration guide for that, and then come back with your new values.";
            costs.insert(
                0,
                Cost {
                    is_alarming: true,
                    ..Cost::new(CostKind::Prerequisite, "Move to Distributed mode", note)
                },
            );
        }
        for [label, now, after] in self.further_changes(Trend::Worse) {
            costs.push(Cost::new(CostKind::Upkeep, label, format!("From {now} to {after}.")));
        }
        for warning in &self.offer.new_warnings {
            costs.push(Cost::new(CostKind::NewWarning, warning.rule, warning.what.replace('`', "")));
        }
        let setbacks = self.changes.as_ref().map_or(&[][..], |changes| &changes.setbacks);
        for cells in setbacks.chunk_by(|a, b| a.event == b.event) {
            let effects: Vec<_> = cells.iter().map(describe_setback).collect();
            let kind = if cells[0].now.is_none() { CostKind::NewRisk } else { CostKind::Setback };
            // A drain mostly does what an upgrade does.
            if let Some(same) = costs.iter_mut().find(|cost| cost.note == effects.join(" ")) {
                same.value += &format!(", or {}", cells[0].event);
                continue;
            }
            costs.push(Cost {
                is_alarming: cells
                    .iter()
                    .any(|cell| cell.lines[1] >= LineOutcome::SomeLost && cell.is_of_lines),
                ..Cost::new(kind, capitalize(&cells[0].event), effects.join(" "))
            });
        }
        costs
    }

    /// What stays as it is, or isn't shown.
    fn describe_rest(&self) -> String {
        let Some(changes) = &self.changes else { return String::new() };
        let hidden_count = changes.gains.len() - self.gains().len();
        match hidden_count {
            _ if !changes.is_known => "The events couldn’t be simulated for both clusters.".into(),
            0 if changes.gains.is_empty() => "No event ends better than it does now.".into(),
            0 => String::new(),
            1 => "One more answer gets better.".into(),
            _ => format!("{hidden_count} more answers get better."),
        }
    }

    pub(super) fn render_trade(&self, table_link: &str) -> Markup {
        let is_waiting = self.changes.is_none();
        let costs = self.costs();
        html! {
            section class="gains" {
                div class="heads" { h2 { "What you gain" } span { "Now" } span { "After" } }
                @for gain in self.gains() {
                    div {
                        p { strong { (capitalize(&gain.event)) } small { (gain.columns) } }
                        (self.render_cell(gain, 0, gain.now.as_ref()))
                        (self.render_cell(gain, 1, Some(&gain.after)))
                    }
                }
                @for [label, now, after] in self.further_changes(Trend::Better) {
                    div { p { strong { (label) } } p { (now) } p { strong { (after) } } }
                }
                footer {
                    @if is_waiting { span class="waiting" { i {} } } @else { span { (self.describe_rest()) } }
                    a href=(table_link) { "See all events after the change" }
                }
            }
            section class="costs" {
                div class="heads" { h2 { "What it costs" } }
                @if is_waiting && self.has_steps() { div class="waiting" { i {} i {} } }
                @for Cost { kind, value, note, is_alarming } in &costs {
                    div class=[is_alarming.then_some("alarming")] { span { (kind.label()) } p { strong { (value) } small { (note) } } }
                }
                @if costs.is_empty() && !is_waiting { footer { "No event ends worse than it does now." } }
            }
        }
    }

    fn render_cell(&self, gain: &CellChange, side: usize, cell: Option<&Cell>) -> Markup {
        let Some(Cell { text, detail, .. }) = cell else { return html! { p {} } };
        let has_bar = gain.is_of_lines && gain.lines[0] >= LineOutcome::UnflushedLost;
        let detail = detail.trim_start_matches("· ");
        html! {
            div {
                strong { (text) }
                @match gain.lines[side] {
                    LineOutcome::AllLost if has_bar => { div class="ages" { span class="fails" { "lost" } } small { "every log line" } }
                    LineOutcome::UnflushedLost if has_bar => {
                        div class="ages" { span { "kept" } span class="fails" { "lost" } }
                        small { "the last lines, " (describe_unflushed_time(self.shapes[side])) }
                    }
                    LineOutcome::Safe if has_bar => { div class="ages" { span { "kept" } } small { (detail) } }
                    _ => small { (detail) },
                }
            }
        }
    }

    pub(super) fn add_trade_to(&self, document: &mut impl DocumentWriter) {
        document.add_heading("What you gain");
        for gain in self.gains() {
            let now = gain.now.as_ref().map(Cell::to_text).unwrap_or_default();
            let change = format!("{}: {now} → {}", gain.columns, gain.after.to_text());
            document.add_lead(
                BlockRole::ListItem,
                Style::Strong,
                &format!("{}.", capitalize(&gain.event)),
                &change,
            );
        }
        for [label, now, after] in self.further_changes(Trend::Better) {
            document.add_lead(
                BlockRole::ListItem,
                Style::Strong,
                &format!("{label}."),
                &format!("{now} → {after}"),
            );
        }
        let rest = self.describe_rest();
        if !rest.is_empty() {
            document.add_prose(BlockRole::ListItem, &[Inline::words(&rest)]);
        }

        let costs = self.costs();
        if !costs.is_empty() {
            document.add_heading("What it costs");
        }
        for Cost { kind, value, note, is_alarming } in &costs {
            let inlines = [
                Inline::words(kind.label()),
                Inline::words(": "),
                Inline::styled(if *is_alarming { Style::Bad } else { Style::Strong }, &format!("{value}.")),
                Inline::words(if note.is_empty() { "" } else { " " }),
                Inline::words(note),
            ];
            document.add_prose(BlockRole::ListItem, &inlines);
        }
    }
}
