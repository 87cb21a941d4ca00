//! A change of a line or two that takes the trouble away. Each one is tried out as a plan of its own before it is offered.

use serde::Serialize;

use super::comparison::Compared;
use super::deployment::{PERIOD, TIMEOUT};
use super::report::format::time;
use super::report::table;
use super::report::verdict::judge;
use super::rollout::How;
use super::{Verdict, concerns};
use crate::doctor::config;
use crate::doctor::config::{Finding, Fix, Origin, Severity, changes};

/// The most to try out. Each may take a simulation.
const MOST_TRIED: usize = 3;
/// Rules whose fixes may help here.
const RULES: [&str; 4] = ["ZONES-ROLLOUT", "RF-REPLICAS", "RF-SLACK", "ZONES-FEW"];

/// A change of the new file with which nothing gets worse.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Remedy {
    pub headline: String,
    /// The values that it sets.
    pub lines: Vec<String>,
    /// The same as a unified diff.
    pub patch: String,
    /// What has to be done beside it.
    #[serde(skip)]
    pub order: Vec<String>,
}

/// The first change that helps.
pub(super) fn find(compared: &Compared) -> Option<Remedy> {
    let text = &compared.new.text;
    candidates(compared).into_iter().take(MOST_TRIED).find_map(|fix| {
        let changed = fix.apply(text);
        let mut tried = compared.with_new(&changed)?;
        let is_fine = judge(&tried, &concerns::find(&tried)).0 == Verdict::Safe;
        let is_same = tried.old.is_some() && tried.changes.is_empty();
        if is_same || !is_fine {
            return None;
        }
        tried.simulate();
        concerns::find(&tried).is_empty().then(|| offered(compared, &tried, &fix))
    })
}

fn candidates(compared: &Compared) -> Vec<Fix> {
    let (from, to) = compared.upgrade.counts;
    if to + 1 < from && compared.upgrade.how == How::Stay && !compared.new.has_sets_of_zones() {
        // Ingesters that leave one by one leave enough copies.
        return config::set(&compared.new.text, compared.replicas(), &(from - 1).to_string())
            .into_iter()
            .collect();
    }
    let helps = |found: &&Finding| found.severity == Severity::Act || RULES.contains(&found.rule);
    let mut fixes = Vec::new();
    if let Some(period) = table::one_late_heartbeat(&compared.new).and(compared.new.get(PERIOD)) {
        let wanted = match period.value {
            // A few heartbeats may then be late.
            config::Value::Span(period) => crate::base::go::duration::format(period * 4),
            _ => String::new(),
        };
        let key = match compared.new.get(TIMEOUT).map(|timeout| &timeout.origin) {
            Some(Origin::Derived { from, .. }) if from.starts_with("common.ring.") => from.as_str(),
            _ => TIMEOUT,
        };
        fixes.extend(config::set(&compared.new.text, key, &wanted).filter(|_| !wanted.is_empty()));
    }
    let found = compared.new.examined.findings.iter().filter(helps);
    fixes.extend(found.filter_map(|found| found.fix.clone()));
    fixes
}

fn offered(compared: &Compared, tried: &Compared, fix: &Fix) -> Remedy {
    let (old, new) = (&compared.new, &tried.new);
    let set = changes((&old.text, &old.examined), (&new.text, &new.examined));
    let line =
        |change: &config::Change| format!("{}: {}", change.key, change.is.as_deref().unwrap_or("(removed)"));
    let lines = Vec::from_iter(set.iter().map(line));
    let patch = fix.diff(&old.name);
    // A value may take several lines of the file.
    let added = patch.lines().filter(|line| line.starts_with('+') && !line.starts_with("+++")).count();
    let these = if added == 1 { "this line" } else { "this change" };
    let fails = compared.simulated.as_ref().is_none_or(|run| !run.outcome.failing.is_empty());
    let is_late = table::one_late_heartbeat(&compared.new).is_some_and(|pause| !pause.is_zero());
    let pause = table::pause(&tried.new).filter(|_| is_late && !fails);
    let headline = match (&tried.simulated, pause) {
        (_, Some(pause)) => {
            let pause = time(pause.as_secs());
            format!("With {these}, an ingester may hang for {pause} before it counts as dead.")
        }
        (Some(run), None) => {
            let what = if fails { "nothing fails" } else { "nothing gets worse" };
            format!("With {these} {what}, and the upgrade takes {}.", time(run.outcome.lasts.as_secs()))
        }
        (None, None) => format!("With {these} nothing gets worse."),
    };
    let mut order = Vec::new();
    let (from, to) = compared.upgrade.counts;
    if compared.upgrade.how == How::Stay && to < tried.upgrade.counts.1 && to < from {
        let flush = match compared.now().flushes() {
            true => "",
            false => ", each after POST /ingester/prepare_shutdown to it, so that it flushes its logs",
        };
        order.push(format!(
            "Merge this first. Then remove the next ingesters in the same way, one at a time{flush}."
        ));
    }
    if tried.upgrade.how == How::Operator && compared.upgrade.how != How::Operator {
        order.push(
            "Apply the rollout operator\u{2019}s custom resource definitions before you merge: Helm doesn\u{2019}t do that in an upgrade."
                .to_owned(),
        );
        let zone = new.sets().next().map_or(1, |set| set.count);
        let at_once = super::rollout::at_once(new, zone);
        if zone > 1 {
            order.push(format!(
            "The operator then restarts one zone after the other, {at_once} of {zone} ingesters at a time (ingester.zoneAwareReplication.maxUnavailablePct)."
        ));
        }
    }
    Remedy { headline, lines, patch, order }
}
