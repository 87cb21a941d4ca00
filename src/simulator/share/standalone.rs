//! A figure as one HTML file with its program inside. It works from a disk, as an attachment, and without a network.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use super::embed::first_tag;
use crate::draw::svg::escaped;

/// What a figure runs on, as the site serves it.
#[derive(Debug, Clone, Copy)]
pub struct Program<'a> {
    /// `ringside.js`.
    pub element: &'a str,
    /// The script that [`program_files`] names first.
    pub glue: &'a str,
    /// The file that it names second, compressed by gzip.
    pub packed: &'a [u8],
}

/// The names of the script and the program that `ringside.js` loads.
pub fn program_files(element: &str) -> [&str; 2] {
    [".js", "_bg.wasm"].map(|end| {
        let mut texts = element.split('"');
        texts.find(|text| text.ends_with(end)).unwrap_or_default().trim_start_matches("./")
    })
}

impl Program<'_> {
    /// A script that holds the program. The element, which comes after it, then fetches nothing.
    pub fn inside(&self) -> String {
        format!(
            "const bytes = Uint8Array.from(atob(\"{}\"), (letter) => letter.charCodeAt(0));\n\
             const program = new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream(\"gzip\")));\n\
             const glue = new Blob([{}], {{ type: \"text/javascript\" }});\n\
             globalThis.ringsideInside = {{ glue: URL.createObjectURL(glue), program: program.arrayBuffer() }};\n",
            BASE64_STANDARD.encode(self.packed),
            // No text of it may end the script.
            serde_json::json!(self.glue).to_string().replace('<', "\\u003c"),
        )
    }
}

/// The file. `attributes` are those of the element.
pub fn one_file<'a>(
    title: &str,
    attributes: impl IntoIterator<Item = (&'a str, &'a str)>,
    program: Program<'_>,
) -> String {
    format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>{}</title>\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"><meta name=\"color-scheme\" content=\"light dark\">\
         <style>body {{ margin: 0 }} ringside-figure {{ height: 100vh }} ringside-figure > svg {{ width: 100%; height: 80% }}</style></head>\n\
         <body>{}</ringside-figure>\n<script type=\"module\">\n\
         {}</script>\n<script type=\"module\">\n{}</script></body></html>\n",
        escaped(title),
        first_tag(attributes),
        program.inside(),
        program.element
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_text_of_others_ends_a_script_or_an_attribute() {
        let program = Program { element: "customElements", glue: "'</script>'", packed: &[1, 2] };
        let file = one_file("<b>", [("hint", "\"><script>")], program);
        assert!(
            file.contains("<title>&lt;b&gt;</title>") && file.contains(" hint=\"&quot;&gt;&lt;script&gt;\"")
        );
        assert_eq!((file.matches("<script").count(), file.matches("</script").count()), (2, 2), "{file}");
    }

    #[test]
    fn the_element_names_its_program_whatever_else_it_names() {
        let element = r#"x = "a.png"; new URL("./figure-1_bg.wasm", here); new URL("./figure-1.js", here)"#;
        assert_eq!(program_files(element), ["figure-1.js", "figure-1_bg.wasm"]);
    }
}
