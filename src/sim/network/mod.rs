//! The network: latency, packet loss and faults.
//!
//! A connection that gets no response hangs until its timeout. A connection to a host without a running
//! process is refused after a round trip. TCP hides packet loss: a lost segment is retransmitted after a
//! second while connecting, and after at least 200 ms while sending.

pub(super) mod addresses;
pub(super) mod dns;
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
    latency: Latency,
    seed: u64,
    /// How many random draws each host has made, so that a draw depends only on its sender's history.
    draw_counts: Vec<u64>,
    host_zones: Vec<u16>,
    host_partitions: Vec<u16>,
    is_partitioned: bool,
    /// One-way link faults, by source host and then by destination host.
    link_faults: LiteMap<u32, LiteMap<u32, LinkFaults>>,
    blocked_ports: LiteMap<u32, ()>,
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
    pub(super) connected: u64,
    pub(super) delivered: u64,
    pub(super) duplicate: Option<u64>,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum DialFailure {
    /// Refused after this many nanoseconds.
    Refused(u64),
    NoResponse,
}

/// The one-way latency, in nanoseconds.
#[derive(Debug, Clone, Copy)]
struct Latency {
    min: u64,
    /// The number of possible values, starting at `min`.
    range_size: u64,
    between_zones: u64,
}

impl Latency {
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
            latency: Latency::from_options(options),
            seed,
            draw_counts: Vec::new(),
            host_zones: Vec::new(),
            host_partitions: Vec::new(),
            is_partitioned: false,
            link_faults: LiteMap::new_vec(),
            blocked_ports: LiteMap::new_vec(),
            loss: options.loss(),
        }
    }

    /// Adds the next host.
    pub fn add_host(&mut self, zone: u16) {
        self.draw_counts.push(0);
        self.host_zones.push(zone);
        self.host_partitions.push(0);
    }

    /// Opens a connection from one host to another and sends data. All random numbers are drawn first, so
    /// that cutting a link does not change later draws.
    pub fn dial(&mut self, from: u32, to: u32, is_memberlist_port: bool, timeout: Duration) -> DialResult {
        self.dial_nanos(from, to, is_memberlist_port, saturating_nanos(timeout)).map_or(
            DialResult::Silence,
            |timing| DialResult::Open {
                connected: Duration::from_nanos(timing.connected),
                delivered: Duration::from_nanos(timing.delivered),
                doubled: timing.duplicate.map(Duration::from_nanos),
            },
        )
    }

    /// Like `dial`, but with times in nanoseconds, because it runs for every packet. Returns `None` if there
    /// is no response.
    #[inline]
    pub(super) fn dial_nanos(
        &mut self,
        from: u32,
        to: u32,
        is_memberlist_port: bool,
        timeout: u64,
    ) -> Option<DialTiming> {
        let draw_count = &mut self.draw_counts.as_mut_slice()[from as usize];
        let random_source = ConnectionRandom { seed: self.seed, from, to, serial: *draw_count };
        *draw_count += 1;
        let zones = self.host_zones.as_slice();
        let Latency { min, range_size, between_zones } = self.latency;
        let base_latency = min + if zones[from as usize] == zones[to as usize] { 0 } else { between_zones };
        let one_way = |random: u64| {
            base_latency + random * (range_size >> 32) + ((random * (range_size & 0xffff_ffff)) >> 32)
        };
        let bits = random_source.bits(0);
        let connected = one_way(bits & 0xffff_ffff) + one_way(bits >> 32);
        let delivered = connected + one_way(random_source.bits(1) & 0xffff_ffff);
        let mut timing = DialTiming { connected, delivered, duplicate: None };
        if self.has_faults() || self.loss.millionths() > 0 || self.options.duplication > 0 {
            timing = self.apply_faults(timing, random_source, is_memberlist_port)?;
        }
        (timing.connected <= timeout).then_some(timing)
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
        let (link, link_back) = (
            self.link(random_source.from, random_source.to),
            self.link(random_source.to, random_source.from),
        );
        let delay = |link: LinkFaults| link.delay.map_or(0, saturating_nanos);
        let mut connected = timing.connected + delay(link) + delay(link_back);
        let mut sending = timing.delivered - timing.connected + delay(link);
        let mut duplicate = None;
        let (loss, loss_back) = (self.effective_loss(link), self.effective_loss(link_back));
        if loss.max(loss_back) > Ratio::ZERO || self.options.duplication > 0 {
            let mut prng = Prng::stream(random_source.bits(2), "loss", 0);
            connected +=
                saturating_nanos(retransmit_delay(&mut prng, CONNECT_RETRY_DELAY, &[loss, loss_back]));
            sending += saturating_nanos(retransmit_delay(&mut prng, SEND_RETRY_DELAY, &[loss]));
            if prng.chance(self.options.duplication()) {
                duplicate = Some(connected + sending + sending);
            }
        }
        Some(DialTiming { connected, delivered: connected + sending, duplicate })
    }

    /// The one-way latency over an open connection, or `None` if nothing gets through.
    pub fn one_way_latency(&mut self, from: u32, to: u32) -> Option<Duration> {
        self.dial_nanos(from, to, false, u64::MAX)
            .map(|timing| Duration::from_nanos(timing.delivered - timing.connected))
    }

    /// The one-way loss of a link: its own or the whole network's, whichever is higher.
    fn effective_loss(&self, link: LinkFaults) -> Ratio {
        link.loss.map_or(self.loss, |loss| self.loss.max(loss))
    }

    fn link(&self, from: u32, to: u32) -> LinkFaults {
        self.link_faults.get(&from).and_then(|links| links.get(&to)).copied().unwrap_or_default()
    }

    fn set_link(&mut self, from: u32, to: u32, link: LinkFaults) {
        let links = self.link_faults.entry(from).or_insert_with(LiteMap::new_vec);
        if link == LinkFaults::default() {
            links.remove(&to)
        } else {
            links.insert(to, link)
        };
        if links.is_empty() {
            self.link_faults.remove(&from);
        }
    }

    fn faulty_links(&self) -> impl Iterator<Item = (u32, u32, &LinkFaults)> {
        self.link_faults.iter().flat_map(|(from, links)| links.iter().map(|(to, link)| (*from, *to, link)))
    }

    #[inline(always)]
    fn has_faults(&self) -> bool {
        self.is_partitioned || !self.link_faults.is_empty() || !self.blocked_ports.is_empty()
    }

    /// Whether no connection from one host to the other is possible.
    fn is_unreachable(&self, from: u32, to: u32, is_memberlist_port: bool) -> bool {
        // A connection needs both directions, because the reply has to come back.
        !self.reaches(from, to)
            || !self.reaches(to, from)
            || is_memberlist_port && from != to && self.blocked_ports.contains_key(&to)
    }

    /// Whether segments from one host reach the other.
    pub fn reaches(&self, from: u32, to: u32) -> bool {
        self.in_same_partition(from, to) && !self.link(from, to).is_cut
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
        self.set_link(from, to, LinkFaults { is_cut: true, ..self.link(from, to) });
    }

    /// Delays all traffic in one direction.
    pub fn set_link_delay(&mut self, from: u32, to: u32, delay: Duration) {
        self.set_link(from, to, LinkFaults { delay: Some(delay), ..self.link(from, to) });
    }

    /// Sets the loss in one direction. Zero falls back to the whole network's loss.
    pub fn set_link_loss(&mut self, from: u32, to: u32, loss: Ratio) {
        let loss = (loss > Ratio::ZERO).then_some(loss);
        self.set_link(from, to, LinkFaults { loss, ..self.link(from, to) });
    }

    /// Removes the cut, delay and loss in one direction. Partitions stay.
    pub fn heal_link(&mut self, from: u32, to: u32) {
        self.set_link(from, to, LinkFaults::default());
    }

    /// Blocks or opens a host's memberlist port.
    pub fn block_port(&mut self, host: u32, blocked: bool) {
        if blocked {
            self.blocked_ports.insert(host, ());
        } else {
            self.blocked_ports.remove(&host);
        }
    }

    /// Changes latency and duplication. Use [`Self::set_loss`] to change the loss.
    pub fn set_options(&mut self, options: &NetworkOptions) {
        self.options = options.clone();
        self.latency = Latency::from_options(options);
    }

    /// Sets the share of lost segments.
    pub fn set_loss(&mut self, loss: Ratio) {
        self.loss = loss;
    }

    /// Removes every partition, cut, delay, lossy link and blocked port, and resets the loss to the
    /// configured value.
    pub fn heal(&mut self) {
        self.link_faults.clear();
        self.blocked_ports.clear();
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
        self.faulty_links().filter_map(|(from, to, link)| link.is_cut.then_some((from, to)))
    }

    /// The one-way delays, as `(from, to, delay)`.
    pub fn link_delays(&self) -> impl Iterator<Item = (u32, u32, Duration)> {
        self.faulty_links().filter_map(|(from, to, link)| Some((from, to, link.delay?)))
    }

    /// The one-way losses, as `(from, to, loss)`.
    pub fn link_losses(&self) -> impl Iterator<Item = (u32, u32, Ratio)> {
        self.faulty_links().filter_map(|(from, to, link)| Some((from, to, link.loss?)))
    }

    /// The indices of the hosts whose memberlist port is blocked.
    pub fn blocked_ports(&self) -> impl Iterator<Item = u32> {
        self.blocked_ports.keys().copied()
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
    serial: u64,
}

impl ConnectionRandom {
    #[inline(always)]
    fn bits(self, index: u64) -> u64 {
        // SplitMix64's finalizer, applied to the draw's identity.
        let mut z = self.seed
            ^ (u64::from(self.from) << 32 | u64::from(self.to)).wrapping_mul(0x9e37_79b9_7f4a_7c15)
            ^ (self.serial << 2 | index).wrapping_mul(0xd1b5_4a32_d192_ed03);
        z = (z ^ z >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ z >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ z >> 31
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::GoDuration;

    fn network(hosts: usize) -> Network {
        let options = NetworkOptions {
            latency_min: GoDuration::millis(1),
            latency_max: GoDuration::millis(3),
            ..NetworkOptions::default()
        };
        let mut network = Network::new(&options, 7);
        (0..hosts).for_each(|_| network.add_host(0));
        network
    }

    #[test]
    fn connecting_takes_a_round_trip_and_data_one_more_hop() {
        let mut network = network(2);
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
    fn cutting_a_link_does_not_change_other_draws() {
        let (mut intact, mut cut) = (network(3), network(3));
        cut.cut(0, 1);
        for _ in 0..10 {
            assert_eq!(cut.dial(0, 1, true, CONNECT_RETRY_DELAY), DialResult::Silence);
            intact.dial(0, 1, true, CONNECT_RETRY_DELAY);
            assert_eq!(
                intact.dial(0, 2, true, CONNECT_RETRY_DELAY),
                cut.dial(0, 2, true, CONNECT_RETRY_DELAY)
            );
            assert_eq!(
                intact.dial(2, 0, true, CONNECT_RETRY_DELAY),
                cut.dial(2, 0, true, CONNECT_RETRY_DELAY)
            );
        }
    }

    #[test]
    fn loss_causes_timeouts_until_healed() {
        let mut network = network(2);
        network.set_loss(Ratio::from_millionths(300_000));
        let dials: Vec<_> = (0..1000).map(|_| network.dial(0, 1, true, Duration::from_secs(2))).collect();
        let timeouts = dials.iter().filter(|dial| **dial == DialResult::Silence).count();
        assert!((150..400).contains(&timeouts), "{timeouts}");
        network.heal();
        assert!(network.is_healthy());
        assert!(matches!(network.dial(0, 1, true, CONNECT_RETRY_DELAY), DialResult::Open { .. }));
    }

    #[test]
    fn a_blocked_port_is_reachable_only_from_its_own_host() {
        let mut network = network(2);
        network.block_port(1, true);
        assert_eq!(network.dial(0, 1, true, CONNECT_RETRY_DELAY), DialResult::Silence);
        assert!(matches!(network.dial(1, 0, true, CONNECT_RETRY_DELAY), DialResult::Open { .. }));
        assert!(matches!(network.dial(1, 1, true, CONNECT_RETRY_DELAY), DialResult::Open { .. }));
        assert!(matches!(network.dial(0, 1, false, CONNECT_RETRY_DELAY), DialResult::Open { .. }));
        network.block_port(1, false);
        assert!(matches!(network.dial(0, 1, true, CONNECT_RETRY_DELAY), DialResult::Open { .. }));
    }

    #[test]
    fn a_lossy_link_affects_both_directions_and_no_other_link() {
        let (mut intact, mut lossy) = (network(3), network(3));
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
