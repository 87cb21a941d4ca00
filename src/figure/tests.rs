use super::*;

fn figure(attributes: &str) -> Figure {
    let attribute = |wanted: &str| {
        let mut all = attributes.split(' ').filter_map(|one| one.split_once('='));
        all.find(|(name, _)| *name == wanted).map(|(_, value)| value.to_owned())
    };
    let mut figure = Figure::new(Opening::read(attribute).unwrap()).unwrap();
    figure.finish();
    figure
}

fn six() -> Figure {
    figure("scenario=six-ingesters t=1m stream={app=\"api\"}")
}

fn pass(figure: &mut Figure, time: Duration) {
    figure.play(true);
    let end = figure.now() + time;
    while figure.now() < end {
        figure.frame(Duration::from_millis(50), || true);
    }
}

fn words(figure: &Figure) -> Vec<String> {
    figure.verdicts().into_iter().map(|verdict| verdict.text).collect()
}

#[test]
fn a_dead_ingester_is_told_at_once_by_its_process_and_later_by_the_ring() {
    let mut figure = six();
    assert_eq!(words(&figure), ["pushes work", "queries work"]);
    assert!(figure.sentence().starts_with("6 ingesters, simulated on this page."), "{}", figure.sentence());
    let victim = figure.victim().unwrap();
    figure.toggle(&victim).unwrap();
    assert_eq!(words(&figure), ["{app=\"api\"}: 2 of 3 copies, no spare", "queries work, no spare"]);
    assert!(
        figure.sentence().contains("The ring still shows it as ACTIVE for another"),
        "{}",
        figure.sentence()
    );
    pass(&mut figure, Duration::from_secs(62));
    assert!(figure.sentence().contains("UNHEALTHY"), "{}", figure.sentence());
    assert_eq!(figure.worst(), Some(Service::NoSpare));
    figure.toggle(&victim).unwrap();
    pass(&mut figure, Duration::from_secs(40));
    assert_eq!(words(&figure), ["pushes work", "queries work"]);
}

#[test]
fn a_cut_network_is_two_pictures_and_one_again_when_it_heals() {
    let mut figure = six();
    figure.cut_in_two().unwrap();
    pass(&mut figure, Duration::from_secs(70));
    let facts = figure.facts();
    let lost = facts.iter().filter(|fact| fact.contains("does not answer; ")).count();
    assert_eq!(lost, 6, "each side has lost the other: {facts:?}");
    assert_eq!(figure.worst(), Some(Service::Fails));
    figure.cut_in_two().unwrap();
    // The first heartbeats have to cross it.
    pass(&mut figure, Duration::from_secs(10));
    assert_eq!(figure.services().count(), 1);
}

#[test]
fn a_followed_heartbeat_reaches_everybody_and_the_run_stays_the_same() {
    let mut figure = six();
    let mut other = six();
    figure.follow("ingester-2");
    let mut counts = Vec::new();
    for _ in 0..400 {
        pass(&mut figure, Duration::from_millis(20));
        let followed = figure.view().followed.as_ref().unwrap();
        counts.push(followed.count());
    }
    assert!(counts.is_sorted(), "nobody forgets it: {counts:?}");
    assert!(counts[0] <= 1 && counts.last() == Some(&6), "from its sender to all: {counts:?}");
    other.seek(figure.now());
    other.finish();
    assert_eq!(other.simulation().fingerprint(), figure.simulation().fingerprint());
}

#[test]
fn replay_takes_everything_back() {
    let mut figure = six();
    let before = figure.simulation().fingerprint();
    figure.toggle("ingester-0").unwrap();
    pass(&mut figure, Duration::from_secs(1));
    figure.replay().unwrap();
    figure.finish();
    assert_eq!(figure.simulation().fingerprint(), before);
}

#[test]
fn a_cut_link_is_mended_by_cutting_it_again_and_a_frozen_ingester_thaws() {
    let mut figure = six();
    for expected in [2, 0] {
        figure.cut_link("ingester-0", "ingester-3").unwrap();
        assert_eq!(figure.simulation().world.network.cuts().count(), expected);
    }
    for process in [ProcessState::Paused, ProcessState::Up] {
        figure.freeze("ingester-4").unwrap();
        assert_eq!(figure.view().ingesters[4].process, process);
    }
}

#[test]
fn what_a_figure_shares_opens_the_same_run_at_the_same_instant() {
    let mut figure = six();
    figure.toggle("ingester-1").unwrap();
    pass(&mut figure, Duration::from_secs(3));
    let link = figure.link().unwrap();
    let shared = Shared::from_link(&link).unwrap().unwrap();
    assert_eq!(shared.at, figure.now());
    let again = self::figure(&format!("state={link}"));
    assert_eq!(again.simulation().fingerprint(), figure.simulation().fingerprint());
}

#[test]
fn a_picture_of_any_size_is_painted_whole_or_cut() {
    let mut figure = six();
    let mut scene = Scene::default();
    for is_cut in [false, true] {
        for side in [0.0, 1.0, 12.0, 26.0, 40.0, 90.0] {
            for size in [Size { width: 1_080.0, height: side }, Size { width: side, height: 700.0 }] {
                figure.paint(size, &mut scene);
                let _ = figure.hit(size.middle(), 12.0);
                let _ = figure.picture.room_for("Heal the network", None, size, &scene);
                let _ = figure.picture.room_for("Start ingester-1", Some(1), size, &scene);
            }
        }
        if !is_cut {
            figure.cut_in_two().unwrap();
        }
    }
}

#[test]
fn a_chip_does_not_say_that_pushes_work_while_some_fail() {
    assert_eq!(words(&figure("scenario=one-way-cut t=20s")), ["pushes work", "queries work"]);
    assert_eq!(words(&figure("scenario=one-way-cut t=1m")), ["some pushes fail", "queries work"]);
}
