//! Pushes numbered lines and asks for them, without retries, and keeps Loki's responses.

use std::collections::BTreeSet;
use std::ops::Range;
use std::thread;
use std::time::{Duration, Instant, UNIX_EPOCH};

use ureq::http::Response;
use ureq::{Body, RequestBuilder};

use crate::client::agent;
use crate::routes::numbered_lines::{STREAM_COUNT, numbers_in, push_body};

const JOB: &str = "faults";
const PROBE_JOB: &str = "probe";
/// So many that each of three ingesters owns some, whatever its tokens are.
const BATCH_SIZE: usize = 30;
/// As in Alloy.
const PUSH_TIMEOUT: Duration = Duration::from_secs(10);
/// As in Grafana.
const QUERY_TIMEOUT: Duration = Duration::from_secs(30);
/// Which ingesters a query uses varies, so one answer says little.
const QUERY_ROUNDS: usize = 6;
/// After a round that takes longer, there is no further one.
const SLOW_ROUND: Duration = Duration::from_secs(5);

pub(super) struct Reply {
    pub(super) duration: Duration,
    pub(super) body: Result<String, String>,
}

/// What the client met in one state.
pub(super) struct Observation {
    /// One for each line of the batch.
    pub(super) pushes: Vec<Reply>,
    pub(super) queries: Vec<Reply>,
    /// The lines in each successful query that began after the pushes.
    pub(super) answers: Vec<BTreeSet<usize>>,
}

pub(super) struct Client {
    /// How far the lines' timestamps, and the queries for them, lie in the past.
    pub(super) line_age: Duration,
}

impl Client {
    pub(super) fn observe(&self, urls: &[String], batch: usize) -> Observation {
        let query_each = || at_once(urls.iter(), |url| self.query(url));
        // If all requests hang, the two timeouts pass together.
        let (pushes, mut queries) = thread::scope(|scope| {
            let queries = scope.spawn(query_each);
            let lines = lines_of(batch).zip(urls.iter().cycle());
            (at_once(lines, |(line, url)| self.push(url, JOB, line..line + 1)), queries.join().unwrap())
        });

        let mut answers = Vec::new();
        if queries.iter().any(|reply| reply.body.is_ok()) {
            for _ in 0..QUERY_ROUNDS {
                let round = query_each();
                let is_slow = round.iter().any(|reply| reply.duration > SLOW_ROUND);
                answers.extend(round.iter().filter_map(Reply::lines));
                queries.extend(round);
                if is_slow {
                    break;
                }
            }
        }
        Observation { pushes, queries, answers }
    }

    /// Tries a push and a query with streams of their own, so that no numbered line gets into a cache.
    pub(super) fn is_served_by(&self, url: &str) -> bool {
        self.push(url, PROBE_JOB, lines_of(0)).body.is_ok() && self.query_job(url, PROBE_JOB).body.is_ok()
    }

    pub(super) fn query(&self, url: &str) -> Reply {
        self.query_job(url, JOB)
    }

    fn query_job(&self, url: &str, job: &str) -> Reply {
        let request = agent()
            .get(format!("{url}/loki/api/v1/query_range"))
            .query("query", format!(r#"{{job="{job}"}}"#))
            .query("end", self.unix_time().as_nanos().to_string())
            .query("since", "30m")
            .query("limit", "1000");
        measure(|| with_timeout(request, QUERY_TIMEOUT).call())
    }

    fn push(&self, url: &str, job: &str, lines: Range<usize>) -> Reply {
        let request = agent().post(format!("{url}/loki/api/v1/push"));
        let body = push_body(job, lines, self.unix_time());
        measure(|| with_timeout(request, PUSH_TIMEOUT).send_json(body))
    }

    fn unix_time(&self) -> Duration {
        UNIX_EPOCH.elapsed().unwrap() - self.line_age
    }
}

impl Reply {
    pub(super) fn lines(&self) -> Option<BTreeSet<usize>> {
        self.body.as_ref().ok().map(|body| numbers_in(body).collect())
    }
}

/// The nth line of each batch goes to the nth stream.
pub(super) fn lines_of(batch: usize) -> Range<usize> {
    let first = batch * STREAM_COUNT;
    first..first + BATCH_SIZE
}

/// The body of any response, also of an error.
pub(super) fn get(url: &str) -> Option<String> {
    let request = agent().get(url).header("Accept", "application/json");
    with_timeout(request, PUSH_TIMEOUT).call().ok()?.body_mut().read_to_string().ok()
}

fn with_timeout<B>(request: RequestBuilder<B>, timeout: Duration) -> RequestBuilder<B> {
    request.config().timeout_global(Some(timeout)).http_status_as_error(false).build()
}

fn measure(send: impl FnOnce() -> Result<Response<Body>, ureq::Error>) -> Reply {
    let began = Instant::now();
    let response =
        send().and_then(|mut response| Ok((response.status(), response.body_mut().read_to_string()?)));
    let body = match response {
        Ok((status, body)) if status.is_success() => Ok(body),
        Ok((status, body)) => Err(format!("{} {}", status.as_u16(), body.trim())),
        Err(error) => Err(format!("no response: {error}")),
    };
    Reply { duration: began.elapsed(), body }
}

fn at_once<T: Send>(items: impl Iterator<Item = T>, send: impl Fn(T) -> Reply + Sync) -> Vec<Reply> {
    let send = &send;
    thread::scope(|scope| {
        let threads: Vec<_> = items.map(|item| scope.spawn(move || send(item))).collect();
        threads.into_iter().map(|thread| thread.join().unwrap()).collect()
    })
}
