//! Hands a cluster's files to What if, which shows their table and their findings.

use js_sys::Promise;
use leptos::prelude::*;
use ringside_doctor::input::PASTE_NAME;
use ringside_doctor::input::kind::InputKind;
use serde_json::{Value, json};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::DataTransfer;

use crate::session::{ClusterSession, FileContent, InputFile};

// These are in `public/scripts/start.js`. Each promise gives the reason why the table didn't open, or an empty text.
#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_name = ringsideOpenTable)]
    fn open_table(addition: &str, keeps_page: bool) -> Promise;

    /// `None` unless a folder was dropped.
    #[wasm_bindgen(js_name = ringsideOpenFolder)]
    pub(super) fn open_folder(dropped: &DataTransfer) -> Option<Promise>;
}

async fn refusal(opening: Promise) -> Option<String> {
    JsFuture::from(opening).await.ok()?.as_string().filter(|reason| !reason.is_empty())
}

impl ClusterSession {
    /// The user's own files, or else what the watched cluster runs.
    fn cluster_files(self) -> Vec<Value> {
        let setup = self.setup_files.read();
        let to_json = |(name, text): (&str, &str)| json!({ "name": (!name.starts_with(PASTE_NAME)).then_some(name), "text": text });
        // The table can't leave out a file with a syntax error.
        let own: Option<Vec<_>> = setup.iter().map(|file| file.source().map(to_json)).collect();
        if !setup.is_empty() {
            return own.unwrap_or_default();
        }
        Vec::from_iter(self.running_config().map(|text| to_json(("config.yaml", &text))))
    }

    fn to_addition(self) -> String {
        json!({ "add": self.cluster_files(), "isExample": self.has_only_examples() }).to_string()
    }

    /// Without a ring or a log, there is nothing to cross-check. Files that the table refuses get their verdict here.
    pub(super) async fn open_table_for_files_alone(self) {
        let is_of_setup = |file: &InputFile| match &file.content {
            FileContent::Unreadable(failure) => !failure.may_matter,
            _ => file.kind == InputKind::Config,
        };
        let is_alone = untrack(|| {
            self.tracked_sources.with(Vec::is_empty)
                && !self.is_following()
                && self.opening_count.get() == 1
                && self.files.read().iter().all(is_of_setup)
                && !self.cluster_files().is_empty()
        });
        if is_alone && !self.page.is_embedded {
            refusal(open_table(&untrack(|| self.to_addition()), false)).await;
        }
    }

    pub(super) fn report_refusal(self, opening: Promise) {
        spawn_local(async move { self.input_error.set(refusal(opening).await) });
    }
}

/// It opens a new tab, because leaving this page would drop the rings and logs.
#[component]
pub(crate) fn TableButton() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let has_files = Memo::new(move |_| !session.cluster_files().is_empty());
    let open = move |_| session.report_refusal(open_table(&untrack(|| session.to_addition()), true));
    view! {
        <Show when=move || has_files.get()>
            <button type="button" class="chip" id="values-survive" on:click=open>
                "See what this cluster survives, and fixes for its files"
            </button>
        </Show>
    }
}
