//! Acts like a reader, in random order, and computes everything that the page then shows: pictures, chips, inspector,
//! menus, summaries. Like the page, a walk keeps its pictures and choices from one moment to the next.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use super::rest;
use crate::base::prng::Prng;
use crate::base::time::{Instant, WallTime};
use crate::cluster::endpoints::ring;
use crate::draw::beliefs::{self, BeliefPicture};
use crate::draw::geometry::{Point, Size};
use crate::draw::scene::Scene;
use crate::draw::snapshot::Snapshot;
use crate::draw::timeline::{self, TimeWindow, TimelinePicture};
use crate::draw::{Hover, Interaction, nodes_text};
use crate::dskit::ring::{Ring, RingConfig};
use crate::figure::{Figure, Opening, Question};
use crate::loki::Labels;
use crate::sim::experiment::catalog;
use crate::sim::{Command, Pod, Scenario};
use crate::simulator::actions::menu::{Target, menu_for, usual, why_not};
use crate::simulator::actions::partition::apart;
use crate::simulator::narration::ending::ending;
use crate::simulator::setup::from_ring::scenario_from_ring;
use crate::simulator::setup::settings;
use crate::simulator::share::Shared;
use crate::simulator::view::cluster_picture::{ClusterPicture, flight};
use crate::simulator::view::inspect;
use crate::simulator::view::islands::parts;
use crate::simulator::view::ring_view::{Traced, answering};
use crate::simulator::view::snapshot::{Observer, SnapshotRequest};
use crate::simulator::{AllPushes, LabError, Laboratory, Speed, look_at_ring, verdicts};

const SIZE: Size = Size { width: 720.0, height: 480.0 };
/// The latest instant that a walk goes to, in seconds.
const FAR: usize = 130;

/// Takes one walk from the start of every scenario, or as many as `RINGSIDE_WALKS` says. A failure lists what was done.
fn walk(take: impl Fn(Scenario, &mut Prng, &mut Vec<String>)) {
    let walks = std::env::var("RINGSIDE_WALKS").map_or(1, |walks| walks.parse().unwrap());
    // A walk through a thousand ingesters would take longer than all others.
    let is_small = |scenario: &Scenario| scenario.options.groups.iter().all(|group| group.count <= 100);
    for scenario in catalog::all().filter(is_small).chain(of_dead_rings()) {
        for seed in 0..walks {
            let mut done = vec![format!("open {}", scenario.title)];
            let mut prng = Prng::stream(seed, &scenario.name, 0);
            let walked = catch_unwind(AssertUnwindSafe(|| take(scenario.clone(), &mut prng, &mut done)));
            assert!(walked.is_ok(), "the walk with seed {seed} fails after: {}", done.join("; "));
        }
    }
}

/// Clusters like those that the page makes of a real ring whose ingesters are all dead.
fn of_dead_rings() -> impl Iterator<Item = Scenario> {
    [("ingester", 3), ("write", 4), ("loki", 3), ("ingester", 12)].into_iter().map(|(name, count)| {
        let shard = |one: u32| {
            let tokens = Vec::from_iter((0..8).map(|token| token * 500_000_000 + one * 7_000_001));
            format!(r#"{{"id":"{name}-{one}","state":"ACTIVE","timestamp":10,"tokens":{tokens:?}}}"#)
        };
        let shards = Vec::from_iter((0..count).map(shard)).join(",");
        let page = ring::parse(&format!(r#"{{"shards":[{shards}],"now":1000}}"#)).unwrap();
        let ring = Ring::new(&page.desc, RingConfig::default());
        scenario_from_ring(&ring, WallTime::from_unix_secs(1000)).unwrap().scenario
    })
}

/// The simulator's page without its browser.
struct Page {
    lab: Laboratory,
    watcher: Observer,
    snapshot: Snapshot,
    cluster: ClusterPicture,
    /// The run that is compared.
    beside: ClusterPicture,
    beliefs: BeliefPicture,
    strip: TimelinePicture,
    ring: Option<Ring>,
    sides: Vec<(Option<Ring>, AllPushes)>,
    observer: Option<u32>,
    selected: Option<u32>,
    scene: Scene,
}

fn traced() -> Traced {
    Traced { tenant: "fake".into(), labels: Labels::parse(r#"{app="checkout"}"#).unwrap() }
}

impl Page {
    fn open(scenario: Scenario) -> Self {
        Self {
            lab: Laboratory::new(scenario).unwrap(),
            watcher: Observer::default(),
            snapshot: Snapshot::default(),
            cluster: ClusterPicture::new(traced()),
            beside: ClusterPicture::new(traced()),
            beliefs: BeliefPicture::new(),
            strip: TimelinePicture::new(),
            ring: None,
            sides: Vec::new(),
            observer: None,
            selected: None,
            scene: Scene::default(),
        }
    }

    fn names(&self, is_wanted: impl Fn(&Pod) -> bool) -> Vec<String> {
        let pods = self.lab.simulation().pods.iter().filter(|pod| is_wanted(pod));
        pods.map(|pod| pod.name.to_string()).collect()
    }

    /// Does something random, and returns a description.
    fn act(&mut self, prng: &mut Prng) -> String {
        let (all, up) = (self.names(|_| true), self.names(Pod::is_up));
        let kill = |pod: &String| Command::Kill { pod: pod.clone(), dark: false };
        let any = |prng: &mut Prng, names: &[String]| names.get(prng.index(names.len().max(1))).cloned();
        let groups = self.lab.simulation().world.options.groups.clone();
        let chosen = prng.index(20);
        let (what, done) = match chosen {
            0 => ("kill all".to_owned(), self.lab.act(up.iter().map(kill).collect())),
            1 | 2 => {
                let ingesters =
                    up.iter().filter(|name| !name.contains("distributor") && !name.contains("querier"));
                ("kill all ingesters".to_owned(), self.lab.act(ingesters.map(kill).collect()))
            }
            3 | 4 => {
                let (group, count) =
                    (groups[prng.index(groups.len())].name.clone(), [0, 0, 1, 4][prng.index(4)]);
                (format!("scale {group} to {count}"), self.lab.act(vec![Command::Scale { group, count }]))
            }
            5 | 6 => {
                self.lab.seek(Instant::START);
                ("to the start".to_owned(), Ok(()))
            }
            7..=9 => {
                let to = prng.index(FAR);
                self.lab.seek(super::second(to as u64));
                (format!("to {to} s"), Ok(()))
            }
            10 => {
                self.lab.fork();
                ("branch".to_owned(), Ok(()))
            }
            11 => {
                let run = prng.index(self.lab.branches().len());
                self.lab.select(run);
                (format!("choose run {run}"), Ok(()))
            }
            12 => {
                let run = prng.index(self.lab.branches().len());
                self.lab.compare(Some(run));
                (format!("compare with run {run}"), Ok(()))
            }
            13 | 14 => {
                self.lab.undo();
                ("undo".to_owned(), Ok(()))
            }
            15 => {
                let copies = ["1", "3", "5"][prng.index(3)];
                let scenario = settings::set(&self.lab.current().scenario(), "replication_factor", copies);
                let changed =
                    scenario.map_err(LabError::from).and_then(|scenario| self.lab.restart(scenario));
                (format!("replication factor {copies}"), changed)
            }
            16 => {
                let name = Vec::from_iter(catalog::names())[prng.index(catalog::names().count())];
                (format!("open {name}"), self.lab.open(catalog::find(name).unwrap()))
            }
            17 => {
                let cut = apart(self.lab.simulation(), &[prng.index(all.len()) as u32]);
                (cut.describe(), self.lab.act(vec![cut]))
            }
            18 => {
                let pod = any(prng, &all).unwrap_or_default();
                let start = Command::Start { pod, rename: None, address: None };
                (start.describe(), self.lab.act(vec![start]))
            }
            _ => {
                let name = any(prng, &all);
                self.lab.follow(name.as_deref());
                (format!("follow {name:?}"), Ok(()))
            }
        };
        // A refused command changes nothing.
        let refused = done.err().map(|error| format!(" (refused: {error})")).unwrap_or_default();
        if prng.index(4) == 0 {
            self.observer = Some(prng.index(all.len()) as u32).filter(|_| prng.index(3) > 0);
        }
        if prng.index(2) == 0 {
            self.selected = Some(prng.index(all.len()) as u32);
        }
        what + &refused
    }

    /// Asks for all that the page shows, with choices that may be from another run.
    fn look(&mut self) {
        rest(&mut self.lab);
        self.lab.frame(Duration::ZERO, || true);
        let (observer, lab) = (self.observer, &self.lab);
        let (simulation, record) = (lab.simulation(), lab.current().record());
        let flight = flight(Speed::REAL);
        let wanted = SnapshotRequest { observer, messages: flight, beliefs: true };
        self.watcher.observe(simulation, wanted, &mut self.snapshot);
        let wall = look_at_ring(simulation, observer, &mut self.ring);

        let look = Interaction {
            node: self.selected,
            hover: self.selected.map(Hover::Node),
            drag: self.selected.map(|node| (node, SIZE.middle())),
            cut: Some((Point::new(10.0, 200.0), Point::new(700.0, 220.0))),
            ..Interaction::default()
        };
        let runs = [Some(lab.current()), lab.compared()];
        for (picture, run) in [&mut self.cluster, &mut self.beside].into_iter().zip(runs) {
            let Some(run) = run else { continue };
            picture.observe(run.simulation(), observer, flight);
            // Between two frames the reader points at the last picture.
            let _ = (picture.hit(SIZE.middle(), 300.0), picture.cut(SIZE.middle(), Point::new(710.0, 20.0)));
            picture.paint(&look, SIZE, &mut self.scene);
            let _ = (picture.hit(SIZE.middle(), 300.0), picture.facts(), picture.services().count());
        }
        self.beliefs.paint(&self.snapshot, &look, SIZE, &mut self.scene);
        let window = TimeWindow { from: Instant::START, to: record.history.explored };
        self.strip.paint(&record.history, &self.snapshot, window, &look, SIZE, &mut self.scene);

        let sides = match observer {
            Some(_) => vec![observer],
            None => parts(simulation).into_iter().map(|part| part.observer).collect(),
        };
        self.sides.resize_with(sides.len(), Default::default);
        for (side, (ring, all)) in sides.into_iter().zip(&mut self.sides) {
            let wall = look_at_ring(simulation, side, ring);
            let answers = ring.as_ref().map(|ring| answering(simulation, side, ring)).unwrap_or_default();
            let Traced { tenant, labels } = traced();
            verdicts(ring.as_ref(), wall, &tenant, &labels, |instance| answers[instance as usize], all);
        }

        let node = self.selected.unwrap_or_default();
        let sections = [
            inspect::node(simulation, node, self.ring.as_ref()),
            inspect::link(simulation, node, 0),
            inspect::zone(simulation, node as u16),
            inspect::cluster(simulation, record.series.samples()),
            vec![inspect::brief(simulation, node, self.ring.as_ref().map(|ring| (ring, wall)))],
        ];
        assert!(sections.iter().all(|section| section.iter().all(|part| !part.title.is_empty())));
        for target in [
            Target::Node(node),
            Target::Link { from: node, to: 0 },
            Target::Zone(node as u16),
            Target::Network,
            Target::Dns,
            Target::Store,
        ] {
            let items = menu_for(target, observer, simulation);
            let _ = (usual(&items), why_not(&items));
        }
        let words = [
            nodes_text(&self.snapshot),
            beliefs::summary(&self.snapshot),
            timeline::summary(&record.history, &self.snapshot),
        ];
        assert!(words.iter().all(|words| !words.is_empty()));
        let _ = (beliefs::disagreements(&self.snapshot, 8), ending(lab.current()));
    }
}

#[test]
fn whatever_is_done_in_whichever_order_there_is_a_picture_of_it() {
    walk(|scenario, prng, done| {
        let mut page = Page::open(scenario);
        page.look();
        for _ in 0..12 {
            let what = page.act(prng);
            done.push(what);
            page.look();
        }
    });
}

#[test]
fn a_figure_always_has_a_picture_and_something_to_say() {
    walk(|scenario, prng, done| {
        let opening = Opening::of(Shared::new(scenario), |_| None).unwrap();
        let mut figure = Figure::new(opening).unwrap();
        let mut scene = Scene::default();
        for _ in 0..12 {
            let names = Vec::from_iter(figure.view().ingesters.iter().map(|one| one.name.to_string()));
            let any = names.get(prng.index(names.len().max(1))).cloned().unwrap_or_default();
            let chosen = prng.index(10);
            done.push(format!("{chosen} with {any}"));
            match chosen {
                0..=2 => names.iter().for_each(|name| figure.toggle(name).unwrap_or_default()),
                3 => figure.seek(Instant::START),
                4 | 5 => figure.seek(super::second(prng.index(FAR) as u64)),
                6 => figure.cut_in_two().unwrap_or_default(),
                7 => figure.follow(&any),
                8 => figure.freeze(&any).unwrap_or_default(),
                _ => figure.replay().unwrap(),
            }
            figure.look.node = Some(prng.index(9) as u32);
            figure.finish();
            figure.play(true);
            figure.frame(Duration::from_millis(100), || true);
            let _ = figure.hit(SIZE.middle(), 300.0);
            figure.paint(SIZE, &mut scene);
            assert!(!figure.sentence().is_empty());
            for question in ["pushes", "queries", "rings", "copies", "key"] {
                let question: Question = question.parse().unwrap();
                figure.ask(&question);
            }
            let _ = (figure.facts(), figure.verdicts(), figure.victim(), figure.selected().cloned());
        }
    });
}
