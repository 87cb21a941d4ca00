//! The `lose-a-zone` question: what fails when a whole zone goes down.

use ringside_change::event::Event;
use ringside_engine::base::text::join_sentences;
use ringside_engine::loki::odds::failed_push_fraction;

use super::store_outage::FAILURE_SHARE_METRICS;
use crate::counting::combinations::{loss_combinations, to_bit_set};
use crate::counting::loss_cases::{LossCase, describe_cases, group_into_cases};
use crate::counting::multi_stream_pushes::{
    STREAMS_PER_PUSH, TYPICAL_STREAM_COUNT, probability_of_any, push_failure_share, typical_push_note,
};
use crate::counting::replica_sets::{ReplicaMap, TOKENS_PER_INGESTER};
use crate::counting::zone_sizes;
use crate::counting::zone_sizes::{ZONE_SIZES, ZONES};
use crate::example_runs::{Victim, loss_link};
use crate::notes::{AnswerNote, describe_lost_lines, loses_every_copy};
use crate::parameter::{FACTOR, STORAGE};
use crate::supplement::Supplement;
use crate::{AllowedValues, ChartUnit, DataPoint, Estimate, Parameter, Question, WhatIfAnswer, WhatIfQuery};

pub(crate) static LOSE_A_ZONE: Question = Question {
    name: "lose-a-zone",
    title: "a zone goes down?",
    knobs: &[
        Parameter::new("ingesters", "ingesters", AllowedValues::Number(2, 100), "9")
            .with_suggestions(&["3", "6", "9", "12", "30"]),
        Parameter::new("zone_awareness", "zone awareness", AllowedValues::OneOf(&["off", "on"]), "on"),
        Parameter::new(ZONES.name, "zones", AllowedValues::Number(2, 7), "3")
            .with_suggestions(&["2", "3", "4", "5"]),
        Parameter::new("more", "plus pods lost in other zones", AllowedValues::Number(0, 2), "0")
            .with_suggestions(&["0", "1", "2"]),
        STREAMS_PER_PUSH,
        ZONE_SIZES,
        FACTOR,
        STORAGE,
    ],
    runs: 0,
    supplement,
    create_jobs: |query| zone_sizes::parse_zone_sizes(query).map(|_| Vec::new()),
    build_answer: |query, _| build_answer(query),
};

fn build_answer(query: &WhatIfQuery) -> WhatIfAnswer {
    let (ingester_count, stream_count) =
        (query.number_value("ingesters"), query.number_value(STREAMS_PER_PUSH.name));
    let is_zone_aware = query.text_value("zone_awareness") == "on";
    // `create_jobs` has already rejected invalid zone sizes.
    let sizes = zone_sizes::parse_zone_sizes(query).unwrap_or_default();
    let replica_map = ReplicaMap::random(
        ingester_count,
        query.number_value(FACTOR.name),
        &sizes,
        is_zone_aware,
        query.seed,
    );
    let (points, outcomes): (Vec<_>, Vec<_>) = (0..=2)
        .map(|extra_pods| evaluate_loss(query, &replica_map, &sizes, is_zone_aware, extra_pods))
        .unzip();
    let extra_lost_pods = query.number_value("more");
    let (selected_cases, typical_failure_rate) = &outcomes[extra_lost_pods];
    let extra_clause = match extra_lost_pods {
        0 => String::new(),
        1 => " and one more pod".to_owned(),
        count => format!(" and {count} more pods"),
    };
    let opening =
        format!("Lose a zone{extra_clause}{}", if is_zone_aware { "" } else { " without zone awareness" });
    let (mut headline, milder_cases) =
        describe_cases(&opening, selected_cases, extra_lost_pods, stream_count);
    let breaks_queries = |cases: &[LossCase]| cases.iter().any(|case| case.queries_fail);
    if !breaks_queries(selected_cases)
        && outcomes.get(extra_lost_pods + 1).is_some_and(|(next, _)| breaks_queries(next))
    {
        headline += " Lose one more pod, and every query for recent logs fails.";
    }
    // Without zone awareness, nothing in Loki or the chart keeps the ingesters in different zones.
    if !is_zone_aware && !breaks_queries(selected_cases) {
        headline.insert_str(0, &format!("Only if the ingesters run in {} different zones: ", sizes.len()));
    }
    let rule = match replica_map.replicas_per_stream() {
        1 => "A stream has only 1 copy.".to_owned(),
        _ if !is_zone_aware => {
            "A stream may have 2 copies in one zone, and each lost ingester counts as a loss.".into()
        }
        2 => "A stream has only 1 copy in each of 2 zones, and pushes need both.".into(),
        copies => format!(
            "The {copies} copies of a stream are in different zones, so a whole zone counts as one loss."
        ),
    };
    let sizes_note = zone_sizes::format_unequal_sizes(&sizes)
        .map(|list| format!("Of the zones with {list} ingesters, the first goes down."));
    let worst_rate = selected_cases.last().map_or(0.0, |worst| worst.failed_pushes.value);
    let typical_note = (stream_count == 1).then(|| typical_push_note(*typical_failure_rate, worst_rate));
    let note =
        [Some(milder_cases), sizes_note, typical_note].into_iter().flatten().find(|note| !note.is_empty());
    let detail = join_sentences([&*rule, &note.unwrap_or_default()]);
    let lost_targets = lost_targets(&sizes, extra_lost_pods);
    // The simulator spreads ingesters evenly over zones, so it can't reproduce custom zone sizes.
    let can_simulate = sizes == zone_sizes::even_zone_sizes(ingester_count, query.number_value(ZONES.name));
    WhatIfAnswer {
        headline,
        detail,
        method: format!(
            "Exact: every choice of the other pods, on a ring with {TOKENS_PER_INGESTER} random tokens each"
        ),
        axis: "more",
        axis_words: "pods lost in other zones",
        points,
        marked: extra_lost_pods,
        charted: FAILURE_SHARE_METRICS,
        grid: None,
        unit: ChartUnit::Share,
        link: can_simulate.then(|| loss_link(query, "A zone goes down", &lost_targets)).flatten(),
    }
}

fn supplement(query: &WhatIfQuery) -> Supplement {
    let sizes = zone_sizes::parse_zone_sizes(query).unwrap_or_default();
    let [count, factor, extra_pods] = ["ingesters", FACTOR.name, "more"].map(|name| query.number_value(name));
    let map =
        ReplicaMap::random(count, factor, &sizes, query.text_value("zone_awareness") == "on", query.seed);
    let zone_of = zone_sizes::assign_zones(&sizes);
    let (mut lost, others): (Vec<_>, Vec<_>) =
        (0..zone_of.len()).partition(|ingester| zone_of[*ingester] == 0);
    lost.extend(others.into_iter().take(extra_pods));
    let mut notes = describe_lost_lines(&map, to_bit_set(&lost), None, query.shape());
    let text =
        "In Loki’s Helm chart, all three can run in one cloud zone, unless each has a `nodeSelector`.".into();
    notes.push(AnswerNote { title: "Zones are only names", text });
    let mut supplement = Supplement::from(notes);
    supplement.rests_on_replay = loses_every_copy(&map, to_bit_set(&lost));
    if query.text_value(ZONE_SIZES.name).is_empty() {
        let event = Event::Death { zones: 1, pods: extra_pods };
        supplement.picture = query.render_run(event, "A zone goes down", &|view| view.render_pods());
    }
    supplement
}

/// What the linked simulation kills: the first zone, and `extra_pods` pods of other zones.
fn lost_targets(sizes: &[usize], extra_pods: usize) -> Vec<Victim> {
    let other_pods = zone_sizes::assign_zones(sizes).into_iter().enumerate().filter(|(_, zone)| *zone != 0);
    let extra_targets = other_pods.take(extra_pods).map(|(pod, _)| Victim::Ingester(pod));
    std::iter::once(Victim::Zone(0)).chain(extra_targets).collect()
}

/// Evaluates the loss of the first zone plus `requested_extra_pods` pods in other zones. Returns the chart’s
/// data point, the loss cases, and the worst share of failed pushes with `TYPICAL_STREAM_COUNT` streams.
fn evaluate_loss(
    query: &WhatIfQuery,
    replica_map: &ReplicaMap,
    sizes: &[usize],
    is_zone_aware: bool,
    requested_extra_pods: usize,
) -> (DataPoint, (Vec<LossCase>, f64)) {
    let (ingester_count, stream_count) =
        (query.number_value("ingesters"), query.number_value(STREAMS_PER_PUSH.name));
    let zone_of = zone_sizes::assign_zones(sizes);
    let (lost_zone, other_ingesters): (Vec<_>, Vec<_>) =
        (0..ingester_count).partition(|ingester| zone_of[*ingester] == 0);
    let lost_zone = to_bit_set(&lost_zone);
    let extra_pods = requested_extra_pods.min(other_ingesters.len());
    let (extra_losses, _) = loss_combinations(&other_ingesters, extra_pods, usize::MAX, 0, query.seed);
    let losses: Vec<_> = extra_losses
        .iter()
        .map(|lost| (lost | lost_zone, replica_map.unwritable_share(lost | lost_zone)))
        .collect();
    let cases_for = |stream_count: usize| {
        group_into_cases(
            replica_map,
            losses.iter().map(|(lost, unwritable)| (*lost, push_failure_share(stream_count, *unwritable))),
        )
    };
    let mean = |measure: &dyn Fn(u128, f64) -> f64| {
        let values = losses.iter().map(|(lost, unwritable)| measure(*lost, *unwritable));
        Estimate::exact(values.sum::<f64>() / losses.len().max(1) as f64)
    };
    // Without zone awareness, a zone is an arbitrary set of ingesters, so the mean over all rings has a
    // closed form.
    let failed_streams = if is_zone_aware {
        mean(&|_, unwritable| unwritable)
    } else {
        Estimate::exact(failed_push_fraction(
            ingester_count,
            lost_zone.count_ones() as usize + extra_pods,
            query.number_value(FACTOR.name),
        ))
    };
    let mut loss_cases = cases_for(stream_count);
    let failed_pushes = match &mut loss_cases[..] {
        [only_case] if is_zone_aware => only_case.failed_pushes,
        all_cases => {
            let failed_pushes = if stream_count == 1 {
                failed_streams
            } else {
                mean(&|_, unwritable| probability_of_any(stream_count, unwritable))
            };
            all_cases.iter_mut().for_each(|case| (case.failed_pushes, case.is_mean) = (failed_pushes, true));
            failed_pushes
        }
    };
    let typical_failure_rate =
        cases_for(TYPICAL_STREAM_COUNT).last().map_or(0.0, |worst| worst.failed_pushes.value);
    let metrics = vec![
        ("streams_failed", failed_streams),
        ("pushes_failed", failed_pushes),
        ("queries_failed", mean(&|lost, _| f64::from(u8::from(replica_map.queries_fail(lost))))),
    ];
    (DataPoint { at: requested_extra_pods.to_string(), metrics }, (loss_cases, typical_failure_rate))
}
