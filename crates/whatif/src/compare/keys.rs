//! The values of Loki's Helm chart that take one release to another.

use ringside_change::release::{Awareness, Chart, Migration, Mode, Release};
use ringside_change::route::ChangeRoute;
use ringside_config::{RETIRED_CHARTS, RetiredChart};
use ringside_engine::base::text::{format_list, join_sentences};
use ringside_simulator::setup::shape::Strategy;

use super::model::{Comparison, LONGER_GRACE_SECS, Metric, needs_longer_grace};

const ZONES: &str = "ingester.zoneAwareReplication";

/// What the keys depend on besides the release.
#[derive(Clone, Copy)]
pub(super) struct KeyContext {
    pub(super) chart: Chart,
    /// The size of a new volume.
    pub(super) gibibytes: u64,
}

/// A flag in the `extraArgs` of these components.
#[derive(PartialEq)]
struct Flag(String, &'static [&'static str]);

/// An edit of a values file. Keys are paths with dots, and values are YAML.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ValueEdit {
    /// `key: value`.
    Set(String),
    Append {
        list: String,
        item: &'static str,
    },
    SetInEach {
        list: String,
        value: &'static str,
    },
}

pub(super) fn changed_values(before: Release, after: Release, context: KeyContext) -> Vec<ValueEdit> {
    let mut old_values = values(before, context);
    if before.migration.is_none() {
        old_values.extend(["writePath", "readPath"].map(|key| format!("{ZONES}.migration.{key}: false")));
    }
    let changed = values(after, context).into_iter().filter(|value| !old_values.contains(value));
    changed.map(ValueEdit::Set).collect()
}

pub(super) fn describe_edits(edits: &[ValueEdit]) -> String {
    let mut values = Vec::new();
    let mut sentences = Vec::new();
    for edit in edits {
        match edit {
            ValueEdit::Set(value) => values.push(format!("`{value}`")),
            ValueEdit::Append { list, item } => sentences.push(format!("Append `{item}` to `{list}`.")),
            ValueEdit::SetInEach { list, value } => {
                sentences.push(format!("In every item of `{list}`, set `{value}`."))
            }
        }
    }
    if !values.is_empty() {
        sentences.insert(0, format!("Set {}.", format_list(&values)));
    }
    sentences.join(" ")
}

/// Sentences about what differs besides `changed_values`.
pub(super) fn describe_further_edits(before: Release, after: Release, context: KeyContext) -> String {
    let mut sentences = Vec::new();
    if before.migration.is_some() && after.migration.is_none() {
        sentences.push(format!("Remove `{ZONES}.migration`."));
    }
    sentences.extend(describe_batch(before, after));
    let [old, new] = [before, after].map(flags);
    for (flags, others, verb, preposition) in [(&old, &new, "Remove", "from"), (&new, &old, "Add", "to")] {
        for Flag(flag, components) in flags.iter().filter(|flag| !others.contains(flag)) {
            let keys: Vec<_> =
                components.iter().map(|component| format!("`{component}.extraArgs`")).collect();
            sentences.push(format!("{verb} `{flag}` {preposition} {}.", format_list(&keys)));
        }
    }
    let loses_own_mount = !before.shape.has_volumes && after.shape.has_volumes;
    if loses_own_mount && needs_own_empty_dir(before, context.chart) {
        sentences.push(
            "Remove your own mount of `/var/loki` from `singleBinary.extraVolumeMounts`, with its volume."
                .into(),
        );
    }
    join_sentences(sentences.iter().map(String::as_str))
}

/// How many pods of a zone the operator restarts at once, if that changes.
fn describe_batch(before: Release, after: Release) -> Option<String> {
    let Strategy::ZoneAfterZone { percent } = after.shape.strategy else { return None };
    let configured = match before.shape.strategy {
        Strategy::Rolling => Strategy::OPERATOR_DEFAULT,
        strategy => strategy,
    };
    let set_size = after.shape.set_size();
    if configured == after.shape.strategy {
        None
    } else if configured.batch_size(set_size) == after.shape.strategy.batch_size(set_size) {
        Some("In zones this small, the operator restarts one pod at a time anyway.".into())
    } else {
        Some(format!("Set `{ZONES}.maxUnavailablePct: {}`.", percent.max(1)))
    }
}

/// Twice what Loki's guide to the WAL measured, which is up to 15 GB at 5 MB/s, in steps of the chart's default.
pub(super) fn volume_gibibytes(comparison: &Comparison) -> u64 {
    const GIBIBYTES_PER_MEGABYTE: f64 = 2.0 * 15.0 / 5.0;

    let loads = comparison.row(Metric::Load).into_iter().flat_map(|row| row.values).flatten();
    let needed = loads.fold(0.0, f64::max) / 1e6 * GIBIBYTES_PER_MEGABYTE;
    (needed.ceil() as u64).max(1).next_multiple_of(10)
}

/// The components behind the clients' Services. The query frontend isn't among them, because it may only become ready
/// once queriers have found it.
pub(super) const fn serving_components(mode: Mode) -> &'static [&'static str] {
    match mode {
        Mode::Distributed => &["distributor"],
        Mode::SimpleScalable => &["write", "read"],
        Mode::SingleBinary => &["singleBinary"],
    }
}

/// Those that start or stop on the way, while another pod could take their requests.
pub(super) fn unready_components(route: &ChangeRoute) -> Vec<&'static str> {
    let mode = route.start.shape.mode();
    let has_one_pod = route.releases().iter().all(|release| release.shape.ingesters == 1);
    let mut components = serving_components(mode).to_vec();
    components.retain(|name| if *name == mode.component() { !has_one_pod } else { route.restarts_clients() });
    components
}

pub(super) fn service_edits(components: &[&str], lists_unready_pods: bool) -> Vec<ValueEdit> {
    let to_edit =
        |name| ValueEdit::Set(format!("{name}.service.publishNotReadyAddresses: {lists_unready_pods}"));
    components.iter().map(to_edit).collect()
}

/// The usual one for the mode.
pub(super) fn retired_chart(mode: Mode) -> &'static RetiredChart {
    RETIRED_CHARTS.into_iter().find(|chart| chart.mode == mode).unwrap_or(RETIRED_CHARTS[0])
}

fn retired_values(Release { shape, .. }: Release) -> Vec<String> {
    let mode = shape.mode();
    let RetiredChart { pods, settings, .. } = retired_chart(mode);
    let mut values = vec![
        format!("{pods}replicas: {}", shape.ingesters),
        format!("{settings}.ingester.lifecycler.ring.replication_factor: {}", shape.replication_factor),
        format!("{settings}.ingester.lifecycler.ring.heartbeat_timeout: {}s", shape.heartbeat_timeout_secs),
        format!("{settings}.ingester.wal.flush_on_shutdown: {}", shape.flushes_on_shutdown),
    ];
    if mode != Mode::SimpleScalable {
        values.push(format!("{pods}persistence.enabled: {}", shape.has_volumes));
    }
    if mode == Mode::Distributed && shape.ingesters > 1 {
        values.push(format!("{pods}maxUnavailable: 1"));
    }
    values
}

/// Without persistence, Grafana's chart mounts nothing at `/var/loki` in a single binary, whose root is read-only.
fn needs_own_empty_dir(release: Release, chart: Chart) -> bool {
    chart == Chart::Grafana && release.shape.mode() == Mode::SingleBinary && !release.shape.has_volumes
}

fn values(release: Release, KeyContext { chart, gibibytes }: KeyContext) -> Vec<String> {
    if chart == Chart::Retired {
        return retired_values(release);
    }
    let Release { shape, migration, is_manual, .. } = release;
    let mode = shape.mode();
    let component = mode.component();
    let volumes_key = if mode == Mode::SimpleScalable { "volumeClaimsEnabled" } else { "enabled" };
    let has_operator = release.has_operator();
    let mut values = vec![
        format!("{component}.replicas: {}", migration.map_or(shape.ingesters, |migration| migration.unzoned)),
        format!("{ZONES}.enabled: {}", shape.is_zone_aware),
        format!("loki.commonConfig.replication_factor: {}", shape.replication_factor),
        format!("loki.ingester.lifecycler.ring.heartbeat_timeout: {}s", shape.heartbeat_timeout_secs),
        format!("loki.ingester.wal.flush_on_shutdown: {}", shape.flushes_on_shutdown),
        format!("{component}.persistence.{volumes_key}: {}", shape.has_volumes),
    ];
    if let Some(Migration { awareness, .. }) = migration {
        values.push(format!("{ZONES}.migration.enabled: true"));
        values.push(format!("{ZONES}.migration.writePath: {}", awareness >= Awareness::Writers));
        values.push(format!("{ZONES}.migration.readPath: {}", awareness >= Awareness::All));
    }
    if let Some(key) = chart.strategy_key(mode) {
        let strategy = if is_manual || has_operator { "OnDelete" } else { "RollingUpdate" };
        values.push(format!("{component}.{key}.type: {strategy}"));
        // Kubernetes refuses the chart's default for this beside OnDelete.
        if is_manual && mode != Mode::Distributed {
            values.push(format!("{component}.{key}.rollingUpdate: null"));
        }
    }
    values.push(format!("rollout_operator.enabled: {has_operator}"));
    match mode {
        _ if !shape.has_volumes => {}
        // Helm replaces a list as a whole, and the chart ignores `ingester.persistence.size`.
        Mode::Distributed => values.push(format!(
            "ingester.persistence.claims: [{{name: data, accessModes: [ReadWriteOnce], size: {gibibytes}Gi}}]"
        )),
        _ => values.push(format!("{component}.persistence.size: {gibibytes}Gi")),
    }
    if needs_own_empty_dir(release, chart) {
        values.push("singleBinary.extraVolumes: [{name: data, emptyDir: {}}]".into());
        values.push("singleBinary.extraVolumeMounts: [{name: data, mountPath: /var/loki}]".into());
    }
    if needs_longer_grace(shape) {
        values.push(format!("singleBinary.terminationGracePeriodSeconds: {LONGER_GRACE_SECS}"));
    }
    values
}

fn flags(release: Release) -> Vec<Flag> {
    let readers: &[&str] =
        if release.shape.mode() == Mode::Distributed { &["querier", "ruler"] } else { &["read", "backend"] };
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
