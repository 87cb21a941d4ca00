//! Restores a run from a shared link, a saved file or the tab's storage. The `panel` module creates those
//! links and files.

mod embed;
mod fields;
mod panel;
mod picture;
mod tab_storage;

use leptos::ev;
use leptos::prelude::*;
pub(super) use panel::SharePanel;
use ringside_browser::browser;
use ringside_browser::handover::{CarriedCluster, take_pending_scenario};
use ringside_change::release::to_run;
use ringside_cluster::shape::presets::DESCRIBED_NAME;
use ringside_components::page::{PageContext, drag_has_files, listen_on_window};
use ringside_engine::base::query;
use ringside_engine::sim::Command;
use ringside_simulator::actions::menu::MenuTarget;
use ringside_simulator::run::ownership::CloudMode;
use ringside_simulator::setup::own_cluster::{an_hour_of_lines, cluster_label, default_run};
use ringside_simulator::setup::trial::LinkedTrial;
use ringside_simulator::share::stored::StoredRun;
use ringside_simulator::share::{FingerprintCheck, MAX_FILE_BYTES, RunLink};
use ringside_simulator::story::featured::FeaturedRun;
use ringside_simulator::story::{opening_time, stream_to_trace};

use super::session::SimulatorSession;
use super::session::open_panels::{SideTab, StageTab};

/// The progress of opening a shared link or file.
#[derive(Debug, Clone, PartialEq)]
enum RestoreStatus {
    /// The run is still seeking to the shared time. With `autoplay`, it may already be playing past that
    /// time.
    Seeking { permalink: Box<RunLink>, autoplay: bool },
    /// The run has reached the shared time, and was compared with the fingerprint in the link or file.
    Checked(FingerprintCheck),
    /// The cluster was started from What if.
    CarriedOver,
}

/// The state for opening links and files, provided as Leptos context.
#[derive(Clone, Copy)]
pub(super) struct RestoreContext {
    /// The status of the last opened link or file.
    status: RwSignal<Option<RestoreStatus>>,
    /// An embedded page has no story, and so no button to start a scenario that waits.
    is_embedded: bool,
    /// The query string of the link that was opened last.
    opened_link: RwSignal<String>,
}

impl RestoreContext {
    /// The trial of the link that was opened last, until the user opens another run.
    fn linked_trial(self, session: SimulatorSession) -> Option<LinkedTrial> {
        let link = self.opened_link.get();
        let trial = LinkedTrial::read(&link)?;
        let linked = RunLink::from_query_string(&link).ok()??.scenario;
        let shown = session.with(|state| state.simulator.current().scenario())?;
        (shown.name == linked.name && shown.title == linked.title).then_some(trial)
    }
}

/// Opens the first run, and then the link in the URL whenever the hash changes.
pub(super) fn open_from_url(session: SimulatorSession) {
    let is_embedded = expect_context::<PageContext>().is_embedded;
    let restore =
        RestoreContext { status: RwSignal::new(None), is_embedded, opened_link: RwSignal::default() };
    provide_context(restore);
    let uses_storage = !is_embedded;
    open_first_run(session, restore, uses_storage);
    open_requested_panel(session);
    if uses_storage {
        tab_storage::store_on_leaving(move || capture_run(session, restore));
    }
    listen_on_window(ev::hashchange, move |_| {
        if browser::hash().trim_start_matches('/').starts_with("simulate?") {
            open_link(session, restore);
            open_requested_panel(session);
        }
    });
    Effect::new(move || {
        let Some(RestoreStatus::Seeking { permalink, autoplay }) = restore.status.get() else {
            return;
        };
        let now = session.with_tracked(|state| (!state.simulator.is_busy()).then(|| state.now()));
        let Some(now) = now.flatten() else { return };
        // Otherwise the user has moved to another time in the meantime.
        let has_arrived = now == permalink.at || autoplay && now > permalink.at;
        let check =
            |shared| session.with(|state| FingerprintCheck::compare(state.simulator.current(), shared));
        restore
            .status
            .set(permalink.fingerprint.filter(|_| has_arrived).and_then(check).map(RestoreStatus::Checked));
        if has_arrived {
            restore_view(session, &permalink);
        }
    });
}

/// Opens the first of these that exists: a scenario from My cluster, the link in the URL, the run that this
/// tab had, the cluster from What if, and a healthy cluster.
fn open_first_run(session: SimulatorSession, restore: RestoreContext, uses_storage: bool) {
    let stored = uses_storage.then(tab_storage::take).flatten();
    let opened_pending = take_pending_scenario()
        .is_some_and(|(link, autoplay)| open_permalink(session, restore, link, autoplay));
    // After a reload the link is still in the address, but the stored run has what the user did since.
    let continues_link =
        tab_storage::is_link_revisited() && stored.as_ref().is_some_and(|run| run.link == url_query());
    if opened_pending || !continues_link && open_link(session, restore) {
        return;
    }
    let link_error = session.error_message.get_untracked();
    let opened_stored =
        stored.is_some_and(|StoredRun { permalink, is_playing, is_guided, link, history }| {
            restore.opened_link.set(link);
            let is_open = open_permalink(session, restore, permalink, is_playing);
            session.with(|state| {
                state.is_guided = is_guided;
                state.simulator.restore_history(&history)
            });
            session.mark_changed();
            is_open
        });
    session.error_message.set(link_error);
    let carried = uses_storage.then(CarriedCluster::take_new).flatten();
    let carried = carried.filter(|carried| carried.shape().is_valid());
    if !opened_stored && carried.clone().is_some_and(|carried| open_carried(session, carried)) {
        return restore.status.set(Some(RestoreStatus::CarriedOver));
    }
    if !opened_stored && let Some(scenario) = default_run() {
        session.open_and_play(scenario);
    }
    // A new cluster never replaces the user's run, so the menu offers it.
    if carried.is_some() {
        session.side_tab.set(Some(SideTab::Cluster));
    }
}

/// Runs a cluster of What if, which the tab's other pages then also show. Returns whether that worked.
pub(super) fn open_carried(session: SimulatorSession, mut carried: CarriedCluster) -> bool {
    let mut spec = to_run(carried.shape());
    spec.title = carried.title();
    spec.steps.push(an_hour_of_lines());
    carried.store();
    session.open_and_play(spec)
}

/// Opens the menu of clusters if the URL has `panel=cluster`.
fn open_requested_panel(session: SimulatorSession) {
    if query::decode(&url_query()).any(|(name, value)| name == "panel" && value.as_deref() == Some("cluster"))
    {
        session.side_tab.set(Some(SideTab::Cluster));
    }
}

fn url_query() -> String {
    browser::hash().split_once('?').map_or_else(String::new, |(_, query)| query.to_owned())
}

/// The current run for the tab's storage. A run that is still replaying is stored with its destination.
fn capture_run(session: SimulatorSession, restore: RestoreContext) -> Option<StoredRun> {
    let seek_target = session.with(|state| state.simulator.seek_progress())?.map(|(to, _)| to);
    let (scenario, now) = session.with(|state| (state.simulator.current().scenario(), state.now()))?;
    let (is_playing, is_guided) = session.with(|state| (state.simulator.clock.playing, state.is_guided))?;
    let at = seek_target.unwrap_or(now);
    let mut permalink = with_current_view(session, RunLink { at, ..RunLink::new(scenario) })?;
    permalink.stream = Some(session.traced_labels.get_untracked());
    if let Some(RestoreStatus::Seeking { permalink: destination, .. }) = restore.status.get_untracked()
        && seek_target == Some(destination.at)
    {
        (permalink.selected, permalink.observer) = (destination.selected, destination.observer);
    }
    let history = session.with(|state| state.simulator.write_history())?;
    Some(StoredRun { permalink, is_playing, is_guided, link: restore.opened_link.get_untracked(), history })
}

/// Opens the link in the URL. Returns whether there was a valid one.
fn open_link(session: SimulatorSession, restore: RestoreContext) -> bool {
    let query = url_query();
    let is_open = match RunLink::from_query_string(&query) {
        Ok(Some(link))
            if !restore.is_embedded
                && names_only_a_scenario(&query)
                && FeaturedRun::of(&link.scenario).is_some() =>
        {
            restore.status.set(None);
            session.error_message.set(None);
            session.is_share_open.set(false);
            session.present(link.scenario)
        }
        Ok(Some(mut permalink)) => {
            let has_instant = RunLink::has_instant(&query);
            let autoplay = !has_instant || query::decode(&query).any(|(name, _)| name == "play");
            if !has_instant {
                // A fingerprint is only valid for the instant at which it was taken.
                (permalink.at, permalink.fingerprint) = (opening_time(&permalink.scenario), None);
            }
            open_permalink(session, restore, permalink, autoplay)
        }
        Ok(None) => false,
        Err(error) => {
            session.error_message.set(Some(format!("Could not open this link: {error}")));
            false
        }
    };
    if is_open {
        restore.opened_link.set(query);
        tab_storage::mark_link_as_opened();
    }
    is_open
}

/// Whether a link leaves it to Simulate when and how its scenario is shown.
fn names_only_a_scenario(link: &str) -> bool {
    const CHOICES: [&str; 8] = ["t", "view", "view2", "observer", "selected", "follow", "stream", "position"];

    !query::decode(link).any(|(name, _)| CHOICES.contains(&name))
}

/// Opens a permalink's scenario and starts seeking to its time. Returns whether the scenario could be opened.
fn open_permalink(
    session: SimulatorSession,
    restore: RestoreContext,
    permalink: RunLink,
    autoplay: bool,
) -> bool {
    if !session.open(permalink.scenario.clone()) {
        return false;
    }
    let views = [permalink.second.as_deref(), Some(&*permalink.picture)];
    let tab = views
        .into_iter()
        .flatten()
        .find_map(|view| StageTab::LINKED.into_iter().find(|tab| tab.key() == view));
    // A link with a time shows the tab that its author saw.
    let is_plain = autoplay && permalink.picture.is_empty() && permalink.follow.is_none();
    let default_tab =
        if is_plain { StageTab::for_scenario(&permalink.scenario.name) } else { StageTab::Ring };
    session.open_tab(tab.unwrap_or(default_tab));
    session.cloud_mode.set(CloudMode::from_view_name(&permalink.picture));
    session.error_message.set(None);
    session.is_share_open.set(false);
    // A link with a time shows the log stream that its author saw. A link without a time, which autoplays,
    // keeps the user's stream unless it names one.
    let default_stream = stream_to_trace(&permalink.scenario.name);
    if let Some(stream) = permalink.stream.clone().or_else(|| (!autoplay).then(|| default_stream.into())) {
        session.traced_labels.set(stream);
    }
    session.stream_position.set(permalink.position);
    let at = permalink.at;
    restore.status.set(Some(RestoreStatus::Seeking { permalink: Box::new(permalink), autoplay }));
    session.start_playback_at(at, autoplay);
    true
}

/// Restores the observer, the selection and the followed heartbeat. Call this after the seek, because their
/// pods may not exist before the shared time.
fn restore_view(session: SimulatorSession, permalink: &RunLink) {
    let find_pod = |name: &Option<String>| session.with(|state| state.pod_index(name.as_deref()?))?;
    session.selection.set(find_pod(&permalink.selected).map_or_else(MenuTarget::default, MenuTarget::Node));
    session.observer.set(find_pod(&permalink.observer));
    session.mark_changed();
    if let Some(name) = &permalink.follow {
        session.follow(Some(name));
    }
}

/// A permalink to the current instant and view.
fn current_permalink(session: SimulatorSession) -> Option<RunLink> {
    with_current_view(session, session.with(|state| RunLink::from_branch(state.simulator.current()))?)
}

/// Adds the diagrams, the observer, the selection and the stream to a permalink.
fn with_current_view(session: SimulatorSession, permalink: RunLink) -> Option<RunLink> {
    let (observer, node) = (session.observer.get_untracked(), session.selection.get_untracked().pod_index());
    let tab = session.stage_tab.get_untracked();
    let labels = session.traced_labels.get_untracked();
    session.with(|state| RunLink {
        picture: session.cloud_mode.get_untracked().map_or("", CloudMode::view_name).to_owned(),
        second: StageTab::LINKED.contains(&tab).then(|| tab.key().to_owned()),
        position: session.stream_position.get_untracked(),
        observer: observer.and_then(|pod| state.pod_name(pod)),
        selected: node.and_then(|pod| state.pod_name(pod)),
        stream: Some(labels)
            .filter(|labels| labels != stream_to_trace(&state.simulator.current().scenario().name)),
        ..permalink
    })
}

/// Reads a chosen or dropped file, and restores the run that it contains.
fn open_file(session: SimulatorSession, restore: RestoreContext, file: web_sys::File) {
    wasm_bindgen_futures::spawn_local(async move {
        match read_file(file).await {
            // The user may have left the page while the file was being read.
            _ if restore.status.is_disposed() => {}
            Ok(permalink) => _ = open_permalink(session, restore, permalink, false),
            Err(message) => {
                // The dialog would cover the message.
                session.is_share_open.set(false);
                session.error_message.set(Some(message));
            }
        }
    });
}

async fn read_file(file: web_sys::File) -> Result<RunLink, String> {
    let name = file.name();
    if file.size() > MAX_FILE_BYTES as f64 {
        return Err(format!("{name} is larger than 20 MB, so it is not a Ringside file."));
    }
    let text = browser::read_text(&file).await;
    let text = text.ok_or_else(|| format!("Could not read {name}. Has it been moved or deleted?"))?;
    RunLink::from_file(&text).map_err(|error| {
        let is_scenario = ["\"ringside\"", "\"until\""].iter().any(|key| text.contains(key));
        let hint = if is_scenario {
            ""
        } else {
            " If it is a log, a configuration or a ring, open it in My cluster."
        };
        format!("Could not open {name}: {}.{hint}", error.to_string().trim_end_matches('.'))
    })
}

#[component]
pub(super) fn ShareButton() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    view! {
        <button type="button" data-testid="share-button" on:click=move |_| session.open_share()>"Share"</button>
    }
}

/// Warns that the restored run differs from the shared one, or says that its cluster comes from What if.
#[component]
pub(super) fn MismatchWarning() -> impl IntoView {
    let restore = expect_context::<RestoreContext>();
    let session = expect_context::<SimulatorSession>();
    let is_mismatch = move || matches!(restore.status.get(), Some(RestoreStatus::Checked(_)));
    // Unlike the other notes, this one can't be dismissed, and comes back after a reload.
    let trial = Memo::new(move |_| {
        session.edit_count.track();
        let title = session.with(|state| state.simulator.current().scenario().title.clone())?;
        CarriedCluster::load()
            .filter(|carried| !carried.0.list_changes().is_empty() && carried.title() == title)
    });
    let render_trial = move |mut carried: CarriedCluster| {
        let title = carried.title();
        carried.0.undo();
        let undo = move |_| {
            open_carried(session, carried.clone());
        };
        view! {
            <div class="lab-arrival" role="status" data-testid="trial">
                <p>{title}"."</p>
                <button type="button" class="quiet" on:click=undo>"Undo the trial"</button>
            </div>
        }
    };
    let linked_trial = Memo::new(move |_| {
        session.edit_count.track();
        restore.linked_trial(session)
    });
    let render_linked_trial = |trial: LinkedTrial| {
        let address = trial.undo_address();
        view! {
            <div class="lab-arrival" role="status" data-testid="trial">
                <p>{trial.name}"."</p>
                <a class="button quiet" href=address>"Undo the trial"</a>
            </div>
        }
    };
    let text = move || match restore.status.get()? {
        RestoreStatus::Seeking { .. } | RestoreStatus::Checked(FingerprintCheck::Same(_)) => None,
        RestoreStatus::CarriedOver => {
            session.edit_count.track();
            let scenario = session.with(|state| state.simulator.current().scenario())?;
            (scenario.name == DESCRIBED_NAME).then(|| {
                format!("This is the cluster from What if: {}. {}", cluster_label(&scenario), scenario.about)
            })
        }
        RestoreStatus::Checked(FingerprintCheck::Other { shared, here }) => {
            let uses_controller = session.with(|state| {
                state.simulator.current().steps().iter().any(|step| {
                    matches!(
                        step.command,
                        Command::Scale { .. } | Command::Rollout { .. } | Command::OperatorRollout { .. }
                    )
                })
            })?;
            let correction =
                if uses_controller { " The model of scaling and upgrades has been corrected." } else { "" };
            Some(format!(
                "You may not see what was shared: the link was changed, or this version of Ringside runs it differently from the \
                 one that made it (fingerprint {here:016x}, expected {shared:016x}).{correction}"
            ))
        }
    };
    view! {
        {move || trial.get().map(render_trial)}
        {move || linked_trial.get().map(render_linked_trial)}
        {move || text().map(|text| view! {
            <div class="lab-arrival" role="status" data-testid="arrival">
                <p class:bad=is_mismatch>{text}</p>
                <button type="button" class="quiet" on:click=move |_| restore.status.set(None)>"Dismiss"</button>
            </div>
        })}
    }
}

fn open_dropped_files(session: SimulatorSession, restore: RestoreContext) {
    listen_on_window(ev::dragover, |event| {
        if drag_has_files(&event) {
            event.prevent_default();
        }
    });
    listen_on_window(ev::drop, move |event| {
        if drag_has_files(&event) {
            event.prevent_default();
            if let Some(file) = event.data_transfer().and_then(|data| data.files()?.get(0)) {
                open_file(session, restore, file);
            }
        }
    });
}
