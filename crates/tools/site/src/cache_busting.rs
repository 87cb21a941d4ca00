//! Adds a content hash to the names of the WASM modules that Trunk doesn't hash, and of their scripts.
//!
//! Other sites load `ringside.js`, whose name never changes and which refers to the hashed files. A cached copy
//! therefore loads files from its own release, for as long as the host has them.

use std::fs;
use std::path::Path;

use xxhash_rust::xxh64::xxh64;

use crate::hashed::is_hashed;
use crate::pack::{self, SiteError};

/// The files to rename. The order matters: a file may only refer to the files before it, so that its content
/// is final when it is hashed.
const HASHED_FILES: [&str; 16] = [
    "ringside-plan_bg.wasm",
    "ringside-plan.js",
    "ringside-demo_bg.wasm",
    "ringside-demo.js",
    "ringside-simulator_bg.wasm",
    "ringside-simulator.js",
    "ringside-whatif_bg.wasm",
    "ringside-whatif.js",
    "ringside-figure_bg.wasm",
    "ringside-figure.js",
    "ringside-player_bg.wasm",
    "ringside-player.js",
    "ringside-explainer_bg.wasm",
    "ringside-explainer.js",
    "ringside-experiments_bg.wasm",
    "ringside-experiments.js",
];
/// The entry points, which refer to the hashed files and keep their own names.
const STABLE_FILES: [&str; 5] = ["ringside.js", "explainer.js", "start.js", "workers.js", "prefetch.js"];

/// Renames the files, and updates the references to them. Running it again changes nothing.
pub(crate) fn hash_file_names(dist: &Path) -> Result<(), SiteError> {
    for file in HASHED_FILES {
        let path = dist.join(file);
        if !path.exists() {
            continue;
        }
        let new_name = hashed_name(file, xxh64(&pack::read_bytes(&path)?, 0));
        fs::rename(&path, dist.join(&new_name)).map_err(|source| SiteError::Write { path, source })?;
        for referrer in HASHED_FILES.iter().chain(&STABLE_FILES).map(|referrer| dist.join(referrer)) {
            // Reading fails for files that have already been renamed. None of them refers to this file, so
            // they can be skipped.
            let Ok(text) = fs::read_to_string(&referrer) else { continue };
            let text = text.replace(file, &new_name);
            pack::write(&referrer, text)?;
        }
    }
    Ok(())
}

/// Inserts the hash into a file name in Trunk's format: `a_bg.wasm` becomes `a-0123456789abcdef_bg.wasm`.
fn hashed_name(file: &str, hash: u64) -> String {
    let stem_end = file.find("_bg").or_else(|| file.find('.')).unwrap_or(file.len());
    format!("{}-{hash:016x}{}", &file[..stem_end], &file[stem_end..])
}

/// Copies the hashed files that only the previous release has, so that pages that were open or cached during
/// the update keep working.
pub(crate) fn copy_previous_hashed_files(dist: &Path, previous_dist: &Path) -> Result<(), SiteError> {
    for old_path in pack::list_files(previous_dist)? {
        let Ok(relative) = old_path.strip_prefix(previous_dist) else { continue };
        let new_path = dist.join(relative);
        if is_hashed(&relative.to_string_lossy()) && !new_path.exists() {
            pack::write(&new_path, pack::read_bytes(&old_path)?)?;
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
        let build_release = |wasm: &str| {
            let files = [
                ("ringside-figure_bg.wasm", wasm),
                ("ringside-figure.js", "ringside-figure_bg.wasm"),
                ("ringside.js", "import ringside-figure.js, ringside-figure_bg.wasm"),
            ];
            let folder = temp_folder(wasm, &files);
            hash_file_names(&folder).unwrap();
            hash_file_names(&folder).unwrap();
            let loader_script = fs::read_to_string(folder.join("ringside.js")).unwrap();
            let referenced: Vec<_> =
                loader_script.split([' ', ',']).filter(|word| is_hashed(word)).map(str::to_owned).collect();
            assert_eq!(referenced.len(), 2, "{loader_script}");
            assert!(referenced.iter().all(|name| folder.join(name).exists()), "{loader_script}");
            (folder, referenced)
        };
        let ((old_dist, old_names), (new_dist, new_names)) = (build_release("one"), build_release("two"));
        assert!(
            old_names.iter().all(|name| !new_names.contains(name)),
            "other content, other names: {old_names:?}, {new_names:?}"
        );
        copy_previous_hashed_files(&new_dist, &old_dist).unwrap();
        assert!(
            old_names.iter().all(|name| new_dist.join(name).exists()),
            "an open old page still finds its files"
        );
        [old_dist, new_dist].iter().for_each(|folder| fs::remove_dir_all(folder).unwrap());
    }
}
