use std::fmt::Write as _;

use super::*;
use crate::base::kept::assert_kept;
use crate::base::time::Instant;
use crate::sim::Simulation;
use crate::simulator::share::Shared;

const SCALABLE: &str = "deploymentMode: SimpleScalable
loki:
  image: {tag: 3.7.2}
  storage: {type: s3, bucketNames: {chunks: a, ruler: b}}
  useTestSchema: true
write:
  replicas: 3
read: {replicas: 2}
backend: {replicas: 3}
";
/// Three zones that restart side by side.
const ZONES: &str = "deploymentMode: Distributed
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
queryFrontend: {replicas: 1}
write: {replicas: 0}
read: {replicas: 0}
backend: {replicas: 0}
";
const SINGLE: &str = "deploymentMode: Monolithic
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
const IMAGE: (&str, &str) = ("3.7.2", "3.7.6");
const SMALL: (&str, &str) = ("replicas: 6", "replicas: 3");
const NO_ZONES: (&str, &str) =
    ("zoneAwareReplication: {enabled: true}", "zoneAwareReplication: {enabled: false}");
const OPERATOR: [(&str, &str); 2] = [
    ("operator:\n  enabled: false", "operator:\n  enabled: true"),
    ("ingester:", "ingester:\n  strategy: {type: OnDelete}"),
];

fn with(text: &str, changes: &[(&str, &str)]) -> String {
    changes.iter().fold(text.to_owned(), |text, (from, to)| {
        assert!(text.contains(from), "{from}");
        text.replacen(from, to, 1)
    })
}

fn asked(old: &str, new: &str) -> Asked {
    // A short restart is quick to simulate.
    let settings =
        [("wal_replay", "5"), ("flush", "5")].map(|(key, value)| (key.to_owned(), value.to_owned()));
    Asked { old: old.into(), new: new.into(), settings: settings.into(), ..Asked::default() }
}

/// Everything that people read of an answer.
fn said(name: &str, plan: &Plan) -> String {
    let Plan { verdict, headline, reason, rows, fix, order, .. } = plan;
    let mut text = format!("{name}\n  {verdict:?}: {headline}\n  {reason}\n");
    for Row { what, now, after, is_worse, line, because, .. } in rows {
        let cell = |value: &Option<String>| value.clone().unwrap_or_else(|| "-".into());
        let (mark, line) = (
            if *is_worse { "!" } else { " " },
            line.map_or_else(String::new, |line| format!(", line {line}")),
        );
        let _ = writeln!(text, "  {mark} {what}: {} > {} ({because}{line})", cell(now), cell(after));
    }
    if let Some(fix) = fix {
        let _ = writeln!(text, "  {}\n    {}", fix.headline, fix.lines.join("\n    "));
    }
    order.iter().for_each(|step| text += &format!("  - {step}\n"));
    text
}

#[test]
fn of_changes_the_same_is_said_as_before() {
    let zones = |changes: &[(&str, &str)]| with(ZONES, changes);
    let common = |setting: &'static str| ("  useTestSchema", setting);
    let operated = zones(&OPERATOR);
    let flat = format!(
        "# helm.sh/chart: loki-6.55.0\n{}",
        zones(&[NO_ZONES, ("{enabled: true}", "{enabled: false}")])
    );
    let single_copy = with(&flat, &[common("  commonConfig: {replication_factor: 1}\n  useTestSchema")]);
    let in_zones =
        with(&flat, &[("zoneAwareReplication: {enabled: false}", "zoneAwareReplication: {enabled: true}")]);
    let moving = |paths: &str| {
        let moving = format!("zoneAwareReplication: {{enabled: true, migration: {{enabled: true{paths}}}}}");
        with(&flat, &[("zoneAwareReplication: {enabled: false}", &moving)])
    };
    // The ones with a restart, in small clusters, are simulated.
    let simulated = [
        ("a new image, zones side by side", zones(&[SMALL]), zones(&[SMALL, IMAGE])),
        ("a new image, zones and the operator", with(&operated, &[SMALL]), with(&operated, &[SMALL, IMAGE])),
        ("a new image, simple scalable", SCALABLE.to_owned(), with(SCALABLE, &[IMAGE])),
        ("a new image, a single binary", SINGLE.to_owned(), with(SINGLE, &[IMAGE])),
        (
            "replication factor 3 to 1",
            SCALABLE.to_owned(),
            with(SCALABLE, &[common("  commonConfig: {replication_factor: 1}\n  useTestSchema")]),
        ),
        (
            "6 ingesters to 3 without zones",
            with(SCALABLE, &[("replicas: 3", "replicas: 6")]),
            SCALABLE.to_owned(),
        ),
        (
            "the mode is not set, chart 6 to 18",
            "# helm.sh/chart: loki-6.55.0\n".to_owned()
                + &with(SCALABLE, &[("deploymentMode: SimpleScalable\n", "")]),
            "# helm.sh/chart: loki-18.11.0\n".to_owned()
                + &with(SCALABLE, &[("deploymentMode: SimpleScalable\n", "")]),
        ),
        ("one file alone", String::new(), zones(&[SMALL])),
        ("a new image while ingesters move to zones", moving(""), with(&moving(""), &[IMAGE])),
        (
            "a new image while only pushes know the zones",
            moving(", writePath: true"),
            with(&moving(", writePath: true"), &[IMAGE]),
        ),
    ];
    let counted = [
        ("3 ingesters to 2", SCALABLE.to_owned(), with(SCALABLE, &[("replicas: 3", "replicas: 2")])),
        ("3 ingesters to 6", SCALABLE.to_owned(), with(SCALABLE, &[("replicas: 3", "replicas: 6")])),
        ("6 ingesters to 3 in zones", ZONES.to_owned(), zones(&[SMALL])),
        ("9 ingesters to 6 in zones", zones(&[("replicas: 6", "replicas: 9")]), ZONES.to_owned()),
        ("4 ingesters to 6 in zones", zones(&[("replicas: 6", "replicas: 4")]), ZONES.to_owned()),
        ("zones on", zones(&[NO_ZONES]), ZONES.to_owned()),
        ("zones off", ZONES.to_owned(), zones(&[NO_ZONES])),
        (
            "replication factor 1 to 3",
            with(SCALABLE, &[common("  commonConfig: {replication_factor: 1}\n  useTestSchema")]),
            SCALABLE.to_owned(),
        ),
        (
            "heartbeat_timeout 1m to 10s",
            operated.clone(),
            with(
                &operated,
                &[common("  ingester: {lifecycler: {ring: {heartbeat_timeout: 10s}}}\n  useTestSchema")],
            ),
        ),
        (
            "heartbeat_timeout 10s for all rings",
            operated.clone(),
            with(&operated, &[common("  commonConfig: {ring: {heartbeat_timeout: 10s}}\n  useTestSchema")]),
        ),
        (
            "a new image that waits for deleted pods",
            zones(&OPERATOR[1..]),
            with(&zones(&OPERATOR[1..]), &[IMAGE]),
        ),
        (
            "chart 6.30 to 18.11, zones",
            format!("# helm.sh/chart: loki-6.30.0\n{ZONES}"),
            format!("# helm.sh/chart: loki-18.11.0\n{ZONES}"),
        ),
        (
            "a new image, chart 6.55, volumes that go with their pods",
            format!("# helm.sh/chart: loki-6.55.0\n{}", zones(&[("{enabled: true}", "{enabled: false}")])),
            format!(
                "# helm.sh/chart: loki-6.55.0\n{}",
                zones(&[("{enabled: true}", "{enabled: false}"), IMAGE])
            ),
        ),
        (
            "6 ingesters to 5 with 1 copy, chart 6.55",
            single_copy.clone(),
            with(&single_copy, &[("replicas: 6", "replicas: 5")]),
        ),
        (
            "6 ingesters to 5 with 3 copies, chart 6.55",
            flat.clone(),
            with(&flat, &[("replicas: 6", "replicas: 5")]),
        ),
        ("6 ingesters to 3 with 3 copies, chart 6.55", flat.clone(), with(&flat, &[SMALL])),
        ("zones, step 1: new ingesters beside the old ones", with(&flat, &[]), moving("")),
        ("zones, step 2: writePath", moving(""), moving(", writePath: true")),
        ("zones, step 3: readPath", moving(", writePath: true"), moving(", writePath: true, readPath: true")),
        ("zones, step 4: only those in zones", moving(", writePath: true, readPath: true"), in_zones.clone()),
        ("zones, from step 1 to the end", moving(""), in_zones.clone()),
        ("only a comment", ZONES.to_owned(), format!("# Ask before you change this.\n{ZONES}")),
        (
            "runtime configuration",
            ZONES.to_owned(),
            zones(&[common("  runtimeConfig: {overrides: {a: {retention_period: 24h}}}\n  useTestSchema")]),
        ),
        (
            "limits",
            operated.clone(),
            with(&operated, &[common("  limits_config: {retention_period: 744h}\n  useTestSchema")]),
        ),
        (
            "memberlist to Consul",
            operated.clone(),
            with(
                &operated,
                &[common(
                    "  commonConfig: {ring: {kvstore: {store: consul, consul: {host: consul}}}}\n  useTestSchema",
                )],
            ),
        ),
        (
            "a cluster label",
            operated.clone(),
            with(&operated, &[common("  extraMemberlistConfig: {cluster_label: prod}\n  useTestSchema")]),
        ),
        (
            "autoforget",
            SCALABLE.to_owned(),
            with(SCALABLE, &[common("  ingester: {autoforget_unhealthy: true}\n  useTestSchema")]),
        ),
        ("persistence off", operated.clone(), with(&operated, &[("{enabled: true}", "{enabled: false}")])),
        (
            "more memory for queriers",
            ZONES.to_owned(),
            zones(&[("querier: {", "querier: {resources: {limits: {memory: 2Gi}}, ")]),
        ),
        (
            "a template",
            SCALABLE.to_owned(),
            with(SCALABLE, &[common("  commonConfig: {replication_factor: \"${FACTOR}\"}\n  useTestSchema")]),
        ),
    ];
    let mut text = String::new();
    for (name, old, new) in simulated {
        text += &said(name, &asked(&old, &new).answer().unwrap());
    }
    for (name, old, new) in counted {
        text += &said(&format!("{name} (counted only)"), &asked(&old, &new).first().unwrap());
    }
    assert_kept(&text, "said/before-you-merge", "RINGSIDE_WRITE_SAID", "same_is_said");
}

#[test]
fn a_diff_gives_the_answer_of_two_files() {
    let new = with(SCALABLE, &[("replicas: 3", "replicas: 2")]);
    let diff =
        "--- a/values.yaml\n+++ b/values.yaml\n@@ -6,2 +6,2 @@\n write:\n-  replicas: 3\n+  replicas: 2\n";
    let whole = asked(SCALABLE, &new).first().unwrap();
    assert_eq!(whole.verdict, Verdict::Worse);
    for (old, new) in [(SCALABLE, diff), (&*new, diff), (diff, SCALABLE)] {
        assert_eq!(asked(old, new).first().unwrap(), whole);
    }
}

#[test]
fn an_unusable_input_is_named_with_what_to_do() {
    let error = |old: &str, new: &str| asked(old, new).first().unwrap_err().to_string();
    assert!(error(SCALABLE, "a: [1").starts_with("new: "));
    assert!(error("groups: []\n", SCALABLE).starts_with("old: "));
    assert!(error("", "@@ -1 +1 @@\n-a\n+b\n").contains("the whole file"));
    assert!(error(SCALABLE, "common: {replication_factor: 3}\n").contains("one kind"));
    let with = |key: &str, value: &str| {
        let settings = [(key.to_owned(), value.to_owned())].into();
        Asked { settings, ..asked(SCALABLE, SCALABLE) }.first().unwrap_err().to_string()
    };
    assert!(with("wal_replay", "soon").starts_with("wal_replay: \"soon\" is not allowed; it takes a number"));
    assert!(with("replicas", "3").contains("there are wal_replay"));
    assert!(with("chart", "newest").contains("18.11.0"));
}

#[test]
fn damaged_files_are_answered_or_refused_and_nothing_panics() {
    for end in (0..ZONES.len()).step_by(41) {
        let _ = asked(&ZONES[..end], ZONES).first();
        let _ = asked(SCALABLE, &ZONES[end..]).first();
        let _ = asked(&ZONES[end..], &ZONES.replace("replicas: 6", "replicas: 99999999")).first();
    }
    let _ = respond(r#"{"plan": {"link": "x"}}"#);
}

#[test]
fn a_store_that_changes_nothing_is_told() {
    let new = with(
        SCALABLE,
        &[("  useTestSchema", "  commonConfig: {ring: {kvstore: {store: consul}}}\n  useTestSchema")],
    );
    let plan = asked(SCALABLE, &new).first().unwrap();
    assert!(plan.reason.contains("the ring stays in memberlist"), "{}", plan.reason);
}

#[test]
fn a_ring_page_shows_who_is_missing_and_gives_its_tokens() {
    let entry = |pod: usize, state: &str| {
        let tokens = Vec::from_iter((0..8_u32).map(|token| token * 500_000_007 + pod as u32 * 90_000_007));
        format!(
            r#"{{"id":"write-{pod}","state":"{state}","address":"10.0.0.{pod}:9095","timestamp":"2026-01-01T00:00:00Z","zone":"","tokens":{tokens:?}}}"#
        )
    };
    let page = |last: &str| {
        let entries = [entry(0, "ACTIVE"), entry(1, "ACTIVE"), entry(2, last)].join(",");
        Some(format!(r#"{{"shards":[{entries}],"now":"2026-01-01T00:00:01Z"}}"#))
    };
    let image = with(SCALABLE, &[IMAGE]);
    let plan = |last: &str| Asked { ring: page(last), ..asked(SCALABLE, &image) }.first().unwrap();
    assert_eq!(plan("ACTIVE").verdict, Verdict::Safe);
    let missing = plan("UNHEALTHY");
    assert!(missing.headline.contains("write-2 is not ACTIVE"), "{}", missing.headline);
    let larger = with(SCALABLE, &[("replicas: 3", "replicas: 6")]);
    let other = Asked { ring: page("ACTIVE"), ..asked(&larger, &with(&larger, &[IMAGE])) }.first().unwrap();
    assert_eq!(other.verdict, Verdict::Unknown, "{}", other.headline);
}

#[test]
fn a_ring_page_shows_whether_new_zones_are_ready_for_pushes() {
    let moving = |paths: &str| {
        let moving = format!("{{enabled: true, migration: {{enabled: true{paths}}}}}");
        with(
            ZONES,
            &[SMALL, ("zoneAwareReplication: {enabled: true}", &format!("zoneAwareReplication: {moving}"))],
        )
    };
    let names = ["0", "1", "2", "zone-a-0", "zone-b-0", "zone-c-0"];
    let headline = |last: &str| {
        let entry = |(place, name): (usize, &str)| {
            let state = if place == 5 { last } else { "ACTIVE" };
            let tokens =
                Vec::from_iter((0..8_u32).map(|token| token * 500_000_007 + place as u32 * 90_000_007));
            format!(
                r#"{{"id":"loki-ingester-{name}","state":"{state}","address":"10.0.0.{place}:9095","timestamp":"2026-01-01T00:00:00Z","zone":"","tokens":{tokens:?}}}"#
            )
        };
        let entries = Vec::from_iter(names.into_iter().enumerate().map(entry)).join(",");
        let ring = Some(format!(r#"{{"shards":[{entries}],"now":"2026-01-01T00:00:01Z"}}"#));
        Asked { ring, ..asked(&moving(""), &moving(", writePath: true")) }.first().unwrap().headline
    };
    assert!(headline("JOINING").contains("whether the new ingesters are ACTIVE"), "{}", headline("JOINING"));
    assert!(!headline("ACTIVE").contains("ACTIVE"), "{}", headline("ACTIVE"));
}

#[test]
fn what_others_wrote_stays_text_in_markdown_and_no_secret_gets_into_a_link() {
    let new = with(SCALABLE, &[IMAGE, ("ruler: b", "ruler: \"<img src=x> @team hunter2\"")]);
    let asked = Asked { new_name: "](http://evil) <b>.yaml".into(), ..asked(SCALABLE, &new) };
    let plan = asked.first().unwrap();
    let markdown = plan.to_markdown("https://ringside.example/");
    assert!(
        !markdown.contains("<img") && !markdown.contains("<b>") && !markdown.contains("hunter2"),
        "{markdown}"
    );
    let whole = asked.answer().unwrap().to_markdown("https://ringside.example/");
    assert!(whole.contains("(https://ringside.example/whatif/plan.html#"), "{whole}");
    let linked = Asked::from_link(&asked.to_link().unwrap()).unwrap();
    assert!(!linked.new.contains("hunter2") && linked.new.contains("3.7.6"), "{}", linked.new);
    assert_eq!(linked.first().unwrap().headline, plan.headline);
    assert!(Asked::from_link("AAAA").unwrap_err().to_string().contains("damaged"));
}

#[test]
fn the_page_gets_the_answer_of_the_terminal_as_json() {
    let new = with(SCALABLE, &[("replicas: 3", "replicas: 2")]);
    let plan = serde_json::json!({ "old": SCALABLE, "new": new });
    let request = serde_json::json!({ "plan": plan, "first": true, "address": "https://ringside.example/" });
    let answer: serde_json::Value =
        serde_json::from_str(&crate::whatif::respond(&request.to_string())).unwrap();
    let keys =
        Vec::from_iter(answer["rows"].as_array().unwrap().iter().map(|row| row["key"].as_str().unwrap()));
    let order =
        ["lose_pushes", "lose_queries", "lose_zone", "rollout", "failing", "moved", "load", "noticed"];
    assert_eq!(keys, order);
    assert_eq!((&answer["verdict"], &answer["error"]), (&"worse".into(), &serde_json::Value::Null));
    let wrong = crate::whatif::respond(r#"{"plan": {"old": "a", "new": ""}}"#);
    assert!(wrong.contains("error"), "{wrong}");
}

#[test]
fn the_runs_behind_the_rows_show_what_the_rows_say() {
    let plan = asked(ZONES, &with(ZONES, &[IMAGE])).first().unwrap();
    for row in plan.rows.iter().filter(|row| row.key.starts_with("lose")) {
        let shared = Shared::from_link(row.watch.as_ref().unwrap()).unwrap().unwrap();
        let mut simulation = Simulation::of(&shared.scenario).unwrap();
        simulation.run_until(Instant::from_nanos(shared.at.nanos() + 5_000_000_000));
        let tally = simulation.world.ledger.tally;
        // A zone may be lost. One more may not.
        let fails = tally.pushes_failed + tally.queries_failed > 0;
        assert_eq!(fails, row.key != "lose_zone", "{}: {tally:?}", row.key);
        assert!(tally.queries_ok > 0, "{}", row.key);
    }
}

/// `SCALABLE` as a Flux release of this chart.
fn flux(chart: &str, version: &str) -> String {
    let values: String = SCALABLE.lines().map(|line| format!("    {line}\n")).collect();
    format!(
        "kind: HelmRelease\nspec:\n  suspend: false\n  chart: {{spec: {{chart: {chart}, version: {version}}}}}\n  values:\n{values}"
    )
}

fn terraform() -> String {
    format!(
        "resource \"helm_release\" \"loki\" {{\n  chart = \"loki\"\n  version = \"6.54.0\"\n  namespace = \"a\"\n  values = [<<EOT\n{SCALABLE}EOT\n  ]\n}}\n"
    )
}

#[test]
fn a_difference_that_was_not_read_is_named_and_never_safe() {
    for (old, change, part) in [
        (format!("{SCALABLE}---\nwrite: {{replicas: 5}}\n"), ("5}", "1}"), "write.replicas in document 2"),
        (format!("{SCALABLE}---\na: b\n"), ("---\na: b\n", ""), "document 2 of the old file"),
        (flux("loki", "6.55.0"), ("suspend: false", "suspend: true"), "spec.suspend"),
        (flux("loki", "6.x"), ("6.x", "7.x"), "spec.chart.spec.version"),
        (terraform(), ("\"a\"", "\"b\""), "line 4"),
        (format!("{SCALABLE}{{{{ if .a }}}}\ntest: {{}}\n{{{{ end }}}}\n"), ("if .a", "if .b"), "line 10"),
        (format!("{SCALABLE}gateway:\n  replicas: ${{A}}\n"), ("${A}", "${B}"), "gateway.replicas"),
    ] {
        let new = with(&old, &[change]);
        for new in [with(&new, &[("read: {replicas: 2}", "read: {replicas: 4}")]), new] {
            let plan = asked(&old, &new).first().unwrap();
            assert_eq!(plan.verdict, Verdict::Unknown, "{new}");
            assert!(plan.headline.contains("the files differ in"), "{}", plan.headline);
        }
        let plan = asked(&old, &with(&old, &[change])).first().unwrap();
        assert!(plan.headline.contains(part), "{part}: {}", plan.headline);
    }
    let command =
        "helm upgrade loki grafana/loki --set deploymentMode=SimpleScalable,write.replicas=3,write.kind=A\n";
    let new = with(command, &[("=3", "=4"), ("=A", "=B")]);
    assert_eq!(asked(command, &new).first().unwrap().verdict, Verdict::Unknown);
}

#[test]
fn comments_layout_and_a_version_that_was_read_are_not_unread() {
    let release = flux("loki", "6.54.0");
    let secret = "kind: Secret\ndata: {a: b, c: d}\n";
    let reordered = "# Why\ndata:\n  c: 'd'\n  a: b\nkind: Secret\n";
    for (old, new) in [
        (format!("{release}---\n{secret}"), format!("---\n{reordered}---\n{release}---\n")),
        (release.clone(), format!("\u{feff}{}", release.replace('\n', "\r\n"))),
        (release, flux("loki", "6.55.0")),
        (terraform(), with(&terraform(), &[("  chart = \"loki\"", "  # Why\n  chart   = \"loki\"")])),
        (terraform(), with(&terraform(), &[("6.54.0", "6.55.0")])),
    ] {
        let plan = asked(&old, &new).first().unwrap();
        assert_eq!(plan.verdict, Verdict::Safe, "{new}: {}", plan.headline);
    }
}

#[test]
fn values_of_loki_are_read_beside_keys_and_releases_of_other_charts() {
    let tempo = flux("tempo-distributed", "1.0.0")
        .replace("    write:\n      replicas: 3\n", "    ingester: {replicas: 2}\n");
    let compactor =
        with(SCALABLE, &[("  useTestSchema", "  structuredConfig: {limits_config: {}}\n  useTestSchema")]);
    for old in [format!("{tempo}---\n{}", flux("loki", "6.55.0")), compactor + "compactor: {enabled: true}\n"]
    {
        let plan = asked(&old, &with(&old, &[("  replicas: 3", "  replicas: 1")])).first().unwrap();
        assert_eq!(plan.verdict, Verdict::Worse, "{old}: {}", plan.headline);
    }
}

#[test]
fn a_name_that_a_shell_would_interpret_is_in_no_command() {
    let old = format!("{ZONES}fullnameOverride: a$(b)\n");
    let new = with(&old, &[("persistence: {", "persistence: {size: 20Gi, ")]);
    let order = asked(&old, &new).first().unwrap().order;
    assert!(order[0].contains("--cascade=orphan STATEFULSET"), "{order:?}");
}
