//! What opening an address does. It can change which cluster the tab shows and the trial, but never the reader's cluster.

use ringside_cluster::facts::{ClusterFacts, Fact};
use ringside_simulator::setup::tab_cluster::ClusterSource;
use ringside_simulator::setup::trial::{WAS, read_facts, undo, write_facts};

use super::PageState;
use crate::cluster::Settings;
use crate::cluster::carry::decode;
use crate::cluster::examples::EXAMPLES;

impl PageState {
    /// What a link leaves out has its default, so only an address without settings takes the tab's cluster.
    pub(super) fn open(&mut self, link: &str) {
        let mut given = decode(link);
        let [is_example, wants_undo] = ["example", "undo"].map(|flag| given.remove(flag).is_some());
        let is_built_with_example = self.blank.is_survival() || self.blank.is_comparison();
        if given.is_empty() && (!is_example || is_built_with_example) {
            if is_example {
                self.cluster.visit(ClusterSource::Example, &self.to_query().cluster);
            }
            return self.carry();
        }

        given.retain(|name, value| match self.blank.setting(name) {
            None if !self.blank.takes_further(name) => {
                self.ignored = self
                    .blank
                    .clone()
                    .set(name, value)
                    .err()
                    .map(|error| error.to_string())
                    .unwrap_or_default();
                false
            }
            None => true,
            Some(_) => !(self.blank.is_comparison() && value.is_empty()),
        });
        let names_cluster = given.contains_key("ingesters") && !is_example;
        self.show(self.blank.clone());
        self.settings.extend(given.clone());
        self.match_after_to_now();
        self.settings.extend(given);

        self.is_aside = true;
        let accepted = self.without_refused_values();
        if names_cluster
            && let Some(linked) = read_facts(&accepted)
            && let Some(base) = read_facts(&undo(&accepted))
        {
            self.is_aside = false;
            let earlier =
                Some(&self.cluster.without_version).filter(|it| !it.is_empty()).and_then(read_facts);
            let lacks_version = earlier.is_some_and(|earlier| self.blank.shows_as(&earlier, &base));
            if lacks_version {
                self.cluster.return_to_own();
                self.cluster.try_changes(&base, &linked);
            } else {
                self.follow(link, &base, &linked);
            }
            self.keep_workload();
            if wants_undo {
                self.cluster.undo();
            }
            if wants_undo || lacks_version || self.knows_more_than(&linked) {
                self.carry();
            }
        }
    }

    /// A value that the question refuses stays in its field and in the address, but never reached the tab's cluster.
    fn without_refused_values(&self) -> Settings {
        let mut settings = self.settings.clone();
        if self.cluster.is_empty() {
            return settings;
        }
        let [base, tried] =
            [self.cluster.base_facts(), self.cluster.facts()].map(|facts| write_facts(&facts));
        for (name, value) in &mut settings {
            let kept = if self.settings.contains_key(&format!("{WAS}{name}")) { &tried } else { &base };
            if let Some(kept) = kept.get(name)
                && self.blank.setting(name).is_some()
                && self.blank.clone().set(name, value).is_err()
            {
                kept.clone_into(value);
            }
        }
        settings
    }

    /// `base` is the link's cluster without its trial changes.
    fn follow(&mut self, link: &str, base: &ClusterFacts, linked: &ClusterFacts) {
        let mut marks: Settings = self.settings.clone();
        marks.retain(|name, _| name.starts_with(WAS));
        let chosen = EXAMPLES.iter().any(|example| decode(example.settings) == decode(link));
        let is_base = |cluster: &ClusterFacts| !chosen && self.blank.shows_as(cluster, base);
        let has_cluster = !self.cluster.is_empty();

        // After a reload, the address also has what the question assumes, and that must not become a trial.
        let is_shown =
            marks == self.cluster.mark_trial() && self.blank.shows_as(&self.cluster.facts(), linked);
        if has_cluster && is_shown && !chosen {
            return;
        }

        let mut examples = EXAMPLES.iter().filter_map(|example| read_facts(&decode(example.settings)));
        if self.cluster.own_facts().is_some_and(|own| is_base(&own)) {
            self.cluster.return_to_own();
        } else if has_cluster && is_base(&self.cluster.base_facts()) {
            // An entered cluster has no trials, so it would absorb this one.
            let source = self.cluster.source();
            let source = if source == ClusterSource::Form { ClusterSource::Link } else { source };
            self.cluster.visit(source, &self.cluster.base_facts());
        } else if let Some(example) = examples.find(|example| self.blank.shows_as(example, base)) {
            self.cluster.visit(ClusterSource::Example, &example);
        } else {
            self.cluster.visit(ClusterSource::Link, base);
            self.cluster.workload.clear();
        }
        self.cluster.try_changes(base, linked);
    }

    /// Whether the link is older than one of the reader's answers.
    fn knows_more_than(&self, linked: &ClusterFacts) -> bool {
        let cluster = self.cluster.facts();
        let is_settled = |name: &&str| {
            let other = linked.get(name);
            cluster.get(name).known().is_some() && other.known().is_none() && other != Fact::ABSENT
        };
        ClusterFacts::NAMES.iter().any(is_settled) || cluster.main_leftover() != linked.main_leftover()
    }
}
