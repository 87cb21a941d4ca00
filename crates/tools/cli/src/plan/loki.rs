//! `--loki`: asks the real Loki whether it would start with each workload's configuration and arguments.

use std::collections::BTreeMap;
use std::process::Command;
use std::time::Duration;
use std::{fs, io};

use ringside_engine::base::text::format_short_list;
use ringside_plan::PlanRequest;
use ringside_plan::context::PlanContext;
use ringside_plan::kubernetes::launch::{Launch, read_launches};

use super::process::{Output, Scratch};
use crate::input::InputError;

/// What `docker` and `podman` alone stand for.
const CONTAINER_RUN: &str = "run --rm --network none --volume {config}:{config}:ro,z {image}";
/// With these, Loki would do something other than verify, or read this machine's variables.
const DROPPED_FLAGS: [&str; 8] = [
    "config.expand-env",
    "config.file",
    "health",
    "list-targets",
    "log-config-reverse-order",
    "print-config-stderr",
    "verify-config",
    "version",
];
/// Values for unset variables. No one value fits every type, so an error only counts if it comes with all.
const DUMMIES: [&str; 3] = ["1", "24h", "true"];
/// How Loki begins to say that it refuses its configuration or its flags.
const REFUSALS: [&str; 6] = [
    "failed parsing config",
    "level=error",
    "\"level\":\"error\"",
    "flag provided but not defined",
    "invalid value",
    "invalid boolean value",
];

/// Why a workload wasn't checked.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Gap {
    Unread,
    OtherVersion,
    MissingFile,
    Variable,
    Unexpanded,
    Timeout,
    NoAnswer,
}

impl Gap {
    const fn describe(&self) -> &'static str {
        match self {
            Self::Unread => "the manifests don’t show the file or the arguments",
            Self::OtherVersion => "the image isn’t the version of --loki",
            Self::MissingFile => "it needs a mounted file",
            Self::Variable => "that depends on the value of a variable",
            Self::Unexpanded => "it has variables, but no -config.expand-env",
            Self::Timeout => "--loki didn’t answer in time",
            Self::NoAnswer => "--loki ended without Loki’s answer",
        }
    }
}

struct Loki {
    words: Vec<String>,
    timeout: Duration,
    scratch: Scratch,
}

pub(super) fn verify(
    command: &str,
    timeout: Duration,
    request: &PlanRequest,
    context: &mut PlanContext,
) -> Result<(), InputError> {
    let (old, new) = request.resolve_texts().unwrap_or_default();
    let [old, new] = [old, new].map(|manifests| read_launches(&manifests));
    if new.is_empty() {
        let note = "Whether Loki accepts its configuration: --loki needs a workload that runs it, from manifests or --chart.";
        context.loki_gaps = Some(vec![note.to_owned()]);
        return Ok(());
    }
    let cannot_run =
        |error: io::Error| InputError::scenario(format!("the command of --loki can’t be run: {error}"));
    let words = match command {
        "docker" | "podman" => {
            [command].into_iter().chain(CONTAINER_RUN.split(' ')).map(str::to_owned).collect()
        }
        _ if std::path::Path::new(command).is_file() => vec![command.to_owned()],
        _ => command.split_whitespace().map(str::to_owned).collect(),
    };
    let loki = Loki { words, timeout, scratch: Scratch::new().map_err(cannot_run)? };
    let mut gaps = BTreeMap::<Gap, Vec<&str>>::new();
    for launch in &new {
        let running = old.iter().find(|old| old.workload == launch.workload);
        // What hung once would hang for every workload.
        let result = if gaps.contains_key(&Gap::Timeout) {
            Ok(Err(Gap::Timeout))
        } else {
            loki.check(launch, running)
        };
        let gap = match result {
            Ok(Ok(errors)) if errors.is_empty() => continue,
            Ok(Ok(errors)) => {
                context.loki_error = Some((launch.workload.clone(), mask(&errors.join(" "), launch)));
                break;
            }
            Ok(Err(gap)) => gap,
            Err(error) if error.kind() == io::ErrorKind::TimedOut => Gap::Timeout,
            Err(error) => return Err(cannot_run(error)),
        };
        gaps.entry(gap).or_default().push(&launch.workload);
    }
    let notes = gaps.iter().map(|(gap, names)| {
        format!("Whether Loki starts in {}: {}.", format_short_list(names, 3), gap.describe())
    });
    let has_runtime_file =
        new.iter().flat_map(|launch| &launch.config).any(|it| it.contains("runtime_config:"));
    let runtime_note =
        has_runtime_file.then(|| "The runtime configuration, which Loki doesn’t verify.".to_owned());
    context.loki_gaps = Some(notes.chain(runtime_note).collect());
    Ok(())
}

/// The lines of Loki's error; none if it accepts the configuration.
type Answer = io::Result<Result<Vec<String>, Gap>>;

impl Loki {
    fn check(&self, launch: &Launch, running: Option<&Launch>) -> Answer {
        if !self.words.iter().any(|word| word.contains("{image}")) {
            let printed = self.run(launch, "", &["-version".to_owned()])?.stdout;
            let is_same = |(major, minor)| {
                printed.replace("version v", "version ").contains(&format!("version {major}.{minor}."))
            };
            if !launch.version.is_some_and(is_same) || launch.image.contains("enterprise-logs") {
                return Ok(Err(Gap::OtherVersion));
            }
        }
        let expands = |launch: &Launch| {
            launch.flags.iter().flatten().any(|(name, value)| name == "config.expand-env" && value != "false")
        };
        let expanded = DUMMIES.map(|dummy| expand_all(launch, dummy));
        if !expands(launch) && running.is_some_and(expands) {
            let flags = expanded[0].clone().map(|(_, flags)| flags);
            return self.ask(launch, launch.config.clone().zip(flags));
        }
        // Without the flag, the variables are only valid if something like Flux replaces them.
        let is_replaced_elsewhere = !expands(launch) && launch.config.iter().any(|it| it.contains("${"));
        let has_dummies = expanded[0] != expanded[1];
        let mut common_errors = None::<Vec<String>>;
        for input in expanded {
            match self.ask(launch, input)? {
                Ok(errors) if errors.is_empty() && is_replaced_elsewhere => return Ok(Err(Gap::Unexpanded)),
                Ok(errors) if has_dummies && !errors.is_empty() => {
                    common_errors.get_or_insert_with(|| errors.clone()).retain(|line| errors.contains(line));
                }
                answer => return Ok(answer),
            }
        }
        let mut errors = common_errors.unwrap_or_default();
        // What runs today has real values, so its errors come from the dummies.
        if let Some(running) = running.filter(|running| running.image == launch.image) {
            let usual = self.ask(running, expand_all(running, DUMMIES[0]))?.unwrap_or_default();
            errors.retain(|line| usual.iter().all(|it| without_line_number(it) != without_line_number(line)));
        }
        Ok(if errors.is_empty() { Err(Gap::Variable) } else { Ok(errors) })
    }

    /// `input` is the configuration and the flags, if the manifests show them.
    fn ask(&self, launch: &Launch, input: Option<(String, Vec<String>)>) -> Answer {
        let Some((config, flags)) = input else { return Ok(Err(Gap::Unread)) };
        let path = self.scratch.path().join("config.yaml").display().to_string();
        let arguments = [vec!["-verify-config".to_owned(), format!("-config.file={path}")], flags].concat();
        let Output { status, stderr, .. } = self.run(launch, &config, &arguments)?;
        if status.success() {
            return Ok(Ok(Vec::new()));
        }
        let lines = stderr.lines().skip_while(|line| !REFUSALS.iter().any(|start| line.contains(start)));
        // A heading, the time and the advice on variables would be the same in different errors.
        let lines = lines
            .take_while(|line| !line.starts_with("Usage of") && !line.starts_with("Run with -help"))
            .filter(|line| !line.ends_with(':'));
        let lines = lines.map(|line| {
            let json = serde_json::from_str::<serde_json::Value>(line).unwrap_or_default();
            let error =
                json["err"].as_str().or(line.split_once(" err=").map(|(_, error)| error)).unwrap_or(line);
            error
                .split(". Use `-config.expand-env")
                .next()
                .unwrap_or(error)
                .trim()
                .replace(&path, "config.yaml")
        });
        let errors: Vec<_> = lines.collect();
        let lacks_file =
            |line: &String| line.contains("no such file") || line.contains("config.yaml does not exist");
        // Container tools have statuses of their own, from 125 on.
        Ok(if errors.is_empty() || !matches!(status.code(), Some(1 | 2)) {
            Err(Gap::NoAnswer)
        } else if errors.iter().all(lacks_file) {
            Err(Gap::MissingFile)
        } else {
            Ok(errors)
        })
    }

    fn run(&self, launch: &Launch, config: &str, arguments: &[String]) -> io::Result<Output> {
        let path = self.scratch.path().join("config.yaml");
        fs::write(&path, config)?;
        // A container's user has to read it. The folder keeps other users out.
        #[cfg(unix)]
        fs::set_permissions(&path, std::os::unix::fs::PermissionsExt::from_mode(0o644))?;
        let mut words = self
            .words
            .iter()
            .map(|word| word.replace("{config}", &path.to_string_lossy()).replace("{image}", &launch.image));
        let mut command = Command::new(words.next().unwrap_or_default());
        self.scratch.run(command.args(words).args(arguments), self.timeout)
    }
}

fn without_line_number(error: &str) -> &str {
    error.split_once("line ").map_or(error, |(_, rest)| rest.trim_start_matches(char::is_numeric))
}

/// The configuration and the flags, with variables replaced as Loki and Kubernetes do it. They don't go into the
/// environment, where a pull request could steer the command with them.
fn expand_all(launch: &Launch, dummy: &str) -> Option<(String, Vec<String>)> {
    let expand = |text: &str, open: &str, close: char| {
        let mut parts = text.split(open);
        let start = parts.next().unwrap_or_default().to_owned();
        parts.fold(start, |done, part| match part.split_once(close) {
            Some((variable, rest)) if !done.ends_with('$') => {
                let (name, default) = variable.split_once(":-").unwrap_or((variable, ""));
                let value = launch.variables.get(name).map_or(default, String::as_str);
                done + if value.is_empty() || value.contains('$') { dummy } else { value } + rest
            }
            _ => done + open + part,
        })
    };
    // An image's name must not be taken for an option.
    let flags = launch.flags.as_ref().filter(|_| launch.image.starts_with(char::is_alphanumeric))?;
    let kept = flags.iter().filter(|(name, _)| !DROPPED_FLAGS.contains(&name.as_str()));
    let kept = kept.map(|(name, value)| format!("-{name}={}", expand(value, "$(", ')'))).collect();
    Some((expand(launch.config.as_ref()?, "${", '}'), kept))
}

/// Hides the values that Loki quotes in an error about types, and all that may be credentials.
fn mask(error: &str, launch: &Launch) -> String {
    // Loki quotes a URL that it can't parse, whatever its password is made of.
    let url = error.split_once("://").and_then(|(before, rest)| Some((before, rest.rsplit_once('@')?.1)));
    let error = url.map_or(error.to_owned(), |(before, host)| format!("{before}://***@{host}"));
    let mut parts = error.split("cannot unmarshal ");
    let start = parts.next().unwrap_or_default().to_owned();
    let error = parts.fold(start, |done, part| {
        let quoted = part.split_once(" `").zip(part.rsplit_once("` into "));
        let part = quoted.map_or(part.to_owned(), |((kind, _), (_, target))| format!("{kind} into {target}"));
        done + "cannot unmarshal " + &part
    });
    let settings = launch
        .config
        .iter()
        .flat_map(|config| config.split(['\n', ',', '{', '}']))
        .filter_map(|it| it.split_once(": "));
    let flags = launch.flags.iter().flatten().map(|(name, value)| (name.as_str(), value.as_str()));
    let is_secret = |name: &str| {
        ["key", "secret", "password", "token", "auth", "connection"]
            .iter()
            .any(|it| name.to_lowercase().contains(it))
    };
    let secrets = settings.chain(flags).filter(|(name, _)| is_secret(name)).map(|(_, value)| value);
    let secrets = secrets
        .chain(launch.variables.values().map(String::as_str))
        .map(|it| it.trim_matches([' ', '"', '\'']));
    secrets.filter(|secret| secret.len() > 5).fold(error, |error, secret| error.replace(secret, "***"))
}
