//! What an incident teaches about the possible answers. The same kind of incident can end differently with
//! another seed, so a sentence is only said if the bars of the result bear it out.

use super::action::ActionKind;
use super::result::DrillResult;
use super::review::Effect;
use super::{Action, Drill};

/// What a sentence of a moral says about the next five minutes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Claim {
    /// No request fails if the cluster is left alone.
    NothingFails,
    /// An action of this kind shortens the failures.
    Helps(ActionKind),
    /// No action of this kind shortens them.
    DoesNotHelp(ActionKind),
    /// No action of this kind shortens them, and one prolongs them.
    Harms(ActionKind),
    ChangesLittle(ActionKind),
}

impl Claim {
    fn holds(self, result: &DrillResult<'_>) -> Option<bool> {
        let bars = || result.alternatives.iter().map(|row| row.outcome);
        let baseline = bars().find(|bar| bar.deed == Action::Leave)?;
        let effect_of =
            |kind| bars().filter(|bar| bar.deed.kind() == kind).map(|bar| bar.effect(baseline)).max();
        Some(match self {
            Self::NothingFails => baseline.failed_seconds() == 0,
            Self::Helps(kind) => effect_of(kind)? == Effect::Helps,
            Self::DoesNotHelp(kind) => effect_of(kind)? != Effect::Helps,
            Self::Harms(kind) => effect_of(kind)? == Effect::Harms,
            Self::ChangesLittle(kind) => effect_of(kind)? == Effect::ChangesLittle,
        })
    }
}

impl Drill {
    /// The incident’s sentences that are true of `result`.
    pub fn moral(&self, result: &DrillResult<'_>) -> Vec<&'static str> {
        let true_claims = self.claims.iter().filter(|(claim, _)| claim.holds(result) == Some(true));
        true_claims.map(|(_, sentence)| *sentence).collect()
    }
}
