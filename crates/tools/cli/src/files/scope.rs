//! Lets a folder select among its repository's installations. The finder gets paths from the repository's root, so
//! that neither the working folder nor the root's name can change its result.

use std::path::{Path, PathBuf};

use ringside_config::finder::{self, Found, Origin, SourceFile, is_sample};

use super::walk::{Walk, find_repository, is_generated, to_name};

pub(super) struct Scope {
    /// As the user typed it.
    given: PathBuf,
    folder: PathBuf,
    root: PathBuf,
}

impl Scope {
    pub(super) fn new(given: &Path) -> Option<Self> {
        let folder = given.canonicalize().ok()?;
        // What a search of the repository leaves out stands alone.
        let is_searched = |root: &&Path| {
            !folder.ancestors().take_while(|it| it != root).any(is_generated)
                && !is_sample(&format!("{}/", to_name(&relative(&folder, root))))
        };
        let root = find_repository(&folder).filter(is_searched).unwrap_or(&folder).to_owned();
        Some(Self { given: given.to_owned(), folder, root })
    }

    /// `sources` are those of the folder.
    pub(super) fn find(&self, mut sources: Vec<SourceFile>, walk: &Walk) -> Found {
        let prefix = to_prefix(&relative(&self.folder, &self.root));
        let typed = to_prefix(&self.given);
        for file in &mut sources {
            file.path =
                [&prefix, file.path.strip_prefix(&typed).unwrap_or(&file.path).trim_start_matches('/')]
                    .concat();
        }
        if !prefix.is_empty() && !sources.is_empty() {
            sources.extend(self.read_rest());
        }
        self.apply_replacements(&mut sources, walk);

        let mut found = finder::find_with(sources, &prefix, &|path| walk.load(&self.root.join(path)));

        let rename = |path: &str| match path.strip_prefix(&prefix) {
            Some(rest) if !rest.starts_with('/') => [&typed, rest].concat(),
            _ => self.name_outside(&self.root.join(path)),
        };
        found.installations.iter_mut().chain(&mut found.passed_over).for_each(|it| it.rename_files(&rename));
        found.unused.iter_mut().for_each(|path| *path = rename(path));
        found
    }

    /// Empty if the repository is past the limits.
    fn read_rest(&self) -> Vec<SourceFile> {
        let mut rest = Walk::default();
        if rest.add_folder_without(&self.root, Some(&self.folder)).is_err() {
            return Vec::new();
        }

        let root = to_prefix(&self.root);
        for file in &mut rest.sources {
            file.path.drain(..root.len());
        }
        rest.sources
    }

    fn apply_replacements(&self, sources: &mut Vec<SourceFile>, walk: &Walk) {
        if walk.replaced.is_empty() {
            return;
        }

        sources.retain(|file| !walk.replaced.contains_key(&self.root.join(&file.path)));
        for (path, text) in &walk.replaced {
            if let (Ok(path), Some(text)) = (path.strip_prefix(&self.root), text) {
                sources.push(SourceFile { path: to_name(path), text: text.clone(), origin: Origin::Folder });
            }
        }
        sources.sort_by_cached_key(|file| {
            let path = self.root.join(&file.path);
            (!path.starts_with(&self.folder), path)
        });
    }

    fn name_outside(&self, path: &Path) -> String {
        match Path::new(".").canonicalize() {
            Ok(working) if self.given.is_relative() => to_name(&relative(path, &working)),
            _ => to_name(path),
        }
    }
}

/// It is empty, or ends with a slash.
fn to_prefix(folder: &Path) -> String {
    let name = to_name(folder);
    if name.is_empty() || name.ends_with('/') { name } else { name + "/" }
}

fn relative(path: &Path, from: &Path) -> PathBuf {
    let shared = path.iter().zip(from).take_while(|(a, b)| a == b).count();
    from.iter().skip(shared).map(|_| "..".as_ref()).chain(path.iter().skip(shared)).collect()
}
