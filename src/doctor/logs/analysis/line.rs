//! Reads single lines: which process wrote them, when, what they say, and whether they were given before.

use serde_json::{Map, Value};
use xxhash_rust::xxh64::xxh64;

use super::duplicates::First;
use super::groups::Key;
use super::identity::introduce;
use super::process::Facts;
use super::root_error::Reason;
use super::stack_trace::Trace;
use super::{Analysis, LONGEST_NAME, Seen};
use crate::base::logfmt::Level;
use crate::doctor::logs::catalogue::Mark;
use crate::doctor::logs::catalogue::message::{Counted, Message};
use crate::doctor::logs::model::Evidence;
use crate::doctor::logs::parse::envelope;
use crate::doctor::logs::parse::envelope::{Body, Unwrapped};
use crate::doctor::logs::parse::fields::Fields;
use crate::doctor::logs::report::quote::{cut, shorten};
use crate::doctor::logs::timestamp::{SECOND, Stamp};

/// Maximum number of versions kept.
const MOST_VERSIONS: usize = 16;

/// Maximum number of addresses with a known name.
const MOST_ALIASES: usize = 4_096;

/// Characters kept of a line as evidence, besides what its reader needs of the rest.
const LONGEST_EVIDENCE: usize = 400;

/// A JSON line with shorter values, so that it can be read again.
fn shorten_json(object: &Map<String, Value>) -> String {
    let text = serde_json::to_string(object).unwrap_or_default();
    if text.len() <= LONGEST_EVIDENCE {
        return cut(&text, LONGEST_EVIDENCE);
    }
    let shorter = |(name, value): (&String, &Value)| match value {
        Value::String(text) => (name.clone(), shorten(text, LONGEST_EVIDENCE / 2).into()),
        _ => (name.clone(), value.clone()),
    };
    let text = serde_json::to_string(&Map::from_iter(object.iter().map(shorter))).unwrap_or_default();
    cut(&text, 2 * LONGEST_EVIDENCE)
}

impl Analysis<'_> {
    /// Reads a line: who, when, what.
    pub(crate) fn read(&mut self, unwrapped: &Unwrapped, fields: &Fields<'_>, number: u64) {
        let catalogue = self.catalogue;
        let time = fields.time.or(unwrapped.time);
        let (message, hash, is_new) = self.messages.read(catalogue, fields);
        if matches!(message.mark, Some(Mark::Start | Mark::Boot)) {
            self.catch_up();
        }
        self.note_time(time);
        self.note_place(unwrapped, is_new.then_some(fields));
        let process = self.process(unwrapped.pod.as_deref());
        let is_again = self.is_again(process, time, hash);
        let own = &mut self.processes[process as usize];
        let is_boot = message.mark == Some(Mark::Boot) && fields.get("cluster_label").is_some();
        let is_start = fields.get("node").is_some_and(|node| is_boot && own.is_new_start(node));
        let mark = if is_start { Some(Mark::Start) } else { message.mark };
        let run = own.note(time, mark);
        let entry = message.counted.first().map(|counted| counted.entry);
        if entry.is_some() {
            let version = introduce(own, run, mark, fields);
            let versions = &mut self.totals.versions;
            let new = version.filter(|new| versions.len() < MOST_VERSIONS && !versions.contains(new));
            versions.extend(new);
        }
        self.note_end((process, run), message.is_end, fields);
        let is_loud = fields.level >= Level::Warn;
        let mut seen = Seen { file: self.file, line: number, entry, group: None };
        if is_again {
            self.totals.left_out.repeated += u64::from(is_loud || entry.is_some());
        } else {
            self.note_members((process, run), time, &message);
            self.totals.errors += u64::from(fields.level == Level::Error);
            self.totals.warnings += u64::from(fields.level == Level::Warn);
            let file = self.totals.files.get(self.file as usize).map_or("", String::as_str);
            let write = |evidence: &mut Evidence| {
                evidence.line = number;
                evidence.text = match &unwrapped.body {
                    Body::Text(text) => shorten(text, LONGEST_EVIDENCE),
                    Body::Json(object) => shorten_json(object),
                };
                if evidence.file != file {
                    file.clone_into(&mut evidence.file);
                }
            };
            self.totals.matched += u64::from(entry.is_some());
            for (place, Counted { entry, traits, peer, is_inner }) in message.counted.iter().enumerate() {
                if self.groups.is_full() {
                    self.groups.forget(|entry| catalogue.is_routine(entry as usize));
                }
                let peer = self.groups.peer(peer);
                let key = Key { process, run, entry: *entry, traits: *traits, peer, is_inner: *is_inner };
                let inner = message.counted[1..].iter().map(|inner| inner.entry).filter(|_| place == 0);
                let group = self.groups.count(key, time, self.totals.lines + number, inner, write);
                seen.group.get_or_insert(group);
            }
            if is_loud && entry.is_none() {
                self.unknown.count(fields, || {
                    let mut evidence = Evidence::default();
                    write(&mut evidence);
                    evidence
                });
            }
        }
        if let Some(observer) = self.observer.as_mut().filter(|_| is_loud || entry.is_some()) {
            observer(seen);
        }
    }

    /// Whether a line with this hash was given before, in another file or in another part of this one. A line without a
    /// time counts as the one before it does.
    fn is_again(&mut self, number: u32, time: Option<Stamp>, hash: u64) -> bool {
        let process = &self.processes[number as usize];
        let Some(time) = time else { return process.repeats };
        let hash = xxh64(&time.0.to_le_bytes(), hash);
        let mut first = self.repeats.first(hash, number);
        // Two pods may log the same at the same time.
        if let First::By(other) = first
            && let other = &self.processes[other as usize]
            && process.is_pod
            && other.is_pod
            && process.name != other.name
        {
            first = self.repeats.first(xxh64(process.name.as_bytes(), hash), number);
        }
        let copied = match first {
            First::Now => None,
            First::Unknown => return process.repeats,
            // One process may log the same twice at once, but does not go back in time.
            First::By(other) => Some(other).filter(|other| *other != number || process.latest != Some(time)),
        };
        let mut copies = std::mem::take(&mut self.processes[number as usize].copies);
        for copy in copies.iter_mut().filter(|_| copied.is_none()) {
            copy.others += u64::from(
                self.processes[copy.of as usize].runs.last().is_some_and(|run| run.last >= Some(time)),
            );
        }
        let process = &mut self.processes[number as usize];
        (process.copies, process.repeats) = (copies, copied.is_some());
        if let Some(other) = copied {
            process.copy(other, time.0 % SECOND != 0);
        }
        process.repeats
    }

    /// What a line says about requests and members, whatever its message.
    fn note_members(&mut self, run: (u32, u32), time: Option<Stamp>, message: &Message) {
        self.signs.note(run, time, &message.said);
        if let Some(name) = &message.dead {
            self.signs.declared_dead(name);
        }
        if let Some((host, name)) = &message.alias {
            if self.aliases.len() >= MOST_ALIASES {
                // Addresses change with each start, and the latest ones count.
                self.aliases.clear();
            }
            self.aliases.insert(cut(host, LONGEST_NAME), name.clone());
        }
    }

    /// What a line says about the end of its process.
    fn note_end(&mut self, (process, run): (u32, u32), is_end: bool, fields: &Fields<'_>) {
        if is_end {
            let error = fields.errors().next().unwrap_or(&fields.msg);
            let alone = error.starts_with("error initialising module: ") && !self.before.is_empty();
            let before = || match envelope::unwrap(&self.before).body {
                Body::Text(text) => text,
                Body::Json(_) => String::new(),
            };
            let error = if alone { &format!("{}\n{error}", before()) } else { error };
            let found = Reason::in_error(error, fields.get("module"));
            if let Some((reason, run)) = found.zip(self.processes[process as usize].run(run)) {
                Facts::keep(&mut run.facts.reasons, reason);
            }
        }
        if fields.msg.starts_with("panic: ") || fields.msg.starts_with("goroutine ") {
            self.trace = Some(Trace::begin((process, run)));
        }
    }
}
