//! Derives the table of facts by rendering the chart's releases with one key changed at a time.
//!
//! Rendering every key of every release would take days. So a section is only split into its keys if changing
//! all of them has an effect that needs a closer look, and a key is only rendered in the releases at which its
//! effect changes, which are found by bisection.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use ringside_cluster::version::Version;
use ringside_config::ConfigError;
use serde_json::{Value, json};

use super::probe::{Filler, base_values, changed, get, keys_below, merge, nest, switched};
use crate::kubernetes::observation::{Variation, observe, parse_values};
use crate::values::facts::{
    ChartFacts, Effect, IMAGE_TAG_KEY, Layout, OTHER_KEYS, SWITCHES, Span, SpansByKey, key_and_sections,
};

/// Sections that stay unknown: the mode, which the plan reads itself; subcharts and tests, which aren't
/// rendered; and parts that one changed key doesn't bring to light.
const SKIPPED_SECTIONS: [&str; 10] = [
    "adminApi",
    "deploymentMode",
    "enterprise",
    "enterpriseGateway",
    "minio",
    "networkPolicy",
    "rollout_operator",
    "route",
    "tableManager",
    "test",
];
/// Components of the distributed mode that only run with keys of other sections. They stay unknown there.
const OPTIONAL_COMPONENTS: [&str; 6] = [
    "bloomBuilder",
    "bloomCompactor",
    "bloomGateway",
    "bloomPlanner",
    "overridesExporter",
    "patternIngester",
];
/// Bisection misses an effect that changes and changes back, so this release, which many clusters run, is
/// always rendered.
const CHECKPOINT: Version = Version::new(6, 55, 0);
const FIRST_DISTRIBUTED: Version = Version::new(6, 0, 0);
const MAX_DEFAULT_LEN: usize = 40;

/// One release of the chart.
#[derive(Debug)]
pub struct ChartRelease {
    version: Version,
    app_version: String,
    defaults: Value,
    /// The messages with which its templates refuse values.
    checks: BTreeSet<String>,
    sections: Vec<String>,
}

impl ChartRelease {
    /// Reads a release from its Chart.yaml, its values.yaml and the text of all its templates. `None` for a
    /// prerelease.
    pub fn parse(chart: &str, values: &str, templates: &str) -> Result<Option<Self>, ConfigError> {
        let (chart, defaults) = (parse_values(chart)?, parse_values(values)?);
        let calls = ["fail ", "required "].into_iter().flat_map(|call| templates.split(call).skip(1));
        let messages =
            calls.filter_map(|rest| rest.trim_start_matches("(printf ").strip_prefix('"')?.split('"').next());
        let named = [templates, values].into_iter().flat_map(|text| text.split("Values.").skip(1));
        let named = named.filter_map(|rest| rest.split(|c: char| !c.is_alphanumeric() && c != '_').next());
        let subcharts =
            chart["dependencies"].as_array().into_iter().flatten().filter_map(|it| it["name"].as_str());
        let sections = named.chain(subcharts).map(str::to_owned).chain(keys_below(&defaults, "")).collect();
        Ok(chart["version"].as_str().and_then(Version::parse).map(|version| Self {
            version,
            app_version: chart["appVersion"].as_str().unwrap_or_default().to_owned(),
            defaults,
            sections,
            checks: messages.map(str::to_owned).collect(),
        }))
    }

    pub fn version(&self) -> String {
        self.version.to_string()
    }

    fn default_text(&self, key: &str) -> Option<String> {
        match get(&self.defaults, key)? {
            Value::Null if key == IMAGE_TAG_KEY => Some(self.app_version.clone()),
            Value::String(text) => Some(text.clone()).filter(|text| text.len() <= MAX_DEFAULT_LEN),
            scalar @ (Value::Bool(_) | Value::Number(_)) => Some(scalar.to_string()),
            _ => None,
        }
    }
}

/// Gives the manifests of a release for some values, or `None` if Helm refuses them.
type Render<'a> = &'a (dyn Fn(&ChartRelease, &str) -> Option<String> + Sync);

/// Returns the table as JSON.
pub fn derive_chart_facts(mut releases: Vec<ChartRelease>, render: Render<'_>) -> serde_json::Result<String> {
    releases.sort_by_key(|release| release.version);
    let adds_check = |pair: &&[ChartRelease]| !pair[1].checks.is_subset(&pair[0].checks);
    let mut facts = ChartFacts {
        releases: releases.iter().map(|release| release.version).collect(),
        new_checks: releases.windows(2).filter(adds_check).map(|pair| pair[1].version).collect(),
        sections: releases.iter().flat_map(|release| release.sections.clone()).collect(),
        ..ChartFacts::default()
    };
    let distributed = &releases[releases.partition_point(|release| release.version < FIRST_DISTRIBUTED)..];
    let layouts = [
        (Layout::Monolithic, &releases[..]),
        (Layout::SimpleScalable, &releases[..]),
        (Layout::Distributed, distributed),
        (Layout::DistributedWithoutZones, distributed),
    ];
    std::thread::scope(|scope| {
        for (layout, thread) in layouts.map(|it| (it.0, scope.spawn(move || Prober::run(it.0, it.1, render))))
        {
            let (upgrades, effects) = thread.join().expect("probing doesn’t panic");
            facts.upgrades.insert(layout, upgrades);
            facts.effects.insert(layout, effects);
        }
    });
    for key in facts.effects.values().flat_map(BTreeMap::keys).map(String::as_str).chain([IMAGE_TAG_KEY]) {
        let spans = to_spans(releases.iter().map(|release| (release.version, release.default_text(key))));
        facts.defaults.extend((!spans.is_empty()).then(|| (key.to_owned(), spans)));
    }
    Ok(to_json_lines(&serde_json::to_value(facts)?) + "\n")
}

/// What rendering says about a key.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Finding {
    /// The effect holds for everything below the key.
    Settled(Effect),
    /// Its keys need a look of their own.
    Split,
    /// The release doesn't have the key.
    Absent,
}

/// Derives the facts of one layout.
struct Prober<'a> {
    layout: Layout,
    releases: &'a [ChartRelease],
    render: Render<'a>,
    /// For each release, its defaults with the layout's values.
    values: Vec<Value>,
    /// The manifests before a change, by release and values.
    baselines: BTreeMap<(usize, String), Option<String>>,
    effects: SpansByKey<Effect>,
}

impl<'a> Prober<'a> {
    /// The effects of the upgrades, and of the keys.
    fn run(
        layout: Layout,
        releases: &'a [ChartRelease],
        render: Render<'a>,
    ) -> (Vec<Span<Effect>>, SpansByKey<Effect>) {
        let base = base_values(layout);
        let mut values: Vec<_> = releases.iter().map(|release| release.defaults.clone()).collect();
        values.iter_mut().for_each(|values| merge(values, &base));
        let mut prober = Self { layout, releases, render, values, baselines: [].into(), effects: [].into() };
        let upgrades = to_spans((1..releases.len()).map(|index| {
            let manifests = prober.baseline(index - 1, &base).zip(prober.baseline(index, &base));
            let effect = manifests.map(|(old, new)| observe(&old, &new, Variation::Release));
            (releases[index].version, effect.map(|effect| effect.unwrap_or(Effect::Nothing)))
        }));
        prober.probe_section("", (0..releases.len()).collect());
        (upgrades, prober.effects)
    }

    fn baseline(&mut self, index: usize, values: &Value) -> Option<String> {
        let (release, render) = (&self.releases[index], self.render);
        let entry = self.baselines.entry((index, values.to_string()));
        entry.or_insert_with_key(|(_, values)| render(release, values)).clone()
    }

    /// Records the facts of the keys below `section`, in the releases with these indices.
    fn probe_section(&mut self, section: &str, indices: Vec<usize>) {
        let mut releases_by_key = BTreeMap::<String, Vec<usize>>::new();
        for index in indices {
            for key in keys_below(&self.values[index], section) {
                releases_by_key.entry(key).or_default().push(index);
            }
        }
        releases_by_key.retain(|key, _| self.is_probed(key));
        for (key, indices) in releases_by_key {
            let mut findings = BTreeMap::new();
            let is_adjacent = |a: &usize, b: &usize| a + 1 == *b;
            for run in indices.chunk_by(is_adjacent) {
                self.bisect(&key, run[0]..=run[run.len() - 1], &mut findings);
            }
            let spans =
                to_spans(self.releases.iter().enumerate().map(
                    |(index, release)| match findings.get(&index) {
                        Some(Finding::Settled(effect)) => (release.version, Some(effect.clone())),
                        _ => (release.version, None),
                    },
                ));
            self.effects.extend((!spans.is_empty()).then(|| (key.clone(), spans)));
            findings.retain(|_, finding| *finding == Finding::Split);
            self.probe_section(&key, findings.into_keys().collect());
        }
    }

    fn is_probed(&self, key: &str) -> bool {
        let is_optional = self.layout == Layout::Distributed && OPTIONAL_COMPONENTS.contains(&key);
        self.layout.for_key(key) == self.layout && !SKIPPED_SECTIONS.contains(&key) && !is_optional
    }

    fn bisect(&mut self, key: &str, range: RangeInclusive<usize>, findings: &mut BTreeMap<usize, Finding>) {
        let (first, last) = range.into_inner();
        let [start, end] =
            [first, last].map(|index| findings.entry(index).or_insert_with(|| self.find(key, index)).clone());
        let checkpoint = (first + 1..last).find(|index| self.releases[*index].version == CHECKPOINT);
        if start == end && checkpoint.is_none() {
            findings.extend((first..last).map(|index| (index, start.clone())));
        } else if last - first > 1 {
            let middle = checkpoint.unwrap_or(first.midpoint(last));
            self.bisect(key, first..=middle, findings);
            self.bisect(key, middle..=last, findings);
        }
    }

    fn find(&mut self, key: &str, index: usize) -> Finding {
        let is_top_level = !key.contains('.');
        let can_split = !keys_below(&self.values[index], key).is_empty();
        match self.observe_key(key, index) {
            // The chart only reads the keys that it lists.
            None if key.ends_with(OTHER_KEYS) => Finding::Absent,
            // A component that the mode doesn't deploy.
            None if is_top_level => Finding::Settled(Effect::Nothing),
            // These objects are only rendered in a cluster that has their CRDs.
            None if key.starts_with("monitoring.") => Finding::Settled(Effect::Nothing),
            // It may count with other values, as the settings of one kind of storage do.
            None => Finding::Settled(Effect::Unclear),
            Some(Effect::Restarts(_) | Effect::RestartsAll) if is_top_level && can_split => Finding::Split,
            Some(Effect::Unclear | Effect::Refused(_)) if can_split => Finding::Split,
            Some(effect) => Finding::Settled(effect),
        }
    }

    /// The strongest effect of changing `key` and everything below it; `None` if the manifests stay the same.
    fn observe_key(&mut self, key: &str, index: usize) -> Option<Effect> {
        let mut base = base_values(self.layout);
        let switches = key_and_sections(key)
            .skip(1)
            .flat_map(|section| SWITCHES.map(|name| format!("{section}.{name}")));
        for switch in
            switches.filter(|switch| switch != key && get(&self.values[index], switch) == Some(&json!(false)))
        {
            merge(&mut base, &nest(&switch, json!(true)));
        }
        let Some(before) = self.baseline(index, &base) else { return Some(Effect::Unclear) };
        let value = get(&self.values[index], key).unwrap_or(&Value::Null);
        let variation = if key.ends_with(".replicas") { Variation::Replicas } else { Variation::Value };
        let render = |new_value: Value| {
            let mut values = base.clone();
            merge(&mut values, &nest(&key.replace(OTHER_KEYS, "probe"), new_value));
            (self.render)(&self.releases[index], &values.to_string())
        };
        let effect = |after: Option<String>| {
            after.map_or(Some(Effect::Unclear), |after| observe(&before, &after, variation))
        };
        let mut variants = [Filler::Usual, Filler::Other].map(|filler| changed(value, filler)).to_vec();
        variants.dedup();
        if let Some(switches) = switched(value, true) {
            variants.iter_mut().for_each(|variant| merge(variant, &switches));
        }
        let when_changed = effect(variants.into_iter().find_map(render));
        let needs_more = when_changed < Some(Effect::Unclear);
        let when_off =
            switched(value, false).filter(|_| needs_more).and_then(|switches| effect(render(switches)));
        when_changed.into_iter().chain(when_off).reduce(Effect::union)
    }
}

/// Joins adjacent releases that have the same value.
fn to_spans<T: PartialEq + Clone>(values: impl Iterator<Item = (Version, Option<T>)>) -> Vec<Span<T>> {
    let values: Vec<_> = values.collect();
    let runs = values.chunk_by(|a, b| a.1 == b.1);
    runs.filter_map(|run| Some(Span(run[0].0, run[run.len() - 1].0, run[0].1.clone()?))).collect()
}

/// JSON with a line for each key, so that the diff of a new release can be read.
fn to_json_lines(value: &Value) -> String {
    let Some(entries) = value.as_object() else { return value.to_string() };
    let lines = entries.iter().map(|(key, value)| format!("{}:{}", json!(key), to_json_lines(value)));
    format!("{{\n{}\n}}", lines.collect::<Vec<_>>().join(",\n"))
}
