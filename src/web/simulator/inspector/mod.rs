//! Details and actions for the selection, or an overview of the cluster.

mod facts;
pub(super) mod summary;

use std::collections::BTreeSet;

use facts::Facts;
use leptos::prelude::*;
use summary::Brief;

use super::menu::items::MenuItems;
use super::playback::event_list::Story;
use super::session::pane::PictureKind;
use super::session::{LabSession, LabState};
use super::widgets::panel::Part;
use crate::base::logfmt::Level;
use crate::base::text::capital;
use crate::draw::beliefs;
use crate::draw::snapshot::Snapshot;
use crate::simulator::actions::menu::Target;
use crate::simulator::narration::ending::about;
use crate::simulator::view::inspect;
use crate::simulator::view::inspect::{Fact, Section, Tone};
use crate::simulator::view::snapshot::{Observer, SnapshotRequest};
use crate::web::browser;
use crate::web::text::unbroken;

/// Real time between updates while the clock runs. Large clusters are updated less often.
const PACE_MILLIS: f64 = 200.0;
const CROWD_PACE_MILLIS: f64 = 600.0;
const CROWD: usize = 150;
/// Maximum number of sentences about wrong beliefs.
const MISTAKES: usize = 8;

/// The selection in a few words.
pub(super) fn title(state: &LabState, on: Target) -> String {
    let snapshot = &state.snapshot;
    match on {
        Target::Node(node) => snapshot.name(node).to_owned(),
        Target::Message(message) => format!("Message {message}"),
        Target::Link { from, to } => format!("{} \u{2194} {}", snapshot.name(from), snapshot.name(to)),
        Target::Zone(zone) => capital(&snapshot.zone_text(zone)),
        _ => "What happens".into(),
    }
}

#[component]
pub(super) fn Inspector() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let opened = RwSignal::new(BTreeSet::new());
    let own = StoredValue::new_local((Observer::default(), Snapshot::default()));
    let looked = StoredValue::new_local((f64::MIN, 0_u64, Target::default()));
    let sections = Memo::new(move |before: Option<&Vec<Section>>| {
        let (on, edits) = (session.selection.get(), session.edits.get());
        session.tick.track();
        let now = browser::performance_now();
        let crowd = session.with(|state| state.snapshot.nodes.len() > CROWD) == Some(true);
        let pace = if crowd { CROWD_PACE_MILLIS } else { PACE_MILLIS };
        let (last, seen, of) = looked.get_value();
        if let Some(before) = before
            && session.playing.get_untracked()
            && now - last < pace
            && (seen, of) == (edits, on)
        {
            return before.clone();
        }
        looked.set_value((now, edits, on));
        let found = session.with(|state| {
            let mut sections = sections_of(state, on);
            if on == Target::default() {
                let mistaken =
                    own.try_update_value(|(observer, snapshot)| mistakes(state, observer, snapshot));
                sections.extend(mistaken);
            }
            sections
        });
        found.unwrap_or_default()
    });
    let titles = Memo::new(move |_| {
        sections.with(|sections| Vec::from_iter(sections.iter().map(|section| section.title.clone())))
    });
    let title = Memo::new(move |_| {
        let on = session.selection.get();
        session.read(|state| title(state, on)).unwrap_or_default()
    });
    let is_nothing = Memo::new(move |_| session.selection.get() == Target::default());
    let node = Memo::new(move |_| session.selection.get().node());
    let about = Memo::new(move |_| {
        session.edits.track();
        session.with(|state| about(state.lab.current())).unwrap_or_default()
    });
    view! {
        <section class="panel lab-inspect" data-testid="inspector">
            <div class="row spread">
                <h2 data-testid="inspector-title">{move || title.get()}</h2>
                <Show when=move || !is_nothing.get()>
                    <button type="button" class="quiet icon" aria-label="Clear the selection" title="Clear the selection (Esc)"
                        data-testid="inspector-close"
                        on:click=move |_| session.select(Target::default())>"\u{d7}"</button>
                </Show>
            </div>
            {move || match (node.get(), is_nothing.get()) {
                (Some(node), _) => view! { <Brief node /> }.into_any(),
                (None, true) => view! { <p class="lab-about">{move || unbroken(&about.get())}</p> }.into_any(),
                (None, false) => view! { <MenuItems target=session.selection.get() done=Callback::new(|()| ()) /> }.into_any(),
            }}
            <Story />
            <For each=move || titles.get() key=Clone::clone children=move |title| {
                let name = title.clone();
                view! { <Part opened title><Facts sections title=name.clone() /></Part> }
            } />
        </section>
    }
}

fn sections_of(state: &mut LabState, on: Target) -> Vec<Section> {
    let simulation = state.lab.simulation();
    match on {
        Target::Node(node) => inspect::node(simulation, node, state.ring.as_ref()),
        Target::Message(message) => inspect::message(simulation, message),
        Target::Link { from, to } => inspect::link(simulation, from, to),
        Target::Zone(zone) => inspect::zone(simulation, zone),
        _ => inspect::cluster(simulation, state.lab.current().record().series.samples()),
    }
}

/// Wrong beliefs, and who has them.
fn mistakes(state: &LabState, observer: &mut Observer, snapshot: &mut Snapshot) -> Section {
    let shown = state.panes.iter().any(|pane| pane.kind == PictureKind::Beliefs);
    let beliefs = if shown {
        Some(&state.snapshot)
    } else if state.snapshot.nodes.len() <= CROWD {
        let wanted = SnapshotRequest { observer: None, messages: std::time::Duration::ZERO, beliefs: true };
        observer.observe(state.lab.simulation(), wanted, snapshot);
        Some(&*snapshot)
    } else {
        None
    };
    let fact = |value: String, tone: Tone| Fact { label: "".into(), value, tone, help: None };
    let rows = match beliefs {
        None => vec![fact("In a cluster this large, look at the Beliefs picture.".into(), Tone::Plain)],
        Some(snapshot) => match beliefs::disagreements(snapshot, MISTAKES) {
            lines if lines.is_empty() => vec![fact("None.".into(), Tone::Good)],
            lines => lines.into_iter().map(|line| fact(line, Tone::Warn)).collect(),
        },
    };
    Section { title: "Who is wrong".into(), rows }
}

/// The class of a line's colour.
pub(super) const fn tone_of(level: Level) -> &'static str {
    match level {
        Level::Debug => "soft",
        Level::Info => "",
        Level::Warn => "warn",
        Level::Error => "bad",
    }
}
