//! How a followed heartbeat spreads, as the picture shows it.
//!
//! A real message takes a thousandth of a second. The picture shows it for longer, and its receiver hears the heartbeat only
//! when the message arrives in the picture. So the picture is late, always by the same time: whenever it shows 40 that have
//! heard the heartbeat, those are the first 40.

use std::time::Duration;

use crate::base::text::count;
use crate::base::time::Instant;
use crate::draw::ring::{Followed, RingView, Way};
use crate::dskit::lifecycle::RingKind;
use crate::sim::{Heartbeat, News, Pod, Simulation};

/// How long after its sending a heartbeat may still reach another ingester in slow motion.
const LONGEST: Duration = Duration::from_secs(3);

/// A message that brings the heartbeat to a pod, as the picture shows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Told {
    news: News,
    leaves: Instant,
    pub(crate) arrives: Instant,
    /// How many messages it took, one after the other.
    pub(crate) hops: u32,
}

/// All such messages so far, in the order in which they arrive. Each is seen on its way for `flight`, or for less if its
/// sender had just heard the heartbeat itself.
pub(crate) fn told(simulation: &Simulation, flight: Duration) -> Vec<Told> {
    let Some((heartbeat, sent)) = sent(simulation) else { return Vec::new() };
    let sender = simulation.pod(&heartbeat.id).map(|pod| pod.index);
    let mut knows = vec![(sent, 0); simulation.pods.len()];
    let all = simulation.world.news.iter().filter(|news| Some(news.to) != sender);
    let show = |news: &News| {
        let (since, hops) = knows[news.from as usize];
        let arrives = news.heard + flight;
        knows[news.to as usize] = (arrives, hops + 1);
        Told { news: *news, leaves: news.heard.max(since), arrives, hops: hops + 1 }
    };
    all.map(show).collect()
}

/// What a picture shows of the heartbeat that is followed: who has heard it, and the messages that bring it, each seen on its
/// way for `flight` at least. `None` if its ingester isn't in the picture.
pub(crate) fn followed(simulation: &Simulation, flight: Duration, view: &RingView) -> Option<Followed> {
    let heartbeat = simulation.world.followed.as_ref()?;
    let of = view.ingesters.iter().position(|one| one.name == heartbeat.id)?;
    let now = simulation.now();
    let mut heard = vec![false; view.ingesters.len()];
    heard[of] = heartbeat.sent.is_some();
    let mut since = heartbeat.sent.map(|_| Duration::ZERO);
    let mut ways = Vec::new();
    let told = told(simulation, flight);
    let is_over = is_over(simulation) && told.last().is_none_or(|last| last.arrives <= now);
    for Told { news, leaves, arrives, .. } in told {
        let (from, to) = (view.place_of(news.from), view.place_of(news.to));
        if let Some(to) = to.filter(|_| arrives <= now) {
            heard[to as usize] = true;
            since = heartbeat.sent.map(|sent| news.heard.since(sent));
        }
        if leaves <= now && (from.is_some() || to.is_some()) {
            let takes = arrives.since(leaves).as_secs_f64().max(f64::MIN_POSITIVE);
            let done = now.since(leaves).as_secs_f64() / takes;
            ways.push(Way { message: news.id, from, to, done });
        }
    }
    Some(Followed { of: of as u32, since, heard, is_over, ways })
}

/// The heartbeat that is followed, and when it was sent.
fn sent(simulation: &Simulation) -> Option<(&Heartbeat, Instant)> {
    let heartbeat = simulation.world.followed.as_ref()?;
    Some((heartbeat, heartbeat.sent?))
}

/// Whether no other ingester will hear the heartbeat soon: it has reached all that it can, or it was sent long ago.
pub(crate) fn is_over(simulation: &Simulation) -> bool {
    let Some((heartbeat, sent)) = sent(simulation) else { return false };
    let Some(sender) = simulation.pod(&heartbeat.id) else { return true };
    let network = &simulation.world.network;
    let can_hear = |pod: &&Pod| {
        let is_listening = pod.process.as_ref().is_some_and(|process| process.swim.is_some());
        pod.is_ingester() && is_listening && !pod.paused && network.is_same_part(sender.index, pod.index)
    };
    let has_heard = |pod: &Pod| pod.index == sender.index || simulation.world.has_heard(pod.index);
    simulation.now() > sent + LONGEST || simulation.pods.iter().filter(can_hear).all(has_heard)
}

/// Whether an ingester has the heartbeat and it isn't known from which one: a jump in time skipped that.
pub(crate) fn is_missed(simulation: &Simulation) -> bool {
    let Some(heartbeat) = &simulation.world.followed else { return false };
    let mut others = simulation.pods.iter().filter(|pod| pod.name != heartbeat.id);
    others.any(|pod| !simulation.world.has_heard(pod.index) && knows(pod, heartbeat))
}

/// What a picture shows of a followed heartbeat, in a sentence or two.
pub(crate) fn sentence(view: &RingView) -> Option<String> {
    let followed = view.followed.as_ref()?;
    let name = &view.ingesters[followed.of as usize].name;
    let (heard, all) = (followed.count(), followed.heard.len());
    let [some, every, missing] = [heard, all, all - heard].map(|number| count(number as u64));
    // A line must not break between a number and its unit.
    Some(match followed.took().map(|took| took.replace(' ', "\u{a0}")) {
        None => format!("{name} is about to send its heartbeat, as it does every few seconds."),
        Some(_) if !followed.is_over => {
            format!("Time is slowed down. Each ingester that hears of {name} tells a few others.")
        }
        Some(_) if all == 1 => format!("{name} is alone, so no other ingester has to hear its heartbeat."),
        Some(took) if heard == all => {
            let all = if all == 2 { "Both".to_owned() } else { format!("All {every}") };
            format!("{all} have heard it, {took} after {name} sent it.")
        }
        Some(took) => {
            let others = if all - heard == 1 { "other one".to_owned() } else { format!("other {missing}") };
            format!(
                "{some} of {every} have heard it, {took} after {name} sent it. It hasn't reached the {others}."
            )
        }
    })
}

/// Whether a process knows of a heartbeat.
fn knows(pod: &Pod, heartbeat: &Heartbeat) -> bool {
    let Some(process) = pod.process.as_deref() else { return false };
    let slot = process.slot(RingKind::Ingester).filter(|slot| slot.key == heartbeat.key);
    let value = slot.and_then(|slot| process.kv.store.get(slot.key));
    value.is_some_and(|value| {
        value.heartbeats().any(|(id, _, timestamp)| *id == heartbeat.id && timestamp > heartbeat.after)
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::loki::Labels;
    use crate::sim::experiment::catalog;
    use crate::sim::{Command, JournalEvent};
    use crate::simulator::tests::{finish, go_to};
    use crate::simulator::view::cluster_picture::ClusterPicture;
    use crate::simulator::view::ring_view::Traced;
    use crate::simulator::{Laboratory, Speed};

    const FRAME: Duration = Duration::from_millis(16);

    /// So many ingesters that have run for a while.
    fn running(count: usize) -> Laboratory {
        let mut scenario = catalog::find("six-ingesters").unwrap();
        scenario.options.groups[0].count = count;
        let mut lab = Laboratory::new(scenario).unwrap();
        to(&mut lab, 45);
        lab
    }

    fn to(lab: &mut Laboratory, seconds: u64) {
        go_to(lab, Instant::from_nanos(seconds * 1_000_000_000));
    }

    fn picture() -> ClusterPicture {
        ClusterPicture::new(Traced { tenant: "fake".into(), labels: Labels::parse("{app=\"api\"}").unwrap() })
    }

    /// How many ingesters the heartbeat had reached at an instant, told by the journal alone.
    fn reached(simulation: &Simulation, at: Instant) -> usize {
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
    fn as_many_have_heard_it_as_messages_have_arrived_whenever_a_reader_looks() {
        for count in [3, 6, 40] {
            let (mut lab, mut picture) = (running(count), picture());
            lab.follow_now("ingester-1", true);
            let (mut before, mut frames) = (0, 0);
            loop {
                lab.frame(FRAME, || true);
                picture.observe(lab.simulation(), None, lab.flight());
                let followed = picture.view().followed.as_ref().unwrap();
                let heard = followed.count();
                let Some(since) = followed.since else {
                    assert_eq!((heard, followed.ways.len()), (0, 0), "nothing moves before it is sent");
                    continue;
                };
                frames += 1;
                let arrived = followed.ways.iter().filter(|way| way.done >= 1.0).count();
                assert_eq!(heard, 1 + arrived, "{count} ingesters, after {since:?}");
                let has_heard = |place: Option<u32>| followed.heard[place.unwrap() as usize];
                assert!(followed.ways.iter().all(|way| has_heard(way.from)), "who tells it has heard it");
                let sent = lab.simulation().world.followed.as_ref().unwrap().sent.unwrap();
                if heard > 1 {
                    assert_eq!(
                        heard,
                        reached(lab.simulation(), sent + since),
                        "{count} ingesters, at {since:?}"
                    );
                }
                assert!(heard >= before, "it is never forgotten");
                before = heard;
                if followed.is_over {
                    assert_eq!(heard, count);
                    break;
                }
            }
            let seen = FRAME * frames;
            let expected = if count == 3 { 1_000..3_000 } else { 3_800..4_200 };
            assert!(expected.contains(&seen.as_millis()), "{count} ingesters are seen for {seen:?}");
        }
    }

    #[test]
    fn afterwards_time_passes_as_before() {
        let mut lab = running(6);
        lab.clock.speed = Speed::at(1);
        let play = |lab: &mut Laboratory, is_enough: fn(&Laboratory) -> bool| {
            while !is_enough(lab) {
                lab.frame(FRAME, || true);
            }
        };
        let is_slow = |lab: &Laboratory| lab.speed() < Speed::REAL;
        let is_as_before = |lab: &Laboratory| lab.speed() == Speed::at(1);

        lab.follow_now("ingester-0", true);
        assert!(lab.clock.playing && lab.is_following());
        play(&mut lab, is_slow);
        play(&mut lab, is_as_before);
        assert!(!lab.clock.playing, "it stood still before");
        assert!(is_over(lab.simulation()) && lab.is_following(), "who has heard it stays on show");

        lab.follow_now("ingester-0", true);
        play(&mut lab, is_slow);
        lab.follow(None);
        assert!(is_as_before(&lab) && !lab.clock.playing && !lab.is_following());

        lab.clock.playing = true;
        lab.follow_now("ingester-0", true);
        play(&mut lab, is_slow);
        lab.follow(None);
        assert!(is_as_before(&lab) && lab.clock.playing);

        lab.follow_now("ingester-0", true);
        play(&mut lab, is_slow);
        lab.open(catalog::find("healthy-3").unwrap()).unwrap();
        assert!(is_as_before(&lab) && !lab.is_following());
    }

    #[test]
    fn a_reader_may_choose_the_speed_and_go_back_to_see_it_again() {
        let (mut lab, mut picture) = (running(6), picture());
        let heard = |lab: &Laboratory, picture: &mut ClusterPicture| {
            picture.observe(lab.simulation(), None, lab.flight());
            picture.view().followed.as_ref().unwrap().count()
        };
        lab.follow_now("ingester-0", true);
        while !is_over(lab.simulation()) {
            lab.frame(FRAME, || true);
        }
        let sent = lab.simulation().world.followed.as_ref().unwrap().sent;
        to(&mut lab, 55);
        assert_eq!(heard(&lab, &mut picture), 6);
        to(&mut lab, 45);
        assert_eq!(heard(&lab, &mut picture), 0);
        lab.clock.playing = true;
        while !is_over(lab.simulation()) {
            lab.frame(FRAME, || true);
        }
        assert_eq!(lab.simulation().world.followed.as_ref().unwrap().sent, sent, "it is the same one");

        lab.follow(Some("ingester-0"));
        lab.choose_speed(Speed::at(2));
        let before = lab.now();
        lab.clock.playing = true;
        lab.frame(FRAME, || true);
        assert_eq!(lab.now().since(before), FRAME * 5);
    }

    #[test]
    fn who_cannot_hear_it_is_not_waited_for() {
        let (mut lab, mut picture) = (running(6), picture());
        lab.act(vec![Command::Kill { pod: "ingester-4".into(), dark: false }]).unwrap();
        lab.follow_now("ingester-0", false);
        finish(&mut lab);
        picture.observe(lab.simulation(), None, lab.flight());
        let news = picture.news().unwrap();
        assert!(news.starts_with("5 of 6 have heard it, "), "{news}");
        assert!(news.ends_with(" after ingester-0 sent it. It hasn't reached the other one."), "{news}");
    }

    #[test]
    fn an_ingester_that_has_not_started_is_followed_as_soon_as_it_runs() {
        let mut lab = Laboratory::new(catalog::find("six-ingesters").unwrap()).unwrap();
        lab.follow_now("ingester-2", true);
        assert!(lab.is_following() && lab.simulation().world.followed.is_none());
        while lab.simulation().world.followed.is_none() {
            lab.frame(FRAME, || true);
        }
        assert!(lab.now() < Instant::from_nanos(30_000_000_000), "{:?}", lab.now());
    }
}
