//! The sentences of an experiment.

use ringside_engine::base::text::capitalize;

use super::Side;
use super::ring_watch::Culprit;
use super::rule::{Difference, Kind};
use super::run::RunSummary;
use crate::outcome::{Column, LineOutcome, RequestLevel, RequestOutcome, UntilRepaired};
use crate::words::{describe_until, round_outage};

/// A clause about the changed cluster: its most important gain if `better` is that cluster, and else its worst loss.
pub fn phrase(differences: &[Difference], better: Side) -> Option<String> {
    let mut own = differences.iter().filter(|difference| difference.better == better);
    let main = own.next()?;
    let twin = own.find(|other| other.kind == main.kind && other.column != Column::Lines);
    let requests = match (main.column, twin) {
        (Column::Pushes, None) => "pushes",
        (Column::Queries, None) => "queries",
        _ => "requests",
    };
    let some = if main.is_partial && twin.is_none_or(|twin| twin.is_partial) { "some " } else { "" };

    let [gain, loss] = match main.kind {
        Kind::LostLines => ["no log lines are lost", "log lines are lost"].map(String::from),
        Kind::MoreLostLines => ["fewer log lines are lost", "more log lines are lost"].map(String::from),
        Kind::Failures => [format!("{requests} keep working"), format!("{some}{requests} fail")],
        Kind::LongerOutage => ["the outage is shorter", "the outage is longer"].map(String::from),
        Kind::MoreFailures => [format!("fewer {requests} fail"), format!("more {requests} fail")],
        Kind::HiddenLines => ["no lines are hidden", "lines are hidden"].map(String::from),
        Kind::LongerHidden => {
            ["hidden lines come back sooner", "lines stay hidden for longer"].map(String::from)
        }
        Kind::Retries => [format!("{requests} need no retry"), format!("some {requests} need a retry")],
    };
    let runs = twin.map_or(main.runs, |twin| twin.runs.min(main.runs));
    let phrase = match (better, main.kind) {
        // The gain holds in every changed run, but today's cluster isn't always worse.
        (Side::Changed, Kind::LostLines | Kind::Failures | Kind::HiddenLines | Kind::Retries)
            if runs < main.of =>
        {
            return Some(format!("{gain}, unlike in {runs} of today’s {} runs", main.of));
        }
        (Side::Changed, _) => gain,
        (Side::Today, _) => loss,
    };
    Some(phrase + &count_runs(runs, main.of))
}

fn count_runs(runs: usize, of: usize) -> String {
    if runs < of { format!(" in {runs} of {of} runs") } else { String::new() }
}

/// What follows "With the change,". `do_all_agree` says whether no run differs from any other.
pub fn sum_up(differences: &[Difference], do_all_agree: bool) -> String {
    match [Side::Changed, Side::Today].map(|better| phrase(differences, better)) {
        [Some(gain), Some(loss)] => format!("{gain}, but {loss}"),
        [Some(phrase), None] | [None, Some(phrase)] => phrase,
        [None, None] if do_all_agree => "nothing changes here".to_owned(),
        [None, None] => "there is no clear difference".to_owned(),
    }
}

/// Each time comes with whether its run ended first.
fn describe_times(times: impl Iterator<Item = (u64, bool)> + Clone) -> String {
    let word = |(secs, is_lasting): (u64, bool), start: &str| match round_outage(secs) {
        Some(time) if is_lasting => format!("at least {time}"),
        Some(time) => format!("{start}{time}"),
        None => "a few seconds".to_owned(),
    };
    let (shortest, longest) = (times.clone().min().unwrap_or_default(), times.max().unwrap_or_default());
    if round_outage(shortest.0) == round_outage(longest.0) {
        format!("for {}", word(longest, "about "))
    } else {
        format!("for between {} and {}", word((shortest.0, false), ""), word(longest, ""))
    }
}

/// The subject and the rest of a clause. `None` unless some run is worse than a retry.
fn describe_requests(column: Column, runs: &[&RunSummary], names_share: bool) -> Option<(String, String)> {
    let of =
        |run: &RunSummary| if column == Column::Pushes { run.outcome.pushes } else { run.outcome.queries };
    let noun = column.title().to_lowercase();
    let RequestOutcome { level, until, .. } = runs.iter().map(|run| of(run)).max()?;
    let failing: Vec<_> = runs.iter().filter(|run| of(run).has_failures()).collect();

    let mut rest = match (level, until) {
        (RequestLevel::Work | RequestLevel::NoSpare | RequestLevel::Retried, _) => return None,
        (RequestLevel::Incomplete, _) => return Some((noun, "lack flushed logs".to_owned())),
        (RequestLevel::Unknown, _) => return Some((noun, "may fail".to_owned())),
        (_, Some(UntilRepaired::Awaited(repair))) => format!("fail {}", describe_until(repair)),
        _ => format!(
            "fail {}",
            describe_times(failing.iter().map(|run| (of(run).failing_seconds, run.is_lasting(column))))
        ),
    };
    rest += &count_runs(failing.len(), runs.len());
    let subject = match level {
        RequestLevel::SomeFail if column == Column::Pushes && names_share => {
            let share = failing.iter().map(|run| run.unwritable_share).sum::<f64>() / failing.len() as f64;
            format!("pushes to {} of the streams", describe_share(share))
        }
        RequestLevel::SomeFail => format!("some {noun}"),
        _ => noun,
    };
    Some((subject, rest))
}

/// It rests on random tokens, so it must not look exact.
pub fn describe_share(share: f64) -> String {
    format!("about {}\u{202f}%", ((share * 20.0).round() as u32 * 5).max(5))
}

fn describe_lines(runs: &[&RunSummary]) -> Option<String> {
    let worst = runs.iter().map(|run| run.outcome.lines).max()?;
    let is_hidden = |lines| matches!(lines, LineOutcome::Hidden | LineOutcome::NewHidden);
    let is_alike = |lines| lines == worst || is_hidden(lines) && is_hidden(worst);
    let alike: Vec<_> = runs.iter().filter(|run| is_alike(run.outcome.lines)).collect();
    let subject = if worst == LineOutcome::NewHidden { "some new lines can be" } else { "recent lines are" };

    let clause = match worst {
        LineOutcome::Safe => return None,
        LineOutcome::Hidden | LineOutcome::NewHidden if alike.iter().any(|run| run.stay_hidden) => {
            "some lines stay hidden".to_owned()
        }
        LineOutcome::Hidden | LineOutcome::NewHidden => {
            format!("{subject} hidden {}", describe_times(alike.iter().map(|run| (run.hidden_secs, false))))
        }
        LineOutcome::Unknown => "Ringside can’t tell what becomes of the lines".to_owned(),
        LineOutcome::Dropped => "clients drop some lines".to_owned(),
        LineOutcome::SomeLost => "some lines are lost".to_owned(),
        LineOutcome::UnflushedLost => "recent lines are lost".to_owned(),
        LineOutcome::AllLost => "stored logs are lost".to_owned(),
    };
    Some(clause + &count_runs(alike.len(), runs.len()))
}

/// The pushes and queries that are worse than a retry, as a clause.
fn describe_all_requests(runs: &[&RunSummary], names_share: bool) -> Option<String> {
    Some(match [Column::Pushes, Column::Queries].map(|column| describe_requests(column, runs, names_share)) {
        [Some((pushes, rest)), Some((queries, other))] if rest != other => {
            format!("{pushes} {rest}, and {queries} {other}")
        }
        [Some((pushes, rest)), Some((queries, _))] if pushes == "some pushes" && queries == "queries" => {
            format!("{pushes} and all queries {rest}")
        }
        [Some((pushes, rest)), Some((queries, _))] => format!("{pushes} and {queries} {rest}"),
        [Some((subject, rest)), None] | [None, Some((subject, rest))] => format!("{subject} {rest}"),
        [None, None] => return None,
    })
}

/// One cluster's cells that are worse than a retry. It begins as a clause, and the lines may get a sentence of their own.
/// `None` if there are no such cells.
pub fn describe_side(runs: &[&RunSummary], names_share: bool, reason: Option<String>) -> Option<String> {
    let reason = reason.map(|reason| format!(", because {reason}")).unwrap_or_default();
    match (describe_all_requests(runs, names_share), describe_lines(runs)) {
        (Some(requests), Some(lines)) => Some(format!("{requests}{reason}. {}", capitalize(&lines))),
        (Some(requests), None) => Some(requests + &reason),
        (None, lines) => lines,
    }
}

/// What to say of a cluster that has no such cells.
pub fn describe_calm(runs: &[&RunSummary]) -> &'static str {
    if runs.iter().any(|run| run.outcome.pushes.level.max(run.outcome.queries.level) == RequestLevel::Retried)
    {
        "some requests need a retry, but none fails"
    } else {
        "requests work, and the log lines are safe"
    }
}

/// It needs the same cause in every run that has failures.
fn give_reason(runs: &[&RunSummary]) -> Option<String> {
    let mut culprits = runs.iter().filter(|run| run.outcome.has_failures()).map(|run| run.culprit());
    let first = culprits.next()??;
    if culprits.any(|culprit| culprit != Some(first)) {
        return None;
    }
    Some(match first {
        Culprit::IngestersDown { of: 1, .. } => "the only ingester in the ring is down".to_owned(),
        Culprit::IngestersDown { down: 1, of } => format!("1 of {of} ingesters in the ring is down"),
        Culprit::IngestersDown { down, of } => format!("{down} of {of} ingesters in the ring are down"),
        Culprit::StoreDown => "no heartbeat reaches the ring’s store".to_owned(),
        Culprit::NoGateway => "no gateway is up".to_owned(),
        Culprit::HungPod => "the Service still sends requests to the hung pod".to_owned(),
    })
}

/// The sentences below the headline.
pub fn write_lead(sides: [&[&RunSummary]; 2], differences: &[Difference]) -> String {
    let names_share =
        differences.iter().any(|it| (it.kind, it.column) == (Kind::MoreFailures, Column::Pushes));
    let clauses = sides.map(|runs| describe_side(runs, names_share, None));
    let calm = sides.map(describe_calm);
    match &clauses {
        [Some(today), Some(changed)] if today == changed => return format!("In both clusters, {today}."),
        [None, None] if calm[0] == calm[1] => return format!("In both clusters, {}.", calm[0]),
        [None, None] => return format!("Today, {}. With the change, {}.", calm[0], calm[1]),
        _ => {}
    }

    let is_about_requests =
        |it: &&Difference| matches!(it.kind, Kind::Failures | Kind::LongerOutage | Kind::MoreFailures);
    let worse = differences.first().filter(is_about_requests).map(|difference| difference.better.other());
    let to_sentence = |side: Side| {
        let runs = sides[side as usize];
        let reason = give_reason(runs).filter(|_| worse == Some(side));
        Some(format!("{}, {}.", side.title(), describe_side(runs, names_share, reason)?))
    };
    Side::BOTH.into_iter().filter_map(to_sentence).collect::<Vec<_>>().join(" ")
}

/// The same for a cluster that is compared with none.
pub fn explain_alone(runs: &[&RunSummary]) -> String {
    give_reason(runs).map(|reason| format!("That is because {reason}.")).unwrap_or_default()
}
