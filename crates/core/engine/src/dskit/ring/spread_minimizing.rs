//! Tokens that spread ownership as evenly as possible, without randomness.
//!
//! Models dskit ring/spread_minimizing_token_generator.go. Loki only uses it for partition rings.

use std::cmp::Ordering;
use std::collections::{BTreeSet, BinaryHeap};

use super::{Desc, Tokens, token_distance};
use crate::base::go::strconv;

const TOTAL_TOKENS: u64 = 1 << 32;
const TOKENS_PER_INSTANCE: usize = 512;
const MAX_ZONES: u32 = 8;
/// The last token that leaves room for its copies in the other zones.
const MAX_TOKEN: u32 = ((TOTAL_TOKENS / MAX_ZONES as u64) - 1) as u32 * MAX_ZONES;

/// Generates an instance's tokens from its number and its zone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SpreadMinimizingTokenGenerator {
    prefix: String,
    instance_number: usize,
    zone_index: u32,
    /// Whether `can_join` checks that the previous instance has tokens. If false, the instance can always
    /// join.
    can_join_enabled: bool,
}

/// Why tokens could not be generated. The error messages match dskit's.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SpreadMinimizingError {
    /// No zones, or more than eight.
    #[error(
        "number of zones {0} is not correct: it must be greater than 0 and less or equal than {MAX_ZONES}"
    )]
    ZoneCount(usize),
    /// The zone is not in the list.
    #[error("zone {0} is not valid")]
    ZoneNotValid(String),
    /// The ID does not end in a dash and a number.
    #[error("unable to extract instance id from {}", strconv::quote(.0))]
    InstanceId(String),
    /// The number at the end of the ID is too large.
    #[error("strconv.Atoi: parsing {}: value out of range", strconv::quote(.0))]
    InstanceNumber(String),
    /// The previous instance has to join first.
    #[error("the instance {} has not been registered to the ring or has no tokens yet", strconv::quote(.0))]
    MissingPreviousInstance(String),
    /// The earlier instances' ranges are too small to split off another token.
    #[error("it was impossible to add token {token} for instance with id {instance} in zone id {zone}")]
    NoRoom {
        /// The one-based number of the token, out of 512.
        token: usize,
        instance: usize,
        zone: u32,
    },
}

impl SpreadMinimizingTokenGenerator {
    /// The generator for `instance`, which must end in `-<number>`, in `zone`, one of `zones`.
    pub fn new(
        instance: &str,
        zone: &str,
        zones: &[&str],
        can_join_enabled: bool,
    ) -> Result<Self, SpreadMinimizingError> {
        if zones.is_empty() || zones.len() > MAX_ZONES as usize {
            return Err(SpreadMinimizingError::ZoneCount(zones.len()));
        }
        if !zones.contains(&zone) {
            return Err(SpreadMinimizingError::ZoneNotValid(zone.to_owned()));
        }
        let zone_index = zones.iter().filter(|&&other| other < zone).count() as u32;

        let prefix = instance.trim_end_matches(|c: char| c.is_ascii_digit());
        let digits = &instance[prefix.len()..];
        if !prefix.ends_with('-') || digits.is_empty() || prefix.contains('\n') {
            return Err(SpreadMinimizingError::InstanceId(instance.to_owned()));
        }
        let number = digits.parse::<i64>().ok().and_then(|number| usize::try_from(number).ok());
        let number = number.ok_or_else(|| SpreadMinimizingError::InstanceNumber(digits.to_owned()))?;
        Ok(Self { prefix: prefix.to_owned(), instance_number: number, zone_index, can_join_enabled })
    }

    /// The first `count` of the instance's 512 tokens that are not `taken`. Takes time proportional to the square of
    /// the instance's number.
    pub fn generate_tokens(
        &self,
        count: usize,
        taken: &BTreeSet<u32>,
    ) -> Result<Tokens, SpreadMinimizingError> {
        let mut tokens =
            tokens_of_all_instances(self.instance_number, self.zone_index)?.pop().unwrap_or_default();
        tokens.sort_unstable();
        Ok(tokens.into_iter().filter(|token| !taken.contains(token)).take(count).collect())
    }

    /// Whether the instance may join, which requires that its predecessor has tokens.
    pub fn can_join(&self, ring: &Desc) -> Result<(), SpreadMinimizingError> {
        let Some(previous_number) = self.instance_number.checked_sub(1).filter(|_| self.can_join_enabled)
        else {
            return Ok(());
        };
        let id = format!("{}{previous_number}", self.prefix);
        if ring.ingesters.get(&id).is_some_and(|entry| !entry.tokens.is_empty()) {
            Ok(())
        } else {
            Err(SpreadMinimizingError::MissingPreviousInstance(id))
        }
    }
}

/// The unsorted tokens of instances 0 to `last_instance`. Each instance takes its share from those before it.
pub(super) fn tokens_of_all_instances(
    last_instance: usize,
    zone: u32,
) -> Result<Vec<Vec<u32>>, SpreadMinimizingError> {
    let token_spacing = (TOTAL_TOKENS / TOKENS_PER_INSTANCE as u64) as u32 / MAX_ZONES * MAX_ZONES;
    let first_tokens: Vec<u32> = (0..TOKENS_PER_INSTANCE as u32).map(|i| i * token_spacing + zone).collect();
    let mut previous = first_tokens[first_tokens.len() - 1];
    let first_heap = first_tokens.iter().map(|&token| {
        let range = OwnershipItem::new(token_distance(previous, token), TokenRange { token, previous });
        previous = token;
        range
    });
    let mut ranges_by_instance: Vec<BinaryHeap<OwnershipItem<TokenRange>>> = vec![first_heap.collect()];
    let mut instances = BinaryHeap::from([OwnershipItem::new(TOTAL_TOKENS, 0usize)]);

    for instance in 1..=last_instance {
        let optimal_ownership = TOTAL_TOKENS as f64 / (instance + 1) as f64;
        let mut owned_key_count = 0u64;
        let mut own_ranges = Vec::with_capacity(TOKENS_PER_INSTANCE);
        let mut skipped_owners = Vec::new();
        while own_ranges.len() < TOKENS_PER_INSTANCE {
            let remaining_token_count = (TOKENS_PER_INSTANCE - own_ranges.len()) as u32;
            let share = ((optimal_ownership - owned_key_count as f64) as u32 / remaining_token_count)
                / MAX_ZONES
                * MAX_ZONES;
            let no_room = || SpreadMinimizingError::NoRoom { token: own_ranges.len() + 1, instance, zone };
            let mut largest_owner = match instances.peek_mut() {
                Some(largest_owner) if largest_owner.ownership > u64::from(share) => largest_owner,
                _ => return Err(no_room()),
            };
            let Some(mut widest_range) = ranges_by_instance[largest_owner.item].peek_mut() else {
                return Err(no_room());
            };
            if widest_range.ownership <= u64::from(share) {
                drop(widest_range);
                skipped_owners.push(std::collections::binary_heap::PeekMut::pop(largest_owner));
                continue;
            }
            let TokenRange { token, previous } = widest_range.item;
            let new_token = split_range(previous, share).ok_or_else(no_room)?;
            own_ranges.push(OwnershipItem::new(
                token_distance(previous, new_token),
                TokenRange { token: new_token, previous },
            ));
            let remainder = token_distance(new_token, token);
            let transferred = widest_range.ownership - remainder;
            owned_key_count += transferred;
            *widest_range = OwnershipItem::new(remainder, TokenRange { token, previous: new_token });
            largest_owner.ownership -= transferred;
        }
        instances.extend(skipped_owners);
        instances.push(OwnershipItem::new(owned_key_count, instance));
        ranges_by_instance.push(own_ranges.into());
    }
    let into_tokens = |heap: BinaryHeap<OwnershipItem<TokenRange>>| {
        heap.into_iter().map(|range| range.item.token).collect::<Vec<_>>()
    };
    Ok(ranges_by_instance.into_iter().map(into_tokens).collect())
}

/// Returns a new token that owns `share` keys after `previous`. Near the end of the token space, the token
/// wraps around early to leave room for its copies in the other zones.
fn split_range(previous: u32, share: u32) -> Option<u32> {
    if share < MAX_ZONES {
        return None;
    }
    let room = MAX_TOKEN.wrapping_sub(previous);
    Some(if room < share { share - room } else { previous.wrapping_add(share) })
}

/// The range of keys from the `previous` token up to `token`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct TokenRange {
    token: u32,
    previous: u32,
}

/// An item and the number of keys that it owns. Ordered by that number, then by item, so that a heap yields
/// the largest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct OwnershipItem<T> {
    ownership: u64,
    item: T,
}

impl<T> OwnershipItem<T> {
    fn new(ownership: u64, item: T) -> Self {
        Self { ownership, item }
    }
}

impl<T: Ord> Ord for OwnershipItem<T> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.ownership.cmp(&other.ownership).then_with(|| self.item.cmp(&other.item))
    }
}

impl<T: Ord> PartialOrd for OwnershipItem<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}
