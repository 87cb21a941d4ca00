//! Brings memory into the processor's cache before it is needed; `sim/events/prefetch.rs` says when.

/// Reads an item in each line of the cache that the items take. The caller must use the result, or nothing is read.
#[inline(always)]
pub(crate) fn each_line<T: Copy>(items: &[T], read: impl Fn(T) -> usize) -> usize {
    let [.., last] = *items else { return 0 };
    let (mut sum, mut place) = (read(last), 0);
    while place < items.len() {
        sum ^= read(items[place]);
        place += 64 / size_of::<T>();
    }
    sum
}
