//! The session of My cluster: what was given, what is watched, and what is looked at. It stays while the reader visits other pages.
//!
//! What can be done with it stands beside it: [`super::input::dispatch`] takes texts and files, [`super::input::ring_pages`] the pages of
//! processes among them; [`super::logs::progress`] has logs read in the background, [`super::live::polling`] asks processes again and
//! again, [`super::verdict::diagnosis`] has all of it judged, and [`super::ring`] draws the ring that is selected.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use web_sys::{AbortController, Blob};

use super::logs::reader::Progress;
use super::logs::worker::Job;
use super::ring::model::RingShown;
use crate::base::time::{Instant, WallTime};
use crate::cluster::access::failure::{Asked, Failure};
use crate::cluster::history::Frame;
use crate::cluster::poller::Poller;
use crate::cluster::ring_kind;
use crate::cluster::settings::Settings;
use crate::cluster::watch::{Source, extent};
use crate::doctor::case::report;
use crate::doctor::case::report::ConfigPart;
use crate::doctor::config::Examined;
use crate::doctor::input::kind::Kind;
use crate::doctor::logs::Reading;
use crate::draw::Focus;
use crate::dskit::lifecycle::RingKind;
use crate::loki::trace::StreamTrace;
use crate::simulator::setup::demo::Demo;
use crate::web::fetch::Headers;
use crate::web::page::Page;

/// A process that is watched, or whose pages were given.
pub(super) struct Watched {
    pub(super) id: u32,
    pub(super) source: Source,
    /// Whether it belongs to an example.
    pub(super) is_example: bool,
    pub(super) poller: Option<Poller>,
    pub(super) headers: Headers,
    /// Other pages of the same process. One that fails is not requested again.
    pub(super) beside: Vec<&'static str>,
    pub(super) controller: Option<AbortController>,
    pub(super) failure: Option<(Asked, Failure)>,
    pub(super) took: Option<Duration>,
    /// The page's clock at the last response.
    pub(super) answered: Option<Instant>,
}

impl Watched {
    /// Whether its poller is in a state; without one, it never is.
    pub(super) fn is(&self, state: fn(&Poller) -> bool) -> bool {
        self.poller.as_ref().is_some_and(state)
    }
}

/// A log, a configuration, or something that can't be read.
pub(super) struct Paper {
    pub(super) id: u32,
    pub(super) name: String,
    pub(super) kind: Kind,
    pub(super) blob: Blob,
    pub(super) is_example: bool,
    pub(super) content: Content,
}

pub(super) enum Content {
    /// All logs are read together, in the background.
    Log,
    Config(Box<Examined>),
    /// Why it can't be read.
    Unreadable(String),
}

/// How far reading the logs is.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Stage {
    /// There are none, or they are done.
    Idle,
    Running(Progress),
    Cancelled,
    Failed(String),
}

/// A handle to the session.
#[derive(Clone, Copy)]
pub(crate) struct ClusterSession {
    pub(super) page: Page,
    last_id: StoredValue<u32>,

    pub(super) watched: RwSignal<Vec<Watched>, LocalStorage>,
    /// The simulated cluster that some of them belong to.
    pub(super) demo: StoredValue<Option<Demo>, LocalStorage>,
    pub(super) interval: RwSignal<Duration>,
    /// Goes up every second.
    pub(super) tick: RwSignal<u32>,

    pub(super) papers: RwSignal<Vec<Paper>, LocalStorage>,
    /// How many times something is being opened.
    pub(super) opening: RwSignal<usize>,
    /// How many texts were pasted.
    pub(super) pasted: StoredValue<u32>,
    /// What is wrong with the last input.
    pub(super) problem: RwSignal<Option<String>>,
    /// The configurations that can be read.
    pub(super) configs: Memo<Arc<Vec<ConfigPart>>>,

    pub(super) stage: RwSignal<Stage>,
    pub(super) job: StoredValue<Option<Job>, LocalStorage>,
    /// The logs last read, whether or not that succeeded.
    pub(super) asked: StoredValue<Vec<u32>>,
    /// Why there is no worker, if there is none.
    pub(super) on_page: RwSignal<Option<String>>,
    pub(super) reading: RwSignal<Option<Reading>>,
    /// What the logs say, with causes found in the configurations.
    pub(super) log: Memo<Option<Arc<Reading>>>,

    /// Whether the reader is invited to enter an address.
    pub(super) connects: RwSignal<bool>,
    /// The settings that no page shows, and the stream to trace.
    pub(super) settings: RwSignal<Settings>,
    /// The source whose ring is selected.
    pub(super) selected: RwSignal<Option<u32>>,
    /// The instant shown; `None` for the present.
    pub(super) cursor: RwSignal<Option<WallTime>>,
    /// The other instant of a comparison.
    pub(super) mark: RwSignal<Option<WallTime>>,
    /// The ring is large, so it is kept outside the signals. `shown` goes up with every new one.
    pub(super) ring: StoredValue<Option<RingShown>, LocalStorage>,
    pub(super) shown: RwSignal<u32>,
    /// What is selected in the ring.
    pub(super) focus: RwSignal<Focus>,
    /// The traced stream, or an error in its labels.
    pub(super) trace: RwSignal<Option<Result<Arc<StreamTrace>, String>>>,
}

impl ClusterSession {
    pub(in crate::web) fn new(page: Page) -> Self {
        let papers = RwSignal::new_local(Vec::<Paper>::new());
        let configs = Memo::new(move |_| Arc::new(papers.with(|papers| configs_of(papers))));
        let reading = RwSignal::new(None::<Reading>);
        let log =
            Memo::new(move |_| reading.get().map(|log| Arc::new(report::explained(log, &configs.get()))));
        Self {
            page,
            last_id: StoredValue::new(0),
            watched: RwSignal::new_local(Vec::new()),
            demo: StoredValue::new_local(None),
            interval: RwSignal::new(Duration::from_secs(5)),
            tick: RwSignal::new(0),
            papers,
            opening: RwSignal::new(0),
            pasted: StoredValue::new(0),
            problem: RwSignal::new(None),
            configs,
            stage: RwSignal::new(Stage::Idle),
            job: StoredValue::new_local(None),
            asked: StoredValue::new(Vec::new()),
            on_page: RwSignal::new(None),
            reading,
            log,
            connects: RwSignal::new(false),
            settings: RwSignal::default(),
            selected: RwSignal::new(None),
            cursor: RwSignal::new(None),
            mark: RwSignal::new(None),
            ring: StoredValue::new_local(None),
            shown: RwSignal::new(0),
            focus: RwSignal::default(),
            trace: RwSignal::new(None),
        }
    }

    /// A number that no other input has.
    pub(super) fn next_id(self) -> u32 {
        self.last_id.update_value(|id| *id += 1);
        self.last_id.get_value()
    }

    /// Changes a source. The page only shows that after [`Self::touch`].
    pub(super) fn change<T>(self, id: u32, change: impl FnOnce(&mut Watched) -> T) -> Option<T> {
        self.watched.update_untracked(|all| all.iter_mut().find(|one| one.id == id).map(change))
    }

    /// Updates all that depends on the sources.
    pub(super) fn touch(self) {
        self.watched.notify();
    }

    /// Reads a source.
    pub(super) fn source<T>(self, id: u32, ask: impl FnOnce(&Watched) -> T) -> Option<T> {
        self.watched.with(|all| all.iter().find(|one| one.id == id).map(ask))
    }

    /// Reads a log or a configuration.
    pub(super) fn paper<T>(self, id: u32, ask: impl FnOnce(&Paper) -> T) -> Option<T> {
        self.papers.with(|all| all.iter().find(|one| one.id == id).map(ask))
    }

    /// Reads the source whose ring is selected.
    pub(super) fn selected_source<T>(self, ask: impl FnOnce(&Source) -> T) -> Option<T> {
        self.source(self.selected.get()?, |one| ask(&one.source))
    }

    /// Reads all sources.
    pub(super) fn sources<T>(self, ask: impl FnOnce(&[&Source]) -> T) -> T {
        self.watched.with(|all| ask(&Vec::from_iter(all.iter().map(|one| &one.source))))
    }

    /// Reads the copies of the ring that is selected. Those of other rings can't be compared with it.
    pub(super) fn copies<T>(self, ask: impl FnOnce(&[&Source]) -> T) -> Option<T> {
        let ring = |source: &Source| ring_kind::at(&source.address).unwrap_or(RingKind::Ingester);
        let selected = self.selected_source(ring)?;
        Some(self.sources(|sources| {
            let same = sources.iter().copied().filter(|source| ring(source) == selected);
            ask(&Vec::from_iter(same))
        }))
    }

    /// Whether any source has shown a ring.
    pub(super) fn has_ring(self) -> bool {
        self.watched.with(|all| all.iter().any(|one| one.source.history.latest().is_some()))
    }

    /// The selected source's page at the instant that is looked at.
    pub(super) fn frame(self) -> Option<Frame> {
        let cursor = self.cursor.get();
        self.selected_source(|source| match cursor {
            None => source.history.latest().cloned(),
            Some(at) => source.history.at(at).cloned(),
        })?
    }

    /// The time range with data.
    pub(super) fn extent(self) -> Option<(WallTime, WallTime)> {
        self.sources(extent)
    }

    /// After how long without a heartbeat an instance is UNHEALTHY.
    pub(super) fn heartbeat_timeout(self) -> Duration {
        self.settings.with(|settings| settings.config().0.heartbeat_timeout)
    }

    /// Whether all that was given are examples.
    pub(super) fn is_example(self) -> bool {
        let are_examples = self.are_examples();
        !are_examples.is_empty() && !are_examples.contains(&false)
    }

    /// Whether nothing was given.
    pub(super) fn is_empty(self) -> bool {
        self.are_examples().is_empty()
    }

    /// Whether anything is the reader's own.
    pub(super) fn has_own(self) -> bool {
        untrack(|| self.are_examples().contains(&false))
    }

    fn are_examples(self) -> Vec<bool> {
        let mut all = self.papers.with(|all| Vec::from_iter(all.iter().map(|one| one.is_example)));
        self.watched.with(|watched| all.extend(watched.iter().map(|one| one.is_example)));
        all
    }
}

fn configs_of(papers: &[Paper]) -> Vec<ConfigPart> {
    let config = |paper: &Paper| match &paper.content {
        Content::Config(examined) => {
            Some(ConfigPart { name: paper.name.clone(), examined: (**examined).clone() })
        }
        _ => None,
    };
    papers.iter().filter_map(config).collect()
}
