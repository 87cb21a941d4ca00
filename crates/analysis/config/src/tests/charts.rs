//! Checks random values in every deployment mode against what three chart versions would deploy.

use ringside_engine::base::prng::Prng;
use ringside_testing::sweep;

use crate::{Severity, examine};

/// A values file, with an independent model of the chart's templates: which pods run, and what Helm rejects.
struct ValuesCase {
    chart_version: &'static str,
    /// `deploymentMode`; `None` uses the chart's default.
    mode: Option<&'static str>,
    storage_type: &'static str,
    /// The replica count of the single binary.
    single_replicas: Option<usize>,
    /// The replica count of each of write, read and backend.
    scalable_replicas: Option<usize>,
    ingester_replicas: Option<usize>,
    replication_factor: Option<usize>,
    has_minio: bool,
}

const CHART_VERSIONS: [&str; 3] = ["6.55.0", "12.0.0", "18.11.0"];
const MODES: [Option<&str>; 9] = [
    None,
    Some("Monolithic"),
    Some("SingleBinary"),
    Some("SimpleScalable"),
    Some("Distributed"),
    Some("SingleBinary<->SimpleScalable"),
    Some("SimpleScalable<->Distributed"),
    Some("Microservices"),
    Some("null"),
];

impl ValuesCase {
    fn random(prng: &mut Prng) -> Self {
        let mut pick = |counts: &[Option<usize>]| counts[prng.index(counts.len())];
        let single_replicas = pick(&[None, None, Some(0), Some(1), Some(2), Some(3)]);
        let scalable_replicas = pick(&[None, Some(0), Some(0), Some(0), Some(1), Some(3)]);
        let ingester_replicas = pick(&[None, None, Some(0), Some(1), Some(3), Some(4)]);
        let replication_factor = pick(&[None, None, Some(1), Some(2), Some(3)]);
        Self {
            chart_version: CHART_VERSIONS[prng.index(CHART_VERSIONS.len())],
            mode: MODES[prng.index(MODES.len())],
            storage_type: ["s3", "s3", "gcs", "filesystem"][prng.index(4)],
            single_replicas,
            scalable_replicas,
            ingester_replicas,
            replication_factor,
            has_minio: prng.index(10) == 0,
        }
    }

    fn to_yaml(&self) -> String {
        let mut text = format!(
            "# helm.sh/chart: loki-{}\nloki:\n  storage: {{type: {}, bucketNames: {{chunks: a, ruler: b}}}}\n  schemaConfig:\n    \
             configs: [{{from: \"2025-01-01\", store: tsdb, object_store: s3, schema: v13, index: {{prefix: i_, period: 24h}}}}]\n",
            self.chart_version, self.storage_type
        );
        let mut add_line = |line: String| text.push_str(&(line + "\n"));
        let replicas_line =
            |component: &str, count: usize| format!("{component}: {{replicas: {count}, maxUnavailable: 1}}");
        if let Some(replication_factor) = self.replication_factor {
            add_line(format!("  commonConfig: {{replication_factor: {replication_factor}}}"));
        }
        if let Some(mode) = self.mode {
            add_line(format!("deploymentMode: {mode}"));
        }
        if let Some(count) = self.single_replicas {
            add_line(format!("singleBinary: {{replicas: {count}}}"));
        }
        for component in ["write", "read", "backend"] {
            self.scalable_replicas.iter().for_each(|count| add_line(replicas_line(component, *count)));
        }
        if let Some(count) = self.ingester_replicas {
            add_line(replicas_line("ingester", count));
            for component in ["distributor", "querier", "queryFrontend", "queryScheduler", "indexGateway"] {
                add_line(replicas_line(component, count.min(2)));
            }
        }
        if self.has_minio {
            add_line("minio: {enabled: true}".into());
        }
        text
    }

    /// Returns the number of ingesters that run, or `None` if Helm rejects the values.
    fn deployed_ingesters(&self) -> Option<usize> {
        let (single_count, scalable_count) =
            (self.single_replicas.unwrap_or(0), self.scalable_replicas.unwrap_or(3));
        let ingester_count = self.ingester_replicas.unwrap_or(0);
        let is_chart_6 = self.chart_version == "6.55.0";
        let mode = self.mode.unwrap_or(if is_chart_6 { "SimpleScalable" } else { "Monolithic" });
        let has_object_store = self.storage_type != "filesystem";
        let is_rejected = self.has_minio && self.chart_version == "18.11.0"
            || !has_object_store && (single_count > 1 || single_count == 0 && scalable_count + ingester_count > 0)
            || scalable_count > 0 && ingester_count > 0 && mode != "SimpleScalable<->Distributed"
            || single_count > 0 && ingester_count > 0
            || single_count > 0 && scalable_count > 0 && mode != "SingleBinary<->SimpleScalable"
            // This chart version validates the mode against a list.
            || self.chart_version == "12.0.0" && mode == "Microservices";
        let single_pods = if has_object_store { single_count.max(1) } else { 1 };
        let write_pods = if has_object_store { scalable_count } else { 0 };
        // Each zone gets a third of the replicas, rounded up.
        let zoned_pods = if has_object_store { ingester_count.div_ceil(3) * 3 } else { 0 };
        let count = match mode {
            "Monolithic" if is_chart_6 => 0,
            "Monolithic" | "SingleBinary" => single_pods,
            "SimpleScalable" => write_pods,
            "Distributed" => zoned_pods,
            "SingleBinary<->SimpleScalable" => single_pods + write_pods,
            "SimpleScalable<->Distributed" => write_pods + zoned_pods,
            _ => 0,
        };
        (!is_rejected).then_some(count)
    }
}

#[test]
fn only_rejected_or_broken_values_need_action() {
    let mut prng = Prng::stream(1, "charts", 0);
    let (mut working_count, mut broken_count) = (0, 0);
    for _ in 0..sweep::size(60, 300) {
        let values = ValuesCase::random(&mut prng);
        let text = values.to_yaml();
        let report = examine(&text).unwrap();
        let actionable = report.findings.iter().filter(|finding| finding.severity == Severity::Act);
        let actionable: Vec<_> = actionable.map(|finding| (finding.rule, finding.what.as_str())).collect();
        let deployed = values.deployed_ingesters();
        let works = deployed.is_some_and(|count| count > values.replication_factor.unwrap_or(3) / 2);
        assert_eq!(actionable.is_empty(), works, "{deployed:?} ingesters: {actionable:?}\n{text}");
        if let Some(count) = deployed {
            assert_eq!(report.topology.unwrap().ingesters, Some(count), "{text}");
        }
        *if works { &mut working_count } else { &mut broken_count } += 1;
    }
    assert!(working_count.min(broken_count) > sweep::size(1, 10), "{working_count} and {broken_count}");
}

#[test]
fn the_assumed_chart_version_is_reported_if_none_is_named() {
    let text = "loki:\n  storage: {type: s3}\nwrite: {replicas: 3}\nread: {replicas: 3}\n";
    let version_note = |text: &str| {
        let findings = examine(text).unwrap().findings;
        findings.into_iter().find(|finding| finding.rule == "CHART-RELEASE").map(|finding| finding.why)
    };
    let explanation = version_note(text).unwrap();
    assert!(explanation.contains("12.0.0"), "{explanation}");
    for header in ["# helm.sh/chart: loki-6.24.0\n", "# helm upgrade loki grafana/loki --version 6.24.0\n"] {
        assert_eq!(version_note(&format!("{header}{text}")), None, "{header}");
    }
    assert_eq!(version_note("deploymentMode: SimpleScalable\n"), None, "every release answers that alike");
}
