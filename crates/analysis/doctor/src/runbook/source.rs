//! Reads the runbooks in `content/errors.md`; docs/dev/writing-lessons.md has the format.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use ringside_cluster::command::Command;
use ringside_config::NamedConfigReport;
use serde::Deserialize;
use serde::de::IntoDeserializer as _;
use serde::de::value::{Error, StrDeserializer};

use super::evidence::{Advice, Case, Output};

static RUNBOOKS: LazyLock<Vec<Runbook>> =
    LazyLock::new(|| parse(include_str!("../../../../../content/errors.md")).expect("errors.md is valid"));

#[derive(Debug)]
pub struct Runbook {
    /// That of its page in the catalogue.
    pub name: &'static str,
    /// The error in words that the doctor knows.
    pub line: &'static str,
    pub(super) passages: Vec<Passage>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
pub(super) enum Part {
    /// These steps change nothing.
    #[default]
    Check,
    Fix,
    /// Folded, unless the evidence proves their case.
    Otherwise,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Platform {
    Kubernetes,
    Other,
}

/// One step. In its texts, `{POD|the pod}` stands for the name if that is known, and else for the words.
#[derive(Debug, Default)]
pub(super) struct Passage {
    pub(super) part: Part,
    pub(super) title: &'static str,
    pub(super) note: &'static str,
    pub(super) case: Option<Case>,
    /// Whether it is left out unless the evidence proves its case.
    pub(super) needs_proof: bool,
    /// It is left out if the evidence proves one of these cases.
    pub(super) unless: Vec<Case>,
    pub(super) advice: Option<Advice>,
    pub(super) avoid: Option<&'static str>,
    pub(super) done_by: Option<Output>,
    pub(super) takes_output: bool,
    pub(super) takes_new_ring: bool,
    pub(super) platform: Option<Platform>,
    /// Whether it changes a setting, for which Loki has to restart.
    pub(super) restarts: bool,
    pub(super) lines: Vec<Line>,
}

#[derive(Debug)]
pub(super) enum Line {
    Words(String),
    Hint(&'static str),
    Link {
        title: &'static str,
        address: &'static str,
    },
    /// `pipe` is what follows the command.
    Run {
        command: Command,
        subject: Subject,
        pipe: &'static str,
    },
    /// The words after `kubectl -n NAMESPACE`.
    Kubectl(&'static str),
    Shell(&'static str),
}

/// The pods for which a command is run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Subject {
    /// The one that logged the error.
    Reporter,
    Affected,
    Gone,
}

type SharedPassages = BTreeMap<&'static str, &'static str>;

impl Runbook {
    pub fn all() -> &'static [Self] {
        &RUNBOOKS
    }

    pub fn find(name: &str) -> Option<&'static Self> {
        RUNBOOKS.iter().find(|runbook| runbook.name == name)
    }

    /// The one for UNHEALTHY entries, which a ring selects without any error.
    pub(crate) fn for_dead_ingesters() -> &'static Self {
        Self::find("too-many-unhealthy-instances-in-the-ring").expect("errors.md has it")
    }

    pub fn cases(&self) -> impl Iterator<Item = Case> {
        self.passages.iter().filter(|passage| !passage.needs_proof).filter_map(|passage| passage.case)
    }

    /// Whether its error says that ingesters are missing, so that a ring in which all are ACTIVE refutes it.
    pub(crate) fn is_about_missing_ingesters(&self) -> bool {
        self.passages.iter().any(|passage| passage.takes_new_ring) && self.may_follow_from_loss()
    }

    /// Whether its error says that a ring has too few healthy ingesters.
    pub(crate) fn is_about_quorum(&self) -> bool {
        self.name == Self::for_dead_ingesters().name || self.line.contains("live replicas required")
    }

    /// Whether ingesters that are down would explain its error.
    pub(crate) fn may_follow_from_loss(&self) -> bool {
        self.cases().any(|case| matches!(case, Case::Down | Case::Replaying))
    }

    pub(crate) fn advice_followed_by(&self, configs: &[NamedConfigReport]) -> BTreeSet<Advice> {
        let is_followed = |advice: &Advice| {
            !configs.is_empty() && configs.iter().all(|config| advice.is_followed_by(&config.examined))
        };
        self.passages.iter().filter_map(|passage| passage.advice).filter(is_followed).collect()
    }
}

fn parse(text: &'static str) -> Result<Vec<Runbook>, String> {
    let mut sections = text.split("\n## ");
    let intro = sections.next().unwrap_or_default().split("\n### ").skip(1);
    let shared = intro.filter_map(|passage| passage.split_once('\n')).map(|(name, text)| (name.trim(), text));
    let shared = shared.collect();

    sections.map(|section| parse_runbook(section, &shared)).collect()
}

fn parse_runbook(section: &'static str, shared: &SharedPassages) -> Result<Runbook, String> {
    let mut lines = section.lines().map(str::trim).peekable();
    let heading = lines.next().unwrap_or_default();
    let (mut message, name) = heading
        .strip_suffix('}')
        .and_then(|it| it.split_once(" {#"))
        .ok_or(format!("{heading}: no `{{#name}}`"))?;
    while let Some(line) = lines.next_if(|line| !line.starts_with("### ")) {
        message = line.strip_prefix("line: ").unwrap_or(message);
    }

    let (mut passages, mut part) = (Vec::new(), Part::Check);
    while let Some(line) = lines.next() {
        let mut passage = Passage { part, ..Passage::default() };
        let body: Vec<_> = match line {
            "" => continue,
            _ if let Some(name) = line.strip_prefix("### ") => {
                part = parse_name(name)?;
                continue;
            }
            _ if let Some(title) = line.strip_prefix("#### ") => {
                passage.title = title;
                lines.by_ref().take_while(|line| !line.is_empty()).collect()
            }
            _ => {
                let text = line.strip_prefix("{=").and_then(|it| shared.get(it.strip_suffix('}')?));
                text.ok_or(format!("{name}: `{line}` begins no step"))?.lines().map(str::trim).collect()
            }
        };
        for line in body.into_iter().filter(|line| !line.is_empty()) {
            passage.add(line, shared).map_err(|error| format!("{name}: `{line}`: {error}"))?;
        }
        passages.push(passage);
    }
    Ok(Runbook { name, line: message, passages })
}

impl Passage {
    fn add(&mut self, line: &'static str, shared: &SharedPassages) -> Result<(), String> {
        match line.split_once(": ") {
            _ if let Some(command) = line.strip_prefix("$ ") => self.lines.push(parse_command(command)?),
            Some(("title", title)) => self.title = title,
            Some(("case", name)) => self.case = Some(parse_name(name)?),
            Some(("only-if", name)) => (self.case, self.needs_proof) = (Some(parse_name(name)?), true),
            Some(("unless", name)) => self.unless.push(parse_name(name)?),
            Some(("advises", setting)) => {
                let (key, value) =
                    setting.split_once(' ').map_or((setting, None), |(key, it)| (key, Some(it)));
                self.advice = Some(Advice { key, value });
            }
            Some(("avoid", warning)) => self.avoid = Some(warning),
            Some(("done-by", name)) => (self.done_by, self.takes_output) = (Some(parse_name(name)?), true),
            Some(("takes", "output")) => self.takes_output = true,
            Some(("takes", "new-ring")) => (self.takes_output, self.takes_new_ring) = (true, true),
            Some(("platform", name)) => self.platform = Some(parse_name(name)?),
            Some(("restarts", "yes")) => self.restarts = true,
            Some(("hint", hint)) => self.lines.push(Line::Hint(hint)),
            Some(("see", link)) => {
                let (title, address) = link.split_once(" | ").ok_or("a link is `title | address`")?;
                self.lines.push(Line::Link { title, address });
            }
            _ if self.note.is_empty() => self.note = line,
            _ => self.lines.extend(insert_shared(line, shared)?.lines().map(|it| Line::Words(it.to_owned()))),
        }
        Ok(())
    }
}

fn parse_name<T: Deserialize<'static>>(name: &'static str) -> Result<T, String> {
    let name: StrDeserializer<'_, Error> = name.into_deserializer();
    T::deserialize(name).map_err(|error| error.to_string())
}

/// A line can end in words that several steps share.
fn insert_shared(line: &str, shared: &SharedPassages) -> Result<String, String> {
    let Some((before, name)) = line.strip_suffix('}').and_then(|it| it.split_once("{=")) else {
        return Ok(line.to_owned());
    };
    Ok(format!("{before}{}", shared.get(name).ok_or("there is no such passage")?.trim()))
}

fn parse_command(line: &'static str) -> Result<Line, String> {
    let Some((placeholder, pipe)) = line.strip_prefix('`').and_then(|it| it.split_once('`')) else {
        return Ok(line.strip_prefix("kubectl -n NAMESPACE ").map_or(Line::Shell(line), Line::Kubectl));
    };
    let command = Command::from_placeholder(placeholder).ok_or("there is no such command")?;
    let subject = match placeholder.rsplit_once('=') {
        Some((_, "INGESTER" | "SUSPECT")) => Subject::Affected,
        Some((_, "INSTANCE")) => Subject::Gone,
        _ => Subject::Reporter,
    };
    Ok(Line::Run { command, subject, pipe })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_is_reported_with_its_runbook_and_its_line() {
        for (text, line) in [
            ("\n## A {#a}\n### Check\n{=nothing}\n", "{=nothing}"),
            ("\n## A {#a}\n### Check\n#### Look\n$ `run:nothing`\n", "run:nothing"),
            ("\n## A {#a}\n### Fix\n#### Mend\ncase: nothing\n", "case: nothing"),
        ] {
            let error = parse(text).unwrap_err();
            assert!(error.starts_with("a: ") && error.contains(line), "{error}");
        }
    }
}
