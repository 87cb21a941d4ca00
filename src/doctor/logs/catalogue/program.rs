//! Which program wrote a line, by words that only it writes. Reports mix programs, and the fix is in the one that logged the line.
//! The words are in `program.json`, which can be extended without Rust.

use std::sync::LazyLock;

use serde::Deserialize;

const EMBEDDED: &str = include_str!("program.json");

/// What a line of a program contains.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Sign {
    text: String,
    program: String,
}

/// The first one in a line counts, because programs that send to Loki also name it, and so do its siblings.
static SIGNS: LazyLock<Vec<Sign>> = LazyLock::new(|| serde_json::from_str(EMBEDDED).unwrap_or_default());

pub(crate) const DOCKER: &str = "Docker";
pub(crate) const ALLOY: &str = "Alloy";

/// Where programs take HTTP requests that don't use Loki's port.
const PORTS: [(&str, u16); 1] = [("Mimir", 8080)];

/// The port of HTTP requests, if all these programs have the same and it isn't Loki's.
pub(crate) fn port(programs: impl Iterator<Item = &'static str>) -> Option<u16> {
    let mut ports =
        programs.map(|name| PORTS.iter().find(|(known, _)| *known == name).map(|(_, port)| *port));
    let first = ports.next()?;
    first.filter(|_| ports.all(|port| port == first))
}

/// How many lines of a process are searched for the name of its program.
pub(crate) const MOST_ASKED: u8 = 60;

/// The program that wrote a line, if it says so.
pub(crate) fn of(line: &str) -> Option<&'static str> {
    SIGNS.iter().find(|sign| line.contains(&sign.text)).map(|sign| sign.program.as_str())
}

/// Whether a name is that of a program, not of a pod.
pub(crate) fn is_one(name: &str) -> bool {
    name == UNKNOWN || SIGNS.iter().any(|sign| sign.program == name)
}

/// A process that does not say what it is.
pub(crate) const UNKNOWN: &str = "this process";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_built_in_words_of_programs_are_all_reached() {
        let signs = serde_json::from_str::<Vec<Sign>>(EMBEDDED).unwrap();
        for (number, Sign { text, program }) in signs.iter().enumerate() {
            assert!(!text.is_empty() && !program.is_empty(), "{text:?} of {program:?} is empty");
            let earlier =
                signs[..number].iter().map(|sign| &sign.text).find(|earlier| text.contains(*earlier));
            assert_eq!(earlier, None, "comes first, so {text:?} is never reached");
        }
        for program in [DOCKER, ALLOY] {
            assert!(is_one(program), "no line tells that {program} wrote it");
        }
    }

    #[test]
    fn a_line_tells_its_program_and_not_whom_it_talks_to() {
        for (line, program) in [
            ("msg=\"error sending batch, will retry\" host=loki:3100", Some("Promtail")),
            ("msg=\"POST /loki/api/v1/push (500) User-Agent: promtail/2.9\"", Some("Loki")),
            ("caller=mimir.go:804 msg=\"module failed\"", Some("Mimir")),
            ("msg=\"empty ring\"", None),
        ] {
            assert_eq!(of(line), program, "{line}");
        }
        let ports = [&["Mimir", "Mimir"][..], &["Mimir", "Loki"], &[]].map(|all| port(all.iter().copied()));
        assert_eq!(ports, [Some(8080), None, None]);
    }
}
