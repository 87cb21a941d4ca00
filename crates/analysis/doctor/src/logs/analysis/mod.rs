//! The first stage of log analysis, which collects the facts: processes, groups of lines and unknown lines. A
//! later stage turns them into verdicts.

pub(super) mod addresses;
mod aliases;
mod bare_error;
mod duplicates;
pub(super) mod groups;
mod identity;
mod line;
pub(super) mod line_facts;
pub(super) mod merge;
pub(super) mod outages;
mod platform;
pub(super) mod process;
pub(super) mod rating;
pub(super) mod recovery;
pub(super) mod requests;
pub(super) mod root_error;
pub(super) mod routine;
mod secrets;
pub(super) mod spans;
mod stack_trace;
mod systemd;
pub(super) mod unknown;

use std::borrow::Cow;
use std::collections::BTreeMap;

use aliases::OutputAliases;
use duplicates::DuplicateDetector;
use groups::{LineGroup, LineGroups};
use line_facts::LogObservations;
use outages::Outages;
use process::{LogProcess, ProcessRun, host_of, strip_random_suffix};
use requests::RequestHistory;
use ringside_cluster::command::Environment;
use ringside_cluster::platform::neutralize_commands;
use ringside_engine::base::redact::redact;
use routine::RoutineLines;
use spans::Span;
use stack_trace::{MAX_TRACE_LINES, StackTrace};
use systemd::UnitState;
use unknown::UnknownLineCounter;

use super::catalogue::message::MessageCache;
use super::catalogue::recognise::recognise;
use super::catalogue::{Catalogue, EntryRole, fragment, program};
use super::model::LogTotals;
use super::parse::csv::CsvColumns;
use super::parse::envelope::{LineBody, UnwrappedLine};
use super::parse::fields::LogFields;
use super::parse::lines::{LineSink, ParseReason};
use super::parse::{envelope, quoted};
use super::report::quote::truncate;
use super::timestamp::{LogTime, earliest};

/// The maximum number of processes in all files together. Any further processes are merged into one.
const MAX_PROCESSES: usize = 4_096;
const OVERFLOW_PROCESS_NAME: &str = "other pods";

pub(super) const MAX_NAME_BYTES: usize = 120;

const MAX_FILE_NAMES: usize = 10_000;

/// Limits for rejoining a line that a terminal wrapped.
const MAX_WRAPPED_PIECES: usize = 12;
const MAX_JOINED_BYTES: usize = 16 << 10;

/// Lines longer than this aren't kept as context for the next line.
const MAX_PREVIOUS_LINE_BYTES: usize = 400;

/// Lines shorter than this are ignored, because they can't hold a timestamp.
const MIN_LINE_BYTES: usize = 10;

/// After this many consecutive complete lines, the file is treated as unwrapped again.
const WRAP_RESET_LINES: u32 = 64;

/// People type a few lines at most, and an export shows its format at once. So only this many lines of a file
/// are tried as fragments of messages, or as rows of a table.
const LEADING_LINES: u64 = 12;

/// Comparing a fragment with the catalogue is slow, so it is limited for all files together.
const MAX_FRAGMENT_SEARCHES: u32 = 64;

/// A line that matches the catalogue, or an unknown line at level warn or above.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ObservedLine {
    /// Index of the file in [`LogTotals::files`].
    pub file: u32,
    /// 1-based.
    pub line: u64,
    /// Index of the entry in the catalogue.
    pub entry: Option<u32>,
    /// The ID of the line's group, with which [`super::LineVerdicts`] looks up the line's verdict.
    pub group: Option<u32>,
}

/// A line that looks incomplete, and the following lines that continue it.
#[derive(Debug)]
struct PendingLine {
    pieces: Vec<String>,
    line_number: u64,
}

impl PendingLine {
    /// Whether its last value is closed, and `text` is a known message without fields, as Loki prints a fatal error.
    fn ends_before(&self, text: &str) -> bool {
        if text.contains("=\"") || recognise(&LogFields::parse(text)).is_empty() {
            return false;
        }
        let unwrapped = envelope::unwrap_line(&self.join_hard_wrapped());
        let fields = unwrapped.body.fields();
        fields.is_structured && !fields.is_incomplete
    }

    /// Joins a line that a terminal wrapped at a fixed column. A piece that is shorter than the widest has
    /// lost a trailing space, which is restored. The lines of a stack trace stay separate.
    fn join_hard_wrapped(&self) -> String {
        let width = |piece: &String| piece.chars().count();
        let wrapped_pieces = &self.pieces[..self.pieces.len() - 1];
        let widest = wrapped_pieces.iter().map(width).max().unwrap_or(0);
        let mut text = String::new();
        for (index, piece) in self.pieces.iter().enumerate() {
            text.push_str(piece);
            if self.pieces.get(index + 1).is_some_and(|next| root_error::is_trace_line(next.trim_start())) {
                text.push('\n');
            } else if width(piece) < widest {
                text.push(' ');
            }
        }
        text
    }
}

/// The state of the analysis of all logs. It is updated line by line.
#[derive(Default)]
pub(super) struct LogAnalysis<'o> {
    /// The processes that wrote the logs.
    pub(super) processes: Vec<LogProcess>,
    /// Process indexes by pod name and by host address. Both maps are filled after all lines are read.
    pub(super) processes_by_pod: BTreeMap<String, Vec<u32>>,
    pub(super) process_by_host: BTreeMap<String, u32>,
    pub(super) groups: LineGroups,
    /// Failed requests, and instances that rings report as unhealthy.
    pub(super) observations: LogObservations,
    pub(super) requests: RequestHistory,
    /// Filled after all lines are read.
    pub(super) outages: Outages,
    output_aliases: OutputAliases,
    /// Member names by host, from lines that have both.
    pub(super) member_name_by_host: BTreeMap<String, String>,
    /// The container that a member's name stands for, if only one can: `obs-loki-3-1` for `loki-3`.
    pub(super) container_by_service: BTreeMap<String, String>,
    /// The latest time in each file.
    file_end_times: Vec<Option<LogTime>>,
    /// The stack trace that is being read.
    pub(super) stack_trace: Option<StackTrace>,
    /// Warnings and errors that are not in the catalogue.
    pub(super) unknown_lines: UnknownLineCounter,
    pub(super) totals: LogTotals,
    /// What the lines so far show about the platform.
    pub(super) environment: Environment,
    unit: UnitState,
    /// The columns of the current file, if it is a CSV export.
    csv_columns: Option<CsvColumns>,
    /// The first line of the current file, which may turn out to be the header of a table.
    first_line: String,
    /// The first text of the current file and its line number, in case it is an error without its log line.
    opening_line: Option<(String, u64)>,
    fragment_search_count: u32,
    /// Whether any line had fields. If none had, nothing is known about warnings and errors.
    pub(super) has_log_lines: bool,
    /// Whether any line of the current file had a time, a level or a known message.
    pub(super) is_file_understood: bool,
    /// The files of which no line had, or that are damaged.
    pub(super) unread_files: Vec<String>,
    /// Process indexes by name, for the current file.
    process_by_name: BTreeMap<String, u32>,
    /// The process that wrote the previous line, and therefore probably the next one.
    last_process: Option<u32>,
    pending_line: Option<PendingLine>,
    /// A line with the status of a response, and its number. The body may follow on the next line.
    response_line: Option<(UnwrappedLine, u64)>,
    /// The previous line, if it has no fields. Loki may print an error on a line of its own, just before the
    /// line that names the module that failed.
    pub(super) previous_line: String,
    /// Unrecognised lines below level warn, of which only the timestamp matters.
    pub(super) routine_lines: RoutineLines,
    /// Detects lines that appear in the input again, so that they count once.
    pub(super) duplicate_detector: DuplicateDetector,
    /// Caches the classification of recent lines.
    pub(super) message_cache: MessageCache,
    /// If a terminal wrapped this file, the number of lines since the last wrapped one.
    lines_since_wrap: Option<u32>,
    /// The index of the current file.
    pub(super) file_index: u32,
    pub(super) observer: Option<Box<dyn FnMut(ObservedLine) + 'o>>,
}

impl<'o> LogAnalysis<'o> {
    pub(super) fn begin_file(&mut self, name: &str) {
        if self.totals.files.len() < MAX_FILE_NAMES {
            self.totals.files.push(truncate(&neutralize_commands(name), 200));
        }
        self.file_index = self.totals.files.len() as u32 - 1;
        self.last_process = None;
        self.process_by_name.clear();
    }

    pub(super) fn end_file(&mut self) {
        self.flush_pending();
        self.flush_routine_lines();
        self.record_uptime();
        self.csv_columns = None;
        self.lines_since_wrap = None;
        self.stack_trace = None;
    }

    /// `systemctl status` ends with the last lines of the unit, so the process has logged nothing since.
    fn record_uptime(&mut self) {
        let Some((start, end)) = std::mem::take(&mut self.unit).running_period() else { return };
        let run = self.last_process.and_then(|index| self.processes[index as usize].runs.last_mut());
        if let Some(run) = run.filter(|run| run.last_time >= Some(start) && !run.has_logged_exit()) {
            run.started_at.get_or_insert(start);
            run.last_time = run.last_time.max(Some(end));
            self.record_time(Some(end));
        }
    }

    pub(super) fn process_of(&self, group: &LineGroup) -> &LogProcess {
        &self.processes[group.key.process as usize]
    }

    pub(super) fn run_of(&self, group: &LineGroup) -> Option<&ProcessRun> {
        self.process_of(group).runs.get(group.key.run as usize)
    }

    /// The latest run of each pod of Loki, among those that pass `filter`. Each restart may be in a separate file.
    pub(super) fn latest_runs(&self, filter: fn(&&ProcessRun) -> bool) -> Vec<(&str, &ProcessRun)> {
        let latest = |pod: &str| {
            let indexes =
                self.processes_by_pod[pod].iter().filter(|index| !self.requests.is_outside_loki(**index));
            let runs = indexes.flat_map(|index| &self.processes[*index as usize].runs);
            runs.filter(filter).max_by_key(|run| run.first_time)
        };
        self.processes_by_pod.keys().filter_map(|pod| Some((pod.as_str(), latest(pod)?))).collect()
    }

    /// Whether one of `pods` logged the group's lines.
    pub(super) fn is_logged_by(&self, group: &LineGroup, pods: &[String]) -> bool {
        pods.contains(&self.process_of(group).display_name)
    }

    /// Returns the name of the pod with this address or memberlist name. If the pod is unknown, returns
    /// `peer` without its random suffix.
    pub(super) fn pod_of_peer(&self, peer: &str) -> String {
        let host = host_of(peer);
        let own_name =
            self.process_by_host.get(host).map(|index| &self.processes[*index as usize].display_name);
        let name = own_name.or_else(|| self.member_name_by_host.get(host));
        let name = name.map_or(strip_random_suffix(peer), String::as_str);
        self.container_by_service.get(name).map_or(name, String::as_str).to_owned()
    }

    /// Returns the time of a process's last line. Those of other pods say nothing about it, even in the same file.
    pub(super) fn observed_until(&self, process: u32) -> Option<LogTime> {
        self.processes.get(process as usize)?.runs.iter().filter_map(|run| run.last_time).max()
    }

    /// The time of the last line of Loki. A pod may well be silent while only a client or a gateway logs.
    pub(super) fn loki_log_end(&self) -> Option<LogTime> {
        let indexes = (0..self.processes.len() as u32).filter(|index| !self.requests.is_outside_loki(*index));
        indexes.filter_map(|index| self.observed_until(index)).max()
    }

    /// Whether the process was shutting down when it logged these lines. If so, lost connections are
    /// expected, and no other process is at fault.
    pub(super) fn is_stopping(&self, group: &LineGroup) -> bool {
        let run = self.run_of(group);
        run.and_then(|run| run.stopping_at).is_some_and(|stop| group.first_time >= Some(stop.plus_secs(-1)))
    }

    /// Returns the groups of all catalogue entries with `role`, in all processes.
    pub(super) fn groups_with_role(&self, role: EntryRole) -> impl Iterator<Item = &LineGroup> {
        let entry_indexes =
            Catalogue::embedded().ids_with_role(role).filter_map(|id| Catalogue::embedded().index_of(id));
        entry_indexes
            .flat_map(|entry| self.groups.all.iter().filter(move |group| group.key.entry as usize == entry))
    }

    /// Returns the groups of all catalogue entries with `role` in one process, or only in one of its runs.
    pub(super) fn process_groups_with_role(
        &self,
        process: u32,
        run: Option<u32>,
        role: EntryRole,
    ) -> impl Iterator<Item = &LineGroup> {
        Catalogue::embedded().ids_with_role(role).flat_map(move |id| self.groups_of_entry(process, run, id))
    }

    /// Returns the groups of one catalogue entry in one process, or only in one of its runs.
    pub(super) fn groups_of_entry<'s>(
        &'s self,
        process: u32,
        run: Option<u32>,
        entry_id: &str,
    ) -> impl Iterator<Item = &'s LineGroup> + use<'s, 'o> {
        let entry = Catalogue::embedded().index_of(entry_id);
        entry.into_iter().flat_map(move |entry| self.groups.for_entry(process, run, entry as u32))
    }

    /// Returns the latest timestamp in the files that contain this pod's lines. It may be later than the
    /// pod's own last line, because other pods can share the file.
    pub(super) fn pod_log_end(&self, pod: &str) -> Option<LogTime> {
        self.processes_of_pod(pod)
            .filter_map(|process| *self.file_end_times.get(process.file_index as usize)?)
            .max()
    }

    pub(super) fn processes_of_pod(&self, pod: &str) -> impl Iterator<Item = &LogProcess> {
        let indexes = self.processes_by_pod.get(pod).into_iter().flatten();
        indexes.map(|index| &self.processes[*index as usize])
    }

    /// Returns the index of the process for `pod`, or for the current file if the line names no pod. Creates
    /// the process if it is new.
    pub(super) fn process_index(&mut self, pod: Option<&str>) -> u32 {
        let file = self.totals.files.get(self.file_index as usize).map_or("", String::as_str);
        let name = pod.unwrap_or(file);
        let name = &name[..name.floor_char_boundary(MAX_NAME_BYTES)];
        if let Some(index) = self.last_process.filter(|index| self.processes[*index as usize].name == name) {
            return index;
        }
        let is_over_limit = self.processes.len() >= MAX_PROCESSES - 1;
        let existing_index = self.process_by_name.get(name).copied();
        let existing_index = existing_index
            .or_else(|| (self.processes.len() == MAX_PROCESSES).then_some(MAX_PROCESSES as u32 - 1));
        let index = existing_index.unwrap_or_else(|| {
            let index = self.processes.len() as u32;
            let name = if is_over_limit { OVERFLOW_PROCESS_NAME } else { name };
            self.process_by_name.insert(name.to_owned(), index);
            self.processes.push(LogProcess {
                name: name.to_owned(),
                is_pod: pod.is_some() && !is_over_limit,
                mixes_pods: is_over_limit,
                file_index: self.file_index,
                ..LogProcess::default()
            });
            self.totals.left_out.pods |= is_over_limit;
            index
        });
        self.last_process = Some(index);
        index
    }

    /// Appends `text` to the pending line if it continues that line. Returns whether it did.
    fn try_append_piece(&mut self, text: &str) -> bool {
        let Some(pending) = &mut self.pending_line else { return false };
        let pending_bytes = pending.pieces.iter().map(String::len).sum::<usize>();
        let has_room =
            pending.pieces.len() < MAX_WRAPPED_PIECES && pending_bytes + text.len() < MAX_JOINED_BYTES;
        // containerd cuts a long line into parts, and marks all but the last with P.
        if has_room
            && let [line] = &mut pending.pieces[..]
            && envelope::append_part(line, text)
        {
            return true;
        }
        if !has_room || text.trim().is_empty() || envelope::is_line_start(text) {
            return false;
        }
        if pending.ends_before(text) {
            self.lines_since_wrap = None;
            return false;
        }
        pending.pieces.push(text.to_owned());
        self.lines_since_wrap = Some(0);
        true
    }

    /// Records `text` as the body of the response on the line before it, if it is that. Returns whether it is.
    fn try_append_body(&mut self, text: &str) -> bool {
        let Some((response, _)) = &mut self.response_line else { return false };
        let (LineBody::Text(line), LineBody::Text(body)) =
            (&mut response.body, envelope::unwrap_line(text).body)
        else {
            return false;
        };
        if body.starts_with('[') {
            return false;
        }
        line.extend([" ", &body]);
        self.flush_pending();
        true
    }

    fn flush_pending(&mut self) {
        if let Some((response, line_number)) = self.response_line.take() {
            self.record_line(&response, &response.body.fields(), line_number);
        }
        let Some(pending) = self.pending_line.take() else { return };
        let mut unwrapped = envelope::unwrap_line(&pending.join_hard_wrapped());
        if pending.pieces.len() > 1 && recognise(&unwrapped.body.fields()).is_empty() {
            // The joined line isn't recognised, so try again as if it had been wrapped at word boundaries.
            let word_wrapped = pending.pieces.iter().map(|piece| piece.trim()).collect::<Vec<_>>().join(" ");
            // Joining with spaces could split a URL, so that `redact` would miss its password. Only use this
            // version if the same amount of text is redacted.
            let redacted_byte_count = |text: &str| text.len().abs_diff(redact(text).len());
            if redacted_byte_count(&word_wrapped) == redacted_byte_count(&pending.join_hard_wrapped()) {
                unwrapped = envelope::unwrap_line(&word_wrapped);
            }
        }
        let mut fields = unwrapped.body.fields();
        fields.fragment_of = self.find_fragment(&fields, pending.line_number);
        self.record_line(&unwrapped, &fields, pending.line_number);
    }

    /// Returns the catalogue entry of which an otherwise unknown line is a fragment.
    fn find_fragment(&mut self, fields: &LogFields<'_>, line_number: u64) -> Option<usize> {
        let is_candidate = line_number <= LEADING_LINES
            && self.fragment_search_count < MAX_FRAGMENT_SEARCHES
            && fragment::may_be_fragment(fields)
            && recognise(fields).is_empty();
        self.fragment_search_count += u32::from(is_candidate);
        is_candidate.then(|| fragment::match_fragment(fields))?
    }

    /// Records a line without a known message if it is a fragment of one. Returns whether it is.
    fn try_record_fragment(&mut self, text: &str, line_number: u64) -> bool {
        let unwrapped = self.strip_wrappers(text);
        let mut fields = unwrapped.body.fields();
        self.has_log_lines |= fields.is_log_line();
        self.is_file_understood |= fields.is_log_line();
        fields.fragment_of = self.find_fragment(&fields, line_number);
        if fields.fragment_of.is_some() {
            self.record_line(&unwrapped, &fields, line_number);
        }
        fields.fragment_of.is_some()
    }

    /// Records only the timestamp of a line.
    fn read_timestamp(&mut self, bytes: &[u8]) {
        let unwrapped = self.strip_wrappers(&String::from_utf8_lossy(bytes));
        let fields = unwrapped.body.fields();
        let time = fields.time.or(unwrapped.time);
        self.has_log_lines = self.has_log_lines || fields.is_log_line();
        // A line without a time or a pod could belong to any process.
        if time.is_some() {
            let process = self.process_index(unwrapped.pod.as_deref());
            self.record_time(time);
            let process = &mut self.processes[process as usize];
            process.record_line(time, None);
            process.other_lines.add(Span::at(time));
        }
    }

    /// Records the timestamps of the deferred routine lines. This must happen before a run or a file begins
    /// or ends.
    pub(super) fn flush_routine_lines(&mut self) {
        for line in self.routine_lines.flush() {
            self.read_timestamp(&line);
        }
    }

    fn strip_wrappers(&self, text: &str) -> UnwrappedLine {
        self.csv_columns.map_or_else(|| envelope::unwrap_line(text), |columns| columns.unwrap_row(text))
    }

    pub(super) fn record_time(&mut self, time: Option<LogTime>) {
        if time.is_some() {
            self.is_file_understood = true;
            self.totals.first = earliest(self.totals.first, time);
            self.totals.last = self.totals.last.max(time);
            let file = self.file_index as usize;
            self.file_end_times.resize(self.file_end_times.len().max(file + 1), None);
            self.file_end_times[file] = self.file_end_times[file].max(time);
        }
    }

    /// Consumes a line of the stack trace after a panic. Returns whether the line was part of the trace.
    fn try_read_stack_frame(&mut self, text: &str) -> bool {
        let Some(trace) = &mut self.stack_trace else { return false };
        trace.line_count += 1;
        if trace.line_count >= MAX_TRACE_LINES || text.contains("level=") || text.contains("\"level\"") {
            self.stack_trace = None;
            return false;
        }
        if let Some(function) = stack_trace::loki_function(text) {
            if let Some(run) = self.processes[trace.process as usize].run_mut(trace.run) {
                run.panic_function = Some(function.to_owned());
            }
            self.stack_trace = None;
        }
        true
    }
}

impl LineSink for LogAnalysis<'_> {
    fn line(&mut self, bytes: &[u8], line_number: u64, reason: ParseReason) -> bool {
        self.read_prompt(bytes, line_number);
        self.unit.read(bytes);
        let text = std::str::from_utf8(bytes).map_or_else(|_| String::from_utf8_lossy(bytes), Cow::Borrowed);
        self.keep_opening_line(&text, line_number);
        if let Some(previous) = self.routine_lines.undated_line(line_number - 1) {
            let previous = String::from_utf8_lossy(previous).into_owned();
            self.set_previous_line(&previous);
        }
        let wants_next_line =
            !self.try_record_quoted(&text, line_number) && self.handle_line(&text, line_number, reason);
        self.detect_program(&text, reason);
        self.set_previous_line(&text);
        wants_next_line
    }

    fn routine(&mut self, bytes: &[u8], line_number: u64) {
        self.read_prompt(bytes, line_number);
        self.unit.read(bytes);
        if line_number <= LEADING_LINES {
            let text = String::from_utf8_lossy(bytes);
            self.keep_opening_line(&text, line_number);
            if self.try_record_quoted(&text, line_number)
                || self.try_read_table_header(&text, line_number)
                || self.try_record_fragment(&text, line_number)
            {
                return;
            }
        }
        if bytes.len() < MIN_LINE_BYTES {
            return;
        }
        let sender = match self.csv_columns {
            Some(columns) => columns.sender_hash(&String::from_utf8_lossy(bytes)),
            None => routine::sender_hash(bytes),
        };
        let (deferred, must_parse_now) = self.routine_lines.push(sender, bytes, line_number);
        if let Some(deferred) = deferred {
            self.read_timestamp(&deferred);
        }
        if must_parse_now {
            self.read_timestamp(bytes);
        }
    }
}

impl LogAnalysis<'_> {
    /// Tries to detect which program wrote a line, unless an earlier line of the process has revealed it.
    fn detect_program(&mut self, text: &str, reason: ParseReason) {
        let Some(index) = self.last_process.filter(|_| reason == ParseReason::Candidate) else { return };
        let process = &mut self.processes[index as usize];
        if process.program.is_none() && process.program_check_count < program::MAX_LINES_CHECKED {
            process.program_check_count += 1;
            process.program = program::detect(text);
        }
    }

    /// Records the log lines in the strings of `text`. Returns whether it has any.
    fn try_record_quoted(&mut self, text: &str, line_number: u64) -> bool {
        let lines = if self.csv_columns.is_none() { quoted::find_lines(text) } else { Vec::new() };
        for line in &lines {
            self.flush_pending();
            let unwrapped = envelope::unwrap_line(line);
            self.record_line(&unwrapped, &unwrapped.body.fields(), line_number);
        }
        !lines.is_empty()
    }

    fn set_previous_line(&mut self, text: &str) {
        self.previous_line.clear();
        if text.len() <= MAX_PREVIOUS_LINE_BYTES && !text.contains("level") {
            self.previous_line.push_str(text.trim());
        }
    }

    /// Finds out from one of the leading lines whether the file is a table. Returns whether the line is its
    /// header.
    fn try_read_table_header(&mut self, text: &str, line_number: u64) -> bool {
        // A title or Excel's `sep=,` may come before the header.
        let may_be_header = self.csv_columns.is_none() && self.last_process.is_none();
        if may_be_header && let Some(columns) = CsvColumns::from_header(text) {
            self.csv_columns = Some(columns);
            return true;
        }
        if line_number == 1 {
            text.clone_into(&mut self.first_line);
        }
        self.csv_columns = self.csv_columns.or_else(|| CsvColumns::from_row(&self.first_line, text));
        false
    }

    /// Records a line, or buffers it if it may be continued. Returns whether the next line must also be
    /// parsed, because it may continue this line or its stack trace.
    fn handle_line(&mut self, text: &str, line_number: u64, reason: ParseReason) -> bool {
        if line_number <= LEADING_LINES && self.try_read_table_header(text, line_number) {
            return false;
        }
        if self.csv_columns.is_some() {
            let unwrapped = self.strip_wrappers(text);
            self.record_line(&unwrapped, &unwrapped.body.fields(), line_number);
            return false;
        }
        if self.try_read_stack_frame(text) {
            return self.stack_trace.is_some();
        }
        if self.try_append_body(text) {
            return false;
        }
        if self.try_append_piece(text) {
            return true;
        }
        self.flush_pending();
        self.lines_since_wrap =
            self.lines_since_wrap.filter(|count| *count < WRAP_RESET_LINES).map(|count| count + 1);
        let unwrapped = match reason {
            ParseReason::Candidate => envelope::unwrap_line(text),
            _ if self.lines_since_wrap.is_some() => UnwrappedLine::default(),
            ParseReason::Requested => {
                self.read_timestamp(text.as_bytes());
                return false;
            }
        };
        let mut fields = unwrapped.body.fields();
        if fields.awaits_body() {
            self.response_line = Some((unwrapped, line_number));
            return true;
        }
        let is_complete =
            self.lines_since_wrap.is_none() && !fields.is_incomplete && envelope::partial_tag(text).is_none();
        if is_complete || text.len() >= MAX_JOINED_BYTES {
            fields.fragment_of = self.find_fragment(&fields, line_number);
            self.record_line(&unwrapped, &fields, line_number);
            return self.lines_since_wrap.is_some() || self.stack_trace.is_some();
        }
        self.pending_line = Some(PendingLine { pieces: vec![text.to_owned()], line_number });
        true
    }
}
