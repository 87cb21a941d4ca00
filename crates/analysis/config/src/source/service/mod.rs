//! Finds what starts Loki in a text: the services of a Compose file, the workloads in manifests, or the commands
//! of a unit or a script.

mod reader;

use ringside_cluster::facts::{Fact, InstallMethod, Launcher, Leftover, Reason, Recovery};

use self::reader::ServiceReader;
use super::flags::{self, Flag};
use crate::ConfigError;
use crate::helm::versions::parse_loki_version;
use crate::minio::MinioServer;
use crate::mounts::{MAX_MOUNTS, Mount, Mounts, Root, Volume, has_variable};
use crate::syntax::error::MAX_BYTES;
use crate::syntax::template_mask::is_template;
use crate::syntax::yaml::{NodeId, YamlTree};
use crate::target::RingUser;
use crate::value::display_value;

/// With aliases, a small text can repeat a large service many times.
const MAX_SERVICES: usize = 64;
const OFFICIAL_IMAGE: &str = "grafana/loki";
const IMAGE_CONFIG_PATH: &str = "/etc/loki/local-config.yaml";

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum ImageVersion {
    Known((u32, u32)),
    /// A tag such as `latest`, or a variable. The host may have pulled it years ago.
    Floating,
    /// A binary, or an image that the user builds.
    #[default]
    Custom,
}

/// Processes of Loki that are started in the same way.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LokiService {
    /// The names under which the other containers of a Compose file reach it.
    pub(crate) hosts: Vec<String>,
    pub(crate) version: ImageVersion,
    pub(crate) flags: Vec<Flag>,
    /// `None` if a variable decides.
    pub(crate) replicas: Option<usize>,
    /// The file on the host that is mounted as its configuration.
    pub(crate) mounted_config: Option<String>,
    pub(crate) mounts: Mounts,
    /// `None` until it is known what starts it.
    pub(crate) platform: Option<InstallMethod>,
    /// `None` if its file has no restart policy.
    pub(crate) recovery: Option<Fact<Recovery>>,
    /// Its `stop_grace_period`.
    pub(crate) grace_secs: Option<usize>,
    /// Those in the same Compose file.
    pub(crate) minio_servers: Vec<MinioServer>,
    pub(crate) health_check: Option<HealthCheck>,
    /// What its Compose service has that may matter, and isn't read.
    pub(crate) unread: Vec<String>,
    pub(crate) leftovers: Vec<Leftover>,
    /// Each only counts if Loki keeps logs below that path.
    pub(crate) leftovers_by_mount: Vec<(String, Leftover)>,
    /// Whether Compose would merge its mounts with those of a service that it extends.
    pub(crate) needs_merging: bool,
    /// Whether its command creates folders or sets their owner.
    prepares_folders: bool,
    has_profiles: bool,
    published_ports: Vec<(u16, String)>,
    is_for_swarm: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct HealthCheck {
    pub(crate) line: usize,
    pub(crate) asks_ready: bool,
    /// The program that it expects in Grafana's image. `None` for other images, which may have any.
    pub(crate) tool: Option<&'static str>,
    /// Whether the service has settings that only Swarm reads.
    pub(crate) is_for_swarm: bool,
}

impl LokiService {
    pub(crate) fn flag(&self, name: &str) -> Option<&Flag> {
        self.flags.iter().rfind(|flag| flag.name == name)
    }

    /// Where its configuration is on the host or, if that isn't known, where Loki looks for it.
    pub(crate) fn config_path(&self) -> &str {
        let own_path = self.flag("config.file").map_or(IMAGE_CONFIG_PATH, |flag| &flag.value);
        self.mounted_config.as_deref().unwrap_or(own_path)
    }

    /// Only a Compose file shows every mount, and so that nothing replaces the file in the image.
    pub(crate) fn uses_config_of_image(&self) -> bool {
        !self.hosts.is_empty()
            && self.version != ImageVersion::Custom
            && self.mounted_config.is_none()
            && self.has_usual_config_path()
    }

    pub(crate) fn has_usual_config_path(&self) -> bool {
        self.config_path() == IMAGE_CONFIG_PATH
    }

    pub(crate) fn has_ingester(&self) -> bool {
        self.flag("target")
            .is_none_or(|target| has_variable(&target.value) || RingUser::Ingester.is_in(&target.value))
    }

    /// The settings of the file in Grafana's image.
    pub(crate) fn config_of_image(&self) -> String {
        let is_old = matches!(self.version, ImageVersion::Known((..3, _)));
        config_of_image(is_old)
    }

    /// Tells the launcher of this service how commands reach it.
    pub(crate) fn add_access_to(&self, launcher: &mut Launcher) {
        if self.hosts.first() == launcher.service.as_ref() {
            launcher.published_ports.extend(self.published_ports.iter().cloned());
            launcher.is_for_swarm |= self.is_for_swarm;
        }
    }

    /// False for a step that only prepares Loki's start, and for a service that is turned off.
    pub(crate) fn keeps_running(&self) -> bool {
        let is_preparation = match self.flags.iter().filter(|flag| flag.name == "config.file").count() {
            0 => self.prepares_folders,
            1 => self.flag("verify-config").is_some_and(|flag| flag.value != "false"),
            _ => false,
        };
        !is_preparation && self.replicas != Some(0)
    }

    /// Takes pairs of a source on the host and a target in the container.
    fn with_mounted_config<'a>(self, mounts: impl Iterator<Item = (&'a str, &'a str)>) -> Self {
        let covering = mounts.filter_map(|(source, target)| {
            let rest = self.config_path().strip_prefix(target.trim_end_matches('/'))?;
            (rest.is_empty() || rest.starts_with('/')).then_some((source, rest))
        });
        let innermost = covering.min_by_key(|(_, rest)| rest.len());
        let mounted_config = innermost.map(|(source, rest)| [source.trim_end_matches('/'), rest].concat());
        Self { mounted_config, ..self }
    }
}

/// The settings of `/etc/loki/local-config.yaml` in Grafana's image (loki cmd/loki/loki-docker-config.yaml).
pub fn config_of_image(is_before_3: bool) -> String {
    let (store, schema) = if is_before_3 { ("boltdb-shipper", "v11") } else { ("tsdb", "v13") };
    format!(
        "auth_enabled: false
server:
  http_listen_port: 3100
common:
  instance_addr: 127.0.0.1
  path_prefix: /loki
  replication_factor: 1
  ring:
    kvstore: {{store: inmemory}}
  storage:
    filesystem: {{chunks_directory: /loki/chunks, rules_directory: /loki/rules}}
schema_config:
  configs:
    - {{from: \"2020-10-24\", store: {store}, object_store: filesystem, schema: {schema}, index: {{prefix: index_, period: 24h}}}}
"
    )
}

pub fn find_services(text: &str) -> Vec<LokiService> {
    if text.len() > MAX_BYTES || !text.contains("loki") {
        return Vec::new();
    }
    let mut tree = YamlTree::parse(text, 0..text.len()).unwrap_or_default();
    let is_complete = resolve_extends(&mut tree).is_some();
    let reader = ServiceReader { text, tree: &tree };
    let in_yaml = tree.documents.iter().flat_map(|&document| {
        let objects = tree.items_at(document, "items").chain([document]);
        reader.compose_services(document).chain(objects.filter_map(move |object| reader.workload(object)))
    });
    let mut services: Vec<_> = in_yaml.take(MAX_SERVICES).collect();
    if services.is_empty() {
        services = find_commands(text);
    }
    if services.iter().any(LokiService::keeps_running) {
        services.retain(LokiService::keeps_running);
    }
    set_strays_aside(&mut services);
    if !is_complete {
        for service in &mut services {
            service.replicas = None;
            service.mounts.root = Root::Unknown;
            service.recovery.get_or_insert_with(unknown_recovery);
        }
    }
    services
}

/// The image's configuration keeps its ring in memory, so such a Loki is no part of the others' cluster.
fn set_strays_aside(services: &mut Vec<LokiService>) {
    if services.iter().any(|it| it.has_ingester() && !it.uses_config_of_image()) {
        let strays = services.extract_if(.., |it| it.uses_config_of_image() && !it.has_profiles);
        let leftovers: Vec<_> = strays
            .map(|it| Leftover::Process(format!("the service {}", display_value(&it.hosts[0]))))
            .collect();
        services[0].leftovers.extend(leftovers);
    }
}

/// Why a text that is meant as a Compose file with Loki can't be parsed.
pub(crate) fn find_compose_error(text: &str) -> Option<ConfigError> {
    let is_compose = text.contains(OFFICIAL_IMAGE) && text.lines().any(|line| line.trim_end() == "services:");
    let is_wrapped = || is_template(text) || ["```", "#!/", "~~~"].iter().any(|mark| text.contains(mark));
    if is_compose && !is_wrapped() { YamlTree::parse(text, 0..text.len()).err() } else { None }
}

fn unknown_recovery() -> Fact<Recovery> {
    Fact::Unknown(Reason::Key("restart".to_owned()), vec![Recovery::ByHand, Recovery::InPlace])
}

/// Gives each service of a Compose file the keys of those that it extends. `None` if one is in another file, and
/// so may be a further Loki.
fn resolve_extends(tree: &mut YamlTree) -> Option<()> {
    const MAX_ANCESTORS: usize = 4;

    let Some(root) = tree.documents.iter().find_map(|document| compose_root(tree, *document)) else {
        return Some(());
    };
    let services: Vec<_> =
        tree.node(root).entries().iter().map(|entry| entry.value.node).take(MAX_SERVICES).collect();
    for service in services {
        let mut ancestor = service;
        for _ in 0..MAX_ANCESTORS {
            if tree.find(ancestor, "extends.file").is_some() {
                return None;
            }
            let Some(name) = tree.text_at(ancestor, "extends.service").or(tree.text_at(ancestor, "extends"))
            else {
                break;
            };
            ancestor = tree.get(root, name)?.value.node;
            tree.inherit(service, ancestor);
        }
    }
    Some(())
}

/// The mapping of services, if the document is a Compose file. The first format had them at the top.
pub(crate) fn compose_root(tree: &YamlTree, document: NodeId) -> Option<NodeId> {
    if tree.text_at(document, "loki.image").is_some() {
        return Some(document);
    }
    let services = tree.own_entry(document, "services")?.value.node;
    let is_container =
        |service| ["image", "build", "command"].iter().any(|key| tree.get(service, key).is_some());
    tree.node(services).entries().iter().any(|entry| is_container(entry.value.node)).then_some(services)
}

fn find_commands(text: &str) -> Vec<LokiService> {
    let lines: Vec<_> = flags::uncommented_lines(text).collect();
    let working_dir = lines.iter().find_map(|(line, _)| line.trim().strip_prefix("WorkingDirectory="));
    let commands = lines.split_inclusive(|(line, _)| !line.trim_end().ends_with('\\'));
    let services = commands.filter_map(|command| {
        let words = command.iter().flat_map(|(line, _)| line.split([' ', '\t', '=', '"', '\'']));
        let leading_words = words.clone().take_while(|word| !word.ends_with("-config.file"));
        // Docker's own options come first, and may also name a container or a network after Loki.
        let version = leading_words.filter_map(loki_version).last()?;
        if words.clone().any(|word| word.contains("promtail")) {
            return None;
        }
        let flags = flags::scan_command(command.iter().copied());
        let platform = Some(InstallMethod::Process);
        let service = LokiService { version, flags, platform, replicas: Some(1), ..LokiService::default() };
        service.flag("config.file")?;
        let has_container = words.clone().any(|word| word.ends_with("docker") || word.ends_with("podman"));
        let root =
            if version == ImageVersion::Custom && !has_container { Root::Machine } else { Root::Unknown };
        let volumes =
            words.clone().filter_map(split_mount).map(|(_, target)| Mount::new(target, Volume::Persistent));
        let in_memory = words.clone().zip(words.clone().skip(1)).filter(|(option, _)| *option == "--tmpfs");
        let list = volumes.chain(in_memory.map(|(_, mount)| to_tmpfs(mount))).take(MAX_MOUNTS).collect();
        let mut mounts = Mounts { list, root, ..Mounts::default() };
        if let (Root::Machine, Some(folder)) = (root, working_dir) {
            mounts.working_dir = folder.to_owned();
        }
        Some(LokiService { mounts, ..service.with_mounted_config(words.filter_map(split_mount)) })
    });
    services.take(MAX_SERVICES).collect()
}

/// `None` unless `word` is Loki's image or the path of its binary.
fn loki_version(word: &str) -> Option<ImageVersion> {
    let file = word.split('@').next()?.rsplit(['/', '\\']).next()?;
    let (name, tag) = file.split_once(':').unwrap_or((file, ""));
    let is_download =
        ["loki-linux", "loki-darwin", "loki-windows", "loki-{{"].iter().any(|start| name.starts_with(start));
    if !is_download && !matches!(name, "loki" | "grafana-loki" | "loki.exe") {
        return None;
    }
    let is_official = word.contains(OFFICIAL_IMAGE);
    Some(match parse_loki_version(tag) {
        // Other images may have version numbers of their own.
        Some(version) if is_official || (2..10).contains(&version.0) => ImageVersion::Known(version),
        _ if is_official => ImageVersion::Floating,
        _ => ImageVersion::Custom,
    })
}

/// Takes a path, which may have options after a colon.
fn to_tmpfs(mount: &str) -> Mount {
    Mount::new(mount.split_once(':').map_or(mount, |(path, _)| path), Volume::Tmpfs)
}

/// Splits `./loki.yaml:/etc/loki.yaml:ro`. The source may have a colon itself, after the letter of a drive.
fn split_mount(mount: &str) -> Option<(&str, &str)> {
    let (source, rest) = mount.split_at(mount.rfind(":/")?);
    Some((source, rest.split(':').nth(1)?))
}
