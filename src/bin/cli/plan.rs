//! The `plan` command: predicts how a change to Loki's Helm values affects the cluster.

use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use ringside::base::document::Document;
use ringside::cluster::endpoints::ring::MAX_PAGE_BYTES;
use ringside::plan::{FailOn, Gate, MAX_MANIFEST_BYTES, PlanRequest, PlanReview, PlanVerdict};

use crate::CommandOutcome;
use crate::helm::{HelmArgs, RenderFailure};
use crate::input::{self, InputError};
use crate::simulator::run::parse_setting;
use crate::terminal::Progress;

/// Say what a change of Loki's manifests or Helm values does to the cluster, before it is merged.
///
/// With only values files, the result is an estimate. Rendered manifests, or values with --chart, show what Kubernetes gets.
///
/// Exit status: 0 safe, 1 something fails or gets weaker, 2 unusable input, 3 the files don't show enough.
#[derive(Args)]
pub(crate) struct PlanCommand {
    /// The current file; `-` reads standard input. Alone, it is explained
    #[arg(value_name = "OLD")]
    old: PathBuf,
    /// The new file, or a diff
    #[arg(value_name = "NEW")]
    new: Option<PathBuf>,
    /// The cluster's /ring, saved as JSON
    #[arg(long, value_name = "PAGE")]
    ring: Option<PathBuf>,
    /// Change an assumption, such as wal_replay=120; repeatable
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

    pub(crate) fn run(&self) -> Result<(Document, CommandOutcome), InputError> {
        let new_path = self.new.as_deref();
        let inputs = [Some(self.old.as_path()), new_path, self.ring.as_deref()];
        if inputs.into_iter().flatten().filter(|path| *path == Path::new("-")).count() > 1 {
            return Err(InputError::scenario("standard input can be only one of the files"));
        }
        let read_values = |path: &Path| input::read(path, MAX_MANIFEST_BYTES);
        let request = PlanRequest {
            old: if new_path.is_some() { read_values(&self.old)? } else { String::new() },
            new: read_values(new_path.unwrap_or(&self.old))?,
            old_name: input::display_name(&self.old),
            new_name: input::display_name(new_path.unwrap_or(&self.old)),
            ring: self.ring.as_deref().map(|path| input::read(path, MAX_PAGE_BYTES)).transpose()?,
            settings: self.settings.iter().cloned().collect(),
        };
        let plan = self.review(request)?;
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

    fn review(&self, mut request: PlanRequest) -> Result<PlanReview, InputError> {
        let renders = self.helm.is_requested() && !request.needs_other_files(&self.gate());
        if let Some(new_path) = self.new.as_deref().filter(|_| renders) {
            request = match self.helm.render(request, [&self.old, new_path]) {
                Ok(rendered) => rendered,
                Err(RenderFailure::Obstacle(obstacle)) => return Ok(obstacle.review(&self.gate())),
                Err(RenderFailure::Input(error)) => return Err(error),
            };
        }
        let _progress = Progress::showing("Comparing the files and simulating the rollout");
        request
            .review(&self.gate())
            .map_err(|error| InputError::scenario(self.with_file_name(&error.to_string())))
    }

    /// Replaces the `PlanRequest` field name (`old`, `new` or `ring`) at the start of `error` with the name
    /// of the corresponding file.
    fn with_file_name(&self, error: &str) -> String {
        let files = [
            ("old", Some(&self.old)),
            ("new", self.new.as_ref().or(Some(&self.old))),
            ("ring", self.ring.as_ref()),
        ];
        let renamed = files.into_iter().find_map(|(field, path)| {
            let rest = error.strip_prefix(field)?.strip_prefix(": ")?;
            Some(format!("{}: {rest}", input::display_name(path?)))
        });
        renamed.unwrap_or_else(|| error.to_owned())
    }
}
