//! The playback bar: the clock, its controls, and the timeline of the whole run.

use leptos::prelude::*;

use super::run_until::RunUntilMenu;
use crate::base::time::Instant;
use crate::simulator::{Simulator, Speed};
use crate::web::simulator::session::SimulatorSession;
use crate::web::simulator::shortcuts::UiAction;
use crate::web::simulator::stage::TimelineStrip;
use crate::web::simulator::widgets::icon::Icon;

#[derive(Debug, Clone, PartialEq, Default)]
struct PlaybackState {
    now_nanos: u64,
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
    let playback = Memo::new(move |_| {
        session.with_tracked(|state| playback_state(&state.simulator)).unwrap_or_default()
    });
    let icon_button = move |action: UiAction, icon: Icon, label: &'static str, shortcut: &'static str| {
        view! {
            <button type="button" class="icon" aria-label=label title=format!("{label} ({shortcut})")
                data-testid=format!("do-{shortcut}") on:click=move |_| session.run_action(action)>{icon.render()}</button>
        }
    };
    let scrub = move |event: leptos::ev::Event| {
        if let Ok(millis) = event_target_value(&event).parse::<f64>() {
            session.seek_and_pause(Instant::from_nanos((millis.max(0.0) * 1e6) as u64));
        }
    };
    let status_text = move || {
        playback.with(|playback| playback.progress_text.clone().or_else(|| playback.lag_text.clone()))
    };
    let now_text =
        move || Instant::from_nanos(playback.with(|playback| playback.now_nanos)).format_stopwatch(3);
    view! {
        <section class="lab-transport" aria-label="Time">
            <div class="lab-clock">
                <output class="lab-now" data-testid="now" title="Time since the start: minutes, seconds, milliseconds">
                    {now_text}
                </output>
                <div class="lab-buttons">
                    {icon_button(UiAction::ToStart, Icon::SkipToStart, "To the start", "Home")}
                    {icon_button(UiAction::StepBack, Icon::StepBack, "One event back", ",")}
                    <button type="button" class="icon play primary" data-testid="play" aria-keyshortcuts="Space"
                        aria-label=move || if session.is_playing.get() { "Pause" } else { "Play" }
                        title="Play or pause (Space)"
                        on:click=move |_| session.run_action(UiAction::TogglePlay)>
                        {move || if session.is_playing.get() { Icon::Pause.render() } else { Icon::Play.render() }}
                    </button>
                    {icon_button(UiAction::Step, Icon::StepForward, "One event forward", ".")}
                    {icon_button(UiAction::NextMilestone, Icon::SkipToNext, "Next moment", "n")}
                </div>
                <SpeedControls playback />
            </div>
            // The timeline needs a pointer; this slider does the same for keyboards and screen readers.
            <input type="range" class="unseen" min="0" step="1" aria-label="Instant" data-testid="scrubber"
                max=move || playback.with(|playback| playback.end_nanos / 1_000_000)
                prop:value=move || playback.with(|playback| playback.now_nanos / 1_000_000).to_string()
                aria-valuetext=now_text on:input=scrub
                on:keydown=move |event| if session.seek_with_arrow_key(&event) {
                    event.prevent_default(); event.stop_propagation();
                } />
            <TimelineStrip />
            <p class="lab-lag note" data-testid="lag" aria-live="off">
                {move || status_text().unwrap_or_else(|| session.announcement.get())}
            </p>
        </section>
    }
}

#[component]
fn SpeedControls(playback: Memo<PlaybackState>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let on_speed_input = move |event: leptos::ev::Event| {
        if let Ok(index) = event_target_value(&event).parse::<i8>() {
            session.change_speed(|_| Speed::from_index(index));
        }
    };
    let speed_name = move || playback.with(|playback| Speed::from_index(playback.speed_index).to_string());
    view! {
        <div class="lab-pace">
            <label class="lab-speed">
                <span class="unseen">"Speed"</span>
                <input type="range" min=Speed::SLOWEST.index() max=Speed::FASTEST.index() step="1"
                    data-testid="speed" aria-valuetext=speed_name
                    prop:value=move || playback.with(|playback| playback.speed_index).to_string() on:input=on_speed_input />
                <span class="lab-speed-name" data-testid="speed-name">{speed_name}</span>
            </label>
            <label class="check lab-skip" title="10× while nothing happens, 1× for 10 s after each event (i)">
                <input type="checkbox" data-testid="skip-idle" prop:checked=move || playback.with(|playback| playback.skips_idle)
                    on:change=move |_| session.run_action(UiAction::ToggleSkipIdle) />
                "skip idle"
            </label>
            <RunUntilMenu />
        </div>
    }
}

fn playback_state(simulator: &Simulator) -> PlaybackState {
    let simulated_until = simulator.current().record().history.explored;
    let scenario_end = Instant::START + simulator.current().duration().0;
    PlaybackState {
        now_nanos: simulator.now().nanos(),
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
