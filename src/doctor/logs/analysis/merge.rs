//! Merges the parts of each process. A pod's lines may come in several files, some of them twice, and often
//! newest first. Afterwards, the runs of each process are in chronological order, and run numbers are
//! indexes.

use std::collections::BTreeMap;

use super::LogAnalysis;
use super::process::{LogProcess, ProcessRun, RunFacts};
use crate::doctor::logs::timestamp::earliest;

/// If a run's first line is missing, two estimates of its start may differ by this much.
const START_TOLERANCE_SECS: i64 = 10;

/// Maps (process, run number) before the merge to (process, run index) after it.
type RunMapping = BTreeMap<(u32, u32), (u32, u32)>;

/// Merges processes that are the same, and sorts their runs.
pub(crate) fn merge(analysis: &mut LogAnalysis<'_>) {
    let roots = find_roots(&analysis.processes);
    let backwards: Vec<_> = analysis.processes.iter().map(LogProcess::is_newest_first).collect();
    let mut parts_by_root = BTreeMap::<usize, Vec<(u32, LogProcess)>>::new();
    for (process, old_index) in std::mem::take(&mut analysis.processes).into_iter().zip(0_u32..) {
        parts_by_root.entry(roots[old_index as usize]).or_default().push((old_index, process));
    }
    let (mut run_mapping, mut new_indexes) = (RunMapping::new(), vec![0; roots.len()]);
    let has_merges = parts_by_root.len() < roots.len();
    for (parts, new_index) in parts_by_root.into_values().zip(0_u32..) {
        parts.iter().for_each(|(old_index, _)| new_indexes[*old_index as usize] = new_index);
        let process = merge_parts(parts, new_index, &mut run_mapping);
        analysis.pods.entry(process.display_name.clone()).or_default().push(new_index);
        for address in &process.addresses {
            analysis.hosts.entry(address.clone()).or_insert(new_index);
        }
        analysis.processes.push(process);
    }
    analysis.signs.renumber(
        |process| new_indexes[process as usize],
        |run| run_mapping.get(&run).map(|mapped| mapped.1),
    );
    analysis.groups.retain(|_, group| {
        let key = &mut group.key;
        if backwards[key.process as usize] {
            let (first, last) = (group.first_position, group.last_position);
            (group.first_position, group.last_position) = (u64::MAX - last, u64::MAX - first);
            group.evidence.reverse();
        }
        let mapped = run_mapping.get(&(key.process, key.run)).copied();
        (key.process, key.run) = mapped.unwrap_or_default();
        mapped.is_some()
    });
    if has_merges {
        analysis.groups.merge_adjacent_spans();
    }
}

/// Returns, for each process, the index of the first process that is the same one.
fn find_roots(processes: &[LogProcess]) -> Vec<usize> {
    let mut roots: Vec<_> = (0..processes.len()).collect();
    let mut by_name = BTreeMap::new();
    for (index, process) in processes.iter().enumerate() {
        let copied = process
            .overlaps
            .iter()
            .filter(|copy| copy.is_conclusive || copy.shared_lines > copy.unshared_lines);
        let same_name = *by_name.entry(process.name.as_str()).or_insert(index);
        for other in copied.map(|copy| copy.other_process as usize).chain([same_name]) {
            let (a, b) = (roots[index], roots[other]);
            if a != b && !are_distinct(&processes[other], process) {
                roots.iter_mut().filter(|root| **root == a.max(b)).for_each(|root| *root = a.min(b));
            }
        }
    }
    roots
}

/// Whether two processes log different facts about themselves.
fn are_distinct(a: &LogProcess, b: &LogProcess) -> bool {
    let have_names = a.logged_name.is_some() && b.logged_name.is_some();
    let share_address = a.addresses.iter().any(|address| b.addresses.contains(address));
    let have_addresses = !a.addresses.is_empty() && !b.addresses.is_empty();
    let run_concurrently = || {
        let overlap = |a: &ProcessRun, b: &ProcessRun| a.first < b.last && b.first < a.last;
        a.runs.iter().any(|a| b.runs.iter().any(|b| overlap(a, b)))
    };
    a.is_mixed != b.is_mixed
        || have_names && a.logged_name != b.logged_name
        || have_addresses && !share_address && run_concurrently()
}

/// Merges several parts into one process.
fn merge_parts(parts: Vec<(u32, LogProcess)>, new_index: u32, run_mapping: &mut RunMapping) -> LogProcess {
    let repeats_itself = |(old_index, process): &(u32, LogProcess)| {
        process.overlaps.iter().any(|copy| copy.other_process == *old_index)
    };
    let has_parts = parts.len() > 1 || parts.iter().any(repeats_itself);
    let is_ordered = !has_parts && !parts.iter().any(|(_, process)| process.is_newest_first());
    let (mut merged, mut runs, mut end) = (None::<LogProcess>, Vec::new(), None);
    for (old_index, mut process) in parts {
        let is_backwards = process.is_newest_first();
        for mut run in std::mem::take(&mut process.runs) {
            if is_backwards {
                run.facts.exit_errors.reverse();
            }
            end = end.max(run.last.map(|last| (last, process.file)));
            runs.push(((old_index, run.number), run));
        }
        match &mut merged {
            Some(merged) => merged.absorb(process),
            None => merged = Some(process),
        }
    }
    if !is_ordered {
        runs.sort_by_key(|(_, run)| (run.first.is_none(), run.first));
    }
    let mut merged = merged.unwrap_or_default();
    merged.file = end.map_or(merged.file, |(_, file)| file);
    for (key, run) in runs {
        match merged.runs.last_mut().filter(|last| has_parts && is_same_run(last, &run)) {
            Some(last) => last.absorb(run),
            None => merged.runs.push(run),
        }
        run_mapping.insert(key, (new_index, merged.runs.len() as u32 - 1));
    }
    let file_name = || merged.name.rsplit(['/', '\\']).next().unwrap_or_default();
    merged.display_name = merged.logged_name.clone().unwrap_or_else(|| file_name().to_owned());
    merged
}

/// Whether two parts belong to the same run. `a` must begin before `b`.
fn is_same_run(a: &ProcessRun, b: &ProcessRun) -> bool {
    let overlap = a.last.zip(b.first).is_none_or(|(end, begin)| begin <= end);
    match (a.start, b.start) {
        (Some(start), Some(other)) if a.started && b.started => start == other,
        (Some(start), Some(other)) => overlap && other.seconds_since(start).abs() <= START_TOLERANCE_SECS,
        (None, Some(start)) => {
            overlap && a.first.is_some_and(|first| start <= first.plus_secs(START_TOLERANCE_SECS))
        }
        (_, None) => !b.started && (overlap || !a.has_logged_exit()),
    }
}

impl LogProcess {
    /// Adds the facts of another part of the same process, but not its runs.
    fn absorb(&mut self, part: Self) {
        if part.is_pod && !self.is_pod {
            (self.name, self.is_pod) = (part.name, true);
        }
        self.logged_name = self.logged_name.take().or(part.logged_name);
        self.program = self.program.or(part.program);
        part.addresses.into_iter().for_each(|address| RunFacts::push_unique(&mut self.addresses, address));
    }
}

impl ProcessRun {
    fn absorb(&mut self, part: Self) {
        self.last = self.last.max(part.last);
        for (time, other) in [
            (&mut self.first, part.first),
            (&mut self.start, part.start),
            (&mut self.up, part.up),
            (&mut self.joined, part.joined),
            (&mut self.stopping, part.stopping),
            (&mut self.stopped, part.stopped),
            (&mut self.crashed, part.crashed),
        ] {
            *time = earliest(*time, other);
        }
        self.started |= part.started;
        self.failed |= part.failed;
        let (facts, others) = (&mut self.facts, part.facts);
        facts.node = facts.node.take().or(others.node);
        facts.label = facts.label.take().or(others.label);
        facts.panic_function = facts.panic_function.take().or(others.panic_function);
        facts.reached = facts.reached.max(others.reached);
        facts.unregistered |= others.unregistered;
        others.ids.into_iter().for_each(|id| RunFacts::push_unique(&mut facts.ids, id));
        others.seeds.into_iter().for_each(|seed| RunFacts::push_unique(&mut facts.seeds, seed));
        others
            .exit_errors
            .into_iter()
            .for_each(|reason| RunFacts::push_unique(&mut facts.exit_errors, reason));
    }
}
