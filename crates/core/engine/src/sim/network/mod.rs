//! The network: latency, packet loss and faults.
//!
//! A connection that gets no response hangs until its timeout. A connection to a host without a running
//! process is refused after a round trip. TCP hides packet loss: a lost segment is retransmitted after a
//! second while connecting, and after at least 200 ms while sending.

pub(super) mod addresses;
pub(crate) mod dns;
pub(super) mod traffic;
pub(super) mod transport;

use std::time::Duration;

use litemap::LiteMap;

use super::NetworkOptions;
use crate::base::prng::{Prng, Ratio};
use crate::base::time::saturating_nanos;

/// The network between hosts, which are identified by index.
#[derive(Debug, Clone)]
pub struct Network {
    options: NetworkOptions,
    latency: LatencyRange,
    seed: u64,
    /// How many connections each host has opened. The count seeds a connection's random numbers, so they
    /// depend only on the sender's history.
    connection_counts: Vec<u64>,
    host_zones: Vec<u16>,
    host_partitions: Vec<u16>,
    is_partitioned: bool,
    /// One-way link faults, by source host and then by destination host.
    link_faults: LiteMap<u32, LiteMap<u32, LinkFaults>>,
    /// The hosts whose memberlist port is blocked.
    blocked_hosts: LiteMap<u32, ()>,
    loss: Ratio,
}

/// The faults on one direction of a link.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
struct LinkFaults {
    is_cut: bool,
    delay: Option<Duration>,
    loss: Option<Ratio>,
}

/// The result of a connection attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DialResult {
    /// The connection opens after `connected`, and data sent right away arrives after `delivered`.
    Open {
        /// From the start of dialling until the sender knows that the connection is open.
        connected: Duration,
        /// From the start of dialling until the receiver has the data.
        delivered: Duration,
        /// When a second copy arrives, if the packet is duplicated.
        doubled: Option<Duration>,
    },
    /// The machine refuses the connection after this time.
    Refused(Duration),
    /// No response ever comes, as from a dead machine.
    Silence,
}

/// The durations of [`DialResult::Open`], in nanoseconds.
#[derive(Debug, Clone, Copy)]
pub(super) struct DialTiming {
    pub(super) connected_after: u64,
    pub(super) delivered_after: u64,
    pub(super) duplicate_after: Option<u64>,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum DialFailure {
    /// Refused after this many nanoseconds.
    Refused(u64),
    NoResponse,
}

/// The one-way latency, in nanoseconds.
#[derive(Debug, Clone, Copy)]
struct LatencyRange {
    min: u64,
    /// The number of possible values, starting at `min`.
    range_size: u64,
    /// The extra latency between hosts in different zones.
    between_zones: u64,
}

impl LatencyRange {
    fn from_options(options: &NetworkOptions) -> Self {
        let (min, max) = (saturating_nanos(options.latency_min.0), saturating_nanos(options.latency_max.0));
        let between_zones = saturating_nanos(options.latency_between_zones.0);
        Self { min, range_size: max.saturating_sub(min).saturating_add(1), between_zones }
    }
}

const CONNECT_RETRY_DELAY: Duration = Duration::from_secs(1);
const SEND_RETRY_DELAY: Duration = Duration::from_millis(200);
const MAX_RETRANSMITS: u32 = 6;

impl Network {
    /// A healthy network.
    pub fn new(options: &NetworkOptions, seed: u64) -> Self {
        Self {
            options: options.clone(),
            latency: LatencyRange::from_options(options),
            seed,
            connection_counts: Vec::new(),
            host_zones: Vec::new(),
            host_partitions: Vec::new(),
            is_partitioned: false,
            link_faults: LiteMap::new_vec(),
            blocked_hosts: LiteMap::new_vec(),
            loss: options.loss(),
        }
    }

    /// Adds a host in `zone`. The host gets the next free index.
    pub fn add_host(&mut self, zone: u16) {
        self.connection_counts.push(0);
        self.host_zones.push(zone);
        self.host_partitions.push(0);
    }

    pub(super) fn move_to_zone(&mut self, host: u32, zone: u16) {
        self.host_zones[host as usize] = zone;
    }

    /// Opens a connection from one host to another and sends data. Random numbers are drawn before faults are
    /// applied, so that cutting a link does not change those of later connections.
    pub fn dial(&mut self, from: u32, to: u32, is_memberlist_port: bool, timeout: Duration) -> DialResult {
        self.dial_nanos(from, to, is_memberlist_port, saturating_nanos(timeout)).map_or(
            DialResult::Silence,
            |timing| DialResult::Open {
                connected: Duration::from_nanos(timing.connected_after),
                delivered: Duration::from_nanos(timing.delivered_after),
                doubled: timing.duplicate_after.map(Duration::from_nanos),
            },
        )
    }

    /// Like `dial`, but with times in integer nanoseconds, which is faster for a function that runs for every
    /// packet. Returns `None` if there is no response.
    #[inline]
    pub(super) fn dial_nanos(
        &mut self,
        from: u32,
        to: u32,
        is_memberlist_port: bool,
        timeout_nanos: u64,
    ) -> Option<DialTiming> {
        let connection_count = &mut self.connection_counts.as_mut_slice()[from as usize];
        let random_source =
            ConnectionRandom { seed: self.seed, from, to, connection_number: *connection_count };
        *connection_count += 1;
        let zones = self.host_zones.as_slice();
        let LatencyRange { min, range_size, between_zones } = self.latency;
        let base_latency = min + if zones[from as usize] == zones[to as usize] { 0 } else { between_zones };
        let sample_latency = |random: u64| {
            base_latency + random * (range_size >> 32) + ((random * (range_size & 0xffff_ffff)) >> 32)
        };
        let bits = random_source.random_u64(0);
        let connected_after = sample_latency(bits & 0xffff_ffff) + sample_latency(bits >> 32);
        let delivered_after = connected_after + sample_latency(random_source.random_u64(1) & 0xffff_ffff);
        let mut timing = DialTiming { connected_after, delivered_after, duplicate_after: None };
        if self.has_faults() || self.loss.millionths() > 0 || self.options.duplication > 0 {
            timing = self.apply_faults(timing, random_source, is_memberlist_port)?;
        }
        (timing.connected_after <= timeout_nanos).then_some(timing)
    }

    /// Applies cuts, delays, loss and duplication to a connection's timing.
    #[inline(never)]
    fn apply_faults(
        &self,
        timing: DialTiming,
        random_source: ConnectionRandom,
        is_memberlist_port: bool,
    ) -> Option<DialTiming> {
        if self.is_unreachable(random_source.from, random_source.to, is_memberlist_port) {
            return None;
        }
        let (forward_faults, reverse_faults) = (
            self.faults_of_link(random_source.from, random_source.to),
            self.faults_of_link(random_source.to, random_source.from),
        );
        let delay_of = |faults: LinkFaults| faults.delay.map_or(0, saturating_nanos);
        let mut connected_after =
            timing.connected_after + delay_of(forward_faults) + delay_of(reverse_faults);
        let mut send_time = timing.delivered_after - timing.connected_after + delay_of(forward_faults);
        let mut duplicate_after = None;
        let (forward_loss, reverse_loss) =
            (self.effective_loss(forward_faults), self.effective_loss(reverse_faults));
        if forward_loss.max(reverse_loss) > Ratio::ZERO || self.options.duplication > 0 {
            let mut prng = Prng::stream(random_source.random_u64(2), "loss", 0);
            connected_after += saturating_nanos(retransmit_delay(
                &mut prng,
                CONNECT_RETRY_DELAY,
                &[forward_loss, reverse_loss],
            ));
            send_time += saturating_nanos(retransmit_delay(&mut prng, SEND_RETRY_DELAY, &[forward_loss]));
            if prng.chance(self.options.duplication()) {
                duplicate_after = Some(connected_after + send_time + send_time);
            }
        }
        Some(DialTiming { connected_after, delivered_after: connected_after + send_time, duplicate_after })
    }

    /// The one-way latency over an open connection, or `None` if nothing gets through.
    pub(crate) fn one_way_latency(&mut self, from: u32, to: u32) -> Option<Duration> {
        self.dial_nanos(from, to, false, u64::MAX)
            .map(|timing| Duration::from_nanos(timing.delivered_after - timing.connected_after))
    }

    /// The one-way loss of a link: its own or the whole network's, whichever is higher.
    fn effective_loss(&self, faults: LinkFaults) -> Ratio {
        faults.loss.map_or(self.loss, |loss| self.loss.max(loss))
    }

    fn faults_of_link(&self, from: u32, to: u32) -> LinkFaults {
        self.link_faults.get(&from).and_then(|links| links.get(&to)).copied().unwrap_or_default()
    }

    fn set_link_faults(&mut self, from: u32, to: u32, faults: LinkFaults) {
        let links = self.link_faults.entry(from).or_insert_with(LiteMap::new_vec);
        if faults == LinkFaults::default() {
            links.remove(&to)
        } else {
            links.insert(to, faults)
        };
        if links.is_empty() {
            self.link_faults.remove(&from);
        }
    }

    fn faulty_links(&self) -> impl Iterator<Item = (u32, u32, &LinkFaults)> {
        self.link_faults
            .iter()
            .flat_map(|(from, links)| links.iter().map(|(to, faults)| (*from, *to, faults)))
    }

    #[inline]
    fn has_faults(&self) -> bool {
        self.is_partitioned || !self.link_faults.is_empty() || !self.blocked_hosts.is_empty()
    }

    /// Whether no connection from one host to the other is possible.
    fn is_unreachable(&self, from: u32, to: u32, is_memberlist_port: bool) -> bool {
        // A connection needs both directions, because the reply has to come back.
        !self.can_reach(from, to)
            || !self.can_reach(to, from)
            || is_memberlist_port && from != to && self.blocked_hosts.contains_key(&to)
    }

    /// Whether segments from one host reach the other.
    pub fn can_reach(&self, from: u32, to: u32) -> bool {
        self.in_same_partition(from, to) && !self.faults_of_link(from, to).is_cut
    }

    /// Whether two hosts are in the same network partition. A host that does not exist is in no partition.
    pub fn in_same_partition(&self, a: u32, b: u32) -> bool {
        let partition_of = |host: u32| self.host_partitions.get(host as usize);
        partition_of(a).is_some() && partition_of(a) == partition_of(b)
    }

    /// Assigns each host a partition number. Hosts only reach hosts with the same number.
    pub fn partition(&mut self, host_partitions: Vec<u16>) {
        self.is_partitioned = host_partitions.iter().any(|partition| *partition != host_partitions[0]);
        self.host_partitions = host_partitions;
    }

    /// Drops all traffic in one direction.
    pub fn cut(&mut self, from: u32, to: u32) {
        self.set_link_faults(from, to, LinkFaults { is_cut: true, ..self.faults_of_link(from, to) });
    }

    /// Delays all traffic in one direction.
    pub(crate) fn set_link_delay(&mut self, from: u32, to: u32, delay: Duration) {
        self.set_link_faults(from, to, LinkFaults { delay: Some(delay), ..self.faults_of_link(from, to) });
    }

    /// Sets the loss in one direction. Zero falls back to the whole network's loss.
    pub(crate) fn set_link_loss(&mut self, from: u32, to: u32, loss: Ratio) {
        let loss = (loss > Ratio::ZERO).then_some(loss);
        self.set_link_faults(from, to, LinkFaults { loss, ..self.faults_of_link(from, to) });
    }

    /// Removes the cut, delay and loss in one direction. Partitions stay.
    pub(crate) fn heal_link(&mut self, from: u32, to: u32) {
        self.set_link_faults(from, to, LinkFaults::default());
    }

    /// Blocks or opens a host's memberlist port.
    pub fn set_port_blocked(&mut self, host: u32, is_blocked: bool) {
        if is_blocked {
            self.blocked_hosts.insert(host, ());
        } else {
            self.blocked_hosts.remove(&host);
        }
    }

    /// Changes latency and duplication. Use [`Self::set_loss`] to change the loss.
    pub(crate) fn set_options(&mut self, options: &NetworkOptions) {
        self.options = options.clone();
        self.latency = LatencyRange::from_options(options);
    }

    /// Sets the share of lost segments.
    pub(crate) fn set_loss(&mut self, loss: Ratio) {
        self.loss = loss;
    }

    /// Removes every partition, cut, delay, lossy link and blocked port, and resets the loss to the
    /// configured value.
    pub fn heal(&mut self) {
        self.link_faults.clear();
        self.blocked_hosts.clear();
        self.host_partitions.fill(0);
        self.is_partitioned = false;
        self.loss = self.options.loss();
    }

    /// Whether the network has no faults, and its loss is at the configured value.
    pub fn is_healthy(&self) -> bool {
        !self.has_faults() && self.loss == self.options.loss()
    }

    pub fn is_partitioned(&self) -> bool {
        self.is_partitioned
    }

    /// The share of segments lost in the whole network.
    pub fn loss(&self) -> Ratio {
        self.loss
    }

    /// The one-way cuts, as `(from, to)`.
    pub fn cuts(&self) -> impl Iterator<Item = (u32, u32)> {
        self.faulty_links().filter_map(|(from, to, faults)| faults.is_cut.then_some((from, to)))
    }

    /// The one-way delays, as `(from, to, delay)`.
    pub fn link_delays(&self) -> impl Iterator<Item = (u32, u32, Duration)> {
        self.faulty_links().filter_map(|(from, to, faults)| Some((from, to, faults.delay?)))
    }

    /// The one-way losses, as `(from, to, loss)`.
    pub fn link_losses(&self) -> impl Iterator<Item = (u32, u32, Ratio)> {
        self.faulty_links().filter_map(|(from, to, faults)| Some((from, to, faults.loss?)))
    }

    /// The indices of the hosts whose memberlist port is blocked.
    pub fn hosts_with_blocked_port(&self) -> impl Iterator<Item = u32> {
        self.blocked_hosts.keys().copied()
    }
}

/// The time spent on retransmissions. Each segment is lost with its own probability, and the delay doubles
/// with each attempt.
fn retransmit_delay(prng: &mut Prng, initial_delay: Duration, segment_losses: &[Ratio]) -> Duration {
    let mut waited = Duration::ZERO;
    let mut delay = initial_delay;
    for _ in 0..MAX_RETRANSMITS {
        let lost = segment_losses.iter().fold(false, |lost, loss| prng.chance(*loss) | lost);
        if !lost {
            return waited;
        }
        waited += delay;
        delay *= 2;
    }
    waited
}

/// The random numbers for one connection. They are a function of the seed, both hosts, and how many
/// connections the source has opened.
#[derive(Clone, Copy)]
struct ConnectionRandom {
    seed: u64,
    from: u32,
    to: u32,
    /// The number of connections that the source opened before this one.
    connection_number: u64,
}

impl ConnectionRandom {
    #[inline]
    fn random_u64(self, index: u64) -> u64 {
        // SplitMix64's finalizer, applied to a mix of the connection's fields and `index`.
        let mut z = self.seed
            ^ (u64::from(self.from) << 32 | u64::from(self.to)).wrapping_mul(0x9e37_79b9_7f4a_7c15)
            ^ (self.connection_number << 2 | index).wrapping_mul(0xd1b5_4a32_d192_ed03);
        z = (z ^ z >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ z >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ z >> 31
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::GoDuration;

    fn new_network(host_count: usize) -> Network {
        let options = NetworkOptions {
            latency_min: GoDuration::millis(1),
            latency_max: GoDuration::millis(3),
            ..NetworkOptions::default()
        };
        let mut network = Network::new(&options, 7);
        (0..host_count).for_each(|_| network.add_host(0));
        network
    }

    #[test]
    fn connecting_takes_a_round_trip_and_data_one_more_hop() {
        let mut network = new_network(2);
        for _ in 0..100 {
            let DialResult::Open { connected, delivered, doubled: duplicate } =
                network.dial(0, 1, true, CONNECT_RETRY_DELAY)
            else {
                panic!("silence on a healthy network");
            };
            assert!((2..=6).contains(&connected.as_millis()), "{connected:?}");
            assert!((1..=3).contains(&(delivered - connected).as_millis()), "{delivered:?}");
            assert_eq!(duplicate, None);
        }
    }

    #[test]
    fn cutting_a_link_does_not_change_the_latency_of_other_links() {
        let (mut intact_network, mut cut_network) = (new_network(3), new_network(3));
        cut_network.cut(0, 1);
        for _ in 0..10 {
            assert_eq!(cut_network.dial(0, 1, true, CONNECT_RETRY_DELAY), DialResult::Silence);
            intact_network.dial(0, 1, true, CONNECT_RETRY_DELAY);
            assert_eq!(
                intact_network.dial(0, 2, true, CONNECT_RETRY_DELAY),
                cut_network.dial(0, 2, true, CONNECT_RETRY_DELAY)
            );
            assert_eq!(
                intact_network.dial(2, 0, true, CONNECT_RETRY_DELAY),
                cut_network.dial(2, 0, true, CONNECT_RETRY_DELAY)
            );
        }
    }

    #[test]
    fn loss_causes_timeouts_until_healed() {
        let mut network = new_network(2);
        network.set_loss(Ratio::from_millionths(300_000));
        let dials: Vec<_> = (0..1000).map(|_| network.dial(0, 1, true, Duration::from_secs(2))).collect();
        let timeout_count = dials.iter().filter(|dial| **dial == DialResult::Silence).count();
        assert!((150..400).contains(&timeout_count), "{timeout_count}");
        network.heal();
        assert!(network.is_healthy());
        assert!(matches!(network.dial(0, 1, true, CONNECT_RETRY_DELAY), DialResult::Open { .. }));
    }

    #[test]
    fn a_blocked_port_is_reachable_only_from_its_own_host() {
        let mut network = new_network(2);
        network.set_port_blocked(1, true);
        assert_eq!(network.dial(0, 1, true, CONNECT_RETRY_DELAY), DialResult::Silence);
        assert!(matches!(network.dial(1, 0, true, CONNECT_RETRY_DELAY), DialResult::Open { .. }));
        assert!(matches!(network.dial(1, 1, true, CONNECT_RETRY_DELAY), DialResult::Open { .. }));
        assert!(matches!(network.dial(0, 1, false, CONNECT_RETRY_DELAY), DialResult::Open { .. }));
        network.set_port_blocked(1, false);
        assert!(matches!(network.dial(0, 1, true, CONNECT_RETRY_DELAY), DialResult::Open { .. }));
    }

    #[test]
    fn a_lossy_link_affects_both_directions_and_no_other_link() {
        let (mut intact, mut lossy) = (new_network(3), new_network(3));
        lossy.set_link_loss(0, 1, Ratio::from_millionths(500_000));
        let count_timeouts = |network: &mut Network, from, to| {
            (0..200)
                .filter(|_| network.dial(from, to, true, CONNECT_RETRY_DELAY) == DialResult::Silence)
                .count()
        };
        // A connection needs both directions, whichever side opens it.
        assert!((50..150).contains(&count_timeouts(&mut lossy, 0, 1)));
        assert!((50..150).contains(&count_timeouts(&mut lossy, 1, 0)));
        for _ in 0..50 {
            assert_eq!(
                intact.dial(2, 1, true, CONNECT_RETRY_DELAY),
                lossy.dial(2, 1, true, CONNECT_RETRY_DELAY)
            );
        }
        lossy.heal_link(0, 1);
        assert!(lossy.is_healthy());
        assert_eq!(count_timeouts(&mut lossy, 0, 1), 0);
    }
}
