//! A row of the table as lines of a story: the actions of its event, and the waits between them.

use std::time::Duration;

use ringside_change::cluster::POD_REPLACEMENT;
use ringside_change::event::Event;
use ringside_change::experiment::incident::write_time;
use ringside_change::judge::eviction_order;
use ringside_change::outcome::{EventOutcome, LineOutcome};
use ringside_change::release::to_cluster;
use ringside_cluster::facts::Machines;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{GATEWAY_REPLACEMENT_TIME, Options, PodGroup, Repair, gateway_name};

use super::described::read_cluster;
use super::limits::MAX_POD_SECONDS;
use super::{BlockError, FigureBlock};

/// By then, clients have given up on refused lines, and a crash loop has shown itself.
const LONG_FAULT_SECS: u64 = 300;
/// A Deployment has replaced the pod of a silent node by then.
const NODE_OUTAGE_SECS: u64 = 480;

/// An event of the table, with what it does to the cluster.
pub type Row = (Event, EventOutcome);

/// The lines that play a row.
pub struct RowScript {
    pub fault: String,
    /// How long the fault lasts, or a rollout takes.
    pub fault_secs: u64,
    /// Empty if no action ends the fault.
    pub repair: String,
    /// It is 0 for a rollout, which has no end of its own.
    pub recovery_secs: u64,
}

/// As in the table's headline, lost lines decide first, and then the earlier row, whose event is more common.
pub fn find_worst_row(shape: ClusterShape, outcomes: &[Option<EventOutcome>]) -> Option<Row> {
    let harm = |(_, outcome): &Row| {
        if outcome.loses_lines() {
            return (outcome.lines, None);
        }
        // Failing requests are worse than lines that are hidden for a while.
        let lines = if outcome.lines == LineOutcome::Dropped { outcome.lines } else { LineOutcome::Safe };
        let [pushes, queries] = [outcome.pushes.level, outcome.queries.level];
        (lines, Some((pushes.max(queries), pushes.min(queries), outcome.lines)))
    };
    let rows = Event::of_table(shape).into_iter().zip(outcomes);
    rows.filter_map(|(event, outcome)| Some((event, (*outcome)?))).rev().max_by_key(harm)
}

/// The cluster that a story is about.
pub struct Subject {
    pub shape: ClusterShape,
    /// Its pods have the names that the block gives them.
    pub options: Options,
    /// The longest story that a block allows for it.
    pub max_secs: u64,
}

impl Subject {
    pub fn of(block: &FigureBlock) -> Result<Self, BlockError> {
        let link = block.resolve(None)?.shared;
        let groups = &link.scenario.options.groups;
        let pod_count = groups.iter().map(|group| group.count as u64).sum::<u64>();
        Ok(Self {
            shape: ClusterShape::settle(&read_cluster(block)?).deployed(),
            options: link.scenario.options.clone(),
            max_secs: (MAX_POD_SECONDS / pod_count.max(1))
                .saturating_sub(link.at.since(Instant::START).as_secs() + 1),
        })
    }

    pub fn last_ingester(&self) -> Option<String> {
        self.sets().filter(|set| set.count > 0).last().map(|set| set.pod_name(set.count - 1))
    }

    /// Whether a rollout takes longer than a story may last.
    pub fn outlasts_story(&self, event: Event) -> bool {
        matches!(event, Event::Upgrade | Event::Drain) && self.rollout_secs(event) > self.max_secs
    }

    fn sets(&self) -> impl Iterator<Item = &PodGroup> {
        self.options.groups.iter().filter(|group| group.target.has_ingester())
    }

    pub(super) fn zone(&self, set: usize) -> Option<&str> {
        let zone = self.sets().nth(set)?.zones.first()?;
        Some(zone.strip_prefix("zone-").unwrap_or(zone))
    }

    /// As in the table, they are in different zones.
    fn victims(&self, count: usize) -> Vec<String> {
        let in_turn = (0..count).flat_map(|ordinal| {
            self.sets().filter(move |set| ordinal < set.count).map(move |set| set.pod_name(ordinal))
        });
        in_turn.take(count).collect()
    }

    pub fn script(&self, (event, outcome): Row) -> RowScript {
        let pods = self.victims(match event {
            Event::Crash { pods } => pods,
            Event::NodeLoss if self.shape.machines() == Machines::One => self.shape.ingesters,
            Event::FullDisk if self.shape.is_replaced_at_once() => self.shape.ingesters,
            _ => 1,
        });
        let each =
            |verb: &str| pods.iter().flat_map(|pod| ["do: ", verb, " ", pod, "\n"]).collect::<String>();
        let zone = self.zone(0).unwrap_or_default();
        let own_secs = event.duration().unwrap_or_default().as_secs();
        let standstill_secs = if outcome.awaits.is_some() { LONG_FAULT_SECS + 60 } else { 0 };

        let (fault, secs, repair) = match event {
            Event::Upgrade | Event::Drain => {
                let action = if event == Event::Drain { "drain the nodes" } else { "roll out" };
                let secs =
                    (self.rollout_secs(event) + standstill_secs).next_multiple_of(60).min(self.max_secs);
                let fault = format!("do: {action}\n");
                return RowScript { fault, fault_secs: secs, repair: String::new(), recovery_secs: 0 };
            }
            Event::Crash { .. } | Event::Death { .. } => (each("kill"), own_secs, each("recover")),
            Event::NodeLoss => (each("lose") + &each("lose the disk of"), own_secs, each("start")),
            Event::NodeOutage => {
                (each("lose"), NODE_OUTAGE_SECS, format!("when: an hour later\n{}", each("recover")))
            }
            Event::ZoneOutage => {
                (format!("do: lose zone {zone}\n"), LONG_FAULT_SECS, format!("do: recover zone {zone}\n"))
            }
            Event::FullDisk => (each("fill the disk of"), LONG_FAULT_SECS, each("free the disk of")),
            Event::Hang { .. } => (each("pause"), own_secs, each("resume")),
            Event::ObjectStoreOutage => {
                ("do: stop the object store\n".to_owned(), 60, "do: start the object store\n".to_owned())
            }
            // No pod of Loki has to start, so the story can end soon after the new gateway is up.
            Event::GatewayLoss => {
                let fault = format!("do: lose {}\n", gateway_name(0));
                let fault_secs = (GATEWAY_REPLACEMENT_TIME.as_secs() + 10).next_multiple_of(30);
                return RowScript { fault, fault_secs, repair: String::new(), recovery_secs: 0 };
            }
            Event::RingStoreOutage { .. } => {
                ("do: stop the store\n".to_owned(), own_secs, "do: start the store\n".to_owned())
            }
            Event::Reclaim { .. } | Event::Cut { .. } | Event::Scale { .. } | Event::BlockedGossip { .. } => {
                unreachable!("only experiments have {event:?}")
            }
        };
        let recovery_secs = (self.start_secs() + standstill_secs).max(90).next_multiple_of(30);
        let recovery_secs = recovery_secs.min(self.max_secs.saturating_sub(secs));
        RowScript { fault, fault_secs: secs, repair, recovery_secs }
    }

    /// By then, a pod that starts is Ready.
    fn start_secs(&self) -> u64 {
        let Options { lifecycler, ingester, deployment, .. } = &self.options;
        let waits = [ingester.wal_replay, lifecycler.join_after, lifecycler.observe_period];
        let until_probed =
            waits.iter().map(|wait| wait.0).sum::<Duration>().max(deployment.readiness_initial_delay.0);
        // One probe begins that wait, and another ends it.
        (until_probed + lifecycler.min_ready_duration.0 + 3 * deployment.readiness_period.0).as_secs()
    }

    fn rollout_secs(&self, event: Event) -> u64 {
        let flushes = self.shape.flushes_on_shutdown || !self.shape.has_wal;
        let flush_secs = if flushes { self.shape.flush_secs } else { 0 };
        let stop_secs = flush_secs + (self.options.lifecycler.final_sleep.0 + POD_REPLACEMENT.0).as_secs();
        let strategy = if event == Event::Drain { eviction_order(self.shape) } else { self.shape.strategy };
        to_cluster(ClusterShape { strategy, ..self.shape }).batches().len() as u64
            * (stop_secs + self.start_secs())
    }

    pub fn describe_repair(&self, (event, outcome): Row) -> &'static str {
        let is_on_kubernetes = self.shape.platform.is_kubernetes();
        match event {
            Event::Crash { .. } if outcome.awaits == Some(Repair::Start) => "Nothing starts Loki again.",
            Event::Crash { pods: 1 } => "It is restarted.",
            Event::Crash { .. } => "They are restarted.",
            Event::GatewayLoss => "After about 6 minutes, a new gateway starts.",
            Event::NodeLoss if is_on_kubernetes => "A new pod starts elsewhere, with an empty disk.",
            Event::NodeLoss => "You start Loki on another machine, with an empty disk.",
            Event::NodeOutage if is_on_kubernetes => "The node is back.",
            Event::NodeOutage => "The machine is back.",
            Event::ZoneOutage => "The zone is back.",
            Event::FullDisk => "You free space.",
            Event::Hang { .. } => "It responds again.",
            Event::ObjectStoreOutage => "The object store is back.",
            _ => "It is back.",
        }
    }
}

/// One line waits for at most an hour.
pub fn write_wait(secs: u64) -> String {
    let parts = std::iter::repeat_n(3_600, (secs / 3_600) as usize).chain([secs % 3_600]);
    let to_line = |secs| format!("wait: {}\n", write_time(secs));
    parts.filter(|secs| *secs > 0).map(to_line).collect()
}
