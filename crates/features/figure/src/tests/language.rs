//! Tests the lines of a step, the actions for incidents, and what a block's author is told.

use std::time::Duration;

use ringside_draw::sheet::Tone;
use ringside_engine::base::time::Instant;

use crate::Figure;
use crate::block::described::{read_cluster, write_lines};
use crate::block::parts::StepPicture;
use crate::block::warning::Doubt;
use crate::block::{Draft, FigureBlock, Review};
use crate::spec::FigureSpec;
use crate::storyboard::Storyboard;

const THREE_PODS: &str = "mode: single-binary\ningesters: 3\n";

fn resolve(text: &str) -> FigureSpec {
    FigureBlock::parse(text).unwrap().resolve(None).unwrap()
}

fn run(spec: FigureSpec) -> Figure {
    let mut figure = Figure::new(spec).unwrap();
    figure.finish_pending_work();
    figure
}

fn ask(text: &str, question: &str) -> String {
    run(resolve(text)).evaluate(&question.parse().unwrap()).unwrap_or_else(|| "gone".into())
}

pub(super) fn review(text: &str) -> Review {
    Draft::parse(text).review(Ok(None))
}

fn wrong_lines(text: &str) -> Vec<usize> {
    review(text).errors.into_iter().map(|error| error.into_parts().0.unwrap()).collect()
}

#[test]
fn a_step_has_its_own_button_picture_and_time() {
    let steps = "step: One. Two\nwhen: 14:02\npicture: ring\nbutton: Begin #1\n\
                 step: b\ndo: kill loki-2\nwait: 1m\nstep: c\ndo: start loki-2; cut loki-1\nstep: d\ndo: {\"heal\": {}}";
    let block = FigureBlock::parse(&format!("{THREE_PODS}{steps}")).unwrap();

    let buttons: Vec<_> = block.steps().iter().map(|step| step.button()).collect();
    assert_eq!(buttons, ["Begin #1", "Kill loki-2", "Next", "Next"]);
    let [first, second, ..] = block.steps() else { panic!() };
    assert_eq!(
        (first.when.as_deref(), first.drawing.map(|it| it.picture)),
        (Some("14:02"), Some(StepPicture::Ring))
    );
    assert_eq!((&second.when, second.drawing), (&None, None));
}

#[test]
fn the_lines_of_a_step_change_no_run() {
    let story = |lines: &str| resolve(&format!("{THREE_PODS}step: a\n{lines}do: kill loki-0\nwait: 1m"));
    assert_eq!(story("when: a week later\nbutton: Go\npicture: ring\n").shared, story("").shared);
}

#[test]
fn a_wrong_line_of_a_step_is_refused() {
    for text in [
        "ingesters: 3\nwhen: 14:02\nstep: a",
        "step: a\nwhen: the Tuesday after the release",
        "step: a\nwhen:",
        "step: a\npicture: lanes",
        "step: a\nwait: 7d",
    ] {
        assert_eq!(wrong_lines(text), [2], "{text}");
    }
    assert_eq!(wrong_lines("step: a\nbutton: x\nbutton: y\nstep: b\nbutton: z"), [3]);
    assert!(review("step: a\nwait: 2 weeks").errors[0].to_string().contains("“when: a week later”"));
    assert_eq!(wrong_lines(&"step: a\n".repeat(12)), [0; 0]);
}

#[test]
fn a_replaced_pod_leaves_a_dead_entry_until_that_is_forgotten() {
    let twice = format!("{THREE_PODS}do: replace loki-0; replace loki-1 with loki-new\nwait: 2m\n");
    assert_eq!(ask(&twice, "state loki-0"), "UNHEALTHY");
    assert_eq!([ask(&twice, "state loki-new"), ask(&twice, "queries")], ["ACTIVE", "fails"]);

    let forgotten = format!("{twice}do: forget loki-0; forget loki-1\nwait: 1m");
    assert_eq!([ask(&forgotten, "state loki-1"), ask(&forgotten, "queries")], ["gone", "works"]);
}

#[test]
fn the_name_of_a_replaced_pod_stands_for_its_successor() {
    let story =
        format!("{THREE_PODS}do: replace group loki\nwait: 30s\ndo: replace loki-0; kill loki-1\nwait: 5s");
    let figure = run(resolve(&story));

    let pods = &figure.simulation().pods;
    assert!(pods.iter().all(|pod| pod.name.len() == "loki-x7k2p".len()));
    let states: Vec<_> = pods.iter().map(|pod| (pod.epoch, pod.is_up())).collect();
    assert_eq!(states, [(3, true), (2, false), (2, true)]);
}

#[test]
fn a_pod_keeps_crashing_until_it_is_started() {
    let steps = "step: a\nstep: b\ndo: crash-loop loki-1; kill loki-2\nwait: 5m\nstep: c\ndo: start loki-1\nwait: 5s\n\
                 step: d\ndo: crash loki-1";
    let block = FigureBlock::parse(&format!("{THREE_PODS}{steps}")).unwrap();
    let (spec, schedule) = block.resolve_with(&|_| None, None).unwrap();
    let mut figure = run(spec);

    let crashing_at = |at: &Instant| -> Vec<_> {
        figure.seek(*at);
        figure.finish_pending_work();
        let pods = figure.simulation().pods.iter();
        pods.filter(|pod| !pod.is_up() && figure.annotations().is_crash_looping(&pod.name, *at))
            .map(|pod| pod.index)
            .collect()
    };
    let crashing: Vec<_> = schedule.step_times[1..].iter().map(crashing_at).collect();
    assert_eq!(crashing, [vec![], vec![1], vec![], vec![]]);
}

#[test]
fn the_image_of_an_outage_says_that_a_pod_keeps_crashing() {
    let text = format!("{THREE_PODS}view: outage\nwait: 30s\ndo: crash-loop loki-1; kill loki-2\nwait: 2m");
    let picture = Storyboard::new(&FigureBlock::parse(&text).unwrap(), None)
        .unwrap()
        .finish()
        .unwrap()
        .paint(None)
        .unwrap();
    assert!(format!("{:?}", picture.scene).contains("Keeps crashing"));
}

#[test]
fn words_mean_the_same_as_their_json() {
    let port = |blocked| format!(r#"{{"block_port": {{"pod": "loki-1", "blocked": {blocked}}}}}"#);
    let clock = |millis| format!(r#"{{"clock": {{"pod": "loki-1", "step_ms": {millis}}}}}"#);
    for (words, json) in [
        ("stop DNS; start dns", r#"{"dns": {"down": true}}; {"dns": {"down": false}}"#.to_owned()),
        ("block the port of loki-1; unblock the gossip port of loki-1", [port(true), port(false)].join(";")),
        (
            "set the clock of loki-1 5 min ahead; set the clock of loki-1 1m behind; fix the clock of loki-1",
            [300_000, -360_000, 60_000].map(clock).join(";"),
        ),
    ] {
        let [words, json] = [words, &json].map(|actions| resolve(&format!("{THREE_PODS}do: {actions}")));
        assert_eq!(words, json);
    }
}

#[test]
fn autoforget_removes_a_dead_entry() {
    let story = "do: replace loki-0\nwait: 3m";
    assert_eq!(ask(&format!("{THREE_PODS}autoforget-unhealthy: on\n{story}"), "state loki-0"), "gone");
}

#[test]
fn a_cluster_line_takes_the_charts_own_words() {
    for (theirs, ours) in [
        ("mode: SimpleScalable\nstorage: s3", "mode: simple-scalable\nstorage: object-store"),
        ("mode: SingleBinary\nstorage: GCS", "mode: single-binary\nstorage: object-store"),
        ("mode: Distributed\nstorage: azure", "mode: distributed\nstorage: object-store"),
    ] {
        assert_eq!(resolve(theirs), resolve(ours));
    }
}

#[test]
fn an_unknown_setting_lists_what_it_may_be() {
    let cluster = |text: &str| read_cluster(&FigureBlock::parse(text).unwrap()).unwrap();
    for (settings, line, released) in [
        (
            "facts=flush_on_shutdown:off:on",
            "flush-on-shutdown: off or on ",
            "facts: flush_on_shutdown:off:on",
        ),
        ("zones=3&facts=zones:3:1", "zones: 3 or 1 ", "zones: 3\nfacts: zones:3:1"),
        ("facts=how%3A", "how: other ", "facts: how:"),
    ] {
        let lines =
            write_lines(&format!("mode=distributed&ingesters=3&storage=object-store&{settings}"), None);
        let lines = lines.unwrap();
        assert!(lines.contains(line) && !lines.contains("facts"), "{settings}: {lines}");
        assert_eq!(cluster(&lines), cluster(&format!("mode: distributed\n{released}")));
    }
    assert_eq!(wrong_lines("mode: distributed\nvolumes: on or maybe"), [2]);
}

#[test]
fn what_is_doubtful_gets_a_warning_and_still_draws() {
    for (lines, doubt) in [
        ("replication-factor: 1", Doubt::LineInStep { key: "replication-factor".into() }),
        ("view: pods", Doubt::ViewInStep),
        ("site: https://example.com/", Doubt::SiteWithoutTable),
        ("do: stop the store", Doubt::NoCentralStore),
        ("do: start loki-write-0", Doubt::PodIsRunning),
        ("do: recover loki-write-0", Doubt::PodIsRunning),
        ("do: kill loki-write-0; kill loki-write-0", Doubt::PodIsDown),
        ("do: stop DNS; stop DNS", Doubt::Repeated),
        ("wait: 90 mins", Doubt::WaitShortened(Duration::from_secs(3600))),
        ("do: heal", Doubt::NoFault),
        ("do: resume loki-write-0", Doubt::NoFault),
        ("do: fill the disk of loki-write-0; free the disk of loki-write-1", Doubt::NoFault),
        ("do: start the object store", Doubt::NoFault),
        ("do: fix the clock of loki-write-0", Doubt::NoFault),
        ("do: slow down loki-read-0", Doubt::NoIngester),
        ("do: forget loki-read-0", Doubt::NoIngester),
        ("do: cut loki-write-0 from loki-write-0", Doubt::NoOtherPod),
        ("do: scale to 3", Doubt::SameSize),
    ] {
        let text = format!("mode: simple-scalable\nunready-pods: off\nstep: a\n{lines}");
        let Review { errors, warnings, .. } = review(&text);
        let found: Vec<_> = warnings.into_iter().map(|warning| (warning.line, warning.doubt)).collect();
        assert_eq!((errors.len(), found), (0, vec![(4, doubt)]), "{lines}");
        assert!(Storyboard::new(&FigureBlock::parse(&text).unwrap(), None).is_ok(), "{lines}");
    }
}

#[test]
fn elastic_waits_are_shortened_until_the_story_fits_and_other_waits_are_not() {
    let story = |unit: &str| {
        format!("ingesters: 100\nt: 0s\nstep: a\nwait: 30 {unit}\nwait: 2m\nstep: b\nwait: 40 {unit}")
    };

    let Review { errors, warnings, .. } = review(&story("mins"));
    let found: Vec<_> = warnings.into_iter().map(|warning| (warning.line, warning.doubt)).collect();
    let shortened = Doubt::WaitShortened(Duration::from_secs(540));
    assert_eq!((errors.len(), found), (0, vec![(4, shortened.clone()), (7, shortened)]));

    assert_eq!(wrong_lines(&story("min")).len(), 1);
}

#[test]
fn forgetting_after_a_failed_recovery_gets_a_warning() {
    for recovery in
        ["kill group loki; resume loki-0", "kill group loki; scale to 2", "pause group loki; start loki-0"]
    {
        let Review { errors, warnings, .. } =
            review(&format!("{THREE_PODS}do: {recovery}\ndo: forget loki-1"));
        let last = warnings.into_iter().next_back().map(|warning| warning.doubt);
        assert_eq!((errors.len(), last), (0, Some(Doubt::NoRingPage)), "{recovery}");
    }
    assert_eq!(wrong_lines(&format!("{THREE_PODS}do: kill group loki\ndo: forget loki-1")), [4]);
}

#[test]
fn a_line_that_the_cluster_makes_pointless_gets_a_warning() {
    for (text, doubt) in [
        ("zones: 3\nmode: single-binary\nvolumes: on", Doubt::OtherMode { simulated: "distributed" }),
        ("mode: single-binary\nread: 2", Doubt::NoSuchPods { mode: "single-binary" }),
        ("wal: off\ndo: fill the disk of loki-write-0\nunready-pods: off", Doubt::NoWal),
        ("ring-store: consul\ndo: block the port of loki-write-0\nunready-pods: off", Doubt::NoGossip),
        ("ingesters: 3\ndo: stop ingester-0; start ingester-0", Doubt::PodIsStopping),
    ] {
        let found: Vec<_> = review(text).warnings.into_iter().map(|it| (it.line, it.doubt)).collect();
        assert_eq!(found, [(2, doubt)], "{text}");
    }
}

#[test]
fn an_action_that_ends_a_fault_gets_no_warning() {
    for actions in [
        "kill loki-0; start group loki",
        "restart loki-0; pause loki-1; resume loki-1",
        "crash-loop loki-0; replace loki-0; stop loki-0",
        "scale to 4; kill loki-3; start loki-3; scale to 3",
        "block the port of loki-0; heal; block the port of loki-0",
        "fill the disk of loki-0; lose the disk of loki-0; start loki-0",
        "stop the store; start the store",
    ] {
        let store = if actions.contains("store") { "consul" } else { "memberlist" };
        let Review { errors, warnings, .. } = review(&format!(
            "{THREE_PODS}unready-pods: off\nclaims: kept\nring-store: {store}\ndo: {actions}"
        ));
        assert!(errors.is_empty() && warnings.is_empty(), "{actions}: {errors:?} {warnings:?}");
    }
}

#[test]
fn a_store_that_the_cluster_lacks_is_not_stopped_and_a_real_one_is() {
    let story = "step: a\ndo: stop the store\nwait: 2m";
    assert_eq!(resolve(&format!("{THREE_PODS}{story}")).shared.scenario.steps, []);

    let block = FigureBlock::parse(&format!("{THREE_PODS}ring-store: consul\n{story}")).unwrap();
    let storyboard = Storyboard::new(&block, None).unwrap().finish().unwrap();
    assert_eq!(storyboard.panels[0].shown.verdicts[0].tone, Tone::Fails);
}

#[test]
fn every_mistake_of_a_block_is_found() {
    let text = "ingesters: 3\nspeed: fast\ntheme: drak\nview: rings\nnonsense\nstep:\n\
                do: kil ingester-0\nwait: soon\ncolour: red\ndo: heal";
    assert_eq!(wrong_lines(text), [2, 3, 4, 5, 6, 7, 8, 9]);
    assert_eq!(wrong_lines("ingesters: 3\ndo: kill ingester-7\ndo: lose zone b"), [2, 3]);
    assert_eq!(wrong_lines("mode: big\nstorage: tape\nwal: perhaps\nview: survives"), [1, 2, 3]);
}

#[test]
fn a_mistake_in_the_cluster_is_not_blamed_on_the_lines_that_rest_on_it() {
    let rest = "zones: a, b\nnames: logs-{zone}-{n}\nobserver: logs-b-3\ndo: kill logs-b-3\ndo: explode";
    for first in ["ingesters: eight", "ingestors: 8", "ingesters: 0"] {
        assert_eq!(wrong_lines(&format!("{first}\n{rest}")), [1, 6], "{first}");
    }
    assert_eq!(wrong_lines("mode: monolith\ndo: kill loki-0"), [1]);
}

#[test]
fn a_table_takes_the_address_of_its_site_and_no_script() {
    let block = FigureBlock::parse("view: survives\nsite: https://example.com/ringside/").unwrap();
    assert!(block.attributes().contains(&("site".into(), "https://example.com/ringside/".into())));
    assert_eq!(wrong_lines("view: survives\nsite: javascript:void(0)"), [2]);
}
