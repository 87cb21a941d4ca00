//! The one reader of `ClusterFacts`. It reads the merged values for every chart that fits them. A fact on which
//! those charts differ is unknown.

mod background;
mod charts;
pub(super) mod effective;
mod installation;
mod leftovers;
mod lookup;
pub(super) mod outline;
mod path;
pub(crate) mod periods;
mod pods;
mod probes;
mod process;
pub(crate) mod requirements;
pub(crate) mod retention;
pub(super) mod settings;
pub(super) mod storage;
pub(crate) mod store_users;
mod tuning;
mod volumes;

use std::time::Duration;

use charts::{Deployment, Fit, is_excerpt, stated_mode};
use effective::Settings;
use lookup::{Deployer, Reader, to_fact};
use process::read_with;
use ringside_cluster::facts::{
    ChartId, ClaimDeletion, ClusterFacts, Durability, Fact, FileFacts, Leftover, Mode, OTHER_TARGETS, Reason,
    Update,
};
use ringside_cluster::version::Version;
use ringside_engine::base::go::duration;
use ringside_engine::dskit::settings::RINGS;
use ringside_engine::sim::Target;
use storage::{StorageFacts, UnwritableFolder};

use super::helm::{self, retired};
use super::layout::list_groups;
use super::source::file::ConfigFile;
use super::{ConfigFlavour, ConfigValue, Topology, ValueOrigin};

pub(super) const QUERY_WINDOW_KEY: &str = "querier.query_ingesters_within";

/// `None` if the file is for another product, or for a chart whose keys aren't known.
pub(super) fn read_facts(file: &ConfigFile<'_>) -> Option<ClusterFacts> {
    let mut facts = match (file.flavour, file.retired_chart) {
        (ConfigFlavour::Sibling(_), _) => return None,
        (ConfigFlavour::Helm, _) if file.chart.is_foreign() => return None,
        (ConfigFlavour::Helm, _) => read_for_any_chart(file)?,
        (_, Some(chart)) if file.chart_values.is_some() => read_retired(file, chart),
        _ => read_configuration(file),
    };
    for unread in &file.layering.unread {
        facts.add_unread(unread.name.clone(), unread.is_on_top);
    }
    for name in &file.layering.unused {
        facts.add_unread(name.clone(), true);
    }
    if file.tree.has_template_branches {
        facts.add_unread("the lines with templates".to_owned(), true);
    }
    // Values that were named and not read may well be the base.
    if file.lacks_base() && file.layering.unread.is_empty() && file.layering.unused.is_empty() {
        facts.add_leftovers([Leftover::MissingBase]);
    }
    facts.files.unattended = background::find_unattended(file);
    facts.files.first_valid_day = requirements::read_first_valid_day(file);
    facts.files.outline = outline::make_outline(file, &facts);
    Some(facts)
}

/// A folder to which Loki can't write, with any chart that fits.
pub(super) fn find_unwritable(file: &ConfigFile<'_>, facts: &ClusterFacts) -> Option<UnwritableFolder> {
    if facts.files.charts.is_empty() {
        return read_storage(file).unwritable;
    }
    let mode = facts.mode.as_read()?;
    let in_chart = |chart: &ChartId| {
        let deployer = if chart.is_retired {
            Deployer::Retired(file.retired_chart?, chart.version)
        } else {
            Deployer::Chart(chart.version)
        };
        read_with(file, deployer, mode, |reader| reader.storage().unwritable)
    };
    facts.files.charts.iter().map(in_chart).collect::<Option<Vec<_>>>()?.pop()
}

/// Whether the ingesters get `-config.expand-env`, for each chart that fits. Empty if their flags aren't known.
pub(super) fn read_env_expansion(file: &ConfigFile<'_>, facts: &ClusterFacts) -> Vec<bool> {
    const DEFAULT_SINCE: Version = Version::new(13, 1, 0);

    let to_deployer = |chart: &ChartId| match file.retired_chart {
        Some(retired) => Deployer::Retired(retired, chart.version),
        None => Deployer::Chart(chart.version),
    };
    let mut deployers: Vec<_> = facts.files.charts.iter().map(to_deployer).collect();
    // An image of the user's own may have the flag in its command.
    let has_command = file.startup.flags.contains_key("config.file") || file.startup.has_all_mounts;
    if file.startup.launcher_text.is_some() && has_command {
        deployers.push(Deployer::Other);
    }

    let expands = |deployer| {
        read_with(file, deployer, facts.mode.assumed()?, |reader| {
            reader.pod_list("extraArgs").ok()?;
            Some(match reader.flag("config.expand-env").ok()? {
                Some(flag) => flag.value != "false",
                None => reader.is_chart_since(DEFAULT_SINCE),
            })
        })
    };
    deployers.into_iter().filter_map(expands).collect()
}

/// How far back queries ask the ingesters, with the line that sets it. `None` if they always ask, or if it isn't known.
pub(super) fn read_query_window(file: &ConfigFile<'_>) -> Option<(Duration, Option<usize>)> {
    const DEFAULT: Duration = Duration::from_secs(3 * 3_600);

    let (deployer, mode) = find_likeliest_deployer(file);
    read_with(file, deployer, mode, |reader| {
        // That setting takes the place of the usual one.
        if reader
            .setting("ingester.query_store_max_look_back_period")
            .ok()?
            .is_some_and(|it| !matches!(&*it.value, "0" | "0s"))
        {
            return None;
        }
        let window =
            reader.parsed_setting(QUERY_WINDOW_KEY, |text| duration::parse(text).ok(), DEFAULT).ok()?;
        (!window.value.is_zero()).then_some((window.value, window.line))
    })
}

/// For Loki's own configuration, with the flags and the mounts of its `startup`.
pub(super) fn read_storage(file: &ConfigFile<'_>) -> StorageFacts {
    read_with(file, Deployer::Other, Mode::SingleBinary, |reader| reader.storage())
}

/// The same for all facts that its settings decide.
pub(super) fn read_setting_facts(file: &ConfigFile<'_>) -> ClusterFacts {
    read_with(file, Deployer::Other, Mode::SingleBinary, |reader| reader.setting_facts(None))
}

/// What starts Loki with the one chart version that the file is taken to be for, and in which mode.
fn find_likeliest_deployer(file: &ConfigFile<'_>) -> (Deployer, Mode) {
    match (&file.topology, file.retired_chart) {
        (Some(topology), _) => {
            let mut mode =
                Mode::ALL.into_iter().find(|mode| topology.ingesters_key.starts_with(mode.component()));

            // An excerpt often leaves out the mode, and only has the section of its pods.
            let has_section = |mode: &Mode| file.entry_at(mode.component()).is_some();
            if topology.mode_line.is_none() && file.chart.version.is_none() {
                mode = mode.into_iter().chain(Mode::ALL).find(has_section).or(mode);
            }
            (Deployer::Chart(file.chart_version), mode.unwrap_or(Mode::SingleBinary))
        }
        (None, Some(chart)) if file.chart_values.is_some() => {
            (Deployer::Retired(chart, chart.last_version), chart.mode)
        }
        _ => (Deployer::Other, Mode::SingleBinary),
    }
}

/// The settings of all rings.
pub(super) fn read_settings(file: &ConfigFile<'_>) -> Settings {
    let topology = file.topology.as_ref();
    let (deployer, mode) = find_likeliest_deployer(file);
    let mut settings = read_with(file, deployer, mode, |reader| effective::resolve(reader, topology, &RINGS));
    if file.is_partial {
        // Of what a retired chart writes, only the ingesters' part is known.
        let others = settings.values.iter_mut().filter(|it| !it.key.starts_with("ingester."));
        others.filter(|it| it.origin == ValueOrigin::Default).for_each(|it| it.value = ConfigValue::Unknown);
    }
    settings
}

fn read_configuration(file: &ConfigFile<'_>) -> ClusterFacts {
    let own_target = file.tree.text_at(file.root, "target");
    let target = file.startup.ingester_target.as_deref().or(own_target).unwrap_or("all");
    let mode = match target.split(',').next() {
        Some("all") => Mode::SingleBinary,
        Some("read" | "write" | "backend") => Mode::SimpleScalable,
        _ => Mode::Distributed,
    };
    read_with(file, Deployer::Other, mode, |reader| reader.facts(None))
}

fn read_retired(file: &ConfigFile<'_>, chart: &'static retired::RetiredChart) -> ClusterFacts {
    let version = file.chart.range.max.min(chart.last_version);
    read_with(file, Deployer::Retired(chart, version), chart.mode, |reader| reader.facts(None))
}

fn read_for_any_chart(file: &ConfigFile<'_>) -> Option<ClusterFacts> {
    let values = file.values();
    let mut readings: Vec<_> =
        file.list_fitting_charts().into_iter().filter_map(|version| read_for_chart(file, version)).collect();

    let may_be_retired = is_excerpt(file) && file.chart.name.is_none() && !helm::has_current_keys(values);
    if may_be_retired && stated_mode(values) == Some(Mode::Distributed) {
        readings.push(read_retired(file, &retired::DISTRIBUTED));
        let fit = |facts: &ClusterFacts| {
            Fit::new(values, facts.mode.candidates(), facts.ingesters.known(), || {
                facts.replication_factor.known()
            })
        };
        let best = readings.iter().map(fit).max()?;
        readings.retain(|facts| fit(facts) == best);
    }
    combine(readings, &Reason::Chart)
}

pub(super) fn read_for_chart(file: &ConfigFile<'_>, version: Version) -> Option<ClusterFacts> {
    let Deployment { topology, modes, doubt } = Deployment::new(file, version);
    let read = |mode| read_with(file, Deployer::Chart(version), mode, |reader| reader.facts(Some(&topology)));
    combine(modes.into_iter().map(read).collect(), &doubt)
}

fn combine(readings: Vec<ClusterFacts>, reason: &Reason) -> Option<ClusterFacts> {
    readings.into_iter().reduce(|mut combined, other| {
        combined.widen(&other, reason);
        combined
    })
}

fn count_pods(topology: Option<&Topology>, target: Target) -> Fact<usize> {
    let pods = topology.and_then(|topology| topology.pods.iter().find(|pods| pods.target == target));
    match pods.and_then(|pods| pods.count) {
        Some(count @ 1..) => Fact::Stated(count, None),
        _ => Fact::ABSENT,
    }
}

impl Reader<'_> {
    fn facts(self, topology: Option<&Topology>) -> ClusterFacts {
        let settings = self.setting_facts(topology);
        let chart = match self.deployer {
            Deployer::Chart(version) => Some(ChartId { name: "loki", version, is_retired: false }),
            Deployer::Retired(chart, version) => {
                Some(ChartId { name: chart.name, version, is_retired: true })
            }
            Deployer::Other => None,
        };
        let update = to_fact(self.update(), &[]);
        let deletions =
            [false, true].map(|deletes| ClaimDeletion { when_deleted: deletes, when_scaled: deletes });
        let ingesters = self.ingesters(topology, &settings.ring_store);
        let budget = match (ingesters.assumed(), ingesters.reason()) {
            (Some(pods), _) => self.disruption_budget(pods),
            (None, reason) => Err(reason.cloned().unwrap_or(Reason::NotInFiles)),
        };
        let storage = self.storage();
        let mut facts = ClusterFacts {
            platform: self.platform(),
            recovery: self.recovery(),
            newer: Fact::Default(self.newer()),
            gateway_pods: to_fact(self.gateway_pods(), &[]),
            disruption_budget: to_fact(budget, &[]),
            chart: chart.map_or(Fact::ABSENT, |chart| Fact::Default(chart.family())),
            mode: match topology.and_then(|topology| topology.mode_line) {
                None => Fact::Default(self.mode),
                line => Fact::Stated(self.mode, line),
            },
            machines: self.machines(&ingesters),
            ingesters,
            zones: to_fact(self.zones(&settings.zone_awareness), &[0, 3]),
            unread: self.leftovers(&storage),
            durability: Durability {
                flush_on_shutdown: self.with_flush_hooks(&settings.durability.flush_on_shutdown),
                grace_secs: to_fact(self.grace_secs(), &[]),
                ..ClusterFacts::BLANK.durability
            },
            is_pinned: self.is_pinned(),
            minio: storage.minio.clone(),
            claim_deletion: to_fact(self.claim_deletion(), &deletions),
            update: update.clone(),
            zone_percent: to_fact(self.zone_percent(), &[]),
            is_manual: update.map(&|update| update == Update::OneAtATime),
            readiness_delay_secs: to_fact(self.readiness_delay_secs(), &[]),
            liveness_limit_secs: to_fact(self.liveness_limit_secs(), &[]),
            zone_awareness: ClusterFacts::BLANK.zone_awareness,
            unregisters: match &settings.unregisters {
                Fact::Default(_) | Fact::Unknown(Reason::NotInFiles, _) => Fact::ABSENT,
                given => given.clone(),
            },
            other_pods: OTHER_TARGETS.map(|target| {
                self.count_retired_pods(target).unwrap_or_else(|| count_pods(topology, target))
            }),
            lists_unready_pods: to_fact(self.lists_unready_pods(), &[true, false]),

            files: FileFacts {
                charts: Vec::from_iter(chart),
                layers: self.file.layering.files.clone(),
                skipped: self.file.layering.skipped.clone(),
                groups: topology.map(list_groups).unwrap_or_default(),
                has_old_chunks_on_disk: storage.has_old_chunks_on_disk,
                ..self.storage_details()
            },
            ..settings
        };
        storage.add_to(&mut facts);
        self.add_request_path(&mut facts);
        facts
    }
}
