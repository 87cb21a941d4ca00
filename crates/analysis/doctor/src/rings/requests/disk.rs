//! What `/metrics` shows about the disks of the write-ahead logs. An ingester with a full one stays ACTIVE and Ready.

use ringside_cluster::command::{Action, Runtime};
use ringside_cluster::counters::FULL_DISK_PERCENT;
use ringside_cluster::traffic::DiskState;
use ringside_engine::loki::service::Availability;
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, Stage, Verdict};

use super::counters::pod_names;
use crate::rings::facts::instances::find_instance;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::wording::{agree, format_names};

pub(crate) fn add_to<'a>(evidence: &'a ClusterEvidence<'a>, found: &mut Vec<Diagnostic<'a>>) {
    let Some(state) = evidence.census.ingesters().filter_map(|(_, it)| it.disk).min() else { return };
    let affected = evidence.census.ingesters().filter(|(_, it)| it.disk == Some(state));
    let percent = affected.clone().map(|(_, it)| it.disk_percent).min().unwrap_or(0);
    let names = pod_names(evidence, affected.map(|(name, _)| name));

    let pushes = pushes_without(evidence, &names);
    let verdict = match state {
        DiskState::RefusesWrites if pushes > Some(Availability::Fails) => Verdict::NoSpare,
        DiskState::RefusesWrites | DiskState::SkipsWal => Verdict::Act,
        DiskState::NearlyFull => Verdict::CantTell,
        DiskState::Filling => Verdict::Healthy,
    };
    // The ring alone would call the pushes fine, or their failure unexplained.
    if state == DiskState::RefusesWrites
        && !evidence.log_failures.requests.queries
        && !evidence.has_too_few_ingesters()
    {
        found.retain(|other| other.kind != Kind::Requests || !other.subjects.is_empty());
    }

    // The metrics have already said how full the disk is.
    let is_kubernetes =
        matches!(evidence.environment.runtime, Some(Runtime::Kubernetes | Runtime::OpenShift));
    let action = if is_kubernetes { Action::ListStorageClasses } else { Action::ListVolumes };
    let step = DiagnosticStep::new(
        format!("See whether the disk of {} can be enlarged", names[0]),
        action.on(&names[0]),
    );
    let mut diagnostic = Diagnostic::new(Kind::Disk, verdict, step).about(&names);
    if state >= DiskState::NearlyFull {
        diagnostic.stage = Stage::Note;
    }
    found.push(diagnostic.describe(move |text| describe(text, state, percent, pushes)));
}

/// `None` if it isn't known which ring entries these processes have.
fn pushes_without(evidence: &ClusterEvidence<'_>, names: &[String]) -> Option<Availability> {
    if evidence.log_failures.requests.pushes {
        return Some(Availability::Fails);
    }
    if names.iter().any(|name| find_instance(&evidence.instances, name).is_none()) {
        return None;
    }
    let worst =
        evidence.worst_if_down(|it| it.may_be_unreachable() || names.iter().any(|name| **name == *it.id))?;
    Some(worst.outcome.push)
}

fn describe(text: &mut Finding, state: DiskState, percent: u8, pushes: Option<Availability>) {
    let count = text.about.len();
    let disks = format!("The {} of {}", agree(count, "disk", "disks"), format_names(&text.about));
    let usage = format!("{disks} {} {percent} % full", agree(count, "is", "are at least"));
    match state {
        DiskState::RefusesWrites => {
            text.state(format!("{usage}, so {} writes.", agree(count, "it refuses", "they refuse")));
            text.state(match pushes {
                Some(Availability::Fails) => "Pushes fail.",
                Some(Availability::NoSpare) => "Pushes work, but one more loss breaks them.",
                Some(Availability::Works) => "Pushes work, but new lines get fewer copies.",
                None => "Pushes may fail.",
            });
        }
        DiskState::SkipsWal => {
            text.state(format!("{disks} {} full.", agree(count, "is", "are")));
            text.state("New lines don’t reach the write-ahead log there, so a crash loses that copy.");
        }
        DiskState::NearlyFull | DiskState::Filling => {
            text.state(format!("{usage}."));
            text.state(format!("By default, Loki refuses writes from {FULL_DISK_PERCENT} %."));
        }
    }

    if state != DiskState::SkipsWal {
        text.explain(
            "Every 10 seconds, Loki compares the disk of its write-ahead log with ingester.wal.disk_full_threshold. \
             Above that, it refuses writes with “Ingester is shutting down”, although it keeps running.",
        );
    }
    text.explain("An ingester with a full disk stays ACTIVE in the ring.");
    text.fix =
        "Enlarge the disk, or remove files that aren’t Loki’s. Loki notices that without a restart.".into();
    text.warn("Don’t delete the write-ahead log: it holds the lines that haven’t been flushed.");
}
