//! Classifies a log line independently of its process and its timestamp. A failing cluster logs the same
//! lines repeatedly, so recent results are cached.

use std::rc::Rc;

use ringside_engine::base::logfmt::Level;
use xxhash_rust::xxh64::xxh64;

use super::recognise::{CatalogueHit, recognise};
use super::{Catalogue, EntryRole, LifecycleMark, Rating};
use crate::logs::analysis::groups::{Delivery, GroupKey};
use crate::logs::analysis::line_facts::LineFacts;
use crate::logs::analysis::process::{host_of, strip_random_suffix};
use crate::logs::parse::envelope::unwrap_line;
use crate::logs::parse::fields::{LogFields, TIME_KEYS};
use crate::logs::parse::request::{LoggedRequest, Outcome, Reporter, is_for_other_backend};

const CACHE_SLOTS: usize = 512;

/// Everything that can be derived from a line without its timestamp.
#[derive(Debug, Default)]
pub(crate) struct ClassifiedLine {
    /// The catalogue entry that the line is counted under, followed by the entries that match the errors
    /// nested in it.
    pub(crate) matches: Vec<EntryMatch>,
    /// Whether a harmless message has an error that no entry knows. Then all of `matches` count as nested.
    pub(crate) has_unknown_error: bool,
    /// What the line says about the lifecycle of the process that logs it.
    pub(crate) mark: Option<LifecycleMark>,
    /// Whether the line says why a process exits, or reports a consequence of another failure.
    pub(crate) may_explain_exit: bool,
    pub(crate) facts: LineFacts,
    pub(crate) request: Option<LoggedRequest>,
    /// Whether `matches` begins with an entry for the error of `request`.
    pub(crate) is_error_known: bool,
    /// The memberlist name of a member that the line declares dead.
    pub(crate) declared_dead: Option<String>,
    /// A member's (host, name), if the line has both.
    pub(crate) alias: Option<(String, String)>,
}

/// A catalogue entry that a line is counted under.
#[derive(Debug)]
pub(crate) struct EntryMatch {
    /// The key of the line's group, without the process, the run and the peer.
    pub(crate) key: GroupKey,
    /// The member that the line is about.
    pub(crate) peer: String,
}

/// A direct-mapped cache, keyed by a hash of all of a line's fields except the time.
#[derive(Debug, Default)]
pub(crate) struct MessageCache(Vec<Option<(u64, Rc<ClassifiedLine>)>>);

impl MessageCache {
    /// Returns a line's classification, its hash, and whether it was missing from the cache.
    pub(crate) fn classify(&mut self, fields: &LogFields<'_>) -> (Rc<ClassifiedLine>, u64, bool) {
        let seed = xxh64(fields.msg.as_bytes(), fields.level as u64);
        let pairs = fields.pairs.iter().filter(|(name, _)| !TIME_KEYS.contains(&name.as_ref()));
        let hash =
            pairs.fold(seed, |hash, (name, value)| xxh64(value.as_bytes(), xxh64(name.as_bytes(), hash)));
        self.0.resize(CACHE_SLOTS, None);
        let slot = &mut self.0[hash as usize % CACHE_SLOTS];
        if let Some((cached_hash, classified)) = slot
            && *cached_hash == hash
        {
            return (Rc::clone(classified), hash, false);
        }
        let classified = Rc::new(ClassifiedLine::classify(Catalogue::embedded(), fields));
        *slot = Some((hash, Rc::clone(&classified)));
        (classified, hash, true)
    }
}

impl ClassifiedLine {
    pub(crate) fn is_of_gateway(&self) -> bool {
        self.request.as_ref().is_some_and(|request| request.reporter == Reporter::Gateway)
    }

    pub(crate) fn reports_failure(&self) -> bool {
        self.facts.is_failure() || self.request.as_ref().is_some_and(|it| it.outcome() != Outcome::Succeeded)
    }

    fn classify(catalogue: &'static Catalogue, fields: &LogFields<'_>) -> Self {
        if let Some(request) = LoggedRequest::of_gateway(fields) {
            let facts = LineFacts::from_line(None, Some(&request), &LogFields::default());
            return Self { facts, request: Some(request), ..Self::default() };
        }

        // Mimir has the same errors as Loki, but they say nothing about Loki's ring.
        if is_for_other_backend(fields) {
            return Self::default();
        }

        let hits = recognise(fields);
        if let Some((hit, request)) = unwrap_client(fields, &hits) {
            let wording = EntryMatch::from_hit(catalogue, fields, hit, &[], false);
            return Self::of_client(catalogue, wording, request);
        }
        Self::of_hits(catalogue, fields, hits, LoggedRequest::of_loki(fields))
    }

    /// A client's own entry only unwraps the request. If Loki's error is known, the line counts as that error.
    fn of_client(catalogue: &'static Catalogue, mut wording: EntryMatch, request: LoggedRequest) -> Self {
        let delivery = if request.outcome().is_loss() { Delivery::Dropped } else { Delivery::Retried };
        let fields = request.to_line_of_loki();
        let hits = if request.status.is_some() { recognise(&fields) } else { Vec::new() };
        let mut classified = Self::of_hits(catalogue, &fields, hits, Some(request));
        if !classified.is_error_known {
            classified.matches.clear();
        }

        wording.key.is_inner = classified.is_error_known;
        classified.matches.push(wording);
        classified.matches.iter_mut().for_each(|it| it.key.delivery = Some(delivery));
        // What Loki's error says about the life of a process isn't about the client.
        Self { has_unknown_error: false, mark: None, may_explain_exit: false, ..classified }
    }

    fn of_hits(
        catalogue: &'static Catalogue,
        fields: &LogFields<'_>,
        mut hits: Vec<CatalogueHit<'_>>,
        request: Option<LoggedRequest>,
    ) -> Self {
        let entry_of = |hit: &CatalogueHit<'_>| &catalogue.entries[hit.entry_index];
        let mut has_unknown_error = false;
        if let Some((hit, inner_hits)) = hits.split_first()
            && hit.has_unexpected_error(fields, inner_hits)
        {
            // The error takes the place of the message.
            match inner_hits.iter().position(|hit| entry_of(hit).verdict != Rating::Harmless) {
                Some(index) => hits = hits.split_off(index + 1),
                None => has_unknown_error = true,
            }
        }

        let mut classified = Self {
            has_unknown_error,
            mark: hits.iter().find_map(|hit| entry_of(hit).mark),
            may_explain_exit: hits.iter().any(|hit| {
                entry_of(hit).mark == Some(LifecycleMark::Crashed)
                    || entry_of(hit).verdict == Rating::Secondary
            }),
            facts: LineFacts::from_query_log(fields),
            ..Self::default()
        };
        if hits.is_empty() && fields.level < Level::Warn {
            return classified;
        }
        // The pattern ingester has its own ring, which neither pushes nor queries need.
        let is_pattern_ingester = ["component", "method"]
            .iter()
            .any(|name| fields.get(name).is_some_and(|value| value.to_ascii_lowercase().contains("pattern")));
        let effect_hit = hits.first().filter(|_| !is_pattern_ingester);
        let effect = effect_hit.and_then(|hit| catalogue.effect(hit.entry_index));
        classified.facts = LineFacts::from_line(effect, request.as_ref(), fields);
        classified.request = request;
        classified.is_error_known =
            !has_unknown_error && hits.first().is_some_and(|hit| entry_of(hit).verdict != Rating::Harmless);
        let mut peer_failed_hits =
            hits.iter().filter(|hit| entry_of(hit).mark == Some(LifecycleMark::PeerFailed));
        classified.declared_dead = peer_failed_hits.find_map(|hit| hit.capture("peer")).map(str::to_owned);
        // Only lines about a memberlist push/pull have both the member's name and its address.
        if let Some(peer) = hits.iter().find_map(|hit| hit.capture("peer")).filter(|peer| !peer.contains(':'))
            && let Some((_, address)) = fields.msg.split_once("dial tcp ")
        {
            let address = host_of(address.split(": ").next().unwrap_or_default());
            classified.alias = Some((address.to_owned(), strip_random_suffix(peer).to_owned()));
        }
        let Some((hit, inner_hits)) = hits.split_first() else { return classified };
        classified.matches.push(EntryMatch::from_hit(catalogue, fields, hit, inner_hits, has_unknown_error));
        // If a line reports the consequence of another failure, its nested error is that failure, and counts
        // as a match of its own. Otherwise the nested error only explains the line.
        let rating = |hit: &CatalogueHit<'_>| entry_of(hit).verdict;
        let is_secondary = rating(hit) == Rating::Secondary;
        let is_mild = matches!(rating(hit), Rating::Harmless | Rating::Look | Rating::Wait);
        let root_cause_index = inner_hits.iter().position(|inner_hit| {
            is_secondary && rating(inner_hit) != Rating::Secondary
                || is_mild && catalogue.overrides_outer_verdict(inner_hit.entry_index)
        });
        for (index, hit) in inner_hits.iter().enumerate() {
            let is_inner = Some(index) != root_cause_index;
            classified.matches.push(EntryMatch::from_hit(catalogue, fields, hit, &[], is_inner));
        }
        classified
    }
}

/// Whether a gateway or a client wrote this line about its requests to Loki.
pub(crate) fn is_about_requests_to_loki(line: &str) -> bool {
    let unwrapped = unwrap_line(line);
    let fields = unwrapped.body.fields();
    // A client names its output when it starts, which may be long before its first failure.
    let names_output =
        fields.is_log_line() && ["loki.write.", "[output:loki:"].iter().any(|it| line.contains(it));
    names_output || LoggedRequest::of_gateway(&fields).is_some() || client_request(&fields).is_some()
}

/// The failed push that a client's line reports.
pub(crate) fn client_request(fields: &LogFields<'_>) -> Option<LoggedRequest> {
    unwrap_client(fields, &recognise(fields)).map(|(_, request)| request)
}

/// Also returns the hit for the client's own wording.
fn unwrap_client<'h, 'l>(
    fields: &LogFields<'_>,
    hits: &'h [CatalogueHit<'l>],
) -> Option<(&'h CatalogueHit<'l>, LoggedRequest)> {
    let catalogue = Catalogue::embedded();
    let entry_of = |hit: &CatalogueHit<'_>| &catalogue.entries[hit.entry_index];
    let hit = hits.iter().find(|hit| catalogue.has_role(&entry_of(hit).id, EntryRole::Client))?;
    Some((hit, LoggedRequest::of_client(fields, entry_of(hit).verdict == Rating::Act)?))
}

impl EntryMatch {
    fn from_hit(
        catalogue: &Catalogue,
        fields: &LogFields<'_>,
        hit: &CatalogueHit<'_>,
        inner_hits: &[CatalogueHit<'_>],
        is_inner: bool,
    ) -> Self {
        let lookup_value = |name: &str| {
            // Each caller has its own name for the error, and a typed line has no fields at all.
            hit.capture(name).or_else(|| fields.get(name)).or_else(|| match name {
                "err" => fields.errors().next().or_else(|| (!fields.is_structured).then_some(&*fields.msg)),
                "addr" | "address" => fields.get("ingester").or_else(|| fields.dialled_address()),
                _ => None,
            })
        };
        let has_inner = |id: &str| inner_hits.iter().any(|hit| catalogue.entries[hit.entry_index].id == id);
        let rules = catalogue.rules(hit.entry_index).enumerate();
        let rule_bits =
            rules.map(|(index, rule)| u32::from(rule.matches_line(lookup_value, has_inner)) << index);
        let peer = catalogue.entries[hit.entry_index].peer.iter().find_map(|name| lookup_value(name));
        let entry = hit.entry_index as u32;
        let key = GroupKey { entry, rule_bits: rule_bits.sum(), is_inner, ..GroupKey::default() };
        Self { key, peer: strip_random_suffix(peer.unwrap_or_default()).to_owned() }
    }
}
