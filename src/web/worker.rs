//! The WASM module's entry point in a web worker, which parses logs and finds breaking points for the "My
//! cluster" page, and answers queries for the "What if" page. `public/worker.js` starts the worker.

use js_sys::Array;
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use super::doctor::logs::worker;
use crate::whatif;
use crate::whatif::breaking_points;

/// Handles messages from the main thread. Does nothing outside a worker.
pub(super) fn handle_messages() {
    let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else { return };
    let reply_scope = scope.clone();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let data = event.data();
        // Posting a reply only fails if the main thread is gone, so the error is ignored.
        match data.as_string() {
            Some(query) => _ = reply_scope.post_message(&whatif::respond(&query).into()),
            None => handle_array(&reply_scope, &Array::from(&data)),
        }
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    on_message.forget();
    let _ = scope.post_message(&Array::of1(&"ready".into()));
}

fn handle_array(scope: &DedicatedWorkerGlobalScope, message: &Array) {
    if message.get(0) != breaking_points::TOPIC {
        return worker::handle_logs_message(scope, message);
    }
    let answer = message.get(1).as_string().and_then(|request| breaking_points::respond(&request));
    let _ = scope.post_message(&Array::of2(&message.get(0), &answer.into()));
}
