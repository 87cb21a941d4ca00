//! Finds faults in a ring's entries: pods from another cluster, shared addresses, and problems with zones and
//! tokens.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::read_only;
use crate::base::time::WallTime;
use crate::doctor::rings::facts::view::ProcessView;
use crate::doctor::rings::problem::structure::StructureProblem as Problem;
use crate::doctor::rings::{Finding, Readiness, RingAssumptions};
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::{DisplayedState, InstanceDesc, InstanceState, Ring, push_quorum};
use crate::loki::tally;

/// A new ingester may need this long to resolve token conflicts with the others.
const TOKEN_SETTLE_SECS: i64 = 60;

/// Products that use the same ring code, as they appear in their instances' names.
const PRODUCTS: [&str; 6] = ["loki", "mimir", "tempo", "cortex", "pyroscope", "enterprise-logs"];

/// Reports a ring that is empty, or a response that has no timestamp and only old heartbeats. This finding
/// replaces all others about the ingester ring.
pub(crate) fn check_empty_or_stale_ring<'a>(
    views: &'a [ProcessView<'a>],
    assumptions: &RingAssumptions,
) -> Option<Problem<'a>> {
    let first_view = views.first()?;
    if views.iter().all(|view| view.page.desc.ingesters.is_empty()) {
        if views.iter().all(|view| view.process.readiness == Some(Readiness::Starting)) {
            return Some(Problem::EmptyWhileStarting(views.iter().map(|view| &*view.name).collect()));
        }
        return Some(Problem::Empty { name: &first_view.name, process: first_view.process });
    }
    let stale_age = |view: &ProcessView<'_>| {
        let heartbeats =
            view.page.desc.ingesters.values().map(|desc| WallTime::from_unix_secs(desc.timestamp));
        let age = view.now.since(heartbeats.max()?)?;
        (view.page.now.is_none() && age > assumptions.ring.heartbeat_timeout).then_some(age)
    };
    let age = views.iter().map(stale_age).collect::<Option<Vec<_>>>()?.into_iter().min()?;
    Some(Problem::StaleCopy { age, process: first_view.process })
}

/// The faults in the largest view of the ring: causes first, then informational findings.
pub(crate) fn find_faults(views: &[ProcessView<'_>], assumptions: &RingAssumptions) -> Vec<Finding> {
    let Some(view) = views.iter().max_by_key(|view| view.page.desc.ingesters.len()) else {
        return Vec::new();
    };
    let ring = Ring::new(&view.page.desc, assumptions.ring.clone());
    let mut problems = Vec::new();
    problems.extend(check_foreign_instances(view));
    problems.extend(check_shared_address(view, assumptions));
    problems.extend(check_missing_tokens(view).filter(|_| !view.page.lacks_tokens()));
    problems.extend(check_contested_tokens(view, &ring));
    if assumptions.ring.zone_awareness_enabled {
        problems.extend(check_zones(view, &ring));
    }
    problems.extend(check_uneven_ownership(view, &ring));
    problems.extend(read_only::check_read_only(view.page, Some(RingKind::Ingester), view.now));
    problems.into_iter().map(Finding::from).collect()
}

/// Reports instances that are named after a different product than the majority.
fn check_foreign_instances<'a>(view: &'a ProcessView<'a>) -> Option<Problem<'a>> {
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
    Some(Problem::Foreign { ids: foreign_ids, product, main_product, process: view.process })
}

/// Reports two entries with one address. The cause is a renamed pod, a reused address or a wrong setting.
fn check_shared_address<'a>(view: &'a ProcessView<'a>, assumptions: &RingAssumptions) -> Option<Problem<'a>> {
    /// A process may take this long to move to another address.
    const MAX_MOVE_SECS: u64 = 600;

    let entries_with_addr = view.page.desc.ingesters.iter().filter(|(_, desc)| !desc.addr.is_empty());
    let mut entries: Vec<_> = entries_with_addr.into_iter().collect();
    entries.sort_by_key(|(_, desc)| (&desc.addr, desc.timestamp));
    let pair = entries.windows(2).find(|pair| pair[0].1.addr == pair[1].1.addr)?;
    let ((old_id, old_entry), (new_id, new_entry)) = (pair[0], pair[1]);
    let (ids, address) = ([&**old_id, &**new_id], &*old_entry.addr);
    // An instance that took over the address registered after the old instance's last heartbeat.
    let are_both_alive = old_entry.timestamp > new_entry.registered_timestamp
        && new_entry.timestamp - old_entry.timestamp <= 2 * assumptions.heartbeat_period.as_secs() as i64;
    if are_both_alive {
        return Some(Problem::SharedAddress { ids, address });
    }
    let is_unhealthy = view.page.shown_state(old_id) == DisplayedState::Unhealthy;
    let age = view.heartbeat_age(old_id).and_then(|age| u64::try_from(age).ok());
    let silent_for = age.filter(|age| *age > MAX_MOVE_SECS).map(Duration::from_secs);
    Some(Problem::ReusedAddress { ids, address, silent_for, is_unhealthy })
}

fn check_missing_tokens<'a>(view: &'a ProcessView<'a>) -> Option<Problem<'a>> {
    let is_active_without_tokens = |(id, desc): &(&Arc<str>, &InstanceDesc)| {
        desc.tokens.is_empty()
            && desc.state == InstanceState::Active
            && view.page.shown_state(id) != DisplayedState::Unhealthy
    };
    let (id, _) = view.page.desc.ingesters.iter().find(is_active_without_tokens)?;
    Some(Problem::MissingTokens(id))
}

/// Reports tokens that several entries claim.
fn check_contested_tokens<'a>(view: &'a ProcessView<'a>, ring: &'a Ring) -> Option<Problem<'a>> {
    let entries = || view.page.desc.ingesters.iter();
    let claimed_count: usize = entries().map(|(_, desc)| desc.tokens.len()).sum();
    let contested_count = claimed_count - ring.topology().tokens().len();
    if contested_count == 0 {
        return None;
    }
    let owner_of = |token: u32| {
        ring.topology().tokens().binary_search(&token).map(|index| ring.topology().owners()[index])
    };
    let conflict = entries().find_map(|(id, desc)| {
        let owner_ids =
            desc.tokens.iter().filter_map(|token| owner_of(*token).ok()).map(|owner| ring.id(owner));
        owner_ids.into_iter().find(|owner_id| *owner_id != id).map(|owner_id| (id, desc, owner_id))
    });
    let (id, desc, owner_id) = conflict?;
    let is_new = |desc: &InstanceDesc| view.now.unix_secs() - desc.registered_timestamp < TOKEN_SETTLE_SECS;
    let is_settling = is_new(desc) || view.page.desc.ingesters.get(owner_id).is_some_and(is_new);
    Some(Problem::ContestedTokens {
        ids: [id, owner_id],
        count: contested_count,
        is_settling,
        process: view.process,
    })
}

/// Reports zones that are missing or differ in size. Only relevant with zone awareness.
fn check_zones<'a>(view: &'a ProcessView<'a>, ring: &'a Ring) -> Option<Problem<'a>> {
    let mut ids_by_zone = BTreeMap::<&str, Vec<&str>>::new();
    for (id, desc) in view.page.desc.ingesters.iter() {
        ids_by_zone.entry(&desc.zone).or_default().push(id);
    }
    let replication_factor = ring.config().replication_factor;
    if let Some(zoneless) = ids_by_zone.remove("") {
        return Some(Problem::Zoneless(zoneless));
    }
    let count = ids_by_zone.len();
    if count < replication_factor {
        let spare_zones = count.checked_sub(push_quorum(replication_factor));
        return Some(Problem::TooFewZones { count, replication_factor, spare_zones });
    }
    // With more zones than replicas, the load depends on the tokens alone.
    if count > replication_factor {
        return None;
    }
    let sizes = ids_by_zone.iter().map(|(zone, ids)| (ids.len(), *zone));
    let (smallest, largest) = (sizes.clone().min()?, sizes.max()?);
    (largest.0 * 2 > smallest.0 * 3).then_some(Problem::UnevenZones([smallest, largest]))
}

/// Reports an ingester that owns far more than its fair share of the ring.
fn check_uneven_ownership<'a>(view: &'a ProcessView<'a>, ring: &'a Ring) -> Option<Problem<'a>> {
    let instance_stats = tally::instance_stats(ring, view.now);
    let ownership_ratio = |stats: &tally::InstanceStats| stats.percent / stats.expected_percent;
    let candidates = instance_stats.iter().filter(|stats| stats.expected_percent > 0.0);
    let largest = candidates.max_by(|a, b| ownership_ratio(a).total_cmp(&ownership_ratio(b)))?;
    let (id, ratio) = (ring.id(largest.index), ownership_ratio(largest));
    (ratio > 1.5).then_some(Problem::UnevenOwnership { id, percent: largest.percent, ratio })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::rings::facts::{gather, view};
    use crate::doctor::rings::{Verdict, diagnose};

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
        let findings = find_faults(&view::collect_views(&processes), assumptions);
        findings.into_iter().map(|finding| (finding.verdict, finding.kind().key(), finding.about)).collect()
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
}
