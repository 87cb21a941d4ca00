//! Parses the table that `kubectl get pods` prints, with any extra columns, and even if `grep` has removed
//! the header.

use std::net::IpAddr;

use super::pod::ListedPod;
use super::{MAX_HEADER_LEN, MAX_PREAMBLE_LINES};
use crate::platform::{Platform, is_valid_namespace};

/// The positions of the NAMESPACE, NAME and READY columns. STATUS and RESTARTS always follow READY.
#[derive(Clone, Copy)]
struct ColumnIndices {
    namespace: Option<usize>,
    name: usize,
    ready: usize,
}

impl ColumnIndices {
    fn from_header(line: &str) -> Option<Self> {
        let headers: Vec<_> = line.split_whitespace().collect();
        let index_of = |title: &str| headers.iter().position(|header| *header == title);
        let (name, ready) = (index_of("NAME")?, index_of("READY")?);
        // Deployments and other resources also have READY, but not followed by STATUS.
        (index_of("STATUS") == Some(ready + 1)).then(|| Self {
            namespace: index_of("NAMESPACE"),
            name,
            ready,
        })
    }

    /// Infers the columns from a row when there is no header: `logs loki-0 1/1 Running 0 5d`.
    fn from_row(line: &str) -> Option<Self> {
        let cells: Vec<_> = line.split_whitespace().take(5).collect();
        let ready_index = cells.iter().position(|cell| parse_ready_cell(cell).is_some())?;
        cells.get(ready_index + 1)?.chars().next().filter(char::is_ascii_uppercase)?;
        cells.get(ready_index + 2)?.parse::<u32>().ok()?;
        match ready_index {
            1 => Some(Self { namespace: None, name: 0, ready: ready_index }),
            2 => Some(Self { namespace: Some(0), name: 1, ready: ready_index }),
            _ => None,
        }
    }
}

/// Parses the READY cell, such as `1/2`, into the number of ready containers and the total number of
/// containers.
fn parse_ready_cell(cell: &str) -> Option<(u32, u32)> {
    let (ready, total) = cell.split_once('/')?;
    Some((ready.parse().ok()?, total.parse().ok()?))
}

pub(super) fn parse(text: &str) -> Option<Vec<ListedPod>> {
    let mut platform = Platform::default();
    let mut lines = text.lines().filter(|line| !line.trim().is_empty());
    for _ in 0..MAX_PREAMBLE_LINES {
        let line = lines.next().filter(|line| line.len() <= MAX_HEADER_LEN)?;
        let (columns, first_row) = match ColumnIndices::from_header(line) {
            Some(columns) => (columns, None),
            None => match ColumnIndices::from_row(line) {
                Some(columns) => (columns, Some(line)),
                None => {
                    platform = Platform::from_command(line).unwrap_or(platform);
                    continue;
                }
            },
        };
        let rows = first_row.into_iter().chain(lines).map_while(|line| parse_row(line, columns, &platform));
        return Some(rows.flatten().collect());
    }
    None
}

/// Parses a row. `None` if the line isn't a row; `Some(None)` for a pod that has completed its work.
#[expect(clippy::option_option, reason = "no row, no pod that matters, a pod")]
fn parse_row(line: &str, columns: ColumnIndices, platform: &Platform) -> Option<Option<ListedPod>> {
    let cells: Vec<_> = line.split_whitespace().collect();
    let (ready_count, total_count) = parse_ready_cell(cells.get(columns.ready)?)?;
    let status = *cells.get(columns.ready + 1)?;
    let restarts = cells.get(columns.ready + 2).copied().unwrap_or_default();
    // A completed job isn't a missing process.
    if matches!(status, "Completed" | "Succeeded") && restarts == "0" {
        return Some(None);
    }
    let is_down = !matches!(status, "Running" | "Terminating" | "Unknown" | "NotReady");
    let name = cells.get(columns.name)?;
    let namespace =
        columns.namespace.and_then(|index| cells.get(index)).filter(|name| is_valid_namespace(name));
    Some(Some(ListedPod {
        name: name.strip_prefix("pod/").unwrap_or(name).to_owned(),
        is_down: is_down.then(|| status.to_owned()),
        is_unready: !is_down && ready_count < total_count,
        restarted: cells
            .get(columns.ready + 3)
            .and_then(|cell| recent_restart_age(cell))
            .filter(|_| !is_down),
        // RESTARTS may be one word or several, so the columns after it can't be found by index.
        ip: cells.iter().find(|cell| cell.parse::<IpAddr>().is_ok()).map(|ip| (*ip).to_owned()),
        place: Platform {
            namespace: namespace.map(|name| (*name).to_owned()).or_else(|| platform.namespace.clone()),
            ..platform.clone()
        },
        ..ListedPod::default()
    }))
}

/// The time since the last restart, if it is less than an hour. `cell` is the second word of a RESTARTS value
/// such as `3 (2m5s ago)`.
fn recent_restart_age(cell: &str) -> Option<String> {
    let age = cell.strip_prefix('(')?;
    let is_recent = age.ends_with(['s', 'm']) && !age.contains(['h', 'd']);
    is_recent.then(|| age.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_status_readiness_and_ip() {
        let list = "$ kubectl get pods -A\n\
            NAMESPACE   NAME     READY   STATUS             RESTARTS      AGE   IP\n\
            loki        loki-0   1/1     Running            0             5d    10.0.0.1\n\
            loki        loki-1   0/1     CrashLoopBackOff   3 (50s ago)   5d    10.0.0.2\n\
            loki        loki-2   0/1     Running            0             9s    <none>\n\
            loki        setup    0/1     Completed          0             5d    <none>\n\
            $ ";
        let pods = parse(list).unwrap();
        let summaries = pods.iter().map(|pod| (&*pod.name, pod.is_down.as_deref(), pod.ip.as_deref()));
        let expected = [
            ("loki-0", None, Some("10.0.0.1")),
            ("loki-1", Some("CrashLoopBackOff"), Some("10.0.0.2")),
            ("loki-2", None, None),
        ];
        assert_eq!(summaries.into_iter().collect::<Vec<_>>(), expected);
        assert_eq!(pods.iter().map(|pod| pod.is_unready).collect::<Vec<_>>(), [false, false, true]);
    }

    #[test]
    fn parses_a_list_without_a_header() {
        let list =
            "$ kubectl get pods | grep loki\nloki-0 0/1 Init:0/1 0 5d\nloki-1 1/2 Running 1 (5m ago) 5d\n";
        let pods = parse(list).unwrap();
        assert_eq!(
            pods.iter().map(|pod| pod.is_down.as_deref()).collect::<Vec<_>>(),
            [Some("Init:0/1"), None]
        );
        assert_eq!(pods[1].restarted.as_deref(), Some("5m"));
        assert_eq!(parse("loki-0 1/1 running well\n"), None);
    }
}
