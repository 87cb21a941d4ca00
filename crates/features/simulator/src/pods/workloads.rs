//! Makes the cards of an area, sorts them into workloads and zones, and folds those that are too many.

use std::sync::Arc;
use std::time::Duration;

use ringside_draw::palette::{OWNER_HUE_COUNT, Role};
use ringside_draw::pods::picture::{Mark, PodCard, PodStatus, RequestKind, RingArc, RingUse, Tile, Workload};
use ringside_draw::state_style::severity_rank;
use ringside_engine::base::sort;
use ringside_engine::base::text::common_prefix;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::{ExitReason, Pod, Repair, Simulation, Target};

use super::entries::Entries;
use super::requests::{MAX_UNFOLDED, MarkedRequest};
use crate::run::record::RunRecord;

pub(super) const MAX_ZONES: usize = 6;
const MAX_ARCS: usize = 12;

pub(super) struct CardMaker<'a> {
    pub(super) simulation: &'a Simulation,
    pub(super) record: Option<&'a RunRecord>,
    pub(super) colours: &'a [Role],
    pub(super) requests: &'a [Arc<MarkedRequest>],
    /// The ring from which the cards take their ingester's state.
    pub(super) entries: &'a Entries,
    pub(super) selected: Option<u32>,
    /// The pods that get a pile of log lines.
    pub(super) holders: &'a [u32],
}

/// Each pod's colour, as on the ring: its zone's, its own, or one for all.
pub(super) fn pod_colours(simulation: &Simulation) -> Vec<Role> {
    let zones: Vec<_> =
        simulation.pods.iter().filter(|pod| pod.is_ingester()).map(|pod| pod.zone_number).collect();
    let has_zones = zones.iter().any(|zone| *zone != zones[0]);
    let mut hues = 0..;
    let colour = |pod: &Pod| match pod.is_ingester() {
        false => Role::LineStrong,
        true if has_zones => Role::owner(u32::from(pod.zone_number) + u32::from(OWNER_HUE_COUNT) - 1),
        true if zones.len() > OWNER_HUE_COUNT.into() => Role::owner(0),
        true => Role::owner(hues.next().unwrap_or_default()),
    };
    simulation.pods.iter().map(colour).collect()
}

fn ring_use(target: Target) -> RingUse {
    match target {
        Target::All | Target::Ingester | Target::Write => RingUse::Member,
        Target::Distributor | Target::Querier | Target::Read | Target::Ruler | Target::Backend => {
            RingUse::Reader
        }
        Target::QueryFrontend | Target::QueryScheduler | Target::IndexGateway | Target::Compactor => {
            RingUse::Bystander
        }
    }
}

impl CardMaker<'_> {
    /// In the order of a push and then a query, with the other workloads last.
    pub(super) fn workloads(&self, pods: &[&Pod]) -> Vec<Workload> {
        let workloads = Target::ALL.into_iter().filter_map(|target| self.workload(target, pods));
        let mut workloads: Vec<_> = workloads.chain(self.other_entries(pods)).collect();
        sort::by_key(&mut workloads, |workload| match workload.target {
            _ if workload.ring_use == RingUse::EntryOnly => 2,
            Target::Distributor => 0,
            target if target.has_ingester() => 1,
            target if target.has_querier() => 3,
            _ => 4,
        });
        workloads
    }

    fn workload(&self, target: Target, pods: &[&Pod]) -> Option<Workload> {
        let pods: Vec<_> = pods.iter().copied().filter(|pod| pod.target == target).collect();
        if pods.is_empty() {
            return None;
        }
        let name = name_workload(&pods, self.simulation);
        let mut zones: Vec<_> = pods.iter().map(|pod| pod.zone_number).collect();
        zones.sort_unstable();
        zones.dedup();
        let zone_tile = |zone: u16| {
            let (mut shown, folded) = self
                .fold(pods.iter().filter(|pod| pod.zone_number == zone).map(|pod| self.card(pod)).collect());
            // A pile between two pods could belong to either.
            if let Some(holder) = shown.iter().position(|card| card.has_pile) {
                let card = shown.remove(holder);
                shown.push(card);
            }
            let name = &self.simulation.world.zones[usize::from(zone)];
            Tile::Zone {
                name: if name.is_empty() { "no zone".into() } else { Arc::clone(name) },
                shown,
                folded,
            }
        };
        let tiles = if target.has_ingester() && (2..=MAX_ZONES).contains(&zones.len()) {
            zones.into_iter().map(zone_tile).collect()
        } else {
            self.column(pods.iter().map(|pod| self.card(pod)).collect())
        };
        let ready_count = pods.iter().filter(|pod| self.simulation.is_ready(pod.index)).count();
        Some(Workload {
            name: name.into(),
            target,
            ring_use: ring_use(target),
            ready_count,
            pod_count: pods.len(),
            tiles,
        })
    }

    /// Entries that no pod of the area stands for. Those of another area only show while they are asked.
    fn other_entries(&self, pods: &[&Pod]) -> Option<Workload> {
        let mut cards: Vec<PodCard> = Vec::new();
        let listed = self.entries.0.iter().map(|(id, _)| (id, &Mark::NotAsked));
        for (id, mark) in self.requests.iter().flat_map(|request| &request.marks).chain(listed) {
            let pod = self.simulation.pod(id).filter(|pod| pod.target.has_ingester());
            let status = match pod {
                Some(pod) if pods.binary_search_by_key(&pod.index, |other| other.index).is_ok() => continue,
                Some(pod) if !pod.is_up() && self.simulation.is_scaled_down(pod) => PodStatus::Gone,
                Some(pod) if !pod.foreign && *mark == Mark::NotAsked => continue,
                Some(_) => PodStatus::Elsewhere,
                None => PodStatus::Gone,
            };
            let entry = self.entries.state(id).or_else(|| self.requests.last()?.entries.state(id));
            cards.push(PodCard { colour: self.colour_of(id), entry, ..self.entry_card(id, status) });
        }
        sort::by(&mut cards, |a, b| a.name.cmp(&b.name));
        cards.dedup();
        (!cards.is_empty()).then(|| Workload {
            name: "Other entries".into(),
            target: Target::Ingester,
            ring_use: RingUse::EntryOnly,
            ready_count: 0,
            pod_count: cards.len(),
            tiles: self.column(cards),
        })
    }

    fn column(&self, cards: Vec<PodCard>) -> Vec<Tile> {
        let (shown, folded) = self.fold(cards);
        let (troubled, healthy): (Vec<_>, Vec<_>) = folded.into_iter().partition(PodCard::is_troubled);
        let folds = [troubled, healthy].into_iter().filter(|cards| !cards.is_empty()).map(Tile::Folded);
        shown.into_iter().map(Tile::Pod).chain(folds).collect()
    }

    /// Returns the cards to show, now with their rings, and the rest.
    fn fold(&self, cards: Vec<PodCard>) -> (Vec<PodCard>, Vec<PodCard>) {
        let has_room = cards.len() <= MAX_UNFOLDED;
        let mut troubled_count = 0;
        let mut is_needed = |card: &PodCard| {
            let is_receiver = card.pod.is_some() && self.requests.iter().any(|it| it.request.via == card.pod);
            let is_traced = is_receiver || card.has_pile || card.marks[RequestKind::Push as usize].is_some();
            troubled_count += usize::from(card.is_troubled());
            has_room || is_traced || card.is_selected || card.is_troubled() && troubled_count <= MAX_UNFOLDED
        };
        let cards: Vec<_> = cards.into_iter().map(|card| (is_needed(&card), card)).collect();
        // "1 more" would take the room of the card that it hides.
        let shows_all = cards.iter().filter(|(is_needed, _)| !is_needed).count() == 1;
        let mut shown = Vec::new();
        let mut folded = Vec::new();
        for (is_needed, card) in cards {
            if is_needed || shows_all { shown.push(card) } else { folded.push(card) }
        }
        if shown.is_empty() && !folded.is_empty() {
            shown.push(folded.remove(0));
        }
        for card in &mut shown {
            card.ring = card.pod.and_then(|pod| self.arcs(&self.simulation.pods[pod as usize]));
        }
        (shown, folded)
    }

    fn entry_card(&self, id: &Arc<str>, status: PodStatus) -> PodCard {
        let mark = |kind| self.requests.iter().find(|it| it.request.kind == kind)?.marks.get(id).copied();
        PodCard {
            pod: None,
            name: Arc::clone(id),
            status,
            ring_use: RingUse::EntryOnly,
            colour: Role::LineStrong,
            ring: None,
            entry: self.entries.state(id),
            has_own_storage: false,
            has_pile: false,
            is_selected: false,
            marks: RequestKind::ALL.map(mark),
        }
    }

    pub(super) fn card(&self, pod: &Pod) -> PodCard {
        PodCard {
            pod: Some(pod.index),
            ring_use: ring_use(pod.target),
            colour: self.colours[pod.index as usize],
            has_own_storage: pod.is_ingester() && self.simulation.object_store_fault().is_none(),
            has_pile: self.holders.contains(&pod.index),
            is_selected: self.selected == Some(pod.index),
            ..self.entry_card(&pod.name, self.status(pod))
        }
    }

    fn status(&self, pod: &Pod) -> PodStatus {
        let now = self.simulation.now();
        let age = |at| Duration::from_secs(now.since(at).as_secs());
        match pod.process.as_deref() {
            None if pod.epoch == 0 => PodStatus::NotStarted,
            None if pod.awaited_repair() == Some(Repair::FixProbe) => PodStatus::CrashLoop,
            None => match self.record.and_then(|record| record.last_exit(pod.index, now)) {
                Some((at, ExitReason::Killed)) => PodStatus::Killed { ago: age(at) },
                Some((at, ExitReason::Failed)) => PodStatus::Crashed { ago: age(at) },
                Some((_, ExitReason::Stopped)) | None => PodStatus::Stopped,
            },
            Some(_) if pod.paused => PodStatus::Paused,
            Some(process) if process.stop_received => PodStatus::Terminating,
            Some(_) if pod.disk_full => PodStatus::DiskFull,
            Some(_) if !self.simulation.response_delay(pod.index).is_zero() => PodStatus::Slow,
            Some(_) if self.simulation.is_ready(pod.index) => PodStatus::Ready,
            Some(_) => PodStatus::NotReady,
        }
    }

    pub(super) fn colour_of(&self, id: &str) -> Role {
        colour_of(id, self.colours, self.simulation)
    }

    pub(super) fn arcs(&self, pod: &Pod) -> Option<Vec<RingArc>> {
        let merged = merge_entries(&Entries::of(pod, self.simulation)?, self.colours, self.simulation);
        let to_arc = |(colour, state)| RingArc { colour, is_unhealthy: state == DisplayedState::Unhealthy };
        Some(merged.into_iter().map(to_arc).collect())
    }
}

pub(super) fn colour_of(id: &str, colours: &[Role], simulation: &Simulation) -> Role {
    simulation.pod(id).map_or(Role::LineStrong, |pod| colours[pod.index as usize])
}

/// The arcs of a small ring. One that stands for several entries has the worst of their states.
pub(super) fn merge_entries(
    Entries(entries): &Entries,
    colours: &[Role],
    simulation: &Simulation,
) -> Vec<(Role, DisplayedState)> {
    let mut arcs: Vec<_> =
        entries.iter().map(|(id, state)| (colour_of(id, colours, simulation), *state)).collect();
    // This keeps a zone together, so that its loss doesn't hollow every merged arc.
    sort::by_key(&mut arcs, |(colour, _)| *colour);
    let count = arcs.len().min(MAX_ARCS);
    let merge = |index: usize| {
        let part = &arcs[index * arcs.len() / count..(index + 1) * arcs.len() / count];
        let (colour, middle) = part[part.len() / 2];
        (
            colour,
            part.iter().map(|(_, state)| *state).min_by_key(|state| severity_rank(*state)).unwrap_or(middle),
        )
    };
    (0..count).map(merge).collect()
}

/// There is at least one pod, and all have the same target.
pub(super) fn name_workload<'a>(pods: &[&Pod], simulation: &'a Simulation) -> &'a str {
    let group_name = |pod: &&Pod| &*simulation.world.options.groups[pod.group as usize].name;
    let first_name = group_name(&pods[0]);
    match common_prefix(pods.iter().map(group_name)).trim_end_matches('-').trim_end_matches("-zone") {
        _ if pods.iter().all(|pod| group_name(pod) == first_name) => first_name,
        "" => pods[0].target.name(),
        prefix => prefix,
    }
}
