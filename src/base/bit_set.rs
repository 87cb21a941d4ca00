use super::prefetch::each_line;

/// A set of small numbers.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Bits(Vec<u64>);

impl Bits {
    #[inline(always)]
    pub(crate) fn has(&self, number: usize) -> bool {
        self.word(number / 64) >> (number % 64) & 1 != 0
    }

    #[inline(always)]
    pub(crate) fn insert(&mut self, number: usize) {
        if number / 64 >= self.0.len() {
            self.grow(number / 64 + 1);
        }
        self.0.as_mut_slice()[number / 64] |= 1 << (number % 64);
    }

    #[cold]
    fn grow(&mut self, words: usize) {
        self.0.resize(words, 0);
    }

    #[inline(always)]
    pub(crate) fn remove(&mut self, number: usize) {
        if number / 64 < self.0.len() {
            self.0.as_mut_slice()[number / 64] &= !(1 << (number % 64));
        }
    }

    /// Returns those of `numbers` that it doesn't have, in their order. All of them are in `all`, which shows when the last one is
    /// found: it looks from the end, where they mostly are. `room` is for the answer.
    #[inline(always)]
    pub(crate) fn missing<'a>(
        &mut self,
        numbers: &[u32],
        all: &Self,
        room: &'a mut Vec<u32>,
    ) -> &'a mut [u32] {
        if self.0.len() < all.0.len() {
            self.grow(all.0.len());
        }
        let (ours, all) = (self.0.as_slice(), all.0.as_slice());
        let (mut most, mut place) = (0, 0);
        while place < all.len() && place < ours.len() {
            most += (all[place] & !ours[place]).count_ones() as usize;
            place += 1;
        }
        if room.len() < most {
            room.resize(most, 0);
        }
        let missing = room.as_mut_slice().split_at_mut(most).0;
        let (mut place, mut next) = (numbers.len(), most.wrapping_sub(1));
        // Without a branch on the answer, which no processor can guess.
        while place > 0 && next < missing.len() {
            place -= 1;
            let number = numbers[place];
            missing[next] = number;
            next = next.wrapping_sub(usize::from(ours[number as usize / 64] & 1 << (number % 64) == 0));
        }
        missing.split_at_mut(next.wrapping_add(1)).1
    }

    /// Becomes equal to `other`, in the memory that it has.
    #[inline(always)]
    pub(crate) fn copy(&mut self, other: &Self) {
        if self.0.len() != other.0.len() {
            self.0.resize(other.0.len(), 0);
        }
        self.0.copy_from_slice(&other.0);
    }

    /// Adds what `others` have.
    pub(crate) fn add(&mut self, others: &Self) {
        if self.0.len() < others.0.len() {
            self.grow(others.0.len());
        }
        self.0.iter_mut().zip(&others.0).for_each(|(word, other)| *word |= other);
    }

    /// Gives back the memory behind its highest number.
    pub(crate) fn shrink(&mut self) {
        while self.0.pop_if(|word| *word == 0).is_some() {}
        if self.0.capacity() > 4 * self.0.len() + 32 {
            self.0.shrink_to_fit();
        }
    }

    /// The numbers from 64 times `place` on, as bits.
    #[inline(always)]
    pub(crate) fn word(&self, place: usize) -> u64 {
        if place < self.0.len() { self.0.as_slice()[place] } else { 0 }
    }

    /// How many words there are, see [`Self::word`].
    pub(crate) fn words(&self) -> usize {
        self.0.len()
    }

    /// Reads all of it, so that it is in the cache.
    #[inline(always)]
    pub(crate) fn fetch(&self) -> usize {
        each_line(&self.0, |word| word as usize)
    }

    /// Removes what `others` do not have.
    pub(crate) fn keep(&mut self, others: &Self) {
        self.0.truncate(others.0.len());
        self.0.iter_mut().zip(&others.0).for_each(|(word, other)| *word &= other);
    }

    pub(crate) fn clear(&mut self) {
        self.0.fill(0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_set_grows_with_its_numbers_and_has_no_others() {
        let mut bits = Bits::default();
        [3, 64, 200].into_iter().for_each(|number| bits.insert(number));
        bits.remove(64);
        bits.remove(9_999);
        assert_eq!(Vec::from_iter((0..300).filter(|number| bits.has(*number))), [3, 200]);
        let mut others = Bits::default();
        others.insert(3);
        bits.keep(&others);
        assert_eq!(Vec::from_iter((0..300).filter(|number| bits.has(*number))), [3]);
        bits.clear();
        assert!(!bits.has(3));
    }

    #[test]
    fn missing_numbers_come_in_their_order_also_where_the_set_of_all_has_more() {
        let of = |numbers: &[usize]| {
            let mut bits = Bits::default();
            numbers.iter().for_each(|number| bits.insert(*number));
            bits
        };
        for all in [of(&[3, 5, 70, 200]), of(&[3, 4, 5, 70, 200, 900])] {
            assert_eq!(of(&[5]).missing(&[200, 5, 3, 70], &all, &mut Vec::new()), [200, 3, 70]);
            assert_eq!(all.clone().missing(&[200, 5, 3, 70], &all, &mut Vec::new()), [0; 0]);
        }
    }
}
