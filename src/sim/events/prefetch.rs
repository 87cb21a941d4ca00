//! Fetches the memory that the next events need.
//!
//! Each event is for another process. In a large cluster its memory has left the processor's cache since its last event, and
//! the event waits for one pointer after the other. A processor can wait for many reads at once, though, if none depends on
//! another. So this reads what a group of events needs, one level of pointers at a time. It changes nothing.

use super::event::Event;
use crate::sim::{Pod, Process, Scheduler};

/// How many events make a group.
pub(crate) const EVENTS: u64 = 16;

/// How many of them are packets and rounds of gossip, with some to spare.
const PACKETS: usize = 14;
const ROUNDS: usize = 5;

/// Smaller clusters stay in the cache.
const FEWEST_PODS: usize = 600;

#[inline(never)]
pub(crate) fn fetch(pods: &[Pod], scheduler: &Scheduler<Event>) {
    if pods.len() < FEWEST_PODS {
        return;
    }
    let [packets, rounds] = scheduler.lanes();
    let (mut receivers, mut senders) = ([None; PACKETS], [None; ROUNDS]);
    let mut sum = find(pods, packets, &mut receivers) ^ find(pods, rounds, &mut senders);
    for depth in 0..3 {
        for process in senders.iter().flatten() {
            sum ^= read(process, depth, true);
        }
        for process in receivers.iter().flatten() {
            sum ^= read(process, depth, false);
        }
    }
    std::hint::black_box(sum);
}

/// Finds the processes of the first events.
fn find<'a>(
    pods: &'a [Pod],
    events: impl Iterator<Item = &'a Event>,
    found: &mut [Option<&'a Process>],
) -> usize {
    let mut sum = 0;
    for (process, event) in found.iter_mut().zip(events) {
        let Some(pod) = pods.get(event.pod as usize) else { continue };
        sum ^= pod.epoch as usize ^ usize::from(pod.paused);
        *process = pod.process.as_deref();
    }
    sum
}

#[inline(always)]
fn read(process: &Process, depth: u8, sends: bool) -> usize {
    let mut sum = process.epoch as usize ^ usize::from(process.exit.is_some());
    if let Some(swim) = &process.swim {
        sum ^= swim.fetch(depth, sends);
    }
    sum ^ process.kv.fetch(depth, sends) ^ process.writers.fetch(depth, sends)
}
