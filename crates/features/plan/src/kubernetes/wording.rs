//! Words the hazards of a transition.

use ringside_config::AUTO_DELETE_KEY;
use ringside_config::SitePage;
use ringside_config::manifests::installation::RingProblem;
use ringside_config::manifests::object::ObjectId;
use ringside_engine::base::text::format_short_list;
use ringside_engine::sim::Target;

use super::hazard::{Flaw, Hazard, Question, Refusal, Requests, UnknownRing};
use super::transition::Transition;
use crate::concern::{Concern, OPERATOR_CRDS_KEY, RISKY_SETTING_KEY, RestartCost, open_question, regression};
use crate::step::{APPLY_CRDS, MERGE_OPERATOR, Step, describe_removal};

impl Transition {
    pub(crate) fn describe_hazards(&self) -> impl Iterator<Item = Concern> {
        self.hazards.iter().map(describe)
    }

    /// Sentences about what the verdict leaves out.
    pub(crate) fn notes(&self) -> impl Iterator<Item = String> {
        let held_back = self.held_back.iter().map(|id| {
            format!("What happens when the partition of {id} is lowered: it keeps the update from all pods.")
        });
        let rerouted =
            self.rerouted.iter().map(|id| format!("Where {id} sends requests with its new configuration."));
        let absent = self.briefly_absent.iter().map(|id| {
            format!("Whether queries only wait or fail while {id} restarts: no other pod stands in.")
        });
        held_back.chain(absent).chain(rerouted)
    }
}

fn list(ids: &[ObjectId]) -> String {
    format_short_list(&ids.iter().map(ToString::to_string).collect::<Vec<_>>(), 3)
}

const fn name_requests(requests: Requests) -> &'static str {
    match requests {
        Requests::Pushes => "pushes",
        Requests::Queries => "queries",
    }
}

const DELETE_PODS_STEP: &str = "Delete the pods one at a time, each when the one before is Ready. Kubernetes never \
                                updates an adopted pod that lacks a claim.";

fn describe(hazard: &Hazard) -> Concern {
    match hazard {
        Hazard::Refused(refusals) => describe_refusals(refusals).without_simulation(),
        Hazard::Invalid(place, flaw) => regression("invalid", format!("Kubernetes refuses {place}"), describe_flaw(*flaw)).fatal(),
        Hazard::Renumbered(id) => regression(
            "renumbered",
            format!("spec.ordinals.start replaces pods of {id}"),
            "The old ones stop without waiting, and the new ones get empty volumes.",
        )
        .without_simulation(),
        Hazard::PodsLackClaim(id) => regression(
            "pods-lack-claim",
            format!("the rollout of {id} gets stuck"),
            "A job recreates it with another volume claim, and it adopts the running pods.",
        )
        .with_steps(&["Merge.", DELETE_PODS_STEP]),
        Hazard::TargetRemoved(id) => regression(
            "target-removed",
            format!("{id} won’t start"),
            "Loki 4 doesn’t have the targets read, write and backend. Migrate to Monolithic or Distributed mode first.",
        )
        .explained_on(Some(SitePage::LeavingSimpleScalable))
        .without_simulation(),
        Hazard::RoleGone(role) => {
            let (requests, pods) = match role {
                Target::Ingester => ("pushes and queries", "ingester"),
                Target::Distributor => ("pushes", "distributor"),
                _ => ("queries", "querier or no query frontend"),
            };
            regression("no-pods", format!("afterwards, all {requests} fail"), format!("The new manifests run no {pods}."))
                .without_simulation()
        }
        Hazard::RouteBroken(id) => regression(
            "no-pods",
            format!("the gateway still sends requests to {id}, which loses all its pods"),
            "Keep 1 pod until the gateway sends them elsewhere.",
        ),
        Hazard::AddressWithoutPods(requests, id) => regression(
            "no-pods",
            format!("afterwards, {} depend on {id}, which has no pods", name_requests(*requests)),
            "Give the component behind that Service some replicas, or keep the current address.",
        ),
        Hazard::VariablesUnexpanded(id) => regression(
            "ENV-UNEXPANDED",
            format!("{id} doesn’t replace the variables in the settings of the object store"),
            "Loki only replaces variables if it has the flag -config.expand-env=true, which the current ingesters have. \
             Keep that flag in extraArgs.",
        ),
        Hazard::ReplicasDropped { sets, pod_count } => regression(
            "replicas-dropped",
            format!("the ingesters go from {pod_count} to {} at once", sets.len()),
            format!(
                "spec.replicas of {} goes away, so Kubernetes sets it to 1 until an autoscaler acts. Requests can fail meanwhile.",
                list(sets)
            ),
        )
        .with_steps(&["Keep spec.replicas out of the update, as in “Migrating Deployments and StatefulSets to horizontal autoscaling” in the Kubernetes documentation, or merge in a quiet moment."])
        .without_simulation(),
        Hazard::DownTogether { id, count, needs_feature_gate, is_new } => {
            let summary = match count {
                1 => format!("the only pod of {id} stops before its successor runs"),
                count => format!("{count} pods of {id} restart at the same time"),
            };
            let condition = if *needs_feature_gate { " where the feature gate MaxUnavailableStatefulSet is on" } else { "" };
            let concern = regression("down-together", summary, format!("Its update strategy allows that{condition}, and requests fail meanwhile."));
            // The key stays the same, because jobs accept it by that name.
            concern.usual_if(!is_new, "down-together", RestartCost::Outage)
        }
        Hazard::ZonesUncoordinated => regression(
            "down-together",
            "afterwards, the zones restart at the same time",
            "The rollout operator only restarts them in turn if all have OnDelete and the same rollout-group.",
        ),
        Hazard::ChunksInPod { id, is_new } => {
            let concern = regression(
                "lost-chunks",
                format!("the restart of {id} loses all stored logs"),
                "Loki stores its chunks in the filesystem, in a folder that isn’t on a persistent volume.",
            );
            concern.usual_if(!is_new, "restart-loses-chunks", RestartCost::LostLogs)
        }
        Hazard::ClaimDeleted { id, has_chunks } => describe_deleted_claim(id, *has_chunks),
        Hazard::PartitionsOrphaned { first, last } => {
            let partitions = if first == last { format!("partition {first} stays") } else { format!("partitions {first} to {last} stay") };
            regression(
                "orphaned-partitions",
                format!("{partitions} Active without an owner, so recent queries fail"),
                "With Kafka, an ingester owns the partition with its number, and a partition doesn’t become Inactive by itself.",
            )
            .with_steps(&[
                "POST /ingester/prepare_partition_downscale to each ingester that goes away.",
                "Wait until queriers don’t ask those partitions (query_ingesters_within, 3 hours by default).",
                "Merge.",
            ])
            .without_simulation()
        }
        Hazard::UnknownRing(question) => describe_unknown_ring(question).without_simulation(),
        Hazard::Open(question) => describe_question(question),
    }
}

fn describe_deleted_claim(id: &ObjectId, has_chunks: bool) -> Concern {
    let cause = "Grafana’s chart, and the community’s before 18.3, have Kubernetes delete a single binary’s claim by \
                 default when its pod is removed.";
    let concern = if has_chunks {
        let explanation = format!(
            "{cause} With filesystem storage, that claim has all logs, and a flush doesn’t save them."
        );
        regression(
            "claim-deleted",
            format!("this can delete all logs with the volume claim of {id}"),
            explanation,
        )
    } else {
        let explanation = format!("{cause} Logs that the pod fails to flush are deleted with it.");
        open_question("claim-deleted", format!("this can delete a volume claim of {id}"), explanation)
    };
    concern.with_steps(&[format!(
        "Set {AUTO_DELETE_KEY}: false, and merge only that first. It restarts nothing."
    )])
}

fn describe_flaw(flaw: Flaw) -> String {
    match flaw {
        Flaw::RequestAboveLimit(resource) => format!("The request for {resource} is above its limit."),
        Flaw::BadUnit(resource) => format!("The amount of {resource} needs a unit such as Mi, Gi or m."),
        Flaw::StrayResourceKey => "Only requests, limits and claims belong under resources.".into(),
        Flaw::MountWithoutVolume => "A volume mount names no volume.".into(),
        Flaw::RepeatedVolume => "Two volumes have the same name, or two mounts the same path.".into(),
        Flaw::NoTopologyKey => "An affinity term or a spread constraint has no topologyKey.".into(),
        Flaw::BadLabel => {
            "A label’s name or value may only have 63 letters, digits and inner - _ or dots.".into()
        }
        Flaw::MinAboveMax => "The minimum of replicas is above the maximum.".into(),
        Flaw::TwoBudgets => "A budget may have minAvailable or maxUnavailable, but not both.".into(),
        Flaw::DefaultRollingUpdate => {
            "With server-side apply, as in Helm 4, the default rollingUpdate stays beside \
            Recreate. Change the strategy with kubectl patch -n NAMESPACE first."
                .into()
        }
    }
}

/// Words a question that leaves the ring itself unknown.
fn describe_unknown_ring(question: &UnknownRing) -> Concern {
    match question {
        UnknownRing::Settings(RingProblem::UnreadableConfig(id)) => open_question(
            "unread-config",
            format!("the configuration of {id} isn’t in the manifests, or can’t be read"),
            "Add the ConfigMap or Secret that holds the file of -config.file to both sides.",
        ),
        UnknownRing::Settings(RingProblem::SeveralRings(first, second)) => open_question(
            "several-rings",
            format!("{first} and {second} don’t share one ring’s settings"),
            "They differ in their namespace, or in the ring’s store, label, members, replication factor or timeout. \
             Compare one installation at a time.",
        ),
        UnknownRing::Repeated(id) => {
            open_question("repeated", format!("{id} occurs twice"), "Compare one environment at a time.")
                .fatal()
        }
        UnknownRing::NoIngesters => open_question(
            "no-ingesters",
            "the old manifests run no ingester",
            "Give the manifests of the whole installation.",
        ),
        UnknownRing::Kafka => open_question(
            "kafka",
            "these ingesters work with Kafka",
            "Requests then depend on the owners of partitions, which the plan doesn’t simulate. Queries of recent logs \
             fail while a partition has no healthy owner.",
        ),
        UnknownRing::UnknownPodCount(id) => open_question(
            "unknown-replicas",
            format!("the manifests don’t say how many pods {id} has"),
            "Give manifests in which spec.replicas is a number.",
        ),
        UnknownRing::UnknownZones => open_question(
            "unknown-zones",
            "the manifests don’t show how copies are spread over zones",
            "A variable decides the ingesters’ zone, or only some distributors and queriers are zone-aware.",
        ),
        UnknownRing::Variable(key) => open_question(
            "template",
            format!("a variable decides {key}"),
            "Give the manifests with that variable replaced.",
        ),
    }
}

fn describe_question(question: &Question) -> Concern {
    match question {
        Question::CeilingLowered { min, max, new_max } => open_question(
            "autoscaler-limit",
            format!("{min} to {max} ingesters may be running, and up to {} go at once", max - new_max),
            format!("The manifests don’t show how many the autoscaler has started. Afterwards there are at most {new_max}."),
        )
        .with_steps(&[
            &format!(
                "Count the running ingesters, and remove any surplus one at a time. {}",
                describe_removal()
            ),
            "Merge.",
        ]),
        Question::RiskySettings(keys) => open_question(
            RISKY_SETTING_KEY,
            format!("this changes {}", format_short_list(keys, 3)),
            "That decides where Loki finds its logs, or how it is reached. Stored logs can become unreadable, and \
             clients or other pods can be turned away.",
        ),
        Question::OtherVolume(id) => open_question(
            "other-volume",
            format!("{id} gets another volume for its WAL"),
            "What is only on the old volume is missing afterwards.",
        ),
        Question::ServiceLost(id) => open_question(
            "service-lost",
            format!("{id} loses its pods, its address or a port"),
            "Requests to it fail. Move its clients first, and check whether a configuration still names it.",
        ),
        Question::UnknownAddress(requests, id) => open_question(
            "unknown-address",
            format!("afterwards, {} depend on {id}, but the manifests have no pods for it", name_requests(*requests)),
            "Those requests fail unless another release has that Service. Check the name and the namespace in the address, \
             which usually have to match those of your release.",
        ),
        Question::IngressChanged(id) => open_question("unread", format!("{id} goes away, or changes a host, path, backend, class or certificate"), "Clients that use it may no longer reach Loki. Move them first."),
        Question::StillUsed(id) => open_question(
            "still-used",
            format!("{id} goes away, but pods still need it"),
            "They can’t start unless something else creates it.",
        ),
        Question::DependencyDown(id) => open_question(
            "dependency-down",
            format!("all pods of {id} restart at the same time"),
            "Loki’s configuration names it, so requests may fail meanwhile.",
        ),
        Question::OperatorCrds => regression(
            OPERATOR_CRDS_KEY,
            "the rollout operator needs CRDs that this upgrade doesn’t install",
            "Without them the operator doesn’t start, and with OnDelete, later upgrades then restart no ingester.",
        )
        .acceptable_if("you have installed them")
        .with_step(Step::Checked(
            &APPLY_CRDS,
            "Apply the two CRDs of rollout-operator.grafana.com, which helm show crds prints for your chart.".into(),
        ))
        .with_step(Step::Checked(&MERGE_OPERATOR, "Merge, and check that the operator’s pod becomes Ready.".into())),
        Question::NotUnderstood(ids) => open_question(
            "unread",
            format!("the manifests differ in {}, which the plan doesn’t understand", list(ids)),
            "That change may affect Loki. Check it yourself.",
        ),
    }
}

fn describe_refusals(refusals: &[(ObjectId, Refusal)]) -> Concern {
    let ids: Vec<_> = refusals.iter().map(|(id, _)| id.clone()).collect();
    let mut reasons = Vec::new();
    for group in refusals.chunk_by(|a, b| a.1 == b.1).take(3) {
        let (first, refusal) = &group[0];
        let id =
            if group.len() > 1 { format!("{first} and {} more", group.len() - 1) } else { first.to_string() };
        reasons.push(match refusal {
            Refusal::Immutable(field) => format!("spec.{field} of {id} can’t be changed."),
            Refusal::ClaimAdded => format!("spec.volumeClaimTemplates of {id} can’t be changed."),
            Refusal::ByRelease => format!("This version of the chart changes an immutable field of {id}."),
            Refusal::StrayRollingUpdate => {
                format!("The strategy of {id} has rollingUpdate beside another type: set it to null.")
            }
            Refusal::SelectorMismatch => {
                format!("The selector of {id} doesn’t match the labels of its pods.")
            }
        });
    }
    let explanation =
        format!("{} The upgrade fails after other objects have been applied.", reasons.join(" "));
    let concern =
        regression("refused", format!("Kubernetes refuses the change to {}", list(&ids)), explanation);
    let can_adopt = |(id, refusal): &(ObjectId, Refusal)| refusal.allows_adoption(id);
    let Some(first) = ids.first().filter(|_| refusals.iter().all(can_adopt)) else { return concern };
    let names: Vec<_> = ids.iter().map(ObjectId::safe_name).collect();
    // Helm writes `default` if it wasn't told the namespace.
    let namespace = Some(&*first.namespace).filter(|namespace| *namespace != "default");
    let concern = concern.with_step(Step::orphan_pods(namespace, &names));
    if refusals.iter().any(|(_, refusal)| *refusal == Refusal::ClaimAdded) {
        concern.with_steps(&["Merge.", DELETE_PODS_STEP])
    } else {
        concern
            .with_steps(&["Merge. The new StatefulSets adopt the pods; claims that exist stay as they are."])
    }
}
