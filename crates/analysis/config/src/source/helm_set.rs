//! Reads Helm values that are passed individually, with `helm --set`.

use std::collections::BTreeMap;

use serde_json::Value;

use super::flags::CommandLine;
use super::wrapper::is_name_char;

const MAX_VALUES: usize = 1000;
/// For the length of a list, and for the depth of a path within it.
const MAX_INDEX: usize = 32;

/// Collects the values in a text and converts them to YAML.
pub(crate) fn parse(text: &str) -> Option<CommandLine> {
    let mut values_by_path = BTreeMap::new();
    let mut lists = BTreeMap::<&str, Value>::new();
    for (name, value, line) in helm_set_arguments(text).into_iter().take(MAX_VALUES) {
        let (name, within_list) = name.split_at(name.find('[').unwrap_or(name.len()));
        let mut value = value.to_owned();
        if !within_list.is_empty() {
            let list = lists.entry(name).or_default();
            let Some(entry) = find_entry(list, within_list) else { continue };
            *entry = serde_json::from_str(&value).unwrap_or(value.into());
            value = list.to_string();
        }
        let path: Vec<_> = name.split('.').collect();
        if name.chars().all(is_name_char) && path.iter().all(|key| !key.is_empty()) {
            values_by_path.insert(path, (value, line));
        }
    }
    // A key can't have both a value and children, so the children win.
    let paths: Vec<_> = values_by_path.keys().cloned().collect();
    values_by_path
        .retain(|path, _| !paths.iter().any(|other| other.len() > path.len() && other.starts_with(path)));
    (!values_by_path.is_empty()).then(|| CommandLine::from_settings(&values_by_path))
}

/// Follows a path such as `[0].index.period`, and creates what is missing.
fn find_entry<'a>(mut entry: &'a mut Value, path: &str) -> Option<&'a mut Value> {
    for part in path.split(['[', '.']).skip(1).take(MAX_INDEX) {
        if let Some(index) = part.strip_suffix(']') {
            let index = index.parse::<usize>().ok().filter(|index| *index < MAX_INDEX)?;
            if entry.is_null() {
                *entry = Value::Array(Vec::new());
            }
            let items = entry.as_array_mut()?;
            items.resize(items.len().max(index + 1), Value::Null);
            entry = &mut items[index];
        } else if entry.is_null() || entry.is_object() {
            entry = &mut entry[part];
        } else {
            return None;
        }
    }
    Some(entry)
}

fn words(text: &str) -> impl Iterator<Item = &str> + Clone {
    let lines = text.lines().filter(|line| !line.trim_start().starts_with("//"));
    lines
        .flat_map(|line| line.split([' ', '\t', '"', '\'']).take_while(|word| !word.starts_with('#')))
        .filter(|word| !word.is_empty())
}

pub(crate) fn has_command(text: &str) -> bool {
    let words = words(text);
    words.clone().zip(words.skip(1)).any(|(program, command)| {
        program.ends_with("helm") && matches!(command, "install" | "upgrade" | "template")
    })
}

/// The first flag with which a command changes what its values files say.
pub(crate) fn find_flag(text: &str) -> Option<&'static str> {
    const FLAGS: [&str; 3] = ["--set", "--post-renderer", "--reuse-values"];

    let is_flag = |word: &str, flag: &str| {
        word.strip_prefix(flag).is_some_and(|rest| rest.is_empty() || rest.starts_with(['=', '-']))
    };
    words(text).find_map(|word| FLAGS.into_iter().find(|flag| is_flag(word, flag)))
}

/// The files that a command passes with `-f`.
pub(crate) fn values_files(text: &str) -> impl Iterator<Item = &str> {
    let words = words(if has_command(text) { text } else { "" });
    words
        .clone()
        .zip(words.skip(1))
        .filter(|(flag, _)| matches!(*flag, "-f" | "--values"))
        .map(|(_, path)| path)
}

/// Returns (name, value, line) for each pair in `--set a.b=c,d=e`.
fn helm_set_arguments(text: &str) -> Vec<(&str, &str, usize)> {
    let mut assignments = Vec::new();
    for (index, line) in text.lines().enumerate() {
        let mut words = line.split([' ', '\t', '"', '\'']).filter(|word| !word.is_empty());
        while let Some(word) = words.next() {
            let list = match word.strip_prefix("--set") {
                Some("" | "-string") => words.next(),
                Some(rest) => rest.strip_prefix('=').or_else(|| rest.strip_prefix("-string=")),
                None => None,
            };
            let list = list.into_iter().flat_map(|list| list.split(','));
            assignments.extend(
                list.filter_map(|pair| pair.split_once('=')).map(|(name, value)| (name, value, index + 1)),
            );
        }
    }
    assignments
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_to_yaml(text: &str) -> Option<String> {
        parse(text).map(|values| values.yaml)
    }

    #[test]
    fn individual_values_are_converted_to_yaml() {
        let expected = "loki:\n  commonConfig:\n    replication_factor: 2\nwrite:\n  replicas: 3\n";
        let text = "helm install loki grafana/loki --set write.replicas=3 \\\n  --set=loki.commonConfig.replication_factor=2\n";
        assert_eq!(parse_to_yaml(text).as_deref(), Some(expected));
        assert_eq!(parse_to_yaml("helm install loki grafana/loki --values loki.yaml"), None);
        assert_eq!(parse_to_yaml("helm install x --set 'a[99].b=1' --set a..b=2"), None);
        assert_eq!(
            parse_to_yaml("helm install x --set 'a[0].b=1,a[0].c=d'").as_deref(),
            Some("a: [{\"b\":1,\"c\":\"d\"}]\n")
        );
    }
}
