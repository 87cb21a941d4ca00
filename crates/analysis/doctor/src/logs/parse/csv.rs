//! Reads CSV exports, with one log line per row. The line is in whichever cell has a level and a message.

use std::borrow::Cow;

use xxhash_rust::xxh64::xxh64;

use super::envelope::{self, UnwrappedLine};
use super::labels::{NAMESPACE_LABELS, POD_LABELS, is_log_line, split_label_set};
use crate::logs::analysis::routine;
use crate::logs::timestamp::LogTime;

/// The indexes of the relevant columns.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CsvColumns {
    delimiter: char,
    /// Where the lines without fields are, such as those of a panic.
    line: usize,
    time: Option<usize>,
    pod: Option<usize>,
    namespace: Option<usize>,
    /// A column with all labels, as JSON or as a selector.
    labels: Option<usize>,
}

const DELIMITERS: [char; 3] = [',', ';', '\t'];

/// The maximum number of cells that are read from a row.
const MAX_CELLS: usize = 64;

impl CsvColumns {
    /// Finds the relevant columns. Returns `None` unless `header` has a usual name for a column of log lines.
    pub(crate) fn from_header(header: &str) -> Option<Self> {
        DELIMITERS.into_iter().find_map(|delimiter| {
            let names = column_names(header, delimiter);
            let line = find_column(&names, &["line", "message", "body", "content", "log"])?;
            Some(Self::new(delimiter, &names, line))
        })
    }

    /// Finds the relevant columns by a row with a log line in one of its cells. `header` need not be one.
    pub(crate) fn from_row(header: &str, row: &str) -> Option<Self> {
        DELIMITERS.into_iter().find_map(|delimiter| {
            let (names, cells) = (column_names(header, delimiter), split_cells(row, delimiter));
            let line = cells.iter().position(|cell| is_log_line(cell.as_bytes()))?;
            // A log line may have commas of its own, so more is needed: quotes around the cell, or a header
            // that fits.
            let is_quoted = matches!(cells[line], Cow::Owned(_)) && (cells.len() > 1 || row.contains("\"\""));
            (is_quoted || line > 0 && names.len() == cells.len()).then(|| Self::new(delimiter, &names, line))
        })
    }

    fn new(delimiter: char, names: &[Cow<'_, str>], line: usize) -> Self {
        Self {
            delimiter,
            line,
            time: find_column(names, &["tsNs", "timestamp", "time", "date"]),
            pod: find_column(names, &POD_LABELS),
            namespace: find_column(names, &NAMESPACE_LABELS),
            labels: find_column(names, &["labels"]),
        }
    }

    /// Returns a hash that is the same for all rows of one pod, if the rows name the pod.
    pub(crate) fn sender_hash(self, row: &str) -> u64 {
        let cells = split_cells(row, self.delimiter);
        let cell = |column: usize| cells.get(column).map_or("", AsRef::as_ref);
        match self.pod.map(cell).filter(|pod| !pod.is_empty()) {
            Some(pod) => xxh64(pod.as_bytes(), 0),
            None => routine::sender_hash(cell(self.labels.unwrap_or(self.line)).as_bytes()),
        }
    }

    /// Extracts a row's log line, with its pod and time.
    pub(crate) fn unwrap_row(self, row: &str) -> UnwrappedLine {
        let cells = split_cells(row, self.delimiter);
        let cell = |column: usize| cells.get(column).map_or("", AsRef::as_ref);
        let mut candidates =
            [self.line].into_iter().chain(0..cells.len()).filter(|column| Some(*column) != self.labels);
        let line = candidates.find(|column| is_log_line(cell(*column).as_bytes())).unwrap_or(self.line);
        let mut unwrapped = envelope::unwrap_line(cell(line));
        unwrapped.time = unwrapped.time.or_else(|| LogTime::parse(cell(self.time?).trim()));
        let parse_labels = |text| serde_json::from_str(text).ok().or_else(|| Some(split_label_set(text)?.0));
        let mut labels = self.labels.map(cell).and_then(parse_labels).unwrap_or_default();
        for (name, column) in [("pod", self.pod), ("namespace", self.namespace)] {
            labels
                .extend(column.map(|column| (name.to_owned(), cell(column).trim_matches(['"', ' ']).into())));
        }
        unwrapped.read_labels(&labels);
        unwrapped
    }
}

/// Returns the cells of a header; none if the line can't be one.
fn column_names(header: &str, delimiter: char) -> Vec<Cow<'_, str>> {
    let is_header = header.contains(delimiter) && !header.contains(['=', '{']);
    if is_header { split_cells(header, delimiter) } else { Vec::new() }
}

/// Finds the first of `wanted`, also after a prefix: `@message`, `resource.labels.pod_name`.
fn find_column(names: &[Cow<'_, str>], wanted: &[&str]) -> Option<usize> {
    let is_named = |name: &str, wanted: &str| {
        let name = name.to_ascii_lowercase();
        let last_part = name.trim_end_matches(".name").rsplit(['.', '@']).next().unwrap_or_default();
        name.eq_ignore_ascii_case(wanted) || last_part.eq_ignore_ascii_case(wanted)
    };
    wanted.iter().find_map(|wanted| names.iter().position(|name| is_named(name.trim(), wanted)))
}

/// Splits a row into cells. Quoted cells may contain delimiters and doubled quotes.
fn split_cells(row: &str, delimiter: char) -> Vec<Cow<'_, str>> {
    let (mut cells, mut rest) = (Vec::new(), row);
    while cells.len() < MAX_CELLS {
        if let Some(quoted) = rest.trim_start_matches(' ').strip_prefix('"') {
            let mut quotes = memchr::memchr_iter(b'"', quoted.as_bytes()).step_by(2);
            let end = quotes.find(|quote| !quoted[quote + 1..].starts_with('"')).unwrap_or(quoted.len());
            cells.push(quoted[..end].replace("\"\"", "\"").into());
            rest = quoted.get(end + 1..).unwrap_or_default();
        } else {
            let (cell, after) = rest.split_at(rest.find(delimiter).unwrap_or(rest.len()));
            cells.push(cell.into());
            rest = after;
        }
        let Some((_, after)) = rest.split_once(delimiter) else { break };
        rest = after;
    }
    cells
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_yields_its_log_line() {
        let columns = CsvColumns::from_header("\"Date\",\"labels\",\"Line\",\"tsNs\"").unwrap();
        let row = "\"2024-08-19 14:56\",\"{\"\"pod\"\":\"\"a\"\"}\",\"level=warn msg=\"\"x, y\"\"\",\"1724072176000000000\"";
        let unwrapped = columns.unwrap_row(row);
        assert_eq!(unwrapped.body.fields().msg, "x, y");
        assert_eq!(unwrapped.time.map(LogTime::time_of_day).as_deref(), Some("12:56:16"));
    }

    #[test]
    fn log_lines_are_not_headers_and_broken_rows_do_not_panic() {
        assert_eq!(CsvColumns::from_header("level=info, line=3"), None);
        assert_eq!(CsvColumns::from_header("a,b,c"), None);
        let columns = CsvColumns::from_header("time,line").unwrap();
        for row in ["", "\"", "\"\"\"", ",", "x,\"y\" z, w", "\"a\"\""] {
            columns.unwrap_row(row);
        }
    }
}
