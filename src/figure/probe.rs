//! Questions to a run, in a few words. Lessons ask them: the numbers in their texts and the right answers of their
//! predictions are the run's.

use std::str::FromStr;
use std::time::Duration;

use super::Figure;
use crate::base::text::list;
use crate::base::time::Instant;
use crate::draw::ring::Ingester;
use crate::sim::JournalEvent;

/// What can be asked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Question {
    /// `pushes`: whether pushes of the stream work, where that is worst: `works`, `works, no spare` or `fails`.
    Pushes,
    /// `queries`: the same for queries of recent logs.
    Queries,
    /// `rings`: how many there are.
    Rings,
    /// `copies`: who keeps the stream.
    Copies,
    /// `key`: where the stream falls in the hash space.
    Key,
    /// `state NAME`: what the ring says of an ingester: its state, `UNHEALTHY` or `no entry`.
    State(String),
    /// `owns NAME`: its share of the hash space in percent.
    Owns(String),
    /// `ready NAME`: whether a pod's `/ready` says so: `yes` or `no`.
    Ready(String),
    /// `log NAME`: the lines that a pod has logged, each after its second.
    Log(String),
}

/// It is no question that a run can answer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "\"{0}\" isn't a question for a run: ask for pushes, queries, rings, copies, key, or for state, owns, ready or log and a name"
)]
pub struct QuestionError(String);

impl FromStr for Question {
    type Err = QuestionError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text.split_once(' ') {
            None if text == "pushes" => Ok(Self::Pushes),
            None if text == "queries" => Ok(Self::Queries),
            None if text == "rings" => Ok(Self::Rings),
            None if text == "copies" => Ok(Self::Copies),
            None if text == "key" => Ok(Self::Key),
            Some(("state", name)) => Ok(Self::State(name.into())),
            Some(("owns", name)) => Ok(Self::Owns(name.into())),
            Some(("ready", name)) => Ok(Self::Ready(name.into())),
            Some(("log", name)) => Ok(Self::Log(name.into())),
            _ => Err(QuestionError(text.to_owned())),
        }
    }
}

impl Figure {
    /// The answer as things are now; `None` if there is no pod of that name.
    pub fn ask(&self, question: &Question) -> Option<String> {
        let view = self.view();
        let place = |name: &str| view.ingesters.iter().position(|one| *one.name == *name);
        Some(match question {
            Question::Pushes => self.worst_services().0.to_string(),
            Question::Queries => self.worst_services().1.to_string(),
            Question::Rings => self.rings().to_string(),
            Question::Copies => {
                let copies = view.stream.iter().flat_map(|stream| &stream.copies);
                let names = copies.map(|(place, _)| &*view.ingesters[*place as usize].name);
                list(&Vec::from_iter(names))
            }
            Question::Key => view.stream.as_ref()?.key.to_string(),
            Question::State(name) => state(&view.ingesters[place(name)?]),
            Question::Owns(name) => format!("{:.1}", view.owned()[place(name)?] * 100.0),
            Question::Ready(name) => {
                let pod = self.simulation().pod(name)?;
                if self.simulation().copy_ready(pod.index).0 == 200 { "yes" } else { "no" }.to_owned()
            }
            Question::Log(name) => {
                let lines = self.logged(name)?.map(|(at, line)| format!("{:.1} {line}\n", at.as_secs_f64()));
                lines.collect()
            }
        })
    }
}

impl Figure {
    /// The lines that a pod has logged, each with the time since the start; `None` if there is no pod of that name.
    pub fn logged(&self, pod: &str) -> Option<impl Iterator<Item = (Duration, String)>> {
        let simulation = self.simulation();
        let index = simulation.pod(pod)?.index;
        let entries = simulation.world.journal.entries().filter(move |entry| entry.pod == Some(index));
        Some(entries.filter_map(|entry| match &entry.what {
            JournalEvent::Log { line, clock } => Some((entry.at.since(Instant::START), line.logfmt(*clock))),
            _ => None,
        }))
    }
}

fn state(ingester: &Ingester) -> String {
    match ingester.entry {
        None => "no entry".into(),
        Some(entry) if entry.is_unhealthy() => "UNHEALTHY".into(),
        Some(entry) => entry.state.to_string(),
    }
}
