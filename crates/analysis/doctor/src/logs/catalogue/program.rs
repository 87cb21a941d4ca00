//! Detects which program wrote a log line, by text that only that program logs. Pasted logs often mix
//! programs, and a fix has to be applied to the program that logged the line. The signatures are in
//! `program.json`, which can be extended without writing Rust.

use std::sync::LazyLock;

use serde::Deserialize;

/// A substring that identifies a program.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Signature {
    text: String,
    program: String,
}

/// The order matters: the first signature that matches wins, and the lines of Loki's clients and sibling
/// projects may also mention Loki.
static SIGNATURES: LazyLock<Vec<Signature>> =
    LazyLock::new(|| serde_json::from_str(include_str!("program.json")).expect("program.json is valid"));

pub(crate) const DOCKER: &str = "Docker";
pub(crate) const ALLOY: &str = "Alloy";

/// Of the known programs, only Mimir doesn't use Loki's HTTP port.
const MIMIR_HTTP_PORT: u16 = 8080;

/// Returns the HTTP port if all of `programs` use the same one and it isn't Loki's.
pub(crate) fn shared_http_port(mut programs: impl Iterator<Item = &'static str>) -> Option<u16> {
    (programs.next()? == "Mimir" && programs.all(|program| program == "Mimir")).then_some(MIMIR_HTTP_PORT)
}

/// How many lines of a process are searched for a signature.
pub(crate) const MAX_LINES_CHECKED: u8 = 60;

pub(crate) fn detect(line: &str) -> Option<&'static str> {
    SIGNATURES
        .iter()
        .find(|signature| line.contains(&signature.text))
        .map(|signature| signature.program.as_str())
}

/// Whether a name is that of a program, not of a pod.
pub(crate) fn is_program_name(name: &str) -> bool {
    name == UNKNOWN_PROGRAM || SIGNATURES.iter().any(|signature| signature.program == name)
}

/// The name for a process whose program isn't known.
pub(crate) const UNKNOWN_PROGRAM: &str = "this process";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_built_in_signature_is_reachable() {
        let signatures = serde_json::from_str::<Vec<Signature>>(include_str!("program.json")).unwrap();
        for (index, Signature { text, program }) in signatures.iter().enumerate() {
            assert!(!text.is_empty() && !program.is_empty(), "{text:?} of {program:?} is empty");
            let earlier = signatures[..index]
                .iter()
                .map(|signature| &signature.text)
                .find(|earlier| text.contains(*earlier));
            assert_eq!(earlier, None, "comes first, so {text:?} is never reached");
        }
        for program in [DOCKER, ALLOY] {
            assert!(is_program_name(program), "no line tells that {program} wrote it");
        }
    }

    #[test]
    fn detection_finds_the_writer_of_a_line_not_a_program_it_mentions() {
        for (line, program) in [
            ("msg=\"error sending batch, will retry\" host=loki:3100", Some("Promtail")),
            ("msg=\"POST /loki/api/v1/push (500) User-Agent: promtail/2.9\"", Some("Loki")),
            ("caller=mimir.go:804 msg=\"module failed\"", Some("Mimir")),
            ("msg=\"empty ring\"", None),
        ] {
            assert_eq!(detect(line), program, "{line}");
        }
        let ports = [&["Mimir", "Mimir"][..], &["Mimir", "Loki"], &[]]
            .map(|programs| shared_http_port(programs.iter().copied()));
        assert_eq!(ports, [Some(8080), None, None]);
    }
}
