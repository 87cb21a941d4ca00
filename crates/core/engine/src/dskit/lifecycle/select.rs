//! A model of Go's `select` statement.

use crate::base::prng::Prng;

/// Go's `select`: picks one of the ready cases at random. Returns `None` if no case is ready.
pub(super) fn select<T: Copy, const N: usize>(cases: [(bool, T); N], prng: &mut Prng) -> Option<T> {
    let ready_count = cases.iter().filter(|(is_ready, _)| *is_ready).count();
    let chosen_index = if ready_count > 1 { prng.index(ready_count) } else { 0 };
    cases.iter().filter(|(is_ready, _)| *is_ready).nth(chosen_index).map(|(_, case)| *case)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn picks_randomly_among_the_ready_cases() {
        let mut prng = Prng::stream(1, "test", 0);
        assert_eq!(select([(false, 'a'), (false, 'b')], &mut prng), None);
        assert_eq!(select([(false, 'a'), (true, 'b')], &mut prng), Some('b'));
        let chosen: Vec<_> =
            (0..100).map(|_| select([(true, 'a'), (false, 'b'), (true, 'c')], &mut prng)).collect();
        assert!((30..70).contains(&chosen.iter().filter(|case| **case == Some('a')).count()));
        assert!(!chosen.contains(&Some('b')));
    }
}
