use ringside_cluster::command::{Environment, Runtime};
use ringside_engine::base::time::WallTime;
use ringside_finding::{FORGET_COST, RESTART_COST};

use super::*;
use crate::case::ClusterInputs;
use crate::runbook::{AffectedPod, Work};

const ERROR: &str = "too many unhealthy instances in the ring";
const RUNTIMES: [Runtime; 3] = [Runtime::Kubernetes, Runtime::Docker, Runtime::Systemd];

fn steps_on(runtime: Runtime, texts: &[&str]) -> Steps {
    let mut inputs = ClusterInputs::default();
    for (index, text) in texts.iter().enumerate() {
        inputs.add_input(&format!("paste {index}"), text.as_bytes()).unwrap();
    }
    inputs.census.chosen_runtime = Some(runtime);
    inputs.diagnose_with_steps(WallTime::from_unix_secs(1_001)).2
}

fn steps_for(texts: &[&str]) -> Steps {
    steps_on(Runtime::Kubernetes, texts)
}

fn ring() -> String {
    ring_of(5)
}

/// Write pods, of which the last two are UNHEALTHY.
fn ring_of(count: usize) -> String {
    let entry = |index: usize| {
        let (state, heartbeat) = if index + 2 < count { ("ACTIVE", 1_000) } else { ("UNHEALTHY", 900) };
        let token = |n: usize| n * 33_000_000 + (index * 7 + n * index) % 23 * 1_000_000 + index;
        let tokens: Vec<_> = (0..128).map(token).collect();
        format!(
            r#"{{"id":"loki-write-{index}","state":"{state}","timestamp":{heartbeat},"tokens":{tokens:?}}}"#
        )
    };
    format!(r#"{{"shards":[{}],"now":1001}}"#, (0..count).map(entry).collect::<Vec<_>>().join(","))
}

/// The first three pods run, and the others have these states.
fn pod_list(states: &[&str]) -> String {
    let rows = ["1/1 Running"; 3].iter().chain(states).enumerate();
    let rows =
        rows.map(|(index, state)| format!("loki-write-{index}   {}   0   5h\n", state.replace(' ', "   ")));
    format!(
        "$ kubectl -n logs get pods\nNAME   READY   STATUS   RESTARTS   AGE\n{}",
        rows.collect::<String>()
    )
}

fn open_titles(steps: &Steps) -> Vec<&str> {
    steps.open_cards().map(|card| &*card.title).collect()
}

fn commands(steps: &Steps) -> String {
    steps.cards.iter().flat_map(StepCard::commands).collect::<Vec<_>>().join("\n")
}

fn card<'s>(steps: &'s Steps, start: &str) -> Option<&'s StepCard> {
    steps.cards.iter().chain(&steps.folds).find(|card| card.title.starts_with(start))
}

#[test]
fn each_page_of_the_catalogue_has_a_runbook_and_no_texts_of_its_own() {
    let catalogue = Catalogue::embedded();
    assert_eq!(catalogue.pages().count(), Runbook::all().len());

    for (name, ids) in catalogue.pages() {
        assert!(Runbook::find(name).is_some(), "{name}");
        for id in ids {
            let texts = catalogue.texts(catalogue.index_of(id).unwrap());
            assert_eq!((&*texts.check, &*texts.fix), ("", ""), "{id}");
        }
    }
}

#[test]
fn a_pasted_error_gets_the_steps_of_its_page_on_every_platform() {
    let outline = |steps: &Steps| {
        let cards = steps.cards.iter().chain(&steps.folds);
        cards.map(|card| (card.title.clone(), card.work.len(), card.commands().count())).collect::<Vec<_>>()
    };
    let mut differing = Vec::new();
    for (runbook, runtime) in Runbook::all().iter().flat_map(|it| RUNTIMES.map(|runtime| (it, runtime))) {
        let (page, pasted) =
            (runbook.steps(&Environment::from(runtime).into()), steps_on(runtime, &[runbook.line]));
        if outline(&page) != outline(&pasted) {
            differing.push(format!("{} on {runtime:?}: {:?}", runbook.name, outline(&pasted)));
        }
    }
    assert!(differing.is_empty(), "{differing:#?}");
}

#[test]
fn a_ring_ticks_its_step_names_every_dead_pod_and_rules_out_the_single_process() {
    for steps in [steps_for(&[ERROR, &ring()]), steps_for(&[&ring()])] {
        assert!(steps.cards[0].is_done);
        assert_eq!(
            open_titles(&steps),
            [
                "Look for loki-write-3 and loki-write-4",
                "Bring back loki-write-3 and loki-write-4",
                "Forget those that won’t return",
                "Read the ring again"
            ]
        );
        for pod in ["loki-write-3", "loki-write-4"] {
            assert!(commands(&steps).contains(&format!("kubectl -n NAMESPACE describe pod {pod}")));
            assert!(commands(&steps).contains(&format!("kubectl -n NAMESPACE logs {pod} ")));
        }
        assert!(commands(&steps).contains("forget=INSTANCE"));
        assert!(
            card(&steps, "If Loki is a single").is_none()
                && card(&steps, "If the pods are running").is_some()
        );
        assert_eq!(steps.to_checklist("").matches(FORGET_COST).count(), 1);
    }
}

#[test]
fn the_ring_of_the_last_pod_asks_for_all_rings_and_keeps_the_steps_for_the_others() {
    let steps = steps_for(&[ERROR, &ring_of(3)]);

    assert!(open_titles(&steps)[0].starts_with("Ask all pods") && steps.avoid.is_some(), "{steps:#?}");
    assert!(card(&steps, "Bring back loki-write-1 and loki-write-2").unwrap().has_warning());
    assert_eq!(steps.likely_pod.as_deref(), Some("loki-write-0"));
}

#[test]
fn no_evidence_parts_a_command_from_its_warning() {
    let (ring, crashed) = (ring(), pod_list(&["0/1 CrashLoopBackOff"; 2]));
    for (runbook, evidence) in Runbook::all()
        .iter()
        .flat_map(|it| [vec![&*ring], vec![&ring, &crashed]].map(|evidence| (it, evidence)))
    {
        let steps = steps_for(&[&[runbook.line], &evidence[..]].concat());
        let Some(chosen) = steps.runbook.and_then(Runbook::find) else { continue };
        let page = chosen.steps(&Environment::from(Runtime::Kubernetes).into());

        for warned in page.cards.iter().chain(&page.folds).filter(|card| card.has_warning()) {
            // Names change the end of a title.
            let start = if warned.title.starts_with("If ") { &warned.title } else { &warned.title[..6] };
            if let Some(card) = card(&steps, start) {
                assert_eq!(card.work[0], warned.work[0], "{}", runbook.name);
            }
        }
    }
}

#[test]
fn pods_that_crash_get_their_own_commands_below_the_warning_and_are_not_forgotten() {
    let steps = steps_for(&[&ring(), &pod_list(&["0/1 CrashLoopBackOff", "0/1 Pending"])]);

    assert_eq!(open_titles(&steps), ["Bring back loki-write-3 and loki-write-4", "Read the ring again"]);
    assert!(matches!(
        &steps.cards[2].work[..],
        [Work::Warning(_), Work::Command { command: first, .. }, Work::Command { command: second, .. }]
            if first.contains("-n logs logs loki-write-3") && second.contains("-n logs describe pod loki-write-4")
    ));
}

#[test]
fn a_pod_list_without_a_ring_also_names_every_pod_below_the_warning() {
    let steps = steps_for(&[ERROR, &pod_list(&["0/1 CrashLoopBackOff"; 2])]);

    assert_eq!(open_titles(&steps)[0], "Bring back loki-write-3 and loki-write-4");
    assert!(
        card(&steps, "Bring back").unwrap().has_warning() && commands(&steps).contains("logs loki-write-4")
    );
}

#[test]
fn only_a_pod_that_was_scaled_away_is_named_for_forgetting() {
    let steps = steps_for(&[&ring(), &pod_list(&[])]);

    assert!(open_titles(&steps)[0].starts_with("Confirm that the StatefulSet loki-write"), "{steps:#?}");
    assert!(["forget=loki-write-3", "forget=loki-write-4"].iter().all(|it| commands(&steps).contains(it)));
    assert!(card(&steps, "Bring back").is_none());
}

#[test]
fn the_pods_of_another_namespace_rule_nothing_out() {
    let other = "NAME   READY   STATUS   RESTARTS   AGE\nweb-0   1/1   Running   0   5h\n";

    assert_eq!(open_titles(&steps_for(&[&ring(), other])), open_titles(&steps_for(&[&ring()])));
}

#[test]
fn a_line_unfolds_the_case_that_it_points_to_and_a_proof_removes_the_others() {
    let [cut_off, unknown_name] = ["EOF", "no such host"].map(|error| {
        steps_for(&[&format!(r#"level=error msg="joining memberlist cluster failed" last_error="{error}""#)])
    });

    assert!(open_titles(&cut_off).contains(&"If the other pods log “unacceptable label”"), "{cut_off:#?}");
    assert!(card(&cut_off, "If the connection failed").is_some());
    assert!(card(&unknown_name, "If nothing has that name").is_some(), "{unknown_name:#?}");
    assert!(card(&unknown_name, "If the connection failed").is_none());
}

#[test]
fn checks_change_nothing_and_a_step_that_restarts_a_pod_warns_of_an_empty_dir() {
    let restarts = |text: &str| {
        [
            " delete pod ",
            "docker restart",
            "systemctl restart",
            "Raise or remove",
            "In Helm values, set",
            "Set the Helm",
        ]
        .iter()
        .any(|words| text.contains(words))
    };
    for (runbook, runtime) in Runbook::all().iter().flat_map(|it| RUNTIMES.map(|runtime| (it, runtime))) {
        let steps = runbook.steps(&Environment::from(runtime).into());
        let checks = steps.cards.iter().take_while(|card| card.anchor != Some("fix"));
        for text in checks.map(StepCard::to_text) {
            assert!(!restarts(&text) && !text.contains("forget=") && !text.contains(" patch "), "{text}");
        }

        let cards: Vec<_> = steps.cards.iter().map(StepCard::to_text).collect();
        for text in steps.folds.iter().map(StepCard::to_text).chain(cards.into_iter().find(|it| restarts(it)))
        {
            assert!(!restarts(&text) || text.contains(RESTART_COST), "{text}");
        }
    }
}

#[test]
fn a_message_without_a_runbook_gets_a_check_and_a_fix() {
    let steps = steps_for(&["ingestion rate limit exceeded"]);

    assert_eq!(open_titles(&steps), ["Check", "Fix"]);
    assert!(commands(&steps).is_empty() && !steps.cards[0].takes_output);
}

#[test]
fn a_wait_comes_first_and_a_harmless_message_has_nothing_to_fix() {
    let damaged = steps_for(&["Got invalid checksum for UDP packet: 1a, 2b"]);
    let moved = "Updating address for left or failed node loki-1 from 10.0.0.1:7946 to 10.0.0.2:7946";

    assert!(matches!(damaged.wait, Some(Wait::Until(_))), "{damaged:#?}");
    assert!(!open_titles(&steps_for(&[moved])).contains(&"Fix"));
}

#[test]
fn pods_that_are_too_many_for_a_command_each_are_still_named() {
    let pod = |index| AffectedPod { name: format!("loki-write-{index}"), ..AffectedPod::default() };
    let evidence = Evidence { affected: (0..14).map(pod).collect(), ..Evidence::default() };

    let steps = Runbook::for_dead_ingesters().steps(&evidence);

    assert!(commands(&steps).contains("describe pod loki-write-11"));
    assert_eq!(
        card(&steps, "Bring back").unwrap().work.last(),
        Some(&Work::Words("Do the same for loki-write-12 and loki-write-13.".to_owned()))
    );
}

#[test]
fn a_step_is_left_out_if_the_files_have_its_value_already() {
    let advises_autoforget = |value: &str| {
        let config = format!(
            "common:\n  replication_factor: 3\nmemberlist:\n  join_members: [loki]\ningester:\n  autoforget_unhealthy: {value}\n"
        );
        card(&steps_for(&[&ring(), &config]), "Keep it from happening again").is_some()
    };

    assert!(advises_autoforget("false") && !advises_autoforget("true"));
}

#[test]
fn no_sentence_names_a_paste_as_if_it_were_a_pod() {
    let mut inputs = ClusterInputs::default();
    let whole = ring().replace("UNHEALTHY", "ACTIVE").replace(":900,", ":1000,");
    for (name, text) in [("your paste", &whole), ("your paste 2", &ring())] {
        inputs.add_input(name, text.as_bytes()).unwrap();
    }

    let findings = inputs.diagnose(WallTime::from_unix_secs(1_001)).situation.findings;

    let text: String = findings.iter().map(|it| format!("{} {}\n", it.what, it.why)).collect();
    assert!(text.contains("pod behind your paste 2"), "{text}");
    assert_eq!(text.matches("your paste").count(), text.matches("pod behind your paste").count(), "{text}");
}
