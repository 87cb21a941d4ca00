//! Animates how a followed heartbeat spreads through the cluster.
//!
//! A real message takes about a millisecond. The diagram shows it for longer, and marks the receiver only
//! when the animated message arrives. The diagram therefore lags behind the simulation by a constant time,
//! but preserves the order: when it shows 40 ingesters with the heartbeat, they are the first 40 that
//! received it.

use std::time::Duration;

use ringside_draw::heartbeat::Hop;
use ringside_draw::ring::{FollowedHeartbeat, HeartbeatHop, RingView};
use ringside_engine::base::text::format_count;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::sim::experiment::convergence::spread::Arrival;
use ringside_engine::sim::{HeartbeatDelivery, Pod, Simulation, TracedHeartbeat};

use super::ring_view::next_heartbeat;
use crate::story::sentences::Sentences;

/// The maximum virtual time for which a heartbeat's spread is followed after it is sent.
const MAX_SPREAD_TIME: Duration = Duration::from_secs(3);

/// A message that brings the heartbeat to a pod, with the times of its animation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct AnimatedDelivery {
    delivery: HeartbeatDelivery,
    departs_at: Instant,
    pub(crate) arrives_at: Instant,
    /// The number of messages in the chain from the heartbeat's origin.
    pub(crate) hops: u32,
}

/// All deliveries so far, in order of arrival. Each is animated for `flight_time`, or for less if its sender
/// had only just received the heartbeat.
pub(crate) fn animated_deliveries(simulation: &Simulation, flight_time: Duration) -> Vec<AnimatedDelivery> {
    let Some((heartbeat, sent_at)) = sent_heartbeat(simulation) else { return Vec::new() };
    let sender = simulation.pod(&heartbeat.id).map(|pod| pod.index);
    let mut arrival_and_hops_by_pod = vec![(sent_at, 0); simulation.pods.len()];
    let received = simulation.world.news.iter().filter(|delivery| Some(delivery.to) != sender);
    let animate = |delivery: &HeartbeatDelivery| {
        let (sender_received_at, hops) = arrival_and_hops_by_pod[delivery.from as usize];
        let arrives_at = delivery.heard + flight_time;
        arrival_and_hops_by_pod[delivery.to as usize] = (arrives_at, hops + 1);
        AnimatedDelivery {
            delivery: *delivery,
            departs_at: delivery.heard.max(sender_received_at),
            arrives_at,
            hops: hops + 1,
        }
    };
    received.map(animate).collect()
}

/// The ingesters that have the heartbeat, beginning with its origin. Another process on the way counts as a
/// hop, but isn't listed.
pub fn arrivals(simulation: &Simulation) -> Vec<Arrival> {
    let Some((_, sent_at)) = sent_heartbeat(simulation) else { return Vec::new() };
    let mut arrivals = vec![Arrival::default()];
    // For each pod, the last ingester on the way to it, as a position in `arrivals`.
    let mut positions = vec![0; simulation.pods.len()];
    for AnimatedDelivery { delivery, hops, .. } in animated_deliveries(simulation, Duration::ZERO) {
        let (sender, to) = (positions[delivery.from as usize], delivery.to as usize);
        positions[to] = sender;
        if simulation.pods[to].is_ingester() {
            positions[to] = arrivals.len();
            arrivals.push(Arrival { sender, hops: hops as usize, after: delivery.heard.since(sent_at) });
        }
    }
    arrivals
}

/// The followed heartbeat as the diagram shows it: which ingesters have it, and the messages that carry it,
/// each visible for at least `flight_time`. `None` if its ingester isn't in the diagram.
pub(crate) fn followed_view(
    simulation: &Simulation,
    flight_time: Duration,
    view: &RingView,
) -> Option<FollowedHeartbeat> {
    let heartbeat = simulation.world.followed.as_ref()?;
    let origin = view.ingesters.iter().position(|ingester| ingester.name == heartbeat.id)?;
    let now = simulation.now();
    let mut reached = vec![false; view.ingesters.len()];
    reached[origin] = heartbeat.sent.is_some();
    let mut elapsed = heartbeat.sent.map(|_| Duration::ZERO);
    let mut hops = Vec::new();
    let all_deliveries = animated_deliveries(simulation, flight_time);
    let is_finished =
        is_spread_over(simulation) && all_deliveries.last().is_none_or(|last| last.arrives_at <= now);
    for AnimatedDelivery { delivery, departs_at, arrives_at, .. } in all_deliveries {
        let (from, to) = (view.ingester_index(delivery.from), view.ingester_index(delivery.to));
        if let Some(to) = to.filter(|_| arrives_at <= now) {
            reached[to as usize] = true;
            elapsed = heartbeat.sent.map(|sent_at| delivery.heard.since(sent_at));
        }
        if departs_at <= now && (from.is_some() || to.is_some()) {
            let flight_secs = arrives_at.since(departs_at).as_secs_f64().max(f64::MIN_POSITIVE);
            let progress = now.since(departs_at).as_secs_f64() / flight_secs;
            hops.push(HeartbeatHop { message: delivery.id, from, to, done: progress });
        }
    }
    Some(FollowedHeartbeat {
        of: origin as u32,
        since: elapsed,
        heard: reached,
        is_over: is_finished,
        ways: hops,
    })
}

/// The messages by which a recent heartbeat of a pod first reached each other pod.
/// `rewind` returns the simulation as it was at an earlier time.
pub fn trace_recent_hops(
    simulation: &Simulation,
    origin: &Pod,
    rewind: impl FnOnce(Instant) -> Simulation,
) -> Vec<Hop> {
    let now = simulation.now();
    // The very last one may still be on its way.
    let mut replay = rewind(now.saturating_sub(2 * simulation.world.options.lifecycler.heartbeat_period.0));

    replay.world.followed = replay.pod(&origin.name).filter(|_| origin.is_up()).and_then(next_heartbeat);
    replay.world.news.clear();
    replay.run_until(now);
    let Some((_, sent_at)) = sent_heartbeat(&replay) else { return Vec::new() };

    let to_hop = |AnimatedDelivery { delivery, hops, .. }| Hop {
        from: delivery.from,
        to: delivery.to,
        depth: hops,
        after: delivery.heard.since(sent_at),
    };
    animated_deliveries(&replay, Duration::ZERO).into_iter().map(to_hop).collect()
}

/// The followed heartbeat and when it was sent; `None` before it is sent.
fn sent_heartbeat(simulation: &Simulation) -> Option<(&TracedHeartbeat, Instant)> {
    let heartbeat = simulation.world.followed.as_ref()?;
    Some((heartbeat, heartbeat.sent?))
}

/// Whether the heartbeat has stopped spreading: it has reached every ingester that it can, or was sent too
/// long ago.
pub fn is_spread_over(simulation: &Simulation) -> bool {
    let Some((heartbeat, sent_at)) = sent_heartbeat(simulation) else { return false };
    let Some(sender) = simulation.pod(&heartbeat.id) else { return true };
    let network = &simulation.world.network;
    let can_receive = |pod: &&Pod| {
        let is_listening = pod.process.as_ref().is_some_and(|process| process.swim.is_some());
        pod.is_ingester() && is_listening && !pod.paused && network.in_same_partition(sender.index, pod.index)
    };
    let has_received =
        |pod: &Pod| pod.index == sender.index || simulation.world.has_traced_heartbeat(pod.index);
    simulation.now() > sent_at + MAX_SPREAD_TIME
        || simulation.pods.iter().filter(can_receive).all(has_received)
}

/// Whether an ingester has the heartbeat without a recorded delivery, because a seek skipped the message.
pub(crate) fn has_missed_delivery(simulation: &Simulation) -> bool {
    let Some(heartbeat) = &simulation.world.followed else { return false };
    let mut others = simulation.pods.iter().filter(|pod| pod.name != heartbeat.id);
    others.any(|pod| !simulation.world.has_traced_heartbeat(pod.index) && has_heartbeat(pod, heartbeat))
}

/// A caption of one or two sentences about the followed heartbeat.
pub(crate) fn caption(view: &RingView) -> Option<Sentences> {
    let followed = view.followed.as_ref()?;
    let name = &view.ingesters[followed.of as usize].name;
    let (reached, total) = (followed.received_count(), followed.heard.len());
    let [reached_text, total_text, missing_text] =
        [reached, total, total - reached].map(|number| format_count(number as u64));
    // A line must not break between a number and its unit.
    Some(match followed.format_elapsed().map(|elapsed| elapsed.replace(' ', "\u{a0}")) {
        None => {
            Sentences::new(format!("{name} is about to send its heartbeat, as it does every few seconds."))
        }
        Some(_) if !followed.is_over => Sentences::new("Time is slowed down.")
            .then(format!("Each ingester that hears of {name} tells a few others.")),
        Some(_) if total == 1 => {
            Sentences::new(format!("{name} is alone, so no other ingester has to hear its heartbeat."))
        }
        Some(elapsed) if reached == total => {
            let subject = if total == 2 { "Both".to_owned() } else { format!("All {total_text}") };
            Sentences::new(format!("{subject} have heard it, {elapsed} after {name} sent it."))
        }
        Some(elapsed) => {
            let others =
                if total - reached == 1 { "other one".to_owned() } else { format!("other {missing_text}") };
            let progress =
                format!("{reached_text} of {total_text} have heard it, {elapsed} after {name} sent it.");
            Sentences::new(progress).then(format!("It hasn't reached the {others}."))
        }
    })
}

/// Whether the pod's copy of the ring has the traced heartbeat, or a newer one.
fn has_heartbeat(pod: &Pod, heartbeat: &TracedHeartbeat) -> bool {
    let Some(process) = pod.process.as_deref() else { return false };
    let slot = process.ring_slot(RingKind::Ingester).filter(|slot| slot.key == heartbeat.key);
    let value = slot.and_then(|slot| process.kv.store.get(slot.key));
    value.is_some_and(|value| {
        value
            .states_and_heartbeats()
            .any(|(id, _, timestamp)| *id == heartbeat.id && timestamp > heartbeat.after)
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use ringside_draw::Interaction;
    use ringside_draw::geometry::Size;
    use ringside_draw::scene::Scene;
    use ringside_engine::loki::Labels;
    use ringside_engine::sim::experiment::catalog;
    use ringside_engine::sim::{Command, JournalEvent};

    use super::*;
    use crate::tests::{finish_pending_work, go_to};
    use crate::view::cluster_picture::ClusterDiagram;
    use crate::view::ring_view::StreamSelection;
    use crate::{Simulator, Speed};

    const FRAME: Duration = Duration::from_millis(16);

    /// A cluster of `count` ingesters, 45 s into its run.
    fn running_cluster(count: usize) -> Simulator {
        let mut scenario = catalog::find("six-ingesters").unwrap();
        scenario.options.groups[0].count = count;
        let mut simulator = Simulator::new(scenario).unwrap();
        seek_to_second(&mut simulator, 45);
        simulator
    }

    fn seek_to_second(simulator: &mut Simulator, seconds: u64) {
        go_to(simulator, Instant::from_nanos(seconds * 1_000_000_000));
    }

    fn new_diagram() -> ClusterDiagram {
        ClusterDiagram::new(StreamSelection {
            tenant: "fake".into(),
            labels: Labels::parse("{app=\"api\"}").unwrap(),
        })
    }

    /// How many ingesters the heartbeat had reached by `at`, according to the journal alone.
    fn reached_count(simulation: &Simulation, at: Instant) -> usize {
        let mut reached = BTreeSet::new();
        for entry in simulation.world.journal.entries().filter(|entry| entry.at <= at) {
            if let JournalEvent::Packet { to, arrives: Some(arrives), followed: true, .. }
            | JournalEvent::PushPull { to, arrives: Some(arrives), followed: true, .. } = entry.what
            {
                reached.extend([entry.pod, Some(to).filter(|_| arrives <= at)].into_iter().flatten());
            }
        }
        reached.len()
    }

    #[test]
    fn the_reached_count_matches_the_arrived_messages_in_every_frame() {
        for count in [3, 6, 40] {
            let (mut simulator, mut diagram) = (running_cluster(count), new_diagram());
            simulator.follow_now("ingester-1", true);
            let (mut previous_reached, mut frame_count) = (0, 0);
            loop {
                simulator.advance_frame(FRAME, || true);
                diagram.update(simulator.simulation(), None, simulator.min_flight_time());
                let followed = diagram.view().followed.as_ref().unwrap();
                let reached = followed.received_count();
                let Some(elapsed) = followed.since else {
                    assert_eq!((reached, followed.ways.len()), (0, 0), "nothing moves before it is sent");
                    continue;
                };
                frame_count += 1;
                let arrived = followed.ways.iter().filter(|hop| hop.done >= 1.0).count();
                assert_eq!(reached, 1 + arrived, "{count} ingesters, after {elapsed:?}");
                let has_received = |position: Option<u32>| followed.heard[position.unwrap() as usize];
                assert!(followed.ways.iter().all(|hop| has_received(hop.from)), "who tells it has heard it");
                let sent_at = simulator.simulation().world.followed.as_ref().unwrap().sent.unwrap();
                if reached > 1 {
                    assert_eq!(
                        reached,
                        reached_count(simulator.simulation(), sent_at + elapsed),
                        "{count} ingesters, at {elapsed:?}"
                    );
                }
                assert!(reached >= previous_reached, "it is never forgotten");
                previous_reached = reached;
                if followed.is_over {
                    assert_eq!(reached, count);
                    break;
                }
            }
            let visible_for = FRAME * frame_count;
            let expected = if count == 3 { 1_000..3_000 } else { 3_800..4_200 };
            assert!(
                expected.contains(&visible_for.as_millis()),
                "{count} ingesters are seen for {visible_for:?}"
            );
        }
    }

    #[test]
    fn a_large_cluster_shows_the_wave_as_it_was_expected_and_keeps_its_curve() {
        let (mut simulator, mut diagram) = (running_cluster(40), new_diagram());
        simulator.follow_now("ingester-1", false);
        finish_pending_work(&mut simulator);
        assert_eq!(simulator.expected_arrivals().as_deref(), Some(&arrivals(simulator.simulation())[..]));
        diagram.update(simulator.simulation(), None, simulator.min_flight_time());
        for (width, height) in [(1060.0, 685.0), (390.0, 380.0)] {
            let mut scene = Scene::default();
            diagram.paint(&Interaction::default(), Size { width, height }, &mut scene);
            for expected in ["hops from ingester-1", "40 of 40 have heard it", "0 s"] {
                assert!(scene.labels().any(|(_, text)| text == expected), "{expected}");
            }
        }
    }

    #[test]
    fn the_playback_speed_is_restored_afterwards() {
        let mut simulator = running_cluster(6);
        simulator.clock.speed = Speed::from_index(1);
        let play_until = |simulator: &mut Simulator, is_done: fn(&Simulator) -> bool| {
            while !is_done(simulator) {
                simulator.advance_frame(FRAME, || true);
            }
        };
        let is_slow = |simulator: &Simulator| simulator.speed() < Speed::REAL_TIME;
        let is_speed_restored = |simulator: &Simulator| simulator.speed() == Speed::from_index(1);

        simulator.follow_now("ingester-0", true);
        assert!(simulator.clock.playing && simulator.is_following());
        play_until(&mut simulator, is_slow);
        play_until(&mut simulator, is_speed_restored);
        assert!(!simulator.clock.playing, "it stood still before");
        assert!(
            is_spread_over(simulator.simulation()) && simulator.is_following(),
            "who has heard it stays on show"
        );

        simulator.follow_now("ingester-0", true);
        play_until(&mut simulator, is_slow);
        simulator.follow(None);
        assert!(is_speed_restored(&simulator) && !simulator.clock.playing && !simulator.is_following());

        simulator.clock.playing = true;
        simulator.follow_now("ingester-0", true);
        play_until(&mut simulator, is_slow);
        simulator.follow(None);
        assert!(is_speed_restored(&simulator) && simulator.clock.playing);

        simulator.follow_now("ingester-0", true);
        play_until(&mut simulator, is_slow);
        simulator.open(catalog::find("healthy-3").unwrap()).unwrap();
        assert!(is_speed_restored(&simulator) && !simulator.is_following());
    }

    #[test]
    fn the_user_can_change_the_speed_and_rewind_to_watch_again() {
        let (mut simulator, mut diagram) = (running_cluster(6), new_diagram());
        let count_reached = |simulator: &Simulator, diagram: &mut ClusterDiagram| {
            diagram.update(simulator.simulation(), None, simulator.min_flight_time());
            diagram.view().followed.as_ref().unwrap().received_count()
        };
        simulator.follow_now("ingester-0", true);
        while !is_spread_over(simulator.simulation()) {
            simulator.advance_frame(FRAME, || true);
        }
        let sent_at = simulator.simulation().world.followed.as_ref().unwrap().sent;
        seek_to_second(&mut simulator, 55);
        assert_eq!(count_reached(&simulator, &mut diagram), 6);
        seek_to_second(&mut simulator, 45);
        assert_eq!(count_reached(&simulator, &mut diagram), 0);
        simulator.clock.playing = true;
        while !is_spread_over(simulator.simulation()) {
            simulator.advance_frame(FRAME, || true);
        }
        assert_eq!(
            simulator.simulation().world.followed.as_ref().unwrap().sent,
            sent_at,
            "it is the same one"
        );

        simulator.follow(Some("ingester-0"));
        simulator.set_manual_speed(Speed::from_index(2));
        let before = simulator.now();
        simulator.clock.playing = true;
        simulator.advance_frame(FRAME, || true);
        assert_eq!(simulator.now().since(before), FRAME * 5);
    }

    #[test]
    fn unreachable_ingesters_are_not_waited_for() {
        let (mut simulator, mut diagram) = (running_cluster(6), new_diagram());
        simulator.apply_commands(vec![Command::Kill { pod: "ingester-4".into(), dark: false }]).unwrap();
        simulator.follow_now("ingester-0", false);
        finish_pending_work(&mut simulator);
        diagram.update(simulator.simulation(), None, simulator.min_flight_time());
        let text = diagram.heartbeat_status().unwrap();
        assert!(text.starts_with("5 of 6 have heard it, "), "{text}");
        assert!(text.ends_with(" after ingester-0 sent it. It hasn't reached the other one."), "{text}");
    }

    #[test]
    fn an_ingester_that_has_not_started_is_followed_as_soon_as_it_runs() {
        let mut simulator = Simulator::new(catalog::find("six-ingesters").unwrap()).unwrap();
        simulator.follow_now("ingester-2", true);
        assert!(simulator.is_following() && simulator.simulation().world.followed.is_none());
        while simulator.simulation().world.followed.is_none() {
            simulator.advance_frame(FRAME, || true);
        }
        assert!(simulator.now() < Instant::from_nanos(30_000_000_000), "{:?}", simulator.now());
    }
}
