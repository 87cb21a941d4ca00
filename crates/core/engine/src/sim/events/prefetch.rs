//! Prefetches the memory that the next events need.
//!
//! Each event is for a different process. In a large cluster, that process's memory has left the CPU cache
//! since its last event, so the event stalls on one pointer after another. A CPU can overlap many reads if
//! they are independent, so this module reads the memory for a batch of events, one level of pointers at a
//! time. It changes no state.

use super::event::Event;
use crate::sim::{Pod, Process, Scheduler};

/// How many events run between two prefetches.
pub(crate) const EVENTS_PER_BATCH: u64 = 16;

/// Upper estimates of how many events in a batch are packets, and how many are gossip rounds.
const PACKETS_PER_BATCH: usize = 14;
const ROUNDS_PER_BATCH: usize = 5;

/// Smaller clusters fit in the CPU cache and need no prefetching.
const MIN_PODS_TO_PREFETCH: usize = 600;

#[inline(never)]
pub(crate) fn prefetch_batch(pods: &[Pod], scheduler: &Scheduler<Event>) {
    if pods.len() < MIN_PODS_TO_PREFETCH {
        return;
    }
    let [packets, gossip_rounds] = scheduler.lanes();
    let (mut receivers, mut senders) = ([None; PACKETS_PER_BATCH], [None; ROUNDS_PER_BATCH]);
    let mut checksum =
        find_processes(pods, packets, &mut receivers) ^ find_processes(pods, gossip_rounds, &mut senders);
    for pointer_depth in 0..3 {
        for process in senders.iter().flatten() {
            checksum ^= touch_process(process, pointer_depth, true);
        }
        for process in receivers.iter().flatten() {
            checksum ^= touch_process(process, pointer_depth, false);
        }
    }
    std::hint::black_box(checksum);
}

/// Fills `processes` with the target processes of the first `events`. The returned checksum keeps the reads
/// from being optimized away.
fn find_processes<'a>(
    pods: &'a [Pod],
    events: impl Iterator<Item = &'a Event>,
    processes: &mut [Option<&'a Process>],
) -> usize {
    let mut checksum = 0;
    for (process, event) in processes.iter_mut().zip(events) {
        let Some(pod) = pods.get(event.pod as usize) else { continue };
        checksum ^= pod.epoch as usize ^ usize::from(pod.paused);
        *process = pod.process.as_deref();
    }
    checksum
}

/// Reads the process's memory that lies `pointer_depth` pointers deep, and returns a checksum of it.
#[inline]
fn touch_process(process: &Process, pointer_depth: u8, is_sender: bool) -> usize {
    let mut checksum = process.epoch as usize ^ usize::from(process.exit.is_some());
    if let Some(memberlist) = &process.swim {
        checksum ^= memberlist.prefetch(pointer_depth, is_sender);
    }
    checksum
        ^ process.kv.prefetch(pointer_depth, is_sender)
        ^ process.writers.prefetch(pointer_depth, is_sender)
}
