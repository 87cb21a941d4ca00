//! Reports on rings when the only input is a `/metrics` response.

use std::collections::BTreeMap;

use ringside::base::document::{Document, Style};
use ringside::base::text::plural_without_separators;
use ringside::cluster::endpoints::metrics::MetricsPage;
use ringside::dskit::ring::{push_quorum, query_quorum};

use crate::CommandOutcome;
use crate::terminal::format_table;

/// The states of a ring's members, in lifecycle order.
const STATES: [&str; 5] = ["PENDING", "JOINING", "ACTIVE", "LEAVING", "Unhealthy"];

/// Loki's default replication factor.
const DEFAULT_REPLICATION_FACTOR: usize = 3;

/// Reports on the rings from one process's `ring_members` counts; `None` if the response has no such metrics.
pub(crate) fn report_for_metrics(page: &MetricsPage) -> Option<(Document, CommandOutcome)> {
    let mut rings: BTreeMap<&str, [u64; STATES.len()]> = BTreeMap::new();
    for ((ring, state), count) in &page.ring_members {
        if let Some(index) = STATES.iter().position(|state_name| state_name.eq_ignore_ascii_case(state)) {
            rings.entry(ring).or_default()[index] = *count;
        }
    }
    let (headline, outcome) = summarize(&rings, page.replication_factor)?;
    let style = if matches!(outcome, CommandOutcome::Healthy) { Style::Good } else { Style::Bad };
    let mut document = Document::default();
    document.styled([], [style.span(headline)]);
    document.blank_line();
    let mut rows = vec![["RING", STATES[0], STATES[1], STATES[2], STATES[3], STATES[4]].map(str::to_owned)];
    rows.extend(rings.iter().map(|(ring, counts)| {
        let [pending, joining, active, leaving, unhealthy] = counts.map(|count| count.to_string());
        [(*ring).to_owned(), pending, joining, active, leaving, unhealthy]
    }));
    document.verbatim(format_table(&rows));
    document.blank_line();
    document.paragraph("Metrics only count; /ring names the instances:");
    document.command(2, "curl -s -H 'Accept: application/json' http://LOKI:3100/ring");
    Some((document, outcome))
}

/// The headline and the outcome for the ingester ring, or for the first ring if there is none. `rings` holds
/// each ring's member counts in the order of `STATES`.
fn summarize(
    rings: &BTreeMap<&str, [u64; STATES.len()]>,
    reported_factor: Option<u64>,
) -> Option<(String, CommandOutcome)> {
    let first_ring = rings.iter().next()?;
    let (name, counts) = rings.get_key_value("ingester").unwrap_or(first_ring);
    let [pending, joining, active, leaving, unhealthy] = counts.map(|count| count as usize);
    let readable = pending + active + leaving;
    let total = readable + joining + unhealthy;
    let instances_text = plural_without_separators(total, "instance");
    if total == 0 {
        return Some((format!("The {name} ring is empty for this process."), CommandOutcome::Unhealthy));
    }
    let known_replication_factor = reported_factor.map(|factor| factor as usize);
    let replication_factor = known_replication_factor.unwrap_or(DEFAULT_REPLICATION_FACTOR).max(1);
    let quorum = push_quorum(replication_factor);
    let is_too_small = *name == "ingester" && known_replication_factor.is_some() && total < quorum;
    if active == total && !is_too_small {
        let other_unhealthy = rings.iter().find(|(_, counts)| counts[4] > 0);
        return Some(match other_unhealthy {
            Some((ring, counts)) => (
                format!("{} of the {ring} ring are unhealthy; the {name} ring is complete.", counts[4]),
                CommandOutcome::Unhealthy,
            ),
            None => (
                format!("The {name} ring has {instances_text}, all ACTIVE as this process counts them."),
                CommandOutcome::Healthy,
            ),
        });
    }
    // The number of replicas that still accept pushes, for the worst-affected stream. A PENDING instance has
    // no tokens, so it has no replicas.
    let writable_replicas =
        replication_factor.min(total - pending).saturating_sub(joining + leaving + unhealthy);
    let (push_subject, fail_verb, zone_caveat) = if active < quorum {
        ("every push", "fails", "")
    } else {
        ("pushes of some streams", "fail", ", unless zone awareness is on")
    };
    let impact = if *name != "ingester" {
        String::new()
    } else if writable_replicas >= quorum {
        " Pushes and queries still work, but one more loss may break them.".to_owned()
    } else if readable < query_quorum(total, replication_factor) {
        format!(
            " With replication factor {replication_factor}, every query fails, and {push_subject} {fail_verb}{zone_caveat}."
        )
    } else {
        format!(" With replication factor {replication_factor}, {push_subject} {fail_verb}{zone_caveat}.")
    };
    let headline = format!(
        "The {name} ring has {instances_text}: {active} ACTIVE, {leaving} LEAVING, {unhealthy} unhealthy.{impact}"
    );
    Some((headline, CommandOutcome::Unhealthy))
}

#[cfg(test)]
mod tests {
    use ringside::cluster::endpoints::metrics::parse;

    use super::*;

    fn report_with(factor: u64, active: u64, (state, other_count): (&str, u64)) -> String {
        let page = format!(
            "loki_ring_members{{name=\"ingester\",state=\"ACTIVE\"}} {active}\n\
             loki_ring_members{{name=\"ingester\",state=\"{state}\"}} {other_count}\n\
             loki_distributor_replication_factor {factor}\n"
        );
        report_for_metrics(&parse(&page).unwrap()).unwrap().0.to_string()
    }

    fn report_for(active: u64, unhealthy: u64) -> String {
        report_with(3, active, ("Unhealthy", unhealthy))
    }

    #[test]
    fn the_report_states_which_requests_work() {
        assert!(report_for(3, 0).starts_with("The ingester ring has 3 instances, all ACTIVE"));
        assert!(report_for(2, 1).contains("Pushes and queries still work"));
        assert!(report_for(1, 2).contains("every query fails"));
        assert!(report_for(0, 0).contains("is empty"));
    }

    #[test]
    fn the_impact_depends_on_member_states_and_ring_size() {
        for (factor, active, others, expected) in [
            (2, 1, ("Unhealthy", 0), "factor 2, every push fails."),
            (2, 3, ("Unhealthy", 1), "factor 2, pushes of some streams fail, unless"),
            (3, 1, ("Unhealthy", 0), "every query fails, and every push fails."),
            (3, 1, ("Unhealthy", 1), "every query fails, and every push fails."),
            (3, 1, ("LEAVING", 2), "factor 3, every push fails."),
            (3, 3, ("LEAVING", 2), "factor 3, pushes of some streams fail, unless"),
            (3, 3, ("JOINING", 2), "every query fails, and pushes of some streams fail, unless"),
            (3, 3, ("PENDING", 2), "Pushes and queries still work"),
            (4, 3, ("Unhealthy", 2), "factor 4, pushes of some streams fail, unless"),
        ] {
            let text = report_with(factor, active, others);
            assert!(text.contains(expected), "{factor}, {active}, {others:?}: {text}");
        }
    }
}
