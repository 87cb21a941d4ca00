//! The panel "What if one goes?": which pods can restart, the choice of a pod to lose, and links to What if.

pub(super) mod pod_card;
pub(super) mod share;

use std::sync::Arc;

use leptos::prelude::*;
use pod_card::VictimList;
use ringside_browser::handover::{keep_ring, open_in_simulator};
use ringside_engine::base::text::{capitalize, format_short_list};
use ringside_simulator::setup::from_ring::FromRingError;
use ringside_whatif::real_cluster::{Doubt, Fault, LossQuestion, RealCluster};

use super::losses::{Losses, Restarts};
use super::session::ClusterSession;

#[derive(Clone, Copy)]
pub(super) struct ShownCluster {
    /// `None` unless the displayed ring decides whether pushes and queries work.
    pub(super) cluster: Memo<Option<Arc<RealCluster>>>,
    /// Whether the panel has answers, or a reason why it has none.
    pub(super) is_offered: Memo<bool>,
}

impl ShownCluster {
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
pub(super) fn LossPanel() -> impl IntoView {
    let losses = expect_context::<Losses>();
    let cluster = expect_context::<ShownCluster>().cluster;
    let too_large = move || {
        let error = losses.observed.get()?.err()?;
        Some(view! { <p class="note">{capitalize(&error.to_string())}"."</p> })
    };
    view! {
        <Show when=move || cluster.with(Option::is_some) fallback=move || too_large>
            <RestartAdvice />
            <VictimList />
            <Assumptions cluster />
            <Questions cluster />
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

#[component]
fn Questions(cluster: Memo<Option<Arc<RealCluster>>>) -> impl IntoView {
    let link_to = move |page| move || cluster.get().map(|cluster| cluster.whatif_link(page));
    let loss_link = move || {
        let LossQuestion { link, ring } = cluster.get()?.loss_question()?;
        Some(view! {
            <a class="button chip" id="ask-losses" href=link on:click=move |_| keep_ring(ring.as_ref())>"How many can it lose?"</a>
        })
    };
    view! {
        <div class="row wrap loss-questions">
            {loss_link}
            <a class="button chip" id="ask-survives" href=link_to("survives")>"What does it survive?"</a>
            <a class="button chip" id="ask-compare" href=link_to("compare")>"What if I change it?"</a>
        </div>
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
        view! { " "<button type="button" class="link" id="settle-doubt" on:click=settle>{label}</button> }
    };
    move || {
        let cluster = cluster.get()?;
        Some(view! {
            <p class="note" id="loss-assumed">
                {cluster.describe_assumptions()}
                {cluster.lacks_config().then_some(" Paste your configuration to use its settings.")}
                {cluster.doubt().map(settle_button)}
            </p>
        })
    }
}
