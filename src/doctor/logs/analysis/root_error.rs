//! The innermost reason in an error. Modules and services wrap each other's errors, and only the last one says what
//! happened.

use crate::doctor::logs::report::quote::{cut, shorten};

/// Maximum length of a reason in characters.
const LONGEST: usize = 240;

/// What others put before an error; the reason comes after the last of them.
const WRAPPERS: [&str; 11] = [
    "failure: ",
    "has failed: ",
    "failed: [",
    "lifecycler failed: ",
    "failed to create memberlist: ",
    "unable to initialise ring state: ",
    "error creating index client: ",
    "error initialising module: ",
    "service failed: ",
    "service memberlist_kv failed: ",
    "failed to create transport: ",
];

/// Errors that only repeat that something else failed.
const ECHOES: [&str; 8] = [
    "context canceled",
    "failed services",
    "invalid service state",
    "because it depends on module",
    "lifecycler failed",
    "service ingester failed",
    "module failed",
    "not healthy, 0 terminated",
];

/// How an error begins that comes from the system, not from Loki.
const SYSTEM: [&str; 14] = [
    "Get \"", "Post \"", "Put \"", "dial ", "listen ", "lookup ", "open ", "mkdir ", "stat ", "read ",
    "write ", "rename ", "remove ", "yaml: ",
];

/// Why something failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Reason {
    /// The module that failed, if the line says it.
    pub(crate) module: Option<String>,
    /// The error, without what is wrapped around it.
    pub(crate) text: String,
}

impl Reason {
    /// The innermost reason in an error. `None` if it only repeats that something else failed.
    pub(crate) fn in_error(error: &str, module: Option<&str>) -> Option<Self> {
        // With a stack trace, the innermost error comes first, then what was wrapped around it.
        let says_something =
            |line: &&str| !line.is_empty() && !is_frame(line) && !line.starts_with("MULTIPLE CONFIG ERRORS");
        let mut lines = error.lines().map(str::trim).filter(says_something);
        let first = lines.next()?;
        let named = std::iter::once(first).chain(lines).find_map(|line| {
            let (_, module) = line.split_once("initialising module: ")?;
            module.split([':', ' ']).next()
        });
        let text = unwrapped(first);
        let is_echo = text.is_empty() || ECHOES.iter().any(|echo| text.contains(echo));
        (!is_echo).then(|| Self {
            module: module.or(named).filter(|name| !name.is_empty()).map(|name| cut(name, 60)),
            text: shorten(text, LONGEST),
        })
    }
}

/// Whether a line belongs to the stack trace of an error, with the name of the module above it.
pub(crate) fn is_trace(line: &str) -> bool {
    line.starts_with("error initialising module: ") || is_frame(line)
}

/// A line of a stack trace.
fn is_frame(line: &str) -> bool {
    ["github.com/", "main.main", "runtime.", "/usr/local/go", "/src/", "/go/"]
        .iter()
        .any(|start| line.starts_with(start))
}

fn unwrapped(error: &str) -> &str {
    let after = |wrapper: &&str| error.rfind(*wrapper).map(|at| at + wrapper.len());
    let mut text = &error[WRAPPERS.iter().filter_map(after).max().unwrap_or(0)..];
    let begins = |sign: &&str| {
        text.match_indices(*sign).map(|(at, _)| at).find(|at| *at == 0 || text[..*at].ends_with(": "))
    };
    if let Some(at) = SYSTEM.iter().filter_map(begins).min() {
        text = &text[at..];
    }
    text = text.split(". Use `-config.expand-env").next().unwrap_or_default().trim();
    let count = |text: &str, sign: char| text.matches(sign).count();
    while text.ends_with(']') && count(text, ']') > count(text, '[') {
        text = text[..text.len() - 1].trim_end();
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reason(error: &str) -> Option<String> {
        Reason::in_error(error, None).map(|reason| reason.text)
    }

    #[test]
    fn the_innermost_error_is_the_reason() {
        for (error, expected) in [
            (
                "invalid service state: Failed, expected: Running, failure: not healthy, 0 terminated, 1 failed: \
                 [unable to initialise ring state: Get \"http://localhost:8500/v1/kv/x\": dial tcp [::1]:8500: \
                 connect: connection refused]",
                "Get \"http://localhost:8500/v1/kv/x\": dial tcp [::1]:8500: connect: connection refused",
            ),
            (
                "mkdir : no such file or directory\nerror initialising module: compactor",
                "mkdir : no such file or directory",
            ),
            (
                "lifecycler failed: failed to join the ring x: no change detected",
                "failed to join the ring x: no change detected",
            ),
            (
                "error initialising module: server: listen tcp :3100: bind: address already in use",
                "listen tcp :3100: bind: address already in use",
            ),
        ] {
            assert_eq!(reason(error).as_deref(), Some(expected));
        }
        let compactor =
            Reason::in_error("mkdir : x\nerror initialising module: compactor\nmain.main\n", None);
        assert_eq!(compactor.and_then(|reason| reason.module).as_deref(), Some("compactor"));
    }

    #[test]
    fn an_echo_is_no_reason() {
        for echo in [
            "context canceled",
            "failed services\ngithub.com/grafana/loki/v3/pkg/loki.(*Loki).Run\n\t/src/loki.go:1",
            "failed to start querier, because it depends on module ring, which has failed: context canceled",
            "",
        ] {
            assert_eq!(reason(echo), None, "{echo}");
        }
    }
}
