//! Words a comparison. Text between backticks is code.

use ringside_change::release::Mode;
use ringside_change::route::step::{Action, RouteStep};
use ringside_cluster::facts::{DisruptionBudget, InstallMethod, LineHarm};
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_draw::timeline::format_share;
use ringside_engine::base::numbers::format_short_number;
use ringside_engine::base::text::{join_sentences, plural_without_separators as plural};
use ringside_engine::dskit::ring::push_quorum;
use ringside_survival::steps::obstacle::Obstacle;

use super::model::{Comparison, Metric, Row, Trend};
use crate::ChartUnit;
use crate::notes::describe_short_grace;
use crate::unit::MINUTES_PER_MONTH;

/// From this factor on, a ratio says more than a difference.
const LARGE_RATIO: f64 = 10.0;

impl Metric {
    /// The row's label, and a note on it.
    pub(super) const fn label(self) -> (&'static str, &'static str) {
        match self {
            Self::LostLines => ("Log lines lost in a restart", "of those that aren’t flushed yet"),
            Self::StoredLines => ("Stored logs lost with a disk", "of those that its pod has flushed"),
            Self::UnreadyPods => ("Requests to a hung pod", "once it is no longer Ready"),
            Self::HiddenLines => ("Lines hidden after a restart", "until their index arrives, at most"),
            Self::SpareIngesters => ("Ingesters you may lose", "anywhere, and nothing fails"),
            Self::SpareZones => ("Zones you may lose", "if each runs in its own cloud zone"),
            Self::RestartFailures => ("Failures in a restart", "the time in which requests fail"),
            Self::HeartbeatTimeout => ("Time until UNHEALTHY", "for a dead or a hung ingester, at most"),
            Self::Load => ("Load on the busiest ingester", "copies included"),
            Self::MovedStreams => ("Streams that move", "their set of ingesters changes"),
            Self::FailedPushes => ("Failed pushes a month", "without restarts"),
            Self::FailedQueries => ("Failed queries a month", "without restarts"),
            Self::RestartTime => ("A restart of all pods", "until the last one is Ready"),
        }
    }

    pub(super) fn format(self, value: f64) -> String {
        match self {
            Self::SpareIngesters | Self::SpareZones => format_short_number(value),
            Self::UnreadyPods => if value > 0.0 { "its share" } else { "none" }.into(),
            Self::LostLines | Self::StoredLines => if value > 0.0 { "all" } else { "none" }.into(),
            Self::Load => ChartUnit::BytesPerSecond.format(value),
            Self::MovedStreams => ChartUnit::Share.format(value),
            _ if value > 0.0 && value < 1.0 / 60.0 => "under 1\u{202f}s".into(),
            _ => ChartUnit::Minutes.format(value),
        }
    }
}

impl Row {
    /// After, as a multiple of now. `None` if now is too small for that to mean anything.
    pub(super) fn ratio(&self) -> Option<f64> {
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
            (Metric::LostLines | Metric::StoredLines | Metric::UnreadyPods, ..) => {
                if self.trend == Trend::Worse { "worse" } else { "better" }.into()
            }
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
pub(super) fn format_ratio(ratio: f64) -> String {
    let step = std::iter::successors(Some(0.1), |step| Some(step * 10.0)).find(|step| ratio < step * 100.0);
    format_short_number(step.map_or(ratio, |step| (ratio / step).round() * step))
}

/// For example, `6 ingesters in 3 zones`.
pub(super) fn describe_size(shape: ClusterShape) -> String {
    let zones =
        if shape.is_zone_aware { format!(" in {} zones", shape.aware_zones()) } else { String::new() };
    plural(shape.ingesters, "ingester") + &zones
}

pub(super) const fn describe_strategy(strategy: Strategy) -> &'static str {
    match strategy {
        Strategy::Rolling => "one pod in each zone at once",
        Strategy::ZoneAfterZone { percent: 0 } => "one pod at a time",
        Strategy::ZoneAfterZone { .. } => "zone after zone",
    }
}

impl Comparison {
    pub(super) fn headline(&self) -> String {
        self.condition.clone() + &self.describe_change()
    }

    fn describe_change(&self) -> String {
        let [now, after] = self.shapes;
        let is_factor_changed = now.replication_factor != after.replication_factor;
        let subject = match (now.ingesters != after.ingesters, now.zones != after.zones, is_factor_changed) {
            (true, false, false) => format!("With {}", plural(after.ingesters, "ingester")),
            (false, true, false) if after.aware_zones() == 0 => "Without zones".into(),
            (false, true, false) => format!("With {} zones", after.aware_zones()),
            (false, false, true) => format!("With replication factor {}", after.replication_factor),
            _ => "Afterwards".into(),
        };
        match after.spare() {
            _ if self.obstacle == Some(Obstacle::UnknownStorage) => {
                "It depends on where your logs are now.".into()
            }
            _ if self.obstacle == Some(Obstacle::OtherDisk) => {
                "This change leaves your stored logs behind.".into()
            }
            _ if self.obstacle.as_ref().is_some_and(Obstacle::endangers_disk) => {
                "This change can cost you the logs on the pod’s disk.".into()
            }
            None if now == after => "This cluster fails every push.".into(),
            None => format!("{subject}, every push fails."),
            _ if now != after => format!("{subject}, {}.", self.describe_row(self.deciding_row())),
            _ if self.asked[0].ingesters == self.asked[1].ingesters => "Nothing changes.".into(),
            _ => format!("You still get {} ingesters, {} in each zone.", after.ingesters, after.set_size()),
        }
    }

    /// A first spare matters more than some seconds a month, although those are a loss.
    fn deciding_row(&self) -> &Row {
        let is_monthly = |row: &Row| matches!(row.metric, Metric::FailedQueries | Metric::FailedPushes);
        let first = &self.rows[0];
        if !is_monthly(first) {
            return first;
        }

        let spare = self.row(Metric::SpareIngesters).filter(|row| row.trend == Trend::Better);
        // Those seconds follow from the time for which ingesters are down, so a guess of that makes no headline.
        let certain = self.rows.iter().filter(|row| self.assumptions.is_downtime_assumed && !is_monthly(row));
        spare.or(certain.min_by_key(|row| (row.trend, row.metric))).unwrap_or(first)
    }

    /// A clause about the second cluster.
    pub(super) fn describe_row(&self, row: &Row) -> String {
        let [now, after] = self.shapes;
        let [now_text, after_text] = row.texts();
        let pushes_ratio =
            self.row(Metric::FailedPushes).and_then(Row::ratio).filter(|ratio| *ratio >= LARGE_RATIO);
        match (row.metric, row.trend, after.spare().unwrap_or(0)) {
            (_, Trend::Same, _)
                if now.budget() != after.budget() && after.budget() == DisruptionBudget::OneAtATime =>
            {
                "drains evict one pod at a time".into()
            }
            (_, Trend::Same, _) if now.gateway_pods == Some(1) && after.gateway_pods > Some(1) => {
                "you can lose a gateway pod".into()
            }
            (_, Trend::Same, _) if now.gateway_pods > Some(1) && after.gateway_pods == Some(1) => {
                "requests fail if the only gateway pod is lost".into()
            }
            (_, Trend::Same, _) if now.recreates_gateways() && !after.recreates_gateways() => {
                "upgrades replace one gateway at a time".into()
            }
            (_, Trend::Same, _) if !now.has_gateway_budget() && after.has_gateway_budget() => {
                "drains evict one gateway at a time".into()
            }
            (_, Trend::Same, _) if after.lone_pods().count() < now.lone_pods().count() => {
                "a second pod takes the requests while the first restarts".into()
            }
            (Metric::LostLines, Trend::Better, _) if now.platform == InstallMethod::Compose => {
                "your logs outlast their container".into()
            }
            (Metric::LostLines, Trend::Better, _) if now.restart_lines() == LineHarm::AllLost => {
                "your logs outlast a restart".into()
            }
            (Metric::StoredLines, Trend::Better, _) if now.platform != InstallMethod::Helm => {
                "new logs survive a lost disk once they are flushed".into()
            }
            (Metric::StoredLines, Trend::Better, _) if after.replica_count() == 1 => {
                "a lost disk only takes your recent logs".into()
            }
            (_, Trend::Same, _) => "little changes".into(),
            (Metric::LostLines, Trend::Worse, _) => "every restart loses the recent logs".into(),
            (Metric::LostLines, ..) => "the recent logs outlast a restart".into(),
            (Metric::StoredLines, Trend::Worse, _) => "a lost disk takes the stored logs with it".into(),
            (Metric::StoredLines, ..) => "the stored logs survive a lost disk".into(),
            (Metric::UnreadyPods, Trend::Worse, _) => "a hung pod keeps getting requests".into(),
            (Metric::UnreadyPods, ..) => "a hung pod stops getting requests".into(),
            (Metric::HiddenLines, ..) if self.ends()[1].restart_lines() == LineHarm::EarlierHidden => {
                "a restart hides the recent logs".into()
            }
            (Metric::HiddenLines, ..) => "no logs stay hidden after a restart".into(),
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
            (Metric::Load, ..) => format!("the busiest gets {} load", row.cells(true)[2]),
            (Metric::MovedStreams, ..) => format!("{after_text} of the streams move"),
            (Metric::FailedPushes, ..) => format!("pushes fail for {after_text} a month, not {now_text}"),
            (Metric::FailedQueries, ..) => format!("queries fail for {after_text} a month, not {now_text}"),
            (Metric::RestartFailures | Metric::RestartTime, ..) if now.strategy != after.strategy => {
                format!("ingesters restart {}", describe_strategy(after.strategy))
            }
            (Metric::RestartFailures | Metric::RestartTime, ..) => "little changes".into(),
        }
    }

    /// What follows the headline. A warning comes first, or takes the place of the rest.
    pub(super) fn detail(&self) -> String {
        let repair = self
            .inactive
            .as_ref()
            .map(|inactive| format!("{inactive} Repair that before you change anything."));
        let loses_all_logs = self.shapes[0].restart_lines() == LineHarm::AllLost;
        let storage = match self.describe_obstacle() {
            None if loses_all_logs && self.shapes[0].platform == InstallMethod::Compose => {
                Some(join_sentences([
                    "All logs are inside the container, so a new one starts without them.",
                    &*self.describe_way(),
                ]))
            }
            None if loses_all_logs => Some(join_sentences([
                "With `filesystem` storage and no volume, any restart deletes all logs.",
                &*self.describe_way(),
            ])),
            obstacle => obstacle,
        };
        if repair.is_none() && storage.is_none() {
            return self.describe_trade();
        }
        join_sentences([repair.as_deref(), storage.as_deref()].into_iter().flatten())
    }

    /// The reason for the headline, the other side of the trade, and the way there.
    fn describe_trade(&self) -> String {
        let [now, after] = self.shapes;
        let [_, end] = self.ends();
        let deciding = self.deciding_row();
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
            _ if end.cuts_flush_short() => {
                format!("Each restart {}. {}", end.restart_lines().predicate(), describe_short_grace(end))
            }
            _ if now == after && now.restart_lines().is_loss() => {
                format!("Each restart {}.", now.restart_lines().predicate())
            }
            (Metric::SpareIngesters, Trend::Worse, Some([from, to])) if spare == 0 => {
                format!("One lost ingester is enough, so failed pushes go from {from} to {to} a month.")
            }
            (Metric::RestartFailures, Trend::Worse, _) if after.strategy == Strategy::Rolling => {
                "The rollout operator avoids that: it restarts zone after zone.".into()
            }
            (Metric::LostLines, Trend::Worse, _) => "Ingesters need volumes, or a flush on shutdown.".into(),
            (Metric::LostLines | Metric::HiddenLines, ..)
                if after.restart_lines() == LineHarm::EarlierHidden =>
            {
                "Without volumes, flushed lines are hidden until their index arrives.".into()
            }
            _ => String::new(),
        };
        let gain = self.rows.iter().find(|row| row.trend == Trend::Better && row.metric <= Metric::Load);
        let survives = |verb: &str| {
            let loss = plural(spare, if after.is_zone_aware { "zone" } else { "ingester" });
            format!("The cluster {verb} the loss of {loss}.")
        };
        let trade = match gain {
            _ if self.route.start.shape.mode() == Mode::SingleBinary && self.fits_chart() && now.given_grace_secs.is_none() && end.restart_lines() == LineHarm::EarlierHidden => {
                "The table assumes that each flush finishes, but the chart kills single binaries after 30\u{202f}s: raise \
                 `terminationGracePeriodSeconds`, or the rest is lost."
                    .into()
            }
            _ if now != after && self.asked[1].ingesters != after.ingesters => format!(
                "The Helm chart rounds {} up to {}, so that all zones have the same size.",
                self.asked[1].ingesters, after.ingesters
            ),
            Some(gain) if deciding.trend == Trend::Worse => {
                format!("What you gain: {}.", self.describe_row(gain))
            }
            _ if after.ingesters == 1 && !after.platform.is_kubernetes() => "Requests still fail whenever Loki is away.".into(),
            _ if after.ingesters == 1 && now.ingesters == 1 => "Requests still fail whenever the only pod is away.".into(),
            _ if after.ingesters == 1 => "Requests fail whenever the only pod is away.".into(),
            _ if spare == 0 => "The cluster can’t lose any ingester.".into(),
            _ if now != after && now.spare() == after.spare() && now.zones == after.zones => {
                survives("still survives")
            }
            _ => survives("survives"),
        };
        join_sentences([&*reason, &*trade, &*self.describe_way()])
    }

    /// What someone who reads nothing else has to know about the way there. It never stands in for the steps.
    fn describe_way(&self) -> String {
        let needs_preparation = self.needs_ready_pods_only() || self.route.adds_operator();
        let way = match &self.route.steps[..] {
            [] if self.has_steps() => return "Follow the steps, or you can lose logs.".into(),
            [] => return String::new(),
            _ if self.route.has(&Action::Halt) => {
                "Follow the steps, or you lose logs. The steps stop all pushes for 25 minutes or more."
            }
            _ if self.route.copies_chunks() => "Follow the steps, or queries no longer find the old logs.",
            [RouteStep { action: Action::Upgrade(_), .. }] if !needs_preparation => "",
            steps if steps.iter().all(|step| matches!(step.action, Action::Upgrade(_))) => {
                "Follow the steps, or requests can fail."
            }
            _ => "Follow the steps, or logs can be hidden or lost.",
        };
        // Before a halt, raising the limit could restart a pod that has the only copy of its logs.
        if self.limit.refused_share == 0.0
            || self.route.has(&Action::Halt)
            || self.assumptions.are_streams_assumed
        {
            return way.into();
        }
        let refused = format_share(self.limit.refused_share);
        join_sentences([
            way,
            &*format!(
                "With {} streams, raise the stream limit first, or up to {refused} of new ones are refused.",
                self.assumptions.tenant.streams
            ),
        ])
    }
}
