//! Holds every page that judges a restart to the same right answer. The facts are those in Helm's manifests.

use ringside_change::outcome::{LineOutcome, Outcome};
use ringside_cluster::facts::{Judgement, LineHarm};
use ringside_config::Severity;
use ringside_config::setup::{Setup, SetupFile, read_setup};
use ringside_doctor::rings::RingAssumptions;
use ringside_engine::base::time::Instant;
use ringside_plan::PlanRequest;
use ringside_simulator::share::RunLink;

use super::reading::ClusterReading;
use crate::WhatIfQuery;
use crate::breaking_points::tests::{read_settings, restart_line};
use crate::survives::tests::upgrade_row;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Loss {
    None,
    Unflushed,
    All,
    /// The files don't settle it.
    Possible,
}

#[derive(Debug)]
struct Case {
    files: &'static [&'static str],
    ingesters: usize,
    zones: usize,
    factor: usize,
    loss: Loss,
}

const fn case(files: &'static [&'static str], [ingesters, zones, factor]: [usize; 3], loss: Loss) -> Case {
    Case { files, ingesters, zones, factor, loss }
}

const CASES: &[Case] = &[
    case(&["version-range.yaml"], [3, 0, 3], Loss::Unflushed),
    case(&["no-version.yaml"], [3, 0, 3], Loss::Possible),
    case(&["no-volumes-no-flush.yaml"], [3, 0, 3], Loss::Unflushed),
    case(&["volume-in-memory.yaml"], [3, 0, 3], Loss::Unflushed),
    case(&["chunks-on-an-empty-dir.yaml"], [1, 0, 1], Loss::All),
    case(&["own-claim.yaml"], [1, 0, 1], Loss::None),
    case(&["count-by-default.yaml"], [3, 0, 3], Loss::None),
    case(&["no-ruler-bucket.yaml"], [3, 0, 3], Loss::None),
    case(&["on-delete.yaml"], [6, 3, 3], Loss::None),
    case(&["old-chart-as-subchart.yaml"], [3, 0, 1], Loss::None),
    case(&["stack.yaml"], [1, 0, 1], Loss::All),
    case(&["stack-with-volume.yaml"], [1, 0, 1], Loss::None),
    case(&["values-and-set.tf"], [1, 0, 1], Loss::None),
    case(&["kustomization.yaml", "values.yaml"], [3, 0, 3], Loss::None),
    case(&["values.yaml", "release.tf"], [3, 0, 3], Loss::None),
    case(&["base.yaml", "prod.yaml"], [1, 0, 1], Loss::None),
];

pub(super) fn fixture(name: &str) -> String {
    std::fs::read_to_string(format!("{}/../../tests/fixtures/clusters/{name}", env!("CARGO_MANIFEST_DIR")))
        .unwrap()
}

pub(super) fn query_for(question: &str, names: &[&str]) -> WhatIfQuery {
    let texts: Vec<_> = names.iter().map(|name| fixture(name)).collect();
    let files: Vec<_> = names.iter().copied().zip(texts.iter().map(String::as_str)).collect();
    let mut query = WhatIfQuery::new(question).unwrap();
    ClusterReading::of_files(&files).unwrap().apply(&mut query, &[]).unwrap();
    query
}

impl Case {
    /// What `config`, `check` and My cluster start from.
    fn setup(&self) -> Setup {
        read_setup(&Vec::from_iter(
            self.files.iter().map(|name| SetupFile::read(name, &fixture(name)).unwrap()),
        ))
    }

    /// Reads a page's words as a user would.
    #[track_caller]
    fn assert_said(&self, text: &str) {
        let has_any = |phrases: &[&str]| phrases.iter().any(|phrase| text.to_lowercase().contains(phrase));
        let said = if has_any(&["may lose logs", "may be lost", "assuming", "don’t name the chart version"])
        {
            Loss::Possible
        } else if has_any(&["all stored logs"]) {
            Loss::All
        } else if has_any(&["unflushed", "not in object storage yet"]) {
            Loss::Unflushed
        } else {
            Loss::None
        };
        assert_eq!(said, self.loss, "{:?}: {text}", self.files);
    }
}

#[test]
fn the_reader_and_the_judge_are_right() {
    for case in CASES {
        let facts = case.setup().facts.unwrap();
        let loss = match facts.durability.judge_restart() {
            Judgement::Known(LineHarm::None) => Loss::None,
            Judgement::Known(LineHarm::UnflushedLost) => Loss::Unflushed,
            Judgement::Known(LineHarm::AllLost) => Loss::All,
            _ => Loss::Possible,
        };

        let numbers = [facts.ingesters, facts.zones, facts.replication_factor].map(|fact| fact.known());
        assert_eq!(numbers, [case.ingesters, case.zones, case.factor].map(Some), "{case:?}");
        assert_eq!(loss, case.loss, "{case:?}");
    }
}

#[test]
fn config_and_check_name_the_loss_and_raise_no_false_alarm() {
    for case in CASES {
        let findings: Vec<_> = case.setup().reports.into_iter().flat_map(|it| it.examined.findings).collect();
        let loss = findings.iter().find(|finding| finding.rule == "RESTART-LOSS");

        case.assert_said(
            &loss.map(|finding| format!("{} {}", finding.what, finding.why)).unwrap_or_default(),
        );
        assert!(findings.iter().all(|finding| finding.severity < Severity::Act), "{case:?}: {findings:?}");
    }
}

#[test]
fn the_plan_for_one_file_agrees() {
    for case in CASES {
        let [name] = case.files else { continue };
        let plan = PlanRequest { new: fixture(name), ..PlanRequest::default() }.plan().unwrap();

        assert!(
            plan.headline.starts_with(&format!("{} ingester", case.ingesters)),
            "{case:?}: {}",
            plan.headline
        );
        case.assert_said(&plan.reason);
    }
}

#[test]
fn the_link_to_a_plan_agrees_even_if_it_masks_the_store_as_released_links_do() {
    for case in CASES {
        let [name] = case.files else { continue };
        if name.ends_with(".tf") {
            continue;
        }
        let link = PlanRequest { new: fixture(name), ..PlanRequest::default() }.to_link().expect(name);
        let linked = PlanRequest::from_link(&link).unwrap();
        let new = linked.new.replace("_store: s3", "_store: x").replace("_store: filesystem", "_store: x");

        case.assert_said(&linked.preliminary_plan().unwrap().reason);
        case.assert_said(&PlanRequest { new, ..linked }.preliminary_plan().unwrap().reason);
    }
}

#[test]
fn the_plan_for_a_new_image_agrees() {
    for case in CASES {
        let old = fixture(case.files[0]);
        if case.files.len() > 1 || !old.contains("\nloki:\n") {
            continue;
        }
        let [old, new] = ["3.5.1", "3.5.2"]
            .map(|tag| old.replace("\nloki:\n", &format!("\nloki:\n  image: {{tag: {tag}}}\n")));
        let plan = PlanRequest { old, new, ..PlanRequest::default() }.plan().unwrap();

        case.assert_said(&format!("{} {}", plan.headline, plan.reason));
    }
}

#[test]
fn the_comparison_agrees() {
    for case in CASES {
        let query = query_for("compare", case.files);
        let answer = query.answer().unwrap().to_json(&query);
        let lost_share = &answer["points"][0]["metrics"]["restart_lines_lost"]["value"];

        let numbers = ["ingesters", "zones", "replication_factor"].map(|name| query.number_value(name));
        assert_eq!(numbers, [case.ingesters, case.zones, case.factor], "{case:?}");
        assert_eq!(lost_share, f64::from(case.loss != Loss::None), "{case:?}");
        assert_eq!(query.open_questions().len(), usize::from(case.loss == Loss::Possible), "{case:?}");
    }
}

#[test]
fn the_restart_question_and_the_run_behind_its_link_agree() {
    for case in CASES {
        let mut query = query_for("restart", case.files);
        query.runs = 1;
        let answer = query.answer().unwrap();
        let spec = RunLink::from_query_string(&answer.link.unwrap()).unwrap().unwrap().scenario;
        let mut simulation = spec.start().unwrap();
        simulation.run_until(Instant::START + spec.until.0);

        case.assert_said(&answer.headline);
        assert_eq!(simulation.world.ledger.tally.lines_lost > 0, case.loss != Loss::None, "{case:?}");
    }
}

#[test]
fn the_card_in_my_cluster_agrees() {
    for case in CASES {
        let Setup { reports, facts } = case.setup();
        let configs: Vec<_> = reports.iter().map(|report| &report.examined).collect();
        let assumptions = RingAssumptions::from_evidence(configs.iter().copied(), &[]);
        let settings = read_settings(&configs, facts.as_ref()).unwrap();

        assert_eq!(assumptions.ring.replication_factor, case.factor, "{case:?}");
        case.assert_said(&restart_line(case.ingesters, case.zones, settings));
    }
}

#[test]
fn the_table_of_what_a_cluster_survives_agrees() {
    for case in CASES {
        let (outcomes, text) = upgrade_row(&query_for("survives", case.files));
        let loss_of = |outcome: &Outcome| match outcome.lines {
            LineOutcome::AllLost => Loss::All,
            LineOutcome::UnflushedLost => Loss::Unflushed,
            _ => Loss::None,
        };
        let loss = outcomes.iter().map(loss_of).reduce(|a, b| if a == b { a } else { Loss::Possible });

        assert_eq!(loss, Some(case.loss), "{case:?}");
        assert_eq!(text.ends_with("lost"), case.loss != Loss::None, "{case:?}: {text}");
    }
}
