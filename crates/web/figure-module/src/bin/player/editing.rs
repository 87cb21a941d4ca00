//! What the Embed page needs to check and to write blocks.

#![allow(unreachable_pub, reason = "what the script calls must be public")]

use ringside_engine::base::markdown::code_block;
use ringside_engine::base::text::capitalize;
use ringside_figure::block::templates::write_template;
use ringside_figure::block::warning::Warning;
use ringside_figure::block::writer::write_block;
use ringside_figure::block::{BlockError, BlockKind, Draft, described, page};
use serde_json::{Value, json};
use wasm_bindgen::prelude::*;

/// What the page needs to know of a block, with its errors and warnings, as JSON.
#[wasm_bindgen(js_name = checkBlock)]
pub fn check_block(text: &str) -> String {
    let draft = Draft::parse(text);
    let block = draft.block.clone();
    let review = draft.review(match block.file_key() {
        Some(_) => {
            Err("This page can’t read your files. The line works in your docs, and with “ringside figure”."
                .into())
        }
        None => Ok(None),
    });
    let errors = review.errors.into_iter().map(BlockError::into_parts);
    let warnings = review.warnings.into_iter().map(|Warning { line, doubt }| (Some(line), doubt.to_string()));
    let to_json = |(line, text): (Option<usize>, String)| json!({ "line": line, "text": capitalize(&text) });
    let result = json!({
        "errors": errors.map(to_json).collect::<Value>(),
        "warnings": warnings.map(to_json).collect::<Value>(),
        "isTable": block.kind() == BlockKind::Table,
        "isExperiment": block.kind() == BlockKind::Experiment,
        "stepLines": block.steps().iter().map(|step| step.line).collect::<Value>(),
        "title": block.get("caption"),
        "id": block.get("id"),
        "fenced": code_block(text, "ringside"),
    });
    result.to_string()
}

/// The lines of a block that was pasted with its fences.
#[wasm_bindgen(js_name = stripFences)]
pub fn strip_fences(text: &str) -> Option<String> {
    page::strip_fences(text)
}

/// `outcomes` is a JSON list with one for each row of the cluster's table.
#[wasm_bindgen]
pub fn template(name: &str, cluster: &str, outcomes: &str) -> Result<String, JsError> {
    Ok(write_template(name, cluster, &serde_json::from_str::<Vec<_>>(outcomes)?)?)
}

#[wasm_bindgen(js_name = clusterLines)]
pub fn cluster_lines(settings: &str, names: Option<String>) -> Result<String, JsError> {
    Ok(described::write_lines(settings, names.as_deref())?)
}

#[wasm_bindgen(js_name = replaceCluster)]
pub fn replace_cluster(text: &str, cluster: &str) -> String {
    described::replace_lines(text, cluster)
}

#[wasm_bindgen(js_name = blockOfRun)]
pub fn block_of_run(state: &str, cluster: &str) -> Result<String, JsError> {
    Ok(write_block(state, cluster)?)
}
