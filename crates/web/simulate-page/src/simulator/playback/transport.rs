//! The playback bar: the clock, its controls, and the timeline of the whole run.

use leptos::html::Div;
use leptos::prelude::*;
use ringside_engine::base::time::Instant;
use ringside_simulator::{Simulator, Speed};

use super::run_until::RunUntil;
use crate::simulator::session::SimulatorSession;
use crate::simulator::session::pane::PaneKind;
use crate::simulator::shortcuts::UiAction;
use crate::simulator::stage::TimelineStrip;
use crate::simulator::widgets::icon::Icon;
use crate::simulator::widgets::panel::{focus_first, is_focus_leaving};

#[derive(Debug, Clone, PartialEq, Default)]
struct PlaybackState {
    now: Instant,
    end_nanos: u64,
    /// Describes the actual speed if playback can't keep up with the chosen one.
    lag_text: Option<String>,
    /// Describes the seek or search that is in progress.
    progress_text: Option<String>,
    speed_index: i8,
    skips_idle: bool,
}

#[component]
pub(crate) fn PlaybackBar() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let playback = session.tick_memo(|state| playback_state(&state.simulator));
    let is_busy = Memo::new(move |_| playback.with(|playback| playback.progress_text.is_some()));
    let scrub = move |event: leptos::ev::Event| {
        if let Ok(millis) = event_target_value(&event).parse::<f64>() {
            session.seek_and_pause(Instant::from_nanos((millis.max(0.0) * 1e6) as u64));
        }
    };
    let status_text = move || {
        playback.with(|playback| playback.progress_text.clone().or_else(|| playback.lag_text.clone()))
    };
    let now_text = move || playback.with(|playback| playback.now).format_stopwatch(3);
    // Milliseconds only flicker, unless time moves slowly or step by step.
    let shows_millis = move || {
        session.is_stepping.get() || playback.with(|playback| playback.speed_index < Speed::REAL_TIME.index())
    };
    let seconds_text = move || playback.with(|playback| playback.now).format_stopwatch(0);
    let millis_text =
        move || format!(".{:03}", playback.with(|playback| playback.now.nanos()) / 1_000_000 % 1_000);
    view! {
        <section class="lab-transport" aria-label="Time">
            <div class="lab-clock">
                <button type="button" class="icon play primary" data-testid="play" aria-keyshortcuts="Space"
                    aria-label=move || if session.is_playing.get() { "Pause" } else { "Play" }
                    title="Play or pause (Space)"
                    on:click=move |_| session.run_action(UiAction::TogglePlay)>
                    {move || if session.is_playing.get() { Icon::PAUSE.render() } else { Icon::PLAY.render() }}
                </button>
                <output class="lab-now" aria-live="off" data-testid="now" title="Time since the start">
                    {seconds_text}<span class="lab-millis" class:shown=shows_millis aria-hidden="true">{millis_text}</span>
                </output>
                <SpeedMenu playback />
                <Show when=move || is_busy.get()>
                    <button type="button" class="quiet lab-stop" data-testid="until-stop"
                        on:click=move |_| session.apply_change(|simulator| simulator.stop())>"Stop"</button>
                </Show>
                <p class="lab-lag note" data-testid="lag" aria-live="off">{status_text}</p>
            </div>
            // The timeline takes the keys, but only this slider tells a screen reader the time.
            <input type="range" class="unseen" tabindex="-1" min="0" step="1" aria-label="Instant" data-testid="scrubber"
                max=move || playback.with(|playback| playback.end_nanos / 1_000_000)
                prop:value=move || playback.with(|playback| playback.now.nanos() / 1_000_000).to_string()
                aria-valuetext=now_text on:input=scrub
                on:keydown=move |event| if session.seek_with_arrow_key(&event) {
                    event.prevent_default(); event.stop_propagation();
                } />
            <TimelineStrip />
        </section>
    }
}

/// The button that shows the speed, and opens the choice of speeds.
#[component]
fn SpeedMenu(playback: Memo<PlaybackState>) -> impl IntoView {
    /// From 1/100× to 1000×. The keys also reach the speeds in between.
    const SPEED_INDICES: [i8; 9] = [-6, -3, -1, 0, 1, 2, 3, 6, 9];

    let session = expect_context::<SimulatorSession>();
    let container_ref = NodeRef::<Div>::new();
    let is_open = RwSignal::new(false);
    let current = Memo::new(move |_| Speed::from_index(playback.with(|playback| playback.speed_index)));
    let set_open = move |should_open: bool| {
        // Not every browser focuses a clicked button, and the menu relies on `focusout` to close.
        container_ref.get_untracked().inspect(|container| focus_first(container, "button"));
        is_open.set(should_open);
    };
    let speed_button = move |index: i8| {
        let speed = Speed::from_index(index);
        view! {
            <button type="button" class="quiet" data-testid=format!("speed-{}", speed.factor())
                aria-pressed=move || (current.get() == speed).to_string()
                on:click=move |_| { session.change_speed(|_| speed); set_open(false); }>{speed.to_string()}</button>
        }
    };
    view! {
        <div class="lab-speed" node_ref=container_ref
            on:focusout=move |event| if is_focus_leaving(container_ref, &event) { is_open.try_set(false); }
            on:keydown=move |event| if event.key() == "Escape" && is_open.get_untracked() {
                set_open(false); event.stop_propagation();
            }>
            <button type="button" class="quiet" data-testid="speed" title="Speed"
                aria-expanded=move || is_open.get().to_string() on:click=move |_| set_open(!is_open.get_untracked())>
                <span class="unseen">"Speed: "</span>
                <span data-testid="speed-name">{move || current.get().to_string()}</span>
            </button>
            <Show when=move || is_open.get()>
                <div class="lab-speeds" role="group" aria-label="Speed" tabindex="-1">
                    {SPEED_INDICES.into_iter().map(speed_button).collect_view()}
                    <label class="check" title="10× while nothing happens, 1× for 15 s after each event, and 1× once you act (i)">
                        <input type="checkbox" data-testid="skip-idle" prop:checked=move || playback.with(|playback| playback.skips_idle)
                            on:change=move |_| session.run_action(UiAction::ToggleSkipIdle) />
                        "Skip a scenario’s idle time"
                    </label>
                </div>
            </Show>
        </div>
    }
}

/// The controls for time that the bar leaves out: single steps, running until something happens, and the pods'
/// lanes.
#[component]
pub(crate) fn TimeControls() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let step_button = move |action: UiAction, icon: Icon, label: &'static str, shortcut: &'static str| {
        view! {
            <button type="button" title=format!("{label} ({shortcut})") data-testid=format!("do-{shortcut}")
                on:click=move |_| session.run_action(action)>{icon.render()}{label}</button>
        }
    };
    let unit = session.unit();
    let shows_pods = move || {
        session.with_tracked(|state| state.panes.iter().any(|pane| pane.timeline.shows_pods)) == Some(true)
    };
    let show_pods = move |event: leptos::ev::Event| {
        let is_checked = event_target_checked(&event);
        session.with(|state| {
            state
                .panes
                .iter_mut()
                .for_each(|pane| pane.timeline.shows_pods = is_checked && pane.kind == PaneKind::Timeline)
        });
        session.mark_changed();
    };
    view! {
        <div class="lab-time">
            <div class="lab-usual">
                {step_button(UiAction::ToStart, Icon::SKIP_TO_START, "To the start", "Home")}
                {step_button(UiAction::NextMilestone, Icon::SKIP_TO_NEXT, "Next moment", "n")}
                {step_button(UiAction::StepBack, Icon::STEP_BACK, "One event back", ",")}
                {step_button(UiAction::Step, Icon::STEP_FORWARD, "One event on", ".")}
            </div>
            <label class="check">
                <input type="checkbox" data-testid="pod-lanes" prop:checked=shows_pods on:change=show_pods />
                "Show "{move || unit.get().noun()}"s in the timeline"
            </label>
            <RunUntil />
        </div>
    }
}

fn playback_state(simulator: &Simulator) -> PlaybackState {
    let simulated_until = simulator.current().record().history.explored;
    let scenario_end = Instant::START + simulator.current().duration().0;
    PlaybackState {
        now: simulator.now(),
        end_nanos: scenario_end.max(simulated_until).nanos(),
        lag_text: simulator.clock.lagging_speed().map(|factor| {
            format!("running at {}× instead of {}", format_speed_factor(factor), simulator.clock.speed)
        }),
        progress_text: simulator
            .search_target()
            .map(|condition| format!("running until {condition}…"))
            .or_else(|| simulator.seek_progress().map(format_seek_progress)),
        speed_index: simulator.speed().index(),
        skips_idle: simulator.clock.skips_idle,
    }
}

/// Formats the progress of a seek, such as `running to 1:02.180, 40 % done…`.
pub(crate) fn format_seek_progress((target, percent): (Instant, u64)) -> String {
    format!("running to {}, {percent}\u{202f}% done…", target.format_stopwatch(3))
}

fn format_speed_factor(factor: f64) -> String {
    match factor {
        10.0.. => format!("{factor:.0}"),
        ..0.05 => "less than 0.1".to_owned(),
        _ => format!("{factor:.1}"),
    }
}
