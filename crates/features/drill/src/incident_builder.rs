//! A builder for the scenario of an incident.

use ringside_engine::base::prng::Prng;
use ringside_engine::sim::{Command, GoDuration, Options, PodGroup, TimedCommand};

use super::lesson::LessonLink;
use super::link::Difficulty;
use super::moral::Claim;

/// The parts of an incident's scenario, and the time of its alert.
pub(super) struct IncidentBuilder {
    pub(super) prng: Prng,
    pub(super) level: Difficulty,
    pub(super) options: Options,
    pub(super) steps: Vec<TimedCommand>,
    /// What happened, in a sentence.
    pub(super) title: String,
    /// How to recognize the incident. What an action would do belongs in `claims`.
    pub(super) description: String,
    pub(super) claims: &'static [(Claim, &'static str)],
    pub(super) lesson: LessonLink,
    /// When the alert fires, in seconds from the start of the run.
    pub(super) alert_secs: u64,
}

impl IncidentBuilder {
    pub(super) fn new(level: Difficulty, mut prng: Prng) -> Self {
        /// 2026-11-01, 00:00 UTC.
        const MIDNIGHT_UNIX_SECS: i64 = 1_793_491_200;

        let mut options = Options { settled: true, epoch: MIDNIGHT_UNIX_SECS, ..Options::default() };
        // A random time between 01:00 and 05:00.
        options.epoch += 3_600 + prng.below(4 * 3_600) as i64;
        // Disable the other rings, because requests only depend on the ingester ring.
        options.lifecycler.rings.clear();
        options.ingester.wal_replay = GoDuration::secs(20 + prng.below(20));
        // The grace period that Loki's Helm chart sets for the single binary deployment mode.
        options.deployment.termination_grace_period = GoDuration::secs(30);
        options.workload.pushes_per_second = 10;
        options.workload.queries_per_second = 2;
        options.workload.streams = 1_000;
        Self {
            prng,
            level,
            options,
            steps: Vec::new(),
            title: String::new(),
            description: String::new(),
            claims: &[],
            lesson: LessonLink::HEALTH,
            alert_secs: 0,
        }
    }

    /// A random number from `low` to `high`, inclusive.
    pub(super) fn random_between(&mut self, low: u64, high: u64) -> u64 {
        low + self.prng.below(high - low + 1)
    }

    pub(super) fn set_pod_count(&mut self, count: usize) {
        self.options.groups = vec![PodGroup { count, ..PodGroup::default() }];
    }

    /// The names of `count` random pods among the first `candidate_count` pods, in ascending order.
    pub(super) fn random_pods(&mut self, count: usize, candidate_count: usize) -> Vec<String> {
        let mut pod_indices: Vec<_> = (0..candidate_count).collect();
        self.prng.shuffle(&mut pod_indices);
        pod_indices.truncate(count);
        pod_indices.sort_unstable();
        pod_indices.iter().map(|index| format!("loki-{index}")).collect()
    }

    /// Schedules a command. Unless it is empty, `note` appears in the timeline that the user sees after
    /// answering.
    pub(super) fn schedule(&mut self, at_secs: u64, command: Command, note: &str) {
        self.steps.push(TimedCommand { at: GoDuration::secs(at_secs), command, note: note.to_owned() });
    }
}
