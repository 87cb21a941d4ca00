//! A stable sort for what is seldom out of order, or seldom sorted. The standard sort adds 4 kB to the page for each type and order; this one is
//! there once for all of them.

use std::cmp::Ordering;

/// As [`slice::sort_by`].
pub(crate) fn by<T>(items: &mut [T], order: impl Fn(&T, &T) -> Ordering) {
    // Labels mostly come sorted, and then cost no allocation.
    if items.is_sorted_by(|one, next| order(one, next).is_le()) {
        return;
    }
    let places = sorted_places(items.len(), &|one, other| order(&items[one], &items[other]));
    arrange(places, &mut |one, other| items.swap(one, other));
}

/// As [`slice::sort_by_key`].
pub(crate) fn by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    by(items, |one, other| key(one).cmp(&key(other)));
}

/// For each place, where the item is that belongs there.
fn sorted_places(len: usize, order: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut from = Vec::from_iter(0..len);
    from.sort_unstable_by(|one, other| order(*one, *other).then(one.cmp(other)));
    from
}

/// Brings each item to its place, one cycle after the other.
fn arrange(mut from: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for start in 0..from.len() {
        let mut place = start;
        while from[place] != start {
            let next = std::mem::replace(&mut from[place], place);
            swap(place, next);
            place = next;
        }
        from[place] = place;
    }
}

#[cfg(test)]
mod tests {
    use crate::base::prng::Prng;

    #[test]
    fn it_sorts_like_the_standard_sort_and_keeps_equal_items_in_order() {
        for len in 0..200 {
            let mut prng = Prng::stream(len, "sort", 0);
            let mut items = Vec::from_iter((0..len).map(|place| (prng.next_u64() % 30, place)));
            let mut expected = items.clone();
            expected.sort_by_key(|item| item.0);
            super::by_key(&mut items, |item| item.0);
            assert_eq!(items, expected);
        }
    }
}
