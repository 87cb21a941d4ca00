//! Charts of a run as plain numbers with scales. They count the whole cluster, which no node's `/metrics` can do.

use std::time::Duration;

use super::series::{Sample, Series};
use crate::base::text;
use crate::base::time::Instant;
use crate::draw::palette::{Role, role_of};
use crate::draw::timeline::TimeWindow;
use crate::sim::MessageKind;

/// The subject of a chart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Subject {
    /// How many processes have a correct ring.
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

/// Meaning and style of a line. It is identified by its marker as well as its colour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Trace {
    pub name: &'static str,
    pub role: Role,
    /// The marker on the line.
    pub sign: Sign,
}

/// Markers on lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sign {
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
pub struct Chart {
    /// Its subject.
    pub subject: Subject,
    /// The time range shown, since the start of the run.
    pub window: TimeWindow,
    /// Marks of the value scale, from 0. The last is the highest value shown.
    pub scale: Vec<f64>,
    /// The lines of this run, then those of the compared run.
    pub lines: Vec<Line>,
}

/// A line of a chart.
#[derive(Debug, Clone, PartialEq)]
pub struct Line {
    pub trace: Trace,
    /// Whether it belongs to the compared run.
    pub is_other: bool,
    /// Seconds since the start, and values.
    pub points: Vec<(f64, f64)>,
}

/// Minimum time range of a chart.
const SHORTEST: Duration = Duration::from_secs(30);
/// Memberlist's traffic is averaged over this time.
const BEATS: Duration = Duration::from_secs(10);
/// Approximate number of marks on the value scale.
const MARKS: f64 = 4.0;

impl Subject {
    /// All charts in display order.
    pub const ALL: [Self; 6] =
        [Self::Agreement, Self::Messages, Self::Bytes, Self::Pushes, Self::Queries, Self::Ownership];

    /// The title, with the unit.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Agreement => "Processes with a correct ring",
            Self::Messages => "Messages per second",
            Self::Bytes => "Bytes per second",
            Self::Pushes => "Pushes per second",
            Self::Queries => "Queries per second",
            Self::Ownership => "Ownership spread, in % of an equal share",
        }
    }

    /// An explanation in a sentence.
    pub const fn meaning(self) -> &'static str {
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

    /// A name for files and elements.
    pub const fn key(self) -> &'static str {
        match self {
            Self::Agreement => "agreement",
            Self::Messages => "messages",
            Self::Bytes => "bytes",
            Self::Pushes => "pushes",
            Self::Queries => "queries",
            Self::Ownership => "ownership",
        }
    }

    pub fn traces(self) -> Vec<Trace> {
        let trace = |name, role, sign| Trace { name, role, sign };
        match self {
            Self::Agreement => vec![
                trace("correct", Role::Accent, Sign::Disc),
                trace("have the ring", Role::InkSoft, Sign::Square),
            ],
            Self::Messages | Self::Bytes => {
                Vec::from_iter(MessageKind::ALL.map(|kind| trace(kind.name(), role_of(kind), sign_of(kind))))
            }
            Self::Pushes | Self::Queries => {
                vec![trace("succeeded", Role::Good, Sign::Disc), trace("failed", Role::Bad, Sign::Cross)]
            }
            Self::Ownership => vec![
                trace("largest", Role::Owner { hue: 1 }, Sign::Triangle),
                trace("smallest", Role::Owner { hue: 0 }, Sign::Disc),
            ],
        }
    }

    /// The value of a line at a sample. Rates are per second since the previous sample; memberlist's traffic comes in
    /// bursts and is averaged over a longer time.
    fn value(self, series: &Series, place: usize, line: usize) -> f64 {
        let samples = series.samples();
        let Some(sample) = samples.get(place) else { return 0.0 };
        let beats = matches!(self, Self::Messages | Self::Bytes);
        let rate = |count: &dyn Fn(&Sample) -> u64| {
            let since = sample.at_nanos.saturating_sub(if beats { BEATS.as_nanos() as u64 } else { 0 });
            let first = samples[..place].partition_point(|sample| sample.at_nanos < since);
            let before = samples.get(first.min(place.saturating_sub(1))).unwrap_or(sample);
            let seconds = sample.at_nanos.saturating_sub(before.at_nanos) as f64 / 1e9;
            count(sample).saturating_sub(count(before)) as f64 / seconds.max(1e-9)
        };
        match (self, line) {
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
        let later = series.samples().partition_point(|sample| sample.at_nanos <= at.nanos());
        let place = later.checked_sub(1)?;
        let end = series.samples().last()?.at_nanos.saturating_add(series.spacing().as_nanos() as u64);
        (at.nanos() <= end)
            .then(|| (0..self.traces().len()).map(|line| self.value(series, place, line)).collect())
    }

    /// A value with its unit.
    pub fn describe(self, value: f64) -> String {
        match self {
            Self::Agreement => format!("{value:.0}"),
            Self::Messages | Self::Pushes | Self::Queries => format!("{}/s", short(value)),
            Self::Bytes => format!("{}/s", text::bytes(value as usize)),
            Self::Ownership => text::percent(value),
        }
    }

    /// A value on the scale, without its unit.
    pub fn mark(self, value: f64) -> String {
        match self {
            Self::Bytes => text::bytes(value as usize),
            Self::Ownership => format!("{value:.0}\u{202f}%"),
            _ => short(value),
        }
    }
}

impl Chart {
    /// The chart of a run up to an instant, and of another run for comparison. Has no more points than are visible at
    /// this width.
    pub fn new(
        subject: Subject,
        main: &Series,
        other: Option<&Series>,
        until: Instant,
        columns: usize,
    ) -> Self {
        let traces = subject.traces();
        let window = Self::window(until);
        let mut lines = Vec::new();
        for (series, is_other) in [(Some(main), false), (other, true)] {
            let Some(series) = series else { continue };
            let rows = Vec::from_iter((0..series.samples().len()).map(|place| {
                let at = series.samples()[place].at_nanos as f64 / 1e9;
                (at, Vec::from_iter((0..traces.len()).map(|line| subject.value(series, place, line))))
            }));
            let kept = telling(&rows, columns);
            lines.extend(traces.iter().enumerate().map(|(line, &trace)| Line {
                trace,
                is_other,
                points: kept.iter().map(|&place| (rows[place].0, rows[place].1[line])).collect(),
            }));
        }
        let highest =
            lines.iter().flat_map(|line| &line.points).fold(0.0, |most: f64, point| most.max(point.1));
        Self { subject, window, scale: scale(highest, matches!(subject, Subject::Agreement)), lines }
    }

    /// The time range to show when this much of a run has been seen.
    pub fn window(until: Instant) -> TimeWindow {
        TimeWindow::new(Instant::START, until.since(Instant::START).max(SHORTEST))
    }

    /// The highest value that is shown.
    pub fn top(&self) -> f64 {
        self.scale.last().copied().unwrap_or(1.0)
    }

    /// The marks of the time scale, at most `most`.
    pub fn times(&self, most: f64) -> Vec<(f64, String)> {
        let ticks = self.window.ticks(most).into_iter();
        ticks.map(|(at, text)| (at.nanos() as f64 / 1e9, text)).collect()
    }

    /// Highlights disagreement: the outline of the area between correct processes and all that have a ring.
    pub fn disagreement(&self) -> Vec<(f64, f64)> {
        match (self.subject, self.lines.as_slice()) {
            (Subject::Agreement, [agreeing, all, ..]) => {
                all.points.iter().chain(agreeing.points.iter().rev()).copied().collect()
            }
            _ => Vec::new(),
        }
    }
}

impl Sign {
    /// The same shape in text.
    pub const fn text(self) -> &'static str {
        match self {
            Self::Disc => "\u{25cf}",
            Self::Ring => "\u{25cb}",
            Self::Triangle => "\u{25b2}",
            Self::Plus => "+",
            Self::Diamond => "\u{25c6}",
            Self::Bars => "=",
            Self::Cross => "\u{2715}",
            Self::Square => "\u{25a1}",
        }
    }
}

/// The marker of a kind of message.
pub const fn sign_of(kind: MessageKind) -> Sign {
    match kind {
        MessageKind::Ping => Sign::Disc,
        MessageKind::Ack => Sign::Ring,
        MessageKind::IndirectPing => Sign::Triangle,
        MessageKind::Nack => Sign::Plus,
        MessageKind::Gossip => Sign::Diamond,
        MessageKind::PushPull => Sign::Bars,
    }
}

/// The samples that a chart needs: the minimum and maximum of each line per column of pixels, and the last one.
fn telling(rows: &[(f64, Vec<f64>)], columns: usize) -> Vec<usize> {
    let columns = columns.max(1);
    if rows.len() <= columns * 2 {
        return (0..rows.len()).collect();
    }
    let mut kept = Vec::new();
    for (chunk, first) in
        rows.chunks(rows.len().div_ceil(columns)).zip((0..).step_by(rows.len().div_ceil(columns)))
    {
        let from = kept.len();
        for line in 0..chunk[0].1.len() {
            let by_value = |a: &(usize, &(f64, Vec<f64>)), b: &(usize, &(f64, Vec<f64>))| {
                a.1.1[line].total_cmp(&b.1.1[line])
            };
            let numbered = || chunk.iter().enumerate();
            kept.extend(numbered().min_by(by_value).map(|(place, _)| first + place));
            kept.extend(numbered().max_by(by_value).map(|(place, _)| first + place));
        }
        kept[from..].sort_unstable();
    }
    kept.push(rows.len() - 1);
    kept.dedup();
    kept
}

/// Round marks from 0 to at least `highest`.
fn scale(highest: f64, whole: bool) -> Vec<f64> {
    let least = (highest / MARKS).max(if whole { 0.3 } else { 0.05 });
    let fits = |step: f64| step >= least && (!whole || step.fract() == 0.0);
    let step = round_number(if whole { 1.0 } else { 0.1 }, [1.0, 2.0, 2.5, 5.0], fits);
    let marks = (highest / step).ceil().max(1.0) as u32;
    (0..=marks).map(|mark| f64::from(mark) * step).collect()
}

/// The first round number that fits: one of `steps` times a power of ten, from `decade` up.
pub(crate) fn round_number(mut decade: f64, steps: [f64; 4], fits: impl Fn(f64) -> bool) -> f64 {
    loop {
        if let Some(round) = steps.iter().map(|step| step * decade).find(|round| fits(*round)) {
            return round;
        }
        decade *= 10.0;
    }
}

/// A number with a sensible number of digits.
fn short(value: f64) -> String {
    match value {
        10_000.0.. => text::count(value.round() as u64),
        100.0.. => format!("{value:.0}"),
        _ if (value - value.round()).abs() < 1e-9 => format!("{value:.0}"),
        _ => format!("{value:.1}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: u64) -> Instant {
        Instant::from_nanos(seconds * 1_000_000_000)
    }

    /// Ten pings and one failed push each second, a burst of 500 gossip in second `burst`.
    fn series(seconds: u64, burst: u64) -> Series {
        let mut series = Series::new();
        for second in 0..=seconds {
            let gossip = if second >= burst { 500 } else { 0 };
            series.push(Sample {
                at_nanos: at(second).nanos(),
                agreeing: if second == burst { 2 } else { 5 },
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
    fn counts_become_rates_of_the_time_between_two_samples() {
        let series = series(60, 20);
        let messages = |second: u64| Subject::Messages.values_at(&series, at(second)).unwrap();
        assert_eq!(messages(20), [10.0, 0.0, 0.0, 0.0, 50.0, 0.0], "a mean of ten seconds");
        assert_eq!([messages(19)[4], messages(29)[4], messages(30)[4]], [0.0, 50.0, 0.0]);
        assert_eq!(messages(3)[0], 10.0, "or of as much as there is");
        assert_eq!(Subject::Pushes.values_at(&series, at(42)).unwrap(), [0.0, 1.0]);
        assert_eq!(Subject::Bytes.describe(700_000.0), format!("{}/s", text::bytes(700_000)));
        assert_eq!(Subject::Messages.values_at(&series, at(0)).unwrap()[0], 0.0, "nothing was before");
    }

    #[test]
    fn there_is_no_value_where_the_run_has_not_been() {
        let series = series(60, 20);
        assert_eq!(Subject::Agreement.values_at(&series, at(61)).unwrap(), [5.0, 5.0], "it is not due yet");
        assert_eq!(Subject::Agreement.values_at(&series, at(62)), None);
        assert_eq!(Subject::Agreement.values_at(&Series::new(), at(0)), None);
    }

    #[test]
    fn a_thinned_chart_still_shows_a_burst_of_one_second() {
        let series = series(3_600, 1_234);
        let chart = Chart::new(Subject::Messages, &series, None, at(3_600), 200);
        let gossip = &chart.lines[4];
        assert!(gossip.points.len() <= 200 * 12 + 1, "{}", gossip.points.len());
        assert!(gossip.points.iter().any(|point| point.1 == 50.0));
        assert!(gossip.points.is_sorted_by(|a, b| a.0 < b.0));
        assert_eq!(gossip.points.last().unwrap().0, 3_600.0);
        assert_eq!(chart.top(), 60.0);
        let agreement = Chart::new(Subject::Agreement, &series, None, at(3_600), 200);
        assert!(agreement.disagreement().contains(&(1_234.0, 2.0)));
    }

    #[test]
    fn the_run_beside_has_its_lines_after_the_first_ones_on_one_scale() {
        let (main, other) = (series(30, 9), series(90, 40));
        let chart = Chart::new(Subject::Pushes, &main, Some(&other), at(90), 500);
        let kinds = Vec::from_iter(chart.lines.iter().map(|line| (line.trace.name, line.is_other)));
        assert_eq!(kinds, [("succeeded", false), ("failed", false), ("succeeded", true), ("failed", true)]);
        assert_eq!((chart.lines[1].points.len(), chart.lines[3].points.len()), (31, 91));
        assert_eq!(chart.window.to, at(90));
    }

    #[test]
    fn scales_have_round_marks_that_reach_the_highest_value() {
        assert_eq!(scale(0.0, true), [0.0, 1.0]);
        assert_eq!(scale(3.0, true), [0.0, 1.0, 2.0, 3.0]);
        assert_eq!(scale(300.0, true), [0.0, 100.0, 200.0, 300.0]);
        assert_eq!(scale(104.5, false), [0.0, 50.0, 100.0, 150.0]);
        for highest in [0.01, 0.7, 9.0, 17.0, 1e3, 54_321.0, 1e9] {
            let marks = scale(highest, false);
            assert!(
                (2..=6).contains(&marks.len()) && *marks.last().unwrap() >= highest,
                "{highest}: {marks:?}"
            );
        }
    }

    #[test]
    fn no_two_lines_of_a_chart_share_a_sign() {
        for subject in Subject::ALL {
            let traces = subject.traces();
            for (place, trace) in traces.iter().enumerate() {
                assert!(traces[..place].iter().all(|other| other.sign != trace.sign), "{subject:?}");
            }
        }
    }
}
