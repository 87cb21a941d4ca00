//! The options of a figure, and their parsing from the attributes of its HTML element.

use ringside_engine::internal::parse_number;

use crate::base::query;
use crate::loki::{Labels, LabelsError};
use crate::simulator::clock::Speed;
use crate::simulator::run::ownership::CloudMode;
use crate::simulator::share::{LinkError, Permalink};
use crate::simulator::story::stream_to_trace;

/// A figure's initial state and settings, parsed from the attributes of its element.
#[derive(Debug, Clone, PartialEq)]
pub struct FigureOptions {
    /// The permalink that gives the scenario, the start time, the pod whose view is shown, and in `picture`
    /// the value of `show`.
    pub shared: Permalink,
    /// The log stream whose path is shown.
    pub stream: Labels,
    /// The ingester whose next heartbeat is followed.
    pub follow: Option<String>,
    /// The playback speed.
    pub speed: Speed,
    /// When playback starts.
    pub play: Autoplay,
    pub controls: FigureControls,
}

/// When a figure starts playing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Autoplay {
    /// As soon as the figure is visible.
    #[default]
    Visible,
    /// When the user clicks.
    Click,
}

/// The controls that a figure offers besides clicks in the diagram.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum FigureControls {
    None,
    /// Only the time controls, for a figure that accompanies a text.
    Time,
    /// The most instructive actions: kill an ingester, cut the network, follow a heartbeat.
    #[default]
    Few,
    /// All controls.
    Full,
}

/// Why a figure's attributes are invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FigureOptionsError {
    #[error(transparent)]
    Link(#[from] LinkError),
    /// No scenario was given.
    #[error("there is no scenario to run")]
    Nothing,
    #[error("stream: {0}")]
    Stream(#[from] LabelsError),
    #[error("{name}: {value:?} is not allowed; expected {allowed}")]
    Value { name: &'static str, value: String, allowed: &'static str },
}

/// The permalink query for the default scenario: a running cluster with clients, at a time when a heartbeat
/// is in flight.
const DEFAULT_PERMALINK_QUERY: &str = "scenario=six-ingesters&t=60.8s";

/// The value of `show` that leaves out the stream and the tokens.
pub(super) const SHOW_PODS: &str = "pods";

impl FigureOptions {
    /// Parses the element's attributes. `scenario`, `seed`, `t` and `observer` have the same meaning as in a
    /// permalink. `state` holds a whole permalink, whose values those four attributes override.
    pub fn from_attributes(attribute: impl Fn(&str) -> Option<String>) -> Result<Self, FigureOptionsError> {
        let overrides = ["scenario", "seed", "t", "observer"].map(|name| (name, attribute(name)));
        let overrides = overrides.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?)));
        let state = attribute("state").unwrap_or_default();
        // A copied link is usually a full URL.
        let state = state.rsplit_once('?').map_or(&*state, |(_, query)| query);
        let query_string = format!("{state}&{}", query::encode(overrides));
        let has_scenario = query::decode(&query_string).any(|(name, _)| name == "scenario" || name == "s");
        let query_string =
            if has_scenario { query_string } else { format!("{DEFAULT_PERMALINK_QUERY}&{query_string}") };
        Self::from_permalink(
            Permalink::from_query_string(&query_string)?.ok_or(FigureOptionsError::Nothing)?,
            attribute,
        )
    }

    /// Combines an already parsed permalink with the remaining attributes, which don't select the scenario.
    pub fn from_permalink(
        mut permalink: Permalink,
        attribute: impl Fn(&str) -> Option<String>,
    ) -> Result<Self, FigureOptionsError> {
        let parse_play = |text: &str| match text {
            "visible" => Some(Autoplay::Visible),
            "click" => Some(Autoplay::Click),
            _ => None,
        };
        let parse_controls = |text: &str| match text {
            "none" => Some(FigureControls::None),
            "time" => Some(FigureControls::Time),
            "few" => Some(FigureControls::Few),
            "full" => Some(FigureControls::Full),
            _ => None,
        };
        let parse_token_count =
            |text: &str| text.parse::<usize>().ok().filter(|tokens| (1..=512).contains(tokens));
        if let Some(token_count) =
            parse_attribute("tokens", &attribute, "a number from 1 to 512", parse_token_count)?
        {
            permalink.scenario.options.lifecycler.num_tokens = token_count;
        }
        let parse_picture = |text: &str| {
            (text == SHOW_PODS || CloudMode::from_view_name(text).is_some()).then(|| text.to_owned())
        };
        if let Some(picture) = parse_attribute("show", &attribute, "streams, modulo or pods", parse_picture)?
        {
            permalink.picture = picture;
        }
        let stream = attribute("stream").or_else(|| permalink.stream.clone());
        let default_stream = stream_to_trace(&permalink.scenario.name);
        let follow = attribute("follow").or_else(|| permalink.follow.clone());
        Ok(Self {
            shared: permalink,
            stream: Labels::parse(stream.as_deref().unwrap_or(default_stream))?,
            follow,
            speed: parse_attribute("speed", &attribute, "a number from 0.01 to 1000", parse_speed)?
                .unwrap_or(Speed::REAL_TIME),
            play: parse_attribute("play", &attribute, "visible or click", parse_play)?.unwrap_or_default(),
            controls: parse_attribute("controls", &attribute, "full, few, time or none", parse_controls)?
                .unwrap_or_default(),
        })
    }
}

fn parse_attribute<T>(
    name: &'static str,
    attribute: impl Fn(&str) -> Option<String>,
    allowed: &'static str,
    parse: impl Fn(&str) -> Option<T>,
) -> Result<Option<T>, FigureOptionsError> {
    let Some(value) = attribute(name) else { return Ok(None) };
    parse(&value).map(Some).ok_or(FigureOptionsError::Value { name, value, allowed })
}

/// Parses a speed and rounds it to the nearest step of the speed scale.
pub(super) fn parse_speed(text: &str) -> Option<Speed> {
    parse_number(text).filter(|speed| (0.01..=1000.0).contains(speed)).map(Speed::nearest)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_options(attributes: &[(&str, &str)]) -> Result<FigureOptions, FigureOptionsError> {
        let value = |name: &str| attributes.iter().find(|(key, _)| *key == name);
        FigureOptions::from_attributes(|name| value(name).map(|(_, value)| (*value).to_owned()))
    }

    #[test]
    fn attributes_have_defaults_and_override_them_independently() {
        let default = parse_options(&[]).unwrap();
        assert_eq!(default.shared.scenario.name, "six-ingesters");
        let later = parse_options(&[("t", "2m35s"), ("speed", "12"), ("stream", "{app=\"api\"}")]).unwrap();
        assert_eq!(later.shared.scenario, default.shared.scenario);
        assert_eq!(later.shared.at.nanos(), 155_000_000_000);
        assert_eq!((later.speed.factor(), later.stream.to_string()), (10.0, "{app=\"api\"}".into()));
    }

    #[test]
    fn state_attribute_accepts_a_full_url() {
        let link = "https://docs.example/#/simulate?scenario=second-ghost&seed=3&t=1m0s&fp=0123456789abcdef";
        let permalink = parse_options(&[("state", link), ("seed", "4")]).unwrap().shared;
        assert_eq!((&*permalink.scenario.name, permalink.scenario.seed), ("second-ghost", 4));
        assert_eq!(permalink.at.nanos(), 60_000_000_000);
    }

    #[test]
    fn invalid_attribute_error_gives_the_name_and_allowed_values() {
        for (name, value, expected) in [
            ("scenario", "nope", "there is no scenario \"nope\"; there are healthy-3"),
            ("t", "soon", "t: \"soon\" is not allowed"),
            ("speed", "fast", "speed: \"fast\" is not allowed; expected a number from 0.01 to 1000"),
            ("show", "mesh", "show: \"mesh\" is not allowed; expected streams, modulo or pods"),
            ("stream", "app=api", "stream: "),
        ] {
            let error = parse_options(&[(name, value)]).unwrap_err().to_string();
            assert!(error.starts_with(expected), "{error}");
        }
    }
}
