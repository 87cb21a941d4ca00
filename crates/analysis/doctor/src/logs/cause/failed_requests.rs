//! Reports failed requests whose error the catalogue doesn't know, or whose log has none. Their status gives the cause.

use std::cmp::Reverse;

use ringside_engine::base::text::{format_count, plural_without_separators};
use ringside_engine::loki::service::describe_failures;
use ringside_finding::Verdict;
use ringside_finding::templates::TemplateArgs;

use super::error_meanings::advice_for_any_message;
use super::kind::CauseCase;
use super::template::Cause;
use super::user_impact::{FailurePeriod, describe_periods};
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::requests::{Course, Series, SeriesKey, Span};
use crate::logs::catalogue::placeholders::Tense;
use crate::logs::parse::request::{Reporter, RequestKind};
use crate::logs::report::quote::shorten;

const MAX_QUOTE_CHARS: usize = 200;
const MAX_EVIDENCE_LINES: usize = 4;

/// The usual check asks for Loki's log, which this already is.
const EARLIER_LINES_CHECK: &str = "What did the ingesters log just before the first of these errors?";

struct Failures<'a> {
    key: SeriesKey,
    series: &'a Series,
    course: Course,
    verdict: Verdict,
}

/// With `has_other_cause`, the server's errors are explained already.
pub(super) fn find_cause(analysis: &LogAnalysis<'_>, has_other_cause: bool) -> Option<Cause> {
    let all = analysis.requests.series.iter().filter_map(|(key, series)| judge(analysis, *key, series));
    let mut all: Vec<_> = all.filter(|it| !has_other_cause || matches!(it.key.status, Some(..500))).collect();
    let worst =
        all.iter().min_by_key(|it| (it.verdict, it.key.status.is_none(), Reverse(it.series.span.count)))?;
    let (SeriesKey { source, status, .. }, course, verdict) = (worst.key, worst.course, worst.verdict);
    // The gateway logs why it got no answer on a line of its own.
    let errors = analysis.requests.of_source(source).filter(|(key, _)| {
        key.status == status && !key.is_explained
            || key.status.is_none() && source.reporter == Reporter::Gateway
    });
    let error = errors.map(|(_, series)| &*series.example.error).find(|error| !error.is_empty());

    all.retain(|it| (it.verdict, it.key.status, it.key.source.kind) == (verdict, status, source.kind));
    let mut span = Span::default();
    for failures in &all {
        span.try_merge(failures.series.span, i64::MAX);
    }
    let successes: u64 = all.iter().map(|it| analysis.requests.success_count(it.key.source)).sum();
    let args: &TemplateArgs<'_> = &[
        ("requests", &count_requests(source.kind, span.count, successes)),
        ("status", &status.unwrap_or_default()),
        ("what", &""),
    ];

    let case = choose_case(status);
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
    cause.incident.consequence = describe_span(source.kind, span, course);
    cause.incident.evidence =
        all.iter().take(MAX_EVIDENCE_LINES).map(|it| it.series.evidence.clone()).collect();
    let pods = all.iter().map(|it| analysis.processes[it.key.source.process as usize].display_name.clone());
    Some(cause.with_pods(pods).with_times(span.first, span.last))
}

fn judge<'a>(analysis: &LogAnalysis<'_>, key: SeriesKey, series: &'a Series) -> Option<Failures<'a>> {
    let source = key.source;
    let course = analysis.requests.course(source, series.span.last, analysis.observed_until(source.process));
    let is_ours = match source.reporter {
        // A single unknown error is listed as that, and a query can fail because it is too heavy.
        Reporter::Loki => course == Course::Lasting && source.kind == RequestKind::Push,
        Reporter::Gateway => true,
        // The client's own entry words a push without an answer.
        Reporter::Client => key.status.is_some(),
    };

    let mut verdict = course.verdict(series.is_final);
    if source.kind == RequestKind::Query && series.successes_meanwhile() > series.span.count {
        verdict = verdict.at_most(Verdict::CantTell);
    }
    (is_ours && !key.is_explained).then_some(Failures { key, series, course, verdict })
}

const fn choose_case(status: Option<u16>) -> CauseCase {
    match status {
        None => CauseCase::RequestsUnanswered,
        Some(429) => CauseCase::RequestsLimited,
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
