//! Explains operating system, YAML and object store errors in Loki and its sibling projects, and advises what
//! to do first. The texts are in `meanings.json`, which can be extended without writing Rust;
//! docs/dev/extending.md has the steps.

use std::sync::LazyLock;

use ringside_engine::base::text::fill_template;
use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct MeaningsFile {
    errors: Vec<ErrorMeaning>,
    /// In these entries, `error` is the name of the function that panics.
    panics: Vec<ErrorMeaning>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ErrorMeaning {
    /// A pattern that the error contains. `{}` matches any text up to the next literal part, or one word at
    /// the end of the pattern.
    error: String,
    /// Whether `error` has to equal the whole error text, rather than be contained in it.
    #[serde(default)]
    whole: bool,
    /// Whether the pattern only has this meaning within a known message, such as that of a failed start.
    #[serde(default)]
    general: bool,
    /// The explanation; empty if the error is clear enough. Here and in `check` and `fix`, `{1}` is the text
    /// that the first `{}` matched.
    #[serde(default)]
    what: String,
    check: String,
    fix: String,
}

static MEANINGS: LazyLock<MeaningsFile> =
    LazyLock::new(|| serde_json::from_str(include_str!("meanings.json")).expect("meanings.json is valid"));

/// An explanation of an error (if it needs one), what to check first, and what to do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ErrorAdvice {
    pub(crate) explanation: Option<String>,
    pub(crate) check: String,
    pub(crate) fix: String,
}

pub(crate) fn advice_for_error(error: &str) -> Option<ErrorAdvice> {
    find_advice(MEANINGS.errors.iter(), error)
}

/// The advice that holds whatever message has the error.
pub(crate) fn advice_for_any_message(error: &str) -> Option<ErrorAdvice> {
    find_advice(MEANINGS.errors.iter().filter(|meaning| !meaning.general), error)
}

fn find_advice<'m>(mut meanings: impl Iterator<Item = &'m ErrorMeaning>, error: &str) -> Option<ErrorAdvice> {
    let advice = meanings.find_map(|meaning| meaning.advice_for(error))?;
    Some(ErrorAdvice { explanation: describe_full_disk(error).or(advice.explanation), ..advice })
}

/// Returns the advice for a panic in `function`, if there is any.
pub(super) fn advice_for_panic(function: &str) -> Option<ErrorAdvice> {
    MEANINGS.panics.iter().find_map(|meaning| meaning.advice_for(function))
}

/// Names the disk that is full, from the path of the file that could not be written.
fn describe_full_disk(error: &str) -> Option<String> {
    let (path, _) = error.split_once(": no space left on device")?;
    let (folder, _) = path.rsplit([' ', '"']).next()?.rsplit_once('/')?;
    (!folder.is_empty()).then(|| format!("the disk with {folder} is full"))
}

impl ErrorMeaning {
    /// Returns this entry's advice with the captures from `error` filled in. `None` if `error` doesn't match.
    fn advice_for(&self, error: &str) -> Option<ErrorAdvice> {
        let captured = self.captures(error)?;
        let resolve = |placeholder: &str| {
            let number = placeholder.parse::<usize>().ok()?;
            captured.get(number.checked_sub(1)?).map(|capture| (*capture).to_owned())
        };
        let render = |text: &str| fill_template(text, resolve);
        let explanation = (!self.what.is_empty()).then(|| render(&self.what));
        Some(ErrorAdvice { explanation, check: render(&self.check), fix: render(&self.fix) })
    }

    /// Returns the text that each `{}` matches. `None` if `error` doesn't match.
    fn captures<'e>(&self, error: &'e str) -> Option<Vec<&'e str>> {
        if self.whole {
            return (error == self.error).then(Vec::new);
        }
        let mut parts = self.error.split("{}");
        let (_, mut rest) = error.split_once(parts.next()?)?;
        let mut captured = Vec::new();
        for part in parts {
            let (capture, after) = match part {
                "" => (rest.split([' ', ',', ';', '"', '\n']).next()?, ""),
                part => rest.split_once(part)?,
            };
            captured.push(capture);
            rest = after;
        }
        Some(captured)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a message for each problem in a list of meanings, prefixed with the entry's pattern.
    fn table_problems(meanings: &[ErrorMeaning]) -> Vec<String> {
        let mut problems = Vec::new();
        for meaning in meanings {
            let ErrorMeaning { error, what: explanation, check, fix, .. } = meaning;
            let mut report = |text: String| problems.push(format!("{error:?}: {text}"));
            for (name, text) in [("error", error), ("check", check), ("fix", fix)] {
                if text.trim().is_empty() {
                    report(format!("{name} is empty"));
                }
            }
            if error.contains("{}{}") {
                report("two {} without text between them".to_owned());
            }
            let capture_count = error.matches("{}").count();
            for (name, text) in [("what", explanation), ("check", check), ("fix", fix)] {
                let invalid_numbers = (0..10).filter(|number| !(1..=capture_count).contains(number));
                let invalid_names = invalid_numbers.map(|number| number.to_string()).chain([String::new()]);
                for placeholder in invalid_names
                    .map(|number| format!("{{{number}}}"))
                    .filter(|placeholder| text.contains(placeholder))
                {
                    report(format!(
                        "{name} has {placeholder}; the error has {capture_count} {{}}, and the first is {{1}}"
                    ));
                }
            }
            let example = error.replace("{}", "x");
            match meanings.iter().find(|other| other.captures(&example).is_some()) {
                Some(first) if std::ptr::eq(first, meaning) => {}
                Some(first) => report(format!("never reached, as {:?} comes first", first.error)),
                None => report("`whole` goes without {}".to_owned()),
            }
        }
        problems
    }

    #[test]
    fn the_built_in_meanings_are_valid() {
        let MeaningsFile { errors, panics } = serde_json::from_str(include_str!("meanings.json")).unwrap();
        assert_eq!([table_problems(&errors), table_problems(&panics)].concat(), [""; 0]);
    }

    #[test]
    fn an_invalid_meaning_is_reported_with_its_problem() {
        let valid = r#"{"error": "disk {} is full", "check": "Look at {1}.", "fix": "Enlarge it."}"#;
        let problems_in = |entries: &[&str]| {
            table_problems(
                &entries
                    .iter()
                    .map(|entry| serde_json::from_str::<ErrorMeaning>(entry).unwrap())
                    .collect::<Vec<_>>(),
            )
        };
        assert_eq!(problems_in(&[valid]), [""; 0]);
        for (old, new, expected) in [
            ("Enlarge it.", " ", "\"disk {} is full\": fix is empty"),
            ("{1}", "{2}", "\"disk {} is full\": check has {2}"),
            ("{1}", "{}", "\"disk {} is full\": check has {}"),
            ("disk {}", "disk {}{}", "\"disk {}{} is full\": two {}"),
            ("\"check\"", "\"whole\": true, \"check\"", "\"disk {} is full\": `whole`"),
        ] {
            let problems = problems_in(&[&valid.replacen(old, new, 1)]);
            assert!(problems[0].starts_with(expected), "{problems:?}");
        }
        let more_specific = valid.replace("disk {} is", "the disk {} is");
        let shadowed = "\"the disk {} is full\": never reached, as \"disk {} is full\" comes first";
        assert_eq!(problems_in(&[valid, &more_specific]), [shadowed]);
        assert_eq!(problems_in(&[&more_specific, valid]), [""; 0]);
    }

    #[test]
    fn explanations_include_details_from_the_error() {
        let explain = |error: &str| advice_for_error(error)?.explanation;
        for (error, detail) in [
            ("flag provided but not defined: -cluster.peer", "-cluster.peer"),
            ("parsing time \"0\" as \"2006-01-02\": cannot parse", "“0”"),
            ("mkdir rules: permission denied", " rules,"),
            ("open /var/loki/wal/0003: no space left on device", "/var/loki/wal "),
        ] {
            assert!(explain(error).is_some_and(|text| text.contains(detail)), "{:?}", explain(error));
        }
        assert!(explain("timeout").is_some() && explain("write: no space left on device").is_some());
        assert_eq!(explain("mkdir /loki/rules: permission denied"), None, "the error says it all");
        assert_eq!(advice_for_error("a timeout of another kind"), None);
    }

    #[test]
    fn panics_in_config_validation_get_config_advice() {
        assert!(
            advice_for_panic("loki.validateSchemaRequirements")
                .unwrap()
                .explanation
                .unwrap()
                .contains("schema_config")
        );
        assert!(advice_for_panic("loki.(*Config).Validate").is_some());
        assert_eq!(advice_for_panic("compactor.(*Compactor).loop"), None);
    }
}
