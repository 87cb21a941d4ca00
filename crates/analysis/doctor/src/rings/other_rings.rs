//! Checks the auxiliary rings, which hold no streams: those of compactors, query schedulers, index gateways,
//! rulers and others. Each has its own rules, and its own consequences when members are lost.

use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock};

use ringside_cluster::command::Action;
use ringside_cluster::ring_kind::OtherRing;
use ringside_engine::base::sort;
use ringside_engine::base::text::{format_short_percent, is_or_are, plural_without_separators};
use ringside_engine::base::time::{DurationStyle, WallTime, format_heartbeat_age};
use ringside_engine::dskit::lifecycle::{LifecyclerKind, RingKind};
use ringside_engine::dskit::ring::{DisplayedState, LookupBuffer, Operation, Ring, RingConfig, query_quorum};
use ringside_engine::loki::tally::RingStats;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Stage, Verdict};
use serde::Deserialize;

use super::ProcessEvidence;
use super::membership::structure::check_read_only;
use super::requests::partitions;
use crate::rings::RingAssumptions;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::view::instance_id_of;
use crate::rings::wording::{agree, all_instances_subject, format_names, staleness_caveat};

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
    LazyLock::new(|| serde_json::from_str(include_str!("rings.json")).expect("rings.json is valid"));

fn purpose_of(kind: Option<RingKind>) -> &'static RingPurpose {
    let name = kind.map_or("unknown", RingKind::name);
    let purpose = PURPOSES.iter().find(|purpose| purpose.rings.iter().any(|ring| ring == name));
    purpose.expect("rings.json has every ring")
}

/// One diagnostic for each ring: the most urgent, if several processes show it.
pub(super) fn check<'a>(evidence: &'a ClusterEvidence<'a>) -> Vec<Diagnostic<'a>> {
    let mut found = Vec::new();
    for process in evidence.processes {
        let Ok(pages) = &process.answer else { continue };
        for ring in &pages.others {
            let now = ring.page.evaluation_time(pages.at);
            // A process whose clock is ahead sees all others as UNHEALTHY in these rings as well.
            let now = WallTime::from_unix_secs(now.unix_secs() - evidence.skew_secs(process));
            let diagnostic = diagnose(evidence, process, ring, now);
            let Some(diagnostic) = as_far_as_used(evidence, ring, diagnostic) else { continue };
            found.push((kind_of(ring), diagnostic));
            found.extend(check_read_only(&ring.page, ring.kind, now).map(|it| (it.kind, it)));
        }
        found.extend(partitions::check(evidence, process).into_iter().map(|it| (it.kind, it)));
    }
    sort::by_key(&mut found, |(_, diagnostic)| diagnostic.verdict);
    let mut seen = BTreeSet::new();
    found.into_iter().filter_map(|(ring, diagnostic)| seen.insert(ring).then_some(diagnostic)).collect()
}

/// Beside the ingesters' ring, that of the index gateways only counts against queries that use it.
fn as_far_as_used<'a>(
    evidence: &ClusterEvidence<'_>,
    ring: &OtherRing,
    mut diagnostic: Diagnostic<'a>,
) -> Option<Diagnostic<'a>> {
    if ring.kind != Some(RingKind::IndexGateway) || evidence.views.is_empty() {
        return Some(diagnostic);
    }
    match evidence.background.is_gateway_ring_used {
        Some(true) => Some(diagnostic),
        None if !diagnostic.subjects.is_empty() => {
            diagnostic.verdict = diagnostic.verdict.at_most(Verdict::CantTell);
            Some(diagnostic.describe(|text| {
                text.state("Queriers only use this ring if their index_gateway.mode is ring.")
            }))
        }
        _ => None,
    }
}

fn kind_of(ring: &OtherRing) -> Kind {
    ring.kind.map_or(Kind::UnknownRing, Kind::AuxiliaryRing)
}

/// Diagnoses a ring as `process` shows it.
fn diagnose<'a>(
    evidence: &'a ClusterEvidence<'a>,
    process: &'a ProcessEvidence,
    other_ring: &'a OtherRing,
    now: WallTime,
) -> Diagnostic<'a> {
    let name = &process.name;
    let is_dated = other_ring.page.now.is_some() || process.pages().is_some_and(|pages| pages.at.is_some());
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
    let (active, inactive): (Vec<_>, Vec<_>) =
        stats.instances.iter().partition(|stats| stats.shown_state == DisplayedState::ACTIVE);
    let are_unhealthy = inactive.iter().all(|stats| stats.shown_state == DisplayedState::Unhealthy);
    let inactive: Vec<_> = inactive.iter().map(|stats| Arc::clone(ring.id(stats.index))).collect();
    let count = active.len();
    let max_age = active.iter().filter_map(|stats| stats.heartbeat_age).max().unwrap_or_default();
    let entries = other_ring.page.desc.ingesters.iter().map(|(id, desc)| (id, &*desc.addr));
    let responding = evidence.processes.iter().filter(|process| process.pages().is_some());
    let responding: BTreeSet<_> = responding.filter_map(|it| instance_id_of(it, entries.clone())).collect();
    let impairment = other_ring.kind.and_then(|kind| find_impairment(kind, &ring, &stats, now, assumptions));

    let RingPurpose { one, many, loss, spared, empty, .. } = purpose_of(other_ring.kind);
    let (kind, verdict) = match (count, inactive.len(), &impairment) {
        (0, 0, _) if empty.is_some() => (Kind::UnusedRing, Verdict::Harmless),
        (0, ..) => (kind_of(other_ring), Verdict::Act),
        (.., Some(impairment)) => (kind_of(other_ring), impairment.verdict()),
        (_, 1.., None) => (kind_of(other_ring), Verdict::Harmless),
        _ if responding.len() == count => (kind_of(other_ring), Verdict::Healthy),
        _ => (Kind::Unverified, Verdict::CantTell),
    };
    let step = inactive.first().map_or_else(DiagnosticStep::default, |id| {
        DiagnosticStep::new(format!("See why {id} isn’t coming back"), Action::Describe.on(id))
    });
    let mut diagnostic = Diagnostic::new(kind, verdict, step).about(&inactive);
    let do_requests_fail = evidence.log_failures.do_requests_fail();
    if do_requests_fail {
        diagnostic.stage = Stage::Aside;
    }
    diagnostic.describe(move |text| {
        let state = if are_unhealthy { "UNHEALTHY" } else { "not ACTIVE" };
        let down = format!("{} {} {state}", format_names(&inactive), is_or_are(inactive.len()));
        let (all, are) = (all_instances_subject(count, one, many), is_or_are(count));
        match (count, inactive.len(), impairment) {
            (0, 0, _) if let Some(reason) = empty => {
                text.state(format!("No {one} is in the ring."));
                return text.explain(reason);
            }
            (0, 0, _) => {
                text.state(format!("No {one} is in the ring, according to {name}."));
                text.explain("None has registered, or this process hasn’t heard of any.");
            }
            (0, ..) => text.state(format!("{down}, so there is no healthy {one}.")),
            (_, down_count, Some(impairment)) => {
                if down_count > 0 {
                    text.state(format!("{down}."));
                }
                text.state(describe(&impairment, down_count));
            }
            (_, 1.., None) => {
                text.state(format!("{down}, but the other {} {are} enough.", agree(count, one, many)))
            }
            _ if kind == Kind::Unverified && !is_dated => {
                text.state(format!("{all} {are} ACTIVE, but the page doesn’t say when it was saved."));
            }
            _ if kind == Kind::Unverified => {
                let were = agree(count, "was", "were");
                text.state(format!(
                    "{all} {were} alive {} ago, according to {name}.",
                    format_heartbeat_age(max_age)
                ));
                text.explain(staleness_caveat(count, one));
            }
            _ => text.state(format!("{all} {are} ACTIVE.")),
        }
        text.explain(loss);
        // While requests fail, it is no comfort that something works.
        if !do_requests_fail {
            text.explain(spared);
        }
        if count == 0 || inactive.is_empty() {
            return;
        }
        let LifecyclerKind::Basic { forget_periods, .. } = preset.lifecycler else {
            return text.explain("An entry stays until its pod is back or the entry is forgotten.");
        };
        let delay = DurationStyle::Exact.format(assumptions.ring.heartbeat_timeout * forget_periods);
        text.explain(format!("An entry is removed {delay} after its last heartbeat."));
        // All distributors are active at once.
        if other_ring.kind != Some(RingKind::Distributor) {
            text.explain("Then another instance takes over.");
        }
    })
}

/// What fails, or would fail after one more loss.
enum Impairment {
    NoActiveCompactor,
    NoScheduler,
    OneScheduler,
    /// `remaining` of a tenant's gateways are left. `is_sharded` means that each tenant uses only some gateways.
    /// `is_certain` is false if only the assumed replication factor makes them too few.
    IndexGateways {
        replication_factor: usize,
        needed: usize,
        remaining: usize,
        is_sharded: bool,
        is_certain: bool,
    },
    /// The percentage of rule groups that aren't evaluated.
    RuleGroups(f64),
    /// The percentage of streams without patterns.
    Patterns(f64),
}

impl Impairment {
    const fn verdict(&self) -> Verdict {
        match *self {
            Self::NoActiveCompactor | Self::RuleGroups(_) => Verdict::Wait,
            Self::OneScheduler => Verdict::NoSpare,
            Self::IndexGateways { needed, remaining, .. } if remaining >= needed => Verdict::NoSpare,
            Self::IndexGateways { is_certain: false, .. } => Verdict::CantTell,
            Self::NoScheduler | Self::IndexGateways { .. } | Self::Patterns(_) => Verdict::Act,
        }
    }
}

fn find_impairment(
    kind: RingKind,
    ring: &Ring,
    stats: &RingStats,
    now: WallTime,
    assumptions: &RingAssumptions,
) -> Option<Impairment> {
    let down_count = stats.instances.iter().filter(|it| it.shown_state != DisplayedState::ACTIVE).count();
    let health = ring.health_at(now);
    let mut buffer = LookupBuffer::default();
    // The owner of key 0 is the elected instance.
    let elected = ring.get(0, Operation::WRITE, health, &mut buffer).map(|set| set.instances.len());
    let failing_percent = stats.writes.failing_percent();
    match kind {
        RingKind::Compactor => elected.is_err().then_some(Impairment::NoActiveCompactor),
        RingKind::Scheduler => match elected {
            Err(_) => Some(Impairment::NoScheduler),
            Ok(1) if down_count > 0 => Some(Impairment::OneScheduler),
            Ok(_) => None,
        },
        RingKind::IndexGateway => {
            // Each tenant gets a subring with as many gateways as the replication factor, and its queries
            // go there.
            let replication_factor = ring.config().replication_factor;
            let subring_size = stats.instances.len().min(replication_factor);
            let (remaining, needed) =
                (subring_size.saturating_sub(down_count), query_quorum(subring_size, replication_factor));
            let is_sharded = stats.instances.len() > subring_size;
            let is_certain = is_sharded || assumptions.is_factor_known || down_count > 0;
            (remaining < needed || remaining == needed && replication_factor > 1).then_some(
                Impairment::IndexGateways { replication_factor, needed, remaining, is_sharded, is_certain },
            )
        }
        RingKind::Ruler if failing_percent > 0.0 => Some(Impairment::RuleGroups(failing_percent)),
        RingKind::PatternIngester if failing_percent > 0.0 => Some(Impairment::Patterns(failing_percent)),
        _ => None,
    }
}

fn describe(impairment: &Impairment, down_count: usize) -> String {
    match *impairment {
        Impairment::NoActiveCompactor => {
            let subject = if down_count > 1 { "One of them" } else { "It" };
            format!("{subject} was the active compactor, and no other one has taken over yet.")
        }
        Impairment::NoScheduler => "That includes both query schedulers in use, so queries fail.".to_owned(),
        Impairment::OneScheduler => "Only 1 of the 2 query schedulers in use is left.".to_owned(),
        Impairment::IndexGateways { replication_factor, needed, remaining, is_sharded, is_certain } => {
            let requirement = format!(
                "With replication_factor {replication_factor}, a tenant needs {}",
                plural_without_separators(needed, "index gateway")
            );
            let too_few = format!("{requirement}, but there {} only {remaining}", is_or_are(remaining));
            let scope = if is_sharded { " for some tenants" } else { "" };
            match (remaining >= needed, is_sharded) {
                (true, _) => format!("{requirement}. One more loss breaks queries for stored logs{scope}."),
                (_, true) if replication_factor == 1 => {
                    "Each tenant has only 1 index gateway. For some tenants it’s down, so their queries for \
                     stored logs fail."
                        .to_owned()
                }
                (_, true) => {
                    format!("{requirement}. Some tenants have fewer, so their queries for stored logs fail.")
                }
                _ if is_certain => format!("{too_few}, so queries for stored logs fail."),
                _ => format!("{too_few}."),
            }
        }
        Impairment::RuleGroups(percent) => {
            format!("{} of the rule groups aren’t evaluated.", format_short_percent(percent))
        }
        Impairment::Patterns(percent) => {
            format!("Patterns are missing for {} of the streams.", format_short_percent(percent))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rings::Finding;
    use crate::rings::facts::gather;
    use crate::rings::tests::diagnose;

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

    #[test]
    fn every_ring_kind_has_a_built_in_purpose() {
        let purposes: Vec<RingPurpose> = serde_json::from_str(include_str!("rings.json")).unwrap();
        let is_known =
            |name: &str| purposes.iter().any(|purpose| purpose.rings.iter().any(|ring| ring == name));
        let unknown =
            RingKind::ALL.into_iter().map(RingKind::name).chain(["unknown"]).find(|name| !is_known(name));
        assert_eq!(unknown, None);
    }
}
