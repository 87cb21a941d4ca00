//! The two layouts of an answer. A ring gets Simulate's: the story beside the picture, and the lanes below. Logs, and
//! all of the steps, get that of a change's steps. Both arrange the same elements, so nothing is lost in between.

use leptos::prelude::*;

use crate::input::menu::{InputProblems, SourceMenu};
use crate::input::table::TableButton;
use crate::live::events::EventList;
use crate::live::lanes::Transport;
use crate::live::source_failures::SourceFailures;
use crate::logs::YourLines;
use crate::logs::progress::LogProgress;
use crate::loss_panel::ShownCluster;
use crate::session::{ClusterSession, FileContent, Layout};
use crate::share::ShareMenu;
use crate::stage::Stage;
use crate::stage::pods::RingSummary;
use crate::verdict::background::{About, Basis, OtherFindings};
use crate::verdict::diagnosis::DiagnosisMemo;
use crate::verdict::steps::StepList;
use crate::verdict::{DiagnosisSummary, FoldedReason};

#[component]
pub(super) fn FullView() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let has_ring = Memo::new(move |_| session.with_ring(|_| ()).is_some());
    let has_inputs = Memo::new(move |_| !session.is_empty() || session.opening_count.get() > 0);
    let has_history = Memo::new(move |_| session.has_history());
    let skips_logs = expect_context::<DiagnosisMemo>().select(|result| result.skips_logs);
    let has_logs = move || {
        skips_logs.get() != Some(true)
            && session.files.read().iter().any(|it| matches!(it.content, FileContent::Log))
    };
    let layout = Memo::new(move |_| match session.layout_choice.get() {
        _ if !has_ring.get() => Layout::OnCall,
        Some(choice) => choice,
        None if has_logs() => Layout::OnCall,
        None => Layout::Live,
    });
    let layout_name = move || match layout.get() {
        _ if !has_inputs.get() => "empty",
        Layout::Live => "live",
        Layout::OnCall => "on-call",
    };
    let is_live = Memo::new(move |_| layout.get() == Layout::Live);
    provide_context(ShownCluster::new());

    view! {
        <div class="cluster" data-layout=layout_name class:has-lanes=move || has_history.get()>
            <SourceMenu has_inputs />
            <Show when=move || has_inputs.get()>
                <div class="cluster-answer">
                    <InputProblems />
                    <LogProgress />
                    <DiagnosisSummary is_reason_folded=is_live />
                    <Show when=move || has_ring.get() && layout.get() == Layout::OnCall><RingSummary /></Show>
                    <StepList />
                    <SourceFailures />
                    <Show when=move || has_history.get()><EventList /></Show>
                    <div class="fold-list">
                        <Show when=move || is_live.get()><FoldedReason /></Show>
                        <OtherFindings />
                        <About />
                        <YourLines />
                    </div>
                    <TableButton />
                    <Basis />
                </div>
                <Show when=move || has_ring.get()>
                    <Stage />
                    <Show when=move || has_history.get()><Transport /></Show>
                </Show>
                <ShareMenu />
            </Show>
        </div>
    }
}
