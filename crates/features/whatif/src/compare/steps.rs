//! Words the steps of a route, in full and for the axis of its picture. Text between backticks is code.

use std::time::Duration;

use ringside_change::release::{Awareness, Chart, Mode, Release};
use ringside_change::route::ChangeRoute;
use ringside_change::route::step::{Action, Farewell, Purpose, RouteStep, RouteTimers, Transfer, Wait};
use ringside_cluster::facts::InstallMethod;
use ringside_draw::rollout::{StepMark, short_name};
use ringside_engine::base::text::{join_sentences, plural_without_separators as plural};
use ringside_engine::base::time::DurationStyle;
use ringside_survival::steps::edits::{ValueEdit, add_edits};
use ringside_survival::steps::keys::{describe_batch, moves_onto_claim, paste_flags};
use ringside_survival::steps::kubectl;
use ringside_survival::steps::manifests::volume_pastes;
use ringside_survival::steps::offer::{Evidence, StepEdits, UNKNOWN_DAY};
use ringside_survival::steps::requests::{
    DRAINED, INDEX_PROOF, INDEX_UPLOAD, KEEP_RUNNING, Requests, check_old_and_new_lines,
    describe_probe_change, missing_counter, warn_of_probe,
};
use ringside_survival::steps::step_text::{Caveat, Check, Paste, Pause, StepText, fill_in_names};
use ringside_survival::steps::storage::{
    StorageContext, describe_copy, describe_new_period, storage_caveats, wait_for_day,
};

use super::model::Comparison;
use super::words::{describe_size, describe_strategy};

pub(super) const NO_RESTART: &str = "With the same chart version, this restarts nothing.";
const EACH_INGESTER: &str = "Run for each ingester’s pod";
/// The release may have values that the files don't show, and `helm template` accepts two mounts at one path.
const LEFTOVER_MOUNTS: &str = "If the edited values still have an emptyDir at or below `/var/loki` in the ingesters’ \
    `extraVolumeMounts`, remove it before you delete anything.";
/// Without `horizontal_scaling_mode`, the compactors' ring has one leader (loki pkg/compactor/compactor.go).
const ONE_COMPACTOR: &str = "Loki’s guide asks for one main compactor. The chart gives all pods the same settings, so leave \
    `compactor.horizontal_scaling_mode` unset, and the compactors’ ring elects one. With `main`, all would compact, and \
    with `worker` none. If you delete lines through the API, send those requests to the pod that logs `chosen to run the \
    compactor`.";

impl Comparison {
    pub(super) fn step_texts(&self) -> Vec<StepText> {
        let steps = self.route.steps.iter().zip(&self.offer.edits);
        let mut texts = self.preparations();
        let mut all_edits = self.preparation_edits().concat();
        for (step, edits) in steps {
            let mut text = self.describe_step(step, edits);
            add_edits(&mut all_edits, &edits.edits);
            // Until this flush, Loki has only listed the bucket.
            if step.action == Action::Flush && step.before.has_bucket_period {
                text.pauses.push(self.offer_to_let_expire());
                text.pauses.extend(self.early_exit(&all_edits));
            }
            texts.push(text);
        }
        texts.extend(self.last_check());
        texts.extend(self.last_step(&all_edits));

        fill_in_names(&mut texts, &self.offer.names);
        texts
    }

    fn describe_step(&self, step: &RouteStep, StepEdits { edits, folder }: &StepEdits) -> StepText {
        let chart = self.shapes[0].assumed_chart();
        let day = &*self.offer.day;
        let requests = self.requests();
        let context = StorageContext { chart, folder, day };
        let usual_container = if step.before.shape.mode() == Mode::Distributed { "ingester" } else { "loki" };
        let container = self.offer.container.as_deref().unwrap_or(usual_container);
        let further_keys = if self.fits_chart() { describe_keys(step) } else { String::new() };
        let probe = match step.action {
            Action::Remove | Action::Drain(_) | Action::Replace(_, Farewell::Drain) => {
                warn_of_probe(self.shapes[0])
            }
            _ if step.before.shape.has_volumes() != step.after.shape.has_volumes() => {
                describe_probe_change(self.shapes)
            }
            _ => "",
        };
        let gains_claim = self.fits_chart() && moves_onto_claim(step.before.shape, step.after.shape);
        let mounts = if gains_claim { LEFTOVER_MOUNTS } else { "" };
        let reason = join_sentences([&*describe_action(step, day), &*further_keys, mounts, probe]);
        let mut text = StepText {
            caveats: storage_caveats(step, &context, self.offer.evidence == Evidence::Checked),
            cost: describe_cost(step),
            pastes: request_pastes(step, chart, &requests),
            check: Some(check_step(step, chart, &requests)),
            ..StepText::new(title(step), reason)
        };

        if step.action != Action::Remove {
            text.pastes.extend(self.edit_values(edits));
            if self.fits_chart() {
                text.pastes.extend(paste_flags(step.before, step.after));
            }
        } else if self.fits_chart() {
            // The step's own edit is where the reader ends, after one upgrade for each pod.
            let shape = step.before.shape;
            let first = ValueEdit::set(format!("{}.replicas", shape.mode().component()), shape.ingesters - 1);
            for paste in self.edit_values(&[first]) {
                let place = format!(
                    "Once it has flushed, go on with one pod less. {}. For the first pod",
                    paste.place
                );
                text.pastes.push(Paste { place, ..paste });
            }
        }
        match step.action {
            Action::Copy(transfer) => describe_copy(step, transfer, container, folder, &mut text),
            Action::Recreate if !self.offer.new_mounts.is_empty() => {
                text.pastes.extend(volume_pastes(
                    container,
                    &self.offer.new_mounts,
                    step.before.shape.recovery,
                ));
            }
            Action::Halt => {
                text.pastes.insert(0, kubectl::stop_clients());
                text.caveats.extend(kubectl::client_caveats());
            }
            Action::Flush | Action::PrepareRollout => text.caveats.push(missing_counter()),
            Action::Upgrade(Purpose::AddBucket) if day == UNKNOWN_DAY => {
                let answer = "A date whose 00:00 UTC is still ahead when the upgrade ends.";
                text.caveats.push(Caveat::new("What is TOMORROW?", answer));
            }
            _ => {}
        }
        if step.after.shape.mode() == Mode::SingleBinary
            && step.before.shape.ingesters == 1
            && step.after.shape.ingesters > 1
        {
            text.caveats.push(Caveat::new("Which pod compacts?", ONE_COMPACTOR));
        }
        self.add_commands(step, container, &mut text);
        self.add_waits(step, &mut text);
        text
    }

    /// Those that follow the step's requests and edits.
    fn add_commands(&self, step: &RouteStep, container: &str, text: &mut StepText) {
        let kind = kubectl::workload_kind(step.before.shape.recovery);
        let workloads = kubectl::name_workloads(step.before);
        let mut delete = |place: &str, names: &[String], cascade| {
            if self.offer.names.workload.is_none() {
                text.caveats.push(kubectl::explain_workload(kind));
            }
            Paste::shell(place, self.if_valid(kubectl::delete_workloads(kind, names, cascade)))
        };
        let delete_pod = |place| Paste::shell(place, "kubectl delete pod -n NAMESPACE POD");

        let commands = match step.action {
            Action::Recreate => vec![
                delete("Delete the ingesters", &workloads, "foreground"),
                self.deploy(),
                kubectl::start_clients(),
            ],
            Action::Upgrade(Purpose::Configure) if needs_orphans(step.before, step.after) => {
                vec![
                    delete("Delete the StatefulSets, but not their pods", &workloads, "orphan"),
                    self.deploy(),
                ]
            }
            Action::Upgrade(Purpose::RemoveDrained) | Action::Remove => {
                let mut commands = vec![kubectl::follow_log(container), self.deploy()];
                let staying = kubectl::name_workloads(step.after);
                let leaving: Vec<_> = workloads.into_iter().filter(|name| !staying.contains(name)).collect();
                if !leaving.is_empty() && !self.deploy_prunes() {
                    commands.push(delete("Delete the drained ingesters", &leaving, "foreground"));
                }
                commands
            }
            Action::Upgrade(_) => vec![self.deploy()],
            Action::Replace(_, Farewell::Drain) => {
                vec![kubectl::follow_log(container), delete_pod("Once its drain has worked")]
            }
            Action::Replace(_, Farewell::Nothing) => vec![delete_pod("Run for a pod when it is its turn")],
            Action::Flush
            | Action::PrepareRollout
            | Action::Drain(_)
            | Action::Forget(_)
            | Action::Halt
            | Action::Copy(_) => Vec::new(),
        };
        text.pastes.extend(commands);
    }

    fn add_waits(&self, step: &RouteStep, text: &mut StepText) {
        let Some(wait) = step.wait else { return };
        let timers = self.route.timers;
        let time = DurationStyle::Words.format(wait.duration(timers));
        let remaining = step.after.shape.ingesters;
        if step.action == Action::Remove && step.before.shape.ingesters > remaining + 1 {
            let reason = format!(
                "Queriers need its index first. Then repeat this step, until you are down to {remaining}."
            );
            text.pauses.push(Pause::new(format!("Wait {time} after each pod has exited"), reason));
            return;
        }
        if let Some(sentence) = describe_repeated_wait(step, timers, &time) {
            text.reason = join_sentences([&*text.reason, &*sentence]);
            return;
        }

        let reason = match step.action {
            Action::Upgrade(Purpose::AddBucket) => {
                text.pauses.push(wait_for_day(&self.offer.day));
                return;
            }
            _ if step.action == Action::Halt || step.before.has_bucket_period => {
                "Loki stores the index beside the chunks. Don’t restart it meanwhile."
            }
            Action::PrepareRollout => "Queriers need the index first. Then flush once more.",
            Action::Copy(_) => "If you query sooner, Loki may cache an empty result.",
            _ if wait == Wait::QueryWindow => "Loki’s guide asks for that (`query_ingesters_within`).",
            _ => "Queriers need the index first. Stop no other ingester meanwhile.",
        };
        text.pauses.push(Pause::new(format!("Wait {time}"), reason));
    }

    fn offer_to_let_expire(&self) -> Pause {
        let expiry = "With retention on, the old logs simply expire on their volume. Until then, a lost disk takes them.";
        if self.shapes[0].ingesters == self.shapes[1].ingesters {
            Pause::new("You can stop here", format!("{expiry} Go on if you want them in the bucket."))
        } else {
            Pause::new(
                "You can skip the copy",
                format!("{expiry} Once they are gone, go on with “Use the copy”."),
            )
        }
    }

    /// The step that ends a route which moves logs. It isn't simulated.
    fn last_check(&self) -> Option<StepText> {
        let moves_logs = |step: &RouteStep| !matches!(step.action, Action::Upgrade(_) | Action::Forget(_));
        if !self.route.steps.iter().any(moves_logs) {
            return None;
        }

        let reason =
            "An empty answer also has status 200, so look for the lines themselves, when all waits are over.";
        let mut text =
            StepText { check: Some(check_old_and_new_lines()), ..StepText::new("Check the logs", reason) };
        // A pod is Ready, and returns new lines from its memory, even if it can't reach its storage.
        if self.route.has(&Action::Recreate) {
            let time = DurationStyle::Words.format(Wait::IndexAfterFlush.duration(self.route.timers));
            text.reason = format!(
                "Once the clients push again, send every ingester `POST /flush`. The counter of stored chunks has to rise \
                 above 0, and no ingester may log `failed to flush`. Otherwise, repair the storage, and keep the pods’ \
                 disks. After a flush, restart no ingester for {time}. {reason}"
            );
            let requests = self.requests();
            let commands = format!(
                "{}\n{}",
                requests.post("/flush"),
                requests.read_metrics("ingester_chunks_stored_total")
            );
            text.pastes.push(Paste::shell(EACH_INGESTER, commands));
        }
        Some(text)
    }
}

/// An upgrade can't change the volumes of a StatefulSet. The pods of a Deployment would stay behind as orphans.
fn needs_orphans(before: Release, after: Release) -> bool {
    before.shape.has_volumes() != after.shape.has_volumes() && !before.shape.recovery.is_deployment()
}

pub(super) fn describe_cost(step: &RouteStep) -> &'static str {
    let restarts = matches!(step.action, Action::Upgrade(Purpose::AddBucket | Purpose::LeaveDisk))
        || step.action == Action::Upgrade(Purpose::Configure) && !step.after.is_manual
        || matches!(step.action, Action::Replace(..));
    match step.action {
        Action::Halt => "Pushes stop until the pods are back",
        _ if restarts && step.before.shape.spare() == Some(0) => "Restart: requests can fail meanwhile",
        _ => "",
    }
}

/// An old Loki lacks the endpoint. And `/ready` fails after a shutdown, so a probe of it would restart the container.
fn can_shut_down(step: &RouteStep, chart: Chart) -> bool {
    chart != Chart::Retired && step.before.shape.liveness_limit_secs == 0
}

fn request_pastes(step: &RouteStep, chart: Chart, requests: &Requests) -> Vec<Paste> {
    match step.action {
        Action::Halt if !can_shut_down(step, chart) => {
            vec![Paste::shell(EACH_INGESTER, requests.post("/flush"))]
        }
        Action::Halt => vec![requests.drain(EACH_INGESTER)],
        Action::Remove => vec![requests.drain("Run only for the pod with the highest number")],
        Action::Drain(_) | Action::Replace(_, Farewell::Drain) => {
            vec![requests.drain("Run for a pod when it is its turn")]
        }
        Action::Flush if step.before.has_bucket_period => {
            vec![requests.flush("Run for each ingester’s pod, once new lines have arrived")]
        }
        Action::Flush => vec![requests.flush(EACH_INGESTER)],
        Action::PrepareRollout => vec![
            requests.flush(EACH_INGESTER),
            Paste::shell("Once that has worked", requests.post("/ingester/prepare_shutdown")),
        ],
        _ => Vec::new(),
    }
}

pub(super) fn check_services(lists_unready_pods: bool) -> Check {
    let sign = if lists_unready_pods { "lists" } else { "doesn’t list" };
    let command = "kubectl get service -n NAMESPACE -o \\\n  jsonpath='{.items[?(@.spec.publishNotReadyAddresses)].metadata.name}'";
    let remedy = "your chart ignores the key: only the community’s has it, from 18.10 on";
    Check::new(format!("this {sign} the Service that your clients use"), remedy).with(command)
}

fn check_step(step: &RouteStep, chart: Chart, requests: &Requests) -> Check {
    const STRATEGIES: &str = "kubectl get statefulset -n NAMESPACE -o \\\n  custom-columns=NAME:.metadata.name,TYPE:.spec.updateStrategy.type";

    // In older versions of Loki, a pod that only runs an ingester doesn't serve it.
    let ring =
        if step.after.shape.mode() == Mode::Distributed { "a distributor’s `/ring`" } else { "`/ring`" };
    match step.action {
        Action::Halt if !can_shut_down(step, chart) => {
            Check::new("the number of chunks in memory falls to 0, and stays there", KEEP_RUNNING)
                .with(requests.read_metrics("ingester_memory_chunks"))
        }
        Action::Halt | Action::Drain(_) => requests.check_drain(),
        Action::Upgrade(Purpose::SwitchWriters) => requests.check_ring_settings("each pod that takes pushes"),
        Action::Upgrade(Purpose::SwitchReaders) => requests.check_ring_settings("each pod that runs queries"),
        Action::Remove | Action::Replace(_, Farewell::Drain) => Check::new(
            format!("{DRAINED}, before the pod goes. Afterwards, {INDEX_PROOF}"),
            format!("stop here, and keep all remaining disks. Before a flush has worked, {KEEP_RUNNING}"),
        )
        .with(requests.get("/services")),
        Action::Upgrade(Purpose::RemoveDrained) => {
            Check::new(INDEX_PROOF, "stop here, and keep all remaining disks")
        }
        Action::Flush | Action::PrepareRollout => requests.check_flush(),
        Action::Upgrade(Purpose::AddBucket) => requests.check_bucket(),
        Action::Upgrade(Purpose::LeaveDisk) => Check::new(
            "a new query for a day before the new period returns your logs",
            "undo this step. The originals are still on the volume",
        ),
        Action::Upgrade(Purpose::SetServices) => check_services(step.after.shape.lists_unready_pods),
        Action::Upgrade(Purpose::KeepSpares) => {
            Check::new("this shows the budget and the pods that you set", "your chart ignores the key")
                .with("kubectl get poddisruptionbudget,deployment -n NAMESPACE")
        }
        Action::Upgrade(Purpose::HoldRestarts) => Check::new(
            "each StatefulSet of ingesters has `OnDelete`",
            "don’t go on: a chart silently ignores the wrong key",
        )
        .with(STRATEGIES),
        Action::Upgrade(Purpose::SetStrategy) if step.after.has_operator() && !step.before.has_operator() => {
            Check::new(
                "the operator’s pod is ready, and each StatefulSet of ingesters has `OnDelete`",
                "repair the operator: without it, later upgrades restart no ingester",
            )
            .with(STRATEGIES)
        }
        Action::Recreate if step.after.shape.has_volumes() => Check::new(
            format!(
                "all pods are Ready, each ingester has a claim that is Bound, and {ring} lists each as ACTIVE"
            ),
            "stop here, and keep your copy. Without a claim, the new settings had no effect",
        )
        .with(format!("kubectl get pods,pvc -n NAMESPACE\n{}", requests.list_ring_states())),
        _ => Check::new(
            format!("all pods are Ready, and {ring} lists each ingester as ACTIVE"),
            "stop here, keep all volumes, and read the log of the pod that isn’t",
        )
        .with(format!("kubectl get pods -n NAMESPACE\n{}", requests.list_ring_states())),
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

fn title(step: &RouteStep) -> String {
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
        Action::Upgrade(Purpose::KeepSpares) => "Keep a spare".into(),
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

fn describe_action(step: &RouteStep, day: &str) -> String {
    let RouteStep { before, after, .. } = *step;
    match &step.action {
        Action::Upgrade(Purpose::AddBucket) => describe_new_period(day),
        Action::Upgrade(purpose) => describe_upgrade(*purpose, before, after),
        Action::Halt => {
            "Stop the clients, and expect a gap in their logs unless they save their positions on the node. Then make every \
             ingester store what it has. You give up any line that arrives later. Don’t delete or upgrade a pod yet."
                .into()
        }
        Action::Recreate if after.shape.platform == InstallMethod::Manifests => {
            "Give the manifests the new settings. For a volume, mount a PersistentVolumeClaim at Loki’s `path_prefix`, \
             with the chunks’ folder below it. Delete the workload with its pods, apply the manifests, and start the \
             clients once all pods are Ready."
                .into()
        }
        Action::Recreate => {
            let ring = if after.shape.ingesters > before.shape.ingesters { " The ring can’t be `inmemory`." } else { "" };
            format!(
                "Edit the values first.{ring} Then delete each workload of ingesters with its pods, and deploy. Start the \
                 clients once all pods are Ready."
            )
        }
        Action::Copy(_) => String::new(),
        Action::Flush if before.has_bucket_period => {
            "This proves that Loki can write to the bucket, and puts the last old lines on the disk. You may lose old lines that arrive later.".into()
        }
        Action::Flush => "Earlier lines don’t have their copies where queries will expect them, so store them first.".into(),
        Action::PrepareRollout => {
            let risk = if before.shape.mode() == Mode::SingleBinary {
                "The chart kills a single binary after 30\u{202f}s, and what it hasn’t flushed by then is lost. If you also \
                 add volumes, the steps don’t have that risk."
            } else {
                ""
            };
            join_sentences([
                "This chart has no key to hold restarts, so the next upgrade deletes each pod’s disk. Flush first, and tell \
                 each ingester to flush the rest as it stops.",
                risk,
            ])
        }
        Action::Remove => format!(
            "Begin with {}. Make it flush and leave the ring, and only then lower the replicas by one. {INDEX_UPLOAD}",
            before.cluster(1).ingester_names().last().map_or("", |pod| short_name(pod))
        ),
        Action::Drain(batches) => {
            let order = match &batches.iter().map(|pods| name_batch(pods)).collect::<Vec<_>>()[..] {
                [first, second, _, _, .., last] => format!("{first}, then {second}, and so on to {last}"),
                names => names.join(", then "),
            };
            format!("Drain {order}. A drained pod has flushed and left the ring, but keeps running.")
        }
        Action::Replace(batches, farewell) => {
            let first = name_batch(&batches[0]);
            let (it, is) = if batches[0].len() == 1 { ("it", "it is") } else { ("them", "they are") };
            let (delete, upload) = match farewell {
                Farewell::Nothing => ("Delete".to_owned(), ""),
                Farewell::Drain => (format!("Drain {it}, and once that has worked, delete"), INDEX_UPLOAD),
            };
            let replace = format!(
                "Begin with {first}, and go upwards. Each time, check first that all other pods are ready. {delete} {it}, \
                 and wait until {is} ready again."
            );
            join_sentences([&*replace, upload])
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
        Purpose::Grow if before.shape.mode() == Mode::SingleBinary && before.shape.ingesters == 1 => format!(
            "Run {}. They need a shared object store, a ring that isn’t `inmemory`, and by default a node each.",
            describe_size(after.shape)
        ),
        Purpose::Grow => format!("Run {}. No logs are moved.", describe_size(after.shape)),
        Purpose::SetServices if after.shape.lists_unready_pods => {
            format!("Send requests to all pods. {NO_RESTART}")
        }
        Purpose::SetServices => format!("Send requests only to pods that are Ready. {NO_RESTART}"),
        Purpose::KeepSpares => {
            let gateway = "All requests pass the gateway, so it needs a second pod.";
            let budget = "Without a disruption budget, drains can evict several ingesters at once.";
            let gateway_budget = "Without a disruption budget, a drain can evict both gateways at once.";
            let lone_pod = "Requests fail while the only pod of a kind is replaced.";
            join_sentences([
                match (before.shape, after.shape) {
                    (old, new) if old.gateway_pods != new.gateway_pods => gateway,
                    (old, new) if old.has_gateway_budget() != new.has_gateway_budget() => gateway_budget,
                    _ => "",
                },
                if before.shape.recreates_gateways() && !after.shape.recreates_gateways() {
                    "Requests fail if an upgrade stops all gateways at once."
                } else {
                    ""
                },
                if after.shape.lone_pods().count() < before.shape.lone_pods().count() {
                    lone_pod
                } else {
                    ""
                },
                if before.shape.budget() == after.shape.budget() { "" } else { budget },
                "No ingester restarts.",
            ])
        }
        Purpose::AddBucket | Purpose::LeaveDisk => {
            "Read the old logs from the bucket. The originals stay on the volume.".into()
        }
        Purpose::RemoveDrained => format!("Stop the drained pods. {INDEX_UPLOAD}"),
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
        Purpose::Configure if needs_orphans(before, after) => {
            let effect = if after.shape.has_volumes() {
                "Pause node drains until all pods are replaced: meanwhile, Kubernetes may not recreate one that is lost. An \
                 upgrade can’t change the size later, and from 90\u{202f}% full, an ingester refuses pushes."
            } else if after.is_manual {
                "Ingesters keep running."
            } else {
                "All of them restart."
            };
            format!(
                "A StatefulSet’s volumes can’t change, so first delete each StatefulSet of ingesters with \
                 `--cascade=orphan`, which leaves its pods running. Then give all pods the new settings. {effect}"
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
            format!("Give the pods the new settings{kept}. {effect}.")
        }
        Purpose::SetStrategy if after.shape.is_zone_aware => {
            format!("Let later upgrades restart {}.", describe_strategy(after.shape.strategy))
        }
        Purpose::SetStrategy => "Let later upgrades restart the ingesters again.".into(),
    }
}

fn describe_keys(step: &RouteStep) -> String {
    let RouteStep { before, after, .. } = *step;
    let more = if after.shape.is_zone_aware && !before.shape.is_zone_aware {
        "Set `ingester.zoneAwareReplication.zoneA.nodeSelector: {topology.kubernetes.io/zone: YOUR_ZONE}`, and the \
         same with other zones for `zoneB` and `zoneC`."
    } else {
        ""
    };
    join_sentences([&*describe_batch(before, after).unwrap_or_default(), more])
}

/// `None` if the wait only follows the whole step.
fn describe_repeated_wait(step: &RouteStep, timers: RouteTimers, time: &str) -> Option<String> {
    let reason = "until queriers have the index";
    Some(match (&step.action, step.rounds(timers).len()) {
        (Action::Drain(_), 1) => String::new(),
        (Action::Drain(_), _) => format!("Between these, wait {time} from leaving the ring, {reason}."),
        (_, 2..) => format!("Each time, wait {time} before you go on, {reason}."),
        _ => return None,
    })
}
