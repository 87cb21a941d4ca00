//! Checks the number of ingesters against the replication factor.

use super::{RuleContext, TemplateArgs};
use crate::base::text::{is_or_are, plain_plural};
use crate::doctor::config::helm::versions;
use crate::doctor::config::{ConfigFinding, Mode, helm};
use crate::dskit::ring::{push_quorum, query_quorum};

const RING_FACTOR_KEY: &str = "ingester.lifecycler.ring.replication_factor";

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(check_no_ingesters(context));
    findings.extend(check_missing_component(context));
    findings.extend(check_ingester_count(context).or_else(|| check_ignored_component(context)));
    findings.extend(check_even_factor(context));
    findings.extend(check_common_ring_factor(context));
}

/// Returns the key to report: the one that sets the replication factor, or else the one for the number of
/// ingesters.
fn factor_key<'a>(context: &RuleContext<'a>) -> &'a str {
    let replicas_key = context.topology().map_or(RING_FACTOR_KEY, |topology| topology.ingesters_key);
    context.key_with_line("common.replication_factor", context.key_with_line(RING_FACTOR_KEY, replicas_key))
}

fn check_no_ingesters(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let (topology, values) = (context.topology()?, context.file.values());
    // With an unknown mode, or without an object store, the chart deploys nothing at all, which another rule
    // reports.
    let has_no_ingesters = topology.ingesters == Some(0)
        && versions::find_mode(
            context.file.chart_version,
            helm::mode_name(values, context.file.chart_version)?,
        )
        .is_some()
        && helm::has_object_store(values) != Some(false);
    has_no_ingesters.then(|| {
        let replicas_key = topology.ingesters_key;
        let suggested = context.replication_factor().unwrap_or(3).max(1);
        let (default_note, location_note) = match topology.mode {
            Mode::Distributed => ("0 is the chart’s default for this key. ", String::new()),
            _ => {
                let component = replicas_key.trim_end_matches(".replicas");
                ("", format!("in this deploymentMode they run in the {component} pods, and "))
            }
        };
        let args: &TemplateArgs<'_> = &[
            ("place", &location_note),
            ("replicas", &replicas_key),
            ("default", &default_note),
            ("wanted", &suggested),
        ];
        context.finding_for("INGESTERS-NONE", "deploymentMode", args)
    })
}

/// Reports a component other than the ingester that Loki needs but that has no pods.
fn check_missing_component(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let topology = context.topology().filter(|topology| topology.ingesters != Some(0))?;
    let mode = versions::find_mode(
        context.file.chart_version,
        helm::mode_name(context.file.values(), context.file.chart_version)?,
    )?;
    let is_missing = |component: &&versions::ComponentSpec| {
        !component.without.is_empty() && topology.pods.iter().all(|pods| pods.name != component.name)
    };
    let component = mode.pods.iter().filter_map(|name| versions::find_component(name)).find(is_missing)?;
    let replicas_key = format!("{}.replicas", component.name);
    let args: &TemplateArgs<'_> =
        &[("without", &component.without), ("replicas", &replicas_key), ("pods", &component.name)];
    (topology.mode != Mode::Between).then(|| context.finding_for("PODS-NONE", "deploymentMode", args))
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
    let is_empty_single_binary =
        topology.mode == Mode::SingleBinary && helm::configured_replicas(values, "singleBinary") == Some(0);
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
    let (ingesters, factor) = (context.ingester_count()?, context.replication_factor()?);
    if ingesters == 0 || ingesters >= factor {
        return None;
    }
    let (required, query_required) = (push_quorum(factor), query_quorum(ingesters, factor));
    let (key, replicas_key) = (factor_key(context), context.topology()?.ingesters_key);
    let count_text = plain_plural(ingesters, "ingester");
    let add_replicas = || context.fix_value(replicas_key, &factor.to_string());
    if ingesters >= required {
        // With an even replication factor, a query needs one ingester fewer than a push.
        let affected = if query_required == required { "Pushes and queries" } else { "Pushes" };
        let (tolerance_text, failure_time_text) = match ingesters - required {
            0 => {
                let any = if ingesters == 2 { "either one" } else { "any of them" };
                (
                    format!("losing {any} breaks {}", affected.to_lowercase()),
                    "during every restart".to_owned(),
                )
            }
            spare => (format!("only {spare} can be lost"), format!("once {} are down", spare + 1)),
        };
        // With fewer than 3 replicas, the first loss breaks requests or loses logs.
        let rule = if ingesters >= 3 && factor > 3 { "RF-SLACK/or-fewer" } else { "RF-SLACK" };
        let args: &TemplateArgs<'_> = &[
            ("count", &count_text),
            ("factor", &factor),
            ("spare", &tolerance_text),
            ("required", &required),
            ("found", &ingesters),
            ("who", &affected),
            ("when", &failure_time_text),
            ("replicas", &replicas_key),
        ];
        return Some(context.finding_for(rule, key, args));
    }
    let suggested_factor = ingesters - usize::from(ingesters % 2 == 0);
    // Values that set replicas for other components were not written for a single binary.
    let ignored = find_ignored_component(context)
        .filter(|_| context.topology().is_some_and(|topology| topology.mode_line.is_none()));
    let (rule, fix) = match ignored {
        Some((_, mode)) => ("RF-REPLICAS/mode", context.fix_value("deploymentMode", mode)),
        None if helm::has_object_store(context.file.values()) == Some(false) => {
            ("RF-REPLICAS/disk", context.fix_replication_factor(suggested_factor))
        }
        // With a factor of 1, every lost ingester would lose logs, so the fix adds pods instead.
        None if suggested_factor == 1 && ingesters > 1 => ("RF-REPLICAS/pods", add_replicas()),
        None => ("RF-REPLICAS", context.fix_replication_factor(suggested_factor)),
    };
    let (component, mode) = ignored.unwrap_or_default();
    let query_note = if ingesters < query_required { " Every query fails as well." } else { "" };
    let subject_phrase = match ingesters {
        1 => "the ingester reports that it’s",
        _ => "the ingesters report that they’re",
    };
    let args: &TemplateArgs<'_> = &[
        ("count", &count_text),
        ("are", &is_or_are(ingesters)),
        ("factor", &factor),
        ("required", &required),
        ("found", &ingesters),
        ("also", &query_note),
        ("they_are", &subject_phrase),
        ("fitting", &suggested_factor),
        ("replicas", &replicas_key),
        ("kind", &component),
        ("mode", &mode),
    ];
    Some(context.finding_for(rule, key, args).with_fix(fix))
}

fn check_even_factor(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let factor = context.replication_factor()?;
    if factor == 0 || factor % 2 == 1 {
        return None;
    }
    let can_increase = context.ingester_count().is_none_or(|ingesters| ingesters > factor);
    let suggested = if can_increase { factor + 1 } else { factor - 1 };
    let args: &TemplateArgs<'_> = &[
        ("factor", &factor),
        ("required", &push_quorum(factor)),
        ("fewer", &(factor - 1)),
        ("better", &suggested),
    ];
    Some(
        context
            .finding_for("RF-EVEN", factor_key(context), args)
            .with_fix(context.fix_replication_factor(suggested)),
    )
}

/// Reports `common.ring.replication_factor`, which looks like the right key but is ignored by the ingesters.
fn check_common_ring_factor(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let key = "common.ring.replication_factor";
    let (configured, factor) = (context.int(key)?, context.replication_factor()?);
    let intended =
        usize::try_from(configured).ok().filter(|intended| *intended > 0 && *intended != factor)?;
    (context.is_explicit(key) && configured != 3).then(|| {
        context
            .finding_for("RF-PLACE", key, &[("factor", &factor)])
            .with_fix(context.fix_replication_factor(intended))
    })
}
