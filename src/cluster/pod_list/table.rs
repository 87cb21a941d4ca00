//! What `kubectl get pods` lists, with any of its options for more columns, and also where `grep` has cut off the heads.

use std::net::IpAddr;

use super::pod::ListedPod;
use super::{FIRST_LINES, LONGEST_HEAD};
use crate::cluster::platform::{Place, is_namespace};

/// Which cells of a row are needed.
#[derive(Clone, Copy)]
struct Columns {
    namespace: Option<usize>,
    name: usize,
    ready: usize,
}

impl Columns {
    fn of_heads(line: &str) -> Option<Self> {
        let heads = Vec::from_iter(line.split_whitespace());
        let at = |head: &str| heads.iter().position(|known| *known == head);
        let (name, ready) = (at("NAME")?, at("READY")?);
        // Deployments and the like have other columns behind that.
        (at("STATUS") == Some(ready + 1)).then(|| Self { namespace: at("NAMESPACE"), name, ready })
    }

    /// Those of a row without heads: `logs loki-0 1/1 Running 0 5d`.
    fn of_row(line: &str) -> Option<Self> {
        let cells = Vec::from_iter(line.split_whitespace().take(5));
        let ready = cells.iter().position(|cell| numbers(cell).is_some())?;
        cells.get(ready + 1)?.chars().next().filter(char::is_ascii_uppercase)?;
        cells.get(ready + 2)?.parse::<u32>().ok()?;
        match ready {
            1 => Some(Self { namespace: None, name: 0, ready }),
            2 => Some(Self { namespace: Some(0), name: 1, ready }),
            _ => None,
        }
    }
}

/// How many containers are ready, and how many there are: `1/2`.
fn numbers(cell: &str) -> Option<(u32, u32)> {
    let (ready, all) = cell.split_once('/')?;
    Some((ready.parse().ok()?, all.parse().ok()?))
}

pub(super) fn parse(text: &str) -> Option<Vec<ListedPod>> {
    let mut place = Place::default();
    let mut lines = text.lines().filter(|line| !line.trim().is_empty());
    for _ in 0..FIRST_LINES {
        let line = lines.next().filter(|line| line.len() <= LONGEST_HEAD)?;
        let (columns, first) = match Columns::of_heads(line) {
            Some(columns) => (columns, None),
            None => match Columns::of_row(line) {
                Some(columns) => (columns, Some(line)),
                None => {
                    place = Place::of_command(line).unwrap_or(place);
                    continue;
                }
            },
        };
        let rows = first.into_iter().chain(lines).map_while(|line| row(line, columns, &place));
        return Some(rows.flatten().collect());
    }
    None
}

/// The pod of a row, or none for one whose work is done; `None` if it is no row.
#[expect(clippy::option_option, reason = "no row, no pod that matters, a pod")]
fn row(line: &str, columns: Columns, place: &Place) -> Option<Option<ListedPod>> {
    let cells = Vec::from_iter(line.split_whitespace());
    let (ready, all) = numbers(cells.get(columns.ready)?)?;
    let status = *cells.get(columns.ready + 1)?;
    let restarts = cells.get(columns.ready + 2).copied().unwrap_or_default();
    // A job that has ended isn't a missing process.
    if matches!(status, "Completed" | "Succeeded") && restarts == "0" {
        return Some(None);
    }
    let is_down = !matches!(status, "Running" | "Terminating" | "Unknown" | "NotReady");
    let name = cells.get(columns.name)?;
    let namespace = columns.namespace.and_then(|at| cells.get(at)).filter(|name| is_namespace(name));
    Some(Some(ListedPod {
        name: name.strip_prefix("pod/").unwrap_or(name).to_owned(),
        is_down: is_down.then(|| status.to_owned()),
        is_unready: !is_down && ready < all,
        restarted: cells.get(columns.ready + 3).and_then(|ago| recent(ago)).filter(|_| !is_down),
        // Restarts have one word or several, so columns behind them can't be counted.
        ip: cells.iter().find(|cell| cell.parse::<IpAddr>().is_ok()).map(|ip| (*ip).to_owned()),
        place: Place {
            namespace: namespace.map(|name| (*name).to_owned()).or_else(|| place.namespace.clone()),
            ..place.clone()
        },
        ..ListedPod::default()
    }))
}

/// How long ago a restart was, as `(2m5s` says it, if that is less than an hour.
fn recent(ago: &str) -> Option<String> {
    let ago = ago.strip_prefix('(')?;
    let is_recent = ago.ends_with(['s', 'm']) && !ago.contains(['h', 'd']);
    is_recent.then(|| ago.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_tells_which_pods_run_and_why_the_others_do_not() {
        let list = "$ kubectl get pods -A\n\
            NAMESPACE   NAME     READY   STATUS             RESTARTS      AGE   IP\n\
            loki        loki-0   1/1     Running            0             5d    10.0.0.1\n\
            loki        loki-1   0/1     CrashLoopBackOff   3 (50s ago)   5d    10.0.0.2\n\
            loki        loki-2   0/1     Running            0             9s    <none>\n\
            loki        setup    0/1     Completed          0             5d    <none>\n\
            $ ";
        let pods = parse(list).unwrap();
        let told = pods.iter().map(|pod| (&*pod.name, pod.is_down.as_deref(), pod.ip.as_deref()));
        let wanted = [
            ("loki-0", None, Some("10.0.0.1")),
            ("loki-1", Some("CrashLoopBackOff"), Some("10.0.0.2")),
            ("loki-2", None, None),
        ];
        assert_eq!(Vec::from_iter(told), wanted);
        assert_eq!(Vec::from_iter(pods.iter().map(|pod| pod.is_unready)), [false, false, true]);
    }

    #[test]
    fn a_list_without_heads_is_one() {
        let list =
            "$ kubectl get pods | grep loki\nloki-0 0/1 Init:0/1 0 5d\nloki-1 1/2 Running 1 (5m ago) 5d\n";
        let pods = parse(list).unwrap();
        assert_eq!(Vec::from_iter(pods.iter().map(|pod| pod.is_down.as_deref())), [Some("Init:0/1"), None]);
        assert_eq!(pods[1].restarted.as_deref(), Some("5m"));
        assert_eq!(parse("loki-0 1/1 running well\n"), None);
    }
}
