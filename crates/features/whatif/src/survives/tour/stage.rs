//! The cluster of one of a tour's runs, and the actions and waits that play an event on it.

use ringside_change::event::Event;
use ringside_change::outcome::LineOutcome;
use ringside_cluster::facts::ClusterFacts;
use ringside_figure::block::FigureBlock;
use ringside_figure::block::caption::Caption;
use ringside_figure::block::described::write_lines;
use ringside_figure::block::rows::{Row, RowScript, Subject, write_wait};
use ringside_figure::rehearsal::Rehearsal;

use super::event_captions::EventWords;

pub(super) struct Stage {
    pub(super) lines: String,
    pub(super) subject: Subject,
}

/// An event in two steps: until its fault shows, and the rest.
pub(super) struct Play {
    script: RowScript,
    pause: Pause,
}

/// Where the first step ends.
#[derive(Clone, Copy)]
enum Pause {
    /// After this many seconds.
    InFault(u64),
    /// Shortly before the end of the recovery.
    InRecovery,
}

const END_SECS: u64 = 30;

impl Stage {
    /// `None` if a block can't describe the cluster. A block gets no names from the files, so that it can be shared.
    pub(super) fn new(cluster: &ClusterFacts) -> Option<Self> {
        let lines = write_lines(&String::from(cluster.clone()), None).ok()?;
        let subject = Subject::of(&FigureBlock::parse(&lines).ok()?).ok()?;
        Some(Self { lines, subject })
    }

    pub(super) const fn words(&self, (event, outcome): Row) -> EventWords {
        EventWords { event, outcome, shape: self.subject.shape }
    }

    pub(super) fn play(&self, row @ (event, outcome): Row) -> Play {
        let shape = self.subject.shape;
        let script = self.subject.script(row);
        let is_rollout = matches!(event, Event::Upgrade | Event::Drain);
        // A caption about lost lines needs a picture of them, even if only the last pod or a replay loses them.
        let pause = if outcome.lines == LineOutcome::SomeLost {
            Pause::InRecovery
        } else if is_rollout && outcome.loses_lines() && (shape.ingesters > 1 || shape.flushes_on_shutdown) {
            Pause::InFault(script.fault_secs.saturating_sub(END_SECS))
        } else {
            let secs = event.onset(shape).as_secs().min(script.fault_secs);
            Pause::InFault(self.wait_for_failures(row, &script, secs).unwrap_or(secs))
        };
        Play { script, pause }
    }

    /// The first time from `least_secs` on at which all requests have failed of which the headline says so.
    fn wait_for_failures(&self, row: Row, script: &RowScript, least_secs: u64) -> Option<u64> {
        const STRIDE_SECS: usize = 5;

        let caption =
            Some(Caption::parse(&self.words(row).describe_onset())).filter(Caption::claims_failure)?;
        let story = format!("{}step: The fault\nreset: yes\n{}", self.lines, script.fault);
        let mut rehearsal = Rehearsal::new(&story).ok()?;
        let mut times = (least_secs..=script.fault_secs).step_by(STRIDE_SECS);
        times.find(|secs| caption.find_unmet_claim(rehearsal.at(*secs).failures()).is_none())
    }
}

impl Play {
    pub(super) fn write_onset(&self) -> String {
        let script = &self.script;
        script.fault.clone()
            + &match self.pause {
                Pause::InFault(secs) => write_wait(secs),
                Pause::InRecovery => self.write_from(0, script.recovery_secs.saturating_sub(END_SECS)),
            }
    }

    pub(super) fn write_rest(&self) -> String {
        match self.pause {
            Pause::InFault(secs) => self.write_from(secs, self.script.recovery_secs),
            Pause::InRecovery => write_wait(END_SECS),
        }
    }

    pub(super) fn write_whole(&self) -> String {
        self.script.fault.clone() + &self.write_from(0, self.script.recovery_secs)
    }

    /// The lines that follow once the fault has lasted `past_secs`.
    fn write_from(&self, past_secs: u64, recovery_secs: u64) -> String {
        let RowScript { fault_secs, repair, .. } = &self.script;
        if repair.is_empty() {
            write_wait(fault_secs - past_secs + recovery_secs)
        } else {
            write_wait(fault_secs - past_secs) + repair + &write_wait(recovery_secs)
        }
    }

    /// Plays `script`, the same event on another cluster, and makes both plays stop at the same moments. No run may last
    /// longer than `max_secs`.
    pub(super) fn align_with(&mut self, script: RowScript, max_secs: u64) -> Self {
        let fault_secs = self.script.fault_secs.max(script.fault_secs).min(max_secs);
        let recovery_secs = self.script.recovery_secs.max(script.recovery_secs).min(max_secs - fault_secs);
        let pause = match self.pause {
            Pause::InFault(secs) => Pause::InFault(secs.min(fault_secs)),
            Pause::InRecovery => Pause::InRecovery,
        };
        (self.script.fault_secs, self.script.recovery_secs, self.pause) = (fault_secs, recovery_secs, pause);
        Self { script: RowScript { fault_secs, recovery_secs, ..script }, pause }
    }
}
