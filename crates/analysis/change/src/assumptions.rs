//! Prepares what was read for a run. An unknown setting gets its worst candidate first.

use ringside_cluster::facts::{
    ChunkStore, ClusterFacts, Fact, Machines, Minio, Named, Reason, Storage, Update,
};
use ringside_cluster::shape::ClusterShape;

use ringside_engine::sim::StoreKind;

use crate::judge::Prognosis;

pub const MAX_STREAMS: usize = 100_000_000;

/// They stand for a number of ingesters that the files don't give.
const USUAL_COUNTS: [usize; 3] = [1, 3, 6];
/// The rules that fire for too few ingesters. The questions see that by themselves, and also when an edit repairs it.
const QUORUM_RULES: [&str; 3] = ["RF-REPLICAS", "ZONES-FEW", "INMEMORY"];

pub fn assume_worst(facts: &ClusterFacts) -> ClusterFacts {
    let mut cluster = facts.clone();
    prepare_storage(&mut cluster);
    cluster.state_only_candidates();
    // With one candidate, the grace period of another mode couldn't be read.
    cluster.durability.grace_secs.clone_from(&facts.durability.grace_secs);
    prepare_pods(&mut cluster);
    prepare_times(&mut cluster);
    drop_unaskable(&mut cluster);

    let mut worst = choose_worst(&cluster);
    if ClusterShape::settle(&worst).deployed().spare().is_none() {
        worst.stopped_by.take_if(|finding| QUORUM_RULES.contains(&&*finding.rule));
    }
    // What the chart implies needs no room in a link.
    worst.tuning = ClusterShape::settle(&worst).tuning;
    worst
}

/// Gives Services of which nothing is known both candidates, with the worse one first.
pub fn assume_services(cluster: &mut ClusterFacts) {
    if cluster.lists_unready_pods == Fact::ABSENT {
        // A lone pod is away for longer if requests wait until it is Ready.
        let lists_them = cluster.ingesters.assumed() != Some(1);
        cluster.lists_unready_pods = Fact::Unknown(Reason::NotInFiles, vec![lists_them, !lists_them]);
    }
}

/// Each unknown setting with the values that are worth trying. There are none if only the assumed one is known.
pub fn list_unknown(cluster: &ClusterFacts) -> Vec<(&'static str, Vec<String>)> {
    let to_unknown = |name: &&'static str| match cluster.get(name) {
        Fact::Unknown(Reason::UnreadValues, _) => None,
        Fact::Unknown(_, candidates) if candidates.len() > 1 => Some((*name, candidates)),
        // These two are conditions of their own.
        Fact::Unknown(..) if matches!(*name, "how" | "grace_period") => None,
        fact @ Fact::Unknown(..) if fact != Fact::ABSENT => Some((*name, Vec::new())),
        _ => None,
    };
    ClusterFacts::NAMES.iter().filter_map(to_unknown).collect()
}

fn prepare_storage(cluster: &mut ClusterFacts) {
    let chunks = cluster.durability.chunks();
    let has_volumes = cluster.durability.has_volumes().as_read();
    // Chunks that are where the WAL is follow it through an edit.
    cluster.set_storage(&chunks.map(&|store| match (store, has_volumes) {
        (ChunkStore::ObjectStore, _) => Storage::ObjectStore,
        (_, None) if chunks.as_read().is_none() => Storage::Filesystem,
        (ChunkStore::OnVolume, Some(true)) | (ChunkStore::Ephemeral, Some(false)) => Storage::Filesystem,
        _ => Storage::of_chunks(store),
    }));
    let durability = &mut cluster.durability;
    if durability.has_wal.as_read() == Some(false) {
        durability.flush_on_shutdown = Fact::Stated(true, None);
    }

    let files = &cluster.files;
    let is_default = matches!(chunks, Fact::Default(_)) && cluster.minio.candidates().contains(&Minio::Off);
    if chunks.as_read() == Some(ChunkStore::ObjectStore) && (files.has_old_chunks_on_disk || is_default) {
        // The steps then warn that a disk may hold logs. Values without any storage are mostly an excerpt.
        durability.chunk_folder = Fact::ABSENT;
        // Chunks on a disk are taken to follow the WAL, but the reader has found that these outlast a restart.
        let may_lack_volume = durability.has_volumes().known() != Some(true);
        if files.has_old_chunks_on_disk && may_lack_volume && cluster.ingesters.assumed() == Some(1) {
            let stores = vec![Storage::of_chunks(ChunkStore::OnVolume), Storage::ObjectStore];
            cluster.set_storage(&Fact::Unknown(Reason::NotInFiles, stores));
        }
    } else if let Fact::Default(folder) = durability.chunk_folder
        && files.charts.iter().all(|chart| !chart.is_retired)
    {
        // The current charts only use a disk when told to, even if its volume is a default.
        durability.chunk_folder = Fact::Stated(folder, None);
    }
}

fn prepare_pods(cluster: &mut ClusterFacts) {
    match &mut cluster.ingesters {
        // The count is in a part of the values that an excerpt leaves out.
        count @ Fact::Default(0) => *count = Fact::Unknown(Reason::NotInFiles, USUAL_COUNTS.into()),
        Fact::Unknown(_, counts) if counts.is_empty() => counts.extend(USUAL_COUNTS),
        _ => {}
    }
    cluster.stream_limit = cluster.stream_limit.map(&|limit| limit.min(MAX_STREAMS));

    if let Some(reason @ (Reason::Key(_) | Reason::TwoModes)) = cluster.update.reason() {
        cluster.update = Fact::Unknown(reason.clone(), vec![Update::Rolling]);
    } else if cluster.zones.as_read() == Some(0) {
        // Without zones, there is no choice.
        cluster.update = Fact::Stated(Update::Rolling, None);
    } else if cluster.update == Fact::ABSENT {
        cluster.update = Fact::Unknown(Reason::NotInFiles, Update::NAMED.iter().map(|(it, _)| *it).collect());
    }
}

fn prepare_times(cluster: &mut ClusterFacts) {
    let usual = ClusterShape::new(1, 1);
    for (fact, usual) in [
        (&mut cluster.heartbeat_timeout_secs, usual.heartbeat_timeout_secs as usize),
        (&mut cluster.stream_limit, usual.stream_limit),
    ] {
        if let Fact::Unknown(_, candidates) = fact
            && candidates.is_empty()
        {
            candidates.push(usual);
        }
    }

    // Several candidates are the defaults of several modes, which each cluster then gets by itself.
    let is_given = matches!(cluster.durability.grace_secs.candidates(), &[secs]
        if cluster.mode.candidates().iter().any(|mode| mode.default_grace_secs() != secs as u64));
    if !is_given && !cluster.durability.has_unreadable_grace() {
        cluster.durability.grace_secs = Fact::ABSENT;
    }

    let blank = ClusterFacts::BLANK;
    for (fact, usual) in [
        (&mut cluster.heartbeat_period_secs, &blank.heartbeat_period_secs),
        (&mut cluster.max_chunk_age_secs, &blank.max_chunk_age_secs),
        (&mut cluster.chunk_idle_secs, &blank.chunk_idle_secs),
        (&mut cluster.readiness_delay_secs, &blank.readiness_delay_secs),
        (&mut cluster.liveness_limit_secs, &blank.liveness_limit_secs),
    ] {
        let longest = fact.candidates().iter().max().copied();
        assume_without_asking(fact, longest, usual);
    }
    let stores = cluster.ring_store.candidates();
    let store = stores.iter().find(|store| **store == StoreKind::Memberlist).or(stores.first()).copied();
    assume_without_asking(&mut cluster.ring_store, store, &blank.ring_store);
}

/// The reader isn't asked for what only changes a few seconds.
fn assume_without_asking<T: Clone + PartialEq>(fact: &mut Fact<T>, candidate: Option<T>, usual: &Fact<T>) {
    *fact = match (fact.reason(), candidate) {
        (None | Some(Reason::UnreadValues), _) => return,
        (_, Some(value)) => Fact::Default(value),
        (Some(reason @ Reason::Key(_)), None) => Fact::Unknown(reason.clone(), usual.candidates().to_vec()),
        (_, None) => usual.clone(),
    };
}

/// No page has a field for these. Those that can lose logs get their worst value, or another fact stands for them.
fn drop_unaskable(cluster: &mut ClusterFacts) {
    fn keep_if_read<T: Clone + PartialEq>(fact: &mut Fact<T>, otherwise: Fact<T>) {
        *fact = fact.as_read().map_or(otherwise, |value| Fact::Stated(value, None));
    }

    let worst_minio = cluster.minio.candidates().iter().max().copied();
    keep_if_read(&mut cluster.minio, worst_minio.map_or(Fact::ABSENT, Fact::Default));
    let shortest_index = cluster.durability.index_lifetime.candidates().iter().min().copied();
    keep_if_read(&mut cluster.durability.index_lifetime, shortest_index.map_or(Fact::ABSENT, Fact::Default));
    // Where the candidates differ, the files allow either.
    let is_open = cluster.machines != Fact::ABSENT;
    keep_if_read(&mut cluster.machines, if is_open { Fact::Default(Machines::Either) } else { Fact::ABSENT });
    keep_if_read(&mut cluster.chart, Fact::ABSENT);
    // Helm values that leave it open also leave their update strategy open, which is named.
    if !cluster.files.charts.is_empty() {
        keep_if_read(&mut cluster.recovery, ClusterFacts::BLANK.recovery);
    }
    keep_if_read(&mut cluster.claim_deletion, Fact::ABSENT);
    keep_if_read(&mut cluster.platform, ClusterFacts::BLANK.platform);
    keep_if_read(&mut cluster.newer, ClusterFacts::BLANK.newer);
    keep_if_read(&mut cluster.gateway_pods, Fact::ABSENT);
    keep_if_read(&mut cluster.disruption_budget, Fact::ABSENT);
    // What the mode implies needs no room in a link.
    let implied = ClusterShape { given_budget: None, ..ClusterShape::settle(cluster) }.budget();
    if cluster.disruption_budget.known() == Some(implied) {
        cluster.disruption_budget = Fact::ABSENT;
    }
    keep_if_read(&mut cluster.durability.has_wal, ClusterFacts::BLANK.durability.has_wal);
    keep_if_read(&mut cluster.is_manual, ClusterFacts::BLANK.is_manual);
    keep_if_read(&mut cluster.zone_percent, ClusterFacts::BLANK.zone_percent);
    for count in &mut cluster.other_pods {
        keep_if_read(count, Fact::ABSENT);
    }
}

/// The cluster runs, so a combination with which every push fails is the last choice.
fn choose_worst(cluster: &ClusterFacts) -> ClusterFacts {
    const MAX_COMBINATIONS: usize = 4_096;

    let mut unknown = list_unknown(cluster);
    unknown.retain(|(_, candidates)| !candidates.is_empty());
    let combination = |mut index: usize| {
        let mut combined = cluster.clone();
        for (name, candidates) in &unknown {
            combined.assume(name, index % candidates.len());
            index /= candidates.len();
        }
        combined
    };
    let harm = |cluster: &ClusterFacts| {
        let shape = ClusterShape::settle(cluster);
        let prognosis = Prognosis::of(shape.deployed());
        // A lone pod is away for longer if requests wait until it is Ready.
        let has_worse_services = shape.lists_unready_pods == (shape.ingesters > 1);
        let storage = cluster.durability.storage().assumed().unwrap_or(Storage::ObjectStore);
        (prognosis, !shape.has_volumes(), !shape.flushes_on_shutdown, storage, has_worse_services)
    };

    let count = unknown.iter().map(|(_, candidates)| candidates.len()).fold(1, usize::saturating_mul);
    (0..count.min(MAX_COMBINATIONS))
        .rev()
        .map(combination)
        .max_by_key(harm)
        .unwrap_or_else(|| cluster.clone())
}
