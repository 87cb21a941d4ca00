//! Properties that must hold for every rule.

use std::collections::BTreeSet;

use ringside_testing::sweep;

use super::examples::{EXAMPLES, VALID_CONFIG};
use super::snapshots::EXAMPLE_REPORTS;
use super::triggered_rules;
use crate::rules::RULES;
use crate::{Severity, examine, redact_changed_config};

/// Rules without a fix, because none exists or because it would be a guess.
pub(super) const RULES_WITHOUT_FIX: [&str; 42] = [
    "AUTOFORGET-THREE",
    "CHART-BUCKETS",
    "CHART-OLD",
    "CHART-RELEASE",
    "CHART-SCALERS",
    "CHART-STORAGE",
    "CHART-TOO-OLD",
    "CHART-ZONES",
    "CHUNKS-UNREADABLE",
    "CLAIM-DELETED",
    "COMPACTOR-NONE",
    "CONFIG-PART",
    "CONFIG-TEXT",
    "DOCUMENTS",
    "ENV-UNEXPANDED",
    "FIRST-LINE",
    "FLAGS-ONLY",
    "HEALTH-HIDES",
    "HEALTH-TOOLS",
    "INDEX-REMOVED",
    "JOIN-NONE",
    "KEY-TWICE",
    "LIVENESS",
    "MINIO-IMAGE",
    "NETWORK-POLICY",
    "OTHER-PRODUCT",
    "QUERY-WINDOW",
    "READ-ONLY",
    "RESTART-LOSS",
    "RETENTION-STORE",
    "RULER-NONE",
    "SCALABLE-GONE",
    "SCHEMA-METADATA",
    "SCHEMA-NONE",
    "SCHEMA-ORDER",
    "SCHEMA-TSDB",
    "STORE-CLIENTS",
    "TEXT-REPAIRED",
    "TEXT-TAKEN-OUT",
    "TMP-FOLDER",
    "VALUES-UNREAD",
    "VERSION-NEWER",
];

fn rule_names() -> impl Iterator<Item = &'static str> {
    RULES.iter().map(|rule| rule.name.as_str())
}

/// Applies a unified diff as `patch` does. Panics if the text doesn't match the diff.
fn apply_patch(text: &str, diff: &str) -> String {
    let lines: Vec<_> = text.split_inclusive('\n').collect();
    let (mut patched, mut cursor) = (String::new(), 0);
    let mut diff_lines = diff.split_inclusive('\n').skip(2).peekable();
    while let Some(header) = diff_lines.next() {
        if header.starts_with('\\') {
            continue;
        }
        let ranges = header.strip_prefix("@@ -").unwrap_or_else(|| panic!("no head: {header}\n{diff}"));
        let (old_range, new_range) = ranges.split_once(" +").unwrap();
        let parse_range = |text: &str| {
            let text = text.split(' ').next().unwrap();
            let (start, count) = text.split_once(',').unwrap();
            (start.parse::<usize>().unwrap(), count.parse::<usize>().unwrap())
        };
        let ((start, old_count), (_, new_count)) = (parse_range(old_range), parse_range(new_range));
        let hunk_start = if old_count == 0 { start } else { start - 1 };
        patched.extend(lines[cursor..hunk_start].iter().copied());
        cursor = hunk_start;
        let (mut old_seen, mut new_seen) = (0, 0);
        while let Some(line) = diff_lines.next_if(|line| !line.starts_with("@@ ")) {
            let lacks_newline = diff_lines.peek().is_some_and(|next| next.starts_with('\\'));
            let content = if lacks_newline { line[1..].trim_end_matches('\n') } else { &line[1..] };
            match line.as_bytes()[0] {
                b'+' => patched.push_str(content),
                b'\\' => continue,
                marker => {
                    assert_eq!(lines[cursor], content, "{diff}");
                    cursor += 1;
                    old_seen += 1;
                    if marker == b' ' {
                        patched.push_str(content);
                        new_seen += 1;
                    }
                }
            }
            new_seen += usize::from(line.starts_with('+'));
        }
        assert_eq!((old_seen, new_seen), (old_count, new_count), "{diff}");
    }
    patched.extend(lines[cursor..].iter().copied());
    patched
}

#[test]
fn every_rule_has_an_example_that_triggers_it() {
    for ((rule, text), report) in EXAMPLES.iter().zip(&*EXAMPLE_REPORTS) {
        let triggered: Vec<_> = report.findings.iter().map(|finding| finding.rule).collect();
        assert!(triggered.contains(rule), "{rule}: {triggered:?}\n{text}");
    }
    // YAML syntax errors and the rules that compare several inputs have their own tests.
    let needs_several_inputs =
        |rule: &str| ["FILES-", "RING-", "LOG-"].iter().any(|prefix| rule.starts_with(prefix));
    for rule in rule_names().filter(|name| !name.contains('/') && *name != "YAML") {
        let has_example = EXAMPLES.iter().any(|(example_rule, _)| *example_rule == rule);
        assert!(has_example || needs_several_inputs(rule), "{rule} has no example");
    }
}

#[test]
fn every_rule_name_in_the_code_is_in_rules_json() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/src");
    let directory_listings = ["", "edit", "helm", "rules", "source", "syntax"]
        .map(|name| std::fs::read_dir(format!("{folder}/{name}")).unwrap());
    let paths = directory_listings.into_iter().flatten().map(|file| file.unwrap().path());
    let is_rule_name = |text: &&str| {
        let (id, _) = text.split_once('/').unwrap_or((text, ""));
        id.len() > 3
            && !id.starts_with('-')
            && id.contains('-')
            && id.bytes().all(|b| b.is_ascii_uppercase() || b == b'-')
    };
    let paths = paths.chain([format!("{folder}/../../doctor/src/case/cross_check.rs").into()]);
    for path in paths.filter(|path| path.extension().is_some_and(|extension| extension == "rs")) {
        let source = std::fs::read_to_string(&path).unwrap();
        let code = source.split("#[cfg(test)]").next().unwrap_or_default();
        let unknown =
            code.split('"').filter(is_rule_name).find(|name| rule_names().all(|rule| rule != *name));
        assert_eq!(unknown, None, "{} names a rule that is not in rules.json", path.display());
    }
}

#[test]
fn each_fix_resolves_its_finding_and_causes_no_other() {
    let mut fixed_rules = BTreeSet::new();
    for ((rule, text), report) in EXAMPLES.iter().zip(&*EXAMPLE_REPORTS) {
        let rules_before = triggered_rules(text, Severity::Look);
        for finding in report.findings.iter().filter(|finding| finding.rule == *rule) {
            let Some(fix) = &finding.fix else { continue };
            let diff = fix.diff("config.yaml");
            let patched = apply_patch(text, &diff);
            assert_eq!(patched, fix.apply(text), "{diff}");
            let remaining = triggered_rules(&patched, Severity::Note);
            assert!(!remaining.contains(rule), "{rule} is still there:\n{diff}\n{patched}");
            // A warning about other chart versions isn't caused by the fix.
            let is_new = |rule_id: &&str| !rules_before.contains(rule_id) && *rule_id != "CHART-RELEASE";
            let new_rules: Vec<_> =
                triggered_rules(&patched, Severity::Look).into_iter().filter(is_new).collect();
            assert!(new_rules.is_empty(), "{rule} leads to {new_rules:?}:\n{diff}\n{patched}");
            fixed_rules.insert(*rule);
        }
    }
    let without_fix = EXAMPLES.iter().map(|(rule, _)| *rule).filter(|rule| !fixed_rules.contains(rule));
    assert_eq!(without_fix.into_iter().collect::<BTreeSet<_>>(), BTreeSet::from(RULES_WITHOUT_FIX));
}

#[test]
fn a_valid_configuration_has_no_findings() {
    assert_eq!(triggered_rules(VALID_CONFIG, Severity::Note), [""; 0]);
}

#[test]
fn every_example_triggers_its_rule_with_crlf() {
    for (rule, text) in sweep::one_in(5, EXAMPLES).filter(|(_, text)| !text.contains('\r')) {
        let text = text.replace('\n', "\r\n");
        assert!(triggered_rules(&text, Severity::Note).contains(rule), "{rule}");
        for finding in examine(&text).unwrap().findings.iter().filter(|finding| finding.rule == *rule) {
            let Some(fix) = &finding.fix else { continue };
            let patched = apply_patch(&text, &fix.diff("config.yaml"));
            assert!(!triggered_rules(&patched, Severity::Note).contains(rule), "{rule}\n{patched}");
            assert_eq!(patched.matches('\n').count(), patched.matches("\r\n").count(), "{rule}\n{patched:?}");
        }
    }
}

#[test]
fn rules_skip_templated_values() {
    for text in [
        "common:\n  replication_factor: ${RF}\nmemberlist:\n  cluster_label: a\n  rejoin_interval: 1m\n  join_members: [\"dns+a:7946\"]\n",
        "memberlist:\n  cluster_label: {{ .Values.label }}\n  rejoin_interval: ${X}\n  join_members:\n    - ${MEMBERS}\n",
        "memberlist:\n{{- if .Values.a }}\n  cluster_label: a\n{{- else }}\n  cluster_label: b\n{{- end }}\n  rejoin_interval: 1m\n  join_members: [\"dns+a:7946\"]\n",
        "ingester:\n  lifecycler:\n    availability_zone: ${ZONE}\n    ring:\n      zone_awareness_enabled: true\n",
    ] {
        assert_eq!(triggered_rules(text, Severity::Note), [""; 0], "{text}");
    }
}

#[test]
fn rules_skip_keys_that_are_overridden_by_a_flag() {
    let values_with_flag = "write:\n  replicas: 3\n  extraArgs:\n    - -memberlist.cluster-label=prod\n";
    assert!(!triggered_rules(values_with_flag, Severity::Note).contains(&"LABEL-NONE"));
    assert!(triggered_rules("write:\n  replicas: 3\n", Severity::Note).contains(&"LABEL-NONE"));
}

#[test]
fn findings_are_sorted_by_severity_and_have_lines() {
    let text = "memberlist:\n  probe_interval: 1s\n  join_members: [\"dns+a:7946\"]\n  bind_port: x\n";
    let findings = examine(text).unwrap().findings;
    let actual: Vec<_> =
        findings.iter().map(|finding| (finding.rule, finding.severity, finding.line)).collect();
    assert_eq!(
        actual,
        [
            ("KEY-FIXED", Severity::Act, Some(2)),
            ("VALUE-FORM", Severity::Act, Some(4)),
            ("REJOIN-OFF", Severity::Note, None),
            ("LABEL-NONE", Severity::Note, None),
        ]
    );
}

#[test]
fn redaction_preserves_the_line_count() {
    for (rule, text) in EXAMPLES {
        let Some(redacted) = redact_changed_config(text, &[]) else { continue };
        assert_eq!(redacted.lines().count(), text.lines().count(), "{rule}: {redacted}");
    }
}
