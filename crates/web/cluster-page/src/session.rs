//! `ClusterSession`, the state of My cluster: its inputs, the polled sources and the selection. It is kept
//! while the user visits other pages.
//!
//! Most of its methods are in other modules: [`super::input::dispatch`] adds texts and files,
//! [`super::input::ring_pages`] adds endpoint responses, [`super::logs::progress`] reads logs in the
//! background, [`super::live`] polls addresses and follows a cluster, [`super::verdict::diagnosis`] diagnoses,
//! and [`super::ring`] draws the selected ring.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::access::address::is_relayed;
use ringside_cluster::access::failure::{Circumstances, FailedRequest, FetchFailure};
use ringside_cluster::access::served_configs::ServedConfigs;
use ringside_cluster::answers::Answers;
use ringside_cluster::command::{Environment, Runtime};
use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::follow::FollowedCluster;
use ringside_cluster::history::RingFrame;
use ringside_cluster::poller::Poller;
use ringside_cluster::settings::RingSettings;
use ringside_cluster::watch::{Source, max_heartbeat_gap_for, time_range};
use ringside_components::page::PageContext;
use ringside_config::release::grouping::layer_rank;
use ringside_config::setup::{Setup, SetupFile, read_setup};
use ringside_doctor::case::config_causes::render_with_configs;
use ringside_doctor::case::report::NamedConfigReport;
use ringside_doctor::input::excerpt::Excerpt;
use ringside_doctor::input::file::{UnusableInput, is_named_like_dump, is_named_like_log};
use ringside_doctor::input::kind::InputKind;
use ringside_doctor::input::unsupported::UnsupportedInput;
use ringside_doctor::logs::LogReport;
use ringside_doctor::logs::report::commands::DraftReport;
use ringside_doctor::rings::detect_environment;
use ringside_doctor::watch::Chronicle;
use ringside_draw::RealRingFocus;
use ringside_engine::base::sort;
use ringside_engine::base::text::capitalize;
use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::loki::trace::StreamTrace;
use web_sys::{AbortController, Blob};

use super::input::saved_pages::SavedPages;
use super::logs::reader::ReadProgress;
use super::logs::worker::LogJob;
use super::ring::model::DisplayedRing;
use crate::fetch::{UserHeaders, is_safari};
use crate::live::extra_pages::ExtraPages;

/// The name of the followed cluster's configuration: that of the file in Loki's Helm chart.
const FOLLOWED_CONFIG_NAME: &str = "config.yaml";

/// The commands for a paste that shows no platform are for this one.
pub(super) const DEFAULT_PLATFORM: Runtime = Runtime::Kubernetes;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Layout {
    Live,
    OnCall,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Tab {
    Ring,
    Pods,
}

/// A process that is polled, or whose endpoint responses were pasted or dropped.
pub(super) struct TrackedSource {
    pub(super) id: u32,
    pub(super) source: Source,
    pub(super) is_example: bool,
    /// Whether it is a pod of the followed cluster, which decides when to ask it and how long to keep it.
    pub(super) is_followed: bool,
    pub(super) poller: Option<Poller>,
    /// What is requested. It may have a token in it, so everything else uses `source.address`.
    pub(super) secret_url: String,
    pub(super) headers: UserHeaders,
    pub(super) extra_pages: ExtraPages,
    /// Aborts the request that is in flight.
    pub(super) abort_controller: Option<AbortController>,
    /// The last request and why it failed; `None` if it succeeded.
    pub(super) failure: Option<(FailedRequest, FetchFailure)>,
    pub(super) last_latency: Option<Duration>,
    /// When the last successful response arrived, by the browser's monotonic clock.
    pub(super) responded_at: Option<Instant>,
}

impl TrackedSource {
    /// Whether the source has a poller that satisfies `predicate`.
    pub(super) fn poller_is(&self, predicate: fn(&Poller) -> bool) -> bool {
        self.poller.as_ref().is_some_and(predicate)
    }

    pub(super) fn circumstances(&self) -> Circumstances {
        Circumstances {
            has_worked: self.responded_at.is_some(),
            sends_cookies: self.headers.sends_cookies,
            is_safari: is_safari(),
        }
    }

    pub(super) fn abort_request(&self) {
        self.abort_controller.iter().for_each(AbortController::abort);
    }
}

/// A log, a configuration, or an unreadable file.
pub(super) struct InputFile {
    pub(super) id: u32,
    pub(super) name: String,
    pub(super) kind: InputKind,
    pub(super) blob: Blob,
    /// Stands in for the time of log lines that have none.
    pub(super) added_at: WallTime,
    pub(super) is_example: bool,
    pub(super) content: FileContent,
}

impl InputFile {
    /// Why the file can't be read, if it can't.
    pub(super) fn problem(&self) -> Option<String> {
        let FileContent::Unreadable(failure) = &self.content else { return None };
        Some(failure.reason.clone())
    }
}

pub(super) enum FileContent {
    /// A log. It has no content here, because all logs are read together in the background.
    Log,
    Config(Box<SetupFile>),
    Excerpt(Excerpt),
    Unreadable(ReadFailure),
}

pub(super) struct ReadFailure {
    pub(super) reason: String,
    /// Whether it keeps the cluster from counting as healthy.
    pub(super) may_matter: bool,
}

impl ReadFailure {
    pub(super) fn new(name: &str, error: impl Into<UnusableInput>) -> Self {
        let error = error.into();
        let is_harmless = matches!(&error, UnusableInput::Config(error) if error.is_harmless());
        let is_empty = is_harmless || matches!(error, UnusableInput::Foreign(UnsupportedInput::Nothing));
        let may_matter = !(is_empty || may_be_unrelated(name) && error.is_unrelated());
        Self { reason: capitalize(&error.to_string()), may_matter }
    }
}

/// Only a file from an archive has a path, and such a file may be about something else.
pub(super) fn may_be_unrelated(name: &str) -> bool {
    name.contains('/') && !is_named_like_log(name)
}

/// The state of reading the logs.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum LogReadState {
    /// There are no logs, or all have been read.
    Idle,
    Running(ReadProgress),
    Cancelled,
    Failed(String),
}

/// The settings that the user has chosen, even if they have their default value.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct ConfirmedSettings {
    pub(super) replication_factor: bool,
    pub(super) zone_awareness: bool,
}

/// A `Copy` handle to the session's signals.
#[derive(Clone, Copy)]
pub struct ClusterSession {
    pub(super) page: PageContext,
    /// The last ID that was assigned. Sources and files share one sequence.
    last_id: StoredValue<u32>,

    /// In the order of their IDs.
    pub(super) tracked_sources: RwSignal<Vec<TrackedSource>, LocalStorage>,
    pub(super) saved_pages: RwSignal<SavedPages>,
    /// The cluster that the site's own server lists.
    pub(super) followed: RwSignal<Option<FollowedCluster>>,

    pub(super) poll_interval: RwSignal<Duration>,
    /// Incremented every second, so that views that depend on the current time can track it.
    pub(super) tick: RwSignal<u32>,

    pub(super) files: RwSignal<Vec<InputFile>, LocalStorage>,
    /// The number of batches of inputs that are still being opened.
    pub(super) opening_count: RwSignal<usize>,
    pub(super) paste_count: StoredValue<u32>,
    /// The error message for the last input, if it was rejected.
    pub(super) input_error: RwSignal<Option<String>>,
    /// The configurations that could be parsed.
    pub(super) configs: Memo<Arc<Vec<NamedConfigReport>>>,
    pub(super) setup_files: Memo<Vec<SetupFile>>,
    pub(super) facts: Memo<Option<ClusterFacts>>,

    pub(super) log_state: RwSignal<LogReadState>,
    pub(super) log_job: StoredValue<Option<LogJob>, LocalStorage>,
    /// The IDs of the logs last read, whether or not that succeeded.
    pub(super) last_read_log_ids: StoredValue<Vec<u32>>,
    /// Why the log worker couldn't start, if it couldn't.
    pub(super) worker_error: RwSignal<Option<String>>,
    /// The log report before it gets its commands and is linked to the configurations.
    pub(super) raw_log_report: RwSignal<Option<DraftReport>>,
    /// The log report, with causes found in the configurations.
    pub(super) log_report: Memo<Option<Arc<LogReport>>>,

    /// The settings that `/ring` responses don't include, and the stream to trace.
    pub(super) settings: RwSignal<RingSettings>,
    pub(super) confirmed: RwSignal<ConfirmedSettings>,
    /// What `ringside serve` has read from the relayed addresses, and when it was last asked.
    pub(super) served_configs: RwSignal<ServedConfigs>,
    pub(super) configs_asked_at: StoredValue<Option<Instant>>,
    /// `served_configs`, for as long as one of those addresses is watched.
    pub(super) watched_configs: Memo<ServedConfigs>,
    /// The ID of the source whose ring is displayed.
    pub(super) selected_source_id: RwSignal<Option<u32>>,
    /// The instant shown; `None` for the present.
    pub(super) cursor: RwSignal<Option<WallTime>>,
    /// Whether the cursor moves through a recording by itself.
    pub(super) is_replaying: RwSignal<bool>,
    /// The lanes and the events.
    pub(super) chronicle: RwSignal<Chronicle>,
    /// What the user has chosen. Until then, the inputs decide.
    pub(super) layout_choice: RwSignal<Option<Layout>>,
    pub(super) tab_choice: RwSignal<Option<Tab>>,
    pub(super) platform: RwSignal<Option<Runtime>>,
    /// The displayed ring. It is large, so it is kept outside the signals; `ring_version` is incremented
    /// whenever it is replaced.
    pub(super) ring: StoredValue<Option<DisplayedRing>, LocalStorage>,
    pub(super) ring_version: RwSignal<u32>,
    /// The selected and the hovered element of the ring diagram.
    pub(super) focus: RwSignal<RealRingFocus>,
    /// It only counts while no instance is selected.
    pub(super) selected_zone: RwSignal<Option<String>>,
    /// A chosen pod that the displayed ring lacks.
    pub(super) absent_pod: RwSignal<Option<Arc<str>>>,
    /// The traced stream, or an error in its labels.
    pub(super) trace: RwSignal<Option<Result<Arc<StreamTrace>, String>>>,
    /// The key that the stream was moved to. It takes the place of the hash of its labels.
    pub(super) stream_position: RwSignal<Option<u32>>,
    /// Whether the ring shows the traced stream, with the trace panel below it.
    pub(super) is_tracing: RwSignal<bool>,
}

impl ClusterSession {
    pub fn new(page: PageContext) -> Self {
        let files = RwSignal::new_local(Vec::<InputFile>::new());
        let followed = RwSignal::new(None::<FollowedCluster>);
        let followed_config = followed_config(followed);
        let tracked_sources = RwSignal::new_local(Vec::new());
        let served_configs = RwSignal::default();
        let watched_configs = watched_configs(served_configs, tracked_sources);
        let relayed_configs = relayed_configs(watched_configs);
        // A memo of its own, so that a new log or ring doesn't have the configurations examined again.
        let setup = Memo::new(move |_| files.with(|files| setup_files(files)));
        let setups = [Memo::new(move |_| read_setup(&setup.read())), followed_config, relayed_configs];
        let configs = Memo::new(move |_| {
            Arc::new(setups.iter().flat_map(|setup| setup.get().reports).collect::<Vec<_>>())
        });
        let facts = Memo::new(move |_| setups.iter().find_map(|setup| setup.read().facts.clone()));
        let raw_log_report = RwSignal::new(None::<DraftReport>);
        let saved_pages = RwSignal::<SavedPages>::default();
        let environment = Memo::new(move |_| {
            saved_pages.with(|saved| detect_environment(&saved.processes, &saved.census, None))
        });
        let platform = RwSignal::new(None);
        let log_report = Memo::new(move |_| {
            raw_log_report.get().map(|raw_report| {
                let detected = environment.get().or(&raw_report.environment);
                let runtime = platform.get().or(detected.runtime).or(Some(DEFAULT_PLATFORM));
                Arc::new(render_with_configs(
                    raw_report,
                    &Environment { runtime, ..detected },
                    &configs.get(),
                ))
            })
        });
        Self {
            page,
            last_id: StoredValue::new(0),
            tracked_sources,
            saved_pages,
            followed,

            poll_interval: RwSignal::new(Duration::from_secs(5)),
            tick: RwSignal::new(0),
            files,
            opening_count: RwSignal::new(0),
            paste_count: StoredValue::new(0),
            input_error: RwSignal::new(None),
            configs,
            setup_files: setup,
            facts,
            log_state: RwSignal::new(LogReadState::Idle),
            log_job: StoredValue::new_local(None),
            last_read_log_ids: StoredValue::new(Vec::new()),
            worker_error: RwSignal::new(None),
            raw_log_report,
            log_report,
            settings: RwSignal::default(),
            confirmed: RwSignal::default(),
            served_configs,
            configs_asked_at: StoredValue::new(None),
            watched_configs,
            selected_source_id: RwSignal::new(None),
            cursor: RwSignal::new(None),
            is_replaying: RwSignal::new(false),
            chronicle: RwSignal::default(),
            layout_choice: RwSignal::new(None),
            tab_choice: RwSignal::new(None),
            platform,
            ring: StoredValue::new_local(None),
            ring_version: RwSignal::new(0),
            focus: RwSignal::default(),
            selected_zone: RwSignal::new(None),
            absent_pod: RwSignal::new(None),
            trace: RwSignal::new(None),
            stream_position: RwSignal::new(None),
            is_tracing: RwSignal::new(false),
        }
    }

    pub(super) fn next_id(self) -> u32 {
        self.last_id.update_value(|id| *id += 1);
        self.last_id.get_value()
    }

    /// Changes a source. The UI only updates after `tracked_sources.notify()`.
    pub(super) fn update_source<T>(self, id: u32, modify: impl FnOnce(&mut TrackedSource) -> T) -> Option<T> {
        self.tracked_sources
            .update_untracked(|sources| index_of(sources, id).map(|index| modify(&mut sources[index])))
    }

    pub(super) fn with_source<T>(self, id: u32, read: impl FnOnce(&TrackedSource) -> T) -> Option<T> {
        self.tracked_sources.with(|sources| index_of(sources, id).map(|index| read(&sources[index])))
    }

    /// The ID of the first source that satisfies `predicate`, without tracking.
    pub(super) fn find_source(self, predicate: impl Fn(&TrackedSource) -> bool) -> Option<u32> {
        self.tracked_sources
            .with_untracked(|sources| Some(sources.iter().find(|tracked| predicate(tracked))?.id))
    }

    pub(super) fn with_followed<T>(self, read: impl FnOnce(&FollowedCluster) -> T) -> Option<T> {
        self.followed.with(|cluster| cluster.as_ref().map(read))
    }

    /// The configuration of the followed cluster, or of the first relayed process.
    pub(super) fn running_config(self) -> Option<String> {
        let followed = self.with_followed(|cluster| cluster.config().map(str::to_owned)).flatten();
        let relayed = self.watched_configs.read();
        followed.or_else(|| Some(relayed.iter().find(|(name, _)| is_named_like_dump(name))?.1.clone()))
    }

    pub(super) fn is_following(self) -> bool {
        self.followed.with(Option::is_some)
    }

    pub(super) fn with_file<T>(self, id: u32, read: impl FnOnce(&InputFile) -> T) -> Option<T> {
        self.files.with(|files| files.iter().find(|file| file.id == id).map(read))
    }

    pub(super) fn with_selected_source<T>(self, read: impl FnOnce(&Source) -> T) -> Option<T> {
        self.with_source(self.selected_source_id.get()?, |tracked| read(&tracked.source))
    }

    pub(super) fn with_sources<T>(self, read: impl FnOnce(&[&Source]) -> T) -> T {
        self.tracked_sources
            .with(|sources| read(&sources.iter().map(|tracked| &tracked.source).collect::<Vec<_>>()))
    }

    pub(super) fn choose_layout(self, layout: Layout) {
        self.layout_choice.set(Some(layout));
        // The button that had the keyboard is hidden in the other layout.
        browser::focus("main");
        request_animation_frame(|| browser::scroll_up_to("verdict"));
    }

    pub(super) fn show_ring_of(self, id: u32) {
        self.selected_source_id.set(Some(id));
        self.tab_choice.set(Some(Tab::Ring));
        self.layout_choice.set(Some(Layout::Live));
    }

    /// Whether any source has returned a ring.
    pub(super) fn has_ring(self) -> bool {
        self.tracked_sources
            .with(|sources| sources.iter().any(|tracked| tracked.source.history.latest_frame().is_some()))
    }

    /// The selected source's ring at the cursor. Of an address with several rings, it is the majority's.
    pub(super) fn current_frame(self) -> Option<RingFrame> {
        let cursor = self.cursor.get();
        self.with_selected_source(|source| {
            let first = source.history.frames().next()?.at;
            let at = cursor.unwrap_or(source.history.latest_frame()?.at).max(first);
            Some(Answers::at(source, at)?.majority_frame())
        })?
    }

    /// The times of the first and the last recorded response of any source.
    pub(super) fn recorded_range(self) -> Option<(WallTime, WallTime)> {
        self.with_sources(time_range)
    }

    /// The heartbeat age after which an instance is UNHEALTHY.
    pub(super) fn heartbeat_timeout(self) -> Duration {
        self.settings.with(|settings| settings.to_config().0.heartbeat_timeout)
    }

    /// Heartbeats that are further apart than this count as a change.
    pub(super) fn max_heartbeat_gap(self) -> Duration {
        max_heartbeat_gap_for(self.heartbeat_timeout())
    }

    /// Whether there are inputs, and all of them are examples.
    pub(super) fn has_only_examples(self) -> bool {
        let flags = self.example_flags();
        !flags.is_empty() && !flags.contains(&false)
    }

    /// Whether the sources are those of the simulated demo cluster.
    pub(super) fn is_demo(self) -> bool {
        self.tracked_sources
            .with(|sources| sources.iter().any(|tracked| tracked.is_example && tracked.poller.is_some()))
    }

    pub(super) fn is_empty(self) -> bool {
        self.example_flags().is_empty()
    }

    /// Whether any input isn't an example.
    pub fn has_user_input(self) -> bool {
        untrack(|| self.example_flags().contains(&false))
    }

    /// For each input (files, sources, the followed cluster), whether it is an example.
    fn example_flags(self) -> Vec<bool> {
        let mut flags = self.files.with(|files| files.iter().map(|file| file.is_example).collect::<Vec<_>>());
        self.tracked_sources.with(|sources| flags.extend(sources.iter().map(|tracked| tracked.is_example)));
        flags.extend(self.is_following().then_some(false));
        flags
    }
}

fn index_of(sources: &[TrackedSource], id: u32) -> Option<usize> {
    sources.binary_search_by_key(&id, |tracked| tracked.id).ok()
}

/// The sources of the followed cluster's pods, and all others.
pub(super) fn split_followed(sources: &[TrackedSource]) -> (Vec<&Source>, Vec<&TrackedSource>) {
    let (followed, others) = sources.iter().partition::<Vec<_>, _>(|tracked| tracked.is_followed);
    (followed.into_iter().map(|tracked| &tracked.source).collect(), others)
}

/// The report on the followed cluster's configuration, which is only examined again when its text changes.
fn followed_config(followed: RwSignal<Option<FollowedCluster>>) -> Memo<Setup> {
    let text = Memo::new(move |_| {
        followed.with(|cluster| {
            cluster.as_ref().filter(|cluster| cluster.live_at().is_some())?.config().map(str::to_owned)
        })
    });
    Memo::new(move |_| {
        let file = text.get().and_then(|text| SetupFile::read(FOLLOWED_CONFIG_NAME, &text).ok());
        read_setup(file.as_slice())
    })
}

/// A memo of its own, so that unchanged texts aren't examined again.
fn watched_configs(
    served: RwSignal<ServedConfigs>,
    sources: RwSignal<Vec<TrackedSource>, LocalStorage>,
) -> Memo<ServedConfigs> {
    let is_watching = Memo::new(move |_| {
        sources.read().iter().any(|tracked| tracked.poller.is_some() && is_relayed(&tracked.source.address))
    });
    Memo::new(move |_| if is_watching.get() { served.get() } else { Vec::new() })
}

/// The reports on what the relayed processes run.
fn relayed_configs(texts: Memo<ServedConfigs>) -> Memo<Setup> {
    Memo::new(move |_| {
        let texts = texts.read();
        let dumps = texts.iter().filter(|(name, _)| is_named_like_dump(name));
        let files: Vec<_> = dumps.filter_map(|(name, text)| SetupFile::read(name, text).ok()).collect();
        read_setup(&files)
    })
}

fn setup_files(files: &[InputFile]) -> Vec<SetupFile> {
    let setup = files.iter().filter_map(|file| match &file.content {
        FileContent::Config(file) => Some(SetupFile::clone(file)),
        _ => None,
    });

    // Dropped files have no order.
    let mut setup: Vec<_> = setup.collect();
    sort::by_key(&mut setup, |file| file.source().map(|(name, _)| layer_rank(name)));
    setup
}
