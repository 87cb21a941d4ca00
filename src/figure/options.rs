use crate::base::query;
use crate::base::text::read_number;
use crate::loki::{Labels, LabelsError};
use crate::simulator::clock::Speed;
use crate::simulator::share::{LinkError, Shared};
use crate::simulator::story::stream_of;

/// What a figure begins with.
#[derive(Debug, Clone, PartialEq)]
pub struct Opening {
    /// The scenario, the instant, and whose view is shown.
    pub shared: Shared,
    /// The log stream that arrives.
    pub stream: Labels,
    /// The ingester whose next heartbeat is followed.
    pub follow: Option<String>,
    /// How fast time passes.
    pub speed: Speed,
    pub play: Play,
    pub controls: Controls,
}

/// When a figure begins to move.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Play {
    /// As soon as it is seen.
    #[default]
    Visible,
    /// When the reader says so.
    Click,
}

/// What a reader can do besides clicking in the picture.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Controls {
    None,
    /// Go through time: for a figure that follows a text.
    Time,
    /// What teaches most: kill one, cut the network, follow a heartbeat.
    #[default]
    Few,
    /// All of it.
    Full,
}

/// Why a figure cannot begin.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OpeningError {
    #[error(transparent)]
    Link(#[from] LinkError),
    #[error("there is no scenario to run")]
    Nothing,
    #[error("stream: {0}")]
    Stream(#[from] LabelsError),
    #[error("{name}: {value:?} is not allowed; expected {allowed}")]
    Value { name: &'static str, value: String, allowed: &'static str },
}

/// What runs if nothing else is asked for: a cluster that has started, with clients, and a heartbeat on its way.
const USUAL: &str = "scenario=six-ingesters&t=60.8s";

impl Opening {
    /// Reads the attributes of the element, named as in a link: `scenario`, `seed`, `t`, `observer`; `state` is a whole
    /// link, and they change what it says.
    pub fn read(attribute: impl Fn(&str) -> Option<String>) -> Result<Self, OpeningError> {
        let given = ["scenario", "seed", "t", "observer"].map(|name| (name, attribute(name)));
        let given = given.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?)));
        let state = attribute("state").unwrap_or_default();
        // Links are copied with their address.
        let state = state.rsplit_once('?').map_or(&*state, |(_, query)| query);
        let link = format!("{state}&{}", query::write(given));
        let has_scenario = query::read(&link).any(|(name, _)| name == "scenario" || name == "s");
        let link = if has_scenario { link } else { format!("{USUAL}&{link}") };
        Self::of(Shared::from_link(&link)?.ok_or(OpeningError::Nothing)?, attribute)
    }

    /// A scenario that came from elsewhere, with the attributes that are not about it.
    pub fn of(mut shared: Shared, attribute: impl Fn(&str) -> Option<String>) -> Result<Self, OpeningError> {
        let play = |text: &str| match text {
            "visible" => Some(Play::Visible),
            "click" => Some(Play::Click),
            _ => None,
        };
        let controls = |text: &str| match text {
            "none" => Some(Controls::None),
            "time" => Some(Controls::Time),
            "few" => Some(Controls::Few),
            "full" => Some(Controls::Full),
            _ => None,
        };
        let tokens = |text: &str| text.parse::<usize>().ok().filter(|tokens| (1..=512).contains(tokens));
        if let Some(tokens) = read("tokens", &attribute, "a number from 1 to 512", tokens)? {
            shared.scenario.options.lifecycler.num_tokens = tokens;
        }
        let stream = attribute("stream").or_else(|| shared.stream.clone());
        let usual = stream_of(&shared.scenario.name);
        let follow = attribute("follow").or_else(|| shared.follow.clone());
        Ok(Self {
            shared,
            stream: Labels::parse(stream.as_deref().unwrap_or(usual))?,
            follow,
            speed: read("speed", &attribute, "a number from 0.01 to 1000", speed)?.unwrap_or(Speed::REAL),
            play: read("play", &attribute, "visible or click", play)?.unwrap_or_default(),
            controls: read("controls", &attribute, "full, few, time or none", controls)?.unwrap_or_default(),
        })
    }
}

fn read<T>(
    name: &'static str,
    attribute: impl Fn(&str) -> Option<String>,
    allowed: &'static str,
    parse: impl Fn(&str) -> Option<T>,
) -> Result<Option<T>, OpeningError> {
    let Some(value) = attribute(name) else { return Ok(None) };
    parse(&value).map(Some).ok_or(OpeningError::Value { name, value, allowed })
}

/// The nearest step of the scale.
pub(super) fn speed(text: &str) -> Option<Speed> {
    read_number(text).filter(|speed| (0.01..=1000.0).contains(speed)).map(Speed::nearest)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(attributes: &[(&str, &str)]) -> Result<Opening, OpeningError> {
        let value = |name: &str| attributes.iter().find(|(known, _)| *known == name);
        Opening::read(|name| value(name).map(|(_, value)| (*value).to_owned()))
    }

    #[test]
    fn a_figure_without_attributes_runs_and_each_attribute_changes_one_thing() {
        let usual = read(&[]).unwrap();
        assert_eq!(usual.shared.scenario.name, "six-ingesters");
        let later = read(&[("t", "2m35s"), ("speed", "12"), ("stream", "{app=\"api\"}")]).unwrap();
        assert_eq!(later.shared.scenario, usual.shared.scenario);
        assert_eq!(later.shared.at.nanos(), 155_000_000_000);
        assert_eq!((later.speed.factor(), later.stream.to_string()), (10.0, "{app=\"api\"}".into()));
    }

    #[test]
    fn a_copied_link_opens_what_it_was_copied_from() {
        let link = "https://docs.example/#/simulate?scenario=second-ghost&seed=3&t=1m0s&fp=0123456789abcdef";
        let shared = read(&[("state", link), ("seed", "4")]).unwrap().shared;
        assert_eq!((&*shared.scenario.name, shared.scenario.seed), ("second-ghost", 4));
        assert_eq!(shared.at.nanos(), 60_000_000_000);
    }

    #[test]
    fn a_wrong_attribute_is_named_with_what_is_allowed() {
        for (name, value, says) in [
            ("scenario", "nope", "there is no scenario \"nope\"; there are healthy-3"),
            ("t", "soon", "t: \"soon\" is not allowed"),
            ("speed", "fast", "speed: \"fast\" is not allowed; expected a number from 0.01 to 1000"),
            ("stream", "app=api", "stream: "),
        ] {
            let error = read(&[(name, value)]).unwrap_err().to_string();
            assert!(error.starts_with(says), "{error}");
        }
    }
}
