//! Reads CSV exports of Grafana Explore: a header row, then one log line per row.

use std::borrow::Cow;

use xxhash_rust::xxh64::xxh64;

use super::envelope::{self, UnwrappedLine};
use crate::doctor::logs::analysis::routine;
use crate::doctor::logs::timestamp::LogTime;

/// The indexes of the relevant columns.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CsvColumns {
    line: usize,
    time: Option<usize>,
    pod: Option<usize>,
}

/// The maximum number of cells that are read from a row.
const MAX_CELLS: usize = 64;

impl CsvColumns {
    /// Finds the relevant columns. Returns `None` unless `header` is the header row of a log export.
    pub(crate) fn from_header(header: &str) -> Option<Self> {
        let header = header.trim_start_matches('\u{feff}');
        if !header.contains(',') || header.contains(['=', '{']) {
            return None;
        }
        let cells = split_cells(header);
        let find_column = |names: &[&str]| {
            names.iter().find_map(|name| cells.iter().position(|cell| cell.trim().eq_ignore_ascii_case(name)))
        };
        let line = find_column(&["line", "message", "body", "content", "log"])?;
        let time = find_column(&["tsNs", "timestamp", "time", "date", "@timestamp"]);
        Some(Self { line, time, pod: find_column(&["pod", "instance", "container", "host"]) })
    }

    /// Returns a hash that is the same for all rows of one pod, if the rows name the pod.
    pub(crate) fn sender_hash(self, row: &str) -> u64 {
        let cells = split_cells(row);
        let cell = |column: usize| cells.get(column).map_or("", AsRef::as_ref);
        match self.pod.map(cell).filter(|pod| !pod.is_empty()) {
            Some(pod) => xxh64(pod.as_bytes(), 0),
            None => routine::sender_hash(cell(self.line).as_bytes()),
        }
    }

    /// Extracts a row's log line, with its pod and time.
    pub(crate) fn unwrap_row(self, row: &str) -> UnwrappedLine {
        let cells = split_cells(row);
        let cell = |column: usize| cells.get(column).map_or("", AsRef::as_ref);
        let mut unwrapped = envelope::unwrap_line(cell(self.line));
        unwrapped.time = unwrapped.time.or_else(|| LogTime::parse(cell(self.time?).trim()));
        if let Some(pod) = self.pod.map(cell).filter(|pod| !pod.is_empty()) {
            unwrapped.pod = Some(pod.to_owned());
        }
        unwrapped
    }
}

/// Splits a row into cells. Quoted cells may contain commas and doubled quotes.
fn split_cells(row: &str) -> Vec<Cow<'_, str>> {
    let (mut cells, mut rest) = (Vec::new(), row);
    while cells.len() < MAX_CELLS {
        if let Some(quoted) = rest.strip_prefix('"') {
            let mut end = 0;
            let bytes = quoted.as_bytes();
            while let Some(distance) = memchr::memchr(b'"', &bytes[end..]) {
                end += distance;
                if bytes.get(end + 1) != Some(&b'"') {
                    break;
                }
                end += 2;
            }
            let is_closed = bytes.get(end) == Some(&b'"');
            let end = if is_closed { end } else { quoted.len() };
            cells.push(quoted[..end].replace("\"\"", "\"").into());
            rest = quoted.get(end + 1..).unwrap_or_default();
            match rest.find(',') {
                Some(comma) => rest = &rest[comma + 1..],
                None => break,
            }
        } else {
            let (cell, after) =
                rest.split_once(',').map_or((rest, None), |(cell, after)| (cell, Some(after)));
            cells.push(cell.into());
            match after {
                Some(after) => rest = after,
                None => break,
            }
        }
    }
    cells
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_yields_its_log_line() {
        let columns = CsvColumns::from_header("\u{feff}\"Date\",\"labels\",\"Line\",\"tsNs\"").unwrap();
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
