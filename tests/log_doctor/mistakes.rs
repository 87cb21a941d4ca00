//! Mistakes that don't go away by waiting, and lines that are easily misread: each in a line or two, next to a similar one.

use ringside::doctor::logs::Verdict;

use crate::{expect, read, told};

fn at(seconds: u32, rest: &str) -> String {
    format!("ts=2026-11-22T10:{:02}:{:02}Z {rest}\n", seconds / 60, seconds % 60)
}

#[track_caller]
fn acts(text: &str, id: &str, facts: &[&str]) {
    expect(&read(text), Verdict::Act, id, facts);
}

#[track_caller]
fn does_not_act(text: &str) {
    let reading = read(text);
    assert_ne!(reading.verdict, Verdict::Act, "{}", told(&reading));
}

#[test]
fn dead_ingesters_are_not_missing_ones() {
    let push = |response: &str| {
        at(0, &format!("level=warn msg=\"POST /loki/api/v1/push (500) 1ms Response: {response}\""))
    };
    for word in ["replicas", "ingesters"] {
        let text = push(&format!("at least 1 live {word} required, could only find 0"));
        acts(&text, "few", &["`kubectl -n loki get pods`"]);
        assert!(!told(&read(&text)).contains("replication_factor"));
    }
    acts(&push("empty ring"), "few", &["`recovering from WAL`", "join_members"]);
}

#[test]
fn a_join_list_that_can_never_work_needs_action() {
    acts(
        &at(
            0,
            "level=error msg=\"failed to resolve members\" addrs=dns+loki-gossip err=\"missing port in address given for dns lookup: loki-gossip\"",
        ),
        "A51",
        &["dns+NAME:7946"],
    );
    let lookup = |port: u32| {
        at(
            0,
            &format!(
                "level=warn msg=\"Failed to resolve loki.logs:{port}: lookup loki.logs on 10.96.0.10:53: no such host\""
            ),
        )
    };
    acts(&lookup(3100), "A17", &["loki.logs:3100", "port 7946"]);
    does_not_act(&lookup(7946));
}

#[test]
fn dns_that_never_answers_is_the_cause_of_what_is_not_found() {
    let lookup = |second: u32, error: &str| {
        at(
            second,
            &format!(
                "level=warn msg=\"failed DNS A record lookup\" err=\"lookup scheduler.logs. on 10.96.0.10:53: {error}\""
            ),
        )
    };
    let silent = "read udp 10.0.0.2:44871->10.96.0.10:53: i/o timeout";
    let waits = at(3, "level=info msg=\"not ready: number of schedulers this worker is connected to is 0\"");
    acts(&(lookup(0, silent) + &waits + &lookup(10, silent)), "A60", &["port 53, UDP and TCP"]);
    does_not_act(&(lookup(0, silent) + &waits));
    does_not_act(&(lookup(0, "no such host") + &waits + &lookup(10, "no such host")));
}

#[test]
fn an_unknown_service_is_a_wrong_address() {
    let error = "rpc error: code = Unimplemented desc = unknown service";
    acts(&format!("{error} logproto.Pusher"), "G58", &["/ring", "127.0.0.1"]);
    let line = |address: &str| {
        at(
            0,
            &format!(
                "level=error msg=\"error processing requests from scheduler\" err=\"{error} schedulerpb.SchedulerForQuerier\" addr={address}"
            ),
        )
    };
    acts(&line("127.0.0.1:9095"), "G58", &["frontend_worker.frontend_address"]);
    acts(&line("10.0.0.1:9095"), "G58", &["memberlist.cluster_label"]);
    let merged =
        at(0, "level=error msg=\"failed to parse remote state: unknown codec for key\" codec=x key=y");
    acts(&format!("{merged}{error} cortex.Ingester"), "G58", &["/memberlist", "join_members"]);
    does_not_act(&merged);
}

#[test]
fn old_and_future_lines_point_at_clocks_and_not_at_limits() {
    let old = at(
        0,
        "level=warn err=\"entry with timestamp 2026-11-22 05:30:00 +0000 UTC ignored, reason: 'entry too far behind'\" msg=gRPC",
    );
    acts(&old, "H45", &["4h30m"]);
    assert!(!told(&read(&old)).contains("limits_config"));
    acts(
        "server returned HTTP status 400 Bad Request (400): entry has timestamp too new: 2026-11-23T00:00:00Z",
        "H46",
        &["`date -u`"],
    );
    let limit = |bytes: u32| {
        at(
            0,
            &format!(
                "level=error msg=\"write operation failed\" details=\"Ingestion rate limit exceeded for user a (limit: {bytes} bytes/sec)\""
            ),
        )
    };
    acts(&limit(8_738_133), "H42", &["ingestion_rate_strategy: global"]);
    assert!(!told(&read(&limit(4_194_304))).contains("ingestion_rate_strategy"));
}

#[test]
fn a_process_that_cannot_start_gets_its_own_reason() {
    acts(
        "panic: runtime error: index out of range [0] with length 0\n\ngoroutine 1 [running]:\n\
         github.com/grafana/loki/v3/pkg/loki.validateSchemaRequirements(0xc0)\n\t/src/loki/pkg/loki/validation.go:33 +0x712",
        "crash",
        &["schema_config"],
    );
    acts(
        "failed parsing config: /etc/loki/config.yaml: yaml: unmarshal errors:\n  line 28: field scrape_configs not found in type loki.Config",
        "config",
        &["Promtail"],
    );
    acts(
        &at(
            0,
            "level=error msg=\"error running loki\" err=\"open /var/loki/wal/0003: no space left on device\nerror initialising module: ingester\nmain.main\n\t/src/main.go:1\"",
        ),
        "exit",
        &["/var/loki/wal", "(ingester)"],
    );
    acts(
        "invalid tsdb path: /var/loki/tsdb-cache/loki_index_1/x\nerror initialising module: store\nmain.main\n",
        "exit",
        &["invalid tsdb path", "(store)", "schema_config"],
    );
    let taken = |addresses: &str| {
        at(
            0,
            &format!(
                "level=warn msg=\"module failed with error\" module=memberlist-kv err=\"service &{{0xc0 {{[{addresses}] 7946 5000 }} 10}} failed: failed to create transport: failed to start TCP listener on \\\"10.0.0.1\\\" port 7946: listen tcp 10.0.0.1:7946: bind: address already in use\""
            ),
        )
    };
    acts(&taken("10.0.0.1 10.0.0.1"), "exit", &["10.0.0.1", "-memberlist.bind-addr"]);
    acts(&taken("10.0.0.1 127.0.0.1"), "A23", &["`ss -ltnp`"]);
}

#[test]
fn a_configured_interface_is_told_from_the_defaults() {
    let line = |name: &str| {
        at(0, &format!("level=warn msg=\"no addresses found for interface\" inf={name} err=null"))
    };
    expect(&read(&line("bond0")), Verdict::Look, "G32", &["bond0", "-- ip addr`"]);
    assert_eq!(read(&line("en0")).verdict, Verdict::NothingFound);
    let exits = at(
        1,
        "level=error msg=\"error running loki\" err=\"No address found for [eth0 en0]\nfailed to get frontend address\"",
    );
    acts(&(line("eth0") + &exits), "G31", &["-- ip addr`", "common.instance_interface_names"]);
}

#[test]
fn an_ingester_without_tokens_gets_no_logs() {
    let found = |state: &str, tokens: u32| {
        at(
            0,
            &format!(
                "level=info msg=\"existing entry found in ring\" state={state} tokens={tokens} ring=ingester"
            ),
        )
    };
    acts(&found("ACTIVE", 0), "E11", &["/ring"]);
    acts(&found("JOINING", 0), "E11", &["/ring"]);
    does_not_act(&found("ACTIVE", 128));
    does_not_act(&found("PENDING", 0));
    does_not_act(
        &(found("JOINING", 0)
            + &at(1, "level=info msg=\"auto-joining cluster after timeout\" ring=ingester")),
    );
}

#[test]
fn an_unwanted_result_is_harmless_only_while_queries_work() {
    let notify = at(
        1,
        "level=error msg=\"error notifying frontend about finished query\" err=\"rpc error: code = Canceled desc = context canceled\" frontend=192.0.2.20:9096",
    );
    let query = |status: u32| {
        at(
            0,
            &format!(
                "level=info component=querier query=\"{{}}\" query_type=filter status={status} returned_lines=0"
            ),
        )
    };
    acts(&(query(500) + &notify), "H44", &["192.0.2.20:9096", "frontend.address"]);
    does_not_act(&(query(200) + &notify));
}

#[test]
fn several_silent_members_are_a_blocked_port_and_one_is_a_slow_member() {
    let ping = |second: u32, peer: &str| {
        at(
            second,
            &format!(
                "level=error msg=\"Failed fallback ping: read tcp 10.0.0.1:38152->{peer}:7946: i/o timeout\""
            ),
        )
    };
    acts(&(ping(0, "10.0.0.2") + &ping(8, "10.0.0.3")), "B11", &["networkpolicy"]);
    does_not_act(&(ping(0, "10.0.0.2") + &ping(8, "10.0.0.2")));
}

#[test]
fn what_helm_refuses_is_named() {
    let refused = |what: &str| {
        format!("Error: INSTALLATION FAILED: execution error at (loki/templates/validate.yaml:31:4): {what}")
    };
    acts(
        &refused("You have more than zero replicas configured for both"),
        "H47",
        &["deploymentMode: Monolithic", "read.replicas"],
    );
    acts(&refused("Please define loki.storage.bucketNames.chunks"), "H73", &["loki.storage.bucketNames"]);
}

#[test]
fn lines_are_read_in_the_forms_in_which_people_quote_them() {
    for text in [
        "ERR ratestore.go:109 > | err=empty ring msg=error getting ingester clients ts=2026-11-22T10:00:00Z",
        "- `error getting ingester clients` err=`empty ring`",
        "`level=error msg=\"error getting ingester clients\" err=\"empty ring\"`",
    ] {
        assert_eq!(crate::id_of(text).as_deref(), Some("G07"), "{text}");
    }
    let push = "WRN logging.go:128 > | msg=POST /loki/api/v1/push (500) 1ms Response: \"empty ring\\n\" ws: false; User-Agent: Alloy/v1.5.0 (linux; rpm)";
    acts(push, "few", &["`recovering from WAL`", "pushes"]);
}
