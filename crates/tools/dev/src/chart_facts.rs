//! The `chart-facts` command: derives the table from which `plan` judges values without Helm.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;
use std::{fs, io};

use clap::Args;
use ringside_plan::{ChartRelease, derive_chart_facts};

use crate::Report;

/// Derive the table of what the Helm chart's values do, by rendering its releases.
#[derive(Args)]
pub(crate) struct ChartFactsCommand {
    /// A folder with an unpacked chart for each release, named after its version
    charts: PathBuf,
}

impl ChartFactsCommand {
    pub(crate) fn run(&self) -> Result<Report, Box<dyn Error>> {
        let mut releases = Vec::new();
        for folder in entries(&self.charts)? {
            let read = |name: &str| crate::read(&folder.join(name));
            let release = ChartRelease::parse(
                &read("Chart.yaml")?,
                &read("values.yaml")?,
                &read_all(&folder.join("templates"))?,
            );
            releases.extend(release.map_err(|error| format!("{}: {error}", folder.display()))?);
        }
        // A Helm that can't be run must not pass for one that refuses the values.
        let failure = OnceLock::new();
        let render = |release: &ChartRelease, values: &str| {
            let manifests = self.render(release, values);
            manifests.map_err(|error| failure.set(error)).ok().flatten()
        };
        let table = derive_chart_facts(releases, &render)?;
        match failure.into_inner() {
            Some(error) => Err(format!("helm can’t be run: {error}").into()),
            None => Ok(Report { text: table, has_passed: true }),
        }
    }

    /// `None` if the chart refuses the values.
    fn render(&self, release: &ChartRelease, values: &str) -> io::Result<Option<String>> {
        let file = tempfile::NamedTempFile::new()?;
        fs::write(&file, values)?;
        // The changed values have the right shape, but not always a type that the chart's schema allows.
        let options = ["template", "--is-upgrade", "--skip-tests", "--skip-schema-validation", "--values"];
        let chart = self.charts.join(release.version());
        let output = Command::new("helm").args(options).arg(file.path()).arg("loki").arg(chart).output()?;
        match output.status.code() {
            Some(code) => Ok((code == 0).then(|| String::from_utf8_lossy(&output.stdout).into_owned())),
            None => Err(io::Error::other(output.status.to_string())),
        }
    }
}

fn entries(folder: &Path) -> Result<Vec<PathBuf>, String> {
    let paths = fs::read_dir(folder).and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect());
    paths.map_err(|error| format!("{}: {error}", folder.display()))
}

/// The text of all files below `path`.
fn read_all(path: &Path) -> Result<String, String> {
    if path.is_dir() { entries(path)?.iter().map(|path| read_all(path)).collect() } else { crate::read(path) }
}
