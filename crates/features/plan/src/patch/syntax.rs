//! Parses diffs as `git diff`, `diff -u` and plain `diff` write them, with or without colours.

use std::iter::{Enumerate, Peekable};
use std::str::Lines;

/// Why a diff can't be applied.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PatchError {
    /// A line of the diff doesn't match the file.
    #[error(
        "line {at} of the diff is not what line {line} of the file is; give the file from which the diff was made, or \
         the one that it leads to"
    )]
    Differs {
        /// The line number in the diff, starting at 1.
        at: usize,
        /// The line number in the file, starting at 1.
        line: usize,
    },
    #[error(
        "line {at} of the diff is not one of a unified diff; make it with git diff or diff -u, and give all of it"
    )]
    /// Line `at` of the diff isn't valid in a unified diff.
    Shape { at: usize },
    /// The diff changes several files, and not exactly one of them fits the given file.
    #[error(
        "the diff changes {count} files, and it isn’t clear which of them is {name}; name the file by its path in the repository, or give the diff of one file"
    )]
    Files { count: usize, name: String },
    /// A diff was given without the file that it applies to.
    #[error("this is a diff, so the whole file that it changes is needed as well")]
    Alone,
}

/// The part of a diff that changes one file.
pub(super) struct FileDiff<'a> {
    /// Empty if the diff doesn't name the file.
    pub(super) path: &'a str,
    pub(super) hunks: Vec<Hunk<'a>>,
}

impl FileDiff<'_> {
    /// Whether the diff shows lines of the old file. One that only adds lines fits any text.
    pub(super) fn has_context(&self) -> bool {
        self.hunks.iter().any(|hunk| hunk.ranges[0].1 > 0)
    }
}

pub(super) struct Hunk<'a> {
    pub(super) ranges: Ranges,
    /// Each line's number in the diff, its prefix (`+`, `-` or a space) and its text.
    pub(super) lines: Vec<(usize, char, &'a str)>,
}

/// The first line and the line count of the old side and of the new side.
type Ranges = [(usize, usize); 2];

/// How the lines of a hunk are written.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Format {
    Unified,
    /// The default of `diff`: `< old`, `---`, `> new`.
    Normal,
}

pub(crate) fn is_diff(text: &str) -> bool {
    if !contains_any(text, &["@@", "\n<", "\n>", "\u{1b}["]) {
        return false;
    }
    let text = strip_colours(text);
    let next_lines = text.lines().skip(1).chain([""]);
    text.lines().zip(next_lines).any(|(line, next)| parse_header(line, next).is_some())
}

/// Whether the text is the output of `helm diff`, `kubectl diff` or `argocd app diff`.
pub(crate) fn is_manifest_diff(text: &str) -> bool {
    if !contains_any(text, &[" has changed:", " has been ", "===== ", "/LIVE-"]) {
        return false;
    }
    strip_colours(text).lines().map(str::trim_end).any(|line| {
        let is_helm = [") has changed:", ") has been added:", ") has been removed:"]
            .iter()
            .any(|end| line.ends_with(end))
            && line.starts_with(char::is_alphanumeric)
            && line.matches(", ").count() == 2;
        let is_argo = line.starts_with("===== ") && line.ends_with(" ======");
        is_helm || is_argo || line.starts_with("--- ") && line.contains("/LIVE-")
    })
}

/// A quick search that spares megabytes of manifests from being read line by line.
fn contains_any(text: &str, needles: &[&str]) -> bool {
    needles.iter().any(|needle| memchr::memmem::find(text.as_bytes(), needle.as_bytes()).is_some())
}

/// Removes the escape sequences that set colours.
pub(super) fn strip_colours(text: &str) -> String {
    anstream::adapter::strip_str(text).collect()
}

/// The files that have at least one hunk.
pub(super) fn parse(diff: &str) -> Result<Vec<FileDiff<'_>>, PatchError> {
    let mut files = vec![FileDiff { path: "", hunks: Vec::new() }];
    let mut old_path = "";
    let mut lines = diff.lines().enumerate().peekable();
    while let Some((index, line)) = lines.next() {
        let next_line = lines.peek().map_or("", |(_, line)| *line);
        if let Some(path) = line.strip_prefix("--- ") {
            old_path = path;
        } else if let Some(path) = line.strip_prefix("+++ ") {
            let path = if path.starts_with("/dev/null") { old_path } else { path };
            files.push(FileDiff { path: clean_path(path), hunks: Vec::new() });
        } else if line.starts_with("diff ") {
            files.push(FileDiff {
                path: clean_path(line.rsplit(' ').next().unwrap_or_default()),
                hunks: Vec::new(),
            });
        } else if let (Some((format, ranges)), Some(file)) = (parse_header(line, next_line), files.last_mut())
        {
            file.hunks.push(parse_hunk(&mut lines, format, ranges, index + 1)?);
        }
    }
    files.retain(|file| !file.hunks.is_empty());
    Ok(files)
}

/// Removes the time that `diff` adds to a path, and the prefix that git adds.
fn clean_path(path: &str) -> &str {
    let path = path.split('\t').next().unwrap_or(path).trim().trim_matches('"');
    path.strip_prefix("a/").or(path.strip_prefix("b/")).unwrap_or(path)
}

fn parse_header(line: &str, next_line: &str) -> Option<(Format, Ranges)> {
    match line.strip_prefix("@@ ") {
        Some(ranges) => Some((Format::Unified, parse_unified_ranges(ranges)?)),
        None if next_line.starts_with(['<', '>']) => {
            Some((Format::Normal, parse_normal_ranges(line.trim_end())?))
        }
        None => None,
    }
}

/// Parses `-1,3 +1,4 @@`.
fn parse_unified_ranges(text: &str) -> Option<Ranges> {
    let mut parts = text.split(' ');
    let mut parse_range = |sign| {
        let (first, count) =
            parts.next()?.strip_prefix(sign).map(|range| range.split_once(',').unwrap_or((range, "1")))?;
        Some((first.parse().ok()?, count.parse().ok()?))
    };
    let ranges = [parse_range('-')?, parse_range('+')?];
    (parts.next() == Some("@@")).then_some(ranges)
}

/// Parses `3,4c3`, `3a4,5` or `3d2`.
fn parse_normal_ranges(text: &str) -> Option<Ranges> {
    let (old, new) = text.split_once(['a', 'c', 'd'])?;
    let parse_range = |range: &str, is_empty: bool| {
        let (first, last) = range.split_once(',').unwrap_or((range, range));
        let (first, last) = (first.parse::<usize>().ok()?, last.parse::<usize>().ok()?);
        Some((first, if is_empty { 0 } else { last.checked_sub(first)?.checked_add(1)? }))
    };
    Some([parse_range(old, text.contains('a'))?, parse_range(new, text.contains('d'))?])
}

/// Reads the lines that follow the header on line `header_line`.
fn parse_hunk<'a>(
    lines: &mut Peekable<Enumerate<Lines<'a>>>,
    format: Format,
    ranges: Ranges,
    header_line: usize,
) -> Result<Hunk<'a>, PatchError> {
    let mut remaining = ranges.map(|(_, count)| count);
    let mut hunk_lines = Vec::new();
    while remaining != [0, 0] {
        let (index, line) = lines.next().ok_or(PatchError::Shape { at: header_line })?;
        // Editors and chat clients strip the space from an empty context line.
        let (sign, consumed) = match (format, line.chars().next().unwrap_or(' ')) {
            (Format::Unified, ' ') => (' ', [1, 1]),
            (Format::Unified, '-') | (Format::Normal, '<') => ('-', [1, 0]),
            (Format::Unified, '+') | (Format::Normal, '>') => ('+', [0, 1]),
            (_, '\\') | (Format::Normal, '-') => continue,
            _ => return Err(PatchError::Shape { at: index + 1 }),
        };
        for (count, used) in remaining.iter_mut().zip(consumed) {
            *count = count.checked_sub(used).ok_or(PatchError::Shape { at: index + 1 })?;
        }
        let text = line.get(if format == Format::Normal { 2 } else { 1 }..).unwrap_or_default();
        hunk_lines.push((index + 1, sign, text));
    }
    // A hunk that was edited by hand may be longer than its header says.
    let is_change = |line: &str| match format {
        Format::Unified => {
            line.starts_with(['+', '-']) && !line.starts_with("--") && !line.starts_with("+++ ")
        }
        Format::Normal => line.starts_with(['<', '>']),
    };
    match lines.next_if(|(_, line)| is_change(line)) {
        Some((index, _)) => Err(PatchError::Shape { at: index + 1 }),
        None => Ok(Hunk { ranges, lines: hunk_lines }),
    }
}
