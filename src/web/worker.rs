//! The entry points in a web worker, which `public/worker.js` starts.

use js_sys::Array;
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use super::doctor::logs::worker;
use crate::whatif;
use crate::whatif::breaking_points;

/// Reads logs and finds breaking points.
pub(super) fn serve_my_cluster() {
    serve(|scope, data| handle_array(scope, &Array::from(&data)));
}

pub(super) fn serve_whatif() {
    // Posting a reply only fails if the main thread is gone, so the error is ignored.
    serve(|scope, data| {
        let mut reported_minutes = 0;
        let response =
            whatif::respond_with_progress(&data.as_string().unwrap_or_default(), &mut |simulated| {
                if simulated.as_secs() / 60 > reported_minutes {
                    reported_minutes = simulated.as_secs() / 60;
                    _ = scope.post_message(&(reported_minutes as f64).into());
                }
            });
        _ = scope.post_message(&response.into());
    });
}

/// Handles messages from the main thread. Does nothing outside a worker.
fn serve(handle: fn(&DedicatedWorkerGlobalScope, JsValue)) {
    let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else { return };
    let reply_scope = scope.clone();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        handle(&reply_scope, event.data())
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
