//! Links to drills: `v=1&level=2&seed=1-10`. A link always produces the same incidents.

use std::fmt;

use ringside_engine::base::query;

/// The version of incident generation. If generation changes, old links must keep the old behaviour, and new
/// links get the next number.
const LINK_VERSION: &str = "1";

const MAX_DRILLS_PER_LINK: usize = 50;

/// The number of drills in a level's first set.
const DEFAULT_DRILL_COUNT: u64 = 5;

/// How hard a drill's incident is to diagnose.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Difficulty {
    /// The list of pods shows the cause.
    #[default]
    One,
    /// Diagnosis also needs `/ring` or a log.
    Two,
    /// Pods disagree with each other, and some errors are irrelevant.
    Three,
}

/// The drills that a link refers to, in order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrillSet {
    pub level: Difficulty,
    pub seeds: Vec<u64>,
}

/// Why a link doesn't describe a valid set of drills.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DrillLinkError {
    #[error("This link comes from a newer version of Ringside. Reload the page to update it.")]
    Version,
    #[error("level={0} is not a level: use 1, 2 or 3.")]
    Level(String),
    #[error(
        "seed={0} is not a drill: use a number such as 7, a range such as 1-10, or a list such as 3,8,12."
    )]
    Seed(String),
    #[error("The link has more than {MAX_DRILLS_PER_LINK} drills.")]
    TooMany,
}

impl Difficulty {
    pub const ALL: [Self; 3] = [Self::One, Self::Two, Self::Three];

    /// The level's number, starting at 1.
    pub const fn number(self) -> u8 {
        self as u8 + 1
    }
}

impl fmt::Display for Difficulty {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.number())
    }
}

impl DrillSet {
    /// The first set of drills for a level.
    pub fn first(level: Difficulty) -> Self {
        Self { level, seeds: (1..=DEFAULT_DRILL_COUNT).collect() }
    }

    /// The following set: the same number of drills, starting after the highest seed.
    pub fn next(&self) -> Self {
        let highest_seed = self.seeds.iter().max().copied().unwrap_or_default();
        let count = self.seeds.len().max(1) as u64;
        let seeds = (1..=count).map(|offset| highest_seed.wrapping_add(offset)).collect();
        Self { level: self.level, seeds }
    }

    /// Parses a link's query string. Missing parameters get their defaults.
    pub fn from_query_string(query_string: &str) -> Result<Self, DrillLinkError> {
        let parameter_value = |key: &str| {
            let found = query::decode(query_string).filter(|(name, _)| *name == key).last();
            found.map(|(_, value)| value.unwrap_or_default().chars().take(2_000).collect::<String>())
        };
        if parameter_value("v").is_some_and(|version| version != LINK_VERSION) {
            return Err(DrillLinkError::Version);
        }
        let level = match parameter_value("level") {
            None => Difficulty::default(),
            Some(text) => {
                let found = Difficulty::ALL.into_iter().find(|level| level.to_string() == text);
                found.ok_or_else(|| DrillLinkError::Level(truncate_for_error(&text)))?
            }
        };
        let Some(text) = parameter_value("seed") else { return Ok(Self::first(level)) };
        let mut seeds = Vec::new();
        for part in text.split(',') {
            let (from, to) = part.split_once('-').unwrap_or((part, part));
            let range = from.parse::<u64>().ok().zip(to.parse::<u64>().ok()).filter(|(from, to)| from <= to);
            let (from, to) = range.ok_or_else(|| DrillLinkError::Seed(truncate_for_error(&text)))?;
            if to - from >= (MAX_DRILLS_PER_LINK - seeds.len()) as u64 {
                return Err(DrillLinkError::TooMany);
            }
            seeds.extend((from..=to).filter(|seed| !seeds.contains(seed)).collect::<Vec<_>>());
        }
        Ok(Self { level, seeds })
    }

    /// The query string of a link to these drills, such as `v=1&level=3&seed=4-6,1`.
    pub fn to_query_string(&self) -> String {
        let ranges = self.seeds.chunk_by(|seed, next| seed.checked_add(1) == Some(*next));
        let format_range = |range: &[u64]| match range {
            [from, .., to] => format!("{from}-{to}"),
            _ => range[0].to_string(),
        };
        let seeds = ranges.map(format_range).collect::<Vec<_>>().join(",");
        query::encode([("v", LINK_VERSION), ("level", &self.level.to_string()), ("seed", &seeds)])
    }
}

fn truncate_for_error(text: &str) -> String {
    text.chars().take(40).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_seeds(link: &str) -> Result<Vec<u64>, DrillLinkError> {
        DrillSet::from_query_string(link).map(|drills| drills.seeds)
    }

    #[test]
    fn drill_set_round_trips_through_a_link() {
        for seeds in
            [vec![7], vec![1, 2, 3, 4, 5, 6, 7, 8, 9, 10], vec![3, 8, 9, 2], vec![u64::MAX - 1, u64::MAX]]
        {
            let drills = DrillSet { level: Difficulty::Two, seeds };
            assert_eq!(DrillSet::from_query_string(&drills.to_query_string()), Ok(drills));
        }
        assert_eq!(
            DrillSet { level: Difficulty::Three, seeds: vec![4, 5, 6, 1] }.to_query_string(),
            "v=1&level=3&seed=4-6,1"
        );
    }

    #[test]
    fn missing_parameters_get_their_defaults() {
        assert_eq!(DrillSet::from_query_string(""), Ok(DrillSet::first(Difficulty::One)));
        assert_eq!(parse_seeds("level=2"), Ok(vec![1, 2, 3, 4, 5]));
        assert_eq!(DrillSet::first(Difficulty::One).next().seeds, [6, 7, 8, 9, 10]);
    }

    #[test]
    fn invalid_links_are_rejected_quickly_with_a_reason() {
        assert_eq!(parse_seeds("v=2&seed=1"), Err(DrillLinkError::Version));
        assert_eq!(parse_seeds("level=4"), Err(DrillLinkError::Level("4".into())));
        for text in ["x", "", "3-1", "1-2-3", "-1", "1,,2"] {
            assert_eq!(parse_seeds(&format!("seed={text}")), Err(DrillLinkError::Seed(text.into())));
        }
        for text in ["1-1000000000000", "0-18446744073709551615", "1-30,31-60"] {
            assert_eq!(parse_seeds(&format!("seed={text}")), Err(DrillLinkError::TooMany), "{text}");
        }
    }
}
