//! Says why pods stay apart although their network has healed.

use std::time::Duration;

use ringside_engine::sim::{Command, GoDuration, Simulation, StoreKind};

use crate::view::islands::find_islands;

/// By then, gossip has mended a short split.
const MENDING_TIME: Duration = Duration::from_secs(30);

pub(super) fn explain_lasting_split(simulation: &Simulation) -> Option<&'static str> {
    let world = &simulation.world;
    let heals = simulation.steps().iter().filter(|step| matches!(step.command, Command::Heal {}));
    let healed_at = heals.map(|step| step.instant()).filter(|at| *at <= simulation.now()).max()?;
    if world.options.store != StoreKind::Memberlist
        || world.network.is_partitioned()
        || simulation.now().since(healed_at) < MENDING_TIME
        || find_islands(simulation).len() < 2
    {
        return None;
    }

    Some(if world.options.memberlist.rejoin_interval == GoDuration::ZERO {
        "The ring stays split after the network heals, because each side has given up on the other. It takes a restart, or \
         memberlist’s rejoin_interval, which is off here. The Helm chart sets that from 13.1.0 on."
    } else {
        "After the network heals, the ring stays split until a member rejoins, which it tries once every rejoin_interval."
    })
}
