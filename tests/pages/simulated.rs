//! Compares the HTTP responses of simulated processes with responses captured from real ones in the same
//! state.
//!
//! Two responses match if they have the same text except for numbers, times and memberlist's random names.
//! The keys, their order, nulls, states and the number of tokens therefore all have to agree.

use std::path::Path;
use std::time::Duration;

use ringside_cluster::endpoints::ring;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::{Command, Options, Response, Scenario, Simulation, http_get};

/// Each ring's endpoint, and the name of its capture.
const RING_CAPTURES: [(&str, &str); 7] = [
    ("/ring", "loki-1.ring.json"),
    ("/distributor/ring", "loki-1.distributor_ring.json"),
    ("/compactor/ring", "loki-1.compactor_ring.json"),
    ("/scheduler/ring", "loki-1.scheduler_ring.json"),
    ("/indexgateway/ring", "loki-1.indexgateway_ring.json"),
    ("/ruler/ring", "loki-1.ruler_ring.json"),
    ("/pattern/ring", "loki-1.pattern_ring.json"),
];

const RAW_RING_PATH: &str = "/memberlist?viewKey=collectors/ring&format=json";

/// Name prefixes of captured metrics that the simulation doesn't have, each with the reason.
const UNSIMULATED_METRICS: [(&str, &str); 13] = [
    ("kv_request_duration_seconds", "a store by gossip takes no time here"),
    ("loki_kv_request_duration_seconds", "the same"),
    ("loki_dns_", "the simulation's names belong to the world, not to a process"),
    ("loki_memberlist_client_messages_to_broadcast_dropped_total", "encoding never fails"),
    ("loki_memberlist_client_pending_key_notifications", "nothing watches a prefix"),
    (
        "loki_memberlist_client_received_broadcasts_dropped_total",
        "no queue of received messages is ever full",
    ),
    ("loki_memberlist_client_received_broadcasts_invalid_total", "messages are never damaged"),
    ("loki_memberlist_tcp_transport_packets_received_errors_total", "nor are packets"),
    ("loki_memberlist_tcp_transport_received_bytes_total", "streams have no size"),
    ("loki_memberlist_tcp_transport_sent_bytes_total", "the same"),
    ("loki_memberlist_tcp_transport_unknown_connections_total", "nobody else connects"),
    ("loki_ruler_ring_check_errors_total", "no rule is evaluated"),
    ("loki_ruler_sync_rules_total", "the same"),
];

/// Whether a simulated metric is missing from the captures, which only kept metrics whose names contain
/// `ring` or `memberlist`.
fn was_not_captured(name: &str) -> bool {
    name.ends_with("lifecycler_read_only")
        || matches!(
            name,
            "loki_distributor_ingester_appends_total"
                | "loki_distributor_replication_factor"
                | "loki_ingester_autoforget_unhealthy_ingesters_total"
                | "loki_member_consul_heartbeats_total"
                | "loki_request_duration_seconds_count"
        )
}

struct TestCluster {
    simulation: Simulation,
}

impl TestCluster {
    /// Single-binary pods with consecutive addresses, configured as in the captures: every pod has all pods
    /// in `join_members`.
    fn new(pod_count: usize, first_address: &str) -> Self {
        let first_ip: std::net::Ipv4Addr = first_address.parse().unwrap();
        let members: Vec<_> = (0..pod_count as u32)
            .map(|pod| format!("{}:7946", std::net::Ipv4Addr::from(u32::from(first_ip) + pod)))
            .collect();
        let scenario = serde_json::json!({
            "name": "captured",
            "until": "5m",
            "options": {
                "groups": [{"name": "loki", "first": 1, "count": pod_count, "address": first_address}],
                "replication_factor": pod_count,
                "memberlist": {"join_members": members},
                "lifecycler": {
                    "heartbeat_period": "15s",
                    "final_sleep": "10s",
                    "rings": ["distributor", "compactor", "scheduler", "index-gateway", "ruler", "pattern-ingester"],
                },
                // In the captures, `/ready` was requested every second, and killed processes weren't
                // restarted.
                "deployment": {
                    "start_spread": "20ms",
                    "readiness_initial_delay": "1s",
                    "readiness_period": "1s",
                    "restart_backoff": "0s",
                },
                "epoch": 1_795_342_261,
            },
        });
        Self::from_scenario(&scenario)
    }

    fn from_scenario(scenario: &serde_json::Value) -> Self {
        let scenario = Scenario::parse(&scenario.to_string()).unwrap();
        Self { simulation: scenario.start().unwrap() }
    }

    /// Runs to `secs` plus a fraction of a second, so that timestamps show their nanoseconds.
    fn run_until(mut self, secs: u64) -> Self {
        self.simulation.run_until(Instant::START + Duration::new(secs, 123_456_789));
        self
    }

    fn apply(mut self, command: Command) -> Self {
        self.simulation.apply(command).unwrap();
        let now = self.simulation.now();
        self.simulation.run_until(now + Duration::from_nanos(1));
        self
    }

    fn kill(self, pod: &str) -> Self {
        self.apply(Command::Kill { pod: pod.into(), dark: false })
    }

    fn get(&mut self, pod: &str, path: &str) -> Response {
        let pod = self.simulation.find_pod(pod).unwrap();
        http_get(&mut self.simulation, pod, path)
    }

    fn body(&mut self, path: &str) -> String {
        let response = self.get("loki-1", path);
        assert_eq!(response.status, 200, "{path}: {response:?}");
        response.body
    }

    /// Asserts that the response to `path` matches a capture. The capture's name says which pod to query.
    fn assert_matches_capture(&mut self, path: &str, capture: &str) {
        let pod = &capture[capture.rfind("loki-").unwrap()..][.."loki-1".len()];
        let (response, captured) = (self.get(pod, path), load_capture(capture));
        assert_eq!(response.status, captured.status, "{capture}");
        assert_eq!(response.content_type, captured.content_type, "{capture}");
        assert_eq!(masked(&response.body), masked(&captured.body), "{capture}");
    }

    fn ring_states(&mut self, path: &str) -> Vec<&'static str> {
        let page = ring::parse(&self.body(path)).unwrap();
        page.reported.into_values().map(DisplayedState::name).collect()
    }

    fn member_count(&mut self) -> usize {
        count_members(&self.body("/memberlist"))
    }
}

fn count_members(body: &str) -> usize {
    body.matches("\"Name\":").count()
}

struct CapturedResponse {
    status: u16,
    content_type: String,
    body: String,
}

fn load_capture(name: &str) -> CapturedResponse {
    let path =
        Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/pages").join(format!("{name}.http"));
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let (_, response) = text.split_once("### response\n").unwrap();
    let (headers, body) = response.split_once("\n\n").unwrap();
    let content_type = headers.lines().find_map(|line| line.strip_prefix("Content-Type: ")).unwrap();
    CapturedResponse {
        status: headers.split(' ').nth(1).unwrap().parse().unwrap(),
        content_type: content_type.to_owned(),
        body: body.to_owned(),
    }
}

/// Masks what differs from run to run: numbers become `#`, except in unset times, and the random suffixes of
/// names are removed.
fn masked(body: &str) -> String {
    let mut output = String::new();
    for (index, part) in
        body.trim_end().replace("0001-01-01T00:00:00Z", "unset").split("\"Name\":\"").enumerate()
    {
        let normalized = match (index, part.split_once('"')) {
            (1.., Some((name, rest))) => format!("\"Name\":\"{}…\"{rest}", &name[..name.len() - 8]),
            _ => part.to_owned(),
        };
        let mut was_digit = false;
        for c in normalized.chars() {
            if !(c.is_ascii_digit() && was_digit) {
                output.push(if c.is_ascii_digit() { '#' } else { c });
            }
            was_digit = c.is_ascii_digit();
        }
    }
    output
}

/// The lines of a Prometheus exposition without their values, for the metrics whose names `is_included`
/// accepts.
fn metric_lines(exposition: &str, is_included: impl Fn(&str) -> bool) -> Vec<String> {
    let name_and_line = |line: &str| match line.strip_prefix('#') {
        Some(comment) => (comment.split(' ').nth(2).unwrap().to_owned(), line.to_owned()),
        None => {
            let (series, _) = line.rsplit_once(' ').unwrap();
            (series.split('{').next().unwrap().to_owned(), series.to_owned())
        }
    };
    let lines = exposition.lines().filter(|line| !line.is_empty()).map(name_and_line);
    lines.filter(|(name, _)| is_included(name)).map(|(_, line)| line).collect()
}

fn series_value<'a>(exposition: &'a str, series: &str) -> &'a str {
    let prefix = format!("{series} ");
    let value = exposition.lines().find_map(|line| line.strip_prefix(&prefix));
    value.unwrap_or_else(|| panic!("no series {series}"))
}

/// Asserts that `loki-1` exposes the same series as the capture, ignoring values. Returns the captured
/// exposition.
fn assert_metrics_match(cluster: &mut TestCluster, capture: &str) -> String {
    let response = cluster.get("loki-1", "/metrics");
    let captured = load_capture(capture);
    assert_eq!(response.content_type, captured.content_type);
    let is_unsimulated = |name: &str| UNSIMULATED_METRICS.iter().any(|(prefix, _)| name.starts_with(prefix));
    let simulated = metric_lines(&response.body, |name| !was_not_captured(name));
    let real = metric_lines(&captured.body, |name| !is_unsimulated(name));
    assert_eq!(simulated, real, "{capture}");
    captured.body
}

#[test]
fn responses_of_three_healthy_processes_match_the_captures() {
    let mut cluster = TestCluster::new(3, "127.0.0.21").run_until(35);
    for (path, capture) in RING_CAPTURES {
        cluster.assert_matches_capture(path, &format!("02_healthy/{capture}"));
    }
    cluster.assert_matches_capture("/memberlist", "02_healthy/loki-1.memberlist.json");
    cluster.assert_matches_capture(RAW_RING_PATH, "02_healthy/loki-1.memberlist_viewKey_ring.json");
    let pretty_json_path = "/memberlist?viewKey=collectors%2Fscheduler&format=json-pretty";
    cluster.assert_matches_capture(
        pretty_json_path,
        "02_healthy/loki-1.memberlist_viewKey_scheduler.json-pretty",
    );
    cluster.assert_matches_capture("/ready", "02_healthy/loki-1.ready");
    assert_eq!(cluster.ring_states("/ring"), ["ACTIVE"; 3]);
}

#[test]
fn responses_of_a_single_process_match_the_captures() {
    let mut cluster = TestCluster::new(1, "127.0.0.11").run_until(35);
    for (path, capture) in RING_CAPTURES {
        cluster.assert_matches_capture(path, &format!("01_healthy/{capture}"));
    }
    cluster.assert_matches_capture("/memberlist", "01_healthy/loki-1.memberlist.json");
    cluster.assert_matches_capture("/ready", "01_healthy/loki-1.ready");
    assert_metrics_match(&mut cluster, "01_healthy/loki-1.metrics");
}

#[test]
fn our_parser_reads_the_simulated_ring_and_the_process_clock() {
    let mut cluster = TestCluster::new(3, "127.0.0.21").run_until(35);
    let page = ring::parse(&cluster.body("/ring")).unwrap();
    assert_eq!(page.now.unwrap().to_rfc3339(), "2026-11-22T10:11:36.123456789Z");
    let process = cluster.simulation.pod("loki-1").unwrap().process.as_ref().unwrap();
    assert_eq!(&page.desc, process.ring_desc(ringside_engine::dskit::lifecycle::RingKind::Ingester).unwrap());
    let raw = ring::parse(&cluster.body(RAW_RING_PATH)).unwrap();
    assert_eq!(raw.desc, page.desc);
}

#[test]
fn a_killed_process_leaves_memberlist_before_its_heartbeat_times_out() {
    let mut cluster = TestCluster::new(3, "127.0.0.71").run_until(34);
    cluster.assert_matches_capture("/memberlist", "06_healthy/loki-1.memberlist.json");
    assert_eq!(cluster.member_count(), 3);

    let mut cluster = cluster.kill("loki-3").run_until(74);
    assert_eq!(cluster.member_count(), 2);
    cluster.assert_matches_capture("/ring", "06_killed_before_heartbeat_timeout/loki-1.ring.json");
    assert_eq!(cluster.ring_states("/ring"), ["ACTIVE"; 3]);

    let mut cluster = cluster.run_until(97);
    for (path, capture) in RING_CAPTURES {
        cluster.assert_matches_capture(path, &format!("06_killed_after_heartbeat_timeout/{capture}"));
    }
    assert_eq!(cluster.ring_states("/ring"), ["ACTIVE", "ACTIVE", "UNHEALTHY"]);
    cluster.assert_matches_capture("/memberlist", "06_killed_after_heartbeat_timeout/loki-1.memberlist.json");
    cluster.assert_matches_capture(
        RAW_RING_PATH,
        "06_killed_after_heartbeat_timeout/loki-1.memberlist_viewKey_ring.json",
    );
    cluster.assert_matches_capture("/ready", "06_killed_after_heartbeat_timeout/loki-1.ready");
    let real = assert_metrics_match(&mut cluster, "06_killed_after_heartbeat_timeout/loki-1.metrics");
    let simulated = cluster.body("/metrics");
    for state in ["ACTIVE", "JOINING", "LEAVING", "PENDING", "Unhealthy"] {
        let series = format!("loki_ring_members{{name=\"ingester\",state=\"{state}\"}}");
        assert_eq!(series_value(&simulated, &series), series_value(&real, &series), "{state}");
    }
}

#[test]
fn a_process_responds_until_the_end_of_its_shutdown() {
    let stop = Command::Terminate { pod: "loki-3".into() };
    let mut cluster = TestCluster::new(3, "127.0.0.91").run_until(34).apply(stop).run_until(38);
    assert_eq!(cluster.ring_states("/ring"), ["ACTIVE", "ACTIVE", "LEAVING"]);
    cluster.assert_matches_capture("/ring", "08_leaving_in_final_sleep/loki-3.ring.json");
    let ready = cluster.get("loki-3", "/ready");
    assert_eq!((ready.status, &*ready.body), (503, "Application is stopping\n"));
}

#[test]
fn forgetting_an_instance_removes_it_from_the_ring_and_leaves_a_tombstone() {
    let forget = Command::Forget { via: "loki-1".into(), ring: "ingester".into(), id: "loki-3".into() };
    let mut cluster = TestCluster::new(3, "127.0.0.71")
        .run_until(34)
        .kill("loki-3")
        .run_until(97)
        .apply(forget)
        .run_until(99);
    cluster.assert_matches_capture("/ring", "06_after_forget/loki-1.ring.json");
    let raw = cluster.body(RAW_RING_PATH);
    assert_eq!(ring::parse(&raw).unwrap().tombstones, ["loki-3".into()]);
    let (_, tombstone) = raw.split_once("\"loki-3\":").unwrap();
    assert_eq!(
        masked(tombstone),
        "{\"addr\":\"#.#.#.#:#\",\"timestamp\":#,\"state\":#,\"registered_timestamp\":#,\"id\":\"loki-#\"}}}"
    );
    assert!(tombstone.contains("\"state\":4,"), "{tombstone}");
    let series = "loki_memberlist_client_kv_store_value_tombstones{key=\"collectors/ring\"}";
    assert_eq!(series_value(&cluster.body("/metrics"), series), "1");
}

#[test]
fn metric_names_labels_help_texts_and_order_match_the_capture() {
    let mut cluster = TestCluster::new(3, "127.0.0.21").run_until(35);
    let real = assert_metrics_match(&mut cluster, "02_healthy/loki-1.metrics");
    let simulated = cluster.body("/metrics");
    let deterministic_series = [
        "loki_memberlist_client_cas_failure_total",
        "loki_memberlist_client_cluster_members_count",
        "loki_memberlist_client_cluster_node_health_score",
        "loki_memberlist_client_kv_store_count",
        "loki_memberlist_client_kv_store_value_tombstones{key=\"collectors/ring\"}",
        "loki_memberlist_tcp_transport_packets_dropped_total",
        "loki_memberlist_tcp_transport_packets_sent_errors_total",
        "loki_ring_member_heartbeats_total{name=\"distributor\"}",
        "loki_ring_member_tokens_owned{name=\"ruler\"}",
        "loki_ring_member_tokens_to_own{name=\"ruler\"}",
        "loki_ring_members{name=\"ingester\",state=\"ACTIVE\"}",
        "loki_ring_members{name=\"ingester\",state=\"Unhealthy\"}",
        "loki_ring_tokens_total{name=\"index-gateway\"}",
        "loki_ring_tokens_total{name=\"ingester\"}",
        "ring_member_tokens_owned{name=\"compactor\"}",
    ];
    for series in deterministic_series {
        assert_eq!(series_value(&simulated, series), series_value(&real, series), "{series}");
    }
    let oldest =
        series_value(&simulated, "loki_ring_oldest_member_timestamp{name=\"ingester\",state=\"ACTIVE\"}");
    assert!(oldest.starts_with("1.7953422") && oldest.ends_with("e+09"), "{oldest}");
    assert_eq!(series_value(&simulated, "loki_distributor_replication_factor"), "3");
    assert_eq!(series_value(&simulated, "loki_member_consul_heartbeats_total{name=\"ingester\"}"), "2");
}

#[test]
fn ring_member_metrics_go_stale_when_the_ring_stops_changing() {
    let scenario = serde_json::json!({
        "name": "lone", "until": "5m",
        "options": {"groups": [{"name": "ingester", "count": 2, "target": "ingester"},
                               {"name": "querier", "count": 1, "target": "querier"}],
                    "deployment": {"restart_backoff": "0s"}},
    });
    let cluster = TestCluster::from_scenario(&scenario).run_until(60).kill("ingester-0").kill("ingester-1");
    let mut cluster = cluster.run_until(200);
    let ring = ring::parse(&cluster.get("querier-0", "/ring").body).unwrap();
    assert_eq!(ring.reported.into_values().collect::<Vec<_>>(), [DisplayedState::Unhealthy; 2]);
    let metrics = cluster.get("querier-0", "/metrics").body;
    assert_eq!(series_value(&metrics, "loki_ring_members{name=\"ingester\",state=\"ACTIVE\"}"), "2");
    assert_eq!(series_value(&metrics, "loki_ring_members{name=\"ingester\",state=\"Unhealthy\"}"), "0");
}

#[test]
fn a_zone_aware_cluster_reports_zones_in_metrics_and_member_metadata() {
    let scenario = serde_json::json!({
        "name": "zones", "until": "5m",
        "options": {
            "groups": [{"name": "loki", "count": 4, "zones": ["a", "b<"]}],
            "zone_awareness_enabled": true,
            "memberlist": {"zone_aware_routing": true},
        },
    });
    let mut cluster = TestCluster::from_scenario(&scenario).run_until(40);
    let metrics = cluster.get("loki-0", "/metrics").body;
    let series = "loki_ring_zone_members{name=\"ingester\",state=\"ACTIVE\",zone=\"b<\"}";
    assert_eq!(series_value(&metrics, series), "2");
    assert!(!metrics.contains("loki_ring_zone_members{name=\"distributor\""));
    let memberlist = cluster.get("loki-0", "/memberlist").body;
    // The Base64 strings are node metadata: version 1, the role (bridge or member), the zone's length (1),
    // and the zone "a".
    assert_eq!(
        (memberlist.matches("\"AQIBYQ==\"").count(), memberlist.matches("\"AQEBYQ==\"").count()),
        (1, 1)
    );
    assert!(
        memberlist.contains("\"ZoneAwareRouting\":{\"Enabled\":true,\"Zone\":\"a\",\"Role\":\"bridge\"}}")
    );
    assert!(cluster.get("loki-0", "/ring").body.contains("\"zone\":\"b\\u003c\""));
}

#[test]
fn the_services_endpoint_matches_the_capture() {
    let sorted_lines = |text: &str| {
        let mut lines: Vec<_> = text.lines().map(String::from).collect();
        lines.sort();
        lines
    };
    let mut cluster = TestCluster::new(3, "127.0.0.21").run_until(35);
    let (simulated, real) = (cluster.get("loki-1", "/services"), load_capture("02_healthy/loki-1.services"));
    assert_eq!(simulated.content_type, real.content_type);
    assert_eq!(sorted_lines(&simulated.body), sorted_lines(&real.body));
}

#[test]
fn paths_that_a_target_does_not_serve_return_404() {
    let mut cluster = TestCluster::new(3, "127.0.0.21").run_until(35);
    for (path, capture) in [
        ("/ui/ring", "loki-1.ui_ring"),
        ("/partition-ring", "loki-1.partition-ring"),
        ("/ingest-limits/ring", "loki-1.ingest-limits_ring"),
    ] {
        cluster.assert_matches_capture(path, &format!("02_healthy/{capture}"));
    }
    assert_eq!(
        cluster.get("loki-1", RAW_RING_PATH.replace("ring&", "nothing&").as_str()).body,
        "value not found\n"
    );

    let scenario = serde_json::json!({
        "name": "targets", "until": "1m",
        "options": {"groups": [{"name": "frontend", "count": 1, "target": "query-frontend"},
                               {"name": "distributor", "count": 1, "target": "distributor"}]},
    });
    let mut cluster = TestCluster::from_scenario(&scenario).run_until(30);
    for (pod, path, status) in [
        ("frontend-0", "/ring", 404),
        ("frontend-0", "/scheduler/ring", 200),
        ("frontend-0", "/memberlist", 200),
        ("distributor-0", "/ring", 200),
        ("distributor-0", "/distributor/ring", 200),
        ("distributor-0", "/compactor/ring", 404),
        ("distributor-0", "/pattern/ring", 404),
    ] {
        assert_eq!(cluster.get(pod, path).status, status, "{pod} {path}");
    }
    assert_eq!(
        masked(&cluster.get("distributor-0", "/ring").body),
        "{\"shards\":null,\"now\":\"#-#-#T#:#:#.#Z\"}"
    );
}

#[test]
fn endpoints_report_disabled_rings_and_unused_memberlist() {
    let mut options = Options { store: ringside_engine::sim::StoreKind::Inmemory, ..Options::default() };
    options.lifecycler.rings = vec![];
    let mut cluster = TestCluster { simulation: Simulation::new(options, 1).unwrap() }.run_until(40);
    let memberlist = cluster.get("loki-0", "/memberlist");
    assert_eq!(
        (memberlist.content_type, &*memberlist.body),
        ("text/plain", "This instance doesn't use memberlist.")
    );
    assert!(!cluster.get("loki-0", "/metrics").body.contains("memberlist"));
    for (path, text) in [
        ("/ruler/ring", "<p>Ruler running with shards disabled</p>"),
        (
            "/distributor/ring",
            "<p>Not running with Global Rating Limit - ring not being used by the Distributor.</p>",
        ),
    ] {
        let response = cluster.get("loki-0", path);
        assert_eq!((response.status, response.content_type), (200, "text/html"));
        assert!(response.body.contains(text), "{}", response.body);
    }
    assert_eq!(cluster.get("loki-0", "/ring").body.matches("\"id\"").count(), 1);
}

#[test]
fn a_down_or_paused_pod_does_not_respond() {
    let down_message = "loki-3 is down";
    let mut cluster = TestCluster::new(3, "127.0.0.21");
    assert_eq!(cluster.get("loki-3", "/ring").body, down_message);
    let mut cluster = cluster.run_until(35).kill("loki-3").apply(Command::Pause { pod: "loki-2".into() });
    assert_eq!(
        cluster.get("loki-3", "/ready"),
        Response { status: 0, content_type: "", body: down_message.into() }
    );
    assert_eq!(cluster.get("loki-2", "/ready").body, "loki-2 is paused");
    assert_eq!(http_get(&mut cluster.simulation, 99, "/ring").status, 0);
}

#[test]
fn the_first_ready_request_starts_min_ready_duration() {
    let scenario = serde_json::json!({
        "name": "lazy", "until": "2m",
        "options": {"groups": [{"name": "loki", "count": 1}], "deployment": {"readiness_period": "0s"}},
    });
    let mut cluster = TestCluster::from_scenario(&scenario).run_until(60);
    let first_response = cluster.get("loki-0", "/ready");
    assert_eq!((first_response.status, first_response.content_type), (503, "text/plain; charset=utf-8"));
    assert!(
        first_response.body.starts_with("Ingester not ready: waiting for 15s"),
        "{}",
        first_response.body
    );
    assert_eq!(cluster.run_until(76).get("loki-0", "/ready").status, 200);
}
