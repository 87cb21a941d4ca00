//! Tests stories with several runs, and with a gateway.

use ringside_draw::sheet::Tone::{self, Fails, Warns, Works};

use super::stories::{tell, tones};
use crate::block::warning::{Doubt, Warning};
use crate::block::{Draft, FigureBlock};
use crate::player::Player;

const CLUSTER: &str = "mode: simple-scalable\ningesters: 3\nunready-pods: off\ngateway: 1\n";
const TWO_RUNS: &str = "step: The gateway is lost.\ndo: lose loki-gateway-0\nwait: 90s\n\
    step: All is well again.\nreset: gateway=2\n\
    step: One of two is lost.\ndo: lose loki-gateway-0\nwait: 90s\n";

fn list_errors(text: &str) -> Vec<(Option<usize>, String)> {
    Draft::parse(text).review(Ok(None)).errors.into_iter().map(|error| error.into_parts()).collect()
}

#[test]
fn a_reset_starts_a_healthy_run_with_its_own_settings() {
    let requests = |tones: &Vec<Tone>| [tones[0], tones[1]];
    let shown: Vec<_> = tones(&format!("{CLUSTER}{TWO_RUNS}")).iter().map(requests).collect();

    assert_eq!(shown, [[Fails, Fails], [Works, Works], [Warns, Warns]]);
}

#[test]
fn the_settings_of_a_reset_only_hold_until_the_next_one() {
    let story = format!(
        "{CLUSTER}step: Two.\nreset: gateway=2\nstep: One.\nreset: yes\ndo: lose loki-gateway-0\nwait: 5s\n"
    );
    assert_eq!(tones(&story)[1][0], Fails);
}

#[test]
fn kubernetes_replaces_a_lost_gateway_after_about_six_minutes() {
    let story = format!("{CLUSTER}step: Lost.\ndo: lose loki-gateway-0\nwait: 7m\n");
    let outcome = tell(&story).unwrap().panels[0].outcome;

    assert!((355..=370).contains(&outcome.pushes.failing_seconds) && !outcome.loses_lines(), "{outcome:?}");
}

#[test]
fn after_a_reset_the_end_of_an_outage_names_its_whole_length() {
    let steps = "step: Lost.\nreset: yes\ndo: lose loki-gateway-0\nwait: 3m\nstep: Back.\nwait: 4m\n";
    let panels = tell(&format!("{CLUSTER}{steps}")).unwrap().panels;

    for verdict in &panels[1].shown.verdicts[..2] {
        assert!(verdict.note.starts_with("after about 6"), "{verdict:?}");
    }
}

#[test]
fn a_gateway_that_is_never_lost_leaves_the_fingerprint_as_it_is() {
    let fingerprint = |cluster: &str| {
        let story = tell(&format!("{cluster}step: A crash.\ndo: kill loki-write-0\nwait: 30s\n")).unwrap();
        story.simulation().fingerprint()
    };
    assert_eq!(fingerprint(CLUSTER), fingerprint(&CLUSTER.replace("gateway: 1\n", "")));
}

#[test]
fn the_player_shows_each_step_as_the_image_does_from_every_direction() {
    let text = format!("{CLUSTER}{TWO_RUNS}");
    let panels = tell(&text).unwrap().panels;
    let mut player = Player::new(&FigureBlock::parse(&text).unwrap(), None).unwrap();

    for index in [2, 0, 1, 2, 0] {
        player.jump_to(index).unwrap();
        assert_eq!(player.finish_step().unwrap().verdicts, panels[index].shown.verdicts, "step {index}");
    }
    assert!(player.outline()["comparison"].as_str().unwrap().ends_with("&after_gateway=2"));
}

#[test]
fn a_wrong_reset_gets_an_error_with_its_line() {
    for (reset, reason) in [
        ("gatway=2", "There is no setting “gatway”"),
        ("gateway", "Enter yes, or settings"),
        ("gateway=2 volumes=on", "Enter yes, or settings"),
        ("gateway=2, gateway=3", "there twice"),
        ("gateway=many", "It takes"),
        ("ingesters=0", "from 1 to 100"),
    ] {
        let errors = list_errors(&format!("{CLUSTER}step: One.\nstep: Two.\nreset: {reset}\n"));
        assert!(matches!(&errors[..], [(Some(7), text)] if text.contains(reason)), "{reset}: {errors:?}");
    }

    let errors = list_errors("ingesters: 3\nstep: One.\nreset: gateway=2\ndo: kill ingester-1\n");
    assert!(matches!(&errors[..], [(Some(3), text)] if text.contains("“mode”")), "{errors:?}");
}

#[test]
fn an_action_is_checked_against_the_cluster_of_its_own_run() {
    let errors = list_errors(&format!(
        "{CLUSTER}step: One.\ndo: lose loki-gateway-1\nstep: Two.\nreset: gateway=2\ndo: lose loki-gateway-1\n"
    ));
    assert!(matches!(&errors[..], [(Some(6), _)]), "{errors:?}");
}

#[test]
fn the_limit_on_a_story_s_length_holds_for_each_run() {
    let run = "step: Time passes.\nreset: yes\nwait: 1h\nwait: 1h\nwait: 1h\n";
    assert_eq!(list_errors(&format!("{CLUSTER}{}", run.repeat(4))), []);
    assert_eq!(list_errors(&format!("{CLUSTER}{run}{}", "wait: 1h\n".repeat(9))).len(), 1);
}

#[test]
fn an_image_divides_its_runs_and_names_a_cluster_that_differs_from_its_heading() {
    let steps = "step: a\nstep: b\nreset: yes\nstep: c\nreset: replication-factor=1\n";
    let panels = tell(&format!("{CLUSTER}{steps}")).unwrap().panels;

    assert_eq!([0, 1].map(|index| panels[index].shown.new_run.as_deref()), [None, Some("A new run")]);
    let divider = panels[2].shown.new_run.as_deref().unwrap();
    assert!(
        divider.starts_with("A new run, with replication-factor=1: ")
            && divider.contains("replication factor 1")
    );
}

#[test]
fn a_gateway_that_the_block_lacks_names_the_line_to_add() {
    let errors = list_errors("mode: simple-scalable\nstep: One.\ndo: lose loki-gateway-0\n");
    assert!(matches!(&errors[..], [(Some(3), text)] if text.contains("“gateway: 1”")), "{errors:?}");
}

#[test]
fn a_headline_about_failing_requests_needs_a_failing_verdict() {
    for (headline, action, expected) in [
        ("Requests fail.", "lose loki-gateway-0", None),
        ("No requests fail. Later, pushes fail.", "kill loki-write-0", None),
        ("Some **queries fail**.", "kill loki-write-0", Some("queries")),
        ("Requests fail.", "kill loki-write-0", Some("requests")),
    ] {
        let warnings =
            tell(&format!("{CLUSTER}step: {headline}\ndo: {action}\nwait: 30s\n")).unwrap().list_warnings();
        let expected = expected.map(|requests| Warning { line: 5, doubt: Doubt::MilderStatus(requests) });
        assert_eq!(warnings, Vec::from_iter(expected), "{headline}");
    }
}
