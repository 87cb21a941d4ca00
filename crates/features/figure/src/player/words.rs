//! The player's words, and the JSON in which `public/scripts/player.js` gets them.

use std::time::Duration;

use ringside_draw::sheet::Verdict;
use ringside_draw::wrapping::{Span, SpanStyle};
use ringside_engine::base::text::{format_list, join_sentences};
use ringside_simulator::narration::quotes::{Quote, list_quotes};
use ringside_simulator::narration::summary::{Stretch, describe_cluster};
use serde_json::{Value, json};

use super::Player;
use crate::block::step::StoryStep;
use crate::still::join_distinct;
use crate::storyboard::{describe_elapsed, describe_time, explain_time_labels};

/// The words about the step so far.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Status {
    pub verdicts: Vec<Verdict>,
    pub quotes: Vec<Quote>,
    /// The picture's text alternative.
    pub description: String,
    /// The pods that get the stream.
    pub copies: String,
    /// Says that this is a simulation. With time labels, also of how much time.
    pub simulated: String,
    /// The cluster of this step's run.
    pub cluster: String,
    /// What the run assumes, what qualifies a verdict, and what the story's resets change.
    pub notes: String,
}

impl Status {
    pub fn to_json(&self) -> Value {
        let outcome: Vec<_> = self.verdicts.iter().map(Verdict::describe).collect();
        let verdict_to_json = |verdict: &Verdict| {
            json!({
                "tone": verdict.tone.name(),
                "text": verdict.text,
                "note": verdict.note,
                "recovery": verdict.recovery,
                "explanation": verdict.explain(),
            })
        };
        let quote_to_json = |Quote { kind, label, text }: &Quote| json!({ "kind": kind.name(), "label": label, "text": text });
        json!({
            "verdicts": self.verdicts.iter().map(verdict_to_json).collect::<Value>(),
            "quotes": self.quotes.iter().map(quote_to_json).collect::<Value>(),
            "outcome": outcome.join(" "),
            "description": self.description,
            "copies": self.copies,
            "simulated": self.simulated,
            "cluster": self.cluster,
            "notes": self.notes,
        })
    }
}

impl Player {
    /// The title and the steps.
    pub fn outline(&self) -> Value {
        let to_json = |(index, step): (usize, &StoryStep)| {
            json!({
                "headline": step.caption.headline.iter().map(span_to_json).collect::<Value>(),
                "body": step.caption.body.iter().map(span_to_json).collect::<Value>(),
                "source": step.source,
                "button": step.button(),
                "chapter": step.chapter,
                "when": self.label_time(index),
                "seconds": self.elapsed_at(index).as_secs(),
            })
        };
        json!({
            "title": self.title,
            "steps": self.steps.iter().enumerate().map(to_json).collect::<Value>(),
            "table": self.ways_on.table,
            "comparison": self.ways_on.comparison,
        })
    }

    /// From the start of a step's run to the step's end.
    fn elapsed_at(&self, index: usize) -> Duration {
        let run = &self.runs[self.run_of(index)];
        Duration::from_secs(run.time_of(index).end.since(run.start()).as_secs())
    }

    fn label_time(&self, index: usize) -> String {
        let step = &self.steps[index];
        let time = match self.elapsed_at(index) {
            _ if self.runs[self.run_of(index)].spec.annotations.hides_ages => step.when.clone(),
            Duration::ZERO => None,
            elapsed => Some(describe_elapsed(elapsed)),
        };
        let new_run = (index > 0 && step.is_reset()).then(|| "new run".to_owned());
        new_run.into_iter().chain(time).collect::<Vec<_>>().join(", ")
    }

    pub(super) fn status(&self, description: String) -> Status {
        let stretch = self.figure.stretch(self.start());
        let run = &self.runs[self.run_index];
        let mut simulated = "simulated".to_owned();
        let mut notes = self.figure.caption_with_assumptions("");
        if self.figure.annotations().hides_ages {
            let total = self.elapsed_at(run.steps.end - 1);
            simulated = format!("{} simulated", describe_time(total));
            notes = join_sentences([&*explain_time_labels(total), &notes]);
        }
        let notes = stretch.notes().iter().fold(notes, |notes, note| join_distinct(&notes, note));
        let verdicts = self.list_verdicts(&stretch);
        let explanation = verdicts.iter().find_map(Verdict::explain).unwrap_or_default();
        let shows_pods = self.view_name() == "pods";
        Status {
            verdicts,
            quotes: list_quotes(self.figure.branch(), self.start(), stretch.errors(), shows_pods),
            description,
            copies: self.figure.describe_copies(),
            simulated,
            cluster: describe_cluster(self.figure.simulation()),
            notes: join_sentences([&*notes, explanation, &self.describe_resets()]),
        }
    }

    fn list_verdicts(&self, stretch: &Stretch<'_>) -> Vec<Verdict> {
        let run = &self.runs[self.run_index];
        let ends = run.steps.clone().take_while(|step| *step <= self.index).map(|step| run.time_of(step).end);
        self.figure.list_verdicts(stretch, ends)
    }

    fn describe_resets(&self) -> String {
        let mut sentences = Vec::new();
        let mut unchanged = Vec::new();
        for (step, number) in self.steps.iter().zip(1..) {
            match step.describe_changes() {
                Some(changes) => sentences.push(format!("Step {number} starts a run with {changes}.")),
                None if step.is_reset() && number > 1 => unchanged.push(number.to_string()),
                None => {}
            }
        }
        sentences.extend(match &unchanged[..] {
            [] => None,
            [number] => Some(format!("Step {number} starts a new run.")),
            numbers => Some(format!("Steps {} each start a new run.", format_list(numbers))),
        });
        sentences.join(" ")
    }
}

fn span_to_json(Span { style, text }: &Span) -> Value {
    let style = match style {
        SpanStyle::Plain => "plain",
        SpanStyle::Bold => "bold",
        SpanStyle::Code => "code",
    };
    json!({ "style": style, "text": text })
}
