//! The Helm mode of `plan`: renders both sides of a change with the user's own `helm`.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use clap::Args;
use ringside_engine::base::go::duration;
use ringside_engine::base::redact::redact;
use ringside_plan::context::{MissingOld, PlanContext};
use ringside_plan::{HelmInput, HelmObstacle, MissingInput, PlanRequest, ValuesLayer};

use super::base::{Base, copy_folder, resolve};
use super::process::Scratch;
use crate::input::{self, InputError, Limit};

const VERSION_PLACEHOLDER: &str = "{version}";

#[derive(Args)]
#[command(next_help_heading = "Render with Helm")]
#[command(group = clap::ArgGroup::new("rendering").args(["chart", "helm"]).multiple(true).requires("other_side"))]
pub(crate) struct HelmArgs {
    /// Render both files with this chart: a folder, an archive, or a reference that Helm downloads. In a path, {version} is replaced with the chart's version
    #[arg(long, value_name = "CHART")]
    chart: Option<String>,
    /// Render with the chart that the files name (Flux, Argo CD, Kustomize, Chart.yaml); Helm downloads it
    #[arg(long)]
    helm: bool,
    /// The current chart, if it differs from the new chart
    #[arg(long, value_name = "CHART", requires = "rendering")]
    old_chart: Option<String>,
    /// The chart's version [default: the one that the files name]
    #[arg(long = "version", id = "chart_version", value_name = "VERSION", requires = "rendering")]
    version: Option<String>,
    /// The current chart's version, if it differs from the new version
    #[arg(long, value_name = "VERSION", requires = "rendering")]
    old_version: Option<String>,
    /// A layer of values that both files override; repeatable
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
    /// Helm refuses values that it never gets in this form, because helmfile fills them in first.
    UnfilledTemplates,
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
    /// The values files that the inputs name, each with whether it was only found beside the other side.
    named_files: Vec<(PathBuf, bool)>,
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

    pub(super) const fn has_old_chart(&self) -> bool {
        self.old_chart.is_some() || self.old_version.is_some()
    }

    /// Replaces the files in `request`, which were read from `paths`, with their manifests.
    pub(super) fn render(
        &self,
        mut request: PlanRequest,
        paths: [&Path; 2],
        base: Option<&Base>,
        context: &mut PlanContext,
    ) -> Result<PlanRequest, RenderFailure> {
        let (old_text, new_text) = request.resolve_texts().map_err(InputError::scenario)?;
        let old_chart = self.old_chart.as_ref().or(self.chart.as_ref());
        let version = self.version.as_ref();
        let is_new_file = context.missing_old.is_some();
        let old_source = if is_new_file { &new_text } else { &old_text };
        let mut old =
            self.read_side(old_source, paths, old_chart, [self.old_version.as_ref(), version], base)?;
        let new =
            self.read_side(&new_text, [paths[1], paths[0]], self.chart.as_ref(), [version, None], None)?;
        if base.is_none() {
            let shared =
                old.named_files.iter().find(|(path, _)| new.named_files.iter().any(|it| it.0 == *path));
            context.is_borrowed = shared.is_some_and(|(_, is_borrowed)| *is_borrowed);
            // With equal files, the change can only be in one that both sides got.
            if context.is_borrowed || old_text == new_text && !self.has_old_chart() {
                let shared = shared.map(|(path, _)| path).or(self.overlays.first()).or(self.layers.first());
                context.shared_file =
                    shared.map(|path| input::display_name(path)).or(context.shared_file.take());
            }
        }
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
        let is_same_chart = old.chart == new.chart;
        if is_same_chart && let Chart::Local(chart) = &mut old.chart {
            *chart = self.chart_as_it_was(&helm, chart, paths[1], base)?;
        }
        (request.old, request.new) = match (self.template(&mut helm, &old)?, self.template(&mut helm, &new)?)
        {
            (_, Ok(new)) if is_new_file => (String::new(), new),
            (Ok(old), new) => (old, new.map_err(HelmObstacle::NewRefused)?),
            // Another chart may only have been kinder to the same incomplete values.
            (Err(_), Ok(new)) if is_same_chart => {
                context.missing_old = Some(MissingOld::Repaired);
                (String::new(), new)
            }
            (Err(message), _) => return Err(HelmObstacle::OldRefused(message).into()),
        };
        for name in [&mut request.old_name, &mut request.new_name] {
            name.push_str(", rendered");
        }
        if !new.input.recreated_components.is_empty() && helm.has_recreate_job(&new.chart)? {
            let components = new.input.recreated_components.into_iter().collect::<Vec<_>>().join(",");
            request.settings.entry("recreated".to_owned()).or_insert(components);
        }
        Ok(request)
    }

    /// A local chart may change with the values, and a wrapper chart may hold the new ones as its defaults.
    fn chart_as_it_was(
        &self,
        helm: &Helm,
        chart: &Path,
        new_values: &Path,
        base: Option<&Base>,
    ) -> Result<PathBuf, RenderFailure> {
        if let Some(base) = base {
            let old = base.old_path(chart)?.ok_or(HelmObstacle::NoChart)?;
            let version = |chart: &Path| dependency_of(chart).map(|input| input.version);
            // Helm would render whichever version was downloaded into charts/.
            if version(&old) != version(chart) && !base.differs(&chart.join("charts")) {
                if !self.helm {
                    return Err(HelmObstacle::OneChartForTwoVersions.into());
                }
                helm.run(&["dependency".into(), "update".into(), old.clone().into()])?
                    .map_err(HelmObstacle::OldRefused)?;
            }
            return Ok(old);
        }
        if resolve(&chart.join("values.yaml")) != resolve(new_values) {
            return Ok(chart.to_owned());
        }
        let copy = helm.scratch.path().join("old-chart");
        copy_folder(chart, &copy)
            .and_then(|()| fs::remove_file(copy.join("values.yaml")))
            .map_err(temporary_file_error)?;
        Ok(copy)
    }

    /// `paths` has this side's file first. The version is the first of `versions`, or the one in the files,
    /// or the last of `versions`.
    fn read_side(
        &self,
        text: &str,
        paths: [&Path; 2],
        chart: Option<&String>,
        versions: [Option<&String>; 2],
        base: Option<&Base>,
    ) -> Result<Side, RenderFailure> {
        let locate = |path: &Path| base.map_or_else(|| Ok(Some(path.to_owned())), |base| base.old_path(path));
        let read_one =
            |path: &PathBuf| locate(path)?.map_or_else(|| Ok(String::new()), |path| read_values(&path));
        let read = |paths: &[PathBuf]| paths.iter().map(read_one).collect::<Result<Vec<_>, _>>();
        let find = |name: &str, beside: &[&Path]| -> Result<_, InputError> {
            let found: Vec<_> =
                beside.iter().map(|it| locate(&named_by(it, name))).collect::<Result<_, _>>()?;
            Ok(found.into_iter().flatten().zip([false, true]).find(|(path, _)| path.is_file()))
        };
        let lacks_defaults = paths.iter().any(|path| path.ends_with("Chart.yaml"))
            && !self.layers.iter().chain(&self.overlays).any(|path| path.ends_with("values.yaml"));
        let mut named_files =
            Vec::from_iter(if lacks_defaults { find("values.yaml", &paths)? } else { None });
        let layers: Vec<_> = named_files.iter().map(|(path, _)| path).chain(&self.layers).cloned().collect();
        let texts = [read(&layers)?, vec![text.to_owned()], read(&self.overlays)?].concat();
        let alone = |path| vec![PathBuf::as_path(path)];
        let files = layers.iter().map(alone).chain([paths.to_vec()]).chain(self.overlays.iter().map(alone));
        let files: Vec<_> = files.collect();
        let mut input = HelmInput::read(&texts.iter().map(String::as_str).collect::<Vec<_>>())
            .map_err(|(index, error)| InputError::in_file(files[index][0], error))?;
        if let Some(missing) = input.missing.first() {
            return Err(HelmObstacle::Missing(missing.clone()).into());
        }
        input.version = versions[0].cloned().or(input.version.take()).or(versions[1].cloned());
        let is_wrapper = |chart: &Path| dependency_of(chart).is_some() || chart.join("charts/loki").is_dir();
        // A wrapper chart takes its values as they are, with the level for Loki's chart.
        if input.release_name.is_none() && chart.is_some_and(|chart| is_wrapper(Path::new(chart))) {
            input.layers = texts.into_iter().map(ValuesLayer::Yaml).collect();
        }
        for layer in &mut input.layers {
            let ValuesLayer::File { path, input } = layer else { continue };
            let missing = HelmObstacle::Missing(MissingInput::Values(path.clone()));
            let found = find(path, &files[*input])?.ok_or(missing)?;
            *layer = ValuesLayer::Yaml(read_values(&found.0)?);
            named_files.push(found);
        }
        Ok(Side { chart: choose_chart(chart, &input)?, input, named_files })
    }

    /// The manifests of `side`, or the message with which Helm refuses it.
    fn template(&self, helm: &mut Helm, side: &Side) -> Result<Result<String, String>, RenderFailure> {
        let mut arguments: Vec<OsString> =
            vec!["template".into(), "--is-upgrade".into(), "--skip-tests".into()];
        if let Some(namespace) = self.namespace.as_ref().or(side.input.namespace.as_ref()) {
            arguments.push(format!("--namespace={namespace}").into());
        }
        for layer in &side.input.layers {
            match layer {
                ValuesLayer::Set(assignment) => arguments.push(format!("--set={assignment}").into()),
                ValuesLayer::SetString(assignment) => {
                    arguments.push(format!("--set-string={assignment}").into())
                }
                ValuesLayer::Yaml(values) => {
                    arguments.extend(["--values".into(), helm.write_values(arguments.len(), values)?.into()])
                }
                ValuesLayer::File { .. } => unreachable!("read_side has read it"),
            }
        }
        let release = self.release.as_deref().or(side.input.release_name.as_deref()).unwrap_or("loki");
        // Names from the files must not be taken for options.
        arguments.extend(["--".into(), release.into(), helm.local_path(&side.chart)?.into()]);
        let result = helm.run(&arguments)?;
        if result.is_err() && side.input.layers.iter().any(calls_helmfile) {
            return Err(RenderFailure::UnfilledTemplates);
        }
        Ok(result.map(|manifests| manifests + &side.input.other_objects))
    }
}

/// Whether a template in these values uses something that only helmfile has.
fn calls_helmfile(layer: &ValuesLayer) -> bool {
    const NAMES: [&str; 9] = [
        "requiredEnv",
        "env",
        "exec",
        "envExec",
        "readFile",
        "fetchSecretValue",
        "expandSecretRefs",
        ".Environment",
        ".StateValues",
    ];

    let ValuesLayer::Yaml(values) = layer else { return false };
    let actions = values.split("{{").skip(1).filter_map(|rest| Some(rest.split_once("}}")?.0));
    let mut words = actions.flat_map(|action| action.split([' ', '(', '|']));
    words.any(|word| {
        NAMES
            .iter()
            .any(|name| word.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('.')))
    })
}

/// Where the values are that `file` calls `name`. Argo CD's `$values/` is the root of the repository.
fn named_by(file: &Path, name: &str) -> PathBuf {
    let root = resolve(file).ancestors().find(|folder| folder.join(".git").exists()).map(Path::to_owned);
    let below_root = name.strip_prefix('$').and_then(|name| Some(root?.join(name.split_once('/')?.1)));
    below_root.unwrap_or_else(|| file.with_file_name(name))
}

/// What the Chart.yaml in a folder says about Loki's chart, if it depends on it.
fn dependency_of(chart: &Path) -> Option<HelmInput> {
    HelmInput::read(&[&read_values(&chart.join("Chart.yaml")).ok()?])
        .ok()
        .filter(|input| input.chart.is_some())
}

fn read_values(path: &Path) -> Result<String, InputError> {
    input::read(path, Limit::ClusterFiles)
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
    scratch: Scratch,
    timeout: Duration,
    downloads: BTreeMap<Chart, PathBuf>,
}

impl Helm {
    pub(crate) fn new(timeout: Duration) -> Result<Self, InputError> {
        Ok(Self {
            scratch: Scratch::new().map_err(temporary_file_error)?,
            timeout,
            downloads: BTreeMap::new(),
        })
    }

    pub(crate) fn write_values(&self, index: usize, values: &str) -> Result<PathBuf, InputError> {
        let path = self.scratch.path().join(format!("values-{index}.yaml"));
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
        let folder = self.scratch.path().join(format!("chart-{}", self.downloads.len()));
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

    /// Helm's output, or its message if it fails.
    pub(crate) fn run(&self, arguments: &[OsString]) -> Result<Result<String, String>, InputError> {
        let output =
            self.scratch.run(Command::new("helm").args(arguments), self.timeout).map_err(|error| {
                InputError::scenario(match error.kind() {
                    std::io::ErrorKind::NotFound => {
                        "helm isn’t on the PATH: install it (https://helm.sh/docs/intro/install/), or give \
                         two files of rendered manifests"
                            .to_owned()
                    }
                    std::io::ErrorKind::TimedOut => format!(
                        "helm didn’t finish within {} and was stopped: check that it can reach the chart, \
                         or raise --helm-timeout",
                        duration::format(self.timeout)
                    ),
                    _ => format!("helm can’t be run: {error}"),
                })
            })?;
        match output.status.code() {
            Some(0) => Ok(Ok(output.stdout)),
            Some(_) => Ok(Err(error_message(&output.stderr))),
            None => Err(InputError::scenario(format!("helm was ended from outside ({})", output.status))),
        }
    }
}

/// Helm's error without the warnings before it, which quote values, and without its advice on `--debug`.
fn error_message(messages: &str) -> String {
    let error = messages.split_once("Error: ").map_or(messages, |(_, error)| error);
    // A failure inside `tpl` quotes the whole template before it names the cause.
    let cause = error.rsplit_once(": template: ").map_or(error, |(_, cause)| cause);
    cause.split("Use --debug flag").next().unwrap_or_default().trim().to_owned()
}
