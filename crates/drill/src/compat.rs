//! The old names of renamed methods.
//! `compat` in the crate `ringside` explains the rest.

#![allow(deprecated, reason = "this module is made of deprecated names")]

#[macro_use]
#[path = "../../engine/src/compat/macros.rs"]
mod macros;

use ringside_engine::base::time::WallTime;
use ringside_engine::sim::SimulationError;

use crate::evidence::{LogGroup, PortCheck, RingRow};
use crate::score::{DrillProgress, DrillScore};
use crate::{Action, Assessment, Difficulty, Drill, DrillLinkError, DrillReview, DrillSet, TrialOutcome};

renamed_methods! {
    impl Action {
        fn words(&self) -> String = label;
    }
    impl Assessment {
        const fn word(self) -> &'static str = label;
    }
    impl Drill {
        fn deeds(&mut self) -> Vec<Action> = actions;
        fn open(level: Difficulty, seed: u64) -> Result<Self, SimulationError> = generate;
        fn story(&self) -> Vec<(String, String)> = timeline;
        fn watch(&self, outcome: &TrialOutcome) -> Option<String> = simulator_link;
        fn is_well(&self) -> bool = is_healthy;
        fn log_of(&self, pod: u32) -> Vec<LogGroup> = log_tail;
        fn reach(&self, from: u32) -> Option<PortCheck> = check_ports;
        fn ring(&mut self, pod: u32) -> Result<Vec<RingRow>, String> = ring_rows;
        fn time(&self) -> WallTime = wall_time;
        fn errors(&self) -> Vec<LogGroup> = recent_errors;
    }
    impl DrillProgress {
        fn of(&self, level: Difficulty, seed: u64) -> Option<bool> = was_handled_well;
        fn done(&mut self, level: Difficulty, seed: u64, handled_well: bool) = record;
    }
    impl DrillReview {
        fn call(&self) -> Assessment = correct_assessment;
        fn of(&self, action: &Action) -> Option<&TrialOutcome> = outcome_of;
        fn is_right(&self, assessment: Assessment) -> bool = is_correct;
        fn best(&self) -> Option<&TrialOutcome> = best_outcome;
        fn is_good(&self, action: &Action) -> bool = is_as_good_as_best;
    }
    impl DrillScore {
        fn words(self) -> String = summary;
        fn advice(self) -> &'static str = explanation;
    }
    impl DrillSet {
        fn of(level: Difficulty) -> Self = first;
        fn from_link(query_string: &str) -> Result<Self, DrillLinkError> = from_query_string;
        fn to_link(&self) -> String = to_query_string;
    }
    impl LogGroup {
        fn time(&self) -> String = time_of_day;
    }
    impl RingRow {
        fn heard(&self) -> String = format_last_heartbeat;
    }
    impl TrialOutcome {
        fn seconds(&self) -> usize = failed_seconds;
        fn goes_on(&self) -> bool = is_still_failing;
        fn stretches(&self) -> Vec<(usize, usize)> = failure_periods;
    }
}
