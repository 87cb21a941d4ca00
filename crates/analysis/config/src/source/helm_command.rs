//! Reads the commands of a script that install Loki's chart. An argument is read, known to be harmless, or named.

use std::ops::RangeInclusive;

use ringside_cluster::facts::ResourceNames;

use crate::keys::is_in;
use crate::mounts::has_variable;
use crate::release::installer::{is_loki, to_resource_name};
use crate::syntax::shell::split_command;
use crate::value::display_value;

/// The time for each grows with the length of its line.
const MAX_INSTALLS: usize = 128;
const PROGRAMS: [&str; 4] = ["$(HELM) ", "${HELM} ", "$HELM ", "helm3 "];
const HARMLESS_SWITCHES: &str = "-g -i --atomic --cleanup-on-fail --create-namespace --debug --dependency-update --devel \
    --disable-openapi-validation --force --force-conflicts --force-replace --generate-name --hide-notes --include-crds \
    --insecure-skip-tls-verify --install --no-hooks --pass-credentials --plain-http --render-subchart-notes --replace \
    --reset-values --rollback-on-failure --server-side --skip-crds --skip-schema-validation --take-ownership --verify \
    --wait --wait-for-jobs";
/// These take a value.
const HARMLESS_OPTIONS: &str = "-l -o --burst-limit --ca-file --cert-file --description --history-max --key-file \
    --kube-context --kubeconfig --labels --output --password --qps --repo --timeout --username";

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct HelmInstall {
    pub(crate) lines: RangeInclusive<usize>,
    /// On one line, and then the bare names of the commands around it that change its result.
    pub(crate) command: String,
    /// The working folder, if a line just before it names one.
    pub(crate) folder: Option<String>,
    pub(crate) arguments: Arguments,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Arguments {
    release: String,
    pub(crate) chart: String,
    version: Option<String>,
    /// `None` for a variable too.
    pub(crate) namespace: Option<String>,
    pub(crate) files: Vec<String>,
    /// In the order in which Helm applies them, after all files.
    pub(crate) assignments: Vec<Assignment>,
    pub(crate) unread: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Assignment {
    pub(crate) path: String,
    /// `None` unless it is literal.
    pub(crate) value: Option<String>,
    pub(crate) is_string: bool,
}

pub(crate) fn mentions_helm(text: &str) -> bool {
    text.contains("helm") || text.contains("HELM")
}

/// That is all that the finder leaves of a script.
pub(crate) fn starts_with_helm(text: &str) -> bool {
    text.trim_start().starts_with("helm ")
}

/// Those that name Loki or, without any, those whose chart is a variable or a folder.
pub(crate) fn find_installs(text: &str) -> Vec<HelmInstall> {
    let mut installs = find_possible_installs(text);
    if installs.iter().any(|it| it.arguments.names_loki()) {
        installs.retain(|it| it.arguments.names_loki());
    }
    installs
}

/// All but those that name another chart.
pub(crate) fn find_possible_installs(text: &str) -> Vec<HelmInstall> {
    if !mentions_helm(text) {
        return Vec::new();
    }

    // A folded text in YAML needs no backslashes.
    let is_continued = |(line, _): &(&str, usize), (next, _): &(&str, usize)| {
        let has_flag = ["--", "-f ", "-n "].iter().any(|it| next.starts_with(it)) && !next.starts_with("---");
        line.ends_with('\\') || has_flag
    };
    let lines: Vec<_> = text.lines().map(str::trim).zip(1..).collect();

    let commands =
        lines.chunk_by(is_continued).filter(|lines| lines.iter().any(|(line, _)| mentions_helm(line)));
    let mut installs: Vec<_> = commands.flat_map(read_installs).take(MAX_INSTALLS).collect();

    let lines: Vec<_> = text.lines().collect();
    installs.iter_mut().for_each(|install| install.look_around(&lines));
    installs
}

impl HelmInstall {
    fn look_around(&mut self, lines: &[&str]) {
        const REACH: usize = 8;

        // A target of Make, or another step of a workflow, has commands of its own.
        let is_same_task = |line: &&&str| {
            let is_target =
                !line.starts_with([' ', '\t']) && line.split(' ').next().is_some_and(|it| it.ends_with(':'));
            !is_target && !line.contains("- name:") && !line.contains("desc:")
        };
        let (before, after) = lines.split_at(*self.lines.start());
        let before = before.iter().rev().take(REACH).take_while(is_same_task);
        let after = after.iter().skip(self.lines.clone().count() - 1).take(REACH).take_while(is_same_task);

        self.folder = before.clone().find_map(|line| {
            let mut words = line.split([' ', '\t', '"', ';', '(', '@']).filter(|word| !word.is_empty());
            words.find(|word| matches!(*word, "cd" | "pushd" | "dir:" | "working-directory:"))?;
            words.next().map(str::to_owned)
        });

        for line in
            before.chain(after).filter(|line| !line.trim_start().starts_with('#') && !line.contains("echo"))
        {
            let has = |word| line.split_whitespace().any(|it| it == word);
            let file = self.arguments.files.iter().find(|path| line.contains(*path));
            let [program, verb, target] = match file {
                Some(path) if has("yq") && has("-i") => ["yq", "-i", path],
                _ if !has("kubectl") || !line.contains("loki") => continue,
                _ if has("scale") => ["kubectl", "scale", "loki"],
                _ if has("patch") && (line.contains("sts") || line.contains("statefulset")) => {
                    ["kubectl", "patch", "sts loki"]
                }
                _ => continue,
            };
            self.command += &format!("\n{program} {verb} {target}");
            self.arguments.unread.push(format!("a script’s call of {program}"));
        }
    }
}

/// `None` unless the text installs Loki exactly once.
pub(crate) fn find_names(text: &str) -> Option<ResourceNames> {
    let [HelmInstall { arguments, .. }] = &find_installs(text)[..] else { return None };

    Some(ResourceNames {
        namespace: arguments.namespace.clone(),
        release: to_resource_name(&arguments.release),
        ..ResourceNames::default()
    })
}

fn read_installs(lines: &[(&str, usize)]) -> Vec<HelmInstall> {
    let mut joined = lines.iter().map(|(line, _)| line.trim_end_matches('\\')).collect::<Vec<_>>().join(" ");
    for program in PROGRAMS {
        joined = joined.replace(program, "helm ");
    }
    if joined.contains("kubectl apply") {
        joined = joined.replace("helm template ", "helm install ");
    }

    let mut installs = Vec::new();
    let mut rest = &*joined;
    while let Some((before, _)) = rest.split_once("helm ")
        && !before.contains('#')
    {
        let (words, length) = split_command(&rest[before.len()..]);
        let (command, after) = rest[before.len()..].split_at(length);
        rest = after;

        let is_printed = before.rsplit([';', '&', '|']).next().is_some_and(|it| it.contains("echo"));
        if !is_printed && let Some(arguments) = Arguments::read(&words[1..]) {
            let lines = lines[0].1..=lines[lines.len() - 1].1;
            installs.push(HelmInstall { lines, command: command.trim().to_owned(), folder: None, arguments });
        }
    }
    installs
}

impl Arguments {
    fn read(words: &[String]) -> Option<Self> {
        let mut arguments = Self::default();
        let mut names = Vec::new();
        let mut words = words.iter().map(String::as_str);

        while let Some(word) = words.next() {
            let (flag, attached) = word.split_once('=').map_or((word, None), |(flag, it)| (flag, Some(it)));
            let mut value = || attached.or_else(|| words.next()).unwrap_or_default();
            match flag {
                "--dry-run" if attached.is_none_or(|it| matches!(it, "client" | "server" | "true")) => {
                    return None;
                }
                "-f" | "--values" => arguments.files.extend(value().split(',').map(str::to_owned)),
                "-n" | "--namespace" => arguments.namespace = to_resource_name(value()),
                "--version" => arguments.version = Some(value().to_owned()),
                "--set" | "--set-string" | "--set-file" | "--set-literal" => arguments.assign(flag, value()),
                _ if is_in(HARMLESS_OPTIONS, flag) => _ = value(),
                _ if is_in(HARMLESS_SWITCHES, flag) => {}
                _ if flag.starts_with('-') => {
                    if matches!(flag, "--post-renderer" | "--set-json") {
                        value();
                    }
                    arguments.unread.push(format!("the {} of a command", display_value(flag)));
                }
                _ if word.starts_with("<<") => break,
                _ => names.push(word),
            }
        }

        let (["install" | "upgrade", names @ ..] | ["secrets", "install" | "upgrade", names @ ..]) =
            &names[..]
        else {
            return None;
        };
        // A variable with flags may stand anywhere among the names.
        let chart = names.iter().skip(1).rfind(|name| is_loki(name)).or(names.get(1)).or(names.first())?;
        arguments.chart = (*chart).to_owned();
        arguments.release = names[0].to_owned();
        if names.len() > 2 {
            arguments.unread.push("further arguments of a command".to_owned());
        }

        let (strings, others): (Vec<_>, Vec<_>) =
            arguments.assignments.drain(..).partition(|it| it.is_string);
        arguments.assignments = [others, strings].concat();
        (is_loki(chart) || has_variable(chart) || chart.starts_with('.')).then_some(arguments)
    }

    fn assign(&mut self, flag: &str, list: &str) {
        let mut depth = 0_usize;
        let mut previous = ' ';
        let is_separator = |c| {
            depth = (depth + usize::from(matches!(c, '{' | '(')))
                .saturating_sub(usize::from(matches!(c, '}' | ')')));
            std::mem::replace(&mut previous, c) != '\\' && c == ',' && depth == 0 && flag != "--set-literal"
        };

        for pair in list.split(is_separator).filter(|pair| !pair.is_empty()) {
            match pair.split_once('=') {
                Some((path, value))
                    if let Some(items) = value.strip_prefix('{').and_then(|it| it.strip_suffix('}'))
                        && !has_variable(items)
                        && !items.is_empty() =>
                {
                    // A list replaces the earlier one.
                    self.assign("--set", &format!("{path}=null"));
                    for (index, item) in items.split(',').enumerate() {
                        self.assign(flag, &format!("{path}[{index}]={item}"));
                    }
                }
                Some((path, value)) if !has_variable(path) => self.assignments.push(Assignment {
                    path: path.replace("\\\\", "\\").replace("\\[", "[").replace("\\]", "]"),
                    value: (flag != "--set-file" && !value.contains(['$', '{', '`']))
                        .then(|| value.to_owned()),
                    is_string: flag != "--set",
                }),
                _ => self.unread.push(format!("the {flag} of a command")),
            }
        }
    }

    /// A namespace or a file may be called `loki` for any chart.
    pub(crate) fn names_loki(&self) -> bool {
        is_loki(&self.chart) || is_loki(&self.release)
    }

    /// Whether both deploy the same, if their files are equal.
    pub(crate) fn agrees_with(&self, other: &Self) -> bool {
        self.namespace.as_ref().zip(other.namespace.as_ref()).is_none_or(|(own, other)| own == other)
            && self.chart.rsplit('/').next() == other.chart.rsplit('/').next()
            && self.version == other.version
            && self.files.len() == other.files.len()
            && self.assignments == other.assignments
            && self.unread == other.unread
    }
}
