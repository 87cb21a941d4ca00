//! Checks the heartbeat periods and heartbeat timeouts of the rings.

use std::time::Duration;

use ringside_engine::base::go::duration;
use ringside_engine::dskit::settings::RingSection;

use super::{RuleContext, TemplateArgs, key_names};
use crate::{ConfigFinding, ValueOrigin};

const INGESTER_PERIOD_KEY: &str = "ingester.lifecycler.heartbeat_period";
/// The first Loki version in which a heartbeat timeout of 0 doesn't disable the timeout.
const STRICT_TIMEOUT_SINCE: (u32, u32) = (3, 7);

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(check_inherited_period(context));
    findings.extend(check_heartbeat_disabled(context));
    let mut reported_lines = Vec::new();
    for ring in context.enabled_rings() {
        // A problem that several rings inherit from `common.ring` is reported once.
        let source_lines =
            ["heartbeat_period", "heartbeat_timeout"].map(|it| context.line_of(&ring.key_path(it)));
        if !reported_lines.contains(&source_lines)
            && let Some(finding) = check_timeout_too_short(context, ring)
        {
            findings.push(finding);
            reported_lines.push(source_lines);
        }
    }
    findings.extend(check_timeout_too_long(context));
}

/// Reports that the ingesters inherit the default heartbeat period of `common.ring` (15s), which is longer
/// than their own default.
fn check_inherited_period(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let ValueOrigin::Derived { from, .. } = &context.values.get(INGESTER_PERIOD_KEY)?.origin else {
        return None;
    };
    let explanation = if from.starts_with("common.ring") {
        String::new()
    } else {
        format!("{from} also sets a key of common.ring. ")
    };
    let inherits_common_default =
        from.starts_with("common.") && !context.is_explicit("common.ring.heartbeat_period");
    let args: &TemplateArgs<'_> = &[("from", from), ("link", &explanation)];
    (inherits_common_default && context.duration(INGESTER_PERIOD_KEY)? == Duration::from_secs(15))
        .then(|| context.finding_for("HEARTBEAT-COMMON", INGESTER_PERIOD_KEY, args))
}

fn check_timeout_too_short(context: &RuleContext<'_>, ring: &RingSection) -> Option<ConfigFinding> {
    let (period_key, timeout_key) = (&ring.key_path("heartbeat_period"), &ring.key_path("heartbeat_timeout"));
    let (period, timeout) = (context.duration(period_key)?, context.duration(timeout_key)?);
    if period.is_zero() || timeout >= period * 3 {
        return None;
    }
    let zero_disables_check = context.file.predates(STRICT_TIMEOUT_SINCE);
    let rule = match timeout {
        Duration::ZERO if zero_disables_check => "HEARTBEAT-TIMEOUT/off",
        Duration::ZERO => "HEARTBEAT-TIMEOUT/zero",
        _ if timeout <= period => "HEARTBEAT-TIMEOUT/short",
        _ => "HEARTBEAT-TIMEOUT",
    };
    let suggested_timeout = duration::format((period * 4).max(Duration::from_secs(60)));
    let [period, timeout] = [period, timeout].map(duration::format);
    let args: &TemplateArgs<'_> = &[
        ("ring", &ring.kind.name()),
        ("period", &period),
        ("timeout", &timeout),
        ("place", &key_to_edit(context, timeout_key)),
        ("setting", &key_names::for_file(context.file, &key_to_edit(context, timeout_key))),
        ("wanted", &suggested_timeout),
    ];
    Some(context.finding_for(rule, context.key_with_line(timeout_key, period_key), args))
}

/// Reports a heartbeat period of 0. Without heartbeats, every ring entry eventually times out.
fn check_heartbeat_disabled(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let mut keys = context.enabled_rings().into_iter().map(|ring| (ring, ring.key_path("heartbeat_period")));
    let (ring, key) = keys.find(|(_, key)| context.duration(key) == Some(Duration::ZERO))?;
    let timeout = context.duration(&ring.key_path("heartbeat_timeout")).unwrap_or(Duration::from_secs(60));
    let default_period = ring.kind.preset(false).heartbeat_period;
    let [timeout, default_period] = [timeout, default_period].map(duration::format);
    let (ring, edit_key) = (ring.kind.name(), key_to_edit(context, &key));
    Some(context.finding_for(
        "HEARTBEAT-OFF",
        &key,
        &[("ring", &ring), ("timeout", &timeout), ("usual", &default_period), ("place", &edit_key)],
    ))
}

/// Returns the key to edit for a value that may be inherited from `common.ring`.
fn key_to_edit(context: &RuleContext<'_>, key: &str) -> String {
    match context.values.get(key).map(|effective| &effective.origin) {
        Some(ValueOrigin::Derived { from, .. }) if from.starts_with("common.") => {
            format!("common.ring.{}", key.rsplit('.').next().unwrap_or(key))
        }
        _ => key.to_owned(),
    }
}

fn check_timeout_too_long(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_long =
        |key: &String| context.duration(key).is_some_and(|timeout| timeout >= Duration::from_secs(600));
    let keys = context
        .enabled_rings()
        .into_iter()
        .map(|ring| (ring.kind.name(), ring.key_path("heartbeat_timeout")));
    let offenders: Vec<_> = keys.filter(|(_, key)| is_long(key)).collect();
    let (name, key) = offenders.first()?;
    let rings_text = match offenders.len() {
        1 => format!("the {name} ring"),
        count => format!("{count} rings"),
    };
    let mut edit_keys: Vec<_> = offenders.iter().map(|(_, key)| key_to_edit(context, key)).collect();
    edit_keys.dedup();
    let edits = edit_keys.iter().map(|edit_key| context.edit_to_set(edit_key, "1m"));
    Some(
        context
            .finding_for("HEARTBEAT-LONG", key, &[("rings", &rings_text)])
            .with_fix(context.build_fix(edits)),
    )
}
