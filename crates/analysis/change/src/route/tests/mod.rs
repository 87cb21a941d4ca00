mod shapes;

use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::sim::Scenario;
use ringside_testing::sweep;
use shapes::random_shape;

use super::*;
use crate::release::Chart;
use crate::stage::StageEnd;

const SIX: ClusterShape = ClusterShape::new(6, 1);

fn between(now: ClusterShape, after: ClusterShape, given_mode: Mode, chart: Chart) -> ChangeRoute {
    let [now, after] = [now, after].map(|shape| ClusterShape { given_mode, chart: Some(chart), ..shape });
    ChangeRoute::between(now, after)
}

/// Routes between working clusters, each with its goal.
fn random_routes(max_ingesters: usize) -> impl Iterator<Item = (ChangeRoute, ClusterShape)> {
    (0..).filter_map(move |case| {
        let mut prng = Prng::stream(1, "routes", case);
        let [now, after] = [(); 2].map(|()| random_shape(&mut prng, max_ingesters).deployed());
        now.spare().and(after.spare())?;
        Some((between(now, after, Mode::ALL[prng.index(3)], Chart::Community), after))
    })
}

#[test]
fn every_route_ends_at_its_goal_and_keeps_a_quorum_on_the_way() {
    for (route, goal) in random_routes(9).take(500) {
        assert_eq!(
            route.end(),
            Release::new(ClusterShape {
                given_mode: route.start.shape.mode(),
                chart: route.start.shape.chart,
                ..goal
            }),
            "{route:#?}"
        );
        assert!(route.steps.iter().all(|step| step.after.write_ring().spare().is_some()), "{route:#?}");
    }
}

#[test]
fn another_run_of_a_route_ends_at_its_goal_and_is_no_worse_than_its_words() {
    let routes: Vec<_> = random_routes(6).take(sweep::seeds(4, 200).end as usize).collect();
    for seed in sweep::seeds(4, 200) {
        let (route, goal) = &routes[seed as usize];
        let mut words = route.harm().unwrap();
        // The page gives this share as its worst case.
        if let Some(hidden) = words.hidden.as_mut().filter(|it| !it.has_earlier && !it.is_lasting) {
            hidden.share = route.with_unlucky_tokens(hidden.share);
        }
        // Other tokens, delays and requests, and the index's timers as luck has them.
        let mut script = route.script();
        script.cluster.seed = seed + 2;
        script.cluster.options.epoch += 97 * seed as i64;
        script.cluster.settings.index.worst_case = false;
        let RecordedRun { harm, run, .. } = script.record(&mut |_| {}).unwrap();
        let case = format!("{seed}: {:?}\nto {goal:?}\nsaid {words:?}\ngot {harm:?}", route.start);

        assert_ends_at(&run.spec, *goal, &case);
        assert!(!words.is_incomplete && words.lost_share + harm.lost_share == 0.0, "{case}");
        if !words.has_short_timeout {
            assert_no_worse(&harm, &words, &case);
            assert!(
                words.is_safe() || words.lacks_spare || route.start.shape.mode() != Mode::Distributed,
                "{case}"
            );
        }
    }
}

fn assert_no_worse(harm: &Harm, words: &Harm, case: &str) {
    let is_about = |time: Duration, said: Duration| time <= said * 5 / 4 + Duration::from_secs(20);
    let [said, hidden] = [words, harm].map(|harm| harm.hidden.unwrap_or_default());
    // The words also warn of a line that arrives just as a pod stops.
    let are_single_lines = hidden.sent_within <= Duration::from_secs(6);

    assert!(harm.is_safe() || !words.is_safe(), "{case}");
    assert!(words.can_fail_requests() || !harm.can_fail_requests(), "{case}");
    assert!(
        is_about(harm.pushes_fail, words.pushes_fail) && is_about(harm.queries_fail, words.queries_fail),
        "{case}"
    );
    assert!(said.has_earlier || !hidden.has_earlier, "{case}");
    assert!(
        are_single_lines || hidden.share <= said.share + 0.1 && is_about(hidden.lasts, said.lasts),
        "{case}"
    );
}

fn assert_ends_at(spec: &Scenario, goal: ClusterShape, case: &str) {
    let mut simulation = spec.start().unwrap();
    simulation.run_until(Instant::START + spec.until.0);
    for pod in simulation.pods.iter().filter(|pod| pod.is_up()) {
        let config = simulation.ring_config(Some(pod.index));
        assert_eq!(config.replication_factor, goal.replication_factor, "{case}");
        assert_eq!(config.heartbeat_timeout.as_secs(), goal.heartbeat_timeout_secs, "{case}");
        assert!(pod.is_ingester() || config.zone_awareness_enabled == goal.is_zone_aware, "{case}");
        let ring = pod.process.as_ref().unwrap().ring_view(RingKind::Ingester).unwrap();
        assert_eq!(ring.iter_with_heartbeats().count(), goal.ingesters, "{case}");
    }
}

#[test]
fn shrinking_is_only_safe_with_the_whole_wait() {
    for (zones, wait_minutes, too_few_minutes) in [(1, 6, 5), (3, 25, 20)] {
        let route =
            between(SIX.resized(6, zones), SIX.resized(3, zones), Mode::Distributed, Chart::Community);
        assert_eq!(route.steps[0].wait.unwrap().duration(route.timers).as_secs(), wait_minutes * 60);
        assert!(route.harm().unwrap().is_safe());

        let mut hurried = route.script();
        for stage in &mut hurried.stages {
            if let StageEnd::Waited(time) = &mut stage.until {
                *time = Duration::from_secs(too_few_minutes * 60);
            }
        }
        assert!(hurried.record(&mut |_| {}).unwrap().harm.hidden.unwrap().has_earlier);
    }
}

#[test]
fn turning_the_flush_on_without_volumes_loses_every_stream_unless_the_steps_are_followed() {
    let now = SIX.resized(3, 1).with_volumes(false);
    let route =
        between(now, ClusterShape { flushes_on_shutdown: true, ..now }, Mode::Distributed, Chart::Community);

    assert!(route.harm().unwrap().is_safe());
    assert_eq!(route.at_once().unwrap().harm().unwrap().lost_share, 1.0);
}

#[test]
fn a_cluster_without_a_spare_borrows_copies_if_its_mode_allows_it() {
    let now = ClusterShape::replicated(4, 1, 1);
    let is_safe = |mode| between(now, now.resized(3, 1), mode, Chart::Community).harm().unwrap().is_safe();

    assert_eq!(Mode::ALL.map(is_safe), [true, false, false]);
}

#[test]
fn single_binaries_store_their_lines_before_they_get_more_copies() {
    let [now, after] = [1, 3].map(|factor| ClusterShape::replicated(3, 1, factor));

    let harm = between(now, after, Mode::SingleBinary, Chart::Community).harm().unwrap();

    assert!(!harm.hidden.unwrap().has_earlier, "{harm:?}");
}

#[test]
fn on_grafanas_chart_write_pods_keep_their_lines_without_a_key_that_holds_restarts() {
    let with_volumes = SIX.resized(3, 1);
    let without = with_volumes.with_volumes(false);
    let flushing = ClusterShape { flushes_on_shutdown: true, ..without };
    for (now, after) in [(without, flushing), (without, with_volumes), (with_volumes, without)] {
        let route = between(now, after, Mode::SimpleScalable, Chart::Grafana);
        let harm = route.harm().unwrap();

        assert_eq!(
            route.end(),
            Release::new(ClusterShape {
                given_mode: Mode::SimpleScalable,
                chart: Some(Chart::Grafana),
                ..after
            })
        );
        assert!(route.steps.iter().all(|step| step.action != Action::Upgrade(Purpose::HoldRestarts)));
        assert!(harm.lost_share == 0.0 && !harm.is_incomplete && !harm.can_fail_requests(), "{harm:?}");
    }
}
