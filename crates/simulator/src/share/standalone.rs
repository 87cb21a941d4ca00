//! A figure as a single HTML file with the WASM module embedded. It works from disk, as an attachment, and
//! offline.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use ringside_draw::svg::escape_xml;

use super::embed::opening_tag;

/// The files that a figure needs to run, as the site serves them.
#[derive(Debug, Clone, Copy)]
pub struct FigureAssets<'a> {
    /// The source of `ringside.js`.
    pub element: &'a str,
    /// The source of the JavaScript glue code, the first file that `asset_file_names` returns.
    pub glue: &'a str,
    /// The gzipped WASM module, the second file that `asset_file_names` returns.
    pub packed: &'a [u8],
}

/// The file names of the glue script and the WASM module that `ringside.js` loads.
pub fn asset_file_names(element_source: &str) -> [&str; 2] {
    [".js", "_bg.wasm"].map(|suffix| {
        let mut literals = element_source.split('"');
        literals.find(|literal| literal.ends_with(suffix)).unwrap_or_default().trim_start_matches("./")
    })
}

impl FigureAssets<'_> {
    /// A script that embeds the glue code and the WASM module. `ringside.js` runs after this script, and so
    /// has nothing to fetch.
    pub fn inline_script(&self) -> String {
        format!(
            "const bytes = Uint8Array.from(atob(\"{}\"), (letter) => letter.charCodeAt(0));\n\
             const program = new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream(\"gzip\")));\n\
             const glue = new Blob([{}], {{ type: \"text/javascript\" }});\n\
             globalThis.ringsideInside = {{ glue: URL.createObjectURL(glue), program: program.arrayBuffer() }};\n",
            BASE64_STANDARD.encode(self.packed),
            // Escape `<`, so that the glue code can't close the script element.
            serde_json::json!(self.glue).to_string().replace('<', "\\u003c"),
        )
    }
}

/// Renders the HTML file. `attributes` are set on the figure's element.
pub fn standalone_html<'a>(
    title: &str,
    attributes: impl IntoIterator<Item = (&'a str, &'a str)>,
    assets: FigureAssets<'_>,
) -> String {
    format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>{}</title>\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"><meta name=\"color-scheme\" content=\"light dark\">\
         <style>body {{ margin: 0 }} ringside-figure {{ height: 100vh }} ringside-figure > svg {{ width: 100%; height: 80% }}</style></head>\n\
         <body>{}</ringside-figure>\n<script type=\"module\">\n\
         {}</script>\n<script type=\"module\">\n{}</script></body></html>\n",
        escape_xml(title),
        opening_tag(attributes),
        assets.inline_script(),
        assets.element
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn untrusted_text_cannot_close_a_script_or_an_attribute() {
        let assets = FigureAssets { element: "customElements", glue: "'</script>'", packed: &[1, 2] };
        let file = standalone_html("<b>", [("hint", "\"><script>")], assets);
        assert!(
            file.contains("<title>&lt;b&gt;</title>") && file.contains(" hint=\"&quot;&gt;&lt;script&gt;\"")
        );
        assert_eq!((file.matches("<script").count(), file.matches("</script").count()), (2, 2), "{file}");
    }

    #[test]
    fn asset_names_are_found_among_other_strings() {
        let element = r#"x = "a.png"; new URL("./figure-1_bg.wasm", here); new URL("./figure-1.js", here)"#;
        assert_eq!(asset_file_names(element), ["figure-1.js", "figure-1_bg.wasm"]);
    }
}
