//! What is known about a configuration besides its text: the version, the flags and the number of processes.

use std::collections::BTreeSet;

use ringside_cluster::facts::{Fact, InstallMethod, Leftover, Recovery, ResourceNames};
use ringside_cluster::version::Version;

use super::service::{ImageVersion, LokiService};
use super::shared_flags::{Process, SharedFlags, share};
use super::wrapper::ChartRef;
use crate::minio::MinioServer;
use crate::mounts::{MAX_MOUNTS, Mounts, Root, Volume};
use crate::release::documents::SourceFile;

#[derive(Debug, Clone, Default)]
pub(crate) struct Startup {
    /// Those in the command of Helm from which the values were made.
    pub(crate) names: Option<ResourceNames>,
    pub(crate) version: Option<(u32, u32)>,
    pub(crate) flags: SharedFlags,
    /// The number of Loki's processes in the setup, whichever configuration they read.
    pub(crate) process_count: Option<usize>,
    /// How many of those run an ingester, and with which `-target`.
    pub(crate) ingester_count: Option<usize>,
    pub(crate) ingester_target: Option<String>,
    /// Those of each service with ingesters.
    pub(crate) mounts: Vec<Mounts>,
    pub(crate) has_all_mounts: bool,
    pub(crate) leftovers_by_mount: Vec<(String, Leftover)>,
    pub(crate) platform: Option<InstallMethod>,
    /// The first of them in a Compose file.
    pub(crate) ingester_service: Option<String>,
    pub(crate) recovery: Option<Fact<Recovery>>,
    pub(crate) grace_secs: Option<usize>,
    pub(crate) minio_servers: Vec<MinioServer>,
    pub(crate) uses_config_of_image: bool,
    pub(crate) has_config_built_in: bool,
    /// The names of their containers.
    pub(crate) hosts: BTreeSet<String>,
    /// Whether the processes are replicas or components of one Loki, and not several Lokis side by side.
    pub(crate) is_one_cluster: bool,
    /// Whether the configuration has another name than the file that the processes read.
    pub(crate) is_guess: bool,
    /// Whether the file's name says that a tool fills it in.
    pub(crate) is_template: bool,
    /// The first file that starts Loki with this configuration.
    pub(crate) launcher_text: Option<String>,
    /// The files of a Helm release, if the text joins several.
    pub(crate) files: Vec<SourceFile>,
    /// The chart of the command from which the text was generated.
    pub(crate) chart: Option<ChartRef>,
    /// It applies unless the text names an exact version.
    pub(crate) chart_version: Option<Version>,
    /// Whether the caller has no use for fixes. Verifying each takes as long as the whole check.
    pub(crate) omits_fixes: bool,
    /// Whether it has no use for the finding that another chart version would differ, for which each is checked.
    pub(crate) omits_other_charts: bool,
}

impl Startup {
    /// Takes the services that read the configuration, each with all services of its file.
    pub(crate) fn new(readers: &[(&LokiService, &[LokiService])], is_guess: bool) -> Self {
        let mut startup = Self { is_guess, ..Self::default() };
        let mut versions = BTreeSet::new();
        let mut processes = Vec::new();
        for (service, all) in readers {
            if let ImageVersion::Known(version) = service.version {
                versions.insert(version);
            }
            processes
                .push(Process::new(service.flags.iter().map(|flag| (flag.name.clone(), flag.value.clone()))));

            // Two files may be alternatives, or one may override the other, so their numbers don't add up.
            let process_count = all.iter().map(|service| service.replicas).sum();
            startup.process_count = startup.process_count.max(process_count);
            startup.add_ingesters(all);
            if service.has_ingester() {
                startup.leftovers_by_mount.extend(service.leftovers_by_mount.iter().cloned());
            }
            startup.hosts.extend(all.iter().flat_map(|service| service.hosts.clone()));
            let target = service.flag("target").map(|flag| flag.value.as_str());
            startup.is_one_cluster |= service.replicas > Some(1)
                || matches!(target, Some("read" | "write" | "distributor" | "ingester" | "querier"));
        }
        if versions.len() == 1 {
            startup.version = versions.pop_first();
        }
        startup.flags = share(&processes);
        startup
    }

    fn add_ingesters(&mut self, services: &[LokiService]) {
        let target_of = |service: &LokiService| service.flag("target").map(|flag| flag.value.clone());
        let mut ingesters: Vec<_> = services.iter().collect();
        if ingesters.iter().filter_map(|service| target_of(service)).any(|target| target.contains(['$', '{']))
        {
            return;
        }
        ingesters.retain(|service| service.has_ingester());
        self.ingester_count = self.ingester_count.max(ingesters.iter().map(|service| service.replicas).sum());
        if let Some(first) = ingesters.first() {
            // A second file may add to the mounts of the first, or be an alternative to it.
            let is_same_file = self.platform.is_none()
                || self.has_all_mounts
                    && self.ingester_service.as_ref() == first.hosts.first()
                    && self
                        .mounts
                        .iter()
                        .take(1)
                        .flat_map(|it| &it.list)
                        .all(|it| first.mounts.list.contains(it));
            self.has_all_mounts = is_same_file
                && ingesters.iter().all(|it| !matches!(it.mounts.root, Root::Unknown | Root::Machine));
            self.has_config_built_in = (self.platform.is_none() || self.has_config_built_in)
                && first.version == ImageVersion::Custom
                && first.mounted_config.is_none();
            self.platform = first.platform;
            self.ingester_service = first.hosts.first().cloned();
            self.grace_secs = first.grace_secs;
            self.minio_servers.clone_from(&first.minio_servers);
            self.recovery = first.recovery.clone().or(self.recovery.take());
            self.uses_config_of_image = first.uses_config_of_image();
            self.ingester_target = target_of(first);
            self.replace_mounts(&ingesters, is_same_file);
        }
    }

    fn replace_mounts(&mut self, ingesters: &[&LokiService], is_same_file: bool) {
        // If the second file only adds to the first, a tmpfs of that is still there.
        let mut in_memory = self.mounts.pop().unwrap_or_default().list;
        in_memory.retain(|mount| mount.volume.known() == Some(Volume::Tmpfs));
        in_memory.truncate(MAX_MOUNTS);

        self.mounts = ingesters.iter().map(|service| service.mounts.clone()).collect();
        for mounts in &mut self.mounts {
            if !is_same_file && mounts.root != Root::Machine {
                mounts.list.splice(..0, in_memory.clone());
                mounts.root = Root::Unknown;
            }
        }
    }

    /// The folders at which all ingesters have a volume.
    pub(crate) fn kept_paths(&self) -> impl Iterator<Item = &str> {
        let of_first = self.mounts.first().into_iter().flat_map(Mounts::kept_paths);
        of_first.filter(|path| self.mounts.iter().all(|mounts| mounts.keeps(path)))
    }
}
