//! The panel with everything that the first screen leaves out.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_simulator::actions::menu::MenuTarget;

use crate::simulator::inspector::Details;
use crate::simulator::playback::transport::TimeControls;
use crate::simulator::session::SimulatorSession;
use crate::simulator::session::open_panels::{SideTab, StageTab};
use crate::simulator::session::pane::PaneKind;
use crate::simulator::shortcuts::UiAction;
use crate::simulator::stage::legend::Legend;

#[component]
pub(super) fn MorePanel() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let unit = session.unit();
    let tool_button = move |action: UiAction, test_id: &'static str, label: &str, key: &'static str| {
        let run = move |_| {
            // The button disappears, and the panel must keep the focus if it stays open.
            browser::focus("lab-side");
            session.side_tab.set(None);
            session.run_action(action);
        };
        let label = label.to_owned();
        view! {
            <li>
                <button type="button" class="quiet" data-testid=test_id on:click=run>
                    {label}{(!key.is_empty()).then(|| view! { <kbd>{key}</kbd> })}
                </button>
            </li>
        }
    };
    view! {
        <div class="lab-more">
            <ul class="lab-choices">
                {tool_button(UiAction::OpenTab(StageTab::Beliefs), "more-beliefs", "Beliefs", "2")}
                {tool_button(UiAction::OpenSidePanel(SideTab::Commands), "side-commands", "Other faults", "")}
                {tool_button(UiAction::OpenSidePanel(SideTab::Settings), "side-settings", "All settings", "")}
                {tool_button(UiAction::ToggleFollow, "more-follow", "Follow one heartbeat", "")}
                {move || tool_button(UiAction::OpenTab(StageTab::Nodes), "more-nodes", &format!("All {}s as a table", unit.get()), "")}
                {tool_button(UiAction::OpenPalette, "more-palette", "Everything else, by name", "Ctrl K")}
            </ul>
            <div>
                <details class="lab-part" data-testid="more-time"><summary><h3>"Steps, and run until…"</h3></summary><TimeControls /></details>
                <Details target=MenuTarget::default() />
                <Legend kind=PaneKind::Cluster />
            </div>
        </div>
    }
}
