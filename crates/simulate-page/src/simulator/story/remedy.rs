//! The buttons that answer a fault.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_engine::sim::Command;
use ringside_simulator::actions::remedy::offers::{Offer, OfferKind};

use crate::simulator::session::SimulatorSession;

/// Beside a Heal button, only offers what that doesn't do: forgetting an entry, or restarting a running pod.
#[component]
pub(crate) fn RemedyButton(has_heal_button: bool) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let remedy = Memo::new(move |_| {
        let remedy = session.with_tracked(|state| state.remedy.clone())??;
        let is_beyond_heal =
            |command: &Command| matches!(command, Command::Forget { .. } | Command::Kill { .. });
        (!has_heal_button || remedy.commands.iter().any(is_beyond_heal)).then_some(remedy)
    });
    // An error that offers a remedy has its own button for it.
    let is_shown = move || remedy.with(Option::is_some) && session.offered_remedy.with(Option::is_none);
    let apply = move |_| {
        if let Some(remedy) = remedy.get_untracked() {
            session.send_and_play(remedy.commands);
        }
    };
    view! {
        <Show when=is_shown>
            <button type="button" class="chip lab-remedy" data-testid="remedy" on:click=apply>
                {move || remedy.get().map(|remedy| remedy.words)}
            </button>
        </Show>
    }
}

/// What can be done about the ingesters that are down, and so about their log lines.
#[component]
pub(super) fn OfferButtons(all: Memo<Vec<Offer>>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let button = move |kind: OfferKind, test_id: &'static str| {
        let offer = Memo::new(move |_| all.read().iter().find(|offer| offer.kind == kind).cloned());
        let apply = move |_| {
            if let Some(offer) = offer.get_untracked() {
                // The button disappears, so the story takes the focus.
                browser::focus("lab-story");
                session.send_and_play(offer.actions);
            }
        };
        view! {
            <Show when=move || offer.with(Option::is_some)>
                <button type="button" class:primary=kind == OfferKind::Start data-testid=test_id on:click=apply>
                    {move || offer.get().map(|offer| offer.label())}
                </button>
            </Show>
        }
    };
    [
        button(OfferKind::Start, "offer-start"),
        button(OfferKind::Forget, "offer-forget"),
        button(OfferKind::DeleteDisks, "offer-delete"),
    ]
}
