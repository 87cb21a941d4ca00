//! Puts the figure's WASM module into a script, for bundlers that can't serve it as a file.

use std::path::Path;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use crate::pack::{self, SiteError};

/// If the custom element's script is loaded after this one, it doesn't need to fetch anything.
pub(crate) fn inline_script(dist: &Path, element_script: &str) -> Result<String, SiteError> {
    let [glue_path, wasm_path] = asset_file_names(element_script).map(|file| dist.join(file));
    // An uncompressed site has no gzip copy.
    let gzipped_wasm = ringside_pack::gzip(&pack::read_bytes(&wasm_path)?)
        .map_err(|source| SiteError::Read { path: wasm_path, source })?;
    Ok(format!(
        "const bytes = Uint8Array.from(atob(\"{}\"), (letter) => letter.charCodeAt(0));\n\
             const program = new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream(\"gzip\")));\n\
             const glue = new Blob([{}], {{ type: \"text/javascript\" }});\n\
             globalThis.ringsideInside = {{ glue: URL.createObjectURL(glue), program: program.arrayBuffer() }};\n",
        BASE64_STANDARD.encode(gzipped_wasm),
        // Escape `<`, so that the glue code can't close the script element.
        serde_json::json!(pack::read(&glue_path)?).to_string().replace('<', "\\u003c"),
    ))
}

/// The file names of the glue script and the WASM module that `ringside.js` loads.
fn asset_file_names(element_source: &str) -> [&str; 2] {
    [".js", "_bg.wasm"].map(|suffix| {
        let mut literals = element_source.split('"');
        literals.find(|literal| literal.ends_with(suffix)).unwrap_or_default().trim_start_matches("./")
    })
}
