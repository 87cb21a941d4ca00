//! Encodes a plan request as a link, with secrets redacted.

use ringside_config::manifests::object::mentions_workload;
use ringside_config::setup::read_layers;
use ringside_config::{diff_configs, examine_without_fixes, redact_changed_config};
use ringside_simulator::share::{LinkError, MAX_LINK_BYTES, pack, unpack};
use serde_json::Value;

use crate::PlanRequest;

impl PlanRequest {
    /// Encodes the request as the fragment of a URL, after the `#`. `None` if the link would be too long, or
    /// if the plan depends on data that is left out of links: secrets and the `/ring` response.
    pub fn to_link(&self) -> Option<String> {
        let (old, new) = self.resolve_texts().ok()?;
        // Manifests can have credentials in any argument, variable or annotation.
        if mentions_workload(&old) || mentions_workload(&new) {
            return None;
        }
        let mut changes = Vec::new();
        if !old.trim().is_empty() {
            let reports = (examine_without_fixes(&old, None).ok()?, examine_without_fixes(&new, None).ok()?);
            changes = diff_configs((&old, &reports.0), (&new, &reports.1));
        }
        let redacted = Self {
            old: redact_changed_config(&old, &[])?,
            new: redact_changed_config(&new, &changes)?,
            ring: None,
            ..self.clone()
        };
        let packed = Some(pack(&serde_json::to_string(&redacted).ok()?))
            .filter(|packed| packed.len() <= MAX_LINK_BYTES)?;
        let answer = |request: &Self| {
            let plan = request.preliminary_plan().ok()?;
            let (_, new) = request.resolve_texts().ok()?;
            let lines = read_layers(&[("", &new)]).ok().map(|facts| facts.durability.judge_restart().worst());
            Some((plan.headline, plan.rows, lines))
        };
        (answer(self)? == answer(&redacted)?).then_some(packed)
    }

    /// Decodes the request from a link's fragment.
    pub fn from_link(link: &str) -> Result<Self, LinkError> {
        let text = unpack(link)?.text;
        let to_link_error = |error: serde_json::Error| LinkError::Packed { reason: error.to_string() };
        let mut value: Value = serde_json::from_str(&text).map_err(to_link_error)?;
        crate::stored::update_request(&mut value);
        serde_json::from_value(value).map_err(to_link_error)
    }
}
