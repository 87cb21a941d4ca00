//! The named changes with which Change it opens. The number of rows needs no simulation, so they fill in without moving.

use maud::{Markup, html};
use ringside_change::words::count_pods;
use ringside_cluster::facts::{Named, Storage, Update};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::format_list;
use ringside_survival::remedy::Remedy;
use serde_json::{Map, Value, json};

use crate::cluster::open::describe_setting;
use crate::compare::{MAX_INGESTERS, quote_change};
use crate::notes::text;
use crate::survives::page::render_emblems;
use crate::survives::remedy::Recommendation;
use crate::survives::table::QueryTable;
use crate::{WhatIfQuery, WhatifError};

const MAX_ROWS: usize = 4;
const ZONES_ROW: &str = "option-zones";
const SIZE_ROW: &str = "option-size";

struct ChangeList {
    /// A comparison without any change.
    query: WhatIfQuery,
    table: QueryTable,
    shape: ClusterShape,
}

#[derive(Default)]
struct Response {
    /// The new content of elements, by ID.
    html: Map<String, Value>,
    /// The comparison that each new row has to quote, as a query string, by the row's ID.
    changes: Map<String, Value>,
}

#[derive(Default)]
struct NamedChange {
    label: &'static str,
    is_best: bool,
    title: String,
    /// What it changes besides the setting that the title names.
    extras: Vec<String>,
    stepper: Markup,
    settings: Vec<(&'static str, String)>,
}

/// Takes a comparison, and one of these steps:
///
/// - `{}` lays out the rows, and names those that need no simulation.
/// - `{"rank": true}` names the recommended ones.
/// - `{"quote": ROW}` fills in a row with the gain and the cost of this comparison.
/// - `{"size": COUNT}` turns the stepper.
pub(crate) fn take_list_step(query: &WhatIfQuery, step: &Value) -> Result<Value, WhatifError> {
    let mut response = Response::default();
    if let Some(row) = step["quote"].as_str() {
        response.set_quote(row, quote_change(query));
    } else if let Some(size) = step["size"].as_u64() {
        let list = ChangeList::new(query);
        let change = list.resize(size.min(MAX_INGESTERS as u64) as usize);
        response.add_change(SIZE_ROW, &list.query, &change);
    } else if step["rank"] == true {
        ChangeList::new(query).rank(&mut response)?;
    } else {
        let rows = ChangeList::new(query).lay_out(&mut response);
        return Ok(json!({ "rows": rows, "html": response.html, "changes": response.changes }));
    }
    Ok(json!({ "html": response.html, "changes": response.changes }))
}

fn remedy_row(index: usize) -> String {
    format!("option-{index}")
}

fn render_waiting() -> Markup {
    html! { span class="waiting" { i {} } }
}

/// The table settles what the files leave open, and a row has to be about the same cluster.
fn with_cluster_of(query: &WhatIfQuery, table_query: &WhatIfQuery) -> WhatIfQuery {
    query.with(&Vec::from_iter(table_query.all_settings()))
}

impl ChangeList {
    fn new(query: &WhatIfQuery) -> Self {
        let names = query.settings().map(|(parameter, _)| parameter.name);
        let cleared: Vec<_> =
            names.filter(|name| name.starts_with("after_")).map(|name| (name, "")).collect();
        let mut query = query.with(&cleared);

        let mut table_query = query.to_survival("");
        table_query.outline.clone_from(&query.outline);
        let table = QueryTable::new(&table_query);
        let shape = table.given().shape;
        if shape.ingesters == 1 {
            query = with_cluster_of(&query, &table.query);
        }
        Self { query, table, shape }
    }

    /// Returns the IDs of the rows.
    fn lay_out(&self, response: &mut Response) -> Vec<String> {
        response.set("emblems", render_emblems(self.shape));
        response.set("headline", html! { "What do you want to change?" });
        response.set("detail", html! { "Simulating " (count_pods(self.shape, self.shape.ingesters)) "…" });

        let mut rows: Vec<_> = (0..self.count_remedy_rows()).map(remedy_row).collect();
        for row in &rows {
            response.set_name(row, render_waiting());
        }
        let resizing = self.first_size().map(|size| self.resize(size));
        for (row, change) in [(ZONES_ROW, self.add_zones()), (SIZE_ROW, resizing)] {
            if let Some(change) = change {
                response.add_change(row, &self.query, &change);
                rows.push(row.to_owned());
            }
        }
        rows
    }

    /// Room for each remedy that may apply. The list is never empty: one row can say that nothing helps.
    fn count_remedy_rows(&self) -> usize {
        let applies = |remedy: &Remedy| {
            let is_possible = self.table.variants.iter().any(|it| !remedy.settings(it.shape).is_empty());
            is_possible && !self.table.is_broken() && !self.is_first_size(*remedy)
        };
        let other_rows = usize::from(self.add_zones().is_some()) + usize::from(self.first_size().is_some());
        Remedy::ALL
            .into_iter()
            .filter(applies)
            .count()
            .clamp(usize::from(other_rows == 0), MAX_ROWS - other_rows)
    }

    fn rank(mut self, response: &mut Response) -> Result<(), WhatifError> {
        let mut ranking = Vec::new();
        if !self.table.is_broken() {
            while !self.table.is_complete() {
                self.table.add_row()?;
            }
            ranking = self.table.list_recommendations(ringside_survival::remedy::Wanted::All)?;
        }
        let [headline, _] = self.table.verdict();
        response.set("detail", html! { "Now: " (headline) });

        let best = ranking.first().map(|best| best.remedy);
        if best.is_some_and(|remedy| self.is_first_size(remedy)) {
            response.add_change(SIZE_ROW, &self.query, &NamedChange { is_best: true, ..self.resize(3) });
        }
        ranking.retain(|candidate| !self.is_first_size(candidate.remedy));

        let query = with_cluster_of(&self.query, &self.table.worst_query());
        for index in 0..self.count_remedy_rows() {
            let row = remedy_row(index);
            if let Some(candidate) = ranking.get(index) {
                response.add_remedy(&row, &query, candidate, best == Some(candidate.remedy));
                continue;
            }
            let note = match best {
                _ if self.table.is_broken() => "This cluster doesn’t work yet, so fix that first",
                Some(_) => "No other usual change improves what you survive",
                None => self.table.describe_no_remedy(),
            };
            response.set_name(&row, html! { p class="note" { (note) "." } });
            response.set_quote(&row, Default::default());
        }
        Ok(())
    }

    fn add_zones(&self) -> Option<NamedChange> {
        let shape = self.shape;
        let can_have_zones = shape.platform.is_kubernetes() && shape.storage() == Storage::ObjectStore;
        if !can_have_zones || shape.zones > 1 || shape.ingesters < 3 {
            return None;
        }

        let mut change = NamedChange {
            title: "Use 3 zones".into(),
            extras: vec!["the rollout operator".into()],
            settings: vec![("zones", "3".into()), ("how", Update::Operator.name().into())],
            ..NamedChange::default()
        };
        if shape.replication_factor != 3 {
            change.include("replication_factor", "3");
        }
        if !shape.ingesters.is_multiple_of(3) {
            change.include("ingesters", &shape.ingesters.next_multiple_of(3).to_string());
        }
        Some(change)
    }

    /// The numbers of ingesters that the stepper offers, from the smallest.
    fn sizes(&self) -> Vec<usize> {
        let now = self.shape;
        let is_offered = |&ingesters: &usize| match now.ingesters {
            _ if !now.platform.is_kubernetes() => false,
            // Two pods can't lose one either.
            1 => ingesters >= 3,
            current => ingesters != current && now.resized(ingesters, now.aware_zones()).spare().is_some(),
        };
        (now.zones..=MAX_INGESTERS).step_by(now.zones).filter(is_offered).collect()
    }

    fn first_size(&self) -> Option<usize> {
        let sizes = self.sizes();
        sizes.iter().find(|size| **size > self.shape.ingesters).or(sizes.last()).copied()
    }

    /// Whether the stepper starts with this remedy, which then needs no row of its own.
    fn is_first_size(&self, remedy: Remedy) -> bool {
        let gets_three_copies = self.shape.ingesters == 1 || self.shape.replication_factor == 3;
        remedy == Remedy::ThreeCopies && gets_three_copies && self.first_size() == Some(3)
    }

    fn resize(&self, size: usize) -> NamedChange {
        let now = self.shape;
        let sizes = self.sizes();
        let fewer = sizes.iter().rfind(|other| **other < size);
        let more = sizes.iter().find(|other| **other > size);
        let can_shrink = sizes.first().is_some_and(|smallest| *smallest < now.ingesters);

        let mut change = NamedChange {
            label: if can_shrink { "More or fewer pods" } else { "More pods" },
            title: format!("Run {}", count_pods(now, size)),
            stepper: html! {
                div class="choices" role="group" aria-label="Pods" {
                    button type="button" id="fewer" value=[fewer] aria-disabled=(fewer.is_none()) aria-label="Fewer pods" { "−" }
                    b { (size) }
                    button type="button" id="further" value=[more] aria-disabled=(more.is_none()) aria-label="More pods" { "+" }
                }
            },
            settings: vec![("ingesters", size.to_string())],
            ..NamedChange::default()
        };
        if now.storage() != Storage::ObjectStore {
            change.include("storage", Storage::ObjectStore.name());
        }
        if now.ingesters == 1 && now.replication_factor != 3 {
            change.include("replication_factor", "3");
        }
        change
    }
}

impl NamedChange {
    fn include(&mut self, name: &'static str, value: &str) {
        self.extras.push(describe_setting(name, value));
        self.settings.push((name, value.to_owned()));
    }

    fn render(&self, address: &str, action: &Markup) -> Markup {
        html! {
            div class="title" {
                div {
                    @if self.is_best { small class="best" { "Helps most" } } @else { small { (self.label) } }
                    strong { (self.title) }
                    @if !self.extras.is_empty() { small { "With " (format_list(&self.extras)) } }
                }
                (self.stepper)
            }
            a class={ "button" @if self.is_best { " primary" } } href=(address) rel="noreferrer" {
                (action) i class="unseen" { ": " (self.title) }
            }
        }
    }
}

impl Response {
    fn set(&mut self, id: &str, content: Markup) {
        self.html.insert(id.to_owned(), content.0.into());
    }

    fn set_name(&mut self, row: &str, name: Markup) {
        self.set(&format!("{row}-name"), name);
        self.set_quote(row, [render_waiting(), render_waiting()]);
    }

    fn set_quote(&mut self, row: &str, [gain, cost]: [Markup; 2]) {
        self.set(&format!("{row}-gain"), gain);
        self.set(&format!("{row}-cost"), cost);
    }

    fn add_change(&mut self, row: &str, now: &WhatIfQuery, change: &NamedChange) {
        let mut settings = now.to_query_string();
        settings.extend(change.settings.iter().map(|(name, value)| format!("&after_{name}={value}")));

        // The style sheet chooses one, because a link that is replaced with the quote could lose a click.
        let action = html! { span { "See the steps" } span { "See why" } };
        self.set_name(row, change.render(&format!("compare.html?{settings}"), &action));
        self.changes.insert(row.to_owned(), settings.into());
    }

    fn add_remedy(&mut self, row: &str, now: &WhatIfQuery, candidate: &Recommendation, is_best: bool) {
        let settings = candidate.remedy.settings(candidate.now).into_iter();
        let change = NamedChange {
            is_best,
            title: candidate.title(),
            settings: settings.map(|(name, value)| (name, value.to_owned())).collect(),
            ..NamedChange::default()
        };
        let Some((_, address)) = candidate.guide() else { return self.add_change(row, now, &change) };

        self.set_name(row, change.render(address, &html! { span { "Read the guide" } }));
        let gain = html! { span class="outcome" { "Stored logs no longer depend on MinIO’s disks." } };
        let cost = html! { span { "Not simulated" } small { (text(&candidate.describe_cost())) } };
        self.set_quote(row, [gain, cost]);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::examples::EXAMPLES;

    fn comparison(settings: &str) -> WhatIfQuery {
        WhatIfQuery::from_link(&format!("compare.html?{settings}")).unwrap()
    }

    fn step(settings: &str, step: Value) -> Value {
        take_list_step(&comparison(settings), &step).unwrap()
    }

    #[track_caller]
    fn assert_has(text: &Value, expected: &str) {
        assert!(text.as_str().unwrap().contains(expected), "{text}");
    }

    #[test]
    fn remedies_come_before_zones_and_the_stepper_in_at_most_four_rows() {
        for (settings, rows) in [
            (EXAMPLES[0].settings, &["option-0", "option-1", SIZE_ROW][..]),
            (EXAMPLES[2].settings, &["option-0", "option-1", ZONES_ROW, SIZE_ROW]),
            ("volumes=off&replication_factor=1", &["option-0", "option-1", ZONES_ROW, SIZE_ROW]),
            ("platform=compose&ingesters=3&storage=object-store", &["option-0"]),
        ] {
            assert_eq!(step(settings, json!({}))["rows"], json!(rows), "{settings}");
        }
    }

    #[test]
    fn the_stepper_starts_higher_skips_the_current_size_and_stops_at_the_quorum() {
        for (settings, first, smallest) in [
            ("ingesters=3", 4, [2, 4, 5]),
            ("ingesters=6&zones=3", 9, [3, 9, 12]),
            ("ingesters=100&replication_factor=5", 99, [3, 4, 5]),
            (EXAMPLES[0].settings, 3, [3, 4, 5]),
        ] {
            let list = ChangeList::new(&comparison(settings));

            assert_eq!(list.first_size(), Some(first), "{settings}");
            assert_eq!(list.sizes()[..3], smallest, "{settings}");
        }
    }

    #[test]
    fn one_pod_grows_with_a_bucket_and_three_copies() {
        let changes = &step(EXAMPLES[0].settings, json!({}))["changes"];

        assert_has(
            &changes[SIZE_ROW],
            "after_ingesters=3&after_storage=object-store&after_replication_factor=3",
        );
    }

    #[test]
    fn a_recommendation_that_the_stepper_has_is_listed_once() {
        let settings = format!("{}&storage=object-store&gateway=2", EXAMPLES[0].settings);

        assert_eq!(step(&settings, json!({}))["rows"], json!([SIZE_ROW]));
        assert_has(&step(&settings, json!({ "rank": true }))["html"]["option-size-name"], "Helps most");
    }

    #[test]
    fn leaving_minio_links_to_its_guide() {
        let ranked =
            step(&format!("{}&minio=volume&gateway=2", EXAMPLES[2].settings), json!({ "rank": true }));

        assert_has(&ranked["html"]["option-0-name"], "#migrate-to-external-object-storage");
        assert_has(&ranked["changes"]["option-1"], "after_unready_pods=off");
    }

    #[test]
    fn a_row_quotes_a_loss_an_outage_or_the_reason_for_having_no_steps() {
        for (example, change, cell, expected) in [
            (2, "after_ingesters=2", "row-gain", "fails\">You can’t lose any write pod"),
            (0, "after_storage=object-store", "row-cost", "Requests fail twice"),
            (0, "after_ingesters=2", "row-cost", "each pod only reads its own logs"),
        ] {
            let quoted = step(&format!("{}&{change}", EXAMPLES[example].settings), json!({ "quote": "row" }));

            assert_has(&quoted["html"][cell], expected);
        }
    }
}
