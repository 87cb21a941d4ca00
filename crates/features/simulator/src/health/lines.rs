//! `LineStatus`: what has become of the log lines. The status, the lane, the events and the story all read it.

use ringside_change::lines::{LineVerdict, level_of, share_at};
use ringside_draw::timeline::LineLevel;
use ringside_engine::sim::lines::{LineAccount, LineGap, LineWatcher};
use ringside_engine::sim::{Omission, Simulation};

use super::usual_tokens::{USUAL_TOKENS, has_few_tokens};

/// It follows any word that lines are safe because every copy is replayed. The simulator doesn't have this bug of Loki's.
pub const REPLAY_EXCEPTION: &str =
    "One exception: a WAL replay can drop a few lines of idle streams or parallel senders.";
/// Where the site explains that.
pub const REPLAY_PAGE: &str = "learn/runbooks.html#what-a-wal-replay-can-miss";

#[derive(Debug, Clone, PartialEq)]
pub struct LineStatus {
    pub level: LineLevel,
    pub verdict: LineVerdict,
    /// The streams that have lines at this level, from 0 to 1.
    pub(crate) share: f64,
    /// The same with Loki's number of tokens, if queries have gaps and the ring has far fewer.
    pub(crate) usual_share: Option<f64>,
    /// Worst first.
    pub(crate) gaps: Vec<LineGap>,
    /// Whether clients are still trying to send lines.
    pub has_refused: bool,
    /// Whether [`REPLAY_EXCEPTION`] applies to the word that no line is lost.
    pub rests_on_replay: bool,
    /// Why the level is unknown, although the run has lost no line.
    pub(crate) omission: Option<Omission>,
}

#[derive(Debug, Clone)]
pub struct LineProbe {
    watcher: LineWatcher,
    usual_watcher: LineWatcher,
}

impl Default for LineProbe {
    fn default() -> Self {
        Self { watcher: LineWatcher::default(), usual_watcher: LineWatcher::with_tokens(USUAL_TOKENS) }
    }
}

impl LineProbe {
    /// `None` until clients begin, and if the last status still holds.
    pub fn measure(&mut self, simulation: &Simulation) -> Option<LineStatus> {
        let account = LineAccount::new(simulation);
        if account.seconds().is_empty() || !self.watcher.has_changed(&account) {
            return None;
        }
        let Some(shares) = self.watcher.shares(&account) else {
            let level = LineLevel::Unknown;
            return Some(LineStatus {
                level,
                verdict: LineVerdict::UNKNOWN,
                share: 1.0,
                usual_share: None,
                gaps: Vec::new(),
                has_refused: false,
                rests_on_replay: false,
                omission: None,
            });
        };
        let simulated = level_of(&shares, &account);
        let is_harmless = matches!(simulated, LineLevel::Safe | LineLevel::Offline);
        let omission = if is_harmless { account.omission() } else { None };
        let level = if omission.is_some() { LineLevel::Unknown } else { simulated };
        let share = share_at(level, &shares);
        let mut usual_share = None;
        if level.has_gaps() && share < 1.0 && has_few_tokens(simulation) {
            usual_share = self.usual_watcher.shares(&account).map(|usual| share_at(level, &usual));
        }
        let has_refused = shares.waiting > 0.0;
        let rests_on_replay =
            matches!(level, LineLevel::Safe | LineLevel::Offline) && account.may_rest_on_replay();
        Some(LineStatus {
            level,
            verdict: LineVerdict::of(&shares, &account),
            share,
            usual_share,
            has_refused,
            rests_on_replay,
            omission,
            gaps: shares.gaps,
        })
    }

    /// Call this if the run continues from an earlier instant.
    pub(crate) fn reset(&mut self) {
        self.watcher.reset();
    }
}
