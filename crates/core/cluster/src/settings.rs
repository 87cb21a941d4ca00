//! The ring settings that the user enters because a `/ring` response doesn't contain them, and their encoding
//! in a link: `#/cluster?rf=3&zones=1&timeout=1m0s`.

use std::fmt::Display;
use std::time::Duration;

use ringside_engine::base::go::duration;
use ringside_engine::base::time::WallTime;
use ringside_engine::base::{query, text};
use ringside_engine::dskit::ring::RingConfig;
use ringside_engine::dskit::settings::get;

/// The form fields as the user typed them. The defaults are Loki's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RingSettings {
    /// `common.replication_factor`.
    pub replication_factor: String,
    /// `zone_awareness_enabled`.
    pub zone_awareness: bool,
    /// `heartbeat_timeout`, in Go's duration format, such as `1m0s`.
    pub heartbeat_timeout: String,
    /// The time at which the ring is evaluated, in RFC 3339; empty to use the time in the response.
    pub now: String,
    /// Whether the ring uses the strategy that ignores unhealthy instances, so that one healthy instance is
    /// enough; `None` to infer it from the response.
    pub ignore_unhealthy: Option<bool>,
    /// The tenant of the stream whose owners are looked up.
    pub tenant: String,
    /// The labels of the stream whose owners are looked up.
    pub labels: String,
    /// Whether to add the `service_name` label, as a push over HTTP does.
    pub service_name: bool,
    /// The key of the built-in example that is shown; empty if there is none.
    pub sample: String,
}

impl Default for RingSettings {
    fn default() -> Self {
        Self {
            replication_factor: const { get("common.replication_factor").default }.to_owned(),
            zone_awareness: false,
            heartbeat_timeout: const { get("ingester.lifecycler.ring.heartbeat_timeout").default }.to_owned(),
            now: String::new(),
            ignore_unhealthy: None,
            tenant: "fake".to_owned(),
            labels: "{app=\"checkout\", env=\"prod\"}".to_owned(),
            service_name: true,
            sample: String::new(),
        }
    }
}

/// The validation messages for the form fields. A field is `None` if its input is valid.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SettingsError {
    pub replication_factor: Option<String>,
    pub heartbeat_timeout: Option<String>,
    pub now: Option<String>,
}

const MAX_REPLICATION_FACTOR: usize = 1000;

impl RingSettings {
    /// Validates the settings, and returns the ring's configuration, the evaluation time if one is set, and
    /// the validation messages. Invalid values are replaced by their defaults.
    pub fn to_config(&self) -> (RingConfig, Option<WallTime>, SettingsError) {
        let default = RingConfig::default();
        let replication_factor = match self.replication_factor.trim().parse::<usize>() {
            Ok(factor @ 1..=MAX_REPLICATION_FACTOR) => Ok(factor),
            _ => Err(format!("enter a whole number from 1 to {MAX_REPLICATION_FACTOR}")),
        };
        let timeout = duration::parse(&self.heartbeat_timeout).map_err(|error| error.to_string());
        let now = match self.now.trim() {
            "" => Ok(None),
            text => WallTime::parse_rfc3339(text).map(Some).map_err(|error| error.to_string()),
        };
        let config = self.ring_config(
            *replication_factor.as_ref().unwrap_or(&default.replication_factor),
            *timeout.as_ref().unwrap_or(&default.heartbeat_timeout),
        );
        let now_override = now.as_ref().ok().copied().flatten();
        let default_timeout = duration::format(default.heartbeat_timeout);
        let error = SettingsError {
            replication_factor: replication_factor
                .err()
                .map(|reason| ignored_message(&self.replication_factor, default.replication_factor, &reason)),
            heartbeat_timeout: timeout
                .err()
                .map(|reason| ignored_message(&self.heartbeat_timeout, default_timeout, &reason)),
            now: now.err().map(|reason| ignored_message(&self.now, "the time in the data", &reason)),
        };
        (config, now_override, error)
    }

    fn ring_config(&self, replication_factor: usize, heartbeat_timeout: Duration) -> RingConfig {
        RingConfig {
            replication_factor,
            zone_awareness_enabled: self.zone_awareness,
            heartbeat_timeout,
            ..RingConfig::default()
        }
    }

    /// Whether the user has changed the stream's tenant or labels from the default example.
    pub fn has_custom_stream(&self) -> bool {
        let default = Self::default();
        (&self.tenant, &self.labels) != (&default.tenant, &default.labels)
    }

    /// The query string for the link, with only the values that differ from the defaults.
    pub fn to_query(&self) -> String {
        let default = Self::default();
        let format_flag = |on: bool| if on { "1" } else { "0" };
        let fields = [
            ("sample", &*self.sample, &*default.sample),
            ("rf", &self.replication_factor, &default.replication_factor),
            ("zones", format_flag(self.zone_awareness), format_flag(default.zone_awareness)),
            ("timeout", &self.heartbeat_timeout, &default.heartbeat_timeout),
            ("now", &self.now, &default.now),
            ("ignore-unhealthy", self.ignore_unhealthy.map_or("", format_flag), ""),
            ("tenant", &self.tenant, &default.tenant),
            ("labels", &self.labels, &default.labels),
            ("service-name", format_flag(self.service_name), format_flag(default.service_name)),
        ];
        let differing = fields.into_iter().filter(|(_, value, default)| value != default);
        query::encode(differing.map(|(name, value, _)| (name, value)))
    }

    /// Parses the query string of a link. Skips unknown parameters and values with invalid percent-encoding.
    pub fn from_query(query: &str) -> Self {
        let mut settings = Self::default();
        for (name, value) in query::decode(query) {
            let Some(value) = value else { continue };
            match name {
                "sample" => settings.sample = value,
                "rf" => settings.replication_factor = value,
                "zones" => settings.zone_awareness = value == "1",
                "timeout" => settings.heartbeat_timeout = value,
                "now" => settings.now = value,
                "ignore-unhealthy" => settings.ignore_unhealthy = Some(value == "1"),
                "tenant" => settings.tenant = value,
                "labels" => settings.labels = value,
                "service-name" => settings.service_name = value == "1",
                _ => {}
            }
        }
        settings
    }
}

fn ignored_message(input: &str, fallback: impl Display, reason: &str) -> String {
    format!("“{}” ignored, using {fallback}: {reason}", text::ellipsize(input, 24))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_reproduces_every_setting() {
        let settings = RingSettings {
            replication_factor: "5".to_owned(),
            zone_awareness: true,
            heartbeat_timeout: "2m30s".to_owned(),
            now: "2026-11-22T10:17:07.108637166+01:00".to_owned(),
            ignore_unhealthy: Some(true),
            tenant: "team ü&a".to_owned(),
            labels: "{a=\"b+c%\", d=~\"e\"}".to_owned(),
            service_name: false,
            sample: "one-unhealthy".to_owned(),
        };
        let query = settings.to_query();
        assert!(query.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'"'), "{query}");
        assert_eq!(RingSettings::from_query(&query), settings);
        assert_eq!(RingSettings::default().to_query(), "");
        assert_eq!(RingSettings::from_query(""), RingSettings::default());
    }

    #[test]
    fn a_broken_link_leaves_the_defaults() {
        let settings = RingSettings::from_query("rf&x=1&=&timeout=%zz&now=%e4&zones=1&&tenant=a%2");
        assert_eq!(settings, RingSettings { zone_awareness: true, ..RingSettings::default() });
    }

    #[test]
    fn each_invalid_field_is_reported_and_falls_back_to_its_default() {
        let settings = RingSettings {
            replication_factor: "0".to_owned(),
            heartbeat_timeout: "1".to_owned(),
            now: "noon".to_owned(),
            ..RingSettings::default()
        };
        let (config, now, error) = settings.to_config();
        assert_eq!((config, now), (RingConfig::default(), None));
        assert!(error.replication_factor.as_ref().unwrap().starts_with("“0” ignored, using 3: "));
        assert!(error.heartbeat_timeout.as_ref().unwrap().contains("ignored, using 1m0s: "));
        assert!(error.replication_factor.unwrap().contains("from 1"));
        assert!(error.heartbeat_timeout.unwrap().contains("15s, 1m"));
        assert!(error.now.unwrap().contains("RFC 3339"));
        for text in ["three", "99999999999999999999"] {
            let settings = RingSettings { replication_factor: text.to_owned(), ..RingSettings::default() };
            let (config, _, error) = settings.to_config();
            assert_eq!(config, RingConfig::default());
            assert!(error.replication_factor.unwrap().contains(text));
        }
    }

    #[test]
    fn the_defaults_match_lokis_defaults() {
        let expected = (RingConfig::default(), None, SettingsError::default());
        assert_eq!(RingSettings::default().to_config(), expected);
    }
}
