//! Words each doubt as an open question, with the command that settles it.

use std::borrow::Cow;

use ringside_config::BlindSpot;
use ringside_engine::base::text::format_short_list;

use crate::PlanVerdict;
use crate::concern::{Concern, RestartCost, open_question};
use crate::doubt::Doubt;
use crate::gate::{Gate, Scope};
use crate::step::Step;

pub(crate) const MASKED_SECRETS_KEY: &str = "masked-secrets";
pub(crate) const OTHER_FILES_KEY: &str = "other-files";
pub(crate) const UNREAD_SETTING_KEY: &str = "unread-setting";

const WITH_HELM: Step = Step::run(
    "ringside plan OLD NEW --chart CHART --old-version OLD_VERSION --version NEW_VERSION",
    ". It compares what Helm renders.",
);
const WITH_LAYERS: Step = Step::run(
    "ringside plan OLD NEW --chart CHART --old-version OLD_VERSION --version NEW_VERSION -f FILE",
    ", with -f for each other values file.",
);
pub(super) const WITH_VERSION: Step = Step::run(
    "ringside plan OLD NEW --set chart_version=VERSION",
    ", with the version that helm list shows, or add the comment # helm.sh/chart: loki-VERSION to the files.",
);
pub(super) const WITH_MANIFESTS: Step = Step::Command {
    before: "Render both sides (helm template, helmfile template, kustomize build or flux build), and run",
    command: Cow::Borrowed("ringside plan old-manifests.yaml new-manifests.yaml"),
    after: Cow::Borrowed("."),
};

/// Replaces the concerns that the doubts undermine, and adds the doubts themselves.
pub(super) fn apply_doubts(concerns: &mut Vec<Concern>, doubts: &[Doubt], gate: &Gate) {
    let mut questions = Vec::new();
    for doubt in doubts {
        let Some(question) = to_question(doubt) else {
            for concern in concerns.iter_mut().filter(|concern| concern.scope() == Scope::Restart) {
                concern.verdict = PlanVerdict::Unknown;
                concern.summary = format!("if the chart restarts the pods, {}", concern.summary);
                concern.steps = vec![WITH_HELM];
            }
            continue;
        };
        // A user who accepts the doubt gets the estimate.
        let is_open = !gate.accepts(question.key);
        concerns.retain(|concern| !(is_open && doubt.undermines_finding(concern)));
        questions.push(Concern { can_simulate: !(is_open && doubt.undermines(Scope::Restart)), ..question });
        // The others can wait until this one is settled or accepted.
        if is_open && doubt.hides_cluster() {
            break;
        }
    }
    concerns.extend(questions);
}

/// `None` for a doubt that only weakens other concerns.
pub(crate) fn to_question(doubt: &Doubt) -> Option<Concern> {
    let (key, summary, explanation, command): (_, String, _, _) = match doubt {
        Doubt::MayNotRestart => return None,
        Doubt::Blind(spot) => describe_blind_spot(*spot),
        Doubt::ManifestDiff => (
            "manifest-diff",
            "this is a diff of rendered manifests".into(),
            "It leaves out what didn’t change, such as the replication factor.",
            WITH_MANIFESTS,
        ),
        Doubt::OtherFiles(names) => (
            OTHER_FILES_KEY,
            format!("this also changes {}", format_short_list(names, 3)),
            "The plan didn’t read that, and it may belong to the same cluster.",
            WITH_MANIFESTS,
        ),
        Doubt::MaskedSecrets => (
            MASKED_SECRETS_KEY,
            "the ingesters may restart if a secret changes".into(),
            "Secrets are masked, so they weren’t compared. The rest of this answer assumes that they stay the same.",
            "To compare the secrets too, press Edit, and choose your files again.".into(),
        ),
        Doubt::Kafka => (
            "kafka",
            "these ingesters consume from Kafka, and the plan only knows the classic ring".into(),
            "Recent queries fail while an active partition has no healthy owner. A partition stays active when its ingester is removed.",
            "Save /partition-ring, and run ringside check on it to see the owners of each partition.".into(),
        ),
        Doubt::MixedModes => (
            "mixed-modes",
            "these values run two deployment modes side by side".into(),
            "From values alone, the plan follows the ingesters of one mode.",
            WITH_HELM,
        ),
        Doubt::CountChanges => (
            "ingester-count",
            "the number of ingesters moves to or from an autoscaler or a template".into(),
            "When an autoscaler takes over, Kubernetes scales to 1 pod until it acts. When it is removed, all pods above the new number stop at once.",
            WITH_HELM,
        ),
        Doubt::CountUnknown => (
            "ingester-count",
            "an autoscaler or a template sets the number of ingesters".into(),
            "What their restart costs depends on how many run.",
            Step::run("ringside plan OLD NEW --set ingesters=NUMBER", ", with the fewest that may run."),
        ),
        Doubt::GuessedVersion(version, _) => (
            "chart-version",
            format!("the files don’t name the chart version, and the answer is different for {version}"),
            "The versions have different defaults, and some refuse values that others take.",
            WITH_VERSION,
        ),
        Doubt::ChartUpgrade => (
            "chart-upgrade",
            "values alone don’t show what this version of the chart changes".into(),
            "It may refuse these values, or change a field of a StatefulSet that Kubernetes doesn’t let it change.",
            WITH_HELM,
        ),
        Doubt::UnknownKeys(keys) => (
            "unknown-key",
            format!("the plan doesn’t know the effect of {}", format_short_list(keys, 3)),
            "A value can restart pods, replace a StatefulSet, be refused by Kubernetes or do nothing.",
            WITH_HELM,
        ),
        Doubt::UnreadSetting(key) => (
            UNREAD_SETTING_KEY,
            format!("the ingesters restart, and the plan doesn’t take {key} into account"),
            "It affects how many restart at once, or whether their recent logs survive.",
            WITH_HELM,
        ),
        Doubt::Leftover(leftover) => (
            UNREAD_SETTING_KEY,
            format!("the plan doesn’t take {leftover} into account"),
            "It can change what a restart does to requests and to recent logs.",
            if leftover.is_input() {
                WITH_HELM
            } else {
                "Check yourself what it does when an ingester restarts.".into()
            },
        ),
        Doubt::RecreateJob(key) => (
            "recreate-job",
            format!("the volumes change, and {key} may recreate the StatefulSet for that"),
            "Kubernetes refuses to change the volumes of a StatefulSet that exists.",
            WITH_HELM,
        ),
    };
    let is_fatal = matches!(doubt, Doubt::OtherFiles(_));
    let question = Concern { is_fatal, ..open_question(key, summary, explanation).with_step(command) };
    Some(question.usual_if(
        matches!(doubt, Doubt::GuessedVersion(_, Scope::Restart)),
        "restart-chart-version",
        RestartCost::Outage,
    ))
}

pub(crate) fn ask_to_fill_templates() -> Concern {
    let explanation = "They call a function of helmfile, such as requiredEnv, which Helm doesn’t have.";
    open_question("template", "helmfile has to fill in these values before Helm can render them", explanation)
        .with_step(WITH_MANIFESTS)
}

fn describe_blind_spot(spot: BlindSpot) -> (&'static str, String, &'static str, Step) {
    match spot {
        BlindSpot::OtherChart => (
            "other-chart",
            "these are not values of the chart loki".into(),
            "Other charts and the Loki Operator have keys of their own.",
            WITH_MANIFESTS,
        ),
        BlindSpot::NoValues => (
            "no-values",
            "this file doesn’t have Loki’s values".into(),
            "What a new chart version does depends on the values that it gets.",
            WITH_HELM,
        ),
        BlindSpot::NamedLayer(key) => (
            "missing-values",
            format!("more values come from {key}, and the plan doesn’t have them"),
            "They may set the mode, the number of ingesters or their volumes.",
            WITH_LAYERS,
        ),
        BlindSpot::Overlay => (
            "missing-values",
            "these are only some of the cluster’s values".into(),
            "They lack the schema or the buckets, so the cluster that runs must have more.",
            WITH_LAYERS,
        ),
        BlindSpot::Template => (
            "template",
            "a template decides which lines of these values apply".into(),
            "The plan doesn’t run templates.",
            WITH_MANIFESTS,
        ),
    }
}
