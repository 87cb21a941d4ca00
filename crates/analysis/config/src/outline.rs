//! Reads an `Outline` as if it were the reader's files.

use ringside_cluster::facts::{ChartChoice, ClusterFacts, InstallMethod, Outline, OutlineInstaller};
use ringside_cluster::version::Version;

use crate::examine::{Certainty, examine_with};
use crate::facts::read_for_chart;
use crate::helm::constraint::VersionRange;
use crate::helm::retired;
use crate::helm::versions::boundaries;
use crate::mounts::{Mount, Mounts, Root, Volume};
use crate::source::file::ConfigFile;
use crate::source::startup::Startup;
use crate::source::wrapper::ChartRef;
use crate::{ConfigFinding, ConfigReport, Severity};

/// It leaves out that some values may be unread.
pub fn read_outline(outline: &Outline) -> Option<ClusterFacts> {
    examine_outline(outline)?.facts
}

/// The facts with each chart that the values may be for, oldest first. Each holds until the next one's version.
pub fn read_for_each_chart(outline: &Outline) -> Vec<(Version, ClusterFacts)> {
    let Some(&ChartChoice { range: [min, max], .. }) = outline.chart() else { return Vec::new() };
    let text = format!("{:#}", outline.document);
    let Ok(file) = ConfigFile::read(&text, &to_startup(outline)) else { return Vec::new() };

    let mode = outline.get("deploymentMode").and_then(|mode| mode.as_str()).unwrap_or_default();
    let versions = boundaries(VersionRange { min, max }, |key| outline.has(key), mode);
    let readings =
        versions.into_iter().filter_map(|version| Some((version, read_for_chart(&file, version)?)));
    readings.filter(|(_, facts)| facts.ingesters.known() != Some(0)).collect()
}

/// Also what `config` would warn of, as far as that shows without the masked texts.
pub fn read_with_warnings(outline: &Outline) -> Option<(ClusterFacts, Vec<ConfigFinding>)> {
    let examined = examine_outline(outline)?;
    let mut warnings = examined.findings;
    warnings.retain(|finding| finding.severity > Severity::Note);
    Some((examined.facts?, warnings))
}

/// The version of Loki that `config` and `plan` find in the same files.
pub fn loki_version(outline: &Outline) -> Option<(u32, u32)> {
    let text = format!("{:#}", outline.document);
    ConfigFile::read(&text, &to_startup(outline)).ok()?.loki_version
}

fn to_startup(outline: &Outline) -> Startup {
    let mut startup = Startup { omits_fixes: true, omits_other_charts: true, ..Startup::default() };
    match outline.installer.clone() {
        OutlineInstaller::Chart(ChartChoice { name, version, range: [min, max], .. }) => {
            startup.chart = Some(ChartRef { name, version, range: VersionRange { min, max } });
        }
        OutlineInstaller::Other(launcher) => {
            startup.ingester_count = (launcher.platform != InstallMethod::Process).then_some(1);
            startup.ingester_target = launcher.target;
            startup.platform = Some(launcher.platform);
            startup.version = launcher.loki_version;
            startup.mounts = vec![Mounts {
                list: launcher.mounts.iter().map(|path| Mount::new(path, Volume::Persistent)).collect(),
                root: if launcher.has_all_mounts { Root::Container } else { Root::Unknown },
                working_dir: String::new(),
            }];
            startup.has_all_mounts = launcher.has_all_mounts;
        }
    }
    startup
}

fn examine_outline(outline: &Outline) -> Option<ConfigReport> {
    let text = format!("{:#}", outline.document);
    let mut examined = examine_with(&text, &to_startup(outline), Certainty::Proven).ok()?;
    // Masks make every command look unknown. The outline itself says whether the files had leftovers.
    examined.facts.iter_mut().for_each(|facts| facts.unread.clear());
    Some(examined)
}

/// Takes a version such as `6.55.0`, a chart such as `loki-6.55.0`, or the whole line of `helm list` with it.
pub fn parse_chart(text: &str) -> Option<(Option<&str>, Version)> {
    let named = text.split_whitespace().find_map(|word| {
        let (name, version) = word.rsplit_once('-')?;
        let is_known = name == "loki" || retired::find(name, None).is_some();
        is_known.then_some((Some(name), Version::parse(version)?))
    });
    named.or_else(|| Some((None, Version::parse(text.trim())?)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outline_has_the_same_version_of_loki_as_its_values() {
        let cases = [
            ("6.55.0", "", Some((3, 6))),
            ("6.55.0", "loki: {image: {tag: 2.9.4}}", Some((2, 9))),
            ("6.55.0", "loki: {image: {tag: latest}}", None),
            ("18.11.0", "loki: {image: {tag: 3.1.0}}\nbackend: {image: {tag: 4.0.0}}", Some((4, 0))),
            // Simple scalable mode has no single binary, so its tag has no effect.
            ("18.11.0", "singleBinary: {image: {tag: 2.9.4}}", Some((3, 7))),
        ];

        for (chart, tags, expected) in cases {
            let values = format!(
                "deploymentMode: SimpleScalable\nwrite: {{replicas: 3}}\nminio: {{enabled: true}}\n{tags}\n"
            );
            let startup = Startup {
                chart: ChartRef::default().with_version(Version::parse(chart).unwrap()).into(),
                ..Startup::default()
            };
            let facts = examine_with(&values, &startup, Certainty::Proven).unwrap().facts.unwrap();

            assert_eq!(ConfigFile::read(&values, &startup).unwrap().loki_version, expected, "{values}");
            assert_eq!(loki_version(&facts.files.outline.unwrap()), expected, "{values}");
        }
    }

    #[test]
    fn no_fact_that_the_table_tries_changes_between_two_boundaries() {
        const TRIED: [&str; 6] = ["mode", "ingesters", "volumes", "flush_on_shutdown", "unready_pods", "how"];

        for (mode, pods) in
            [("SingleBinary", "singleBinary"), ("SimpleScalable", "write"), ("Distributed", "ingester")]
        {
            let values =
                format!("deploymentMode: {mode}\n{pods}: {{replicas: 3}}\nloki: {{storage: {{type: s3}}}}\n");
            let file = ConfigFile::read(&values, &Startup::default()).unwrap();
            let read = |version| {
                read_for_chart(&file, version).map(|facts| TRIED.map(|name| facts.get(name).assumed()))
            };

            for [from, next] in
                boundaries(file.chart.range, |key| key == "deploymentMode", mode).array_windows()
            {
                let (major, minor) = next.major_minor();
                let last = match minor {
                    0 => Version::new(major - 1, 99, 0),
                    _ => Version::new(major, minor - 1, 99),
                };
                assert_eq!(read(*from), read(last.max(*from)), "{mode}, from {from} until {next}");
            }
        }
    }
}
