//! Words what the runs of a route have shown.

use std::time::Duration;

use ringside_change::driver::RecordedRun;
use ringside_change::harm::{Harm, HiddenLines};
use ringside_change::route::ChangeRoute;
use ringside_change::route::step::{Action, Purpose, Transfer, Wait};
use ringside_cluster::facts::LineHarm;
use ringside_engine::base::text::{capitalize, join_sentences};
use ringside_engine::base::time::DurationStyle;

use super::model::Comparison;
use crate::notes::{REFUSED_LINES, describe_streams};

/// Texts that don't apply are empty.
#[derive(Default)]
pub(super) struct Verdict {
    pub(super) heading: &'static str,
    pub(super) in_steps: String,
    /// About the lines that are written during the steps.
    pub(super) on_the_way: String,
    pub(super) at_once: String,
}

impl Verdict {
    pub(super) fn of(comparison: &Comparison) -> Self {
        let unknown = Self { heading: "The way there", ..Self::default() };
        let Some(runs) = &comparison.runs else { return unknown };
        let Some(run) = runs.in_steps.as_ref().filter(|run| !run.harm.is_incomplete) else {
            return Self {
                in_steps: "The simulator couldn’t finish these steps, so they may not be safe.".into(),
                ..unknown
            };
        };
        let route = &comparison.route;
        let at_once = match &runs.at_once {
            Some((route, run)) => {
                let opening = if comparison.inactive.is_some() {
                    "All at once, in a repaired ring"
                } else {
                    "All at once"
                };
                let mut text = describe_harm(opening, &run.harm, route);
                if comparison.assumptions.tenant.outlook(&route.releases()).refused_share > 0.0 {
                    text += " The stream limit refuses new streams.";
                }
                text
            }
            None if route.copies_chunks() => {
                "One upgrade would leave the stored logs behind, and on an emptyDir delete them.".into()
            }
            None if route.at_once().is_none() => {
                "Kubernetes refuses to change volumes in one upgrade.".into()
            }
            None => String::new(),
        };
        let (heading, outcome) = if run.harm.is_safe() {
            let opening =
                if comparison.inactive.is_some() { "Once the ring is repaired" } else { "With these steps" };
            (
                "Get there safely",
                format!(
                    "{opening}, no request fails, the simulation loses no log line, and none from before is hidden."
                ),
            )
        } else if route.start.shape.spare().is_none() {
            (unknown.heading, describe_harm("Requests fail already. On the way", &run.harm, route))
        } else {
            (
                "The least harmful way",
                describe_harm("Ringside finds no safe route. With these steps", &run.harm, route),
            )
        };
        let has_hidden_new_lines = run.harm.is_safe() && run.harm.hidden.is_some();
        let caveat = if has_hidden_new_lines { "Some new lines can be hidden for a while." } else { "" };
        let in_steps =
            join_sentences([&*outcome, caveat, &*describe_duration(run, route), describe_copy(route)]);
        Self { heading, in_steps, on_the_way: describe_new_lines(run.harm.hidden, route), at_once }
    }
}

fn describe_copy(route: &ChangeRoute) -> &'static str {
    if route.has(&Action::Copy(Transfer::Restore)) {
        "Copying the old logs takes extra time, and isn’t simulated. Queries lack them until the last step has ended."
    } else if route.copies_chunks() {
        "Copying the old logs takes extra time, and isn’t simulated."
    } else {
        ""
    }
}

fn describe_duration(run: &RecordedRun, route: &ChangeRoute) -> String {
    if route.has(&Action::Upgrade(Purpose::AddBucket)) {
        let rest = run.run.outcome.lasts.saturating_sub(Wait::Midnight.duration(route.timers));
        return format!("It takes about {}, and a wait for midnight UTC.", describe_time(rest));
    }
    let lasts = run.run.outcome.lasts.as_secs();
    let waiting: u64 =
        run.lanes.skips.iter().filter(|skip| skip.start < lasts).map(|skip| skip.end - skip.start).sum();
    let time = match lasts {
        ..10 => return "No pod restarts.".into(),
        10..120 => return "It takes a minute or two.".into(),
        120..6_000 => format!("{} minutes", (lasts + 30) / 60),
        _ => DurationStyle::Decimal.format(run.run.outcome.lasts),
    };
    format!(
        "It takes about {time}{}.",
        if 2 * waiting > lasts { ", and most of that is waiting" } else { "" }
    )
}

fn describe_harm(opening: &str, harm: &Harm, route: &ChangeRoute) -> String {
    let pushes = format!("pushes to {}", describe_streams(harm.unwritable_share));
    let how_long = match harm.pushes_fail.max(harm.queries_fail) {
        _ if route.steps.iter().any(|step| step.wait == Some(Wait::Alarm)) => {
            "until you forget the removed ingesters".into()
        }
        time => format!("for about {}", describe_time(time)),
    };
    let requests = match (harm.unwritable_share > 0.0, !harm.queries_fail.is_zero()) {
        (true, true) => format!("queries and {pushes} fail {how_long}"),
        (true, false) => format!("{pushes} fail {how_long}"),
        (false, true) => format!("queries fail {how_long}"),
        (false, false) if harm.lacks_spare => "requests can fail for a moment whenever a pod stops".into(),
        (false, false) => "no request fails in the simulation".into(),
    };
    let lines = match harm.hidden {
        _ if harm.lines == LineHarm::AllLost => "the logs on the pods’ disks are lost".into(),
        _ if harm.lines == LineHarm::UnflushedLost => {
            format!("recent logs of {} are lost", describe_streams(harm.lost_share))
        }
        _ if harm.lines == LineHarm::Unknown => "the simulator couldn’t follow it to its end".into(),
        Some(hidden) if hidden.is_lasting => format!(
            "queries lack recent logs of {}, and some of those are lost if you delete the volumes",
            describe_streams(hidden.share)
        ),
        Some(hidden) if hidden.has_earlier => format!(
            "queries can lack recent logs of {}, for up to {}",
            describe_streams(hidden.share),
            describe_time(hidden.lasts)
        ),
        _ => "no accepted line is lost".into(),
    };
    let clients = if harm.unwritable_share > 0.0 { format!(" {REFUSED_LINES}") } else { String::new() };
    let doubt = if harm.has_short_timeout {
        " With so short a heartbeat timeout, more can fail or be hidden at any time."
    } else {
        ""
    };
    format!("{opening}, {requests}. {}.{clients}{doubt}", capitalize(&lines))
}

fn describe_new_lines(hidden: Option<HiddenLines>, route: &ChangeRoute) -> String {
    match hidden {
        Some(hidden) if hidden.has_earlier || hidden.is_lasting => String::new(),
        Some(hidden) => format!(
            "Some lines that arrive on the way get fewer copies, so queries can miss them for a while: at worst {} of \
             logs in {}, and for up to {} in all.",
            describe_time(hidden.sent_within),
            describe_streams(hidden.share),
            describe_time(hidden.lasts),
        ),
        // A run has one line a second, and a stop without a flush can be shorter.
        None if route.steps.iter().any(|step| step.action == Action::Upgrade(Purpose::Configure)) => {
            "A line that arrives just as a pod stops gets one copy fewer, so queries can miss it while another pod restarts.".into()
        }
        None => String::new(),
    }
}

/// Rounds up, because these are bounds.
fn describe_time(time: Duration) -> String {
    match time.as_secs() {
        seconds @ ..120 => DurationStyle::Words.format(Duration::from_secs(seconds.max(1))),
        seconds @ 120..6_000 => format!("{} minutes", seconds.div_ceil(60)),
        seconds => DurationStyle::Decimal.format(Duration::from_secs(seconds.next_multiple_of(1_800))),
    }
}
