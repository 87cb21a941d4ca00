//! Turns facts into the settings of a comparison. An unknown setting gets its worst candidate.

use ringside_change::judge::Prognosis;
use ringside_cluster::facts::{
    ChartId, ChunkStore, ClaimDeletion, ClusterFacts, Durability, Fact, MAX_GRACE_SECS, Minio, Mode, Reason,
    Update, Wal,
};
use ringside_cluster::version::Version;
use ringside_config::UNREADY_KEY_SINCE;
use ringside_simulator::setup::shape::{ClusterShape, Storage, Strategy, switch_name};

use super::Settings;
use super::sources::{Caveat, FACTS, Sources};
use crate::parameter::MAX_STREAMS;

/// The first chart version that only the community has.
const FIRST_COMMUNITY_VERSION: Version = Version::new(8, 0, 0);
/// They stand for a number of ingesters that the files don't give.
const USUAL_COUNTS: [usize; 3] = [1, 3, 6];
/// The rules that fire for too few ingesters. The questions see that by themselves, and also when an edit repairs it.
const QUORUM_RULES: [&str; 3] = ["RF-REPLICAS", "ZONES-FEW", "INMEMORY"];

#[derive(Default)]
pub struct ClusterSettings {
    values: Settings,
    sources: Sources,
    /// Why settings are unknown. These stay out of links, because they name keys of the user's files.
    pub(super) reasons: Vec<(&'static str, Reason)>,
}

impl ClusterSettings {
    pub fn of_facts(facts: &ClusterFacts) -> Self {
        let text = |number: usize| number.to_string();
        let ingesters = match &facts.ingesters {
            // The count is in a part of the values that an excerpt leaves out.
            Fact::Default(0) => Fact::Unknown(Reason::NotInFiles, USUAL_COUNTS.into()),
            Fact::Unknown(reason, counts) if counts.is_empty() => {
                Fact::Unknown(reason.clone(), USUAL_COUNTS.into())
            }
            other => other.clone(),
        };
        let mut settings = Self::default();
        settings.add("ingesters", &ingesters.map(&text));
        settings.add("zones", &facts.zones.map(&text));
        settings.add("replication_factor", &facts.replication_factor.map(&text));
        settings.add("heartbeat_timeout", &facts.heartbeat_timeout_secs.map(&text));
        settings.add_deployment(facts);
        settings.sources.stopped_by = facts.stopped_by.as_ref().map(|finding| finding.rule);
        settings
    }

    /// Adds what no ring shows.
    pub(crate) fn add_deployment(&mut self, facts: &ClusterFacts) {
        self.add_durability(&facts.durability);
        // The steps then warn that a disk may hold logs. Values without any storage are mostly an excerpt.
        let chunks = &facts.durability.chunks;
        if chunks.as_read() == Some(ChunkStore::ObjectStore)
            && (facts.has_old_chunks_on_disk || matches!(chunks, Fact::Default(_)))
        {
            self.values.insert("storage".into(), "unknown".into());
            self.sources.settle("storage");
        }
        // The current charts only use a disk when told to, even if its volume is a default.
        if matches!(chunks, Fact::Default(_)) && facts.charts.iter().all(|chart| !chart.is_retired) {
            self.sources.settle("storage");
        }
        self.add("mode", &facts.mode.map(&|mode| Mode::name(mode).to_owned()));
        self.add("stream_limit", &facts.stream_limit.map(&|limit| limit.min(MAX_STREAMS).to_string()));
        self.add("unready_pods", &facts.lists_unready_pods.map(&|is_on| switch_name(is_on).to_owned()));
        self.add_update(facts);
        self.add_grace(facts);

        let mut charts: Vec<_> = facts.charts.iter().copied().map(chart_name).collect();
        charts.dedup();
        self.values.insert("chart".into(), if let [name] = charts[..] { name } else { "unknown" }.into());
        self.sources.caveats.extend(match facts.claim_deletion.as_read() {
            Some(deletion) if deletion == ClaimDeletion::default() => Some(Caveat::ClaimKept),
            Some(_) => Some(Caveat::ClaimDeleted),
            None => None,
        });
        self.sources.caveats.extend(match facts.minio.candidates().iter().max() {
            Some(Minio::Ephemeral) => Some(Caveat::EphemeralMinio),
            Some(Minio::OnClaims) => Some(Caveat::Minio),
            Some(Minio::Off) | None => None,
        });
        if !facts.unread.is_empty() {
            self.sources.caveats.push(Caveat::UnreadValues);
        }
    }

    pub(crate) fn add_durability(&mut self, Durability { wal, chunks, flush_on_shutdown, .. }: &Durability) {
        if wal.as_read() == Some(Wal::Off) {
            self.sources.caveats.push(Caveat::NoWal);
        }
        // A volume only keeps unflushed lines in a WAL.
        let has_volumes = wal.map(&|wal| wal == Wal::Persistent);
        let flushes =
            if wal.as_read() == Some(Wal::Off) { &Fact::Stated(true, None) } else { flush_on_shutdown };
        let storage = chunks.map(&|store| match (store, has_volumes.as_read()) {
            (ChunkStore::ObjectStore, _) => Storage::ObjectStore,
            (_, None) if chunks.as_read().is_none() => Storage::Filesystem,
            (ChunkStore::OnVolume, Some(true)) | (ChunkStore::Ephemeral, Some(false)) => Storage::Filesystem,
            (ChunkStore::OnVolume, _) => Storage::OwnVolume,
            (ChunkStore::Ephemeral, _) => Storage::EmptyDir,
        });
        self.add("volumes", &has_volumes.map(&|is_on| switch_name(is_on).to_owned()));
        self.add("storage", &storage.map(&|storage| storage.name().to_owned()));
        self.add("flush_on_shutdown", &flushes.map(&|is_on| switch_name(is_on).to_owned()));
    }

    fn add_grace(&mut self, facts: &ClusterFacts) {
        if facts.durability.has_unreadable_grace() {
            self.sources.caveats.push(Caveat::UnreadableGrace);
            return;
        }

        // Several candidates are the defaults of several modes, which each cluster then gets by itself.
        let &[secs] = facts.durability.grace_secs.candidates() else { return };
        let secs = (secs as u64).min(MAX_GRACE_SECS);
        if facts.mode.candidates().iter().any(|mode| mode.default_grace_secs() != secs) {
            self.sources.grace_secs = Some(secs);
        }
    }

    fn add_update(&mut self, facts: &ClusterFacts) {
        let mut strategy = facts.update.map(&Strategy::of_update);
        if facts.update.as_read() == Some(Update::Manual) {
            self.sources.caveats.push(Caveat::ManualUpdates);
        }
        match facts.update.reason() {
            Some(reason @ Reason::Key(_)) => {
                self.sources.caveats.push(Caveat::OwnStrategy);
                self.reasons.push(("how", reason.clone()));
                strategy = Fact::Stated(Strategy::Rolling, None);
            }
            // Without zones, there is no choice.
            _ if facts.zones.as_read() == Some(0) => strategy = Fact::Stated(Strategy::Rolling, None),
            Some(Reason::NotInFiles) => strategy = Fact::Unknown(Reason::NotInFiles, Strategy::ALL.into()),
            _ => {}
        }
        for candidate in strategy.candidates() {
            if let Strategy::ZoneAfterZone { percent: percent @ 1.. } = candidate {
                self.values.insert("zone_percent".into(), percent.to_string());
            }
        }
        self.add("how", &strategy.map(&|strategy| strategy.name().to_owned()));
    }

    fn add(&mut self, name: &'static str, fact: &Fact<String>) {
        self.values.extend(fact.candidates().first().map(|value| (name.to_owned(), value.clone())));
        match fact {
            Fact::Default(_) => self.sources.defaults.push(name),
            // One caveat covers all that unread values may change, and equal candidates leave nothing open.
            Fact::Stated(..) | Fact::Unknown(Reason::UnreadValues, _) => {}
            Fact::Unknown(reason, candidates) if candidates.len() == 1 && *reason != Reason::Autoscaler => {}
            Fact::Unknown(reason, candidates) => {
                self.sources.unknown.push((name, candidates.clone()));
                self.reasons.push((name, reason.clone()));
            }
        }
    }

    /// The cluster runs, so a combination with which every push fails is the last choice.
    pub fn into_settings(mut self) -> Settings {
        const MAX_COMBINATIONS: usize = 4_096;

        let unknown: Vec<_> =
            self.sources.unknown.iter().filter(|(_, candidates)| !candidates.is_empty()).collect();
        let combination = |mut index: usize| {
            let mut values = self.values.clone();
            for (name, candidates) in &unknown {
                values.insert((*name).to_owned(), candidates[index % candidates.len()].clone());
                index /= candidates.len();
            }
            values
        };
        let count: usize = unknown.iter().map(|(_, candidates)| candidates.len()).product();
        let shape_of = |values: &Settings| {
            ClusterShape::from_settings(&|name| values.get(name).map_or("", String::as_str))
        };
        let harm_of = |values: &Settings| {
            let shape = shape_of(values);
            (
                Prognosis::of(shape.deployed()),
                !shape.has_volumes,
                !shape.flushes_on_shutdown,
                shape.storage,
                shape.lists_unready_pods,
            )
        };
        let mut worst =
            (0..count.min(MAX_COMBINATIONS)).rev().map(combination).max_by_key(harm_of).unwrap_or_default();
        if shape_of(&worst).deployed().spare().is_none() {
            self.sources.stopped_by.take_if(|rule| QUORUM_RULES.contains(rule));
        }
        worst.insert(FACTS.into(), self.sources.to_string());
        worst
    }
}

/// The community's earlier versions fit neither set of keys.
fn chart_name(chart: ChartId) -> &'static str {
    if chart.is_outdated() {
        "retired"
    } else if chart.version < FIRST_COMMUNITY_VERSION {
        "grafana"
    } else if chart.version >= UNREADY_KEY_SINCE {
        "community"
    } else {
        "unknown"
    }
}
