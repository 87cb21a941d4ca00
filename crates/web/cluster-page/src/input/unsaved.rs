//! Asks before a reload discards what the page's link doesn't bring back.

use std::time::Duration;

use leptos::ev;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::watch::SourceKind;
use ringside_components::page::listen_on_window;

use crate::session::{ClusterSession, FileContent};

/// A shorter history is soon collected again.
const VALUABLE_HISTORY: Duration = Duration::from_secs(300);

pub(crate) fn warn_before_reload(session: ClusterSession) {
    listen_on_window(ev::beforeunload, move |event| {
        let is_following_link = browser::focused_element().is_some_and(|element| element.tag_name() == "A");
        if !is_following_link && browser::has_been_used() && untrack(|| has_unsaved_input(session)) {
            event.prevent_default();
        }
    });
}

/// Configurations don't count, because the page hands those to What if when they are alone.
fn has_unsaved_input(session: ClusterSession) -> bool {
    let has_logs =
        session.files.read().iter().any(|it| !it.is_example && matches!(it.content, FileContent::Log));
    let has_pages =
        session.tracked_sources.read().iter().any(|it| !it.is_example && it.source.kind == SourceKind::Given);
    let history = session.recorded_range().and_then(|(first, last)| last.since(first));

    has_logs
        || has_pages
        || session.has_user_input() && session.is_live() && history >= Some(VALUABLE_HISTORY)
}
