//! The whole table at once, as a document and as JSON.

use ringside_change::cell::Cell;
use ringside_change::event::Event;
use ringside_change::outcome::{
    self, Column, LineOutcome, RequestLevel, RequestOutcome, UNTIL_REPAIRED_SECS,
};
use ringside_cluster::facts::InstallMethod;
use ringside_engine::base::document::{BlockRole, DocumentWriter, Markdown, Style};
use ringside_engine::base::table::Table as TextTable;
use ringside_engine::base::text::{capitalize, join_sentences};
use ringside_engine::sim::SimulationError;
use ringside_survival::table::{Outcomes, ROW_COUNT};
use serde_json::{Value, json};

use super::notes::{Guide, GuideLink, describe_beside_row, describe_conditions, list_guides};
use super::remedy::Recommendation;
use super::table::QueryTable;
use crate::cluster::open::{OpenQuestion, Outcome, ask, describe_choice};
use crate::cluster::strip::describe_facts;
use crate::notes::{RUNBOOKS_PAGE, SITE_IN_WORDS};
use crate::questions::store_outage::FAILURE_TIME_METRICS;
use crate::survives::tour::Tour;
use crate::{ChartUnit, DataPoint, Estimate, WhatIfAnswer, WhatIfQuery};

/// Such a cluster fails until it is repaired, for which an hour stands.
const FAILING: RequestOutcome =
    RequestOutcome { level: RequestLevel::Fail, failing_seconds: UNTIL_REPAIRED_SECS, until: None };
/// What scripts get for each event if the cluster doesn't work without it. Without rows, they would find no failure.
const BROKEN: outcome::EventOutcome = outcome::EventOutcome {
    lines: LineOutcome::Unknown,
    pushes: FAILING,
    queries: FAILING,
    awaits: None,
    rests_on: None,
    unsimulated: None,
    rests_on_replay: false,
};

pub struct SurvivalReport {
    pub(crate) table: QueryTable,
    pub(super) recommendation: Result<Option<Recommendation>, SimulationError>,
}

impl QueryTable {
    pub(super) fn open_question(&self) -> Option<OpenQuestion> {
        let query = &self.query;
        let setting = self.open_setting();
        if setting.map_or(self.may_delete_only_disk(), |name| query.depends_on_chart_version(name)) {
            return Some(OpenQuestion::for_chart_version(query.release_tool()));
        }
        let setting = setting?;
        let variants =
            self.variants.iter().filter(|variant| variant.setting.is_none_or(|name| name == setting));
        let outcomes = variants.map(|variant| {
            let value = variant.value(setting);
            let answer = match (setting, variant.shape.platform, variant.shape.has_volumes()) {
                ("volumes", InstallMethod::Process, true) => "It is kept".to_owned(),
                ("volumes", InstallMethod::Process, false) => "It isn’t kept".to_owned(),
                _ => capitalize(&describe_choice(setting, &value, variant.shape)),
            };
            Outcome { value, text: format!("{answer}?") }
        });
        Some(OpenQuestion {
            setting,
            text: ask(setting, self.given().shape.platform),
            outcomes: outcomes.collect(),
        })
    }

    fn worst_outcomes(&self) -> Outcomes {
        if self.is_broken() {
            return std::array::from_fn(|row| (!self.lacks_row(row)).then_some(BROKEN));
        }
        let outcomes = self.outcomes(self.worst_variant());
        std::array::from_fn(|row| Some(self.for_scripts(row, outcomes[row]?)))
    }

    /// Scripts get a number for each outage, and the worse of the two things that may happen to MinIO.
    fn for_scripts(&self, row: usize, outcome: outcome::EventOutcome) -> outcome::EventOutcome {
        let outcome = outcome.with_nominal_seconds();
        let shape = self.given().shape;
        if Event::of_table(shape)[row].may_lose_minio(shape) && !self.is_broken() {
            return outcome::EventOutcome { lines: LineOutcome::AllLost, ..outcome };
        }
        outcome
    }

    pub(crate) fn note_beside(&self, row: usize) -> String {
        let shape = self.given().shape;
        let events = Event::of_table(shape);
        let outcomes = self.outcomes(0);
        let conditions_of = |row: usize| Some(describe_conditions(shape, events[row], outcomes[row]?));

        let mut conditions = conditions_of(row);
        if (0..row).any(|earlier| conditions_of(earlier) == conditions) {
            conditions = None;
        }
        join_sentences([
            &*self.describe_worst_charts(row),
            &conditions.unwrap_or_default(),
            describe_beside_row(shape, events[row]),
        ])
    }

    /// A row that no cluster of this kind has.
    pub(super) fn is_left_out(&self, row: usize) -> bool {
        let shape = self.given().shape;
        Event::of_table(shape)[row] == Event::Drain && !shape.platform.is_kubernetes() || self.lacks_row(row)
    }

    /// Only a cluster with a gateway has that row, also for scripts, which get all others.
    fn lacks_row(&self, row: usize) -> bool {
        let shape = self.given().shape;
        Event::of_table(shape)[row] == Event::GatewayLoss && !Event::GatewayLoss.is_possible(shape)
    }

    /// What the table assumes. `site` comes before the address of each page that it names.
    fn describe_method(&self, site: &str) -> String {
        let shape = self.given().shape;
        let times = format!(
            "Assumes {} s to flush, {} s to replay the WAL, and clients that retry like Alloy or Promtail. \
             Other clients give up sooner: see {site}{RUNBOOKS_PAGE}#which-clients-retry.",
            shape.flush_secs, shape.replay_secs
        );
        join_sentences([&*times, &*self.describe_limits()])
    }

    /// Whether a row without a run is that of a drain which no eviction gets past.
    pub(super) fn is_blocked(&self, row: usize) -> bool {
        Event::of_table(self.given().shape)[row] == Event::Drain && !self.is_left_out(row)
    }

    /// The event, and then its three cells.
    fn row_texts(&self, row: usize) -> [String; 4] {
        if self.is_broken() {
            return [self.title(row), "Fail".into(), "Fail".into(), "Unknown".into()];
        }
        let [pushes, queries, lines] = Column::ALL.map(|column| match &self.cells(row, column)[..] {
            [] if self.is_blocked(row) => "The budget blocks it".to_owned(),
            [] => "Doesn’t apply".to_owned(),
            cells => cells.iter().map(Cell::to_text).collect::<Vec<_>>().join("; "),
        });
        [self.title(row), pushes, queries, lines]
    }
}

impl Recommendation {
    /// It prints the steps.
    pub(super) fn command(&self, flags: Option<&str>) -> String {
        match flags {
            Some(flags) => format!("ringside whatif compare {flags}{}", self.flags),
            None => format!("ringside whatif 'compare.html?{}'", self.comparison),
        }
    }
}

impl SurvivalReport {
    /// `None` unless the query asks what a cluster survives.
    pub fn of(query: &WhatIfQuery) -> Option<Self> {
        query.is_survival().then(|| Self::new(query))
    }

    pub(super) fn new(query: &WhatIfQuery) -> Self {
        Self::finish(QueryTable::new(query))
    }

    pub(super) fn finish(mut table: QueryTable) -> Self {
        if table.is_broken() {
            return Self { table, recommendation: Ok(None) };
        }
        while !table.is_complete() {
            if let Err(error) = table.add_row() {
                return Self { table, recommendation: Err(error) };
            }
        }
        Self { recommendation: table.recommend(), table }
    }

    pub fn open_question(&self) -> Option<OpenQuestion> {
        self.table.open_question()
    }

    pub(crate) fn tour(&self) -> Option<Tour> {
        Tour::of_table(&self.table, self.recommendation.as_ref().ok()?.as_ref())
    }

    /// The block of the cluster's tour. `None` if Loki doesn't work even without a fault.
    pub fn write_tour(&self) -> Option<String> {
        Some(self.tour()?.block)
    }

    /// The same for the story of the table's worst row.
    pub fn write_worst_story(&self) -> Option<String> {
        Some(Tour::of_worst_row(&self.table)?.block)
    }

    pub(super) fn recommended_guide(&self) -> Option<(&'static str, &'static str)> {
        self.recommendation.as_ref().ok()?.as_ref()?.guide()
    }

    pub fn to_answer(&self) -> WhatIfAnswer {
        let table = &self.table;
        let [headline, detail] = match &self.recommendation {
            Ok(_) => table.verdict(),
            Err(error) => ["This cluster can’t be simulated.".into(), error.to_string()],
        };
        let points = table.worst_outcomes().into_iter().enumerate().filter_map(|(row, outcome)| {
            let outcome = outcome?;
            let may_lose_lines = outcome.loses_lines() || table.is_broken();

            let metrics = vec![
                ("pushes_fail_for", Estimate::exact(outcome.pushes.failing_seconds as f64)),
                ("queries_fail_for", Estimate::exact(outcome.queries.failing_seconds as f64)),
                ("loses_lines", Estimate::exact(may_lose_lines.into())),
            ];
            Some(DataPoint { at: table.title(row), metrics })
        });
        WhatIfAnswer {
            headline,
            detail,
            method: table.describe_method(SITE_IN_WORDS),
            axis: "event",
            axis_words: "event",
            points: points.collect(),
            grid: None,
            marked: 0,
            charted: FAILURE_TIME_METRICS,
            unit: ChartUnit::Seconds,
            link: None,
        }
    }

    pub fn to_markdown(&self) -> String {
        self.write::<Markdown>(SITE_IN_WORDS, None).text
    }

    /// The headline, the table and its notes.
    pub(super) fn write_table<W: DocumentWriter>(&self, site: &str) -> W {
        let WhatIfAnswer { headline, detail, .. } = self.to_answer();
        let mut document = W::default();
        document.add_lead(BlockRole::Plain, Style::Strong, &headline, &detail);
        document.add_paragraph(&describe_facts(&self.table.query));
        if !self.table.is_complete() {
            return document;
        }

        let mut table = TextTable::default();
        for [event, pushes, queries, lines] in &self.rows() {
            table.add_texts(&[event, pushes, queries, lines]);
        }
        document.add_table(table);
        for row in 0..ROW_COUNT {
            let note = self.table.note_beside(row);
            if !note.is_empty() {
                document.add_lead(
                    BlockRole::Plain,
                    Style::Faint,
                    &format!("{}:", self.table.title(row)),
                    &note,
                );
            }
        }
        document.add_paragraph(&self.table.describe_method(site));
        document
    }

    /// The same as plain texts, from which a page makes HTML.
    pub(super) fn table_to_json(&self) -> Value {
        let headline = self.to_answer().headline;
        json!({ "headline": headline, "facts": describe_facts(&self.table.query), "rows": self.rows() })
    }

    fn rows(&self) -> Vec<[String; 4]> {
        let mut rows = vec![["Event", "Pushes", "Queries", "Log lines"].map(String::from)];
        let shown = (0..self.table.rows.len()).filter(|row| !self.table.is_left_out(*row));
        rows.extend(shown.map(|row| self.table.row_texts(row)));
        rows
    }

    /// `flags` are those with which the command line got this cluster, so that the next command can have them too.
    pub(super) fn write<W: DocumentWriter>(&self, site: &str, flags: Option<&str>) -> W {
        let mut document: W = self.write_table(site);
        if !self.table.is_complete() {
            return document;
        }
        for Guide { reason, link } in list_guides(self.table.given().shape, self.recommended_guide()) {
            match link {
                GuideLink::Official(link) => document.add_links(&format!("{reason} See "), &[link]),
                GuideLink::Own(page) => {
                    document.add_paragraph(&format!("{reason} For the steps, see {site}{}.", page.address()));
                }
            }
        }
        match &self.recommendation {
            Ok(Some(best)) => {
                let title = format!("The change that helps most: {}.", best.title());
                let cost = join_sentences([&*best.describe_cost(), &*best.describe_setbacks()]);
                document.add_lead(BlockRole::Plain, Style::Strong, &title, &cost);
                match (best.guide(), &best.obstacle) {
                    (Some(guide), _) => document.add_links("For the steps, see ", &[guide]),
                    (None, Some(obstacle)) => document.add_paragraph(obstacle),
                    (None, None) => {
                        document.add_paragraph(&format!("For the steps, run `{}`", best.command(flags)))
                    }
                }
            }
            Ok(None) => document.add_paragraph(&format!("{}.", self.table.describe_no_remedy())),
            Err(_) => {}
        }
        document
    }

    /// Adds `table` and `best_change` to an answer's JSON. Where a setting is unknown, a row has its worst outcome.
    pub fn extend_json(&self, answer: &mut Value) {
        let row = |(row, outcomes): (usize, &Vec<_>)| {
            let [event, pushes, queries, lines] = self.table.row_texts(row);
            let worst: Option<outcome::EventOutcome> = outcomes.iter().max().copied().flatten();
            let mut outcome = worst.map(|outcome| self.table.for_scripts(row, outcome));
            if let Some(outcome) = &mut outcome
                && self.table.query.has_unread_values()
            {
                outcome.lines = outcome.lines.max(LineOutcome::Unknown);
            }
            json!({ "event": event, "pushes": pushes, "queries": queries, "lines": lines, "outcome": outcome, "note": self.table.note_beside(row) })
        };
        let broken_rows = vec![vec![Some(BROKEN)]; ROW_COUNT];
        let rows = if self.table.is_broken() { &broken_rows } else { &self.table.rows };
        let rows = rows.iter().enumerate().filter(|(row, _)| !self.table.lacks_row(*row));
        answer["table"] = rows.map(row).collect();
        answer["best_change"] = match &self.recommendation {
            Ok(Some(best)) => json!({
                "title": best.title(),
                "cost": best.describe_cost(),
                "worse": best.describe_setbacks(),
                "compare": format!("compare.html?{}", best.comparison),
            }),
            _ => Value::Null,
        };
    }
}
