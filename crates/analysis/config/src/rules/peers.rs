//! Limits the rules for clusters to setups that have more than one process.

use ringside_engine::dskit::ring::push_quorum;
use ringside_engine::dskit::settings::RINGS;

use super::{JOIN_MEMBERS_KEY, MemberAddress, RULES, RuleContext};
use crate::{ConfigFinding, Severity};

const ABORT_KEYS: [&str; 2] =
    ["memberlist.abort_if_cluster_join_fails", "memberlist.abort_if_cluster_fast_join_fails"];

/// Whether a process shares its rings with others.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Peers {
    None,
    Possible,
    Certain,
}

/// Drops what can't affect a single process, and makes it conditional if the files don't show a second one.
pub(crate) fn qualify(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    // Even a single process exits if it must join, and can't.
    let must_join = context.uses_memberlist() && ABORT_KEYS.iter().any(|key| context.is_true(key));
    let needs_peers = |finding: &ConfigFinding| {
        RULES.iter().any(|rule| rule.needs_peers && rule.name == finding.rule)
            && !(must_join && finding.rule.starts_with("JOIN"))
    };
    match find_peers(context) {
        Peers::None => findings.retain(|finding| !needs_peers(finding)),
        Peers::Possible => {
            for finding in findings.iter_mut().filter(|it| it.severity == Severity::Act && needs_peers(it)) {
                finding.make_conditional("That only matters if you run more than one Loki process.");
            }
        }
        Peers::Certain => {}
    }
}

/// Reports a setup that starts fewer ingesters than a push needs.
pub(super) fn check_process_count(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let count = context.file.startup.ingester_count.filter(|count| *count > 0)?;
    let is_too_few = count < push_quorum(context.replication_factor()?);
    (is_too_few && joins_only_own_setup(context))
        .then(|| context.finding_for("RF-REPLICAS/processes", super::FACTOR_KEY, &[("found", &count)]))
}

fn find_peers(context: &RuleContext<'_>) -> Peers {
    let startup = &context.file.startup;
    if let Some(topology) = context.topology() {
        let is_alone = topology.pods.len() == 1 && topology.ingesters == Some(1);
        return if is_alone { Peers::None } else { Peers::Certain };
    }
    if context.enabled_rings().iter().all(|ring| context.kv_store(ring) == Some("inmemory")) {
        return Peers::None;
    }
    let is_component = context.text("target").is_some_and(|target| !target.contains("all"));
    let needs_others = is_component || context.replication_factor() > Some(1);
    let joins_several = context.list(JOIN_MEMBERS_KEY).is_some_and(|members| members.len() > 1);
    if needs_others || joins_several || startup.is_one_cluster || startup.process_count > Some(1) {
        Peers::Certain
    } else if context.kv_store(&RINGS[0]) == Some("inmemory")
        || startup.process_count == Some(1) && joins_only_own_setup(context)
    {
        Peers::None
    } else {
        Peers::Possible
    }
}

/// Otherwise, the same files may run on further hosts.
fn joins_only_own_setup(context: &RuleContext<'_>) -> bool {
    let is_own = |member: &String| {
        let address = MemberAddress::parse(member);
        address.is_loopback() || context.file.startup.hosts.contains(address.host)
    };
    context.uses_memberlist()
        && context.list(JOIN_MEMBERS_KEY).is_some_and(|members| members.iter().all(is_own))
}
