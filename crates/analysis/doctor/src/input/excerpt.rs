//! Recognises the output of suggested commands that is made for people to read, and has too little in it for
//! a diagnosis: a filtered ring or configuration, a DNS lookup, a list of Services.

use std::collections::BTreeSet;
use std::net::IpAddr;

use ringside_cluster::endpoints::response::pod_in_command;
use ringside_cluster::platform::is_valid_pod_name;
use ringside_config as config;
use ringside_engine::base::time::WallTime;

use crate::logs::catalogue::Catalogue;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Excerpt {
    RingStates(RingStates),
    /// Lines from several sections of `/config`, which would be misread as one broken section.
    Settings,
    Ready,
    Resolved,
    Unresolved,
    Connected,
    NotConnected,
    /// Output whose content isn't read. Holds what to call it.
    Other(&'static str),
}

/// The entries of one pod's ring, each on a line that begins with its ID and its state.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RingStates {
    /// The pod that was asked, if the command was copied too.
    pub(crate) pod: Option<String>,
    pub(crate) active: Vec<String>,
    pub(crate) inactive: Vec<String>,
    pub(crate) newest_heartbeat: Option<WallTime>,
}

/// The start of a line, a text that is also in it, and the output that has such a line. The first match wins.
const MARKERS: &[(&str, &str, Excerpt)] = &[
    ("** server can't find ", "", Excerpt::Unresolved),
    ("*** Can't find ", "", Excerpt::Unresolved),
    (";; ", "no servers could be reached", Excerpt::Unresolved),
    ("Connection to ", " succeeded!", Excerpt::Connected),
    ("Ncat: Connected to ", "", Excerpt::Connected),
    ("nc", "connect to ", Excerpt::NotConnected),
    ("Ncat: Connection refused", "", Excerpt::NotConnected),
    ("Ncat: TIMEOUT", "", Excerpt::NotConnected),
    ("NAME", " CLUSTER-IP ", Excerpt::Other("a list of Services")),
    ("NAME", " ENDPOINTS ", Excerpt::Other("a list of the addresses behind Services")),
    ("NAME", " POD-SELECTOR ", Excerpt::Other("a list of NetworkPolicies")),
    ("PodSelector: ", "", Excerpt::Other("a description of NetworkPolicies")),
    ("NAME", " CONTAINERS ", Excerpt::Other("a list of workloads")),
    ("NAME", " ROLES ", Excerpt::Other("a list of nodes")),
    ("ID ", " MANAGER STATUS ", Excerpt::Other("a list of nodes")),
    ("NAME", " ACCESS MODES ", Excerpt::Other("a list of volumes")),
    ("NAME", " PROVISIONER ", Excerpt::Other("a list of storage classes")),
    ("[{\"Type\":", "\"Destination\":", Excerpt::Other("a list of volumes")),
    ("NAME", " STARTED ", Excerpt::Other("a list of pods with their annotations")),
    ("NAME", " CPU(cores) ", Excerpt::Other("the use of CPU and memory")),
    ("", " MEM USAGE / LIMIT ", Excerpt::Other("the use of CPU and memory")),
    ("error: Metrics API not available", "", Excerpt::Other("kubectl’s error for a missing metrics server")),
    ("LAST SEEN ", " REASON ", Excerpt::Other("a list of events")),
    ("2", "image=", Excerpt::Other("a list of events")),
    ("No resources found", "", Excerpt::Other("an empty list from Kubernetes")),
    ("{\"", "\"OOMKilled\":", Excerpt::Other("the state of a container")),
    ("Loaded: ", ".service", Excerpt::Other("the state of a systemd unit")),
    ("[Service]", "", Excerpt::Other("a systemd unit")),
    ("", " \"/usr/bin/loki ", Excerpt::Other("a list of containers without its header")),
    ("MemoryMax=", "", Excerpt::Other("a memory limit")),
    ("Filesystem ", " Mounted on", Excerpt::Other("the free space on disks")),
    ("kubelet_volume_stats_available_bytes{", "", Excerpt::Other("the free space on volumes")),
    ("loki_ingester_wal_disk_usage_percent ", "", Excerpt::Other("the share of a disk that is used")),
    ("1: lo: <", "", Excerpt::Other("a list of network interfaces")),
    ("State ", " Recv-Q ", Excerpt::Other("a list of listening ports")),
    ("; <<>> DiG ", "", Excerpt::Other("a DNS lookup")),
    ("NAME", "\tAPP VERSION", Excerpt::Other("a list of Helm releases")),
    ("REVISION", "\tAPP VERSION", Excerpt::Other("the history of a Helm release")),
];

/// The settings for which suggested commands search `/config`.
const SEARCHED_KEYS: [&str; 4] = ["cluster_label", "grpc_listen", "heartbeat", "replication_factor"];
/// The keys that the checks for missing logs print.
const STORAGE_KEYS: [&str; 8] = [
    "chunks_directory",
    "dir",
    "directory",
    "enabled",
    "max_query_lookback",
    "path_prefix",
    "retention_period",
    "wal",
];

const RING_STATES: [&str; 6] = ["ACTIVE", "JOINING", "LEAVING", "LEFT", "PENDING", "UNHEALTHY"];

impl Excerpt {
    /// `None` for any other text, and if a message that Ringside knows may be in it.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let lines = text.lines().filter(|line| !is_command(line)).map(str::trim);
        let lines: Vec<_> = lines.filter(|line| !line.is_empty()).collect();
        if lines.is_empty() {
            return None;
        }
        if are_settings(&lines) {
            return Some(Self::Settings);
        }
        if let Some(excerpt) = parse_ring_states(&lines, pod_in_command(text)) {
            return Some(excerpt);
        }
        // Beside an address, nslookup also reports the search domains and the IP versions that have none.
        let has_start = |start: &str| lines.iter().any(|line| line.starts_with(start));
        let excerpt = if has_start("Server:") && has_start("Name:") {
            Self::Resolved
        } else {
            lines.iter().find_map(|line| from_marker(line)).or_else(|| from_shape(&lines))?
        };
        let matcher = &Catalogue::embedded().matcher;
        let mut unmarked = lines.iter().filter(|line| from_marker(line).is_none());
        let may_have_message = unmarked.any(|line| matcher.find_from(line.as_bytes(), 0).is_some());
        (!may_have_message).then_some(excerpt)
    }
}

/// Whether a line belongs to the command that was copied with its output.
fn is_command(line: &str) -> bool {
    let starts = ["kubectl ", "curl ", "/api/v1/", "jq "];
    config::is_prompt(line)
        || starts.iter().any(|start| line.trim_start_matches(['>', ' ']).starts_with(start))
}

fn from_marker(line: &str) -> Option<Excerpt> {
    let (.., excerpt) =
        MARKERS.iter().find(|(start, part, _)| line.starts_with(start) && line.contains(part))?;
    Some(excerpt.clone())
}

/// Recognises output that has no line of its own kind.
fn from_shape(lines: &[&str]) -> Option<Excerpt> {
    if lines == ["ready"] {
        return Some(Excerpt::Ready);
    }
    let is_about_storage =
        |line: &str| line.split_once(':').is_some_and(|(key, _)| STORAGE_KEYS.contains(&key));
    if lines.iter().all(|line| is_searched_setting(line) || is_about_storage(line)) {
        return Some(Excerpt::Other("a part of a configuration"));
    }
    if lines.contains(&"open") {
        return Some(Excerpt::Connected);
    }
    if lines.contains(&"failed") {
        return Some(Excerpt::NotConnected);
    }
    if lines.first() == Some(&"Limits:") {
        return Some(Excerpt::Other("the limits of a pod"));
    }
    let words: Vec<_> = lines.first()?.split_whitespace().collect();
    let name = match words[..] {
        [name, ip, ..] if name.starts_with('/') && ip.parse::<IpAddr>().is_ok() => {
            "a list of containers’ addresses"
        }
        [bytes] if lines.len() == 1 && bytes.parse::<u64>().is_ok() => "a number, such as a memory limit",
        ["total", _] => "a list of files",
        [_, _, _, _, "UTC", _] if lines.len() == 1 => "the time on a machine",
        _ => return None,
    };
    Some(Excerpt::Other(name))
}

/// Whether the lines are what `grep` leaves of several sections of `/config`, or of several pods.
fn are_settings(lines: &[&str]) -> bool {
    // `grep` separates matches with `--` if it also prints their neighbours.
    if lines.contains(&"--") {
        return lines.iter().all(|line| *line == "--" || line.starts_with("- ") || key_of(line).is_some());
    }
    if lines.iter().all(|line| is_searched_setting(line)) {
        return lines.iter().map(|line| key_of(line)).collect::<BTreeSet<_>>().len() < lines.len();
    }
    // The loops over all pods print a line for each: its name, and then its settings or an error.
    let mut has_setting = false;
    for line in lines {
        let (name, rest) = line.split_once(' ').unwrap_or((line, ""));
        if !is_valid_pod_name(name.trim_start_matches("pod/")) {
            return false;
        }
        has_setting |= matches!(key_of(rest), Some("availability_zone" | "cluster_label"))
            || rest.starts_with("- ") && rest.contains(" cluster_label:");
    }
    has_setting
}

fn key_of(line: &str) -> Option<&str> {
    let (key, _) = line.split_once(':')?;
    (!key.contains(' ')).then_some(key)
}

fn is_searched_setting(line: &str) -> bool {
    key_of(line).is_some_and(|key| SEARCHED_KEYS.iter().any(|searched| key.contains(searched)))
}

fn parse_ring_states(lines: &[&str], pod: Option<&str>) -> Option<Excerpt> {
    let mut states = RingStates { pod: pod.map(str::to_owned), ..RingStates::default() };
    let mut has_headings = false;
    for line in lines {
        if line.starts_with("==> ") {
            has_headings = true;
            continue;
        }
        let mut words = line.split_whitespace();
        let id = words.next().filter(|id| is_valid_pod_name(id))?;
        let state = words.next().filter(|state| RING_STATES.contains(state))?;
        let heartbeat = words.next().and_then(|word| WallTime::parse_rfc3339(word).ok());
        states.newest_heartbeat = states.newest_heartbeat.max(heartbeat);
        let ids = if state == "ACTIVE" { &mut states.active } else { &mut states.inactive };
        ids.push(id.to_owned());
    }
    let mut ids: Vec<_> = states.active.iter().chain(&states.inactive).collect();
    ids.sort();
    if ids.is_empty() {
        return None;
    }
    if has_headings || ids.windows(2).any(|pair| pair[0] == pair[1]) {
        return Some(Excerpt::Other("a list of the states in several rings"));
    }
    Some(Excerpt::RingStates(states))
}
