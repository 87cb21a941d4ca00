//! The card "How much can it lose?": what a real cluster can lose, what losing a zone does, and what a
//! restart costs. Each line comes with the fault that shows it in the simulator.

mod cluster;
mod effects;
mod line;
mod losses;
mod pod_loss;
mod restart;
mod settings;
#[cfg(test)]
pub(super) mod tests;

pub use cluster::{Doubt, RealCluster};
pub use effects::Effect;
pub(crate) use line::Line;
pub(super) use line::describe_pushes;
pub use line::{Fault, Outlook};
pub use pod_loss::{LossModel, StateAfterLoss, Victim};
use ringside_engine::base::text::capitalize;
pub use settings::KnownSettings;

/// What each line of the card is about.
pub const LABELS: [&str; 3] = ["Lose ingesters", "Lose a zone", "Restart all ingesters"];

pub type Card = [Line; 3];

/// Works out the card. That simulates a rollout, so it belongs off the main thread.
pub fn build_card(cluster: &RealCluster) -> Card {
    let mut card = answer_all(cluster);
    if let Some(doubt) = cluster.doubt() {
        let others = answer_all(&cluster.with_opposite(doubt));
        for (line, other) in card.iter_mut().zip(others) {
            add_other_outcome(line, &other, doubt);
        }
    }
    for line in &mut card {
        line.answer = capitalize(&line.answer);
    }
    card
}

fn answer_all(cluster: &RealCluster) -> Card {
    let rings = cluster.rings();
    [losses::lose_ingesters, losses::lose_a_zone, restart::restart_all].map(|answer| answer(cluster, &rings))
}

/// Gives both outcomes if they differ in more than their numbers, so that the card claims neither.
fn add_other_outcome(line: &mut Line, other: &Line, doubt: Doubt) {
    if line.outlook == other.outlook {
        return;
    }
    let (setting, assumed, opposite) = match doubt {
        Doubt::ZoneAwareness => ("zone awareness", "on", "off"),
        Doubt::ReplicationFactor => ("the replication factor", "3", "1"),
    };
    line.detail = format!("If it is {assumed}, {}. If it is {opposite}, {}.", line.answer, other.answer);
    line.answer = format!("depends on {setting}");
    line.outlook = Outlook::Breaks;
}
