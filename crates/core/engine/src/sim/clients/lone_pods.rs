//! The pods before the ring that run only once, so that requests fail while one of them is replaced.

use crate::sim::{Pod, Process, Simulation, Target};

impl Simulation {
    /// Stops what an upgrade or a drain finds besides the groups that its command names.
    pub(crate) fn stop_other_pods(&mut self) {
        if std::mem::take(&mut self.world.faults.is_drain_pending) {
            self.world.faults.drained_at = Some(self.now());
            self.evict_other_pods();
        } else if self.world.settings.recreates_gateways && self.world.faults.drained_at != Some(self.now()) {
            self.replace_gateways();
        }
    }

    /// Where a kind has several pods, the others serve meanwhile, so those are left alone.
    fn evict_other_pods(&mut self) {
        if self.world.settings.does_drain_stop_gateways() {
            self.replace_gateways();
        }
        for index in 0..self.groups.len() {
            let group = &self.world.options.groups[index];
            if !group.foreign && self.world.settings.is_lone(group.target) {
                self.start_rolling_update(index);
            }
        }
    }

    /// Whether the only query frontend is away. Its Service doesn't wait until it is Ready.
    pub fn lacks_frontend(&self) -> bool {
        let is_frontend = |pod: &&Pod| !pod.foreign && pod.target == Target::QueryFrontend;
        let is_serving = |process: &Process| !process.stop_received;
        let mut frontends = self.pods.iter().filter(is_frontend).peekable();

        self.world.settings.lone_frontend
            && frontends.peek().is_some()
            && !frontends.any(|pod| pod.process.as_deref().is_some_and(is_serving))
    }
}
