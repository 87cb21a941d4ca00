//! Collects what the lines show about the platform that Loki runs on.

use ringside_cluster::command::{Environment, Runtime};
use ringside_cluster::platform::{Platform, is_valid_namespace};

use super::LogAnalysis;
use crate::logs::parse::envelope::UnwrappedLine;
use crate::logs::parse::fields::LogFields;
use crate::logs::parse::kubernetes_events;

/// Parts of DNS errors that reveal a platform. Docker's networks have a fixed DNS server, and Kubernetes gives
/// its own the tenth address of the service range.
const DNS_HINTS: [(&str, Runtime); 3] = [
    ("127.0.0.11:53", Runtime::Docker),
    (".0.10:53", Runtime::Kubernetes),
    (".cluster.local", Runtime::Kubernetes),
];

/// A command without `$ ` before it is only looked for in this many lines at the top of a file.
const MAX_PROMPT_LINE: u64 = 3;

impl LogAnalysis<'_> {
    /// Reads the command that printed the log, if the line is one.
    pub(super) fn read_prompt(&mut self, bytes: &[u8], line_number: u64) {
        if line_number > MAX_PROMPT_LINE && !bytes.starts_with(b"$ ") {
            return;
        }
        let line = String::from_utf8_lossy(bytes);
        // A log line may mention a command.
        if !line.contains("msg")
            && let Some(prompt) = Environment::from_prompt(&line)
        {
            let is_ambiguous = self.environment.runtime.is_some() && self.environment.pod != prompt.pod;
            self.environment = prompt.or(&self.environment);
            self.environment.pod.take_if(|_| is_ambiguous);
        }
    }

    /// Searches a line for the platform and the namespace, unless both are already known. `new_fields` is
    /// `None` for a repeated message, which can't reveal anything new.
    pub(super) fn detect_platform(&mut self, unwrapped: &UnwrappedLine, new_fields: Option<&LogFields<'_>>) {
        let environment = &mut self.environment;
        if environment.namespace.is_some() {
            return;
        }
        let values = || new_fields.into_iter().flat_map(|fields| &fields.pairs).map(|(_, value)| value);
        let texts = || values().chain(new_fields.map(|fields| &fields.msg)).map(|text| &**text);
        let event_namespace =
            || kubernetes_events::parse(&new_fields.filter(|fields| !fields.is_structured)?.msg)?.namespace;
        let namespace = unwrapped.platform.namespace.as_deref().filter(|name| is_valid_namespace(name));
        let namespace =
            namespace.or_else(|| texts().find_map(Platform::find_namespace)).or_else(event_namespace);
        if let Some(namespace) = namespace {
            let found = Environment { namespace: Some(namespace.to_owned()), ..Runtime::Kubernetes.into() };
            *environment = found.or(environment);
        } else if environment.runtime.is_none() {
            let hint =
                || DNS_HINTS.into_iter().find(|(hint, _)| texts().any(|text: &str| text.contains(hint)));
            environment.runtime = unwrapped.platform.runtime.or_else(|| Some(hint()?.1));
            environment.unit.clone_from(&unwrapped.platform.unit);
        }
    }
}
