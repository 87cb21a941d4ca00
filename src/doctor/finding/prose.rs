//! Splits sentences of the catalogue and of findings: text between backticks is code, and some of it is a command.

use crate::cluster::platform::PROGRAMS;

/// A piece of a sentence.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Piece<'a> {
    Words(&'a str),
    /// Code, without its backticks.
    Code(&'a str),
}

/// The parts of a sentence. A single backtick is normal text.
pub fn pieces(text: &str) -> Vec<Piece<'_>> {
    let mut pieces = Vec::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('`') {
        let Some((code, behind)) = after.split_once('`') else { break };
        pieces.extend((!before.is_empty()).then_some(Piece::Words(before)));
        pieces.extend((!code.is_empty()).then_some(Piece::Code(code)));
        rest = behind;
    }
    pieces.extend((!rest.is_empty()).then_some(Piece::Words(rest)));
    pieces
}

/// The complete commands in a sentence.
pub fn commands(text: &str) -> Vec<&str> {
    let code = pieces(text).into_iter().filter_map(|piece| match piece {
        Piece::Code(code) => Some(code),
        Piece::Words(_) => None,
    });
    code.filter(|code| !code.contains('\u{2026}') && PROGRAMS.iter().any(|program| code.starts_with(program)))
        .collect()
}

/// Words, and the command that follows them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Passage<'a> {
    pub words: String,
    pub command: Option<&'a str>,
}

/// Cuts a text at its commands, so that each can stand on a line of its own.
pub fn passages(text: &str) -> Vec<Passage<'_>> {
    let mut passages = Vec::new();
    let mut rest = text;
    for command in commands(text) {
        let Some((before, after)) = rest.split_once(&format!("`{command}`")) else { continue };
        let mut words = before.trim_end_matches([' ', '(']).to_owned();
        let after = after.trim_start_matches(')');
        rest = after.trim_start_matches(['?', '.', ',', ';', ':']).trim_start();
        match words.ends_with(|last: char| last.is_alphanumeric() || last == '`') {
            true if after.starts_with('?') => words.push('?'),
            true => words.push(':'),
            false => {}
        }
        passages.push(Passage { words, command: Some(command) });
    }
    if !rest.is_empty() {
        passages.push(Passage { words: rest.to_owned(), command: None });
    }
    passages
}

/// The links in a source, which may have several, and places in code between them.
pub fn links(source: &str) -> Vec<Piece<'_>> {
    let parts = source.split("; ").filter(|part| !part.is_empty());
    parts
        .map(|part| match part.starts_with("https://") && !part.contains(char::is_whitespace) {
            true => Piece::Code(part),
            false => Piece::Words(part),
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_stands_between_backticks_is_code() {
        use Piece::{Code, Words};
        assert_eq!(
            pieces("look for `a b` in `c`"),
            [Words("look for "), Code("a b"), Words(" in "), Code("c")]
        );
        assert_eq!(pieces("one ` alone"), [Words("one ` alone")]);
        assert_eq!(pieces(""), []);
    }

    #[test]
    fn only_whole_commands_can_be_run() {
        let text = "Run `kubectl get pods`, not `joining` or `kubectl exec \u{2026} nslookup`.";
        assert_eq!(commands(text), ["kubectl get pods"]);
    }

    #[test]
    fn each_command_is_told_once_and_on_a_line_of_its_own() {
        let told = |text| {
            let parts = passages(text).into_iter();
            parts.map(|part| [&part.words, part.command.unwrap_or("-")].join(" | ")).collect::<Vec<_>>()
        };
        assert_eq!(told("Is it `up`? `kubectl get pods`"), ["Is it `up`? | kubectl get pods"]);
        assert_eq!(
            told("Does it list pods (`kubectl get ep`)? If so, run `kubectl logs a`, then look."),
            ["Does it list pods? | kubectl get ep", "If so, run: | kubectl logs a", "then look. | -"]
        );
        assert_eq!(told("`oc get pods` shows it."), [" | oc get pods", "shows it. | -"]);
        assert_eq!(told("Wait."), ["Wait. | -"]);
    }

    #[test]
    fn a_source_may_have_a_link_among_places() {
        let found = links("dskit ring/ring.go:1; https://github.com/grafana/loki/issues/1");
        assert_eq!(
            found,
            [Piece::Words("dskit ring/ring.go:1"), Piece::Code("https://github.com/grafana/loki/issues/1")]
        );
        assert_eq!(links("javascript:alert(1)"), [Piece::Words("javascript:alert(1)")]);
    }
}
