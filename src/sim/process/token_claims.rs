use std::sync::Arc;

use litemap::LiteMap;

use crate::dskit::kv::Key;

/// Who was the first to claim each token, in all rings.
#[derive(Debug, Clone, Default)]
pub(crate) struct Claims {
    /// Rings with tokens, and the places of their owners. They are spread over many short lists, in which inserting is cheap.
    lists: Vec<LiteMap<u64, u32>>,
    owners: Vec<Arc<str>>,
}

const LIST_BITS: u32 = 10;

impl Claims {
    /// Records an instance's tokens, and returns those that another one has claimed before.
    pub(crate) fn claim(&mut self, key: Key, id: &Arc<str>, tokens: &[u32]) -> Vec<u32> {
        self.lists.resize_with(1 << LIST_BITS, LiteMap::new_vec);
        let owner = self.owners.len();
        let (mut contested, mut is_owner) = (Vec::new(), false);
        for &token in tokens {
            // Tokens from files may be in a row.
            let list = &mut self.lists[(token.wrapping_mul(0x9e37_79b9) >> (32 - LIST_BITS)) as usize];
            let name = u64::from(key.0) << 32 | u64::from(token);
            match list.get(&name) {
                Some(&first) => {
                    contested.extend(self.owners.get(first as usize).filter(|it| *it != id).map(|_| token))
                }
                None => is_owner = list.insert(name, owner as u32).is_none(),
            }
        }
        if is_owner {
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
        let mut claims = Claims::default();
        let mut claim = |key, id: &str, tokens: &[u32]| claims.claim(Key(key), &id.into(), tokens);
        assert_eq!(claim(0, "a", &[1, 2]), [0; 0]);
        assert_eq!(claim(0, "a", &[2, 3]), [0; 0]);
        assert_eq!(claim(1, "b", &[1]), [0; 0]);
        assert_eq!(claim(0, "b", &[1, 3, 4]), [1, 3]);
        assert_eq!(claim(0, "a", &[1, 4]), [4]);
    }
}
