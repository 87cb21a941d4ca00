//! `FigureSpec`: what a figure starts from, parsed from the attributes of its HTML element.

use ringside_cluster::facts::times::parse_time;
use ringside_engine::base::go::duration;
use ringside_engine::base::numbers::parse_number;
use ringside_engine::base::query;
use ringside_engine::loki::Labels;
use ringside_simulator::clock::Speed;
use ringside_simulator::run::ownership::CloudMode;
use ringside_simulator::share::RunLink;
use ringside_simulator::story::stream_to_trace;

use super::annotations::Annotations;
use super::options::{Autoplay, FigureControls, FigureOptionsError};

/// A figure's initial state and settings.
#[derive(Debug, Clone, PartialEq)]
pub struct FigureSpec {
    /// The scenario, the start time, the pod whose view is shown, and in `picture` the value of `show`.
    pub shared: RunLink,
    /// The log stream whose path is shown.
    pub stream: Labels,
    /// Whether the author named the stream. Otherwise Copies shows the worst one.
    pub is_stream_chosen: bool,
    /// The ingester whose next heartbeat is followed.
    pub follow: Option<String>,
    pub speed: Speed,
    pub play: Autoplay,
    pub controls: FigureControls,
    pub annotations: Annotations,
}

/// The permalink query for the default scenario: a running cluster with clients, at a time when a heartbeat
/// is in flight.
const DEFAULT_PERMALINK_QUERY: &str = "scenario=six-ingesters&t=60.8s";

/// The value of `show` that leaves out the stream and the tokens.
pub(super) const SHOW_PODS: &str = "pods";

impl FigureSpec {
    /// `scenario`, `seed`, `t` and `observer` mean the same as in a link. `state` holds a whole link, whose values
    /// those four override.
    pub fn from_attributes(attribute: impl Fn(&str) -> Option<String>) -> Result<Self, FigureOptionsError> {
        // A link only takes Go's units.
        let time = [("t", attribute("t").map(|text| parse_time(&text).map_or(text, duration::format)))];
        let others = ["scenario", "seed", "observer"].map(|name| (name, attribute(name)));
        let overrides =
            time.iter().chain(&others).filter_map(|(name, value)| Some((*name, value.as_deref()?)));
        let state = attribute("state").unwrap_or_default();
        // A copied link is usually a full URL.
        let state = state.rsplit_once('?').map_or(&*state, |(_, query)| query);
        let query_string = format!("{state}&{}", query::encode(overrides));
        let has_scenario = query::decode(&query_string).any(|(name, _)| name == "scenario" || name == "s");
        let query_string =
            if has_scenario { query_string } else { format!("{DEFAULT_PERMALINK_QUERY}&{query_string}") };
        Self::from_permalink(
            RunLink::from_query_string(&query_string)?.ok_or(FigureOptionsError::Nothing)?,
            attribute,
        )
    }

    pub fn from_permalink(
        mut permalink: RunLink,
        attribute: impl Fn(&str) -> Option<String>,
    ) -> Result<Self, FigureOptionsError> {
        let parse_play = |text: &str| match text {
            "visible" => Some(Autoplay::Visible),
            "click" => Some(Autoplay::Click),
            "loop" => Some(Autoplay::Loop),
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
            is_stream_chosen: attribute("stream").is_some(),
            follow,
            speed: parse_attribute("speed", &attribute, "a number from 0.01 to 1000", parse_speed)?
                .unwrap_or(Speed::REAL_TIME),
            play: parse_attribute("play", &attribute, "visible, click or loop", parse_play)?
                .unwrap_or_default(),
            controls: parse_attribute("controls", &attribute, "full, few, time or none", parse_controls)?
                .unwrap_or_default(),
            annotations: Annotations::default(),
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
