//! Examines everything that people paste as a configuration: as it is, repaired, decoded, or as flags.

use std::collections::BTreeMap;

use super::edit::Editor;
use super::helm::versions;
use super::source::file::File;
use super::source::flags::CommandLine;
use super::source::wrapper::Chart;
use super::source::{compose, flags, helm_set, recognise};
use super::syntax::{encoded, indent};
use super::{ConfigError, Examined, Finding, Fix, Flavour, Origin, Severity, effective, rules};
use crate::base::redact::redact;

/// The most fixes to try out. No real configuration has more findings.
const MOST_TRIED: usize = 40;

/// Examines a pasted text: a configuration, what it is wrapped in, or the flags of a command line.
pub fn examine(text: &str) -> Result<Examined, ConfigError> {
    let why = match File::read(text) {
        Ok(mut file) => {
            let mut examined = of_file(&file);
            try_fixes(text, &mut examined);
            if let Some(found) = other_release(&mut file, &examined) {
                let place = examined.findings.partition_point(|known| known.severity >= found.severity);
                examined.findings.insert(place, found);
            }
            return Ok(examined);
        }
        Err(ConfigError::TooLarge { bytes }) => return Err(ConfigError::TooLarge { bytes }),
        Err(error) => error,
    };
    if why.is_syntax() {
        let straight = indent::straightened(text).filter(|_| matches!(why, ConfigError::Indent { .. }));
        if let Some((first, mut examined)) =
            straight.and_then(|(text, first)| Some((first, as_it_is(&text).ok()?)))
        {
            without_fixes(&mut examined);
            examined.findings.insert(0, rules::first_line(&first));
            return Ok(examined);
        }
        // A mistake in a configuration matters more than flags in its comments.
        if text.lines().any(|line| line.split_once(':').is_some_and(|(key, _)| recognise::is_known(key))) {
            return Err(why);
        }
    } else if let Some((key, mut examined)) =
        encoded::find(text).and_then(|found| Some((found.key, as_it_is(&found.text).ok()?)))
    {
        without_fixes(&mut examined);
        examined.place = key;
        return Ok(examined);
    }
    if let Some(values) = helm_set::read(text) {
        return laid_out(&values, Chart::in_text(text), false);
    }
    let read = flags::read(text).map_or(Err(why), |command| from_flags(&command));
    match (compose::health(text), read) {
        (found, read) if found.is_empty() => read,
        (mut found, Ok(mut examined)) => {
            found.append(&mut examined.findings);
            Ok(Examined { findings: found, ..examined })
        }
        (findings, Err(_)) => Ok(Examined { findings, ..unseen()? }),
    }
}

/// A change of the text that gives a value to a key of Loki's configuration or of the chart.
pub fn set(text: &str, key: &str, value: &str) -> Option<Fix> {
    let file = File::read(text).ok()?;
    let path = if file.at(key).is_some() { key.to_owned() } else { file.place(key) };
    let editor = Editor { text, tree: &file.tree };
    let edit = editor.set(file.root, &Vec::from_iter(path.split('.')), value)?;
    Fix::new(text, vec![edit])
}

/// A configuration in another file, of which nothing is known.
fn unseen() -> Result<Examined, ConfigError> {
    let mut file = File::read("common: {}\n")?;
    file.is_partial = true;
    Ok(of_file(&file))
}

/// A finding about a text that Loki does not start with; `None` if it is not a configuration at all.
pub fn refused(name: &str, error: &ConfigError) -> Option<Examined> {
    let finding = rules::finding("YAML", None, &[("name", &name), ("error", error)]);
    let examined = unseen().ok().filter(|_| error.is_syntax())?;
    Some(Examined { findings: vec![finding], ..examined })
}

fn as_it_is(text: &str) -> Result<Examined, ConfigError> {
    Ok(of_file(&File::read(text)?))
}

fn of_file(file: &File<'_>) -> Examined {
    let (mut values, mistakes) = effective::values(file);
    let config = rules::Config {
        values: values.iter().map(|value| (value.key.as_str(), value)).collect::<BTreeMap<_, _>>(),
        file,
        mistakes,
    };
    let mut findings = rules::find(&config);
    say_what_is_missing(&mut findings);
    if let Flavour::Sibling(_) = file.flavour {
        // The others have defaults of their own.
        values.retain(|value| value.is_given() && value.key.starts_with("memberlist."));
    }
    let (topology, place) = (file.topology.clone(), file.place.clone());
    Examined { flavour: file.flavour, findings, effective: values, topology, place }
}

/// If the first finding needs action, adds to it that lines were taken out of the text.
fn say_what_is_missing(findings: &mut [Finding]) {
    let skipped = findings.iter().find(|finding| finding.rule == "TEXT-TAKEN-OUT");
    let skipped = skipped.map(|finding| format!(" {}", finding.what));
    if let (Some(skipped), Some(first)) = (skipped, findings.first_mut())
        && first.severity == Severity::Act
    {
        first.why.push_str(&skipped);
    }
}

/// The rules of all findings to act on.
fn acts(examined: &Examined) -> Vec<&'static str> {
    let acts = examined.findings.iter().filter(|finding| finding.severity == Severity::Act);
    acts.map(|finding| finding.rule).collect()
}

/// Says which release of the chart was assumed, if the text names none and another one would lead to another answer.
fn other_release(file: &mut File<'_>, examined: &Examined) -> Option<Finding> {
    if file.flavour != Flavour::Helm || file.chart.version.is_some() {
        return None;
    }
    let (own, known) = (file.release, acts(examined));
    let mut after = None;
    for release in versions::turns() {
        let is_own = release <= own && after.is_none_or(|after| own < after);
        if !is_own {
            file.read_as(release);
            let other = of_file(file);
            if acts(&other) != known {
                return Some(rules::other_release(own, (release, after), &other.findings, &known));
            }
        }
        after = Some(release);
    }
    None
}

/// Removes the fixes, as their lines refer to another text than the reader's.
fn without_fixes(examined: &mut Examined) {
    examined.findings.iter_mut().for_each(|finding| finding.fix = None);
}

/// Applies each fix, and keeps it only if it resolves its finding and causes nothing worse.
fn try_fixes(text: &str, examined: &mut Examined) {
    let before = acts(examined);
    let fixed = examined.findings.iter_mut().filter(|finding| finding.fix.is_some());
    for (tried, finding) in fixed.enumerate() {
        let after = finding.fix.as_ref().filter(|_| tried < MOST_TRIED).map(|fix| as_it_is(&fix.apply(text)));
        let ends = after.and_then(Result::ok).is_some_and(|after| {
            let is_left =
                after.findings.iter().any(|left| left.rule == finding.rule && left.what == finding.what);
            !is_left && acts(&after).iter().all(|rule| before.contains(rule))
        });
        if !ends {
            finding.fix = None;
        }
    }
}

/// Examines the settings of a command line. What it does not set may be in a file.
fn from_flags(command: &CommandLine) -> Result<Examined, ConfigError> {
    let CommandLine { yaml, file, .. } = command;
    if let (true, Some((path, line))) = (yaml.is_empty(), file) {
        return Err(ConfigError::Named { path: redact(path).chars().take(80).collect(), line: *line });
    }
    let mut examined = laid_out(command, Chart::default(), file.is_some())?;
    let file = file.as_ref().map(|(path, line)| (path.as_str(), *line));
    examined.findings.push(rules::only_flags(file));
    Ok(examined)
}

/// Examines settings that were laid out as YAML, and tells their lines in the text.
fn laid_out(command: &CommandLine, chart: Chart, is_partial: bool) -> Result<Examined, ConfigError> {
    let CommandLine { yaml, lines, .. } = command;
    let mut read = File::read(yaml)?;
    read.is_partial = is_partial;
    if let (Flavour::Helm, Some(release)) = (read.flavour, chart.version) {
        read.chart = chart;
        read.read_as(release);
    }
    let mut examined = of_file(&read);
    without_fixes(&mut examined);
    let there = |line: usize| lines.get(line.wrapping_sub(1)).copied().unwrap_or(line);
    for finding in &mut examined.findings {
        finding.line = finding.line.map(there);
    }
    for value in &mut examined.effective {
        match &mut value.origin {
            Origin::Given { line } | Origin::Derived { line: Some(line), .. } => *line = there(*line),
            _ => {}
        }
    }
    Ok(examined)
}
