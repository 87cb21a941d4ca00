//! Words the steps of a route, in full and for the axis of its picture. Text between backticks is code.

use std::time::Duration;

use super::keys::{CHART_VERSION, describe_edits};
use super::model::{Comparison, Metric, Row};
use super::words::{describe_size, describe_strategy, format_ratio};
use crate::base::text::{join_sentences, plural_without_separators as plural};
use crate::base::time::DurationStyle;
use crate::change::release::{Awareness, Mode, Release};
use crate::change::route::ChangeRoute;
use crate::change::route::step::{Action, Farewell, Purpose, RouteTimers, Step, Wait};
use crate::draw::rollout::{StepMark, short_name};

const SHUTDOWN: &str = "`POST /ingester/shutdown?flush=true&delete_ring_tokens=true&terminate=false`";
const PREPARATION: &str = "Make room";

pub(super) struct StepText {
    pub(super) title: String,
    pub(super) text: String,
}

impl Comparison {
    /// The chart has three zones or none, and only in Distributed mode.
    fn fits_chart(&self) -> bool {
        self.route.start.mode == self.assumptions.mode
            && self.shapes.iter().all(|shape| matches!(shape.zones, 1 | 3))
    }

    pub(super) fn step_texts(&self) -> Vec<StepText> {
        let steps = &self.route.steps;
        let to_text = |(index, step): (usize, &Step)| {
            let keys = if self.fits_chart() { describe_keys(step) } else { String::new() };
            let wait = describe_wait(step, self.route.timers, index + 1 == steps.len());
            StepText { title: title(step), text: join_sentences([&*describe_action(step), &*keys, &*wait]) }
        };
        self.describe_preparation().into_iter().chain(steps.iter().enumerate().map(to_text)).collect()
    }

    fn describe_preparation(&self) -> Option<StepText> {
        let route = &self.route;
        let load = |release: Release| {
            release.write_ring().replica_count() as f64 / release.write_ring().ingesters as f64
        };
        let peak = route.steps.iter().map(|step| load(step.after)).fold(0.0, f64::max);
        let mut sentences = Vec::new();
        if peak > load(route.start) {
            let at_the_end = self.row(Metric::Load).and_then(Row::ratio).unwrap_or(1.0);
            let ratio = if peak > load(route.end()) { peak / load(route.start) } else { at_the_end };
            sentences.push(format!(
                "Check that each ingester has memory and disk for {} times the logs.",
                format_ratio(ratio)
            ));
        }
        let tenant = self.assumptions.tenant;
        // A tenant that is close to its limit anyway needs no step, unless the route makes that worse.
        if let Some(advice) = tenant.advise(self.limit)
            && (self.limit.refused_share > 0.0
                || self.limit.needed_limit > 1.05 * self.limit.needed_limit_at_start)
        {
            sentences.push(advice);
        }
        (!sentences.is_empty()).then(|| StepText { title: PREPARATION.into(), text: sentences.join(" ") })
    }

    /// What the steps rest on.
    pub(super) fn describe_conditions(&self) -> String {
        let mode = match self.assumptions.mode {
            Mode::Distributed => "Distributed mode",
            Mode::SimpleScalable => "simple scalable mode",
            Mode::SingleBinary => "single binaries",
        };
        let keys = if self.fits_chart() {
            format!("The keys are for {mode} in the community’s Helm chart {CHART_VERSION}.")
        } else {
            "Loki’s Helm chart only has zones in Distributed mode, and then exactly 3, so these steps have no keys. \
             They assume separate distributors and queriers."
                .into()
        };
        let clients = if self.route.restarts_clients() {
            "Other pods restart too: run at least two of each, and only send requests to those that are ready."
        } else {
            ""
        };
        join_sentences([
            &*keys,
            "Let each upgrade finish before the next. The waits assume Loki’s default intervals.",
            clients,
        ])
    }
}

/// `stage_starts` comes from a run of the route.
pub(super) fn mark_steps(
    route: &ChangeRoute,
    stage_starts: &[Duration],
    has_preparation: bool,
) -> Vec<StepMark> {
    let mut marks = Vec::new();
    if has_preparation {
        marks.push(StepMark { at: None, number: 1, label: PREPARATION.into(), wait: None });
    }
    let mut stage_index = 0;
    for (number, step) in (marks.len() + 1..).zip(&route.steps) {
        let wait = step.wait.map(|wait| match DurationStyle::Short.format(wait.duration(route.timers)) {
            time if wait == Wait::Alarm => ["until you notice".into(), time],
            time => [format!("wait {time}"), time],
        });
        for round in step.rounds(route.timers) {
            let Some(start) = stage_starts.get(stage_index) else { return marks };
            stage_index += round.stages.len();
            let pods = match &round.pods[..] {
                [pod] => short_name(pod).trim_start_matches("zone-"),
                [pod, ..] => name_set(pod),
                [] => "",
            };
            let label = match step.action {
                Action::Remove(_) => format!("Remove {pods}"),
                Action::Drain(_) => format!("Drain {pods}"),
                Action::Replace(..) => format!("Replace {pods}"),
                _ => title(step),
            };
            marks.push(StepMark { at: Some(start.as_secs()), number, label, wait: wait.clone() });
        }
    }
    marks
}

fn name_set(pod: &str) -> &str {
    short_name(pod)
        .rsplit_once('-')
        .map(|(set, _)| set)
        .filter(|set| set.starts_with("zone-"))
        .unwrap_or("old pods")
}

fn title(step: &Step) -> String {
    let size = step.after.shape.ingesters;
    let pace = |batches: &[Vec<String>]| {
        if batches[0].len() == 1 { "one pod at a time" } else { "one zone at a time" }
    };
    match &step.action {
        Action::Upgrade(Purpose::RemoveDrained) if step.before.migration.is_some() => {
            "Remove old pods".into()
        }
        Action::Upgrade(Purpose::Grow | Purpose::RemoveDrained) => format!("Scale to {size}"),
        Action::Upgrade(Purpose::SwitchWriters) => "Switch pushes".into(),
        Action::Upgrade(Purpose::SwitchReaders) => "Switch queries".into(),
        Action::Upgrade(Purpose::StartMigration) => "Start new pods".into(),
        Action::Upgrade(Purpose::HoldRestarts) => "Hold restarts".into(),
        Action::Upgrade(Purpose::Configure) => "Change settings".into(),
        Action::Upgrade(Purpose::SetStrategy) => "Set the strategy".into(),
        Action::Upgrade(Purpose::Everything) => "One upgrade".into(),
        Action::Flush => "Flush".into(),
        Action::Remove(_) if step.before.shape.ingesters == size + 1 => "Remove one pod".into(),
        Action::Remove(_) => "Remove one pod at a time".into(),
        Action::Drain(batches) if batches.len() == 1 => "Drain the old pods".into(),
        Action::Drain(batches) => format!("Drain {}", pace(batches)),
        Action::Replace(batches, _) => format!("Replace {}", pace(batches)),
        Action::Forget(_) => "Forget the entries".into(),
    }
}

fn describe_action(step: &Step) -> String {
    let farewell = |farewell, pods: &str| match farewell {
        Farewell::Nothing => String::new(),
        Farewell::PrepareShutdown => format!("Send {pods} `POST /ingester/prepare_shutdown`. "),
        Farewell::Drain => format!("Send {pods} {SHUTDOWN}, and wait until it has left the ring. "),
    };
    match &step.action {
        Action::Upgrade(purpose) => describe_upgrade(*purpose, step.before, step.after),
        Action::Flush => {
            "Send every ingester `POST /flush`, because earlier lines don’t have their copies where queries \
                          will expect them. The flush is over when `loki_ingester_flush_queue_length` is 0."
                .into()
        }
        Action::Remove(how) => {
            format!("{}Then lower the replicas by one.", farewell(*how, "the pod with the highest number"))
        }
        Action::Drain(batches) => {
            let order = match &batches.iter().map(|pods| name_batch(pods)).collect::<Vec<_>>()[..] {
                [first, second, _, _, .., last] => format!("{first}, then to {second}, and so on to {last}"),
                names => names.join(", then to "),
            };
            format!("Send {SHUTDOWN} to {order}. A drained pod has left the ring, but keeps running.")
        }
        Action::Replace(batches, how) => {
            let first = name_batch(&batches[0]);
            let (it, is) = if batches[0].len() == 1 { ("it", "it is") } else { ("them", "they are") };
            format!("Begin with {first}. {}Delete {it}, and wait until {is} ready again.", farewell(*how, it))
        }
        Action::Forget(_) => "Press Forget on `/ring` for each removed ingester.".into(),
    }
}

fn name_batch(pods: &[String]) -> String {
    match pods {
        [first, last] => format!("{} and {}", short_name(first), short_name(last)),
        [first, .., last] => format!("{} through {}", short_name(first), short_name(last)),
        _ => pods.iter().map(|pod| short_name(pod)).collect(),
    }
}

fn describe_upgrade(purpose: Purpose, before: Release, after: Release) -> String {
    let switch = |pods: &str, factor| match after.awareness().cmp(&before.awareness()) {
        std::cmp::Ordering::Equal => format!("Give only {pods} replication factor {factor}."),
        std::cmp::Ordering::Greater => format!("Turn on zone awareness for {pods}."),
        std::cmp::Ordering::Less => format!("Turn off zone awareness for {pods}."),
    };
    match purpose {
        Purpose::Grow if before.mode == Mode::SingleBinary && before.shape.ingesters == 1 => format!(
            "Run {}. They need a shared object store: the chart refuses this with `filesystem` storage.",
            describe_size(after.shape)
        ),
        Purpose::Grow => format!("Run {}. No logs are moved.", describe_size(after.shape)),
        Purpose::RemoveDrained => {
            "Stop the drained pods. They upload their index as they exit, so don’t force-delete them.".into()
        }
        Purpose::SwitchWriters => switch("distributors", after.write_factor),
        Purpose::SwitchReaders => switch("queriers and rulers", after.read_factor),
        Purpose::StartMigration if after.awareness() == Awareness::Off => format!(
            "Run {} beside the old ones, which the chart has put in `zone-default`. Pin each zone to its own cloud zone, on \
             nodes without an ingester.",
            describe_size(after.shape)
        ),
        Purpose::StartMigration => format!(
            "Run {} with the zone `zone-default` beside the old ones, on nodes without an ingester.",
            plural(after.shape.ingesters, "ingester")
        ),
        Purpose::HoldRestarts => "Make ingesters restart only when you delete them.".into(),
        Purpose::Configure if before.shape.has_volumes != after.shape.has_volumes => {
            "A StatefulSet’s volumes can’t change, so first delete each StatefulSet of ingesters with \
             `--cascade=orphan`, which leaves its pods running. Then give all pods the settings of After."
                .into()
        }
        Purpose::Configure | Purpose::Everything => {
            let kept = if after.read_factor == after.shape.replication_factor {
                String::new()
            } else {
                let pods = if after.write_factor == after.read_factor {
                    "distributors, queriers"
                } else {
                    "queriers"
                };
                format!(", but keep {pods} and rulers at factor {}", after.read_factor)
            };
            let effect = if after.is_manual { "Ingesters keep running" } else { "All of them restart" };
            format!("Give the pods the settings of After{kept}. {effect}.")
        }
        Purpose::SetStrategy if after.shape.is_zone_aware => {
            format!("Let later upgrades restart {}.", describe_strategy(after.shape.strategy))
        }
        Purpose::SetStrategy => "Let later upgrades restart the ingesters again.".into(),
    }
}

fn describe_keys(step: &Step) -> String {
    let Step { before, after, .. } = *step;
    let more = match step.action {
        Action::Remove(_) => {
            return format!("End at `{}.replicas: {}`.", after.mode.component(), after.shape.ingesters);
        }
        Action::Upgrade(Purpose::StartMigration) if !before.shape.is_zone_aware => {
            "Set `ingester.zoneAwareReplication.zoneA.nodeSelector: {topology.kubernetes.io/zone: YOUR_ZONE}`, and the \
             same with other zones for `zoneB` and `zoneC`."
        }
        Action::Upgrade(Purpose::HoldRestarts | Purpose::SetStrategy) if !before.is_manual => {
            "Check `updateStrategy` in the StatefulSets afterwards: charts before 18.5 can silently ignore this key."
        }
        _ => "",
    };
    join_sentences([&*describe_edits(before, after), more])
}

fn describe_wait(step: &Step, timers: RouteTimers, is_last: bool) -> String {
    let Some(wait) = step.wait else { return String::new() };
    let time = DurationStyle::Words.format(wait.duration(timers));
    let reason = "until queriers have the index";
    match (&step.action, step.rounds(timers).len()) {
        (Action::Drain(_), 1) => String::new(),
        (Action::Drain(_), _) => format!("Between these, wait {time} from leaving the ring, {reason}."),
        (Action::Remove(_), 2..) => format!("After each pod has exited, wait {time}, {reason}."),
        (_, 2..) => format!("Each time, wait {time} before you go on, {reason}."),
        _ if wait == Wait::QueryWindow => {
            format!("Then wait {time}, as Loki’s guide says (`query_ingesters_within`).")
        }
        _ if is_last => format!("Then stop no other ingester for {time}."),
        _ => format!("Then wait {time}, {reason}."),
    }
}
