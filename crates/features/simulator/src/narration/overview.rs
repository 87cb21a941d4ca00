//! What the timeline shows first of a run: how requests fared, the faults that lasted, and the kinds of pod.

use ringside_draw::pods::unit::Unit;
use ringside_draw::timeline::{FaultSpan, INGESTER, RunOverview};
use ringside_engine::sim::{Command, Pod, Simulation, Target, TimedCommand};

use crate::run::record::RunRecord;
use crate::story::phrases::store_name;

/// A fault that lasts until a command ends it.
#[derive(Clone, Copy, PartialEq)]
enum LastingFault {
    Partition,
    PacketLoss,
    Store,
    Dns,
}

pub fn run_overview(record: &RunRecord, simulation: &Simulation, steps: &[TimedCommand]) -> RunOverview {
    let is_container = Unit::of(simulation) == Unit::Container;
    let kind = |pod: &Pod| match pod.target {
        _ if simulation.is_scaled_down(pod) => None,
        _ if pod.foreign => Some("foreign pod"),
        _ if pod.is_ingester() => Some(INGESTER),
        Target::Read if is_container => Some("read container"),
        Target::Backend if is_container => Some("backend container"),
        Target::Read => Some("read pod"),
        Target::Backend => Some("backend pod"),
        target => Some(target.name()),
    };
    RunOverview {
        levels: record.service_levels().clone(),
        faults: fault_spans(simulation, steps),
        kinds: simulation.pods.iter().map(kind).collect(),
    }
}

fn fault_spans(simulation: &Simulation, steps: &[TimedCommand]) -> Vec<FaultSpan> {
    use LastingFault::{Dns, PacketLoss, Partition, Store};

    let mut spans = Vec::<(LastingFault, FaultSpan)>::new();
    for step in TimedCommand::in_order(steps) {
        let (faults, begins): (&[LastingFault], bool) = match step.command {
            Command::Partition { .. } => (&[Partition], true),
            Command::Loss { millionths } => (&[PacketLoss], millionths > 0),
            Command::Heal {} => (&[Partition, PacketLoss], false),
            Command::Store { down } => (&[Store], down),
            Command::Dns { down } => (&[Dns], down),
            _ => continue,
        };
        let at = step.instant();
        for (_, span) in spans.iter_mut().filter(|(fault, _)| faults.contains(fault)) {
            span.to.get_or_insert(at);
        }
        if begins {
            let label = match faults[0] {
                Partition => "network cut".to_owned(),
                PacketLoss => "packet loss".to_owned(),
                Store => format!("{} down", store_name(simulation)),
                Dns => "DNS down".to_owned(),
            };
            spans.push((faults[0], FaultSpan { from: at, to: None, label }));
        }
    }
    spans.into_iter().map(|(_, span)| span).collect()
}
