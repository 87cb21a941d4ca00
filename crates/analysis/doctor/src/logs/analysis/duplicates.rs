//! Detects duplicate lines by remembering which process logged each line first. Duplicates occur when a log
//! is saved twice, or the same hour is exported again.

/// Beyond this many lines, only a sample is remembered: every second line, then every fourth, and so on.
const MAX_REMEMBERED_LINES: usize = 1 << 16;

#[derive(Debug, Default)]
pub(crate) struct DuplicateDetector {
    /// The index of the process that logged a line first, by a hash of the line's time and text.
    #[expect(clippy::disallowed_types, reason = "its order is never read, and every warning is looked up")]
    first_process: std::collections::HashMap<u64, u32>,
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
        if self.first_process.len() >= MAX_REMEMBERED_LINES {
            self.sample_mask = self.sample_mask << 1 | 1;
            self.first_process.retain(|hash, _| hash & self.sample_mask == 0);
        }
        if hash & self.sample_mask != 0 {
            return Occurrence::NotSampled;
        }
        if let Some(first_process) = self.first_process.get(&hash) {
            return Occurrence::SeenIn(*first_process);
        }
        self.first_process.insert(hash, process);
        Occurrence::New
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
            assert!(detector.first_process.len() <= MAX_REMEMBERED_LINES);
        }
        let remembered_count = (0..1_000_000)
            .filter(|n| detector.check_and_insert(hash(*n), 4) == Occurrence::SeenIn(3))
            .count();
        assert!(remembered_count > MAX_REMEMBERED_LINES / 4, "{remembered_count}");
    }
}
