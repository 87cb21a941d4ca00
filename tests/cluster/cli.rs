//! Runs the CLI, and checks what must hold for every run: it only reads, and it prints no secret.

use std::process::{Command, Output};

use regex::Regex;

use crate::harness::{Cluster, SECRET_MARKER, cli_path, command};

/// Everything that the CLI may ask the API server for.
const ALLOWED_URIS: [&str; 7] = [
    r"/version",
    r"/api/v1(/namespaces/[\w-]+)?/(pods|events|services)(\?.*)?",
    r"/apis/apps/v1(/namespaces/[\w-]+)?/statefulsets(\?.*)?",
    r"/api/v1/namespaces/[\w-]+/configmaps/[\w-]+",
    r"/api/v1/namespaces/[\w-]+/pods/loki[\w-]+/log\?.*",
    r"/api/v1/namespaces/[\w-]+/pods/loki[\w-]+:(310[01]/proxy|8080/proxy/logs)/(ring|memberlist|ready|config|metrics|partition-ring)",
    r"/api/v1/namespaces/[\w-]+/pods/loki[\w-]+:(310[01]/proxy|8080/proxy/logs)/(compactor|scheduler|indexgateway)/ring",
];

/// What differs from run to run, and what stands for it in a snapshot.
const VARYING_TEXTS: [(&str, &str); 3] = [
    (r"\d{4}-\d\d-\d\d", "[date]"),
    (r"\d\d:\d\d:\d\d(\.\d+)?", "[time]"),
    (r"/\S+/target/cluster", "[folder]"),
];

pub(crate) struct Run {
    arguments: String,
    pub(crate) status: i32,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

pub(crate) fn ringside(arguments: &str) -> Command {
    let mut ringside = command(cli_path());
    ringside.args(arguments.split(' '));
    ringside
}

pub(crate) fn run(cluster: &Cluster, arguments: &str) -> Run {
    Run::new(cluster, arguments, ringside(arguments).output().unwrap())
}

impl Run {
    pub(crate) fn new(cluster: &Cluster, arguments: &str, output: Output) -> Self {
        let [stdout, stderr] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        assert_no_secret("the output", &format!("{stdout}{stderr}"));
        assert_only_allowed_requests(cluster);
        Self { arguments: arguments.to_owned(), status: output.status.code().unwrap(), stdout, stderr }
    }

    /// The status is given apart, so that accepting a snapshot can't change it.
    #[track_caller]
    pub(crate) fn assert_snapshot(&self, name: &str, status: i32) {
        let mut text = format!("$ ringside {}\n{}", self.arguments, self.stdout);
        if !self.stderr.is_empty() {
            text.push_str(&format!("[standard error]\n{}", self.stderr));
        }
        for (pattern, placeholder) in VARYING_TEXTS {
            text = Regex::new(pattern).unwrap().replace_all(&text, placeholder).into_owned();
        }
        let mut settings = insta::Settings::new();
        settings.set_snapshot_path("../snapshots/cluster");
        settings.set_prepend_module_to_snapshot(false);
        settings.set_omit_expression(true);
        settings.bind(|| insta::assert_snapshot!(name, text));
        assert_eq!(self.status, status, "the exit status of {name}");
    }

    #[track_caller]
    pub(crate) fn assert_status(&self, status: i32) {
        assert_eq!(self.status, status, "ringside {}\n{}{}", self.arguments, self.stdout, self.stderr);
    }
}

#[track_caller]
pub(crate) fn assert_no_secret(place: &str, text: &str) {
    let leaks: Vec<_> = text.split(['\n', ',']).filter(|part| part.contains(SECRET_MARKER)).collect();
    assert!(leaks.is_empty(), "{place} has secrets: {leaks:#?}");
}

pub(crate) fn assert_only_allowed_requests(cluster: &Cluster) {
    let allowed = Regex::new(&format!("^({})$", ALLOWED_URIS.join("|"))).unwrap();
    for request in cluster.requests() {
        let is_allowed = matches!(&*request.verb, "get" | "list") && allowed.is_match(&request.uri);
        assert!(is_allowed && !request.uri.contains("/pods/loki-gateway"), "the audit log has {request:?}");
    }
}
