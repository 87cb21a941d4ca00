//! The card "How much can it lose?". Each of its lines opens a copy of the cluster in the simulator.

pub(super) mod pod_card;
pub(super) mod ranges;
mod share;

use std::sync::Arc;

use leptos::prelude::*;
use ringside_browser::handover::open_in_simulator;
use ringside_engine::base::text::capitalize;
use ringside_simulator::setup::from_ring::FromRingError;
use ringside_whatif::breaking_points::{Card, Doubt, Fault, LABELS, Outlook, RealCluster, Victim};
use share::{DocsForm, ShareForm};

use super::losses::Losses;
use super::session::ClusterSession;
use super::verdict::diagnosis::DiagnosisMemo;
use super::widgets::fold::Fold;
use crate::runner::{LOAD_ERROR, RunnerRequest};

/// A card with the cluster that it is about. It stays on screen while the next one is worked out.
type Answered = Arc<(Arc<RealCluster>, Card)>;

/// Renders nothing unless the displayed ring decides whether pushes and queries work.
#[component]
pub(super) fn BreakingPoints() -> impl IntoView {
    let (session, diagnosis) = (expect_context::<ClusterSession>(), expect_context::<DiagnosisMemo>());
    let losses = expect_context::<Losses>();
    let cluster = Memo::new(move |_| losses.observed.get()?.ok());
    let has_cluster = Memo::new(move |_| cluster.with(Option::is_some));
    let needs_attention = diagnosis.select(|result| result.diagnosis.verdict.needs_attention());
    let is_open = Memo::new(move |_| needs_attention.get() == Some(false) && !session.is_following());
    let too_large = move || match losses.observed.get()? {
        Err(error @ FromRingError::TooMany(_)) => {
            Some(view! { <p class="note">{capitalize(&error.to_string())}"."</p> })
        }
        _ => None,
    };
    view! {
        <Show when=move || has_cluster.get()>
            <Fold title="How much can it lose?" open=is_open><CardView cluster /></Fold>
        </Show>
        {too_large}
    }
}

fn open_copy(cluster: &RealCluster, fault: &Fault) {
    open_in_simulator(&cluster.scenario(fault), cluster.run_settings());
}

/// Keeps a card up to date with `cluster`, one calculation at a time. Also returns whether one is running.
fn answer_in_background(
    cluster: Memo<Option<Arc<RealCluster>>>,
    has_failed: RwSignal<bool>,
) -> (RwSignal<Option<Answered>>, RwSignal<bool>) {
    let (answered, is_busy) = (RwSignal::new(None::<Answered>), RwSignal::new(false));
    Effect::new(move || {
        let Some(cluster) = cluster.get() else { return };
        if is_busy.get()
            || has_failed.get()
            || answered.get_untracked().is_some_and(|answered| answered.0 == cluster)
        {
            return;
        }
        is_busy.set(true);
        wasm_bindgen_futures::spawn_local(async move {
            let card: Option<Card> = RunnerRequest::Card(Box::new((*cluster).clone())).send().await;
            if is_busy.is_disposed() {
                return;
            }
            has_failed.set(card.is_none());
            answered.set(card.map(|card| Arc::new((cluster, card))));
            is_busy.set(false);
        });
    });
    (answered, is_busy)
}

#[component]
fn CardView(cluster: Memo<Option<Arc<RealCluster>>>) -> impl IntoView {
    let has_failed = RwSignal::new(false);
    let (answered, is_busy) = answer_in_background(cluster, has_failed);
    let (is_sharing, is_embedding) = (RwSignal::new(false), RwSignal::new(false));
    let open_unbroken = move |_| {
        if let Some(cluster) = cluster.get_untracked() {
            open_copy(&cluster, &Fault::default());
        }
    };
    let lines = (0..LABELS.len()).map(|index| view! { <LineView index answered /> }).collect_view();
    view! {
        <section class="breaking" id="breaking" aria-busy=move || is_busy.get().to_string()>
            <p class="note">"Each line opens a copy in the simulator, with your names, tokens and settings."</p>
            <div hidden=move || has_failed.get()><ul>{lines}</ul></div>
            <Show when=move || has_failed.get()>
                <p class="error" role="alert">{LOAD_ERROR}" "<button type="button" on:click=move |_| has_failed.set(false)>"Try again"</button></p>
            </Show>
            <Assumptions cluster />
            <div class="row wrap">
                <button type="button" class="chip" id="open-unbroken" on:click=open_unbroken>"Open it as it is"</button>
                <a class="button chip" id="breaking-survives" href=move || cluster.get().map(|cluster| cluster.whatif_link("survives"))>"What does it survive?"</a>
                <a class="button chip" id="breaking-compare" href=move || cluster.get().map(|cluster| cluster.whatif_link("compare"))>"What if I change it?"</a>
                <button type="button" class="chip" id="breaking-share" aria-expanded=move || is_sharing.get().to_string()
                    on:click=move |_| is_sharing.update(|is_sharing| *is_sharing = !*is_sharing)>
                    "Share without names"
                </button>
                <button type="button" class="chip" id="breaking-docs" aria-expanded=move || is_embedding.get().to_string()
                    on:click=move |_| is_embedding.update(|is_embedding| *is_embedding = !*is_embedding)>
                    "Put this in your docs"
                </button>
            </div>
            <Show when=move || is_embedding.get()><DocsForm answered /></Show>
            <Show when=move || is_sharing.get()><ShareForm answered /></Show>
        </section>
    }
}

#[component]
fn LineView(index: usize, answered: RwSignal<Option<Answered>>) -> impl IntoView {
    let line = Memo::new(move |_| answered.get().map(|answered| answered.1[index].clone()));
    let losses = expect_context::<Losses>();
    let open = move |_| {
        let chosen = losses.victim.get_untracked().zip(losses.model.get_untracked());
        if let (0, Some((pod @ Victim::Pod(_), model))) = (index, &chosen) {
            open_copy(&model.cluster, &model.breaking_loss(pod));
        } else if let (1, Some((zone @ Victim::Zone(_), model))) = (index, &chosen) {
            open_copy(&model.cluster, &zone.fault());
        } else if let Some(answered) = answered.get_untracked() {
            open_copy(&answered.0, &answered.1[index].fault);
        }
    };
    let class = move || match line.get().map(|line| line.outlook) {
        Some(Outlook::Broken) => "bad",
        Some(Outlook::Breaks) => "warn",
        Some(Outlook::Holds) | None => "",
    };
    view! {
        <li>
            <button type="button" id=format!("breaking-{index}") disabled=move || line.with(Option::is_none) on:click=open>
                <span class="breaking-label">{LABELS[index]}</span>
                <strong class=class>{move || line.get().map_or_else(|| "Working it out…".into(), |line| line.answer)}</strong>
                <span class="breaking-detail">{move || line.get().map(|line| line.detail)}</span>
            </button>
        </li>
    }
}

/// What was assumed, and how to replace that with facts.
#[component]
fn Assumptions(cluster: Memo<Option<Arc<RealCluster>>>) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let settle_button = move |doubt: Doubt| {
        let settle = move |_| {
            session.settings.update(|settings| match doubt {
                Doubt::ZoneAwareness => settings.zone_awareness = true,
                Doubt::ReplicationFactor => settings.replication_factor = "1".into(),
            });
        };
        let label = match doubt {
            Doubt::ZoneAwareness => "Confirm that zone awareness is on",
            Doubt::ReplicationFactor => "Show it with replication factor 1",
        };
        view! { " "<button type="button" class="link" id="breaking-settle" on:click=settle>{label}</button> }
    };
    move || {
        let cluster = cluster.get()?;
        Some(view! {
            <p class="note" id="breaking-assumed">
                {cluster.describe_assumptions()}
                {cluster.lacks_config().then_some(" Paste your configuration to use its settings.")}
                {cluster.doubt().map(settle_button)}
            </p>
        })
    }
}
