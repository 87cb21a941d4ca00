//! Generates random tokens for an instance, avoiding those already in the ring.

use std::collections::BTreeSet;

use crate::base::prng::Prng;
use crate::dskit::kv::DescView;
use crate::dskit::ring::{RandomTokenGenerator, Tokens};

/// Returns `own_tokens` plus `missing_count` new random tokens that don't collide with any token in `view`.
///
/// dskit passes all of the ring's tokens to its generator. This function only looks up actual collisions,
/// which gives the same result without sorting a large ring every time.
pub(super) fn top_up_tokens(
    own_tokens: &Tokens,
    missing_count: usize,
    view: Option<DescView<'_>>,
    prng: &mut Prng,
) -> Tokens {
    if missing_count == 0 {
        return own_tokens.clone();
    }
    let seed = prng.next_u64() as i64;
    let mut colliding_tokens = BTreeSet::new();
    loop {
        let new_tokens = RandomTokenGenerator::new(seed).generate_tokens(missing_count, &colliding_tokens);
        // Rings are large and collisions are rare, so a filter on the upper 16 bits of each token avoids most
        // binary searches.
        let mut prefix_filter = vec![false; 1 << 16];
        new_tokens.iter().for_each(|token| prefix_filter[(token >> 16) as usize] = true);
        let collides =
            |token: &u32| prefix_filter[(token >> 16) as usize] && new_tokens.binary_search(token).is_ok();
        let previous_count = colliding_tokens.len();
        for (_, instance, _) in view.into_iter().flat_map(DescView::iter_with_heartbeats) {
            colliding_tokens.extend(instance.tokens.iter().copied().filter(collides));
        }
        if colliding_tokens.len() == previous_count {
            return own_tokens.iter().chain(new_tokens.iter()).copied().collect();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::{Desc, InstanceDesc};

    #[test]
    fn matches_a_generator_that_is_given_all_taken_tokens() {
        let mut prng = Prng::stream(1, "test", 0);
        let seed = prng.clone().next_u64() as i64;
        // Three quarters of the tokens that the generator would draw are already taken.
        let first_draw = RandomTokenGenerator::new(seed).generate_tokens(40, &BTreeSet::new());
        let taken: Tokens = first_draw.iter().copied().filter(|token| token % 4 != 0).collect();
        let owner = InstanceDesc { tokens: taken.clone(), ..InstanceDesc::default() };
        let desc = Desc::from_iter([("a", owner)]);

        let new_tokens = top_up_tokens(&Tokens::EMPTY, 40, Some(DescView::new(&desc)), &mut prng);

        let taken_set = taken.iter().copied().collect();
        assert_eq!(new_tokens, RandomTokenGenerator::new(seed).generate_tokens(40, &taken_set));
        assert!(new_tokens.iter().all(|token| !taken.contains(token)));
    }
}
