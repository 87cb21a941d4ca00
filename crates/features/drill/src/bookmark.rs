//! Remembers the current drill and the user's answer while the user is away watching the incident in the
//! simulator.

use super::review::Assessment;

/// The user's position in a set of drills.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bookmark {
    /// The index of the current drill in its set.
    pub place: usize,
    /// The user's assessment, and the index of the chosen action in `Drill::actions`; `None` if the user
    /// hasn't answered yet.
    pub answer: Option<(Assessment, usize)>,
}

impl Bookmark {
    /// Parses the output of [`Self::to_text`].
    pub fn from_text(text: &str) -> Option<Self> {
        let mut parts = text.split(' ');
        let index = parts.next()?.parse().ok()?;
        let answer = match parts.next() {
            None => None,
            Some(key) => {
                let assessment =
                    Assessment::ALL.into_iter().find(|assessment| storage_key(*assessment) == key)?;
                Some((assessment, parts.next()?.parse().ok()?))
            }
        };
        Some(Self { place: index, answer })
    }

    /// Serializes the bookmark, for example as `2` or `2 Act 5`.
    pub fn to_text(self) -> String {
        match self.answer {
            None => self.place.to_string(),
            Some((assessment, action_index)) => {
                format!("{} {} {action_index}", self.place, storage_key(assessment))
            }
        }
    }
}

/// How an assessment is stored. Bookmarks outlive a release, so this doesn't follow the button's label.
const fn storage_key(assessment: Assessment) -> &'static str {
    match assessment {
        Assessment::Harmless => "Harmless",
        Assessment::Wait => "Wait",
        Assessment::Act => "Act",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bookmark_round_trips_through_text() {
        for answer in [None, Some((Assessment::Wait, 0)), Some((Assessment::Act, 12))] {
            let bookmark = Bookmark { place: 3, answer };
            assert_eq!(Bookmark::from_text(&bookmark.to_text()), Some(bookmark));
        }
        for text in ["", "x", "2 Sleep 1", "2 Act"] {
            assert_eq!(Bookmark::from_text(text), None, "{text:?}");
        }
    }
}
