//! Checks the number of ingesters against the replication factor.

use super::{Config, Words};
use crate::base::text::{are, plain_plural};
use crate::doctor::config::helm::versions;
use crate::doctor::config::{Finding, Mode, helm};
use crate::dskit::ring::{push_quorum, query_quorum};

const OWN_FACTOR: &str = "ingester.lifecycler.ring.replication_factor";

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    findings.extend(no_ingesters(config));
    findings.extend(no_others(config));
    findings.extend(too_few(config).or_else(|| not_deployed(config)));
    findings.extend(even(config));
    findings.extend(wrong_place(config));
}

/// The key whose line has the factor, or the number of ingesters if that isn't set.
fn factor_key<'a>(config: &Config<'a>) -> &'a str {
    let replicas = config.topology().map_or(OWN_FACTOR, |topology| topology.ingesters_key);
    config.with_line("common.replication_factor", config.with_line(OWN_FACTOR, replicas))
}

fn no_ingesters(config: &Config<'_>) -> Option<Finding> {
    let (topology, values) = (config.topology()?, config.file.values());
    // In a mode that the chart doesn't have, or without an object store, it deploys nothing at all.
    let is_none = topology.ingesters == Some(0)
        && versions::mode(config.file.release, helm::mode_name(values, config.file.release)?).is_some()
        && helm::has_object_store(values) != Some(false);
    is_none.then(|| {
        let replicas = topology.ingesters_key;
        let wanted = config.replication_factor().unwrap_or(3).max(1);
        let (default, place) = match topology.mode {
            Mode::Distributed => ("0 is the chart\u{2019}s default for this key. ", String::new()),
            _ => {
                let pods = replicas.trim_end_matches(".replicas");
                ("", format!("in this deploymentMode they run in the {pods} pods, and "))
            }
        };
        let words: &Words<'_> =
            &[("place", &place), ("replicas", &replicas), ("default", &default), ("wanted", &wanted)];
        config.found("INGESTERS-NONE", "deploymentMode", words)
    })
}

/// Finds other components that Loki needs and that have no pods.
fn no_others(config: &Config<'_>) -> Option<Finding> {
    let topology = config.topology().filter(|topology| topology.ingesters != Some(0))?;
    let mode =
        versions::mode(config.file.release, helm::mode_name(config.file.values(), config.file.release)?)?;
    let is_missing = |kind: &&versions::Pods| {
        !kind.without.is_empty() && topology.pods.iter().all(|pods| pods.name != kind.name)
    };
    let kind = mode.pods.iter().filter_map(|name| versions::pods(name)).find(is_missing)?;
    let replicas = format!("{}.replicas", kind.name);
    let words: &Words<'_> = &[("without", &kind.without), ("replicas", &replicas), ("pods", &kind.name)];
    (topology.mode != Mode::Between).then(|| config.found("PODS-NONE", "deploymentMode", words))
}

/// Pods that the values ask for and the deployment mode does not run: their kind, and the mode that would run them.
fn asked_for(config: &Config<'_>) -> Option<(&'static str, &'static str)> {
    const KINDS: [(&str, usize); 4] = [("write", 1), ("read", 1), ("ingester", 2), ("distributor", 2)];
    let (values, topology) = (config.file.values(), config.topology()?);
    let is_asked = |kind: &str| {
        config.file.at(&format!("{kind}.replicas")).is_some()
            && helm::replicas_of(values, kind).is_some_and(|count| count > 0)
    };
    let is_single =
        topology.mode == Mode::SingleBinary && helm::replicas_of(values, "singleBinary") == Some(0);
    let (kind, mode) = KINDS.into_iter().find(|(kind, _)| is_single && is_asked(kind))?;
    Some((kind, versions::modes(config.file.release).get(mode).copied()?))
}

fn not_deployed(config: &Config<'_>) -> Option<Finding> {
    let (kind, mode) = asked_for(config)?;
    Some(config.found("PODS-IGNORED", &format!("{kind}.replicas"), &[("kind", &kind), ("mode", &mode)]))
}

fn too_few(config: &Config<'_>) -> Option<Finding> {
    let (found, factor) = (config.ingesters()?, config.replication_factor()?);
    if found == 0 || found >= factor {
        return None;
    }
    let (required, queries) = (push_quorum(factor), query_quorum(found, factor));
    let (key, replicas) = (factor_key(config), config.topology()?.ingesters_key);
    let count = plain_plural(found, "ingester");
    let more = || config.fix_by(replicas, &factor.to_string());
    if found >= required {
        // With an even replication factor a query needs one fewer.
        let who = if queries == required { "Pushes and queries" } else { "Pushes" };
        let (spare, when) = match found - required {
            0 => {
                let any = if found == 2 { "either one" } else { "any of them" };
                (format!("losing {any} breaks {}", who.to_lowercase()), "during every restart".to_owned())
            }
            spare => (format!("only {spare} can be lost"), format!("once {} are down", spare + 1)),
        };
        // With fewer copies than 3, the first loss breaks requests or takes logs with it.
        let rule = if found >= 3 && factor > 3 { "RF-SLACK/or-fewer" } else { "RF-SLACK" };
        let words: &Words<'_> = &[
            ("count", &count),
            ("factor", &factor),
            ("spare", &spare),
            ("required", &required),
            ("found", &found),
            ("who", &who),
            ("when", &when),
            ("replicas", &replicas),
        ];
        return Some(config.found(rule, key, words));
    }
    let fitting = found - usize::from(found % 2 == 0);
    // Values that set other pods were not written for a single binary.
    let asked = asked_for(config).filter(|_| config.topology().is_some_and(|own| own.mode_line.is_none()));
    let (rule, fix) = match asked {
        Some((_, mode)) => ("RF-REPLICAS/mode", config.fix_by("deploymentMode", mode)),
        None if helm::has_object_store(config.file.values()) == Some(false) => {
            ("RF-REPLICAS/disk", config.fix_factor(fitting))
        }
        // Without copies, each loss takes logs with it.
        None if fitting == 1 && found > 1 => ("RF-REPLICAS/pods", more()),
        None => ("RF-REPLICAS", config.fix_factor(fitting)),
    };
    let (kind, mode) = asked.unwrap_or_default();
    let also = if found < queries { " Every query fails as well." } else { "" };
    let they_are = match found {
        1 => "the ingester reports that it\u{2019}s",
        _ => "the ingesters report that they\u{2019}re",
    };
    let words: &Words<'_> = &[
        ("count", &count),
        ("are", &are(found)),
        ("factor", &factor),
        ("required", &required),
        ("found", &found),
        ("also", &also),
        ("they_are", &they_are),
        ("fitting", &fitting),
        ("replicas", &replicas),
        ("kind", &kind),
        ("mode", &mode),
    ];
    Some(config.found(rule, key, words).fixed_by(fix))
}

fn even(config: &Config<'_>) -> Option<Finding> {
    let factor = config.replication_factor()?;
    if factor == 0 || factor % 2 == 1 {
        return None;
    }
    let more = config.ingesters().is_none_or(|ingesters| ingesters > factor);
    let better = if more { factor + 1 } else { factor - 1 };
    let words: &Words<'_> = &[
        ("factor", &factor),
        ("required", &push_quorum(factor)),
        ("fewer", &(factor - 1)),
        ("better", &better),
    ];
    Some(config.found("RF-EVEN", factor_key(config), words).fixed_by(config.fix_factor(better)))
}

/// `common.ring.replication_factor` looks right but is not.
fn wrong_place(config: &Config<'_>) -> Option<Finding> {
    let key = "common.ring.replication_factor";
    let (meant, factor) = (config.int(key)?, config.replication_factor()?);
    let wanted = usize::try_from(meant).ok().filter(|wanted| *wanted > 0 && *wanted != factor)?;
    (config.is_given(key) && meant != 3)
        .then(|| config.found("RF-PLACE", key, &[("factor", &factor)]).fixed_by(config.fix_factor(wanted)))
}
