//! Decides whether a run's answer confirms what a quiz or a goal claims.

use ringside_engine::base::numbers::parse_number;

/// A claim is a word, or a range of numbers such as `5..25`.
pub fn holds(claim: &str, answer: &str) -> bool {
    let range = claim.split_once("..").and_then(|(from, to)| Some(parse_number(from)?..=parse_number(to)?));
    range.zip(parse_number(answer)).map_or(claim == answer, |(range, number)| range.contains(&number))
}
