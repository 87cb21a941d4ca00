//! A property of `plan`: what shapes the ring never changes unnoticed, in any mode or form of input.

use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use ringside_plan::{PlanRequest, PlanVerdict};

/// Each deployment mode, the chart's section for its ingesters, and their target.
const MODES: [(&str, &str, &str); 3] = [
    ("Monolithic", "singleBinary", "all"),
    ("SimpleScalable", "write", "write"),
    ("Distributed", "ingester", "ingester"),
];

/// What may stand before the values, which are indented by four spaces. `None` stands for manifests.
const WRAPPERS: [Option<&str>; 5] = [
    None,
    Some(""),
    Some("loki:"),
    Some(
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nspec:\n chart: {spec: {chart: loki}}\n values:",
    ),
    Some(
        "apiVersion: argoproj.io/v1alpha1\nkind: Application\nspec:\n source:\n  chart: loki\n  helm:\n   valuesObject:",
    ),
];

#[derive(Debug, Clone, Copy, PartialEq)]
struct Ingesters {
    replicas: u8,
    factor: u8,
    has_zones: bool,
    first_ordinal: u8,
    gibibytes: u8,
    storage_class: char,
}

impl Ingesters {
    fn to_values(self, mode: &str, section: &str, wrapper: &str) -> String {
        let Self { replicas, factor, has_zones, first_ordinal, gibibytes, storage_class } = self;
        format!(
            "# helm.sh/chart: loki-18.11.0
{wrapper}
    deploymentMode: {mode}
    loki:
      useTestSchema: true
      storage: {{type: s3, bucketNames: {{chunks: a, ruler: b}}}}
      commonConfig: {{replication_factor: {factor}}}
    {section}:
      replicas: {replicas}
      ordinals: {{start: {first_ordinal}}}
      zoneAwareReplication: {{enabled: {has_zones}}}
      persistence: {{enabled: true, size: {gibibytes}Gi, storageClass: {storage_class}}}
"
        )
    }

    fn to_manifests(self, target: &str) -> String {
        let Self { replicas, factor, has_zones, first_ordinal, gibibytes, storage_class } = self;
        let claim = format!(
            "spec: {{storageClassName: {storage_class}, resources: {{requests: {{storage: {gibibytes}Gi}}}}}}"
        );
        include_str!("../fixtures/gate/installation.yaml")
            .replace("replicas: 3", &format!("replicas: {replicas}\n  ordinals: {{start: {first_ordinal}}}"))
            .replace("path_prefix", &format!("replication_factor: {factor}\n      path_prefix"))
            .replace("=all", &format!("={target}, -distributor.zone-awareness-enabled={has_zones}"))
            .replace("{name: data}}", &format!("{{name: data}}, {claim}}}"))
    }
}

fn ingesters() -> impl Strategy<Value = Ingesters> {
    (1..8_u8, 1..4_u8, any::<bool>(), 0..3_u8, 8..12_u8, prop::char::range('a', 'c')).prop_map(
        |(replicas, factor, has_zones, first_ordinal, gibibytes, storage_class)| Ingesters {
            replicas,
            factor,
            has_zones,
            first_ordinal,
            gibibytes,
            storage_class,
        },
    )
}

/// Most changes are to one field, where no other can give them away.
fn change() -> impl Strategy<Value = [Ingesters; 2]> {
    let changes = (ingesters(), ingesters(), 0..7).prop_map(|(old, other, field)| match field {
        0 => [old, Ingesters { replicas: other.replicas, ..old }],
        1 => [old, Ingesters { factor: other.factor, ..old }],
        2 => [old, Ingesters { has_zones: !old.has_zones, ..old }],
        3 => [old, Ingesters { first_ordinal: other.first_ordinal, ..old }],
        4 => [old, Ingesters { gibibytes: other.gibibytes, ..old }],
        5 => [old, Ingesters { storage_class: other.storage_class, ..old }],
        _ => [old, other],
    });
    changes.prop_filter("something changes", |[old, new]| old != new)
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: ringside_testing::sweep::size(30, 200),
        rng_seed: RngSeed::Fixed(7),
        failure_persistence: None,
        max_shrink_iters: 64,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_change_of_replicas_zones_copies_ordinals_or_volumes_is_never_called_nothing(
        sides in change(),
        (mode, section, target) in select(&MODES[..]),
        wrapper in select(&WRAPPERS[..]),
    ) {
        let [old, new] = sides.map(|side| match wrapper {
            Some(wrapper) => side.to_values(mode, section, wrapper),
            None => side.to_manifests(target),
        });
        let plan = PlanRequest { old, new, ..PlanRequest::default() }.preliminary_plan().unwrap();
        prop_assert!(!plan.headline.contains("nothing changes"), "{}", plan.headline);
        // Kubernetes refuses another claim, and other ordinals replace the pods.
        let [before, after] = sides.map(|side| (side.first_ordinal, side.gibibytes, side.storage_class));
        prop_assert!(before == after || plan.verdict != PlanVerdict::Safe, "{}", plan.headline);
    }
}
