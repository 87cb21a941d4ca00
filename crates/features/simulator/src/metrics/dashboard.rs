//! What the Metrics tab shows, as plain data, and its text alternative.

use std::time::Duration;

use ringside_draw::timeline::{Marker, TimeWindow};
use ringside_engine::base::text::format_short_list;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::MetricState;

use super::panel::{Panel, Quantity};
use super::scale::smallest_round_number;
use crate::health::status::{ClientRequest, NEED_RETRY};
use crate::narration::events::Event;
use crate::run::branch::Branch;
use crate::run::scrapes::{Scrapes, Spread};

const MIN_WINDOW: Duration = Duration::from_secs(60);
const MAX_SPANS_IN_TEXT: usize = 3;

#[derive(Debug, Clone, PartialEq)]
pub struct Dashboard {
    pub window: TimeWindow,
    /// The time of the last scrape in either run.
    pub end: Instant,
    pub interval: Duration,
    /// What was done to the cluster.
    pub actions: Vec<Marker<'static>>,
    /// When requests failed although every entry was ACTIVE.
    pub blind_spans: Vec<[Instant; 2]>,
    /// Whether the status has said that requests need a retry, which no metric counts.
    pub has_retries: bool,
    pub panels: Vec<(Panel, Vec<Plot>)>,
}

/// Lines that share a value axis, which starts at zero.
#[derive(Debug, Clone, PartialEq)]
pub struct Plot {
    pub top: f64,
    /// The heartbeat timeout, in seconds.
    pub timeout: Option<f64>,
    pub lines: Vec<Line>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Line {
    pub quantity: Quantity,
    pub is_compared: bool,
    /// `None` is a gap.
    pub points: Vec<(Instant, Option<Spread<f64>>)>,
}

impl Dashboard {
    pub fn new(run: &Branch, compared: Option<&Branch>, events: &[Event]) -> Self {
        let scrapes = &run.record().scrapes;
        let runs: Vec<_> = [run].into_iter().chain(compared).map(|run| &run.record().scrapes).collect();
        let end = runs.iter().filter_map(|it| Some(it.all().last()?.at)).max().unwrap_or(Instant::START);
        let timeout = run.simulation().ring_config(None).heartbeat_timeout;
        let has_gossip = runs.iter().flat_map(|it| it.all()).any(|scrape| scrape.gossip_members.is_some());

        let panels = Panel::ALL.into_iter().filter(|panel| has_gossip || *panel != Panel::GossipMembers);
        let actions = events.iter().filter(|event| event.is_action() && event.at <= end);
        Self {
            window: TimeWindow::new(Instant::START, end.since(Instant::START).max(MIN_WINDOW)),
            end,
            interval: scrapes.interval(),
            actions: actions.filter_map(Event::marker).collect(),
            blind_spans: blind_spans(scrapes),
            has_retries: run
                .record()
                .service_levels()
                .iter()
                .flatten()
                .any(|(at, state)| *at <= end && state.hindrance == Some(NEED_RETRY)),
            panels: panels.map(|panel| (panel, plots(panel, &runs, timeout))).collect(),
        }
    }

    pub fn plots(&self, panel: Panel) -> &[Plot] {
        self.panels.iter().find(|(other, _)| *other == panel).map_or(&[], |(_, plots)| plots)
    }

    /// A panel's values at an instant, and the extremes of each line.
    pub fn describe(&self, panel: Panel, at: Instant) -> String {
        let lines = self.plots(panel).iter().flat_map(|plot| &plot.lines);
        let sentences: Vec<_> = lines.map(|line| line.describe(at)).collect();

        format!("{} at {}. {}", panel.title(), at.format_stopwatch(0), sentences.join(" "))
    }

    /// Empty if there are none.
    pub fn describe_blind_spans(&self) -> String {
        let describe = |span: &[Instant; 2]| {
            let [from, to] = span.map(|at| at.format_stopwatch(0));
            format!("from {from} to {to}")
        };
        let spans: Vec<_> = self.blind_spans.iter().map(describe).collect();
        if spans.is_empty() {
            return String::new();
        }

        format!(
            "Requests fail, yet all entries are ACTIVE: {}.",
            format_short_list(&spans, MAX_SPANS_IN_TEXT)
        )
    }
}

impl Line {
    fn new(quantity: Quantity, scrapes: &Scrapes, is_compared: bool) -> Self {
        let points =
            scrapes.all().iter().enumerate().map(|(index, it)| (it.at, quantity.value(scrapes, index)));
        Self { quantity, is_compared, points: points.collect() }
    }

    /// The latest point at or before an instant, unless that is a gap.
    pub fn point_at(&self, at: Instant) -> Option<(Instant, Spread<f64>)> {
        let (at, value) = self.points[..self.points.partition_point(|point| point.0 <= at)].last()?;
        Some((*at, (*value)?))
    }

    fn values(&self) -> impl DoubleEndedIterator<Item = (Instant, Spread<f64>)> {
        self.points.iter().filter_map(|(at, value)| Some((*at, (*value)?)))
    }

    fn highest(&self) -> f64 {
        self.values().map(|(_, [_, high])| high).fold(0.0, f64::max)
    }

    fn describe(&self, at: Instant) -> String {
        let label = |value| {
            let (number, word) = self.quantity.label(value);
            format!("{number} {word}").trim_end().to_owned()
        };
        let run = if self.is_compared { "In the compared run: " } else { "" };
        let now = self.point_at(at).map_or_else(|| "No data".to_owned(), |(_, value)| label(value));

        let lowest = self.values().min_by(|a, b| a.1[0].total_cmp(&b.1[0]));
        let highest = self.values().rev().max_by(|a, b| a.1[1].total_cmp(&b.1[1]));
        match lowest.zip(highest) {
            Some(((low_at, [low, _]), (high_at, [_, high]))) if low < high => {
                let [low_at, high_at] = [low_at, high_at].map(|at| at.format_stopwatch(0));
                format!(
                    "{run}{now} (lowest {} at {low_at}, highest {} at {high_at}).",
                    label([low; 2]),
                    label([high; 2])
                )
            }
            _ => format!("{run}{now}."),
        }
    }
}

/// The first of `runs` is the current one.
fn plots(panel: Panel, runs: &[&Scrapes], timeout: Duration) -> Vec<Plot> {
    let lines = |quantities: &[Quantity]| -> Vec<Line> {
        let of_run = |(index, scrapes): (usize, &&Scrapes)| -> Vec<Line> {
            quantities.iter().map(|quantity| Line::new(*quantity, scrapes, index > 0)).collect()
        };
        runs.iter().enumerate().flat_map(of_run).collect()
    };
    let highest = |lines: &[Line]| lines.iter().map(Line::highest).fold(0.0, f64::max);
    let round_up = |value: f64| smallest_round_number(1.0, [1.0, 2.0, 3.0, 5.0], |top| top >= value);
    let plot = |top: f64, lines| Plot { top: top.max(1.0), timeout: None, lines };

    match panel {
        Panel::RingMembers => {
            let [active, others @ ..] = MetricState::ALL.map(Quantity::RingMembers);
            let (active, mut others) = (lines(&[active]), lines(&others));
            others.retain(|line| {
                line.quantity == Quantity::RingMembers(MetricState::Unhealthy) || line.highest() > 0.0
            });
            // With one scale, a step down above is as high as its step up below.
            let top = highest(&active).max(highest(&others));

            vec![plot(top, active), plot(top, others)]
        }
        Panel::Failures => {
            let lines = lines(&[ClientRequest::Query, ClientRequest::Push].map(Quantity::Failures));
            vec![plot(round_up(highest(&lines)), lines)]
        }
        Panel::GossipMembers => {
            let lines = lines(&[Quantity::GossipMembers]);
            vec![plot(highest(&lines), lines)]
        }
        Panel::HeartbeatAge => {
            let lines = lines(&[Quantity::HeartbeatAge]);
            let timeout = timeout.as_secs_f64();
            let top = highest(&lines).max(timeout);

            vec![Plot { timeout: (timeout > 0.0).then_some(timeout), ..plot(top, lines) }]
        }
    }
}

fn blind_spans(scrapes: &Scrapes) -> Vec<[Instant; 2]> {
    let mut spans = Vec::<[Instant; 2]>::new();
    for [earlier, later] in scrapes.all().array_windows() {
        if !earlier.is_all_active() || later.failures == earlier.failures {
            continue;
        }

        match spans.last_mut() {
            Some([_, end]) if *end == earlier.at => *end = later.at,
            _ if later.is_all_active() => spans.push([earlier.at, later.at]),
            // The entries may have changed before the first request failed.
            _ => {}
        }
    }
    spans
}
