//! What a tab stores of its files. That includes their HTML, so that no page has to read them again.

use maud::html;
use ringside_cluster::facts::ClusterFacts;
use ringside_config::setup::LayersError;
use ringside_engine::base::text::capitalize;
use serde_json::{Value, json};

use super::findings::Findings;
use super::list::{render_button, render_choice, render_command, render_list, render_question};
use super::tab::TabFiles;
use crate::cluster::reading::{ClusterReading, ReadingError};

/// Whether files that describe no cluster are still worth keeping, for their findings.
pub(crate) fn has_findings(tab: &TabFiles, error: &ReadingError) -> bool {
    !matches!(error, ReadingError::Layers(LayersError::File { .. })) && Findings::of(tab, None).has_problems()
}

/// Null without files. `public/scripts/tab-files.js` has the type.
pub(crate) fn to_stored(mut tab: TabFiles, reading: Option<&Result<ClusterReading, ReadingError>>) -> Value {
    if tab.installations.is_empty() {
        return Value::Null;
    }
    let cluster = reading.and_then(|reading| reading.as_ref().ok());
    let facts = cluster.and_then(|cluster| cluster.facts.as_ref());
    let findings = if reading.is_some() { Findings::of(&tab, facts) } else { Findings::default() };
    let open = tab.current().and_then(|installation| installation.question.as_ref());
    let question = match (open, reading) {
        (Some(question), _) => render_question(&question.headline, &question.detail),
        (None, None) => render_choice(&tab),
        (None, Some(Err(error))) => {
            render_question("These files get no table.", &format!("{}.", capitalize(&error.to_string())))
        }
        (None, Some(Ok(_))) => html! {},
    };
    let parts = json!({
        "open-source": render_button(&tab).0,
        "file-question": question.0,
        "file-list": render_list(&tab, &facts.map(ClusterFacts::unread_names).unwrap_or_default()).0,
        "file-command": render_command(open.and_then(|question| question.command.as_deref())).0,
        "finding-count": findings.render_count().0,
        "findings": findings.render().0,
    });
    let hint = open.map(|question| match question.command {
        Some(_) => "Paste what it prints.".to_owned(),
        None if question.lacks_base => "Paste the base values, or drop the whole repository.".to_owned(),
        None => format!("Paste {}, or drop the whole folder.", question.path),
    });

    // No other page has a use for a pasted ring.
    if cluster.is_some() && facts.is_none() {
        tab.installations.iter_mut().for_each(|installation| installation.files.clear());
    }
    tab.mask();
    let mut stored = json!(tab);
    stored["isAsking"] = (!question.0.is_empty()).into();
    stored["hint"] = hint.into();
    stored["html"] = parts;
    stored["markdown"] = findings.to_markdown().into();
    stored["note"] = cluster.map(|cluster| cluster.note.clone()).into();
    stored["finding"] = json!(cluster.and_then(ClusterReading::finding));
    stored["names"] = facts.and_then(|facts| facts.files.name_pattern()).into();
    stored
}
