//! The bar that says whose cluster a page is about, and the box that takes files. `public/scripts/files-bar.js` fills them.

use maud::{Markup, PreEscaped, html};

/// `examples` is the HTML of their links.
pub(crate) fn files_bar(examples: &str) -> Markup {
    html! {
        div id="files-bar" {
            div class="whose" {
                strong id="whose" { "An example, not your cluster" }
                div class="choices" id="examples" { (PreEscaped(examples)) }
                span class="drop" { "Drop a folder here, or" }
                button type="button" id="open-source" aria-expanded="false" aria-controls="paste" { "Paste your files" }
                button type="button" class="line" name="clear" { "Start over" }
                span id="finding-count" {}
            }
            div id="file-question" aria-live="polite" {}
            div id="paste" hidden {
                ul id="file-list" aria-label="Your files" {}
                div class="add" {
                    div id="file-command" {}
                    textarea rows="3" spellcheck="false" aria-label="Helm values, manifests, a Compose file or Loki’s configuration"
                        placeholder="Paste Helm values, manifests, a Compose file or Loki’s configuration. Or drop a whole folder." {}
                    p class="error" role="alert" {}
                    (file_buttons())
                }
            }
        }
    }
}

/// `public/scripts/file-box.js` listens to them.
pub(crate) fn file_buttons() -> Markup {
    html! {
        p class="row" {
            button type="button" value="read" { "Read the text" }
            span {
                "Choose"
                button type="button" class="line" value="choose" aria-label="Choose files" { "files" }
                "or"
                button type="button" class="line" value="folder" aria-label="Choose a folder" { "a folder" }
            }
            input type="file" multiple hidden;
            input type="file" webkitdirectory hidden;
            small { "Files stay in this browser." }
        }
    }
}
