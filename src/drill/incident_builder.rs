//! An incident that is being put together.

use super::link::Level;
use crate::base::prng::Prng;
use crate::sim::{Command, Group, Options, Span, TimedCommand};

/// The parts of a scenario, and the moment of its alert.
pub(super) struct Sketch {
    pub(super) prng: Prng,
    pub(super) level: Level,
    pub(super) options: Options,
    pub(super) steps: Vec<TimedCommand>,
    /// What happened, in a sentence.
    pub(super) title: String,
    /// How to tell.
    pub(super) about: String,
    /// The second of the alert.
    pub(super) alert: u64,
}

/// When something begins to happen, in seconds.
pub(super) const BEGINS: u64 = 60;

impl Sketch {
    pub(super) fn new(level: Level, mut prng: Prng) -> Self {
        /// 2026-11-01, 00:00 UTC.
        const NIGHT: i64 = 1_793_491_200;

        let mut options = Options { settled: true, epoch: NIGHT, ..Options::default() };
        // Some time between one and five.
        options.epoch += 3_600 + prng.below(4 * 3_600) as i64;
        // Requests depend on the ingesters' ring alone.
        options.lifecycler.rings.clear();
        options.ingester.wal_replay = Span::secs(20 + prng.below(20));
        // As Loki's Helm chart has it for a single binary.
        options.deployment.termination_grace_period = Span::secs(30);
        options.workload.pushes_per_second = 10;
        options.workload.queries_per_second = 2;
        options.workload.streams = 1_000;
        Self { prng, level, options, steps: Vec::new(), title: String::new(), about: String::new(), alert: 0 }
    }

    /// A number from this range.
    pub(super) fn between(&mut self, low: u64, high: u64) -> u64 {
        low + self.prng.below(high - low + 1)
    }

    /// A cluster of so many pods.
    pub(super) fn pods(&mut self, count: usize) {
        self.options.groups = vec![Group { count, ..Group::default() }];
    }

    /// The names of some of the first `of` pods, in their order.
    pub(super) fn some(&mut self, count: usize, of: usize) -> Vec<String> {
        let mut pods = Vec::from_iter(0..of);
        self.prng.shuffle(&mut pods);
        pods.truncate(count);
        pods.sort_unstable();
        pods.iter().map(|pod| format!("loki-{pod}")).collect()
    }

    /// Something happens at a second. The note tells it afterwards.
    pub(super) fn at(&mut self, second: u64, command: Command, note: &str) {
        self.steps.push(TimedCommand { at: Span::secs(second), command, note: note.to_owned() });
    }
}
