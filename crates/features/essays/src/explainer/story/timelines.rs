//! Restarts as lanes, which a button uncovers from left to right.

use std::ops::Range;
use std::time::Duration;

use maud::{Markup, PreEscaped, html};
use ringside_change::cluster::POD_REPLACEMENT;
use ringside_change::driver::{ChangeScript, RecordedRun};
use ringside_change::stage::{Stage, StageEnd};
use ringside_draw::pods::picture::Mark;
use ringside_draw::rollout::Track;
use ringside_draw::scene::Scene;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::{DurationStyle, Instant};
use ringside_engine::dskit::backoff::Backoff;
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_engine::sim::{Command, GoDuration, Scenario};
use ringside_simulator::pods::details::pod_details;

use super::cards::{activity, card};
use super::frame::{format_clock, percent, render_buttons, render_mark};
use super::script::read_run;
use crate::explainer::drawing::{Drawing, progress};
use crate::explainer::memo::memoized;
use crate::explainer::query::Query;
use crate::explainer::{Explanation, SettingsError};

const MAX_WIDTH: f64 = 640.0;
const LEAD_TIME: GoDuration = GoDuration::secs(5);
const PLAY_TIME: Duration = Duration::from_secs(5);
/// The defaults of Alloy's `loki.write`, and of Promtail.
const CLIENT_TRIES: usize = 10;
const CLIENT_MIN_BACKOFF: Duration = Duration::from_millis(500);
const CLIENT_MAX_BACKOFF: Duration = Duration::from_secs(300);

/// How much of the lanes is uncovered, from 0 to 1.
fn uncovered_share(query: &Query) -> Result<f64, SettingsError> {
    let end = query.choice("time", &[("start", 0.0), ("end", 1.0)])?;
    Ok(if query.text("before").is_some() { progress(query.elapsed()?, PLAY_TIME) } else { end })
}

fn record(query: &Query, mut spec: Scenario, stages: Vec<Stage>) -> Result<RecordedRun, SettingsError> {
    spec.until = LEAD_TIME;
    let script = ChangeScript::new(spec, stages);
    let mut recorded = script.record(&mut |_| {}).map_err(|_| query.invalid("cluster"))?;
    // Each pod gets the colour of its card.
    for (index, pod) in (0..).zip(&mut recorded.lanes.pods) {
        pod.set = index;
    }
    Ok(recorded)
}

fn rollout(spec: &Scenario) -> Vec<Stage> {
    vec![Stage::new([Command::Rollout { group: spec.options.groups[0].name.clone() }], StageEnd::Ready)]
}

fn render_lanes(recorded: &RecordedRun, width: f64, share: f64) -> Markup {
    const AXIS_HEIGHT: f64 = 23.0;
    const BARS_HEIGHT: f64 = 76.0;

    let lanes = &recorded.lanes;
    let mut scene = Scene::default();
    let size = lanes.paint(width, &mut scene);
    // The pods' lanes stay visible, so that a slider has an effect before the button is pressed.
    let bottom = lanes.paint_lanes(width, 0.0, &mut Scene::default()).height - AXIS_HEIGHT;
    let left = lanes.share_of_width((share * lanes.end as f64) as u64, width);
    html! {
        .story-lanes {
            (PreEscaped(render_svg(&scene, size, "Pods, pushes, queries and log lines over time", SvgColours::OfPage)))
            @if share < 1.0 {
                svg .story-curtain aria-hidden="true" {
                    rect x=(percent(left)) y=(percent((bottom - BARS_HEIGHT) / size.height)) width="100%" height=(percent(BARS_HEIGHT / size.height)) {}
                    rect x=(percent(left)) width="1.5" height=(percent(bottom / size.height)) {}
                }
            }
        }
    }
}

fn to_drawing(
    query: &Query,
    picture: &Markup,
    caption: String,
    button: &str,
) -> Result<Drawing, SettingsError> {
    let buttons = match query.text("time") {
        Some("end") => render_buttons(None, Some("time=start".into())),
        _ => render_buttons(Some((button, "time=end&before=start".into())), None),
    };
    let explanation =
        Explanation { svg: html! { .story { (picture) } }.into_string(), caption, ..Explanation::default() };
    let is_animating = query.text("before").is_some() && uncovered_share(query)? < 1.0;
    Ok(Drawing { buttons: buttons.into_string(), is_animating, ..explanation.into() })
}

/// The restart of a cluster's only pod, as the first push that it refuses meets it.
struct Outage {
    recorded: RecordedRun,
    /// The seconds at which the client sends that push.
    attempts: Vec<u64>,
    is_accepted: bool,
    /// The pod's card at each second.
    cards: Vec<Markup>,
}

impl Outage {
    fn record(query: &Query, replay: GoDuration) -> Result<Self, SettingsError> {
        let mut spec = read_run(query)?;
        spec.options.ingester.wal_replay = replay;
        let mut recorded = record(query, spec.clone(), rollout(&spec))?;
        let failures = || recorded.lanes.failures.iter().filter(|period| period.what == RequestKind::Pushes);
        let fails_at = |time| failures().any(|period| (period.from..period.to).contains(&time));

        let mut backoff = Backoff::new(CLIENT_MIN_BACKOFF, CLIENT_MAX_BACKOFF);
        let mut prng = Prng::stream(spec.seed, "client", 0);
        let mut time = failures().next().map_or(Duration::ZERO, |period| period.from);
        let mut attempts = vec![time.as_secs() + 1];
        while fails_at(time) && attempts.len() < CLIENT_TRIES {
            time += backoff.next_delay(&mut prng);
            attempts.push(time.as_secs() + 1);
        }
        let is_accepted = !fails_at(time);
        recorded.lanes.end = recorded.lanes.end.max(time.as_secs() + 10);
        // A lone pod never has a spare, so only its failures are worth a mark.
        recorded.lanes.pushes = Track::default();
        recorded.lanes.queries = Track::default();

        let mut simulation = recorded.run.spec.start().map_err(|_| query.invalid("cluster"))?;
        let cards = (0..=recorded.lanes.end).map(|second| {
            let at = Instant::START + LEAD_TIME.0 + Duration::from_secs(second);
            simulation.run_until(at.saturating_sub(Duration::from_millis(1)));
            let pod = &pod_details(&simulation, None)[0];
            card(&pod.card, &activity(pod, &simulation))
        });
        Ok(Self { cards: cards.collect(), recorded, attempts, is_accepted })
    }
}

/// A hop from a failed attempt to the next one. `span` is in shares of the `width`.
fn render_pause(span: Range<f64>, seconds: u64, width: f64) -> Markup {
    const MAX_HEIGHT: f64 = 36.0;
    const LABEL_WIDTH: f64 = 70.0;

    let length = span.end - span.start;
    let height = (length * width / 3.0).min(MAX_HEIGHT).ceil();
    html! {
        svg x=(percent(span.start)) width=(percent(length)) height=(height) viewBox="0 0 2 1" preserveAspectRatio="none" {
            path .hop d="M0 0Q1-2 2 0" {}
        }
        circle .failed cx=(percent(span.start)) r="2.5" {}
        @if length * width > LABEL_WIDTH {
            text x=(percent(span.start + length / 2.0)) y=(-height - 6.0) { "waits " (seconds) "\u{a0}s" }
        }
    }
}

pub(in crate::explainer) fn only_pod(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    const QUEUE_LENGTH: u64 = 16;

    let replay = GoDuration::secs(query.number("replay", 1..=600)?.unwrap_or(30));
    let outage = memoized(&query.without("elapsed"), || Outage::record(query, replay));
    let Outage { recorded, attempts, is_accepted, cards } = Result::as_ref(&outage).map_err(Clone::clone)?;
    let width = width.min(MAX_WIDTH);
    let share = uncovered_share(query)?;
    let now = (share * recorded.lanes.end as f64) as u64;
    let past = &attempts[..attempts.partition_point(|second| *second <= now)];
    let last = attempts[attempts.len() - 1];
    let waits_until = last.max(recorded.harm.pushes_fail.as_secs());
    let is_waiting = !past.is_empty() && now < waits_until;
    let place = |second| recorded.lanes.share_of_width(second, width);
    let picture = html! {
        .story-flow {
            .story-client {
                b { "Client" }
                .story-bars { @for index in (0..QUEUE_LENGTH).rev() { i .filled[is_waiting && index * waits_until < now * QUEUE_LENGTH] {} } }
                p { @if is_waiting { "new lines wait" } @else { "nothing is waiting" } }
            }
            .story-wire .blocked[is_waiting] {}
            (cards[now as usize])
        }
        .story-retries {
            b { "Attempts" }
            svg aria-hidden="true" {
                @for [from, to] in past.array_windows() { (render_pause(place(*from)..place(*to), to - from, width)) }
                @if now >= last { (render_mark(if *is_accepted { Mark::Answered } else { Mark::Failed }, place(last))) }
            }
        }
        (render_lanes(recorded, width, share))
    };
    let away = DurationStyle::Short.format(recorded.harm.pushes_fail);
    let caption = match past.len() {
        0 => "The pod accepts each push at the first attempt.".to_owned(),
        count if now < last => {
            format!("Attempt {count} has failed. The client keeps the lines, and waits longer each time.")
        }
        count if *is_accepted => {
            format!("Loki was away for {away}. The lines arrived late, at attempt {count}.")
        }
        count => format!("After {count} attempts, the client drops that push and starts on the next."),
    };
    to_drawing(query, &picture, caption, "Restart the pod")
}

/// A script that deletes one pod after the other, `pace` apart.
fn timed_restarts(spec: &Scenario, pace: Duration) -> Vec<Stage> {
    let group = &spec.options.groups[0];
    let until_start = spec.options.ingester.flush_duration.0 + POD_REPLACEMENT.0 + Duration::from_secs(1);
    let batches = (0..group.count).rev().map(|ordinal| vec![format!("{}-{ordinal}", group.name)]);
    Stage::timed_restarts(batches.collect(), pace.as_secs(), until_start.as_secs())
}

pub(in crate::explainer) fn pace(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    /// All paces share one time axis.
    const AXIS_SECS: u64 = 280;

    let pace = if query.text("pace") == Some("Ready") { None } else { query.number("pace", 1..=300)? };
    let recorded = memoized(&query.without("elapsed"), || -> Result<_, SettingsError> {
        let spec = read_run(query)?;
        let stages =
            pace.map_or_else(|| rollout(&spec), |pace| timed_restarts(&spec, Duration::from_secs(pace)));
        let mut recorded = record(query, spec, stages)?;
        recorded.lanes.end = recorded.lanes.end.max(AXIS_SECS);
        Ok(recorded)
    });
    let recorded = Result::as_ref(&recorded).map_err(Clone::clone)?;
    let share = uncovered_share(query)?;
    let end = format_clock(recorded.run.outcome.lasts.as_secs());
    let caption = match recorded.harm.pushes_fail {
        _ if share < 1.0 => "Drag the slider to move the restarts closer together.".to_owned(),
        Duration::ZERO => format!("The rollout ends at {end}, and at least two pods always take pushes."),
        time => {
            format!("The rollout ends at {end}, and pushes fail for {}.", DurationStyle::Short.format(time))
        }
    };
    to_drawing(query, &render_lanes(recorded, width.min(MAX_WIDTH), share), caption, "Roll out")
}
