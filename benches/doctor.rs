//! Measures how fast the doctor reads logs and pod lists: `cargo bench --features bench --bench doctor`. In a typical log,
//! one line in a hundred is a message from the doctor's catalogue; in the log of a failing cluster, nearly
//! all are.

mod logs;

use std::fmt::Write as _;

use criterion::{Criterion, Throughput, criterion_group, criterion_main};
use ringside_doctor::case::ClusterInputs;
use ringside_doctor::logs::LogAnalyzer;
use ringside_engine::base::time::WallTime;

/// Templates of the lines that members log about each other, and of the errors that follow when one of them
/// isn't responding. `{at}` stands for the timestamp, and `{a}` for a peer's number.
const RING_LINES: [&str; 6] = [
    "info {at} caller=memberlist_logger.go:74 msg=\"Suspect loki-{a}-4aa6fd89 has failed, no acks received\"",
    "warn {at} caller=memberlist_logger.go:74 msg=\"Refuting a suspect message (from: loki-{a}-1b2c3d4e)\"",
    "warn {at} caller=tcp_transport.go:509 component=\"memberlist TCPTransport\" msg=\"WriteTo failed\" addr=10.0.0.{a}:7946 err=\"dial tcp 10.0.0.{a}:7946: connect: connection refused\"",
    "error {at} caller=ratestore.go:303 msg=\"unable to get stream rates from ingester\" ingester=10.0.0.{a}:9095 err=\"rpc error: code = Unavailable desc = connection error: desc = \\\"transport: Error while dialing: dial tcp 10.0.0.{a}:9095: connect: connection refused\\\"\"",
    "warn {at} caller=logging.go:128 orgID=prod msg=\"POST /loki/api/v1/push (500) 1.2ms Response: \\\"at least 2 live replicas required, could only find 1 - unhealthy instances: 10.0.0.{a}:9095\\\\n\\\"\"",
    "info {at} caller=memberlist_logger.go:74 msg=\"Marking loki-{a}-4aa6fd89 as failed, suspect timeout reached (2 peer confirmations)\"",
];

/// A log of about `bytes` bytes with only messages about the ring, as from a failing cluster.
fn generate_ring_log(bytes: usize) -> String {
    let mut log = String::with_capacity(bytes + 1024);
    for line_index in 0_usize.. {
        if log.len() >= bytes {
            break;
        }
        let (minute, second, millis) =
            (line_index / 6000 % 60, line_index / 100 % 60, line_index * 10 % 1000);
        let timestamp =
            format!("ts=2026-11-22T{:02}:{minute:02}:{second:02}.{millis:03}Z", 10 + line_index / 360_000);
        let peer = (line_index % 7).to_string();
        let _ = writeln!(
            log,
            "level={}",
            RING_LINES[line_index % RING_LINES.len()].replace("{at}", &timestamp).replace("{a}", &peer)
        );
    }
    log
}

fn bench_log_analysis(c: &mut Criterion) {
    let mut group = c.benchmark_group("Decode");
    group.sample_size(10);
    const LOG_BYTES: usize = 16 << 20;
    for (name, log) in [
        ("1% matches", logs::generate_log(LOG_BYTES, 100)),
        ("20% matches", logs::generate_log(LOG_BYTES, 5)),
        ("no match", logs::generate_log(LOG_BYTES, usize::MAX)),
        ("ring messages only", generate_ring_log(LOG_BYTES)),
    ] {
        group.throughput(Throughput::Bytes(log.len() as u64));
        group.bench_function(name, |b| {
            b.iter(|| {
                let mut analyzer = LogAnalyzer::new();
                log.as_bytes().chunks(256 << 10).for_each(|chunk| analyzer.feed(chunk));
                analyzer.finish().totals.lines
            });
        });
    }
    group.finish();
}

/// The throughput is the same at both sizes if the time is linear.
fn bench_pod_lists(c: &mut Criterion) {
    let mut group = c.benchmark_group("Check a pod list");
    group.sample_size(10);
    for pod_count in [2_000_u32, 20_000] {
        let mut list = "NAME READY STATUS RESTARTS AGE IP\n".to_owned();
        for index in 0..pod_count {
            let status = if index % 10 == 0 { "0/1 CrashLoopBackOff" } else { "1/1 Running" };
            let _ = writeln!(list, "loki-{index} {status} 0 5d 10.0.{}.{}", index / 256, index % 256);
        }
        group.throughput(Throughput::Elements(pod_count.into()));
        group.bench_function(format!("{pod_count} pods"), |b| {
            b.iter(|| {
                let mut inputs = ClusterInputs::default();
                let is_added = inputs.add_input("pods.txt", list.as_bytes()).is_ok();
                (is_added, inputs.diagnose(WallTime::from_unix_secs(0)))
            });
        });
    }
    group.finish();
}

criterion_group!(benches, bench_log_analysis, bench_pod_lists);
criterion_main!(benches);
