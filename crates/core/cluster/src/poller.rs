//! Decides when to poll an address again. `Poller` is a state machine: the caller passes in the time.
//!
//! Only one request runs at a time. After a failure, polling backs off, with jitter. No requests are sent
//! while the browser tab is hidden.

use std::time::Duration;

use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::backoff::Backoff;

/// The shortest polling interval that a user may choose.
pub(crate) const MIN_INTERVAL: Duration = Duration::from_secs(1);
/// The longest polling interval that a user may choose, which is also the maximum backoff.
pub(crate) const MAX_INTERVAL: Duration = Duration::from_secs(300);

/// What the caller of a `Poller` should do next.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PollAction {
    /// Send a request, then call `Poller::on_success` or `Poller::on_failure`.
    Fetch,
    /// Wait until this instant.
    Wait(Instant),
    /// Idle: there is nothing to do until the state changes, because a request is in flight or polling is
    /// paused.
    Rest,
}

/// The polling schedule of one address.
#[derive(Debug, Clone)]
pub struct Poller {
    interval: Duration,
    backoff: Option<Backoff>,
    prng: Prng,
    next_due: Instant,
    in_flight: bool,
    /// Paused by the user.
    paused: bool,
    tab_hidden: bool,
    failure_count: u32,
}

impl Poller {
    /// Creates a poller that polls immediately, then every `interval`, which is clamped to the allowed range.
    /// `seed` varies the jitter between clients.
    pub fn new(interval: Duration, seed: u64) -> Self {
        Self {
            interval: interval.clamp(MIN_INTERVAL, MAX_INTERVAL),
            backoff: None,
            prng: Prng::stream(seed, "poller", 0),
            next_due: Instant::START,
            in_flight: false,
            paused: false,
            tab_hidden: false,
            failure_count: 0,
        }
    }

    /// The action to take at `now`. Once this has returned `PollAction::Fetch`, a request counts as in
    /// flight.
    pub fn next_action(&mut self, now: Instant) -> PollAction {
        if self.in_flight || self.paused || self.tab_hidden {
            return PollAction::Rest;
        }
        if now < self.next_due {
            return PollAction::Wait(self.next_due);
        }
        self.in_flight = true;
        // Counted from the start of the request, so that slow responses do not stretch the interval.
        self.next_due = now + self.interval;
        PollAction::Fetch
    }

    /// Records that the request succeeded, which resets the backoff.
    pub fn on_success(&mut self) {
        self.in_flight = false;
        self.failure_count = 0;
        self.backoff = None;
    }

    /// Records that the request failed at `now`. The next one is delayed by up to five minutes.
    pub fn on_failure(&mut self, now: Instant) {
        self.in_flight = false;
        self.failure_count += 1;
        let interval = self.interval;
        let backoff = self.backoff.get_or_insert_with(|| Backoff::new(interval, MAX_INTERVAL));
        self.next_due = now + backoff.next_delay(&mut self.prng);
    }

    /// Records that the request was aborted, for example by navigating away. This doesn't count as a failure.
    pub fn on_abort(&mut self, now: Instant) {
        self.in_flight = false;
        self.next_due = now;
    }

    /// Returns `PollAction::Fetch` for an immediate request, even if polling is paused, unless a request is
    /// already in flight.
    pub fn refresh(&mut self, now: Instant) -> PollAction {
        if self.in_flight {
            return PollAction::Rest;
        }
        self.in_flight = true;
        self.next_due = now + self.interval;
        PollAction::Fetch
    }

    /// Changes the interval, clamped to the allowed range. The next request is due at most one new interval
    /// after `now`.
    pub fn set_interval(&mut self, interval: Duration, now: Instant) {
        self.interval = interval.clamp(MIN_INTERVAL, MAX_INTERVAL);
        self.backoff = None;
        self.next_due = self.next_due.min(now + self.interval);
    }

    /// Brings the next request forward, unless it is due before `at` anyway.
    pub fn poll_by(&mut self, at: Instant) {
        self.next_due = self.next_due.min(at);
    }

    pub fn set_paused(&mut self, paused: bool) {
        self.paused = paused;
    }

    pub fn set_tab_hidden(&mut self, hidden: bool) {
        self.tab_hidden = hidden;
    }

    pub fn is_in_flight(&self) -> bool {
        self.in_flight
    }

    /// Whether the user has paused polling.
    pub fn is_paused(&self) -> bool {
        self.paused
    }

    /// The number of consecutive failures.
    pub fn failure_count(&self) -> u32 {
        self.failure_count
    }

    pub fn interval(&self) -> Duration {
        self.interval
    }

    /// When the next request is due.
    #[cfg(test)]
    pub(crate) fn next_due(&self) -> Instant {
        self.next_due
    }
}

/// Whether a response of this age is stale: older than three intervals, and older than 10 s to allow for slow
/// responses.
pub fn is_stale(age: Duration, interval: Duration) -> bool {
    age > (interval * 3).max(Duration::from_secs(10))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at_secs(seconds: u64) -> Instant {
        Instant::from_nanos(seconds * 1_000_000_000)
    }

    fn five_second_poller() -> Poller {
        Poller::new(Duration::from_secs(5), 7)
    }

    #[test]
    fn only_one_request_is_in_flight_at_a_time() {
        let mut poller = five_second_poller();
        assert_eq!(poller.next_action(at_secs(0)), PollAction::Fetch);
        assert_eq!(poller.next_action(at_secs(9)), PollAction::Rest);
        assert_eq!(poller.refresh(at_secs(9)), PollAction::Rest);
        poller.on_success();
        assert_eq!(
            poller.next_action(at_secs(9)),
            PollAction::Fetch,
            "it was due while the answer took its time"
        );
    }

    #[test]
    fn an_interval_counts_from_the_beginning_of_a_request() {
        let mut poller = five_second_poller();
        poller.next_action(at_secs(0));
        poller.on_success();
        assert_eq!(poller.next_action(at_secs(3)), PollAction::Wait(at_secs(5)));
        assert_eq!(poller.next_action(at_secs(5)), PollAction::Fetch);
    }

    #[test]
    fn backoff_grows_up_to_five_minutes_and_resets_on_success() {
        let mut poller = five_second_poller();
        let (mut now, mut delays_secs) = (at_secs(0), Vec::new());
        for _ in 0..12 {
            assert_eq!(poller.next_action(now), PollAction::Fetch);
            poller.on_failure(now);
            let PollAction::Wait(due) = poller.next_action(now) else { panic!("it waits") };
            delays_secs.push(due.since(now).as_secs());
            now = due;
        }
        assert!((5..10).contains(&delays_secs[0]) && (10..20).contains(&delays_secs[1]), "{delays_secs:?}");
        assert!(delays_secs[8..].iter().all(|wait| (160..=300).contains(wait)), "{delays_secs:?}");
        assert_eq!(poller.failure_count(), 12);
        poller.next_action(now);
        poller.on_success();
        assert_eq!((poller.failure_count(), poller.next_due()), (0, now + Duration::from_secs(5)));
    }

    #[test]
    fn different_seeds_retry_at_different_times() {
        let retry_time = |seed| {
            let mut poller = Poller::new(Duration::from_secs(5), seed);
            poller.next_action(at_secs(0));
            poller.on_failure(at_secs(0));
            poller.next_due()
        };
        assert_ne!(retry_time(1), retry_time(2));
    }

    #[test]
    fn while_hidden_or_paused_only_a_refresh_sends_a_request() {
        let mut poller = five_second_poller();
        poller.set_tab_hidden(true);
        assert_eq!(poller.next_action(at_secs(0)), PollAction::Rest);
        poller.set_tab_hidden(false);
        poller.set_paused(true);
        assert_eq!(poller.next_action(at_secs(0)), PollAction::Rest);
        assert_eq!(poller.refresh(at_secs(1)), PollAction::Fetch);
        poller.on_success();
        assert_eq!(poller.next_action(at_secs(60)), PollAction::Rest);
        poller.set_paused(false);
        assert_eq!(poller.next_action(at_secs(60)), PollAction::Fetch);
    }

    #[test]
    fn an_aborted_request_is_retried_immediately() {
        let mut poller = five_second_poller();
        poller.next_action(at_secs(0));
        poller.on_abort(at_secs(1));
        assert_eq!((poller.next_action(at_secs(1)), poller.failure_count()), (PollAction::Fetch, 0));
    }

    #[test]
    fn intervals_are_clamped() {
        assert_eq!(Poller::new(Duration::ZERO, 0).interval(), MIN_INTERVAL);
        let mut poller = five_second_poller();
        poller.next_action(at_secs(0));
        poller.on_success();
        poller.set_interval(Duration::from_secs(9_999), at_secs(1));
        assert_eq!((poller.interval(), poller.next_due()), (MAX_INTERVAL, at_secs(5)));
        poller.set_interval(Duration::from_secs(1), at_secs(2));
        assert_eq!(poller.next_due(), at_secs(3));
    }

    #[test]
    fn a_response_older_than_three_intervals_is_stale() {
        let secs = Duration::from_secs;
        assert!(!is_stale(secs(15), secs(5)) && is_stale(secs(16), secs(5)));
        assert!(!is_stale(secs(9), secs(1)), "a slow answer is not stale yet");
    }
}
