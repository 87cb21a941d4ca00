//! What the reader has to add before files can be read.

use ringside_cluster::command::quote;
use ringside_cluster::facts::ReleaseTool;
use ringside_engine::base::redact::redact;

use super::file::File;
use super::paths::{file_name, folder_of, join};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FileQuestion {
    Missing {
        path: String,
        named_by: String,
        line: Option<usize>,
        need: Need,
    },
    /// Only Compose knows the result. `files` are those that it wouldn't find by itself.
    Merge {
        path: String,
        files: Vec<String>,
        reason: MergeReason,
    },
    /// Only Helm knows what the templates of this Chart.yaml deploy.
    Render {
        path: String,
    },
    /// This file installs the chart without values that can be read.
    Manifest {
        path: String,
        tool: ReleaseTool,
    },
    /// This file chooses or changes values in a way that only its tool knows.
    Variants {
        path: String,
        tool: ReleaseTool,
    },
    /// These values are too few to be installed alone.
    Base {
        path: String,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Need {
    Mounted,
    /// A command names it, or an image of the user's own has it.
    Config,
    /// A command names it, but neither the stock image nor a mount has it.
    Unmounted,
    Values,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MergeReason {
    Override,
    Extends,
    Include,
    Profiles,
    Variable,
}

impl FileQuestion {
    pub(super) fn missing(file: &File, path: &str, need: Need) -> Self {
        const MAX_CHARS: usize = 200;

        let line = file.line_of(path).or_else(|| file.line_of(folder_of(path).strip_suffix('/')?));
        // An address may have a password or a token.
        let name = match path.split_once("://") {
            Some((_, address)) => file_name(address.split('?').next().unwrap_or_default()).to_owned(),
            None => join("", path),
        };
        let path = redact(&name).chars().take(MAX_CHARS).collect();
        Self::Missing { path, named_by: file.path.clone(), line, need }
    }

    /// The file that is missing, or can't be read as it is.
    pub fn path(&self) -> &str {
        match self {
            Self::Missing { path, .. }
            | Self::Merge { path, .. }
            | Self::Render { path }
            | Self::Manifest { path, .. }
            | Self::Variants { path, .. }
            | Self::Base { path } => path,
        }
    }

    /// The file that raises it.
    pub(super) const fn source_mut(&mut self) -> &mut String {
        match self {
            Self::Missing { named_by: path, .. }
            | Self::Merge { path, .. }
            | Self::Render { path }
            | Self::Manifest { path, .. }
            | Self::Variants { path, .. }
            | Self::Base { path } => path,
        }
    }

    /// Text between backticks is code.
    pub fn headline(&self) -> String {
        match self {
            Self::Missing { path, named_by, need: Need::Unmounted, .. } => {
                format!("{} starts Loki with {path}, but mounts nothing at that path.", file_name(named_by))
            }
            Self::Base { path } => format!("{} looks like an overlay: add its base values.", file_name(path)),
            Self::Variants { tool, .. } => {
                format!("This needs rendering: add the output of `{}`.", tool.manifests_command())
            }
            Self::Missing { path, named_by, need, .. } => {
                format!("{} {} {path}: add that file.", file_name(named_by), need.verb())
            }
            Self::Merge { .. } => "This needs merging: add the output of `docker compose config`.".to_owned(),
            Self::Manifest { tool, .. } => {
                format!("The release’s values aren’t here: add the output of `{}`.", tool.manifests_command())
            }
            Self::Render { .. } => "This chart is your own: add the output of `helm template`.".to_owned(),
        }
    }

    pub fn detail(&self) -> String {
        match self {
            Self::Missing { need: Need::Unmounted, .. } => {
                "Loki exits without that file. Make the mount and -config.file name the same path.".to_owned()
            }
            Self::Base { .. } => {
                "It has no schema, which the chart needs since version 6. Alone, it would describe another cluster."
                    .to_owned()
            }
            Self::Variants { path, .. } => {
                format!("{} has further values, and Ringside doesn’t know which apply.", file_name(path))
            }
            Self::Missing { .. } => "It says where Loki keeps your logs, so the answer depends on it.".to_owned(),
            Self::Merge { path, reason, .. } => format!(
                "{} {}. Run the command in its folder, with the options that you give Compose.",
                file_name(path),
                reason.predicate()
            ),
            Self::Manifest { path, .. } => {
                format!("{} installs Loki’s chart, but has no values that Ringside can read.", file_name(path))
            }
            Self::Render { .. } => {
                "Only its own templates and defaults know what its values mean. Run the command in the chart’s folder, with your values."
                    .to_owned()
            }
        }
    }

    /// For the row of `path` in a list of files.
    pub fn status(&self) -> String {
        match self {
            Self::Missing { named_by, line, need, .. } => {
                let line = line.map(|line| format!("line {line} of ")).unwrap_or_default();
                format!("Missing: {line}{} {} it", file_name(named_by), need.verb())
            }
            Self::Merge { reason, .. } => format!("Not merged: it {}", reason.predicate()),
            Self::Base { .. } => "Not enough: it only changes other values".to_owned(),
            Self::Variants { .. } => "Not read: only its tool knows which values apply".to_owned(),
            Self::Manifest { .. } => "Not enough: it has no values for Loki".to_owned(),
            Self::Render { .. } => "Not read: only Helm can render its templates".to_owned(),
        }
    }

    /// It runs in the folder of `path`, and prints what is needed.
    pub fn command(&self) -> Option<String> {
        match self {
            Self::Missing { .. } | Self::Base { .. } => None,
            Self::Merge { files, reason, .. } => {
                let mut command = "docker compose".to_owned();
                for file in files {
                    command.extend([" -f ", &quote(file)]);
                }
                if *reason == MergeReason::Profiles {
                    command += " --profile PROFILE";
                }
                Some(command + " config")
            }
            Self::Manifest { tool, .. } | Self::Variants { tool, .. } => {
                let arguments = match tool {
                    ReleaseTool::Argo => "APPLICATION",
                    ReleaseTool::Kustomize => "FOLDER",
                    _ => "RELEASE -n NAMESPACE",
                };
                Some(format!("{} {arguments}", tool.manifests_command()))
            }
            Self::Render { .. } => Some("helm template .".to_owned()),
        }
    }
}

impl Need {
    const fn verb(self) -> &'static str {
        match self {
            Self::Mounted => "mounts",
            Self::Config | Self::Unmounted => "starts Loki with",
            Self::Values => "takes values from",
        }
    }
}

impl MergeReason {
    const fn predicate(self) -> &'static str {
        match self {
            Self::Override => "changes Loki’s service",
            Self::Extends => "builds Loki’s service from another",
            Self::Include => "includes other files",
            Self::Profiles => "has a Loki for each profile",
            Self::Variable => "chooses Loki’s configuration with a variable",
        }
    }
}
