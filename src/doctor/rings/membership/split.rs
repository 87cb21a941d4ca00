//! Running processes that don't hear each other: each side has a ring of its own.

use std::sync::Arc;

use crate::base::text::{are, capital, list};
use crate::cluster::access::failure::host_of;
use crate::doctor::rings::facts::instances::{Known, latest};
use crate::doctor::rings::facts::overview::Overview;
use crate::doctor::rings::facts::process_outcome;
use crate::doctor::rings::facts::recent_logs::{GOSSIP, Said};
use crate::doctor::rings::facts::view::{View, machine};
use crate::doctor::rings::wording::{NAMED, address, names_of, of_all_pods};
use crate::doctor::rings::{Finding, First, Readiness, Verdict};
use crate::dskit::ring::ShownState;
use crate::loki::service::Service;

/// Seconds within which the others may not know a new ingester yet.
pub(crate) const NEWS_TRAVELS: i64 = 60;

/// The usual reasons why processes don't hear each other.
const CHECK: &str = "check that memberlist.cluster_label is the same everywhere, that port 7946 is open between them, and that \
                     memberlist.join_members points to running pods.";

impl Overview<'_> {
    /// The sides of a cluster that is split, the largest first; one if it is whole.
    pub(crate) fn sides(&self) -> Vec<Vec<&View<'_>>> {
        let mut sides = Vec::<Vec<&View<'_>>>::new();
        // The others may not know a new process yet, and it is no bridge between those that have lost each other.
        let is_settled = |view: &&View<'_>| match view.witness.readiness {
            Some(Readiness::Ready) => true,
            Some(Readiness::Starting) => false,
            _ => !is_new(view),
        };
        let (settled, new) = self.views.iter().partition::<Vec<_>, _>(is_settled);
        for view in settled.iter().chain(&new).copied() {
            let hear = |side: &Vec<&View<'_>>| {
                side.iter().any(|other| self.hears(view, other) && self.hears(other, view))
            };
            let (mut near, far) = sides.into_iter().partition::<Vec<_>, _>(hear);
            sides = far;
            if !is_settled(&view) {
                near.sort_by_key(|side| !side.iter().any(|other| know_the_same(view, other)));
                sides.extend(near.split_off(near.len().min(1)));
            }
            sides.push(near.into_iter().flatten().chain([view]).collect());
        }
        sides.sort_by_key(|side| std::cmp::Reverse(side.len()));
        sides
    }

    /// Whether news of another process reaches this one, as far as their pages tell.
    fn hears(&self, view: &View<'_>, other: &View<'_>) -> bool {
        let latest = latest(self.assumed).as_secs() as i64;
        // A process that is starting or was paused hears the rest in a moment.
        let starts = view.witness.readiness == Some(Readiness::Starting);
        let is_awake =
            !starts && view.own.as_ref().is_none_or(|own| view.age(own).is_none_or(|age| age <= latest));
        let are_ready = [view, other].iter().all(|one| one.witness.readiness == Some(Readiness::Ready));
        let Some(id) = other.own.as_ref().filter(|_| is_awake) else {
            return view.own.is_some() || other.own.is_some() || know_the_same(view, other);
        };
        // One that isn't ACTIVE in its own ring is on its way in or out.
        let Some(own) = other.page.desc.ingesters.get(id) else { return true };
        let is_settled = other.page.shown_state(id) == ShownState::ACTIVE && (are_ready || !is_new(other));
        match view.page.desc.ingesters.get(id) {
            _ if !is_settled => true,
            None => false,
            Some(_) if are_ready && let Some(is_cut) = is_cut(view, other) => !is_cut,
            // Pages may have been taken one after the other, and clocks may be off; not both.
            Some(heard) => {
                own.timestamp - heard.timestamp <= latest || view.age(id).is_some_and(|age| age <= latest)
            }
        }
    }

    /// Whether pushes go on while all sides but the largest restart.
    pub(crate) fn bears_restarts(&self, whole: &[&View<'_>]) -> bool {
        let is_here = |known: &Known| whole.iter().any(|view| view.own.as_ref() == Some(&known.id));
        let alone = |view: &&View<'_>| {
            let outcome = process_outcome::if_gone(view, &self.assumed.ring, &self.known, |known| {
                known.answers && !is_here(known)
            });
            outcome.push != Service::Fails
        };
        // With fewer copies, a restarting ingester is missed as soon as the sides are one again.
        self.assumed.ring.replication_factor > 2 && whole.iter().all(alone)
    }

    /// A cluster that is split, with both its sides.
    pub(crate) fn apart(&self) -> Option<Finding> {
        let sides = self.sides();
        let (whole, others) = sides.split_first().filter(|(_, others)| !others.is_empty())?;
        let names = |side: &[&View<'_>]| names_of(side.iter().map(|view| &view.name));
        let what = match others {
            [other] => format!(
                "There are 2 rings: {} {} in one, {} in the other.",
                names(whole),
                are(whole.len()),
                names(other)
            ),
            _ => {
                let (shared, alone) = sides.iter().partition::<Vec<_>, _>(|side| side.len() > 1);
                let mut all = Vec::from_iter(
                    shared.iter().take(NAMED).map(|side| format!("{} share one", names(side))),
                );
                if shared.len() > NAMED {
                    all.push(format!("{} more are shared", shared.len() - NAMED));
                }
                let each = if alone.len() == 1 { "is" } else { "are each" };
                let ids = names_of(alone.iter().flat_map(|side| side.iter().map(|view| &view.name)));
                all.extend((!alone.is_empty()).then(|| format!("{ids} {each} alone")));
                format!("There are {} rings instead of 1: {}.", sides.len(), all.join("; "))
            }
        };
        let is_young = self.views.iter().any(is_new);
        let closed = self.closed_gossip();
        let reason = match self.views.iter().find_map(|view| Some((view, misadvertised(view)?))) {
            Some((view, (said, at))) => format!(
                "{} advertises {said} but answers at {at}. Check memberlist.advertise_addr.",
                view.name
            ),
            None if let Some((id, _)) = &closed => format!(
                "The log shows that gossip can\u{2019}t reach {id} on port {GOSSIP}. Check network policies, firewalls and the service \
                 mesh."
            ),
            None if is_young => format!("If they don\u{2019}t, {CHECK}"),
            None => capital(CHECK),
        };
        let miss = "Each side only finds logs that were pushed to it.";
        let (verdict, look, why) = match is_young {
            true => (
                Verdict::Wait,
                "If it lasts longer than a minute, see whether all pods have the same cluster_label",
                format!("They started a moment ago and may find each other within a minute. {reason} {miss}"),
            ),
            false => {
                let smaller = Vec::from_iter(others.iter().flatten().copied());
                let restart = match (self.bears_restarts(whole), &smaller[..]) {
                    (true, _) if others.len() == 1 => "restart the pods in the smaller ring".to_owned(),
                    (true, _) => "restart the pods in the smaller rings".to_owned(),
                    (false, [one]) => format!("restart {}. Pushes fail until it is back", one.name),
                    (false, all) => {
                        // To follow this, all names are needed.
                        let all = Vec::from_iter(all.iter().map(|view| &view.name));
                        format!("restart {}, one at a time. Pushes fail while one restarts", list(&all))
                    }
                };
                let why = format!(
                    "The rings can\u{2019}t reach each other. {reason} {miss} The rings don\u{2019}t merge again by themselves \
                     unless memberlist.rejoin_interval is set. Fix the cause, then {restart}."
                );
                (Verdict::Act, "See whether all pods have the same cluster_label", why)
            }
        };
        // A port that is known to be closed comes before a search for causes.
        let first = closed.map(|(_, first)| first).unwrap_or_else(|| {
            First::look(
                look,
                of_all_pods("echo $pod $(", "config", " | grep -E 'cluster_label:|^Error|^Unable')"),
            )
        });
        let all = sides.iter().flatten().map(|view| &view.name);
        Some(Finding::new("split", verdict, what, why, first).about(all))
    }

    /// A living ingester that gossip doesn't reach, according to a log, and a command that tries its port.
    pub(crate) fn closed_gossip(&self) -> Option<(Arc<str>, First)> {
        let living = || self.known.iter().filter(|known| known.answers);
        let about = |said: &Said<'_>| {
            living().find(|known| known.addrs.iter().any(|addr| said.is_about(addr))).map(|known| &known.id)
        };
        let (said, id) = self.heard.gossip().find_map(|said| Some((said, about(said)?)))?;
        let first = First::look(
            format!("Try port {GOSSIP} of {id} from the node of another pod"),
            format!("nc -vz {} {GOSSIP}", address(host_of(said.address))),
        );
        Some((Arc::clone(id), first))
    }
}

/// Whether two processes show the same ring. Those that aren't in it themselves, such as distributors, can't show more.
fn know_the_same(view: &View<'_>, other: &View<'_>) -> bool {
    let (ids, others) = (&view.page.desc.ingesters, &other.page.desc.ingesters);
    ids.is_empty() && others.is_empty() || ids.keys().any(|id| others.contains_key(id))
}

/// Whether a process has registered so recently that the others may not have heard of it.
fn is_new(view: &View<'_>) -> bool {
    let own = view.own.as_ref().and_then(|id| view.page.desc.ingesters.get(id));
    own.is_some_and(|own| view.now.unix_secs() - own.registered_timestamp <= NEWS_TRAVELS)
}

/// Whether a process has lost another, as memberlists say: both have lost each other, or it has lost all others. They notice that
/// sooner than rings. A process that was paused still has the others in its list, and will be in theirs again in a moment. Nothing
/// if both are in both.
fn is_cut(view: &View<'_>, other: &View<'_>) -> Option<bool> {
    let (has, is_had) = (lists(view, other)?, lists(other, view)?);
    let list = view.witness.memberlist()?;
    (!has || !is_had).then_some(!has && (!is_had || list.members.len() == 1))
}

/// Whether a process has another in its memberlist, if it has shown that.
fn lists(view: &View<'_>, other: &View<'_>) -> Option<bool> {
    let list = view.witness.memberlist()?;
    let id = other.own.as_ref()?;
    let addr = other.page.desc.ingesters.get(id).map_or("", |own| &own.addr);
    // With the ring in another store there is no gossip.
    (!list.members.is_empty()).then(|| list.member_of(id, addr).is_some())
}

/// The address that a process tells the others, and the one where it answers, if they differ.
fn misadvertised<'v>(view: &'v View<'_>) -> Option<(&'v str, &'v str)> {
    let at = machine(view.witness.host.as_deref()?)?;
    let list = view.witness.memberlist()?;
    let said = machine(&list.member_of(view.own.as_ref()?, "")?.addr)?;
    (said != at).then_some((said, at))
}
