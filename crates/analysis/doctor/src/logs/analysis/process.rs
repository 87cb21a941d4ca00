//! The processes that wrote the logs, and when each of their runs started and ended.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use super::root_error::RootError;
use super::spans::Spans;
use crate::logs::catalogue::LifecycleMark;
use crate::logs::timestamp::{LogTime, earliest, is_at_least_apart};

/// The maximum number of runs per process. In a longer crash loop, the oldest runs are dropped.
const MAX_RUNS: usize = 500;

/// Limits how many processes one process may share duplicate lines with.
const MAX_OVERLAPS: usize = 8;

/// A process logs all of its startup lines within this time.
const STARTUP_SECS: i64 = 60;

/// Some lines, such as warnings about the configuration, may come this long before the line that announces
/// the start.
const PRE_START_SECS: i64 = 5;

/// If a run's start line is missing, two estimates of its start time may differ by this much.
const START_TOLERANCE_SECS: i64 = 10;

/// A process that shuts down may be silent for this long before its next line, and for this long after its last words.
const STOPPING_PAUSE_SECS: i64 = 60;
const EXIT_LAG_SECS: i64 = 2;

/// The maximum length of each list in `ProcessRun`.
const MAX_FACTS: usize = 16;

/// A source of log lines: a pod that is named in line prefixes, or a file.
#[derive(Debug, Default)]
pub(crate) struct LogProcess {
    /// The pod name from the prefixes, or the file name.
    pub(crate) name: String,
    /// The name that the process logs when it starts.
    pub(crate) logged_name: Option<String>,
    /// The name shown to the user: `logged_name` if there is one, otherwise `name` without directories. It is
    /// set after all lines are read.
    pub(crate) display_name: String,
    /// The program that the process runs, such as Alloy or Promtail, if its lines reveal it.
    pub(crate) program: Option<&'static str>,
    /// How many lines were searched for the signature of a program.
    pub(crate) program_check_count: u8,
    /// Whether `name` comes from line prefixes, not from a file.
    pub(crate) is_pod: bool,
    /// The hosts that the process logs as its own addresses.
    pub(crate) addresses: Vec<String>,
    /// Whether several pods wrote these lines, and they can't be told apart.
    pub(crate) mixes_pods: bool,
    /// The index of the file with the process's last line.
    pub(crate) file_index: u32,
    /// Never empty after the first line. In chronological order once all lines are read.
    pub(crate) runs: Vec<ProcessRun>,
    /// When it logged something other than a failure.
    pub(crate) other_lines: Spans,
    /// Whether the next line belongs to another run. This happens when a newest-first log reaches a start
    /// line.
    pub(super) is_run_finished: bool,
    /// The time of the line that was read last.
    pub(crate) last_read_time: Option<LogTime>,
    /// How often the time went backwards from one line to the next, minus how often it went forwards.
    /// Positive for a newest-first log.
    pub(super) reverse_score: i64,
    /// The records in which some of this record's lines appeared earlier in the input. Such a record is
    /// probably the same process.
    pub(crate) overlaps: BTreeMap<u32, LineOverlap>,
    /// Whether the last line with a timestamp was a duplicate.
    pub(crate) last_was_duplicate: bool,
}

/// Counts a process's lines that already appeared under another process, or in another part of the same log.
#[derive(Debug, Default)]
pub(crate) struct LineOverlap {
    pub(crate) shared_lines: u64,
    /// The lines that the other process lacks, although it was logging at that time.
    pub(crate) unshared_lines: u64,
    /// Whether a shared line has a timestamp so precise that two different processes can't both have logged
    /// it.
    pub(crate) is_conclusive: bool,
}

/// One run of a process, from a start to an exit.
#[derive(Debug, Clone, Default)]
pub(crate) struct ProcessRun {
    /// Identifies the run within its process while lines are being read.
    pub(crate) number: u32,
    pub(crate) first_time: Option<LogTime>,
    pub(crate) last_time: Option<LogTime>,
    /// When the run started, if that was logged.
    pub(crate) started_at: Option<LogTime>,
    /// Whether a start was logged, even without a timestamp.
    pub(crate) has_start_line: bool,
    /// When all modules were running.
    pub(crate) up_at: Option<LogTime>,
    /// When the process first joined the cluster.
    pub(crate) joined_at: Option<LogTime>,
    /// When the process began to shut down.
    pub(crate) stopping_at: Option<LogTime>,
    /// When its ingester began to leave, or systemd to stop it. A log may show that without the signal.
    pub(crate) leaving_at: Option<LogTime>,
    /// When the shutdown was complete.
    pub(crate) stopped_at: Option<LogTime>,
    /// When the process exited because of an error.
    pub(crate) crashed_at: Option<LogTime>,
    /// Whether the process exited because of an error, even if that line has no timestamp.
    pub(crate) has_crashed: bool,
    /// The memberlist name, with the random suffix that changes on each start.
    pub(crate) node_name: Option<String>,
    /// The `cluster_label`; empty if none is set.
    pub(crate) cluster_label: Option<String>,
    /// (ring, instance ID) for each ring that the process is in.
    pub(crate) ring_ids: Vec<(String, String)>,
    /// The hosts in the join list.
    pub(crate) seeds: Vec<String>,
    /// How many addresses of the join list responded.
    pub(crate) reached_seed_count: usize,
    /// The innermost errors that the process exits with.
    pub(crate) exit_errors: Vec<RootError>,
    /// The first of Loki's own functions in the stack trace of a panic.
    pub(crate) panic_function: Option<String>,
    /// Whether the process has removed its entry from the ingesters' ring.
    pub(crate) is_unregistered: bool,
}

/// Adds the facts that aren't there yet, until `MAX_FACTS` is reached.
pub(super) fn extend_unique<T: PartialEq>(facts: &mut Vec<T>, new: impl IntoIterator<Item = T>) {
    for fact in new {
        if facts.len() < MAX_FACTS && !facts.contains(&fact) {
            facts.push(fact);
        }
    }
}

impl ProcessRun {
    /// The first sign of a requested shutdown.
    pub(crate) fn shutdown_at(&self) -> Option<LogTime> {
        self.stopping_at.or(self.stopped_at)
    }

    /// Whether the log shows how the run ended: with a shutdown or with an error.
    pub(crate) const fn has_logged_exit(&self) -> bool {
        self.stopping_at.is_some() || self.stopped_at.is_some() || self.has_crashed
    }

    /// Whether `next`, which begins later in another piece of the log, is the same run. The answer has to be the one
    /// that `LogProcess::record_line` gives if the log is in one piece.
    pub(super) fn is_continued_by(&self, next: &Self) -> bool {
        let is_within = |from, to, seconds| !is_at_least_apart(from, to, seconds);
        let times_overlap = self.last_time.zip(next.first_time).is_none_or(|(end, begin)| begin <= end);
        let has_exited = self.stopped_at.is_some() || self.has_crashed;
        let max_pause_secs = if has_exited { EXIT_LAG_SECS } else { STOPPING_PAUSE_SECS };
        let may_go_on = !self.has_logged_exit() || is_within(self.last_time, next.first_time, max_pause_secs);
        let has_new_name = self.node_name.as_ref().zip(next.node_name.as_ref()).is_some_and(|(a, b)| a != b);

        match (self.started_at, next.started_at) {
            (_, None) => !next.has_start_line && may_go_on,
            (Some(start), Some(other)) if self.has_start_line && next.has_start_line => start == other,
            _ if has_new_name => false,
            (Some(start), Some(other)) if next.has_start_line => {
                (times_overlap || !self.has_logged_exit())
                    && other.seconds_since(start).abs() <= START_TOLERANCE_SECS
            }
            (Some(_), Some(_)) => may_go_on,
            (None, Some(_)) if self.first_time.is_none() => false,
            (None, Some(_)) if next.has_start_line => {
                let is_before_start = !self.has_logged_exit() && self.up_at.or(self.joined_at).is_none();
                let max_lead_secs = if times_overlap { START_TOLERANCE_SECS } else { PRE_START_SECS };
                (times_overlap || is_before_start)
                    && is_within(self.first_time, next.started_at, max_lead_secs)
            }
            (None, Some(_)) => may_go_on && is_within(self.first_time, next.started_at, STARTUP_SECS),
        }
    }
}

impl LogProcess {
    /// Begins a run. If there are too many, one that was saved twice is dropped, or else the oldest.
    fn begin_run(&mut self, start: Option<LogTime>) {
        let number = self.runs.last().map_or(0, |run| run.number + 1);
        if self.runs.len() >= MAX_RUNS {
            let oldest = self.runs.iter().enumerate().min_by_key(|(_, run)| run.first_time);
            self.runs.remove(self.find_repeated_run().or(oldest.map(|(index, _)| index)).unwrap_or(0));
        }
        self.runs.push(ProcessRun { number, started_at: start, ..ProcessRun::default() });
    }

    /// The last run, if an earlier one has the same times. Only that earlier run has the messages of both.
    fn find_repeated_run(&self) -> Option<usize> {
        let (last, earlier) = self.runs.split_last()?;
        let is_same = |run: &ProcessRun| run.first_time.is_some() && run.first_time == last.first_time;
        earlier.iter().any(is_same).then_some(earlier.len())
    }

    /// Returns the run with this number, unless it was dropped.
    pub(crate) fn run_mut(&mut self, number: u32) -> Option<&mut ProcessRun> {
        self.runs.iter_mut().rfind(|run| run.number == number)
    }

    /// Whether the log has the newest lines first.
    pub(crate) const fn is_newest_first(&self) -> bool {
        self.reverse_score > 0
    }

    /// Records that a line already appeared under `other_process`.
    pub(crate) fn record_duplicate(&mut self, other_process: u32, is_conclusive: bool) {
        if self.overlaps.len() < MAX_OVERLAPS || self.overlaps.contains_key(&other_process) {
            let overlap = self.overlaps.entry(other_process).or_default();
            overlap.shared_lines += 1;
            overlap.is_conclusive |= is_conclusive;
        }
    }

    /// Records a line's timestamp and lifecycle mark. Returns the number of its run.
    pub(crate) fn record_line(&mut self, time: Option<LogTime>, mark: Option<LifecycleMark>) -> u32 {
        if self.runs.is_empty() || self.is_run_finished {
            self.begin_run(None);
        }
        self.is_run_finished = false;
        if time.is_some() {
            let order = self.last_read_time.map_or(Ordering::Equal, |previous| Some(previous).cmp(&time));
            self.reverse_score += order as i64;
            self.last_read_time = time;
        }
        match mark {
            Some(LifecycleMark::Start) => self.handle_start(time),
            Some(LifecycleMark::Boot) => self.handle_boot(time),
            _ => {}
        }
        let last_index = self.runs.len() - 1;
        let run = &mut self.runs[last_index];
        // No line of a run can precede its start, so an older line was saved twice, or the log was assembled
        // from pieces.
        let predates_run = run.has_start_line
            && run.started_at.zip(time).is_some_and(|(start, time)| time < start.plus_secs(-PRE_START_SECS));
        let covers_time = |run: &ProcessRun| run.first_time <= time && time <= run.last_time;
        let index = self.runs.iter().rposition(covers_time).filter(|_| predates_run).unwrap_or(last_index);
        let run = &mut self.runs[index];
        run.has_crashed |= mark == Some(LifecycleMark::Crashed);
        if let Some(time) = time {
            run.first_time = run.first_time.filter(|first| predates_run || *first < time).or(Some(time));
            run.last_time = run.last_time.max(Some(time));
            let keep_first = |marked_at: &mut Option<LogTime>| *marked_at = earliest(*marked_at, Some(time));
            match mark {
                Some(LifecycleMark::Up) => keep_first(&mut run.up_at),
                Some(LifecycleMark::Joined) => keep_first(&mut run.joined_at),
                Some(LifecycleMark::Stopping) => keep_first(&mut run.stopping_at),
                Some(LifecycleMark::Stopped) => keep_first(&mut run.stopped_at),
                Some(LifecycleMark::Crashed) => keep_first(&mut run.crashed_at),
                _ => {}
            }
        }
        run.number
    }

    /// Handles the line with which a process announces its start.
    fn handle_start(&mut self, time: Option<LogTime>) {
        let Some(run) = self.runs.last_mut() else { return };
        let is_reversed =
            time.zip(run.first_time).is_some_and(|(time, first)| time < first) && !run.has_start_line;
        let is_pre_start = !run.has_start_line
            && !run.has_logged_exit()
            && run.up_at.or(run.joined_at).is_none()
            && time.zip(run.first_time).is_some_and(|(time, first)| time <= first.plus_secs(PRE_START_SECS));
        let is_new_run = (run.first_time.is_some() || run.has_start_line || run.has_crashed)
            && !is_reversed
            && !is_pre_start;
        // Other startup lines may come before the start line.
        let started_recently = run
            .started_at
            .zip(time)
            .is_some_and(|(start, time)| time.seconds_since(start).abs() < START_TOLERANCE_SECS);
        if is_new_run && !(started_recently && !run.has_logged_exit() && !run.has_start_line) {
            self.begin_run(None);
        }
        self.is_run_finished = is_reversed;
        if let Some(run) = self.runs.last_mut() {
            run.started_at = time.or(run.started_at);
            run.has_start_line = true;
        }
    }

    /// Handles a line that is only logged during startup.
    fn handle_boot(&mut self, time: Option<LogTime>) {
        let (Some(run), Some(time)) = (self.runs.last_mut(), time) else { return };
        match (run.started_at, run.first_time) {
            (Some(start), _) if time.seconds_since(start) < 5 * STARTUP_SECS => {}
            (Some(_), _) if !run.has_logged_exit() => {}
            (None, None) => run.started_at = Some(time),
            (None, Some(first)) if time.seconds_since(first).abs() < STARTUP_SECS => {
                run.started_at = Some(first.min(time));
            }
            _ => self.begin_run(Some(time)),
        }
    }

    /// Whether the memberlist name `node` shows that the pod has restarted: only its random suffix has
    /// changed.
    pub(crate) fn indicates_restart(&self, node: &str) -> bool {
        let previous = self.runs.last().and_then(|run| run.node_name.as_deref());
        previous.is_some_and(|previous| {
            previous != node && strip_random_suffix(previous) == strip_random_suffix(node)
        })
    }

    /// When the process last joined other members, and not only itself.
    pub(crate) fn last_joined_at(&self) -> Option<LogTime> {
        self.runs.iter().filter(|run| run.reached_seed_count > 1).filter_map(|run| run.joined_at).max()
    }
}

/// Strips the random suffix of eight hex digits from a memberlist name: `loki-3-6b7a65c4` becomes `loki-3`. A
/// suffix of four hex digits is also stripped, because people shorten it when they quote a name.
pub(crate) fn strip_random_suffix(name: &str) -> &str {
    let is_random = |suffix: &str| {
        let has_any = |predicate: fn(&u8) -> bool| suffix.as_bytes().iter().any(predicate);
        suffix.bytes().all(|b| b.is_ascii_hexdigit())
            && (suffix.len() == 8
                || suffix.len() == 4 && has_any(u8::is_ascii_digit) && has_any(u8::is_ascii_alphabetic))
    };
    match name.rsplit_once('-') {
        Some((base, suffix)) if is_random(suffix) && !base.is_empty() => base,
        _ => name,
    }
}

/// Returns the host of `host:port`, without brackets. An IPv6 address without a port is returned whole.
pub(crate) fn host_of(address: &str) -> &str {
    if let Some(inside) = address.strip_prefix('[') {
        return inside.split(']').next().unwrap_or_default();
    }
    match address.split_once(':') {
        Some((host, port)) if port.bytes().all(|b| b.is_ascii_digit()) => host,
        _ => address,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn time_at(seconds: i64) -> Option<LogTime> {
        Some(LogTime(1_700_000_000 * crate::logs::timestamp::NANOS_PER_SEC).plus_secs(seconds))
    }

    #[test]
    fn start_lines_split_runs_in_either_line_order() {
        let mut forwards = LogProcess::default();
        let marks = [
            (0, Some(LifecycleMark::Start)),
            (5, None),
            (90, Some(LifecycleMark::Stopping)),
            (100, Some(LifecycleMark::Start)),
            (105, None),
        ];
        let runs = marks.map(|(seconds, mark)| forwards.record_line(time_at(seconds), mark));
        assert_eq!(runs, [0, 0, 0, 1, 1]);
        let mut backwards = LogProcess::default();
        let mut reversed = marks;
        reversed.reverse();
        let runs = reversed.map(|(seconds, mark)| backwards.record_line(time_at(seconds), mark));
        assert_eq!(runs, [0, 0, 1, 1, 1]);
        assert_eq!(backwards.runs[1].started_at, time_at(0));
        assert!(backwards.is_newest_first() && !forwards.is_newest_first());
    }

    #[test]
    fn a_crash_loop_keeps_its_newest_runs_in_either_order() {
        let marks =
            (0..900).flat_map(|n| [(n * 60, LifecycleMark::Start), (n * 60 + 3, LifecycleMark::Crashed)]);
        let forwards: Vec<_> = marks.into_iter().collect();
        let backwards: Vec<_> = forwards.iter().copied().rev().collect();
        for lines in [forwards, backwards] {
            let mut process = LogProcess::default();
            for (seconds, mark) in lines {
                process.record_line(time_at(seconds), Some(mark));
            }
            let mut starts: Vec<_> = process.runs.iter().filter_map(|run| run.started_at).collect();
            starts.sort();
            assert_eq!((starts.len(), starts.last().copied()), (MAX_RUNS, time_at(899 * 60)));
            // The run that was read last may be an older one.
            assert_eq!(starts.get(1).copied(), time_at(401 * 60));
        }
    }

    #[test]
    fn lines_just_before_a_start_belong_to_its_run() {
        let run_count = |warning_at: i64| {
            let mut process = LogProcess::default();
            process.record_line(time_at(warning_at), None);
            process.record_line(time_at(10), Some(LifecycleMark::Start));
            process.runs.len()
        };
        assert_eq!((run_count(9), run_count(2)), (1, 2));
    }

    #[test]
    fn boot_lines_begin_a_run_without_a_start_line() {
        let mut process = LogProcess::default();
        process.record_line(time_at(3), Some(LifecycleMark::Boot));
        assert_eq!(process.runs[0].started_at, time_at(3));
        process.record_line(time_at(900), None);
        process.record_line(time_at(901), Some(LifecycleMark::Crashed));
        process.record_line(time_at(990), Some(LifecycleMark::Boot));
        assert_eq!((process.runs.len(), process.runs[1].started_at), (2, time_at(990)));
    }

    #[test]
    fn suffixes_and_ports_are_stripped() {
        assert_eq!(strip_random_suffix("loki-3-6b7a65c4"), "loki-3");
        assert_eq!(strip_random_suffix("loki-hz7pj-9f3c"), "loki-hz7pj");
        for unchanged in ["loki-ingester-0", "loki-1234", "loki-5d8f7-hz7pj"] {
            assert_eq!(strip_random_suffix(unchanged), unchanged);
        }
        for (address, expected) in
            [("10.0.0.1:9095", "10.0.0.1"), ("[::1]:7946", "::1"), ("::1", "::1"), ("a.svc:7946", "a.svc")]
        {
            assert_eq!(host_of(address), expected);
        }
    }
}
