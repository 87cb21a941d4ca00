//! The files that a tab keeps, and what a paste, a folder or a click does to them.

use ringside_config::ChartValues;
use ringside_config::edit::secrets::mask_secrets;
use ringside_config::edit::trim::keep_lokis_parts;
use ringside_config::finder::{FileQuestion, Found, Installation, Origin, SourceFile, find};
use ringside_config::release::grouping::{Part, layer_rank};
use ringside_config::setup::{LayersError, SetupFile};
use ringside_engine::base::sort;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::replacement::FileKind;
use crate::cluster::reading::{ClusterReading, ReadingError, restore_indent};

const PASTE_NAME: &str = "Your paste";
/// Of the files that don't set up Loki, the list names this many.
const MAX_LISTED: usize = 100;

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct TabFiles {
    pub(super) installations: Vec<KeptInstallation>,
    /// `None` until the reader has picked one of several.
    pub(super) chosen: Option<usize>,
    /// Loki's files that nothing mounts or names.
    pub(super) unused: Vec<String>,
    /// Those that were too large, or couldn't be opened.
    pub(super) unopened: Vec<String>,
    pub(super) others: Vec<String>,
    pub(super) other_count: usize,
    /// As the reader gave it, such as `loki-6.55.0`.
    pub(crate) chart: String,
    pub(crate) is_example: bool,
    #[serde(default)]
    pub(crate) answers: Answers,
}

/// What the reader has said about settings that the files leave open.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Answers {
    /// A query string, which can also have the chart's version.
    pub(super) values: String,
    /// The other fields describe the files that the answers are about.
    pub(super) mode: Option<String>,
    pub(super) installation: String,
    pub(super) line_hashes: Vec<u32>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct KeptInstallation {
    pub(super) name: String,
    pub(super) files: Vec<KeptFile>,
    pub(super) question: Option<KeptQuestion>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct KeptFile {
    pub(super) name: String,
    pub(super) text: String,
    /// Why it is used.
    pub(super) reason: String,
}

/// The words of a [`FileQuestion`].
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct KeptQuestion {
    pub(super) headline: String,
    pub(super) detail: String,
    pub(super) command: Option<String>,
    pub(super) path: String,
    pub(super) status: String,
    is_missing: bool,
    #[serde(default)]
    pub(super) lacks_base: bool,
}

impl KeptInstallation {
    fn new(found: Installation) -> Self {
        let name = found.label();
        let question = found.question.map(|question| KeptQuestion {
            headline: question.headline(),
            detail: question.detail(),
            command: question.command(),
            path: question.path().to_owned(),
            status: question.status(),
            is_missing: matches!(question, FileQuestion::Missing { .. } | FileQuestion::Base { .. }),
            lacks_base: matches!(question, FileQuestion::Base { .. }),
        });
        let files = found.files.into_iter();
        let files =
            files.map(|file| KeptFile { reason: file.role.to_string(), name: file.path, text: file.text });
        Self { name, files: files.collect(), question }
    }

    pub(super) fn texts(&self) -> Vec<(&str, &str)> {
        self.files.iter().map(|file| (&*file.name, &*file.text)).collect()
    }
}

fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

fn names(list: &Value) -> Vec<String> {
    items(list).iter().filter_map(Value::as_str).map(str::to_owned).collect()
}

impl TabFiles {
    pub(crate) fn from_json(tab: &Value) -> Self {
        serde_json::from_value(tab.clone()).unwrap_or_default()
    }

    pub(super) fn current(&self) -> Option<&KeptInstallation> {
        self.installations.get(self.chosen?)
    }

    /// `None` without files, and while a question is open.
    pub(crate) fn read(&self) -> Option<Result<ClusterReading, ReadingError>> {
        let installation = self.current()?;
        installation.question.is_none().then(|| ClusterReading::of_files(&installation.texts()))
    }

    /// `public/scripts/file-box.js` has the forms of a change.
    pub(crate) fn apply(&mut self, change: &Value) -> Result<(), ReadingError> {
        self.chart.clear();
        if let Some(index) = change["choose"].as_str() {
            self.chosen = index.parse().ok().filter(|index| *index < self.installations.len());
        } else if let Some(name) = change["remove"].as_str() {
            let mut files = self.take_current();
            files.retain(|file| file.path != name);
            self.insert(&files, find(&files));
        } else if change["add"].is_array() {
            self.add(change)?;
        } else {
            *self = Self::default();
        }
        Ok(())
    }

    fn add(&mut self, change: &Value) -> Result<(), ReadingError> {
        let origin = if change["isFolder"] == true { Origin::Folder } else { Origin::Named };
        let is_example = change["isExample"] == true;
        let to_source = |file: &Value| SourceFile {
            path: file["name"].as_str().unwrap_or_default().to_owned(),
            text: restore_indent(file["text"].as_str().unwrap_or_default()),
            origin,
        };
        let mut added: Vec<_> = items(&change["add"]).iter().map(to_source).collect();
        sort::by_key(&mut added, |file| layer_rank(&file.path));

        let starts_over =
            origin == Origin::Folder || is_example || self.is_example || change["startsOver"] == true;
        let is_values = |file: &SourceFile| {
            matches!(FileKind::of(&file.path, &file.text), FileKind::Values | FileKind::Overlay)
        };
        let is_whole = |file: &SourceFile| is_values(file) && !lacks_base(&file.text);
        let lacked_base =
            self.current().is_some_and(|current| match (&current.question, &current.files[..]) {
                (Some(question), _) => question.lacks_base,
                // A pasted overlay gets a table, which asks for its base.
                (None, [only]) => lacks_base(&only.text) && added.iter().all(is_whole),
                (None, _) => false,
            });
        let mut files = if starts_over {
            Vec::new()
        } else if lacked_base && added.iter().all(is_values) {
            self.take_overlays(&added)
        } else {
            self.take_companions(&added)?
        };
        if files.is_empty() {
            let others = names(&change["others"]);
            let unopened = names(&change["unopened"]);
            let answers = std::mem::take(&mut self.answers);
            *self =
                Self { other_count: others.len(), others, unopened, is_example, answers, ..Self::default() };
        }
        let are_picked_together = origin == Origin::Named && added.len() > 1;
        let overlay_count = if lacked_base { files.len() } else { 0 };
        for mut file in added {
            if file.path.is_empty() {
                file.path = name_paste(&files);
            }
            files.push(file);
        }

        files.rotate_left(overlay_count);

        let open = if are_picked_together { find_rivals(&files) } else { find_lone_overlay(&files) };
        self.insert(&files, open.unwrap_or_else(|| find(&files)));
        if self.installations.is_empty() { Err(LayersError::NoLoki.into()) } else { Ok(()) }
    }

    /// The files of the chosen installation that the added ones don't replace.
    fn take_companions(&mut self, added: &[SourceFile]) -> Result<Vec<SourceFile>, ReadingError> {
        let question = self.current().and_then(|it| it.question.as_ref());
        let is_wanted = question.is_some_and(|it| it.is_missing);
        let kinds: Vec<_> = added.iter().map(|file| FileKind::of(&file.path, &file.text)).collect();
        // A ring replaces everything, and a text that can't be read must not vanish among the other files.
        if let ([file], [FileKind::Addition], None) = (added, &kinds[..], question)
            && file.path.is_empty()
            && !file.text.contains("apiVersion")
        {
            ClusterReading::of_files(&[(PASTE_NAME, &file.text)])?;
            return Ok(Vec::new());
        }

        let mut files = self.take_current();
        files.retain(|file| {
            let earlier = FileKind::of(&file.path, &file.text);
            added
                .iter()
                .zip(&kinds)
                .all(|(new, kind)| new.path != file.path && kind.keeps(earlier, is_wanted))
        });
        Ok(files)
    }

    /// A base often has its overlay's name, in another folder.
    fn take_overlays(&mut self, bases: &[SourceFile]) -> Vec<SourceFile> {
        let mut files = self.take_current();
        files.retain(|file| bases.iter().all(|base| base.text != file.text));
        for file in files.iter_mut().filter(|file| bases.iter().any(|base| base.path == file.path)) {
            file.path.insert_str(0, "overlay/");
        }
        files
    }

    fn take_current(&mut self) -> Vec<SourceFile> {
        let Some(index) = self.chosen.take().filter(|index| *index < self.installations.len()) else {
            return Vec::new();
        };
        let files = self.installations.remove(index).files.into_iter();
        files.map(|file| SourceFile { path: file.name, text: file.text, origin: Origin::Named }).collect()
    }

    fn insert(&mut self, files: &[SourceFile], found: Found) {
        let used: Vec<_> = found.installations.iter().flat_map(|it| &it.files).collect();
        for file in files {
            let is_used = used.iter().any(|it| it.path == file.path || it.text == file.text);
            if !is_used && !found.unused.contains(&file.path) {
                self.other_count += 1;
                self.others.push(file.path.clone());
            }
        }
        self.others.truncate(MAX_LISTED);
        self.unused.extend(found.unused);

        self.chosen = (found.installations.len() == 1).then_some(self.installations.len());
        self.installations.extend(found.installations.into_iter().map(KeptInstallation::new));
    }

    /// Leaves what may be stored: Loki's parts of the files, with secrets masked.
    pub(super) fn mask(&mut self) {
        for installation in &mut self.installations {
            installation.files.retain(|file| !is_unrelated(file));
            for file in &mut installation.files {
                file.text = mask_secrets(&keep_lokis_parts(&file.text));
            }
        }
    }
}

fn lacks_base(text: &str) -> bool {
    Part::read(text).is_some_and(|part| !part.is_installer())
        && ChartValues::parse(text).is_some_and(|values| values.lacks_base(None))
}

fn name_paste(files: &[SourceFile]) -> String {
    let numbered = (2..).map(|number| format!("{PASTE_NAME} {number}"));
    let mut names = std::iter::once(PASTE_NAME.to_owned()).chain(numbered);
    names.find(|name| files.iter().all(|file| file.path != *name)).unwrap_or_default()
}

/// A file that was chosen along with Loki's, such as a `.env` or another program's configuration.
fn is_unrelated(KeptFile { name, text, .. }: &KeptFile) -> bool {
    let may_matter = ["apiVersion", "services:", "loki"].iter().any(|word| text.contains(word))
        || ["values", "kustomization"].iter().any(|word| name.contains(word));
    name.ends_with(".env") || !may_matter && SetupFile::read(name, text).is_err()
}

/// A paste may be an excerpt on purpose, but a file is whole.
fn find_lone_overlay(files: &[SourceFile]) -> Option<Found> {
    let [file @ SourceFile { origin: Origin::Named, .. }] = files else { return None };
    if !file.path.contains('.') {
        return None;
    }

    let found = find(&[SourceFile { origin: Origin::Folder, ..file.clone() }]);
    found.installations.first()?.lacks_base().then_some(found)
}

/// Files that are picked together have no order, so staging must not become a layer of production.
fn find_rivals(files: &[SourceFile]) -> Option<Found> {
    let as_folder: Vec<_> =
        files.iter().map(|file| SourceFile { origin: Origin::Folder, ..file.clone() }).collect();
    let found = find(&as_folder);
    let are_rivals = found.installations.iter().all(|it| it.files.len() < files.len());
    (found.installations.len() > 1 && are_rivals).then_some(found)
}
