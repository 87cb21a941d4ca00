//! The few words beside a figure: which cluster it simulates, and how requests and log lines fare.

use std::ops::Range;
use std::time::Duration;

use ringside_change::condition::Proviso;
use ringside_change::course::Moment;
use ringside_change::outcome::{
    AssumedTime, EventOutcome, LineOutcome, RequestLevel, RequestOutcome, Unsimulated, UntilRepaired,
};
use ringside_change::words::{ALL_LOST, describe_standstill, describe_until, format_outage};
use ringside_cluster::shape::omissions::explain_omission;
use ringside_draw::pods::strip::PodStrip;
use ringside_draw::pods::unit::Unit;
use ringside_draw::sheet::{RequestError, Tone, Verdict};
use ringside_draw::timeline::LineLevel;
use ringside_engine::base::text::{capitalize_ascii, plural};
use ringside_engine::base::time::Instant;
use ringside_engine::loki::service::Availability;
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_engine::sim::{ChunkStorage, Omission, Repair, Simulation, Target};

use super::split::explain_lasting_split;
use crate::health::errors::most_frequent_error;
use crate::health::lines::{LineStatus, REPLAY_EXCEPTION};
use crate::health::status::{Cause, ClientRequest, ServiceStatus};
use crate::pods::strip::make_strip;
use crate::run::branch::Branch;
use crate::run::health_history::HealthProbe;
use crate::view::cluster_picture::ClusterDiagram;

/// Requests can fail once more while the news of a repair spreads.
const MIN_RECOVERY: Duration = Duration::from_secs(20);

/// For example, `simple scalable · 3 ingesters · replication factor 3 · object store`.
pub fn describe_cluster(simulation: &Simulation) -> String {
    list_cluster_traits(simulation).join(" · ")
}

pub fn list_cluster_traits(simulation: &Simulation) -> Vec<String> {
    let options = &simulation.world.options;
    let settings = simulation.settings();
    let sets = || options.groups.iter().filter(|group| !group.foreign && group.target.has_ingester());
    let mode = match sets().next().map(|set| set.target) {
        Some(Target::Write) => "simple scalable",
        Some(Target::Ingester) => "distributed",
        _ => "single binary",
    };
    let mut zones: Vec<_> = sets().flat_map(|set| set.zones.iter().take(set.count)).collect();
    zones.dedup();
    let mut pods = plural(sets().map(|set| set.count as u64).sum(), "ingester");
    if zones.len() > 1 {
        pods += &format!(" in {} zones", zones.len());
    }
    let count_of =
        |target| options.groups.iter().filter(|it| it.target == target).map(|it| it.count).sum::<usize>();
    if count_of(Target::Backend) > 0 {
        pods += &format!(", {} read and {} backend", count_of(Target::Read), count_of(Target::Backend));
    }
    let storage = match (settings.omission, settings.chunks) {
        (Some(Omission::UnknownStorage), _) => "storage unknown",
        (_, ChunkStorage::Filesystem) | (Some(Omission::SharedDisk | Omission::ChunkVolume), _) => {
            "chunks on disk"
        }
        _ => "object store",
    };
    let factor = format!("replication factor {}", options.replication_factor);
    let mut traits = vec![mode.to_owned(), pods, factor, storage.to_owned()];
    if !settings.volumes {
        traits.push("no volumes".to_owned());
    }
    traits
}

/// A stretch of a run that ends at its cursor: a step of a story, or a single instant.
pub struct Stretch<'a> {
    run: &'a Branch,
    start: Instant,
    status: ServiceStatus,
    first: Moment,
    last: Moment,
    spans: Vec<(Range<Instant>, Moment)>,
    /// For how long pushes and queries have failed in all, if their outage began before the stretch.
    whole_outage_secs: [Option<u64>; 2],
    /// Whether “work again after” counts from the start of the outage, and not from that of the stretch.
    pub names_whole_outage: bool,
    pub outcome: EventOutcome,
    /// What the cluster's description knows, and its run doesn't. The table has the same conditions.
    pub conditions: Vec<Proviso>,
    pub remarks: Vec<&'static str>,
}

/// How a failure of requests lies in a stretch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Failure {
    /// It lasts until the end.
    Lasting,
    /// It begins and ends within it.
    Passing,
    /// It began earlier, and ends.
    Ending,
}

impl<'a> Stretch<'a> {
    pub fn new(run: &'a Branch, diagram: &ClusterDiagram, start: Instant) -> Self {
        Self::with_status(run, diagram.service_status(), start)
    }

    /// For a run that no diagram shows.
    pub fn measure(run: &'a Branch, start: Instant) -> Self {
        let mut probe = HealthProbe::default();
        probe.measure(run.simulation());
        Self::with_status(run, &probe.status, start)
    }

    /// `status` was measured at the cursor.
    pub(crate) fn with_status(run: &'a Branch, status: &ServiceStatus, start: Instant) -> Self {
        let record = run.record();
        let status = record.with_observed_failures(status, run.simulation());
        // The last sample may be older than the cursor.
        let last = record.to_moment(&status, run.simulation());
        let mut course = record.moments.clone();
        course.record(run.now(), last);
        let spans = course.spans(start..=run.now());
        let earlier = course.spans(Instant::START..=start);
        let whole_outage_secs = [RequestKind::Pushes, RequestKind::Queries].map(|kind| {
            let failing = earlier.iter().rev().take_while(|(_, moment)| moment.level(kind).has_failures());
            let (time, _) = failing.last()?;
            Some(course.outcome(time.start..=run.now()).requests(kind).failing_seconds)
        });
        Self {
            run,
            start,
            status,
            first: course.at(start),
            last,
            spans,
            whole_outage_secs,
            names_whole_outage: false,
            outcome: course.outcome(start..=run.now()),
            conditions: Vec::new(),
            remarks: Vec::new(),
        }
    }

    fn failure(&self, request: ClientRequest) -> Option<Failure> {
        let kind = request.kind();
        if self.last.level(kind).has_failures() {
            return Some(Failure::Lasting);
        }
        let has_failed = self.outcome.requests(kind).has_failures();
        if !self.first.level(kind).has_failures() {
            return has_failed.then_some(Failure::Passing);
        }

        let failing = self.failing_times(request);
        let has_relapsed =
            failing.array_windows().any(|[one, next]| next.start.since(one.end) >= MIN_RECOVERY);
        Some(if has_failed && has_relapsed { Failure::Passing } else { Failure::Ending })
    }

    pub(crate) fn failing_times(&self, request: ClientRequest) -> Vec<Range<Instant>> {
        let failing = self.spans.iter().filter(|(_, moment)| moment.level(request.kind()).has_failures());
        failing.map(|(time, _)| time.clone()).collect()
    }

    /// The longest time in which requests fared worst.
    pub(crate) fn worst_time(&self) -> Range<Instant> {
        let rank = |moment: &Moment| {
            let [pushes, queries] = ClientRequest::ALL.map(|request| moment.level(request.kind()));
            (pushes.max(queries), pushes.min(queries))
        };
        let periods = self.spans.chunk_by(|(_, one), (_, next)| rank(one) == rank(next));
        let periods =
            periods.map(|alike| (rank(&alike[0].1), alike[0].0.start..alike[alike.len() - 1].0.end));
        let worst = periods.max_by_key(|(rank, time)| (*rank, time.end.since(time.start)));
        worst.map_or(self.start..self.run.now(), |(_, time)| time)
    }

    pub(crate) fn worst_moment(&self) -> Instant {
        let Range { start, end } = self.worst_time();
        start + end.since(start) / 2
    }

    /// The pods at the end. After a failure that has passed, they also say what they went through.
    pub fn cards(&self) -> PodStrip {
        let has_passed = ClientRequest::ALL.iter().any(|it| self.failure(*it) == Some(Failure::Passing));
        make_strip(self.run, self.start, has_passed.then(|| self.worst_moment()))
    }

    /// What clients got most often, for each kind of request whose verdict is a failure.
    pub fn errors(&self) -> Vec<RequestError> {
        /// A step without a wait has no requests of its own.
        const MIN_LENGTH: Duration = Duration::from_secs(1);

        let now = self.run.now();
        let from = self.start.min(now.saturating_sub(MIN_LENGTH));
        let find = |(request, label)| {
            if self.failure(request)? == Failure::Ending {
                return None;
            }
            let text = most_frequent_error(self.run.record().course.errors(request, from, now))?;
            Some(RequestError { label, text })
        };
        ClientRequest::ALL.into_iter().zip(["Push error", "Query error"]).filter_map(find).collect()
    }

    /// For pushes, for queries and, once clients have begun, for log lines.
    pub fn verdicts(&self) -> Vec<Verdict> {
        let requests = ClientRequest::ALL.map(|request| self.describe_requests(request));
        requests.into_iter().chain(self.run.line_status().map(|lines| self.describe_lines(lines))).collect()
    }

    /// Whether the verdict of pushes is a failure, and whether that of queries is.
    pub fn failures(&self) -> [bool; 2] {
        ClientRequest::ALL.map(|request| self.failure(request).is_some_and(|it| it != Failure::Ending))
    }

    /// Whether pushes still fail at the end.
    pub fn ends_in_outage(&self) -> bool {
        self.failure(ClientRequest::Push) == Some(Failure::Lasting)
    }

    /// The verdicts if an outage may have been far longer than in the run.
    pub fn verdicts_after_long_outage(&self) -> Vec<Verdict> {
        let mut verdicts = self.verdicts();
        if let Some(lines) =
            verdicts.get_mut(ClientRequest::ALL.len()).filter(|lines| lines.tone == Tone::Works)
        {
            *lines =
                verdict(Tone::Warns, "some log lines may be missing", "if the outage outlasted the retries");
        }
        verdicts
    }

    /// The sentences that qualify the verdicts.
    pub fn notes(&self) -> Vec<String> {
        let mut notes = vec![describe_standstill(self.outcome, &self.run.simulation().world.options)];
        notes.extend(self.remarks.iter().map(|remark| (*remark).to_owned()));
        notes.extend(explain_lasting_split(self.run.simulation()).map(str::to_owned));
        notes.extend(self.outcome.unsimulated.map(|part| part.explain().to_owned()));
        if self.outcome.lines == LineOutcome::Hidden {
            notes.push("Hidden lines still exist, but queries don’t return them.".to_owned());
        }
        if let Some(lines) = self.run.line_status() {
            let exception = lines.rests_on_replay.then_some(REPLAY_EXCEPTION);
            notes.extend(lines.omission.map(explain_omission).or(exception).map(str::to_owned));
        }
        notes
    }

    fn describe_requests(&self, request: ClientRequest) -> Verdict {
        /// A shorter wait after a repair is only that for gossip.
        const MIN_NAMED_SECS: u64 = 5;

        let health = self.status.of(request);
        let RequestOutcome { level: worst, failing_seconds, until } = self.outcome.requests(request.kind());
        let first = self.first.level(request.kind());
        let last = self.last.level(request.kind());
        let whole_outage =
            self.whole_outage_secs[request.kind() as usize].filter(|_| self.names_whole_outage);
        let time = format_outage(whole_outage.unwrap_or(failing_seconds));

        match self.failure(request) {
            Some(Failure::Lasting) => {
                let note = match until {
                    Some(UntilRepaired::Awaited(repair)) if repair >= Repair::MoveVolume => {
                        describe_until(repair)
                    }
                    _ if health.cause == Some(Cause::NotReady) => {
                        &format!("until a {} is Ready", Unit::of(self.run.simulation()))
                    }
                    _ => "",
                };
                return request_verdict(Tone::Fails, request, health.predicate(), note);
            }
            Some(Failure::Passing) => {
                return Verdict {
                    recovery: if last < RequestLevel::Incomplete { "work again" } else { "" },
                    ..request_verdict(
                        Tone::Fails,
                        request,
                        (worst == RequestLevel::SomeFail, "failed"),
                        &format!("for {time}"),
                    )
                };
            }
            Some(Failure::Ending) | None => {}
        }

        match last {
            RequestLevel::Incomplete => {
                request_verdict(Tone::Warns, request, (false, "lack flushed logs"), "")
            }
            RequestLevel::Unknown => {
                request_verdict(Tone::Warns, request, health.predicate(), "not simulated")
            }
            _ if last == RequestLevel::Retried || health.cause == Some(Cause::Unheard) => {
                request_verdict(Tone::Warns, request, health.predicate(), "")
            }
            _ if first == RequestLevel::Incomplete
                && let Some(secs) = self.has_lasted(request.kind(), first) =>
            {
                request_verdict(
                    Tone::Warns,
                    request,
                    (false, "are complete again"),
                    &format!("after {}", format_outage(secs)),
                )
            }
            _ if first == RequestLevel::Unknown && self.has_lasted(request.kind(), first).is_some() => {
                self.describe_past_hindrance(request, first)
            }
            _ if worst > first.max(RequestLevel::NoSpare) && !first.has_failures() => {
                self.describe_past_hindrance(request, worst)
            }
            _ if request.kind() == RequestKind::Queries
                && self.run.simulation().settings().find_omission() == Some(Omission::SharedDisk) =>
            {
                request_verdict(Tone::Warns, request, (false, "may lack stored logs"), "")
            }
            _ => {
                let predicate = (false, if first.has_failures() { "work again" } else { "work" });
                if health.only_lacks_spare() && failing_seconds < MIN_NAMED_SECS {
                    request_verdict(Tone::NoSpare, request, predicate, "no spare")
                } else if failing_seconds < MIN_NAMED_SECS {
                    request_verdict(Tone::Works, request, predicate, "")
                } else if health.only_lacks_spare() {
                    request_verdict(Tone::NoSpare, request, predicate, &format!("after {time}, no spare"))
                } else {
                    request_verdict(Tone::Works, request, predicate, &format!("after {time}"))
                }
            }
        }
    }

    fn describe_past_hindrance(&self, request: ClientRequest, worst: RequestLevel) -> Verdict {
        if worst == RequestLevel::Unknown || self.outcome.unsimulated == Some(Unsimulated::OverlappingPods) {
            return request_verdict(Tone::Warns, request, (false, "may have failed"), "not simulated");
        }
        let note = if worst == RequestLevel::Incomplete {
            "some lacked flushed logs"
        } else {
            "some needed a retry"
        };
        request_verdict(Tone::Warns, request, (false, "work"), note)
    }

    /// For how many seconds requests were at this level, if that is more than the news of a repair takes to spread.
    fn has_lasted(&self, kind: RequestKind, level: RequestLevel) -> Option<u64> {
        let spans = self.spans.iter().filter(|(_, moment)| moment.level(kind) == level);
        let time: Duration = spans.map(|(time, _)| time.end.since(time.start)).sum();
        (time >= MIN_RECOVERY).then_some(time.as_secs())
    }

    /// Clients have to outlast the whole outage, even if it spreads over several steps.
    fn list_conditions(&self, lines: &LineStatus) -> Vec<Proviso> {
        let of_requests = match (
            self.whole_outage_secs[RequestKind::Pushes as usize],
            Proviso::of_requests(self.outcome),
        ) {
            // Its length isn't known yet.
            _ if self.last.level(RequestKind::Pushes).has_failures() => Some(Proviso::Retry),
            (Some(secs @ 1..), _) => Some(Proviso::RetryFor { secs }),
            (_, Some(Proviso::RetryFor { secs: 0 })) => Some(Proviso::Retry),
            (_, None) if lines.has_refused => Some(Proviso::Retry),
            (_, condition) => condition,
        };
        let mut conditions = Vec::from_iter(of_requests);
        self.conditions.iter().for_each(|condition| condition.add_to(&mut conditions));
        conditions
    }

    fn describe_lines(&self, lines: &LineStatus) -> Verdict {
        let tone = match lines.severity() {
            Availability::Works => Tone::Works,
            Availability::NoSpare => Tone::Warns,
            Availability::Fails => Tone::Fails,
        };
        let were_hidden =
            self.outcome.lines == LineOutcome::Hidden && self.first.lines.outcome != LineOutcome::Hidden;
        match lines.level {
            _ if self.outcome.lines == LineOutcome::AllLost => verdict(Tone::Fails, ALL_LOST, ""),
            // Clients will give up before a new gateway runs, so a tick would promise too much.
            LineLevel::Safe if self.run.simulation().lacks_gateway() => {
                verdict(Tone::Warns, "no accepted log lines are lost", "new ones wait in the client")
            }
            LineLevel::Safe if were_hidden => {
                verdict(Tone::Warns, "no log lines are lost", "some were hidden for a while")
            }
            LineLevel::Safe if self.outcome.lines == LineOutcome::NewHidden => {
                verdict(Tone::Warns, "no log lines are lost", "some new ones were hidden for a while")
            }
            LineLevel::Safe if self.has_lasted(RequestKind::Queries, RequestLevel::Incomplete).is_some() => {
                verdict(Tone::Warns, "no log lines are lost", "some were hidden for a while")
            }
            LineLevel::Safe if let conditions @ [_, ..] = &self.list_conditions(lines)[..] => {
                let exception = if lines.rests_on_replay { ", with one exception" } else { "" };
                let tone = if conditions.iter().all(|it| it.is_usual()) { tone } else { Tone::Warns };
                let clauses: Vec<_> = conditions.iter().map(|it| it.describe()).collect();
                line_verdict(tone, "are safe", &format!("if {}{exception}", clauses.join(", and ")))
            }
            LineLevel::Hidden if lines.verdict.outcome == LineOutcome::Dropped => {
                verdict(tone, lines.label(), "and clients may have dropped others")
            }
            LineLevel::Dropped if !lines.has_refused => {
                verdict(tone, "some log lines may be missing", "clients may have given up")
            }
            _ if self.outcome.rests_on == Some(AssumedTime::Flush) => verdict(
                tone,
                lines.label(),
                &AssumedTime::Flush.describe_for(&self.run.simulation().world.options),
            ),
            LineLevel::Safe => {
                line_verdict(tone, "are safe", if lines.rests_on_replay { "with one exception" } else { "" })
            }
            LineLevel::Unknown if lines.omission.is_some() => line_verdict(tone, "may not be safe", ""),
            LineLevel::Unknown => line_verdict(tone, "aren’t counted", ""),
            _ if lines.rests_on_replay => verdict(tone, lines.label(), "with one exception"),
            _ => verdict(tone, lines.label(), &lines.extent().unwrap_or_default()),
        }
    }
}

fn verdict(tone: Tone, text: &str, note: &str) -> Verdict {
    Verdict {
        tone,
        text: capitalize_ascii(text),
        short: text.to_owned(),
        note: note.to_owned(),
        recovery: "",
    }
}

fn request_verdict(
    tone: Tone,
    request: ClientRequest,
    (is_of_some, predicate): (bool, &str),
    note: &str,
) -> Verdict {
    if is_of_some {
        return verdict(tone, &format!("some {} {predicate}", request.plural()), note);
    }
    Verdict {
        short: predicate.to_owned(),
        ..verdict(tone, &format!("{} {predicate}", request.plural()), note)
    }
}

fn line_verdict(tone: Tone, predicate: &str, note: &str) -> Verdict {
    Verdict { short: predicate.to_owned(), ..verdict(tone, &format!("log lines {predicate}"), note) }
}
