//! Spreads numbered tasks over threads.

use rayon::ThreadPoolBuilder;
use rayon::prelude::*;

/// Runs `task` for each index below `count`, by default on all CPUs, and returns the results in the order of
/// their indices.
pub fn try_map<T: Send, E: Send>(
    count: usize,
    threads: Option<usize>,
    task: impl Fn(usize) -> Result<T, E> + Sync,
) -> Result<Vec<T>, E> {
    let pool = ThreadPoolBuilder::new().num_threads(threads.unwrap_or_default()).build();
    // Runs differ much in length, so a thread only takes one at a time.
    pool.expect("threads can start")
        .install(|| (0..count).into_par_iter().with_max_len(1).map(&task).collect())
}
