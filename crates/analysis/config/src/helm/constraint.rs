//! The versions of a chart that a constraint such as `6.x` or `>=6.1 <7` allows. The crate semver has Cargo's
//! rules, by which a plain version is a range.

use ringside_cluster::version::Version;

/// Both ends are included.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct VersionRange {
    pub(crate) min: Version,
    pub(crate) max: Version,
}

impl Default for VersionRange {
    fn default() -> Self {
        Self { min: Version::default(), max: last_with(&[]) }
    }
}

impl VersionRange {
    pub(crate) const fn exact(version: Version) -> Self {
        Self { min: version, max: version }
    }

    /// `None` for alternatives, and for what isn't a constraint.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let text =
            text.split_once(" - ").map_or_else(|| text.to_owned(), |(min, max)| format!(">={min} <={max}"));
        let mut range = Self::default();
        let mut words = text.split([' ', ',']).filter(|word| !word.is_empty());
        while let Some(word) = words.next() {
            let (operator, version) = match word.find(|c| !"<>=~^".contains(c)) {
                Some(start) => word.split_at(start),
                None => (word, words.next()?),
            };
            let parts = version.trim_start_matches('v').split(['-', '+']).next()?.splitn(3, '.');
            let parts = parts.take_while(|part| !matches!(*part, "x" | "X" | "*"));
            let numbers = parts.map(|part| part.parse().ok()).collect::<Option<Vec<u32>>>()?;
            let fixed_count = match operator {
                "" | "=" | "<=" | "<" => 3,
                "~" | "~>" => 2,
                "^" => 1 + usize::from(numbers.first() == Some(&0)),
                ">" | ">=" => 0,
                _ => return None,
            };
            if !operator.starts_with('<') {
                range.min = range.min.max(complete(&numbers, 0));
            }
            let max = match operator {
                "<" => last_before(numbers)?,
                _ => last_with(&numbers[..numbers.len().min(fixed_count)]),
            };
            range.max = range.max.min(max);
        }
        (range.min <= range.max).then_some(range)
    }

    pub(crate) fn contains(self, version: Version) -> bool {
        (self.min..=self.max).contains(&version)
    }
}

fn complete(numbers: &[u32], filler: u32) -> Version {
    let [major, minor, patch] = [0, 1, 2].map(|index| numbers.get(index).copied().unwrap_or(filler));
    Version::new(major, minor, patch)
}

fn last_with(prefix: &[u32]) -> Version {
    complete(prefix, u32::MAX)
}

fn last_before(mut numbers: Vec<u32>) -> Option<Version> {
    let index = numbers.iter().rposition(|number| *number > 0)?;
    numbers[index] -= 1;
    Some(last_with(&numbers[..=index]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_constraint_allows_what_helm_allows() {
        for (text, inside, outside) in [
            ("6.x", "6.55.0", "7.0.0"),
            ("6.30.*", "6.30.1", "6.31.0"),
            ("v6.30.1", "6.30.1", "6.30.2"),
            ("~6.30.1", "6.30.9", "6.30.0"),
            ("^6.3", "6.55.0", "7.0.0"),
            ("^0.79.0", "0.79.4", "0.80.0"),
            (">= 5.1, < 6.0.0", "5.48.0", "6.0.0"),
            ("5.1 - 6.2", "6.2.9", "6.3.0"),
        ] {
            let range = VersionRange::parse(text).unwrap();
            assert_eq!(
                [inside, outside].map(|it| range.contains(Version::parse(it).unwrap())),
                [true, false],
                "{text}"
            );
        }
        for text in ["5.x || 6.x", "HEAD", "<0", ">7 <6"] {
            assert_eq!(VersionRange::parse(text), None, "{text}");
        }
    }
}
