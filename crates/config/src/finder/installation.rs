//! The files of one Loki, each with the reason for which it is used.

use std::fmt;
use std::rc::Rc;

use super::file::File;
use super::paths::{file_name, folder_of};
use super::question::FileQuestion;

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

    pub(super) fn add(&mut self, file: &File, role: FileRole) {
        if !self.has(&file.path) {
            self.files.push(UsedFile { path: file.path.clone(), text: file.text.clone(), role });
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

pub(super) fn name_all(installations: &mut [Installation]) {
    let own_path = |installation: &Installation| {
        let paths = installation.files.iter().map(|file| &file.path);
        paths
            .min_by_key(|path| installations.iter().filter(|it| it.has(path)).count())
            .cloned()
            .unwrap_or_default()
    };
    let paths: Vec<_> = installations.iter().map(own_path).collect();

    for (index, path) in paths.iter().enumerate() {
        let folder = folder_of(path);
        let neighbours = paths.iter().filter(|other| folder_of(other) == folder).count();
        installations[index].name = match paths[..index].iter().filter(|other| *other == path).count() {
            0 if neighbours == 1 && !folder.is_empty() => folder.to_owned(),
            0 => path.clone(),
            earlier => format!("{path} ({})", earlier + 1),
        };
    }
}
