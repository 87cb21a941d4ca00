//! Applies alive, suspect and dead messages to the member table (memberlist state.go:925-1349).
//!
//! At the same incarnation, dead and left override suspect and alive, and suspect overrides alive. An alive
//! message with a higher incarnation overrides every state. Only the member itself raises its incarnation.

use super::message::{AliveMessage, BroadcastKey};
use super::node::LeaveState;
use super::suspicion::Suspicion;
use super::{
    Delegate, MemberState, MemberUpdate, Memberlist, MemberlistTimer, NodeEvent, NodeName, NodeOutput,
    NodeState, PushNodeState, formula, tickers,
};
use crate::base::time::Instant;

impl Memberlist {
    /// Adds the local node to the member table and queues its first alive message.
    pub(super) fn bootstrap<D: Delegate>(
        &mut self,
        now: Instant,
        alive: AliveMessage,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let index = self.insert_unknown_member(alive);
        self.accept_alive(now, index, alive, out);
    }

    /// Handles an alive message (`aliveNode`).
    pub(super) fn alive_node<D: Delegate>(
        &mut self,
        now: Instant,
        alive: AliveMessage,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let is_about_self = alive.name == self.name;
        if is_about_self && self.leave_state != LeaveState::NotLeaving {
            return;
        }
        let (index, changes_address) = match self.members.index_of(alive.name) {
            None => (self.insert_unknown_member(alive), false),
            Some(index) => match self.check_address(now, index, alive, out) {
                Ok(changes_address) => (index, changes_address),
                Err(AddressConflict) => return,
            },
        };
        let member = self.members.as_slice()[index];
        if is_about_self {
            let matches_own_state = alive.incarnation == member.incarnation && alive.meta == member.meta;
            if alive.incarnation < member.incarnation || matches_own_state {
                return;
            }
            self.refute(index, alive.incarnation);
            out.push(NodeOutput::Note(NodeEvent::RefutingAlive { name: alive.name, theirs: alive.address }));
        } else if alive.incarnation > member.incarnation || changes_address {
            self.suspicions.retain(|suspicion| suspicion.name != alive.name);
            self.accept_alive(now, index, alive, out);
        }
    }

    /// Handles a suspect message (`suspectNode`).
    pub(super) fn suspect_node<D: Delegate>(
        &mut self,
        now: Instant,
        name: NodeName,
        incarnation: u32,
        from: NodeName,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let Some(index) = self.members.index_of(name) else { return };
        let member = self.members.as_slice()[index];
        if incarnation < member.incarnation {
            return;
        }
        let update = MemberUpdate::Suspect { name, incarnation, from };
        if let Some(suspicion) = self.suspicions.iter_mut().find(|suspicion| suspicion.name == name) {
            if suspicion.confirm(from, now) {
                out.push(suspicion_timer(suspicion));
                self.broadcast(update);
            }
            return;
        }
        if member.state != MemberState::Alive {
            return;
        }
        if name == self.name {
            self.refute(index, incarnation);
            out.push(NodeOutput::Note(NodeEvent::RefutingSuspect { from }));
            return;
        }
        self.broadcast(update);
        self.members.set_incarnation(index, incarnation);
        self.set_state(now, index, MemberState::Suspect, out);

        let bounds = formula::suspicion_bounds(&self.config, self.members.len());
        let suspicion = Suspicion::new(name, from, bounds, now, tickers::random_lag(&mut self.prng));
        out.push(suspicion_timer(&suspicion));
        self.suspicions.push(suspicion);
    }

    /// Handles a dead message (`deadNode`).
    pub(super) fn dead_node<D: Delegate>(
        &mut self,
        now: Instant,
        name: NodeName,
        incarnation: u32,
        from: NodeName,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let Some(index) = self.members.index_of(name) else { return };
        let member = self.members.as_slice()[index];
        if incarnation < member.incarnation {
            return;
        }
        self.suspicions.retain(|suspicion| suspicion.name != name);
        if member.dead_or_left() {
            return;
        }
        if name == self.name && self.leave_state == LeaveState::NotLeaving {
            self.refute(index, incarnation);
            out.push(NodeOutput::Note(NodeEvent::RefutingDead { from }));
            return;
        }
        self.broadcast(MemberUpdate::Dead { name, incarnation, from });
        self.members.set_incarnation(index, incarnation);
        self.set_state(now, index, if name == from { MemberState::Left } else { MemberState::Dead }, out);
    }

    /// Merges a peer's member table (`mergeState`). A member that the peer considers dead only becomes
    /// suspect, so that it can still refute.
    pub(super) fn merge_state<D: Delegate>(
        &mut self,
        now: Instant,
        remote: &[PushNodeState],
        out: &mut Vec<NodeOutput<D>>,
    ) {
        for &PushNodeState { name, address, meta, incarnation, state } in remote {
            let is_known =
                |member: &NodeState| member.address == address && member.incarnation >= incarnation;
            match state {
                // Nearly all members in an exchange are old news, which `alive_node` takes longer to find.
                MemberState::Alive if name != self.name && self.members.get(name).is_some_and(is_known) => {}
                MemberState::Alive => {
                    self.alive_node(now, AliveMessage { name, address, incarnation, meta }, out);
                }
                MemberState::Left => self.dead_node(now, name, incarnation, name, out),
                MemberState::Dead | MemberState::Suspect => {
                    self.suspect_node(now, name, incarnation, self.name, out)
                }
            }
        }
    }

    /// Handles a suspicion timer: declares the member dead if that suspicion is still active and its deadline
    /// has passed.
    pub(super) fn handle_suspicion_timeout<D: Delegate>(
        &mut self,
        now: Instant,
        name: NodeName,
        since: Instant,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let mut suspicions = self.suspicions.iter();
        let Some(expired) = suspicions.find(|suspicion| {
            suspicion.name == name && suspicion.started_at == since && suspicion.deadline <= now
        }) else {
            return;
        };
        let Some(incarnation) = self.members.get(name).map(|member| member.incarnation) else { return };
        out.push(NodeOutput::Note(NodeEvent::MarkingFailed { name, confirmations: expired.confirmations() }));
        self.dead_node(now, name, incarnation, self.name, out);
    }

    /// Announces this node with a higher incarnation than the one in the accusation.
    fn refute(&mut self, index: usize, accused_incarnation: u32) {
        let next_incarnation = self.incarnation.wrapping_add(1);
        let incarnation = if accused_incarnation >= next_incarnation {
            accused_incarnation.wrapping_add(1)
        } else {
            next_incarnation
        };
        self.incarnation = incarnation;
        self.members.set_incarnation(index, incarnation);
        self.awareness.apply_delta(1);
        let NodeState { name, address, meta, .. } = self.members.as_slice()[index];
        // The queue key isn't the node's name, so a queued accusation isn't replaced and is also sent.
        self.enqueue(BroadcastKey::Ip(address.ip), MemberUpdate::Alive { name, address, incarnation, meta });
    }

    fn broadcast(&mut self, update: MemberUpdate) {
        self.enqueue(BroadcastKey::Name(update.name()), update);
    }

    fn enqueue(&mut self, key: BroadcastKey, update: MemberUpdate) {
        self.queue.push(update, update.size(), key.queue_name());
    }

    /// Adds a node to the member table as if it had always been dead, and returns its index.
    fn insert_unknown_member(&mut self, alive: AliveMessage) -> usize {
        let node = NodeState {
            name: alive.name,
            address: alive.address,
            meta: alive.meta,
            incarnation: 0,
            state: MemberState::Dead,
            state_change: Instant::START,
        };
        self.members.insert(node, &mut self.prng)
    }

    /// Returns whether the message changes the member's address, or an error if that change isn't allowed.
    fn check_address<D: Delegate>(
        &self,
        now: Instant,
        index: usize,
        alive: AliveMessage,
        out: &mut Vec<NodeOutput<D>>,
    ) -> Result<bool, AddressConflict> {
        let NodeState { name, address, state, state_change, .. } = self.members.as_slice()[index];
        if address == alive.address {
            return Ok(false);
        }
        let reclaim_time = self.config.dead_node_reclaim_time;
        let can_reclaim = !reclaim_time.is_zero() && now.since(state_change) > reclaim_time;
        if state == MemberState::Left || state == MemberState::Dead && can_reclaim {
            out.push(NodeOutput::Note(NodeEvent::UpdatingAddress { name, from: address, to: alive.address }));
            return Ok(true);
        }
        let (mine, theirs, old_state) = (address, alive.address, state);
        out.push(NodeOutput::Note(NodeEvent::ConflictingAddress { name, mine, theirs, old_state }));
        Err(AddressConflict)
    }

    fn accept_alive<D: Delegate>(
        &mut self,
        now: Instant,
        index: usize,
        alive: AliveMessage,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let AliveMessage { name, address, incarnation, meta } = alive;
        self.broadcast(MemberUpdate::Alive { name, address, incarnation, meta });
        let is_new = self.members.as_slice()[index].incarnation == 0;
        self.members.update(index, incarnation, address, meta);
        if is_new {
            self.members.set_state(index, MemberState::Alive, now);
            out.push(NodeOutput::Note(NodeEvent::StateChanged { name, from: None, to: MemberState::Alive }));
        } else if self.members.as_slice()[index].state != MemberState::Alive {
            self.set_state(now, index, MemberState::Alive, out);
        }
    }

    fn set_state<D: Delegate>(
        &mut self,
        now: Instant,
        index: usize,
        state: MemberState,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let previous = self.members.set_state(index, state, now);
        let name = self.members.as_slice()[index].name;
        out.push(NodeOutput::Note(NodeEvent::StateChanged { name, from: Some(previous), to: state }));
    }
}

/// The error for an alive message whose node name is already in use at another address.
struct AddressConflict;

fn suspicion_timer<D: Delegate>(suspicion: &Suspicion) -> NodeOutput<D> {
    let Suspicion { name, started_at: start, deadline, .. } = *suspicion;
    NodeOutput::Timer { at: deadline, timer: MemberlistTimer::Suspicion { name, since: start } }
}
