//! The `plan` command: predicts how a change to Loki's Helm values affects the cluster.

mod base;

pub(crate) mod helm;
mod loki;
mod process;
mod side;
mod templates;
mod unseen_changes;

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, ValueEnum};
use ringside_cluster::command::quote;
use ringside_engine::base::document::Document;
use ringside_engine::base::go::duration;
use ringside_plan::context::{MissingOld, PlanContext};
use ringside_plan::{FailOn, Gate, PlanRequest, PlanReview, PlanVerdict};

use self::base::{Base, resolve};
use self::helm::{HelmArgs, RenderFailure};
use crate::CommandOutcome;
use crate::clock::today;
use crate::input::{self, InputError, Limit};
use crate::settings::{self, parse_setting};
use crate::terminal::{Progress, fit_screen, is_stdout_terminal, print_notice};

/// Say what a change of Loki's manifests or Helm values does to the cluster, before it is merged.
///
/// With only values files, the result is an estimate. Rendered manifests, or values with --chart, show what Kubernetes gets.
///
/// Exit status: 0 passes, 1 something fails or gets weaker, 2 unusable input, 3 the files don't show enough.
#[derive(Args)]
pub(crate) struct PlanCommand {
    /// The current file or folder; `-` reads standard input. Without NEW, the command explains the current cluster
    #[arg(value_name = "OLD")]
    old: PathBuf,
    /// The new file or folder, or a diff
    #[arg(value_name = "NEW", group = "other_side")]
    new: Option<PathBuf>,
    /// Compare OLD, its layers of values and a local chart with their state at the merge base of HEAD and this branch or commit. Prints nothing if none of these files changed
    #[arg(long, value_name = "REF", group = "other_side")]
    base: Option<String>,
    /// Which Loki installation to use, if a folder has several
    #[arg(long, value_name = "NAME")]
    installation: Option<String>,

    /// Let Loki verify each workload's configuration. COMMAND is a Loki binary, or else docker or podman, which runs the workload's own image
    #[arg(long, value_name = "COMMAND")]
    loki: Option<String>,
    /// How long each run of Loki may take
    #[arg(long, value_name = "DURATION", value_parser = duration::parse, default_value = "2m")]
    loki_timeout: Duration,
    /// The cluster's /ring, saved as JSON
    #[arg(long, value_name = "PAGE")]
    ring: Option<PathBuf>,
    /// Change an assumption, such as wal_replay=2m or chart_version=6.55.0; repeatable. `ringside whatif --settings` explains the assumptions
    #[arg(long = "set", value_name = "KEY=VALUE", value_parser = parse_setting)]
    settings: Vec<(String, String)>,
    /// The findings that make the exit status 1
    #[arg(long, value_enum, value_name = "KIND", default_value_t = FailOnArg::Any)]
    fail_on: FailOnArg,
    /// Don't fail on the finding with this key; repeatable. The keys are listed at the end of the answer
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
    /// What this change makes worse, and any loss of logs
    Worse,
    /// Also an outage that every restart of this cluster causes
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
        let [old, new] = ["old_chart_version", "chart_version"].map(|name| request.settings.get(name));
        self.helm.has_old_chart() || old.is_some() && old != new
    }

    pub(crate) fn run(&self) -> Result<(Document, CommandOutcome), InputError> {
        let new_path = self.new.as_deref();
        let inputs = [Some(self.old.as_path()), new_path, self.ring.as_deref()];
        if inputs.into_iter().flatten().filter(|path| *path == Path::new("-")).count() > 1 {
            return Err(InputError::scenario("standard input can be only one of the files"));
        }
        let base = self.base.as_deref().map(Base::open).transpose()?;
        let (old, new) = self.read_sides(base.as_ref())?;
        let first = old.as_ref().unwrap_or(&new);
        let mut request = PlanRequest {
            old: old.as_ref().map(|old| old.text.clone()).unwrap_or_default(),
            new: new.text.clone(),
            old_name: first.name.clone(),
            new_name: new.name.clone(),
            ring: self.ring.as_deref().map(|path| input::read(path, Limit::Ring)).transpose()?,
            settings: self.settings.iter().map(settings::for_plan).collect(),
            ..PlanRequest::default()
        };
        let is_same_file =
            new_path.map(resolve) == Some(resolve(&self.old)) && !self.has_two_versions(&request);
        let missing_old = match (&base, &old) {
            (Some(_), None) => Some(MissingOld::NotInBase),
            (Some(_), _) if is_broken_yaml(&request.old) && !is_broken_yaml(&request.new) => {
                request.old.clear();
                Some(MissingOld::Repaired)
            }
            _ => None,
        };
        let only_old = first.unread.iter().filter(|name| !new.unread.contains(name));
        let context = PlanContext {
            unread: new.unread.iter().chain(only_old).cloned().collect(),
            other_files: new.other_changes.clone(),
            is_other_release: first.is_other_release(&new),
            missing_old,
            today: Some(today()),
            shared_file: is_same_file.then(|| request.new_name.clone()),
            ..PlanContext::default()
        };
        let Some(plan) = self.review(request, context, [&first.path, &new.path], base.as_ref())? else {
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
            _ if is_stdout_terminal() => {
                fit_screen(plan.to_brief_documents(), &self.describe_rest(old.is_none()))
            }
            _ => {
                // Scripts take the first line of a plan for its verdict, so the table's goes to standard error.
                let is_explained =
                    old.is_none() && base.is_none() && self.settings.is_empty() && !self.helm.is_requested();
                if is_explained
                    && new.installation.is_some()
                    && let Some(headline) = new.headline()
                {
                    print_notice(&headline);
                }
                plan.to_document()
            }
        };
        Ok((text, outcome))
    }

    /// The last line of an answer that was shortened for a terminal.
    fn describe_rest(&self, is_single: bool) -> String {
        if is_single {
            let path = quote(&self.old.to_string_lossy()).to_string();
            format!("Add `| less` for the rest. For other events, run `ringside whatif {path}`")
        } else {
            "Add `| less` for the steps, the assumptions and what wasn’t checked.".to_owned()
        }
    }

    /// `None` if nothing that belongs to Loki differs from `base`.
    fn review(
        &self,
        mut request: PlanRequest,
        mut context: PlanContext,
        paths: [&Path; 2],
        base: Option<&Base>,
    ) -> Result<Option<PlanReview>, InputError> {
        let gate = self.gate();
        let mut obstacle = None;
        if self.helm.is_requested() && !request.needs_other_files(&gate) {
            match self.helm.render(request.clone(), paths, base, &mut context) {
                Ok(rendered) => request = rendered,
                Err(RenderFailure::Obstacle(found)) => obstacle = Some(found.review(&gate)),
                Err(RenderFailure::UnfilledTemplates) => {
                    obstacle = Some(PlanContext::review_unfilled_templates(&gate))
                }
                Err(RenderFailure::Input(error)) => return Err(error),
            }
        }
        if let Some(new) = &self.new
            && !self.helm.has_old_chart()
        {
            context.other_files.extend(templates::list_differences(&self.old, new));
        }
        if let Some(base) = base {
            context.other_files.extend(base.unread_templates(&self.old));
            if !paths[1].is_dir() {
                context.other_files.extend(base.related_files(paths[1]));
            }
            let is_unchanged = context.missing_old != Some(MissingOld::NotInBase)
                && !base.was_any_change_read()
                && context.other_files.is_empty()
                && (context.unread.is_empty() || !base.differs(paths[1]));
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
        && ringside_config::examine(text)
            .is_err_and(|error| ringside_config::syntax_error_report("", &error).is_some())
}
