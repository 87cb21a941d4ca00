//! Time under the hand: the clock, its controls, and the whole run as a strip.

use leptos::prelude::*;

use super::run_until::UntilMenu;
use crate::base::time::Instant;
use crate::simulator::Speed;
use crate::web::simulator::session::LabSession;
use crate::web::simulator::shortcuts::Action;
use crate::web::simulator::stage::Strip;
use crate::web::simulator::widgets::icon::Icon;

/// What the bar shows.
#[derive(Debug, Clone, PartialEq, Default)]
struct Bar {
    now: u64,
    end: u64,
    lag: Option<String>,
    busy: Option<String>,
    speed: i8,
    skips_idle: bool,
}

#[component]
pub(crate) fn Transport() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let bar = Memo::new(move |_| {
        session
            .read(|state| {
                let lab = &state.lab;
                let explored = lab.current().record().history.explored;
                let until = Instant::START + lab.current().until().0;
                Bar {
                    now: lab.now().nanos(),
                    end: until.max(explored).nanos(),
                    lag: lab.clock.lags().map(|factor| {
                        format!("running at {}\u{d7} instead of {}", rounded(factor), lab.clock.speed)
                    }),
                    busy: lab
                        .searches_for()
                        .map(|until| format!("running until {until}\u{2026}"))
                        .or_else(|| lab.seeks().map(seeking)),
                    speed: lab.speed().place(),
                    skips_idle: lab.clock.skips_idle,
                }
            })
            .unwrap_or_default()
    });
    let button = move |action: Action, sign: Icon, name: &'static str, key: &'static str| {
        view! {
            <button type="button" class="icon" aria-label=name title=format!("{name} ({key})")
                data-testid=format!("do-{key}") on:click=move |_| session.run(action)>{sign.draw()}</button>
        }
    };
    let scrub = move |event: leptos::ev::Event| {
        if let Ok(millis) = event_target_value(&event).parse::<f64>() {
            session.go_to(Instant::from_nanos((millis.max(0.0) * 1e6) as u64));
        }
    };
    let speed = move |event: leptos::ev::Event| {
        if let Ok(place) = event_target_value(&event).parse::<i8>() {
            session.speed(|_| Speed::at(place));
        }
    };
    let at = move || Instant::from_nanos(bar.with(|bar| bar.now)).on_watch(3);
    let speed_name = move || bar.with(|bar| Speed::at(bar.speed).to_string());
    view! {
        <section class="lab-transport" aria-label="Time">
            <div class="lab-clock">
                <output class="lab-now" data-testid="now" title="Time since the start: minutes, seconds, milliseconds">{at}</output>
                <div class="lab-buttons">
                    {button(Action::ToStart, Icon::Start, "To the start", "Home")}
                    {button(Action::StepBack, Icon::Back, "One event back", ",")}
                    <button type="button" class="icon play primary" data-testid="play" aria-keyshortcuts="Space"
                        aria-label=move || if session.playing.get() { "Pause" } else { "Play" }
                        title="Play or pause (Space)"
                        on:click=move |_| session.run(Action::Toggle)>
                        {move || if session.playing.get() { Icon::Pause.draw() } else { Icon::Play.draw() }}
                    </button>
                    {button(Action::Step, Icon::Ahead, "One event forward", ".")}
                    {button(Action::Next, Icon::Next, "Next moment", "n")}
                </div>
                <div class="lab-pace">
                    <label class="lab-speed">
                        <span class="unseen">"Speed"</span>
                        <input type="range" min=Speed::SLOWEST.place() max=Speed::FASTEST.place() step="1"
                            data-testid="speed" aria-valuetext=speed_name
                            prop:value=move || bar.with(|bar| bar.speed).to_string() on:input=speed />
                        <span class="lab-speed-name" data-testid="speed-name">{speed_name}</span>
                    </label>
                    <label class="check lab-skip" title="10\u{d7} while nothing happens, 1\u{d7} for 10 s after each event (i)">
                        <input type="checkbox" data-testid="skip-idle" prop:checked=move || bar.with(|bar| bar.skips_idle)
                            on:change=move |_| session.run(Action::SkipIdle) />
                        "skip idle"
                    </label>
                    <UntilMenu />
                </div>
            </div>
            // The strip is for the hand; the keyboard and screen readers have the same as a slider.
            <input type="range" class="unseen" min="0" step="1" aria-label="Instant" data-testid="scrubber"
                max=move || bar.with(|bar| bar.end / 1_000_000)
                prop:value=move || bar.with(|bar| bar.now / 1_000_000).to_string()
                aria-valuetext=at on:input=scrub
                on:keydown=move |event| if session.go_along(&event) { event.prevent_default(); event.stop_propagation(); } />
            <Strip />
            <p class="lab-lag note" data-testid="lag" aria-live="off">
                {move || bar.with(|bar| bar.busy.clone().or_else(|| bar.lag.clone())).unwrap_or_else(|| session.said.get())}
            </p>
        </section>
    }
}

/// `running to 1:02.180, 40 % done…`
pub(crate) fn seeking((to, done): (Instant, u64)) -> String {
    format!("running to {}, {done}\u{202f}% done\u{2026}", to.on_watch(3))
}

fn rounded(factor: f64) -> String {
    match factor {
        10.0.. => format!("{factor:.0}"),
        ..0.05 => "less than 0.1".to_owned(),
        _ => format!("{factor:.1}"),
    }
}
