//! Decides a plan's verdict, and writes its headline and reason.

use ringside_change::outcome::LineOutcome;
use ringside_cluster::facts::{Leftover, LeftoverKind, Machines, Minio};
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::omissions::{LonePods, describe_liveness, describe_lone_pods, describe_newer};
use ringside_config::{ConfigFinding, ValueOrigin, is_loki_value};
use ringside_engine::base::numbers::format_whole_percent;
use ringside_engine::base::text::{capitalize, format_short_list, join_sentences, plural_without_separators};
use ringside_engine::base::time::DurationStyle;

use crate::PlanVerdict;
use crate::comparison::ClusterComparison;
use crate::concern::{Concern, OPERATOR_CRDS_KEY};
use crate::concerns::describe_removal_from;
use crate::concerns::questions::UNREAD_SETTING_KEY;
use crate::context::MissingOld;
use crate::deployment::{DeployedCluster, RolloutStrategy, STORE_KEY};
use crate::doubt::Doubt;
use crate::gate::{Gate, Scope, worst_verdict};
use crate::impact::table;
use crate::warnings::find_warnings;

const NO_WORSE: &str = "No worse than today";
const STOPPED: &str = "Loki doesn’t work with these settings";

/// Returns the verdict, the headline and the reason, which includes the sentence `retries`.
pub(crate) fn evaluate_plan(
    comparison: &ClusterComparison,
    concerns: &[Concern],
    retries: &str,
) -> (PlanVerdict, String, String) {
    let (verdict, headline, reason) = match comparison.old {
        Some(_) => evaluate_change(comparison, concerns, retries),
        None => evaluate_single_file(comparison, concerns),
    };
    // Without the page's leave to complete an excerpt, a change to one already gets a question.
    let is_completed = comparison.old.is_none() || comparison.settings.completes_excerpts;
    if is_completed && comparison.new.facts.unread.contains(&Leftover::MissingBase) {
        return (verdict, format!("{}: {headline}", LeftoverKind::Base.condition()), reason);
    }
    (verdict, headline, reason)
}

/// The end of a calm headline, which must not pass over a warning about the change.
fn name_warning(comparison: &ClusterComparison) -> String {
    let warning = find_warnings(comparison).into_iter().find(|warning| warning.scope == Scope::Change);
    warning.map(|warning| format!(", but {}", warning.summary)).unwrap_or_default()
}

fn evaluate_change(
    comparison: &ClusterComparison,
    concerns: &[Concern],
    retries: &str,
) -> (PlanVerdict, String, String) {
    let Some(main_concern) = main_concern(concerns, &comparison.gate) else {
        let (summary, reason) = describe_safe_change(comparison);
        let stoppage = comparison.new.describe_proven_stoppage();
        let is_available = stoppage.is_none()
            && comparison.new.has_quorum() == Some(true)
            && !comparison.transition.changes.is_empty()
            && comparison.rings_after.query_tolerance().is_some();
        let claim = if is_available { "The ring stays available" } else { NO_WORSE };
        let store_note = ineffective_store_note(comparison).unwrap_or_default();
        let stoppage = stoppage.map(|what| format!("{STOPPED}. {what}")).unwrap_or_default();
        let reason = join_sentences([
            &*stoppage,
            &reason,
            &store_note,
            retries,
            &risk_note(&comparison.new),
            &name_unchecked_keys(comparison),
        ]);
        return (PlanVerdict::Safe, format!("{claim}: {summary}{}.", name_warning(comparison)), reason);
    };
    let (verdict, headline, reason) = judge_concerns(main_concern, concerns, &comparison.gate);
    let reason =
        join_sentences([&*reason, retries, &risk_note(&comparison.new), &name_unchecked_keys(comparison)]);
    let is_usual = |it: &Concern| it.is_usual_outage() && it.passes(&comparison.gate);
    if concerns.iter().all(is_usual)
        && comparison.new.has_quorum() != Some(false)
        && !comparison.gate.accepts(main_concern.key)
    {
        let restart =
            if comparison.doubts.contains(&Doubt::MayNotRestart) { "may restart" } else { "restart" };
        let pods = if comparison.restarts_pods() { "the ingesters" } else { "some pods" };
        return (
            verdict,
            format!("{NO_WORSE}: {pods} {restart}{}.", name_warning(comparison)),
            format!("{}. {reason}", capitalize(&main_concern.summary)),
        );
    }
    (verdict, headline, reason)
}

/// The concern for the headline: the first of those that matter most to the gate.
pub(crate) fn main_concern<'c>(concerns: &'c [Concern], gate: &Gate) -> Option<&'c Concern> {
    concerns.iter().min_by_key(|concern| {
        (concern.passes(gate), concern.verdict != PlanVerdict::Worse, concern.scope() == Scope::Restart)
    })
}

/// Returns the verdict, the headline and the reason for a change with at least one concern.
pub(crate) fn judge_concerns(
    main_concern: &Concern,
    concerns: &[Concern],
    gate: &Gate,
) -> (PlanVerdict, String, String) {
    let prefix = match main_concern.verdict {
        _ if gate.accepts(main_concern.key) => "Accepted",
        _ if main_concern.passes(gate) => NO_WORSE,
        PlanVerdict::Unknown => "Can’t tell",
        _ if concerns.iter().all(|concern| concern.is_unavoidable) => "Merge in a quiet moment",
        _ => "Don’t merge yet",
    };
    let other_concerns = concerns.iter().filter(|other| *other != main_concern).take(2);
    let other_sentences = other_concerns.map(|other| {
        // A finding of the configuration has no steps, so only its explanation says what to do.
        let advice = if other.is_summary_a_sentence { &*other.explanation } else { "" };
        format!(" Also, {}. {advice}", other.summary.trim_end_matches('.')).trim_end().to_owned()
    });
    let scope_note = match main_concern.scope() {
        Scope::Restart => " This happens on every restart of this cluster, whatever you change.",
        Scope::Change => "",
    };
    let reason = format!("{}{scope_note}{}", main_concern.explanation, other_sentences.collect::<String>());
    let verdict = worst_verdict(concerns.iter().map(|concern| concern.verdict));
    let separator = if main_concern.is_summary_a_sentence { "." } else { ":" };
    let headline = match concerns {
        [only] if only.key == OPERATOR_CRDS_KEY && !only.passes(gate) => {
            "Safe once the rollout operator’s CRDs are installed.".to_owned()
        }
        _ => format!("{prefix}{separator} {}.", main_concern.summary.trim_end_matches('.')),
    };
    (verdict, headline, reason.trim().to_owned())
}

/// Returns the end of the headline, and the reason, for a change that raises no concerns.
fn describe_safe_change(comparison: &ClusterComparison) -> (String, String) {
    let ClusterComparison { new, transition, .. } = comparison;
    let (old_count, new_count) = comparison.ingester_counts;
    let gain = describe_tolerance_gain(comparison);
    let unaffected = if transition.restarts_any_pod { "ingester" } else { "pod" };
    let changes_replicas = transition.changes.iter().any(|change| change.key == comparison.replicas_key());
    let removal_advice = describe_removal_from(comparison);
    let (summary, reason) = match comparison.strategy {
        RolloutStrategy::NoRestart if new_count > old_count => {
            let share = format_whole_percent(comparison.load_change().moved_copies * 100.0);
            let added = plural_without_separators(new_count - old_count, "new ingester");
            let verb = if new_count - old_count == 1 { "gets" } else { "get" };
            return (
                format!("{added} {verb} {share} of all new logs"),
                join_sentences([&*format!("No {unaffected} restarts."), &gain]),
            );
        }
        RolloutStrategy::NoRestart if new_count < old_count => {
            ("no request fails while ingesters leave".into(), removal_advice.as_str())
        }
        RolloutStrategy::NoRestart if transition.changes.is_empty() => (
            "nothing changes in the cluster".into(),
            match new.installation {
                Some(_) => "The objects differ at most in their metadata.",
                None => "All of Loki’s values are the same.",
            },
        ),
        RolloutStrategy::NoRestart if changes_replicas && new.is_zoned() => (
            format!("you still get {new_count} ingesters, {} in each zone", new_count / 3),
            "The chart rounds up, so that all zones have the same size.",
        ),
        RolloutStrategy::NoRestart => {
            (format!("no {unaffected} restarts"), "The ring and its ingesters stay as they are.")
        }
        RolloutStrategy::Manual => (
            "ingesters keep what they run until you delete their pods".into(),
            "Their update strategy is OnDelete, and no rollout operator deletes them.",
        ),
        strategy => {
            let lasts =
                comparison.simulation.as_ref().map(|run| DurationStyle::Words.format(run.outcome.lasts));
            let reason = if strategy == RolloutStrategy::Operator {
                "The rollout operator restarts one zone after the other."
            } else if new.sets_missing_from(comparison.current()).next().is_some() {
                "The current ingesters stay and restart one at a time, and the new ones join their ring."
            } else if comparison.restart_outcome().lines == LineOutcome::Hidden {
                "Ingesters restart one at a time."
            } else {
                "Ingesters restart one at a time, and the others have enough copies of every stream."
            };
            (lasts.map_or("the ingesters restart".into(), |time| format!("the upgrade takes {time}")), reason)
        }
    };
    (summary, join_sentences([&*comparison.restart_reason(), reason, &gain]))
}

/// A warning if the change sets a new key-value store, but the ring stays in the old one.
fn ineffective_store_note(comparison: &ClusterComparison) -> Option<String> {
    let change = comparison.transition.changes.iter().find(|change| change.key.ends_with("kvstore.store"))?;
    let (key, requested) = (&change.key, change.is.as_ref()?);
    let effective = comparison.new.report.value(STORE_KEY)?.to_string();
    (!comparison.is_changed(STORE_KEY) && *requested != effective).then(|| format!(
        "But the ring stays in {effective}: {key}: {requested} is Loki’s default, so join_members decides. Set the address of \
         the store as well."
    ))
}

/// Loki doesn't start with a key that it doesn't know, and Ringside only knows some.
fn name_unchecked_keys(comparison: &ClusterComparison) -> String {
    let report = &comparison.new.report;
    let is_of_loki = |key: &str| match key.strip_prefix("loki.") {
        // -verify-config doesn't read that file.
        Some(rest) if rest.starts_with("runtimeConfig") => false,
        Some(rest) => rest.split('.').next().is_some_and(is_loki_value),
        // The changes of Kubernetes objects begin with their kind and their name.
        None => report.topology.is_none() && comparison.new.facts_of_values().is_none() && !key.contains(' '),
    };
    // The chart and `common` have other paths to a setting, so only the last part of its key is the same.
    let is_checked = |key: &str| {
        let mut given = report.effective.iter().filter(|setting| {
            matches!(setting.origin, ValueOrigin::Given { .. } | ValueOrigin::Derived { line: Some(_), .. })
        });
        given.any(|setting| setting.key.rsplit('.').next() == key.rsplit('.').next())
    };

    let added = comparison.transition.changes.iter().filter(|change| {
        let is_refused = |it: &ConfigFinding| it.rule == "KEY-UNKNOWN" && it.line == change.line;
        change.was.is_none() && !report.findings.iter().any(is_refused)
    });
    let keys: Vec<_> =
        added.map(|change| &*change.key).filter(|key| is_of_loki(key) && !is_checked(key)).collect();
    if keys.is_empty() || comparison.context.loki_gaps.is_some() {
        return String::new();
    }
    format!(
        "Ringside doesn’t check {}. Run Loki with -verify-config to see whether it accepts that.",
        format_short_list(&keys, 3)
    )
}

/// What can cost logs or keep a pod down, and no rollout shows.
fn risk_note(cluster: &DeployedCluster) -> String {
    let untuned = cluster.shape.tuning.describe_omissions();
    let Some(facts) = cluster.description() else { return untuned };
    let minio = match facts.minio.as_read() {
        Some(Minio::Ephemeral) => "MinIO has no volume, so a restart of its pod loses all stored logs.",
        _ => "",
    };
    let shape = ClusterShape::settle(facts);
    join_sentences([
        minio,
        &describe_liveness(shape),
        &describe_lone_pods(shape, LonePods::Replaced),
        &describe_newer(shape),
        &untuned,
    ])
}

/// A sentence about the improved fault tolerance; empty if it doesn't improve.
fn describe_tolerance_gain(comparison: &ClusterComparison) -> String {
    let (current, new) = (comparison.current(), &comparison.new);
    let (before, after) =
        (comparison.rings_before.query_tolerance(), comparison.rings_after.query_tolerance());
    if table::tolerance_rank(after, new) <= table::tolerance_rank(before, current)
        || new.describe_proven_stoppage().is_some()
        || comparison.staged_factor.is_some()
    {
        return String::new();
    }
    format!("Afterwards, nothing fails if you lose {}.", new.describe_loss(after.unwrap_or(0)))
}

/// Returns the verdict, the headline and the reason when there is no old file to compare with.
fn evaluate_single_file(
    comparison: &ClusterComparison,
    concerns: &[Concern],
) -> (PlanVerdict, String, String) {
    let new = &comparison.new;
    let context = &comparison.context;
    let fatal: Vec<_> = concerns.iter().filter(|concern| concern.is_fatal).cloned().collect();
    let is_restart_unknown = fatal.iter().any(|concern| concern.key == UNREAD_SETTING_KEY)
        && comparison.rings_after.push_tolerance().is_some();
    if (context.loki_error.is_some()
        || context.missing_old.is_some()
        || !context.unread.is_empty()
        || is_restart_unknown)
        && let Some(main) = main_concern(&fatal, &comparison.gate)
    {
        return judge_concerns(main, &fatal, &comparison.gate);
    }
    let tolerances = comparison.rings_after.push_tolerance().zip(comparison.rings_after.query_tolerance());
    let stoppage = new.describe_stoppage();
    let tolerance_text = match tolerances.map(|(pushes, queries)| pushes.min(queries)) {
        Some(_) if stoppage.is_some() => STOPPED.to_owned(),
        _ if new.description().is_some_and(|facts| facts.replication_factor.as_read().is_none()) => {
            "What you may lose depends on the replication factor".to_owned()
        }
        None if new.facts.unread.iter().any(|it| matches!(it, Leftover::LowMinimum(_))) => {
            "Whether pushes work depends on the autoscaler, whose minimum is too low".to_owned()
        }
        None => "Every push or query fails".to_owned(),
        Some(0) if new.ingester_count() == 1 => "Requests fail whenever its pod is down".to_owned(),
        Some(0) => "Losing 1 of them makes requests fail".to_owned(),
        Some(_) if new.is_zoned() => "Nothing fails if you lose a whole zone".to_owned(),
        Some(tolerated) => format!("Nothing fails if you lose {tolerated} of them"),
    };
    let repair = if context.missing_old == Some(MissingOld::Repaired) {
        "This repairs values that Helm refuses: "
    } else {
        ""
    };
    let headline = format!("{repair}{}. {tolerance_text}.", new.describe_ingesters());
    let summaries = concerns.iter().map(|concern| {
        let summary = capitalize(concern.summary.trim_end_matches('.'));
        match concern.key {
            UNREAD_SETTING_KEY | "template" | "restart-chart-version" => {
                format!("{summary}. {}", concern.explanation)
            }
            _ => format!("{summary}."),
        }
    });
    let mut sentences: Vec<_> = summaries.take(2).collect();
    // A finding of the configuration is already among the fatal concerns.
    if fatal.is_empty() {
        sentences.extend(stoppage);
    }
    sentences.extend(name_single_point(new).map(str::to_owned));
    let reason = join_sentences(sentences.iter().map(String::as_str).chain([&*risk_note(new)]));
    (worst_verdict(fatal.iter().map(|concern| concern.verdict)), headline, reason)
}

/// The headline only counts ingesters, so it must not pass over one machine or one MinIO on which all logs depend.
fn name_single_point(cluster: &DeployedCluster) -> Option<&'static str> {
    let shape = ClusterShape::settle(cluster.description()?);
    if shape.machines() == Machines::One && shape.ingesters > 1 {
        Some("All ingesters run on one machine, so you lose logs if that machine and its disk are lost.")
    } else if shape.minio == Minio::OnClaims {
        Some("All stored logs depend on MinIO’s disks.")
    } else {
        None
    }
}
