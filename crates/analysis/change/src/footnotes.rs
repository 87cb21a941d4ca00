//! Numbered notes below a table.

use ringside_engine::base::document::Document;

#[derive(Debug, Default)]
pub struct Footnotes(Vec<String>);

impl Footnotes {
    /// Returns its mark, which equal notes share. An empty note has none.
    pub fn add(&mut self, note: String) -> String {
        if note.is_empty() {
            return note;
        }
        let index = self.0.iter().position(|earlier| *earlier == note).unwrap_or(self.0.len());
        if index == self.0.len() {
            self.0.push(note);
        }
        mark_of(index)
    }

    pub fn add_to(self, document: &mut Document) {
        for (index, note) in self.0.into_iter().enumerate() {
            document.item(mark_of(index) + " ", note);
        }
    }
}

fn mark_of(index: usize) -> String {
    const DIGITS: [char; 10] = ['⁰', '¹', '²', '³', '⁴', '⁵', '⁶', '⁷', '⁸', '⁹'];

    (index + 1).to_string().bytes().map(|digit| DIGITS[usize::from(digit - b'0')]).collect()
}
