//! What a browser tab knows about clusters. What if, Simulate and Embed share it through the session storage.

use ringside_cluster::facts::{ClusterFacts, Fact, Named, SOURCES, Storage};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::query;
use ringside_engine::sim::{ChunkStorage, Scenario};

use super::trial::{Settings, WAS, decode, encode, list_changes, read_facts, value, write_facts};

const ZONE_SETTINGS: [&str; 2] = ["zones", "zone_awareness"];

/// Where a cluster is from.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum ClusterSource {
    /// The reader's files and answers.
    Files,
    /// The files of an example.
    Sample,
    Example,
    #[default]
    Link,
    /// The fields of a question, in a tab that had no cluster.
    Form,
    Simulate,
}

impl Named for ClusterSource {
    const NAMED: &[(Self, &str)] = &[
        (Self::Files, "files"),
        (Self::Sample, "sample"),
        (Self::Example, "example"),
        (Self::Link, "link"),
        (Self::Form, "form"),
        (Self::Simulate, "simulate"),
    ];
}

/// The pages show a base with the trial changes on top. The base is the reader's own cluster, or one that they visit.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TabCluster {
    /// Only `set_own` and `answer` write it.
    own: Settings,
    source: ClusterSource,
    /// The base, unless that is the reader's own cluster.
    visited: Settings,
    /// The new value of each changed setting. It is empty if the setting is left out.
    trial: Settings,
    /// The reader's cluster before they named their chart's version. Back can lead to its address.
    pub without_version: Settings,
    /// What the clients send.
    pub workload: Settings,
    /// Whether Simulate has yet to start or offer this cluster.
    pub is_new: bool,
}

fn to_facts(settings: &Settings) -> ClusterFacts {
    read_facts(settings).unwrap_or(ClusterFacts::BLANK)
}

fn count_aware_zones(facts: &ClusterFacts) -> usize {
    ClusterShape::settle(facts).aware_zones()
}

impl TabCluster {
    /// `public/scripts/tab-files.js` also reads `own` and `source`.
    pub fn parse(text: &str) -> Self {
        let entry = decode(text);
        let part = |name| decode(value(&entry, name));
        let Some(source) = ClusterSource::named(value(&entry, "source")) else {
            return Self::parse_older(&entry);
        };
        Self {
            own: part("own"),
            source,
            visited: part("visited"),
            trial: part("trial"),
            without_version: part("without_version"),
            workload: part("workload"),
            is_new: value(&entry, "new") == "1",
        }
    }

    /// A tab that was open during a deploy has its edited settings beside those that were read.
    fn parse_older(entry: &Settings) -> Self {
        let mut tab = Self::default();
        let [read, unedited] = ["as_read", "unedited"].map(|name| value(entry, name));
        if !read.is_empty() {
            tab.set_own(&to_facts(&decode(read)));
        }
        if !read.is_empty() && read == unedited {
            tab.try_changes(&tab.base_facts(), &to_facts(entry));
        } else if entry.contains_key("ingesters") {
            tab.visit(ClusterSource::Link, &to_facts(entry));
        }
        tab
    }

    /// It is empty if the tab has no cluster.
    pub fn write(&self) -> String {
        if self.is_empty() {
            return String::new();
        }
        query::encode([
            ("own", &*encode(&self.own)),
            ("visited", &encode(&self.visited)),
            ("trial", &encode(&self.trial)),
            ("without_version", &encode(&self.without_version)),
            ("workload", &encode(&self.workload)),
            ("source", self.source.name()),
            ("new", if self.is_new { "1" } else { "0" }),
        ])
    }

    pub fn is_empty(&self) -> bool {
        self.base().is_empty()
    }

    pub const fn source(&self) -> ClusterSource {
        self.source
    }

    pub fn own_facts(&self) -> Option<ClusterFacts> {
        (!self.own.is_empty()).then(|| to_facts(&self.own))
    }

    fn base(&self) -> &Settings {
        if self.source == ClusterSource::Files { &self.own } else { &self.visited }
    }

    pub fn base_facts(&self) -> ClusterFacts {
        to_facts(self.base())
    }

    /// The base with the trial changes.
    pub fn facts(&self) -> ClusterFacts {
        let mut settings = self.base().clone();
        settings.extend(self.trial.clone());
        settings.insert(SOURCES.to_owned(), self.select_sources(false));
        to_facts(&settings)
    }

    /// The base's sources for the changed settings, or for all others.
    fn select_sources(&self, is_changed: bool) -> String {
        let items = value(self.base(), SOURCES).split(',');
        let is_selected = |item: &&str| self.is_changed(item.split(':').next().unwrap_or(item)) == is_changed;
        Vec::from_iter(items.filter(is_selected)).join(",")
    }

    pub fn is_changed(&self, name: &str) -> bool {
        self.trial.contains_key(name)
    }

    /// The parameters with which a link marks the trial changes.
    pub fn mark_trial(&self) -> Settings {
        let mut marks = Settings::new();
        for name in self.trial.keys() {
            marks.insert(format!("{WAS}{name}"), value(self.base(), name).to_owned());
        }
        let sources = self.select_sources(true);
        if !sources.is_empty() {
            marks.insert(format!("{WAS}{SOURCES}"), sources);
        }
        marks
    }

    pub fn list_changes(&self) -> Vec<String> {
        list_changes(&self.mark_trial(), &self.facts())
    }

    /// The reader's files were read.
    pub fn set_own(&mut self, facts: &ClusterFacts) {
        self.own = write_facts(facts);
        self.return_to_own();
    }

    /// Shows the reader's own cluster without any trial, or none if they have none.
    pub fn return_to_own(&mut self) {
        self.source = ClusterSource::Files;
        self.visited.clear();
        self.undo();
    }

    /// Shows another cluster, and keeps the reader's own.
    pub fn visit(&mut self, source: ClusterSource, facts: &ClusterFacts) {
        if source == ClusterSource::Files {
            return self.return_to_own();
        }
        self.source = source;
        self.visited = write_facts(facts);
        self.undo();
    }

    pub fn undo(&mut self) {
        self.trial.clear();
    }

    pub fn undo_change(&mut self, name: &str) {
        self.trial.remove(name);
    }

    /// Settles what the base leaves open. Returns false, and changes nothing, if the base knows that setting.
    pub fn answer(&mut self, name: &str, value: &str) -> bool {
        let base = self.base_facts();
        if self.is_empty() || base.get(name).known().is_some() {
            return false;
        }
        let mut answered = base.with(name, value);
        answered.settle(name);
        *(if self.source == ClusterSource::Files { &mut self.own } else { &mut self.visited }) =
            write_facts(&answered);
        true
    }

    /// Adds the difference to the trial. What the two have in common, such as a page's assumptions, stays out of it.
    pub fn try_changes(&mut self, before: &ClusterFacts, after: &ClusterFacts) {
        let base = self.base_facts();
        let [earlier, later] = [before, after].map(write_facts);
        let is_open = |facts: &ClusterFacts, name: &str| {
            let fact = facts.get(name);
            fact.known().is_none() && fact != Fact::ABSENT
        };

        for name in ClusterFacts::written_names().filter(|it| *it != SOURCES && !ZONE_SETTINGS.contains(it)) {
            let new_value = value(&later, name);
            if value(&earlier, name) == new_value && (!is_open(before, name) || is_open(after, name)) {
                continue;
            }
            // To state a value that the base only assumes is also a change.
            if value(self.base(), name) == new_value && !is_open(&base, name) {
                self.undo_change(name);
            } else {
                self.trial.insert(name.to_owned(), new_value.to_owned());
            }
        }

        // Loki ignores zones without zone awareness, and most questions have no switch for it.
        let zones = count_aware_zones(after);
        if zones != count_aware_zones(before) {
            self.trial.retain(|name, _| !ZONE_SETTINGS.contains(&&**name));
            if zones != count_aware_zones(&base) || is_open(&base, "zones") {
                self.trial.insert("zones".into(), zones.to_string());
                if zones > 0 && self.base().contains_key("zone_awareness") {
                    self.trial.insert("zone_awareness".into(), String::new());
                }
            }
        }

        // Numbers that the reader has typed are the cluster itself, so there is nothing to go back to.
        if self.source == ClusterSource::Form {
            self.visit(ClusterSource::Form, &self.facts());
        }
    }
}

/// `described` has what the run doesn't show.
pub fn facts_of_run(spec: &Scenario, described: Option<ClusterFacts>) -> ClusterFacts {
    let mut facts = described.unwrap_or_else(|| {
        let mut facts = ClusterFacts::BLANK;
        facts.set_volumes(&Fact::Stated(spec.settings.volumes, None));
        if spec.settings.chunks == ChunkStorage::Filesystem {
            facts.set_storage(&Fact::Stated(Storage::Filesystem, None));
        }
        facts
    });
    let ClusterShape { ingesters, zones, is_zone_aware, .. } = ClusterShape::of(spec);
    facts.ingesters.update(ingesters);
    facts.zones.update(if zones > 1 { zones } else { 0 });
    facts.zone_awareness.update(is_zone_aware || zones == 1);
    facts.update_from(&spec.options);
    facts
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::setup::trial::undo;

    const OWN: &str = "ingesters=3&zones=0&volumes=on&gateway=1&facts=volumes,gateway";

    fn facts(text: &str) -> ClusterFacts {
        to_facts(&decode(text))
    }

    fn trying(changes: &str) -> TabCluster {
        let mut tab = TabCluster::default();
        tab.set_own(&facts(OWN));
        tab.try_changes(&facts(OWN), &facts(&format!("{OWN}&{changes}")));
        TabCluster::parse(&tab.write())
    }

    #[test]
    fn neither_a_trial_nor_a_visit_nor_a_needless_answer_changes_the_readers_cluster() {
        let mut tab = trying("gateway=2&volumes=off");
        assert_eq!(tab.list_changes(), ["no volumes", "2 gateway pods instead of 1"]);

        assert!(!tab.answer("ingesters", "9"));
        tab.visit(ClusterSource::Link, &facts("ingesters=5"));
        assert!(tab.answer("volumes", "off"));
        tab.return_to_own();
        assert_eq!(tab.facts(), facts(OWN));
    }

    #[test]
    fn the_link_to_a_trial_has_all_that_undoes_it() {
        let tab = trying("gateway=2&zones=3&flush_on_shutdown=on");
        let mut link = write_facts(&tab.facts());
        link.extend(tab.mark_trial());

        assert_eq!(to_facts(&undo(&link)), facts(OWN));
    }

    #[test]
    fn zones_without_zone_awareness_are_no_change() {
        assert_eq!(trying("zones=3&zone_awareness=off").list_changes(), [""; 0]);
    }

    #[test]
    fn the_edits_in_a_tab_from_an_earlier_version_become_a_trial() {
        let read = query::encode([("as_read", OWN), ("unedited", OWN)]);
        let tab = TabCluster::parse(&format!("{OWN}&ingesters=5&from=what-if&{read}"));

        assert_eq!(tab.own_facts(), Some(facts(OWN)));
        assert_eq!(tab.list_changes(), ["5 ingesters instead of 3"]);
    }
}
