//! Reads the settings that Loki 3 only accepts together with others.

use super::find_likeliest_deployer;
use super::lookup::{Located, Reader};
use super::periods::normalize_day;
use super::process::read_with;
use crate::helm::versions;
use crate::source::file::ConfigFile;
use crate::value::parse_bool;

/// When the schema can store the structured metadata that the limits allow.
pub(crate) enum MetadataSchema {
    Never,
    /// The first day of the period that can, which follows one that can't.
    From(String),
}

/// Loki 2 has neither requirement, and the base of an overlay may meet both.
fn read_for_loki_3<T>(file: &ConfigFile<'_>, read: impl FnOnce(Reader<'_>) -> Option<T>) -> Option<T> {
    const LOKI_2_KEYS: [&str; 3] = [
        "compactor.shared_store",
        "storage_config.boltdb_shipper.shared_store",
        "storage_config.tsdb_shipper.shared_store",
    ];

    let is_loki_2 = match file.loki_version {
        Some((major, _)) => major < 3,
        None => {
            file.retired_chart.is_some()
                || versions::bundled_loki_version(file.chart_version).is_some_and(|(major, _)| major < 3)
                || LOKI_2_KEYS.iter().any(|key| file.explicit_entry(key).is_some())
        }
    };
    if is_loki_2 || file.lacks_base() || file.tree.has_template_branches {
        return None;
    }
    let (deployer, mode) = find_likeliest_deployer(file);
    read_with(file, deployer, mode, read)
}

/// The setting that turns on retention, if there is no store for delete requests.
pub(crate) fn find_retention_without_store(file: &ConfigFile<'_>) -> Option<Located<bool>> {
    read_for_loki_3(file, |reader| {
        let retention = reader.parsed_setting("compactor.retention_enabled", parse_bool, false).ok()?;
        let store = reader.setting("compactor.delete_request_store").ok()?;
        (retention.value && store.is_none_or(|store| store.value.is_empty())).then_some(retention)
    })
}

/// `None` if structured metadata is off, if every period can store it, or if that isn't known.
pub(crate) fn read_metadata_schema(file: &ConfigFile<'_>) -> Option<Located<MetadataSchema>> {
    const FIRST_WITH_METADATA: u32 = 13;

    read_for_loki_3(file, |reader| {
        let metadata =
            reader.parsed_setting("limits_config.allow_structured_metadata", parse_bool, true).ok()?;
        if !metadata.value {
            return None;
        }
        let periods = reader.schema_periods().ok()?;
        let text_at = |period, key| file.tree.node_at(period, key)?.literal();
        let has_metadata = |period| {
            let version: u32 = text_at(period, "schema")?.strip_prefix('v')?.parse().ok()?;
            Some(text_at(period, "store")? == "tsdb" && version >= FIRST_WITH_METADATA)
        };
        let support = periods.iter().map(|period| has_metadata(*period)).collect::<Option<Vec<_>>>()?;
        let schema = match support.iter().position(|has_metadata| *has_metadata) {
            Some(0) => return None,
            Some(index) => MetadataSchema::From(normalize_day(text_at(periods[index], "from")?)?),
            None => MetadataSchema::Never,
        };
        Some(Located { value: schema, line: metadata.line.or(Some(reader.node(*periods.last()?).line)) })
    })
}

/// The day before which Loki refuses to start, because its schema can't store structured metadata yet.
pub(crate) fn read_first_valid_day(file: &ConfigFile<'_>) -> Option<String> {
    match read_metadata_schema(file)?.value {
        MetadataSchema::From(day) => Some(day),
        MetadataSchema::Never => None,
    }
}
