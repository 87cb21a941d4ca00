use std::collections::BTreeSet;

use crate::base::prng::Prng;
use crate::dskit::kv::View;
use crate::dskit::ring::{RandomTokenGenerator, Tokens};

/// Tokens for an instance that needs `missing` new ones beside its `own`, avoiding those in `view`, as a new random
/// generator would draw them.
///
/// Differs: dskit gives the generator all tokens in the ring. Here only real collisions are looked up, which gives
/// the same result without sorting a large ring every time.
pub(super) fn top_up(own: &Tokens, missing: usize, view: Option<View<'_>>, prng: &mut Prng) -> Tokens {
    if missing == 0 {
        return own.clone();
    }
    let seed = prng.next_u64() as i64;
    let mut taken = BTreeSet::new();
    loop {
        let drawn = RandomTokenGenerator::new(seed).generate_tokens(missing, &taken);
        // Rings are large and collisions rare, so most tokens need no search.
        let mut may_hit = vec![false; 1 << 16];
        drawn.iter().for_each(|token| may_hit[(token >> 16) as usize] = true);
        let is_drawn = |token: &u32| may_hit[(token >> 16) as usize] && drawn.binary_search(token).is_ok();
        let known = taken.len();
        for (_, instance, _) in view.into_iter().flat_map(View::heartbeats) {
            taken.extend(instance.tokens.iter().copied().filter(is_drawn));
        }
        if taken.len() == known {
            return own.iter().chain(drawn.iter()).copied().collect();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::{Desc, InstanceDesc};

    #[test]
    fn draws_are_those_of_a_generator_that_knows_all_tokens_of_the_ring() {
        let mut prng = Prng::stream(1, "test", 0);
        let seed = prng.clone().next_u64() as i64;
        // Three quarters of the tokens that the generator would draw are already taken.
        let first = RandomTokenGenerator::new(seed).generate_tokens(40, &BTreeSet::new());
        let taken: Tokens = first.iter().copied().filter(|token| token % 4 != 0).collect();
        let owner = InstanceDesc { tokens: taken.clone(), ..InstanceDesc::default() };
        let desc = Desc::from_iter([("a", owner)]);

        let drawn = top_up(&Tokens::EMPTY, 40, Some(View::new(&desc)), &mut prng);

        let all = taken.iter().copied().collect();
        assert_eq!(drawn, RandomTokenGenerator::new(seed).generate_tokens(40, &all));
        assert!(drawn.iter().all(|token| !taken.contains(token)));
    }
}
