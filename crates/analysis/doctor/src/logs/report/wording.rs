//! Formats the summary of an incident, and phrases that several parts of a report share.

use std::time::Duration;

use ringside_engine::base::go::duration;
use ringside_engine::base::text::{format_short_list, plural};

use crate::logs::model::Incident;
use crate::logs::timestamp::LogTime;

/// The maximum number of names that are listed in one sentence. The rest appear as a count.
pub(crate) const MAX_LISTED_NAMES: usize = 3;

/// Describes which pods logged an incident, how often, about which peers, and when.
pub(crate) fn describe_occurrence(incident: &Incident, files: &[String]) -> String {
    let names: Vec<_> = incident.peers.iter().map(|peer| peer.name.clone()).collect();
    let peers_phrase =
        if names.is_empty() { String::new() } else { format!(" about {}", list_names(&names)) };
    let sources = list_names(&incident.pods);
    // Lines that don't name their pod go by the name of their file, and a file logs nothing.
    let occurrence = if incident.pods.iter().all(|pod| files.contains(pod)) {
        format!("Found in {sources}, on {}", plural(incident.count, "line"))
    } else {
        format!("{sources} logged it {}", format_repeat_count(incident.count))
    };
    format!("{occurrence}{peers_phrase}{}.", format_time_range(incident.first, incident.last))
}

fn format_time_range(first: Option<LogTime>, last: Option<LogTime>) -> String {
    match (first, last) {
        (Some(first), Some(last)) if last.seconds_since(first) > 0 => {
            let elapsed = Duration::from_secs(last.seconds_since(first).unsigned_abs());
            format!(
                " from {} to {} UTC ({})",
                first.time_of_day(),
                last.time_of_day(),
                duration::format(elapsed)
            )
        }
        (Some(first), _) => format!(" at {} UTC", first.time_of_day()),
        _ => String::new(),
    }
}

/// Lists the first few names, followed by the number of the others.
pub(crate) fn list_names(names: &[impl AsRef<str>]) -> String {
    format_short_list(names, MAX_LISTED_NAMES)
}

/// Returns `once`, `twice` or `3 times`.
pub(crate) fn format_repeat_count(count: u64) -> String {
    match count {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        n => format!("{n} times"),
    }
}
