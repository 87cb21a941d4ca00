//! Quotes, times, chapters, and what a reset changes.

use super::*;

const CLUSTER: &str = "mode: simple-scalable\ningesters: 3\nunready-pods: on\ngateway: 1\n";

/// The quotes of the last step, each with its label.
fn list_quotes(steps: &str) -> Vec<String> {
    let mut player = open(&format!("{CLUSTER}{steps}"));
    let last = player.steps.len();
    go_to(&mut player, last)
        .quotes
        .into_iter()
        .map(|quote| format!("{}|{}", quote.label, quote.text))
        .collect()
}

#[test]
fn a_fault_is_only_quoted_if_the_picture_lacks_it() {
    assert_eq!(
        list_quotes("step: a\ndo: block the port of loki-write-1"),
        ["|Gossip port blocked: loki-write-1"]
    );
    assert_eq!(list_quotes("step: a\ndo: fail the flushes"), [""; 0]);
    assert_eq!(list_quotes("step: a\ndraw: ring\ndo: fail the flushes"), ["|Object store refuses writes"]);
}

#[test]
fn the_same_error_for_pushes_and_queries_is_quoted_once() {
    assert_eq!(
        list_quotes("step: a\ndo: lose loki-gateway-0\nwait: 90s"),
        ["Error|context deadline exceeded"]
    );
}

#[test]
fn a_failed_fast_join_is_quoted_in_its_step_and_the_later_success_in_its_own() {
    let alone =
        "step: a\ndo: kill loki-write-2\nwait: 1m\ndo: cut loki-write-2\ndo: start loki-write-2\nwait: 8s\n";
    let healed = format!("{alone}step: b\ndo: heal\nwait: 70s\n");

    assert!(list_quotes(alone)[0].starts_with("loki-write-2|msg=\"failed to fast-join"));
    assert!(list_quotes(&healed)[0].starts_with("loki-write-2|msg=\"joining memberlist cluster succeeded"));
    assert_eq!(list_quotes(&format!("{healed}step: c\ndo: restart loki-write-2\nwait: 3m")), [""; 0]);
}

#[test]
fn a_reset_shows_in_the_time_in_the_cluster_and_in_the_notes() {
    let steps = "step: a\nchapter: Before\nwait: 5s\nstep: b\nreset: replication-factor=1, seed=7\nwait: 9s\nstep: c\nwait: 1s";
    let mut player = open(&format!("{CLUSTER}{steps}"));
    let outline = player.outline();
    let status = go_to(&mut player, 3);

    let times =
        [0, 1, 2].map(|step| outline["steps"][step]["when"].as_str().unwrap().replace('\u{202f}', " "));
    assert_eq!(times, ["after 5 s", "new run, after 9 s", "after 10 s"]);
    assert_eq!(outline["steps"][0]["chapter"], "Before");
    assert!(status.cluster.contains("replication factor 1"), "{}", status.cluster);
    assert!(
        status.notes.ends_with("Step 2 starts a run with replication-factor=1 and seed=7."),
        "{}",
        status.notes
    );
    assert_eq!(player.simulate_link().scenario.seed, 7);
}

#[test]
fn after_a_labelled_outage_the_lines_are_no_longer_called_safe() {
    let steps = "step: a\nwhen: Monday\ndo: pause loki-write-0; pause loki-write-1\nwait: 30s\n\
        step: b\nwhen: Friday\ndo: resume loki-write-0; resume loki-write-1\nwait: 2m";

    assert_eq!(
        go_to(&mut open(&format!("{CLUSTER}{steps}")), 2).verdicts[2].text,
        "Some log lines may be missing"
    );
}

#[test]
fn in_a_low_room_the_cards_stand_in_for_the_pods() {
    let mut player = open_at(&format!("{CLUSTER}step: a\ndo: kill loki-write-1"), 1);
    let has_store = |player: &mut Player, height| {
        labels(player, Size { width: 656.0, height }).contains(&"Object store".to_owned())
    };

    assert_eq!([240.0, 239.0].map(|height| has_store(&mut player, height)), [true, false]);
    assert!(labels(&mut player, Size { width: 656.0, height: 130.0 }).contains(&"loki-write-1".to_owned()));
}

#[test]
fn no_spare_is_explained_on_its_verdict_and_in_the_notes() {
    const EXPLANATION: &str = "With no spare, one more fault can fail requests.";
    let mut player = open(&format!("{CLUSTER}step: a\nstep: b\ndo: kill loki-write-2\nwait: 70s"));
    let [healthy, degraded] = [1, 2].map(|step| go_to(&mut player, step));

    assert!(!healthy.to_json().to_string().contains(EXPLANATION));
    assert_eq!(degraded.to_json()["verdicts"][1]["explanation"], EXPLANATION);
    assert!(degraded.notes.contains(EXPLANATION), "{}", degraded.notes);
}
