use super::packed::{Unpacked, pack, unpack};
use super::{LONGEST_LINK, LinkError, Shared, TooLong, minimal};
use crate::base::go::duration;
use crate::base::query;
use crate::base::time::Instant;
use crate::sim::experiment::catalog;
use crate::sim::{Scenario, ScenarioError};

/// Size limit for reading, in bytes. Larger than for writing, as others may add to a link.
const LONGEST_READ: usize = 200_000;

/// Size limit of a name in a link, in bytes.
const LONGEST_NAME: usize = 300;

impl Shared {
    /// The query of a link: `scenario=NAME&seed=7&t=42.18s&view=mesh`. A scenario that is not built in is packed into
    /// `s=`.
    pub fn to_link(&self) -> Result<String, TooLong> {
        let link = self.query(self.is_built_in());
        if link.len() > LONGEST_LINK { Err(TooLong { length: link.len() }) } else { Ok(link) }
    }

    /// The same with the scenario inside, whatever its length: for files, which no site stands behind.
    pub(super) fn to_whole_link(&self) -> String {
        self.query(false)
    }

    fn query(&self, is_named: bool) -> String {
        let seed = self.scenario.seed.to_string();
        let at = instant_text(self.at);
        let fingerprint = self.fingerprint.map(|fingerprint| format!("{fingerprint:016x}"));
        let packed = (!is_named).then(|| pack(&minimal(&self.scenario).to_string()));
        let which = match &packed {
            Some(packed) => [Some(("s", &**packed)), None],
            None => [Some(("scenario", &*self.scenario.name)), Some(("seed", &*seed))],
        };
        let look = [
            Some(("t", &*at)),
            Some(("view", &*self.picture)).filter(|(_, picture)| !picture.is_empty()),
            self.second.as_deref().map(|second| ("view2", second)),
            self.observer.as_deref().map(|observer| ("observer", observer)),
            self.selected.as_deref().map(|selected| ("selected", selected)),
            self.follow.as_deref().map(|follow| ("follow", follow)),
            self.stream.as_deref().map(|stream| ("stream", stream)),
            fingerprint.as_deref().map(|fingerprint| ("fp", fingerprint)),
        ];
        query::write(which.into_iter().chain(look).flatten())
    }

    /// Reads the query of a link; `None` if it has no scenario. Ignores unknown names.
    pub fn from_link(link: &str) -> Result<Option<Self>, LinkError> {
        if link.len() > LONGEST_READ {
            return Err(LinkError::TooLong { what: "the link", length: link.len(), most: LONGEST_READ });
        }
        let scenario = match (text(link, "s", LONGEST_READ)?, text(link, "scenario", LONGEST_NAME)?) {
            (Some(packed), _) => packed_scenario(&packed)?,
            (None, Some(name)) => {
                let mut scenario = built_in(&name)?;
                if let Some(seed) = parsed(link, "seed", "a whole number", |seed| seed.parse().ok())? {
                    scenario.seed = seed;
                }
                scenario
            }
            (None, None) => return Ok(None),
        };
        let name = |name| text(link, name, LONGEST_NAME);
        Ok(Some(Self {
            scenario,
            at: parsed(link, "t", "a duration such as 42.18s or 1m0s", parse_instant)?.unwrap_or_default(),
            picture: name("view")?.unwrap_or_default(),
            second: name("view2")?,
            observer: name("observer")?,
            selected: name("selected")?,
            follow: name("follow")?,
            stream: text(link, "stream", LONGEST_READ)?,
            fingerprint: fingerprint(link)?,
        }))
    }

    /// Whether a link names an instant. Without one the simulator chooses, see [`opens_at`](crate::simulator::story::opens_at).
    pub fn names_instant(link: &str) -> bool {
        query::read(link).any(|(name, _)| name == "t")
    }

    /// The same link without its instant, so that the story is told from where it begins.
    pub fn without_instant(link: &str) -> String {
        Vec::from_iter(link.split('&').filter(|part| !part.starts_with("t="))).join("&")
    }

    /// Whether a scenario is built in and unchanged, except for its seed.
    pub fn is_built_in(&self) -> bool {
        let known = catalog::find(&self.scenario.name);
        known.is_some_and(|known| Scenario { seed: self.scenario.seed, ..known } == self.scenario)
    }
}

/// An instant in a link or file: the time since the start, in ASCII.
pub(super) fn instant_text(at: Instant) -> String {
    duration::format(at.since(Instant::START)).replace('\u{b5}', "u")
}

pub(super) fn parse_instant(text: &str) -> Option<Instant> {
    duration::parse(text).ok().map(|since| Instant::START + since)
}

pub(super) fn parse_fingerprint(text: &str) -> Option<u64> {
    let is_hex = text.len() == 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    u64::from_str_radix(text, 16).ok().filter(|_| is_hex)
}

/// The scenario that travels in a link.
fn packed_scenario(packed: &str) -> Result<Scenario, LinkError> {
    // URL-safe base 64 contains no such marks.
    let Unpacked { text, is_checked } = unpack(packed.trim_end_matches(is_mark))?;
    Scenario::parse(&text).map_err(|error| match error {
        // Only valid scenarios are packed, so an unknown field means that a character has changed.
        ScenarioError::Shape { .. } if !is_checked => {
            LinkError::Packed { reason: "it is not a valid scenario".to_owned() }
        }
        error => error.into(),
    })
}

/// The fingerprint. Only the page writes it, so an invalid one means that the link is damaged.
fn fingerprint(link: &str) -> Result<Option<u64>, LinkError> {
    let value = text(link, "fp", LONGEST_NAME)?;
    let read = |value: String| {
        let fingerprint = parse_fingerprint(value.trim_end_matches(is_mark));
        fingerprint.ok_or(LinkError::Fingerprint { value })
    };
    value.map(read).transpose()
}

/// Whether a character belongs to the sentence around the link and not to a value.
fn is_mark(c: char) -> bool {
    !c.is_ascii_alphanumeric() && !matches!(c, '-' | '_')
}

/// The built-in scenario that a link names. If there is none, the error has the whole value.
fn built_in(name: &str) -> Result<Scenario, LinkError> {
    catalog::find(name.trim_end_matches(is_mark)).ok_or_else(|| LinkError::UnknownScenario {
        name: name.to_owned(),
        known: catalog::names().collect::<Vec<_>>().join(", "),
    })
}

/// The last value with this name.
fn text(link: &str, name: &'static str, most: usize) -> Result<Option<String>, LinkError> {
    let Some((_, value)) = query::read(link).filter(|(known, _)| *known == name).last() else {
        return Ok(None);
    };
    let value = value.ok_or(LinkError::Escape { name })?;
    if value.len() > most {
        return Err(LinkError::TooLong { what: name, length: value.len(), most });
    }
    Ok(Some(value))
}

fn parsed<T>(
    link: &str,
    name: &'static str,
    allowed: &str,
    parse: impl FnOnce(&str) -> Option<T>,
) -> Result<Option<T>, LinkError> {
    let Some(value) = text(link, name, LONGEST_NAME)? else { return Ok(None) };
    match parse(value.trim_end_matches(is_mark)) {
        Some(parsed) => Ok(Some(parsed)),
        None => Err(LinkError::Value { name, value, allowed: allowed.to_owned() }),
    }
}
