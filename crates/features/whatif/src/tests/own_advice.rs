//! Gives `plan` each edit that the steps of a remedy print. It has to understand all of them.

use std::collections::BTreeSet;

use ringside_engine::base::time::WallTime;
use ringside_plan::context::PlanContext;
use ringside_plan::{FailOn, Gate, PlanRequest, PlanVerdict};
use ringside_survival::remedy::Remedy;
use ringside_survival::steps::edits::{ValueEdit, parse};
use ringside_testing::printed_steps::{self, Block};
use ringside_testing::sweep;
use serde_json::Value;

use crate::WhatIfQuery;
use crate::cluster::reading::{ClusterReading, set_time};
use crate::cluster::test_clusters::{Base, TestCluster};
use crate::compare::comparison_steps;

const TODAY: &str = "2027-03-01";

/// Clusters that between them need every remedy, with each chart and with none named.
fn list_clusters() -> Vec<TestCluster> {
    let [one_pod, three_pods, zones] = Base::ALL.map(|base| base.cluster().with("gateway.replicas", 2));
    let in_bucket = one_pod.with_store("s3");
    let clusters = [
        one_pod.on_empty_dirs(),
        in_bucket.on_empty_dirs(),
        three_pods.on_empty_dirs(),
        three_pods.with("loki.commonConfig.replication_factor", 1),
        three_pods.with("write.maxUnavailable", 2).with("read.replicas", 1),
        zones.with("ingester.zoneAwareReplication.enabled", false).on_empty_dirs(),
        zones.on_empty_dirs(),
        zones
            .with("ingester.zoneAwareReplication.enabled", false)
            .with("loki.commonConfig.replication_factor", 1),
        Base::OnePod.cluster(),
        in_bucket,
        Base::ThreePods.cluster(),
        zones,
        three_pods.with("gateway.deploymentStrategy.type", "Recreate"),
    ];
    // A sample gives the charts to the clusters in turn.
    let with_charts = |(index, cluster): (usize, TestCluster)| {
        let mut charts = [Some("6.55.0"), Some("18.11.0"), None];
        charts.rotate_left(index % 3);
        sweep::one_in(3, charts).map(move |chart| TestCluster { chart, ..cluster.clone() })
    };
    clusters.into_iter().enumerate().flat_map(with_charts).collect()
}

fn merge(values: &mut Value, layer: &Value) {
    match layer.as_object().filter(|_| values.is_object()) {
        Some(layer) => layer.iter().for_each(|(key, value)| merge(&mut values[key], value)),
        None => layer.clone_into(values),
    }
}

/// Does what the line before a block of YAML asks for.
fn paste(cluster: &mut TestCluster, Block { place, text, .. }: &Block) {
    let list = place.split('`').nth(1).unwrap_or_default().to_owned();
    let item = text.trim_end().to_owned();
    if place.contains(" this flag ") {
        let flags = if place.starts_with("Add") { vec![item.trim_start_matches("- ")] } else { Vec::new() };
        for key in place.split('`').skip(1).step_by(2) {
            *cluster = cluster.with(key, flags.clone());
        }
    } else if place.starts_with("Add this item") {
        ValueEdit::Append { list, item }.apply(&mut cluster.values).unwrap();
    } else if place.starts_with("Remove the item") {
        let name = item.trim_start_matches("name: ").to_owned();
        ValueEdit::RemoveNamed { list, name }.apply(&mut cluster.values).unwrap();
    } else {
        assert!(place.starts_with("Merge"), "{place}");
        merge(&mut cluster.values, &parse(&format!("\n{item}")).unwrap());
    }
}

/// What is wrong with the plan for one step.
fn find_fault(old: &TestCluster, new: &TestCluster) -> Option<String> {
    let request = PlanRequest { old: old.text(), new: new.text(), ..PlanRequest::default() };
    let review = |accepted| {
        let context = PlanContext { today: Some(TODAY.to_owned()), ..PlanContext::default() };
        context.review(&request, &Gate::new(FailOn::Worse, accepted)).unwrap()
    };

    // An accepted finding can reveal the next one.
    let mut accepted = Vec::new();
    loop {
        let review = review(accepted.clone());
        let json = review.to_json();
        let failing: Vec<_> =
            json["findings"].as_array()?.iter().filter(|it| it["passes"] == false).collect();
        if let Some(question) = failing.iter().find(|finding| finding["verdict"] == "unknown") {
            return Some(format!("{} {}", question["key"], question["summary"]));
        }
        if review.gated_verdict() == PlanVerdict::Safe {
            return None;
        }
        for key in failing.iter().filter_map(|finding| finding["key"].as_str()) {
            assert!(review.to_text().contains(&format!("\n  {key} (")), "{}", review.to_text());
            accepted.push(key.to_owned());
        }
    }
}

#[test]
fn a_plan_understands_every_step_of_every_remedy() {
    let (mut faults, mut followed) = (Vec::new(), BTreeSet::new());
    for cluster in list_clusters() {
        let reading = ClusterReading::of_files(&[("values.yaml", &cluster.text())]).unwrap();
        let shape = cluster.query("survives").unwrap().shape().deployed();
        for (index, remedy) in Remedy::ALL.into_iter().enumerate() {
            let settings =
                remedy.settings(shape).into_iter().map(|(name, value)| format!("after_{name}={value}"));
            let settings = settings.collect::<Vec<_>>().join("&");
            if settings.is_empty() {
                continue;
            }
            let mut query = WhatIfQuery::from_link(&format!("compare.html?{settings}")).unwrap();
            set_time(&mut query, WallTime::parse_rfc3339(&format!("{TODAY}T12:00:00Z")).unwrap());
            reading.apply(&mut query, &[]).unwrap();

            let mut now = cluster.clone();
            let steps = comparison_steps(&query);
            for step in printed_steps::parse(&steps) {
                let before = now.clone();
                step.blocks.iter().filter(|block| block.is_yaml).for_each(|block| paste(&mut now, block));
                if now.values != before.values {
                    followed.insert(index);
                    let place =
                        format!("{:?}, chart {:?}, {remedy:?}, {}", cluster.base, cluster.chart, step.title);
                    faults.extend(find_fault(&before, &now).map(|fault| format!("{place}: {fault}")));
                }
            }
        }
    }

    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
    let untried = Remedy::ALL.into_iter().enumerate().filter(|(index, _)| !followed.contains(index));
    // Leaving MinIO has a guide in place of steps.
    assert_eq!(untried.map(|(_, remedy)| remedy).collect::<Vec<_>>(), [Remedy::LeaveMinio]);
}
