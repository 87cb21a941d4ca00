//! Reads logs in a worker, which runs the page's own WebAssembly module. Nothing else is downloaded, and both always
//! have the same version. If no worker can start, the page reads logs itself in slices.
//!
//! The page sends `[program, module]` and waits for `["ready"]`, then sends the logs as `[[name, blob], …]`. The
//! worker answers with `["progress", read, of, lines]`, and at the end with `["reading", JSON]` or `["failed", why]`.
//! To cancel, the page terminates the worker.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use js_sys::{Array, Promise};
use leptos::prelude::set_timeout;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{DedicatedWorkerGlobalScope, Event, MessageEvent, Url, Worker, WorkerOptions, WorkerType};

use super::reader;
use super::reader::{Log, Progress};
use crate::doctor::logs::Reading;
use crate::web::browser;

/// Relative to the page.
const SCRIPT: &str = "./worker.js";

/// Chunk size in a worker, in bytes.
const CHUNK: f64 = (1 << 20) as f64;

/// Chunk size on the page, in bytes. Compressed data can grow by a factor of twenty.
const SLICE: f64 = (64 << 10) as f64;

/// A worker that has not answered by now never will.
const START: Duration = Duration::from_secs(15);

/// Messages of a job.
pub(crate) enum Told {
    Progress(Progress),
    /// The page reads the logs itself, for this reason.
    OnPage(String),
    Done(Box<Reading>),
    Failed(String),
}

/// A running job. Dropping it cancels it.
pub(crate) struct Job {
    worker: Option<Worker>,
    is_over: Rc<Cell<bool>>,
}

impl Job {
    pub(crate) fn start(logs: Vec<Log>, tell: impl Fn(Told) + 'static) -> Self {
        let (worker, is_over) = (start_worker(), Rc::new(Cell::new(false)));
        let job = Self { worker: worker.clone().ok(), is_over: Rc::clone(&is_over) };
        spawn_local(async move {
            // Returns whether to go on.
            let tell = |told| {
                if !is_over.get() {
                    tell(told);
                }
                !is_over.get()
            };
            match read_logs(worker, &logs, &tell).await {
                Ok(Some(reading)) => tell(Told::Done(Box::new(reading))),
                Ok(None) => false,
                Err(why) => tell(Told::Failed(why)),
            };
        });
        job
    }
}

impl Drop for Job {
    fn drop(&mut self) {
        self.is_over.set(true);
        if let Some(worker) = &self.worker {
            worker.terminate();
            // Otherwise `next_message` would wait forever.
            if let Ok(event) = Event::new("error") {
                let _ = worker.dispatch_event(&event);
            }
        }
    }
}

fn start_worker() -> Result<Worker, String> {
    let program = program().ok_or("the page can\u{2019}t find its own program")?;
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    let worker = Worker::new_with_options(SCRIPT, &options).map_err(|error| words(&error))?;
    let sent = worker.post_message(&Array::of2(&program.into(), &wasm_bindgen::module()));
    sent.map_err(|error| words(&error)).map(|()| worker)
}

/// The address of the program's script, from the page's head.
fn program() -> Option<String> {
    let document = browser::window()?.document()?;
    let script = document.query_selector("script[data-js]").ok()??.get_attribute("data-js")?;
    Some(Url::new_with_base(&script, &document.base_uri().ok()??).ok()?.href())
}

async fn read_logs(
    worker: Result<Worker, String>,
    logs: &[Log],
    tell: &impl Fn(Told) -> bool,
) -> Result<Option<Reading>, String> {
    let is_ready = Cell::new(false);
    let read = match worker {
        Ok(worker) => {
            let read = converse(&worker, logs, tell, &is_ready).await;
            worker.terminate();
            read
        }
        Err(why) => Err(why),
    };
    match read {
        // If the worker never started, the page reads the logs. An error later on would happen here as well.
        Err(why) if !is_ready.get() && tell(Told::OnPage(why.clone())) => {
            reader::read(logs, SLICE, |progress| tell(Told::Progress(progress))).await
        }
        read => read.map(Some),
    }
}

async fn converse(
    worker: &Worker,
    logs: &[Log],
    tell: &impl Fn(Told) -> bool,
    is_ready: &Cell<bool>,
) -> Result<Reading, String> {
    loop {
        let message = next_message(worker, is_ready.get()).await?;
        let number = |place| message.get(place).as_f64().unwrap_or_default();
        let text = |place| message.get(place).as_string().unwrap_or_default();
        match &*text(0) {
            "ready" => {
                is_ready.set(true);
                let logs: Array =
                    logs.iter().map(|log| Array::of2(&(&*log.name).into(), &log.blob)).collect();
                worker.post_message(&logs).map_err(|error| words(&error))?;
            }
            "progress" => {
                tell(Told::Progress(Progress { read: number(1), of: number(2), lines: number(3) }));
            }
            "reading" => {
                return serde_json::from_str(&text(1))
                    .map_err(|error| format!("The worker sent an invalid answer: {error}."));
            }
            _ => return Err(text(1)),
        }
    }
}

async fn next_message(worker: &Worker, is_ready: bool) -> Result<Array, String> {
    let next = Promise::new(&mut |resolve, reject| {
        worker.set_onmessage(Some(&resolve));
        worker.set_onerror(Some(&reject));
        if !is_ready {
            let late = move || _ = reject.call1(&JsValue::NULL, &"it did not start in time".into());
            set_timeout(late, START);
        }
    });
    match JsFuture::from(next).await {
        Ok(event) => Ok(Array::from(&event.unchecked_into::<MessageEvent>().data())),
        Err(why) => Err(why.as_string().unwrap_or_else(|| "its script could not be loaded".to_owned())),
    }
}

fn words(error: &JsValue) -> String {
    let message = js_sys::Reflect::get(error, &"message".into()).ok().and_then(|message| message.as_string());
    message.unwrap_or_else(|| format!("{error:?}"))
}

/// The worker's side: reads logs and answers.
pub(in crate::web) fn read(scope: &DedicatedWorkerGlobalScope, logs: &Array) {
    let logs = logs.iter().filter_map(|pair| {
        let pair = Array::from(&pair);
        Some(Log { name: pair.get(0).as_string()?, blob: pair.get(1).dyn_into().ok()? })
    });
    let (scope, logs) = (scope.clone(), Vec::from_iter(logs));
    spawn_local(async move {
        let answer = match work(&scope, &logs).await {
            Ok(json) => Array::of2(&"reading".into(), &json.into()),
            Err(why) => Array::of2(&"failed".into(), &why.into()),
        };
        // If the page does not get it, the page is gone.
        let _ = scope.post_message(&answer);
    });
}

async fn work(scope: &DedicatedWorkerGlobalScope, logs: &[Log]) -> Result<String, String> {
    let tell = |Progress { read, of, lines }| {
        scope.post_message(&Array::of4(&"progress".into(), &read.into(), &of.into(), &lines.into())).is_ok()
    };
    let reading = reader::read(logs, CHUNK, tell).await?;
    let reading = reading.ok_or("the page is gone")?;
    serde_json::to_string(&reading).map_err(|error| error.to_string())
}
