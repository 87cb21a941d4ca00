//! Loads `rules.json`, which holds the messages of all rules, and the conditions of the rules that only
//! compare values. Such rules can be added without writing Rust; docs/dev/extending.md has the steps.
//!
//! In a text, `{value}` is the value of the rule's key, and `{memberlist.bind_port}` that of another key. `{replicas}`
//! is the key that sets the number of ingesters. `{path:KEY}` names one of Loki's keys as the reader's kind of file
//! spells it.
//!
//! A condition is a key and a test: `=`, `!=`, `<` or `>` with a value or another key, or `is given`, `is not given`
//! (in the text), `is empty`, `is not empty`, `is set` (known and not empty) or `is default` (neither given nor
//! derived). A switch of the chart that is left out `is not true` and `is not false`. `minio is refused` holds if this
//! chart version has that entry of `refusals`, and `3.7 may run` unless Loki is known to be older. `it` is the rule's
//! own key, `store` where the ingesters' ring is kept, `ingesters` their number, `factor` their replication factor,
//! `required` the replicas that a push needs, `zones` whether the chart deploys zones, `runs_ingester` whether
//! `target` may include an ingester, and `chart` says whether the text has values of the Helm chart. Nothing is less
//! or more than a value that isn't known.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use ringside_cluster::platform::neutralize_commands;
use ringside_engine::base::go::duration;
use ringside_engine::base::redact::redact;
use ringside_engine::base::text::{fill_template, plural_without_separators};
use ringside_engine::dskit::ring::push_quorum;
use ringside_finding::Basis;
use ringside_finding::templates::{TemplateArgs, entry_id, lookup_arg, parse_table};
use serde::Deserialize;

use super::{RuleContext, key_names};
use crate::target::RingUser;
use crate::value::{ConfigValue, parse_bool};
use crate::{ConfigFinding, ConfigFlavour, Severity, ValueOrigin, helm};

/// The placeholder `{path:KEY}` stands for the place where the reader sets that key of Loki.
const PATH_PREFIX: &str = "path:";

/// A rule, or one case of a rule. Cases have names such as `TOKENS/many`.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct ConfigRule {
    pub(crate) name: String,
    severity: Severity,
    /// Whether the rule only holds for some versions of Loki. Loki's own configuration names no version.
    assumes_version: bool,
    /// Whether the mistake does no harm to a single process.
    pub(super) needs_peers: bool,
    /// Whether the rule also applies to Mimir, Tempo and Cortex.
    siblings: bool,
    /// Whether the rule requires all processes to have the same value for `key`.
    pub(crate) shared: bool,
    /// The configuration key that the rule is about.
    pub(crate) key: String,
    /// Conditions that must all hold. If there are none, Rust code decides when the rule applies.
    when: Vec<String>,
    /// The template of the sentence that states the problem.
    what: String,
    /// The template of the explanation of why the problem matters.
    why: String,
    /// The template of the recommended action.
    advice: String,
    /// References for the rule: links, or locations in source code.
    source: String,
    /// A built-in scenario that shows the effect of the mistake.
    pub(crate) scenario: Option<String>,
    /// The keys that the fix sets, with their values; `null` removes a key.
    fix: BTreeMap<String, Option<String>>,
}

pub(crate) static RULES: LazyLock<Vec<ConfigRule>> =
    LazyLock::new(|| parse_table(include_str!("rules.json")).expect("rules.json is valid"));

/// Builds the finding of the named rule, with `args` filled into its placeholders.
pub fn build_finding(name: &str, line: Option<usize>, args: &TemplateArgs<'_>) -> ConfigFinding {
    let resolve = |placeholder: &str| match placeholder.strip_prefix(PATH_PREFIX) {
        Some(key) => Some(key_names::for_any_file(key)),
        None => lookup_arg(args, placeholder),
    };
    ConfigRule::by_name(name).to_finding(line, &resolve)
}

impl ConfigRule {
    /// Looks up a rule or a case. Names come from the code and never from the input, so an unknown one is a
    /// bug. It fails the test that reaches it, but doesn't cost a user the other findings.
    fn by_name(name: &str) -> &'static Self {
        static EMPTY_RULE: LazyLock<ConfigRule> = LazyLock::new(ConfigRule::default);

        let rule = RULES.iter().find(|rule| rule.name == name);
        assert!(rule.is_some() || !cfg!(test), "rules.json has no rule {name}");
        rule.unwrap_or(&EMPTY_RULE)
    }

    fn to_finding(
        &'static self,
        line: Option<usize>,
        resolve: &dyn Fn(&str) -> Option<String>,
    ) -> ConfigFinding {
        let resolve_plain_text =
            |placeholder: &str| resolve(placeholder).map(|value| neutralize_commands(&value).into_owned());
        let [what, why, advice] = [&self.what, &self.why, &self.advice]
            .map(|text| redact(&fill_template(text, resolve_plain_text)).into_owned());
        ConfigFinding {
            rule: entry_id(&self.name),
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

/// How sure a finding in a configuration of this flavour is.
pub(crate) fn basis(finding: &ConfigFinding, flavour: ConfigFlavour) -> Basis {
    let assumes_version = RULES.iter().any(|rule| rule.assumes_version && rule.name == finding.rule);
    if assumes_version && flavour == ConfigFlavour::Loki { Basis::Assumed } else { Basis::Inferred }
}

/// Runs the rules that have conditions in `rules.json`. If several cases of a rule match, only the first is
/// reported.
pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    let is_other_product = matches!(context.file.flavour, ConfigFlavour::Sibling(_));
    let mut last_reported_id = "";
    for rule in RULES.iter().filter(|rule| !rule.when.is_empty() && (rule.siblings || !is_other_product)) {
        if entry_id(&rule.name) != last_reported_id
            && rule.when.iter().all(|condition| context.condition_holds(rule, condition))
        {
            last_reported_id = entry_id(&rule.name);
            findings.push(context.finding_for(&rule.name, &rule.key, &[]));
        }
    }
}

impl RuleContext<'_> {
    /// Builds the named rule's finding for `key`, with the fix from `rules.json`. In the messages, `{key}`
    /// and `{value}` refer to that key. Any other placeholder is taken from `args`, or else resolved with
    /// `lookup`.
    pub(super) fn finding_for(&self, name: &str, key: &str, args: &TemplateArgs<'_>) -> ConfigFinding {
        let resolve = |placeholder: &str| match placeholder {
            _ if let Some(text) = lookup_arg(args, placeholder) => Some(text),
            _ if let Some(key) = placeholder.strip_prefix(PATH_PREFIX) => {
                Some(key_names::for_file(self.file, key))
            }
            "key" => Some(key.to_owned()),
            "replicas" => Some(self.topology()?.ingesters_key.to_owned()),
            "value" => Some(self.lookup(key).to_string()),
            "ingesters" => Some(plural_without_separators(self.ingester_count()?, "ingester")),
            _ => Some(self.lookup(placeholder))
                .filter(|value| *value != ConfigValue::Unknown)
                .map(|value| value.to_string()),
        };
        let rule = ConfigRule::by_name(name);
        let edits = rule.fix.iter().map(|(key, value)| match value {
            Some(value) => self.edit_to_set(&fill_template(key, resolve), &fill_template(value, resolve)),
            None => self.edit_to_delete(&fill_template(key, resolve)),
        });
        rule.to_finding(self.line_of(key), &resolve).with_fix(self.build_fix(edits))
    }

    /// Resolves a name in a condition or a placeholder. The name is a fact about the whole file (such as
    /// `chart`), a key of Loki's configuration, or a path in the input's YAML.
    fn lookup(&self, name: &str) -> ConfigValue {
        let count =
            |count: Option<usize>| count.map_or(ConfigValue::Unknown, |it| ConfigValue::Int(it as i64));
        match name {
            "chart" => ConfigValue::Bool(self.is_helm()),
            "runs_ingester" => {
                let target = self.value("target").as_text();
                ConfigValue::Bool(target.is_none_or(|target| RingUser::Ingester.is_in(target)))
            }
            "ingesters" => count(self.ingester_count()),
            "factor" => self.value("ingester.lifecycler.ring.replication_factor").clone(),
            "required" => count(self.replication_factor().map(push_quorum)),
            "zones" => ConfigValue::Bool(self.topology().is_some_and(|topology| topology.has_zones)),
            "program" => ConfigValue::Text(match self.file.flavour {
                ConfigFlavour::Sibling(product) => product.name().to_ascii_lowercase(),
                _ => "loki".to_owned(),
            }),
            "store" => self.value("ingester.lifecycler.ring.kvstore.store").clone(),
            _ if let Some(effective) = self.values.get(name) => effective.value.clone(),
            _ => {
                let text = self.file.values().node_at(name).and_then(|node| node.literal());
                text.map_or(ConfigValue::Unknown, |text| ConfigValue::Text(text.to_owned()))
            }
        }
    }

    /// Evaluates a condition such as `memberlist.rejoin_interval < 10s`. The name `it` refers to the rule's
    /// key. If the value is unknown, every comparison is false, and so are `is empty` and `is set`;
    /// `is not empty` is true.
    fn condition_holds(&self, rule: &ConfigRule, condition: &str) -> bool {
        let Some((name, test)) = condition.split_once(' ') else { return false };
        let name = if name == "it" { rule.key.as_str() } else { name };
        let value = self.lookup(name);
        match test {
            "is given" => self.is_explicit(name),
            "is not given" => !self.is_explicit(name),
            "is default" => self.values.get(name).is_some_and(|it| it.origin == ValueOrigin::Default),
            "is not true" => helm::get_bool(self.file.values(), name, false) == Some(false),
            "is not false" => helm::get_bool(self.file.values(), name, true) == Some(true),
            "is refused" => self.is_helm() && helm::versions::rejects(self.file.chart_version, name),
            "may run" => helm::versions::parse_loki_version(name).is_some_and(|it| !self.file.predates(it)),
            "is empty" => value.is_empty(),
            "is not empty" => !value.is_empty(),
            "is set" => value != ConfigValue::Unknown && !value.is_empty(),
            _ => test.split_once(' ').is_some_and(|(operator, operand)| {
                let referenced = self.values.get(operand).map(|referenced| referenced.value.to_string());
                matches!(
                    (operator, compare_to_literal(&value, referenced.as_deref().unwrap_or(operand))),
                    ("=", Some(Ordering::Equal))
                        | ("<", Some(Ordering::Less))
                        | (">", Some(Ordering::Greater))
                        | ("!=", Some(Ordering::Less | Ordering::Greater))
                )
            }),
        }
    }
}

/// Compares `value` with `literal`, which is parsed as the same type.
fn compare_to_literal(value: &ConfigValue, literal: &str) -> Option<Ordering> {
    match value {
        ConfigValue::Bool(value) => Some(value.cmp(&parse_bool(literal)?)),
        ConfigValue::Int(value) => Some(value.cmp(&literal.parse().ok()?)),
        ConfigValue::Span(value) => Some(value.cmp(&duration::parse(literal).ok()?)),
        ConfigValue::Text(value) if let Some(flag) = parse_bool(literal) => {
            Some(parse_bool(value)?.cmp(&flag))
        }
        ConfigValue::Text(value) => Some(value.as_str().cmp(literal)),
        ConfigValue::Unknown | ConfigValue::List(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use ringside_engine::dskit::settings;

    use super::*;

    /// Returns a message for each problem in a table of rules.
    fn table_problems(rules: &[ConfigRule]) -> Vec<String> {
        let texts = rules.iter().map(|rule| {
            let ConfigRule { name, what, why, advice, source, .. } = rule;
            let texts = [("what", what), ("why", why), ("advice", advice), ("source", source)];
            (name.as_str(), texts.map(|(field, text)| (field, text.as_str())).to_vec())
        });
        let mut problems = ringside_testing::templates::validate_table(texts);
        let fact_names = [
            "it",
            "chart",
            "deploymentMode",
            "ingesters",
            "program",
            "store",
            "factor",
            "zones",
            "runs_ingester",
        ];
        let is_known =
            |name: &str| fact_names.contains(&name) || settings::find(name).is_some() || name.contains('.');
        for (rule, condition) in
            rules.iter().flat_map(|rule| rule.when.iter().map(move |condition| (rule, condition)))
        {
            let tokens: Vec<_> = condition.split(' ').collect();
            let is_valid_test = match tokens[1..] {
                // These are about a name of the chart's or a version.
                ["is", "refused"] | ["is", "not", "true" | "false"] | ["may", "run"] => continue,
                ["is", "given" | "empty" | "set" | "default"] | ["is", "not", "given" | "empty"] => true,
                [operator, _] => ["=", "!=", "<", ">"].contains(&operator),
                _ => false,
            };
            if !is_valid_test || !is_known(tokens[0]) || rule.key.is_empty() {
                problems.push(format!("{}: can’t tell whether {condition:?}", rule.name));
            }
        }
        problems
    }

    #[test]
    fn the_built_in_rules_are_valid() {
        assert_eq!(table_problems(&parse_table(include_str!("rules.json")).unwrap()), [""; 0]);
    }

    #[test]
    #[should_panic(expected = "has no rule RF-ODD")]
    fn an_unknown_rule_fails_the_test_that_reaches_it() {
        build_finding("RF-ODD", None, &[]);
    }

    #[test]
    fn an_invalid_rule_is_reported_with_its_problem() {
        let problems_in = |table: &str| table_problems(&parse_table(table).unwrap());
        let rule = r#"{"name": "A", "key": "target", "when": ["it = all"], "what": "a", "why": "b", "advice": "c", "source": "d"}"#;
        assert_eq!(problems_in(&format!(r#"[{rule}, {{"name": "A/b", "why": "e"}}]"#)), [""; 0]);
        assert_eq!(problems_in(&format!("[{rule}, {rule}]")), ["A: is there twice"]);
        assert_eq!(problems_in(&format!("[{}]", rule.replace("\"b\"", "\"\""))), ["A: why is empty"]);
        let problems = problems_in(&format!("[{}]", rule.replace("it = all", "it is all")));
        assert_eq!(problems, ["A: can’t tell whether \"it is all\""]);
    }
}
