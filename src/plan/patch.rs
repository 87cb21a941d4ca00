//! Applies a unified diff. Every line must be exactly where the diff says, because a plan for the wrong file
//! would be worse than no plan.

use std::fmt::Write as _;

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
    /// The diff changes several files, and none has the given name.
    #[error("the diff changes {count} files, and none of them is called {name}; give the diff of one file")]
    Files { count: usize, name: String },
    /// A diff was given without the file that it applies to.
    #[error("this is a diff, so the whole file that it changes is needed as well")]
    Alone,
}

pub(super) fn is_diff(text: &str) -> bool {
    text.lines().any(|line| parse_hunk_header(line).is_some())
}

/// Returns the file before and after the change, given either of them and the diff.
pub(super) fn before_and_after(file: &str, name: &str, diff: &str) -> Result<(String, String), PatchError> {
    let hunks = parse_hunks(diff, name)?;
    let count_lines = |sign| hunks.iter().flat_map(|hunk| &hunk.lines).filter(|line| line.1 == sign).count();
    // Users who are working on a change often only have the new file.
    match (apply_hunks(file, &hunks, '-'), apply_hunks(file, &hunks, '+')) {
        // A diff that only appends lines also applies to a file that already has them, so the direction that
        // matches more lines wins.
        (Ok(_), Ok(before)) if count_lines('+') > count_lines('-') => Ok((before, file.to_owned())),
        (Ok(after), _) => Ok((file.to_owned(), after)),
        (Err(_), Ok(before)) => Ok((before, file.to_owned())),
        (Err(error), Err(_)) => Err(error),
    }
}

/// One hunk of a unified diff.
struct Hunk<'a> {
    /// The first line and the line count of the old side and of the new side.
    ranges: [(usize, usize); 2],
    /// Each line's number in the diff, its prefix (`+`, `-` or a space) and its text.
    lines: Vec<(usize, char, &'a str)>,
}

/// Parses `@@ -1,3 +1,4 @@` into the first line and the line count of the old and the new side.
fn parse_hunk_header(line: &str) -> Option<[(usize, usize); 2]> {
    let mut parts = line.strip_prefix("@@ ")?.split(' ');
    let mut parse_range = |sign| {
        let (first, count) =
            parts.next()?.strip_prefix(sign).map(|range| range.split_once(',').unwrap_or((range, "1")))?;
        Some((first.parse().ok()?, count.parse().ok()?))
    };
    let ranges = [parse_range('-')?, parse_range('+')?];
    (parts.next() == Some("@@")).then_some(ranges)
}

/// The hunks for the file called `name`. If the diff changes only one file, its name is ignored.
fn parse_hunks<'a>(diff: &'a str, name: &str) -> Result<Vec<Hunk<'a>>, PatchError> {
    let mut files: Vec<(&str, Vec<Hunk<'a>>)> = Vec::new();
    let mut current_path = "";
    let mut lines = diff.lines().enumerate().peekable();
    while let Some((header_index, line)) = lines.next() {
        if let Some(path) = line.strip_prefix("+++ ") {
            current_path = path.split('\t').next().unwrap_or(path).trim();
            files.push((current_path, Vec::new()));
            continue;
        }
        let Some(ranges) = parse_hunk_header(line) else { continue };
        if files.is_empty() {
            files.push((current_path, Vec::new()));
        }
        let mut remaining = ranges.map(|(_, count)| count);
        let mut hunk_lines = Vec::new();
        while remaining != [0, 0] {
            let (index, line) = lines.next().ok_or(PatchError::Shape { at: header_index + 1 })?;
            let sign = line.chars().next().unwrap_or(' ');
            // Editors and chat clients strip the space from an empty context line.
            let text = line.get(1..).unwrap_or_default();
            let consumed = match sign {
                ' ' => [1, 1],
                '-' => [1, 0],
                '+' => [0, 1],
                '\\' => continue,
                _ => return Err(PatchError::Shape { at: index + 1 }),
            };
            for (count, used) in remaining.iter_mut().zip(consumed) {
                *count = count.checked_sub(used).ok_or(PatchError::Shape { at: index + 1 })?;
            }
            hunk_lines.push((index + 1, sign, text));
        }
        // A hunk that was edited by hand may be longer than its header says.
        let is_change =
            |line: &str| line.starts_with(['+', '-']) && !line.starts_with("--") && !line.starts_with("+++ ");
        if let Some((index, _)) = lines.next_if(|(_, line)| is_change(line)) {
            return Err(PatchError::Shape { at: index + 1 });
        }
        if let Some((_, hunks)) = files.last_mut() {
            hunks.push(Hunk { ranges, lines: hunk_lines });
        }
    }
    files.retain(|(_, hunks)| !hunks.is_empty());
    let file_name = |path: &str| path.rsplit('/').next().unwrap_or(path).to_owned();
    if files.len() > 1 {
        let count = files.len();
        files.retain(|(path, _)| file_name(path) == file_name(name));
        if files.len() != 1 {
            return Err(PatchError::Files { count, name: file_name(name) });
        }
    }
    files.pop().map(|(_, hunks)| hunks).ok_or(PatchError::Shape { at: 1 })
}

/// Applies the hunks to `file`: removes the lines whose prefix is `remove_sign`, and adds those with the
/// opposite prefix. `-` applies the diff forwards, and `+` in reverse.
fn apply_hunks(file: &str, hunks: &[Hunk<'_>], remove_sign: char) -> Result<String, PatchError> {
    let side = usize::from(remove_sign == '+');
    let lines: Vec<_> = file.split_inclusive('\n').collect();
    let line_ending = if file.contains("\r\n") { "\r\n" } else { "\n" };
    let mut output = String::with_capacity(file.len() + 80);
    let mut next_line = 0;
    for Hunk { ranges, lines: hunk_lines } in hunks {
        let (first, count) = ranges[side];
        // In a hunk header, an empty range has the number of the line before it.
        let start = if count == 0 { first } else { first.saturating_sub(1) };
        let mismatch = |line: usize| PatchError::Differs {
            at: hunk_lines.first().map_or(1, |hunk_line| hunk_line.0),
            line,
        };
        let unchanged = lines.get(next_line..start).ok_or_else(|| mismatch(start + 1))?;
        output.extend(unchanged.iter().copied());
        next_line = start;
        for (diff_line, sign, text) in hunk_lines {
            let text = text.trim_end_matches('\r');
            if *sign != ' ' && *sign != remove_sign {
                if !output.is_empty() && !output.ends_with('\n') {
                    output.push_str(line_ending);
                }
                // Writing to a String cannot fail.
                let _ = write!(output, "{text}{line_ending}");
                continue;
            }
            let actual = lines.get(next_line).map(|line| line.trim_end_matches(['\n', '\r']));
            if actual.is_none_or(|actual| actual.trim_end() != text.trim_end()) {
                return Err(PatchError::Differs { at: *diff_line, line: next_line + 1 });
            }
            if *sign == ' ' {
                output.push_str(lines[next_line]);
            }
            next_line += 1;
        }
    }
    output.extend(lines[next_line.min(lines.len())..].iter().copied());
    Ok(output)
}

#[cfg(test)]
mod tests {
    use super::*;

    const BEFORE: &str = "a: 1\nb: 2\n\nc: 3\nd: 4\ne: 5\n";
    const DIFF: &str = "diff --git a/x/values.yaml b/x/values.yaml\n--- a/x/values.yaml\n+++ b/x/values.yaml\n@@ -1,3 +1,2 @@ top\n-a: 1\n b: 2\n \n@@ -6 +5,2 @@\n-e: 5\n+e: 6\n+f: 7\n";
    const AFTER: &str = "b: 2\n\nc: 3\nd: 4\ne: 6\nf: 7\n";

    fn ok_pair(before: &str, after: &str) -> Result<(String, String), PatchError> {
        Ok((before.to_owned(), after.to_owned()))
    }

    #[test]
    fn a_diff_applies_forwards_and_in_reverse() {
        assert!(is_diff(DIFF) && !is_diff(BEFORE));
        assert_eq!(before_and_after(BEFORE, "values.yaml", DIFF), ok_pair(BEFORE, AFTER));
        assert_eq!(before_and_after(AFTER, "values.yaml", DIFF), ok_pair(BEFORE, AFTER));
    }

    #[test]
    fn a_diff_that_only_adds_or_only_removes_lines_is_applied_once() {
        let (short, long) = ("a: 1\n", "a: 1\nb: 2\n");
        for (diff, before, after) in [
            ("@@ -1 +1,2 @@\n a: 1\n+b: 2\n", short, long),
            ("@@ -1,0 +2 @@\n+b: 2\n", short, long),
            ("@@ -1,2 +1 @@\n a: 1\n-b: 2\n", long, short),
            ("@@ -0,0 +1 @@\n+a: 1\n", "b: 2\n", long),
        ] {
            assert_eq!(before_and_after(before, "", diff), ok_pair(before, after), "{diff}");
            assert_eq!(before_and_after(after, "", diff), ok_pair(before, after), "{diff}");
        }
    }

    #[test]
    fn change_beyond_the_hunk_length_is_rejected() {
        assert_eq!(
            before_and_after(BEFORE, "", &format!("{DIFF}+g: 8\n")),
            Err(PatchError::Shape { at: 12 })
        );
    }

    #[test]
    fn line_endings_and_stripped_spaces_make_no_difference() {
        let to_crlf = |text: &str| text.replace('\n', "\r\n");
        assert_eq!(before_and_after(&to_crlf(BEFORE), "", DIFF), ok_pair(&to_crlf(BEFORE), &to_crlf(AFTER)));
        assert_eq!(before_and_after(BEFORE, "", &to_crlf(DIFF)), ok_pair(BEFORE, AFTER));
        assert_eq!(before_and_after(BEFORE, "", &DIFF.replace("\n \n", "\n\n")), ok_pair(BEFORE, AFTER));
    }

    #[test]
    fn errors_give_the_mismatched_line() {
        let other = BEFORE.replace("b: 2", "b: 3");
        assert_eq!(before_and_after(&other, "", DIFF), Err(PatchError::Differs { at: 6, line: 2 }));
        assert_eq!(before_and_after("a: 1\n", "", DIFF), Err(PatchError::Differs { at: 6, line: 2 }));
        assert_eq!(
            before_and_after(BEFORE, "", &DIFF.replace("+f: 7\n", "")),
            Err(PatchError::Shape { at: 8 })
        );
        assert_eq!(
            before_and_after(BEFORE, "", &DIFF.replace("\n+f", "\nf")),
            Err(PatchError::Shape { at: 11 })
        );
    }

    #[test]
    fn a_multi_file_diff_uses_the_file_with_the_given_name() {
        let two_files = format!("{DIFF}--- a/other.yaml\n+++ b/other.yaml\n@@ -1 +1 @@\n-x\n+y\n");
        assert_eq!(before_and_after(BEFORE, "deploy/values.yaml", &two_files), ok_pair(BEFORE, AFTER));
        let error = before_and_after(BEFORE, "loki.yaml", &two_files).unwrap_err();
        assert_eq!(error, PatchError::Files { count: 2, name: "loki.yaml".into() });
    }

    #[test]
    fn damaged_diffs_never_panic() {
        for end in 0..DIFF.len() {
            let _ = before_and_after(BEFORE, "values.yaml", &DIFF[..end]);
            let _ = before_and_after("", "values.yaml", &DIFF[end..]);
        }
        let _ = before_and_after(BEFORE, "", "@@ -9999999999,1 +0,0 @@\n-a\n");
    }
}
