/// A set of small numbers.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Bits(Vec<u64>);

impl Bits {
    #[inline]
    pub(crate) fn has(&self, number: usize) -> bool {
        self.word(number / 64) >> (number % 64) & 1 != 0
    }

    #[inline]
    pub(crate) fn insert(&mut self, number: usize) {
        if number / 64 >= self.0.len() {
            self.0.resize(number / 64 + 1, 0);
        }
        self.0[number / 64] |= 1 << (number % 64);
    }

    pub(crate) fn remove(&mut self, number: usize) {
        if let Some(word) = self.0.get_mut(number / 64) {
            *word &= !(1 << (number % 64));
        }
    }

    /// Writes those of `numbers` that it doesn't have to the front of `missing`, and returns how many they are.
    #[inline]
    pub(crate) fn missing(&self, numbers: &[u32], missing: &mut Vec<u32>) -> usize {
        if missing.len() < numbers.len() {
            missing.resize(numbers.len(), 0);
        }
        let (words, missing, mut count) = (self.0.as_slice(), missing.as_mut_slice(), 0);
        // Without a branch on the answer, which no processor can guess.
        for &number in numbers {
            let word = if (number as usize / 64) < words.len() { words[number as usize / 64] } else { 0 };
            missing[count] = number;
            count += (!word >> (number % 64) & 1) as usize;
        }
        count
    }

    /// The numbers from 64 times `place` on, as bits.
    #[inline]
    pub(crate) fn word(&self, place: usize) -> u64 {
        self.0.get(place).copied().unwrap_or_default()
    }

    /// How many words there are, see [`Self::word`].
    pub(crate) fn words(&self) -> usize {
        self.0.len()
    }

    /// Removes what `others` do not have.
    pub(crate) fn keep(&mut self, others: &Self) {
        for (place, word) in self.0.iter_mut().enumerate() {
            *word &= others.word(place);
        }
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
}
