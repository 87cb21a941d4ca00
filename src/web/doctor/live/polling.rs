//! Asks the processes that are watched, again and again, and says how old their answers are.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use web_sys::AbortController;

use crate::base::time::{Instant, age_text};
use crate::cluster::access::address;
use crate::cluster::access::failure::{Asked, Failure};
use crate::cluster::endpoints::{memberlist, metrics, partition_ring, ring};
use crate::cluster::poller::{Action, Poller, is_stale};
use crate::cluster::recording;
use crate::cluster::watch::{Source, SourceKind, gap_for};
use crate::simulator::setup::demo;
use crate::simulator::setup::demo::Demo;
use crate::web::doctor::session::{ClusterSession, Watched};
use crate::web::fetch::{Answer, Headers, Missed};
use crate::web::{browser, fetch};

/// The page of the partitions, which only exists with Kafka.
const PARTITIONS: &str = "/partition-ring";

impl ClusterSession {
    /// Watches a process of the reader's, which takes the place of examples.
    pub(in crate::web) fn watch_own(self, name: &str, address: &str, headers: Headers, with_others: bool) {
        self.drop_examples();
        self.watch(name, address, headers, with_others, false);
    }

    /// Starts to watch an address, or refreshes it if it is already watched. Returns the source's number.
    pub(crate) fn watch(
        self,
        name: &str,
        address: &str,
        headers: Headers,
        with_others: bool,
        paused: bool,
    ) -> u32 {
        // Only the ring says whether the owners of partitions are healthy.
        let is_partitions = address.ends_with(PARTITIONS) && !address.contains("/dataobj-consumer/");
        let ring = is_partitions.then(|| address::sibling(address, "/ring"));
        let address = ring.as_deref().unwrap_or(address);
        let beside = match with_others {
            true => vec!["/memberlist", "/metrics", PARTITIONS],
            false => Vec::from_iter(is_partitions.then_some(PARTITIONS)),
        };
        // A recording stays as it was.
        let is_it =
            |one: &&Watched| *one.source.address == *address && one.source.kind != SourceKind::Recorded;
        let known = self.watched.with_untracked(|all| all.iter().find(is_it).map(|one| one.id));
        let id = known.unwrap_or_else(|| {
            let name = if name.is_empty() { address::name(address) } else { name };
            self.add(Source::new(name, address, SourceKind::Polled))
        });
        // So that readers do not send their requests at the same time.
        let seed = u64::from(id) ^ (browser::clock().unix_nanos() / 1_000_000) as u64;
        self.change(id, |one| {
            (one.headers, one.beside) = (headers, beside);
            if one.poller.is_none() {
                let mut poller = Poller::new(self.interval.get_untracked(), seed);
                poller.set_paused(paused);
                (one.poller, one.source.kind) = (Some(poller), SourceKind::Polled);
            }
        });
        if self.selected.get_untracked().is_none() {
            self.selected.set(Some(id));
        }
        self.touch();
        if !paused {
            self.refresh(id);
        }
        id
    }

    /// Watches a simulated cluster as if it were the reader's.
    pub(crate) fn watch_demo(self) {
        self.drop_examples();
        self.demo.set_value(Some(Demo::start(browser::clock())));
        self.set_interval(Duration::from_secs(2));
        for pod in demo::PODS {
            let id = self.watch(pod, &demo::address(pod), Headers::default(), true, false);
            self.change(id, |one| one.is_example = true);
        }
        self.touch();
    }

    /// Requests every source that is due. Call this several times per second.
    pub(crate) fn pump(self) {
        let now = now();
        let mut due = Vec::new();
        self.each_poller(|id, poller| {
            if poller.next(now) == Action::Fetch {
                due.push(id);
            }
        });
        due.into_iter().for_each(|id| self.ask(id));
    }

    /// Requests a source now.
    pub(crate) fn refresh(self, id: u32) {
        let refresh = |one: &mut Watched| Some(one.poller.as_mut()?.refresh(now()));
        if self.change(id, refresh).flatten() == Some(Action::Fetch) {
            self.ask(id);
        }
    }

    fn each_poller(self, mut change: impl FnMut(u32, &mut Poller)) {
        self.watched.update_untracked(|all| {
            for one in all {
                one.poller.iter_mut().for_each(|poller| change(one.id, poller));
            }
        });
    }

    fn ask(self, id: u32) {
        let Ok(controller) = AbortController::new() else { return };
        let request = self.change(id, |one| {
            one.controller = Some(controller.clone());
            let is_first = one.source.history.latest().is_none();
            (Arc::clone(&one.source.address), one.headers.clone(), one.beside.clone(), is_first)
        });
        let Some((address, headers, beside, is_first)) = request else { return };
        // Later requests change nothing that is shown.
        if is_first {
            self.touch();
        }
        wasm_bindgen_futures::spawn_local(async move {
            let answer = self.get(&address, &headers, &controller).await;
            if !self.answered(id, answer) {
                return;
            }
            for page in beside {
                let address = address::sibling(&address, page);
                let answer = self.get(&address, &headers, &controller).await;
                self.answered_beside(id, page, answer.ok().map(|answer| answer.text));
            }
        });
    }

    async fn get(
        self,
        address: &str,
        headers: &Headers,
        controller: &AbortController,
    ) -> Result<Answer, Missed> {
        let simulated =
            self.demo.try_update_value(|demo| demo.as_mut()?.ask(address, browser::clock())).flatten();
        let Some(response) = simulated else { return fetch::ask(address, headers, controller).await };
        let failure = match response.status {
            0 => Some(Failure::Unreachable),
            status => Failure::of_status(status),
        };
        match failure {
            None => Ok(Answer { text: response.body, took: Duration::ZERO }),
            Some(failure) => {
                let asked = Asked { address: address.to_owned(), ..Asked::default() };
                Err(Missed::Failed(asked, failure))
            }
        }
    }

    /// Whether it returned a ring.
    fn answered(self, id: u32, answer: Result<Answer, Missed>) -> bool {
        let (at, now, gap) = (browser::clock(), now(), gap_for(self.heartbeat_timeout()));
        let came = self.change(id, |one| {
            let failure = match answer {
                Err(Missed::Aborted) => {
                    one.poller.iter_mut().for_each(|poller| poller.aborted(now));
                    return false;
                }
                Err(Missed::Failed(asked, failure)) => Some((asked, failure)),
                Ok(answer) => {
                    one.took = Some(answer.took);
                    match ring::parse(&answer.text) {
                        Ok(page) => {
                            // The server's time is estimated to be halfway through the request.
                            let nanos = i64::try_from(answer.took.as_nanos() / 2).unwrap_or(0);
                            one.source.history.record(at.offset(-nanos), &page, gap);
                            None
                        }
                        Err(error) => {
                            let asked = Asked {
                                address: one.source.address.to_string(),
                                page_origin: browser::origin(),
                                needs_consent: one.headers.need_consent(),
                            };
                            Some((asked, Failure::Page(error)))
                        }
                    }
                }
            };
            let Some(poller) = &mut one.poller else { return false };
            match &failure {
                None => {
                    poller.answered();
                    one.answered = Some(now);
                }
                Some((_, failure)) => {
                    poller.failed(now);
                    if failure.is_silence() {
                        one.source.history.miss(at, &failure.what());
                    }
                }
            }
            one.failure = failure;
            one.failure.is_none()
        });
        self.touch();
        came == Some(true)
    }

    fn answered_beside(self, id: u32, page: &'static str, text: Option<String>) {
        self.change(id, |one| match (page, &text) {
            (_, None) => one.beside.retain(|other| *other != page),
            ("/memberlist", Some(text)) => {
                one.source.memberlist = memberlist::parse(text);
                one.source.has_no_memberlist = memberlist::is_unused(text);
            }
            (PARTITIONS, Some(text)) => one.source.partitions = partition_ring::parse(text),
            (_, Some(text)) => one.source.metrics = metrics::parse(text),
        });
        self.touch();
    }

    pub(crate) fn set_paused(self, id: u32, paused: bool) {
        self.change(id, |one| one.poller.iter_mut().for_each(|poller| poller.set_paused(paused)));
        self.touch();
        self.pump();
    }

    pub(crate) fn set_interval(self, interval: Duration) {
        self.interval.set(interval);
        let now = now();
        self.each_poller(|_, poller| poller.set_interval(interval, now));
    }

    /// The page was hidden or shown.
    pub(crate) fn set_hidden(self, hidden: bool) {
        self.each_poller(|_, poller| poller.set_hidden(hidden));
        if !hidden {
            self.pump();
        }
    }

    /// Cancels running requests, as the reader leaves the page.
    pub(crate) fn abort_all(self) {
        self.watched.with_untracked(|all| {
            all.iter().filter_map(|one| one.controller.as_ref()).for_each(AbortController::abort);
        });
    }

    /// The addresses for a link, never headers.
    pub(crate) fn addresses(self) -> BTreeSet<String> {
        self.watched.with(|all| {
            let polled = all.iter().filter(|one| one.poller.is_some() && !one.is_example);
            polled.map(|one| one.source.address.to_string()).collect()
        })
    }

    /// The whole history as a file.
    pub(crate) fn record(self) -> String {
        self.sources(|sources| {
            recording::write_all(sources.iter().map(|source| {
                let Source { name, address, history, partitions, .. } = source;
                ((&**name, &**address, history), partitions.as_deref())
            }))
        })
    }

    /// Age of a source's last response: by the page's own clock if it is polled, otherwise by the wall clock.
    pub(crate) fn age(self, id: u32) -> Option<Duration> {
        self.tick.track();
        self.source(id, |one| match one.answered {
            Some(at) => Some(now().since(at)),
            None => browser::clock().since(one.source.history.latest()?.at),
        })?
    }

    /// The label for a picture that does not show the present.
    pub(crate) fn staleness(self) -> Option<String> {
        let id = self.selected.get()?;
        let (kind, paused, failing) = self.source(id, |one| {
            one.source.history.latest().filter(|_| !one.is_example)?;
            let paused = one.is(Poller::is_paused);
            Some((one.source.kind, paused, one.failure.is_some()))
        })??;
        if let Some(cursor) = self.cursor.get() {
            return Some(format!("PAST: the ring at {}", cursor.to_rfc3339()));
        }
        let age = self.age(id)?;
        let text = old(age);
        match kind {
            SourceKind::Recorded => Some("RECORDED: not your cluster now".to_owned()),
            SourceKind::Given if age > Duration::from_secs(60) => Some(format!("PASTED: {text} old")),
            SourceKind::Given => None,
            SourceKind::Polled if failing || is_stale(age, self.interval.get()) => {
                let why = match (failing, paused) {
                    (true, _) => ", no ring since",
                    (false, true) => ", paused",
                    (false, false) => "",
                };
                Some(format!("STALE: {text} old{why}"))
            }
            SourceKind::Polled => None,
        }
    }
}

fn now() -> Instant {
    Instant::from_nanos((browser::performance_now() * 1e6) as u64)
}

/// An age at a glance: in whole days from two days on.
pub(crate) fn old(age: Duration) -> String {
    match age.as_secs() / 86_400 {
        0 | 1 => age_text(Duration::from_secs(age.as_secs())),
        days => format!("{days} days"),
    }
}
