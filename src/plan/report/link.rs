//! A plan as a link: what was asked, without anything secret.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::doctor::config::{changes, examine, masked};
use crate::plan::Asked;
use crate::simulator::share::{LONGEST_LINK, LinkError, pack, unpack};

impl Asked {
    /// The part of a link after its `#`. Nothing if it would be too long, or if the answer rests on what a link must not have.
    pub fn to_link(&self) -> Option<String> {
        let (old, new) = self.texts().ok()?;
        let mut differing = BTreeSet::new();
        if !old.trim().is_empty() {
            let examined = (examine(&old).ok()?, examine(&new).ok()?);
            let found = changes((&old, &examined.0), (&new, &examined.1));
            differing.extend(found.into_iter().filter_map(|change| change.line));
        }
        let masked = Self {
            old: masked(&old, &BTreeSet::new())?,
            new: masked(&new, &differing)?,
            ring: None,
            ..self.clone()
        };
        let (own, other) = (self.first().ok()?, masked.first().ok()?);
        if own.headline != other.headline || own.rows != other.rows {
            return None;
        }
        let packed = pack(&serde_json::to_string(&masked).ok()?);
        (packed.len() <= LONGEST_LINK).then_some(packed)
    }

    /// What a link asks.
    pub fn from_link(link: &str) -> Result<Self, LinkError> {
        let text = unpack(link)?.text;
        let damaged = |error: serde_json::Error| LinkError::Packed { reason: error.to_string() };
        let value: Value = serde_json::from_str(&text).map_err(damaged)?;
        serde_json::from_value(value).map_err(damaged)
    }
}
