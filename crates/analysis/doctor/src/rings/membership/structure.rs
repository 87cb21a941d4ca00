//! Checks a ring's entries for pods from another cluster, shared addresses, and trouble with zones and tokens.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ringside_cluster::command::Action;
use ringside_cluster::endpoints::ring::RingPage;
use ringside_engine::base::sort;
use ringside_engine::base::text::{
    capitalize, format_short_percent, is_or_are, plural, plural_without_separators,
};
use ringside_engine::base::time::{WallTime, format_age, format_heartbeat_age};
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::{
    DisplayedState, InstanceDesc, InstanceState, Ring, RingConfig, push_quorum,
};
use ringside_engine::loki::tally;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Stage, Verdict};

use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::view::ProcessView;
use crate::rings::pods::next_step::progress_step;
use crate::rings::wording::{agree, fetch_command, format_names};
use crate::rings::{Readiness, RingAssumptions};

/// A new ingester may need this long to resolve token conflicts with the others.
const TOKEN_SETTLE_SECS: i64 = 60;

/// Products that use the same ring code, as they appear in their instances' names.
const PRODUCTS: [&str; 6] = ["loki", "mimir", "tempo", "cortex", "pyroscope", "enterprise-logs"];

/// The ring is empty, or the response has no time, and all heartbeats may be old. Nothing else can be said then.
pub(crate) fn empty_or_stale_ring<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let views = &evidence.views;
    let ProcessView { name, process, page, .. } = views.first()?;
    if views.iter().all(|view| view.page.desc.ingesters.is_empty()) {
        if views.iter().all(|view| view.process.readiness == Some(Readiness::Starting)) {
            let diagnostic = Diagnostic::new(Kind::NoneReady, Verdict::Wait, progress_step(name));
            return Some(diagnostic.describe(|text| {
                let names = format_names(views.iter().map(|view| &view.name));
                let are = is_or_are(views.len());
                text.state(format!("{names} {are} starting, and no ingester is in the ring yet."));
                text.explain(
                    "An ingester replays its write-ahead log before it registers, which can take minutes. \
                     Until then, pushes and queries fail.",
                );
            }));
        }
        if let Some(diagnostic) = drained_ring(evidence) {
            return Some(diagnostic);
        }
        let step = DiagnosticStep::new(
            "See whether it has found the others",
            fetch_command(Some(process), Action::Memberlist),
        );
        return Some(Diagnostic::new(Kind::EmptyRing, Verdict::Act, step).describe(move |text| {
            text.state(format!("{name} sees an empty ring, so pushes and queries through it fail."));
            text.explain(
                "Either no ingester has registered yet, for example because all are replaying their \
                 write-ahead log, or this process hasn’t heard of them.",
            );
        }));
    }
    let step = DiagnosticStep::new(
        "Get the ring together with its time",
        fetch_command(Some(process), Action::Ring),
    );
    let shows_no_fault = |view: &ProcessView<'_>| {
        let entries = &view.page.desc.ingesters;
        let max_age = 2 * evidence.assumptions.heartbeat_period.as_secs() as i64;
        let is_on_time = |id: &str| view.heartbeat_age(id).is_some_and(|age| age <= max_age);
        entries.keys().eq(page.desc.ingesters.keys())
            && entries.iter().all(|(id, desc)| {
                desc.state == InstanceState::Active && is_on_time(id) && !view.marks_unhealthy(id)
            })
    };
    let has_other_fault =
        evidence.has_too_few_ingesters() || evidence.processes.iter().any(|it| it.is_unresponsive());
    if !has_other_fault && views.iter().all(|view| view.is_undated() && shows_no_fault(view)) {
        return Some(Diagnostic::new(Kind::StaleCopy, Verdict::CantTell, step).describe(|text| {
            text.state("Every ingester is ACTIVE, but the page doesn’t say when it was saved.");
            text.explain("Without that time, a ring looks the same if all its ingesters have stopped.");
        }));
    }
    let stale_age = |view: &ProcessView<'_>| {
        let newest = view.page.desc.ingesters.values().map(|desc| desc.timestamp).max()?;
        let age = view.now.since(WallTime::from_unix_secs(newest))?;
        (view.page.now.is_none() && age > evidence.assumptions.ring.heartbeat_timeout).then_some(age)
    };
    let age = views.iter().map(stale_age).collect::<Option<Vec<_>>>()?.into_iter().min()?;
    Some(Diagnostic::new(Kind::StaleCopy, Verdict::CantTell, step).describe(move |text| {
        text.state(format!(
            "The last heartbeat was {} ago: all ingesters are down, or this page is that old.",
            format_heartbeat_age(age)
        ));
        text.explain(
            "The page doesn’t have its own time, so its heartbeats are compared with when it was fetched.",
        );
        text.warn("Leave all entries in the ring.");
    }))
}

/// The ring is empty because its ingesters were shut down, and no client is seen to push.
fn drained_ring<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let stopped = evidence.processes.iter().filter(|process| process.readiness == Some(Readiness::Stopping));
    let names: Vec<_> = stopped.map(|process| &process.name).collect();
    if names.is_empty()
        || evidence.census.counted_traffic().is_none()
        || evidence.log_failures.requests.pushes
    {
        return None;
    }
    let step = DiagnosticStep::in_words(
        "If you drained the ingesters for a change, go on with its steps, and keep their waits. \
         Otherwise see in their logs why they stopped",
    );
    Some(Diagnostic::new(Kind::EmptyRing, Verdict::CantTell, step).about(&names).describe(|text| {
        text.state(format!("The ring is empty, because {} left it.", format_names(names)));
        text.state("Until an ingester joins, pushes and queries fail.");
        text.explain(
            "After /ingester/shutdown with terminate=false, a process keeps running outside the ring.",
        );
    }))
}

/// The faults in the largest view of the ring.
pub(crate) fn find_faults<'a>(
    views: &'a [ProcessView<'a>],
    assumptions: &RingAssumptions,
) -> Vec<Diagnostic<'a>> {
    let Some(view) = views.iter().max_by_key(|view| view.page.desc.ingesters.len()) else {
        return Vec::new();
    };
    let ring = Ring::new(&view.page.desc, assumptions.ring.clone());
    let found = [
        check_foreign_instances(view),
        check_shared_address(view, assumptions),
        check_missing_tokens(view),
        check_contested_tokens(view, &ring),
        check_zones(view, &assumptions.ring),
        check_uneven_ownership(view, &ring),
        check_read_only(view.page, Some(RingKind::Ingester), view.now),
    ];
    found.into_iter().flatten().collect()
}

/// Something that is good to know, and needs no step.
fn note<'a>(kind: Kind) -> Diagnostic<'a> {
    Diagnostic::new(kind, Verdict::Healthy, DiagnosticStep::default())
}

/// Reports instances that are named after a different product than the majority.
fn check_foreign_instances<'a>(view: &'a ProcessView<'a>) -> Option<Diagnostic<'a>> {
    let ids = || view.page.desc.ingesters.keys();
    let product_of =
        |id: &str| PRODUCTS.into_iter().find(|candidate| id.to_ascii_lowercase().contains(candidate));
    let instance_count = |wanted: &str| ids().filter(|id| product_of(id) == Some(wanted)).count();
    let main_product = PRODUCTS
        .into_iter()
        .rev()
        .max_by_key(|product| instance_count(product))
        .filter(|product| instance_count(product) > 0)?;
    let foreign_ids = ids().filter(|id| product_of(id).is_some_and(|other| other != main_product));
    let foreign_ids: Vec<_> = foreign_ids.map(|id| &**id).collect();
    let product = product_of(foreign_ids.first()?)?;
    let command = fetch_command(Some(view.process), Action::MemberNames);
    let step = DiagnosticStep::new("See which processes are in memberlist", command);
    let diagnostic = Diagnostic::new(Kind::ForeignInstances, Verdict::Act, step).about(&foreign_ids);
    Some(diagnostic.describe(move |text| {
        let [product, main_product] = [product, main_product].map(capitalize);
        let ids = format_names(&foreign_ids);
        text.state(match foreign_ids.len() {
            1 => format!("{ids} is in {main_product}’s ring but has the name of a {product} pod."),
            _ => format!("{ids} are in {main_product}’s ring but have the names of {product} pods."),
        });
        text.explain(
            "2 clusters have merged through gossip: a pod of one got an address that the other still knew, \
             and neither has a memberlist.cluster_label. Pushes to streams with copies on the foreign pods \
             fail.",
        );
    }))
}

/// Reports two entries with one address. The cause is a renamed pod, a reused address or a wrong setting.
fn check_shared_address<'a>(
    view: &'a ProcessView<'a>,
    assumptions: &RingAssumptions,
) -> Option<Diagnostic<'a>> {
    /// A process may take this long to move to another address.
    const MAX_MOVE_SECS: u64 = 600;

    let mut entries: Vec<_> = view.page.desc.ingesters.iter().filter(|(_, it)| !it.addr.is_empty()).collect();
    sort::by_key(&mut entries, |(_, desc)| (&desc.addr, desc.timestamp));
    let pair = entries.windows(2).find(|pair| pair[0].1.addr == pair[1].1.addr)?;
    let ((old_id, old_entry), (new_id, new_entry)) = (pair[0], pair[1]);
    let (ids, address) = ([&**old_id, &**new_id], &*old_entry.addr);
    // An instance that took over the address registered after the old instance's last heartbeat.
    let are_both_alive = old_entry.timestamp > new_entry.registered_timestamp
        && new_entry.timestamp - old_entry.timestamp <= 2 * assumptions.heartbeat_period.as_secs() as i64;
    let verdict = if are_both_alive {
        Verdict::Act
    } else if view.page.shown_state(old_id) == DisplayedState::Unhealthy {
        // A leftover entry only costs one replica, so fixing it can wait until working hours.
        Verdict::NoSpare
    } else {
        Verdict::Wait
    };
    let step = DiagnosticStep::new("List the pods with their addresses", Action::ListPods);
    Some(Diagnostic::new(Kind::SharedAddress, verdict, step).about(ids).describe(move |text| {
        if are_both_alive {
            text.state(format!("{old_id} and {new_id} have the same address, {address}."));
            text.explain(
                "Both send heartbeats, so requests for one reach the other. Give each its own address.",
            );
            return;
        }
        text.state(format!("{new_id} now has the old address of {old_id}, {address}."));
        text.explain(match view.heartbeat_age(old_id).and_then(|age| u64::try_from(age).ok()) {
            Some(age) if age > MAX_MOVE_SECS => format!(
                "{old_id} has been silent for {}, so its entry is probably a leftover: its pod came back as \
                 {new_id}.",
                format_age(Duration::from_secs(age))
            ),
            _ => format!(
                "Either {old_id} is moving to another address and will correct its entry, or its pod came \
                 back as {new_id} and the old entry stays."
            ),
        });
        text.explain("Forget the old entry only if you know that its process is gone for good.");
    }))
}

fn check_missing_tokens<'a>(view: &'a ProcessView<'a>) -> Option<Diagnostic<'a>> {
    if view.page.lacks_tokens() {
        return None;
    }
    let mut without_tokens = view.page.desc.ingesters.iter().filter(|(_, desc)| desc.tokens.is_empty());
    let (id, _) = without_tokens.find(|(id, _)| view.page.shown_state(id) == DisplayedState::ACTIVE)?;
    let step = DiagnosticStep::new("See what happened to its tokens", Action::TokenLines.on(id));
    Some(Diagnostic::new(Kind::MissingTokens, Verdict::NoSpare, step).about([id]).describe(move |text| {
        text.state(format!("{id} is ACTIVE but has no tokens."));
        text.explain(
            "It gets no streams, so the other ingesters have more to do. Queries ask it like any other. \
             That happens if it starts with a copy of another ingester’s token file.",
        );
    }))
}

/// Reports tokens that several entries claim.
fn check_contested_tokens<'a>(view: &'a ProcessView<'a>, ring: &Ring) -> Option<Diagnostic<'a>> {
    let entries = || view.page.desc.ingesters.iter();
    let claimed_count: usize = entries().map(|(_, desc)| desc.tokens.len()).sum();
    let contested_count = claimed_count - ring.topology().tokens().len();
    let (id, desc, owner_id) = entries().find_map(|(id, desc)| {
        let indexes =
            desc.tokens.iter().filter_map(|token| ring.topology().tokens().binary_search(token).ok());
        let mut owner_ids = indexes.map(|index| ring.id(ring.topology().owners()[index]));
        Some((id, desc, owner_ids.find(|owner_id| *owner_id != id)?))
    })?;
    let is_new = |desc: &InstanceDesc| view.now.unix_secs() - desc.registered_timestamp < TOKEN_SETTLE_SECS;
    let is_settling = is_new(desc) || view.entry(owner_id).is_some_and(is_new);
    let verdict = if is_settling { Verdict::Wait } else { Verdict::Harmless };
    let owner = Arc::clone(owner_id);
    let step = DiagnosticStep::new("Look again in a minute", fetch_command(Some(view.process), Action::Ring));
    Some(Diagnostic::new(Kind::ContestedTokens, verdict, step).about([id, owner_id]).describe(move |text| {
        text.state(format!("{id} and {owner} claim the same {}.", agree(contested_count, "token", "tokens")));
        text.explain(format!(
            "{} {} claimed twice. Processes may disagree on the owner until the ring changes again. That’s \
             normal for seconds after 2 ingesters start at once. If it stays, they started with copies of \
             one token file.",
            plural(contested_count as u64, "token"),
            is_or_are(contested_count)
        ));
    }))
}

/// Reports zones that are missing or differ in size.
fn check_zones<'a>(view: &'a ProcessView<'a>, config: &RingConfig) -> Option<Diagnostic<'a>> {
    let replication_factor = config.zone_awareness_enabled.then_some(config.replication_factor)?;
    let mut ids_by_zone = BTreeMap::<&str, Vec<&str>>::new();
    for (id, desc) in view.page.desc.ingesters.iter() {
        ids_by_zone.entry(&desc.zone).or_default().push(id);
    }
    // Each process only knows its own zone.
    let step = DiagnosticStep::new("See which zone each ingester has been given", Action::AllZones);
    if let Some(ids) = ids_by_zone.remove("") {
        return Some(Diagnostic::new(Kind::MissingZones, Verdict::Act, step).about(&ids).describe(|text| {
            let verb = agree(ids.len(), "has", "have");
            text.state(format!("Zone awareness is on, but {} {verb} no zone.", format_names(ids)));
            text.explain(
                "For queries, all ingesters without a zone are one zone, and the first loss takes it out. \
                 All copies of a stream may be in one place.",
            );
        }));
    }
    let count = ids_by_zone.len();
    if count < replication_factor {
        let (verdict, stage, outcome) = match count.checked_sub(push_quorum(replication_factor)) {
            None => (Verdict::Act, Stage::Entries, "fail"),
            Some(0) => (Verdict::NoSpare, Stage::Entries, "work, but one more loss breaks them"),
            Some(_) => (Verdict::Healthy, Stage::Note, "work, but survive fewer losses"),
        };
        let mut diagnostic = Diagnostic::new(Kind::MissingZones, verdict, step);
        diagnostic.stage = stage;
        return Some(diagnostic.describe(move |text| {
            let (verb, zones) = (is_or_are(count), plural_without_separators(count, "zone"));
            text.state(format!(
                "There {verb} only {zones} for replication factor {replication_factor}: pushes {outcome}."
            ));
            text.explain(
                "With zone awareness, a stream gets only 1 copy in each zone, so it has fewer copies than \
                 configured. Either a whole zone is down, or there should be more zones.",
            );
        }));
    }
    let sizes = ids_by_zone.iter().map(|(zone, ids)| (ids.len(), *zone));
    let ((fewest, smallest), (most, largest)) = (sizes.clone().min()?, sizes.max()?);
    let ratio = most as f64 / fewest as f64;
    // With more zones than replicas, the load depends on the tokens alone.
    (count == replication_factor && ratio > 1.5).then_some(note(Kind::UnevenZones).describe(move |text| {
        let fewest = plural_without_separators(fewest, "ingester");
        text.state(format!("{smallest} has {fewest}, {largest} has {most}."));
        text.explain(format!(
            "Every zone holds a copy of all streams, so an ingester in {smallest} has {ratio:.1} times as \
             much to do."
        ));
    }))
}

/// Reports an ingester that owns far more than its fair share of the ring.
fn check_uneven_ownership<'a>(view: &'a ProcessView<'a>, ring: &Ring) -> Option<Diagnostic<'a>> {
    let instance_stats = tally::instance_stats(ring, view.now);
    let ownership_ratio = |stats: &tally::InstanceStats| stats.percent / stats.expected_percent;
    let candidates = instance_stats.iter().filter(|stats| stats.expected_percent > 0.0);
    let largest = candidates.max_by(|a, b| ownership_ratio(a).total_cmp(&ownership_ratio(b)))?;
    let id = Arc::clone(ring.id(largest.index));
    let (percent, ratio) = (largest.percent, ownership_ratio(largest));
    (ratio > 1.5).then_some(note(Kind::UnevenOwnership).about([&id]).describe(move |text| {
        let share = format_short_percent(percent);
        text.state(format!("{id} owns {share} of the ring, {ratio:.1} times its fair share."));
        text.explain(
            "Tokens are random, and with few of them the shares differ more. The load depends more on how \
             big the streams are.",
        );
    }))
}

pub(crate) fn check_read_only(
    page: &RingPage,
    ring: Option<RingKind>,
    now: WallTime,
) -> Option<Diagnostic<'_>> {
    let read_only: Vec<_> = page.desc.ingesters.iter().filter(|(_, desc)| desc.read_only).collect();
    let since = read_only.iter().map(|(_, desc)| desc.read_only_updated_timestamp).min()?;
    Some(note(Kind::ReadOnly).since((since > 0).then_some(since)).describe(move |text| {
        let names = format_names(read_only.iter().map(|(id, _)| id));
        text.state(match text.since.and_then(|since| now.since(since)) {
            Some(age) if read_only.len() == 1 => {
                format!("{names} has been read-only for {}.", format_age(age))
            }
            _ => format!("{names} {} read-only.", is_or_are(read_only.len())),
        });
        text.explain(if ring == Some(RingKind::Ingester) {
            "For ingesters that changes nothing. A read-only instance gets no new tenants where each tenant \
             uses only some instances, but Loki’s tenants use all ingesters."
        } else {
            "Where each tenant uses only some instances, no tenant uses a read-only one. Loki itself never \
             sets this flag."
        });
    }))
}

#[cfg(test)]
mod tests {
    use ringside_cluster::command::Environment;
    use ringside_cluster::endpoints::ring;

    use super::*;
    use crate::rings::facts::{gather, view};
    use crate::rings::tests::diagnose;

    const NOW: i64 = 1_000_000;

    /// A ring entry: name, address, zone, heartbeat age in seconds, and tokens.
    type Row = (&'static str, &'static str, &'static str, i64, &'static [u32]);

    fn ring_json(rows: &[Row]) -> String {
        let shard = |(id, address, zone, age, tokens): &Row| {
            let state = if *age > 60 { "UNHEALTHY" } else { "ACTIVE" };
            let heartbeat = NOW - age;
            format!(
                r#"{{"id":"{id}","state":"{state}","address":"{address}","zone":"{zone}","timestamp":{heartbeat},"registered_timestamp":5,"tokens":{tokens:?}}}"#
            )
        };
        let shards = rows.iter().map(shard).collect::<Vec<_>>().join(",");
        format!(r#"{{"shards":[{shards}],"now":{NOW}}}"#)
    }

    fn faults_in(rows: &[Row], assumptions: &RingAssumptions) -> Vec<(Verdict, &'static str, Vec<String>)> {
        let mut processes = Vec::new();
        assert!(gather::add_pages(&mut processes, "loki-0", &ring_json(rows)));
        let views = view::collect_views(&processes, Duration::from_secs(60));
        let findings = find_faults(&views, assumptions);
        findings.into_iter().map(|finding| (finding.verdict, finding.kind.key(), finding.subjects)).collect()
    }

    const HEALTHY_ROWS: [Row; 3] = [
        ("loki-0", "a:1", "", 1, &[1_000_000_000, 2_500_000_000]),
        ("loki-1", "b:1", "", 2, &[1_500_000_000, 3_000_000_000]),
        ("loki-2", "c:1", "", 3, &[500_000_000, 2_000_000_000, 4_000_000_000]),
    ];

    fn expected_fault(
        verdict: Verdict,
        key: &'static str,
        instance_ids: &[&str],
    ) -> (Verdict, &'static str, Vec<String>) {
        (verdict, key, instance_ids.iter().map(|id| (*id).to_owned()).collect())
    }

    /// `HEALTHY_ROWS` with the last row replaced.
    fn with_last_row(last: Row) -> [Row; 3] {
        [HEALTHY_ROWS[0], HEALTHY_ROWS[1], last]
    }

    #[test]
    fn healthy_ring_has_no_faults() {
        assert_eq!(faults_in(&HEALTHY_ROWS, &RingAssumptions::default()), []);
    }

    #[test]
    fn a_pod_of_another_product_is_reported_as_foreign() {
        let findings = faults_in(
            &with_last_row(("mimir-ingester-0", "c:1", "", 1, &[7, 2_000_000_000])),
            &RingAssumptions::default(),
        );
        assert_eq!(findings[0], expected_fault(Verdict::Act, "foreign", &["mimir-ingester-0"]));
    }

    #[test]
    fn shared_address_is_a_takeover_or_a_misconfiguration() {
        let first_fault = |age| {
            faults_in(
                &with_last_row(("loki-2", "a:1", "", age, &[7, 2_000_000_000])),
                &RingAssumptions::default(),
            )[0]
            .clone()
        };
        assert_eq!(first_fault(1), expected_fault(Verdict::Act, "shared-address", &["loki-0", "loki-2"]));
        assert_eq!(first_fault(50), expected_fault(Verdict::Wait, "shared-address", &["loki-2", "loki-0"]));
        assert_eq!(first_fault(90).0, Verdict::NoSpare, "an old entry can wait");
    }

    #[test]
    fn missing_and_contested_tokens_are_reported() {
        let tokenless = faults_in(&with_last_row(("loki-2", "c:1", "", 1, &[])), &RingAssumptions::default());
        assert_eq!(tokenless[0], expected_fault(Verdict::NoSpare, "without-tokens", &["loki-2"]));
        let contested = faults_in(
            &with_last_row(("loki-2", "c:1", "", 1, &[1_500_000_000, 7])),
            &RingAssumptions::default(),
        );
        assert_eq!(
            contested[0],
            expected_fault(Verdict::Harmless, "contested-tokens", &["loki-2", "loki-1"])
        );
    }

    #[test]
    fn zones_only_matter_with_zone_awareness() {
        let zoned = [
            ("loki-0", "a:1", "x", 1, HEALTHY_ROWS[0].4),
            ("loki-1", "b:1", "y", 1, HEALTHY_ROWS[1].4),
            HEALTHY_ROWS[2],
        ];
        let mut assumptions = RingAssumptions::default();
        assert_eq!(faults_in(&zoned, &assumptions), []);
        assumptions.ring.zone_awareness_enabled = true;
        assert_eq!(faults_in(&zoned, &assumptions)[0], expected_fault(Verdict::Act, "zones", &["loki-2"]));
        let two_zones = [zoned[0], zoned[1], ("loki-2", "c:1", "y", 1, HEALTHY_ROWS[2].4)];
        assert_eq!(faults_in(&two_zones, &assumptions)[0], expected_fault(Verdict::NoSpare, "zones", &[]));
        assumptions.ring.replication_factor = 5;
        let extra_rows: [Row; 2] =
            [("loki-2", "c:1", "z", 1, HEALTHY_ROWS[2].4), ("loki-3", "d:1", "w", 1, &[7, 3_500_000_000])];
        let rows = [zoned[0], zoned[1], extra_rows[0], extra_rows[1]];
        for (count, verdict) in [(2, Verdict::Act), (3, Verdict::NoSpare), (4, Verdict::Healthy)] {
            assert_eq!(
                faults_in(&rows[..count], &assumptions)[0],
                expected_fault(verdict, "zones", &[]),
                "{count} zones"
            );
        }
    }

    #[test]
    fn uneven_ownership_is_only_informational() {
        let findings = faults_in(
            &with_last_row(("loki-2", "c:1", "", 1, &[3_900_000_000, 999_000_000])),
            &RingAssumptions::default(),
        );
        assert_eq!(findings, [expected_fault(Verdict::Healthy, "uneven", &["loki-2"])]);
    }

    #[test]
    fn undated_ring_may_be_stale_and_empty_ring_needs_action() {
        let verdict_for = |page: &str| {
            let mut processes = Vec::new();
            gather::add_pages(&mut processes, "loki-0", page);
            if let Ok(pages) = &mut processes[0].answer {
                pages.at = Some(WallTime::from_unix_secs(NOW + 7_200));
            }
            let diagnosis = diagnose(&processes, &RingAssumptions::default());
            (diagnosis.verdict, diagnosis.findings[0].key)
        };
        let undated_ring = ring_json(&HEALTHY_ROWS).replace(&format!(",\"now\":{NOW}"), "");
        assert_eq!(verdict_for(&undated_ring), (Verdict::CantTell, "old-copy"));
        assert_eq!(verdict_for(&ring_json(&[])), (Verdict::Act, "empty-ring"));
    }

    #[test]
    fn read_only_instance_is_reported_with_its_age_and_effect() {
        let page = r#"{"shards":[{"id":"a","state":"ACTIVE","read_only":true,"read_only_updated_timestamp":1000},
            {"id":"b","state":"ACTIVE"}],"now":4600}"#;
        let page = ring::parse(page).unwrap();
        let finding_for = |kind| {
            check_read_only(&page, kind, WallTime::from_unix_secs(4_600))
                .map(|found| found.into_finding(&Environment::default()))
                .unwrap()
        };
        assert!(finding_for(None).what.starts_with("a ") && finding_for(None).what.contains("1h0m0s"));
        assert_ne!(finding_for(Some(RingKind::Ingester)).why, finding_for(None).why);
        let without_read_only = ring::parse(r#"{"shards":[{"id":"b","state":"ACTIVE"}]}"#).unwrap();
        assert_eq!(
            check_read_only(&without_read_only, None, WallTime::from_unix_secs(5))
                .map(|found| found.into_finding(&Environment::default())),
            None
        );
    }
}
