//! A document's table, as plain text and as Markdown. The CLI fits it into a terminal.

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Table {
    /// The first one has a heading for each column.
    pub rows: Vec<Vec<TableCell>>,
    /// Whether all columns but the first are aligned to the right.
    pub has_numbers: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TableCell {
    /// Markdown leaves it out, so the text must say the same.
    pub mark: Option<Mark>,
    pub text: String,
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
        TableCell { mark: Some(self), text: text.into() }
    }
}

impl From<String> for TableCell {
    fn from(text: String) -> Self {
        Self { mark: None, text }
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

    #[inline]
    pub fn add_texts(&mut self, texts: &[&str]) {
        self.rows.push(texts.iter().map(|text| (*text).into()).collect());
    }

    pub fn add_row(&mut self, cells: impl IntoIterator<Item = impl Into<TableCell>>) {
        self.rows.push(cells.into_iter().map(Into::into).collect());
    }

    fn column_widths(&self, width_of: impl Fn(&TableCell) -> usize) -> Vec<usize> {
        let mut widths = vec![0; self.rows.first().map_or(0, Vec::len)];
        for row in &self.rows {
            for (width, cell) in widths.iter_mut().zip(row) {
                *width = width_of(cell).max(*width);
            }
        }
        widths
    }

    pub(super) fn to_text(&self) -> String {
        let width_of = |cell: &TableCell| cell.text.chars().count() + if cell.mark.is_some() { 2 } else { 0 };
        let widths = self.column_widths(width_of);
        let mut text = String::new();
        for row in &self.rows {
            let start = text.len();
            for (column, (cell, width)) in row.iter().zip(&widths).enumerate() {
                let padding = width - width_of(cell);
                let indent = if self.has_numbers && column > 0 { padding } else { 0 };
                pad(&mut text, indent);
                if let Some(mark) = cell.mark {
                    text += mark.symbol();
                    text += " ";
                }
                text += &cell.text;
                pad(&mut text, padding - indent + 2);
            }
            while text.len() > start && text.ends_with(' ') {
                text.pop();
            }
            text += "\n";
        }
        text
    }

    /// The columns are padded, so that the source also reads well.
    #[inline]
    pub(super) fn write_markdown(&self, text: &mut String) {
        let widths = self.column_widths(|cell| cell.text.chars().count());
        let mut write_row = |row: Option<&[TableCell]>| {
            for (column, width) in widths.iter().enumerate() {
                let rule = if self.has_numbers && column > 0 { "---:" } else { "---" };
                let cell = row.map_or(rule, |row| row.get(column).map_or("", |cell| &cell.text));
                *text += "| ";
                *text += cell;
                pad(text, 1 + rule.len().max(*width) - cell.chars().count());
            }
            *text += "|\n";
        };
        for (index, row) in self.rows.iter().enumerate() {
            write_row(Some(row));
            if index == 0 {
                write_row(None);
            }
        }
    }
}

#[inline]
fn pad(text: &mut String, width: usize) {
    for _ in 0..width {
        *text += " ";
    }
}
