//! Starts and cancels reading the logs in the background, and shows the progress.

use leptos::prelude::*;
use ringside_engine::base::text;

use super::reader::{LogFile, ReadProgress};
use super::worker::{JobEvent, LogJob};
use crate::session::{ClusterSession, FileContent, LogReadState};

impl ClusterSession {
    /// Starts reading the logs, unless they are the same ones as last time.
    pub(crate) fn read_logs(self) {
        let (ids, logs) = self.files.with_untracked(|files| {
            let logs = files.iter().filter(|file| matches!(file.content, FileContent::Log));
            logs.map(|file| (file.id, LogFile { name: file.name.clone(), blob: file.blob.clone() }))
                .unzip::<_, _, Vec<u32>, Vec<LogFile>>()
        });
        if self.last_read_log_ids.with_value(|previous_ids| *previous_ids == ids) {
            return;
        }
        self.last_read_log_ids.set_value(ids);
        self.raw_log_report.set(None);
        self.log_job.set_value(None);
        if logs.is_empty() {
            return self.log_state.set(LogReadState::Idle);
        }
        let total_bytes = logs.iter().map(|log| log.blob.size()).sum();
        self.log_state.set(LogReadState::Running(ReadProgress { total_bytes, ..ReadProgress::default() }));
        let job = LogJob::start(logs, move |event| match event {
            JobEvent::Progress(progress) => self.log_state.set(LogReadState::Running(progress)),
            JobEvent::FellBack(reason) => self.worker_error.set(Some(reason)),
            JobEvent::Failed(reason) => self.log_state.set(LogReadState::Failed(reason)),
            JobEvent::Done(report) => {
                self.raw_log_report.set(Some(*report));
                self.log_state.set(LogReadState::Idle);
            }
        });
        self.log_job.set_value(Some(job));
    }
}

#[component]
pub(crate) fn LogProgress() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let is_running = Memo::new(move |_| matches!(session.log_state.get(), LogReadState::Running(_)));
    let progress = move || match session.log_state.get() {
        LogReadState::Running(progress) => progress,
        _ => ReadProgress::default(),
    };
    let fraction_read = move || progress().bytes_read / progress().total_bytes.max(1.0);
    let progress_text = move || {
        let ReadProgress { bytes_read, total_bytes, lines } = progress();
        let (read_text, total_text) =
            (text::format_bytes(bytes_read as usize), text::format_bytes(total_bytes as usize));
        format!("{read_text} of {total_text}, {} lines", text::format_count(lines as u64))
    };
    let cancel = move |_| {
        session.log_job.set_value(None);
        session.log_state.set(LogReadState::Cancelled);
    };
    let read_again = move |_| {
        session.last_read_log_ids.set_value(Vec::new());
        session.read_logs();
    };
    view! {
        {move || is_running.get().then(|| view! {
            <div class="doctor-progress" id="doctor-progress">
                <progress max="1" prop:value=fraction_read aria-label="Logs read"></progress>
                <span class="note">{progress_text}</span>
                <button type="button" class="chip" id="doctor-cancel" on:click=cancel>"Cancel"</button>
            </div>
        })}
        {move || match session.log_state.get() {
            LogReadState::Cancelled => Some(view! {
                <div class="strip" id="doctor-cancelled">
                    <p>"Cancelled. The verdict leaves these logs out."</p>
                    <button type="button" class="chip" on:click=read_again>"Read them"</button>
                </div>
            }.into_any()),
            LogReadState::Failed(reason) => Some(view! {
                <div class="problem" id="doctor-failed" role="alert">
                    <p>{format!("Could not read the logs. {reason}")}</p>
                    <button type="button" class="quiet" on:click=read_again>"Try again"</button>
                </div>
            }.into_any()),
            _ => None,
        }}
        {move || session.worker_error.get().map(|reason| view! {
            <p class="note warn" id="doctor-on-page">
                {format!("! The background worker didn’t start ({reason}). This page reads the logs itself, so it \
                          may respond slowly.")}
            </p>
        })}
    }
}
