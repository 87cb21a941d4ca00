//! What a reader can do about an incident. In every drill it is the same list, so that the list gives nothing away.

use super::Drill;
use crate::sim::{Command, CommandError, Simulation};

/// One step.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Deed {
    Leave,
    /// Deletes a pod, which Kubernetes makes again.
    Restart(String),
    /// Forgets an instance.
    Forget {
        id: String,
        /// On this pod's ring page.
        via: String,
    },
    /// Ends what is wrong with the network.
    Heal,
    /// Gives `memberlist.bind_addr` its default again.
    Configure,
    /// Deletes all pods.
    RestartAll,
}

impl Deed {
    /// What it is called.
    pub fn words(&self) -> String {
        match self {
            Self::Leave => "Leave it alone".into(),
            Self::Restart(pod) => format!("Restart {pod}"),
            Self::Forget { id, .. } => format!("Forget the entry of {id}"),
            Self::Heal => "Heal the network".into(),
            Self::Configure => "Correct bind_addr".into(),
            Self::RestartAll => "Restart all pods".into(),
        }
    }

    /// Does it in a run. Returns the pods that it deletes; Kubernetes makes them again.
    pub(super) fn apply(&self, simulation: &mut Simulation) -> Result<Vec<u32>, CommandError> {
        let wanted = |simulation: &Simulation| {
            let pods = simulation.pods.iter().filter(|pod| !simulation.is_scaled_away(pod));
            Vec::from_iter(pods.map(|pod| (pod.index, pod.name.to_string())))
        };
        let restarted = match self {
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
            Self::Restart(name) => wanted(simulation).into_iter().filter(|(_, pod)| pod == name).collect(),
            Self::RestartAll => wanted(simulation),
            Self::Configure => {
                let pods = wanted(simulation);
                for (_, pod) in &pods {
                    let (bind, advertise) = (String::new(), String::new());
                    simulation.apply(Command::Bind { pod: pod.clone(), bind, advertise, taken: false })?;
                }
                // A rollout replaces those first that aren't ready, and then there is nothing left to correct.
                let is_ready = |index: u32| simulation.pods[index as usize].ready;
                pods.into_iter().filter(|(index, _)| !is_ready(*index)).collect()
            }
        };
        for (_, pod) in &restarted {
            simulation.apply(Command::Terminate { pod: pod.clone() })?;
        }
        Ok(restarted.into_iter().map(|(index, _)| index).collect())
    }
}

impl Drill {
    /// All steps that can be taken, the smaller ones first.
    pub fn deeds(&mut self) -> Vec<Deed> {
        let pods = Vec::from_iter(self.pods().into_iter().map(|pod| pod.name));
        let mut entries: Vec<(String, String, bool)> = Vec::new();
        for index in 0..self.simulation.pods.len() as u32 {
            let Ok(ring) = self.ring(index) else { continue };
            let via = &self.simulation.pods[index as usize].name;
            for entry in ring {
                let is_unhealthy = entry.state == "UNHEALTHY";
                match entries.iter_mut().find(|(id, ..)| *id == entry.id) {
                    // The page that has it as UNHEALTHY is where people forget it.
                    Some(known) if is_unhealthy && !known.2 => *known = (entry.id, via.to_string(), true),
                    Some(_) => {}
                    None => entries.push((entry.id, via.to_string(), is_unhealthy)),
                }
            }
        }
        entries.sort();
        let restarts = pods.into_iter().map(Deed::Restart);
        let forgets = entries.into_iter().map(|(id, via, _)| Deed::Forget { id, via });
        [Deed::Leave]
            .into_iter()
            .chain(restarts)
            .chain(forgets)
            .chain([Deed::Heal, Deed::Configure, Deed::RestartAll])
            .collect()
    }
}
