//! What `docker ps`, `podman ps` and `docker compose ps` list.

use super::pod::ListedPod;
use super::{FIRST_LINES, LONGEST_HEAD};
use crate::cluster::platform::{Place, Tool};

/// How the state of a container begins that runs, and that of any other.
const UP: &str = "Up";
const DOWN: [&str; 5] = ["Exited", "Restarting", "Created", "Dead", "Removal"];

pub(super) fn parse(text: &str) -> Option<Vec<ListedPod>> {
    let mut place = Place::default();
    let mut lines = text.lines().filter(|line| !line.trim().is_empty());
    let mut lines_before = 0;
    let heads = loop {
        let line = lines.next().filter(|line| lines_before < FIRST_LINES && line.len() <= LONGEST_HEAD)?;
        let heads = cells(line);
        if heads.contains(&"IMAGE") && heads.contains(&"STATUS") {
            break heads;
        }
        place = Place::of_command(line).unwrap_or(place);
        lines_before += 1;
    };
    // The name is the last column, or the first one with Compose.
    let is_last = heads.last().is_some_and(|head| *head == "NAMES");
    let rows = Vec::from_iter(lines.map_while(|line| row(line, is_last)));
    // Podman has the whole name of an image.
    let is_podman = || rows.iter().any(|(image, _)| image.starts_with("docker.io/"));
    let tool = place.tool.unwrap_or_else(|| if is_podman() { Tool::Podman } else { Tool::Docker });
    let is_lokis = |image: &str, pod: &ListedPod| image.contains("loki") || pod.name.contains("loki");
    let is_mixed = rows.iter().any(|(image, pod)| is_lokis(image, pod));
    let rows = rows.into_iter().filter(|(image, pod)| is_lokis(image, pod) || !is_mixed);
    let place = Place { tool: Some(tool), ..Place::default() };
    Some(rows.map(|(_, pod)| ListedPod { place: place.clone(), ..pod }).collect())
}

/// Cells have one space between their words, and several between each other.
fn cells(line: &str) -> Vec<&str> {
    line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect()
}

/// The state that a cell begins with.
fn state_in(cell: &str) -> Option<&str> {
    cell.split([' ', '(']).next().filter(|word| *word == UP || DOWN.contains(word))
}

/// The image of a row, and its container.
fn row(line: &str, is_name_last: bool) -> Option<(String, ListedPod)> {
    let cells = cells(line);
    let (status, state) = cells.iter().skip(2).find_map(|cell| Some((*cell, state_in(cell)?)))?;
    let name = if is_name_last { cells.last()? } else { cells.first()? };
    let code = status.split_once('(').and_then(|(_, rest)| rest.split_once(')')).map(|(code, _)| code);
    let code = code.filter(|code| code.parse::<i32>().is_ok());
    let runs = state == UP;
    let why = match code {
        Some(code) if state == "Exited" => format!("exited with code {code}"),
        Some(code) => format!("{state} with exit code {code}"),
        None => state.to_owned(),
    };
    Some((
        (*cells.get(1)?).to_owned(),
        ListedPod {
            name: (*name).to_owned(),
            is_down: (!runs).then_some(why),
            is_unready: runs && status.contains("(unhealthy)"),
            ..ListedPod::default()
        },
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(list: &str) -> Vec<(String, Option<String>, Option<Tool>)> {
        let pods = parse(list).unwrap();
        pods.into_iter().map(|pod| (pod.name, pod.is_down, pod.place.tool)).collect()
    }

    #[test]
    fn containers_are_known_by_their_state_in_every_kind_of_list() {
        let docker = "CONTAINER ID   IMAGE                COMMAND                  CREATED       STATUS                       PORTS      NAMES\n\
                      4c01db0b339c   grafana/loki:3.5.0   \"/usr/bin/loki -conf…\"   3 hours ago   Up 3 hours                   3100/tcp   loki-1\n\
                      d7886598dbe2   grafana/loki:3.5.0   \"/usr/bin/loki -conf…\"   3 hours ago   Exited (137) 2 minutes ago              loki-2\n\
                      0f3d9b6a1c55   grafana/grafana      \"/run.sh\"                3 hours ago   Exited (1) 2 hours ago                  grafana\n";
        let down = |code: &str| Some(format!("exited with code {code}"));
        let all =
            |tool| [("loki-1".to_owned(), None, Some(tool)), ("loki-2".to_owned(), down("137"), Some(tool))];
        assert_eq!(told(docker), all(Tool::Docker));
        assert_eq!(told(&format!("$ podman ps -a\n{docker}")), all(Tool::Podman));
        assert_eq!(told(&docker.replace("grafana/loki", "docker.io/grafana/loki")), all(Tool::Podman));
        let compose = "NAME          IMAGE          COMMAND   SERVICE   CREATED       STATUS                         PORTS\n\
                       logs-loki-1   grafana/loki   \"loki\"    loki      3 hours ago   Restarting (1) 5 seconds ago   \n";
        let again = Some("Restarting with exit code 1".to_owned());
        assert_eq!(told(compose), [("logs-loki-1".to_owned(), again, Some(Tool::Docker))]);
        assert_eq!(parse("IMAGE\n"), None);
    }
}
