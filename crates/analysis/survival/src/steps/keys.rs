//! The values of Loki's Helm chart that take one release to another.

use ringside_change::release::{Awareness, Chart, Migration, Mode, Release};
use ringside_change::route::ChangeRoute;
use ringside_change::route::step::{Action, Purpose};
use ringside_cluster::facts::{ChunkStore, DisruptionBudget, LineHarm};
use ringside_cluster::shape::path::PathPod;
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_config::{RETIRED_CHARTS, RetiredChart};
use ringside_engine::base::text::format_list;

use super::edits::ValueEdit;
use super::step_text::Paste;

const ZONES: &str = "ingester.zoneAwareReplication";
pub const FACTOR_KEY: &str = "loki.commonConfig.replication_factor";
const GATEWAY_COUNT_KEY: &str = "gateway.replicas";
pub(crate) const GATEWAY_BUDGET_KEY: &str = "gateway.podDisruptionBudget.maxUnavailable";

/// What the keys depend on besides the release.
#[derive(Clone, Copy)]
pub struct KeyContext {
    pub chart: Chart,
    /// The size of a new volume.
    pub gibibytes: u64,
}

/// A flag in the `extraArgs` of these components.
#[derive(PartialEq)]
struct Flag(String, &'static [&'static str]);

pub fn changed_values(before: Release, after: Release, context: KeyContext) -> Vec<ValueEdit> {
    let old_values = values(before, context);
    let mut edits = values(after, context);
    edits.retain(|value| !old_values.contains(value));

    let mode = after.shape.mode();
    let may_delete_by_default =
        mode == Mode::SingleBinary && !matches!(after.shape.chart, Some(Chart::Community | Chart::Retired));
    if may_delete_by_default && moves_onto_claim(before.shape, after.shape) {
        edits.push(ValueEdit::set(auto_delete_key(mode), false));
    }
    edits
}

/// Whether the WAL or the chunks begin to depend on a volume claim.
pub fn moves_onto_claim(before: ClusterShape, after: ClusterShape) -> bool {
    !before.has_volumes() && after.has_volumes()
        || before.chunks() == ChunkStore::Ephemeral && after.chunks() == ChunkStore::OnVolume
}

pub(crate) fn auto_delete_key(mode: Mode) -> String {
    format!("{}.persistence.enableStatefulSetAutoDeletePVC", mode.component())
}

pub(crate) fn spare_edits(before: Release, after: Release) -> Vec<ValueEdit> {
    let shape = after.shape;
    let mut edits = Vec::new();
    if let Some(count) = shape.gateway_pods
        && before.shape.gateway_pods != Some(count)
    {
        edits.push(ValueEdit::set(GATEWAY_COUNT_KEY, count));
        // That chart refuses several pods without it.
        if count > 1 && shape.chart == Some(Chart::Retired) && shape.mode() == Mode::Distributed {
            edits.push(ValueEdit::set("gateway.maxUnavailable", 1));
        }
    }
    // The other charts give several gateways a budget by themselves.
    if shape.gateway_pods > Some(1) && shape.has_gateway_budget() && shape.assumed_chart() == Chart::Community
    {
        edits.push(ValueEdit::set(GATEWAY_BUDGET_KEY, 1));
    }
    if before.shape.recreates_gateways() != shape.recreates_gateways() {
        edits.extend(gateway_strategy_edits(shape));
    }
    for kind in PathPod::ALL {
        let Some(count) = shape.count_of(kind).filter(|count| before.shape.count_of(kind) != Some(*count))
        else {
            continue;
        };
        edits.push(ValueEdit::set(format!("{}.replicas", kind.component), count));
        // The other charts refuse several pods without it.
        if count > 1 && shape.mode() == Mode::Distributed && shape.chart != Some(Chart::Community) {
            edits.push(ValueEdit::set(format!("{}.maxUnavailable", kind.component), 1));
        }
    }
    let max_unavailable = match shape.budget() {
        budget if budget == before.shape.budget() => return edits,
        DisruptionBudget::Blocks => "0",
        DisruptionBudget::OneAtATime => "1",
        DisruptionBudget::Loose => "100%",
    };
    let section = match (shape.chart, shape.mode()) {
        (Some(Chart::Retired), Mode::SingleBinary) => "loki.podDisruptionBudget",
        (Some(Chart::Community), Mode::SingleBinary) => "singleBinary.podDisruptionBudget",
        (_, Mode::SingleBinary) => "podDisruptionBudget",
        (_, mode) => mode.component(),
    };
    edits.push(ValueEdit::set(format!("{section}.maxUnavailable"), max_unavailable));
    edits
}

/// The chart keeps gateways on separate nodes, so an extra pod may find no node, and the update would hang.
fn gateway_strategy_edits(shape: ClusterShape) -> Vec<ValueEdit> {
    let key = |field| format!("gateway.deploymentStrategy.{field}");
    if shape.recreates_gateways() {
        return vec![ValueEdit::set(key("type"), "Recreate")];
    }
    vec![
        ValueEdit::set(key("type"), "RollingUpdate"),
        ValueEdit::set(key("rollingUpdate.maxSurge"), 0),
        ValueEdit::set(key("rollingUpdate.maxUnavailable"), 1),
    ]
}

/// Helm replaces a list as a whole, and the reader's flags aren't known, so these can't be among `changed_values`.
pub fn paste_flags(before: Release, after: Release) -> Vec<Paste> {
    let [old, new] = [before, after].map(flags);
    let mut pastes = Vec::new();
    for (flags, others, start, end) in [
        (&old, &new, "Remove this flag from", ""),
        (&new, &old, "Add this flag to", ", and keep the flags that are there"),
    ] {
        for Flag(flag, components) in flags.iter().filter(|flag| !others.contains(flag)) {
            let keys: Vec<_> =
                components.iter().map(|component| format!("`{component}.extraArgs`")).collect();
            pastes.push(Paste::yaml(format!("{start} {}{end}", format_list(&keys)), &format!("- {flag}")));
        }
    }
    pastes
}

/// How many pods of a zone the operator restarts at once, if that changes.
pub fn describe_batch(before: Release, after: Release) -> Option<String> {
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
pub(crate) fn volume_gibibytes(bytes_per_second: f64) -> u64 {
    const GIBIBYTES_PER_MEGABYTE: f64 = 2.0 * 15.0 / 5.0;

    let needed = bytes_per_second / 1e6 * GIBIBYTES_PER_MEGABYTE;
    (needed.ceil() as u64).max(1).next_multiple_of(10)
}

/// The components behind the clients' Services. The query frontend isn't among them, because it may only become ready
/// once queriers have found it.
pub const fn serving_components(mode: Mode) -> &'static [&'static str] {
    match mode {
        Mode::Distributed => &["distributor"],
        Mode::SimpleScalable => &["write", "read"],
        Mode::SingleBinary => &["singleBinary"],
    }
}

/// Those that start or stop on the way, while another pod could take their requests.
pub(crate) fn unready_components(route: &ChangeRoute) -> Vec<&'static str> {
    if matches!(&route.steps[..], [step] if step.action == Action::Upgrade(Purpose::KeepSpares)) {
        return Vec::new();
    }
    let mode = route.start.shape.mode();
    let has_one_pod = route.releases().iter().all(|release| release.shape.ingesters == 1);
    let mut components = serving_components(mode).to_vec();
    components.retain(|name| if *name == mode.component() { !has_one_pod } else { route.restarts_clients() });
    components
}

pub(crate) fn service_edits(components: &[&str], lists_unready_pods: bool) -> Vec<ValueEdit> {
    let to_edit =
        |name| ValueEdit::set(format!("{name}.service.publishNotReadyAddresses"), lists_unready_pods);
    components.iter().map(to_edit).collect()
}

/// The usual one for the mode.
pub fn retired_chart(mode: Mode) -> &'static RetiredChart {
    RETIRED_CHARTS.into_iter().find(|chart| chart.mode == mode).unwrap_or(RETIRED_CHARTS[0])
}

fn retired_values(Release { shape, .. }: Release) -> Vec<ValueEdit> {
    let mode = shape.mode();
    let RetiredChart { pods, settings, .. } = retired_chart(mode);
    let ring = format!("{settings}.ingester.lifecycler.ring");
    let mut values = vec![
        ValueEdit::set(format!("{pods}replicas"), shape.ingesters),
        ValueEdit::set(format!("{ring}.replication_factor"), shape.replication_factor),
        ValueEdit::set(format!("{ring}.heartbeat_timeout"), format!("{}s", shape.heartbeat_timeout_secs)),
        ValueEdit::set(format!("{settings}.ingester.wal.flush_on_shutdown"), shape.flushes_on_shutdown),
    ];
    if mode != Mode::SimpleScalable {
        values.push(ValueEdit::set(format!("{pods}persistence.enabled"), shape.has_volumes()));
    }
    if mode == Mode::Distributed && shape.ingesters > 1 {
        values.push(ValueEdit::set(format!("{pods}maxUnavailable"), 1));
    }
    values
}

/// Without persistence, Grafana's chart mounts nothing at `/var/loki` in a single binary, whose root is read-only.
fn needs_own_empty_dir(release: Release, chart: Chart) -> bool {
    chart == Chart::Grafana && release.shape.mode() == Mode::SingleBinary && !release.shape.has_volumes()
}

fn values(release: Release, KeyContext { chart, gibibytes }: KeyContext) -> Vec<ValueEdit> {
    if chart == Chart::Retired {
        return retired_values(release);
    }
    let Release { shape, migration, is_manual, .. } = release;
    let mode = shape.mode();
    let own = |key: &str| format!("{}.{key}", mode.component());
    let volumes_key =
        if mode == Mode::SimpleScalable { "persistence.volumeClaimsEnabled" } else { "persistence.enabled" };
    let has_operator = release.has_operator();
    let has_reached =
        |awareness| migration.is_some_and(|migration: Migration| migration.awareness >= awareness);
    let mut values = vec![
        ValueEdit::set(own("replicas"), migration.map_or(shape.ingesters, |migration| migration.unzoned)),
        ValueEdit::set(format!("{ZONES}.enabled"), shape.is_zone_aware),
        ValueEdit::set(FACTOR_KEY, shape.replication_factor),
        ValueEdit::set(
            "loki.ingester.lifecycler.ring.heartbeat_timeout",
            format!("{}s", shape.heartbeat_timeout_secs),
        ),
        ValueEdit::set("loki.ingester.wal.flush_on_shutdown", shape.flushes_on_shutdown),
        ValueEdit::set(own(volumes_key), shape.has_volumes()),
        ValueEdit::set(format!("{ZONES}.migration.enabled"), migration.is_some()),
        ValueEdit::set(format!("{ZONES}.migration.writePath"), has_reached(Awareness::Writers)),
        ValueEdit::set(format!("{ZONES}.migration.readPath"), has_reached(Awareness::All)),
    ];
    if let Some(key) = chart.strategy_key(mode) {
        let strategy = if is_manual || has_operator { "OnDelete" } else { "RollingUpdate" };
        values.push(ValueEdit::set(own(&format!("{key}.type")), strategy));
        // Kubernetes refuses the chart's default for this beside OnDelete.
        if is_manual && mode != Mode::Distributed {
            values.push(ValueEdit::set(own(&format!("{key}.rollingUpdate")), "null"));
        }
    }
    values.push(ValueEdit::set("rollout_operator.enabled", has_operator));
    match mode {
        _ if !shape.has_volumes() => {}
        // The chart ignores `ingester.persistence.size`.
        Mode::Distributed => values.push(ValueEdit::set(
            "ingester.persistence.claims",
            format!("[{{name: data, accessModes: [ReadWriteOnce], size: {gibibytes}Gi}}]"),
        )),
        _ => values.push(ValueEdit::set(own("persistence.size"), format!("{gibibytes}Gi"))),
    }
    if needs_own_empty_dir(release, chart) {
        let append = |list, item: &str| ValueEdit::Append { list: own(list), item: item.to_owned() };
        values.push(append("extraVolumes", "- {name: data, emptyDir: {}}"));
        values.push(append("extraVolumeMounts", "- {name: data, mountPath: /var/loki}"));
    }
    if needs_longer_grace(shape) {
        values.push(ValueEdit::set("singleBinary.terminationGracePeriodSeconds", LONGER_GRACE_SECS));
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

/// The chart gives single binaries 30 s, and other ingesters this.
pub const LONGER_GRACE_SECS: u64 = Mode::Distributed.default_grace_secs();

/// Whether the steps that lead to this cluster set its grace period to `LONGER_GRACE_SECS`.
pub fn needs_longer_grace(shape: ClusterShape) -> bool {
    shape.mode() == Mode::SingleBinary && shape.restart_lines_with_time() == LineHarm::EarlierHidden
}
