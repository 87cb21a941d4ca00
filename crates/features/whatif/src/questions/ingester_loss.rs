//! The `lose-ingesters` question: what fails as more and more ingesters are lost.

use std::sync::Arc;

use ringside_change::event::Event;
use ringside_cluster::endpoints::ring::RingPage;
use ringside_engine::base::text::{format_short_list, is_or_are, join_sentences, plural_without_separators};
use ringside_engine::dskit::ring::{DisplayedState, query_quorum, query_spare_zones};
use ringside_engine::loki::odds::failed_fraction_with_replicas;

use super::store_outage::FAILURE_SHARE_METRICS;
use crate::counting::combinations::{loss_combinations, losses_by_zone_count, to_bit_set};
use crate::counting::loss_cases::{LossCase, group_into_cases};
use crate::counting::multi_stream_pushes::{
    STREAMS_PER_PUSH, TYPICAL_STREAM_COUNT, probability_of_any, push_failure_share, typical_push_note,
};
use crate::counting::replica_sets::{ReplicaMap, TOKENS_PER_INGESTER, share_without_replicas};
use crate::counting::zone_sizes::{ZONE_SIZES, ZONES};
use crate::counting::{loss_cases, zone_sizes};
use crate::example_runs::{Victim, loss_link};
use crate::notes::{describe_lost_lines, loses_every_copy};
use crate::parameter::{FACTOR, STORAGE};
use crate::supplement::Supplement;
use crate::{
    AllowedValues, ChartUnit, DataPoint, Estimate, Parameter, Question, WhatIfAnswer, WhatIfQuery,
    WhatifError,
};

pub(crate) const MAX_INGESTERS: usize = 100;
/// The maximum number of lost ingesters on the chart's axis.
pub(crate) const MAX_LOST_INGESTERS: usize = 10;
/// The budget for replica set evaluations. If the number of possible losses times the number of replica sets
/// exceeds it, losses are sampled.
const MAX_EVALUATIONS: usize = 8_000_000;
/// For a real ring, the search for the worst loss is exhaustive up to this many combinations. The limit keeps
/// the user's wait short.
const MAX_COMBINATIONS: usize = 1_000_000;
/// The maximum number of ingester names in a sentence.
const MAX_LISTED_NAMES: usize = 4;
/// The charted metrics with zone awareness. Several losses in one zone are no worse than one, so the chart
/// shows losses in different zones.
const CROSS_ZONE_METRICS: &[(&str, &str)] =
    &[("queries_failed_apart", "failed queries"), ("pushes_failed_apart", "failed pushes")];

pub(crate) static LOSE_INGESTERS: Question = Question {
    name: "lose-ingesters",
    title: "I lose ingesters?",
    knobs: &[
        Parameter::new("ingesters", "ingesters", AllowedValues::Number(1, MAX_INGESTERS), "10"),
        Parameter::new("lost", "lost", AllowedValues::Number(0, MAX_LOST_INGESTERS), "2"),
        FACTOR,
        ZONES,
        STREAMS_PER_PUSH,
        Parameter::new("which", "exactly these ingesters", AllowedValues::Text { offers: Vec::new }, ""),
        ZONE_SIZES,
        STORAGE,
    ],
    runs: 0,
    supplement,
    create_jobs: |query| {
        chosen_ingesters(query).and_then(|_| zone_sizes::parse_zone_sizes(query)).map(|_| Vec::new())
    },
    build_answer: |query, _| build_answer(query),
};

/// The ingesters' names: those in the real ring if the query has one, and otherwise those that the linked
/// simulation uses.
fn ingester_names(query: &WhatIfQuery) -> Vec<String> {
    match &query.ring {
        Some(page) => page.desc.ingesters.keys().map(ToString::to_string).collect(),
        None => (0..query.number_value("ingesters")).map(|index| format!("loki-{index}")).collect(),
    }
}

/// The indices of the ingesters that the `which` parameter names, either in full or by a unique suffix.
fn chosen_ingesters(query: &WhatIfQuery) -> Result<Vec<usize>, WhatifError> {
    let names = ingester_names(query);
    let mut chosen = Vec::new();
    for requested_name in query.text_value("which").split(',').map(str::trim).filter(|name| !name.is_empty())
    {
        let suffix = format!("-{requested_name}");
        let mut suffix_matches = (0..names.len()).filter(|index| names[*index].ends_with(&suffix));
        let unique_match = suffix_matches.next().filter(|_| suffix_matches.next().is_none());
        let ingester_index =
            names.iter().position(|name| name == requested_name).or(unique_match).ok_or_else(|| {
                WhatifError::Ingester {
                    name: requested_name.chars().take(40).collect(),
                    known: match (&query.ring, names.len() - 1) {
                        (None, last @ 1..) => format!("0–{last} or loki-0…loki-{last}"),
                        _ => format_short_list(&names, 2 * MAX_LISTED_NAMES),
                    },
                }
            })?;
        if !chosen.contains(&ingester_index) {
            chosen.push(ingester_index);
        }
    }
    Ok(chosen)
}

/// The outcome of losing a given number of ingesters.
struct LossOutcome {
    point: DataPoint,
    cases: Vec<LossCase>,
    /// The worst-case share of failed pushes with `TYPICAL_STREAM_COUNT` streams. Only computed for the loss
    /// that the headline describes.
    typical_push_failure_rate: f64,
    /// The worst case without zone awareness. Only set for a real ring, whose `/ring` response doesn't show
    /// whether zone awareness is on.
    zone_unaware_case: Option<LossCase>,
    /// The set of lost ingesters that makes the most pushes fail.
    worst_loss: u128,
    /// Whether all combinations were tried, rather than a sample.
    is_exhaustive: bool,
}

fn build_answer(query: &WhatIfQuery) -> WhatIfAnswer {
    let model = LossModel::new(query);
    let LossModel { stream_count, is_zone_aware, selected_lost_count, ref replica_map, ref chosen, .. } =
        model;
    let ingester_count = model.ingester_count;
    let outcomes: Vec<_> = (0..=model.max_lost).map(|lost_count| model.evaluate(lost_count)).collect();
    let selected_outcome = &outcomes[selected_lost_count];
    let names = ingester_names(query);
    let (mut headline, milder_cases) = model.headline(&selected_outcome.cases, &format_names(&names, chosen));
    let single_stream_failures =
        selected_outcome.cases.last().map_or(0.0, |worst_case| worst_case.failed_pushes.value);
    let typical_note = typical_push_note(selected_outcome.typical_push_failure_rate, single_stream_failures);
    let rule = describe_tolerance(replica_map);
    let mut detail = if milder_cases.is_empty() {
        join_sentences([&*rule, &*typical_note])
    } else {
        format!("{milder_cases} {rule}")
    };
    if let Some(page) = &query.ring {
        headline = model.real_ring_headline(page, &outcomes[0].cases, &headline);
        headline += &model.critical_ingester_note(&outcomes[0], &names);
        detail += &model.worst_loss_note(selected_outcome, &names);
        detail += &zone_awareness_note(selected_outcome, stream_count);
        detail += &leaving_note(page, chosen);
    }
    let is_exact = outcomes.iter().all(|outcome| outcome.is_exhaustive)
        || model.is_generic_loss && stream_count == 1 && !is_zone_aware;

    // Without chosen ingesters, the link kills the first pods. They are in different zones, which is the loss
    // that the headline warns about.
    let pods = if chosen.is_empty() { (0..selected_lost_count).collect::<Vec<_>>() } else { chosen.clone() };
    let pods: Vec<_> = pods.into_iter().map(Victim::Ingester).collect();
    let title = format!("Losing {selected_lost_count} of {ingester_count} ingesters");
    // The simulator spreads ingesters evenly over zones, so it can't reproduce a real ring or custom zone
    // sizes.
    let can_simulate = query.ring.is_none() && query.text_value(ZONE_SIZES.name).is_empty();
    WhatIfAnswer {
        headline,
        detail,
        method: describe_method(query, !chosen.is_empty(), is_exact),
        axis: "lost",
        axis_words: if is_zone_aware { "ingesters lost, in different zones" } else { "ingesters lost" },
        points: outcomes.into_iter().map(|outcome| outcome.point).collect(),
        marked: selected_lost_count,
        charted: if is_zone_aware { CROSS_ZONE_METRICS } else { FAILURE_SHARE_METRICS },
        grid: None,
        unit: ChartUnit::Share,
        link: can_simulate.then(|| loss_link(query, &title, &pods)).flatten(),
    }
}

fn supplement(query: &WhatIfQuery) -> Supplement {
    let mut supplement = describe_lines(query);
    // A run has even zones and its own tokens.
    if query.ring.is_none() && ["which", ZONE_SIZES.name].iter().all(|name| query.text_value(name).is_empty())
    {
        let count = query.number_value("ingesters");
        let pods = query.number_value("lost").min(count);
        let title = format!("Losing {pods} of {}", plural_without_separators(count, "ingester"));
        supplement.picture =
            query.render_run(Event::Death { zones: 0, pods }, &title, &|view| view.render_pods());
    }
    supplement
}

fn describe_lines(query: &WhatIfQuery) -> Supplement {
    let model = LossModel::new(query);
    let map = &model.replica_map;
    let count = model.selected_lost_count;
    let describe = |lost, mean| Supplement {
        rests_on_replay: loses_every_copy(map, lost),
        ..describe_lost_lines(map, lost, mean, query.shape()).into()
    };
    if !model.is_generic_loss {
        return describe(model.evaluate(count).worst_loss, None);
    }
    // The first pods take turns among the zones.
    let lost = (1 << count) - 1;
    if !model.is_zone_aware {
        let mean = share_without_replicas(map.ingester_count, count, map.replicas_per_stream());
        return describe(lost, Some(mean));
    }

    let lost_share = |zone: &u128| f64::from((zone & lost).count_ones()) / f64::from(zone.count_ones());
    let has_copy_in_each_zone = map.replicas_per_stream() == map.zones.len();
    let mean = has_copy_in_each_zone.then(|| map.zones.iter().map(lost_share).product());
    let mut supplement = describe(lost, mean);
    if count > 1
        && let Some(last) = supplement.notes.last_mut()
    {
        last.text += " Both answers are for losses that are spread over the zones.";
    }
    supplement
}

fn describe_method(query: &WhatIfQuery, has_chosen_ingesters: bool, is_exact: bool) -> String {
    let coverage = match (has_chosen_ingesters, is_exact) {
        (true, _) => "exactly this loss",
        (false, true) => "every way to lose them",
        (false, false) => "thousands of ways to lose them",
    };
    let ring_description = match &query.ring {
        Some(_) => "the ring of the page".to_owned(),
        None => format!("a ring with {TOKENS_PER_INGESTER} random tokens each"),
    };
    format!("{}: {coverage}, on {ring_description}", if is_exact { "Exact" } else { "Sampled" })
}

/// The ring that a query describes, and the losses to evaluate on it.
struct LossModel {
    ingester_count: usize,
    replication_factor: usize,
    stream_count: usize,
    is_zone_aware: bool,
    seed: u64,
    replica_map: ReplicaMap,
    /// The replica map without zone awareness. Only set for a real ring with zones.
    zone_unaware_map: Option<ReplicaMap>,
    /// The indices of the ingesters that can still be lost.
    live_ingesters: Vec<usize>,
    /// The indices of the ingesters that the `which` parameter names; empty if it names none.
    chosen: Vec<usize>,
    max_lost: usize,
    /// The number of lost ingesters that the headline describes.
    selected_lost_count: usize,
    /// Whether the query gives neither a real ring nor specific ingesters to lose.
    is_generic_loss: bool,
}

impl LossModel {
    fn new(query: &WhatIfQuery) -> Self {
        let (replication_factor, ingester_count) =
            (query.number_value("replication_factor"), query.number_value("ingesters"));
        let (stream_count, is_zone_aware) =
            (query.number_value(STREAMS_PER_PUSH.name), query.number_value(ZONES.name) > 1);
        // `create_jobs` has already rejected invalid zone sizes and unknown names.
        let zone_sizes = zone_sizes::parse_zone_sizes(query).unwrap_or_default();
        let chosen = chosen_ingesters(query).unwrap_or_default();
        let replica_map = match &query.ring {
            Some(page) => ReplicaMap::from_ring_response(page, replication_factor, is_zone_aware),
            None => {
                ReplicaMap::random(ingester_count, replication_factor, &zone_sizes, is_zone_aware, query.seed)
            }
        };
        let zone_unaware_map = query
            .ring
            .as_ref()
            .filter(|_| is_zone_aware)
            .map(|page| ReplicaMap::from_ring_response(page, replication_factor, false));
        let live_ingesters = replica_map.live_ingesters();
        let max_lost =
            if chosen.is_empty() { MAX_LOST_INGESTERS.min(live_ingesters.len()) } else { chosen.len() };
        let selected_count =
            if chosen.is_empty() { query.number_value("lost").min(max_lost) } else { max_lost };
        let is_generic_loss = query.ring.is_none() && chosen.is_empty();
        Self {
            ingester_count,
            replication_factor,
            stream_count,
            is_zone_aware,
            seed: query.seed,
            replica_map,
            zone_unaware_map,
            live_ingesters,
            chosen,
            max_lost,
            selected_lost_count: selected_count,
            is_generic_loss,
        }
    }

    /// Returns the bit sets of `lost_count` ingesters to evaluate, and whether the list is exhaustive.
    fn loss_sets(&self, lost_count: usize) -> (Vec<u128>, bool) {
        let Self { is_generic_loss, seed, ref replica_map, ref live_ingesters, ref chosen, .. } = *self;
        let sample_size = (MAX_EVALUATIONS / replica_map.replica_sets.len().max(1)).max(200);
        let limit = if is_generic_loss { sample_size } else { MAX_COMBINATIONS };
        match chosen.get(..lost_count) {
            Some(lost_indices) if !chosen.is_empty() => (vec![to_bit_set(lost_indices)], true),
            _ => loss_combinations(live_ingesters, lost_count, limit, sample_size, seed),
        }
    }

    /// Returns the share of streams that can’t be written, and the share that has no replica left. `impacts`
    /// holds those two shares for each evaluated loss.
    fn stream_shares(
        &self,
        lost_count: usize,
        impacts: &[(f64, f64)],
        is_exhaustive: bool,
    ) -> (Estimate, Estimate) {
        let Self { ingester_count, replication_factor, is_generic_loss, ref replica_map, .. } = *self;
        if is_generic_loss {
            // The mean over all losses is the same for every ring, so no sampling is needed.
            let replica_count = replica_map.replicas_per_stream();
            let without_replicas = share_without_replicas(ingester_count, lost_count, replica_count);
            let unwritable =
                failed_fraction_with_replicas(ingester_count, lost_count, replica_count, replication_factor);
            (Estimate::exact(unwritable), Estimate::exact(without_replicas))
        } else {
            let unwritable = estimate_mean(is_exhaustive, impacts.iter().map(|(unwritable, _)| *unwritable));
            (
                unwritable,
                estimate_mean(is_exhaustive, impacts.iter().map(|(_, without_replicas)| *without_replicas)),
            )
        }
    }

    fn evaluate(&self, lost_count: usize) -> LossOutcome {
        let Self { stream_count, selected_lost_count, is_generic_loss, ref replica_map, .. } = *self;
        let (loss_sets, is_exhaustive) = self.loss_sets(lost_count);
        let impacts: Vec<_> = loss_sets.iter().map(|lost| replica_map.loss_impact(*lost)).collect();
        let (failed_streams, without_replicas) = self.stream_shares(lost_count, &impacts, is_exhaustive);
        let failed_pushes = match stream_count {
            1 => failed_streams,
            _ => estimate_mean(
                is_exhaustive,
                impacts.iter().map(|(unwritable, _)| probability_of_any(stream_count, *unwritable)),
            ),
        };
        let rare_losses = if is_exhaustive {
            Vec::new()
        } else {
            losses_by_zone_count(&self.live_ingesters, lost_count, &replica_map.zones)
        };
        let cases_for = |stream_count: usize| {
            let evaluated_losses =
                loss_sets.iter().zip(&impacts).map(|(lost, (unwritable, _))| (*lost, *unwritable));
            let rare_losses = rare_losses.iter().map(|lost| (*lost, replica_map.unwritable_share(*lost)));
            group_into_cases(
                replica_map,
                evaluated_losses
                    .chain(rare_losses)
                    .map(|(lost, unwritable)| (lost, push_failure_share(stream_count, unwritable))),
            )
        };
        let mut loss_cases = cases_for(stream_count);
        if let [only_case] = &mut loss_cases[..]
            && replica_map.zones.is_empty()
        {
            (only_case.failed_pushes, only_case.is_mean) =
                (Estimate::exact(failed_pushes.value), is_generic_loss || loss_sets.len() > 1);
        }
        let worst_index = (0..loss_sets.len()).fold(0, |worst_index, index| {
            if impacts[index].0 > impacts[worst_index].0 { index } else { worst_index }
        });
        let query_failures =
            loss_sets.iter().map(|lost| f64::from(u8::from(replica_map.queries_fail(*lost))));
        let mut metrics = vec![
            ("streams_failed", failed_streams),
            ("pushes_failed", failed_pushes),
            ("queries_failed", estimate_mean(is_exhaustive, query_failures)),
            ("streams_failed_worst", Estimate::exact(impacts[worst_index].0)),
            ("streams_without_any_copy", without_replicas),
        ];
        if let Some(worst_case) = loss_cases.last().filter(|_| !replica_map.zones.is_empty()) {
            let query_failures = Estimate::exact(f64::from(u8::from(worst_case.queries_fail)));
            metrics.extend([
                ("queries_failed_apart", query_failures),
                ("pushes_failed_apart", worst_case.failed_pushes),
            ]);
        }
        let needs_typical_push_note = stream_count == 1 && lost_count == selected_lost_count;
        let typical_push_failure_rate = if needs_typical_push_note {
            cases_for(TYPICAL_STREAM_COUNT).last().map_or(0.0, |worst_case| worst_case.failed_pushes.value)
        } else {
            0.0
        };
        let zone_unaware_case = self.zone_unaware_case(lost_count, &loss_sets);
        LossOutcome {
            point: DataPoint { at: lost_count.to_string(), metrics },
            cases: loss_cases,
            typical_push_failure_rate,
            zone_unaware_case,
            worst_loss: loss_sets[worst_index],
            is_exhaustive,
        }
    }

    /// The worst case of the selected loss if zone awareness were off.
    fn zone_unaware_case(&self, lost_count: usize, loss_sets: &[u128]) -> Option<LossCase> {
        let unaware_map =
            self.zone_unaware_map.as_ref().filter(|_| lost_count == self.selected_lost_count)?;
        let with_failure_share =
            |lost: &u128| (*lost, push_failure_share(self.stream_count, unaware_map.unwritable_share(*lost)));
        group_into_cases(unaware_map, loss_sets.iter().map(with_failure_share)).pop()
    }

    /// A sentence that names an ingester whose loss alone makes more requests fail than already do; empty if
    /// there is none. `baseline` is the outcome without any loss.
    fn critical_ingester_note(&self, baseline: &LossOutcome, names: &[String]) -> String {
        let Self { replica_map, live_ingesters, chosen, .. } = self;
        let critical_ingester = live_ingesters.iter().find(|ingester| {
            let lost = 1 << **ingester;
            replica_map.unwritable_share(lost) > replica_map.unwritable_share(0)
                || replica_map.queries_fail(lost) && !replica_map.queries_fail(0)
        });
        let Some(critical) = critical_ingester.filter(|_| chosen.is_empty()) else { return String::new() };
        let more = if baseline.cases.iter().all(LossCase::is_harmless) { "" } else { "more " };
        format!(" Losing {} alone is enough to make {more}requests fail.", names[*critical])
    }

    fn worst_loss_note(&self, selected_outcome: &LossOutcome, names: &[String]) -> String {
        let share = selected_outcome.point.value("streams_failed_worst");
        if self.chosen.is_empty() && self.selected_lost_count > 0 && share > 0.0 {
            let lost: Vec<_> = self
                .live_ingesters
                .iter()
                .copied()
                .filter(|ingester| selected_outcome.worst_loss >> ingester & 1 == 1)
                .collect();
            let subject =
                if selected_outcome.is_exhaustive { "The worst loss" } else { "The worst loss found" };
            let failures = loss_cases::describe_push_failures(Estimate::exact(share), 1);
            format!(" {subject} is {}: {failures}.", format_names(names, &lost))
        } else {
            String::new()
        }
    }
}

fn zone_awareness_note(selected_outcome: &LossOutcome, stream_count: usize) -> String {
    let Some(unaware_case) = selected_outcome.zone_unaware_case else { return String::new() };
    let unaware_text = unaware_case.describe(stream_count);
    if matches!(&selected_outcome.cases[..], [only] if only.describe(stream_count) == unaware_text) {
        return String::new();
    }
    format!(
        " This assumes that zone awareness is on, because the ingesters have zones. Without it (zones=0), {unaware_text}"
    )
}

/// The mean of `samples`: exact if they cover all losses, and otherwise with a confidence interval.
fn estimate_mean(is_exhaustive: bool, samples: impl Iterator<Item = f64>) -> Estimate {
    let mean = Estimate::mean(&samples.collect::<Vec<_>>());
    if is_exhaustive { Estimate::exact(mean.value) } else { mean }
}

fn format_names(names: &[String], indices: &[usize]) -> String {
    format_short_list(&indices.iter().map(|index| &names[*index]).collect::<Vec<_>>(), MAX_LISTED_NAMES)
}

/// Explains how many losses queries and pushes tolerate.
fn describe_tolerance(replica_map: &ReplicaMap) -> String {
    let (replica_count, write_quorum, ingester_count) =
        (replica_map.replicas_per_stream(), replica_map.write_quorum(), replica_map.ingester_count);
    let read_quorum = query_quorum(ingester_count, replica_map.replication_factor);
    let query_rule = match (replica_map.zones.len(), ingester_count.checked_sub(read_quorum)) {
        (0, None) => format!("{read_quorum} ingesters"),
        (0, Some(0)) => "every ingester".to_owned(),
        (0, Some(spare)) => format!("all ingesters but {spare}"),
        (count, _) => {
            format!("{} of {count} zones", count - query_spare_zones(count, replica_map.replication_factor))
        }
    };
    let push_rule = if replica_count > write_quorum {
        format!("{write_quorum} of the {replica_count} copies")
    } else {
        "every copy".to_owned()
    };
    format!("A query for recent logs needs {query_rule}, and a push needs {push_rule} of each stream.")
}

impl LossModel {
    fn headline(&self, cases: &[LossCase], lost_names: &str) -> (String, String) {
        let Self { ref replica_map, selected_lost_count: lost_count, stream_count, .. } = *self;
        let (replica_count, write_quorum, ingester_count) =
            (replica_map.replicas_per_stream(), replica_map.write_quorum(), replica_map.ingester_count);
        if replica_count < write_quorum {
            let failure_domains = match replica_map.zones.len() {
                0 => plural_without_separators(ingester_count, "ingester"),
                zone_count => plural_without_separators(zone_count, "zone"),
            };
            let headline = format!(
                "Every push fails anyway: it needs {write_quorum} copies, and {failure_domains} can only hold {replica_count}."
            );
            return (headline, String::new());
        }
        let opening = match (lost_count, ingester_count) {
            (0, _) => return ("If no ingester is lost, nothing fails.".to_owned(), String::new()),
            _ if !lost_names.is_empty() => format!("Lose {lost_names}"),
            _ if replica_map.already_down | replica_map.query_only > 0 => format!("Lose {lost_count} more"),
            (1, 1) => "Lose the only ingester".to_owned(),
            (2, 2) => "Lose both ingesters".to_owned(),
            (lost_count, total) if lost_count == total => format!("Lose all {total} ingesters"),
            _ => format!("Lose {lost_count} of {ingester_count} ingesters"),
        };
        loss_cases::describe_cases(&opening, cases, lost_count, stream_count)
    }

    /// Prefixes `headline` with a sentence about the ingesters of a real ring that aren't ACTIVE.
    fn real_ring_headline(&self, page: &RingPage, current_cases: &[LossCase], headline: &str) -> String {
        let Self { ref replica_map, selected_lost_count: lost_count, stream_count, .. } = *self;
        let states = page.desc.ingesters.keys().map(|id| page.shown_state(id));
        let states: Vec<_> = states.filter(|state| *state != DisplayedState::ACTIVE).collect();
        let Some(first_state) = states.first() else { return headline.to_owned() };
        let state_clause = if states.iter().all(|state| state == first_state) {
            format!("{} {first_state}", is_or_are(states.len()))
        } else {
            "aren’t ACTIVE".to_owned()
        };
        let failing_case = current_cases.iter().find(|case| !case.is_harmless());
        let failure_clause = failing_case
            .map_or_else(|| ".".to_owned(), |case| format!(", and {}", case.describe(stream_count)));
        let headline_suffix = if lost_count > 0 { format!(" {headline}") } else { String::new() };
        format!(
            "{} of your {} ingesters {state_clause}{failure_clause}{headline_suffix}",
            states.len(),
            replica_map.ingester_count
        )
    }
}

/// Explains what the answer assumes about LEAVING ingesters, and how to check that assumption.
fn leaving_note(page: &RingPage, chosen: &[usize]) -> String {
    let is_leaving = |(index, id): &(usize, &Arc<str>)| {
        page.shown_state(id) == DisplayedState::LEAVING && !chosen.contains(index)
    };
    let leaving = page.desc.ingesters.keys().enumerate().filter(is_leaving);
    match &leaving.map(|(_, id)| id).collect::<Vec<_>>()[..] {
        [] => String::new(),
        [id] => format!(
            " {id} is LEAVING: this assumes that it still flushes its logs and answers queries. If its pod has \
             stopped, name it among the lost ingesters (which={id})."
        ),
        ids => format!(
            " {} are LEAVING: this assumes that they still flush their logs and answer queries. If their pods have \
             stopped, name them among the lost ingesters (which={}).",
            format_short_list(ids, MAX_LISTED_NAMES),
            ids.iter().map(|id| &***id).collect::<Vec<_>>().join(",")
        ),
    }
}
