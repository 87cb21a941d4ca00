//! What a line says, regardless of its process and its time. A cluster in trouble repeats its lines, so the latest messages are
//! remembered.

use std::rc::Rc;

use xxhash_rust::xxh64::xxh64;

use super::recognise::{Hit, recognise};
use super::{Catalogue, Mark, Rating};
use crate::base::logfmt::Level;
use crate::doctor::logs::analysis::line_facts::Said;
use crate::doctor::logs::analysis::process::{host, without_suffix};
use crate::doctor::logs::parse::fields::Fields;

/// Maximum number of messages that are remembered.
const PLACES: usize = 512;

/// What is known of a line without its time.
#[derive(Debug)]
pub(crate) struct Message {
    /// The entry that it is counted under, then those that match its errors.
    pub(crate) counted: Vec<Counted>,
    /// What it says about the process that logs it.
    pub(crate) mark: Option<Mark>,
    /// Whether it says why a process ends, or reports a consequence of another failure.
    pub(crate) is_end: bool,
    pub(crate) said: Said,
    /// A name under which it declares a member dead.
    pub(crate) dead: Option<String>,
    /// The host of a member, and its name.
    pub(crate) alias: Option<(String, String)>,
}

/// An entry that a line counts for.
#[derive(Debug)]
pub(crate) struct Counted {
    pub(crate) entry: u32,
    /// Rules whose conditions on single lines hold, as bits.
    pub(crate) traits: u32,
    /// The member that it is about.
    pub(crate) peer: String,
    /// Whether it is only the reason for another one.
    pub(crate) is_inner: bool,
}

/// The latest messages, by a hash of all their fields but the time.
#[derive(Debug, Default)]
pub(crate) struct Messages(Vec<Option<(u64, Rc<Message>)>>);

impl Messages {
    /// What a line says, its hash, and whether that is new.
    pub(crate) fn read(
        &mut self,
        catalogue: &'static Catalogue,
        fields: &Fields<'_>,
    ) -> (Rc<Message>, u64, bool) {
        let start = xxh64(fields.msg.as_bytes(), fields.level as u64);
        let pairs = fields.pairs.iter().filter(|(name, _)| !Fields::is_time(name));
        let hash =
            pairs.fold(start, |hash, (name, value)| xxh64(value.as_bytes(), xxh64(name.as_bytes(), hash)));
        self.0.resize(PLACES, None);
        let place = &mut self.0[hash as usize % PLACES];
        if let Some((known, message)) = place
            && *known == hash
        {
            return (Rc::clone(message), hash, false);
        }
        let message = Rc::new(Message::of(catalogue, fields));
        *place = Some((hash, Rc::clone(&message)));
        (message, hash, true)
    }
}

impl Message {
    fn of(catalogue: &'static Catalogue, fields: &Fields<'_>) -> Self {
        let recognised = recognise(catalogue, fields);
        let hits = || recognised.line.iter().chain(&recognised.inner);
        let entry = |hit: &Hit<'_>| &catalogue.entries[hit.entry];
        let is_known = hits().next().is_some();
        let mut message = Self {
            counted: Vec::new(),
            mark: hits().find_map(|hit| entry(hit).mark),
            is_end: hits()
                .any(|hit| entry(hit).mark == Some(Mark::Crashed) || entry(hit).verdict == Rating::Secondary),
            said: Said::in_query(fields),
            dead: None,
            alias: None,
        };
        if !is_known && fields.level < Level::Warn {
            return message;
        }
        // Patterns have a ring of their own, and neither pushes nor queries need it.
        let is_about_patterns = ["component", "method"]
            .iter()
            .any(|name| fields.get(name).is_some_and(|value| value.to_ascii_lowercase().contains("pattern")));
        let effect = recognised.line.as_ref().filter(|_| !is_about_patterns);
        message.said = Said::in_line(effect.and_then(|hit| catalogue.effect(hit.entry)), fields);
        let mut dead = hits().filter(|hit| entry(hit).mark == Some(Mark::PeerFailed));
        message.dead = dead.find_map(Hit::peer).map(str::to_owned);
        // Only an exchange of state has both the name of the member and its address.
        if let Some(peer) = hits().find_map(Hit::peer).filter(|peer| !peer.contains(':'))
            && let Some((_, address)) = fields.msg.split_once("dial tcp ")
        {
            let address = host(address.split(": ").next().unwrap_or_default());
            message.alias = Some((address.to_owned(), without_suffix(peer).to_owned()));
        }
        let Some(hit) = &recognised.line else { return message };
        let inner = &recognised.inner;
        message.counted.push(Counted::of(catalogue, fields, hit, inner, false));
        // For a line that reports another failure, the error is that failure. For all others it is just the reason.
        let rating = |hit: &Hit<'_>| entry(hit).verdict;
        let is_echo = rating(hit) == Rating::Secondary;
        let is_mild = matches!(rating(hit), Rating::Harmless | Rating::Look | Rating::Wait);
        let root = inner.iter().position(|inner| {
            is_echo && rating(inner) != Rating::Secondary || is_mild && catalogue.decides(inner.entry)
        });
        let counted = inner.iter().enumerate();
        let counted =
            counted.map(|(place, hit)| Counted::of(catalogue, fields, hit, &[], Some(place) != root));
        message.counted.extend(counted);
        message
    }
}

impl Counted {
    fn of(
        catalogue: &Catalogue,
        fields: &Fields<'_>,
        hit: &Hit<'_>,
        inner: &[Hit<'_>],
        is_inner: bool,
    ) -> Self {
        let value = |name: &str| {
            let captured = hit.captures.iter().find(|(known, _)| *known == name).map(|(_, value)| *value);
            captured.or_else(|| fields.get(name))
        };
        let has_inner = |id: &str| inner.iter().any(|hit| catalogue.entries[hit.entry].id == id);
        let rules = catalogue.rules(hit.entry).enumerate();
        let traits = rules.map(|(number, rule)| u32::from(rule.fits_line(value, has_inner)) << number);
        let peer = catalogue.entries[hit.entry].peer.iter().find_map(|name| value(name));
        Self {
            entry: hit.entry as u32,
            traits: traits.fold(0, |all, one| all | one),
            peer: without_suffix(peer.unwrap_or_default()).to_owned(),
            is_inner,
        }
    }
}
