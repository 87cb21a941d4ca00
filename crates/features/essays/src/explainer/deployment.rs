//! The pods of a deployment: the way of a request through them, and the rings that they use.

use std::time::Duration;

use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::pods::members;
use ringside_draw::pods::members::Column;
use ringside_draw::pods::picture::{PodCard, PodsPicture, RingArc, RingUse, Tile, Workload};
use ringside_draw::scene::Scene;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::loki::Labels;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::{Pod, Scenario, Simulation};
use ringside_simulator::RunRecord;
use ringside_simulator::pods::PodsWatcher;

use super::SettingsError;
use super::drawing::Drawing;
use super::memo::memoized;
use super::query::Query;

const RINGS: [RingKind; 4] =
    [RingKind::Ingester, RingKind::Distributor, RingKind::Scheduler, RingKind::Compactor];

fn run(scenario: &Scenario, seconds: u64) -> (Simulation, PodsPicture) {
    let mut simulation = scenario.start().expect("built-in scenarios are valid");
    let mut record = RunRecord::new(&simulation);
    for second in 0..=seconds {
        simulation.run_until(Instant::START + Duration::from_secs(second));
        record.read_journal(&simulation);
    }
    let labels = Labels::parse("{app=\"blog\"}").expect("the labels are valid");
    let picture = PodsWatcher::default().picture(&simulation, Some(&record), &labels, None);
    (simulation, picture)
}

/// The Pods view of the `shown` one of several settings such as `run=healthy-3 at 60`.
pub(super) fn pods(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let paint = |text: &str| {
        let (name, seconds) = text.split_once(" at ")?;
        let scenario = catalog::find(name)?;
        let seconds = seconds.parse().ok().filter(|seconds| *seconds <= 600)?;
        let picture = memoized(&format!("pods {text}"), || run(&scenario, seconds).1);
        let mut scene = Scene::default();
        let painted = picture.paint(width, &mut scene);
        Some((scene, painted.size, picture.caption()))
    };
    let views: Vec<_> =
        query.values("run").map(paint).collect::<Option<_>>().ok_or_else(|| query.invalid("run"))?;
    let shown = query.number("shown", 0..=9)?.unwrap_or_default();
    let (view, size, caption) = views.get(shown as usize).ok_or_else(|| query.invalid("shown"))?;

    // With one height for all, the switch below stays under the pointer.
    let height = views.iter().map(|(_, size, _)| size.height).fold(0.0, f64::max);
    let mut scene = Scene::default();
    scene.insert(view, Point::new(0.0, ((height - size.height) / 2.0).floor()), Size::default());
    Ok(Drawing::from_scene(&scene, Size { height, ..*size }, caption.clone()))
}

/// What each pod of simple scalable mode has to do with one `ring`.
pub(super) fn rings(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let kind = query.choice("ring", &RINGS.map(|kind| (kind.name(), kind)))?;
    let (simulation, picture) = &*memoized("rings", || {
        let mut scenario = catalog::find("simple-scalable").expect("it is built in");
        scenario.options.lifecycler.rings = RINGS[1..].iter().map(|kind| kind.name().to_owned()).collect();
        run(&scenario, 20)
    });
    let members: Vec<_> =
        simulation.pods.iter().filter(|pod| ring_use(pod, kind) == RingUse::Member).collect();
    let arcs = members.iter().map(|pod| RingArc { colour: Role::owner(pod.index), is_unhealthy: false });
    let describe = |card: &PodCard| {
        let pod = &simulation.pods[card.pod? as usize];
        let ring_use = ring_use(pod, kind);
        let job = match (kind, ring_use) {
            (RingKind::Compactor, RingUse::Member) if pod.process.as_ref()?.compacts => "compacts",
            (RingKind::Compactor, RingUse::Member) => "stands by",
            (_, RingUse::Member) => "has an entry",
            _ => "no entry",
        };
        let ring = Some(arcs.clone().collect());
        Some((PodCard { ring_use, ring, colour: Role::owner(pod.index), ..card.clone() }, job))
    };
    let column = |workload: &Workload| Column {
        name: workload.name.clone(),
        pods: workload.tiles.iter().flat_map(Tile::cards).filter_map(describe).collect(),
    };

    let area = &picture.areas[0];
    let mut scene = Scene::default();
    let size = members::paint(&area.workloads.iter().map(column).collect::<Vec<_>>(), width, &mut scene);
    let caption = format!(
        "{} pods gossip, and {} of them are in the {} ring.",
        area.member_count,
        members.len(),
        kind.name()
    );
    Ok(Drawing::from_scene(&scene, size, caption))
}

fn ring_use(pod: &Pod, kind: RingKind) -> RingUse {
    match pod.process.as_ref().and_then(|process| process.ring_slot(kind)) {
        Some(slot) if slot.lifecycler.is_some() => RingUse::Member,
        Some(_) => RingUse::Reader,
        None => RingUse::Bystander,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_of_three_compactors_compacts_and_the_other_pods_only_gossip() {
        let svg = rings(&Query::parse("ring=compactor"), 700.0).unwrap().explanation.svg;
        let counts = [">compacts<", ">stands by<", ">Only gossiping<"].map(|text| svg.matches(text).count());
        assert_eq!(counts, [1, 2, 2]);
    }

    #[test]
    fn the_switch_chooses_a_run_and_refuses_one_that_is_missing() {
        let runs = "run=consul-outage at 50&run=consul-outage at 150";
        let draw = |shown: u8| pods(&Query::parse(&format!("{runs}&shown={shown}")), 900.0);
        let is_down = |shown| draw(shown).unwrap().explanation.svg.contains("Consul is down");
        assert_eq!([0, 1].map(is_down), [false, true]);
        assert!(draw(2).is_err());
    }
}
