//! Picks the error that stands for a stretch of failed requests.

use std::collections::BTreeMap;
use std::net::SocketAddr;

/// The earliest is often just a connection error. Of equally frequent ones, the latest wins.
pub(crate) fn most_frequent_error<'e>(errors: impl Iterator<Item = &'e str>) -> Option<String> {
    let mut counts = BTreeMap::new();
    for (index, error) in errors.enumerate() {
        let (count, last_index) = counts.entry(without_addresses(error)).or_insert((0, 0));
        *count += 1;
        *last_index = index;
    }
    counts.into_iter().max_by_key(|(_, rank)| *rank).map(|(error, _)| error)
}

/// The simulation's addresses mean nothing to a reader, and would make equal errors differ.
fn without_addresses(error: &str) -> String {
    let error = error.split_once(" - unhealthy instances: ").map_or(error, |(cause, _)| cause);
    let mut text = String::new();
    for word in error.split(' ') {
        let bare = word.trim_end_matches([':', ',']);
        if bare.parse::<SocketAddr>().is_ok() {
            text += &word[bare.len()..];
        } else {
            text.extend([if text.is_empty() { "" } else { " " }, word]);
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_that_only_differ_in_their_addresses_count_together() {
        let refused = "dial tcp 10.0.0.1:9095: connect: connection refused";
        let too_few = |address| format!("could only find 1 - unhealthy instances: {address},10.0.0.9:9095");
        let others = ["10.0.0.1:9095", "10.0.0.2:9095", "10.0.0.3:9095"].map(too_few);
        let errors = [refused, refused].into_iter().chain(others.iter().map(String::as_str));

        assert_eq!(most_frequent_error(errors).unwrap(), "could only find 1");
        assert_eq!(
            most_frequent_error([refused].into_iter()).unwrap(),
            "dial tcp: connect: connection refused"
        );
    }
}
