//! A fix is applied and checked again before it is offered.

use crate::edit::Edit;
use crate::examine::resolves;
use crate::{Fix, build_setting_fix, examine};

/// Whether replacing an interval that is too short with this text would be offered.
fn is_offered(replacement: &str) -> bool {
    let text = "memberlist:\n  join_members: [a]\n  bind_port: x\n  pull_push_interval: 1s\n";
    let start = text.find("1s").unwrap();
    let edit = Edit { range: start..start + 2, replacement: replacement.to_owned() };
    let report = examine(text).unwrap();
    let finding = report.findings.iter().find(|finding| finding.rule == "PULL-PUSH").unwrap();
    resolves(&Fix::new(text, vec![edit], "").unwrap(), finding, text, &Default::default(), &report)
}

fn fix_count(text: &str, rule: &str) -> usize {
    examine(text).unwrap().findings.iter().filter(|it| it.rule == rule && it.fix.is_some()).count()
}

#[test]
fn an_edit_is_only_offered_if_it_parses_and_removes_its_finding() {
    assert!(is_offered("30s"));
    assert!(!is_offered("[30s"));
    assert!(!is_offered("2s"));
}

#[test]
fn an_edit_that_brings_an_urgent_finding_is_not_offered_even_if_its_rule_already_has_one() {
    assert!(!is_offered("30"));
    assert!(!is_offered("30s\n  advertise_port: y"));
    assert!(build_setting_fix("memberlist:\n  bind_port: 1\n", "memberlist.bind_port", "x").is_none());
}

#[test]
fn a_block_is_not_moved_to_where_its_keys_would_still_be_refused() {
    let block = |key| format!("ingester:\n  ring:\n    {key}\n");
    assert_eq!(fix_count(&block("replication_factor: 1"), "KEY-MISPLACED"), 1);
    assert_eq!(fix_count(&block("store: inmemory"), "KEY-MISPLACED"), 0);
}

#[test]
fn a_fix_may_uncover_the_next_finding_of_its_rule() {
    let text = "query_scheduler:\n  scheduler_ring:\n    num_tokens: 7\n    replication_factor: 7\n";
    assert_eq!(fix_count(text, "KEY-OWN"), 1);
}

#[test]
fn many_findings_cost_a_limited_number_of_rechecks() {
    let text = format!("querier:\n{}", "  ring: {}\n".repeat(400));
    assert_eq!(fix_count(&text, "KEY-MISPLACED"), 40);
}

#[test]
fn the_output_of_config_gets_findings_but_no_edit() {
    let dump = include_str!(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../../tests/fixtures/doctor/config/running-loki.yaml"
    ));
    let report = examine(&dump.replace("pull_push_interval: 30s", "pull_push_interval: 1s")).unwrap();
    assert!(report.is_of_dump() && report.findings.iter().any(|it| it.rule == "PULL-PUSH"));
    assert!(report.findings.iter().all(|it| it.fix.is_none()));
}
