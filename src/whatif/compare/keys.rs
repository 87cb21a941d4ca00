//! The values of Loki's Helm chart that take one release to another.

use crate::base::text::{format_list, join_sentences};
use crate::change::release::{Awareness, Mode, Release};
use crate::simulator::setup::shape::Strategy;

/// The version of the community's chart with which these keys were rendered.
pub(super) const CHART_VERSION: &str = "18.11";

/// A flag in the `extraArgs` of these components.
#[derive(PartialEq)]
struct Flag(String, &'static [&'static str]);

/// Sentences that set what differs.
pub(super) fn describe_edits(before: Release, after: Release) -> String {
    let old_values = values(before);
    let changed = values(after).into_iter().filter(|value| !old_values.contains(value));
    let changed: Vec<_> = changed.map(|value| format!("`{value}`")).collect();
    let mut sentences = Vec::new();
    if !changed.is_empty() {
        sentences.push(format!("Set {}.", format_list(&changed)));
    }
    let [old, new] = [before, after].map(flags);
    for (flags, others, verb, preposition) in [(&old, &new, "Remove", "from"), (&new, &old, "Add", "to")] {
        for Flag(flag, components) in flags.iter().filter(|flag| !others.contains(flag)) {
            let keys: Vec<_> =
                components.iter().map(|component| format!("`{component}.extraArgs`")).collect();
            sentences.push(format!("{verb} `{flag}` {preposition} {}.", format_list(&keys)));
        }
    }
    join_sentences(sentences.iter().map(String::as_str))
}

fn values(release: Release) -> Vec<String> {
    const ZONES: &str = "ingester.zoneAwareReplication";

    let Release { shape, mode, migration, is_manual, .. } = release;
    let component = mode.component();
    let volumes_key = if mode == Mode::SimpleScalable { "volumeClaimsEnabled" } else { "enabled" };
    let has_operator = !is_manual && shape.strategy != Strategy::Rolling;
    let has_switched = |awareness| migration.is_some_and(|migration| migration.awareness >= awareness);
    let mut values = vec![
        format!("{component}.replicas: {}", migration.map_or(shape.ingesters, |migration| migration.unzoned)),
        format!("{ZONES}.enabled: {}", shape.is_zone_aware),
        format!("{ZONES}.migration.enabled: {}", migration.is_some()),
        format!("{ZONES}.migration.writePath: {}", has_switched(Awareness::Writers)),
        format!("{ZONES}.migration.readPath: {}", has_switched(Awareness::All)),
        format!("loki.commonConfig.replication_factor: {}", shape.replication_factor),
        format!("loki.ingester.lifecycler.ring.heartbeat_timeout: {}s", shape.heartbeat_timeout_secs),
        format!("loki.ingester.wal.flush_on_shutdown: {}", shape.flushes_on_shutdown),
        format!("{component}.persistence.{volumes_key}: {}", shape.has_volumes),
        format!(
            "{component}.strategy.type: {}",
            if is_manual || has_operator { "OnDelete" } else { "RollingUpdate" }
        ),
        format!("rollout_operator.enabled: {has_operator}"),
    ];
    // Kubernetes refuses the chart's default for this beside OnDelete.
    if is_manual && mode != Mode::Distributed {
        values.push(format!("{component}.strategy.rollingUpdate: null"));
    }
    // The chart gives single binaries 30 s, and other ingesters this.
    if mode == Mode::SingleBinary && shape.hides_lines_in_restart() {
        values.push("singleBinary.terminationGracePeriodSeconds: 300".into());
    }
    if let Strategy::ZoneAfterZone { percent } = shape.strategy {
        values.push(format!("{ZONES}.maxUnavailablePct: {}", percent.max(1)));
    }
    values
}

fn flags(release: Release) -> Vec<Flag> {
    let readers: &[&str] =
        if release.mode == Mode::Distributed { &["querier", "ruler"] } else { &["read", "backend"] };
    let mut flags = Vec::new();
    for (factor, components) in [(release.write_factor, &["distributor"][..]), (release.read_factor, readers)]
    {
        if factor != release.shape.replication_factor {
            flags.push(Flag(format!("-distributor.replication-factor={factor}"), components));
        }
    }
    // The chart only gives this to distributors and queriers.
    if release.awareness() == Awareness::All {
        flags.push(Flag("-distributor.zone-awareness-enabled=true".into(), &["ruler"]));
    }
    flags
}
