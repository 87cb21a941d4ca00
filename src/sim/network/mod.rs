//! The network: latency, packet loss and faults.
//!
//! A connection without an answer hangs until its timeout; one to a host without the process is refused after a round
//! trip. TCP hides packet loss: a lost segment is sent again after a second while connecting, and after at least 200
//! ms while sending.

pub(super) mod addresses;
pub(super) mod dns;
pub(super) mod traffic;
pub(super) mod transport;

use std::time::Duration;

use litemap::LiteMap;

use super::NetworkOptions;
use crate::base::prng::{Prng, Ratio};
use crate::base::time::nanos_of;

/// The network between hosts, which are numbered.
#[derive(Debug, Clone)]
pub struct Network {
    options: NetworkOptions,
    latency: Latency,
    seed: u64,
    /// Draws made so far by each host, so that a draw depends on its sender's history alone.
    drawn: Vec<u64>,
    zone: Vec<u16>,
    part: Vec<u16>,
    partitioned: bool,
    /// The links that have trouble one way, by the host where they begin and the one where they end.
    links: LiteMap<u32, LiteMap<u32, Link>>,
    blocked_ports: LiteMap<u32, ()>,
    loss: Ratio,
}

/// What is wrong with a link.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
struct Link {
    is_cut: bool,
    delay: Option<Duration>,
    loss: Option<Ratio>,
}

/// The result of a connection attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dial {
    /// It is open after `connected`, and data sent at once arrives after `delivered`.
    Open {
        /// From the start of dialling until the sender knows that it is open.
        connected: Duration,
        /// From the start of dialling until the receiver has the data.
        delivered: Duration,
        /// A second copy's arrival, where packets are doubled.
        doubled: Option<Duration>,
    },
    /// The machine refuses the connection after this time.
    Refused(Duration),
    /// No answer ever comes, as from a dead machine.
    Silence,
}

/// [`Dial::Open`] in nanoseconds.
#[derive(Debug, Clone, Copy)]
pub(super) struct Way {
    pub(super) connected: u64,
    pub(super) delivered: u64,
    pub(super) doubled: Option<u64>,
}

/// Why no connection opens.
#[derive(Debug, Clone, Copy)]
pub(super) enum Failure {
    /// After so many nanoseconds.
    Refused(u64),
    Silence,
}

/// How long one way takes, in nanoseconds.
#[derive(Debug, Clone, Copy)]
struct Latency {
    least: u64,
    /// How many different times there are.
    span: u64,
    between_zones: u64,
}

impl Latency {
    fn of(options: &NetworkOptions) -> Self {
        let (least, most) = (nanos_of(options.latency_min.0), nanos_of(options.latency_max.0));
        let between_zones = nanos_of(options.latency_between_zones.0);
        Self { least, span: most.saturating_sub(least).saturating_add(1), between_zones }
    }
}

const CONNECT_RETRY: Duration = Duration::from_secs(1);
const SEND_RETRY: Duration = Duration::from_millis(200);
const TRIES: u32 = 6;

impl Network {
    /// A healthy network.
    pub fn new(options: &NetworkOptions, seed: u64) -> Self {
        Self {
            options: options.clone(),
            latency: Latency::of(options),
            seed,
            drawn: Vec::new(),
            zone: Vec::new(),
            part: Vec::new(),
            partitioned: false,
            links: LiteMap::new_vec(),
            blocked_ports: LiteMap::new_vec(),
            loss: options.loss(),
        }
    }

    /// Adds the next host.
    pub fn add_host(&mut self, zone: u16) {
        self.drawn.push(0);
        self.zone.push(zone);
        self.part.push(0);
    }

    /// A host opens a connection to another's port and sends. All random numbers are drawn first, so that cutting a
    /// link does not change later ones.
    pub fn dial(&mut self, from: u32, to: u32, memberlist_port: bool, timeout: Duration) -> Dial {
        self.open(from, to, memberlist_port, nanos_of(timeout)).map_or(Dial::Silence, |way| Dial::Open {
            connected: Duration::from_nanos(way.connected),
            delivered: Duration::from_nanos(way.delivered),
            doubled: way.doubled.map(Duration::from_nanos),
        })
    }

    /// The same in nanoseconds, for every packet; `None` is silence.
    #[inline]
    pub(super) fn open(&mut self, from: u32, to: u32, memberlist_port: bool, timeout: u64) -> Option<Way> {
        let drawn = &mut self.drawn.as_mut_slice()[from as usize];
        let draw = Draw { seed: self.seed, from, to, serial: *drawn };
        *drawn += 1;
        let zones = self.zone.as_slice();
        let Latency { least, span, between_zones } = self.latency;
        let fixed = least + if zones[from as usize] == zones[to as usize] { 0 } else { between_zones };
        let spread = |part: u64| fixed + part * (span >> 32) + ((part * (span & 0xffff_ffff)) >> 32);
        let word = draw.word(0);
        let connected = spread(word & 0xffff_ffff) + spread(word >> 32);
        let delivered = connected + spread(draw.word(1) & 0xffff_ffff);
        let mut way = Way { connected, delivered, doubled: None };
        if self.is_troubled() || self.loss.millionths() > 0 || self.options.duplication > 0 {
            way = self.with_trouble(way, draw, memberlist_port)?;
        }
        (way.connected <= timeout).then_some(way)
    }

    /// What faults make of a connection.
    #[inline(never)]
    fn with_trouble(&self, way: Way, draw: Draw, memberlist_port: bool) -> Option<Way> {
        if self.is_silent(draw.from, draw.to, memberlist_port) {
            return None;
        }
        let (link, link_back) = (self.link(draw.from, draw.to), self.link(draw.to, draw.from));
        let delay = |link: Link| link.delay.map_or(0, nanos_of);
        let mut connected = way.connected + delay(link) + delay(link_back);
        let mut sending = way.delivered - way.connected + delay(link);
        let mut doubled = None;
        let (loss, loss_back) = (self.loss_of(link), self.loss_of(link_back));
        if loss.max(loss_back) > Ratio::ZERO || self.options.duplication > 0 {
            let mut prng = Prng::stream(draw.word(2), "loss", 0);
            connected += nanos_of(retries(&mut prng, CONNECT_RETRY, &[loss, loss_back]));
            sending += nanos_of(retries(&mut prng, SEND_RETRY, &[loss]));
            if prng.chance(self.options.duplication()) {
                doubled = Some(connected + sending + sending);
            }
        }
        Some(Way { connected, delivered: connected + sending, doubled })
    }

    /// The time for one way over an open connection; `None` if nothing gets through.
    pub fn pass(&mut self, from: u32, to: u32) -> Option<Duration> {
        self.open(from, to, false, u64::MAX).map(|way| Duration::from_nanos(way.delivered - way.connected))
    }

    /// How much gets lost one way: what the link loses, or the whole network if that is more.
    fn loss_of(&self, link: Link) -> Ratio {
        link.loss.map_or(self.loss, |loss| self.loss.max(loss))
    }

    fn link(&self, from: u32, to: u32) -> Link {
        self.links.get(&from).and_then(|links| links.get(&to)).copied().unwrap_or_default()
    }

    fn set_link(&mut self, from: u32, to: u32, link: Link) {
        let links = self.links.entry(from).or_insert_with(LiteMap::new_vec);
        if link == Link::default() {
            links.remove(&to)
        } else {
            links.insert(to, link)
        };
        if links.is_empty() {
            self.links.remove(&from);
        }
    }

    fn troubled_links(&self) -> impl Iterator<Item = (u32, u32, &Link)> {
        self.links.iter().flat_map(|(from, links)| links.iter().map(|(to, link)| (*from, *to, link)))
    }

    #[inline(always)]
    fn is_troubled(&self) -> bool {
        self.partitioned || !self.links.is_empty() || !self.blocked_ports.is_empty()
    }

    /// Whether no connection from one host to the other is possible.
    fn is_silent(&self, from: u32, to: u32, memberlist_port: bool) -> bool {
        // Both ways are needed: an answer that does not come back is no answer.
        !self.reaches(from, to)
            || !self.reaches(to, from)
            || memberlist_port && from != to && self.blocked_ports.contains_key(&to)
    }

    /// Whether segments from one host reach the other.
    pub fn reaches(&self, from: u32, to: u32) -> bool {
        self.is_same_part(from, to) && !self.link(from, to).is_cut
    }

    /// Whether no partition separates two hosts. A host that does not exist is in no part.
    pub fn is_same_part(&self, a: u32, b: u32) -> bool {
        let part = |host: u32| self.part.get(host as usize);
        part(a).is_some() && part(a) == part(b)
    }

    /// Puts hosts into parts that hear only themselves; one number for each host.
    pub fn partition(&mut self, part: Vec<u16>) {
        self.partitioned = part.iter().any(|one| *one != part[0]);
        self.part = part;
    }

    /// Drops everything one way.
    pub fn cut(&mut self, from: u32, to: u32) {
        self.set_link(from, to, Link { is_cut: true, ..self.link(from, to) });
    }

    /// Slows everything one way.
    pub fn clog(&mut self, from: u32, to: u32, delay: Duration) {
        self.set_link(from, to, Link { delay: Some(delay), ..self.link(from, to) });
    }

    /// Loses this share of everything one way. Zero means as much as in the whole network.
    pub fn lose(&mut self, from: u32, to: u32, loss: Ratio) {
        let loss = (loss > Ratio::ZERO).then_some(loss);
        self.set_link(from, to, Link { loss, ..self.link(from, to) });
    }

    /// Removes cut, delay and loss one way. Partitions stay.
    pub fn mend(&mut self, from: u32, to: u32) {
        self.set_link(from, to, Link::default());
    }

    /// Blocks or opens a host's memberlist port.
    pub fn block_port(&mut self, host: u32, blocked: bool) {
        if blocked {
            self.blocked_ports.insert(host, ());
        } else {
            self.blocked_ports.remove(&host);
        }
    }

    /// Other latencies and other duplication from now on. Loss has [`Self::set_loss`].
    pub fn set_options(&mut self, options: &NetworkOptions) {
        self.options = options.clone();
        self.latency = Latency::of(options);
    }

    /// Sets the share of lost segments.
    pub fn set_loss(&mut self, loss: Ratio) {
        self.loss = loss;
    }

    /// Removes every partition, cut, delay, lossy link and blocked port, and any loss that was added later.
    pub fn heal(&mut self) {
        self.links.clear();
        self.blocked_ports.clear();
        self.part.fill(0);
        self.partitioned = false;
        self.loss = self.options.loss();
    }

    /// Whether anything is cut, clogged, blocked or lost more than it was.
    pub fn is_healthy(&self) -> bool {
        !self.is_troubled() && self.loss == self.options.loss()
    }

    /// Whether it is partitioned.
    pub fn is_partitioned(&self) -> bool {
        self.partitioned
    }

    /// The share of segments lost in the whole network.
    pub fn loss(&self) -> Ratio {
        self.loss
    }

    /// The one-way cuts, by host.
    pub fn cuts(&self) -> impl Iterator<Item = (u32, u32)> {
        self.troubled_links().filter_map(|(from, to, link)| link.is_cut.then_some((from, to)))
    }

    /// What takes longer one way, and by how much, by host.
    pub fn clogs(&self) -> impl Iterator<Item = (u32, u32, Duration)> {
        self.troubled_links().filter_map(|(from, to, link)| Some((from, to, link.delay?)))
    }

    /// What loses segments one way, and how many of them, by host.
    pub fn losses(&self) -> impl Iterator<Item = (u32, u32, Ratio)> {
        self.troubled_links().filter_map(|(from, to, link)| Some((from, to, link.loss?)))
    }

    /// The hosts whose memberlist port is blocked, by number.
    pub fn blocked_ports(&self) -> impl Iterator<Item = u32> {
        self.blocked_ports.keys().copied()
    }
}

/// Waiting for segments that had to be sent again, of which each gets lost with its own chance; each try takes
/// twice as long as the one before.
fn retries(prng: &mut Prng, first: Duration, segments: &[Ratio]) -> Duration {
    let mut waited = Duration::ZERO;
    let mut pause = first;
    for _ in 0..TRIES {
        let lost = segments.iter().fold(false, |lost, loss| prng.chance(*loss) | lost);
        if !lost {
            return waited;
        }
        waited += pause;
        pause *= 2;
    }
    waited
}

/// The chance of one connection: a function of who dials whom and how often the dialler did.
#[derive(Clone, Copy)]
struct Draw {
    seed: u64,
    from: u32,
    to: u32,
    serial: u64,
}

impl Draw {
    #[inline(always)]
    fn word(self, index: u64) -> u64 {
        // SplitMix64's finisher over the name of the draw.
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
    use crate::sim::Span;

    fn network(hosts: usize) -> Network {
        let options = NetworkOptions {
            latency_min: Span::millis(1),
            latency_max: Span::millis(3),
            ..NetworkOptions::default()
        };
        let mut network = Network::new(&options, 7);
        (0..hosts).for_each(|_| network.add_host(0));
        network
    }

    #[test]
    fn a_connection_takes_a_round_trip_and_its_data_one_way_more() {
        let mut network = network(2);
        for _ in 0..100 {
            let Dial::Open { connected, delivered, doubled } = network.dial(0, 1, true, CONNECT_RETRY) else {
                panic!("silence on a healthy network");
            };
            assert!((2..=6).contains(&connected.as_millis()), "{connected:?}");
            assert!((1..=3).contains(&(delivered - connected).as_millis()), "{delivered:?}");
            assert_eq!(doubled, None);
        }
    }

    #[test]
    fn cutting_a_cable_moves_no_draw_elsewhere() {
        let (mut whole, mut cut) = (network(3), network(3));
        cut.cut(0, 1);
        for _ in 0..10 {
            assert_eq!(cut.dial(0, 1, true, CONNECT_RETRY), Dial::Silence);
            whole.dial(0, 1, true, CONNECT_RETRY);
            assert_eq!(whole.dial(0, 2, true, CONNECT_RETRY), cut.dial(0, 2, true, CONNECT_RETRY));
            assert_eq!(whole.dial(2, 0, true, CONNECT_RETRY), cut.dial(2, 0, true, CONNECT_RETRY));
        }
    }

    #[test]
    fn loss_delays_and_silences_but_healing_ends_it() {
        let mut network = network(2);
        network.set_loss(Ratio::from_millionths(300_000));
        let dials = Vec::from_iter((0..1000).map(|_| network.dial(0, 1, true, Duration::from_secs(2))));
        let silent = dials.iter().filter(|dial| **dial == Dial::Silence).count();
        assert!((150..400).contains(&silent), "{silent}");
        network.heal();
        assert!(network.is_healthy());
        assert!(matches!(network.dial(0, 1, true, CONNECT_RETRY), Dial::Open { .. }));
    }

    #[test]
    fn a_blocked_port_is_silent_to_others_and_open_to_itself() {
        let mut network = network(2);
        network.block_port(1, true);
        assert_eq!(network.dial(0, 1, true, CONNECT_RETRY), Dial::Silence);
        assert!(matches!(network.dial(1, 0, true, CONNECT_RETRY), Dial::Open { .. }));
        assert!(matches!(network.dial(1, 1, true, CONNECT_RETRY), Dial::Open { .. }));
        assert!(matches!(network.dial(0, 1, false, CONNECT_RETRY), Dial::Open { .. }));
        network.block_port(1, false);
        assert!(matches!(network.dial(0, 1, true, CONNECT_RETRY), Dial::Open { .. }));
    }

    #[test]
    fn a_lossy_link_delays_what_crosses_it_either_way_and_nothing_else() {
        let (mut whole, mut lossy) = (network(3), network(3));
        lossy.lose(0, 1, Ratio::from_millionths(500_000));
        let silent = |network: &mut Network, from, to| {
            (0..200).filter(|_| network.dial(from, to, true, CONNECT_RETRY) == Dial::Silence).count()
        };
        // A connection needs both ways, whichever side opens it.
        assert!((50..150).contains(&silent(&mut lossy, 0, 1)));
        assert!((50..150).contains(&silent(&mut lossy, 1, 0)));
        for _ in 0..50 {
            assert_eq!(whole.dial(2, 1, true, CONNECT_RETRY), lossy.dial(2, 1, true, CONNECT_RETRY));
        }
        lossy.mend(0, 1);
        assert!(lossy.is_healthy());
        assert_eq!(silent(&mut lossy, 0, 1), 0);
    }
}
