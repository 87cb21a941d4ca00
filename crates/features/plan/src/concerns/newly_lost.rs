//! Compares what the two clusters survive, with the rows of What if's table.

use ringside_change::assumptions::assume_worst;
use ringside_change::outcome::LineOutcome;
use ringside_change::words::describe_event;
use ringside_cluster::facts::{ClusterFacts, Fact, Machines};
use ringside_cluster::version::Version;
use ringside_config::examine_without_fixes;
use ringside_engine::base::text::join_sentences;
use ringside_survival::new_losses::{NewLoss, find_new_losses};

use crate::comparison::ClusterComparison;
use crate::concern::{Concern, NEWLY_LOST_KEY, open_question, regression};
use crate::deployment::DeployedCluster;

/// The longest times that the table takes.
const MAX_FLUSH_SECS: usize = 240;
const MAX_REPLAY_SECS: usize = 600;

impl ClusterComparison {
    /// It is empty without an old cluster, and if a table can't be simulated.
    pub(crate) fn compare_tables(&self) -> Vec<NewLoss> {
        let facts =
            self.old.as_ref().and_then(|old| self.read_as_table(old)).zip(self.read_as_table(&self.new));
        facts.and_then(|(old, new)| find_new_losses([&old, &new]).ok()).unwrap_or_default()
    }

    /// A rollout is simulated for one version of the chart, whereas the table allows for all that fit the values.
    fn read_as_table(&self, cluster: &DeployedCluster) -> Option<ClusterFacts> {
        let mut facts = if cluster.installation.is_some() {
            cluster.facts.clone()
        } else {
            let is_named =
                [self.current(), &self.new].iter().any(|it| it.chart().is_some_and(|chart| chart.is_named));
            let version =
                cluster.chart().filter(|_| is_named).and_then(|chart| Version::parse(&chart.release));
            examine_without_fixes(&cluster.text, version).ok()?.facts?
        };

        if !cluster.has_replica_count()
            && (self.ring_page.is_some() || self.settings.count("ingesters").is_some())
        {
            facts.ingesters = Fact::Stated(cluster.ingester_count(), None);
        }
        if let Some(secs) = self.settings.count("flush_time") {
            facts.flush_secs = Fact::Stated(secs.min(MAX_FLUSH_SECS), None);
        }
        if let Some(secs) = self.settings.count("wal_replay") {
            facts.replay_secs = Fact::Stated(secs.min(MAX_REPLAY_SECS), None);
        }
        Some(assume_worst(&facts))
    }
}

pub(super) fn lines_newly_lost(comparison: &ClusterComparison) -> Option<Concern> {
    let losses = &comparison.new_losses;
    let [now, after] = losses.first()?.shapes;
    let events: Vec<_> = losses.iter().map(|loss| describe_event(now, loss.event)).collect();
    let events = match &events[..] {
        [others @ .., last] if !others.is_empty() => format!("{}, or if {last}", others.join(", if ")),
        _ => events.concat(),
    };

    let cause = if after.machines() == Machines::One && now.machines() != Machines::One {
        "All ingesters are then on one node."
    } else if after.replica_count() < now.replica_count() {
        &format!("Each line then has {}.", plural_copies(after.replica_count()))
    } else {
        ""
    };
    let explanation = join_sentences([cause, "Today, the same costs no lines, or fewer."]);

    let is_certain = |loss: &NewLoss| loss.is_certain && loss.after.lines != LineOutcome::Unknown;
    // The table takes one copy for a factor that can't be read, which says nothing about the change.
    let knows_factor = |cluster: &DeployedCluster| cluster.facts.replication_factor.as_read().is_some();
    let hides_factor = knows_factor(comparison.current()) && !knows_factor(&comparison.new);
    let concern = if losses.iter().any(is_certain) && !hides_factor {
        regression(NEWLY_LOST_KEY, format!("afterwards, log lines are lost if {events}"), explanation)
    } else {
        let explanation =
            "It depends on something that the files don’t show. Today, the same costs no lines, or fewer.";
        open_question(NEWLY_LOST_KEY, format!("afterwards, log lines may be lost if {events}"), explanation)
            .with_steps(&["Run ringside whatif with the new files, and settle what it asks about."])
    };
    Some(concern)
}

fn plural_copies(count: usize) -> String {
    if count == 1 { "only 1 copy".to_owned() } else { format!("only {count} copies") }
}
