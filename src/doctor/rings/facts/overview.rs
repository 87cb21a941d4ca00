//! What all questions about a cluster start from: the witnesses, what they know together, and whether requests work.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::instances::{Known, Sign};
use super::process_outcome::Outcome;
use super::recent_logs::Heard;
use super::view::{self, View};
use super::{instances, process_outcome};
use crate::base::text::are;
use crate::base::time::WallTime;
use crate::doctor::rings::heartbeats::clock;
use crate::doctor::rings::heartbeats::clock::{Alone, Skew};
use crate::doctor::rings::wording::{names_of, refused, requests};
use crate::doctor::rings::{Assumed, Readiness, Reading, Witness, wording};
use crate::draw::snapshot::ProcessState;
use crate::dskit::ring::InstanceState;
use crate::loki::service::Service;

/// All that the witnesses have in common.
pub(crate) struct Overview<'w> {
    pub(crate) witnesses: &'w [Witness],
    pub(crate) views: Vec<View<'w>>,
    pub(crate) skews: Vec<Skew>,
    /// What logs say of now.
    pub(crate) heard: Heard<'w>,
    pub(crate) known: Vec<Known>,
    pub(crate) assumed: &'w Assumed,
}

impl<'w> Overview<'w> {
    pub(crate) fn of(witnesses: &'w [Witness], assumed: &'w Assumed, log: Option<&'w Reading>) -> Self {
        let views = view::views(witnesses);
        let skews = clock::skews(witnesses, &views);
        let mut heard = Heard::of(log, newest(witnesses, &views, &skews));
        // A log that was written with a wrong clock doesn't show what came first.
        if skews.iter().any(|skew| matches!(skew.alone, Alone::No | Alone::Unheard)) {
            heard.forget_addresses();
        }
        let known = instances::instances(witnesses, &views, &skews, &heard, assumed);
        Self { witnesses, views, skews, heard, known, assumed }
    }

    /// The instances of which that is true.
    pub(crate) fn those(&self, is_so: impl Fn(&Known) -> bool) -> Vec<&Known> {
        self.known.iter().filter(|known| is_so(known)).collect()
    }

    /// The time of the newest page.
    pub(crate) fn now(&self) -> Option<WallTime> {
        self.views.iter().map(|view| view.now).max()
    }

    /// By how many seconds the clock of a witness is ahead of the others'. Each page of a process may be a witness of its own.
    pub(crate) fn ahead(&self, witness: &Witness) -> i64 {
        let is_it = |view: &&View<'_>| {
            std::ptr::eq(view.witness, witness) || witness.host.is_some() && view.witness.host == witness.host
        };
        let own = self.views.iter().find(is_it).and_then(|view| view.own.as_ref());
        self.skews.iter().find(|skew| Some(&skew.id) == own).map_or(0, |skew| skew.seconds)
    }

    /// Whether requests work through the process that is worst off, if these are gone.
    pub(crate) fn worst(&self, is_gone: impl Fn(&Known) -> bool) -> Option<Worst<'_>> {
        self.worst_of(|view| process_outcome::if_gone(view, &self.assumed.ring, &self.known, &is_gone))
    }

    pub(crate) fn worst_of(&self, outcome: impl Fn(&View<'_>) -> Outcome) -> Option<Worst<'_>> {
        let is_ready = |view: &View<'_>| matches!(view.witness.readiness, None | Some(Readiness::Ready));
        let size = |view: &View<'_>| view.page.desc.ingesters.len();
        let has_ready = self.views.iter().any(is_ready);
        let widest = self.views.iter().filter(|view| is_ready(view)).map(size).max().unwrap_or_default();
        // A joining process knows itself first. If it knows the others, they know it in a moment.
        let knows_all = |view: &View<'_>| {
            let ready = self.views.iter().filter(|view| is_ready(view));
            ready.filter_map(|ready| ready.own.as_ref()).all(|own| view.page.desc.ingesters.contains_key(own))
        };
        let counts = |view: &View<'_>| !has_ready || is_ready(view) || size(view) > widest && knows_all(view);
        let has_news = self.views.iter().any(|view| counts(view) && !self.lags(view));
        let all = Vec::from_iter(self.views.iter().map(|view| (view, outcome(view))));
        let counted = all.iter().filter(|(view, _)| counts(view) && !(has_news && self.lags(view)));
        let outcomes = Vec::from_iter(counted.map(|(view, own)| (*view, with_queriers(view, *own, &all))));
        let [pushes, queries] = taken(&outcomes);
        let (_, push) = pushes.iter().min_by_key(|(_, outcome)| outcome.push)?;
        let (_, query) = queries.iter().min_by_key(|(_, outcome)| outcome.query)?;
        let outcome = Outcome { query: query.query, ..*push };
        let heard = |view: &View<'_>| !has_ready || is_ready(view);
        let works = outcomes.iter().filter(|_| outcome.query != Service::Fails);
        let late = works.flat_map(|(view, _)| queriers(view, &all));
        let late = late.filter(|(view, own)| own.query == Service::Fails && view.takes_queries);
        Some(Worst {
            outcome,
            pushing: alike(&pushes, heard, |one| one.push == outcome.push),
            querying: alike(&queries, heard, |one| one.query == outcome.query),
            late: BTreeSet::from_iter(late.map(|(view, _)| view.name.as_str())),
        })
    }

    /// Whether a process hasn't heard yet that a joining ingester has become ACTIVE, which takes a few seconds.
    fn lags(&self, view: &View<'_>) -> bool {
        const NEWS_TAKES: i64 = 15;

        self.known.iter().filter(|known| known.state == InstanceState::Active).any(|known| {
            view.page.desc.ingesters.get(&known.id).is_some_and(|heard| {
                heard.state != known.state && view.now.unix_secs() - heard.registered_timestamp < NEWS_TAKES
            })
        })
    }

    /// Seconds since an instance's newest heartbeat. A log may be newer than all pages.
    pub(crate) fn age(&self, known: &Known) -> Option<i64> {
        let seen = self.views.iter().filter(|view| view.page.desc.ingesters.contains_key(&known.id));
        let now = seen.map(|view| view.now.unix_secs()).min()?;
        Some(self.heard.last.map_or(now, |last| now.max(last)) - known.heartbeat)
    }

    /// `2 of 3 ingesters are down: loki-1 and loki-2.`
    pub(crate) fn lost(&self, lost: &[&Known]) -> String {
        self.some(lost, &format!("{} {}", are(lost.len()), down(lost)))
    }

    /// `2 of 3 ingesters aren't responding: loki-1 and loki-2.`
    pub(crate) fn some(&self, these: &[&Known], do_what: &str) -> String {
        format!("{} of {} ingesters {do_what}: {}.", these.len(), self.known.len(), names_of(these))
    }
}

/// The time of the newest page, by clocks that are right if there are any. Without a ring of the ingesters, that of others counts.
fn newest(witnesses: &[Witness], views: &[View<'_>], skews: &[Skew]) -> Option<i64> {
    let is_right = |view: &&View<'_>| !skews.iter().any(|skew| Some(&skew.id) == view.own.as_ref());
    let now = |view: &View<'_>| view.now.unix_secs();
    let others = || {
        let pages = witnesses.iter().filter_map(|witness| witness.answer.as_ref().ok());
        let rings = pages.flat_map(|pages| &pages.others).filter_map(|other| other.page.now);
        rings.map(WallTime::unix_secs).max()
    };
    let right = views.iter().filter(is_right).map(now).max();
    right.or_else(|| views.iter().map(now).min()).or_else(others)
}

/// Those that take queries from a process. They find each other by gossip.
fn queriers<'a, 'v, 'w>(
    view: &'a View<'w>,
    all: &'a [(&'v View<'w>, Outcome)],
) -> impl Iterator<Item = &'a (&'v View<'w>, Outcome)> {
    let knows = |one: &View<'_>, other: &View<'_>| {
        other.own.as_ref().is_none_or(|id| one.page.desc.ingesters.contains_key(id))
    };
    let has_querier = all.iter().any(|(querier, _)| querier.takes_queries);
    // One that is starting or stopping takes none.
    let takes = move |querier: &View<'_>| {
        !matches!(querier.witness.readiness, Some(Readiness::Starting | Readiness::Stopping))
            && (!has_querier || querier.takes_queries)
    };
    all.iter().filter(move |(querier, _)| takes(querier) && knows(view, querier) && knows(querier, view))
}

/// Whether requests through a process work, if it and the queriers have these outcomes. A query goes to any querier, and a query
/// frontend tries one that fails again, up to five times: while at least half of them answer, it gets through.
pub(crate) fn with_queriers(view: &View<'_>, own: Outcome, all: &[(&View<'_>, Outcome)]) -> Outcome {
    let (failing, answering) = queriers(view, all)
        .map(|(_, outcome)| outcome.query)
        .partition::<Vec<_>, _>(|query| *query == Service::Fails);
    let query = match answering.iter().min() {
        Some(worst) if failing.is_empty() => *worst,
        Some(_) if failing.len() <= answering.len() => Service::NoSpare,
        // The others don't know it yet.
        None if failing.is_empty() => own.query,
        _ => Service::Fails,
    };
    Outcome { query, ..own }
}

/// The processes whose pushes count, and those whose queries do: the ones that take them, by their names. If none takes one of them,
/// the best ring tells of it; if none takes either, all do.
fn taken<'v, 'w>(all: &[(&'v View<'w>, Outcome)]) -> [Vec<(&'v View<'w>, Outcome)>; 2] {
    let taking =
        |takes: fn(&View<'_>) -> bool| Vec::from_iter(all.iter().filter(|(view, _)| takes(view)).copied());
    let best = |service: fn(&Outcome) -> Service| {
        Vec::from_iter(all.iter().max_by_key(|(_, outcome)| service(outcome)).copied())
    };
    match (taking(|view| view.takes_pushes), taking(|view| view.takes_queries)) {
        (pushes, queries) if pushes.is_empty() && queries.is_empty() => [all.to_vec(), all.to_vec()],
        (pushes, queries) if pushes.is_empty() => [best(|outcome| outcome.push), queries],
        (pushes, queries) if queries.is_empty() => [pushes, best(|outcome| outcome.query)],
        (pushes, queries) => [pushes, queries],
    }
}

/// The names of those that are heard and have such an outcome; none if all do.
fn alike<'v>(
    all: &[(&'v View<'_>, Outcome)],
    heard: impl Fn(&View<'_>) -> bool,
    is_alike: impl Fn(&Outcome) -> bool,
) -> Vec<&'v str> {
    let heard = all.iter().filter(|(view, _)| heard(view));
    let (alike, others) = heard.partition::<Vec<_>, _>(|(_, outcome)| is_alike(outcome));
    match others.is_empty() {
        true => Vec::new(),
        false => alike.iter().map(|(view, _)| view.name.as_str()).collect(),
    }
}

/// Whether requests work where that is worst.
pub(crate) struct Worst<'w> {
    pub(crate) outcome: Outcome,
    /// The processes whose pushes have this outcome; empty if all do.
    pushing: Vec<&'w str>,
    /// The same of queries.
    querying: Vec<&'w str>,
    /// Processes that can't answer queries, which are then tried elsewhere.
    late: BTreeSet<&'w str>,
}

impl Worst<'_> {
    /// Whether it is the same through every process.
    pub(crate) fn is_everywhere(&self) -> bool {
        self.pushing.is_empty() && self.querying.is_empty()
    }

    /// `pushes through loki-3 fail`, or what is true of all requests. A process hands its queries to any querier, so where rings
    /// differ it depends on which one takes them.
    pub(crate) fn says(&self) -> String {
        let [pushing, querying] = [&self.pushing, &self.querying].map(names_of);
        let fail = refused(&self.outcome).filter(|_| !pushing.is_empty());
        let pushes = fail.map(|fail| format!("pushes through {pushing} {fail}"));
        if !self.late.is_empty() {
            let pushes = pushes.unwrap_or_else(|| wording::pushes(&self.outcome));
            let late = names_of(&self.late);
            return format!("{pushes}; queries that run on {late} take longer or time out");
        }
        let is_named = pushes.is_some() && self.querying == self.pushing;
        let queries = match &*self.querying {
            [] => "all queries".to_owned(),
            [_] if is_named => "queries that run on it".to_owned(),
            _ if is_named => "queries that run on them".to_owned(),
            _ => format!("queries that run on {querying}"),
        };
        let both = |pushes: String| match self.outcome.refused >= 1.0 {
            true => format!("{pushes}, and so do {queries}"),
            false => format!("{pushes}, and {queries} fail"),
        };
        match (pushes, self.outcome.query == Service::Fails) {
            (Some(pushes), true) => both(pushes),
            (Some(pushes), false) => pushes,
            (None, true) if !querying.is_empty() => match self.outcome.push {
                Service::Fails => both(wording::pushes(&self.outcome)),
                Service::NoSpare => format!("{queries} fail; {}", wording::pushes(&self.outcome)),
                Service::Works => format!("{queries} fail, but pushes work"),
            },
            (None, _) => requests(&self.outcome),
        }
    }
}

/// What is known of lost ingesters. One that was not asked may be running, although it shows as UNHEALTHY.
fn down(gone: &[&Known]) -> &'static str {
    if gone.iter().all(|known| known.signs.contains(&Sign::Stopping)) {
        return "stopping";
    }
    if gone.iter().all(|known| known.starts()) {
        return "starting";
    }
    let is_closed = |known: &&Known| known.is_closed().is_some();
    let is_known = |known: &&Known| {
        known.silence().is_some() || known.signs.contains(&Sign::Stopping) || is_closed(known)
    };
    match gone.iter().all(is_known) {
        // One sign alone: the process may run behind a closed port.
        true if gone.iter().all(|known| is_closed(known) && known.signs.len() == 1) => "unreachable",
        true => "down",
        false => "UNHEALTHY",
    }
}

/// The state of each instance's process: down if the witnesses say so together, unknown if that is only suspected.
pub fn processes(witnesses: &[Witness], assumed: &Assumed) -> BTreeMap<Arc<str>, ProcessState> {
    let process = |known: &Known| match () {
        () if known.is_gone() => ProcessState::Down,
        () if known.is_doubtful() => ProcessState::Unknown,
        () => ProcessState::Up,
    };
    Overview::of(witnesses, assumed, None)
        .known
        .iter()
        .map(|known| (Arc::clone(&known.id), process(known)))
        .collect()
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use super::*;
    use crate::base::kept::assert_kept;

    /// All that is said of requests, with the processes through which they fail.
    #[test]
    fn of_requests_the_same_is_said_as_before() {
        let through: [[&[&str]; 3]; 6] = [
            [&[], &[], &[]],
            [&["a"], &[], &[]],
            [&["a"], &["a"], &[]],
            [&["a"], &["b", "c"], &[]],
            [&[], &["b"], &[]],
            [&[], &[], &["c"]],
        ];
        let services = [Service::Works, Service::NoSpare, Service::Fails];
        let mut table = String::new();
        for (push, refused) in [(0, 0.0), (1, 0.0), (2, 0.5), (2, 1.0)] {
            for query in services {
                let outcome = Outcome { push: services[push], refused, query };
                let _ = writeln!(table, "\npushes {:?} ({refused}), queries {query:?}", services[push]);
                for [pushing, querying, late] in through {
                    let late = BTreeSet::from_iter(late.iter().copied());
                    let worst =
                        Worst { outcome, pushing: pushing.to_vec(), querying: querying.to_vec(), late };
                    assert_eq!(worst.is_everywhere(), pushing.is_empty() && querying.is_empty());
                    let _ = writeln!(table, "  {}", worst.says());
                }
            }
        }
        assert_kept(&table, "said/requests", "RINGSIDE_WRITE_SAID", "same_is_said");
    }
}
