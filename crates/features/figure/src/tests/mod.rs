//! Tests of `Figure`: its controls, badges, narration and links.

mod language;
mod random_walk;
mod resets;
mod retold;
mod settings;
mod snippets;
mod steps;
mod stories;
mod templates;
mod ticks;

use ringside_engine::sim::{Command, ObjectStoreFault};
use ringside_simulator::share::RunLink;
use ringside_simulator::story::FAILING_STREAMS;

use super::*;

fn open_figure(attributes: &str) -> Figure {
    let attribute = |key: &str| {
        let mut pairs = attributes.split(' ').filter_map(|pair| pair.split_once('='));
        pairs.find(|(name, _)| *name == key).map(|(_, value)| value.to_owned())
    };
    let mut figure = Figure::new(FigureSpec::from_attributes(attribute).unwrap()).unwrap();
    figure.finish_pending_work();
    figure
}

fn six_ingester_figure() -> Figure {
    open_figure("scenario=six-ingesters t=1m stream={app=\"api\"}")
}

fn play_for(figure: &mut Figure, duration: Duration) {
    figure.set_playing(true);
    let end = figure.now() + duration;
    while figure.now() < end {
        figure.advance_frame(Duration::from_millis(50), || true);
    }
}

fn badge_texts(figure: &Figure) -> Vec<String> {
    figure.badges().into_iter().map(|badge| badge.text).collect()
}

#[test]
fn killed_ingester_changes_badges_immediately_and_turns_unhealthy_later() {
    let mut figure = six_ingester_figure();
    assert_eq!(badge_texts(&figure), ["pushes work", "queries work"]);
    assert!(figure.narration().starts_with("6 ingesters, simulated on this page."), "{}", figure.narration());
    let killed_pod = figure.pod_to_kill().unwrap();
    figure.kill_or_start(&killed_pod).unwrap();
    assert_eq!(badge_texts(&figure), ["{app=\"api\"}: 2 of 3 copies, no spare", "queries work, no spare"]);
    assert!(
        figure.narration().contains("The ring still shows it as ACTIVE for another"),
        "{}",
        figure.narration()
    );
    play_for(&mut figure, Duration::from_secs(62));
    assert!(figure.narration().contains("UNHEALTHY"), "{}", figure.narration());
    assert_eq!(figure.worst_availability(), Some(Availability::NoSpare));
    figure.kill_or_start(&killed_pod).unwrap();
    play_for(&mut figure, Duration::from_secs(40));
    assert_eq!(badge_texts(&figure), ["pushes work", "queries work"]);
}

#[test]
fn a_partition_splits_the_diagram_until_it_heals() {
    let mut figure = six_ingester_figure();
    figure.toggle_partition().unwrap();
    play_for(&mut figure, Duration::from_secs(70));
    let sentences = figure.text_alternative();
    let unreachable_count =
        sentences.iter().filter(|sentence| sentence.contains("does not answer; ")).count();
    assert_eq!(unreachable_count, 6, "each side has lost the other: {sentences:?}");
    assert_eq!(figure.worst_availability(), Some(Availability::Fails));
    figure.toggle_partition().unwrap();
    // Wait for the first heartbeats to cross the healed network.
    play_for(&mut figure, Duration::from_secs(10));
    assert_eq!(figure.request_statuses().count(), 1);
}

#[test]
fn a_followed_heartbeat_reaches_all_pods_without_changing_the_run() {
    let mut figure = six_ingester_figure();
    let mut reference = six_ingester_figure();
    figure.follow_heartbeat("ingester-2");
    let mut received_counts = Vec::new();
    for _ in 0..400 {
        play_for(&mut figure, Duration::from_millis(20));
        let followed = figure.ring_view().followed.as_ref().unwrap();
        received_counts.push(followed.received_count());
    }
    assert!(received_counts.is_sorted(), "nobody forgets it: {received_counts:?}");
    assert!(
        received_counts[0] <= 1 && received_counts.last() == Some(&6),
        "from its sender to all: {received_counts:?}"
    );
    reference.seek(figure.now());
    reference.finish_pending_work();
    assert_eq!(reference.simulation().fingerprint(), figure.simulation().fingerprint());
}

#[test]
fn restart_undoes_all_actions() {
    let mut figure = six_ingester_figure();
    let initial_fingerprint = figure.simulation().fingerprint();
    figure.kill_or_start("ingester-0").unwrap();
    play_for(&mut figure, Duration::from_secs(1));
    figure.restart().unwrap();
    figure.finish_pending_work();
    assert_eq!(figure.simulation().fingerprint(), initial_fingerprint);
}

#[test]
fn toggling_twice_heals_a_link_and_resumes_an_ingester() {
    let mut figure = six_ingester_figure();
    for expected in [2, 0] {
        figure.toggle_link("ingester-0", "ingester-3").unwrap();
        assert_eq!(figure.simulation().world.network.cuts().count(), expected);
    }
    for process in [ProcessState::Paused, ProcessState::Up] {
        figure.toggle_freeze("ingester-4").unwrap();
        assert_eq!(figure.ring_view().ingesters[4].process, process);
    }
}

#[test]
fn a_shared_link_opens_the_same_run_at_the_same_instant() {
    let mut figure = six_ingester_figure();
    figure.kill_or_start("ingester-1").unwrap();
    play_for(&mut figure, Duration::from_secs(3));
    let link = figure.permalink_query().unwrap();
    let permalink = RunLink::from_query_string(&link).unwrap().unwrap();
    assert_eq!(permalink.at, figure.now());
    let reopened = open_figure(&format!("state={link}"));
    assert_eq!(reopened.simulation().fingerprint(), figure.simulation().fingerprint());
}

/// A canvas skips shapes with coordinates that aren't finite, and throws on a negative radius.
#[track_caller]
fn assert_drawable(scene: &Scene, size: Size) {
    let discs = || scene.layers().flat_map(|layer| &layer.discs);
    assert!(discs().next().is_some(), "no ingester in {size:?}");
    assert!(discs().all(|(_, radius)| *radius >= 0.0), "a negative radius in {size:?}");
    let vertices = scene.layers().flat_map(|layer| layer.points.iter().copied());
    let labels = scene.labels().map(|(label, _)| label.at);
    for point in vertices.chain(discs().map(|(center, _)| *center)).chain(labels) {
        assert!(point.x.is_finite() && point.y.is_finite(), "{point:?} in {size:?}");
    }
}

#[test]
fn painting_works_at_any_size_with_and_without_a_partition() {
    let mut figure = six_ingester_figure();
    let mut scene = Scene::default();
    for is_cut in [false, true] {
        for length in [0.0, 1.0, 12.0, 26.0, 40.0, 90.0] {
            for size in [Size { width: 1_080.0, height: length }, Size { width: length, height: 700.0 }] {
                figure.paint(size, &mut scene);
                assert_drawable(&scene, size);
                assert_eq!(figure.hit_test(Point::new(-500.0, -500.0), 12.0), None, "{size:?}");
            }
        }
        if !is_cut {
            figure.toggle_partition().unwrap();
        }
    }
}

#[test]
fn badge_reports_partial_push_failures() {
    assert_eq!(badge_texts(&open_figure("scenario=one-way-cut t=20s")), ["pushes work", "queries work"]);
    assert_eq!(badge_texts(&open_figure("scenario=one-way-cut t=1m")), ["some pushes fail", "queries work"]);
}

#[test]
fn a_moved_stream_is_a_position_until_labels_are_traced_and_its_link_keeps_the_labels() {
    let mut figure = six_ingester_figure();
    let (link, stream) = (figure.permalink_query(), figure.ring_view().stream.clone());
    figure.step_stream(1);
    let moved = figure.ring_view().stream.clone().unwrap();
    assert_eq!((&*moved.labels, Some(moved.key)), ("", figure.stream_position()));
    assert_eq!(figure.permalink_query(), link);
    figure.trace_stream(figure.stream_labels().clone());
    assert_eq!(figure.ring_view().stream, stream);
}

#[test]
fn the_walk_ends_by_itself_and_never_starts_with_reduced_motion() {
    let mut figure = six_ingester_figure();
    assert!(!figure.advance_walk(Duration::ZERO), "a still shows the finished walk");
    figure.start_walk();
    assert!(figure.advance_walk(Duration::from_millis(100)));
    assert!(!figure.advance_walk(Duration::from_secs(10)));
    figure.look.reduced_motion = true;
    figure.start_walk();
    assert!(!figure.advance_walk(Duration::ZERO));
}

#[test]
fn the_cloud_is_the_same_after_seeking_and_in_the_figures_link() {
    let titles = |figure: &Figure| -> Vec<_> {
        figure.text_alternative().into_iter().filter(|sentence| sentence.contains("60 streams")).collect()
    };
    let mut figure = open_figure("scenario=scale-3-to-6 t=3m show=modulo");
    let (at, after_scaling) = (figure.now(), titles(&figure));
    assert!(after_scaling.iter().filter(|title| title.ends_with("move.")).count() == 2, "{after_scaling:?}");
    assert_eq!(titles(&open_figure(&format!("state={}", figure.permalink_query().unwrap()))), after_scaling);
    figure.seek(Instant::START + Duration::from_secs(20));
    figure.finish_pending_work();
    assert_eq!(titles(&figure), ["A ring: 60 streams.", "hash mod N: 60 streams."]);
    figure.seek(at);
    figure.finish_pending_work();
    assert_eq!(titles(&figure), after_scaling);
}

#[test]
fn a_figure_of_pods_draws_no_stream_and_no_tokens_but_still_lists_them() {
    let paint = |attributes: &str| {
        let (mut figure, mut scene) = (open_figure(attributes), Scene::default());
        figure.paint(Size { width: 900.0, height: 760.0 }, &mut scene);
        let texts: Vec<_> = scene.labels().map(|(_, text)| text).collect();
        let disc_count: usize = scene.layers().map(|layer| layer.discs.len()).sum();
        (texts.join("|"), disc_count, figure.ring_listings()[0].entries[0].token_count)
    };
    let (texts, ..) = paint("scenario=second-ghost t=50s tokens=8");
    assert!(texts.contains("push acknowledged") && texts.contains("app="), "{texts}");
    let (texts, disc_count, token_count) = paint("scenario=second-ghost t=50s tokens=8 show=pods");
    assert!(
        texts.contains("2 distributors") && !texts.contains("push") && !texts.contains("app="),
        "{texts}"
    );
    assert!(disc_count < 6 * 8 && token_count == 8, "{disc_count} discs, {token_count} tokens");
}

#[test]
fn a_figure_keeps_a_run_of_version_2_through_a_restart_and_into_its_link() {
    let link = RunLink::new(ringside_engine::sim::experiment::swarm::changes::generate_run(1));
    let attribute = |name: &str| (name == "state").then(|| link.to_query_string().unwrap());
    let mut figure = Figure::new(FigureSpec::from_attributes(attribute).unwrap()).unwrap();
    figure.restart().unwrap();
    let reopened = RunLink::from_query_string(&figure.permalink_query().unwrap()).unwrap().unwrap();
    assert_eq!(reopened.scenario, link.scenario);
}

#[test]
fn a_scenario_with_failing_streams_traces_a_failing_stream() {
    for (name, stream) in FAILING_STREAMS {
        let options = FigureSpec::from_attributes(|key| match key {
            "scenario" => Some((*name).to_owned()),
            "t" => Some("1m".to_owned()),
            _ => None,
        });
        let mut figure = Figure::new(options.unwrap()).unwrap();
        figure.finish_pending_work();
        assert!(
            figure.request_statuses().all(|status| status.push.service == Availability::Fails),
            "{name}: {stream}"
        );
    }
}

#[test]
fn queries_get_a_warning_while_the_object_store_is_down() {
    let mut figure = six_ingester_figure();
    let outage = Command::ObjectStore { fails: ObjectStoreFault::Everything };
    figure.simulator.apply_commands(vec![outage]).unwrap();
    play_for(&mut figure, Duration::from_secs(5));

    assert_eq!(figure.badges()[1].text, "queries lack flushed logs");
    assert_eq!(figure.badges()[1].service, Availability::NoSpare);
}
