//! Merges the `LogProcess` records that belong to the same real process. A pod's lines may come in several
//! files, partly duplicated, and often newest first. After the merge, the runs of each process are in
//! chronological order, and runs are identified by their index.

use std::collections::BTreeMap;

use ringside_cluster::command::Runtime;
use ringside_engine::base::sort;

use super::LogAnalysis;
use super::process::{LogProcess, ProcessRun, extend_unique};
use crate::logs::timestamp::earliest;

/// Maps (process, run number) before the merge to (process, run index) after it.
type RunMapping = BTreeMap<(u32, u32), (u32, u32)>;

/// Merges the records that belong to the same process, and sorts their runs.
pub(crate) fn merge_processes(analysis: &mut LogAnalysis<'_>) {
    let roots = find_roots(&analysis.processes);
    let newest_first_flags: Vec<_> = analysis.processes.iter().map(LogProcess::is_newest_first).collect();
    let mut parts_by_root = BTreeMap::<usize, Vec<(u32, LogProcess)>>::new();
    for (process, old_index) in std::mem::take(&mut analysis.processes).into_iter().zip(0_u32..) {
        parts_by_root.entry(roots[old_index as usize]).or_default().push((old_index, process));
    }
    let (mut run_mapping, mut new_indexes) = (RunMapping::new(), vec![0; roots.len()]);
    let has_merges = parts_by_root.len() < roots.len();
    for (parts, new_index) in parts_by_root.into_values().zip(0_u32..) {
        parts.iter().for_each(|(old_index, _)| new_indexes[*old_index as usize] = new_index);
        let process = merge_parts(parts, new_index, &mut run_mapping);
        analysis.processes_by_pod.entry(process.display_name.clone()).or_default().push(new_index);
        for address in &process.addresses {
            analysis.process_by_host.entry(address.clone()).or_insert(new_index);
        }
        analysis.processes.push(process);
    }
    if analysis.environment.runtime == Some(Runtime::Compose) {
        analysis.container_by_service = index_services(&analysis.processes);
    }
    analysis.requests.renumber(|process| new_indexes[process as usize]);
    analysis.observations.renumber(
        |process| new_indexes[process as usize],
        |run| run_mapping.get(&run).map(|mapped| mapped.1),
    );
    analysis.groups.retain(|_, group| {
        let key = &mut group.key;
        if newest_first_flags[key.process as usize] {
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

/// Compose calls a container `PROJECT-SERVICE-1`, and Swarm `STACK_SERVICE.1.ID`. The project may be missing.
fn index_services(processes: &[LogProcess]) -> BTreeMap<String, String> {
    let mut containers = BTreeMap::<&str, Vec<&String>>::new();
    for name in processes.iter().map(|process| &process.display_name) {
        let service = name.split_once('.').or_else(|| name.rsplit_once(['-', '_'])).map_or("", |it| it.0);
        let starts = service.match_indices(['-', '_']).map(|(offset, _)| offset + 1);
        for candidate in starts.chain([0]).map(|start| &service[start..]).chain([&**name]) {
            containers.entry(candidate).or_default().push(name);
        }
    }
    let unique = containers.into_iter().filter(|(_, names)| names.len() == 1);
    unique.map(|(service, names)| (service.to_owned(), names[0].clone())).collect()
}

/// Returns, for each record, the index of the first record of the same process.
fn find_roots(processes: &[LogProcess]) -> Vec<usize> {
    let mut roots: Vec<_> = (0..processes.len()).collect();
    let mut by_name = BTreeMap::new();
    for (index, process) in processes.iter().enumerate() {
        let overlaps =
            process.overlaps.iter().filter(|(_, it)| it.is_conclusive || it.shared_lines > it.unshared_lines);
        let same_name_index = *by_name.entry(current_name(process)).or_insert(index);
        for other in overlaps.map(|(other, _)| *other as usize).chain([same_name_index]) {
            let (a, b) = (roots[index], roots[other]);
            if a != b && !are_distinct(&processes[other], process) {
                roots.iter_mut().filter(|root| **root == a.max(b)).for_each(|root| *root = a.min(b));
            }
        }
    }
    roots
}

/// The name of the pod, or of the file before it was rotated: `loki.log` for `loki.log.1.gz` and `loki.previous.log`.
fn current_name(process: &LogProcess) -> String {
    if process.is_pod {
        return process.name.clone();
    }
    let name = process.name.trim_end_matches(".gz");
    let is_rotation =
        |suffix: &str| suffix.bytes().all(|byte| byte.is_ascii_digit() || b".-".contains(&byte));
    let rotated = name.rfind(".log").map(|it| name.split_at(it + ".log".len()));
    let name = rotated.filter(|(_, suffix)| is_rotation(suffix)).map_or(name, |(current, _)| current);
    name.replace(".previous.", ".").replace("-previous.", ".")
}

/// Whether two records must be different processes, judging by their logged names, addresses and run times.
fn are_distinct(a: &LogProcess, b: &LogProcess) -> bool {
    let have_names = a.logged_name.is_some() && b.logged_name.is_some();
    let share_address = a.addresses.iter().any(|address| b.addresses.contains(address));
    let have_addresses = !a.addresses.is_empty() && !b.addresses.is_empty();
    let run_concurrently = || {
        let runs_overlap =
            |a: &ProcessRun, b: &ProcessRun| a.first_time < b.last_time && b.first_time < a.last_time;
        a.runs.iter().any(|a| b.runs.iter().any(|b| runs_overlap(a, b)))
    };
    a.mixes_pods != b.mixes_pods
        || have_names && a.logged_name != b.logged_name
        || have_addresses && !share_address && run_concurrently()
}

/// Merges the records of one process into a single record, and adds its runs to `run_mapping`.
fn merge_parts(parts: Vec<(u32, LogProcess)>, new_index: u32, run_mapping: &mut RunMapping) -> LogProcess {
    let overlaps_itself = parts.iter().any(|(old_index, process)| process.overlaps.contains_key(old_index));
    let is_fragmented = parts.len() > 1 || overlaps_itself;
    let is_ordered = !is_fragmented && !parts.iter().any(|(_, process)| process.is_newest_first());
    let (mut merged, mut runs, mut latest_line) = (None::<LogProcess>, Vec::new(), None);
    for (old_index, mut process) in parts {
        let is_newest_first = process.is_newest_first();
        for mut run in std::mem::take(&mut process.runs) {
            if is_newest_first {
                run.exit_errors.reverse();
            }
            latest_line = latest_line.max(run.last_time.map(|last| (last, process.file_index)));
            runs.push(((old_index, run.number), run));
        }
        match &mut merged {
            Some(merged) => merged.absorb(process),
            None => merged = Some(process),
        }
    }
    if !is_ordered {
        sort::by_key(&mut runs, |(_, run)| (run.first_time.is_none(), run.first_time));
    }
    let mut merged = merged.unwrap_or_default();
    merged.file_index = latest_line.map_or(merged.file_index, |(_, file_index)| file_index);
    for (old_run_key, run) in runs {
        match merged.runs.last_mut().filter(|last| is_fragmented && last.is_continued_by(&run)) {
            Some(last) => last.absorb(run),
            None => merged.runs.push(run),
        }
        run_mapping.insert(old_run_key, (new_index, merged.runs.len() as u32 - 1));
    }
    let file_name = || merged.name.rsplit(['/', '\\']).next().unwrap_or_default();
    merged.display_name = merged.logged_name.clone().unwrap_or_else(|| file_name().to_owned());
    merged
}

impl LogProcess {
    /// Merges in another record of the same process, except for its runs.
    fn absorb(&mut self, part: Self) {
        if !self.is_pod && (part.is_pod || part.name == current_name(self)) {
            (self.name, self.is_pod) = (part.name, part.is_pod);
        }
        self.other_lines.absorb(&part.other_lines);
        self.logged_name = self.logged_name.take().or(part.logged_name);
        self.program = self.program.or(part.program);
        extend_unique(&mut self.addresses, part.addresses);
    }
}

impl ProcessRun {
    fn absorb(&mut self, part: Self) {
        self.last_time = self.last_time.max(part.last_time);
        self.first_time = earliest(self.first_time, part.first_time);
        self.started_at = earliest(self.started_at, part.started_at);
        self.up_at = earliest(self.up_at, part.up_at);
        self.joined_at = earliest(self.joined_at, part.joined_at);
        self.leaving_at = earliest(self.leaving_at, part.leaving_at);
        self.stopping_at = earliest(self.stopping_at, part.stopping_at);
        self.stopped_at = earliest(self.stopped_at, part.stopped_at);
        self.crashed_at = earliest(self.crashed_at, part.crashed_at);
        self.has_start_line |= part.has_start_line;
        self.has_crashed |= part.has_crashed;
        self.node_name = self.node_name.take().or(part.node_name);
        self.cluster_label = self.cluster_label.take().or(part.cluster_label);
        self.panic_function = self.panic_function.take().or(part.panic_function);
        self.reached_seed_count = self.reached_seed_count.max(part.reached_seed_count);
        self.is_unregistered |= part.is_unregistered;
        extend_unique(&mut self.ring_ids, part.ring_ids);
        extend_unique(&mut self.seeds, part.seeds);
        extend_unique(&mut self.exit_errors, part.exit_errors);
    }
}
