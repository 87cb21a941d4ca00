//! Words where an edit of the values goes, and the command that deploys it. Text between backticks is code.

use ringside_cluster::facts::{InstallMethod, ReleaseTool};
use ringside_engine::base::text::join_sentences;
use ringside_survival::steps::edits::{ValueEdit, to_pastes};
use ringside_survival::steps::kubectl::APPLY_MANIFESTS;
use ringside_survival::steps::requests::Requests;
use ringside_survival::steps::step_text::{Caveat, Check, Paste, Pause, StepText};

use super::model::Comparison;

const VALUES_FILE: &str = "release-values.yaml";
/// The chart's version is a label in each pod's template.
const VERSION_RISK: &str =
    "Another chart version restarts the pods, which deletes any emptyDir with the logs on it.";
const SAVED_VALUES: &str = "An upgrade drops each value that it isn’t given, also those from `--set`, so save them all. \
    That file can hold secrets: keep it out of git. Don’t upgrade with your own values or script until the last step has \
    put the edits there. If Argo CD, Flux or Terraform manages the release, make each edit there instead, and \
    give Ringside that file for its commands.";

/// What the reader sets up, so that the tool only deploys what a step says.
const fn describe_pin(tool: ReleaseTool) -> &'static str {
    match tool {
        ReleaseTool::Helm => "Give every `helm upgrade` the `--version` that runs now.",
        ReleaseTool::Argo => {
            "Each step is an edit for Argo CD. Remove `syncPolicy.automated` from your Application until the last step is \
             done, and name the exact chart version that runs now. If an ApplicationSet makes it, edit that one’s template."
        }
        ReleaseTool::Flux => {
            "Each step is an edit for Flux. Remove `driftDetection` and `upgrade.remediation` from your HelmRelease until the \
             last step is done, and name the exact chart version that runs now."
        }
        ReleaseTool::Terraform => {
            "Each step is an edit in Terraform. Give your `helm_release` the exact `version` that runs now. A `set` wins over \
             `values`, so change a key where you have set it."
        }
        ReleaseTool::Helmfile => {
            "Give the release in your helmfile the exact `version` that runs now. A `set` wins over `values`, so change a key \
             where you have set it."
        }
        ReleaseTool::Kustomize => {
            "Give the chart in your kustomization the exact `version` that runs now. If Argo CD or Flux applies it, turn off \
             automatic syncs until the last step is done, and sync in place of each `kubectl apply`."
        }
        ReleaseTool::K3s => {
            "Give your HelmChart the exact `version` that runs now. Also set `failurePolicy: abort`, or a failed upgrade \
             uninstalls Loki."
        }
    }
}

impl Comparison {
    pub(super) fn requests(&self) -> Requests {
        Requests::ToPod { port: self.offer.port.clone() }
    }

    /// `None` without a chart.
    fn tool(&self) -> Option<ReleaseTool> {
        (self.shapes[0].platform == InstallMethod::Helm).then_some(self.offer.tool)
    }

    pub(super) fn pinned_chart(&self) -> String {
        let version =
            self.offer.chart_version.map_or("YOUR_VERSION".to_owned(), |version| version.to_string());
        format!("YOUR_CHART --version {version}")
    }

    fn helm(&self, verb: &str) -> String {
        format!("helm {verb} -n NAMESPACE YOUR_RELEASE \\\n  {} -f {VALUES_FILE}", self.pinned_chart())
    }

    /// It changes nothing in the cluster, and tries what the later steps need.
    pub(super) fn first_step(&self) -> Option<StepText> {
        let pod = self.requests().try_pod()?;
        let Some(tool) = self.tool() else { return Some(pod) };

        let listing = if self.offer.is_only_rendered || !tool.has_helm_release() {
            "kubectl get statefulset -n NAMESPACE -L helm.sh/chart,chart"
        } else {
            "helm list -n NAMESPACE"
        };
        let mut text = StepText {
            pastes: vec![Paste::command(listing)],
            check: Some(Check::new(
                "`CHART` shows the version that you have named, and the pod answers `ready`",
                "don’t go on until both are so",
            )),
            ..StepText::new("Pin the version", join_sentences([describe_pin(tool), VERSION_RISK]))
        };
        if tool == ReleaseTool::Helm {
            self.save_values(&mut text);
        }
        if matches!(tool, ReleaseTool::Flux | ReleaseTool::K3s)
            && self.offer.names.release_namespace.is_none()
        {
            let answer =
                "The namespace of your HelmRelease or HelmChart, which needn’t be that of Loki’s pods.";
            text.caveats.push(Caveat::new("What is YOUR_OBJECTNS?", answer));
        }
        text.pastes.extend(pod.pastes);
        text.caveats.extend(pod.caveats);
        Some(text)
    }

    /// Takes the edits of all steps. `None` if the first step left nothing to undo.
    pub(super) fn last_step(&self, edits: &[ValueEdit]) -> Option<StepText> {
        let reason = match self.tool()? {
            ReleaseTool::Helm => return Some(self.keep_edits(edits)),
            ReleaseTool::Argo => "Put `syncPolicy.automated` back, if you removed it.",
            ReleaseTool::Flux => "Put `driftDetection` and `upgrade.remediation` back, if you removed them.",
            ReleaseTool::Kustomize => "Turn automatic syncs on again, if you turned them off.",
            ReleaseTool::Terraform | ReleaseTool::Helmfile | ReleaseTool::K3s => return None,
        };
        Some(StepText {
            pastes: vec![Paste::shell("Run in your repository first", "git status --short --branch")],
            check: Some(Check::new(
                "every edit is committed and pushed",
                "do that first, or a sync undoes the steps",
            )),
            ..StepText::new("Turn the automation back on", reason)
        })
    }

    /// The last step, for the reader who doesn't go on.
    pub(super) fn early_exit(&self, edits: &[ValueEdit]) -> Option<Pause> {
        let StepText { title, reason, pastes, .. } = self.last_step(edits)?;
        Some(Pause { heading: format!("{title} if you stop here"), reason, pastes })
    }

    fn keep_edits(&self, edits: &[ValueEdit]) -> StepText {
        let reason = format!(
            "Only `{VALUES_FILE}` has the edits, so an upgrade with your own values or script would undo them. Also copy \
             whatever else you changed there, but keep secrets out of git."
        );
        let render = format!("helm template -n NAMESPACE YOUR_RELEASE {}", self.pinned_chart());
        let check = Check::new(
            "this shows no error, and no difference but generated passwords",
            "copy what is missing before your next upgrade",
        );
        StepText {
            caveats: vec![Caveat::new("What is YOUR_FLAGS?", "Each `-f` and `--set` of your usual upgrade.")],
            pastes: to_pastes(edits, "Merge into your own values", self.offer.subchart.as_deref()),
            check: Some(check.with(format!(
                "diff \\\n  <({render} \\\n    -f {VALUES_FILE}) \\\n  <({render} \\\n    YOUR_FLAGS)"
            ))),
            ..StepText::new("Put this into your own files", reason)
        }
    }

    /// The command replaces no file, and leaves no empty one if Helm fails.
    fn save_values(&self, text: &mut StepText) {
        let command = format!(
            "(umask 077; set -C\n  values=$(helm get values -n NAMESPACE YOUR_RELEASE -o yaml) &&\n  \
             printf '%s\\n' \"$values\" > {VALUES_FILE} && echo Saved)"
        );
        let chart = if self.offer.subchart.is_some() {
            "Your own chart, which has Loki’s as a dependency. Don’t update that meanwhile. If a step edits an item of a list \
             in your chart’s `values.yaml`, do so there."
        } else {
            "The chart as you installed it, such as `grafana/loki` or `grafana/loki-stack`. Helm ignores `--version` for a folder."
        };
        let version =
            self.offer.chart_version.map_or("the version that you will use".to_owned(), |it| it.to_string());

        text.reason = join_sentences([&*text.reason, SAVED_VALUES]);
        text.pastes.push(Paste::shell(
            "Save the values. If the file only says `null` or `{}`, delete that line",
            command,
        ));
        text.caveats.push(Caveat::new("What is YOUR_CHART?", chart));
        text.check = Some(Check::new(
            format!("`CHART` shows {version}, you see `Saved`, and the pod answers `ready`"),
            "don’t go on. Ask again with the right version, or use a folder without that file",
        ));
    }

    pub(super) fn edit_values(&self, edits: &[ValueEdit]) -> Vec<Paste> {
        let place = match self.offer.tool {
            ReleaseTool::Helm => &format!("`{VALUES_FILE}`"),
            ReleaseTool::Argo => "the values of your Application",
            ReleaseTool::Flux => "the values of your HelmRelease, but don’t push yet",
            ReleaseTool::Terraform => "the values of your `helm_release`",
            ReleaseTool::Helmfile => "the values of the release in your helmfile",
            ReleaseTool::Kustomize => "the values of the chart in your kustomization",
            ReleaseTool::K3s => "the values of your HelmChart",
        };
        to_pastes(edits, &format!("Merge into {place}"), self.offer.subchart.as_deref())
    }

    /// Makes a command depend on the edited files being valid, where the tool can tell that in advance.
    pub(super) fn if_valid(&self, command: String) -> String {
        let trial = match self.tool() {
            Some(ReleaseTool::Helm) => &self.helm("template"),
            Some(ReleaseTool::Terraform) => "terraform plan",
            Some(ReleaseTool::Helmfile) => "helmfile -l name=YOUR_RELEASE template",
            Some(ReleaseTool::Kustomize) => "kustomize build --enable-helm .",
            Some(ReleaseTool::Argo | ReleaseTool::Flux | ReleaseTool::K3s) | None => return command,
        };
        format!("{trial} > /dev/null &&\n{command}")
    }

    pub(super) fn deploy(&self) -> Paste {
        let command = match self.tool() {
            Some(ReleaseTool::Helm) => &self.helm("upgrade"),
            Some(ReleaseTool::Argo) => "argocd app sync YOUR_APPLICATION",
            Some(ReleaseTool::Flux) => {
                "flux reconcile kustomization YOUR_KUSTOMIZATION --with-source &&\n\
                 flux reconcile helmrelease -n YOUR_OBJECTNS YOUR_RELEASE"
            }
            Some(ReleaseTool::Terraform) => "terraform apply",
            Some(ReleaseTool::Helmfile) => "helmfile -l name=YOUR_RELEASE sync",
            Some(ReleaseTool::Kustomize) => {
                "kustomize build --enable-helm . | kubectl apply -n NAMESPACE -f -"
            }
            Some(ReleaseTool::K3s) => "kubectl apply -n YOUR_OBJECTNS -f YOUR_FILE",
            None => APPLY_MANIFESTS,
        };
        let place = match self.tool() {
            Some(ReleaseTool::Argo) => "Commit and push the change. Once the Application has it, run",
            Some(ReleaseTool::Flux) => "Commit and push the change, and run",
            _ => "Deploy the change",
        };
        Paste::shell(place, command)
    }

    /// Whether that command deletes a workload that is no longer wanted.
    pub(super) fn deploy_prunes(&self) -> bool {
        !matches!(self.tool(), Some(ReleaseTool::Argo | ReleaseTool::Kustomize) | None)
    }

    pub(super) fn edit_and_deploy(&self, edits: &[ValueEdit]) -> Vec<Paste> {
        let mut pastes = self.edit_values(edits);
        pastes.push(self.deploy());
        pastes
    }
}
