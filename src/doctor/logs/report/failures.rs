//! What fails according to the newest lines: requests of users, and connections that get refused or no answer. No page of a
//! process shows that.

use std::collections::BTreeMap;

use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::analysis::groups::Group;
use crate::doctor::logs::analysis::line_facts::PAUSE;
use crate::doctor::logs::catalogue::{Effect, Role};
use crate::doctor::logs::model::{Evidence, Failing, Failure};
use crate::doctor::logs::timestamp::Stamp;

/// Maximum number of failures; the newest are kept.
const MOST: usize = 64;

/// Errors in a client's log that are the server's fault.
const FAULTS: [&str; 2] = ["HTTP status 5", "HTTP Status Code 5"];

/// The first and the last line, if they have a time.
type Span = (Option<Stamp>, Option<Stamp>);

pub(crate) fn find(analysis: &Analysis<'_>) -> Vec<Failing> {
    let mut spans = BTreeMap::<Failure, Vec<Span>>::new();
    let mut note = |what: Option<Failure>, span| {
        what.into_iter().for_each(|what| spans.entry(what).or_default().push(span));
    };
    for (effect, span) in &analysis.signs.requests {
        let is_push = *effect == Effect::PushesFail;
        note(Some(if is_push { Failure::Pushes } else { Failure::Queries }), *span);
    }
    for ((_, host), listed) in analysis.signs.listed.iter().filter(|(_, listed)| listed.by_ingesters) {
        note(Some(Failure::Unhealthy(host.clone())), (listed.first, listed.last));
    }
    for group in &analysis.groups.all {
        let (entry, span) = (group.key.entry as usize, (group.first, group.last));
        let id = analysis.catalogue.entries[entry].id.as_str();
        let has_role = |role| analysis.catalogue.has_role(id, role);
        let is_refused = |line: &Evidence| FAULTS.iter().any(|fault| line.text.contains(fault));
        let is_failed_push = has_role(Role::Client) && group.evidence.iter().any(is_refused);
        note(is_failed_push.then_some(Failure::Pushes), span);
        let is_no_answer =
            analysis.catalogue.effect(entry) == Some(Effect::NoAnswer) || has_role(Role::RefusedConnection);
        if is_no_answer && !analysis.is_stopping(group) {
            note(connection(analysis, group), span);
        }
    }
    let mut failing = Vec::from_iter(spans.into_iter().map(|(what, spans)| {
        let (first, last) = latest(spans);
        Failing { what, first, last }
    }));
    failing.sort_by_key(|one| std::cmp::Reverse(one.last));
    failing.truncate(MOST);
    failing
}

/// The address where nothing takes connections. What breaks off later has other reasons.
fn connection(analysis: &Analysis<'_>, group: &Group) -> Option<Failure> {
    let line = group.evidence.last().map_or("", |line| line.text.as_str());
    let has = |words: &[&str]| words.iter().any(|word| line.contains(word));
    let dialled = line.split_once("dial tcp ").and_then(|(_, rest)| rest.split(": ").next());
    let Some(address) = dialled.filter(|address| has_port(address)) else {
        // A health check that gets no answer names only the address.
        let named = analysis.groups.peer_name(group.key.peer);
        let is_check = has(&["failing healthcheck"]) && has(&["DeadlineExceeded"]) && has_port(named);
        return is_check.then(|| Failure::Unanswered(named.to_owned()));
    };
    match () {
        () if has(&["connection refused"]) => Some(Failure::Refused(address.to_owned())),
        () if has(&["i/o timeout", "no route to host"]) => Some(Failure::Unanswered(address.to_owned())),
        () => None,
    }
}

fn has_port(address: &str) -> bool {
    let parts = address.rsplit_once(':');
    parts.is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok())
}

/// The latest of the times in which something failed. If a line has no time, that may be now.
fn latest(mut spans: Vec<Span>) -> Span {
    if spans.iter().any(|(_, last)| last.is_none()) {
        return (None, None);
    }
    spans.sort_by_key(|(_, last)| std::cmp::Reverse(*last));
    let join = |(first, last): Span, (begins, ends): Span| match ends >= first.map(|first| first.plus(-PAUSE))
    {
        true => (first.min(begins), last),
        false => (first, last),
    };
    spans.into_iter().reduce(join).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::logs::Decoder;

    fn told(lines: &[&str]) -> Vec<(Failure, i64)> {
        let mut log = Decoder::new();
        let line = |(second, line): (usize, &&str)| format!("ts=2026-11-22T10:00:{second:02}Z {line}\n");
        lines.iter().enumerate().for_each(|line_at| log.feed(line(line_at).as_bytes()));
        let since = |one: &Failing| one.last.unwrap().seconds_since(one.first.unwrap());
        log.finish().failing.into_iter().map(|one| (one.what.clone(), since(&one))).collect()
    }

    #[test]
    fn a_refused_push_names_the_port_that_refused_it() {
        let refused = "level=warn caller=logging.go:144 msg=\"POST /loki/api/v1/push (500) 1ms Response: rpc error: code = \
                       Unavailable desc = connection error: desc = \\\"transport: Error while dialing: dial tcp \
                       10.0.0.2:9095: connect: connection refused\\\"\\n\"";
        let found = told(&[refused, "level=info msg=x", refused]);
        assert_eq!(found, [(Failure::Pushes, 2), (Failure::Refused("10.0.0.2:9095".into()), 2)]);
    }

    #[test]
    fn a_port_that_says_nothing_is_told_from_one_that_refuses() {
        let silent = "level=warn caller=pool.go:282 component=distributor msg=\"removing ingester failing healthcheck\" \
                      addr=10.0.0.3:9095 reason=\"rpc error: code = DeadlineExceeded desc = context deadline exceeded\"";
        assert_eq!(told(&[silent]), [(Failure::Unanswered("10.0.0.3:9095".into()), 0)]);
    }

    #[test]
    fn a_client_tells_of_pushes_that_failed_and_not_of_lines_that_are_refused() {
        let told = |status: &str| {
            let line = "level=warn component=client host=loki msg=\"error sending batch, will retry\" error=\"server returned HTTP status";
            told(&[&format!("{line} {status}: x\"")]).len()
        };
        assert_eq!([told("500 Internal Server Error (500)"), told("429 Too Many Requests (429)")], [1, 0]);
    }

    #[test]
    fn who_is_called_unhealthy_is_told_by_its_address() {
        let few = "level=warn caller=logging.go:144 msg=\"POST /loki/api/v1/push (500) 1ms Response: at least 2 live replicas \
                   required, could only find 1 - unhealthy instances: 10.0.0.2:9095,10.0.0.3:9095\\n\"";
        let unhealthy = ["10.0.0.2", "10.0.0.3"].map(|host| (Failure::Unhealthy(host.into()), 0));
        assert_eq!(told(&[few])[1..], unhealthy);
    }
}
