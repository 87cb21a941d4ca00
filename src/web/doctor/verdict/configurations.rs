//! What configurations say: findings with fixes, effective values, and a run of the described cluster.

use std::sync::Arc;

use leptos::prelude::*;

use crate::base::time::Instant;
use crate::doctor::case::report::{ConfigPart, Urgency, counts, origin};
use crate::doctor::config::{EffectiveValue, Finding, Origin, Severity, Simulated};
use crate::doctor::{config, rings};
use crate::simulator::setup::from_ring::ScenarioAt;
use crate::web::doctor::logs::show_me;
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::widgets::folds::{finding, unless_told, word};
use crate::web::doctor::widgets::prose::{CopyButton, prose, sources, told};
use crate::web::handover::PendingScenario;

#[component]
pub(crate) fn Configurations() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    move || {
        let parts =
            Arc::unwrap_or_clone(session.configs.get()).into_iter().enumerate().map(|(place, part)| {
                let id = if place == 0 { "part-config".to_owned() } else { format!("part-config-{place}") };
                view! { <Config part id /> }
            });
        parts.collect_view()
    }
}

#[component]
fn Config(part: ConfigPart, id: String) -> impl IntoView {
    let ConfigPart { name, examined } = part;
    let own = id.clone();
    let flavour = examined.flavour.title();
    let run = config::scenario(&examined).map_err(|error| error.to_string());
    let (head, told) = (format!("{flavour}."), counts(&examined.findings));
    let findings = examined.findings.into_iter().map(|found| one(&name, found)).collect_view();
    view! {
        <details class="fold" id=own data-testid="config-part">
            <summary><span>"What "<bdi>{name}</bdi>" says: "{told}</span></summary>
            <div class="folded">
                <p class="note">{head}</p>
                <ul class="findings" data-testid="config-findings">{findings}</ul>
                <Run run />
                <Values values=examined.effective id />
            </div>
        </details>
    }
}

fn one(name: &str, found: Finding) -> impl IntoView + use<> {
    let (urgency, scenario) = (Urgency::from(found.severity), found.scenario());
    let Finding { rule, severity, line, what, why, advice, source, fix } = found;
    let said = Arc::<str>::from(what.as_str());
    let tells = move |found: &rings::Finding| found.key == "config" && *found.what == *said;
    let what = match line {
        Some(line) => format!("Line {line}: {what}"),
        None => what,
    };
    let diff = fix.map(|fix| fix.diff(name));
    finding(urgency, word(urgency), rule.to_owned(), what, severity == Severity::Act, move || {
        view! {
            {unless_told(&why, tells.clone(), |why| view! { <p>{prose(why)}</p> })}
            {unless_told(&advice, tells.clone(), |advice| told("Do", advice))}
            {diff.clone().map(|diff| view! { <Diff diff /> })}
            {sources(source)}
            {scenario.as_deref().map(show_me)}
        }
    })
}

/// A diff. Added and removed lines have a sign as well as a colour.
#[component]
fn Diff(diff: String) -> impl IntoView {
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

/// Runs the described cluster in the simulator, after listing assumptions and omissions.
#[component]
fn Run(run: Result<Simulated, String>) -> impl IntoView {
    let pending = expect_context::<PendingScenario>();
    match run {
        Err(why) => {
            view! { <p class="note">{format!("The simulator can\u{2019}t run this: {why}.")}</p> }.into_any()
        }
        Ok(Simulated { scenario, assumed, left_out }) => {
            let list = |title: &'static str, all: Vec<String>| {
                (!all.is_empty()).then(|| view! {
                    <p class="label">{title}</p>
                    <ul class="doctor-told">{all.into_iter().map(|one| view! { <li>{one}</li> }).collect_view()}</ul>
                })
            };
            view! {
                <div class="doctor-run">
                    <p>"Run this cluster in the simulator, and try to break it:"</p>
                    {list("Assumed, as the configuration doesn\u{2019}t say", assumed)}
                    {list("Left out, as the simulator doesn\u{2019}t model it", left_out)}
                    <div><button type="button" data-testid="run-it" on:click=move |_| {
                        pending.leave(ScenarioAt { scenario: scenario.clone(), at: Instant::START });
                    }>"Run it in the simulator"</button></div>
                </div>
            }
            .into_any()
        }
    }
}

/// The values Loki would use.
#[component]
fn Values(values: Vec<EffectiveValue>, id: String) -> impl IntoView {
    let all = RwSignal::new(false);
    let total = values.len();
    let told = values.iter().filter(|value| value.origin != Origin::Default).count();
    let values = StoredValue::new(values);
    let select = format!("{id}-values");
    let rows = move || {
        values.with_value(|values| {
            let shown = values.iter().filter(|value| all.get() || value.origin != Origin::Default);
            shown
                .map(|value| {
                    let is_default = value.origin == Origin::Default;
                    view! {
                        <tr class:soft=is_default data-testid="value">
                            <th scope="row" class="mono">{value.key.clone()}</th>
                            <td class="mono"><bdi>{value.value.to_string()}</bdi></td>
                            <td>{origin(value)}</td>
                        </tr>
                    }
                })
                .collect_view()
        })
    };
    view! {
        <details class="related">
            <summary>{format!("Effective values: {told} set or derived, {total} in total")}</summary>
            <div class="row">
                <label for=select.clone()>"Show"</label>
                <select id=select data-testid="values-filter" on:change=move |event| all.set(event_target_value(&event) == "all")>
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
