//! The top of the page while there is no verdict: what the page is waiting for, or what went wrong.

use leptos::prelude::*;
use ringside_cluster::follow::Contact;
use ringside_cluster::poller::Poller;
use ringside_engine::base::text::format_short_list;

use crate::input::consent::ConsentButton;
use crate::live::blocked::{BlockedHelp, BlockedSource};
use crate::live::connect::FromKubernetes;
use crate::live::pods::{ContactHelp, contact_headline};
use crate::session::{ClusterSession, LogReadState};

/// The maximum number of names that fit in a headline.
const MAX_HEADLINE_NAMES: usize = 3;

/// What the page offers below the headline.
#[derive(Clone, PartialEq)]
enum Help {
    None,
    Contact(Contact),
    /// Addresses came from a link, and wait for the user's consent.
    Consent,
    /// How to get an input, after the reason why the first one can't be read.
    Inputs(Option<String>),
    /// What has answered in Loki's place, and what to do about it.
    Login(String),
    /// Nothing is wrong, except that the browser won't let this page read the addresses.
    Blocked(Vec<BlockedSource>),
}

fn headline_and_help(session: ClusterSession) -> (String, Help) {
    if session.opening_count.get() > 0 || matches!(session.log_state.get(), LogReadState::Running(_)) {
        return ("Reading…".to_owned(), Help::None);
    }
    if let Some(contact) = session.with_followed(|cluster| cluster.contact().clone()) {
        return (contact_headline(&contact).to_owned(), Help::Contact(contact));
    }
    let (mut fetching, mut paused, mut failing) = (Vec::new(), Vec::new(), Vec::new());
    for tracked in session.tracked_sources.read().iter() {
        let name = tracked.source.name.to_string();
        match &tracked.failure {
            Some((_, failure)) => failing.push((name, failure.summary())),
            None if tracked.source.history.recorded_count() > 0 => {}
            None if tracked.poller_is(Poller::is_paused) => paused.push(name),
            None if tracked.poller_is(Poller::is_in_flight) => fetching.push(name),
            None => {}
        }
    }
    failing.extend(session.files.read().iter().filter_map(|file| Some((file.name.clone(), file.problem()?))));
    let (failing, reasons): (Vec<_>, Vec<_>) = failing.into_iter().unzip();
    let list = |names: &[String]| format_short_list(names, MAX_HEADLINE_NAMES);
    if !fetching.is_empty() {
        (format!("Asking {}…", list(&fetching)), Help::None)
    } else if !paused.is_empty() {
        let rings = if paused.len() == 1 { "its ring" } else { "their rings" };
        (format!("Ask {} for {rings}?", list(&paused)), Help::Consent)
    } else if !failing.is_empty() {
        let (names, blocked) = (list(&failing), session.blocked_sources());
        if blocked.len() == failing.len() {
            (blocked_headline(&names, &blocked), Help::Blocked(blocked))
        } else if let Some(help) = login_help(session) {
            (format!("Can’t read {names}."), Help::Login(help))
        } else {
            (format!("Can’t read {names}."), Help::Inputs(reasons.into_iter().next()))
        }
    } else {
        ("Nothing has been read yet.".to_owned(), Help::Inputs(None))
    }
}

fn login_help(session: ClusterSession) -> Option<String> {
    session.tracked_sources.read().iter().find_map(|tracked| {
        let (request, failure) = tracked.failure.as_ref().filter(|(_, failure)| failure.may_need_login())?;
        Some(format!("{} {}", failure.summary(), tracked.circumstances().explain(request, failure)))
    })
}

/// Only missing CORS headers prove that a server has answered.
fn blocked_headline(names: &str, blocked: &[BlockedSource]) -> String {
    if !blocked.iter().all(BlockedSource::lacks_cors_headers) {
        format!("Can’t read {names} from this page.")
    } else if blocked.len() == 1 {
        format!("{names} answers, but the browser won’t let this page read it.")
    } else {
        format!("{names} answer, but the browser won’t let this page read them.")
    }
}

pub(crate) fn is_only_blocked(session: ClusterSession) -> bool {
    matches!(headline_and_help(session).1, Help::Blocked(_))
}

#[component]
pub(crate) fn NoVerdict() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let state = Memo::new(move |_| headline_and_help(session));
    let details = move || match state.get().1 {
        Help::None => ().into_any(),
        Help::Contact(contact) => view! { <ContactHelp contact /> }.into_any(),
        Help::Consent => view! {
            <p class="soft">"This comes from the link that you opened. Nothing has been sent there yet."</p>
            <div><ConsentButton /></div>
        }
        .into_any(),
        Help::Blocked(sources) => view! { <BlockedHelp sources has_headline=true /> }.into_any(),
        Help::Login(help) => view! { <p>{help}</p> }.into_any(),
        Help::Inputs(reason) => view! {
            {reason.map(|reason| view! { <p>{reason}</p> })}
            <div class="do-first" id="verdict-first"><FromKubernetes /></div>
        }
        .into_any(),
    };
    view! {
        <h1 id="verdict-headline">{move || state.get().0}</h1>
        {details}
    }
}
