//! The Helm mode of `plan`: renders both sides of a change with the user's own `helm`.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use clap::Args;
use ringside::base::go::duration;
use ringside::base::redact::redact;
use ringside::doctor::config::MAX_BYTES;
use ringside::plan::{HelmInput, HelmObstacle, MAX_MANIFEST_BYTES, MissingInput, PlanRequest, ValuesLayer};

use crate::input::{self, InputError};
use crate::terminal::Progress;

const VERSION_PLACEHOLDER: &str = "{version}";
const POLL_INTERVAL: Duration = Duration::from_millis(10);

#[derive(Args)]
#[command(next_help_heading = "Render with Helm")]
#[command(group = clap::ArgGroup::new("rendering").args(["chart", "helm"]).multiple(true).requires("new"))]
pub(crate) struct HelmArgs {
    /// Render both files with this chart: a folder, an archive, or a reference that Helm downloads. {version} in a path is replaced
    #[arg(long, value_name = "CHART")]
    chart: Option<String>,
    /// Render with the chart that the files name (Flux, Argo CD, Kustomize, Chart.yaml); Helm downloads it
    #[arg(long)]
    helm: bool,
    /// The current chart, if it is another one
    #[arg(long, value_name = "CHART", requires = "rendering")]
    old_chart: Option<String>,
    /// The chart's version [default: the one that the files name]
    #[arg(long = "version", id = "chart_version", value_name = "VERSION", requires = "rendering")]
    version: Option<String>,
    /// The current version, if it is another one
    #[arg(long, value_name = "VERSION", requires = "rendering")]
    old_version: Option<String>,
    /// A layer of values under both files; repeatable
    #[arg(short = 'f', long = "values", value_name = "FILE", requires = "rendering")]
    layers: Vec<PathBuf>,
    /// A layer of values that overrides both files; repeatable
    #[arg(long = "overlay", value_name = "FILE", requires = "rendering")]
    overlays: Vec<PathBuf>,
    /// The release's name [default: the one that the files name, or loki]
    #[arg(long, value_name = "NAME", requires = "rendering")]
    release: Option<String>,
    /// The release's namespace
    #[arg(short, long, value_name = "NAME", requires = "rendering")]
    namespace: Option<String>,
    /// How long each run of Helm may take
    #[arg(long, value_name = "DURATION", value_parser = duration::parse, default_value = "2m")]
    helm_timeout: Duration,
}

/// Why there are no manifests: an answer about the change, or an error of the command.
pub(crate) enum RenderFailure {
    Obstacle(HelmObstacle),
    Input(InputError),
}

impl From<InputError> for RenderFailure {
    fn from(error: InputError) -> Self {
        Self::Input(error)
    }
}

impl From<HelmObstacle> for RenderFailure {
    fn from(obstacle: HelmObstacle) -> Self {
        Self::Obstacle(obstacle)
    }
}

/// One side of the change.
struct Side {
    input: HelmInput,
    chart: Chart,
    /// For each input file, the folders in which to look for the files that it names.
    folders: Vec<Vec<PathBuf>>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Chart {
    Local(PathBuf),
    Remote { reference: String, repository: Option<String>, version: String },
}

impl HelmArgs {
    pub(crate) fn is_requested(&self) -> bool {
        self.helm || self.chart.is_some()
    }

    /// Replaces the files in `request`, which were read from `paths`, with their manifests.
    pub(crate) fn render(
        &self,
        mut request: PlanRequest,
        paths: [&Path; 2],
    ) -> Result<PlanRequest, RenderFailure> {
        let (old_text, new_text) = request.resolve_texts().map_err(InputError::scenario)?;
        let old_chart = self.old_chart.as_ref().or(self.chart.as_ref());
        let old_version = self.old_version.as_ref();
        let old = self.read_side(&old_text, &paths, old_chart, [old_version, self.version.as_ref()])?;
        let new = self.read_side(
            &new_text,
            &[paths[1], paths[0]],
            self.chart.as_ref(),
            [self.version.as_ref(), None],
        )?;
        let identity = |input: &HelmInput| {
            (
                input.chart.as_ref().and_then(|chart| chart.rsplit('/').next()).map(str::to_owned),
                input.version.clone(),
            )
        };
        if old.chart == new.chart && identity(&old.input) != identity(&new.input) {
            return Err(HelmObstacle::OneChartForTwoVersions.into());
        }
        let mut helm = Helm::new(self.helm_timeout)?;
        request.old = self.template(&mut helm, &old)?.map_err(HelmObstacle::OldRefused)?;
        request.new = self.template(&mut helm, &new)?.map_err(HelmObstacle::NewRefused)?;
        for name in [&mut request.old_name, &mut request.new_name] {
            name.push_str(", rendered");
        }
        if !new.input.recreated_components.is_empty() && helm.has_recreate_job(&new.chart)? {
            let components = new.input.recreated_components.into_iter().collect::<Vec<_>>().join(",");
            request.settings.entry("recreated".to_owned()).or_insert(components);
        }
        Ok(request)
    }

    /// `paths` has this side's file first. The version is the first of `versions`, or the one in the files,
    /// or the last of `versions`.
    fn read_side(
        &self,
        text: &str,
        paths: &[&Path; 2],
        chart: Option<&String>,
        versions: [Option<&String>; 2],
    ) -> Result<Side, RenderFailure> {
        let read =
            |paths: &[PathBuf]| paths.iter().map(|path| read_values(path)).collect::<Result<Vec<_>, _>>();
        let texts = [read(&self.layers)?, vec![text.to_owned()], read(&self.overlays)?].concat();
        let alone = |path| vec![PathBuf::as_path(path)];
        let files =
            self.layers.iter().map(alone).chain([paths.to_vec()]).chain(self.overlays.iter().map(alone));
        let files: Vec<_> = files.collect();
        let mut input = HelmInput::read(&texts.iter().map(String::as_str).collect::<Vec<_>>())
            .map_err(|(index, error)| InputError::in_file(files[index][0], error))?;
        if let Some(missing) = input.missing.first() {
            return Err(HelmObstacle::Missing(missing.clone()).into());
        }
        input.version = versions[0].cloned().or(input.version.take()).or(versions[1].cloned());
        let folder_of = |path: &&Path| path.parent().unwrap_or(Path::new("")).to_owned();
        let folders = files.iter().map(|paths| paths.iter().map(folder_of).collect()).collect();
        Ok(Side { chart: choose_chart(chart, &input)?, input, folders })
    }

    /// The manifests of `side`, or the message with which Helm refuses it.
    fn template(&self, helm: &mut Helm, side: &Side) -> Result<Result<String, String>, RenderFailure> {
        let mut arguments: Vec<OsString> =
            vec!["template".into(), "--is-upgrade".into(), "--skip-tests".into()];
        if let Some(namespace) = self.namespace.as_ref().or(side.input.namespace.as_ref()) {
            arguments.push(format!("--namespace={namespace}").into());
        }
        for layer in &side.input.layers {
            let values = match layer {
                ValuesLayer::Set(assignment) => {
                    arguments.push(format!("--set={assignment}").into());
                    continue;
                }
                ValuesLayer::SetString(assignment) => {
                    arguments.push(format!("--set-string={assignment}").into());
                    continue;
                }
                ValuesLayer::Yaml(text) => text.clone(),
                ValuesLayer::File { path, input } => {
                    let found = side.folders[*input]
                        .iter()
                        .map(|folder| folder.join(path))
                        .find(|path| path.is_file());
                    read_values(
                        &found.ok_or_else(|| HelmObstacle::Missing(MissingInput::Values(path.clone())))?,
                    )?
                }
            };
            let path = helm.write_values(arguments.len(), &values)?;
            arguments.extend(["--values".into(), path.into()]);
        }
        let release = self.release.as_deref().or(side.input.release_name.as_deref()).unwrap_or("loki");
        // Names from the files must not be taken for options.
        arguments.extend(["--".into(), release.into(), helm.local_path(&side.chart)?.into()]);
        Ok(helm.run(&arguments)?.map(|manifests| manifests + &side.input.other_objects))
    }
}

fn read_values(path: &Path) -> Result<String, InputError> {
    let text = input::read(path, MAX_BYTES)?;
    if text.len() > MAX_BYTES {
        return Err(InputError::in_file(path, format!("values may be at most {} MiB", MAX_BYTES >> 20)));
    }
    Ok(text)
}

/// The chart that was given, or else the one that the files name.
fn choose_chart(given: Option<&String>, input: &HelmInput) -> Result<Chart, HelmObstacle> {
    let version = || input.version.clone().ok_or(HelmObstacle::NoVersion);
    let (reference, repository) = match (given, &input.chart) {
        (Some(path), _) if path.contains(VERSION_PLACEHOLDER) => {
            let version = Some(version()?).filter(|version| !version.contains(['/', '\\']));
            return Ok(Chart::Local(
                path.replace(VERSION_PLACEHOLDER, &version.ok_or(HelmObstacle::NoVersion)?).into(),
            ));
        }
        (Some(path), _) if Path::new(path).exists() || path.starts_with(['.', '/']) => {
            return Ok(Chart::Local(path.into()));
        }
        (Some(reference), _) => (reference, None),
        (None, Some(name)) if name.starts_with("oci://") || input.repository.is_some() => {
            (name, input.repository.clone())
        }
        (None, _) => return Err(HelmObstacle::NoChart),
    };
    Ok(Chart::Remote { reference: reference.clone(), repository, version: version()? })
}

fn temporary_file_error(error: std::io::Error) -> InputError {
    InputError::scenario(format!("a temporary file for Helm can’t be used: {error}"))
}

/// Runs Helm, with a temporary folder for its input and output.
pub(crate) struct Helm {
    folder: PathBuf,
    timeout: Duration,
    downloads: BTreeMap<Chart, PathBuf>,
}

impl Helm {
    pub(crate) fn new(timeout: Duration) -> Result<Self, InputError> {
        let nanos = std::time::UNIX_EPOCH.elapsed().unwrap_or_default().subsec_nanos();
        let folder = std::env::temp_dir().join(format!("ringside-{}-{nanos}", std::process::id()));
        let builder = &mut fs::DirBuilder::new();
        // Values and manifests hold credentials.
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(builder, 0o700);
        builder.create(&folder).map_err(temporary_file_error)?;
        Ok(Self { folder, timeout, downloads: BTreeMap::new() })
    }

    pub(crate) fn write_values(&self, index: usize, values: &str) -> Result<PathBuf, InputError> {
        let path = self.folder.join(format!("values-{index}.yaml"));
        fs::write(&path, values).map_err(temporary_file_error)?;
        Ok(path)
    }

    /// Downloading is a step of its own, so that its failure isn't taken for a refusal of the values.
    fn local_path(&mut self, chart: &Chart) -> Result<PathBuf, InputError> {
        let (reference, repository, version) = match chart {
            Chart::Local(path) if path.exists() => return Ok(path.clone()),
            Chart::Local(path) => return Err(InputError::in_file(path, "there is no such chart")),
            Chart::Remote { reference, repository, version } => (reference, repository, version),
        };
        if let Some(path) = self.downloads.get(chart) {
            return Ok(path.clone());
        }
        let folder = self.folder.join(format!("chart-{}", self.downloads.len()));
        fs::create_dir(&folder).map_err(temporary_file_error)?;
        let mut arguments: Vec<OsString> = vec![
            "pull".into(),
            format!("--version={version}").into(),
            "--destination".into(),
            folder.clone().into(),
        ];
        arguments.extend(repository.iter().map(|url| format!("--repo={url}").into()));
        arguments.extend(["--".into(), reference.into()]);
        let failure = |message: &str| {
            let message = format!("Helm can’t download {reference} {version}: {message}");
            InputError::scenario(redact(&message).split_whitespace().collect::<Vec<_>>().join(" "))
        };
        self.run(&arguments)?.map_err(|message| failure(&message))?;
        let archive = input::list_files(&folder)?.pop().ok_or_else(|| failure("it wrote no archive"))?;
        self.downloads.insert(chart.clone(), archive.clone());
        Ok(archive)
    }

    /// Whether the chart knows `statefulSetRecreateJob`. Older versions ignore the key.
    fn has_recreate_job(&mut self, chart: &Chart) -> Result<bool, InputError> {
        let arguments = ["show".into(), "values".into(), "--".into(), self.local_path(chart)?.into()];
        Ok(self.run(&arguments)?.is_ok_and(|values| values.contains("statefulSetRecreateJob:")))
    }

    /// Helm's output, or its message if it fails. Both go to files, because a full pipe would block it.
    pub(crate) fn run(&self, arguments: &[OsString]) -> Result<Result<String, String>, InputError> {
        let [output, messages] = ["output", "messages"].map(|name| self.folder.join(name));
        let create = |path: &Path| File::create(path).map_err(temporary_file_error);
        let mut command = Command::new("helm");
        command.args(arguments).stdin(Stdio::null()).stdout(create(&output)?).stderr(create(&messages)?);
        let cannot_run = |error: std::io::Error| match error.kind() {
            std::io::ErrorKind::NotFound => InputError::scenario(
                "helm isn’t on the PATH: install it (https://helm.sh/docs/intro/install/), or give two files of rendered manifests",
            ),
            _ => InputError::scenario(format!("helm can’t be run: {error}")),
        };
        let progress = Progress::new();
        let action = arguments.first().map(|action| action.to_string_lossy()).unwrap_or_default();
        let (mut child, mut waited) = (command.spawn().map_err(cannot_run)?, Duration::ZERO);
        let status = loop {
            if let Some(status) = child.try_wait().map_err(cannot_run)? {
                break status;
            }
            if waited > self.timeout {
                let _ = child.kill().and_then(|()| child.wait());
                return Err(InputError::scenario(format!(
                    "helm didn’t finish within {} and was stopped: check that it can reach the chart, or raise --helm-timeout",
                    duration::format(self.timeout)
                )));
            }
            progress.set(&format!("Waiting for helm {action}: {} s", waited.as_secs()));
            std::thread::sleep(POLL_INTERVAL);
            waited += POLL_INTERVAL;
        };
        match status.code() {
            Some(0) => Ok(Ok(input::read(&output, MAX_MANIFEST_BYTES)?)),
            Some(_) => Ok(Err(error_message(&input::read(&messages, MAX_BYTES)?))),
            None => Err(InputError::scenario(format!("helm was ended from outside ({status})"))),
        }
    }
}

impl Drop for Helm {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.folder);
    }
}

/// Helm's error without the warnings before it, which quote values, and without its advice on `--debug`.
fn error_message(messages: &str) -> String {
    let error = messages.split_once("Error: ").map_or(messages, |(_, error)| error);
    // A failure inside `tpl` quotes the whole template before it names the cause.
    let cause = error.rsplit_once(": template: ").map_or(error, |(_, cause)| cause);
    cause.split("Use --debug flag").next().unwrap_or_default().trim().to_owned()
}
