//! The old names of renamed methods.

use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::dskit::ring::{DisplayedState, RingConfig};

use crate::access::failure::{FailedRequest, FetchFailure, ProbeResults};
use crate::access::origin::Origin;
use crate::compare::NewestEntry;
use crate::endpoints::paths::EndpointPath;
use crate::endpoints::response::SavedResponse;
use crate::endpoints::ring::RingPage;
use crate::history::{ChangeKind, FailedPoll, RingFrame, Roster, SourceHistory};
use crate::pasted::ProcessPages;
use crate::platform::{Platform, PlatformCli};
use crate::pod_list::ListedPod;
use crate::poller::{PollAction, Poller};
use crate::settings::{RingSettings, SettingsError};
use crate::watch::Source;

renamed_methods! {
    impl ChangeKind {
        fn is_bad(&self) -> bool = is_problem;
    }
    impl EndpointPath {
        fn parameters(&self) -> &'static [&'static str] = allowed_parameters;
    }
    impl FetchFailure {
        fn of_network_error(request: &FailedRequest, probes: ProbeResults) -> Self = from_network_error;
        fn of_status(status: u16) -> Option<Self> = from_status;
        const fn is_silence(&self) -> bool = process_may_be_down;
        fn what(&self) -> String = summary;
        fn why(&self, request: &FailedRequest) -> String = explanation;
        const fn wants_cors(&self) -> bool = needs_cors_help;
        const fn wants_paths(&self) -> bool = needs_path_help;
    }
    impl ListedPod {
        fn place(&self) -> Platform = platform;
        fn is_back(&self) -> bool = has_restarted;
        fn tool(&self) -> PlatformCli = cli;
    }
    impl NewestEntry {
        fn is_same_news(&self, displayed_state: DisplayedState, heartbeat: i64) -> bool = agrees_with;
    }
    impl Origin {
        fn is_secure(&self) -> bool = is_https;
    }
    impl Platform {
        fn of_command(line: &str) -> Option<Self> = from_command;
        fn namespace_in(text: &str) -> Option<&str> = find_namespace;
    }
    impl PlatformCli {
        const fn source(self) -> &'static str = platform_name;
        fn of_source(name: &str) -> Option<Self> = from_platform_name;
    }
    impl Poller {
        fn next(&mut self, now: Instant) -> PollAction = next_action;
        fn answered(&mut self) = on_success;
        fn failed(&mut self, now: Instant) = on_failure;
        fn aborted(&mut self, now: Instant) = on_abort;
        fn is_under_way(&self) -> bool = is_in_flight;
        fn due(&self) -> Instant = next_due;
        fn failures(&self) -> u32 = failure_count;
        fn set_hidden(&mut self, hidden: bool) = set_tab_hidden;
    }
    impl ProcessPages {
        fn take(&mut self, address: &str, page: RingPage) = add_ring;
        fn insist(&mut self, is_ingester_ring: bool) = override_ring_kind;
        fn read_at(&mut self, now: WallTime, heartbeat_timeout: Duration) = evaluate_at;
    }
    impl RingFrame {
        fn of_parts(
            at: WallTime,
            server_now: Option<WallTime>,
            roster: Arc<Roster>,
            states: Vec<DisplayedState>,
            heartbeats: Vec<i64>
        ) -> Option<Self> = from_parts;
        fn page(&self) -> RingPage = to_page;
    }
    impl RingPage {
        fn may_become(&self, later: &Self) -> bool = could_precede;
        fn read_at(&mut self, now: WallTime, heartbeat_timeout: Duration) = evaluate_at;
    }
    impl RingSettings {
        fn config(&self) -> (RingConfig, Option<WallTime>, SettingsError) = to_config;
        fn has_own_stream(&self) -> bool = has_custom_stream;
    }
    impl Roster {
        fn place(&self, id: &str) -> Option<usize> = index_of;
    }
    impl Source {
        fn refuse(&mut self, reason: &str) = set_error;
        fn list(&mut self, pod: ListedPod) = set_pod_status;
        fn answer(&mut self) = clear_error;
        fn obstacle(&self) -> Option<(bool, String)> = missing_page_reason;
        fn called(&self, frame: Option<&RingFrame>) -> Arc<str> = display_name;
        fn own_place(&self, frame: &RingFrame) -> Option<usize> = own_instance_index;
    }
    impl SourceHistory {
        fn miss(&mut self, at: WallTime, reason: &str) = record_failure;
        fn misses(&self)
            -> impl DoubleEndedIterator<Item = &FailedPoll> + ExactSizeIterator + Clone = failures;
        fn end(&self) -> Option<WallTime> = last_poll_at;
        fn at(&self, at: WallTime) -> Option<&RingFrame> = frame_at;
        fn silence_at(&self, at: WallTime) -> Option<&FailedPoll> = failure_at;
        fn taken(&self) -> u64 = recorded_count;
        fn forgotten_changes(&self) -> u64 = dropped_change_count;
        fn bytes(&self) -> usize = memory_bytes;
        fn latest(&self) -> Option<&RingFrame> = latest_frame;
    }
    impl SavedResponse<'t> {
        fn read(text: &'t str) -> Self = parse;
    }
}
