//! The one test for Helm values that lack their base.

use ringside_cluster::version::Version;

use super::file::ConfigFile;
use crate::ConfigFlavour;
use crate::helm::constraint::VersionRange;
use crate::release::documents::Cursor;
use crate::release::installer::Yaml;

/// From this version on, the chart refuses values without a schema.
const SCHEMA_REQUIRED_SINCE: Version = Version::new(6, 0, 0);

/// Each of these has a schema, or brings in a configuration that has one.
const SCHEMA_KEYS: [&str; 6] = [
    "loki.schemaConfig",
    "loki.useTestSchema",
    "loki.structuredConfig.schema_config",
    "loki.config",
    "loki.existingSecretForConfig",
    "loki.configObjectName",
];

/// Whether no chart in `versions` runs Loki with these values alone, so that a running cluster has to have more.
pub(crate) fn lacks_base(values: Cursor<'_>, versions: VersionRange) -> bool {
    let has = |path: &&str| !values.at(path).is_null() && values.at(path).text() != Some("false");
    // The older charts bring a schema of their own, and have no `deploymentMode`.
    let may_be_old = versions.max < SCHEMA_REQUIRED_SINCE
        || versions.min < SCHEMA_REQUIRED_SINCE && !has(&"deploymentMode");
    let suits_old_chart = may_be_old && ["loki.storage.type", "minio.enabled"].iter().any(has);
    !suits_old_chart && !SCHEMA_KEYS.iter().any(has)
}

impl ConfigFile<'_> {
    pub(crate) fn lacks_base(&self) -> bool {
        self.lacks_base_with(self.chart.range)
    }

    pub(super) fn lacks_base_with(&self, versions: VersionRange) -> bool {
        self.flavour == ConfigFlavour::Helm
            && self.retired_chart.is_none()
            && lacks_base(Cursor::new(&self.tree, self.root), versions)
    }
}
