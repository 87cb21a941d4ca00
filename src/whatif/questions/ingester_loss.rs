//! What fails when ingesters are lost, one by one.

use std::sync::Arc;

use super::store_outage::CHARTED;
use crate::base::text::{are, plain_plural, short_list};
use crate::cluster::endpoints::ring::RingPage;
use crate::dskit::ring::{ShownState, query_quorum, query_spare_zones};
use crate::loki::odds::streams_refused_of;
use crate::whatif::counting::combinations::{bits, by_zone, ways};
use crate::whatif::counting::loss_cases::{Case, cases, when};
use crate::whatif::counting::multi_stream_pushes::{OFTEN, STREAMS, any_of, often};
use crate::whatif::counting::replica_sets::{Holders, TOKENS, none_left};
use crate::whatif::counting::zone_sizes::{SIZES, ZONES};
use crate::whatif::counting::{loss_cases, zone_sizes};
use crate::whatif::example_runs::Cluster;
use crate::whatif::{Answer, Asked, Choice, Estimate, Knob, Point, Question, Unit, WhatifError};

/// The end of the axis.
const MOST_LOST: usize = 10;
/// If there are more ways to lose them than this, times parts of the ring, some are sampled.
const MOST_WORK: usize = 8_000_000;
/// The same limit for the ring of a page, whose worst loss is named while a reader waits.
const MOST_WAYS: usize = 1_000_000;
/// The most names in a sentence.
const MOST_NAMES: usize = 4;
/// The metrics if zones count: losses in the same zone are no more than one, so the chart is about the others.
const APART: &[(&str, &str)] =
    &[("queries_failed_apart", "failed queries"), ("pushes_failed_apart", "failed pushes")];

pub(crate) static INGESTERS: Question = Question {
    name: "lose-ingesters",
    title: "I lose ingesters?",
    knobs: &[
        Knob::new("ingesters", "ingesters", Choice::Number(1, 100), "10"),
        Knob::new("lost", "lost", Choice::Number(0, MOST_LOST), "2"),
        Knob::new("replication_factor", "replication factor", Choice::Number(1, 7), "3")
            .offering(&["1", "3", "5"]),
        ZONES,
        STREAMS,
        Knob::new("which", "exactly these ingesters", Choice::Text { offers: Vec::new }, ""),
        SIZES,
    ],
    runs: 0,
    jobs: |asked| chosen(asked).and_then(|_| zone_sizes::sizes(asked)).map(|_| Vec::new()),
    conclude: |asked, _| lose_ingesters(asked),
};

/// The names of the ingesters: those of the page, or those of the run to watch.
fn names(asked: &Asked) -> Vec<String> {
    match &asked.ring {
        Some(page) => page.desc.ingesters.keys().map(ToString::to_string).collect(),
        None => (0..asked.number("ingesters")).map(|one| format!("loki-{one}")).collect(),
    }
}

/// The ingesters to lose, if the question names them: in full, or by the end of their names.
fn chosen(asked: &Asked) -> Result<Vec<usize>, WhatifError> {
    let names = names(asked);
    let mut chosen = Vec::new();
    for wanted in asked.text("which").split(',').map(str::trim).filter(|wanted| !wanted.is_empty()) {
        let ending = format!("-{wanted}");
        let mut ends = (0..names.len()).filter(|place| names[*place].ends_with(&ending));
        let only = ends.next().filter(|_| ends.next().is_none());
        let found =
            names.iter().position(|name| name == wanted).or(only).ok_or_else(|| WhatifError::Ingester {
                name: wanted.chars().take(40).collect(),
                known: match (&asked.ring, names.len() - 1) {
                    (None, last @ 1..) => format!("0\u{2013}{last} or loki-0\u{2026}loki-{last}"),
                    _ => short_list(&names, 2 * MOST_NAMES),
                },
            })?;
        if !chosen.contains(&found) {
            chosen.push(found);
        }
    }
    Ok(chosen)
}

/// What comes of losing so many ingesters.
struct Loss {
    point: Point,
    cases: Vec<Case>,
    /// The share of failed pushes with [`OFTEN`] streams, at worst; only for the loss that the headline is about.
    often: f64,
    /// The same without zone awareness, if the ring of a page leaves that open.
    unaware: Option<Case>,
    /// The loss that stops the most pushes.
    worst: u128,
    /// Whether every way to lose so many was tried.
    is_complete: bool,
}

fn lose_ingesters(asked: &Asked) -> Answer {
    let (copies, ingesters) = (asked.number("replication_factor"), asked.number("ingesters"));
    let (streams, is_aware) = (asked.number(STREAMS.name), asked.number(ZONES.name) > 1);
    // Invalid sizes and unknown names were refused before.
    let (sizes, chosen) = (zone_sizes::sizes(asked).unwrap_or_default(), chosen(asked).unwrap_or_default());
    let holders = match &asked.ring {
        Some(page) => Holders::of_page(page, copies, is_aware),
        None => Holders::drawn(ingesters, copies, &sizes, is_aware, asked.seed),
    };
    let unaware = asked.ring.as_ref().filter(|_| is_aware).map(|page| Holders::of_page(page, copies, false));
    let up = holders.up();
    let most = if chosen.is_empty() { MOST_LOST.min(up.len()) } else { chosen.len() };
    let marked = if chosen.is_empty() { asked.number("lost").min(most) } else { most };
    let any = asked.ring.is_none() && chosen.is_empty();
    let drawn = (MOST_WORK / holders.copies.len().max(1)).max(200);
    let lose = |lost: usize| {
        let (ways, is_complete) = match chosen.get(..lost) {
            Some(first) if !chosen.is_empty() => (vec![bits(first)], true),
            _ => ways(&up, lost, if any { drawn } else { MOST_WAYS }, drawn, asked.seed),
        };
        let without = Vec::from_iter(ways.iter().map(|lost| holders.without(*lost)));
        let estimate = |samples: &mut dyn Iterator<Item = f64>| {
            let mean = Estimate::mean(&Vec::from_iter(samples));
            if is_complete { Estimate::exact(mean.value) } else { mean }
        };
        let (stream, none_left) = if any {
            // The mean over all losses is the same for every ring, so it needs no drawing.
            let none_left = none_left(ingesters, lost, holders.held());
            let refused = streams_refused_of(ingesters, lost, holders.held(), copies);
            (Estimate::exact(refused), Estimate::exact(none_left))
        } else {
            let refused = estimate(&mut without.iter().map(|(refused, _)| *refused));
            (refused, estimate(&mut without.iter().map(|(_, gone)| *gone)))
        };
        let failing = |streams: usize, refused: f64| match streams {
            1 => refused,
            _ => any_of(streams, refused),
        };
        let push = match streams {
            1 => stream,
            _ => estimate(&mut without.iter().map(|(refused, _)| any_of(streams, *refused))),
        };
        let rare = if is_complete { Vec::new() } else { by_zone(&up, lost, &holders.zones) };
        let cases = |streams: usize| {
            let tried = ways.iter().zip(&without).map(|(lost, (refused, _))| (*lost, *refused));
            let rare = rare.iter().map(|lost| (*lost, holders.refused(*lost)));
            cases(&holders, tried.chain(rare).map(|(lost, refused)| (lost, failing(streams, refused))))
        };
        let mut found = cases(streams);
        if let [only] = &mut found[..]
            && holders.zones.is_empty()
        {
            (only.pushes, only.is_mean) = (Estimate::exact(push.value), any || ways.len() > 1);
        }
        let worst =
            (0..ways.len()).fold(0, |worst, way| if without[way].0 > without[worst].0 { way } else { worst });
        let queries = ways.iter().map(|lost| f64::from(u8::from(holders.queries_fail(*lost))));
        let mut metrics = vec![
            ("streams_failed", stream),
            ("pushes_failed", push),
            ("queries_failed", estimate(&mut queries.into_iter())),
            ("streams_failed_worst", Estimate::exact(without[worst].0)),
            ("streams_without_any_copy", none_left),
        ];
        if let Some(worst) = found.last().filter(|_| !holders.zones.is_empty()) {
            let queries = Estimate::exact(f64::from(u8::from(worst.queries_fail)));
            metrics.extend([("queries_failed_apart", queries), ("pushes_failed_apart", worst.pushes)]);
        }
        let is_single = streams == 1 && lost == marked;
        let often = if is_single { cases(OFTEN).last().map_or(0.0, |worst| worst.pushes.value) } else { 0.0 };
        let unaware = unaware.as_ref().filter(|_| lost == marked).and_then(|unaware| {
            let refused = |lost: &u128| (*lost, failing(streams, unaware.refused(*lost)));
            loss_cases::cases(unaware, ways.iter().map(refused)).pop()
        });
        Loss {
            point: Point { at: lost.to_string(), metrics },
            cases: found,
            often,
            unaware,
            worst: ways[worst],
            is_complete,
        }
    };
    let losses = Vec::from_iter((0..=most).map(lose));
    let here = &losses[marked];
    let names = names(asked);
    let named =
        |places: &[usize]| short_list(&Vec::from_iter(places.iter().map(|place| &names[*place])), MOST_NAMES);
    let mut headline = headline(&holders, &here.cases, marked, streams, &named(&chosen));
    let mut detail = rules(&holders);
    let single = here.cases.last().map_or(0.0, |worst| worst.pushes.value);
    let they_are = if marked == 1 { "the lost ingester is" } else { "the lost ingesters are" };
    detail += &often(here.often, single, when(&here.cases, here.cases.len() - 1, marked, they_are));
    if let Some(page) = &asked.ring {
        headline = on_page(page, &holders, &losses[0].cases, marked, streams, &headline);
        let first = up.iter().find(|one| {
            let lost = 1 << **one;
            holders.refused(lost) > holders.refused(0)
                || holders.queries_fail(lost) && !holders.queries_fail(0)
        });
        if let Some(first) = first.filter(|_| chosen.is_empty()) {
            let more = if losses[0].cases.iter().all(Case::is_fine) { "" } else { "more " };
            headline += &format!(" Losing {} alone is enough to make {more}requests fail.", names[*first]);
        }
        let share = here.point.get("streams_failed_worst");
        if chosen.is_empty() && marked > 0 && share > 0.0 {
            let lost = Vec::from_iter(up.iter().copied().filter(|one| here.worst >> one & 1 == 1));
            let worst = if here.is_complete { "The worst loss" } else { "The worst loss found" };
            let refused = loss_cases::refused(Estimate::exact(share), 1);
            detail += &format!(" {worst} is {}: {refused}.", named(&lost));
        }
        let unaware = here.unaware.map(|case| case.says(streams));
        let is_open =
            !matches!((&here.cases[..], &unaware), ([only], Some(other)) if only.says(streams) == *other);
        if let Some(unaware) = unaware.filter(|_| is_open) {
            detail += &format!(
                " This assumes that zone awareness is on, because the ingesters have zones. Without it (zones=0), {unaware}"
            );
        }
        detail += &leaving(page, &chosen);
    }
    let is_exact = losses.iter().all(|loss| loss.is_complete) || any && streams == 1 && !is_aware;
    let ways = match (chosen.is_empty(), is_exact) {
        (false, _) => "exactly this loss",
        (true, true) => "every way to lose them",
        (true, false) => "thousands of ways to lose them",
    };
    let ring = match &asked.ring {
        Some(_) => "the ring of the page".to_owned(),
        None => format!("a ring with {TOKENS} random tokens each"),
    };
    // The first ones are in different zones, which is the loss that the headline warns of.
    let pods = if chosen.is_empty() { Vec::from_iter(0..marked) } else { chosen };
    let pods = Vec::from_iter(pods.iter().map(|pod| format!("loki-{pod}")));
    let cluster = Cluster {
        ingesters,
        replication_factor: copies,
        zones: asked.number(ZONES.name),
        is_aware,
        streams_per_push: streams,
    };
    let title = format!("Losing {marked} of {ingesters} ingesters");
    // The simulator spreads ingesters evenly.
    let can_be_run = asked.ring.is_none() && asked.text(SIZES.name).is_empty();
    Answer {
        headline,
        detail,
        method: format!("{}: {ways}, on {ring}", if is_exact { "Exact" } else { "Sampled" }),
        axis: "lost",
        axis_words: if is_aware { "ingesters lost, in different zones" } else { "ingesters lost" },
        points: losses.into_iter().map(|loss| loss.point).collect(),
        marked,
        charted: if is_aware { APART } else { CHARTED },
        grid: None,
        unit: Unit::Share,
        link: can_be_run.then(|| cluster.losing(&title, &pods)).flatten(),
    }
}

fn headline(holders: &Holders, cases: &[Case], lost: usize, streams: usize, names: &str) -> String {
    let (held, needed, ingesters) = (holders.held(), holders.needed(), holders.ingesters);
    if held < needed {
        let holding = match holders.zones.len() {
            0 => plain_plural(ingesters, "ingester"),
            zones => plain_plural(zones, "zone"),
        };
        return format!(
            "Every push fails, even if no ingester is lost: replication factor {} needs {needed} copies, and {holding} \
             can only hold {held}.",
            holders.replication_factor
        );
    }
    let lose = match (lost, ingesters) {
        (0, _) => return "If no ingester is lost, nothing fails.".to_owned(),
        _ if !names.is_empty() => format!("Lose {names}"),
        _ if holders.down | holders.closed > 0 => format!("Lose {lost} more"),
        (1, 1) => "Lose the only ingester".to_owned(),
        (2, 2) => "Lose both ingesters".to_owned(),
        (lost, all) if lost == all => format!("Lose all {all} ingesters"),
        _ => format!("Lose {lost} of {ingesters} ingesters"),
    };
    loss_cases::told(&lose, cases, lost, streams)
}

/// What queries and pushes tolerate.
fn rules(holders: &Holders) -> String {
    let (held, needed, ingesters) = (holders.held(), holders.needed(), holders.ingesters);
    let asked = query_quorum(ingesters, holders.replication_factor);
    let (every, only, may) = match holders.zones.len() {
        0 => ("ingester", "only ", ingesters.checked_sub(asked)),
        zones => ("zone", "", Some(query_spare_zones(zones, holders.replication_factor))),
    };
    let asks = match may {
        None => format!(
            "A query for recent logs needs {asked} ingesters, but there {} only {ingesters}.",
            are(ingesters)
        ),
        Some(0) => format!("A query for recent logs asks every {every}, and needs them all."),
        Some(may) => {
            format!("A query for recent logs asks every {every}, and tolerates the loss of {only}{may}.")
        }
    };
    match held.checked_sub(needed) {
        // The headline says it.
        None => asks,
        Some(0) => {
            format!("{asks} Pushes to a stream fail as soon as one of its copies is on a lost ingester.")
        }
        Some(may) => format!(
            "{asks} Pushes to a stream fail when more than {may} of its {held} copies are on lost ingesters."
        ),
    }
}

/// A headline about the ring of a page, which begins with the ingesters that aren't ACTIVE.
fn on_page(
    page: &RingPage,
    holders: &Holders,
    now: &[Case],
    lost: usize,
    streams: usize,
    headline: &str,
) -> String {
    let states = page.desc.ingesters.keys().map(|id| page.shown_state(id));
    let states = Vec::from_iter(states.filter(|state| *state != ShownState::ACTIVE));
    let Some(first) = states.first() else { return headline.to_owned() };
    let are = match states.iter().all(|state| state == first) {
        true => format!("{} {first}", are(states.len())),
        false => "aren\u{2019}t ACTIVE".to_owned(),
    };
    let fails = now.iter().find(|now| !now.is_fine());
    let fails = fails.map_or_else(|| ".".to_owned(), |now| format!(", and {}", now.says(streams)));
    let then = if lost > 0 { format!(" {headline}") } else { String::new() };
    format!("{} of your {} ingesters {are}{fails}{then}", states.len(), holders.ingesters)
}

/// What is assumed of ingesters that are LEAVING, and what shows whether it is so.
fn leaving(page: &RingPage, chosen: &[usize]) -> String {
    let is_leaving = |(place, id): &(usize, &Arc<str>)| {
        page.shown_state(id) == ShownState::LEAVING && !chosen.contains(place)
    };
    let leaving = page.desc.ingesters.keys().enumerate().filter(is_leaving);
    match &Vec::from_iter(leaving.map(|(_, id)| id))[..] {
        [] => String::new(),
        [one] => format!(
            " {one} is LEAVING: this assumes that it still flushes its logs and answers queries. If `kubectl get pods` shows that \
             it has stopped, it is lost as well: run this again with which={one}."
        ),
        many => format!(
            " {} are LEAVING: this assumes that they still flush their logs and answer queries. If `kubectl get pods` shows that \
             they have stopped, they are lost as well: run this again with which={}.",
            short_list(many, MOST_NAMES),
            Vec::from_iter(many.iter().map(|id| &***id)).join(",")
        ),
    }
}
