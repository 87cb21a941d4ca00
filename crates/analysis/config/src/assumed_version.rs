//! Makes urgent findings conditional if they rest on a version that the files don't give.

use super::helm::{LAST_WITHOUT_MODES, versions};
use super::source::file::ConfigFile;
use super::{ConfigFinding, ConfigFlavour, ConfigReport, Severity};

/// The major versions of Loki that are tried, each with its last minor version.
const LOKI_VERSIONS: [(u32, u32); 3] = [(3, 7), (2, 9), (1, 6)];

/// Examines the file for each version that it may be for, and leaves it set to the last of them.
pub(super) fn qualify(
    file: &mut ConfigFile<'_>,
    report: &mut ConfigReport,
    examine: impl Fn(&ConfigFile<'_>) -> ConfigReport,
) {
    let assumed = urgent_findings(report);
    if assumed.is_empty() {
        return;
    }
    let mut compare_with = |file: &ConfigFile<'_>, version: &str| {
        let other = urgent_findings(&examine(file));
        // A version with which something else fails is no way out.
        if other.iter().any(|finding| assumed.binary_search(finding).is_err()) {
            return;
        }
        let is_gone = |finding: &ConfigFinding| other.binary_search(&(finding.rule, finding.line)).is_err();
        for finding in report.findings.iter_mut().filter(|it| it.severity == Severity::Act && is_gone(it)) {
            finding
                .make_conditional(&format!("That depends on your version: it does no harm with {version}."));
        }
    };
    if file.flavour == ConfigFlavour::Helm && file.chart.version.is_none() {
        let mode = file.tree.text_at(file.root, "deploymentMode");
        let mut charts =
            versions::possible_versions(|key| file.entry_at(key).is_some(), mode.unwrap_or_default());
        if mode.is_none() {
            charts.push(LAST_WITHOUT_MODES);
        }
        for chart in charts {
            file.set_chart_version(chart);
            file.loki_version = file.loki_version.or_else(|| versions::bundled_loki_version(chart));
            compare_with(file, &format!("chart {chart}"));
        }
    } else if let Some((major, minor)) = bundled_behind_variable(file) {
        file.loki_version = Some((major, minor));
        compare_with(file, &format!("Loki {major}.{minor}, which this chart comes with"));
    } else if file.flavour == ConfigFlavour::Loki && (file.loki_version.is_none() || file.startup.is_guess) {
        let minors = |(major, last): (u32, u32)| (0..=last).rev().map(move |minor| (major, minor));
        for (major, minor) in LOKI_VERSIONS.into_iter().flat_map(minors) {
            file.loki_version = Some((major, minor));
            compare_with(file, &format!("Loki {major}.{minor}"));
        }
    }
}

/// The chart's own Loki, if a variable hides the image's tag. A tag such as `latest` hides nothing.
fn bundled_behind_variable(file: &ConfigFile<'_>) -> Option<(u32, u32)> {
    let tag = file.values().node_at("loki.image.tag")?;
    let is_hidden = file.loki_version.is_none() && tag.literal().is_none();
    versions::bundled_loki_version(file.chart.version?).filter(|_| is_hidden)
}

/// The rule and the line of each, sorted.
fn urgent_findings(report: &ConfigReport) -> Vec<(&'static str, Option<usize>)> {
    let urgent = report.findings.iter().filter(|finding| finding.severity == Severity::Act);
    let mut urgent: Vec<_> = urgent.map(|finding| (finding.rule, finding.line)).collect();
    ringside_engine::base::sort::by(&mut urgent, Ord::cmp);
    urgent
}
