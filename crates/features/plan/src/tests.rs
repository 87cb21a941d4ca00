//! Tests of "Before you merge" plans: their verdicts, texts, links and error handling.

use std::fmt::Write as _;

use ringside_engine::base::time::Instant;
use ringside_simulator::share::RunLink;
use ringside_testing::snapshots::assert_snapshots;
use ringside_testing::sweep;

use super::*;

const SCALABLE_VALUES: &str = "deploymentMode: SimpleScalable
loki:
  image: {tag: 3.7.2}
  storage: {type: s3, bucketNames: {chunks: a, ruler: b}}
  useTestSchema: true
write:
  replicas: 3
read: {replicas: 2}
backend: {replicas: 3}
";
/// A values file with three zones that restart in parallel.
const ZONED_VALUES: &str = "deploymentMode: Distributed
loki:
  image: {tag: 3.7.2}
  storage: {type: s3, bucketNames: {chunks: a, ruler: b}}
  useTestSchema: true
ingester:
  replicas: 6
  persistence: {enabled: true}
  zoneAwareReplication: {enabled: true}
rollout_operator:
  enabled: false
distributor: {replicas: 2}
querier: {replicas: 2}
queryFrontend: {replicas: 2}
write: {replicas: 0}
read: {replicas: 0}
backend: {replicas: 0}
";
const SINGLE_BINARY_VALUES: &str = "deploymentMode: Monolithic
loki:
  image: {tag: 3.7.2}
  storage: {type: s3, bucketNames: {chunks: a, ruler: b}}
  useTestSchema: true
  commonConfig: {replication_factor: 1}
singleBinary:
  replicas: 1
write: {replicas: 0}
read: {replicas: 0}
backend: {replicas: 0}
";
// Edits for `apply_edits`, as (old text, new text) pairs.
const NEW_IMAGE: (&str, &str) = ("3.7.2", "3.7.6");
const THREE_REPLICAS: (&str, &str) = ("replicas: 6", "replicas: 3");
const NO_ZONES: (&str, &str) =
    ("zoneAwareReplication: {enabled: true}", "zoneAwareReplication: {enabled: false}");
const ENABLE_OPERATOR: [(&str, &str); 2] = [
    ("operator:\n  enabled: false", "operator:\n  enabled: true"),
    ("ingester:", "ingester:\n  strategy: {type: OnDelete}"),
];

fn apply_edits(text: &str, edits: &[(&str, &str)]) -> String {
    edits.iter().fold(text.to_owned(), |text, (from, to)| {
        assert!(text.contains(from), "{from}");
        text.replacen(from, to, 1)
    })
}

fn plan_request(old: &str, new: &str) -> PlanRequest {
    // Short WAL replays and flushes keep the simulation fast.
    let settings =
        [("wal_replay", "5"), ("flush_time", "5")].map(|(key, value)| (key.to_owned(), value.to_owned()));
    PlanRequest { old: old.into(), new: new.into(), settings: settings.into(), ..PlanRequest::default() }
}

/// Renders the text of a plan for the snapshot.
fn snapshot_text(plan: &Plan) -> String {
    let Plan { verdict, headline, reason, rows, fix, order: manual_steps, .. } = plan;
    let mut text = format!("{verdict:?}: {headline}\n  {reason}\n");
    for PlanRow { what: label, now, after, is_worse, line, because: cause, .. } in rows {
        let format_cell = |value: &Option<String>| value.clone().unwrap_or_else(|| "-".into());
        let (worse_marker, line_suffix) = (
            if *is_worse { "!" } else { " " },
            line.map_or_else(String::new, |line| format!(", line {line}")),
        );
        let _ = writeln!(
            text,
            "  {worse_marker} {label}: {} > {} ({cause}{line_suffix})",
            format_cell(now),
            format_cell(after)
        );
    }
    if let Some(fix) = fix {
        let _ = writeln!(text, "  {}\n    {}", fix.headline, fix.lines.join("\n    "));
    }
    manual_steps.iter().for_each(|step| text += &format!("  - {step}\n"));
    text
}

fn zoned_values(edits: &[(&str, &str)]) -> String {
    apply_edits(ZONED_VALUES, edits)
}

/// An edit that inserts a setting under `loki`. It replaces `useTestSchema`, so `setting` must end with that
/// key.
fn insert_loki_setting(setting: &str) -> (&str, &str) {
    ("  useTestSchema", setting)
}

fn values_with_operator() -> String {
    zoned_values(&ENABLE_OPERATOR)
}

fn values_without_zones() -> String {
    format!(
        "# helm.sh/chart: loki-6.55.0\n{}",
        zoned_values(&[NO_ZONES, ("{enabled: true}", "{enabled: false}")])
    )
}

fn values_with_one_copy() -> String {
    apply_edits(
        &values_without_zones(),
        &[insert_loki_setting("  commonConfig: {replication_factor: 1}\n  useTestSchema")],
    )
}

fn values_after_migration() -> String {
    apply_edits(
        &values_without_zones(),
        &[("zoneAwareReplication: {enabled: false}", "zoneAwareReplication: {enabled: true}")],
    )
}

fn values_during_migration(path_flags: &str) -> String {
    let migration =
        format!("zoneAwareReplication: {{enabled: true, migration: {{enabled: true{path_flags}}}}}");
    apply_edits(&values_without_zones(), &[("zoneAwareReplication: {enabled: false}", &migration)])
}

/// A test case: its name, the old values file and the new values file.
type PlanCase = (&'static str, String, String);

/// Changes that restart pods in small clusters, and are therefore tested with the full simulation.
fn simulated_changes() -> Vec<PlanCase> {
    vec![
        (
            "a new image, zones side by side",
            zoned_values(&[THREE_REPLICAS]),
            zoned_values(&[THREE_REPLICAS, NEW_IMAGE]),
        ),
        (
            "a new image, zones and the operator",
            apply_edits(&values_with_operator(), &[THREE_REPLICAS]),
            apply_edits(&values_with_operator(), &[THREE_REPLICAS, NEW_IMAGE]),
        ),
        (
            "a new image, simple scalable",
            SCALABLE_VALUES.to_owned(),
            apply_edits(SCALABLE_VALUES, &[NEW_IMAGE]),
        ),
        (
            "a new image, a single binary",
            SINGLE_BINARY_VALUES.to_owned(),
            apply_edits(SINGLE_BINARY_VALUES, &[NEW_IMAGE]),
        ),
        (
            "replication factor 3 to 1",
            SCALABLE_VALUES.to_owned(),
            apply_edits(
                SCALABLE_VALUES,
                &[insert_loki_setting("  commonConfig: {replication_factor: 1}\n  useTestSchema")],
            ),
        ),
        (
            "6 ingesters to 3 without zones",
            apply_edits(SCALABLE_VALUES, &[("replicas: 3", "replicas: 6")]),
            SCALABLE_VALUES.to_owned(),
        ),
        (
            "the mode is not set, chart 6 to 18",
            "# helm.sh/chart: loki-6.55.0\n".to_owned()
                + &apply_edits(SCALABLE_VALUES, &[("deploymentMode: SimpleScalable\n", "")]),
            "# helm.sh/chart: loki-18.11.0\n".to_owned()
                + &apply_edits(SCALABLE_VALUES, &[("deploymentMode: SimpleScalable\n", "")]),
        ),
        ("one file alone", String::new(), zoned_values(&[THREE_REPLICAS])),
        (
            "a new image while ingesters move to zones",
            values_during_migration(""),
            apply_edits(&values_during_migration(""), &[NEW_IMAGE]),
        ),
        (
            "a new image while only pushes know the zones",
            values_during_migration(", writePath: true"),
            apply_edits(&values_during_migration(", writePath: true"), &[NEW_IMAGE]),
        ),
    ]
}

fn scaling_changes() -> Vec<PlanCase> {
    vec![
        (
            "3 ingesters to 2",
            SCALABLE_VALUES.to_owned(),
            apply_edits(SCALABLE_VALUES, &[("replicas: 3", "replicas: 2")]),
        ),
        (
            "3 ingesters to 6",
            SCALABLE_VALUES.to_owned(),
            apply_edits(SCALABLE_VALUES, &[("replicas: 3", "replicas: 6")]),
        ),
        ("6 ingesters to 3 in zones", ZONED_VALUES.to_owned(), zoned_values(&[THREE_REPLICAS])),
        (
            "9 ingesters to 6 in zones",
            zoned_values(&[("replicas: 6", "replicas: 9")]),
            ZONED_VALUES.to_owned(),
        ),
        (
            "4 ingesters to 6 in zones",
            zoned_values(&[("replicas: 6", "replicas: 4")]),
            ZONED_VALUES.to_owned(),
        ),
        (
            "6 ingesters to 5 with 1 copy, chart 6.55",
            values_with_one_copy(),
            apply_edits(&values_with_one_copy(), &[("replicas: 6", "replicas: 5")]),
        ),
        (
            "6 ingesters to 5 with 3 copies, chart 6.55",
            values_without_zones(),
            apply_edits(&values_without_zones(), &[("replicas: 6", "replicas: 5")]),
        ),
        (
            "6 ingesters to 3 with 3 copies, chart 6.55",
            values_without_zones(),
            apply_edits(&values_without_zones(), &[THREE_REPLICAS]),
        ),
    ]
}

fn zone_changes() -> Vec<PlanCase> {
    vec![
        ("zones on", zoned_values(&[NO_ZONES]), ZONED_VALUES.to_owned()),
        ("zones off", ZONED_VALUES.to_owned(), zoned_values(&[NO_ZONES])),
        (
            "zones, step 1: new ingesters beside the old ones",
            apply_edits(&values_without_zones(), &[]),
            values_during_migration(""),
        ),
        (
            "zones, step 2: writePath",
            values_during_migration(""),
            values_during_migration(", writePath: true"),
        ),
        (
            "zones, step 3: readPath",
            values_during_migration(", writePath: true"),
            values_during_migration(", writePath: true, readPath: true"),
        ),
        (
            "zones, step 4: only those in zones",
            values_during_migration(", writePath: true, readPath: true"),
            values_after_migration(),
        ),
        ("zones, from step 1 to the end", values_during_migration(""), values_after_migration()),
    ]
}

fn ring_setting_changes() -> Vec<PlanCase> {
    vec![
        (
            "replication factor 1 to 3",
            apply_edits(
                SCALABLE_VALUES,
                &[insert_loki_setting("  commonConfig: {replication_factor: 1}\n  useTestSchema")],
            ),
            SCALABLE_VALUES.to_owned(),
        ),
        (
            "heartbeat_timeout 1m to 10s",
            values_with_operator(),
            apply_edits(
                &values_with_operator(),
                &[insert_loki_setting(
                    "  ingester: {lifecycler: {ring: {heartbeat_timeout: 10s}}}\n  useTestSchema",
                )],
            ),
        ),
        (
            "heartbeat_timeout 10s for all rings",
            values_with_operator(),
            apply_edits(
                &values_with_operator(),
                &[insert_loki_setting("  commonConfig: {ring: {heartbeat_timeout: 10s}}\n  useTestSchema")],
            ),
        ),
        (
            "memberlist to Consul",
            values_with_operator(),
            apply_edits(
                &values_with_operator(),
                &[insert_loki_setting(
                    "  commonConfig: {ring: {kvstore: {store: consul, consul: {host: consul}}}}\n  useTestSchema",
                )],
            ),
        ),
        (
            "a cluster label",
            values_with_operator(),
            apply_edits(
                &values_with_operator(),
                &[insert_loki_setting("  extraMemberlistConfig: {cluster_label: prod}\n  useTestSchema")],
            ),
        ),
        (
            "autoforget",
            SCALABLE_VALUES.to_owned(),
            apply_edits(
                SCALABLE_VALUES,
                &[insert_loki_setting("  ingester: {autoforget_unhealthy: true}\n  useTestSchema")],
            ),
        ),
        (
            "a template",
            SCALABLE_VALUES.to_owned(),
            apply_edits(
                SCALABLE_VALUES,
                &[insert_loki_setting(
                    "  commonConfig: {replication_factor: \"${FACTOR}\"}\n  useTestSchema",
                )],
            ),
        ),
    ]
}

fn other_changes() -> Vec<PlanCase> {
    vec![
        (
            "a new image that waits for deleted pods",
            zoned_values(&ENABLE_OPERATOR[1..]),
            apply_edits(&zoned_values(&ENABLE_OPERATOR[1..]), &[NEW_IMAGE]),
        ),
        (
            "chart 6.30 to 18.11, zones",
            format!("# helm.sh/chart: loki-6.30.0\n{ZONED_VALUES}"),
            format!("# helm.sh/chart: loki-18.11.0\n{ZONED_VALUES}"),
        ),
        (
            "a new image, chart 6.55, volumes that go with their pods",
            format!(
                "# helm.sh/chart: loki-6.55.0\n{}",
                zoned_values(&[("{enabled: true}", "{enabled: false}")])
            ),
            format!(
                "# helm.sh/chart: loki-6.55.0\n{}",
                zoned_values(&[("{enabled: true}", "{enabled: false}"), NEW_IMAGE])
            ),
        ),
        ("only a comment", ZONED_VALUES.to_owned(), format!("# Ask before you change this.\n{ZONED_VALUES}")),
        (
            "runtime configuration",
            ZONED_VALUES.to_owned(),
            zoned_values(&[insert_loki_setting(
                "  runtimeConfig: {overrides: {a: {retention_period: 24h}}}\n  useTestSchema",
            )]),
        ),
        (
            "limits",
            values_with_operator(),
            apply_edits(
                &values_with_operator(),
                &[insert_loki_setting("  limits_config: {retention_period: 744h}\n  useTestSchema")],
            ),
        ),
        (
            "persistence off",
            values_with_operator(),
            apply_edits(&values_with_operator(), &[("{enabled: true}", "{enabled: false}")]),
        ),
        (
            "more memory for queriers",
            ZONED_VALUES.to_owned(),
            zoned_values(&[("querier: {", "querier: {resources: {limits: {memory: 2Gi}}, ")]),
        ),
    ]
}

#[test]
fn simulated_plans_match_their_snapshots() {
    let cases = simulated_changes()
        .into_iter()
        .map(|(name, old, new)| (name, snapshot_text(&plan_request(&old, &new).plan().unwrap())));
    assert_snapshots("plan/simulated", cases);
}

#[test]
fn preliminary_plans_match_their_snapshots() {
    let changes = [scaling_changes(), zone_changes(), ring_setting_changes(), other_changes()].concat();
    let cases = changes
        .into_iter()
        .map(|(name, old, new)| (name, snapshot_text(&plan_request(&old, &new).preliminary_plan().unwrap())));
    assert_snapshots("plan/preliminary", cases);
}

#[test]
fn a_diff_gives_the_same_plan_as_two_files() {
    let new = apply_edits(SCALABLE_VALUES, &[("replicas: 3", "replicas: 2")]);
    let diff =
        "--- a/values.yaml\n+++ b/values.yaml\n@@ -6,2 +6,2 @@\n write:\n-  replicas: 3\n+  replicas: 2\n";
    let expected = plan_request(SCALABLE_VALUES, &new).preliminary_plan().unwrap();
    assert_eq!(expected.verdict, PlanVerdict::Worse);
    for (old, new) in [(SCALABLE_VALUES, diff), (&*new, diff), (diff, SCALABLE_VALUES)] {
        assert_eq!(plan_request(old, new).preliminary_plan().unwrap(), expected);
    }
}

#[test]
fn invalid_input_gives_an_error_with_advice() {
    let error_message =
        |old: &str, new: &str| plan_request(old, new).preliminary_plan().unwrap_err().to_string();
    assert!(error_message(SCALABLE_VALUES, "a: [1").starts_with("new: "));
    assert!(error_message("groups: []\n", SCALABLE_VALUES).starts_with("old: "));
    assert!(error_message("", "@@ -1 +1 @@\n-a\n+b\n").contains("the whole file"));
    assert!(error_message(SCALABLE_VALUES, "common: {replication_factor: 3}\n").contains("one kind"));
    let setting_error = |key: &str, value: &str| {
        let settings = [(key.to_owned(), value.to_owned())].into();
        PlanRequest { settings, ..plan_request(SCALABLE_VALUES, SCALABLE_VALUES) }
            .preliminary_plan()
            .unwrap_err()
            .to_string()
    };
    assert!(
        setting_error("wal_replay", "soon")
            .starts_with("wal_replay: \"soon\" is not allowed; it takes a number")
    );
    assert!(setting_error("replicas", "3").contains("there are wal_replay"));
    assert!(setting_error("chart_version", "newest").contains("18.11.0"));
}

#[test]
fn damaged_files_do_not_cause_a_panic() {
    for end in (0..ZONED_VALUES.len()).step_by(sweep::size(197, 41)) {
        let _ = plan_request(&ZONED_VALUES[..end], ZONED_VALUES).preliminary_plan();
        let _ = plan_request(SCALABLE_VALUES, &ZONED_VALUES[end..]).preliminary_plan();
        let _ =
            plan_request(&ZONED_VALUES[end..], &ZONED_VALUES.replace("replicas: 6", "replicas: 99999999"))
                .preliminary_plan();
    }
    let _ = respond(r#"{"plan": {"link": "x"}}"#);
}

#[test]
fn a_new_key_is_named_as_unchecked_even_if_another_section_has_one_like_it() {
    let reason = |setting: &str| {
        let new = SCALABLE_VALUES.replace("  useTestSchema", &format!("  {setting}\n  useTestSchema"));
        plan_request(SCALABLE_VALUES, &new).plan().unwrap().reason
    };

    assert!(reason("querier: {heartbeat_timeout: 2m}").contains("check loki.querier.heartbeat_timeout"));
    assert!(!reason("commonConfig: {ring: {heartbeat_timeout: 2m}}").contains("-verify-config"));
}

#[test]
fn an_ineffective_store_change_is_reported() {
    let new = apply_edits(
        SCALABLE_VALUES,
        &[("  useTestSchema", "  commonConfig: {ring: {kvstore: {store: consul}}}\n  useTestSchema")],
    );
    let plan = plan_request(SCALABLE_VALUES, &new).preliminary_plan().unwrap();
    assert!(plan.reason.contains("the ring stays in memberlist"), "{}", plan.reason);
}

#[test]
fn ring_status_reveals_unhealthy_ingesters_and_a_size_mismatch() {
    let entry_json = |pod: usize, state: &str| {
        let tokens: Vec<_> = (0..8_u32).map(|token| token * 500_000_007 + pod as u32 * 90_000_007).collect();
        format!(
            r#"{{"id":"write-{pod}","state":"{state}","address":"10.0.0.{pod}:9095","timestamp":"2026-01-01T00:00:00Z","zone":"","tokens":{tokens:?}}}"#
        )
    };
    let ring_json = |last_state: &str| {
        let entries = [entry_json(0, "ACTIVE"), entry_json(1, "ACTIVE"), entry_json(2, last_state)].join(",");
        Some(format!(r#"{{"shards":[{entries}],"now":"2026-01-01T00:00:01Z"}}"#))
    };
    let new_values = apply_edits(SCALABLE_VALUES, &[NEW_IMAGE]);
    let plan_with_last_state = |last_state: &str| {
        PlanRequest { ring: ring_json(last_state), ..plan_request(SCALABLE_VALUES, &new_values) }
            .preliminary_plan()
            .unwrap()
    };
    assert_eq!(plan_with_last_state("ACTIVE").verdict, PlanVerdict::Safe);
    let unhealthy_plan = plan_with_last_state("UNHEALTHY");
    assert!(unhealthy_plan.headline.contains("write-2 is not ACTIVE"), "{}", unhealthy_plan.headline);
    let larger_values = apply_edits(SCALABLE_VALUES, &[("replicas: 3", "replicas: 6")]);
    let mismatched_plan = PlanRequest {
        ring: ring_json("ACTIVE"),
        ..plan_request(&larger_values, &apply_edits(&larger_values, &[NEW_IMAGE]))
    }
    .preliminary_plan()
    .unwrap();
    assert_eq!(mismatched_plan.verdict, PlanVerdict::Unknown, "{}", mismatched_plan.headline);
}

#[test]
fn ring_status_shows_whether_new_zones_are_ready_for_pushes() {
    let migration_values = |path_flags: &str| {
        let migration = format!("{{enabled: true, migration: {{enabled: true{path_flags}}}}}");
        apply_edits(
            ZONED_VALUES,
            &[
                THREE_REPLICAS,
                ("zoneAwareReplication: {enabled: true}", &format!("zoneAwareReplication: {migration}")),
            ],
        )
    };
    let name_suffixes = ["0", "1", "2", "zone-a-0", "zone-b-0", "zone-c-0"];
    let headline = |last_state: &str| {
        let entry_json = |(index, name): (usize, &str)| {
            let state = if index == 5 { last_state } else { "ACTIVE" };
            let tokens: Vec<_> =
                (0..8_u32).map(|token| token * 500_000_007 + index as u32 * 90_000_007).collect();
            format!(
                r#"{{"id":"loki-ingester-{name}","state":"{state}","address":"10.0.0.{index}:9095","timestamp":"2026-01-01T00:00:00Z","zone":"","tokens":{tokens:?}}}"#
            )
        };
        let entries = name_suffixes.into_iter().enumerate().map(entry_json).collect::<Vec<_>>().join(",");
        let ring = Some(format!(r#"{{"shards":[{entries}],"now":"2026-01-01T00:00:01Z"}}"#));
        PlanRequest { ring, ..plan_request(&migration_values(""), &migration_values(", writePath: true")) }
            .preliminary_plan()
            .unwrap()
            .headline
    };
    assert!(headline("JOINING").contains("whether the new ingesters are ACTIVE"), "{}", headline("JOINING"));
    assert!(!headline("ACTIVE").contains("ACTIVE"), "{}", headline("ACTIVE"));
}

#[test]
fn untrusted_text_is_escaped_in_markdown_and_links_have_no_secrets() {
    let new =
        apply_edits(SCALABLE_VALUES, &[NEW_IMAGE, ("ruler: b", "ruler: \"<img src=x> @team hunter2\"")]);
    let request =
        PlanRequest { new_name: "](http://evil) <b>.yaml".into(), ..plan_request(SCALABLE_VALUES, &new) };
    let plan = request.preliminary_plan().unwrap();
    let markdown = plan.to_markdown("https://ringside.example/");
    assert!(
        !markdown.contains("<img") && !markdown.contains("<b>") && !markdown.contains("hunter2"),
        "{markdown}"
    );
    let full_markdown = request.plan().unwrap().to_markdown("https://ringside.example/");
    assert!(full_markdown.contains("(https://ringside.example/whatif/plan.html#"), "{full_markdown}");
    let decoded_request = PlanRequest::from_link(&request.to_link().unwrap()).unwrap();
    assert!(
        !decoded_request.new.contains("hunter2") && decoded_request.new.contains("3.7.6"),
        "{}",
        decoded_request.new
    );
    assert_eq!(decoded_request.preliminary_plan().unwrap().headline, plan.headline);
    assert!(PlanRequest::from_link("AAAA").unwrap_err().to_string().contains("damaged"));
}

#[test]
fn worker_applies_the_fix_and_keeps_comments() {
    let old = zoned_values(&[THREE_REPLICAS, ("  enabled: false", "  enabled: false # Why")])
        + "# helm.sh/chart: loki-18.11.0\n";
    let plan = plan_request(&old, &apply_edits(&old, &[NEW_IMAGE]));
    let request = serde_json::json!({ "plan": plan, "first": true, "fix": true });
    let response: serde_json::Value = serde_json::from_str(&respond(&request.to_string())).unwrap();
    assert_eq!((&response["verdict"], &response["asked"]["old"]), (&"worse".into(), &old.into()));
    assert!(response["headline"].as_str().unwrap().contains("CRDs"), "{response}");
    assert!(response["asked"]["new"].as_str().unwrap().contains("enabled: true # Why"), "{response}");
}

#[test]
fn linked_simulations_show_the_failures_that_their_rows_predict() {
    let plan =
        plan_request(ZONED_VALUES, &apply_edits(ZONED_VALUES, &[NEW_IMAGE])).preliminary_plan().unwrap();
    for row in plan.rows.iter().filter(|row| row.key.starts_with("lose")) {
        let permalink = RunLink::from_query_string(row.watch.as_ref().unwrap()).unwrap().unwrap();
        let mut simulation = permalink.scenario.start().unwrap();
        simulation.run_until(Instant::from_nanos(permalink.at.nanos() + 5_000_000_000));
        let totals = simulation.world.ledger.tally;
        // Losing one zone is tolerated. The other links simulate one loss more than the cluster tolerates.
        let has_failures = totals.pushes_failed + totals.queries_failed > 0;
        assert_eq!(has_failures, row.key != "lose_zone", "{}: {totals:?}", row.key);
        assert!(totals.queries_ok > 0, "{}", row.key);
    }
}

/// `SCALABLE_VALUES` wrapped in a Flux `HelmRelease` of the given chart and version.
fn flux_release(chart: &str, version: &str) -> String {
    let values: String = SCALABLE_VALUES.lines().map(|line| format!("    {line}\n")).collect();
    format!(
        "kind: HelmRelease\nspec:\n  suspend: false\n  chart: {{spec: {{chart: {chart}, version: {version}}}}}\n  values:\n{values}"
    )
}

fn terraform_release() -> String {
    format!(
        "resource \"helm_release\" \"loki\" {{\n  chart = \"loki\"\n  version = \"6.54.0\"\n  namespace = \"a\"\n  values = [<<EOT\n{SCALABLE_VALUES}EOT\n  ]\n}}\n"
    )
}

#[test]
fn unanalyzed_difference_is_reported_and_never_safe() {
    for (old, edit, expected_location) in [
        (
            format!("{SCALABLE_VALUES}---\nkind: A\nspec: {{replicas: 5}}\n"),
            ("5}", "1}"),
            "spec.replicas in document 2",
        ),
        (format!("{SCALABLE_VALUES}---\na: b\n"), ("---\na: b\n", ""), "document 2 of the old file"),
        (flux_release("loki", "6.55.0"), ("suspend: false", "suspend: true"), "spec.suspend"),
        (flux_release("loki", "6.x"), ("6.x", "7.x"), "spec.chart.spec.version"),
        (terraform_release(), ("\"a\"", "\"b\""), "line 4"),
        (
            format!("{SCALABLE_VALUES}{{{{ if .a }}}}\ntest: {{}}\n{{{{ end }}}}\n"),
            ("if .a", "if .b"),
            "line 10",
        ),
        (format!("{SCALABLE_VALUES}gateway:\n  replicas: ${{A}}\n"), ("${A}", "${B}"), "gateway.replicas"),
        (SCALABLE_VALUES.to_owned(), ("  replicas: 3", "  replicas: 0x1"), "write.replicas"),
    ] {
        let new = apply_edits(&old, &[edit]);
        for new in [apply_edits(&new, &[("read: {replicas: 2}", "read: {replicas: 4}")]), new] {
            let plan = plan_request(&old, &new).preliminary_plan().unwrap();
            assert_eq!(plan.verdict, PlanVerdict::Unknown, "{new}");
            assert!(plan.unknown.iter().any(|note| note.contains("The change in")), "{:?}", plan.unknown);
        }
        let plan = plan_request(&old, &apply_edits(&old, &[edit])).preliminary_plan().unwrap();
        assert!(plan.to_text().contains(expected_location), "{expected_location}: {}", plan.to_text());
    }
    let command =
        "helm upgrade loki grafana/loki --set deploymentMode=SimpleScalable,write.replicas=3,write.kind=A\n";
    let new = apply_edits(command, &[("=3", "=4"), ("=A", "=B")]);
    assert_eq!(plan_request(command, &new).preliminary_plan().unwrap().verdict, PlanVerdict::Unknown);
}

#[test]
fn comments_layout_and_chart_version_changes_are_safe() {
    let release = flux_release("loki", "6.54.0");
    let secret = "kind: Secret\ndata: {a: b, c: d}\n";
    let reordered_secret = "# Why\ndata:\n  c: 'd'\n  a: b\nkind: Secret\n";
    for (old, new) in [
        (format!("{release}---\n{secret}"), format!("---\n{reordered_secret}---\n{release}---\n")),
        (release.clone(), release.replace('\n', "\r\n")),
        (release, flux_release("loki", "6.55.0")),
        (
            terraform_release(),
            apply_edits(&terraform_release(), &[("  chart = \"loki\"", "  # Why\n  chart   = \"loki\"")]),
        ),
        (terraform_release(), apply_edits(&terraform_release(), &[("6.54.0", "6.55.0")])),
    ] {
        let plan = plan_request(&old, &new).preliminary_plan().unwrap();
        assert_eq!(plan.verdict, PlanVerdict::Safe, "{new}: {}", plan.headline);
    }
}

#[test]
fn loki_values_are_found_among_those_of_other_charts() {
    let tempo_release = flux_release("tempo-distributed", "1.0.0")
        .replace("    write:\n      replicas: 3\n", "    ingester: {replicas: 2}\n");
    let structured_config_values = apply_edits(
        SCALABLE_VALUES,
        &[("  useTestSchema", "  structuredConfig: {limits_config: {}}\n  useTestSchema")],
    );
    for old in [
        format!("{tempo_release}---\n{}", flux_release("loki", "6.55.0")),
        structured_config_values + "compactor: {enabled: true}\n",
    ] {
        let plan = plan_request(&old, &apply_edits(&old, &[("  replicas: 3", "  replicas: 1")]))
            .preliminary_plan()
            .unwrap();
        assert_eq!(plan.verdict, PlanVerdict::Worse, "{old}: {}", plan.headline);
    }
}

#[test]
fn names_with_shell_syntax_are_kept_out_of_commands() {
    let old = format!("{ZONED_VALUES}fullnameOverride: a$(b)\n");
    let new = apply_edits(&old, &[("persistence: {enabled: true", "persistence: {enabled: false")]);
    let manual_steps = plan_request(&old, &new).preliminary_plan().unwrap().order;
    assert!(manual_steps[0].contains("--cascade=orphan STATEFULSET"), "{manual_steps:?}");
}

const ON_DISK: (&str, &str) = ("type: s3, bucketNames: {chunks: a, ruler: b}", "type: filesystem");

fn preliminary_text(old: &str, new: &str) -> String {
    plan_request(old, new).preliminary_plan().unwrap().to_text()
}

#[test]
fn a_change_of_mode_warns_if_the_chart_may_delete_the_single_binarys_claim() {
    let kept = ("  replicas: 1", "  replicas: 1\n  persistence: {enableStatefulSetAutoDeletePVC: false}");
    for (chart, edits, is_deleted) in [
        ("# helm.sh/chart: loki-6.55.0\n", &[][..], true),
        ("", &[], true),
        ("# helm.sh/chart: loki-18.11.0\n", &[], false),
        ("# helm.sh/chart: loki-6.55.0\n", &[kept], false),
    ] {
        let old =
            apply_edits(SINGLE_BINARY_VALUES, &[&[("Monolithic", "SingleBinary"), ON_DISK], edits].concat());

        let text = preliminary_text(&format!("{chart}{old}"), &format!("{chart}{SCALABLE_VALUES}"));

        assert_eq!(text.contains("delete all logs with the volume claim"), is_deleted, "{text}");
    }
}

#[test]
fn a_pod_with_its_chunks_on_an_empty_dir_is_not_told_to_flush_and_restart() {
    let on_empty_dir = ("  replicas: 1", "  replicas: 1\n  persistence: {enabled: false}");
    let chart = ("deploymentMode: Monolithic", "# helm.sh/chart: loki-6.55.0\ndeploymentMode: SingleBinary");
    let old = apply_edits(SINGLE_BINARY_VALUES, &[chart, ON_DISK, on_empty_dir]);
    for edit in [NEW_IMAGE, ("enabled: false", "enabled: true")] {
        let text = preliminary_text(&old, &apply_edits(&old, &[edit]));

        assert!(text.contains("loses all stored logs") && !text.contains("POST"), "{text}");
    }
}

#[test]
fn turning_the_operator_on_asks_for_its_crds() {
    let plan = plan_request(ZONED_VALUES, &zoned_values(&ENABLE_OPERATOR)).preliminary_plan().unwrap();

    assert!(plan.verdict == PlanVerdict::Worse && plan.headline.contains("CRDs"), "{}", plan.headline);
}

#[test]
fn nothing_retries_queries_while_the_last_single_binary_restarts() {
    let values = format!("{SINGLE_BINARY_VALUES}# helm.sh/chart: loki-18.11.0\n");
    let old = values.replace("replicas: 1", "replicas: 2");
    let new = values.replace(NEW_IMAGE.0, NEW_IMAGE.1);
    let comparison = PlanRequest { old, new, ..PlanRequest::default() }.build_comparison().unwrap();

    assert!(comparison.run_rollout().unwrap().slow_queries.is_zero());
}
