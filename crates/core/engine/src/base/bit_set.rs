//! A compact set of small integers.

use super::prefetch::touch_cache_lines;

/// A growable set of small integers, one bit each.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct BitSet(Vec<u64>);

impl BitSet {
    #[inline]
    pub(crate) fn contains(&self, number: usize) -> bool {
        self.word(number / 64) >> (number % 64) & 1 != 0
    }

    #[inline]
    pub(crate) fn insert(&mut self, number: usize) {
        if number / 64 >= self.0.len() {
            self.grow(number / 64 + 1);
        }
        self.0.as_mut_slice()[number / 64] |= 1 << (number % 64);
    }

    #[cold]
    fn grow(&mut self, word_count: usize) {
        self.0.resize(word_count, 0);
    }

    #[inline]
    pub(crate) fn remove(&mut self, number: usize) {
        if number / 64 < self.0.len() {
            self.0.as_mut_slice()[number / 64] &= !(1 << (number % 64));
        }
    }

    /// Returns the elements of `numbers` that are not in this set, in their original order, using `buffer` as
    /// storage.
    ///
    /// `superset` must contain all of `numbers`; it bounds the size of the result, so the scan can stop
    /// early. The scan starts at the end of `numbers`, where the missing ones usually are.
    #[inline]
    pub(crate) fn find_missing<'a>(
        &mut self,
        numbers: &[u32],
        superset: &Self,
        buffer: &'a mut Vec<u32>,
    ) -> &'a mut [u32] {
        if self.0.len() < superset.0.len() {
            self.grow(superset.0.len());
        }
        let (own_words, superset_words) = (self.0.as_slice(), superset.0.as_slice());
        let (mut max_missing, mut word_index) = (0, 0);
        while word_index < superset_words.len() && word_index < own_words.len() {
            max_missing += (superset_words[word_index] & !own_words[word_index]).count_ones() as usize;
            word_index += 1;
        }
        if buffer.len() < max_missing {
            buffer.resize(max_missing, 0);
        }
        let missing = buffer.as_mut_slice().split_at_mut(max_missing).0;
        let (mut index, mut write_index) = (numbers.len(), max_missing.wrapping_sub(1));
        // Branchless, because the CPU can't predict whether a number is missing.
        while index > 0 && write_index < missing.len() {
            index -= 1;
            let number = numbers[index];
            missing[write_index] = number;
            write_index = write_index
                .wrapping_sub(usize::from(own_words[number as usize / 64] & 1 << (number % 64) == 0));
        }
        missing.split_at_mut(write_index.wrapping_add(1)).1
    }

    /// Overwrites this set with `other`, reusing the allocation.
    #[inline]
    pub(crate) fn copy_from(&mut self, other: &Self) {
        if self.0.len() != other.0.len() {
            self.0.resize(other.0.len(), 0);
        }
        self.0.copy_from_slice(&other.0);
    }

    pub(crate) fn union_with(&mut self, other: &Self) {
        if self.0.len() < other.0.len() {
            self.grow(other.0.len());
        }
        self.0.iter_mut().zip(&other.0).for_each(|(word, other_word)| *word |= other_word);
    }

    /// Drops trailing zero words, and frees the spare capacity if there is a lot of it.
    pub(crate) fn shrink(&mut self) {
        while self.0.pop_if(|word| *word == 0).is_some() {}
        if self.0.capacity() > 4 * self.0.len() + 32 {
            self.0.shrink_to_fit();
        }
    }

    /// The bits for the 64 numbers that start at `64 * index`; 0 past the end.
    #[inline]
    pub(crate) fn word(&self, index: usize) -> u64 {
        if index < self.0.len() { self.0.as_slice()[index] } else { 0 }
    }

    pub(crate) fn word_count(&self) -> usize {
        self.0.len()
    }

    /// Loads the whole set into the CPU cache. The result is meaningless; it only keeps the reads from being
    /// optimized away.
    #[inline]
    pub(crate) fn prefetch(&self) -> usize {
        touch_cache_lines(&self.0, |word| word as usize)
    }

    pub(crate) fn intersect_with(&mut self, other: &Self) {
        self.0.truncate(other.0.len());
        self.0.iter_mut().zip(&other.0).for_each(|(word, other_word)| *word &= other_word);
    }

    pub(crate) fn clear(&mut self) {
        self.0.fill(0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn insert_remove_intersect_and_clear() {
        let mut bits = BitSet::default();
        [3, 64, 200].into_iter().for_each(|number| bits.insert(number));
        bits.remove(64);
        bits.remove(9_999);
        assert_eq!((0..300).filter(|number| bits.contains(*number)).collect::<Vec<_>>(), [3, 200]);
        let mut other = BitSet::default();
        other.insert(3);
        bits.intersect_with(&other);
        assert_eq!((0..300).filter(|number| bits.contains(*number)).collect::<Vec<_>>(), [3]);
        bits.clear();
        assert!(!bits.contains(3));
    }

    #[test]
    fn find_missing_keeps_order_even_with_a_larger_superset() {
        let set_of = |numbers: &[usize]| {
            let mut bits = BitSet::default();
            numbers.iter().for_each(|number| bits.insert(*number));
            bits
        };
        for superset in [set_of(&[3, 5, 70, 200]), set_of(&[3, 4, 5, 70, 200, 900])] {
            assert_eq!(set_of(&[5]).find_missing(&[200, 5, 3, 70], &superset, &mut Vec::new()), [200, 3, 70]);
            assert_eq!(superset.clone().find_missing(&[200, 5, 3, 70], &superset, &mut Vec::new()), [0; 0]);
        }
    }
}
