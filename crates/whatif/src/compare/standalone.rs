//! The two changes for one Loki without Helm: put its data on a volume, and send new logs to a bucket.

use ringside_cluster::facts::{
    ChunkStore, InstallMethod, Launcher, Named, OutlineInstaller, Recovery, Storage,
};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::join_sentences;
use ringside_engine::internal::sort;

use super::edits::{ValueEdit, format_item, to_pastes};
use super::manifests::{RECREATE, volume_pastes};
use super::obstacle::Obstacle;
use super::own_files::OwnFiles;
use super::requests::{Requests, check_old_and_new_lines, missing_counter};
use super::step_text::{Caveat, Check, Paste, Pause, StepText};
use super::steps::{INDEX_PROOF, INDEX_UPLOAD, describe_probe_change, warn_of_probe};
use super::storage::{aws_values, bucket_caveats, describe_new_period, new_period, wait_for_day};

const IMAGE_CONFIG: &str = "/etc/loki/local-config.yaml";
const PERIODS_KEY: &str = "schema_config.configs";

struct Standalone {
    platform: InstallMethod,
    /// Its name in the Compose file.
    service: String,
    files: Option<OwnFiles>,
    steps: Vec<StepText>,
}

pub(super) fn plan(
    [now, after]: [ClusterShape; 2],
    files: Option<OwnFiles>,
    day: &str,
) -> Result<Vec<StepText>, Obstacle> {
    let adds_bucket = now.storage != after.storage && after.storage == Storage::ObjectStore;
    let moves_wal = only_moves_wal([now, after]);
    let needs_volume = !now.has_volumes && after.has_volumes || now.chunks() == ChunkStore::Ephemeral;
    let is_offered = now.ingesters == 1
        && (after.has_volumes || !now.has_volumes)
        && after == ClusterShape { has_volumes: after.has_volumes, storage: after.storage, ..now };
    if !moves_wal && (!is_offered || needs_volume && now.platform != InstallMethod::Compose) {
        return Err(Obstacle::WithoutHelm);
    }

    let service = files.as_ref().and_then(|files| files.outline.launcher()?.service.clone());
    let placeholder = if now.platform.is_kubernetes() { "YOUR_CONTAINER" } else { "YOUR_SERVICE" };
    let service = service.unwrap_or_else(|| placeholder.to_owned());
    let mut change = Standalone { platform: now.platform, service, files, steps: Vec::new() };
    if moves_wal {
        change.move_wal([now, after])?;
    } else if needs_volume {
        change.add_volume(now)?;
    }
    if adds_bucket {
        change.add_bucket(day, now.recovery)?;
    }
    let reason = "An empty answer also has status 200, so look for the lines themselves.";
    change
        .steps
        .push(StepText { check: Some(check_old_and_new_lines()), ..StepText::new("Check the logs", reason) });
    Ok(change.steps)
}

/// Whether one pod without a chart gets a volume, and has its chunks in a safe place already.
pub(super) fn only_moves_wal([now, after]: [ClusterShape; 2]) -> bool {
    now.platform == InstallMethod::Manifests
        && now.ingesters == 1
        && now.chunks() != ChunkStore::Ephemeral
        && !now.has_volumes
        && after == ClusterShape { has_volumes: true, ..now }.completed_from(now)
}

fn is_within(folder: &str, parent: &str) -> bool {
    folder
        .strip_prefix(parent.trim_end_matches('/'))
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// The outermost folders with logs, their index or the WAL that are on no volume.
pub(super) fn list_unkept_folders(files: &OwnFiles) -> Option<Vec<String>> {
    const KEYS: [&str; 3] =
        ["common.path_prefix", ".active_index_directory", "storage_config.boltdb.directory"];

    let mounts = &files.outline.launcher()?.mounts;
    let scalars = files.scalars().into_iter().filter(|(path, _)| KEYS.iter().any(|key| path.ends_with(key)));
    let mut folders: Vec<_> = scalars.map(|(_, folder)| folder.to_owned()).collect();
    folders.push(files.facts.files.wal_folder.clone()?);
    if files.facts.durability.chunks().known() != Some(ChunkStore::ObjectStore) {
        folders.push(files.facts.files.chunk_folder.clone()?);
    }
    if folders.iter().any(|folder| folder.contains('$') || folder.contains("..")) {
        return None;
    }

    // The image's working directory is the root.
    let mut folders: Vec<_> = folders
        .iter()
        .map(|folder| format!("/{}", folder.trim_start_matches("./").trim_matches('/')))
        .collect();
    sort::by(&mut folders, Ord::cmp);
    // A copy of a folder with a volume inside it would be unpacked over that volume.
    folders.retain(|folder| !mounts.iter().any(|mount| is_within(folder, mount) || is_within(mount, folder)));
    folders.dedup_by(|inner, outer| is_within(inner, outer));
    (!folders.is_empty()).then_some(folders)
}

impl Standalone {
    fn launcher(&self) -> Option<&Launcher> {
        self.files.as_ref()?.outline.launcher()
    }

    /// Compose only finds files with its usual names by itself.
    fn compose_command(&self) -> String {
        let files = self.launcher().map_or(&[][..], |launcher| &launcher.compose_files);
        let is_usual = |name: &String| {
            let ending = name.trim_start_matches("docker-").strip_prefix("compose.");
            matches!(ending, Some("yaml" | "yml" | "override.yaml" | "override.yml"))
        };
        if files.iter().all(is_usual) {
            "docker compose".to_owned()
        } else {
            format!("docker compose -f {}", files.join(" -f "))
        }
    }

    fn add_mounts(&self, mounts: &[String], volumes: &str) -> Paste {
        let items: String = mounts.iter().map(|mount| format!("      - {mount}\n")).collect();
        Paste::yaml(
            "Add to your Compose file, and keep the volumes that are there",
            &format!("services:\n  {}:\n    volumes:\n{items}{volumes}", self.service),
        )
    }

    /// Gives the files a volume at each folder that needs one, and returns those.
    fn mount_folders(&mut self, now: ClusterShape) -> Result<Vec<String>, Obstacle> {
        let folders = match &self.files {
            Some(files) => list_unkept_folders(files).ok_or(Obstacle::UnknownFolders)?,
            None => vec!["/YOUR_FOLDER".to_owned()],
        };
        if let Some(files) = &mut self.files {
            if let OutlineInstaller::Other(launcher) = &mut files.outline.installer {
                launcher.mounts.extend(folders.clone());
            }
            let chunks = if now.storage == Storage::ObjectStore { now.storage } else { Storage::OwnVolume };
            files
                .read_again()
                .and_then(|()| files.expect("storage", chunks.name()))
                .map_err(Obstacle::Unverified)?;
            files.expect("volumes", now.has_wal.name()).map_err(Obstacle::Unverified)?;
        }
        Ok(folders)
    }

    /// After a flush, nothing has to be copied.
    fn move_wal(&mut self, shapes @ [now, _]: [ClusterShape; 2]) -> Result<(), Obstacle> {
        let folders = self.mount_folders(now)?;
        let requests = Requests(self.platform);
        let reason = "The old WAL goes with its pod, so Loki has to store all lines first. It takes no new ones after \
                      that, so have the next step ready.";
        self.steps.push(StepText {
            cost: "Requests fail until Loki runs again",
            pastes: vec![requests.drain("Run in your terminal")],
            check: Some(requests.check_drain()),
            ..StepText::new("Stop and flush", join_sentences([reason, warn_of_probe(now)]))
        });
        self.steps.push(StepText {
            pastes: volume_pastes(&self.service, &folders, now.recovery).into(),
            check: Some(Check::new(
                INDEX_PROOF,
                "the last lines may be lost. Look for them in the next step",
            )),
            pauses: vec![Pause::new("Wait 6 minutes", "Until then, queries can lack the last lines.")],
            ..StepText::new(
                "Add the volume",
                join_sentences([
                    "Apply both, which replaces the pod.",
                    describe_probe_change(shapes),
                    INDEX_UPLOAD,
                ]),
            )
        });
        Ok(())
    }

    /// An archive keeps the files' owner, which a copy to a folder wouldn't.
    fn add_volume(&mut self, now: ClusterShape) -> Result<(), Obstacle> {
        let folders = self.mount_folders(now)?;
        let service = &self.service;
        let compose = self.compose_command();
        let container = format!("\"$({compose} ps -aq {service})\"");
        let mut save = vec![format!("{compose} stop -t 300 {service}")];
        let mut restore = vec![format!("{compose} up --no-start --no-deps {service}")];
        let mut listings = Vec::new();
        let mut mounts = Vec::new();
        let mut volumes = "volumes:\n".to_owned();
        for (number, folder) in (1..).zip(&folders) {
            let name = if number == 1 { "loki-kept".to_owned() } else { format!("loki-kept-{number}") };
            let parent = match folder.rsplit_once('/') {
                _ if self.files.is_none() => "\"$(dirname /YOUR_FOLDER)\"",
                Some((parent, _)) if !parent.is_empty() => parent,
                _ => "/",
            };
            save.push(format!("docker cp {container}:{folder} - > {name}.tar"));
            restore.push(format!("docker cp - {container}:{parent} < {name}.tar"));
            listings.push(format!("tar -tf {name}.tar"));
            mounts.push(format!("{name}:{folder}"));
            volumes += &format!("  {name}:\n");
        }
        restore.push(format!("{compose} start {service}"));

        let mut caveats = Vec::new();
        if self.files.is_none() {
            let answer = "The folder with the chunks and the WAL, usually `path_prefix`. In Grafana’s image, it is `loki`.";
            caveats.push(Caveat::new("What is YOUR_FOLDER?", answer));
        }
        let check = Check::new(
            "this lists Loki’s files, and ends without an error",
            format!("run `{compose} start {service}`, and change nothing"),
        );
        self.steps.push(StepText {
            caveats,
            cost: "Requests fail until Loki runs again",
            pastes: vec![Paste::shell("Run in the folder of your Compose file", save.join(" &&\n"))],
            check: Some(check.with(listings.join(" && "))),
            ..StepText::new(
                "Stop Loki, and copy its data out",
                "A stopped container keeps its files, but a new one starts without them. So don’t run `down` or `up` yet. \
                 Promtail and Alloy drop lines after 4 to 9 minutes without Loki, so stop them too if the copy is large.",
            )
        });
        self.steps.push(StepText {
            pastes: vec![self.add_mounts(&mounts, &volumes)],
            check: Some(
                Check::new(
                    "this shows the new volume, and your earlier ones",
                    "fix the file before you go on",
                )
                .with(format!("{compose} config {service}")),
            ),
            ..StepText::new(
                "Add the volume",
                "A named volume outlasts its container. Only `down --volumes` deletes it.",
            )
        });
        self.steps.push(StepText {
            pastes: vec![Paste::command(restore.join(" &&\n"))],
            check: Some(
                Check::new(
                    "this prints `ready` within a minute or two",
                    "read Loki’s log, and keep the archive",
                )
                .with(Requests(self.platform).get("/ready")),
            ),
            ..StepText::new(
                "Copy the data back, and start",
                "Loki finds its chunks where they were, and replays its WAL.",
            )
        });
        Ok(())
    }

    fn add_bucket(&mut self, day: &str, recovery: Recovery) -> Result<(), Obstacle> {
        let requests = Requests(self.platform);
        let uses_config_of_image = self.launcher().is_some_and(|launcher| launcher.uses_config_of_image);
        let version = self.launcher().and_then(|launcher| launcher.loki_version);
        let period =
            ValueEdit::Append { list: PERIODS_KEY.to_owned(), item: format_item(&new_period(None, day)) };
        let mut edits = aws_values("storage_config");
        match &mut self.files {
            // Before Loki 3, `shared_store` can keep a later period's index on the disk.
            Some(files)
                if version.is_some_and(|(major, _)| major < 3)
                    || files.scalars().iter().any(|(path, _)| path.ends_with(".shared_store"))
                    || files
                        .facts
                        .files
                        .schema_periods
                        .last()
                        .is_some_and(|period| period["store"] == "boltdb") =>
            {
                return Err(Obstacle::BeforeLoki3);
            }
            Some(_) if uses_config_of_image && self.platform != InstallMethod::Compose => {
                return Err(Obstacle::WithoutHelm);
            }
            Some(files) => {
                // Under a tag such as `latest`, the image may have another schema than today's.
                if uses_config_of_image && version.is_none() {
                    files.facts.files.schema_periods.clear();
                }
                edits.extend(files.fit_periods(&period, PERIODS_KEY.to_owned(), day));
                files.apply(&edits).map_err(Obstacle::Unverified)?;
                if !files.facts.durability.chunks().candidates().contains(&ChunkStore::ObjectStore) {
                    files.expect("storage", Storage::ObjectStore.name()).map_err(Obstacle::Unverified)?;
                }
            }
            None => edits.push(period),
        }

        let service = &self.service;
        let compose = self.compose_command();
        if uses_config_of_image {
            self.steps.push(StepText {
                pastes: vec![
                    Paste::command(format!("{compose} cp {service}:{IMAGE_CONFIG} loki.yaml")),
                    self.add_mounts(&[format!("./loki.yaml:{IMAGE_CONFIG}:ro")], ""),
                ],
                check: Some(Check::new("`loki.yaml` has a `schema_config`", "copy it again")),
                ..StepText::new(
                    "Take the configuration out",
                    "Loki reads the file in its image, which you can’t edit there.",
                )
            });
        }

        let is_built_in = self.launcher().is_some_and(|launcher| launcher.has_config_built_in);
        let restart = match self.platform {
            InstallMethod::Compose => {
                let build = if is_built_in { " --build" } else { "" };
                Some(format!("{compose} up -d{build} --force-recreate --no-deps {service}"))
            }
            InstallMethod::Process => None,
            _ => Some("kubectl rollout restart -n NAMESPACE YOUR_WORKLOAD".to_owned()),
        };
        let place = match self.platform {
            InstallMethod::Process => "Merge into Loki’s configuration, and restart Loki",
            InstallMethod::Compose if is_built_in => {
                "Merge into the configuration from which your image is built"
            }
            InstallMethod::Compose => "Merge into Loki’s configuration",
            _ => "Merge into Loki’s configuration, and apply its ConfigMap",
        };
        let mut pastes = to_pastes(&edits, place, None);
        if recovery == Recovery::RollingDeployment {
            let place = "Merge into the Deployment and apply it, so that two pods never share the volume";
            pastes.push(Paste::yaml(place, &format!("spec:{RECREATE}")));
        }
        pastes.extend(restart.map(Paste::command));
        let mut reason = describe_new_period(day);
        if self.files.is_none() && self.platform == InstallMethod::Compose {
            reason += " First check that Loki’s folder is on a volume: without one, a new container deletes your logs.";
        }
        self.steps.push(StepText {
            caveats: bucket_caveats(self.platform),
            cost: "Restart: requests fail until Loki is back",
            pastes,
            check: Some(requests.check_bucket()),
            pauses: vec![wait_for_day(day)],
            ..StepText::new("Add the bucket", reason)
        });
        self.steps.push(StepText {
            caveats: vec![missing_counter()],
            pastes: vec![requests.flush("Run once new lines have arrived")],
            check: Some(requests.check_flush()),
            ..StepText::new(
                "Flush",
                "This proves that Loki can write to the bucket. Keep the volume: the old logs stay there, until retention \
                 deletes them if that is on.",
            )
        });
        Ok(())
    }
}
