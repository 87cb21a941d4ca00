//! The simulated cluster DNS, and helpers for parsing `host:port` addresses.

use std::net::Ipv4Addr;
use std::time::Duration;

use crate::base::time::Instant;
use crate::dskit::memberlist::Address;
use crate::sim::DnsOptions;

/// The cluster's DNS, with one headless Service that lists all pods.
#[derive(Debug, Clone)]
pub struct Dns {
    options: DnsOptions,
    is_down: bool,
    /// The additions and removals of addresses, each with the time when it takes effect.
    changes: Vec<RecordChange>,
    /// The cached answer: the time of the lookup, and the addresses.
    cached_answer: Option<(Instant, Vec<u32>)>,
    /// The answers that the trace hasn't seen yet; `None` unless one is recorded.
    kept_answers: Option<Vec<DnsAnswer>>,
}

#[derive(Debug, Clone, Copy)]
struct RecordChange {
    effective_at: Instant,
    ip: u32,
    is_listed: bool,
}

/// The result of a DNS lookup.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DnsAnswer {
    /// The addresses, in the order in which they were published.
    Addresses(Vec<u32>),
    /// The name doesn't exist or has no addresses.
    NoSuchHost,
    Timeout,
}

/// A parsed `host:port` address, in which the port is optional.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct HostPort<'a> {
    /// A host name or an IP address.
    pub host: &'a str,
    pub port: Option<u16>,
}

impl<'a> HostPort<'a> {
    /// Parses `host:port` or `host`.
    pub(crate) fn parse(text: &'a str) -> Self {
        match text.rsplit_once(':') {
            Some((host, port)) if let Ok(port) = port.parse() => Self { host, port: Some(port) },
            _ => Self { host: text, port: None },
        }
    }

    /// The host as an IPv4 address, or `None` if it is a name.
    pub(crate) fn ip(self) -> Option<u32> {
        self.host.parse::<Ipv4Addr>().ok().map(u32::from)
    }
}

impl Dns {
    /// A name server without any addresses.
    pub fn new(options: &DnsOptions) -> Self {
        Self {
            options: options.clone(),
            is_down: false,
            changes: Vec::new(),
            cached_answer: None,
            kept_answers: None,
        }
    }

    /// Whether pods are listed before they are ready.
    pub(crate) fn publishes_not_ready_pods(&self) -> bool {
        self.options.publish_not_ready_addresses
    }

    /// How long a lookup takes: five seconds if the server is down.
    pub fn latency(&self) -> Duration {
        if self.is_down { Duration::from_secs(5) } else { self.options.latency.0 }
    }

    /// The server's address as it appears in error messages.
    pub fn server_address(&self) -> &str {
        &self.options.server
    }

    pub fn is_down(&self) -> bool {
        self.is_down
    }

    pub(crate) fn set_down(&mut self, is_down: bool) {
        self.is_down = is_down;
    }

    /// Adds an address to the service or removes it. Lookups reflect the change after `update_delay`.
    pub(crate) fn set_listed(&mut self, now: Instant, ip: u32, is_listed: bool) {
        let effective_at = now + self.options.update_delay.0;
        self.changes.push(RecordChange { effective_at, ip, is_listed });
    }

    /// Publishes an address as if it had been listed before the run began.
    pub(crate) fn publish_initial(&mut self, ip: u32) {
        self.changes.push(RecordChange { effective_at: Instant::START, ip, is_listed: true });
    }

    pub(crate) fn keep_answers(&mut self, keeps: bool) {
        self.kept_answers = keeps.then(Vec::new);
    }

    pub(crate) fn take_answers(&mut self) -> Vec<DnsAnswer> {
        self.kept_answers.as_mut().map(std::mem::take).unwrap_or_default()
    }

    pub fn resolve(&mut self, now: Instant, host: &str) -> DnsAnswer {
        let answer = self.answer(now, host);
        if let Some(answers) = &mut self.kept_answers {
            answers.push(answer.clone());
        }
        answer
    }

    fn answer(&mut self, now: Instant, host: &str) -> DnsAnswer {
        if self.is_down {
            return DnsAnswer::Timeout;
        }
        if !self.options.is_service_name(host) {
            return DnsAnswer::NoSuchHost;
        }
        let is_fresh = |cached_at: Instant| {
            self.options.cache.0 > Duration::ZERO && now.since(cached_at) < self.options.cache.0
        };
        let addresses = match &self.cached_answer {
            Some((cached_at, addresses)) if is_fresh(*cached_at) => addresses.clone(),
            _ => {
                let addresses = self.listed_addresses(now);
                self.cached_answer = Some((now, addresses.clone()));
                addresses
            }
        };
        if addresses.is_empty() { DnsAnswer::NoSuchHost } else { DnsAnswer::Addresses(addresses) }
    }

    /// The addresses that are listed at `now`, in the order in which they were published.
    fn listed_addresses(&mut self, now: Instant) -> Vec<u32> {
        let mut listed: Vec<u32> = Vec::new();
        for change in self.changes.iter().filter(|change| change.effective_at <= now) {
            listed.retain(|ip| *ip != change.ip);
            if change.is_listed {
                listed.push(change.ip);
            }
        }
        // Compact the changes that have taken effect into one record per address.
        let applied =
            listed.iter().map(|ip| RecordChange { effective_at: Instant::START, ip: *ip, is_listed: true });
        let pending = self.changes.iter().filter(|change| change.effective_at > now).copied();
        self.changes = applied.chain(pending).collect();
        listed
    }
}

/// The port for memberlist addresses that don't specify one (`DefaultPort` in hashicorp/memberlist).
pub(crate) const DEFAULT_PORT: u16 = 7946;

/// Combines `ip` with `port`, or with the default port.
pub(crate) fn address_with_port(ip: u32, port: Option<u16>) -> Address {
    Address { ip, port: port.unwrap_or(DEFAULT_PORT) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::GoDuration;

    #[test]
    fn addresses_appear_and_disappear_after_the_update_delay() {
        let mut dns = Dns::new(&DnsOptions { update_delay: GoDuration::secs(1), ..DnsOptions::default() });
        let at = |secs: u64| Instant::START + Duration::from_secs(secs);
        dns.set_listed(at(0), 1, true);
        assert_eq!(dns.resolve(at(0), "gossip-ring"), DnsAnswer::NoSuchHost);
        assert_eq!(dns.resolve(at(1), "gossip-ring.loki.svc"), DnsAnswer::Addresses(vec![1]));
        dns.set_listed(at(2), 2, true);
        dns.set_listed(at(2), 1, false);
        assert_eq!(dns.resolve(at(2), "gossip-ring"), DnsAnswer::Addresses(vec![1]));
        assert_eq!(dns.resolve(at(3), "gossip-ring"), DnsAnswer::Addresses(vec![2]));
        assert_eq!(dns.resolve(at(3), "gossip-ringer"), DnsAnswer::NoSuchHost);
        dns.set_down(true);
        assert_eq!(dns.resolve(at(3), "gossip-ring"), DnsAnswer::Timeout);
    }

    #[test]
    fn answers_are_cached_until_they_expire() {
        let mut dns = Dns::new(&DnsOptions {
            update_delay: GoDuration::ZERO,
            cache: GoDuration::secs(30),
            ..DnsOptions::default()
        });
        let at = |secs: u64| Instant::START + Duration::from_secs(secs);
        dns.set_listed(at(0), 1, true);
        assert_eq!(dns.resolve(at(1), "gossip-ring"), DnsAnswer::Addresses(vec![1]));
        dns.set_listed(at(2), 2, true);
        assert_eq!(dns.resolve(at(30), "gossip-ring"), DnsAnswer::Addresses(vec![1]));
        assert_eq!(dns.resolve(at(31), "gossip-ring"), DnsAnswer::Addresses(vec![1, 2]));
    }

    #[test]
    fn parses_host_and_port() {
        assert_eq!(HostPort::parse("a.b:7946"), HostPort { host: "a.b", port: Some(7946) });
        assert_eq!(HostPort::parse("a.b"), HostPort { host: "a.b", port: None });
        assert_eq!(HostPort::parse("127.0.0.1:1").ip(), Some(0x7f00_0001));
    }
}
