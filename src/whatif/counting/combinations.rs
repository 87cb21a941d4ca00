//! The ways to lose some of all ingesters. Ingesters are bits, in the order of their names.

use crate::base::prng::Prng;

/// The ingesters at these places.
pub(crate) fn bits(places: &[usize]) -> u128 {
    places.iter().fold(0, |bits, place| bits | 1 << place)
}

/// All ways to lose `count` of `all` if there are at most `most`, else `drawn` random ones; and whether these are all.
pub(crate) fn ways(all: &[usize], count: usize, most: usize, drawn: usize, seed: u64) -> (Vec<u128>, bool) {
    let total = (0..count).fold(1.0, |ways, one| ways * (all.len() - one) as f64 / (one + 1) as f64);
    if total > most as f64 {
        let mut prng = Prng::stream(seed, "losses", count as u64);
        let mut draw = || {
            let mut lost = 0_u128;
            while (lost.count_ones() as usize) < count {
                lost |= 1 << all[prng.index(all.len())];
            }
            lost
        };
        return ((0..drawn).map(|_| draw()).collect(), false);
    }
    let mut ways = Vec::with_capacity(total as usize);
    let mut places = Vec::from_iter(0..count);
    loop {
        ways.push(places.iter().fold(0, |lost, place| lost | 1_u128 << all[*place]));
        // The next one in order: the last place that can still move does.
        let Some(moved) = (0..count).rev().find(|place| places[*place] < all.len() - count + place) else {
            return (ways, true);
        };
        places[moved] += 1;
        for place in moved + 1..count {
            places[place] = places[place - 1] + 1;
        }
    }
}

/// One way to lose `count` of `all` for each number of zones that can be hit, and each first one of them. Random ways miss the
/// rare ones, in which all are in the same zone.
pub(crate) fn by_zone(all: &[usize], count: usize, zones: &[u128]) -> Vec<u128> {
    let (all, count) = (bits(all), count as u32);
    let lowest = |set: u128| set & set.wrapping_neg();
    let way = |first: usize, hit: usize| {
        let hit = (0..hit).map(|next| zones[(first + next) % zones.len()] & all);
        let (mut lost, pool) = hit.fold((0, 0), |(lost, pool), zone| (lost | lowest(zone), pool | zone));
        while lost.count_ones() < count {
            let next = lowest(pool & !lost);
            if next == 0 {
                return None;
            }
            lost |= next;
        }
        Some(lost)
    };
    let most = zones.len().min(count as usize);
    (0..zones.len()).flat_map(|first| (1..=most).filter_map(move |hit| way(first, hit))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_ways_are_found_once_and_each_number_of_zones_is_hit() {
        let all = Vec::from_iter(0..9);
        let (mut found, is_all) = ways(&all, 4, 1000, 0, 1);
        found.sort_unstable();
        found.dedup();
        assert_eq!((found.len(), is_all), (126, true));
        let zones = [bits(&[0, 3, 6]), bits(&[1, 4, 7]), bits(&[2, 5, 8])];
        let hit = |lost: u128| zones.iter().filter(|zone| *zone & lost != 0).count();
        for count in 1..=9 {
            let mut seen = Vec::from_iter(by_zone(&all, count, &zones).into_iter().map(|lost| {
                assert_eq!(lost.count_ones() as usize, count);
                hit(lost)
            }));
            seen.sort_unstable();
            seen.dedup();
            assert_eq!(seen, Vec::from_iter(count.div_ceil(3)..=count.min(3)), "{count}");
        }
    }
}
