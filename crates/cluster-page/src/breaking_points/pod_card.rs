//! The card "If this one goes", about the pod or the zone that the user has chosen.

use std::collections::BTreeSet;

use leptos::prelude::*;
use ringside_browser::handover::play_in_simulator;
use ringside_simulator::setup::from_ring::Condition;
use ringside_whatif::breaking_points::{LossModel, Victim};

use crate::losses::Losses;
use crate::session::ClusterSession;
use crate::widgets::effects::effect_row;

#[component]
pub(crate) fn PodCard() -> impl IntoView {
    let losses = expect_context::<Losses>();
    let has_victim = Memo::new(move |_| losses.victim.with(Option::is_some));
    let title = move || {
        let Some((victim, model)) = losses.victim.get().zip(losses.model.get()) else {
            return "What if one goes?";
        };
        let mut pods = model.cluster.ingesters.iter().filter(|ingester| victim.includes(ingester));
        match victim {
            _ if pods.all(|pod| pod.condition == Condition::Down) => "If it stays away",
            Victim::Pod(_) => "If this one goes",
            Victim::Zone(_) => "If this zone goes",
        }
    };
    let effects = move || {
        losses.victim.get()?;
        Some(losses.shown.get()?.describe_loss(losses.model.get()?.ring.config()).map(effect_row))
    };
    let watch = move |_| {
        if let Some((victim, model)) = losses.victim.get_untracked().zip(losses.model.get_untracked()) {
            play_in_simulator(&model.cluster.scenario(&victim.fault()), model.cluster.run_settings());
        }
    };
    view! {
        <section id="pod-card" class:chosen=has_victim aria-labelledby="pod-card-title">
            <h2 id="pod-card-title">{title}</h2>
            <VictimList />
            <ul class="effects" aria-live="polite">{effects}</ul>
            <Show when=move || !has_victim.get()>
                <p class="soft">"Or click one in the ring. You’ll see what would happen to pushes, queries and log lines."</p>
            </Show>
            <CardSettings />
            <Show when=move || has_victim.get()>
                <button type="button" class="primary" id="pod-watch" on:click=watch>"Watch it happen"</button>
                <p class="note">"It only happens in the simulator."</p>
            </Show>
        </section>
    }
}

fn list_victims(model: &LossModel) -> Vec<Victim> {
    let ingesters = &model.cluster.ingesters;
    let zones: BTreeSet<_> =
        ingesters.iter().map(|ingester| &ingester.zone).filter(|zone| !zone.is_empty()).collect();
    let pods = ingesters.iter().map(|ingester| Victim::Pod(ingester.name.clone()));
    pods.chain(zones.into_iter().cloned().map(Victim::Zone)).collect()
}

#[component]
fn VictimList() -> impl IntoView {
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
            <option value="" prop:selected=move || losses.victim.with(Option::is_none)>"Choose an ingester…"</option>
            {move || victims.get().into_iter().enumerate().map(option).collect_view()}
        </select>
    }
}

/// The two settings that the answers depend on, and whether they are guesses.
#[component]
fn CardSettings() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let losses = expect_context::<Losses>();
    let config =
        Memo::new(move |_| losses.model.get().map(|model| model.ring.config().clone()).unwrap_or_default());
    let set_awareness = move |is_on: bool| {
        session.settings.update(|settings| settings.zone_awareness = is_on);
        session.confirmed.update(|confirmed| confirmed.zone_awareness = true);
    };
    let set_factor = move |factor: String| {
        session.settings.update(|settings| settings.replication_factor = factor);
        session.confirmed.update(|confirmed| confirmed.replication_factor = true);
    };
    let confirm = move |_| {
        let config = config.get_untracked();
        set_awareness(config.zone_awareness_enabled);
        set_factor(config.replication_factor.to_string());
    };
    let guesses = Memo::new(move |_| {
        let cluster = &losses.model.get()?.cluster;
        match (cluster.is_awareness_known(), cluster.is_factor_known()) {
            (true, true) => None,
            (true, false) => Some("/ring doesn’t show the replication factor, so it’s a guess. "),
            (false, true) => Some("/ring doesn’t show zone awareness, so it’s a guess. "),
            (false, false) => Some("/ring doesn’t show these settings, so they are guesses. "),
        }
    });
    let lacks_tokens = move || {
        losses.model.get().is_some_and(|model| model.cluster.ingesters.iter().any(|it| it.tokens.is_empty()))
    };
    let awareness_button = move |(label, is_on): (&'static str, bool)| {
        let is_pressed = move || (config.read().zone_awareness_enabled == is_on).to_string();
        view! { <button type="button" aria-pressed=is_pressed on:click=move |_| set_awareness(is_on)>{label}</button> }
    };
    view! {
        <div class="pod-settings">
            <span id="pod-awareness">"Zone awareness"</span>
            <div role="group" aria-labelledby="pod-awareness">{[("Off", false), ("On", true)].map(awareness_button)}</div>
            <label for="pod-factor">"Replication factor"</label>
            <input id="pod-factor" type="number" min="1" max="1000" prop:value=move || config.read().replication_factor.to_string()
                on:change=move |event| set_factor(event_target_value(&event)) />
            <Show when=move || guesses.with(Option::is_some)>
                <p class="note">{guesses}<button type="button" class="link" id="pod-confirm" on:click=confirm>"Confirm both"</button></p>
            </Show>
            <Show when=lacks_tokens><p class="note">"Where the ring shows no tokens, the answers use random ones."</p></Show>
        </div>
    }
}
