//! The settings with which a workload runs Loki: its configuration file, and the flags that override it.

use super::object::{ObjectId, Objects, file_content};
use super::workload::Workload;
use super::yaml::{Node, parse_documents};
use crate::examine::{Certainty, examine_with};
use crate::facts::read_settings;
pub use crate::facts::settings::{
    HEARTBEAT_PERIOD_KEY, HEARTBEAT_TIMEOUT_KEY, STORE_KEY, ZONE_AWARENESS_KEY,
};
use crate::source::shared_flags::{Process, share};
use crate::source::startup::Startup;
use crate::{
    ConfigChange, ConfigError, ConfigFlavour, ConfigReport, ConfigValue, EffectiveValue, MAX_BYTES,
    ValueOrigin, examine, source,
};

/// Loki's configuration file, as found in a ConfigMap or Secret.
#[derive(Debug, Clone)]
pub struct ConfigFile {
    pub text: String,
    pub root: Node,
    /// Its lines are those of the manifests.
    pub report: ConfigReport,
    /// The line of the manifests on which it starts.
    first_line: usize,
    /// Whether its lines are lines of the manifests, which they aren't if it is quoted or encoded.
    is_verbatim: bool,
}

/// An object and one of its keys.
pub type FileId = (ObjectId, String);

/// Finds the file that `-config.file` names. An excerpt, which has no flags, gets the usual key.
pub fn locate_config(workload: &Workload, objects: &Objects) -> Option<FileId> {
    let has_key = |(id, key): &FileId| {
        let object = objects.get(id).unwrap_or(Node::null());
        ["data", "stringData"].iter().any(|field| !object.get(field).get(key).is_null())
    };
    let loki = workload.loki.as_ref()?;
    if workload.flag("config.file").is_none() && workload.references.is_empty() {
        return Some((workload.id.sibling("ConfigMap", "loki"), "config.yaml".to_owned())).filter(has_key);
    }
    // This is the default of Loki's image.
    let path = workload.flag("config.file").unwrap_or("/etc/loki/local-config.yaml");
    loki.file_sources(&workload.id, path)?.into_iter().find(has_key)
}

impl ConfigFile {
    /// `None` if the file isn't Loki's configuration, or can't be parsed.
    pub(super) fn read(
        (id, key): &FileId,
        objects: &Objects,
        version: Option<(u32, u32)>,
        startup: &Startup,
    ) -> Option<Self> {
        let (text, node) =
            file_content(id, objects.get(id)?, key).filter(|(text, _)| text.len() <= MAX_BYTES)?;
        let is_verbatim = node.is_literal_block() && node.text() == Some(&text);
        // The parser puts a block's start at its first line that isn't empty.
        let blank_lines =
            if is_verbatim { text.lines().take_while(|line| line.is_empty()).count() } else { 0 };
        // Which keys Loki accepts depends on its version, which the doctor takes from an image in the text.
        let image = version.map(|(major, minor)| format!("\n# grafana/loki:{major}.{minor}.0\n"));
        let text = text + &image.unwrap_or_default();
        let report = examine_with(&text, startup, Certainty::Likely)
            .ok()
            .filter(|report| report.flavour == ConfigFlavour::Loki)?;
        let root = parse_documents(&without_variable_braces(&text)).ok()?.pop()?;
        let first_line = node.line.saturating_sub(blank_lines);
        let file = Self { text, root, report, first_line, is_verbatim };
        let mut report = file.report.clone();
        for value in &mut report.effective {
            if let ValueOrigin::Given { line } | ValueOrigin::Derived { line: Some(line), .. } =
                &mut value.origin
            {
                *line = file.manifest_line(*line);
            }
        }
        Some(Self { report, ..file })
    }

    /// What one workload makes of it.
    pub(super) fn values_for(&self, workload: &Workload) -> Vec<EffectiveValue> {
        let file = source::file::ConfigFile::read(&self.text, &to_startup(&[workload]));
        file.map(|file| read_settings(&file).values).unwrap_or_default()
    }

    pub fn manifest_line(&self, line: usize) -> usize {
        if self.is_verbatim { self.first_line + line.saturating_sub(1) } else { self.first_line }
    }
}

/// Turns each `${NAME}` into `$(NAME)`. Loki expands them before it parses the file, and with their braces
/// `{a: ${B}}` isn't YAML.
fn without_variable_braces(text: &str) -> String {
    let mut parts = text.split("${");
    let start = parts.next().unwrap_or_default().to_owned();
    parts.fold(start, |text, part| text + "$(" + &part.replacen('}', ")", 1))
}

/// The report for a configuration that isn't available: every value is unknown.
pub(crate) fn unknown_report() -> Result<ConfigReport, ConfigError> {
    let mut report = examine("common: {}\n")?;
    report.findings.clear();
    report.effective.iter_mut().for_each(|value| value.value = ConfigValue::Unknown);
    Ok(report)
}

/// The flags that count where these workloads run together.
pub(super) fn to_startup(workloads: &[&Workload]) -> Startup {
    let containers = workloads.iter().flat_map(|workload| &workload.loki);
    let processes: Vec<_> = containers.map(|loki| Process::new(loki.flags.clone().into_iter())).collect();
    Startup { flags: share(&processes), omits_fixes: true, ..Startup::default() }
}

/// Whether `change`, of the setting `key` of Loki's configuration, decides where logs are or how Loki is reached.
pub fn is_risky_setting(key: &str, change: &ConfigChange) -> bool {
    const LOCATIONS: [&str; 11] = [
        "account_name",
        "bucket_name",
        "bucketnames",
        "chunks_directory",
        "container_name",
        "directory",
        "endpoint",
        "object_prefix",
        "path_prefix",
        "s3",
        "storage_prefix",
    ];

    let is_storage = key.starts_with("common.") || key.starts_with("storage_config.");
    match key {
        "auth_enabled" => true,
        "common.storage" | "storage_config" => change.was.is_some(),
        "server.http_listen_port" | "server.grpc_listen_port" | "memberlist.bind_port" => {
            change.was.is_some() && change.is.is_some()
        }
        _ => is_storage && key.rsplit('.').next().is_some_and(|last| LOCATIONS.contains(&last)),
    }
}
