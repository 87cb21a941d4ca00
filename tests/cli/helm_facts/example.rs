//! Renders the example's values with the real chart that they name.

use ringside_config::manifests::description::read_manifests;
use serde_json::Value;

use super::advice::Renderer;
use super::find_real_charts;

const VALUES: &str = include_str!("../../../examples/cluster/three-pods/values.yaml");

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn the_example_renders_three_pods_that_follow_the_checklist() {
    let charts = find_real_charts();
    let Some(chart) = charts.iter().find(|chart| VALUES.contains(&format!("chart: {}\n", chart.label())))
    else {
        println!("For lack of its chart, the example's values weren't rendered.");
        return;
    };

    let values: Value = serde_saphyr::from_str(VALUES).unwrap();
    let rendered = Renderer::new(chart, "helm-example").render(&[values]).unwrap();
    let facts = read_manifests(&[("rendered.yaml", &rendered)]).unwrap().to_json();

    for (name, expected) in [
        ("ingesters", "3"),
        ("replication_factor", "3"),
        ("storage", "object-store"),
        ("volumes", "on"),
        ("claims", "kept"),
        ("flush_on_shutdown", "true"),
        ("grace_period", "300"),
        ("disruption_budget", "one"),
        ("gateway", "2"),
        ("unready_pods", "false"),
    ] {
        assert_eq!(facts[name]["value"], expected, "{name}");
    }

    let of_kind = |kind: &str| {
        let line = format!("\nkind: {kind}\n");
        rendered.split("\n---").filter(move |object| object.contains(&line))
    };
    assert!(of_kind("PodDisruptionBudget").any(|budget| budget.contains("name: loki-gateway\n")));
    assert!(!of_kind("ClusterRole").chain(of_kind("Role")).any(|role| role.contains("secrets")));
}
