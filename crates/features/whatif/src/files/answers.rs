//! The reader's answers about what their files leave open. They outlast an edit of the files, but pass to no other cluster.

use ringside_cluster::facts::{ClusterFacts, Outline};
use ringside_engine::base::text::{format_list, join_sentences};
use ringside_simulator::setup::tab_cluster::TabCluster;

use super::tab::{Answers, TabFiles};
use crate::cluster::carry::{decode, encode};
use crate::cluster::open::{CHART_VERSION, describe_setting};
use crate::cluster::reading::ClusterReading;

/// This many lines are enough to recognise files.
const MAX_LINES: usize = 200;

fn hash_lines(tab: &TabFiles) -> impl Iterator<Item = u32> {
    let hash =
        |line: &str| line.bytes().fold(0_u32, |hash, byte| hash.wrapping_mul(31).wrapping_add(byte.into()));
    let files = tab.current().into_iter().flat_map(|installation| &installation.files);
    files.flat_map(|file| file.text.lines()).map(str::trim).filter(|line| !line.is_empty()).map(hash)
}

fn name_installation(tab: &TabFiles) -> &str {
    tab.current().map_or("", |installation| &installation.name)
}

impl Answers {
    /// `cluster` is that of the files.
    pub(crate) fn add(tab: &mut TabFiles, cluster: &ClusterFacts, name: &str, value: &str) {
        let mut values = decode(tab.answers.about(tab, cluster));
        values.insert(name.to_owned(), value.to_owned());
        tab.answers = Self {
            values: encode(&values),
            mode: cluster.get("mode").assumed(),
            installation: name_installation(tab).to_owned(),
            line_hashes: hash_lines(tab).take(MAX_LINES).collect(),
        };
    }

    /// The values, or none if these aren't the same files with a few edits.
    fn about(&self, tab: &TabFiles, cluster: &ClusterFacts) -> &str {
        let hashes: Vec<_> = hash_lines(tab).collect();
        let kept = self.line_hashes.iter().filter(|hash| hashes.contains(hash)).count();
        // The environments of one repository are often nearly the same.
        let is_sibling = tab.installations.len() > 1 && name_installation(tab) != self.installation;
        let is_same_mode = cluster.get("mode").candidates().iter().any(|it| Some(it) == self.mode.as_ref())
            || self.mode.is_none();

        if kept * 4 >= self.line_hashes.len() * 3 && is_same_mode && !is_sibling { &self.values } else { "" }
    }

    /// Gives the tab the cluster of its files, with the answers to what they still leave open. Returns those answers' names.
    pub(crate) fn complete(
        tab: &mut TabFiles,
        reading: &mut ClusterReading,
        cluster: &mut TabCluster,
    ) -> Vec<String> {
        let mut values = decode(reading.facts.as_ref().map_or("", |facts| tab.answers.about(tab, facts)));
        let mut used = Vec::new();
        let is_version_open =
            reading.outline().and_then(Outline::chart).is_some_and(|it| it.version.is_none());
        if let Some(chart) = values.remove(CHART_VERSION).filter(|_| is_version_open)
            && let Ok(answered) = reading.with_chart(&chart)
        {
            *reading = answered;
            used.push(format!("the chart {chart}"));
            tab.chart = chart;
        }

        cluster.set_own(&reading.to_facts());
        values.retain(|name, value| cluster.answer(name, value));
        used.extend(values.iter().map(|(name, value)| describe_setting(name, value)));
        if !used.is_empty() {
            let note = format!("You answered earlier: {}. Start over forgets that.", format_list(&used));
            reading.note = join_sentences([&*reading.note, &note]);
        }
        values.into_keys().collect()
    }
}
