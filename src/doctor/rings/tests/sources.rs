//! What a watched address is a witness of.

use crate::base::time::WallTime;
use crate::cluster::endpoints::{memberlist, metrics, ring};
use crate::cluster::watch::{Source, SourceKind, gap_for};
use crate::doctor::rings::{Assumed, Readiness, Witness};

fn at(second: i64) -> WallTime {
    WallTime::from_unix_secs(1_790_000_000 + second)
}

fn asked(pages: &[i64], misses: &[i64]) -> Source {
    let mut source = Source::new("loki-1", "http://10.0.0.1:3100/ring", SourceKind::Polled);
    for &second in pages {
        let page = format!(r#"{{"shards":[],"now":{}}}"#, at(second).unix_secs());
        let gap = gap_for(Assumed::default().ring.heartbeat_timeout);
        source.history.record(at(second), &ring::parse(&page).unwrap(), gap);
    }
    misses.iter().for_each(|second| source.history.miss(at(*second), "no answer"));
    source
}

#[test]
fn a_silent_process_stays_a_witness_for_as_long_as_it_is_asked() {
    let says = |source: &Source, second| Witness::of_source(source, at(second)).map(|one| one.answer.is_ok());
    let dies = asked(&[0, 5], &[10, 15, 20, 70, 120]);
    assert_eq!(
        [3, 7, 12, 60, 125].map(|second| says(&dies, second)),
        [Some(true), Some(true), Some(false), Some(false), Some(false)]
    );
    assert_eq!(says(&dies, 300), None, "it wasn't asked for minutes");
    let was_down_before = asked(&[], &[0, 5, 60]);
    assert_eq!([-1, 1, 61].map(|second| says(&was_down_before, second)), [None, Some(false), Some(false)]);
    assert_eq!(says(&asked(&[], &[]), 5), None);
}

#[test]
fn what_was_saved_beside_a_ring_comes_along_and_readiness_only_as_long_as_it_is_news() {
    let mut source = Source::new("loki-1", "", SourceKind::Given);
    (source.partitions, source.readiness) = (Some(Vec::new()), Some(Readiness::NotYet));
    source.memberlist = memberlist::parse(r#"{"SortedMembers":[{"Name":"loki-1"}]}"#);
    source.metrics = metrics::parse("loki_distributor_replication_factor 3");
    let says = |source: &Source| {
        let witness = Witness::of_source(source, at(0)).unwrap();
        let pages = witness.answer.unwrap();
        let has_all = pages.partitions.is_some() && pages.memberlist.is_some() && pages.metrics.is_some();
        (has_all, witness.readiness)
    };
    assert_eq!(says(&source), (true, Some(Readiness::NotYet)));
    source.kind = SourceKind::Polled;
    assert_eq!(says(&source), (true, None));
}
