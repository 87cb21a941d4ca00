//! What `/metrics` shows about the way of a push: why Loki rejects lines, and whether the rest reach the ingesters.

use std::collections::BTreeMap;

use super::traffic::TrafficSample;
use super::write_counts::WriteCounts;

/// Clients retry, and a busy cluster always rejects something.
const MANY_SHARE: f64 = 0.05;
/// Fewer requests than this are too little to go by.
const MIN_COUNT: u64 = 3;
/// In a quiet cluster, a few stray lines are a large share.
const MIN_LINES: u64 = 10;
/// The processes are read at slightly different times, so a few writes may seem to have arrived.
const MAX_STRAY_SHARE: f64 = 0.2;

/// The reasons for which each ingester counts its own copy of a line. Distributors count the others once.
const INGESTER_REASONS: [&str; 4] =
    ["stream_limit", "per_stream_rate_limit", "too_far_behind", "out_of_order"];

/// The pushes that Loki answered with 4xx, and the lines that it discarded. An ingester only answers for the last
/// stream of a push, so there can be such lines without such pushes.
#[derive(Debug, Clone, PartialEq)]
pub struct Rejections {
    pub pushes: u64,
    pub all_pushes: u64,
    /// Loki's reason for most of the lines, such as `rate_limited`.
    pub reason: Option<String>,
    /// It is too high if some ingesters keep a line that others discard.
    pub lines: u64,
    /// From 0 to 1.
    pub line_share: Option<f64>,
}

impl Rejections {
    /// The share of the pushes, from 0 to 1.
    pub fn share(&self) -> f64 {
        self.pushes as f64 / self.all_pushes.max(1) as f64
    }

    /// One bad line gets its whole push a 400, although Loki keeps the other lines.
    pub fn spare_most_lines(&self) -> bool {
        !self.is_by_rate() && self.line_share.is_some_and(|share| share < MANY_SHARE)
    }

    fn is_by_rate(&self) -> bool {
        self.reason.as_deref() == Some("rate_limited")
    }

    /// Whether the answers to the pushes hide what is lost. The rate limit refuses a whole push, and says so.
    pub fn are_silent(&self) -> bool {
        self.lines > 0 && !self.is_by_rate() && (self.pushes < MIN_COUNT || self.share() < MANY_SHARE)
    }

    pub fn are_many(&self) -> bool {
        if self.are_silent() {
            return self.lines >= MIN_LINES && self.line_share >= Some(MANY_SHARE);
        }
        let share = self.share().max(self.line_share.unwrap_or(0.0));
        self.pushes >= MIN_COUNT && share >= MANY_SHARE && !self.spare_most_lines()
    }

    /// Whether too little was counted to rule that out.
    pub fn may_be_many(&self) -> bool {
        let may_lose_lines = match self.line_share {
            Some(share) => self.lines >= MIN_COUNT && share >= 0.5,
            None => self.lines >= MIN_LINES,
        };
        self.are_silent() && may_lose_lines || self.share() >= 0.5 && !self.spare_most_lines()
    }
}

/// An ingester whose counters were read.
#[derive(Debug, Clone, Copy)]
pub struct Recipient<'a> {
    pub id: &'a str,
    /// Its address in the ring.
    pub address: &'a str,
    /// Its name in the `TrafficSample`.
    pub process: &'a str,
}

/// The writes to one ingester.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Delivery {
    pub id: String,
    /// By the distributors that were read.
    pub sent: u64,
    pub arrived: u64,
    /// Whether the writes of other processes fail to arrive.
    pub is_unreached: bool,
    /// Whether other processes send it writes, and nearly all arrive.
    pub is_reached: bool,
    /// Whether its own distributor reaches no other ingester, although others do.
    pub reaches_no_other: bool,
}

impl TrafficSample {
    /// Each line goes to `copies` ingesters.
    pub fn rejections(&self, copies: usize) -> Option<Rejections> {
        let mut by_reason = BTreeMap::<&String, u64>::new();
        for (reason, count) in self.writes.values().flat_map(|counts| &counts.discarded) {
            let total = by_reason.entry(reason).or_default();
            *total = total.saturating_add(*count);
        }
        for (reason, count) in &mut by_reason {
            if INGESTER_REASONS.contains(&reason.as_str()) {
                *count = count.div_ceil(copies.max(1) as u64);
            }
        }

        let [pushes, _] = self.totals();
        let discarded = sum(by_reason.values().copied());
        if pushes.rejected == 0 && discarded == 0 {
            return None;
        }

        let lines = sum(self.writes.values().map(|counts| counts.lines));
        Some(Rejections {
            pushes: pushes.rejected,
            all_pushes: sum([pushes.succeeded, pushes.failed, pushes.rejected].into_iter()),
            reason: by_reason.into_iter().max_by_key(|(_, count)| *count).map(|(reason, _)| reason.clone()),
            lines: discarded,
            line_share: (discarded > 0 && lines > 0).then(|| (discarded as f64 / lines as f64).min(1.0)),
        })
    }

    pub fn deliveries(&self, recipients: &[Recipient<'_>]) -> Vec<Delivery> {
        let own_addresses: BTreeMap<_, _> = recipients.iter().map(|it| (it.process, it.address)).collect();
        let mut senders = Vec::new();
        for (process, counts) in &self.writes {
            let own_address = own_addresses.get(process.as_str()).copied().unwrap_or_default();
            let to_others = sum(counts.sent.values().copied()).saturating_sub(counts.sent_to(own_address));
            if to_others > 0 {
                let fails_everywhere = counts.failed as f64 >= to_others as f64 * (1.0 - MAX_STRAY_SHARE);
                senders.push(Sender { process, counts, fails_everywhere });
            }
        }
        // The writes of a process that reaches nothing say nothing against their recipients.
        let does_any_get_through = senders.iter().any(|sender| !sender.fails_everywhere);
        let is_cut_off = |sender: &Sender<'_>| does_any_get_through && sender.fails_everywhere;

        let deliver = |recipient: &Recipient<'_>| {
            let own = self.writes.get(recipient.process)?;
            let others = senders.iter().filter(|it| it.process != recipient.process && !is_cut_off(it));
            let sent = sum(others.clone().map(|it| it.counts.sent_to(recipient.address)));
            let failed = sum(others.map(|it| it.counts.failed.min(it.counts.sent_to(recipient.address))));
            let arrived = own.arrived.saturating_sub(own.sent_to(recipient.address));
            Some(Delivery {
                id: recipient.id.to_owned(),
                sent: sum(self.writes.values().map(|counts| counts.sent_to(recipient.address))),
                arrived: own.arrived,
                is_unreached: failed >= MIN_COUNT
                    && failed >= sent / 2
                    && arrived as f64 <= sent as f64 * MAX_STRAY_SHARE,
                is_reached: sent >= MIN_COUNT
                    && failed == 0
                    && arrived as f64 >= sent as f64 * (1.0 - MAX_STRAY_SHARE),
                reaches_no_other: own.failed >= MIN_COUNT
                    && senders.iter().any(|it| it.process == recipient.process && is_cut_off(it)),
            })
        };
        recipients.iter().filter_map(deliver).collect()
    }
}

fn sum(counts: impl Iterator<Item = u64>) -> u64 {
    counts.fold(0, u64::saturating_add)
}

struct Sender<'a> {
    process: &'a str,
    counts: &'a WriteCounts,
    fails_everywhere: bool,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::traffic::RequestCounts;

    const NAMES: [&str; 3] = ["a", "b", "c"];

    /// Each of three processes sends `pushes` writes to each. Returns who is unreached, and who reaches no other.
    fn blame(pushes: [u64; 3], is_blocked: impl Fn(usize, usize) -> bool) -> [String; 2] {
        let mut sample = TrafficSample::default();
        for (own, name) in NAMES.into_iter().enumerate() {
            let counts = WriteCounts {
                sent: NAMES.map(|to| (to.to_owned(), pushes[own])).into(),
                failed: (0..3).filter(|to| *to != own && is_blocked(own, *to)).map(|_| pushes[own]).sum(),
                arrived: (0..3)
                    .filter(|from| *from == own || !is_blocked(*from, own))
                    .map(|it| pushes[it])
                    .sum(),
                ..WriteCounts::default()
            };
            sample.writes.insert(name.to_owned(), counts);
        }
        let deliveries = sample.deliveries(&NAMES.map(|id| Recipient { id, address: id, process: id }));
        let names = |test: fn(&&Delivery) -> bool| deliveries.iter().filter(test).map(|it| &*it.id).collect();
        [names(|it| it.is_unreached), names(|it| it.reaches_no_other)]
    }

    #[test]
    fn only_the_process_behind_a_closed_port_is_blamed_however_the_pushes_are_spread() {
        for pushes in [[10, 10, 10], [3, 4, 90], [90, 3, 4]] {
            assert_eq!(blame(pushes, |_, _| false), ["", ""]);
            assert_eq!(blame(pushes, |_, to| to == 2), ["c", ""]);
            assert_eq!(blame(pushes, |from, _| from == 2), ["", "c"]);
            assert_eq!(blame(pushes, |from, to| from == 2 || to == 2), ["c", "c"]);
            assert_eq!(blame(pushes, |_, to| to > 0)[0], "bc");
            assert_eq!(blame(pushes, |_, _| true), ["abc", ""]);
        }
    }

    #[test]
    fn rejections_are_many_if_they_cost_a_twentieth_of_the_pushes_or_lines() {
        let are_many = |rejected, succeeded, reason: &str, discarded: u64| {
            let metrics = format!(
                "loki_discarded_samples_total{{policy=\"\",reason=\"{reason}\",tenant=\"a\"}} {discarded}\n\
                 loki_distributor_lines_received_total{{tenant=\"a\"}} 1000\n"
            );
            let mut pushes = RequestCounts::default();
            (pushes.succeeded, pushes.rejected) = (succeeded, rejected);
            let mut sample = TrafficSample::default();
            sample.processes.insert("a".into(), [pushes, RequestCounts::default()]);
            sample.writes.insert("a".into(), WriteCounts::parse(&metrics));
            sample.rejections(3).unwrap().are_many()
        };

        assert!(are_many(10, 90, "rate_limited", 10));
        assert!(are_many(3, 997, "rate_limited", 600));
        assert!(are_many(10, 90, "not a reason", 10));
        assert!(!are_many(3, 997, "rate_limited", 10));
        assert!(!are_many(2, 4, "rate_limited", 300));
        assert!(!are_many(100, 0, "line_too_long", 10));
    }
}
