//! The `heartbeats` question: how soon a dead or hung ingester shows as UNHEALTHY, and what requests do meanwhile.

use maud::{Markup, html};
use ringside_change::event::Event;
use ringside_change::judge::sample;
use ringside_change::release::to_cluster;
use ringside_engine::base::numbers::parse_number;
use ringside_engine::base::text::format_short_percent;

use crate::counting::zone_sizes::ZONES;
use crate::example_runs::scenario_link;
use crate::parameter::{FACTOR, MODE_BY_SIZE, UNREADY_PODS};
use crate::run_view::RunView;
use crate::supplement::Supplement;
use crate::{AllowedValues, ChartUnit, DataPoint, Estimate, Parameter, Question, WhatIfAnswer, WhatIfQuery};

const DEATH: Event = Event::Death { zones: 0, pods: 1 };
const DEATH_TITLE: &str = "An ingester dies, and stays down";

pub(crate) static HEARTBEATS: Question = Question {
    name: "heartbeats",
    title: "I change heartbeat_timeout?",
    knobs: &[
        Parameter::new(
            "heartbeat_timeout",
            "heartbeat_timeout in seconds",
            AllowedValues::Number(1, 3600),
            "60",
        )
        .with_suggestions(&["15", "30", "60", "120", "300"]),
        Parameter::new("heartbeat_period", "heartbeat_period in seconds", AllowedValues::Number(1, 300), "5")
            .with_suggestions(&["5", "15", "60"]),
        Parameter::new("pause", "a hang lasts, in seconds", AllowedValues::Number(0, 600), "30")
            .with_suggestions(&["10", "30", "90"]),
        Parameter::new("ingesters", "ingesters", AllowedValues::Number(1, 100), "3"),
        ZONES,
        FACTOR,
        MODE_BY_SIZE,
        UNREADY_PODS,
    ],
    runs: 0,
    supplement,
    create_jobs: |_| Ok(Vec::new()),
    build_answer: |query, _| answer_heartbeats(query),
};

fn answer_heartbeats(query: &WhatIfQuery) -> WhatIfAnswer {
    let (period_secs, pause_secs) =
        (query.number_value("heartbeat_period") as f64, query.number_value("pause") as f64);
    let point = |timeout: &String| {
        let timeout_secs = parse_number(timeout).unwrap_or_default();
        let period_exceeds_timeout = period_secs >= timeout_secs;
        // The process can die at any time between two heartbeats, and is marked UNHEALTHY once its last
        // heartbeat is older than the timeout.
        let earliest_detection = (timeout_secs - period_secs).max(0.0);
        let mean_detection = if period_exceeds_timeout {
            timeout_secs * timeout_secs / (2.0 * period_secs)
        } else {
            timeout_secs - period_secs / 2.0
        };
        let detection_time =
            Estimate { value: mean_detection, low: earliest_detection, high: timeout_secs, runs: 0 };
        // The process sends a heartbeat as soon as it resumes, so the gap between heartbeats is the pause
        // plus the time from the last heartbeat to the start of the pause.
        let false_alarm_probability = if period_exceeds_timeout {
            1.0
        } else {
            ((pause_secs - earliest_detection) / period_secs).clamp(0.0, 1.0)
        };
        DataPoint {
            at: timeout.clone(),
            metrics: vec![
                ("noticed_after", detection_time),
                ("pause_unnoticed", Estimate::exact(earliest_detection)),
                ("false_alarm", Estimate::exact(false_alarm_probability)),
            ],
        }
    };
    let (timeouts, selected_index) = query.axis_values("heartbeat_timeout");
    let points: Vec<_> = timeouts.iter().map(point).collect();
    let selected_point = &points[selected_index];
    let format_time = |seconds| ChartUnit::Seconds.format(seconds);
    let hangs = match (selected_point.value("pause_unnoticed"), selected_point.value("false_alarm")) {
        (0.0, _) => "live ones are also marked, again and again.".to_owned(),
        (unnoticed, 0.0) => format!("a hang of up to {} never shows in the ring.", format_time(unnoticed)),
        (_, 1.0..) => format!("a hang of {} always gets an ingester marked.", format_time(pause_secs)),
        (_, share) => format!(
            "a hang of {} gets an ingester marked in {} of the cases.",
            format_time(pause_secs),
            format_short_percent(share * 100.0)
        ),
    };
    let shape = query.shape();
    let requests = match shape.spare() {
        None => "Every push fails anyway, because there are too few ingesters for this replication factor.",
        _ if selected_point.value("pause_unnoticed") == 0.0 => "Requests can fail without any fault.",
        Some(0) if shape.ingesters == 1 => {
            "No other ingester takes over, so the timeout doesn’t shorten an outage."
        }
        Some(0) => {
            "The cluster has no spare, so requests fail until the ingester is back, and the timeout doesn’t shorten an outage."
        }
        Some(_) => "Pushes and queries don’t wait for that, because the other ingesters answer.",
    };
    let mut spec = DEATH.script(to_cluster(sample(shape))).opening();
    spec.title = DEATH_TITLE.into();
    let marked_at = spec.until.0.as_secs() - 1;
    let link = scenario_link(spec, marked_at);
    WhatIfAnswer {
        headline: format!(
            "A dead ingester shows as UNHEALTHY after about {}.",
            format_time(selected_point.value("noticed_after"))
        ),
        detail: format!(
            "{requests} With a timeout of {}, {hangs}",
            ChartUnit::Minutes.format(selected_point.estimate("noticed_after").high / 60.0)
        ),
        method: "Exact averages over all moments between two heartbeats".into(),
        axis: "heartbeat_timeout",
        axis_words: "heartbeat_timeout in seconds",
        points,
        marked: selected_index,
        charted: &[("noticed_after", "time to detect"), ("pause_unnoticed", "pause tolerated")],
        grid: None,
        unit: ChartUnit::Seconds,
        link,
    }
}

fn supplement(query: &WhatIfQuery) -> Supplement {
    let secs = query.number_value("pause") as u64;
    let hang_title = format!("An ingester hangs for {secs}\u{202f}s");
    let picture = html! {
        (query.render_run(DEATH, DEATH_TITLE, &|view| render_age(query, view, None)))
        @if secs > 0 { (query.render_run(Event::Hang { secs }, &hang_title, &|view| render_age(query, view, Some(secs)))) }
    };
    Supplement { picture, ..Supplement::default() }
}

/// The age of the last heartbeat. The fault comes halfway between two heartbeats, as it does on average.
fn render_age(query: &WhatIfQuery, view: &RunView<'_>, hang_secs: Option<u64>) -> Markup {
    let [timeout, period] =
        ["heartbeat_timeout", "heartbeat_period"].map(|name| query.number_value(name) as f64);
    let silent_from = -period / 2.0;
    let silence = hang_secs.map_or(2.0 * timeout + 60.0, |secs| secs as f64) - silent_from;
    let top = 1.4 * if hang_secs.is_some() { timeout.max(silence) } else { timeout };
    let x = |second: f64| format!("{:.1}", view.percent_at(second));
    let y = |age: f64| format!("{:.1}", 100.0 - 100.0 * age / top);

    let tooth = |from: f64, length: f64| format!("M{} 100L{} {}V100", x(from), x(from + length), y(length));
    let earlier = (1..).map(|count| silent_from - f64::from(count) * period);
    let later = (0..).map(|count| silent_from + silence + f64::from(count) * period);
    let mut path = tooth(silent_from, silence);
    path.extend(
        earlier.take_while(|from| view.percent_at(from + period) > 0.0).map(|from| tooth(from, period)),
    );
    path.extend(later.take_while(|from| view.percent_at(*from) < 100.0).map(|from| tooth(from, period)));

    let peak = silence.min(timeout);
    html! {
        figure class="age" {
            figcaption { "Age of its last heartbeat" }
            svg aria-hidden="true" {
                svg viewBox="0 0 100 100" preserveAspectRatio="none" { path d=(path) {} }
                svg y={ (y(timeout)) "%" } {
                    line x2="100%" {}
                    text class="end" x="-10" y="4" { (timeout) "\u{202f}s" }
                    text y="16" { "timeout" }
                }
                text class="end" x="-10" y="100%" { "0\u{202f}s" }
                svg x={ (x(silent_from + peak)) "%" } y={ (y(peak)) "%" } {
                    circle r="4" {}
                    @if silence > timeout { text class="end state" x="-6" y="-8" { "UNHEALTHY" } } @else { text class="state" x="9" y="4" { "stays ACTIVE" } }
                }
            }
        }
    }
}
