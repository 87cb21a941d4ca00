//! Links to drills: `v=1&level=2&seed=1-10`. Everyone who opens one gets the same incidents.

use std::fmt;

use crate::base::query;

/// How incidents are drawn. If that ever changes, old links keep the old way, and new ones have the next number.
const VERSION: &str = "1";

/// The most drills in one link.
const MOST: usize = 50;

/// How many drills a level has before it offers the next ones.
const USUAL: u64 = 5;

/// How hard it is to see what is wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Level {
    /// The list of pods tells it.
    #[default]
    One,
    /// The ring page or a log is needed as well.
    Two,
    /// Pods disagree, and there are errors that mean nothing.
    Three,
}

/// The drills of a link, in their order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Invitation {
    pub level: Level,
    pub seeds: Vec<u64>,
}

/// Why a link leads to no drill.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvitationError {
    #[error("This link comes from a newer version of Ringside. Reload the page to update it.")]
    Version,
    #[error("level={0} is not a level: use 1, 2 or 3.")]
    Level(String),
    #[error(
        "seed={0} is not a drill: use a number such as 7, a range such as 1-10, or a list such as 3,8,12."
    )]
    Seed(String),
    #[error("The link has more than {MOST} drills.")]
    TooMany,
}

impl Level {
    pub const ALL: [Self; 3] = [Self::One, Self::Two, Self::Three];

    /// From 1.
    pub const fn number(self) -> u8 {
        self as u8 + 1
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.number())
    }
}

impl Invitation {
    /// The drills that a level starts with.
    pub fn of(level: Level) -> Self {
        Self { level, seeds: (1..=USUAL).collect() }
    }

    /// As many drills again, after the last of these.
    pub fn next(&self) -> Self {
        let last = self.seeds.iter().max().copied().unwrap_or_default();
        let count = self.seeds.len().max(1) as u64;
        let seeds = (1..=count).map(|step| last.wrapping_add(step)).collect();
        Self { level: self.level, seeds }
    }

    /// Reads the query of a link. What it leaves out is as usual.
    pub fn from_link(link: &str) -> Result<Self, InvitationError> {
        let value = |wanted: &str| {
            let found = query::read(link).filter(|(name, _)| *name == wanted).last();
            found.map(|(_, value)| value.unwrap_or_default().chars().take(2_000).collect::<String>())
        };
        if value("v").is_some_and(|version| version != VERSION) {
            return Err(InvitationError::Version);
        }
        let level = match value("level") {
            None => Level::default(),
            Some(text) => {
                let known = Level::ALL.into_iter().find(|level| level.to_string() == text);
                known.ok_or_else(|| InvitationError::Level(short(&text)))?
            }
        };
        let Some(text) = value("seed") else { return Ok(Self::of(level)) };
        let mut seeds = Vec::new();
        for part in text.split(',') {
            let (from, to) = part.split_once('-').unwrap_or((part, part));
            let (Ok(from), Ok(to)) = (from.parse::<u64>(), to.parse::<u64>()) else {
                return Err(InvitationError::Seed(short(&text)));
            };
            if from > to {
                return Err(InvitationError::Seed(short(&text)));
            }
            if to - from >= MOST as u64 || seeds.len() + (to - from) as usize >= MOST {
                return Err(InvitationError::TooMany);
            }
            seeds.extend((from..=to).filter(|seed| !seeds.contains(seed)).collect::<Vec<_>>());
        }
        Ok(Self { level, seeds })
    }

    pub fn to_link(&self) -> String {
        let mut parts: Vec<(u64, u64)> = Vec::new();
        for seed in &self.seeds {
            match parts.last_mut().filter(|(_, to)| to.checked_add(1) == Some(*seed)) {
                Some((_, to)) => *to = *seed,
                None => parts.push((*seed, *seed)),
            }
        }
        let part =
            |(from, to): (u64, u64)| if from == to { from.to_string() } else { format!("{from}-{to}") };
        let seeds = Vec::from_iter(parts.into_iter().map(part)).join(",");
        query::write([("v", VERSION), ("level", &self.level.to_string()), ("seed", &seeds)])
    }
}

fn short(text: &str) -> String {
    text.chars().take(40).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seeds(link: &str) -> Result<Vec<u64>, InvitationError> {
        Invitation::from_link(link).map(|invitation| invitation.seeds)
    }

    #[test]
    fn a_link_leads_a_colleague_to_the_same_drills() {
        for seeds in
            [vec![7], vec![1, 2, 3, 4, 5, 6, 7, 8, 9, 10], vec![3, 8, 9, 2], vec![u64::MAX - 1, u64::MAX]]
        {
            let sent = Invitation { level: Level::Two, seeds };
            assert_eq!(Invitation::from_link(&sent.to_link()), Ok(sent));
        }
        assert_eq!(
            Invitation { level: Level::Three, seeds: vec![4, 5, 6, 1] }.to_link(),
            "v=1&level=3&seed=4-6,1"
        );
    }

    #[test]
    fn what_a_link_leaves_out_is_as_usual() {
        assert_eq!(Invitation::from_link(""), Ok(Invitation::of(Level::One)));
        assert_eq!(seeds("level=2"), Ok(vec![1, 2, 3, 4, 5]));
        assert_eq!(Invitation::of(Level::One).next().seeds, [6, 7, 8, 9, 10]);
    }

    #[test]
    fn a_link_without_a_drill_says_what_is_wrong_and_takes_no_time() {
        assert_eq!(seeds("v=2&seed=1"), Err(InvitationError::Version));
        assert_eq!(seeds("level=4"), Err(InvitationError::Level("4".into())));
        for text in ["x", "", "3-1", "1-2-3", "-1", "1,,2"] {
            assert_eq!(seeds(&format!("seed={text}")), Err(InvitationError::Seed(text.into())));
        }
        for text in ["1-1000000000000", "0-18446744073709551615", "1-30,31-60"] {
            assert_eq!(seeds(&format!("seed={text}")), Err(InvitationError::TooMany), "{text}");
        }
    }
}
