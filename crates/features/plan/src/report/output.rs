//! The plan as data, and as JSON.

use ringside_change::outcome::LineOutcome;
use ringside_config::{ConfigChange, ConfigFlavour};
use ringside_engine::base::document::{Span, Style};
use ringside_engine::base::text::{format_short_list, join_sentences};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use serde::Serialize;
use serde_json::{Value, json};

use super::page_details::PageDetails;
use super::verdict::{evaluate_plan, judge_concerns, main_concern};
use crate::comparison::ClusterComparison;
use crate::concern::Concern;
use crate::deployment::{DeployedCluster, RolloutStrategy};
use crate::gate::Gate;
use crate::impact::side_effects::describe_client_retries;
use crate::impact::table::{PlanRow, build_rows};
use crate::remedy::Remedy;
use crate::step::Step;
use crate::warnings::find_warnings;
use crate::{DEFAULT_STREAMS_PER_PUSH, PlanVerdict, concerns};

/// The result of comparing two values files.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Plan {
    pub verdict: PlanVerdict,
    /// Whether this is a preliminary plan, made before the simulation.
    pub is_first: bool,
    pub headline: String,
    pub reason: String,
    /// The input files, the old one first.
    pub files: Vec<PlanFile>,
    pub fix: Option<Remedy>,
    /// The manual steps that avoid failures, in the order in which to take them.
    pub order: Vec<String>,
    pub rollout: Option<RolloutSummary>,
    pub rows: Vec<PlanRow>,
    /// The assumptions that the plan makes.
    pub assumed: Vec<Assumption>,
    /// Caveats: factors that can't be determined from the files.
    pub unknown: Vec<String>,
    /// The fragment of a link that reproduces the request; see `PlanRequest::to_link`.
    pub link: Option<String>,
    #[serde(skip)]
    pub(crate) details: PageDetails,
}

/// An input file of a plan.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PlanFile {
    pub name: String,
    /// A summary of the cluster that the file deploys.
    pub what: String,
    /// For the new file, the values that changed. For a single file, its most important settings.
    pub changes: Vec<ValueChange>,
}

/// A value that differs between the files, or an important value of a single file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ValueChange {
    pub key: String,
    /// The old value; `None` if the key was added.
    pub was: Option<String>,
    /// The new value; `None` if the key was removed.
    pub is: Option<String>,
    pub line: Option<usize>,
}

/// The result of simulating the rollout.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct RolloutSummary {
    /// The duration of the rollout.
    pub seconds: u64,
    /// The periods in which requests fail.
    pub failing: Vec<PlanFailurePeriod>,
    /// The query string of a link that opens the run in the simulator.
    pub watch: Option<String>,
}

/// A period in which requests fail, in seconds since the first restart.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct PlanFailurePeriod {
    /// The kind of request: `queries` or `pushes`.
    pub what: &'static str,
    pub from: u64,
    pub to: u64,
    /// The share of queries that fail, or of streams that can't be written, or of pushes that reach no pod.
    pub share: f64,
}

/// Something that the plan assumes because no file specifies it. The user can override it if it has a key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Assumption {
    #[serde(serialize_with = "crate::stored::serialize_key")]
    pub key: Option<&'static str>,
    pub label: String,
    pub value: Option<String>,
}

/// The maximum number of changes listed in Markdown and text. The JSON lists all of them.
pub(super) const MAX_LISTED_CHANGES: usize = 8;
/// A sentence around a command.
const ESTIMATE_NOTE: [&str; 3] = [
    "Values files alone give only an estimate. For a firmer answer, run ",
    "ringside plan OLD NEW --chart CHART",
    ".",
];
const LIMITS_NOTE: &str = "Whether Kubernetes accepts every object (kubectl apply -n NAMESPACE \
    --dry-run=server -f MANIFESTS), and the limits of your nodes, object storage and service mesh.";

impl Plan {
    pub(crate) fn new(comparison: &ClusterComparison, fix: Option<Remedy>, is_preliminary: bool) -> Self {
        let concerns = concerns::find_concerns(comparison);
        let (verdict, headline, reason) =
            evaluate_plan(comparison, &concerns, &describe_client_retries(comparison));
        let can_simulate = concerns.iter().all(|concern| concern.can_simulate);
        let side_effects = if can_simulate { describe_side_effects(comparison) } else { String::new() };
        let reason = join_sentences([&*reason, &*side_effects]);
        let order = match &fix {
            Some(fix) => fix.order.clone(),
            None => manual_steps(comparison, &concerns).iter().map(Step::to_string).collect(),
        };
        let templates = comparison.templated_keys().into_iter();
        let mut unknown: Vec<_> =
            templates.map(|key| format!("The value of {key}, which is a template.")).collect();
        unknown.extend(comparison.unanalyzed_change.iter().map(|part| format!("The change in {part}.")));
        unknown.extend(comparison.transition.notes());
        if comparison.settings.is_trimmed {
            unknown.push("Any parts of the files that are about other programs.".into());
        }
        if comparison.settings.has_masked_secrets {
            unknown.push("Whether a secret changes, because secrets are masked.".into());
        }
        if !comparison.context.unrelated_files.is_empty() {
            let names = format_short_list(&comparison.context.unrelated_files, 3);
            unknown.push(format!("The diff also changes {names}, which the plan took for unrelated."));
        }
        if !is_preliminary && comparison.restarts_pods() && can_simulate && comparison.simulation.is_none() {
            unknown.push("How long the upgrade takes: the simulator can’t run this cluster.".into());
        }
        Self {
            verdict,
            is_first: is_preliminary,
            headline,
            reason,
            files: plan_files(comparison),
            fix,
            order,
            rollout: rollout_summary(comparison),
            rows: if comparison.is_cluster_known() { build_rows(comparison) } else { Vec::new() },
            assumed: collect_assumptions(comparison),
            unknown: [unknown, comparison.context.notes(), vec![LIMITS_NOTE.to_owned()]].concat(),
            link: None,
            details: PageDetails::default(),
        }
    }

    /// The plan for an input from which no cluster can be derived.
    pub(crate) fn unanswered(question: &Concern, gate: &Gate) -> Self {
        let (verdict, headline, reason) = judge_concerns(question, std::slice::from_ref(question), gate);
        Self {
            verdict,
            is_first: false,
            headline,
            reason,
            files: Vec::new(),
            fix: None,
            order: question.steps.iter().map(Step::to_string).collect(),
            rollout: None,
            rows: Vec::new(),
            assumed: Vec::new(),
            unknown: Vec::new(),
            link: None,
            details: PageDetails::default(),
        }
    }

    pub fn to_json(&self) -> Value {
        serde_json::to_value(self).unwrap_or_else(|error| json!({ "error": error.to_string() }))
    }

    /// Lists the assumptions, each with the key that overrides it.
    pub(super) fn assumption_spans(&self) -> Vec<Span> {
        let overridable_texts = self.assumed.iter().filter_map(|Assumption { key, label, value }| {
            let (key, value) = key.zip(value.as_ref())?;
            let is_number = value.chars().all(|c| c.is_ascii_digit());
            Some(if is_number {
                format!("{value} {label} ({key})")
            } else {
                format!("{label} {value} ({key})")
            })
        });
        let mut spans = vec![Style::Plain.span(overridable_texts.collect::<Vec<_>>().join(", ") + ".")];
        for Assumption { label, .. } in self.assumed.iter().filter(|assumption| assumption.key.is_none()) {
            spans.push(Style::Plain.span(" "));
            if *label == ESTIMATE_NOTE.concat() {
                let parts = [Style::Plain, Style::Code, Style::Plain].into_iter().zip(ESTIMATE_NOTE);
                spans.extend(parts.map(|(style, text)| style.span(text)));
            } else {
                spans.push(Style::Plain.span(label));
            }
        }
        spans
    }
}

impl ValueChange {
    /// Describes the change in one line, such as `loki.image.tag: 3.7.6 (was 3.7.2)`.
    pub(super) fn describe(&self) -> String {
        let Self { key, was: old_value, is: new_value, .. } = self;
        match (old_value, new_value) {
            (Some(old_value), Some(new_value)) if old_value == new_value => format!("{key}: changed"),
            (Some(old_value), Some(new_value)) => format!("{key}: {new_value} (was {old_value})"),
            (None, Some(new_value)) => format!("{key}: {new_value}"),
            (_, None) => format!("{key}: removed"),
        }
    }
}

/// What the user has to do by hand, in order, if there is no fix.
pub(crate) fn manual_steps(comparison: &ClusterComparison, concerns: &[Concern]) -> Vec<Step> {
    if concerns.is_empty() && comparison.strategy == RolloutStrategy::Manual {
        let pod_ranges = comparison.new.stateful_sets().map(|set| match set.count {
            0 | 1 => format!("{}-0", set.name),
            count => format!("{0}-0 to {0}-{1}", set.name, count - 1),
        });
        let delete = |pods| Step::Words(format!("Delete {pods}, and wait until all ingesters are Ready."));
        let flush = (comparison.restart_outcome().lines == LineOutcome::UnflushedLost)
            .then(|| concerns::flush_step(comparison));
        flush.into_iter().chain(pod_ranges.map(delete)).collect()
    } else {
        main_concern(concerns, &comparison.gate).map(|concern| concern.steps.clone()).unwrap_or_default()
    }
}

fn plan_files(comparison: &ClusterComparison) -> Vec<PlanFile> {
    let file = |side: usize, cluster: &DeployedCluster, changes| PlanFile {
        name: comparison.context.names[side].clone(),
        what: if comparison.is_cluster_known() { cluster.summary() } else { cluster.report.flavour.title() },
        changes,
    };
    let changes = comparison.transition.changes.iter().cloned();
    let changes = changes.map(|ConfigChange { key, was, is, line }| ValueChange { key, was, is, line });
    match &comparison.old {
        Some(old) => vec![file(0, old, Vec::new()), file(1, &comparison.new, changes.collect())],
        None => vec![file(1, &comparison.new, key_settings(&comparison.new))],
    }
}

/// The settings that define a cluster, each with its line number unless it has the default value.
fn key_settings(cluster: &DeployedCluster) -> Vec<ValueChange> {
    const KEYS: [&str; 9] = [
        "deploymentMode",
        "common.replication_factor",
        "ingester.lifecycler.ring.zone_awareness_enabled",
        "ingester.lifecycler.ring.kvstore.store",
        "memberlist.join_members",
        "ingester.lifecycler.heartbeat_period",
        "ingester.lifecycler.ring.heartbeat_timeout",
        "ingester.lifecycler.unregister_on_shutdown",
        "ingester.wal.flush_on_shutdown",
    ];
    let loki_values = KEYS.iter().filter_map(|key| cluster.report.get(key));
    let chart_values = cluster.chart().into_iter().flat_map(|chart| [&chart.operator, &chart.persistence]);
    let values = loki_values.chain(&cluster.strategy_source).chain(chart_values);
    let entries = values.map(|value| ValueChange {
        key: value.key.clone(),
        was: None,
        is: Some(value.value.to_string()),
        line: value.line(),
    });
    entries.collect()
}

fn rollout_summary(comparison: &ClusterComparison) -> Option<RolloutSummary> {
    let run = comparison.simulation.as_ref()?;
    let to_period =
        |period: &ringside_engine::sim::experiment::rolling_update::FailurePeriod| PlanFailurePeriod {
            what: if period.what == RequestKind::Queries { "queries" } else { "pushes" },
            from: period.from.as_secs(),
            to: period.to.as_secs(),
            share: period.share,
        };
    Some(RolloutSummary {
        seconds: run.outcome.lasts.as_secs(),
        failing: comparison.all_failure_periods().iter().map(to_period).collect(),
        watch: run.simulator_link.clone(),
    })
}

fn collect_assumptions(comparison: &ClusterComparison) -> Vec<Assumption> {
    let (current, new, settings) = (comparison.current(), &comparison.new, &comparison.settings);
    let mut found = Vec::new();
    let mut add =
        |key, label: &str, value| found.push(Assumption { key: Some(key), label: label.into(), value });
    if comparison.restarts_pods() {
        add("wal_replay", "seconds to replay the WAL", Some(comparison.wal_replay_secs().to_string()));
        add(
            "flush_time",
            "seconds to flush logs when an ingester stops",
            Some(comparison.flush_secs().to_string()),
        );
    }
    let streams = settings.count("streams_per_push").unwrap_or(DEFAULT_STREAMS_PER_PUSH);
    add("streams_per_push", "streams in a push", Some(streams.to_string()));
    add("megabytes", "MB/s of pushed logs", settings.number("megabytes").map(|number| number.to_string()));
    if !new.has_replica_count() || !current.has_replica_count() {
        add("ingesters", "ingesters", Some(new.ingester_count().to_string()));
    }
    let guess = |it: &DeployedCluster| Some(it.chart().filter(|chart| !chart.is_named)?.release.clone());
    if let Some(version) = comparison.old.as_ref().and_then(guess) {
        add("old_chart_version", "current chart version", Some(version));
    }
    if let Some(version) = guess(new) {
        add(
            "chart_version",
            if comparison.old.is_some() { "new chart version" } else { "chart version" },
            Some(version),
        );
    }
    let is_completed = settings.completes_excerpts && crate::deployment::is_excerpt(current);
    for (applies, label) in [
        (comparison.ring_page.is_none(), "The cluster is healthy now."),
        (is_completed, "What this excerpt leaves out has the chart’s defaults."),
        (new.report.flavour == ConfigFlavour::Helm, &ESTIMATE_NOTE.concat()),
        (new.is_zoned(), "Each zone runs in its own cloud zone, and any rulers have zone awareness."),
        (!new.describes_pods(), "Pods restart one at a time, each when the one before is Ready."),
    ] {
        found.extend(applies.then(|| Assumption { key: None, label: label.into(), value: None }));
    }
    found
}

/// Sentences about the effects of the rollout that don't decide the verdict; empty if there are none.
fn describe_side_effects(comparison: &ClusterComparison) -> String {
    let slow_queries =
        comparison.simulation.as_ref().map(|run| run.slow_queries).filter(|time| !time.is_zero());
    let slow_note = slow_queries.map_or_else(String::new, |time| {
        format!(
            "Queries are slow for {}, while the query frontend retries them.",
            DurationStyle::Words.format(time)
        )
    });
    let warnings = find_warnings(comparison).into_iter().map(|it| format!("Warning: {}", it.to_sentences()));
    join_sentences([&*slow_note, &warnings.collect::<Vec<_>>().join(" ")])
}
