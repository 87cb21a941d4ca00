//! Formats and parses the values of settings.

use ringside_engine::base::go::duration;
use ringside_engine::sim::GoDuration;
use serde_json::Value;

use super::{Setting, SettingKind};

pub(super) fn format_value(kind: SettingKind, value: &Value) -> String {
    match (kind, value) {
        (SettingKind::Percent, Value::Number(millionths)) => {
            format!("{}%", millionths_as_percent(millionths.as_u64().unwrap_or_default() as u32))
        }
        (_, Value::String(text)) => text.clone(),
        (_, Value::Null) => String::new(),
        (_, Value::Array(items)) => {
            let items = items.iter().map(|item| item.as_str().unwrap_or_default());
            items.collect::<Vec<_>>().join(", ")
        }
        (_, other) => other.to_string(),
    }
}

/// Parses the text of a setting's value into JSON. The error describes the allowed values.
pub(super) fn parse_value(setting: &Setting, text: &str) -> Result<Value, String> {
    let trimmed = text.trim();
    if trimmed.is_empty() && setting.is_optional() {
        return Ok(Value::Null);
    }
    let value = match setting.kind {
        SettingKind::Bool => trimmed.parse().ok().map(Value::Bool),
        SettingKind::Count { min, max } => {
            trimmed.parse().ok().filter(|count| (min..=max).contains(count)).map(|count: u64| count.into())
        }
        SettingKind::Duration { min } => {
            let parsed = duration::parse(trimmed).ok().map(GoDuration);
            parsed.filter(|value| *value >= min).map(|value| value.to_string().into())
        }
        SettingKind::Percent => parse_percent(trimmed).map(Value::from),
        SettingKind::Text => Some(text.into()),
        SettingKind::Choice(choices) => choices.contains(&trimmed).then(|| trimmed.into()),
        SettingKind::Subset(choices) => {
            let items: Vec<_> = split_list(trimmed).collect();
            items.iter().all(|item| choices.contains(item)).then(|| items.into())
        }
        SettingKind::List => Some(split_list(trimmed).collect()),
    };
    value.ok_or_else(|| describe_allowed(setting.kind))
}

fn split_list(text: &str) -> impl Iterator<Item = &str> {
    text.split([',', '\n']).map(str::trim).filter(|item| !item.is_empty())
}

fn describe_allowed(kind: SettingKind) -> String {
    match kind {
        SettingKind::Bool => "true or false".into(),
        SettingKind::Count { min, max: u64::MAX } => format!("a whole number from {min}"),
        SettingKind::Count { min, max } => format!("a whole number from {min} to {max}"),
        SettingKind::Duration { min: GoDuration::ZERO } => {
            "a number with a unit, such as 200ms, 15s, 1m or 1h30m".into()
        }
        SettingKind::Duration { min } => {
            format!("a number with a unit, such as 200ms, 15s, 1m or 1h30m; at least {min}")
        }
        SettingKind::Percent => "0% to 100%, with at most four decimals".into(),
        SettingKind::Text | SettingKind::List => "any text".into(),
        SettingKind::Choice(choices) => choices.join(", "),
        SettingKind::Subset(choices) => format!("any of {}, with commas between them", choices.join(", ")),
    }
}

/// Formats millionths as a percentage without the `%` sign: `2`, `0.25`.
pub(crate) fn millionths_as_percent(millionths: u32) -> String {
    let number = format!("{}.{:04}", millionths / 10_000, millionths % 10_000);
    number.trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// Parses a percentage with up to four decimals into millionths.
pub(crate) fn parse_percent(text: &str) -> Option<u32> {
    const DECIMALS: usize = 4;

    let number = text.strip_suffix('%').unwrap_or(text).trim_end();
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let is_number = [whole, fraction].iter().all(|digits| digits.bytes().all(|byte| byte.is_ascii_digit()));
    if !is_number || fraction.len() > DECIMALS || whole.is_empty() || whole.len() > 3 {
        return None;
    }
    let millionths = format!("{whole}{fraction:0<DECIMALS$}").parse().ok()?;
    (millionths <= 1_000_000).then_some(millionths)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentages_round_trip_to_the_millionth() {
        for (text, millionths) in
            [("0%", 0), ("2%", 20_000), ("0.25%", 2_500), ("0.0001%", 1), ("100%", 1_000_000)]
        {
            assert_eq!(parse_percent(text), Some(millionths));
            assert_eq!(format!("{}%", millionths_as_percent(millionths)), text);
        }
        assert_eq!(parse_percent("2.50 %"), Some(25_000));
        assert_eq!(parse_percent("7"), Some(70_000));
        for text in ["", "%", "-1%", "100.1%", "0.00001%", ".5%", "1e2%", "5%%", "+5%", "99999999999%"] {
            assert_eq!(parse_percent(text), None, "{text}");
        }
    }
}
