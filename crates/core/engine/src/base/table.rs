//! A document's table, and its plain text. The CLI fits it into a terminal.

use super::document::Inline;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Table {
    /// The first one has a heading for each column.
    pub rows: Vec<Vec<TableCell>>,
    /// Whether all columns but the first are aligned to the right.
    pub has_numbers: bool,
    /// Whether Markdown leaves the columns unpadded, because one long link or value would widen every row.
    pub is_compact: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TableCell {
    /// Markdown leaves it out, so the text must say the same.
    pub mark: Option<Mark>,
    pub text: String,
    /// The pieces of the text, unless it is only our plain words.
    pub inlines: Vec<Inline>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mark {
    Good,
    Warning,
    Bad,
    Skipped,
}

impl Mark {
    /// The marks differ in shape, for output without colour.
    pub const fn symbol(self) -> &'static str {
        match self {
            Self::Good => "√",
            Self::Warning => "!",
            Self::Bad => "×",
            Self::Skipped => "-",
        }
    }

    pub fn cell(self, text: impl Into<String>) -> TableCell {
        TableCell { mark: Some(self), text: text.into(), inlines: Vec::new() }
    }
}

impl From<String> for TableCell {
    fn from(text: String) -> Self {
        Self { mark: None, text, inlines: Vec::new() }
    }
}

impl From<Vec<Inline>> for TableCell {
    fn from(inlines: Vec<Inline>) -> Self {
        Self { mark: None, text: inlines.iter().map(|inline| inline.to_span().text).collect(), inlines }
    }
}

impl From<&str> for TableCell {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

impl Table {
    #[inline]
    pub fn new(headings: &[&str]) -> Self {
        let mut table = Self::default();
        table.add_texts(headings);
        table
    }

    pub fn compact(headings: &[&str]) -> Self {
        Self { is_compact: true, ..Self::new(headings) }
    }

    #[inline]
    pub fn add_texts(&mut self, texts: &[&str]) {
        self.rows.push(texts.iter().map(|text| (*text).into()).collect());
    }

    pub fn add_row(&mut self, cells: impl IntoIterator<Item = impl Into<TableCell>>) {
        self.rows.push(cells.into_iter().map(Into::into).collect());
    }

    pub(super) fn column_widths(&self, width_of: impl Fn(&TableCell) -> usize) -> Vec<usize> {
        let mut widths = vec![0; self.rows.first().map_or(0, Vec::len)];
        for row in &self.rows {
            for (width, cell) in widths.iter_mut().zip(row) {
                *width = width_of(cell).max(*width);
            }
        }
        widths
    }

    pub fn to_text(&self) -> String {
        let width_of = |cell: &TableCell| cell.text.chars().count() + if cell.mark.is_some() { 2 } else { 0 };
        let widths = self.column_widths(width_of);
        let mut text = String::new();
        for row in &self.rows {
            let start = text.len();
            for (column, (cell, width)) in row.iter().zip(&widths).enumerate() {
                let padding = width - width_of(cell);
                let indent = if self.has_numbers && column > 0 { padding } else { 0 };
                text += &" ".repeat(indent);
                if let Some(mark) = cell.mark {
                    text += mark.symbol();
                    text += " ";
                }
                text += &cell.text;
                text += &" ".repeat(padding - indent + 2);
            }
            while text.len() > start && text.ends_with(' ') {
                text.pop();
            }
            text += "\n";
        }
        text
    }
}
