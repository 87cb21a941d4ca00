//! Where a reader left the drills to watch one in the simulator, and how it had been answered.

use super::review::Call;

/// A place among the drills of a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bookmark {
    pub place: usize,
    /// What the reader said, and the number of the step among [`Drill::deeds`](super::Drill::deeds).
    pub answer: Option<(Call, usize)>,
}

impl Bookmark {
    /// Reads what [`Self::to_text`] wrote.
    pub fn from_text(text: &str) -> Option<Self> {
        let mut parts = text.split(' ');
        let place = parts.next()?.parse().ok()?;
        let answer = match parts.next() {
            None => None,
            Some(word) => {
                let call = Call::ALL.into_iter().find(|call| call.word() == word)?;
                Some((call, parts.next()?.parse().ok()?))
            }
        };
        Some(Self { place, answer })
    }

    /// `2`, or `2 Act 5`
    pub fn to_text(self) -> String {
        match self.answer {
            None => self.place.to_string(),
            Some((call, deed)) => format!("{} {} {deed}", self.place, call.word()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reader_who_comes_back_finds_the_drill_as_it_was_left() {
        for answer in [None, Some((Call::Wait, 0)), Some((Call::Act, 12))] {
            let left = Bookmark { place: 3, answer };
            assert_eq!(Bookmark::from_text(&left.to_text()), Some(left));
        }
        for text in ["", "x", "2 Sleep 1", "2 Act"] {
            assert_eq!(Bookmark::from_text(text), None, "{text:?}");
        }
    }
}
