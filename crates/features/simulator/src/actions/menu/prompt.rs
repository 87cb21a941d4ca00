//! Prompts for menu actions that need a value, and the parsing of the user's answers.

use ringside_engine::base::go::duration;
use ringside_engine::loki::Labels;
use ringside_engine::sim::{Command, GoDuration};

use crate::setup::settings::parse_percent;

/// A value that the user has to enter before an action runs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MenuPrompt {
    /// How long a pod's next WAL replay takes.
    WalReplay { pod: String },
    /// How far a pod's clock jumps forward or back.
    Clock { pod: String },
    /// Which stream to push to a pod.
    Push { pod: String },
    /// How much latency is added to a link.
    Delay { from: String, to: String },
    /// How much of a link's traffic is lost.
    Loss { from: String, to: String },
    /// How much of all traffic is lost.
    NetworkLoss,
    /// How much a message in flight is delayed. `message` is its ID.
    Later { message: u64 },
    /// Which pods to partition from all others. `names` is the default answer.
    Part { names: String },
}

impl MenuPrompt {
    pub fn text(&self) -> String {
        match self {
            Self::WalReplay { pod } => {
                format!("How long should the next WAL replay of {pod} take? (1m30s)")
            }
            Self::Clock { pod } => {
                format!("By how much should the clock of {pod} change? (1m30s is ahead, -1m30s back)")
            }
            Self::Push { pod } => format!("Which stream should {pod} get? (labels)"),
            Self::Delay { from, to } => {
                format!("How much longer should traffic from {from} to {to} take? (1s)")
            }
            Self::Loss { from, to } => {
                format!("How much of the traffic from {from} to {to} should be lost? (30 %; 0 % for none)")
            }
            Self::NetworkLoss => "How much of all traffic should be lost from now on? (5 %)".into(),
            Self::Later { .. } => "How much later should it arrive? (500ms)".into(),
            Self::Part { .. } => {
                "What should be cut off from the rest? (names, zone:NAME or group:NAME)".into()
            }
        }
    }

    pub fn default_answer(&self) -> &str {
        match self {
            Self::WalReplay { .. } => "5m0s",
            Self::Clock { .. } => "1m0s",
            Self::Push { .. } => "{app=\"one\"}",
            Self::Delay { .. } => "1s",
            Self::Loss { .. } => "30 %",
            Self::NetworkLoss => "5 %",
            Self::Later { .. } => "500ms",
            Self::Part { names } => names,
        }
    }

    /// Parses the user's answer into a command, or explains why it is invalid.
    pub fn parse_answer(&self, text: &str) -> Result<Command, String> {
        let text = text.trim();
        let parse_millionths = |text: &str| {
            let error = || format!("{text:?} is not a percentage; write it like 5 % or 0.1 %, up to 100 %");
            parse_percent(text).ok_or_else(error)
        };
        let parse_duration = |text: &str| {
            duration::parse(text)
                .map(GoDuration)
                .map_err(|error| format!("{error}; write it like 1m30s or 500ms"))
        };
        Ok(match self {
            Self::WalReplay { pod } => Command::WalReplay { pod: pod.clone(), takes: parse_duration(text)? },
            Self::Clock { pod } => {
                let (sign, magnitude) = text.strip_prefix('-').map_or((1, text), |unsigned| (-1, unsigned));
                let millis = i64::try_from(parse_duration(magnitude)?.0.as_millis())
                    .map_err(|_| format!("{text:?} is too large"))?;
                Command::Clock { pod: pod.clone(), step_ms: sign * millis }
            }
            Self::Push { pod } => {
                Labels::parse(text).map_err(|error| error.to_string())?;
                Command::Push { via: pod.clone(), labels: text.into(), lines: 1 }
            }
            Self::Delay { from, to } => {
                Command::Clog { from: from.clone(), to: to.clone(), delay: parse_duration(text)? }
            }
            Self::Loss { from, to } => {
                Command::LinkLoss { from: from.clone(), to: to.clone(), millionths: parse_millionths(text)? }
            }
            Self::NetworkLoss => Command::Loss { millionths: parse_millionths(text)? },
            Self::Later { message } => Command::Delay { message: *message, by: parse_duration(text)? },
            Self::Part { .. } => {
                let names = text.split([' ', ',']).filter(|name| !name.is_empty()).map(str::to_owned);
                let names: Vec<_> = names.into_iter().collect();
                if names.is_empty() {
                    return Err("enter at least one name".into());
                }
                // Pods that aren't listed end up in the first partition.
                Command::Partition { parts: vec![Vec::new(), names] }
            }
        })
    }
}
