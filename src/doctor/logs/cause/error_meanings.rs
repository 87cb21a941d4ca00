//! What the errors of the system, of YAML and of object stores mean for Loki and its siblings, and what to do first, from
//! `meanings.json`, which can be extended without Rust. docs/extending.md explains its fields.

use std::sync::LazyLock;

use serde::Deserialize;

use crate::base::text::fill;

const EMBEDDED: &str = include_str!("meanings.json");

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    errors: Vec<Meaning>,
    /// Here the error is the function that panics.
    panics: Vec<Meaning>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Meaning {
    /// What the error contains. `{}` is any text up to what follows, at the end a word.
    error: String,
    /// Whether that has to be the whole error.
    #[serde(default)]
    whole: bool,
    /// Empty if the error says enough. `{1}` is the text of the first `{}`, here and below.
    #[serde(default)]
    what: String,
    check: String,
    fix: String,
}

static FILE: LazyLock<File> = LazyLock::new(|| serde_json::from_str(EMBEDDED).unwrap_or_default());

/// What an error means, if more than it says, what to look at first, and what to do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Advice {
    pub(crate) what: Option<String>,
    pub(crate) check: String,
    pub(crate) fix: String,
}

/// The meaning of an error, if it is known.
pub(crate) fn known(error: &str) -> Option<Advice> {
    let advice = first(&FILE.errors, error)?;
    Some(Advice { what: full_disk(error).or(advice.what), ..advice })
}

/// What a panic means whose function is known.
pub(super) fn of_panic(function: &str) -> Option<Advice> {
    first(&FILE.panics, function)
}

/// Which disk is full, by the file that could not be written.
fn full_disk(error: &str) -> Option<String> {
    let (path, _) = error.split_once(": no space left on device")?;
    let (folder, _) = path.rsplit([' ', '"']).next()?.rsplit_once('/')?;
    (!folder.is_empty()).then(|| format!("the disk with {folder} is full"))
}

fn first(meanings: &[Meaning], error: &str) -> Option<Advice> {
    meanings.iter().find_map(|meaning| meaning.of(error))
}

impl Meaning {
    /// What it means for an error, with the words that the error has; nothing if it is another one.
    fn of(&self, error: &str) -> Option<Advice> {
        let gaps = self.gaps(error)?;
        let word = |gap: &str| {
            let number = gap.parse::<usize>().ok()?;
            gaps.get(number.checked_sub(1)?).map(|gap| (*gap).to_owned())
        };
        let complete = |text: &str| fill(text, word);
        let what = (!self.what.is_empty()).then(|| complete(&self.what));
        Some(Advice { what, check: complete(&self.check), fix: complete(&self.fix) })
    }

    /// The text of each `{}`; nothing if the error is another one.
    fn gaps<'e>(&self, error: &'e str) -> Option<Vec<&'e str>> {
        if self.whole {
            return (error == self.error).then(Vec::new);
        }
        let mut parts = self.error.split("{}");
        let (_, mut rest) = error.split_once(parts.next()?)?;
        let mut gaps = Vec::new();
        for part in parts {
            let (gap, after) = match part {
                "" => (rest.split([' ', ',', ';', '"', '\n']).next()?, ""),
                part => rest.split_once(part)?,
            };
            gaps.push(gap);
            rest = after;
        }
        Some(gaps)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What is wrong with a list of meanings, each by its error.
    fn faults(meanings: &[Meaning]) -> Vec<String> {
        let mut faults = Vec::new();
        for meaning in meanings {
            let Meaning { error, what, check, fix, .. } = meaning;
            let mut fault = |text: String| faults.push(format!("{error:?}: {text}"));
            for (name, text) in [("error", error), ("check", check), ("fix", fix)] {
                if text.trim().is_empty() {
                    fault(format!("{name} is empty"));
                }
            }
            if error.contains("{}{}") {
                fault("two {} without text between them".to_owned());
            }
            let gaps = error.matches("{}").count();
            for (name, text) in [("what", what), ("check", check), ("fix", fix)] {
                let numbers = (0..10).filter(|number| !(1..=gaps).contains(number));
                let names = numbers.map(|number| number.to_string()).chain([String::new()]);
                for gap in names.map(|number| format!("{{{number}}}")).filter(|gap| text.contains(gap)) {
                    fault(format!("{name} has {gap}; the error has {gaps} {{}}, and the first is {{1}}"));
                }
            }
            let example = error.replace("{}", "x");
            match meanings.iter().find(|other| other.gaps(&example).is_some()) {
                Some(first) if std::ptr::eq(first, meaning) => {}
                Some(first) => fault(format!("never reached, as {:?} comes first", first.error)),
                None => fault("`whole` goes without {}".to_owned()),
            }
        }
        faults
    }

    #[test]
    fn the_built_in_meanings_are_sound() {
        let File { errors, panics } = serde_json::from_str(EMBEDDED).unwrap();
        assert_eq!([faults(&errors), faults(&panics)].concat(), [""; 0]);
    }

    #[test]
    fn a_meaning_with_a_fault_is_named_with_what_is_wrong() {
        let good = r#"{"error": "disk {} is full", "check": "Look at {1}.", "fix": "Enlarge it."}"#;
        let faults = |entries: &[&str]| {
            faults(&Vec::from_iter(
                entries.iter().map(|entry| serde_json::from_str::<Meaning>(entry).unwrap()),
            ))
        };
        assert_eq!(faults(&[good]), [""; 0]);
        for (from, to, expected) in [
            ("Enlarge it.", " ", "\"disk {} is full\": fix is empty"),
            ("{1}", "{2}", "\"disk {} is full\": check has {2}"),
            ("{1}", "{}", "\"disk {} is full\": check has {}"),
            ("disk {}", "disk {}{}", "\"disk {}{} is full\": two {}"),
            ("\"check\"", "\"whole\": true, \"check\"", "\"disk {} is full\": `whole`"),
        ] {
            let found = faults(&[&good.replacen(from, to, 1)]);
            assert!(found[0].starts_with(expected), "{found:?}");
        }
        let special = good.replace("disk {} is", "the disk {} is");
        let hidden = "\"the disk {} is full\": never reached, as \"disk {} is full\" comes first";
        assert_eq!(faults(&[good, &special]), [hidden]);
        assert_eq!(faults(&[&special, good]), [""; 0]);
    }

    #[test]
    fn a_meaning_names_what_the_error_names() {
        let what = |error: &str| known(error)?.what;
        for (error, named) in [
            ("flag provided but not defined: -cluster.peer", "-cluster.peer"),
            ("parsing time \"0\" as \"2006-01-02\": cannot parse", "\u{201c}0\u{201d}"),
            ("mkdir rules: permission denied", " rules,"),
            ("open /var/loki/wal/0003: no space left on device", "/var/loki/wal "),
        ] {
            assert!(what(error).is_some_and(|what| what.contains(named)), "{:?}", what(error));
        }
        assert!(what("timeout").is_some() && what("write: no space left on device").is_some());
        assert_eq!(what("mkdir /loki/rules: permission denied"), None, "the error says it all");
        assert_eq!(known("a timeout of another kind"), None);
    }

    #[test]
    fn a_crash_because_of_the_configuration_is_not_a_bug() {
        assert!(of_panic("loki.validateSchemaRequirements").unwrap().what.unwrap().contains("schema_config"));
        assert!(of_panic("loki.(*Config).Validate").is_some());
        assert_eq!(of_panic("compactor.(*Compactor).loop"), None);
    }
}
