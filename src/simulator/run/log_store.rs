//! Stores and filters the log lines of a run, as far as it has been simulated.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::base::logfmt::{Level, LogLine};
use crate::base::time::{Instant, WallTime};

/// The latest lines of a run, oldest first. Going back in time removes nothing; only [`Self::truncate`] does,
/// when the run continues differently.
#[derive(Debug, Clone, Default)]
pub struct LogStore {
    lines: VecDeque<StoredLogLine>,
    /// The sequence number of the oldest line kept.
    first_number: u64,
    filter: LogFilter,
    /// The sequence numbers of the lines that match the filter.
    matching: VecDeque<u64>,
    /// The sequence number of the next line to filter.
    next_unfiltered: u64,
}

#[derive(Debug, Clone)]
pub struct StoredLogLine {
    /// Virtual time.
    pub at: Instant,
    pub pod: u32,
    pub line: Arc<LogLine>,
    /// The writer's own clock.
    pub clock: WallTime,
}

/// A filter for lines. The default matches all.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LogFilter {
    /// Minimum level.
    pub level: Option<Level>,
    /// Only this pod.
    pub pod: Option<u32>,
    /// Words that must all be in the line, in any case.
    pub text: String,
}

/// The lines that match a filter, oldest first.
#[derive(Debug, Clone, Copy)]
pub struct LogView<'a> {
    store: &'a LogStore,
}

pub const MAX_LINES: usize = 100_000;
/// How far back `last_lines` searches for a pod's lines.
const MAX_LINES_SCANNED: usize = 20_000;

impl LogStore {
    /// Adds a line. Lines must come in order of time.
    pub fn push(&mut self, line: StoredLogLine) {
        self.lines.push_back(line);
        if self.lines.len() > MAX_LINES {
            self.lines.pop_front();
            self.first_number += 1;
        }
    }

    /// Removes lines after an instant, as the run continues differently from there.
    pub fn truncate(&mut self, after: Instant) {
        self.lines.truncate(self.lines.partition_point(|line| line.at <= after));
        self.next_unfiltered = self.next_unfiltered.min(self.end_number());
        while self.matching.back().is_some_and(|number| *number >= self.next_unfiltered) {
            self.matching.pop_back();
        }
    }

    /// Number of lines kept.
    pub fn len(&self) -> usize {
        self.lines.len()
    }

    pub fn is_empty(&self) -> bool {
        self.lines.is_empty()
    }

    /// Number of lines dropped because of the limit.
    pub fn dropped(&self) -> u64 {
        self.first_number
    }

    /// The lines that match `filter`. If the filter stays the same, only new lines are checked.
    pub fn view(&mut self, filter: &LogFilter) -> LogView<'_> {
        if self.filter != *filter {
            self.filter = filter.clone();
            self.matching.clear();
            self.next_unfiltered = self.first_number;
        }
        while self.matching.front().is_some_and(|number| *number < self.first_number) {
            self.matching.pop_front();
        }
        let words: Vec<_> = filter.text.split_whitespace().map(str::to_ascii_lowercase).collect();
        let mut text = String::new();
        for number in self.next_unfiltered.max(self.first_number)..self.end_number() {
            let line = &self.lines[(number - self.first_number) as usize];
            if filter.matches(line, &words, &mut text) {
                self.matching.push_back(number);
            }
        }
        self.next_unfiltered = self.end_number();
        LogView { store: self }
    }

    /// A pod's last `limit` lines up to an instant, oldest first.
    pub fn last_lines(&self, pod: u32, at: Instant, limit: usize) -> Vec<&StoredLogLine> {
        let end = self.lines.partition_point(|line| line.at <= at);
        let before = self.lines.range(..end).rev().take(MAX_LINES_SCANNED);
        let mut found: Vec<_> = before.filter(|line| line.pod == pod).take(limit).collect();
        found.reverse();
        found
    }

    /// The sequence number that the next added line gets.
    fn end_number(&self) -> u64 {
        self.first_number + self.lines.len() as u64
    }
}

impl LogView<'_> {
    pub fn len(&self) -> usize {
        self.store.matching.len()
    }

    pub fn is_empty(&self) -> bool {
        self.store.matching.is_empty()
    }

    /// The line in this row.
    pub fn line(&self, row: usize) -> Option<&StoredLogLine> {
        let number = self.store.matching.get(row)?;
        self.store.lines.get(number.checked_sub(self.store.first_number)? as usize)
    }

    /// A stable number for the line in this row.
    pub fn number(&self, row: usize) -> Option<u64> {
        self.store.matching.get(row).copied()
    }

    /// The row of the line with this number.
    pub fn row_of(&self, number: u64) -> Option<usize> {
        self.store.matching.binary_search(&number).ok()
    }

    /// Number of lines up to an instant, which is the row after the cursor.
    pub fn index_at(&self, at: Instant) -> usize {
        let lines = &self.store.lines;
        let first = self.store.first_number;
        self.store.matching.partition_point(|number| lines[(number - first) as usize].at <= at)
    }
}

impl StoredLogLine {
    /// The line without the writer's clock and source location.
    pub fn message(&self) -> String {
        let text = self.text();
        let is_stamp = |word: &&str| word.starts_with("ts=") || word.starts_with("caller=");
        // `ts` and `caller` come before `msg`, where no value is quoted.
        let (head, rest) = text.split_once(" msg=").map_or((&*text, None), |(head, rest)| (head, Some(rest)));
        let mut message = head.split(' ').filter(|word| !is_stamp(word)).collect::<Vec<_>>().join(" ");
        if let Some(rest) = rest {
            message.push_str(" msg=");
            message.push_str(rest);
        }
        message
    }

    pub fn level(&self) -> Level {
        self.line.level
    }

    /// The line as printed by Loki.
    pub fn text(&self) -> String {
        self.line.to_logfmt(self.clock)
    }

    /// The component that logged the line, with a short explanation.
    pub fn component(&self) -> &'static str {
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

/// Splits `text` into pieces, each with a flag for whether it matches a word of `query`.
pub fn highlight(text: &str, query: &str) -> Vec<(bool, String)> {
    let lower = text.to_ascii_lowercase();
    let mut found = Vec::new();
    for word in query.split_whitespace().map(str::to_ascii_lowercase) {
        found.extend(lower.match_indices(&word).map(|(start, word)| (start, start + word.len())));
    }
    found.sort_unstable();
    let mut pieces = Vec::new();
    let mut offset = 0;
    for (start, end) in found {
        let start = start.max(offset);
        if end <= start {
            continue;
        }
        if start > offset {
            pieces.push((false, text[offset..start].to_owned()));
        }
        pieces.push((true, text[start..end].to_owned()));
        offset = end;
    }
    if offset < text.len() {
        pieces.push((false, text[offset..].to_owned()));
    }
    pieces
}

impl LogFilter {
    fn matches(&self, line: &StoredLogLine, words: &[String], text: &mut String) -> bool {
        if self.level.is_some_and(|level| line.level() < level) || self.pod.is_some_and(|pod| line.pod != pod)
        {
            return false;
        }
        if words.is_empty() {
            return true;
        }
        write_searchable(&line.line, text);
        words.iter().all(|word| text.contains(&**word))
    }
}

/// Writes the line into `text` in lower case, without its timestamp and quotes.
fn write_searchable(line: &LogLine, text: &mut String) {
    text.clear();
    for part in ["level=", line.level.name(), " caller=", line.caller] {
        text.push_str(part);
    }
    let message = ("msg", line.message.clone());
    for (key, value) in line.context.iter().chain([&message]).chain(&line.fields) {
        for part in [" ", key, "=", value] {
            text.push_str(part);
        }
    }
    text.make_ascii_lowercase();
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::sim::{Command, Scenario, Span, TimedCommand};
    use crate::simulator::Branch;

    fn at(secs: u64) -> Instant {
        Instant::START + Duration::from_secs(secs)
    }

    fn branch() -> Branch {
        Branch::new("run", Scenario::parse(r#"{"name": "t", "until": "5m"}"#).unwrap()).unwrap()
    }

    fn play(branch: &mut Branch, until: u64) -> &mut LogStore {
        assert!(branch.advance(at(until), || true));
        &mut branch.record_mut().log
    }

    fn killed(dark: bool) -> Branch {
        let command = Command::Kill { pod: "loki-1".into(), dark };
        let step = TimedCommand { at: Span::secs(30), command, note: String::new() };
        branch().with_steps("run", vec![step]).unwrap()
    }

    fn texts(store: &mut LogStore, filter: &LogFilter) -> Vec<String> {
        let view = store.view(filter);
        (0..view.len()).map(|row| view.line(row).unwrap().text()).collect()
    }

    #[test]
    fn every_line_is_kept_once_however_often_time_goes_back() {
        let mut straight = branch();
        let all = texts(play(&mut straight, 40), &LogFilter::default());
        assert!(all.len() > 30, "{}", all.len());
        let mut wandering = branch();
        for until in [25, 10, 40] {
            wandering.rewind(at(until));
            play(&mut wandering, until);
        }
        assert_eq!(texts(&mut wandering.record_mut().log, &LogFilter::default()), all);
    }

    #[test]
    fn a_diverging_run_keeps_earlier_lines_and_replaces_later_ones() {
        let mut run = branch();
        play(&mut run, 60).view(&LogFilter::default());
        run.rewind(at(20));
        play(&mut run, 20);
        let mut steps = run.steps().to_vec();
        steps.push(TimedCommand {
            at: Span::secs(21),
            command: Command::Terminate { pod: "loki-1".into() },
            note: String::new(),
        });
        let mut other = run.with_steps("other", steps.clone()).unwrap();
        play(&mut other, 60);
        let mut from_scratch = branch().with_steps("whole", steps).unwrap();
        play(&mut from_scratch, 60);
        assert_eq!(
            texts(&mut other.record_mut().log, &LogFilter::default()),
            texts(&mut from_scratch.record_mut().log, &LogFilter::default())
        );
        let filter = LogFilter { text: "received SIGINT/SIGTERM".into(), ..LogFilter::default() };
        assert_eq!(other.record_mut().log.view(&filter).len(), 1);
        assert_eq!(run.record_mut().log.view(&filter).len(), 0);
    }

    #[test]
    fn a_filter_matches_level_pod_and_words_in_any_order_and_case() {
        let mut run = killed(true);
        let store = play(&mut run, 100);
        let warnings = LogFilter { level: Some(Level::Warn), ..LogFilter::default() };
        let warning_lines = texts(store, &warnings);
        assert!(
            !warning_lines.is_empty() && warning_lines.iter().all(|line| !line.contains("level=info")),
            "{warning_lines:?}"
        );
        let one_pod = LogFilter { pod: Some(2), ..LogFilter::default() };
        let view = store.view(&one_pod);
        assert!(!view.is_empty() && (0..view.len()).all(|row| view.line(row).unwrap().pod == 2));
        let words = LogFilter { text: "FAILED  suspect loki-1".into(), ..LogFilter::default() };
        let found = texts(store, &words);
        let all = texts(store, &LogFilter::default()).into_iter();
        let has_all_words = |line: &String| {
            ["failed", "suspect", "loki-1"].iter().all(|word| line.to_lowercase().contains(word))
        };
        assert_eq!(found, all.filter(has_all_words).into_iter().collect::<Vec<_>>());
        assert!(found.iter().any(|line| line.contains("Suspect loki-1")), "{found:?}");
        let none = LogFilter { text: "suspect loki-99".into(), ..LogFilter::default() };
        assert!(store.view(&none).is_empty());
    }

    #[test]
    fn an_incrementally_updated_view_equals_a_fresh_one() {
        let filter = LogFilter { text: "memberlist".into(), ..LogFilter::default() };
        let mut growing = branch();
        for until in [5, 20, 60] {
            play(&mut growing, until).view(&filter);
        }
        let mut whole = branch();
        let all = texts(play(&mut whole, 60), &filter);
        assert_eq!(texts(&mut growing.record_mut().log, &filter), all);
    }

    #[test]
    fn the_cursor_is_before_the_first_future_line() {
        let mut run = branch();
        let store = play(&mut run, 60);
        let filter = LogFilter::default();
        let view = store.view(&filter);
        let index = view.index_at(at(10));
        assert!(view.line(index - 1).unwrap().at <= at(10));
        assert!(view.line(index).is_none_or(|line| line.at > at(10)));
    }

    #[test]
    fn highlighting_finds_all_words_and_preserves_the_text() {
        let highlighted = |text, query| {
            let pieces = highlight(text, query);
            assert_eq!(pieces.iter().map(|(_, piece)| &**piece).collect::<String>(), text);
            pieces.into_iter().filter(|(is_found, _)| *is_found).map(|(_, piece)| piece).collect::<Vec<_>>()
        };
        assert_eq!(highlighted("level=WARN msg=warned", "warn msg"), ["WARN", "msg", "warn"]);
        assert_eq!(highlighted("aXb äab", "ab axb xb"), ["aXb", "ab"]);
        assert_eq!(highlighted("nothing", "zz"), Vec::<String>::new());
        assert_eq!(highlighted("", "a"), Vec::<String>::new());
    }

    #[test]
    fn every_line_of_a_run_has_a_known_component() {
        let mut run = killed(true);
        let store = play(&mut run, 100);
        let view = store.view(&LogFilter::default());
        let lines = (0..view.len()).map(|row| view.line(row).unwrap());
        let unknown_callers: Vec<_> = lines
            .filter(|line| line.component() == "Loki")
            .map(|line| line.line.caller)
            .into_iter()
            .collect();
        assert_eq!(unknown_callers, [""; 0]);
    }

    #[test]
    fn the_last_lines_of_a_pod_are_those_before_the_cursor() {
        let mut run = branch();
        let store = play(&mut run, 60);
        let last = store.last_lines(1, at(10), 3);
        assert!(last.len() == 3 && last.iter().all(|line| line.pod == 1 && line.at <= at(10)));
        let last = last[2].text();
        let view = store.view(&LogFilter { pod: Some(1), ..LogFilter::default() });
        assert_eq!(view.line(view.index_at(at(10)) - 1).unwrap().text(), last);
    }

    #[test]
    fn the_oldest_lines_go_first_and_rows_keep_their_numbers() {
        let line = |secs| StoredLogLine {
            at: at(secs),
            pod: 0,
            line: Arc::new(LogLine::new(Level::Info, "a.go:1", "hello")),
            clock: WallTime::from_unix_secs(0),
        };
        let mut store = LogStore::default();
        (0..MAX_LINES as u64 + 10).for_each(|secs| store.push(line(secs)));
        assert_eq!((store.len(), store.dropped()), (MAX_LINES, 10));
        let view = store.view(&LogFilter::default());
        assert_eq!((view.line(0).unwrap().at, view.number(0)), (at(10), Some(10)));
        assert_eq!((view.row_of(12), view.row_of(9)), (Some(2), None));
    }
}
