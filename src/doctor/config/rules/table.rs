//! The table of rules, `rules.json`: what each says, and when those hold that only compare values. It can be extended without Rust;
//! docs/extending.md explains its fields.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

use super::Config;
use crate::base::go::duration;
use crate::base::redact::redact;
use crate::base::text::{fill, plain_plural};
use crate::cluster::platform::unmark_commands;
use crate::doctor::config::value::{Value, truth};
use crate::doctor::config::{Finding, Flavour, Severity, helm};
use crate::doctor::finding::templates::{Words, id, read, word};

const EMBEDDED: &str = include_str!("rules.json");

/// A rule, or one of its cases, which have names such as `TOKENS/many`.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Rule {
    pub(crate) name: String,
    severity: Severity,
    /// Whether it also holds for Mimir, Tempo and Cortex.
    siblings: bool,
    /// Whether it is about processes that have different values for its key.
    shared: bool,
    pub(crate) key: String,
    /// Conditions, all of which must hold. Without any, the code decides.
    when: Vec<String>,
    what: String,
    why: String,
    advice: String,
    source: String,
    /// The keys that its fix sets, with their values; `null` removes a key.
    fix: BTreeMap<String, Option<String>>,
}

static RULES: LazyLock<Vec<Rule>> = LazyLock::new(|| read(EMBEDDED).unwrap_or_default());

/// What a rule says of a line.
pub(crate) fn finding(name: &str, line: Option<usize>, words: &Words<'_>) -> Finding {
    Rule::of(name).told(line, &|gap| word(words, gap))
}

impl Rule {
    /// A rule or a case by its name.
    fn of(name: &str) -> &'static Self {
        static NONE: LazyLock<Rule> = LazyLock::new(Rule::default);

        RULES.iter().find(|rule| rule.name == name).unwrap_or(&NONE)
    }

    fn told(&'static self, line: Option<usize>, word: &dyn Fn(&str) -> Option<String>) -> Finding {
        let word = |gap: &str| word(gap).map(|word| unmark_commands(&word).into_owned());
        let [what, why, advice] =
            [&self.what, &self.why, &self.advice].map(|text| redact(&fill(text, word)).into_owned());
        Finding {
            rule: id(&self.name),
            severity: self.severity,
            line,
            what,
            why,
            advice,
            source: &self.source,
            fix: None,
        }
    }
}

/// The rules about keys that all processes need the same value for.
pub(crate) fn shared() -> impl Iterator<Item = &'static Rule> {
    RULES.iter().filter(|rule| rule.shared)
}

/// The names of all rules and cases.
#[cfg(test)]
pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    RULES.iter().map(|rule| rule.name.as_str())
}

/// Finds what follows from values alone. Of the cases of a rule, the first that holds counts.
pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    let is_sibling = matches!(config.file.flavour, Flavour::Sibling(_));
    let mut last = "";
    for rule in RULES.iter().filter(|rule| !rule.when.is_empty() && (rule.siblings || !is_sibling)) {
        if id(&rule.name) != last && rule.when.iter().all(|condition| config.holds(rule, condition)) {
            last = id(&rule.name);
            findings.push(config.found(&rule.name, &rule.key, &[]));
        }
    }
}

impl Config<'_> {
    /// What a rule says of a key, with the fix that the table has for it. In its sentences, `{key}` and `{value}` are those of the
    /// key; they can also name anything that [conditions](Self::holds) can.
    pub(super) fn found(&self, name: &str, key: &str, words: &Words<'_>) -> Finding {
        let word = |gap: &str| match gap {
            _ if let Some(word) = word(words, gap) => Some(word),
            "key" => Some(key.to_owned()),
            "value" => Some(self.known(key).to_string()),
            "ingesters" => Some(plain_plural(self.ingesters()?, "ingester")),
            _ => {
                Some(self.known(gap)).filter(|known| *known != Value::Unknown).map(|known| known.to_string())
            }
        };
        let rule = Rule::of(name);
        let edits = rule.fix.iter().map(|(key, value)| match value {
            Some(value) => self.set(&fill(key, word), &fill(value, word)),
            None => self.delete(&fill(key, word)),
        });
        rule.told(self.line(key), &word).fixed_by(self.fix(edits))
    }

    /// A value by its name: a key of Loki's configuration, a path in the text, or a fact about all of it.
    fn known(&self, name: &str) -> Value {
        match name {
            "chart" => Value::Bool(self.is_helm()),
            "ingesters" => self.ingesters().map_or(Value::Unknown, |count| Value::Int(count as i64)),
            "program" => Value::Text(match self.file.flavour {
                Flavour::Sibling(product) => product.name().to_ascii_lowercase(),
                _ => "loki".to_owned(),
            }),
            "store" => self.value("ingester.lifecycler.ring.kvstore.store").clone(),
            _ if let Some(known) = self.values.get(name) => known.value.clone(),
            _ => {
                let node = helm::scalar(self.file.values(), name).filter(|node| !node.is_template);
                node.and_then(|node| node.text()).map_or(Value::Unknown, |text| Value::Text(text.to_owned()))
            }
        }
    }

    /// Whether a condition holds, such as `memberlist.rejoin_interval < 10s`. `it` is the key of the rule. Of a value that isn't
    /// known, nothing holds but `is not empty`.
    fn holds(&self, rule: &Rule, condition: &str) -> bool {
        let Some((name, test)) = condition.split_once(' ') else { return false };
        let name = if name == "it" { rule.key.as_str() } else { name };
        let value = self.known(name);
        match test {
            "is given" => self.is_given(name),
            "is not given" => !self.is_given(name),
            "is empty" => value.is_empty(),
            "is not empty" => !value.is_empty(),
            "is set" => value != Value::Unknown && !value.is_empty(),
            _ => test.split_once(' ').is_some_and(|(sign, other)| {
                let known = self.values.get(other).map(|known| known.value.to_string());
                matches!(
                    (sign, order(&value, known.as_deref().unwrap_or(other))),
                    ("=", Some(Ordering::Equal))
                        | ("<", Some(Ordering::Less))
                        | (">", Some(Ordering::Greater))
                        | ("!=", Some(Ordering::Less | Ordering::Greater))
                )
            }),
        }
    }
}

/// Compares a value with one that is written like this.
fn order(value: &Value, other: &str) -> Option<Ordering> {
    match value {
        Value::Bool(value) => Some(value.cmp(&truth(other)?)),
        Value::Int(value) => Some(value.cmp(&other.parse().ok()?)),
        Value::Span(value) => Some(value.cmp(&duration::parse(other).ok()?)),
        Value::Text(value) => Some(value.as_str().cmp(other)),
        Value::Unknown | Value::List(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::finding::templates;
    use crate::dskit::settings;

    /// What is wrong with the entries of a table.
    fn faults(rules: &[Rule]) -> Vec<String> {
        let texts = rules.iter().map(|rule| {
            let Rule { name, what, why, advice, source, .. } = rule;
            let texts = [("what", what), ("why", why), ("advice", advice), ("source", source)];
            (name.as_str(), texts.map(|(field, text)| (field, text.as_str())).to_vec())
        });
        let mut faults = templates::faults(texts);
        let facts = ["it", "chart", "ingesters", "program", "store"];
        let is_known =
            |name: &str| facts.contains(&name) || settings::find(name).is_some() || name.contains('.');
        for (rule, condition) in rules.iter().flat_map(|rule| rule.when.iter().map(move |when| (rule, when)))
        {
            let words = Vec::from_iter(condition.split(' '));
            let is_test = match words[1..] {
                ["is", "given" | "empty" | "set"] | ["is", "not", "given" | "empty"] => true,
                [sign, _] => ["=", "!=", "<", ">"].contains(&sign),
                _ => false,
            };
            if !is_test || !is_known(words[0]) || rule.key.is_empty() {
                faults.push(format!("{}: can\u{2019}t tell whether {condition:?}", rule.name));
            }
        }
        faults
    }

    #[test]
    fn the_built_in_rules_are_sound() {
        assert_eq!(faults(&read(EMBEDDED).unwrap()), [""; 0]);
    }

    #[test]
    fn a_rule_with_a_fault_is_named_with_what_is_wrong() {
        let faults = |table: &str| faults(&read(table).unwrap());
        let rule = r#"{"name": "A", "key": "target", "when": ["it = all"], "what": "a", "why": "b", "advice": "c", "source": "d"}"#;
        assert_eq!(faults(&format!(r#"[{rule}, {{"name": "A/b", "why": "e"}}]"#)), [""; 0]);
        assert_eq!(faults(&format!("[{rule}, {rule}]")), ["A: is there twice"]);
        assert_eq!(faults(&format!("[{}]", rule.replace("\"b\"", "\"\""))), ["A: why is empty"]);
        let found = faults(&format!("[{}]", rule.replace("it = all", "it is all")));
        assert_eq!(found, ["A: can\u{2019}t tell whether \"it is all\""]);
    }
}
