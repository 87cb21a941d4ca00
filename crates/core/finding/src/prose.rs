//! Parses the markup in findings and in the catalogue of log messages: text between backticks is code, and
//! some of that code is a shell command.

use ringside_cluster::command::{Environment, fill_commands};
use ringside_cluster::platform::COMMAND_PREFIXES;
use ringside_engine::base::markdown::{TextSpan, parse_spans};

/// Replaces the placeholders for commands in a text of the catalogue with examples for kubectl.
pub fn with_example_commands(text: &str) -> String {
    fill_commands(text, &Environment::example())
}

/// Whether code is a command that can be run as it is. One with an ellipsis is incomplete.
pub(crate) fn is_runnable(code: &str) -> bool {
    !code.contains('…') && COMMAND_PREFIXES.iter().any(|prefix| code.starts_with(prefix))
}

/// A piece of prose and the command that follows it, if any.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Passage<'a> {
    /// The text before the command.
    pub words: String,
    pub command: Option<&'a str>,
}

/// Splits a text at its commands, so that each can be shown on its own line.
pub fn split_into_passages(text: &str) -> Vec<Passage<'_>> {
    let mut passages = split_at_commands(text);
    for passage in passages.iter_mut().filter(|it| it.command.is_some() && is_open(&it.words)) {
        passage.words.push(':');
    }
    passages
}

/// The words before the first command, for where that command isn't shown.
pub fn words_before_command(text: &str) -> String {
    split_at_commands(text).into_iter().next().map(|passage| passage.words).unwrap_or_default()
}

fn split_at_commands(text: &str) -> Vec<Passage<'_>> {
    let (mut passages, mut words) = (Vec::<Passage<'_>>::new(), String::new());
    for span in parse_spans(text) {
        match (span, passages.last_mut().filter(|_| words.is_empty())) {
            (TextSpan::Code(command), _) if is_runnable(command) => {
                let words = std::mem::take(&mut words).trim_end_matches([' ', '(']).to_owned();
                passages.push(Passage { words, command: Some(command) });
            }
            (TextSpan::Code(code), _) => words.extend(["`", code, "`"]),
            // A line can't start with the punctuation that followed the command. A question keeps its mark.
            (TextSpan::Words(after), Some(previous)) => {
                let after = after.trim_start_matches(')');
                if after.starts_with('?') && (is_open(&previous.words) || previous.words.ends_with(':')) {
                    previous.words = format!("{}?", previous.words.trim_end_matches(':'));
                }
                words.push_str(after.trim_start_matches(['?', '.', ',', ';', ':']).trim_start());
            }
            (TextSpan::Words(plain), None) => words.push_str(plain),
        }
    }
    passages.extend((!words.is_empty()).then_some(Passage { words, command: None }));
    passages
}

/// Whether the words end without punctuation.
fn is_open(words: &str) -> bool {
    words.ends_with(|last: char| last.is_alphanumeric() || last == '`')
}

/// Splits a semicolon-separated list of source references. URLs become `TextSpan::Code`, and references to
/// source files become `TextSpan::Words`.
pub fn parse_sources(source: &str) -> Vec<TextSpan<'_>> {
    let parts = source.split("; ").filter(|part| !part.is_empty());
    parts
        .map(|part| {
            if part.starts_with("https://") && !part.contains(char::is_whitespace) {
                TextSpan::Code(part)
            } else {
                TextSpan::Words(part)
            }
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_complete_commands_are_runnable() {
        let code = ["kubectl get pods", "joining", "kubectl exec … nslookup"];
        assert_eq!(code.map(is_runnable), [true, false, false]);
    }

    #[test]
    fn each_command_appears_once_and_on_its_own_line() {
        let split = |text| {
            let passages = split_into_passages(text).into_iter();
            passages
                .map(|passage| [&passage.words, passage.command.unwrap_or("-")].join(" | "))
                .collect::<Vec<_>>()
        };
        assert_eq!(split("Is it `up`? `kubectl get pods`"), ["Is it `up`? | kubectl get pods"]);
        assert_eq!(
            split("Does it list pods (`kubectl get ep`)? If so, run `kubectl logs a`, then look."),
            ["Does it list pods? | kubectl get ep", "If so, run: | kubectl logs a", "then look. | -"]
        );
        assert_eq!(split("`oc get pods` shows it."), [" | oc get pods", "shows it. | -"]);
        assert_eq!(split("Wait."), ["Wait. | -"]);
    }

    #[test]
    fn source_may_mix_urls_and_file_references() {
        let spans = parse_sources("dskit ring/ring.go:1; https://github.com/grafana/loki/issues/1");
        assert_eq!(
            spans,
            [
                TextSpan::Words("dskit ring/ring.go:1"),
                TextSpan::Code("https://github.com/grafana/loki/issues/1")
            ]
        );
        assert_eq!(parse_sources("javascript:alert(1)"), [TextSpan::Words("javascript:alert(1)")]);
    }
}
