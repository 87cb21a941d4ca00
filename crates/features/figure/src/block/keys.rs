//! The keys of a block, and what was probably meant by another.

use ringside_cluster::facts::ClusterFacts;

use super::error::BlockError;
use super::syntax::Entry;

/// Those that are also attributes of the element.
pub(super) const KEYS: &str = "ingesters, zones, zone-awareness, replication-factor, volumes, flush-on-shutdown, \
names, ring, view, do, wait, scenario, state, seed, t, tokens, stream, observer, follow, speed, \
play, controls, caption, hint, show, goal, idle, theme, height";

/// The keys whose lines belong to the step above them.
pub(super) const STEP_KEYS: [&str; 6] = ["button", "chapter", "draw", "picture", "reset", "when"];

/// The key for a setting of What if.
pub(super) fn to_key(name: &str) -> String {
    name.replace('_', "-")
}

fn cluster_keys() -> impl Iterator<Item = String> {
    ClusterFacts::written_names().map(to_key)
}

/// Whether it is a cluster line that plain blocks don't have.
pub(super) fn needs_description(key: &str) -> bool {
    ClusterFacts::is_setting(&key.replace('-', "_")) && !KEYS.split(", ").any(|plain| plain == key)
}

/// Whether its line chooses or shapes the cluster.
pub(super) fn shapes_cluster(key: &str) -> bool {
    ClusterFacts::is_setting(&key.replace('-', "_")) || matches!(key, "names" | "scenario" | "state" | "ring")
}

pub(super) struct UnknownKey {
    pub(super) error: BlockError,
    pub(super) meant: Option<String>,
}

pub(super) fn check_key(entry: &Entry, keys: &str) -> Result<(), UnknownKey> {
    // The blocks for logs and questions have keys of their own, and only attributes.
    let is_figure = keys == KEYS;
    let mut known: Vec<_> = keys.split(", ").map(str::to_owned).collect();
    if is_figure {
        known.extend(
            ["step", "id", "site", "event", "compare"].into_iter().chain(STEP_KEYS).map(str::to_owned),
        );
        known.extend(cluster_keys());
    }
    if known.contains(&entry.key) {
        return Ok(());
    }
    let typed = entry.key.to_ascii_lowercase().replace(' ', "-");
    let distance = |key: &&String| match key.len().abs_diff(typed.len()) {
        0..=3 => strsim::osa_distance(key, &typed),
        _ => usize::MAX,
    };
    let meant = match &*typed {
        "title" => Some("caption"),
        "replicas" | "pods" | "write" => Some("ingesters"),
        "rf" | "factor" | "replication" => Some("replication-factor"),
        "persistence" => Some("volumes"),
        "max-retries" | "max_retries" => Some("query-tries"),
        "deploymentmode" => Some("mode"),
        "autoforget" | "auto-forget" => Some("autoforget-unhealthy"),
        _ => known
            .iter()
            .min_by_key(distance)
            .filter(|key| distance(key) <= (key.len() / 4).max(1))
            .map(String::as_str),
    };
    let meant = meant.filter(|key| known.iter().any(|known| known == key));
    let reason = match meant {
        Some(key) => format!("There is no such key. Did you mean “{key}”?"),
        None if is_figure => format!(
            "There is no such key. These are: mode, storage, step, button, chapter, draw, reset, when, event, compare, {keys}, and What if’s other settings."
        ),
        None => format!("There is no such key. These are: {keys}."),
    };
    Err(UnknownKey { error: entry.error(reason), meant: meant.map(str::to_owned) })
}

/// Checks the values that an element would pass over in silence.
pub(super) fn check_look(entry: &Entry) -> Result<(), BlockError> {
    let value = entry.value();
    match entry.key.as_str() {
        "theme" if !matches!(&*value, "light" | "dark" | "auto" | "system") => {
            Err(entry.error("Enter light or dark."))
        }
        "height" if !value.starts_with(|letter: char| letter.is_ascii_digit()) => {
            Err(entry.error("Enter a number of pixels."))
        }
        "id" if !(1..=60).contains(&value.len())
            || !value.chars().all(|it| it.is_ascii_alphanumeric() || it == '-') =>
        {
            Err(entry.error("Enter a short name of letters, digits and hyphens."))
        }
        "ring" | "state" if value.is_empty() => Err(entry.error("Enter an address.")),
        // It becomes the address of an iframe, where another scheme could run a script.
        "site" if !["https://", "http://", "/", "./", "../"].iter().any(|start| value.starts_with(start)) => {
            Err(entry.error("Enter the address of a Ringside site, such as https://ringside.example.com/."))
        }
        _ => Ok(()),
    }
}
