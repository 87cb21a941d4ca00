//! The pods at the playhead, from the run that Simulate plays.

use std::time::Duration;

use maud::{Markup, PreEscaped, html};
use ringside_change::outcome::{Column, LineOutcome};
use ringside_cluster::facts::Storage;
use ringside_draw::pods::picture::PodStatus;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{ObjectStoreFault, Scenario};
use ringside_simulator::pods::ingester_cards;
use ringside_simulator::run::record::RunRecord;
use ringside_simulator::share::RunLink;

use super::RunView;
use super::axis::simulated_second;
use crate::WhatifError;

pub(crate) const MAX_CARDS: usize = 3;

/// The response to a worker's request `cards`.
pub(crate) fn render_linked_cards(link: &str, position: i64) -> Result<Markup, WhatifError> {
    Ok(RunLink::from_query_string(link)?
        .map(|link| render_cards(&link.scenario, position))
        .unwrap_or_default())
}

fn render_cards(spec: &Scenario, position: i64) -> Markup {
    let Ok(mut simulation) = spec.start() else { return html! {} };
    let mut record = RunRecord::new(&simulation);
    let (last_second, skipped) = simulated_second(spec, position);
    for second in 1..=last_second {
        simulation.run_until(Instant::START + Duration::from_secs(second));
        record.read_journal(&simulation);
    }

    let mut shown = ingester_cards(&simulation, Some(&record));
    for card in &mut shown {
        if let PodStatus::Killed { ago } = &mut card.status {
            *ago += skipped;
        }
    }
    let mut others = Vec::new();
    while shown.len() > MAX_CARDS {
        others.push(shown.remove(shown.iter().rposition(|card| !card.is_troubled()).unwrap_or(MAX_CARDS)));
    }
    let troubled_count = others.iter().filter(|card| card.is_troubled()).count();
    html! {
        @for card in shown { (PreEscaped(card.to_svg())) }
        p {
            @if !others.is_empty() {
                "And " (others.len()) " more, "
                @if troubled_count == 0 { "Ready and ACTIVE. " } @else { (troubled_count) " of them not healthy. " }
            }
            @if simulation.object_store_fault() == Some(ObjectStoreFault::Everything) {
                span class="outcome fails" { "The object store doesn’t respond." }
            }
        }
    }
}

impl RunView<'_> {
    /// The only pod stands between its client and its disk.
    pub(crate) fn render_pods(&self) -> Markup {
        let shape = self.judged.shape;
        let is_alone = shape.ingesters == 1;
        let sign = |is_failure| if is_failure { "outcome fails" } else { "outcome works" };
        let client = |is_failure| {
            html! { strong { "Client" } p class=(sign(is_failure)) { @if is_failure { "Its pushes fail" } @else { "It pushes" } } }
        };
        let disk = |is_lost| {
            html! {
                strong { @if is_lost { "The lost disk" } @else { "Its disk" } }
                @if shape.has_wal { p class=(sign(is_lost)) { "WAL" small { "recent lines" } } }
                @if shape.storage() == Storage::ObjectStore {
                    small { "Older lines are in the object store." }
                } @else {
                    @let class = sign(is_lost && self.judged.outcome.lines == LineOutcome::AllLost);
                    p class=(class) { "Chunks" small { "older lines" } }
                    p class=(class) { "Index" small { "finds chunks" } }
                }
            }
        };
        html! {
            div class="scene" {
                @if is_alone { div class="client" { (self.render_frames(Column::Pushes, &|bar| client(bar.is_failure))) } }
                div class="cards" { (render_cards(&self.judged.recorded.run.spec, self.opening_position())) }
                @if is_alone { div class="disk" { (self.render_frames(Column::Lines, &|bar| disk(bar.is_failure))) } }
            }
        }
    }
}
