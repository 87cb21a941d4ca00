//! Compares the configurations of one cluster's processes. Some settings must match, and others must be
//! unique.

use std::collections::BTreeMap;

use ringside_engine::base::sort;
use ringside_finding::templates::TemplateArgs;

use super::rules::{ConfigRule, JOIN_MEMBERS_KEY, MemberAddress, RULES, build_finding};
use super::{ConfigFinding, ConfigFlavour, ConfigReport, ConfigValue};

const STORE_KEY: &str = "ingester.lifecycler.ring.kvstore.store";
const LABEL_KEY: &str = "memberlist.cluster_label";
const SKIP_LABEL_CHECK_KEY: &str = "memberlist.cluster_label_verification_disabled";
const HEARTBEAT_PERIOD_KEY: &str = "ingester.lifecycler.heartbeat_period";
const HEARTBEAT_TIMEOUT_KEY: &str = "ingester.lifecycler.ring.heartbeat_timeout";

/// Settings that identify a process, so no two processes may share a value. Each is (key, description,
/// whether the value is an address).
const UNIQUE_SETTINGS: [(&str, &str, bool); 6] = [
    ("ingester.lifecycler.id", "the ID in the ring", false),
    ("common.ring.instance_id", "the ID in the ring", false),
    ("common.instance_addr", "the address in the ring", true),
    ("common.ring.instance_addr", "the address in the ring", true),
    ("ingester.lifecycler.address", "the address in the ring", true),
    ("memberlist.advertise_addr", "the address for gossip", true),
];

/// Finds contradictions between the configurations of one cluster, each passed with its file name.
///
/// Each rule reports at most one pair of files; otherwise one outlier among three files would be reported
/// twice. No rule compares all pairs, because there may be hundreds of files.
pub fn compare(files: &[(&str, &ConfigReport)]) -> Vec<ConfigFinding> {
    let files = files.iter().filter(|(_, report)| !matches!(report.flavour, ConfigFlavour::Sibling(_)));
    let files: Vec<_> = files.copied().collect();
    // Processes whose rings are in memory have nothing to agree on.
    let stores: Vec<_> = files.iter().filter_map(|(_, report)| report.value(STORE_KEY)?.as_text()).collect();
    if !stores.is_empty() && stores.iter().all(|store| *store == "inmemory") {
        return Vec::new();
    }
    let mismatches = RULES.iter().filter(|rule| rule.shared).filter_map(|rule| find_mismatch(rule, &files));
    let mut findings: Vec<_> = mismatches.collect();
    findings.dedup_by_key(|finding| finding.rule);
    findings.extend(find_duplicate_identity(&files));
    findings.extend(find_disjoint_join_lists(&files));
    findings.extend(find_slow_heartbeat(&files));
    sort::by_key(&mut findings, |finding| std::cmp::Reverse(finding.severity));
    findings
}

type NamedReport<'a> = (&'a str, &'a ConfigReport);

fn known_value<'a>(report: &'a ConfigReport, key: &str) -> Option<&'a ConfigValue> {
    report.value(key).filter(|value| **value != ConfigValue::Unknown && report.uses(key))
}

/// Reports the first file whose value for the rule's key differs from that of the files before it.
fn find_mismatch(rule: &ConfigRule, files: &[NamedReport<'_>]) -> Option<ConfigFinding> {
    let is_label_rollout = |report: &ConfigReport| {
        rule.key == LABEL_KEY && known_value(report, SKIP_LABEL_CHECK_KEY) == Some(&ConfigValue::Bool(true))
    };
    let mut values = files
        .iter()
        .filter(|(_, report)| !is_label_rollout(report))
        .filter_map(|(name, report)| Some((name, known_value(report, &rule.key)?)));
    let (first_name, first_value) = values.next()?;
    let (second_name, second_value) = values.find(|(_, value)| *value != first_value)?;
    let format_value =
        |value: &ConfigValue| if value.is_empty() { "not set".to_owned() } else { value.to_string() };
    let args: &TemplateArgs<'_> = &[
        ("key", &rule.key),
        ("first", &format_value(first_value)),
        ("one", first_name),
        ("second", &format_value(second_value)),
        ("other", second_name),
    ];
    Some(build_finding(&rule.name, None, args))
}

/// Reports the first file that has the same ID or address as an earlier one.
fn find_duplicate_identity(files: &[NamedReport<'_>]) -> Option<ConfigFinding> {
    let mut file_by_identity = BTreeMap::new();
    for (name, report) in files {
        // Processes on one machine share its address, but not their ports.
        let ports = ["memberlist.bind_port", "server.grpc_listen_port"].map(|key| known_value(report, key));
        for (key, description, is_address) in UNIQUE_SETTINGS {
            let is_set =
                report.get(key).is_some_and(|setting| setting.is_explicit() && !setting.value.is_empty());
            let Some(value) = known_value(report, key).filter(|_| is_set) else { continue };
            let ports_key = if is_address { format!("{ports:?}") } else { String::new() };
            let Some(first_name) = file_by_identity.insert((key, format!("{value:?}"), ports_key), name)
            else {
                continue;
            };
            let args: &TemplateArgs<'_> = &[
                ("one", first_name),
                ("other", name),
                ("key", &key),
                ("value", value),
                ("what", &description),
            ];
            return Some(build_finding("FILES-SAME", None, args));
        }
    }
    None
}

/// Reports `join_members` lists that point to different services, which splits the processes into groups that
/// never discover each other.
fn find_disjoint_join_lists(files: &[NamedReport<'_>]) -> Option<ConfigFinding> {
    // Digits are ignored, because nodes that list each other have different lists whose hosts differ only in
    // digits.
    let host_pattern = |member: &String| {
        MemberAddress::parse(member).host.trim_matches('"').replace(|c: char| c.is_ascii_digit(), "")
    };
    let join_lists: Vec<_> = files
        .iter()
        .filter_map(|(name, report)| {
            let list = &report.get(JOIN_MEMBERS_KEY).filter(|setting| setting.is_explicit())?.value;
            Some((name, list, list.as_list().filter(|members| !members.is_empty())?))
        })
        .collect();
    let mut lists_by_pattern = BTreeMap::<String, Vec<usize>>::new();
    for (index, (.., members)) in join_lists.iter().enumerate() {
        members
            .iter()
            .for_each(|member| lists_by_pattern.entry(host_pattern(member)).or_default().push(index));
    }
    // Marks every list that is connected to the first one through shared host patterns.
    let (mut reached, mut stack) = (vec![false; join_lists.len()], vec![0]);
    while let Some(index) = stack.pop() {
        if let Some(is_reached) = reached.get_mut(index).filter(|is_reached| !**is_reached) {
            *is_reached = true;
            let patterns = join_lists[index].2.iter().map(host_pattern);
            stack.extend(patterns.filter_map(|pattern| lists_by_pattern.remove(&pattern)).flatten());
        }
    }
    let unreached_index = reached.iter().position(|is_reached| !is_reached)?;
    let ((first_name, first_list, _), (second_name, second_list, _)) =
        (join_lists[0], join_lists[unreached_index]);
    let args: &TemplateArgs<'_> =
        &[("one", first_name), ("first", first_list), ("other", second_name), ("second", second_list)];
    Some(build_finding("FILES-JOIN", None, args))
}

/// Reports a heartbeat period in one file that is at least as long as the timeout in another. The period and
/// timeout within one file are checked separately.
fn find_slow_heartbeat(files: &[NamedReport<'_>]) -> Option<ConfigFinding> {
    let duration_setting = |report: &ConfigReport, key: &str| report.get(key)?.value.as_duration();
    let timings = files.iter().filter_map(|(name, report)| {
        let timeout = duration_setting(report, HEARTBEAT_TIMEOUT_KEY)?;
        Some((name, duration_setting(report, HEARTBEAT_PERIOD_KEY), timeout))
    });
    let timings: Vec<_> = timings.collect();
    // Compares the shortest timeout with the longest period among the files that have a different timeout. If
    // that finds nothing, tries the second shortest timeout.
    let shortest = timings.iter().min_by_key(|(.., timeout)| *timeout)?;
    let second_shortest =
        timings.iter().filter(|(.., timeout)| *timeout != shortest.2).min_by_key(|(.., timeout)| *timeout)?;
    let pair = [shortest, second_shortest].into_iter().find_map(|observer| {
        let others = timings.iter().filter(|(.., timeout)| *timeout != observer.2);
        let (sender_name, period, _) = others.max_by_key(|(_, period, _)| *period)?;
        Some((sender_name, (*period).filter(|period| *period >= observer.2)?, observer))
    });
    let (sender_name, period, (observer_name, _, timeout)) = pair?;
    let (period, timeout) = (ConfigValue::Span(period), ConfigValue::Span(*timeout));
    let args: &TemplateArgs<'_> =
        &[("one", sender_name), ("period", &period), ("other", observer_name), ("timeout", &timeout)];
    Some(build_finding("FILES-HEARTBEAT", None, args))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examine;

    fn triggered_rules(texts: &[&str]) -> Vec<&'static str> {
        let reports: Vec<_> = texts.iter().map(|text| examine(text).unwrap()).collect();
        let named: Vec<_> = reports.iter().map(|report| ("a.yaml", report)).collect();
        compare(&named).into_iter().map(|finding| finding.rule).collect()
    }

    const BASE_CONFIG: &str = "common:\n  instance_addr: 10.0.0.1\n  ring: {kvstore: {store: memberlist}}\nmemberlist: {join_members: [a], cluster_label: x}\n";

    #[test]
    fn consistent_files_have_no_findings() {
        assert_eq!(
            triggered_rules(&[
                BASE_CONFIG,
                &BASE_CONFIG.replace("0.1", "0.2"),
                &BASE_CONFIG.replace("0.1", "0.3")
            ]),
            [""; 0]
        );
    }

    #[test]
    fn mismatches_and_duplicates_are_reported() {
        let second_config = BASE_CONFIG.replace("0.1", "0.2");
        for (change, rule) in [
            (("label: x", "label: y"), "FILES-LABEL"),
            (("store: memberlist", "store: etcd"), "FILES-STORE"),
            (("  instance", "  replication_factor: 1\n  instance"), "FILES-FACTOR"),
            (("ring: {", "ring: {heartbeat_timeout: 5m, "), "FILES-TIMEOUT"),
            (("0.2", "0.1"), "FILES-SAME"),
        ] {
            assert_eq!(triggered_rules(&[BASE_CONFIG, &second_config.replace(change.0, change.1)]), [rule]);
        }
        let slow_heartbeat_config =
            second_config.replace("ring: {", "ring: {heartbeat_period: 2m, heartbeat_timeout: 10m, ");
        assert_eq!(
            triggered_rules(&[BASE_CONFIG, &slow_heartbeat_config]),
            ["FILES-HEARTBEAT", "FILES-TIMEOUT"]
        );
    }

    #[test]
    fn processes_on_one_machine_differ_by_their_ports() {
        let second_config =
            format!("{BASE_CONFIG}  \n").replace("memberlist: {", "memberlist: {bind_port: 7947, ");
        assert_eq!(triggered_rules(&[BASE_CONFIG, &second_config]), [""; 0]);
    }
}
