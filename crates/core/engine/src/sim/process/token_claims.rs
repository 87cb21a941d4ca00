//! Detects token conflicts, by tracking which instance claimed each token first.

use std::sync::Arc;

use litemap::LiteMap;

use crate::dskit::kv::Key;

/// Records which instance first claimed each token, across all rings.
#[derive(Debug, Clone, Default)]
pub(crate) struct TokenClaims {
    /// Maps a ring and token to an index into `owners`. Sharded into many short lists, so that inserting is
    /// cheap.
    shards: Vec<LiteMap<u64, u32>>,
    owners: Vec<Arc<str>>,
}

const SHARD_BITS: u32 = 10;

impl TokenClaims {
    /// Records an instance's tokens, and returns those that another instance claimed first.
    pub(crate) fn claim(&mut self, key: Key, id: &Arc<str>, tokens: &[u32]) -> Vec<u32> {
        self.shards.resize_with(1 << SHARD_BITS, LiteMap::new_vec);
        let owner_index = self.owners.len();
        let (mut contested, mut has_claimed_any) = (Vec::new(), false);
        for &token in tokens {
            // Tokens loaded from files may be consecutive, so they are hashed to spread them over the shards.
            let shard = &mut self.shards[(token.wrapping_mul(0x9e37_79b9) >> (32 - SHARD_BITS)) as usize];
            let ring_and_token = u64::from(key.0) << 32 | u64::from(token);
            match shard.get(&ring_and_token) {
                Some(&first_owner) => contested.extend(
                    self.owners.get(first_owner as usize).filter(|owner_id| *owner_id != id).map(|_| token),
                ),
                None => has_claimed_any = shard.insert(ring_and_token, owner_index as u32).is_none(),
            }
        }
        if has_claimed_any {
            self.owners.push(Arc::clone(id));
        }
        contested
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_contested_when_a_second_instance_claims_it_in_the_same_ring() {
        let mut claims = TokenClaims::default();
        let mut claim = |key, id: &str, tokens: &[u32]| claims.claim(Key(key), &id.into(), tokens);
        assert_eq!(claim(0, "a", &[1, 2]), [0; 0]);
        assert_eq!(claim(0, "a", &[2, 3]), [0; 0]);
        assert_eq!(claim(1, "b", &[1]), [0; 0]);
        assert_eq!(claim(0, "b", &[1, 3, 4]), [1, 3]);
        assert_eq!(claim(0, "a", &[1, 4]), [4]);
    }
}
