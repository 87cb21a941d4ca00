//! Single binaries that run with the configuration that Helm renders, and a client that pushes while they wait.

#![allow(clippy::disallowed_types, reason = "a real Loki runs by the real clock")]

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::time::{Duration, Instant, UNIX_EPOCH};

use ringside::sim::{Command, GoDuration};
use ringside_change::stage::StageEnd;
use ringside_engine::internal::{Change, IndexIntervals, RunAction};
use ringside_testing::sweep;
use ringside_whatif::compare::StepData;

use super::bucket::Bucket;
use super::values::{Rendered, Values, fill_placeholders};
use crate::client::agent;
use crate::plain::processes::Processes;
use crate::routes::numbered_lines::{STREAM_COUNT, numbers_in, push_body};
use crate::{harness, wait, wait_until};

const DAY: Duration = Duration::from_secs(24 * 3_600);
const RESYNC: GoDuration = GoDuration::secs(50);
/// Loki can lose lines if it restarts after a flush, before a checkpoint has ended. A route's 25 minutes hold five
/// checkpoints, so the shorter waits here get about as many. A full sweep keeps the waits and Loki's defaults.
const CHECKPOINT_FLAG: &str = "-ingester.checkpoint-duration=45s";
const MAX_PODS: usize = 3;
/// Without containers, a command for a pod runs on the host.
const KUBECTL: &str =
    r#"kubectl() { [ "$1" = exec ] || return 0; until [ "$1" = -- ]; do shift; done; shift; "$@"; }"#;

pub(super) struct Release {
    processes: Processes,
    bucket: Bucket,
    values: Values,
    rendered: Rendered,
    pods_with_volume: BTreeSet<usize>,
    /// Until the route waits for midnight, lines are dated a minute before the last one.
    backdated_to: Option<Duration>,
    has_halted: bool,
    sent_count: usize,
    pub(super) accepted: BTreeSet<usize>,
}

fn unix_time() -> Duration {
    UNIX_EPOCH.elapsed().unwrap()
}

impl Release {
    pub(super) fn install(name: &str, values: Values) -> Self {
        harness::prepare();
        let folder = harness::file(name);
        fs::create_dir(&folder).unwrap();
        fs::write(folder.join("runtime-config.yaml"), "{}").unwrap();
        let mut processes = Processes::new(&folder, "", &["all"; MAX_PODS]);
        let bucket = Bucket::create(&folder.join("s3"), &processes.ip(MAX_PODS));
        processes.variables = vec![
            ("S3", bucket.endpoint.clone()),
            ("FIRST_IP", processes.ip(0)),
            ("RESYNC", sweep::size(RESYNC, IndexIntervals::default().resync_interval).to_string()),
        ];
        let midnight = unix_time().as_secs() / DAY.as_secs() * DAY.as_secs();
        let mut release = Self {
            rendered: values.render(&folder),
            processes,
            bucket,
            values,
            pods_with_volume: BTreeSet::new(),
            backdated_to: Some(Duration::from_secs(midnight - 60)),
            has_halted: false,
            sent_count: 0,
            accepted: BTreeSet::new(),
        };

        // These lines are only in the chunks' directory, so no replay of the WAL can stand in for their copy.
        release.start(0);
        release.wait_until_ready();
        release.push(3 * STREAM_COUNT);
        release.post_to_all("/ingester/shutdown?flush=true&terminate=false");
        release.stop(0);
        for directory in ["wal", "tsdb-shipper-active", "tsdb-shipper-cache"] {
            fs::remove_dir_all(release.disk(0).join(directory)).unwrap();
        }
        release.start(0);
        release.wait_until_ready();
        assert!(release.lines_from(0).len() >= 3 * STREAM_COUNT);
        release.push(STREAM_COUNT);
        release
    }

    pub(super) fn follow(&mut self, step: &StepData) {
        step.edits.iter().for_each(|edit| self.values.edit(edit));
        self.rendered = self.values.render(&self.processes.folder);
        if let Some(commands) = &step.commands {
            let commands =
                fill_placeholders(commands).replace("/proc/1/root//var/loki", self.disk(0).to_str().unwrap());
            let mut shell = self.bucket.shell(&format!("{KUBECTL}\n{commands}"));
            assert!(shell.current_dir(&self.processes.folder).status().unwrap().success());
        }
        for stage in &step.stages {
            stage.actions.iter().for_each(|action| self.act(action));
            match stage.until {
                StageEnd::Ready => self.wait_until_ready(),
                StageEnd::Stopped => {}
                StageEnd::Waited(DAY) => {
                    self.backdated_to = None;
                    // Some chunks then span both periods.
                    self.push(STREAM_COUNT / 2);
                }
                StageEnd::Elapsed(time) | StageEnd::Waited(time) => {
                    self.push_for(sweep::size(time.min(time_until_indexed()), time))
                }
            }
        }
        assert_eq!(self.pod_count(), self.rendered.replicas);
    }

    /// What the last step asks for before its query: new lines, and after a halt, a flush that reaches the storage.
    pub(super) fn prepare_last_query(&mut self) {
        let earlier_count = self.accepted.len();
        self.push(STREAM_COUNT);
        assert_eq!(self.accepted.len(), earlier_count + STREAM_COUNT);

        if self.has_halted {
            self.post_to_all("/flush");
            wait_until("each pod has stored a chunk", || {
                (0..self.pod_count()).all(|index| self.has_stored_chunks(index))
            });
        }
        for index in 0..self.pod_count() {
            let path = self.processes.log_path(index);
            assert!(!fs::read_to_string(&path).unwrap().contains("failed to flush"), "{}", path.display());
        }
    }

    fn has_stored_chunks(&self, index: usize) -> bool {
        let mut response = agent().get(self.processes.url(index) + "/metrics").call().unwrap();
        let metrics = response.body_mut().read_to_string().unwrap();
        metrics
            .lines()
            .any(|line| line.starts_with("loki_ingester_chunks_stored_total") && !line.ends_with(" 0"))
    }

    fn act(&mut self, action: &RunAction) {
        match action {
            // The settings have to come from the step's keys.
            RunAction::Change(Change::Configure { .. }) | RunAction::Command(Command::WalReplay { .. }) => {}
            RunAction::Change(Change::Flush { .. }) => self.post_to_all("/flush"),
            RunAction::Change(Change::Shutdown { flush, delete_ring_tokens, .. }) => {
                let query = format!("flush={flush}&delete_ring_tokens={delete_ring_tokens}&terminate=false");
                self.post_to_all(&format!("/ingester/shutdown?{query}"));
                self.has_halted = true;
                self.backdated_to = None;
            }
            RunAction::Command(Command::Scale { count, .. }) => {
                (*count..self.pod_count()).for_each(|index| self.delete(index));
                (self.pod_count()..*count).for_each(|index| self.start(index));
            }
            RunAction::Command(Command::Rollout { .. }) => {
                for index in (0..self.pod_count()).rev() {
                    self.delete(index);
                    self.start(index);
                    self.wait_until_ready();
                }
            }
            other => panic!("these routes need no {other:?}"),
        }
    }

    pub(super) fn pod_count(&self) -> usize {
        self.processes.children.len()
    }

    fn disk(&self, index: usize) -> PathBuf {
        self.processes.folder.join(self.processes.name(index))
    }

    fn start(&mut self, index: usize) {
        let config = self
            .rendered
            .config
            .replace("/var/loki", "${FOLDER}/${NAME}")
            .replace("/etc/loki/runtime-config", "${FOLDER}");
        // Another process may be reading the file.
        let draft = self.processes.folder.join("draft.yaml");
        fs::write(&draft, config).unwrap();
        fs::rename(draft, self.processes.folder.join("loki.yaml")).unwrap();
        if self.rendered.has_volumes {
            self.pods_with_volume.insert(index);
        }

        let joins: Vec<_> =
            (1..MAX_PODS).map(|pod| format!("-memberlist.join={}", self.processes.ip(pod))).collect();
        let flags: Vec<_> =
            joins.iter().map(String::as_str).chain(sweep::size(Some(CHECKPOINT_FLAG), None)).collect();
        self.processes.spawn(index, &flags);
    }

    pub(super) fn stop(&mut self, index: usize) {
        self.processes.signal(index, "TERM");
        let mut process = self.processes.children.remove(&index).unwrap();
        wait_until("a pod has exited", || process.try_wait().unwrap().is_some());
    }

    fn delete(&mut self, index: usize) {
        self.stop(index);
        if !self.pods_with_volume.remove(&index) {
            fs::remove_dir_all(self.disk(index)).unwrap();
        }
    }

    fn wait_until_ready(&mut self) {
        wait_until("all pods are ready", || {
            self.push(7);
            (0..self.pod_count()).filter(|index| self.processes.is_ready(*index)).count() == self.pod_count()
        });
    }

    fn post_to_all(&self, path: &str) {
        for index in self.processes.children.keys() {
            let request = agent().post(self.processes.url(*index) + path);
            request.config().timeout_global(Some(Duration::from_secs(120))).build().send_empty().unwrap();
        }
    }

    fn push_for(&mut self, time: Duration) {
        let end = Instant::now() + time;
        while Instant::now() < end {
            self.push(7);
            wait(2);
        }
    }

    fn push(&mut self, count: usize) {
        let numbers = self.sent_count..self.sent_count + count;
        self.sent_count += count;
        let url = self.processes.url(numbers.start % self.pod_count().max(1));
        let body = push_body("route", numbers.clone(), self.backdated_to.unwrap_or_else(unix_time));
        if agent().post(url + "/loki/api/v1/push").send_json(body).is_ok() {
            self.accepted.extend(numbers);
        }
    }

    pub(super) fn lines_from(&self, index: usize) -> BTreeSet<usize> {
        let request = agent().get(self.processes.url(index) + "/loki/api/v1/query_range");
        let request = request.config().timeout_global(Some(Duration::from_secs(120))).build();
        // The chart aligns queries with their step, which would cut off the newest lines.
        let end = (unix_time().as_secs() + 3_600).to_string();
        let parameters =
            [("query", r#"{job="route"}"#), ("since", "27h"), ("end", &end), ("limit", "100000")];
        numbers_in(&request.query_pairs(parameters).call().unwrap().body_mut().read_to_string().unwrap())
            .collect()
    }
}

/// A route has to allow for a whole period until the index is cut, but a test can look at the clock.
fn time_until_indexed() -> Duration {
    let index = IndexIntervals { resync_interval: RESYNC, ..IndexIntervals::default() };
    let since_cut = Duration::from_secs(unix_time().as_secs() % index.cut_period.0.as_secs());
    (index.max_upload_delay() + index.max_download_delay()).saturating_sub(since_cut)
}
