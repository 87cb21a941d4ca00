//! Diagnoses the auxiliary rings, which hold no streams: those of compactors, query schedulers, index
//! gateways, rulers and others. Each has its own rules, and its own consequences when members are lost.

use super::facts::overview::ClusterEvidence;
use super::facts::view::instance_id_of;
use super::membership::read_only;
use super::problem::other_rings::{AuxiliaryRing, AuxiliaryState, Impairment};
use super::problem::text::other_rings::may_be_unused;
use super::{Finding, FindingKind, ProcessEvidence};
use crate::base::time::WallTime;
use crate::cluster::endpoints::ring::RingPage;
use crate::cluster::ring_kind::OtherRing;
use crate::dskit::lifecycle::{LifecyclerKind, RingKind};
use crate::dskit::ring::{DisplayedState, LookupBuffer, Operation, Ring, RingConfig, query_quorum};
use crate::loki::tally::RingStats;

/// One finding for each auxiliary ring.
pub(super) fn findings_by_ring(evidence: &ClusterEvidence<'_>) -> Vec<Finding> {
    let mut findings = Vec::<(FindingKind, Finding)>::new();
    for process in evidence.processes {
        let Ok(pages) = &process.answer else { continue };
        // A process whose clock is ahead sees all others as UNHEALTHY in these rings as well.
        let skew_secs = evidence.skew_secs(process);
        let is_used = |ring: &&OtherRing| {
            ring.kind != Some(RingKind::IndexGateway)
                || !evidence.background.is_gateway_ring_unused
                || evidence.views.is_empty()
        };
        let rings = pages.others.iter().filter(is_used).filter_map(|other_ring| {
            let now = other_ring.page.now.or(pages.at)?.unix_secs() - skew_secs;
            let now = WallTime::from_unix_secs(now);
            let view = AuxiliaryRingView::new(process, other_ring, now, evidence);
            let read_only = read_only::check_read_only(&other_ring.page, other_ring.kind, now)
                .map(|problem| (FindingKind::ReadOnly, problem.into()));
            Some(
                std::iter::once((view.finding_kind(), Finding::from(view.diagnose(evidence.processes))))
                    .chain(read_only),
            )
        });
        for (ring, finding) in rings.flatten().chain(evidence.partition_findings(process)) {
            // If several processes show the same ring, keep the most urgent finding.
            match findings.iter_mut().find(|(other, _)| *other == ring) {
                Some((_, existing)) if finding.verdict.is_more_urgent_than(existing.verdict) => {
                    *existing = finding
                }
                Some(_) => {}
                None => findings.push((ring, finding)),
            }
        }
    }
    findings.into_iter().map(|(_, finding)| finding).collect()
}

/// An auxiliary ring as one process shows it.
struct AuxiliaryRingView<'w> {
    process_name: &'w str,
    kind: Option<RingKind>,
    page: &'w RingPage,
    /// Whether logs show failing requests, for any reason.
    do_requests_fail: bool,
    now: WallTime,
    ring: Ring,
    stats: RingStats,
    is_replication_factor_known: bool,
}

impl<'w> AuxiliaryRingView<'w> {
    fn new(
        process: &'w ProcessEvidence,
        other_ring: &'w OtherRing,
        now: WallTime,
        evidence: &ClusterEvidence<'_>,
    ) -> Self {
        let assumptions = evidence.assumptions;
        let preset = other_ring.kind.unwrap_or(RingKind::Compactor).preset(false);
        let config = RingConfig {
            replication_factor: match other_ring.kind {
                // `common.replication_factor` also applies to index gateways.
                Some(RingKind::IndexGateway) => assumptions.ring.replication_factor,
                _ => preset.replication_factor,
            },
            heartbeat_timeout: assumptions.ring.heartbeat_timeout,
            strategy: preset.strategy,
            ..RingConfig::default()
        };
        let ring = Ring::new(&other_ring.page.desc, config);
        let stats = RingStats::new(&ring, now);
        let is_factor_known = assumptions.is_factor_known;
        Self {
            process_name: &process.name,
            kind: other_ring.kind,
            page: &other_ring.page,
            do_requests_fail: evidence.log_failures.do_requests_fail(),
            now,
            ring,
            stats,
            is_replication_factor_known: is_factor_known,
        }
    }

    fn finding_kind(&self) -> FindingKind {
        self.kind.map_or(FindingKind::UnknownRing, FindingKind::AuxiliaryRing)
    }

    fn diagnose(&self, processes: &[ProcessEvidence]) -> AuxiliaryRing<'_> {
        let (active, inactive) = (self.member_ids(true), self.member_ids(false));
        let state = match (active.is_empty(), inactive.is_empty()) {
            (true, true) if may_be_unused(self.kind) => AuxiliaryState::Unused,
            (true, true) => AuxiliaryState::Empty,
            (true, false) => AuxiliaryState::NoneActive,
            _ if let Some(impairment) = self.find_impairment(inactive.len()) => {
                AuxiliaryState::Impaired(impairment)
            }
            (false, false) => AuxiliaryState::Enough,
            _ if active.iter().all(|id| self.has_responded(id, processes)) => AuxiliaryState::Healthy,
            _ => {
                let ages = self.stats.instances.iter().filter_map(|stats| stats.heartbeat_age);
                AuxiliaryState::Unverified(ages.max().unwrap_or_default())
            }
        };
        let mut states = self.stats.instances.iter().map(|stats| stats.shown_state);
        AuxiliaryRing {
            kind: self.kind,
            process_name: self.process_name,
            active_count: active.len(),
            inactive,
            are_unhealthy: states
                .all(|state| matches!(state, DisplayedState::ACTIVE | DisplayedState::Unhealthy)),
            forget_after: match self.kind.unwrap_or(RingKind::Compactor).preset(false).lifecycler {
                LifecyclerKind::Basic { forget_periods, .. } => {
                    Some(self.ring.config().heartbeat_timeout * forget_periods)
                }
                LifecyclerKind::Ingester => None,
            },
            do_requests_fail: self.do_requests_fail,
            state,
        }
    }

    fn has_responded(&self, id: &str, processes: &[ProcessEvidence]) -> bool {
        let entries = self.page.desc.ingesters.iter().map(|(id, desc)| (id, &*desc.addr));
        let is_same_instance = |process: &ProcessEvidence| {
            instance_id_of(process, entries.clone()).is_some_and(|own_id| *own_id == *id)
        };
        processes.iter().any(|process| process.pages().is_some() && is_same_instance(process))
    }

    /// The IDs of the ACTIVE members if `is_active` is true, otherwise of all other members.
    fn member_ids(&self, is_active: bool) -> Vec<&str> {
        let instances = self.stats.instances.iter();
        let matching = instances.filter(|stats| (stats.shown_state == DisplayedState::ACTIVE) == is_active);
        matching.map(|stats| &**self.ring.id(stats.index)).collect()
    }

    /// What fails, or would fail after one more loss, when some members are healthy and `down_count` aren't.
    fn find_impairment(&self, down_count: usize) -> Option<Impairment> {
        let health = self.ring.health_at(self.now);
        let mut buffer = LookupBuffer::default();
        // The owner of key 0 is the elected instance.
        let elected = self.ring.get(0, Operation::WRITE, health, &mut buffer).map(|set| set.instances.len());
        let failing_percent = self.stats.writes.failing_percent();
        match self.kind? {
            RingKind::Compactor => elected.is_err().then_some(Impairment::NoActiveCompactor),
            RingKind::Scheduler => match elected {
                Err(_) => Some(Impairment::NoScheduler),
                Ok(1) if down_count > 0 => Some(Impairment::OneScheduler),
                Ok(_) => None,
            },
            RingKind::IndexGateway => {
                // Each tenant gets a subring with as many gateways as the replication factor, and its queries
                // go there.
                let replication_factor = self.ring.config().replication_factor;
                let subring_size = self.stats.instances.len().min(replication_factor);
                let (remaining, needed) =
                    (subring_size.saturating_sub(down_count), query_quorum(subring_size, replication_factor));
                let is_sharded = self.stats.instances.len() > subring_size;
                let is_certain = is_sharded || self.is_replication_factor_known || down_count > 0;
                (remaining < needed || remaining == needed && replication_factor > 1).then_some(
                    Impairment::IndexGateways {
                        replication_factor,
                        needed,
                        remaining,
                        is_sharded,
                        is_certain,
                    },
                )
            }
            RingKind::Ruler if failing_percent > 0.0 => Some(Impairment::RuleGroups(failing_percent)),
            RingKind::PatternIngester if failing_percent > 0.0 => Some(Impairment::Patterns(failing_percent)),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::rings::facts::gather;
    use crate::doctor::rings::{RingAssumptions, Verdict, diagnose};

    const NOW: i64 = 1_000_000;

    /// A `/ring` response as `host` serves it at `path`. Each row has an ID, a first token, and the
    /// heartbeat's age in seconds by the host's clock.
    fn ring_response(host: &str, path: &str, now: i64, rows: &[(&str, u32, i64)]) -> String {
        let shard = |(id, token, age): &(&str, u32, i64)| {
            let state = if *age > 60 { "UNHEALTHY" } else { "ACTIVE" };
            let heartbeat = now - age;
            format!(
                r#"{{"id":"{id}","state":"{state}","address":"{id}:9095","timestamp":{heartbeat},"tokens":[{token},{}]}}"#,
                token + 2_000_000_000
            )
        };
        let shards = rows.iter().map(shard).collect::<Vec<_>>().join(",");
        format!(
            "### request\nGET {path} HTTP/1.1\nHost: {host}\n### response\nHTTP/1.1 200 OK\n\n{{\"shards\":[{shards}],\"now\":{now}}}\n"
        )
    }

    /// The verdict on the ring at `path`, and the key of the first finding.
    fn verdict_for(path: &str, rows: &[(&str, u32, i64)]) -> (Verdict, &'static str) {
        let mut processes = Vec::new();
        assert!(gather::add_pages(&mut processes, "gateway", &ring_response("gateway", path, NOW, rows)));
        let diagnosis = diagnose(&processes, &RingAssumptions::default());
        (diagnosis.verdict, diagnosis.findings[0].key)
    }

    #[test]
    fn dead_compactor_only_matters_if_it_was_elected() {
        let path = "/compactor/ring";
        assert_eq!(verdict_for(path, &[("c-0", 5, 3), ("c-1", 9, 4)]), (Verdict::CantTell, "unasked"));
        assert_eq!(verdict_for(path, &[("c-0", 5, 300), ("c-1", 9, 4)]), (Verdict::Wait, "compactor"));
        assert_eq!(verdict_for(path, &[("c-0", 5, 3), ("c-1", 9, 300)]).0, Verdict::Harmless);
        assert_eq!(verdict_for(path, &[("c-0", 5, 300)]), (Verdict::Act, "compactor"));
    }

    #[test]
    fn clock_skew_is_reported_instead_of_unhealthy_members() {
        let (mut merged, mut separate) = (Vec::new(), Vec::new());
        for (host, skew_secs) in [("loki-0", 0), ("loki-1", 0), ("loki-2", 90)] {
            let rows = [
                ("loki-0", 1, 5 + skew_secs),
                ("loki-1", 700_000_000, 5 + skew_secs),
                ("loki-2", 1_400_000_000, skew_secs - 85),
            ];
            let pages =
                ["/ring", "/pattern/ring"].map(|path| ring_response(host, path, NOW + skew_secs, &rows));
            assert!(gather::add_pages(&mut merged, host, &pages.concat()));
            for page in pages {
                let mut single = Vec::new();
                assert!(gather::add_pages(&mut single, host, &page));
                separate.extend(single);
            }
        }
        for processes in [merged, separate] {
            let diagnosis = diagnose(&processes, &RingAssumptions::default());
            let top_finding = &diagnosis.findings[0];
            assert_eq!(
                (top_finding.key, &*top_finding.about),
                ("clock", &["loki-2".to_owned()][..]),
                "{diagnosis:#?}"
            );
            let is_pattern_finding = |finding: &&Finding| finding.key == RingKind::PatternIngester.name();
            assert_eq!(diagnosis.findings.iter().find(is_pattern_finding), None, "{diagnosis:#?}");
        }
    }

    #[test]
    fn most_urgent_finding_wins_if_processes_disagree() {
        let compactor_ring = |host: &str, age: i64| {
            ring_response(host, "/compactor/ring", NOW, &[("c-0", 5, age), ("c-1", 9, 4)])
        };
        for ages in [[3, 300], [300, 3]] {
            let mut processes = Vec::new();
            assert!(gather::add_pages(
                &mut processes,
                "pasted",
                &(compactor_ring("a", ages[0]) + &compactor_ring("b", ages[1]))
            ));
            assert_eq!(diagnose(&processes, &RingAssumptions::default()).verdict, Verdict::Wait);
        }
    }

    #[test]
    fn only_two_schedulers_are_in_use() {
        let path = "/scheduler/ring";
        assert_eq!(verdict_for(path, &[("s-0", 5, 300), ("s-1", 9, 4), ("s-2", 20, 4)]).0, Verdict::NoSpare);
        assert_eq!(verdict_for(path, &[("s-0", 5, 300), ("s-1", 9, 300), ("s-2", 20, 4)]).0, Verdict::Act);
        assert_eq!(verdict_for(path, &[("s-0", 5, 4), ("s-1", 9, 4), ("s-2", 20, 300)]).0, Verdict::Harmless);
    }

    #[test]
    fn a_tenant_needs_a_majority_of_its_index_gateways() {
        let path = "/indexgateway/ring";
        assert_eq!(verdict_for(path, &[]), (Verdict::Harmless, "unused"));
        assert_eq!(verdict_for(path, &[("g-0", 5, 1)]).0, Verdict::CantTell);
        assert_eq!(verdict_for(path, &[("g-0", 5, 1), ("g-1", 9, 1), ("g-2", 20, 300)]).0, Verdict::NoSpare);
        assert_eq!(verdict_for(path, &[("g-0", 5, 1), ("g-1", 9, 300), ("g-2", 20, 300)]).0, Verdict::Act);
    }

    #[test]
    fn a_dead_ruler_gives_a_wait_verdict() {
        let rows = [("r-0", 5, 300), ("r-1", 1_000_000_005, 4)];
        assert_eq!(verdict_for("/ruler/ring", &rows), (Verdict::Wait, "ruler"));
    }
}
