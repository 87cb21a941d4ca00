//! The texts of the picture, and its summary for screen readers.

use std::time::Duration;

use ringside_cluster::traffic::{FlushState, RequestCounts};
use ringside_engine::base::text::{common_prefix, ellipsize, format_count, format_short_list, plural};
use ringside_engine::base::time::{DurationStyle, format_heartbeat_age};

use super::levels::RequestLevel;
use super::picture::{
    AnsweredEntry, AnsweredRing, Copies, Flushes, LivePicture, MeasuredCluster, MeasuredPod, PodCondition,
};
use crate::palette::Role;
use crate::pods::picture::RequestKind;

const MAX_DESCRIBED_PODS: usize = 12;
const MAX_NAME_CHARS: usize = 48;

fn elapsed(time: Duration) -> String {
    DurationStyle::Elapsed.format(time)
}

pub(super) fn clipped(name: &str) -> String {
    ellipsize(name, MAX_NAME_CHARS)
}

impl MeasuredPod {
    /// In full, and in two words or so.
    pub fn describe(&self) -> [String; 2] {
        let both = |text: &str| [text.to_owned(), text.to_owned()];
        match &self.condition {
            PodCondition::Running { is_ready, uptime } => {
                let state = if *is_ready { "Ready" } else { "ACTIVE" };
                let short = if self.has_restarted { format!("{state} again") } else { state.to_owned() };
                let long = match uptime.map(elapsed) {
                    Some(time) if self.has_restarted => format!("{state} · restarted {time} ago"),
                    Some(time) => format!("{state} · up for {time}"),
                    None => short.clone(),
                };
                [long, short]
            }
            PodCondition::Unread => {
                ["ACTIVE in the ring · the pod wasn’t read".to_owned(), "Not read".to_owned()]
            }
            PodCondition::Stale => both("No data"),
            PodCondition::NotReady => both("Not Ready"),
            PodCondition::Replaying { lines } => {
                [format!("Replays its WAL · {} so far", plural(*lines, "line")), "Replays its WAL".to_owned()]
            }
            PodCondition::Changing(state) if self.is_responding => both(state.name()),
            PodCondition::Changing(state) => [format!("{state} in the ring"), state.name().to_owned()],
            PodCondition::Away { .. } if self.is_responding => {
                ["Responds, but isn’t in the ring".to_owned(), "Not in the ring".to_owned()]
            }
            PodCondition::Away { ago } => {
                [format!("Left the ring {} ago", elapsed(*ago)), format!("Left {} ago", elapsed(*ago))]
            }
            PodCondition::Unlisted => ["Most rings lack it".to_owned(), "Not in the ring".to_owned()],
            PodCondition::Silent => ["Isn’t responding".to_owned(), "No response".to_owned()],
            PodCondition::Down(reason) => {
                [format!("Not running: {}", clipped(reason)), "Not running".to_owned()]
            }
            PodCondition::Unhealthy { heartbeat_age } => [
                format!("UNHEALTHY · heartbeat {} old", format_heartbeat_age(*heartbeat_age)),
                "UNHEALTHY".to_owned(),
            ],
            PodCondition::Disputed { marking, copies } => {
                [format!("UNHEALTHY in {marking} of {copies} rings"), "UNHEALTHY".to_owned()]
            }
            PodCondition::Separate { size: 1 } => ["Alone in a separate ring".to_owned(), "Alone".to_owned()],
            PodCondition::Separate { size } => {
                [format!("In a separate ring of {size}"), "Other ring".to_owned()]
            }
            PodCondition::Unreached => ["Most pushes don’t reach it".to_owned(), "Not reached".to_owned()],
            PodCondition::FullDisk => ["Its disk is too full for pushes".to_owned(), "Disk full".to_owned()],
        }
    }

    pub(super) fn describe_memory(&self) -> String {
        self.chunks.map_or("unknown".to_owned(), |chunks| plural(chunks, "chunk"))
    }

    pub(super) fn describe_disk(&self) -> String {
        match self.disk.map(|share| share * 100.0) {
            None => "unknown".to_owned(),
            Some(percent @ ..1.0) => format!("{percent:.1} % full"),
            Some(percent) => format!("{percent:.0} % full"),
        }
    }
}

/// What one pod's distributor did with its pushes. `level` is that of the whole cluster.
pub(super) fn describe_pushes(level: RequestLevel, counts: RequestCounts) -> (String, Role) {
    let total = counts.succeeded.saturating_add(counts.rejected).saturating_add(counts.failed);
    let word =
        if matches!(level, RequestLevel::Fail | RequestLevel::SomeFail) { "failed" } else { "rejected" };
    match level.lost_of(counts) {
        0 if total == 0 => ("none seen".to_owned(), Role::InkSoft),
        0 => (format!("{} accepted", format_count(counts.succeeded)), Role::InkSoft),
        lost => (format!("{} of {} {word}", format_count(lost), format_count(total)), Role::Bad),
    }
}

impl MeasuredCluster {
    /// The two lines at a sender. Loki also counts the parts of a query, so queries get no number.
    pub(super) fn describe_requests(&self, kind: RequestKind) -> ([String; 2], Role) {
        let level = self.levels[kind as usize];
        let counts = self.requests.unwrap_or_default()[kind as usize];
        let counted = |count, word| format!("{} {word}", format_count(count));
        let accepted = counted(counts.succeeded, "accepted");
        let fixed = |first: &str, second: &str| [first.to_owned(), second.to_owned()];
        let lines = match (kind, level) {
            (_, RequestLevel::NoData | RequestLevel::Unmeasured) => {
                return (fixed("Not measured", ""), Role::InkSoft);
            }
            (_, RequestLevel::NoneSeen) => return (fixed("None seen", ""), Role::InkSoft),
            (_, RequestLevel::Unclear) => {
                let doubt = if counts.is_stalled() { "few got through" } else { "some may fail" };
                return (fixed("Unclear", doubt), Role::InkSoft);
            }
            (RequestKind::Query, RequestLevel::Fail) => fixed("They fail", ""),
            (RequestKind::Query, _) if level.is_fault() => fixed("Some fail", "others 200 OK"),
            (RequestKind::Query, _) => {
                fixed("200 OK", if counts.failed == 0 { "none failed" } else { "few failed" })
            }
            (_, RequestLevel::Fail | RequestLevel::SomeFail) => {
                [counted(counts.failed, "failed (5xx)"), accepted]
            }
            (_, RequestLevel::Rejected | RequestLevel::SomeRejected) => {
                [counted(counts.rejected, "rejected (4xx)"), accepted]
            }
            (_, RequestLevel::Discarded) => ["Lines discarded".to_owned(), accepted],
            _ if counts.failed > 0 => [accepted, counted(counts.failed, "failed")],
            _ if counts.rejected > 0 => [accepted, counted(counts.rejected, "rejected")],
            _ => [accepted, "none rejected".to_owned()],
        };
        (lines, if level.is_fault() { Role::Bad } else { Role::Ink })
    }

    /// What the pods' names have in common.
    pub(super) fn name(&self) -> String {
        let prefix = match &self.pods[..] {
            [only] => &only.member.name,
            pods => common_prefix(pods.iter().map(|pod| &*pod.member.name)),
        };
        let name = prefix.trim_end_matches('-').trim_end_matches("-zone");
        if name.is_empty() { "Ingesters".to_owned() } else { clipped(name) }
    }

    pub(super) fn describe_copies(&self) -> (String, Role) {
        let text = match self.copies {
            Copies::Agree(0) => "No copy of the ring is recent.".to_owned(),
            Copies::Agree(1) if self.pods.len() == 1 => String::new(),
            Copies::Agree(1) => "Only 1 copy of the ring was read.".to_owned(),
            Copies::Agree(2) => "Both copies of the ring agree.".to_owned(),
            Copies::Agree(count) => format!("All {count} copies of the ring agree."),
            Copies::Differ(count) => return (format!("The {count} copies of the ring differ."), Role::Warn),
            Copies::Separate(count) => return (format!("There are {count} separate rings."), Role::Bad),
        };
        (text, Role::InkSoft)
    }

    pub(super) fn describe_flushes(&self) -> String {
        let failing = self.pods.iter().filter(|pod| pod.flushes.is_some_and(Flushes::is_fault)).count();
        let pods = plural(failing as u64, "pod");
        match self.flushes() {
            None => "Flushes aren’t measured".to_owned(),
            Some(Flushes::NoneSeen) => "No recent flush seen".to_owned(),
            Some(Flushes::Worked { ago }) => format!("Last flush {} ago, none failed", elapsed(ago)),
            Some(Flushes::InDoubt(FlushState::Failing)) => format!("Flushes fail on {pods}"),
            Some(Flushes::InDoubt(FlushState::Hanging)) => format!("Flushes hang on {pods}"),
            Some(Flushes::InDoubt(FlushState::Stuck)) => "Flushes are waiting".to_owned(),
            Some(Flushes::InDoubt(FlushState::FailedEarlier)) => "Flushes failed earlier".to_owned(),
            Some(Flushes::InDoubt(FlushState::Unchecked)) => "This Loki counts no failed flushes".to_owned(),
        }
    }

    /// The note below the picture, in two lengths.
    pub(super) fn describe_counting(&self) -> [String; 2] {
        if self.requests.is_none() {
            let short = "No request counters were read.";
            return [format!("{short} They are in each pod’s /metrics."), short.to_owned()];
        }
        let time = elapsed(self.counted_for);
        [
            format!(
                "The pods counted these requests in the last {time}. Requests that reached no pod aren’t counted."
            ),
            format!("Counted by the pods in the last {time}."),
        ]
    }
}

/// For example, `2 of 3 respond · 1 has restarted`.
pub(super) fn summarize(pods: &[MeasuredPod]) -> String {
    let responding = pods.iter().filter(|pod| pod.is_responding).count();
    let unread =
        pods.iter().filter(|pod| matches!(pod.condition, PodCondition::Unread | PodCondition::Stale)).count();
    let mut parts = Vec::new();
    if responding > 0 || unread == 0 {
        parts.push(format!("{responding}/{} responding", pods.len()));
    }
    if unread > 0 {
        parts.push(format!("{unread} not read"));
    }
    match pods.iter().filter(|pod| pod.has_restarted).count() {
        0 => {}
        1 => parts.push("1 has restarted".to_owned()),
        count => parts.push(format!("{count} have restarted")),
    }
    parts.join(" · ")
}

impl AnsweredRing {
    pub(super) fn title(&self) -> String {
        let kind = if self.is_separate { "separate ring" } else { "ring" };
        format!("A {kind} of {}", format_count(self.entries.len() as u64))
    }

    pub(super) fn describe_gaps(&self) -> String {
        let names: Vec<_> = self.lacks.iter().map(|name| clipped(name)).collect();
        if names.is_empty() { String::new() } else { format!("It lacks {}.", format_short_list(&names, 2)) }
    }
}

impl AnsweredEntry {
    pub(super) fn describe_heartbeat(&self) -> String {
        self.heartbeat_age.map_or("heartbeat in the future".to_owned(), |age| {
            format!("heartbeat {} old", format_heartbeat_age(age))
        })
    }
}

impl LivePicture {
    /// For screen readers.
    pub fn describe(&self) -> String {
        let mut sentences = Vec::new();
        match self {
            Self::Pods(cluster) => {
                sentences.push(format!("{}.", summarize(&cluster.pods)));
                let has_room = cluster.pods.len() <= MAX_DESCRIBED_PODS;
                let pods = cluster.pods.iter().filter(|pod| has_room || pod.stands_out());
                for pod in pods.take(MAX_DESCRIBED_PODS) {
                    sentences.push(format!("{}: {}.", clipped(&pod.member.name), pod.describe()[0]));
                }
                for (kind, name) in RequestKind::ALL.into_iter().zip(["Pushes", "Queries"]) {
                    let (lines, _) = cluster.describe_requests(kind);
                    sentences.push(format!("{name}: {}.", lines.join(", ").trim_end_matches(", ")));
                }
                sentences.push(format!("{}.", cluster.describe_flushes()));
                sentences.push(cluster.describe_copies().0);
            }
            Self::Answers(answers) => {
                for ring in &answers.rings {
                    sentences.push(format!("{}.", ring.title()));
                    sentences.push(ring.describe_gaps());
                }
            }
        }
        sentences.retain(|sentence| !sentence.is_empty());
        sentences.join(" ")
    }
}
