//! Keeps a cluster running, to try the CLI by hand.

use std::time::Duration;
use std::{env, process, thread};

use crate::harness::situation::{self, Situation};
use crate::harness::{Cluster, file};

type MakeSituation = fn() -> Situation;

const SITUATIONS: [(&str, MakeSituation); 9] = [
    ("healthy", situation::healthy),
    ("two-killed", situation::two_killed),
    ("one-hung", situation::one_hung),
    ("split", situation::split),
    ("scaled-down", situation::scaled_down),
    ("pending", situation::pending),
    ("zones", situation::zones),
    ("prefixed", situation::prefixed),
    ("redirecting", situation::redirecting),
];

/// Each situation gets a namespace of its name. `RINGSIDE_SITUATIONS=split,zones` chooses some.
#[test]
#[ignore = "runs until it is stopped"]
fn keep_a_cluster_running() {
    let chosen = env::var("RINGSIDE_SITUATIONS").ok();
    let is_chosen = |name: &str| chosen.as_ref().is_none_or(|names| names.split(',').any(|one| one == name));
    let cluster = Cluster::lock();
    let mut installations = Vec::new();
    for (name, situation) in SITUATIONS.into_iter().filter(|(name, _)| is_chosen(name)) {
        installations.push(cluster.install(name, &situation()));
        println!("Loki runs in the namespace {name}.");
    }
    println!(
        "Enter the cluster's network with:\nKUBECONFIG={} nsenter --target {} --user --net --preserve-credentials",
        file("kubeconfig").display(),
        process::id()
    );
    loop {
        for loki in &installations {
            loki.catch_up();
        }
        thread::sleep(Duration::from_secs(1));
    }
}
