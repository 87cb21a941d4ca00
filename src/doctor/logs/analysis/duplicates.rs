//! Remembers which process logged a line first: people save a log twice, or export the same hour again.

/// Maximum number of lines that are remembered. Beyond it only every second one is, then every fourth, and so on.
const MOST: usize = 1 << 16;

/// A table of lines by a hash of their time and text. A line whose place is taken goes to the next free one.
#[derive(Debug, Default)]
pub(crate) struct Repeats {
    places: Vec<Option<(u64, u32)>>,
    count: usize,
    /// Lines are remembered if their hash has none of these bits.
    thinned: u64,
}

/// When a line was first given.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum First {
    Now,
    /// Earlier, as a line of this process.
    By(u32),
    /// It is not among the lines that are remembered, as there are too many.
    Unknown,
}

impl Repeats {
    /// Which process logged a line first. A new line is remembered as one of `process`.
    pub(crate) fn first(&mut self, hash: u64, process: u32) -> First {
        if hash & self.thinned != 0 {
            return First::Unknown;
        }
        if self.count * 2 >= self.places.len() {
            self.make_room();
        }
        let place = self.place(hash);
        if let Some((_, other)) = self.places[place] {
            return First::By(other);
        }
        self.places[place] = Some((hash, process));
        self.count += 1;
        First::Now
    }

    /// The place of a line, or the one that is free for it.
    fn place(&self, hash: u64) -> usize {
        let last = self.places.len() - 1;
        // The lowest bits are the same in all lines that stay.
        let mut place = (hash >> 32) as usize & last;
        while self.places[place].is_some_and(|(known, _)| known != hash) {
            place = (place + 1) & last;
        }
        place
    }

    /// Doubles the places, or forgets every second line.
    fn make_room(&mut self) {
        let length = (self.places.len() * 2).clamp(64, 2 * MOST);
        if length == self.places.len() {
            self.thinned = self.thinned << 1 | 1;
        }
        let known = std::mem::replace(&mut self.places, vec![None; length]);
        self.count = 0;
        for line in known.into_iter().flatten().filter(|(hash, _)| hash & self.thinned == 0) {
            let place = self.place(line.0);
            self.places[place] = Some(line);
            self.count += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn countless_lines_are_remembered_by_a_part_of_them() {
        let mut repeats = Repeats::default();
        let hash = |n: u64| (n + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(32);
        for n in 0..1_000_000 {
            assert_ne!(repeats.first(hash(n), 3), First::By(3));
            assert!(repeats.count <= MOST && repeats.places.len() <= 2 * MOST);
        }
        let known = (0..1_000_000).filter(|n| repeats.first(hash(*n), 4) == First::By(3)).count();
        assert!(known > MOST / 4, "{known}");
    }
}
