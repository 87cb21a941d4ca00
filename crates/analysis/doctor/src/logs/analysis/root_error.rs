//! Extracts the innermost error from a log line. Modules and services wrap each other's errors, and only the
//! innermost one names the cause.

use crate::logs::report::quote::{shorten, truncate};

const MAX_ERROR_CHARS: usize = 240;

/// Prefixes that modules and services add to an error. The innermost error comes after the last of them.
const WRAPPER_PREFIXES: [&str; 11] = [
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
const SECONDARY_ERRORS: [&str; 8] = [
    "context canceled",
    "failed services",
    "invalid service state",
    "because it depends on module",
    "lifecycler failed",
    "service ingester failed",
    "module failed",
    "not healthy, 0 terminated",
];

/// The beginnings of errors that come from the system or a library, not from Loki.
const SYSTEM_ERROR_PREFIXES: [&str; 14] = [
    "Get \"", "Post \"", "Put \"", "dial ", "listen ", "lookup ", "open ", "mkdir ", "stat ", "read ",
    "write ", "rename ", "remove ", "yaml: ",
];

/// The innermost error of a failure.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct RootError {
    /// The module that failed, if the line names it.
    pub(crate) module: Option<String>,
    /// The error without its wrappers.
    pub(crate) text: String,
}

impl RootError {
    /// Extracts the innermost error. `None` if it only repeats that something else failed.
    pub(crate) fn extract(error: &str, module: Option<&str>) -> Option<Self> {
        // With a stack trace, the innermost error comes first, followed by its wrappers.
        let is_content = |line: &&str| {
            !line.is_empty() && !is_stack_frame(line) && !line.starts_with("MULTIPLE CONFIG ERRORS")
        };
        let mut lines = error.lines().map(str::trim).filter(is_content);
        let first_line = lines.next()?;
        let named_module = std::iter::once(first_line).chain(lines).find_map(|line| {
            let (_, module) = line.split_once("initialising module: ")?;
            module.split([':', ' ']).next()
        });
        let text = strip_wrappers(first_line);
        let is_secondary = text.is_empty() || SECONDARY_ERRORS.iter().any(|marker| text.contains(marker));
        (!is_secondary).then(|| Self {
            module: module.or(named_module).filter(|name| !name.is_empty()).map(|name| truncate(name, 60)),
            text: shorten(text, MAX_ERROR_CHARS),
        })
    }
}

/// Whether a line belongs to an error's stack trace, including the line above it that names the module.
pub(crate) fn is_trace_line(line: &str) -> bool {
    line.starts_with("error initialising module: ") || is_stack_frame(line)
}

fn is_stack_frame(line: &str) -> bool {
    ["github.com/", "main.main", "runtime.", "/usr/local/go", "/src/", "/go/"]
        .iter()
        .any(|prefix| line.starts_with(prefix))
}

fn strip_wrappers(error: &str) -> &str {
    let end_of_wrapper = |wrapper: &&str| error.rfind(*wrapper).map(|offset| offset + wrapper.len());
    let mut text = &error[WRAPPER_PREFIXES.iter().filter_map(end_of_wrapper).max().unwrap_or(0)..];
    let find_start = |prefix: &&str| {
        text.match_indices(*prefix)
            .map(|(offset, _)| offset)
            .find(|offset| *offset == 0 || text[..*offset].ends_with(": "))
    };
    if let Some(offset) = SYSTEM_ERROR_PREFIXES.iter().filter_map(find_start).min() {
        text = &text[offset..];
    }
    text = text.split(". Use `-config.expand-env").next().unwrap_or_default().trim();
    let count_char = |text: &str, bracket: char| text.matches(bracket).count();
    while text.ends_with(']') && count_char(text, ']') > count_char(text, '[') {
        text = text[..text.len() - 1].trim_end();
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    fn root_error(error: &str) -> Option<String> {
        RootError::extract(error, None).map(|root| root.text)
    }

    #[test]
    fn the_innermost_error_is_extracted() {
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
            assert_eq!(root_error(error).as_deref(), Some(expected));
        }
        let compactor =
            RootError::extract("mkdir : x\nerror initialising module: compactor\nmain.main\n", None);
        assert_eq!(compactor.and_then(|root| root.module).as_deref(), Some("compactor"));
    }

    #[test]
    fn secondary_errors_have_no_root_error() {
        for secondary in [
            "context canceled",
            "failed services\ngithub.com/grafana/loki/v3/pkg/loki.(*Loki).Run\n\t/src/loki.go:1",
            "failed to start querier, because it depends on module ring, which has failed: context canceled",
            "",
        ] {
            assert_eq!(root_error(secondary), None, "{secondary}");
        }
    }
}
