//! What the pages of What if have in common.

use maud::{Markup, html};
use ringside_whatif::respond;
use serde_json::Value;

/// What a page's worker would respond.
pub(crate) fn ask(request: &Value) -> Value {
    serde_json::from_str(&respond(&request.to_string())).unwrap_or_default()
}

/// Names the trial changes, or says that the cluster isn't the reader's. `public/scripts/page-state.js` fills it.
pub(crate) fn trial_notice() -> Markup {
    html! { div id="trial" role="status" {} }
}

/// It offers each form that `snippets` has.
pub(crate) fn share_dialog(snippets: &Value) -> Markup {
    let forms = [
        ("link", "Link"),
        ("markdown", "As Markdown, for a ticket or a pull request"),
        ("frame", "In an iframe, for handbooks and wikis"),
        ("element", "As an element, for your own HTML"),
        ("picture", "As a picture with a link, in Markdown; save the SVG beside your text"),
    ];
    let offered = forms.into_iter().filter_map(|(form, label)| Some((form, label, snippets[form].as_str()?)));
    html! {
        dialog id="share" aria-labelledby="share-title" closedby="any" {
            div class="row spread" {
                h2 id="share-title" { "Share this answer" }
                button type="button" value="close" { "Close" }
            }
            @for (form, label, snippet) in offered {
                @let id = format!("share-{form}");
                div class="field" {
                    label for=(id) { (label) }
                    div class="row" {
                        @if form == "markdown" {
                            textarea class="mono" rows="3" wrap="off" readonly id=(id) { (snippet) }
                        } @else {
                            input type="text" class="mono" readonly id=(id) value=(snippet);
                        }
                        button type="button" value="copy" aria-label={ "Copy: " (label) } { "Copy" }
                    }
                }
            }
            @if snippets["frame"].is_string() {
                div class="field" {
                    label for="share-theme" { "Colours of the iframe" }
                    select id="share-theme" {
                        option value="light" { "Light" }
                        option value="dark" { "Dark" }
                        option value="" { "As the reader’s system" }
                    }
                }
                p class="note" {
                    "The element only works if this site sends the header Access-Control-Allow-Origin. "
                    "The iframe always works."
                }
            }
            p class="row" {
                a class="button" id="share-editor" href="../embed/index.html" { "Put this cluster in your docs" }
                @if snippets["picture"].is_string() { button type="button" value="svg" { "Save the SVG" } }
                span class="note" role="status" id="shared" {}
            }
        }
    }
}
