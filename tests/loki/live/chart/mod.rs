//! Records a release of the chart, through its gateway and at each pod's own address. A client pushes and queries
//! through the gateway. With `UPDATE_EXPECT=1`, the runs replace the recordings on which `make test` tries the page.

mod release;
mod service;

use release::{GATEWAY, Release};
use serde_json::{Value, json};

use super::check;
use super::recorder::Recorder;
use crate::client::Client;
use crate::wait;

const SIMPLE_SCALABLE: &str = "
deploymentMode: SimpleScalable
write: { replicas: 3 }
read: { replicas: 2 }
backend: { replicas: 1 }
";

const DISTRIBUTED: &str = "
deploymentMode: Distributed
write: { replicas: 0 }
read: { replicas: 0 }
backend: { replicas: 0 }
ingester: { replicas: 3 }
distributor: { replicas: 2, maxUnavailable: 1 }
querier: { replicas: 1 }
queryFrontend: { replicas: 1 }
queryScheduler: { replicas: 1 }
indexGateway: { replicas: 1 }
compactor: { replicas: 1 }
";

const VICTIM: &str = "loki-write-2";
/// About as long as Kubernetes takes to replace a pod.
const REPLACE_SECS: u64 = 5;

/// Returns what `check` says afterwards: through the gateway, and with all addresses.
fn record(name: &str, mode: &str, play: impl FnOnce(&mut Release)) -> [Value; 2] {
    let mut release = Release::install(name, mode);
    let ways = [vec![release.url(GATEWAY)], release.loki_urls()];
    let client = Client::start();
    client.route([ways[0].clone(), ways[0].clone()]);
    wait(20);

    let recorder = Recorder::start(ways.concat());
    wait(40);
    recorder.add(json!({"fault": name}));
    let ((), outcomes) = client.measure(|| play(&mut release));
    recorder.add(json!({"requests": format!("{outcomes:?}")}));
    recorder.save_run(name);

    ways.map(|addresses| check(&addresses).0)
}

fn expect_healthy([through_gateway, direct]: [Value; 2]) {
    assert!(through_gateway["headline"].as_str().unwrap().contains("ring is healthy"), "{through_gateway:#}");
    assert_eq!(direct["verdict"], "healthy", "{direct:#}");
}

fn expect_victim(answers: [Value; 2]) {
    for answer in answers {
        assert!(answer["headline"].as_str().unwrap().contains(VICTIM), "{answer:#}");
    }
}

#[test]
fn simple_scalable_mode_is_healthy_for_ten_minutes() {
    expect_healthy(record("chart-healthy", SIMPLE_SCALABLE, |_| wait(600)));
}

#[test]
fn distributed_mode_is_healthy() {
    expect_healthy(record("chart-distributed", DISTRIBUTED, |_| wait(120)));
}

#[test]
fn a_restarted_gateway_leaves_no_trace() {
    expect_healthy(record("chart-gateway-restart", SIMPLE_SCALABLE, |release| {
        release.kill(GATEWAY);
        wait(60);
        release.start(GATEWAY, &[]);
        wait(70);
    }));
}

#[test]
fn a_rollout_of_all_three_workloads_ends_healthy() {
    let turns: [&[&str]; 3] =
        [&[VICTIM, "loki-read-1", "loki-backend-0"], &["loki-write-1", "loki-read-0"], &["loki-write-0"]];

    expect_healthy(record("chart-rollout", SIMPLE_SCALABLE, |release| {
        for pods in turns {
            release.delete(pods);
            wait(REPLACE_SECS);
            pods.iter().for_each(|pod| release.start(pod, &[]));
            release.wait_until_ready();
        }
        wait(70);
    }));
}

#[test]
fn a_dead_write_pod_is_named() {
    expect_victim(record("chart-dead", SIMPLE_SCALABLE, |release| {
        release.kill(VICTIM);
        wait(150);
    }));
}

#[test]
fn a_dead_read_pod_is_not_healthy() {
    let [_, direct] = record("chart-dead-reader", SIMPLE_SCALABLE, |release| {
        release.kill("loki-read-1");
        wait(70);
    });

    assert_eq!(direct["findings"][0]["key"], "absent", "{direct:#}");
}

#[test]
fn a_write_pod_in_a_crash_loop_is_named() {
    expect_victim(record("chart-crash-loop", SIMPLE_SCALABLE, |release| {
        for backoff_secs in [10, 20, 40] {
            release.kill(VICTIM);
            wait(backoff_secs);
            release.start(VICTIM, &[]);
            wait(20);
        }
        release.kill(VICTIM);
        wait(40);
    }));
}

#[test]
fn a_write_pod_that_fails_to_join_is_named() {
    expect_victim(record("chart-failed-join", SIMPLE_SCALABLE, |release| {
        release.delete(&[VICTIM]);
        wait(REPLACE_SECS);
        release.start(VICTIM, &["-memberlist.cluster-label=other"]);
        wait(150);
    }));
}
