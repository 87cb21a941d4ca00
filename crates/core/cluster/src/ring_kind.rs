//! Detects which of Loki's rings a response shows: from its URL path or, if it was pasted without one, from
//! its instances.

use ringside_engine::base::{query, sort};
use ringside_engine::dskit::lifecycle::RingKind;

use super::access::address;
use super::endpoints::ring::RingPage;

/// A ring other than the ingester ring; it stores no streams.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OtherRing {
    /// `None` if the response doesn't reveal the kind: the rings of compactors, query schedulers and
    /// distributors look alike.
    pub kind: Option<RingKind>,
    pub page: RingPage,
}

/// The kind of ring that a URL or path serves; `None` if neither its path nor its `viewKey` parameter
/// identifies one.
pub(crate) fn from_address(address: &str) -> Option<RingKind> {
    let query = address.split_once('?').map_or("", |(_, query)| query);
    if let Some((_, key)) = query::decode(query).find(|(name, _)| *name == "viewKey") {
        let key = key.unwrap_or_default();
        let has_key = |kind: &RingKind| {
            [false, true].map(|uses_common_ring| kind.preset(uses_common_ring).key).contains(&&*key)
        };
        return RingKind::ALL.into_iter().find(has_key);
    }
    let (_, path) = address::split_origin(address);
    let page_path = |kind: &RingKind| kind.preset(false).page;
    RingKind::ALL
        .into_iter()
        .filter(|kind| path.ends_with(page_path(kind)))
        .max_by_key(|kind| page_path(kind).len())
}

/// The kind of ring in `page`, which was fetched from `address`; `None` if neither identifies it.
pub fn detect(address: &str, page: &RingPage) -> Option<RingKind> {
    from_address(address).or_else(|| from_instances(page))
}

/// Guesses the kind of ring from its instances. Ingesters have many tokens, and are rarely named after
/// another component.
fn from_instances(page: &RingPage) -> Option<RingKind> {
    let instances = &page.desc.ingesters;
    // Try the longest names first, since one may contain another: `pattern-ingester`.
    let mut kinds = RingKind::ALL.to_vec();
    sort::by_key(&mut kinds, |kind| std::cmp::Reverse(kind.name().len()));
    let matches_all_ids =
        |kind: &RingKind| *kind != RingKind::Ui && instances.keys().all(|id| id.contains(kind.name()));
    if instances.is_empty() {
        return Some(RingKind::Ingester);
    }
    if let Some(kind) = kinds.into_iter().find(matches_all_ids) {
        return Some(kind);
    }
    // Distributors are never contacted at the address in their entry, so its port is 0.
    if instances.values().all(|instance| instance.addr.ends_with(":0")) {
        return Some(RingKind::Distributor);
    }
    let all_have_one_token = instances.values().all(|instance| instance.tokens.len() == 1);
    (!all_have_one_token).then_some(RingKind::Ingester)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::endpoints::ring;

    #[test]
    fn the_ring_is_detected_from_the_address() {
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
            assert_eq!(from_address(address), kind, "{address}");
        }
    }

    #[test]
    fn without_an_address_the_ring_is_detected_from_its_instances() {
        let detect_kind = |entries: &[(&str, &str, &str)]| {
            let shard_json = |(id, address, tokens): &(&str, &str, &str)| {
                format!(r#"{{"id":"{id}","state":"ACTIVE","address":"{address}","tokens":[{tokens}]}}"#)
            };
            let shards = entries.iter().map(shard_json).collect::<Vec<_>>().join(",");
            from_instances(&ring::parse(&format!(r#"{{"shards":[{shards}]}}"#)).unwrap())
        };
        assert_eq!(detect_kind(&[("loki-0", "a:9095", "1,2")]), Some(RingKind::Ingester));
        assert_eq!(detect_kind(&[("loki-0", "a:9095", "1"), ("loki-1", "b:9095", "2")]), None);
        assert_eq!(detect_kind(&[("loki-0", "a:0", "1")]), Some(RingKind::Distributor));
        assert_eq!(
            detect_kind(&[("loki-pattern-ingester-0", "a:9095", "1,2")]),
            Some(RingKind::PatternIngester)
        );
        assert_eq!(detect_kind(&[("loki-index-gateway-0", "a:9095", "1,2")]), Some(RingKind::IndexGateway));
        assert_eq!(detect_kind(&[]), Some(RingKind::Ingester));
    }
}
