//! The picture of the cluster, with its two tabs: the ring with its table, and the pods.

pub(super) mod pods;

use leptos::prelude::*;
use pods::PodsPicture;
use ringside_cluster::watch::SourceKind;
use ringside_whatif::real_cluster::Fault;

use crate::live::view::LiveView;
use crate::loss_panel::pod_card::PodCard;
use crate::loss_panel::{LossPanel, ShownCluster, open_copy};
use crate::ring::canvas::RingFigure;
use crate::ring::instance_table::InstanceTable;
use crate::ring::partitions::Partitions;
use crate::ring::settings_form::SettingsForm;
use crate::ring::token_table::TokenTable;
use crate::ring::trace_panel::TracePanel;
use crate::session::{ClusterSession, Tab};

#[component]
pub(super) fn Stage() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let live = expect_context::<LiveView>();
    let card = expect_context::<ShownCluster>();
    let has_pods = Memo::new(move |_| live.view.with(Option::is_some));
    // Of a pasted ring, only the entries are known.
    let is_watched = move || session.with_sources(|all| all.iter().any(|it| it.kind != SourceKind::Given));
    let tab = Memo::new(move |_| match session.tab_choice.get() {
        _ if !has_pods.get() => Tab::Ring,
        Some(choice) => choice,
        None if is_watched() && !session.is_tracing.get() => Tab::Pods,
        None => Tab::Ring,
    });
    let tab_button = move |(own, id, label): (Tab, &'static str, &'static str)| {
        view! {
            <button type="button" id=id aria-pressed=move || (tab.get() == own).to_string()
                disabled=move || !has_pods.get() && own == Tab::Pods
                on:click=move |_| session.tab_choice.set(Some(own))>{label}</button>
        }
    };
    let open_unbroken = move |_| {
        if let Some(cluster) = card.cluster.get_untracked() {
            open_copy(&cluster, &Fault::default());
        }
    };
    view! {
        <div class="cluster-tools">
            <div class="choices" role="group" aria-label="View">
                {[(Tab::Ring, "tab-ring", "Ring"), (Tab::Pods, "tab-pods", "Pods")].map(tab_button)}
            </div>
            <SettingsForm />
            <Show when=move || card.cluster.with(Option::is_some)>
                <button type="button" id="open-unbroken" on:click=open_unbroken>"Open in Simulate"</button>
            </Show>
        </div>
        <div class="cluster-stage" data-tab=move || if tab.get() == Tab::Pods { "pods" } else { "ring" }>
            <StaleNotice />
            <Show when=move || tab.get() == Tab::Pods><PodsPicture /></Show>
            <div class="ring-main"><RingFigure /><Partitions /></div>
            <RingSide />
        </div>
    }
}

#[component]
pub(super) fn StaleNotice() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let notice = Memo::new(move |_| session.staleness_notice());
    move || notice.get().map(|notice| view! { <p class="stage-notice" id="stage-notice">{notice}</p> })
}

/// What stands beside the ring. On the Pods tab, only the card about the chosen pod is left of it.
#[component]
fn RingSide() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let card = expect_context::<ShownCluster>();
    let is_asked = RwSignal::new(false);
    let shows_losses = Memo::new(move |_| is_asked.get() && card.is_offered.get());
    view! {
        <div class="ring-side">
            <div class="row wrap ring-tools">
                <button type="button" class="quiet" id="trace-toggle" aria-controls="trace"
                    aria-expanded=move || session.is_tracing.get().to_string()
                    title="Which ingesters get the logs with these labels?"
                    on:click=move |_| session.is_tracing.update(|is_tracing| *is_tracing = !*is_tracing)>
                    "Trace a stream"
                </button>
                <Show when=move || card.is_offered.get()>
                    <button type="button" class="quiet" id="losses-toggle" aria-expanded=move || is_asked.get().to_string()
                        on:click=move |_| is_asked.update(|is_asked| *is_asked = !*is_asked)>
                        {move || if is_asked.get() { "Back to the table" } else { "What if one goes?" }}
                    </button>
                </Show>
            </div>
            <TracePanel />
            <Show when=move || shows_losses.get()><LossPanel /></Show>
            <div class="ring-tables" hidden=move || shows_losses.get()><InstanceTable /><TokenTable /></div>
            <PodCard />
        </div>
    }
}
