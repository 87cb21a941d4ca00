//! What a path says about its file, and which files a path in a file may mean.

use fast_glob::glob_match;
use relative_path::RelativePath;

/// These hold what tools have downloaded or built.
pub const SKIPPED_FOLDERS: &[&str] = &[
    ".git",
    ".hg",
    ".svn",
    ".terraform",
    ".terragrunt-cache",
    ".venv",
    "__pycache__",
    "node_modules",
    "venv",
];

const TEMPLATE_SUFFIXES: [&str; 8] =
    [".j2", ".jinja", ".tpl", ".tmpl", ".template", ".tftpl", ".gotmpl", ".erb"];

/// Whether a file in a folder may set up Loki. Others are only read if one of these names them.
pub fn is_candidate(path: &str) -> bool {
    let name = file_name(path).to_ascii_lowercase();
    let plain = without_template_suffix(&name);
    match plain.rsplit_once('.').map(|(_, extension)| extension) {
        Some("yaml" | "yml" | "tf" | "sh" | "bash" | "service" | "mk" | "hcl" | "nomad" | "dockerfile") => {
            true
        }
        Some("json" | "conf" | "cfg") => ["loki", "compose", "values"].iter().any(|word| name.contains(word)),
        Some(_) => name.starts_with("dockerfile"),
        None => {
            plain != name
                || plain.ends_with("config")
                || matches!(
                    plain,
                    "dockerfile" | "containerfile" | "makefile" | "justfile" | "deploy" | "install"
                )
        }
    }
}

/// Whether it lies among documents, tests or what is no longer deployed. A folder `test` may be an environment.
pub fn is_sample(path: &str) -> bool {
    const FOLDERS: [&str; 9] =
        ["doc", "docs", "example", "examples", "fixtures", "testdata", "tests", "archive", ".archive"];

    folder_of(path).split('/').any(|folder| FOLDERS.contains(&folder))
}

pub(crate) fn is_template(path: &str) -> bool {
    without_template_suffix(path) != path
}

pub(super) fn without_template_suffix(path: &str) -> &str {
    TEMPLATE_SUFFIXES.iter().find_map(|suffix| path.strip_suffix(suffix)).unwrap_or(path)
}

pub(super) fn file_name(path: &str) -> &str {
    &path[folder_of(path).len()..]
}

/// It is empty, or ends with a slash.
pub(super) fn folder_of(path: &str) -> &str {
    &path[..path.rfind('/').map_or(0, |slash| slash + 1)]
}

/// What the folders above two files are called says nothing about how they relate.
pub(super) fn without_shared_folders<'a>(a: &'a str, b: &'a str) -> [&'a str; 2] {
    let shared = ancestors(a).find(|folder| b.starts_with(folder)).map_or(0, str::len);
    [&a[shared..], &b[shared..]]
}

/// The folders around a file, from the innermost.
pub(super) fn ancestors(path: &str) -> impl Iterator<Item = &str> {
    path.rmatch_indices('/').map(|(slash, _)| &path[..=slash]).chain([""])
}

/// A path that leaves the folder keeps its `..`, so that it matches no file inside.
pub(super) fn join(folder: &str, path: &str) -> String {
    let whole = if path.starts_with('/') { path.to_owned() } else { [folder, path].concat() };
    let normal = RelativePath::new(&whole.replace('\\', "/")).normalize();
    [if whole.starts_with('/') { "/" } else { "" }, normal.as_str()].concat()
}

/// Grows with the folders that two files share, and then with the words in their paths, such as `prod`.
pub(super) fn closeness(a: &str, b: &str) -> (usize, usize) {
    const SEPARATORS: [char; 4] = ['/', '.', '-', '_'];

    let folders = folder_of(a).split('/').zip(folder_of(b).split('/')).take_while(|(a, b)| a == b);
    let words = a.split(SEPARATORS).filter(|word| !matches!(*word, "loki" | "yaml" | "yml"));
    (folders.count(), words.filter(|word| b.split(SEPARATORS).any(|other| other == *word)).count())
}

/// Replaces each variable with `*`.
pub(super) fn to_pattern(path: &str) -> String {
    let mut pattern = String::new();
    let mut depth = 0_usize;
    let mut is_in_name = false;
    for c in path.chars() {
        is_in_name = c == '$' || is_in_name && (c.is_alphanumeric() || c == '_');
        depth += usize::from(matches!(c, '{' | '('));
        if depth == 0 && !is_in_name {
            pattern.push(c);
        } else if !pattern.ends_with('*') {
            pattern.push('*');
        }
        depth = depth.saturating_sub(usize::from(matches!(c, '}' | ')')));
    }
    pattern
}

/// How many segments at the end of a path match those of a pattern.
pub(super) fn count_matching(path: &str, pattern: &str) -> usize {
    let is_match = |(name, pattern): &(&str, &str)| {
        name == pattern || pattern.contains('*') && glob_match(pattern, name)
    };
    let [path, pattern] = [path, pattern].map(without_template_suffix);
    path.rsplit('/').zip(pattern.rsplit('/')).take_while(is_match).count()
}
