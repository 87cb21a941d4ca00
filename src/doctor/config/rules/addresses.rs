//! Checks the addresses that rings and memberlist advertise.

use std::net::IpAddr;

use super::{Config, Member, quoted};
use crate::base::text::plain_plural;
use crate::doctor::config::edit::Edit;
use crate::doctor::config::value::shown;
use crate::doctor::config::{Finding, Origin};
use crate::dskit::settings::RINGS;

const BIND: &str = "memberlist.bind_addr";
const ADVERTISE: &str = "memberlist.advertise_addr";

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    findings.extend(any(config));
    findings.extend(loopback(config));
    findings.extend(of_ring_only(config));
    findings.extend(loopback_interface(config));
    findings.extend(grpc(config));
    findings.extend(ipv6(config));
    of_memberlist(config, findings);
}

/// Checks what memberlist itself listens on and advertises.
pub(super) fn of_memberlist(config: &Config<'_>, findings: &mut Vec<Finding>) {
    findings.extend(brackets(config));
    findings.extend(no_address(config));
    findings.extend(bind(config));
    findings.extend(two_addresses(config));
}

/// Keys for an advertised address, or for an interface if another field is given.
fn told(config: &Config<'_>, field: &str, is_wrong: impl Fn(&Config<'_>, &str) -> bool) -> Vec<String> {
    let rings = RINGS.iter().map(|ring| ring.key(field));
    let common = [format!("common.{field}"), format!("common.ring.{field}")];
    let keys =
        common.into_iter().chain(rings).chain((field == "instance_addr").then(|| ADVERTISE.to_owned()));
    keys.filter(|key| config.is_given(key) && is_wrong(config, key)).collect()
}

/// One finding for all keys with the same problem. It names the first and removes all of them.
fn all_of(config: &Config<'_>, rule: &str, keys: &[String]) -> Option<Finding> {
    let mut finding = config.found(rule, keys.first()?, &[]);
    if let more @ 1.. = keys.len() - 1 {
        finding.what.push_str(&format!(" The same applies to {}.", plain_plural(more, "more key")));
    }
    Some(finding.fixed_by(config.fix(keys.iter().map(|key| config.delete(key)))))
}

fn any(config: &Config<'_>) -> Option<Finding> {
    let is_any = |config: &Config<'_>, key: &str| {
        let address = config.text(key).and_then(|text| text.parse::<IpAddr>().ok());
        address.is_some_and(|address| address.is_unspecified())
    };
    let keys = told(config, "instance_addr", is_any);
    let is_gossips = keys.first()? == ADVERTISE;
    all_of(config, if is_gossips { "ADDRESS-ANY/gossip" } else { "ADDRESS-ANY" }, &keys)
}

fn loopback(config: &Config<'_>) -> Option<Finding> {
    let is_shared = config.uses_memberlist() && config.is_spread() || shares_store(config);
    let is_loopback = |config: &Config<'_>, key: &str| {
        is_shared && config.text(key).is_some_and(|text| Member::of(text).is_loopback())
    };
    all_of(config, "ADDRESS-LOOPBACK", &told(config, "instance_addr", is_loopback))
}

/// Whether the ring is in a Consul or etcd on another host, which is there to be shared.
fn shares_store(config: &Config<'_>) -> bool {
    let tree = &config.file.tree;
    let is_elsewhere = |text: &str| {
        let host = text.rsplit("://").next().unwrap_or(text);
        !host.is_empty() && !Member::of(host).is_loopback()
    };
    let kvstores = ["common.ring.kvstore", "ingester.lifecycler.ring.kvstore"];
    let hosts =
        kvstores.iter().flat_map(|place| [format!("{place}.consul.host"), format!("{place}.etcd.endpoints")]);
    let mut nodes = hosts.filter_map(|key| Some(tree.node(config.file.given(&key)?.value.node)));
    matches!(config.store(&RINGS[0]), Some("consul" | "etcd"))
        && nodes.any(|node| {
            let mut items = node.items().iter().filter_map(|item| tree.node(item.node).text());
            node.text().is_some_and(is_elsewhere) || items.any(is_elsewhere)
        })
}

/// Gossip starts even where no ring needs it, and takes its address from `common`, not from `common.ring`.
fn of_ring_only(config: &Config<'_>) -> Option<Finding> {
    const OWN: &str = "common.ring.instance_addr";
    const COMMON: &str = "common.instance_addr";

    let address = config.text(OWN).filter(|address| config.is_given(OWN) && !address.is_empty())?;
    let has_none = config.text(COMMON)?.is_empty() && config.text(ADVERTISE)?.is_empty();
    let edits = || [config.delete(OWN), config.set(COMMON, &quoted(address))];
    (has_none && config.store(&RINGS[0]) == Some("inmemory"))
        .then(|| config.found("ADDRESS-RING", OWN, &[]).fixed_by(config.fix(edits())))
}

fn loopback_interface(config: &Config<'_>) -> Option<Finding> {
    let is_shared = config.uses_memberlist() && config.is_spread();
    let is_loopback = |config: &Config<'_>, key: &str| {
        let names = config.list(key).unwrap_or_default();
        let is_one = |name: &String| matches!(name.as_str(), "lo" | "lo0" | "loopback");
        is_shared && !names.is_empty() && names.iter().all(is_one)
    };
    all_of(config, "INTERFACE-LOOPBACK", &told(config, "instance_interface_names", is_loopback))
}

/// An IPv6 address in brackets. Only an address with a port needs them.
fn brackets(config: &Config<'_>) -> Option<Finding> {
    let inner = |config: &Config<'_>, key: &str| {
        let inner = config.text(key)?.strip_prefix('[')?.strip_suffix(']')?;
        inner.parse::<IpAddr>().is_ok().then(|| inner.to_owned())
    };
    let keys = told(config, "instance_addr", |config, key| inner(config, key).is_some());
    let first = keys.first()?;
    let edits = keys.iter().map(|key| config.set(key, &format!("{:?}", inner(config, key)?)));
    let found = config.found("ADDRESS-BRACKETS", first, &[("bare", &inner(config, first)?)]);
    Some(found.fixed_by(config.fix(edits)))
}

fn no_address(config: &Config<'_>) -> Option<Finding> {
    let text = config.text(ADVERTISE).filter(|text| !text.is_empty() && !text.starts_with('['))?;
    // Only gossip reads it.
    if text.parse::<IpAddr>().is_ok() || !config.is_given(ADVERTISE) && !config.uses_memberlist() {
        return None;
    }
    Some(match &config.values.get(ADVERTISE)?.origin {
        Origin::Derived { from, .. } => config.found("ADDRESS-FORM/common", from, &[]),
        _ => config.found("ADDRESS-FORM", ADVERTISE, &[]),
    })
}

/// All processes connect to the address in the ring, even the one that listens there.
fn grpc(config: &Config<'_>) -> Option<Finding> {
    const LISTENS: &str = "server.grpc_listen_address";

    config.text(LISTENS).filter(|text| Member::of(text).is_loopback())?;
    let told = config.text(&RINGS[0].key("instance_addr"))?;
    let interfaces = config.list(&RINGS[0].key("instance_interface_names"))?;
    let is_local = Member::of(told).is_loopback()
        || told.is_empty() && interfaces.iter().any(|name| name.starts_with("lo"));
    let other = match told {
        "" => "the address of its network interface".to_owned(),
        told => shown(told),
    };
    (!is_local).then(|| config.found("GRPC-LOOPBACK", LISTENS, &[("other", &other)]))
}

fn bind(config: &Config<'_>) -> Option<Finding> {
    let addresses = config.list(BIND).filter(|addresses| !addresses.is_empty())?;
    if let Some(wrong) = addresses.iter().find(|address| address.parse::<IpAddr>().is_err()) {
        return Some(config.found("BIND-FORM", BIND, &[("address", &shown(wrong))]));
    }
    let is_first = |(at, one): &(usize, &String)| !addresses[..*at].contains(one);
    let once = Vec::from_iter(addresses.iter().enumerate().filter(is_first).map(|(_, one)| one));
    if once.len() < addresses.len() {
        let fix = config.fix_by(BIND, &format!("{once:?}"));
        return Some(config.found("BIND-TWICE", BIND, &[]).fixed_by(fix));
    }
    let is_loopback = addresses.iter().all(|address| Member::of(address).is_loopback());
    (is_loopback && config.is_spread()).then(|| config.found("BIND-LOOPBACK", BIND, &[]))
}

fn two_addresses(config: &Config<'_>) -> Option<Finding> {
    let told = config.text(ADVERTISE)?.parse::<IpAddr>().ok().filter(|address| !address.is_unspecified())?;
    let [bound] = config.list(BIND)? else { return None };
    let bound = bound.parse::<IpAddr>().ok()?;
    (!bound.is_unspecified() && bound != told)
        .then(|| config.found("BIND-ADVERTISE", BIND, &[("bound", &bound), ("told", &told)]))
}

fn ipv6(config: &Config<'_>) -> Option<Finding> {
    let is_v6 = |text: &String| Member::of(text).address().is_some_and(|address| address.is_ipv6());
    let listens = config.list(BIND)?.iter().any(is_v6);
    let members = config.list("memberlist.join_members")?;
    let joins = !members.is_empty() && members.iter().all(is_v6);
    let enabled = "common.ring.instance_enable_ipv6";
    let own = RINGS[0].key("instance_enable_ipv6");
    let is_off =
        config.value(&own).as_bool() == Some(false) && config.value(enabled).as_bool() == Some(false);
    let has_address = !config.text(&RINGS[0].key("instance_addr"))?.is_empty();
    if !(listens || joins) || !is_off || has_address {
        return None;
    }
    let key = if listens { BIND } else { "memberlist.join_members" };
    let store = "common.ring.kvstore.store";
    // Setting anything in common.ring makes all of it count, including the store.
    let needs_store = !config.is_given(store) && config.values.get(store)?.origin == Origin::Default;
    let fix = match needs_store {
        true => config.fix([Some(merged_ring(config)?)]),
        false => config.fix_by(enabled, "true"),
    };
    Some(config.found("IPV6-OFF", key, &[]).fixed_by(fix))
}

/// Both keys of `common.ring` in one edit, as two edits would be at the same place.
fn merged_ring(config: &Config<'_>) -> Option<Edit> {
    let first = config.set("common.ring.kvstore.store", "memberlist")?;
    let second = config.set("common.ring.instance_enable_ipv6", "true")?;
    if first.range != second.range {
        return None;
    }
    let line = second.with.lines().find(|line| line.trim_start().starts_with("instance_enable_ipv6"))?;
    let newline = if second.with.contains("\r\n") { "\r\n" } else { "\n" };
    Some(Edit { range: first.range, with: format!("{}{line}{newline}", first.with) })
}
