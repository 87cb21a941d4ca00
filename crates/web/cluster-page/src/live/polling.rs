//! Polls the watched processes, and reports how old their responses are.

use std::collections::BTreeSet;
use std::time::Duration;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::access::address;
use ringside_cluster::access::failure::{FailedRequest, FetchFailure};
use ringside_cluster::access::masked::MaskedAddress;
use ringside_cluster::access::served_configs::{CONFIGS_PATH, UnreadConfig, keep_last_good, unread_configs};
use ringside_cluster::answers::Answers;
use ringside_cluster::endpoints::ready::Readiness;
use ringside_cluster::endpoints::{memberlist, metrics, partition_ring, ready, ring};
use ringside_cluster::follow::FollowedCluster;
use ringside_cluster::poller::{PollAction, Poller, is_stale};
use ringside_cluster::recording::RecordedSettings;
use ringside_cluster::watch::{Source, SourceKind};
use ringside_cluster::{recording, rhythm};
use ringside_engine::base::time::{DurationStyle, Instant, format_age};
use ringside_simulator::setup::demo;
use web_sys::AbortController;

use super::extra_pages::{ExtraPages, READY_PATH};
use crate::fetch;
use crate::fetch::{FetchError, FetchedResponse, UserHeaders};
use crate::runner::{LOAD_ERROR, RunnerRequest};
use crate::session::{ClusterSession, TrackedSource};

/// The path of the partition ring's endpoint, which only exists if Loki ingests through Kafka.
const PARTITIONS_PATH: &str = "/partition-ring";
const CONFIGS_INTERVAL: Duration = Duration::from_secs(60);
/// While a configuration is missing, the cluster can't count as healthy.
const CONFIGS_RETRY_INTERVAL: Duration = Duration::from_secs(10);
/// The verdict on a Loki that has died needs a recent request, and its return should show soon.
const MAX_BACKOFF_WHILE_DOWN: Duration = Duration::from_secs(10);
/// A watch that has worked should resume soon after a login is renewed, without flooding the gateway's log.
const MAX_BACKOFF_WHILE_REFUSED: Duration = Duration::from_secs(20);

impl ClusterSession {
    /// Starts polling one of the user's own processes, which replaces any examples. Without `headers`, it gets
    /// those that were entered for its origin.
    pub fn watch_user_source(self, name: &str, address: &str, headers: UserHeaders, with_extra_pages: bool) {
        self.drop_examples();
        let headers = if headers == UserHeaders::default() {
            self.login_for(&MaskedAddress::new(address)).unwrap_or(headers)
        } else {
            headers
        };
        self.watch(name, address, headers, with_extra_pages, false);
    }

    /// Only sources hold a login, so it is forgotten with the last source of its origin.
    fn login_for(self, address: &MaskedAddress) -> Option<UserHeaders> {
        let has_login = |tracked: &&TrackedSource| {
            tracked.headers != UserHeaders::default()
                && address::shares_login(&tracked.source.address, address)
                // The advice for this failure is to add the address again without the headers.
                && !matches!(tracked.failure, Some((_, FetchFailure::PreflightRefused)))
        };
        self.tracked_sources.with_untracked(|sources| Some(sources.iter().rfind(has_login)?.headers.clone()))
    }

    /// The source that polls `url` from now on. It is created if there is none.
    fn source_for_url(self, name: &str, url: &str) -> u32 {
        let address = MaskedAddress::new(url);
        // A recording is never turned into a polled source.
        let looks_alike = |tracked: &TrackedSource| {
            *tracked.source.address == *address
                && !tracked.is_followed
                && tracked.source.kind != SourceKind::Recorded
        };
        // Links have no tokens, and tokens expire. Otherwise, another query may select another process.
        let awaits_token = |tracked: &TrackedSource| {
            tracked.responded_at.is_none() && !tracked.source.address.lacks_query()
                || matches!(tracked.failure, Some((_, FetchFailure::Login(_))))
        };
        let existing = self
            .find_source(|tracked| looks_alike(tracked) && tracked.secret_url == url)
            .or_else(|| self.find_source(|tracked| looks_alike(tracked) && awaits_token(tracked)));

        let id = existing.unwrap_or_else(|| {
            let alike_count =
                self.tracked_sources.read_untracked().iter().filter(|it| looks_alike(it)).count();
            let name = match (name, alike_count) {
                ("", 0) => address::display_name(&address).to_owned(),
                ("", count) => format!("{} ({})", address::display_name(&address), count + 1),
                (name, _) => name.to_owned(),
            };
            self.add_source(Source::new(&name, &address, SourceKind::Polled))
        });
        self.update_source(id, |tracked| {
            (tracked.source.address, tracked.secret_url) = (address, url.to_owned())
        });
        id
    }

    /// Starts polling an address, or refreshes it if it is already polled. Returns the source's ID.
    pub(crate) fn watch(
        self,
        name: &str,
        address: &str,
        headers: UserHeaders,
        with_extra_pages: bool,
        paused: bool,
    ) -> u32 {
        // If the address is that of the partition ring, poll `/ring` as the main endpoint, because only
        // `/ring` has the health of the partitions' owners.
        let is_partition_ring = address.ends_with(PARTITIONS_PATH) && !address.contains("/dataobj-consumer/");
        let ring_address = is_partition_ring.then(|| address::sibling_endpoint(address, "/ring"));
        let address = ring_address.as_deref().unwrap_or(address);
        let extra_paths = if with_extra_pages {
            vec!["/metrics", READY_PATH, "/memberlist", PARTITIONS_PATH]
        } else {
            is_partition_ring.then_some(PARTITIONS_PATH).into_iter().collect::<Vec<_>>()
        };
        let id = self.source_for_url(name, address);
        // Seeds the jitter, so that several users don't send their requests at the same time.
        let seed = u64::from(id) ^ (browser::wall_clock().unix_nanos() / 1_000_000) as u64;
        self.update_source(id, |tracked| {
            tracked.headers = headers;
            tracked.extra_pages = ExtraPages::new(extra_paths);
            if tracked.poller.is_none() {
                let mut poller = Poller::new(self.poll_interval.get_untracked(), seed);
                poller.set_paused(paused);
                (tracked.poller, tracked.source.kind) = (Some(poller), SourceKind::Polled);
            }
        });
        self.select_if_first(id);
        self.tracked_sources.notify();
        if !paused {
            self.refresh(id);
        }
        id
    }

    /// Polls a simulated cluster as if it were the user's.
    pub(crate) async fn watch_demo(self) -> Result<(), String> {
        if RunnerRequest::StartDemo.send().await != Some(true) {
            return Err(LOAD_ERROR.into());
        }
        self.drop_examples();
        self.set_interval(Duration::from_secs(2));
        for pod in demo::PODS {
            let id = self.watch(pod, &demo::ring_url(pod), UserHeaders::default(), true, false);
            self.update_source(id, |tracked| tracked.is_example = true);
        }
        self.tracked_sources.notify();
        Ok(())
    }

    /// Requests every source that is due. Call this several times per second.
    pub(crate) fn poll_due_sources(self) {
        let now = monotonic_now();
        let mut due_ids = Vec::new();
        self.for_each_poller(|id, poller| {
            if poller.next_action(now) == PollAction::Fetch {
                due_ids.push(id);
            }
        });
        due_ids.into_iter().for_each(|id| self.fetch_source(id));
    }

    /// Fetches a source immediately, without waiting for its next poll.
    pub(crate) fn refresh(self, id: u32) {
        let refresh_poller =
            |tracked: &mut TrackedSource| Some(tracked.poller.as_mut()?.refresh(monotonic_now()));
        if self.update_source(id, refresh_poller).flatten() == Some(PollAction::Fetch) {
            self.fetch_source(id);
        }
    }

    /// Like `refresh`, and gives up on a request that hangs. The poller then sends the next one at once.
    pub(crate) fn ask_again(self, id: u32) {
        self.update_source(id, |tracked| {
            if tracked.poller_is(Poller::is_in_flight) {
                tracked.abort_request();
            }
        });
        self.refresh(id);
        self.tracked_sources.notify();
    }

    fn for_each_poller(self, mut update: impl FnMut(u32, &mut Poller)) {
        self.tracked_sources.update_untracked(|sources| {
            for tracked in sources {
                tracked.poller.iter_mut().for_each(|poller| update(tracked.id, poller));
            }
        });
    }

    fn fetch_source(self, id: u32) {
        let Ok(controller) = AbortController::new() else { return };
        let request = self.update_source(id, |tracked| {
            tracked.abort_controller = Some(controller.clone());
            (tracked.secret_url.clone(), tracked.headers.clone())
        });
        let Some((address, headers)) = request else { return };
        // Only the first request changes the displayed status while it is in flight.
        if self.update_source(id, |tracked| tracked.source.history.latest_frame().is_none()) == Some(true) {
            self.tracked_sources.notify();
        }
        wasm_bindgen_futures::spawn_local(async move {
            let response = self.fetch_page_or_demo(&address, &headers, &controller).await;
            if !self.record_response(id, response) {
                return;
            }
            if address::is_relayed(&address) {
                self.refresh_served_configs().await;
            }
            let extra_paths = self.update_source(id, |tracked| tracked.extra_pages.start_round());
            for path in extra_paths.unwrap_or_default() {
                let address = address::sibling_endpoint(&address, path);
                let response = self.fetch_page_or_demo(&address, &headers, &controller).await;
                self.record_extra_page(id, path, response);
            }
        });
    }

    async fn refresh_served_configs(self) {
        let now = monotonic_now();
        let has_unread = self.served_configs.with_untracked(|files| unread_configs(files).next().is_some());
        let interval = if has_unread { CONFIGS_RETRY_INTERVAL } else { CONFIGS_INTERVAL };
        if self.configs_asked_at.get_value().is_some_and(|at| now.since(at) < interval) {
            return;
        }
        self.configs_asked_at.set_value(Some(now));

        let latest = match fetch::fetch_from_server(CONFIGS_PATH).await {
            // Not every server that relays also reads configurations.
            Some(response) if response.status < 500 => {
                serde_json::from_str(&response.body).unwrap_or_default()
            }
            _ => {
                let reason = "ringside serve didn’t send it".to_owned();
                vec![UnreadConfig { process: "Loki".to_owned(), reason }.to_file()]
            }
        };
        self.served_configs.update(|files| *files = keep_last_good(files, latest));
    }

    async fn fetch_page_or_demo(
        self,
        address: &str,
        headers: &UserHeaders,
        controller: &AbortController,
    ) -> Result<FetchedResponse, FetchError> {
        if !demo::PODS.iter().any(|pod| address.starts_with(demo::ring_url(pod).trim_end_matches("ring"))) {
            return fetch::fetch_endpoint(address, headers, controller).await;
        }
        let (status, text) = RunnerRequest::GetFromDemo(address.to_owned()).send().await.unwrap_or_default();
        let failure = match status {
            0 => Some(FetchFailure::Unreachable),
            status => FetchFailure::from_status(status),
        };
        match failure {
            None => Ok(FetchedResponse { text, latency: Duration::ZERO }),
            Some(failure) => {
                let request =
                    FailedRequest { address: MaskedAddress::new(address), ..FailedRequest::default() };
                Err(FetchError::Failed(request, failure))
            }
        }
    }

    /// Records the response to a ring request. Returns whether it contained a ring.
    fn record_response(self, id: u32, response: Result<FetchedResponse, FetchError>) -> bool {
        let (received_at, now) = (browser::wall_clock(), monotonic_now());
        let is_responding =
            |tracked: &TrackedSource| tracked.responded_at.is_some() && tracked.failure.is_none();
        let does_another_respond = self.find_source(|other| other.id != id && is_responding(other)).is_some();
        // A current ring says more than the last one of a pod that has just gone silent.
        let has_live_ring =
            |tracked: &TrackedSource| is_responding(tracked) && !tracked.source.has_other_ring();
        if matches!(response, Err(FetchError::Failed(..)))
            && self.selected_source_id.get_untracked() == Some(id)
            && self.find_source(|own| own.id == id && has_live_ring(own)).is_some()
            && let Some(other) = self.find_source(|other| other.id != id && has_live_ring(other))
        {
            self.selected_source_id.set(Some(other));
        }
        let has_ring = self.update_source(id, |tracked| {
            let failure = match response {
                Err(FetchError::Aborted) => {
                    tracked.poller.iter_mut().for_each(|poller| poller.on_abort(now));
                    return false;
                }
                Err(FetchError::Failed(request, failure)) => {
                    let failure = tracked.circumstances().refine(&request, failure);
                    Some((request, failure))
                }
                Ok(FetchedResponse { text, latency }) => {
                    tracked.last_latency = Some(latency);
                    // Assume that the server generated the response halfway through the request.
                    let at = received_at.add_nanos(-i64::try_from(latency.as_nanos() / 2).unwrap_or(0));
                    match ring::parse(&text) {
                        Ok(page) => {
                            tracked.source.history.record(at, &page, self.max_heartbeat_gap());
                            None
                        }
                        Err(error) => {
                            Some((tracked.headers.request_to(&tracked.secret_url), FetchFailure::Page(error)))
                        }
                    }
                }
            };
            let Some(poller) = &mut tracked.poller else { return false };
            match &failure {
                None => {
                    poller.on_success();
                    tracked.responded_at = Some(now);
                    if let Some(wait) = rhythm::time_until_overdue(&tracked.source.history) {
                        poller.poll_by(now + wait);
                    }
                }
                Some((_, failure)) => {
                    poller.on_failure(now);
                    // A proxy's error page usually lacks the CORS headers.
                    let has_lost_cors =
                        *failure == FetchFailure::CorsMissing && tracked.responded_at.is_some();
                    if failure.process_may_be_down() || has_lost_cors {
                        // The headline rests on this pod, so it can't wait for the backoff.
                        let may_be_gateway = Answers::at(&tracked.source, received_at)
                            .is_some_and(|it| !it.address.is_one_process());
                        if does_another_respond || may_be_gateway {
                            poller.poll_by(now + poller.interval());
                        } else if tracked.responded_at.is_some() {
                            poller.poll_by(now + poller.interval().max(MAX_BACKOFF_WHILE_DOWN));
                        }
                        tracked.source.history.record_failure(received_at, &failure.summary());
                    } else if tracked.responded_at.is_some() {
                        poller.poll_by(now + poller.interval().max(MAX_BACKOFF_WHILE_REFUSED));
                    }
                }
            }
            tracked.failure = failure;
            tracked.failure.is_none()
        });
        self.tracked_sources.notify();
        has_ring == Some(true)
    }

    fn record_extra_page(self, id: u32, path: &'static str, response: Result<FetchedResponse, FetchError>) {
        let interval = self.poll_interval.get_untracked();
        self.update_source(id, |tracked| {
            let now = browser::wall_clock();
            tracked.extra_pages.record(path, &response);
            if path == READY_PATH && matches!(response, Err(FetchError::Failed(_, FetchFailure::Server(503))))
            {
                tracked.source.history.record_readiness(now, Readiness::NotYet);
            }
            let Ok(FetchedResponse { text, .. }) = &response else { return };
            match path {
                "/memberlist" => {
                    tracked.source.memberlist = memberlist::parse(text);
                    tracked.source.has_no_memberlist = memberlist::is_memberlist_unused(text);
                }
                PARTITIONS_PATH => tracked.source.partitions = partition_ring::parse(text),
                READY_PATH => {
                    if let Some(readiness) = ready::parse(text) {
                        tracked.source.history.record_readiness(now, readiness);
                    }
                }
                _ => {
                    tracked.source.metrics = metrics::parse(text);
                    tracked.source.history.record_metrics(now, text, interval);
                }
            }
        });
        // The diagnosis runs every second anyway, and once more for each response would keep the page busy.
        if path == PARTITIONS_PATH
            || self.update_source(id, |it| it.source.history.recorded_count()) == Some(1)
        {
            self.tracked_sources.notify();
        }
    }

    pub(crate) fn set_paused(self, id: u32, paused: bool) {
        self.update_source(id, |tracked| {
            tracked.poller.iter_mut().for_each(|poller| poller.set_paused(paused))
        });
        self.tracked_sources.notify();
        self.poll_due_sources();
    }

    pub(crate) fn set_interval(self, interval: Duration) {
        self.poll_interval.set(interval);
        let now = monotonic_now();
        self.for_each_poller(|_, poller| poller.set_interval(interval, now));
    }

    /// Tells the pollers whether the browser tab is hidden. Call this whenever that changes.
    pub(crate) fn set_tab_hidden(self, hidden: bool) {
        self.for_each_poller(|_, poller| poller.set_tab_hidden(hidden));
        if !hidden {
            self.poll_due_sources();
        }
    }

    /// The polled addresses, for the URL. They are masked, and headers are never included.
    pub(crate) fn polled_addresses(self) -> BTreeSet<String> {
        self.tracked_sources.with(|sources| {
            let polled = sources.iter().filter(|tracked| tracked.poller.is_some() && !tracked.is_example);
            polled.map(|tracked| tracked.source.address.to_string()).collect()
        })
    }

    /// The whole history as the text of a recording file.
    pub(crate) fn to_recording(self, settings: RecordedSettings) -> String {
        self.with_sources(|sources| {
            let parts = sources.iter().map(|Source { name, address, history, partitions, .. }| {
                ((&**name, &**address, history), partitions.as_deref())
            });
            recording::to_json_in_full(parts, settings)
        })
    }

    /// The age of a source's last response: by the monotonic clock if it is polled, otherwise by the wall
    /// clock.
    pub(crate) fn response_age(self, id: u32) -> Option<Duration> {
        self.tick.track();
        self.with_source(id, |tracked| match tracked.responded_at {
            Some(at) => Some(monotonic_now().since(at)),
            None => browser::wall_clock().since(tracked.source.history.latest_frame()?.at),
        })?
    }

    /// The warning shown over the diagram if its data is stale, recorded, or from the past.
    pub(crate) fn staleness_notice(self) -> Option<String> {
        let id = self.selected_source_id.get()?;
        let (kind, is_paused, is_failing) = self.with_source(id, |tracked| {
            tracked.source.history.latest_frame().filter(|_| !tracked.is_example)?;
            let is_paused = tracked.poller_is(Poller::is_paused);
            let is_lost =
                tracked.is_followed && self.with_followed(FollowedCluster::live_at).flatten().is_none();
            Some((tracked.source.kind, is_paused, tracked.failure.is_some() || is_lost))
        })??;
        if let Some(cursor) = self.cursor.get() {
            return Some(format!("PAST: the cluster at {}", browser::format_time_of_day(cursor)));
        }
        let age = self.response_age(id)?;
        let age_text = format_coarse_age(age);
        match kind {
            SourceKind::Recorded => Some("RECORDED: not your cluster now".to_owned()),
            SourceKind::Given if age > Duration::from_secs(60) => Some(format!("PASTED: {age_text} old")),
            SourceKind::Given => None,
            SourceKind::Polled if is_failing || is_stale(age, self.poll_interval.get()) => {
                let suffix = match (is_failing, is_paused) {
                    (true, _) => ", no ring since",
                    (false, true) => ", paused",
                    (false, false) => "",
                };
                Some(format!("STALE: {age_text} old{suffix}"))
            }
            SourceKind::Polled => None,
        }
    }
}

fn monotonic_now() -> Instant {
    Instant::from_nanos((browser::performance_now() * 1e6) as u64)
}

/// Formats an age; from two days on, in whole days.
pub(crate) fn format_coarse_age(age: Duration) -> String {
    match age.as_secs() / 86_400 {
        0 | 1 => format_age(Duration::from_secs(age.as_secs())),
        _ => DurationStyle::Elapsed.format(age),
    }
}
