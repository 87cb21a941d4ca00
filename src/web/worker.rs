//! The WASM module's entry point in a web worker, which parses logs for the "My cluster" page and answers
//! queries for the "What if" page. `public/worker.js` starts the worker.

use js_sys::Array;
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use super::doctor::logs::worker;
use crate::whatif;

/// Handles messages from the main thread. Does nothing outside a worker.
pub(super) fn handle_messages() {
    let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else { return };
    let reply_scope = scope.clone();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let data = event.data();
        // Posting a reply only fails if the main thread is gone, so the error is ignored.
        match data.as_string() {
            Some(query) => _ = reply_scope.post_message(&whatif::respond(&query).into()),
            None => worker::handle_logs_message(&reply_scope, &Array::from(&data)),
        }
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    on_message.forget();
    let _ = scope.post_message(&Array::of1(&"ready".into()));
}
