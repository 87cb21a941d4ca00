//! Detects processes that exit on their own: a rejected configuration, a panic, or an error at startup.

use std::collections::BTreeSet;

use ringside_finding::Verdict;
use ringside_finding::templates::TemplateArgs;

use super::error_meanings::{advice_for_error, advice_for_panic};
use super::invalid_config::rejected_config_cause;
use super::kind::CauseCase;
use super::stores::DEFAULT_CONSUL_ADDR;
use super::template::{Cause, CauseTemplate, Recurrence, subject_name, time_phrase};
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::groups::LineGroup;
use crate::logs::analysis::process::ProcessRun;
use crate::logs::analysis::root_error::RootError;
use crate::logs::analysis::unknown::normalize;
use crate::logs::catalogue::{Catalogue, EntryRole, LifecycleMark, Rating};

/// Catalogue entries with at most this weight are too general to be the reason for an exit.
const MAX_GENERIC_WEIGHT: u8 = 70;

pub(super) fn find_causes(analysis: &LogAnalysis<'_>) -> Vec<Cause> {
    let mut reasons = BTreeSet::new();
    let causes = analysis.processes.iter().zip(0_u32..).filter_map(|(process, index)| {
        let run_index = process.runs.iter().rposition(|run| run.has_crashed)?;
        let cause = exit_cause(analysis, index, run_index)?;
        // Several processes that exit for the same reason are reported once.
        let run = &process.runs[run_index];
        let error = run.exit_errors.first().map(|error| normalize(&error.text));
        reasons.insert((cause.case as usize, error, &run.panic_function)).then_some(cause)
    });
    causes.collect()
}

fn exit_cause(analysis: &LogAnalysis<'_>, process_index: u32, run_index: usize) -> Option<Cause> {
    let process = &analysis.processes[process_index as usize];
    let run = &process.runs[run_index];
    let groups_with_role =
        |role: EntryRole| analysis.process_groups_with_role(process_index, Some(run_index as u32), role);
    let first_group_with_role = |role: EntryRole| groups_with_role(role).next();
    let has_recovered =
        process.runs.get(run_index + 1).is_some_and(|next| !next.has_crashed && next.up_at.is_some());
    let crash_count = process.runs.iter().filter(|run| run.has_crashed).count();
    let process_name = subject_name(analysis, process);
    let ended_at = |case, time| Cause::new(case, &[("at", &time_phrase("at", time))]);
    let port_taken = first_group_with_role(EntryRole::PortTaken);
    let cause = if let Some(group) = first_group_with_role(EntryRole::Panic) {
        panic_cause(group, run)
    } else if first_group_with_role(EntryRole::ConfigRefused).is_some() {
        rejected_config_cause(&process_name, run)
    } else if let Some(cause) = port_taken.and_then(duplicate_bind_cause) {
        cause
    } else {
        match run.exit_errors.first() {
            _ if has_specific_entry(analysis, process_index, run_index as u32) => return None,
            Some(root_error) => error_exit_cause(run, root_error, has_recovered, port_taken.is_some()),
            None if first_group_with_role(EntryRole::Sigterm).is_some() => {
                let last_time =
                    |role: EntryRole| groups_with_role(role).filter_map(|group| group.last_time).max();
                // During a WAL replay, the signal often comes from a liveness probe.
                let is_replaying = last_time(EntryRole::ReplayStarts) > last_time(EntryRole::ReplayEnds);
                let case = if is_replaying { CauseCase::StoppedInReplay } else { CauseCase::Stopped };
                ended_at(case, run.stopping_at)
            }
            None => ended_at(CauseCase::ExitNoReason, run.crashed_at),
        }
    };
    // Loki's error about its configuration has no time, but comes shortly before the next start.
    let time = run.crashed_at.or(run.last_time).or_else(|| process.runs.get(run_index + 1)?.started_at);
    let mut cause = cause.with_pods([process_name]).with_times(time, None);
    if crash_count > 1 {
        cause.recurrence = Recurrence::Repeated(crash_count);
    } else if has_recovered {
        cause.incident.verdict = Verdict::CantTell.into();
        cause.recurrence = Recurrence::Recovered;
    }
    Some(cause.with_evidence(analysis, Some(process_index)))
}

/// Whether the catalogue has a specific entry for the reason of the exit.
fn has_specific_entry(analysis: &LogAnalysis<'_>, process: u32, run: u32) -> bool {
    let groups =
        analysis.groups.all.iter().filter(|group| group.key.process == process && group.key.run == run);
    let is_specific = |entry: u32, is_nested_error: bool| {
        let entry = &Catalogue::embedded().entries[entry as usize];
        let is_generic =
            entry.verdict == Rating::Secondary || CauseTemplate::of(CauseCase::Exit).explains(&entry.id);
        !is_generic
            && (entry.mark == Some(LifecycleMark::Crashed)
                || is_nested_error && entry.weight > MAX_GENERIC_WEIGHT)
    };
    let is_crash = |group: &LineGroup| group.entry().mark == Some(LifecycleMark::Crashed);
    groups.into_iter().any(|group| {
        is_specific(group.key.entry, false)
            || is_crash(group) && group.inner_entries.iter().any(|(entry, _)| is_specific(*entry, true))
    })
}

fn panic_cause(group: &LineGroup, run: &ProcessRun) -> Cause {
    let line = group.evidence.first().map_or("", |line| line.text.as_str());
    let message = line.strip_prefix("panic: ").or_else(|| line.strip_prefix("fatal error: ")).unwrap_or("");
    let message = if message.is_empty() { String::new() } else { format!(": {message}") };
    let function = run.panic_function.as_deref();
    let location = function.map_or_else(String::new, |function| format!(", in {function}"));
    let function_advice = function.and_then(advice_for_panic).filter(|advice| advice.explanation.is_some());
    let (case, advice) = match (function_advice, advice_for_error(&message)) {
        (Some(advice), _) => (CauseCase::CrashConfig, Some(advice)),
        (None, None) if line.contains("out of memory") => (CauseCase::CrashMemory, None),
        (None, advice) => (CauseCase::Crash, advice),
    };
    let meaning = advice.as_ref().and_then(|advice| advice.explanation.clone()).unwrap_or_default();
    let args: &TemplateArgs<'_> = &[
        ("at", &time_phrase("at", run.crashed_at)),
        ("what", &message),
        ("place", &location),
        ("meaning", &meaning),
    ];
    Cause::new(case, args).with_advice(advice)
}

/// Detects a duplicate bind address. If a flag and the configuration both set the same one, Loki tries to
/// open its gossip port twice and fails.
fn duplicate_bind_cause(group: &LineGroup) -> Option<Cause> {
    let line = group.evidence.first().map(|line| line.text.as_str())?;
    let (_, addresses) = line.split_once("{[")?;
    let addresses: Vec<_> = addresses.split_once(']')?.0.split(' ').collect();
    let duplicate =
        addresses.iter().enumerate().find(|(index, address)| addresses[..*index].contains(address));
    let (_, address) = duplicate.filter(|(_, address)| !address.is_empty())?;
    Some(Cause::new(CauseCase::ExitPortTwice, &[("address", &address)]))
}

fn error_exit_cause(
    run: &ProcessRun,
    root_error: &RootError,
    has_recovered: bool,
    is_port_taken: bool,
) -> Cause {
    let module = root_error.module.as_ref().map_or_else(String::new, |module| format!(" ({module})"));
    let verb = match run.up_at {
        Some(_) => "exited",
        None if has_recovered => "couldn’t start",
        None => "can’t start",
    };
    let error = &root_error.text;
    let case = if is_port_taken { CauseCase::ExitPort } else { CauseCase::Exit };
    let args: &TemplateArgs<'_> = &[("does", &verb), ("module", &module), ("said", error)];
    let mut cause = Cause::new(case, args).with_error(error, advice_for_error(error));
    cause.mentions_default_store = error.contains(DEFAULT_CONSUL_ADDR);
    cause
}
