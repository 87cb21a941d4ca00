//! Finds what chart 20 and Loki 4 no longer take. That is only known from their upgrade notes, so these rules need
//! files that name such a version.

use ringside_cluster::version::Version;

use super::schema::list_periods;
use super::{RuleContext, TemplateArgs, build_finding};
use crate::source::file::ConfigFile;
use crate::syntax::yaml::Node;
use crate::value::display_value;
use crate::{ConfigFinding, ConfigFlavour, helm};

const SHIPPER_KEY: &str = "storage_config.boltdb_shipper";

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    if has_strict_chart(context.file) {
        let keys = ["minio", "ignoreMinioDeprecation", "bloomCompactor"];
        findings.extend(keys.into_iter().filter_map(|key| check_chart_key(context, key)));
    }
    if let Some((major @ 4.., minor)) = context.file.loki_version {
        check_periods(context.file, &format!("{major}.{minor}"), findings);
        findings.extend(check_store_clients(context));
        findings.extend(check_default_shipper(context, &format!("{major}.{minor}")));
    }
}

/// Whether the chart refuses the top-level keys that it doesn't know.
pub(super) fn has_strict_chart(file: &ConfigFile<'_>) -> bool {
    file.flavour == ConfigFlavour::Helm
        && !file.chart.is_foreign()
        && file.chart_version >= Version::new(20, 0, 0)
}

fn check_chart_key(context: &RuleContext<'_>, key: &str) -> Option<ConfigFinding> {
    let entry = context.file.entry_at(key)?;
    // Without this key, the upgrade would succeed, and delete MinIO.
    if key == "minio" && helm::get_bool(context.file.values(), "minio.enabled", false) != Some(false) {
        return Some(context.finding_for("CHART-REMOVED/minio", key, &[]));
    }
    let fix = context.fix_unknown_key(context.editor().delete_entry(entry), key);
    Some(context.finding_for("CHART-REMOVED", key, &[]).with_fix(fix))
}

fn check_periods(file: &ConfigFile<'_>, version: &str, findings: &mut Vec<ConfigFinding>) {
    for period in list_periods(file) {
        if let Some(store) = file.tree.node_at(period, "store")
            && let Some(name) = store.literal()
            && name != "tsdb"
        {
            findings.push(build_finding(
                "INDEX-REMOVED",
                Some(store.line),
                &[("name", &display_value(name))],
            ));
        }

        for key in ["row_shards", "chunks", "index.tags"] {
            let Some(entry) = file.tree.find(period, key) else { continue };
            let args: &TemplateArgs<'_> =
                &[("key", &key), ("own", &version), ("release", &"4.0"), ("instead", &" from this period")];
            findings.push(build_finding("KEY-REMOVED/known", Some(entry.line), args));
        }
    }
}

/// Whether the chart writes this key unless the values set it to `null`. Deleting the key from the values doesn't help.
pub(super) fn is_written_by_chart(file: &ConfigFile<'_>, key: &str) -> bool {
    key == SHIPPER_KEY
        && file.flavour == ConfigFlavour::Helm
        && !file.chart.is_foreign()
        && file.topology.is_some()
        && (Version::new(6, 0, 0)..=helm::versions::newest_chart_version()).contains(&file.chart_version)
        && !helm::overrides_config(file.values())
        // The user has to delete such a key, because the value that removes the chart's own section leaves it.
        && file.values().node_at(&format!("loki.structuredConfig.{key}")).is_none_or(Node::is_null)
}

fn check_default_shipper(context: &RuleContext<'_>, version: &str) -> Option<ConfigFinding> {
    let path = format!("loki.{SHIPPER_KEY}");
    let values = context.file.values();
    let is_removed =
        [&*path, "loki.storage_config"].iter().any(|path| values.node_at(path).is_some_and(Node::is_null));
    if is_removed || !is_written_by_chart(context.file, SHIPPER_KEY) {
        return None;
    }

    let line = context.line_of(&path).or(context.line_of("loki.image.tag"));
    Some(
        build_finding("KEY-REMOVED/chart", line, &[("own", &version)])
            .with_fix(context.fix_value(&path, "null")),
    )
}

fn check_store_clients(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    const THANOS_KEYS: [&str; 3] =
        ["storage_config.use_thanos_objstore", "storage_config.object_store", "common.storage.object_store"];
    const STORES: [&str; 5] = ["aws", "s3", "gcs", "azure", "swift"];

    let file = context.file;
    let has_choice = THANOS_KEYS.iter().any(|key| file.explicit_entry(key).is_some())
        || file.startup.flags.contains_key("use-thanos-objstore");
    // The chart writes the choice itself.
    if has_choice || context.is_helm() {
        return None;
    }
    let mut keys =
        STORES.iter().flat_map(|it| [format!("storage_config.{it}"), format!("common.storage.{it}")]);
    let key = keys.find(|key| file.explicit_entry(key).is_some())?;
    Some(context.finding_for("STORE-CLIENTS", &key, &[]))
}
