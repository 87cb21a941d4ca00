//! Collects everything known about the logs: processes, groups of lines, unknown lines. Nothing is judged yet.

pub(super) mod addresses;
mod duplicates;
pub(super) mod groups;
mod identity;
mod line;
pub(super) mod line_facts;
pub(super) mod merge;
pub(super) mod process;
pub(super) mod rating;
pub(super) mod root_error;
pub(super) mod routine;
mod stack_trace;
mod unknown;

use std::borrow::Cow;
use std::collections::BTreeMap;

use duplicates::Repeats;
use groups::{Group, Groups};
use line_facts::Signs;
use process::{Process, host, without_suffix};
use routine::Routine;
use stack_trace::Trace;
use unknown::Unknown;

use super::catalogue::message::Messages;
use super::catalogue::recognise::recognise;
use super::catalogue::{Catalogue, Role, fragment, program};
use super::model::Totals;
use super::parse::csv::Columns;
use super::parse::envelope;
use super::parse::envelope::Unwrapped;
use super::parse::lines::{Reason, Sink};
use super::report::quote::cut;
use super::timestamp::{Stamp, earliest};
use crate::base::redact::redact;
use crate::cluster::platform::unmark_commands;

/// Maximum number of processes in all files. Those beyond it count as one.
const MOST_PROCESSES: usize = 4_096;
const OTHERS: &str = "other pods";

/// Maximum length of a process's name in bytes.
pub(super) const LONGEST_NAME: usize = 120;

/// Maximum number of file names kept.
const MOST_FILES: usize = 10_000;

/// Maximum number of pieces that a wrapped line is joined from, and its size in bytes.
const MOST_PIECES: usize = 12;
const LONGEST_PUT_TOGETHER: usize = 16 << 10;

/// Maximum size in bytes of a line that is kept for the next one.
const LONGEST_BEFORE: usize = 400;

/// A shorter line has no time.
const SHORTEST: usize = 10;

/// After this many complete lines, a file no longer counts as wrapped by a terminal.
const WHOLE_LINES: u32 = 64;

/// A recognised line, or an unknown one at warn or above.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Seen {
    /// Index of the file in [`Totals::files`].
    pub file: u32,
    /// The line's number, from 1.
    pub line: u64,
    /// Index of the entry in the catalogue.
    pub entry: Option<u32>,
    /// The group that decides its verdict, for [`super::Verdicts`].
    pub group: Option<u32>,
}

/// Takes what was seen of a line.
pub(super) type Observer<'o> = Box<dyn FnMut(Seen) + 'o>;

/// A line that looks incomplete, and the pieces after it.
#[derive(Debug)]
struct Held {
    pieces: Vec<String>,
    number: u64,
}

impl Held {
    /// Joins a line that a terminal wrapped at a column. If a piece is shorter than the widest, a space was lost
    /// there; a stack trace had lines of its own.
    fn cut_at_columns(&self) -> String {
        let width = |piece: &String| piece.chars().count();
        let cut = &self.pieces[..self.pieces.len() - 1];
        let widest = cut.iter().map(width).max().unwrap_or(0);
        let mut text = String::new();
        for (place, piece) in self.pieces.iter().enumerate() {
            text.push_str(piece);
            if self.pieces.get(place + 1).is_some_and(|next| root_error::is_trace(next.trim_start())) {
                text.push('\n');
            } else if width(piece) < widest {
                text.push(' ');
            }
        }
        text
    }
}

pub(super) struct Analysis<'o> {
    pub(super) catalogue: &'static Catalogue,
    /// The processes that wrote the logs.
    pub(super) processes: Vec<Process>,
    /// Their numbers by name and by address. Filled when all lines are read.
    pub(super) pods: BTreeMap<String, Vec<u32>>,
    pub(super) hosts: BTreeMap<String, u32>,
    pub(super) groups: Groups,
    /// Failed requests, and instances that rings call unhealthy.
    pub(super) signs: Signs,
    /// Names of members by their host, from lines that have both.
    pub(super) aliases: BTreeMap<String, String>,
    /// The latest time in each file.
    file_ends: Vec<Option<Stamp>>,
    /// The stack trace that is being read.
    pub(super) trace: Option<Trace>,
    /// Warnings and errors that are not in the catalogue.
    pub(super) unknown: Unknown,
    pub(super) totals: Totals,
    /// Columns of the current file, if it is a table.
    columns: Option<Columns>,
    /// The processes in the current file.
    by_name: BTreeMap<String, u32>,
    /// The process of the previous line, which usually wrote the next one too.
    recent: Option<u32>,
    held: Option<Held>,
    /// The previous line, if it has no fields: an error may stand alone before the module that it stopped.
    pub(super) before: String,
    /// Lines of which only the time matters.
    pub(super) routine: Routine,
    /// Lines that were read, so that they count once if they are given again.
    pub(super) repeats: Repeats,
    /// What the latest lines say.
    pub(super) messages: Messages,
    /// Whether a terminal wrapped the lines of this file, and how long ago that was last seen.
    wrapped: Option<u32>,
    pub(super) file: u32,
    pub(super) observer: Option<Observer<'o>>,
}

impl<'o> Analysis<'o> {
    /// An analysis without lines.
    pub(super) fn new(catalogue: &'static Catalogue, observer: Option<Observer<'o>>) -> Self {
        Self {
            catalogue,
            processes: Vec::new(),
            pods: BTreeMap::new(),
            hosts: BTreeMap::new(),
            groups: Groups::default(),
            signs: Signs::default(),
            aliases: BTreeMap::new(),
            file_ends: Vec::new(),
            trace: None,
            unknown: Unknown::default(),
            totals: Totals::default(),
            columns: None,
            by_name: BTreeMap::new(),
            recent: None,
            held: None,
            before: String::new(),
            routine: Routine::default(),
            repeats: Repeats::default(),
            messages: Messages::default(),
            wrapped: None,
            file: 0,
            observer,
        }
    }

    /// Starts another file.
    pub(super) fn begin_file(&mut self, name: &str) {
        self.end_file();
        if self.totals.files.len() < MOST_FILES {
            self.totals.files.push(cut(&unmark_commands(name), 200));
        }
        self.file = self.totals.files.len() as u32 - 1;
        self.recent = None;
        self.by_name.clear();
    }

    /// Ends the current file.
    pub(super) fn end_file(&mut self) {
        self.release();
        self.catch_up();
        self.columns = None;
        self.wrapped = None;
        self.trace = None;
    }

    /// The pod with this address or memberlist name; otherwise the name itself.
    pub(super) fn pod_of_peer(&self, peer: &str) -> String {
        let host = host(peer);
        match self.hosts.get(host) {
            Some(process) => self.processes[*process as usize].shown_name().to_owned(),
            None => self.aliases.get(host).cloned().unwrap_or_else(|| without_suffix(peer).to_owned()),
        }
    }

    /// Until when a process would have logged a failure. If it runs and logs nothing, it has none.
    pub(super) fn end_of(&self, process: u32) -> Option<Stamp> {
        let process = self.processes.get(process as usize)?;
        let run = process.runs.iter().max_by_key(|run| run.last)?;
        match run.ended_with_a_word() {
            true => run.last,
            false => run.last.max(self.file_ends.get(process.file as usize).copied().flatten()),
        }
    }

    /// Whether the process was stopping when it logged these lines. It loses its connections then, and no other process is at
    /// fault.
    pub(super) fn is_stopping(&self, group: &Group) -> bool {
        let run = self.processes[group.key.process as usize].runs.get(group.key.run as usize);
        run.and_then(|run| run.stopping).is_some_and(|stop| group.first >= Some(stop.plus(-1)))
    }

    /// The groups of the entries with a role, in all processes.
    pub(super) fn lines(&self, role: Role) -> impl Iterator<Item = &Group> {
        let entries = self.catalogue.with_role(role).filter_map(|id| self.catalogue.index(id));
        entries
            .flat_map(|entry| self.groups.all.iter().filter(move |group| group.key.entry as usize == entry))
    }

    /// The same in one process, or only in one of its runs.
    pub(super) fn lines_in(
        &self,
        process: u32,
        run: Option<u32>,
        role: Role,
    ) -> impl Iterator<Item = &Group> {
        self.catalogue.with_role(role).flat_map(move |id| self.lines_of_entry(process, run, id))
    }

    /// The groups of one entry there.
    pub(super) fn lines_of_entry<'s>(
        &'s self,
        process: u32,
        run: Option<u32>,
        id: &str,
    ) -> impl Iterator<Item = &'s Group> + use<'s, 'o> {
        let entry = self.catalogue.index(id);
        entry.into_iter().flat_map(move |entry| self.groups.of(process, run, entry as u32))
    }

    /// When the stream with the lines of this pod ends. Lines of others may come after its own.
    pub(super) fn stream_end(&self, pod: &str) -> Option<Stamp> {
        self.named(pod).filter_map(|process| *self.file_ends.get(process.file as usize)?).max()
    }

    /// The processes of a pod.
    pub(super) fn named(&self, pod: &str) -> impl Iterator<Item = &Process> {
        let numbers = self.pods.get(pod).into_iter().flatten();
        numbers.map(|number| &self.processes[*number as usize])
    }

    /// The process that wrote this line.
    pub(super) fn process(&mut self, pod: Option<&str>) -> u32 {
        let file = self.totals.files.get(self.file as usize).map_or("", String::as_str);
        let name = pod.unwrap_or(file);
        let name = &name[..name.floor_char_boundary(LONGEST_NAME)];
        if let Some(number) = self.recent.filter(|number| self.processes[*number as usize].name == name) {
            return number;
        }
        let is_last = self.processes.len() >= MOST_PROCESSES - 1;
        let known = self.by_name.get(name).copied();
        let known =
            known.or_else(|| (self.processes.len() == MOST_PROCESSES).then_some(MOST_PROCESSES as u32 - 1));
        let number = known.unwrap_or_else(|| {
            let number = self.processes.len() as u32;
            let name = if is_last { OTHERS } else { name };
            self.by_name.insert(name.to_owned(), number);
            let is_pod = pod.is_some() && !is_last;
            let mut process = Process::named(name.to_owned(), is_pod, self.file);
            process.mixed = is_last;
            self.processes.push(process);
            self.totals.left_out.pods |= is_last;
            number
        });
        self.recent = Some(number);
        number
    }

    /// Appends a piece to the pending line, if it belongs to it.
    fn takes_a_piece(&mut self, text: &str) -> bool {
        let Some(held) = &mut self.held else { return false };
        let length = held.pieces.iter().map(String::len).sum::<usize>();
        let has_room = held.pieces.len() < MOST_PIECES && length + text.len() < LONGEST_PUT_TOGETHER;
        if !has_room || text.trim().is_empty() || envelope::begins_a_line(text) {
            return false;
        }
        held.pieces.push(text.to_owned());
        self.wrapped = Some(0);
        true
    }

    /// Finishes the pending line.
    fn release(&mut self) {
        let Some(held) = self.held.take() else { return };
        let mut unwrapped = envelope::unwrap(&held.cut_at_columns());
        if held.pieces.len() > 1 && recognise(self.catalogue, &unwrapped.body.fields()).line.is_none() {
            // Or it was always wrapped between words.
            let spaced = held.pieces.join(" ");
            // A space inside a URL would hide its password from `redact`.
            let redacted = |text: &str| text.len().abs_diff(redact(text).len());
            if redacted(&spaced) == redacted(&held.cut_at_columns()) {
                unwrapped = envelope::unwrap(&spaced);
            }
        }
        self.read(&unwrapped, &unwrapped.body.fields(), held.number);
    }

    /// Only uses the timestamp of a line.
    fn glance(&mut self, bytes: &[u8]) {
        let unwrapped = self.unwrap(&String::from_utf8_lossy(bytes));
        let time = unwrapped.body.fields().time.or(unwrapped.time);
        // A line without a time or a pod could belong to any process.
        if time.is_some() {
            let process = self.process(unwrapped.pod.as_deref());
            self.note_time(time);
            self.processes[process as usize].note(time, None);
        }
    }

    /// Reads the times of the lines that wait for it, before something begins or ends.
    pub(super) fn catch_up(&mut self) {
        for line in self.routine.release() {
            self.glance(&line);
        }
    }

    fn unwrap(&self, text: &str) -> Unwrapped {
        self.columns.map_or_else(|| envelope::unwrap(text), |columns| columns.unwrap(text))
    }

    pub(super) fn note_time(&mut self, time: Option<Stamp>) {
        if time.is_some() {
            self.totals.first = earliest(self.totals.first, time);
            self.totals.last = self.totals.last.max(time);
            let file = self.file as usize;
            self.file_ends.resize(self.file_ends.len().max(file + 1), None);
            self.file_ends[file] = self.file_ends[file].max(time);
        }
    }

    /// Takes a line of the stack trace after a panic. Returns whether it was one.
    fn takes_a_frame(&mut self, text: &str) -> bool {
        let Some(trace) = &mut self.trace else { return false };
        let (process, run) = trace.of;
        if !trace.goes_on() || text.contains("level=") || text.contains("\"level\"") {
            self.trace = None;
            return false;
        }
        if let Some(found) = stack_trace::own_function(text) {
            if let Some(run) = self.processes[process as usize].run(run) {
                run.facts.frame = Some(found.to_owned());
            }
            self.trace = None;
        }
        true
    }
}

impl Sink for Analysis<'_> {
    fn line(&mut self, bytes: &[u8], number: u64, reason: Reason) -> bool {
        let text = std::str::from_utf8(bytes).map_or_else(|_| String::from_utf8_lossy(bytes), Cow::Borrowed);
        if let Some(words) = self.routine.words(number - 1) {
            let words = String::from_utf8_lossy(words).into_owned();
            self.keep_before(&words);
        }
        let wants_next = self.take(&text, number, reason);
        self.note_program(&text, reason);
        self.keep_before(&text);
        wants_next
    }

    fn fragment(&mut self, text: &str) -> bool {
        let unwrapped = envelope::unwrap(text);
        let mut fields = unwrapped.body.fields();
        if recognise(self.catalogue, &fields).line.is_none() {
            fields.fragment_of = fragment::entry(self.catalogue, &fields);
        }
        if fields.fragment_of.is_some() {
            self.read(&unwrapped, &fields, 1);
        }
        fields.fragment_of.is_some()
    }

    fn routine(&mut self, bytes: &[u8], number: u64) {
        if number == 1 && self.opens_a_table(&String::from_utf8_lossy(bytes)) || bytes.len() < SHORTEST {
            return;
        }
        let sender = match self.columns {
            Some(columns) => columns.sender(&String::from_utf8_lossy(bytes)),
            None => routine::sender(bytes),
        };
        let (before, is_due) = self.routine.take(sender, bytes, number);
        if let Some(before) = before {
            self.glance(&before);
        }
        if is_due {
            self.glance(bytes);
        }
    }
}

impl Analysis<'_> {
    /// Looks in a line for the program that wrote it, until one names it.
    fn note_program(&mut self, text: &str, reason: Reason) {
        let process = self.recent.filter(|_| reason == Reason::Candidate).map(|number| number as usize);
        let Some(process) = process.map(|number| &mut self.processes[number]) else { return };
        if process.program.is_none() && process.asked < program::MOST_ASKED {
            process.asked += 1;
            process.program = program::of(text);
        }
    }

    fn keep_before(&mut self, text: &str) {
        self.before.clear();
        if text.len() <= LONGEST_BEFORE && !text.contains("level") {
            self.before.push_str(text.trim());
        }
    }

    /// Whether the first line of a file is the header of a table.
    fn opens_a_table(&mut self, text: &str) -> bool {
        self.columns = Columns::of_header(text);
        self.columns.is_some()
    }

    fn take(&mut self, text: &str, number: u64, reason: Reason) -> bool {
        if number == 1 && self.opens_a_table(text) {
            return false;
        }
        if self.columns.is_some() {
            let unwrapped = self.unwrap(text);
            self.read(&unwrapped, &unwrapped.body.fields(), number);
            return false;
        }
        if self.trace.is_some() && self.takes_a_frame(text) {
            return self.trace.is_some();
        }
        if self.takes_a_piece(text) {
            return true;
        }
        self.release();
        self.wrapped = self.wrapped.filter(|lines| *lines < WHOLE_LINES).map(|lines| lines + 1);
        let unwrapped = match reason {
            Reason::Candidate => envelope::unwrap(text),
            _ if self.wrapped.is_some() => Unwrapped::default(),
            Reason::Next => {
                self.glance(text.as_bytes());
                return false;
            }
        };
        let fields = unwrapped.body.fields();
        let is_whole = self.wrapped.is_none() && !fields.open;
        if is_whole || text.len() >= LONGEST_PUT_TOGETHER {
            self.read(&unwrapped, &fields, number);
            return self.wrapped.is_some() || self.trace.is_some();
        }
        self.held = Some(Held { pieces: vec![text.to_owned()], number });
        true
    }
}
