//! Adds pasted text and files to the session, detects their kind, and removes them again.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::recording::MAX_RECORDING_BYTES;
use ringside_cluster::settings::RingSettings;
use ringside_cluster::watch::SourceKind;
use ringside_config::setup::SetupFile;
use ringside_doctor::input::PASTE_NAME;
use ringside_doctor::input::kind::{DETECTION_BYTES, InputKind};
use ringside_doctor::input::{archive, kind};
use ringside_doctor::watch::Chronicle;
use ringside_engine::base::text;
use web_sys::{Blob, FileList};

use super::saved_pages::SavedPages;
use crate::logs::reader;
use crate::session::{ClusterSession, FileContent, InputFile, ReadFailure, TrackedSource};
use crate::widgets::menu;

/// The maximum number of logs and configurations, counted together.
const MAX_INPUT_FILES: usize = 200;

impl ClusterSession {
    pub fn add_text(self, text: &str) {
        if text.trim().is_empty() {
            self.input_error
                .set(Some("The field is empty. Paste a log, a configuration or a ring page first.".into()));
            return;
        }
        if !self.has_user_input() && self.opening_count.get_untracked() == 0 {
            self.paste_count.set_value(0);
        }
        // `/ring` responses of two processes look alike, so every paste gets its own name.
        self.paste_count.update_value(|count| *count += 1);
        let name = match self.paste_count.get_value() {
            1 => PASTE_NAME.to_owned(),
            number => format!("{PASTE_NAME} {number}"),
        };
        self.add_named_text(&name, text, false);
    }

    /// Adds a text as if it were a file. It replaces any example.
    pub(crate) fn add_named_text(self, name: &str, text: &str, is_example: bool) {
        match Blob::new_with_str_sequence(&js_sys::Array::of1(&text.into())) {
            Ok(blob) => self.add_inputs(vec![(name.to_owned(), blob)], is_example),
            Err(_) => self.input_error.set(Some("The browser could not store this text.".into())),
        }
    }

    pub fn add_files(self, files: &FileList) {
        let files = (0..files.length()).filter_map(|index| files.get(index));
        self.add_inputs(files.map(|file| (file.name(), file.into())).collect(), false);
    }

    fn add_inputs(self, inputs: Vec<(String, Blob)>, is_example: bool) {
        self.input_error.set(None);
        self.drop_examples();
        // The page asks for a paste in place of an address that the browser blocks.
        untrack(|| self.blocked_sources()).iter().for_each(|source| self.remove(source.id));
        menu::close_source_menu();
        let added_at = browser::wall_clock();
        let source_count_before = self.tracked_sources.with_untracked(Vec::len);
        self.opening_count.update(|count| *count += 1);
        wasm_bindgen_futures::spawn_local(async move {
            let mut new_files = Vec::new();
            self.saved_pages.update(|saved| saved.earlier_count = saved.processes.len());
            let unread = |name, blob, failure| {
                let content = FileContent::Unreadable(failure);
                InputFile {
                    id: self.next_id(),
                    name,
                    kind: InputKind::Log,
                    blob,
                    added_at,
                    is_example,
                    content,
                }
            };
            'inputs: for (name, blob) in inputs {
                let files = reader::unpack_archive(&name, &blob).await.unwrap_or_else(|error| {
                    new_files.push(unread(name.clone(), blob, ReadFailure::new(&name, error)));
                    Vec::new()
                });
                for (name, blob) in files {
                    let Some(name) = self.replace_if_extends(name, &blob).await else { continue };
                    if self.files.with_untracked(Vec::len) + new_files.len() >= MAX_INPUT_FILES {
                        let reason = format!("Only {MAX_INPUT_FILES} files are read. The rest was left out.");
                        new_files.push(unread(name, blob, ReadFailure { reason, may_matter: true }));
                        break 'inputs;
                    }
                    match detect_kind(&name, &blob).await {
                        Ok(kind) => {
                            let file = self.open_file(kind, name, blob, is_example).await;
                            // Files that are dropped together have no order.
                            new_files.extend(file.map(|file| InputFile { added_at, ..file }));
                        }
                        Err(failure) => new_files.push(unread(name, blob, failure)),
                    }
                }
            }
            self.files.update(|existing| existing.append(&mut new_files));
            // An example may have finished loading after the user added their own data.
            if self.has_user_input() {
                self.drop_examples();
            }
            if self.tracked_sources.with_untracked(Vec::len) > source_count_before + 1 {
                self.select_majority_ring();
            }
            // What was pasted may be from before the end of the lanes.
            if !untrack(|| self.is_live()) {
                self.chronicle.set(Chronicle::default());
            }
            self.read_logs();
            self.open_table_for_files_alone().await;
            self.opening_count.update(|count| *count -= 1);
            // Text can be pasted, and files dropped, far below the verdict.
            request_animation_frame(|| browser::scroll_up_to("verdict"));
        });
    }

    /// Resolves overlap with existing inputs, and returns the name under which to add `blob`. If `blob`
    /// extends an existing input, that input is removed and its name is returned. If `blob` has nothing new,
    /// returns `None`. Otherwise returns `name`.
    async fn replace_if_extends(self, name: String, blob: &Blob) -> Option<String> {
        // Only compare files with the same name, because two pods may log the same lines. Pastes have no real
        // name, so they are all compared with each other.
        let is_paste = |name: &str| name.starts_with(PASTE_NAME);
        let is_candidate = |file: &&InputFile| file.name == name || is_paste(&file.name) && is_paste(&name);
        let candidates = self.files.with_untracked(|files| {
            let matching = files.iter().filter(is_candidate);
            matching.map(|file| (file.id, file.name.clone(), file.blob.clone())).collect::<Vec<_>>()
        });
        for (id, existing_name, existing_blob) in candidates {
            if !reader::one_is_prefix_of_other(&existing_blob, blob).await {
                continue;
            }
            if blob.size() <= existing_blob.size() {
                if !self.renew_undated_log(id) {
                    self.input_error.set(Some(format!("Nothing new: {existing_name} already has this.")));
                }
                return None;
            }
            self.remove(id);
            return Some(existing_name);
        }
        Some(name)
    }

    /// An error without a time that is pasted again after a ring has happened again. Returns whether that is the case.
    fn renew_undated_log(self, id: u32) -> bool {
        let is_undated = self.log_report.with_untracked(|log| {
            log.iter().flat_map(|log| &log.incidents).any(|incident| incident.last.is_none())
        });
        let rings_at = untrack(|| self.newest_rings(browser::wall_clock())).1;
        let renewed = self.files.try_maybe_update(|files| {
            let is_outdated = |file: &&mut InputFile| {
                file.id == id && file.kind == InputKind::Log && is_undated && Some(file.added_at) <= rings_at
            };
            let Some(file) = files.iter_mut().find(is_outdated) else { return (false, false) };
            file.added_at = browser::wall_clock();
            (true, true)
        });
        renewed == Some(true)
    }

    /// Loads a file as the given kind. `None` for a `/ring` response, which becomes a source instead.
    async fn open_file(
        self,
        kind: InputKind,
        name: String,
        blob: Blob,
        is_example: bool,
    ) -> Option<InputFile> {
        let content = match kind {
            InputKind::Log => Ok(FileContent::Log),
            InputKind::Config => read_whole(&blob).await.and_then(|bytes| {
                let file = SetupFile::read_leniently(&name, &decode(&bytes))
                    .map_err(|error| ReadFailure::new(&name, error))?;
                Ok(FileContent::Config(file.decoded_from(&bytes).into()))
            }),
            InputKind::Page => match read_whole(&blob).await {
                Ok(bytes) => {
                    let text = decode(&bytes);
                    match kind::as_excerpt(&text) {
                        Some(excerpt) => Ok(FileContent::Excerpt(excerpt)),
                        None => Err(self.add_page_text(&name, &text, is_example).err()?),
                    }
                }
                Err(failure) => Err(failure),
            },
        };
        let content = content.unwrap_or_else(FileContent::Unreadable);
        Some(InputFile {
            id: self.next_id(),
            name,
            kind,
            blob,
            added_at: browser::wall_clock(),
            is_example,
            content,
        })
    }

    /// Reloads a file as another kind.
    pub(crate) fn set_kind(self, id: u32, kind: InputKind) {
        let name_and_blob = untrack(|| self.with_file(id, |file| (file.name.clone(), file.blob.clone())));
        let Some((name, blob)) = name_and_blob else { return };
        wasm_bindgen_futures::spawn_local(async move {
            let content = self.open_file(kind, name, blob, false).await.map(|file| file.content);
            self.files.update(|files| match content {
                None => files.retain(|file| file.id != id),
                Some(content) => {
                    if let Some(file) = files.iter_mut().find(|file| file.id == id) {
                        (file.kind, file.content) = (kind, content);
                    }
                }
            });
            self.read_logs();
        });
    }

    /// Removes a log, a configuration or a source with its history.
    pub(crate) fn remove(self, id: u32) {
        self.remove_where(|input_id, _| input_id == id);
    }

    /// Removes the followed cluster with the histories of its pods.
    pub(crate) fn stop_following(self) {
        self.followed.set(None);
        let ids: Vec<_> = self.tracked_sources.with_untracked(|sources| {
            sources.iter().filter(|tracked| tracked.is_followed).map(|tracked| tracked.id).collect()
        });
        self.remove_where(|id, _| ids.contains(&id));
    }

    pub(crate) fn start_over(self) {
        self.followed.set(None);
        self.forget_confirmed_settings();
        self.remove_where(|_, _| true);
        self.saved_pages.set(SavedPages::default());
        self.platform.set(None);
        crate::own_names::forget();
        self.input_error.set(None);
    }

    /// Removes the examples, which are never mixed with the user's own data.
    pub(crate) fn drop_examples(self) {
        if untrack(|| self.has_only_examples()) {
            self.forget_confirmed_settings();
        }
        self.remove_where(|_, is_example| is_example);
        self.settings.update(|settings| {
            if !std::mem::take(&mut settings.sample).is_empty() {
                // Reset zone awareness, because the example set it.
                settings.zone_awareness = false;
            }
        });
    }

    /// What the user said of one cluster is no proof for the next.
    fn forget_confirmed_settings(self) {
        let confirmed = self.confirmed.get_untracked();
        let defaults = RingSettings::default();
        self.confirmed.set(Default::default());
        self.settings.update(|settings| {
            if confirmed.zone_awareness {
                settings.zone_awareness = defaults.zone_awareness;
            }
            if confirmed.replication_factor {
                settings.replication_factor = defaults.replication_factor;
            }
        });
    }

    /// Removes the inputs for which `should_remove(id, is_example)` is true.
    pub(super) fn remove_where(self, should_remove: impl Fn(u32, bool) -> bool) {
        self.files.maybe_update(|files| {
            files.extract_if(.., |file| should_remove(file.id, file.is_example)).count() > 0
        });
        self.read_logs();
        let removed = self.tracked_sources.try_maybe_update(|sources| {
            let removed: Vec<_> =
                sources.extract_if(.., |tracked| should_remove(tracked.id, tracked.is_example)).collect();
            (!removed.is_empty(), removed)
        });
        if let Some(removed) = removed.filter(|removed| !removed.is_empty()) {
            removed.iter().for_each(TrackedSource::abort_request);
            self.chronicle.set(Chronicle::default());
            // What was merged can't be taken apart again, so the remaining sources take its place.
            let processes = untrack(|| self.source_evidence(None, |source| source.kind == SourceKind::Given));
            self.saved_pages.set(SavedPages { processes, ..SavedPages::default() });
        }
        let first_id = self.find_source(|_| true);
        let is_gone = |id| untrack(|| self.with_source(id, |_| ())).is_none();
        if self.selected_source_id.get_untracked().is_some_and(is_gone) {
            self.selected_source_id.set(first_id);
        }
        if first_id.is_none() {
            self.cursor.set(None);
            self.is_replaying.set(false);
            self.tab_choice.set(None);
            self.layout_choice.set(None);
        }
    }
}

async fn read_start(blob: &Blob, max_bytes: usize) -> Result<Vec<u8>, ReadFailure> {
    let reason = "Could not read it. Has it been moved or deleted?".to_owned();
    reader::read_range(blob, 0.0, max_bytes as f64).await.ok_or(ReadFailure { reason, may_matter: true })
}

async fn detect_kind(name: &str, blob: &Blob) -> Result<InputKind, ReadFailure> {
    let start = read_start(blob, DETECTION_BYTES).await?;
    kind::identify(&start, start.len() < DETECTION_BYTES).map_err(|error| {
        let failure = ReadFailure::new(name, error);
        ReadFailure { may_matter: failure.may_matter || archive::is_archive(&start), ..failure }
    })
}

async fn read_whole(blob: &Blob) -> Result<Vec<u8>, ReadFailure> {
    if blob.size() > MAX_RECORDING_BYTES as f64 {
        let limit = text::format_bytes(MAX_RECORDING_BYTES);
        let reason = format!("This is larger than {limit}, which only a log may be. Is it one?");
        return Err(ReadFailure { reason, may_matter: true });
    }
    read_start(blob, MAX_RECORDING_BYTES).await
}

fn decode(bytes: &[u8]) -> String {
    String::from_utf8_lossy(&archive::decode_text(bytes, MAX_RECORDING_BYTES + 1)).into_owned()
}
