//! The processes that wrote the logs, and when each of their runs started and ended.

use std::cmp::Ordering;

use super::root_error::Reason;
use crate::doctor::logs::catalogue::Mark;
use crate::doctor::logs::timestamp::{Stamp, earliest};

/// Maximum number of runs per process. In a longer crash loop the oldest are forgotten.
const MOST_RUNS: usize = 500;

/// Maximum number of processes that one may share lines with.
const MOST_COPIES: usize = 8;

/// All startup lines come within this many seconds.
const START_TAKES: i64 = 60;

/// Lines of a start may come this many seconds before the one that says so, such as warnings about the configuration.
const PRELUDE: i64 = 5;

/// Maximum number of reasons, rings and seeds kept per run.
const MOST_FACTS: usize = 16;

/// A process: a pod in a prefix, or a file.
#[derive(Debug, Default)]
pub(crate) struct Process {
    /// Its name in the prefix or file.
    pub(crate) name: String,
    /// The name it logs when it starts.
    pub(crate) own_name: Option<String>,
    /// The name used in sentences, once all is read: the one it logs, the one in prefixes, or the file name.
    pub(crate) shown: String,
    /// The program that wrote it, if its lines tell.
    pub(crate) program: Option<&'static str>,
    /// How many lines were asked for that.
    pub(crate) asked: u8,
    /// Whether lines have its name in their prefix. Otherwise that is a file's.
    pub(crate) is_pod: bool,
    /// Hosts that it logs as its addresses.
    pub(crate) addresses: Vec<String>,
    /// Whether several pods wrote these lines, and nothing tells whose they are.
    pub(crate) mixed: bool,
    /// The file with its last line.
    pub(crate) file: u32,
    /// Its runs, in order at the end; never empty after the first line.
    pub(crate) runs: Vec<Run>,
    /// How many runs there were, including forgotten ones.
    begun: u32,
    /// Whether the next line belongs to another run, because a log in reverse order has reached a start.
    ended: bool,
    /// The time of the last line that was read.
    pub(crate) latest: Option<Stamp>,
    /// How much more often the time went back from line to line than forwards.
    backwards: i64,
    /// Processes that logged lines of this one before, which shows that they are the same.
    pub(crate) copies: Vec<SharedLines>,
    /// Whether the last line with a time was given before.
    pub(crate) repeats: bool,
}

/// Lines that were given before, as those of another process or of another part of the same log.
#[derive(Debug, Clone)]
pub(crate) struct SharedLines {
    pub(crate) of: u32,
    pub(crate) lines: u64,
    /// Lines that the other does not have, although it logged at that time.
    pub(crate) others: u64,
    /// Whether one of them has a time so exact that no other process can have logged the same line.
    pub(crate) is_sure: bool,
}

/// One run of a process.
#[derive(Debug, Clone, Default)]
pub(crate) struct Run {
    /// Its number among all runs of the process, while lines are read.
    pub(crate) number: u32,
    /// The earliest timestamp.
    pub(crate) first: Option<Stamp>,
    /// The latest timestamp.
    pub(crate) last: Option<Stamp>,
    /// When it started, if logged.
    pub(crate) start: Option<Stamp>,
    /// Whether a start was logged, even without a timestamp.
    pub(crate) started: bool,
    /// When all modules were running.
    pub(crate) up: Option<Stamp>,
    /// When it first joined the cluster.
    pub(crate) joined: Option<Stamp>,
    /// When it started to shut down.
    pub(crate) stopping: Option<Stamp>,
    /// When it had stopped.
    pub(crate) stopped: Option<Stamp>,
    /// When it exited because of an error.
    pub(crate) crashed: Option<Stamp>,
    /// Whether it exited because of an error, even without a timestamp.
    pub(crate) failed: bool,
    /// What it says of itself.
    pub(crate) facts: Facts,
}

/// What a run logs about itself and its end.
#[derive(Debug, Clone, Default)]
pub(crate) struct Facts {
    /// Its name in memberlist, with the random end that each start brings.
    pub(crate) node: Option<String>,
    /// Its `cluster_label`; empty if it has none.
    pub(crate) label: Option<String>,
    /// Rings, and its id in them.
    pub(crate) ids: Vec<(String, String)>,
    /// Hosts in its join list.
    pub(crate) seeds: Vec<String>,
    /// How many addresses of the join list answered.
    pub(crate) reached: usize,
    /// Errors it exits with, without what others wrap around them.
    pub(crate) reasons: Vec<Reason>,
    /// Loki's first own function in the stack trace of its panic.
    pub(crate) frame: Option<String>,
    /// Whether it has removed its entry from the ingesters' ring.
    pub(crate) unregistered: bool,
}

impl Facts {
    /// Keeps a fact once, up to a limit.
    pub(crate) fn keep<T: PartialEq>(facts: &mut Vec<T>, fact: T) {
        if facts.len() < MOST_FACTS && !facts.contains(&fact) {
            facts.push(fact);
        }
    }
}

impl Run {
    /// Whether its log says how it ended.
    pub(crate) const fn ended_with_a_word(&self) -> bool {
        self.stopping.is_some() || self.stopped.is_some() || self.failed
    }
}

impl Process {
    /// A process without lines yet.
    pub(crate) fn named(name: String, is_pod: bool, file: u32) -> Self {
        Self { name, is_pod, file, ..Self::default() }
    }

    /// Begins a run. If there are too many, the oldest is forgotten.
    fn begin_run(&mut self, start: Option<Stamp>) {
        if self.runs.len() >= MOST_RUNS {
            let oldest = self.runs.iter().enumerate().min_by_key(|(_, run)| run.first);
            self.runs.remove(oldest.map_or(0, |(place, _)| place));
        }
        self.runs.push(Run { number: self.begun, start, ..Run::default() });
        self.begun += 1;
    }

    /// The run with this number, unless it is forgotten.
    pub(crate) fn run(&mut self, number: u32) -> Option<&mut Run> {
        self.runs.iter_mut().rfind(|run| run.number == number)
    }

    /// Whether its log has the newest lines first.
    pub(crate) const fn is_backwards(&self) -> bool {
        self.backwards > 0
    }

    /// Records that a line was given before.
    pub(crate) fn copy(&mut self, of: u32, is_sure: bool) {
        if let Some(copy) = self.copies.iter_mut().find(|copy| copy.of == of) {
            copy.lines += 1;
            copy.is_sure |= is_sure;
        } else if self.copies.len() < MOST_COPIES {
            self.copies.push(SharedLines { of, lines: 1, others: 0, is_sure });
        }
    }

    /// Records a line and its mark. Returns the number of its run.
    pub(crate) fn note(&mut self, time: Option<Stamp>, mark: Option<Mark>) -> u32 {
        if self.runs.is_empty() || self.ended {
            self.begin_run(None);
        }
        self.ended = false;
        if time.is_some() {
            let order = self.latest.map_or(Ordering::Equal, |latest| Some(latest).cmp(&time));
            self.backwards += order as i64;
            self.latest = time;
        }
        match mark {
            Some(Mark::Start) => self.begin(time),
            Some(Mark::Boot) => self.boot(time),
            _ => {}
        }
        let last = self.runs.len() - 1;
        let run = &mut self.runs[last];
        // Nothing comes before a start. Such lines were saved again, or the log is put together from pieces.
        let is_older =
            run.started && run.start.zip(time).is_some_and(|(start, time)| time < start.plus(-PRELUDE));
        let has_time = |run: &Run| run.first <= time && time <= run.last;
        let place = self.runs.iter().rposition(has_time).filter(|_| is_older).unwrap_or(last);
        let run = &mut self.runs[place];
        run.failed |= mark == Some(Mark::Crashed);
        if let Some(time) = time {
            run.first = run.first.filter(|first| is_older || *first < time).or(Some(time));
            run.last = run.last.max(Some(time));
            let place = match mark {
                Some(Mark::Up) => Some(&mut run.up),
                Some(Mark::Joined) => Some(&mut run.joined),
                Some(Mark::Stopping) => Some(&mut run.stopping),
                Some(Mark::Stopped) => Some(&mut run.stopped),
                Some(Mark::Crashed) => Some(&mut run.crashed),
                _ => None,
            };
            if let Some(place) = place {
                *place = earliest(*place, Some(time));
            }
        }
        run.number
    }

    /// Handles the first line of a process.
    fn begin(&mut self, time: Option<Stamp>) {
        let Some(run) = self.runs.last_mut() else { return };
        let backwards = time.zip(run.first).is_some_and(|(time, first)| time < first) && !run.started;
        let is_prelude = !run.started
            && !run.ended_with_a_word()
            && run.up.or(run.joined).is_none()
            && time.zip(run.first).is_some_and(|(time, first)| time <= first.plus(PRELUDE));
        let is_new = (run.first.is_some() || run.started) && !backwards && !is_prelude;
        // Some startup lines may come before that one.
        let just_began = run.start.zip(time).is_some_and(|(start, time)| {
            (time.0 - start.0).abs() < START_TAKES * crate::doctor::logs::timestamp::SECOND / 6
        });
        if is_new && !(just_began && !run.ended_with_a_word() && !run.started) {
            self.begin_run(None);
        }
        self.ended = backwards;
        if let Some(run) = self.runs.last_mut() {
            run.start = time.or(run.start);
            run.started = true;
        }
    }

    /// Handles a line that is only logged during startup.
    fn boot(&mut self, time: Option<Stamp>) {
        let (Some(run), Some(time)) = (self.runs.last_mut(), time) else { return };
        match (run.start, run.first) {
            (Some(start), _) if time.seconds_since(start) < 5 * START_TAKES => {}
            (Some(_), _) if !run.ended_with_a_word() => {}
            (None, None) => run.start = Some(time),
            (None, Some(first)) if time.seconds_since(first).abs() < START_TAKES => {
                run.start = Some(first.min(time));
            }
            _ => self.begin_run(Some(time)),
        }
    }

    /// Whether a name in memberlist shows that this is a new process of the same pod.
    pub(crate) fn is_new_start(&self, node: &str) -> bool {
        let known = self.runs.last().and_then(|run| run.facts.node.as_deref());
        known.is_some_and(|known| known != node && without_suffix(known) == without_suffix(node))
    }

    /// The name used in sentences.
    pub(crate) fn shown_name(&self) -> &str {
        &self.shown
    }
}

/// A memberlist name without its random end, eight hexadecimal digits: `loki-3-6b7a65c4` becomes `loki-3`. People who
/// quote such names shorten the end to four.
pub(crate) fn without_suffix(name: &str) -> &str {
    let is_random = |end: &str| {
        let has = |kind: fn(&u8) -> bool| end.as_bytes().iter().any(kind);
        end.bytes().all(|b| b.is_ascii_hexdigit())
            && (end.len() == 8 || end.len() == 4 && has(u8::is_ascii_digit) && has(u8::is_ascii_alphabetic))
    };
    match name.rsplit_once('-') {
        Some((base, end)) if is_random(end) && !base.is_empty() => base,
        _ => name,
    }
}

/// The host of `host:port`, without brackets. An IPv6 address without a port is all host.
pub(crate) fn host(address: &str) -> &str {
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

    fn at(seconds: i64) -> Option<Stamp> {
        Some(Stamp(1_700_000_000 * crate::doctor::logs::timestamp::SECOND).plus(seconds))
    }

    #[test]
    fn a_start_begins_a_run_forwards_and_backwards() {
        let mut forwards = Process::default();
        let marks = [
            (0, Some(Mark::Start)),
            (5, None),
            (90, Some(Mark::Stopping)),
            (100, Some(Mark::Start)),
            (105, None),
        ];
        let runs = marks.map(|(seconds, mark)| forwards.note(at(seconds), mark));
        assert_eq!(runs, [0, 0, 0, 1, 1]);
        let mut backwards = Process::default();
        let mut reversed = marks;
        reversed.reverse();
        let runs = reversed.map(|(seconds, mark)| backwards.note(at(seconds), mark));
        assert_eq!(runs, [0, 0, 1, 1, 1]);
        assert_eq!(backwards.runs[1].start, at(0));
        assert!(backwards.is_backwards() && !forwards.is_backwards());
    }

    #[test]
    fn a_crash_loop_keeps_its_newest_runs_in_whatever_order_it_is_told() {
        let marks = (0..900).flat_map(|n| [(n * 60, Mark::Start), (n * 60 + 3, Mark::Crashed)]);
        let forwards = Vec::from_iter(marks);
        let backwards = Vec::from_iter(forwards.iter().copied().rev());
        for lines in [forwards, backwards] {
            let mut process = Process::default();
            for (seconds, mark) in lines {
                process.note(at(seconds), Some(mark));
            }
            let mut starts = Vec::from_iter(process.runs.iter().filter_map(|run| run.start));
            starts.sort();
            assert_eq!((starts.len(), starts.last().copied()), (MOST_RUNS, at(899 * 60)));
            // The one that was read last may be older.
            assert_eq!(starts.get(1).copied(), at(401 * 60));
        }
    }

    #[test]
    fn what_comes_just_before_a_start_belongs_to_it() {
        let starts = |warned: i64| {
            let mut process = Process::default();
            process.note(at(warned), None);
            process.note(at(10), Some(Mark::Start));
            process.runs.len()
        };
        assert_eq!((starts(9), starts(2)), (1, 2));
    }

    #[test]
    fn without_the_first_line_other_lines_of_a_start_tell_it() {
        let mut process = Process::default();
        process.note(at(3), Some(Mark::Boot));
        assert_eq!(process.runs[0].start, at(3));
        process.note(at(900), None);
        process.note(at(901), Some(Mark::Crashed));
        process.note(at(990), Some(Mark::Boot));
        assert_eq!((process.runs.len(), process.runs[1].start), (2, at(990)));
    }

    #[test]
    fn names_and_addresses_are_reduced_to_what_identifies() {
        assert_eq!(without_suffix("loki-3-6b7a65c4"), "loki-3");
        assert_eq!(without_suffix("loki-hz7pj-9f3c"), "loki-hz7pj");
        for whole in ["loki-ingester-0", "loki-1234", "loki-5d8f7-hz7pj"] {
            assert_eq!(without_suffix(whole), whole);
        }
        for (address, expected) in
            [("10.0.0.1:9095", "10.0.0.1"), ("[::1]:7946", "::1"), ("::1", "::1"), ("a.svc:7946", "a.svc")]
        {
            assert_eq!(host(address), expected);
        }
    }
}
