//! The first pod: why it logs that it failed to fast-join, and when that is harmless.

use std::time::Duration;

use ringside_draw::space_time::{Focus, Subject};
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::sim::trace::{LogTopic, ProcessChange, Trace, TraceKind};
use ringside_engine::sim::{Command, GoDuration, Options, PodGroup, Simulation};

use super::messages::draw_diagram;
use super::probe::apply;
use crate::explainer::SettingsError;
use crate::explainer::drawing::Drawing;
use crate::explainer::memo::memoized;
use crate::explainer::query::Query;

const SECOND_START: Duration = Duration::from_secs(40);
const LENGTH: Duration = Duration::from_secs(60);

fn record(has_typo: bool) -> Trace {
    let ingesters = PodGroup { name: "ingester".into(), count: 2, started: Some(1), ..PodGroup::default() };
    let mut options = Options { groups: vec![ingesters], ..Options::default() };
    options.deployment.start_spread = GoDuration::ZERO;
    // As in Loki's Helm chart, DNS only lists pods that are ready.
    options.dns.publish_not_ready_addresses = false;
    if has_typo {
        options.memberlist.join_members = vec!["dns+gossip-rnig:7946".into()];
    }
    let mut simulation = Simulation::new(options, 1).expect("the options are valid");
    Trace::record(&mut simulation, |simulation| {
        simulation.run_until(Instant::START + SECOND_START);
        apply(simulation, Command::Start { pod: "ingester-1".into(), rename: None, address: None });
        simulation.run_until(Instant::START + LENGTH);
    })
}

pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let has_typo = query.choice("join_members", &[("right", false), ("typo", true)])?;
    let trace = memoized(&format!("first pod {has_typo}"), || record(has_typo));
    let fast_joins =
        trace.find(|event| matches!(event.log_line(), Some((_, LogTopic::JoinResult { is_fast: true }))));
    let last_retry = trace
        .find(|event| event.pod == 0 && matches!(event.log_line(), Some((_, LogTopic::Join))))
        .next_back();
    let entries = || {
        trace.find(|event| {
            event.pod == 0 && matches!(event.kind, TraceKind::RingEntry { state: InstanceState::Active, .. })
        })
    };
    let events = fast_joins.chain(entries()).chain(last_retry).collect();
    let focus = Focus::new(0, Subject::Ring, events, trace.start..trace.end);
    let describe = |now: Instant| {
        let has_happened = |pod: u32, change: ProcessChange| {
            let mut events = trace.events.iter().filter(|event| event.pod == pod && event.at <= now);
            events.any(|event| matches!(event.kind, TraceKind::Process(other) if other == change))
        };
        let ring_size = entries().filter(|index| trace.events[*index].at <= now).count();
        match (ring_size, has_happened(0, ProcessChange::Ready), has_happened(1, ProcessChange::Started)) {
            (0, ..) => "ingester-0 starts, asks DNS for other pods, gets no address, and logs the error.",
            (1, false, _) => "ingester-0 carries on with a ring of its own, and keeps asking DNS.",
            (1, true, false) if has_typo => "ingester-0 is ready, but the name that it asks for doesn’t exist.",
            (1, true, false) => "ingester-0 is ready, so DNS lists it from now on.",
            (1, ..) if has_typo => {
                "ingester-1 logs the same error, and the pods never meet: each keeps a ring of 1. Here the error is real."
            }
            (1, ..) => "ingester-1 starts, and asks DNS for other pods.",
            _ => "The error only meant “no other pod yet”. Once ingester-0 was ready, DNS listed it, and ingester-1 found it. They share one ring, so the error was harmless.",
        }
        .to_owned()
    };
    draw_diagram(&trace, focus, query, width, describe)
}
