//! Harmless, wait or act; and if the reader acts, the first step.

use leptos::prelude::*;

use super::session::{DrillSession, Stage};
use crate::drill::{Call, Deed};

#[component]
pub(super) fn Decision() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let call = move |call: Call, means: &'static str| {
        let decide = move |_| match call {
            // Once more closes the steps, which cover what can be seen on a phone.
            Call::Act => session.stage.update(|stage| {
                *stage = if *stage == Stage::Acting { Stage::Asked } else { Stage::Acting };
            }),
            call => session.decide(call, Deed::Leave),
        };
        let is_it = move || call == Call::Act && session.stage.with(|stage| *stage == Stage::Acting);
        view! {
            <button type="button" on:click=decide data-call=call.word() aria-expanded=move || (call == Call::Act).then(|| is_it().to_string())>
                <strong>{call.word()}</strong><span class="note">{means}</span>
            </button>
        }
    };
    let is_open = move || session.stage.with(|stage| matches!(stage, Stage::Asked | Stage::Acting));
    view! {
        <Show when=is_open>
            <section class="drill-decision" aria-label="Your decision">
                <h2>"What do you do?"</h2>
                <div class="drill-calls">
                    {call(Call::Harmless, "nothing fails")}
                    {call(Call::Wait, "it needs no help now")}
                    {call(Call::Act, "it needs you")}
                </div>
                <Show when=move || session.stage.with(|stage| *stage == Stage::Acting)><Deeds /></Show>
            </section>
        </Show>
        {move || session.stage.with(|stage| matches!(stage, Stage::Running { .. })).then(|| view! {
            <section class="drill-decision" role="status">
                <h2>"The cluster runs on\u{2026}"</h2>
                <progress max=move || session.tried.get().1.to_string() value=move || session.tried.get().0.to_string()></progress>
            </section>
        })}
    }
}

/// A kind of step; some have to say to which pod.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Restart,
    Forget,
    Heal,
    Configure,
    RestartAll,
    Leave,
}

impl Kind {
    const ALL: [Self; 6] =
        [Self::Restart, Self::Forget, Self::Heal, Self::Configure, Self::RestartAll, Self::Leave];

    const fn of(deed: &Deed) -> Self {
        match deed {
            Deed::Leave => Self::Leave,
            Deed::Restart(_) => Self::Restart,
            Deed::Forget { .. } => Self::Forget,
            Deed::Heal => Self::Heal,
            Deed::Configure => Self::Configure,
            Deed::RestartAll => Self::RestartAll,
        }
    }

    /// What it is called, and what it means.
    const fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::Restart => ("Restart a pod", "kubectl delete pod"),
            Self::Forget => ("Forget an entry", "Forget on /ring"),
            Self::Heal => ("Heal the network", "routes, firewalls, network policies"),
            Self::Configure => ("Change a setting", "memberlist.bind_addr: back to its default"),
            Self::RestartAll => ("Restart all pods", "kubectl delete pod --all"),
            Self::Leave => ("Leave it alone", "after all"),
        }
    }
}

#[component]
fn Deeds() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let kind = RwSignal::new(None::<Kind>);
    // A pod that stands first in a list is not chosen yet.
    let target = RwSignal::new(None::<usize>);
    let deeds = session
        .shown
        .with_untracked(|shown| shown.as_ref().map(|shown| shown.deeds.clone()).unwrap_or_default());
    let of = move |kind: Kind| Vec::from_iter(deeds.iter().filter(|deed| Kind::of(deed) == kind).cloned());
    let of = StoredValue::new(Kind::ALL.map(of));
    let of = move |kind: Kind| of.with_value(|all| all[kind as usize].clone());
    let option = move |one: Kind| {
        let (name, means) = one.words();
        let choose = move |_| {
            kind.set(Some(one));
            target.set(None);
        };
        let targets = move || {
            let names = of(one).into_iter().filter_map(|deed| match deed {
                Deed::Restart(name) | Deed::Forget { id: name, .. } => Some(name),
                _ => None,
            });
            Vec::from_iter(names)
        };
        let is_it = move || kind.get() == Some(one);
        view! {
            <label>
                <input type="radio" name="deed" on:change=choose prop:checked=is_it />
                <span><strong>{name}</strong><span class="note">{means}</span></span>
            </label>
            {move || (is_it() && matches!(one, Kind::Restart | Kind::Forget)).then(|| view! {
                <select aria-label=format!("{name}: which one") on:change=move |event| target.set(event_target_value(&event).parse().ok())>
                    <option value="">"Which one?"</option>
                    {targets().into_iter().enumerate().map(|(place, name)| view! { <option value=place.to_string()>{name}</option> }).collect_view()}
                </select>
            })}
        }
    };
    let chosen = move || {
        let kind = kind.get()?;
        let has_target = matches!(kind, Kind::Restart | Kind::Forget);
        of(kind).into_iter().nth(if has_target { target.get()? } else { 0 })
    };
    let act = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        if let Some(deed) = chosen() {
            session.decide(Call::Act, deed);
        }
    };
    let kinds = Kind::ALL.into_iter().filter(|kind| !of(*kind).is_empty());
    view! {
        <form class="drill-deeds" on:submit=act>
            <fieldset><legend>"Your first step"</legend>{kinds.map(option).collect_view()}</fieldset>
            <button type="submit" class="primary" disabled=move || chosen().is_none()>"Do it, and see"</button>
        </form>
    }
}
