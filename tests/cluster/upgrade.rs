//! Plays upgrades in simple scalable mode, where a write, a read and a backend pod are replaced together.

use serde_json::json;

use crate::cli::run;
use crate::harness::api::kubectl;
use crate::harness::situation::{Situation, Upgrade, simulate};
use crate::harness::{Cluster, file};
use crate::serve::Server;

const TARGETS: [&str; 3] = ["write", "read", "backend"];
const TYPO: &str = "failed parsing config: /etc/loki/config/config.yaml: yaml: unmarshal errors:\n  \
    line 37: field ingestion_rate not found in type validation.plain";

/// The pods with the ordinal `stopped` have just shut down.
fn moment(stopped: Option<usize>, upgrade: Option<Upgrade>) -> Situation {
    let groups =
        TARGETS.map(|target| json!({ "name": format!("loki-{target}"), "count": 3, "target": target }));
    let stop =
        |target| Some(("14m50s", json!({ "terminate": { "pod": format!("loki-{target}-{}", stopped?) } })));
    let commands: Vec<_> = TARGETS.into_iter().filter_map(stop).collect();
    Situation { upgrade, ..simulate(json!(groups), &commands) }
}

fn turn_of(ordinal: usize, error: Option<&'static str>) -> Situation {
    moment(Some(ordinal), Some(Upgrade { first_new: ordinal, error }))
}

/// Holds `check -n`, its archive and the live page to one answer.
#[track_caller]
fn assert_answer(cluster: &Cluster, namespace: &str, title: &str, words: &str) {
    let server = Server::start(namespace);
    for arguments in
        [&format!("check -n {namespace} --save {namespace}.tar.gz"), &format!("check {namespace}.tar.gz")]
    {
        let text = run(cluster, arguments).stdout;
        let headline = text.lines().skip_while(|line| *line != title.to_uppercase()).nth(1);
        assert!(headline.is_some_and(|line| line.contains(words)), "{text}");
    }
    std::fs::remove_file(file(&format!("{namespace}.tar.gz"))).unwrap();

    let shown = server.assess();
    assert!(shown.title == title && shown.summary.contains(words), "{:#?}", shown.diagnosis);
}

#[test]
fn an_upgrade_that_progresses_is_waited_for_until_its_end() {
    let cluster = Cluster::lock();
    let mut loki = cluster.install("good", &moment(None, Some(Upgrade { first_new: 3, error: None })));
    let delete_first_pods = "-n good delete pod loki-write-2 loki-read-2 loki-backend-2 --wait=false";
    kubectl(delete_first_pods);
    assert_answer(&cluster, "good", "Wait", "rollout");

    kubectl(&format!("{delete_first_pods} --force"));
    let between_turns = moment(None, Some(Upgrade { first_new: 2, error: None }));
    for situation in [turn_of(2, None), between_turns, turn_of(0, None)] {
        loki.change_to(&situation);
        assert_answer(&cluster, "good", "Wait", "rollout");
    }

    loki.change_to(&moment(None, None));
    assert_answer(&cluster, "good", "Healthy", "ACTIVE");
}

#[test]
fn an_upgrade_whose_new_pods_crash_is_stuck_with_their_error() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("stuck", &turn_of(2, Some(TYPO)));

    assert_answer(&cluster, "stuck", "Act now", "field ingestion_rate not found");
}

#[test]
fn an_upgrade_does_not_excuse_an_old_write_pod_that_crashes() {
    let cluster = Cluster::lock();
    let mut situation = moment(Some(0), Some(Upgrade { first_new: 2, error: None }));
    situation.scenario.steps.truncate(1);
    let _loki = cluster.install("other", &situation);

    assert_answer(&cluster, "other", "Degraded", "loki-write-0 ran out of memory");
}
