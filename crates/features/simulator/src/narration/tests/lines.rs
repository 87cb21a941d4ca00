//! What the story says and offers about log lines.

use ringside_cluster::shape::ClusterShape;
use ringside_engine::sim::GoDuration;
use ringside_engine::sim::experiment::catalog;

use super::*;
use crate::actions::remedy::offers::{OfferKind, offers};
use crate::narration::chips::usual_push_share;

fn with_killed(mut simulator: Simulator, numbers: &[u32]) -> Simulator {
    seek_secs(&mut simulator, 60);
    let kill = |number| Command::Kill { pod: format!("ingester-{number}"), dark: false };
    simulator.apply_commands(numbers.iter().map(kill).collect()).unwrap();
    finish_pending_work(&mut simulator);
    simulator
}

fn three_of_six_killed() -> Simulator {
    with_killed(open_scenario("six-ingesters"), &[2, 3, 4])
}

fn level(simulator: &Simulator) -> LineLevel {
    simulator.current().line_status().unwrap().level
}

fn headline(simulator: &Simulator) -> String {
    caption(simulator.current(), &diagram_of(simulator), "").split_lead().unwrap().0.to_owned()
}

fn accept(simulator: &mut Simulator, kind: OfferKind) {
    let offer =
        offers(simulator.current(), &diagram_of(simulator)).into_iter().find(|offer| offer.kind == kind);
    simulator.apply_commands(offer.unwrap().actions).unwrap();
    go_to(simulator, simulator.now() + Duration::from_secs(20));
}

#[test]
fn three_kills_lose_nothing_forgetting_hides_lines_and_starting_brings_them_back() {
    let mut simulator = three_of_six_killed();
    assert_eq!(level(&simulator), LineLevel::Offline, "also while the clock stands still");
    assert_eq!(headline(&simulator), "3 of 6 ingesters are down, and requests fail.");
    accept(&mut simulator, OfferKind::Forget);
    assert_eq!(headline(&simulator), "3 of 6 ingesters are down, and queries have gaps.");
    let usual_share = simulator.current().line_status().unwrap().usual_share.unwrap();
    assert!((0.44..0.56).contains(&usual_share), "{usual_share}");
    accept(&mut simulator, OfferKind::Start);
    assert_eq!(level(&simulator), LineLevel::Safe);
}

#[test]
fn deleting_the_disks_loses_hidden_lines_until_that_is_undone() {
    let mut simulator = three_of_six_killed();
    accept(&mut simulator, OfferKind::Forget);
    accept(&mut simulator, OfferKind::DeleteDisks);
    assert_eq!(level(&simulator), LineLevel::Lost);
    simulator.undo();
    seek_secs(&mut simulator, 110);
    assert_eq!(level(&simulator), LineLevel::Hidden);
}

#[test]
fn lines_that_a_scale_down_hid_return_with_their_pods() {
    let mut simulator = open_scenario("scale-6-to-3");
    seek_secs(&mut simulator, 60);
    assert_eq!(headline(&simulator), "Requests work, but queries have gaps.");
    accept(&mut simulator, OfferKind::Start);
    seek_secs(&mut simulator, 150);
    assert_eq!(level(&simulator), LineLevel::Safe);
}

#[test]
fn lines_that_are_refused_for_minutes_do_not_count_as_safe() {
    let mut simulator = with_killed(open_scenario("six-ingesters"), &[3, 4]);
    for (second, expected) in [(315, LineLevel::Safe), (316, LineLevel::Dropped)] {
        seek_secs(&mut simulator, second);
        assert_eq!(level(&simulator), expected);
    }
}

#[test]
fn a_share_of_failing_pushes_comes_with_the_one_for_lokis_tokens() {
    let zoned = ClusterShape { is_zone_aware: true, ..ClusterShape::new(6, 3) };
    let zoned = with_killed(Simulator::new(zoned.preset().unwrap()).unwrap(), &[0, 1]);
    for (simulator, percent) in [(three_of_six_killed(), 50), (zoned, 25)] {
        let note = usual_push_share(simulator.current(), &diagram_of(&simulator));
        assert_eq!(note.unwrap(), format!("about {percent}\u{202f}% with Loki’s 128 tokens"));
    }
}

#[test]
fn the_story_says_why_requests_wait_without_a_backend_or_at_a_hung_pod() {
    for (command, sentence) in [
        (r#"{"kill": {"pod": "group:backend"}}"#, "No pod with a query scheduler runs"),
        (r#"{"pause": {"pod": "write-1"}}"#, "write-1 still gets its share of pushes"),
    ] {
        let spec = Scenario::parse(
            r#"{"name": "t", "until": "5m", "options": {"settled": true, "groups": [
                {"name": "write", "target": "write", "count": 3}, {"name": "read", "target": "read", "count": 1},
                {"name": "backend", "target": "backend", "count": 1}]}}"#,
        );
        let mut simulator = Simulator::new(spec.unwrap()).unwrap();
        apply_at(&mut simulator, &[(30, command)]);
        seek_secs(&mut simulator, 35);
        assert!(narration(&simulator).contains(sentence), "{}", narration(&simulator));
    }
}

#[test]
fn safe_lines_name_the_exception_once_every_copy_has_been_replayed() {
    for (killed, is_named) in [(&[3][..], false), (&[3, 4], false), (&[2, 3, 4], true)] {
        let mut simulator = with_killed(open_scenario("six-ingesters"), killed);
        let start =
            |number| Command::Start { pod: format!("ingester-{number}"), rename: None, address: None };
        simulator.apply_commands(killed.iter().map(start).collect()).unwrap();
        seek_secs(&mut simulator, 150);
        let text = simulator.current().line_status().unwrap().explanation(simulator.simulation());

        assert_eq!(level(&simulator), LineLevel::Safe);
        assert_eq!(text.contains("One exception"), is_named, "{killed:?}: {text}");
    }
}

#[test]
fn an_upgrade_only_rests_on_the_replay_without_a_flush_on_shutdown() {
    for flushes_on_shutdown in [false, true] {
        let mut spec = catalog::find("six-ingesters").unwrap();
        spec.options.ingester.flush_on_shutdown = flushes_on_shutdown;
        spec.options.deployment.termination_grace_period = GoDuration::secs(300);
        let mut simulator = Simulator::new(spec).unwrap();
        apply_at(&mut simulator, &[(60, r#"{"rollout": {"group": "ingester"}}"#)]);
        seek_secs(&mut simulator, 420);
        let text = simulator.current().line_status().unwrap().explanation(simulator.simulation());

        assert_eq!(text.contains("One exception"), !flushes_on_shutdown, "{text}");
    }
}
