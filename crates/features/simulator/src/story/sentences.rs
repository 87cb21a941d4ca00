//! Text that keeps its structure until it is shown, so that nothing has to search it for a full stop or an
//! article.

use std::fmt;

use ringside_engine::base::text::capitalize_ascii;

/// A paragraph whose first sentence can be set apart.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Sentences(Vec<String>);

impl Sentences {
    /// Starts a paragraph with one sentence. An empty text adds nothing.
    pub fn new(sentence: impl Into<String>) -> Self {
        Self::default().then(sentence)
    }

    /// Appends a sentence, unless it is empty.
    #[must_use]
    pub fn then(mut self, sentence: impl Into<String>) -> Self {
        self.0.extend(Some(sentence.into()).filter(|sentence| !sentence.is_empty()));
        self
    }

    #[must_use]
    pub(crate) fn chain(mut self, other: Self) -> Self {
        self.0.extend(other.0);
        self
    }

    /// The first sentence and the text after it; `None` unless there are several sentences.
    pub fn split_lead(&self) -> Option<(&str, String)> {
        let (lead, rest) = self.0.split_first().filter(|(_, rest)| !rest.is_empty())?;
        Some((lead, rest.join(" ")))
    }
}

impl fmt::Display for Sentences {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.join(" "))
    }
}

/// A part of a sentence, which may also begin one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Phrase {
    text: String,
    starts_with_name: bool,
}

impl Phrase {
    /// A phrase that starts with an ordinary word.
    pub(crate) fn words(text: impl Into<String>) -> Self {
        Self { text: text.into(), starts_with_name: false }
    }

    /// A phrase that starts with a name, such as a pod's, whose spelling must not change.
    pub(crate) fn name(text: impl Into<String>) -> Self {
        Self { text: text.into(), starts_with_name: true }
    }

    /// Appends `words` after a space.
    pub(crate) fn then(self, words: &str) -> Self {
        Self { text: format!("{} {words}", self.text), ..self }
    }

    /// The phrase as the beginning of a sentence.
    pub(crate) fn at_start(&self) -> String {
        if self.starts_with_name { self.text.clone() } else { capitalize_ascii(&self.text) }
    }
}

impl fmt::Display for Phrase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lead_is_the_first_sentence_even_if_it_contains_a_full_stop() {
        let text = Sentences::new("").then("Loki answered: no. Try again.").then("").then("Pushes fail.");
        assert_eq!(text.split_lead(), Some(("Loki answered: no. Try again.", "Pushes fail.".to_owned())));
        assert_eq!(Sentences::new("Nothing fails.").split_lead(), None);
    }

    #[test]
    fn a_name_keeps_its_spelling_at_the_start_of_a_sentence() {
        assert_eq!(Phrase::name("a").then("was killed").at_start(), "a was killed");
        assert_eq!(Phrase::words("each pod").then("was killed").at_start(), "Each pod was killed");
    }
}
