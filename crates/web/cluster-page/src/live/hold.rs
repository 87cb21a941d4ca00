//! Holds back a better verdict while a cluster is watched.

use leptos::prelude::*;
use ringside_cluster::follow::FollowedCluster;
use ringside_doctor::case::steady::SteadyVerdict;

use crate::session::ClusterSession;

#[derive(Clone, Copy)]
pub(crate) struct VerdictHold {
    session: ClusterSession,
    steady: StoredValue<SteadyVerdict>,
    is_live: Memo<bool>,
}

impl VerdictHold {
    pub(crate) fn new(session: ClusterSession) -> Self {
        let steady = StoredValue::new(SteadyVerdict::default());
        let addresses = Memo::new(move |_| session.polled_addresses());
        let is_in_contact =
            Memo::new(move |_| session.with_followed(FollowedCluster::live_at).flatten().is_some());

        // What the user changes takes effect at once.
        let is_live = Memo::new(move |_| {
            session.files.track();
            session.settings.track();
            session.confirmed.track();
            session.platform.track();
            steady.set_value(SteadyVerdict::default());
            session.cursor.get().is_none() && (!addresses.read().is_empty() || is_in_contact.get())
        });
        Self { session, steady, is_live }
    }

    /// `diagnose` gets `None` unless the present of a watched cluster is shown.
    pub(crate) fn with_steady<T>(self, diagnose: impl FnOnce(Option<&mut SteadyVerdict>) -> T) -> T {
        if !self.is_live.get() {
            return diagnose(None);
        }
        // A held verdict ends by itself.
        self.session.tick.track();
        diagnose(Some(&mut self.steady.write_value()))
    }
}
