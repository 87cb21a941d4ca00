//! Checks the addresses that rings and memberlist advertise.

use std::net::IpAddr;

use super::{MemberAddress, RuleContext, yaml_scalar};
use crate::base::text::plain_plural;
use crate::doctor::config::edit::Edit;
use crate::doctor::config::value::display_value;
use crate::doctor::config::{ConfigFinding, ValueOrigin};
use crate::dskit::settings::RINGS;

const BIND_KEY: &str = "memberlist.bind_addr";
const ADVERTISE_KEY: &str = "memberlist.advertise_addr";

pub(super) fn check(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(unspecified_address(config));
    findings.extend(loopback_address(config));
    findings.extend(address_only_for_ring(config));
    findings.extend(loopback_interface(config));
    findings.extend(grpc_on_loopback(config));
    findings.extend(ipv6_not_enabled(config));
    check_memberlist(config, findings);
}

/// Checks the addresses that memberlist itself listens on and advertises.
pub(super) fn check_memberlist(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(bracketed_address(config));
    findings.extend(invalid_advertise_addr(config));
    findings.extend(bad_bind_addr(config));
    findings.extend(bind_advertise_mismatch(config));
}

/// Returns the explicitly set keys for the ring setting `field` (an address or interface names) for which
/// `is_wrong` holds.
fn offending_keys(
    config: &RuleContext<'_>,
    field: &str,
    is_wrong: impl Fn(&RuleContext<'_>, &str) -> bool,
) -> Vec<String> {
    let rings = RINGS.iter().map(|ring| ring.key(field));
    let common = [format!("common.{field}"), format!("common.ring.{field}")];
    let keys =
        common.into_iter().chain(rings).chain((field == "instance_addr").then(|| ADVERTISE_KEY.to_owned()));
    keys.filter(|key| config.is_explicit(key) && is_wrong(config, key)).collect()
}

/// Builds one finding for all keys with the same problem. It names the first key, and its fix removes all of
/// them.
fn combined_finding(config: &RuleContext<'_>, rule: &str, keys: &[String]) -> Option<ConfigFinding> {
    let mut finding = config.finding_for(rule, keys.first()?, &[]);
    if let more @ 1.. = keys.len() - 1 {
        finding.what.push_str(&format!(" The same applies to {}.", plain_plural(more, "more key")));
    }
    Some(finding.with_fix(config.fix(keys.iter().map(|key| config.delete(key)))))
}

fn unspecified_address(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_wildcard = |config: &RuleContext<'_>, key: &str| {
        let address = config.text(key).and_then(|text| text.parse::<IpAddr>().ok());
        address.is_some_and(|address| address.is_unspecified())
    };
    let keys = offending_keys(config, "instance_addr", is_wildcard);
    let is_gossip_key = keys.first()? == ADVERTISE_KEY;
    combined_finding(config, if is_gossip_key { "ADDRESS-ANY/gossip" } else { "ADDRESS-ANY" }, &keys)
}

fn loopback_address(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_shared = config.uses_memberlist() && config.is_multi_host() || has_remote_store(config);
    let is_loopback = |config: &RuleContext<'_>, key: &str| {
        is_shared && config.text(key).is_some_and(|text| MemberAddress::parse(text).is_loopback())
    };
    combined_finding(config, "ADDRESS-LOOPBACK", &offending_keys(config, "instance_addr", is_loopback))
}

/// Whether the ring is stored in Consul or etcd on another host, which implies that several machines share
/// it.
fn has_remote_store(config: &RuleContext<'_>) -> bool {
    let tree = &config.file.tree;
    let is_remote = |text: &str| {
        let host = text.rsplit("://").next().unwrap_or(text);
        !host.is_empty() && !MemberAddress::parse(host).is_loopback()
    };
    let kvstores = ["common.ring.kvstore", "ingester.lifecycler.ring.kvstore"];
    let hosts = kvstores
        .iter()
        .flat_map(|kvstore| [format!("{kvstore}.consul.host"), format!("{kvstore}.etcd.endpoints")]);
    let mut nodes = hosts.filter_map(|key| Some(tree.node(config.file.explicit_entry(&key)?.value.node)));
    matches!(config.store(&RINGS[0]), Some("consul" | "etcd"))
        && nodes.any(|node| {
            let mut items = node.items().iter().filter_map(|item| tree.node(item.node).text());
            node.text().is_some_and(is_remote) || items.any(is_remote)
        })
}

/// Memberlist starts even if no ring needs it, and takes its address from `common`, not from `common.ring`.
fn address_only_for_ring(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    const RING_ADDR_KEY: &str = "common.ring.instance_addr";
    const COMMON_ADDR_KEY: &str = "common.instance_addr";

    let address = config
        .text(RING_ADDR_KEY)
        .filter(|address| config.is_explicit(RING_ADDR_KEY) && !address.is_empty())?;
    let lacks_gossip_address =
        config.text(COMMON_ADDR_KEY)?.is_empty() && config.text(ADVERTISE_KEY)?.is_empty();
    let edits = || [config.delete(RING_ADDR_KEY), config.set(COMMON_ADDR_KEY, &yaml_scalar(address))];
    (lacks_gossip_address && config.store(&RINGS[0]) == Some("inmemory"))
        .then(|| config.finding_for("ADDRESS-RING", RING_ADDR_KEY, &[]).with_fix(config.fix(edits())))
}

fn loopback_interface(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_shared = config.uses_memberlist() && config.is_multi_host();
    let is_loopback = |config: &RuleContext<'_>, key: &str| {
        let names = config.list(key).unwrap_or_default();
        let is_loopback_name = |name: &String| matches!(name.as_str(), "lo" | "lo0" | "loopback");
        is_shared && !names.is_empty() && names.iter().all(is_loopback_name)
    };
    combined_finding(
        config,
        "INTERFACE-LOOPBACK",
        &offending_keys(config, "instance_interface_names", is_loopback),
    )
}

/// Reports an IPv6 address in brackets. Only an address with a port needs them.
fn bracketed_address(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let unbracketed = |config: &RuleContext<'_>, key: &str| {
        let inner = config.text(key)?.strip_prefix('[')?.strip_suffix(']')?;
        inner.parse::<IpAddr>().is_ok().then(|| inner.to_owned())
    };
    let keys = offending_keys(config, "instance_addr", |config, key| unbracketed(config, key).is_some());
    let first = keys.first()?;
    let edits = keys.iter().map(|key| config.set(key, &format!("{:?}", unbracketed(config, key)?)));
    let finding = config.finding_for("ADDRESS-BRACKETS", first, &[("bare", &unbracketed(config, first)?)]);
    Some(finding.with_fix(config.fix(edits)))
}

fn invalid_advertise_addr(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let text = config.text(ADVERTISE_KEY).filter(|text| !text.is_empty() && !text.starts_with('['))?;
    // Only memberlist reads this address.
    if text.parse::<IpAddr>().is_ok() || !config.is_explicit(ADVERTISE_KEY) && !config.uses_memberlist() {
        return None;
    }
    Some(match &config.values.get(ADVERTISE_KEY)?.origin {
        ValueOrigin::Derived { from, .. } => config.finding_for("ADDRESS-FORM/common", from, &[]),
        _ => config.finding_for("ADDRESS-FORM", ADVERTISE_KEY, &[]),
    })
}

/// All processes connect to the address in the ring, including the one that listens on it.
fn grpc_on_loopback(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    const LISTEN_KEY: &str = "server.grpc_listen_address";

    config.text(LISTEN_KEY).filter(|text| MemberAddress::parse(text).is_loopback())?;
    let advertised = config.text(&RINGS[0].key("instance_addr"))?;
    let interfaces = config.list(&RINGS[0].key("instance_interface_names"))?;
    let is_local = MemberAddress::parse(advertised).is_loopback()
        || advertised.is_empty() && interfaces.iter().any(|name| name.starts_with("lo"));
    let description = match advertised {
        "" => "the address of its network interface".to_owned(),
        address => display_value(address),
    };
    (!is_local).then(|| config.finding_for("GRPC-LOOPBACK", LISTEN_KEY, &[("other", &description)]))
}

fn bad_bind_addr(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let addresses = config.list(BIND_KEY).filter(|addresses| !addresses.is_empty())?;
    if let Some(wrong) = addresses.iter().find(|address| address.parse::<IpAddr>().is_err()) {
        return Some(config.finding_for("BIND-FORM", BIND_KEY, &[("address", &display_value(wrong))]));
    }
    let is_first = |(index, address): &(usize, &String)| !addresses[..*index].contains(address);
    let unique: Vec<_> = addresses.iter().enumerate().filter(is_first).map(|(_, address)| address).collect();
    if unique.len() < addresses.len() {
        let fix = config.fix_value(BIND_KEY, &format!("{unique:?}"));
        return Some(config.finding_for("BIND-TWICE", BIND_KEY, &[]).with_fix(fix));
    }
    let is_loopback = addresses.iter().all(|address| MemberAddress::parse(address).is_loopback());
    (is_loopback && config.is_multi_host()).then(|| config.finding_for("BIND-LOOPBACK", BIND_KEY, &[]))
}

fn bind_advertise_mismatch(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let advertised =
        config.text(ADVERTISE_KEY)?.parse::<IpAddr>().ok().filter(|address| !address.is_unspecified())?;
    let [bound] = config.list(BIND_KEY)? else { return None };
    let bound = bound.parse::<IpAddr>().ok()?;
    (!bound.is_unspecified() && bound != advertised)
        .then(|| config.finding_for("BIND-ADVERTISE", BIND_KEY, &[("bound", &bound), ("told", &advertised)]))
}

fn ipv6_not_enabled(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_v6 = |text: &String| MemberAddress::parse(text).address().is_some_and(|address| address.is_ipv6());
    let listens_on_v6 = config.list(BIND_KEY)?.iter().any(is_v6);
    let members = config.list("memberlist.join_members")?;
    let joins_over_v6 = !members.is_empty() && members.iter().all(is_v6);
    let common_key = "common.ring.instance_enable_ipv6";
    let ring_key = RINGS[0].key("instance_enable_ipv6");
    let is_off =
        config.value(&ring_key).as_bool() == Some(false) && config.value(common_key).as_bool() == Some(false);
    let has_address = !config.text(&RINGS[0].key("instance_addr"))?.is_empty();
    if !(listens_on_v6 || joins_over_v6) || !is_off || has_address {
        return None;
    }
    let key = if listens_on_v6 { BIND_KEY } else { "memberlist.join_members" };
    let store_key = "common.ring.kvstore.store";
    // Setting anything in `common.ring` makes the whole section apply, including its store.
    let needs_store =
        !config.is_explicit(store_key) && config.values.get(store_key)?.origin == ValueOrigin::Default;
    let fix = if needs_store {
        config.fix([Some(store_and_ipv6_edit(config)?)])
    } else {
        config.fix_value(common_key, "true")
    };
    Some(config.finding_for("IPV6-OFF", key, &[]).with_fix(fix))
}

/// Sets the store and enables IPv6 in `common.ring` with one edit, because two edits would have the same
/// offset.
fn store_and_ipv6_edit(config: &RuleContext<'_>) -> Option<Edit> {
    let store_edit = config.set("common.ring.kvstore.store", "memberlist")?;
    let ipv6_edit = config.set("common.ring.instance_enable_ipv6", "true")?;
    if store_edit.range != ipv6_edit.range {
        return None;
    }
    let line =
        ipv6_edit.replacement.lines().find(|line| line.trim_start().starts_with("instance_enable_ipv6"))?;
    let newline = if ipv6_edit.replacement.contains("\r\n") { "\r\n" } else { "\n" };
    Some(Edit { range: store_edit.range, replacement: format!("{}{line}{newline}", store_edit.replacement) })
}
