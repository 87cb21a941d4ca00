//! A query whose cluster is a trial, and how a page tells whether a link is about the tab's cluster.

use std::cell::LazyCell;

use maud::{Markup, html};
use ringside_cluster::facts::{ClusterFacts, Fact};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::{format_list, plural_without_separators as plural};
use ringside_simulator::setup::tab_cluster::{ClusterSource, TabCluster};
use ringside_simulator::setup::trial::{WAS, list_changes, read_facts, undo, write_facts};

use crate::{WhatIfQuery, WhatifError};

/// If the files say nothing about these, the table tries several values, and its links have the worst.
const TRIED_BY_TABLE: [&str; 3] = ["storage", "chunk_lifetime", "unready_pods"];

impl WhatIfQuery {
    /// Takes a parameter such as `was_gateway`. Its value appears in texts, so it has to be one of that setting's.
    pub(crate) fn mark_change(&mut self, name: &str, earlier: &str) -> Result<(), WhatifError> {
        ClusterFacts::read(&|other| if name.strip_prefix(WAS) == Some(other) { earlier } else { "" })?;
        self.trial.insert(name.to_owned(), earlier.to_owned());
        Ok(())
    }

    pub(crate) fn list_changes(&self) -> Vec<String> {
        list_changes(&self.trial, &self.cluster)
    }

    /// Marks all that differs from the cluster of `earlier` before any trial of its own.
    pub(crate) fn into_trial_of(mut self, earlier: &Self) -> Self {
        let mut link = write_facts(&earlier.cluster);
        link.extend(earlier.trial.clone());
        let base = read_facts(&undo(&link)).unwrap_or(ClusterFacts::BLANK);

        let mut tab = TabCluster::default();
        tab.visit(ClusterSource::Link, &base);
        tab.try_changes(&base, &self.cluster);
        self.trial = tab.mark_trial();
        self
    }

    /// The last line of a report in Markdown.
    pub(crate) fn link_report(&self, noun: &str, link: &str) -> String {
        let purpose = if self.trial.is_empty() { "" } else { ", where you can undo the trial changes" };
        format!("[Open this {noun} in Ringside{purpose}]({link})")
    }

    /// Whether `linked` is what this blank question makes of `cluster`. Links lose some sources, and gain what a page assumes.
    pub(crate) fn shows_as(&self, cluster: &ClusterFacts, linked: &ClusterFacts) -> bool {
        let pages = LazyCell::new(|| {
            let settings = write_facts(cluster);
            [self.clone(), Self::blank_survival(), Self::blank_comparison()].map(|mut page| {
                page.take_cluster(&settings);
                page.cluster
            })
        });
        let count_zones = |facts| ClusterShape::settle(facts).aware_zones();

        let agrees = |name: &&str| {
            let (own, other) = (cluster.get(name), linked.get(name));
            let is_assumed_by = |page: &ClusterFacts| page.get(name).assumed() == other.assumed();
            match (*name, own.known()) {
                ("zone_awareness", _) => true,
                ("zones", _) if count_zones(cluster) == count_zones(linked) => true,
                ("zones", _) if other.known().is_some() => count_zones(&pages[0]) == count_zones(linked),
                // The link may be older than the reader's answer, and then still has several candidates.
                (_, Some(value)) => other.candidates().contains(&value) || is_assumed_by(&pages[0]),
                _ if other.known().is_none() => true,
                _ => {
                    own == Fact::ABSENT && (TRIED_BY_TABLE.contains(name) || pages.iter().any(is_assumed_by))
                }
            }
        };
        ClusterFacts::NAMES.iter().all(agrees)
            && cluster.tuning == linked.tuning
            && cluster.stopped_by == linked.stopped_by
    }
}

/// Says how the page's cluster differs from the reader's own. `other` is its source, if the reader has one to return to.
pub(crate) fn render_notice(changes: &[String], other: Option<ClusterSource>) -> Markup {
    html! {
        @if other.is_some() || !changes.is_empty() {
            p {
                @if let Some(source) = other { strong { "This is " (name_cluster(source)) ", not the cluster in your files. " } }
                @if !changes.is_empty() { strong { "Trial: " } "this answer assumes " (format_list(changes)) "." }
            }
        }
        @if !changes.is_empty() {
            button type="button" id="undo-facts" { "Undo " (plural(changes.len(), "change")) }
        }
        @if other.is_some() { button type="button" id="own-cluster" { "Back to your cluster" } }
    }
}

const fn name_cluster(source: ClusterSource) -> &'static str {
    match source {
        ClusterSource::Files => "your cluster",
        ClusterSource::Sample | ClusterSource::Example => "an example",
        ClusterSource::Link => "a cluster from a link",
        ClusterSource::Form => "a cluster entered by hand",
        ClusterSource::Simulate => "a cluster from Simulate",
    }
}
