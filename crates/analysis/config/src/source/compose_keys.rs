//! The keys of a Compose service. One that is neither read nor harmless is named as unread.

use crate::keys::is_in;
use crate::syntax::yaml::{NodeId, YamlTree};
use crate::value::display_value;

const READ: &str = "build command configs deploy entrypoint extends image read_only restart scale stop_grace_period \
    tmpfs volumes volumes_from working_dir";
/// They change neither where Loki keeps its logs, nor how it stops and starts.
const HARMLESS: &str = "annotations attach blkio_config cap_add cap_drop container_name depends_on develop domainname \
    env_file environment expose external_links extra_hosts group_add healthcheck hostname init ipc label_file labels \
    links log_driver log_opt logging mac_address network_mode networks pid pids_limit platform ports privileged profiles \
    pull_policy runtime secrets security_opt shm_size stdin_open sysctls tty ulimits user userns_mode uts";
const HARMLESS_PREFIXES: [&str; 7] = ["x-", "cgroup", "cpu", "device", "dns", "mem", "oom_"];
const OF_MOUNT: &str = "bind consistency read_only source target tmpfs type volume";
const MOUNT_OPTIONS: &str =
    "ro rw z Z U cached consistent delegated nocopy private rprivate rshared rslave shared slave";

/// Further ones would add nothing to the warning.
const MAX_NAMES: usize = 5;

pub(crate) fn is_harmless(key: &str) -> bool {
    is_in(HARMLESS, key) || HARMLESS_PREFIXES.iter().any(|prefix| key.starts_with(prefix))
}

pub(super) fn list_unread(tree: &YamlTree, service: NodeId) -> Vec<String> {
    let stops_gracefully = matches!(tree.text_at(service, "stop_signal"), Some("SIGTERM" | "SIGINT"));
    let mut names = Vec::new();
    for (key, entry) in tree.flat_entries(service) {
        if !(entry.is_template
            || is_in(READ, &key)
            || is_harmless(&key)
            || key == "stop_signal" && stops_gracefully)
        {
            names.push(format!("the service’s {}", display_value(&key)));
        }
    }

    for mount in tree.items_at(service, "volumes").map(|mount| tree.node(mount)) {
        let keys = mount.entries().iter().map(|entry| &*entry.key).filter(|key| !is_in(OF_MOUNT, key));
        let options = mount.literal().and_then(|text| text.rsplit_once(":/")?.1.split(':').nth(1));
        let options =
            options.into_iter().flat_map(|list| list.split(',')).filter(|it| !is_in(MOUNT_OPTIONS, it));
        names.extend(keys.chain(options).map(|name| format!("the mount option {}", display_value(name))));
    }
    names.truncate(MAX_NAMES);
    names
}
