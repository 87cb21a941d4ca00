//! Adds a content hash to the names of the files that a figure loads. Other sites load `ringside.js` and
//! `embed.html`, whose names never change and which refer to the others. So a cached page always gets files
//! that belong together.

use std::fs;
use std::path::Path;

use xxhash_rust::xxh64::xxh64;

use crate::hashed::is_hashed;
use crate::pack::{self, PackError};

/// The files to rename, in this order: each may refer to those before it.
const HASHED_FILES: [&str; 3] = ["ringside-figure_bg.wasm", "ringside-figure.js", "embed.js"];
/// The files that refer to them and keep their own names.
const STABLE_FILES: [&str; 2] = ["ringside.js", "embed.html"];

/// Renames the files, and updates the references to them. Running it again changes nothing.
pub(crate) fn hash_file_names(dist: &Path) -> Result<(), PackError> {
    for file in HASHED_FILES {
        let path = dist.join(file);
        if !path.exists() {
            continue;
        }
        let content = fs::read(&path).map_err(|source| PackError::Read { path: path.clone(), source })?;
        let name = hashed_name(file, xxh64(&content, 0));
        fs::rename(&path, dist.join(&name)).map_err(|source| PackError::Write { path, source })?;
        for referrer in HASHED_FILES.iter().chain(&STABLE_FILES).map(|referrer| dist.join(referrer)) {
            // The earlier files have already been renamed, and none of them refers to this one.
            let Ok(text) = fs::read_to_string(&referrer) else { continue };
            let text = text.replace(file, &name);
            pack::write(&referrer, text)?;
        }
    }
    Ok(())
}

/// `a_bg.wasm` becomes `a-0123456789abcdef_bg.wasm`, as Trunk writes it.
fn hashed_name(file: &str, hash: u64) -> String {
    let end = file.find("_bg").or_else(|| file.find('.')).unwrap_or(file.len());
    format!("{}-{hash:016x}{}", &file[..end], &file[end..])
}

/// Copies files that only the previous release had, for pages that were open or cached during the update.
pub(crate) fn keep_previous_release(dist: &Path, previous_dist: &Path) -> Result<(), PackError> {
    for old in pack::list_files(previous_dist)? {
        let Ok(relative) = old.strip_prefix(previous_dist) else { continue };
        let new = dist.join(relative);
        if is_hashed(&relative.to_string_lossy()) && !new.exists() {
            if let Some(folder) = new.parent() {
                fs::create_dir_all(folder)
                    .map_err(|source| PackError::Write { path: folder.to_owned(), source })?;
            }
            fs::copy(&old, &new).map_err(|source| PackError::Write { path: new, source })?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn temp_folder(name: &str, files: &[(&str, &str)]) -> std::path::PathBuf {
        let folder = std::env::temp_dir().join(format!("ringside-names-{}-{name}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        files.iter().for_each(|(file, text)| fs::write(folder.join(file), text).unwrap());
        folder
    }

    #[test]
    fn every_reference_to_a_file_uses_its_hashed_name() {
        let release = |program: &str| {
            let files = [
                ("ringside-figure_bg.wasm", program),
                ("ringside-figure.js", "ringside-figure_bg.wasm"),
                ("ringside.js", "import ringside-figure.js, ringside-figure_bg.wasm"),
            ];
            let folder = temp_folder(program, &files);
            hash_file_names(&folder).unwrap();
            hash_file_names(&folder).unwrap();
            let names = fs::read_to_string(folder.join("ringside.js")).unwrap();
            let referenced: Vec<_> =
                names.split([' ', ',']).filter(|word| is_hashed(word)).map(str::to_owned).collect();
            assert_eq!(referenced.len(), 2, "{names}");
            assert!(referenced.iter().all(|name| folder.join(name).exists()), "{names}");
            (folder, referenced)
        };
        let ((first, old), (second, new)) = (release("one"), release("two"));
        assert!(old.iter().all(|name| !new.contains(name)), "other content, other names: {old:?}, {new:?}");
        keep_previous_release(&second, &first).unwrap();
        assert!(old.iter().all(|name| second.join(name).exists()), "an open old page still finds its files");
        [first, second].iter().for_each(|folder| fs::remove_dir_all(folder).unwrap());
    }
}
