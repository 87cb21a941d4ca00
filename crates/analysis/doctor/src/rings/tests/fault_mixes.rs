//! Snapshots of the diagnosis for three ingesters in every combination of conditions, for the auxiliary
//! rings, and for various ingester counts in metrics. The snapshots are laid out for review, so that wrong
//! quorum calculations stand out.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use ringside_testing::snapshots::assert_snapshots;

use super::situations::{
    HEALTHY_RING, RingRow, process_with_response, process_with_ring, process_with_ring_at, process_with_skew,
    unresponsive_process, with_members,
};
use super::snapshots::{diagnose, format_finding_details, without_digits};
use crate::rings::{ClusterDiagnosis, ProcessEvidence, RingAssumptions, Verdict};

struct IngesterCondition {
    name: &'static str,
    /// The error for requests to the ingester, if it doesn't respond.
    error: Option<&'static str>,
    /// The state in the ring, or `None` if the ingester has no entry.
    state: Option<&'static str>,
    heartbeat_age_secs: i64,
    skew_secs: i64,
    is_in_memberlist: bool,
}

impl IngesterCondition {
    const fn new(
        name: &'static str,
        error: Option<&'static str>,
        state: &'static str,
        heartbeat_age_secs: i64,
    ) -> Self {
        Self {
            name,
            error,
            state: Some(state),
            heartbeat_age_secs,
            skew_secs: 0,
            is_in_memberlist: error.is_none(),
        }
    }
}

const REFUSED: Option<&str> = Some("connection refused");
const TIMED_OUT: Option<&str> = Some("timed out");

const CONDITIONS: [IngesterCondition; 12] = [
    IngesterCondition::new("well", None, "ACTIVE", 4),
    IngesterCondition {
        is_in_memberlist: true,
        ..IngesterCondition::new("just killed", REFUSED, "ACTIVE", 9)
    },
    IngesterCondition::new("dead for 40 s", REFUSED, "ACTIVE", 40),
    IngesterCondition::new("dead for 5 min", REFUSED, "ACTIVE", 300),
    IngesterCondition {
        is_in_memberlist: true,
        ..IngesterCondition::new("hanging", TIMED_OUT, "ACTIVE", 25)
    },
    IngesterCondition::new("unheard", None, "ACTIVE", 70),
    IngesterCondition::new("leaving", None, "LEAVING", 4),
    IngesterCondition::new("gone while leaving", REFUSED, "LEAVING", 50),
    IngesterCondition::new("joining", None, "JOINING", 2),
    IngesterCondition { skew_secs: 90, ..IngesterCondition::new("90 s ahead", None, "ACTIVE", 4) },
    IngesterCondition { skew_secs: -50, ..IngesterCondition::new("50 s behind", None, "ACTIVE", 4) },
    IngesterCondition { state: None, ..IngesterCondition::new("in no ring", REFUSED, "", 0) },
];

const NAMES: [&str; 3] = ["loki-1", "loki-2", "loki-3"];

/// The responses of the first `queried_count` of the three ingesters.
fn query_ingesters(conditions: [&IngesterCondition; 3], queried_count: usize) -> Vec<ProcessEvidence> {
    let to_process = |(name, own_condition): (&str, &IngesterCondition)| {
        if let Some(error) = own_condition.error {
            return unresponsive_process(name, error);
        }
        let rows = NAMES.into_iter().zip(conditions).filter_map(|(id, other)| {
            let (state, age) =
                (other.state?, other.heartbeat_age_secs + own_condition.skew_secs - other.skew_secs);
            Some((id, if age > 60 { "UNHEALTHY" } else { state }, age))
        });
        let members = NAMES
            .into_iter()
            .zip(conditions)
            .filter(|(_, other)| other.is_in_memberlist)
            .map(|(name, _)| name);
        with_members(
            process_with_skew(name, own_condition.skew_secs, &rows.into_iter().collect::<Vec<RingRow>>()),
            &members.into_iter().collect::<Vec<_>>(),
        )
    };
    NAMES.into_iter().zip(conditions).take(queried_count).map(to_process).collect()
}

/// A table of diagnoses for each family of cases. Many rows share their explanations, so the explanations are
/// collected in a separate snapshot.
#[derive(Default)]
struct SnapshotTables {
    /// The name and the rows of each family.
    families: Vec<(String, String)>,
    explanations: BTreeSet<String>,
}

impl SnapshotTables {
    fn begin_family(&mut self, name: impl std::fmt::Display) {
        self.families.push((name.to_string(), String::new()));
    }

    fn add(&mut self, label: impl std::fmt::Display, diagnosis: &ClusterDiagnosis) {
        let keys = diagnosis.findings.iter().map(|finding| finding.key).collect::<Vec<_>>().join(" ");
        let (_, rows) = self.families.last_mut().unwrap();
        let _ = writeln!(rows, "{label}: {}, {} [{keys}]", diagnosis.verdict.key(), diagnosis.headline);
        // Warnings belong in `avoid`, not in the explanation.
        let has_warning =
            |explanation: &str| ["Don’t ", "Forgetting "].iter().any(|prefix| explanation.contains(prefix));
        assert!(!diagnosis.findings.iter().any(|finding| has_warning(&finding.why)), "{diagnosis:?}");
        let explanations =
            diagnosis.findings.iter().map(|finding| (finding.key, format_finding_details(finding)));
        self.explanations
            .extend(explanations.map(|(key, explanation)| without_digits(&format!("[{key}] {explanation}"))));
    }

    #[track_caller]
    fn assert_match(mut self, area: &str) {
        let explanations = self.explanations.into_iter().collect::<Vec<_>>().join("\n");
        self.families.push(("reasons without numbers".to_owned(), explanations));
        assert_snapshots(area, self.families);
    }
}

#[test]
fn diagnoses_of_three_ingesters_in_every_mix_of_faults_match_their_snapshots() {
    let mut tables = SnapshotTables::default();
    for (index, first) in CONDITIONS.iter().enumerate() {
        tables.begin_family(format_args!("first is {}", first.name));
        for (second_index, second) in CONDITIONS.iter().enumerate().skip(index) {
            for third in &CONDITIONS[second_index..] {
                let conditions = [first, second, third];
                let mix = conditions.map(|condition| condition.name).join(", ");
                for queried_count in [3, 2, 1] {
                    let processes = query_ingesters(conditions, queried_count);
                    let diagnosis =
                        diagnose(&processes, &RingAssumptions::from_evidence([].iter(), &processes));
                    tables.add(format_args!("{mix}; {queried_count} asked"), &diagnosis);
                }
            }
        }
    }
    tables.assert_match("doctor/fault-mixes");
}

#[test]
fn diagnoses_of_every_count_in_metrics_match_their_snapshots() {
    let mut tables = SnapshotTables::default();
    for (replication_factor, is_zone_aware) in [(1, false), (2, false), (3, false), (3, true), (5, false)] {
        let mut assumptions =
            RingAssumptions { is_factor_known: true, is_awareness_known: true, ..RingAssumptions::default() };
        (assumptions.ring.replication_factor, assumptions.ring.zone_awareness_enabled) =
            (replication_factor, is_zone_aware);
        tables.begin_family(format_args!(
            "replication factor {replication_factor}{}",
            if is_zone_aware { ", with zones" } else { "" }
        ));
        for active in 0..=4 {
            for (unhealthy, joining) in [(0, 0), (0, 1), (1, 0), (1, 1), (2, 0), (3, 0)] {
                let counts = [("ACTIVE", active), ("Unhealthy", unhealthy), ("JOINING", joining)];
                let counts = counts.map(|(state, count)| {
                    format!("loki_ring_members{{name=\"ingester\",state=\"{state}\"}} {count}\n")
                });
                let diagnosis = diagnose(
                    &[process_with_response("loki-1", "/metrics", "200 OK", &counts.concat())],
                    &assumptions,
                );
                if diagnosis.verdict != Verdict::CantTell {
                    tables.add(
                        format_args!("{active} ACTIVE, {unhealthy} Unhealthy, {joining} JOINING"),
                        &diagnosis,
                    );
                }
            }
        }
    }
    tables.assert_match("doctor/metrics");
}

#[test]
fn diagnoses_of_other_rings_alone_and_beside_ingesters_match_their_snapshots() {
    const NAMES: [&str; 4] = ["other-1", "other-2", "other-3", "other-4"];

    let mut tables = SnapshotTables::default();
    let rings = ["compactor", "scheduler", "indexgateway", "ruler", "distributor", "pattern"];
    for (ring, replication_factor) in rings.map(|ring| (ring, 3)).into_iter().chain([("indexgateway", 1)]) {
        tables.begin_family(format_args!("{ring}, replication factor {replication_factor}"));
        let mut assumptions = RingAssumptions { is_factor_known: true, ..RingAssumptions::default() };
        assumptions.ring.replication_factor = replication_factor;
        for (alive, dead) in [(0, 0), (1, 0), (3, 0), (0, 1), (1, 1), (2, 1), (3, 1), (1, 2), (2, 2)] {
            let rows = (0..alive + dead).map(|index| {
                if index < dead { (NAMES[index], "UNHEALTHY", 300) } else { (NAMES[index], "ACTIVE", 5) }
            });
            let auxiliary = process_with_ring_at(
                "loki-1",
                &format!("/{ring}/ring"),
                0,
                &rows.into_iter().collect::<Vec<RingRow>>(),
            );
            let mut with_ingesters =
                ["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &HEALTHY_RING));
            with_ingesters[0].answer.as_mut().unwrap().others = auxiliary.answer.clone().unwrap().others;
            for (processes, label) in [(&[auxiliary][..], "alone"), (&with_ingesters, "beside ingesters")] {
                let diagnosis = diagnose(processes, &assumptions);
                tables.add(format_args!("{alive} alive, {dead} dead, {label}"), &diagnosis);
            }
        }
    }
    tables.assert_match("doctor/other-rings");
}
