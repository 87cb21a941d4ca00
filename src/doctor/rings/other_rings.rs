//! Diagnoses the auxiliary rings, which hold no streams: those of compactors, query schedulers, index
//! gateways, rulers and others. Each has its own rules, and its own consequences when members are lost.

use std::sync::LazyLock;
use std::time::Duration;

use serde::Deserialize;

use super::facts::overview::ClusterEvidence;
use super::facts::view::instance_id_of;
use super::membership::read_only;
use super::wording::{all_instances_subject, format_names, staleness_caveat};
use super::{Finding, FindingKind, NextStep, ProcessEvidence, Verdict};
use crate::base::text::{format_short_percent, is_or_are, join_sentences, plural_without_separators};
use crate::base::time::{DurationStyle, WallTime, format_age};
use crate::cluster::command::Action;
use crate::cluster::endpoints::ring::RingPage;
use crate::cluster::ring_kind::OtherRing;
use crate::doctor::finding::Headline;
use crate::dskit::lifecycle::{LifecyclerKind, RingKind};
use crate::dskit::ring::{DisplayedState, LookupBuffer, Operation, Ring, RingConfig, query_quorum};
use crate::loki::tally::RingStats;

const RINGS_JSON: &str = include_str!("rings.json");

/// Describes what a ring is for. The texts are in `rings.json`, so that they can be edited without touching
/// Rust.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct RingPurpose {
    /// The names of the rings that this entry describes. `unknown` is for a response that doesn't say which
    /// ring it shows.
    rings: Vec<String>,
    /// The singular noun for a member.
    one: String,
    /// The plural noun for members.
    many: String,
    /// What users lose when the members are down.
    loss: String,
    /// What keeps working without the members.
    spared: String,
    /// Why the ring may be empty in a healthy cluster.
    empty: Option<String>,
}

static PURPOSES: LazyLock<Vec<RingPurpose>> =
    LazyLock::new(|| serde_json::from_str(RINGS_JSON).unwrap_or_default());

fn purpose_of(kind: Option<RingKind>) -> &'static RingPurpose {
    static FALLBACK: LazyLock<RingPurpose> = LazyLock::new(RingPurpose::default);

    let name = kind.map_or("unknown", RingKind::name);
    PURPOSES.iter().find(|purpose| purpose.rings.iter().any(|ring| ring == name)).unwrap_or(&FALLBACK)
}

/// One finding for each auxiliary ring.
pub(super) fn findings_by_ring(evidence: &ClusterEvidence<'_>) -> Vec<Finding> {
    let mut findings = Vec::<(FindingKind, Finding)>::new();
    for process in evidence.processes {
        let Ok(pages) = &process.answer else { continue };
        // A process whose clock is ahead sees all others as UNHEALTHY in these rings as well.
        let skew_secs = evidence.skew_secs(process);
        let rings = pages.others.iter().filter_map(|other_ring| {
            let now = other_ring.page.now.or(pages.at)?.unix_secs() - skew_secs;
            let now = WallTime::from_unix_secs(now);
            let view = AuxiliaryRingView::new(process, other_ring, now, evidence);
            let read_only = read_only::check_read_only(&other_ring.page, other_ring.kind, now)
                .map(|finding| (finding.kind(), finding));
            Some(std::iter::once((view.finding_kind(), view.diagnose(evidence.processes))).chain(read_only))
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
    purpose: &'static RingPurpose,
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
            purpose: purpose_of(other_ring.kind),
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

    fn diagnose(&self, processes: &[ProcessEvidence]) -> Finding {
        let RingPurpose {
            one: singular,
            many: plural,
            loss: impact_text,
            spared: unaffected_text,
            empty: empty_explanation,
            ..
        } = self.purpose;
        // While requests fail, don't reassure the user about what keeps working.
        let impact_text = join_sentences([
            impact_text.as_str(),
            if self.do_requests_fail { "" } else { unaffected_text.as_str() },
        ]);
        let (healthy, unhealthy) = (self.member_ids(true), self.member_ids(false));
        let next_step = match unhealthy.first() {
            Some(id) => {
                NextStep::with_command(format!("See why {id} isn’t coming back"), Action::Describe.on(id))
            }
            None => NextStep::default(),
        };
        let new_finding = |verdict, headline: Headline, explanation: String| {
            Finding::new(self.finding_kind(), verdict, headline, explanation, next_step.clone())
                .with_instances(&unhealthy)
        };
        if self.stats.instances.is_empty() {
            return match empty_explanation {
                Some(explanation) => {
                    let headline = format!("No {singular} is in the ring.");
                    Finding::new(
                        FindingKind::UnusedRing,
                        Verdict::Harmless,
                        headline,
                        explanation.as_str(),
                        NextStep::default(),
                    )
                }
                None => new_finding(
                    Verdict::Act,
                    format!("No {singular} is in the ring, according to {}.", self.process_name).into(),
                    format!("None has registered, or this process hasn’t heard of any. {impact_text}"),
                ),
            };
        }
        let mut states = self.stats.instances.iter().map(|stats| stats.shown_state);
        let are_all_active_or_unhealthy =
            states.all(|state| matches!(state, DisplayedState::ACTIVE | DisplayedState::Unhealthy));
        let state = if are_all_active_or_unhealthy { "UNHEALTHY" } else { "not ACTIVE" };
        let unhealthy_text = format!("{} {} {state}", format_names(&unhealthy), is_or_are(unhealthy.len()));
        if healthy.is_empty() {
            return new_finding(
                Verdict::Act,
                format!("{unhealthy_text}, so there is no healthy {singular}.").into(),
                impact_text,
            );
        }
        match self.describe_impact(unhealthy.len()) {
            Some((verdict, headline)) if unhealthy.is_empty() => {
                return new_finding(verdict, headline.into(), impact_text);
            }
            Some((verdict, headline)) => {
                let headline = Headline::from_sentences([format!("{unhealthy_text}."), headline]);
                return new_finding(verdict, headline, format!("{impact_text} {}", self.recovery_note()));
            }
            None if !unhealthy.is_empty() => {
                let others =
                    if healthy.len() == 1 { format!("{singular} is") } else { format!("{plural} are") };
                let headline = format!("{unhealthy_text}, but the other {others} enough.");
                return new_finding(
                    Verdict::Harmless,
                    headline.into(),
                    format!("{impact_text} {}", self.recovery_note()),
                );
            }
            None => {}
        }
        self.diagnose_all_active(processes, &healthy, impact_text)
    }

    /// Diagnoses a ring whose members are all ACTIVE. It is only known to be healthy if each of its instances
    /// has responded.
    fn diagnose_all_active(
        &self,
        processes: &[ProcessEvidence],
        healthy: &[&str],
        impact_text: String,
    ) -> Finding {
        let RingPurpose { one: singular, many: plural, .. } = self.purpose;
        let total = self.stats.instances.len();
        let subject = all_instances_subject(total, singular, plural);
        let responds = |id: &&str| {
            let entries = self.page.desc.ingesters.iter().map(|(id, desc)| (id, &*desc.addr));
            let is_same_instance = |process: &ProcessEvidence| {
                instance_id_of(process, entries.clone()).is_some_and(|own_id| *own_id == **id)
            };
            processes.iter().any(|process| process.pages().is_some() && is_same_instance(process))
        };
        if healthy.iter().all(responds) {
            return Finding::new(
                self.finding_kind(),
                Verdict::Healthy,
                format!("{subject} {} ACTIVE.", is_or_are(total)),
                impact_text,
                NextStep::default(),
            );
        }
        let ages = self.stats.instances.iter().filter_map(|stats| stats.heartbeat_age);
        let age_text = format_age(ages.max().unwrap_or_default());
        let verb = if total == 1 { "was" } else { "were" };
        Finding::new(
            FindingKind::Unverified,
            Verdict::CantTell,
            format!("{subject} {verb} alive {age_text} ago, according to {}.", self.process_name),
            format!("{} {impact_text}", staleness_caveat(total, singular)),
            NextStep::default(),
        )
    }

    /// The IDs of the ACTIVE members if `is_active` is true, otherwise of all other members.
    fn member_ids(&self, is_active: bool) -> Vec<&str> {
        let instances = self.stats.instances.iter();
        let matching = instances.filter(|stats| (stats.shown_state == DisplayedState::ACTIVE) == is_active);
        matching.map(|stats| &**self.ring.id(stats.index)).collect()
    }

    /// Describes what fails, or would fail after one more loss, when some members are healthy and
    /// `down_count` aren't.
    fn describe_impact(&self, down_count: usize) -> Option<(Verdict, String)> {
        let health = self.ring.health_at(self.now);
        let mut buffer = LookupBuffer::default();
        // The owner of key 0 is the elected instance.
        let elected = self.ring.get(0, Operation::WRITE, health, &mut buffer).map(|set| set.instances.len());
        let failing_percent = self.stats.writes.failing_percent();
        match self.kind? {
            RingKind::Compactor => elected.is_err().then(|| {
                let subject = if down_count > 1 { "One of them" } else { "It" };
                let message =
                    format!("{subject} was the active compactor, and no other one has taken over yet.");
                (Verdict::Wait, message)
            }),
            RingKind::Scheduler => match elected {
                Err(_) => Some((
                    Verdict::Act,
                    "That includes both query schedulers in use, so queries fail.".to_owned(),
                )),
                Ok(1) if down_count > 0 => {
                    Some((Verdict::NoSpare, "Only 1 of the 2 query schedulers in use is left.".to_owned()))
                }
                Ok(_) => None,
            },
            RingKind::IndexGateway => {
                // Each tenant gets a subring with as many gateways as the replication factor, and its queries
                // go there.
                let replication_factor = self.ring.config().replication_factor;
                let subring_size = self.stats.instances.len().min(replication_factor);
                let (remaining, needed) =
                    (subring_size.saturating_sub(down_count), query_quorum(subring_size, replication_factor));
                let requirement = format!(
                    "With replication_factor {replication_factor}, a tenant needs {}",
                    plural_without_separators(needed, "index gateway")
                );
                // Tenants that don't use the lost gateways aren't affected.
                let affects_some_tenants = self.stats.instances.len() > subring_size;
                let scope = if affects_some_tenants { " for some tenants" } else { "" };
                let too_few_clause =
                    || format!("{requirement}, but there {} only {remaining}", is_or_are(remaining));
                match remaining.checked_sub(needed) {
                    None if affects_some_tenants && replication_factor == 1 => {
                        let message = "Each tenant has only 1 index gateway. For some tenants it’s down, so their queries for \
                                    stored logs fail.";
                        Some((Verdict::Act, message.to_owned()))
                    }
                    None if affects_some_tenants => {
                        let message = "Some tenants have fewer, so their queries for stored logs fail.";
                        Some((Verdict::Act, format!("{requirement}. {message}")))
                    }
                    None if self.is_replication_factor_known || down_count > 0 => Some((
                        Verdict::Act,
                        format!("{}, so queries for stored logs fail.", too_few_clause()),
                    )),
                    None => Some((Verdict::CantTell, format!("{}.", too_few_clause()))),
                    Some(0) if replication_factor > 1 => Some((
                        Verdict::NoSpare,
                        format!("{requirement}. One more loss breaks queries for stored logs{scope}."),
                    )),
                    Some(_) => None,
                }
            }
            RingKind::Ruler if failing_percent > 0.0 => {
                let percent_text = format_short_percent(failing_percent);
                Some((Verdict::Wait, format!("{percent_text} of the rule groups aren’t evaluated.")))
            }
            RingKind::PatternIngester if failing_percent > 0.0 => Some((
                Verdict::Act,
                format!("Patterns are missing for {} of the streams.", format_short_percent(failing_percent)),
            )),
            _ => None,
        }
    }

    /// A sentence that says when the entries of dead members are removed and others take over.
    fn recovery_note(&self) -> String {
        match self.kind.unwrap_or(RingKind::Compactor).preset(false).lifecycler {
            LifecyclerKind::Basic { forget_periods, .. } => {
                let forget_after: Duration = self.ring.config().heartbeat_timeout * forget_periods;
                // All distributors are active at once, so none has to take over.
                let takeover = match self.kind {
                    Some(RingKind::Distributor) => "",
                    _ => " Then another instance takes over.",
                };
                format!(
                    "An entry is removed {} after its last heartbeat.{takeover}",
                    DurationStyle::Exact.format(forget_after)
                )
            }
            LifecyclerKind::Ingester => {
                "An entry stays until its pod is back or the entry is forgotten.".to_owned()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::rings::facts::gather;
    use crate::doctor::rings::{Finding, RingAssumptions, diagnose};

    const NOW: i64 = 1_000_000;

    #[test]
    fn every_ring_kind_has_a_built_in_purpose() {
        let purposes: Vec<RingPurpose> = serde_json::from_str(RINGS_JSON).unwrap();
        let is_known =
            |name: &str| purposes.iter().any(|purpose| purpose.rings.iter().any(|ring| ring == name));
        let unknown =
            RingKind::ALL.into_iter().map(RingKind::name).chain(["unknown"]).find(|name| !is_known(name));
        assert_eq!(unknown, None);
    }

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
