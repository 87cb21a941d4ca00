//! Words the facts of a cluster: what a restart does to its logs, and which values weren't read.

use std::time::Duration;

use ringside_cluster::facts::{
    ASSUMED_FLUSH_SECS, ChunkStore, ClaimDeletion, ClusterFacts, FileFacts, InstallMethod, Judgement,
    LineHarm, Minio, Mode, Newer, Outline, Reason, Unattended,
};
use ringside_engine::base::go::duration;
use ringside_engine::base::text::{format_list, is_or_are, plural_without_separators};
use ringside_engine::dskit::ring::push_quorum;
use ringside_finding::templates::TemplateArgs;

use super::{build_finding, key_names};
use crate::facts::storage::{TEST_SCHEMA_KEY, UnwritableFolder};
use crate::facts::{QUERY_WINDOW_KEY, read_query_window};
use crate::helm::get_bool;
use crate::helm::retired::RetiredChart;
use crate::source::file::ConfigFile;
use crate::value::display_value;
use crate::{ConfigFinding, Severity};

const FLUSH_KEY: &str = "ingester.wal.flush_on_shutdown";

pub(crate) fn check(file: &ConfigFile<'_>, facts: &ClusterFacts) -> Vec<ConfigFinding> {
    let flush_key = key_names::for_file(file, FLUSH_KEY);
    let mut findings =
        if facts.files.charts.is_empty() { Vec::new() } else { check_storage(facts, &flush_key) };
    findings.extend(check_temporary_folder(facts));
    if let Some((window, line)) = read_query_window(file) {
        findings.extend(check_query_window(
            facts,
            window,
            line,
            &key_names::for_file(file, QUERY_WINDOW_KEY),
        ));
    }
    findings.extend(check_unattended(facts));
    findings.extend(check_newer(facts));
    findings.extend(check_retired_quorum(file, facts));
    findings.extend(check_minio_images(file, facts));

    let manifests = manifests_command(facts);
    let names: Vec<_> = file.layering.unread.iter().map(|unread| &unread.name).collect();
    if let Some(first) = file.layering.unread.first() {
        findings.push(build_finding(
            "VALUES-UNREAD",
            first.line,
            &[("names", &format_list(&names)), ("manifests", &manifests)],
        ));
    }
    if !file.layering.unused.is_empty() {
        findings.push(build_finding(
            "VALUES-UNREAD/given",
            None,
            &[("names", &format_list(&file.layering.unused)), ("manifests", &manifests)],
        ));
    }
    if file.layering.files.len() > 1 {
        findings.push(build_finding(
            "DOCUMENTS/layers",
            None,
            &[("names", &file.layering.files.join(", then "))],
        ));
    }
    findings
}

/// A single binary is exempt, because Loki works out for itself how far back its queries ask the ingester.
fn check_query_window(
    facts: &ClusterFacts,
    window: Duration,
    window_line: Option<usize>,
    key: &str,
) -> Option<ConfigFinding> {
    let age = Duration::from_secs(facts.max_chunk_age_secs.as_read()? as u64);
    if age <= window || facts.mode.candidates().contains(&Mode::SingleBinary) {
        return None;
    }

    let wanted = Duration::from_secs(age.as_secs().next_multiple_of(3_600) + 3_600);
    let [age, window, wanted] =
        [age, window, wanted].map(|time| duration::format(time).replace("m0s", "m").replace("h0m", "h"));
    let args: &TemplateArgs<'_> = &[("age", &age), ("window", &window), ("wanted", &wanted), ("key", &key)];
    Some(build_finding("QUERY-WINDOW", facts.max_chunk_age_secs.line().or(window_line), args))
}

fn check_unattended(facts: &ClusterFacts) -> impl Iterator<Item = ConfigFinding> {
    let rules = facts.files.unattended.iter().map(|work| match work {
        Unattended::Retention => "COMPACTOR-NONE",
        Unattended::Rules => "RULER-NONE",
        Unattended::RuleFiles => "RULER-NONE/files",
    });
    rules.map(|rule| build_finding(rule, None, &[]))
}

fn manifests_command(facts: &ClusterFacts) -> &'static str {
    facts.files.outline.as_ref().map(Outline::tool).unwrap_or_default().manifests_command()
}

/// A mirror keeps the path, but its host is rarely as short as that of a public registry.
fn is_published_by_minio(image: &str) -> bool {
    image.starts_with("minio/") || image.split_once(".io/minio/").is_some_and(|(host, _)| !host.contains('.'))
}

fn check_minio_images(file: &ConfigFile<'_>, facts: &ClusterFacts) -> Option<ConfigFinding> {
    /// Grafana's chart has images of a fork.
    const CHART_WITH_FORK: u32 = 7;
    const FIRST_CHART_WITHOUT_MINIO: u32 = 20;

    let values = file.values();
    if facts.files.charts.is_empty()
        || get_bool(values, "minio.enabled", false) != Some(true)
        || file.chart.range.min.major_minor().0 >= FIRST_CHART_WITHOUT_MINIO
    {
        return None;
    }

    let has_fork = facts.files.charts.iter().all(|chart| chart.version.major_minor().0 == CHART_WITH_FORK);
    let is_official = |key: &str| match values.node_at(key).and_then(|node| node.text()) {
        Some(image) => is_published_by_minio(image),
        None => !has_fork,
    };
    let line = values.entry_at("minio.enabled").map(|entry| entry.line);
    (is_official("minio.image.repository") || is_official("minio.mcImage.repository"))
        .then(|| build_finding("MINIO-IMAGE", line, &[]))
}

/// A layer that wasn't read may add or replace any value, but it hardly removes a wrong key.
pub(crate) fn qualify(file: &ConfigFile<'_>, findings: &mut [ConfigFinding]) {
    if file.layering.unread.iter().any(|unread| unread.field.is_some()) {
        for finding in
            findings.iter_mut().filter(|it| it.severity == Severity::Act && !it.rule.starts_with("KEY"))
        {
            finding.make_conditional("The values that weren’t read may change that.");
        }
    }
}

/// The findings about a cluster that need its manifests, and not only its configuration.
pub fn check_manifests(facts: &ClusterFacts) -> Vec<ConfigFinding> {
    let mut findings = check_storage(facts, &key_names::for_any_file(FLUSH_KEY));
    if let Some(secs) = facts.files.query_window_secs {
        let key = key_names::for_any_file(QUERY_WINDOW_KEY);
        let finding = check_query_window(facts, Duration::from_secs(secs), None, &key);
        findings.extend(finding.map(|finding| ConfigFinding { line: None, ..finding }));
    }
    findings.extend(check_unattended(facts));
    findings.extend(check_newer(facts));
    findings
}

/// It has no line, because the fault lies between the Compose file and the configuration.
pub(crate) fn check_container(facts: &ClusterFacts) -> Option<ConfigFinding> {
    let judgement = facts.durability.judge_restart();
    if facts.platform.as_read()? != InstallMethod::Compose || !judgement.worst().is_loss() {
        return None;
    }

    let (rule, best) = match judgement {
        // Without a schema, the configuration is only an excerpt.
        Judgement::Depends { .. } if facts.files.schema_periods.is_empty() => return None,
        Judgement::Depends { best, .. } => ("RESTART-LOSS/container-unknown", best),
        _ if judgement.worst() == LineHarm::AllLost => ("RESTART-LOSS/container", LineHarm::AllLost),
        _ => ("RESTART-LOSS/container-wal", LineHarm::UnflushedLost),
    };
    let args: &TemplateArgs<'_> = &[
        ("best", &best.predicate()),
        ("worst", &judgement.worst().predicate()),
        ("unless", &describe_condition(&judgement)),
    ];
    Some(build_finding(rule, None, args))
}

const fn describe_condition(judgement: &Judgement) -> &'static str {
    if matches!(judgement, Judgement::AsRead(_)) { ", unless the unread values prevent it" } else { "" }
}

pub(crate) fn check_newer(facts: &ClusterFacts) -> Option<ConfigFinding> {
    let (rule, (major, minor)) = match facts.newer.as_read()? {
        Newer::Nothing => return None,
        Newer::Chart => ("VERSION-NEWER", Newer::KNOWN_CHART),
        Newer::Loki => ("VERSION-NEWER/loki", Newer::KNOWN_LOKI),
    };
    Some(build_finding(rule, None, &[("known", &format!("{major}.{minor}"))]))
}

fn check_storage(facts: &ClusterFacts, flush_key: &str) -> Vec<ConfigFinding> {
    let mut findings = Vec::from_iter(check_restart(facts, flush_key).filter(|_| !has_never_stored(facts)));
    if facts.minio.as_read() == Some(Minio::Ephemeral) {
        findings.push(build_finding("RESTART-LOSS/minio", facts.minio.line(), &[]));
    }
    if facts.stopped_by.is_none() {
        findings.extend(check_chunks(facts));
    }
    if let Some(secs @ 1..) = facts.liveness_limit_secs.as_read() {
        findings.push(build_finding("LIVENESS", facts.liveness_limit_secs.line(), &[("seconds", &secs)]));
    }
    findings
}

/// Without a folder to write to, Loki hasn't started. There is then nothing to lose or to copy.
fn has_never_stored(facts: &ClusterFacts) -> bool {
    let is_read_only = facts.stopped_by.as_ref().is_some_and(|finding| finding.rule == "READ-ONLY");
    is_read_only && !facts.files.has_chart_volume && facts.unread.is_empty()
}

/// Loki's sample configuration keeps everything in /tmp.
fn check_temporary_folder(facts: &ClusterFacts) -> Option<ConfigFinding> {
    let folder = facts.files.chunk_folder.as_ref()?;
    let is_in_doubt = facts.platform.as_read() == Some(InstallMethod::Process)
        && facts.durability.chunks().candidates().contains(&ChunkStore::Ephemeral);
    (is_in_doubt && folder.starts_with("/tmp/"))
        .then(|| build_finding("TMP-FOLDER", None, &[("folder", folder)]))
}

pub(crate) fn report_unwritable(
    folder: &UnwritableFolder,
    files: &FileFacts,
    retired: Option<&RetiredChart>,
) -> ConfigFinding {
    let rule = if files.charts.is_empty() || !files.workloads.is_empty() {
        "READ-ONLY/container"
    } else if files.has_chart_volume {
        "READ-ONLY/elsewhere"
    } else {
        "READ-ONLY"
    };
    let args: &TemplateArgs<'_> = &[
        ("content", &folder.content),
        ("folder", &display_value(&folder.path)),
        ("data", &retired.map_or("/var/loki", |chart| chart.data_path)),
    ];
    build_finding(rule, folder.line, args)
}

fn check_chunks(facts: &ClusterFacts) -> Option<ConfigFinding> {
    let chunks = facts.durability.chunks();
    if chunks.reason() == Some(&Reason::Key(TEST_SCHEMA_KEY.to_owned())) {
        return Some(build_finding("CHUNKS-UNREADABLE/test", None, &[]));
    }
    let is_alone = facts.mode.as_read()? == Mode::SingleBinary && facts.ingesters.as_read()? <= 1;
    let deletes_claims = facts.claim_deletion.as_read().is_some_and(ClaimDeletion::may_happen);

    match chunks.as_read()? {
        // Of such a release, only the earlier periods are on a disk.
        _ if facts.files.has_old_chunks_on_disk => None,
        ChunkStore::OnVolume | ChunkStore::Ephemeral if !is_alone => {
            Some(build_finding("CHUNKS-UNREADABLE", chunks.line(), &[]))
        }
        ChunkStore::OnVolume if deletes_claims => {
            Some(build_finding("CLAIM-DELETED", facts.claim_deletion.line(), &[]))
        }
        _ => None,
    }
}

fn check_restart(facts: &ClusterFacts, flush_key: &str) -> Option<ConfigFinding> {
    let durability = &facts.durability;
    let judgement = durability.judge_restart();
    if facts.ingesters.known() == Some(0) || !judgement.worst().is_loss() {
        return None;
    }
    let line = durability.wal().line().or(facts.ingesters.line());
    let (rule, line) = match judgement.worst() {
        _ if let Judgement::Depends { best, worst, reason } = &judgement => {
            let args: &TemplateArgs<'_> = &[
                ("best", &best.predicate()),
                ("worst", &worst.predicate()),
                ("reason", reason),
                ("manifests", &manifests_command(facts)),
            ];
            return Some(build_finding("RESTART-LOSS/unknown", line, args));
        }
        LineHarm::AllLost if facts.files.has_old_chunks_on_disk => {
            ("RESTART-LOSS/period", durability.chunks().line().or(line))
        }
        LineHarm::AllLost => ("RESTART-LOSS/chunks", durability.chunks().line().or(line)),
        _ if durability.may_cut_flush_short() => {
            ("RESTART-LOSS/grace", durability.grace_secs.line().or(line))
        }
        _ => ("RESTART-LOSS", line),
    };
    let pods = if facts.ingesters.as_read() == Some(1) { "the pod" } else { "the ingesters" };
    let grace_secs = durability.grace_secs.candidates().iter().min().copied().unwrap_or_default();
    let args: &TemplateArgs<'_> = &[
        ("flush", &flush_key),
        ("pods", &pods),
        ("unless", &describe_condition(&judgement)),
        ("grace", &grace_secs),
        ("assumed", &ASSUMED_FLUSH_SECS),
    ];
    Some(build_finding(rule, line, args))
}

/// The rule for the current chart needs its topology.
fn check_retired_quorum(file: &ConfigFile<'_>, facts: &ClusterFacts) -> Option<ConfigFinding> {
    let chart = file.retired_chart.filter(|_| file.chart_values.is_some())?;
    let count = facts.ingesters.known()?;
    let factor = facts.replication_factor.known()?;
    let args: &TemplateArgs<'_> = &[
        ("ingesters", &plural_without_separators(count, "ingester")),
        ("are", &is_or_are(count)),
        ("factor", &factor),
        ("required", &push_quorum(factor)),
        ("replicas", &format!("{}replicas", chart.pods)),
    ];
    let line = facts.replication_factor.line().or(facts.ingesters.line());
    (1..push_quorum(factor)).contains(&count).then(|| build_finding("RF-REPLICAS/retired", line, args))
}
