//! Shares runs between the rows, variants and candidates of tables. A run is a pure function of its event and its
//! cluster, so a worker keeps the latest ones from one request to the next.

use std::cell::RefCell;

use ringside_change::event::Event;
use ringside_change::judge::{JudgedEvent, does_drain_stop_gateways};
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_engine::sim::SimulationError;

/// Enough for a table with all its variants and candidates.
const MAX_RUNS: usize = 128;

thread_local! {
    static RUNS: RefCell<Vec<JudgedEvent>> = const { RefCell::new(Vec::new()) };
}

fn find(event: Event, test: &dyn Fn(ClusterShape) -> bool) -> Option<JudgedEvent> {
    RUNS.with_borrow(|runs| runs.iter().find(|run| run.event == event && test(run.shape)).cloned())
}

pub fn judge(event: Event, shape: ClusterShape) -> Result<JudgedEvent, SimulationError> {
    if let Some(run) = find(event, &|other| other == shape) {
        return Ok(run);
    }

    let run = simulate(event, shape)?;
    RUNS.with_borrow_mut(|runs| {
        if runs.len() == MAX_RUNS {
            runs.remove(0);
        }
        runs.push(run.clone());
    });
    Ok(run)
}

#[cfg(target_arch = "wasm32")]
fn simulate(event: Event, shape: ClusterShape) -> Result<JudgedEvent, SimulationError> {
    event.judge(shape)
}

/// Threads only share identical runs, so that their order can't matter.
#[cfg(not(target_arch = "wasm32"))]
fn simulate(event: Event, shape: ClusterShape) -> Result<JudgedEvent, SimulationError> {
    use std::sync::{Mutex, PoisonError};

    static SHARED: Mutex<Vec<JudgedEvent>> = Mutex::new(Vec::new());

    let lock = || SHARED.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(run) = lock().iter().find(|run| run.event == event && run.shape == shape) {
        return Ok(run.clone());
    }
    let run = event.judge(shape)?;
    let mut shared = lock();
    if shared.len() < 16 * MAX_RUNS {
        shared.push(run.clone());
    }
    Ok(run)
}

/// Its outcome is that of `judge`. But its run may have other settings, so no link may lead to it.
pub fn judge_alike(event: Event, shape: ClusterShape) -> Result<JudgedEvent, SimulationError> {
    let wanted = without_irrelevant(event, shape);
    let mut known = find(event, &|other| without_irrelevant(event, other) == wanted);
    if known.is_none() && event == Event::Drain {
        known = find(Event::Upgrade, &|other| other == shape).and_then(|upgrade| upgrade.to_drain());
    }
    match known {
        Some(run) => Ok(JudgedEvent { shape, ..run }),
        None => judge(event, shape),
    }
}

/// Only an upgrade follows the strategy, and only a drain the budget. The gateways only matter if they are lost or all
/// stopped. No other event shuts down a running ingester.
fn without_irrelevant(event: Event, mut shape: ClusterShape) -> ClusterShape {
    if event != Event::Upgrade {
        shape.strategy = Strategy::Rolling;
        shape = shape.with_recreated_gateways(false);
    }
    let stops_gateways = match event {
        Event::GatewayLoss => true,
        Event::Drain => does_drain_stop_gateways(shape),
        Event::Upgrade => shape.recreates_gateways(),
        _ => false,
    };
    if !stops_gateways {
        shape.gateway_pods = None;
        shape = shape.with_gateway_budget(true);
    }
    if event != Event::Drain {
        shape.given_budget = None;
    }
    if !matches!(event, Event::Upgrade | Event::Drain) {
        shape.flushes_on_shutdown = false;
    }
    shape
}

#[cfg(test)]
mod tests {
    use ringside_cluster::facts::ClusterFacts;
    use ringside_testing::sweep;

    use super::*;

    #[test]
    fn a_shared_run_has_the_outcome_of_a_run_of_its_own() {
        let clusters = [
            "ingesters=1&replication_factor=1&mode=single-binary&volumes=on",
            "ingesters=1&replication_factor=1&mode=single-binary&volumes=off",
            "ingesters=3&mode=simple-scalable&volumes=off",
            "ingesters=3&mode=simple-scalable&volumes=on&unready_pods=on&backend=1&gateway=2",
            "ingesters=3&mode=simple-scalable&volumes=on&read=1&querier_surge=on&gateway=1&gateway_recreate=on",
            "ingesters=3&mode=distributed&volumes=on&distributor=1&querier=1",
            "ingesters=3&zones=3&mode=distributed&volumes=on&how=zone-after-zone",
            "ingesters=6&zones=3&mode=distributed&volumes=off&how=zone-after-zone",
        ];
        let cases = clusters.into_iter().flat_map(|settings| {
            let written = format!("{settings}&storage=object-store&flush_on_shutdown=on");
            let shape = ClusterShape::settle(&ClusterFacts::try_from(written).unwrap()).deployed();
            let events = Event::of_table(shape).into_iter();
            events
                .filter(move |event| *event != Event::GatewayLoss || event.is_possible(shape))
                .map(move |event| (settings, shape, event))
        });

        for (settings, shape, event) in sweep::one_in(3, cases) {
            judge(event, without_irrelevant(event, shape)).unwrap();
            let shared = judge_alike(event, shape).unwrap();
            assert_eq!(shared.outcome, event.judge(shape).unwrap().outcome, "{event:?} with {settings}");
        }
    }
}
