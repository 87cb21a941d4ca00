//! The `plan` command: predicts how a change to Loki's Helm values affects the cluster.

mod base;
mod folder;
pub(crate) mod helm;
mod loki;
mod process;

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, ValueEnum};
use ringside::base::document::Document;
use ringside::base::go::duration;
use ringside::cluster::endpoints::ring::MAX_PAGE_BYTES;
use ringside::doctor::config;
use ringside::plan::{FailOn, Gate, MAX_MANIFEST_BYTES, PlanRequest, PlanReview, PlanVerdict};
use ringside_plan::context::{MissingOld, PlanContext};

use self::base::{Base, resolve};
use self::helm::{HelmArgs, RenderFailure};
use crate::CommandOutcome;
use crate::input::{self, InputError};
use crate::settings::{self, parse_setting};
use crate::terminal::Progress;

/// Say what a change of Loki's manifests or Helm values does to the cluster, before it is merged.
///
/// With only values files, the result is an estimate. Rendered manifests, or values with --chart, show what Kubernetes gets.
///
/// Exit status: 0 passes, 1 something fails or gets weaker, 2 unusable input, 3 the files don't show enough.
#[derive(Args)]
pub(crate) struct PlanCommand {
    /// The current file, or a folder that has it; `-` reads standard input. Alone, it is explained
    #[arg(value_name = "OLD")]
    old: PathBuf,
    /// The new file, or a diff
    #[arg(value_name = "NEW", group = "other_side")]
    new: Option<PathBuf>,
    /// Compare the one file, its layers and a local chart with their state at the merge base with this branch or commit. Prints nothing if none of them changed
    #[arg(long, value_name = "REF", group = "other_side")]
    base: Option<String>,
    /// Let Loki verify each workload's configuration: its binary, or docker or podman to run the workload's own image
    #[arg(long, value_name = "COMMAND")]
    loki: Option<String>,
    /// How long each run of Loki may take
    #[arg(long, value_name = "DURATION", value_parser = duration::parse, default_value = "2m")]
    loki_timeout: Duration,
    /// The cluster's /ring, saved as JSON
    #[arg(long, value_name = "PAGE")]
    ring: Option<PathBuf>,
    /// Change an assumption, such as wal_replay=2m or chart_version=6.55.0; repeatable. `ringside whatif --settings` explains them
    #[arg(long = "set", value_name = "KEY=VALUE", value_parser = parse_setting)]
    settings: Vec<(String, String)>,
    /// The findings that make the exit status 1
    #[arg(long, value_enum, value_name = "KIND", default_value_t = FailOnArg::Any)]
    fail_on: FailOnArg,
    /// Let the finding with this key pass; repeatable. The answer ends with the keys
    #[arg(long, value_name = "KEY", value_delimiter = ',')]
    accept: Vec<String>,
    /// Print one JSON object
    #[arg(long, conflicts_with = "markdown")]
    json: bool,
    /// Print Markdown for a pull request
    #[arg(long)]
    markdown: bool,
    /// The address of a hosted Ringside, for links in the Markdown
    #[arg(long, value_name = "URL", default_value = "", requires = "markdown", hide_default_value = true)]
    address: String,
    #[command(flatten)]
    helm: HelmArgs,
}

#[derive(Clone, Copy, ValueEnum)]
enum FailOnArg {
    /// Only what this change makes worse
    Worse,
    /// Also what every restart of this cluster costs
    Any,
}

impl PlanCommand {
    fn gate(&self) -> Gate {
        let fail_on = match self.fail_on {
            FailOnArg::Worse => FailOn::Worse,
            FailOnArg::Any => FailOn::Any,
        };
        Gate::new(fail_on, self.accept.clone())
    }

    fn has_two_versions(&self, request: &PlanRequest) -> bool {
        let [old, new] = ["old_chart", "chart"].map(|name| request.settings.get(name));
        self.helm.has_old_chart() || old.is_some() && old != new
    }

    pub(crate) fn with_found_files(mut self) -> Result<Self, InputError> {
        self.old = folder::find_file(&self.old)?;
        self.new = self.new.as_deref().map(folder::find_file).transpose()?;
        Ok(self)
    }

    pub(crate) fn run(&self) -> Result<(Document, CommandOutcome), InputError> {
        let new_path = self.new.as_deref();
        let inputs = [Some(self.old.as_path()), new_path, self.ring.as_deref()];
        if inputs.into_iter().flatten().filter(|path| *path == Path::new("-")).count() > 1 {
            return Err(InputError::scenario("standard input can be only one of the files"));
        }
        let read_values = |path: &Path| input::read(path, MAX_MANIFEST_BYTES);
        let base = self.base.as_deref().map(Base::open).transpose()?;
        let old_path = match &base {
            Some(base) => base.old_path(&self.old)?.filter(|_| base.knows(&self.old)),
            None => new_path.map(|_| self.old.clone()),
        };
        let mut request = PlanRequest {
            old: old_path.as_deref().map(read_values).transpose()?.unwrap_or_default(),
            new: read_values(new_path.unwrap_or(&self.old))?,
            old_name: input::display_name(&self.old),
            new_name: input::display_name(new_path.unwrap_or(&self.old)),
            ring: self.ring.as_deref().map(|path| input::read(path, MAX_PAGE_BYTES)).transpose()?,
            settings: self.settings.iter().map(settings::for_plan).collect(),
        };
        let is_same_file =
            new_path.map(resolve) == Some(resolve(&self.old)) && !self.has_two_versions(&request);
        let missing_old = match (&base, old_path) {
            (Some(_), None) => Some(MissingOld::NotInBase),
            (Some(_), _) if is_broken_yaml(&request.old) && !is_broken_yaml(&request.new) => {
                request.old.clear();
                Some(MissingOld::Repaired)
            }
            _ => None,
        };
        let context = PlanContext {
            missing_old,
            shared_file: is_same_file.then(|| request.new_name.clone()),
            ..PlanContext::default()
        };
        let Some(plan) = self.review(request, context, base.as_ref())? else {
            return Ok((Document::default(), CommandOutcome::Healthy));
        };
        let outcome = match plan.gated_verdict() {
            PlanVerdict::Safe => CommandOutcome::Healthy,
            PlanVerdict::Worse => CommandOutcome::Unhealthy,
            PlanVerdict::Unknown => CommandOutcome::Unknown,
        };
        let text = match (self.json, self.markdown) {
            (true, _) => format!("{}\n", plan.to_json()).into(),
            (_, true) => {
                let slash = if self.address.is_empty() || self.address.ends_with('/') { "" } else { "/" };
                plan.to_markdown(&format!("{}{slash}", self.address)).into()
            }
            _ => plan.to_document(),
        };
        Ok((text, outcome))
    }

    /// `None` if nothing that belongs to Loki differs from `base`.
    fn review(
        &self,
        mut request: PlanRequest,
        mut context: PlanContext,
        base: Option<&Base>,
    ) -> Result<Option<PlanReview>, InputError> {
        let gate = self.gate();
        let mut obstacle = None;
        if self.helm.is_requested() && !request.needs_other_files(&gate) {
            let paths = [&*self.old, self.new.as_deref().unwrap_or(&self.old)];
            match self.helm.render(request.clone(), paths, base, &mut context) {
                Ok(rendered) => request = rendered,
                Err(RenderFailure::Obstacle(found)) => obstacle = Some(found.review(&gate)),
                Err(RenderFailure::Input(error)) => return Err(error),
            }
        }
        if let Some(base) = base {
            context.other_files = base.related_files(&self.old);
            let is_unchanged =
                base.knows(&self.old) && !base.was_any_change_read() && context.other_files.is_empty();
            if is_unchanged && !self.has_two_versions(&request) {
                return Ok(None);
            }
        }
        // An accepted obstacle must not hide what the values alone show.
        if obstacle.as_ref().is_some_and(|review| review.gated_verdict() != PlanVerdict::Safe) {
            return Ok(obstacle);
        }
        if let Some(command) = &self.loki {
            loki::verify(command, self.loki_timeout, &request, &mut context)?;
        }
        let _progress = Progress::showing("Comparing the files and simulating the rollout");
        let review = context.review(&request, &gate).or_else(|error| obstacle.ok_or(error));
        let ring = self.ring.as_deref().map(input::display_name).unwrap_or_default();
        let names = [&*request.old_name, &request.new_name, &ring];
        review.map(Some).map_err(|error| InputError::scenario(PlanContext::describe_error(&error, names)))
    }
}

/// Whether Helm can't read the text, as opposed to a template that something else fills in first.
fn is_broken_yaml(text: &str) -> bool {
    let is_template = ["{{", "{%", "%{"].iter().any(|mark| text.contains(mark));
    !is_template
        && config::examine(text).is_err_and(|error| config::syntax_error_report("", &error).is_some())
}
