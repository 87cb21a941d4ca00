//! The actions that a user can take in a drill.

use super::Drill;
use crate::sim::{Command, CommandError, Simulation};

/// A first response to an incident.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Action {
    /// Does nothing: leaves the cluster alone.
    Leave,
    /// Deletes a pod, which Kubernetes then recreates.
    Restart(String),
    /// Removes an instance from the ring.
    Forget {
        id: String,
        /// The pod whose `/ring` endpoint receives the request.
        via: String,
    },
    /// Removes all network faults.
    Heal,
    /// Fixes the configuration: resets `memberlist.bind_addr` to its default, and restarts the pods that
    /// aren't ready.
    Configure,
    /// Deletes all pods.
    RestartAll,
}

impl Action {
    pub fn label(&self) -> String {
        match self {
            Self::Leave => "Leave it alone".into(),
            Self::Restart(pod) => format!("Restart {pod}"),
            Self::Forget { id, .. } => format!("Forget the entry of {id}"),
            Self::Heal => "Heal the network".into(),
            Self::Configure => "Correct bind_addr".into(),
            Self::RestartAll => "Restart all pods".into(),
        }
    }

    /// Applies the action to a simulation. Returns the indices of the deleted pods, which the caller must
    /// restart as Kubernetes would.
    pub(super) fn apply(&self, simulation: &mut Simulation) -> Result<Vec<u32>, CommandError> {
        let desired_pods = |simulation: &Simulation| {
            let pods = simulation.pods.iter().filter(|pod| !simulation.is_scaled_down(pod));
            pods.map(|pod| (pod.index, pod.name.to_string())).collect::<Vec<_>>()
        };
        let pods_to_restart = match self {
            Self::Leave => Vec::new(),
            Self::Heal => {
                simulation.apply(Command::Heal {})?;
                Vec::new()
            }
            Self::Forget { id, via } => {
                let (via, id) = (via.clone(), id.clone());
                simulation.apply(Command::Forget { via, ring: "ingester".into(), id })?;
                Vec::new()
            }
            Self::Restart(name) => {
                desired_pods(simulation).into_iter().filter(|(_, pod)| pod == name).collect()
            }
            Self::RestartAll => desired_pods(simulation),
            Self::Configure => {
                let pods = desired_pods(simulation);
                for (_, pod) in &pods {
                    let (bind, advertise) = (String::new(), String::new());
                    simulation.apply(Command::Bind { pod: pod.clone(), bind, advertise, taken: false })?;
                }
                // Restart only the pods that aren't ready. A rollout would replace those first, and the
                // others don't need the fix.
                let is_ready = |index: u32| simulation.pods[index as usize].ready;
                pods.into_iter().filter(|(index, _)| !is_ready(*index)).collect()
            }
        };
        for (_, pod) in &pods_to_restart {
            simulation.apply(Command::Terminate { pod: pod.clone() })?;
        }
        Ok(pods_to_restart.into_iter().map(|(index, _)| index).collect())
    }
}

impl Drill {
    /// All possible actions, least invasive first. Bookmarks hold an index into this list.
    pub fn actions(&mut self) -> Vec<Action> {
        let pod_names: Vec<_> = self.pods().into_iter().map(|pod| pod.name).collect();
        // Each ring entry as `(instance ID, pod that shows it, whether that pod shows it as UNHEALTHY)`.
        let mut entries: Vec<(String, String, bool)> = Vec::new();
        for index in 0..self.simulation.pods.len() as u32 {
            let Ok(ring_rows) = self.ring_rows(index) else { continue };
            let via = &self.simulation.pods[index as usize].name;
            for entry in ring_rows {
                let is_unhealthy = entry.is_unhealthy();
                match entries.iter_mut().find(|(id, ..)| *id == entry.id) {
                    // Prefer a pod that shows the entry as UNHEALTHY, since that is where an operator would
                    // forget it.
                    Some(existing) if is_unhealthy && !existing.2 => {
                        *existing = (entry.id, via.to_string(), true)
                    }
                    Some(_) => {}
                    None => entries.push((entry.id, via.to_string(), is_unhealthy)),
                }
            }
        }
        entries.sort();
        let restarts = pod_names.into_iter().map(Action::Restart);
        let forgets = entries.into_iter().map(|(id, via, _)| Action::Forget { id, via });
        [Action::Leave]
            .into_iter()
            .chain(restarts)
            .chain(forgets)
            .chain([Action::Heal, Action::Configure, Action::RestartAll])
            .collect()
    }
}
