//! Words what a route assumes, what has to be done before it, and why there is none. Text between backticks is code.

use ringside_change::release::{Chart, Mode, Release};
use ringside_change::route::step::Action;
use ringside_cluster::facts::{ChunkStore, InstallMethod, Reason, ResourceNames, Storage};
use ringside_cluster::version::Version;
use ringside_config::AUTO_DELETE_KEY;
use ringside_engine::base::text::join_sentences;
use ringside_survival::steps::edits::ValueEdit;
use ringside_survival::steps::keys::retired_chart;
use ringside_survival::steps::obstacle::{Mismatch, Obstacle};
use ringside_survival::steps::offer::Evidence;
use ringside_survival::steps::step_text::{Check, Paste, StepText};

use super::model::{Comparison, Metric, Row};
use super::steps::{NO_RESTART, check_services};
use super::words::format_ratio;
use crate::cluster::open::describe_setting;

const STRATEGY_ENDING: &str = ".strategy.type";

const VOLATILE_FOLDER: &str = "Loki keeps logs in a tmpfs, or in a container that Swarm replaces, so there are no steps. \
    Don’t stop or update the container before you have saved the logs that you need, because either deletes them.";
const RETIRED_KEYS: &str = "Your chart is retired, and Ringside doesn’t have its keys for this change, so there are no steps. \
    Move to the chart `loki` first.";
const SWARM: &str =
    "Your file has settings for Swarm, where Compose’s commands don’t work, so there are no steps.";
/// Grafana's chart also has old CRDs of the Prometheus operator, which must not replace the cluster's own.
const ONLY_OPERATOR_CRDS: &str = r#"awk '/^---/ {n++} {crd[n] = crd[n] $0 "\n"}
  END {for (n in crd) if (crd[n] ~ /group: rollout-operator/) print crd[n]}'"#;
/// The end of each key that older charts lack, the version from which all modes have it, and what happens without it.
const NEWER_KEYS: [(&str, Version, &str); 2] = [
    (STRATEGY_ENDING, Version::new(18, 5, 0), "Pods then restart too early, which can lose logs."),
    (
        ".service.publishNotReadyAddresses",
        Version::new(18, 10, 0),
        "Some requests then need a retry while a pod restarts.",
    ),
];

impl Comparison {
    /// It stands above the first step.
    pub(super) fn describe_assumptions(&self) -> String {
        let mode = match self.mode() {
            Mode::Distributed => "Distributed mode",
            Mode::SimpleScalable => "simple scalable mode",
            Mode::SingleBinary => "single binaries",
        };
        let keys = match self.shapes[0].chart {
            _ if !self.offer.standalone_steps.is_empty() || !self.offer.new_mounts.is_empty() => {
                String::new()
            }
            _ if self.shapes[0].platform == InstallMethod::Manifests => {
                "Your manifests come from no chart that Ringside knows, so these steps name no keys."
                    .to_owned()
            }
            _ if self.is_retired() && self.route.has(&Action::Recreate) => format!(
                "These steps are for the retired chart {}. Other old charts have keys of their own.",
                self.offer.chart_name.unwrap_or(retired_chart(self.route.start.shape.mode()).name)
            ),
            _ if self.is_retired() => {
                "Your chart is retired and has keys of its own, so these steps name none.".to_owned()
            }
            _ if !self.fits_chart() => {
                "Loki’s Helm chart only has zones in Distributed mode, and then exactly 3, so these \
                                        steps have no keys. They assume separate distributors and queriers."
                    .to_owned()
            }
            Some(Chart::Grafana) if self.offer.evidence == Evidence::Checked => {
                format!("These steps are for {mode} in Grafana’s Helm chart.")
            }
            Some(Chart::Grafana) => format!("These steps are for {mode} in Grafana’s Helm chart 7.3."),
            Some(Chart::Community) => {
                format!("These steps are for {mode} in the community’s Helm chart 18.11.")
            }
            Some(Chart::OlderCommunity) => join_sentences([
                &*format!("These steps are for {mode} in the community’s Helm chart."),
                &self.describe_ignored_keys(),
            ]),
            _ if self.offer.evidence == Evidence::Checked => join_sentences([
                &*format!("These steps assume {mode} in the community’s Helm chart 18.11."),
                &self.describe_ignored_keys(),
            ]),
            _ => format!(
                "These steps assume {mode} in the community’s Helm chart 18.11. Grafana’s chart and older versions ignore \
                 some of its keys, which can lose logs, so choose your chart first."
            ),
        };
        let storage = match self.assumptions.is_storage_assumed {
            [true, _] => {
                "The steps also assume an object store. With `filesystem` storage, a flush saves nothing, and removing \
                     a disk deletes its logs."
            }
            _ if self.shapes[0].storage() == Storage::ObjectStore
                || self.shapes[1].storage() != Storage::ObjectStore =>
            {
                ""
            }
            _ if self.is_retired() || self.offer.evidence == Evidence::Checked => {
                "Create an empty S3 bucket first."
            }
            _ => "The steps need Loki 3. Create an empty S3 bucket first.",
        };
        let evidence = match self.offer.evidence {
            Evidence::Checked => "Ringside applied the edits to a copy of your files, and read each result.",
            Evidence::OtherFiles => {
                "The steps weren’t checked against your files, which describe another cluster."
            }
            Evidence::NoFiles => "The steps weren’t checked against any files.",
        };
        let names = if self.offer.names == ResourceNames::default() {
            ""
        } else {
            "The commands have the names in your files, so correct any that an overlay changes."
        };
        join_sentences([&*keys, storage, evidence, names, &self.describe_docker(), self.ask_for_streams()])
    }

    fn describe_docker(&self) -> String {
        let [now, after] = self.shapes;
        if now.platform != InstallMethod::Compose {
            return String::new();
        }

        let adds_bucket = now.storage() != after.storage() && after.storage() == Storage::ObjectStore;
        let adds_volume = now.has_volumes() != after.has_volumes() || now.chunks() == ChunkStore::Ephemeral;
        let is_untried = adds_bucket && (adds_volume || self.offer.has_config_in_image);
        join_sentences([
            if is_untried { "This route hasn’t been tried with a Docker engine." } else { "" },
            "Requests have to go to Loki’s own container, and not to a proxy.",
        ])
    }

    /// Those keys of the steps that the reader's chart may be too old for.
    fn describe_ignored_keys(&self) -> String {
        let mut edits = self.preparation_edits().concat();
        edits.extend(self.offer.edits.iter().flat_map(|step| step.edits.clone()));

        // With one known version, the steps use the key that this version has for the strategy.
        let is_strategy_checked =
            self.offer.evidence == Evidence::Checked && self.offer.chart_version.is_some();
        let mut sentences = Vec::new();
        for (ending, since, effect) in NEWER_KEYS {
            let key = edits.iter().find_map(|edit| match edit {
                ValueEdit::Set { key, .. } if key.ends_with(ending) => Some(key),
                _ => None,
            });
            if let Some(key) = key
                && self.offer.oldest_chart.is_none_or(|oldest| oldest < since)
                && !(ending == STRATEGY_ENDING && is_strategy_checked)
            {
                sentences.push(format!("A chart before {since} may ignore `{key}`. {effect}"));
            }
        }
        sentences.join(" ")
    }

    /// What holds for all steps.
    pub(super) fn describe_conditions(&self) -> String {
        if self.route.steps.is_empty() {
            return String::new();
        }
        let clients = match self.route.start.shape.mode() {
            _ if !self.route.restarts_clients() => "",
            Mode::Distributed => {
                "Distributors, queriers and query frontends restart too, so run at least two of each. A query that \
                 reaches a restarting frontend can still fail."
            }
            Mode::SimpleScalable => "The read pods restart too, so run at least two.",
            Mode::SingleBinary => "",
        };
        join_sentences([
            "Let each upgrade finish before the next. The waits assume Loki’s default intervals.",
            clients,
        ])
    }

    pub(super) fn describe_obstacle(&self) -> Option<String> {
        let reason = match self.obstacle.as_ref()? {
            Obstacle::Unverified(mismatch) => return Some(describe_mismatch(mismatch)),
            Obstacle::ThanosClients => {
                return Some(
                    "Your Loki may use the Thanos clients for its storage, whose keys differ, so there are no steps. See \
                     “Migrate to Thanos storage clients” in Loki’s documentation.".into());
            }
            Obstacle::OwnStorage => {
                return Some(
                    "Your values write Loki’s `common.storage` themselves, so there are no steps. Move those folders to \
                     `loki.storage.filesystem` first.".into());
            }
            Obstacle::OtherBucket(key) => {
                return Some(format!(
                    "Your `{key}` can override a new bucket, so there are no steps. If that store holds nothing you \
                     need, remove the key from your files, and ask again. Deploy that only together with the steps."
                ));
            }
            Obstacle::FuturePeriod => {
                return Some(
                    "Your last schema period hasn’t begun, so there are no steps until it has.".into(),
                );
            }
            Obstacle::WithoutHelm => return Some(self.describe_missing_steps().into()),
            Obstacle::BeforeLoki3 => {
                return Some(
                    "Before Loki 3, the index of a new period can stay on the disk, so there are no steps. Upgrade Loki first."
                        .into());
            }
            Obstacle::LocalIndex => {
                return Some(
                    "With `store: boltdb`, the index stays in a folder of its own, and the logs can’t be read without it. \
                     Ringside has no steps that move that folder.".into());
            }
            Obstacle::UnknownFolders => {
                return Some(
                    "Ringside can’t tell which folders need a volume, so there are no steps.".into(),
                );
            }
            Obstacle::VolatileFolder => return Some(VOLATILE_FOLDER.into()),
            Obstacle::Swarm => return Some(SWARM.into()),
            Obstacle::OldLoki => {
                return Some(
                    "Without a way to drain its ingesters, this change can lose logs. The Loki of your retired chart may lack \
                     the endpoints for that, so there are no steps.".into());
            }
            Obstacle::OldKeys => {
                return Some(
                    "Ringside doesn’t know the keys of so old a chart, so there are no steps.".into(),
                );
            }
            Obstacle::RetiredKeys => return Some(RETIRED_KEYS.into()),
            Obstacle::UnknownStorage => {
                return Some("Say where your chunks go today to get the steps.".into());
            }
            Obstacle::OtherDisk => {
                return Some(
                    "Loki doesn’t move stored logs, and Ringside has no steps that copy them to this disk."
                        .into(),
                );
            }
            Obstacle::ChunksInPod => {
                "all logs are on the pod’s emptyDir, and any restart deletes them, even after a flush. Don’t upgrade or \
                 delete the pod until you have copied its chunks and its index out of it."
            }
            Obstacle::VolumeRemoved => {
                "all logs are on the pod’s volume. Without it, you lose them, and every restart deletes the new ones."
            }
            Obstacle::ChunksNotShared => {
                "each pod only reads its own logs, so further pods give incomplete results."
            }
        };
        let advice = match (!self.assumptions.is_storage_assumed[0]).then_some(self.shapes[0].storage()) {
            None => "Say where your chunks go today to get the steps.".to_owned(),
            Some(_)
                if self.shapes[0].has_volumes()
                    && self.shapes[0].platform == InstallMethod::Helm
                    && !self.is_retired()
                    && self.deletes_claims() != Some(false) =>
            {
                format!(
                    "Set `{AUTO_DELETE_KEY}: false` before any other change, or the chart may delete that volume."
                )
            }
            Some(_) => String::new(),
        };
        let way = if self.shapes[0].storage() != Storage::ObjectStore {
            "Also move the chunks to an object store to get steps that keep the logs."
        } else {
            ""
        };
        Some(join_sentences([&*format!("With `filesystem` storage, {reason}"), &*advice, way]))
    }

    fn describe_missing_steps(&self) -> &'static str {
        let now = self.shapes[0];
        match now.platform {
            InstallMethod::Process if now.ingesters == 1 && now.chunks() == ChunkStore::Ephemeral => {
                "A configuration doesn’t say how Loki is started, so there are no steps. Give its Compose file too. \
                 Without a container, stop Loki, copy its folder to a place that is kept, and name that in the configuration."
            }
            InstallMethod::Manifests => {
                "Without Helm, Ringside only has steps to a bucket for one pod with a volume and a ConfigMap of its own."
            }
            _ => {
                "Without Kubernetes, Ringside only has steps that give one Loki a volume or a bucket. If this \
                 configuration comes from a Helm chart, give its values."
            }
        }
    }

    /// The steps that come first, and that aren't simulated.
    pub(super) fn preparations(&self) -> Vec<StepText> {
        let steps = [
            self.first_step(),
            self.repair_ring(),
            self.keep_claims(),
            self.apply_crds(),
            self.skip_unready_pods(),
            self.make_room(),
        ];
        steps.into_iter().flatten().collect()
    }

    fn repair_ring(&self) -> Option<StepText> {
        let reason = format!("{} Keep the volumes of pods that are down.", self.inactive.as_ref()?);
        let check = Check::new(
            "`/ring` lists all ingesters as ACTIVE",
            "`ringside check -n NAMESPACE` and My cluster say what to do",
        )
        .with(self.requests().list_ring_states());
        Some(StepText { check: Some(check), ..StepText::new("Repair the ring", reason) })
    }

    fn keep_claims(&self) -> Option<StepText> {
        let reason = format!("{} {NO_RESTART}", self.describe_claims()?);
        let [edits, _] = self.preparation_edits();
        let check =
            Check::new("this prints no `Delete`", "don’t go on: removing a pod would delete its volume");
        Some(StepText {
            pastes: self.edit_and_deploy(&edits),
            check: Some(
                check.with("kubectl get statefulset -n NAMESPACE -o yaml | grep -E 'when(Deleted|Scaled):'"),
            ),
            ..StepText::new("Keep the claims", reason)
        })
    }

    pub(super) fn describe_claims(&self) -> Option<&'static str> {
        self.may_lose_claims().then(|| match self.shapes[0].chart {
            _ if self.deletes_claims() == Some(true) => {
                "With your values, the chart deletes a volume claim when its pod is removed."
            }
            Some(Chart::Grafana) => "Grafana’s chart deletes a single binary’s volume claim when its pod is removed.",
            _ => {
                "Grafana’s chart, and the community’s before 18.3, delete a single binary’s volume claim when its pod is \
                 removed."
            }
        })
    }

    fn apply_crds(&self) -> Option<StepText> {
        let reason = "Apply the two CRDs of `rollout-operator.grafana.com`. An \
            upgrade doesn’t install them, and the rollout operator doesn’t start without them.";
        let check =
            Check::new("this lists two", "apply them again").with("kubectl get crd | grep rollout-operator");
        let command =
            format!("helm show crds {} |\n{ONLY_OPERATOR_CRDS} |\nkubectl apply -f -", self.pinned_chart());
        self.route.adds_operator().then(|| StepText {
            pastes: vec![Paste::command(command)],
            check: Some(check),
            ..StepText::new("Apply the CRDs", reason)
        })
    }

    fn skip_unready_pods(&self) -> Option<StepText> {
        let [_, edits] = self.preparation_edits();
        let remedy = if edits.is_empty() { "Turn off their `publishNotReadyAddresses`." } else { NO_RESTART };
        let reason = "Your Services also send requests to pods that aren’t Ready, and those requests fail.";
        self.needs_ready_pods_only().then(|| StepText {
            pastes: self.edit_and_deploy(&edits),
            check: Some(check_services(false)),
            ..StepText::new("Skip unready pods", format!("{reason} {remedy}"))
        })
    }

    /// A tenant that is close to its limit anyway needs no step, unless the route makes that worse.
    fn strains_stream_limit(&self) -> bool {
        self.limit.refused_share > 0.0 || self.limit.needed_limit > 1.05 * self.limit.needed_limit_at_start
    }

    /// No step follows from an assumed number of streams, so the reader is asked for the real one.
    fn ask_for_streams(&self) -> &'static str {
        if self.assumptions.are_streams_assumed && !self.route.steps.is_empty() && self.strains_stream_limit()
        {
            "If a tenant is close to its stream limit, give your number of streams, because the limit may have to rise first."
        } else {
            ""
        }
    }

    fn make_room(&self) -> Option<StepText> {
        let route = &self.route;
        let load = |release: Release| {
            release.write_ring().replica_count() as f64 / release.write_ring().ingesters as f64
        };
        let peak = route.steps.iter().map(|step| load(step.after)).fold(0.0, f64::max);
        let mut sentences = Vec::new();
        let mut pastes = Vec::new();
        if peak > load(route.start) {
            let at_the_end = self.row(Metric::Load).and_then(Row::ratio).unwrap_or(1.0);
            let ratio = if peak > load(route.end()) { peak / load(route.start) } else { at_the_end };
            sentences.push(format!(
                "Check that each ingester has memory and disk for {} times the logs.",
                format_ratio(ratio)
            ));
            pastes.push(Paste::command("kubectl top pods -n NAMESPACE\nkubectl get pvc -n NAMESPACE"));
        }
        let tenant = self.assumptions.tenant;
        if let Some(advice) = tenant.advise(self.limit)
            && self.strains_stream_limit()
            && !self.assumptions.are_streams_assumed
        {
            sentences.push(advice);
            pastes.extend(self.raise_stream_limit());
        }
        if !sentences.is_empty() && route.has(&Action::Recreate) {
            sentences.push(
                "Deploy no such change before the step “Start again”, because a restart loses logs.".into(),
            );
        }
        let check = Check::new("the limits leave that much room", "raise them before you go on");
        (!sentences.is_empty()).then(|| StepText {
            pastes,
            check: Some(check),
            ..StepText::new("Make room", sentences.join(" "))
        })
    }

    fn raise_stream_limit(&self) -> Vec<Paste> {
        const KEY: &str = "loki.runtimeConfig.overrides.YOUR_TENANT.max_global_streams_per_user";

        let mut pastes = Vec::new();
        if self.fits_chart() {
            pastes = self.edit_values(&[ValueEdit::set(KEY, "YOUR_LIMIT")]);
        }
        // Otherwise, the upgrade that starts the pods again deploys it.
        if !self.route.has(&Action::Recreate) {
            pastes.push(self.deploy());
        }
        pastes
    }
}

fn describe_mismatch(mismatch: &Mismatch) -> String {
    let tried = "Ringside tried its edits on a copy of your files";
    match mismatch {
        Mismatch::NeedsVersion => {
            "The steps depend on the chart’s version. Give that to get them.".to_owned()
        }
        Mismatch::Setting { name, promised, doubt } => {
            let cause =
                doubt.as_ref().map_or("another value may override them".to_owned(), Reason::to_string);
            format!(
                "{tried}, and didn’t get {}: {cause}. So there are no steps.",
                describe_setting(name, promised)
            )
        }
        Mismatch::Refused(rule) => {
            format!("{tried}, and the result breaks the rule {rule}. So there are no steps.")
        }
        Mismatch::Unreadable => format!("{tried}, and couldn’t read the result. So there are no steps."),
    }
}
