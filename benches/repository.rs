//! Times `ringside whatif survives` on a repository of 20,000 files. It may take three times as long as
//! `grep -r loki`, plus what it takes for Loki's own two files.

#![allow(clippy::unwrap_used, reason = "a measurement that can't run its programs has failed")]
#![allow(clippy::disallowed_types, clippy::print_stdout, reason = "it measures real time, and prints it")]

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

const ROUNDS: usize = 15;
const COMPOSE: &str = "services:\n  loki:\n    image: grafana/loki:3.7.6\n    volumes: [./loki.yaml:/etc/loki/local-config.yaml]\n";

/// Four in ten files are manifests, and one in ten names Loki's address.
fn write_repository(root: &Path) {
    let code = "func handle(request *Request) error { return nil }\n".repeat(60);
    let manifest =
        format!("apiVersion: v1\nkind: ConfigMap\ndata:\n{}", "  setting: some ordinary value\n".repeat(60));
    let client = format!("{manifest}  url: http://loki:3100/loki/api/v1/push\n");
    for index in 0..2_000 {
        let folder = root.join(format!("team-{}/service-{index}", index % 40));
        fs::create_dir_all(&folder).unwrap();
        for (names, text) in [
            ("a.go b.go c.go d.ts data.json README.md", &code),
            ("a.yaml b.yaml c.yaml", &manifest),
            ("d.yaml", &client),
        ] {
            for name in names.split(' ') {
                fs::write(folder.join(name), text).unwrap();
            }
        }
    }
    fs::write(root.join("compose.yaml"), COMPOSE).unwrap();
    fs::write(root.join("loki.yaml"), ringside_config::config_of_image(false)).unwrap();
}

fn main() {
    let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join("large-repository");
    write_repository(&root);

    let ringside = env!("CARGO_BIN_EXE_ringside");
    let commands = [("grep", "-r loki ."), (ringside, "whatif compose.yaml"), (ringside, "whatif .")];
    let mut times: [Vec<Duration>; 3] = Default::default();
    for _ in 0..ROUNDS {
        for ((program, arguments), times) in commands.iter().zip(&mut times) {
            let start = Instant::now();
            let output =
                Command::new(program).args(arguments.split(' ')).current_dir(&root).output().unwrap();
            times.push(start.elapsed());
            assert!(output.status.success());
        }
    }

    let [grep, table, whole] = times.map(|mut times| *times.select_nth_unstable(ROUNDS / 2).1);
    let ratio = whole.saturating_sub(table).div_duration_f64(grep);
    println!(
        "grep {grep:.0?}, the table {table:.0?}, the repository {whole:.0?}: finding takes {ratio:.2} times grep"
    );
}
