//! Single binaries that run with the configuration that Helm renders, and a client that pushes while they wait.

#![allow(clippy::disallowed_types, reason = "a real Loki runs by the real clock")]

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::time::{Duration, Instant, UNIX_EPOCH};

use ringside_engine::sim::{GoDuration, IndexIntervals};
use ringside_testing::printed_steps::{Block, PrintedStep};
use ringside_testing::sweep;

use super::bucket::{self, Bucket};
use super::values::{Rendered, Values};
use crate::client::agent;
use crate::plain::processes::Processes;
use crate::routes::numbered_lines::{STREAM_COUNT, numbers_in, push_body};
use crate::{harness, wait, wait_until};

const DAY: Duration = Duration::from_secs(24 * 3_600);
const RESYNC: GoDuration = GoDuration::secs(50);
/// Loki can lose lines if it restarts after a flush, before a checkpoint has ended. A route's 25 minutes hold five
/// checkpoints, so the shorter waits here get about as many. A full sweep keeps the waits and Loki's defaults.
const CHECKPOINT_FLAG: &str = "-ingester.checkpoint-duration=45s";
/// The compactor is the first to call a new bucket. A full sweep waits for its default 10 minutes.
const COMPACTION_FLAG: &str = "-compactor.compaction-interval=20s";
const MAX_PODS: usize = 3;
const MISTYPED_BUCKET: &str = "lgos";
/// Without containers, a command for a pod runs on the host, and a request goes straight to `$LOKI_URL`.
const TOOLS: &str = r#"helm() { :; }
docker() { :; }
curl() { for word; do shift; set -- "$@" "$(echo "$word" | sed "s|^http://localhost:3100|$LOKI_URL|")"; done; command curl --noproxy '*' "$@"; }
kubectl() {
  case "$1 $2" in
    'get --raw') curl -fsS "$LOKI_URL${3#*/proxy}" ;;
    'create --raw') curl -fsS -X POST "$LOKI_URL${3#*/proxy}" ;;
    exec*) until [ "$1" = -- ]; do shift; done; shift; "$@" ;;
  esac
}"#;

pub(super) struct Release {
    processes: Processes,
    bucket: Bucket,
    values: Values,
    rendered: Rendered,
    pods_with_volume: BTreeSet<usize>,
    /// Until the route waits for midnight, lines are dated a minute before the last one.
    backdated_to: Option<Duration>,
    /// The day on which the steps let a new period begin, and the one that stands for it here.
    days: Option<[String; 2]>,
    sent_count: usize,
    pub(super) accepted: BTreeSet<usize>,
}

pub(super) fn unix_time() -> Duration {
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
            ("AWS_ACCESS_KEY_ID", bucket::KEY.to_owned()),
            ("AWS_SECRET_ACCESS_KEY", bucket::SECRET.to_owned()),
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
            days: None,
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

    pub(super) fn follow(&mut self, step: &PrintedStep) {
        if step.title == "Add the bucket" {
            self.try_with_a_typo(step);
        }
        for block in &step.blocks {
            self.paste(block, bucket::NAME);
        }
        self.upgrade(step.title == "Start again");

        match (&*step.title, &step.check) {
            ("Add the bucket", Some(check)) => assert!(self.reaches_bucket(check)),
            ("Flush", Some(check)) => wait_until("the flush has worked", || {
                let counters = self.run_for_each_pod(check);
                counters.lines().count() == 2 * self.pod_count()
                    && counters.lines().all(|line| line.ends_with(" 0"))
            }),
            ("Stop and flush", Some(check)) => {
                assert!(self.run_for_each_pod(check).contains("ingester => Terminated"));
                self.backdated_to = None;
            }
            ("Check the logs", _) if !step.blocks.is_empty() => {
                wait_until("each pod has stored a chunk", || {
                    self.push(STREAM_COUNT);
                    self.run_for_each_pod(&step.blocks[0].text).lines().all(|line| !line.ends_with(" 0"))
                })
            }
            ("Copy logs out", Some(check)) => assert!(self.run_for_each_pod(check).contains("index")),
            _ => {}
        }

        let Some(wait) = &step.wait else { return };
        match wait.split_once(' ').unwrap() {
            ("until", time) => self.pass_midnight(&time[..10]),
            (minutes, _) => {
                let time = Duration::from_secs(60 * minutes.parse::<u64>().unwrap());
                self.push_for(sweep::size(time.min(time_until_indexed()), time));
            }
        }
    }

    /// The step's own check has to notice it, and the reader then corrects it.
    fn try_with_a_typo(&mut self, step: &PrintedStep) {
        let layer_count = self.values.layers.len();
        step.blocks.iter().for_each(|block| self.paste(block, MISTYPED_BUCKET));
        self.upgrade(false);
        assert!(!self.reaches_bucket(step.check.as_ref().unwrap()));
        self.values.layers.truncate(layer_count);
    }

    fn reaches_bucket(&mut self, check: &str) -> bool {
        self.push_for(Duration::from_secs(sweep::size(45, 11 * 60)));
        let counters = self.run_for_each_pod(&format!("{{ {check}}} || true"));
        !counters.is_empty() && counters.lines().all(|line| line.contains(r#"status_code="200""#))
    }

    /// No test can wait for that, so the new period is moved to today, before which all lines so far are dated.
    fn pass_midnight(&mut self, day: &str) {
        let today = str::from_utf8(&harness::api::run("date -u +%F").stdout).unwrap().trim().to_owned();
        self.values.replace(day, &today);
        self.days = Some([day.to_owned(), today]);
        self.upgrade(false);
        self.backdated_to = None;
        // Some chunks then span both periods.
        self.push(STREAM_COUNT / 2);
    }

    fn paste(&mut self, block: &Block, bucket_name: &str) {
        let mut text = block
            .text
            .replace("YOUR_BUCKET", bucket_name)
            .replace("YOUR_REGION", bucket::REGION)
            .replace("YOUR_ENDPOINT", &self.bucket.endpoint);
        if let Some([day, today]) = &self.days {
            text = text.replace(day, today);
        }
        if block.is_yaml {
            assert!(block.place.starts_with("Merge"), "{block:?}");
            self.values.layers.push(text);
        } else {
            self.run_for_each_pod(&text);
        }
    }

    fn run_for_each_pod(&self, commands: &str) -> String {
        let run = |index: &usize| {
            let commands = commands.replace("/proc/1/root/var/loki", self.disk(*index).to_str().unwrap());
            let mut shell = self.bucket.shell(&format!("{TOOLS}\n{commands}"));
            let output = shell
                .env("LOKI_URL", self.processes.url(*index))
                .current_dir(&self.processes.folder)
                .output()
                .unwrap();
            assert!(output.status.success(), "{commands}: {}", String::from_utf8_lossy(&output.stderr));
            String::from_utf8(output.stdout).unwrap()
        };
        self.processes.children.keys().map(run).collect()
    }

    /// What Kubernetes does with the values as they are now.
    fn upgrade(&mut self, deletes_pods_first: bool) {
        let rendered = self.values.render(&self.processes.folder);
        let earlier = std::mem::replace(&mut self.rendered, rendered);
        if deletes_pods_first {
            (0..self.pod_count()).for_each(|index| self.delete(index));
        }
        let old_count = self.pod_count();
        if old_count < self.rendered.replicas {
            (old_count..self.rendered.replicas).for_each(|index| self.start(index));
            self.wait_until_ready();
        }
        if earlier.config != self.rendered.config {
            for index in (0..old_count).rev() {
                self.delete(index);
                self.start(index);
                self.wait_until_ready();
            }
        }
    }

    /// What the last step asks for before its query.
    pub(super) fn prepare_last_query(&mut self) {
        let earlier_count = self.accepted.len();
        self.push(STREAM_COUNT);
        assert_eq!(self.accepted.len(), earlier_count + STREAM_COUNT);

        for index in 0..self.pod_count() {
            let path = self.processes.log_path(index);
            assert!(!fs::read_to_string(&path).unwrap().contains("failed to flush"), "{}", path.display());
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
        let shorter_times = sweep::size(&[CHECKPOINT_FLAG, COMPACTION_FLAG][..], &[]);
        let flags: Vec<_> = joins.iter().map(String::as_str).chain(shorter_times.iter().copied()).collect();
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
