//! A comparison in two cells, for its row in the list of changes.

use maud::{Markup, html};
use ringside_change::words::{count_pods, pod_noun};
use ringside_engine::base::text::capitalize;

use super::model::{Comparison, Metric, Row, Trend};
use super::verdict::{Cost, CostKind};
use crate::notes::text;

impl Comparison {
    /// A lost safeguard comes before any gain.
    fn quoted_row(&self) -> Option<&Row> {
        let find = |trend, least_important| {
            let rows = self.rows.iter().filter(|row| row.trend == trend && row.metric <= least_important);
            rows.min_by_key(|row| row.metric)
        };
        find(Trend::Worse, Metric::UnreadyPods)
            .or_else(|| find(Trend::Better, Metric::Load))
            .or_else(|| find(Trend::Worse, Metric::Load))
    }

    pub(super) fn quote_gain(&self) -> Markup {
        let [now, after] = self.shapes;
        let row = self.quoted_row().unwrap_or(&self.rows[0]);
        let noun = pod_noun(after);
        let clause = match (row.metric, row.trend, after.spare()) {
            (.., None) => "every push fails".to_owned(),
            (Metric::SpareIngesters, Trend::Worse, Some(0)) => format!("you can’t lose any {noun}"),
            (Metric::SpareIngesters, Trend::Better, Some(spare)) => {
                format!("you can lose {}", count_pods(after, spare))
            }
            (Metric::Load, Trend::Better, _) => {
                let [_, _, change] = row.cells(true);
                format!("the busiest {noun} gets {change} load")
            }
            _ => self.describe_row(row),
        };
        let tone = match row.trend {
            _ if after.spare().is_none() => "fails",
            Trend::Worse if row.metric <= Metric::UnreadyPods => "fails",
            Trend::Better => "works",
            Trend::Same if now.budget() != after.budget() => "works",
            _ => "warns",
        };
        html! { span class={ "outcome " (tone) } { (capitalize(&clause)) "." } }
    }

    /// The time, and the one other cost that matters most.
    pub(super) fn quote_cost(&self) -> Markup {
        if let Some(obstacle) = self.describe_obstacle() {
            return html! { span class="no-steps" { "No steps" } small { (text(&obstacle)) } };
        }

        let costs = self.costs();
        let time = costs.iter().find(|cost| cost.kind == CostKind::Time);
        let main = costs.iter().min_by_key(|cost| (!cost.is_alarming, cost.kind));
        html! {
            span { (time.map_or("An unknown time", |time| &time.value)) }
            @if let Some(cost) = main { small class=[cost.is_alarming.then_some("alarming")] { (cost.to_sentence()) } }
        }
    }
}

impl Cost {
    fn to_sentence(&self) -> String {
        let Self { kind, note, .. } = self;
        let mut value = self.value.clone();
        if let Some(first) = value.get_mut(..1) {
            first.make_ascii_lowercase();
        }

        match kind {
            CostKind::Prerequisite => format!("First, {value}."),
            CostKind::Outage => format!("Requests fail {value}."),
            CostKind::Setback | CostKind::NewRisk => format!("Worse if {value}. {note}"),
            CostKind::NewWarning => format!("A new warning: {note}"),
            _ => note.clone(),
        }
    }
}
