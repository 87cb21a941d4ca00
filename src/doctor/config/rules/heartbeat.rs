//! Checks heartbeats and their timeouts.

use std::fmt::Display;
use std::time::Duration;

use super::Config;
use crate::base::go::duration;
use crate::doctor::config::{Finding, Origin};

const PERIOD: &str = "ingester.lifecycler.heartbeat_period";
/// The first Loki in which a timeout of 0 does not turn a check off.
const STRICT: (u32, u32) = (3, 7);

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    findings.extend(slower(config));
    findings.extend(off(config));
    findings.extend(refused(config));
    let mut told = Vec::new();
    for ring in config.rings() {
        let (period, timeout) = (ring.key("heartbeat_period"), ring.key("heartbeat_timeout"));
        // Problems from common.ring are only reported once.
        let cause = (config.line(&period), config.line(&timeout));
        if told.contains(&cause) {
            continue;
        }
        if let Some(found) = short(config, ring.kind.name(), &period, &timeout) {
            findings.push(found);
            told.push(cause);
        }
    }
    findings.extend(long(config));
}

/// `common.ring` has its own period.
fn slower(config: &Config<'_>) -> Option<Finding> {
    let Origin::Derived { from, .. } = &config.values.get(PERIOD)?.origin else { return None };
    let link = match from.starts_with("common.ring") {
        true => String::new(),
        false => format!("{from} also sets a key of common.ring. "),
    };
    let is_common = from.starts_with("common.") && !config.is_given("common.ring.heartbeat_period");
    (is_common && config.span(PERIOD)? == Duration::from_secs(15))
        .then(|| config.found("HEARTBEAT-COMMON", PERIOD, &[("from", from), ("link", &link)]))
}

fn short(config: &Config<'_>, ring: &str, period_key: &str, timeout_key: &str) -> Option<Finding> {
    let (period, timeout) = (config.span(period_key)?, config.span(timeout_key)?);
    if period.is_zero() || timeout >= period * 3 {
        return None;
    }
    let is_off = config.file.loki().is_some_and(|own| own < STRICT);
    let rule = match timeout.is_zero() {
        true if is_off => "HEARTBEAT-TIMEOUT/off",
        true => "HEARTBEAT-TIMEOUT/zero",
        false if timeout <= period => "HEARTBEAT-TIMEOUT/short",
        false => "HEARTBEAT-TIMEOUT",
    };
    let wanted = duration::format((period * 4).max(Duration::from_secs(60)));
    let [period, timeout] = [period, timeout].map(duration::format);
    let words = &[
        ("ring", &ring as &dyn Display),
        ("period", &period),
        ("timeout", &timeout),
        ("place", &shared(config, timeout_key)),
        ("wanted", &wanted),
    ];
    Some(config.found(rule, config.with_line(timeout_key, period_key), words))
}

/// Keys of lifecyclers that may not be 0, though only a status page uses the first one.
fn refused(config: &Config<'_>) -> Option<Finding> {
    const KEYS: [&str; 3] = [
        "ingester.lifecycler.heartbeat_timeout",
        "pattern_ingester.lifecycler.heartbeat_timeout",
        "pattern_ingester.lifecycler.heartbeat_period",
    ];
    let is_refused = config.file.loki().is_none_or(|own| own >= STRICT);
    let is_zero = |key: &&str| config.is_given(key) && config.span(key).is_some_and(|span| span.is_zero());
    let key = KEYS.into_iter().find(is_zero).filter(|_| is_refused)?;
    Some(config.found("HEARTBEAT-ZERO", key, &[]))
}

/// Without heartbeats every entry gets too old.
fn off(config: &Config<'_>) -> Option<Finding> {
    let keys = config.rings().into_iter().map(|ring| (ring, ring.key("heartbeat_period")));
    let (ring, key) =
        keys.into_iter().find(|(_, key)| config.span(key).is_some_and(|period| period.is_zero()))?;
    let timeout = config.span(&ring.key("heartbeat_timeout")).unwrap_or(Duration::from_secs(60));
    let usual = ring.kind.preset(false).heartbeat_period;
    let [timeout, usual] = [timeout, usual].map(duration::format);
    let (ring, place) = (ring.kind.name(), shared(config, &key));
    Some(config.found(
        "HEARTBEAT-OFF",
        &key,
        &[("ring", &ring), ("timeout", &timeout), ("usual", &usual), ("place", &place)],
    ))
}

/// Where to change a value that may come from `common.ring`.
fn shared(config: &Config<'_>, key: &str) -> String {
    match config.values.get(key).map(|known| &known.origin) {
        Some(Origin::Derived { from, .. }) if from.starts_with("common.") => {
            format!("common.ring.{}", key.rsplit('.').next().unwrap_or(key))
        }
        _ => key.to_owned(),
    }
}

fn long(config: &Config<'_>) -> Option<Finding> {
    let is_long = |key: &String| config.span(key).is_some_and(|timeout| timeout >= Duration::from_secs(600));
    let keys = config.rings().into_iter().map(|ring| (ring.kind.name(), ring.key("heartbeat_timeout")));
    let long = Vec::from_iter(keys.filter(|(_, key)| is_long(key)));
    let (name, key) = long.first()?;
    let rings = match long.len() {
        1 => format!("the {name} ring"),
        count => format!("{count} rings"),
    };
    let mut places = Vec::from_iter(long.iter().map(|(_, key)| shared(config, key)));
    places.dedup();
    let edits = places.iter().map(|place| config.set(place, "1m"));
    Some(config.found("HEARTBEAT-LONG", key, &[("rings", &rings)]).fixed_by(config.fix(edits)))
}
