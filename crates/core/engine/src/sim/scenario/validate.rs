//! Validates the simulation's `Options`.

use std::collections::BTreeSet;
use std::sync::Arc;

use litemap::LiteMap;

use crate::sim::network::dns::HostPort;
use crate::sim::{GoDuration, Options, OptionsError, StoreKind};

pub const MAX_PODS: usize = 10_000;

fn reject_option(field: &str, value: String, allowed: &str) -> Result<(), OptionsError> {
    Err(OptionsError { field: format!("options.{field}"), value, allowed: allowed.into() })
}

impl Options {
    /// Returns the first invalid value, or an error if the combination is too expensive to run.
    pub fn check(&self) -> Result<(), OptionsError> {
        self.check_groups()?;
        self.check_counts()?;
        self.check_durations()?;
        self.check_settled()?;
        self.check_cost(GoDuration::ZERO)
    }

    fn check_groups(&self) -> Result<(), OptionsError> {
        let pod_count: usize = self.groups.iter().map(|group| group.count).fold(0, usize::saturating_add);
        if pod_count == 0 || pod_count > MAX_PODS {
            return reject_option("groups", format!("{pod_count} pods"), "1 to 10000 pods in total");
        }
        for (index, group) in self.groups.iter().enumerate() {
            if group.name.is_empty() || group.name.len() > 200 {
                return reject_option(&format!("groups[{index}].name"), group.name.clone(), "1 to 200 bytes");
            }
            if self.groups[..index].iter().any(|other| other.name == group.name) {
                return reject_option(&format!("groups[{index}].name"), group.name.clone(), "a unique name");
            }
            if let Some(name) = group.names.iter().find(|name| name.is_empty() || name.len() > 200) {
                return reject_option(&format!("groups[{index}].names"), name.clone(), "1 to 200 bytes each");
            }
            if !group.address.is_empty() && group.address.parse::<std::net::Ipv4Addr>().is_err() {
                return reject_option(
                    &format!("groups[{index}].address"),
                    group.address.clone(),
                    "an IPv4 address or nothing",
                );
            }
            if let Some(timeout) = group.heartbeat_timeout.filter(|timeout| *timeout < GoDuration::millis(1))
            {
                return reject_option(
                    &format!("groups[{index}].heartbeat_timeout"),
                    timeout.to_string(),
                    "at least 1ms",
                );
            }
            if group.zones.iter().any(|zone| zone.len() > 16) && self.memberlist.zone_aware_routing {
                return reject_option(
                    &format!("groups[{index}].zones"),
                    group.zones.join(","),
                    "at most 16 bytes each",
                );
            }
        }
        Ok(())
    }

    fn check_counts(&self) -> Result<(), OptionsError> {
        let integer_ranges = [
            ("replication_factor", self.replication_factor, 1, 100),
            ("lifecycler.num_tokens", self.lifecycler.num_tokens, 1, 4096),
            ("memberlist.gossip_nodes", self.memberlist.gossip_nodes, 1, 1000),
            ("memberlist.max_join_retries", self.memberlist.max_join_retries, 1, 1000),
            ("memberlist.max_concurrent_writes", self.memberlist.max_concurrent_writes, 1, 1000),
            ("memberlist.retransmit_factor", self.memberlist.retransmit_factor as usize, 1, 100),
            ("workload.streams", self.workload.streams as usize, 1, 1_000_000),
            ("workload.streams_per_push", self.workload.streams_per_push as usize, 1, 1000),
            ("workload.lines_per_stream", self.workload.lines_per_stream as usize, 1, 10_000),
            ("workload.shards", self.workload.shards as usize, 1, 1000),
        ];
        for (field, value, min, max) in integer_ranges {
            if !(min..=max).contains(&value) {
                return reject_option(field, value.to_string(), &format!("{min} to {max}"));
            }
        }
        let upper_bounds = [
            ("workload.pushes_per_second", self.workload.pushes_per_second, 10_000),
            ("workload.queries_per_second", self.workload.queries_per_second, 10_000),
            ("workload.skew", self.workload.skew, 3),
            ("network.loss", self.network.loss, 1_000_000),
            ("network.duplication", self.network.duplication, 1_000_000),
        ];
        for (field, value, max) in upper_bounds {
            if value > max {
                return reject_option(field, value.to_string(), &format!("0 to {max}"));
            }
        }
        Ok(())
    }

    fn check_durations(&self) -> Result<(), OptionsError> {
        let durations = [
            ("lifecycler.heartbeat_period", self.lifecycler.heartbeat_period),
            ("lifecycler.heartbeat_timeout", self.lifecycler.heartbeat_timeout),
            ("memberlist.gossip_interval", self.memberlist.gossip_interval),
            ("memberlist.min_join_backoff", self.memberlist.min_join_backoff),
            ("memberlist.stream_timeout", self.memberlist.stream_timeout),
            ("memberlist.packet_dial_timeout", self.memberlist.packet_dial_timeout),
        ];
        for (field, value) in durations {
            if value < GoDuration::millis(1) {
                return reject_option(field, value.to_string(), "at least 1ms");
            }
        }
        for (field, min, max) in [
            ("network.latency_max", self.network.latency_min, self.network.latency_max),
            ("central.latency_max", self.central.latency_min, self.central.latency_max),
            (
                "memberlist.max_join_backoff",
                self.memberlist.min_join_backoff,
                self.memberlist.max_join_backoff,
            ),
        ] {
            if max < min {
                return reject_option(field, max.to_string(), &format!("at least the minimum, {min}"));
            }
        }
        Ok(())
    }

    /// Rejects a warm start (`settled`) for clusters whose pods would never converge into a single cluster.
    fn check_settled(&self) -> Result<(), OptionsError> {
        let reject_settled = |field: String, value: String, allowed: &str| {
            let (field, allowed) =
                (format!("options.{field}"), format!("{allowed} if the run begins settled"));
            Err(OptionsError { field, value, allowed })
        };
        let settled_groups = self.groups.iter().enumerate().filter(|(_, group)| self.starts_settled(group));
        let mut pod_names = LiteMap::new_vec();
        let mut addresses = BTreeSet::new();
        for (index, group) in settled_groups {
            if group.foreign {
                return reject_settled(
                    format!("groups[{index}].foreign"),
                    "true".into(),
                    "false, or a later start_at",
                );
            }
            let differing_label =
                group.cluster_label.as_ref().filter(|label| **label != self.memberlist.cluster_label);
            if let Some(label) = differing_label {
                let field = format!("groups[{index}].cluster_label");
                return reject_settled(field, format!("{label:?}"), "the same cluster_label everywhere");
            }
            let members = group.join_members.as_ref();
            if let Some(members) = members.filter(|members| **members != self.memberlist.join_members) {
                let field = format!("groups[{index}].join_members");
                return reject_settled(field, members.join(", "), "the same join_members everywhere");
            }
            for ordinal in 0..group.initial_pod_count() {
                let name = Arc::<str>::from(group.pod_name(ordinal));
                if pod_names.contains_key(&name) {
                    return reject_settled(
                        format!("groups[{index}]"),
                        format!("a second {name}"),
                        "a name for each pod",
                    );
                }
                pod_names.insert(name, ());
                addresses.insert(group.first_ip(index).wrapping_add(ordinal as u32));
            }
        }
        let resolves_to_pod = |member: &String| {
            let dns_name = member.split_once('+').map(|(_, name)| name);
            let target = HostPort::parse(dns_name.unwrap_or(member));
            let are_pods_in_dns =
                self.dns.publish_not_ready_addresses || self.deployment.readiness_period > GoDuration::ZERO;
            match target.ip() {
                Some(ip) => addresses.contains(&ip),
                None => {
                    are_pods_in_dns
                        && self.dns.is_service_name(target.host)
                        && (dns_name.is_none() || target.port.is_some())
                }
            }
        };
        let needs_to_join = self.store == StoreKind::Memberlist && pod_names.len() > 1;
        if needs_to_join && !self.memberlist.join_members.iter().any(resolves_to_pod) {
            let members = self.memberlist.join_members.join(", ");
            return reject_settled(
                "memberlist.join_members".into(),
                format!("{members:?}"),
                "a member that leads to a pod",
            );
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use crate::sim::Scenario;

    #[test]
    fn a_cluster_that_cannot_converge_cannot_start_settled() {
        let parse_with = |options: &str| {
            let json =
                format!(r#"{{"name": "x", "until": "1m", "options": {{"settled": true, {options}}}}}"#);
            Scenario::parse(&json).map_err(|error| error.to_string())
        };
        for (options, expected) in [
            (
                r#""groups": [{}, {"name": "b", "foreign": true}]"#,
                "options.groups[1].foreign: true is not allowed; expected false, or a later start_at",
            ),
            (
                r#""groups": [{"cluster_label": "b"}]"#,
                "options.groups[0].cluster_label: \"b\" is not allowed; expected the same cluster_label everywhere",
            ),
            (
                r#""groups": [{}, {"name": "b", "join_members": ["a", "b"]}]"#,
                "options.groups[1].join_members: a, b is not allowed",
            ),
            (
                r#""groups": [{}, {"name": "b", "names": ["loki-1"]}]"#,
                "options.groups[1]: a second loki-1 is not allowed",
            ),
            (
                r#""memberlist": {"join_members": ["dns+gossip-ring", "10.244.0.9", "gossip-ringer:7946"]}"#,
                "options.memberlist.join_members: \"dns+gossip-ring, 10.244.0.9, gossip-ringer:7946\" is not allowed",
            ),
        ] {
            let error = parse_with(options).unwrap_err();
            assert!(error.starts_with(expected) && error.ends_with(" if the run begins settled"), "{error}");
        }
        for options in [
            r#""groups": [{}, {"name": "b", "foreign": true, "start_at": "10s"}]"#,
            r#""groups": [{"count": 1}], "memberlist": {"join_members": []}"#,
            r#""store": "consul", "memberlist": {"join_members": []}"#,
            r#""memberlist": {"join_members": ["nowhere", "10.244.0.12"]}"#,
            r#""memberlist": {"join_members": ["gossip-ring.loki.svc"]}"#,
        ] {
            parse_with(options).unwrap();
        }
    }
}
