//! The pasted and dropped endpoint responses, merged as `ringside check` merges its files. Unlike those, they
//! arrive over time, so a later paste may outdate an earlier one.

use ringside_browser::browser;
use ringside_cluster::watch::may_be_down;
use ringside_doctor::rings::ProcessEvidence;
use ringside_doctor::rings::facts::background::PodCensus;
use ringside_doctor::rings::facts::earlier_ring::EarlierRing;
use ringside_doctor::rings::facts::gather;
use ringside_doctor::rings::facts::gather::MAX_PASTE_AGE;
use ringside_engine::base::time::WallTime;

#[derive(Default)]
pub(crate) struct SavedPages {
    pub(crate) processes: Vec<ProcessEvidence>,
    pub(crate) census: PodCensus,
    /// How many of the processes were there before the current paste or drop.
    pub(super) earlier_count: usize,
    /// When the user last added a ring.
    pub(crate) ring_added_at: Option<WallTime>,
}

impl SavedPages {
    /// `found` are the processes in this text alone.
    pub(super) fn add(&mut self, name: &str, text: &str, found: &[ProcessEvidence]) {
        let is_outdated = |old: &mut ProcessEvidence| found.iter().any(|new| outdates(new, old));
        let is_later_paste = self.earlier_count > 0;
        let outdated: Vec<_> = self.processes.extract_if(..self.earlier_count, is_outdated).collect();
        self.earlier_count -= outdated.len();
        if !outdated.is_empty() {
            self.census.traffic = None;
        }
        if found.iter().any(|process| process.ring().is_some()) {
            self.ring_added_at = Some(browser::wall_clock());
            let earlier = outdated.iter().filter_map(|process| EarlierRing::of(process.ring()?));
            self.census.earlier_ring = earlier.chain(self.census.earlier_ring).max_by_key(|ring| ring.at);
        }
        // A list that is pasted later is the newer one.
        for pod in found.iter().filter(|pod| is_later_paste && pod.has_only_pod_status()) {
            self.census.reported_down.remove(&pod.name);
        }
        gather::add_pages(&mut self.processes, name, text);
        self.census.add(name, text);
    }
}

/// A pod list doesn't outdate a response: it has no time, so the diagnosis reports if the two disagree.
fn outdates(new: &ProcessEvidence, old: &ProcessEvidence) -> bool {
    let ring_time = |process: &ProcessEvidence| process.ring()?.now;
    let age = ring_time(new).zip(ring_time(old)).and_then(|(new, old)| new.since(old));
    let is_newer_state = || match (&new.answer, &old.answer) {
        (Err(reason), _) => may_be_down(reason) && !old.has_only_pod_status(),
        (Ok(new), Ok(old)) => match new.pod.as_ref().zip(old.pod.as_ref()) {
            Some((new, old)) => new.is_down != old.is_down,
            None if new.ring.is_none() && old.ring.is_some() => false,
            None => new.others.iter().any(|new| old.others.iter().any(|old| old.kind == new.kind)),
        },
        (Ok(_), Err(_)) => false,
    };
    let is_same_process = new.name == old.name || new.host.is_some() && new.host == old.host;
    age >= Some(MAX_PASTE_AGE) || is_same_process && is_newer_state()
}
