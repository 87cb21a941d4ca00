//! Following one heartbeat, and the button on the picture for it.

use leptos::prelude::*;

use crate::web::browser;
use crate::web::simulator::session::LabSession;

/// Follows the heartbeat of the selected ingester, or else of one that runs; and ends that.
#[component]
pub(crate) fn FollowButton() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let is_following = Memo::new(move |_| {
        session.edits.track();
        session.read(|state| state.lab.is_following()) == Some(true)
    });
    view! {
        <button type="button" data-testid="follow" aria-pressed=move || is_following.get().to_string()
            title="See how one heartbeat reaches all ingesters"
            on:click=move |_| if !session.unfollow() { session.follow(None) }>
            {move || if is_following.get() { "Stop following" } else { "Follow one heartbeat" }}
        </button>
    }
}

impl LabSession {
    /// Follows the next heartbeat of an ingester; without a name, of the selected one or one that runs.
    pub(crate) fn follow(self, name: Option<&str>) {
        let selected = self.selection.get_untracked().node();
        let chosen = self.with(|state| match name {
            Some(name) => state.pod(name).map(|_| name.into()),
            None => state.lab.followable(selected),
        });
        match chosen.flatten() {
            Some(name) => self.change(|lab| lab.follow_now(&name, !browser::wants_less_motion())),
            None => self.problem.set(Some(match name {
                Some(name) => format!("There is no {name} whose heartbeat could be followed."),
                None => "No ingester gossips about its ring now, so there is no heartbeat to follow.".into(),
            })),
        }
    }

    /// Follows nothing any more; whether something was followed.
    pub(crate) fn unfollow(self) -> bool {
        let was_following = self.with(|state| state.lab.is_following()) == Some(true);
        if was_following {
            self.change(|lab| lab.follow(None));
        }
        was_following
    }
}
