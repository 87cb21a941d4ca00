//! My cluster's demo. That has a WASM module of its own, so that no verdict waits for the simulator.

use ringside_browser::browser;
use ringside_simulator::setup::demo::DemoCluster;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use wasm_bindgen::prelude::*;

pub(super) const LOAD_ERROR: &str = "The simulator didn’t start. Check your connection, and try again.";

#[wasm_bindgen]
extern "C" {
    /// In `public/scripts/start.js`, from JSON to JSON.
    #[wasm_bindgen(js_name = ringsideAskRunner, catch)]
    async fn ask_runner(request: &str) -> Result<JsValue, JsValue>;
}

#[derive(Serialize, Deserialize)]
pub enum RunnerRequest {
    /// The response is `true`.
    StartDemo,
    /// The response is the status and the body at this URL.
    GetFromDemo(String),
}

impl RunnerRequest {
    /// `None` if the module can't be loaded or started.
    pub(super) async fn send<T: DeserializeOwned>(self) -> Option<T> {
        let response = ask_runner(&serde_json::to_string(&self).ok()?).await.ok()?;
        serde_json::from_str(&response.as_string()?).ok()
    }

    /// Runs in the worker.
    pub fn respond(self, demo: &mut Option<DemoCluster>) -> Value {
        match self {
            Self::StartDemo => {
                *demo = Some(DemoCluster::start(browser::wall_clock()));
                json!(true)
            }
            Self::GetFromDemo(url) => {
                let response = demo.as_mut().and_then(|demo| demo.handle_get(&url, browser::wall_clock()));
                json!(response.map(|response| (response.status, response.body)))
            }
        }
    }
}
