//! Reports failed requests whose error the catalogue doesn't know, or whose log has none. Their status gives the cause.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use ringside_engine::base::text::{format_count, plural_without_separators};
use ringside_engine::loki::service::describe_failures;
use ringside_finding::templates::TemplateArgs;

use super::error_meanings::advice_for_any_message;
use super::kind::CauseCase;
use super::template::Cause;
use super::user_impact::{FailurePeriod, describe_periods};
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::outages::{Course, Outage};
use crate::logs::analysis::requests::{Series, SeriesKey};
use crate::logs::analysis::spans::Span;
use crate::logs::catalogue::placeholders::Tense;
use crate::logs::parse::request::{Reporter, RequestKind};
use crate::logs::report::quote::shorten;

const MAX_QUOTE_CHARS: usize = 200;
const MAX_EVIDENCE_LINES: usize = 4;

/// The usual check asks for Loki's log, which this already is.
const EARLIER_LINES_CHECK: &str = "What did the ingesters log just before the first of these errors?";

/// The failures of one series in one outage.
struct Failures<'a> {
    key: SeriesKey,
    series: &'a Series,
    span: Span,
    outage: Outage,
}

/// Returns the worst outage that goes on, and the worst that is over. With `has_other_cause`, the server's errors
/// are explained already.
pub(super) fn find_causes(analysis: &LogAnalysis<'_>, has_other_cause: bool) -> Vec<Cause> {
    let all =
        analysis.requests.series.iter().flat_map(|(key, series)| split_by_outage(analysis, *key, series));
    let all = all.filter(|it| !has_other_cause || matches!(it.key.status, Some(..500)));
    let (over, ongoing): (Vec<_>, Vec<_>) = all.partition(|it| it.outage.is_over());

    let ongoing = describe_worst(analysis, &ongoing);
    let over = describe_worst(analysis, &over);
    let over = over.filter(|cause| ongoing.is_none() || cause.incident.verdict().needs_attention());
    ongoing.into_iter().chain(over).collect()
}

fn describe_worst(analysis: &LogAnalysis<'_>, all: &[Failures<'_>]) -> Option<Cause> {
    let worst = all.iter().min_by_key(|it| {
        (it.outage.verdict(), it.key.status.is_none(), Reverse((it.span.count, it.span.last)))
    })?;
    let (SeriesKey { source, status, .. }, outage) = (worst.key, worst.outage);
    // The gateway logs why it got no answer on a line of its own.
    let errors = all.iter().filter(|it| {
        it.key.source == source
            && it.span.overlaps(outage.span)
            && (it.key.status == status || it.key.status.is_none())
    });
    let error = errors.map(|it| &*it.series.example_of(it.span).error).find(|error| !error.is_empty());

    let verdict = outage.verdict();
    let alike = all.iter().filter(|it| {
        (it.outage.verdict(), it.key.status, it.key.source.kind) == (verdict, status, source.kind)
            && (!outage.is_over() || it.outage.span.overlaps(outage.span))
    });
    let mut span = Span::default();
    alike.clone().for_each(|failures| span.merge(failures.span));
    let successes = analysis.requests.successes(source.kind).iter().map(|it| it.count);
    let successes = if source.reporter == Reporter::Gateway { successes.sum() } else { 0 };
    let args: &TemplateArgs<'_> = &[
        ("requests", &count_requests(source.kind, span.count, successes)),
        ("status", &status.unwrap_or_default()),
        ("what", &""),
    ];

    let case = choose_case(source.kind, status);
    let mut cause = Cause::new(case, args);
    if let Some(error) = error {
        // The status says more than the meaning of a general error, such as "not found".
        let advice = advice_for_any_message(error).filter(|_| status.is_none_or(|status| status >= 500));
        let is_unexplained = advice.is_none() && source.reporter == Reporter::Loki;
        cause = cause.with_error(&shorten(error, MAX_QUOTE_CHARS), advice);
        if is_unexplained {
            EARLIER_LINES_CHECK.clone_into(&mut cause.incident.check);
        }
    }
    cause.incident.verdict = verdict.into();
    cause.incident.count = span.count;
    cause.incident.consequence = describe_span(source.kind, span, outage.course);
    let evidence = alike.clone().map(|it| it.series.example_of(it.span).evidence.clone());
    cause.incident.evidence = evidence.take(MAX_EVIDENCE_LINES).collect();
    let pods = alike.map(|it| analysis.processes[it.key.source.process as usize].display_name.clone());
    Some(cause.with_pods(pods.collect::<BTreeSet<_>>()).with_times(span.first, span.last))
}

fn split_by_outage<'a>(
    analysis: &'a LogAnalysis<'_>,
    key: SeriesKey,
    series: &'a Series,
) -> impl Iterator<Item = Failures<'a>> {
    let is_ours = move |outage: &&Outage| match key.source.reporter {
        _ if key.is_explained || !outage.includes(&key) => false,
        // A query can fail because it is too heavy.
        Reporter::Loki => key.source.kind == RequestKind::Push,
        Reporter::Gateway => true,
        // The client's own entry words a push without an answer.
        Reporter::Client => key.status.is_some(),
    };
    let outages = analysis.outages.get(&key.source).into_iter().flatten();
    outages.filter(is_ours).filter_map(move |&outage| {
        let mut span = Span::default();
        series.spans.iter().filter(|it| it.overlaps(outage.span)).for_each(|it| span.merge(it));
        (span.count > 0).then_some(Failures { key, series, span, outage })
    })
}

const fn choose_case(kind: RequestKind, status: Option<u16>) -> CauseCase {
    match status {
        None => CauseCase::RequestsUnanswered,
        Some(429) => CauseCase::RequestsLimited,
        Some(401) if matches!(kind, RequestKind::Query) => CauseCase::RequestsDeniedQueries,
        Some(401 | 403) => CauseCase::RequestsDenied,
        Some(300..=399 | 404 | 405 | 426) => CauseCase::RequestsMisdirected,
        Some(413) => CauseCase::RequestsTooLarge,
        Some(502 | 503) => CauseCase::RequestsUnavailable,
        Some(408 | 499 | 504) => CauseCase::RequestsSlow,
        Some(..500) => CauseCase::RequestsInvalid,
        Some(_) => CauseCase::Requests,
    }
}

/// For example, `4 of 6 pushes`.
fn count_requests(kind: RequestKind, failures: u64, successes: u64) -> String {
    let [one, many] = if kind == RequestKind::Push { ["push", "pushes"] } else { ["query", "queries"] };
    match (failures, successes) {
        (1, 0) => plural_without_separators(1, one),
        (_, 0) => format!("{} {many}", format_count(failures)),
        _ => format!("{} of {} {many}", format_count(failures), format_count(failures + successes)),
    }
}

fn describe_span(kind: RequestKind, span: Span, course: Course) -> String {
    let is_push = kind == RequestKind::Push;
    let Some((first, last)) = span.first.zip(span.last) else {
        return describe_failures(is_push, !is_push).to_owned();
    };
    let tense = if course == Course::Lasting { Tense::Present } else { Tense::Past };
    let period = Some(FailurePeriod { tense, first, last });
    describe_periods(period.filter(|_| is_push), period.filter(|_| !is_push))
}
