//! Links and settings: each value is taken or refused.

use super::*;

#[test]
fn a_link_asks_what_it_says_or_is_refused() {
    let of =
        |query: &str| Asked::from_link(&format!("https://example.org/whatif/lose-ingesters.html?{query}"));
    let asked = of("ingesters=9&zones=2&lost=1#numbers").unwrap();
    assert_eq!(["ingesters", "zones", "lost"].map(|name| asked.text(name)), ["9", "2", "1"]);
    for (query, says) in
        [("zones=9", "from 0 to 7"), ("ingester=9", "replication_factor"), ("lost=%ff", "lost")]
    {
        assert!(of(query).unwrap_err().to_string().contains(says), "{query}");
    }
    let wrong =
        |settings: &[(&str, &str)]| self::asked("lose-ingesters", settings).jobs().unwrap_err().to_string();
    assert!(wrong(&[("zones", "3"), ("zone_sizes", "6,3")]).contains("4,3,3"));
    assert!(wrong(&[("zone_sizes", "6,3,1")]).contains("zones"));
    let zones =
        on_ring(&["a ACTIVE", "b ACTIVE", "c ACTIVE"], &[]).set("zones", "2").unwrap_err().to_string();
    assert!(zones.contains("0 or 3"), "{zones}");
}

#[test]
fn any_number_in_its_range_is_a_point_of_the_axis() {
    for (name, setting, value) in
        [("heartbeats", "heartbeat_timeout", "45"), ("size", "nodes", "7"), ("hot-stream", "shards", "5")]
    {
        let mut asked = asked(name, &[(setting, value)]);
        asked.runs = asked.runs.min(1);
        let answer = asked.answer().unwrap();
        assert_eq!(answer.points[answer.marked].at, value);
        let at = answer.points.iter().map(|point| point.at.parse::<usize>().unwrap());
        assert!(at.is_sorted_by(|one, next| one < next), "{name}");
    }
}
