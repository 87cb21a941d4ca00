//! The only edits that change the reader's own cluster: other files, and answers to what the files leave open.

use ringside_cluster::facts::{ClusterFacts, Outline};
use ringside_simulator::setup::tab_cluster::{ClusterSource, TabCluster};
use ringside_simulator::setup::trial::write_facts;
use serde_json::{Value, json};

use super::PageState;
use crate::cluster::open::CHART_VERSION;
use crate::cluster::reading::{ClusterReading, ReadingError};
use crate::cluster::ring_state::NOT_ACTIVE;
use crate::files::tab::{Answers, TabFiles};
use crate::files::view::{has_findings, to_stored};

impl PageState {
    /// `stored` is what the tab had before this request.
    fn current_tab<'a>(&'a self, stored: &'a Value) -> &'a Value {
        self.changed_tab.as_ref().unwrap_or(stored)
    }

    /// Files that can't be read leave everything as it was.
    pub(super) fn change_files(&mut self, stored: &Value, change: &Value) -> Result<(), ReadingError> {
        let mut tab = TabFiles::from_json(self.current_tab(stored));
        tab.apply(change)?;
        let reading = match tab.read() {
            Some(Err(error)) if change["add"].is_array() && !has_findings(&tab, &error) => return Err(error),
            reading => reading,
        };

        // Files get nothing from the earlier cluster.
        self.cluster = TabCluster::default();
        self.outline = None;
        match reading {
            Some(Ok(reading)) => {
                self.show(self.blank.clone());
                self.settings.extend(reading.fitting_streams(self.blank.number_value("streams")));
                if let Some((name, count)) = reading.settings.get_key_value(NOT_ACTIVE.name) {
                    self.set(name, count);
                }
                self.ring = reading.ring.clone().into();
                self.keep_workload();
                self.take_reading(tab, reading);
                self.cluster.is_new = true;
                self.carry();
            }
            reading => self.changed_tab = Some(to_stored(tab, reading.as_ref())),
        }
        Ok(())
    }

    fn take_reading(&mut self, mut tab: TabFiles, mut reading: ClusterReading) {
        let mut answered = Vec::new();
        if tab.is_example {
            self.cluster.visit(ClusterSource::Sample, &reading.to_facts());
        } else {
            answered = Answers::complete(&mut tab, &mut reading, &mut self.cluster);
        }
        self.outline = reading.outline().cloned();
        let mut stored = to_stored(tab, Some(&Ok(reading)));
        if stored.is_object() {
            stored["answered"] = answered.into();
        }
        self.changed_tab = Some(stored);
    }

    /// The trial, the other answers and the changes for After all stay.
    pub(super) fn use_chart(&mut self, stored: &Value, chart: &str) -> Result<(), ReadingError> {
        let outline = self.outline.clone().filter(|_| self.is_of_files());
        let reading = ClusterReading::of_outline(outline.ok_or(ReadingError::NoValues)?, chart)?;
        let mut tab = TabFiles::from_json(self.current_tab(stored));
        let choice = reading.outline().and_then(Outline::chart);
        let label =
            choice.and_then(|it| Some(format!("{}-{}", it.name.as_deref().unwrap_or("loki"), it.version?)));
        tab.chart = label.unwrap_or_default();

        let [before, after] = [self.cluster.base_facts(), self.cluster.facts()];
        let chart = tab.chart.clone();
        Answers::add(&mut tab, &before, CHART_VERSION, &chart);
        self.take_reading(tab, reading);
        self.cluster.without_version = write_facts(&before);
        self.cluster.try_changes(&before, &after);
        self.carry();
        Ok(())
    }

    pub(super) fn answer(&mut self, stored: &Value, name: &str, value: &str) {
        let before = self.cluster.base_facts();
        if self.shown().is_none() || !self.cluster.answer(name, value) {
            return self.edit(name, value);
        }
        self.carry();

        // Other files can have other unread values, so that answer isn't kept.
        let mut stored = self.current_tab(stored).clone();
        if self.source() == ClusterSource::Files && stored.is_object() && ClusterFacts::is_setting(name) {
            let mut tab = TabFiles::from_json(&stored);
            Answers::add(&mut tab, &before, name, value);
            stored["answers"] = json!(tab.answers);
            if let Some(names) = stored["answered"].as_array_mut() {
                names.push(name.into());
            }
            self.changed_tab = Some(stored);
        }
    }
}
