//! The buttons that answer a fault.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_engine::sim::Command;
use ringside_simulator::actions::remedy::Remedy;
use ringside_simulator::actions::remedy::offers::{Offer, OfferKind};

use crate::simulator::session::SimulatorSession;

/// Where a remedy's button is, which decides the remedies that it offers.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RemedyPlace {
    /// The only button of an embedded page offers all of them.
    Embedded,
    /// Below the headline, a restart ends the split that Heal has left.
    Story,
    /// Forgetting an entry is offered for minutes, while the texts change their height.
    Edge,
}

impl RemedyPlace {
    pub(super) fn offers(self, remedy: &Remedy) -> bool {
        remedy.commands.iter().any(|command| match self {
            Self::Embedded => true,
            Self::Story => matches!(command, Command::Kill { .. }),
            Self::Edge => matches!(command, Command::Forget { .. }),
        })
    }
}

#[component]
pub(crate) fn RemedyButton(place: RemedyPlace) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let remedy = session.tick_memo(move |state| state.remedy.clone().filter(|remedy| place.offers(remedy)));
    let class = if place == RemedyPlace::Story { "primary" } else { "chip lab-remedy" };
    // An error that offers a remedy has its own button for it.
    let is_shown = move || remedy.with(Option::is_some) && session.offered_remedy.with(Option::is_none);
    let apply = move |_| {
        if let Some(remedy) = remedy.get_untracked() {
            // The button disappears, so the story takes the focus.
            browser::focus("lab-story");
            session.send_and_play(remedy.commands);
        }
    };
    view! {
        <Show when=is_shown>
            <button type="button" class=class data-testid="remedy" on:click=apply>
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
