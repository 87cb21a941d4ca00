//! Consul or etcd, which keep the rings of some clusters, when they aren't responding.

use super::template::{Cause, clock};
use crate::doctor::finding::templates::Words;
use crate::doctor::logs::analysis::Analysis;

/// Where Loki looks for Consul if no store is set.
pub(super) const DEFAULT_STORE: &str = "localhost:8500";

/// If no line complains about a store for this many seconds, it responds again.
const SETTLED: i64 = 45;

pub(super) fn find(analysis: &Analysis<'_>) -> Option<Cause> {
    let (address, store) = analysis.signs.stores.iter().max_by_key(|(_, store)| store.count)?;
    let end = analysis.end_of(store.process);
    let is_over = end.zip(store.last).is_some_and(|(end, last)| last.plus(SETTLED) < end);
    let kind = match address.as_str() {
        known @ ("etcd" | "DynamoDB") => known,
        address if address.ends_with(":2379") => "etcd",
        _ => "Consul",
    };
    let place = if address.contains(':') { format!(" at {address}") } else { String::new() };
    let is_default = ["localhost:", "127.0.0.1:", "[::1]:"].iter().any(|host| address.starts_with(host));
    let name = match (is_default && kind == "Consul", is_over) {
        (true, false) => "store/default",
        (true, true) => "store/default-before",
        (false, false) => "store",
        (false, true) => "store/before",
    };
    let silent = match store.first {
        Some(_) => format!("hasn\u{2019}t responded{}", clock("since", store.first)),
        None => "isn\u{2019}t responding".to_owned(),
    };
    let words: &Words<'_> = &[
        ("store", &format!("{kind}{place}")),
        ("silent", &silent),
        ("from", &clock("from", store.first)),
        ("to", &clock("to", store.last)),
        ("error", &store.error),
    ];
    Some(Cause::new(name, words).at(store.first, store.last).with_lines(analysis, None))
}
