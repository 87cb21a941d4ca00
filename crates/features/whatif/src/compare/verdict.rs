//! Words what the runs of a route have shown: what the way there costs.

use std::time::Duration;

use ringside_change::driver::RecordedRun;
use ringside_change::harm::{Harm, HiddenLines};
use ringside_change::route::ChangeRoute;
use ringside_change::route::step::{Action, Purpose, Transfer, Wait};
use ringside_change::words::format_outage;
use ringside_cluster::facts::{ChunkStore, LineHarm, Storage};
use ringside_engine::base::sort;
use ringside_engine::base::text::{capitalize, join_sentences};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_survival::steps::standalone::only_moves_wal;

use super::model::{Comparison, Runs};
use super::steps::describe_cost;
use crate::notes::{REFUSED_LINES, describe_streams};

const CLIENTS_RETRY: &str = "No line is lost, as long as clients retry.";

/// A row of "What it costs".
#[derive(Debug)]
pub(super) struct Cost {
    pub(super) kind: CostKind,
    pub(super) value: String,
    pub(super) note: String,
    pub(super) is_alarming: bool,
}

/// What a reader most needs to know comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum CostKind {
    Unsafe,
    Unfinished,
    Prerequisite,
    Outage,
    Setback,
    NewRisk,
    NewWarning,
    Time,
    NoOutage,
    Upkeep,
}

impl CostKind {
    pub(super) const fn label(self) -> &'static str {
        match self {
            Self::Unsafe | Self::Outage | Self::NoOutage => "Requests fail",
            Self::Unfinished => "The way there",
            Self::Prerequisite => "First",
            Self::Setback => "Worse if",
            Self::NewRisk => "A new risk",
            Self::NewWarning => "A new warning",
            Self::Time => "Time",
            Self::Upkeep => "Afterwards",
        }
    }
}

impl Cost {
    pub(super) fn new(kind: CostKind, value: impl Into<String>, note: impl Into<String>) -> Self {
        Self { kind, value: value.into(), note: note.into(), is_alarming: false }
    }
}

/// The length of each time in which some requests fail. Clients only sample those, which leaves short gaps.
fn list_outages(run: &RecordedRun) -> Vec<u64> {
    const MAX_GAP_SECS: u64 = 10;

    let of_kind = |kind| run.lanes.failures.iter().filter(move |period| period.what == kind);
    let periods = of_kind(RequestKind::Pushes).chain(of_kind(RequestKind::Queries));
    let mut periods: Vec<_> = periods.map(|period| (period.from.as_secs(), period.to.as_secs())).collect();
    sort::by(&mut periods, Ord::cmp);
    periods.dedup_by(|next, joined| {
        let is_joined = next.0 <= joined.1 + MAX_GAP_SECS;
        if is_joined {
            joined.1 = joined.1.max(next.1);
        }
        is_joined
    });
    periods.into_iter().map(|(from, to)| to - from).collect()
}

fn describe_outages(lengths: &[u64]) -> String {
    let longest = lengths.iter().max().copied().unwrap_or_default();
    let are_alike = lengths.iter().all(|secs| format_outage(*secs) == format_outage(longest));
    let bound = if are_alike { "" } else { "at most " };
    match lengths.len() {
        0 => "Never during the simulated steps".into(),
        1 => format!("Once, for {}", format_outage(longest)),
        2 => format!("Twice, for {bound}{} each", format_outage(longest)),
        count => format!("{count} times, for {bound}{} each", format_outage(longest)),
    }
}

impl Comparison {
    /// What the way there costs. It is empty until that is simulated.
    pub(super) fn costs_of_steps(&self) -> Vec<Cost> {
        match &self.runs {
            Some(runs) if !self.offer.standalone_steps.is_empty() => self.standalone_costs(runs),
            Some(runs) if self.has_steps() => self.route_costs(runs),
            _ => Vec::new(),
        }
    }

    fn standalone_costs(&self, runs: &Runs) -> Vec<Cost> {
        if only_moves_wal(self.shapes) {
            return vec![
                Cost::new(CostKind::Outage, "Once, from the flush until the new pod is Ready", REFUSED_LINES),
                Cost::new(CostKind::Time, "About 10 minutes", "Queries can lack recent logs until the end."),
            ];
        }

        let [now, after] = self.shapes;
        let copies = now.has_volumes() != after.has_volumes() || now.chunks() == ChunkStore::Ephemeral;
        let adds_bucket = now.storage() != after.storage() && after.storage() == Storage::ObjectStore;
        let copy_note =
            "No accepted line is lost. Clients drop new ones if the copy takes more than 4 minutes.";
        let failures = match (copies, adds_bucket) {
            (true, true) => {
                Cost::new(CostKind::Outage, "While you copy the data, and in one restart", copy_note)
            }
            (true, false) => Cost::new(CostKind::Outage, "Once, while you copy the data", copy_note),
            (false, _) => {
                Cost::new(CostKind::Outage, describe_outages(&[runs.usual_outage_secs]), CLIENTS_RETRY)
            }
        };
        let time = if adds_bucket {
            Cost::new(
                CostKind::Time,
                "About 15 minutes, and one night",
                "The old logs stay on the volume, and a lost disk takes them.",
            )
        } else {
            Cost::new(
                CostKind::Time,
                "As long as two copies of the data take",
                "You need room for the archive.",
            )
        };
        vec![failures, time]
    }

    fn route_costs(&self, runs: &Runs) -> Vec<Cost> {
        let Some(run) = runs.in_steps.as_ref().filter(|run| !run.harm.is_incomplete) else {
            let note = "The simulator couldn’t finish these steps, so they may not be safe.";
            return vec![Cost { is_alarming: true, ..Cost::new(CostKind::Unfinished, "Unknown", note) }];
        };
        let route = &self.route;
        let harm = &run.harm;
        let outages = list_outages(run);
        // Two runs of the same restart differ by a probe or two.
        let is_unusual = |secs: &u64| *secs > runs.usual_outage_secs + runs.usual_outage_secs / 4 + 10;
        let is_unsafe =
            harm.lines > LineHarm::NewHidden || harm.has_short_timeout || outages.iter().any(is_unusual);

        let mut failures = Cost::new(CostKind::Outage, describe_outages(&outages), CLIENTS_RETRY);
        if route.start.shape.spare().is_none() {
            failures.note = describe_harm("Requests fail already. On the way", harm, route);
        } else if is_unsafe {
            // An outage, or lines that come back, may well be worth the change.
            let [now, after] = self.shapes;
            let does_lasting_harm = harm.lines.is_loss()
                || harm.lines == LineHarm::Unknown
                || harm.hidden.is_some_and(|hidden| hidden.is_lasting)
                || harm.has_short_timeout && after.heartbeat_timeout_secs < now.heartbeat_timeout_secs;
            let opening = if does_lasting_harm {
                "Ringside finds no safe route. With these steps"
            } else {
                "With these steps"
            };
            failures.note = describe_harm(opening, harm, route);
            failures.kind = CostKind::Unsafe;
            failures.is_alarming = true;
        } else if outages.is_empty()
            && (harm.can_fail_requests() || route.steps.iter().any(|step| !describe_cost(step).is_empty()))
        {
            failures.value = "Perhaps for a moment, whenever a pod stops".into();
        } else if outages.is_empty() {
            failures.kind = CostKind::NoOutage;
            let opening = if self.inactive.is_some() { "Once the ring is repaired, no" } else { "No" };
            let hidden = if harm.hidden.is_some() { " Some new ones can be hidden for a while." } else { "" };
            failures.note = format!("{opening} line is lost, and none from before is hidden.{hidden}");
        }
        vec![failures, describe_duration(run, route)]
    }

    /// What one upgrade would do in place of the steps.
    pub(super) fn describe_at_once(&self) -> String {
        match self.runs.as_ref().map(|runs| &runs.at_once) {
            _ if self.route.steps.is_empty() => String::new(),
            Some(Some((route, run))) => {
                let opening =
                    if self.inactive.is_some() { "All at once, in a repaired ring" } else { "All at once" };
                let refuses = self.assumptions.tenant.outlook(&route.releases()).refused_share > 0.0;
                let limit = if refuses { "The stream limit refuses new streams." } else { "" };
                join_sentences([&*describe_harm(opening, &run.harm, route), limit])
            }
            _ if self.route.copies_chunks() => {
                "One upgrade would leave the stored logs behind, and on an emptyDir delete them.".into()
            }
            _ if self.route.at_once().is_none() => {
                "Kubernetes refuses to change volumes in one upgrade.".into()
            }
            _ => String::new(),
        }
    }

    /// About the lines that are written during the steps.
    pub(super) fn describe_lines_on_the_way(&self) -> String {
        let run = self.runs.as_ref().and_then(|runs| runs.in_steps.as_ref());
        run.map(|run| describe_new_lines(run.harm.hidden, &self.route)).unwrap_or_default()
    }
}

fn describe_duration(run: &RecordedRun, route: &ChangeRoute) -> Cost {
    /// The first call to a new bucket comes that late.
    const BUCKET_CHECK: Duration = Duration::from_secs(11 * 60);

    let copy = if route.has(&Action::Copy(Transfer::Restore)) {
        "Copying your old logs takes extra time, and queries lack them until the end."
    } else if route.copies_chunks() {
        "Copying your old logs takes extra time."
    } else {
        ""
    };
    let lasts = run.run.outcome.lasts;
    let about = |time: Duration| match time.as_secs() {
        secs @ ..900 => format!("About {} minutes", secs.div_ceil(60)),
        secs @ ..6_000 => format!("About {} minutes", (secs + 150) / 300 * 5),
        secs => format!(
            "About {}",
            DurationStyle::Decimal.format(Duration::from_secs((secs + 900) / 1_800 * 1_800))
        ),
    };
    if route.has(&Action::Upgrade(Purpose::AddBucket)) {
        let rest = lasts.saturating_sub(Wait::Midnight.duration(route.timers)) + BUCKET_CHECK;
        return Cost::new(CostKind::Time, format!("{}, and one night", about(rest)), copy);
    }

    let skips = run.lanes.skips.iter().filter(|skip| skip.start < lasts.as_secs());
    let waiting: u64 = skips.map(|skip| skip.end - skip.start).sum();
    let waits = if 2 * waiting > lasts.as_secs() { "Most of that is waiting." } else { "" };
    match lasts.as_secs() {
        ..10 => Cost::new(CostKind::Time, "One upgrade", "No ingester restarts."),
        10..120 => Cost::new(CostKind::Time, "A minute or two", copy),
        _ => Cost::new(CostKind::Time, about(lasts), join_sentences([waits, copy])),
    }
}

fn describe_harm(opening: &str, harm: &Harm, route: &ChangeRoute) -> String {
    let pushes = format!("pushes to {}", describe_streams(harm.unwritable_share));
    let how_long = match harm.pushes_fail.max(harm.queries_fail) {
        _ if route.steps.iter().any(|step| step.wait == Some(Wait::Alarm)) => {
            "until you forget the removed ingesters".into()
        }
        time => format!("for {} in all", format_outage(time.as_secs())),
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
            describe_streams(route.with_unlucky_tokens(hidden.share)),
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
