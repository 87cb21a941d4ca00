//! The rows of the table in which one cluster loses lines that another cluster keeps.

use ringside_change::event::Event;
use ringside_change::outcome::EventOutcome;
use ringside_cluster::facts::{ClusterFacts, Machines};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::sim::SimulationError;

use super::difference::may_lose_lines;
use super::table::{Table, Variant, judge_if_possible};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NewLoss {
    pub event: Event,
    /// Now and after.
    pub shapes: [ClusterShape; 2],
    /// `None` if the event can't happen now.
    pub now: Option<EventOutcome>,
    pub after: EventOutcome,
    /// False if it only happens with some values of a setting that the files leave open.
    pub is_certain: bool,
}

/// Takes the facts of both clusters as `assume_worst` has prepared them. It only simulates the rows that it needs.
pub fn find_new_losses(clusters: [&ClusterFacts; 2]) -> Result<Vec<NewLoss>, SimulationError> {
    let [now, after] = clusters.map(|cluster| Table::new(cluster, &|_, _| true));
    if [&now, &after].iter().any(|table| table.given().shape.spare().is_none()) {
        return Ok(Vec::new());
    }

    let pairs: Vec<_> =
        after.variants.iter().map(|variant| [find_counterpart(&now, variant).shape, variant.shape]).collect();
    let mut losses = Vec::new();
    // A single gateway is the chart's default, and its loss costs no accepted line. So that only gets a warning.
    let events = Event::of_table(now.given().shape).into_iter().filter(|event| *event != Event::GatewayLoss);
    for event in events {
        let by_variant =
            pairs.iter().map(|shapes| judge_row(event, *shapes)).collect::<Result<Vec<_>, _>>()?;
        let is_certain = by_variant.iter().all(Option::is_some);
        losses.extend(by_variant.into_iter().flatten().next().map(|loss| NewLoss { is_certain, ..loss }));
    }
    Ok(losses)
}

/// The variant that makes the same guess, because an unknown setting is the same before and after a change.
fn find_counterpart<'a>(table: &'a Table, variant: &Variant) -> &'a Variant {
    let is_same =
        |other: &&Variant| variant.setting.is_some_and(|name| other.value(name) == variant.value(name));
    table.variants.iter().find(is_same).unwrap_or(table.given())
}

fn judge_row(
    event: Event,
    shapes @ [old, new]: [ClusterShape; 2],
) -> Result<Option<NewLoss>, SimulationError> {
    if old == new {
        return Ok(None);
    }
    let judge = |shape| Ok::<_, SimulationError>(judge_if_possible(shape, event)?.map(|run| run.outcome));
    let Some(after) = judge(new)?.filter(|outcome| may_lose_lines(*outcome)) else { return Ok(None) };
    let now = judge(old)?;

    // With one copy of each line, a lost node costs lines anyway. But it then costs those of every ingester.
    let takes_all_pods = event == Event::NodeLoss
        && old.ingesters > 1
        && old.machines() != Machines::One
        && new.machines() == Machines::One;
    let is_new = takes_all_pods || after.lines > now.unwrap_or_default().lines;
    Ok(is_new.then_some(NewLoss { event, shapes, now, after, is_certain: true }))
}
