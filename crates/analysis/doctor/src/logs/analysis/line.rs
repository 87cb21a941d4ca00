//! Records a single log line in the analysis: which process wrote it and when, which catalogue entries it
//! matches, and whether it is a duplicate.

use ringside_engine::base::logfmt::Level;
use serde_json::{Map, Value};
use xxhash_rust::xxh64::xxh64;

use super::duplicates::Occurrence;
use super::groups::GroupKey;
use super::identity::record_identity;
use super::process::extend_unique;
use super::root_error::RootError;
use super::spans::Span;
use super::stack_trace::StackTrace;
use super::{LogAnalysis, MAX_NAME_BYTES, ObservedLine};
use crate::logs::catalogue::LifecycleMark;
use crate::logs::catalogue::message::EntryMatch;
use crate::logs::model::EvidenceLine;
use crate::logs::parse::envelope;
use crate::logs::parse::envelope::{LineBody, UnwrappedLine};
use crate::logs::parse::fields::LogFields;
use crate::logs::report::quote::{shorten, truncate};
use crate::logs::timestamp::{LogTime, NANOS_PER_SEC};

/// The maximum size of the map from addresses to member names.
const MAX_ALIASES: usize = 4_096;

/// An evidence line keeps this many characters of its log line, plus the important parts of the rest.
const MAX_EVIDENCE_CHARS: usize = 400;

/// Shortens a JSON line by shortening its string values, so that the result is usually still valid JSON.
fn shorten_json(object: &Map<String, Value>) -> String {
    let text = serde_json::to_string(object).unwrap_or_default();
    if text.len() <= MAX_EVIDENCE_CHARS {
        return truncate(&text, MAX_EVIDENCE_CHARS);
    }
    let shorten_value = |(name, value): (&String, &Value)| match value {
        Value::String(text) => (name.clone(), shorten(text, MAX_EVIDENCE_CHARS / 2).into()),
        _ => (name.clone(), value.clone()),
    };
    let text = serde_json::to_string(&Map::from_iter(object.iter().map(shorten_value))).unwrap_or_default();
    truncate(&text, 2 * MAX_EVIDENCE_CHARS)
}

impl LogAnalysis<'_> {
    pub(crate) fn record_line(
        &mut self,
        unwrapped: &UnwrappedLine,
        fields: &LogFields<'_>,
        line_number: u64,
    ) {
        let resolved = self.output_aliases.resolve(fields);
        let fields = resolved.as_ref().unwrap_or(fields);
        let time = fields.time.or(unwrapped.time);
        let (classified, hash, is_new_message) = self.message_cache.classify(fields);
        if matches!(classified.mark, Some(LifecycleMark::Start | LifecycleMark::Boot)) {
            self.flush_routine_lines();
        }
        self.record_time(time);
        self.has_log_lines = self.has_log_lines || fields.is_log_line();
        self.detect_platform(unwrapped, is_new_message.then_some(fields));
        let process = self.process_index(unwrapped.pod.as_deref());
        let is_duplicate = self.check_duplicate(process, time, hash);
        let source_process = &mut self.processes[process as usize];
        let is_boot = classified.mark == Some(LifecycleMark::Boot) && fields.get("cluster_label").is_some();
        let is_start =
            fields.get("node").is_some_and(|node| is_boot && source_process.indicates_restart(node));
        let mark = if is_start { Some(LifecycleMark::Start) } else { classified.mark };
        let run = source_process.record_line(time, mark);
        if time.is_some() && !classified.reports_failure() {
            source_process.other_lines.add(Span::at(time));
        }
        if mark == Some(LifecycleMark::Start) {
            self.unit.is_stopping = false;
        }
        let is_leaving = self.unit.is_stopping || fields.get("new_state") == Some("LEAVING");
        if is_leaving && let Some(run) = source_process.run_mut(run) {
            run.leaving_at = run.leaving_at.or(time);
        }
        let entry = classified.matches.first().map(|entry_match| entry_match.key.entry);
        self.is_file_understood |= entry.is_some() || fields.is_log_line();
        if entry.is_some() {
            let version = record_identity(source_process, run, mark, fields);
            extend_unique(&mut self.totals.versions, version);
        }
        self.record_exit((process, run), classified.may_explain_exit, fields);
        let entry = if classified.has_unknown_error { None } else { entry };
        let is_warn_or_above = fields.level >= Level::Warn || classified.has_unknown_error;
        let mut observed = ObservedLine { file: self.file_index, line: line_number, entry, group: None };
        if is_duplicate {
            self.totals.left_out.repeated += u64::from(is_warn_or_above || entry.is_some());
        } else {
            self.observations.record((process, run), time, &classified.facts);
            if let Some(name) = &classified.declared_dead {
                self.observations.record_declared_dead(name);
            }
            if let Some((host, name)) = &classified.alias {
                if self.member_name_by_host.len() >= MAX_ALIASES {
                    // Addresses change with each restart, so the latest ones matter most.
                    self.member_name_by_host.clear();
                }
                self.member_name_by_host.insert(truncate(host, MAX_NAME_BYTES), name.clone());
            }
            self.totals.errors += u64::from(fields.level == Level::Error);
            self.totals.warnings += u64::from(fields.level == Level::Warn);
            let file = self.totals.files.get(self.file_index as usize).map_or("", String::as_str);
            let write_evidence = |evidence: &mut EvidenceLine| {
                evidence.line = line_number;
                evidence.text = match &unwrapped.body {
                    LineBody::Text(text) => shorten(text, MAX_EVIDENCE_CHARS),
                    LineBody::Json(object) => shorten_json(object),
                };
                if evidence.file != file {
                    file.clone_into(&mut evidence.file);
                }
            };
            self.totals.matched += u64::from(entry.is_some());
            for (index, EntryMatch { key, peer }) in classified.matches.iter().enumerate() {
                let key = GroupKey { process, run, ..*key };
                let inner_entries =
                    classified.matches[1..].iter().map(|inner| inner.key.entry).filter(|_| index == 0);
                let position = self.totals.lines + line_number;
                let group = self.groups.add_line(key, peer, time, position, inner_entries, write_evidence);
                if entry.is_some() {
                    observed.group.get_or_insert(group);
                }
            }
            if let Some(request) = &classified.request {
                self.requests.record((process, time), request, classified.is_error_known, write_evidence);
            }
            if is_warn_or_above && entry.is_none() && !classified.is_of_gateway() {
                self.unknown_lines.record(fields, write_evidence);
            }
        }
        if let Some(observer) = self.observer.as_mut().filter(|_| is_warn_or_above || entry.is_some()) {
            observer(observed);
        }
    }

    /// Whether a line with this hash appeared before, in another file or in another part of this file. A line
    /// without a timestamp gets the same result as the line before it.
    fn check_duplicate(&mut self, process_index: u32, time: Option<LogTime>, hash: u64) -> bool {
        let process = &self.processes[process_index as usize];
        let Some(time) = time else { return process.last_was_duplicate };
        let hash = xxh64(&time.0.to_le_bytes(), hash);
        let mut occurrence = self.duplicate_detector.check_and_insert(hash, process_index);
        // Two pods may log the same line at the same time. That isn't a duplicate, so check again with the
        // pod's name in the hash.
        if let Occurrence::SeenIn(other) = occurrence
            && let other = &self.processes[other as usize]
            && process.is_pod
            && other.is_pod
            && process.name != other.name
        {
            occurrence =
                self.duplicate_detector.check_and_insert(xxh64(process.name.as_bytes(), hash), process_index);
        }
        let original_process = match occurrence {
            Occurrence::New => None,
            Occurrence::NotSampled => return process.last_was_duplicate,
            // A process may log the same line twice at the same instant, so an immediate repeat isn't a
            // duplicate. It is one if the process has logged another timestamp since.
            Occurrence::SeenIn(other) => {
                Some(other).filter(|other| *other != process_index || process.last_read_time != Some(time))
            }
        };
        let mut overlaps = std::mem::take(&mut self.processes[process_index as usize].overlaps);
        for (other, overlap) in overlaps.iter_mut().filter(|_| original_process.is_none()) {
            let other_run = self.processes[*other as usize].runs.last();
            overlap.unshared_lines += u64::from(other_run.is_some_and(|run| run.last_time >= Some(time)));
        }
        let process = &mut self.processes[process_index as usize];
        (process.overlaps, process.last_was_duplicate) = (overlaps, original_process.is_some());
        if let Some(other) = original_process {
            process.record_duplicate(other, time.0 % NANOS_PER_SEC != 0);
        }
        process.last_was_duplicate
    }

    /// Records what a line says about the exit of its process.
    fn record_exit(&mut self, (process, run): (u32, u32), may_explain_exit: bool, fields: &LogFields<'_>) {
        if may_explain_exit {
            let error = fields.errors().next().unwrap_or(&fields.msg);
            let has_separate_error =
                error.starts_with("error initialising module: ") && !self.previous_line.is_empty();
            let previous_line_text = || match envelope::unwrap_line(&self.previous_line).body {
                LineBody::Text(text) => text,
                LineBody::Json(_) => String::new(),
            };
            let error =
                if has_separate_error { &format!("{}\n{error}", previous_line_text()) } else { error };
            let root_error = RootError::extract(error, fields.get("module"));
            if let Some(run) = self.processes[process as usize].run_mut(run) {
                extend_unique(&mut run.exit_errors, root_error);
            }
        }
        if fields.msg.starts_with("panic: ") || fields.msg.starts_with("goroutine ") {
            self.stack_trace = Some(StackTrace { process, run, line_count: 0 });
        }
    }
}
