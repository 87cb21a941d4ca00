//! Gathers the inputs of `check` from files and folders. In a project, only Loki's own files and output are evidence.

use std::io::Read;
use std::path::{Path, PathBuf};

use ringside_config::finder::{FileQuestion, FileRole, Installation, Origin, is_candidate, is_sample};
use ringside_config::manifests::object::mentions_workload;
use ringside_config::setup::SetupFile;
use ringside_config::{ConfigError, MAX_BYTES};
use ringside_doctor::case::live::add_found_file;
use ringside_doctor::case::{ClusterInputs, DetectedInput, UnusableInput};
use ringside_doctor::input::archive;
use ringside_doctor::input::kind::{self, DETECTION_BYTES, InputKind};
use ringside_doctor::input::saved::{
    SNIFF_BYTES, is_document_or_code, is_named_after_other_program, is_output_of_loki, may_be_output,
};
use ringside_engine::base::text::join_sentences;

use crate::files::walk::{Walk, to_name};
use crate::files::{ClusterFiles, Usage};
use crate::input::{self, InputError, Limit, MAX_DEPTH};
use crate::question::FilesQuestion;
use crate::remote::Snapshot;

const USAGE: Usage<'_> = Usage { command: "check", flag: None };

#[derive(Default)]
pub(super) struct CheckInputs {
    pub(super) cluster_inputs: ClusterInputs<'static>,
    /// Files in folders and archives that are not endpoint responses, logs or configurations.
    pub(super) skipped_files: Vec<String>,
    pub(super) unusable: Vec<InputError>,
    /// `None` unless the files describe one Loki completely.
    pub(super) installation: Option<Installation>,
    pub(super) open: Option<FilesQuestion>,
    /// Whether Loki's files stay unread until `open` is answered.
    pub(super) has_unread_setup: bool,
    /// Says which files were used.
    pub(super) note: String,
}

fn read_start(reader: &mut dyn Read, path: &Path, length: usize) -> Result<Vec<u8>, InputError> {
    let mut bytes = Vec::new();
    reader.take(length as u64).read_to_end(&mut bytes).map_err(|error| InputError::in_file(path, error))?;
    Ok(bytes)
}

fn is_too_large_to_check(name: &str, text: &str) -> bool {
    mentions_workload(text) && matches!(SetupFile::read(name, text), Err(ConfigError::TooLarge { .. }))
}

fn is_config(bytes: &[u8]) -> bool {
    kind::detect(bytes, true) == InputKind::Config
}

/// Whether a named file that begins with these bytes sets up Loki, and isn't its output.
fn is_of_setup(name: &str, start: &[u8]) -> bool {
    let is_evidence = || kind::detect(start, true) == InputKind::Page || is_output_of_loki(name, start);
    !archive::is_archive(start)
        && (is_config(start) || is_candidate(name) && !may_be_output(name) && !is_evidence())
}

pub(super) fn begins_like_page(path: &Path) -> bool {
    let start = input::open(path).and_then(|mut reader| read_start(&mut reader, path, SNIFF_BYTES));
    start.is_ok_and(|start| {
        kind::detect(&start, false) == InputKind::Page && is_output_of_loki(&to_name(path), &start)
    })
}

impl CheckInputs {
    pub(super) fn of_snapshot(snapshot: &Snapshot) -> Self {
        let mut inputs = Self::default();
        if let Some(access) = &snapshot.access {
            inputs.cluster_inputs.set_live_access(access);
        }
        for (name, text) in &snapshot.files {
            if let Err(error) = inputs.cluster_inputs.add_input(name, text.as_bytes()) {
                inputs.unusable.push(InputError::unusable(name, error));
            }
        }
        inputs
    }

    pub(super) fn add_paths(&mut self, paths: &[&Path]) -> Result<(), InputError> {
        let mut walk = Walk::default();
        let mut folders = Vec::new();
        let mut named = Vec::new();
        let mut is_setup_whole = true;
        for &path in paths {
            if path.is_dir() {
                walk.add_folder(path)?;
                folders.push(path);
                continue;
            }
            let name = input::display_name(path);
            let mut reader = input::open(path)?;
            let start = read_start(&mut reader, path, DETECTION_BYTES)?;
            if !is_of_setup(&name, &start) {
                self.add(name, start.chain(reader), Origin::Named)?;
                continue;
            }

            let read = input::read_with_bytes(path, start.chain(reader), Limit::ClusterFiles);
            match read.and_then(|(text, bytes)| walk.add_named(path, text).map(|()| bytes)) {
                Ok(bytes) => named.push((name, bytes)),
                Err(error) => {
                    self.cluster_inputs.unread.push(name);
                    self.unusable.push(error);
                    is_setup_whole = false;
                }
            }
        }
        if !is_setup_whole {
            // The remaining files would describe a cluster that doesn't exist. Rings and logs still count.
            named.clear();
            walk.sources.clear();
        }

        let files = ClusterFiles::find(walk);
        let mut has_project = false;
        for folder in &folders {
            has_project |= self.add_folder(folder, &files)? == Folder::Project;
        }
        if has_project || folders.is_empty() && !named.is_empty() {
            return self.add_setup(&files, named);
        }
        named.into_iter().try_for_each(|(name, bytes)| self.add(name, &*bytes, Origin::Named))
    }

    /// Adds all but the files that set up a project's Loki.
    fn add_folder(&mut self, folder: &Path, files: &ClusterFiles) -> Result<Folder, InputError> {
        let installations = &files.found.installations;
        let outputs = find_outputs(folder, &files.walk.paths);
        let mut own_files =
            installations.iter().flat_map(|it| &it.files).filter(|file| !files.is_named(&file.path));
        let has_setup = own_files.clone().next().is_some();
        let is_repository = folder.join(".git").exists();
        let is_deployed = is_repository || own_files.any(|file| file.role == FileRole::Runs);
        let kind =
            if is_deployed || has_setup && outputs.is_empty() { Folder::Project } else { Folder::Saved };

        let mut paths = if kind == Folder::Saved { input::list_files(folder)? } else { outputs };
        if kind == Folder::Project && !is_repository {
            // What was saved with a ring, or beside a lone configuration, is about the same incident.
            let mut places: Vec<_> =
                paths.iter().filter_map(|path| Some(path.parent()?.to_owned())).collect();
            places.extend((!is_deployed).then(|| folder.to_owned()));
            places.sort();
            let is_beside =
                |path: &Path| places.binary_search_by(|place| Some(&**place).cmp(&path.parent())).is_ok();
            let belongs = |path: &&PathBuf| {
                let name = to_name(path);
                is_beside(path)
                    && may_be_output(&name)
                    && (!is_named_after_other_program(&name) || paths.contains(path))
            };
            paths = files.walk.paths.iter().filter(belongs).cloned().collect();
            paths.retain(|path| !installations.iter().any(|it| it.has(&to_name(path))));
        }

        for path in paths {
            let name = input::display_name(&path);
            if is_document_or_code(&name) {
                self.skipped_files.push(name);
            } else {
                self.add(name, input::open(&path)?, Origin::Folder)?;
            }
        }
        Ok(kind)
    }

    /// `named` has the names and the bytes of the user's own choice.
    fn add_setup(
        &mut self,
        files: &ClusterFiles,
        mut named: Vec<(String, Vec<u8>)>,
    ) -> Result<(), InputError> {
        match files.choose(USAGE) {
            Ok(installation) => {
                self.installation = Some(installation.clone());
                self.note = files.describe();
            }
            Err(open) => self.open = Some(open),
        }
        let installation = match &files.found.installations[..] {
            [only] if matches!(only.question, None | Some(FileQuestion::Missing { .. })) => only,
            // Unmerged files, or those of several installations, describe a cluster that doesn't exist.
            all => {
                self.has_unread_setup = !all.is_empty();
                return self.add_named_configs(all, named);
            }
        };

        for file in &installation.files {
            let typed = named.iter().position(|(name, _)| *name == file.path).map(|at| named.remove(at).1);
            let origin = if typed.is_some() { Origin::Named } else { Origin::Folder };
            // Of a script, only the command for this Loki counts.
            let bytes = match &typed {
                Some(bytes) if installation.script() != Some(&file.path) => bytes,
                _ => file.text.as_bytes(),
            };

            let is_wanted = matches!(file.role, FileRole::Config { .. })
                || origin == Origin::Named && file.role != FileRole::Runs;
            // The table only needs the workloads, so it doesn't depend on the limit for a configuration.
            if file.text.len() > MAX_BYTES && is_too_large_to_check(&file.path, &file.text) {
                let gap = format!(
                    "Loki’s objects in {} have over {} MiB, so the file wasn’t searched for mistakes.",
                    file.path,
                    MAX_BYTES >> 20
                );
                self.note = join_sentences([&*self.note, &gap]);
            } else if is_wanted || is_config(bytes) {
                self.add(file.path.clone(), bytes, origin)?;
            }
        }
        Ok(())
    }

    /// A configuration that the user named can be checked without the files around it.
    fn add_named_configs(
        &mut self,
        installations: &[Installation],
        named: Vec<(String, Vec<u8>)>,
    ) -> Result<(), InputError> {
        for (name, bytes) in named {
            let mut files = installations.iter().flat_map(|it| &it.files);
            if files.any(|file| file.path == name && matches!(file.role, FileRole::Config { .. })) {
                self.add(name, &*bytes, Origin::Named)?;
            }
        }
        Ok(())
    }

    /// An unusable file is reported if the user named it. One from a folder is only skipped, unless it is too large.
    fn add(&mut self, name: String, content: impl Read, origin: Origin) -> Result<(), InputError> {
        let add = if origin == Origin::Named { ClusterInputs::add_input } else { add_found_file };
        match add(&mut self.cluster_inputs, &name, content) {
            Ok(DetectedInput::One(_)) => {}
            Ok(DetectedInput::Archive { passed_over }) => self.skipped_files.extend(passed_over),
            Err(error @ UnusableInput::Read(_)) => return Err(InputError::unusable(name, error)),
            Err(
                error @ (UnusableInput::Archive(_) | UnusableInput::Config(ConfigError::TooLarge { .. })),
            ) => {
                self.unusable.push(InputError::unusable(name, error));
            }
            Err(error) if origin == Origin::Named => {
                self.unusable.push(InputError::unusable(name, error));
            }
            Err(_) => self.skipped_files.push(name),
        }
        Ok(())
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Folder {
    Project,
    /// It holds what was saved from a running cluster.
    Saved,
}

fn find_outputs(folder: &Path, paths: &[PathBuf]) -> Vec<PathBuf> {
    let is_output = |path: &Path| {
        let name = to_name(path.strip_prefix(folder).ok()?);
        if name.matches('/').count() >= MAX_DEPTH || !may_be_output(&name) || is_sample(&name) {
            return None;
        }
        let start = read_start(&mut std::fs::File::open(path).ok()?, path, SNIFF_BYTES).ok()?;
        Some(is_output_of_loki(&name, &start))
    };
    paths.iter().filter(|path| is_output(path) == Some(true)).cloned().collect()
}
