//! Starts and stops following a heartbeat, and provides the button for that.

use leptos::prelude::*;
use ringside_browser::browser;

use crate::simulator::session::SimulatorSession;

/// Toggles following the heartbeat of the selected ingester, or else of any running one.
#[component]
pub(crate) fn FollowButton() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let is_following = session.memo(|state| state.simulator.is_following());
    view! {
        <button type="button" data-testid="follow" aria-pressed=move || is_following.get().to_string()
            title="See how one heartbeat reaches all ingesters"
            on:click=move |_| if !session.unfollow() { session.follow(None) }>
            {move || if is_following.get() { "Stop following" } else { "Follow one heartbeat" }}
        </button>
    }
}

impl SimulatorSession {
    /// Follows the next heartbeat of the named ingester. Without a name, uses the selected ingester or any
    /// running one.
    pub(crate) fn follow(self, name: Option<&str>) {
        let selected_pod = self.selection.get_untracked().pod_index();
        let pod_name = self.with(|state| match name {
            Some(name) => state.pod_index(name).map(|_| name.into()),
            None => state.simulator.followable_pod(selected_pod),
        });
        match pod_name.flatten() {
            Some(name) => {
                self.apply_change(|simulator| simulator.follow_now(&name, !browser::prefers_reduced_motion()))
            }
            None => self.error_message.set(Some(match name {
                Some(name) => format!("There is no {name} whose heartbeat could be followed."),
                None => "No ingester gossips about its ring now, so there is no heartbeat to follow.".into(),
            })),
        }
    }

    /// Stops following. Returns whether a heartbeat was being followed.
    pub(crate) fn unfollow(self) -> bool {
        let was_following = self.with(|state| state.simulator.is_following()) == Some(true);
        if was_following {
            self.apply_change(|simulator| simulator.follow(None));
        }
        was_following
    }
}
