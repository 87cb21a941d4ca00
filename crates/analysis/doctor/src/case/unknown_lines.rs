//! Names the warnings and errors that weren't understood, beside rings that show nothing wrong.

use ringside_cluster::command::Environment;
use ringside_engine::base::text::plural_without_separators;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind, Verdict};

use crate::logs::{LogReport, LogTime, UnknownLine};
use crate::rings::ClusterDiagnosis;
use crate::rings::facts::recent_logs::{MAX_LOG_AGE_SECS, unix_secs};

/// A healthy Loki logs these, with `context canceled`, whenever the caller of a query gives up.
const CANCELLED_QUERY_MESSAGES: [&str; 6] = [
    "closing iterator",
    "error health checking",
    "error notifying frontend about finished query",
    "error notifying scheduler about finished query",
    "error processing requests",
    "failed mapping AST",
];

/// Loki 2.8 to 3.7 warn in these words about settings that are old or unused.
const SETTING_NOTICES: [&str; 11] = [
    "'server.grpc.recv-buffer-pools-enabled' is a deprecated option",
    "compactor.allow-deletes configuration option has been deprecated",
    "compactor.deletion-mode has been deprecated",
    "deprecated querier:query_timeout YAML configuration",
    "exists and is not empty, but will be ignored in favour of ruler",
    "fifocache config is deprecated",
    "is deprecated. Consider migrating to tsdb",
    "is deprecated. Please use one of the supported object stores",
    "running with DEPRECATED flag",
    "the legacy object store clients are deprecated",
    "write dedupe cache is deprecated",
];

/// They prevent Healthy, unless they ended well before `rings_at`, the time of the newest ring.
pub(super) fn add_to(diagnosis: &mut ClusterDiagnosis, log: &LogReport, rings_at: Option<i64>) {
    let may_be_current = |line: &&UnknownLine| {
        let times = rings_at.zip(last_possible_time(line, log));
        times.is_none_or(|(now, last)| now - unix_secs(last) <= MAX_LOG_AGE_SECS)
    };
    // The kinds that the report had no room for may be anything.
    let mut unknown = log.unknown.iter().filter(|line| log.unknown_others > 0 || !is_routine(line));
    let current = unknown.clone().find(may_be_current);
    let Some(example) = current.or(unknown.next()) else { return };
    let (verdict, step) = match current {
        Some(_) => {
            (Verdict::CantTell, DiagnosticStep::in_words("Read those lines. `ringside decode` lists them"))
        }
        None => (Verdict::Healthy, DiagnosticStep::default()),
    };
    let mut finding =
        Diagnostic::new(FindingKind::Unread, verdict, step).into_finding(&Environment::default());
    let lines = plural_without_separators(log.totals.unknown as usize, "line");
    finding.state(format!(
        "The logs have {lines} at warn or error that Ringside doesn’t know: “{}”.",
        example.text
    ));
    if current.is_none() {
        finding.explain("That was minutes or more before the rings were read.");
        diagnosis.findings.push(finding);
        return;
    }
    finding.explain("The rings show nothing wrong, but such a line may report a problem that no ring shows.");
    diagnosis.lead_with(finding);
}

fn is_routine(line: &UnknownLine) -> bool {
    if line.text.ends_with("context canceled") {
        CANCELLED_QUERY_MESSAGES.iter().any(|message| line.example.text.contains(message))
    } else {
        line.level == "warn" && SETTING_NOTICES.iter().any(|notice| line.text.contains(notice))
    }
}

/// A report only keeps the first line of each kind.
fn last_possible_time(line: &UnknownLine, log: &LogReport) -> Option<LogTime> {
    let (_, rest) =
        line.example.text.split_once("ts=").or_else(|| line.example.text.split_once("\"ts\":\""))?;
    let first = LogTime::parse(rest.split([' ', '"']).next()?)?;
    if line.count == 1 && log.unknown_others == 0 { Some(first) } else { log.totals.last }
}
