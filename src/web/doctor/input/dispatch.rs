//! Takes texts and files, and finds out what they are.

use leptos::prelude::*;
use web_sys::{AbortController, Blob, FileList};

use crate::base::text;
use crate::cluster::recording::MAX_RECORDING_BYTES;
use crate::doctor::config;
use crate::doctor::config::MAX_BYTES;
use crate::doctor::input::kind;
use crate::doctor::input::kind::{Kind, LOOKED_AT};
use crate::web::browser;
use crate::web::doctor::logs::reader;
use crate::web::doctor::session::{ClusterSession, Content, Paper};

/// Maximum number of logs and configurations.
const MOST_PAPERS: usize = 200;

/// The name of what was pasted; all but the first also have a number.
const PASTE: &str = "your paste";

impl ClusterSession {
    pub(in crate::web) fn take_text(self, text: &str) {
        if text.trim().is_empty() {
            self.problem
                .set(Some("The field is empty. Paste a log, a configuration or a ring page first.".into()));
            return;
        }
        // Pages of two processes look alike, so no two texts have the same name.
        self.pasted.update_value(|pasted| *pasted += 1);
        let name = match self.pasted.get_value() {
            1 => PASTE.to_owned(),
            number => format!("{PASTE} {number}"),
        };
        self.take_named(&name, text, false);
    }

    /// Takes an example, which replaces any other.
    pub(crate) fn take_example(self, name: &str, text: &str) {
        self.take_named(name, text, true);
    }

    fn take_named(self, name: &str, text: &str, is_example: bool) {
        match Blob::new_with_str_sequence(&js_sys::Array::of1(&text.into())) {
            Ok(blob) => self.take(vec![(name.to_owned(), blob)], is_example),
            Err(_) => self.problem.set(Some("The browser could not store this text.".into())),
        }
    }

    pub(crate) fn take_files(self, files: &FileList) {
        let files = (0..files.length()).filter_map(|place| files.get(place));
        self.take(files.map(|file| (file.name(), file.into())).collect(), false);
    }

    fn take(self, inputs: Vec<(String, Blob)>, is_example: bool) {
        self.problem.set(None);
        self.drop_examples();
        let known = self.watched.with_untracked(Vec::len);
        self.opening.update(|opening| *opening += 1);
        wasm_bindgen_futures::spawn_local(async move {
            let mut papers = Vec::new();
            for (name, blob) in inputs {
                match reader::unpacked(name, blob).await {
                    Ok(files) => {
                        for (name, blob) in files {
                            let Some(name) = self.renamed(name, &blob).await else { continue };
                            if self.papers.with_untracked(Vec::len) + papers.len() < MOST_PAPERS {
                                papers.extend(self.open(name, blob, is_example).await);
                            } else {
                                let why =
                                    format!("Only {MOST_PAPERS} inputs are allowed, so {name} was left out.");
                                self.problem.set(Some(why));
                            }
                        }
                    }
                    Err(why) => self.problem.set(Some(why)),
                }
            }
            self.papers.update(|all| all.append(&mut papers));
            // An example may still have been on its way when the reader gave something.
            if self.has_own() {
                self.drop_examples();
            }
            if self.watched.with_untracked(Vec::len) > known + 1 {
                self.select_what_most_say();
            }
            self.read_logs();
            self.opening.update(|opening| *opening -= 1);
            // The field is below the verdict, and on a phone out of its sight.
            request_animation_frame(|| browser::scroll_up_to("verdict"));
        });
    }

    /// The name for a text that may go on with one that is here already: then it takes that one's name and place. `None` if it has
    /// nothing new.
    async fn renamed(self, name: String, blob: &Blob) -> Option<String> {
        // Two pods may log the same, so files with different names are different logs. A paste has no name of its own.
        let is_paste = |name: &str| name.starts_with(PASTE);
        let may_be = |known: &&Paper| known.name == name || is_paste(&known.name) && is_paste(&name);
        let texts = self.papers.with_untracked(|all| {
            let known = all.iter().filter(may_be);
            Vec::from_iter(known.map(|known| (known.id, known.name.clone(), known.blob.clone())))
        });
        for (id, known, its_blob) in texts {
            if !reader::is_one_begun_by_the_other(&its_blob, blob).await {
                continue;
            }
            if blob.size() <= its_blob.size() {
                self.problem.set(Some(format!("Nothing new: {known} already has this.")));
                return None;
            }
            self.remove(id);
            return Some(known);
        }
        Some(name)
    }

    /// Finds out what a file is. `None` if it is a page, which goes to the processes.
    async fn open(self, name: String, blob: Blob, is_example: bool) -> Option<Paper> {
        let size = blob.size();
        let Some(start) = reader::bytes(&blob, 0.0, size.min(LOOKED_AT as f64)).await else {
            self.problem.set(Some(format!("Could not read {name}. Has it been moved or deleted?")));
            return None;
        };
        let (kind, content) = match kind::identify(&start, size <= LOOKED_AT as f64) {
            Ok(kind) => (kind, self.content(kind, &name, &blob, is_example).await?),
            Err(foreign) => {
                (Kind::Log, Content::Unreadable(format!("{}.", text::capital(&foreign.to_string()))))
            }
        };
        Some(Paper { id: self.next_id(), name, kind, blob, is_example, content })
    }

    /// What is in a file of this kind. `None` if it is a page, which goes to the processes.
    async fn content(self, kind: Kind, name: &str, blob: &Blob, is_example: bool) -> Option<Content> {
        let most = match kind {
            Kind::Log => return Some(Content::Log),
            Kind::Config => MAX_BYTES,
            Kind::Page => MAX_RECORDING_BYTES,
        };
        if blob.size() > most as f64 {
            let most = text::bytes(most);
            let why = format!("This is larger than {most}, which only a log may be. Is it one?");
            return Some(Content::Unreadable(why));
        }
        let Some(text) = reader::text(blob, most).await else {
            return Some(Content::Unreadable("Could not read it. Has it been moved or deleted?".to_owned()));
        };
        match kind {
            Kind::Config => Some(match config::examine(&text) {
                Ok(examined) => Content::Config(examined.into()),
                Err(error) => Content::Unreadable(text::capital(&error.to_string())),
            }),
            _ => self.take_page(name, &text, is_example).err().map(Content::Unreadable),
        }
    }

    /// Reads a file as one of another kind.
    pub(crate) fn set_kind(self, id: u32, kind: Kind) {
        let found = self.papers.with_untracked(|papers| {
            let paper = papers.iter().find(|one| one.id == id && one.kind != kind)?;
            Some((paper.name.clone(), paper.blob.clone()))
        });
        let Some((name, blob)) = found else { return };
        wasm_bindgen_futures::spawn_local(async move {
            let content = self.content(kind, &name, &blob, false).await;
            self.papers.update(|papers| match content {
                None => papers.retain(|one| one.id != id),
                Some(content) => {
                    if let Some(one) = papers.iter_mut().find(|one| one.id == id) {
                        (one.kind, one.content) = (kind, content);
                    }
                }
            });
            self.read_logs();
        });
    }

    /// Removes a log, a configuration or a source with its history.
    pub(crate) fn remove(self, id: u32) {
        self.forget(|one, _| one == id);
    }

    pub(crate) fn start_over(self) {
        self.forget(|_, _| true);
        self.problem.set(None);
    }

    /// Makes room for the reader's own, which is never mixed with examples.
    pub(crate) fn drop_examples(self) {
        self.forget(|_, is_example| is_example);
        self.settings.update(|settings| {
            if !std::mem::take(&mut settings.sample).is_empty() {
                // It came with the example.
                settings.zone_awareness = false;
            }
        });
    }

    /// Removes the inputs that match by their number, and by whether they are examples.
    fn forget(self, is_one: impl Fn(u32, bool) -> bool) {
        self.papers.maybe_update(|papers| {
            let before = papers.len();
            papers.retain(|one| !is_one(one.id, one.is_example));
            papers.len() != before
        });
        self.read_logs();
        self.watched.maybe_update(|all| {
            let gone = Vec::from_iter(all.extract_if(.., |one| is_one(one.id, one.is_example)));
            gone.iter().filter_map(|one| one.controller.as_ref()).for_each(AbortController::abort);
            !gone.is_empty()
        });
        let first = self.watched.with_untracked(|all| all.first().map(|one| one.id));
        let is_gone = |id| untrack(|| self.source(id, |_| ())).is_none();
        if self.selected.get_untracked().is_some_and(is_gone) {
            self.selected.set(first);
        }
        if first.is_none() {
            self.cursor.set(None);
            self.mark.set(None);
        }
    }
}
