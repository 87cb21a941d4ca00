//! What lines say beside their message: which requests failed and since when, and which instances a ring calls
//! unhealthy.

use std::collections::{BTreeMap, BTreeSet};

use super::process::{host, without_suffix};
use super::unknown::make_room;
use crate::base::logfmt::Level;
use crate::doctor::logs::catalogue::Effect;
use crate::doctor::logs::parse::fields::Fields;
use crate::doctor::logs::report::quote::cut;
use crate::doctor::logs::timestamp::{Stamp, earliest};

/// After this many seconds without a failure, the next one begins another spell.
pub(crate) const PAUSE: i64 = 120;

/// Maximum number of spells per process and effect, and of addresses.
const MOST_SPELLS: usize = 32;
const MOST_ADDRESSES: usize = 1_024;

/// Maximum length of an error that is kept, in characters.
const LONGEST_ERROR: usize = 200;

/// Maximum number of addresses read from one line.
const MOST_LISTED: usize = 32;

/// Something that went on for a while.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Spell {
    pub(crate) first: Stamp,
    pub(crate) last: Stamp,
    pub(crate) count: u64,
}

/// How many live replicas a push needed and found, as a line says it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Quorum {
    pub(crate) need: u32,
    pub(crate) found: u32,
    /// Whether they have to be in different zones.
    pub(crate) zones: bool,
    pub(crate) others: Others,
}

/// What a line says of the replicas that a push did not find alive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Others {
    /// The ring is empty.
    None,
    /// They are unhealthy; their addresses were cut off.
    Unhealthy,
    /// Nothing. Only in later versions this means that none is unhealthy.
    Unsaid,
}

/// An instance that a ring calls unhealthy.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Listed {
    pub(crate) first: Option<Stamp>,
    pub(crate) last: Option<Stamp>,
    /// The run that logged it first.
    pub(crate) run: u32,
    /// Whether the ingesters' ring does, not that of another component.
    pub(crate) by_ingesters: bool,
}

/// A store of rings that does not answer.
#[derive(Debug, Clone, Default)]
pub(crate) struct Store {
    pub(crate) first: Option<Stamp>,
    pub(crate) last: Option<Stamp>,
    pub(crate) count: u64,
    /// What the first line says.
    pub(crate) error: String,
    /// The process of the last line.
    pub(crate) process: u32,
}

#[derive(Debug, Default)]
pub(crate) struct Signs {
    /// By process and effect.
    pub(crate) spells: BTreeMap<(u32, Effect), Vec<Spell>>,
    /// Lines without a time, by effect.
    pub(crate) timeless: BTreeMap<Effect, u64>,
    /// When requests of users failed, by lines about single requests: the first and the last of the latest spell.
    pub(crate) requests: BTreeMap<Effect, (Option<Stamp>, Option<Stamp>)>,
    /// Addresses of Consul or etcd that did not answer.
    pub(crate) stores: BTreeMap<String, Store>,
    /// Hosts in lists of unhealthy instances, by the process that logs them.
    pub(crate) listed: BTreeMap<(u32, String), Listed>,
    /// Random ends of the names under which a member was declared dead: each start brings a new one.
    starts: BTreeMap<String, BTreeSet<String>>,
    /// The last quorum that was missed without a list of unhealthy instances, by process.
    pub(crate) short: BTreeMap<u32, (Quorum, Option<Stamp>)>,
}

/// What a line says about requests and members, regardless of its process and its time.
#[derive(Debug, Default)]
pub(crate) struct Said {
    /// Whether it is a query that failed.
    is_query: bool,
    /// What else fails.
    effect: Option<Effect>,
    /// The request of a user that failed, if the line is about one.
    request: Option<Effect>,
    /// A store that does not answer, and the error.
    store: Option<(String, String)>,
    /// Hosts that a ring calls unhealthy.
    listed: Vec<String>,
    /// Whether that is the ingesters' ring.
    by_ingesters: bool,
    quorum: Option<Quorum>,
}

impl Said {
    /// What a line says that an entry with this effect matched, or none.
    pub(crate) fn in_line(effect: Option<Effect>, fields: &Fields<'_>) -> Self {
        let request = failed_request(&fields.msg);
        let texts = || std::iter::once(fields.msg.as_ref()).chain(fields.errors());
        let store = texts().find_map(store_in).or_else(|| store_of(fields));
        let error = fields.errors().next().unwrap_or(&fields.msg);
        let rest = texts().find_map(|text| text.split_once("- unhealthy instances").map(|(_, rest)| rest));
        let list = rest.and_then(|rest| rest.strip_prefix(':')).map(str::trim_start);
        let list = list.filter(|list| list.starts_with(|c: char| c.is_ascii_alphanumeric() || c == '['));
        let is_push = request.or(effect) == Some(Effect::PushesFail);
        let quorum = texts().find_map(quorum).filter(|_| is_push && list.is_none());
        Self {
            effect: request.or(effect),
            // A query may also fail because of what it asks, so only errors of rings count there.
            request: request.filter(|request| *request == Effect::PushesFail || Some(*request) == effect),
            store: store.map(|store| (store.to_owned(), cut(error, LONGEST_ERROR))),
            listed: list.map_or_else(Vec::new, hosts),
            by_ingesters: is_push || effect == Some(Effect::QueriesFail),
            quorum: quorum.map(|quorum| match rest {
                Some(_) => Quorum { others: Others::Unhealthy, ..quorum },
                None => quorum,
            }),
            ..Self::in_query(fields)
        }
    }

    /// Queriers log each query with its status, and nothing else.
    pub(crate) fn in_query(fields: &Fields<'_>) -> Self {
        let is_query = fields.get("status") == Some("500") && fields.get("query_type").is_some();
        Self { is_query, ..Self::default() }
    }
}

impl Signs {
    /// Notes what a line says.
    pub(crate) fn note(&mut self, (process, run): (u32, u32), time: Option<Stamp>, said: &Said) {
        for effect in said.is_query.then_some(Effect::QueriesFail).into_iter().chain(said.effect) {
            self.count(process, time, effect);
        }
        if let Some(request) = said.request {
            let (first, last) = self.requests.entry(request).or_insert((time, time));
            match *last < time.map(|time| time.plus(-PAUSE)) {
                true => (*first, *last) = (time, time),
                false => (*first, *last) = ((*first).min(time), (*last).max(time)),
            }
        }
        if let Some((store, error)) = &said.store {
            self.note_store(process, time, store, error);
        }
        if !said.listed.is_empty() {
            self.list(process, run, time, said);
        }
        if let Some(quorum) = said.quorum {
            self.miss(process, quorum, time);
        }
    }

    /// Keeps the latest quorum that a process missed. One of a single replica gives way to any other, as every process finds an
    /// empty ring at first.
    fn miss(&mut self, process: u32, quorum: Quorum, time: Option<Stamp>) {
        let rank = |quorum: &Quorum, time: Option<Stamp>| (quorum.need > 1, time);
        let known = self.short.entry(process).or_insert((quorum, time));
        if rank(&quorum, time) >= rank(&known.0, known.1) {
            *known = (quorum, time);
        }
    }

    /// Gives processes and runs their final numbers.
    pub(crate) fn renumber(&mut self, process: impl Fn(u32) -> u32, run: impl Fn((u32, u32)) -> Option<u32>) {
        for ((number, effect), spells) in std::mem::take(&mut self.spells) {
            let known = self.spells.entry((process(number), effect)).or_default();
            known.extend(spells);
            known.sort_by_key(|spell| spell.first);
            known.dedup_by(|next, spell| spell.joins(next, PAUSE));
        }
        for ((number, host), listed) in std::mem::take(&mut self.listed) {
            let Some(run) = run((number, listed.run)) else { continue };
            let known = self.listed.entry((process(number), host)).or_insert(Listed { run, ..listed });
            known.run = known.run.min(run);
            known.first = earliest(known.first, listed.first);
            known.last = known.last.max(listed.last);
            known.by_ingesters |= listed.by_ingesters;
        }
        for (number, (quorum, time)) in std::mem::take(&mut self.short) {
            self.miss(process(number), quorum, time);
        }
        self.stores.values_mut().for_each(|store| store.process = process(store.process));
    }

    fn note_store(&mut self, process: u32, time: Option<Stamp>, address: &str, error: &str) {
        if !self.stores.contains_key(address) {
            make_room(&mut self.stores, MOST_SPELLS, |store| store.last);
        }
        let store = self.stores.entry(address.to_owned()).or_default();
        if store.count == 0 {
            error.clone_into(&mut store.error);
        }
        store.first = earliest(store.first, time);
        store.last = store.last.max(time);
        store.count += 1;
        store.process = process;
    }

    /// A member was declared dead under this name.
    pub(crate) fn declared_dead(&mut self, name: &str) {
        let base = without_suffix(name);
        if base.len() < name.len() {
            if self.starts.len() >= MOST_ADDRESSES {
                // Members that were declared dead several times are the ones that matter.
                self.starts.retain(|_, ends| ends.len() > 1);
                if self.starts.len() > MOST_ADDRESSES / 2 {
                    self.starts.clear();
                }
            }
            let ends = self.starts.entry(base.to_owned()).or_default();
            if ends.len() < MOST_SPELLS {
                ends.insert(name[base.len()..].to_owned());
            }
        }
    }

    /// Under how many names a member was declared dead.
    pub(crate) fn starts_of(&self, member: &str) -> usize {
        self.starts.get(member).map_or(0, BTreeSet::len)
    }

    fn count(&mut self, process: u32, time: Option<Stamp>, effect: Effect) {
        let Some(time) = time else {
            *self.timeless.entry(effect).or_default() += 1;
            return;
        };
        let spells = self.spells.entry((process, effect)).or_default();
        let new = Spell { first: time, last: time, count: 1 };
        if !spells.iter_mut().rev().any(|spell| spell.joins(&new, PAUSE)) {
            spells.push(new);
        }
        if spells.len() > MOST_SPELLS {
            // The oldest two become one.
            spells.sort_by_key(|spell| spell.first);
            let second = spells.remove(1);
            spells[0].joins(&second, i64::MAX);
        }
    }

    fn list(&mut self, process: u32, run: u32, time: Option<Stamp>, said: &Said) {
        for host in &said.listed {
            let key = (process, host.clone());
            if !self.listed.contains_key(&key) {
                make_room(&mut self.listed, MOST_ADDRESSES, |listed| listed.last);
            }
            let listed = self.listed.entry(key).or_insert(Listed { run, ..Listed::default() });
            listed.first = earliest(listed.first, time);
            listed.last = listed.last.max(time);
            listed.by_ingesters |= said.by_ingesters;
        }
    }
}

/// The hosts in a list of addresses.
fn hosts(list: &str) -> Vec<String> {
    let end = list.find(|c: char| c.is_whitespace() || "\"\\;".contains(c)).unwrap_or(list.len());
    let addresses = list[..end].split(',').filter(|address| !address.is_empty());
    addresses.take(MOST_LISTED).map(|address| host(address).to_owned()).collect()
}

impl Spell {
    /// Takes in another spell, unless the time between them is longer than `pause`. Returns whether it did.
    fn joins(&mut self, other: &Self, pause: i64) -> bool {
        let is_near = other.first <= self.last.plus(pause) && self.first <= other.last.plus(pause);
        if is_near {
            self.first = self.first.min(other.first);
            self.last = self.last.max(other.last);
            self.count += other.count;
        }
        is_near
    }
}

/// The address of Consul or etcd in an error about it.
fn store_in(text: &str) -> Option<&str> {
    let is_address = |address: &&str| !address.is_empty() && address.len() <= 120;
    if let Some((before, _)) = text.split_once("/v1/kv") {
        return before.rsplit("://").next().filter(is_address).filter(|address| !address.contains(' '));
    }
    let at = text.find(":2379")?;
    let before = text[..at].rsplit([' ', '"', '/', '[', '{']).next()?;
    text.get(at - before.len()..at + 5).filter(is_address)
}

/// The store that could not read or write a ring, if the error does not say where it is.
fn store_of(fields: &Fields<'_>) -> Option<&'static str> {
    let is_ring = fields.get("key").is_some_and(|key| key.starts_with("collectors/"));
    // A value that can't be read, or a request that wasn't sent, says nothing about the store.
    let is_about_itself = ["error decoding", "error serialising", "error while rate-limiting"]
        .iter()
        .any(|start| fields.msg.starts_with(start));
    let is_error = fields.level == Level::Error && fields.msg.starts_with("error ") && !is_about_itself;
    let caller = fields.get("caller").unwrap_or_default();
    let store = ["etcd", "dynamodb"].iter().position(|name| caller.starts_with(name));
    let store = store.map_or("Consul", |store| ["etcd", "DynamoDB"][store]);
    // Watches of Consul end with an error that says nothing.
    let says_something = fields.errors().next().is_some_and(|error| !error.is_empty() && error != "null");
    (is_ring && is_error && says_something).then_some(store)
}

/// What a line about an HTTP request says that failed on Loki's side.
fn failed_request(msg: &str) -> Option<Effect> {
    let head = &msg[..msg.floor_char_boundary(2_000)];
    let at = [" (500) ", " (502) ", " (503) ", " (504) "].iter().find_map(|status| head.find(status))?;
    // The client or the process itself gave up.
    if head[at..].contains("context canceled") {
        return None;
    }
    let path = &head[..at];
    match () {
        () if path.contains("/api/v1/push") || path.contains("/api/prom/push") => Some(Effect::PushesFail),
        () if path.contains("/api/v1/") || path.contains("/api/prom/") => Some(Effect::QueriesFail),
        () => None,
    }
}

/// `at least 2 live replicas required, could only find 1`
fn quorum(text: &str) -> Option<Quorum> {
    let number = |text: &str| text.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok();
    if text.contains("empty ring") {
        return Some(Quorum { need: 1, found: 0, zones: false, others: Others::None });
    }
    let (_, rest) = text.split_once("at least ")?;
    let (_, found) = rest.split_once("could only find ")?;
    let zones = rest.contains("availability zones");
    Some(Quorum { need: number(rest)?, found: number(found)?, zones, others: Others::Unsaid })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn noted(line: &str, effect: Option<Effect>) -> Signs {
        let mut signs = Signs::default();
        let fields = Fields::parse(line);
        signs.note((0, 0), fields.time, &Said::in_line(effect, &fields));
        signs
    }

    #[test]
    fn a_refused_push_is_one_whatever_the_reason() {
        for (rest, effect) in [
            ("POST /loki/api/v1/push (500) 1ms Response: what\\n", Some(Effect::PushesFail)),
            ("GET /loki/api/v1/query_range?query=x (500) 1ms Response: what\\n", Some(Effect::QueriesFail)),
            ("POST /loki/api/v1/push (500) 8s Response: context canceled\\n", None),
            ("POST /loki/api/v1/push (204) 1ms", None),
            ("GET /ready (503) 1ms", None),
        ] {
            let signs = noted(&format!("level=warn ts=2026-11-22T10:00:00Z msg=\"{rest}\""), None);
            assert_eq!(signs.spells.keys().next().map(|(_, effect)| *effect), effect, "{rest}");
        }
    }

    #[test]
    fn a_store_is_known_by_its_address() {
        for (error, store) in [
            ("Get \"http://consul:8500/v1/kv/x\": dial tcp: connection refused", Some("consul:8500")),
            ("latest balancer error: dial tcp 10.0.0.9:2379: connection refused", Some("10.0.0.9:2379")),
            ("dial tcp 10.0.0.9:9095: connection refused", None),
        ] {
            assert_eq!(store_in(error), store, "{error}");
        }
    }

    #[test]
    fn the_list_at_the_end_names_the_dead() {
        let signs = noted(
            "level=warn msg=\"POST /loki/api/v1/push (500) 1ms Response: at least 2 live replicas required, could only find \
             1 - unhealthy instances: 10.0.0.2:9095,10.0.0.3:9095\\n\"",
            Some(Effect::PushesFail),
        );
        let hosts = Vec::from_iter(signs.listed.keys().map(|(_, host)| host.as_str()));
        assert_eq!(hosts, ["10.0.0.2", "10.0.0.3"]);
        assert!(signs.short.is_empty());
        let none = noted(
            "msg=x err=\"at least 2 live replicas required, could only find 1\"",
            Some(Effect::PushesFail),
        );
        let quorum = Quorum { need: 2, found: 1, zones: false, others: Others::Unsaid };
        assert_eq!(none.short[&0].0, quorum);
        let cut = noted(
            "msg=x err=\"at least 2 live replicas required, could only find 1 - unhealthy instances:\"",
            Some(Effect::PushesFail),
        );
        assert_eq!(cut.short[&0].0, Quorum { others: Others::Unhealthy, ..quorum });
    }
}
