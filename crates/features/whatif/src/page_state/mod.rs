//! The state of a page of What if, and what each edit does to it. The page's scripts only copy it to the form, the
//! address and the tab's storage.

mod files;
mod links;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use ringside_cluster::facts::{ClusterFacts, Fact, Named, Outline};
use ringside_engine::base::text::join_sentences;
use ringside_simulator::setup::tab_cluster::{ClusterSource, TabCluster};
use ringside_simulator::setup::trial::{WAS, name_trial, write_facts};
use serde_json::{Value, json};

use crate::cluster::Settings;
use crate::cluster::carry::{WORKLOAD_SETTINGS, decode, encode, number, value};
use crate::cluster::open::CHART_VERSION;
use crate::cluster::strip::render_strip;
use crate::cluster::trial::render_notice;
use crate::compare::SPARES;
use crate::{FOLDER_SETTINGS, WhatIfQuery, WhatifError};

/// The settings that each of the two clusters of a comparison has. Those of the second start with `after_`.
const PAIRED: [&str; 9] = [
    "ingesters",
    "zones",
    "replication_factor",
    "volumes",
    "flush_on_shutdown",
    "heartbeat_timeout",
    "how",
    "storage",
    "unready_pods",
];

enum Edit<'a> {
    /// The page opens with this query string.
    Open(&'a str),
    /// A field changes. For a setting of the cluster, that is a trial.
    Set { name: &'a str, value: &'a str },
    /// The reader settles what the files leave open.
    Answer { name: &'a str, value: &'a str },
    /// The trial changes are dropped.
    Undo,
    /// The page leaves another cluster for the reader's own.
    Return,
    /// The tab's files change.
    Files(&'a Value),
}

struct PageState {
    /// The question with its defaults.
    blank: WhatIfQuery,
    settings: Settings,
    cluster: TabCluster,
    /// Whether the page shows an example of its own in place of the tab's cluster.
    is_aside: bool,
    /// A pasted ring. It stays out of the address, because it has the pods' names.
    ring: Value,
    /// What the steps need of the files that were read last.
    outline: Option<Outline>,
    /// What the tab stores of its files, if an edit has changed that.
    changed_tab: Option<Value>,
    /// What a link has and the question doesn't.
    ignored: String,
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn is_of_cluster(name: &str) -> bool {
    ClusterFacts::is_setting(name) || name.starts_with(WAS) || name == "zone_sizes"
}

impl<'a> Edit<'a> {
    fn from_json(edit: &'a Value) -> Self {
        let value = text(&edit["value"]);
        if let Some(change) = edit.get("change") {
            Self::Files(change)
        } else if let Some(name) = edit["name"].as_str() {
            Self::Set { name, value }
        } else if let Some(name) = edit["answer"].as_str() {
            Self::Answer { name, value }
        } else if edit["own"] == true {
            Self::Return
        } else {
            edit["open"].as_str().map_or(Self::Undo, Self::Open)
        }
    }
}

/// Returns the next state, with all that the page shows of it. `public/scripts/page-state.js` has the types.
pub(crate) fn apply(state: &Value, edits: &[Value]) -> Result<Value, WhatifError> {
    let mut page = PageState {
        blank: WhatIfQuery::new(text(&state["name"]))?,
        settings: decode(text(&state["settings"])),
        cluster: TabCluster::parse(text(&state["cluster"])),
        is_aside: state["isAside"] == true,
        ring: state["ring"].clone(),
        outline: serde_json::from_value(state["outline"].clone()).ok(),
        changed_tab: None,
        ignored: String::new(),
    };
    let earlier = page.cluster.facts();
    let mut unreadable = None;
    for edit in edits {
        let stored = &state["tab"];
        match Edit::from_json(edit) {
            Edit::Open(link) => page.open(link),
            Edit::Set { name, value } => page.edit(name, value),
            Edit::Answer { name: CHART_VERSION, value } => unreadable = page.use_chart(stored, value).err(),
            Edit::Answer { name, value } => page.answer(stored, name, value),
            Edit::Undo => {
                page.cluster.undo();
                page.carry();
            }
            Edit::Return => {
                page.cluster.return_to_own();
                page.settings.remove("not_active");
                page.carry();
            }
            Edit::Files(change) => unreadable = page.change_files(stored, change).err(),
        }
    }
    page.cluster.is_new |= page.cluster.facts() != earlier;

    let mut next = page.describe(state);
    next["unreadable"] = unreadable.map(|error| error.to_string()).into();
    if let Some(tab) = page.changed_tab {
        next["tab"] = tab;
    }
    Ok(next)
}

impl PageState {
    /// The tab's cluster, if the page is about it.
    fn shown(&self) -> Option<&TabCluster> {
        (self.has_cluster() && !self.is_aside && !self.cluster.is_empty()).then_some(&self.cluster)
    }

    fn source(&self) -> ClusterSource {
        self.shown().map_or(ClusterSource::Example, TabCluster::source)
    }

    fn is_of_files(&self) -> bool {
        matches!(self.source(), ClusterSource::Files | ClusterSource::Sample)
    }

    fn has_cluster(&self) -> bool {
        self.blank.setting("ingesters").is_some()
    }

    fn describe(&mut self, state: &Value) -> Value {
        if let Some(marks) = self.shown().map(TabCluster::mark_trial) {
            self.settings.retain(|name, _| !name.starts_with(WAS));
            self.settings.extend(marks);
        }
        let mut query = self.to_query();
        // The files may have been read on another page, and no address has these words.
        let mut tab = &Value::Null;
        if self.is_of_files() {
            tab = self.changed_tab.as_ref().unwrap_or(&state["tab"]);
            query.outline = self.outline.clone().map(Arc::new);
            query.finding = serde_json::from_value(tab["finding"].clone()).ok();
        }

        let substitutes =
            self.shown().map(|_| query.describe_substitutes(&self.list_carried())).unwrap_or_default();

        let changes = self.shown().map(TabCluster::list_changes).unwrap_or_default();
        let has_own = self.cluster.own_facts().is_some() || state["hasFilesAside"] == true;
        let other =
            Some(self.source()).filter(|it| has_own && self.has_cluster() && *it != ClusterSource::Files);
        let answered: Vec<_> = tab["answered"].as_array().into_iter().flatten().map(text).collect();
        let mut strip = render_strip(&query, self.shown(), &answered);
        strip.insert("trial".into(), render_notice(&changes, other).0.into());

        json!({
            "whose": self.source().name(),
            "trial": name_trial(&changes),
            "outline": self.outline,
            "files": query.outline.as_deref(),
            "name": query.question.name,
            "settings": encode(&self.settings),
            "cluster": self.cluster.write(),
            "note": tab["note"],
            "isAside": self.is_aside && self.has_cluster(),
            "ring": self.ring,
            "finding": query.finding,
            "carried": join_sentences([&*substitutes, text(&tab["note"]), &*query.describe_sources()]),
            // The table asks by itself, once it knows which facts matter.
            "ask": (!query.is_survival()).then(|| query.render_open_question().0),
            "strip": strip,
            "ignored": self.ignored,
        })
    }

    fn set(&mut self, name: &str, value: &str) {
        self.settings.insert(name.to_owned(), value.to_owned());
    }

    /// The query with the valid settings.
    fn to_query(&self) -> WhatIfQuery {
        let mut query = self.blank.clone();
        for (name, value) in &self.settings {
            let _ = query.set(name, value);
        }
        query
    }

    fn list_carried(&self) -> Settings {
        let mut settings = write_facts(&self.cluster.facts());
        settings.extend(self.cluster.workload.clone());
        settings
    }

    /// Shows the tab's cluster. The question's own settings stay, and so do the changes for After.
    fn carry(&mut self) {
        self.is_aside = false;
        if self.shown().is_none() {
            return;
        }
        let mut changes = self.settings.clone();
        changes.retain(|name, after| {
            name.strip_prefix("after_").is_some_and(|now| value(&self.settings, now) != after)
                && !after.is_empty()
        });

        self.settings.retain(|name, _| !is_of_cluster(name));
        let mut query = self.to_query();
        let mut carried = self.list_carried();
        query.take_cluster(&carried);
        self.show(query);

        // An answer for other numbers would pass for that of the files, so these pages refuse them.
        if self.is_of_files() && (self.blank.is_survival() || self.blank.is_comparison()) {
            carried.retain(|name, value| {
                self.blank.setting(name).is_some_and(|(knob, _)| knob.parse(value).is_err())
            });
            self.settings.extend(carried);
        }
        self.match_after_to_now();
        self.settings.extend(changes);
    }

    fn show(&mut self, query: WhatIfQuery) {
        self.settings.clear();
        query.settings().for_each(|(parameter, value)| self.set(parameter.name, value));
        self.settings.extend(query.further);
    }

    fn match_after_to_now(&mut self) {
        if self.blank.is_comparison() {
            for name in PAIRED {
                let now = value(&self.settings, name).to_owned();
                self.set(&format!("after_{name}"), &now);
            }
            self.settings.retain(|name, _| !SPARES.contains(&&**name));
        }
    }

    fn keep_workload(&mut self) {
        let query = self.to_query();
        for name in WORKLOAD_SETTINGS {
            self.cluster
                .workload
                .extend(query.setting(name).map(|(_, value)| (name.to_owned(), value.to_owned())));
        }
    }

    /// Takes the settings that the query may have rewritten.
    fn take_folders(&mut self, query: WhatIfQuery) {
        for name in FOLDER_SETTINGS {
            if self.settings.contains_key(name) && query.setting(name).is_some() {
                self.set(name, query.text_value(name));
            }
        }
        self.settings.retain(|name, _| self.blank.setting(name).is_some());
        self.settings.extend(query.further);
    }

    fn edit(&mut self, name: &str, new_value: &str) {
        let before = self.to_query();
        // What the reader hasn't changed for After follows Now.
        let after_name = format!("after_{name}");
        if PAIRED.contains(&name)
            && self.settings.get(&after_name).is_some_and(|it| it == value(&self.settings, name))
        {
            self.set(&after_name, new_value);
        }
        if FOLDER_SETTINGS.contains(&name) {
            self.take_folders(before.with(&[(name, new_value)]));
        }
        if self.blank.setting(name).is_some() || self.blank.takes_further(name) {
            self.set(name, new_value);
        }
        let mut query = self.to_query();
        query.settle(name);
        self.take_folders(query);
        self.match_zone_sizes(name);

        let is_carried = is_of_cluster(name) || WORKLOAD_SETTINGS.contains(&name) || before.is_comparison();
        if self.has_cluster() && is_carried && before.clone().set(name, new_value).is_ok() {
            self.keep_edit(before.cluster, name);
        }
    }

    fn keep_edit(&mut self, mut before: ClusterFacts, name: &str) {
        let after = self.to_query().cluster;
        if self.shown().is_some() {
            // The field may have held a substitute or an invalid value, which the tab never had.
            if !FOLDER_SETTINGS.contains(&name) && !name.starts_with("zone") {
                before.put(name, Fact::ABSENT);
                if let Some(carried) = self.cluster.facts().get(name).known() {
                    before.put(name, Fact::Stated(&carried, None));
                }
            }
            self.cluster.try_changes(&before, &after);

            let is_assumed = self.cluster.base_facts().get(name) == Fact::ABSENT;
            if is_assumed && self.blank.text_value(name) == value(&self.settings, name) {
                self.cluster.undo_change(name);
            }
        } else if self.cluster.own_facts().is_none() {
            self.cluster.visit(ClusterSource::Form, &after);
            self.is_aside = false;
        } else {
            // Playing with an example says nothing about the reader's cluster.
            return;
        }
        self.keep_workload();
    }

    /// Keeps the number of ingesters and the zones' sizes in agreement.
    fn match_zone_sizes(&mut self, edited: &str) {
        let sizes = value(&self.settings, "zone_sizes");
        let counts: Option<Vec<_>> =
            sizes.split(',').map(|size| size.trim().parse::<u8>().ok().map(usize::from)).collect();
        let total = match (edited, counts.as_deref(), number(&self.settings, "zones")) {
            ("ingesters" | "zones", ..) if !sizes.is_empty() => return self.set("zone_sizes", ""),
            ("zone_sizes", Some([size]), Some(zones @ 2..)) => size * zones,
            ("zone_sizes", Some(sizes), Some(zones @ 2..)) if sizes.len() == zones => sizes.iter().sum(),
            _ => return,
        };
        self.set("ingesters", &total.to_string());
    }
}
