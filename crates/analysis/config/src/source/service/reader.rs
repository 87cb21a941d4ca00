//! Reads one service of a Compose file, or one workload.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::num::NonZeroU16;

use ringside_cluster::facts::{Fact, InstallMethod, Leftover, Recovery};
use ringside_engine::base::collect::CollectTree;
use ringside_engine::base::go::duration;

use super::{
    HealthCheck, ImageVersion, LokiService, MAX_SERVICES, OFFICIAL_IMAGE, compose_root, loki_version,
    split_mount, to_tmpfs, unknown_recovery,
};
use crate::leftovers::of_command;
use crate::minio::MinioServer;
use crate::mounts::{MAX_MOUNTS, Mount, Mounts, Root, Volume, has_variable, is_temporary};
use crate::source::{compose_keys, flags};
use crate::syntax::yaml::{NodeId, YamlTree};
use crate::value::display_value;

#[derive(Clone, Copy)]
pub(super) struct ServiceReader<'a> {
    pub(super) text: &'a str,
    pub(super) tree: &'a YamlTree,
}

impl<'a> ServiceReader<'a> {
    pub(super) fn compose_services(self, document: NodeId) -> impl Iterator<Item = LokiService> {
        let root = compose_root(self.tree, document);
        let entries = root.into_iter().flat_map(move |root| self.tree.node(root).entries());
        let first_entries = entries.clone().take(MAX_SERVICES);
        let servers: Vec<_> =
            first_entries.filter_map(|it| self.minio_server(document, &it.key, it.value.node)).collect();
        let services =
            entries.filter_map(move |entry| self.compose_service(document, &entry.key, entry.value.node));
        services.map(move |service| LokiService { minio_servers: servers.clone(), ..service })
    }

    fn compose_service(self, document: NodeId, name: &str, node: NodeId) -> Option<LokiService> {
        let tree = self.tree;
        let mut service = self.container(name, node, ["entrypoint", "command"])?;
        service.hosts = self.hosts(name, node);
        service.replicas = self.replicas(node, &["deploy.replicas", "scale"]);
        service.health_check = self.health_check(node);

        service.platform = Some(InstallMethod::Compose);
        service.recovery = self.recovery(node);
        let grace = duration::parse(tree.text_at(node, "stop_grace_period").unwrap_or("10s"));
        service.grace_secs = grace.ok().and_then(|time| time.as_secs().try_into().ok());

        let ports = tree.items_at(node, "ports").take(MAX_SERVICES);
        service.published_ports = ports.filter_map(|port| self.published_port(port)).collect();
        service.has_profiles = tree.get(node, "profiles").is_some();
        service.is_for_swarm = self.is_for_swarm(node);

        service.unread = compose_keys::list_unread(tree, node);
        let is_repeated =
            |key: &&str| tree.with_merged(node).filter(|map| tree.own_entry(*map, key).is_some()).count() > 1;
        service.needs_merging = tree.get(node, "extends").is_some()
            && ["volumes", "tmpfs", "configs", "deploy"].iter().any(is_repeated);
        if service.needs_merging {
            service.unread.push("the service that Loki’s extends".to_owned());
        }

        service.leftovers.extend(of_command("Loki’s container", &self.command_parts(node)));
        service.leftovers.extend((service.replicas == Some(0)).then_some(Leftover::NoReplicas));
        service.leftovers_by_mount = self.leftovers_by_mount(document, node);
        service.mounts = self.mounts(document, node);
        let volumes =
            || tree.items_at(node, "volumes").filter(|it| tree.text_at(*it, "type") != Some("tmpfs"));
        // An image of the user's own may declare volumes, and only some commands keep one without a name.
        if service.version == ImageVersion::Custom || volumes().any(|volume| self.mount(volume).is_none()) {
            service.mounts.root = Root::Unknown;
        }
        let configs = tree.items_at(node, "configs").take(MAX_SERVICES).filter_map(|config| {
            let name = tree.text_at(config, "source")?;
            let definition = tree.get(tree.get(document, "configs")?.value.node, name)?.value.node;
            Some((tree.text_at(definition, "file").unwrap_or(name), tree.text_at(config, "target")?))
        });
        Some(service.with_mounted_config(volumes().filter_map(|volume| self.mount(volume)).chain(configs)))
    }

    fn leftovers_by_mount(self, document: NodeId, service: NodeId) -> Vec<(String, Leftover)> {
        let tree = self.tree;
        let writable = |service| {
            let volumes = tree.items_at(service, "volumes").take(MAX_MOUNTS);
            volumes.filter(|it| !self.is_read_only(*it)).filter_map(|it| self.mount(it))
        };
        let own: BTreeMap<_, _> = writable(service).collect_tree();

        let temporary = own.iter().filter(|(source, _)| is_temporary(source));
        let mut found: Vec<_> = temporary
            .map(|(source, target)| ((*target).to_owned(), Leftover::TemporaryFolder(display_value(source))))
            .collect();

        let all = compose_root(tree, document).into_iter().flat_map(|root| tree.node(root).entries());
        for other in all.take(MAX_SERVICES).filter(|it| it.value.node != service) {
            let targets: Vec<_> =
                writable(other.value.node).filter_map(|(source, _)| own.get(source)).collect();
            if !targets.is_empty()
                && let Some(command) =
                    of_command(&format!("the service {}", other.key), &self.command_parts(other.value.node))
            {
                found.extend(targets.into_iter().map(|target| ((*target).to_owned(), command.clone())));
            }
        }
        found
    }

    fn command_parts(self, service: NodeId) -> Vec<&'a str> {
        self.command(service, ["entrypoint", "command"]).into_iter().map(|(part, _)| part).collect()
    }

    fn is_read_only(self, volume: NodeId) -> bool {
        let options = self.source_text(volume).and_then(|text| text.rsplit(':').next()).unwrap_or_default();
        options.split(',').any(|it| it == "ro") || self.tree.text_at(volume, "read_only") == Some("true")
    }

    /// `None` unless the file fixes the port on the host.
    fn published_port(self, port: NodeId) -> Option<(u16, String)> {
        let [target, published, host] = match self.source_text(port) {
            Some(short_form) => {
                let mut parts = short_form.trim_end_matches("/tcp").rsplitn(3, ':');
                [parts.next(), parts.next(), parts.next()]
            }
            None => ["target", "published", "host_ip"].map(|key| self.tree.text_at(port, key)),
        };
        let host = match host {
            None | Some("0.0.0.0") => "localhost".to_owned(),
            Some(address) => address.parse::<Ipv4Addr>().ok()?.to_string(),
        };
        let published: NonZeroU16 = published?.parse().ok()?;
        Some((target?.parse().ok()?, format!("{host}:{published}")))
    }

    /// The source and the target. `None` for a volume without a name.
    fn mount(self, volume: NodeId) -> Option<(&'a str, &'a str)> {
        match self.source_text(volume) {
            Some(short_form) => split_mount(short_form),
            None => self.tree.text_at(volume, "source").zip(self.tree.text_at(volume, "target")),
        }
    }

    fn mounts(self, document: NodeId, service: NodeId) -> Mounts {
        let tree = self.tree;
        let in_memory = tree.texts_at(service, "tmpfs").map(to_tmpfs);
        let volumes = tree.items_at(service, "volumes").filter_map(|volume| self.volume(document, volume));
        let list: Vec<_> = in_memory.chain(volumes).take(MAX_MOUNTS + 1).collect();
        if list.len() > MAX_MOUNTS {
            return Mounts::default();
        }

        let root =
            if tree.get(service, "volumes_from").is_some() || list.iter().any(|it| has_variable(&it.path)) {
                Root::Unknown
            } else if tree.text_at(service, "read_only") == Some("true") {
                Root::ReadOnly
            } else if self.is_for_swarm(service) {
                Root::SwarmTask
            } else {
                Root::Container
            };
        let working_dir =
            tree.get(service, "working_dir").and_then(|entry| self.source_text(entry.value.node));
        Mounts { list, root, working_dir: working_dir.unwrap_or_default().to_owned() }
    }

    fn volume(self, document: NodeId, volume: NodeId) -> Option<Mount> {
        let tree = self.tree;
        if tree.text_at(volume, "type") == Some("tmpfs") {
            return tree.text_at(volume, "target").map(to_tmpfs);
        }

        let (source, target) = self.mount(volume)?;
        let definition = tree.get(document, "volumes").and_then(|all| tree.get(all.value.node, source));
        let kind = match definition.and_then(|entry| tree.text_at(entry.value.node, "driver_opts.type")) {
            _ if self.is_read_only(volume) => Volume::ReadOnly,
            Some("tmpfs" | "ramfs") => Volume::Tmpfs,
            _ => Volume::Persistent,
        };
        Some(Mount::new(target, kind))
    }

    /// The names under which the other containers reach a service.
    fn hosts(self, name: &str, service: NodeId) -> Vec<String> {
        let aliases =
            ["container_name", "hostname"].into_iter().filter_map(|key| self.tree.text_at(service, key));
        [name].into_iter().chain(aliases).map(str::to_owned).collect()
    }

    /// The parts of a container's command, each with its line.
    fn command(self, node: NodeId, keys: [&str; 2]) -> Vec<(&'a str, usize)> {
        let tree = self.tree;
        let parts = keys.into_iter().flat_map(|key| {
            tree.items_at(node, key).chain(tree.get(node, key).map(|entry| entry.value.node))
        });
        parts.filter_map(|part| Some((self.source_text(part)?, tree.node(part).line))).collect()
    }

    fn minio_server(self, document: NodeId, name: &str, service: NodeId) -> Option<MinioServer> {
        let tree = self.tree;
        let image = tree.text_at(service, "image")?.rsplit('/').next()?;
        let command = self.command_parts(service);
        // The image also has the client, with which other services create buckets.
        let has_word =
            |word| command.iter().flat_map(|part| part.split([' ', '/', '"'])).any(|it| it == word);
        if image.split([':', '@']).next() != Some("minio") || has_word("mc") && !has_word("server") {
            return None;
        }

        let networks = tree.node_at(service, "networks").into_iter().flat_map(|node| node.entries());
        let aliases = networks.flat_map(|network| tree.texts_at(network.value.node, "aliases"));
        let mut hosts = self.hosts(name, service);
        hosts.extend(aliases.take(MAX_SERVICES).map(str::to_owned));
        Some(MinioServer::new(hosts, &command, &self.mounts(document, service)))
    }

    pub(super) fn workload(self, object: NodeId) -> Option<LokiService> {
        let tree = self.tree;
        let containers = tree.items_at(object, "spec.template.spec.containers");
        let service = containers
            .chain(tree.items_at(object, "spec.containers"))
            .take(MAX_SERVICES)
            .find_map(|node| {
                self.container(tree.text_at(node, "name").unwrap_or_default(), node, ["command", "args"])
            })?;
        let replicas = self.replicas(object, &["spec.replicas"]);
        Some(LokiService { replicas, platform: Some(InstallMethod::Manifests), ..service })
    }

    /// `None` unless the container runs Loki.
    fn container(self, name: &str, node: NodeId, command_keys: [&str; 2]) -> Option<LokiService> {
        let tree = self.tree;
        let version = match tree.text_at(node, "image").and_then(loki_version) {
            Some(version) if tree.get(node, "build").is_none() => version,
            None if name != "loki" => return None,
            _ => ImageVersion::Custom,
        };
        let parts = self.command(node, command_keys);
        let prepares_folders =
            parts.iter().any(|(part, _)| ["chown", "chmod", "mkdir"].iter().any(|tool| part.contains(tool)));
        Some(LokiService {
            version,
            prepares_folders,
            flags: flags::scan_command(parts),
            ..LokiService::default()
        })
    }

    /// A scalar with its variables, which the tree has masked.
    fn source_text(self, node: NodeId) -> Option<&'a str> {
        let node = self.tree.node(node);
        if node.is_template {
            Some(self.text.get(node.span.clone())?.trim_matches(['"', '\'']))
        } else {
            node.text()
        }
    }

    fn replicas(self, node: NodeId, paths: &[&str]) -> Option<usize> {
        let count = paths.iter().find_map(|path| self.tree.text_at(node, path));
        count.unwrap_or("1").parse::<u16>().ok().map(usize::from)
    }

    fn recovery(self, node: NodeId) -> Option<Fact<Recovery>> {
        let tree = self.tree;
        let policy = match tree.find(node, "deploy.restart_policy") {
            Some(entry) => tree.text_at(entry.value.node, "condition").or(Some("any")),
            None => tree.text_at(node, "restart"),
        };
        let recovery = match policy {
            Some("always" | "unless-stopped" | "any") => Recovery::InPlace,
            Some("no" | "none" | "false") => Recovery::ByHand,
            // Swarm needs no policy, and also replaces the tasks of a machine that went down.
            _ if self.is_for_swarm(node) => Recovery::InPlace,
            Some(policy) if policy.starts_with("on-failure") => Recovery::AfterCrash,
            Some(_) => return Some(unknown_recovery()),
            None => return None,
        };
        Some(Fact::Stated(recovery, None))
    }

    fn is_for_swarm(self, node: NodeId) -> bool {
        const SWARM_KEYS: [&str; 4] =
            ["deploy.placement", "deploy.update_config", "deploy.endpoint_mode", "deploy.labels"];

        let tree = self.tree;
        let sections =
            tree.documents.iter().take(MAX_SERVICES).filter_map(|it| tree.node_at(*it, "networks"));
        let mut networks = sections.flat_map(|section| section.entries());

        SWARM_KEYS.iter().any(|key| tree.find(node, key).is_some())
            || networks.any(|it| tree.text_at(it.value.node, "driver") == Some("overlay"))
    }

    fn health_check(self, node: NodeId) -> Option<HealthCheck> {
        let tree = self.tree;
        if tree.text_at(node, "healthcheck.disable") == Some("true") {
            return None;
        }
        let uses = |word: &str| tree.texts_at(node, "healthcheck.test").any(|part| part.contains(word));
        let is_official = tree.text_at(node, "image").is_some_and(|image| image.contains(OFFICIAL_IMAGE));
        let tool = if is_official { ["wget", "curl"].into_iter().find(|tool| uses(tool)) } else { None };
        Some(HealthCheck {
            line: tree.find(node, "healthcheck.test")?.line,
            asks_ready: uses("/ready"),
            tool,
            is_for_swarm: self.is_for_swarm(node),
        })
    }
}
