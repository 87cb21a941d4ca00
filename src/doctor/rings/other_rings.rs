//! Rings that keep no streams: compactors, query schedulers, index gateways, rulers and others. Each has its own rules, and its loss
//! has its own effects.

use std::sync::LazyLock;
use std::time::Duration;

use serde::Deserialize;

use super::facts::overview::Overview;
use super::facts::view::instance_of;
use super::membership::read_only;
use super::pods::next_step::describe;
use super::wording::{all_of, died_since, names_of, span};
use super::{Finding, First, Verdict, Witness};
use crate::base::text::{are, plain_plural, sentences, short_percent};
use crate::base::time::{WallTime, age_text};
use crate::cluster::endpoints::ring::RingPage;
use crate::cluster::ring_kind::OtherRing;
use crate::doctor::finding::Headline;
use crate::dskit::lifecycle::{LifecyclerKind, RingKind};
use crate::dskit::ring::{LookupBuffer, Operation, Ring, RingConfig, ShownState, query_quorum};
use crate::loki::tally::Tally;

const EMBEDDED: &str = include_str!("rings.json");

/// What a ring is for, from `rings.json`, which can be changed without Rust.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Purpose {
    /// The names of such rings; `unknown` if a page doesn't say which one it has.
    rings: Vec<String>,
    /// One of those in it, and several.
    one: String,
    many: String,
    /// What users lose without them.
    loss: String,
    /// What doesn't need them.
    spared: String,
    /// Why it may be empty although all is well.
    empty: Option<String>,
}

static PURPOSES: LazyLock<Vec<Purpose>> =
    LazyLock::new(|| serde_json::from_str(EMBEDDED).unwrap_or_default());

fn purpose(kind: Option<RingKind>) -> &'static Purpose {
    static NONE: LazyLock<Purpose> = LazyLock::new(Purpose::default);

    let name = kind.map_or("unknown", RingKind::name);
    PURPOSES.iter().find(|purpose| purpose.rings.iter().any(|ring| ring == name)).unwrap_or(&NONE)
}

/// What the rings show that keep no streams, each once.
pub(super) fn rings(overview: &Overview<'_>) -> Vec<Finding> {
    let mut findings = Vec::<(&str, Finding)>::new();
    for witness in overview.witnesses {
        let Ok(pages) = &witness.answer else { continue };
        // A process whose clock is ahead sees all others as UNHEALTHY, here as well.
        let ahead = overview.ahead(witness);
        let rings = pages.others.iter().filter_map(|other| {
            let now = other.page.now.or(pages.at)?.unix_secs() - ahead;
            let now = WallTime::from_unix_secs(now);
            let seen = Seen::new(witness, other, now, overview);
            let read_only = read_only::find(&other.page, other.kind, now).map(|found| (found.key, found));
            Some(std::iter::once((seen.key(), seen.judge(overview.witnesses))).chain(read_only))
        });
        for (ring, found) in rings.flatten().chain(overview.partitions(witness)) {
            // Several processes may show the same ring. The one that sees trouble counts.
            match findings.iter_mut().find(|(known, _)| *known == ring) {
                Some((_, known)) if found.verdict < known.verdict => *known = found,
                Some(_) => {}
                None => findings.push((ring, found)),
            }
        }
    }
    findings.into_iter().map(|(_, finding)| finding).collect()
}

/// Whether a finding is about one ring that keeps no streams.
pub(super) fn is_about_one(finding: &Finding) -> bool {
    let kinds = RingKind::ALL.into_iter().filter(|kind| *kind != RingKind::Ingester);
    finding.key == "other-ring" || kinds.map(RingKind::name).any(|name| name == finding.key)
}

/// A ring as one process shows it.
struct Seen<'w> {
    by: &'w str,
    kind: Option<RingKind>,
    page: &'w RingPage,
    purpose: &'static Purpose,
    /// Whether requests fail, for whatever reason.
    is_failing: bool,
    now: WallTime,
    ring: Ring,
    tally: Tally,
    is_factor_known: bool,
}

impl<'w> Seen<'w> {
    fn new(witness: &'w Witness, other: &'w OtherRing, now: WallTime, overview: &Overview<'_>) -> Self {
        let assumed = overview.assumed;
        let preset = other.kind.unwrap_or(RingKind::Compactor).preset(false);
        let config = RingConfig {
            replication_factor: match other.kind {
                // `common.replication_factor` also applies to them.
                Some(RingKind::IndexGateway) => assumed.ring.replication_factor,
                _ => preset.replication_factor,
            },
            heartbeat_timeout: assumed.ring.heartbeat_timeout,
            strategy: preset.strategy,
            ..RingConfig::default()
        };
        let ring = Ring::new(&other.page.desc, config);
        let tally = Tally::of(&ring, now);
        let is_factor_known = assumed.is_factor_known;
        Self {
            by: &witness.name,
            kind: other.kind,
            page: &other.page,
            purpose: purpose(other.kind),
            is_failing: overview.heard.fails(),
            now,
            ring,
            tally,
            is_factor_known,
        }
    }

    fn key(&self) -> &'static str {
        self.kind.map_or("other-ring", RingKind::name)
    }

    fn judge(&self, witnesses: &[Witness]) -> Finding {
        let Purpose { one, many, loss, spared, empty, .. } = self.purpose;
        // While requests fail, it doesn't help that this isn't the reason.
        let loss = sentences([loss.as_str(), if self.is_failing { "" } else { spared.as_str() }]);
        let (healthy, gone) = (self.ids(true), self.ids(false));
        let first = match gone.first() {
            Some(id) => First::look(format!("See why {id} isn\u{2019}t coming back"), describe(id)),
            None => First::default(),
        };
        let finding = |verdict, what: Headline, why: String| {
            Finding::new(self.key(), verdict, what, why, first.clone()).about(&gone)
        };
        if self.tally.instances.is_empty() {
            return match empty {
                Some(why) => {
                    let what = format!("No {one} is in the ring.");
                    Finding::new("unused", Verdict::Harmless, what, why.as_str(), First::default())
                }
                None => finding(
                    Verdict::Act,
                    format!("No {one} is in the ring, according to {}.", self.by).into(),
                    format!("None has registered, or this process hasn\u{2019}t heard of any. {loss}"),
                ),
            };
        }
        let mut states = self.tally.instances.iter().map(|share| share.shown_state);
        let is_unhealthy = states.all(|state| matches!(state, ShownState::ACTIVE | ShownState::Unhealthy));
        let state = if is_unhealthy { "UNHEALTHY" } else { "not ACTIVE" };
        let dead = format!("{} {} {state}", names_of(&gone), are(gone.len()));
        if healthy.is_empty() {
            return finding(Verdict::Act, format!("{dead}, so there is no healthy {one}.").into(), loss);
        }
        match self.trouble(gone.len()) {
            Some((verdict, what)) if gone.is_empty() => return finding(verdict, what.into(), loss),
            Some((verdict, what)) => {
                let what = Headline::of_sentences([format!("{dead}."), what]);
                return finding(verdict, what, format!("{loss} {}", self.until()));
            }
            None if !gone.is_empty() => {
                let others = if healthy.len() == 1 { format!("{one} is") } else { format!("{many} are") };
                let what = format!("{dead}, but the other {others} enough.");
                return finding(Verdict::Harmless, what.into(), format!("{loss} {}", self.until()));
            }
            None => {}
        }
        let total = self.tally.instances.len();
        let so_many = all_of(total, one, many);
        let lives = |id: &&str| {
            let entries = self.page.desc.ingesters.iter().map(|(id, desc)| (id, &*desc.addr));
            let is_it =
                |witness: &Witness| instance_of(witness, entries.clone()).is_some_and(|own| *own == **id);
            witnesses.iter().any(|witness| witness.pages().is_some() && is_it(witness))
        };
        if healthy.iter().all(lives) {
            return finding(Verdict::Healthy, format!("{so_many} {} ACTIVE.", are(total)).into(), loss);
        }
        let ages = self.tally.instances.iter().filter_map(|share| share.heartbeat_age);
        let ago = age_text(ages.max().unwrap_or_default());
        let was = if total == 1 { "was" } else { "were" };
        Finding::new(
            "unasked",
            Verdict::CantTell,
            format!("{so_many} {was} alive {ago} ago, according to {}.", self.by),
            format!("{} {loss}", died_since(total, one)),
            first.clone(),
        )
    }

    /// The IDs of those that are healthy, or of the others.
    fn ids(&self, healthy: bool) -> Vec<&str> {
        let these = self.tally.instances.iter();
        let these = these.filter(|share| (share.shown_state == ShownState::ACTIVE) == healthy);
        these.map(|share| &**self.ring.id(share.index)).collect()
    }

    /// What fails, or would fail with one more loss, although some are healthy; so many are gone.
    fn trouble(&self, gone: usize) -> Option<(Verdict, String)> {
        let health = self.ring.health_at(self.now);
        let mut buffer = LookupBuffer::default();
        // The owner of key 0 is chosen.
        let chosen = self.ring.get(0, Operation::WRITE, health, &mut buffer).map(|set| set.instances.len());
        let failing = self.tally.writes.failing_percent();
        match self.kind? {
            RingKind::Compactor => chosen.is_err().then(|| {
                let it = if gone > 1 { "One of them" } else { "It" };
                let what = format!("{it} was the active compactor, and no other one has taken over yet.");
                (Verdict::Wait, what)
            }),
            RingKind::Scheduler => match chosen {
                Err(_) => Some((
                    Verdict::Act,
                    "That includes both query schedulers in use, so queries fail.".to_owned(),
                )),
                Ok(1) if gone > 0 => {
                    Some((Verdict::NoSpare, "Only 1 of the 2 query schedulers in use is left.".to_owned()))
                }
                Ok(_) => None,
            },
            RingKind::IndexGateway => {
                // A tenant has a ring of its own, of as many as the replication factor, and its queries ask that.
                let factor = self.ring.config().replication_factor;
                let held = self.tally.instances.len().min(factor);
                let (left, needed) = (held.saturating_sub(gone), query_quorum(held, factor));
                let so_many = format!(
                    "With replication_factor {factor}, a tenant needs {}",
                    plain_plural(needed, "index gateway")
                );
                // A tenant that doesn't use the lost ones has lost nothing.
                let is_of_some = self.tally.instances.len() > held;
                let whose = if is_of_some { " for some tenants" } else { "" };
                let too_few = || format!("{so_many}, but there {} only {left}", are(left));
                match left.checked_sub(needed) {
                    None if is_of_some && factor == 1 => {
                        let what = "Each tenant has only 1 index gateway. For some tenants it\u{2019}s down, so their queries for \
                                    stored logs fail.";
                        Some((Verdict::Act, what.to_owned()))
                    }
                    None if is_of_some => {
                        let what = "Some tenants have fewer, so their queries for stored logs fail.";
                        Some((Verdict::Act, format!("{so_many}. {what}")))
                    }
                    None if self.is_factor_known || gone > 0 => {
                        Some((Verdict::Act, format!("{}, so queries for stored logs fail.", too_few())))
                    }
                    None => Some((Verdict::CantTell, format!("{}.", too_few()))),
                    Some(0) if factor > 1 => Some((
                        Verdict::NoSpare,
                        format!("{so_many}. One more loss breaks queries for stored logs{whose}."),
                    )),
                    Some(_) => None,
                }
            }
            RingKind::Ruler if failing > 0.0 => {
                let share = short_percent(failing);
                Some((Verdict::Wait, format!("{share} of the rule groups aren\u{2019}t evaluated.")))
            }
            RingKind::PatternIngester if failing > 0.0 => Some((
                Verdict::Act,
                format!("Patterns are missing for {} of the streams.", short_percent(failing)),
            )),
            _ => None,
        }
    }

    /// When others take over from those that are gone.
    fn until(&self) -> String {
        match self.kind.unwrap_or(RingKind::Compactor).preset(false).lifecycler {
            LifecyclerKind::Basic { forget_periods, .. } => {
                let after: Duration = self.ring.config().heartbeat_timeout * forget_periods;
                // Distributors all work at the same time.
                let then = match self.kind {
                    Some(RingKind::Distributor) => "",
                    _ => " Then another instance takes over.",
                };
                format!("An entry is removed {} after its last heartbeat.{then}", span(after))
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
    use crate::doctor::rings::{Assumed, judge};

    const NOW: i64 = 1_000_000;

    #[test]
    fn the_built_in_rings_are_all_there() {
        let purposes: Vec<Purpose> = serde_json::from_str(EMBEDDED).unwrap();
        let is_known =
            |name: &str| purposes.iter().any(|purpose| purpose.rings.iter().any(|ring| ring == name));
        let unknown =
            RingKind::ALL.into_iter().map(RingKind::name).chain(["unknown"]).find(|name| !is_known(name));
        assert_eq!(unknown, None);
    }

    /// A ring as a process shows it at a path, of instances with a first token and seconds since their heartbeats by its clock.
    fn page(host: &str, path: &str, now: i64, rows: &[(&str, u32, i64)]) -> String {
        let shard = |(id, token, age): &(&str, u32, i64)| {
            let state = if *age > 60 { "UNHEALTHY" } else { "ACTIVE" };
            let heartbeat = now - age;
            format!(
                r#"{{"id":"{id}","state":"{state}","address":"{id}:9095","timestamp":{heartbeat},"tokens":[{token},{}]}}"#,
                token + 2_000_000_000
            )
        };
        let shards = Vec::from_iter(rows.iter().map(shard)).join(",");
        format!(
            "### request\nGET {path} HTTP/1.1\nHost: {host}\n### response\nHTTP/1.1 200 OK\n\n{{\"shards\":[{shards}],\"now\":{now}}}\n"
        )
    }

    /// The verdict on a ring at this path, and the key of the first finding.
    fn judged(path: &str, rows: &[(&str, u32, i64)]) -> (Verdict, &'static str) {
        let mut witnesses = Vec::new();
        assert!(gather::add(&mut witnesses, "gateway", &page("gateway", path, NOW, rows)));
        let judged = judge(&witnesses, &Assumed::default());
        (judged.verdict, judged.findings[0].key)
    }

    #[test]
    fn a_dead_compactor_only_matters_if_it_was_the_one_that_compacts() {
        let path = "/compactor/ring";
        assert_eq!(judged(path, &[("c-0", 5, 3), ("c-1", 9, 4)]), (Verdict::CantTell, "unasked"));
        assert_eq!(judged(path, &[("c-0", 5, 300), ("c-1", 9, 4)]), (Verdict::Wait, "compactor"));
        assert_eq!(judged(path, &[("c-0", 5, 3), ("c-1", 9, 300)]).0, Verdict::Harmless);
        assert_eq!(judged(path, &[("c-0", 5, 300)]), (Verdict::Act, "compactor"));
    }

    #[test]
    fn of_a_process_whose_clock_is_ahead_only_the_clock_is_told() {
        let (mut together, mut apart) = (Vec::new(), Vec::new());
        for (reader, ahead) in [("loki-0", 0), ("loki-1", 0), ("loki-2", 90)] {
            let rows = [
                ("loki-0", 1, 5 + ahead),
                ("loki-1", 700_000_000, 5 + ahead),
                ("loki-2", 1_400_000_000, ahead - 85),
            ];
            let pages = ["/ring", "/pattern/ring"].map(|path| page(reader, path, NOW + ahead, &rows));
            assert!(gather::add(&mut together, reader, &pages.concat()));
            for page in pages {
                let mut alone = Vec::new();
                assert!(gather::add(&mut alone, reader, &page));
                apart.extend(alone);
            }
        }
        for witnesses in [together, apart] {
            let judged = judge(&witnesses, &Assumed::default());
            let first = &judged.findings[0];
            assert_eq!((first.key, &*first.about), ("clock", &["loki-2".to_owned()][..]), "{judged:#?}");
            let of_pattern_ingesters = |finding: &&Finding| finding.key == RingKind::PatternIngester.name();
            assert_eq!(judged.findings.iter().find(of_pattern_ingesters), None, "{judged:#?}");
        }
    }

    #[test]
    fn of_several_pages_the_one_that_shows_trouble_is_heard() {
        let page =
            |host: &str, age: i64| page(host, "/compactor/ring", NOW, &[("c-0", 5, age), ("c-1", 9, 4)]);
        for ages in [[3, 300], [300, 3]] {
            let mut witnesses = Vec::new();
            assert!(gather::add(&mut witnesses, "pasted", &(page("a", ages[0]) + &page("b", ages[1]))));
            assert_eq!(judge(&witnesses, &Assumed::default()).verdict, Verdict::Wait);
        }
    }

    #[test]
    fn of_the_schedulers_two_are_in_charge() {
        let path = "/scheduler/ring";
        assert_eq!(judged(path, &[("s-0", 5, 300), ("s-1", 9, 4), ("s-2", 20, 4)]).0, Verdict::NoSpare);
        assert_eq!(judged(path, &[("s-0", 5, 300), ("s-1", 9, 300), ("s-2", 20, 4)]).0, Verdict::Act);
        assert_eq!(judged(path, &[("s-0", 5, 4), ("s-1", 9, 4), ("s-2", 20, 300)]).0, Verdict::Harmless);
    }

    #[test]
    fn a_tenant_needs_a_majority_of_its_index_gateways() {
        let path = "/indexgateway/ring";
        assert_eq!(judged(path, &[]), (Verdict::Harmless, "unused"));
        assert_eq!(judged(path, &[("g-0", 5, 1)]).0, Verdict::CantTell);
        assert_eq!(judged(path, &[("g-0", 5, 1), ("g-1", 9, 1), ("g-2", 20, 300)]).0, Verdict::NoSpare);
        assert_eq!(judged(path, &[("g-0", 5, 1), ("g-1", 9, 300), ("g-2", 20, 300)]).0, Verdict::Act);
    }

    #[test]
    fn rules_of_a_dead_ruler_wait_until_its_entry_is_gone() {
        let rows = [("r-0", 5, 300), ("r-1", 1_000_000_005, 4)];
        assert_eq!(judged("/ruler/ring", &rows), (Verdict::Wait, "ruler"));
    }
}
