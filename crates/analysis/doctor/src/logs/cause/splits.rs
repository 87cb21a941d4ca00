//! Detects clusters that are split by different cluster labels, and processes that share one ID.

use std::collections::BTreeMap;

use ringside_engine::base::sort;
use ringside_engine::base::text::format_list;
use ringside_finding::templates::TemplateArgs;

use super::kind::CauseCase;
use super::template::{Cause, list_names};
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::process::{LogProcess, ProcessRun};
use crate::logs::catalogue::EntryRole;
use crate::logs::timestamp::LogTime;

/// Two runs that overlap for less than this count as consecutive.
const MIN_OVERLAP_SECS: i64 = 20;

pub(super) fn find_cause(analysis: &LogAnalysis<'_>) -> Option<Cause> {
    detect_label_mismatch(analysis).or_else(|| detect_duplicate_id(analysis))
}

/// Detects nodes with different cluster labels.
fn detect_label_mismatch(analysis: &LogAnalysis<'_>) -> Option<Cause> {
    let mut pods_by_label = BTreeMap::<&str, Vec<&str>>::new();
    let mut since = None::<LogTime>;
    for (name, run) in analysis.latest_runs(|run| run.cluster_label.is_some()) {
        pods_by_label.entry(run.cluster_label.as_deref()?).or_default().push(name);
        since = since.max(run.started_at);
    }
    if pods_by_label.len() < 2 || analysis.groups_with_role(EntryRole::OtherLabel).next().is_none() {
        return None;
    }
    let mut partitions: Vec<_> = pods_by_label.into_iter().collect();
    sort::by_key(&mut partitions, |(label, names)| (names.len(), *label));
    let descriptions = partitions.iter().map(|(label, names)| {
        let has_or_have = if names.len() == 1 { "has" } else { "have" };
        let label = if label.is_empty() { "none".to_owned() } else { format!("“{label}”") };
        format!("{} {has_or_have} {label}", list_names(names))
    });
    let minority: Vec<_> = partitions[0].1.iter().map(|name| (*name).to_owned()).collect();
    let partition_list = format_list(&descriptions.into_iter().collect::<Vec<_>>());
    let cause = Cause::new(CauseCase::ClusterLabel, &[("sides", &partition_list)]);
    Some(cause.with_pods(minority).with_times(since, None).with_evidence(analysis, None))
}

/// Detects two processes with the same ID in the same ring at the same time.
fn detect_duplicate_id(analysis: &LogAnalysis<'_>) -> Option<Cause> {
    let mut owners = BTreeMap::<(&str, &str), Vec<(&LogProcess, &ProcessRun)>>::new();
    for (process, run) in
        analysis.processes.iter().filter_map(|process| Some((process, process.runs.last()?)))
    {
        for (ring, id) in &run.ring_ids {
            owners.entry((ring, id)).or_default().push((process, run));
        }
    }
    let (id, pair, since) = owners.iter().find_map(|((_, id), owners)| {
        let pairs =
            owners.iter().enumerate().flat_map(|(index, a)| owners[index + 1..].iter().map(move |b| (a, b)));
        let mut pairs = pairs.filter_map(|(a, b)| Some(((a.0, b.0), overlap_start(a.1, b.1)?)));
        pairs.next().map(|(pair, since)| (*id, pair, since))
    })?;
    let distinct_name = |process: &LogProcess| {
        if process.display_name == id {
            process.addresses.first().cloned().unwrap_or_else(|| process.name.clone())
        } else {
            process.display_name.clone()
        }
    };
    let names = [distinct_name(pair.0), distinct_name(pair.1)];
    let args: &TemplateArgs<'_> = &[("id", &id), ("names", &format_list(&names))];
    Some(Cause::new(CauseCase::DuplicateId, args).with_pods([id.to_owned()]).with_times(Some(since), None))
}

/// Returns when two runs began to overlap, if they do.
fn overlap_start(a: &ProcessRun, b: &ProcessRun) -> Option<LogTime> {
    let since = a.first_time?.max(b.first_time?);
    let end = |run: &ProcessRun| run.stopping_at.or(run.last_time);
    (end(a)?.min(end(b)?) >= since.plus_secs(MIN_OVERLAP_SECS)).then_some(since)
}
