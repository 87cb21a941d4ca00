//! The actions that a user can take in a drill.

use std::collections::BTreeMap;

use ringside_engine::sim::{Command, CommandError, Pod, Simulation};

use super::Drill;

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

/// An action without its target.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ActionKind {
    Leave,
    Restart,
    Forget,
    Heal,
    Configure,
    RestartAll,
}

impl Action {
    pub const fn kind(&self) -> ActionKind {
        match self {
            Self::Leave => ActionKind::Leave,
            Self::Restart(_) => ActionKind::Restart,
            Self::Forget { .. } => ActionKind::Forget,
            Self::Heal => ActionKind::Heal,
            Self::Configure => ActionKind::Configure,
            Self::RestartAll => ActionKind::RestartAll,
        }
    }

    /// The pod or the ring entry that the action is about.
    pub fn target(&self) -> Option<String> {
        match self {
            Self::Restart(name) | Self::Forget { id: name, .. } => Some(name.clone()),
            _ => None,
        }
    }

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
        let is_deleted = |pod: &&Pod| match self {
            Self::Leave | Self::Heal | Self::Forget { .. } => false,
            Self::Restart(name) => *pod.name == **name,
            Self::RestartAll => true,
            // A rollout would replace the pods that aren't ready first, and the others don't need the fix.
            Self::Configure => !pod.ready,
        };
        let pods = || simulation.pods.iter().filter(|pod| !simulation.is_scaled_down(pod));
        let reset_address = |pod: &Pod| Command::Bind {
            pod: pod.name.to_string(),
            bind: String::new(),
            advertise: String::new(),
            taken: false,
        };
        let mut commands = match self.clone() {
            Self::Leave | Self::Restart(_) | Self::RestartAll => Vec::new(),
            Self::Heal => vec![Command::Heal {}],
            Self::Forget { id, via } => vec![Command::Forget { via, ring: "ingester".into(), id }],
            Self::Configure => pods().map(reset_address).collect(),
        };
        commands
            .extend(pods().filter(is_deleted).map(|pod| Command::Terminate { pod: pod.name.to_string() }));
        let deleted_pods = pods().filter(is_deleted).map(|pod| pod.index).collect();
        for command in commands {
            simulation.apply(command)?;
        }
        Ok(deleted_pods)
    }
}

impl Drill {
    /// All possible actions, least invasive first. Bookmarks hold an index into this list.
    pub fn actions(&mut self) -> Vec<Action> {
        // For each entry: whether it is UNHEALTHY, and the pod that shows it so.
        let mut entries = BTreeMap::new();
        for index in 0..self.simulation.pods.len() {
            let via = self.simulation.pods[index].name.to_string();
            for row in self.ring_rows(index as u32).unwrap_or_default() {
                let sighting = (row.is_unhealthy(), via.clone());
                let first = entries.entry(row.id).or_insert_with(|| sighting.clone());
                // An operator would forget an entry on a pod that shows it as UNHEALTHY.
                if sighting.0 && !first.0 {
                    *first = sighting;
                }
            }
        }
        let mut actions = vec![Action::Leave];
        actions.extend(self.pods().into_iter().map(|pod| Action::Restart(pod.name)));
        actions.extend(entries.into_iter().map(|(id, (_, via))| Action::Forget { id, via }));
        actions.extend([Action::Heal, Action::Configure, Action::RestartAll]);
        actions
    }
}
