//! The story of a run as a list: what was done, what came of it, and what comes next.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::base::time::Instant;
use crate::draw::snapshot::{Milestone, Topic, Why};
use crate::sim::{Simulation, TimedCommand};
use crate::simulator::actions::script::{done, in_order};
use crate::simulator::run::branch::Branch;
use crate::simulator::story::is_event;
use crate::simulator::story::phrases::{concerned, in_words, store_name};

/// How much of the past and of the future is told.
const PAST: usize = 8;
const COMING: usize = 2;

/// A moment of the story.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Moment {
    pub at: Instant,
    pub words: Arc<str>,
    pub why: Option<Why>,
    pub kind: Kind,
}

/// What a moment is to a reader.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Kind {
    /// It happened.
    Past,
    /// What users meet has changed.
    Turn,
    /// It is planned.
    Coming,
}

/// The latest moments of a run and the next ones, oldest first: those of a pod with all details, or those of the whole
/// cluster.
pub fn moments(run: &Branch, pod: Option<u32>) -> Vec<Moment> {
    let (now, record) = (run.now(), run.record());
    let milestones = &record.history.milestones;
    let past = milestones.partition_point(|milestone| milestone.at <= now);
    let is_told = |milestone: &&Milestone| match pod {
        Some(pod) => milestone.concerns(pod),
        None => milestone.topic != Topic::Detail,
    };
    // What happens again and again is told once.
    let mut said = BTreeSet::new();
    let told = milestones[..past].iter().rev().filter(is_told).filter(|one| said.insert(&one.text));
    let mut moments = Vec::<Moment>::new();
    // Pods that get ready one after the other are one moment.
    let mut ready = 0;
    for milestone in told {
        let is_ready = pod.is_none() && milestone.topic == Topic::Ready;
        if is_ready && ready > 0 {
            ready += 1;
            if let Some(last) = moments.last_mut() {
                (last.words, last.why) = (format!("{ready} pods are ready").into(), None);
            }
            continue;
        }
        if moments.len() == PAST {
            break;
        }
        ready = u32::from(is_ready);
        let kind = if milestone.topic == Topic::Requests { Kind::Turn } else { Kind::Past };
        let why = milestone.why.clone().or_else(|| logged(run, milestone));
        moments.push(Moment { at: milestone.at, words: Arc::clone(&milestone.text), why, kind });
    }
    moments.reverse();
    let coming = coming(run.simulation(), run.steps(), now);
    let coming = coming.filter(|(_, pods)| pod.is_none_or(|pod| pods.contains(&pod)));
    moments.extend(coming.map(|(moment, _)| moment).take(COMING));
    moments
}

/// What is planned after an instant, by time, with the pods that it concerns.
pub fn coming(
    simulation: &Simulation,
    steps: &[TimedCommand],
    after: Instant,
) -> impl Iterator<Item = (Moment, Vec<u32>)> {
    let coming = in_order(steps).into_iter().skip(done(steps, after)).map(|place| &steps[place]);
    coming.filter(|step| is_event(&step.command)).map(move |step| {
        let words = in_words(&step.command, false, store_name(simulation)).into();
        let why = (!step.note.is_empty()).then(|| Why::Reason(step.note.as_str().into()));
        let moment = Moment { at: Instant::START + step.at.0, words, why, kind: Kind::Coming };
        (moment, concerned(&step.command, simulation))
    })
}

/// What the process logged at this very instant.
fn logged(run: &Branch, milestone: &Milestone) -> Option<Why> {
    let line = run.record().log.last_of(milestone.node?, milestone.at, 1).pop()?;
    // What a failed request says belongs to the requests.
    let is_its = line.at == milestone.at && !line.line.message.contains("/loki/api/");
    is_its.then(|| Why::Loki(Arc::from(&*line.line.message)))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::sim::experiment::catalog;
    use crate::simulator::Laboratory;
    use crate::simulator::tests::go_to;

    fn told(lab: &mut Laboratory, second: u64, pod: Option<u32>) -> Vec<String> {
        go_to(lab, Instant::START + Duration::from_secs(second));
        let moments = moments(lab.current(), pod).into_iter();
        Vec::from_iter(moments.map(|one| format!("{} {}", one.at.on_watch(0), one.words)))
    }

    #[test]
    fn the_story_of_a_cluster_has_each_cause_before_its_effects_and_no_details() {
        let mut lab = Laboratory::new(catalog::find("second-ghost").unwrap()).unwrap();
        let told = told(&mut lab, 190, None);
        let place = |words: &str| {
            let place = told.iter().position(|line| line.contains(words));
            place.unwrap_or_else(|| panic!("{words} in {told:#?}"))
        };
        let order = [
            "ingester-4 was killed",
            "the ring marks ingester-4 as UNHEALTHY",
            "ingester-5 was killed",
            "queries and some pushes fail",
            "the entry of ingester-4 is forgotten",
        ];
        assert!(order.map(place).is_sorted(), "{told:#?}");
        assert!(!told.iter().any(|line| line.contains("suspects")), "{told:#?}");
        let turn = moments(lab.current(), None).into_iter().find(|one| one.words.contains("fail"));
        assert!(matches!(turn.and_then(|turn| turn.why), Some(Why::Loki(_))), "Loki's answer explains it");
    }

    #[test]
    fn the_story_of_a_pod_has_what_others_think_of_it_and_what_hits_its_whole_zone() {
        let mut lab = Laboratory::new(catalog::find("zone-outage").unwrap()).unwrap();
        let pod = lab.simulation().known_pod("ingester-4").ok();
        let told = told(&mut lab, 100, pod);
        assert!(
            told.iter().any(|line| line.ends_with("every pod in zone-b went down with its node")),
            "{told:#?}"
        );
        assert!(told.iter().any(|line| line.contains(" declares ingester-4 dead")), "{told:#?}");
        assert!(told.iter().any(|line| line.ends_with("every pod in zone-b starts again")), "{told:#?}");
        assert!(!told.iter().any(|line| line.contains("ingester-2")), "{told:#?}");
    }
}
