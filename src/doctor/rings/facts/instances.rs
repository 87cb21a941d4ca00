//! What all witnesses together say of each instance.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use super::recent_logs::{Heard, Said};
use super::view::{View, instance_of};
use crate::cluster::pasted::Pages;
use crate::cluster::pod_list::ListedPod;
use crate::doctor::rings::heartbeats::clock::{Alone, Skew};
use crate::doctor::rings::{Assumed, Readiness, Witness};
use crate::dskit::ring::InstanceState;

/// Why an instance is thought to be gone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Sign {
    /// Its process was asked and did not answer.
    Silent(Silence),
    /// A log says that nothing takes connections at its address, and it has given no sign of life since. Whether they are
    /// refused.
    Closed(bool),
    /// Its process says that it is stopping.
    Stopping,
    /// Its process says that it starts; the ingester in it may run already.
    Starting,
    /// Its entry says that it was shutting down.
    Leaving,
    /// Memberlists no longer have it.
    Missing,
    /// Its heartbeat is older than any that is still on its way.
    Late(Duration),
    /// The ring itself has given it up.
    Unhealthy(Duration),
}

/// How a process was silent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Silence {
    /// Its machine answers, and nothing listens there.
    Refused,
    /// Nothing came back at all: it is hung, or its machine is gone, or the way to it.
    Hangs,
    /// A browser can't tell.
    Unclear,
}

impl Silence {
    /// Reads an error of a client, a proxy or Kubernetes.
    fn of(error: &str) -> Self {
        let error = error.to_lowercase();
        let has = |words: &[&str]| words.iter().any(|word| error.contains(word));
        match () {
            () if has(&["refused"]) => Self::Refused,
            () if has(&["504", "timeout", "timed out", "deadline"]) => Self::Hangs,
            () => Self::Unclear,
        }
    }
}

/// An instance.
#[derive(Debug, Clone)]
pub(crate) struct Known {
    pub(crate) id: Arc<str>,
    /// Under which addresses it is known; more than one is one too many.
    pub(crate) addrs: BTreeSet<Arc<str>>,
    pub(crate) state: InstanceState,
    /// Its newest heartbeat in any copy of the ring, by its own clock.
    pub(crate) heartbeat: i64,
    pub(crate) registered: i64,
    /// Whether its own process answered a moment ago.
    pub(crate) answers: bool,
    /// Whether it lives, and a log says that requests don't get through to it.
    pub(crate) is_cut_off: bool,
    /// What Kubernetes says of its pod, if that is why it is silent.
    pub(crate) down: Option<ListedPod>,
    pub(crate) signs: Vec<Sign>,
}

/// Sentences name an instance by its ID.
impl AsRef<str> for Known {
    fn as_ref(&self) -> &str {
        &self.id
    }
}

impl Known {
    /// Whether there is enough to count it as gone: the word of the ring or of Kubernetes, a closed port, or silence and something
    /// else. What the others miss of it is not enough without that: all of it comes by gossip, and requests go another way.
    pub(crate) fn is_gone(&self) -> bool {
        let is_sure = |sign: &Sign| matches!(sign, Sign::Unhealthy(_) | Sign::Stopping | Sign::Closed(_));
        let has_sign = self.silence().is_some() || self.starts();
        let is_said_down = self.down.is_some();
        !self.answers && (is_said_down || self.signs.iter().any(is_sure) || has_sign && self.signs.len() > 1)
    }

    /// Whether it is stopping, and lets itself be asked for what it has until it is done.
    pub(crate) fn is_stopping(&self) -> bool {
        self.signs.contains(&Sign::Stopping)
            && self.silence().is_none()
            && self.is_closed().is_none()
            && !self.is_given_up()
    }

    /// Whether requests surely don't reach it.
    pub(crate) fn is_missed(&self) -> bool {
        self.is_gone() || self.is_cut_off
    }

    /// Whether requests may not reach it.
    pub(crate) fn may_be_missed(&self) -> bool {
        self.is_doubtful() || self.is_cut_off
    }

    /// Whether it may be gone.
    pub(crate) fn is_doubtful(&self) -> bool {
        !self.answers && !self.signs.is_empty()
    }

    /// Whether its heartbeat is the newest thing that is known of it.
    pub(crate) fn is_unasked(&self) -> bool {
        !self.answers && !self.is_gone() && !self.starts() && self.silence().is_none()
    }

    /// Whether it has been started just now.
    pub(crate) fn starts(&self) -> bool {
        self.signs.contains(&Sign::Starting)
    }

    /// Whether a log says that its port is closed, and if so, whether connections are refused.
    pub(crate) fn is_closed(&self) -> Option<bool> {
        self.signs.iter().find_map(|sign| match sign {
            Sign::Closed(is_refused) => Some(*is_refused),
            _ => None,
        })
    }

    /// Whether a ring has given it up, according to a page or a log.
    pub(crate) fn is_given_up(&self) -> bool {
        self.signs.iter().any(|sign| matches!(sign, Sign::Unhealthy(_)))
    }

    pub(crate) fn silence(&self) -> Option<Silence> {
        self.signs.iter().find_map(|sign| match sign {
            Sign::Silent(silence) => Some(*silence),
            _ => None,
        })
    }
}

/// How old the last heartbeat of a healthy ingester may be. One may be lost on the way; gossip takes a second or two, a busy
/// process a little more. An ingester that sends them so rarely that they are nearly too old isn't healthy.
pub(crate) fn latest(assumed: &Assumed) -> Duration {
    (2 * assumed.heartbeat_period + Duration::from_secs(5)).min(assumed.ring.heartbeat_timeout * 3 / 4)
}

/// Puts together what is known of every instance.
pub(crate) fn instances(
    witnesses: &[Witness],
    views: &[View<'_>],
    skews: &[Skew],
    heard: &Heard<'_>,
    assumed: &Assumed,
) -> Vec<Known> {
    let mut all = BTreeMap::<Arc<str>, Known>::new();
    for view in views {
        for (id, desc) in &view.page.desc.ingesters {
            let known = all.entry(Arc::clone(id)).or_insert_with(|| Known {
                id: Arc::clone(id),
                addrs: BTreeSet::new(),
                state: desc.state,
                heartbeat: i64::MIN,
                registered: desc.registered_timestamp,
                answers: false,
                is_cut_off: false,
                down: None,
                signs: Vec::new(),
            });
            known.addrs.insert(Arc::clone(&desc.addr));
            if desc.timestamp > known.heartbeat {
                (known.heartbeat, known.state) = (desc.timestamp, desc.state);
                known.registered = desc.registered_timestamp;
            }
        }
    }
    let places = Vec::from_iter(all.values().map(|known| {
        let addr = known.addrs.first().cloned().unwrap_or_default();
        (Arc::clone(&known.id), addr)
    }));
    for witness in witnesses {
        let own = instance_of(witness, places.iter().map(|(id, addr)| (id, &**addr)));
        let Some(known) = own.and_then(|id| all.get_mut(&id)) else { continue };
        match &witness.answer {
            Ok(Pages { pod: Some(pod), .. }) => {
                known.down = Some(pod.clone()).filter(|pod| pod.is_down.is_some());
                known.signs.extend(known.down.is_some().then_some(Sign::Silent(Silence::Refused)));
            }
            Ok(_) if witness.readiness == Some(Readiness::Stopping) => known.signs.push(Sign::Stopping),
            Ok(_) if witness.readiness == Some(Readiness::Starting) => known.signs.push(Sign::Starting),
            Ok(_) => known.answers = true,
            Err(why) if witness.is_silent() => known.signs.push(Sign::Silent(Silence::of(why))),
            Err(_) => {}
        }
    }
    let doubts = doubts(views, &all, assumed);
    for known in all.values_mut() {
        listen(known, views, skews, heard, assumed);
        let was_leaving = known.state == InstanceState::Leaving && known.silence().is_some();
        known.signs.extend(was_leaving.then_some(Sign::Leaving));
        known.signs.extend(is_missing(witnesses, known).then_some(Sign::Missing));
        let is_given_up = known.is_given_up();
        known.signs.extend(late(views, skews, known, &doubts, assumed).filter(|_| !is_given_up));
    }
    all.into_values().collect()
}

/// Adds what logs say about an instance. A heartbeat or an answer since then shows that it is alive.
fn listen(known: &mut Known, views: &[View<'_>], skews: &[Skew], heard: &Heard<'_>, assumed: &Assumed) {
    /// Heartbeats have whole seconds, and clocks differ a little.
    const SLACK: i64 = 2;
    /// Seconds within which a connection that got no answer is tried again.
    const TRIED_AGAIN: i64 = 30;

    let ahead = |id: &str| skews.iter().find(|skew| *skew.id == *id).map_or(0, |skew| skew.seconds);
    let own = views.iter().filter(|view| view.own.as_ref() == Some(&known.id));
    let answered = own.map(|view| view.now.unix_secs() - ahead(&known.id)).max();
    let written = known.heartbeat - ahead(&known.id);
    let lived = written.max(answered.unwrap_or(written));
    let has_answered = known.answers && answered.is_none();
    if let Some((is_refused, Said { first, last, .. })) = heard.closed(&known.addrs) {
        // An ingester that has only just started again refused connections until then, unless requests still fail.
        let patience = if is_refused && !heard.fails() { 0 } else { TRIED_AGAIN };
        let is_back =
            last.zip(heard.now).is_some_and(|(last, now)| lived > last + SLACK && now - last > patience);
        match !has_answered && first.map_or(!known.answers, |first| lived <= first + SLACK) {
            true => known.signs.push(Sign::Closed(is_refused)),
            false => known.is_cut_off = !is_back,
        }
    }
    let time_out = assumed.ring.heartbeat_timeout.as_secs() as i64;
    let unhealthy = heard.unhealthy.iter().find(|said| known.addrs.iter().any(|addr| said.is_about(addr)));
    if let Some(last) = unhealthy.and_then(|said| said.last)
        && !has_answered
        && lived + time_out <= last + SLACK
    {
        known.signs.push(Sign::Unhealthy(Duration::from_secs((last - written).max(0) as u64)));
    }
    known.answers &= !known.signs.iter().any(|sign| matches!(sign, Sign::Closed(_) | Sign::Unhealthy(_)));
}

/// Whether all that was shown of memberlists has lost it.
fn is_missing(witnesses: &[Witness], known: &Known) -> bool {
    let addr = known.addrs.first().map_or("", |addr| addr);
    let is_silent = known.silence().is_some();
    let answers = witnesses.iter().filter(|witness| witness.pages().is_some()).count() as u64;
    let lacks = |pages: &Pages| {
        let counted = pages.metrics.as_ref().and_then(|metrics| metrics.cluster_members);
        match (&pages.memberlist, counted) {
            // A member that is alone says nothing of the others, unless those are silent as well.
            (Some(list), _) => {
                (list.members.len() > 1 || is_silent).then(|| list.member_of(&known.id, addr).is_none())
            }
            // As many as answer: no other is left.
            (None, Some(members)) => is_silent.then_some(members <= answers),
            (None, None) => None,
        }
    };
    let said = Vec::from_iter(witnesses.iter().filter_map(|witness| lacks(witness.pages()?)));
    !said.is_empty() && said.iter().all(|lacks| *lacks)
}

/// For each view, the oldest heartbeat with which an entry that it gives up may be that of a running ingester.
fn doubts(views: &[View<'_>], all: &BTreeMap<Arc<str>, Known>, assumed: &Assumed) -> Vec<Option<i64>> {
    let (time_out, period) = (assumed.ring.heartbeat_timeout, assumed.heartbeat_period.as_secs() as i64);
    let doubt = |view: &View<'_>| {
        let given_up = |known: &Known| view.gives_up(&known.id, time_out);
        let entries = || view.page.desc.ingesters.iter();
        // Either its timeout is too short, or no ingester can write its heartbeat.
        let is_everywhere = entries().all(|(id, _)| view.gives_up(id, time_out));
        let runs = |known: &&Known| {
            let age = view.age(&known.id).unwrap_or_default();
            let is_early = age < time_out.as_secs() as i64;
            given_up(known) && (known.answers && (is_early || is_everywhere) || is_early && age < period)
        };
        let heartbeat = |known: &Known| view.page.desc.ingesters.get(&known.id).map(|desc| desc.timestamp);
        all.values().filter(runs).filter_map(heartbeat).max().map(|newest| newest - period)
    };
    views.iter().map(doubt).collect()
}

/// Whether its heartbeat is too old, by the clocks that are right.
fn late(
    views: &[View<'_>],
    skews: &[Skew],
    known: &Known,
    doubts: &[Option<i64>],
    assumed: &Assumed,
) -> Option<Sign> {
    let is_off = |id: &Arc<str>| skews.iter().any(|skew| skew.id == *id);
    if is_off(&known.id) {
        return None;
    }
    // A page without a name may be that of the process that is alone.
    let is_doubtful = |view: &&View<'_>| match &view.own {
        Some(own) => is_off(own) || *own == known.id,
        None => skews.iter().any(|skew| matches!(skew.alone, Alone::Perhaps | Alone::Surely)),
    };
    let honest = views.iter().zip(doubts).filter(|(view, _)| !is_doubtful(view));
    let seen = Vec::from_iter(honest.filter_map(|(view, doubt)| Some((view.age(&known.id)?, view, doubt))));
    let age = Duration::from_secs(seen.iter().map(|(age, ..)| *age).min()?.max(0) as u64);
    let is_given_up = |(age, view, doubt): &(i64, &View<'_>, &Option<i64>)| {
        view.gives_up(&known.id, assumed.ring.heartbeat_timeout)
            && (known.answers || doubt.is_none_or(|oldest| view.now.unix_secs() - age < oldest))
    };
    if seen.iter().all(is_given_up) {
        return Some(Sign::Unhealthy(age));
    }
    (age > latest(assumed)).then_some(Sign::Late(age))
}
