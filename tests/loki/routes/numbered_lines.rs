//! A client that numbers its log lines, and so knows which of them an answer lacks. It never retries.

#![allow(clippy::disallowed_types, reason = "a real Loki runs by the real clock")]

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, RwLock};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant, UNIX_EPOCH};

use ringside_engine::sim::Target;
use serde_json::{Value, json};

use crate::client::agent;
use crate::wait;

pub(crate) const STREAM_COUNT: usize = 100;
/// These lines are pushed before the route begins.
const EARLIER_LINES: Range<usize> = 0..3 * STREAM_COUNT;
const LINES_PER_SECOND: usize = 4;
const QUERY_INTERVAL_SECS: u64 = 4;
/// A line that doesn't come back within this time after the route counts as lost.
const MAX_RETURN_TIME: Duration = Duration::from_secs(480);

/// The ready pods. A request holds the lock, so that its pod isn't stopped meanwhile.
pub(super) type Endpoints = Arc<RwLock<Vec<(Target, String)>>>;

#[derive(Debug, Default)]
pub(super) struct Findings {
    pub(super) pushes: usize,
    pub(super) answers: usize,
    pub(super) failures: Vec<String>,
    pub(super) answers_without_earlier_lines: usize,
    pub(super) most_missing_lines: usize,
    /// The share of streams that lacked lines in one answer.
    pub(super) worst_share: f64,
    pub(super) incomplete_for: Duration,
    pub(super) lost_lines: usize,
}

#[derive(Default)]
struct Shared {
    endpoints: Endpoints,
    accepted: Mutex<Vec<usize>>,
    findings: Mutex<Findings>,
    is_over: AtomicBool,
}

pub(super) struct NumberedLines {
    shared: Arc<Shared>,
    threads: [JoinHandle<()>; 2],
}

impl NumberedLines {
    pub(super) fn start(endpoints: Endpoints) -> Self {
        let shared = Arc::new(Shared { endpoints, ..Shared::default() });
        shared.push(0, EARLIER_LINES);
        // Each querier loads the day's index at its first query, and only on its timer from then on.
        assert!((0..2).all(|turn| shared.query(turn) == Some(0)), "{:?}", shared.findings);
        let repeat = |request: fn(&Shared, usize)| {
            let shared = Arc::clone(&shared);
            thread::spawn(move || {
                (0..)
                    .take_while(|_| !shared.is_over.load(Ordering::Relaxed))
                    .for_each(|turn| request(&shared, turn));
            })
        };
        let pushing = repeat(|shared, turn| {
            let first = EARLIER_LINES.end + turn * LINES_PER_SECOND;
            shared.push(turn, first..first + LINES_PER_SECOND);
            wait(1);
        });
        let querying = repeat(|shared, turn| _ = shared.query(turn));
        Self { shared, threads: [pushing, querying] }
    }

    pub(super) fn finish(self) -> Findings {
        self.shared.is_over.store(true, Ordering::Relaxed);
        self.threads.into_iter().for_each(|thread| thread.join().unwrap());
        let deadline = Instant::now() + MAX_RETURN_TIME;
        let mut lost_lines = usize::MAX;
        while lost_lines > 0 && Instant::now() < deadline {
            lost_lines = self.shared.query(0).unwrap_or(lost_lines);
        }
        Findings { lost_lines, ..std::mem::take(&mut self.shared.findings.lock().unwrap()) }
    }
}

impl Shared {
    fn send<T>(
        &self,
        target: Target,
        turn: usize,
        request: impl FnOnce(&str) -> Result<T, ureq::Error>,
    ) -> Option<T> {
        let endpoints = self.endpoints.read().unwrap();
        let (_, url) = endpoints.iter().filter(|(other, _)| *other == target).cycle().nth(turn).unwrap();
        let result = request(url);
        drop(endpoints);
        result
            .map_err(|error| {
                self.findings.lock().unwrap().failures.push(format!("{target:?} {turn}: {error}"))
            })
            .ok()
    }

    fn push(&self, turn: usize, numbers: Range<usize>) {
        if self.send(Target::Distributor, turn, |url| push_lines(url, "route", numbers.clone())).is_some() {
            self.accepted.lock().unwrap().extend(numbers);
            self.findings.lock().unwrap().pushes += 1;
        }
    }

    /// Asks for all lines after a pause, and returns how many are missing.
    fn query(&self, turn: usize) -> Option<usize> {
        let began = Instant::now();
        wait(QUERY_INTERVAL_SECS);
        let mut missing = self.accepted.lock().unwrap().clone();
        let body = self.send(Target::Querier, turn, |url| {
            let request = agent().get(format!("{url}/loki/api/v1/query_range"));
            let request = request.config().timeout_global(Some(Duration::from_secs(60))).build();
            let parameters = [("query", r#"{job="route"}"#), ("since", "2h"), ("limit", "100000")];
            request.query_pairs(parameters).call()?.body_mut().read_to_string()
        })?;
        let numbers: Vec<_> = numbers_in(&body).collect();
        let mut is_found = vec![false; numbers.iter().chain(&missing).max().unwrap() + 1];
        numbers.into_iter().for_each(|number| is_found[number] = true);
        missing.retain(|number| !is_found[*number]);

        let streams: BTreeSet<_> = missing.iter().map(|number| number % STREAM_COUNT).collect();
        let mut findings = self.findings.lock().unwrap();
        findings.answers += 1;
        if let Some(oldest) = missing.first() {
            findings.answers_without_earlier_lines += usize::from(EARLIER_LINES.contains(oldest));
            findings.most_missing_lines = findings.most_missing_lines.max(missing.len());
            findings.worst_share = findings.worst_share.max(streams.len() as f64 / STREAM_COUNT as f64);
            findings.incomplete_for += began.elapsed();
        }
        drop(findings);
        Some(missing.len())
    }
}

pub(super) fn push_lines(url: &str, job: &str, numbers: Range<usize>) -> Result<(), ureq::Error> {
    let body = push_body(job, numbers, UNIX_EPOCH.elapsed().unwrap());
    agent().post(format!("{url}/loki/api/v1/push")).send_json(body).map(drop)
}

pub(crate) fn push_body(job: &str, numbers: Range<usize>, unix_time: Duration) -> Value {
    let time = unix_time.as_nanos();
    let to_stream = |number: usize| {
        let labels = json!({ "job": job, "app": (number % STREAM_COUNT).to_string() });
        json!({ "stream": labels, "values": [[(time + number as u128).to_string(), format!("#{number}#")]] })
    };
    let streams: Vec<_> = numbers.map(to_stream).collect();
    json!({ "streams": streams })
}

pub(crate) fn numbers_in(answer: &str) -> impl Iterator<Item = usize> {
    answer.split('#').skip(1).step_by(2).map(|number| number.parse().unwrap())
}
