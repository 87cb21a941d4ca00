//! How many ingesters each zone has.

use crate::base::text::list;
use crate::whatif::{Asked, Choice, Knob, WhatifError};

/// The number of zones that copies are spread over.
pub(crate) const ZONES: Knob =
    Knob::new("zones", "zones", Choice::Number(0, 7), "0").offering(&["0", "2", "3"]);
/// Empty for zones of the same size.
pub(crate) const SIZES: Knob =
    Knob::new("zone_sizes", "ingesters in each zone", Choice::Text { offers: Vec::new }, "");

/// So many ingesters in so many zones, as evenly as possible.
pub(crate) fn even(ingesters: usize, zones: usize) -> Vec<usize> {
    (0..zones).map(|zone| (ingesters + zones - 1 - zone) / zones).filter(|size| *size > 0).collect()
}

/// The number of ingesters in each zone; none without zones.
pub(crate) fn sizes(asked: &Asked) -> Result<Vec<usize>, WhatifError> {
    let (ingesters, zones) = (asked.number("ingesters"), asked.number(ZONES.name));
    let text = asked.text(SIZES.name);
    if text.is_empty() {
        return Ok(even(ingesters, zones));
    }
    let size = |size: &str| size.trim().parse::<usize>().ok().filter(|size| (1..=ingesters).contains(size));
    let sizes = text.split(',').map(size).collect::<Option<Vec<_>>>();
    let allowed = match (&asked.ring, zones) {
        (Some(_), _) => "nothing, because the ring of the page has its own zones".to_owned(),
        (None, 0 | 1) => format!("sizes only if there are zones, and `zones` is {zones}"),
        (None, zones) => {
            if let Some(sizes) =
                sizes.filter(|all| all.len() == zones && all.iter().sum::<usize>() == ingesters)
            {
                return Ok(sizes);
            }
            let even = Vec::from_iter(even(ingesters, zones).iter().map(ToString::to_string));
            format!("{zones} numbers that add up to {ingesters} ingesters, such as {}", even.join(","))
        }
    };
    let value = text.chars().take(40).collect();
    Err(WhatifError::Value { name: SIZES.name.into(), value, allowed })
}

/// The zone of each ingester. They are dealt out in turn, as in the simulator.
pub(crate) fn dealt(sizes: &[usize]) -> Vec<usize> {
    let mut left = sizes.to_vec();
    let mut dealt = Vec::new();
    while left.iter().any(|left| *left > 0) {
        for (zone, left) in left.iter_mut().enumerate().filter(|(_, left)| **left > 0) {
            *left -= 1;
            dealt.push(zone);
        }
    }
    dealt
}

/// `6, 3 and 1`, if zones differ in size.
pub(crate) fn unequal(sizes: &[usize]) -> Option<String> {
    let (least, most) = (sizes.iter().min()?, sizes.iter().max()?);
    (most > least).then(|| list(&Vec::from_iter(sizes.iter().map(ToString::to_string))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ingesters_are_dealt_out_in_turn_until_a_zone_is_full() {
        assert_eq!((even(10, 3), even(1, 2), even(5, 0)), (vec![4, 3, 3], vec![1], Vec::new()));
        assert_eq!(dealt(&even(7, 3)), Vec::from_iter((0..7).map(|place| place % 3)));
        assert_eq!(dealt(&[3, 1, 1]), [0, 1, 2, 0, 0]);
    }
}
