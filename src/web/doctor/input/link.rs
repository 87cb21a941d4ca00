//! The page's address: what it watches, how often, and the settings that no ring page shows.

use std::collections::BTreeSet;
use std::time::Duration;

use super::examples;
use crate::base::go::duration;
use crate::base::query;
use crate::cluster::access::address;
use crate::cluster::settings::Settings;

/// What an address says.
#[derive(Default)]
pub(crate) struct Link {
    pub(crate) addresses: Vec<String>,
    pub(crate) interval: Option<Duration>,
    pub(crate) settings: Settings,
    /// Whether it invites to enter an address.
    pub(crate) connects: bool,
}

impl Link {
    pub(crate) fn read(hash: &str) -> Self {
        let (route, query) = hash.split_once('?').unwrap_or((hash, ""));
        let mut link = Self { settings: Settings::from_query(query), ..Self::default() };
        if route.trim_matches('/') == "ring" && link.settings == Settings::default() {
            examples::FIRST.clone_into(&mut link.settings.sample);
        }
        for (name, value) in query::read(query) {
            match (name, value) {
                ("url", Some(value)) if link.addresses.len() < address::MOST_IN_LINK => {
                    link.addresses.extend(address::complete(&value).ok());
                }
                ("every", Some(value)) => link.interval = duration::parse(&value).ok(),
                ("connect", Some(_)) => link.connects = true,
                _ => {}
            }
        }
        link
    }
}

/// Whether an address, without its `#`, is that of this page. Once there were three pages, whose links still work.
pub(in crate::web) fn is_here(hash: &str) -> bool {
    matches!(
        hash.split('?').next().unwrap_or_default().trim_matches('/'),
        "cluster" | "doctor" | "live" | "ring"
    )
}

pub(crate) fn write(
    addresses: &BTreeSet<String>,
    interval: Duration,
    settings: &str,
    connects: bool,
) -> String {
    let interval = duration::format(interval);
    let mut pairs = Vec::from_iter(addresses.iter().map(|address| ("url", &**address)));
    pairs.extend(connects.then_some(("connect", "1")));
    if interval != "5s" {
        pairs.push(("every", &interval));
    }
    let own = query::write(pairs);
    let parts = Vec::from_iter([own.as_str(), settings].into_iter().filter(|part| !part.is_empty()));
    match parts.is_empty() {
        true => "/cluster".to_owned(),
        false => format!("/cluster?{}", parts.join("&")),
    }
}
