//! Checks heartbeats and their timeouts.

use std::fmt::Display;
use std::time::Duration;

use super::RuleContext;
use crate::base::go::duration;
use crate::doctor::config::{ConfigFinding, ValueOrigin};

const PERIOD_KEY: &str = "ingester.lifecycler.heartbeat_period";
/// The first Loki version in which a timeout of 0 doesn't disable the check.
const STRICT_TIMEOUT_SINCE: (u32, u32) = (3, 7);

pub(super) fn check(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(inherited_slow_period(config));
    findings.extend(heartbeat_disabled(config));
    findings.extend(rejected_zero(config));
    let mut reported = Vec::new();
    for ring in config.rings() {
        let (period, timeout) = (ring.key("heartbeat_period"), ring.key("heartbeat_timeout"));
        // A problem that several rings inherit from `common.ring` is reported once.
        let cause = (config.line(&period), config.line(&timeout));
        if reported.contains(&cause) {
            continue;
        }
        if let Some(finding) = timeout_too_short(config, ring.kind.name(), &period, &timeout) {
            findings.push(finding);
            reported.push(cause);
        }
    }
    findings.extend(timeout_too_long(config));
}

/// `common.ring` has its own, longer default period, which the ingesters inherit.
fn inherited_slow_period(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let ValueOrigin::Derived { from, .. } = &config.values.get(PERIOD_KEY)?.origin else { return None };
    let explanation = if from.starts_with("common.ring") {
        String::new()
    } else {
        format!("{from} also sets a key of common.ring. ")
    };
    let is_common = from.starts_with("common.") && !config.is_explicit("common.ring.heartbeat_period");
    (is_common && config.duration(PERIOD_KEY)? == Duration::from_secs(15)).then(|| {
        config.finding_for("HEARTBEAT-COMMON", PERIOD_KEY, &[("from", from), ("link", &explanation)])
    })
}

fn timeout_too_short(
    config: &RuleContext<'_>,
    ring: &str,
    period_key: &str,
    timeout_key: &str,
) -> Option<ConfigFinding> {
    let (period, timeout) = (config.duration(period_key)?, config.duration(timeout_key)?);
    if period.is_zero() || timeout >= period * 3 {
        return None;
    }
    let zero_disables_check =
        config.file.loki_version().is_some_and(|version| version < STRICT_TIMEOUT_SINCE);
    let rule = if timeout.is_zero() {
        if zero_disables_check { "HEARTBEAT-TIMEOUT/off" } else { "HEARTBEAT-TIMEOUT/zero" }
    } else if timeout <= period {
        "HEARTBEAT-TIMEOUT/short"
    } else {
        "HEARTBEAT-TIMEOUT"
    };
    let suggested = duration::format((period * 4).max(Duration::from_secs(60)));
    let [period, timeout] = [period, timeout].map(duration::format);
    let args = &[
        ("ring", &ring as &dyn Display),
        ("period", &period),
        ("timeout", &timeout),
        ("place", &key_to_edit(config, timeout_key)),
        ("wanted", &suggested),
    ];
    Some(config.finding_for(rule, config.key_with_line(timeout_key, period_key), args))
}

/// Reports lifecycler keys that must not be 0, even though only a status page uses the first one.
fn rejected_zero(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    const KEYS: [&str; 3] = [
        "ingester.lifecycler.heartbeat_timeout",
        "pattern_ingester.lifecycler.heartbeat_timeout",
        "pattern_ingester.lifecycler.heartbeat_period",
    ];
    let is_rejected = config.file.loki_version().is_none_or(|version| version >= STRICT_TIMEOUT_SINCE);
    let is_zero =
        |key: &&str| config.is_explicit(key) && config.duration(key).is_some_and(|span| span.is_zero());
    let key = KEYS.into_iter().find(is_zero).filter(|_| is_rejected)?;
    Some(config.finding_for("HEARTBEAT-ZERO", key, &[]))
}

/// Without heartbeats, every ring entry eventually times out.
fn heartbeat_disabled(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let keys = config.rings().into_iter().map(|ring| (ring, ring.key("heartbeat_period")));
    let (ring, key) =
        keys.into_iter().find(|(_, key)| config.duration(key).is_some_and(|period| period.is_zero()))?;
    let timeout = config.duration(&ring.key("heartbeat_timeout")).unwrap_or(Duration::from_secs(60));
    let default_period = ring.kind.preset(false).heartbeat_period;
    let [timeout, default_period] = [timeout, default_period].map(duration::format);
    let (ring, edit_key) = (ring.kind.name(), key_to_edit(config, &key));
    Some(config.finding_for(
        "HEARTBEAT-OFF",
        &key,
        &[("ring", &ring), ("timeout", &timeout), ("usual", &default_period), ("place", &edit_key)],
    ))
}

/// Returns the key to edit for a value that may be inherited from `common.ring`.
fn key_to_edit(config: &RuleContext<'_>, key: &str) -> String {
    match config.values.get(key).map(|effective| &effective.origin) {
        Some(ValueOrigin::Derived { from, .. }) if from.starts_with("common.") => {
            format!("common.ring.{}", key.rsplit('.').next().unwrap_or(key))
        }
        _ => key.to_owned(),
    }
}

fn timeout_too_long(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_long =
        |key: &String| config.duration(key).is_some_and(|timeout| timeout >= Duration::from_secs(600));
    let keys = config.rings().into_iter().map(|ring| (ring.kind.name(), ring.key("heartbeat_timeout")));
    let offenders: Vec<_> = keys.filter(|(_, key)| is_long(key)).collect();
    let (name, key) = offenders.first()?;
    let rings = match offenders.len() {
        1 => format!("the {name} ring"),
        count => format!("{count} rings"),
    };
    let mut edit_keys: Vec<_> = offenders.iter().map(|(_, key)| key_to_edit(config, key)).collect();
    edit_keys.dedup();
    let edits = edit_keys.iter().map(|edit_key| config.set(edit_key, "1m"));
    Some(config.finding_for("HEARTBEAT-LONG", key, &[("rings", &rings)]).with_fix(config.fix(edits)))
}
