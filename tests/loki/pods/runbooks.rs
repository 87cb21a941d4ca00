//! Follows an error's steps with kubectl alone, and gives each output back to `check`. The context has another
//! namespace than Loki.

use std::fs::{self, OpenOptions};
use std::io::Write as _;
use std::process::Output;

use super::chart::SIMPLE_SCALABLE;
use super::installation::Loki;
use super::node::list;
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

    /// The first command with these words, from the step with this title on.
    fn find(&self, title: &str, words: &str) -> String {
        let rest = self.steps.split_once(title).unwrap_or_else(|| panic!("{title}: {}", self.steps)).1;
        let line = rest.lines().map(str::trim).find(|line| line.contains("kubectl ") && line.contains(words));
        let line = line.unwrap_or_else(|| panic!("{words}: {rest}"));

        line.replace("NAMESPACE", self.loki.namespace).replace("POD", self.pod)
    }

    fn try_to_run(&self, line: &str) -> Output {
        let output = command("sh").args(["-c", line]).output().unwrap();
        let [text, errors] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
        self.note(&format!("$ {line}\n{text}{errors}"));
        output
    }

    fn run_line(&self, line: &str) -> String {
        let output = self.try_to_run(line);
        assert!(output.status.success(), "{line}: {output:?}");
        String::from_utf8(output.stdout).unwrap()
    }

    fn run(&self, title: &str, words: &str) -> String {
        self.run_line(&self.find(title, words))
    }

    /// This node can't attach to a container, so the one that kubectl has added is run here.
    fn debug(&self, title: &str, (placeholder, value): (&str, &str)) -> String {
        self.run_line(
            &self.find(title, "debug").replace(" -it ", " --attach=false ").replace(placeholder, value),
        );

        let pods = list("api", self.loki.namespace, "pods");
        let pod = pods.iter().find(|pod| pod["metadata"]["name"] == self.pod).unwrap();
        let container = pod["spec"]["ephemeralContainers"].as_array().unwrap().last().unwrap();
        let words = container["command"].as_array().unwrap().iter().map(|word| word.as_str().unwrap());
        let text = self.loki.with_pod(self.pod, |pod| pod.run_busybox(words));
        self.note(&text);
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
fn the_steps_for_two_pods_that_are_gone_remove_their_entries() {
    let loki = Loki::start("gone-pods", &SIMPLE_SCALABLE);
    loki.kubectl("scale statefulset/loki-write --replicas=5");
    loki.wait_for_rollout();
    loki.each_pod(&["loki-write-3", "loki-write-4"], |pod| pod.signal("KILL"));
    loki.kubectl("scale statefulset/loki-write --replicas=3");
    wait(UNTIL_UNHEALTHY + 10);

    let mut reader = Reader { loki: &loki, pod: "loki-write-0", steps: String::new() };
    reader.paste("error.txt", "too many unhealthy instances in the ring\n");
    let rings = reader.run("If the pods are running", "for pod in");
    assert_eq!(rings.matches(r#""state":"UNHEALTHY""#).count(), 2 * 5, "{rings}");
    assert!(!reader.run("Look for the UNHEALTHY pods", "get pods").contains("loki-write-3"));
    for entry in ["loki-write-3", "loki-write-4"] {
        // The step says that this can report an error although it worked.
        reader.try_to_run(&reader.find("Forget those", "forget=").replace("INSTANCE", entry));
    }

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
    assert!(reader.debug("Resolve each name", ("SERVICE", "loki-gossip")).contains("can't find"));
    let services = reader.run("Look at the gossip Service", "get endpoints");
    assert!(services.contains("loki-memberlist") && !services.contains("loki-gossip"), "{services}");

    let other = loki.with_pod("loki-write-0", |pod| pod.ip.to_string());
    assert!(reader.debug("Resolve each name", ("SERVICE", "loki-memberlist")).contains(&other));
    assert_eq!(reader.debug("Try the gossip port", ("HOST", &other)), "open\n");
    let service =
        reader.find("If the Service lists no pod", "get service").replace("SERVICE", "loki-memberlist");
    assert!(reader.run_line(&service).contains("part-of=memberlist"));
    assert!(reader.run("If the Service lists no pod", "--show-labels").contains("part-of=memberlist"));
    assert_eq!(reader.run("If the connection failed", "networkpolicy"), "");
    assert!(reader.run("unacceptable label", "for pod in").contains("loki-gossip."));

    loki.configure(&[]);
    for pod in ["loki-write-2", "loki-write-1", "loki-write-0"] {
        reader.pod = pod;
        reader.run("Restart the pod that is alone", "delete pod");
        loki.wait_for_rollout();
    }
    reader.expect_whole_ring();
}
