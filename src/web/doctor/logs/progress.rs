//! Has logs read in the background, and shows how far that is.

use leptos::prelude::*;

use super::reader::{Log, Progress};
use super::worker::{Job, Told};
use crate::base::text;
use crate::web::doctor::session::{ClusterSession, Content, Stage};

impl ClusterSession {
    /// Reads the logs, if they are not those that were read last.
    pub(crate) fn read_logs(self) {
        let (ids, logs) = self.papers.with_untracked(|papers| {
            let logs = papers.iter().filter(|one| matches!(one.content, Content::Log));
            logs.map(|one| (one.id, Log { name: one.name.clone(), blob: one.blob.clone() }))
                .unzip::<_, _, Vec<u32>, Vec<Log>>()
        });
        if self.asked.with_value(|asked| *asked == ids) {
            return;
        }
        self.asked.set_value(ids);
        self.reading.set(None);
        self.job.set_value(None);
        if logs.is_empty() {
            return self.stage.set(Stage::Idle);
        }
        let of = logs.iter().map(|log| log.blob.size()).sum();
        self.stage.set(Stage::Running(Progress { of, ..Progress::default() }));
        let job = Job::start(logs, move |told| match told {
            Told::Progress(progress) => self.stage.set(Stage::Running(progress)),
            Told::OnPage(why) => self.on_page.set(Some(why)),
            Told::Failed(why) => self.stage.set(Stage::Failed(why)),
            Told::Done(reading) => {
                self.reading.set(Some(*reading));
                self.stage.set(Stage::Idle);
            }
        });
        self.job.set_value(Some(job));
    }

    /// Reads them after all.
    fn read_logs_again(self) {
        self.asked.set_value(Vec::new());
        self.read_logs();
    }

    /// Stops reading logs. Other inputs stay.
    fn stop_reading_logs(self) {
        self.job.set_value(None);
        self.stage.set(Stage::Cancelled);
    }
}

#[component]
pub(crate) fn LogProgress() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let running = Memo::new(move |_| matches!(session.stage.get(), Stage::Running(_)));
    let progress = move || match session.stage.get() {
        Stage::Running(progress) => progress,
        _ => Progress::default(),
    };
    let share = move || progress().read / progress().of.max(1.0);
    let words = move || {
        let Progress { read, of, lines } = progress();
        let (read, of) = (text::bytes(read as usize), text::bytes(of as usize));
        format!("{read} of {of}, {} lines", text::count(lines as u64))
    };
    view! {
        {move || running.get().then(|| view! {
            <div class="doctor-progress" id="doctor-progress">
                <progress max="1" prop:value=share aria-label="Logs read"></progress>
                <span class="note">{words}</span>
                <button type="button" class="chip" id="doctor-cancel" on:click=move |_| session.stop_reading_logs()>"Cancel"</button>
            </div>
        })}
        {move || match session.stage.get() {
            Stage::Cancelled => Some(view! {
                <div class="strip" id="doctor-cancelled">
                    <p>"Cancelled. The verdict leaves these logs out."</p>
                    <button type="button" class="chip" on:click=move |_| session.read_logs_again()>"Read them"</button>
                </div>
            }.into_any()),
            Stage::Failed(why) => Some(view! {
                <div class="problem" id="doctor-failed" role="alert">
                    <p>{format!("Could not read the logs. {why}")}</p>
                    <button type="button" class="quiet" on:click=move |_| session.read_logs_again()>"Try again"</button>
                </div>
            }.into_any()),
            _ => None,
        }}
        {move || session.on_page.get().map(|why| view! {
            <p class="note warn" id="doctor-on-page">
                {format!("! The background worker didn\u{2019}t start ({why}). This page reads the logs itself, so it \
                          may respond slowly.")}
            </p>
        })}
    }
}
