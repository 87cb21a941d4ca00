//! The `ring` command: diagnoses saved ring responses, and prints their instances as tables, JSON or SVG.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use partitions::PartitionsCopy;
use ringside_cluster::endpoints::response;
use ringside_cluster::endpoints::ring::RingPage;
use ringside_cluster::pasted::{self, ProcessPages};
use ringside_cluster::{pod_list, recording};
use ringside_doctor::input::kind::InputKind;
use ringside_doctor::rings::{ProcessEvidence, RingAssumptions};
use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;
use ringside_draw::svg::{self, SvgColours};
use ringside_draw::{RealRingDiagram, RealRingFocus, palette};
use ringside_engine::base::document::{Document, DocumentWriter as _};
use ringside_engine::base::go::strconv::format_3g;
use ringside_engine::base::table::Table;
use ringside_engine::base::time::{WallTime, format_age};
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::Ring;
use ringside_engine::loki::tally::{InstanceStats, RingStats};
use serde_json::{Value, json};

use super::gather::{CheckInputs, begins_like_page};
use super::live::LiveCluster;
use super::report;
use crate::CommandOutcome;
use crate::input::{self, InputError, Limit, RingSettingsArgs};
use crate::remote::{HttpArgs, Snapshot, is_address, parse_timeout};

mod members;
pub(crate) mod partitions;

/// Show the instances of a ring as one or more processes see them, and whether the ring is healthy. With Kafka, also
/// show its partitions.
#[derive(Args)]
pub(crate) struct RingCommand {
    /// Ring pages, ideally from every process, folders with them, addresses such as loki-0:3100, or `-` for standard
    /// input
    #[arg(value_name = "FILE|DIR|URL", required = true)]
    inputs: Vec<PathBuf>,
    #[command(flatten)]
    settings: RingSettingsArgs,
    /// Print one JSON object
    #[arg(long)]
    json: bool,
    /// Print a diagram as SVG: of the partitions if there are any, else of the first ring
    #[arg(long, conflicts_with = "json")]
    svg: bool,
    /// The time limit of each request
    #[arg(long, value_name = "DURATION", default_value = "5s", value_parser = parse_timeout)]
    timeout: Duration,
    #[command(flatten)]
    http: HttpArgs,
}

/// One process's copy of a ring.
struct RingCopy<'w> {
    source_name: &'w str,
    /// `None` if it is unknown which of Loki's rings this is.
    kind: Option<RingKind>,
    ring: Ring,
    /// The time at which the ring is evaluated.
    now: WallTime,
    stats: RingStats,
    /// Without tokens, the shares of the ring and the outcome of lookups are unknown.
    has_tokens: bool,
}

impl RingCommand {
    pub(crate) fn run(&self) -> Result<(Document, CommandOutcome), InputError> {
        let snapshot = self.read_addresses()?;
        let CheckInputs { cluster_inputs: mut inputs, mut unusable, .. } =
            CheckInputs::of_snapshot(&snapshot);
        // Otherwise the diagnosis names what couldn't be read.
        if inputs.is_empty() && !unusable.is_empty() {
            return Err(unusable.swap_remove(0));
        }
        for path in self.inputs.iter().filter(|path| !path.to_str().is_some_and(is_address)) {
            if path.is_dir() {
                for file in input::list_files(path)? {
                    // A folder may contain unrelated files, so other errors are ignored.
                    match input::read(&file, Limit::Ring) {
                        Ok(text) => _ = inputs.add_page(&input::display_name(&file), &text),
                        Err(error @ InputError::TooLarge { .. }) if begins_like_page(&file) => {
                            return Err(error);
                        }
                        Err(_) => {}
                    }
                }
                continue;
            }
            let (name, text) = (input::display_name(path), input::read(path, Limit::Recording)?);
            if recording::looks_like_recording(&text) {
                inputs.add_page(&name, &text).map_err(|error| InputError::unusable(name, error))?;
                continue;
            }
            let pages = match pasted::parse(&text) {
                Err(error)
                    if response::split_responses(&text).nth(1).is_none()
                        && pod_list::parse(&text).is_none() =>
                {
                    let error = InputError::unusable(name, error);
                    return Err(input::wrong_command_or(path, &text, Ok(InputKind::Page), error));
                }
                pages => pages.unwrap_or_default(),
            };
            // `/metrics` lists no instances, so a single metrics file gets the output of `check` instead.
            if let (ProcessPages { metrics: Some(_), .. }, [_], false) = (&pages, &self.inputs[..], self.json)
            {
                return report::report_for_page(&name, &text);
            }
            inputs.add_page(&name, &text).map_err(|error| InputError::unusable(name, error))?;
        }
        for pages in inputs.witnesses.iter_mut().filter_map(|source| source.answer.as_mut().ok()) {
            self.settings.set_evaluation_time(pages);
        }
        let assumptions = self.settings.override_assumptions(inputs.assumptions());
        let sources = inputs.witnesses.clone();
        let copies: Vec<_> = sources.iter().flat_map(|source| ring_copies(source, &assumptions)).collect();
        let (partitions, memberlists) =
            (PartitionsCopy::from_sources(&sources, &copies), members::memberlist_pages(&sources));
        let (result, steps) = inputs.check(&assumptions);
        let mut diagnosis = result.situation;
        if let Some(obstacle) = &snapshot.obstacle {
            diagnosis.add_obstacle(&obstacle.headline, &obstacle.step);
        }
        let text = if self.json {
            let mut output = report::diagnosis_json(&diagnosis);
            output["pages"] = copies.iter().map(RingCopy::to_json).collect();
            output["partitions"] = partitions.iter().map(PartitionsCopy::to_json).collect();
            output["memberlists"] = memberlists.iter().map(members::to_json).collect();
            format!("{output}\n").into()
        } else if self.svg {
            render_diagram(&copies, &partitions).into()
        } else {
            let mut document = report::format_diagnosis(&diagnosis, &steps);
            add_tables(&mut document, &copies);
            partitions::add_tables(&mut document, &partitions);
            if copies.is_empty() {
                memberlists.iter().for_each(|page| members::add_tables(&mut document, page));
            }
            report::add_failed_checks(&mut document, &snapshot.checks);
            document
        };
        Ok((text, report::to_outcome(&diagnosis)))
    }

    fn read_addresses(&self) -> Result<Snapshot, InputError> {
        let addresses: Vec<_> =
            self.inputs.iter().filter_map(|path| path.to_str()).filter(|it| is_address(it)).collect();
        if addresses.is_empty() {
            return Ok(Snapshot::default());
        }
        Ok(LiveCluster::at_addresses(&addresses, &self.http)?.read(self.timeout)?.pop().unwrap_or_default())
    }
}

/// Draws the partitions if there are any, and otherwise the first ring.
fn render_diagram(copies: &[RingCopy<'_>], partitions: &[PartitionsCopy<'_>]) -> String {
    const SIZE: Size = Size { width: 560.0, height: 520.0 };

    let mut scene = Scene::default();
    let title = match (partitions.first(), copies.first()) {
        (Some(partitions), _) => {
            let view = partitions.view();
            view.paint(SIZE, &mut scene);
            view.summary()
        }
        (None, Some(copy)) => {
            let diagram = RealRingDiagram::new(copy.ring.clone(), copy.now);
            diagram.paint(&diagram.home_camera(SIZE), RealRingFocus::default(), &mut scene);
            diagram.descriptions().join(" ")
        }
        (None, None) => "There is no ring.".to_owned(),
    };
    svg::render_svg(&scene, SIZE, &title, SvgColours::Table(&palette::theme_colours(false))) + "\n"
}

/// Builds a `RingCopy` for each ring that one process reports.
fn ring_copies<'w>(source: &'w ProcessEvidence, assumptions: &RingAssumptions) -> Vec<RingCopy<'w>> {
    let Ok(pages) = &source.answer else { return Vec::new() };
    let to_copy = |kind: Option<RingKind>, page: &RingPage| {
        let mut config = assumptions.ring.clone();
        if kind != Some(RingKind::Ingester) {
            config.strategy = kind.unwrap_or(RingKind::Compactor).preset(false).strategy;
        }
        let (ring, now) = (Ring::new(&page.desc, config), page.evaluation_time(pages.at));
        let stats = RingStats::new(&ring, now);
        RingCopy { source_name: &source.name, kind, ring, now, stats, has_tokens: !page.lacks_tokens() }
    };
    let ProcessPages { ring, others, .. } = pages;
    let ingester_ring = ring.iter().map(|page| to_copy(Some(RingKind::Ingester), page));
    ingester_ring.chain(others.iter().map(|other| to_copy(other.kind, &other.page))).collect()
}

impl RingCopy<'_> {
    fn ring_name(&self) -> &'static str {
        self.kind.map_or("unknown", RingKind::name)
    }

    fn to_json(&self) -> Value {
        let instance_json = |instance_stats: &InstanceStats| {
            let instance = self.ring.instance(instance_stats.index);
            let timestamp = WallTime::from_unix_secs(instance.timestamp);
            json!({
                "id": **self.ring.id(instance_stats.index),
                "state": instance_stats.shown_state.to_string(),
                "zone": *instance.zone,
                "address": *instance.addr,
                "heartbeat_age_seconds": (self.now.unix_nanos() - timestamp.unix_nanos()) as f64 / 1e9,
                "tokens": instance_stats.tokens,
                "owned": instance_stats.owned_keys,
                "percent": instance_stats.percent,
                "registered": format_optional_time(instance.registered_timestamp),
                "read_only": instance.read_only,
                "read_only_since": format_optional_time(instance.read_only_updated_timestamp).filter(|_| instance.read_only),
            })
        };
        let RingStats { instances, reads, writes, readiness } = &self.stats;
        json!({
            "by": self.source_name,
            "ring": self.ring_name(),
            "now": self.now.to_rfc3339(),
            "instances": instances.iter().map(instance_json).collect::<Vec<_>>(),
            "reads": reads.as_ref().filter(|_| self.has_tokens).map(|reads| json!({
                "ok": reads.outcome.is_ok(),
                "healthy": reads.healthy,
                "may_fail": reads.outcome.as_ref().ok(),
                "error": reads.outcome.as_ref().err().map(ToString::to_string),
            })),
            "writes": self.has_tokens.then(|| json!({
                "ok": writes.failing_keys == 0,
                "failing_keys": writes.failing_keys,
                "failing_percent": writes.failing_percent(),
                "error": writes.example.as_ref().map(|(_, error)| error.to_string()),
            })),
            "readiness": readiness.as_ref().filter(|_| self.has_tokens).map(|readiness| json!({
                "ok": readiness.is_ok(),
                "error": readiness.as_ref().err().map(ToString::to_string),
            })),
        })
    }

    /// Formats the state of an instance and the age of its heartbeat: `ACTIVE, 3s`.
    fn format_state(&self, id: &str) -> String {
        let instance_stats =
            self.ring.index_of(id).and_then(|index| self.stats.instances.get(index as usize));
        let describe_age = |instance_stats: &InstanceStats| {
            instance_stats.heartbeat_age.map_or_else(|| "in the future".to_owned(), format_age)
        };
        instance_stats.map_or("missing".to_owned(), |instance_stats| {
            format!("{}, {}", instance_stats.shown_state, describe_age(instance_stats))
        })
    }
}

/// Formats a time as RFC 3339; `None` for 0, which means that the time is not set.
fn format_optional_time(unix_secs: i64) -> Option<String> {
    (unix_secs > 0).then(|| WallTime::from_unix_secs(unix_secs).to_rfc3339())
}

/// Adds one table per ring, with a row per instance and a state column per process that reports the ring.
fn add_tables(document: &mut Document, copies: &[RingCopy<'_>]) {
    let ring_names: Vec<_> = copies.iter().map(RingCopy::ring_name).collect();
    for (position, name) in
        ring_names.iter().enumerate().filter(|(position, name)| !ring_names[..*position].contains(name))
    {
        let copies_of_ring: Vec<_> = copies.iter().filter(|copy| copy.ring_name() == *name).collect();
        if position > 0 || *name != RingKind::Ingester.name() {
            document.add_paragraph(&format!("Ring: {name}"));
        }
        let mut ids: Vec<_> =
            copies_of_ring.iter().flat_map(|copy| copy.ring.instances()).map(|(id, _)| id).collect();
        ids.sort();
        ids.dedup();
        let state_columns = copies_of_ring
            .iter()
            .map(|copy| if copies_of_ring.len() == 1 { "STATE" } else { copy.source_name });
        let has_read_only = copies_of_ring
            .iter()
            .flat_map(|copy| copy.ring.instances())
            .any(|(_, instance)| instance.read_only);
        let header =
            std::iter::once("INSTANCE").chain(state_columns).chain(["ZONE", "ADDRESS", "TOKENS", "OWNS"]);
        let header: Vec<_> = header.chain(has_read_only.then_some("READ-ONLY")).collect();
        let build_row = |id: &&std::sync::Arc<str>| {
            let (copy, index) =
                copies_of_ring.iter().find_map(|copy| Some((copy, copy.ring.index_of(id)?)))?;
            let (instance, instance_stats) =
                (copy.ring.instance(index), &copy.stats.instances[index as usize]);
            let mut row = vec![id.to_string()];
            row.extend(copies_of_ring.iter().map(|copy| copy.format_state(id)));
            row.extend([instance.zone.to_string(), instance.addr.to_string()]);
            let shares =
                [instance_stats.tokens.to_string(), format!("{}%", format_3g(instance_stats.percent))];
            row.extend(shares.map(|cell| if copy.has_tokens { cell } else { "?".to_owned() }));
            let read_only = if instance.read_only { "yes" } else { "no" };
            row.extend(has_read_only.then(|| read_only.to_owned()));
            Some(row)
        };
        let mut table = Table::new(&header);
        ids.iter().filter_map(build_row).for_each(|row| table.add_row(row));
        document.add_table(table);
    }
}
