//! Holds the blocks that are written for a cluster to its table.

use ringside_cluster::shape::ClusterShape;
use ringside_figure::block::{FigureBlock, described};

use super::reading::ClusterReading;
use super::test_clusters::{Base, TestCluster};
use crate::WhatIfQuery;
use crate::survives::report::SurvivalReport;

fn all_clusters() -> Vec<TestCluster> {
    let mutated = Base::ALL.into_iter().flat_map(Base::mutations).map(|(.., after)| after);
    Base::ALL.map(Base::cluster).into_iter().chain(mutated).collect()
}

fn write_lines(cluster: &TestCluster) -> String {
    let reading = ClusterReading::of_files(&[("values.yaml", &cluster.text())]).unwrap();
    described::write_lines(&reading.to_query_string(), None).unwrap()
}

#[test]
fn a_block_loses_no_fact_of_the_values() {
    for cluster in all_clusters() {
        let lines = write_lines(&cluster);
        let block = FigureBlock::parse(&lines).unwrap();
        let table =
            WhatIfQuery::from_link(&format!("survives.html?{}", described::to_query_string(&block).unwrap()));
        let expected = cluster.query("survives").unwrap().shape();

        assert_eq!(ClusterShape::settle(&described::read_cluster(&block).unwrap()), expected, "{lines}");
        assert_eq!(table.unwrap().shape(), expected, "{lines}");
        assert_eq!(block.list_warnings(None), [], "{lines}");
    }
}

#[test]
fn the_gateway_and_the_stream_limit_of_a_block_change_its_table_and_the_questions_behind_it() {
    let ask = |question: &str, line: &str| {
        let block = FigureBlock::parse(&format!("view: survives\nmode: simple-scalable\n{line}")).unwrap();
        assert_eq!(block.list_warnings(None), [], "{line}");

        let link = format!("{question}.html?{}", described::to_query_string(&block).unwrap());
        WhatIfQuery::from_link(&link).unwrap()
    };
    let fails_without_gateway = |line| {
        let table = SurvivalReport::of(&ask("survives", line)).unwrap().table;
        table.worst_in_row(8).unwrap().1.has_failures()
    };
    let growth = |line| ask("add-ingesters", line).answer().unwrap().detail;

    assert!(fails_without_gateway("gateway: 1") && !fails_without_gateway("gateway: 2"));
    assert_ne!(growth("stream-limit: 100"), growth("stream-limit: 1000000"));
}
