//! What the Embed page needs to check and to write blocks.

#![allow(unreachable_pub, reason = "what the script calls must be public")]

use ringside_engine::base::markdown::code_block;
use ringside_engine::base::text::capitalize;
use ringside_figure::block::templates::write_template;
use ringside_figure::block::writer::write_block;
use ringside_figure::block::{BlockError, BlockKind, FigureBlock, described};
use ringside_figure::views::find_view;
use serde_json::{Value, json};
use wasm_bindgen::prelude::*;

/// What the page needs to know of a block, or else its error, as JSON.
#[wasm_bindgen(js_name = checkBlock)]
pub fn check_block(text: &str) -> String {
    let result = check(text).unwrap_or_else(|error| {
        let (line, reason) = error.into_parts();
        json!({ "line": line, "error": capitalize(&reason) })
    });
    result.to_string()
}

fn check(text: &str) -> Result<Value, BlockError> {
    let block = FigureBlock::parse(text)?;
    let is_table = block.kind() == BlockKind::Table;
    if let Some(key) = block.file_key() {
        let reason =
            "This page can’t read your files. The line works in your docs, and with “ringside figure”.";
        return Err(block.locate(BlockError::Value { key, value: String::new(), reason: reason.to_owned() }));
    } else if is_table {
        described::read_cluster(&block)?;
    } else {
        find_view(&block.get("view").unwrap_or_else(|| "ring".into()))
            .map_err(|error| block.locate(error))?;
        block.resolve(None)?;
    }
    Ok(json!({
        "isTable": is_table,
        "stepLines": block.steps().iter().map(|step| step.line).collect::<Value>(),
        "title": block.get("caption"),
        "id": block.get("id"),
        "fenced": code_block(text, "ringside"),
    }))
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
