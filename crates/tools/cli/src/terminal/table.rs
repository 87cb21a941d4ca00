//! Fits a table into a terminal: its cells wrap, and the columns that find no room continue below.

use comfy_table::{CellAlignment, ColumnConstraint, ContentLineStyle, LineStyle, TableStyle, Width};
use ringside_engine::base::document::{Span, Style};
use ringside_engine::base::markdown::{TextSpan, parse_spans};
use ringside_engine::base::table::{Mark, Table, TableCell};
use textwrap::core::display_width;
use textwrap::{Options, WordSplitter};

use super::escape::sanitize_line;

/// The library draws these between cells and between rows, which shows whose colour a piece of a line has. No cell
/// has them, because `sanitize_line` escapes them.
const CELL_BORDER: char = '\u{1f}';
const ROW_BORDER: char = '\u{1e}';

const GAP: usize = 2;
const MARK_WIDTH: usize = 2;
/// A shorter text isn't worth wrapping.
const MIN_TEXT_WIDTH: usize = 10;
const MAX_LABEL_WIDTH: usize = 36;
/// All combinations of their widths are tried.
const MAX_BALANCED_COLUMNS: usize = 5;

pub(super) type Line = Vec<Span>;

struct Column {
    /// The first is the heading.
    cells: Vec<TableCell>,
    is_right_aligned: bool,
    has_marks: bool,
    full_width: usize,
    /// At this width, no word is split.
    min_width: usize,
}

/// How many lines each cell of a column takes at some width.
struct Wrapping {
    width: usize,
    heights: Vec<usize>,
}

impl Column {
    fn new(table: &Table, index: usize) -> Self {
        let sanitize = |row: &Vec<TableCell>| match row.get(index) {
            Some(cell) => {
                TableCell { mark: cell.mark, ..without_backticks(&sanitize_line(&cell.text)).into() }
            }
            None => "".into(),
        };
        let cells: Vec<_> = table.rows.iter().map(sanitize).collect();
        let full_width = cells.iter().map(|cell| display_width(&cell.text)).max().unwrap_or(0);
        let longest_word = cells.iter().flat_map(|cell| cell.text.split(' ')).map(display_width).max();
        let kept_width = if table.has_numbers && index == 0 { MAX_LABEL_WIDTH } else { MIN_TEXT_WIDTH };
        Self {
            is_right_aligned: table.has_numbers && index > 0,
            has_marks: cells.iter().any(|cell| cell.mark.is_some()),
            full_width,
            min_width: longest_word.unwrap_or(0).max(full_width.min(kept_width)).max(1),
            cells,
        }
    }

    /// The narrowest, and each wider one that saves a line.
    fn list_wrappings(&self, room: usize) -> Vec<Wrapping> {
        let wrap = |width| {
            let options = Options::new(width).word_splitter(WordSplitter::NoHyphenation);
            let heights = self.cells.iter().map(|cell| textwrap::wrap(&cell.text, &options).len());
            Wrapping { width, heights: heights.collect() }
        };
        let mut wrappings: Vec<_> =
            (self.min_width..=self.full_width.min(room).max(self.min_width)).map(wrap).collect();
        wrappings.dedup_by(|wider, narrower| wider.heights == narrower.heights);
        wrappings
    }

    /// What it takes besides its text.
    const fn margin(&self) -> usize {
        GAP + if self.has_marks { MARK_WIDTH } else { 0 }
    }
}

fn without_backticks(text: &str) -> String {
    parse_spans(text).into_iter().map(|(TextSpan::Words(part) | TextSpan::Code(part))| part).collect()
}

pub(super) const fn mark_style(mark: Mark) -> Style {
    match mark {
        Mark::Good => Style::Good,
        Mark::Warning => Style::Warning,
        Mark::Bad => Style::Bad,
        Mark::Skipped => Style::Faint,
    }
}

/// `None` if its words are too long for columns.
pub(super) fn fit(table: &Table, width: usize) -> Option<Vec<Line>> {
    let count = table.rows.iter().map(Vec::len).max().unwrap_or(0);
    let columns: Vec<_> = (0..count).map(|index| Column::new(table, index)).collect();
    let (labels, others) = columns.split_first()?;

    let mut parts = vec![vec![labels]];
    for column in others {
        let room = width.checked_sub(labels.min_width + column.margin() + column.min_width)?;
        let part = parts.last_mut()?;
        if part[1..].iter().map(|it| it.margin() + it.min_width).sum::<usize>() <= room {
            part.push(column);
        } else {
            parts.push(vec![labels, column]);
        }
    }
    // Two columns in each of several tables are harder to read than a list.
    if parts.len() > 1 && parts.len() == others.len() {
        return None;
    }
    let parts: Vec<_> = parts.iter().map(|part| draw(part, width)).collect();
    Some(parts.join(&Line::new()))
}

/// The library gives long columns equal widths, but others often save rows.
fn choose_widths(columns: &[&Column], width: usize) -> Vec<usize> {
    let room = (width + GAP).saturating_sub(columns.iter().map(|column| column.margin()).sum());
    let mut widths: Vec<_> = columns.iter().map(|column| column.min_width).collect();
    if columns.len() <= MAX_BALANCED_COLUMNS {
        let options: Vec<_> = columns.iter().map(|column| column.list_wrappings(room)).collect();
        let mut choices = vec![Vec::new()];
        for wrappings in &options {
            let extend =
                |chosen: &Vec<_>| wrappings.iter().map(|it| [chosen, &[it][..]].concat()).collect::<Vec<_>>();
            choices = choices.iter().flat_map(extend).collect();
            choices.retain(|chosen: &Vec<&Wrapping>| chosen.iter().map(|it| it.width).sum::<usize>() <= room);
        }
        if let Some(lowest) = choices.iter().min_by_key(|chosen| count_lines(chosen)) {
            widths = lowest.iter().map(|wrapping| wrapping.width).collect();
        }
    }

    let mut spare = room.saturating_sub(widths.iter().sum());
    for (width, column) in widths.iter_mut().zip(columns) {
        let extra = column.full_width.saturating_sub(*width).min(spare);
        *width += extra;
        spare -= extra;
    }
    widths
}

/// Those of the table, and those of all cells together.
fn count_lines(columns: &[&Wrapping]) -> (usize, usize) {
    let height_of = |row: usize| columns.iter().map(|column| column.heights[row]).max().unwrap_or(1);
    ((0..columns[0].heights.len()).map(height_of).sum(), columns.iter().flat_map(|it| &it.heights).sum())
}

fn draw(columns: &[&Column], width: usize) -> Vec<Line> {
    let borders = ContentLineStyle::none().junction(CELL_BORDER);
    let style = TableStyle::new().content_lines(borders).row_separator(LineStyle::none().fill(ROW_BORDER));
    let mut table = comfy_table::Table::new();
    table.load_style(style);

    let rows: Vec<_> = (0..columns[0].cells.len()).map(|row| to_spans(columns, row)).collect();
    table.add_rows(rows.iter().map(|spans| spans.iter().map(|span| &span.text).collect::<Vec<_>>()));

    // A mark has a column of its own, so that its text hangs from it. Each border becomes one space.
    let mut drawn_columns = table.column_iter_mut();
    for (column, text_width) in columns.iter().zip(choose_widths(columns, width)) {
        if column.has_marks
            && let Some(marks) = drawn_columns.next()
        {
            marks.set_padding((0, 0));
        }
        let Some(drawn) = drawn_columns.next() else { break };
        drawn.set_padding((0, GAP as u16 - 1));
        drawn.set_constraint(ColumnConstraint::Absolute(Width::Fixed((text_width + GAP - 1) as u16)));
        if column.is_right_aligned {
            drawn.set_cell_alignment(CellAlignment::Right);
        }
    }

    let mut lines = Vec::new();
    let mut row = 0;
    for line in table.lines() {
        if line.contains(ROW_BORDER) {
            row += 1;
            continue;
        }
        let pieces = line.trim_end_matches([' ', CELL_BORDER]).split_inclusive(CELL_BORDER);
        let spans =
            pieces.zip(&rows[row]).map(|(piece, cell)| cell.style.span(piece.replace(CELL_BORDER, " ")));
        lines.push(spans.collect());
    }
    lines
}

/// A span for each mark and each text of a row.
fn to_spans(columns: &[&Column], row: usize) -> Line {
    let mut spans = Line::new();
    for (index, column) in columns.iter().enumerate() {
        let TableCell { mark, text, .. } = &column.cells[row];
        if column.has_marks {
            spans.push(mark.map_or(Style::Plain.span(""), |mark| mark_style(mark).span(mark.symbol())));
        }
        spans.push(match mark {
            _ if row == 0 => Style::Strong.span(text),
            // The last column says what stays, such as lost lines. More red would hide that.
            Some(Mark::Bad) if index + 1 == columns.len() => Style::Bad.span(text),
            _ => Style::Plain.span(text),
        });
    }
    spans
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines_of(table: &Table, width: usize) -> Vec<String> {
        let to_text = |line: Line| line.into_iter().map(|span| span.text).collect();
        fit(table, width).unwrap().into_iter().map(to_text).collect()
    }

    #[test]
    fn a_text_wraps_in_its_cell_and_hangs_from_its_mark() {
        let mut table = Table::new(&["Event", "Pushes"]);
        table.add_row(["A crash".into(), Mark::Bad.cell("fail until you start it")]);

        assert_eq!(
            lines_of(&table, 26),
            ["Event      Pushes", "A crash  × fail until you", "           start it"]
        );
    }

    #[test]
    fn columns_without_room_continue_below_with_their_labels() {
        let mut table = Table { has_numbers: true, ..Table::new(&["Lost", "1", "2", "3"]) };
        table.add_texts(&["Share", "10", "50", "100"]);

        assert_eq!(lines_of(&table, 14), ["Lost    1   2", "Share  10  50", "", "Lost     3", "Share  100"]);
    }

    #[test]
    fn a_word_is_never_split() {
        assert!(fit(&Table::new(&["memberlist.join_members", "loki-memberlist.loki.svc"]), 40).is_none());
    }
}
