//! Asks a lone address for its ring many times, because a gateway may send each request to another pod.

use std::time::Duration;

use ringside_cluster::answers::{AddressKind, Answers, COMPARED_ANSWERS};
use ringside_cluster::endpoints::ring::{self, RingPage};
use ringside_cluster::recording;
use ringside_cluster::watch::{Source, SourceKind};
use tokio::time::{Instant, sleep};

use super::{Endpoint, Failure, ProcessResponses, Response};
use crate::clock::system_now;

const QUICK_PAUSE: Duration = Duration::from_millis(20);
const SLOW_PAUSE: Duration = Duration::from_secs(1);
/// With a longer heartbeat period, the ring is only called healthy as far as it was seen.
const MAX_TIME: Duration = Duration::from_secs(35);
/// A gateway with this many errors in a row has no working pod.
const MAX_FIRST_ERRORS: usize = 8;

/// Returns a recording of the answers, if that says more than `process` does. A ring then replaces its error.
pub(super) async fn watch(
    process: &mut ProcessResponses,
    get_ring: impl AsyncFn() -> Result<Response, Failure>,
) -> Option<String> {
    let address = format!("http://{}/ring", process.host.as_ref()?);
    let mut source = Source::new(&process.name, &address, SourceKind::Polled);
    let first = process.result(Endpoint::RING)?.clone();
    // An address that gives no response at all has no pods behind it.
    if !record(&mut source, &first) || first.is_err() && process.failure().is_some() {
        return None;
    }
    let has_only_ring = !process.has_read(Endpoint::METRICS) && !process.has_read(Endpoint::READY);

    let started = Instant::now();
    let mut last_ring = source.history.latest_frame().map(|_| first);
    for count in 1.. {
        let is_quick = count < COMPARED_ANSWERS;
        let is_worth_asking = match Answers::at(&source, system_now()) {
            None => count < MAX_FIRST_ERRORS,
            Some(answers) => {
                let is_in_time = (started.elapsed().as_secs() as i64) < answers.freshness.max_age_secs();
                is_in_time
                    && !answers.address.is_one_process()
                    && (is_quick || has_only_ring && awaits_heartbeats(&answers))
            }
        };
        if !is_worth_asking || started.elapsed() > MAX_TIME {
            break;
        }
        sleep(if is_quick { QUICK_PAUSE } else { SLOW_PAUSE }).await;

        let ring_count = source.history.recorded_count();
        let result = get_ring().await;
        if !record(&mut source, &result) {
            break;
        }
        if source.history.recorded_count() > ring_count {
            last_ring = Some(result);
        }
    }

    let answers = Answers::at(&source, source.history.last_poll_at()?)?;
    let is_sound = has_only_ring && answers.do_heartbeats_advance();
    if !(answers.address == AddressKind::Several || is_sound || !process.has_read(Endpoint::RING)) {
        return None;
    }
    process.results.retain(|(endpoint, _)| *endpoint != Endpoint::RING);
    process.results.insert(0, (Endpoint::RING, last_ring?));
    Some(recording::to_json(&[(&source.name, &source.address, &source.history)]))
}

/// Returns `false` if the result is neither a ring nor a sign of a pod that is down.
fn record(source: &mut Source, result: &Result<Response, Failure>) -> bool {
    let parse = |response: &Response| -> Option<RingPage> { ring::parse(&response.text()).ok() };
    match result {
        Ok(response) if response.status.is_server_error() => {
            source.history.record_failure(system_now(), &response.status.to_string());
        }
        Ok(response) if let Some(page) = parse(response) => {
            source.history.record(system_now(), &page, Duration::MAX);
        }
        Err(failure) if failure.suggests_down() => {
            source.history.record_failure(system_now(), &failure.to_string())
        }
        _ => return false,
    }
    true
}

/// Whether the ring looks sound, and only has to be seen to move.
fn awaits_heartbeats(answers: &Answers<'_>) -> bool {
    answers.address == AddressKind::Unknown && answers.look_sound() && !answers.do_heartbeats_advance()
}
