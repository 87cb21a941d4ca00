//! An instance's list of tokens, and the random token generator.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::base::go::rand::GoRand;

/// An instance's tokens: sorted, distinct, and shared between copies.
///
/// Models dskit ring/tokens.go and the normalisation in ring/model.go:320-351. dskit only sorts a list when
/// it is merged, so the first value written to a key may stay unsorted. This list is always sorted.
#[derive(Clone, Eq, Default)]
pub struct Tokens(Option<Arc<[u32]>>);

impl PartialEq for Tokens {
    fn eq(&self, other: &Self) -> bool {
        self.shares_storage(other) || self.as_slice() == other.as_slice()
    }
}

impl Tokens {
    /// No tokens, as for a PENDING or LEFT instance.
    pub const EMPTY: Self = Self(None);

    pub fn len(&self) -> usize {
        self.as_slice().len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    pub fn as_slice(&self) -> &[u32] {
        self.0.as_deref().unwrap_or_default()
    }

    /// How many tokens are in both lists.
    pub fn common_count(&self, other: &Self) -> usize {
        self.iter().filter(|token| other.binary_search(token).is_ok()).count()
    }

    /// Whether both lists share one allocation. Lists that don't may still be equal.
    pub(crate) fn shares_storage(&self, other: &Self) -> bool {
        match (&self.0, &other.0) {
            (Some(a), Some(b)) => Arc::ptr_eq(a, b),
            (None, None) => true,
            _ => false,
        }
    }
}

impl From<Vec<u32>> for Tokens {
    fn from(mut tokens: Vec<u32>) -> Self {
        if !tokens.is_sorted_by(|a, b| a < b) {
            tokens.sort_unstable();
            tokens.dedup();
        }
        Self((!tokens.is_empty()).then(|| tokens.into()))
    }
}

impl FromIterator<u32> for Tokens {
    fn from_iter<I: IntoIterator<Item = u32>>(tokens: I) -> Self {
        tokens.into_iter().collect::<Vec<_>>().into()
    }
}

impl std::ops::Deref for Tokens {
    type Target = [u32];

    fn deref(&self) -> &[u32] {
        self.as_slice()
    }
}

impl std::fmt::Debug for Tokens {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list().entries(self.as_slice()).finish()
    }
}

/// The random token generator (dskit ring/token_generator.go), which all of Loki's rings use.
///
/// Loki seeds it with the clock. A generator continues its sequence over several calls.
#[derive(Debug, Clone)]
pub struct RandomTokenGenerator {
    rand: GoRand,
}

impl RandomTokenGenerator {
    /// A generator with this seed (`NewRandomTokenGeneratorWithSeed`).
    pub fn new(seed: i64) -> Self {
        Self { rand: GoRand::new(seed) }
    }

    /// `count` new tokens, none of them in `taken`.
    pub fn generate_tokens(&mut self, count: usize, taken: &BTreeSet<u32>) -> Tokens {
        let mut tokens = Vec::with_capacity(count);
        while tokens.len() < count {
            let missing_count = count - tokens.len();
            tokens.extend(
                std::iter::repeat_with(|| self.rand.uint32())
                    .filter(|token| !taken.contains(token))
                    .take(missing_count),
            );
            tokens.sort_unstable();
            tokens.dedup();
        }
        tokens.into()
    }
}
