//! Gossip in the last moments before a run, to know which news is still on its way when it begins.
//!
//! Only who has heard what counts, so a node's news is a set of bits, and a packet takes a few instructions.

use std::collections::VecDeque;

use crate::base::bit_set::Bits;
use crate::base::sort;

/// Something that happens to a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Moment {
    /// It has news, which has this number.
    News(usize),
    /// It tells a few others.
    Gossip,
    /// It pings another one. Ping and answer also carry news.
    Probe,
}

pub(super) struct Rehearsal {
    nodes: Vec<Node>,
    /// For each piece of news, the one that it replaces.
    replaces: Vec<Option<usize>>,
    /// How often a node passes news on.
    limit: usize,
    /// How long a packet takes.
    flight: u64,
    under_way: VecDeque<Packet>,
}

#[derive(Clone)]
struct Node {
    heard: Bits,
    /// What it passes on.
    queued: Bits,
    /// The same in the order in which it heard it, with how many packets it had sent by then. What was replaced is still there.
    queue: VecDeque<(usize, usize)>,
    sent: usize,
}

struct Packet {
    arrives: u64,
    to: usize,
    news: Bits,
}

impl Rehearsal {
    /// Nodes that know nothing yet. `replaces` has for each piece of news the one that is old with it.
    pub(super) fn new(nodes: usize, replaces: Vec<Option<usize>>, limit: usize, flight: u64) -> Self {
        let node = Node { heard: Bits::default(), queued: Bits::default(), queue: VecDeque::new(), sent: 0 };
        Self { nodes: vec![node; nodes], replaces, limit, flight, under_way: VecDeque::new() }
    }

    /// Goes through moments, each with its time and its node. `draw` chooses whom a node tells in a round.
    pub(super) fn run(
        &mut self,
        mut moments: Vec<(u64, usize, Moment)>,
        mut draw: impl FnMut(usize) -> Vec<usize>,
    ) {
        sort::by(&mut moments, Ord::cmp);
        for (now, node, moment) in moments {
            self.deliver(now);
            match moment {
                Moment::News(number) => self.hear(node, number),
                Moment::Gossip => draw(node).into_iter().for_each(|to| self.send(now, node, to)),
                Moment::Probe => {
                    if let Some(other) = draw(node).first() {
                        self.send(now, node, *other);
                        self.send(now, *other, node);
                    }
                }
            }
        }
        self.deliver(u64::MAX);
    }

    /// The news that a node has not heard.
    pub(super) fn unheard(&self, node: usize) -> impl Iterator<Item = usize> {
        let heard = &self.nodes[node].heard;
        (0..self.replaces.len()).filter(|number| !heard.has(*number))
    }

    /// The news that a node still passes on, oldest first, with how often it has done so.
    pub(super) fn queued(&self, node: usize) -> impl Iterator<Item = (usize, u32)> {
        let Node { queued, queue, sent, .. } = &self.nodes[node];
        let queue = queue.iter().filter(|(number, _)| queued.has(*number));
        queue.map(move |(number, before)| (*number, (sent - before) as u32))
    }

    fn send(&mut self, now: u64, from: usize, to: usize) {
        let Node { queued, queue, sent, .. } = &mut self.nodes[from];
        if queue.is_empty() {
            return;
        }
        let arrives = now.saturating_add(self.flight);
        self.under_way.push_back(Packet { arrives, to, news: queued.clone() });
        *sent += 1;
        while let Some((number, _)) = queue.pop_front_if(|(_, before)| *before + self.limit <= *sent) {
            queued.remove(number);
        }
    }

    fn deliver(&mut self, now: u64) {
        while let Some(Packet { to, news, .. }) = self.under_way.pop_front_if(|packet| packet.arrives <= now)
        {
            for place in 0..news.words() {
                let mut new = news.word(place) & !self.nodes[to].heard.word(place);
                while new != 0 {
                    self.hear(to, place * 64 + new.trailing_zeros() as usize);
                    new &= new - 1;
                }
            }
        }
    }

    fn hear(&mut self, node: usize, number: usize) {
        let Node { heard, queued, queue, sent } = &mut self.nodes[node];
        if heard.has(number) {
            return;
        }
        heard.insert(number);
        queued.insert(number);
        queue.push_back((number, *sent));
        let mut older = self.replaces[number];
        while let Some(number) = older {
            heard.insert(number);
            queued.remove(number);
            older = self.replaces[number];
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// News comes up at its time and node, and each of four nodes tells the next one, every 10.
    fn circle(news: &[(u64, usize)], replaces: Vec<Option<usize>>, until: u64) -> Rehearsal {
        let mut rehearsal = Rehearsal::new(4, replaces, 3, 1);
        let rounds =
            (0..until / 10).flat_map(|round| (0..4).map(move |node| (round * 10, node, Moment::Gossip)));
        let news = news.iter().enumerate().map(|(number, (at, node))| (*at, *node, Moment::News(number)));
        rehearsal.run(rounds.chain(news).collect(), |node| vec![(node + 1) % 4]);
        rehearsal
    }

    fn queues(rehearsal: &Rehearsal) -> [Vec<(usize, u32)>; 4] {
        [0, 1, 2, 3].map(|node| rehearsal.queued(node).collect())
    }

    #[test]
    fn news_goes_on_from_node_to_node_and_is_dropped_when_it_was_sent_often_enough() {
        let queued = |until| queues(&circle(&[(5, 0)], vec![None], until));
        assert_eq!(queued(10), [vec![(0, 0)], vec![], vec![], vec![]]);
        assert_eq!(queued(20), [vec![(0, 1)], vec![(0, 0)], vec![], vec![]]);
        assert_eq!(queued(40), [vec![], vec![(0, 2)], vec![(0, 1)], vec![(0, 0)]]);
        assert_eq!(queued(70), [vec![], vec![], vec![], vec![]]);
        assert_eq!(Vec::from_iter(circle(&[(5, 0)], vec![None], 30).unheard(3)), [0]);
    }

    #[test]
    fn newer_news_replaces_the_older_also_where_only_the_newer_came() {
        let rehearsal = circle(&[(5, 0), (15, 0)], vec![None, Some(0)], 30);
        assert_eq!(queues(&rehearsal), [vec![(1, 1)], vec![(1, 0)], vec![(0, 0)], vec![]]);
        let rehearsal = circle(&[(5, 0), (8, 0)], vec![None, Some(0)], 50);
        assert!((0..4).all(|node| rehearsal.unheard(node).count() == 0));
    }

    #[test]
    fn all_of_many_pieces_of_news_arrive() {
        let news = Vec::from_iter((0..130).map(|number| (number % 7, number as usize % 4)));
        let rehearsal = circle(&news, vec![None; 130], 100);
        for node in 0..4 {
            assert_eq!((rehearsal.unheard(node).count(), rehearsal.queued(node).count()), (0, 0));
        }
    }
}
