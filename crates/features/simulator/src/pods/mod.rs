//! A run at one instant, as data for the Pods view.

pub(crate) mod bars;
pub mod details;
mod entries;
pub mod flow;
pub mod gossip;
mod groups;
mod lines;
mod requests;
mod setbacks;
pub mod strip;
#[cfg(test)]
mod tests;
mod workloads;

use entries::Entries;
use groups::find_groups;
use requests::{Focus, RequestTracer};
use ringside_change::outcome::RequestLevel;
use ringside_draw::pods::picture::{
    Area, PodCard, PodsPicture, Remark, Request, RequestKind, RequestOutcome,
};
use ringside_draw::pods::unit::Unit;
use ringside_engine::loki::Labels;
use ringside_engine::sim::{Pod, Simulation};
use workloads::{CardMaker, pod_colours};

use super::view::snapshot::sample_copies;
use crate::health::status::ClientRequest;
use crate::run::record::RunRecord;

const MAX_AREAS: usize = 3;

/// Makes the pictures of one run. A new watcher sends the requests again.
#[derive(Debug, Default)]
pub struct PodsWatcher {
    tracer: RequestTracer,
}

impl PodsWatcher {
    /// Without a `record`, a pod that is down shows as stopped, however it ended.
    pub fn picture(
        &mut self,
        simulation: &Simulation,
        record: Option<&RunRecord>,
        labels: &Labels,
        selected: Option<u32>,
    ) -> PodsPicture {
        self.focused_picture(simulation, record, labels, Focus { selected, ..Focus::default() })
    }

    fn focused_picture(
        &mut self,
        simulation: &Simulation,
        record: Option<&RunRecord>,
        labels: &Labels,
        focus: Focus<'_>,
    ) -> PodsPicture {
        let Focus { selected, holders, .. } = focus;
        self.tracer.drop_outdated(simulation, labels);
        let colours = &pod_colours(simulation);
        let mut groups = find_groups(simulation);
        let omitted = groups.split_off(groups.len().min(MAX_AREAS));
        let mut areas = Vec::new();
        for (index, group) in groups.iter().enumerate() {
            let pods = &group.pods;
            let kinds = RequestKind::ALL
                .into_iter()
                .filter(|kind| pods.iter().any(|pod| kind.is_taken_by(pod.target)));
            let requests: &Vec<_> =
                &kinds.map(|kind| self.tracer.trace(simulation, kind, pods, focus)).collect();
            let entries = &match requests.iter().find(|trace| trace.request.via.is_some()) {
                Some(trace) => trace.entries.clone(),
                None => pods.iter().find_map(|pod| Entries::of(pod, simulation)).unwrap_or_default(),
            };
            let previous = groups[index.saturating_sub(1)].pods[0];
            areas.push(Area {
                workloads: CardMaker { simulation, record, colours, requests, entries, selected, holders }
                    .workloads(pods),
                member_count: group.member_count,
                copies_agree: copies_agree(pods, entries, simulation),
                is_cut_off: !simulation.world.network.in_same_partition(previous.index, pods[0].index),
                requests: requests
                    .iter()
                    .map(|trace| with_remark(&trace.request, simulation, record))
                    .collect(),
            });
        }
        PodsPicture {
            unit: Unit::of(simulation),
            areas,
            omitted_pod_count: omitted.iter().map(|group| group.pods.len()).sum(),
            replication_factor: simulation.ring_config(None).replication_factor,
            ring_store: simulation.world.options.store,
            is_ring_store_down: simulation.world.is_store_down(),
            object_store: simulation.object_store_fault(),
            gateways: simulation.gateways().collect(),
        }
    }
}

/// A card for each ingester, without any request. Their states are those in the majority's ring.
pub fn ingester_cards(simulation: &Simulation, record: Option<&RunRecord>) -> Vec<PodCard> {
    let entries = &Entries::of_majority(simulation);
    let maker = CardMaker {
        simulation,
        record,
        colours: &pod_colours(simulation),
        requests: &[],
        entries,
        selected: None,
        holders: &[],
    };
    let ingesters = simulation.pods.iter().filter(|pod| pod.is_ingester());
    ingesters.map(|pod| PodCard { ring: maker.arcs(pod), ..maker.card(pod) }).collect()
}

/// A traced query is a single try, and doesn't look at the lines that it returns.
fn with_remark(request: &Request, simulation: &Simulation, record: Option<&RunRecord>) -> Request {
    let (RequestKind::Query, Some(record)) = (request.kind, record) else { return request.clone() };
    let level = record.moments.at(simulation.now()).level(ClientRequest::Query.kind());
    let has_gaps = record.lines.at(simulation.now()).is_some_and(|lines| lines.level.has_gaps());
    let remark = match request.outcome {
        RequestOutcome::Succeeded(_) if level == RequestLevel::Unknown => Some(Remark::NotSimulated),
        RequestOutcome::Succeeded(_) if has_gaps => Some(Remark::LacksLines),
        RequestOutcome::Failed(_) | RequestOutcome::Rejected(_) if level == RequestLevel::Retried => {
            Some(Remark::Retried)
        }
        _ => None,
    };
    Request { remark, ..request.clone() }
}

fn copies_agree(pods: &[&Pod], entries: &Entries, simulation: &Simulation) -> Option<bool> {
    let sample = || sample_copies(pods, entries.0.len());
    if sample().filter_map(|pod| Entries::of(pod, simulation)).any(|copy| copy != *entries) {
        return Some(false);
    }
    (sample().count() == pods.len()).then_some(true)
}
