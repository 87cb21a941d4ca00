//! The few words beside a figure: which cluster it simulates, and how requests and log lines fare.

use ringside_cluster::shape::omissions::explain_omission;
use ringside_draw::sheet::{Tone, Verdict};
use ringside_draw::timeline::LineLevel;
use ringside_engine::base::text::plural;
use ringside_engine::internal::{Cause, ChunkStorage, Omission, capitalize_ascii, run_settings};
use ringside_engine::loki::service::{Availability, ServiceLevel};
use ringside_engine::sim::{Pod, Simulation, Target};

use crate::health::faults::lacks_flushed_logs;
use crate::health::lines::{LineStatus, REPLAY_EXCEPTION};
use crate::health::reasons::LACKING_FLUSHED_LOGS;
use crate::health::status::{ClientRequest, RequestHealth};
use crate::run::branch::Branch;
use crate::view::cluster_picture::ClusterDiagram;

/// For example, `simple scalable · 3 ingesters · replication factor 3 · object store`.
pub fn describe_cluster(simulation: &Simulation) -> String {
    let options = &simulation.world.options;
    let settings = run_settings(simulation);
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
    let volumes = if settings.volumes { "" } else { " · no volumes" };
    format!("{mode} · {pods} · replication factor {} · {storage}{volumes}", options.replication_factor)
}

/// For pushes, for queries and, once clients have begun, for log lines.
pub fn list_verdicts(run: &Branch, diagram: &ClusterDiagram) -> Vec<Verdict> {
    let simulation = run.simulation();
    let status = run.record().with_observed_failures(diagram.service_status(), simulation);
    let requests = ClientRequest::ALL.map(|request| judge_requests(request, status.of(request), simulation));
    requests.into_iter().chain(run.line_status().map(|lines| judge_lines(lines, simulation))).collect()
}

/// The sentence that qualifies the verdict on log lines, if there is one.
pub fn qualify_lines(run: &Branch) -> Option<&'static str> {
    let lines = run.line_status()?;
    lines.omission.map(explain_omission).or(lines.rests_on_replay.then_some(REPLAY_EXCEPTION))
}

fn verdict(tone: Tone, text: &str, note: &str) -> Verdict {
    Verdict { tone, text: capitalize_ascii(text), note: note.to_owned() }
}

/// The simulator's clients find a pod that serves, but real ones depend on their Service.
fn judge_requests(request: ClientRequest, health: &RequestHealth, simulation: &Simulation) -> Verdict {
    let name = request.plural();
    let is_behind_service = |pod: &&Pod| {
        let serves = match request {
            ClientRequest::Push => pod.target.has_distributor(),
            ClientRequest::Query => pod.target.has_querier(),
        };
        serves && pod.is_ingester() && !simulation.is_scaled_down(pod)
    };
    let pods: Vec<_> = simulation.pods.iter().filter(is_behind_service).collect();
    let lists_unready = run_settings(simulation).unready_pods_get_requests;
    let refuses = |pod: &&Pod| !pod.process.as_deref().is_some_and(|process| request.is_accepted_by(process));

    if health.level.has_failures() {
        verdict(Tone::Fails, &health.label(request), "")
    } else if let [pod] = pods[..]
        && simulation.pods.iter().all(|other| other.index == pod.index || !other.target.has_distributor())
        && !lists_unready
        && !simulation.is_ready(pod.index)
    {
        verdict(Tone::Fails, &format!("{name} fail"), "until the pod is Ready")
    } else if lacks_flushed_logs(simulation, request) {
        verdict(Tone::Warns, LACKING_FLUSHED_LOGS, "")
    } else if lists_unready && pods.iter().any(refuses) {
        verdict(Tone::Warns, &format!("{name} work"), "but some need a retry")
    } else if health.only_lacks_spare() {
        verdict(Tone::NoSpare, &format!("{name} work"), "no spare")
    } else {
        let is_fine = health.level == ServiceLevel::Works && health.stray_failure_at().is_none();
        verdict(if is_fine { Tone::Works } else { Tone::Warns }, &health.label(request), "")
    }
}

fn judge_lines(lines: &LineStatus, simulation: &Simulation) -> Verdict {
    let tone = match lines.severity() {
        Availability::Works => Tone::Works,
        Availability::NoSpare => Tone::Warns,
        Availability::Fails => Tone::Fails,
    };
    let are_chunks_lost = run_settings(simulation).chunks == ChunkStorage::Filesystem
        && lines.gaps.iter().any(|gap| matches!(gap.cause, Cause::ChunksLost | Cause::DiskLost));
    match lines.level {
        LineLevel::Safe if lines.has_refused => verdict(tone, "log lines are safe", "if accepted"),
        LineLevel::Dropped if !lines.has_refused => {
            verdict(tone, "some log lines may be missing", "clients may have given up")
        }
        LineLevel::Lost if are_chunks_lost => {
            verdict(tone, "stored logs are lost", "all that were on the disk")
        }
        _ if lines.rests_on_replay => verdict(tone, lines.label(), "with one exception"),
        _ => verdict(tone, lines.label(), &lines.extent().unwrap_or_default()),
    }
}
