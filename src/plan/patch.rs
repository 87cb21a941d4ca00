//! Applies a unified diff. Each line has to be where the diff says: a plan for another file would be worse than none.

use std::fmt::Write as _;

/// Why a diff can't be applied.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PatchError {
    #[error(
        "line {at} of the diff is not what line {line} of the file is; give the file from which the diff was made, or \
         the one that it leads to"
    )]
    Differs {
        /// The line of the diff, from 1.
        at: usize,
        /// The line of the file, from 1.
        line: usize,
    },
    #[error(
        "line {at} of the diff is not one of a unified diff; make it with git diff or diff -u, and give all of it"
    )]
    Shape { at: usize },
    #[error("the diff changes {count} files, and none of them is called {name}; give the diff of one file")]
    Files { count: usize, name: String },
    #[error("this is a diff, so the whole file that it changes is needed as well")]
    Alone,
}

/// Whether a text is a unified diff.
pub(super) fn is_diff(text: &str) -> bool {
    text.lines().any(|line| hunk(line).is_some())
}

/// The file before and after, given one of them and the diff.
pub(super) fn both(file: &str, name: &str, diff: &str) -> Result<(String, String), PatchError> {
    let hunks = hunks(diff, name)?;
    let count = |sign| hunks.iter().flat_map(|hunk| &hunk.lines).filter(|line| line.1 == sign).count();
    // People who work on a change often have only the new file.
    match (applied(file, &hunks, '-'), applied(file, &hunks, '+')) {
        // A diff that appends lines also fits the file that has them, so the side that matches more lines wins.
        (Ok(_), Ok(before)) if count('+') > count('-') => Ok((before, file.to_owned())),
        (Ok(after), _) => Ok((file.to_owned(), after)),
        (Err(_), Ok(before)) => Ok((before, file.to_owned())),
        (Err(error), Err(_)) => Err(error),
    }
}

/// The first lines and the numbers of lines on both sides.
struct Hunk<'a> {
    sides: [(usize, usize); 2],
    /// Each with its line in the diff.
    lines: Vec<(usize, char, &'a str)>,
}

/// The numbers in `@@ -1,3 +1,4 @@`.
fn hunk(line: &str) -> Option<[(usize, usize); 2]> {
    let mut parts = line.strip_prefix("@@ ")?.split(' ');
    let mut side = |sign| {
        let (first, count) =
            parts.next()?.strip_prefix(sign).map(|side| side.split_once(',').unwrap_or((side, "1")))?;
        Some((first.parse().ok()?, count.parse().ok()?))
    };
    let sides = [side('-')?, side('+')?];
    (parts.next() == Some("@@")).then_some(sides)
}

/// The hunks for this file; those of the only file, whatever it is called.
fn hunks<'a>(diff: &'a str, name: &str) -> Result<Vec<Hunk<'a>>, PatchError> {
    let mut files: Vec<(&str, Vec<Hunk<'a>>)> = Vec::new();
    let mut title = "";
    let mut lines = diff.lines().enumerate().peekable();
    while let Some((number, line)) = lines.next() {
        if let Some(path) = line.strip_prefix("+++ ") {
            title = path.split('\t').next().unwrap_or(path).trim();
            files.push((title, Vec::new()));
            continue;
        }
        let Some(sides) = hunk(line) else { continue };
        if files.is_empty() {
            files.push((title, Vec::new()));
        }
        let mut left = sides.map(|(_, count)| count);
        let mut found = Vec::new();
        while left != [0, 0] {
            let (at, line) = lines.next().ok_or(PatchError::Shape { at: number + 1 })?;
            let sign = line.chars().next().unwrap_or(' ');
            // Editors and chats drop the space of an empty line.
            let text = line.get(1..).unwrap_or_default();
            let takes = match sign {
                ' ' => [1, 1],
                '-' => [1, 0],
                '+' => [0, 1],
                '\\' => continue,
                _ => return Err(PatchError::Shape { at: at + 1 }),
            };
            for (left, taken) in left.iter_mut().zip(takes) {
                *left = left.checked_sub(taken).ok_or(PatchError::Shape { at: at + 1 })?;
            }
            found.push((at + 1, sign, text));
        }
        // A hunk that was edited by hand may be longer than its header says.
        let is_change =
            |line: &str| line.starts_with(['+', '-']) && !line.starts_with("--") && !line.starts_with("+++ ");
        if let Some((at, _)) = lines.next_if(|(_, line)| is_change(line)) {
            return Err(PatchError::Shape { at: at + 1 });
        }
        if let Some((_, hunks)) = files.last_mut() {
            hunks.push(Hunk { sides, lines: found });
        }
    }
    files.retain(|(_, hunks)| !hunks.is_empty());
    let base = |path: &str| path.rsplit('/').next().unwrap_or(path).to_owned();
    if files.len() > 1 {
        let count = files.len();
        files.retain(|(path, _)| base(path) == base(name));
        if files.len() != 1 {
            return Err(PatchError::Files { count, name: base(name) });
        }
    }
    files.pop().map(|(_, hunks)| hunks).ok_or(PatchError::Shape { at: 1 })
}

/// The file without the lines with the sign `old`, and with those that have the other one.
fn applied(file: &str, hunks: &[Hunk<'_>], old: char) -> Result<String, PatchError> {
    let side = usize::from(old == '+');
    let lines = Vec::from_iter(file.split_inclusive('\n'));
    let end = if file.contains("\r\n") { "\r\n" } else { "\n" };
    let mut changed = String::with_capacity(file.len() + 80);
    let mut next = 0;
    for Hunk { sides, lines: parts } in hunks {
        let (first, count) = sides[side];
        // A side without lines is counted from the line before it.
        let start = if count == 0 { first } else { first.saturating_sub(1) };
        let differs = |line: usize| PatchError::Differs { at: parts.first().map_or(1, |part| part.0), line };
        let kept = lines.get(next..start).ok_or_else(|| differs(start + 1))?;
        changed.extend(kept.iter().copied());
        next = start;
        for (at, sign, text) in parts {
            let text = text.trim_end_matches('\r');
            if *sign != ' ' && *sign != old {
                if !changed.is_empty() && !changed.ends_with('\n') {
                    changed.push_str(end);
                }
                // Writing to a String cannot fail.
                let _ = write!(changed, "{text}{end}");
                continue;
            }
            let known = lines.get(next).map(|line| line.trim_end_matches(['\n', '\r']));
            if known.is_none_or(|known| known.trim_end() != text.trim_end()) {
                return Err(PatchError::Differs { at: *at, line: next + 1 });
            }
            if *sign == ' ' {
                changed.push_str(lines[next]);
            }
            next += 1;
        }
    }
    changed.extend(lines[next.min(lines.len())..].iter().copied());
    Ok(changed)
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = "a: 1\nb: 2\n\nc: 3\nd: 4\ne: 5\n";
    const DIFF: &str = "diff --git a/x/values.yaml b/x/values.yaml\n--- a/x/values.yaml\n+++ b/x/values.yaml\n@@ -1,3 +1,2 @@ top\n-a: 1\n b: 2\n \n@@ -6 +5,2 @@\n-e: 5\n+e: 6\n+f: 7\n";
    const AFTER: &str = "b: 2\n\nc: 3\nd: 4\ne: 6\nf: 7\n";

    fn pair(before: &str, after: &str) -> Result<(String, String), PatchError> {
        Ok((before.to_owned(), after.to_owned()))
    }

    #[test]
    fn a_diff_fits_the_file_before_it_and_the_one_after_it() {
        assert!(is_diff(DIFF) && !is_diff(FILE));
        assert_eq!(both(FILE, "values.yaml", DIFF), pair(FILE, AFTER));
        assert_eq!(both(AFTER, "values.yaml", DIFF), pair(FILE, AFTER));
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
            assert_eq!(both(before, "", diff), pair(before, after), "{diff}");
            assert_eq!(both(after, "", diff), pair(before, after), "{diff}");
        }
    }

    #[test]
    fn a_change_beyond_the_length_of_its_hunk_is_refused() {
        assert_eq!(both(FILE, "", &format!("{DIFF}+g: 8\n")), Err(PatchError::Shape { at: 12 }));
    }

    #[test]
    fn other_ends_of_lines_and_lost_spaces_make_no_difference() {
        let windows = |text: &str| text.replace('\n', "\r\n");
        assert_eq!(both(&windows(FILE), "", DIFF), pair(&windows(FILE), &windows(AFTER)));
        assert_eq!(both(FILE, "", &windows(DIFF)), pair(FILE, AFTER));
        assert_eq!(both(FILE, "", &DIFF.replace("\n \n", "\n\n")), pair(FILE, AFTER));
    }

    #[test]
    fn a_line_that_does_not_fit_is_named() {
        let other = FILE.replace("b: 2", "b: 3");
        assert_eq!(both(&other, "", DIFF), Err(PatchError::Differs { at: 6, line: 2 }));
        assert_eq!(both("a: 1\n", "", DIFF), Err(PatchError::Differs { at: 6, line: 2 }));
        assert_eq!(both(FILE, "", &DIFF.replace("+f: 7\n", "")), Err(PatchError::Shape { at: 8 }));
        assert_eq!(both(FILE, "", &DIFF.replace("\n+f", "\nf")), Err(PatchError::Shape { at: 11 }));
    }

    #[test]
    fn of_several_files_the_one_with_this_name_counts() {
        let two = format!("{DIFF}--- a/other.yaml\n+++ b/other.yaml\n@@ -1 +1 @@\n-x\n+y\n");
        assert_eq!(both(FILE, "deploy/values.yaml", &two), pair(FILE, AFTER));
        let error = both(FILE, "loki.yaml", &two).unwrap_err();
        assert_eq!(error, PatchError::Files { count: 2, name: "loki.yaml".into() });
    }

    #[test]
    fn damaged_diffs_never_panic() {
        for end in 0..DIFF.len() {
            let _ = both(FILE, "values.yaml", &DIFF[..end]);
            let _ = both("", "values.yaml", &DIFF[end..]);
        }
        let _ = both(FILE, "", "@@ -9999999999,1 +0,0 @@\n-a\n");
    }
}
