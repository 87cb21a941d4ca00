//! Checks the addresses that rings and memberlist advertise.

use std::net::IpAddr;

use ringside_engine::base::text::{format_list, plural_without_separators};
use ringside_engine::dskit::settings::{RINGS, RingSection};

use super::{MemberAddress, RuleContext, key_names};
use crate::facts::effective::{COMMON_IPV6_SINCE, IPV6_FIELD};
use crate::value::display_value;
use crate::{ConfigFinding, ValueOrigin};

const BIND_KEY: &str = "memberlist.bind_addr";
const ADVERTISE_KEY: &str = "memberlist.advertise_addr";

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(check_unspecified_address(context));
    findings.extend(check_loopback_address(context));
    findings.extend(check_loopback_interface(context));
    findings.extend(check_grpc_on_loopback(context));
    findings.extend(check_ipv6_enabled(context));
    check_memberlist(context, findings);
}

/// Checks the addresses that memberlist itself listens on and advertises.
pub(super) fn check_memberlist(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(check_bracketed_address(context));
    findings.extend(check_advertise_addr(context));
    findings.extend(check_bind_addr(context));
    findings.extend(check_bind_vs_advertise(context));
}

/// Returns the keys that explicitly set the ring setting `field` (an address or interface names) to a value
/// for which `is_wrong` holds. It looks at `common`, `common.ring` and every ring.
fn offending_keys(context: &RuleContext<'_>, field: &str, is_wrong: impl Fn(&str) -> bool) -> Vec<String> {
    let rings = RINGS.iter().map(|ring| ring.key_path(field));
    let common = [format!("common.{field}"), format!("common.ring.{field}")];
    let keys =
        common.into_iter().chain(rings).chain((field == "instance_addr").then(|| ADVERTISE_KEY.to_owned()));
    keys.filter(|key| context.is_explicit(key) && is_wrong(key)).collect()
}

/// Builds one finding for all keys with the same problem. It names the first key, and its fix removes all of
/// them.
fn combined_finding(context: &RuleContext<'_>, rule: &str, keys: &[String]) -> Option<ConfigFinding> {
    let mut finding = context.finding_for(rule, keys.first()?, &[]);
    if let other_count @ 1.. = keys.len() - 1 {
        finding.what.push_str(&format!(
            " The same applies to {}.",
            plural_without_separators(other_count, "more key")
        ));
    }
    Some(finding.with_fix(context.build_fix(keys.iter().map(|key| context.edit_to_delete(key)))))
}

fn check_unspecified_address(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_wildcard = |key: &str| {
        let address = context.text(key).and_then(|text| text.parse::<IpAddr>().ok());
        address.is_some_and(|address| address.is_unspecified())
    };
    let keys = offending_keys(context, "instance_addr", is_wildcard);
    let is_gossip_key = keys.first()? == ADVERTISE_KEY;
    combined_finding(context, if is_gossip_key { "ADDRESS-ANY/gossip" } else { "ADDRESS-ANY" }, &keys)
}

fn check_loopback_address(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_ring_shared = context.uses_memberlist() && context.is_multi_host() || has_remote_store(context);
    let is_loopback = |key: &str| {
        is_ring_shared && context.text(key).is_some_and(|text| MemberAddress::parse(text).is_loopback())
    };
    combined_finding(context, "ADDRESS-LOOPBACK", &offending_keys(context, "instance_addr", is_loopback))
}

/// Whether the ring is stored in Consul or etcd on another host, which implies that several machines share
/// the ring.
fn has_remote_store(context: &RuleContext<'_>) -> bool {
    let file = context.file;
    let is_remote = |text: &str| {
        let host = text.rsplit("://").next().unwrap_or(text);
        !host.is_empty() && !MemberAddress::parse(host).is_loopback()
    };
    let kvstores = ["common.ring.kvstore", "ingester.lifecycler.ring.kvstore"];
    let host_keys = kvstores
        .iter()
        .flat_map(|kvstore| [format!("{kvstore}.consul.host"), format!("{kvstore}.etcd.endpoints")]);
    let mut hosts = host_keys.flat_map(|key| file.tree.texts_at(file.root, &file.path_for_key(&key)));
    matches!(context.kv_store(&RINGS[0]), Some("consul" | "etcd")) && hosts.any(is_remote)
}

fn check_loopback_interface(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    // Interfaces are only searched for an address if none is set.
    let address_key = RINGS[0].key_path("instance_addr");
    if context.line_of(&address_key).is_some() && context.text(&address_key) != Some("") {
        return None;
    }
    let is_ring_shared = context.uses_memberlist() && context.is_multi_host();
    let is_loopback = |key: &str| {
        let names = context.list(key).unwrap_or_default();
        let is_loopback_name = |name: &String| matches!(name.as_str(), "lo" | "lo0" | "loopback");
        is_ring_shared && !names.is_empty() && names.iter().all(is_loopback_name)
    };
    combined_finding(
        context,
        "INTERFACE-LOOPBACK",
        &offending_keys(context, "instance_interface_names", is_loopback),
    )
}

/// Reports an IPv6 address in brackets. Only an address with a port needs them.
fn check_bracketed_address(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let unbracketed = |key: &str| {
        let inner = context.text(key)?.strip_prefix('[')?.strip_suffix(']')?;
        inner.parse::<IpAddr>().is_ok().then(|| inner.to_owned())
    };
    let keys = offending_keys(context, "instance_addr", |key| unbracketed(key).is_some());
    let first_key = keys.first()?;
    let edits = keys.iter().map(|key| context.edit_to_set(key, &format!("{:?}", unbracketed(key)?)));
    let finding = context.finding_for("ADDRESS-BRACKETS", first_key, &[("bare", &unbracketed(first_key)?)]);
    Some(finding.with_fix(context.build_fix(edits)))
}

fn check_advertise_addr(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let text = context.text(ADVERTISE_KEY).filter(|text| !text.is_empty() && !text.starts_with('['))?;
    // Only memberlist reads this address.
    if text.parse::<IpAddr>().is_ok() || !context.is_explicit(ADVERTISE_KEY) && !context.uses_memberlist() {
        return None;
    }
    Some(match &context.values.get(ADVERTISE_KEY)?.origin {
        ValueOrigin::Derived { from, .. } => context.finding_for("ADDRESS-FORM/common", from, &[]),
        _ => context.finding_for("ADDRESS-FORM", ADVERTISE_KEY, &[]),
    })
}

/// Reports a gRPC server that only listens on loopback while the ring has another address. Every process
/// connects to the address in the ring, even to reach itself.
fn check_grpc_on_loopback(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    const LISTEN_KEY: &str = "server.grpc_listen_address";

    context.text(LISTEN_KEY).filter(|text| MemberAddress::parse(text).is_loopback())?;
    let advertised = context.text(&RINGS[0].key_path("instance_addr"))?;
    let interfaces = context.list(&RINGS[0].key_path("instance_interface_names"))?;
    let advertises_loopback = MemberAddress::parse(advertised).is_loopback()
        || advertised.is_empty() && interfaces.iter().any(|name| name.starts_with("lo"));
    let advertised_description = match advertised {
        "" => "the address of its network interface".to_owned(),
        address => display_value(address),
    };
    (!advertises_loopback)
        .then(|| context.finding_for("GRPC-LOOPBACK", LISTEN_KEY, &[("other", &advertised_description)]))
}

fn check_bind_addr(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let addresses = context.list(BIND_KEY).filter(|addresses| !addresses.is_empty())?;
    if let Some(invalid_address) = addresses.iter().find(|address| address.parse::<IpAddr>().is_err()) {
        return Some(context.finding_for(
            "BIND-FORM",
            BIND_KEY,
            &[("address", &display_value(invalid_address))],
        ));
    }
    let is_first_occurrence = |(index, address): &(usize, &String)| !addresses[..*index].contains(address);
    let unique: Vec<_> =
        addresses.iter().enumerate().filter(is_first_occurrence).map(|(_, address)| address).collect();
    if unique.len() < addresses.len() {
        let fix = context.fix_value(BIND_KEY, &format!("{unique:?}"));
        return Some(context.finding_for("BIND-TWICE", BIND_KEY, &[]).with_fix(fix));
    }
    let is_loopback = addresses.iter().all(|address| MemberAddress::parse(address).is_loopback());
    (is_loopback && context.is_multi_host()).then(|| context.finding_for("BIND-LOOPBACK", BIND_KEY, &[]))
}

fn check_bind_vs_advertise(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let advertised =
        context.text(ADVERTISE_KEY)?.parse::<IpAddr>().ok().filter(|address| !address.is_unspecified())?;
    let [bound] = context.list(BIND_KEY)? else { return None };
    let bound = bound.parse::<IpAddr>().ok()?;
    (!bound.is_unspecified() && bound != advertised)
        .then(|| context.finding_for("BIND-ADVERTISE", BIND_KEY, &[("bound", &bound), ("told", &advertised)]))
}

fn check_ipv6_enabled(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    const COMMON_KEY: &str = "common.ring.instance_enable_ipv6";
    const STORE_KEY: &str = "common.ring.kvstore.store";
    let is_v6 = |text: &String| MemberAddress::parse(text).ip_addr().is_some_and(|address| address.is_ipv6());
    let listens_on_v6 = context.list(BIND_KEY)?.iter().any(is_v6);
    let members = context.list("memberlist.join_members")?;
    let joins_over_v6 = !members.is_empty() && members.iter().all(is_v6);
    let lacks_address = |ring: &&RingSection| context.text(&ring.key_path("instance_addr")) == Some("");
    let inherits = context.file.loki_version.map(|version| version >= COMMON_IPV6_SINCE);
    let may_be_off = |key: &String| {
        let is_certain = inherits.is_some() || context.is_explicit(key);
        context.value(key).as_bool().is_some_and(|is_on| !is_on || !is_certain)
    };
    let rings = context.enabled_rings().into_iter().filter(lacks_address);
    let mut own_keys: Vec<_> = rings.map(|ring| ring.key_path(IPV6_FIELD)).filter(may_be_off).collect();
    if !(listens_on_v6 || joins_over_v6) || own_keys.is_empty() || !lacks_address(&&RINGS[0]) {
        return None;
    }
    own_keys.retain(|key| inherits != Some(true) || context.is_explicit(key));
    let mut settings: Vec<_> = own_keys.iter().map(|key| (key.as_str(), "true")).collect();
    // Even before the rings inherit the common key, memberlist may read it to find its own address.
    if !context.is_true(COMMON_KEY) {
        settings.push((COMMON_KEY, "true"));
        // Setting anything in `common.ring` makes the whole section apply, including its store.
        settings.extend((!context.is_explicit(STORE_KEY)).then_some((STORE_KEY, "memberlist")));
    }
    let rule = if inherits.is_none() && context.is_true(COMMON_KEY) { "IPV6-OFF/common" } else { "IPV6-OFF" };
    let key = if listens_on_v6 { BIND_KEY } else { "memberlist.join_members" };
    let lines: Vec<_> = settings
        .iter()
        .map(|(key, value)| format!("{}: {value}", key_names::for_file(context.file, key)))
        .collect();
    // A ring that copies the ingesters' store stops doing so once it has a key of its own.
    let keeps_stores = context.is_explicit(STORE_KEY) || context.uses_memberlist() && !members.is_empty();
    let fix = context.build_fix(settings.iter().map(|(key, value)| context.edit_to_set(key, value)));
    let finding = context.finding_for(rule, key, &[("settings", &format_list(&lines))]);
    Some(finding.with_fix(fix.filter(|_| keeps_stores)))
}
