//! Finds the commands of a script that install Loki's chart.

use ringside_cluster::facts::ResourceNames;

use super::helm_set;
use crate::release::installer::{is_loki, to_resource_name};

pub(crate) struct HelmInstall {
    pub(crate) line: usize,
    /// On one line.
    pub(crate) command: String,
    pub(crate) chart: String,
    release: Option<String>,
}

pub(crate) fn find_installs(text: &str) -> Vec<HelmInstall> {
    let lines: Vec<_> = text.lines().map(str::trim).zip(1..).collect();
    let commands = lines.split_inclusive(|(line, _)| !line.ends_with('\\'));
    commands
        .filter(|lines| lines.iter().any(|(line, _)| line.contains("helm ")))
        .flat_map(read_installs)
        .collect()
}

/// `None` unless the text installs Loki exactly once.
pub(crate) fn find_names(text: &str) -> Option<ResourceNames> {
    let [HelmInstall { command, release, .. }] = &find_installs(text)[..] else { return None };
    let words = command.split([' ', '\t', '=']).filter(|word| !word.is_empty());
    let namespace = words.skip_while(|word| !matches!(*word, "-n" | "--namespace")).nth(1);

    Some(ResourceNames {
        namespace: namespace.and_then(|name| to_resource_name(name.trim_matches(['"', '\'']))),
        release: release.clone(),
        ..ResourceNames::default()
    })
}

fn read_installs(lines: &[(&str, usize)]) -> Vec<HelmInstall> {
    let joined = lines.iter().map(|(line, _)| line.trim_end_matches('\\')).collect::<Vec<_>>().join(" ");
    let read = |part: &str| {
        let (before, _) = part.split_once("helm ")?;
        let command = part[before.len()..].trim().replace("--values=", "--values ");
        let is_run = !before.contains('#') && !before.contains("echo") && !command.contains("helm template");
        if !is_run || !helm_set::has_command(&command) {
            return None;
        }
        let (release, chart) = find_release_and_chart(&command)?;
        Some(HelmInstall {
            line: lines[0].1,
            chart: chart.to_owned(),
            release: to_resource_name(release),
            command,
        })
    };
    joined.split([';', '&', '|']).filter_map(read).collect()
}

/// `None` unless it is Loki's. A namespace or a file may be called `loki` for any chart.
fn find_release_and_chart(command: &str) -> Option<(&str, &str)> {
    const SWITCHES: [&str; 9] = [
        "-i",
        "--install",
        "--wait",
        "--atomic",
        "--create-namespace",
        "--debug",
        "--force",
        "--devel",
        "--reuse-values",
    ];

    let takes_value = |word: &str| word.starts_with('-') && !word.contains('=') && !SWITCHES.contains(&word);
    let words = command.split_whitespace().map(|word| word.trim_matches(['"', '\'']));
    let pairs = words.clone().zip(words.skip(1)).skip(1);
    let mut arguments = pairs.filter(|(before, word)| !takes_value(before) && !word.starts_with('-'));
    let (_, release) = arguments.next()?;
    let (_, chart) = arguments.next()?;
    (is_loki(chart) || is_loki(release) && chart.starts_with(['$', '.'])).then_some((release, chart))
}
