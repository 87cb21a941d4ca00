//! Asks each command about a change, and lists where one disagrees with the table.

use ringside_change::event::Event;
use ringside_change::outcome::{Column, LineOutcome, RequestLevel};
use ringside_change::words::describe_event;
use ringside_cluster::facts::{Mode, Reason};
use ringside_cluster::shape::ClusterShape;
use ringside_config::finder::Origin;
use ringside_config::release::flatten::flatten;
use ringside_config::setup::{SetupFile, read_setup};
use ringside_doctor::case::ClusterInputs;
use ringside_draw::sheet::Tone;
use ringside_figure::block::{FigureBlock, described};
use ringside_plan::{Gate, PlanRequest};
use ringside_survival::table::judge_if_possible;
use serde_json::Value;

use super::changes::Change;
use super::ways::{self, Given, write_values};
use crate::WhatIfQuery;
use crate::cluster::reading::{ClusterReading, read_manifests_of};
use crate::cluster::test_clusters::TestCluster;
use crate::compare::changes::TableChanges;
use crate::survives::summary::Summary;
use crate::survives::table::QueryTable;
use crate::survives::tour::tests::{list_disagreements, report_of_values};
use crate::tests::agreement::answer::Answer;
use crate::tests::agreement::pages;

type Texts<'a> = [(&'a str, &'a str)];

fn borrow(files: &[(String, String)]) -> Vec<(&str, &str)> {
    files.iter().map(|(name, text)| (&**name, &**text)).collect()
}

fn read(text: &str) -> ClusterReading {
    ClusterReading::of_files(&[("values.yaml", text)]).unwrap()
}

fn begin_table(reading: &ClusterReading) -> QueryTable {
    QueryTable::new(&pages::ask("survives", reading))
}

fn finish_table(reading: &ClusterReading) -> QueryTable {
    let mut table = begin_table(reading);
    while !table.is_complete() && !table.is_broken() {
        table.add_row().unwrap();
    }
    table
}

fn plan(old: String, new: String) -> Value {
    PlanRequest { old, new, ..PlanRequest::default() }.review(&Gate::default()).unwrap().to_json()
}

/// The command line merges several files in this way.
fn plan_files(files: &Texts<'_>) -> Value {
    let text = if let [(_, text)] = files { (*text).to_owned() } else { flatten(files).unwrap().text };
    let request = PlanRequest { new: text, ..PlanRequest::default() };
    request.preliminary_plan().unwrap().to_json()
}

fn summarize_as_check(files: &Texts<'_>) -> Option<Summary> {
    let mut inputs = ClusterInputs::default();
    for (name, text) in files {
        inputs.add_input(name, text.as_bytes()).ok()?;
    }
    Summary::of_files(&inputs.config_sources())
}

/// The commands that don't describe these files as `table` does.
fn list_dissenters(files: &Texts<'_>, table: &QueryTable) -> Vec<&'static str> {
    let shape = table.given().shape;
    let reading = ClusterReading::of_files(files).unwrap();
    let is_same = |reading: &ClusterReading| {
        let other = begin_table(reading);
        (other.given().shape, other.is_broken()) == (shape, table.is_broken())
    };

    let setup_files: Vec<_> =
        files.iter().filter_map(|(name, text)| SetupFile::read(name, text).ok()).collect();
    let setup = read_setup(&setup_files);
    let mut reports = setup.reports.iter().map(|report| &report.examined);
    let does_config_agree = reports.all(|report| {
        let ingesters = report.topology.as_ref().and_then(|topology| topology.ingesters);
        let raises_false_alarm =
            report.findings.iter().any(|it| it.rule == "RF-REPLICAS") && !table.is_broken();
        ingesters.is_none_or(|count| count == shape.ingesters) && !raises_false_alarm
    }) && read_manifests_of(files)
        .or(setup.facts)
        .is_some_and(|it| is_same(&ClusterReading::of_facts(it).unwrap()));

    let headline = plan_files(files)["headline"].as_str().unwrap().to_owned();
    let says_broken = headline.contains("Every push") || headline.contains("Loki doesn’t work");
    let does_plan_agree = headline.starts_with("Can’t tell")
        || headline.contains(&format!("{} ingester", shape.ingesters)) && says_broken == table.is_broken();

    let lines = described::write_lines(&reading.to_query_string(), None).unwrap();
    let story = described::read_cluster(&FigureBlock::parse(&lines).unwrap()).unwrap();

    // A link keeps the rule that stops a cluster, but not the words of its finding.
    let mut unlinked = WhatIfQuery::new("survives").unwrap();
    reading.apply(&mut unlinked, &[]).unwrap();
    let [verdict, _] = if table.is_broken() { QueryTable::new(&unlinked).verdict() } else { table.verdict() };

    let verdicts = [
        ("whatif", is_same(&reading)),
        ("config", does_config_agree),
        ("check", summarize_as_check(files).is_some_and(|summary| summary.headline == verdict)),
        ("plan", does_plan_agree),
        ("the story", ClusterShape::settle(&story).deployed() == shape),
    ];
    verdicts.into_iter().filter(|(_, agrees)| !agrees).map(|(command, _)| command).collect()
}

/// Where the table of rendered manifests differs from that of their values.
fn compare_with_manifests(manifests: &str, table: &QueryTable) -> Vec<String> {
    let rendered = finish_table(&read(manifests));
    let size = |table: &QueryTable| {
        let shape = table.given().shape;
        (shape.ingesters, shape.aware_zones(), shape.replication_factor, table.is_broken())
    };
    if size(&rendered) != size(table) {
        return vec![format!("its manifests have {:?}, and not {:?}", size(&rendered), size(table))];
    }

    let dissenters = list_dissenters(&[("manifests.yaml", manifests)], &rendered);
    let mut faults: Vec<_> =
        dissenters.into_iter().map(|command| format!("{command}, from manifests")).collect();
    for (row, (of_values, of_manifests)) in table.rows.iter().zip(&rendered.rows).enumerate() {
        // The headline for such values says that it only holds for one strategy.
        if row == 0 && matches!(table.given().cluster.update.reason(), Some(Reason::Key(_))) {
            continue;
        }
        // Values may leave a setting open, and the manifests then have one of its outcomes.
        let answer = of_manifests[0].map(Answer::from);
        if !of_values.iter().any(|outcome| outcome.map(Answer::from) == answer) {
            faults.push(format!("{} is {answer:?} from manifests", table.title(row)));
        }
    }
    faults
}

pub(super) fn find_other_clusters(change: &Change) -> Vec<String> {
    let text = write_values(&change.after);
    let table = finish_table(&read(&text));
    let (mut faults, mut seen) = (Vec::new(), Vec::new());
    for (way, given) in [
        ("a folder", ways::find(&change.layers(), Origin::Folder)),
        ("named files", ways::find(&change.layers(), Origin::Named)),
        ("a paste", ways::paste(&text)),
    ] {
        let Given::Files(files) = given else {
            faults.push(format!("{way} gets a question"));
            continue;
        };
        // Two ways often lead to the same files, whose runs take most of the time.
        if !seen.contains(&files) {
            let dissenters = list_dissenters(&borrow(&files), &table);
            faults.extend(dissenters.iter().map(|command| format!("{command}, from {way}")));
            seen.push(files);
        }
    }

    match ways::render(&change.after) {
        Some(Ok(manifests)) => faults.extend(compare_with_manifests(&manifests, &table)),
        Some(Err(refusal)) if !table.is_broken() => {
            faults.push(format!("Helm refuses it: {}", refusal.trim()))
        }
        _ => {}
    }
    faults
}

pub(super) fn find_calm_answers_to_overlay(change: &Change) -> Vec<String> {
    // An overlay usually repeats the number of its pods.
    let mut values = serde_json::Map::new();
    for key in ["deploymentMode", "write", "singleBinary", "ingester"] {
        values.extend(change.after.values.get(key).map(|value| (key.to_owned(), value.clone())));
    }
    let overlay = write_values(&TestCluster { values: values.into(), ..change.after.clone() });

    let file = [("prod/values.yaml", overlay.clone())];
    let (mut faults, mut seen) = (Vec::new(), Vec::new());
    for (way, given) in [
        ("a folder", ways::find(&file, Origin::Folder)),
        ("a named file", ways::find(&file, Origin::Named)),
        ("a paste", ways::paste(&overlay)),
    ] {
        let Given::Files(files) = given else { continue };
        let texts: Vec<_> = files.iter().map(|(_, text)| text.clone()).collect();
        if seen.contains(&texts) {
            continue;
        }
        seen.push(texts);

        let files = borrow(&files);
        let headlines = [
            (
                "whatif",
                ClusterReading::of_files(&files).ok().map(|it| finish_table(&it).verdict()[0].clone()),
            ),
            ("check", summarize_as_check(&files).map(|summary| summary.headline)),
            ("plan", plan_files(&files)["headline"].as_str().map(str::to_owned)),
        ];
        let is_calm = |headline: &String| !headline.contains("base values");
        let calm = headlines.iter().filter(|(_, headline)| headline.as_ref().is_some_and(is_calm));
        faults.extend(calm.map(|(command, _)| format!("{command}, from {way}")));
    }
    faults
}

/// The events in which the second cluster loses more lines than the first.
fn list_new_losses(old: &str, new: &str) -> Vec<String> {
    let tables = [old, new].map(|text| begin_table(&read(text)));
    if tables.iter().any(|table| table.is_broken()) {
        return Vec::new();
    }
    let setbacks = TableChanges::between(tables.map(|table| table.given().shape)).setbacks;
    let losses =
        setbacks.into_iter().filter(|cell| cell.is_of_lines && cell.lines[1] >= LineOutcome::Unknown);
    losses.map(|cell| cell.event).collect()
}

pub(super) fn find_unnamed_losses(change: &Change) -> Vec<String> {
    let clusters = [&change.before, &change.after];
    let mut forms = vec![("values", clusters.map(write_values))];
    if let [Some(Ok(before)), Some(Ok(after))] = clusters.map(ways::render) {
        forms.push(("manifests", [before, after]));
    }

    let mut faults = Vec::new();
    for (form, [before, after]) in forms {
        for (direction, old, new) in [("made", &before, &after), ("taken back", &after, &before)] {
            let events = list_new_losses(old, new);
            if events.is_empty() {
                continue;
            }
            let plan = plan(old.clone(), new.clone());
            // A lost gateway costs no accepted line, so the plan only warns of it.
            let gateway_loss = describe_event(ClusterShape::new(1, 1), Event::GatewayLoss);
            let has_warning =
                plan["warnings"].as_array().unwrap().iter().any(|it| it["key"] == "one-gateway");
            let events: Vec<_> =
                events.into_iter().filter(|it| !(has_warning && *it == gateway_loss)).collect();
            let mut findings = plan["findings"].as_array().unwrap().iter();
            let summary = findings.find(|it| it["key"] == "newly-lost").and_then(|it| it["summary"].as_str());
            let unnamed = events.iter().filter(|event| !summary.is_some_and(|it| it.contains(*event)));
            faults.extend(unnamed.map(|event| format!("{direction} in {form}, it lacks “{event}”")));
        }
    }
    faults
}

/// If a restart of single binaries leaves no spare, a query needs a retry when it arrives before the news that a pod
/// is leaving. That depends on the moments of gossip, which differ between a story's run and the table's.
fn is_retried_by_chance(table: &QueryTable, row: usize, column: Column) -> bool {
    let shape = table.given().shape;
    column == Column::Queries
        && shape.mode() == Mode::SingleBinary
        && matches!(Event::of_table(shape)[row], Event::Upgrade | Event::Drain)
        && table.rows[row][0].is_some_and(|outcome| outcome.queries.level == RequestLevel::Retried)
        && !shape.lists_unready_pods
}

pub(super) fn find_false_ticks(change: &Change) -> Vec<String> {
    let reading = read(&write_values(&change.after));
    let table = finish_table(&reading);
    let shape = table.given().shape;
    let mut faults = Vec::new();
    for (row, event) in Event::of_table(shape).into_iter().enumerate().take(table.rows.len()) {
        let has_tick = |column| table.cells(row, column).first().is_none_or(|cell| cell.tone == "works");
        let ticks = Column::ALL.map(|column| has_tick(column) || is_retried_by_chance(&table, row, column));
        let Some(run) = judge_if_possible(shape, event).unwrap().filter(|_| ticks.contains(&false)) else {
            continue;
        };

        let verdicts = pages::tell(&reading, &pages::write_actions(&reading, &run)).shown.verdicts;
        let false_ticks =
            verdicts.iter().zip(ticks).filter(|(verdict, has_tick)| verdict.tone < Tone::Warns && !has_tick);
        faults.extend(false_ticks.map(|(verdict, _)| format!("{}: {}", table.title(row), verdict.text)));
    }
    faults
}

pub(super) fn find_other_tour(change: &Change) -> Vec<String> {
    let report = report_of_values(&write_values(&change.after));
    match report.tour() {
        Some(tour) => list_disagreements(&tour, &report),
        None => Vec::from_iter((!report.table.is_broken()).then(|| "there is no tour".to_owned())),
    }
}
