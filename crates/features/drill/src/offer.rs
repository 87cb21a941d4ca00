//! The answers that a drill offers: those that an engineer could consider, given what the drill shows.
//!
//! The rules only use the evidence on screen, so a choice gives away nothing that looking wouldn’t.

use ringside_engine::dskit::ring::DisplayedState;

use super::{Action, Assessment, Drill};

impl Drill {
    /// Failing requests or a missing pod aren’t harmless, and in a healthy cluster there is nothing to wait for.
    pub fn offered_assessments(&self) -> [Assessment; 2] {
        let has_failures = self.failed_fractions() != [0.0, 0.0];
        [
            if has_failures || !self.is_healthy() { Assessment::Wait } else { Assessment::Harmless },
            Assessment::Act,
        ]
    }

    /// The actions that have something to act on, least invasive first.
    pub fn offered_actions(&mut self) -> Vec<Action> {
        let pods = self.pods();
        let rows: Vec<_> = pods.iter().filter_map(|pod| self.ring_rows(pod.index).ok()).flatten().collect();
        let looks_wrong =
            |id: &str| rows.iter().any(|row| row.id == id && row.state != DisplayedState::ACTIVE.name());
        let has_timeouts =
            pods.iter().filter_map(|pod| self.check_ports(pod.index)).any(|ports| !ports.silent.is_empty());
        let looks_cut = has_timeouts || pods.iter().any(|pod| pod.is_ready && looks_wrong(&pod.name));
        let has_crashing_pod = pods.iter().any(|pod| !pod.is_ready && pod.restarts > 0);
        let is_offered = |action: &Action| match action {
            Action::Leave | Action::Restart(_) | Action::RestartAll => true,
            Action::Forget { id, .. } => looks_wrong(id),
            Action::Heal => looks_cut,
            Action::Configure => has_crashing_pod,
        };
        self.actions().into_iter().filter(is_offered).collect()
    }
}
