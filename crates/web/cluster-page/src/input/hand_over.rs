//! Takes over from an error's page, when an output is pasted into one of its steps.

use std::collections::BTreeMap;

use leptos::prelude::*;
use ringside_cluster::command::Runtime;

use crate::session::ClusterSession;

/// The error, the output, the platform and the edited names.
type HandOver = (String, String, Runtime, BTreeMap<String, String>);

impl ClusterSession {
    /// `json` is from public/scripts/runbook.js.
    pub fn take_over(self, json: &str) {
        let Ok((error, output, runtime, names)) = serde_json::from_str::<HandOver>(json) else { return };

        if !self.has_user_input() {
            self.add_text(&error);
        }
        self.add_text(&output);
        self.platform.set(Some(runtime));
        for (placeholder, name) in &names {
            crate::own_names::adopt(placeholder, name);
        }
    }
}
