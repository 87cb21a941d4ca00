//! Tests that a byte order mark changes no answer.

use std::fs;

use crate::repository::{project, run};

const VALUES: &str = include_str!("../../examples/simple-scalable/values.yaml");
const FILES: [(&str, &str); 6] = [
    ("values.yaml", VALUES),
    ("loki.yaml", include_str!("../../public/samples/doctor/mistakes.yaml")),
    ("loki.log", include_str!("../../public/samples/doctor/dead-join-list.log")),
    ("ring.json", include_str!("../../public/samples/one-unhealthy.json")),
    ("run.json", include_str!("../../public/scenarios/healthy-3.json")),
    ("page.md", "```ringside\ningesters: 4\n```\n"),
];
const COMMANDS: [&str; 10] = [
    "whatif lose-ingesters values.yaml --json",
    "config values.yaml",
    "config loki.yaml",
    "plan values.yaml values.yaml",
    "figure values.yaml --block",
    "decode loki.log",
    "check ring.json loki.log",
    "ring ring.json",
    "run run.json",
    "figure page.md",
];

#[test]
fn every_command_gives_the_same_answer_for_a_file_with_a_mark() {
    let folder = project("encodings", &FILES);
    let expected = COMMANDS.map(|command| run(&folder, command));
    assert!(expected.iter().all(|answer| !answer.starts_with("ringside:")), "{expected:#?}");

    let encoders: [fn(&str) -> Vec<u8>; 3] = [
        |text| text.into(),
        |text| text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        |text| text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
    ];
    for encode in encoders {
        for (name, text) in FILES {
            fs::write(folder.join(name), encode(&format!("\u{feff}{text}"))).unwrap();
        }
        for (command, expected) in COMMANDS.iter().zip(&expected) {
            assert_eq!(run(&folder, command), *expected, "{command}");
        }
    }
}
