use std::collections::BTreeSet;

use crate::base::prng::Prng;
use crate::dskit::kv::DescView;
use crate::dskit::ring::{RandomTokenGenerator, Tokens};

/// Returns `own` plus `missing` new tokens that avoid those in `view`, as a fresh random generator would draw
/// them.
///
/// Differs: dskit gives the generator all tokens in the ring. Here only actual collisions are looked up,
/// which gives the same result without sorting a large ring every time.
pub(super) fn top_up_tokens(
    own: &Tokens,
    missing: usize,
    view: Option<DescView<'_>>,
    prng: &mut Prng,
) -> Tokens {
    if missing == 0 {
        return own.clone();
    }
    let seed = prng.next_u64() as i64;
    let mut taken = BTreeSet::new();
    loop {
        let new_tokens = RandomTokenGenerator::new(seed).generate_tokens(missing, &taken);
        // Rings are large and collisions rare, so most tokens need no search.
        let mut may_hit = vec![false; 1 << 16];
        new_tokens.iter().for_each(|token| may_hit[(token >> 16) as usize] = true);
        let collides =
            |token: &u32| may_hit[(token >> 16) as usize] && new_tokens.binary_search(token).is_ok();
        let taken_before = taken.len();
        for (_, instance, _) in view.into_iter().flat_map(DescView::heartbeats) {
            taken.extend(instance.tokens.iter().copied().filter(collides));
        }
        if taken.len() == taken_before {
            return own.iter().chain(new_tokens.iter()).copied().collect();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::{Desc, InstanceDesc};

    #[test]
    fn matches_a_generator_that_knows_all_tokens() {
        let mut prng = Prng::stream(1, "test", 0);
        let seed = prng.clone().next_u64() as i64;
        // Three quarters of the tokens that the generator would draw are already taken.
        let first = RandomTokenGenerator::new(seed).generate_tokens(40, &BTreeSet::new());
        let taken: Tokens = first.iter().copied().filter(|token| token % 4 != 0).collect();
        let owner = InstanceDesc { tokens: taken.clone(), ..InstanceDesc::default() };
        let desc = Desc::from_iter([("a", owner)]);

        let new_tokens = top_up_tokens(&Tokens::EMPTY, 40, Some(DescView::new(&desc)), &mut prng);

        let all = taken.iter().copied().collect();
        assert_eq!(new_tokens, RandomTokenGenerator::new(seed).generate_tokens(40, &all));
        assert!(new_tokens.iter().all(|token| !taken.contains(token)));
    }
}
