//! What a change costs, and where else it helps.

use ringside_change::event::Event;
use ringside_change::experiment::Side;
use ringside_change::experiment::incident::Incident;
use ringside_change::experiment::rule::Kind;
use ringside_change::experiment::words::phrase;
use ringside_change::words::format_outage;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::sort;
use ringside_engine::base::text::{format_list, plural};

use super::{Study, cluster_lines};

/// The page names this many losses, and as many gains.
const MAX_FINDINGS: usize = 2;

/// “If {event}, {effect}.”
pub(super) struct Finding {
    pub(super) event: String,
    pub(super) effect: String,
    /// The experiment that shows it.
    pub(super) block: String,
}

impl Finding {
    pub(super) fn to_sentence(&self) -> String {
        format!("If {}, {}.", self.event, self.effect)
    }
}

impl Study {
    /// The added pods and copies. Empty if there are none.
    pub(super) fn describe_price(&self) -> String {
        let [today, changed] = self.experiment.shapes[..] else { return String::new() };
        let count_pods = |shape: ClusterShape| {
            // Another mode has other kinds of pods, whose numbers aren't known.
            let others = shape.other_pods.into_iter().flatten().filter(|_| today.mode() == changed.mode());
            shape.ingesters + shape.gateway_pods.unwrap_or(0) + others.map(usize::from).sum::<usize>()
        };
        let mut clauses = Vec::new();
        if let count @ 1.. = count_pods(changed).saturating_sub(count_pods(today)) {
            clauses.push(format!("run {}", plural(count as u64, "more pod")));
        }
        match changed.replica_count().saturating_sub(today.replica_count()) {
            0 => {}
            1 => clauses.push("keep 1 more copy of each recent line".to_owned()),
            count => clauses.push(format!("keep {count} more copies of each recent line")),
        }
        if clauses.is_empty() { String::new() } else { format!("You {}.", format_list(&clauses)) }
    }

    /// All other events in which this cluster fares better, the most important first.
    pub(super) fn list_findings(&self, better: Side) -> Vec<Finding> {
        let mut found = Vec::new();
        for (index, probe) in self.probes.iter().enumerate().skip(1) {
            let differences = self.differences(index);
            let kind = differences
                .iter()
                .find(|difference| difference.better == better)
                .map(|difference| difference.kind);
            let of_requests_or_lines = kind.zip(phrase(&differences, better));
            let of_ring = self
                .describe_late_notice(index)
                .filter(|_| better == Side::Today)
                .map(|effect| (Kind::Retries, effect));
            if let Some((kind, effect)) = of_requests_or_lines.or(of_ring) {
                found.push((kind, self.to_finding(probe.incidents[0], effect)));
            }
        }
        sort::by_key(&mut found, |(kind, _)| *kind);
        found.into_iter().map(|(_, finding)| finding).collect()
    }

    pub(super) fn main_findings(&self, better: Side) -> Vec<Finding> {
        self.list_findings(better).into_iter().take(MAX_FINDINGS).collect()
    }

    /// Until the ring calls a dead pod UNHEALTHY, alerts don't see it either.
    fn describe_late_notice(&self, probe: usize) -> Option<String> {
        let [Incident { event: Event::Death { .. }, timer_secs: None, .. }] =
            self.probes[probe].incidents[..]
        else {
            return None;
        };
        let [today, changed] = self.summaries(probe).map(|runs| runs.first()?.ring.first_unhealthy());
        let [before, after] = [today?, changed?].map(format_outage);
        (changed? > today? + 10 && before != after)
            .then(|| format!("it shows as UNHEALTHY after {after} instead of {before}"))
    }

    fn to_finding(&self, incident: Incident, effect: String) -> Finding {
        let (experiment, today) = (&self.experiment, self.experiment.shapes[0]);
        let lines = cluster_lines(&experiment.clusters[0]);
        let block = format!("{lines}\n{}{}", incident.write(today), experiment.write_changes());
        Finding { event: incident.describe(today), effect, block }
    }

    pub(super) fn changes_tokens(&self) -> bool {
        self.experiment.changes.iter().any(|(name, _)| name == "num_tokens")
    }
}
