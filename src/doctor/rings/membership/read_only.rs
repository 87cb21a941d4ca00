//! Reports read-only instances, which take no new tenants.

use crate::base::time::WallTime;
use crate::cluster::endpoints::ring::RingPage;
use crate::doctor::rings::problem::structure::StructureProblem;
use crate::dskit::lifecycle::RingKind;

pub(crate) fn check_read_only(
    page: &RingPage,
    kind: Option<RingKind>,
    now: WallTime,
) -> Option<StructureProblem<'_>> {
    let read_only = page.desc.ingesters.iter().filter(|(_, desc)| desc.read_only);
    let read_only: Vec<_> = read_only.into_iter().collect();
    let oldest_update = read_only.iter().map(|(_, desc)| desc.read_only_updated_timestamp).min()?;
    let since = (oldest_update > 0).then(|| WallTime::from_unix_secs(oldest_update));
    let age = since.and_then(|since| now.since(since));
    let ids = read_only.iter().map(|(id, _)| &***id).collect();
    Some(StructureProblem::ReadOnly { ids, ring: kind, since, age })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::endpoints::ring;
    use crate::doctor::rings::Finding;

    #[test]
    fn read_only_instance_is_reported_with_its_age_and_effect() {
        let page = r#"{"shards":[{"id":"a","state":"ACTIVE","read_only":true,"read_only_updated_timestamp":1000},
            {"id":"b","state":"ACTIVE"}],"now":4600}"#;
        let page = ring::parse(page).unwrap();
        let finding_for =
            |kind| check_read_only(&page, kind, WallTime::from_unix_secs(4_600)).map(Finding::from).unwrap();
        assert!(finding_for(None).what.starts_with("a ") && finding_for(None).what.contains("1h0m0s"));
        assert_ne!(finding_for(Some(RingKind::Ingester)).why, finding_for(None).why);
        let without_read_only = ring::parse(r#"{"shards":[{"id":"b","state":"ACTIVE"}]}"#).unwrap();
        assert_eq!(
            check_read_only(&without_read_only, None, WallTime::from_unix_secs(5)).map(Finding::from),
            None
        );
    }
}
