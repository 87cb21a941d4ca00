//! The state of a page of What if, and what each edit does to it. The page's scripts only copy it to the form, the
//! address and the tab's storage.

use std::sync::Arc;

use ringside_cluster::facts::{ClusterFacts, Outline};
use ringside_engine::base::text::join_sentences;
use serde_json::{Value, json};

use crate::cluster::Settings;
use crate::cluster::carry::{WORKLOAD_SETTINGS, decode, encode, number, update_cluster, value};
use crate::cluster::examples::EXAMPLES;
use crate::cluster::open::CHART_VERSION;
use crate::cluster::reading::{ClusterReading, ReadingError};
use crate::cluster::strip::{AS_READ, UNEDITED, render_strip};
use crate::compare::{SPARES, start_comparison};
use crate::files::tab::TabFiles;
use crate::files::view::{has_findings, to_stored};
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

/// A comparison that differs in one of these is about another cluster than the tab's.
const IDENTIFYING: [&str; 3] = ["platform", "mode", "ingesters"];

enum Edit<'a> {
    /// The page opens with this query string.
    Open(&'a str),
    Set {
        name: &'a str,
        value: &'a str,
    },
    /// After becomes the same as Now, or the facts become what they were.
    Undo,
    /// The tab's files change.
    Files(&'a Value),
}

struct PageState {
    /// The question with its defaults.
    blank: WhatIfQuery,
    settings: Settings,
    /// The cluster that goes along to other pages of the tab.
    cluster: Settings,
    /// What was read from the reader's files. It outlasts edits.
    note: String,
    /// What the question can't take of the cluster, until the next edit.
    arrival: String,
    /// Whether the comparison is still the example with which the page opens.
    is_example: bool,
    /// A pasted ring. It stays out of the address, because it has the pods' names.
    ring: Value,
    /// The words of a finding that stops Loki. They also stay out of the address.
    finding: Value,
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

fn is_example(link: &str) -> bool {
    EXAMPLES.iter().any(|example| decode(example.settings) == decode(link))
}

impl<'a> Edit<'a> {
    fn from_json(edit: &'a Value) -> Self {
        if let Some(change) = edit.get("change") {
            Self::Files(change)
        } else if let Some(name) = edit["name"].as_str() {
            Self::Set { name, value: text(&edit["value"]) }
        } else {
            edit["open"].as_str().map_or(Self::Undo, Self::Open)
        }
    }
}

/// Returns the next state, with all that the page shows of it. `public/page-state.js` has the types.
pub(crate) fn apply(state: &Value, edits: &[Value]) -> Result<Value, WhatifError> {
    let mut page = PageState {
        blank: WhatIfQuery::new(text(&state["name"]))?,
        settings: decode(text(&state["settings"])),
        cluster: decode(text(&state["cluster"])),
        note: text(&state["note"]).to_owned(),
        arrival: text(&state["arrival"]).to_owned(),
        is_example: state["isExample"] == true,
        ring: state["ring"].clone(),
        finding: state["finding"].clone(),
        outline: serde_json::from_value(state["outline"].clone()).ok(),
        changed_tab: None,
        ignored: String::new(),
    };
    let mut unreadable = None;
    for edit in edits {
        match Edit::from_json(edit) {
            Edit::Open(link) => page.open(link),
            Edit::Set { name: CHART_VERSION, value } => {
                unreadable = page.use_chart(page.tab(state), value).err().map(|error| error.to_string())
            }
            Edit::Set { name, value } => page.edit(name, value),
            Edit::Undo if page.blank.is_survival() => {
                let unedited = value(&page.cluster, UNEDITED).to_owned();
                page.open(&unedited);
            }
            Edit::Undo => page.undo(),
            Edit::Files(change) => {
                unreadable = page.change_files(page.tab(state), change).err().map(|error| error.to_string())
            }
        }
    }

    let (mut query, _) = page.to_query();
    // An example or another's link has nothing to do with the reader's files.
    let is_own = page.cluster.get(AS_READ).is_some_and(|read| Some(read) == page.cluster.get(UNEDITED));
    if is_own {
        query.outline = page.outline.clone().map(Arc::new);
        page.recall_reading(&state["tab"]);
    }
    query.finding = serde_json::from_value(page.finding.clone()).ok();
    let mut next = json!({
        "whose": if is_own { "files" } else { page.name_other_source() },
        "outline": page.outline,
        "files": query.outline.as_deref(),
        "name": query.question.name,
        "settings": encode(&page.settings),
        "cluster": encode(&page.cluster),
        "note": page.note,
        "arrival": page.arrival,
        "isExample": page.is_example,
        "ring": page.ring,
        "finding": page.finding,
        "carried": join_sentences([&*page.arrival, &*page.note, &*query.describe_sources()]),
        // The table asks by itself, once it knows which facts matter.
        "ask": (!query.is_survival()).then(|| query.render_open_question().0),
        "strip": render_strip(&query, &page.cluster),
        "ignored": page.ignored,
        "unreadable": unreadable,
        "comparison": start_comparison(page.cluster, &page.settings),
    });
    if let Some(tab) = page.changed_tab {
        next["tab"] = tab;
    }
    Ok(next)
}

impl PageState {
    fn name_other_source(&self) -> &'static str {
        match self.cluster.get(UNEDITED) {
            Some(link) if is_example(link) => "example",
            None if value(&self.cluster, "from") == "simulate" => "simulate",
            None if self.is_example => "example",
            _ => "link",
        }
    }

    fn set(&mut self, name: &str, value: &str) {
        self.settings.insert(name.to_owned(), value.to_owned());
    }

    /// The query with the valid settings, and whether those are all.
    fn to_query(&self) -> (WhatIfQuery, bool) {
        let mut query = self.blank.clone();
        let mut is_valid = true;
        for (name, value) in &self.settings {
            is_valid &= query.set(name, value).is_ok();
        }
        (query, is_valid)
    }

    fn keep_cluster(&mut self) {
        let (_, is_valid) = self.to_query();
        if is_valid && [&self.settings, &self.cluster].iter().any(|it| it.contains_key("ingesters")) {
            update_cluster(&mut self.cluster, &self.settings);
            self.cluster.extend([("from".into(), "what-if".into()), ("new".into(), "1".into())]);
        }
    }

    /// What a link leaves out has its default, so only an address without settings takes the tab's cluster.
    fn open(&mut self, link: &str) {
        let mut given = decode(link);
        // An example from the search isn't the reader's own cluster.
        let is_own = given.remove("example").is_none() && given.contains_key("ingesters");
        if given.is_empty() {
            return self.carry();
        }
        given.retain(|name, value| match self.blank.setting(name) {
            None if !self.blank.takes_further(name) => {
                self.ignored =
                    self.blank.set(name, value).err().map(|error| error.to_string()).unwrap_or_default();
                false
            }
            _ => !(self.blank.is_comparison() && value.is_empty()),
        });
        // A reload has the edited settings in its address, and must not make them the unedited ones.
        let is_kept = |(name, value)| self.cluster.get(name).is_none_or(|kept| kept == value);
        let is_reload = given.iter().all(|setting: (&String, &String)| {
            // A recommendation settles what the files leave open, and the steps check the rest against the files.
            is_kept(setting) || self.blank.is_comparison() && !IDENTIFYING.contains(&setting.0.as_str())
        });
        if is_example(link) || is_own && !(is_reload && self.cluster.contains_key(UNEDITED)) {
            let read = self.cluster.get(AS_READ).filter(|read| decode(read) == decode(link));
            self.cluster.insert(UNEDITED.into(), read.map_or(link, String::as_str).to_owned());
        }
        self.leave_example();
        self.set_further(Settings::new());
        self.settings.extend(given.clone());
        self.undo();
        self.settings.extend(given);
        if is_own {
            self.keep_cluster();
        }
    }

    /// The table and Change it open with one pod on its own disk, which must not complete another cluster.
    fn leave_example(&mut self) {
        if self.blank.is_survival() || self.blank.is_comparison() {
            self.settings = decode(&self.blank.to_query_string());
        }
    }

    fn carry(&mut self) {
        if !self.cluster.contains_key("ingesters") {
            return;
        }
        self.leave_example();
        let (mut query, _) = self.to_query();
        let refused = query.take_cluster(&self.cluster);
        query.settings().for_each(|(parameter, value)| self.set(parameter.name, value));
        self.set_further(query.further);
        self.undo();

        if !refused.is_empty() {
            let refusal = format!("This question can’t take {}.", refused.join(" or "));
            self.arrival = join_sentences([&*self.arrival, &*refusal]);
        }
    }

    fn undo(&mut self) {
        self.is_example = false;
        if self.blank.is_comparison() {
            PAIRED.into_iter().for_each(|name| self.copy_to_after(name));
            self.settings.retain(|name, _| !SPARES.contains(&&**name));
        }
    }

    fn copy_to_after(&mut self, name: &str) {
        let now = value(&self.settings, name).to_owned();
        self.settings.insert(format!("after_{name}"), now);
    }

    /// Replaces the settings for which the page has no field.
    fn set_further(&mut self, further: Settings) {
        self.settings.retain(|name, _| self.blank.setting(name).is_some());
        self.settings.extend(further);
    }

    fn settle(&mut self, name: &str) {
        let (mut query, _) = self.to_query();
        query.settle(name);
        self.take_folders(query);
    }

    /// Takes the settings that the query may have rewritten.
    fn take_folders(&mut self, query: WhatIfQuery) {
        for name in FOLDER_SETTINGS {
            if self.settings.contains_key(name) && query.setting(name).is_some() {
                self.set(name, query.text_value(name));
            }
        }
        self.set_further(query.further);
    }

    fn edit(&mut self, name: &str, new_value: &str) {
        let is_paired = self.blank.is_comparison() && PAIRED.contains(&name.trim_start_matches("after_"));
        self.is_example = false;
        // What the reader hasn't changed for After follows Now.
        let after_name = format!("after_{name}");
        if is_paired && self.settings.get(name) == self.settings.get(&after_name) {
            self.set(&after_name, new_value);
        }
        let is_setting = self.blank.setting(name).is_some();
        if is_setting {
            if FOLDER_SETTINGS.contains(&name) {
                self.take_folders(self.to_query().0.with(&[(name, new_value)]));
            }
            self.set(name, new_value);
        }
        self.settle(name);
        self.match_zone_sizes(name);

        let is_of_cluster =
            ClusterFacts::is_setting(name) || WORKLOAD_SETTINGS.contains(&name) || name == "zone_sizes";
        if is_of_cluster || !is_setting || self.blank.is_comparison() {
            self.arrival.clear();
            self.keep_cluster();
        }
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

    fn tab(&self, state: &Value) -> TabFiles {
        TabFiles::from_json(self.changed_tab.as_ref().unwrap_or(&state["tab"]))
    }

    /// The files may have been read on another page, and no address has these words.
    fn recall_reading(&mut self, stored: &Value) {
        let tab = self.changed_tab.as_ref().unwrap_or(stored);
        if tab.is_object() {
            text(&tab["note"]).clone_into(&mut self.note);
            self.finding = tab["finding"].clone();
        }
    }

    /// Files that can't be read leave everything as it was.
    fn change_files(&mut self, mut tab: TabFiles, change: &Value) -> Result<(), ReadingError> {
        tab.apply(change)?;
        let reading = match tab.read() {
            Some(Err(error)) if change["add"].is_array() && !has_findings(&tab, &error) => return Err(error),
            reading => reading,
        };
        self.arrival.clear();
        if let Some(Ok(reading)) = &reading {
            // A ring only gives some numbers, but files must get nothing from the earlier cluster.
            if reading.facts.is_some() {
                self.cluster.clear();
                self.leave_example();
            }
            self.take_as_now(reading);
            self.keep_cluster();
        } else {
            self.cluster.clear();
            self.outline = None;
        }
        self.changed_tab = Some(to_stored(tab, reading.as_ref()));
        Ok(())
    }

    /// What the reader has changed for After stays.
    fn use_chart(&mut self, mut tab: TabFiles, chart: &str) -> Result<(), ReadingError> {
        let reading = ClusterReading::of_outline(self.outline.clone().ok_or(ReadingError::NoValues)?, chart)?;
        let mut changes = self.settings.clone();
        changes.retain(|name, after| {
            name.strip_prefix("after_").is_some_and(|now| value(&self.settings, now) != after)
        });

        self.take_as_now(&reading);
        self.settings.extend(changes);
        let choice = reading.outline().and_then(Outline::chart);
        let label =
            choice.and_then(|it| Some(format!("{}-{}", it.name.as_deref().unwrap_or("loki"), it.version?)));
        tab.chart = label.unwrap_or_default();
        self.keep_cluster();
        self.changed_tab = Some(to_stored(tab, Some(&Ok(reading))));
        Ok(())
    }

    fn take_as_now(&mut self, reading: &ClusterReading) {
        self.outline = reading.outline().cloned();
        self.note.clone_from(&reading.note);
        if self.is_example {
            self.leave_example();
        }
        self.cluster.extend([AS_READ, UNEDITED].map(|key| (key.to_owned(), encode(&reading.settings))));
        if reading.facts.is_some() {
            self.set_further(Settings::new());
        } else {
            reading.settings.keys().for_each(|name| self.settle(name));
        }
        self.settings.extend(reading.settings.clone());
        self.settings.extend(reading.fitting_streams(self.to_query().0.number_value("streams")));
        if reading.facts.is_none() {
            self.ring = reading.ring.clone().into();
        } else {
            self.finding = json!(reading.finding());
        }
        self.undo();
    }
}
