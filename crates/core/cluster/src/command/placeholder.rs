//! The notation for a command in a text: `run:ACTION`, followed by arguments such as `pod=loki-0`.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::action::{Action, Command};
use super::environment::Environment;
use crate::platform::PLACEHOLDER_PREFIX;

impl Command {
    pub fn from_placeholder(placeholder: &str) -> Option<Self> {
        let mut words = placeholder.strip_prefix(PLACEHOLDER_PREFIX)?.split(' ');
        let action = serde_json::from_value::<Action>(Value::from(words.next()?)).ok()?;
        words.try_fold(Self::from(action), |command, argument| match argument.split_once('=')? {
            ("pod", pod) => Some(command.with_pod(pod)),
            ("container", container) => Some(command.with_container(container)),
            ("namespace", namespace) => Some(command.with_namespace(namespace)),
            ("address", address) => Some(command.with_address(address)),
            ("port", port) => Some(command.with_port(port.parse().ok())),
            ("instance", id) => Some(command.with_instance(id)),
            ("workloads", names) => Some(command.with_workloads(names.split(','))),
            _ => None,
        })
    }
}

/// Replaces the placeholders in `text` with commands. If the environment has no such command, the placeholder
/// is dropped, along with any parentheses around it, so a text must be complete without its commands.
pub fn fill_commands(text: &str, environment: &Environment) -> String {
    fill_commands_about(text, &CommandTarget::default(), environment)
}

/// What the commands of a text are about, unless a placeholder names something else.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandTarget {
    pub pod: Option<String>,
    pub address: Option<String>,
    pub port: Option<u16>,
}

pub fn fill_commands_about(text: &str, target: &CommandTarget, environment: &Environment) -> String {
    let render = |mut command: Command| {
        if let (None, Some(pod)) = (&command.pod, &target.pod) {
            command = command.with_pod(pod);
        }
        if let (None, Some(address)) = (&command.address, &target.address) {
            command = command.with_address(address).with_port(target.port);
        }
        command.render(environment)
    };
    let opening = format!("`{PLACEHOLDER_PREFIX}");
    let (mut filled, mut rest) = (String::with_capacity(text.len()), text);
    while let Some(start) = rest.find(&opening)
        && let Some((placeholder, after)) = rest[start + 1..].split_once('`')
    {
        let before = &rest[..start];
        let command = Command::from_placeholder(placeholder).and_then(render);
        let (before, after) = match (&command, before.strip_suffix(" ("), after.strip_prefix(')')) {
            (Some(_), ..) => (before, after),
            (None, Some(before), Some(after)) => (before, after),
            (None, ..) => (before.trim_end(), after),
        };
        filled.push_str(before);
        filled.extend(command.map(|command| format!("`{command}`")));
        rest = after;
    }
    filled + rest
}
