//! Reads folders, and the files that other files name. It only opens regular files, and stays in the repository.

use std::collections::BTreeMap;
use std::io;
use std::path::{MAIN_SEPARATOR, Path, PathBuf};

use ringside_config::MAX_BYTES;
use ringside_config::finder::{
    MAX_ENTRIES, MAX_FILE_BYTES, MAX_TOTAL_BYTES, Origin, SKIPPED_FOLDERS, SourceFile, is_candidate,
};
use walkdir::{DirEntry, WalkDir};

use crate::input::{InputError, Limit};
use crate::text_file::read_text;

#[derive(Default)]
pub(crate) struct Walk {
    pub(crate) sources: Vec<SourceFile>,
    /// Every regular file that was seen.
    pub(crate) paths: Vec<PathBuf>,
    /// Each with its reason.
    pub(crate) unread: Vec<String>,
    /// The paths of the files that weren't read because they are over the limit.
    pub(crate) too_large: Vec<String>,
    /// Texts that count in place of those on the disk. `None` hides a file.
    pub(crate) replaced: BTreeMap<PathBuf, Option<String>>,
    pub(super) folders: Vec<PathBuf>,
    boundaries: Vec<PathBuf>,
    /// Of the files from folders.
    byte_count: usize,
    named_byte_count: usize,
}

pub(crate) fn to_name(path: &Path) -> String {
    path.strip_prefix(".").unwrap_or(path).to_string_lossy().replace(MAIN_SEPARATOR, "/")
}

/// Whether a tool has downloaded or built this folder.
pub(super) fn is_generated(folder: &Path) -> bool {
    let name = folder.file_name().unwrap_or_default();
    SKIPPED_FOLDERS.iter().any(|skipped| name == *skipped)
        || name == "target" && folder.with_file_name("Cargo.toml").exists()
}

pub(super) fn find_repository(folder: &Path) -> Option<&Path> {
    folder.ancestors().find(|folder| folder.join(".git").exists())
}

impl Walk {
    /// Lets names lead to this folder's repository or, without one, to the folder itself.
    fn allow(&mut self, folder: &Path) {
        let Ok(folder) = Path::new(".").join(folder).canonicalize() else { return };
        self.boundaries.push(find_repository(&folder).unwrap_or(&folder).to_owned());
    }

    fn is_allowed(&self, path: &Path) -> bool {
        path.canonicalize()
            .is_ok_and(|path| self.boundaries.iter().any(|it| path.starts_with(it)) && path.is_file())
    }

    pub(crate) fn add_named(&mut self, path: &Path, text: String) -> Result<(), InputError> {
        self.named_byte_count += text.len();
        if self.named_byte_count > Limit::ClusterFiles.bytes() {
            let reason = format!("with the files before it, this is more than {}", Limit::ClusterFiles);
            return Err(InputError::in_file(path, reason));
        }

        self.allow(path.parent().unwrap_or(path));
        self.sources.push(SourceFile {
            path: crate::input::display_name(path).replace(MAIN_SEPARATOR, "/"),
            text,
            origin: Origin::Named,
        });
        Ok(())
    }

    pub(crate) fn add_folder(&mut self, folder: &Path) -> Result<(), InputError> {
        self.add_folder_without(folder, None)
    }

    pub(super) fn add_folder_without(
        &mut self,
        folder: &Path,
        except: Option<&Path>,
    ) -> Result<(), InputError> {
        /// Files that are only listed, such as the chunks of a Loki that runs here, cost little.
        const MAX_LISTED: usize = 5 * MAX_ENTRIES;

        self.allow(folder);
        self.folders.push(folder.to_owned());
        let is_skipped = |entry: &DirEntry| {
            entry.depth() > 0
                && entry.file_type().is_dir()
                && (is_generated(entry.path()) || Some(entry.path()) == except)
        };

        let mut buffer = Vec::new();
        let entries = WalkDir::new(folder).sort_by(|a, b| a.path().as_os_str().cmp(b.path().as_os_str()));
        for (count, entry) in entries.into_iter().filter_entry(|entry| !is_skipped(entry)).enumerate() {
            if count > MAX_LISTED {
                return Err(InputError::in_file(
                    folder,
                    format!("it has more than {MAX_LISTED} files: name Loki’s files, or a smaller folder"),
                ));
            }
            if self.sources.len() > MAX_ENTRIES || self.byte_count > MAX_TOTAL_BYTES {
                let limits =
                    format!("{MAX_ENTRIES} files, or {} MiB of YAML and scripts", MAX_TOTAL_BYTES >> 20);
                return Err(InputError::in_file(
                    folder,
                    format!("it has more than {limits}: give the folder with Loki’s files"),
                ));
            }
            match entry {
                Ok(entry) if entry.file_type().is_dir() => {}
                Ok(entry) => self.add_entry(entry, &mut buffer),
                Err(error) if error.depth() == 0 => return Err(InputError::scenario(error)),
                Err(error) => {
                    let name = to_name(error.path().unwrap_or(folder));
                    self.unread.push(format!("{name} ({})", io::Error::from(error).kind()));
                }
            }
        }
        Ok(())
    }

    fn add_entry(&mut self, entry: DirEntry, buffer: &mut Vec<u8>) {
        let is_regular = entry.file_type().is_file();
        if is_candidate(&entry.file_name().to_string_lossy()) {
            let path = to_name(entry.path());
            if !is_regular && !self.is_allowed(entry.path()) {
                return self.unread.push(format!("{path} (not a regular file of this folder)"));
            }
            match read_text(entry.path(), MAX_FILE_BYTES, buffer) {
                // Other programs' large files must not use up the limit for the whole folder.
                Ok(text) if text.len() > MAX_BYTES && !text.contains("loki") && !path.contains("loki") => {}
                Ok(text) => {
                    self.byte_count += text.len();
                    self.sources.push(SourceFile { path, text, origin: Origin::Folder });
                }
                Err(error) => {
                    self.unread.push(format!("{path} ({error})"));
                    self.too_large.extend((error.kind() == io::ErrorKind::FileTooLarge).then_some(path));
                }
            }
        }
        if is_regular {
            self.paths.push(entry.into_path());
        }
    }

    pub(super) fn load(&self, path: &Path) -> Option<String> {
        if let Some(text) = self.replaced.get(path) {
            return text.clone();
        }
        if self.is_allowed(path) { read_text(path, MAX_FILE_BYTES, &mut Vec::new()).ok() } else { None }
    }
}
