//! Values in every mode, held against what three releases of the chart would deploy.

use crate::base::prng::Prng;
use crate::doctor::config::{Severity, examine};

/// From its templates: where pods run, what Helm refuses, and whether pushes can succeed.
struct Values {
    release: &'static str,
    /// `deploymentMode`; nothing leaves it to the chart.
    mode: Option<&'static str>,
    store: &'static str,
    /// Pods of a single binary, of each of write, read and backend, and ingesters.
    single: Option<usize>,
    scalable: Option<usize>,
    ingesters: Option<usize>,
    factor: Option<usize>,
    has_minio: bool,
}

const RELEASES: [&str; 3] = ["6.55.0", "12.0.0", "18.11.0"];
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

impl Values {
    fn any(prng: &mut Prng) -> Self {
        let mut one_of = |counts: &[Option<usize>]| counts[prng.index(counts.len())];
        let single = one_of(&[None, None, Some(0), Some(1), Some(2), Some(3)]);
        let scalable = one_of(&[None, Some(0), Some(0), Some(0), Some(1), Some(3)]);
        let ingesters = one_of(&[None, None, Some(0), Some(1), Some(3), Some(4)]);
        let factor = one_of(&[None, None, Some(1), Some(2), Some(3)]);
        Self {
            release: RELEASES[prng.index(RELEASES.len())],
            mode: MODES[prng.index(MODES.len())],
            store: ["s3", "s3", "gcs", "filesystem"][prng.index(4)],
            single,
            scalable,
            ingesters,
            factor,
            has_minio: prng.index(10) == 0,
        }
    }

    fn text(&self) -> String {
        let mut text = format!(
            "# helm.sh/chart: loki-{}\nloki:\n  storage: {{type: {}, bucketNames: {{chunks: a, ruler: b}}}}\n  schemaConfig:\n    \
             configs: [{{from: \"2025-01-01\", store: tsdb, object_store: s3, schema: v13, index: {{prefix: i_, period: 24h}}}}]\n",
            self.release, self.store
        );
        let mut add = |line: String| text.push_str(&(line + "\n"));
        let replicas = |kind: &str, count: usize| format!("{kind}: {{replicas: {count}, maxUnavailable: 1}}");
        if let Some(factor) = self.factor {
            add(format!("  commonConfig: {{replication_factor: {factor}}}"));
        }
        if let Some(mode) = self.mode {
            add(format!("deploymentMode: {mode}"));
        }
        if let Some(count) = self.single {
            add(format!("singleBinary: {{replicas: {count}}}"));
        }
        for kind in ["write", "read", "backend"] {
            self.scalable.iter().for_each(|count| add(replicas(kind, *count)));
        }
        if let Some(count) = self.ingesters {
            add(replicas("ingester", count));
            for kind in ["distributor", "querier", "queryFrontend", "queryScheduler", "indexGateway"] {
                add(replicas(kind, count.min(2)));
            }
        }
        if self.has_minio {
            add("minio: {enabled: true}".into());
        }
        text
    }

    /// How many ingesters run; nothing if Helm refuses the values.
    fn deployed(&self) -> Option<usize> {
        let (single, scalable) = (self.single.unwrap_or(0), self.scalable.unwrap_or(3));
        let ingesters = self.ingesters.unwrap_or(0);
        let is_old = self.release == "6.55.0";
        let mode = self.mode.unwrap_or(if is_old { "SimpleScalable" } else { "Monolithic" });
        let has_store = self.store != "filesystem";
        let is_refused = self.has_minio && self.release == "18.11.0"
            || !has_store && (single > 1 || single == 0 && scalable + ingesters > 0)
            || scalable > 0 && ingesters > 0 && mode != "SimpleScalable<->Distributed"
            || single > 0 && ingesters > 0
            || single > 0 && scalable > 0 && mode != "SingleBinary<->SimpleScalable"
            // This release has a list of modes.
            || self.release == "12.0.0" && mode == "Microservices";
        let of_single = if has_store { single.max(1) } else { 1 };
        let of_scalable = if has_store { scalable } else { 0 };
        // A third in each zone, rounded up.
        let of_zones = if has_store { ingesters.div_ceil(3) * 3 } else { 0 };
        let count = match mode {
            "Monolithic" if is_old => 0,
            "Monolithic" | "SingleBinary" => of_single,
            "SimpleScalable" => of_scalable,
            "Distributed" => of_zones,
            "SingleBinary<->SimpleScalable" => of_single + of_scalable,
            "SimpleScalable<->Distributed" => of_scalable + of_zones,
            _ => 0,
        };
        (!is_refused).then_some(count)
    }
}

#[test]
fn only_values_that_helm_refuses_or_that_cannot_work_are_to_be_acted_on() {
    let mut prng = Prng::stream(1, "charts", 0);
    let (mut working, mut broken) = (0, 0);
    for _ in 0..300 {
        let values = Values::any(&mut prng);
        let text = values.text();
        let examined = examine(&text).unwrap();
        let acts = examined.findings.iter().filter(|finding| finding.severity == Severity::Act);
        let acts = Vec::from_iter(acts.map(|finding| (finding.rule, finding.what.as_str())));
        let deployed = values.deployed();
        let works = deployed.is_some_and(|count| count > values.factor.unwrap_or(3) / 2);
        assert_eq!(acts.is_empty(), works, "{deployed:?} ingesters: {acts:?}\n{text}");
        if let Some(count) = deployed {
            assert_eq!(examined.topology.unwrap().ingesters, Some(count), "{text}");
        }
        *if works { &mut working } else { &mut broken } += 1;
    }
    assert!(working > 10 && broken > 10, "{working} and {broken}");
}

#[test]
fn without_its_release_the_answer_says_which_one_it_is_for() {
    let text = "loki:\n  storage: {type: s3}\nwrite: {replicas: 3}\nread: {replicas: 3}\n";
    let found = |text: &str| {
        let findings = examine(text).unwrap().findings;
        findings.into_iter().find(|finding| finding.rule == "CHART-RELEASE").map(|finding| finding.why)
    };
    let why = found(text).unwrap();
    assert!(why.starts_with("Before chart 12.0.0"), "{why}");
    for named in ["# helm.sh/chart: loki-6.24.0\n", "# helm upgrade loki grafana/loki --version 6.24.0\n"] {
        assert_eq!(found(&format!("{named}{text}")), None, "{named}");
    }
    assert_eq!(found("deploymentMode: SimpleScalable\n"), None, "every release answers that alike");
}
