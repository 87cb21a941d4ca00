//! Writes the files of `--out`, and replaces only those that Ringside wrote.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

/// The last line of a table's file. Readers don't see it, and unlike an HTML comment it is also valid in MDX.
pub(super) const TABLE_MARK: &str = "[//]: # (Written by ringside figure, which replaces this file.)";

/// How every picture begins, without its sizes.
const PICTURE_START: &str = r#"<svg xmlns="http://www.w3.org/2000/svg" width="" height="" viewBox="0 0  " role="img" font-family="system-ui, sans-serif" fill="none"><title>"#;

/// A path that is free, or has an earlier figure.
pub(super) struct OutputFile(PathBuf);

impl OutputFile {
    pub(super) fn claim(path: &Path) -> io::Result<Self> {
        match path.symlink_metadata() {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Self(path.to_owned())),
            Err(error) => Err(error),
            // A symbolic link stays one, and its target is replaced.
            Ok(_) if path.is_file() && is_ours(&String::from_utf8_lossy(&fs::read(path)?)) => {
                path.canonicalize().map(Self)
            }
            Ok(_) => Err(io::Error::other(
                "this isn’t a figure that Ringside wrote, so nothing was written. Move it, or choose another name with --out or the block’s “id”.",
            )),
        }
    }

    /// A write that fails leaves the earlier file as it was.
    pub(super) fn write(&self, content: &str) -> io::Result<()> {
        let temporary = self.0.with_file_name(format!(".ringside-{}.tmp", std::process::id()));
        let file = File::create_new(&temporary)?;
        let result = self.fill(file, content).and_then(|()| fs::rename(&temporary, &self.0));
        if result.is_err() {
            let _ = fs::remove_file(&temporary);
        }
        result
    }

    fn fill(&self, mut file: File, content: &str) -> io::Result<()> {
        if let Ok(earlier) = self.0.metadata() {
            file.set_permissions(earlier.permissions())?;
        }
        file.write_all(content.as_bytes())?;
        file.sync_all()
    }
}

fn is_ours(text: &str) -> bool {
    // A page that only includes a table has text of its own before or after it.
    let is_table = text.starts_with("**") && text.trim_end().ends_with(TABLE_MARK);
    is_table || is_picture(text) || is_unmarked_table(text)
}

fn is_picture(text: &str) -> bool {
    let is_no_number = |letter: &char| !letter.is_ascii_digit() && *letter != '.';
    let mut letters = text.chars().filter(is_no_number);
    PICTURE_START.chars().filter(is_no_number).all(|expected| letters.next() == Some(expected))
}

/// The layout of tables from before they had a mark. It must not follow changes to today's wording.
fn is_unmarked_table(text: &str) -> bool {
    let lines: Vec<_> = text.lines().filter(|line| !line.is_empty()).collect();
    let [headline, facts, rest @ ..] = &lines[..] else { return false };
    let is_row_or_note = |line: &&str| line.starts_with('|') || line.starts_with('*') && line.contains(":* ");
    let has_only_rows = match rest {
        [] => true,
        [rows @ .., method] => rows.iter().all(is_row_or_note) && method.starts_with("Assumes "),
    };
    headline.starts_with("**")
        && facts.starts_with("Mode: ")
        && facts.contains(" · Chunks go to: ")
        && has_only_rows
}
