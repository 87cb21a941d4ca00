//! One side of a plan: a file, or an installation from a folder.

use std::path::{Path, PathBuf};

use ringside_cluster::command::quote;
use ringside_cluster::facts::ResourceNames;
use ringside_config::finder::{FileQuestion, Installation, Need};
use ringside_config::manifests::description::join_manifests;
use ringside_config::release::flatten::{FlatValues, flatten};
use ringside_engine::base::text::format_short_list;
use ringside_whatif::cluster::reading::{ClusterReading, read_manifests_of};
use ringside_whatif::survives::summary::Summary;

use super::PlanCommand;
use super::base::{Base, refuse_old, resolve};
use super::unseen_changes::{describe_transformations, may_change_variables};
use crate::files::{ClusterFiles, Usage};
use crate::input::{self, InputError, Limit};
use crate::question::FilesQuestion;
use crate::terminal::print_notice;
use crate::text_file;

const MAX_LISTED: usize = 5;

const WITH_BASE: &str = "ringside plan OLD_FILE NEW_FILE --chart CHART -f BASE";

#[derive(Default)]
pub(super) struct Side {
    /// Its only file, or else its folder.
    pub(super) path: PathBuf,
    pub(super) name: String,
    pub(super) text: String,
    pub(super) unread: Vec<String>,
    /// Values that come from a variable, and decide nothing about the pods.
    variables: Vec<String>,
    /// Loki's files that changed, but aren't part of the text.
    pub(super) other_changes: Vec<String>,
    pub(super) names: Option<ResourceNames>,
    pub(super) installation: Option<Installation>,
}

/// Picks one of a folder's installations.
struct Choice<'a> {
    name: Option<&'a str>,
    /// The command line, to which a name can be added.
    command: String,
}

impl Choice<'_> {
    fn pick(&self, files: &mut ClusterFiles) -> Result<Installation, FilesQuestion> {
        let all = &mut files.found.installations;
        let is_meant = |it: &Installation| {
            self.name.is_some_and(|name| name.trim_end_matches('/') == it.name.trim_end_matches('/'))
        };

        if let Some(index) = files.found.passed_over.iter().position(is_meant) {
            let named = files.found.passed_over.swap_remove(index);
            files.found.unused.retain(|path| !named.has(path));
            *all = vec![named];
        }

        // An installation that is alone, or equal to the others, has another name.
        let is_elsewhere = |name: &str| {
            let word = name.rsplit(' ').next().unwrap_or(name).split(':').next().unwrap_or(name);
            let mut used = all.iter().flat_map(|it| &it.files);
            !used.any(|it| it.path.contains(word) || it.text.contains(word))
                && !files.found.unused.iter().any(|it| it.contains(word))
        };

        if all.iter().any(is_meant) {
            all.retain(is_meant);
        } else if all.len() > 1 || all.len() == 1 && self.name.is_some_and(is_elsewhere) {
            return Err(files.ask_which(&|it| format!("{} --installation={}", self.command, quote(&it.name))));
        }

        // Other commands take the missing file as one more argument, but `plan` would read that as NEW.
        let commands = match all.first().and_then(|it| it.question.as_ref()) {
            Some(FileQuestion::Base { .. }) => Some(vec![(String::new(), WITH_BASE.to_owned())]),
            Some(FileQuestion::Missing { need: Need::Unmounted, .. }) => None,
            Some(question) if question.command().is_none() => Some(Vec::new()),
            _ => None,
        };
        files.choose(Usage { command: "plan", flag: None }).cloned().map_err(|mut question| {
            question.commands = commands.unwrap_or(question.commands);
            question
        })
    }
}

impl Side {
    pub(super) fn of_file(path: &Path) -> Result<Self, InputError> {
        Ok(Self {
            path: path.to_owned(),
            name: input::display_name(path),
            text: input::read(path, Limit::ClusterFiles)?,
            ..Self::default()
        })
    }

    /// `is_merged` asks for the merged form even of one file, so that it can be compared with that of several.
    pub(super) fn of_installation(
        folder: &Path,
        installation: Installation,
        is_merged: bool,
    ) -> Result<Self, InputError> {
        let files = installation.texts();
        let merged = Self {
            path: folder.to_owned(),
            name: format!("{}, merged", input::display_name(folder)),
            ..Self::default()
        };

        let side = if let ([(path, text)], false) = (&files[..], is_merged) {
            Self { path: path.into(), name: (*path).to_owned(), text: (*text).to_owned(), ..Self::default() }
        } else if let Some(joined) = read_manifests_of(&files).and_then(|_| join_manifests(&files)) {
            Self { text: joined.text, unread: joined.unread, ..merged }
        } else {
            let facts = ClusterReading::of_files(&files).map_err(InputError::scenario)?.facts;
            let values = facts.filter(|it| !it.files.charts.is_empty()).and_then(|_| flatten(&files));
            let FlatValues { text, unread, variables, names } = values.ok_or_else(|| {
                let paths: Vec<_> = files.iter().map(|(path, _)| *path).collect();
                let names = format_short_list(&paths, MAX_LISTED);
                let advice = "Name Loki’s configuration, or use `ringside whatif`";
                InputError::in_file(
                    folder,
                    format!("plan needs Helm values or manifests, but found {names}. {advice}"),
                )
            })?;
            Self { text, unread, variables, names: Some(names), ..merged }
        };
        Ok(Self { installation: Some(installation), ..side })
    }

    pub(super) fn is_other_release(&self, other: &Self) -> bool {
        let differ = |a: &Option<String>, b: &Option<String>| a.is_some() && b.is_some() && a != b;
        let both = self.names.as_ref().zip(other.names.as_ref());
        both.is_some_and(|(a, b)| differ(&a.namespace, &b.namespace) || differ(&a.release, &b.release))
    }

    /// That of What if's table.
    pub(super) fn headline(&self) -> Option<String> {
        let files =
            self.installation.as_ref().map_or_else(|| vec![(&*self.name, &*self.text)], Installation::texts);
        Some(Summary::of_files(&files)?.headline)
    }
}

impl PlanCommand {
    fn choice(&self) -> Choice<'_> {
        let paths: Vec<_> =
            [&self.old].into_iter().chain(&self.new).map(|path| path.to_string_lossy()).collect();
        let mut command = Usage { command: "plan", flag: None }.with(paths.iter().map(|path| &**path));
        command.extend(self.base.iter().map(|base| format!(" --base {}", quote(base))));
        Choice { name: self.installation.as_deref(), command }
    }

    /// `None` for a file. `unused` gets the files about Loki that it leaves out.
    fn find_installation(
        &self,
        path: &Path,
        unused: &mut Vec<String>,
        notes: &mut Vec<String>,
    ) -> Result<Option<Installation>, InputError> {
        if !path.is_dir() {
            return Ok(None);
        }

        let mut files = ClusterFiles::read(&[path.to_owned()])?;
        let installation = self.choice().pick(&mut files)?;
        notes.push(files.describe());
        // What is harmless for the table, such as a new tag, may still restart pods.
        let may_restart = |path: &&String| {
            let text = text_file::read_or_empty(path);
            !installation.has(path)
                && ["images", "patches", "postBuild", "name", "common", "labels"]
                    .iter()
                    .any(|key| text.lines().any(|line| line.trim_start().starts_with(key)))
        };
        let including = installation.included_by.iter().filter(may_restart).cloned();
        *unused = including.chain(files.found.unused).chain(files.walk.too_large).collect();
        Ok(Some(installation))
    }

    pub(super) fn read_sides(&self, base: Option<&Base>) -> Result<(Option<Side>, Side), InputError> {
        let new_path = self.new.as_ref().unwrap_or(&self.old);
        let [mut old_unused, mut unused, mut notes] = [Vec::new(), Vec::new(), Vec::new()];
        let mut old = if self.new.is_some() {
            self.find_installation(&self.old, &mut old_unused, &mut notes)?
        } else {
            None
        };
        let new = self.find_installation(new_path, &mut unused, &mut notes)?;
        if let Some((base, new)) = base.zip(new.as_ref()) {
            old = base.old_installation(new_path, new, &|files| self.choice().pick(files))?;
        }

        let is_merged = old.iter().chain(&new).any(|it| it.files.len() > 1 || it.script().is_some());
        let has_chart = |it: &Installation| it.files.iter().any(|file| file.path.ends_with("Chart.yaml"));
        if is_merged && self.helm.is_requested() && new.iter().any(has_chart) {
            return Err(InputError::in_file(new_path, "to render a chart of your own, name its values file"));
        }
        let read = |path, installation| match installation {
            Some(installation) => Side::of_installation(path, installation, is_merged),
            None => Side::of_file(path),
        };

        let old = match base {
            Some(base) if new.is_none() => {
                let path = base.old_path(&self.old)?.filter(|_| base.knows(&self.old));
                let side = path.as_deref().map(Side::of_file).transpose().map_err(|error| match error {
                    InputError::TooLarge { .. } if base.differs(&self.old) => refuse_old(&self.old),
                    error => error,
                })?;
                side.map(|side| Side { path: self.old.clone(), name: input::display_name(&self.old), ..side })
            }
            _ if old.is_some() || self.new.is_some() => Some(read(&self.old, old)?),
            _ => None,
        };

        let is_same = |old: &str, new: &str| {
            old == new
                || new.contains("resources:")
                    && describe_transformations(old)
                        .is_some_and(|it| Some(it) == describe_transformations(new))
        };
        let read_text = |path: &String| text_file::read_to_compare(path);
        let old_texts: Vec<_> = old_unused.iter().map(read_text).collect();
        unused.retain(|path| match base {
            Some(base) => {
                let old_text = base.old_text(&resolve(path.as_ref()));
                base.differs(path.as_ref()) && !old_text.is_some_and(|old| is_same(&old, &read_text(path)))
            }
            None => old.is_some() && !old_texts.iter().any(|old| is_same(old, &read_text(path))),
        });
        let mut new = Side { other_changes: unused, ..read(new_path, new)? };
        let may_change = |old: &Side| {
            may_change_variables([old, &new].map(|it| (it.installation.as_ref(), &*it.text)), base)
        };
        if !new.variables.is_empty() && old.as_ref().is_some_and(may_change) {
            new.unread.append(&mut new.variables);
        }
        notes.iter().for_each(|note| print_notice(note));
        Ok((old, new))
    }
}
