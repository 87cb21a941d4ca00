//! Reads values of the chart that are given one by one: `set` blocks of Terraform, `--set` of helm.

use std::collections::BTreeMap;

use super::flags::CommandLine;

/// Values read from one text.
const MOST: usize = 1000;

/// The values in a text, laid out as YAML.
pub(crate) fn read(text: &str) -> Option<CommandLine> {
    let pairs = match text.contains("helm_release") {
        true => blocks(text),
        false => arguments(text),
    };
    let mut given = BTreeMap::new();
    for (name, value, line) in pairs.into_iter().take(MOST) {
        // Items of lists are no settings of rings.
        let is_plain = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
        let path = Vec::from_iter(name.split('.'));
        if name.chars().all(is_plain) && path.iter().all(|key| !key.is_empty()) {
            given.insert(path, (value.to_owned(), line));
        }
    }
    // A key with a value has no keys below it.
    let paths = Vec::from_iter(given.keys().cloned());
    given.retain(|path, _| !paths.iter().any(|other| other.len() > path.len() && other.starts_with(path)));
    (!given.is_empty()).then(|| CommandLine::of(&given))
}

/// Names, values and lines of `name = "a.b"` and the `value = "c"` after it.
fn blocks(text: &str) -> Vec<(&str, &str, usize)> {
    let (mut pairs, mut name) = (Vec::new(), None);
    for (number, line) in text.lines().enumerate().filter(|(_, line)| !line.trim_start().starts_with('#')) {
        for part in line.split([',', '{', '}', '[', ']']) {
            let Some((key, value)) = part.split_once('=') else { continue };
            let value = value.trim().trim_matches('"');
            match key.trim() {
                "name" => name = Some(value),
                "value" => pairs.extend(name.take().map(|name| (name, value, number + 1))),
                _ => {}
            }
        }
    }
    pairs
}

/// Names, values and lines of `--set a.b=c,d=e`.
fn arguments(text: &str) -> Vec<(&str, &str, usize)> {
    let mut pairs = Vec::new();
    for (number, line) in text.lines().enumerate() {
        let mut words = line.split([' ', '\t', '"', '\'']).filter(|word| !word.is_empty());
        while let Some(word) = words.next() {
            let list = match word.strip_prefix("--set") {
                Some("" | "-string") => words.next(),
                Some(rest) => rest.strip_prefix('=').or_else(|| rest.strip_prefix("-string=")),
                None => None,
            };
            let list = list.into_iter().flat_map(|list| list.split(','));
            pairs.extend(
                list.filter_map(|pair| pair.split_once('=')).map(|(name, value)| (name, value, number + 1)),
            );
        }
    }
    pairs
}

#[cfg(test)]
mod tests {
    use super::*;

    fn yaml(text: &str) -> Option<String> {
        read(text).map(|read| read.yaml)
    }

    #[test]
    fn values_given_one_by_one_are_laid_out() {
        let wanted = "loki:\n  commonConfig:\n    replication_factor: 2\nwrite:\n  replicas: 3\n";
        for text in [
            "resource \"helm_release\" \"loki\" {\n  chart = \"loki\"\n  set {\n    name  = \"write.replicas\"\n    value = 3\n  }\n  \
             set {\n    name = \"loki.commonConfig.replication_factor\"\n    value = \"2\"\n  }\n}\n",
            "resource \"helm_release\" \"loki\" {\n  set = [{ name = \"write.replicas\", value = 3 },\n    { name = \
             \"loki.commonConfig.replication_factor\", value = 2 }]\n}\n",
            "helm install loki grafana/loki --set write.replicas=3 \\\n  --set=loki.commonConfig.replication_factor=2\n",
        ] {
            assert_eq!(yaml(text).as_deref(), Some(wanted), "{text}");
        }
        assert_eq!(yaml("helm install loki grafana/loki --values loki.yaml"), None);
        assert_eq!(yaml("helm install x --set 'a[0].b=1' --set a..b=2"), None);
    }
}
