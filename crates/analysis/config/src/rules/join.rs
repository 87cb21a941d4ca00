//! Checks `memberlist.join_members`, the addresses that a starting node contacts to join the cluster.

use ringside_engine::base::text::capitalize;
use ringside_finding::templates::TemplateArgs;

use super::{JOIN_MEMBERS_KEY, MemberAddress, RuleContext, yaml_scalar};
use crate::Severity::{Act, Look};
use crate::edit::Edit;
use crate::syntax::yaml::Node;
use crate::value::display_value;
use crate::{ConfigFinding, ConfigFlavour};

const PLACEHOLDER_MARKERS: [&str; 8] =
    ["example.com", "example.org", "changeme", "change-me", "todo", "<", "your-", "xxx"];
const OTHER_PRODUCTS: [&str; 5] = ["mimir", "tempo", "cortex", "pyroscope", "thanos"];
/// Ports of other services, such as HTTP, gRPC and Consul, that users enter instead of the gossip port.
const NON_GOSSIP_PORTS: [&str; 6] = ["80", "443", "3100", "9095", "9096", "8500"];

pub(super) fn check_members(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    /// Only the first check that fails is reported for each member.
    const MEMBER_CHECKS: [fn(&JoinEntry<'_, '_>) -> Option<FindingWithEdit>; 7] = [
        check_malformed_member,
        check_placeholder_member,
        check_missing_port,
        check_unlikely_port,
        check_loopback_member,
        check_other_product_member,
        check_missing_dns_prefix,
    ];

    let Some(members) = context.list(JOIN_MEMBERS_KEY).filter(|_| context.is_explicit(JOIN_MEMBERS_KEY))
    else {
        return;
    };
    let addresses = members.iter().map(|member| MemberAddress::parse(member)).enumerate();
    let entries: Vec<_> = addresses.map(|(index, member)| JoinEntry { context, index, member }).collect();
    let mut by_rule: Vec<(ConfigFinding, Vec<Option<Edit>>)> = Vec::new();
    for entry in entries.iter().take(MAX_CHECKED_MEMBERS) {
        let Some((finding, edit)) = MEMBER_CHECKS.iter().find_map(|member_check| member_check(entry)) else {
            continue;
        };
        match by_rule.iter_mut().find(|(existing, _)| existing.rule == finding.rule) {
            Some((_, edits)) => edits.push(edit),
            None => by_rule.push((finding, vec![edit])),
        }
    }
    findings.extend(by_rule.into_iter().map(|(mut finding, edits)| {
        let (other_count, removes_items) =
            (edits.len() - 1, edits.iter().flatten().any(|edit| edit.replacement.is_empty()));
        if other_count > 0 {
            let noun = if other_count == 1 { "entry" } else { "entries" };
            finding.what.push_str(&format!(" The same applies to {other_count} more {noun}."));
        }
        // Offer no fix if it would remove every item, because an empty list is also a mistake.
        let fix = context.build_fix(edits).filter(|_| !removes_items || other_count + 1 < members.len());
        finding.with_fix(fix)
    }));
    findings.extend(check_custom_port(context, &entries));
}

/// The maximum number of `join_members` items that are checked. Real clusters list only a handful.
const MAX_CHECKED_MEMBERS: usize = 100;

type FindingWithEdit = (ConfigFinding, Option<Edit>);

/// An item of `join_members`, with the context that is needed to report and edit it.
struct JoinEntry<'a, 'b> {
    context: &'b RuleContext<'a>,
    index: usize,
    member: MemberAddress<'b>,
}

impl<'a> JoinEntry<'a, '_> {
    fn list_node(&self) -> Option<&'a Node> {
        self.context.file.explicit_node(JOIN_MEMBERS_KEY)
    }

    fn is_only_item(&self) -> bool {
        self.list_node().is_some_and(|list| list.items().len() == 1)
    }

    fn item_node(&self) -> Option<&'a Node> {
        Some(self.context.file.tree.node(self.list_node()?.items().get(self.index)?.node))
    }

    fn replace_edit(&self, text: &str) -> Option<Edit> {
        self.context.editor().replace_value(self.item_node()?, &yaml_scalar(text))
    }

    fn remove_edit(&self) -> Option<Edit> {
        self.context.editor().remove_item(self.list_node()?, self.index)
    }

    /// Builds a rule's finding for this item. The item's text fills the `{member}` placeholder in the rule's
    /// messages.
    fn finding_for(&self, rule: &str, args: &TemplateArgs<'_>) -> ConfigFinding {
        let member = display_value(self.member.raw);
        let args = [args, &[("member", &member)]].concat();
        let finding = self.context.finding_for(rule, JOIN_MEMBERS_KEY, &args);
        ConfigFinding { line: self.item_node().map(|item| item.line).or(finding.line), ..finding }
    }
}

fn check_malformed_member(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    let member = &entry.member;
    let text = member.raw;
    if let Some((_, rest)) = text.split_once("://") {
        let host = rest.split(['/', '?']).next().unwrap_or(rest);
        let lookup = member.lookup.map_or_else(String::new, |lookup| format!("{lookup}+"));
        let edit = entry.replace_edit(&format!("{lookup}{}", with_gossip_port(host)));
        return Some((entry.finding_for("JOIN-FORM", &[]), edit));
    }
    if text.contains(',') || text.contains(char::is_whitespace) {
        let parts: Vec<_> = text.split([',', ' ']).filter(|part| !part.is_empty()).collect();
        let list = parts.iter().map(|part| yaml_scalar(part)).collect::<Vec<_>>().join(", ");
        let item = entry.item_node().filter(|_| entry.is_only_item() && !parts.is_empty());
        let edit = item.and_then(|_| entry.context.edit_to_set(JOIN_MEMBERS_KEY, &format!("[{list}]")));
        return Some((entry.finding_for("JOIN-FORM/several", &[]), edit));
    }
    let lookup = member.lookup?;
    if matches!(lookup, "dns" | "dnssrv" | "dnssrvnoa") {
        return None;
    }
    let suggested = if lookup == "srv" { "dnssrv" } else { "dns" };
    let edit = entry.replace_edit(&format!("{suggested}{}", &text[lookup.len()..]));
    Some((
        entry.finding_for("JOIN-FORM/lookup", &[("lookup", &display_value(lookup)), ("meant", &suggested)]),
        edit,
    ))
}

fn with_gossip_port(host: &str) -> String {
    match host.rsplit_once(':') {
        Some((host, port)) if NON_GOSSIP_PORTS.contains(&port) => format!("{host}:7946"),
        Some(_) => host.to_owned(),
        None => format!("{host}:7946"),
    }
}

fn check_placeholder_member(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    let member = &entry.member;
    let lowercase_host = member.host.to_ascii_lowercase();
    let is_wildcard = member.ip_addr().is_some_and(|address| address.is_unspecified());
    let is_placeholder = is_wildcard
        || member.host.is_empty()
        || PLACEHOLDER_MARKERS.iter().any(|marker| lowercase_host.contains(marker))
        || lowercase_host.ends_with(".svc") && lowercase_host.matches('.').count() < 2
        || lowercase_host.contains(".svc.cluster.local") && lowercase_host.split('.').nth(1) == Some("svc");
    let rule = match (is_wildcard, lowercase_host.contains(".svc")) {
        (true, _) => "JOIN-NOWHERE/any",
        (_, true) => "JOIN-NOWHERE/service",
        _ => "JOIN-NOWHERE",
    };
    is_placeholder.then(|| (entry.finding_for(rule, &[]), entry.remove_edit()))
}

fn check_missing_port(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    let member = &entry.member;
    let edit = || entry.replace_edit(&format!("{}:7946", member.raw.trim_end_matches(':')));
    (member.lookup == Some("dns") && member.port.is_none_or(str::is_empty))
        .then(|| (entry.finding_for("JOIN-PORT-MISSING", &[]), edit()))
}

fn check_unlikely_port(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    let member = &entry.member;
    let port = member.port?;
    let gossip_ports =
        [entry.context.int("memberlist.bind_port")?, entry.context.int("memberlist.advertise_port")?];
    let is_gossip_port = port.parse().is_ok_and(|port| gossip_ports.contains(&port));
    if !NON_GOSSIP_PORTS.contains(&port)
        || is_gossip_port
        || member.lookup.is_some_and(|lookup| lookup != "dns")
    {
        return None;
    }
    let edit = entry.replace_edit(&format!("{}{}", member.raw.strip_suffix(port)?, gossip_ports[0]));
    Some((entry.finding_for("JOIN-PORT", &[("usual", &gossip_ports[0]), ("port", &port)]), edit))
}

/// Reports members without a port if `bind_port` isn't the default. Such members are contacted on port 7946,
/// even if this node uses another port.
fn check_custom_port(context: &RuleContext<'_>, entries: &[JoinEntry<'_, '_>]) -> Option<ConfigFinding> {
    let port = context.int("memberlist.bind_port")?;
    if !context.is_explicit("memberlist.bind_port") || port == 7946 {
        return None;
    }
    let portless = || entries.iter().filter(|entry| entry.member.port.is_none());
    let first_entry = portless().find(|it| it.member.lookup.is_none() && !it.member.raw.contains("://"))?;
    let edits = portless().map(|entry| entry.replace_edit(&format!("{}:{port}", entry.member.raw)));
    Some(first_entry.finding_for("JOIN-PORT-MOVED", &[("port", &port)]).with_fix(context.build_fix(edits)))
}

fn check_loopback_member(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    let bind_addresses = entry.context.list("memberlist.bind_addr")?;
    let advertised = entry.context.text("memberlist.advertise_addr")?;
    // Several processes on one machine do find each other over loopback.
    let is_local = MemberAddress::parse(advertised).is_loopback()
        || bind_addresses.iter().any(|address| MemberAddress::parse(address).is_loopback());
    if !entry.member.is_loopback() || is_local {
        return None;
    }
    let severity = match entry.context.ingester_count() {
        Some(1) => return None,
        _ if entry.is_only_item() && entry.context.replication_factor().is_some_and(|factor| factor > 1) => {
            Act
        }
        _ => Look,
    };
    Some((ConfigFinding { severity, ..entry.finding_for("JOIN-LOOPBACK", &[]) }, entry.remove_edit()))
}

fn check_other_product_member(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    if let ConfigFlavour::Sibling(_) = entry.context.file.flavour {
        return None;
    }
    let lowercase_host = entry.member.host.to_ascii_lowercase();
    let product = OTHER_PRODUCTS.iter().find(|product| lowercase_host.contains(*product))?;
    (!lowercase_host.contains("loki"))
        .then(|| (entry.finding_for("JOIN-OTHER", &[("product", &capitalize(product))]), entry.remove_edit()))
}

fn check_missing_dns_prefix(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    let member = &entry.member;
    if member.lookup.is_some() || member.ip_addr().is_some() || !member.host.contains('.') {
        return None;
    }
    let (host, port) = (member.host, member.port.unwrap_or("7946"));
    let edit = entry.replace_edit(&format!("dns+{host}:{port}"));
    Some((entry.finding_for("JOIN-PLAIN", &[("host", &host), ("port", &port)]), edit))
}
