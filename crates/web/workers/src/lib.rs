//! The entry points in a web worker, which `public/scripts/worker.js` starts.

use js_sys::Array;
use ringside_cluster_page::logs::worker;
use ringside_cluster_page::runner::RunnerRequest;
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

/// Reads logs.
pub fn serve_my_cluster() {
    serve(|scope, data| worker::handle_logs_message(scope, &Array::from(&data)));
}

pub fn serve_demo() {
    let mut demo = None;
    serve(move |scope, data| {
        let request = serde_json::from_str::<RunnerRequest>(&data.as_string().unwrap_or_default());
        let response = request.map(|request| request.respond(&mut demo)).unwrap_or_default();
        _ = scope.post_message(&response.to_string().into());
    });
}

pub fn serve_plan() {
    serve(|scope, data| {
        _ = scope.post_message(&ringside_plan::respond(&data.as_string().unwrap_or_default()).into())
    });
}

pub fn serve_questions() {
    // Posting a reply only fails if the main thread is gone, so the error is ignored.
    serve(move |scope, data| {
        let mut reported_minutes = 0;
        let response =
            ringside_whatif::respond_with_progress(&data.as_string().unwrap_or_default(), &mut |simulated| {
                if simulated.as_secs() / 60 > reported_minutes {
                    reported_minutes = simulated.as_secs() / 60;
                    _ = scope.post_message(&(reported_minutes as f64).into());
                }
            });
        _ = scope.post_message(&response.into());
    });
}

/// Handles messages from the main thread. Does nothing outside a worker.
fn serve(mut handle: impl FnMut(&DedicatedWorkerGlobalScope, JsValue) + 'static) {
    let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else { return };
    let reply_scope = scope.clone();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        handle(&reply_scope, event.data())
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    on_message.forget();
    let _ = scope.post_message(&Array::of1(&"ready".into()));
}
