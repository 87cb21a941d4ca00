//! Checks the number of ingesters against the replication factor.

use super::{RuleContext, TemplateArgs};
use crate::base::text::{is_or_are, plain_plural};
use crate::doctor::config::helm::versions;
use crate::doctor::config::{ConfigFinding, Mode, helm};
use crate::dskit::ring::{push_quorum, query_quorum};

const RING_FACTOR_KEY: &str = "ingester.lifecycler.ring.replication_factor";

pub(super) fn check(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(no_ingesters(config));
    findings.extend(missing_component(config));
    findings.extend(too_few_ingesters(config).or_else(|| component_not_deployed(config)));
    findings.extend(even_factor(config));
    findings.extend(factor_under_common_ring(config));
}

/// Returns the key to report: the one that sets the replication factor, or else the one for the number of
/// ingesters.
fn factor_key<'a>(config: &RuleContext<'a>) -> &'a str {
    let replicas_key = config.topology().map_or(RING_FACTOR_KEY, |topology| topology.ingesters_key);
    config.key_with_line("common.replication_factor", config.key_with_line(RING_FACTOR_KEY, replicas_key))
}

fn no_ingesters(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let (topology, values) = (config.topology()?, config.file.values());
    // With an unknown mode, or without an object store, the chart deploys nothing at all, which another rule
    // reports.
    let has_no_ingesters = topology.ingesters == Some(0)
        && versions::find_mode(config.file.release, helm::mode_name(values, config.file.release)?).is_some()
        && helm::has_object_store(values) != Some(false);
    has_no_ingesters.then(|| {
        let replicas_key = topology.ingesters_key;
        let suggested = config.replication_factor().unwrap_or(3).max(1);
        let (default_note, location_note) = match topology.mode {
            Mode::Distributed => ("0 is the chart’s default for this key. ", String::new()),
            _ => {
                let pods = replicas_key.trim_end_matches(".replicas");
                ("", format!("in this deploymentMode they run in the {pods} pods, and "))
            }
        };
        let args: &TemplateArgs<'_> = &[
            ("place", &location_note),
            ("replicas", &replicas_key),
            ("default", &default_note),
            ("wanted", &suggested),
        ];
        config.finding_for("INGESTERS-NONE", "deploymentMode", args)
    })
}

/// Reports another component that Loki needs but that has no pods.
fn missing_component(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let topology = config.topology().filter(|topology| topology.ingesters != Some(0))?;
    let mode = versions::find_mode(
        config.file.release,
        helm::mode_name(config.file.values(), config.file.release)?,
    )?;
    let is_missing = |kind: &&versions::ComponentSpec| {
        !kind.without.is_empty() && topology.pods.iter().all(|pods| pods.name != kind.name)
    };
    let kind = mode.pods.iter().filter_map(|name| versions::find_component(name)).find(is_missing)?;
    let replicas_key = format!("{}.replicas", kind.name);
    let args: &TemplateArgs<'_> =
        &[("without", &kind.without), ("replicas", &replicas_key), ("pods", &kind.name)];
    (topology.mode != Mode::Between).then(|| config.finding_for("PODS-NONE", "deploymentMode", args))
}

/// Finds a component that has replicas in the values but isn't part of the deployment mode. Returns its name
/// and the mode that would run it.
fn ignored_component(config: &RuleContext<'_>) -> Option<(&'static str, &'static str)> {
    const KINDS: [(&str, usize); 4] = [("write", 1), ("read", 1), ("ingester", 2), ("distributor", 2)];
    let (values, topology) = (config.file.values(), config.topology()?);
    let has_replicas = |kind: &str| {
        config.file.at(&format!("{kind}.replicas")).is_some()
            && helm::configured_replicas(values, kind).is_some_and(|count| count > 0)
    };
    let is_single =
        topology.mode == Mode::SingleBinary && helm::configured_replicas(values, "singleBinary") == Some(0);
    let (kind, mode_index) = KINDS.into_iter().find(|(kind, _)| is_single && has_replicas(kind))?;
    Some((kind, versions::mode_names(config.file.release).get(mode_index).copied()?))
}

fn component_not_deployed(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let (kind, mode) = ignored_component(config)?;
    Some(config.finding_for("PODS-IGNORED", &format!("{kind}.replicas"), &[("kind", &kind), ("mode", &mode)]))
}

fn too_few_ingesters(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let (ingesters, factor) = (config.ingesters()?, config.replication_factor()?);
    if ingesters == 0 || ingesters >= factor {
        return None;
    }
    let (required, query_required) = (push_quorum(factor), query_quorum(ingesters, factor));
    let (key, replicas_key) = (factor_key(config), config.topology()?.ingesters_key);
    let count = plain_plural(ingesters, "ingester");
    let add_replicas = || config.fix_value(replicas_key, &factor.to_string());
    if ingesters >= required {
        // With an even replication factor, a query needs one ingester fewer than a push.
        let affected = if query_required == required { "Pushes and queries" } else { "Pushes" };
        let (spare, when) = match ingesters - required {
            0 => {
                let any = if ingesters == 2 { "either one" } else { "any of them" };
                (
                    format!("losing {any} breaks {}", affected.to_lowercase()),
                    "during every restart".to_owned(),
                )
            }
            spare => (format!("only {spare} can be lost"), format!("once {} are down", spare + 1)),
        };
        // With fewer than 3 copies, the first loss breaks requests or loses logs.
        let rule = if ingesters >= 3 && factor > 3 { "RF-SLACK/or-fewer" } else { "RF-SLACK" };
        let args: &TemplateArgs<'_> = &[
            ("count", &count),
            ("factor", &factor),
            ("spare", &spare),
            ("required", &required),
            ("found", &ingesters),
            ("who", &affected),
            ("when", &when),
            ("replicas", &replicas_key),
        ];
        return Some(config.finding_for(rule, key, args));
    }
    let suggested_factor = ingesters - usize::from(ingesters % 2 == 0);
    // Values that set replicas for other components were not written for a single binary.
    let ignored = ignored_component(config)
        .filter(|_| config.topology().is_some_and(|topology| topology.mode_line.is_none()));
    let (rule, fix) = match ignored {
        Some((_, mode)) => ("RF-REPLICAS/mode", config.fix_value("deploymentMode", mode)),
        None if helm::has_object_store(config.file.values()) == Some(false) => {
            ("RF-REPLICAS/disk", config.fix_replication_factor(suggested_factor))
        }
        // With a factor of 1, every lost ingester would lose logs, so the fix adds pods instead.
        None if suggested_factor == 1 && ingesters > 1 => ("RF-REPLICAS/pods", add_replicas()),
        None => ("RF-REPLICAS", config.fix_replication_factor(suggested_factor)),
    };
    let (kind, mode) = ignored.unwrap_or_default();
    let query_note = if ingesters < query_required { " Every query fails as well." } else { "" };
    let they_are = match ingesters {
        1 => "the ingester reports that it’s",
        _ => "the ingesters report that they’re",
    };
    let args: &TemplateArgs<'_> = &[
        ("count", &count),
        ("are", &is_or_are(ingesters)),
        ("factor", &factor),
        ("required", &required),
        ("found", &ingesters),
        ("also", &query_note),
        ("they_are", &they_are),
        ("fitting", &suggested_factor),
        ("replicas", &replicas_key),
        ("kind", &kind),
        ("mode", &mode),
    ];
    Some(config.finding_for(rule, key, args).with_fix(fix))
}

fn even_factor(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let factor = config.replication_factor()?;
    if factor == 0 || factor % 2 == 1 {
        return None;
    }
    let can_increase = config.ingesters().is_none_or(|ingesters| ingesters > factor);
    let suggested = if can_increase { factor + 1 } else { factor - 1 };
    let args: &TemplateArgs<'_> = &[
        ("factor", &factor),
        ("required", &push_quorum(factor)),
        ("fewer", &(factor - 1)),
        ("better", &suggested),
    ];
    Some(
        config
            .finding_for("RF-EVEN", factor_key(config), args)
            .with_fix(config.fix_replication_factor(suggested)),
    )
}

/// `common.ring.replication_factor` looks like the right key, but the ingesters ignore it.
fn factor_under_common_ring(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let key = "common.ring.replication_factor";
    let (configured, factor) = (config.int(key)?, config.replication_factor()?);
    let intended =
        usize::try_from(configured).ok().filter(|intended| *intended > 0 && *intended != factor)?;
    (config.is_explicit(key) && configured != 3).then(|| {
        config
            .finding_for("RF-PLACE", key, &[("factor", &factor)])
            .with_fix(config.fix_replication_factor(intended))
    })
}
