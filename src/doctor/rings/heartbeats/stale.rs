//! Running processes that look dead: clocks that are off, timeouts that are too short, heartbeats that don't arrive.

use std::time::Duration;

use super::clock::{Alone, Skew, has_third};
use crate::base::go::duration;
use crate::base::text::{are, sentences};
use crate::base::time::{WallTime, age_text};
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::instances::{Known, Sign, Silence};
use crate::doctor::rings::facts::overview::Overview;
use crate::doctor::rings::facts::process_outcome;
use crate::doctor::rings::facts::view::View;
use crate::doctor::rings::wording::{ask_all, get, names_of, no_answer, plain};
use crate::doctor::rings::{Finding, First, Readiness, Verdict};
use crate::loki::service::Service;

/// The key of what is found about a timeout that is too short.
pub(crate) const SHORT: &str = "time-out";

/// Schedulers and compactors drop an instance that has been silent for so many heartbeat timeouts.
const DROPPED_AFTER: i64 = 10;

/// Two clocks that differ, without a third that would show which one is wrong.
fn apart(one: &str, other: &str, by: &str, harms: bool) -> Finding {
    Finding::new(
        "clock",
        if harms { Verdict::Act } else { Verdict::Harmless },
        format!("The clocks of {one} and {other} are {by} apart."),
        format!(
            "With only 2 clocks, it\u{2019}s unclear which one is wrong. The one that is ahead marks the other ingester UNHEALTHY {by} \
             too early. Compare the time on both nodes with that of a third machine, and fix NTP on the wrong one."
        ),
        ask_all(),
    )
    .about([one, other])
    .warn("Leave all entries in the ring.")
}

impl Overview<'_> {
    pub(crate) fn clocks(&self) -> impl Iterator<Item = Finding> {
        self.skews.iter().map(|skew| self.clock(skew))
    }

    fn clock(&self, skew: &Skew) -> Finding {
        let Skew { id, seconds, alone } = skew;
        let by = duration::format(Duration::from_secs(seconds.unsigned_abs()));
        let alone = match alone {
            Alone::No => None,
            Alone::Perhaps => {
                Some(("clock", "Either its clock is ahead, or it\u{2019}s cut off, or all others are down."))
            }
            Alone::Unheard => Some((
                "clock",
                "Either its clock is ahead, or the heartbeats of the others aren\u{2019}t reaching it.",
            )),
            Alone::Surely => Some(("alone", "Either it\u{2019}s cut off, or all others are down.")),
        };
        let time_out = self.assumed.ring.heartbeat_timeout.as_secs() as i64;
        let harms = seconds.abs() * 2 >= time_out;
        if let Some((key, why)) = alone {
            let is_unheard = skew.alone == Alone::Unheard;
            // A log may be newer than the page.
            let others = self.known.iter().filter(|known| known.id != *id);
            let silent =
                others.filter_map(|known| self.age(known)).min().map_or(*seconds, |age| age.max(*seconds));
            let by = duration::format(Duration::from_secs(silent.unsigned_abs()));
            let is_its_page = self.views.iter().any(|view| view.own.as_ref() == Some(id));
            let what = match is_its_page {
                true => {
                    Headline::new(format!("{id} hasn\u{2019}t heard from any other ingester for {by}."), why)
                }
                false => Headline::new(
                    format!("Only {id} has sent a heartbeat in the last {by}."),
                    if is_unheard {
                        why
                    } else {
                        "If this is its own page, either its clock is ahead, or it\u{2019}s cut off. Otherwise all others are \
                         down."
                    },
                ),
            };
            let reader = if is_its_page { &**id } else { "The process that shows this ring" };
            return Finding::new(
                key,
                if is_unheard && !harms { Verdict::Harmless } else { Verdict::Act },
                what,
                format!(
                    "{reader} lost contact with all others at the same time. If they are running, requests through them may work."
                ),
                ask_all(),
            )
            .about([id])
            .warn("Don\u{2019}t restart pods or remove ring entries until you know whether the others are running.");
        }
        let is_gone = self.known.iter().any(|known| known.id == *id && known.is_gone());
        let others = self.those(|one| one.id != *id && !one.is_gone() && one.silence().is_none());
        if let ([other], false, false) = (&others[..], is_gone, has_third(&self.views)) {
            return apart(id, &other.id, &by, harms);
        }
        // So far off, one is always too old for the other.
        let is_too_old = seconds.abs() > time_out;
        let is_unready = self
            .views
            .iter()
            .any(|view| view.own.as_ref() == Some(id) && view.witness.readiness == Some(Readiness::NotYet));
        let harm = match (is_too_old, is_unready) {
            (true, true) => {
                format!("{id} sees the others as UNHEALTHY, so it isn\u{2019}t ready and gets no pushes.")
            }
            (true, false) => format!("{id} sees the others as UNHEALTHY. Pushes through it fail."),
            (false, _) => {
                format!("{id} marks the others UNHEALTHY {by} too early. Pushes through it then fail.")
            }
        };
        let longer = format!(
            "its entry shows as ACTIVE for {by} longer than usual, and can\u{2019}t be forgotten before that."
        );
        let (order, follows) = match *seconds > 0 {
            true if is_gone => {
                ("ahead", format!("{id} is down, but its last heartbeat is in the future: {longer}"))
            }
            true => ("ahead", format!("{harm} If it crashes, {longer}")),
            false => (
                "behind",
                match is_too_old {
                    true => format!("The others see {id} as UNHEALTHY, although it is running."),
                    false => format!("The others mark {id} UNHEALTHY {by} too early."),
                } + " After a restart it may not get back into the ring.",
            ),
        };
        let schedulers = if *seconds > DROPPED_AFTER * time_out {
            format!(
                " Because its clock is so far ahead, it also removes all other query schedulers from their ring. Queries then \
                 depend on the scheduler of {id} alone, and hang while {id} is down."
            )
        } else {
            String::new()
        };
        let hangs = match self.drops_schedulers(skew) {
            Some(true) => format!("{id} is down, so queries hang."),
            Some(false) => format!("If {id} is down, queries hang."),
            None => String::new(),
        };
        // The heartbeat of a dead process gets older.
        let is = if is_gone { "was at least" } else { "is" };
        Finding::new(
            "clock",
            if harms { Verdict::Act } else { Verdict::Harmless },
            Headline::new(format!("The clock of {id} {is} {by} {order}."), &hangs),
            format!("{follows}{schedulers}"),
            match self.views.len() {
                1 => ask_all(),
                _ => First::look(
                    format!("Find the node of {id}, and fix NTP there"),
                    format!("kubectl -n loki get pod {} -o wide", plain(id)),
                ),
            },
        )
        .about([id])
        .warn(match is_gone {
            true => "Fix its clock before you start it again.",
            false => "Leave its entry in the ring, and don\u{2019}t restart it.",
        })
    }

    /// Whether a process is surely gone whose clock was so far ahead that only its own scheduler is left. `None` if it is running, or
    /// if it wasn't so far ahead.
    pub(crate) fn drops_schedulers(&self, skew: &Skew) -> Option<bool> {
        let time_out = self.assumed.ring.heartbeat_timeout.as_secs() as i64;
        let known = self.known.iter().find(|known| known.id == skew.id && known.is_doubtful())?;
        (skew.seconds > DROPPED_AFTER * time_out).then(|| known.is_gone())
    }

    /// A reader that marks running ingesters UNHEALTHY, because it waits no longer than heartbeats take.
    pub(crate) fn short_time_out(&self) -> Option<Finding> {
        let is_off = |view: &&View<'_>| self.skews.iter().any(|skew| Some(&skew.id) == view.own.as_ref());
        let honest = self.views.iter().filter(|view| !is_off(view));
        let time_out = self.assumed.ring.heartbeat_timeout;
        // The page shows a running ingester as UNHEALTHY sooner than is assumed.
        let period = self.assumed.heartbeat_period.as_secs() as i64;
        let early = |view: &View<'_>, known: &Known| {
            let age = view.gives_up_after(&known.id, time_out)?;
            ((known.answers || age < period) && age < time_out.as_secs() as i64).then_some(age)
        };
        let earliest = |view| Some((self.known.iter().filter_map(|known| early(view, known)).min()?, view));
        let (age, view) = honest.filter_map(earliest).min_by_key(|(age, _)| *age)?;
        let name = &view.name;
        let age = age_text(Duration::from_secs(age.max(0) as u64));
        let short = Finding::new(
            SHORT,
            Verdict::Act,
            format!(
                "The heartbeat_timeout of {name} is too short: {name} marks running ingesters UNHEALTHY after {age} or less."
            ),
            "Heartbeats come every heartbeat_period. If heartbeat_timeout is close to that, running ingesters show as UNHEALTHY \
             until their next heartbeat, and requests may fail. Set heartbeat_timeout to at least 4 times heartbeat_period, and \
             to the same value everywhere.",
            First::look(
                format!("See the heartbeat_timeout of {name}"),
                format!(
                    "{} | sed -n '/^ingester:/,/^[^ ]/p' | grep heartbeat",
                    get(Some(view.witness), "config", "")
                ),
            ),
        );
        Some(short.about([name]))
    }

    /// Processes that answer, while the others hear no heartbeats from them.
    pub(crate) fn unheard(&self) -> Option<Finding> {
        let time_out = self.assumed.ring.heartbeat_timeout;
        let is_silent = |known: &Known| {
            let mut own = self.views.iter().filter(|view| view.own.as_ref() == Some(&known.id));
            own.any(|view| view.gives_up(&known.id, time_out))
        };
        let is_unheard = |known: &Known| {
            known.answers
                && !self.is_back(known)
                && (is_silent(known)
                    || known.signs.iter().any(|sign| match sign {
                        Sign::Unhealthy(age) => *age >= time_out,
                        Sign::Late(_) => true,
                        _ => false,
                    }))
        };
        let unheard = self.those(is_unheard);
        let first = unheard.first()?;
        let late = first.signs.iter().find_map(|sign| match sign {
            Sign::Late(age) => Some(*age),
            _ => None,
        });
        let never = first.heartbeat - first.registered < 5;
        let ids = names_of(&unheard);
        let are = are(unheard.len());
        let (its, it) = if unheard.len() == 1 { ("its", "it") } else { ("their", "them") };
        // Its own copy has all that it has written.
        let mut own = self.views.iter().filter(|view| view.own.as_ref() == Some(&first.id));
        let is_written =
            own.any(|view| view.age(&first.id).is_some_and(|age| age < time_out.as_secs() as i64));
        let is_everywhere = |known: &Known| self.views.iter().all(|view| view.gives_up(&known.id, time_out));
        let are_all = self.known.len() > 1 && self.known.iter().all(is_everywhere);
        let what = match late {
            Some(age) => Headline::new(
                format!("{ids} {are} running, but {its} heartbeats are late."),
                &format!("The ring marks {it} UNHEALTHY in {}.", age_text(time_out.saturating_sub(age))),
            ),
            None if are_all && unheard.len() < self.known.len() => {
                format!("{ids} {are} running, but all {} ingesters show as UNHEALTHY.", self.known.len())
                    .into()
            }
            None => Headline::new(
                format!("{ids} {are} running, but the ring has no recent heartbeat from {it}."),
                &format!("The ring shows {it} as UNHEALTHY."),
            ),
        };
        let why = match (never, is_written) {
            (true, _) => {
                "None has arrived since the ingester registered: either its heartbeat_period is 0, or it\u{2019}s longer than \
                 the heartbeat_timeout."
            }
            (false, true) => {
                "The ingester sends heartbeats, but gossip doesn\u{2019}t deliver them to the others. Check port 7946."
            }
            (false, false) => {
                "The ingester hasn\u{2019}t sent a heartbeat lately. Either its heartbeat_period is too long for the \
                 heartbeat_timeout, or it was paused, is short of CPU or has only just started."
            }
        };
        let all = match are_all || unheard.len() > 1 && unheard.len() == self.known.len() {
            true => {
                "All ingesters are affected, so check whether the store of the ring (Consul, etcd) is up."
            }
            false => "",
        };
        let look = self.closed_gossip().map_or_else(
            || {
                First::look(
                    format!("See what {} logs about heartbeats", first.id),
                    format!(
                        "kubectl -n loki logs {} --tail=200 | grep -iE 'heartbeat|ring|memberlist'",
                        plain(&first.id)
                    ),
                )
            },
            |(_, first)| first,
        );
        let finding = Finding::new("unheard", Verdict::Act, what, sentences([why, all]), look)
            .about(&unheard)
            .warn("Never remove the entry of a running process from the ring.");
        Some(Finding { since: Some(WallTime::from_unix_secs(first.heartbeat)), ..finding })
    }

    /// Whether it has just started. It has the heartbeat of before, until it joins.
    pub(crate) fn is_back(&self, known: &Known) -> bool {
        let is_late = known.signs.iter().any(|sign| matches!(sign, Sign::Late(_) | Sign::Unhealthy(_)));
        let mut own = self.views.iter().filter(|view| view.own.as_ref() == Some(&known.id));
        is_late && own.any(|view| view.witness.readiness == Some(Readiness::NotYet))
    }

    /// Processes that take connections and don't respond: paused, short of CPU, or stuck. A lost node looks the same.
    pub(crate) fn hanging(&self) -> Option<Finding> {
        let time_out = self.assumed.ring.heartbeat_timeout;
        let is_asked = |known: &Known| {
            self.views.iter().any(|view| {
                view.page.desc.ingesters.contains_key(&known.id) && !view.gives_up(&known.id, time_out)
            })
        };
        let hangs = |known: &Known| known.silence() == Some(Silence::Hangs) && is_asked(known);
        let hanging = self.those(hangs);
        let first = hanging.first()?;
        let ids = names_of(&hanging);
        let (it, is_hung, is_lost, is_blocked) = match hanging.len() {
            1 => ("it", "it is hung", "its node is down", "it can\u{2019}t be reached from here"),
            _ => ("them", "they are hung", "their nodes are down", "they can\u{2019}t be reached from here"),
        };
        let worst = self.worst_of(|view| {
            process_outcome::if_gone(view, &self.assumed.ring, &self.known, Known::is_doubtful)
        })?;
        let do_pushes_fail = worst.outcome.push == Service::Fails || self.heard.pushes_fail;
        let pushes = match do_pushes_fail {
            true => String::new(),
            false => format!("Pushes don\u{2019}t wait for {it}. "),
        };
        let left = self.left(first);
        let left =
            left.map_or(String::new(), |left| format!(" The ring marks {} UNHEALTHY in {left}.", first.id));
        // Without another sign, the connection from here may be the problem.
        let reasons = match hanging.iter().all(|known| known.is_gone()) {
            true => format!("either {is_hung}, or {is_lost}"),
            false => format!("either {is_hung}, or {is_lost}, or {is_blocked}"),
        };
        let finding = Finding::new(
            "hanging",
            Verdict::Act,
            format!("{ids} {}: {reasons}.", no_answer(hanging.len())),
            format!(
                "{pushes}If {ids} also {} queries, those wait until they time out.{left}",
                if hanging.len() == 1 { "runs" } else { "run" }
            ),
            First::look(
                format!("See what {} is doing", first.id),
                format!("kubectl -n loki describe pod {0}; kubectl -n loki top pod {0}", plain(&first.id)),
            ),
        );
        let since = Some(WallTime::from_unix_secs(first.heartbeat));
        Some(Finding { since, ..finding.about(&hanging) })
    }

    /// How long the ring still shows a lost ingester as ACTIVE.
    pub(crate) fn left(&self, known: &Known) -> Option<String> {
        let left = self.assumed.ring.heartbeat_timeout.as_secs() as i64 - self.age(known)?;
        let is_counted = self.skews.is_empty() && !known.is_given_up();
        (is_counted && left > 0).then(|| age_text(Duration::from_secs(left as u64)))
    }
}
