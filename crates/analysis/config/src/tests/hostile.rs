//! Tests with inputs that aren't configurations, are malformed or oversized, or contain secrets.

use ringside_testing::snapshots::assert_snapshot;
use ringside_testing::sweep;

use crate::syntax::error::MAX_SCALAR_BYTES;
use crate::{ConfigError, MAX_BYTES, MAX_DEPTH, MAX_NODES, examine};

fn error_message(text: &str) -> String {
    examine(text).unwrap_err().to_string()
}

#[test]
fn errors_describe_input_that_is_not_a_configuration() {
    assert_eq!(examine("").unwrap_err(), ConfigError::Empty);
    assert_eq!(examine("# nothing\n---\n").unwrap_err(), ConfigError::Empty);
    assert_eq!(examine("  <!DOCTYPE html>").unwrap_err(), ConfigError::Html);
    let texts =
        ["apiVersion: v1\nkind: ConfigMap\ndata: {}\n", "groups: []\nfoo: 1\n", "just words", "- a\n- b\n"];
    assert_snapshot("doctor/wording", "not a configuration", &texts.map(error_message).join("\n"));
}

#[test]
fn a_syntax_error_is_reported_with_its_line() {
    let tab_error = error_message("common:\n\treplication_factor: 3\n");
    assert!(tab_error.starts_with("line 2: ") && tab_error.contains("2 spaces"), "{tab_error}");
    assert!(
        error_message("common:\n  a: [1, 2\nmemberlist:\n").starts_with("line "),
        "{}",
        error_message("common:\n  a: [1, 2\nmemberlist:\n")
    );
    assert!(error_message("common: *nowhere\n").starts_with("line 1, "));
    assert_snapshot("doctor/wording", "alias of itself", &error_message("common: &a\n  b: *a\n"));
}

#[test]
fn errors_do_not_quote_values() {
    for text in [
        "password: hunter2\n",
        "a: \"hunter2\n",
        "- hunter2\n",
        "x: {hunter2: [\n",
        "kind: {a: hunter2}\napiVersion: 1\n",
    ] {
        assert!(!error_message(text).contains("hunter2"), "{}", error_message(text));
    }
}

#[test]
fn size_depth_and_node_count_are_bounded() {
    let oversized = "a".repeat(MAX_BYTES + 1);
    assert_eq!(examine(&oversized).unwrap_err(), ConfigError::TooLarge { bytes: MAX_BYTES + 1 });
    let deep_flow_yaml = format!("common: {}", "[".repeat(MAX_DEPTH + 1));
    assert!(
        matches!(examine(&deep_flow_yaml).unwrap_err(), ConfigError::TooDeep { .. }),
        "{}",
        error_message(&deep_flow_yaml)
    );
    let deep_block_yaml =
        (0..=MAX_DEPTH).map(|depth| format!("{}a:\n", " ".repeat(depth))).collect::<String>();
    assert!(
        matches!(examine(&deep_block_yaml).unwrap_err(), ConfigError::TooDeep { .. }),
        "{}",
        error_message(&deep_block_yaml)
    );
    let many_nodes = format!("common: [{}]", "1,".repeat(MAX_NODES + 1));
    assert!(matches!(examine(&many_nodes).unwrap_err(), ConfigError::TooMany { .. }));
    let long_value = format!("common:\n  path_prefix: \"{}\"\n", "x".repeat(MAX_SCALAR_BYTES + 1));
    assert!(
        matches!(examine(&long_value).unwrap_err(), ConfigError::LongValue { line: 2, .. }),
        "{}",
        error_message(&long_value)
    );
}

#[test]
fn billion_laughs_aliases_are_not_expanded() {
    let mut text = "a0: &a0 [lol, lol, lol]\n".to_owned();
    for level in 1..40 {
        let alias = format!("*a{}", level - 1);
        text.push_str(&format!("a{level}: &a{level} [{alias}, {alias}, {alias}, {alias}]\n"));
    }
    text.push_str("m0: &m0 {b: 1}\n");
    for level in 1..40 {
        let alias = format!("*m{}", level - 1);
        text.push_str(&format!("m{level}: &m{level} {{<<: [{alias}, {alias}, {alias}]}}\n"));
    }
    text.push_str("common: *m39\nmemberlist: *a39\n");
    assert!(examine(&text).is_ok());
}

#[test]
fn unclosed_templates_are_plain_text() {
    for opener in ["{{", "${", "$ {{ } "] {
        let text = format!("common:\n  path_prefix: \"{}\"\n", opener.repeat(50_000));
        assert_eq!(examine(&text).unwrap().get("common.path_prefix").unwrap().line(), Some(2));
    }
}

#[test]
fn asterisks_may_come_before_or_inside_a_template() {
    for value in ["**** # was ${S3_SECRET}", "{{ a **** # }}", "${A} **** # {{ b }}"] {
        let text = format!("common:\n  path_prefix: {value}\n  replication_factor: 3\n");
        assert_eq!(examine(&text).unwrap().get("common.replication_factor").unwrap().line(), Some(3));
    }
}

#[test]
fn keys_in_curly_quotes_are_read() {
    for text in ["memberlist:\n  “join_members”: [a]\n", "common:\n  “replication_factr”: 3\n"] {
        assert!(!examine(text).unwrap().findings.is_empty());
    }
}

#[test]
fn many_keys_and_members_give_a_bounded_number_of_findings() {
    let count = sweep::size(2_000, 50_000);
    let keys = (0..count).map(|index| format!("  k{index}: 1\n")).collect::<String>();
    let members = "    - localhost\n".repeat(count);
    let text = format!("memberlist:\n{keys}  join_members:\n{members}common:\n  ring: {{a: b}}\n");
    let report = examine(&text).unwrap();
    assert!(report.findings.len() < 600, "{}", report.findings.len());
    let duplicate_keys = "common:\n  replication_factor: 1\n".repeat(count * 2 / 5);
    assert!(examine(&duplicate_keys).unwrap().findings.len() < 600);
}

#[test]
fn secrets_next_to_a_finding_are_not_shown() {
    let block_style = "common:\n  storage:\n    s3:\n      secret_access_key: hunter2\n  replication_factor: 2\n  # hunter2\nmemberlist:\n  \
                join_members:\n    - http://user:hunter2@loki:7946\nextra: {replicas: hunter2}\n";
    let flow_style = "common: {replication_factor: 2, storage: {s3: {secret_access_key: hunter2}}}\n";
    let args = "write:\n  extraArgs:\n    - -hunter2\n  replicas: 2\n  env: [hunter2]\n";
    let unknown_key = "memberlist:\n  passwrod: hunter2\n  join_members: [a]\n";
    let comment =
        "common:\n  replication_factor: 2 # hunter2\nmemberlist:\n  join_members: [a] # token: hunter2\n";
    let json = r#"common: {"replication_factor":2,"storage":{"s3":{"secret_access_key":"hunter2"}}}"#;
    let userinfo =
        "common:\n  replication_factor: 2\nmemberlist:\n  join_members: [b, 'user:hunter2@loki:7946']\n";
    for text in [block_style, flow_style, args, unknown_key, comment, json, userinfo] {
        let report = examine(text).unwrap();
        assert!(!report.findings.is_empty());
        for finding in &report.findings {
            let fix = finding.fix.as_ref().map_or("", |fix| fix.hunks());
            let output = format!("{} {} {} {fix}", finding.what, finding.why, finding.advice);
            assert!(!output.contains("hunter2"), "{output}");
        }
        for value in &report.effective {
            assert!(!value.value.to_string().contains("hunter2"), "{}", value.key);
        }
    }
}

#[test]
fn trailing_comments_are_hidden_and_do_not_prevent_fixes() {
    let mut checked_fix_count = 0;
    for (rule, text) in sweep::one_in(8, super::examples::EXAMPLES) {
        let fixable_findings = |text: &str| {
            let findings = examine(text).map(|report| report.findings).unwrap_or_default();
            findings
                .into_iter()
                .filter(|finding| finding.rule == *rule && finding.fix.is_some())
                .collect::<Vec<_>>()
        };
        for comment in [" # hunter2", " # token: hunter2", "\t#hunter2@"] {
            let lines = text
                .lines()
                .map(|line| if line.is_empty() { line.into() } else { format!("{line}{comment}") });
            let commented = lines.collect::<Vec<_>>().join("\n") + "\n";
            let (plain_findings, commented_findings) = (fixable_findings(text), fixable_findings(&commented));
            assert_eq!(plain_findings.len(), commented_findings.len(), "{rule}\n{commented}");
            for fix in commented_findings.into_iter().filter_map(|finding| finding.fix) {
                assert!(!fix.hunks().contains("hunter2"), "{}", fix.hunks());
                assert!(fix.apply(&commented).contains("hunter2"), "the text itself keeps its comments");
                checked_fix_count += 1;
            }
        }
    }
    assert!(checked_fix_count > sweep::size(5, 50), "{checked_fix_count}");
}

#[test]
fn http_headers_are_skipped_and_line_numbers_kept() {
    let text = "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\n\r\ncommon:\n  replication_factor: 2\n";
    let report = examine(text).unwrap();
    assert_eq!(report.get("common.replication_factor").unwrap().line(), Some(5));
}

#[test]
fn mutated_examples_never_panic() {
    let examples = super::examples::EXAMPLES.iter().map(|(_, text)| *text);
    for (index, text) in sweep::one_in(20, examples.enumerate()) {
        for offset in (index % 7..text.len()).step_by(29).filter(|offset| text.is_char_boundary(*offset)) {
            for inserted in ["", "{", "\"", "\t", "&a ", "*a", "- ", "é", "\n"] {
                if let Ok(report) = examine(&format!("{}{inserted}{}", &text[..offset], &text[offset..])) {
                    let _ = report.to_facts();
                }
            }
            let _ = examine(&text[..offset]);
        }
    }
}
