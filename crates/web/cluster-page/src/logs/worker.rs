//! Reads logs in a web worker, which runs the web UI's own WASM module. Nothing else is downloaded, and the
//! worker and the main thread always have the same version. If no worker can start, the main thread reads the
//! logs in slices.
//!
//! The main thread sends `[script URL, module]` and waits for `["ready"]`, then sends the logs as
//! `[[name, blob], …]`. The worker answers with `["progress", bytes read, total bytes, lines]`, and at the
//! end with `["reading", JSON]` or `["failed", reason]`. To cancel, the main thread terminates the worker.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use js_sys::{Array, Promise};
use leptos::prelude::set_timeout;
use ringside_browser::browser;
use ringside_doctor::logs::report::commands::DraftReport;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{DedicatedWorkerGlobalScope, Event, MessageEvent, Url, Worker, WorkerOptions, WorkerType};

use super::reader;
use super::reader::{LogFile, ReadProgress};

/// The worker's entry point, relative to the web UI's URL.
const WORKER_SCRIPT: &str = "./worker.js";

const WORKER_CHUNK_BYTES: f64 = (1 << 20) as f64;

/// The chunk size on the main thread. It is smaller than in a worker so that the UI stays responsive:
/// compressed data can grow by a factor of twenty.
const MAIN_THREAD_CHUNK_BYTES: f64 = (64 << 10) as f64;

/// A worker that hasn't answered within this time is treated as failed.
const WORKER_START_TIMEOUT: Duration = Duration::from_secs(15);

pub(crate) enum JobEvent {
    Progress(ReadProgress),
    /// No worker could be started, so the main thread reads the logs. Holds the reason.
    FellBack(String),
    Done(Box<DraftReport>),
    Failed(String),
}

/// A running job. Dropping it cancels it.
pub(crate) struct LogJob {
    worker: Option<Worker>,
    is_cancelled: Rc<Cell<bool>>,
}

impl LogJob {
    pub(crate) fn start(logs: Vec<LogFile>, on_event: impl Fn(JobEvent) + 'static) -> Self {
        let (worker, is_cancelled) = (start_worker(), Rc::new(Cell::new(false)));
        let job = Self { worker: worker.clone().ok(), is_cancelled: Rc::clone(&is_cancelled) };
        spawn_local(async move {
            // Forwards an event unless the job was cancelled, and returns whether the job should continue.
            let notify = |event| {
                if !is_cancelled.get() {
                    on_event(event);
                }
                !is_cancelled.get()
            };
            match read_logs(worker, &logs, &notify).await {
                Ok(Some(report)) => notify(JobEvent::Done(Box::new(report))),
                Ok(None) => false,
                Err(reason) => notify(JobEvent::Failed(reason)),
            };
        });
        job
    }
}

impl Drop for LogJob {
    fn drop(&mut self) {
        self.is_cancelled.set(true);
        if let Some(worker) = &self.worker {
            worker.terminate();
            // Dispatch an error event, or `next_message` would wait forever for the terminated worker.
            if let Ok(event) = Event::new("error") {
                let _ = worker.dispatch_event(&event);
            }
        }
    }
}

fn start_worker() -> Result<Worker, String> {
    let script_url = glue_script_url().ok_or("the web UI can’t find its WASM module")?;
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    let worker = Worker::new_with_options(WORKER_SCRIPT, &options).map_err(|error| error_message(&error))?;
    let sent = worker.post_message(&Array::of2(&script_url.into(), &wasm_bindgen::module()));
    sent.map_err(|error| error_message(&error)).map(|()| worker)
}

/// The URL of the WASM module's JavaScript glue, from the document's `<head>`.
fn glue_script_url() -> Option<String> {
    let document = browser::window()?.document()?;
    let script = document.query_selector("script[data-js]").ok()??.get_attribute("data-js")?;
    Some(Url::new_with_base(&script, &document.base_uri().ok()??).ok()?.href())
}

async fn read_logs(
    worker: Result<Worker, String>,
    logs: &[LogFile],
    notify: &impl Fn(JobEvent) -> bool,
) -> Result<Option<DraftReport>, String> {
    let has_worker_started = Cell::new(false);
    let result = match worker {
        Ok(worker) => {
            let result = drive_worker(&worker, logs, notify, &has_worker_started).await;
            worker.terminate();
            result
        }
        Err(reason) => Err(reason),
    };
    match result {
        // Fall back only if the worker never started. A later error would also occur on the main thread.
        Err(reason) if !has_worker_started.get() && notify(JobEvent::FellBack(reason.clone())) => {
            reader::analyze_logs(logs, MAIN_THREAD_CHUNK_BYTES, |progress| {
                notify(JobEvent::Progress(progress))
            })
            .await
        }
        result => result.map(Some),
    }
}

async fn drive_worker(
    worker: &Worker,
    logs: &[LogFile],
    notify: &impl Fn(JobEvent) -> bool,
    has_worker_started: &Cell<bool>,
) -> Result<DraftReport, String> {
    loop {
        let message = next_message(worker, has_worker_started.get()).await?;
        let number_at = |index| message.get(index).as_f64().unwrap_or_default();
        let text_at = |index| message.get(index).as_string().unwrap_or_default();
        match &*text_at(0) {
            "ready" => {
                has_worker_started.set(true);
                let logs: Array =
                    logs.iter().map(|log| Array::of2(&(&*log.name).into(), &log.blob)).collect();
                worker.post_message(&logs).map_err(|error| error_message(&error))?;
            }
            "progress" => {
                notify(JobEvent::Progress(ReadProgress {
                    bytes_read: number_at(1),
                    total_bytes: number_at(2),
                    lines: number_at(3),
                }));
            }
            "reading" => {
                return serde_json::from_str(&text_at(1))
                    .map_err(|error| format!("The worker sent an invalid answer: {error}."));
            }
            _ => return Err(text_at(1)),
        }
    }
}

async fn next_message(worker: &Worker, has_worker_started: bool) -> Result<Array, String> {
    let promise = Promise::new(&mut |resolve, reject| {
        worker.set_onmessage(Some(&resolve));
        worker.set_onerror(Some(&reject));
        if !has_worker_started {
            let on_timeout = move || _ = reject.call1(&JsValue::NULL, &"it did not start in time".into());
            set_timeout(on_timeout, WORKER_START_TIMEOUT);
        }
    });
    match JsFuture::from(promise).await {
        Ok(event) => Ok(Array::from(&event.unchecked_into::<MessageEvent>().data())),
        Err(reason) => Err(reason.as_string().unwrap_or_else(|| "its script could not be loaded".to_owned())),
    }
}

fn error_message(error: &JsValue) -> String {
    let message = js_sys::Reflect::get(error, &"message".into()).ok().and_then(|message| message.as_string());
    message.unwrap_or_else(|| format!("{error:?}"))
}

/// Runs in the worker: reads the logs and posts the result to the main thread.
pub fn handle_logs_message(scope: &DedicatedWorkerGlobalScope, logs: &Array) {
    let logs = logs.iter().filter_map(|pair| {
        let pair = Array::from(&pair);
        Some(LogFile { name: pair.get(0).as_string()?, blob: pair.get(1).dyn_into().ok()? })
    });
    let (scope, logs) = (scope.clone(), logs.collect::<Vec<_>>());
    spawn_local(async move {
        let post_progress = |ReadProgress { bytes_read, total_bytes, lines }| {
            let message =
                Array::of4(&"progress".into(), &bytes_read.into(), &total_bytes.into(), &lines.into());
            scope.post_message(&message).is_ok()
        };
        // Posting only fails, and so cancels, if the main thread's page has been closed.
        let Some(report) = reader::analyze_logs(&logs, WORKER_CHUNK_BYTES, post_progress).await.transpose()
        else {
            return;
        };
        let json =
            report.and_then(|report| serde_json::to_string(&report).map_err(|error| error.to_string()));
        let (topic, text) = json.map_or_else(|reason| ("failed", reason), |json| ("reading", json));
        let _ = scope.post_message(&Array::of2(&topic.into(), &text.into()));
    });
}
