//! Which of Loki's rings a page shows: its path says so; a page that was copied without one, its instances.

use super::access::address;
use super::endpoints::ring::RingPage;
use crate::base::query;
use crate::dskit::lifecycle::RingKind;

/// A ring that keeps no streams.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OtherRing {
    /// `None` if the page doesn't give away which: those of compactors, query schedulers and distributors look alike.
    pub kind: Option<RingKind>,
    pub page: RingPage,
}

/// The ring that is shown at an address or path, if that says it.
pub fn at(address: &str) -> Option<RingKind> {
    let query = address.split_once('?').map_or("", |(_, query)| query);
    if let Some((_, key)) = query::read(query).find(|(name, _)| *name == "viewKey") {
        let key = key.unwrap_or_default();
        let is_its = |kind: &RingKind| [false, true].map(|common| kind.preset(common).key).contains(&&*key);
        return RingKind::ALL.into_iter().find(is_its);
    }
    let (_, path) = address::split(address);
    let page = |kind: &RingKind| kind.preset(false).page;
    RingKind::ALL.into_iter().filter(|kind| path.ends_with(page(kind))).max_by_key(|kind| page(kind).len())
}

/// The ring that a page shows which came from this address, if that is known.
pub fn of(address: &str, page: &RingPage) -> Option<RingKind> {
    at(address).or_else(|| by_instances(page))
}

/// Ingesters have many tokens and seldom the name of something else.
fn by_instances(page: &RingPage) -> Option<RingKind> {
    let instances = &page.desc.ingesters;
    // A name may hold another one: `pattern-ingester`.
    let mut kinds = RingKind::ALL.to_vec();
    kinds.sort_by_key(|kind| std::cmp::Reverse(kind.name().len()));
    let is_named =
        |kind: &RingKind| *kind != RingKind::Ui && instances.keys().all(|id| id.contains(kind.name()));
    if instances.is_empty() {
        return Some(RingKind::Ingester);
    }
    if let Some(kind) = kinds.into_iter().find(is_named) {
        return Some(kind);
    }
    // Distributors are never called at the address in their entry, so it has no port.
    if instances.values().all(|instance| instance.addr.ends_with(":0")) {
        return Some(RingKind::Distributor);
    }
    let has_one_token = instances.values().all(|instance| instance.tokens.len() == 1);
    (!has_one_token).then_some(RingKind::Ingester)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::endpoints::ring;

    #[test]
    fn an_address_says_which_ring_it_shows() {
        for (address, kind) in [
            ("http://loki:3100/ring", Some(RingKind::Ingester)),
            ("http://compactor/ring", Some(RingKind::Ingester)),
            ("http://gw/x/compactor/ring/?tokens=true", Some(RingKind::Compactor)),
            ("/ingest-limits-frontend/ring", Some(RingKind::IngestLimitsFrontend)),
            ("/memberlist?viewKey=collectors%2Fscheduler&format=json", Some(RingKind::Scheduler)),
            ("/memberlist?viewKey=collectors/ring", Some(RingKind::Ingester)),
            ("/memberlist?viewKey=collectors/usagestats_token", None),
            ("", None),
        ] {
            assert_eq!(at(address), kind, "{address}");
        }
    }

    #[test]
    fn a_page_without_an_address_is_known_by_its_instances() {
        let kind = |entries: &[(&str, &str, &str)]| {
            let shard = |(id, address, tokens): &(&str, &str, &str)| {
                format!(r#"{{"id":"{id}","state":"ACTIVE","address":"{address}","tokens":[{tokens}]}}"#)
            };
            let shards = Vec::from_iter(entries.iter().map(shard)).join(",");
            by_instances(&ring::parse(&format!(r#"{{"shards":[{shards}]}}"#)).unwrap())
        };
        assert_eq!(kind(&[("loki-0", "a:9095", "1,2")]), Some(RingKind::Ingester));
        assert_eq!(kind(&[("loki-0", "a:9095", "1"), ("loki-1", "b:9095", "2")]), None);
        assert_eq!(kind(&[("loki-0", "a:0", "1")]), Some(RingKind::Distributor));
        assert_eq!(kind(&[("loki-pattern-ingester-0", "a:9095", "1,2")]), Some(RingKind::PatternIngester));
        assert_eq!(kind(&[("loki-index-gateway-0", "a:9095", "1,2")]), Some(RingKind::IndexGateway));
        assert_eq!(kind(&[]), Some(RingKind::Ingester));
    }
}
