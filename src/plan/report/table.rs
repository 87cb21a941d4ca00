//! The table: each property of the cluster now and afterwards, with the line that decides it.

use std::time::Duration;

use serde::Serialize;

use super::format::{part, percent, short_time};
use crate::doctor::config::{EffectiveValue, Value};
use crate::plan::comparison::Compared;
use crate::plan::deployment::{AWARE, Deployed, FACTOR, PERIOD, TIMEOUT, because};
use crate::plan::example_runs;
use crate::plan::rollout::How;
use crate::plan::tolerance::{Exact, Loss};
use crate::sim::experiment::rolling_update::What;

/// A row of the answer.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Row {
    pub key: &'static str,
    pub what: &'static str,
    pub now: Option<String>,
    pub after: Option<String>,
    pub is_worse: bool,
    /// The line of the new file that decides it, if one does.
    pub line: Option<usize>,
    /// What that line says, or which default holds.
    pub because: String,
    /// A run that shows it, as the query of a link to the simulator.
    pub watch: Option<String>,
}

impl Row {
    /// Whether the change does nothing to it.
    pub(crate) fn is_same(&self) -> bool {
        let is_none = self.key == "moved" && self.after.as_deref() == Some("none");
        !self.is_worse && (self.now == self.after || self.after.is_none() || is_none)
    }
}

/// How many ingesters or zones may be lost, as a number that grows with the spare.
pub(crate) fn rank(spare: Option<usize>, side: &Deployed) -> usize {
    match spare {
        None => 0,
        Some(0) => 1,
        // A zone is more than an ingester.
        Some(spare) => 2 * spare + usize::from(side.is_zoned()),
    }
}

fn spare(spare: Option<usize>, side: &Deployed, requests: &str) -> String {
    match spare {
        None => format!("none: {requests} fail"),
        Some(0) => "none".to_owned(),
        Some(1) if side.is_zoned() => "a whole zone".to_owned(),
        Some(zones) if side.is_zoned() => format!("{zones} zones"),
        Some(ingesters) => ingesters.to_string(),
    }
}

/// What fails, in words: `all queries, half of the streams`.
pub(crate) fn fails(Loss { streams, queries }: Loss) -> Option<String> {
    let queries = queries.then(|| "all queries".to_owned());
    let parts = Vec::from_iter(queries.into_iter().chain((streams > 0.0).then(|| part(streams, "streams"))));
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// What a lost zone breaks; nothing if the file doesn't say where pods run.
pub(crate) fn without_zone(ring: &Exact, side: &Deployed) -> Option<Loss> {
    let zone = side.sets().flat_map(|set| &set.zones).next().filter(|_| side.is_zoned())?;
    Some(ring.without(|_, own| own == zone))
}

/// All rows, in a fixed order.
pub(crate) fn rows(compared: &Compared) -> Vec<Row> {
    let all = [losses(compared), rollout(compared), loads(compared), vec![noticed(compared)]];
    all.into_iter().flatten().collect()
}

fn row(
    key: &'static str,
    what: &'static str,
    values: (Option<String>, Option<String>),
    cause: Option<&EffectiveValue>,
) -> Row {
    let (line, because) = cause.map(because).unwrap_or_default();
    Row { key, what, now: values.0, after: values.1, is_worse: false, line, because, watch: None }
}

/// How long entries of removed ingesters matter.
const UNTIL: &str = " until you forget the removed ingesters";

fn losses(compared: &Compared) -> Vec<Row> {
    let (now, new) = (compared.now(), &compared.new);
    let cause = if new.is_silent() { new.get(TIMEOUT) } else { compared.decides_losses() };
    let of = |key, what, requests: &str, count: fn(&Exact) -> Option<usize>| {
        let (before, after) = (count(&compared.before), count(compared.right_after()));
        let text = |count, ring: &Exact, side| match ring.without(|_, _| false).streams {
            0.99.. => spare(count, side, requests),
            _ if requests == "pushes" => spare(count, side, "some pushes"),
            _ => spare(count, side, requests),
        };
        let then = text(after, compared.right_after(), new);
        let until = if after.is_none() && compared.left.is_some() { UNTIL } else { "" };
        let first = compared.old.as_ref().map(|old| text(before, &compared.before, old));
        let values = (first, Some(then + until));
        let is_worse = rank(after, new) < rank(before, now);
        let watch = after.and_then(|spare| example_runs::losing(new, spare + 1));
        Row { is_worse, watch, ..row(key, what, values, cause) }
    };
    let zone = |ring: &Exact, side: &Deployed| match without_zone(ring, side) {
        Some(loss) => fails(loss).unwrap_or_else(|| "nothing".to_owned()),
        None => "depends on where pods run".to_owned(),
    };
    let is_fine =
        |ring: &Exact, side: &Deployed| without_zone(ring, side).is_some_and(|loss| fails(loss).is_none());
    let values = (
        compared.old.as_ref().map(|old| zone(&compared.before, old)),
        Some(zone(compared.right_after(), new)),
    );
    let is_worse = is_fine(&compared.before, now) && !is_fine(compared.right_after(), new);
    vec![
        of("lose_pushes", "Ingesters you may lose for pushes", "pushes", Exact::spare_of_pushes),
        of("lose_queries", "Ingesters you may lose for queries", "queries", Exact::spare_of_queries),
        Row {
            is_worse,
            watch: example_runs::zone(new),
            ..row("lose_zone", "What a lost zone breaks", values, cause)
        },
    ]
}

fn rollout(compared: &Compared) -> Vec<Row> {
    let updates = compared.new.updates();
    let cause = updates.map(|updates| match compared.upgrade.how {
        How::Rolling if compared.new.has_sets_of_zones() && !updates.operator.is_given() => &updates.strategy,
        How::Rolling if compared.new.has_sets_of_zones() => &updates.operator,
        _ => &updates.strategy,
    });
    let cause = match compared.upgrade.how {
        How::Stay if compared.upgrade.counts.0 != compared.upgrade.counts.1 => {
            compared.decides(&[compared.replicas()])
        }
        How::Stay => None,
        How::Replaced => compared.decides(&[AWARE, "deploymentMode"]),
        _ => cause.filter(|cause| !cause.key.is_empty()),
    };
    let simulated = compared.simulated.as_ref();
    let lasts = match compared.upgrade.how {
        How::ByHand => Some("until you delete the pods".to_owned()),
        _ => simulated.map(|run| {
            let time = short_time(run.outcome.lasts.as_secs());
            if run.outcome.finished { time } else { format!("not done after {time}") }
        }),
    };
    let failing = simulated.map(|run| {
        let of = |what, things| {
            let (time, share) = (run.outcome.fails_for(what).as_secs(), share(compared, what));
            (share > 0.0).then(|| format!("{}: {}", short_time(time), part(share, things)))
        };
        let parts = [of(What::Queries, "queries"), of(What::Pushes, "streams")];
        let parts = Vec::from_iter(parts.into_iter().flatten());
        if parts.is_empty() { "nothing".to_owned() } else { parts.join("; ") }
    });
    let failing = match compared.upgrade.how {
        How::Replaced if compared.after.spare_of_pushes().is_none() => {
            Some("all pushes, from then on".to_owned())
        }
        How::Replaced => Some("pushes, until the new ingesters run".to_owned()),
        _ if failing.is_none() && compared.left.is_some() => {
            fails(compared.right_after().without(|_, _| false)).map(|fails| fails + UNTIL)
        }
        _ if failing.as_deref() == Some("nothing") => {
            let at_start = fails_at_start(compared).and_then(fails);
            Some(at_start.map_or_else(|| "nothing".to_owned(), |fails| format!("at the start: {fails}")))
        }
        _ => failing,
    };
    let watch = simulated.and_then(|run| run.watch.clone());
    let is_worse = failing.as_ref().is_some_and(|failing| failing != "nothing");
    let is_stuck = simulated.is_some_and(|run| !run.outcome.finished);
    vec![
        Row {
            is_worse: is_stuck,
            watch: watch.clone(),
            ..row("rollout", "Duration of the rollout", (None, lasts), cause)
        },
        Row { is_worse, watch, ..row("failing", "Failing during the rollout", (None, failing), cause) },
    ]
}

/// The largest share of these requests that fails for some time in the simulated upgrade.
pub(crate) fn share(compared: &Compared, what: What) -> f64 {
    let failing = compared.simulated.iter().flat_map(|run| &run.outcome.failing);
    let long = failing.filter(|one| one.what == what);
    let most = long.map(|one| one.share).fold(0.0, f64::max);
    let exact = compared.during(&compared.new);
    match what {
        // In the first second of an outage and in the last one, some requests are still answered.
        _ if most > 0.9 => 1.0,
        What::Queries if exact.queries && most > 0.5 => 1.0,
        // A run has only some streams.
        What::Pushes if most > 0.0 && exact.streams > 0.0 => exact.streams,
        _ => most,
    }
}

/// What fails only until all distributors and queriers have the new replication factor, or know of zones.
pub(crate) fn fails_at_start(compared: &Compared) -> Option<Loss> {
    let (old, new) = (compared.old.as_ref()?, &compared.new);
    let value = |side: &Deployed, key| side.get(key).map(|known| known.value.clone());
    let is_new = [FACTOR, AWARE].into_iter().any(|key| value(old, key) != value(new, key));
    let restarts = matches!(compared.upgrade.how, How::Rolling | How::Operator);
    let loss = Some(compared.during(old)).filter(|loss| restarts && is_new && fails(*loss).is_some())?;
    fails(compared.during(new)).is_none().then_some(loss)
}

fn loads(compared: &Compared) -> Vec<Row> {
    let (before, after) = (compared.before.busiest(), compared.after.busiest());
    let text = |share: f64| match compared.settings.number("megabytes") {
        Some(megabytes) => format!("{:.1}\u{202f}MB/s", megabytes * share),
        None => format!("{} of all logs", percent(share)),
    };
    let moved = compared.after.moved_from(&compared.before);
    let cause = compared.decides(&[compared.replicas(), FACTOR]);
    let is_same = compared.old.is_none() || moved < 0.005;
    let moved = if is_same { "none".to_owned() } else { percent(moved) };
    let now = compared.old.as_ref().map(|_| text(before));
    let mut other = row("moved", "New logs that go to other ingesters", (None, Some(moved)), cause);
    if !is_same && compared.draws_again && compared.upgrade.counts.0 == compared.upgrade.counts.1 {
        (other.line, other.because) = (None, "new tokens after the restart".to_owned());
    }
    vec![
        other,
        Row {
            is_worse: after > before * MORE,
            ..row("load", "Load on the busiest ingester", (now, Some(text(after))), cause)
        },
    ]
}

/// From this factor on, more load is worth a warning. Random tokens alone make a tenth of difference.
pub(crate) const MORE: f64 = 1.25;

/// How long a healthy ingester may go without a heartbeat, if that is less than two of them.
pub(crate) fn one_late_heartbeat(side: &Deployed) -> Option<Duration> {
    let period = side.options.lifecycler.heartbeat_period.0;
    pause(side).filter(|pause| *pause < period * 2)
}

/// For how long an ingester may hang before the others count it as dead.
pub(crate) fn pause(side: &Deployed) -> Option<Duration> {
    let span = |key| match side.get(key)?.value {
        Value::Span(span) => Some(span),
        _ => None,
    };
    let (period, timeout) = (span(PERIOD)?, span(TIMEOUT)?);
    (!period.is_zero()).then(|| timeout.saturating_sub(period))
}

fn noticed(compared: &Compared) -> Row {
    let text = |side: &Deployed| {
        let timeout = side.options.lifecycler.heartbeat_timeout.0.as_secs();
        short_time(timeout)
    };
    let (now, new) = (compared.now(), &compared.new);
    let is_worse = one_late_heartbeat(new).is_some() && one_late_heartbeat(now).is_none();
    let values = (compared.old.as_ref().map(text), Some(text(new)));
    let timeout = new.options.lifecycler.heartbeat_timeout.0;
    Row {
        is_worse,
        watch: example_runs::noticed(new, timeout),
        ..row("noticed", "A dead ingester is noticed after", values, new.get(TIMEOUT))
    }
}
