//! What the cluster in Helm values or manifests survives. What if's own worker says that, so that both pages agree.

use leptos::prelude::*;
use ringside_doctor::rings::ClusterDiagnosis;
use ringside_whatif::survives::summary::Summary;
use serde_json::json;
use wasm_bindgen::prelude::*;

use crate::session::ClusterSession;

#[wasm_bindgen]
extern "C" {
    /// In `public/start.js`, from JSON to JSON.
    #[wasm_bindgen(js_name = ringsideAskWhatIf, catch)]
    async fn ask_what_if(request: &str) -> Result<JsValue, JsValue>;
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Survival {
    Pending,
    Known(Summary),
}

impl Survival {
    /// `None` unless the inputs are files alone, and those describe a cluster.
    pub(crate) fn watch(session: ClusterSession) -> Memo<Option<Self>> {
        let request = Memo::new(move |_| {
            let files = session.setup_files.read();
            let sources: Vec<_> = files.iter().map(|file| file.source()).collect::<Option<_>>()?;
            let has_chart = session.facts.read().as_ref().is_some_and(|facts| !facts.files.charts.is_empty());
            let has_pods = has_chart || sources.iter().any(|(_, text)| text.contains("apps/v1"));
            let is_ready = has_pods && !session.has_ring() && session.opening_count.get() == 0;
            is_ready.then(|| json!({ "summarize": sources }).to_string())
        });

        let answered = RwSignal::new(None::<(String, Option<Summary>)>);
        Effect::new(move || {
            let Some(asked) = request.get() else { return };
            wasm_bindgen_futures::spawn_local(async move {
                let response = ask_what_if(&asked).await.ok().and_then(|response| response.as_string());
                let summary = response.and_then(|response| serde_json::from_str(&response).ok());
                answered.try_set(Some((asked, summary)));
            });
        });

        Memo::new(move |_| {
            let request = request.get()?;
            match answered.get() {
                Some((asked, summary)) if asked == request => summary.map(Self::Known),
                _ => Some(Self::Pending),
            }
        })
    }

    pub(crate) fn add_to(&self, diagnosis: &mut ClusterDiagnosis, has_only_files: bool) {
        if let Self::Known(Summary { upgrade_loss: Some(loss), .. }) = self {
            diagnosis.add_upgrade_loss(loss, has_only_files);
        }
        match self {
            _ if !has_only_files => {}
            Self::Pending if diagnosis.findings.is_empty() => {
                diagnosis.add_survival("Simulating your cluster…", "", "", false)
            }
            Self::Pending => {}
            Self::Known(summary) => {
                diagnosis.add_survival(&summary.headline, &summary.detail, "", summary.loses_lines)
            }
        }
    }
}
