//! Polls processes as My cluster does through `serve`, and keeps their responses for the doctor's tests.

use std::fs::File;
use std::io::Write as _;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::{Duration, UNIX_EPOCH};
use std::{env, thread};

use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::{Value, json};

use crate::client::agent;
use crate::{harness, wait};

const POLL_SECS: u64 = 5;
const TIMEOUT: Duration = Duration::from_secs(3);

/// Parts of the names of the metrics that are kept.
const METRICS: [&str; 17] = [
    "loki_build_info",
    "loki_discarded_samples_total",
    "loki_distributor_ingester_appends_total",
    "loki_distributor_lines_received_total",
    "loki_ingester_memory_chunks",
    "loki_ingester_wal_recovered_entries_total",
    "loki_querier_worker_concurrency",
    "process_start_time",
    "request_duration_seconds_count",
    "loki_inflight_requests",
    "loki_ingester_chunks_flush",
    "loki_ingester_flush_queue",
    "loki_ingester_wal_disk",
    "loki_ingester_wal_replay_active",
    "loki_ring_members",
    "replication_factor",
    "memberlist_client_cluster",
];

#[derive(Default)]
pub(super) struct Recorder {
    entries: Mutex<Vec<Value>>,
}

impl Recorder {
    /// It polls until it is dropped.
    pub(super) fn start(urls: Vec<String>) -> Arc<Self> {
        let recorder = Arc::new(Self::default());
        for url in urls {
            let weak = Arc::downgrade(&recorder);
            thread::spawn(move || {
                while weak.upgrade().inspect(|recorder| recorder.add(poll(&url))).is_some() {
                    wait(POLL_SECS);
                }
            });
        }
        recorder
    }

    pub(super) fn add(&self, mut entry: Value) {
        let mut entries = self.entries.lock().unwrap();
        entry["at"] = UNIX_EPOCH.elapsed().unwrap().as_secs().into();
        entries.push(entry);
    }

    /// With `UPDATE_EXPECT=1`, it also replaces the fixture of that name.
    pub(super) fn save_run(&self, name: &str) {
        let file_name = format!("{name}.jsonl.gz");
        self.save(&harness::file(&file_name));
        if env::var_os("UPDATE_EXPECT").is_some() {
            self.save(format!("tests/fixtures/live/{file_name}").as_ref());
        }
    }

    pub(super) fn save(&self, path: &Path) {
        let mut file = GzEncoder::new(File::create(path).unwrap(), Compression::best());
        for entry in self.entries.lock().unwrap().iter() {
            file.write_all(format!("{entry}\n").as_bytes()).unwrap();
        }
        file.finish().unwrap();
    }
}

pub(super) fn get(url: &str, path: &str) -> Result<String, ureq::Error> {
    let request = agent().get(format!("{url}{path}")).header("Accept", "application/json");
    request.config().timeout_global(Some(TIMEOUT)).build().call()?.body_mut().read_to_string()
}

fn poll(url: &str) -> Value {
    let ring = match get(url, "/ring") {
        Ok(ring) => ring,
        Err(error) => return json!({"url": url, "error": error.to_string()}),
    };
    let is_kept = |line: &&str| !line.starts_with('#') && METRICS.iter().any(|name| line.contains(name));
    let metrics =
        get(url, "/metrics").map(|text| text.split_inclusive('\n').filter(is_kept).collect::<String>());
    let memberlist = get(url, "/memberlist").map(|text| match serde_json::from_str::<Value>(&text) {
        Ok(page) => json!({"SortedMembers": page["SortedMembers"]}).to_string(),
        Err(_) => text,
    });
    json!({"url": url, "ring": ring, "metrics": metrics.ok(), "memberlist": memberlist.ok(), "ready": readiness(url)})
}

/// A process that isn't ready gives its reason with status 503.
fn readiness(url: &str) -> Option<String> {
    let request = agent().get(format!("{url}/ready")).config().http_status_as_error(false);
    let mut response = request.timeout_global(Some(TIMEOUT)).build().call().ok()?;
    if response.status() == 404 {
        return None;
    }
    response.body_mut().read_to_string().ok()
}
