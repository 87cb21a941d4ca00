//! The top of the page while there is no verdict: what the page is waiting for, or what went wrong.

use leptos::prelude::*;

use crate::base::text::format_short_list;
use crate::cluster::follow::Contact;
use crate::cluster::poller::Poller;
use crate::web::doctor::input::consent::ConsentButton;
use crate::web::doctor::live::connect::FromKubernetes;
use crate::web::doctor::live::pods::{ContactHelp, contact_headline};
use crate::web::doctor::session::{ClusterSession, FileContent, InputFile, LogReadState, TrackedSource};

/// The maximum number of names that fit in a headline.
const MAX_HEADLINE_NAMES: usize = 3;

#[derive(Debug, Clone, PartialEq, Eq)]
enum NoVerdictReason {
    /// Files are still being opened, or logs are being read.
    ReadingInputs,
    /// The followed cluster can't be read, or has no pods.
    Followed(Contact),
    /// The first request to these processes is in flight.
    Fetching(Vec<String>),
    /// These addresses came from a link, and wait for the user's consent.
    AwaitingConsent(Vec<String>),
    /// The inputs that can't be read, and the reason for the first of them.
    Unreadable(Vec<String>, String),
    NothingRead,
}

impl NoVerdictReason {
    fn from_session(session: ClusterSession) -> Self {
        if session.opening_count.get() > 0 || matches!(session.log_state.get(), LogReadState::Running(_)) {
            return Self::ReadingInputs;
        }
        if let Some(contact) = session.with_followed(|cluster| cluster.contact().clone()) {
            return Self::Followed(contact);
        }
        let name_of = |tracked: &TrackedSource| tracked.source.name.to_string();
        let sources_by_status = session.tracked_sources.with(|sources| {
            let failing = sources
                .iter()
                .filter_map(|tracked| Some((name_of(tracked), tracked.failure.as_ref()?.1.summary())));
            let unanswered = sources
                .iter()
                .filter(|tracked| tracked.failure.is_none() && tracked.source.history.recorded_count() == 0);
            let (paused, others) =
                unanswered.partition::<Vec<_>, _>(|tracked| tracked.poller_is(Poller::is_paused));
            let fetching = others.into_iter().filter(|tracked| tracked.poller_is(Poller::is_in_flight));
            (
                fetching.map(name_of).collect::<Vec<_>>(),
                paused.into_iter().map(name_of).collect::<Vec<_>>(),
                failing.into_iter().collect::<Vec<_>>(),
            )
        });
        let (fetching, paused, mut failing) = sources_by_status;
        let unreadable_reason = |file: &InputFile| match &file.content {
            FileContent::Unreadable(message) => Some((file.name.clone(), message.clone())),
            _ => None,
        };
        failing.extend(
            session.files.with(|files| files.iter().filter_map(unreadable_reason).collect::<Vec<_>>()),
        );
        let message = failing.first().map(|(_, message)| message.clone());
        match (fetching.is_empty(), paused.is_empty(), message) {
            (false, ..) => Self::Fetching(fetching),
            (_, false, _) => Self::AwaitingConsent(paused),
            (.., Some(message)) => {
                Self::Unreadable(failing.into_iter().map(|(name, _)| name).collect(), message)
            }
            _ => Self::NothingRead,
        }
    }

    fn headline(&self) -> String {
        match self {
            Self::ReadingInputs => "Reading…".to_owned(),
            Self::Followed(contact) => contact_headline(contact).to_owned(),
            Self::Fetching(names) => {
                format!("Asking {}…", format_short_list(names, MAX_HEADLINE_NAMES))
            }
            Self::AwaitingConsent(names) => {
                let rings = if names.len() == 1 { "its ring" } else { "their rings" };
                format!("Ask {} for {rings}?", format_short_list(names, MAX_HEADLINE_NAMES))
            }
            Self::Unreadable(names, _) => {
                format!("Can’t read {}.", format_short_list(names, MAX_HEADLINE_NAMES))
            }
            Self::NothingRead => "Nothing has been read yet.".to_owned(),
        }
    }
}

#[component]
pub(crate) fn NoVerdict() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let reason = Memo::new(move |_| NoVerdictReason::from_session(session));
    let details = move || match reason.get() {
        NoVerdictReason::ReadingInputs | NoVerdictReason::Fetching(_) => ().into_any(),
        NoVerdictReason::Followed(contact) => view! { <ContactHelp contact /> }.into_any(),
        NoVerdictReason::AwaitingConsent(_) => view! {
            <p class="soft">"This comes from the link that you opened. Nothing has been sent there yet."</p>
            <div><ConsentButton /></div>
        }
        .into_any(),
        NoVerdictReason::Unreadable(_, message) => {
            view! { <p>{message}</p><div class="do-first" id="verdict-first"><FromKubernetes /></div> }
                .into_any()
        }
        NoVerdictReason::NothingRead => {
            view! { <div class="do-first" id="verdict-first"><FromKubernetes /></div> }.into_any()
        }
    };
    view! {
        <h1 id="verdict-headline">{move || reason.with(NoVerdictReason::headline)}</h1>
        {details}
    }
}
