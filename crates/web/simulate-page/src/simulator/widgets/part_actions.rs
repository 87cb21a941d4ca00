//! The faults and repairs that a click on a pod, a disk or the store offers, in any view.

use leptos::prelude::*;
use ringside_draw::pods::flow::paint::Part;
use ringside_simulator::actions::parts::{PartAction, part_actions};

use crate::simulator::session::SimulatorSession;

#[component]
pub(crate) fn PartActions(part: Part, on_done: Callback<()>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let actions = session.memo(move |state| part_actions(part, state.simulator.simulation()));
    let render = move |action: PartAction| {
        let run = move |_| {
            on_done.run(());
            session.act_on_part(action);
        };
        view! { <button type="button" class="part-action" on:click=run>{action.label()}</button> }
    };

    view! { <For each=move || actions.get() key=|action| *action children=render /> }
}
