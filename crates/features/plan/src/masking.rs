//! Compares new files with those of a tab, which only keeps Loki's parts, and no secrets.

use ringside_config::edit::secrets::{has_masked_secrets, mask_secrets};
use ringside_config::edit::trim::keep_lokis_parts;

use crate::remedy::{candidate_fixes, find_fix};
use crate::{PlanError, PlanRequest, patch};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Masking {
    None,
    AsInTab,
}

impl Masking {
    fn apply(self, text: &str) -> String {
        match self {
            Self::None => text.to_owned(),
            Self::AsInTab => mask_secrets(&keep_lokis_parts(text)),
        }
    }
}

impl PlanRequest {
    /// Treats both sides alike. Otherwise they would differ in every secret.
    pub(super) fn masked(&self, masking: Masking) -> Result<Self, PlanError> {
        let mut masked = self.clone();
        if masking == Masking::None || self.has_manifest_diff() {
            return Ok(masked);
        }
        let (old, new) = self.resolve_texts()?;
        let old = masking.apply(&old);
        masked.is_trimmed = true;
        masked.has_masked_secrets |= has_masked_secrets(&old);
        // A diff leaves the other lines as they are, and has to keep naming its other files.
        if patch::is_diff(&self.old) || patch::is_diff(&self.new) {
            return Ok(masked);
        }
        Ok(Self { old, new: masking.apply(&new), ..masked })
    }

    /// This request with the plan's fix applied to the new file; unchanged if there is no fix.
    pub(super) fn with_fix(self, masking: Masking) -> Result<Self, PlanError> {
        let mut comparison = self.masked(masking)?.build_comparison()?;
        let Some((_, fixed)) = find_fix(&comparison) else { return Ok(self) };
        let checked = masking.apply(&fixed.new.text);

        // The reader's text keeps its secrets, so it gets the same fix in its own right. The patch won't do, because it
        // leaves out comments.
        let (old, new) = self.resolve_texts()?;
        comparison.new = self.build_comparison()?.new;
        let own_fixes = candidate_fixes(&comparison);
        match own_fixes.iter().map(|fix| fix.apply(&new)).find(|text| masking.apply(text) == checked) {
            Some(new) => Ok(Self { old, new, ..self }),
            None => Ok(self),
        }
    }
}
