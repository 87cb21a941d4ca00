//! The two changes for one Loki without Helm: put its data on a volume, and send new logs to a bucket.

use ringside_cluster::command::quote;
use ringside_cluster::facts::{
    ChunkStore, InstallMethod, Launcher, Named, OutlineInstaller, Recovery, Storage,
};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::sort;
use ringside_engine::base::text::join_sentences;

use super::edits::{ValueEdit, format_item, format_text, to_pastes};
use super::kubectl::{APPLY_MANIFESTS, follow_log, workload_kind};
use super::manifests::{RECREATE, volume_pastes};
use super::obstacle::Obstacle;
use super::own_files::{OwnFiles, is_within};
use super::requests::{
    INDEX_PROOF, INDEX_UPLOAD, Requests, check_old_and_new_lines, describe_probe_change, listen_port,
    missing_counter, warn_of_probe,
};
use super::step_text::{Caveat, Check, Paste, Pause, StepText};
use super::storage::{
    aws_values, bucket_caveats, describe_new_period, explain_thanos_switch, keep_old_clients, new_period,
    wait_for_day,
};

const IMAGE_CONFIG: &str = "/etc/loki/local-config.yaml";
/// A new volume there gets the folder's owner. Where the image has no folder, it belongs to root.
const IMAGE_FOLDER: &str = "/loki";
const PERIODS_KEY: &str = "schema_config.configs";

struct Standalone<'a> {
    platform: InstallMethod,
    /// Its name in the Compose file.
    service: String,
    files: Option<&'a mut OwnFiles>,
    steps: Vec<StepText>,
}

pub fn plan(
    [now, after]: [ClusterShape; 2],
    files: Option<&mut OwnFiles>,
    day: &str,
) -> Result<Vec<StepText>, Obstacle> {
    let adds_bucket = now.storage() != after.storage() && after.storage() == Storage::ObjectStore;
    let moves_wal = only_moves_wal([now, after]);
    let needs_volume = !now.has_volumes() && after.has_volumes() || now.chunks() == ChunkStore::Ephemeral;
    let is_offered = now.ingesters == 1
        && (after.has_volumes() || !now.has_volumes())
        && after == ClusterShape { folders: after.folders, ..now };
    if !moves_wal && (!is_offered || needs_volume && now.platform != InstallMethod::Compose) {
        return Err(Obstacle::WithoutHelm);
    }

    let service = files.as_ref().and_then(|files| files.outline.launcher()?.service.clone());
    let placeholder = if now.platform.is_kubernetes() { "YOUR_CONTAINER" } else { "YOUR_SERVICE" };
    let service = service.unwrap_or_else(|| placeholder.to_owned());
    let mut change = Standalone { platform: now.platform, service, files, steps: Vec::new() };
    change.steps.extend(change.requests().try_pod());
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
pub fn only_moves_wal([now, after]: [ClusterShape; 2]) -> bool {
    now.platform == InstallMethod::Manifests
        && now.ingesters == 1
        && now.chunks() != ChunkStore::Ephemeral
        && !now.has_volumes()
        && after == now.with_volumes(true).completed_from(now)
}

/// Where Loki builds the index of its last period, unless the configuration names a folder for that.
fn implied_index_folder(files: &OwnFiles) -> Option<String> {
    let outline = &files.outline;
    let kind = match outline.get(PERIODS_KEY)?.as_array()?.last()?["store"].as_str()? {
        "tsdb" => "tsdb",
        "boltdb-shipper" => "boltdb",
        _ => return None,
    };
    if outline.has(&format!("storage_config.{kind}_shipper.active_index_directory")) {
        return None;
    }
    let prefix = outline.get("common.path_prefix")?.as_str()?.trim_end_matches('/');
    Some(format!("{prefix}/{kind}-shipper-active"))
}

/// The image's working directory is the root.
fn to_absolute(folder: &str) -> String {
    format!("/{}", folder.trim_start_matches("./").trim_matches('/'))
}

/// The outermost folders with logs, their index or the WAL that are on no volume.
pub(crate) fn list_unkept_folders(files: &OwnFiles) -> Option<Vec<String>> {
    const KEYS: [&str; 3] =
        ["common.path_prefix", ".active_index_directory", "storage_config.boltdb.directory"];

    let mounts = &files.outline.launcher()?.mounts;
    let scalars = files.scalars().into_iter().filter(|(path, _)| KEYS.iter().any(|key| path.ends_with(key)));
    let mut folders: Vec<_> = scalars.map(|(_, folder)| folder.to_owned()).collect();
    folders.extend(implied_index_folder(files));
    folders.push(files.facts.files.wal_folder.clone()?);
    if files.facts.durability.chunks().known() != Some(ChunkStore::ObjectStore) {
        folders.push(files.facts.files.chunk_folder.clone()?);
    }
    if folders.iter().any(|folder| folder.contains('$') || folder.contains("..")) {
        return None;
    }

    let mut folders: Vec<_> = folders.iter().map(|folder| to_absolute(folder)).collect();
    sort::by(&mut folders, Ord::cmp);
    // A copy of a folder with a volume inside it would be unpacked over that volume.
    folders.retain(|folder| !mounts.iter().any(|mount| is_within(folder, mount) || is_within(mount, folder)));
    folders.dedup_by(|inner, outer| is_within(inner, outer));
    (!folders.is_empty()).then_some(folders)
}

impl Standalone<'_> {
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
            let names: Vec<_> = files.iter().map(|name| quote(name)).collect();
            format!("docker compose -f {}", names.join(" -f "))
        }
    }

    fn container(&self) -> String {
        format!("\"$({} ps -aq {})\"", self.compose_command(), self.service)
    }

    fn requests(&self) -> Requests {
        let port = listen_port(self.files.as_ref().map(|files| &files.outline));
        if self.platform.is_kubernetes() {
            return Requests::ToPod { port };
        }

        let published = self.launcher().map_or(&[][..], |launcher| &launcher.published_ports);
        if let Some((_, address)) = published.iter().find(|(target, _)| target.to_string() == port) {
            return Requests::Direct { program: "curl".to_owned(), address: address.clone() };
        }
        let program = match self.platform {
            InstallMethod::Compose => {
                format!("docker run --rm --network container:{} \\\n  curlimages/curl", self.container())
            }
            _ => "curl".to_owned(),
        };
        Requests::Direct { program, address: format!("localhost:{port}") }
    }

    /// The image has folders of its own, so an archive without logs isn't empty. tar fails if it lacks a named member.
    fn list_archive(&self, name: &str, folder: &str, now: ClusterShape) -> String {
        let mut command = format!("tar -tf {name}.tar");
        let Some(files) = &self.files else { return command + " | grep -E '(chunks|wal)/.'" };

        let mut needed = Vec::new();
        if now.chunks() != ChunkStore::ObjectStore {
            needed.extend(files.facts.files.chunk_folder.as_deref().map(to_absolute));
        }
        if now.has_wal {
            needed.extend(files.facts.files.wal_folder.as_deref().map(to_absolute));
        }
        // tar counts each file for one name only, and would miss a folder inside the other.
        sort::by(&mut needed, Ord::cmp);
        needed.dedup_by(|inner, outer| is_within(inner, outer));

        let parent = folder.trim_end_matches(|c| c != '/');
        for member in
            needed.iter().filter(|it| is_within(it, folder)).filter_map(|it| it.strip_prefix(parent))
        {
            command += &format!(" {member}");
        }
        command
    }

    fn warn_of_owner(&self, folders: &[String]) -> String {
        if folders == [IMAGE_FOLDER] {
            return String::new();
        }
        format!(
            "Except at `{IMAGE_FOLDER}`, an empty volume belongs to root. Here the archive brings its owner, but on another \
             machine or after a lost disk, Loki exits with `permission denied`. Then run `docker run --rm --volumes-from {} \
             busybox chown 10001:10001 {}`, and start it again.",
            self.container(),
            folders.join(" ")
        )
    }

    fn add_mounts(&self, mounts: &[String], volumes: &str) -> Paste {
        let items: String = mounts.iter().map(|mount| format!("      - {mount}\n")).collect();
        Paste::yaml(
            "Add to your Compose file, and keep the volumes that are there",
            &format!("services:\n  {}:\n    volumes:\n{items}{volumes}", format_text(&self.service)),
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
            let chunks =
                if now.storage() == Storage::ObjectStore { now.storage() } else { Storage::OwnVolume };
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
        let requests = self.requests();
        let reason = "The old WAL goes with its pod, so Loki has to store all lines first. It takes no new ones after \
                      that, so have the next step ready.";
        self.steps.push(StepText {
            cost: "Requests fail until Loki runs again",
            pastes: vec![requests.drain("Run in your terminal")],
            check: Some(requests.check_drain()),
            ..StepText::new("Stop and flush", join_sentences([reason, warn_of_probe(now)]))
        });
        let mut pastes = Vec::from(volume_pastes(&self.service, &folders, now.recovery));
        pastes.extend([follow_log(&self.service), Paste::command(APPLY_MANIFESTS)]);
        self.steps.push(StepText {
            pastes,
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
        let container = self.container();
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
            listings.push(self.list_archive(&name, folder, now));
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
            format!(
                "run `{compose} start {service}`, start any client that you have stopped, and change nothing"
            ),
        );
        self.steps.push(StepText {
            caveats,
            cost: "Requests fail until Loki runs again",
            pastes: vec![Paste::shell("Only if the copy is large, run for each client", format!("{compose} stop YOUR_CLIENT")), Paste::shell("Run in the folder of your Compose file", save.join(" &&\n"))],
            check: Some(check.with(listings.join(" && "))),
            ..StepText::new(
                "Stop Loki, and copy its data out",
                "A stopped container keeps its files, but a new one starts without them. So don’t run `down` or `up` yet. \
                 Promtail and Alloy drop lines after 4 to 9 minutes without Loki, so stop them too if the copy is large. \
                 Expect a gap in the logs of a client that doesn’t save its positions.",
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
                join_sentences([
                    "A named volume outlasts its container. Only `down --volumes` deletes it.",
                    &self.warn_of_owner(&folders),
                ]),
            )
        });
        self.steps.push(StepText {
            pastes: vec![
                Paste::command(restore.join(" &&\n")),
                Paste::shell(
                    "Run for each client that you have stopped",
                    format!("{compose} start YOUR_CLIENT"),
                ),
            ],
            check: Some(
                Check::new(
                    "this prints `ready` within a minute or two",
                    "read Loki’s log, and keep the archive",
                )
                .with(self.requests().get("/ready")),
            ),
            ..StepText::new(
                "Copy the data back, and start",
                "Loki finds its chunks where they were, and replays its WAL.",
            )
        });
        Ok(())
    }

    fn take_config_out(&mut self) {
        let given = self.launcher().map_or(&[][..], |launcher| &launcher.given_files);
        let mut name = "loki-from-image.yaml".to_owned();
        let mut number = 1;
        while given.contains(&name) {
            number += 1;
            name = format!("loki-from-image-{number}.yaml");
        }

        // The folder may have further files.
        let copy = format!(
            "test ! -e {name} &&\n{} cp {}:{IMAGE_CONFIG} {name} && echo Copied",
            self.compose_command(),
            self.service
        );
        self.steps.push(StepText {
            pastes: vec![Paste::command(copy), self.add_mounts(&[format!("./{name}:{IMAGE_CONFIG}:ro")], "")],
            check: Some(Check::new("it prints `Copied`", "use a name that no file has yet")),
            ..StepText::new(
                "Take the configuration out",
                "Loki reads the file in its image, which you can’t edit there. The next step edits this copy.",
            )
        });
    }

    fn add_bucket(&mut self, day: &str, recovery: Recovery) -> Result<(), Obstacle> {
        let requests = self.requests();
        let uses_config_of_image = self.launcher().is_some_and(|launcher| launcher.uses_config_of_image);
        let version = self.launcher().and_then(|launcher| launcher.loki_version);
        let period =
            ValueEdit::Append { list: PERIODS_KEY.to_owned(), item: format_item(&new_period(None, day)) };
        let mut edits = aws_values("storage_config");
        if self.files.as_deref().is_none_or(OwnFiles::may_have_thanos_switch) {
            edits.push(keep_old_clients("storage_config"));
        }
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

        if uses_config_of_image {
            self.take_config_out();
        }

        let service = &self.service;
        let compose = self.compose_command();
        let is_built_in = self.launcher().is_some_and(|launcher| launcher.has_config_built_in);
        let restart = match self.platform {
            InstallMethod::Compose => {
                let build = if is_built_in { " --build" } else { "" };
                Paste::command(format!("{compose} up -d{build} --force-recreate --no-deps {service}"))
            }
            InstallMethod::Process => {
                Paste::shell("Restart Loki. With systemd, run", "systemctl restart YOUR_UNIT")
            }
            _ => Paste::command(format!(
                "{APPLY_MANIFESTS} &&\nkubectl rollout restart {} -n NAMESPACE YOUR_WORKLOAD",
                workload_kind(recovery)
            )),
        };
        let place = match self.platform {
            InstallMethod::Compose if is_built_in => {
                "Merge into the configuration from which your image is built"
            }
            InstallMethod::Compose | InstallMethod::Process => "Merge into Loki’s configuration",
            _ => "Merge into Loki’s configuration, in its ConfigMap",
        };
        let mut pastes = to_pastes(&edits, place, None);
        if recovery == Recovery::RollingDeployment {
            let place = "Merge into the Deployment, so that two pods never share the volume";
            pastes.push(Paste::yaml(place, &format!("spec:{RECREATE}")));
        }
        pastes.push(restart);
        let mut caveats = bucket_caveats(self.platform);
        if version.is_none() {
            caveats.push(explain_thanos_switch());
        }
        let mut reason = describe_new_period(day);
        if self.files.is_none() && self.platform == InstallMethod::Compose {
            reason += " First check that Loki’s folder is on a volume: without one, a new container deletes your logs.";
        }
        self.steps.push(StepText {
            caveats,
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
