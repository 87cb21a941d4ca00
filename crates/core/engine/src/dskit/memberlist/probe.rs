//! Failure detection: probes the members, one at a time (memberlist state.go:214-523, net.go:550-670).
//!
//! ```text
//! 0 s   prober ── ping ──────────► target          an ack ends the probe, at any time
//! 2 s   prober ── indirect ping ─► 3 helpers ── ping ──► target
//! 4 s   prober ◄─ nack ─────────── helpers         no ack for them either, so the prober isn't at fault
//! 5 s   the prober marks the target as suspect
//! ```

use super::members::k_random_nodes;
use super::node::{Probe, RelayedPing};
use super::tickers::next_tick;
use super::{
    Address, Delegate, MemberState, MemberUpdate, Memberlist, MemberlistTimer, NodeEvent, NodeOutput,
    NodeState, ProbeMessage,
};
use crate::base::time::Instant;

impl Memberlist {
    pub(super) fn probe_tick<D: Delegate>(
        &mut self,
        now: Instant,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        if self.probe.is_none() {
            self.probe_next(now, delegate, out);
        }
    }

    /// Handles the timeout of the direct ping by asking other nodes to ping the target.
    pub(super) fn handle_probe_timeout<D: Delegate>(
        &mut self,
        now: Instant,
        seq_no: u32,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let is_current = |probe: &&mut Probe| probe.seq_no == seq_no && probe.helper_count.is_none();
        let Some(probe) = self.probe.as_mut().filter(is_current) else { return };
        let NodeState { name: target, address, .. } = probe.target;
        // If the process was paused, the deadline may already have passed.
        out.push(NodeOutput::Timer {
            at: probe.deadline.max(now),
            timer: MemberlistTimer::ProbeVerdict { seq_no },
        });

        let mut helpers = std::mem::take(&mut self.peer_buffer);
        helpers.clear();
        let nodes = self.members.as_slice();
        let is_excluded = |index| {
            let node: &NodeState = &nodes[index as usize];
            node.name == self.name || node.name == target || node.state != MemberState::Alive
        };
        let max_helpers = self.config.indirect_checks;
        k_random_nodes(&mut self.prng, &mut helpers, max_helpers, nodes.len(), |i| i as u32, is_excluded);
        probe.helper_count = Some(helpers.len() as u32);
        for index in helpers.drain(..) {
            let to = self.members.as_slice()[index as usize].address;
            self.send_probe_message(
                to,
                ProbeMessage::IndirectPing { seq_no, target, address },
                delegate,
                out,
            );
        }
        self.peer_buffer = helpers;
    }

    /// Handles the deadline of the whole probe by marking the target as suspect.
    pub(super) fn handle_probe_deadline<D: Delegate>(
        &mut self,
        now: Instant,
        seq_no: u32,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let Some(probe) = self.probe.take_if(|probe| probe.seq_no == seq_no) else { return };
        let score_delta = match probe.helper_count {
            None | Some(0) => 1,
            Some(helper_count) => helper_count.saturating_sub(probe.nack_count) as i32,
        };
        let NodeState { name, incarnation, .. } = probe.target;
        out.push(NodeOutput::Note(NodeEvent::ProbeFailed { name }));
        self.suspect_node(now, name, incarnation, self.name, out);
        self.awareness.apply_delta(score_delta);
        self.finish_probe(now, &probe, delegate, out);
    }

    /// Sends a nack to the requester of an indirect ping that wasn't acknowledged in time.
    pub(super) fn handle_nack_timeout<D: Delegate>(
        &mut self,
        seq_no: u32,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        if let Some(RelayedPing { requester, requester_seq_no, .. }) = self.take_relayed_ping(seq_no) {
            self.send_probe_message(
                requester,
                ProbeMessage::Nack { seq_no: requester_seq_no },
                delegate,
                out,
            );
        }
    }

    pub(super) fn handle_probe_message<D: Delegate>(
        &mut self,
        now: Instant,
        from: Address,
        message: ProbeMessage,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        match message {
            ProbeMessage::Ping { seq_no, target } if target == self.name => {
                self.send_probe_message(from, ProbeMessage::Ack { seq_no }, delegate, out);
            }
            ProbeMessage::Ping { target, .. } => {
                out.push(NodeOutput::Note(NodeEvent::UnexpectedPing { target, from }))
            }
            ProbeMessage::IndirectPing { seq_no: requester_seq_no, target, address } => {
                let seq_no = self.next_seq_no();
                self.relayed_pings.push(RelayedPing { seq_no, requester: from, requester_seq_no });
                self.send_probe_message(address, ProbeMessage::Ping { seq_no, target }, delegate, out);
                let at = self.deadline_after(now, self.config.probe_timeout);
                out.push(NodeOutput::Timer { at, timer: MemberlistTimer::NackTimeout { seq_no } });
            }
            ProbeMessage::Ack { seq_no } => {
                if let Some(probe) = self.probe.take_if(|probe| probe.seq_no == seq_no) {
                    self.awareness.apply_delta(-1);
                    self.finish_probe(now, &probe, delegate, out);
                } else if let Some(RelayedPing { requester, requester_seq_no, .. }) =
                    self.take_relayed_ping(seq_no)
                {
                    self.send_probe_message(
                        requester,
                        ProbeMessage::Ack { seq_no: requester_seq_no },
                        delegate,
                        out,
                    );
                }
            }
            ProbeMessage::Nack { seq_no } => {
                if let Some(probe) = self.probe.as_mut().filter(|probe| probe.seq_no == seq_no) {
                    probe.nack_count += 1;
                }
            }
        }
    }

    /// Probes the next member that is alive or suspect. If there is none, waits for the next tick.
    fn probe_next<D: Delegate>(&mut self, now: Instant, delegate: &mut D, out: &mut Vec<NodeOutput<D>>) {
        match self.next_target(now, out) {
            Some(target) => self.probe_node(now, target, delegate, out),
            None => self.schedule_probe(now, out),
        }
    }

    /// Returns the next member to probe (`probe`). At the end of the member table, drops members that have
    /// long been dead or left, and shuffles the rest.
    fn next_target<D: Delegate>(&mut self, now: Instant, out: &mut Vec<NodeOutput<D>>) -> Option<NodeState> {
        let mut checked_count = 0;
        while checked_count < self.members.len() {
            checked_count += 1;
            let Some(&node) = self.members.as_slice().get(self.probe_index) else {
                let retention = self.config.gossip_to_the_dead_time;
                let on_reaped = |name| out.push(NodeOutput::Note(NodeEvent::Reaped { name }));
                self.members.reset(now, retention, &mut self.prng, on_reaped);
                self.probe_index = 0;
                continue;
            };
            self.probe_index += 1;
            if node.name != self.name && !node.dead_or_left() {
                return Some(node);
            }
        }
        None
    }

    /// The first half of Go's `probeNode`: sends the direct ping and sets its timeout.
    fn probe_node<D: Delegate>(
        &mut self,
        now: Instant,
        target: NodeState,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let seq_no = self.next_seq_no();
        let interval = self.awareness.scale_timeout(self.config.probe_interval);
        let timeout = self.config.probe_timeout.min(interval);
        let deadline = self.deadline_after(now, interval);
        self.probe =
            Some(Probe { seq_no, started_at: now, deadline, target, helper_count: None, nack_count: 0 });

        let NodeState { name, incarnation, .. } = target;
        let ping = ProbeMessage::Ping { seq_no, target: name };
        if target.state == MemberState::Alive {
            self.send_probe_message(target.address, ping, delegate, out);
        } else {
            // Tell the target about the suspicion at once, so that it can refute.
            let suspect = MemberUpdate::Suspect { name, incarnation, from: self.name };
            out.push(NodeOutput::Packet { to: target.address, packet: self.compound_packet(ping, suspect) });
        }
        let at = self.deadline_after(now, timeout).min(deadline);
        out.push(NodeOutput::Timer { at, timer: MemberlistTimer::ProbeTimeout { seq_no } });
    }

    /// Starts the next probe at once if the probe ticker fired during `probe`, and otherwise waits for the
    /// next tick. Go's ticker buffers one tick and drops the others.
    fn finish_probe<D: Delegate>(
        &mut self,
        now: Instant,
        probe: &Probe,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let interval = self.config.probe_interval;
        if next_tick(self.started_at, self.prior_uptime, probe.started_at, interval) <= now {
            self.probe_next(now, delegate, out);
        } else {
            self.schedule_probe(now, out);
        }
    }

    fn schedule_probe<D: Delegate>(&self, now: Instant, out: &mut Vec<NodeOutput<D>>) {
        out.push(NodeOutput::Timer {
            at: next_tick(self.started_at, self.prior_uptime, now, self.config.probe_interval),
            timer: MemberlistTimer::Probe,
        });
    }

    fn next_seq_no(&mut self) -> u32 {
        self.seq_no = self.seq_no.wrapping_add(1);
        self.seq_no
    }

    fn take_relayed_ping(&mut self, seq_no: u32) -> Option<RelayedPing> {
        let index = self.relayed_pings.iter().position(|relay| relay.seq_no == seq_no)?;
        Some(self.relayed_pings.swap_remove(index))
    }
}
