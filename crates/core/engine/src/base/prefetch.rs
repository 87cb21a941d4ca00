//! A helper that loads memory into the CPU cache before the simulation's event loop needs it.

/// Reads one item from each cache line that `items` occupies. The caller must use the result, or the reads
/// are optimized away.
#[inline]
pub(crate) fn touch_cache_lines<T: Copy>(items: &[T], to_usize: impl Fn(T) -> usize) -> usize {
    let [.., last] = *items else { return 0 };
    let (mut checksum, mut index) = (to_usize(last), 0);
    while index < items.len() {
        checksum ^= to_usize(items[index]);
        index += 64 / size_of::<T>();
    }
    checksum
}
