//! The same program in a worker: it reads logs for My cluster and computes answers for "What if". `public/worker.js` starts it.

use js_sys::Array;
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use super::doctor::logs::worker;
use crate::whatif;

/// Listens to the page. Does nothing outside a worker.
pub(super) fn serve() {
    let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else { return };
    let own = scope.clone();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let data = event.data();
        // If the page does not get an answer, the page is gone.
        match data.as_string() {
            Some(question) => _ = own.post_message(&whatif::respond(&question).into()),
            None => worker::read(&own, &Array::from(&data)),
        }
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    on_message.forget();
    let _ = scope.post_message(&Array::of1(&"ready".into()));
}
