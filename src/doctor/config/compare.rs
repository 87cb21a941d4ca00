//! Compares the configurations of one cluster: what has to differ between its processes, and what must not.

use std::collections::BTreeMap;

use super::rules::{Rule, finding, shared};
use super::{Examined, Finding, Flavour, Value};
use crate::doctor::finding::templates::Words;

const LABEL: &str = "memberlist.cluster_label";
const UNCHECKED: &str = "memberlist.cluster_label_verification_disabled";
const PERIOD: &str = "ingester.lifecycler.heartbeat_period";
const TIMEOUT: &str = "ingester.lifecycler.ring.heartbeat_timeout";

/// Settings that no two processes may share, because the others tell them apart by it. The last field says whether it
/// is an address.
const OWN: [(&str, &str, bool); 6] = [
    ("ingester.lifecycler.id", "the ID in the ring", false),
    ("common.ring.instance_id", "the ID in the ring", false),
    ("common.instance_addr", "the address in the ring", true),
    ("common.ring.instance_addr", "the address in the ring", true),
    ("ingester.lifecycler.address", "the address in the ring", true),
    ("memberlist.advertise_addr", "the address for gossip", true),
];

/// Contradictions between configurations of one cluster. Each configuration comes with its name. Each rule names one
/// pair: with three files, one of them odd, everything would be said twice. No rule looks at all pairs, as there may
/// be hundreds of files.
pub fn compare(files: &[(&str, &Examined)]) -> Vec<Finding> {
    let files = files.iter().filter(|(_, examined)| !matches!(examined.flavour, Flavour::Sibling(_)));
    let files = Vec::from_iter(files.copied());
    let mut findings = Vec::<Finding>::new();
    let found = shared().map(|rule| differs(rule, &files));
    for finding in found.chain([same(&files), apart(&files), late(&files)]).flatten() {
        if findings.iter().all(|known| known.rule != finding.rule) {
            findings.push(finding);
        }
    }
    findings.sort_by_key(|finding| std::cmp::Reverse(finding.severity));
    findings
}

type Named<'a> = (&'a str, &'a Examined);

fn known<'a>(examined: &'a Examined, key: &str) -> Option<&'a Value> {
    examined.get(key).map(|known| &known.value).filter(|value| **value != Value::Unknown)
}

/// The first file that has another value than those before it.
fn differs(rule: &Rule, files: &[Named<'_>]) -> Option<Finding> {
    let is_rollout =
        |file: &Examined| rule.key == LABEL && known(file, UNCHECKED) == Some(&Value::Bool(true));
    let mut values = files
        .iter()
        .filter(|(_, file)| !is_rollout(file))
        .filter_map(|(name, file)| Some((name, known(file, &rule.key)?)));
    let (one, first) = values.next()?;
    let (other, second) = values.find(|(_, value)| *value != first)?;
    let shown = |value: &Value| if value.is_empty() { "not set".to_owned() } else { value.to_string() };
    let words: &Words<'_> = &[
        ("key", &rule.key),
        ("first", &shown(first)),
        ("one", one),
        ("second", &shown(second)),
        ("other", other),
    ];
    Some(finding(&rule.name, None, words))
}

/// The first file that has the same ID or address as an earlier one.
fn same(files: &[Named<'_>]) -> Option<Finding> {
    let mut owners = BTreeMap::new();
    for (name, file) in files {
        // Processes on one machine share its address, but not its port.
        let port = ["memberlist.bind_port", "server.grpc_listen_port"].map(|key| known(file, key));
        for (key, what, is_address) in OWN {
            let given = file.get(key).filter(|known| known.is_given() && !known.value.is_empty());
            let Some(value) = given.map(|known| &known.value).filter(|value| **value != Value::Unknown)
            else {
                continue;
            };
            let port = if is_address { format!("{port:?}") } else { String::new() };
            let Some(one) = owners.insert((key, format!("{value:?}"), port), name) else { continue };
            let words: &Words<'_> =
                &[("one", one), ("other", name), ("key", &key), ("value", value), ("what", &what)];
            return Some(finding("FILES-SAME", None, words));
        }
    }
    None
}

/// Join lists that lead to different services, so that each side finds only its own.
fn apart(files: &[Named<'_>]) -> Option<Finding> {
    const MEMBERS: &str = "memberlist.join_members";
    // The list of each node has the others, whose names and addresses differ in digits.
    let family = |member: &String| {
        let host = member.rsplit('+').next().unwrap_or_default().split(':').next().unwrap_or_default();
        host.trim_matches('"').replace(|c: char| c.is_ascii_digit(), "")
    };
    let lists = Vec::from_iter(files.iter().filter_map(|(name, file)| {
        let list = &file.get(MEMBERS).filter(|known| known.is_given())?.value;
        Some((name, list, list.as_list().filter(|members| !members.is_empty())?))
    }));
    let mut by_family = BTreeMap::<String, Vec<usize>>::new();
    for (place, (.., members)) in lists.iter().enumerate() {
        members.iter().for_each(|member| by_family.entry(family(member)).or_default().push(place));
    }
    // A list that shares a name with one of these also leads to the first.
    let (mut is_found, mut next) = (vec![false; lists.len()], vec![0]);
    while let Some(place) = next.pop() {
        if let Some(is_found) = is_found.get_mut(place).filter(|is_found| !**is_found) {
            *is_found = true;
            let families = lists[place].2.iter().map(family);
            next.extend(families.filter_map(|family| by_family.remove(&family)).flatten());
        }
    }
    let other = is_found.iter().position(|is_found| !is_found)?;
    let ((one, first, _), (other, second, _)) = (lists[0], lists[other]);
    let words: &Words<'_> = &[("one", one), ("first", first), ("other", other), ("second", second)];
    Some(finding("FILES-JOIN", None, words))
}

/// Heartbeats of one side that come too late for the other. Each file's own pair is checked by itself.
fn late(files: &[Named<'_>]) -> Option<Finding> {
    let span = |file: &Examined, key: &str| file.get(key)?.value.as_span();
    let spans =
        files.iter().filter_map(|(name, file)| Some((name, span(file, PERIOD), span(file, TIMEOUT)?)));
    let spans = Vec::from_iter(spans);
    // The slowest heartbeat against the shortest timeout; if both are of one file, against the next one.
    let shortest = spans.iter().min_by_key(|(.., timeout)| *timeout)?;
    let next =
        spans.iter().filter(|(.., timeout)| *timeout != shortest.2).min_by_key(|(.., timeout)| *timeout)?;
    let pair = [shortest, next].into_iter().find_map(|expects| {
        let others = spans.iter().filter(|(.., timeout)| *timeout != expects.2);
        let (one, period, _) = others.max_by_key(|(_, period, _)| *period)?;
        Some((one, (*period).filter(|period| *period >= expects.2)?, expects))
    });
    let (one, period, (other, _, timeout)) = pair?;
    let (period, timeout) = (Value::Span(period), Value::Span(*timeout));
    let words: &Words<'_> = &[("one", one), ("period", &period), ("other", other), ("timeout", &timeout)];
    Some(finding("FILES-HEARTBEAT", None, words))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::config::examine;

    fn rules(texts: &[&str]) -> Vec<&'static str> {
        let files = Vec::from_iter(texts.iter().map(|text| examine(text).unwrap()));
        let named = Vec::from_iter(files.iter().map(|file| ("a.yaml", file)));
        compare(&named).into_iter().map(|finding| finding.rule).collect()
    }

    const ONE: &str = "common:\n  instance_addr: 10.0.0.1\n  ring: {kvstore: {store: memberlist}}\nmemberlist: {join_members: [a], cluster_label: x}\n";

    #[test]
    fn files_that_fit_together_say_nothing() {
        assert_eq!(rules(&[ONE, &ONE.replace("0.1", "0.2"), &ONE.replace("0.1", "0.3")]), [""; 0]);
    }

    #[test]
    fn what_must_be_the_same_is_missed_and_what_must_not_is_seen() {
        let other = ONE.replace("0.1", "0.2");
        for (change, rule) in [
            (("label: x", "label: y"), "FILES-LABEL"),
            (("store: memberlist", "store: etcd"), "FILES-STORE"),
            (("  instance", "  replication_factor: 1\n  instance"), "FILES-FACTOR"),
            (("ring: {", "ring: {heartbeat_timeout: 5m, "), "FILES-TIMEOUT"),
            (("0.2", "0.1"), "FILES-SAME"),
        ] {
            assert_eq!(rules(&[ONE, &other.replace(change.0, change.1)]), [rule]);
        }
        let slow = other.replace("ring: {", "ring: {heartbeat_period: 2m, heartbeat_timeout: 10m, ");
        assert_eq!(rules(&[ONE, &slow]), ["FILES-HEARTBEAT", "FILES-TIMEOUT"]);
    }

    #[test]
    fn processes_on_one_machine_differ_by_their_ports() {
        let other = format!("{ONE}  \n").replace("memberlist: {", "memberlist: {bind_port: 7947, ");
        assert_eq!(rules(&[ONE, &other]), [""; 0]);
    }
}
