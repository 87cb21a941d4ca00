//! Runs `plan` over each stage of the guide to leaving simple scalable mode, with the real chart that the guide names.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use super::find_real_charts;

const GUIDE: &str = include_str!("../../../docs/simple-scalable.md");
const STAGES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/leave-simple-scalable");
const TO_SINGLE_BINARIES: [&str; 6] = ["now", "single-start", "write-2", "write-1", "write-0", "single-end"];
const TO_DISTRIBUTED: [&str; 7] =
    ["now", "distributed-start", "distributed-gateway", "write-2", "write-1", "write-0", "distributed-end"];

struct Planner {
    chart: PathBuf,
    folder: PathBuf,
}

/// The exit status of a plan, and its keys.
#[derive(Debug, PartialEq, Eq)]
struct Answer {
    status: i32,
    findings: Vec<String>,
    warnings: Vec<String>,
}

impl Planner {
    fn new(name: &str) -> Option<Self> {
        let now = read_stage("now");
        let chart =
            find_real_charts().into_iter().find(|chart| now.contains(&format!("chart: {}\n", chart.label())));
        if chart.is_none() {
            println!("For lack of their chart, the stages of the guide weren't rendered.");
        }

        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("leaving-{name}"));
        fs::create_dir_all(&folder).unwrap();
        Some(Self { chart: chart?.folder, folder })
    }

    fn render(&self, name: &str, layers: &[String]) {
        let mut helm = Command::new("helm");
        helm.args(["template", "loki", "--namespace", "loki"]).arg(&self.chart);
        for (index, layer) in layers.iter().enumerate() {
            let path = self.folder.join(format!("layer-{index}.yaml"));
            fs::write(&path, layer).unwrap();
            helm.arg("--values").arg(path);
        }

        let output = helm.output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        fs::write(self.folder.join(name), output.stdout).unwrap();
    }

    fn plan(&self, arguments: &[&str]) -> Answer {
        let mut command = crate::helm::plan(&self.folder, arguments);
        let output = command.arg("--json").output().unwrap();
        let json: Value = serde_json::from_slice(&output.stdout).unwrap();
        let list_keys = |field: &str| {
            json[field].as_array().unwrap().iter().map(|it| it["key"].as_str().unwrap().to_owned()).collect()
        };
        Answer {
            status: output.status.code().unwrap(),
            findings: list_keys("findings"),
            warnings: list_keys("warnings"),
        }
    }

    /// The plan for adding the last layer.
    fn plan_last(&self, layers: &[String]) -> Answer {
        self.render("old.yaml", &layers[..layers.len() - 1]);
        self.render("new.yaml", layers);
        self.plan(&[])
    }
}

fn read_stage(name: &str) -> String {
    fs::read_to_string(format!("{STAGES}/{name}.yaml")).unwrap()
}

#[test]
fn the_guide_shows_each_stage_exactly_as_its_file_has_it() {
    for stage in TO_SINGLE_BINARIES.iter().chain(&TO_DISTRIBUTED).filter(|stage| **stage != "now") {
        assert!(GUIDE.contains(&format!("```yaml\n{}```\n", read_stage(stage))), "{stage}");
    }
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn no_stage_fails_the_plan_and_the_guide_explains_each_warning() {
    let Some(planner) = Planner::new("stages") else { return };

    for stages in [&TO_SINGLE_BINARIES[..], &TO_DISTRIBUTED] {
        let layers: Vec<_> = stages.iter().map(|stage| read_stage(stage)).collect();
        for (index, stage) in stages.iter().enumerate().skip(1) {
            let Answer { status, findings, warnings } = planner.plan_last(&layers[..=index]);

            assert_eq!((status, findings), (0, Vec::new()), "{stage}");
            assert_eq!(
                warnings.iter().any(|key| key == "gateway-moves"),
                *stage == "single-start",
                "{stage}"
            );
            for key in warnings {
                assert!(GUIDE.contains(&format!("`{key}`")), "{stage}: {key}");
                assert_ne!(key, "index-gateways-move", "{stage}");
            }
        }
    }
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn a_plan_notices_what_a_stage_leaves_out() {
    let Some(planner) = Planner::new("omissions") else { return };
    let start_with = |stage, change: &str| {
        planner.render("old.yaml", &[read_stage("now")]);
        planner.render("new.yaml", &[read_stage("now"), read_stage(stage), change.to_owned()]);
        planner.plan(&[])
    };

    for (stage, pods, secret_holder) in
        [("distributed-start", "ingester", "global"), ("single-start", "singleBinary", "singleBinary")]
    {
        let answer = start_with(stage, &format!("{pods}: {{persistence: {{enabled: false}}}}"));
        assert!(answer.status == 1 && answer.findings.contains(&"new-pods-lack-volume".into()), "{answer:?}");

        let answer = start_with(stage, &format!("{secret_holder}: {{extraEnvFrom: []}}"));
        assert!(answer.status == 3 && answer.findings.contains(&"new-pods-lack-secret".into()), "{answer:?}");
    }

    let mut layers = TO_DISTRIBUTED.map(read_stage).to_vec();
    layers.insert(3, "querier: {extraArgs: []}".to_owned());
    assert!(planner.plan_last(&layers).warnings.contains(&"index-gateways-move".into()));
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn the_stages_keep_retention_and_rules_and_a_plan_notices_if_they_do_not() {
    const IN_USE: &str = "loki:
  compactor: {retention_enabled: true, delete_request_store: s3}
  limits_config: {retention_period: 744h}
  rulerConfig: {alertmanager_url: 'http://alerts:9093', storage: {type: local, local: {directory: /rules}}}\n";

    let Some(planner) = Planner::new("background") else { return };
    for (omission, expected) in [
        ("{}", &[][..]),
        ("compactor: {replicas: 0}", &["COMPACTOR-NONE"]),
        ("ruler: {replicas: 0}", &["RULER-NONE"]),
        ("ruler: {sidecar: false}", &["RULER-NONE"]),
    ] {
        let mut layers = TO_DISTRIBUTED.map(read_stage).to_vec();
        layers.splice(2..2, [IN_USE, omission].map(str::to_owned));

        assert_eq!(planner.plan_last(&layers).findings, expected, "{omission}");
    }
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn the_guides_plan_command_passes_every_stage() {
    let Some(planner) = Planner::new("command") else { return };
    let path = |stage: &str| format!("{STAGES}/{stage}.yaml");

    for stages in TO_DISTRIBUTED.windows(2) {
        fs::copy(path(stages[0]), planner.folder.join("old.yaml")).unwrap();
        fs::copy(path(stages[1]), planner.folder.join("new.yaml")).unwrap();
        let earlier = TO_DISTRIBUTED.iter().take_while(|stage| **stage != stages[1]);
        let layers: Vec<_> = earlier.map(|stage| format!("-f{}", path(stage))).collect();
        let mut arguments = vec!["--chart", planner.chart.to_str().unwrap()];
        arguments.extend(layers.iter().map(String::as_str));

        let answer = planner.plan(&arguments);
        assert_eq!(answer.status, 0, "{}: {answer:?}", stages[1]);
    }
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn loki_4_fails_the_plan_until_the_mode_and_the_charts_shipper_are_gone() {
    const DISTRIBUTED: &str = "deploymentMode: Distributed\ningester: {replicas: 3, persistence: {enabled: true}, \
        zoneAwareReplication: {enabled: false}}\ndistributor: {replicas: 2, maxUnavailable: 1}\n\
        querier: {replicas: 2, maxUnavailable: 1}\nqueryFrontend: {replicas: 2, maxUnavailable: 1}\n";

    let Some(planner) = Planner::new("loki-4") else { return };
    let scalable = read_stage("now");
    let distributed = scalable.replace("deploymentMode: SimpleScalable\n", DISTRIBUTED);
    let distributed = distributed.replace("write: {replicas: 3", "write: {replicas: 0");
    let distributed = ["read", "backend"].iter().fold(distributed, |values, pods| {
        values.replace(&format!("{pods}: {{replicas: 2"), &format!("{pods}: {{replicas: 0"))
    });

    for (values, advised, expected) in [
        (&scalable, "", &["KEY-REMOVED", "SCALABLE-GONE"][..]),
        (&distributed, "", &["KEY-REMOVED"]),
        (&distributed, "  storage_config: {boltdb_shipper: null}\n", &[]),
    ] {
        let upgraded = values.replace("\nloki:\n", &format!("\nloki:\n  image: {{tag: 4.0.0}}\n{advised}"));
        fs::write(planner.folder.join("old.yaml"), values).unwrap();
        fs::write(planner.folder.join("new.yaml"), upgraded).unwrap();

        for arguments in [&[][..], &["--chart", planner.chart.to_str().unwrap()]] {
            let Answer { status, mut findings, .. } = planner.plan(arguments);
            // Values name the mode, and manifests only have its targets.
            findings
                .iter_mut()
                .filter(|key| *key == "target-removed")
                .for_each(|key| *key = "SCALABLE-GONE".into());
            findings.sort();
            assert_eq!(findings, expected, "{arguments:?}");
            assert_eq!(status, i32::from(!expected.is_empty()), "{arguments:?}");
        }
    }
}
