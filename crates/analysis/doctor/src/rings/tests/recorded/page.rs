//! Polls and diagnoses as My cluster does, from the responses that `make test-loki` has recorded.

use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

use ringside_cluster::access::address::display_name;
use ringside_cluster::endpoints::{memberlist, metrics, ready, ring};
use ringside_cluster::watch::{Source, SourceKind};
use ringside_config::NamedConfigReport;
use ringside_engine::base::time::WallTime;
use serde_json::Value;

use crate::case::ClusterInputs;
use crate::case::assessment::{Assessment, UserChoices};
use crate::case::steady::SteadyVerdict;
use crate::input::archive::decode_text;
use crate::rings::tests::snapshots::fixtures_path;
use crate::rings::{ProcessEvidence, Verdict};

pub(super) fn read_entries(name: &str) -> Vec<Value> {
    let bytes = fs::read(fixtures_path().join(format!("live/{name}.jsonl.gz"))).unwrap();
    let text = decode_text(&bytes, 1 << 26);
    String::from_utf8_lossy(&text).lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

pub(super) fn assess(sources: &[&Source], steady: Option<&mut SteadyVerdict>, at: WallTime) -> Assessment {
    assess_with(sources, &[], steady, at)
}

fn assess_with(
    sources: &[&Source],
    configs: &[NamedConfigReport],
    steady: Option<&mut SteadyVerdict>,
    at: WallTime,
) -> Assessment {
    let processes = sources.iter().filter_map(|source| ProcessEvidence::from_source(source, at));
    let mut inputs = ClusterInputs::new(processes.collect(), configs, None);
    inputs.add_histories(sources, at);
    inputs.assess(&UserChoices::default(), None, steady, at)
}

#[derive(Default)]
pub(crate) struct Page {
    pub(super) sources: BTreeMap<String, Source>,
    pub(super) configs: Vec<NamedConfigReport>,
    steady: SteadyVerdict,
}

impl Page {
    pub(crate) fn record(&mut self, url: &str, poll: &Value, at: WallTime) {
        let address = format!("{url}/ring");
        let new = || Source::new(display_name(&address), &address, SourceKind::Polled);
        let source = self.sources.entry(address.clone()).or_insert_with(new);
        if let Some(error) = poll["error"].as_str() {
            // A frontend or a compactor has no ring to show, and the page doesn't take it for down.
            if !error.ends_with("404") {
                source.history.record_failure(at, error);
            }
            return;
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

    pub(crate) fn show(&mut self, at: WallTime) -> Assessment {
        assess_with(&self.sources.values().collect::<Vec<_>>(), &self.configs, Some(&mut self.steady), at)
    }
}

pub(super) fn time_of(entry: &Value) -> i64 {
    entry["at"].as_i64().unwrap()
}

/// Headlines count as one if only their durations differ.
pub(crate) fn headline(shown: &Assessment) -> String {
    let words = shown.summary.split(' ').chain(shown.consequence.split(' '));
    let is_duration = |word: &str| word.starts_with(|c: char| c.is_ascii_digit()) && word.ends_with('s');
    let mut masked = Vec::new();
    for word in words {
        // The age of a heartbeat has a space before its unit.
        let is_unit = ["s", "min"].contains(&word)
            && masked.pop_if(|last: &mut &str| last.parse::<u64>().is_ok()).is_some();
        masked.push(if is_unit || is_duration(word) { "…" } else { word });
    }
    format!("{}: {}", shown.title, masked.join(" "))
}

/// The subjects of all findings that ask the reader to do more than wait.
pub(crate) fn blamed(shown: &Assessment) -> Vec<&str> {
    let findings = shown.diagnosis.findings.iter();
    let alarms = findings.filter(|it| it.verdict.needs_attention() && it.verdict != Verdict::Wait);
    alarms.flat_map(|finding| &finding.about).map(String::as_str).collect()
}
