//! `ringside check`: diagnoses a cluster from files and folders, through Kubernetes, or at its addresses.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use ringside_config::upgrade_loss::UpgradeLoss;
use ringside_doctor::case::live::log_file_names;
use ringside_doctor::rings::ClusterDiagnosis;
use ringside_doctor::runbook::Steps;
use ringside_engine::base::document::Document;
use ringside_engine::base::go::duration;
use ringside_engine::base::text::join_sentences;
use ringside_whatif::WhatIfQuery;
use ringside_whatif::cluster::reading::read_manifests_of;
use ringside_whatif::survives::summary::Summary;

use super::gather::CheckInputs;
use super::live::LiveCluster;
use super::report::{Diagnosed, format_all};
use super::second_look::wait_if_passing;
use crate::files::Usage;
use crate::input::InputError;
use crate::kubernetes::{KubernetesArgs, KubernetesError};
use crate::remote::{HttpArgs, Snapshot, is_address, parse_timeout};
use crate::terminal::Progress;
use crate::{CommandOutcome, clock};

/// The pause between two checks of `--wait`.
const WAIT_INTERVAL: Duration = Duration::from_secs(3);

/// Check whether a cluster is healthy: through Kubernetes, at its addresses, or from saved pages, logs and
/// configurations.
#[derive(Args)]
pub(crate) struct CheckCommand {
    /// What to check: a repository, saved responses of /ring (with or without HTTP headers), logs, configurations, or the output of
    /// `kubectl cluster-info dump`. You can also give folders or archives of such files, addresses such as loki-0:3100, or `-` for standard input
    #[arg(value_name = "FILE|DIR|URL", required_unless_present = "kubernetes")]
    inputs: Vec<String>,
    /// Print one JSON object: verdict, headline, since, do_first, findings, and contradictions between the inputs
    #[arg(long)]
    json: bool,
    /// Check again until the ring is healthy and the rollout is over, for at most this long, such as 10m
    #[arg(long, value_name = "DURATION", value_parser = duration::parse)]
    wait: Option<Duration>,
    /// Write what was read to a .tar.gz, with secrets masked. `ringside check` and the My cluster page can open that file
    #[arg(long, value_name = "FILE")]
    save: Option<PathBuf>,
    /// The time limit for each request. One reading of the cluster may take 6 times as long
    #[arg(long, value_name = "DURATION", default_value = "5s", value_parser = parse_timeout)]
    timeout: Duration,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[command(flatten)]
    http: HttpArgs,
}

impl CheckCommand {
    pub(crate) fn run(&self) -> Result<(Document, CommandOutcome), InputError> {
        let (addresses, files) =
            self.inputs.iter().map(String::as_str).partition::<Vec<_>, _>(|input| is_address(input));
        let misuse = |message: &str| Err(InputError::scenario(message));
        let cluster = match (self.kubernetes.is_given(), addresses.is_empty()) {
            (true, true) => LiveCluster::in_kubernetes(&self.kubernetes)?,
            (false, false) => LiveCluster::at_addresses(&addresses, &self.http)?,
            (true, false) => return misuse("give either addresses or flags for Kubernetes, not both"),
            (false, true) if self.wait.is_some() || self.save.is_some() => {
                return misuse("--wait and --save need a running cluster: add -n NAMESPACE, or addresses");
            }
            (false, true) => return Ok(format_all(vec![diagnose(&files, Snapshot::default())?], self.json)),
        };
        if self.wait.is_some() && files.contains(&"-") {
            return misuse("--wait can’t read standard input more than once: save it to a file");
        }
        let mut diagnoses = self.check_until_healthy(&cluster, &files)?;
        // A pipe can only be read once.
        let can_reread = files.iter().map(Path::new).all(|path| path.is_file() || path.is_dir());
        if self.wait.is_none() && can_reread && wait_if_passing(&cluster, &diagnoses, self.timeout) {
            diagnoses = self.check_until_healthy(&cluster, &files)?;
        }
        let is_unfinished = self.wait.is_some() && !diagnoses.iter().all(Diagnosed::is_settled);
        // The verdict is worth more than the archive, so a failure to save doesn't hide it.
        let saved = self.save.as_deref().map(|path| (path, diagnoses[0].snapshot.save(path)));
        let (mut document, outcome) = format_all(diagnoses, self.json);
        if let Some(wait) = self.wait.filter(|_| is_unfinished && !self.json) {
            document.blank_line();
            document.paragraph(format!("After {}, the cluster hasn’t settled.", duration::format(wait)));
        }
        match saved {
            Some((path, Err(error))) => {
                crate::terminal::print_document(&document).map_err(InputError::scenario)?;
                return Err(InputError::unusable(format!("--save {}", path.display()), error));
            }
            Some((path, Ok(()))) if !self.json => {
                document.blank_line();
                document.paragraph(format!(
                    "Saved to {}. Known secrets are masked; names, addresses and log lines are in it, so look \
                     before you share it.",
                    path.display()
                ));
            }
            _ => {}
        }
        Ok((document, if is_unfinished { CommandOutcome::Unhealthy } else { outcome }))
    }

    /// Returns one diagnosis for each Loki. Without `--wait`, it checks once.
    fn check_until_healthy(
        &self,
        cluster: &LiveCluster,
        files: &[&str],
    ) -> Result<Vec<Diagnosed>, InputError> {
        let (progress, started) = (Progress::showing("Reading the cluster"), tokio::time::Instant::now());
        let mut is_first = true;
        loop {
            let diagnoses = cluster.read(self.timeout).map_err(InputError::from).and_then(|snapshots| {
                if snapshots.len() > 1 && (self.save.is_some() || !files.is_empty()) {
                    return Err(
                        KubernetesError::Several(snapshots.into_iter().map(|it| it.name).collect()).into()
                    );
                }
                snapshots.into_iter().map(|snapshot| diagnose(files, snapshot)).collect::<Result<Vec<_>, _>>()
            });
            let remaining = self.wait.unwrap_or_default().saturating_sub(started.elapsed());
            let reason = match &diagnoses {
                Ok(diagnoses) => diagnoses.iter().find(|it| !it.is_settled()).map(Diagnosed::waiting_reason),
                // The pods of a new release take a moment to appear, and an API server that was there may be back.
                Err(InputError::Kubernetes(error @ KubernetesError::NoLoki { .. })) => {
                    Some(error.to_string())
                }
                Err(InputError::Kubernetes(error @ KubernetesError::List { .. })) if !is_first => {
                    Some(error.to_string())
                }
                Err(_) => None,
            };
            let Some(reason) = reason.filter(|_| !remaining.is_zero()) else { return diagnoses };
            progress.set(&format!("Waiting, {} s left: {reason}", remaining.as_secs()));
            std::thread::sleep(WAIT_INTERVAL.min(remaining));
            is_first = false;
        }
    }
}

/// Diagnoses what was read from a running cluster together with the user's files.
fn diagnose(files: &[&str], mut snapshot: Snapshot) -> Result<Diagnosed, InputError> {
    let mut inputs = CheckInputs::of_snapshot(&snapshot);
    inputs.add_paths(&files.iter().map(Path::new).collect::<Vec<_>>())?;
    let CheckInputs {
        cluster_inputs,
        mut skipped_files,
        mut unusable,
        installation,
        mut open,
        has_unread_setup,
        note,
    } = inputs;
    let is_empty = cluster_inputs.is_empty() && installation.is_none();
    if cluster_inputs.is_empty() && open.is_none() && !unusable.is_empty() {
        return Err(unusable.swap_remove(0));
    }
    let log_names = log_file_names(&cluster_inputs);
    let has_processes = !cluster_inputs.witnesses.is_empty();
    let is_of_files = !has_processes && snapshot.files.is_empty() && snapshot.obstacle.is_none();
    let sources = match &installation {
        Some(installation) if is_of_files => installation.texts(),
        _ => cluster_inputs.config_sources(),
    };
    let manifests = read_manifests_of(&sources);
    let sources: Vec<_> =
        sources.into_iter().map(|(name, text)| (name.to_owned(), text.to_owned())).collect();
    let (mut result, report, mut steps) = cluster_inputs.diagnose_with_steps(clock::system_now());
    let first_step = result.situation.first.clone();
    let has_only_configs = !has_processes && report.log.is_none();
    if let Some(loss) = manifests.as_ref().and_then(UpgradeLoss::of_manifests) {
        result.situation.add_upgrade_loss(&loss, has_only_configs);
    }
    // Files that were read as they are need no question beside a ring or a log.
    if !has_only_configs && !report.configs.is_empty() && !has_unread_setup {
        open = None;
    }
    if let Some(open) = &open
        && has_unread_setup
        && !(has_only_configs && is_of_files)
    {
        result.situation.add_unread_files(&open.headline, &open.detail);
    }
    let mut survival = None;
    if has_only_configs {
        skipped_files.extend(log_names);
        match &open {
            _ if !is_of_files => {}
            Some(open) => result.situation.ask_for_files(&open.headline, &open.detail),
            None if is_empty => result.situation.ask_for_files(
                "There is nothing of Loki in these files.",
                "Give a repository, saved rings or logs. For a cluster in Kubernetes, run `ringside check -n NAMESPACE`.",
            ),
            None => survival = add_survival(&mut result.situation, &sources, files),
        }
    }
    if let Some(obstacle) = &snapshot.obstacle {
        result.situation.add_obstacle(&obstacle.headline, &obstacle.step);
    }
    if let Some(verdict) = result.situation.ring_verdict().filter(|_| snapshot.is_from_kubernetes) {
        snapshot.mark_ring(verdict);
    }
    // Another finding has taken the lead.
    if result.situation.first != first_step {
        steps = Steps::default();
    }
    Ok(Diagnosed {
        result,
        report,
        steps,
        has_only_configs,
        has_processes,
        skipped_files,
        unusable,
        snapshot,
        survival,
        open,
        has_unread_setup,
        note,
    })
}

/// Returns the table's headline.
fn add_survival(
    diagnosis: &mut ClusterDiagnosis,
    sources: &[(String, String)],
    typed: &[&str],
) -> Option<String> {
    // Unlike `check`, `whatif` opens no archive, and takes a name such as `store` for a question.
    let is_readable = |path: &&str| Path::new(path).is_dir() || sources.iter().any(|(name, _)| name == path);
    let step = if typed.iter().all(is_readable) && !typed.iter().any(|path| path.contains('`')) {
        let flag = typed.iter().any(|path| WhatIfQuery::new(path).is_ok()).then_some("-f");
        let command = Usage { command: "whatif", flag }.with(typed.iter().copied());
        format!("To see what each event does, run `{command}`")
    } else {
        "To see what each event does, give the same files to `ringside whatif FILE`".to_owned()
    };

    let files: Vec<_> = sources.iter().map(|(name, text)| (&**name, &**text)).collect();
    let Summary { headline, detail, loses_lines, question, .. } = Summary::of_files(&files)?;
    let detail = join_sentences([&*detail, &question.unwrap_or_default()]);
    diagnosis.add_survival(&headline, &detail, &step, loses_lines);
    Some(headline)
}
