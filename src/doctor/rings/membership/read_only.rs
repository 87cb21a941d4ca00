//! Instances that take no new tenants.

use crate::base::text::are;
use crate::base::time::{WallTime, age_text};
use crate::cluster::endpoints::ring::RingPage;
use crate::doctor::rings::wording::names_of;
use crate::doctor::rings::{Finding, First, Verdict};
use crate::dskit::lifecycle::RingKind;

/// What it means that instances of a ring are read-only.
pub(crate) fn find(page: &RingPage, kind: Option<RingKind>, now: WallTime) -> Option<Finding> {
    let read_only = page.desc.ingesters.iter().filter(|(_, desc)| desc.read_only);
    let read_only = Vec::from_iter(read_only);
    let oldest = read_only.iter().map(|(_, desc)| desc.read_only_updated_timestamp).min()?;
    let since = (oldest > 0).then(|| WallTime::from_unix_secs(oldest));
    let age = since.and_then(|since| now.since(since));
    let ids = names_of(read_only.iter().map(|(id, _)| id));
    let what = match age {
        Some(age) if read_only.len() == 1 => format!("{ids} has been read-only for {}.", age_text(age)),
        _ => format!("{ids} {} read-only.", are(read_only.len())),
    };
    let why = match kind {
        Some(RingKind::Ingester) => {
            "For ingesters that changes nothing. A read-only instance gets no new tenants where each tenant uses only some instances, \
             but Loki\u{2019}s tenants use all ingesters."
        }
        _ => "It gets no new tenants, but continues to serve those it has.",
    };
    Some(Finding { since, ..Finding::new("read-only", Verdict::Healthy, what, why, First::default()) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::endpoints::ring;

    #[test]
    fn a_read_only_instance_is_named_with_its_age_and_what_that_changes() {
        let page = r#"{"shards":[{"id":"a","state":"ACTIVE","read_only":true,"read_only_updated_timestamp":1000},
            {"id":"b","state":"ACTIVE"}],"now":4600}"#;
        let page = ring::parse(page).unwrap();
        let told = |kind| find(&page, kind, WallTime::from_unix_secs(4_600)).unwrap();
        assert!(told(None).what.starts_with("a ") && told(None).what.contains("1h0m0s"));
        assert_ne!(told(Some(RingKind::Ingester)).why, told(None).why);
        let none = ring::parse(r#"{"shards":[{"id":"b","state":"ACTIVE"}]}"#).unwrap();
        assert_eq!(find(&none, None, WallTime::from_unix_secs(5)), None);
    }
}
