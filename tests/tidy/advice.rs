//! Checks the commands and the advice that pages spell out, for mistakes that only show on some charts.

use regex::Regex;
use serde_json::Value;

use crate::{Files, assert_no_violations, text_files};

/// The pages, the CLI's help, and the snapshots that list the doctor's commands and What if's steps.
fn texts_with_commands() -> Files {
    const PREFIXES: [&str; 6] = [
        "README.md",
        "content/",
        "docs/",
        "crates/tools/cli/src/terminal/help.rs",
        "tests/snapshots/doctor/commands/",
        "tests/snapshots/whatif/",
    ];

    let has_commands = |path: &str| PREFIXES.iter().any(|prefix| path.starts_with(prefix));
    text_files().into_iter().filter(|(path, _)| has_commands(path)).collect()
}

fn lessons() -> Files {
    text_files().into_iter().filter(|(path, _)| path.starts_with("content/lessons/")).collect()
}

fn find_lines(files: &Files, is_wrong: impl Fn(&str) -> bool) -> Vec<String> {
    let mut violations = Vec::new();
    for (path, text) in files {
        for (number, line) in (1..).zip(text.lines()).filter(|(_, line)| is_wrong(line)) {
            violations.push(format!("{path}:{number}: {}", line.trim()));
        }
    }
    violations
}

/// The arguments of each `kubectl VERB` in a line. Prose that only names the command has none.
fn arguments_of<'l>(verb: &str, line: &'l str) -> Vec<Vec<&'l str>> {
    let to_arguments = |rest: &'l str| {
        let words: Vec<_> = rest.split(['`', '|', ';']).next()?.split_whitespace().collect();
        match &words[..] {
            ["-n", _, name, arguments @ ..] | [name, arguments @ ..] => {
                (*name == verb && !arguments.is_empty()).then(|| arguments.to_vec())
            }
            [] => None,
        }
    };
    line.split("kubectl ").skip(1).filter_map(to_arguments).collect()
}

/// On some charts the first container is a sidecar, and Loki's container isn't always called `loki`.
#[test]
fn no_command_leaves_it_to_kubectl_whose_log_it_reads() {
    let names_containers = |arguments: &Vec<&str>| {
        let has = |flag| arguments.contains(&flag);
        // kubectl otherwise stops at the first container that has never restarted.
        has("-c") || has("--all-containers") && (!has("--previous") || has("--ignore-errors"))
    };

    assert_no_violations(find_lines(&texts_with_commands(), |line| {
        !arguments_of("logs", line).iter().all(names_containers)
    }));
}

/// In another namespace, kubectl finds nothing, and the reader concludes that a pod or a volume is gone.
#[test]
fn every_kubectl_command_of_a_page_or_an_example_names_its_namespace() {
    // Prose names a command by its verb alone, or has no command at all.
    let command = Regex::new(r"(?:^|[`($|;&]|\bdo|\bthen)\s*kubectl ((?:-\S+|[a-z-]+) [^`|;&]+)").unwrap();
    let is_prose = |arguments: &str| arguments.trim_end().ends_with('.');
    // `$pod` is a pod's path in the API.
    let namespace =
        Regex::new(r"(^| )(-n|--namespace)[ =]|/namespaces/|\$pod/|^(krew|create namespace) ").unwrap();

    let mut files = text_files();
    files.retain(|path, _| {
        ["README.md", "content/", "docs/", "examples/"].iter().any(|it| path.starts_with(it))
    });
    files.values_mut().for_each(|text| *text = text.replace("\\\n", ""));

    assert_no_violations(find_lines(&files, |line| {
        command.captures_iter(line).any(|found| !is_prose(&found[1]) && !namespace.is_match(&found[1]))
    }));
}

/// kubectl's default profile adds a capability that Pod Security's baseline refuses.
#[test]
fn every_debug_container_has_the_restricted_profile() {
    assert_no_violations(find_lines(&texts_with_commands(), |line| {
        arguments_of("debug", line).iter().any(|arguments| !arguments.contains(&"--profile=restricted"))
    }));
}

/// A runbook has its own link, so its reader may see nothing else of the page.
#[test]
fn a_page_or_a_runbook_warns_of_an_empty_dir_once_and_unfolded_before_it_replaces_a_pod() {
    const WARNING: &str = "any logs on an emptyDir";

    let advice = "restart the pod|restart one pod after|Raise the memory limit|Give the pod more|delete pod |\
        --force-recreate|ingester/shutdown|PodDisruptionBudget|type: OnDelete|longer grace period|\
        Fix:\\*\\* (put them|add a volume)|Give each pod a persistent volume";
    let advice = Regex::new(advice).unwrap();
    let is_folded = |before: &str| before.matches("<details").count() > before.matches("</details>").count();

    let mut violations = Vec::new();
    for (path, text) in lessons() {
        for part in text.split("<details id=").filter(|part| advice.is_match(part)) {
            let (before, after) = part.split_once(WARNING).unwrap_or((part, WARNING));
            if advice.is_match(before) || after.contains(WARNING) || is_folded(before) {
                violations.push(format!("{path}: {}", part.lines().next().unwrap_or_default()));
            }
        }
    }
    assert_no_violations(violations);
}

#[test]
fn a_fix_of_the_doctor_that_restarts_a_pod_warns_of_an_empty_dir() {
    let advice =
        "(?i)restart (this pod|th(e|at) pods?|only |the ingester|pods )|raise (the|its) memory limit";
    let advice = Regex::new(advice).unwrap();

    let mut files = text_files();
    files.retain(|path, _| path.starts_with("crates/analysis/doctor/src/logs/") && path.ends_with(".json"));
    assert!(!files.is_empty());

    assert_no_violations(find_lines(&files, |line| {
        let is_fix = line.trim_start().starts_with("\"fix\"");
        is_fix && advice.is_match(line) && !line.contains("emptyDir")
    }));
}

#[test]
fn no_lesson_advises_a_key_that_some_charts_of_version_6_ignore() {
    let releases = &text_files()["crates/analysis/config/src/helm/releases.json"];
    let rows = releases.lines().filter_map(|line| serde_json::from_str(line.trim_end_matches(',')).ok());
    let is_late = |row: &Value| row["from"].as_str().is_some_and(|it| it.starts_with("6.") && it != "6.0.0");
    let keys: Vec<_> =
        rows.filter(is_late).filter_map(|row| Some(format!("`{}.", row["value"].as_str()?))).collect();
    assert!(!keys.is_empty());

    assert_no_violations(find_lines(&lessons(), |line| keys.iter().any(|key| line.contains(key))));
}

/// In the namespace of the reader's context, a pod that exists could look gone.
#[test]
fn every_kubectl_command_in_a_message_names_its_namespace() {
    const FOLDERS: [&str; 8] = [
        "crates/web/cluster-page/src/",
        "crates/analysis/config/src/",
        "crates/analysis/doctor/src/",
        "crates/features/plan/src/",
        "crates/analysis/survival/src/",
        "crates/features/whatif/src/",
        "crates/tools/cli/src/",
        "tests/snapshots/",
    ];
    let command =
        Regex::new(r"kubectl (debug|delete|describe|exec|get|logs|port-forward|rollout|scale|top)\b[^`|;]*")
            .unwrap();
    let scope = Regex::new(" -n | -A| --raw |get (crd|nodes)").unwrap();

    let mut files = text_files();
    files.retain(|path, _| {
        FOLDERS.iter().any(|it| path.starts_with(it))
            && !path.contains("/tests/")
            && !path.ends_with("tests.rs")
    });
    for text in files.values_mut() {
        text.truncate(text.find("mod tests {").unwrap_or(text.len()));
    }

    assert_no_violations(find_lines(&files, |line| {
        // A prompt, and the catalogue's `when`, only say whose output something is.
        let is_advice =
            !["//", "$ kubectl", "\"when\""].iter().any(|start| line.trim_start().starts_with(start));
        is_advice && command.find_iter(line).any(|call| !scope.is_match(call.as_str()))
    }));
}
