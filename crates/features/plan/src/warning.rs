//! `Warning`: something that a reviewer should know about a change, although it doesn't fail the plan.

use ringside_config::SitePage;
use ringside_engine::base::text::capitalize;
use serde::Serialize;

use crate::gate::Scope;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct Warning {
    pub(crate) key: &'static str,
    pub(crate) scope: Scope,
    /// A clause, which can follow "but" in the headline.
    pub(crate) summary: String,
    pub(crate) explanation: String,
    #[serde(skip)]
    pub(crate) page: Option<SitePage>,
}

impl Warning {
    pub(crate) fn new(key: &'static str, summary: impl Into<String>, explanation: impl Into<String>) -> Self {
        Self {
            key,
            scope: Scope::Change,
            summary: summary.into(),
            explanation: explanation.into(),
            page: None,
        }
    }

    pub(crate) fn explained_on(self, page: Option<SitePage>) -> Self {
        Self { page, ..self }
    }

    pub(crate) fn to_sentences(&self) -> String {
        format!("{}. {}", capitalize(&self.summary), self.explanation)
    }
}
