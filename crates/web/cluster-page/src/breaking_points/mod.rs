//! The card "How much can it lose?". Each of its lines opens a copy of the cluster in the simulator.

pub(super) mod pod_card;
pub(super) mod share;

use std::sync::Arc;

use leptos::prelude::*;
use pod_card::VictimList;
use ringside_browser::handover::open_in_simulator;
use ringside_engine::base::text::{capitalize, format_short_list};
use ringside_simulator::setup::from_ring::FromRingError;
use ringside_whatif::breaking_points::{Card, Doubt, Fault, LABELS, Outlook, RealCluster, Victim};

use super::losses::{Losses, Restarts};
use super::session::ClusterSession;
use crate::runner::{LOAD_ERROR, RunnerRequest};

/// A card with the cluster that it is about. It stays on screen while the next one is worked out.
type Answered = Arc<(Arc<RealCluster>, Card)>;

#[derive(Clone, Copy)]
pub(super) struct BreakingCard {
    /// `None` unless the displayed ring decides whether pushes and queries work.
    pub(super) cluster: Memo<Option<Arc<RealCluster>>>,
    /// Whether there is a card, or a reason why there is none.
    pub(super) is_offered: Memo<bool>,
}

impl BreakingCard {
    pub(super) fn new() -> Self {
        let losses = expect_context::<Losses>();
        // What a further loss would do is worked out for pods that are down, but one with a full disk answers queries.
        let observed =
            move || if losses.full_disks.with(Vec::is_empty) { losses.observed.get() } else { None };
        Self {
            cluster: Memo::new(move |_| observed()?.ok()),
            is_offered: Memo::new(move |_| {
                matches!(observed(), Some(Ok(_) | Err(FromRingError::TooMany(_))))
            }),
        }
    }
}

#[component]
pub(super) fn BreakingPoints() -> impl IntoView {
    let losses = expect_context::<Losses>();
    let cluster = expect_context::<BreakingCard>().cluster;
    let too_large = move || {
        let error = losses.observed.get()?.err()?;
        Some(view! { <p class="note">{capitalize(&error.to_string())}"."</p> })
    };
    view! {
        <Show when=move || cluster.with(Option::is_some) fallback=move || too_large>
            <RestartAdvice />
            <CardView cluster />
            <VictimList />
        </Show>
    }
}

#[component]
fn RestartAdvice() -> impl IntoView {
    let losses = expect_context::<Losses>();
    move || {
        let text = match losses.restarts.get()? {
            Restarts::NeedSettings => {
                "That depends on zone awareness and the replication factor. Confirm them with the button above, or \
                 paste a distributor’s /config."
                    .to_owned()
            }
            Restarts::Only(pods) if pods.is_empty() => {
                "None of the ACTIVE ingesters: requests would fail meanwhile.".to_owned()
            }
            Restarts::Only(pods) => format!(
                "If you have to, {} can restart one at a time without failing requests, as marked in the ring. \
                 A pod needs a volume to keep its logs, and by default won’t become Ready until every other entry is \
                 ACTIVE or forgotten.",
                format_short_list(&pods.iter().map(|pod| losses.short_name(pod)).collect::<Vec<_>>(), 4)
            ),
        };
        Some(view! { <section id="restarts"><h2>"Which pods can restart?"</h2><p>{text}</p></section> })
    }
}

pub(super) fn open_copy(cluster: &RealCluster, fault: &Fault) {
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
                <a class="button chip" id="breaking-survives" href=move || cluster.get().map(|cluster| cluster.whatif_link("survives"))>"What does it survive?"</a>
                <a class="button chip" id="breaking-compare" href=move || cluster.get().map(|cluster| cluster.whatif_link("compare"))>"What if I change it?"</a>
            </div>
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
