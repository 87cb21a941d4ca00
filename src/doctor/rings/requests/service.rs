//! Whether pushes and queries work, and which losses are behind it.

use crate::base::text::{are, capital, list, sentences};
use crate::base::time::{WallTime, age_text};
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::instances::{Known, Sign, Silence};
use crate::doctor::rings::facts::overview::{Overview, Worst};
use crate::doctor::rings::facts::process_outcome;
use crate::doctor::rings::facts::process_outcome::Outcome;
use crate::doctor::rings::facts::recent_logs::Heard;
use crate::doctor::rings::facts::view::View;
use crate::doctor::rings::heartbeats::clock::Alone;
use crate::doctor::rings::heartbeats::stale::SHORT;
use crate::doctor::rings::membership::transient::{LEAVES, in_states, in_states_and};
use crate::doctor::rings::pods::next_step::{look_for, progress};
use crate::doctor::rings::pods::why_down;
use crate::doctor::rings::wording::{
    NAMED, all_of, ask_all, fragile, names_of, no_answer, requests, span, until,
};
use crate::doctor::rings::{Finding, First, Verdict};
use crate::dskit::ring::{InstanceState, RingConfig, push_quorum};
use crate::loki::service::{Service, failing};

/// What is said of every entry whose process may be gone.
pub(crate) const FORGETTING: &str = "Forgetting an entry doesn\u{2019}t bring the pod back. Forget an entry only if its pod is gone for good.";

/// What is said while one more loss would break requests.
const RESTARTING: &str = "Don\u{2019}t restart other ingesters until this is fixed.";
/// The same while nothing has to be fixed.
const MEANWHILE: &str = "Don\u{2019}t restart other ingesters meanwhile.";

impl Overview<'_> {
    /// Whether pushes and queries work. `cause` is what was found before. Without a lost ingester it explains why requests fail, and
    /// is told together with them.
    pub(crate) fn service(&self, cause: Option<&mut Finding>) -> Option<Finding> {
        // Once a log says that requests fail, settings don't matter any more.
        let unsettled = || self.too_few().or_else(|| self.zones()).filter(|_| !self.heard.fails());
        let instead = self.none_ready().or_else(|| self.by_partition()).or_else(unsettled);
        if instead.is_some() {
            return instead;
        }
        let sure = self.worst(Known::is_missed)?;
        let has_doubts = self.known.iter().any(|known| known.is_doubtful() && !known.is_gone());
        let maybe = if has_doubts { self.worst(Known::may_be_missed) } else { None };
        let maybe = maybe.filter(|maybe| maybe.outcome.worst() < sure.outcome.worst());
        let is_doubt = maybe.is_some();
        let worst = maybe.unwrap_or(sure);
        let refuted = self.refuted(&worst.outcome);
        let service = if refuted.is_some() { Service::Fails } else { worst.outcome.worst() };
        if service != Service::Fails
            && let Some(finding) = self.unasked(service)
        {
            return Some(finding);
        }
        let gone = self.those(Known::is_gone);
        let maybe = self.those(|known| !known.is_gone() && known.is_doubtful());
        let says = refuted.map_or_else(|| worst.says(), str::to_owned);
        // Other ingesters that may be down.
        let more = |named: &[String]| {
            let more = maybe.iter().copied().filter(|known| named.iter().all(|name| **name != *known.id));
            let (silent, more) = more.partition::<Vec<&Known>, _>(|known| known.silence().is_some());
            let also = if gone.is_empty() { "" } else { "also " };
            let silent =
                (!silent.is_empty()).then(|| format!("{} {}.", names_of(&silent), no_answer(silent.len())));
            let more = (!more.is_empty()).then(|| format!("{} may {also}be down.", names_of(&more)));
            sentences([silent, more].iter().flatten().map(String::as_str))
        };
        let what = match (is_doubt, gone.is_empty()) {
            (true, _) => self.doubt(&gone, &maybe, &says),
            (false, false) => {
                let starting = Vec::from_iter(gone.iter().filter(|known| known.starts()));
                let ids = names_of(&starting);
                // What stays when those are ready.
                let lasts =
                    || self.worst(|known| known.is_gone() && !known.starts()).map(|worst| worst.says());
                let says = match (starting.len(), gone.len()) {
                    (1, 1) => until(&format!("{ids} is ready"), &says),
                    (starting, gone) if starting == gone => until("they are ready", &says),
                    (1.., _) if let Some(lasts) = lasts().filter(|lasts| *lasts != says) => {
                        format!("{}. Until {ids} {} ready, {says}", capital(&lasts), are(starting.len()))
                    }
                    _ => capital(&says),
                };
                let besides = if service == Service::Fails { self.besides() } else { String::new() };
                Headline::new(self.lost(&gone), &sentences([&*besides, &more(&[]), &format!("{says}.")]))
            }
            (false, true) => match cause {
                Some(cause) if service != Service::Works => {
                    // Each ring answers queries, with what was pushed to it.
                    let misses = cause.key == "split" && service != Service::Fails;
                    cause.add(&match cause.verdict {
                        Verdict::Wait if misses => {
                            "Pushes work, but until the rings merge, each query misses the logs of the other rings.".to_owned()
                        }
                        _ if misses => "Pushes work, but each query misses the logs of the other rings.".to_owned(),
                        Verdict::Wait => format!("{}.", until("the rings merge", &says)),
                        // One process alone tells nothing of requests through the others.
                        _ if service == Service::Fails
                            && self.skews.iter().any(|skew| skew.alone != Alone::No) =>
                        {
                            "Pushes and queries through it fail.".to_owned()
                        }
                        // Its ingesters take turns with each heartbeat.
                        _ if service == Service::Fails && cause.key == SHORT => {
                            sentences([&*more(&cause.about), &format!("While it does, {says}.")])
                        }
                        // One whose clock is far ahead refuses pushes, so this is about the others.
                        _ if service != Service::Fails && self.is_one_far_ahead() => {
                            let says = says.replacen(" work", " through other pods work", 1);
                            sentences([&*more(&cause.about), &format!("{}.", self.with_few(service, &says))])
                        }
                        _ => sentences([&*more(&cause.about), &format!("{}.", self.with_few(service, &says))]),
                    });
                    cause.avoid.extend(self.cautions(service, false));
                    return None;
                }
                _ if let Some(fail) = refuted => {
                    format!("{}, although the ring shows no ingester as down.", capital(fail)).into()
                }
                _ => self.none_lost(&worst, &says),
            },
        };
        // Whether a process is down or only hung makes the difference between working and not.
        let may_hang = is_doubt && maybe.iter().any(|known| known.silence().is_none());
        let lost = Vec::from_iter(gone.into_iter().chain(maybe.into_iter().filter(|_| is_doubt)));
        let since = lost.iter().map(|known| known.heartbeat).max().filter(|_| self.skews.is_empty());
        let are_stopping = are_stopping(&lost);
        let (why, avoid) = match refuted.filter(|_| lost.is_empty()) {
            Some(_) => (self.why_refuted(), Vec::new()),
            None if are_stopping => {
                let is_fragile = service == Service::NoSpare;
                (LEAVES.to_owned(), is_fragile.then(|| MEANWHILE.to_owned()).into_iter().collect())
            }
            None => (self.why(&lost), self.cautions(service, !lost.is_empty()).collect()),
        };
        // A process that is starting is up in a moment.
        let verdict = match lost.iter().all(|known| known.starts()) {
            true if is_doubt => Verdict::Wait,
            true if service == Service::Fails
                && (self.is_joining() || !self.returned().is_empty() || !self.newcomers().is_empty()) =>
            {
                Verdict::Wait
            }
            _ if may_hang && service != Service::Fails => Verdict::CantTell,
            _ if are_stopping && service != Service::Fails => Verdict::Wait,
            _ => service.into(),
        };
        let passing = self.passing_through();
        let first = match lost.first() {
            Some(known) => look_for(known),
            None if refuted.is_some() => self.ask_again(),
            None if service == Service::Fails
                && let Some(first) = passing.first() =>
            {
                progress(&first.id)
            }
            None if service == Service::Fails => self.all_run(),
            None => First::default(),
        };
        let since = since.map(WallTime::from_unix_secs);
        let finding = Finding::new("service", verdict, what, why, first);
        let is_short = lost.is_empty() && verdict == Verdict::Act && self.known.len() == 1;
        let is_outage = lost.len() > 1 && verdict == Verdict::Act;
        let scenario = match is_outage {
            false => is_short.then_some("single-replica-rf3"),
            true if lost.iter().all(|known| known.starts()) => Some("wal-replay-blackout"),
            true => (worst.outcome.refused >= 1.0).then_some("two-of-three-killed"),
        };
        let scenario = scenario.map(str::to_owned);
        Some(Finding { since, avoid, scenario, ..finding.about(&lost) })
    }

    /// What to look at if requests fail and no ring shows why.
    fn ask_again(&self) -> First {
        let Heard { last, asked, .. } = self.heard;
        let ask = ask_all();
        match last > asked {
            true => First {
                what: format!(
                    "Ask all pods again and paste the output. The {} older than the log, so what fails now may not show there",
                    if self.views.len() == 1 { "ring page is" } else { "ring pages are" }
                ),
                ..ask
            },
            false if self.known.iter().any(Known::is_unasked) => ask,
            false => First::look(
                "Find the error in the logs of the pods that take pushes",
                "kubectl -n loki logs -l app.kubernetes.io/name=loki --prefix --since=2m | grep 'push (500)' | tail",
            ),
        }
    }

    /// What fails by a log though it should work by the rings.
    fn refuted(&self, outcome: &Outcome) -> Option<&'static str> {
        let (pushes, queries) = (outcome.push == Service::Fails, outcome.query == Service::Fails);
        let Heard { pushes_fail, queries_fail, .. } = self.heard;
        let is_news = pushes_fail && !pushes || queries_fail && !queries;
        is_news.then(|| failing(pushes || pushes_fail, queries || queries_fail))
    }

    /// Why a ring may show an ingester as healthy that takes no requests.
    fn why_refuted(&self) -> String {
        let unhealthy = self.known.iter().filter(|known| {
            self.heard.unhealthy.iter().any(|said| known.addrs.iter().any(|addr| said.is_about(addr)))
        });
        let unhealthy = names_of(unhealthy);
        let other = match unhealthy.is_empty() {
            true => String::new(),
            false => format!(
                " The process that logged them sees {unhealthy} as UNHEALTHY. Its clock may be ahead, or it may be cut off."
            ),
        };
        format!(
            "The log shows failing requests. The ring only sees heartbeats. An ingester that died still shows as ACTIVE for {}; one \
             whose port 9095 is closed shows as ACTIVE all the time.{other}",
            span(self.assumed.ring.heartbeat_timeout)
        )
    }

    /// Ingesters that may be down, if that would matter.
    pub(crate) fn doubt(&self, gone: &[&Known], maybe: &[&Known], says: &str) -> Headline {
        let ids = names_of(maybe);
        let is_one = maybe.len() == 1;
        let lost = (!gone.is_empty()).then(|| self.lost(gone));
        if maybe.iter().all(|known| known.starts()) {
            let they = if is_one { "it takes" } else { "they take" };
            let then = [
                format!("{ids} {} starting.", are(maybe.len())),
                format!("If {they} no requests yet, {says}."),
            ];
            return Headline::of_sentences(lost.into_iter().chain(then));
        }
        let are_silent = maybe.iter().all(|known| known.silence().is_some());
        let silent = if are_silent { no_answer(maybe.len()) } else { "may be down" };
        if self.heard.fails() {
            let then = [self.some(maybe, silent), format!("{}.", capital(says))];
            return Headline::of_sentences(lost.into_iter().chain(then));
        }
        let they = if is_one { "it is" } else { "they are" };
        let is_harm = ["fail", "time out"].iter().any(|harm| says.contains(*harm));
        let even_if = if is_harm { "If" } else { "Even if" };
        // One that was not asked may also be hung, which only its own process could show.
        let or_hung = if are_silent { String::new() } else { format!(" If {they} hung, queries time out.") };
        match lost {
            None => {
                let follows = format!("{even_if} {they} down, {says}.{or_hung}");
                Headline::new(self.some(maybe, silent), &follows)
            }
            Some(lost) => {
                Headline::new(lost, &format!("{ids} {silent}. {even_if} {they} also down, {says}.{or_hung}"))
            }
        }
    }

    /// What would turn a loss into an outage, and what wouldn't end it.
    fn cautions(&self, service: Service, is_lost: bool) -> impl Iterator<Item = String> + use<> {
        let factor = self.assumed.ring.replication_factor;
        let has_no_spare =
            service == Service::NoSpare && factor > 2 && (is_lost || self.known.len() < factor);
        let cautions = [has_no_spare.then_some(RESTARTING), is_lost.then_some(FORGETTING)];
        cautions.into_iter().flatten().map(str::to_owned)
    }

    /// Says whether requests work, and why that is if no ingester is known to be missing.
    fn with_few(&self, service: Service, says: &str) -> String {
        if self.known.len() >= self.assumed.ring.replication_factor || service == Service::Fails {
            return capital(says);
        }
        format!("{}. There {} {}", capital(says), are(self.known.len()), self.few())
    }

    /// Whether a process sees all others as UNHEALTHY because its clock is ahead.
    fn is_one_far_ahead(&self) -> bool {
        let time_out = self.assumed.ring.heartbeat_timeout.as_secs() as i64;
        self.skews.iter().any(|skew| skew.alone == Alone::No && skew.seconds > time_out)
    }

    /// What else stops requests that would work if only the lost ingesters were missing: `loki-3 is JOINING.`
    fn besides(&self) -> String {
        // What lasts until those are ready is said of them alone.
        if self.known.iter().any(Known::starts) {
            return String::new();
        }
        let time_out = self.assumed.ring.heartbeat_timeout;
        let is_given_up =
            |known: &Known| self.views.iter().all(|view| view.gives_up_after(&known.id, time_out).is_some());
        let unheard = self.those(|known| known.answers && (known.is_given_up() || is_given_up(known)));
        let ids = names_of(&unheard);
        let unheard = match unheard.len() {
            0 => String::new(),
            1 => format!("{ids} is running, but shows as UNHEALTHY."),
            _ => format!("{ids} are running, but show as UNHEALTHY."),
        };
        let passing = self.passing_through();
        let is_short = self.known.len() < self.assumed.ring.replication_factor;
        let few = format!("{} {}", are(self.known.len()), self.few());
        let rest = match (passing.is_empty(), is_short) {
            (true, false) => String::new(),
            (true, true) => format!("There {few}."),
            (false, false) => format!("{}.", in_states(&passing)),
            (false, true) => format!("{}.", in_states_and(&passing, format!("there {few}"))),
        };
        sentences([&*unheard, &rest])
    }

    /// `only 2 ingesters for replication factor 3`
    fn few(&self) -> String {
        let (total, factor) = (self.known.len(), self.assumed.ring.replication_factor);
        let ingesters = if total == 1 { "ingester" } else { "ingesters" };
        format!("only {total} {ingesters} for replication factor {factor}")
    }

    /// Those that have just started, after a death that the ring has noticed.
    fn returned(&self) -> Vec<&Known> {
        self.those(|known| self.is_back(known))
    }

    /// All answer, or none was lost.
    fn none_lost(&self, worst: &Worst<'_>, says: &str) -> Headline {
        let (total, factor) = (self.known.len(), self.assumed.ring.replication_factor);
        let all_active = || format!("{} {} ACTIVE.", all_of(total, "ingester", "ingesters"), are(total));
        if worst.outcome.worst() == Service::Works {
            return Headline::new(all_active(), "Pushes and queries work.");
        }
        let new = self.newcomers();
        if worst.outcome.worst() == Service::Fails && !new.is_empty() {
            let ids = names_of(&new);
            let them = if new.len() == 1 { "it" } else { "them" };
            let follows = format!("{}.", until(&format!("all processes have heard of {them}"), says));
            return Headline::new(format!("{ids} joined a moment ago."), &follows);
        }
        let passing = self.passing_through();
        let some = || format!("{}.", in_states(&passing));
        if !passing.is_empty()
            && worst.outcome.worst() == Service::Fails
            && self.is_joining()
            && total >= push_quorum(factor)
        {
            let they = if passing.len() == 1 { "it is" } else { "they are" };
            return Headline::new(some(), &format!("{}.", until(&format!("{they} ACTIVE"), says)));
        }
        let besides = if worst.outcome.worst() == Service::Fails { self.besides() } else { String::new() };
        if !besides.is_empty() {
            return Headline::new(besides, &format!("{}.", capital(says)));
        }
        if total < factor {
            return Headline::new(
                format!("There {} {}.", are(total), self.few()),
                &format!("{}.", capital(says)),
            );
        }
        let back = self.returned();
        if !back.is_empty() {
            let ids = names_of(&back);
            let (it_shows, its) = if back.len() == 1 { ("It shows", "its") } else { ("They show", "their") };
            let until = until("then", says);
            let follows = format!("{it_shows} as UNHEALTHY until {its} first heartbeat. {until}.");
            return Headline::new(format!("{ids} {} back.", are(back.len())), &follows);
        }
        if !passing.is_empty() {
            return Headline::new(some(), &format!("{}.", capital(says)));
        }
        if factor < 3 && worst.is_everywhere() && worst.outcome.worst() == Service::NoSpare {
            let any = match total {
                1 => "it",
                2 => "either of them",
                _ => "any of them",
            };
            let what = fragile(&worst.outcome, "pushes and queries");
            let follows = format!("With replication factor {factor}, losing {any} breaks {what}.");
            return Headline::new(all_active(), &follows);
        }
        format!("{}.", capital(says)).into()
    }

    /// The signs behind a loss, and what comes next.
    pub(crate) fn why(&self, lost: &[&Known]) -> String {
        if lost.is_empty() {
            let factor = self.assumed.ring.replication_factor;
            let missing = match self.known.len() < factor {
                true => "An ingester that was shut down or forgotten is no longer in the ring. ",
                false => "",
            };
            return format!(
                "{missing}A ring doesn\u{2019}t show whether the ingesters\u{2019} gRPC port, 9095, can be reached. If pushes fail \
                 anyway, read the log of a distributor."
            );
        }
        let signs = lost.iter().take(NAMED).map(|known| {
            let left = self.left(known).map(|left| format!("; the ring marks it UNHEALTHY in {left}"));
            let stays = match known.signs.contains(&Sign::Leaving) {
                true => " With unregister_on_shutdown off, its entry stays.",
                false => "",
            };
            format!("{}{}.{stays}", told(known), left.unwrap_or_default())
        });
        let signs = Vec::from_iter(signs).join(" ");
        let is_shown_active = |known: &&&Known| known.is_closed().is_some() && !known.is_given_up();
        let until_then = match lost.iter().filter(is_shown_active).count() {
            0 => "",
            1 => " Until then it still shows as ACTIVE, because the ring only sees heartbeats.",
            _ => " Until then they still show as ACTIVE, because the ring only sees heartbeats.",
        };
        // Kubernetes shows a hung pod as running. One that only can't be reached from here is not to be restarted.
        let hangs = |known: &&&Known| known.silence() == Some(Silence::Hangs) && known.is_given_up();
        let hung = Vec::from_iter(lost.iter().filter(hangs).map(|known| &*known.id));
        let hung = match &hung[..] {
            [] => String::new(),
            [one] => format!(
                " If Kubernetes shows {one} as running, it\u{2019}s probably hung or cut off: check the network first, then \
                 restart only that pod."
            ),
            _ => format!(
                " If Kubernetes shows {} as running, they\u{2019}re probably hung or cut off: check the network first, then \
                 restart only those pods, one at a time.",
                names_of(&hung)
            ),
        };
        format!("{signs}{until_then}{hung}")
    }

    /// Entries whose processes are known to be gone, and which stop requests that would work without them.
    pub(crate) fn forget(&self) -> Option<Finding> {
        let is_dead = |known: &Known| {
            known.silence() == Some(Silence::Refused) && known.is_gone() && known.is_given_up()
        };
        let dead = self.those(is_dead);
        let is_needless = dead.is_empty() || self.shows_partitions();
        if is_needless || self.worst(Known::is_gone)?.outcome.worst() != Service::Fails {
            return None;
        }
        // Those that were not asked may have died as well.
        let then = |zone_awareness_enabled: bool| {
            let ring = RingConfig { zone_awareness_enabled, ..self.assumed.ring.clone() };
            let of = |view: &View<'_>| {
                process_outcome::after_forgetting(view, &ring, &self.known, |known| !known.answers, is_dead)
            };
            self.worst_of(of).map(|worst| worst.outcome)
        };
        let own = then(self.assumed.ring.zone_awareness_enabled)?;
        let other = if self.zones_may_count() { then(true)? } else { own };
        let then = if other.worst() < own.worst() { other } else { own };
        if then.worst() == Service::Fails {
            return None;
        }
        let ids = names_of(&dead);
        let (entry, pods, why) = match dead.len() {
            1 => (
                "entry",
                "its pod is",
                "Nothing is listening on its address, and its heartbeats have stopped. The other ingesters take over its streams. \
                 Logs that only this ingester held are lost unless its disk comes back.",
            ),
            all => (
                "entries",
                if all == 2 { "both pods are" } else { "all of these pods are" },
                "Nothing is listening on their addresses, and their heartbeats have stopped. The other ingesters take over their \
                 streams. Logs that only these ingesters held are lost unless their disks come back.",
            ),
        };
        let is_leaving = dead.iter().any(|known| known.state == InstanceState::Leaving);
        let leaving = if is_leaving { " During a rollout, leave LEAVING entries alone." } else { "" };
        let finding = Finding::new(
            "forget",
            Verdict::Act,
            format!(
                "Forget the {entry} of {ids} on /ring only if {pods} gone for good. After that, {}.",
                requests(&then)
            ),
            format!("{why}{leaving}"),
            First::look("Make sure that no pod is about to come back", "kubectl -n loki get pods -o wide"),
        );
        Some(finding.about(&dead))
    }
}

/// Whether all that are missed are shutting down, as they were told to.
pub(crate) fn are_stopping(lost: &[&Known]) -> bool {
    !lost.is_empty() && lost.iter().all(|known| known.is_stopping())
}

/// What shows that an ingester is gone: `loki-3 refuses connections and is gone from memberlist`.
fn told(known: &Known) -> String {
    let late = known.signs.iter().find_map(|sign| match sign {
        Sign::Late(age) => Some(age_text(*age)),
        _ => None,
    });
    let signs = known.signs.iter().filter(|sign| !matches!(sign, Sign::Late(_) | Sign::Leaving));
    let signs = list(&Vec::from_iter(signs.map(|sign| told_by(sign, known))));
    let id = &known.id;
    let so = match known.signs.contains(&Sign::Leaving) {
        true if signs.is_empty() => format!("{id} was shutting down"),
        true => format!("{id} was shutting down. Now it {signs}"),
        false => format!("{id} {signs}"),
    };
    match late {
        Some(age) if signs.is_empty() && so.ends_with(' ') => {
            format!("{id} sent its last heartbeat {age} ago, so the next one is overdue")
        }
        Some(age) => format!("{so}. Its last heartbeat was {age} ago, so the next one is overdue"),
        None => so,
    }
}

/// A sign as the second half of a sentence.
fn told_by(sign: &Sign, known: &Known) -> String {
    match sign {
        Sign::Silent(_) if let Some(pod) = &known.down => format!("is down ({})", why_down(pod)),
        Sign::Silent(Silence::Refused) => "refuses connections".to_owned(),
        Sign::Silent(_) => "isn\u{2019}t responding".to_owned(),
        Sign::Closed(true) => "refuses connections (see the log)".to_owned(),
        Sign::Closed(false) => "doesn\u{2019}t accept connections (see the log)".to_owned(),
        Sign::Stopping => "is stopping".to_owned(),
        Sign::Starting => "is starting".to_owned(),
        Sign::Leaving => "was shutting down".to_owned(),
        Sign::Missing => "is gone from memberlist".to_owned(),
        Sign::Late(age) | Sign::Unhealthy(age) => format!("sent its last heartbeat {} ago", age_text(*age)),
    }
}
