//! A stable sort for slices that are usually in order already, or rarely need sorting. The standard sort adds
//! 4 kB to the WASM module for each element type and comparator; this one is compiled once for all of them.

use std::cmp::Ordering;

/// Behaves like [`slice::sort_by`].
pub fn by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    // Labels usually arrive sorted, and this check then avoids the allocation.
    if items.is_sorted_by(|a, b| compare(a, b).is_le()) {
        return;
    }
    let permutation = sorted_indices(items.len(), &|a, b| compare(&items[a], &items[b]));
    apply_permutation(permutation, &mut |a, b| items.swap(a, b));
}

/// Behaves like [`slice::sort_by_key`].
pub fn by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    by(items, |a, b| key(a).cmp(&key(b)));
}

/// Behaves like [`slice::sort_by_cached_key`].
pub fn by_cached_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    let keys: Vec<_> = items.iter().map(key).collect();
    let permutation = sorted_indices(items.len(), &|a, b| keys[a].cmp(&keys[b]));
    apply_permutation(permutation, &mut |a, b| items.swap(a, b));
}

/// For each index of the sorted result, the current index of the item that belongs there.
fn sorted_indices(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indices: Vec<_> = (0..len).collect();
    indices.sort_unstable_by(|a, b| compare(*a, *b).then(a.cmp(b)));
    indices
}

/// Moves each item to its target index, one cycle of the permutation at a time.
fn apply_permutation(mut permutation: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for start in 0..permutation.len() {
        let mut index = start;
        while permutation[index] != start {
            let next = std::mem::replace(&mut permutation[index], index);
            swap(index, next);
            index = next;
        }
        permutation[index] = index;
    }
}

#[cfg(test)]
mod tests {
    use crate::base::prng::Prng;

    #[test]
    fn matches_the_standard_stable_sort() {
        for len in 0..200 {
            let mut prng = Prng::stream(len, "sort", 0);
            let mut items: Vec<_> = (0..len).map(|index| (prng.next_u64() % 30, index)).collect();
            let mut expected = items.clone();
            expected.sort_by_key(|item| item.0);
            let mut cached = items.clone();
            super::by_cached_key(&mut cached, |item| item.0);
            assert_eq!(cached, expected);
            super::by_key(&mut items, |item| item.0);
            assert_eq!(items, expected);
        }
    }
}
