//! Detects duplicate lines by remembering which process logged each line first. Duplicates occur when a log
//! is saved twice, or the same hour is exported again.

/// Beyond this many lines, only a sample is remembered: every second line, then every fourth, and so on.
const MAX_REMEMBERED_LINES: usize = 1 << 16;

/// A hash table with linear probing, keyed by a hash of a line's time and text.
#[derive(Debug, Default)]
pub(crate) struct DuplicateDetector {
    /// Each occupied slot holds a line's hash and the index of the process that logged it first.
    slots: Vec<Option<(u64, u32)>>,
    occupied_count: usize,
    /// A line is only remembered if its hash has none of these bits set.
    sample_mask: u64,
}

/// Whether a line appeared before.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Occurrence {
    New,
    /// The line appeared before. Holds the index of the process that logged it first.
    SeenIn(u32),
    /// The line isn't in the sample of remembered lines.
    NotSampled,
}

impl DuplicateDetector {
    /// Looks up a line by its hash. A new line is recorded as logged by `process`.
    pub(crate) fn check_and_insert(&mut self, hash: u64, process: u32) -> Occurrence {
        if hash & self.sample_mask != 0 {
            return Occurrence::NotSampled;
        }
        if self.occupied_count * 2 >= self.slots.len() {
            self.grow_or_downsample();
        }
        let slot = self.find_slot(hash);
        if let Some((_, first_process)) = self.slots[slot] {
            return Occurrence::SeenIn(first_process);
        }
        self.slots[slot] = Some((hash, process));
        self.occupied_count += 1;
        Occurrence::New
    }

    /// Returns the slot that holds the line, or the free slot for it.
    fn find_slot(&self, hash: u64) -> usize {
        let index_mask = self.slots.len() - 1;
        // Uses the high bits, because the low bits are zero in all sampled lines.
        let mut slot = (hash >> 32) as usize & index_mask;
        while self.slots[slot].is_some_and(|(stored_hash, _)| stored_hash != hash) {
            slot = (slot + 1) & index_mask;
        }
        slot
    }

    /// Doubles the table or, at its maximum size, halves the sample.
    fn grow_or_downsample(&mut self) {
        let new_slot_count = (self.slots.len() * 2).clamp(64, 2 * MAX_REMEMBERED_LINES);
        if new_slot_count == self.slots.len() {
            self.sample_mask = self.sample_mask << 1 | 1;
        }
        let old_slots = std::mem::replace(&mut self.slots, vec![None; new_slot_count]);
        self.occupied_count = 0;
        for slot_entry in old_slots.into_iter().flatten().filter(|(hash, _)| hash & self.sample_mask == 0) {
            let slot = self.find_slot(slot_entry.0);
            self.slots[slot] = Some(slot_entry);
            self.occupied_count += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bounded_sample_of_many_lines_is_remembered() {
        let mut detector = DuplicateDetector::default();
        let hash = |n: u64| (n + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(32);
        for n in 0..1_000_000 {
            assert_ne!(detector.check_and_insert(hash(n), 3), Occurrence::SeenIn(3));
            assert!(
                detector.occupied_count <= MAX_REMEMBERED_LINES
                    && detector.slots.len() <= 2 * MAX_REMEMBERED_LINES
            );
        }
        let remembered_count = (0..1_000_000)
            .filter(|n| detector.check_and_insert(hash(*n), 4) == Occurrence::SeenIn(3))
            .count();
        assert!(remembered_count > MAX_REMEMBERED_LINES / 4, "{remembered_count}");
    }
}
