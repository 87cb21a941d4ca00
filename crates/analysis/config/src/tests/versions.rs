//! Advice and defaults follow Loki's version.

use super::{effective_text, triggered_rules};
use crate::{Severity, examine};

const IPV6_GOSSIP: &str = "memberlist:\n  bind_addr: [\"::\"]\n  join_members: [\"dns+loki:7946\"]\n";
const RING_KEYS: [&str; 4] = [
    "ingester.lifecycler.enable_inet6",
    "distributor.ring.instance_enable_ipv6",
    "compactor.compactor_ring.instance_enable_ipv6",
    "query_scheduler.scheduler_ring.instance_enable_ipv6",
];

fn with_image(tag: &str, text: &str) -> String {
    format!("# image: grafana/loki:{tag}\n{text}")
}

fn with_ipv6_fix(text: &str) -> String {
    let finding = examine(text).unwrap().findings.into_iter().find(|it| it.rule == "IPV6-OFF").unwrap();
    finding.fix.unwrap().apply(text)
}

fn rings_use_ipv6(text: &str) -> bool {
    let report = examine(text).unwrap();
    RING_KEYS.iter().all(|key| effective_text(&report, key) == "true")
}

#[test]
fn the_ipv6_fix_also_sets_each_rings_own_key_before_loki_3_6() {
    for (tag, inherits) in [("2.9.17", false), ("3.5.9", false), ("3.6.0", true)] {
        let values =
            format!("loki:\n  image:\n    tag: {tag}\n  extraMemberlistConfig:\n    bind_addr: [\"::\"]\n");
        for text in [with_image(tag, IPV6_GOSSIP), values] {
            let fixed = with_ipv6_fix(&text);
            assert!(rings_use_ipv6(&fixed), "{fixed}");
            assert!(fixed.contains("common"), "{fixed}");
            assert_eq!(fixed.contains("enable_inet6"), !inherits, "{fixed}");
        }
    }
}

#[test]
fn without_a_version_the_ipv6_fix_works_in_all() {
    let fixed = with_ipv6_fix(IPV6_GOSSIP);
    assert!(fixed.contains("enable_inet6") && fixed.contains("common"), "{fixed}");
    assert!(["2.9.17", "3.7.6"].iter().all(|tag| rings_use_ipv6(&with_image(tag, &fixed))), "{fixed}");
}

#[test]
fn the_common_ipv6_key_is_only_enough_from_loki_3_6_on() {
    let text = format!("{IPV6_GOSSIP}common:\n  ring:\n    instance_enable_ipv6: true\n");
    for (tag, is_reported) in [("3.4.6", true), ("latest", true), ("3.6.0", false)] {
        let rules = triggered_rules(&with_image(tag, &text), Severity::Look);
        assert_eq!(rules.contains(&"IPV6-OFF"), is_reported, "{tag}");
    }
    assert!(!rings_use_ipv6(&with_image("3.4.6", &text)));
}

#[test]
fn the_stream_timeout_defaults_to_ten_seconds_before_loki_3_1() {
    for (tag, default) in [("2.9.17", "10s"), ("3.0.1", "10s"), ("3.1.0", "2s"), ("latest", "2s")] {
        let report = examine(&with_image(tag, IPV6_GOSSIP)).unwrap();
        assert_eq!(effective_text(&report, "memberlist.stream_timeout"), default, "{tag}");
    }
}
