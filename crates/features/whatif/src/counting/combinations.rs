//! Enumerates or samples sets of lost ingesters. A set is a bit set, with the bits in the order of the
//! ingesters' names.

use ringside_engine::base::prng::Prng;

pub(crate) fn to_bit_set(indices: &[usize]) -> u128 {
    indices.iter().fold(0, |bits, index| bits | 1 << index)
}

/// Returns all ways to lose `count` of `ingesters` if there are at most `max_exhaustive`, and otherwise
/// `sample_size` random ones. The returned flag is true if the list is exhaustive.
pub(crate) fn loss_combinations(
    ingesters: &[usize],
    lost_count: usize,
    max_exhaustive: usize,
    sample_size: usize,
    seed: u64,
) -> (Vec<u128>, bool) {
    let combination_count =
        (0..lost_count).fold(1.0, |product, i| product * (ingesters.len() - i) as f64 / (i + 1) as f64);
    if combination_count > max_exhaustive as f64 {
        let mut prng = Prng::stream(seed, "losses", lost_count as u64);
        let mut sample_loss = || {
            let mut lost = 0_u128;
            while (lost.count_ones() as usize) < lost_count {
                lost |= 1 << ingesters[prng.index(ingesters.len())];
            }
            lost
        };
        return ((0..sample_size).map(|_| sample_loss()).collect(), false);
    }
    let mut combinations = Vec::with_capacity(combination_count as usize);
    let mut indices: Vec<_> = (0..lost_count).collect();
    loop {
        combinations.push(indices.iter().fold(0, |lost, index| lost | 1_u128 << ingesters[*index]));
        // Advance to the next combination in lexicographic order by incrementing the last index that can
        // still grow.
        let Some(pivot) =
            (0..lost_count).rev().find(|index| indices[*index] < ingesters.len() - lost_count + index)
        else {
            return (combinations, true);
        };
        indices[pivot] += 1;
        for index in pivot + 1..lost_count {
            indices[index] = indices[index - 1] + 1;
        }
    }
}

/// Returns one way to lose `lost_count` of `ingesters` for each number of affected zones and each starting
/// zone. This complements random sampling, which misses the rare cases in which all lost ingesters are in the
/// same zone. `zones` holds each zone's ingesters as a bit set.
pub(crate) fn losses_by_zone_count(ingesters: &[usize], lost_count: usize, zones: &[u128]) -> Vec<u128> {
    let (ingesters, lost_count) = (to_bit_set(ingesters), lost_count as u32);
    let lowest_bit = |set: u128| set & set.wrapping_neg();
    let loss_for = |first_zone: usize, zone_count: usize| {
        let hit_zones = (0..zone_count).map(|offset| zones[(first_zone + offset) % zones.len()] & ingesters);
        let (mut lost, candidates) =
            hit_zones.fold((0, 0), |(lost, candidates), zone| (lost | lowest_bit(zone), candidates | zone));
        while lost.count_ones() < lost_count {
            let next = lowest_bit(candidates & !lost);
            if next == 0 {
                return None;
            }
            lost |= next;
        }
        Some(lost)
    };
    let max_zones = zones.len().min(lost_count as usize);
    (0..zones.len())
        .flat_map(|first_zone| (1..=max_zones).filter_map(move |zone_count| loss_for(first_zone, zone_count)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn combinations_are_unique_and_cover_each_zone_count() {
        let ingesters: Vec<_> = (0..9).collect();
        let (mut combinations, is_exhaustive) = loss_combinations(&ingesters, 4, 1000, 0, 1);
        combinations.sort_unstable();
        combinations.dedup();
        assert_eq!((combinations.len(), is_exhaustive), (126, true));
        let zones = [to_bit_set(&[0, 3, 6]), to_bit_set(&[1, 4, 7]), to_bit_set(&[2, 5, 8])];
        let zones_hit = |lost: u128| zones.iter().filter(|zone| *zone & lost != 0).count();
        for count in 1..=9 {
            let mut zone_counts: Vec<_> = losses_by_zone_count(&ingesters, count, &zones)
                .into_iter()
                .map(|lost| {
                    assert_eq!(lost.count_ones() as usize, count);
                    zones_hit(lost)
                })
                .collect();
            zone_counts.sort_unstable();
            zone_counts.dedup();
            assert_eq!(zone_counts, (count.div_ceil(3)..=count.min(3)).collect::<Vec<_>>(), "{count}");
        }
    }
}
