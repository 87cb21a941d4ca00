//! Checks the number of ingesters against the replication factor.

use ringside_engine::base::text::is_or_are;
use ringside_engine::dskit::ring::{push_quorum, query_quorum};

use super::{RuleContext, TemplateArgs};
use crate::helm::versions;
use crate::{ConfigFinding, DeploymentMode, helm};

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(check_no_ingesters(context));
    findings.extend(check_missing_component(context));
    findings.extend(check_ingester_count(context).or_else(|| check_ignored_component(context)));
    findings.extend(super::peers::check_process_count(context));
    findings.extend(check_even_factor(context));
}

/// The key to attach a finding to: the one that sets the replication factor, or else the one that sets the
/// number of ingesters.
fn key_to_report<'a>(context: &RuleContext<'a>) -> &'a str {
    let replicas_key = context.topology().map_or(super::FACTOR_KEY, |topology| topology.ingesters_key);
    context.key_with_line("common.replication_factor", context.key_with_line(super::FACTOR_KEY, replicas_key))
}

fn deployed_mode(context: &RuleContext<'_>) -> Option<&'static versions::ModeSpec> {
    let chart_version = context.file.chart_version;
    versions::find_mode(chart_version, context.file.mode_name(chart_version)?)
}

fn check_no_ingesters(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let (topology, values) = (context.topology()?, context.file.values());
    // With an unknown mode, or without an object store, the chart deploys nothing at all, which another rule
    // reports.
    let has_no_ingesters = topology.ingesters == Some(0)
        && deployed_mode(context).is_some()
        && helm::has_object_store(values) != Some(false);
    let is_default = topology.mode == DeploymentMode::Distributed;
    let rule = if is_default { "INGESTERS-NONE" } else { "INGESTERS-NONE/shared" };
    let pods = topology.ingesters_key.trim_end_matches(".replicas");
    let wanted = context.replication_factor().unwrap_or(3).max(1);
    has_no_ingesters
        .then(|| context.finding_for(rule, "deploymentMode", &[("pods", &pods), ("wanted", &wanted)]))
}

/// Reports a component other than the ingester that Loki needs but that has no pods.
fn check_missing_component(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let topology = context.topology().filter(|topology| topology.ingesters != Some(0))?;
    let mode = deployed_mode(context)?;
    let is_missing = |component: &&versions::ComponentSpec| {
        // `without` describes what breaks without the component; it is empty for optional components.
        !component.without.is_empty() && topology.pods.iter().all(|pods| pods.name != component.name)
    };
    let component = mode.pods.iter().filter_map(|name| versions::find_component(name)).find(is_missing)?;
    let replicas_key = format!("{}.replicas", component.name);
    let args: &TemplateArgs<'_> =
        &[("without", &component.without), ("replicas", &replicas_key), ("pods", &component.name)];
    (topology.mode != DeploymentMode::Between)
        .then(|| context.finding_for("PODS-NONE", "deploymentMode", args))
}

/// Finds a component that has replicas in the values but isn't part of the deployment mode. Returns its name
/// and the mode that would run it.
fn find_ignored_component(context: &RuleContext<'_>) -> Option<(&'static str, &'static str)> {
    /// Each component, with the index in `versions::mode_names` of the mode that deploys it.
    const COMPONENT_MODES: [(&str, usize); 4] =
        [("write", 1), ("read", 1), ("ingester", 2), ("distributor", 2)];
    let (values, topology) = (context.file.values(), context.topology()?);
    let has_replicas = |component: &str| {
        context.file.entry_at(&format!("{component}.replicas")).is_some()
            && helm::configured_replicas(values, component).is_some_and(|count| count > 0)
    };
    let is_empty_single_binary = topology.mode == DeploymentMode::SingleBinary
        && helm::configured_replicas(values, "singleBinary") == Some(0);
    let (component, mode_index) = COMPONENT_MODES
        .into_iter()
        .find(|(component, _)| is_empty_single_binary && has_replicas(component))?;
    Some((component, versions::mode_names(context.file.chart_version).get(mode_index).copied()?))
}

fn check_ignored_component(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let (component, mode) = find_ignored_component(context)?;
    Some(context.finding_for(
        "PODS-IGNORED",
        &format!("{component}.replicas"),
        &[("kind", &component), ("mode", &mode)],
    ))
}

fn check_ingester_count(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let (ingester_count, replication_factor) = (context.ingester_count()?, context.replication_factor()?);
    if ingester_count == 0 || ingester_count >= replication_factor {
        return None;
    }
    let (push_required, query_required) =
        (push_quorum(replication_factor), query_quorum(ingester_count, replication_factor));
    let key = key_to_report(context);
    if ingester_count >= push_required {
        // With an even replication factor, a query needs one ingester fewer than a push.
        let affected_requests = if query_required == push_required { "Pushes and queries" } else { "Pushes" };
        let (tolerance_text, failure_time_text) = match ingester_count - push_required {
            0 => {
                let loss_subject = if ingester_count == 2 { "either one" } else { "any of them" };
                (
                    format!("losing {loss_subject} breaks {}", affected_requests.to_lowercase()),
                    "during every restart".to_owned(),
                )
            }
            spare => (format!("only {spare} can be lost"), format!("once {} are down", spare + 1)),
        };
        // Only offer a lower replication factor if there are at least 3 ingesters. With fewer replicas, the
        // first loss breaks requests or loses logs.
        let rule =
            if ingester_count >= 3 && replication_factor > 3 { "RF-SLACK/or-fewer" } else { "RF-SLACK" };
        let args: &TemplateArgs<'_> = &[
            ("spare", &tolerance_text),
            ("found", &ingester_count),
            ("who", &affected_requests),
            ("when", &failure_time_text),
        ];
        return Some(context.finding_for(rule, key, args));
    }
    let suggested_factor = ingester_count - usize::from(ingester_count % 2 == 0);
    // If the values set replicas for other components but no deployment mode, the mode is the real mistake:
    // they weren't written for a single binary.
    let ignored_component = find_ignored_component(context)
        .filter(|_| context.topology().is_some_and(|topology| topology.mode_line.is_none()));
    let rule = match ignored_component {
        Some(_) => "RF-REPLICAS/mode",
        None if helm::has_object_store(context.file.values()) == Some(false) => "RF-REPLICAS/disk",
        // With a factor of 1, every lost ingester would lose logs, so the fix adds pods instead.
        None if suggested_factor == 1 && ingester_count > 1 => "RF-REPLICAS/pods",
        None => "RF-REPLICAS",
    };
    let (component, mode) = ignored_component.unwrap_or_default();
    let query_note = if ingester_count < query_required { " Every query fails as well." } else { "" };
    let subject_phrase = match ingester_count {
        1 => "the ingester reports that it’s",
        _ => "the ingesters report that they’re",
    };
    let args: &TemplateArgs<'_> = &[
        ("are", &is_or_are(ingester_count)),
        ("found", &ingester_count),
        ("also", &query_note),
        ("they_are", &subject_phrase),
        ("fitting", &suggested_factor),
        ("kind", &component),
        ("mode", &mode),
    ];
    Some(context.finding_for(rule, key, args))
}

fn check_even_factor(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let replication_factor = context.replication_factor()?;
    if replication_factor == 0 || replication_factor % 2 == 1 {
        return None;
    }
    let can_increase = context.ingester_count().is_none_or(|ingesters| ingesters > replication_factor);
    // More than 3 copies cost memory and traffic, and are rarely what was meant.
    let suggested_factor = if replication_factor > 2 || can_increase { 3 } else { 1 };
    let has_local_storage = context.file.explicit_entry("common.storage.filesystem").is_some();
    let storage_note = if has_local_storage {
        " Several pods also need shared storage: with filesystem, each one only reads the chunks that it wrote."
    } else {
        ""
    };
    let args: &TemplateArgs<'_> =
        &[("fewer", &(replication_factor - 1)), ("better", &suggested_factor), ("storage", &storage_note)];
    Some(context.finding_for("RF-EVEN", key_to_report(context), args))
}
