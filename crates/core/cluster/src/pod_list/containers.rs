//! Parses the output of `docker ps`, `podman ps` and `docker compose ps`.

use super::pod::ListedPod;
use super::status::with_detail;
use super::{MAX_HEADER_LEN, MAX_PREAMBLE_LINES};
use crate::platform::{Platform, PlatformCli};

/// The first word of the STATUS cell of a running container.
const RUNNING_STATE: &str = "Up";
/// The possible first words of the STATUS cell of a container that isn't running.
const STOPPED_STATES: [&str; 5] = ["Exited", "Restarting", "Created", "Dead", "Removal"];

/// The containers in the list; `None` if the text is something else. If any container's name or image
/// contains `loki`, only those containers are returned.
pub(super) fn parse(text: &str) -> Option<Vec<ListedPod>> {
    let mut platform = Platform::default();
    let mut lines = text.lines().filter(|line| !line.trim().is_empty());
    let mut preamble_line_count = 0;
    let headers = loop {
        let line = lines
            .next()
            .filter(|line| preamble_line_count < MAX_PREAMBLE_LINES && line.len() <= MAX_HEADER_LEN)?;
        let headers = split_cells(line);
        if headers.contains(&"IMAGE") && headers.contains(&"STATUS") {
            break headers;
        }
        platform = Platform::from_command(line).unwrap_or(platform);
        preamble_line_count += 1;
    };
    // The name is the last column, or the first one with Compose.
    let is_name_last = headers.last().is_some_and(|header| *header == "NAMES");
    let rows: Vec<_> = lines.map_while(|line| parse_row(line, is_name_last)).collect();
    // Podman shows fully qualified image names.
    let is_podman = || rows.iter().any(|(image, _)| image.starts_with("docker.io/"));
    let cli =
        platform.tool.unwrap_or_else(|| if is_podman() { PlatformCli::Podman } else { PlatformCli::Docker });
    let is_loki = |image: &str, pod: &ListedPod| image.contains("loki") || pod.name.contains("loki");
    let has_loki = rows.iter().any(|(image, pod)| is_loki(image, pod));
    let rows = rows.into_iter().filter(|(image, pod)| is_loki(image, pod) || !has_loki);
    let platform = Platform { tool: Some(cli), ..Platform::default() };
    Some(rows.map(|(_, pod)| ListedPod { place: platform.clone(), ..pod }).collect())
}

/// Splits a line into cells. Cells are separated by two or more spaces, and words within a cell by one.
fn split_cells(line: &str) -> Vec<&str> {
    line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect()
}

/// The state that a cell begins with, if any.
fn leading_state(cell: &str) -> Option<&str> {
    cell.split([' ', '(']).next().filter(|word| *word == RUNNING_STATE || STOPPED_STATES.contains(word))
}

/// Parses a row into its image name and its container.
fn parse_row(line: &str, is_name_last: bool) -> Option<(String, ListedPod)> {
    let cells = split_cells(line);
    let (status, state) = cells.iter().skip(2).find_map(|cell| Some((*cell, leading_state(cell)?)))?;
    let name = if is_name_last { cells.last()? } else { cells.first()? };
    let exit_code = status.split_once('(').and_then(|(_, rest)| rest.split_once(')')).map(|(code, _)| code);
    let exit_code = exit_code.filter(|code| code.parse::<i32>().is_ok());
    let is_running = state == RUNNING_STATE;
    Some((
        (*cells.get(1)?).to_owned(),
        ListedPod {
            name: (*name).to_owned(),
            is_down: (!is_running).then(|| with_detail(state, exit_code)),
            is_unready: is_running && status.contains("(unhealthy)"),
            ..ListedPod::default()
        },
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn summarize(list: &str) -> Vec<(String, Option<String>, Option<PlatformCli>)> {
        let pods = parse(list).unwrap();
        pods.into_iter().map(|pod| (pod.name, pod.is_down, pod.place.tool)).collect()
    }

    #[test]
    fn parses_docker_podman_and_compose_lists() {
        let docker = "CONTAINER ID   IMAGE                COMMAND                  CREATED       STATUS                       PORTS      NAMES\n\
                      4c01db0b339c   grafana/loki:3.5.0   \"/usr/bin/loki -conf…\"   3 hours ago   Up 3 hours                   3100/tcp   loki-1\n\
                      d7886598dbe2   grafana/loki:3.5.0   \"/usr/bin/loki -conf…\"   3 hours ago   Exited (137) 2 minutes ago              loki-2\n\
                      0f3d9b6a1c55   grafana/grafana      \"/run.sh\"                3 hours ago   Exited (1) 2 hours ago                  grafana\n";
        let down_reason = |code: &str| Some(format!("Exited ({code})"));
        let expected = |cli| {
            [("loki-1".to_owned(), None, Some(cli)), ("loki-2".to_owned(), down_reason("137"), Some(cli))]
        };
        assert_eq!(summarize(docker), expected(PlatformCli::Docker));
        assert_eq!(summarize(&format!("$ podman ps -a\n{docker}")), expected(PlatformCli::Podman));
        assert_eq!(
            summarize(&docker.replace("grafana/loki", "docker.io/grafana/loki")),
            expected(PlatformCli::Podman)
        );
        let compose = "NAME          IMAGE          COMMAND   SERVICE   CREATED       STATUS                         PORTS\n\
                       logs-loki-1   grafana/loki   \"loki\"    loki      3 hours ago   Restarting (1) 5 seconds ago   \n";
        let restarting = Some("Restarting (1)".to_owned());
        assert_eq!(summarize(compose), [("logs-loki-1".to_owned(), restarting, Some(PlatformCli::Docker))]);
        assert_eq!(parse("IMAGE\n"), None);
    }
}
