//! `Plot`: what happens to one cluster of an experiment, as a script for the driver.

use std::time::Duration;

use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::sort;
use ringside_engine::sim::{Command, GoDuration, Scenario, SimulationError};

use super::incident::Incident;
use crate::cluster::{Cluster, LEAD_TIME};
use crate::driver::{ChangeScript, RecordedRun};
use crate::event::Event;
use crate::judge::{eviction_order, sample};
use crate::outcome::EventOutcome;
use crate::release::{add_other_pods, to_cluster};
use crate::stage::{Stage, StageEnd, replacement_secs};
use crate::upgrade::Upgrade;

/// For how long a run goes on after its last action.
const TAIL_SECS: u64 = 180;
/// A split ring may take this long to find together again.
const HEALING_SECS: u64 = 300;

/// What both clusters must have in common, so that their runs can be compared.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Terms {
    /// Otherwise a run has the table's sample of the ingesters.
    pub has_all_ingesters: bool,
    /// The longer one of the two.
    pub heartbeat_timeout_secs: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plot {
    pub shape: ClusterShape,
    pub script: ChangeScript,
    pub marks: Vec<Mark>,
    /// The ingesters that the events name.
    pub victims: Vec<String>,
    /// The events that can't happen to this cluster.
    pub left_out: Vec<Incident>,
    /// Set if the script is that of the table.
    row: Option<Event>,
}

/// A fault or a repair on the timeline.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mark {
    pub second: u64,
    pub is_repair: bool,
    pub text: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TooFewPods {
    pub needed: usize,
}

/// Commands with their seconds, in any order.
type Timeline = Vec<(u64, Command)>;

impl Plot {
    pub fn of_incidents(
        incidents: &[Incident],
        shape: ClusterShape,
        terms: Terms,
    ) -> Result<Self, TooFewPods> {
        let named_count: usize = incidents.iter().map(|incident| incident.event.victim_count()).sum();
        let simulated = if terms.has_all_ingesters || named_count > sample(shape).ingesters {
            shape
        } else {
            sample(shape)
        };
        let mut cluster = to_cluster(simulated);
        cluster.settings.gateways = shape.simulated_gateways();

        let mut plot = Self::undisturbed(shape, cluster.to_spec());
        if incidents.iter().any(|incident| incident.disturbs_gossip()) {
            add_other_pods(shape, &mut plot.script.cluster.options.groups);
        }
        let mut timeline = Timeline::new();
        let mut network_faults = Vec::new();
        let mut start = 0;
        for (index, incident) in incidents.iter().enumerate() {
            start += if index == 0 { 0 } else { incident.after_secs };
            if !incident.is_possible(shape) {
                plot.left_out.push(*incident);
                continue;
            }
            let victims = plot.take_victims(*incident, &cluster, start)?;
            let end = incident.repaired_after_secs().map(|secs| start + secs);
            match end {
                Some(end) if incident.disturbs_gossip() => network_faults.push((start..end, victims)),
                _ => add_commands(*incident, &victims, (start, end), (&cluster, simulated), &mut timeline),
            }
        }
        add_network_faults(&network_faults, &plot.script.cluster, &mut timeline);

        if let [Incident { event, timer_secs: None, .. }] = *incidents
            && event.is_of_table()
            && plot.left_out.is_empty()
        {
            plot.script = event.stage(shape, simulated.ingesters);
            plot.row = Some(event);
            return Ok(plot);
        }
        let stays_down = incidents.iter().any(|incident| matches!(incident.event, Event::Death { .. }));
        let tail_secs = match incidents {
            _ if incidents.iter().any(|incident| incident.disturbs_gossip()) => HEALING_SECS,
            // The ring has to notice, on both sides.
            _ if stays_down => TAIL_SECS.max(terms.heartbeat_timeout_secs + 30),
            _ => TAIL_SECS,
        };
        let last_second = plot.marks.iter().map(|mark| mark.second).fold(start, u64::max);
        plot.script.stages = to_stages(timeline, last_second, tail_secs);
        plot.script.patience = Upgrade::restart(cluster).script().patience;
        Ok(plot)
    }

    /// `spec` is a cluster with the actions of a block, whose last wait ends at `end`.
    pub fn of_actions(shape: ClusterShape, mut spec: Scenario, end: Duration) -> Self {
        let steps = std::mem::take(&mut spec.steps);
        let start = steps.first().map_or(end, |step| step.at.0).as_secs();
        let timeline: Timeline =
            steps.into_iter().map(|step| (step.at.0.as_secs() - start, step.command)).collect();
        let heals = timeline.iter().any(|(_, command)| matches!(command, Command::Heal {}));
        spec.until = GoDuration(LEAD_TIME);

        let mut plot = Self::undisturbed(shape, spec);
        for (second, command) in &timeline {
            let is_repair = !command.is_harmful();
            plot.marks.push(Mark { second: *second, is_repair, text: command.describe() });
        }
        plot.marks.dedup_by_key(|mark| mark.second);
        let last_second = timeline.last().map_or(0, |(second, _)| *second);
        let tail_secs = (end.as_secs() - start).saturating_sub(last_second).max(if heals {
            HEALING_SECS
        } else {
            TAIL_SECS
        });
        plot.script.stages = to_stages(timeline, last_second, tail_secs);
        plot.script.patience = Upgrade::restart(to_cluster(shape)).script().patience;
        plot
    }

    fn undisturbed(shape: ClusterShape, spec: Scenario) -> Self {
        let script = ChangeScript::new(spec, Vec::new());
        Self { shape, script, marks: Vec::new(), victims: Vec::new(), left_out: Vec::new(), row: None }
    }

    /// Takes the next ingesters that no earlier event has, and marks the event on the timeline.
    fn take_victims(
        &mut self,
        incident: Incident,
        cluster: &Cluster,
        start: u64,
    ) -> Result<Vec<String>, TooFewPods> {
        let victims = incident.event.victims(cluster, &self.victims);
        let count = incident.event.victim_count();
        if victims.len() < count {
            return Err(TooFewPods { needed: self.victims.len() + count });
        }
        if count > 0 || incident.event == Event::ZoneOutage {
            self.victims.extend(victims.iter().cloned());
        }

        let who = match &victims[..] {
            [name] => name.strip_prefix("loki-").filter(|rest| rest.contains('-')).unwrap_or(name).to_owned(),
            several => format!("{} pods", several.len()),
        };
        let [fault, repair] = incident.mark(&who, victims.len() > 1);
        self.marks.push(Mark { second: start, is_repair: false, text: fault });
        self.marks.extend(incident.repaired_after_secs().map(|secs| Mark {
            second: start + secs,
            is_repair: true,
            text: repair,
        }));
        sort::by_key(&mut self.marks, |mark| mark.second);
        Ok(victims)
    }

    /// The number of pods times the seconds that are simulated, except for those that a rollout takes.
    pub fn pod_seconds(&self) -> u64 {
        let pods: usize = self.script.cluster.options.groups.iter().map(|group| group.count).sum();
        let length =
            |stage: &Stage| if let StageEnd::Elapsed(time) = stage.until { time.as_secs() } else { 0 };
        pods as u64 * self.script.stages.iter().map(length).sum::<u64>()
    }

    pub fn record(&self, seed: u64) -> Result<(EventOutcome, RecordedRun), SimulationError> {
        let mut script = self.script.clone();
        script.cluster.seed = seed;
        let recorded = script.record_with_ring()?;
        let outcome = match self.row {
            Some(event) => event.conclude(self.shape, &recorded.run),
            None => recorded.run.judge(),
        };
        Ok((outcome, recorded))
    }
}

fn add_commands(
    incident: Incident,
    victims: &[String],
    (start, end): (u64, Option<u64>),
    (cluster, shape): (&Cluster, ClusterShape),
    timeline: &mut Timeline,
) {
    let mut add = |second, commands: Vec<Command>| {
        timeline.extend(commands.into_iter().map(|command| (second, command)))
    };
    let event = incident.event;
    add(start, victims.iter().flat_map(|pod| event.faults(pod.clone())).collect());
    match (event, incident.timer_secs, end) {
        (Event::Upgrade, Some(interval), _) => {
            let mut second = start;
            for Stage { actions, until } in
                Stage::timed_restarts(cluster.batches(), interval, replacement_secs(shape))
            {
                add(second, actions);
                second += if let StageEnd::Elapsed(pause) = until { pause.as_secs() } else { 0 };
            }
        }
        (Event::Upgrade, None, _) => add(start, cluster.restart_commands()),
        (Event::Drain, ..) => add(
            start,
            Cluster { strategy: Some(eviction_order(shape)), ..cluster.clone() }.restart_commands(),
        ),
        (Event::Scale { to }, ..) => {
            let scale = |group: String| Command::Scale { group, count: to.div_ceil(shape.zones) };
            add(start, cluster.ingester_sets().map(|set| scale(set.group.name.clone())).collect());
        }
        (.., Some(end)) => add(end, victims.iter().filter_map(|pod| event.repair(pod.clone())).collect()),
        (.., None) => {}
    }
}

/// Each fault has its time, and the pod that it cuts off, or none if it blocks all gossip. Healing ends all of them, so
/// those that go on are set again.
fn add_network_faults(
    faults: &[(std::ops::Range<u64>, Vec<String>)],
    spec: &Scenario,
    timeline: &mut Timeline,
) {
    let mut seconds: Vec<_> = faults.iter().flat_map(|(time, _)| [time.start, time.end]).collect();
    seconds.sort_unstable();
    seconds.dedup();
    for second in seconds {
        if faults.iter().any(|(time, _)| time.end == second) {
            timeline.push((second, Command::Heal {}));
        }
        let active = faults.iter().filter(|(time, _)| time.contains(&second)).map(|(_, pods)| pods.clone());
        let (blocks, parts): (Vec<_>, Vec<_>) = active.partition(Vec::is_empty);
        if !parts.is_empty() {
            // The first part gets all other pods.
            timeline.push((second, Command::Partition { parts: [vec![Vec::new()], parts].concat() }));
        }
        let groups = spec.options.groups.iter().filter(|_| !blocks.is_empty());
        timeline.extend(groups.map(|group| {
            (second, Command::BlockPort { pod: format!("group:{}", group.name), blocked: true })
        }));
    }
}

fn to_stages(mut timeline: Timeline, last_second: u64, tail_secs: u64) -> Vec<Stage> {
    let elapsed = |secs| StageEnd::Elapsed(Duration::from_secs(secs));
    sort::by_key(&mut timeline, |(second, _)| *second);

    let mut stages = Vec::new();
    let (mut now, mut actions) = (0, Vec::new());
    for (second, command) in timeline {
        if second > now {
            stages.push(Stage::new(std::mem::take(&mut actions), elapsed(second - now)));
            now = second;
        }
        actions.push(command);
    }
    stages.push(Stage::new(actions, elapsed(last_second.saturating_sub(now) + 1)));
    stages.extend([Stage::pause(StageEnd::RolledOut), Stage::pause(elapsed(tail_secs))]);
    stages
}
