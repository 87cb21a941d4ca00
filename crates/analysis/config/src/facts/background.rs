//! Finds the work that Loki is configured to do in the background, but that no pod does.

use std::path::Path;

use ringside_cluster::facts::Unattended;
use ringside_engine::sim::Target;

use super::find_likeliest_deployer;
use super::process::read_with;
use crate::helm::get_bool;
use crate::manifests::installation::Installation;
use crate::manifests::workload::Workload;
use crate::source::file::ConfigFile;
use crate::syntax::yaml::Node;
use crate::value::parse_bool;

const RULES_FOLDER_KEY: &str = "ruler.storage.local.directory";

/// Which of the background work some pod can do.
struct Workers {
    has_compactor: bool,
    has_ruler: bool,
    /// Whether anything may put files into the folder from which the ruler reads.
    may_have_rule_files: bool,
}

/// The targets that run both the compactor and the ruler. `read` did so before `backend` existed.
const fn runs_both(target: Target, is_legacy_read: bool) -> bool {
    matches!((target, is_legacy_read), (Target::All | Target::Backend, _) | (Target::Read, true))
}

/// `None` unless the values describe all pods.
fn read_workers(file: &ConfigFile<'_>) -> Option<Workers> {
    const FILE_SOURCES: [&str; 4] = [
        "ruler.directories",
        "ruler.extraVolumeMounts",
        "global.extraVolumeMounts",
        "defaults.extraVolumeMounts",
    ];

    let pods = &file.topology.as_ref().filter(|it| !it.pods.is_empty() && !file.lacks_base())?.pods;
    let is_before_backend = file.chart_version.major_minor().0 < 5;
    let is_legacy_read = get_bool(file.values(), "read.legacyReadTarget", is_before_backend)?;
    let has_both = pods.iter().any(|it| runs_both(it.target, is_legacy_read));
    let has = |target| has_both || pods.iter().any(|it| it.target == target);
    Some(Workers {
        has_compactor: has(Target::Compactor),
        has_ruler: has(Target::Ruler),
        may_have_rule_files: has_both
            || get_bool(file.values(), "ruler.sidecar", false) != Some(false)
            || FILE_SOURCES.iter().any(|key| file.values().node_at(key).is_some_and(Node::is_filled)),
    })
}

/// Whether the values leave out every pod that could delete old logs.
pub(super) fn lacks_compactor(file: &ConfigFile<'_>) -> bool {
    read_workers(file).is_some_and(|workers| !workers.has_compactor)
}

pub(super) fn find_unattended(file: &ConfigFile<'_>) -> Vec<Unattended> {
    read_workers(file).map(|workers| compare_with_settings(file, &workers)).unwrap_or_default()
}

fn compare_with_settings(file: &ConfigFile<'_>, workers: &Workers) -> Vec<Unattended> {
    let (deployer, mode) = find_likeliest_deployer(file);
    let is_on = |key| {
        let setting = read_with(file, deployer, mode, |reader| reader.parsed_setting(key, parse_bool, false));
        setting.is_ok_and(|it| it.value)
    };
    let mut unattended = Vec::new();
    if !workers.has_compactor && is_on("compactor.retention_enabled") {
        unattended.push(Unattended::Retention);
    }
    if workers.has_ruler && workers.may_have_rule_files {
        return unattended;
    }

    // The chart demands a bucket for the ruler, so a bucket says nothing about rules.
    let has_rules = file.explicit_node("ruler.alertmanager_url").is_some_and(Node::is_filled)
        || file.values().node_at("ruler.directories").is_some_and(Node::is_filled)
        || is_on("ruler.remote_write.enabled");
    let reads_folder = file.explicit_node("ruler.storage.type").and_then(Node::literal) == Some("local");
    if has_rules && !workers.has_ruler {
        unattended.push(Unattended::Rules);
    } else if has_rules && reads_folder {
        unattended.push(Unattended::RuleFiles);
    }
    unattended
}

impl Installation {
    fn read_workers(&self) -> Workers {
        let runs = |pods: &Workload, wanted| {
            let is_loki_2 = pods.loki.as_ref().and_then(|loki| loki.version).is_some_and(|it| it < (3, 0));
            let is_legacy_read = pods.flag("legacy-read-mode").map_or(is_loki_2, |value| value != "false");
            pods.runs(|target| target == wanted || runs_both(target, is_legacy_read))
        };
        let folder = Path::new(self.config_at(RULES_FOLDER_KEY).text().unwrap_or_default());
        let mounts_rules = |pods: &Workload| {
            let container = pods.loki.iter().flat_map(|loki| &loki.container);
            let mounts = container.flat_map(|container| container.get("volumeMounts").items());
            let mut paths = mounts.map(|mount| Path::new(mount.text_at("mountPath")));
            paths.any(|path| path.starts_with(folder) || folder.starts_with(path))
        };
        let mut rulers = self.workloads.values().filter(|pods| runs(pods, Target::Ruler)).peekable();
        Workers {
            has_compactor: self.workloads.values().any(|pods| runs(pods, Target::Compactor)),
            has_ruler: rulers.peek().is_some(),
            may_have_rule_files: rulers.any(mounts_rules),
        }
    }

    pub(super) fn lacks_compactor(&self) -> bool {
        !self.read_workers().has_compactor
    }

    /// `file` is the installation's configuration.
    pub(crate) fn find_unattended(&self, file: &ConfigFile<'_>) -> Vec<Unattended> {
        compare_with_settings(file, &self.read_workers())
    }
}
