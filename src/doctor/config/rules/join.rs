//! Checks `memberlist.join_members`, where a starting node looks for the cluster.

use super::{MemberAddress, RuleContext, yaml_scalar};
use crate::base::text::capitalize;
use crate::doctor::config::Severity::{Act, Look};
use crate::doctor::config::edit::Edit;
use crate::doctor::config::syntax::yaml::Node;
use crate::doctor::config::value::display_value;
use crate::doctor::config::{ConfigFinding, ConfigFlavour};
use crate::doctor::finding::templates::TemplateArgs;

const JOIN_MEMBERS_KEY: &str = "memberlist.join_members";
const PLACEHOLDER_MARKERS: [&str; 8] =
    ["example.com", "example.org", "changeme", "change-me", "todo", "<", "your-", "xxx"];
const OTHER_PRODUCTS: [&str; 5] = ["mimir", "tempo", "cortex", "pyroscope", "thanos"];
/// Ports used by other parts of Loki.
const NON_GOSSIP_PORTS: [&str; 6] = ["80", "443", "3100", "9095", "9096", "8500"];

pub(super) fn check(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(no_members(config));
    check_members(config, findings);
}

pub(super) fn check_members(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    /// Only the first check that fails is reported for each member.
    const MEMBER_CHECKS: [fn(&JoinEntry<'_, '_>) -> Option<FindingWithEdit>; 7] = [
        malformed_member,
        placeholder_member,
        missing_port,
        unlikely_port,
        loopback_member,
        foreign_member,
        name_without_lookup,
    ];

    let Some(members) = config.list(JOIN_MEMBERS_KEY).filter(|_| config.is_explicit(JOIN_MEMBERS_KEY)) else {
        return;
    };
    let mut by_rule: Vec<(ConfigFinding, Vec<Option<Edit>>)> = Vec::new();
    for index in 0..members.len().min(MAX_CHECKED_MEMBERS) {
        let entry = JoinEntry::new(config, members, index);
        let Some((finding, edit)) = MEMBER_CHECKS.iter().find_map(|member_check| member_check(&entry)) else {
            continue;
        };
        match by_rule.iter_mut().find(|(existing, _)| existing.rule == finding.rule) {
            Some((_, edits)) => edits.push(edit),
            None => by_rule.push((finding, vec![edit])),
        }
    }
    findings.extend(by_rule.into_iter().map(|(mut finding, edits)| {
        let (more, removes_items) =
            (edits.len() - 1, edits.iter().flatten().any(|edit| edit.replacement.is_empty()));
        if more > 0 {
            let entries = if more == 1 { "entry" } else { "entries" };
            finding.what.push_str(&format!(" The same applies to {more} more {entries}."));
        }
        // Removing every item would be another mistake.
        let fix = config.fix(edits).filter(|_| !removes_items || more + 1 < members.len());
        finding.with_fix(fix)
    }));
    findings.extend(custom_port_not_listed(config, members));
}

/// Real clusters have a handful of members.
const MAX_CHECKED_MEMBERS: usize = 100;

type FindingWithEdit = (ConfigFinding, Option<Edit>);

/// An item of `join_members`, with the context that is needed to report and edit it.
struct JoinEntry<'a, 'b> {
    config: &'b RuleContext<'a>,
    index: usize,
    is_only: bool,
    member: MemberAddress<'b>,
}

impl<'a, 'b> JoinEntry<'a, 'b> {
    fn new(config: &'b RuleContext<'a>, members: &'b [String], index: usize) -> Self {
        Self { config, index, is_only: members.len() < 2, member: MemberAddress::parse(&members[index]) }
    }

    fn list_node(&self) -> Option<&'a Node> {
        let file = self.config.file;
        Some(file.tree.node(file.explicit_entry(JOIN_MEMBERS_KEY)?.value.node))
    }

    fn item_node(&self) -> Option<&'a Node> {
        Some(self.config.file.tree.node(self.list_node()?.items().get(self.index)?.node))
    }

    fn replace_edit(&self, text: &str) -> Option<Edit> {
        self.config.editor().replace(self.item_node()?, &yaml_scalar(text))
    }

    fn remove_edit(&self) -> Option<Edit> {
        self.config.editor().remove_item(self.list_node()?, self.index)
    }

    /// Builds a rule's finding for this item, which fills the placeholder `{member}`.
    fn finding_for(&self, rule: &str, args: &TemplateArgs<'_>) -> ConfigFinding {
        let member = display_value(self.member.raw);
        let args = [args, &[("member", &member)]].concat();
        let finding = self.config.finding_for(rule, JOIN_MEMBERS_KEY, &args);
        ConfigFinding { line: self.item_node().map(|item| item.line).or(finding.line), ..finding }
    }
}

fn no_members(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let members = config.list(JOIN_MEMBERS_KEY)?;
    if config.is_helm() || !members.is_empty() || !config.uses_memberlist() {
        return None;
    }
    // A single process with its own ring is fine.
    let factor = config.replication_factor().filter(|factor| *factor > 1)?;
    // If the key is absent, a flag may set it. An explicitly empty list, as in the output of /config, rules
    // that out.
    let severity = if config.is_explicit(JOIN_MEMBERS_KEY) { Act } else { Look };
    let key = config.key_with_line(JOIN_MEMBERS_KEY, "ingester.lifecycler.ring.kvstore.store");
    Some(ConfigFinding { severity, ..config.finding_for("JOIN-NONE", key, &[("factor", &factor)]) })
}

fn malformed_member(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    let member = &entry.member;
    let text = member.raw;
    if let Some((_, rest)) = text.split_once("://") {
        let host = rest.split(['/', '?']).next().unwrap_or(rest);
        let lookup = member.lookup.map_or_else(String::new, |lookup| format!("{lookup}+"));
        let edit = entry.replace_edit(&format!("{lookup}{}", with_gossip_port(host)));
        return Some((entry.finding_for("JOIN-FORM", &[]), edit));
    }
    if text.contains(',') || text.trim() != text || text.split_whitespace().count() > 1 {
        let parts: Vec<_> = text.split([',', ' ']).filter(|part| !part.is_empty()).collect();
        let list = parts.iter().map(|part| yaml_scalar(part)).collect::<Vec<_>>().join(", ");
        let item = entry.item_node().filter(|_| entry.is_only && !parts.is_empty());
        let edit = item.and_then(|_| entry.config.set(JOIN_MEMBERS_KEY, &format!("[{list}]")));
        return Some((entry.finding_for("JOIN-FORM/several", &[]), edit));
    }
    let lookup = member.lookup?;
    if matches!(lookup, "dns" | "dnssrv" | "dnssrvnoa") {
        return None;
    }
    let suggested = match lookup {
        "srv" | "dnssrv+" | "dns+srv" => "dnssrv",
        _ => "dns",
    };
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

fn placeholder_member(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    let member = &entry.member;
    let lower = member.host.to_ascii_lowercase();
    let is_wildcard = member.address().is_some_and(|address| address.is_unspecified());
    let is_placeholder = is_wildcard
        || member.host.is_empty()
        || PLACEHOLDER_MARKERS.iter().any(|part| lower.contains(part))
        || lower.ends_with(".svc") && lower.matches('.').count() < 2
        || lower.contains(".svc.cluster.local") && lower.split('.').nth(1) == Some("svc");
    let rule = match (is_wildcard, lower.contains(".svc")) {
        (true, _) => "JOIN-NOWHERE/any",
        (_, true) => "JOIN-NOWHERE/service",
        _ => "JOIN-NOWHERE",
    };
    is_placeholder.then(|| (entry.finding_for(rule, &[]), entry.remove_edit()))
}

fn missing_port(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    let member = &entry.member;
    let edit = || entry.replace_edit(&format!("{}:7946", member.raw.trim_end_matches(':')));
    (member.lookup == Some("dns") && member.port.is_none_or(str::is_empty))
        .then(|| (entry.finding_for("JOIN-PORT-MISSING", &[]), edit()))
}

fn unlikely_port(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    let member = &entry.member;
    let port = member.port?;
    let gossip_ports =
        [entry.config.int("memberlist.bind_port")?, entry.config.int("memberlist.advertise_port")?];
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

/// Members without a port use 7946, even if this node uses another port.
fn custom_port_not_listed(config: &RuleContext<'_>, members: &[String]) -> Option<ConfigFinding> {
    let port = config.int("memberlist.bind_port")?;
    if !config.is_explicit("memberlist.bind_port") || port == 7946 {
        return None;
    }
    let entries = (0..members.len()).map(|index| JoinEntry::new(config, members, index));
    let entries: Vec<_> = entries.filter(|entry| entry.member.port.is_none()).collect();
    let uses_default_port =
        |entry: &&JoinEntry<'_, '_>| entry.member.lookup.is_none() && !entry.member.raw.contains("://");
    let first = entries.iter().find(uses_default_port)?;
    let edits = entries.iter().map(|entry| entry.replace_edit(&format!("{}:{port}", entry.member.raw)));
    Some(first.finding_for("JOIN-PORT-MOVED", &[("port", &port)]).with_fix(config.fix(edits)))
}

fn loopback_member(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    let bound = entry.config.list("memberlist.bind_addr")?;
    let advertised = entry.config.text("memberlist.advertise_addr")?;
    // Several processes on one machine do find each other over loopback.
    let is_local = MemberAddress::parse(advertised).is_loopback()
        || bound.iter().any(|bound| MemberAddress::parse(bound).is_loopback());
    if !entry.member.is_loopback() || is_local {
        return None;
    }
    let severity = match entry.config.ingesters() {
        Some(1) => return None,
        _ if entry.is_only && entry.config.replication_factor().is_some_and(|factor| factor > 1) => Act,
        _ => Look,
    };
    Some((ConfigFinding { severity, ..entry.finding_for("JOIN-LOOPBACK", &[]) }, entry.remove_edit()))
}

fn foreign_member(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    if let ConfigFlavour::Sibling(_) = entry.config.file.flavour {
        return None;
    }
    let lower = entry.member.host.to_ascii_lowercase();
    let product = OTHER_PRODUCTS.iter().find(|product| lower.contains(*product))?;
    (!lower.contains("loki"))
        .then(|| (entry.finding_for("JOIN-OTHER", &[("product", &capitalize(product))]), entry.remove_edit()))
}

fn name_without_lookup(entry: &JoinEntry<'_, '_>) -> Option<FindingWithEdit> {
    let member = &entry.member;
    if member.lookup.is_some() || member.address().is_some() || !member.host.contains('.') {
        return None;
    }
    let (host, port) = (member.host, member.port.unwrap_or("7946"));
    let edit = entry.replace_edit(&format!("dns+{host}:{port}"));
    Some((entry.finding_for("JOIN-PLAIN", &[("host", &host), ("port", &port)]), edit))
}
