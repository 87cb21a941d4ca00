//! Checks that a commit passes or fails by its code alone.

use ringside_testing::sweep;

#[test]
fn a_sample_always_begins_with_the_first_case() {
    assert_eq!(sweep::numbers(2, 1_000_003).start, 0);
    assert_eq!(sweep::one_in(997, 0..997).next(), Some(0));
}
