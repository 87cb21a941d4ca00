//! Reads a released enum and its extension as if they were one enum.
//!
//! `#[serde(untagged)]` would only say that nothing matched, without the field or the reason.

use std::fmt;

use serde::de::value::{EnumAccessDeserializer, StrDeserializer};
use serde::de::{DeserializeSeed, EnumAccess, Error as _, VariantAccess, Visitor};
use serde::{Deserialize, Deserializer};

/// An enum with more variants for a released one.
pub(super) trait Extension {
    /// The names of the variants in JSON.
    const NAMES: &[&str];
}

pub(super) fn deserialize<'de, D, Released, Added, Both>(
    deserializer: D,
    from_released: fn(Released) -> Both,
    from_added: fn(Added) -> Both,
) -> Result<Both, D::Error>
where
    D: Deserializer<'de>,
    Released: Deserialize<'de>,
    Added: Deserialize<'de> + Extension,
{
    deserializer.deserialize_enum("", &[], EitherVisitor { from_released, from_added })
}

struct EitherVisitor<Released, Added, Both> {
    from_released: fn(Released) -> Both,
    from_added: fn(Added) -> Both,
}

impl<'de, Released, Added, Both> Visitor<'de> for EitherVisitor<Released, Added, Both>
where
    Released: Deserialize<'de>,
    Added: Deserialize<'de> + Extension,
{
    type Value = Both;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object with one key")
    }

    fn visit_enum<A: EnumAccess<'de>>(self, data: A) -> Result<Both, A::Error> {
        let (name, content): (String, _) = data.variant()?;
        let variant =
            EnumAccessDeserializer::new(NamedVariant { name: &name, content, added_names: Added::NAMES });
        if Added::NAMES.contains(&name.as_str()) {
            Added::deserialize(variant).map(self.from_added)
        } else {
            Released::deserialize(variant).map(self.from_released)
        }
    }
}

/// A variant whose name has already been read.
struct NamedVariant<'a, Content> {
    name: &'a str,
    content: Content,
    added_names: &'a [&'a str],
}

impl<'de, Content: VariantAccess<'de>> EnumAccess<'de> for NamedVariant<'_, Content> {
    type Error = Content::Error;
    type Variant = Content;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Content), Self::Error> {
        match seed.deserialize(StrDeserializer::<Self::Error>::new(self.name)) {
            Ok(variant) => Ok((variant, self.content)),
            // The error ends with the list of released names.
            Err(error) => Err(Self::Error::custom(format!("{error}, `{}`", self.added_names.join("`, `")))),
        }
    }
}
