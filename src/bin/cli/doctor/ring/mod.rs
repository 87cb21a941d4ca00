use std::fmt::Write as _;
use std::path::PathBuf;

use clap::Args;
use partitions::Partitions;
use ringside::base::go::strconv::format_3g;
use ringside::base::time::{WallTime, age_text};
use ringside::cluster::endpoints::response;
use ringside::cluster::endpoints::ring::{MAX_PAGE_BYTES, RingPage};
use ringside::cluster::pasted::{self, Pages};
use ringside::cluster::recording::{self, MAX_RECORDING_BYTES};
use ringside::doctor::input::kind::Kind;
use ringside::doctor::rings::facts::gather;
use ringside::doctor::rings::{Assumed, Witness, judge};
use ringside::draw::geometry::Size;
use ringside::draw::scene::Scene;
use ringside::draw::svg::{self, Colours};
use ringside::draw::{Focus, Picture, palette};
use ringside::dskit::lifecycle::RingKind;
use ringside::dskit::ring::Ring;
use ringside::loki::tally::{Share, Tally};
use serde_json::{Value, json};

use super::check;
use crate::Outcome;
use crate::input::{self, InputError, RingSettings};
use crate::terminal::table;

mod members;
pub(crate) mod partitions;

/// Show the instances of a ring as one or more processes see them, and whether the ring is healthy. With Kafka, also
/// show its partitions.
#[derive(Args)]
pub(crate) struct RingCommand {
    /// Ring pages, ideally from every process, folders with them, or `-` for standard input
    #[arg(value_name = "FILE|DIR|-", required = true)]
    inputs: Vec<PathBuf>,
    #[command(flatten)]
    settings: RingSettings,
    /// Print one JSON object
    #[arg(long)]
    json: bool,
    /// Print a picture as SVG: of the partitions if a page shows them, else of the first ring
    #[arg(long, conflicts_with = "json")]
    svg: bool,
}

/// A ring as one process shows it.
struct Copy<'w> {
    by: &'w str,
    of: Option<RingKind>,
    ring: Ring,
    now: WallTime,
    tally: Tally,
}

impl RingCommand {
    pub(crate) fn run(&self) -> Result<(String, Outcome), InputError> {
        let mut witnesses = Vec::new();
        for path in &self.inputs {
            if path.is_dir() {
                for file in input::files_in(path)? {
                    // A folder may hold anything.
                    if let Ok(text) = input::read(&file, MAX_PAGE_BYTES) {
                        gather::add(&mut witnesses, &input::name(&file), &text);
                    }
                }
                continue;
            }
            let (name, text) = (input::name(path), input::read(path, MAX_RECORDING_BYTES)?);
            if recording::is_one(&text) {
                gather::add_recording(&mut witnesses, &text)
                    .map_err(|error| InputError::unusable(name, error))?;
                continue;
            }
            let pages = match pasted::parse(&text) {
                Err(error) if response::each(&text).nth(1).is_none() => {
                    let error = InputError::unusable(name, error);
                    return Err(input::misplaced(path, &text, Ok(Kind::Page), error));
                }
                pages => pages.unwrap_or_default(),
            };
            // Metrics also say a lot about a ring, but do not list its instances.
            if let (Pages { metrics: Some(_), .. }, [_], false) = (&pages, &self.inputs[..], self.json) {
                return check::of_page(&name, &text);
            }
            gather::add(&mut witnesses, &name, &text);
        }
        for pages in witnesses.iter_mut().filter_map(|witness| witness.answer.as_mut().ok()) {
            self.settings.set_clock(pages);
        }
        let assumed = self.settings.assumed(Assumed::of([].iter(), &witnesses));
        let copies = Vec::from_iter(witnesses.iter().flat_map(|witness| copies(witness, &assumed)));
        let (partitions, members) = (Partitions::of(&witnesses, &copies), members::of(&witnesses));
        let situation = judge(&witnesses, &assumed);
        let text = if self.json {
            let mut told = check::json(&situation);
            told["pages"] = copies.iter().map(Copy::json).collect();
            told["partitions"] = partitions.iter().map(Partitions::json).collect();
            told["memberlists"] = members.iter().map(members::json).collect();
            format!("{told}\n")
        } else if self.svg {
            picture(&copies, &partitions)
        } else {
            let members = members.iter().filter(|_| copies.is_empty()).map(members::tables);
            let beside = partitions::tables(&partitions) + &members.collect::<String>();
            format!("{}{}{beside}", check::text(&situation), tables(&copies))
        };
        Ok((text, check::outcome(&situation)))
    }
}

/// Draws the partitions, else the first ring.
fn picture(copies: &[Copy<'_>], partitions: &[Partitions<'_>]) -> String {
    const SIZE: Size = Size { width: 560.0, height: 520.0 };

    let mut scene = Scene::default();
    let title = match (partitions.first(), copies.first()) {
        (Some(partitions), _) => {
            let view = partitions.view();
            view.paint(SIZE, &mut scene);
            view.sentence()
        }
        (None, Some(copy)) => {
            let picture = Picture::new(copy.ring.clone(), copy.now);
            picture.paint(&picture.home(SIZE), Focus::default(), &mut scene);
            picture.facts().join(" ")
        }
        (None, None) => "There is no ring.".to_owned(),
    };
    svg::write(&scene, SIZE, &title, Colours::Table(&palette::of_theme(false))) + "\n"
}

/// The rings that a process shows.
fn copies<'w>(witness: &'w Witness, assumed: &Assumed) -> Vec<Copy<'w>> {
    let Ok(pages) = &witness.answer else { return Vec::new() };
    let copy = |of: Option<RingKind>, page: &RingPage| {
        let mut config = assumed.ring.clone();
        if of != Some(RingKind::Ingester) {
            config.strategy = of.unwrap_or(RingKind::Compactor).preset(false).strategy;
        }
        let (ring, now) = (Ring::new(&page.desc, config), page.now.or(pages.at)?);
        let tally = Tally::of(&ring, now);
        Some(Copy { by: &witness.name, of, ring, now, tally })
    };
    let Pages { ring, others, .. } = pages;
    let own = ring.iter().filter_map(|page| copy(Some(RingKind::Ingester), page));
    own.chain(others.iter().filter_map(|other| copy(other.kind, &other.page))).collect()
}

impl Copy<'_> {
    fn of(&self) -> &'static str {
        self.of.map_or("unknown", RingKind::name)
    }

    fn json(&self) -> Value {
        let instance = |share: &Share| {
            let instance = self.ring.instance(share.index);
            let timestamp = WallTime::from_unix_secs(instance.timestamp);
            json!({
                "id": **self.ring.id(share.index),
                "state": share.shown_state.to_string(),
                "zone": *instance.zone,
                "address": *instance.addr,
                "heartbeat_age_seconds": (self.now.unix_nanos() - timestamp.unix_nanos()) as f64 / 1e9,
                "tokens": share.tokens,
                "owned": share.owned_keys,
                "percent": share.percent,
                "registered": time(instance.registered_timestamp),
                "read_only": instance.read_only,
                "read_only_since": time(instance.read_only_updated_timestamp).filter(|_| instance.read_only),
            })
        };
        let Tally { instances, reads, writes, readiness } = &self.tally;
        json!({
            "by": self.by,
            "ring": self.of(),
            "now": self.now.to_rfc3339(),
            "instances": Vec::from_iter(instances.iter().map(instance)),
            "reads": reads.as_ref().map(|reads| json!({
                "ok": reads.outcome.is_ok(),
                "healthy": reads.healthy,
                "may_fail": reads.outcome.as_ref().ok(),
                "error": reads.outcome.as_ref().err().map(ToString::to_string),
            })),
            "writes": {
                "ok": writes.failing_keys == 0,
                "failing_keys": writes.failing_keys,
                "failing_percent": writes.failing_percent(),
                "error": writes.example.as_ref().map(|(_, error)| error.to_string()),
            },
            "readiness": readiness.as_ref().map(|readiness| json!({
                "ok": readiness.is_ok(),
                "error": readiness.as_ref().err().map(ToString::to_string),
            })),
        })
    }

    /// `ACTIVE, 3s`: the state of an instance, and how old its heartbeat is.
    fn state(&self, id: &str) -> String {
        let share = self.ring.index_of(id).and_then(|index| self.tally.instances.get(index as usize));
        let age = |share: &Share| share.heartbeat_age.map_or_else(|| "in the future".to_owned(), age_text);
        share.map_or("missing".to_owned(), |share| format!("{}, {}", share.shown_state, age(share)))
    }
}

/// A time for JSON; null if it is not set.
fn time(unix_secs: i64) -> Option<String> {
    (unix_secs > 0).then(|| WallTime::from_unix_secs(unix_secs).to_rfc3339())
}

/// A table for each ring, with a line for each instance and a column for each process that shows it.
fn tables(copies: &[Copy<'_>]) -> String {
    let mut text = String::new();
    let mut rings = Vec::from_iter(copies.iter().map(Copy::of));
    rings.dedup();
    for (place, of) in rings.iter().enumerate().filter(|(place, of)| !rings[..*place].contains(of)) {
        let these = Vec::from_iter(copies.iter().filter(|copy| copy.of() == *of));
        if place > 0 || *of != RingKind::Ingester.name() {
            let _ = write!(text, "\nRing: {of}");
        }
        text.push('\n');
        let mut ids = Vec::from_iter(these.iter().flat_map(|copy| copy.ring.instances()).map(|(id, _)| id));
        ids.sort();
        ids.dedup();
        let by = these.iter().map(|copy| if these.len() == 1 { "STATE" } else { copy.by });
        let has_read_only = these.iter().flat_map(|copy| copy.ring.instances()).any(|(_, one)| one.read_only);
        let head = std::iter::once("INSTANCE").chain(by).chain(["ZONE", "ADDRESS", "TOKENS", "OWNS"]);
        let head = head.chain(has_read_only.then_some("READ-ONLY"));
        let mut rows = vec![Vec::from_iter(head.map(str::to_owned))];
        let row = |id: &&std::sync::Arc<str>| {
            let (copy, index) = these.iter().find_map(|copy| Some((copy, copy.ring.index_of(id)?)))?;
            let (instance, share) = (copy.ring.instance(index), &copy.tally.instances[index as usize]);
            let mut row = vec![id.to_string()];
            row.extend(these.iter().map(|copy| copy.state(id)));
            row.extend([
                instance.zone.to_string(),
                instance.addr.to_string(),
                share.tokens.to_string(),
                format!("{}%", format_3g(share.percent)),
            ]);
            let read_only = if instance.read_only { "yes" } else { "no" };
            row.extend(has_read_only.then(|| read_only.to_owned()));
            Some(row)
        };
        rows.extend(ids.iter().filter_map(row));
        text.push_str(&table(&rows));
    }
    text
}
