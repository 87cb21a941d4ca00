//! Computes how many ingesters each zone has, and which zone each ingester is in.

use ringside_engine::base::text::format_list;

use crate::{AllowedValues, Parameter, WhatIfQuery, WhatifError};

/// The parameter for the number of zones that replicas are spread over.
pub(crate) const ZONES: Parameter =
    Parameter::new("zones", "zones", AllowedValues::Number(0, 7), "0").with_suggestions(&["0", "2", "3"]);
/// The parameter for the number of ingesters in each zone; one number applies to every zone, and an empty
/// value means zones of equal size.
pub(crate) const ZONE_SIZES: Parameter =
    Parameter::text("zone_sizes", "ingesters in each zone", Vec::new, "");

/// Divides the ingesters among the zones as evenly as possible, and omits empty zones.
pub(crate) fn even_zone_sizes(ingester_count: usize, zone_count: usize) -> Vec<usize> {
    (0..zone_count)
        .map(|zone| (ingester_count + zone_count - 1 - zone) / zone_count)
        .filter(|size| *size > 0)
        .collect()
}

/// Reads the number of ingesters in each zone from the query's parameters; empty without zones.
pub(crate) fn parse_zone_sizes(query: &WhatIfQuery) -> Result<Vec<usize>, WhatifError> {
    let (ingester_count, zone_count) = (query.number_value("ingesters"), query.number_value(ZONES.name));
    let text = query.text_value(ZONE_SIZES.name);
    if text.is_empty() {
        return Ok(even_zone_sizes(ingester_count, zone_count));
    }
    let size =
        |size: &str| size.trim().parse::<usize>().ok().filter(|size| (1..=ingester_count).contains(size));
    let sizes = text.split(',').map(size).collect::<Option<Vec<_>>>();
    let sizes = sizes.map(|sizes| if sizes.len() == 1 { sizes.repeat(zone_count) } else { sizes });
    let expected = match (&query.ring, zone_count) {
        (Some(_), _) => "nothing, because the ring of the page has its own zones".to_owned(),
        (None, 0 | 1) => format!("sizes only if there are zones, and `zones` is {zone_count}"),
        (None, zone_count) => {
            if let Some(sizes) = sizes
                .filter(|parsed| parsed.len() == zone_count && parsed.iter().sum::<usize>() == ingester_count)
            {
                return Ok(sizes);
            }
            let example: Vec<_> =
                even_zone_sizes(ingester_count, zone_count).iter().map(ToString::to_string).collect();
            format!(
                "{zone_count} numbers that add up to {ingester_count} ingesters, such as {}",
                example.join(",")
            )
        }
    };
    let value = text.chars().take(40).collect();
    Err(WhatifError::Value { name: ZONE_SIZES.name.into(), value, allowed: expected })
}

/// The zone of each ingester. Zones are assigned round-robin, as in the simulator.
pub(crate) fn assign_zones(sizes: &[usize]) -> Vec<usize> {
    let mut remaining = sizes.to_vec();
    let mut assignment = Vec::new();
    while remaining.iter().any(|count| *count > 0) {
        for (zone, count) in remaining.iter_mut().enumerate().filter(|(_, count)| **count > 0) {
            *count -= 1;
            assignment.push(zone);
        }
    }
    assignment
}

/// Lists the sizes as `6, 3 and 1`, or returns `None` if all are equal.
pub(crate) fn format_unequal_sizes(sizes: &[usize]) -> Option<String> {
    let (min, max) = (sizes.iter().min()?, sizes.iter().max()?);
    (max > min).then(|| format_list(&sizes.iter().map(ToString::to_string).collect::<Vec<_>>()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zones_are_assigned_round_robin_until_full() {
        assert_eq!(
            (even_zone_sizes(10, 3), even_zone_sizes(1, 2), even_zone_sizes(5, 0)),
            (vec![4, 3, 3], vec![1], Vec::new())
        );
        assert_eq!(assign_zones(&even_zone_sizes(7, 3)), (0..7).map(|index| index % 3).collect::<Vec<_>>());
        assert_eq!(assign_zones(&[3, 1, 1]), [0, 1, 2, 0, 0]);
    }
}
