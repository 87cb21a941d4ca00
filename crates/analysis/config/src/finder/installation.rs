//! The files of one Loki, each with the reason for which it is used.

use std::fmt;
use std::ops::RangeInclusive;
use std::rc::Rc;

use super::file::File;
use super::paths::{file_name, folder_of};
use super::question::FileQuestion;
use crate::source::helm_command::HelmInstall;

/// Each is compared with all files, so the search ends here.
pub const MAX_INSTALLATIONS: usize = 64;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Installation {
    /// The folder or the file that tells it from the others.
    pub name: String,
    /// Later values override earlier ones.
    pub files: Vec<UsedFile>,
    /// The files give no answer until it is settled.
    pub question: Option<FileQuestion>,
    /// The lines of its command, if that script also installs another Loki.
    pub script_lines: Option<RangeInclusive<usize>>,
    pub(super) command: Option<HelmInstall>,
    /// The kustomizations and applications that lead to it, even if they change nothing.
    pub included_by: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UsedFile {
    pub path: String,
    /// Of a script that runs Helm, only the command for Loki.
    pub text: String,
    pub role: FileRole,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FileRole {
    Runs,
    Override,
    Config { mounted_by: Option<String> },
    Values { named_by: Option<String> },
    Supports,
}

impl fmt::Display for FileRole {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Runs => formatter.write_str("it runs Loki"),
            Self::Override => formatter.write_str("it changes how Loki runs"),
            Self::Config { mounted_by: Some(path) } => write!(formatter, "{} mounts it", file_name(path)),
            Self::Config { mounted_by: None } => formatter.write_str("taken as Loki’s configuration"),
            Self::Values { named_by: Some(path) } => write!(formatter, "{} names it", file_name(path)),
            Self::Values { named_by: None } => formatter.write_str("taken as Loki’s Helm values"),
            Self::Supports => formatter.write_str("it comes with Loki’s files"),
        }
    }
}

impl FileRole {
    pub(super) const LOOSE_CONFIG: Self = Self::Config { mounted_by: None };
    pub(super) const LOOSE_VALUES: Self = Self::Values { named_by: None };

    pub(super) fn config_of(file: &File) -> Self {
        Self::Config { mounted_by: Some(file.path.clone()) }
    }

    pub(super) fn values_of(file: &File) -> Self {
        Self::Values { named_by: Some(file.path.clone()) }
    }
}

impl Installation {
    pub(super) fn of(file: &File, role: FileRole) -> Self {
        Self::default().with(file, role)
    }

    /// The path and the text of each file.
    pub fn texts(&self) -> Vec<(&str, &str)> {
        self.files.iter().map(|file| (&*file.path, &*file.text)).collect()
    }

    pub fn has(&self, path: &str) -> bool {
        self.files.iter().any(|file| file.path == path)
    }

    /// False for values, a chart or a configuration that no file was seen to use.
    pub fn is_deployed(&self) -> bool {
        let is_chart = |file: &UsedFile| matches!(file_name(&file.path), "Chart.yaml" | "requirements.yaml");
        !self.included_by.is_empty()
            || self.files.iter().any(|file| file.role == FileRole::Runs && !is_chart(file))
    }

    /// For a list of several.
    pub fn label(&self) -> String {
        match &self.question {
            Some(FileQuestion::Missing { path, .. }) => format!("{} (it needs {path})", self.name),
            _ if self.is_deployed() => self.name.clone(),
            _ => format!("{} (nothing found deploys it)", self.name),
        }
    }

    /// The path of the script with its command.
    pub fn script(&self) -> Option<&str> {
        let command = &self.command.as_ref()?.command;
        Some(&self.files.iter().find(|file| file.text.trim_start() == command)?.path)
    }

    pub const fn lacks_base(&self) -> bool {
        matches!(self.question, Some(FileQuestion::Base { .. }))
    }

    pub(super) fn paths(&self) -> impl Iterator<Item = &String> {
        self.files
            .iter()
            .filter(|file| file.role != FileRole::Supports)
            .map(|file| &file.path)
            .chain(&self.included_by)
    }

    pub(super) fn touches(&self, folder: &str) -> bool {
        self.paths().any(|path| path.starts_with(folder))
    }

    pub fn rename_files(&mut self, rename: &dyn Fn(&str) -> String) {
        let paths = self.files.iter_mut().map(|file| &mut file.path).chain(&mut self.included_by);
        for path in paths.chain(self.question.as_mut().map(FileQuestion::source_mut)) {
            *path = rename(path);
        }
    }

    pub(super) fn add(&mut self, file: &File, role: FileRole) {
        if !self.has(&file.path) {
            self.files.push(UsedFile { path: file.path.clone(), text: file.to_whole_text(), role });
        }
    }

    pub(super) fn with(mut self, file: &File, role: FileRole) -> Self {
        self.add(file, role);
        self
    }

    pub(super) fn asking(mut self, question: FileQuestion) -> Self {
        self.question.get_or_insert(question);
        self
    }

    /// One installation for each of the files that may take a place. Without any, it stays as it is.
    pub(super) fn with_each(self, files: &[Rc<File>], role: &FileRole) -> Vec<Self> {
        if files.is_empty() {
            return vec![self];
        }
        files.iter().map(|file| self.clone().with(file, role.clone())).collect()
    }
}

pub(super) fn name_all(installations: &mut [Installation], given_folder: &str) {
    let own_path = |installation: &Installation| {
        let paths = installation.files.iter().map(|file| &file.path).chain(&installation.included_by);
        paths
            .min_by_key(|path| {
                installations.iter().filter(|it| it.has(path) || it.included_by.contains(path)).count()
            })
            .map_or("", |path| path.strip_prefix(given_folder).unwrap_or(path))
            .to_owned()
    };
    let paths: Vec<_> = installations.iter().map(own_path).collect();

    for (index, path) in paths.iter().enumerate() {
        let folder = folder_of(path);
        let neighbours = paths.iter().filter(|other| folder_of(other) == folder).count();
        let namespace_of = |it: &Installation| it.command.as_ref()?.arguments.namespace.clone();
        let namespace = namespace_of(&installations[index]).filter(|own| {
            installations.iter().filter(|it| namespace_of(it).as_ref() == Some(own)).count() == 1
        });

        installations[index].name = match paths[..index].iter().filter(|other| *other == path).count() {
            _ if let Some(lines) = &installations[index].script_lines => match namespace {
                Some(namespace) => format!("namespace {namespace}"),
                None => format!(
                    "{}:{}",
                    installations[index].script().unwrap_or(path).trim_start_matches(given_folder),
                    lines.start()
                ),
            },
            0 if neighbours == 1 && !folder.is_empty() => folder.to_owned(),
            0 => path.clone(),
            earlier => format!("{path} ({})", earlier + 1),
        };
    }
}
