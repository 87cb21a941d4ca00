//! What pages and the terminal show besides a `WhatIfAnswer`.

use maud::{Markup, html};
use ringside_engine::base::numbers::format_short_number;
use ringside_engine::base::table::Table;
use ringside_engine::base::text::capitalize;

use super::metrics::describe_metric;
use super::notes::{
    AnswerNote, SERVED_RUNBOOKS_PAGE, describe_replay_exception, render_replay_exception, text,
};
use super::{DataPoint, WhatIfAnswer, WhatIfQuery};

#[derive(Debug, Clone, Default)]
pub struct Supplement {
    pub notes: Vec<AnswerNote>,
    pub picture: Markup,
    /// Whether the first note calls lines safe because every copy is replayed from a WAL.
    pub(super) rests_on_replay: bool,
}

impl Supplement {
    pub fn of(query: &WhatIfQuery) -> Self {
        (query.question.supplement)(query)
    }

    pub fn notes_html(&self) -> Markup {
        html! {
            @for (index, note) in self.notes.iter().enumerate() {
                div {
                    h2 { (note.title) }
                    p { (text(&note.text)) @if index == 0 && self.rests_on_replay { (render_replay_exception()) } }
                }
            }
        }
    }

    /// A paragraph for each note.
    pub fn notes_text(&self) -> Vec<String> {
        let mut paragraphs: Vec<_> =
            self.notes.iter().map(|note| format!("{}: {}", note.title, note.text)).collect();
        if let Some(first) = paragraphs.first_mut()
            && self.rests_on_replay
        {
            *first += &format!(" {}", describe_replay_exception(SERVED_RUNBOOKS_PAGE));
        }
        paragraphs
    }
}

impl From<Vec<AnswerNote>> for Supplement {
    fn from(notes: Vec<AnswerNote>) -> Self {
        Self { notes, ..Self::default() }
    }
}

/// An answer's numbers with their units. The first heading and the first cell of each row are those of the axis.
#[derive(Debug, Clone)]
pub struct AnswerTable {
    pub(super) headings: Vec<String>,
    rows: Vec<Vec<String>>,
    keys: Vec<&'static str>,
}

impl AnswerTable {
    pub fn of(answer: &WhatIfAnswer) -> Self {
        // Some metrics only exist where something failed.
        let fullest = answer.points.iter().max_by_key(|point| point.metrics.len());
        let keys: Vec<_> = fullest.iter().flat_map(|point| &point.metrics).map(|(key, _)| *key).collect();
        let cell = |point: &DataPoint, key: &str| {
            let Some((_, estimate)) = point.metrics.iter().find(|(other, _)| *other == key) else {
                return "–".into();
            };
            describe_metric(key)
                .1
                .map_or_else(|| format_short_number(estimate.value), |unit| unit.format(estimate.value))
        };
        let rows = answer.table_rows().into_iter().zip(&answer.points);
        let rows = rows.map(|(row, point)| {
            [row.label].into_iter().chain(keys.iter().map(|key| cell(point, key))).collect()
        });
        let axis = if answer.axis_words.contains('_') {
            answer.axis_words.into()
        } else {
            capitalize(answer.axis_words)
        };
        let headings = [axis].into_iter().chain(keys.iter().map(|key| describe_metric(key).0.to_owned()));
        Self { headings: headings.collect(), rows: rows.collect(), keys }
    }

    pub fn to_html(answer: &WhatIfAnswer) -> Markup {
        let table = Self::of(answer);
        html! {
            thead { tr { @for heading in &table.headings { th scope="col" { (heading) } } } }
            tbody {
                @for (index, (cells, row)) in table.rows.iter().zip(answer.table_rows()).enumerate() {
                    tr data-says=(row.tooltip) aria-current=[(index == answer.marked).then_some("true")] {
                        th scope="row" { (cells[0]) }
                        @for cell in &cells[1..] { td { (cell) } }
                    }
                }
            }
        }
    }

    /// The charted metrics for the chosen value and its neighbours.
    pub fn alternatives(answer: &WhatIfAnswer) -> Markup {
        const MAX_COLUMNS: usize = 6;

        let table = Self::of(answer);
        let first =
            answer.marked.saturating_sub(MAX_COLUMNS / 2).min(table.rows.len().saturating_sub(MAX_COLUMNS));
        let is_shown =
            |line: &usize| *line == 0 || answer.charted.iter().any(|(key, _)| *key == table.keys[line - 1]);
        html! {
            tbody {
                @for line in (0..table.headings.len()).filter(is_shown) {
                    tr {
                        th scope="row" { (table.headings[line]) }
                        @for (index, cells) in table.rows.iter().enumerate().skip(first).take(MAX_COLUMNS) {
                            td aria-current=[(index == answer.marked).then_some("true")] { (cells[line]) }
                        }
                    }
                }
            }
        }
    }

    /// Has a row for each metric, because headings are long.
    pub fn to_table(&self) -> Table {
        let mut table = Table { has_numbers: true, ..Table::default() };
        for (index, heading) in self.headings.iter().enumerate() {
            table.add_row([&**heading].into_iter().chain(self.rows.iter().map(|cells| &*cells[index])));
        }
        table
    }
}
