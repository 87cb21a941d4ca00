//! The card about the pod or the zone that the user has chosen: what was read of it, and what its loss would do.

use std::collections::BTreeSet;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_browser::handover::play_in_simulator;
use ringside_draw::real::live::picture::LivePicture;
use ringside_draw::table::InstanceRow;
use ringside_engine::base::text::{format_fixed_percent, format_signed_percent, plural};
use ringside_engine::base::time::WallTime;
use ringside_engine::loki::service::Availability;
use ringside_simulator::setup::from_ring::RealCondition;
use ringside_whatif::real_cluster::{Effect, LossModel, Victim};

use super::ShownCluster;
use crate::live::view::LiveView;
use crate::losses::Losses;
use crate::ring::instance_table::heartbeat_age;
use crate::session::ClusterSession;

type Fact = (&'static str, String);

fn entry_facts(row: &InstanceRow) -> Vec<Fact> {
    let registered = (row.registered != 0).then(|| WallTime::from_unix_secs(row.registered).to_rfc3339());
    let share = format!(
        "{}, {} from the expected {}",
        format_fixed_percent(row.percent),
        format_signed_percent(row.deviation_percent()),
        format_fixed_percent(row.expected_percent)
    );
    vec![
        ("Its entry", format!("{}{}", row.state.name(), if row.read_only { ", read-only" } else { "" })),
        ("Heartbeat", heartbeat_age(row)),
        ("Address", row.address.clone()),
        ("Zone", row.zone.clone()),
        ("Tokens", row.tokens.to_string()),
        ("Owns", share),
        ("Registered", registered.unwrap_or_default()),
    ]
}

fn pod_facts(session: ClusterSession, live: LiveView, name: &str) -> Vec<Fact> {
    let mut facts = Vec::new();
    let view = live.view.read();
    if let Some(LivePicture::Pods(cluster)) = view.as_ref().map(|view| &view.picture)
        && let Some(pod) = cluster.pods.iter().find(|pod| *pod.member.name == *name)
    {
        let [condition, _] = pod.describe();
        facts.push(("The pod", condition));
    }
    let entry = session.with_ring(|shown| shown.rows.iter().find(|row| row.id == name).map(entry_facts));
    facts.extend(entry.flatten().unwrap_or_default());
    if let Some(details) = view.as_ref().and_then(|view| view.details.get(name)) {
        facts.extend(details.ring_size.map(|size| ("Its ring lists", plural(size as u64, "ingester"))));
        let started_at = details.started_at.map(|at| WallTime::from_unix_secs(at).to_rfc3339());
        facts.extend(started_at.map(|at| ("Started", at)));
        facts.extend(details.replayed_lines.map(|lines| ("Replayed", plural(lines, "line"))));
        facts.extend(details.version.clone().map(|version| ("Loki", version)));
    }
    facts.retain(|(_, value)| !value.is_empty());
    facts
}

#[component]
pub(crate) fn PodCard() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let live = expect_context::<LiveView>();
    let name = Memo::new(move |_| session.chosen_pod().or_else(|| session.selected_zone.get()));
    let facts = Memo::new(move |_| {
        session.chosen_pod().map(|name| pod_facts(session, live, &name)).unwrap_or_default()
    });
    let close = move || {
        session.select_instance(None);
        browser::focus("main");
    };
    let on_key = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Escape" {
            close();
        }
    };
    view! {
        <Show when=move || name.with(Option::is_some)>
            <section id="pod-card" aria-labelledby="pod-card-title" on:keydown=on_key>
                <div class="row">
                    <h2 id="pod-card-title"><bdi>{name}</bdi></h2>
                    <button type="button" class="quiet" id="pod-close" on:click=move |_| close()>"Close"</button>
                </div>
                <dl class="pod-facts">
                    {move || facts.get().into_iter().map(|(label, value)| view! {
                        <dt>{label}</dt><dd data-fact=label><bdi>{value}</bdi></dd>
                    }).collect_view()}
                </dl>
                <Loss />
            </section>
        </Show>
    }
}

#[component]
fn Loss() -> impl IntoView {
    let losses = expect_context::<Losses>();
    let card = expect_context::<ShownCluster>();
    let title = Memo::new(move |_| {
        let (victim, cluster) = losses.victim.get().zip(card.cluster.get())?;
        let mut pods = cluster.ingesters.iter().filter(|ingester| victim.includes(ingester));
        Some(match victim {
            _ if pods.all(|pod| pod.condition == RealCondition::Down) => "If it stays away",
            Victim::Pod(_) => "If this one goes",
            Victim::Zone(_) => "If this zone goes",
        })
    });
    let effects =
        move || Some(losses.shown.get()?.describe_loss(losses.model.get()?.ring.config()).map(effect_row));
    let lacks_tokens = move || {
        card.cluster.get().is_some_and(|cluster| cluster.ingesters.iter().any(|it| it.tokens.is_empty()))
    };
    let watch = move |_| {
        if let Some((victim, cluster)) = losses.victim.get_untracked().zip(card.cluster.get_untracked()) {
            play_in_simulator(&cluster.scenario(&victim.fault()), cluster.run_settings());
        }
    };
    view! {
        <Show when=move || title.with(Option::is_some)>
            <h3>{title}</h3>
            <ul class="effects" aria-live="polite">{effects}</ul>
            <Show when=lacks_tokens><p class="note">"Where the ring shows no tokens, the answers use random ones."</p></Show>
            <button type="button" id="pod-watch" on:click=watch>"Open in Simulate"</button>
        </Show>
    }
}

fn effect_row(Effect { level, title, detail }: Effect) -> impl IntoView {
    let level = match level {
        Availability::Works => "works",
        Availability::NoSpare => "at-risk",
        Availability::Fails => "fails",
    };
    view! { <li data-level=level><strong>{title}</strong>" "<span>{detail}</span></li> }
}

fn list_victims(model: &LossModel) -> Vec<Victim> {
    let ingesters = &model.cluster.ingesters;
    let zones: BTreeSet<_> =
        ingesters.iter().map(|ingester| &ingester.zone).filter(|zone| !zone.is_empty()).collect();
    let pods = ingesters.iter().map(|ingester| Victim::Pod(ingester.name.clone()));
    pods.chain(zones.into_iter().cloned().map(Victim::Zone)).collect()
}

#[component]
pub(super) fn VictimList() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let losses = expect_context::<Losses>();
    let victims =
        Memo::new(move |_| losses.model.get().map(|model| list_victims(&model)).unwrap_or_default());
    let choose = move |event| {
        let index = event_target_value(&event).parse::<usize>().ok();
        match index.and_then(|index| victims.read_untracked().get(index).cloned()) {
            Some(Victim::Zone(zone)) => session.select_zone(Some(zone)),
            Some(Victim::Pod(name)) => {
                session.select_instance(session.with_ring_untracked(|it| it.ring().index_of(&name)).flatten())
            }
            None => session.select_instance(None),
        }
    };
    let option = move |(index, victim): (usize, Victim)| {
        let label = match &victim {
            Victim::Pod(name) => name.clone(),
            Victim::Zone(zone) => format!("All of {zone}"),
        };
        let is_chosen = move || losses.victim.with(|chosen| chosen.as_ref() == Some(&victim));
        view! { <option value=index.to_string() prop:selected=is_chosen>{label}</option> }
    };
    view! {
        <select id="pod-choice" aria-label="The pod or zone that goes" on:change=choose>
            <option value="" prop:selected=move || losses.victim.with(Option::is_none)>"Choose a pod or a zone…"</option>
            {move || victims.get().into_iter().enumerate().map(option).collect_view()}
        </select>
    }
}
