//! Words what watching a ring has shown.

use std::time::Duration;

use super::heartbeats::format_secs;
use super::membership::duplicate_id;
use super::{Class, finding};
use crate::base::time::format_age;
use crate::cluster::command::Action;
use crate::doctor::rings::problem::history::HistoryProblem;
use crate::doctor::rings::wording::{fetch_all_rings_step, format_names};
use crate::doctor::rings::{Finding, NextStep};
use crate::dskit::ring::InstanceState;

impl From<HistoryProblem<'_>> for Finding {
    fn from(problem: HistoryProblem<'_>) -> Self {
        let class = problem.classify();
        match problem {
            HistoryProblem::FrozenResponse(name, elapsed) => frozen_response(class, name, elapsed),
            HistoryProblem::LocalClockSkew(name, seconds) => local_clock_skew(class, name, seconds),
            HistoryProblem::Flapping(ids) => flapping(class, &ids),
            HistoryProblem::AlternatingAddress(id, addresses) => duplicate_id(id, addresses),
            HistoryProblem::Stuck { ids, state, longest } => stuck(class, &ids, state, longest),
        }
    }
}

fn frozen_response(class: Class, name: &str, elapsed: Duration) -> Finding {
    finding(
        class,
        format!("{name} has returned the same page for {}, even with the same time.", format_age(elapsed)),
        "A cache or a proxy keeps returning an old page. The ring may look different now.",
        fetch_all_rings_step(),
    )
    .with_instances([name])
}

fn local_clock_skew(class: Class, name: &str, seconds: i64) -> Finding {
    let offset = format_secs(seconds);
    let direction = if seconds > 0 { "ahead of" } else { "behind" };
    finding(
        class,
        format!("The clock of {name} is {offset} {direction} this machine’s."),
        "One of the two is wrong. If it is the process’s clock, it may see running ingesters as UNHEALTHY, or dead \
         ones as ACTIVE.",
        fetch_all_rings_step(),
    )
    .with_instances([name])
}

fn flapping(class: Class, ids: &[&str]) -> Finding {
    let (id, verb) = (ids[0], if ids.len() == 1 { "keeps" } else { "keep" });
    finding(
        class,
        format!("{} {verb} turning UNHEALTHY and recovering.", format_names(ids)),
        "The heartbeats arrive late. Possible causes are too little CPU, long pauses, a slow ring store, or gossip \
         that barely reaches this process. Each time, pushes and queries lose a copy.",
        NextStep::with_commands(
            format!("See whether {id} is short of CPU"),
            [Action::Usage.on(id), Action::StarvationLines.on(id)],
        ),
    )
    .with_instances(ids)
}

fn stuck(class: Class, ids: &[&str], state: InstanceState, longest: Duration) -> Finding {
    let explanation = match state {
        InstanceState::Pending => {
            "An ingester is PENDING for a second or two after its start. If it stays PENDING, it found no tokens or \
             can’t write to the ring."
        }
        InstanceState::Joining => {
            "JOINING lasts for join_after plus observe_period, a few seconds by default."
        }
        _ => {
            "A leaving pod flushes and exits within its grace period. With unregister_on_shutdown off, its entry \
             stays LEAVING until the pod is back, and keeps other ingesters from becoming ready."
        }
    };
    let (id, verb) = (ids[0], if ids.len() == 1 { "has" } else { "have" });
    finding(
        class,
        format!("{} {verb} been {state} for {}.", format_names(ids), format_age(longest)),
        explanation,
        NextStep::with_commands(
            format!("See what {id} is doing"),
            [Action::RecentLines.on(id), Action::Locate.on(id)],
        ),
    )
    .with_instances(ids)
}
