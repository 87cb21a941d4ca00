//! Charts of a whole cluster's counts, as points and axis ticks. Simulate itself draws Loki's metrics instead.

use std::time::Duration;

use ringside_draw::palette::{Role, message_role};
use ringside_draw::timeline::TimeWindow;
use ringside_engine::base::text;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::MessageKind;

use crate::metrics::scale::smallest_round_number;
use crate::view::series::{Sample, Series};

/// What a chart shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChartSubject {
    /// How many processes have a correct copy of the ring.
    Agreement,
    /// Messages sent, by kind.
    Messages,
    /// Bytes sent, by kind.
    Bytes,
    /// Pushes that succeeded and that failed.
    Pushes,
    /// Queries that succeeded and that failed.
    Queries,
    /// How evenly the ring is divided.
    Ownership,
}

/// The name and style of a line. A line is identified by its marker as well as its colour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LineStyle {
    /// The line's colour, as a role in the theme.
    pub name: &'static str,
    pub role: Role,
    /// The shape of the markers drawn on the line.
    pub sign: Marker,
}

/// The shape of the markers on a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Marker {
    Disc,
    Ring,
    Triangle,
    Plus,
    Diamond,
    Bars,
    Cross,
    Square,
}

/// A chart, ready for drawing.
#[derive(Debug, Clone, PartialEq)]
pub struct TimeChart {
    pub subject: ChartSubject,
    /// The time range shown, since the start of the run.
    pub window: TimeWindow,
    /// The ticks of the value axis, starting at 0. The last one is the top of the axis.
    pub scale: Vec<f64>,
    /// The lines of this run, then those of the compared run.
    pub lines: Vec<ChartLine>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct ChartLine {
    /// The line's name and style.
    pub trace: LineStyle,
    /// Whether the line belongs to the compared run.
    pub is_other: bool,
    /// The points, as `(seconds since the start, value)`.
    pub points: Vec<(f64, f64)>,
}

/// The shortest time range that a chart shows.
const MIN_WINDOW: Duration = Duration::from_secs(30);
/// Memberlist's traffic is averaged over this period.
const TRAFFIC_AVERAGE_WINDOW: Duration = Duration::from_secs(10);
/// The approximate number of ticks on the value axis.
const TARGET_TICK_COUNT: f64 = 4.0;

impl ChartSubject {
    /// All charts in display order.
    pub const ALL: [Self; 6] =
        [Self::Pushes, Self::Queries, Self::Agreement, Self::Ownership, Self::Messages, Self::Bytes];

    /// The title, with the unit.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Agreement => "Processes whose ring is up to date",
            Self::Messages => "Messages per second",
            Self::Bytes => "Bytes per second",
            Self::Pushes => "Pushes per second",
            Self::Queries => "Queries per second",
            Self::Ownership => "Ownership, in % of an equal share",
        }
    }

    /// A sentence that explains the chart.
    pub const fn description(self) -> &'static str {
        match self {
            Self::Agreement => {
                "Processes that have a copy of the ring, and how many of those copies show every instance in its \
                 real state."
            }
            Self::Messages => "Messages sent by memberlist, including lost ones, by kind; averaged over 10s.",
            Self::Bytes => "Bytes sent by memberlist, by kind; averaged over 10s.",
            Self::Pushes => "Client pushes that finished in each second.",
            Self::Queries => "Client queries that finished in each second.",
            Self::Ownership => {
                "The smallest and the largest share of the ring that an instance owns. 100\u{202f}% is an equal share \
                 within its zone."
            }
        }
    }

    /// An identifier for file names and HTML elements.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Agreement => "agreement",
            Self::Messages => "messages",
            Self::Bytes => "bytes",
            Self::Pushes => "pushes",
            Self::Queries => "queries",
            Self::Ownership => "ownership",
        }
    }

    pub fn line_styles(self) -> Vec<LineStyle> {
        let style = |name, role, marker| LineStyle { name, role, sign: marker };
        match self {
            Self::Agreement => vec![
                style("up to date", Role::Accent, Marker::Disc),
                style("running", Role::InkSoft, Marker::Square),
            ],
            Self::Messages | Self::Bytes => {
                MessageKind::ALL.map(|kind| style(kind.name(), message_role(kind), marker_for(kind))).to_vec()
            }
            Self::Pushes | Self::Queries => {
                vec![style("succeeded", Role::Good, Marker::Disc), style("failed", Role::Bad, Marker::Cross)]
            }
            Self::Ownership => vec![
                style("largest", Role::Owner { hue: 3 }, Marker::Triangle),
                style("smallest", Role::Owner { hue: 0 }, Marker::Disc),
            ],
        }
    }

    /// The value of one line at one sample. Rates are per second since the previous sample, except that
    /// memberlist's traffic comes in bursts and is averaged over `TRAFFIC_AVERAGE_WINDOW`.
    fn line_value(self, series: &Series, sample_index: usize, line_index: usize) -> f64 {
        let samples = series.samples();
        let Some(sample) = samples.get(sample_index) else { return 0.0 };
        let is_averaged = matches!(self, Self::Messages | Self::Bytes);
        let window_nanos = if is_averaged { TRAFFIC_AVERAGE_WINDOW.as_nanos() as u64 } else { 0 };
        let rate = |count: &dyn Fn(&Sample) -> u64| {
            let earlier = &samples[..sample_index.saturating_sub(1)];
            let baseline =
                &samples[earlier.partition_point(|old| old.at_nanos + window_nanos < sample.at_nanos)];
            let seconds = sample.at_nanos.saturating_sub(baseline.at_nanos) as f64 / 1e9;
            count(sample).saturating_sub(count(baseline)) as f64 / seconds.max(1e-9)
        };
        match (self, line_index) {
            (Self::Agreement, 0) => f64::from(sample.agreeing),
            (Self::Agreement, _) => f64::from(sample.observers),
            (Self::Messages, kind) => rate(&|sample| sample.messages.get(kind).copied().unwrap_or(0)),
            (Self::Bytes, kind) => rate(&|sample| sample.bytes.get(kind).copied().unwrap_or(0)),
            (Self::Pushes, 0) => rate(&|sample| sample.pushes_ok),
            (Self::Pushes, _) => rate(&|sample| sample.pushes_failed),
            (Self::Queries, 0) => rate(&|sample| sample.queries_ok),
            (Self::Queries, _) => rate(&|sample| sample.queries_failed),
            (Self::Ownership, 0) => sample.most_owned,
            (Self::Ownership, _) => sample.least_owned,
        }
    }

    /// The values of all lines at an instant; `None` if the run has not reached it.
    pub fn values_at(self, series: &Series, at: Instant) -> Option<Vec<f64>> {
        let next_index = series.samples().partition_point(|sample| sample.at_nanos <= at.nanos());
        let index = next_index.checked_sub(1)?;
        let end = series.samples().last()?.at_nanos.saturating_add(series.interval().as_nanos() as u64);
        (at.nanos() <= end).then(|| {
            (0..self.line_styles().len())
                .map(|line_index| self.line_value(series, index, line_index))
                .collect()
        })
    }

    /// Formats a value with its unit.
    pub fn format_value(self, value: f64) -> String {
        match self {
            Self::Agreement => format!("{value:.0}"),
            Self::Messages | Self::Pushes | Self::Queries => format!("{}/s", format_number(value)),
            Self::Bytes => format!("{}/s", text::format_bytes(value as usize)),
            Self::Ownership => text::format_percent(value),
        }
    }

    /// Formats a tick of the value axis, without `/s`.
    pub fn format_tick(self, value: f64) -> String {
        match self {
            Self::Bytes if value >= 1e9 => format!("{}\u{202f}GB", format_number(value / 1e9)),
            Self::Bytes => text::format_bytes(value as usize).replace(".0", ""),
            Self::Ownership => format!("{value:.0}\u{202f}%"),
            _ => format_number(value),
        }
    }
}

impl TimeChart {
    /// Charts a run up to `until`, optionally with a second run for comparison. Drops points that wouldn't be
    /// visible at a width of `columns` pixels.
    pub fn new(
        subject: ChartSubject,
        main: &Series,
        compared: Option<&Series>,
        until: Instant,
        columns: usize,
    ) -> Self {
        let styles = subject.line_styles();
        let window = Self::window_until(until);
        let mut lines = Vec::new();
        for (series, is_other) in [(Some(main), false), (compared, true)] {
            let Some(series) = series else { continue };
            let samples = series.samples();
            let line_values = |line: usize| {
                (0..samples.len()).map(|index| subject.line_value(series, index, line)).collect()
            };
            let values: Vec<Vec<f64>> = (0..styles.len()).map(line_values).collect();
            let visible = downsample(&values, samples.len(), columns);
            for (&trace, values) in styles.iter().zip(&values) {
                let points =
                    visible.iter().map(|&index| (samples[index].at_nanos as f64 / 1e9, values[index]));
                lines.push(ChartLine { trace, is_other, points: points.collect() });
            }
        }
        let highest =
            lines.iter().flat_map(|line| &line.points).fold(0.0, |max: f64, point| max.max(point.1));
        Self {
            subject,
            window,
            scale: value_ticks(highest, matches!(subject, ChartSubject::Agreement)),
            lines,
        }
    }

    /// The time range to show for a run that has been simulated up to `until`.
    pub fn window_until(until: Instant) -> TimeWindow {
        TimeWindow::new(Instant::START, until.since(Instant::START).max(MIN_WINDOW))
    }

    /// The value at the top of the value axis.
    pub fn axis_max(&self) -> f64 {
        self.scale.last().copied().unwrap_or(1.0)
    }

    /// At most `max_count` ticks for the time axis, as seconds and labels.
    pub fn time_ticks(&self, max_count: f64) -> Vec<(f64, String)> {
        let ticks = self.window.ticks(max_count).into_iter();
        ticks.map(|(at, text)| (at.nanos() as f64 / 1e9, text)).collect()
    }

    /// The outline of the area between the two lines of the agreement chart, which is shaded to show
    /// processes with an incorrect ring. Empty for other charts.
    pub fn disagreement_outline(&self) -> Vec<(f64, f64)> {
        match (self.subject, self.lines.as_slice()) {
            (ChartSubject::Agreement, [agreeing, all, ..]) => {
                all.points.iter().chain(agreeing.points.iter().rev()).copied().collect()
            }
            _ => Vec::new(),
        }
    }
}

impl Marker {
    /// The marker as a Unicode character.
    pub const fn symbol(self) -> &'static str {
        match self {
            Self::Disc => "●",
            Self::Ring => "○",
            Self::Triangle => "▲",
            Self::Plus => "+",
            Self::Diamond => "◆",
            Self::Bars => "=",
            Self::Cross => "✕",
            Self::Square => "□",
        }
    }
}

pub const fn marker_for(kind: MessageKind) -> Marker {
    match kind {
        MessageKind::Ping => Marker::Disc,
        MessageKind::Ack => Marker::Ring,
        MessageKind::IndirectPing => Marker::Triangle,
        MessageKind::Nack => Marker::Plus,
        MessageKind::Gossip => Marker::Diamond,
        MessageKind::PushPull => Marker::Bars,
    }
}

/// The indices of the samples that a chart needs: each line's minimum and maximum in each column of pixels,
/// and the last sample.
fn downsample(lines: &[Vec<f64>], sample_count: usize, columns: usize) -> Vec<usize> {
    if sample_count <= columns.max(1) * 2 {
        return (0..sample_count).collect();
    }
    let column_size = sample_count.div_ceil(columns.max(1));
    let mut indices = vec![sample_count - 1];
    for values in lines {
        let by_value = |a: &usize, b: &usize| values[*a].total_cmp(&values[*b]);
        for start in (0..sample_count).step_by(column_size) {
            let column = start..sample_count.min(start + column_size);
            indices.extend(column.clone().min_by(by_value).into_iter().chain(column.max_by(by_value)));
        }
    }
    indices.sort_unstable();
    indices.dedup();
    indices
}

/// Round ticks from 0 to at least `highest`.
fn value_ticks(highest: f64, integers_only: bool) -> Vec<f64> {
    let min_step = (highest / TARGET_TICK_COUNT).max(if integers_only { 0.3 } else { 0.05 });
    let fits = |step: f64| step >= min_step && (!integers_only || step.fract() == 0.0);
    let step = smallest_round_number(if integers_only { 1.0 } else { 0.1 }, [1.0, 2.0, 2.5, 5.0], fits);
    let tick_count = (highest / step).ceil().max(1.0) as u32;
    (0..=tick_count).map(|tick| f64::from(tick) * step).collect()
}

/// Formats a number with at most one decimal.
fn format_number(value: f64) -> String {
    match value {
        10_000.0.. => text::format_count(value.round() as u64),
        100.0.. => format!("{value:.0}"),
        _ if (value - value.round()).abs() < 1e-9 => format!("{value:.0}"),
        _ => format!("{value:.1}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at_secs(seconds: u64) -> Instant {
        Instant::from_nanos(seconds * 1_000_000_000)
    }

    /// A series with ten pings and one failed push per second, and a burst of 500 gossip messages at
    /// `burst_second`.
    fn sample_series(seconds: u64, burst_second: u64) -> Series {
        let mut series = Series::new();
        for second in 0..=seconds {
            let gossip = if second >= burst_second { 500 } else { 0 };
            series.push(Sample {
                at_nanos: at_secs(second).nanos(),
                agreeing: if second == burst_second { 2 } else { 5 },
                observers: 5,
                messages: [second * 10, 0, 0, 0, gossip, 0],
                bytes: [second * 600, 0, 0, 0, gossip * 1_400, 0],
                pushes_failed: second,
                least_owned: 95.0,
                most_owned: 104.5,
                ..Sample::default()
            });
        }
        series
    }

    #[test]
    fn counters_are_converted_to_rates() {
        let series = sample_series(60, 20);
        let messages = |second: u64| ChartSubject::Messages.values_at(&series, at_secs(second)).unwrap();
        assert_eq!(messages(20), [10.0, 0.0, 0.0, 0.0, 50.0, 0.0], "a mean of ten seconds");
        assert_eq!([messages(19)[4], messages(29)[4], messages(30)[4]], [0.0, 50.0, 0.0]);
        assert_eq!(messages(3)[0], 10.0, "or of as much as there is");
        assert_eq!(ChartSubject::Pushes.values_at(&series, at_secs(42)).unwrap(), [0.0, 1.0]);
        assert_eq!(ChartSubject::Bytes.format_value(700_000.0), format!("{}/s", text::format_bytes(700_000)));
        assert_eq!(
            ChartSubject::Messages.values_at(&series, at_secs(0)).unwrap()[0],
            0.0,
            "nothing was before"
        );
    }

    #[test]
    fn there_are_no_values_beyond_the_last_sample() {
        let series = sample_series(60, 20);
        assert_eq!(
            ChartSubject::Agreement.values_at(&series, at_secs(61)).unwrap(),
            [5.0, 5.0],
            "it is not due yet"
        );
        assert_eq!(ChartSubject::Agreement.values_at(&series, at_secs(62)), None);
        assert_eq!(ChartSubject::Agreement.values_at(&Series::new(), at_secs(0)), None);
    }

    #[test]
    fn downsampling_preserves_a_one_second_burst() {
        let series = sample_series(3_600, 1_234);
        let chart = TimeChart::new(ChartSubject::Messages, &series, None, at_secs(3_600), 200);
        let gossip = &chart.lines[4];
        assert!(gossip.points.len() <= 200 * 12 + 1, "{}", gossip.points.len());
        assert!(gossip.points.iter().any(|point| point.1 == 50.0));
        assert!(gossip.points.is_sorted_by(|a, b| a.0 < b.0));
        assert_eq!(gossip.points.last().unwrap().0, 3_600.0);
        assert_eq!(chart.axis_max(), 60.0);
        let agreement = TimeChart::new(ChartSubject::Agreement, &series, None, at_secs(3_600), 200);
        assert!(agreement.disagreement_outline().contains(&(1_234.0, 2.0)));
    }

    #[test]
    fn lines_of_the_compared_run_come_last_and_share_the_scale() {
        let (main, compared) = (sample_series(30, 9), sample_series(90, 40));
        let chart = TimeChart::new(ChartSubject::Pushes, &main, Some(&compared), at_secs(90), 500);
        let line_labels: Vec<_> = chart.lines.iter().map(|line| (line.trace.name, line.is_other)).collect();
        assert_eq!(
            line_labels,
            [("succeeded", false), ("failed", false), ("succeeded", true), ("failed", true)]
        );
        assert_eq!((chart.lines[1].points.len(), chart.lines[3].points.len()), (31, 91));
        assert_eq!(chart.window.to, at_secs(90));
    }

    #[test]
    fn scales_have_round_ticks_that_reach_the_highest_value() {
        assert_eq!(value_ticks(0.0, true), [0.0, 1.0]);
        assert_eq!(value_ticks(3.0, true), [0.0, 1.0, 2.0, 3.0]);
        assert_eq!(value_ticks(300.0, true), [0.0, 100.0, 200.0, 300.0]);
        assert_eq!(value_ticks(104.5, false), [0.0, 50.0, 100.0, 150.0]);
        for highest in [0.01, 0.7, 9.0, 17.0, 1e3, 54_321.0, 1e9] {
            let ticks = value_ticks(highest, false);
            assert!(
                (2..=6).contains(&ticks.len()) && *ticks.last().unwrap() >= highest,
                "{highest}: {ticks:?}"
            );
        }
    }

    #[test]
    fn no_two_lines_of_a_chart_share_a_marker() {
        for subject in ChartSubject::ALL {
            let styles = subject.line_styles();
            for (index, style) in styles.iter().enumerate() {
                assert!(styles[..index].iter().all(|other| other.sign != style.sign), "{subject:?}");
            }
        }
    }
}
