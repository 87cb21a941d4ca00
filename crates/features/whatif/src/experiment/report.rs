//! A finished experiment for a terminal or a script.

use ringside_change::cell::Cell;
use ringside_change::event::Event;
use ringside_change::experiment::Side;
use ringside_change::experiment::rule::Difference;
use ringside_change::experiment::run::RunSummary;
use ringside_change::outcome::Column;
use ringside_engine::base::document::{BlockRole, Document, DocumentWriter as _, Style};
use ringside_engine::base::table::Table;
use ringside_engine::base::text::join_sentences;
use serde_json::{Map, Value, json};

use super::Study;
use super::cost::Finding;
use super::text::NO_COST;
use crate::Estimate;

type Metric = fn(&RunSummary) -> f64;

const METRICS: [(&str, Metric); 5] = [
    ("pushes_fail_for", |run| run.outcome.pushes.nominal_seconds() as f64),
    ("queries_fail_for", |run| run.outcome.queries.nominal_seconds() as f64),
    ("loses_lines", |run| f64::from(run.outcome.loses_lines())),
    ("unwritable_share", |run| run.unwritable_share),
    ("hidden_for", |run| run.hidden_secs as f64),
];

impl Study {
    /// Empty without a second cluster.
    pub(super) fn describe_cost(&self) -> String {
        if !self.has_two_sides() {
            return String::new();
        }
        let losses: Vec<_> = self.main_findings(Side::Today).iter().map(Finding::to_sentence).collect();
        let none = if losses.is_empty() { NO_COST } else { "" };
        join_sentences([&*self.describe_price(), &losses.join(" "), none])
    }

    pub fn to_document(&self) -> Document {
        let mut document = Document::default();
        document.paragraph(self.question());
        document.add_heading(&self.headline());
        if !self.lead().is_empty() {
            document.add_paragraph(&self.lead());
        }

        // A cell only gives the reasons that hold for its event if that comes alone.
        let event = match self.experiment.incidents[..] {
            [incident] => incident.event,
            _ => Event::Death { zones: 0, pods: 0 },
        };
        let mut table = Table::default();
        table.add_texts(&["Cluster", "Pushes", "Queries", "Log lines"]);
        for side in self.working_sides() {
            let Some(run) = self.shown_run(side) else { continue };
            let shape = self.experiment.shapes[side as usize];
            let [pushes, queries, lines] =
                Column::ALL.map(|column| Cell::of(column, event, run.summary.outcome, shape).to_text());
            table.add_texts(&[side.title(), &pushes, &queries, &lines]);
        }
        if self.working_sides().next().is_some() {
            document.add_table(table);
        }

        let gains: Vec<_> = self.main_findings(Side::Changed).iter().map(Finding::to_sentence).collect();
        let load = if self.changes_tokens() {
            "Tokens also affect how even the load is: see `ringside whatif hot-stream`."
        } else {
            ""
        };
        for (label, text) in
            [("Cost:", join_sentences([&*self.describe_cost(), load])), ("Also helps:", gains.join(" "))]
        {
            if !text.is_empty() {
                document.add_lead(BlockRole::Plain, Style::Strong, label, &text);
            }
        }
        document.add_paragraph(&join_sentences([
            &*self.describe_runs().replace("pictures show", "table shows"),
            &self.notes(),
        ]));
        document
    }

    pub fn to_json(&self) -> Value {
        let summaries = self.summaries(0);
        let to_point = |side: Side| {
            let runs = &summaries[side as usize];
            let to_metric = |(name, measure): (&str, Metric)| {
                let values = || runs.iter().map(|run| measure(run));
                let [low, high] = [f64::min, f64::max].map(|pick| values().reduce(pick));
                (
                    name.to_owned(),
                    json!({ "value": Estimate::median(values()).value, "low": low, "high": high, "runs": runs.len() }),
                )
            };
            json!({ "at": { "side": side }, "metrics": METRICS.into_iter().map(to_metric).collect::<Map<_, _>>() })
        };
        let today = self.experiment.shapes[0];
        let list = |probe: usize| {
            let lines: Vec<_> =
                self.probes[probe].incidents.iter().map(|incident| incident.write(today)).collect();
            let event = lines.concat().replace("event: ", "").trim_end().replace('\n', "; ");
            let to_json = move |Difference { column, better, runs, of, .. }| {
                let column = ["pushes", "queries", "lines"][column as usize];
                json!({ "event": event, "column": column, "better": better, "runs": runs, "of": of })
            };
            self.differences(probe).into_iter().map(to_json)
        };

        let changes: Value =
            self.experiment.changes.iter().map(|(name, value)| (&**name, &**value)).collect();
        json!({
            "experiment": { "name": super::PAGE, "settings": changes, "runs": self.seed_count(0), "seed": 1 },
            "headline": self.headline(),
            "detail": self.lead(),
            "method": join_sentences([&*self.describe_runs(), &self.notes()]),
            "points": self.working_sides().map(to_point).collect::<Vec<_>>(),
            "differences": list(0).collect::<Vec<_>>(),
            "elsewhere": (1..self.probes.len()).flat_map(list).collect::<Vec<_>>(),
        })
    }
}
