//! Polls and diagnoses as My cluster does, from the responses that `make test-loki` has recorded.

use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

use ringside_cluster::access::address::display_name;
use ringside_cluster::endpoints::{memberlist, metrics, ready, ring};
use ringside_cluster::watch::{Source, SourceKind};
use ringside_engine::base::time::WallTime;
use serde_json::Value;

use crate::case::ClusterInputs;
use crate::case::assessment::{Assessment, UserChoices};
use crate::case::steady::SteadyVerdict;
use crate::input::archive::decode_text;
use crate::rings::ProcessEvidence;
use crate::rings::tests::snapshots::fixtures_path;

pub(super) fn read_entries(name: &str) -> Vec<Value> {
    let bytes = fs::read(fixtures_path().join(format!("live/{name}.jsonl.gz"))).unwrap();
    let text = decode_text(&bytes, 1 << 26);
    String::from_utf8_lossy(&text).lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

pub(super) fn assess(sources: &[&Source], steady: Option<&mut SteadyVerdict>, at: WallTime) -> Assessment {
    let processes = sources.iter().filter_map(|source| ProcessEvidence::from_source(source, at));
    let mut inputs = ClusterInputs::new(processes.collect(), &[], None);
    inputs.add_histories(sources, at);
    inputs.assess(&UserChoices::default(), None, steady, at)
}

#[derive(Default)]
pub(super) struct Page {
    pub(super) sources: BTreeMap<String, Source>,
    steady: SteadyVerdict,
}

impl Page {
    pub(super) fn record(&mut self, url: &str, poll: &Value, at: WallTime) {
        let address = format!("{url}/ring");
        let new = || Source::new(display_name(&address), &address, SourceKind::Polled);
        let source = self.sources.entry(address.clone()).or_insert_with(new);
        if let Some(error) = poll["error"].as_str() {
            return source.history.record_failure(at, error);
        }

        source.history.record(at, &ring::parse(poll["ring"].as_str().unwrap()).unwrap(), Duration::MAX);
        source.memberlist = poll["memberlist"].as_str().and_then(memberlist::parse);
        if let Some(text) = poll["metrics"].as_str() {
            source.metrics = metrics::parse(text);
            source.history.record_metrics(at, text, Duration::from_secs(5));
        }
        if let Some(readiness) = poll["ready"].as_str().and_then(ready::parse) {
            source.history.record_readiness(at, readiness);
        }
    }

    pub(super) fn show(&mut self, at: WallTime) -> Assessment {
        assess(&self.sources.values().collect::<Vec<_>>(), Some(&mut self.steady), at)
    }
}
