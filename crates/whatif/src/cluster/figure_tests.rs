//! Holds the blocks that are written for a cluster to its table.

use ringside_cluster::shape::ClusterShape;
use ringside_figure::block::{FigureBlock, described};

use super::reading::ClusterReading;
use super::test_clusters::{Base, TestCluster};
use crate::WhatIfQuery;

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
