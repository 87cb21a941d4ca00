//! Holds the table, `plan`, the question about a restart, Simulate and a story to one right answer.

mod answer;
mod cases;
mod files;
mod generated;
mod pages;
mod pairs;
mod tuning;

use answer::{Answer, Requests};
use cases::Case;
use files::Files;
use pairs::Pair;
use ringside_change::event::Event;
use ringside_change::outcome::{EventOutcome, LineOutcome, RequestOutcome, Unsimulated};
use ringside_testing::sweep;

use crate::cluster::test_clusters::Base;

/// Two runs meet the readiness probes at different moments, and those are 10 s apart.
fn lasts_as_long(a: RequestOutcome, b: RequestOutcome) -> bool {
    a.until.is_some() || a.failing_seconds.abs_diff(b.failing_seconds) <= (a.failing_seconds / 10).max(10)
}

fn find_wrong_pages(files: &Files, event: Event, right: Answer) -> Vec<String> {
    let reading = pages::read(files);
    let row = pages::table(&reading, event);
    let mut wrong = Vec::new();
    let mut check = |page, outcome: EventOutcome, right| {
        let answer = Answer::from(outcome);
        if answer != right {
            wrong.push(format!("{page} has {answer:?}"));
        } else if !lasts_as_long(row.outcome.pushes, outcome.pushes)
            || !lasts_as_long(row.outcome.queries, outcome.queries)
        {
            let [own, table] =
                [outcome, row.outcome].map(|it| [it.pushes.failing_seconds, it.queries.failing_seconds]);
            wrong.push(format!("{page} fails for {own:?} s, and the table for {table:?} s"));
        }
    };

    check("the table", row.outcome, right);
    check("Simulate", pages::simulate(&row), right);
    check("a story", pages::story(&reading, &pages::write_actions(&reading, &row)), right);
    if event == Event::Upgrade {
        check("restart", pages::restart(&reading), right);
        if let Some(outcome) = pages::plan(files) {
            check("plan", outcome, right);
        }
    }
    wrong
}

/// A sample has the first event of each case, and each event once.
fn assert_one_right_answer(cases: Vec<Case>) {
    let mut seen = Vec::new();
    let mut failures = Vec::new();
    for Case { name, files, answers } in cases {
        for (index, (event, right)) in answers.into_iter().enumerate() {
            if index > 0 && seen.contains(&event) && !sweep::is_full() {
                continue;
            }
            seen.push(event);
            failures.extend(
                find_wrong_pages(&files, event, right)
                    .into_iter()
                    .map(|page| format!("{name}, {event:?}: {page}")),
            );
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn all_pages_are_right_about_one_pod() {
    assert_one_right_answer(cases::one_pod());
}

#[test]
fn all_pages_are_right_about_each_lifetime_of_a_folder() {
    assert_one_right_answer(cases::folders());
}

#[test]
fn all_pages_are_right_about_who_restarts_loki() {
    assert_one_right_answer(cases::supervisors());
}

#[test]
fn all_pages_are_right_about_three_pods() {
    assert_one_right_answer(cases::three_pods());
}

#[test]
fn all_pages_are_right_about_the_pods_before_the_ring() {
    assert_one_right_answer(cases::request_path());
}

#[test]
fn all_pages_are_right_about_zones() {
    assert_one_right_answer(cases::zones());
}

#[test]
fn a_plan_is_right_about_each_pair_of_files() {
    let mut failures = Vec::new();
    for Pair { name, old, new, lines } in sweep::one_in(2, pairs::all()) {
        let planned = Answer::from(pages::plan_change(&old, &new)).lines;
        failures.extend((planned != lines).then(|| format!("{name}: {planned:?}")));
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

/// For the events that only a story has.
fn tell(files: &Files, actions: &str) -> Answer {
    pages::story(&pages::read(files), actions).into()
}

#[test]
fn more_pods_hide_the_logs_that_one_has_stored() {
    let one_pod = Files::Values(Base::OnePod.cluster());
    assert_eq!(tell(&one_pod, "scale to 3; wait 2m").lines, LineOutcome::Hidden);
}

#[test]
fn scaling_to_zero_loses_the_logs_if_the_claim_goes_with_its_pod() {
    let lines = |is_deleted| {
        let files = Files::Values(Base::OnePod.cluster())
            .with("singleBinary.persistence.enableStatefulSetAutoDeletePVC", is_deleted);
        tell(&files, "scale to 0; wait 1m; scale to 1; wait 2m").lines
    };
    assert_eq!([true, false].map(lines), [LineOutcome::AllLost, LineOutcome::Safe]);
}

#[test]
fn scaling_up_starts_no_killed_pod() {
    let actions = "kill loki-write-1; kill loki-write-2; scale to 4; wait 5m";
    assert_eq!(tell(&Files::Values(Base::ThreePods.cluster()), actions).lines, LineOutcome::Dropped);
}

#[test]
fn queries_get_no_tick_without_a_part_that_the_run_leaves_out() {
    let files = Files::Values(Base::Zones.cluster()).with("indexGateway.replicas", 1);
    let unknown = Answer::new(Requests::Work, Requests::MayFail, LineOutcome::Safe);

    assert_eq!(tell(&files, "kill loki-query-frontend-0").queries, Requests::Work);
    assert_eq!(tell(&files, "kill group loki-query-frontend"), unknown.without(Unsimulated::NoQueryFrontend));
    assert_eq!(tell(&files, "pause loki-index-gateway-0"), unknown.without(Unsimulated::NoIndexGateway));
}
