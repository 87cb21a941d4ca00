//! The reports on configuration files: findings with fixes, effective values, and a button to simulate the
//! described cluster.

use std::sync::Arc;

use leptos::prelude::*;

use crate::base::time::Instant;
use crate::doctor::case::report::{NamedConfigReport, Urgency, describe_origin, format_finding_counts};
use crate::doctor::config::{ConfigFinding, ConfigScenario, EffectiveValue, Severity, ValueOrigin};
use crate::doctor::{config, rings};
use crate::simulator::setup::from_ring::ScenarioAt;
use crate::web::doctor::logs::scenario_link;
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::widgets::folds::{finding_view, unless_in_summary, urgency_label};
use crate::web::doctor::widgets::prose::{CopyButton, labelled_text, render_text, source_list};
use crate::web::handover::PendingScenario;

#[component]
pub(crate) fn ConfigReports() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    move || {
        let sections =
            Arc::unwrap_or_clone(session.configs.get()).into_iter().enumerate().map(|(index, part)| {
                let id = if index == 0 { "part-config".to_owned() } else { format!("part-config-{index}") };
                view! { <ConfigSection part id /> }
            });
        sections.collect_view()
    }
}

#[component]
fn ConfigSection(part: NamedConfigReport, id: String) -> impl IntoView {
    let NamedConfigReport { name, examined: report } = part;
    let section_id = id.clone();
    let flavour = report.flavour.title();
    let run = config::build_scenario(&report).map_err(|error| error.to_string());
    let (intro, counts_text) = (format!("{flavour}."), format_finding_counts(&report.findings));
    let findings =
        report.findings.into_iter().map(|finding| config_finding_view(&name, finding)).collect_view();
    view! {
        <details class="fold" id=section_id data-testid="config-part">
            <summary><span>"What "<bdi>{name}</bdi>" says: "{counts_text}</span></summary>
            <div class="folded">
                <p class="note">{intro}</p>
                <ul class="findings" data-testid="config-findings">{findings}</ul>
                <RunInSimulator run />
                <EffectiveValues values=report.effective id />
            </div>
        </details>
    }
}

fn config_finding_view(file_name: &str, finding: ConfigFinding) -> impl IntoView + use<> {
    let (urgency, scenario) = (Urgency::from(finding.severity), finding.scenario());
    let ConfigFinding { rule, severity, line, what: summary, why: reason, advice, source, fix } = finding;
    let description = Arc::<str>::from(summary.as_str());
    let is_same_finding = move |other: &rings::Finding| other.key == "config" && *other.what == *description;
    let title = match line {
        Some(line) => format!("Line {line}: {summary}"),
        None => summary,
    };
    let diff = fix.map(|fix| fix.diff(file_name));
    finding_view(
        urgency,
        urgency_label(urgency),
        rule.to_owned(),
        title,
        severity == Severity::Act,
        move || {
            view! {
                {unless_in_summary(&reason, is_same_finding.clone(), |reason| view! { <p>{render_text(reason)}</p> })}
                {unless_in_summary(&advice, is_same_finding.clone(), |advice| labelled_text("Do", advice))}
                {diff.clone().map(|diff| view! { <DiffView diff /> })}
                {source_list(source)}
                {scenario.as_deref().map(scenario_link)}
            }
        },
    )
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

/// Lists assumptions and omissions, and offers to run the described cluster in the simulator.
#[component]
fn RunInSimulator(run: Result<ConfigScenario, String>) -> impl IntoView {
    let pending = expect_context::<PendingScenario>();
    match run {
        Err(reason) => {
            view! { <p class="note">{format!("The simulator can’t run this: {reason}.")}</p> }.into_any()
        }
        Ok(ConfigScenario { scenario, assumed: assumptions, left_out: omissions }) => {
            let titled_list = |title: &'static str, items: Vec<String>| {
                (!items.is_empty()).then(|| view! {
                    <p class="label">{title}</p>
                    <ul class="doctor-told">{items.into_iter().map(|item| view! { <li>{item}</li> }).collect_view()}</ul>
                })
            };
            view! {
                <div class="doctor-run">
                    <p>"Run this cluster in the simulator, and try to break it:"</p>
                    {titled_list("Assumed, as the configuration doesn’t say", assumptions)}
                    {titled_list("Left out, as the simulator doesn’t model it", omissions)}
                    <div><button type="button" data-testid="run-it" on:click=move |_| {
                        pending.open_in_simulator(ScenarioAt { scenario: scenario.clone(), at: Instant::START });
                    }>"Run it in the simulator"</button></div>
                </div>
            }
            .into_any()
        }
    }
}

/// A table of the values that Loki would use, each with its origin.
#[component]
fn EffectiveValues(values: Vec<EffectiveValue>, id: String) -> impl IntoView {
    let show_all = RwSignal::new(false);
    let total_count = values.len();
    let non_default_count = values.iter().filter(|value| value.origin != ValueOrigin::Default).count();
    let values = StoredValue::new(values);
    let select_id = format!("{id}-values");
    let rows = move || {
        values.with_value(|values| {
            let visible =
                values.iter().filter(|value| show_all.get() || value.origin != ValueOrigin::Default);
            visible
                .map(|value| {
                    let is_default = value.origin == ValueOrigin::Default;
                    view! {
                        <tr class:soft=is_default data-testid="value">
                            <th scope="row" class="mono">{value.key.clone()}</th>
                            <td class="mono"><bdi>{value.value.to_string()}</bdi></td>
                            <td>{describe_origin(value)}</td>
                        </tr>
                    }
                })
                .collect_view()
        })
    };
    view! {
        <details class="related">
            <summary>{format!("Effective values: {non_default_count} set or derived, {total_count} in total")}</summary>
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
        </details>
    }
}
