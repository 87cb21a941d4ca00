//! Takes a cluster from what a user has: a ring, the files of a Helm release, or Loki's configuration.

use std::sync::Arc;

use ringside_change::assumptions::{assume_worst, list_unknown};
use ringside_cluster::endpoints::ring::{self, RingPage};
use ringside_cluster::facts::{
    ClusterFacts, Fact, FindingWords, InstallMethod, Leftover, LeftoverKind, Minio, Outline,
    OutlineInstaller, Reason,
};
use ringside_config::manifests::description::{exceeds_limits, read_manifests};
use ringside_config::manifests::installation::{MAX_MANIFEST_BYTES, MAX_WORKLOADS};
use ringside_config::outline::{parse_chart, read_outline};
use ringside_config::release::grouping::Part;
use ringside_config::setup::{LayersError, SetupFile, read_layers, read_setup};
use ringside_engine::base::collect::CollectTree;
use ringside_engine::base::query;
use ringside_engine::base::text::{
    format_list, format_short_list, join_sentences, plural_without_separators as plural,
};
use ringside_engine::base::time::WallTime;
use ringside_simulator::setup::tab_cluster::ClusterSource;
use ringside_simulator::setup::trial::read_facts;
use serde_json::{Map, Value, json};

use super::Settings;
use super::open::{OpenQuestion, name_setting};
use super::settings::to_settings;
use crate::cluster::ring_state::{NOT_ACTIVE, describe_inactive};
use crate::output::{number_or_string, ring_to_json};
use crate::{WhatIfQuery, WhatifError};

pub(crate) const PASTED_NAME: &str = "The pasted text";

#[derive(Debug, thiserror::Error)]
pub enum ReadingError {
    #[error(transparent)]
    Layers(#[from] LayersError),
    #[error(transparent)]
    Query(#[from] WhatifError),
    #[error("these values run no ingester: `ringside config` says why")]
    NoIngesters,
    #[error("this question can’t take {}", .0.join(" or "))]
    Refused(Vec<String>),
    #[error("That isn’t a chart’s version. Give what is listed under CHART, such as loki-6.55.0.")]
    ChartVersion,
    #[error("A chart’s version needs Helm values that Ringside can read with it.")]
    NoValues,
    #[error("these files have more than {} MiB or {MAX_WORKLOADS} workloads: give only those of one Loki", MAX_MANIFEST_BYTES >> 20)]
    TooLarge,
}

#[derive(Debug)]
pub struct ClusterReading {
    pub(crate) settings: Settings,
    /// What was read, and what wasn't.
    pub note: String,
    /// `None` for a ring.
    pub facts: Option<ClusterFacts>,
    /// A ring with ingesters that aren't ACTIVE.
    pub(crate) ring: Option<Value>,
}

impl ClusterReading {
    /// Takes names and texts. Later values override earlier ones.
    pub fn of_files(files: &[(&str, &str)]) -> Result<Self, ReadingError> {
        if let [(_, text)] = files
            && let Ok(page) = ring::parse(text)
        {
            return Ok(Self::of_ring(page)?);
        }
        if exceeds_limits(files) {
            return Err(ReadingError::TooLarge);
        }
        Self::of_facts(read_manifests_of(files).map_or_else(|| read_layers(files), Ok)?)
    }

    /// The same values with the chart that `helm list` shows.
    pub fn with_chart(&self, chart: &str) -> Result<Self, ReadingError> {
        Self::of_outline(self.outline().ok_or(ReadingError::NoValues)?.clone(), chart)
    }

    pub(crate) fn of_outline(mut outline: Outline, chart: &str) -> Result<Self, ReadingError> {
        let (name, version) = parse_chart(chart).ok_or(ReadingError::ChartVersion)?;
        let OutlineInstaller::Chart(choice) = &mut outline.installer else {
            return Err(ReadingError::NoValues);
        };
        choice.name = name.map(str::to_owned).or(choice.name.take());
        choice.version = Some(version);
        choice.range = [version; 2];

        let mut facts = read_outline(&outline).ok_or(ReadingError::NoValues)?;
        match outline.leftover {
            Some(LeftoverKind::Values) => facts.add_unread("some values".to_owned(), true),
            kind => facts.add_leftovers(kind.map(Leftover::from)),
        }
        facts.files.outline = Some(outline);
        Self::of_facts(facts)
    }

    pub(crate) fn outline(&self) -> Option<&Outline> {
        self.facts.as_ref()?.files.outline.as_ref()
    }

    pub(crate) fn of_facts(mut facts: ClusterFacts) -> Result<Self, ReadingError> {
        let names =
            ClusterFacts::NAMES.iter().filter(|name| facts.get(name).reason() == Some(&Reason::Chart));
        let open_without_version = names.map(|name| (*name).to_owned()).collect();
        let leftover = facts.main_leftover();
        if let Some(outline) = &mut facts.files.outline {
            outline.open_without_version = open_without_version;
            outline.leftover = leftover;
        }
        if matches!(facts.ingesters, Fact::Stated(0, _)) {
            return Err(ReadingError::NoIngesters);
        }
        let cluster = assume_worst(&facts);
        Ok(Self {
            settings: to_settings(&cluster),
            note: join_sentences([&*describe_facts(&cluster), &*describe_unknown_minio(&facts)]),
            facts: Some(facts),
            ring: None,
        })
    }

    fn of_ring(page: RingPage) -> Result<Self, WhatifError> {
        let mut query = WhatIfQuery::blank_comparison();
        query.use_real_ring(page)?;
        let [ingesters, zones, not_active] =
            ["ingesters", "zones", NOT_ACTIVE.name].map(|name| query.number_value(name));
        let note = format!(
            "Your ring has {}{}. It doesn’t show the replication factor, volumes or the flush, so check those.",
            plural(ingesters, "ingester"),
            if zones > 1 {
                format!(" in {zones} zones, and zone awareness is assumed")
            } else {
                String::new()
            },
        );
        let counts = [
            ("ingesters", ingesters),
            ("zones", if zones > 1 { zones } else { 0 }),
            (NOT_ACTIVE.name, not_active),
        ];
        Ok(Self {
            settings: counts
                .into_iter()
                .map(|(name, count)| (name.to_owned(), count.to_string()))
                .collect_tree(),
            note: join_sentences([&*note, &*describe_inactive(&query).unwrap_or_default()]),
            facts: None,
            ring: query.ring.as_deref().map(ring_to_json),
        })
    }

    /// Gives the query this cluster, except for the settings that the user states.
    pub fn apply(&self, query: &mut WhatIfQuery, stated: &[(String, String)]) -> Result<(), ReadingError> {
        let mut cluster = self.settings.clone();
        cluster.extend(self.fitting_streams(query.number_value("streams")));
        cluster.extend(stated.iter().cloned());
        if self.facts.is_some() {
            query.further.clear();
        }
        let refused = query.take_cluster(&cluster);
        query.source = ClusterSource::Files;
        query.finding = self.finding().cloned();
        query.outline = self.outline().cloned().map(Arc::new);
        if refused.is_empty() { Ok(()) } else { Err(ReadingError::Refused(refused)) }
    }

    /// The cluster as a link has it: with the worst of what the files leave open, and none of their text.
    pub(crate) fn to_facts(&self) -> ClusterFacts {
        read_facts(&self.settings).unwrap_or(ClusterFacts::BLANK)
    }

    /// The cluster in its written form, as a query string.
    pub fn to_query_string(&self) -> String {
        query::encode(self.settings.iter().map(|(name, value)| (&**name, &**value)))
    }

    /// What stops Loki or its requests.
    pub fn finding(&self) -> Option<&FindingWords> {
        Some(&self.facts.as_ref()?.stopped_by.as_ref()?.words)
    }

    /// An example's streams must not exceed the user's own limit.
    pub(crate) fn fitting_streams(&self, streams: usize) -> Option<(String, String)> {
        let limit = self.facts.as_ref()?.stream_limit.known()?;
        (1..streams).contains(&limit).then(|| ("streams".to_owned(), (limit * 4 / 5).max(1).to_string()))
    }
}

/// `None` unless the files are manifests. Beside Helm values, a manifest is more likely a patch.
pub fn read_manifests_of(files: &[(&str, &str)]) -> Option<ClusterFacts> {
    let mut facts = read_manifests(files)?;
    if files.iter().any(|(_, text)| Part::read(text).is_some_and(|part| part.is_of_helm())) {
        return None;
    }
    // The rules for Loki's own settings say what else stops it.
    facts.stopped_by = facts.stopped_by.or_else(|| read_as_setup(files)?.stopped_by);
    Some(facts)
}

/// Reads the files as `config` does, and leaves out those that it refuses.
fn read_as_setup(files: &[(&str, &str)]) -> Option<ClusterFacts> {
    let setup: Vec<_> = files.iter().filter_map(|(name, text)| SetupFile::read(name, text).ok()).collect();
    read_setup(&setup).facts
}

/// Sets a parameter for the user, after which it is neither a default nor unknown.
pub fn state_setting(query: &mut WhatIfQuery, name: &str, value: &str) -> Result<(), WhatifError> {
    query.change(name, value)?;
    query.settle(name);
    Ok(())
}

/// Without a time, a new schema period has a placeholder for its day.
pub const fn set_time(query: &mut WhatIfQuery, now: WallTime) {
    query.now = Some(now);
}

/// A note on the defaults and the caveats, and the settings that are still open.
pub fn describe_sources(query: &WhatIfQuery) -> (String, Vec<OpenQuestion>) {
    (query.describe_sources(), query.open_questions())
}

/// The response to a worker's request `read`.
pub(crate) fn read_cluster(text: &str) -> Result<Value, ReadingError> {
    let reading = ClusterReading::of_files(&[(PASTED_NAME, &restore_indent(text))])?;
    let mut query = WhatIfQuery::blank_comparison();
    query.take_cluster(&reading.settings);
    let settings: Map<_, _> =
        reading.settings.iter().map(|(name, value)| (name.clone(), number_or_string(value))).collect_tree();
    let note = join_sentences([&*reading.note, &*query.describe_sources()]);
    Ok(json!({ "settings": settings, "note": note, "ring": reading.ring, "unknown": query.open_questions() }))
}

/// No question asks for it, and the answer takes the worst.
fn describe_unknown_minio(facts: &ClusterFacts) -> String {
    match &facts.minio {
        Fact::Unknown(reason, candidates)
            if candidates.len() > 1 && candidates.contains(&Minio::Ephemeral) =>
        {
            format!("The chunks are taken to be in a MinIO without a volume, but {reason}.")
        }
        _ => String::new(),
    }
}

fn describe_facts(facts: &ClusterFacts) -> String {
    let mut sentences = vec![match facts.files.charts[..] {
        _ if !facts.files.workloads.is_empty() => {
            format!("Read as manifests, with ingesters in the {}.", format_list(&facts.files.workloads))
        }
        [] if facts.platform.as_read() == Some(InstallMethod::Compose) => {
            let launcher = facts.files.outline.as_ref().and_then(Outline::launcher);
            let owner =
                if launcher.is_some_and(|it| it.uses_config_of_image) { "the image’s own" } else { "its" };
            format!("Read as a Compose file, with {owner} configuration of Loki.")
        }
        [] => "Read as Loki’s own configuration, without a chart’s defaults.".to_owned(),
        [chart] if chart.is_retired => {
            format!(
                "Read as values of the chart {}, which is retired, with the defaults of version {}.",
                chart.name, chart.version
            )
        }
        [chart] => format!("Read as values of chart {}.", chart.version),
        [.., last] if last.is_retired => {
            format!("Read as values of the chart loki, or of the retired {}.", last.name)
        }
        [first, .., last] => {
            format!("Read as values of any chart from {} to {}.", first.version, last.version)
        }
    }];
    if facts.files.has_old_chunks_on_disk && facts.durability.storage() == Fact::ABSENT {
        sentences.push(
            "Your last schema period uses a bucket, but the logs from before it are on the disk.".to_owned(),
        );
    }
    if facts.files.layers.len() > 1 {
        sentences.push(format!("Merged: {}.", facts.files.layers.join(", then ")));
    }
    if !facts.unread.is_empty() {
        sentences.push(facts.describe_leftovers());
        if facts.unread.iter().any(|leftover| matches!(leftover, Leftover::Input(_)))
            && facts.files.workloads.is_empty()
            && !facts.files.charts.is_empty()
        {
            let tool = facts.files.outline.as_ref().map(Outline::tool).unwrap_or_default();
            sentences.push(format!("For an exact answer, use the output of “{}”.", tool.manifests_command()));
        }
    }
    if !facts.files.skipped.is_empty() {
        sentences.push(format!(
            "Skipped, as they don’t change Loki: {}.",
            format_short_list(&facts.files.skipped, 5)
        ));
    }
    let open = list_unknown(facts)
        .into_iter()
        .map(|(name, _)| name)
        .chain(facts.has_own_strategy().then_some("how"));
    let mut remaining: Vec<_> =
        open.filter_map(|name| Some((name, facts.get(name).reason()?.clone()))).collect();
    while let Some((_, reason)) = remaining.first().cloned() {
        let same = remaining.extract_if(.., |(_, other)| *other == reason);
        let names: Vec<_> = same.map(|(name, _)| name_setting(name)).collect();
        sentences.push(format!("For {}, {reason}.", format_list(&names)));
        if reason == Reason::Chart {
            sentences.push("A comment such as “# helm.sh/chart: loki-6.55.0” settles that.".to_owned());
        }
    }
    sentences.join(" ")
}

/// Gives the first line the indent that a selection with the mouse leaves out.
pub(crate) fn restore_indent(text: &str) -> String {
    let lines: Vec<_> = text.lines().collect();
    let has_value =
        |line: &str| line.split_once(": ").is_some_and(|(_, value)| value.starts_with(char::is_alphanumeric));
    let indent = match lines.split_first() {
        Some((first, rest)) if has_value(first) && !first.starts_with(' ') => {
            rest.iter().filter_map(|line| line.find(|c| c != ' ')).min().unwrap_or(0)
        }
        _ => 0,
    };
    " ".repeat(indent) + text
}
