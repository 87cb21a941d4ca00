//! An experiment as one image, at the moment that shows its main difference.

use ringside_change::experiment::Side;
use ringside_change::outcome::Column;
use ringside_draw::palette::Role;
use ringside_draw::sheet::{Lane, Picture, Sheet, SidePicture, WIDTH};
use ringside_engine::base::text::join_sentences;
use ringside_simulator::view::lanes::Stretch;

use super::Study;
use super::pictures::{format_clock, list_ticks};
use super::text::SCHEMATIC;

impl Study {
    pub fn paint(&self) -> Picture {
        let (second, end) = (self.opening_second(), self.axis_end());
        let part = |second: u64| second as f64 / end as f64;
        let mut sides = Vec::new();
        let mut lanes = Vec::new();
        for (side, run) in self.shown_runs() {
            let pods =
                run.ring.at(second).map(|moment| self.list_pods(side, run, moment)).unwrap_or_default();
            sides.push(SidePicture {
                title: side.title(),
                pods,
                verdicts: self.list_verdicts(side, run, run.at(second)),
            });
            for column in Column::ALL {
                let to_bar = |Stretch { seconds, look }| {
                    (part(seconds.start)..part(seconds.end), look.tone, look.word)
                };
                let bars = self
                    .to_compared(side, run)
                    .list_stretches(column, self.axis_end())
                    .into_iter()
                    .map(to_bar)
                    .collect();
                lanes.push(Lane {
                    title: if column == Column::Pushes { side.title() } else { "" },
                    name: column.title(),
                    bars,
                });
            }
        }

        let mut sheet = Sheet::new(WIDTH, Role::Ground);
        sheet.add_heading(&self.headline(), &self.lead(), &self.question());
        let mut notes = Vec::new();
        if !sides.is_empty() {
            sheet.add_sides(&sides);
            let ticks: Vec<_> = list_ticks(end).map(|second| (part(second), format_clock(second))).collect();
            sheet.add_lanes(&lanes, &ticks, part(second));

            let marks = self.experiment.plots[Side::Today as usize].marks.iter();
            notes.extend(marks.map(|mark| format!("At {}, {}.", format_clock(mark.second), mark.text)));
            notes.push(format!("The rings show {}. {SCHEMATIC}", format_clock(second)));
        }
        let cost = self.describe_cost();
        if !cost.is_empty() {
            sheet.add_text(&format!("Cost: {cost}"));
        }
        notes.extend([self.describe_runs(), self.notes()]);
        sheet.add_notes(&join_sentences(notes.iter().map(String::as_str)));
        sheet.finish(join_sentences([&*self.headline(), &self.lead()]))
    }
}
