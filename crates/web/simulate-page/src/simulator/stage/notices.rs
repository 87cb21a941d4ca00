//! Passing messages on the stage: the progress of a replay, an error, and the answer to a key or a button.

use leptos::prelude::*;

use crate::simulator::session::SimulatorSession;

/// Shows how far the run has come while it is on its way to another time.
#[component]
pub(crate) fn ReplayProgress() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    move || {
        session.seek_progress.get().map(|(target, percent)| {
            view! {
                <div class="lab-replay" data-testid="replay">
                    <p>{format!("Running the cluster to {}…", target.format_stopwatch(0))}</p>
                    <progress max="100" value=percent aria-label="Progress"></progress>
                </div>
            }
        })
    }
}

/// Shows the last error, with a button that applies the suggested fix if there is one.
#[component]
pub(crate) fn ErrorNotice() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let dismiss = move |_| {
        session.error_message.set(None);
        session.offered_remedy.set(None);
    };
    view! {
        {move || session.error_message.get().map(|message| view! {
            <div class="lab-problem" role="alert" data-testid="lab-problem">
                <p>{message}</p>
                <div class="row">
                    {session.offered_remedy.get().map(|remedy| {
                        let label = remedy.words.clone();
                        view! {
                            <button type="button" data-testid="offer"
                                on:click=move |_| session.send_and_play(remedy.commands.clone())>
                                {label}
                            </button>
                        }
                    })}
                    <button type="button" class="quiet" on:click=dismiss>"Dismiss"</button>
                </div>
            </div>
        })}
    }
}

/// Shows the latest notice for a few seconds. Screen readers get it as an announcement.
#[component]
pub(crate) fn Toast() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    // Each notice gets a new element, which starts the style sheet’s animation again.
    view! {
        <For each=move || session.notice.get() key=Clone::clone let:notice>
            <p class="lab-toast" aria-hidden="true" data-testid="toast">{notice.1}</p>
        </For>
    }
}
