//! Applies a diff. Every line must be exactly where the diff says, because a plan for the wrong file
//! would be worse than no plan.

mod syntax;

use std::fmt::Write as _;

use ringside_engine::base::redact::redact;
pub use syntax::PatchError;
use syntax::{FileDiff, Hunk};
pub(super) use syntax::{is_diff, is_manifest_diff};

/// A diff applied to the file that the plan is for.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Patched {
    pub(super) before: String,
    pub(super) after: String,
    /// The diff's other files that may belong to the same cluster.
    pub(super) related_files: Vec<String>,
    pub(super) unrelated_files: Vec<String>,
}

/// Returns the file before and after the change, given either of them and the diff.
pub(super) fn apply(file: &str, name: &str, diff: &str) -> Result<Patched, PatchError> {
    let diff = syntax::strip_colours(diff);
    let mut files = syntax::parse(&diff)?;
    let own = files.remove(choose_file(&files, file, name)?);
    let (before, after) = before_and_after(file, &own.hunks)?;
    let (related, unrelated): (Vec<_>, Vec<_>) =
        files.iter().partition(|other| may_be_related(other, own.path));
    let names = |files: Vec<&FileDiff<'_>>| files.iter().map(|file| redact(file.path).into_owned()).collect();
    Ok(Patched { before, after, related_files: names(related), unrelated_files: names(unrelated) })
}

/// The index of the file whose path ends most like `name`. Among equals, and for a file without a name, it is the
/// only one that fits the text. If the diff changes only one file, its name is ignored.
fn choose_file(files: &[FileDiff<'_>], text: &str, name: &str) -> Result<usize, PatchError> {
    let likeness = |file: &FileDiff<'_>| {
        file.path
            .rsplit('/')
            .zip(name.rsplit(['/', '\\']))
            .take_while(|(theirs, ours)| theirs == ours)
            .count()
    };
    let best = files.iter().map(likeness).max().ok_or(PatchError::Shape { at: 1 })?;
    let mut candidates: Vec<_> = (0..files.len()).filter(|index| likeness(&files[*index]) == best).collect();
    if files.len() > 1 && (candidates.len() > 1 || best == 0) {
        candidates.retain(|index| {
            before_and_after(text, &files[*index].hunks).is_ok() && files[*index].has_context()
        });
    }
    match candidates[..] {
        [index] => Ok(index),
        _ => Err(PatchError::Files { count: files.len(), name: name.to_owned() }),
    }
}

/// Whether another file of the diff may configure the same cluster as the one at `own_path`: it is in the same
/// folder or below it, or it mentions Loki.
fn may_be_related(other: &FileDiff<'_>, own_path: &str) -> bool {
    let is_documentation = [".md", ".txt", ".rst", ".adoc"].iter().any(|ending| other.path.ends_with(ending));
    let folder = &own_path[..own_path.rfind('/').map_or(0, |slash| slash + 1)];
    let mentions_loki = |text: &str| text.to_lowercase().contains("loki");
    let mut lines = other.hunks.iter().flat_map(|hunk| &hunk.lines);
    !is_documentation
        && (other.path.starts_with(folder)
            || mentions_loki(other.path)
            || lines.any(|line| mentions_loki(line.2)))
}

fn before_and_after(file: &str, hunks: &[Hunk<'_>]) -> Result<(String, String), PatchError> {
    let count_lines = |sign| hunks.iter().flat_map(|hunk| &hunk.lines).filter(|line| line.1 == sign).count();
    // Users who are working on a change often only have the new file.
    match (apply_hunks(file, hunks, '-'), apply_hunks(file, hunks, '+')) {
        // A diff that only appends lines also applies to a file that already has them, so the direction that
        // matches more lines wins.
        (Ok(_), Ok(before)) if count_lines('+') > count_lines('-') => Ok((before, file.to_owned())),
        (Ok(after), _) => Ok((file.to_owned(), after)),
        (Err(_), Ok(before)) => Ok((before, file.to_owned())),
        (Err(error), Err(_)) => Err(error),
    }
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
        let unchanged = lines.get(next_line..start).ok_or_else(|| mismatch(start.saturating_add(1)))?;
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

    fn before_and_after(file: &str, name: &str, diff: &str) -> Result<(String, String), PatchError> {
        apply(file, name, diff).map(|patched| (patched.before, patched.after))
    }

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
    fn a_hunk_at_the_largest_line_number_does_not_apply() {
        let diff = format!("@@ -{0},0 +{0} @@\n+a: 2\n", usize::MAX);
        assert!(matches!(before_and_after(BEFORE, "values.yaml", &diff), Err(PatchError::Differs { .. })));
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
    fn a_file_of_a_diff_is_chosen_by_its_path_or_else_by_its_text() {
        let two_files = format!("{DIFF}{}", DIFF.replace("/x/", "/y/").replace("+e: 6", "+e: 7"));
        assert_eq!(before_and_after(BEFORE, "./x/values.yaml", &two_files), ok_pair(BEFORE, AFTER));
        assert_eq!(before_and_after(AFTER, "", &two_files), ok_pair(BEFORE, AFTER));
        let error = before_and_after(BEFORE, "values.yaml", &two_files).unwrap_err();
        assert_eq!(error, PatchError::Files { count: 2, name: "values.yaml".into() });
    }

    #[test]
    fn other_files_are_related_if_they_are_nearby_or_mention_loki() {
        let other =
            |path: &str, line: &str| format!("--- a/{path}\n+++ b/{path}\n@@ -1 +1 @@\n-a\n+{line}\n");
        let deleted = "--- a/x/gone.yaml\n+++ /dev/null\n@@ -1 +0,0 @@\n-a\n";
        let others = [
            ("x/prod.yaml", "b"),
            ("apps.yaml", "chart: loki"),
            ("y/values.yaml", "b"),
            ("x/README.md", "b"),
        ];
        let diff = format!("{DIFF}{deleted}{}", others.map(|(path, line)| other(path, line)).concat());
        let patched = apply(BEFORE, "x/values.yaml", &diff).unwrap();
        assert_eq!(patched.related_files, ["x/gone.yaml", "x/prod.yaml", "apps.yaml"]);
        assert_eq!(patched.unrelated_files, ["y/values.yaml", "x/README.md"]);
    }

    #[test]
    fn the_output_of_plain_diff_applies_in_both_directions() {
        let diff = "1d0\n< a: 1\n6c5,6\n< e: 5\n---\n> e: 6\n> f: 7\n";
        for file in [BEFORE, AFTER] {
            assert_eq!(before_and_after(file, "", diff), ok_pair(BEFORE, AFTER));
        }
        assert_eq!(before_and_after("a: 1\n", "", "1a2\n> b: 2\n"), ok_pair("a: 1\n", "a: 1\nb: 2\n"));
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
