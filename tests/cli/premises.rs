//! A story says what its run takes for granted, as the table does.

use std::fs;

use crate::cluster::{Printed, Project};

/// What the command prints for the author, and the picture with single spaces.
fn draw(name: &str, block: &str) -> (Printed, String) {
    let project = Project::new(name, &[("story.md", &format!("```ringside\n{block}```\n"))]);
    let printed = project.run("figure story.md --out story.svg").exits(0);
    (printed, fs::read_to_string(project.path().join("story.svg")).unwrap().replace("&#8239;", " "))
}

#[test]
fn an_outage_over_two_steps_keeps_its_length() {
    let block = "mode: simple-scalable\nstorage: object-store\nunready-pods: off
step: Two are down.\ndo: kill loki-write-0; kill loki-write-1\nwait: 3m
step: Both are back.\ndo: start loki-write-0; start loki-write-1\nwait: 2m\n";
    let (_, picture) = draw("long-outage", block);

    assert!(picture.contains("Log lines are safe (if clients retry). Push error"), "{picture}");
    assert!(picture.contains("if clients retry for about 4 min"), "{picture}");
}

#[test]
fn queries_get_no_tick_if_the_querier_may_not_see_the_disk_with_the_chunks() {
    let block = "mode: distributed\ningesters: 1\nreplication-factor: 1\nstorage: filesystem
step: Chunks are flushed.\nwait: 5m\n";
    let (_, picture) = draw("unshared", block);

    assert!(
        picture.contains("Queries may lack stored logs") && !picture.contains("Queries work"),
        "{picture}"
    );
}

#[test]
fn a_full_disk_of_one_container_warns_that_the_others_may_share_it() {
    let block = |pods: &str| {
        format!(
            "mode: single-binary\nplatform: compose\ningesters: 3\nstorage: object-store
step: It is full.\ndo: {pods}\nwait: 1m\n"
        )
    };
    let all = "fill the disk of loki-0; fill the disk of loki-1; fill the disk of loki-2";

    draw("one-disk", &block("fill the disk of loki-0")).0.says("fill the disk of each of them");
    draw("all-disks", &block(all)).0.omits("warning");
}

#[test]
fn a_scale_down_says_that_it_assumes_kept_claims_unless_the_block_settles_that() {
    let block = |line: &str| {
        format!(
            "mode: single-binary\ningesters: 3\nreplication-factor: 1\nstorage: object-store\nunready-pods: off
{line}step: Two go.\ndo: scale to 1\nwait: 5m\n"
        )
    };

    let (printed, picture) = draw("claims-open", &block(""));
    printed.says("Add “claims: kept”");
    assert!(picture.contains("This assumes that a removed"), "{picture}");
    draw("claims-kept", &block("claims: kept\n")).0.omits("warning");
}

#[test]
fn readers_get_an_assumption_in_words_and_the_author_gets_the_line_to_add() {
    let block =
        "mode: simple-scalable\nstorage: object-store\nstep: One dies.\ndo: kill loki-write-0\nwait: 2m\n";
    let (printed, picture) = draw("services", block);

    printed.says("Add “unready-pods: off” for Grafana’s chart");
    assert!(picture.contains("This assumes Services") && !picture.contains("unready-pods"), "{picture}");
}

#[test]
fn after_the_crash_of_a_pod_that_receives_pushes_lines_are_only_safe_if_clients_retry() {
    let block = "mode: simple-scalable\nstorage: object-store\nunready-pods: off
step: One crashes.\ndo: kill loki-write-0\nwait: 2m\n";
    let (_, picture) = draw("crash", block);

    assert!(picture.contains("Log lines are safe (if clients retry)"), "{picture}");
}

#[test]
fn a_distributed_block_without_a_line_for_volumes_says_that_it_assumes_them() {
    const NOTE: &str = "This assumes that the ingesters have volumes";
    const STORY: &str = "step: We upgrade Loki.\ndo: roll out\nwait: 5m\n";

    for rest in [STORY, "", "view: pods\n", "step: One\nstep: Two\nreset: ingesters=4\n"] {
        let (printed, picture) = draw("volumes-open", &format!("mode: distributed\n{rest}"));
        printed.says(&format!("warning: {NOTE}"));
        assert!(picture.contains(NOTE), "{rest}: {picture}");
    }
    for lines in [
        "mode: distributed\nvolumes: on\n",
        "mode: distributed\nvolumes: off\n",
        "mode: distributed\nwal-lifetime: claim\n",
        "mode: simple-scalable\n",
    ] {
        let (printed, picture) = draw("volumes-settled", &format!("{lines}{STORY}"));
        printed.omits(NOTE);
        assert!(!picture.contains(NOTE), "{lines}: {picture}");
    }

    let project =
        Project::new("volumes-checked", &[("a.md", "```ringside\nmode: distributed\nview: survives\n```\n")]);
    project.run("figure a.md").exits(0).says("Distributed mode lacks by default");
    project.run("figure --check a.md").exits(0).says(&format!("a.md:2: warning: {NOTE}"));
}
