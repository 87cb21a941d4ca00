//! Tests blocks with cluster lines and steps.

use ringside_draw::sheet::Tone;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::sim::{Command, GoDuration, TimedCommand};
use ringside_simulator::share::RunLink;

use crate::Figure;
use crate::block::described::replace_lines;
use crate::block::writer::write_block;
use crate::block::{BlockError, FigureBlock};
use crate::storyboard::Storyboard;

pub(super) const ONE_POD: &str =
    "mode: single-binary\ningesters: 1\nreplication-factor: 1\nstorage: filesystem\n";
pub(super) const THREE_PODS: &str = "mode: simple-scalable\ningesters: 3\n";

pub(super) fn tell(text: &str) -> Result<Storyboard, BlockError> {
    Storyboard::new(&FigureBlock::parse(text)?, None)?.finish()
}

/// For each step, those of pushes, queries and log lines.
pub(super) fn tones(text: &str) -> Vec<Vec<Tone>> {
    let panels = tell(text).unwrap().panels;
    panels.iter().map(|panel| panel.shown.verdicts.iter().map(|verdict| verdict.tone).collect()).collect()
}

pub(super) fn draw(text: &str) -> String {
    let picture = tell(text).unwrap().paint(None).unwrap();
    render_svg(&picture.scene, picture.size, &picture.title, SvgColours::OfPage)
}

#[track_caller]
fn assert_refuses(text: &str, line: usize, reason: &str) {
    let (number, message) = tell(text).err().unwrap().into_parts();
    assert!(number == Some(line) && message.contains(reason), "{number:?}: {message}");
}

#[test]
fn a_killed_pod_stays_down_in_the_next_steps() {
    use Tone::{Fails, NoSpare, Works};

    let steps = "step: a\ndo: kill loki-write-2\nwait: 2m\nstep: b\ndo: stop loki-write-1\nwait: 1m";
    assert_eq!(
        tones(&format!("{THREE_PODS}unready-pods: off\n{steps}")),
        [[NoSpare, NoSpare, Works], [Fails, Fails, Works]]
    );
}

#[test]
fn an_action_without_a_wait_gets_a_second_and_a_step_without_actions_gets_none() {
    let text =
        format!("{THREE_PODS}wait: 1m\nstep: a\nstep: b\ndo: kill loki-write-0\nstep: c\nwait: 5s\nstep: d");
    let clocks: Vec<_> = tell(&text).unwrap().panels.into_iter().map(|panel| panel.clock).collect();
    assert_eq!(clocks, ["0:00", "0:01", "0:06", "0:06"]);
}

#[test]
fn a_disk_that_is_lost_early_also_takes_the_older_lines() {
    let block = FigureBlock::parse(&format!("{ONE_POD}do: lose the disk of loki-0\nwait: 5s")).unwrap();
    let mut figure = Figure::new(block.resolve(None).unwrap()).unwrap();
    figure.finish_pending_work();
    assert!(figure.line_badge().unwrap().why.contains("All stored lines"));
}

#[test]
fn the_disk_that_replaces_a_full_one_is_empty() {
    let text = format!(
        "{ONE_POD}step: x\ndo: fill the disk of loki-0; lose the disk of loki-0; start loki-0\nwait: 1m\nstep: y\nwait: 1m"
    );
    assert_eq!(tones(&text)[1][0], Tone::NoSpare);
}

#[test]
fn a_restart_waits_for_the_flush_and_a_start_that_would_be_ignored_is_refused() {
    for lines in ["", "flush-on-shutdown: on\n", "flush-on-shutdown: on\ndo: stop the object store\n"] {
        let text = format!("{THREE_PODS}{lines}step: x\ndo: restart loki-write-0\nwait: 2 min");
        assert!(!draw(&text).contains(">Stopped<"), "{lines}");
    }
    assert_refuses(&format!("{ONE_POD}step: x\ndo: stop loki-0\ndo: start loki-0"), 7, "still stopping");
}

#[test]
fn what_no_run_shows_is_not_called_safe() {
    for lines in ["storage: filesystem", "storage: unknown", "facts: unread-values"] {
        assert_eq!(tones(&format!("{THREE_PODS}{lines}\nstep: All is up"))[0][2], Tone::Warns, "{lines}");
    }
}

#[test]
fn a_story_shows_whatever_its_actions_touch() {
    let svg = draw(
        "mode: simple-scalable\ningesters: 12\nread: 2\nstep: Trouble\ndo: fill the disk of loki-write-9\n\
         do: slow down loki-write-10\ndo: kill loki-read-1\ndo: stop the object store\nwait: 20s",
    );
    for text in [
        "loki-write-9",
        "Disk full",
        "loki-write-10",
        "Slow",
        "loki-read-1",
        "Object store is down",
        "9 more",
    ] {
        assert!(svg.contains(&format!(">{text}<")), "{text}");
    }
}

#[test]
fn zones_take_the_charts_names_or_the_authors_and_roll_out_together() {
    let zoned = "mode: distributed\ningesters: 3\nhow: zone-after-zone\n";
    for lines in [
        "zones: 3\nstep: x\ndo: lose zone b",
        "zones: a1, b1, c1\nnames: logs-{zone}-{n}\nstep: x\ndo: kill logs-b1-0",
    ] {
        assert_eq!(tones(&format!("{zoned}{lines}"))[0][1], Tone::NoSpare, "{lines}");
    }
    assert!(tell(&format!("{zoned}zones: 3\nnames: logs-{{zone}}-{{n}}\nstep: x\ndo: roll out")).is_ok());
}

#[test]
fn captions_stay_text_and_inside_the_image() {
    let long = "磁盘已满".repeat(125);
    let text = format!(
        "{ONE_POD}caption: \"<b>&\\\"x\\\"\"\nstep: 14:02 <script>alert('#1')</script>\nstep: {long}"
    );
    let picture = tell(&text).unwrap().paint(None).unwrap();
    let svg = draw(&text);

    assert!(
        svg.contains(">&lt;b&gt;&amp;&quot;x&quot;<") && svg.contains("14:02 &lt;script&gt;alert('#1')"),
        "{svg}"
    );
    assert!(picture.title.contains(&long));
    assert!(picture.scene.labels().all(|(_, line)| line.chars().filter(|it| !it.is_ascii()).count() < 40));
}

#[test]
fn a_mistake_names_its_line_and_what_to_do() {
    assert_refuses("ingesters: 3\nreplicaton_factor: 2", 2, "Did you mean “replication-factor”?");
    assert_refuses("ingesters: 3\ndo: fil disk", 2, "expected fill the disk of POD");
    assert_refuses("mode: scalable", 1, "simple-scalable");
    assert_refuses("mode: distributed\nscenario: healthy-3", 2, "has its own cluster");
    assert_refuses("view: survives\n\ndo: heal", 3, "takes no “do”");
    assert_refuses(&format!("{THREE_PODS}step: x\ndo: stop loki-write-3"), 4, "loki-write-2");
}

#[test]
fn a_block_that_asks_for_too_much_is_refused_before_it_runs() {
    assert_refuses(&"step: x\n".repeat(17), 17, "at most 16 steps");
    assert_refuses("mode: distributed\ningesters: 101", 2, "from 1 to 100");
    assert_refuses("mode: distributed\ningesters: 100\nstep: x\nwait: 1h", 4, "too long");
    assert_refuses(&format!("{THREE_PODS}{}", "do: heal\n".repeat(65)), 67, "at most 64");
}

#[test]
fn another_cluster_only_replaces_the_cluster_lines() {
    let text = "# Ours\ningesters: 6\nzones:\n  - a\n  - b\ncaption: mode: odd\ndo:\n  - heal\n";
    assert_eq!(replace_lines(text, ONE_POD), format!("{ONE_POD}# Ours\ncaption: mode: odd\ndo:\n  - heal\n"));
}

#[test]
fn a_shared_run_becomes_readable_lines_and_keeps_its_view() {
    let share = |text: &str, change: fn(&mut RunLink)| {
        let mut link = FigureBlock::parse(text).unwrap().resolve(None).unwrap().shared;
        link.second = Some("pods".into());
        change(&mut link);
        write_block(
            &link.to_query_string().unwrap(),
            "mode=single-binary&ingesters=1&replication_factor=1&storage=filesystem",
        )
        .unwrap()
    };
    for start in [ONE_POD, "scenario: six-ingesters\n", "ingesters: 4\nreplication-factor: 3\n"] {
        let pod = if start == ONE_POD { "loki-0" } else { "ingester-1" };
        let actions = format!("do: fill the disk of {pod}\nwait: 1m30s\n");
        let story = share(&format!("{start}t: 1m\n{actions}"), |_| {});
        assert!(story.starts_with(&format!("{start}view: pods\nt: 1m\n\nstep: ")), "{story}");
        assert!(story.ends_with(&actions) && story.matches("step: ").count() == 2, "{story}");
    }

    let change_cluster_and_act = |link: &mut RunLink| {
        link.scenario.options.lifecycler.join_after = GoDuration::secs(7);
        link.scenario.steps.push(TimedCommand::new(GoDuration::secs(500), Command::Heal {}))
    };
    let exact = share("ingesters: 4", change_cluster_and_act);
    assert!(exact.starts_with("state: s=") && exact.ends_with("so this is the exact run.\n"), "{exact}");
}

#[test]
fn a_verdict_covers_its_whole_step() {
    let steps =
        "step: a\ndo: roll out\nwait: 5m\nstep: b\ndo: kill loki-0\nstep: c\ndo: start loki-0\nwait: 2m";
    let panels = tell(&format!("{ONE_POD}{steps}")).unwrap().panels;

    let pushes: Vec<_> = panels.iter().map(|panel| &*panel.shown.verdicts[0].text).collect();
    assert_eq!(pushes, ["Pushes failed", "Pushes fail", "Pushes work again"]);
}

#[test]
fn three_rings_in_memory_are_no_cluster() {
    assert_eq!(tones("mode: single-binary\nring-store: inmemory\nstep: x\nwait: 1m")[0][0], Tone::Fails);
}

#[test]
fn a_pod_with_an_empty_disk_has_nothing_to_replay() {
    let pushes = |fault| {
        tones(&format!(
            "{THREE_PODS}unready-pods: off\nwal-replay: 5m\nstep: x\ndo: {fault} loki-write-0; start loki-write-0\nwait: 1m"
        ))[0][0]
    };
    assert_eq!(["lose the disk of", "kill"].map(pushes), [Tone::Works, Tone::NoSpare]);
}

#[test]
fn cards_blame_the_pod_that_is_cut_off_whichever_it_is() {
    let blamed = |pod| -> Vec<_> {
        let svg = draw(&format!("mode: single-binary\nstep: x\ndo: cut {pod}\nwait: 3m"));
        let cards = svg.split(">ingester ").skip(1).take(3);
        cards.map(|card| card.starts_with("UNHEALTHY")).collect()
    };
    assert_eq!(blamed("loki-0"), [true, false, false]);
    assert_eq!(blamed("loki-2"), [false, false, true]);
}
