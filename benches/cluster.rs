//! Measures how `ringside check -n` grows with the number of pods, and how long hung pods delay it. Every
//! request for a pod's endpoint or log takes 50 ms. `make bench-cluster` runs it.

#![allow(clippy::unwrap_used, reason = "a measurement that cannot run its servers has failed")]
#![allow(clippy::disallowed_types, reason = "it measures real time")]

#[allow(dead_code, reason = "the tests need more of it")]
#[path = "../tests/cluster/harness/mod.rs"]
mod harness;

use std::fs;
use std::io::{self, Write as _};
use std::time::{Duration, Instant};

use harness::{Cluster, cli_path, command, file, situation};
use serde_json::json;

const LATENCY: Duration = Duration::from_millis(50);
const TIMEOUT_SECONDS: f64 = 5.0;
const RUN_COUNT: usize = 5;

struct Measurement {
    /// The median of the runs.
    seconds: f64,
    /// The peak of all runs.
    megabytes: u64,
}

fn main() -> io::Result<()> {
    let cluster = Cluster::lock();
    let small = measure(&cluster, 3, 0);
    let large = measure(&cluster, 100, 0);
    let hung = measure(&cluster, 100, 20);
    let (ratio, time_limits) = (large.seconds / small.seconds, hung.seconds / TIMEOUT_SECONDS);
    for (name, Measurement { seconds, megabytes }, remark) in [
        ("3 pods", small, String::new()),
        ("100 pods", large, format!("{ratio:.1} times as long as 3 (goals: 10 times, 200 MB)")),
        ("100 pods, 20 hung", hung, format!("{time_limits:.2} time limits (goal: 2)")),
    ] {
        writeln!(io::stdout(), "{name:<18} {seconds:>6.2} s {megabytes:>4} MB  {remark}")?;
    }
    Ok(())
}

fn measure(cluster: &Cluster, pod_count: usize, hung_count: usize) -> Measurement {
    // The hung pods are spread over the list, so that they aren't all asked first.
    let pause =
        |index| ("1s", json!({ "pause": { "pod": format!("loki-{}", index * pod_count / hung_count) } }));
    let mut situation = situation::single_binary(pod_count, &(0..hung_count).map(pause).collect::<Vec<_>>());
    situation.scenario.until.0 = Duration::from_secs(if hung_count == 0 { 10 } else { 90 });
    situation.latency = LATENCY;
    let namespace = format!("pods-{pod_count}-hung-{hung_count}");
    let _loki = cluster.install(&namespace, &situation);

    let expected_status = i32::from(hung_count > 0);
    let mut runs: Vec<_> = (0..RUN_COUNT).map(|_| check(&namespace, expected_status)).collect();
    runs.sort_by(|a, b| a.seconds.total_cmp(&b.seconds));
    let megabytes = runs.iter().map(|run| run.megabytes).max().unwrap();
    Measurement { seconds: runs[RUN_COUNT / 2].seconds, megabytes }
}

fn check(namespace: &str, expected_status: i32) -> Measurement {
    // GNU time reports the peak resident memory, in KiB.
    let mut time = command("time");
    time.args(["--quiet", "--format=%M", "--output=memory.txt"]).arg(cli_path());
    time.args(["check", "-n", namespace, &format!("--timeout={TIMEOUT_SECONDS}s")]);
    let start = Instant::now();
    let output = time.output().unwrap();
    let seconds = start.elapsed().as_secs_f64();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(expected_status), "{text}");
    let kibibytes: u64 = fs::read_to_string(file("memory.txt")).unwrap().trim().parse().unwrap();
    Measurement { seconds, megabytes: kibibytes * 1024 / 1_000_000 }
}
