//! Finds the stored files, and the links in them.

use std::fs;
use std::path::Path;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/stored");

pub(crate) fn path(name: &str) -> String {
    format!("{FOLDER}/{name}")
}

pub(crate) fn read(name: &str) -> String {
    fs::read_to_string(path(name)).unwrap()
}

/// The files of all releases whose names end like this, such as `b809e9c/links.txt`.
pub(crate) fn list(ending: &str) -> Vec<String> {
    let entries = walkdir::WalkDir::new(FOLDER).min_depth(2).sort_by_file_name().into_iter();
    let to_name = |path: &Path| path.strip_prefix(FOLDER).unwrap().to_str().unwrap().replace('\\', "/");
    let names = entries.map(|entry| to_name(entry.unwrap().path()));
    let names: Vec<_> =
        names.filter(|name| name.ends_with(ending) && !name.starts_with("expected/")).collect();
    assert!(!names.is_empty(), "no stored file ends with {ending}");
    names
}

pub(crate) struct Link {
    /// The file and the line.
    pub(crate) place: String,
    /// Relative to the site.
    pub(crate) address: String,
    /// Texts that the page must show.
    pub(crate) shows: Vec<String>,
}

pub(crate) fn list_links() -> Vec<Link> {
    let mut links: Vec<Link> = Vec::new();
    for name in list("links.txt") {
        for (number, line) in (1..).zip(read(&name).lines()) {
            if let Some(address) = line.strip_prefix("SITE/").or(line.strip_prefix("http://127.0.0.1:8091/"))
            {
                links.push(Link {
                    place: format!("{name}:{number}"),
                    address: address.into(),
                    shows: Vec::new(),
                });
            } else if let Some(text) = line.strip_prefix("shows: ") {
                links.last_mut().unwrap().shows.push(text.into());
            }
        }
    }
    links
}
