//! Puts together what belongs to one process: the lines of a pod come in several files, some of them twice, and often the
//! newest first. Afterwards the runs of each process are in order of time, and their numbers are their places.

use std::collections::BTreeMap;

use super::Analysis;
use super::process::{Facts, Process, Run};
use crate::doctor::logs::timestamp::earliest;

/// Lines of one start may be this many seconds apart, if the first one is missing.
const SAME_START: i64 = 10;

/// Where runs went: process and number before, process and place after.
type Places = BTreeMap<(u32, u32), (u32, u32)>;

/// Joins processes that are the same, and brings their runs in order.
pub(crate) fn merge(analysis: &mut Analysis<'_>) {
    let roots = roots(&analysis.processes);
    let backwards = Vec::from_iter(analysis.processes.iter().map(Process::is_backwards));
    let mut members = BTreeMap::<usize, Vec<(u32, Process)>>::new();
    for (process, number) in std::mem::take(&mut analysis.processes).into_iter().zip(0_u32..) {
        members.entry(roots[number as usize]).or_default().push((number, process));
    }
    let (mut places, mut numbers) = (Places::new(), vec![0; roots.len()]);
    let is_joined = members.len() < roots.len();
    for (members, place) in members.into_values().zip(0_u32..) {
        members.iter().for_each(|(number, _)| numbers[*number as usize] = place);
        let process = joined(members, place, &mut places);
        analysis.pods.entry(process.shown.clone()).or_default().push(place);
        for address in &process.addresses {
            analysis.hosts.entry(address.clone()).or_insert(place);
        }
        analysis.processes.push(process);
    }
    analysis.signs.renumber(|process| numbers[process as usize], |run| places.get(&run).map(|place| place.1));
    analysis.groups.retain(|_, group| {
        let key = &mut group.key;
        if backwards[key.process as usize] {
            let (first, last) = (group.first_place, group.last_place);
            (group.first_place, group.last_place) = (u64::MAX - last, u64::MAX - first);
            group.evidence.reverse();
        }
        let place = places.get(&(key.process, key.run)).copied();
        (key.process, key.run) = place.unwrap_or_default();
        place.is_some()
    });
    if is_joined {
        analysis.groups.join();
    }
}

/// For each process the first one that is the same.
fn roots(processes: &[Process]) -> Vec<usize> {
    let mut roots = Vec::from_iter(0..processes.len());
    let mut by_name = BTreeMap::new();
    for (number, process) in processes.iter().enumerate() {
        let copied = process.copies.iter().filter(|copy| copy.is_sure || copy.lines > copy.others);
        let named = *by_name.entry(process.name.as_str()).or_insert(number);
        for other in copied.map(|copy| copy.of as usize).chain([named]) {
            let (one, two) = (roots[number], roots[other]);
            if one != two && !contradict(&processes[other], process) {
                roots.iter_mut().filter(|root| **root == one.max(two)).for_each(|root| *root = one.min(two));
            }
        }
    }
    roots
}

/// Whether two processes log different facts about themselves.
fn contradict(one: &Process, two: &Process) -> bool {
    let have_names = one.own_name.is_some() && two.own_name.is_some();
    let share_address = one.addresses.iter().any(|address| two.addresses.contains(address));
    let have_addresses = !one.addresses.is_empty() && !two.addresses.is_empty();
    let at_once = || {
        let overlap = |one: &Run, two: &Run| one.first < two.last && two.first < one.last;
        one.runs.iter().any(|one| two.runs.iter().any(|two| overlap(one, two)))
    };
    one.mixed != two.mixed
        || have_names && one.own_name != two.own_name
        || have_addresses && !share_address && at_once()
}

/// One process of several parts.
fn joined(members: Vec<(u32, Process)>, place: u32, places: &mut Places) -> Process {
    let repeats = |(number, process): &(u32, Process)| process.copies.iter().any(|copy| copy.of == *number);
    let has_parts = members.len() > 1 || members.iter().any(repeats);
    let has_order = !has_parts && !members.iter().any(|(_, process)| process.is_backwards());
    let (mut whole, mut runs, mut end) = (None::<Process>, Vec::new(), None);
    for (number, mut process) in members {
        let is_backwards = process.is_backwards();
        for mut run in std::mem::take(&mut process.runs) {
            if is_backwards {
                run.facts.reasons.reverse();
            }
            end = end.max(run.last.map(|last| (last, process.file)));
            runs.push(((number, run.number), run));
        }
        match &mut whole {
            Some(whole) => whole.take(process),
            None => whole = Some(process),
        }
    }
    if !has_order {
        runs.sort_by_key(|(_, run)| (run.first.is_none(), run.first));
    }
    let mut whole = whole.unwrap_or_default();
    whole.file = end.map_or(whole.file, |(_, file)| file);
    for (key, run) in runs {
        match whole.runs.last_mut().filter(|last| has_parts && is_same(last, &run)) {
            Some(last) => last.take(run),
            None => whole.runs.push(run),
        }
        places.insert(key, (place, whole.runs.len() as u32 - 1));
    }
    let file_name = || whole.name.rsplit(['/', '\\']).next().unwrap_or_default();
    whole.shown = whole.own_name.clone().unwrap_or_else(|| file_name().to_owned());
    whole
}

/// Whether two parts, of which the first begins earlier, are of one run.
fn is_same(one: &Run, two: &Run) -> bool {
    let overlap = one.last.zip(two.first).is_none_or(|(end, begin)| begin <= end);
    match (one.start, two.start) {
        (Some(start), Some(other)) if one.started && two.started => start == other,
        (Some(start), Some(other)) => overlap && other.seconds_since(start).abs() <= SAME_START,
        (None, Some(start)) => overlap && one.first.is_some_and(|first| start <= first.plus(SAME_START)),
        (_, None) => !two.started && (overlap || !one.ended_with_a_word()),
    }
}

impl Process {
    /// Takes what another part says of the process, without its runs.
    fn take(&mut self, part: Self) {
        if part.is_pod && !self.is_pod {
            (self.name, self.is_pod) = (part.name, true);
        }
        self.own_name = self.own_name.take().or(part.own_name);
        self.program = self.program.or(part.program);
        part.addresses.into_iter().for_each(|address| Facts::keep(&mut self.addresses, address));
    }
}

impl Run {
    fn take(&mut self, part: Self) {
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
        facts.frame = facts.frame.take().or(others.frame);
        facts.reached = facts.reached.max(others.reached);
        facts.unregistered |= others.unregistered;
        others.ids.into_iter().for_each(|id| Facts::keep(&mut facts.ids, id));
        others.seeds.into_iter().for_each(|seed| Facts::keep(&mut facts.seeds, seed));
        others.reasons.into_iter().for_each(|reason| Facts::keep(&mut facts.reasons, reason));
    }
}
