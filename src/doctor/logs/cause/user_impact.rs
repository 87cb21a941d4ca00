//! What users notice: pushes and queries that fail, since when, and whether they still do.

use std::collections::BTreeMap;

use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::analysis::line_facts::Spell;
use crate::doctor::logs::analysis::process::Run;
use crate::doctor::logs::catalogue::Effect;
use crate::doctor::logs::timestamp::Stamp;
use crate::loki::service::failing;

/// Failures are over if the process runs this many seconds without another one, or fewer if failures came often.
const SETTLED: i64 = 60;
const SOONEST: i64 = 15;
const OFTEN: u64 = 5;

/// Processes that stop within this many seconds of each other were stopped together.
const TOGETHER: i64 = 30;

/// A spell of failures in all processes.
#[derive(Debug, Clone, Copy)]
struct Failing {
    effect: Effect,
    spell: Spell,
    goes_on: bool,
}

/// All failures.
#[derive(Debug, Default)]
pub(crate) struct Harm {
    failing: Vec<Failing>,
    /// Failures without a time.
    timeless: Vec<Effect>,
}

/// When the last processes were stopped together. That is the end of the recording, not a fault.
pub(super) fn curtain(analysis: &Analysis<'_>) -> Option<Stamp> {
    // Each start of a pod may have a file of its own.
    let mut by_pod = BTreeMap::<&str, &Run>::new();
    for process in &analysis.processes {
        for run in &process.runs {
            let latest = by_pod.entry(process.shown_name()).or_insert(run);
            if run.first > latest.first {
                *latest = run;
            }
        }
    }
    let last_runs = || by_pod.values().copied();
    let stops = last_runs().filter_map(|run| run.stopping.or(run.stopped));
    let latest = stops.max()?;
    let stopped_then = |stop: Option<Stamp>| stop.filter(|stop| *stop >= latest.plus(-TOGETHER));
    let first = last_runs().filter_map(|run| stopped_then(run.stopping.or(run.stopped))).min()?;
    let has_stopped = |run: &&Run| stopped_then(run.stopping.or(run.stopped)).is_some();
    let others_go_on = last_runs().any(|run| run.last > Some(latest.plus(5)) && !has_stopped(&run));
    // If only a few stop, the others may just have nothing to say.
    let others_go_on = others_go_on || last_runs().filter(has_stopped).count() * 2 < last_runs().count();
    (!others_go_on).then_some(first)
}

impl Harm {
    pub(crate) fn of(analysis: &Analysis<'_>) -> Self {
        let curtain = curtain(analysis);
        let end_of = |process: u32| {
            let last = analysis.end_of(process);
            last.map(|last| curtain.map_or(last, |curtain| last.min(curtain)))
        };
        // A process that has reached others since then has another ring now.
        let joined_since = |process: u32, spell: &Spell| {
            let mut runs =
                analysis.processes.get(process as usize).into_iter().flat_map(|process| &process.runs);
            runs.any(|run| run.facts.reached > 1 && run.joined >= Some(spell.last))
        };
        let mut failing = Vec::new();
        for ((process, effect), spells) in &analysis.signs.spells {
            for spell in spells.iter().filter(|spell| curtain.is_none_or(|curtain| spell.first < curtain)) {
                let goes_on = end_of(*process).is_none_or(|end| end < spell.last.plus(pause(spell)))
                    && !joined_since(*process, spell);
                failing.push(Failing { effect: *effect, spell: *spell, goes_on });
            }
        }
        Self { failing, timeless: analysis.signs.timeless.keys().copied().collect() }
    }

    /// Whether requests of users still fail.
    pub(super) fn goes_on(&self) -> bool {
        self.users().any(|failing| failing.goes_on) || self.timeless.iter().any(|effect| is_noticed(*effect))
    }

    /// Whether requests of users fail or failed after `since`.
    pub(super) fn any_since(&self, since: Option<Stamp>) -> bool {
        self.users().any(|failing| since.is_none_or(|since| failing.spell.last >= since))
    }

    /// Since when something else goes on; the time is missing if no line has one.
    pub(super) fn since(&self, effect: Effect) -> Option<Option<Stamp>> {
        let spells = self.failing.iter().filter(|failing| failing.effect == effect);
        let goes_on = spells.clone().any(|failing| failing.goes_on);
        let first = spells.map(|failing| failing.spell.first).min().filter(|_| goes_on);
        first.map(Some).or_else(|| self.timeless.contains(&effect).then_some(None))
    }

    /// When requests stopped failing, if they did.
    pub(super) fn end(&self) -> Option<Stamp> {
        self.last().filter(|_| !self.goes_on())
    }

    /// When the last request failed.
    pub(super) fn last(&self) -> Option<Stamp> {
        self.users().map(|failing| failing.spell.last).max()
    }

    fn users(&self) -> impl Iterator<Item = &Failing> {
        self.failing.iter().filter(|failing| is_noticed(failing.effect))
    }

    /// Which requests failed because of something that the log shows since then.
    pub(super) fn of_cause(&self, first: Option<Stamp>) -> String {
        /// Requests may fail this many seconds before a log shows the cause.
        const EARLIER: i64 = 10;

        self.words(first.map(|at| at.plus(-EARLIER)))
    }

    /// `pushes and queries have failed since 10:58:02`, or when they failed; empty if nothing failed after `since`.
    pub(crate) fn words(&self, since: Option<Stamp>) -> String {
        let told = |effect: Effect| -> Option<(bool, Stamp, Stamp)> {
            let all = || {
                self.failing.iter().filter(move |failing| {
                    failing.effect == effect && since.is_none_or(|since| failing.spell.last >= since)
                })
            };
            let goes_on = all().any(|failing| failing.goes_on);
            let these = || all().map(|failing| failing.spell);
            Some((goes_on, these().map(|spell| spell.first).min()?, these().map(|spell| spell.last).max()?))
        };
        let when = |(goes_on, first, last): (bool, Stamp, Stamp)| match goes_on {
            true => format!("have failed since {}", first.clock()),
            false if last.seconds_since(first) < 2 => format!("failed at {}", first.clock()),
            false => format!("failed from {} to {}", first.clock(), last.clock()),
        };
        match (told(Effect::PushesFail), told(Effect::QueriesFail)) {
            (Some(push), Some(query))
                if push.0 == query.0 && push.1.seconds_since(query.1).abs() < SETTLED =>
            {
                format!("pushes and queries {}", when((push.0, push.1.min(query.1), push.2.max(query.2))))
            }
            (Some(push), Some(query)) => format!("pushes {}, and queries {}", when(push), when(query)),
            (Some(push), None) => format!("pushes {}", when(push)),
            (None, Some(query)) => format!("queries {}", when(query)),
            (None, None) => {
                let [pushes, queries] =
                    [Effect::PushesFail, Effect::QueriesFail].map(|effect| self.timeless.contains(&effect));
                failing(pushes, queries).to_owned()
            }
        }
    }
}

/// How long it has to be quiet before a spell of failures counts as over.
fn pause(spell: &Spell) -> i64 {
    match spell.count {
        OFTEN.. => {
            let apart = spell.last.seconds_since(spell.first) / (spell.count as i64 - 1);
            (4 * apart).clamp(SOONEST, SETTLED)
        }
        _ => SETTLED,
    }
}

const fn is_noticed(effect: Effect) -> bool {
    matches!(effect, Effect::PushesFail | Effect::QueriesFail)
}
