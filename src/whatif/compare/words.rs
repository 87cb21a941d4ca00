//! Words a comparison. Text between backticks is code.

use ringside_engine::internal::format_short_number;

use super::model::{Comparison, Metric, Row, Trend};
use super::route::{Failures, MAX_SIMULATED_REMOVALS, Resize, Step, find_resize};
use crate::base::text::{capitalize, join_sentences, plural_without_separators as plural};
use crate::base::time::DurationStyle;
use crate::dskit::ring::push_quorum;
use crate::whatif::ChartUnit;
use crate::whatif::breaking_points::{Strategy, describe_pushes};
use crate::whatif::design::Design;
use crate::whatif::unit::MINUTES_PER_MONTH;

const ZONE_GUIDE: &str = "https://grafana.com/docs/loki/latest/operations/zone-ingesters/";
const FACTOR_GUIDE: &str = "https://grafana.com/docs/loki/latest/get-started/components/#replication-factor";
const SHUTDOWN: &str = "`POST /ingester/shutdown?flush=true&delete_ring_tokens=true&terminate=false`";
const PREPARE: &str = "`POST /ingester/prepare_shutdown`";
/// An ingester uploads its index as it exits. Queriers download that every 5 minutes, from a listing that can
/// be a minute old.
const WAIT_AFTER_EXIT: &str = "6 minutes";
/// A drained ingester keeps running, and so takes up to 17 minutes more to cut and upload its index.
const WAIT_AFTER_DRAIN: &str = "25 minutes";
/// With fewer copies, the ingester that a query does without may have the last copy in the ring.
const MIN_FACTOR_FOR_COMPLETE_QUERIES: usize = 3;
/// From this factor on, a ratio says more than a difference.
const LARGE_RATIO: f64 = 10.0;

pub(super) struct StepText {
    pub(super) title: String,
    pub(super) text: String,
    /// Loki's documentation, for a step that the engine can't simulate.
    pub(super) guide: Option<&'static str>,
}

impl Metric {
    /// The row's label, and a note on it.
    pub(super) const fn label(self) -> (&'static str, &'static str) {
        match self {
            Self::SpareIngesters => ("Ingesters you may lose", "anywhere, and nothing fails"),
            Self::SpareZones => ("Zones you may lose", "if each runs in its own cloud zone"),
            Self::RestartFailures => ("Failures in a restart", "the time in which requests fail"),
            Self::HeartbeatTimeout => ("Time until UNHEALTHY", "for a dead or a hung ingester, at most"),
            Self::Load => ("Load on the busiest ingester", "copies included"),
            Self::MovedStreams => ("Streams that move", "their set of ingesters changes"),
            Self::FailedPushes => ("Failed pushes a month", "the time in which a stream lacks a quorum"),
            Self::FailedQueries => ("Failed queries a month", "the time in which too many are down"),
            Self::RestartTime => ("A restart of all pods", "until the last one is Ready"),
        }
    }

    fn format(self, value: f64) -> String {
        match self {
            Self::SpareIngesters | Self::SpareZones => format_short_number(value),
            Self::Load => ChartUnit::BytesPerSecond.format(value),
            Self::MovedStreams => ChartUnit::Share.format(value),
            _ if value > 0.0 && value < 1.0 / 60.0 => "under 1\u{202f}s".into(),
            _ => ChartUnit::Minutes.format(value),
        }
    }
}

impl Row {
    /// After, as a multiple of now. `None` if now is too small for that to mean anything.
    fn ratio(&self) -> Option<f64> {
        Some(self.values[1]? / self.values[0].filter(|now| *now >= 1.0 / 60.0)?)
    }

    pub(super) fn is_far_worse(&self) -> bool {
        self.trend == Trend::Worse && self.ratio().is_some_and(|ratio| ratio >= LARGE_RATIO)
    }

    fn texts(&self) -> [String; 2] {
        self.values.map(|value| value.map_or_else(|| "–".into(), |value| self.metric.format(value)))
    }

    /// The texts for Now, After and Change.
    pub(super) fn cells(&self, is_simulated: bool) -> [String; 3] {
        let [now, after] = self.texts();
        let change = match (self.metric, self.values, self.ratio()) {
            (Metric::RestartTime | Metric::RestartFailures, ..) if !is_simulated => {
                return ["…", "…", ""].map(String::from);
            }
            (Metric::MovedStreams, [_, Some(0.0)], _) => "same".into(),
            _ if now == after => "same".into(),
            (Metric::MovedStreams, ..) => "once".into(),
            (Metric::FailedPushes | Metric::FailedQueries, [Some(now), Some(after)], _)
                if now.max(after) >= MINUTES_PER_MONTH =>
            {
                "–".into()
            }
            _ if self.trend == Trend::Same => "similar".into(),
            (Metric::Load, _, Some(ratio @ ..1.0)) => {
                format!("{} less", ChartUnit::Share.format((100.0 - ratio * 100.0).round() / 100.0))
            }
            (Metric::Load, _, Some(ratio)) | (_, _, Some(ratio @ LARGE_RATIO..)) => {
                format!("{}×", format_ratio(ratio))
            }
            (metric, [Some(now), Some(after)], _) => {
                let direction = if after > now { "more" } else { "less" };
                format!("{} {direction}", metric.format((after - now).abs()))
            }
            _ => "–".into(),
        };
        [now, after, change]
    }
}

/// Keeps two significant digits.
fn format_ratio(ratio: f64) -> String {
    let step = std::iter::successors(Some(0.1), |step| Some(step * 10.0)).find(|step| ratio < step * 100.0);
    format_short_number(step.map_or(ratio, |step| (ratio / step).round() * step))
}

/// For example, `6 ingesters in 3 zones`.
pub(super) fn describe_size(design: Design) -> String {
    let zones = if design.zones > 0 { format!(" in {} zones", design.zones) } else { String::new() };
    plural(design.ingesters, "ingester") + &zones
}

pub(super) const fn describe_strategy(strategy: Strategy) -> &'static str {
    match strategy {
        Strategy::Rolling => "one pod in each zone at once",
        Strategy::ZoneAfterZone { percent: 0 } => "one pod at a time",
        Strategy::ZoneAfterZone { .. } => "zone after zone",
    }
}

/// For example, `pushes to 21 % of streams would fail for 30 s`.
fn describe_failures(failures: Failures, verb: &str) -> String {
    let requests = match (failures.pushes.is_zero(), failures.queries.is_zero()) {
        (true, _) => "queries".to_owned(),
        (false, true) => describe_pushes(failures.unwritable_share),
        (false, false) => format!("queries and {}", describe_pushes(failures.unwritable_share)),
    };
    if failures.is_lasting {
        return format!("{requests} {verb} until you forget the removed ingesters");
    }
    format!("{requests} {verb} for {}", DurationStyle::Short.format(failures.pushes.max(failures.queries)))
}

impl Comparison {
    pub(super) fn headline(&self) -> String {
        let [now, after] = self.designs;
        let is_factor_changed = now.replication_factor != after.replication_factor;
        let subject = match (now.ingesters != after.ingesters, now.zones != after.zones, is_factor_changed) {
            (true, false, false) => format!("With {}", plural(after.ingesters, "ingester")),
            (false, true, false) if after.zones == 0 => "Without zones".into(),
            (false, true, false) => format!("With {} zones", after.zones),
            (false, false, true) => format!("With replication factor {}", after.replication_factor),
            _ => "Afterwards".into(),
        };
        match after.spare() {
            None if now == after => "This cluster fails every push.".into(),
            None => format!("{subject}, every push fails."),
            _ if now != after => format!("{subject}, {}.", self.describe_row(&self.rows[0])),
            _ if self.asked[0].ingesters == self.asked[1].ingesters => "Now and After are the same.".into(),
            _ => format!("You still get {} ingesters, {} in each zone.", after.ingesters, after.set_size()),
        }
    }

    /// A clause about the second cluster.
    fn describe_row(&self, row: &Row) -> String {
        let ([now, after], [now_text, after_text]) = (self.designs, row.texts());
        let pushes_ratio =
            self.row(Metric::FailedPushes).and_then(Row::ratio).filter(|ratio| *ratio >= LARGE_RATIO);
        match (row.metric, row.trend, after.spare().unwrap_or(0)) {
            (_, Trend::Same, _) => "little changes".into(),
            (Metric::SpareIngesters, ..) if now.spare().is_none() => "pushes work".into(),
            (Metric::SpareIngesters, _, 0) => pushes_ratio.map_or_else(
                || "you can’t lose any ingester".into(),
                |ratio| format!("pushes fail {} times as long", format_ratio(ratio)),
            ),
            (Metric::SpareIngesters, _, spare) => {
                format!("you can lose {}, not {now_text}", plural(spare, "ingester"))
            }
            (Metric::SpareZones, Trend::Worse, _) => "you can no longer lose a whole zone".into(),
            (Metric::SpareZones, ..) => "you can lose a whole zone".into(),
            (Metric::RestartFailures, Trend::Worse, _) => "requests fail in every rolling restart".into(),
            (Metric::RestartFailures, Trend::Better, _) => "no request fails in a restart".into(),
            (Metric::HeartbeatTimeout, ..) => match after.short_pause_secs() {
                Some(pause) => format!("a pause of {pause}\u{202f}s can make an ingester UNHEALTHY"),
                None => format!("a silent ingester is UNHEALTHY after {after_text}"),
            },
            (Metric::Load, Trend::Worse, _) => {
                format!("the busiest gets {} times the logs", format_ratio(row.ratio().unwrap_or(1.0)))
            }
            (Metric::Load, ..) => format!("the busiest gets {after_text}, not {now_text}"),
            (Metric::MovedStreams, ..) => format!("{after_text} of the streams move"),
            (Metric::FailedPushes, ..) => format!("pushes fail for {after_text} a month, not {now_text}"),
            (Metric::FailedQueries, ..) => format!("queries fail for {after_text} a month, not {now_text}"),
            (Metric::RestartFailures | Metric::RestartTime, ..) if now.strategy != after.strategy => {
                format!("ingesters restart {}", describe_strategy(after.strategy))
            }
            (Metric::RestartFailures | Metric::RestartTime, ..) => "little changes".into(),
        }
    }

    /// At most two sentences: the reason or the way there, and the other side of the trade.
    pub(super) fn detail(&self) -> String {
        let ([now, after], deciding) = (self.designs, &self.rows[0]);
        let Some(spare) = after.spare() else {
            let needed = push_quorum(after.replication_factor);
            return format!(
                "A push needs {needed} copies, and there is only room for {}.",
                after.replica_count()
            );
        };
        let reason = match (deciding.metric, deciding.trend, self.row(Metric::FailedPushes).map(Row::texts)) {
            _ if now == after && self.asked[0].ingesters != self.asked[1].ingesters => {
                "The Helm chart rounds up, so that all zones have the same size.".into()
            }
            _ if now == after && self.asked[0].strategy != self.asked[1].strategy => {
                "Without zones, ingesters always restart one at a time.".into()
            }
            _ if now == after => "Change a number under After.".into(),
            (Metric::SpareIngesters, Trend::Worse, Some([from, to])) if spare == 0 => {
                format!("One lost ingester is enough, so failed pushes go from {from} to {to} a month.")
            }
            (Metric::RestartFailures, Trend::Worse, _) if after.strategy == Strategy::Rolling => {
                "The rollout operator avoids that: it restarts zone after zone.".into()
            }
            _ => self.describe_way(),
        };
        let gain = self.rows.iter().find(|row| row.trend == Trend::Better && row.metric <= Metric::Load);
        let survives = |verb: &str| {
            let loss = plural(spare, if after.zones > 0 { "zone" } else { "ingester" });
            format!("The cluster {verb} the loss of {loss}.")
        };
        let trade = match gain {
            _ if now != after && self.asked[1].ingesters != after.ingesters => format!(
                "The Helm chart rounds {} up to {}, so that all zones have the same size.",
                self.asked[1].ingesters, after.ingesters
            ),
            Some(gain) if deciding.trend == Trend::Worse => {
                format!("What you gain: {}.", self.describe_row(gain))
            }
            _ if spare == 0 => "The cluster can’t lose any ingester.".into(),
            _ if now != after && now.spare() == after.spare() && now.zones == after.zones => {
                survives("still survives")
            }
            _ => survives("survives"),
        };
        join_sentences([&*reason, &*trade])
    }

    /// A sentence on how to change the size; empty if that stays.
    fn describe_way(&self) -> String {
        let way = match find_resize(&self.steps) {
            None => return String::new(),
            Some(resize) if resize.is_growth() => "Add them once the stream limit has room".into(),
            Some(resize) if resize.to.zones > 0 => format!("Shrink the zones {WAIT_AFTER_DRAIN} apart"),
            Some(resize) if resize.stages().len() == 1 => "Let it flush its logs first".into(),
            Some(_) => format!("Remove them {WAIT_AFTER_EXIT} apart"),
        };
        match self.runs.as_ref().filter(|runs| runs.link.is_some()) {
            None => format!("{way}."),
            Some(runs) if runs.is_safe => format!("{way}, and no request fails."),
            Some(_) => format!("{way}, but some requests can fail."),
        }
    }

    /// What fails on the way, with the steps or without them.
    pub(super) fn warning(&self) -> String {
        let grows = self.steps.iter().any(|step| matches!(step, Step::Grow(_)));
        let stream_limit = if grows { "Growing the ring can trip the stream limit." } else { "" };
        join_sentences([&*self.ring_warning().unwrap_or_default(), stream_limit, self.restart_warning()])
    }

    /// Empty unless a step restarts more ingesters at once than the cluster can spare.
    fn restart_warning(&self) -> &'static str {
        let [mut current, after] = self.designs;
        let mut restarted = Vec::new();
        for step in &self.steps {
            match step {
                Step::ChangeStrategy => current.strategy = after.strategy,
                Step::Grow(_) | Step::RemoveFirst(_) | Step::RetireOldZones => {
                    current = Design { ingesters: after.ingesters, zones: after.zones, ..current };
                }
                Step::ChangeFactor => {
                    // Pods with the old and the new factor run side by side.
                    restarted.extend([
                        current,
                        Design { replication_factor: after.replication_factor, ..current },
                    ]);
                }
                Step::ChangeTimeout => restarted.push(after),
                _ => {}
            }
        }
        match restarted.into_iter().filter(|design| design.restart_breaks_quorum()).map(Design::spare).min() {
            None => "",
            Some(None | Some(0)) => "Requests can fail while the pods restart, because no ingester is spare.",
            Some(_) => {
                "Requests fail while the pods restart, unless the rollout operator takes zone after zone."
            }
        }
    }

    /// What fails while ingesters come and go.
    fn ring_warning(&self) -> Option<String> {
        if self.steps.contains(&Step::StartNewZones) {
            return Some(
                "Not in one upgrade: Helm would replace all ingesters at once, and pushes would fail.".into(),
            );
        }
        let (runs, resize) = (self.runs.as_ref()?, find_resize(&self.steps)?);
        if let Some(failures) = runs.in_steps {
            return Some(format!("Even with these steps, {}.", describe_failures(failures, "fail")));
        }
        if runs.link.is_some() && !runs.is_safe {
            return Some("Even with these steps, requests can fail: no ingester is spare.".into());
        }
        let all = if resize.from.ingesters == resize.to.ingesters + 2 { "both" } else { "all" };
        Some(format!("Not {all} at once: {}.", describe_failures(runs.at_once?, "would fail")))
    }

    pub(super) fn step_texts(&self) -> Vec<StepText> {
        let to_text = |(index, step): (usize, &Step)| {
            let (title, mut text) = self.describe_step(*step);
            // A restart takes another copy of the removed ingesters' logs out of the ring.
            if let [
                ..,
                Step::RemoveFirst(_) | Step::RemoveOthers(_),
                Step::ChangeFactor | Step::ChangeTimeout,
            ] = self.steps[..=index]
            {
                text = format!("Wait {WAIT_AFTER_EXIT} after the last pod has exited. {text}");
            }
            let guide = match step {
                Step::StartNewZones | Step::SwitchZones | Step::RetireOldZones => Some(ZONE_GUIDE),
                Step::ChangeFactor => Some(FACTOR_GUIDE),
                _ => None,
            };
            let title = match (index, self.steps.len() - 1 - index) {
                (0, 0) => capitalize(&title),
                (0, _) => format!("First, {title}"),
                (_, 0) => format!("Last, {title}"),
                _ => format!("Then {title}"),
            };
            StepText { title, text, guide }
        };
        self.steps.iter().enumerate().map(to_text).collect()
    }

    fn describe_step(&self, step: Step) -> (String, String) {
        let [now, after] = self.designs;
        let Design { ingesters, replication_factor, heartbeat_timeout_secs, .. } = after;
        let (title, text) = match step {
            Step::MakeRoom => {
                let ratio = format_ratio(self.row(Metric::Load).and_then(Row::ratio).unwrap_or(1.0));
                (
                    "make room",
                    format!("Check that each ingester has memory and disk for {ratio} times the logs."),
                )
            }
            Step::ChangeStrategy => {
                let settings = match after.strategy {
                    Strategy::Rolling => "`RollingUpdate`".into(),
                    Strategy::ZoneAfterZone { percent } => format!(
                        "`OnDelete`, with `rollout_operator.enabled: true` and `ingester.zoneAwareReplication.maxUnavailablePct: {}`",
                        percent.max(1)
                    ),
                };
                let key = "`ingester.strategy.type` (before chart 18.5: `updateStrategy`)";
                ("change how pods restart", format!("Set {key} to {settings}."))
            }
            Step::Grow(_) => {
                let text = format!(
                    "Each one’s share of `max_global_streams_per_user` falls at once, so the old ones can refuse \
                     new streams. In the runtime overrides, raise that limit or set \
                     `use_owned_stream_count: true` (from Loki 3.1). Then set `ingester.replicas: {ingesters}`. \
                     No logs are moved."
                );
                ("add the ingesters", text)
            }
            Step::RemoveFirst(resize) => return describe_first_removal(resize),
            Step::RemoveOthers(resize) => return describe_other_removals(resize),
            Step::ChangeFactor => {
                let setting = format!("`loki.commonConfig.replication_factor: {replication_factor}`");
                // Queriers then do without more ingesters than recent logs have spare copies.
                let misses_logs = replication_factor / 2 > now.replication_factor / 2;
                let mut text = describe_restart(&setting);
                if misses_logs {
                    text += &format!(
                        " Queries can miss older logs until those are flushed, and for up to {WAIT_AFTER_DRAIN} more."
                    );
                }
                if replication_factor < MIN_FACTOR_FOR_COMPLETE_QUERIES {
                    text += " From then on, queries can lack recent logs whenever one ingester leaves the ring, \
                             even for a restart.";
                }
                ("change the replication factor", text)
            }
            Step::StartNewZones => ("start the new ingesters", describe_new_zones(now, after)),
            Step::SwitchZones => ("switch over", describe_zone_switch(now, after).to_owned()),
            Step::RetireOldZones => ("retire the old ones", describe_retirement(now, after)),
            Step::ChangeTimeout => {
                let setting =
                    format!("`loki.ingester.lifecycler.ring.heartbeat_timeout: {heartbeat_timeout_secs}s`");
                ("change the timeout", describe_restart(&setting))
            }
        };
        (title.to_owned(), text)
    }
}

/// Advises the endpoint, because `flush_on_shutdown` only applies from a pod's next start.
fn describe_restart(setting: &str) -> String {
    format!(
        "Set {setting}, which restarts every pod. If ingesters have no disks, as by default, first send each \
         {PREPARE}, or recent logs can be lost. Queries still lack those for up to {WAIT_AFTER_EXIT}."
    )
}

fn describe_new_zones(now: Design, after: Design) -> String {
    let how = match (now.zones, after.zones) {
        (0, 3) => "Have 3 nodes without an ingester, in different cloud zones. Under \
                   `ingester.zoneAwareReplication`, set `enabled`, `migration.enabled` and each zone’s \
                   `nodeSelector`; without that, zones are only names."
            .into(),
        _ => format!(
            "Run {} beside the old ones; the Helm chart only does that from no zones to 3.",
            describe_size(after)
        ),
    };
    format!(
        "In the runtime overrides, double the stream limit of each tenant that uses more than half of it. {how}"
    )
}

const fn describe_zone_switch(now: Design, after: Design) -> &'static str {
    match (now.zones, after.zones) {
        (0, 3) => {
            "Set `migration.writePath`, and 3 hours later `migration.readPath`. The chart leaves out \
                   rulers, so then add `-distributor.zone-awareness-enabled=true` to `ruler.extraArgs`."
        }
        (0, _) => "Turn on zone awareness for distributors, and 3 hours later for queriers and rulers.",
        (_, 0) => "Turn off zone awareness for queriers and rulers, and only then for distributors.",
        _ => "Wait until `/ring` shows all of them as ACTIVE, with their zones.",
    }
}

fn describe_retirement(now: Design, after: Design) -> String {
    match (now.zones, after.zones) {
        // The chart puts the old ingesters in one zone, so together they have at most one copy of a line.
        (0, 3) => format!(
            "Send {SHUTDOWN} to each in turn. Then remove `migration`, and stop no other ingester for \
             {WAIT_AFTER_DRAIN}."
        ),
        _ => format!(
            "Send {SHUTDOWN} to each in turn. Wait {WAIT_AFTER_DRAIN} after each has left the ring, or \
             queries lack recent logs. Then remove them."
        ),
    }
}

fn describe_first_removal(Resize { from, to }: Resize) -> (String, String) {
    let last = from.ingesters - 1;
    let (title, mut text, wait) = if to.zones > 0 {
        let text = format!("Send {SHUTDOWN} to its pods from number {} up.", to.set_size());
        ("drain zone-a".into(), text, WAIT_AFTER_DRAIN)
    } else {
        let text = format!("Send it {PREPARE} and set `ingester.replicas: {last}`.");
        (format!("remove ingester-{last}"), text, WAIT_AFTER_EXIT)
    };
    if to.replication_factor < MIN_FACTOR_FOR_COMPLETE_QUERIES {
        text += &format!(" With so few copies, each removal can hide recent logs for up to {wait}.");
    }
    (title, text)
}

fn describe_other_removals(Resize { from, to }: Resize) -> (String, String) {
    let setting = format!("`ingester.replicas: {}`", to.ingesters);
    if to.zones > 0 {
        let text = format!(
            "Once a zone’s pods have left the ring, wait {WAIT_AFTER_DRAIN}, or queries lack recent logs. \
             Then do the same in the next. Only after the last, set {setting}."
        );
        return ("drain the other zones".into(), text);
    }
    let text = format!(
        "Wait {WAIT_AFTER_EXIT} after the previous pod has exited, or queries lack recent logs. Do the same"
    );
    match from.ingesters - to.ingesters {
        2 => (format!("remove ingester-{}", to.ingesters), format!("{text} and set {setting}.")),
        ..=MAX_SIMULATED_REMOVALS => {
            ("remove the others".into(), format!("{text} for each, down to {setting}."))
        }
        _ => {
            let note = format!("The last {MAX_SIMULATED_REMOVALS} are simulated.");
            ("remove the others".into(), format!("{text} for each, down to {setting}. {note}"))
        }
    }
}
