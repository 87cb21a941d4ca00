//! What the command line knows beyond the two texts: where they came from, and what the real Loki said.

use ringside_engine::base::redact::redact;
use ringside_engine::base::text::format_short_list;

use super::audience::Audience;
use crate::concern::{Concern, open_question, regression};

const MAX_MESSAGE_CHARS: usize = 600;

#[derive(Debug, Clone, Default)]
pub struct PlanContext {
    /// Why a change is judged by its new side alone.
    pub missing_old: Option<MissingOld>,
    /// A file that both sides were read from, so that a change in it can't show.
    pub shared_file: Option<String>,
    /// Whether the old side has `shared_file` only for lack of its own.
    pub is_borrowed: bool,
    /// Files that also change, and may belong to the same cluster.
    pub other_files: Vec<String>,
    /// The other files of a diff, which seem to have nothing to do with Loki.
    pub unrelated_files: Vec<String>,
    /// The patches, files and arguments of an installation that its text lacks.
    pub unread: Vec<String>,
    /// Whether the two sides install releases with other names, or into other namespaces.
    pub is_other_release: bool,
    /// The names of the old and the new file.
    pub names: [String; 2],
    /// A workload with which Loki doesn't start, and Loki's error.
    pub loki_error: Option<(String, String)>,
    /// The date in UTC, such as `2024-04-01`. Without it, the plan can't tell which schema periods have begun.
    pub today: Option<String>,
    /// What Loki couldn't check; `None` if it wasn't asked.
    pub loki_gaps: Option<Vec<String>>,
    pub audience: Audience,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MissingOld {
    /// Helm refuses the old values, and takes the new ones.
    Repaired,
    NotInBase,
}

impl PlanContext {
    pub(super) fn concerns(&self, has_changes: bool) -> Vec<Concern> {
        let mut found = Vec::new();
        if let Some((workload, error)) = &self.loki_error {
            let summary = format!("Loki won’t start in {workload}");
            found.push(regression("loki-refuses", summary, format!("It says: {}", quote(error))).fatal());
        }
        if self.missing_old == Some(MissingOld::NotInBase) {
            let explanation = "If it replaces another file, give both.";
            found.push(
                open_question("no-base", "the file is new, so nothing was compared", explanation).fatal(),
            );
        }
        if !self.unread.is_empty() {
            let summary =
                format!("the plan doesn’t take {} into account", quote(&format_short_list(&self.unread, 3)));
            found
                .push(open_question("unread-files", summary, "Give the rendered manifests instead.").fatal());
        }
        if self.is_other_release {
            let summary = "the release’s name or namespace changes";
            found.push(open_question(
                "other-release",
                summary,
                "That installs a second Loki, with empty volumes.",
            ));
        }
        if let Some(name) = &self.shared_file
            && (self.is_borrowed || !has_changes)
        {
            let summary = format!("both sides were read from the same {name}");
            found.push(open_question(
                "same-source",
                summary,
                "Use --base REF to read all old files from git.",
            ));
        }
        found
    }

    /// What wasn't checked.
    pub(super) fn notes(&self) -> Vec<String> {
        let flag = if self.audience == Audience::CommandLine { " (--loki)" } else { "" };
        let not_asked = || vec![format!("Whether Loki accepts its configuration{flag}.")];
        let mut notes = self.loki_gaps.clone().unwrap_or_else(not_asked);
        notes.extend(self.missing_old.map(|_| "What runs today, and so what changes.".to_owned()));
        notes
    }
}
/// A message as one line, without credentials.
pub(crate) fn quote(message: &str) -> String {
    let line = redact(message).split_whitespace().collect::<Vec<_>>().join(" ");
    let chars: Vec<_> = line.chars().filter(|c| !c.is_control()).collect();
    // The cause of an error in a template comes after the chain of its callers.
    let start = chars.len().saturating_sub(MAX_MESSAGE_CHARS);
    (start > 0).then_some(&'…').into_iter().chain(&chars[start..]).collect()
}
