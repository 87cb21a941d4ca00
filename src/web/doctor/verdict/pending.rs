//! The top of the page while there is no verdict: what it waits for, or why there is none.

use leptos::prelude::*;

use super::Step;
use crate::base::text::short_list;
use crate::cluster::poller::Poller;
use crate::doctor::rings::ask_all;
use crate::web::doctor::input::consent::AskNow;
use crate::web::doctor::session::{ClusterSession, Content, Paper, Stage, Watched};

/// More names make no headline.
const NAMED: usize = 3;

/// Why there is no verdict.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Lack {
    Reading,
    /// These processes are being asked for the first time.
    Asking(Vec<String>),
    /// A link has these addresses.
    Unasked(Vec<String>),
    /// These can't be read, the first of them for this reason.
    Unreadable(Vec<String>, String),
    Nothing,
}

impl Lack {
    fn of(session: ClusterSession) -> Self {
        if session.opening.get() > 0 || matches!(session.stage.get(), Stage::Running(_)) {
            return Self::Reading;
        }
        let name = |one: &Watched| one.source.name.to_string();
        let watched = session.watched.with(|all| {
            let failing = all.iter().filter_map(|one| Some((name(one), one.failure.as_ref()?.1.what())));
            let silent = all.iter().filter(|one| one.failure.is_none() && one.source.history.taken() == 0);
            let (paused, others) = silent.partition::<Vec<_>, _>(|one| one.is(Poller::is_paused));
            let asked = others.into_iter().filter(|one| one.is(Poller::is_under_way));
            (
                Vec::from_iter(asked.map(name)),
                Vec::from_iter(paused.into_iter().map(name)),
                Vec::from_iter(failing),
            )
        });
        let (asked, paused, mut failing) = watched;
        let problem = |one: &Paper| match &one.content {
            Content::Unreadable(why) => Some((one.name.clone(), why.clone())),
            _ => None,
        };
        failing.extend(session.papers.with(|all| Vec::from_iter(all.iter().filter_map(problem))));
        let why = failing.first().map(|(_, why)| why.clone());
        match (asked.is_empty(), paused.is_empty(), why) {
            (false, ..) => Self::Asking(asked),
            (_, false, _) => Self::Unasked(paused),
            (.., Some(why)) => Self::Unreadable(failing.into_iter().map(|(name, _)| name).collect(), why),
            _ => Self::Nothing,
        }
    }

    fn headline(&self) -> String {
        match self {
            Self::Reading => "Reading\u{2026}".to_owned(),
            Self::Asking(names) => format!("Asking {}\u{2026}", short_list(names, NAMED)),
            Self::Unasked(names) => {
                let rings = if names.len() == 1 { "its ring" } else { "their rings" };
                format!("Ask {} for {rings}?", short_list(names, NAMED))
            }
            Self::Unreadable(names, _) => format!("Can\u{2019}t read {}.", short_list(names, NAMED)),
            Self::Nothing => "Nothing has been read yet.".to_owned(),
        }
    }
}

#[component]
pub(crate) fn NoVerdict() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let lack = Memo::new(move |_| Lack::of(session));
    let more = move || match lack.get() {
        Lack::Reading | Lack::Asking(_) => ().into_any(),
        Lack::Unasked(_) => view! {
            <p class="soft">"This comes from the link that you opened. Nothing has been sent there yet."</p>
            <div><AskNow /></div>
        }
        .into_any(),
        Lack::Unreadable(_, why) => {
            view! { <p>{why}</p><Step first=ask_all() then=None avoid=None /> }.into_any()
        }
        Lack::Nothing => view! { <Step first=ask_all() then=None avoid=None /> }.into_any(),
    };
    view! {
        <h1 id="verdict-headline">{move || lack.with(Lack::headline)}</h1>
        {more}
    }
}
