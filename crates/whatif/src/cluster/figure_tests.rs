//! Holds the blocks that are written for a cluster to its table.

use ringside_change::event::Event;
use ringside_change::outcome::LineOutcome;
use ringside_change::release::to_cluster;
use ringside_cluster::shape::ClusterShape;
use ringside_draw::sheet::Tone;
use ringside_figure::block::{FigureBlock, described};
use ringside_figure::storyboard::Storyboard;
use ringside_testing::sweep;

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
    }
}

/// The event as two steps: its fault, and some minutes after its repair.
fn write_steps(event: Event, pod: &str) -> String {
    let (fault, wait, repair) = match event {
        Event::NodeLoss => (format!("lose the disk of {pod}"), "3m", format!("start {pod}")),
        Event::Crash { .. } => (format!("kill {pod}"), "10s", format!("start {pod}")),
        Event::FullDisk => (format!("fill the disk of {pod}"), "10m", format!("free the disk of {pod}")),
        _ => return "step: During\ndo: roll out\nwait: 10m\nstep: After\n".to_owned(),
    };
    format!("step: During\ndo: {fault}\nwait: {wait}\nstep: After\ndo: {repair}\nwait: 3m\n")
}

#[test]
fn no_story_calls_lines_safe_or_requests_working_where_the_table_does_not() {
    const EVENTS: [Event; 4] = [Event::Upgrade, Event::Crash { pods: 1 }, Event::NodeLoss, Event::FullDisk];

    let clusters = all_clusters();
    let cases = clusters.iter().flat_map(|cluster| EVENTS.map(|event| (cluster, event)));
    for (cluster, event) in sweep::one_in(19, cases) {
        let query = cluster.query("survives").unwrap();
        let shape = query.shape().deployed();
        if query.cluster.stopped_by.is_some() || shape.spare().is_none() {
            continue;
        }
        let text = write_lines(cluster) + &write_steps(event, &to_cluster(shape).ingester_names()[0]);
        let story = Storyboard::new(&FigureBlock::parse(&text).unwrap(), None).unwrap().finish().unwrap();
        let [during, after] = [0, 1].map(|step| &story.panels[step].verdicts);
        let table = event.judge(shape).unwrap().outcome;

        assert_eq!(
            after[2].tone == Tone::Fails,
            table.loses_lines() && after[2].tone != Tone::Warns,
            "{text}"
        );
        if table.lines > LineOutcome::Hidden {
            assert_ne!(after[2].tone, Tone::Works, "{text}");
        }
        if event != Event::Upgrade {
            let fails = [during[0].tone, during[1].tone].map(|tone| tone == Tone::Fails);
            assert_eq!(fails, [table.pushes.has_failures(), table.queries.has_failures()], "{text}");
        }
    }
}
