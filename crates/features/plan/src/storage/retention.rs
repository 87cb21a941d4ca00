//! Finds the changes of retention after which Loki deletes logs that it keeps today.

use std::time::Duration;

use ringside_config::{ConfigChange, FOREVER, Retention, RetentionScope, read_retention};
use ringside_engine::base::text::plural_without_separators;

use crate::concern::{Concern, STORED_LOGS_KEY, open_question, regression};
use crate::deployment::DeployedCluster;
use crate::warning::Warning;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct RetentionChanges {
    /// A cut that nothing in the change asks for by naming its logs.
    unnamed: Option<Cut>,
    /// The first cut by a rule for one tenant or stream.
    by_rule: Option<Cut>,
    /// The global period, if it gets shorter while nothing enforces it.
    idle_period: Option<Duration>,
    /// Whether a setting changes that may cut the period, to or from a value that the files don't show.
    is_unknown: bool,
}

/// Some logs are kept for a shorter time.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Cut {
    /// `None` for all logs without a rule.
    scope: Option<RetentionScope>,
    was: Duration,
    is: Duration,
}

fn read(cluster: &DeployedCluster) -> Option<Retention> {
    match &cluster.installation {
        Some(installation) => installation.read_retention(),
        None => read_retention(&cluster.text),
    }
}

impl RetentionChanges {
    pub(crate) fn between(old: &DeployedCluster, new: &DeployedCluster, changes: &[ConfigChange]) -> Self {
        let (Some(old), Some(new)) = (read(old), read(new)) else { return Self::default() };
        if new.is_enforced == Some(false) {
            return Self { idle_period: new.period.filter(|is| Some(*is) < old.period), ..Self::default() };
        }

        let is_known = |side: &Retention| {
            side.is_enforced == Some(false) || side.is_enforced.is_some() && side.period.is_some()
        };
        let is_of_retention = |change: &ConfigChange| {
            ["retention_enabled", "retention_period"].iter().any(|it| change.key.ends_with(it))
        };
        let is_changed = (old.is_enforced, old.period) != (new.is_enforced, new.period)
            || changes.iter().any(is_of_retention);
        let mut found = Self {
            is_unknown: is_changed && new.period != Some(FOREVER) && !(is_known(&old) && is_known(&new)),
            ..Self::default()
        };

        let find_cut = |scope: Option<&RetentionScope>| {
            let period = |side: &Retention| match side.is_enforced? {
                true => scope.map_or(side.period, |scope| side.period_of(scope)),
                false => Some(FOREVER),
            };
            let (was, is) = (period(&old)?, period(&new)?);
            (is < was).then(|| Cut { scope: scope.cloned(), was, is })
        };
        // The logs of a rule that is removed fall back to a period that may be shorter.
        let mut removed = old.rules.keys().filter(|scope| !new.rules.contains_key(scope));
        found.unnamed = find_cut(None).or_else(|| removed.find_map(|scope| find_cut(Some(scope))));
        found.by_rule = new.rules.keys().find_map(|scope| find_cut(Some(scope)));
        found
    }

    pub(crate) fn to_concern(&self) -> Option<Concern> {
        let Some(cut) = &self.unnamed else {
            let explanation = "A variable, a template or a flag on only some pods decides the retention. If the period \
                gets shorter, Loki deletes the older logs for good.";
            let question = open_question(STORED_LOGS_KEY, "this may shorten the retention", explanation);
            return self.is_unknown.then_some(question);
        };
        let concern = regression(STORED_LOGS_KEY, cut.summarize(), cut.describe_cost())
            .acceptable_if("you no longer need those logs");
        Some(concern.with_steps(&["Keep today’s retention, or copy the bucket before you merge."]))
    }

    pub(crate) fn to_warning(&self) -> Option<Warning> {
        if let Some(cut) = &self.by_rule {
            return Some(Warning::new("retention-rule", cut.summarize(), cut.describe_cost()));
        }
        let explanation = format!(
            "It only applies if compactor.retention_enabled is true and a compactor runs. Loki then deletes all logs \
             that are older than {}.",
            format_period(self.idle_period?)
        );
        Some(Warning::new("retention-unused", "the shorter retention has no effect yet", explanation))
    }
}

impl Cut {
    fn summarize(&self) -> String {
        // A selector may have any text in it, so only its kind is named.
        let logs = match &self.scope {
            None => "the stored logs".to_owned(),
            Some(RetentionScope { tenant: Some(tenant), selector: None }) => {
                format!("tenant {tenant}’s logs")
            }
            Some(_) => "the logs of some streams".to_owned(),
        };
        format!("Loki deletes {logs} that are older than {}", format_period(self.is))
    }

    fn describe_cost(&self) -> String {
        let today = if self.was == FOREVER {
            "Today, nothing deletes those logs.".to_owned()
        } else {
            format!("Today, Loki keeps them for {}.", format_period(self.was))
        };
        format!("{today} The deletion begins within hours, and a rollback doesn’t bring the logs back.")
    }
}

fn format_period(period: Duration) -> String {
    let hours = usize::try_from(period.as_secs().div_ceil(3_600)).unwrap_or(usize::MAX);
    if hours.is_multiple_of(24) {
        plural_without_separators(hours / 24, "day")
    } else {
        plural_without_separators(hours, "hour")
    }
}
