//! Words the steps of a route, in full and for the axis of its picture. Text between backticks is code.

use std::time::Duration;

use ringside_change::release::{Awareness, Chart, Mode, Release};
use ringside_change::route::ChangeRoute;
use ringside_change::route::step::{Action, Farewell, Purpose, RouteTimers, Step, Transfer, Wait};
use ringside_change::stage::Stage;
use ringside_draw::rollout::{StepMark, short_name};
use ringside_engine::base::text::{join_sentences, plural_without_separators as plural};
use ringside_engine::base::time::DurationStyle;

use super::keys::{
    KeyContext, ValueEdit, changed_values, describe_edits, describe_further_edits, service_edits,
    serving_components, volume_gibibytes,
};
use super::model::Comparison;
use super::requests::{SHUTDOWN_PATH, first_flush_commands, request_commands};
use super::storage::{copy_commands, describe_copy, describe_storage_caveats, storage_edits};
use super::words::{describe_size, describe_strategy};

pub(super) const NO_RESTART: &str = "With the same chart version, it restarts nothing.";
/// `/flush` answers before it has begun, and a flush leaves the queue while it is retried.
const FLUSH_PROOF: &str = "The flush has worked when `loki_ingester_flush_queue_length` is 0, and \
    `loki_ingester_chunks_flush_failures_total` hasn’t risen. If it has, stop here, and repair the object store.";
/// Loki answers that request only after the last chunk is stored, and not at all after its write timeout.
const DRAIN_PROOF: &str = "The flush has worked once it answers 204, or `/services` shows `ingester => Terminated`. Until \
    then, keep the pod running. If it logs `failed to flush`, repair the object store.";
/// Loki exits with status 0 even if this upload fails.
const INDEX_PROOF: &str = "A pod uploads its index as it exits, so don’t force-delete it, and follow its log. If \
    `finished uploading table` doesn’t follow `stopping table manager`, stop here, and keep all remaining disks.";
const STOP_CLIENTS: &str = "Stop the clients, so that they don’t drop lines. A client only catches up later if it saves \
    its position in each file, and the file isn’t rotated away meanwhile. With their charts’ defaults, the OpenTelemetry \
    Collector and Fluent Bit save none, and skip every line from the pause. So first turn on \
    `presets.logsCollection.storeCheckpoints` for the Collector, or give Fluent Bit’s `tail` input a `DB` on the node.";
/// A pod is Ready, and returns new lines from its memory, even if it can't reach its storage.
const FIRST_FLUSH: &str = "Once the clients push again, send every ingester `POST /flush`. The flush has worked when \
    `loki_ingester_chunks_stored_total` is above 0, and no ingester logs `failed to flush`. Otherwise, repair the storage, \
    and keep the pods’ disks: they have the only copy of the new lines.";
const LAST_QUERY: &str = "When all waits are over, query for an old line, from before the first step, and for a new line, \
    pushed just now. An empty answer also has status 200, so look for the lines themselves. Keep all remaining volumes \
    and copies until both are returned.";

pub(super) struct StepText {
    pub(super) title: String,
    pub(super) text: String,
    pub(super) commands: Option<String>,
}

/// What a step's text is written from, so that a test can follow it with Helm and Loki.
#[derive(Debug, Clone)]
pub struct StepData {
    pub edits: Vec<ValueEdit>,
    /// Only those that copy logs, because `stages` has the requests.
    pub commands: Option<String>,
    pub stages: Vec<Stage>,
}

impl Comparison {
    /// The chart has three zones or none, and only in Distributed mode.
    pub(super) fn fits_chart(&self) -> bool {
        self.route.start.shape.mode() == self.mode()
            && !self.is_retired()
            && self.shapes.iter().all(|shape| matches!(shape.zones, 1 | 3))
    }

    fn key_context(&self) -> KeyContext {
        KeyContext { chart: self.shapes[0].assumed_chart(), gibibytes: volume_gibibytes(self) }
    }

    fn edits(&self, step: &Step) -> Vec<ValueEdit> {
        let context = self.key_context();
        let Step { before, after, .. } = *step;
        let mut edits = match step.action {
            Action::Recreate if context.chart == Chart::Retired => changed_values(before, after, context),
            _ if !self.fits_chart() => Vec::new(),
            Action::Remove => Vec::new(),
            Action::Upgrade(Purpose::SetServices) if context.chart == Chart::Community => {
                service_edits(serving_components(after.shape.mode()), after.shape.lists_unready_pods)
            }
            _ => changed_values(before, after, context),
        };
        edits.extend(storage_edits(step, context.chart));
        edits
    }

    pub(super) fn step_data(&self) -> Vec<StepData> {
        let to_data = |step: &Step| StepData {
            edits: self.edits(step),
            commands: copy_commands(step),
            stages: step.rounds(self.route.timers).into_iter().flat_map(|round| round.stages).collect(),
        };
        self.route.steps.iter().map(to_data).collect()
    }

    pub(super) fn step_texts(&self) -> Vec<StepText> {
        let steps = &self.route.steps;
        let context = self.key_context();
        let to_text = |(index, step): (usize, &Step)| {
            let further_keys = if self.fits_chart() { describe_keys(step, context) } else { String::new() };
            let text = join_sentences([
                &*describe_action(step, context.chart),
                &*describe_edits(&self.edits(step)),
                &*further_keys,
                &*describe_storage_caveats(step, context.chart),
                describe_check(step),
                &*describe_wait(step, self.route.timers, index + 1 == steps.len()),
            ]);
            let commands = copy_commands(step)
                .or_else(|| request_commands(&step.action, context.chart == Chart::Retired));
            StepText { title: title(step), text, commands }
        };

        let mut texts = self.preparations();
        texts.extend(steps.iter().enumerate().map(to_text));
        texts.extend(self.last_check());
        texts
    }

    /// The step that ends a route which moves logs. It isn't simulated.
    fn last_check(&self) -> Option<StepText> {
        let moves_logs = |step: &Step| !matches!(step.action, Action::Upgrade(_) | Action::Forget(_));
        if !self.route.steps.iter().any(moves_logs) {
            return None;
        }

        let title = "Check the logs".to_owned();
        if !self.route.has(&Action::Recreate) {
            return Some(StepText { title, text: LAST_QUERY.into(), commands: None });
        }
        let time = DurationStyle::Words.format(Wait::IndexAfterFlush.duration(self.route.timers));
        let text = format!(
            "{FIRST_FLUSH} {LAST_QUERY} After a flush that has worked, restart no ingester for {time}."
        );
        Some(StepText { title, text, commands: Some(first_flush_commands()) })
    }
}

/// `stage_starts` comes from a run of the route.
pub(super) fn mark_steps(
    route: &ChangeRoute,
    stage_starts: &[Duration],
    preparations: &[StepText],
) -> Vec<StepMark> {
    let to_mark = |(number, step): (usize, &StepText)| StepMark {
        at: None,
        number,
        label: step.title.clone(),
        wait: None,
    };
    let mut marks: Vec<_> = (1..).zip(preparations).map(to_mark).collect();
    let mut stage_index = 0;
    for (number, step) in (marks.len() + 1..).zip(&route.steps) {
        let wait = step.wait.map(|wait| match DurationStyle::Short.format(wait.duration(route.timers)) {
            time if wait == Wait::Alarm => ["until you notice".into(), time],
            _ if wait == Wait::Midnight => ["midnight".into(), "00:00".into()],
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
                Action::Remove => format!("Remove {pods}"),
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
        Action::Upgrade(Purpose::SetServices) => "Change the Services".into(),
        Action::Upgrade(Purpose::AddBucket) => "Add the bucket".into(),
        Action::Upgrade(Purpose::LeaveDisk) => "Use the copy".into(),
        Action::Halt => "Stop and flush".into(),
        Action::Recreate => "Start again".into(),
        Action::Copy(Transfer::ToBucket) => "Copy old logs".into(),
        Action::Copy(Transfer::Save) => "Copy logs out".into(),
        Action::Copy(Transfer::Restore) => "Copy logs back".into(),
        Action::Upgrade(Purpose::Everything) => "One upgrade".into(),
        Action::Flush | Action::PrepareRollout => "Flush".into(),
        Action::Remove if step.before.shape.ingesters == size + 1 => "Remove one pod".into(),
        Action::Remove => "Remove one pod at a time".into(),
        Action::Drain(batches) if batches.len() == 1 => "Drain the old pods".into(),
        Action::Drain(batches) => format!("Drain {}", pace(batches)),
        Action::Replace(batches, _) => format!("Replace {}", pace(batches)),
        Action::Forget(_) => "Forget the entries".into(),
    }
}

fn describe_action(step: &Step, chart: Chart) -> String {
    match &step.action {
        Action::Upgrade(purpose) => describe_upgrade(*purpose, step.before, step.after),
        Action::Halt if chart == Chart::Retired => format!(
            "{STOP_CLIENTS} Then send every ingester `POST /flush`. The flush has worked when \
             `loki_ingester_memory_chunks` falls to 0 and stays there. You give up any line that arrives later. Don’t \
             delete or upgrade a pod yet."
        ),
        Action::Halt => format!(
            "{STOP_CLIENTS} Then send every ingester `POST {SHUTDOWN_PATH}`. The flush has worked once it answers 204, or `/services` \
             shows `ingester => Terminated`. Don’t delete or upgrade a pod yet."
        ),
        Action::Recreate if step.after.shape.ingesters > step.before.shape.ingesters => {
            "Prepare the settings of After, with a ring that isn’t `inmemory`.".into()
        }
        Action::Recreate => "Prepare the settings of After.".into(),
        Action::Copy(transfer) => describe_copy(*transfer, step.before),
        Action::Flush if step.before.has_bucket_period => format!(
            "Once the clients have sent all lines from before midnight, send every ingester `POST /flush`. You may lose \
             those that arrive later. {FLUSH_PROOF}"
        ),
        Action::Flush => format!(
            "Send every ingester `POST /flush`, because earlier lines don’t have their copies where queries will expect \
             them. {FLUSH_PROOF}"
        ),
        Action::PrepareRollout => format!(
            "This chart has no key to hold restarts, so the next upgrade deletes each pod’s disk. First send every \
             ingester `POST /flush`. {FLUSH_PROOF} Then send each `POST /ingester/prepare_shutdown`, so that it flushes \
             the rest as it stops."
        ),
        Action::Remove => {
            format!(
                "Send `POST {SHUTDOWN_PATH}` to the pod with the highest number. {DRAIN_PROOF} Then lower the replicas by one."
            )
        }
        Action::Drain(batches) => {
            let order = match &batches.iter().map(|pods| name_batch(pods)).collect::<Vec<_>>()[..] {
                [first, second, _, _, .., last] => format!("{first}, then to {second}, and so on to {last}"),
                names => names.join(", then to "),
            };
            format!(
                "Send `POST {SHUTDOWN_PATH}` to {order}. {DRAIN_PROOF} A drained pod has left the ring, but keeps running."
            )
        }
        Action::Replace(batches, farewell) => {
            let first = name_batch(&batches[0]);
            let (it, is) = if batches[0].len() == 1 { ("it", "it is") } else { ("them", "they are") };
            let delete = match farewell {
                Farewell::Nothing => "Delete".to_owned(),
                Farewell::Drain => format!("Send `POST {SHUTDOWN_PATH}` to {it}. {DRAIN_PROOF} Then delete"),
            };
            format!(
                "Begin with {first}, and go upwards. Each time, check first that all other pods are ready. {delete} {it}, \
                 and wait until {is} ready again."
            )
        }
        Action::Forget(_) => "Press Forget on `/ring` for each removed ingester.".into(),
    }
}

/// What shows that the step has worked, if the next one depends on that.
fn describe_check(step: &Step) -> &'static str {
    match step.action {
        Action::PrepareRollout if step.before.shape.mode() == Mode::SingleBinary => {
            "The chart kills a single binary after 30\u{202f}s, and what it hasn’t flushed by then is lost. With volumes \
             under After, the steps don’t have that risk."
        }
        Action::Recreate => {
            "Check the values with `helm template`. Then delete each StatefulSet of ingesters with its pods, and upgrade. \
             Start the clients once `/ring` lists every ingester."
        }
        Action::Upgrade(Purpose::LeaveDisk) => "Check that a query returns the old logs.",
        Action::Upgrade(Purpose::SetServices) => {
            "With the same chart version, it restarts nothing. Check `publishNotReadyAddresses` in the Services: only the community’s chart from 18.10 \
             on has a key for it."
        }
        Action::Upgrade(Purpose::HoldRestarts) => {
            "Go on only if `updateStrategy` is `OnDelete` in each StatefulSet of ingesters: a chart silently ignores the \
             wrong key."
        }
        Action::Upgrade(Purpose::SetStrategy) if step.after.has_operator() && !step.before.has_operator() => {
            "Check that the operator’s pod is ready, and that `updateStrategy` is `OnDelete` in each StatefulSet of \
             ingesters. Without the operator, later upgrades restart no ingester."
        }
        Action::Remove | Action::Replace(_, Farewell::Drain) | Action::Upgrade(Purpose::RemoveDrained) => {
            INDEX_PROOF
        }
        _ => "",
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
        Purpose::Grow if before.shape.mode() == Mode::SingleBinary && before.shape.ingesters == 1 => format!(
            "Run {}. They need a shared object store, a ring that isn’t `inmemory`, and by default a node each.",
            describe_size(after.shape)
        ),
        Purpose::Grow => format!("Run {}. No logs are moved.", describe_size(after.shape)),
        Purpose::SetServices if after.shape.lists_unready_pods => "Send requests to all pods.".into(),
        Purpose::SetServices => "Send requests only to pods that are ready.".into(),
        Purpose::AddBucket => {
            "Send new logs to the bucket from tomorrow on, and keep the old periods. Loki restarts.".into()
        }
        Purpose::LeaveDisk => {
            "Read the old logs from the bucket. Loki restarts, and the originals stay on the volume.".into()
        }
        Purpose::RemoveDrained => "Stop the drained pods.".into(),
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
            let effect = if after.shape.has_volumes {
                "Pause node drains until all pods are replaced: meanwhile, Kubernetes may not recreate one that is lost. An \
                 upgrade can’t change the size later, and from 90\u{202f}% full, an ingester refuses pushes."
            } else if after.is_manual {
                "Ingesters keep running."
            } else {
                "All of them restart."
            };
            format!(
                "A StatefulSet’s volumes can’t change, so first delete each StatefulSet of ingesters with \
                 `--cascade=orphan`, which leaves its pods running. Then give all pods the settings of After. {effect}"
            )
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

fn describe_keys(step: &Step, context: KeyContext) -> String {
    let Step { before, after, .. } = *step;
    let more = match step.action {
        Action::Remove => {
            return format!(
                "End at `{}.replicas: {}`.",
                after.shape.mode().component(),
                after.shape.ingesters
            );
        }
        _ if after.shape.is_zone_aware && !before.shape.is_zone_aware => {
            "Set `ingester.zoneAwareReplication.zoneA.nodeSelector: {topology.kubernetes.io/zone: YOUR_ZONE}`, and the \
             same with other zones for `zoneB` and `zoneC`."
        }
        _ => "",
    };
    join_sentences([&*describe_further_edits(before, after, context), more])
}

fn describe_wait(step: &Step, timers: RouteTimers, is_last: bool) -> String {
    let Some(wait) = step.wait else { return String::new() };
    let time = DurationStyle::Words.format(wait.duration(timers));
    let reason = "until queriers have the index";
    match (&step.action, step.rounds(timers).len()) {
        (Action::PrepareRollout, _) => format!("Then wait {time}, {reason}, and flush once more."),
        _ if wait == Wait::Midnight => "Then wait until that midnight.".into(),
        _ if step.action == Action::Halt || step.before.has_bucket_period => {
            format!("Then wait {time}, until the index is stored beside the chunks.")
        }
        (Action::Copy(_), _) => format!("Wait {time} before you try, or Loki may cache an empty result."),
        (Action::Drain(_), 1) => String::new(),
        (Action::Drain(_), _) => format!("Between these, wait {time} from leaving the ring, {reason}."),
        (Action::Remove, 2..) => format!("After each pod has exited, wait {time}, {reason}."),
        (_, 2..) => format!("Each time, wait {time} before you go on, {reason}."),
        _ if wait == Wait::QueryWindow => {
            format!("Then wait {time}, as Loki’s guide says (`query_ingesters_within`).")
        }
        _ if is_last => format!("Then stop no other ingester for {time}."),
        _ => format!("Then wait {time}, {reason}."),
    }
}
