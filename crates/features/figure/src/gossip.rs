//! The gossip picture of a story's step, and the heartbeat that it or the ring follows.

use std::time::Duration;

use ringside_draw::geometry::Size;
use ringside_draw::gossip::GossipPicture;
use ringside_draw::heartbeat::{Heartbeat, Hop, keep_hops_between};
use ringside_draw::scene::Scene;
use ringside_engine::base::text::{format_list, join_sentences};
use ringside_engine::sim::Pod;
use ringside_simulator::pods::gossip::make_gossip_picture;
use ringside_simulator::view::heartbeat_spread::trace_recent_hops;

use crate::Figure;

pub(crate) struct Gossip {
    picture: GossipPicture,
    /// The pod whose heartbeat spreads.
    origin: Option<u32>,
    hops: Vec<Hop>,
}

impl Gossip {
    /// A heartbeat only gets its hops once the step `has_ended`, because they take a replay.
    pub(crate) fn new(figure: &Figure, heartbeat: Option<&str>, has_ended: bool) -> Self {
        let origin = heartbeat.and_then(|name| figure.simulation().pod(name));
        let hops = match origin {
            Some(pod) if has_ended => figure.trace_hops(pod),
            _ => Vec::new(),
        };
        let origin = origin.map(|pod| pod.index);
        Self { picture: make_gossip_picture(figure.simulation(), origin), origin, hops }
    }

    /// `shown_for` is the real time for which a heartbeat has moved.
    pub(crate) fn paint(&self, shown_for: Option<Duration>, size: Size, scene: &mut Scene) {
        let heartbeat = self.origin.map(|origin| Heartbeat { origin, hops: &self.hops, shown_for });
        self.picture.paint(heartbeat, size, scene);
    }

    pub(crate) fn describe(&self, figure: &Figure) -> String {
        join_sentences([&*self.picture.describe(), &figure.describe_hops(&self.hops)])
    }
}

impl Figure {
    /// How a recent heartbeat of a pod reached all others.
    fn trace_hops(&self, origin: &Pod) -> Vec<Hop> {
        trace_recent_hops(self.simulation(), origin, |at| self.branch().simulation_at(at))
    }

    /// The same for a picture that only has the ingesters.
    pub(crate) fn trace_hops_between_ingesters(&self, origin: &Pod) -> Vec<Hop> {
        let pods = &self.simulation().pods;
        keep_hops_between(&self.trace_hops(origin), origin.index, |pod| pods[pod as usize].is_ingester())
    }

    pub(crate) fn describe_hops(&self, hops: &[Hop]) -> String {
        let name = |pod: u32| &*self.simulation().pods[pod as usize].name;
        let tellers = hops.first().map(|hop| hop.from).into_iter().chain(hops.iter().map(|hop| hop.to));
        let describe = |teller| {
            let told: Vec<_> = hops.iter().filter(|hop| hop.from == teller).map(|hop| name(hop.to)).collect();
            (!told.is_empty()).then(|| format!("{} tells {}.", name(teller), format_list(&told)))
        };
        tellers.filter_map(describe).collect::<Vec<_>>().join(" ")
    }
}
