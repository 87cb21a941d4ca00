//! Stores and filters the log lines of a run, as far as it has been simulated.

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::sync::Arc;

use ringside_engine::base::logfmt::{Level, LogLine};
use ringside_engine::base::time::{Instant, WallTime};

/// The latest log lines of a run, oldest first. Rewinding removes nothing. Lines are only removed by
/// [`Self::truncate`], when the run diverges, or evicted beyond `MAX_LINES`.
#[derive(Debug, Clone, Default)]
pub struct LogStore {
    lines: VecDeque<StoredLogLine>,
    /// The sequence number of the oldest line kept.
    first_sequence_number: u64,
    filter: LogFilter,
    /// The sequence numbers of the lines that match the filter.
    matching_numbers: VecDeque<u64>,
    /// The sequence number of the next line to filter.
    next_unfiltered: u64,
}

#[derive(Debug, Clone)]
pub struct StoredLogLine {
    /// Virtual time.
    pub at: Instant,
    pub pod: u32,
    pub line: Arc<LogLine>,
    /// The timestamp according to the clock of the process that logged the line.
    pub clock: WallTime,
}

/// A filter for lines. The default matches all.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LogFilter {
    /// Minimum level.
    pub level: Option<Level>,
    /// If set, only lines of the pod with this index match.
    pub pod: Option<u32>,
    /// Search terms, separated by whitespace. A line must contain all of them, ignoring case.
    pub text: String,
}

/// The lines that match a filter, oldest first.
#[derive(Debug, Clone, Copy)]
pub struct LogView<'a> {
    store: &'a LogStore,
}

/// The maximum number of lines that are kept. Beyond it, the oldest lines are evicted.
pub const MAX_LINES: usize = 100_000;
/// The maximum number of lines that a search back from an instant scans.
const MAX_LINES_SCANNED: usize = 20_000;

impl LogStore {
    /// Adds a line. Lines must come in order of time.
    pub fn push(&mut self, line: StoredLogLine) {
        self.lines.push_back(line);
        if self.lines.len() > MAX_LINES {
            self.lines.pop_front();
            self.first_sequence_number += 1;
        }
    }

    /// Removes the lines after an instant, because the run diverges there.
    pub fn truncate(&mut self, after: Instant) {
        self.lines.truncate(self.lines.partition_point(|line| line.at <= after));
        self.next_unfiltered = self.next_unfiltered.min(self.next_sequence_number());
        while self.matching_numbers.back().is_some_and(|number| *number >= self.next_unfiltered) {
            self.matching_numbers.pop_back();
        }
    }

    pub(crate) fn within(
        &self,
        time: RangeInclusive<Instant>,
    ) -> impl DoubleEndedIterator<Item = &StoredLogLine> {
        let first = self.lines.partition_point(|line| line.at < *time.start());
        self.lines.range(first..self.lines.partition_point(|line| line.at <= *time.end()).max(first))
    }

    /// Number of lines kept.
    pub fn len(&self) -> usize {
        self.lines.len()
    }

    pub fn is_empty(&self) -> bool {
        self.lines.is_empty()
    }

    /// The number of lines evicted because of `MAX_LINES`.
    pub fn evicted_count(&self) -> u64 {
        self.first_sequence_number
    }

    /// The lines that match `filter`. If the filter stays the same, only new lines are checked.
    pub fn view(&mut self, filter: &LogFilter) -> LogView<'_> {
        if self.filter != *filter {
            self.filter = filter.clone();
            self.matching_numbers.clear();
            self.next_unfiltered = self.first_sequence_number;
        }
        while self.matching_numbers.front().is_some_and(|number| *number < self.first_sequence_number) {
            self.matching_numbers.pop_front();
        }
        let terms: Vec<_> = filter.text.split_whitespace().map(str::to_ascii_lowercase).collect();
        let mut buffer = String::new();
        for number in self.next_unfiltered.max(self.first_sequence_number)..self.next_sequence_number() {
            let line = &self.lines[(number - self.first_sequence_number) as usize];
            if filter.matches(line, &terms, &mut buffer) {
                self.matching_numbers.push_back(number);
            }
        }
        self.next_unfiltered = self.next_sequence_number();
        LogView { store: self }
    }

    /// A pod's last `limit` lines up to an instant, oldest first.
    pub fn last_lines(&self, pod: u32, at: Instant, limit: usize) -> Vec<&StoredLogLine> {
        let mut pod_lines: Vec<_> =
            self.lines_before(at).filter(|line| line.pod == pod).take(limit).collect();
        pod_lines.reverse();
        pod_lines
    }

    /// The last lines up to an instant, newest first.
    pub(crate) fn lines_before(&self, at: Instant) -> impl Iterator<Item = &StoredLogLine> {
        self.lines.range(..self.lines.partition_point(|line| line.at <= at)).rev().take(MAX_LINES_SCANNED)
    }

    fn next_sequence_number(&self) -> u64 {
        self.first_sequence_number + self.lines.len() as u64
    }
}

impl LogView<'_> {
    pub fn len(&self) -> usize {
        self.store.matching_numbers.len()
    }

    pub fn is_empty(&self) -> bool {
        self.store.matching_numbers.is_empty()
    }

    /// The line in this row.
    pub fn line(&self, row: usize) -> Option<&StoredLogLine> {
        let number = self.store.matching_numbers.get(row)?;
        self.store.lines.get(number.checked_sub(self.store.first_sequence_number)? as usize)
    }

    /// The sequence number of the line in this row. Unlike the row, it doesn't change with the filter.
    pub fn sequence_number(&self, row: usize) -> Option<u64> {
        self.store.matching_numbers.get(row).copied()
    }

    /// The row of the line with this sequence number.
    pub fn row_of(&self, number: u64) -> Option<usize> {
        self.store.matching_numbers.binary_search(&number).ok()
    }

    /// The row of the first matching line after `at`. This equals the number of matching lines up to `at`.
    pub fn first_row_after(&self, at: Instant) -> usize {
        let lines = &self.store.lines;
        let first_number = self.store.first_sequence_number;
        self.store.matching_numbers.partition_point(|number| lines[(number - first_number) as usize].at <= at)
    }
}

impl StoredLogLine {
    /// The line without its `ts` and `caller` fields.
    pub fn message(&self) -> String {
        let text = self.text();
        let is_omitted_field = |field: &&str| field.starts_with("ts=") || field.starts_with("caller=");
        // `ts` and `caller` come before `msg`. No value in that part is quoted, so it can be split at spaces.
        let (head, rest) = text.split_at(text.find(" msg=").unwrap_or(text.len()));
        head.split(' ').filter(|field| !is_omitted_field(field)).collect::<Vec<_>>().join(" ") + rest
    }

    pub fn level(&self) -> Level {
        self.line.level
    }

    /// The line as printed by Loki.
    pub fn text(&self) -> String {
        self.line.to_logfmt(self.clock)
    }

    /// Whether the line comes from code that reacts to a message, or to a missing one.
    pub fn is_caused_by_messages(&self) -> bool {
        match self.line.caller.split_once(':') {
            Some(("memberlist_logger.go" | "tcp_transport.go" | "resolver.go", _)) => true,
            // How the attempts to join end.
            Some(("memberlist_client.go", number)) => {
                matches!(
                    number,
                    "646" | "704" | "707" | "782" | "792" | "796" | "818" | "821" | "848" | "953"
                )
            }
            _ => false,
        }
    }

    /// A display label for the component that logged the line, including a short explanation of its role.
    pub fn component_label(&self) -> &'static str {
        match self.line.caller.split(':').next().unwrap_or("") {
            "memberlist_client.go" => "memberlist KV (dskit): ring updates over gossip",
            "memberlist_logger.go" | "tcp_transport.go" | "node_zone_aware_routing.go" => {
                "memberlist: which nodes are alive, and what they send"
            }
            "resolver.go" => "DNS discovery (dskit): the names in join_members",
            "lifecycler.go" => "ingester's lifecycler (dskit): its own instance in the ring",
            "basic_lifecycler.go" | "basic_lifecycler_delegates.go" => {
                "lifecycler (dskit): the process's own instance in a ring"
            }
            "ring.go" => "ring client (dskit): the process's view of a ring",
            "client.go" | "etcd.go" => "ring store (dskit): Consul or etcd",
            "ringmanager.go" => "ring manager: the ring of the index gateway or scheduler",
            "ingester.go" => "ingester",
            "compactor.go" => "compactor",
            "ruler.go" => "ruler",
            "loki.go" => "Loki itself: modules and their order",
            "signals.go" => "signals: SIGTERM and SIGINT",
            _ => "Loki",
        }
    }
}

/// Splits `text` into pieces, each with a flag for whether it matches a term of `query`.
pub fn highlight(text: &str, query: &str) -> Vec<(bool, String)> {
    let lower = text.to_ascii_lowercase();
    let mut is_match = vec![false; text.len()];
    for term in query.split_whitespace().map(str::to_ascii_lowercase) {
        lower.match_indices(&term).for_each(|(start, _)| is_match[start..start + term.len()].fill(true));
    }
    let mut rest = text;
    let pieces = is_match.chunk_by(|a, b| a == b).map(|run| {
        let piece;
        (piece, rest) = rest.split_at(run.len());
        (run[0], piece.to_owned())
    });
    pieces.collect()
}

impl LogFilter {
    fn matches(&self, line: &StoredLogLine, terms: &[String], buffer: &mut String) -> bool {
        if self.level.is_some_and(|level| line.level() < level) || self.pod.is_some_and(|pod| line.pod != pod)
        {
            return false;
        }
        if terms.is_empty() {
            return true;
        }
        write_search_text(&line.line, buffer);
        terms.iter().all(|term| buffer.contains(&**term))
    }
}

/// Writes the line into `buffer` in lower case, without its timestamp and quotes.
fn write_search_text(line: &LogLine, buffer: &mut String) {
    buffer.clear();
    buffer.extend(["level=", line.level.name(), " caller=", line.caller]);
    let message = ("msg", line.message.clone());
    for (key, value) in line.context.iter().chain([&message]).chain(&line.fields) {
        buffer.extend([" ", *key, "=", &**value]);
    }
    buffer.make_ascii_lowercase();
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use ringside_engine::sim::{Command, GoDuration, Scenario, TimedCommand};

    use super::*;
    use crate::Branch;

    fn at_secs(secs: u64) -> Instant {
        Instant::START + Duration::from_secs(secs)
    }

    fn new_branch() -> Branch {
        Branch::new("run", Scenario::parse(r#"{"name": "t", "until": "5m"}"#).unwrap()).unwrap()
    }

    fn advance_to(branch: &mut Branch, until_secs: u64) -> &mut LogStore {
        assert!(branch.advance(at_secs(until_secs), || true));
        &mut branch.record_mut().log
    }

    fn branch_with_kill(is_node_lost: bool) -> Branch {
        let command = Command::Kill { pod: "loki-1".into(), dark: is_node_lost };
        let step = TimedCommand { at: GoDuration::secs(30), command, note: String::new() };
        new_branch().with_steps("run", vec![step]).unwrap()
    }

    fn matching_lines(store: &mut LogStore, filter: &LogFilter) -> Vec<String> {
        let view = store.view(filter);
        (0..view.len()).map(|row| view.line(row).unwrap().text()).collect()
    }

    #[test]
    fn rewinding_does_not_duplicate_lines() {
        let mut forward_only = new_branch();
        let all = matching_lines(advance_to(&mut forward_only, 40), &LogFilter::default());
        assert!(all.len() > 30, "{}", all.len());
        let mut rewound = new_branch();
        for until in [25, 10, 40] {
            rewound.rewind(at_secs(until));
            advance_to(&mut rewound, until);
        }
        assert_eq!(matching_lines(&mut rewound.record_mut().log, &LogFilter::default()), all);
    }

    #[test]
    fn a_diverging_run_keeps_earlier_lines_and_replaces_later_ones() {
        let mut run = new_branch();
        advance_to(&mut run, 60).view(&LogFilter::default());
        run.rewind(at_secs(20));
        advance_to(&mut run, 20);
        let mut steps = run.steps().to_vec();
        steps.push(TimedCommand {
            at: GoDuration::secs(21),
            command: Command::Terminate { pod: "loki-1".into() },
            note: String::new(),
        });
        let mut diverged = run.with_steps("other", steps.clone()).unwrap();
        advance_to(&mut diverged, 60);
        let mut from_scratch = new_branch().with_steps("whole", steps).unwrap();
        advance_to(&mut from_scratch, 60);
        assert_eq!(
            matching_lines(&mut diverged.record_mut().log, &LogFilter::default()),
            matching_lines(&mut from_scratch.record_mut().log, &LogFilter::default())
        );
        let filter = LogFilter { text: "received SIGINT/SIGTERM".into(), ..LogFilter::default() };
        assert_eq!(diverged.record_mut().log.view(&filter).len(), 1);
        assert_eq!(run.record_mut().log.view(&filter).len(), 0);
    }

    #[test]
    fn a_filter_matches_level_pod_and_words_in_any_order_and_case() {
        let mut run = branch_with_kill(true);
        let store = advance_to(&mut run, 100);
        let warnings = LogFilter { level: Some(Level::Warn), ..LogFilter::default() };
        let warning_lines = matching_lines(store, &warnings);
        assert!(
            !warning_lines.is_empty() && warning_lines.iter().all(|line| !line.contains("level=info")),
            "{warning_lines:?}"
        );
        let one_pod = LogFilter { pod: Some(2), ..LogFilter::default() };
        let view = store.view(&one_pod);
        assert!(!view.is_empty() && (0..view.len()).all(|row| view.line(row).unwrap().pod == 2));
        let by_terms = LogFilter { text: "FAILED  suspect loki-1".into(), ..LogFilter::default() };
        let found = matching_lines(store, &by_terms);
        let all = matching_lines(store, &LogFilter::default()).into_iter();
        let has_all_words = |line: &String| {
            ["failed", "suspect", "loki-1"].iter().all(|word| line.to_lowercase().contains(word))
        };
        assert_eq!(found, all.filter(has_all_words).collect::<Vec<_>>());
        assert!(found.iter().any(|line| line.contains("Suspect loki-1")), "{found:?}");
        let no_match = LogFilter { text: "suspect loki-99".into(), ..LogFilter::default() };
        assert!(store.view(&no_match).is_empty());
    }

    #[test]
    fn an_incrementally_updated_view_equals_a_fresh_one() {
        let filter = LogFilter { text: "memberlist".into(), ..LogFilter::default() };
        let mut incremental = new_branch();
        for until in [5, 20, 60] {
            advance_to(&mut incremental, until).view(&filter);
        }
        let mut fresh = new_branch();
        let all = matching_lines(advance_to(&mut fresh, 60), &filter);
        assert_eq!(matching_lines(&mut incremental.record_mut().log, &filter), all);
    }

    #[test]
    fn first_row_after_returns_the_row_of_the_first_later_line() {
        let mut run = new_branch();
        let store = advance_to(&mut run, 60);
        let filter = LogFilter::default();
        let view = store.view(&filter);
        let row = view.first_row_after(at_secs(10));
        assert!(view.line(row - 1).unwrap().at <= at_secs(10));
        assert!(view.line(row).is_none_or(|line| line.at > at_secs(10)));
    }

    #[test]
    fn highlighting_finds_all_words_and_preserves_the_text() {
        let highlighted = |text, query| {
            let pieces = highlight(text, query);
            assert_eq!(pieces.iter().map(|(_, piece)| &**piece).collect::<String>(), text);
            pieces.into_iter().filter(|(is_match, _)| *is_match).map(|(_, piece)| piece).collect::<Vec<_>>()
        };
        assert_eq!(highlighted("level=WARN msg=warned", "warn msg"), ["WARN", "msg", "warn"]);
        assert_eq!(highlighted("aXb äab", "ab axb xb"), ["aXb", "ab"]);
        assert_eq!(highlighted("nothing", "zz"), Vec::<String>::new());
        assert_eq!(highlighted("", "a"), Vec::<String>::new());
    }

    #[test]
    fn every_line_of_a_run_has_a_known_component() {
        let mut run = branch_with_kill(true);
        let store = advance_to(&mut run, 100);
        let view = store.view(&LogFilter::default());
        let lines = (0..view.len()).map(|row| view.line(row).unwrap());
        let unknown_callers: Vec<_> =
            lines.filter(|line| line.component_label() == "Loki").map(|line| line.line.caller).collect();
        assert_eq!(unknown_callers, [""; 0]);
    }

    #[test]
    fn the_last_lines_of_a_pod_are_those_before_the_cursor() {
        let mut run = new_branch();
        let store = advance_to(&mut run, 60);
        let last = store.last_lines(1, at_secs(10), 3);
        assert!(last.len() == 3 && last.iter().all(|line| line.pod == 1 && line.at <= at_secs(10)));
        let last_text = last[2].text();
        let view = store.view(&LogFilter { pod: Some(1), ..LogFilter::default() });
        assert_eq!(view.line(view.first_row_after(at_secs(10)) - 1).unwrap().text(), last_text);
    }

    #[test]
    fn the_oldest_lines_are_evicted_and_sequence_numbers_are_stable() {
        let line = |secs| StoredLogLine {
            at: at_secs(secs),
            pod: 0,
            line: Arc::new(LogLine::new(Level::Info, "a.go:1", "hello")),
            clock: WallTime::from_unix_secs(0),
        };
        let mut store = LogStore::default();
        (0..MAX_LINES as u64 + 10).for_each(|secs| store.push(line(secs)));
        assert_eq!((store.len(), store.evicted_count()), (MAX_LINES, 10));
        let view = store.view(&LogFilter::default());
        assert_eq!((view.line(0).unwrap().at, view.sequence_number(0)), (at_secs(10), Some(10)));
        assert_eq!((view.row_of(12), view.row_of(9)), (Some(2), None));
    }
}
