//! What fails when a whole zone goes down.

use super::store_outage::CHARTED;
use crate::loki::odds::streams_refused;
use crate::whatif::counting::combinations::{bits, ways};
use crate::whatif::counting::loss_cases::{Case, cases, told};
use crate::whatif::counting::multi_stream_pushes::{OFTEN, STREAMS, any_of, often};
use crate::whatif::counting::replica_sets::{Holders, TOKENS};
use crate::whatif::counting::zone_sizes;
use crate::whatif::counting::zone_sizes::{SIZES, ZONES};
use crate::whatif::example_runs::Cluster;
use crate::whatif::{Answer, Asked, COPIES, Choice, Estimate, Knob, Point, Question, Unit};

pub(crate) static ZONE: Question = Question {
    name: "lose-a-zone",
    title: "a zone goes down?",
    knobs: &[
        Knob::new("ingesters", "ingesters", Choice::Number(3, 60), "9").offering(&["3", "6", "9", "30"]),
        Knob::new("zone_awareness", "zone awareness", Choice::OneOf(&["on", "off"]), "on"),
        Knob::new(ZONES.name, "zones", Choice::Number(2, 7), "3").offering(&["2", "3"]),
        Knob::new("more", "plus pods lost in other zones", Choice::Number(0, 2), "0")
            .offering(&["0", "1", "2"]),
        STREAMS,
        SIZES,
    ],
    runs: 0,
    jobs: |asked| zone_sizes::sizes(asked).map(|_| Vec::new()),
    conclude: |asked, _| lose_a_zone(asked),
};

fn lose_a_zone(asked: &Asked) -> Answer {
    let (ingesters, streams) = (asked.number("ingesters"), asked.number(STREAMS.name));
    let aware = asked.text("zone_awareness") == "on";
    // Invalid sizes were refused before.
    let sizes = zone_sizes::sizes(asked).unwrap_or_default();
    let holders = Holders::drawn(ingesters, COPIES, &sizes, aware, asked.seed);
    let zone_of = zone_sizes::dealt(&sizes);
    let (zone, others): (Vec<_>, Vec<_>) = (0..ingesters).partition(|one| zone_of[*one] == 0);
    let zone = bits(&zone);
    let lose = |number: usize| {
        let more = number.min(others.len());
        let (elsewhere, _) = ways(&others, more, usize::MAX, 0, asked.seed);
        let losses = Vec::from_iter(elsewhere.iter().map(|lost| (lost | zone, holders.refused(lost | zone))));
        let cases = |streams: usize| {
            let failing = |refused| if streams == 1 { refused } else { any_of(streams, refused) };
            cases(&holders, losses.iter().map(|(lost, refused)| (*lost, failing(*refused))))
        };
        let mean = |measure: &dyn Fn(u128, f64) -> f64| {
            let all = losses.iter().map(|(lost, refused)| measure(*lost, *refused));
            Estimate::exact(all.sum::<f64>() / losses.len().max(1) as f64)
        };
        // Without zone awareness, a zone is just some ingesters, and the mean over all rings can be counted.
        let stream = match aware {
            true => mean(&|_, refused| refused),
            false => Estimate::exact(streams_refused(ingesters, zone.count_ones() as usize + more, COPIES)),
        };
        let mut found = cases(streams);
        let push = match &mut found[..] {
            [only] if aware => only.pushes,
            all => {
                let push = if streams == 1 { stream } else { mean(&|_, refused| any_of(streams, refused)) };
                all.iter_mut().for_each(|case| (case.pushes, case.is_mean) = (push, true));
                push
            }
        };
        let many = cases(OFTEN).last().map_or(0.0, |worst| worst.pushes.value);
        let metrics = vec![
            ("streams_failed", stream),
            ("pushes_failed", push),
            ("queries_failed", mean(&|lost, _| f64::from(u8::from(holders.queries_fail(lost))))),
        ];
        (Point { at: number.to_string(), metrics }, found, many)
    };
    let (points, told_of): (Vec<_>, Vec<_>) =
        (0..=2).map(lose).map(|(point, cases, many)| (point, (cases, many))).unzip();
    let marked = asked.number("more");
    let (here, many) = &told_of[marked];
    let then = match marked {
        0 => String::new(),
        1 => " and one more pod".to_owned(),
        more => format!(" and {more} more pods"),
    };
    let mut headline = told(&format!("Lose a zone{then}"), here, marked, streams);
    let breaks = |cases: &[Case]| cases.iter().any(|case| case.queries_fail);
    if !breaks(here) && told_of.get(marked + 1).is_some_and(|(next, _)| breaks(next)) {
        headline += " Lose one more pod, and every query for recent logs fails.";
    }
    let mut detail = match (aware, sizes.len()) {
        (true, 2) => "With zone awareness, a stream has only 1 copy in each zone. Pushes need 2, so both zones have to work; \
                      queries need one of them."
            .to_owned(),
        (true, zones) => format!(
            "With zone awareness, the {COPIES} copies of a stream are in {COPIES}{} zones, and a whole zone counts as one loss.",
            if zones > COPIES { " different" } else { "" }
        ),
        (false, _) => "Without zone awareness, 2 copies of a stream may be in one zone, and each ingester in a lost zone counts as a separate loss."
            .to_owned(),
    };
    if let (Some(all), Some(first)) = (zone_sizes::unequal(&sizes), sizes.first()) {
        let is_only = sizes.iter().filter(|size| *size == first).count() == 1;
        let one = if is_only { "the one" } else { "one" };
        detail += &format!(" The zones have {all} ingesters; {one} with {first} goes down.");
    }
    if streams == 1 {
        detail += &often(*many, here.last().map_or(0.0, |worst| worst.pushes.value), None);
    }
    let cluster = Cluster {
        ingesters,
        replication_factor: COPIES,
        zones: asked.number(ZONES.name),
        is_aware: aware,
        streams_per_push: streams,
    };
    let lost = std::iter::once("zone:zone-0".to_owned()).chain((1..=marked).map(|pod| format!("loki-{pod}")));
    // The simulator spreads ingesters evenly.
    let can_be_run = asked.text(SIZES.name).is_empty();
    Answer {
        headline,
        detail,
        method: format!("Exact: every choice of the other pods, on a ring with {TOKENS} random tokens each"),
        axis: "more",
        axis_words: "pods lost in other zones",
        points,
        marked,
        charted: CHARTED,
        grid: None,
        unit: Unit::Share,
        link: can_be_run.then(|| cluster.losing("A zone goes down", &Vec::from_iter(lost))).flatten(),
    }
}
