//! Faults of a ring's own entries: pods of another cluster, shared addresses, zones, tokens.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::read_only;
use crate::base::text::{are, capital, plain_plural, plural, short_percent};
use crate::base::time::{WallTime, age_text};
use crate::doctor::rings::facts::view::View;
use crate::doctor::rings::pods::next_step::progress;
use crate::doctor::rings::wording::{ask, get, names_of, of_all_pods, plain};
use crate::doctor::rings::{Assumed, Finding, First, Readiness, Verdict};
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::{InstanceDesc, InstanceState, Ring, ShownState, push_quorum};
use crate::loki::tally;

/// Seconds within which a new ingester may still be settling its tokens with the others.
const SETTLING: i64 = 60;

/// Products that use the same ring code, by a part of their instances' names.
const PRODUCTS: [&str; 6] = ["loki", "mimir", "tempo", "cortex", "pyroscope", "enterprise-logs"];

/// What there is to say instead of any verdict: the ring is empty, or it isn't known when the page was taken.
pub(crate) fn instead(views: &[View<'_>], assumed: &Assumed) -> Option<Finding> {
    let first = views.first()?;
    if views.iter().all(|view| view.page.desc.ingesters.is_empty()) {
        let name = &first.name;
        if views.iter().all(|view| view.witness.readiness == Some(Readiness::Starting)) {
            let names = names_of(views.iter().map(|view| &view.name));
            return Some(Finding::new(
                "nobody-ready",
                Verdict::Wait,
                format!("{names} {} starting, and no ingester is in the ring yet.", are(views.len())),
                "An ingester replays its write-ahead log before it registers, which can take minutes. Until then, pushes and queries \
                 fail.",
                progress(name),
            ));
        }
        return Some(Finding::new(
            "empty-ring",
            Verdict::Act,
            format!("{name} sees an empty ring, so pushes and queries through it fail."),
            "Either no ingester has registered yet, for example because all are replaying their write-ahead log, or this process \
             hasn\u{2019}t heard of them.",
            First::look("See whether it has found the others", get(Some(first.witness), "memberlist", "")),
        ));
    }
    let newest = |view: &View<'_>| {
        let beats = view.page.desc.ingesters.values().map(|desc| WallTime::from_unix_secs(desc.timestamp));
        let age = view.now.since(beats.max()?)?;
        (view.page.now.is_none() && age > assumed.ring.heartbeat_timeout).then_some(age)
    };
    let age = age_text(views.iter().map(newest).collect::<Option<Vec<_>>>()?.into_iter().min()?);
    let old = Finding::new(
        "old-copy",
        Verdict::CantTell,
        format!("The last heartbeat was {age} ago: all ingesters are down, or this page is that old."),
        "The page doesn\u{2019}t have its own time, so its heartbeats are compared with this machine\u{2019}s clock.",
        First::look("Get the ring together with its time", ask(Some(first.witness))),
    );
    Some(old.warn("Leave all entries in the ring."))
}

/// Faults of the ring that most of the witnesses' copies have: causes first, then what is only good to know.
pub(crate) fn faults(views: &[View<'_>], assumed: &Assumed) -> Vec<Finding> {
    let Some(view) = views.iter().max_by_key(|view| view.page.desc.ingesters.len()) else {
        return Vec::new();
    };
    let ring = Ring::new(&view.page.desc, assumed.ring.clone());
    let mut findings = Vec::new();
    findings.extend(foreign(view));
    findings.extend(shared_address(view, assumed));
    findings.extend(without_tokens(view));
    findings.extend(contested_tokens(view, &ring));
    if assumed.ring.zone_awareness_enabled {
        findings.extend(zones(view, &ring));
    }
    findings.extend(uneven(view, &ring));
    findings.extend(read_only::find(view.page, Some(RingKind::Ingester), view.now));
    findings
}

/// Instances that are named after another product than most.
fn foreign(view: &View<'_>) -> Option<Finding> {
    let ids = || view.page.desc.ingesters.keys();
    let product = |id: &str| PRODUCTS.into_iter().find(|product| id.to_ascii_lowercase().contains(product));
    let count = |wanted: &str| ids().filter(|id| product(id) == Some(wanted)).count();
    let home =
        PRODUCTS.into_iter().rev().max_by_key(|product| count(product)).filter(|home| count(home) > 0)?;
    let strangers = ids().filter(|id| product(id).is_some_and(|other| other != home));
    let strangers = Vec::from_iter(strangers.map(|id| &**id));
    let of = product(strangers.first()?)?;
    let (of, home) = (capital(of), capital(home));
    let are_named = match strangers.len() {
        1 => format!("is in {home}\u{2019}s ring but has the name of a {of} pod"),
        _ => format!("are in {home}\u{2019}s ring but have the names of {of} pods"),
    };
    let finding = Finding::new(
        "foreign",
        Verdict::Act,
        format!("{} {are_named}.", names_of(&strangers)),
        "2 clusters have merged through gossip: a pod of one got an address that the other still knew, and neither has a \
         memberlist.cluster_label. Pushes to streams with copies on the foreign pods fail.",
        First::look(
            "See which processes are in memberlist",
            format!(
                "{} | jq -r '.SortedMembers[] | .Name, .Addr'",
                get(Some(view.witness), "memberlist", "-H 'Accept: application/json' ")
            ),
        ),
    );
    Some(finding.about(strangers))
}

/// Two entries with one address: a pod with a new name, an address that went to another pod, or a wrong setting.
fn shared_address(view: &View<'_>, assumed: &Assumed) -> Option<Finding> {
    /// Seconds that a process may take to move to another address.
    const MOVES: u64 = 600;

    let addressed = view.page.desc.ingesters.iter().filter(|(_, desc)| !desc.addr.is_empty());
    let mut entries = Vec::from_iter(addressed);
    entries.sort_by_key(|(_, desc)| (&desc.addr, desc.timestamp));
    let pair = entries.windows(2).find(|pair| pair[0].1.addr == pair[1].1.addr)?;
    let ((old, before), (new, after)) = (pair[0], pair[1]);
    let look = First::look("List the pods with their addresses", "kubectl -n loki get pods -o wide");
    // One that took over the address has registered since.
    let both_write = before.timestamp > after.registered_timestamp
        && after.timestamp - before.timestamp <= 2 * assumed.heartbeat_period.as_secs() as i64;
    if both_write {
        let finding = Finding::new(
            "shared-address",
            Verdict::Act,
            format!("{old} and {new} have the same address, {}.", before.addr),
            "Both send heartbeats, so requests for one reach the other. Give each its own address.",
            look,
        );
        return Some(finding.about([old, new]));
    }
    let is_given_up = view.page.shown_state(old) == ShownState::Unhealthy;
    // A process that moves corrects its entry within minutes.
    let reason = match view.age(old).and_then(|age| u64::try_from(age).ok()).filter(|age| *age > MOVES) {
        Some(age) => format!(
            "{old} has been silent for {}, so its entry is probably a leftover: its pod came back as {new}.",
            age_text(Duration::from_secs(age))
        ),
        None => format!(
            "Either {old} is moving to another address and will correct its entry, or its pod came back as {new} and the old entry \
             stays."
        ),
    };
    let finding = Finding::new(
        "shared-address",
        // An entry that stays costs a copy, and can wait for daylight.
        if is_given_up { Verdict::NoSpare } else { Verdict::Wait },
        format!("{new} now has the old address of {old}, {}.", before.addr),
        format!("{reason} Forget the old entry only if you know that its process is gone for good."),
        look,
    );
    Some(finding.about([old, new]))
}

fn without_tokens(view: &View<'_>) -> Option<Finding> {
    let is_so = |(id, desc): &(&Arc<str>, &InstanceDesc)| {
        desc.tokens.is_empty()
            && desc.state == InstanceState::Active
            && view.page.shown_state(id) != ShownState::Unhealthy
    };
    let (id, _) = view.page.desc.ingesters.iter().find(is_so)?;
    let finding = Finding::new(
        "without-tokens",
        Verdict::NoSpare,
        format!("{id} is ACTIVE but has no tokens."),
        "It gets no streams, so the other ingesters have more to do. Queries ask it like any other. That happens if it starts with a \
         copy of another ingester\u{2019}s token file.",
        First::look(
            "See what happened to its tokens",
            format!("kubectl -n loki logs {} | grep -iE 'token|ring' | tail -50", plain(id)),
        ),
    );
    Some(finding.about([id]))
}

/// Tokens that several entries claim.
fn contested_tokens(view: &View<'_>, ring: &Ring) -> Option<Finding> {
    let entries = || view.page.desc.ingesters.iter();
    let claimed: usize = entries().map(|(_, desc)| desc.tokens.len()).sum();
    let contested = claimed - ring.topology().tokens().len();
    if contested == 0 {
        return None;
    }
    let owner =
        |token: u32| ring.topology().tokens().binary_search(&token).map(|at| ring.topology().owners()[at]);
    let loser = entries().find_map(|(id, desc)| {
        let winner = desc.tokens.iter().filter_map(|token| owner(*token).ok()).map(|owner| ring.id(owner));
        winner.into_iter().find(|winner| *winner != id).map(|winner| (id, desc, winner))
    });
    let (id, desc, other) = loser?;
    let is_new = |desc: &InstanceDesc| view.now.unix_secs() - desc.registered_timestamp < SETTLING;
    let settles = is_new(desc) || view.page.desc.ingesters.get(other).is_some_and(is_new);
    let finding = Finding::new(
        "contested-tokens",
        if settles { Verdict::Wait } else { Verdict::Harmless },
        format!("{id} and {other} claim the same {}.", if contested == 1 { "token" } else { "tokens" }),
        format!(
            "{} {} claimed twice. Processes may disagree on the owner until the ring changes again. That\u{2019}s normal for seconds \
             after 2 ingesters start at once. If it stays, they started with copies of one token file.",
            plural(contested as u64, "token"),
            are(contested)
        ),
        First::look("Look again in a minute", ask(Some(view.witness))),
    );
    Some(finding.about([&**id, &**other]))
}

/// Zones that are missing, or differ in size; only worth a word if copies are spread over them.
fn zones(view: &View<'_>, ring: &Ring) -> Option<Finding> {
    let mut zones = BTreeMap::<&str, Vec<&str>>::new();
    for (id, desc) in view.page.desc.ingesters.iter() {
        zones.entry(&desc.zone).or_default().push(id);
    }
    let factor = ring.config().replication_factor;
    let look = First::look(
        "See which zone each ingester has been given",
        // Each process only knows its own.
        of_all_pods("echo $pod $(", "config", " | grep -E '^ +availability_zone:|^Error|^Unable')"),
    );
    if let Some(without) = zones.get("") {
        let finding = Finding::new(
            "zones",
            Verdict::Act,
            format!(
                "Zone awareness is on, but {} {} no zone.",
                names_of(without),
                if without.len() == 1 { "has" } else { "have" }
            ),
            "For queries, all ingesters without a zone are one zone, and the first loss takes it out. All copies of a stream may be in \
             one place.",
            look,
        );
        return Some(finding.about(without));
    }
    if zones.len() < factor {
        let (verdict, pushes) = match zones.len().checked_sub(push_quorum(factor)) {
            None => (Verdict::Act, "fail"),
            Some(0) => (Verdict::NoSpare, "work, but one more loss breaks them"),
            Some(_) => (Verdict::Healthy, "work, but survive fewer losses"),
        };
        return Some(Finding::new(
            "zones",
            verdict,
            format!(
                "There {} only {} for replication factor {factor}: pushes {pushes}.",
                are(zones.len()),
                plain_plural(zones.len(), "zone")
            ),
            "With zone awareness, a stream gets only 1 copy in each zone, so it has fewer copies than configured. Either a whole \
             zone is down, or there should be more zones.",
            look,
        ));
    }
    // With more zones than copies, the load goes by tokens alone.
    if zones.len() > factor {
        return None;
    }
    let sized = |(zone, ids): (&&str, &Vec<&str>)| (ids.len(), (*zone).to_owned());
    let (least, most) = (zones.iter().map(sized).min()?, zones.iter().map(sized).max()?);
    (most.0 * 2 > least.0 * 3).then(|| {
        Finding::new(
            "uneven-zones",
            Verdict::Healthy,
            format!("{} has {}, {} has {}.", least.1, plain_plural(least.0, "ingester"), most.1, most.0),
            format!(
                "Every zone holds a copy of all streams, so an ingester in {} has {:.1} times as much to do.",
                least.1,
                most.0 as f64 / least.0 as f64
            ),
            First::default(),
        )
    })
}

/// An ingester with far more than its share.
fn uneven(view: &View<'_>, ring: &Ring) -> Option<Finding> {
    let shares = tally::shares(ring, view.now);
    let times = |share: &tally::Share| share.percent / share.expected_percent;
    let fair = shares.iter().filter(|share| share.expected_percent > 0.0);
    let most = fair.max_by(|a, b| times(a).total_cmp(&times(b)))?;
    (times(most) > 1.5).then(|| {
        Finding::new(
            "uneven",
            Verdict::Healthy,
            format!(
                "{} owns {} of the ring, {:.1} times its fair share.",
                ring.id(most.index),
                short_percent(most.percent),
                times(most)
            ),
            "Tokens are random, and with few of them the shares differ more. The load depends more on how big the streams are.",
            First::default(),
        )
        .about([ring.id(most.index)])
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::rings::facts::{gather, view};
    use crate::doctor::rings::judge;

    const NOW: i64 = 1_000_000;

    /// An entry: name, address, zone, seconds since its heartbeat, tokens.
    type Row = (&'static str, &'static str, &'static str, i64, &'static [u32]);

    fn page(rows: &[Row]) -> String {
        let shard = |(id, address, zone, age, tokens): &Row| {
            let state = if *age > 60 { "UNHEALTHY" } else { "ACTIVE" };
            let heartbeat = NOW - age;
            format!(
                r#"{{"id":"{id}","state":"{state}","address":"{address}","zone":"{zone}","timestamp":{heartbeat},"registered_timestamp":5,"tokens":{tokens:?}}}"#
            )
        };
        let shards = Vec::from_iter(rows.iter().map(shard)).join(",");
        format!(r#"{{"shards":[{shards}],"now":{NOW}}}"#)
    }

    fn found(rows: &[Row], assumed: &Assumed) -> Vec<(Verdict, &'static str, Vec<String>)> {
        let mut witnesses = Vec::new();
        assert!(gather::add(&mut witnesses, "loki-0", &page(rows)));
        let findings = faults(&view::views(&witnesses), assumed);
        findings.into_iter().map(|finding| (finding.verdict, finding.key, finding.about)).collect()
    }

    const THREE: [Row; 3] = [
        ("loki-0", "a:1", "", 1, &[1_000_000_000, 2_500_000_000]),
        ("loki-1", "b:1", "", 2, &[1_500_000_000, 3_000_000_000]),
        ("loki-2", "c:1", "", 3, &[500_000_000, 2_000_000_000, 4_000_000_000]),
    ];

    fn one(verdict: Verdict, key: &'static str, about: &[&str]) -> (Verdict, &'static str, Vec<String>) {
        (verdict, key, about.iter().map(|id| (*id).to_owned()).collect())
    }

    /// The three with something else in place of the last.
    fn with(last: Row) -> [Row; 3] {
        [THREE[0], THREE[1], last]
    }

    #[test]
    fn a_ring_without_faults_has_none() {
        assert_eq!(found(&THREE, &Assumed::default()), []);
    }

    #[test]
    fn a_pod_of_another_product_is_named() {
        let stranger =
            found(&with(("mimir-ingester-0", "c:1", "", 1, &[7, 2_000_000_000])), &Assumed::default());
        assert_eq!(stranger[0], one(Verdict::Act, "foreign", &["mimir-ingester-0"]));
    }

    #[test]
    fn an_address_of_two_ingesters_was_taken_over_or_is_a_mistake() {
        let first = |age| {
            found(&with(("loki-2", "a:1", "", age, &[7, 2_000_000_000])), &Assumed::default())[0].clone()
        };
        assert_eq!(first(1), one(Verdict::Act, "shared-address", &["loki-0", "loki-2"]));
        assert_eq!(first(50), one(Verdict::Wait, "shared-address", &["loki-2", "loki-0"]));
        assert_eq!(first(90).0, Verdict::NoSpare, "an old entry can wait");
    }

    #[test]
    fn tokens_are_missed_and_those_claimed_twice_are_told() {
        let none = found(&with(("loki-2", "c:1", "", 1, &[])), &Assumed::default());
        assert_eq!(none[0], one(Verdict::NoSpare, "without-tokens", &["loki-2"]));
        let twice = found(&with(("loki-2", "c:1", "", 1, &[1_500_000_000, 7])), &Assumed::default());
        assert_eq!(twice[0], one(Verdict::Harmless, "contested-tokens", &["loki-2", "loki-1"]));
    }

    #[test]
    fn zones_only_matter_where_they_count() {
        let zoned = [("loki-0", "a:1", "x", 1, THREE[0].4), ("loki-1", "b:1", "y", 1, THREE[1].4), THREE[2]];
        let mut assumed = Assumed::default();
        assert_eq!(found(&zoned, &assumed), []);
        assumed.ring.zone_awareness_enabled = true;
        assert_eq!(found(&zoned, &assumed)[0], one(Verdict::Act, "zones", &["loki-2"]));
        let two = [zoned[0], zoned[1], ("loki-2", "c:1", "y", 1, THREE[2].4)];
        assert_eq!(found(&two, &assumed)[0], one(Verdict::NoSpare, "zones", &[]));
        assumed.ring.replication_factor = 5;
        let more: [Row; 2] =
            [("loki-2", "c:1", "z", 1, THREE[2].4), ("loki-3", "d:1", "w", 1, &[7, 3_500_000_000])];
        let rows = [zoned[0], zoned[1], more[0], more[1]];
        for (count, verdict) in [(2, Verdict::Act), (3, Verdict::NoSpare), (4, Verdict::Healthy)] {
            assert_eq!(found(&rows[..count], &assumed)[0], one(verdict, "zones", &[]), "{count} zones");
        }
    }

    #[test]
    fn a_share_far_above_the_others_is_only_good_to_know() {
        let uneven =
            found(&with(("loki-2", "c:1", "", 1, &[3_900_000_000, 999_000_000])), &Assumed::default());
        assert_eq!(uneven, [one(Verdict::Healthy, "uneven", &["loki-2"])]);
    }

    #[test]
    fn a_page_without_a_time_may_be_old_and_an_empty_one_is_a_fault() {
        let judged = |page: &str| {
            let mut witnesses = Vec::new();
            gather::add(&mut witnesses, "loki-0", page);
            if let Ok(pages) = &mut witnesses[0].answer {
                pages.at = Some(WallTime::from_unix_secs(NOW + 7_200));
            }
            let judged = judge(&witnesses, &Assumed::default());
            (judged.verdict, judged.findings[0].key)
        };
        let old = page(&THREE).replace(&format!(",\"now\":{NOW}"), "");
        assert_eq!(judged(&old), (Verdict::CantTell, "old-copy"));
        assert_eq!(judged(&page(&[])), (Verdict::Act, "empty-ring"));
    }
}
