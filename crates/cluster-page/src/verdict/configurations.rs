//! The reports on configuration files: findings with fixes, effective values, and a button to simulate the
//! described cluster.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_browser::handover::open_in_simulator;
use ringside_cluster::facts::ClusterFacts;
use ringside_config::{ConfigFinding, EffectiveValue, Severity, ValueOrigin};
use ringside_doctor::case::report::{NamedConfigReport, describe_origin};
use ringside_engine::base::text::plural;
use ringside_engine::base::time::Instant;
use ringside_finding::FindingKind;
use ringside_simulator::setup::from_ring::ScenarioAt;
use ringside_whatif::cluster::run::DescribedRun;
use ringside_whatif::cluster::settings::assume_worst;

use super::diagnosis::DiagnosisMemo;
use super::survival::Survival;
use crate::session::ClusterSession;
use crate::widgets::findings::{FindingItem, config_verdict, rule_link, scenario_link};
use crate::widgets::fold::Fold;
use crate::widgets::prose::{CopyButton, labelled_text, render_text, source_list};

#[component]
pub(crate) fn ConfigReports() -> impl IntoView {
    let (session, diagnosis) = (expect_context::<ClusterSession>(), expect_context::<DiagnosisMemo>());
    let has_config_headline = diagnosis.select(|result| result.has_headline_from(FindingKind::Config));
    // With several configurations, the headline doesn't say which one it is about.
    let has_headline = Memo::new(move |_| {
        has_config_headline.get() == Some(true) && session.configs.with(|all| all.len() == 1)
    });
    let sections = move || {
        let parts = Arc::unwrap_or_clone(session.configs.get()).into_iter().enumerate();
        parts
            .map(|(index, part)| view! { <ConfigSection part index has_headline=has_headline.get() /> })
            .collect_view()
    };
    view! { {sections} }
}

#[component]
fn ConfigSection(
    part: NamedConfigReport,
    index: usize,
    /// Whether the page's headline is this configuration's first finding.
    has_headline: bool,
) -> impl IntoView {
    let NamedConfigReport { name, examined: report } = part;
    let (notes, problems) =
        report.findings.into_iter().partition::<Vec<_>, _>(|finding| finding.severity == Severity::Note);
    let count = match (problems.len(), notes.len()) {
        (0, 0) => "nothing to do".into(),
        (0, count) => format!("{count} good to know"),
        (count, _) => plural(count as u64, "finding"),
    };
    let session = expect_context::<ClusterSession>();
    let is_open = Memo::new(move |_| has_headline || !session.has_ring());
    let problems = (problems.into_iter().enumerate())
        .map(|(index, finding)| config_finding_item(&name, finding, has_headline && index == 0))
        .collect_view();
    let notes = (!notes.is_empty()).then(|| {
        let items = notes.into_iter().map(|note| config_finding_item(&name, note, false)).collect_view();
        view! { <h2>"Good to know"</h2><ul class="findings">{items}</ul> }
    });
    view! {
        <Fold title=format!("What {name} says: {count}") open=is_open attr:data-testid="config-part">
            <p class="note">{report.flavour.title()}</p>
            <RunInSimulator />
            <ul class="findings" data-testid="config-findings">{problems}</ul>
            {notes}
            <EffectiveValues values=report.effective index />
        </Fold>
    }
}

/// The headline's finding only adds its diff and its sources, because the answer has the rest.
fn config_finding_item(file_name: &str, finding: ConfigFinding, is_headline: bool) -> impl IntoView + use<> {
    let scenario = finding.scenario();
    let ConfigFinding { rule, severity, line, what, why, advice, source, fix } = finding;
    let origin = line.map_or_else(|| rule.to_owned(), |line| format!("line {line} · {rule}"));
    let diff = fix.map(|fix| fix.diff(file_name));
    view! {
        <FindingItem key=rule verdict=config_verdict(severity) title=what origin>
            {(!is_headline).then(|| view! { <p>{render_text(&why)}</p>{labelled_text("Do", &advice)} })}
            {diff.map(|diff| view! { <DiffView diff /> })}
            {source_list(source)}
            {scenario.as_deref().filter(|_| !is_headline).map(scenario_link)}
            {rule_link(rule)}
        </FindingItem>
    }
}

/// A diff. Added and removed lines have a sign as well as a colour.
#[component]
fn DiffView(diff: String) -> impl IntoView {
    let lines = diff.lines().map(|line| {
        let class = match line.as_bytes() {
            [b'-', b'-', b'-', ..] | [b'+', b'+', b'+', ..] | [b'@', ..] => "head",
            [b'-', ..] => "minus",
            [b'+', ..] => "plus",
            _ => "",
        };
        view! { <span class=class>{format!("{line}\n")}</span> }
    });
    view! {
        <div class="command diff" data-testid="diff">
            <pre tabindex="0" aria-label="Change">{lines.collect_view()}</pre>
            <CopyButton text=diff.clone() />
        </div>
    }
}

/// Offers the run that Simulate has for the same files.
#[component]
fn RunInSimulator() -> impl IntoView {
    let facts = expect_context::<ClusterSession>().facts;
    let survival = expect_context::<DiagnosisMemo>().select(|result| result.survival.clone());
    let run = Memo::new(move |_| {
        // Only the table's worker reads the pods in manifests.
        let cluster = match survival.get().flatten() {
            Some(Survival::Known(summary)) => ClusterFacts::try_from(summary.cluster).ok()?,
            Some(Survival::Pending) => return None,
            None => assume_worst(&facts.get()?),
        };
        Some(DescribedRun::of(&cluster).map_err(|error| error.to_string()))
    });
    move || {
        Some(match run.get()? {
            Ok(run) => run_button(run).into_any(),
            Err(reason) => {
                view! { <p class="note">{format!("The simulator can’t run this: {reason}.")}</p> }.into_any()
            }
        })
    }
}

fn run_button(DescribedRun { spec, assumptions }: DescribedRun) -> impl IntoView {
    let open =
        move |_| open_in_simulator(&ScenarioAt { scenario: spec.base(), at: Instant::START }, spec.settings);
    view! {
        <div class="doctor-run">
            <button type="button" data-testid="run-it" on:click=open>"Run it in the simulator"</button>
            {(!assumptions.is_empty()).then(|| view! {
                <Fold title="What that assumes">
                    <p class="label">"Assumed, as the files don’t say"</p>
                    <ul class="doctor-told">{assumptions.into_iter().map(|item| view! { <li>{item}</li> }).collect_view()}</ul>
                </Fold>
            })}
        </div>
    }
}

/// A table of the values that Loki would use, each with its origin.
#[component]
fn EffectiveValues(values: Vec<EffectiveValue>, index: usize) -> impl IntoView {
    let show_all = RwSignal::new(false);
    let total_count = values.len();
    let non_default_count = values.iter().filter(|value| value.origin != ValueOrigin::Default).count();
    let select_id = format!("config-values-{index}");
    let row = |value: &EffectiveValue| {
        view! {
            <tr class:soft={value.origin == ValueOrigin::Default} data-testid="value">
                <th scope="row" class="mono">{value.key.clone()}</th>
                <td class="mono"><bdi>{value.value.to_string()}</bdi></td>
                <td>{describe_origin(value)}</td>
            </tr>
        }
    };
    let is_visible = move |value: &&EffectiveValue| show_all.get() || value.origin != ValueOrigin::Default;
    let rows = move || values.iter().filter(is_visible).map(row).collect_view();
    view! {
        <Fold title=format!("Effective values: {non_default_count} set or derived, {total_count} in total")>
            <div class="row">
                <label for=select_id.clone()>"Show"</label>
                <select id=select_id data-testid="values-filter"
                    on:change=move |event| show_all.set(event_target_value(&event) == "all")>
                    <option value="told">"set or derived"</option>
                    <option value="all">"all"</option>
                </select>
            </div>
            <div class="scroller" tabindex="0" role="region" aria-label="Effective values">
                <table class="doctor-values">
                    <thead><tr><th scope="col">"Key"</th><th scope="col">"Value"</th><th scope="col">"From"</th></tr></thead>
                    <tbody>{rows}</tbody>
                </table>
            </div>
        </Fold>
    }
}
