//! Tests the story that the Embed page gets for what a user did in Simulate.

use std::time::Duration;

use ringside_change::release::to_run;
use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, GoDuration, Scenario, TimedCommand};
use ringside_simulator::actions::ingesters;
use ringside_simulator::actions::partition::partition_command;
use ringside_simulator::actions::parts::PartAction;
use ringside_simulator::setup::examples::EXAMPLES;
use ringside_simulator::setup::own_cluster::{an_hour_of_lines, default_run};
use ringside_simulator::share::RunLink;

use super::stories::tell;
use crate::block::writer::write_block;

/// Each list of commands comes at its second, and the user shares the run a minute after the last.
fn share(mut spec: Scenario, deeds: Vec<(u64, Vec<Command>)>) -> String {
    let at = Instant::START + Duration::from_secs(deeds[deeds.len() - 1].0 + 60);
    for (secs, commands) in deeds {
        spec.steps
            .extend(commands.into_iter().map(|command| TimedCommand::new(GoDuration::secs(secs), command)));
    }
    write_block(&RunLink { at, ..RunLink::new(spec) }.to_long_query_string().unwrap(), "").unwrap()
}

fn kill(pod: &str) -> Vec<Command> {
    vec![Command::Kill { pod: pod.into(), dark: false }]
}

#[test]
fn each_action_in_the_default_run_starts_a_step_that_waits_until_the_next() {
    let spec = default_run().unwrap();
    let simulation = spec.start().unwrap();
    let deeds = vec![
        (10, ingesters::scale_to(&simulation, 7)),
        (50, ingesters::upgrade(&simulation)),
        (290, kill("ingester-2")),
    ];
    let story = share(spec, deeds);

    let steps = "step: You scale to 7 ingesters.\ndo: scale to 7\nwait: 40s\n\n\
                 step: You upgrade Loki.\ndo: roll out\nwait: 4m\n\n\
                 step: You kill ingester-2.\ndo: kill ingester-2\nwait: 1m\n";
    assert!(story.contains("step: All pods are running.\n") && story.ends_with(steps), "{story}");
    assert_eq!(tell(&story).unwrap().panels.len(), 4);
}

#[test]
fn what_was_done_to_an_example_of_what_if_becomes_a_story_with_its_cluster_lines() {
    for example in EXAMPLES {
        let mut spec =
            to_run(ClusterShape::settle(&ClusterFacts::try_from(example.settings.to_owned()).unwrap()));
        spec.steps.push(an_hour_of_lines());
        let upgrade = ingesters::upgrade(&spec.start().unwrap());
        let story = share(spec, vec![(20, upgrade)]);

        assert!(
            story.starts_with("mode: ") && story.ends_with("You upgrade Loki.\ndo: roll out\nwait: 1m\n"),
            "{story}"
        );
    }
}

#[test]
fn the_actions_that_are_closest_in_time_share_a_step_once_there_are_too_many() {
    let toggle = |index: u64| {
        let start = Command::Start { pod: "ingester-1".into(), rename: None, address: None };
        let secs = 10 + 10 * index - if index == 5 { 8 } else { 0 };
        (secs, if index.is_multiple_of(2) { kill("ingester-1") } else { vec![start] })
    };
    let story = share(default_run().unwrap(), (0..16).map(toggle).collect());

    assert_eq!(story.matches("step: ").count(), 16, "{story}");
    assert!(
        story.contains("You kill ingester-1. You start ingester-1.\ndo: kill ingester-1\nwait: 2s\n"),
        "{story}"
    );
}

#[test]
fn a_story_has_all_actions_although_the_user_went_back_in_time() {
    let mut spec = default_run().unwrap();
    let start = Command::Start { pod: "ingester-1".into(), rename: None, address: None };
    spec.steps.push(TimedCommand::new(GoDuration::secs(10), kill("ingester-1").remove(0)));
    spec.steps.push(TimedCommand::new(GoDuration::secs(90), start));
    let link = RunLink { at: Instant::START + Duration::from_secs(30), ..RunLink::new(spec) };

    let story = write_block(&link.to_query_string().unwrap(), "").unwrap();
    assert!(story.ends_with("do: start ingester-1\nwait: 1m\n"), "{story}");
}

#[test]
fn full_and_lost_disks_become_a_story() {
    let mut spec =
        to_run(ClusterShape::settle(&ClusterFacts::try_from(EXAMPLES[2].settings.to_owned()).unwrap()));
    spec.steps.push(an_hour_of_lines());
    let simulation = spec.start().unwrap();
    let act = |action: PartAction| vec![action.to_action(&simulation).unwrap()];
    let deeds = vec![
        (10, act(PartAction::FillDisk(0))),
        (30, act(PartAction::LoseDisk(1))),
        (40, act(PartAction::LoseDisk(2))),
    ];

    let story = share(spec, deeds);
    assert_eq!(story.matches("step: ").count(), 4, "{story}");
}

#[test]
fn a_colleague_gets_a_story_from_the_link_to_a_cluster_that_is_not_theirs() {
    for cluster in [
        "mode=simple-scalable&ingesters=5&chart=grafana&read=1&backend=2&gateway=1&unready_pods=off",
        "ingesters=6&zones=3&chart=community&how=zone-after-zone&distributor=2&querier=3&gateway=2&unready_pods=on",
    ] {
        let facts = ClusterFacts::try_from(format!("{cluster}&storage=object-store&volumes=on")).unwrap();
        let spec = to_run(ClusterShape::settle(&facts));
        let victim = spec.options.groups[0].pod_name(0);

        let story = share(spec, vec![(10, kill(&victim))]);
        assert!(story.starts_with("mode: ") && story.contains(&format!("do: kill {victim}")), "{story}");
    }
}

#[test]
fn cuts_a_forgotten_entry_and_a_flush_are_written_in_words() {
    let spec = default_run().unwrap();
    let mut simulation = spec.start().unwrap();
    let first_cut = partition_command(&simulation, &[0]);
    simulation.apply(first_cut.clone()).unwrap();
    simulation.run_until(Instant::START + Duration::from_secs(1));
    let forget =
        Command::Forget { via: "ingester-4".into(), ring: "ingester".into(), id: "ingester-2".into() };
    let deeds = vec![
        (10, vec![first_cut]),
        (30, vec![partition_command(&simulation, &[1])]),
        (50, vec![Command::Heal {}]),
        (70, kill("ingester-2")),
        (150, vec![forget]),
        (170, vec![Command::Flush { pod: "ingester-3".into() }]),
    ];

    let story = share(spec, deeds);
    let actions: Vec<_> = story.lines().filter_map(|line| line.strip_prefix("do: ")).collect();
    assert_eq!(
        actions,
        [
            "cut ingester-0",
            "cut ingester-1",
            "heal",
            "kill ingester-2",
            "forget ingester-2",
            "flush ingester-3"
        ],
        "{story}"
    );
}
