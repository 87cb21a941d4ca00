//! Large manifests are read to their end, and what is over the limit is refused, however it reaches a command.

use std::fs;
use std::io::Write as _;
use std::process::Command;

use flate2::Compression;
use flate2::write::GzEncoder;

use crate::cluster::Project;

const LOKI: &str = include_str!("../fixtures/large/loki.yaml");
const GATEWAY: &str = include_str!("../fixtures/large/gateway.yaml");
/// Only a command that has read both of those says this.
const ONE_GATEWAY: &str = "but not your gateway";
const REFUSAL: &str = "more than 32 MiB";

fn dashboards(mebibytes: usize) -> String {
    let panels = format!("    {}\n", "x".repeat(123)).repeat(1024);
    let dashboard = |index| {
        format!(
            "apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: board-{index}}}\ndata:\n  board: |\n{panels}"
        )
    };
    (0..mebibytes * 8).map(dashboard).collect::<Vec<_>>().join("---\n")
}

fn padded(mebibytes: usize) -> String {
    [LOKI, &dashboards(mebibytes), GATEWAY].join("---\n")
}

fn gzip(text: &str) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(text.as_bytes()).unwrap();
    encoder.finish().unwrap()
}

fn commit_all(project: &Project) {
    for line in ["init -q", "add .", "-c user.name=a -c user.email=a@example.com commit -qm old"] {
        assert!(
            Command::new("git").args(line.split(' ')).current_dir(project.path()).status().unwrap().success()
        );
    }
}

#[test]
fn every_command_finds_the_gateway_at_the_end_of_large_manifests() {
    let all = padded(4);
    let rest = [&dashboards(2), GATEWAY].join("---\n");
    let project = Project::new(
        "large-read",
        &[("one/all.yaml", &all), ("two/loki.yaml", LOKI), ("two/rest.yaml", &rest)],
    );
    fs::write(project.path().join("rest.yaml.gz"), gzip(&rest)).unwrap();

    for arguments in [
        "whatif one/all.yaml",
        "whatif one",
        "whatif two",
        "whatif two/loki.yaml -f two/rest.yaml",
        "config two/loki.yaml two/rest.yaml",
        "check two/loki.yaml rest.yaml.gz",
    ] {
        project.run(arguments).says(ONE_GATEWAY).omits("MiB");
    }
    project.pipe("whatif -", &all).says(ONE_GATEWAY);
    project.run("figure one/all.yaml --view tour").exits(0).says("gateway");
}

#[test]
fn manifests_whose_first_workload_comes_late_are_no_log() {
    let late = [&dashboards(2), LOKI, GATEWAY].join("---\n");
    let project = Project::new("large-late", &[("all.yaml", &late)]);

    project.run("check all.yaml").says(ONE_GATEWAY);
}

#[test]
fn a_mistake_in_large_manifests_is_found_on_its_line() {
    let broken = LOKI.replace("replication_factor", "replication_facter");
    let text = [dashboards(2), broken].join("---\n");
    let line = text.lines().position(|line| line.contains("replication_facter")).unwrap() + 1;
    let project = Project::new("large-mistake", &[("all.yaml", &text)]);

    let findings = project.json("config all.yaml")["findings"].take();
    assert!(findings.as_array().unwrap().iter().any(|finding| finding["line"] == line), "{findings}");
    project.run("whatif all.yaml").says("replication_facter");
}

#[test]
fn a_syntax_error_in_another_programs_object_gets_no_table() {
    let text = padded(2).replace("{name: board-7}", "{name: [board-7}");

    Project::new("large-broken", &[("all.yaml", &text)]).run("whatif all.yaml").exits(2).says("line ");
}

#[test]
fn every_command_refuses_what_is_over_the_limit() {
    let all = padded(33);
    let half = dashboards(17);
    let project = Project::new(
        "large-refused",
        &[("one/all.yaml", &all), ("loki.yaml", LOKI), ("a.yaml", &half), ("b.yaml", &half)],
    );
    fs::write(project.path().join("all.yaml.gz"), gzip(&all)).unwrap();

    for command in ["whatif", "config", "check"] {
        for files in ["one/all.yaml", "loki.yaml one/all.yaml", "loki.yaml a.yaml b.yaml", "all.yaml.gz"] {
            project.run(&format!("{command} {files}")).exits(2).says(REFUSAL).omits("You can lose");
        }
        project.run(&format!("{command} one")).says(REFUSAL).omits("You can lose");
    }
    for arguments in [
        "whatif -f one/all.yaml",
        "figure one/all.yaml --view tour",
        "figure -f one/all.yaml",
        "plan loki.yaml one/all.yaml",
        "plan all.yaml.gz loki.yaml",
    ] {
        project.run(arguments).exits(2).says(REFUSAL);
    }
}

#[test]
fn a_gzip_file_that_breaks_off_is_refused() {
    let project = Project::new("large-damaged", &[]);
    let packed = gzip(&padded(1));
    fs::write(project.path().join("all.yaml.gz"), &packed[..packed.len() / 2]).unwrap();

    project.run("whatif all.yaml.gz").exits(2).says("damaged");
}

#[test]
fn a_plan_reads_large_manifests_from_git_and_refuses_those_over_the_limit() {
    let project =
        Project::new("large-base", &[("fits/all.yaml", &padded(2)), ("over/all.yaml", &padded(33))]);
    commit_all(&project);
    for folder in ["fits", "over"] {
        project.write(&format!("{folder}/all.yaml"), &padded(2).replace("replicas: 3", "replicas: 1"));
    }

    for path in ["fits", "fits/all.yaml"] {
        project.run(&format!("plan {path} --base HEAD")).exits(1).says("Don’t merge");
    }
    for path in ["over", "over/all.yaml"] {
        project
            .run(&format!("plan {path} --base HEAD"))
            .exits(2)
            .says("over/all.yaml, as it was")
            .says(REFUSAL);
    }
}

#[test]
fn a_plan_does_not_pass_a_change_to_a_file_of_its_folder_that_is_over_the_limit() {
    let rest = [&dashboards(32), GATEWAY].join("---\n");
    let changed = rest.replace("replicas: 1", "replicas: 0");
    let files = [
        ("old/loki.yaml", LOKI),
        ("old/rest.yaml", &rest),
        ("new/loki.yaml", LOKI),
        ("new/rest.yaml", &changed),
    ];

    Project::new("large-unread", &files).run("plan old new").exits(3).says("rest.yaml");
}

#[test]
fn a_file_of_headers_that_unpacks_to_more_than_its_limit_is_refused() {
    let project = Project::new("large-headers", &[]);
    let headers = ["\n".repeat(16 << 20), "X-Scope-OrgID: a".to_owned()].concat();
    fs::write(project.path().join("headers.gz"), gzip(&headers)).unwrap();

    project.run("check 127.0.0.1:1 -H @headers.gz").exits(2).says("headers.gz: more than 16 MiB");
}
