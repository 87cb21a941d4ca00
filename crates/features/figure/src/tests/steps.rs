//! Tests what a step of a story shows.

use ringside_draw::sheet::{Content, SheetStep, Tone};

use super::stories::{ONE_POD, THREE_PODS, draw, tell};
use crate::block::FigureBlock;
use crate::block::page::Page;
use crate::storyboard::Storyboard;

const TOO_FEW: &str = "at least 2 live replicas required, could only find 1";

fn incident(id: &str) -> Storyboard {
    let blocks = Page::read(include_str!("../../../../../tests/fixtures/incidents.md")).blocks;
    let block = blocks
        .iter()
        .map(|found| FigureBlock::parse(&found.text).unwrap())
        .find(|it| it.get("id").unwrap() == id)
        .unwrap();
    assert!(!block.get("do").unwrap().contains('{'), "it needs no JSON");
    assert_eq!(block.list_warnings(None), []);
    Storyboard::new(&block, None).unwrap().finish().unwrap()
}

/// All that a step says apart from its caption.
fn words(step: &SheetStep) -> String {
    let Content::Cards(strip) = &step.content else { panic!("it has no cards") };
    let verdicts = step.verdicts.iter().map(|verdict| verdict.describe());
    let errors = step.errors.iter().map(|error| format!("{}: {}.", error.label, error.text));
    let parts: Vec<_> = [strip.describe()].into_iter().chain(verdicts).chain(errors).collect();
    parts.join(" ").replace('\u{202f}', " ")
}

#[track_caller]
fn assert_says(story: &Storyboard, number: usize, parts: &[&str]) {
    let words = words(&story.panels[number - 1].shown);
    for part in parts {
        assert!(words.contains(part), "“{part}” is not in: {words}");
    }
}

#[test]
fn evictions_show_their_failures_although_those_end_within_the_step() {
    let story = incident("evictions");
    assert_says(
        &story,
        2,
        &["loki-ingester-9: Stopped", "Some pushes failed (for ", ", work again)", TOO_FEW],
    );
}

#[test]
fn a_lost_disk_is_no_fault_once_its_pods_have_started_again() {
    let story = incident("zone");
    let bars = |index: usize| match &story.panels[index].shown.content {
        Content::Cards(strip) => strip.bars.iter().map(|bar| (&*bar.text, bar.is_fault)).collect(),
        Content::View(_) => Vec::new(),
    };
    assert_eq!(bars(2), [("Nodes down: zone-b", true), ("Disks lost: zone-b", true)]);
    assert_eq!(bars(3), [("Disks replaced: zone-b", false)]);
}

#[test]
fn a_pod_that_stays_alone_is_blamed_after_the_network_has_healed() {
    let story = incident("alone");
    let parts = ["loki-write-2: Ready, ingester UNHEALTHY", "The network works", "2 separate rings"];
    assert_says(&story, 3, &parts);
}

#[test]
fn dead_entries_have_cards_and_keep_new_pods_from_being_ready() {
    let story = incident("spot");
    assert_says(&story, 1, &["Not Ready, sees a dead entry", "loki-ingester-0: Dead entry, no pod"]);
    assert_says(
        &story,
        2,
        &["sees 2 dead entries", "Queries fail.", TOO_FEW, "too many unhealthy instances"],
    );
    assert_says(&story, 3, &["Queries work again"]);
    assert_eq!(story.panels[2].shown.errors, []);
}

#[test]
fn a_week_of_crashes_takes_minutes_and_says_so() {
    let mut story = incident("disk");
    assert_says(&story, 3, &["loki-0: Keeps crashing, its disk is full", "Pushes fail."]);
    assert_says(&story, 4, &["loki-0: Ready", "Pushes work again (after "]);

    let title = story.paint(None).unwrap().title;
    assert!(title.contains("Step 3, for a week: ") && title.contains("covers 18\u{202f}min"), "{title}");
}

#[test]
fn after_a_failure_that_has_passed_cards_say_what_held_their_pods_up() {
    let steps = "step: a\ndo: restart loki-write-2\nwait: 30s\nstep: b\ndo: restart loki-write-1\nwait: 4m";
    let story = tell(&format!("{THREE_PODS}wal-replay: 2m\n{steps}")).unwrap();

    assert_says(&story, 1, &["loki-write-2: Not Ready, replaying its WAL"]);
    let parts =
        ["loki-write-0: Ready, ", "loki-write-1: Ready again, was replaying its WAL", "Pushes failed"];
    assert_says(&story, 2, &parts);
}

#[test]
fn a_second_failure_is_not_taken_for_the_end_of_the_first() {
    let outage = "kill loki-0; wait 10s; start loki-0; wait 90s";
    let story =
        tell(&format!("{ONE_POD}step: a\ndo: kill loki-0\nstep: b\ndo: start loki-0; wait 90s; {outage}"));
    assert_says(&story.unwrap(), 2, &["Pushes failed"]);
}

#[test]
fn beyond_three_entries_without_a_pod_the_last_card_counts_the_rest() {
    let text = "mode: distributed\ningesters: 6\nstep: x\ndo: replace group loki-ingester\nwait: 80s";
    let parts = ["loki-ingester-1: Dead entry, no pod. 4 more: Dead entry, no pod."];
    assert_says(&tell(text).unwrap(), 1, &parts);
}

#[test]
fn faults_that_no_card_shows_have_bars() {
    let faults = "stop DNS; block the port of loki-write-1; set the clock of loki-write-2 5m ahead";
    let repairs = "start DNS; unblock the port of loki-write-1; fix the clock of loki-write-2";
    let story = tell(&format!("{THREE_PODS}step: a\ndo: {faults}\nstep: b\ndo: {repairs}")).unwrap();

    assert_says(
        &story,
        1,
        &["DNS is down", "Gossip port blocked: loki-write-1", "Clock 5 min ahead: loki-write-2"],
    );
    assert_says(&story, 2, &["DNS works", "The gossip ports are open", "The clocks agree"]);
}

#[test]
fn a_store_only_works_in_a_cluster_that_has_it() {
    let has_bar =
        |lines| draw(&format!("{THREE_PODS}{lines}step: x\ndo: start the store")).contains("Consul works");
    assert_eq!(["", "ring-store: consul\n"].map(has_bar), [false, true]);
}

#[test]
fn a_time_label_hides_the_stopwatch_and_every_age_in_any_picture() {
    for picture in ["", "picture: pods\n"] {
        let steps = format!("step: a\n{picture}do: kill loki-write-0\nwait: 20s\nstep: b\n");
        let timed = draw(&format!("{THREE_PODS}{steps}"));
        let labelled = draw(&format!("{THREE_PODS}{steps}when: <i>Friday"));

        assert!(timed.contains(" ago<") && timed.contains(">after 20"));
        assert!(!labelled.contains(" ago") && !labelled.contains("after 20") && !labelled.contains("0:20"));
        assert!(labelled.contains(">&lt;i&gt;Friday<"));
    }
}

#[test]
fn a_picture_only_replaces_the_cards_of_its_own_step() {
    let story = tell(&format!("{THREE_PODS}step: a\npicture: ring\nstep: b")).unwrap();
    let has_cards = story.panels.iter().map(|panel| matches!(panel.shown.content, Content::Cards(_)));
    assert!(has_cards.eq([false, true]));
}

#[test]
fn bold_and_code_continue_the_line_of_a_caption() {
    let svg = draw(&format!("{ONE_POD}step: Set **this** to `<b>`."));
    let (_, line) = svg.split_once(">Set <tspan").unwrap();
    let (line, _) = line.split_once("</text>").unwrap();

    assert!(line.contains("\"600\" font-family=\"system-ui, sans-serif\">this<"), "{line}");
    assert!(line.contains("monospace\">&lt;b&gt;<") && !svg.contains("**"), "{line}");
}

#[test]
fn a_drain_loses_the_logs_of_a_minio_without_a_volume() {
    let lines = |minio| {
        let story = tell(&format!("{THREE_PODS}{minio}step: x\ndo: drain the nodes\nwait: 5s")).unwrap();
        story.panels[0].shown.verdicts[2].tone
    };
    assert_eq!(["", "minio: empty-dir\n"].map(lines), [Tone::Works, Tone::Fails]);
}
