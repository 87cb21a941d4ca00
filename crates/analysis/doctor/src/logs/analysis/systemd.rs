//! Reads what systemd says between Loki's lines: for how long the unit has been running, and that it is stopping.

use crate::logs::timestamp::LogTime;

const HOUR_SECS: i64 = 3_600;
const DAY_SECS: i64 = 24 * HOUR_SECS;
/// The units of `systemctl status`, by their first letters.
const UNITS: [(&str, i64); 6] = [
    ("min", 60),
    ("h", HOUR_SECS),
    ("day", DAY_SECS),
    ("week", 7 * DAY_SECS),
    ("month", 30 * DAY_SECS),
    ("year", 365 * DAY_SECS),
];

/// What systemd has said so far in one file.
#[derive(Debug, Default)]
pub(super) struct UnitState {
    /// The start on the host's clock, and the seconds since then.
    uptime: Option<(LogTime, i64)>,
    /// By how many seconds that clock is ahead of UTC.
    zone_offset: Option<i64>,
    pub(super) is_stopping: bool,
}

impl UnitState {
    pub(super) fn read(&mut self, bytes: &[u8]) {
        // The lines of a journal begin with a month or a year. This spares most other logs the search.
        if !bytes.trim_ascii_start().first().is_some_and(|first| first.is_ascii_uppercase() || *first == b'2')
        {
            return;
        }
        let Ok(line) = str::from_utf8(bytes) else { return };
        if let Some(status) = line.trim_start().strip_prefix("Active: ") {
            self.uptime = parse_uptime(status);
        } else if line.contains(" systemd[") {
            if line.to_ascii_lowercase().split_once("]: ").is_some_and(|(_, text)| text.contains("loki")) {
                self.is_stopping = line.contains("]: Stopping ");
            }
        } else if self.uptime.is_some() && self.zone_offset.is_none() {
            self.zone_offset = parse_zone_offset(line);
        }
    }

    /// From when until when the unit is known to have been running.
    pub(super) fn running_period(&self) -> Option<(LogTime, LogTime)> {
        let (local_start, seconds) = self.uptime?;
        let start = local_start.plus_secs(-self.zone_offset?);
        Some((start, start.plus_secs(seconds)))
    }
}

/// Parses `active (running) since Mon 2026-05-04 06:00:02 CEST; 2h 5min ago`.
fn parse_uptime(status: &str) -> Option<(LogTime, i64)> {
    let (since, age) = status.strip_prefix("active (running) since ")?.split_once("; ")?;
    let mut words = since.split(' ').skip(1);
    let start = LogTime::parse(&format!("{}T{}Z", words.next()?, words.next()?))?;
    let numbers = age.split(|c: char| !c.is_ascii_digit()).filter_map(|number| number.parse::<u8>().ok());
    let units = age.split(|c: char| !c.is_ascii_alphabetic()).filter(|unit| !unit.is_empty());
    let parts = numbers.zip(units).take(2).filter_map(|(number, unit)| {
        let (_, seconds) = UNITS.iter().find(|(name, _)| unit.starts_with(name))?;
        Some(i64::from(number) * seconds)
    });
    Some((start, parts.sum::<i64>().min(10 * 365 * DAY_SECS)))
}

/// Compares the journal's time of day with Loki's own, because the names of time zones are ambiguous.
fn parse_zone_offset(line: &str) -> Option<i64> {
    const STEP_SECS: i64 = HOUR_SECS / 4;

    let (_, rest) = line.split_once(" ts=").or_else(|| line.split_once("\"ts\":\""))?;
    let time = LogTime::parse(rest.split([' ', '"']).next()?)?;
    let clock = line.split_whitespace().nth(2)?;
    let local = LogTime::parse(&format!("{}T{clock}Z", rest.get(..10)?))?;
    let offset = (local.seconds_since(time) + STEP_SECS / 2).rem_euclid(DAY_SECS) / STEP_SECS * STEP_SECS;
    Some(if offset > 13 * HOUR_SECS { offset - DAY_SECS } else { offset })
}
