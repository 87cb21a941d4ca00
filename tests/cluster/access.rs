//! How `check -n` logs in, and what it says if it can't, or may not read everything.

use std::fs;

use crate::cli::{Run, ringside, run};
use crate::harness::api::{kubectl, wait_for};
use crate::harness::{Cluster, file, situation};

#[test]
fn client_certificates_and_exec_plugins_log_in() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("login", &situation::healthy());
    run(&cluster, "check -n login --context certificate").assert_snapshot("client-certificate", 0);
    run(&cluster, "check -n login --context plugin").assert_snapshot("exec-plugin", 0);
}

#[test]
fn the_kubeconfig_flag_wins_over_the_variable() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("flag", &situation::healthy());
    let arguments = "check -n flag --kubeconfig kubeconfig";
    let output = ringside(arguments).env("KUBECONFIG", file("tokens.csv")).output().unwrap();
    Run::new(&cluster, arguments, output).assert_status(0);
}

#[test]
fn a_viewer_gets_a_partial_check_and_a_role_that_allows_a_full_one() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("view", &situation::healthy());
    let arguments = "check -n view --context viewer";
    let partial = run(&cluster, arguments);
    partial.assert_snapshot("role-view", 1);
    apply_printed_role(&partial);
    wait_for("the role to take effect", || run(&cluster, arguments).status == 0);
    run(&cluster, arguments).assert_snapshot("role-view-granted", 0);
}

#[test]
fn a_viewer_still_learns_that_pods_crash() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("view-two-killed", &situation::two_killed());
    run(&cluster, "check -n view-two-killed --context viewer").assert_snapshot("role-view-two-killed", 1);
}

#[test]
fn a_user_without_rights_gets_a_role_that_allows_a_full_check() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("closed", &situation::healthy());
    let arguments = "check -n closed --context stranger";
    let refused = run(&cluster, arguments);
    refused.assert_snapshot("no-rights", 1);
    run(&cluster, "check -A --context stranger").assert_snapshot("no-rights-all-namespaces", 1);
    apply_printed_role(&refused);
    wait_for("the role to take effect", || run(&cluster, arguments).status == 0);
    run(&cluster, arguments).assert_snapshot("no-rights-granted", 0);
}

#[test]
fn a_role_without_services_is_enough_for_a_healthy_verdict() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("no-services", &situation::healthy());
    let resources = "pods,pods/proxy,pods/log,events,configmaps,statefulsets";
    kubectl(&format!("-n no-services create role ringside --verb get,list --resource {resources}"));
    kubectl("-n no-services create rolebinding ringside --role ringside --user stranger");
    let arguments = "check -n no-services --context stranger";
    wait_for("the role to take effect", || run(&cluster, arguments).status == 0);
    let text = run(&cluster, arguments).stdout;
    assert!(text.contains("- Services       not read") && !text.contains("kind: Role"), "{text}");
}

/// Applies the manifest at the end of the output, as an administrator would.
fn apply_printed_role(check: &Run) {
    let start = check.stdout.find("apiVersion:").expect("a Role is printed");
    fs::write(file("role.yaml"), &check.stdout[start..]).unwrap();
    kubectl("apply --filename role.yaml");
}

/// The API server answers an expired token exactly as it does an unknown one.
#[test]
fn a_failed_login_names_its_cause() {
    let cluster = Cluster::lock();
    for context in ["expired", "logged-out", "missing-plugin", "misspelled"] {
        let check = run(&cluster, &format!("check -n loki --context {context}"));
        check.assert_snapshot(&format!("context-{context}"), 2);
    }
}

#[test]
fn no_cluster_is_an_error_and_not_a_verdict() {
    let cluster = Cluster::lock();
    run(&cluster, "check -n loki --context stopped").assert_snapshot("no-cluster", 2);
    let arguments = "check -n loki";
    let output = ringside(arguments).env_remove("KUBECONFIG").output().unwrap();
    Run::new(&cluster, arguments, output).assert_snapshot("no-kubeconfig", 2);
}
