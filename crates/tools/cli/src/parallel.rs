//! Spreads numbered tasks over threads.

use std::num::NonZero;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{iter, panic, thread};

/// Runs `task` for each index below `count`, by default on all CPUs, and returns the results in the order of
/// their indices. A thread stops at its first error.
pub fn try_map<T: Send, E: Send>(
    count: usize,
    threads: Option<usize>,
    task: impl Fn(usize) -> Result<T, E> + Sync,
) -> Result<Vec<T>, E> {
    let threads = threads.unwrap_or_else(|| thread::available_parallelism().map_or(1, NonZero::get));
    let next_index = AtomicUsize::new(0);
    let worker = || -> Result<Vec<(usize, T)>, E> {
        let indices = iter::repeat_with(|| next_index.fetch_add(1, Ordering::Relaxed));
        indices.take_while(|index| *index < count).map(|index| Ok((index, task(index)?))).collect()
    };
    thread::scope(|scope| {
        let handles: Vec<_> = (0..threads).map(|_| scope.spawn(worker)).collect();
        let mut results: Vec<(usize, T)> = Vec::new();
        for handle in handles {
            results.extend(handle.join().unwrap_or_else(|payload| panic::resume_unwind(payload))?);
        }
        results.sort_by_key(|(index, _)| *index);
        Ok(results.into_iter().map(|(_, result)| result).collect())
    })
}
