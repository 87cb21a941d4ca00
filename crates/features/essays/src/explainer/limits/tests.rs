//! Holds the figures to a real Loki 3.7.6, which had their tokens and got their pushes.

use serde_json::{Value, json};

use super::{rate, streams};
use crate::explainer::{Explanation, explain};

const OK: u16 = 204;
const TOO_MANY_REQUESTS: u16 = 429;

fn recording() -> Value {
    serde_json::from_str(include_str!("../../../../../../tests/fixtures/limits.json")).unwrap()
}

fn draw(query: &str) -> Explanation {
    explain(query, 640.0).unwrap()
}

#[test]
fn the_same_streams_are_refused_as_in_a_real_loki() {
    let mut admission = streams::empty_cluster(6).unwrap();
    admission.send_all(16);

    let statuses: Vec<_> =
        admission.streams.iter().map(|it| if it.is_refused { TOO_MANY_REQUESTS } else { OK }).collect();
    let held: Vec<_> = admission.held.iter().map(Vec::len).collect();
    let tokens = admission.ring.topology().tokens();

    assert_eq!(json!({ "tokens": tokens, "statuses": statuses, "held": held }), recording()["streams"]);
}

#[test]
fn the_same_pushes_are_over_the_rate_as_in_a_real_loki() {
    for (name, is_spread) in [("to_one", false), ("spread", true)] {
        let mut statuses = [0; 36];
        for (number, fits) in rate::run(3, is_spread).into_iter().flat_map(|bucket| bucket.pushes) {
            statuses[number] = if fits { OK } else { TOO_MANY_REQUESTS };
        }

        assert_eq!(json!(statuses[..]), recording()["rate"][name]);
    }

    let caption = draw("idea=rate").caption;
    assert!(caption.starts_with("15 of 36") && caption.contains("(limit: 1398101 bytes/sec)"), "{caption}");
}

#[test]
fn refusals_begin_below_the_limit_and_end_above_it() {
    for (users, accepted) in [(8, 48), (9, 52), (10, 54), (16, 63)] {
        assert_eq!(draw(&format!("idea=cardinality&users={users}")).answer, accepted.to_string());
    }
}

#[test]
fn any_number_of_ingesters_has_the_same_places_in_all() {
    for count in 3..=6 {
        assert_eq!(streams::empty_cluster(count).unwrap().share * count, 180);
    }
}

#[test]
fn metadata_only_helps_once_the_old_streams_are_flushed() {
    let accepted = ["label", "moved", "metadata"].map(|it| draw(&format!("idea=metadata&user={it}")).answer);

    assert_eq!(accepted, ["63", "0", "6"]);
}

#[test]
fn every_mark_stays_in_the_picture() {
    let streams = (3..=6).map(|count| format!("idea=cardinality&users=16&ingesters={count}"));
    let others = ["idea=metadata&user=moved", "idea=rate&distributors=4&pushes=spread"].map(String::from);

    for query in streams.chain(others) {
        for width in [280.0, 350.0, 560.0, 720.0] {
            let svg = explain(&query, width).unwrap().svg;
            let first_numbers = |after| {
                let numbers = svg.split(after).skip(1).filter_map(|rest| rest.split(['"', ' ']).next());
                numbers.filter_map(|number| number.parse::<f64>().ok())
            };
            let mut xs = first_numbers(" cx=\"").chain(first_numbers(" d=\"M"));

            assert!(xs.all(|x| (0.0..=width).contains(&x)), "{query} at {width}");
        }
    }
}
