//! The options of a figure.

use ringside_engine::loki::LabelsError;
use ringside_simulator::share::LinkError;

/// When a figure starts playing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Autoplay {
    /// As soon as the figure is visible.
    #[default]
    Visible,
    /// When the user clicks.
    Click,
    /// When the user acts. A loop plays until then, and whenever the figure rests.
    Loop,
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::spec::FigureSpec;

    fn parse_options(attributes: &[(&str, &str)]) -> Result<FigureSpec, FigureOptionsError> {
        let value = |name: &str| attributes.iter().find(|(key, _)| *key == name);
        FigureSpec::from_attributes(|name| value(name).map(|(_, value)| (*value).to_owned()))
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
