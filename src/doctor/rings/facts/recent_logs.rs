//! What logs of just now say that no ring shows: whether requests fail, and which addresses take no connections.

use super::view::is_same_host;
use crate::doctor::logs::{Failing, Failure, Reading, Stamp};

/// Seconds after which a line tells of the past.
pub(crate) const JUST_NOW: i64 = 120;

/// A failure is over once the log has gone on without it for this many seconds.
const SETTLED: i64 = 60;

/// The port of gossip. Requests go to another one.
pub(crate) const GOSSIP: &str = "7946";

/// An address, and since when something is said of it; nothing if the lines have no time.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Said<'l> {
    pub(crate) address: &'l str,
    pub(crate) first: Option<i64>,
    pub(crate) last: Option<i64>,
}

impl Said<'_> {
    /// Whether it is about the machine with this address.
    pub(crate) fn is_about(&self, addr: &str) -> bool {
        is_same_host(addr, self.address)
    }

    /// Whether it is about the port of gossip.
    pub(crate) fn is_gossip(&self) -> bool {
        self.address.rsplit_once(':').is_some_and(|(_, port)| port == GOSSIP)
    }
}

/// What fails, as far as logs tell that it still does.
#[derive(Debug, Default)]
pub(crate) struct Heard<'l> {
    pub(crate) pushes_fail: bool,
    pub(crate) queries_fail: bool,
    pub(crate) refused: Vec<Said<'l>>,
    /// Connections to them get no answer.
    pub(crate) unanswered: Vec<Said<'l>>,
    /// Instances that are UNHEALTHY in the ring of the process that logs it.
    pub(crate) unhealthy: Vec<Said<'l>>,
    /// The time of the newest of these lines.
    pub(crate) last: Option<i64>,
    /// The time of the newest page, and that of the newest page or line.
    pub(crate) asked: Option<i64>,
    pub(crate) now: Option<i64>,
}

impl<'l> Heard<'l> {
    /// What a log says of `now`, the time of the newest page.
    pub(crate) fn of(log: Option<&'l Reading>, now: Option<i64>) -> Self {
        let end = log.and_then(|log| log.totals.last).map(seconds);
        let mut heard = Self { asked: now, now: now.max(end), ..Self::default() };
        let Some(log) = log else { return heard };
        let still = |one: &&Failing| {
            one.last.map(seconds).is_none_or(|last| {
                now.is_none_or(|now| now - last < JUST_NOW) && end.is_none_or(|end| end - last < SETTLED)
            })
        };
        for Failing { what, first, last } in log.failing.iter().filter(still) {
            let (first, last) = (first.map(seconds), last.map(seconds));
            heard.last = heard.last.max(last);
            match what {
                Failure::Pushes => heard.pushes_fail = true,
                Failure::Queries => heard.queries_fail = true,
                Failure::Refused(address) => heard.refused.push(Said { address, first, last }),
                Failure::Unanswered(address) => heard.unanswered.push(Said { address, first, last }),
                Failure::Unhealthy(address) => heard.unhealthy.push(Said { address, first, last }),
            }
        }
        heard
    }

    /// Keeps only what is said of requests.
    pub(crate) fn forget_addresses(&mut self) {
        self.refused.clear();
        self.unanswered.clear();
        self.unhealthy.clear();
    }

    /// Whether requests of users fail.
    pub(crate) const fn fails(&self) -> bool {
        self.pushes_fail || self.queries_fail
    }

    /// What is said of requests to one of these addresses: whether they are refused, and since when.
    pub(crate) fn closed(
        &self,
        addrs: impl IntoIterator<Item = impl AsRef<str>>,
    ) -> Option<(bool, Said<'l>)> {
        let all = || {
            let refused = self.refused.iter().map(|said| (true, said));
            refused.chain(self.unanswered.iter().map(|said| (false, said)))
        };
        addrs.into_iter().find_map(|addr| {
            let mut own = all().filter(|(_, said)| !said.is_gossip() && said.is_about(addr.as_ref()));
            own.next().map(|(is_refused, said)| (is_refused, *said))
        })
    }

    /// Ports of gossip that take no connections.
    pub(crate) fn gossip(&self) -> impl Iterator<Item = &Said<'l>> {
        self.unanswered.iter().chain(&self.refused).filter(|said| said.is_gossip())
    }
}

/// Whole seconds since 1970, as pages have them.
pub(crate) const fn seconds(stamp: Stamp) -> i64 {
    stamp.0.div_euclid(1_000_000_000)
}
