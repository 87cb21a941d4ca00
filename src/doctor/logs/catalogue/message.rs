//! Classifies a line regardless of its process and its time. A cluster in trouble repeats its lines, so
//! recent results are cached.

use std::rc::Rc;

use xxhash_rust::xxh64::xxh64;

use super::recognise::{CatalogueHit, recognise};
use super::{Catalogue, LifecycleMark, Rating};
use crate::base::logfmt::Level;
use crate::doctor::logs::analysis::line_facts::LineFacts;
use crate::doctor::logs::analysis::process::{host, strip_random_suffix};
use crate::doctor::logs::parse::fields::Fields;

const CACHE_SLOTS: usize = 512;

/// Everything that can be derived from a line without its timestamp.
#[derive(Debug)]
pub(crate) struct ClassifiedLine {
    /// The entry that the line is counted under, followed by the entries that match its errors.
    pub(crate) matches: Vec<EntryMatch>,
    /// What the line says about the lifecycle of the process that logs it.
    pub(crate) mark: Option<LifecycleMark>,
    /// Whether the line says why a process exits, or reports a consequence of another failure.
    pub(crate) may_explain_exit: bool,
    pub(crate) facts: LineFacts,
    /// The memberlist name of a member that the line declares dead.
    pub(crate) declared_dead: Option<String>,
    /// A member's (host, name), if the line has both.
    pub(crate) alias: Option<(String, String)>,
}

/// A catalogue entry that a line is counted under.
#[derive(Debug)]
pub(crate) struct EntryMatch {
    pub(crate) entry: u32,
    /// A bit for each rule whose per-line conditions hold.
    pub(crate) rule_bits: u32,
    /// The member that the line is about.
    pub(crate) peer: String,
    /// Whether the entry only matched as the reason for another one.
    pub(crate) is_inner: bool,
}

/// A direct-mapped cache, keyed by a hash of all of a line's fields except the time.
#[derive(Debug, Default)]
pub(crate) struct MessageCache(Vec<Option<(u64, Rc<ClassifiedLine>)>>);

impl MessageCache {
    /// Returns a line's classification, its hash, and whether it was missing from the cache.
    pub(crate) fn classify(
        &mut self,
        catalogue: &'static Catalogue,
        fields: &Fields<'_>,
    ) -> (Rc<ClassifiedLine>, u64, bool) {
        let seed = xxh64(fields.msg.as_bytes(), fields.level as u64);
        let pairs = fields.pairs.iter().filter(|(name, _)| !Fields::is_time_key(name));
        let hash =
            pairs.fold(seed, |hash, (name, value)| xxh64(value.as_bytes(), xxh64(name.as_bytes(), hash)));
        self.0.resize(CACHE_SLOTS, None);
        let slot = &mut self.0[hash as usize % CACHE_SLOTS];
        if let Some((cached_hash, message)) = slot
            && *cached_hash == hash
        {
            return (Rc::clone(message), hash, false);
        }
        let message = Rc::new(ClassifiedLine::classify(catalogue, fields));
        *slot = Some((hash, Rc::clone(&message)));
        (message, hash, true)
    }
}

impl ClassifiedLine {
    fn classify(catalogue: &'static Catalogue, fields: &Fields<'_>) -> Self {
        let recognised = recognise(catalogue, fields);
        let hits = || recognised.line.iter().chain(&recognised.inner);
        let entry = |hit: &CatalogueHit<'_>| &catalogue.entries[hit.entry];
        let is_known = hits().next().is_some();
        let mut message = Self {
            matches: Vec::new(),
            mark: hits().find_map(|hit| entry(hit).mark),
            may_explain_exit: hits().any(|hit| {
                entry(hit).mark == Some(LifecycleMark::Crashed) || entry(hit).verdict == Rating::Secondary
            }),
            facts: LineFacts::from_query_log(fields),
            declared_dead: None,
            alias: None,
        };
        if !is_known && fields.level < Level::Warn {
            return message;
        }
        // The pattern ingester has its own ring, which neither pushes nor queries need.
        let is_about_patterns = ["component", "method"]
            .iter()
            .any(|name| fields.get(name).is_some_and(|value| value.to_ascii_lowercase().contains("pattern")));
        let effect = recognised.line.as_ref().filter(|_| !is_about_patterns);
        message.facts = LineFacts::from_line(effect.and_then(|hit| catalogue.effect(hit.entry)), fields);
        let mut dead = hits().filter(|hit| entry(hit).mark == Some(LifecycleMark::PeerFailed));
        message.declared_dead = dead.find_map(CatalogueHit::peer).map(str::to_owned);
        // Only lines about a state exchange have both the member's name and its address.
        if let Some(peer) = hits().find_map(CatalogueHit::peer).filter(|peer| !peer.contains(':'))
            && let Some((_, address)) = fields.msg.split_once("dial tcp ")
        {
            let address = host(address.split(": ").next().unwrap_or_default());
            message.alias = Some((address.to_owned(), strip_random_suffix(peer).to_owned()));
        }
        let Some(hit) = &recognised.line else { return message };
        let inner = &recognised.inner;
        message.matches.push(EntryMatch::from_hit(catalogue, fields, hit, inner, false));
        // If a line reports the consequence of another failure, its error is that failure. Otherwise the
        // error is just the reason.
        let rating = |hit: &CatalogueHit<'_>| entry(hit).verdict;
        let is_secondary = rating(hit) == Rating::Secondary;
        let is_mild = matches!(rating(hit), Rating::Harmless | Rating::Look | Rating::Wait);
        let root = inner.iter().position(|inner| {
            is_secondary && rating(inner) != Rating::Secondary
                || is_mild && catalogue.is_decisive(inner.entry)
        });
        let inner_matches = inner.iter().enumerate();
        let inner_matches = inner_matches
            .map(|(index, hit)| EntryMatch::from_hit(catalogue, fields, hit, &[], Some(index) != root));
        message.matches.extend(inner_matches);
        message
    }
}

impl EntryMatch {
    fn from_hit(
        catalogue: &Catalogue,
        fields: &Fields<'_>,
        hit: &CatalogueHit<'_>,
        inner: &[CatalogueHit<'_>],
        is_inner: bool,
    ) -> Self {
        let value = |name: &str| {
            let captured =
                hit.captures.iter().find(|(capture_name, _)| *capture_name == name).map(|(_, value)| *value);
            captured.or_else(|| fields.get(name))
        };
        let has_inner = |id: &str| inner.iter().any(|hit| catalogue.entries[hit.entry].id == id);
        let rules = catalogue.rules(hit.entry).enumerate();
        let rule_bits = rules.map(|(index, rule)| u32::from(rule.matches_line(value, has_inner)) << index);
        let peer = catalogue.entries[hit.entry].peer.iter().find_map(|name| value(name));
        Self {
            entry: hit.entry as u32,
            rule_bits: rule_bits.fold(0, |bits, bit| bits | bit),
            peer: strip_random_suffix(peer.unwrap_or_default()).to_owned(),
            is_inner,
        }
    }
}
