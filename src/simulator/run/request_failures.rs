//! What comes of what is done to a cluster: the ring marks entries as UNHEALTHY, and requests fail or work again.

use std::sync::Arc;
use std::time::Duration;

use litemap::LiteMap;

use super::health_history::Course;
use crate::base::text::list;
use crate::base::time::Instant;
use crate::simulator::health::verdicts::Streams;

/// For so long after a refusal clients' requests are said to fail: between two refusals others succeed.
const A_WHILE: Duration = Duration::from_secs(30);
/// Requests that were on their way when the cluster changed may fail so much later.
const ON_THEIR_WAY: Duration = Duration::from_secs(10);

/// Which requests fail.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct Failing {
    pushes: Streams,
    queries: Streams,
}

/// A kind of request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Request {
    Push,
    Query,
}

/// The effects up to now, each since when.
#[derive(Debug, Clone, Default)]
pub(crate) struct Effects {
    /// Which requests fail. Empty until the cluster has served or refused anyone.
    failing: Vec<(Instant, Failing)>,
    /// Whose entry became UNHEALTHY (`true`), or recovered.
    marks: Vec<(Instant, Arc<str>, bool)>,
    /// Whose entries are UNHEALTHY now.
    unhealthy: LiteMap<Arc<str>, ()>,
    /// When a client's push and query were last refused, and the answer.
    refused: [Option<(Instant, Arc<str>)>; 2],
}

impl Effects {
    /// A client's request failed.
    pub(crate) fn refuse(&mut self, request: Request, answer: &str, at: Instant) {
        self.refused[request as usize] = Some((at, answer.into()));
    }

    /// What Loki answered lately to a request of a kind that fails.
    pub(crate) fn answer(&self, now: Instant) -> Option<Arc<str>> {
        const LATELY: Duration = Duration::from_secs(1);

        let (_, Failing { pushes, queries }) = *self.failing.last()?;
        let refused = self.refused.iter().zip([pushes, queries]).filter(|(_, of)| *of != Streams::None);
        let mut refused = refused.filter_map(|(refused, _)| refused.as_ref());
        refused.find(|(at, _)| now.since(*at) <= LATELY).map(|(_, answer)| Arc::clone(answer))
    }

    /// Notes whose entries are UNHEALTHY now. Returns those that have become it, and those that have recovered.
    pub(crate) fn mark(&mut self, at: Instant, unhealthy: &LiteMap<Arc<str>, ()>) -> [Vec<Arc<str>>; 2] {
        let changes = [(unhealthy, &self.unhealthy), (&self.unhealthy, unhealthy)]
            .map(|(one, other)| Vec::from_iter(one.keys().filter(|id| !other.contains_key(*id)).cloned()));
        for (ids, is_marked) in changes.iter().zip([true, false]) {
            self.marks.extend(ids.iter().map(|id| (at, Arc::clone(id), is_marked)));
        }
        self.unhealthy.clone_from(unhealthy);
        changes
    }

    /// Notes which requests fail now: by the ring, or because clients are refused whatever the ring says. Returns what is
    /// new about that, in words.
    pub(crate) fn turn(&mut self, now: Instant, course: &Course) -> Option<String> {
        let (since, condition) = *course.turns(now).last()?;
        // A cluster that is starting has not failed.
        if self.failing.is_empty() && !condition.is_served() && self.refused.iter().all(Option::is_none) {
            return None;
        }
        let by_clients = self.refused.each_ref().map(|refused| match refused {
            Some((at, _)) if now.since(*at) < A_WHILE && *at >= since + ON_THEIR_WAY => Streams::Some,
            _ => Streams::None,
        });
        let failing = Failing {
            pushes: condition.pushes.max(by_clients[0]),
            queries: condition.queries.max(by_clients[1]),
        };
        let before = self.failing.last().map(|(_, before)| *before);
        if before == Some(failing) {
            return None;
        }
        self.failing.push((now, failing));
        // A cluster that was running before the run is no news.
        (now > Instant::START).then(|| failing.since(before))
    }

    /// Whether some clients' pushes, and queries, were refused within [`A_WHILE`] although by the ring everything works.
    pub(crate) fn refusals(&self, now: Instant, course: &Course) -> [bool; 2] {
        let known = &self.failing[..self.failing.partition_point(|(at, _)| *at <= now)];
        let is_served = course.turns(now).last().is_some_and(|(_, condition)| condition.is_served());
        match known.last() {
            Some((_, failing)) if is_served => {
                [failing.pushes, failing.queries].map(|of| of != Streams::None)
            }
            _ => [false; 2],
        }
    }

    /// Drops everything after an instant.
    pub(crate) fn truncate(&mut self, after: Instant) {
        self.failing.retain(|(at, _)| *at <= after);
        self.marks.retain(|(at, ..)| *at <= after);
        self.refused.iter_mut().for_each(|refused| _ = refused.take_if(|(at, _)| *at > after));
        self.unhealthy.clear();
        for (_, id, is_marked) in &self.marks {
            match is_marked {
                true => self.unhealthy.insert(Arc::clone(id), ()),
                false => self.unhealthy.remove(id),
            };
        }
    }
}

impl Failing {
    /// `queries and some pushes fail`, `pushes work again`; `before` is what failed until now, if that is known.
    fn since(self, before: Option<Self>) -> String {
        let kinds = |failing: Self| [("pushes", failing.pushes), ("queries", failing.queries)];
        let is_whole = |(_, of): &(&str, Streams)| *of == Streams::All;
        let (all, some): (Vec<_>, Vec<_>) =
            kinds(self).into_iter().filter(|(_, of)| *of != Streams::None).partition(is_whole);
        let some = some.into_iter().map(|(what, _)| format!("some {what}"));
        let fail = Vec::from_iter(all.into_iter().map(|(what, _)| what.to_owned()).chain(some));
        let again = before.into_iter().flat_map(kinds).zip(kinds(self));
        let again = again.filter(|((_, before), (_, now))| *before != Streams::None && *now == Streams::None);
        let again = Vec::from_iter(again.map(|((what, _), _)| what));
        match (again.is_empty(), fail.is_empty()) {
            (true, true) => "pushes and queries work".into(),
            (true, false) => format!("{} fail", list(&fail)),
            (false, true) => format!("{} work again", list(&again)),
            (false, false) => format!("{} work again; {} fail", list(&again), list(&fail)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_users_meet_is_said_by_what_is_new() {
        use Streams::{All, None, Some};
        let failing = |(pushes, queries)| Failing { pushes, queries };
        let said = |before: Option<_>, now| failing(now).since(before.map(failing));
        assert_eq!(said(Option::None, (None, None)), "pushes and queries work");
        assert_eq!(said(Option::Some((None, None)), (Some, All)), "queries and some pushes fail");
        assert_eq!(said(Option::Some((All, All)), (None, None)), "pushes and queries work again");
        assert_eq!(said(Option::Some((Some, All)), (None, All)), "pushes work again; queries fail");
        assert_eq!(said(Option::Some((All, None)), (Some, None)), "some pushes fail");
    }

    #[test]
    fn an_entry_is_marked_once_also_after_the_run_was_taken_back() {
        let mut effects = Effects::default();
        let mut mark = |nanos: u64, unhealthy: &str| {
            let ids = unhealthy.split_terminator(' ').map(|id| (Arc::<str>::from(id), ())).collect();
            let changes = effects.mark(Instant::from_nanos(nanos), &ids);
            changes.map(|ids| ids.join(" "))
        };
        assert_eq!(mark(1, "a"), ["a", ""]);
        assert_eq!(mark(2, "a b"), ["b", ""]);
        effects.truncate(Instant::from_nanos(1));
        let changes = effects.mark(Instant::from_nanos(2), &LiteMap::from_iter([("b".into(), ())]));
        assert_eq!(changes.map(|ids| ids.join(" ")), ["b", "a"]);
    }
}
