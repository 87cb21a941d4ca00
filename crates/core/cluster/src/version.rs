//! Versions of Loki and of its Helm chart.

use std::fmt;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A `major.minor.patch` version. Versions compare numerically, so 3.10 comes after 3.9.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Version {
    major: u32,
    minor: u32,
    patch: u32,
}

impl Version {
    pub const fn new(major: u32, minor: u32, patch: u32) -> Self {
        Self { major, minor, patch }
    }

    /// Parses an exact version, such as `6.34.0` or `v6.34.0`. `None` for a range such as `6.x`.
    pub fn parse(text: &str) -> Option<Self> {
        let mut numbers = text.trim_start_matches('v').splitn(3, '.').map(|part| part.parse().ok());
        Some(Self::new(numbers.next()??, numbers.next()??, numbers.next()??))
    }

    /// Parses the start of an image tag, such as `3.4` or `3.4.2-amd64`. A missing patch number is 0.
    pub fn from_image_tag(tag: &str) -> Option<Self> {
        let mut numbers = tag.trim_start_matches('v').split(['.', '-']).map(|part| part.parse().ok());
        Some(Self::new(numbers.next()??, numbers.next()??, numbers.next().flatten().unwrap_or(0)))
    }

    pub const fn major_minor(self) -> (u32, u32) {
        (self.major, self.minor)
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.major, self.minor, self.patch)
    }
}

impl Serialize for Version {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Version {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        Self::parse(&text).ok_or_else(|| D::Error::custom(format!("{text:?} is not a version such as 6.0.0")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exact_version_has_three_numbers() {
        assert_eq!(Version::parse("v6.34.0").unwrap().to_string(), "6.34.0");
        for text in ["", "6.34", "6.x", "6.34.0.1", "6.34.0-rc1"] {
            assert_eq!(Version::parse(text), None, "{text}");
        }
    }

    #[test]
    fn a_tag_may_lack_the_patch_number_and_have_a_suffix() {
        assert_eq!(Version::from_image_tag("3.4"), Some(Version::new(3, 4, 0)));
        assert_eq!(Version::from_image_tag("v3.4.2-amd64"), Some(Version::new(3, 4, 2)));
        assert_eq!(Version::from_image_tag("main-1a2b3c"), None);
    }

    #[test]
    fn versions_are_ordered_by_number() {
        assert!(Version::from_image_tag("3.10") > Version::from_image_tag("3.9.7"));
    }
}
