//! Changes one setting of an example cluster at a time, and holds all commands to the same answer for it.
//!
//! `make test` takes a sample. `make test-same-answers` takes every change, and also renders it with the real charts.

mod changes;
mod commands;
mod ways;

use std::num::NonZeroUsize;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

use changes::Change;

/// Fails with all that `check` finds. The cases are shared among threads, because each needs several simulations.
fn assert_agreement(cases: &[Change], check: fn(&Change) -> Vec<String>) {
    let next = AtomicUsize::new(0);
    let work = || {
        let mut failures = Vec::new();
        while let Some(case) = cases.get(next.fetch_add(1, Ordering::Relaxed)) {
            let faults = check(case);
            failures.extend((!faults.is_empty()).then(|| format!("{}: {}", case.name, faults.join("; "))));
        }
        failures
    };
    let thread_count = thread::available_parallelism().map_or(1, NonZeroUsize::get);
    let mut failures: Vec<_> = thread::scope(|scope| {
        let workers: Vec<_> = (0..thread_count).map(|_| scope.spawn(work)).collect();
        workers.into_iter().flat_map(|worker| worker.join().unwrap()).collect()
    });

    failures.sort();
    println!("{} of {} cases disagree.", failures.len(), cases.len());
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn every_command_describes_the_same_cluster_however_it_is_given() {
    assert_agreement(&changes::sample(24), commands::find_other_clusters);
}

#[test]
fn an_overlay_without_its_base_never_gets_an_unconditional_answer() {
    assert_agreement(&changes::sample(16), commands::find_calm_answers_to_overlay);
}

#[test]
fn a_plan_names_every_row_whose_lines_a_comparison_shows_as_newly_lost() {
    assert_agreement(&changes::sample(16), commands::find_unnamed_losses);
}

#[test]
fn no_story_shows_a_tick_where_the_table_has_none() {
    assert_agreement(&changes::sample(10), commands::find_false_ticks);
}

#[test]
fn each_step_of_a_tour_agrees_with_its_row() {
    assert_agreement(&changes::sample(6), commands::find_other_tour);
}
