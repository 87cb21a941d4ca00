//! Judges a restart. Requests come from a run, and log lines from the rule that `config` also uses.

use super::driver::ChangeRun;
use super::harm::Harm;
use super::upgrade::Upgrade;
use crate::cluster::facts::LineHarm;
use crate::sim::SimulationError;
use crate::simulator::setup::shape::{ClusterShape, Strategy};

/// What can be said of a cluster without a run. The worse of two is the greater.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Prognosis {
    pub(crate) lines: LineHarm,
    pub(crate) restart_fails_requests: bool,
    pub(crate) lacks_spare: bool,
}

impl ClusterShape {
    /// `None` if requests fail without any fault.
    pub(crate) fn prognosis(self) -> Option<Prognosis> {
        Some(Prognosis {
            lines: self.restart_lines(),
            restart_fails_requests: self.restart_breaks_quorum(),
            lacks_spare: self.spare()? == 0,
        })
    }

    /// Whether a restart takes down more than the cluster can spare.
    pub(crate) fn restart_breaks_quorum(self) -> bool {
        let down = if self.strategy == Strategy::Rolling { self.zones } else { 1 };
        self.spare() < Some(down)
    }
}

impl Upgrade {
    /// Only runs a sample of the pods, which can't show what becomes of all lines. `lines` says that.
    pub(crate) fn judge(&self, lines: LineHarm) -> Result<(Harm, ChangeRun), SimulationError> {
        let run = self.estimate(1)?;
        Ok((Harm::new(&run.outcome, lines), run))
    }
}
