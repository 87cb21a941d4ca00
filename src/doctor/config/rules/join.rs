//! Checks `memberlist.join_members`, where a starting node looks for the cluster.

use super::{Config, Member, quoted};
use crate::base::text::capital;
use crate::doctor::config::Severity::{Act, Look};
use crate::doctor::config::edit::Edit;
use crate::doctor::config::syntax::yaml::Node;
use crate::doctor::config::value::shown;
use crate::doctor::config::{Finding, Flavour};
use crate::doctor::finding::templates::Words;

const KEY: &str = "memberlist.join_members";
const NOWHERE: [&str; 8] =
    ["example.com", "example.org", "changeme", "change-me", "todo", "<", "your-", "xxx"];
const OTHER_PRODUCTS: [&str; 5] = ["mimir", "tempo", "cortex", "pyroscope", "thanos"];
/// Ports used by other parts of Loki.
const OTHER_PORTS: [&str; 6] = ["80", "443", "3100", "9095", "9096", "8500"];

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    findings.extend(no_members(config));
    listed(config, findings);
}

/// Checks the names in the list.
pub(super) fn listed(config: &Config<'_>, findings: &mut Vec<Finding>) {
    /// What can be wrong with a name. Only the first is said.
    const FAULTS: [fn(&Place<'_, '_>) -> Option<Found>; 7] =
        [form, nowhere, without_port, unlikely_port, loopback, other_product, plain_name];

    let Some(members) = config.list(KEY).filter(|_| config.is_given(KEY)) else { return };
    let mut found: Vec<(Finding, Vec<Option<Edit>>)> = Vec::new();
    for index in 0..members.len().min(MOST) {
        let place = Place::new(config, members, index);
        let Some((finding, edit)) = FAULTS.iter().find_map(|fault| fault(&place)) else { continue };
        match found.iter_mut().find(|(known, _)| known.rule == finding.rule) {
            Some((_, edits)) => edits.push(edit),
            None => found.push((finding, vec![edit])),
        }
    }
    findings.extend(found.into_iter().map(|(mut finding, edits)| {
        let (more, takes_out) = (edits.len() - 1, edits.iter().flatten().any(|edit| edit.with.is_empty()));
        if more > 0 {
            let entries = if more == 1 { "entry" } else { "entries" };
            finding.what.push_str(&format!(" The same applies to {more} more {entries}."));
        }
        // Removing every item would be another mistake.
        let fix = config.fix(edits).filter(|_| !takes_out || more + 1 < members.len());
        finding.fixed_by(fix)
    }));
    findings.extend(moved_port(config, members));
}

/// Maximum number of members checked. Real clusters have a handful.
const MOST: usize = 100;

type Found = (Finding, Option<Edit>);

/// An item of the list in the text.
struct Place<'a, 'b> {
    config: &'b Config<'a>,
    index: usize,
    is_only: bool,
    member: Member<'b>,
}

impl<'a, 'b> Place<'a, 'b> {
    fn new(config: &'b Config<'a>, members: &'b [String], index: usize) -> Self {
        Self { config, index, is_only: members.len() < 2, member: Member::of(&members[index]) }
    }

    fn list(&self) -> Option<&'a Node> {
        let file = self.config.file;
        Some(file.tree.node(file.given(KEY)?.value.node))
    }

    fn item(&self) -> Option<&'a Node> {
        Some(self.config.file.tree.node(self.list()?.items().get(self.index)?.node))
    }

    fn edit(&self, text: &str) -> Option<Edit> {
        self.config.editor().replace(self.item()?, &quoted(text))
    }

    fn removed(&self) -> Option<Edit> {
        self.config.editor().remove(self.list()?, self.index)
    }

    /// What a rule says of this item, which is `{member}` in its sentences.
    fn found(&self, rule: &str, words: &Words<'_>) -> Finding {
        let member = shown(self.member.whole);
        let words = [words, &[("member", &member)]].concat();
        let found = self.config.found(rule, KEY, &words);
        Finding { line: self.item().map(|item| item.line).or(found.line), ..found }
    }
}

fn no_members(config: &Config<'_>) -> Option<Finding> {
    let members = config.list(KEY)?;
    if config.is_helm() || !members.is_empty() || !config.uses_memberlist() {
        return None;
    }
    // A single process with its own ring is fine.
    let factor = config.replication_factor().filter(|factor| *factor > 1)?;
    // A flag may set it, which the output of /config or an empty list would show.
    let severity = if config.is_given(KEY) { Act } else { Look };
    let key = config.with_line(KEY, "ingester.lifecycler.ring.kvstore.store");
    Some(Finding { severity, ..config.found("JOIN-NONE", key, &[("factor", &factor)]) })
}

fn form(place: &Place<'_, '_>) -> Option<Found> {
    let member = &place.member;
    let text = member.whole;
    if let Some((_, rest)) = text.split_once("://") {
        let host = rest.split(['/', '?']).next().unwrap_or(rest);
        let lookup = member.lookup.map_or_else(String::new, |lookup| format!("{lookup}+"));
        let edit = place.edit(&format!("{lookup}{}", memberlist_port(host)));
        return Some((place.found("JOIN-FORM", &[]), edit));
    }
    if text.contains(',') || text.trim() != text || text.split_whitespace().count() > 1 {
        let parts = Vec::from_iter(text.split([',', ' ']).filter(|part| !part.is_empty()));
        let list = parts.iter().map(|part| quoted(part)).collect::<Vec<_>>().join(", ");
        let item = place.item().filter(|_| place.is_only && !parts.is_empty());
        let edit = item.and_then(|_| place.config.set(KEY, &format!("[{list}]")));
        return Some((place.found("JOIN-FORM/several", &[]), edit));
    }
    let lookup = member.lookup?;
    if matches!(lookup, "dns" | "dnssrv" | "dnssrvnoa") {
        return None;
    }
    let meant = match lookup {
        "srv" | "dnssrv+" | "dns+srv" => "dnssrv",
        _ => "dns",
    };
    let edit = place.edit(&format!("{meant}{}", &text[lookup.len()..]));
    Some((place.found("JOIN-FORM/lookup", &[("lookup", &shown(lookup)), ("meant", &meant)]), edit))
}

fn memberlist_port(host: &str) -> String {
    match host.rsplit_once(':') {
        Some((host, port)) if OTHER_PORTS.contains(&port) => format!("{host}:7946"),
        Some(_) => host.to_owned(),
        None => format!("{host}:7946"),
    }
}

fn nowhere(place: &Place<'_, '_>) -> Option<Found> {
    let member = &place.member;
    let lower = member.host.to_ascii_lowercase();
    let is_any = member.address().is_some_and(|address| address.is_unspecified());
    let is_nowhere = is_any
        || member.host.is_empty()
        || NOWHERE.iter().any(|part| lower.contains(part))
        || lower.ends_with(".svc") && lower.matches('.').count() < 2
        || lower.contains(".svc.cluster.local") && lower.split('.').nth(1) == Some("svc");
    let rule = match (is_any, lower.contains(".svc")) {
        (true, _) => "JOIN-NOWHERE/any",
        (_, true) => "JOIN-NOWHERE/service",
        _ => "JOIN-NOWHERE",
    };
    is_nowhere.then(|| (place.found(rule, &[]), place.removed()))
}

fn without_port(place: &Place<'_, '_>) -> Option<Found> {
    let member = &place.member;
    let edit = || place.edit(&format!("{}:7946", member.whole.trim_end_matches(':')));
    (member.lookup == Some("dns") && member.port.is_none_or(str::is_empty))
        .then(|| (place.found("JOIN-PORT-MISSING", &[]), edit()))
}

fn unlikely_port(place: &Place<'_, '_>) -> Option<Found> {
    let member = &place.member;
    let port = member.port?;
    let own = [place.config.int("memberlist.bind_port")?, place.config.int("memberlist.advertise_port")?];
    let is_own = port.parse().is_ok_and(|port| own.contains(&port));
    if !OTHER_PORTS.contains(&port) || is_own || member.lookup.is_some_and(|lookup| lookup != "dns") {
        return None;
    }
    let edit = place.edit(&format!("{}{}", member.whole.strip_suffix(port)?, own[0]));
    Some((place.found("JOIN-PORT", &[("usual", &own[0]), ("port", &port)]), edit))
}

/// Members without a port use 7946, even if this node uses another port.
fn moved_port(config: &Config<'_>, members: &[String]) -> Option<Finding> {
    let port = config.int("memberlist.bind_port")?;
    if !config.is_given("memberlist.bind_port") || port == 7946 {
        return None;
    }
    let places = (0..members.len()).map(|index| Place::new(config, members, index));
    let places = Vec::from_iter(places.filter(|place| place.member.port.is_none()));
    let is_moved =
        |place: &&Place<'_, '_>| place.member.lookup.is_none() && !place.member.whole.contains("://");
    let first = places.iter().find(is_moved)?;
    let edits = places.iter().map(|place| place.edit(&format!("{}:{port}", place.member.whole)));
    Some(first.found("JOIN-PORT-MOVED", &[("port", &port)]).fixed_by(config.fix(edits)))
}

fn loopback(place: &Place<'_, '_>) -> Option<Found> {
    let bound = place.config.list("memberlist.bind_addr")?;
    let told = place.config.text("memberlist.advertise_addr")?;
    // That is how several processes on one machine find each other.
    let is_local =
        Member::of(told).is_loopback() || bound.iter().any(|bound| Member::of(bound).is_loopback());
    if !place.member.is_loopback() || is_local {
        return None;
    }
    let severity = match place.config.ingesters() {
        Some(1) => return None,
        _ if place.is_only && place.config.replication_factor().is_some_and(|factor| factor > 1) => Act,
        _ => Look,
    };
    Some((Finding { severity, ..place.found("JOIN-LOOPBACK", &[]) }, place.removed()))
}

fn other_product(place: &Place<'_, '_>) -> Option<Found> {
    if let Flavour::Sibling(_) = place.config.file.flavour {
        return None;
    }
    let lower = place.member.host.to_ascii_lowercase();
    let product = OTHER_PRODUCTS.iter().find(|product| lower.contains(*product))?;
    (!lower.contains("loki"))
        .then(|| (place.found("JOIN-OTHER", &[("product", &capital(product))]), place.removed()))
}

fn plain_name(place: &Place<'_, '_>) -> Option<Found> {
    let member = &place.member;
    if member.lookup.is_some() || member.address().is_some() || !member.host.contains('.') {
        return None;
    }
    let (host, port) = (member.host, member.port.unwrap_or("7946"));
    let edit = place.edit(&format!("dns+{host}:{port}"));
    Some((place.found("JOIN-PLAIN", &[("host", &host), ("port", &port)]), edit))
}
