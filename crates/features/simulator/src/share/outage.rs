//! A run's outage as a storyboard for a postmortem: before it, at its worst, and after it.

use std::time::Duration;

use ringside_change::outcome::{EventOutcome, RequestLevel};
use ringside_draw::palette::Role;
use ringside_draw::pods::strip::PodStrip;
use ringside_draw::sheet::{Content, Picture, RequestError, Sheet, SheetStep, describe_symbols};
use ringside_draw::timeline::{LineLevel, format_length, format_share};
use ringside_draw::wrapping::{Span, SpanStyle};
use ringside_engine::base::text::{capitalize, join_sentences, plural};
use ringside_engine::base::time::Instant;

use crate::health::status::ClientRequest;
use crate::narration::events::{Event, list_events};
use crate::narration::summary::{Stretch, describe_cluster};
use crate::run::branch::Branch;
use ringside_change::words::format_outage;

/// How long before the trouble the first picture is.
const LEAD_TIME: Duration = Duration::from_secs(1);
/// How long after the last failure the last picture is, so that the ring has settled.
const SETTLE_TIME: Duration = Duration::from_secs(30);
const MAX_ACTIONS_IN_CAPTION: usize = 3;

/// Works in slices, because its moments have to be simulated again.
pub struct OutageStory {
    /// A copy of the run, which seeks to the moments.
    run: Branch,
    /// What failed, and for how long.
    headline: String,
    lines: String,
    /// Each with the beginning of its caption.
    moments: Vec<(Instant, &'static str)>,
    worst_at: Instant,
    /// The most frequent ones of the whole run, which go below its worst moment.
    errors: Vec<RequestError>,
    steps: Vec<SheetStep>,
    notes: Vec<String>,
}

impl OutageStory {
    /// For `run` up to its cursor.
    pub fn new(run: &Branch) -> Self {
        let run = run.fork(&run.name);
        let started_at =
            run.record().service_levels().iter().filter_map(|levels| Some(levels.first()?.0)).min();
        let whole = Stretch::measure(&run, started_at.unwrap_or(run.now()));
        let (headline, mut moments) = match started_at {
            Some(start) => (describe_failures(&whole, &run), choose_moments(&whole, start, &run)),
            None => ("The cluster is still starting".to_owned(), vec![(run.now(), "Latest.")]),
        };
        moments.dedup_by_key(|(at, _)| *at);
        Self {
            headline,
            lines: summarize_lines(&run),
            moments,
            worst_at: whole.worst_moment(),
            errors: whole.errors(),
            steps: Vec::new(),
            notes: Vec::new(),
            run,
        }
    }

    /// Works on the next picture while `has_budget` returns true. Returns whether all are done.
    pub fn advance(&mut self, has_budget: impl FnMut() -> bool) -> bool {
        let Some(&(at, name)) = self.moments.get(self.steps.len()) else { return true };
        self.run.rewind(at);
        if !self.run.advance(at, has_budget) {
            return false;
        }

        // Each verdict counts from the first picture, so that the last gives the outage's whole length.
        let stretch = Stretch::measure(&self.run, self.moments[0].0);
        let errors = if at == self.worst_at { std::mem::take(&mut self.errors) } else { Vec::new() };
        let previous = self.steps.len().checked_sub(1).map_or(at, |index| self.moments[index].0);
        let actions = Span::plain(&format!(" {}", list_actions(&self.run, previous)));
        self.steps.push(SheetStep {
            new_run: None,
            caption: vec![Span { style: SpanStyle::Bold, text: name.to_owned() }, actions],
            time: format!("at {}", at.format_stopwatch(0)),
            content: Content::Cards(stretch.cards()),
            verdicts: stretch.verdicts(),
            errors,
        });
        for note in stretch.notes() {
            if !self.notes.contains(&note) {
                self.notes.push(note);
            }
        }
        self.steps.len() == self.moments.len()
    }

    /// The cards of each finished picture, with its time.
    pub fn cards_mut(&mut self) -> impl Iterator<Item = (Instant, &mut PodStrip)> {
        self.moments.iter().zip(&mut self.steps).filter_map(|((at, _), step)| match &mut step.content {
            Content::Cards(strip) => Some((*at, strip)),
            Content::View(_) => None,
        })
    }

    /// An author's `caption` takes the place of the headline, which then stands below it. Both texts may be empty.
    pub fn paint(&self, width: f64, caption: &str, assumptions: &str) -> Picture {
        let steps: Vec<_> = self.steps.iter().collect();
        let as_sentence = |text: &str| if text.is_empty() { String::new() } else { format!("{text}.") };
        let summary = join_sentences([&*as_sentence(&self.headline), &as_sentence(&self.lines)]);
        let cluster = capitalize(&describe_cluster(self.run.simulation()));

        let widths = steps.iter().map(|step| step.content.min_sheet_width());
        let mut sheet = Sheet::new(widths.fold(width, f64::max), Role::Ground);
        if caption.is_empty() {
            sheet.add_heading(&self.headline, &self.lines, &cluster);
        } else {
            sheet.add_heading(caption, &summary, &cluster);
        }
        sheet.add_steps(&steps);
        let notes = self.notes.iter().map(String::as_str).filter(|note| !assumptions.contains(note));
        sheet.add_notes(&join_sentences([assumptions, &join_sentences(notes), &describe_symbols(&steps)]));

        let described: Vec<_> = steps.iter().map(|step| step.describe()).collect();
        sheet.finish(join_sentences([&summary].into_iter().chain(&described).map(String::as_str)))
    }
}

/// When each failure of requests begins and ends.
fn failure_bounds(whole: &Stretch<'_>) -> impl Iterator<Item = Instant> + Clone + use<> {
    ClientRequest::ALL
        .map(|request| whole.failing_times(request))
        .concat()
        .into_iter()
        .flat_map(|time| [time.start, time.end])
}

fn describe_failures(whole: &Stretch<'_>, run: &Branch) -> String {
    let is_lasting = failure_bounds(whole).any(|at| at == run.now());
    let now = Stretch::measure(run, run.now()).outcome;
    let text = match name_failures(whole.outcome, if is_lasting { "have failed" } else { "failed" }) {
        Some(failures) if is_lasting => format!("so far, {failures}"),
        Some(failures) => failures,
        None if whole.outcome.pushes.level.max(whole.outcome.queries.level) > RequestLevel::NoSpare => {
            "requests were affected, but there was no outage".to_owned()
        }
        None if now.pushes.level.max(now.queries.level) == RequestLevel::NoSpare => {
            "nothing failed, but there is no spare".to_owned()
        }
        None => "no push or query failed".to_owned(),
    };
    capitalize(&text)
}

/// Such as `queries and some pushes failed for about 90 s`.
fn name_failures(outcome: EventOutcome, failed: &str) -> Option<String> {
    let mut failing: Vec<_> = ClientRequest::ALL.map(|it| (it, outcome.requests(it.kind()))).into();
    failing.retain(|(_, requests)| requests.has_failures());
    // “Some pushes and queries” would read as if only some queries failed.
    failing.sort_by_key(|(_, requests)| requests.level == RequestLevel::SomeFail);

    let mut named = failing.into_iter().map(|(request, requests)| {
        let some = if requests.level == RequestLevel::SomeFail { "some " } else { "" };
        (format!("{some}{}", request.plural()), format_outage(requests.failing_seconds))
    });
    let (what, time) = named.next()?;
    Some(match named.next() {
        None => format!("{what} {failed} for {time}"),
        Some((other, other_time)) if other_time == time => format!("{what} and {other} {failed} for {time}"),
        Some((other, other_time)) => format!("{what} {failed} for {time}, and {other} for {other_time}"),
    })
}

fn choose_moments(whole: &Stretch<'_>, start: Instant, run: &Branch) -> Vec<(Instant, &'static str)> {
    let now = run.now();
    let events = list_events(run.record(), run.simulation());
    let actions = events.iter().filter(|event| event.is_action() && event.at <= now).map(|event| event.at);
    let bounds = failure_bounds(whole);

    let onset = bounds.clone().min().unwrap_or_else(|| whole.worst_time().start);
    let cause = actions.clone().filter(|at| *at > start).min().map_or(onset, |first| first.min(onset));
    let before = cause.saturating_sub(LEAD_TIME).max(start);
    let first = (before, if before < cause { "Before." } else { "At the start." });
    let worst =
        (whole.worst_moment(), if whole.outcome.has_failures() { "At its worst." } else { "Midway." });

    // Log lines can be missing for longer than requests fail, and a repair often comes long after they work again.
    let last_bar = run.record().lines.bars().pop();
    let safe_since = last_bar.filter(|bar| bar.level == LineLevel::Safe).map(|bar| bar.from);
    let last = match bounds.max().zip(safe_since) {
        Some((end, safe_since)) if end < now => {
            (now.min(actions.fold(end.max(safe_since), Instant::max) + SETTLE_TIME), "After.")
        }
        _ => (now, "Latest."),
    };
    vec![first, worst, last]
}

/// What was done between `after` and the cursor, as sentences.
fn list_actions(run: &Branch, after: Instant) -> String {
    let mut events = list_events(run.record(), run.simulation());
    events.retain(|event| event.is_action() && after < event.at && event.at <= run.now());
    let report =
        |event: &Event| format!("{} at {}.", event.report(run.simulation()), event.at.format_stopwatch(0));

    let mut sentences: Vec<_> = events.iter().take(MAX_ACTIONS_IN_CAPTION).map(report).collect();
    match events.get(MAX_ACTIONS_IN_CAPTION..).unwrap_or_default() {
        [] => {}
        [last] => sentences.push(report(last)),
        rest => sentences.push(format!("{} follow.", plural(rest.len() as u64, "more action"))),
    }
    sentences.join(" ")
}

/// What became of the log lines of a run whose cursor is at the end of its record.
fn summarize_lines(run: &Branch) -> String {
    let Some(lines) = run.line_status() else { return String::new() };
    if lines.has_refused && matches!(lines.level, LineLevel::Safe | LineLevel::Offline) {
        return "No accepted log lines were lost, but clients drop refused ones after some minutes"
            .to_owned();
    }
    if lines.level != LineLevel::Safe {
        let extent = lines.extent().map(|extent| format!(" {extent}")).unwrap_or_default();
        return capitalize(&format!("{}{extent}", lines.label()));
    }
    let mut length = Duration::ZERO;
    let mut share = 0.0;
    for [bar, next] in run.record().lines.bars().array_windows() {
        if bar.level == LineLevel::Hidden {
            length += next.from.since(bar.from);
            share = bar.peak_share.max(share);
        }
    }
    if length.is_zero() {
        return "No log lines were lost".to_owned();
    }
    format!(
        "No log lines were lost, but up to {} of streams had gaps for {}",
        format_share(share),
        format_length(length)
    )
}

#[cfg(test)]
mod tests {
    use ringside_change::outcome::RequestOutcome;
    use ringside_draw::sheet::{Tone, WIDTH};
    use ringside_engine::sim::Command;
    use ringside_engine::sim::experiment::catalog;

    use super::*;

    fn run_to(scenario: &str, second: u64) -> Branch {
        let mut run = Branch::new("run", catalog::find(scenario).unwrap()).unwrap();
        run.advance(Instant::START + Duration::from_secs(second), || true);
        run
    }

    fn tell(run: &Branch) -> OutageStory {
        let mut story = OutageStory::new(run);
        let slice_count = (1..).find(|_| story.advance(|| false)).unwrap();
        assert!(slice_count >= story.steps.len(), "each picture gives the caller a turn");

        let Picture { scene, size, .. } = story.paint(WIDTH, "", "");
        assert!(scene.labels().all(|(label, _)| size.contains(label.at, 0.0)));
        story
    }

    #[test]
    fn the_headline_says_what_failed_and_for_how_long() {
        use RequestLevel::{Fail, SomeFail, Work};

        let name = |levels: [(RequestLevel, u64); 2]| {
            let [pushes, queries] =
                levels.map(|(level, failing_seconds)| RequestOutcome { level, failing_seconds, until: None });
            let text = name_failures(EventOutcome { pushes, queries, ..EventOutcome::default() }, "failed");
            text.unwrap().replace('\u{202f}', " ")
        };
        assert_eq!(name([(Work, 0), (Fail, 40)]), "queries failed for about 40 s");
        assert_eq!(name([(SomeFail, 120), (Fail, 120)]), "queries and some pushes failed for about 2 min");
        assert_eq!(
            name([(Fail, 30), (Fail, 140)]),
            "pushes failed for about 30 s, and queries for about 2 min"
        );
    }

    #[test]
    fn an_outage_is_shown_before_at_its_worst_and_after() {
        let story = tell(&run_to("two-of-three-killed", 230));
        let [before, worst, after] = &story.steps[..] else { panic!("{:?}", story.moments) };

        assert_eq!((&*before.time, before.verdicts[0].tone), ("at 0:29", Tone::Works));
        assert!(worst.describe().contains("ingester-2 is killed"), "{}", worst.describe());
        assert_eq!((&*worst.verdicts[0].text, worst.errors.len()), ("Pushes fail", 2));
        assert_eq!(after.verdicts[0].recovery, "work again");
        assert!(story.headline.contains(&after.verdicts[0].note), "{}", story.headline);
    }

    #[test]
    fn it_says_what_became_of_the_log_lines() {
        for (scenario, wanted) in
            [("rollout-without-volumes", "lost in 100"), ("forget-hides-lines", "had gaps for")]
        {
            let story = tell(&run_to(scenario, 200));
            assert!(story.lines.contains(wanted), "{}", story.lines);
        }
    }

    #[test]
    fn it_ends_at_the_cursor() {
        let mut run = run_to("two-of-three-killed", 60);
        let earlier = Instant::START + Duration::from_secs(28);
        run.rewind(earlier);
        run.advance(earlier, || true);
        let story = tell(&run);

        assert_eq!(story.headline, "No push or query failed");
        assert_eq!(story.moments.last(), Some(&(earlier, "Latest.")));
        assert!(!story.paint(WIDTH, "", "").title.contains("killed"));
    }

    #[test]
    fn a_fault_counts_before_the_next_sample() {
        let mut run = run_to("healthy-3", 50);
        for pod in ["loki-1", "loki-2"] {
            run.timeline_mut().apply(Command::Kill { pod: pod.into(), dark: false }).unwrap();
        }
        run.advance(run.now() + Duration::from_millis(1), || true);
        assert_eq!(tell(&run).headline, "So far, pushes and queries have failed for a few seconds");
    }

    #[test]
    fn a_run_that_has_not_begun_has_a_picture() {
        assert_eq!(tell(&run_to("healthy-3", 0)).headline, "The cluster is still starting");
    }
}
