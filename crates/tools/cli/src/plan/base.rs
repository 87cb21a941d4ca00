//! `--base`: reads the old side of a change from git.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use ringside_config::ChartValues;
use ringside_config::finder::{Installation, is_candidate};
use ringside_plan::HelmInput;

use super::process::Scratch;
use super::templates::is_template;
use crate::files::ClusterFiles;
use crate::files::walk::{Walk, to_name};
use crate::input::{self, InputError, Limit};
use crate::question::FilesQuestion;
use crate::text_file;

/// How the working tree differs from a commit.
pub(super) struct Base {
    commit: String,
    root: PathBuf,
    /// For each file that differs, its path in the commit; `None` if it was added.
    changes: BTreeMap<PathBuf, Option<String>>,
    /// The changes that the plan has asked for.
    used: RefCell<BTreeSet<PathBuf>>,
    /// All files that it has asked for, changed or not.
    inputs: RefCell<BTreeSet<PathBuf>>,
    scratch: Scratch,
}

fn git(arguments: &[&str]) -> Result<Vec<u8>, InputError> {
    let output = Command::new("git").args(arguments).output().map_err(failure)?;
    if output.status.success() {
        Ok(output.stdout)
    } else {
        Err(failure(String::from_utf8_lossy(&output.stderr).trim()))
    }
}

fn failure(error: impl std::fmt::Display) -> InputError {
    InputError::scenario(format!("--base needs git, and a commit that has been fetched: {error}"))
}

/// For a file that was over the limit in the base, whatever its size is now.
pub(super) fn refuse_old(path: &Path) -> InputError {
    let name = format!("{}, as it was at --base", input::display_name(path));
    InputError::TooLarge { name, limit: Limit::ClusterFiles }
}

/// Resolves links and dots, also for a file that was deleted.
pub(super) fn resolve(path: &Path) -> PathBuf {
    path.canonicalize().unwrap_or_else(|_| resolve_folder(path))
}

fn resolve_folder(path: &Path) -> PathBuf {
    let path = Path::new(".").join(path);
    let in_folder = || Some(path.parent()?.canonicalize().ok()?.join(path.file_name()?));
    in_folder().unwrap_or(path)
}

impl Base {
    pub(super) fn open(reference: &str) -> Result<Self, InputError> {
        let text = |arguments: &[&str]| {
            git(arguments).map(|out| String::from_utf8_lossy(&out).trim_end().to_owned())
        };
        let root = resolve(Path::new(&text(&["rev-parse", "--show-toplevel"])?));
        let tip = text(&["rev-parse", "--verify", "--end-of-options", reference])?;
        // What the other branch has gained since this one began is no part of the change.
        let commit = text(&["merge-base", &tip, "HEAD"]).unwrap_or_else(|_| {
            // A job in a shallow clone has no history, and names the very commit that it means.
            if !tip.starts_with(reference) {
                crate::terminal::print_warning(&format!(
                    "git finds no merge base with {reference}, so its last commit is used; fetch more history"
                ));
            }
            tip.clone()
        });
        let diff = text(&["diff", "-z", "--name-status", "--no-relative", "--find-renames", &commit, "--"])?;
        let (mut fields, mut changes) = (diff.split('\0'), BTreeMap::new());
        while let Some((status, path)) = fields.next().zip(fields.next()) {
            changes.insert(root.join(path), (status != "A").then(|| path.to_owned()));
            if status.starts_with('R') {
                changes.extend(fields.next().map(|renamed| (root.join(renamed), Some(path.to_owned()))));
            }
        }
        Ok(Self {
            commit,
            root,
            changes,
            used: RefCell::default(),
            inputs: RefCell::default(),
            scratch: Scratch::new().map_err(failure)?,
        })
    }

    /// Where to read a file or a folder as it was; `None` for a file that was added. What git doesn't track, such
    /// as a chart's downloaded dependencies, is the same on both sides.
    pub(super) fn old_path(&self, path: &Path) -> Result<Option<PathBuf>, InputError> {
        let resolved = resolve(path);
        self.inputs.borrow_mut().extend(resolved.is_file().then(|| resolved.clone()));
        let link = resolve_folder(path);
        if path.is_symlink() && self.changes.contains_key(&link) {
            // Git keeps a link as a file with the path of its target.
            let target = self.old_text(&link).map(|target| link.with_file_name(target));
            let is_first_visit = self.used.borrow_mut().insert(link);
            return match target.filter(|target| target.exists() && (is_first_visit || !target.is_symlink())) {
                Some(target) => self.old_path(&target),
                None => Ok(None),
            };
        } else if !self.differs(path) {
            return Ok(Some(path.to_owned()));
        }
        let in_scratch =
            |path: &Path| self.scratch.path().join(path.strip_prefix(&self.root).unwrap_or(Path::new("")));
        if resolved.is_dir() {
            copy_folder(&resolved, &in_scratch(&resolved)).map_err(failure)?;
        }
        for (file, old) in self.changes.iter().filter(|(file, _)| file.starts_with(&resolved)) {
            self.used.borrow_mut().extend(old.iter().map(|old| self.root.join(old)).chain([file.clone()]));
            // A file that moved within the folder must not be there twice.
            let is_moved_within = |old: PathBuf| old != *file && old.starts_with(&resolved);
            let copy = in_scratch(file);
            let _ = fs::remove_file(&copy);
            if let Some(old) = old.as_ref().filter(|old| !is_moved_within(self.root.join(old))) {
                let content = git(&["cat-file", "blob", &format!("{}:{old}", self.commit)])?;
                copy.parent()
                    .map_or(Ok(()), fs::create_dir_all)
                    .and_then(|()| fs::write(&copy, content))
                    .map_err(failure)?;
            }
        }
        Ok(Some(in_scratch(&resolved)).filter(|copy| copy.exists()))
    }

    /// Runs the finder on the folder as it was. `None` if it had no Loki.
    pub(super) fn old_installation(
        &self,
        folder: &Path,
        new: &Installation,
        pick: &dyn Fn(&mut ClusterFiles) -> Result<Installation, FilesQuestion>,
    ) -> Result<Option<Installation>, InputError> {
        let paths_of = |it: &Installation| -> Vec<_> {
            it.files.iter().map(|file| resolve(file.path.as_ref())).collect()
        };
        let mut paths = paths_of(new);
        if !paths.iter().any(|path| self.knows(path)) {
            return Ok(None);
        }

        let mut walk = Walk::default();
        walk.add_folder(folder)?;
        for (path, old) in &self.changes {
            if is_candidate(&to_name(path)) || paths.contains(path) {
                let was_there = old.as_ref().is_some_and(|old| self.root.join(old) == *path);
                let text = if was_there { self.old_text(path) } else { None };
                if paths.contains(path)
                    && text.as_ref().is_some_and(|it| it.len() > Limit::ClusterFiles.bytes())
                {
                    return Err(refuse_old(path.strip_prefix(&self.root).unwrap_or(path)));
                }
                walk.replaced.insert(path.clone(), text);
            }
        }

        let mut files = ClusterFiles::find(walk);
        if files.found.installations.is_empty() {
            return Ok(None);
        }
        let old = pick(&mut files)?;

        paths.extend(paths_of(&old));
        // A kustomization that isn't among the files may have chosen others.
        if old.texts() != new.texts() || paths.iter().any(|path| self.changes.contains_key(path)) {
            self.used.borrow_mut().extend(paths.iter().cloned());
        }
        self.inputs.borrow_mut().extend(paths);
        Ok(Some(old))
    }

    pub(super) fn old_text(&self, file: &Path) -> Option<String> {
        let name = format!("{}:{}", self.commit, self.changes.get(file)?.as_ref()?);
        Some(text_file::decode(&git(&["cat-file", "blob", &name]).ok()?))
    }

    /// Of any other file, such as one that a job has just rendered, git can't say whether it changed.
    pub(super) fn knows(&self, path: &Path) -> bool {
        self.differs(path)
            || git(&[
                "--literal-pathspecs",
                "ls-files",
                "--error-unmatch",
                "--",
                &resolve(path).to_string_lossy(),
            ])
            .is_ok()
    }

    pub(super) fn differs(&self, path: &Path) -> bool {
        let path = resolve(path);
        self.changes.keys().any(|file| file.starts_with(&path))
    }

    pub(super) fn was_any_change_read(&self) -> bool {
        !self.used.borrow().is_empty()
    }

    /// The changed templates in or beside `side` that Helm hasn't rendered.
    pub(super) fn unread_templates(&self, side: &Path) -> Vec<String> {
        let side = resolve(side);
        let folder = if side.is_dir() { &side } else { side.parent().unwrap_or(&side) };
        let unread = self.changes.keys().filter(|file| !self.used.borrow().contains(*file));
        let templates = unread.filter(|file| file.starts_with(folder) && is_template(file));
        templates.map(|file| file.strip_prefix(&self.root).unwrap_or(file).display().to_string()).collect()
    }

    /// The changed files that weren't read, but that `values` names, that give it a chart, or that may be another
    /// layer of it.
    pub(super) fn related_files(&self, values: &Path) -> Vec<String> {
        let values = resolve(values);
        let read = |path: &Path| input::read(path, Limit::ClusterFiles).unwrap_or_default();
        let relative = |path: &Path| path.strip_prefix(&self.root).unwrap_or(path).display().to_string();
        let names = |text: &str, from: &Path, file: &Path| {
            let words = text.split(|c: char| c.is_whitespace() || "\"',[]{}=".contains(c));
            let mut paths = words.filter(|word| file.file_name() == Path::new(word).file_name());
            paths.any(|word| resolve(&from.with_file_name(word)) == file || word.ends_with(&relative(file)))
        };
        let own_text = read(&values);
        let is_in_wrapper = values.with_file_name("Chart.yaml").exists();
        let inputs = self.inputs.borrow();
        let is_whole = inputs.iter().any(|input| has_schema(&read(input)));

        let is_related = |file: &&PathBuf| {
            // Nothing shows that a file which can't be read is about something else.
            if matches!(input::read(file, Limit::ClusterFiles), Err(InputError::TooLarge { .. })) {
                return true;
            }
            let text = if file.exists() { read(file) } else { self.old_text(file).unwrap_or_default() };
            let is_about_loki = text.to_lowercase().contains("loki");
            let is_near = values.parent().is_some_and(|folder| file.starts_with(folder));
            if file.ends_with("Chart.yaml") || text.contains("kind: OCIRepository") && !has_schema(&text) {
                let chart =
                    |text: &str| HelmInput::read(&[text]).ok().map(|it| (it.chart, it.version, it.missing));
                let is_own =
                    file.parent() == values.parent() && is_about_loki || names(&own_text, &values, file);
                return is_own && chart(&text) != self.old_text(file).and_then(|old| chart(&old));
            }
            // A whole set of values beside another is for another environment, and so is a further overlay.
            let is_layer = match (is_whole, has_schema(&text)) {
                _ if !file.exists() => is_near && has_chart_section(&text),
                (true, false) if inputs.len() == 1 => {
                    let patches =
                        is_about_loki && [&text, &own_text].iter().all(|it| it.contains("kind: HelmRelease"));
                    is_near && has_chart_section(&text) || patches && !text.contains("chart")
                }
                (is_whole, has_schema) => !is_whole && has_schema,
            };
            is_layer
                || names(&own_text, &values, file)
                || is_in_wrapper && **file == values.with_file_name("values.yaml")
                || is_about_loki && text.to_lowercase().contains("chart") && names(&text, file, &values)
        };
        let unread = self.changes.keys().filter(|file| !self.used.borrow().contains(*file));
        let may_deploy = |file: &&PathBuf| {
            file.extension()
                .is_some_and(|it| ["yaml", "yml", "gotmpl", "tf"].iter().any(|known| it == *known))
        };
        unread.filter(may_deploy).filter(is_related).map(|file| relative(file)).collect()
    }
}

/// The chart only installs Loki with a schema, so values without one are a part of the whole.
fn has_schema(values: &str) -> bool {
    ChartValues::parse(values).is_some_and(|values| !values.lacks_base(None))
}

fn has_chart_section(values: &str) -> bool {
    const SECTIONS: [&str; 7] =
        ["backend:", "deploymentMode:", "ingester:", "loki:", "read:", "singleBinary:", "write:"];

    values.lines().any(|line| SECTIONS.iter().any(|section| line.starts_with(section)))
}

pub(super) fn copy_folder(from: &Path, to: &Path) -> std::io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let name = entry?.file_name();
        if from.join(&name).is_file() {
            fs::write(to.join(&name), fs::read(from.join(&name))?)?;
        } else if name != ".git" {
            copy_folder(&from.join(&name), &to.join(&name))?;
        }
    }
    Ok(())
}
