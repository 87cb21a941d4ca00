use ringside_cluster::version::Version;
use ringside_engine::sim::Target;

use super::facts::{ChartFacts, Effect, FACTS, Layout};
use crate::{PlanRequest, PlanVerdict};

const SIMPLE_SCALABLE: &str = "
deploymentMode: SimpleScalable
loki:
  useTestSchema: true
  storage: {type: s3, bucketNames: {chunks: a, ruler: b, admin: c}}
";

/// The preliminary plan for adding `old` and `new` to the values of a simple scalable cluster.
fn judge(versions: [&str; 2], old: &str, new: &str) -> (PlanVerdict, Vec<(String, Effect)>) {
    let values = |version, extra| format!("# helm.sh/chart: loki-{version}{SIMPLE_SCALABLE}{extra}\n");
    let request = PlanRequest {
        old: values(versions[0], old),
        new: values(versions[1], new),
        ..PlanRequest::default()
    };
    let effects = request.build_comparison().unwrap().effects;
    let effects = effects.iter().map(|(key, effect)| (key.to_owned(), effect.clone())).collect();
    (request.preliminary_plan().unwrap().verdict, effects)
}

fn effect_of(old: &str, new: &str) -> Effect {
    let (_, mut effects) = judge(["6.55.0"; 2], old, new);
    assert_eq!(effects.len(), 1, "{effects:?}");
    effects.remove(0).1
}

#[test]
fn the_built_in_table_is_valid() {
    let facts: ChartFacts = serde_json::from_str(include_str!("facts.json")).unwrap();
    assert_eq!(facts.effects.len(), 4);
    // These facts stand for all modes, so they can't be about the pods of one.
    for key in
        facts.keys(Layout::SimpleScalable).filter(|key| Layout::Monolithic.for_key(key) != Layout::Monolithic)
    {
        let spans = &facts.effects[&Layout::SimpleScalable][key];
        assert!(spans.iter().all(|span| !matches!(span.2, Effect::Restarts(_))), "{key}");
    }
}

#[test]
fn a_value_restarts_the_pods_that_it_reaches() {
    assert_eq!(
        effect_of("", "read: {resources: {limits: {memory: 1Gi}}}"),
        Effect::Restarts([Target::Read].into())
    );
    assert_eq!(effect_of("", "  limits_config: {retention_period: 7d}"), Effect::RestartsAll);
    assert_eq!(effect_of("", "chunksCache: {allocatedMemory: 512}"), Effect::OtherPods);
    assert_eq!(effect_of("", "querier: {resources: {limits: {memory: 1Gi}}}"), Effect::Nothing);
}

#[test]
fn another_size_of_a_volume_is_refused_but_its_default_may_be_written_down() {
    assert_eq!(
        effect_of("", "backend: {persistence: {size: 50Gi}}"),
        Effect::Refused(["loki-backend".into()].into())
    );
    assert_eq!(effect_of("", "backend: {persistence: {size: 10Gi}}"), Effect::Nothing);
}

#[test]
fn a_key_whose_effect_depends_on_more_than_its_name_is_unclear() {
    let volume = |size| format!("write: {{persistence: {{volumeClaimsEnabled: false, size: {size}}}}}");
    for (old, new) in [
        ("", "write: {noSuchKey: 1}"),
        ("", "networkPolicy: {enabled: true}"),
        ("", "gateway: {replicas: 0}"),
        ("", "gateway: {enabled: false}"),
        ("", "  structuredConfig: {storage_config: {aws: {bucketnames: d}}}"),
        (&volume("20Gi"), &volume("30Gi")),
    ] {
        assert_eq!(effect_of(old, new), Effect::Unclear, "{new}");
    }
}

#[test]
fn nothing_is_known_about_a_release_that_was_not_rendered() {
    let newest = FACTS.releases.last().unwrap().to_string();
    assert_eq!(judge([&newest, "99.0.0"], "", "").0, PlanVerdict::Unknown);
    assert_eq!(judge(["99.0.0"; 2], "", "chunksCache: {allocatedMemory: 512}").0, PlanVerdict::Unknown);
}

#[test]
fn an_upgrade_is_unclear_if_it_goes_back_or_checks_values_in_a_new_way() {
    let upgrade = |from, to| judge([from, to], "", "").1.remove(0).1;
    assert_eq!(upgrade("6.20.0", "6.21.0"), Effect::RestartsAll);
    assert_eq!(upgrade("6.21.0", "6.20.0"), Effect::Unclear);
    assert_eq!(upgrade("6.33.0", "6.34.0"), Effect::Unclear);
}

#[test]
fn an_upgrade_is_unclear_if_the_values_rely_on_a_default_that_goes_away() {
    let values = |version| {
        format!("# helm.sh/chart: loki-{version}\nwrite: {{replicas: 3}}\nloki: {{storage: {{type: s3}}}}\n")
    };
    let request = PlanRequest { old: values("5.47.2"), new: values("5.48.0"), ..PlanRequest::default() };
    assert_eq!(
        request.build_comparison().unwrap().effects.iter().collect::<Vec<_>>(),
        [("chart", &Effect::Unclear)]
    );
}

#[test]
fn rendering_finds_the_effect_of_each_key_and_the_release_in_which_it_changes() {
    use crate::{ChartRelease, derive_chart_facts};

    // From 6.13.0 on, this chart copies `write.class` into the volume claim.
    let render = |release: &ChartRelease, values: &str| {
        let values: serde_json::Value = serde_json::from_str(values).unwrap();
        let is_read = Version::parse(&release.version()) >= Some(Version::new(6, 13, 0));
        let class = values["write"]["class"].as_str().filter(|_| is_read).unwrap_or("fast");
        let memory = values["write"]["memory"].as_str().unwrap_or("1Gi");
        Some(format!(
            "apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: loki}}\n\
             data: {{config.yaml: 'common: {{path_prefix: /var/loki}}'}}\n---\n\
             apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: loki}}\nspec:\n  replicas: 3\n  \
             volumeClaimTemplates: [{{metadata: {{name: data}}, spec: {{storageClassName: {class}}}}}]\n  \
             template: {{spec: {{containers: [{{image: grafana/loki, resources: {{limits: {{memory: {memory}}}}}}}]}}}}\n"
        ))
    };
    let values = "write: {class: fast, memory: 1Gi}\nunused: {a: 1}";
    let release = |minor| ChartRelease::parse(&format!("version: 6.{minor}.0"), values, "").unwrap().unwrap();
    let facts = derive_chart_facts((0..20).map(release).collect(), &render).unwrap();
    let facts: ChartFacts = serde_json::from_str(&facts).unwrap();
    let effect = |minor, key| {
        facts.effect(Layout::SimpleScalable, Version::new(6, minor, 0), key).map(|found| found.1.clone())
    };
    assert_eq!(effect(12, "write.class"), Some(Effect::Unclear));
    assert_eq!(effect(13, "write.class"), Some(Effect::Refused(["loki".into()].into())));
    assert_eq!(effect(7, "write.memory"), Some(Effect::RestartsAll));
    assert_eq!(effect(7, "unused.a"), Some(Effect::Nothing));
    assert_eq!(effect(7, "write.other"), None);
    assert_eq!(facts.default_value(Version::new(6, 7, 0), "write.memory"), Some("1Gi"));
}

#[test]
fn a_flux_release_is_read_with_its_repository_and_without_its_bookkeeping() {
    let files = |tag, interval, namespace| {
        format!(
            "apiVersion: source.toolkit.fluxcd.io/v1\nkind: OCIRepository\nmetadata: {{name: loki}}\n\
             spec: {{url: 'oci://registry.example/charts/loki', ref: {{tag: {tag}}}}}\n---\n\
             apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {{name: loki, namespace: {namespace}}}\n\
             spec:\n  interval: {interval}\n  chartRef: {{kind: OCIRepository, name: loki}}\n  values:\n    loki:\n      \
             storage: {{bucketNames: {{chunks: a, ruler: b, admin: c}}}}\n      \
             structuredConfig: {{auth_enabled: false, server: {{}}, limits_config: {{}}, schema_config: {{configs: [{{}}]}}}}\n"
        )
    };
    let compare = |new| {
        PlanRequest { old: files("6.20.0", "1h", "a"), new, ..PlanRequest::default() }
            .build_comparison()
            .unwrap()
    };
    let comparison = compare(files("6.21.0", "5m", "a"));
    assert_eq!(comparison.effects.iter().collect::<Vec<_>>(), [("chart", &Effect::RestartsAll)]);
    assert_eq!((comparison.unanalyzed_change, comparison.doubts), (None, Vec::new()));
    assert!(compare(files("6.20.0", "5m", "b")).unanalyzed_change.unwrap().starts_with("metadata.namespace"));
}

#[test]
fn a_key_that_nothing_reads_has_no_effect() {
    for new in ["_shared: {a: 1}", "minio: {replicas: 2}", "gateway: {ingress: {enabled: true}}"] {
        assert_eq!(effect_of("", new), Effect::Nothing, "{new}");
    }
    let read = |name| format!("  podLabels: {{a: '{{{{ .Values.team }}}}'}}\nteam: {name}");
    assert_eq!(effect_of(&read("a"), &read("b")), Effect::Unclear);
    assert_eq!(effect_of("gateway: {ingress: {enabled: true}}", ""), Effect::Unclear);
}

#[test]
fn a_field_of_pods_that_the_chart_does_not_list_restarts_at_most_those_pods() {
    assert_eq!(
        effect_of("", "read: {initContainers: [{name: a}]}"),
        Effect::MayRestart([Target::Read].into())
    );
}

#[test]
fn a_major_upgrade_is_only_unclear_for_values_that_it_is_about() {
    let upgrade = |from, to, values| judge([from, to], values, values).0;
    assert_eq!(upgrade("6.55.0", "7.3.0", ""), PlanVerdict::Safe);
    assert_eq!(upgrade("16.1.1", "17.0.0", ""), PlanVerdict::Safe);
    assert_ne!(upgrade("16.1.1", "17.0.0", "minio: {enabled: true}"), PlanVerdict::Safe);
}

#[test]
fn a_repair_that_deploys_no_ingester_fails_every_gate() {
    let new = format!("# helm.sh/chart: loki-6.55.0{SIMPLE_SCALABLE}write: {{replicas: 0}}\n");
    let old = new.replace(", bucketNames: {chunks: a, ruler: b, admin: c}", "");
    let gate = crate::Gate::new(crate::FailOn::Worse, Vec::new());
    let review = PlanRequest { old, new, ..PlanRequest::default() }.review(&gate).unwrap();
    assert_eq!(review.gated_verdict(), PlanVerdict::Worse);
}

#[test]
fn no_change_to_the_claims_of_any_component_passes() {
    let components =
        ["ingester", "compactor", "indexGateway", "ruler", "patternIngester", "bloomGateway", "bloomPlanner"];
    let values = |version, persistence| {
        let sections =
            components.map(|name| format!("{name}:\n  replicas: 3\n  persistence: {{{persistence}}}\n"));
        let base = SIMPLE_SCALABLE.replace("SimpleScalable", "Distributed");
        format!("# helm.sh/chart: loki-{version}{base}{}", sections.concat())
    };
    for version in ["6.55.0", "18.11.0"] {
        for new in ["enabled: false", "enabled: true, size: 77Gi, storageClass: a, claims: [{name: a}]"] {
            let old = values(version, "enabled: true");
            let request = PlanRequest { old, new: values(version, new), ..PlanRequest::default() };
            for (key, effect) in request.build_comparison().unwrap().effects.iter() {
                assert!(*effect >= Effect::Unclear, "{version} {key}: {effect:?}");
            }
        }
    }
}
