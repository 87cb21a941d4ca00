//! Follows an error's steps with kubectl alone, and gives each output back to `check`. The context has another
//! namespace than Loki.

use std::fs::{self, OpenOptions};
use std::io::Write as _;

use super::chart::SIMPLE_SCALABLE;
use super::installation::Loki;
use crate::harness::{cli_path, command};
use crate::{UNTIL_UNHEALTHY, wait};

struct Reader<'l> {
    loki: &'l Loki,
    /// What the reader writes for `POD`.
    pod: &'static str,
    steps: String,
}

impl Reader<'_> {
    fn paste(&mut self, name: &str, text: &str) {
        let folder = self.loki.referee.folder.join("pasted");
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join(name), text).unwrap();

        let output = command(cli_path()).arg("check").arg(folder).output().unwrap();
        self.steps = String::from_utf8(output.stdout).unwrap();
        self.note(&self.steps);
    }

    /// Runs the first command with these words, from the step with this title on.
    fn run(&self, title: &str, words: &str) -> String {
        let rest = self.steps.split_once(title).unwrap_or_else(|| panic!("{title}: {}", self.steps)).1;
        let line =
            rest.lines().map(str::trim).find(|line| line.starts_with("kubectl ") && line.contains(words));
        let line = line.unwrap_or_else(|| panic!("{words}: {rest}"));
        let line = line.replace("NAMESPACE", self.loki.namespace).replace("POD", self.pod);

        let output = command("sh").args(["-c", &line]).output().unwrap();
        assert!(output.status.success(), "{line}: {output:?}");
        let text = String::from_utf8(output.stdout).unwrap();
        self.note(&format!("$ {line}\n{text}"));
        text
    }

    fn expect_whole_ring(&self) {
        self.loki.expect_recovery("repaired");
        let ring = self.run("Read the ring again", "/ring");

        assert_eq!(
            (ring.matches(r#""state":"#).count(), ring.matches(r#""state":"ACTIVE""#).count()),
            (3, 3)
        );
    }

    fn note(&self, text: &str) {
        let path = self.loki.referee.folder.join("transcript.txt");
        writeln!(OpenOptions::new().create(true).append(true).open(path).unwrap(), "{text}").unwrap();
    }
}

#[test]
fn the_steps_for_two_dead_pods_show_that_they_ran_out_of_memory() {
    let loki = Loki::start("dead-pods", &SIMPLE_SCALABLE);
    loki.each_pod(&["loki-write-1", "loki-write-2"], |pod| pod.is_out_of_memory = true);
    wait(UNTIL_UNHEALTHY + 10);

    let mut reader = Reader { loki: &loki, pod: "loki-write-0", steps: String::new() };
    reader.paste("error.txt", "too many unhealthy instances in the ring\n");
    reader.paste("ring.json", &reader.run("Read the ring", "/ring"));
    for pod in ["loki-write-1", "loki-write-2"] {
        assert!(reader.run("Bring back", &format!("describe pod {pod}")).contains("OOMKilled"));
        reader.run("Bring back", &format!("logs {pod}"));
    }
    reader.paste("pods.txt", &reader.run("Look for loki-write-1 and loki-write-2", "get pods"));
    assert!(!reader.steps.contains("forget="), "{}", reader.steps);

    loki.kubectl("delete pod --wait=false loki-write-1 loki-write-2");
    reader.expect_whole_ring();
}

#[test]
fn the_steps_for_a_failed_join_show_the_wrong_name() {
    let loki = Loki::start("failed-join", &SIMPLE_SCALABLE);
    loki.roll_out("statefulset/loki-write", &[("loki-memberlist.failed-join.", "loki-gossip.failed-join.")]);
    loki.wait_for_rollout();

    let mut reader = Reader { loki: &loki, pod: "loki-write-2", steps: String::new() };
    reader.paste("error.txt", "failed to fast-join the memberlist cluster at startup\n");
    assert!(!reader.run("Read the ring", "/ring").contains("loki-write-0"));
    assert!(reader.run("Read the join list", "/config").contains("loki-gossip."));
    let services = reader.run("Look at the gossip Service", "get endpoints");
    assert!(services.contains("loki-memberlist") && !services.contains("loki-gossip"), "{services}");

    loki.roll_out("statefulset/loki-write", &[]);
    loki.wait_for_rollout();
    reader.expect_whole_ring();
    assert!(reader.steps.contains("kubectl -n NAMESPACE delete pod POD"));
}
