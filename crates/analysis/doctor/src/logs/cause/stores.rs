//! Detects that the key-value store of the rings, such as Consul or etcd, isn't responding, or refuses.

use ringside_finding::templates::TemplateArgs;

use super::kind::CauseCase;
use super::template::{Cause, time_phrase};
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::line_facts::StoreRefusal;
use crate::logs::analysis::process::host_of;

/// The Consul address that Loki uses if no store is configured.
pub(super) const DEFAULT_CONSUL_ADDR: &str = "localhost:8500";

/// A store counts as recovered after this long without an error.
const RECOVERY_SECS: i64 = 45;

pub(super) fn find_cause(analysis: &LogAnalysis<'_>) -> Option<Cause> {
    let (address, outage) =
        analysis.observations.store_outages.iter().max_by_key(|(_, outage)| outage.count)?;
    let end = analysis.observed_until(outage.process);
    let is_over = end.zip(outage.last_time).is_some_and(|(end, last)| last.plus_secs(RECOVERY_SECS) < end);
    let (store_kind, is_consul) = match address.as_str() {
        store_name @ ("etcd" | "DynamoDB") => (store_name, false),
        address if address.ends_with(":2379") => ("etcd", false),
        _ => ("Consul", true),
    };
    let location = if address.contains(':') { format!(" at {address}") } else { String::new() };
    let is_localhost = ["localhost:", "127.0.0.1:", "[::1]:"].iter().any(|host| address.starts_with(host));
    let case = match (is_localhost && is_consul, is_over) {
        (_, true) if outage.refusal.is_some() => CauseCase::StoreRefusedBefore,
        _ if outage.refusal == Some(StoreRefusal::Tls) => CauseCase::StoreTls,
        _ if outage.refusal == Some(StoreRefusal::Denied) => CauseCase::StoreDenied,
        (true, false) => CauseCase::StoreDefault,
        (true, true) => CauseCase::StoreDefaultBefore,
        (false, false) => CauseCase::Store,
        (false, true) => CauseCase::StoreBefore,
    };
    let outage_text = match outage.first_time {
        Some(_) => format!("hasn’t responded{}", time_phrase("since", outage.first_time)),
        None => "isn’t responding".to_owned(),
    };
    let args: &TemplateArgs<'_> =
        &[("store", &format!("{store_kind}{location}")), ("silent", &outage_text), ("error", &outage.error)];
    let mut cause = Cause::new(case, args);
    // The other cases ask Loki, and not the store.
    if let (CauseCase::Store, Some((_, port))) = (case, address.rsplit_once(':')) {
        cause.target.address = Some(host_of(address).to_owned());
        cause.target.port = port.parse().ok();
    }
    Some(cause.with_times(outage.first_time, outage.last_time).with_evidence(analysis, None))
}
