//! The URL state of My cluster: the addresses to poll, the interval, and the ring settings that `/ring`
//! responses don't include.

use std::time::Duration;

use leptos::prelude::*;
use ringside_cluster::access::address;
use ringside_cluster::settings::RingSettings;
use ringside_engine::base::go::duration;
use ringside_engine::base::query;

use crate::session::ClusterSession;

#[derive(Default)]
pub(crate) struct UrlState {
    pub(crate) addresses: Vec<String>,
    pub(crate) interval: Option<Duration>,
    pub(crate) settings: RingSettings,
    pub(crate) focuses_field: bool,
    /// Whether to follow the cluster that the site's own server lists.
    pub(crate) is_following: bool,
}

impl UrlState {
    pub(crate) fn parse(hash: &str) -> Self {
        let query = hash.split_once('?').map_or("", |(_, query)| query);
        let mut state = Self { settings: RingSettings::from_query(query), ..Self::default() };
        for (name, value) in query::decode(query) {
            match (name, value) {
                ("url", Some(value)) if state.addresses.len() < address::MAX_ADDRESSES_IN_LINK => {
                    state.addresses.extend(address::complete_address(&value).ok());
                }
                // The example to open if the link has no settings.
                ("or", Some(example)) if state.settings == RingSettings::default() => {
                    state.settings.sample = example
                }
                ("every", Some(value)) => state.interval = duration::parse(&value).ok(),
                ("connect", Some(_)) => state.focuses_field = true,
                ("discover", Some(value)) => state.is_following = value == "1",
                _ => {}
            }
        }
        state
    }
}

/// Formats the URL hash that `UrlState::parse` reads.
pub(crate) fn format_hash(session: ClusterSession) -> String {
    let (addresses, interval) = (session.polled_addresses(), duration::format(session.poll_interval.get()));
    let mut pairs: Vec<_> = addresses.iter().map(|address| ("url", &**address)).collect();
    pairs.extend(session.is_following().then_some(("discover", "1")));
    if interval != "5s" {
        pairs.push(("every", &interval));
    }
    let mut parts = vec![query::encode(pairs), session.settings.with(RingSettings::to_query)];
    parts.retain(|part| !part.is_empty());
    if parts.is_empty() { "/cluster".to_owned() } else { format!("/cluster?{}", parts.join("&")) }
}
