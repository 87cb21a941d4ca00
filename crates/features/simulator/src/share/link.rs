//! Encodes a `RunLink` as a URL query string, and parses it back.

use ringside_engine::base::go::duration;
use ringside_engine::base::query;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::{Scenario, ScenarioError};

use super::minimal::minimal_json;
use super::packed::{UnpackedText, pack, unpack};
use super::{LinkError, LinkTooLong, MAX_LINK_BYTES, RunLink, check_length};

/// The size limit for parsing a link. It is higher than the limit for writing one, because other tools may
/// append to a link.
const MAX_PARSED_LINK_BYTES: usize = 200_000;

/// The size limit for a name or another short value in a link.
const MAX_NAME_BYTES: usize = 300;

impl RunLink {
    /// The query string of a link: `scenario=NAME&seed=7&t=42.18s&view=mesh`. A scenario that isn't built in
    /// is packed into `s=`.
    pub fn to_query_string(&self) -> Result<String, LinkTooLong> {
        let link = self.encode_query();
        if link.len() > MAX_LINK_BYTES { Err(LinkTooLong { length: link.len() }) } else { Ok(link) }
    }

    /// Like [`Self::to_query_string`], but also beyond the length that works everywhere. `None` if the link
    /// would be too long to open.
    pub fn to_long_query_string(&self) -> Option<String> {
        // Random tokens hardly compress, which tells the outcome without packing megabytes.
        let token_count: usize = self.scenario.options.tokens_files.values().map(Vec::len).sum();
        let link = (token_count * size_of::<u32>() <= MAX_PARSED_LINK_BYTES).then(|| self.encode_query());
        link.filter(|link| link.len() <= MAX_PARSED_LINK_BYTES)
    }

    fn encode_query(&self) -> String {
        let seed = self.scenario.seed.to_string();
        let at = format_instant(self.at);
        let fingerprint = self.fingerprint.map(|fingerprint| format!("{fingerprint:016x}"));
        let position = self.position.map(|key| key.to_string());
        let packed = (!self.is_built_in()).then(|| pack(&minimal_json(&self.scenario).to_string()));
        let scenario_params = match &packed {
            Some(packed) => [Some(("s", &**packed)), None],
            None => [Some(("scenario", &*self.scenario.name)), Some(("seed", &*seed))],
        };
        let view_params = [
            Some(("t", &*at)),
            Some(("view", &*self.picture)).filter(|(_, view)| !view.is_empty()),
            self.second.as_deref().map(|view| ("view2", view)),
            self.observer.as_deref().map(|observer| ("observer", observer)),
            self.selected.as_deref().map(|selected| ("selected", selected)),
            self.follow.as_deref().map(|follow| ("follow", follow)),
            self.stream.as_deref().map(|stream| ("stream", stream)),
            position.as_deref().map(|position| ("position", position)),
            fingerprint.as_deref().map(|fingerprint| ("fp", fingerprint)),
        ];
        query::encode(scenario_params.into_iter().chain(view_params).flatten())
    }

    /// Parses a link's query string; `None` if it has no scenario. Ignores unknown parameters.
    pub fn from_query_string(link: &str) -> Result<Option<Self>, LinkError> {
        check_length("the link", link.len(), MAX_PARSED_LINK_BYTES)?;
        let short_param = |name| text_param(link, name, MAX_NAME_BYTES);
        let scenario = match (text_param(link, "s", MAX_PARSED_LINK_BYTES)?, short_param("scenario")?) {
            (Some(packed), _) => unpack_scenario(&packed)?,
            (None, Some(name)) => {
                let mut scenario = find_built_in(&name)?;
                if let Some(seed) = parse_param(link, "seed", "a whole number", |seed| seed.parse().ok())? {
                    scenario.seed = seed;
                }
                scenario
            }
            (None, None) => return Ok(None),
        };
        Ok(Some(Self {
            scenario,
            at: parse_param(link, "t", "a duration such as 42.18s or 1m0s", parse_instant)?
                .unwrap_or_default(),
            picture: short_param("view")?.unwrap_or_default(),
            second: short_param("view2")?,
            observer: short_param("observer")?,
            selected: short_param("selected")?,
            follow: short_param("follow")?,
            stream: text_param(link, "stream", MAX_PARSED_LINK_BYTES)?,
            position: parse_param(link, "position", "a whole number", |key| key.parse().ok())?,
            fingerprint: fingerprint_param(link)?,
        }))
    }

    /// Whether a link specifies an instant. Without one, the simulator chooses where to start.
    pub fn has_instant(link: &str) -> bool {
        query::decode(link).any(|(name, _)| name == "t")
    }

    /// Removes the instant (`t`) from a link, so that the scenario plays from the beginning.
    pub fn without_instant(link: &str) -> String {
        link.split('&').filter(|part| !part.starts_with("t=")).collect::<Vec<_>>().join("&")
    }

    /// Whether a scenario is built in and unchanged, except for its seed.
    pub fn is_built_in(&self) -> bool {
        catalog::contains(&self.scenario)
    }
}

/// Formats an instant for a link or a file, as the time since the start in ASCII.
pub(super) fn format_instant(at: Instant) -> String {
    duration::format(at.since(Instant::START)).replace('µ', "u")
}

pub(super) fn parse_instant(text: &str) -> Option<Instant> {
    duration::parse(text).ok().map(|elapsed| Instant::START + elapsed)
}

pub(super) fn parse_fingerprint(text: &str) -> Option<u64> {
    let is_hex = text.len() == 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    u64::from_str_radix(text, 16).ok().filter(|_| is_hex)
}

/// Unpacks and parses the scenario in a link's `s` parameter.
fn unpack_scenario(packed: &str) -> Result<Scenario, LinkError> {
    // Strip punctuation that the surrounding text added to the link. This is safe because URL-safe Base64
    // contains none besides `-` and `_`.
    let UnpackedText { text, is_verified: has_checksum } = unpack(packed.trim_end_matches(is_punctuation))?;
    Scenario::parse(&text).map_err(|error| match error {
        // Without a checksum, report a malformed scenario as a corrupted link, because only valid scenarios
        // are ever packed.
        ScenarioError::Shape { .. } if !has_checksum => {
            LinkError::Packed { reason: "it is not a valid scenario".to_owned() }
        }
        error => error.into(),
    })
}

/// Parses the `fp` parameter. Only the web UI writes fingerprints, so an invalid one means that the link is
/// damaged.
fn fingerprint_param(link: &str) -> Result<Option<u64>, LinkError> {
    let value = text_param(link, "fp", MAX_NAME_BYTES)?;
    let parse = |value: String| {
        let fingerprint = parse_fingerprint(value.trim_end_matches(is_punctuation));
        fingerprint.ok_or(LinkError::Fingerprint { value })
    };
    value.map(parse).transpose()
}

/// Whether a trailing character is punctuation from the sentence that the link was pasted into, rather than
/// part of a value.
fn is_punctuation(c: char) -> bool {
    !c.is_ascii_alphanumeric() && !matches!(c, '-' | '_')
}

/// Looks up the built-in scenario that a link names. The error contains the untrimmed name.
fn find_built_in(name: &str) -> Result<Scenario, LinkError> {
    catalog::find(name.trim_end_matches(is_punctuation)).ok_or_else(|| LinkError::UnknownScenario {
        name: name.to_owned(),
        known: catalog::names().collect::<Vec<_>>().join(", "),
    })
}

/// The decoded value of the last parameter called `name`.
fn text_param(link: &str, name: &'static str, max_len: usize) -> Result<Option<String>, LinkError> {
    let Some((_, value)) = query::decode(link).filter(|(key, _)| *key == name).last() else {
        return Ok(None);
    };
    let value = value.ok_or(LinkError::Escape { name })?;
    check_length(name, value.len(), max_len)?;
    Ok(Some(value))
}

fn parse_param<T>(
    link: &str,
    name: &'static str,
    allowed: &str,
    parse: impl FnOnce(&str) -> Option<T>,
) -> Result<Option<T>, LinkError> {
    let Some(value) = text_param(link, name, MAX_NAME_BYTES)? else { return Ok(None) };
    match parse(value.trim_end_matches(is_punctuation)) {
        Some(parsed) => Ok(Some(parsed)),
        None => Err(LinkError::Value { name, value, allowed: allowed.to_owned() }),
    }
}
