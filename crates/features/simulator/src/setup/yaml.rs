//! Writes a cluster's settings as Loki configuration.
//!
//! Loki derives many values (loki pkg/loki/config_wrapper.go:71-125): `memberlist.join_members` alone moves
//! all rings to memberlist, and setting any key in `common.ring` applies that whole block to every ring,
//! including its 15 s heartbeat period. The output accounts for this, so that Loki ends up with exactly the
//! cluster's settings.

use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::settings as loki;
use ringside_engine::dskit::settings::RingSection;
use ringside_engine::sim::{GoDuration, LifecyclerOptions, Options, StoreKind};
use serde_json::Value;

use super::settings::{self, Setting};

/// Renders the settings that differ from Loki's defaults, or with `include_defaults` every setting that
/// Ringside models. Changed values get a comment. Per-pod settings are listed in the header comment.
pub fn to_loki_yaml(options: &Options, include_defaults: bool) -> String {
    let mut configuration = YamlMapping::default();
    let values = serde_json::to_value(options).unwrap_or_default();
    for setting in settings::all() {
        let Some(path) = setting.loki.filter(|_| !needs_special_handling(setting, options)) else { continue };
        let value = values.pointer(&format!("/{}", setting.path.replace('.', "/"))).unwrap_or(&Value::Null);
        configuration.add_setting(include_defaults, path, value.clone());
    }
    add_join_members(options, include_defaults, &mut configuration);
    add_token_persistence(options, &mut configuration);
    add_ring_switches(options, include_defaults, &mut configuration);
    add_store_and_heartbeats(options, include_defaults, &mut configuration);
    configuration.sort();
    let mut text = header_comment(options);
    if configuration.0.is_empty() {
        text.push_str("# Nothing to set: this cluster uses Loki's defaults.\n")
    } else {
        configuration.write(0, &mut text)
    }
    text
}

/// A YAML mapping whose entries are in output order.
#[derive(Default)]
struct YamlMapping(Vec<(String, YamlNode)>);

enum YamlNode {
    Mapping(YamlMapping),
    Value { value: Value, comment: String },
}

/// Whether the main loop of `to_loki_yaml` skips a setting: either an `add_*` function writes it, or it is a
/// memberlist setting and memberlist isn't the store.
fn needs_special_handling(setting: &Setting, options: &Options) -> bool {
    let is_special = ["memberlist.join_members", "store", "lifecycler.persist_tokens"]
        .contains(&setting.path)
        || setting.path.starts_with("lifecycler.heartbeat_");
    is_special || setting.path.starts_with("memberlist.") && options.store != StoreKind::Memberlist
}

/// Loki's default value for a key.
fn loki_default(key: &str) -> Value {
    let Some(setting) = loki::find(key) else { return Value::Null };
    match setting.kind {
        loki::ValueKind::Bool | loki::ValueKind::Count { .. } => setting.default.parse().unwrap_or_default(),
        loki::ValueKind::List => Value::Array(Vec::new()),
        loki::ValueKind::Span { .. } | loki::ValueKind::Text | loki::ValueKind::Store => {
            setting.default.into()
        }
    }
}

/// Adds `join_members` if memberlist is the store. Loki's default is an empty list, so any members are
/// written.
fn add_join_members(options: &Options, include_defaults: bool, configuration: &mut YamlMapping) {
    if options.store == StoreKind::Memberlist {
        let members = Value::from(options.memberlist.join_members.clone());
        configuration.add_setting(include_defaults, "memberlist.join_members", members);
    }
}

fn add_token_persistence(options: &Options, configuration: &mut YamlMapping) {
    if options.lifecycler.persist_tokens {
        configuration.insert("common.path_prefix", "/var/loki".into(), "persist_tokens needs it".into());
        configuration.add_setting(false, "common.persist_tokens", true.into());
    }
}

/// Adds the keys that enable or disable the optional rings.
fn add_ring_switches(options: &Options, include_defaults: bool, configuration: &mut YamlMapping) {
    for (ring, is_on) in ring_sections(options) {
        let Some(switch) = ring.switch else { continue };
        let text = if is_on { switch.on } else { switch.off };
        let value = text.parse().map_or_else(|_| text.into(), Value::Bool);
        let default = match ring.kind {
            // Loki enables the scheduler ring itself, because no scheduler address is configured.
            RingKind::Scheduler => true.into(),
            _ => loki_default(switch.key),
        };
        configuration.add_with_default(include_defaults, switch.key, value, &default);
    }
}

/// The config section of each ring, and whether the ring is enabled.
fn ring_sections(options: &Options) -> impl Iterator<Item = (&'static RingSection, bool)> {
    let sections = RingKind::ALL.into_iter().filter_map(RingSection::for_kind);
    sections.map(|section| {
        let is_listed = options.lifecycler.rings.iter().any(|ring| ring == section.kind.name());
        (section, section.kind == RingKind::Ingester || is_listed)
    })
}

/// Adds the store and the heartbeat settings. They are handled together because setting any key in
/// `common.ring` applies that whole block to all rings.
fn add_store_and_heartbeats(options: &Options, include_defaults: bool, configuration: &mut YamlMapping) {
    const DEFAULT_PERIOD: GoDuration = LifecyclerOptions::DEFAULT_HEARTBEAT_PERIOD;

    let (period, timeout) = (options.lifecycler.heartbeat_period, options.lifecycler.heartbeat_timeout);
    let rings = ring_sections(options).filter(|(_, is_on)| *is_on).map(|(ring, _)| {
        (ring, ring.key_path("heartbeat_period"), GoDuration(ring.kind.preset(false).heartbeat_period))
    });
    let to_value = |value: GoDuration| Value::from(value.to_string());
    let is_store_implied =
        options.store == StoreKind::Memberlist && !options.memberlist.join_members.is_empty();
    if is_store_implied && period == DEFAULT_PERIOD {
        for (ring, key, ring_default) in rings {
            let period = to_value(ring_default);
            configuration.add_with_default(include_defaults, &key, period.clone(), &period);
            let timeout_key = ring.key_path("heartbeat_timeout");
            configuration.add_setting(include_defaults, &timeout_key, to_value(timeout));
        }
        return;
    }
    let store = serde_json::to_value(options.store).unwrap_or_default();
    configuration.add_setting(true, "common.ring.kvstore.store", store);
    configuration.add_setting(true, "common.ring.heartbeat_period", to_value(period));
    configuration.add_setting(include_defaults, "common.ring.heartbeat_timeout", to_value(timeout));
    for (_, key, ring_default) in
        rings.filter(|(.., ring_default)| period == DEFAULT_PERIOD && *ring_default != DEFAULT_PERIOD)
    {
        let comment = "its default, which common.ring would change".to_owned();
        configuration.insert(&key, to_value(ring_default), comment);
    }
}

/// The comment at the top, which explains the file and lists the per-pod settings.
fn header_comment(options: &Options) -> String {
    let mut header = "# The part of Loki's configuration that concerns rings. Everything else keeps Loki's \
                    defaults.\n# Settings of single pods:\n"
        .to_owned();
    let values = serde_json::to_value(&options.groups).unwrap_or_default();
    for (index, group) in options.groups.iter().enumerate() {
        let fields = settings::group_settings().iter().filter_map(|setting| {
            let value = values.get(index)?.get(setting.path)?;
            let items = value.as_array().map_or_else(|| vec![value], |items| items.iter().collect());
            let items: Vec<_> = items.into_iter().filter_map(Value::as_str).map(escape_for_comment).collect();
            (!items.is_empty()).then(|| Some(format!("{}: {}", setting.loki?, items.join(", "))))?
        });
        let foreign_note = if group.foreign { ", another cluster" } else { "" };
        let fields = fields.collect::<Vec<_>>().join("; ");
        header.push_str(&format!(
            "#   {} ({} pods{foreign_note}): {fields}\n",
            escape_for_comment(&group.name),
            group.count
        ));
    }
    if options.memberlist.zone_aware_routing {
        header.push_str(
            "#   memberlist.zone_aware_routing.instance_availability_zone: each pod's zone; role: bridge for \
             the first pod of each zone\n",
        );
    }
    header
}

/// Quotes and escapes `text` unless it is a simple name, so that a line break can't end the comment.
fn escape_for_comment(text: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-._:+/".contains(c);
    if !text.is_empty() && text.chars().all(is_plain) { text.to_owned() } else { format!("{text:?}") }
}

impl YamlMapping {
    /// Adds a value. A value that equals Loki's default is skipped unless `include_defaults` is set.
    fn add_setting(&mut self, include_defaults: bool, path: &str, value: Value) {
        self.add_with_default(include_defaults, path, value, &loki_default(path));
    }

    /// Like `add_setting`, for a key whose default differs between rings or is derived from other keys.
    fn add_with_default(&mut self, include_defaults: bool, path: &str, value: Value, default: &Value) {
        let is_default = value == *default;
        let comment = match default {
            _ if is_default => String::new(),
            Value::String(text) if text.is_empty() => "default: none".to_owned(),
            Value::Array(items) if items.is_empty() => "default: none".to_owned(),
            Value::String(text) => format!("default: {text}"),
            other => format!("default: {other}"),
        };
        if include_defaults || !is_default {
            self.insert(path, value, comment);
        }
    }

    fn insert(&mut self, path: &str, value: Value, comment: String) {
        let Some((name, rest)) = path.split_once('.') else {
            self.0.push((path.to_owned(), YamlNode::Value { value, comment }));
            return;
        };
        let existing = self
            .0
            .iter()
            .position(|(existing, node)| existing == name && matches!(node, YamlNode::Mapping(_)));
        let index = existing.unwrap_or_else(|| {
            self.0.push((name.to_owned(), YamlNode::Mapping(Self::default())));
            self.0.len() - 1
        });
        if let YamlNode::Mapping(mapping) = &mut self.0[index].1 {
            mapping.insert(rest, value, comment);
        }
    }

    fn write(&self, indent_level: usize, output: &mut String) {
        for (name, node) in &self.0 {
            let indent = "  ".repeat(indent_level);
            match node {
                YamlNode::Mapping(mapping) => {
                    output.push_str(&format!("{indent}{name}:\n"));
                    mapping.write(indent_level + 1, output);
                }
                YamlNode::Value { value, comment } => {
                    let comment = if comment.is_empty() { String::new() } else { format!("  # {comment}") };
                    match value.as_array().filter(|items| !items.is_empty()) {
                        Some(items) => {
                            output.push_str(&format!("{indent}{name}:{comment}\n"));
                            items.iter().for_each(|item| {
                                output.push_str(&format!("{indent}  - {}\n", format_scalar(item)))
                            });
                        }
                        None => {
                            output.push_str(&format!("{indent}{name}: {}{comment}\n", format_scalar(value)))
                        }
                    }
                }
            }
        }
    }

    /// Sorts scalars before mappings, and `common`, `memberlist` and `ingester` before other keys.
    fn sort(&mut self) {
        const LEADING_KEYS: [&str; 3] = ["common", "memberlist", "ingester"];

        self.0.sort_by_key(|(name, node)| {
            let rank = LEADING_KEYS.iter().position(|key| key == name).unwrap_or(LEADING_KEYS.len());
            (matches!(node, YamlNode::Mapping(_)), rank)
        });
        for (_, node) in &mut self.0 {
            if let YamlNode::Mapping(mapping) = node {
                mapping.sort();
            }
        }
    }
}

/// Formats a value as single-line YAML: like JSON, but simple strings have no quotes.
fn format_scalar(value: &Value) -> String {
    match value {
        Value::String(text) if is_safe_unquoted(text) => text.clone(),
        Value::String(text) => quote(text),
        other => other.to_string(),
    }
}

/// Whether a string is safe without quotes in any YAML parser: a name, a path or a duration, and not one of
/// the booleans of YAML 1.1, which Loki uses.
fn is_safe_unquoted(text: &str) -> bool {
    const RESERVED_WORDS: [&str; 9] = ["y", "n", "yes", "no", "on", "off", "true", "false", "null"];

    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_+/.".contains(c);
    let is_name = text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '/')
        && text.split(':').all(|part| !part.is_empty() && part.chars().all(is_plain))
        && !RESERVED_WORDS.contains(&&*text.to_ascii_lowercase());
    is_name
        || ringside_engine::base::go::duration::parse(text)
            .is_ok_and(|parsed| GoDuration(parsed).to_string() == text && text.is_ascii())
}

/// Quotes a string, and escapes the characters that YAML would change or reject.
fn quote(text: &str) -> String {
    let mut quoted = String::from('"');
    for c in text.chars() {
        match c {
            '"' | '\\' => quoted.extend(['\\', c]),
            ' '..='~' => quoted.push(c),
            c if c.is_alphanumeric() => quoted.push(c),
            c => quoted.push_str(&format!("\\U{:08X}", u32::from(c))),
        }
    }
    quoted.push('"');
    quoted
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::PodGroup;
    use ringside_engine::sim::experiment::swarm;
    use ringside_testing::sweep;

    use super::*;

    /// Strings that some YAML parsers would misread without quotes.
    const TRICKY_STRINGS: [&str; 22] = [
        "yes",
        "a: b",
        "1_0",
        "\u{2028}x",
        "#",
        "x\ny",
        "",
        "~",
        "1:20",
        "0x1f",
        "1e3",
        ".inf",
        "<<",
        "=",
        "a:",
        "- a",
        "2026-01-01",
        "null",
        "\u{85}\u{feff}\t😀",
        "\"\\",
        "N",
        "[a",
    ];

    fn without_header(text: &str) -> &str {
        let header_len =
            text.lines().take_while(|line| line.starts_with('#')).map(|line| line.len() + 1).sum();
        text.get(header_len..).unwrap_or_default()
    }

    #[test]
    fn ambiguous_strings_are_quoted_and_plain_ones_are_not() {
        for text in TRICKY_STRINGS {
            let parsed: Value =
                serde_saphyr::from_str(&format!("x: {}", format_scalar(&text.into()))).unwrap();
            assert_eq!(parsed["x"], text);
            assert!(format_scalar(&text.into()).starts_with('"'), "{text}");
        }
        for text in ["dns+gossip-ring:7946", "1m0s", "200ms", "memberlist", "ring", "/var/loki"] {
            assert_eq!(format_scalar(&text.into()), text);
        }
    }

    #[test]
    fn only_differences_from_lokis_defaults_are_written() {
        let mut options = Options::default();
        let text = to_loki_yaml(&options, false);
        let expected_minimal = "memberlist:\n  join_members:  # default: none\n    - dns+gossip-ring:7946\n\
                     index_gateway:\n  mode: ring  # default: simple\n";
        assert_eq!(without_header(&text), expected_minimal, "{text}");
        assert!(text.starts_with("# The part of Loki's configuration"), "{text}");
        assert!(text.contains("\n#   loki (3 pods): target: all\n"), "{text}");
        options.replication_factor = 1;
        options.memberlist.gossip_interval = GoDuration::secs(1);
        options.memberlist.cluster_label = "on".into();
        options.lifecycler.heartbeat_timeout = GoDuration::secs(120);
        options.lifecycler.persist_tokens = true;
        options.lifecycler.rings = vec!["ruler".into()];
        let expected_text = "common:
  path_prefix: /var/loki  # persist_tokens needs it
  persist_tokens: true  # default: false
  replication_factor: 1  # default: 3
memberlist:
  gossip_interval: 1s  # default: 200ms
  cluster_label: \"on\"  # default: none
  join_members:  # default: none
    - dns+gossip-ring:7946
ingester:
  lifecycler:
    ring:
      heartbeat_timeout: 2m0s  # default: 1m0s
query_scheduler:
  use_scheduler_ring: false  # default: true
limits_config:
  ingestion_rate_strategy: local  # default: global
ruler:
  enable_sharding: true  # default: false
  ring:
    heartbeat_timeout: 2m0s  # default: 1m0s
";
        let lines = |text: &str| text.lines().map(String::from).collect::<Vec<_>>();
        let (actual, full) = (to_loki_yaml(&options, false), to_loki_yaml(&options, true));
        let mut actual = lines(without_header(&actual));
        let full = lines(&full);
        assert!(actual.iter().all(|line| full.contains(line)), "{actual:#?}\n{full:#?}");
        assert!(full.contains(&"  max_join_retries: 10".to_owned()), "{full:#?}");
        actual.sort();
        let mut expected = lines(expected_text);
        expected.sort();
        assert_eq!(actual, expected);
    }

    #[test]
    fn writing_common_ring_preserves_the_defaults_of_other_rings() {
        let mut options = Options { store: StoreKind::Etcd, ..Options::default() };
        let text = to_loki_yaml(&options, false);
        let expected = "common:
  ring:
    heartbeat_period: 5s  # default: 15s
    kvstore:
      store: etcd  # default: consul
index_gateway:
  mode: ring  # default: simple
  ring:
    heartbeat_period: 15s  # its default, which common.ring would change
compactor:
  compactor_ring:
    heartbeat_period: 15s  # its default, which common.ring would change
query_scheduler:
  scheduler_ring:
    heartbeat_period: 15s  # its default, which common.ring would change
";
        assert_eq!(without_header(&text), expected, "{text}");
        options.store = StoreKind::Memberlist;
        options.lifecycler.heartbeat_period = GoDuration::secs(60);
        let text = to_loki_yaml(&options, false);
        let expected = "common:
  ring:
    heartbeat_period: 1m0s  # default: 15s
    kvstore:
      store: memberlist  # default: consul
memberlist:
  join_members:  # default: none
    - dns+gossip-ring:7946
index_gateway:
  mode: ring  # default: simple
";
        assert_eq!(without_header(&text), expected, "{text}");
    }

    #[test]
    fn the_yaml_parses_back_to_the_same_values() {
        for seed in sweep::seeds(40, 200) {
            let mut options = swarm::generate_scenario(seed).options;
            options.memberlist.cluster_label = TRICKY_STRINGS[seed as usize % TRICKY_STRINGS.len()].into();
            for include_defaults in [false, true] {
                let text = to_loki_yaml(&options, include_defaults);
                let parsed: Value =
                    serde_saphyr::from_str(&text).unwrap_or_else(|error| panic!("{error}\n{text}"));
                for setting in settings::all() {
                    let Some(key) = setting.loki.filter(|_| !needs_special_handling(setting, &options))
                    else {
                        continue;
                    };
                    let values = serde_json::to_value(&options).unwrap();
                    let value = values.pointer(&format!("/{}", setting.path.replace('.', "/"))).unwrap();
                    match parsed.pointer(&format!("/{}", key.replace('.', "/"))) {
                        Some(written) => assert_eq!(written, value, "{key}"),
                        None => assert!(!include_defaults && *value == loki_default(key), "{key}"),
                    }
                }
            }
        }
    }

    #[test]
    fn line_breaks_in_names_cannot_escape_the_header_comment() {
        let name = "a\nb: c\u{85}d\u{2028}e".to_owned();
        let group = PodGroup { zones: vec![name.clone()], name, ..PodGroup::default() };
        let text = to_loki_yaml(&Options { groups: vec![group], ..Options::default() }, false);
        assert!(text.contains(r#"#   "a\nb: c\u{85}d\u{2028}e" (3 pods): "#), "{text}");
    }
}
