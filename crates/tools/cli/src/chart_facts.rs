//! `ringside chart-facts`: for maintainers, derives the table from which `plan` judges values without Helm.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::Duration;

use clap::Args;
use ringside_plan::{ChartRelease, derive_chart_facts};

use crate::CommandOutcome;
use crate::input::{self, InputError, Limit};
use crate::plan::helm::Helm;

const HELM_TIMEOUT: Duration = Duration::from_secs(120);

#[derive(Args)]
pub(crate) struct ChartFactsCommand {
    /// A folder with an unpacked chart for each release, named after its version
    charts: PathBuf,
}

impl ChartFactsCommand {
    pub(crate) fn run(&self) -> Result<(String, CommandOutcome), InputError> {
        let mut releases = Vec::new();
        for folder in entries(&self.charts)? {
            let read = |name: &str| input::read(&folder.join(name), Limit::ClusterFiles);
            let release = ChartRelease::parse(
                &read("Chart.yaml")?,
                &read("values.yaml")?,
                &read_all(&folder.join("templates"))?,
            );
            releases.extend(
                release.map_err(|error| InputError::scenario(format!("{}: {error}", folder.display())))?,
            );
        }
        // A Helm that can't be run must not pass for one that refuses the values.
        let failure = OnceLock::new();
        let render = |release: &ChartRelease, values: &str| {
            let manifests = self.render(release, values);
            manifests.map_err(|error| failure.set(error)).ok().flatten()
        };
        let table = derive_chart_facts(releases, &render).map_err(InputError::scenario)?;
        failure.into_inner().map_or(Ok((table, CommandOutcome::Healthy)), Err)
    }

    fn render(&self, release: &ChartRelease, values: &str) -> Result<Option<String>, InputError> {
        let helm = Helm::new(HELM_TIMEOUT)?;
        // The changed values have the right shape, but not always a type that the chart's schema allows.
        let options = ["template", "--is-upgrade", "--skip-tests", "--skip-schema-validation", "--values"];
        let mut arguments = options.map(Into::into).to_vec();
        arguments.extend([
            helm.write_values(0, values)?.into(),
            "loki".into(),
            self.charts.join(release.version()).into(),
        ]);
        Ok(helm.run(&arguments)?.ok())
    }
}

fn entries(folder: &Path) -> Result<Vec<PathBuf>, InputError> {
    let paths = fs::read_dir(folder).and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect());
    paths.map_err(|error| InputError::scenario(format!("{}: {error}", folder.display())))
}

/// The text of all files below `path`.
fn read_all(path: &Path) -> Result<String, InputError> {
    if path.is_dir() {
        entries(path)?.iter().map(|path| read_all(path)).collect()
    } else {
        input::read(path, Limit::ClusterFiles)
    }
}
