//! The scenarios that a newcomer should see, in their order. Each asks its question before it shows the answer.

use ringside_engine::base::time::Instant;
use ringside_engine::sim::Scenario;
use ringside_engine::sim::experiment::catalog;

use super::{main_step_times, opening_time};

/// The picture that shows a scenario's point.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Picture {
    Ring,
    Pods,
}

#[derive(Debug, PartialEq, Eq)]
pub struct Featured {
    pub name: &'static str,
    pub picture: Picture,
    /// The cluster and what is about to be done to it, but not what follows.
    pub setup: &'static str,
    /// The label of the button that sets the fault off.
    pub trigger: &'static str,
}

/// From the simplest.
pub static FEATURED: [Featured; 8] = [
    Featured {
        name: "sigkill-one-of-three",
        picture: Picture::Ring,
        setup: "3 ingesters share a ring. loki-2 is about to die without telling the others. Watch its dial.",
        trigger: "Kill loki-2",
    },
    Featured {
        name: "two-of-three-killed",
        picture: Picture::Pods,
        setup: "Each line goes to 3 ingesters. One is about to run out of memory, and then another. Watch the client.",
        trigger: "Kill two ingesters",
    },
    Featured {
        name: "full-disk",
        picture: Picture::Pods,
        setup: "3 pods keep new lines in memory and on disk. One disk is about to fill up, and later another.",
        trigger: "Fill a disk",
    },
    Featured {
        name: "object-store-outage",
        picture: Picture::Pods,
        setup: "3 pods flush older lines to the object store, which is about to go down for 8 minutes.",
        trigger: "Take the store down",
    },
    Featured {
        name: "rollout-without-volumes",
        picture: Picture::Pods,
        setup: "3 ingesters have no volumes, and don’t flush on shutdown. A rollout is about to replace them one by one.",
        trigger: "Start the rollout",
    },
    Featured {
        name: "zone-outage",
        picture: Picture::Ring,
        setup: "9 ingesters run in 3 zones, with zone awareness. zone-b is about to go down, and later one more ingester.",
        trigger: "Take zone-b down",
    },
    Featured {
        name: "split-that-stays",
        picture: Picture::Ring,
        setup: "6 ingesters run in 2 racks. The link between the racks is about to fail for 4 minutes.",
        trigger: "Cut the link",
    },
    Featured {
        name: "fast-join-first-pod",
        picture: Picture::Pods,
        setup: "One pod is about to start, with replication factor 3. Nothing listens at the address in its join list.",
        trigger: "Start the pod",
    },
];

/// A featured scenario that the reader hasn't changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FeaturedRun {
    pub featured: &'static Featured,
    /// For a scenario about startup, this is the start.
    pub fault_at: Instant,
    pub next: Option<&'static Featured>,
}

impl FeaturedRun {
    pub fn of(spec: &Scenario) -> Option<Self> {
        let index = FEATURED.iter().position(|featured| featured.name == spec.name)?;
        if !catalog::contains(spec) {
            return None;
        }
        let fault_at = main_step_times(&spec.steps).min().unwrap_or_else(|| opening_time(spec));
        Some(Self { featured: &FEATURED[index], fault_at, next: FEATURED.get(index + 1) })
    }

    pub fn is_before_fault(self, now: Instant) -> bool {
        now < self.fault_at || now == Instant::START
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::Simulator;
    use crate::actions::parts::PartAction;
    use crate::narration::ending::for_finished_run;
    use crate::tests::go_to;

    fn spec_of(featured: &Featured) -> Scenario {
        catalog::find(featured.name).unwrap()
    }

    #[test]
    fn each_opens_before_its_fault_and_leads_to_the_next() {
        let runs = std::iter::successors(FeaturedRun::of(&spec_of(&FEATURED[0])), |run| {
            FeaturedRun::of(&spec_of(run.next?))
        });
        assert_eq!(runs.clone().count(), FEATURED.len());
        for run in runs {
            assert!(run.is_before_fault(opening_time(&spec_of(run.featured))), "{run:?}");
            assert!(!run.is_before_fault(run.fault_at + Duration::from_millis(1)), "{run:?}");
        }
    }

    #[test]
    fn each_plays_from_its_fault_to_its_ending_within_three_minutes() {
        for featured in &FEATURED {
            let spec = spec_of(featured);
            let fault_at = FeaturedRun::of(&spec).unwrap().fault_at;
            let mut simulator = Simulator::new(spec).unwrap();
            go_to(&mut simulator, fault_at);
            simulator.clock.skips_idle = true;
            simulator.clock.playing = true;
            let has_ended = (0..180 * 10).any(|_| {
                simulator.advance_frame(Duration::from_millis(100), || true);
                for_finished_run(simulator.current()).is_some()
            });
            assert!(has_ended, "{} is at {}", featured.name, simulator.now().format_stopwatch(0));
        }
    }

    #[test]
    fn a_fault_of_the_readers_own_makes_it_an_ordinary_run() {
        let mut simulator = Simulator::new(spec_of(&FEATURED[2])).unwrap();
        let kill = PartAction::Kill(0).to_action(simulator.simulation()).unwrap();
        simulator.apply_commands(vec![kill]).unwrap();
        assert_eq!(FeaturedRun::of(&simulator.current().scenario()), None);
    }
}
