//! The notation for a command in a text: `run:ACTION`, followed by arguments such as `pod=loki-0`.

use std::fmt;

use serde_json::Value;

use super::action::{Action, Command};
use super::environment::Environment;
use crate::cluster::platform::PLACEHOLDER_PREFIX;

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { action, pod, container, namespace, address, port, instance, workloads } = self;
        let name = serde_json::to_value(action).unwrap_or_default();
        write!(f, "{PLACEHOLDER_PREFIX}{}", name.as_str().unwrap_or_default())?;
        let arguments = [
            ("pod", pod),
            ("container", container),
            ("namespace", namespace),
            ("address", address),
            ("port", &port.map(|port| port.to_string())),
            ("instance", instance),
            ("workloads", &(!workloads.is_empty()).then(|| workloads.join(","))),
        ];
        let mut given = arguments.iter().filter_map(|(key, value)| Some((key, value.as_ref()?)));
        given.try_for_each(|(key, value)| write!(f, " {key}={value}"))
    }
}

impl Command {
    /// The inverse of `Display`.
    pub(crate) fn from_placeholder(placeholder: &str) -> Option<Self> {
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
pub(crate) fn fill_commands(text: &str, environment: &Environment) -> String {
    replace_placeholders(text, |command| command.render(environment))
}

/// Names `pod` in the placeholders of `text` that have no pod.
pub(crate) fn set_default_pod(text: &str, pod: &str) -> String {
    replace_placeholders(text, |command| {
        Some(if command.pod.is_some() { command } else { command.with_pod(pod) }.to_string())
    })
}

fn replace_placeholders(text: &str, replacement: impl Fn(Command) -> Option<String>) -> String {
    let opening = format!("`{PLACEHOLDER_PREFIX}");
    let (mut filled, mut rest) = (String::with_capacity(text.len()), text);
    while let Some(start) = rest.find(&opening)
        && let Some((placeholder, after)) = rest[start + 1..].split_once('`')
    {
        let before = &rest[..start];
        let command = Command::from_placeholder(placeholder).and_then(&replacement);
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
